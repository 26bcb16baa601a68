//! Whether the clock runs. [`super::tick_clock`] decides when a running clock ticks.
//!
//! The action menu, an alarm and a role play interrupt the clock, and resume it if it was running. Each remembers that
//! separately, because one can open over another.

#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
    is_running: bool,
    /// This is not the menu's own state, because it is read after the menu has closed.
    resumes_after_menu: bool,
}

impl Clock {
    /// Whether ticks pass without a key being pressed.
    pub fn is_running(self) -> bool {
        self.is_running
    }

    pub fn start(&mut self) {
        self.is_running = true;
    }

    pub fn pause(&mut self) {
        self.is_running = false;
    }

    pub fn set_running(&mut self, is_running: bool) {
        self.is_running = is_running;
    }

    /// Pauses the clock for as long as the action menu is open.
    pub(crate) fn pause_for_menu(&mut self) {
        self.resumes_after_menu = self.is_running;
        self.pause();
    }

    pub(crate) fn resumes_after_menu(self) -> bool {
        self.resumes_after_menu
    }

    /// Ends the menu's pause. The clock stays paused if the chosen action has raised an alarm.
    pub(crate) fn end_pause_for_menu(&mut self, has_alarm: bool) {
        if std::mem::take(&mut self.resumes_after_menu) {
            self.is_running = !has_alarm;
        }
    }
}
