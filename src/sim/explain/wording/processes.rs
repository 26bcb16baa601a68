//! The words for the events of real server processes, where those for simulated servers would be false.

use super::Circumstances;
use crate::raft::node::event::words::Wording;
use crate::sim::cluster::action::MessageFilter;
use crate::sim::cluster::event::{ClusterEvent, CrashKind, Fact, Loss, Outcome, UnknownReason};

/// Describes an event of a real server. Returns `None` if the usual wording for simulated servers applies.
pub(super) fn describe_event(
    event: &ClusterEvent,
    run: &dyn Circumstances,
    wording: Wording,
) -> Option<String> {
    Some(match event.fact {
        Fact::Paused => format!("{} silent", wording.is),
        Fact::Resumed => format!("{} running", wording.is),
        // Only the next start reveals that a silent process had ended.
        Fact::Crashed { .. } | Fact::Torn { .. } if follows_silence(event, run) => {
            format!("turn{} out to have gone down", wording.s)
        }
        // The simulator has no clean stop, so this stands for one too.
        Fact::Crashed { how: CrashKind::Plain } => format!("{} down", wording.of("goes", "go")),
        // Its process may start much later.
        Fact::ServerStarted => "is named as a new server".to_owned(),
        Fact::Held(_) => "messages arrive when the records say so".to_owned(),
        Fact::ClockSet { .. } => {
            format!("{} by {} own clock", wording.of("ticks", "tick"), wording.its)
        }
        Fact::Losing(MessageFilter { link, .. }) => {
            format!("{} has no connection to {}", link.from?, link.to?)
        }
        Fact::Keeping(Some(MessageFilter { link, .. })) => {
            format!("{} connects to {}", link.from?, link.to?)
        }
        _ => return None,
    })
}

/// Whether the event's server was silent until this event.
fn follows_silence(event: &ClusterEvent, run: &dyn Circumstances) -> bool {
    let mut own_facts =
        run.events_before(event.id).filter(|it| it.node == event.node).map(|it| &it.fact);
    own_facts
        .find(|fact| !matches!(fact, Fact::Lost { .. }))
        .is_some_and(|fact| matches!(fact, Fact::Paused))
}

/// Gives the reason for an event of a real server. Returns `None` if the usual reason for simulated servers applies.
pub fn because(event: &ClusterEvent) -> Option<&'static str> {
    Some(match event.fact {
        Fact::Held(_) | Fact::ClockSet { .. } => "this is a replay of server processes",
        Fact::Losing(_) => "it has not connected yet, or the connection has ended",
        Fact::Lost { why: Loss::Rule, .. } => "that link has no connection",
        Fact::Keeping(_) => "the handshake has succeeded",
        Fact::Crashed { how: CrashKind::Plain } => {
            "its process has ended; it keeps what was synced"
        }
        Fact::Lost { why: Loss::Dropped, .. } => "it never arrived",
        Fact::Paused => "it records nothing, so its process is paused or not running",
        Fact::Resumed => "it records its inputs",
        Fact::Asked { ref what, .. } if what.reads_whole_store() => {
            "it got a read with no key to show, such as DBSIZE or a backup, or must tell its followers what is committed"
        }
        Fact::Answered { outcome: Outcome::Unknown(UnknownReason::Crashed), .. } => {
            "its process ended before it knew the outcome"
        }
        _ => return None,
    })
}
