//! Defines the updates that a window receives while it follows real server processes.

use super::replayer::Stall;
use crate::raft::ids::NodeId;
use crate::sim::cluster::bounds::NEVER;
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{Action, ClusterEvent};

pub use crate::sim::explain::wording::processes::because;

/// The actions of server processes since the last poll, and the servers that are silent.
///
/// Later releases may add fields, so end a literal with `..News::default()`.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct News {
    pub actions: Vec<Action>,
    /// The server that the replay is waiting for, and the wait in seconds. That server's record lacks an input that
    /// another record depends on.
    pub missing: Option<(NodeId, u64)>,
    /// The servers that have recorded nothing recently, each with its silence in seconds, longest first.
    pub silent: Vec<(NodeId, u64)>,
    /// The stalls since the last poll: pauses that were only noticed afterwards.
    pub silences: Vec<Stall>,
    /// No server seems to be running any more.
    pub is_over: bool,
}

/// Whether an event is a server process's write that is not synced yet. The sync is an event of its own.
pub fn is_unsynced(event: &ClusterEvent) -> bool {
    // In a replay, the sync of a write is scheduled `NEVER` ticks ahead.
    matches!(event.fact, Fact::Written { due, .. } if due.0 >= event.tick.0 + NEVER)
}
