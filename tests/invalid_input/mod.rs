//! Invalid input: every case of `tests/corpus`, plus generated cases that are too large or too many for files.
//!
//! Every case must end without a panic, a hang, unbounded memory or a partial effect, and an error must give the position
//! and what was expected. Each corpus case's result is a line in a golden file. `tests/tui` and `tests/cli` cover such
//! input on the screen and the command line, and `tests/fuzz` searches for more.

mod keys;
mod plays;
mod servers;
mod wal;
mod wire;

use crate::support::corpus::corpus;
use crate::support::golden;
use std::path::Path;
use std::time::{Duration, Instant};

/// No input of a mebibyte or less may take longer.
const TIME_MAX: Duration = Duration::from_secs(1);

/// Checks that every case of a corpus finishes quickly, with the result that its line in the golden file gives.
fn replay(kind: &str, describe: impl Fn(&[u8]) -> String) {
    let lines = corpus(kind).into_iter().map(|case| {
        let line = assert_cheap(&case.name, || describe(&case.bytes));
        format!("{}: {line}\n", case.name)
    });
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/invalid_input");
    let difference =
        golden::difference(&folder.join(format!("{kind}.txt")), &lines.collect::<String>());
    assert!(difference.is_none(), "{}", difference.unwrap_or_default());
}

/// Runs `what`, and asserts that it takes less than [`TIME_MAX`].
fn assert_cheap<T>(name: &str, what: impl FnOnce() -> T) -> T {
    let begun = Stopwatch::start();
    let done = what();
    let took = begun.read();
    assert!(took < TIME_MAX, "{name} took {took:?}");
    done
}

/// Measures this thread's CPU time if the kernel reports it, so that a busy machine does not look like a hang.
struct Stopwatch {
    clock: Instant,
    given: Option<Duration>,
}

impl Stopwatch {
    fn start() -> Self {
        Self { clock: Instant::now(), given: cpu_time() }
    }

    fn read(&self) -> Duration {
        match (self.given, cpu_time()) {
            (Some(before), Some(now)) => now.saturating_sub(before),
            _ => self.clock.elapsed(),
        }
    }
}

/// This thread's CPU time so far.
fn cpu_time() -> Option<Duration> {
    let describe = std::fs::read_to_string("/proc/thread-self/schedstat").ok()?;
    let nanoseconds = describe.split(' ').next()?.parse().ok()?;
    Some(Duration::from_nanos(nanoseconds)).filter(|given| !given.is_zero())
}

#[test]
fn exceeding_the_time_limit_is_detected() {
    let busy = || {
        let begun = Stopwatch::start();
        // This loop ends only if the stopwatch runs.
        // Bounded: the stopwatch runs.
        while begun.read() < TIME_MAX {
            std::hint::spin_loop();
        }
    };
    assert!(std::panic::catch_unwind(|| assert_cheap("a loop", busy)).is_err());
}
