//! Stamps facts, and folds them into one number that proves a replay.
//!
//! Saved sessions hold that number, so the way it is computed is part of their format. It covers all of an event but
//! the rule that is off, which follows from the rest of the run.

use super::event::{Cause, EventId, Fact, FactKind, Loss, MessageSummary, Stamped};
use crate::hash::{Mixer, WordHasher};
use crate::ids::{Index, NodeId, Tick};
use crate::log::HardState;
use crate::node::{Decision, RuleName, SaveNumber};
use crate::room::with_room;
use crate::transport::{AppendEntriesReply, Envelope, Message, MessageNumber};
use std::hash::{Hash, Hasher};
use std::mem::discriminant;

/// The hash of all events so far: equal for equal runs, on every machine of 64 bits.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TraceHash(pub u64);

/// How far the trace has come: part of a cluster's state.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Trace {
    pub(super) hash: TraceHash,
    pub(super) last: EventId,
    /// Whether the hash stays as it is: see [`super::Cluster::without_trace_hash`].
    pub(super) is_unhashed: bool,
}

/// Takes facts during one step, in the order they are decided.
pub(super) struct Recorder<'a> {
    out: &'a mut Vec<Stamped>,
    trace: &'a mut Trace,
    stamp: Stamp,
}

/// What the events of one input to a node have in common, and what that comes to in the hash.
#[derive(Clone, Copy)]
struct Stamp {
    node: Option<NodeId>,
    cause: Cause,
    tick: Tick,
    life: u64,
    words: Weighed,
}

impl Stamp {
    #[inline(always)]
    fn new(tick: Tick, node: Option<NodeId>, life: u64, cause: Cause) -> Self {
        // The first word is the event's number, which is added later.
        let words = Weighed::NOTHING.and((EventId(0), tick, node, life, cause));
        Self { node, cause, tick, life, words }
    }
}

/// Records a frequent fact, whose fields are given in the order of their declaration. It is hashed like any other, but
/// without finding out again which kind it is.
macro_rules! record {
    ($recorder:expr, $kind:ident { $($field:ident),* }) => {
        $recorder.record(None, (FactKind::$kind as u64, $($field),*), || Fact::$kind { $($field),* })
    };
}

impl<'a> Recorder<'a> {
    /// `about`: the node at work and which life of it that is, if there is one.
    #[inline(always)]
    pub(super) fn new(
        out: &'a mut Vec<Stamped>,
        trace: &'a mut Trace,
        now: Tick,
        about: Option<(NodeId, u64)>,
        cause: Cause,
    ) -> Self {
        let (node, life) = about.unzip();
        Self { out, trace, stamp: Stamp::new(now, node, life.unwrap_or(0), cause) }
    }

    pub(super) fn now(&self) -> Tick {
        self.stamp.tick
    }

    /// What follows is about this node, in one of its lives.
    pub(super) fn about(&mut self, node: NodeId, life: u64) {
        self.stamp = Stamp::new(self.now(), Some(node), life, self.stamp.cause);
    }

    /// What follows is due to this.
    pub(super) fn because(&mut self, cause: Cause) {
        if self.stamp.cause != cause {
            self.stamp = Stamp::new(self.now(), self.stamp.node, self.stamp.life, cause);
        }
    }

    /// Takes a fact about the node at work.
    pub(super) fn note(&mut self, fact: Fact) {
        self.note_without(None, fact);
    }

    /// The same, where a rule that is off would have forbidden it.
    #[inline(never)]
    pub(super) fn note_without(&mut self, off: Option<RuleName>, fact: Fact) {
        let id = self.next_id();
        self.fold(id, Apart(&fact));
        self.keep(id, off, || fact);
    }

    /// Takes a fact about the whole cluster, whichever node is at work.
    pub(super) fn note_all(&mut self, fact: Fact) {
        self.about_all().note(fact);
    }

    #[inline(always)]
    fn about_all(&mut self) -> Recorder<'_> {
        Recorder::new(self.out, self.trace, self.stamp.tick, None, self.stamp.cause)
    }

    /// Takes what the node at work has decided.
    #[inline(never)]
    pub(super) fn decided(&mut self, decision: &Decision) {
        if self.out.len() == self.out.capacity() {
            return self.decided_rarely(decision);
        }
        let Decision { event, off } = decision;
        self.record(*off, (FactKind::Node as u64, event), || Fact::Node(*event));
    }

    /// The same where the list has to grow, which would cost every call some saved registers.
    #[inline(never)]
    fn decided_rarely(&mut self, decision: &Decision) {
        self.note_without(decision.off, Fact::Node(decision.event));
    }

    /// A message leaves the node at work. Appends and their answers are spelled out, as in `record!`.
    #[inline(always)]
    pub(super) fn sent(&mut self, number: MessageNumber, envelope: &Envelope) {
        let (to, term) = (envelope.to, envelope.term);
        let sent = |brief| Fact::Sent { number, to, term, brief };
        let head = |brief| (FactKind::Sent as u64, number, to, term, discriminant(&brief));
        match &envelope.message {
            Message::AppendEntries(append) => {
                let (prev, count, commit) =
                    (append.prev, append.entries.len() as u64, append.leader_commit);
                let brief = || MessageSummary::Append { prev, count, commit };
                self.record(None, (head(brief()), prev, count, commit), || sent(brief()));
            }
            &Message::AppendEntriesReply(AppendEntriesReply { prev_index: prev, outcome }) => {
                let brief = || MessageSummary::AppendReply { prev, outcome };
                self.record(None, (head(brief()), prev, outcome), || sent(brief()));
            }
            _ => self.note(sent(MessageSummary::of(envelope))),
        }
    }

    /// A message arrives at it.
    #[inline(always)]
    pub(super) fn delivered(&mut self, number: MessageNumber, envelope: &Envelope) {
        let (from, kind) = (envelope.from, envelope.message.kind());
        record!(self, Delivered { number, from, kind });
    }

    /// A message is lost, whichever node is at work.
    #[inline(never)]
    pub(super) fn lost(&mut self, number: MessageNumber, envelope: &Envelope, why: Loss) {
        let (from, to, kind) = (envelope.from, envelope.to, envelope.message.kind());
        record!(self.about_all(), Lost { number, from, to, kind, why });
    }

    /// One of its saves has become durable.
    #[inline(always)]
    pub(super) fn durable(&mut self, save: SaveNumber, hard_state: HardState, through: Index) {
        record!(self, Durable { save, hard_state, through });
    }

    /// Takes a fact that is hashed like `words`.
    #[inline(always)]
    fn record(&mut self, off: Option<RuleName>, words: impl Hash, fact: impl FnOnce() -> Fact) {
        let id = self.next_id();
        self.keep(id, off, fact);
        self.fold(id, words);
    }

    fn next_id(&self) -> EventId {
        EventId(self.trace.last.0 + 1)
    }

    #[inline(always)]
    fn fold(&mut self, id: EventId, fact: impl Hash) {
        self.trace.last = id;
        if self.trace.is_unhashed {
            return;
        }
        let (words, hash) = (self.stamp.words.and(fact), self.trace.hash.0);
        let sum = words.sum.wrapping_add(id.0.wrapping_mul(Weighed::NOTHING.next_weight));
        // The upper half of a product depends on every bit of the word, the lower half does not.
        let hash = (hash.rotate_left(5) ^ sum ^ sum.rotate_left(32)).wrapping_mul(FOLD);
        self.trace.hash = TraceHash(hash);
    }

    #[inline(always)]
    fn keep(&mut self, id: EventId, off: Option<RuleName>, fact: impl FnOnce() -> Fact) {
        let out = with_room(self.out);
        let Stamp { node, cause, tick, life, words: _ } = self.stamp;
        out.push(Stamped { id, tick, node, life, cause, off, fact: fact() });
    }
}

/// Is hashed like what it holds, but by a copy of that code. The original is left with one caller, a frequent one, and
/// is compiled into it.
struct Apart<'a>(&'a Fact);

impl Hash for Apart<'_> {
    fn hash<H: Hasher>(&self, mut to: &mut H) {
        self.0.hash(&mut to);
    }
}

const FOLD: u64 = 0x517c_c1b7_2722_0a95;
const ODD: u64 = 0x9E37_79B9_7F4A_7C15;
/// From the weight of one word to that of the next.
const STEP: u64 = ODD ^ 6;

/// Words added up, each times the weight of its place.
#[derive(Clone, Copy)]
struct Weighed {
    sum: u64,
    next_weight: u64,
}

impl Weighed {
    const NOTHING: Self = Self { sum: FOLD, next_weight: ODD.wrapping_add(STEP) };

    /// The same with the words of a value after them. The weights rise evenly, so two running sums are enough, as in
    /// Fletcher's checksum, and nothing is multiplied before the end.
    #[inline(always)]
    fn and(self, value: impl Hash) -> Self {
        let mut words = WordHasher(RunningSums::default());
        value.hash(&mut words);
        let RunningSums { count, sum, sums } = words.0;
        let next_weight = self.next_weight.wrapping_add(count.wrapping_mul(STEP));
        let more = sum.wrapping_mul(next_weight).wrapping_sub(sums.wrapping_mul(STEP));
        Self { sum: self.sum.wrapping_add(more), next_weight }
    }
}

#[derive(Default)]
struct RunningSums {
    count: u64,
    sum: u64,
    /// Of all values that `sum` has had: the first word is in it `count` times, the last one once.
    sums: u64,
}

impl Mixer for RunningSums {
    #[inline(always)]
    fn word(&mut self, word: u64) {
        self.count = self.count.wrapping_add(1);
        self.sum = self.sum.wrapping_add(word);
        self.sums = self.sums.wrapping_add(self.sum);
    }

    fn number(&self) -> u64 {
        self.sums
    }
}
