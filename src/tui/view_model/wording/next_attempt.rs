//! Says what a leader does about a follower's rejection.

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::words::entries;
use crate::sim::cluster::event::Fact;
use crate::tui::feed::step_words::RepairForecast;
use crate::tui::view_model::View;

impl RepairForecast for View<'_> {
    fn next_attempt(&self, leader: NodeId, follower: NodeId, prev: LogPosition) -> Option<String> {
        describe_next_attempt(self, leader, follower, prev)
            .or_else(|| describe_back_off(self, leader, follower, prev.index))
    }
}

/// What the leader will do about a follower's rejection of the append after `prev`, if that reply is in flight.
fn describe_next_attempt(
    view: &View<'_>,
    leader: NodeId,
    follower: NodeId,
    prev: LogPosition,
) -> Option<String> {
    let checks = view.repair_checks().filter(|checks| checks.leader == leader)?;
    let events = view.simulation.explainer().if_delivered(checks.reply_to(follower, prev)?);
    // The leader sends a snapshot if it lowers `nextIndex` to an entry that it has compacted.
    if events.iter().any(|event| matches!(event.fact, Fact::Node(Event::SnapshotSent { .. }))) {
        return Some(format!("{leader} will send its snapshot if it hears this"));
    }
    let next_index = events.iter().find_map(|event| match event.fact {
        Fact::Node(Event::BackedOff { from, to, .. }) if to < from => Some(to),
        _ => None,
    })?;
    let plan = format!("{leader} will {} if it hears this", describe_attempt(next_index));
    if next_index == prev.index {
        return Some(plan);
    }
    let unchecked = entries(next_index, prev.index.prev());
    Some(format!("{plan}; a hint in the reply lets it jump back past {unchecked}"))
}

/// Says that the leader has already lowered `nextIndex` after a follower's rejection at `rejected`. `None` if it has
/// not.
fn describe_back_off(
    view: &View<'_>,
    leader: NodeId,
    follower: NodeId,
    rejected: Index,
) -> Option<String> {
    let progress = view.cluster.node(leader)?.progress(follower)?;
    if !progress.is_probing() || progress.next_index > rejected {
        return None;
    }
    Some(format!("{leader} has already gone back to {}", describe_attempt(progress.next_index)))
}

/// Describes the leader's next append for this `nextIndex`, such as `check #4`.
fn describe_attempt(next_index: Index) -> String {
    match next_index.prev() {
        Index::ZERO => "start from #1".to_owned(),
        index => format!("check #{index}"),
    }
}
