//! Defines the events that a cluster emits. Each records where, when and why it happened.
//!
//! [`fact`] declares the payloads and their sentences; this module has the types of their fields. [`EVENTS`] lists every
//! kind, for plays, help and the feed.

pub(crate) mod clauses;
pub mod fact;
mod message;
pub(crate) mod reason_form;
mod values;

use super::action::{Cut, Damage, Heal, MessageFilter, Request};
use crate::raft::ids::{NodeId, Tick};
use crate::raft::node::event::EventKind;
use crate::raft::node::settings::Backtrack;
use crate::raft::node::{RuleName, SaveNumber};
pub use crate::raft::server::{Outcome, Refusal, RequestId, Retry, TransferFailure, UnknownReason};
use crate::raft::transport::MessageNumber;
pub use clauses::{answered, asked_to, request, since};
pub use fact::{Fact, FactKind};
pub use message::MessageSummary;
use serde::Serialize;
use std::sync::LazyLock;
use strum::{EnumMessage, IntoStaticStr, VariantArray};

/// An event's number within a run, from 1. A replay assigns the same numbers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct EventId(pub u64);

/// Something that happened in a cluster, with its place in the run.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ClusterEvent {
    pub id: EventId,
    pub tick: Tick,
    /// The node concerned; `None` for the whole cluster.
    pub node: Option<NodeId>,
    /// That node's incarnation: 1 at first, and one more after each restart. 0 if there is no node.
    pub life: u64,
    pub cause: Cause,
    /// The disabled rule that would have prevented or changed this event.
    pub off: Option<RuleName>,
    /// What happened.
    pub fact: Fact,
}

impl ClusterEvent {
    /// An event without a place in a run, for wording a fact of which there is no record.
    pub(crate) fn unrecorded(fact: Fact) -> Self {
        let id = EventId(u64::MAX);
        Self { id, tick: Tick(0), node: None, life: 0, cause: Cause::Tick, off: None, fact }
    }

    /// The Raft rule that governs this event, even if it is off; `None` if no rule does.
    pub fn rule(&self) -> Option<RuleName> {
        self.off.or_else(|| self.fact.rule(self.node))
    }

    /// The row of [`EVENTS`] that this event belongs to.
    pub fn row(&self) -> &'static EventRow {
        &EVENTS[self.fact.kind()]
    }
}

/// The trigger of an event.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Cause {
    /// Done "by hand": an [`Action`](super::Action) from a user, a play or the fuzzer.
    Hand,
    /// A clock ticked.
    Tick,
    /// A message arrived.
    Message(MessageNumber),
    /// A client sent a request.
    Request(RequestId),
    /// A save became durable.
    Sync(SaveNumber),
}

/// The reason that a message was lost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum Loss {
    /// Random loss.
    Chance,
    /// The link is cut.
    Cut,
    /// A `lose` statement matches it.
    #[strum(serialize = "lose")]
    Rule,
    /// Too many messages are in flight on the link.
    QueueFull,
    /// Its receiver is down.
    Down,
    /// It was dropped by hand.
    Dropped,
}

/// The way a process crashed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum CrashKind {
    /// All unsynced data is lost.
    Plain,
    /// Right after a write, before its sync.
    AtSync,
    /// Right before sending a message.
    AtSend,
    /// A prefix of the unsynced data reached the disk.
    #[strum(serialize = "prefix")]
    Torn {
        /// The length of that prefix, in bytes.
        kept: u64,
    },
    /// The last unsynced save reached the disk with some sectors zeroed.
    #[strum(serialize = "zero")]
    TornZero,
    /// The disk is lost too.
    Wiped,
    /// The disk failed.
    DiskFailed,
}

/// A crash that is scheduled for a later write or send.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum ArmedCrash {
    /// After the next save is written, before it is synced.
    AtSync,
    /// Before the Nth message from now is sent, counting from 1.
    AtSend(u64),
    /// The next write fails.
    WriteFails,
}

/// A setting that can change while the cluster runs. Add new variants last: saved trace hashes depend on the order.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Setting {
    /// The minimum and maximum message delay, in ticks.
    Delay(u64, u64),
    /// Percent of messages lost.
    Loss(u64),
    /// Percent of messages duplicated.
    Duplicate(u64),
    /// Ticks that a disk takes to sync.
    Sync(u64),
    /// Whether a new leader appends a no-op.
    Noop(bool),
    /// The range of election timeouts, in ticks; `None` disables all timers that were not set explicitly.
    Election(Option<(u64, u64)>),
    /// How many requests the periodic client (the `load` statement) sends at once.
    Burst(u64),
    /// Whether a server asks who would vote for it before it starts an election.
    PreVote(bool),
    /// Whether a leader that hears no majority steps down. Leases imply this, whatever its value.
    CheckQuorum(bool),
    /// Ticks between a leader's heartbeats; below the minimum election timeout.
    Heartbeat(u64),
    /// How far a leader goes back after a rejection.
    Backtrack(Backtrack),
    /// Entries between snapshots; with `None`, snapshots are taken only on request.
    Snapshot(Option<u64>),
    /// Whether a leader that holds a lease answers reads at once.
    Lease(bool),
    /// Whether followers and learners answer reads.
    FollowerReads(bool),
}

/// One row of [`EVENTS`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct EventRow {
    /// The keyword for this kind of event.
    pub word: &'static str,
    /// When it happens, in one sentence.
    pub sentence: &'static str,
    /// Whether events of this kind are shown one by one. Routine events, such as deliveries, are summarised instead.
    pub notable: bool,
}

impl EventRow {
    /// The row's sentence is the first line of the variant's doc comment.
    fn new(word: &'static str, doc_comment: Option<&'static str>, is_routine: bool) -> Self {
        let sentence = doc_comment
            .and_then(|text| text.lines().next())
            .expect("every event has a doc comment");
        Self { word, sentence, notable: !is_routine }
    }
}

/// Every kind of event in declaration order: node events first, then the rest.
pub static EVENTS: LazyLock<Vec<EventRow>> = LazyLock::new(|| {
    let mut rows = Vec::new();
    for kind in EventKind::VARIANTS {
        rows.push(EventRow::new(kind.into(), kind.get_documentation(), kind.is_routine()));
    }
    for kind in FactKind::VARIANTS.iter().filter(|kind| **kind != FactKind::Node) {
        rows.push(EventRow::new(kind.into(), kind.get_documentation(), kind.is_routine()));
    }
    rows
});

impl Fact {
    /// The keyword for this kind of event, as listed in [`EVENTS`].
    pub fn word(&self) -> &'static str {
        match self {
            Self::Node(event) => EventKind::from(event).into(),
            fact => FactKind::from(fact).into(),
        }
    }

    /// The index of this kind of event in [`EVENTS`].
    pub fn kind(&self) -> usize {
        match self {
            Self::Node(event) => EventKind::from(event) as usize,
            // `FactKind::Node` comes first and has no row.
            fact => EventKind::VARIANTS.len() + FactKind::from(fact) as usize - 1,
        }
    }
}
