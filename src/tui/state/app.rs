//! The whole state of a window. Its methods are in [`crate::tui::app`].

use super::preferences::Preferences;
use super::{Frame, Outbox, RecentInput, RunStack, Ui};
use crate::session::Simulation;

/// The whole state of a window, except for the terminal or web page that shows it.
#[derive(Clone, Debug)]
pub struct App {
    /// The current run.
    pub simulation: Simulation,
    /// How the current run is shown.
    pub ui: Ui,
    pub preferences: Preferences,
    /// The other open runs.
    pub runs: RunStack,
    pub(crate) recent_input: RecentInput,
    pub outbox: Outbox,
    /// The frame that was prepared last.
    pub(crate) frame: Frame,
    /// The window's clock, in microseconds. The event loop advances it.
    pub now: u64,
}
