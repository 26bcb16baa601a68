//! Holds what a session reports to the user: the feed, the user's own note, and the alarms already raised.
//!
//! The feed depends on the current moment, so call [`Reports::follow`] after time travel.

use super::Feed;
use crate::sim::check::Violation;
use crate::sim::history::{History, Moment};
use std::sync::Arc;

const REPORTED_MAX: usize = 1000;

#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Reports {
    pub(in crate::session) feed: Feed,
    /// The user's last `note`, and its moment.
    note: Option<(Arc<str>, Moment)>,
    reported: Vec<Violation>,
    /// Whether an invariant was violated in work that could not stop to report it.
    pub(in crate::session) has_postponed_alarm: bool,
}

impl Reports {
    pub(in crate::session) fn set_note(&mut self, text: Arc<str>, history: &History) {
        self.note = Some((text, history.here()));
    }

    pub(in crate::session) fn drop_note(&mut self) {
        self.note = None;
    }

    /// The user's own `note` for the current moment, if there is one.
    pub(in crate::session) fn note(&self, history: &History) -> Option<(&str, Moment)> {
        let (text, moment) = self.note.as_ref().filter(|(_, moment)| history.is_at(*moment))?;
        Some((text, *moment))
    }

    /// Updates the feed after time travel.
    pub(in crate::session) fn follow(&mut self, history: &History) {
        self.feed.switch_path(history, history.here().branch, history.view().last_event());
    }

    /// Lets every alarm be raised again, for a run that starts over.
    pub(in crate::session) fn forget_alarms(&mut self) {
        self.reported.clear();
    }

    /// Lets the alarm for these violations be raised later.
    pub(in crate::session) fn postpone_alarm(&mut self, violations: &[Violation]) {
        self.reported.retain(|violation| !violations.contains(violation));
        self.has_postponed_alarm = true;
    }

    /// Returns those of the violations that were not reported yet, and marks them as reported.
    pub(in crate::session) fn take_unreported(
        &mut self,
        violations: &[Violation],
    ) -> Vec<Violation> {
        let is_new = |violation: &&Violation| !self.reported.contains(violation);
        let unreported: Vec<_> = violations.iter().filter(is_new).cloned().collect();
        let excess = (self.reported.len() + unreported.len()).saturating_sub(REPORTED_MAX);
        self.reported.drain(..excess.min(self.reported.len()));
        self.reported.extend_from_slice(&unreported);
        unreported
    }
}
