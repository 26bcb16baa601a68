//! Divides a milestone's events into the sentences of its caption, in the order in which they happened.
//!
//! Events share a sentence as [`super::merging`] allows. A round is complete when it is worded, so either of two steps
//! may move to the other. In the Now pane, only the newer one moves.

use super::merging::{concerned_server, is_same_loss};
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
        let server = |it: &&KeyEvent| match &it.conclusion {
            Some(conclusion) => conclusion.sender_and_follower().map(|(sender, _)| sender),
            None => concerned_server(&it.event),
        };
        self.events.iter().map(server).collect::<Option<Vec<NodeId>>>().map(NodeSet::from_iter)
    }

    /// Whether the order of the two passages matters.
    pub(crate) fn shares_server_with(&self, other: &Self) -> bool {
        self.servers().zip(other.servers()).is_none_or(|(a, b)| !a.intersection(b).is_empty())
    }

    fn is_same_loss(&self, other: &Self) -> bool {
        self.row.is_some()
            && other.row.is_some()
            && is_same_loss(&self.events[0].event, &other.events[0].event)
    }

    /// Whether both would be the same sentence, but about different servers.
    fn is_like(&self, other: &Self, feed: &FeedEvents<'_>) -> bool {
        let (Some(row), Some(other_row)) = (&self.row, &other.row) else {
            let conclusions =
                self.events[0].conclusion.as_ref().zip(other.events[0].conclusion.as_ref());
            return conclusions.is_some_and(|(a, b)| a.is_like(b));
        };
        let is_same = (self.is_same_loss(other) && row.count == other_row.count)
            || (other_row.can_merge(feed) && row.is_same_step(other_row, feed));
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
            row.absorb_next();
            events.push(event);
        } else {
            steps.push(step);
        }
        let violations = simulation
            .violations()
            .iter()
            .filter(|it| event.is_alarm && it.event == event.event.id);
        steps.extend(violations.map(|violation| Passage {
            events: vec![event],
            row: Some(FeedRow::of_alarm(position, violation.invariant)),
        }));
    }
    steps
}
