//! Waits for other processes and threads. Every wait ends as soon as its condition holds, or fails at [`TIMEOUT`].

use std::sync::mpsc::channel;
use std::thread;
use std::time::{Duration, Instant};

/// This only guards against a hang, so it is far longer than even a slow and busy machine needs.
pub const TIMEOUT: Duration = Duration::from_secs(180);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The time at which a wait gives up.
pub struct Deadline(Instant);

impl Deadline {
    pub fn start() -> Self {
        Self::after(TIMEOUT)
    }

    pub fn after(time: Duration) -> Self {
        Self(Instant::now() + time)
    }

    pub fn remaining(&self) -> Duration {
        self.0.saturating_duration_since(Instant::now())
    }

    pub fn has_passed(&self) -> bool {
        self.remaining().is_zero()
    }

    /// Fails at the caller's line if the deadline has passed. `awaited` completes "timed out waiting for".
    #[track_caller]
    pub fn check(&self, awaited: &str) {
        assert!(!self.has_passed(), "timed out waiting for {awaited}");
    }
}

/// Calls `poll` until it returns a value.
#[track_caller]
pub fn wait_for<T>(awaited: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    let deadline = Deadline::start();
    loop {
        if let Some(value) = poll() {
            return value;
        }
        deadline.check(awaited);
        thread::sleep(POLL_INTERVAL);
    }
}

/// Calls `condition` until it returns true.
#[track_caller]
pub fn wait_until(awaited: &str, mut condition: impl FnMut() -> bool) {
    wait_for(awaited, || condition().then_some(()));
}

/// Waits for a blocking call that has no timeout of its own, such as a read from a pipe.
#[track_caller]
pub fn with_timeout<T: Send + 'static>(
    awaited: &str,
    call: impl FnOnce() -> T + Send + 'static,
) -> T {
    let (sender, receiver) = channel();
    thread::spawn(move || sender.send(call()));
    match receiver.recv_timeout(TIMEOUT) {
        Ok(value) => value,
        Err(error) => panic!("gave up waiting for {awaited}: {error}"),
    }
}
