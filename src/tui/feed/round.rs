//! Divides a milestone's events into the sentences of its caption, in the order in which they happened.
//!
//! Servers that did the same share a sentence, but only if that changes the order of no server's own events.

use super::digest::is_rejection;
use super::rows::{FeedEvents, FeedRow};
use crate::raft::ids::{NodeId, NodeSet};
use crate::session::Simulation;
use crate::session::milestones::{KeyEvent, Kind};
use crate::sim::cluster::Fact;

/// The most sentences that may lie between two that are merged. It keeps a round of thousands of events quick.
const MERGE_DISTANCE_MAX: usize = 64;

/// What one sentence of a caption tells.
pub(crate) struct Passage<'a> {
    /// Never empty.
    pub(crate) events: Vec<&'a KeyEvent>,
    /// `None` for a conclusion.
    pub(crate) row: Option<FeedRow>,
}

impl Passage<'_> {
    /// The servers that act or lose a message. `None` if the passage concerns the whole cluster.
    fn servers(&self) -> Option<NodeSet> {
        let server = |it: &&KeyEvent| match it.event.fact {
            _ if it.conclusion.is_some() => it.conflict().map(|conflict| conflict.leader),
            Fact::Lost { to, .. } => Some(to),
            _ => it.event.node,
        };
        self.events.iter().map(server).collect::<Option<Vec<NodeId>>>().map(NodeSet::from_iter)
    }

    /// Whether the order of the two passages matters.
    pub(crate) fn shares_server_with(&self, other: &Self) -> bool {
        self.servers().zip(other.servers()).is_none_or(|(a, b)| !a.intersection(b).is_empty())
    }

    /// Whether both report lost messages that differ at most in their receivers.
    fn is_same_loss(&self, other: &Self) -> bool {
        let loss = |it: &Self| match it.events[0].event.fact {
            Fact::Lost { from, kind, why, .. } if it.row.is_some() => Some((from, kind, why)),
            _ => None,
        };
        loss(self).is_some() && loss(self) == loss(other)
    }

    /// Whether both would be the same sentence, but about different servers.
    fn is_like(&self, other: &Self, feed: &FeedEvents<'_>) -> bool {
        let (Some(row), Some(other_row)) = (&self.row, &other.row) else {
            let conflicts = self.events[0].conflict().zip(other.events[0].conflict());
            return conflicts.is_some_and(|(a, b)| a.is_like(b));
        };
        let can_merge = other_row.can_merge(feed) || is_rejection(&other.events[0].event);
        let is_same = (self.is_same_loss(other) && row.count == other_row.count)
            || (can_merge && row.is_same_step(other_row, feed));
        is_same
            && !self.shares_server_with(other)
            && !self.events[0].is_alarm
            && !other.events[0].is_alarm
    }
}

/// The passages for the key events of one round.
pub(crate) fn passages<'a>(simulation: &Simulation, events: &[&'a KeyEvent]) -> Vec<Passage<'a>> {
    let feed = FeedEvents::of(simulation);
    let mut passages: Vec<Passage<'a>> = Vec::new();
    for mut passage in steps(simulation, events, &feed) {
        let mut nearby = (0..passages.len()).rev().take(MERGE_DISTANCE_MAX);
        let Some(mut index) = nearby.find(|it| passages[*it].is_like(&passage, &feed)) else {
            passages.push(passage);
            continue;
        };
        let can_move = |it: &Passage<'a>| {
            !passages[index + 1..].iter().any(|between| between.shares_server_with(it))
        };
        if !can_move(&passage) {
            if !can_move(&passages[index]) {
                passages.push(passage);
                continue;
            }
            passages[index..].rotate_left(1);
            index = passages.len() - 1;
        }
        passages[index].events.append(&mut passage.events);
        if let (Some(row), Some(other)) = (&mut passages[index].row, passage.row) {
            row.others.extend(other.place);
        }
    }
    passages
}

/// One passage for each step of a server, each alarm, each conclusion, and each link that loses messages.
fn steps<'a>(
    simulation: &Simulation,
    events: &[&'a KeyEvent],
    feed: &FeedEvents<'_>,
) -> Vec<Passage<'a>> {
    // These have a different reason than the rest of their step.
    let stands_alone =
        |it: &KeyEvent| it.is_alarm || matches!(it.kind, Kind::StepDown | Kind::NewTerm);
    let mut steps: Vec<Passage<'a>> = Vec::new();
    for &event in events {
        let position = simulation.feed().position_of(event.event.id);
        let row = event.conclusion.is_none().then(|| FeedRow::at(position));
        let step = Passage { events: vec![event], row };
        let mut losses = steps
            .iter_mut()
            .rev()
            .take_while(|it| matches!(it.events[0].event.fact, Fact::Lost { .. }));
        if let Some(Passage { row: Some(row), .. }) =
            losses.find(|it| it.is_same_loss(&step) && it.shares_server_with(&step))
        {
            row.count += 1;
        } else if let Some(Passage { events, row: Some(row) }) = steps.last_mut()
            && step.row.is_some()
            && !stands_alone(events[0])
            && !stands_alone(event)
            && row.can_absorb(position, feed)
        {
            events.push(event);
            row.events += 1;
            row.newest = position;
        } else {
            steps.push(step);
        }
        let violations = simulation
            .violations()
            .iter()
            .filter(|it| event.is_alarm && it.event == event.event.id);
        steps.extend(violations.map(|violation| Passage {
            events: vec![event],
            row: Some(FeedRow { alarm: Some(violation.invariant), ..FeedRow::at(position) }),
        }));
    }
    steps
}
