//! The report after a panic: its message, the saved run, and a command that reproduces it.
//!
//! It goes to standard error after the terminal is restored. `crate::session::saved::saving` writes the play.

use crate::cli::output::print_error;
use crate::session::Simulation;
use crate::session::saved::saving::{crash_report, open_at_end};
use crate::tui::frontends::terminal::{files, panics};

/// The base name of the file in which the run is saved.
const PLAY_NAME: &str = "granary-bug";

pub fn save_and_print(simulation: &Simulation) {
    panics::print_pending_panic();
    let crash_report = crash_report(simulation);
    let saved = files::write_beside_others(PLAY_NAME, &crash_report.play);
    match &saved {
        Ok(name) => print_error(&format!("granary-tui: the session was saved as {name}")),
        Err(error) => print_error(&format!("granary-tui: the session could not be saved: {error}")),
    }
    let command = match (crash_report.line, saved) {
        (Some(command_line), _) => command_line,
        (None, Ok(name)) => open_at_end(&name),
        (None, Err(_)) => return,
    };
    print_error("granary-tui: to reproduce this, run:");
    print_error(&command);
}
