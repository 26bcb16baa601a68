//! Shapes of network partitions.

use crate::raft::ids::NodeId;
use crate::raft::rng::SeededRng;
use crate::sim::cluster::action::{Action, Cut, NetworkAction, NodeSelector};

const SHAPE_COUNT: u64 = 5;

/// The actions that partition a cluster of this size in a random shape.
pub(super) fn random_partition(nodes: u64, rng: &mut SeededRng) -> Vec<Action> {
    let shape = rng.range(0..=SHAPE_COUNT - 1);
    let node = NodeId(rng.range(1..=nodes));
    let side_bits = rng.bits();
    match shape {
        0 => vec![Action::Network(NetworkAction::Partition(vec![one_side(nodes, side_bits)]))],
        1 => vec![Action::Isolate(NodeSelector::These(vec![node]))],
        2 => bridge(nodes, side_bits, node),
        3 => ring(nodes, 1),
        _ => {
            // Just wide enough for each node to reach a majority, with half of those peers on either side.
            let peers_for_majority = nodes / 2;
            ring(nodes, peers_for_majority.div_ceil(2))
        }
    }
}

/// The nodes whose bit is set: bit 1 for s1, and so on.
pub(super) fn nodes_in_mask(nodes: u64, mask: u64) -> Vec<NodeId> {
    (1..=nodes).filter(|node| (mask >> node) & 1 == 1).map(NodeId).collect()
}

/// Picks the nodes on one side of a split. Both sides are non-empty, unless the cluster has only one node.
fn one_side(nodes: u64, side_bits: u64) -> Vec<NodeId> {
    let mut side = nodes_in_mask(nodes, side_bits);
    if side.is_empty() {
        side.push(NodeId(1 + side_bits % nodes));
    } else if side.len() as u64 == nodes && nodes > 1 {
        side.pop();
    }
    side
}

/// Two sides that are cut off from each other, and one node that is connected to both.
fn bridge(nodes: u64, side_bits: u64, middle: NodeId) -> Vec<Action> {
    let side = one_side(nodes, side_bits);
    cut_links(nodes, |a, b| a != middle && b != middle && side.contains(&a) != side.contains(&b))
}

/// A ring in which each node reaches only `width` neighbours on either side.
fn ring(nodes: u64, width: u64) -> Vec<Action> {
    cut_links(nodes, |a, b| {
        let distance = a.0.abs_diff(b.0);
        distance.min(nodes - distance) > width
    })
}

fn cut_links(nodes: u64, is_cut: impl Fn(NodeId, NodeId) -> bool) -> Vec<Action> {
    let mut actions = Vec::new();
    for a in (1..=nodes).map(NodeId) {
        for b in (a.0 + 1..=nodes).map(NodeId) {
            if is_cut(a, b) {
                actions.push(Action::Network(NetworkAction::Cut(Cut::Between(a, b))));
            }
        }
    }
    actions
}
