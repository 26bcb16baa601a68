//! Whether the clock runs. Only this file starts or pauses it; [`super::tick_clock`] decides when a running clock ticks.
//!
//! The action menu, an alarm and a role play interrupt the clock, and resume it if it was running. Each remembers that
//! separately, because one can open over another.

use super::{AlarmOverlay, Pane, Ui};
use crate::sim::check::Violation;
use crate::tui::toolkit::input::Key;

/// What the clock does when the action menu closes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct MenuPause {
    resumes: bool,
}

impl Ui {
    pub(crate) fn start_clock(&mut self) {
        self.is_running = true;
    }

    pub(crate) fn pause_clock(&mut self) {
        self.is_running = false;
    }

    pub(crate) fn toggle_clock(&mut self) {
        self.is_running = !self.is_running;
    }

    /// Pauses the clock for as long as the action menu is open.
    pub(crate) fn pause_for_menu(&mut self) {
        self.menu_pause.resumes = self.is_running;
        self.pause_clock();
    }

    pub(crate) fn resumes_after_menu(&self) -> bool {
        self.menu_pause.resumes
    }

    /// Ends the menu's pause once the menu has closed. The clock stays paused if the chosen action raised an alarm.
    pub(crate) fn resume_if_menu_closed(&mut self) {
        if self.menu_pause.resumes && self.opened.pane != Some(Pane::Actions) {
            self.menu_pause.resumes = false;
            self.is_running = self.alarm.is_none();
        }
    }

    /// Opens an alarm, and pauses the clock.
    pub(crate) fn open_alarm_and_pause(
        &mut self,
        violations: Vec<Violation>,
        repeatable_key: Option<Key>,
    ) {
        self.alarm = Some(AlarmOverlay::new(violations, self.is_running, repeatable_key));
        self.pause_clock();
    }

    /// Closes the alarm, and resumes the clock if it was running. Closing an alarm in any other way leaves it paused.
    pub(crate) fn close_alarm_and_resume(&mut self) {
        if let Some(alarm) = self.alarm.take() {
            self.is_running = alarm.was_running;
        }
    }

    /// Pauses the clock for a question or the summary of the role play.
    pub(crate) fn pause_for_role_play(&mut self) {
        if let Some(played) = &mut self.played {
            played.was_running |= self.is_running;
        }
        self.pause_clock();
    }

    /// Starts the clock if the role play has paused it.
    pub(crate) fn resume_after_role_play(&mut self) {
        if let Some(played) = &mut self.played {
            self.is_running |= played.was_running;
            played.was_running = false;
        }
    }

    /// Forgets that the role play has paused the clock, so that it does not resume.
    pub(crate) fn stay_paused_after_role_play(&mut self) {
        if let Some(played) = &mut self.played {
            played.was_running = false;
        }
    }
}
