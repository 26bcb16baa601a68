//! Finds the causes and effects of an event on the current path.
//!
//! The feed keeps only notable events, so each query replays the part of the run around its event. That takes a few
//! milliseconds, and nothing is cached. [`crate::sim::explain::causes`] decides which event led to which.

use super::Explainer;
use crate::sim::cluster::event::{ClusterEvent, EventId};
use crate::sim::explain::causes::{Origin, may_lead_to, origin};

/// How many keyframe intervals are searched for a cause.
pub const CAUSE_STRETCHES_MAX: usize = 32;
/// The most events that are searched for effects.
pub const EFFECT_EVENTS_MAX: usize = 20_000;
/// The most effects that are reported.
pub const EFFECTS_MAX: usize = 64;
/// The most steps of a chain of causes.
pub const CHAIN_MAX: usize = 32;

impl Explainer<'_> {
    pub(in crate::session) fn cause_of(self, id: EventId) -> Option<ClusterEvent> {
        let mut events = self.history.events_through(id).ok()?;
        let event = events.pop()?;
        let mut oldest = id;
        for _ in 0..CAUSE_STRETCHES_MAX {
            match origin(&event, &events) {
                Origin::At(index) => return Some(events.swap_remove(index)),
                Origin::Nothing => return None,
                Origin::FurtherBack => {
                    oldest = events.first().map_or(oldest, |first| first.id);
                    let previous = EventId(oldest.0.checked_sub(1)?);
                    events = self.history.events_through(previous).ok()?;
                }
            }
        }
        None
    }

    pub(in crate::session) fn effects_of(self, id: EventId) -> Vec<ClusterEvent> {
        let Ok(trace) = self.history.events_from(id, EFFECT_EVENTS_MAX) else {
            return Vec::new();
        };
        let Some((event, later_events)) = trace.split_first() else {
            return Vec::new();
        };
        let mut effects = Vec::new();
        for (index, later) in later_events.iter().enumerate() {
            // The events before `later`, of which `event` is the first.
            let earlier_events = &trace[..=index];
            if may_lead_to(event, later) && origin(later, earlier_events) == Origin::At(0) {
                effects.push(later.clone());
                if effects.len() == EFFECTS_MAX {
                    break;
                }
            }
        }
        effects
    }

    /// The newest matching event of the current path, routine or not.
    pub fn newest_event(self, predicate: &dyn Fn(&ClusterEvent) -> bool) -> Option<ClusterEvent> {
        let mut last = self.history.view().last_event();
        for _ in 0..CAUSE_STRETCHES_MAX {
            let mut events = self.history.events_through(last).ok()?;
            if let Some(index) = events.iter().rposition(predicate) {
                return Some(events.swap_remove(index));
            }
            let oldest = events.first()?.id;
            last = EventId(oldest.0.checked_sub(1)?);
        }
        None
    }

    pub(in crate::session) fn causes_of(self, id: EventId) -> Vec<ClusterEvent> {
        let causes = std::iter::successors(self.cause_of(id), |cause| self.cause_of(cause.id));
        causes.take(CHAIN_MAX).collect()
    }
}
