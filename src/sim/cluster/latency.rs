//! Latency: the ticks that single links add to the network's delay. [`super::network`] adds them to each new message.

use super::action::{Link, Links};
use super::event::Fact;
use super::network::Network;
use super::trace::EventRecorder;
use crate::raft::ids::{NodeId, NodeSet};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The highest latency of a link, in ticks. Two round trips still fit into the default limit of `until`.
pub(crate) const LATENCY_MAX: u64 = 200;

/// The latency by sender and receiver, never 0. `None` instead of an empty map, so that most clusters copy nothing.
pub(super) type Latencies = Option<Arc<BTreeMap<(NodeId, NodeId), u64>>>;

impl Links {
    /// Every link, in both directions.
    pub const ALL: Self = Self::OneWay(Link { from: None, to: None });

    fn contains(&self, from: NodeId, to: NodeId) -> bool {
        match self {
            Self::Of(node) => [from, to].contains(node),
            Self::OneWay(link) => {
                link.from.is_none_or(|it| it == from) && link.to.is_none_or(|it| it == to)
            }
            Self::Between(groups) => {
                let group_of = |node| groups.iter().position(|group| group.contains(node));
                group_of(from).zip(group_of(to)).is_some_and(|(first, second)| first != second)
            }
        }
    }

    pub(super) fn named_nodes(&self) -> Vec<NodeId> {
        match self {
            Self::Of(node) => vec![*node],
            Self::OneWay(link) => link.from.into_iter().chain(link.to).collect(),
            Self::Between(groups) => groups.iter().flat_map(|group| group.iter()).collect(),
        }
    }
}

impl Network {
    /// The ticks that a new message takes in this direction, in addition to the network's delay.
    pub fn latency(&self, from: NodeId, to: NodeId) -> u64 {
        self.latencies.as_ref().and_then(|it| it.get(&(from, to)).copied()).unwrap_or(0)
    }

    pub(crate) fn has_latency(&self) -> bool {
        self.latencies.is_some()
    }

    /// The sender, the receiver and the latency of each link that has one.
    pub(crate) fn slow_links(&self) -> impl Iterator<Item = (NodeId, NodeId, u64)> {
        self.latencies
            .iter()
            .flat_map(|it| it.iter())
            .map(|(&(from, to), &ticks)| (from, to, ticks))
    }

    /// The servers at either end of a link that has a latency.
    pub(crate) fn ends_of_slow_links(&self) -> NodeSet {
        self.slow_links().flat_map(|(from, to, _)| [from, to]).collect()
    }

    /// An upper bound on the ticks that latency adds to a round trip.
    pub(crate) fn round_trip_latency_max(&self) -> u64 {
        2 * self.slow_links().map(|(.., ticks)| ticks).max().unwrap_or(0)
    }

    /// Replaces the latency of these links, among the nodes that exist now.
    pub(super) fn set_latency(
        &mut self,
        links: &Links,
        ticks: u64,
        recorder: &mut EventRecorder<'_>,
    ) {
        let mut latencies = self.latencies.take().map(Arc::unwrap_or_clone).unwrap_or_default();
        let nodes = self.cuts.nodes();
        for from in nodes.iter() {
            let receivers = nodes.iter().filter(|to| *to != from && links.contains(from, *to));
            latencies.extend(receivers.map(|to| ((from, to), ticks)));
        }
        latencies.retain(|_, ticks| *ticks > 0);
        self.latencies = (!latencies.is_empty()).then(|| Arc::new(latencies));
        recorder.record_global(Fact::LatencySet { links: links.clone(), ticks });
    }
}
