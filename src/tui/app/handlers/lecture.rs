//! Lectures: switching to the presenter view, and timing the lecture.

use crate::tui::state::App;
use crate::tui::view_model::{KeyRefusal, KeyResult};

const MICROS_PER_MINUTE: u64 = 60_000_000;

impl App {
    pub(crate) fn toggle_presenter_view(&mut self) -> KeyResult {
        self.ui.zoom = false;
        self.ui.logs_only = false;
        if !self.view().presenter_fits(&self.layout) {
            self.ui.presents = false;
            return Err(KeyRefusal::TooSmallToPresent);
        }
        self.ui.presents = !self.ui.presents;
        if self.ui.presents && !self.ui.preferences.has_presented {
            self.ui.preferences.has_presented = true;
            self.say_how_to_enlarge();
        }
        Ok(())
    }

    /// Turns the presenter view on if the open play is a lecture.
    pub fn present_lecture(&mut self) {
        if self.simulation.narrator().chapter().is_some() {
            self.ui.presents = true;
            self.ui.preferences.has_presented = true;
            self.say_how_to_enlarge();
        }
    }

    /// Tells the lecturer to enlarge the font. When the message fills the window, the back row can read it.
    fn say_how_to_enlarge(&mut self) {
        let font = if self.ui.preferences.in_browser { "text" } else { "terminal's font" };
        self.ui.say(format!("Enlarge the {font} until this line fills the window. V: all keys."));
    }

    /// In a lecture, lets the cluster run after an action, because the audience is waiting to see the effect.
    pub(crate) fn start_clock_in_lecture(&mut self) {
        if self.ui.log_space.is_lecture {
            self.ui.start_clock();
        }
    }

    /// The lecture's minute at a time on the window's clock, and when the next minute starts.
    pub(crate) fn minute_at(&self, now: u64) -> Option<(u64, u64)> {
        let (started_at, first_minute) = self.ui.lecture?;
        let elapsed_minutes = now.saturating_sub(started_at) / MICROS_PER_MINUTE;
        let next_minute_at = started_at + (elapsed_minutes + 1) * MICROS_PER_MINUTE;
        Some((first_minute + elapsed_minutes, next_minute_at))
    }
}
