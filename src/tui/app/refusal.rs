//! Runs handlers, and shows the user why one has refused its key.

use crate::tui::features::lesson;
use crate::tui::state::{App, StatusTopic, WarnedKey};
use crate::tui::view_model::{KeyRefusal, KeyResult};

impl App {
    /// Runs a handler, and shows its refusal if it returns one.
    pub(crate) fn run_handler(&mut self, handler: impl FnOnce(&mut Self) -> KeyResult) {
        if let Err(refusal) = handler(self) {
            self.show_refusal(refusal);
        }
    }

    fn show_refusal(&mut self, refusal: KeyRefusal) {
        match refusal {
            KeyRefusal::StillRunning => {
                let text = "the last command is still running: Esc stops it";
                self.ui.say_about(StatusTopic::StillRunning, text);
            }
            KeyRefusal::TooSmallToPresent => {
                let text = "this window is too small to present";
                self.ui.say_about(StatusTopic::TooSmallToPresent, text);
            }
            KeyRefusal::NotAllowed(reason) => {
                // The next key clears the status line, but the task keeps showing the refusal.
                self.ui.text.refusal = Some(reason.clone());
                self.ui.say(reason);
            }
            KeyRefusal::TooSoon(warning) => {
                self.ui.say(warning);
                lesson::sync_text(self);
                self.ui.text.warned_of = Some(WarnedKey::PastTask);
            }
            KeyRefusal::Other(reason) => self.ui.say(reason),
        }
    }

    /// Refuses while a command is running.
    pub(crate) fn check_idle(&self) -> KeyResult {
        if self.simulation.has_requested_work() { Err(KeyRefusal::StillRunning) } else { Ok(()) }
    }
}
