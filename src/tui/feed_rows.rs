//! Rows of the Why pane, grouped from the event feed.
//!
//! A row is a step: everything one server did because of one message, timeout or request. Identical steps within a tick
//! share a row, and so do repetitions.

use crate::check::Invariant;
use crate::cluster::ClusterEvent;
use crate::cluster::event::{Cause, EVENTS, EventId, Fact, Loss, Outcome};
use crate::ids::{Index, NodeId};
use crate::node::Event;
use crate::node::event::AppendDenial;
use crate::node::event::words::Wording;
use crate::session::{Feed, Simulation};
use crate::transport::MessageKind;
use std::fmt;

/// The most rows that may separate similar events that are folded into one row.
pub const FOLD_LINES_MAX: usize = 6;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum FeedFilter {
    #[default]
    Off,
    Node(NodeId),
    /// Events of one kind, named by a word of [`EVENTS`].
    Kind(&'static str),
    /// Events whose sentence contains this text.
    Text(String),
}

impl FeedFilter {
    /// Parses a filter: `off`, a server, an event kind, or text to search for.
    pub fn read(text: &str) -> Self {
        let text = text.trim();
        let kind = EVENTS.iter().find(|row| row.word == text);
        let number = text.strip_prefix('s').and_then(|number| number.parse().ok());
        match (text, number, kind) {
            ("" | "off" | "all", ..) => Self::Off,
            (_, Some(number), _) => Self::Node(NodeId(number)),
            (_, None, Some(kind)) => Self::Kind(kind.word),
            _ => Self::Text(text.to_owned()),
        }
    }

    pub fn shows(&self, event: &ClusterEvent, simulation: &Simulation) -> bool {
        match self {
            Self::Off => true,
            Self::Node(node) => event.node == Some(*node),
            Self::Kind(word) => event.fact.word() == *word,
            Self::Text(text) => simulation.explain(event).to_string().contains(text.as_str()),
        }
    }
}

impl fmt::Display for FeedFilter {
    /// Writes nothing if the filter is off.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Off => Ok(()),
            Self::Node(node) => node.fmt(f),
            Self::Kind(word) => f.write_str(word),
            Self::Text(text) => write!(f, "\"{text}\""),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FeedRow {
    /// Feed position of the row's oldest event. `None` for the event of a cause walk that is not in the feed.
    pub place: Option<usize>,
    /// The number of events in the step, starting at `place`.
    pub events: usize,
    /// Feed positions of the first events of identical steps by other servers.
    pub others: Vec<usize>,
    /// Feed position of the row's newest event.
    pub newest: usize,
    /// The number of similar events folded into the row.
    pub count: usize,
    /// Set on the extra row, below the event's own, that reports that the event violated this invariant.
    pub alarm: Option<Invariant>,
}

/// Routine events with the same key are folded into one row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fold {
    Retried(Option<NodeId>, NodeId),
    Refused(Option<NodeId>, NodeId, Index, AppendDenial),
    BackedOff(Option<NodeId>, NodeId, Index),
    Lost(NodeId, NodeId, MessageKind, Loss),
}

/// The rows of a simulation's feed, oldest first. `walked` is included even if it would otherwise be left out.
pub fn feed_rows(
    simulation: &Simulation,
    filter: &FeedFilter,
    walked: Option<&ClusterEvent>,
) -> Vec<FeedRow> {
    let feed = simulation.feed();
    let mut rows: Vec<FeedRow> = Vec::new();
    // Rows that the next similar event can still be folded into, by line and by the place of their first event.
    let mut open: Vec<(Fold, usize, usize)> = Vec::new();
    for place in 0..feed.len() {
        let Some(event) = feed.get(place).filter(|event| filter.shows(event, simulation)) else {
            continue;
        };
        if rows.last().is_some_and(|last| last.is_overtaken(event, feed)) {
            rows.pop();
        }
        if matches!(event.fact, Fact::Node(Event::Campaign { .. })) {
            // Messages lost from here on belong to this election.
            open.clear();
        }
        let row = FeedRow::at(place);
        let broken = simulation.violations().iter().filter(|one| one.event == event.id);
        let mut alarms =
            broken.map(|one| FeedRow { alarm: Some(one.invariant), ..FeedRow::at(place) });
        let first = alarms.next();
        let Some(fold) = fold(event).filter(|_| first.is_none()) else {
            let joins = first.is_none() && *filter == FeedFilter::Off;
            if joins && rows.last_mut().is_some_and(|last| last.absorb(place, feed)) {
                continue;
            }
            if joins {
                merge_last(&mut rows, feed);
            }
            rows.push(row);
            rows.extend(first.into_iter().chain(alarms));
            continue;
        };
        // A row that was merged into the one before it is gone, and another may have its line.
        open.retain(|(_, line, first)| {
            rows.get(*line).is_some_and(|row| row.place == Some(*first))
                && rows.len() - line <= FOLD_LINES_MAX
        });
        if let Some((_, line, _)) = open.iter().find(|(known, ..)| *known == fold) {
            rows[*line].newest = place;
            rows[*line].count += 1;
        } else if !rows.last_mut().is_some_and(|last| last.absorb_lost(place, feed)) {
            open.push((fold, rows.len(), place));
            rows.push(row);
        }
    }
    merge_last(&mut rows, feed);
    if let Some(walked) = walked {
        insert(&mut rows, feed, walked);
    }
    rows
}

/// The row of an event, or else the last row before it.
pub fn line_of(id: EventId, rows: &[FeedRow], feed: &Feed, walked: Option<&ClusterEvent>) -> usize {
    let is_it = |row: &FeedRow| row.event(feed, walked).is_some_and(|event| event.id <= id);
    rows.iter().rposition(is_it).unwrap_or(0)
}

fn insert(rows: &mut Vec<FeedRow>, feed: &Feed, walked: &ClusterEvent) {
    let id = |row: &FeedRow| row.event(feed, None).map(|event| event.id);
    if rows.iter().any(|row| id(row) == Some(walked.id)) {
        return;
    }
    let before = rows.iter().rposition(|row| id(row).is_some_and(|id| id < walked.id));
    rows.insert(before.map_or(0, |line| line + 1), FeedRow::of_step(1));
}

impl FeedRow {
    /// A row for a step that is not in the feed.
    pub fn of_step(events: usize) -> Self {
        Self { place: None, events, ..Self::at(0) }
    }

    fn at(place: usize) -> Self {
        let others = Vec::new();
        Self { place: Some(place), events: 1, others, newest: place, count: 1, alarm: None }
    }

    /// Singular or plural, depending on how many servers the row covers.
    pub fn wording(&self) -> Wording {
        if self.others.is_empty() { Wording::ONE } else { Wording::SEVERAL }
    }

    /// The row's oldest event.
    pub fn event<'a>(
        &self,
        feed: &'a Feed,
        walked: Option<&'a ClusterEvent>,
    ) -> Option<&'a ClusterEvent> {
        self.place.map_or(walked, |place| feed.get(place))
    }

    /// Whether the row only says that a commit is held back, and `by` commits the entry in the same tick or repeats that.
    fn is_overtaken(&self, by: &ClusterEvent, feed: &Feed) -> bool {
        let Fact::Node(Event::Commit { to, .. } | Event::CommitHeld { index: to, .. }) = by.fact
        else {
            return false;
        };
        let held = self.place.filter(|_| self.events == 1 && self.alarm.is_none());
        held.and_then(|place| feed.get(place)).is_some_and(|held| {
            (held.tick, held.node) == (by.tick, by.node)
                && matches!(held.fact, Fact::Node(Event::CommitHeld { index, .. }) if index <= to)
        })
    }

    /// Absorbs a lost message if the row has another with the same sender, kind, reason and tick.
    fn absorb_lost(&mut self, place: usize, feed: &Feed) -> bool {
        let sent = |place: usize| {
            let event = feed.get(place)?;
            match event.fact {
                Fact::Lost { from, kind, why, .. } => Some((event.tick, from, kind, why)),
                _ => None,
            }
        };
        let first = self.place.and_then(sent).filter(|_| self.count == 1 && self.alarm.is_none());
        let belongs = first.is_some() && first == sent(place);
        if belongs {
            self.others.push(place);
        }
        belongs
    }

    /// Absorbs the next event of the feed if it belongs to the same step.
    fn absorb(&mut self, place: usize, feed: &Feed) -> bool {
        let step = |event: &ClusterEvent| (event.tick, event.node, event.cause);
        let last = feed.get(self.newest).filter(|last| last.node.is_some() && is_step(last));
        let begins =
            |event: &ClusterEvent| matches!(event.fact, Fact::Node(Event::Campaign { .. }));
        let next = feed.get(place).filter(|next| is_step(next) && !begins(next));
        let belongs = self.alarm.is_none()
            && self.count == 1
            && self.newest + 1 == place
            && last.zip(next).is_some_and(|(last, next)| {
                step(last) == step(next) && !leaves_client(last) && !leaves_client(next)
            });
        if belongs {
            self.events += 1;
            self.newest = place;
        }
        belongs
    }
}

/// Whether an event can share a step with others. Something that was done to a server gets its own row.
fn is_step(event: &ClusterEvent) -> bool {
    match event.fact {
        Fact::Node(_) => true,
        Fact::Answered { .. } => event.cause != Cause::Hand,
        _ => false,
    }
}

/// Whether the event leaves a client without an answer. It gets its own row, because it would not fit next to what the
/// server does.
pub fn leaves_client(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Answered { outcome: Outcome::Unknown(_), .. })
}

/// Merges the last row into an earlier one of the same tick in which another server did the same.
fn merge_last(rows: &mut Vec<FeedRow>, feed: &Feed) {
    let Some((last, before)) = rows.split_last_mut() else { return };
    let events = |row: &FeedRow| {
        let places = row.place.unwrap_or(0)..;
        places.take(row.events).filter_map(|place| feed.get(place))
    };
    let may_merge = |row: &FeedRow| row.alarm.is_none() && row.count == 1 && row.place.is_some();
    let Some(first) = events(last).next().filter(|first| is_step(first) && may_merge(last)) else {
        return;
    };
    let of_tick = before.iter_mut().rev().take(FOLD_LINES_MAX);
    let mut of_tick =
        of_tick.take_while(|row| events(row).next().is_some_and(|event| event.tick == first.tick));
    let same = of_tick.find(|row| {
        may_merge(row)
            && row.events == last.events
            && events(row).zip(events(last)).all(|(one, other)| is_same_step(one, other))
    });
    if let (Some(row), Some(place)) = (same, last.place) {
        row.others.push(place);
        rows.pop();
    }
}

/// Whether two different servers did the same thing.
fn is_same_step(one: &ClusterEvent, other: &ClusterEvent) -> bool {
    let (Fact::Node(a), Fact::Node(b)) = (&one.fact, &other.fact) else {
        return false;
    };
    one.node != other.node
        && one.off == other.off
        && match (a, b) {
            (Event::Taken { last: a, first: c, .. }, Event::Taken { last: b, first: d, .. }) => {
                (a, c) == (b, d)
            }
            (Event::Commit { to: a, by: c, .. }, Event::Commit { to: b, by: d, .. }) => {
                a == b && std::mem::discriminant(c) == std::mem::discriminant(d)
            }
            (
                Event::VoteGranted { to: a, term: c, .. },
                Event::VoteGranted { to: b, term: d, .. },
            ) => (a, c) == (b, d),
            (Event::TermAdopted { to: a, .. }, Event::TermAdopted { to: b, .. }) => a == b,
            (a, b) => a == b,
        }
}

fn fold(event: &ClusterEvent) -> Option<Fold> {
    match event.fact {
        Fact::Node(Event::Retried { peer, .. }) => Some(Fold::Retried(event.node, peer)),
        Fact::Node(Event::AppendRefused { from, prev, why }) => {
            Some(Fold::Refused(event.node, from, prev.index, why))
        }
        Fact::Node(Event::BackedOff { peer, to, .. }) => {
            Some(Fold::BackedOff(event.node, peer, to))
        }
        Fact::Lost { from, to, kind, why, .. } => Some(Fold::Lost(from, to, kind, why)),
        _ => None,
    }
}
