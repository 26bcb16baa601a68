//! Process lifecycle in a pseudo-terminal: exiting, suspending and crashing, and how quickly the program reacts.
//!
//! ```text
//!   cargo test                                   each case once, with short waits; only the outcome counts
//!   GRANARY_LIFE=20 cargo test terminal::life -- --nocapture --test-threads 1
//!                                                each case 20 times, with full waits and time limits
//! ```
//!
//! | file | cases |
//! |---|---|
//! | `exiting` | the quit key; SIGTERM, SIGINT, SIGHUP and SIGQUIT; a closed terminal |
//! | `interruptions` | SIGTSTP and SIGCONT; a storm of SIGWINCH, and size 0x0; a terminal that is not read |
//! | `headless` | no terminal, or one that cannot move a cursor; a closed pipe after a headless command |
//! | `crashes` | a panic in any thread; SIGKILL |
//!
//! These tests read `/proc`, so they run only on Linux.

mod crashes;
mod exiting;
mod headless;
mod interruptions;

use crate::support::environment::clean_command;
use crate::support::look::ClockState;
use crate::support::process::OutputOrTimeout;
use crate::support::pty::{ProcessStats, Pty};
use crate::support::wait::wait_for;
use std::path::Path;
use std::time::{Duration, Instant};

/// How often each case runs.
pub fn repetitions() -> u32 {
    let asked = std::env::var("GRANARY_LIFE").ok();
    asked.map_or(1, |times| times.parse().expect("GRANARY_LIFE is a number of times"))
}

/// Whether full waits and time limits apply. By default they do not, because a busy machine would miss the limits.
pub fn is_thorough() -> bool {
    repetitions() > 1
}

/// The full wait in a thorough run, else the short one.
pub fn thorough_or_short(stated: Duration, short: Duration) -> Duration {
    if is_thorough() { stated } else { short }
}

/// Calls `once` [`repetitions`] times, and reports the durations that it returns.
pub fn measure(limit: Duration, row: &str, mut once: impl FnMut() -> Duration) {
    let taken: Vec<Duration> = (0..repetitions()).map(|_| once()).collect();
    report_durations(limit, row, &taken);
}

/// Prints the median and the longest duration. In a thorough run, asserts that they are within `limit`.
pub fn report_durations(limit: Duration, row: &str, taken: &[Duration]) {
    let mut taken = taken.to_vec();
    taken.sort_unstable();
    let (middle, longest) = (taken[taken.len() / 2], taken[taken.len() - 1]);
    println!(
        "{row}: {} times, middle {middle:.0?}, longest {longest:.0?}, allowed {limit:?}",
        taken.len()
    );
    assert!(!is_thorough() || longest <= limit, "{row}: {longest:?}");
}

/// Starts the program and brings it into some state.
pub type Open = fn() -> Pty;

/// The states in which the program is interrupted.
pub const SITUATIONS: &[(&str, Open)] = &[
    ("paused", || Pty::opened(&[])),
    ("running", || running("x1")),
    ("at full speed", || running("max")),
    ("a dialog open", || with_open(Pty::opened(&[]), "?", "Help")),
    ("a line being typed", || with_open(Pty::opened(&[]), "cx", "client>")),
    ("a dialog open at full speed", || with_open(running("max"), "?", "Help")),
    ("a long statement under way", || {
        let line = format!(":{}\r", ["tick 1000000"; 100].join(";"));
        with_open(Pty::opened(&[]), &line, "s2 LEADER")
    }),
];

/// The program, running at a speed.
pub fn running(speed: &str) -> Pty {
    let mut pty = Pty::opened(&["--speed", speed]);
    pty.press(" ");
    pty.wait_for_clock(ClockState::Running);
    pty
}

fn with_open(mut pty: Pty, keys: &str, shown: &str) -> Pty {
    pty.press(keys);
    pty.wait_for(shown);
    pty
}

/// The program, blocked in a write because the terminal is not read, and how long it ran before that.
pub fn blocked_on_output(speed: &str) -> (Pty, Duration) {
    let mut pty = Pty::opened(&["--speed", speed]);
    let begin = Instant::now();
    pty.press(" ");
    pty.wait_for_clock(ClockState::Running);
    // Large frames soon fill the terminal's buffer. A slow machine draws fewer of them, and needs more attempts.
    let since = wait_for("the program to block on its output", || {
        for round in 0..10 {
            pty.resize(200 + round % 2, 60);
            std::thread::sleep(Duration::from_millis(40));
        }
        let before = ProcessStats::of(pty.pid);
        let since = Instant::now();
        // Longer than the slowest tick, so only a blocked write explains the sleep.
        std::thread::sleep(Duration::from_millis(1100));
        let after = ProcessStats::of(pty.pid);
        (before.is_asleep && after.is_asleep && after.switches == before.switches).then_some(since)
    });
    (pty, since.saturating_duration_since(begin))
}

/// Runs a shell command in `folder`, with the program on the path. Returns the exit code and all output.
pub fn shell_in(folder: &Path, line: &str) -> (Option<i32>, String) {
    let ran = clean_command("sh")
        .args(["-c", line])
        .current_dir(folder)
        .output_or_timeout()
        .expect("there is a shell");
    let said = [ran.stdout, ran.stderr].concat();
    let said = String::from_utf8(said).expect("it speaks UTF-8");
    (ran.status.code(), said)
}
