//! Events with their stamps: who, when, in which life, because of what, and despite which rule.
//!
//! [`fact`] declares them, with their words for people; here is what they are made of. [`EVENTS`] lists every kind, for
//! plays, help and the feed.

mod clauses;
pub mod fact;
mod message;
mod values;

use super::action::{Cut, Damage, Heal, Request, Traffic};
use crate::ids::{NodeId, Tick};
use crate::node::event::EventKind;
use crate::node::{RuleName, SaveNumber};
pub use crate::server::{Outcome, Refusal, RequestId, Retry, TransferDoubt, UnknownReason};
use crate::transport::MessageNumber;
pub use clauses::{answered, asked_to, request, since};
pub use fact::{Fact, FactKind};
pub use message::MessageSummary;
use serde::Serialize;
use std::sync::LazyLock;
use strum::{EnumMessage, IntoStaticStr, VariantArray};

/// The number of an event within a run, from 1; a replay gives the same one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct EventId(pub u64);

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Stamped {
    /// Which event of the run it is.
    pub id: EventId,
    pub tick: Tick,
    /// The node that it is about; none for the whole cluster.
    pub node: Option<NodeId>,
    /// Which life of that node, from 1; 0 for the whole cluster.
    pub life: u64,
    pub cause: Cause,
    /// The rule that is off and without which this happened, or happened so.
    pub off: Option<RuleName>,
    pub fact: Fact,
}

impl Stamped {
    /// The rule that decided this, also where it is off; none where no rule of Raft did.
    pub fn rule(&self) -> Option<RuleName> {
        self.off.or_else(|| self.fact.rule(self.node))
    }

    /// The row of [`EVENTS`] that this event belongs to.
    pub fn row(&self) -> &'static EventRow {
        &EVENTS[self.fact.kind()]
    }
}

/// What led to an event.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Cause {
    /// A person, a play or a fault touched the cluster.
    Hand,
    /// A clock went on.
    Tick,
    /// A message arrived.
    Message(MessageNumber),
    /// A client asked.
    Request(RequestId),
    /// A save became durable.
    Sync(SaveNumber),
}

/// Why a message never arrives.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Loss {
    /// The network lost it by chance.
    Chance,
    /// The link is cut.
    Cut,
    /// What is sent there is lost on purpose.
    #[strum(serialize = "lose")]
    Rule,
    /// Too many messages are in flight on the link.
    QueueFull,
    /// Its receiver is down.
    Down,
    /// It was dropped by hand.
    Dropped,
}

/// How a process ended.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum CrashKind {
    /// What was not synced is gone.
    Plain,
    /// Right after a write, before its sync.
    AtSync,
    /// Right before a message left.
    AtSend,
    /// With part of what was not synced on the disk: so many bytes of it.
    #[strum(serialize = "prefix")]
    Torn {
        /// Bytes left of what was not synced.
        kept: u64,
    },
    /// With the last unsynced save on the disk, sectors of it zero.
    #[strum(serialize = "zero")]
    TornZero,
    /// The disk is gone too.
    Wiped,
    /// The disk failed.
    DiskFailed,
}

/// A crash that waits for its moment.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ArmedCrash {
    /// The next save, written and not synced.
    AtSync,
    /// Before the Nth next message leaves, from 1.
    AtSend(u64),
    /// The disk refuses the next save.
    WriteFails,
}

/// A setting that may change while the cluster runs. A new one stands last: the trace of a saved run has their places.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Setting {
    /// Ticks that a message travels, at least and at most.
    Delay(u64, u64),
    /// Percent of messages lost.
    Loss(u64),
    /// Percent of messages repeated.
    Duplicate(u64),
    /// Ticks that a disk takes to sync.
    Sync(u64),
    /// Whether a new leader appends a no-op.
    Noop(bool),
    /// The range that election timeouts are drawn from, in ticks; none: no election timer runs unless told.
    Election(Option<(u64, u64)>),
    /// How many requests the client of `load` makes at once.
    Burst(u64),
}

/// One row of [`EVENTS`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EventRow {
    /// The word for this kind of event.
    pub word: &'static str,
    /// When it happens, in one sentence.
    pub sentence: &'static str,
    /// Whether a person wants to see each one; the others are routine and are folded.
    pub notable: bool,
}

/// Every kind of event as it is declared: those that nodes decide, then all others.
pub static EVENTS: LazyLock<Vec<EventRow>> = LazyLock::new(|| {
    let row = |word, text: Option<&'static str>, is_routine: bool| {
        let sentence = text.and_then(|text| text.lines().next()).unwrap_or_default();
        EventRow { word, sentence, notable: !is_routine }
    };
    let nodes = EventKind::VARIANTS.iter();
    let nodes = nodes.map(|kind| row(kind.into(), kind.get_documentation(), kind.is_routine()));
    let others = FactKind::VARIANTS.iter().filter(|kind| **kind != FactKind::Node);
    let others = others.map(|kind| row(kind.into(), kind.get_documentation(), kind.is_routine()));
    nodes.chain(others).collect()
});

impl Fact {
    /// The word for this kind of event: one of [`EVENTS`].
    pub fn word(&self) -> &'static str {
        match self {
            Self::Node(event) => EventKind::from(event).into(),
            fact => FactKind::from(fact).into(),
        }
    }

    /// The place of this kind of event in [`EVENTS`].
    pub fn kind(&self) -> usize {
        match self {
            Self::Node(event) => EventKind::from(event) as usize,
            fact => EventKind::VARIANTS.len() + FactKind::from(fact) as usize - 1,
        }
    }
}
