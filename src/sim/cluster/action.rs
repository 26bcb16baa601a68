//! Every way to touch a cluster, as typed data: what keys, prompt, plays, history and saved runs record and spell.
//!
//! No text here: the words are in `crate::play`. [`super::plan`] makes steps of an action: the same, done to one node
//! or one message.

use super::event::{ArmedCrash, RequestId, Setting};
use crate::command::{Command, Serial};
use crate::ids::{Index, NodeId};
use crate::node::{Behaviour, MemberChange, RuleName};
use crate::transport::{MessageKind, MessageNumber};
use std::sync::Arc;

/// One thing done to a cluster.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Action {
    Tick(u64),
    /// This many next events of the run.
    Step(u64),
    /// Deliver in order of sending, answers too, until nothing deliverable is left.
    Flush,
    /// Flush; then twice: a heartbeat from every leader, flush.
    Settle,
    /// Something is done to each of these nodes, in node order.
    Node(Nodes, NodeAction),
    /// Something is done to messages in flight.
    Message(MessageChoice, Pick, MessageAction),
    /// Something is done to links.
    Network(NetworkAction),
    /// Each of these nodes is cut from everyone.
    Isolate(Nodes),
    /// A client's request.
    Submit(Asked, Request),
    /// Every so many ticks a client submits; none: no more.
    Load(Option<u64>),
    /// A setting has this value from now on.
    Set(Setting),
    /// One of Raft's rules is in force from now on, or not, on every node.
    SetRule(RuleName, bool),
}

impl Action {
    /// Whether it does nothing but let time pass.
    pub fn passes_time(&self) -> bool {
        matches!(self, Self::Tick(_) | Self::Step(_))
    }
}

/// What can be done to a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum NodeAction {
    /// Only its own clock moves, this many ticks.
    Tick(u64),
    /// The election timer fires now.
    Elect,
    /// The current election timer and later ones run out after this many ticks; none: drawn at random again.
    Timeout(Option<u64>),
    /// It sends heartbeats now, if it leads.
    Heartbeat,
    /// Memory is gone, the disk stays as last synced.
    Crash,
    /// The same later, at a moment between write, sync and send.
    CrashAt(ArmedCrash),
    /// Crash with part of what was not synced on the disk.
    Tear(Tear),
    /// Damage the record of an entry on the disk.
    Rot(Index, Damage),
    /// A new process from the disk.
    Restart,
    /// Crash and lose the disk too.
    Wipe,
    /// The process stands still.
    Pause,
    Resume,
    /// Its clock runs at this rate, in thousandths: 0 or 100 to 10 000.
    Clock(u64),
    /// Its disk stops syncing, or all that waits is synced at once.
    Sync(bool),
    /// All that waits for its disk is synced now, however long that would take.
    SyncNow,
    /// It takes a snapshot up to an entry, and deletes that and all before it; none: up to the last applied one.
    Snapshot(Option<Index>),
    /// Its process, and every later one, behaves as in another release. There is no event for it.
    Behave(Behaviour),
    /// Its process, and every later one, has its own limits: entries in one append, and unanswered appends. There is no
    /// event for it.
    Flow(u64, u64),
}

/// What can be done to a message in flight.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum MessageAction {
    /// Deliver it now, whatever the due tick.
    Deliver,
    Drop,
    /// A second copy, last in the order of sending. Never for all.
    Duplicate,
    /// Move the due tick this many ticks later.
    Delay(u64),
}

/// What can be done to links, and to what is sent there.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum NetworkAction {
    /// What is or will be in flight there stays.
    Hold(Traffic),
    /// Ends that hold; none: every hold.
    Release(Option<Traffic>),
    /// What is sent there from now on is lost.
    Lose(Traffic),
    /// Ends that loss; none: every loss.
    Keep(Option<Traffic>),
    Cut(Cut),
    /// Every link anew: cut between groups, whole within; unnamed nodes are one more group.
    Partition(Vec<Vec<NodeId>>),
    /// Mend links.
    Heal(Heal),
    /// The entry that adds this server will have this address. There is no event for it.
    Address(NodeId, Arc<str>),
}

/// Which nodes are meant, found when the action is carried out; always in node order.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Nodes {
    These(Vec<NodeId>),
    All,
    /// Every node that is up.
    Live,
    /// The live leader of the highest term.
    Leader,
}

/// Which node a request is put to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Asked {
    Node(NodeId),
    /// The live leader of the highest term.
    Leader,
}

/// A client's request, with its own bytes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Request {
    /// Bind a key to a value.
    Set {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
        /// At most 1 MiB.
        value: Arc<[u8]>,
    },
    /// Unbind a key.
    Delete {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
    },
    /// Read a key through the log.
    Get {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
    },
    /// Hand leadership over. No entry is made.
    Transfer { to: NodeId },
    /// Read a key from the leader's store, once that is proved current. No entry is made.
    Read {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
    },
    /// Tell what a node's store has under a key, current or not. No entry is made.
    Peek {
        /// 1 to 4096 bytes.
        key: Arc<[u8]>,
    },
    /// A set, a delete or a get that is done once, however often its client asks.
    Numbered {
        /// Which of the client's commands.
        serial: Serial,
        what: Arc<Request>,
    },
    /// Change the members of the cluster.
    Members(MemberChange),
    /// Sets, deletes and gets that arrive together, each of them a request of its own.
    Together(Arc<[Request]>),
}

impl Request {
    /// The request as the command that goes into a log; none where none does.
    pub fn as_command(&self) -> Option<Command<'_>> {
        Some(match self {
            Self::Set { key, value } => Command::Set { key, value },
            Self::Delete { key } => Command::Delete { key },
            Self::Get { key } => Command::Get { key },
            Self::Numbered { what, .. } => return what.as_command(),
            Self::Transfer { .. }
            | Self::Read { .. }
            | Self::Peek { .. }
            | Self::Members(_)
            | Self::Together(_) => return None,
        })
    }

    /// The key that it speaks of, if it speaks of one.
    pub fn key(&self) -> Option<&[u8]> {
        match self {
            Self::Set { key, .. }
            | Self::Delete { key }
            | Self::Get { key }
            | Self::Read { key }
            | Self::Peek { key } => Some(key),
            Self::Numbered { what, .. } => what.key(),
            Self::Transfer { .. } | Self::Members(_) | Self::Together(_) => None,
        }
    }

    /// How many requests it is.
    pub fn count(&self) -> u64 {
        self.each().len() as u64
    }

    /// Each request by itself, numbered from the first one's number.
    pub fn numbered_from(&self, first: RequestId) -> impl Iterator<Item = (RequestId, &Self)> {
        (first.0..).map(RequestId).zip(self.each())
    }

    fn each(&self) -> &[Self] {
        match self {
            Self::Together(requests) => requests,
            request => std::slice::from_ref(request),
        }
    }

    /// Which command of a client session it is, if it is one.
    pub fn serial(&self) -> Option<Serial> {
        match self {
            Self::Numbered { serial, .. } => Some(*serial),
            _ => None,
        }
    }
}

/// A directed link; none stands for any node (`*`).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Link {
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
}

/// Messages of a kind (none: of any kind) on a link.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Traffic {
    pub link: Link,
    pub kind: Option<MessageKind>,
}

/// How a message in flight is named.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum MessageChoice {
    /// By link and kind.
    On(Traffic),
    Number(MessageNumber),
}

/// Which of the matching messages.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Pick {
    /// The first in the order of sending.
    #[default]
    First,
    Last,
    /// Those matching now.
    All,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Cut {
    /// Both directions between two nodes.
    Between(NodeId, NodeId),
    /// Only from the first to the second.
    OneWay(NodeId, NodeId),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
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

/// What a crash leaves of the bytes that were not synced.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Tear {
    Half,
    Bytes(u64),
    /// The last unsynced save, with these of the file's 512-byte sectors zero where they hold it; 0 is the sector in
    /// which the save begins.
    Zero(Vec<u64>),
}

/// How an entry's record is damaged.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Damage {
    Bit,
    /// A sector of it turns to zeros.
    Zeros,
}
