//! News of server processes that a window follows: their actions, and which of them are silent.

use super::replayer::Stall;
use crate::cluster::bounds::NEVER;
use crate::cluster::event::{Fact, Loss};
use crate::cluster::{Action, Stamped};
use crate::ids::NodeId;

/// What real servers did since they were last asked, and what is not heard of them.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct News {
    pub actions: Vec<Action>,
    /// Whose record lacks what another one needs, and for how many seconds.
    pub missing: Option<(NodeId, u64)>,
    /// Those that say nothing, the longest first, and for how many seconds.
    pub silent: Vec<(NodeId, u64)>,
    /// Those that stood still before that was known.
    pub silences: Vec<Stall>,
    /// None of them runs any more, as far as anybody knows.
    pub is_over: bool,
}

/// Whether it tells of a real server's write that its disk does not have yet: its record says when it does, and that is
/// told.
pub fn is_unsynced(event: &Stamped) -> bool {
    matches!(event.fact, Fact::Written { due, .. } if due.0 >= event.tick.0 + NEVER)
}

/// What a server process did, where the words for a simulated server would claim too much.
pub(crate) fn what(event: &Stamped) -> Option<&'static str> {
    match event.fact {
        Fact::Paused => Some("fell silent"),
        Fact::Resumed => Some("came back"),
        _ => None,
    }
}

/// Why an event of real servers happened, where the reason of a simulated one would be wrong.
pub fn because(event: &Stamped) -> Option<&'static str> {
    Some(match event.fact {
        Fact::Losing(_) | Fact::Lost { why: Loss::Rule, .. } => "no connection stands there",
        Fact::Keeping(_) => "a connection stands there",
        Fact::Crashed { how: crate::cluster::event::CrashKind::Plain } => {
            "its process has ended; it keeps what was synced"
        }
        Fact::Lost { why: Loss::Dropped, .. } => "it never arrived",
        Fact::Paused => {
            "it has recorded nothing for some time: its process is gone or stands still"
        }
        Fact::Resumed => "it records its inputs again",
        _ => return None,
    })
}
