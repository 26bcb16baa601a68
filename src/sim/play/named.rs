//! Finds the nodes that a condition names. The condition is meaningful only in a cluster that has all of them.

use super::condition::{Comparison, Condition, FieldTest, Value};
use super::field::Field;
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::cluster::action::{Link, NodeSelector};

impl Condition {
    /// The nodes that the condition mentions by name.
    pub fn named(&self) -> NodeSet {
        match self {
            Self::NoLeader
            | Self::Leaders(_)
            | Self::Quiet
            | Self::Safe
            | Self::Violation { .. }
            | Self::Request { .. } => NodeSet::EMPTY,
            Self::Each(conditions) => {
                conditions.iter().flat_map(|part| part.named().iter()).collect()
            }
            Self::Leader(node) | Self::Event { node, .. } => node.iter().copied().collect(),
            Self::At(nodes, tests) => selector_nodes(nodes)
                .iter()
                .copied()
                .chain(tests.iter().flat_map(test_nodes))
                .collect(),
            Self::Same(_, nodes) => selector_nodes(nodes).iter().copied().collect(),
            Self::Inflight(filter, _) | Self::Sent(filter, _) | Self::Message(filter, ..) => {
                link_nodes(filter.link)
            }
            Self::Rejected(link, _) => link_nodes(*link),
        }
    }
}

fn selector_nodes(selector: &NodeSelector) -> &[NodeId] {
    match selector {
        NodeSelector::These(nodes) => nodes,
        NodeSelector::All | NodeSelector::Live | NodeSelector::Leader => &[],
    }
}

fn test_nodes(test: &FieldTest) -> Vec<NodeId> {
    let mut nodes = Vec::new();
    if let Field::Match(peer) | Field::Next(peer) = test.field {
        nodes.push(peer);
    }
    match &test.with {
        Comparison::Value { value: Value::Node(node), .. } => nodes.extend(node),
        Comparison::Value { value: Value::Nodes(set), .. } => nodes.extend(set.iter()),
        _ => {}
    }
    nodes
}

fn link_nodes(link: Link) -> NodeSet {
    link.from.into_iter().chain(link.to).collect()
}
