//! Groups the event feed into the rows of the Now pane.
//!
//! Steps are joined as [`super::merging`] allows, and repetitions are folded into one row with a count. Without a
//! filter, [`super::digest`] then removes routine rows.

use super::digest::condense;
use super::filter::FeedFilter;
use super::merging::{is_same_loss, must_follow};
use super::rejections::RejectionSeries;
use super::rows::{FOLD_LINES_MAX, FeedEvents, FeedRow, is_rejection};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::Event;
use crate::raft::node::event::AppendDenial;
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::session::{Feed, Simulation};
use crate::sim::check::Invariant;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{EventId, Fact, Loss};
use crate::sim::explain::weight::{Class, is_intervention};

/// The fewest events that [`newest_rows`] groups.
const RECENT_EVENTS_MIN: usize = 1000;

/// Routine events with the same key are folded into one row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FoldKey {
    Retried { leader: Option<NodeId>, peer: NodeId },
    Refused { follower: Option<NodeId>, leader: NodeId, prev_index: Index, why: AppendDenial },
    BackedOff { leader: Option<NodeId>, peer: NodeId, next_index: Index },
    Lost { from: NodeId, to: NodeSet, kind: MessageKind, why: Loss },
    Delayed(MessageNumber),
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
            event.id > last_scripted
                || Class::of(&event.fact) != Class::Setup
                || pinned == Some(event.id)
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
                    && let Fact::Lost { to: receiver, .. } = next.fact
                    && next.tick == event.tick
                    && is_same_loss(event, next)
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
        if self.rows.last().is_some_and(|last| is_superseded_by(last, event, self.feed)) {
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
            self.rows.push(FeedRow::of_alarm(position, invariant));
        }
    }

    fn add_step(&mut self, position: usize) {
        match self.rows.last_mut() {
            Some(last) if self.is_unfiltered && last.can_absorb(position, self.feed) => {
                last.absorb_next();
            }
            _ => _ = self.start_row(position),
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

/// Whether a row only says that a commit is held back, and `event`, in the same tick, commits the entry or holds it
/// back again.
fn is_superseded_by(row: &FeedRow, event: &ClusterEvent, feed: &FeedEvents<'_>) -> bool {
    let Fact::Node(Event::Commit { to, .. } | Event::CommitHeld { index: to, .. }) = event.fact
    else {
        return false;
    };
    if row.events != 1 || row.alarm.is_some() {
        return false;
    }
    let Some(held) = row.place.and_then(|position| feed.get(position)) else { return false };
    held.tick == event.tick
        && held.node == event.node
        && matches!(held.fact, Fact::Node(Event::CommitHeld { index, .. }) if index <= to)
}

/// Merges the last row into an earlier one of the same tick in which another server did the same.
fn merge_last(rows: &mut Vec<FeedRow>, feed: &FeedEvents<'_>) {
    let Some((last, earlier_rows)) = rows.split_last_mut() else { return };
    let Some(position) = last.place else { return };
    let Some(first_event) = last.step_events(feed).next() else { return };
    // A row that can count repeats stays apart: `RowBuilder` holds its index, and its count is for one server.
    if !last.can_merge(feed) || fold_key(first_event).is_some() {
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
