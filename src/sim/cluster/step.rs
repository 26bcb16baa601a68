//! Steps, the units of work that a cluster performs, and their results.
//!
//! [`super::plan`] breaks actions into steps. A step names one node or one message, and either does one thing or reports
//! why it has no effect.

use super::action::{
    Action, MessageAction, MessageChoice, NetworkAction, NodeAction, NodeSelector, Pick, Request,
    RequestChoice, RequestTarget,
};
use super::bounds::{OutOfBounds, SlowHeartbeat};
use super::event::{RequestId, Setting};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::LogPosition;
use crate::raft::node::RuleName;
use crate::raft::transport::MessageNumber;
use std::sync::Arc;
use thiserror::Error;

/// An action on one node or one message, or the next part of a tick.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Step {
    /// Run the global tick up to its next event, or to its end.
    Part,
    /// An action on one node. A [`NodeAction::Tick`] must not exceed one tick here.
    Node(NodeId, NodeAction),
    Message(MessageNumber, MessageAction),
    Network(NetworkAction),
    /// Cut all of these nodes off at once.
    Isolate(NodeSet),
    /// A client's request.
    Submit(RequestTarget, Request),
    /// Have a client send a write every N ticks; `None` stops it.
    Load(Option<u64>),
    Set(Setting),
    /// Switch a rule on (`true`) or off.
    SetRule(RuleName, bool),
    /// A client sends a request again.
    Retry(RequestTarget, Arc<EarlierTry>),
    /// Lose an answer: now if the request is answered, and otherwise when it is.
    DropAnswer {
        request: RequestId,
        is_answered: bool,
    },
}

/// The request that a [`Step::Retry`] repeats.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct EarlierTry {
    pub id: RequestId,
    pub what: Request,
    /// Its entry, if a leader has appended one.
    pub entry: Option<LogPosition>,
}

impl Step {
    /// The action that performs exactly this step; `None` for a part of a tick.
    pub fn action(&self) -> Option<Action> {
        Some(match self {
            Self::Part => return None,
            Self::Node(node, action) => {
                Action::Node(NodeSelector::These(vec![*node]), action.clone())
            }
            Self::Message(number, action) => {
                Action::Message(MessageChoice::Number(*number), Pick::First, *action)
            }
            Self::Network(action) => Action::Network(action.clone()),
            Self::Isolate(nodes) => Action::Isolate(NodeSelector::These(nodes.iter().collect())),
            Self::Submit(target, request) => Action::Submit(*target, request.clone()),
            Self::Load(every) => Action::Load(*every),
            Self::Set(setting) => Action::Set(*setting),
            Self::SetRule(rule, is_on) => Action::SetRule(*rule, *is_on),
            Self::Retry(target, earlier) => {
                Action::Retry(*target, RequestChoice::Number(earlier.id))
            }
            Self::DropAnswer { request, .. } => Action::DropAnswer(RequestChoice::Number(*request)),
        })
    }
}

/// The result of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepOutcome {
    /// The step has had its effect.
    Done,
    /// A [`Step::Part`] in which something happened: a sync completed, a message was delivered, a timer made a node
    /// act, or the periodic client sent a request.
    Event,
    /// A part of a tick in which nothing happened.
    Quiet,
    /// The step has had no effect, for this reason.
    Nothing(NoEffect),
}

/// The reason that a step or action had no effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum NoEffect {
    #[error("{0} is down")]
    Down(NodeId),
    #[error("{0} is already up")]
    Up(NodeId),
    #[error("{0} is paused")]
    Paused(NodeId),
    #[error("{0} is not paused")]
    NotPaused(NodeId),
    #[error("{0} already leads")]
    Leads(NodeId),
    #[error("{0} does not know itself as a voter, and starts no election")]
    HasNoVote(NodeId),
    #[error("{0} does not lead")]
    DoesNotLead(NodeId),
    #[error("{0} does not start: synced data on its disk is damaged")]
    Damaged(NodeId),
    #[error("{0} is no longer in flight")]
    MessageGone(MessageNumber),
    #[error("there is no live leader")]
    NoLeader,
    #[error("no server is up")]
    NobodyLive,
    #[error("nothing happened for {0} ticks")]
    QuietTicks(u64),
    #[error("{0} is still waiting for its disk")]
    SyncPending(NodeId),
    #[error("everything that {0} wrote is already synced")]
    Synced(NodeId),
    /// Syncing is switched off on the node's disk.
    #[error("{0}'s disk does not sync: `sync {0} on`")]
    DoesNotSync(NodeId),
    #[error("{node} has not applied #{index}, {}", describe_applied(*.applied))]
    NotApplied { node: NodeId, index: Index, applied: Index },
    /// The node's snapshot, which ends at this index, already covers the requested entry.
    #[error("{}", describe_covered(*.0, *.1))]
    Covered(NodeId, Index),
    #[error("{0} does not know who the members were at #{1}")]
    MembersUnknown(NodeId, Index),
    #[error("{0} was removed and has lost its disk, so it needs a new name")]
    UsedName(NodeId),
    /// A request was sent to a server that no change of members has started.
    #[error("there is no {0}")]
    NoSuchNode(NodeId),
}

/// The reason that a step failed. The cluster is unchanged.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum StepError {
    #[error("there is no {0}")]
    NoSuchNode(NodeId),
    #[error("{number} cannot be delivered: {to} is paused")]
    ReceiverPaused { number: MessageNumber, to: NodeId },
    #[error("{node}'s disk holds no entry #{index}")]
    NoSuchEntry { node: NodeId, index: Index },
    #[error("no such messages were held")]
    NotHeld,
    #[error("no such messages were being dropped")]
    NotLost,
    #[error(transparent)]
    OutOfBounds(#[from] OutOfBounds),
    #[error("{0}. To see late heartbeats, use `clock leader 0.2`")]
    SlowHeartbeat(#[from] SlowHeartbeat),
}

/// The end of the sentence for [`NoEffect::NotApplied`].
fn describe_applied(applied: Index) -> String {
    match applied {
        Index::ZERO => "nor any other entry".to_owned(),
        _ => format!("only entries up to #{applied}"),
    }
}

/// The sentence for [`NoEffect::Covered`].
fn describe_covered(node: NodeId, last: Index) -> String {
    match last {
        Index::ZERO => format!("{node} has applied no entry"),
        _ => format!("{node}'s snapshot already covers the log up to #{last}"),
    }
}
