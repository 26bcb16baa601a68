//! Steps: what a cluster performs, one at a time, and what comes of each.
//!
//! Actions are what people say; [`super::plan`] makes steps of them. A step names one node or one message, and either
//! does one thing or says why there is nothing to do.

use super::action::{
    Action, Asked, MessageAction, MessageChoice, NetworkAction, NodeAction, Nodes, Pick, Request,
};
use super::bounds::OutOfBounds;
use super::event::Setting;
use crate::ids::{Index, NodeId, NodeSet};
use crate::node::RuleName;
use crate::transport::MessageNumber;
use thiserror::Error;

/// An action on one node or one message, or the next part of a tick.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Step {
    /// The next part of the world's tick.
    Part,
    /// Something is done to a node; it ticks once at most.
    Node(NodeId, NodeAction),
    /// Something is done to a message.
    Message(MessageNumber, MessageAction),
    /// Something is done to links.
    Network(NetworkAction),
    /// These nodes are cut from everyone, all at once.
    Isolate(NodeSet),
    /// A client's request.
    Submit(Asked, Request),
    /// A client submits every so many ticks, or no more.
    Load(Option<u64>),
    Set(Setting),
    /// A rule is in force from now on, or not.
    SetRule(RuleName, bool),
}

impl Step {
    /// The action that does just this step; none for a part of a tick.
    pub fn action(&self) -> Option<Action> {
        Some(match self {
            Self::Part => return None,
            Self::Node(node, action) => Action::Node(Nodes::These(vec![*node]), action.clone()),
            Self::Message(number, action) => {
                Action::Message(MessageChoice::Number(*number), Pick::First, *action)
            }
            Self::Network(action) => Action::Network(action.clone()),
            Self::Isolate(nodes) => Action::Isolate(Nodes::These(nodes.iter().collect())),
            Self::Submit(asked, request) => Action::Submit(*asked, request.clone()),
            Self::Load(every) => Action::Load(*every),
            Self::Set(setting) => Action::Set(*setting),
            Self::SetRule(rule, in_force) => Action::SetRule(*rule, *in_force),
        })
    }
}

/// What came of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Performed {
    Done,
    /// A part of a tick in which something happened: an end of a sync, a delivery, a clock that made its node act, a
    /// request of the load.
    Event,
    /// A part of a tick in which nothing happened.
    Quiet,
    Nothing(Idle),
}

/// Why there was nothing to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum Idle {
    #[error("{0} is down")]
    Down(NodeId),
    #[error("{0} is already up")]
    Up(NodeId),
    /// The node stands still.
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
    /// The disk of the node was told not to sync.
    #[error("{0}'s disk does not sync: `sync {0} on`")]
    DoesNotSync(NodeId),
    /// The node has not applied so much, but only up to `applied`.
    #[error("{node} has not applied #{index}, {}", only_up_to(*.applied))]
    NotApplied { node: NodeId, index: Index, applied: Index },
    /// The node has nothing applied that its snapshot, up to here, does not cover.
    #[error("{}", covered(*.0, *.1))]
    Covered(NodeId, Index),
    #[error("{0} does not know who the members were at #{1}")]
    MembersUnknown(NodeId, Index),
    #[error("{0} was removed and has lost its disk, so it needs a new name")]
    UsedName(NodeId),
}

/// Why a step cannot be done; the cluster is unchanged.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum StepError {
    #[error("there is no {0}")]
    NoSuchNode(NodeId),
    /// The message's receiver stands still.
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
}

fn only_up_to(applied: Index) -> String {
    match applied {
        Index::ZERO => "nor any other entry".to_owned(),
        _ => format!("only entries up to #{applied}"),
    }
}

fn covered(node: NodeId, last: Index) -> String {
    match last {
        Index::ZERO => format!("{node} has applied no entry"),
        _ => format!("{node}'s snapshot already covers the log up to #{last}"),
    }
}
