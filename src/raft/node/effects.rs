//! What follows from one input to a node: what must be saved, sent and applied, and the facts about it.
//!
//! The buffer is the caller's and is used again, so that an idle tick allocates nothing. The order in which it is
//! carried out is fixed: write the save; send what waits for nothing; sync; send what waited; apply; tell the node that
//! the save is durable.

use super::event::{Decision, Event};
use super::rules::RuleName;
use crate::room::with_room;
use crate::snapshot::Snapshot;
use crate::storage::Save;
use crate::transport::Envelope;
use serde::Serialize;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The number of a save, from 1, within one life of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct SaveNumber(pub u64);

/// A message and when it may leave.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outgoing {
    pub envelope: Envelope,
    /// When it may leave.
    pub departure: Departure,
}

/// When a message may leave its node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Departure {
    /// At once: what a leader sends, whose term is durable already.
    AtOnce,
    /// First in, first out, and not before this save is durable; `None` if all that it depends on is durable already.
    InTurn(Option<SaveNumber>),
}

/// Everything that one input leads to.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Effects {
    /// What must be written, and its number. Its entries replace what the disk has from the first of them on.
    pub save: Option<(SaveNumber, Save)>,
    /// What must be sent, in this order.
    pub messages: Vec<Outgoing>,
    /// What takes the place of all that was applied, before anything else is.
    pub installed: Option<Arc<Snapshot>>,
    /// Which entries must be applied, in order.
    pub apply: Option<RangeInclusive<u64>>,
    /// The node led before this input and does not any more: a client that waits for it hears "unknown".
    pub stopped_leading: bool,
    /// What happened, was refused or held back, in the order it was decided.
    pub events: Vec<Decision>,
    /// The rule that is off and would have ended this input before anything more was decided.
    pub(super) rule_off: Option<RuleName>,
}

impl Effects {
    /// Empties the buffer and keeps its memory.
    #[inline(always)]
    pub fn clear(&mut self) {
        self.save = None;
        self.messages.clear();
        self.installed = None;
        self.apply = None;
        self.stopped_leading = false;
        self.events.clear();
        self.rule_off = None;
    }

    /// Notes an event where it is decided.
    #[inline(always)]
    pub(super) fn decided(&mut self, event: Event) {
        self.decided_without(None, event);
    }

    /// The same, with the rule that is off and would have decided otherwise: see [`super::Rules::judge`].
    #[inline(always)]
    pub(super) fn decided_without(&mut self, off: Option<RuleName>, event: Event) {
        let off = off.or(self.rule_off);
        with_room(&mut self.events).push(Decision { event, off });
    }
}
