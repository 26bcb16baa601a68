//! Faults that last through the liveness phase, for the servers outside the core.

use super::schedule::on_node;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::rng::SeededRng;
use crate::sim::cluster::action::{Action, Cut, NetworkAction, NodeAction, NodeSelector};
use crate::sim::cluster::{ClusterView, NodeView};

/// The actions that give each of `nodes` a random permanent fault.
pub(super) fn draw_faults(
    view: ClusterView<'_>,
    nodes: NodeSet,
    core: NodeSet,
    allows_deaf: bool,
    rng: &mut SeededRng,
) -> Vec<Action> {
    let mut actions = Vec::new();
    for node in nodes.iter() {
        let fault = match PermanentFault::draw(allows_deaf, rng) {
            // A paused leader's lease would never run out.
            PermanentFault::Paused if view.setup().node.lease => PermanentFault::Down,
            fault => fault,
        };
        actions.extend(fault.actions(node, core));
        // Only check-quorum deposes a leader that gets no replies, so without it the node is restarted.
        if fault == PermanentFault::Deaf && !view.setup().node.checks_quorum() {
            actions.push(on_node(node, NodeAction::Crash));
            actions.push(on_node(node, NodeAction::Restart));
        }
    }
    actions
}

/// A fault that keeps a server out of the core for ever.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PermanentFault {
    Down,
    CutOff,
    /// It hears the core, but the core does not hear it.
    Mute,
    Paused,
    StalledDisk,
    /// The core hears it, but it does not hear the core.
    Deaf,
}

impl PermanentFault {
    /// A crash would answer the server's clients, and so hide any that are left waiting (L7).
    pub(super) fn for_non_voter(node: NodeView<'_>) -> Self {
        if has_clients(node) { Self::CutOff } else { Self::Down }
    }

    fn draw(allows_deaf: bool, rng: &mut SeededRng) -> Self {
        // Rolls 5 to 7 are deafness: three chances in eight, if it is allowed.
        let roll_max = if allows_deaf { 7 } else { 4 };
        match rng.range(0..=roll_max) {
            0 => Self::Down,
            1 => Self::CutOff,
            2 => Self::Mute,
            3 => Self::Paused,
            4 => Self::StalledDisk,
            _ => Self::Deaf,
        }
    }

    pub(super) fn actions(self, node: NodeId, core: NodeSet) -> Vec<Action> {
        let cut = |from, to| Action::Network(NetworkAction::Cut(Cut::OneWay(from, to)));
        match self {
            Self::Down => vec![on_node(node, NodeAction::Crash)],
            Self::CutOff => vec![Action::Isolate(NodeSelector::These(vec![node]))],
            Self::Mute => core.iter().map(|member| cut(node, member)).collect(),
            Self::Paused => vec![on_node(node, NodeAction::Pause)],
            // Restart the node so that it is not a leader. With a stalled disk, it can never win an election.
            Self::StalledDisk => vec![
                on_node(node, NodeAction::Crash),
                on_node(node, NodeAction::Sync(false)),
                on_node(node, NodeAction::Restart),
            ],
            Self::Deaf => core.iter().map(|member| cut(member, node)).collect(),
        }
    }
}

pub(super) fn has_clients(node: NodeView<'_>) -> bool {
    node.transfers_waiting() > 0 || node.waiting().next().is_some() || node.reads().next().is_some()
}
