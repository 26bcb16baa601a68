//! What a walk looks for, and what it must remember of the way to know it when it is there.

use crate::cluster::{ClusterView, Stamped};
use crate::ids::NodeSet;

pub trait Goal {
    /// What is remembered of the way to a state.
    type Memory: Clone;

    /// Takes what a step led to, in order, and the cluster as the step left it. A move may be many steps.
    fn see(&self, memory: &mut Self::Memory, view: ClusterView<'_>, events: &[Stamped]);

    /// Whether the goal is reached, after a move.
    fn is_reached(&self, memory: &Self::Memory, view: ClusterView<'_>) -> bool;

    /// Whether it may take a client that reads.
    fn is_about_reads(&self) -> bool {
        false
    }

    /// Whether it may take a snapshot.
    fn is_about_snapshots(&self) -> bool {
        false
    }

    /// Whether it may take other members than these servers.
    fn is_about_members(&self, _servers: NodeSet) -> bool {
        false
    }

    /// Whether it may depend on which of two things happened first at different servers. If not, the walk tries one
    /// order, which takes fewer moves to see the same states.
    fn minds_order(&self) -> bool {
        true
    }

    /// What of the memory decides whether the goal is reached later: states that are alike but for the rest are one.
    fn difference(&self, memory: &Self::Memory) -> u64;
}
