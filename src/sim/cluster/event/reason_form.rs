//! The reasons that consist of an event's cause and its consequence. A caller can leave out a cause that is obvious.

use super::{CrashKind, Damage, Fact};
use crate::raft::log::HardState;
use crate::raft::node::event::words::{count, log_end};
use std::borrow::Cow;

/// How the reason for an event is put together.
#[derive(Default)]
pub(crate) enum ReasonForm {
    /// The event has a reason of its own.
    #[default]
    Own,
    /// Only the cause: "you asked for it".
    Cause,
    /// The cause, and then this consequence.
    CauseAnd(Cow<'static, str>),
}

impl ReasonForm {
    pub(crate) fn with_cause(self, cause: String) -> String {
        match self {
            Self::CauseAnd(consequence) => format!("{cause}; {consequence}"),
            Self::Own | Self::Cause => cause,
        }
    }

    /// What remains of the full `reason` without its cause. `None` if nothing does.
    #[cfg(feature = "tui")]
    pub(crate) fn without_cause(self, reason: String) -> Option<String> {
        match self {
            Self::Own => Some(reason),
            Self::Cause => None,
            Self::CauseAnd(consequence) => Some(consequence.into_owned()),
        }
    }
}

impl Fact {
    /// The form of its reason. `Copied` has this form only if it was caused by hand.
    pub(crate) fn reason_form(&self) -> ReasonForm {
        let consequence = match *self {
            Self::Copied { .. }
            | Self::TimeoutSet { .. }
            | Self::CrashArmed(_)
            | Self::Resent { .. }
            | Self::LosingAnswer { .. }
            | Self::Set(_)
            | Self::LoadSet { .. } => return ReasonForm::Cause,
            Self::Sent { term, .. } => format!("the message carries term {term}").into(),
            Self::RuleSet { rule, .. } => {
                format!("the rule says: {}", rule.row().sentence.trim_end_matches('.')).into()
            }
            Self::Delayed { .. } => "it keeps its place in the order of sending".into(),
            Self::Crashed { how } | Self::Torn { how } => match how {
                CrashKind::Plain => "it loses its memory and keeps what was synced".into(),
                CrashKind::Torn { kept: 0 } => "none of its unsynced bytes reached the disk".into(),
                CrashKind::Torn { kept } => format!(
                    "only {} reached the disk",
                    count(kept, "unsynced byte", "unsynced bytes")
                )
                .into(),
                CrashKind::TornZero => {
                    "its last write reached the disk, but some of the sectors hold zeros".into()
                }
                CrashKind::Wiped => {
                    "its term, vote and log are lost, and Raft is not built to survive that".into()
                }
                CrashKind::AtSync | CrashKind::AtSend | CrashKind::DiskFailed => {
                    return ReasonForm::Own;
                }
            },
            Self::Restarted { hard_state: HardState { term, vote }, last } => {
                let vote = vote.map_or("no vote".to_owned(), |to| format!("its vote for {to}"));
                format!(
                    "it remembers only what its disk has: term {term} and {vote}; {}",
                    log_end(last)
                )
                .into()
            }
            Self::Rotted { damage: Damage::Bit, .. } => "one bit of it is flipped".into(),
            Self::Rotted { damage: Damage::Zeros, .. } => "a sector of it holds zeros".into(),
            Self::Paused => "it keeps its memory, and messages to it wait".into(),
            Self::Resumed => "it now gets the messages that waited".into(),
            Self::ClockSet { .. } => "only leases need clocks to agree".into(),
            Self::SyncSwitched { on: true } => "all waiting writes are synced at once".into(),
            Self::SyncSwitched { on: false } => {
                "its writes do not count until they are synced".into()
            }
            Self::WasCut(_) | Self::Isolated { .. } | Self::Partitioned { .. } => {
                "messages on a cut link are lost".into()
            }
            Self::Healed(_) | Self::Keeping(_) => "messages that were lost stay lost".into(),
            Self::Held(_) => "it stays in flight until released".into(),
            Self::Released(_) => "those that are due arrive now".into(),
            Self::Losing(_) => "those already in flight are not affected".into(),
            Self::LatencySet { .. } => {
                "this replaces any earlier latency of these links, for new messages".into()
            }
            Self::ServerStarted => "it does nothing until a leader contacts it".into(),
            _ => return ReasonForm::Own,
        };
        ReasonForm::CauseAnd(consequence)
    }
}
