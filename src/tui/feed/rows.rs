//! Rows of the Why pane, grouped from the event feed.
//!
//! A row is a step: everything one server did because of one message, timeout or request. Identical steps within a tick
//! share a row, and so do repetitions, but no step moves above one that it may depend on.
//! Without a filter, [`super::digest`] then removes routine rows.

use super::digest::{condense, is_rejection};
use super::filter::FeedFilter;
use super::recurrence::{Extension, is_repeat};
use super::rejections::RejectionSeries;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::words::Wording;
use crate::raft::node::event::{AppendDenial, PrevoteDenial};
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::session::{Feed, Simulation};
use crate::sim::check::Invariant;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::ClusterView;
use crate::sim::cluster::event::{Cause, EventId, Fact, Loss, Outcome};
use crate::sim::explain::mentions::sender;
use crate::sim::explain::weight::{is_bookkeeping, is_intervention, is_scene_setup};
use crate::sim::explain::wording::are_in_same_step;
use std::mem::discriminant;

/// The most rows that may separate similar events that are folded into one row.
pub(crate) const FOLD_LINES_MAX: usize = 6;
/// The fewest events that [`newest_rows`] groups.
const RECENT_EVENTS_MIN: usize = 1000;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FeedRow {
    /// Feed position of the row's oldest event, or of the newest in a series of rejections. `None` if the user followed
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

/// Routine events with the same key are folded into one row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FoldKey {
    Retried { leader: Option<NodeId>, peer: NodeId },
    Refused { follower: Option<NodeId>, leader: NodeId, prev_index: Index, why: AppendDenial },
    BackedOff { leader: Option<NodeId>, peer: NodeId, next_index: Index },
    Lost { from: NodeId, to: NodeSet, kind: MessageKind, why: Loss },
    Delayed(MessageNumber),
}

/// The rows of a simulation's feed, oldest first. `walked` is the current event of a cause walk, in which the user steps from
/// an event to its cause. It is included even if it would otherwise be left out.
pub(crate) fn feed_rows(
    simulation: &Simulation,
    filter: &FeedFilter,
    walked: Option<&ClusterEvent>,
) -> Vec<FeedRow> {
    feed_rows_with_pinned(simulation, filter, walked, None)
}

/// Like [`feed_rows`], but `pinned`, an event that a lesson points at, keeps its row even if it is routine or a repeat.
pub(crate) fn feed_rows_with_pinned(
    simulation: &Simulation,
    filter: &FeedFilter,
    walked: Option<&ClusterEvent>,
    pinned: Option<EventId>,
) -> Vec<FeedRow> {
    rows_from(0, simulation, filter, walked, pinned)
}

/// At least `count` rows from the end of a long, unfiltered feed, without the work of grouping all of it. `None` if the
/// recent events yield too few rows.
pub(crate) fn newest_rows(simulation: &Simulation, count: usize) -> Option<Vec<FeedRow>> {
    let feed = simulation.feed();
    let mut has_folds = false;
    for (age, event) in feed.newest_first().enumerate() {
        has_folds |= fold_key(event).is_some();
        // A fold is a row that counts repeats, so starting inside one would give a wrong count. No fold spans the start
        // of an election.
        let is_campaign = matches!(event.fact, Fact::Node(Event::Campaign { .. }));
        if age >= RECENT_EVENTS_MIN && (!has_folds || is_campaign) {
            let rows = rows_from(feed.len() - 1 - age, simulation, &FeedFilter::Off, None, None);
            // The first rows may lack events from before the start.
            return (rows.len() > count + FOLD_LINES_MAX).then_some(rows);
        }
    }
    None
}

/// Groups the events from the feed position `start` on.
fn rows_from(
    start: usize,
    simulation: &Simulation,
    filter: &FeedFilter,
    walked: Option<&ClusterEvent>,
    pinned: Option<EventId>,
) -> Vec<FeedRow> {
    let feed = simulation.feed();
    let is_unfiltered = *filter == FeedFilter::Off;
    let events = FeedEvents::of(simulation);
    let mut builder = RowBuilder {
        feed: &events,
        is_unfiltered,
        rows: Vec::new(),
        folds: Vec::new(),
        series: Vec::new(),
    };
    let last_scripted = simulation.narrator().last_scripted_event();
    let is_violation =
        |event: &ClusterEvent| simulation.violations().iter().any(|it| it.event == event.id);
    let is_shown = |event: &&ClusterEvent| {
        if is_unfiltered {
            !is_scene_setup(event) || event.id > last_scripted || pinned == Some(event.id)
        } else {
            filter.shows(event, simulation)
        }
    };
    let mut shown = events
        .events
        .iter()
        .copied()
        .enumerate()
        .skip(start)
        .filter(|(_, it)| is_shown(it))
        .peekable();
    let mut newest_shown = 0;
    while let Some((position, event)) = shown.next() {
        newest_shown = position;
        builder.close_rows_ended_by(event);
        if is_violation(event) {
            let violations = simulation.violations().iter().filter(|it| it.event == event.id);
            builder.add_violations(position, violations.map(|violation| violation.invariant));
            continue;
        }
        match fold_key(event) {
            Some(_) if pinned == Some(event.id) => {
                builder.series.clear();
                builder.start_row(position);
            }
            Some(FoldKey::Refused { .. }) if is_unfiltered => {
                builder.add_rejection(position, event);
            }
            Some(FoldKey::Lost { from, mut to, kind, why }) => {
                // Fold lost broadcasts only if they have the same receivers, so that the row's count is right for every
                // receiver.
                let mut others = Vec::new();
                while let Some(&(next_position, next)) = shown.peek()
                    && let Some(receiver) = receiver_of_same_loss(event, next)
                    && pinned != Some(next.id)
                    && !is_violation(next)
                    && !to.contains(receiver)
                {
                    to.insert(receiver);
                    others.push(next_position);
                    newest_shown = next_position;
                    shown.next();
                }
                builder.add_repeat(position, others, FoldKey::Lost { from, to, kind, why });
            }
            Some(key) => builder.add_repeat(position, Vec::new(), key),
            None => builder.add_step(position),
        }
    }
    let mut rows = builder.rows;
    merge_last(&mut rows, &events);
    if is_unfiltered {
        condense(&mut rows, simulation, &events, newest_shown, pinned);
    }
    if let Some(walked) = walked {
        insert_walked(&mut rows, feed, walked);
    }
    rows
}

/// The feed's events by position. Grouping reads each one several times, and a lookup in the feed searches its branches.
pub(super) struct FeedEvents<'a> {
    events: Vec<&'a ClusterEvent>,
    cluster: ClusterView<'a>,
}

impl<'a> FeedEvents<'a> {
    pub(super) fn of(simulation: &'a Simulation) -> Self {
        let feed = simulation.feed();
        let mut events = Vec::with_capacity(feed.len());
        events.extend(feed.newest_first());
        events.reverse();
        Self { events, cluster: simulation.view() }
    }

    /// The last of the entries that an event removed from a log. It determines the others, by Log Matching.
    fn last_removed(&self, event: &ClusterEvent) -> Option<LogPosition> {
        let removal = self.cluster.node(event.node?)?.removals()?.by_event(event.id)?;
        Some(removal.entries.last())
    }

    /// Whether all of a row's servers only repeat themselves, as they do while a request is retried.
    pub(super) fn is_repeat(&self, row: &FeedRow) -> bool {
        let repeats = |position: &usize| {
            is_repeat(self.events[*position], self.events[..*position].iter().rev().copied())
        };
        !self.cluster.rules().is_pipelining()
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

struct RowBuilder<'a> {
    feed: &'a FeedEvents<'a>,
    is_unfiltered: bool,
    rows: Vec<FeedRow>,
    /// The rows that the next similar event can still be folded into, each with its index in `rows`.
    folds: Vec<(FoldKey, usize)>,
    /// The series of rejections that have not ended, each with the index of its row.
    series: Vec<(RejectionSeries, usize)>,
}

impl RowBuilder<'_> {
    /// Drops the last row if the event makes it obsolete, and closes the folds and series that the event ends.
    fn close_rows_ended_by(&mut self, event: &ClusterEvent) {
        if self.rows.last().is_some_and(|last| last.is_superseded_by(event, self.feed)) {
            self.rows.pop();
        }
        if matches!(event.fact, Fact::Node(Event::Campaign { .. })) || is_intervention(event) {
            // Messages lost from here on belong to this election, or to this fault.
            let is_delay = matches!(event.fact, Fact::Delayed { .. });
            self.folds.retain(|(key, _)| is_delay && matches!(key, FoldKey::Delayed(_)));
        }
        self.series.retain(|(series, _)| !series.is_ended_by(event));
    }

    /// Starts a row, and returns its index.
    fn start_row(&mut self, position: usize) -> usize {
        if self.is_unfiltered {
            merge_last(&mut self.rows, self.feed);
        }
        self.rows.push(FeedRow::at(position));
        self.rows.len() - 1
    }

    fn fold_into(&mut self, row_index: usize, position: usize) {
        self.rows[row_index].newest = position;
        self.rows[row_index].count += 1;
    }

    /// Adds the event's own row, and below it one for each invariant that it violated.
    fn add_violations(&mut self, position: usize, invariants: impl Iterator<Item = Invariant>) {
        self.series.clear();
        self.rows.push(FeedRow::at(position));
        for invariant in invariants {
            self.rows.push(FeedRow { alarm: Some(invariant), ..FeedRow::at(position) });
        }
    }

    fn add_step(&mut self, position: usize) {
        if self.is_unfiltered
            && let Some(last) = self.rows.last_mut()
            && last.can_absorb(position, self.feed)
        {
            last.events += 1;
            last.newest = position;
        } else {
            self.start_row(position);
        }
    }

    fn add_rejection(&mut self, position: usize, event: &ClusterEvent) {
        let Some(series) = RejectionSeries::of(event) else { return };
        if let Some(&(_, row_index)) = self.series.iter().find(|(open, _)| *open == series) {
            self.fold_into(row_index, position);
        } else {
            let row_index = self.start_row(position);
            self.series.push((series, row_index));
        }
    }

    /// `others` become the row's [`FeedRow::others`], unless the event folds into an earlier row.
    fn add_repeat(&mut self, position: usize, others: Vec<usize>, key: FoldKey) {
        let row_count = self.rows.len();
        self.folds.retain(|(_, row_index)| row_count - row_index <= FOLD_LINES_MAX);
        if let Some(&(_, row_index)) = self.folds.iter().find(|(open, _)| *open == key) {
            self.fold_into(row_index, position);
        } else {
            let row_index = self.start_row(position);
            self.rows[row_index].others = others;
            self.folds.push((key, row_index));
        }
    }
}

/// The receiver of `next`, if both events are lost messages with the same sender, kind, reason and tick.
fn receiver_of_same_loss(first: &ClusterEvent, next: &ClusterEvent) -> Option<NodeId> {
    let Fact::Lost { from, kind, why, .. } = first.fact else { return None };
    match next.fact {
        Fact::Lost { from: next_from, to, kind: next_kind, why: next_why, .. }
            if (next.tick, next_from, next_kind, next_why) == (first.tick, from, kind, why) =>
        {
            Some(to)
        }
        _ => None,
    }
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

/// Inserts a row for the event of a cause walk, unless a row starts with it already.
fn insert_walked(rows: &mut Vec<FeedRow>, feed: &Feed, walked: &ClusterEvent) {
    let first_id = |row: &FeedRow| row.event(feed, None).map(|event| event.id);
    if rows.iter().any(|row| first_id(row) == Some(walked.id)) {
        return;
    }
    let before = rows.iter().rposition(|row| first_id(row).is_some_and(|id| id < walked.id));
    let row_index = before.map_or(0, |index_before| index_before + 1);
    let event_count = 1;
    rows.insert(row_index, FeedRow::of_step(event_count));
}

impl FeedRow {
    /// The feed positions of the events of the row's step, on all of its servers.
    pub(crate) fn step_positions(&self) -> impl Iterator<Item = usize> {
        self.place.iter().chain(&self.others).flat_map(|first| *first..first + self.events)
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

    /// Whether one of [`Self::others`] is a step of this server.
    pub(super) fn has_other_server(&self, server: Option<NodeId>, feed: &FeedEvents<'_>) -> bool {
        self.others
            .iter()
            .filter_map(|&position| feed.get(position))
            .any(|event| event.node == server)
    }

    /// Whether the row is neither an alarm nor a count of repeats.
    fn is_plain_step(&self) -> bool {
        self.alarm.is_none() && self.count == 1
    }

    /// Whether the row may join one for another server. A row that can count repeats never does: `RowBuilder` holds its
    /// index, and its count is for one server.
    pub(super) fn can_merge(&self, feed: &FeedEvents<'_>) -> bool {
        let first = self.step_events(feed).next();
        self.is_plain_step() && first.is_some_and(|it| can_share_row(it) && fold_key(it).is_none())
    }

    /// Whether the first servers of two rows did the same.
    pub(super) fn is_same_step(&self, other: &Self, feed: &FeedEvents<'_>) -> bool {
        self.is_plain_step()
            && self.place.is_some()
            && self.events == other.events
            && self.step_events(feed).zip(other.step_events(feed)).all(|(a, b)| {
                is_same_decision(a, b) && feed.last_removed(a) == feed.last_removed(b)
            })
    }

    /// Whether the row only says that a commit is held back, and `event`, in the same tick, commits the entry or holds it
    /// back again.
    fn is_superseded_by(&self, event: &ClusterEvent, feed: &FeedEvents<'_>) -> bool {
        let Fact::Node(Event::Commit { to, .. } | Event::CommitHeld { index: to, .. }) = event.fact
        else {
            return false;
        };
        if self.events != 1 || self.alarm.is_some() {
            return false;
        }
        let Some(held) = self.place.and_then(|position| feed.get(position)) else { return false };
        held.tick == event.tick
            && held.node == event.node
            && matches!(held.fact, Fact::Node(Event::CommitHeld { index, .. }) if index <= to)
    }

    /// Whether the next event of the feed belongs to the row's step.
    pub(super) fn can_absorb(&self, position: usize, feed: &FeedEvents<'_>) -> bool {
        if !self.is_plain_step() || self.newest + 1 != position {
            return false;
        }
        let (Some(last), Some(next)) = (feed.get(self.newest), feed.get(position)) else {
            return false;
        };
        if leaves_client(last) && leaves_client(next) {
            return are_in_same_step(last, next);
        }
        last.node.is_some()
            && can_share_row(last)
            && can_share_row(next)
            && are_in_same_step(last, next)
            && !ends_row(last)
            && !starts_row(next)
    }
}

/// Whether the event must be the first in its row.
fn starts_row(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Node(Event::Campaign { .. })) || leaves_client(event)
}

/// Whether the event must be the last in its row. An election win or a rejection needs the whole line.
fn ends_row(event: &ClusterEvent) -> bool {
    is_rejection(event)
        || matches!(event.fact, Fact::Node(Event::Leader { .. }))
        || leaves_client(event)
}

/// Whether an event can share a row with others. An outside action on a server, such as a crash, gets its own row.
fn can_share_row(event: &ClusterEvent) -> bool {
    match event.fact {
        Fact::Node(_) => true,
        Fact::Answered { .. } => event.cause != Cause::Hand,
        _ => false,
    }
}

/// Whether the event leaves a client without an answer. Such events share a row of their own, because they would not fit
/// next to what the server does.
pub(crate) fn leaves_client(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Answered { outcome: Outcome::Unknown(_), .. })
}

/// Whether a step has to stay below an earlier event: an intervention, a request, or a step of its own server or of the
/// sender of its message.
fn must_follow(step: &FeedRow, earlier: &ClusterEvent, feed: &FeedEvents<'_>) -> bool {
    let server = match earlier.fact {
        Fact::Asked { .. } => return true,
        Fact::Lost { to, .. } => Some(to),
        _ if is_intervention(earlier) => return true,
        // Of the routine events, only this kind can remain on the screen.
        Fact::Node(Event::BackedOff { .. }) => earlier.node,
        _ if is_bookkeeping(earlier) => None,
        _ => earlier.node,
    };
    server.is_some()
        && step.step_events(feed).any(|event| event.node == server || sender(event) == server)
}

/// Merges the last row into an earlier one of the same tick in which another server did the same.
fn merge_last(rows: &mut Vec<FeedRow>, feed: &FeedEvents<'_>) {
    let Some((last, earlier_rows)) = rows.split_last_mut() else { return };
    let Some(position) = last.place else { return };
    let Some(first_event) = last.step_events(feed).next() else { return };
    if !last.can_merge(feed) {
        return;
    }
    for row in earlier_rows.iter_mut().rev().take(FOLD_LINES_MAX) {
        let row_tick = row.step_events(feed).next().map(|event| event.tick);
        if row_tick != Some(first_event.tick) {
            return;
        }
        if row.is_same_step(last, feed) && !row.has_other_server(first_event.node, feed) {
            // A series is drawn at its newest rejection, so do not merge across that.
            let mut between = feed.events[row.newest..position].iter();
            if !between.any(|event| is_rejection(event) && must_follow(last, event, feed)) {
                row.others.push(position);
                rows.pop();
            }
            return;
        }
        let step_starts = row.place.iter().chain(&row.others);
        let mut events = step_starts.flat_map(|start| &feed.events[*start..start + row.events]);
        if events.any(|event| must_follow(last, event, feed)) {
            return;
        }
    }
}

/// Whether two different servers did the same thing.
fn is_same_decision(a: &ClusterEvent, b: &ClusterEvent) -> bool {
    let (Fact::Node(decision_a), Fact::Node(decision_b)) = (&a.fact, &b.fact) else { return false };
    let differs_in_rule_off = a.off != b.off;
    if a.node == b.node || differs_in_rule_off {
        return false;
    }
    match (decision_a, decision_b) {
        (Event::Taken { first, last, .. }, Event::Taken { first: first_b, last: last_b, .. }) => {
            first == first_b && last == last_b && sender(a) == sender(b)
        }
        (Event::Commit { from, to, by }, Event::Commit { from: from_b, to: to_b, by: by_b }) => {
            from == from_b && to == to_b && discriminant(by) == discriminant(by_b)
        }
        (
            Event::VoteGranted { to, term, .. },
            Event::VoteGranted { to: to_b, term: term_b, .. },
        ) => {
            let are_own_votes = Some(*to) == a.node && Some(*to_b) == b.node;
            term == term_b && (to == to_b || are_own_votes)
        }
        (Event::Campaign { term, why, .. }, Event::Campaign { term: term_b, why: why_b, .. }) => {
            term == term_b && discriminant(why) == discriminant(why_b)
        }
        // Each candidate counts its own vote.
        (
            Event::VoteCounted { from, term, votes, .. },
            Event::VoteCounted { from: from_b, term: term_b, votes: votes_b, .. },
        ) => {
            let are_own_votes = Some(*from) == a.node && Some(*from_b) == b.node;
            are_own_votes && term == term_b && votes.len() == 1 && votes_b.len() == 1
        }
        // The leader refuses because it leads, and followers because they hear from it, so the leader gets its own row.
        (
            Event::RequestIgnored { heard, .. }
            | Event::PrevoteDenied { why: PrevoteDenial::HearsLeader(heard), .. },
            _,
        ) => {
            let leader = Some(heard.leader);
            decision_a == decision_b && a.node != leader && b.node != leader
        }
        (Event::TermAdopted { to, .. }, Event::TermAdopted { to: to_b, .. }) => to == to_b,
        _ => decision_a == decision_b,
    }
}

fn fold_key(event: &ClusterEvent) -> Option<FoldKey> {
    match event.fact {
        Fact::Node(Event::Retried { peer, .. }) => {
            Some(FoldKey::Retried { leader: event.node, peer })
        }
        Fact::Node(Event::AppendRefused { from, prev, why }) => Some(FoldKey::Refused {
            follower: event.node,
            leader: from,
            prev_index: prev.index,
            why,
        }),
        Fact::Node(Event::BackedOff { peer, to, .. }) => {
            Some(FoldKey::BackedOff { leader: event.node, peer, next_index: to })
        }
        Fact::Lost { from, to, kind, why, .. } => {
            Some(FoldKey::Lost { from, to: NodeSet::from_iter([to]), kind, why })
        }
        Fact::Delayed { number, .. } => Some(FoldKey::Delayed(number)),
        _ => None,
    }
}
