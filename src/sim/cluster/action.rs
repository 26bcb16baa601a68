//! Actions: every way to change a cluster, as typed data. Keys, the prompt, plays, history and saved runs all use them.
//! Use them to drive a cluster without parsing text.
//!
//! Their syntax is in `crate::sim::play`. `plan` breaks an action into steps, each on one node or one message.

use super::event::{ArmedCrash, RequestId, Setting};
use crate::raft::command::{Command, Serial};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::{Behaviour, MemberChange, RuleName};
use crate::raft::transport::{MessageKind, MessageNumber};
use std::sync::Arc;

/// An operation on a cluster.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Action {
    /// Advance the global clock by this many ticks.
    Tick(u64),
    /// Run until this many events have happened.
    Step(u64),
    /// Deliver messages in send order, replies included, until none is deliverable.
    Flush,
    /// Flush, then do two rounds of a heartbeat from every leader and another flush.
    Settle,
    /// Act on each of these nodes, in node order.
    Node(NodeSelector, NodeAction),
    /// Act on messages in flight.
    Message(MessageChoice, Pick, MessageAction),
    Network(NetworkAction),
    /// Cut each of these nodes off from all others.
    Isolate(NodeSelector),
    /// A client's request.
    Submit(RequestTarget, Request),
    /// Have a client send a write every N ticks; `None` stops it.
    Load(Option<u64>),
    Set(Setting),
    /// Switch one of Raft's rules on or off, on every node.
    SetRule(RuleName, bool),
    /// A client sends an earlier request again. Only a [`Run`](crate::sim::play::Run) remembers requests, so this fails on
    /// a bare cluster.
    Retry(RequestTarget, RequestChoice),
    /// The client of a request never gets its answer. Like [`Self::Retry`], it needs a `Run`.
    DropAnswer(RequestChoice),
}

/// Selects an earlier request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum RequestChoice {
    /// For a dropped answer, the newest request. For a retry, the newest command that was left without an answer, or else
    /// the newest command, or else the newest request. A retry never chooses a write of `load`.
    Newest,
    Number(RequestId),
    /// By the name that a play has given it.
    Named(Arc<str>),
}

impl Action {
    /// Whether the action only advances time.
    pub fn passes_time(&self) -> bool {
        matches!(self, Self::Tick(_) | Self::Step(_))
    }
}

/// An operation on one node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum NodeAction {
    /// Advance only this node's clock, by this many ticks.
    Tick(u64),
    /// Fire the election timer now.
    Elect,
    /// Fix the current and all later election timeouts at this many ticks; `None` makes them random again.
    Timeout(Option<u64>),
    /// Send heartbeats now, if the node is a leader.
    Heartbeat,
    /// Lose all memory; the disk keeps what was synced.
    Crash,
    /// Crash later, at a chosen point between write, sync and send.
    CrashAt(ArmedCrash),
    /// Crash with a torn write: part of the unsynced data reaches the disk.
    Tear(Tear),
    /// Corrupt an entry's record on disk.
    Rot(Index, Damage),
    /// Start a new process from the disk.
    Restart,
    /// Crash and lose the disk too.
    Wipe,
    Pause,
    Resume,
    /// Set the clock rate, in thousandths: 0, or 100 to 10 000.
    Clock(u64),
    /// `false` stops the disk from syncing; `true` resumes, and syncs all pending saves at once.
    Sync(bool),
    /// Sync all pending saves now, regardless of the sync delay.
    SyncNow,
    /// Snapshot up to this entry (`None`: the last applied one) and compact the log through it.
    Snapshot(Option<Index>),
    /// Make the node behave like another release of Granary, now and after restarts. Emits no event.
    Behave(Behaviour),
    /// Override the node's maximum entries per append and maximum unanswered appends, now and after restarts. Emits no
    /// event.
    Flow(u64, u64),
}

/// An operation on a message in flight.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum MessageAction {
    /// Deliver it now, regardless of its due tick.
    Deliver,
    Drop,
    /// Add a second copy, last in send order. Not used with [`Pick::All`].
    Duplicate,
    /// Move the due tick this many ticks later.
    Delay(u64),
}

/// An operation on links or their traffic.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum NetworkAction {
    /// Keep current and future matching messages in flight.
    Hold(MessageFilter),
    /// End this hold; `None` ends all holds.
    Release(Option<MessageFilter>),
    /// Drop matching messages that are sent from now on.
    Lose(MessageFilter),
    /// Undo this `Lose`; `None` undoes all of them.
    Keep(Option<MessageFilter>),
    Cut(Cut),
    /// Reset all links: cut between groups, connected within each. Unlisted nodes form one more group.
    Partition(Vec<Vec<NodeId>>),
    Heal(Heal),
    /// Set this server's address, for the configuration entry that later adds the server. Emits no event.
    Address(NodeId, Arc<str>),
    /// Add this many ticks, at most 200, to each message that is sent on these links from now on. It replaces their
    /// earlier latency, so 0 ends it. Nodes that join later have none.
    Latency(Links, u64),
}

/// Selects nodes. The selection is resolved when the action runs, and is always ordered by node id.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum NodeSelector {
    /// Exactly these nodes.
    These(Vec<NodeId>),
    All,
    /// Every node that is up.
    Live,
    /// The live leader with the highest term.
    Leader,
}

/// The node that a request is sent to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum RequestTarget {
    Node(NodeId),
    /// The live leader with the highest term.
    Leader,
}

/// A client's request. It owns its bytes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Request {
    Set {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
        /// At most 1 MiB.
        value: Arc<[u8]>,
    },
    Delete {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
    },
    /// Read a key through the log.
    Get {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
    },
    /// Transfer leadership. Appends no entry.
    Transfer { to: NodeId },
    /// Read a key from the leader's store, once the leader has confirmed that it still leads. Appends no entry.
    Read {
        /// At most 4096 bytes. The empty key stands for a read of the whole store, which returns no value.
        key: Arc<[u8]>,
    },
    /// Read a key from any node's store, even if it is stale. Appends no entry.
    Peek {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
    },
    /// A command that is applied once, however often its client retries.
    Numbered {
        /// The client, and the command's number in its session.
        serial: Serial,
        /// The command.
        what: Arc<Request>,
    },
    /// A membership change.
    Members(MemberChange),
    /// A batch of commands that arrive together; each counts as a separate request.
    Together(Arc<[Request]>),
    /// Make these servers the voters, by joint consensus.
    Voters(NodeSet),
    /// Add to the integer that a key holds.
    Increment {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
        by: i64,
    },
}

impl Request {
    /// The key of a [`Self::Read`] of the whole store. No store has this key.
    pub(crate) const WHOLE_STORE: &[u8] = b"";

    pub(crate) fn reads_whole_store(&self) -> bool {
        matches!(self, Self::Read { key } if **key == *Self::WHOLE_STORE)
    }

    /// The command that this request appends to the log, if any.
    pub fn as_command(&self) -> Option<Command<'_>> {
        Some(match self {
            Self::Set { key, value } => Command::Set { key, value },
            Self::Delete { key } => Command::Delete { key },
            Self::Get { key } => Command::Get { key },
            Self::Increment { key, by } => Command::Increment { key, by: *by },
            Self::Numbered { what: inner, .. } => return inner.as_command(),
            Self::Transfer { .. }
            | Self::Read { .. }
            | Self::Peek { .. }
            | Self::Members(_)
            | Self::Voters(_)
            | Self::Together(_) => return None,
        })
    }

    pub fn key(&self) -> Option<&[u8]> {
        match self {
            Self::Set { key, .. }
            | Self::Delete { key }
            | Self::Get { key }
            | Self::Increment { key, .. }
            | Self::Read { key }
            | Self::Peek { key } => Some(key),
            Self::Numbered { what: inner, .. } => inner.key(),
            Self::Transfer { .. } | Self::Members(_) | Self::Voters(_) | Self::Together(_) => None,
        }
    }

    /// The servers that a membership change names, which may be new ones.
    pub(crate) fn named_members(&self) -> NodeSet {
        match self {
            Self::Members(change) => NodeSet::from_iter([change.node]),
            Self::Voters(voters) => *voters,
            _ => NodeSet::EMPTY,
        }
    }

    /// The number of requests: 1, unless this is a batch.
    pub fn count(&self) -> u64 {
        self.as_slice().len() as u64
    }

    /// The individual requests, numbered consecutively from `first`.
    pub fn numbered_from(&self, first: RequestId) -> impl Iterator<Item = (RequestId, &Self)> {
        (first.0..).map(RequestId).zip(self.as_slice())
    }

    /// The requests of a batch, or else this request alone.
    pub(crate) fn as_slice(&self) -> &[Self] {
        match self {
            Self::Together(requests) => requests,
            request => std::slice::from_ref(request),
        }
    }

    /// The command of a [`Self::Numbered`] request, or else the request itself.
    pub(crate) fn without_serial(&self) -> &Self {
        if let Self::Numbered { what, .. } = self { what } else { self }
    }

    /// The serial number, if the command belongs to a client session.
    pub fn serial(&self) -> Option<Serial> {
        match self {
            Self::Numbered { serial, .. } => Some(*serial),
            _ => None,
        }
    }
}

/// A directed link; `None` means any node (`*`).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Link {
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
}

/// The links that get a latency.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Links {
    /// All links of a node, in both directions.
    Of(NodeId),
    OneWay(Link),
    /// The links between two or more disjoint groups, in both directions. Those of unlisted nodes are not included.
    Between(Arc<[NodeSet]>),
}

/// Messages of one kind (`None`: any kind) on a link.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct MessageFilter {
    pub link: Link,
    pub kind: Option<MessageKind>,
}

/// A selector for messages in flight.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum MessageChoice {
    /// By link and kind.
    On(MessageFilter),
    Number(MessageNumber),
}

/// The choice among several matching messages.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Pick {
    /// The first in send order.
    #[default]
    First,
    Last,
    /// All that currently match.
    All,
}

/// The links to cut.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Cut {
    /// Both directions between two nodes.
    Between(NodeId, NodeId),
    /// Only from the first to the second.
    OneWay(NodeId, NodeId),
}

/// The links to heal.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Heal {
    /// Every link, and every isolation.
    Everything,
    /// Both directions between two nodes.
    Between(NodeId, NodeId),
    /// Only from the first to the second.
    OneWay(NodeId, NodeId),
    /// All links of a node, and its isolation.
    Node(NodeId),
}

/// The part of the unsynced bytes that survives a torn write.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Tear {
    /// The first half.
    Half,
    /// The first bytes, at most this many.
    Bytes(u64),
    /// The last unsynced save survives, but its bytes in these 512-byte sectors are zeroed. Sector 0 is the one in which
    /// the save begins.
    Zero(Vec<u64>),
}

/// The kind of corruption in an entry's record.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Damage {
    /// One bit of the record is flipped.
    Bit,
    /// One sector of the record is zeroed.
    Zeros,
}
