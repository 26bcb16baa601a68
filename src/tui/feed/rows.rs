//! A row of the Now pane or of a caption, and the events that it stands for.
//!
//! A row is a step: everything one server did because of one message, timeout or request. It may also stand for the same
//! step on other servers, and for repetitions. [`super::grouping`] and [`super::round`] make the rows.

use super::recurrence::{Extension, is_repeat};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::words::Wording;
use crate::session::{Feed, Simulation};
use crate::sim::check::Invariant;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{EventId, Fact, Outcome};

/// The most rows that may separate similar events that are folded into one row.
pub(super) const FOLD_LINES_MAX: usize = 6;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FeedRow {
    /// Feed position of the row's oldest event, or of the newest in a series. `None` if the user followed
    /// a chain of causes to an event that is not in the feed.
    pub place: Option<usize>,
    /// The number of events in the step, starting at `place`.
    pub events: usize,
    /// Feed positions of the first events of identical steps by other servers.
    pub others: Vec<usize>,
    /// Feed position of the row's newest event.
    pub(crate) newest: usize,
    /// The number of similar events folded into the row, per server or receiver.
    pub count: usize,
    /// If set, the row reports that its event violated this invariant. The event also has an ordinary row, just above.
    pub(crate) alarm: Option<Invariant>,
}

impl FeedRow {
    /// The feed positions of the events of the row's step, on all of its servers.
    pub(crate) fn step_positions(&self) -> impl Iterator<Item = usize> {
        self.place.iter().chain(&self.others).flat_map(|first| *first..first + self.events)
    }

    /// The feed position of the row's newest event, on any of its servers.
    pub(super) fn last_position(&self) -> usize {
        self.step_positions().fold(self.newest, usize::max)
    }

    /// Whether an event belongs to the row's step, on any of its servers.
    pub fn has_event(&self, feed: &Feed, id: EventId) -> bool {
        self.step_positions().any(|position| feed.get(position).is_some_and(|it| it.id == id))
    }

    /// A row for a step that is not in the feed.
    pub fn of_step(events: usize) -> Self {
        Self { place: None, events, ..Self::at(0) }
    }

    pub(super) fn at(position: usize) -> Self {
        Self {
            place: Some(position),
            events: 1,
            others: Vec::new(),
            newest: position,
            count: 1,
            alarm: None,
        }
    }

    /// The row that reports a violation by the event at `position`.
    pub(super) fn of_alarm(position: usize, invariant: Invariant) -> Self {
        Self { alarm: Some(invariant), ..Self::at(position) }
    }

    /// Singular or plural, depending on how many servers the row covers.
    pub fn wording(&self) -> Wording {
        if self.others.is_empty() { Wording::ONE } else { Wording::SEVERAL }
    }

    /// The event at [`Self::place`].
    pub fn event<'a>(
        &self,
        feed: &'a Feed,
        walked: Option<&'a ClusterEvent>,
    ) -> Option<&'a ClusterEvent> {
        match self.place {
            Some(position) => feed.get(position),
            None => walked,
        }
    }

    /// The events of the row's step, or else the current event of a cause walk.
    pub fn events_in<'a>(
        &self,
        feed: &'a Feed,
        walked: Option<&'a ClusterEvent>,
    ) -> Vec<&'a ClusterEvent> {
        let Some(first) = self.place else { return Vec::from_iter(walked) };
        (first..first + self.events).filter_map(|position| feed.get(position)).collect()
    }

    /// The events of the step of the row's first server.
    pub(super) fn step_events<'a>(
        &self,
        feed: &FeedEvents<'a>,
    ) -> impl Iterator<Item = &'a ClusterEvent> {
        let first = self.place.unwrap_or(0);
        feed.events.get(first..first + self.events).unwrap_or_default().iter().copied()
    }
}

/// Whether the event leaves a client without an answer. Such events share a row of their own, because they would not fit
/// next to what the server does.
pub(crate) fn leaves_client(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Answered { outcome: Outcome::Unknown(_), .. })
}

pub(crate) fn is_rejection(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Node(Event::AppendRefused { .. }))
}

/// Returns the index of an event's row, or else of the last row before the event.
pub(crate) fn line_of(
    id: EventId,
    rows: &[FeedRow],
    feed: &Feed,
    walked: Option<&ClusterEvent>,
) -> usize {
    let is_before = |row: &FeedRow| row.event(feed, walked).is_some_and(|event| event.id <= id);
    let last_before = rows.iter().rposition(is_before).unwrap_or(0);
    if walked.is_some() {
        return last_before;
    }
    // The event may have been merged into an earlier row, in which another server did the same.
    let mut nearby = (0..=last_before).rev().take(FOLD_LINES_MAX + 1);
    let contains_event =
        |index: &usize| rows.get(*index).is_some_and(|row| row.has_event(feed, id));
    nearby.find(contains_event).unwrap_or(last_before)
}

/// The feed's events by position. Grouping reads each one several times, and a lookup in the feed searches its branches.
pub(super) struct FeedEvents<'a> {
    pub(super) events: Vec<&'a ClusterEvent>,
    pub(super) simulation: &'a Simulation,
}

impl<'a> FeedEvents<'a> {
    pub(super) fn of(simulation: &'a Simulation) -> Self {
        let feed = simulation.feed();
        let mut events = Vec::with_capacity(feed.len());
        events.extend(feed.newest_first());
        events.reverse();
        Self { events, simulation }
    }

    /// The last of the entries that an event removed from a log. It determines the others, by Log Matching.
    pub(super) fn last_removed(&self, event: &ClusterEvent) -> Option<LogPosition> {
        let removal = self.simulation.view().node(event.node?)?.removals()?.by_event(event.id)?;
        Some(removal.entries.last())
    }

    /// Whether all of a row's servers only repeat themselves, as they do while a request is retried.
    pub(super) fn is_repeat(&self, row: &FeedRow) -> bool {
        let repeats = |position: &usize| {
            is_repeat(self.events[*position], self.events[..*position].iter().rev().copied())
        };
        !self.simulation.view().rules().is_pipelining()
            && row.events == 1
            && row.place.iter().chain(&row.others).all(repeats)
    }

    /// Returns the first run of consecutive events that use `extension`.
    pub(super) fn first_uses(&self, extension: Extension) -> Vec<EventId> {
        let is_use = |event: &ClusterEvent| Extension::of(event) == Some(extension);
        let from_first = self.events.iter().skip_while(|event| !is_use(event));
        from_first.take_while(|event| is_use(event)).map(|event| event.id).collect()
    }

    pub(super) fn get(&self, position: usize) -> Option<&'a ClusterEvent> {
        self.events.get(position).copied()
    }
}
