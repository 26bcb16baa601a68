//! The words for the events of real server processes, where those for simulated servers would be false.

use crate::sim::cluster::action::MessageFilter;
use crate::sim::cluster::event::{ClusterEvent, CrashKind, Fact, Loss};

/// Describes an event of a real server. Returns `None` if the usual wording for simulated servers applies.
pub(super) fn describe_event(event: &ClusterEvent) -> Option<String> {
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
