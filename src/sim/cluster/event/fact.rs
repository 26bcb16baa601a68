//! Event payloads: the decisions of nodes, and everything that happens to messages, links, processes, disks and clients.
//!
//! Each event is declared once: here, or in [`crate::raft::node::event`] if a node decides it. The variant's name is its
//! keyword in plays and `--json`, its doc comment is its help text, and its fields are those of its JSON line
//! ([`super::values`] flattens compound ones). The compiler then requires two match arms: the sentence in
//! [`Fact::sentence_as`], and the message and entry it refers to in [`Fact::mentions`].

use super::values::as_fields;
use super::{
    ArmedCrash, Cause, CrashKind, Cut, Damage, Heal, Loss, MessageFilter, MessageSummary, Outcome,
    Refusal, Request, RequestId, Retry, Setting, clauses,
};
use crate::raft::command::SumError;
use crate::raft::ids::{Index, NodeId, NodeSet, Tick};
use crate::raft::log::{HardState, LogPosition};
use crate::raft::node::event::words::{Sentence, Wording, count, nodes, sentence};
use crate::raft::node::{Event, ReadBasis, RuleName, SaveNumber};
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::sim::cluster::action::Links;
use serde::Serialize;
use std::sync::Arc;
use strum::{EnumDiscriminants, EnumMessage, IntoStaticStr, VariantArray};

/// The payload of an event.
///
/// `repr(u64)` is for speed. It aligns the fields to 8 bytes, so that copying a new value loads the same words that
/// were just stored. A load that spans two recent stores would stall the processor.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, EnumDiscriminants)]
#[serde(untagged)]
#[repr(u64)]
#[strum_discriminants(name(FactKind), doc = "The kinds of events around the nodes.")]
#[strum_discriminants(derive(EnumMessage, IntoStaticStr, VariantArray))]
#[strum_discriminants(strum(serialize_all = "kebab-case"))]
#[non_exhaustive]
pub enum Fact {
    /// A server did, refused or could not do something.
    Node(Event),
    /// A message was handed to the network.
    Sent {
        number: MessageNumber,
        to: NodeId,
        /// The sender's term.
        term: crate::raft::ids::Term,
        /// The message's contents, without its entries.
        #[serde(flatten, serialize_with = "as_fields")]
        brief: MessageSummary,
    },
    /// A second copy of a message is in flight.
    Copied { original: MessageNumber, number: MessageNumber },
    /// A message arrived.
    Delivered {
        number: MessageNumber,
        from: NodeId,
        #[serde(skip)]
        kind: MessageKind,
    },
    /// A message will never arrive.
    Lost {
        number: MessageNumber,
        from: NodeId,
        to: NodeId,
        kind: MessageKind,
        #[serde(skip)]
        why: Loss,
    },
    /// A message arrives later than it would have.
    Delayed { number: MessageNumber, due: Tick },
    /// A save was written and waits for the disk.
    Written {
        save: SaveNumber,
        /// The earliest tick at which it is synced.
        due: Tick,
        /// The term and vote on disk once it is synced.
        #[serde(flatten)]
        hard_state: HardState,
    },
    /// A save is on disk. What waited for it leaves after this, and the server counts its own disk last.
    Durable {
        save: SaveNumber,
        /// The term and vote that are now on disk.
        #[serde(flatten)]
        hard_state: HardState,
        /// The last entry that is on the node's own disk and still in its log.
        through: Index,
    },
    /// A client asked something of a server.
    Asked {
        request: RequestId,
        /// The request itself.
        #[serde(flatten, serialize_with = "as_fields")]
        what: Request,
    },
    /// A client heard the outcome of its request.
    Answered {
        request: RequestId,
        #[serde(flatten, serialize_with = "as_fields")]
        outcome: Outcome,
    },
    /// A server crashed.
    Crashed {
        #[serde(skip)]
        how: CrashKind,
    },
    /// A server crashed and left part of its last writes.
    Torn {
        #[serde(flatten)]
        how: CrashKind,
    },
    /// A server restarted from its disk.
    Restarted {
        /// The recovered term and vote.
        #[serde(flatten)]
        hard_state: HardState,
        /// The end of the recovered log.
        last: LogPosition,
    },
    /// A torn tail was cut off a disk.
    TailCut {
        /// The byte offset of the cut.
        at: u64,
        bytes: u64,
    },
    /// A server does not start: its disk is damaged.
    #[strum_discriminants(strum(serialize = "damage"))]
    DamageFound {
        /// The byte offset of the damage.
        at: u64,
        /// The check that failed.
        #[serde(serialize_with = "super::values::as_escaped_text")]
        why: Arc<str>,
    },
    /// A record on a disk was damaged.
    Rotted {
        index: Index,
        #[serde(serialize_with = "super::values::as_damage_word")]
        damage: Damage,
        /// Whether later bytes of the file prove that the record was synced, so that recovery detects the corruption.
        /// Otherwise it can look like a torn write.
        proven: bool,
    },
    /// A server was paused.
    Paused,
    /// A server was resumed.
    Resumed,
    /// A server's clock runs at a different rate.
    #[strum_discriminants(strum(serialize = "clock"))]
    ClockSet { thousandths: u64 },
    /// An election timeout was set.
    #[strum_discriminants(strum(serialize = "timeout"))]
    TimeoutSet {
        /// The timeout; `None` if it is random again.
        ticks: Option<u64>,
    },
    /// A disk was told to sync, or not to.
    #[strum_discriminants(strum(serialize = "sync"))]
    SyncSwitched { on: bool },
    /// A crash waits for its moment.
    #[strum_discriminants(strum(serialize = "armed"))]
    CrashArmed(#[serde(serialize_with = "as_fields")] ArmedCrash),
    /// A link was cut.
    #[strum_discriminants(strum(serialize = "cut"))]
    WasCut(#[serde(serialize_with = "as_fields")] Cut),
    /// Servers were cut off from all others.
    Isolated { nodes: NodeSet },
    /// The network was split into groups.
    Partitioned {
        /// The groups of servers that can reach each other.
        groups: Arc<[NodeSet]>,
    },
    /// Links were healed.
    Healed(#[serde(serialize_with = "as_fields")] Heal),
    /// Messages on a link are held.
    Held(#[serde(serialize_with = "as_fields")] MessageFilter),
    /// A hold ended, or all holds.
    Released(#[serde(serialize_with = "as_fields")] Option<MessageFilter>),
    /// Messages sent on a link are dropped from now on.
    Losing(#[serde(serialize_with = "as_fields")] MessageFilter),
    /// Messages are no longer dropped, on a link or anywhere.
    Keeping(#[serde(serialize_with = "as_fields")] Option<MessageFilter>),
    /// A setting changed.
    Set(#[serde(serialize_with = "as_fields")] Setting),
    /// The client's load changed.
    #[strum_discriminants(strum(serialize = "load"))]
    LoadSet {
        /// Ticks between the client's requests; `None` if it stops.
        every: Option<u64>,
    },
    /// One of Raft's rules was switched off, or on again.
    #[strum_discriminants(strum(serialize = "rule"))]
    RuleSet {
        rule: RuleName,
        /// Whether it is on from now on.
        #[serde(skip)]
        in_force: bool,
    },
    /// An entry brought a command that its client had sent before.
    Repeated(#[serde(serialize_with = "as_fields")] Retry),
    /// A new server runs: it was named in a change of the members.
    ServerStarted,
    /// Links got a latency, or lost it.
    #[strum_discriminants(strum(serialize = "latency"))]
    LatencySet {
        #[serde(flatten, serialize_with = "as_fields")]
        links: Links,
        /// The ticks that are added to each new message; 0 if the latency ends.
        ticks: u64,
    },
    /// An increment changed nothing.
    IncrementFailed {
        index: Index,
        #[serde(skip)]
        why: SumError,
    },
    /// A client sends an earlier request again.
    Resent {
        /// The new request, which follows.
        request: RequestId,
        #[serde(rename = "retry_of")]
        of: RequestId,
        /// The entry of the earlier request, if it has one by now.
        #[serde(skip)]
        entry: Option<LogPosition>,
    },
    /// The answer to a waiting request will be lost.
    LosingAnswer { request: RequestId },
    /// A client never gets the answer that a server has just sent.
    AnswerLost { request: RequestId },
}

impl FactKind {
    /// Whether events of this kind are so frequent that users want a count rather than each one.
    pub fn is_routine(self) -> bool {
        matches!(self, Self::Delivered | Self::Durable | Self::Sent)
    }
}

impl Fact {
    /// The event for a crash of this kind.
    pub fn crashed(kind: CrashKind) -> Self {
        match kind {
            CrashKind::Torn { .. } | CrashKind::TornZero => Self::Torn { how: kind },
            _ => Self::Crashed { how: kind },
        }
    }

    /// The keyword that distinguishes events of one kind, such as a reason or an outcome; `None` if there is none.
    pub fn detail_word(&self) -> Option<&'static str> {
        Some(match self {
            Self::Node(event) => return event.detail(),
            Self::Sent { brief: summary, .. } => summary.kind().word(),
            Self::Delivered { kind, .. } => kind.word(),
            Self::Lost { why, .. } => why.into(),
            Self::IncrementFailed { why, .. } => why.into(),
            Self::RuleSet { in_force: true, .. } => "mend",
            Self::RuleSet { in_force: false, .. } => "break",
            Self::Answered { outcome, .. } => outcome.into(),
            Self::Crashed { how: CrashKind::Plain } => return None,
            Self::Crashed { how } | Self::Torn { how } => how.into(),
            _ => return None,
        })
    }

    /// Returns the message and the log index that the event refers to. For a range of entries, returns the last index.
    pub fn mentions(&self) -> (Option<MessageNumber>, Option<Index>) {
        match *self {
            Self::Node(event) => {
                let (_, index) = event.mentions();
                (None, index)
            }
            Self::Sent { number, .. }
            | Self::Copied { number, .. }
            | Self::Delivered { number, .. }
            | Self::Lost { number, .. }
            | Self::Delayed { number, .. } => (Some(number), None),
            Self::Rotted { index, .. }
            | Self::IncrementFailed { index, .. }
            | Self::Durable { through: index, .. } => (None, Some(index)),
            Self::Written { .. }
            | Self::Asked { .. }
            | Self::Answered { .. }
            | Self::Crashed { .. }
            | Self::Torn { .. }
            | Self::Restarted { .. }
            | Self::TailCut { .. }
            | Self::DamageFound { .. }
            | Self::Paused
            | Self::Resumed
            | Self::ClockSet { .. }
            | Self::TimeoutSet { .. }
            | Self::SyncSwitched { .. }
            | Self::CrashArmed(_)
            | Self::WasCut(_)
            | Self::Isolated { .. }
            | Self::Partitioned { .. }
            | Self::Healed(_)
            | Self::Held(_)
            | Self::Released(_)
            | Self::Losing(_)
            | Self::Keeping(_)
            | Self::LatencySet { .. }
            | Self::Set(_)
            | Self::LoadSet { .. }
            | Self::RuleSet { .. }
            | Self::Repeated(_)
            | Self::Resent { .. }
            | Self::LosingAnswer { .. }
            | Self::AnswerLost { .. }
            | Self::ServerStarted => (None, None),
        }
    }

    /// The rule that governs this event, if any.
    pub fn rule(&self, node: Option<NodeId>) -> Option<RuleName> {
        Some(match self {
            Self::Node(event) => return event.rule(node?),
            Self::Durable { .. } => RuleName::OwnDiskCountsLikeAny,
            Self::Restarted { .. } => RuleName::LogSurvivesCrash,
            Self::RuleSet { rule, .. } => *rule,
            Self::Repeated(_) => RuleName::RetryAppliesOnce,
            Self::Answered { outcome, .. } if outcome.done_by().is_some() => {
                RuleName::RetryAppliesOnce
            }
            Self::Answered { outcome: Outcome::Ok | Outcome::Sum { .. }, .. } => {
                RuleName::AnswerWhenCommitted
            }
            Self::Answered { outcome: Outcome::Value(_) | Outcome::Absent, .. } => {
                RuleName::ReadsAreCurrent
            }
            Self::Answered { outcome: Outcome::Seen { proof: Some(proof), .. }, .. } => {
                match proof.basis {
                    ReadBasis::Round => RuleName::ReadsAreCurrent,
                    ReadBasis::Lease { .. } => RuleName::LeaseFromSending,
                    ReadBasis::Leader { .. } => RuleName::FollowerAppliesFirst,
                }
            }
            Self::Answered { outcome: Outcome::Refused(Refusal::NotLeader(_)), .. } => {
                RuleName::OnlyLeaderAppends
            }
            _ => return None,
        })
    }

    /// Whether a process crashed, with or without a torn write.
    pub fn is_crash(&self) -> bool {
        matches!(self, Self::Crashed { .. } | Self::Torn { .. })
    }

    /// Describes what happened and why. If the event has no reason of its own, `cause` is given as the reason.
    #[expect(clippy::too_many_lines, reason = "one arm per event")]
    pub fn sentence_as(&self, node: Option<NodeId>, cause: Cause, wording: Wording) -> Sentence {
        // For example, "you asked for it; it loses its memory".
        let by_cause = || self.reason_form().with_cause(clauses::since(cause, wording.actor));
        match *self {
            Self::Node(event) => event.sentence_as(node.unwrap_or(NodeId(0)), wording),
            Self::Sent { number, to, brief: ref summary, .. } => sentence(
                format!("sends {to} the {} {number} ({})", summary.kind().name(), summary.says()),
                by_cause(),
            ),
            Self::Copied { original, number } => sentence(
                format!("a second copy of {original} is in flight, as {number}"),
                match cause {
                    Cause::Hand => by_cause(),
                    _ => "this network duplicates messages by chance".to_owned(),
                },
            ),
            Self::Delivered { number, from, kind } => sentence(
                format!("gets the {} {number} from {from}", kind.name()),
                format!("{from} sent it, and it was not lost"),
            ),
            Self::Lost { number, from, to, kind, why } => sentence(
                format!("the {} {number} from {from} to {to} is lost", kind.name()),
                why.clause_by(from, NodeSet::from_iter([to]), wording.actor),
            ),
            Self::Delayed { number, due } => {
                sentence(format!("{number} is delayed until tick {due}"), by_cause())
            }
            Self::Written { due, .. } => sentence(
                wording.of("is writing to its disk", "are writing to their disks"),
                format!("a change counts only once it is synced, at tick {due} or later"),
            ),
            Self::Durable { through, .. } => {
                sentence(clauses::on_disk(through), "its write was synced, so it survives a crash")
            }
            Self::Asked { request: id, what: ref request } => {
                // Without a node, the request was for the leader, and there was none.
                let asks = if node.is_some() { "is asked" } else { "a client asks" };
                sentence(
                    format!("{asks} to {}", clauses::asked_to(request)),
                    "a client sent this request",
                )
                .and(&format!("({id})"))
            }
            Self::Answered { request, ref outcome } => {
                clauses::answered(&request.to_string(), outcome)
            }
            Self::Crashed { how } | Self::Torn { how } => clauses::crashed(how, by_cause),
            Self::Restarted { hard_state, .. } => sentence("restarts from its disk", by_cause())
                .and(&format!("in term {}", hard_state.term)),
            Self::TailCut { at, bytes } => sentence(
                format!(
                    "cuts {} off its log file, from byte {at} on",
                    count(bytes, "byte", "bytes")
                ),
                "the last write was torn; it was never synced, so nothing depends on it",
            ),
            Self::DamageFound { at, ref why } => sentence(
                "does not restart",
                format!("its disk is damaged at byte {at}: {}", crate::raft::text::visible(why)),
            ),
            Self::Rotted { index, .. } => sentence(
                format!(
                    "now has a damaged record of {} on its disk",
                    wording.entries(index, index)
                ),
                by_cause(),
            ),
            Self::Paused => sentence("is paused", by_cause()),
            Self::Resumed => sentence("is resumed", by_cause()),
            Self::ClockSet { thousandths } => sentence(clauses::clock(thousandths), by_cause()),
            Self::TimeoutSet { ticks: Some(ticks) } => sentence(
                format!("has its election timeout set to {}", wording.ticks(ticks)),
                by_cause(),
            ),
            Self::TimeoutSet { ticks: None } => {
                sentence("draws its election timeouts at random again", by_cause())
            }
            Self::SyncSwitched { on: true } => sentence("syncs its disk again", by_cause()),
            Self::SyncSwitched { on: false } => sentence("stops syncing its disk", by_cause()),
            Self::CrashArmed(crash) => sentence(clauses::armed(crash), by_cause()),
            Self::WasCut(cut) => sentence(clauses::cut(cut), by_cause()),
            Self::Isolated { nodes: isolated } => sentence(
                format!(
                    "{} {} cut off from all others",
                    nodes(isolated),
                    clauses::is_or_are(isolated)
                ),
                by_cause(),
            ),
            Self::Partitioned { ref groups } => {
                let names: Vec<_> = groups.iter().map(|group| nodes(*group)).collect();
                let list = names.join(" | ");
                Sentence {
                    what: format!("the network is split into {list}"),
                    brief: format!("split into {list}"),
                    because: by_cause(),
                }
            }
            Self::Healed(heal) => sentence(clauses::healed(heal), by_cause()),
            Self::Held(filter) => {
                sentence(format!("{} is held", clauses::messages(filter)), by_cause())
            }
            Self::Released(filter) => sentence(clauses::released(filter), by_cause()),
            Self::Losing(filter) => {
                sentence(format!("{} is lost from now on", clauses::messages(filter)), by_cause())
            }
            Self::Keeping(filter) => sentence(clauses::no_longer_dropped(filter), by_cause()),
            Self::LatencySet { ref links, ticks } => {
                sentence(clauses::latency(links, ticks), by_cause())
            }
            Self::Set(setting) => sentence(clauses::setting(setting), by_cause()),
            Self::LoadSet { every: Some(1) } => sentence("a client writes every tick", by_cause()),
            Self::LoadSet { every: Some(every) } => {
                sentence(format!("a client writes every {}", clauses::ticks(every)), by_cause())
            }
            Self::LoadSet { every: None } => {
                sentence("the client of `load` stops writing", by_cause())
            }
            Self::Repeated(retry) => clauses::repeated(retry, wording),
            Self::IncrementFailed { index, why } => sentence(
                format!("add{} nothing for {}", wording.s, wording.entries(index, index)),
                why.to_string(),
            ),
            Self::Resent { of, .. } => sentence(clauses::resent(&of.to_string()), by_cause()),
            Self::LosingAnswer { request } => {
                sentence(clauses::losing_answer(&request.to_string()), by_cause())
            }
            Self::AnswerLost { request } => sentence(
                clauses::answer_lost(&request.to_string()),
                "it was dropped, so the client does not know what became of its request",
            ),
            Self::ServerStarted => {
                sentence("starts as a new server", by_cause()).and("with an empty disk")
            }
            Self::RuleSet { rule, in_force } => sentence(
                if in_force {
                    format!("the rule {rule} is on again")
                } else {
                    format!("THE RULE {rule} IS OFF from now on")
                },
                by_cause(),
            ),
        }
    }
}
