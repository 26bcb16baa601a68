//! Signal thread: notifies the main loop, and ends the process itself if the main loop does not.
//!
//! A hang-up is handled like a terminating signal: [`super::reader`] reports it as SIGHUP.

use super::guard;
use super::panic_injection;
use super::panics;
use super::reader::LoopMessage;
use rustix::process::{Signal, kill_current_process_group};
use signal_hook::consts::{SIGCONT, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGWINCH};
use signal_hook::iterator::Signals;
use std::fmt::Display;
use std::fs;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI32, Ordering};
use std::sync::mpsc::SyncSender;
use std::thread;
use std::time::Duration;

pub use signal_hook::consts::SIGHUP;

#[doc(hidden)]
pub use crate::tui::old_names::terminal_signals::*;

/// How long the main loop gets to exit after a signal.
pub const GRACE: Duration = Duration::from_millis(200);

/// How long it gets after a panic, when it also has to save the run.
pub const GRACE_TO_SAVE: Duration = Duration::from_secs(3);

/// The code for [`Termination::Panic`] among the signal numbers.
const PANIC: i32 = -1;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Termination {
    /// Ended by this signal. SIGHUP if the terminal is gone.
    Signal(i32),
    Panic,
}

impl Termination {
    /// Re-raises the signal, so that the parent process sees it. If that does not end the process, or after a panic,
    /// returns the exit code by shell convention. The terminal must be restored first.
    pub fn end_program(self) -> u8 {
        let Self::Signal(signal) = self else { return panics::EXIT_CODE };
        // If the default action does not terminate, the exit code reports the signal instead.
        let _ = signal_hook::low_level::emulate_default_handler(signal);
        u8::try_from(128 + signal).unwrap_or(u8::MAX)
    }
}

/// Flags set by signals, until the main loop takes them.
#[derive(Debug, Default)]
pub struct SignalFlags {
    ending: AtomicI32,
    /// Another process asked this one to suspend.
    pub(super) is_stopped: AtomicBool,
    /// The process was continued after a stop.
    pub(super) is_continued: Arc<AtomicBool>,
    /// The terminal may have a new size.
    pub(super) is_resized: AtomicBool,
}

/// Clears a flag, and returns whether it was set.
pub(super) fn take(notice: &AtomicBool) -> bool {
    notice.swap(false, Ordering::SeqCst)
}

impl SignalFlags {
    /// Why the program must end, if it must. This is never cleared.
    pub fn ending(&self) -> Option<Termination> {
        match self.ending.load(Ordering::SeqCst) {
            0 => None,
            PANIC => Some(Termination::Panic),
            signal => Some(Termination::Signal(signal)),
        }
    }

    /// Tells the main loop to exit. If the process is still alive after the grace period, restores the terminal and ends
    /// it.
    pub fn end(&self, ending: Termination, arrivals: &SyncSender<LoopMessage>) {
        let (number, grace) = match ending {
            Termination::Signal(signal) => (signal, GRACE),
            Termination::Panic => (PANIC, GRACE_TO_SAVE),
        };
        self.ending.store(number, Ordering::SeqCst);
        wake_main_loop(arrivals);
        thread::sleep(grace);
        guard::restore_in_time();
        if ending == Termination::Panic {
            panics::speak();
        }
        // Skip the orderly exit, which would wait for locks that the main loop holds.
        signal_hook::low_level::exit(ending.end_program().into());
    }

    fn note(&self, signal: i32, arrivals: &SyncSender<LoopMessage>) {
        match signal {
            SIGTSTP => self.is_stopped.store(true, Ordering::SeqCst),
            // The flag is already set: see `start`.
            SIGCONT => {}
            SIGWINCH => {
                panic_injection::panic_if_asked("signals");
                self.is_resized.store(true, Ordering::SeqCst);
            }
            _ => return self.end(Termination::Signal(signal), arrivals),
        }
        wake_main_loop(arrivals);
    }
}

/// Wakes the main loop. If the channel is full, the loop is already awake, and it checks the flags on every turn.
fn wake_main_loop(arrivals: &SyncSender<LoopMessage>) {
    let _ = arrivals.try_send(LoopMessage::Bell);
}

/// Starts the signal thread for the rest of the program's life. Call this before setting up the terminal.
pub fn start(arrivals: SyncSender<LoopMessage>, notices: Arc<SignalFlags>) -> io::Result<()> {
    // Set the flag in the signal handler itself. The main loop resumes at the same instant, and could otherwise run first
    // and count the stopped time.
    signal_hook::flag::register(SIGCONT, Arc::clone(&notices.is_continued))?;
    let mut signals = Signals::new([SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGTSTP, SIGCONT, SIGWINCH])?;
    spawn("signals", arrivals, notices, move |arrivals, notices| {
        for signal in signals.forever() {
            notices.note(signal, arrivals);
        }
    })
}

/// Spawns a thread for the rest of the program's life. If it panics, the main loop is told to exit.
pub(super) fn spawn(
    name: &str,
    arrivals: SyncSender<LoopMessage>,
    notices: Arc<SignalFlags>,
    body: impl FnOnce(&SyncSender<LoopMessage>, &SignalFlags) + Send + 'static,
) -> io::Result<()> {
    let body = move || {
        if catch_unwind(AssertUnwindSafe(|| body(&arrivals, &notices))).is_err() {
            notices.end(Termination::Panic, &arrivals);
        }
    };
    thread::Builder::new().name(name.to_owned()).spawn(body)?;
    Ok(())
}

/// Stops the whole process group until it is continued. If a script started the program, the shell regains control only
/// once the script has stopped too. Returns at once if the group cannot be stopped.
pub fn stop_the_job() {
    // SIGSTOP, because this program catches SIGTSTP.
    let _ = kill_current_process_group(Signal::STOP);
}

/// Whether a shell with job control is waiting for this program, and so could continue it after a stop.
///
/// This is the kernel's test for an orphaned process group: is there a parent in the same session, but in another group? If
/// that cannot be determined, the answer is yes.
pub fn has_a_shell_that_waits() -> bool {
    let Some((parent, group, session)) = process_ids(&"self") else { return true };
    let mut parents =
        std::iter::successors(process_ids(&parent), |(parent, ..)| process_ids(parent))
            .take_while(|(.., its_session)| *its_session == session);
    parents.any(|(_, its_group, _)| its_group != group)
}

/// A process's parent, group and session, from Linux's `/proc/PID/stat`. They come after the name in parentheses and the
/// state.
fn process_ids(process: &dyn Display) -> Option<(u32, u32, u32)> {
    let stat = fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
    let mut fields = stat.rsplit_once(')')?.1.split_whitespace().skip(1);
    let mut next = || fields.next()?.parse().ok();
    Some((next()?, next()?, next()?))
}
