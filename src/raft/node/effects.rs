//! Effects of one input to a node: what to save, send and apply, and the events that explain it.
//!
//! The caller owns the buffer and reuses it, so an idle tick allocates nothing. Effects are carried out in a fixed
//! order: write the save; send the messages that need not wait; sync; send the rest; apply; tell the node that the save
//! is durable.

use super::event::{Decision, Event};
use super::rules::RuleName;
use crate::raft::capacity::with_spare;
use crate::raft::log::Entries;
use crate::raft::snapshot::Snapshot;
use crate::raft::storage::Save;
use crate::raft::transport::Envelope;
use serde::Serialize;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The number of a save, from 1, counted since the node started.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct SaveNumber(pub u64);

/// A message to send.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Outgoing {
    pub envelope: Envelope,
    /// When it may be sent.
    pub departure: SendAfter,
}

/// When a message may be sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SendAfter {
    /// Immediately. This is for a leader's messages, because its term is already durable.
    AtOnce,
    /// In order, and only once this save is durable; `None` if there is no save to wait for.
    InTurn(Option<SaveNumber>),
}

/// The output of one input to a node.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Effects {
    /// The save to write, and its number. Its entries overwrite the log on disk from their first index on.
    pub save: Option<(SaveNumber, Save)>,
    /// The messages to send, in order.
    pub messages: Vec<Outgoing>,
    /// A snapshot that replaces the state machine, before any entry is applied.
    pub installed: Option<Arc<Snapshot>>,
    /// The indexes of the entries to apply.
    pub apply: Option<RangeInclusive<u64>>,
    /// The node lost its leadership in this input, so waiting clients are answered "unknown".
    pub stopped_leading: bool,
    /// The events, in the order in which they were decided.
    pub events: Vec<Decision>,
    /// A disabled rule that would have ended the handling of this input early. Later events are attributed to that
    /// rule.
    pub(super) rule_off: Option<RuleName>,
    /// The entries that this input truncated, or that a snapshot replaced before the node knew them to be committed.
    pub(crate) removed: Entries,
}

impl Effects {
    /// Empties the buffer and keeps its memory.
    pub fn clear(&mut self) {
        self.save = None;
        self.messages.clear();
        self.installed = None;
        self.apply = None;
        self.stopped_leading = false;
        self.events.clear();
        self.rule_off = None;
        self.removed = Entries::NONE;
    }

    /// Records an event.
    #[inline(always)]
    pub(super) fn emit(&mut self, event: Event) {
        self.emit_with(None, event);
    }

    /// Records an event. `rule_off` names a disabled rule that would have changed the event: see
    /// [`super::Rules::judge`].
    #[inline(always)]
    pub(super) fn emit_with(&mut self, rule_off: Option<RuleName>, event: Event) {
        let decision = Decision { event, off: rule_off.or(self.rule_off) };
        with_spare(&mut self.events).push(decision);
    }
}
