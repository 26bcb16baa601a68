//! What a person was told: the feed of events, a note of their own, the alarms that they have heard.
//!
//! It belongs to the present moment. [`Reports::follow`] brings it along when the run goes elsewhere.

use super::Feed;
use crate::check::Violation;
use crate::cluster::event::EventId;
use crate::history::{BranchId, History, Moment};
use std::sync::Arc;

/// The most violations that are remembered as told.
const HEARD_MAX: usize = 1000;

#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Reports {
    pub(in crate::session) feed: Feed,
    /// What somebody's own `note` said, and when.
    note: Option<(Arc<str>, Moment)>,
    /// What was broken, and somebody was told of it.
    heard: Vec<Violation>,
}

impl Reports {
    /// Somebody's own `note` says this at the present moment.
    pub(in crate::session) fn take_note(&mut self, text: Arc<str>, history: &History) {
        self.note = Some((text, history.here()));
    }

    pub(in crate::session) fn drop_note(&mut self) {
        self.note = None;
    }

    /// What somebody's own `note` says of the present moment, and the moment as it was then.
    pub(in crate::session) fn note(&self, history: &History) -> Option<(&str, Moment)> {
        let (text, moment) = self.note.as_ref().filter(|(_, moment)| history.is_at(*moment))?;
        Some((text, *moment))
    }

    /// The history is at another moment than before.
    pub(in crate::session) fn follow(&mut self, history: &History) {
        self.feed.show(history, history.here().branch, history.view().last_event());
    }

    /// A new branch begins after an event.
    pub(in crate::session) fn begin_branch(&mut self, branch: BranchId, after: EventId) {
        self.feed.begin_branch(branch, after);
    }

    /// The run is begun anew: everything may be told once more.
    pub(in crate::session) fn forget_alarms(&mut self) {
        self.heard.clear();
    }

    /// What of this nobody was told yet; it is told with this.
    pub(in crate::session) fn take_unreported(&mut self, broken: &[Violation]) -> Vec<Violation> {
        let is_new = |violation: &&Violation| !self.heard.contains(violation);
        let fresh: Vec<_> = broken.iter().filter(is_new).cloned().collect();
        let over = (self.heard.len() + fresh.len()).saturating_sub(HEARD_MAX);
        self.heard.drain(..over.min(self.heard.len()));
        self.heard.extend_from_slice(&fresh);
        fresh
    }
}
