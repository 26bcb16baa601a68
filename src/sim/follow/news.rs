//! Defines the updates that a window receives while it follows real server processes.

use super::replayer::Stall;
use crate::raft::ids::NodeId;
use crate::sim::cluster::Action;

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
