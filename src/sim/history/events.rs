//! Looks up past events on the current branch. Events are not stored; they are replayed on demand.
//!
//! Event ids increase along a branch, and each keyframe (a saved copy of the run) knows its last event. So finding an
//! event costs at most one replay from a keyframe to the next. The replay is in [`super::travel`].

use super::history::History;
use super::travel::{PathReplay, TravelError};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::EventId;
use crate::sim::play::run::Run;

impl History {
    /// Returns the events between the nearest earlier keyframe and `last`, inclusive. Fails if `last` has not happened
    /// yet on the current branch.
    pub fn events_through(&self, last: EventId) -> Result<Vec<ClusterEvent>, TravelError> {
        let mut events = self.collect_events(self.replay_before(last)?, last)?;
        let end = events.partition_point(|event| event.id <= last);
        events.truncate(end);
        Ok(events)
    }

    /// Up to `count_max` events of the current path, from `first` on and no further than the present.
    pub fn events_from(
        &self,
        first: EventId,
        count_max: usize,
    ) -> Result<Vec<ClusterEvent>, TravelError> {
        let requested_last = EventId(first.0.saturating_add(count_max as u64).saturating_sub(1));
        let last = requested_last.min(self.view().last_event());
        if last < first {
            return Ok(Vec::new());
        }
        let mut events = self.collect_events(self.replay_before(first)?, last)?;
        events.retain(|event| (first..=last).contains(&event.id));
        Ok(events)
    }

    /// Advances `replay` to the end of the step that emits `last`, and returns all events on the way.
    fn collect_events(
        &self,
        mut replay: PathReplay,
        last: EventId,
    ) -> Result<Vec<ClusterEvent>, TravelError> {
        let mut events: Vec<ClusterEvent> = Vec::new();
        while events.last().is_none_or(|newest| newest.id < last) {
            replay.advance(&self.tree)?.ok_or(TravelError::NoSuchMoment)?;
            events.extend_from_slice(replay.events());
        }
        Ok(events)
    }

    /// Starts a replay at the last keyframe before `event` on the current branch.
    pub(super) fn replay_before(&self, event: EventId) -> Result<PathReplay, TravelError> {
        if event > self.view().last_event() || event == EventId(0) {
            return Err(TravelError::NoSuchMoment);
        }
        let is_before = |run: &Run| run.view().last_event() < event;
        let keyframe = self.keyframes.last_matching(self.here, &self.tree, is_before);
        keyframe.map(PathReplay::from).ok_or(TravelError::NoSuchMoment)
    }
}
