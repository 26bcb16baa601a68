//! Panic hook: prints the message once, escaped, after the terminal is restored.
//!
//! On the main thread it restores and prints at once, and then unwinds to the code that saves the run. On the reader or
//! signal thread it only stores the message, and `super::signals::spawn` stops the main loop, so that nothing is drawn over
//! it.

use super::guard;
use crate::raft::text::visible;
use std::io::{self, Write};
use std::panic::PanicHookInfo;
use std::sync::{Mutex, PoisonError};
use std::thread;

/// The exit code after a panic.
pub(crate) const EXIT_CODE: u8 = 101;

/// The panic message, until it is printed.
static MESSAGE: Mutex<Option<String>> = Mutex::new(None);

/// Makes a panic restore the terminal before printing. Call this before [`guard::Guard::open`].
pub(crate) fn install_panic_hook() {
    std::panic::set_hook(Box::new(|panic| {
        let message = format!("granary-tui: this is a bug: {}\n", describe(panic));
        *MESSAGE.lock().unwrap_or_else(PoisonError::into_inner) = Some(message);
        if thread::current().name() == Some("main") {
            guard::restore_in_time();
            print_pending_panic();
        }
    }));
}

/// Prints the stored panic message, if it has not been printed yet. The terminal must be restored first.
pub(crate) fn print_pending_panic() {
    let message = MESSAGE.lock().unwrap_or_else(PoisonError::into_inner).take();
    if let Some(message) = message {
        // If this fails because the terminal is gone, there is nowhere to report to.
        let _ = io::stderr().write_all(message.as_bytes());
    }
}

fn describe(panic: &PanicHookInfo<'_>) -> String {
    let payload = panic.payload();
    let message = if let Some(text) = payload.downcast_ref::<&str>() {
        text
    } else if let Some(text) = payload.downcast_ref::<String>() {
        text.as_str()
    } else {
        "no message"
    };
    let description = match panic.location() {
        Some(location) => format!("{message} ({location})"),
        None => message.to_owned(),
    };
    visible(&description).into_owned()
}
