//! A leader's lease, as its card shows it.

use super::timers::TimerState;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;

/// What is left of a leader's lease.
#[derive(Clone, Copy)]
pub(crate) struct LeaseBar {
    /// In cluster ticks, like an election timer, so that a slow clock shows as a long lease. While the leader's clock is
    /// stopped, in its own ticks. 0 if it holds no lease.
    pub(crate) ticks_left: u64,
    /// The length of a whole lease, in the same unit.
    pub(crate) length: u64,
    pub(crate) state: TimerState,
}

impl LeaseBar {
    /// `None` unless leases are on and the server leads.
    pub(crate) fn of(node: NodeView<'_>) -> Option<Self> {
        let raft =
            node.raft().filter(|raft| raft.settings().lease && raft.role() == Role::Leader)?;
        let own_left = raft.lease().map_or(0, |lease| lease.left);
        let own_length = raft.settings().lease_ticks();
        let in_cluster_ticks = node.global_ticks(own_left).zip(node.global_ticks(own_length));
        Some(match in_cluster_ticks.filter(|_| !node.is_paused()) {
            Some((ticks_left, length)) => Self { ticks_left, length, state: TimerState::Running },
            None => Self { ticks_left: own_left, length: own_length, state: TimerState::Stopped },
        })
    }
}
