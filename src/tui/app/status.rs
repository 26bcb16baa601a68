//! The life of the status line. A key removes it. Without one, it goes when it may no longer be true, unless it is a warning.

use super::handlers::actions::STILL_RUNNING;
use super::handlers::lecture::TOO_SMALL_TO_PRESENT;
use crate::tui::screen::presenter;
use crate::tui::state::{App, StatusExpiry};
use crate::tui::toolkit::pen::columns;

/// The time to notice a status line, and to read each of its columns, in microseconds.
const NOTICING_TIME: u64 = 2_000_000;
const READING_TIME_PER_COLUMN: u64 = 50_000;

impl App {
    /// Limits the life of the status line, because the run is about to go on without a key.
    pub(super) fn let_status_expire(&mut self) {
        let Some(status) = &self.ui.status else { return };
        let reading_time = READING_TIME_PER_COLUMN * u64::from(columns(&status.text));
        self.ui.status_expiry.get_or_insert(StatusExpiry {
            read_at: self.now + NOTICING_TIME + reading_time,
            leader: self.simulation.view().leader(),
        });
    }

    pub(super) fn remove_outdated_status(&mut self) {
        let Some(status) = self.ui.status.as_ref().filter(|status| !status.is_alarm) else {
            return;
        };
        let has_expired = self.ui.status_expiry.is_some_and(|expiry| {
            self.now >= expiry.read_at || self.simulation.view().leader() != expiry.leader
        });
        let is_false = match status.text.as_str() {
            STILL_RUNNING => !self.simulation.is_busy(),
            TOO_SMALL_TO_PRESENT => presenter::fits(&self.view(), &self.layout),
            _ => false,
        };
        if has_expired || is_false {
            self.ui.status = None;
        }
    }
}
