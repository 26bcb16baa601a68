//! Defines [`Goal`], which tells a search when to stop and what to remember about each path.

use crate::raft::ids::NodeSet;
use crate::sim::cluster::{ClusterEvent, ClusterView};

pub trait Goal {
    /// The state kept for each path.
    type Memory: Clone;

    /// Observes a step's events, and the cluster after it. A move may take many steps.
    fn see(&self, memory: &mut Self::Memory, view: ClusterView<'_>, events: &[ClusterEvent]);

    /// Whether the goal is reached, after a move.
    fn is_reached(&self, memory: &Self::Memory, view: ClusterView<'_>) -> bool;

    /// Whether reaching the goal may need a client read.
    fn is_about_reads(&self) -> bool {
        false
    }

    /// Whether reaching the goal may need a snapshot.
    fn is_about_snapshots(&self) -> bool {
        false
    }

    /// Whether reaching the goal may need a membership change, in a cluster that starts with these servers.
    fn is_about_members(&self, _servers: NodeSet) -> bool {
        false
    }

    /// Whether the goal depends on the order of independent moves, such as deliveries to two different servers.
    ///
    /// Return `false` to enable partial-order reduction: the search then tries only one order, and visits the same
    /// states with fewer moves.
    fn minds_order(&self) -> bool {
        true
    }

    /// Returns a hash of the part of `memory` that can still affect the goal. Two paths to the same cluster state are
    /// merged if this hash is equal too.
    fn memory_hash(&self, memory: &Self::Memory) -> u64;
}
