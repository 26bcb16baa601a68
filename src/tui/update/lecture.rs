//! Lectures: switching to the presenter view, and the lecture clock.

use super::App;
use crate::tui::presenter::{self, LogSpace};

/// In microseconds.
const MINUTE: u64 = 60_000_000;

impl App {
    pub fn present(&mut self) {
        let fits = presenter::fits(&self.view(), &self.layout);
        self.ui.presents = fits && !self.ui.presents;
        if !fits {
            self.ui.say("this window is too small to present");
        } else if self.ui.presents
            && !std::mem::replace(&mut self.ui.preferences.has_presented, true)
        {
            self.say_how_to_enlarge();
        }
    }

    /// Turns the presenter view on if the open play is a lecture.
    pub fn present_lecture(&mut self) {
        if self.simulation.chapter().is_some() {
            self.ui.presents = true;
            self.ui.preferences.has_presented = true;
            self.say_how_to_enlarge();
        }
    }

    /// Shows the lecturer's first step. When this line fills the window, the font is large enough for the back row.
    fn say_how_to_enlarge(&mut self) {
        let what = if self.ui.preferences.in_browser { "text" } else { "terminal's font" };
        self.ui.say(format!("Enlarge the {what} until this line fills the window. V: all keys."));
    }

    /// In a lecture, starts the clock after an action, because the audience is waiting to see the effect.
    pub fn let_hall_watch(&mut self) {
        self.ui.is_running |= self.ui.room.is_lecture;
    }

    /// Starts the lecture clock the first time that the lecturer advances.
    pub(super) fn start_clock(&mut self) {
        if let Some(chapter) = self.simulation.chapter().filter(|_| self.ui.lecture.is_none()) {
            self.ui.lecture = Some((self.now, chapter.minute));
        }
    }

    /// The lecture's minute at a time on the window's clock, and when the next minute starts.
    pub fn minute_at(&self, now: u64) -> Option<(u64, u64)> {
        let (since, planned) = self.ui.lecture?;
        let passed = now.saturating_sub(since) / MINUTE;
        Some((planned + passed, since + (passed + 1) * MINUTE))
    }

    /// Reserves space for the logs of the play being presented.
    pub(super) fn reserve_log_space(&mut self) {
        let play = self.simulation.play().filter(|_| self.ui.presents).map(|(open, _)| open);
        if play.map(|open| &open.name) != self.ui.room_of.as_ref() {
            self.ui.room = play.map(|open| LogSpace::of(&open.play)).unwrap_or_default();
            self.ui.room_of = play.map(|open| open.name.clone());
        }
    }
}
