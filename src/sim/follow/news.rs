//! Defines the updates that a window receives while it follows real server processes, and the wording of their events.

use super::replayer::Stall;
use crate::raft::ids::NodeId;
use crate::sim::cluster::action::MessageFilter;
use crate::sim::cluster::bounds::NEVER;
use crate::sim::cluster::event::{CrashKind, Fact, Loss};
use crate::sim::cluster::{Action, ClusterEvent};

/// The actions of server processes since the last poll, and the servers that are silent.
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

/// Describes an event of a real server. Returns `None` if the usual wording for simulated servers applies.
pub(crate) fn describe_event(event: &ClusterEvent) -> Option<String> {
    Some(match event.fact {
        Fact::Paused => "fell silent".to_owned(),
        Fact::Resumed => "came back".to_owned(),
        Fact::Losing(MessageFilter { link, .. }) => {
            format!("{} has no connection to {}", link.from?, link.to?)
        }
        Fact::Keeping(Some(MessageFilter { link, .. })) => {
            format!("{} connects to {}", link.from?, link.to?)
        }
        _ => return None,
    })
}

/// Gives the reason for an event of a real server. Returns `None` if the usual reason for simulated servers applies.
pub fn because(event: &ClusterEvent) -> Option<&'static str> {
    Some(match event.fact {
        Fact::Losing(_) => "it has not connected yet, or the connection has ended",
        Fact::Lost { why: Loss::Rule, .. } => "that link has no connection",
        Fact::Keeping(_) => "the handshake has succeeded",
        Fact::Crashed { how: CrashKind::Plain } => {
            "its process has ended; it keeps what was synced"
        }
        Fact::Lost { why: Loss::Dropped, .. } => "it never arrived",
        Fact::Paused => "it has recorded nothing for some time: its process has ended or is paused",
        Fact::Resumed => "it records its inputs again",
        _ => return None,
    })
}
