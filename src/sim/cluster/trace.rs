//! Event recorder and trace hash, which verifies that a replay matches the original run.
//!
//! Saved sessions store the hash, so its algorithm is part of their format. It covers every field of an event except the
//! disabled rule, which follows from the rest of the run. A "word" in this file is one `u64` of input to the hash.
//!
//! The hash also covers each variant's position in its enum. So add a variant only at the end, in `Fact`, `Event` and every
//! enum that they hold. A new field must add nothing to the hash of a run that does not use it.

use super::event::{Cause, ClusterEvent, EventId, Fact, FactKind, Loss, MessageSummary};
use crate::raft::capacity::with_spare;
use crate::raft::hash::{Mixer, WordHasher};
use crate::raft::ids::{Index, NodeId, Tick};
use crate::raft::log::HardState;
use crate::raft::node::{Decision, RuleName, SaveNumber};
use crate::raft::transport::{AppendEntriesReply, Envelope, Message, MessageNumber};
use std::hash::{Hash, Hasher};
use std::mem::discriminant;

/// The hash of all events so far: equal for equal runs, on every 64-bit machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TraceHash(pub u64);

/// The running hash and last event id; part of a cluster's state.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Trace {
    pub(super) hash: TraceHash,
    pub(super) last_event: EventId,
    /// Whether hashing is off: see [`super::Cluster::without_trace_hash`].
    pub(super) is_unhashed: bool,
}

/// Records the events of one step, in order.
pub(super) struct EventRecorder<'a> {
    events: &'a mut Vec<ClusterEvent>,
    trace: &'a mut Trace,
    stamp: Stamp,
}

/// The fields shared by all events of one input to a node, and their contribution to the hash.
#[derive(Clone, Copy)]
struct Stamp {
    node: Option<NodeId>,
    cause: Cause,
    tick: Tick,
    life: u64,
    /// The weighted sum of the other fields.
    words: WeightedSum,
}

impl Stamp {
    #[inline(always)]
    fn new(tick: Tick, node: Option<NodeId>, life: u64, cause: Cause) -> Self {
        // The event id is the first word. Use 0 for now; `hash_event` adds the real id.
        let words = WeightedSum::EMPTY.append((EventId(0), tick, node, life, cause));
        Self { node, cause, tick, life, words }
    }
}

/// Records a frequent kind of fact, whose fields must be listed in declaration order. The hash is the same as from
/// `EventRecorder::record`, but is computed without a match on the variant.
macro_rules! record_fast {
    ($recorder:expr, $kind:ident { $($field:ident),* }) => {
        $recorder.record_hashed_as(None, (FactKind::$kind as u64, $($field),*), || Fact::$kind { $($field),* })
    };
}

impl<'a> EventRecorder<'a> {
    /// Creates a recorder. `subject` is the node that the events happen on, if any, with its incarnation number.
    #[inline(always)]
    pub(super) fn new(
        events: &'a mut Vec<ClusterEvent>,
        trace: &'a mut Trace,
        now: Tick,
        subject: Option<(NodeId, u64)>,
        cause: Cause,
    ) -> Self {
        let (node, life) = subject.unzip();
        Self { events, trace, stamp: Stamp::new(now, node, life.unwrap_or(0), cause) }
    }

    pub(super) fn now(&self) -> Tick {
        self.stamp.tick
    }

    /// Attributes the following events to this node. `life` is its incarnation number.
    pub(super) fn set_node(&mut self, node: NodeId, life: u64) {
        self.stamp = Stamp::new(self.now(), Some(node), life, self.stamp.cause);
    }

    /// Attributes the following events to this cause.
    pub(super) fn set_cause(&mut self, cause: Cause) {
        if self.stamp.cause != cause {
            self.stamp = Stamp::new(self.now(), self.stamp.node, self.stamp.life, cause);
        }
    }

    /// Records a fact about the current node.
    pub(super) fn record(&mut self, fact: Fact) {
        self.record_despite(None, fact);
    }

    /// Records a fact about the current node. `disabled_rule` is the rule that would have prevented it, had it been on.
    pub(super) fn record_despite(&mut self, disabled_rule: Option<RuleName>, fact: Fact) {
        let id = self.next_id();
        self.hash_event(id, OutOfLine(&fact));
        self.push_event(id, disabled_rule, || fact);
    }

    /// Records a fact about the whole cluster, regardless of the current node.
    pub(super) fn record_global(&mut self, fact: Fact) {
        self.without_node().record(fact);
    }

    /// A recorder for events that concern the whole cluster.
    fn without_node(&mut self) -> EventRecorder<'_> {
        EventRecorder::new(self.events, self.trace, self.stamp.tick, None, self.stamp.cause)
    }

    /// Records a decision of the current node.
    #[inline(never)]
    pub(super) fn record_decision(&mut self, decision: &Decision) {
        if self.events.len() == self.events.capacity() {
            self.record_decision_slow(decision);
            return;
        }
        let Decision { event, off: disabled_rule } = decision;
        self.record_hashed_as(*disabled_rule, (FactKind::Node as u64, event), || {
            Fact::Node(*event)
        });
    }

    /// The slow path for a full buffer. If `record_decision` grew the buffer itself, every call would have to save more
    /// registers, which would cost 1% of an idle tick.
    #[inline(never)]
    fn record_decision_slow(&mut self, decision: &Decision) {
        self.record_despite(decision.off, Fact::Node(decision.event));
    }

    /// Records a message sent by the current node. Appends and their replies have a fast path like `record_fast!`.
    #[inline(always)]
    pub(super) fn record_sent(&mut self, number: MessageNumber, envelope: &Envelope) {
        let Envelope { to, term, .. } = *envelope;
        let make_fact = |summary| Fact::Sent { number, to, term, brief: summary };
        // The words that a `Fact::Sent` hashes before the fields of its summary.
        let prefix = |summary| (FactKind::Sent as u64, number, to, term, discriminant(&summary));
        match &envelope.message {
            Message::AppendEntries(append) => {
                let prev = append.prev;
                let count = append.entries.len() as u64;
                let commit = append.leader_commit;
                let summary = || MessageSummary::Append { prev, count, commit };
                let words = (prefix(summary()), prev, count, commit);
                self.record_hashed_as(None, words, || make_fact(summary()));
            }
            &Message::AppendEntriesReply(AppendEntriesReply { prev_index: prev, outcome }) => {
                let summary = || MessageSummary::AppendReply { prev, outcome };
                let words = (prefix(summary()), prev, outcome);
                self.record_hashed_as(None, words, || make_fact(summary()));
            }
            _ => self.record(make_fact(MessageSummary::of(envelope))),
        }
    }

    /// Records a delivery to the current node.
    #[inline(always)]
    pub(super) fn record_delivered(&mut self, number: MessageNumber, envelope: &Envelope) {
        let from = envelope.from;
        let kind = envelope.message.kind();
        record_fast!(self, Delivered { number, from, kind });
    }

    /// Records a lost message, as a fact about the whole cluster.
    pub(super) fn record_lost(&mut self, number: MessageNumber, envelope: &Envelope, why: Loss) {
        let Envelope { from, to, .. } = *envelope;
        let kind = envelope.message.kind();
        record_fast!(self.without_node(), Lost { number, from, to, kind, why });
    }

    /// Records that a save of the current node is durable.
    #[inline(always)]
    pub(super) fn record_durable(
        &mut self,
        save: SaveNumber,
        hard_state: HardState,
        through: Index,
    ) {
        record_fast!(self, Durable { save, hard_state, through });
    }

    /// Records a fact, but hashes `words` instead of the fact. Both must feed exactly the same input to the hasher.
    #[inline(always)]
    fn record_hashed_as(
        &mut self,
        disabled_rule: Option<RuleName>,
        words: impl Hash,
        make_fact: impl FnOnce() -> Fact,
    ) {
        let id = self.next_id();
        self.push_event(id, disabled_rule, make_fact);
        self.hash_event(id, words);
    }

    pub(super) fn next_id(&self) -> EventId {
        EventId(self.trace.last_event.0 + 1)
    }

    /// Makes `id` the last event, and mixes that event into the trace hash.
    #[inline(always)]
    fn hash_event(&mut self, id: EventId, fact: impl Hash) {
        self.trace.last_event = id;
        if self.trace.is_unhashed {
            return;
        }
        let words = self.stamp.words.append(fact);
        let old_hash = self.trace.hash.0;
        // The stamp was summed with an id of 0, so add the real id now. As the first word, it has the first weight.
        let first_weight = WeightedSum::EMPTY.next_weight;
        let sum = words.sum.wrapping_add(id.0.wrapping_mul(first_weight));
        // Only the upper half of a product depends on every bit of the word, so mix both halves.
        let hash = (old_hash.rotate_left(5) ^ sum ^ sum.rotate_left(32)).wrapping_mul(MULTIPLIER);
        self.trace.hash = TraceHash(hash);
    }

    #[inline(always)]
    fn push_event(
        &mut self,
        id: EventId,
        disabled_rule: Option<RuleName>,
        make_fact: impl FnOnce() -> Fact,
    ) {
        let events = with_spare(self.events);
        let Stamp { node, cause, tick, life, words: _ } = self.stamp;
        events.push(ClusterEvent {
            id,
            tick,
            node,
            life,
            cause,
            off: disabled_rule,
            fact: make_fact(),
        });
    }
}

/// Hashes exactly like the wrapped fact, but through `&mut H`, so that the compiler generates a second copy of the
/// hashing code. The first copy then has only one caller, on the hot path, and is inlined there. This saves 3% of an
/// idle tick.
struct OutOfLine<'a>(&'a Fact);

impl Hash for OutOfLine<'_> {
    fn hash<H: Hasher>(&self, mut hasher: &mut H) {
        self.0.hash(&mut hasher);
    }
}

/// Mixes the trace hash after each event. It is also the initial value of a [`WeightedSum`].
const MULTIPLIER: u64 = 0x517c_c1b7_2722_0a95;
/// The weight of the Nth word, counting from 1, is `BASE_WEIGHT + N * WEIGHT_STEP`.
const BASE_WEIGHT: u64 = 0x9E37_79B9_7F4A_7C15;
/// The difference between the weights of consecutive words.
const WEIGHT_STEP: u64 = BASE_WEIGHT ^ 6;

/// A sum of words, each multiplied by the weight of its position.
#[derive(Clone, Copy)]
struct WeightedSum {
    sum: u64,
    next_weight: u64,
}

impl WeightedSum {
    const EMPTY: Self =
        Self { sum: MULTIPLIER, next_weight: BASE_WEIGHT.wrapping_add(WEIGHT_STEP) };

    /// Appends the words of `value`. The weights grow linearly, so two running sums suffice, as in Fletcher's checksum,
    /// and no multiplication is needed until the end.
    #[inline(always)]
    fn append(self, value: impl Hash) -> Self {
        let mut hasher = WordHasher(RunningSums::default());
        value.hash(&mut hasher);
        let RunningSums { count, sum, sum_of_sums } = hasher.0;
        let next_weight = self.next_weight.wrapping_add(count.wrapping_mul(WEIGHT_STEP));
        // The Kth word from the end has the weight `next_weight - K * WEIGHT_STEP`, and `sum_of_sums` counts it K
        // times.
        let addend =
            sum.wrapping_mul(next_weight).wrapping_sub(sum_of_sums.wrapping_mul(WEIGHT_STEP));
        Self { sum: self.sum.wrapping_add(addend), next_weight }
    }
}

#[derive(Default)]
struct RunningSums {
    count: u64,
    sum: u64,
    /// The sum of all values that `sum` has had: it counts the first word `count` times and the last one once.
    sum_of_sums: u64,
}

impl Mixer for RunningSums {
    #[inline(always)]
    fn word(&mut self, word: u64) {
        self.count = self.count.wrapping_add(1);
        self.sum = self.sum.wrapping_add(word);
        self.sum_of_sums = self.sum_of_sums.wrapping_add(self.sum);
    }

    fn number(&self) -> u64 {
        self.sum_of_sums
    }
}
