//! Groups the event feed into the rows of the Now pane.
//!
//! Steps are joined as [`super::merging`] allows, and repetitions are folded into one row with a count. Rows are in the
//! order in which their events happened, and a series stands at its newest event.

use super::digest::remove_routine;
use super::filter::FeedFilter;
use super::merging::{is_same_loss, is_same_rejection, merge_last};
use super::rejections::RejectionSeries;
use super::rows::{FOLD_LINES_MAX, FeedEvents, FeedRow};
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
    let is_unfiltered = *filter == FeedFilter::Off;
    let events = FeedEvents::of(simulation);
    let last_scripted = simulation.narrator().last_scripted_event();
    let is_shown = |position: &usize| {
        let event = events.events[*position];
        if is_unfiltered {
            event.id > last_scripted
                || Class::of(&event.fact) != Class::Setup
                || pinned == Some(event.id)
        } else {
            filter.shows(event, simulation)
        }
    };
    let positions = (start..events.events.len()).filter(is_shown);
    let mut rows = RowBuilder::new(&events, is_unfiltered, pinned).group(positions);
    if is_unfiltered {
        remove_routine(&mut rows, &events, pinned);
        place_series(&mut rows, &events);
    }
    if let Some(walked) = walked {
        insert_walked(&mut rows, simulation.feed(), walked);
    }
    rows
}

/// Moves each series, other than of lost messages, to its newest event. Only now are the counts of rejections final, so
/// this also merges the servers with equal counts.
fn place_series(rows: &mut Vec<FeedRow>, events: &FeedEvents<'_>) {
    for row in rows.iter_mut().filter(|row| row.count > 1) {
        if !matches!(events.events[row.newest].fact, Fact::Lost { .. }) {
            row.place = Some(row.newest);
            row.events = 1;
        }
    }
    rows.sort_by_key(|row| row.place);
    rows.dedup_by(|next, row| {
        let is_duplicate = is_same_rejection(row, next, events);
        if is_duplicate {
            row.others.extend(next.place);
        }
        is_duplicate
    });
}

struct RowBuilder<'a> {
    feed: &'a FeedEvents<'a>,
    is_unfiltered: bool,
    pinned: Option<EventId>,
    rows: Vec<FeedRow>,
    /// The rows that the next similar event can still be folded into, each with its index in `rows`.
    folds: Vec<(FoldKey, usize)>,
    /// The series of rejections that have not ended, each with the index of its row.
    series: Vec<(RejectionSeries, usize)>,
}

impl<'a> RowBuilder<'a> {
    fn new(feed: &'a FeedEvents<'a>, is_unfiltered: bool, pinned: Option<EventId>) -> Self {
        Self {
            feed,
            is_unfiltered,
            pinned,
            rows: Vec::new(),
            folds: Vec::new(),
            series: Vec::new(),
        }
    }

    fn group(mut self, positions: impl Iterator<Item = usize>) -> Vec<FeedRow> {
        let (events, pinned) = (&self.feed.events, self.pinned);
        let violations = self.feed.simulation.violations();
        let is_violation = |event: &ClusterEvent| violations.iter().any(|it| it.event == event.id);
        let mut shown = positions.map(|position| (position, events[position])).peekable();
        while let Some((position, event)) = shown.next() {
            self.close_rows_ended_by(event);
            match fold_key(event) {
                _ if is_violation(event) => {
                    let own = violations.iter().filter(|it| it.event == event.id);
                    self.add_violations(position, own.map(|violation| violation.invariant));
                }
                Some(_) if pinned == Some(event.id) => {
                    self.series.clear();
                    self.start_row(position);
                }
                Some(FoldKey::Refused { .. }) if self.is_unfiltered => {
                    self.add_rejection(position, event);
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
                        shown.next();
                    }
                    self.add_repeat(position, others, FoldKey::Lost { from, to, kind, why });
                }
                Some(key) => self.add_repeat(position, Vec::new(), key),
                None => self.add_step(position),
            }
        }
        self.merge_last_row();
        self.rows
    }

    /// A row that can count repeats stays apart: `folds` and `series` hold its index, and its count is for one server.
    fn merge_last_row(&mut self) {
        let first_event = self.rows.last().and_then(|row| row.step_events(self.feed).next());
        if first_event.is_some_and(|event| fold_key(event).is_none()) {
            merge_last(&mut self.rows, self.feed);
        }
    }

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
            self.merge_last_row();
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
