//! Conditions on a cluster, as typed data, with their keyword tables.
//!
//! `super::parse` parses conditions and [`super::evaluate`] evaluates them.
//!
//! A message's new field needs its row here, and an example in `tests/sim/language/conditions.txt`. If the field changes only
//! through actions that `find` does not try by default, add it to `sim/search/wanted.rs` too.

use super::field::{self, FieldType};
use super::log_literal::LogLiteral;
use super::names::Name;
pub use super::parse::condition::{CONDITIONS, ConditionRow};
use super::token::Symbol;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Role;
use crate::sim::check::Invariant;
use crate::sim::cluster::action::{Link, MessageFilter, NodeSelector};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A predicate on a run.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Condition {
    /// The live leader with the highest term is this node; with `None`, any node.
    Leader(Option<NodeId>),
    NoLeader,
    /// The number of live leaders, whatever their terms.
    Leaders(Bound),
    /// A conjunction of two or more conditions.
    Each(Vec<Condition>),
    /// At least one node is selected, and all tests hold on each.
    At(NodeSelector, Vec<FieldTest>),
    /// Logs or stores are equal on the nodes.
    Same(Same, NodeSelector),
    /// The named request has this outcome, or does not.
    Request {
        name: Name,
        /// `=` if true, `!=` if false.
        is: bool,
        outcome: ExpectedOutcome,
    },
    /// The number of messages in flight.
    Inflight(MessageFilter, Bound),
    /// Nothing in flight could be delivered.
    Quiet,
    /// The number of messages sent since the counters were reset.
    Sent(MessageFilter, Bound),
    /// The number of rejected appends on the link.
    Rejected(Link, Bound),
    /// A field of the first matching message in flight.
    Message(MessageFilter, MessageField, Comparison),
    /// An event has occurred since the last `expect event`.
    Event {
        /// A keyword from `EVENTS`.
        kind: &'static str,
        /// `None` matches any node.
        node: Option<NodeId>,
        /// The reason or outcome; `None` matches any.
        detail: Option<Arc<str>>,
    },
    /// No invariant has been violated so far.
    Safe,
    /// An invariant has been violated, or has not.
    Violation {
        invariant: Invariant,
        /// `violation` if true, `no violation` if false.
        is: bool,
    },
}

impl Condition {
    /// Whether any part is an `event` condition. An `expect` with such a part clears the events seen so far.
    pub fn asks_for_event(&self) -> bool {
        self.parts().iter().any(|part| matches!(part, Self::Event { .. }))
    }

    /// The conditions that `and` joins, or just this condition.
    pub fn parts(&self) -> &[Self] {
        match self {
            Self::Each(conditions) => conditions,
            _ => std::slice::from_ref(self),
        }
    }

    /// Adapts the condition to a run with all rules on ("mended"): every `violation` becomes `no violation`.
    pub fn mend(&mut self) {
        match self {
            Self::Violation { is, .. } => *is = false,
            Self::Each(conditions) => conditions.iter_mut().for_each(Self::mend),
            _ => {}
        }
    }
}

/// The keyword of a conjunction.
pub const AND: &str = "and";

/// The state that `same` compares between nodes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Same {
    /// Their logs, ignoring what snapshots cover.
    Log,
    /// Their keys and values.
    Kv,
}

/// The outcome of a request, as a condition states it.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ExpectedOutcome {
    Ok,
    /// A read found this value, or an increment left it.
    Value(Arc<[u8]>),
    /// A read found no such key.
    None,
    Pending,
    Refused,
    Unknown,
    /// An increment changed nothing.
    Error,
    /// The client never gets the answer. A waiting request can be both lost and pending.
    Lost,
}

/// The keywords for outcomes.
pub const OUTCOMES: &[(&str, ExpectedOutcome)] = &[
    ("ok", ExpectedOutcome::Ok),
    ("none", ExpectedOutcome::None),
    ("pending", ExpectedOutcome::Pending),
    ("refused", ExpectedOutcome::Refused),
    ("unknown", ExpectedOutcome::Unknown),
    ("error", ExpectedOutcome::Error),
    ("lost", ExpectedOutcome::Lost),
];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operator {
    Equal,
    NotEqual,
    Less,
    AtMost,
    More,
    AtLeast,
}

pub(super) const OPERATORS: [(Symbol, Operator); 6] = [
    (Symbol::Equal, Operator::Equal),
    (Symbol::NotEqual, Operator::NotEqual),
    (Symbol::Less, Operator::Less),
    (Symbol::AtMost, Operator::AtMost),
    (Symbol::More, Operator::More),
    (Symbol::AtLeast, Operator::AtLeast),
];

impl Operator {
    /// Evaluates `left OP right`.
    pub fn holds(self, left: u64, right: u64) -> bool {
        match self {
            Self::Equal => left == right,
            Self::NotEqual => left != right,
            Self::Less => left < right,
            Self::AtMost => left <= right,
            Self::More => left > right,
            Self::AtLeast => left >= right,
        }
    }
}

/// A comparison with a number, such as `>= 3`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bound {
    pub operator: Operator,
    /// The right-hand side, at most 2^63.
    pub number: u64,
}

/// A test of one field of a node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldTest {
    pub field: field::Field,
    /// What the field's value is compared with.
    pub with: Comparison,
}

impl FieldTest {
    /// The non-numeric value that the field must equal; `None` for a number or a `!=`.
    pub(super) fn required_value(&self) -> Option<&Value> {
        match &self.with {
            Comparison::Value { is: true, value } => Some(value),
            _ => None,
        }
    }
}

/// An operator and its right-hand side. Only numbers support more than `=` and `!=`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Comparison {
    Number(Bound),
    Value {
        /// `=` if true, `!=` if false.
        is: bool,
        value: Value,
    },
}

/// Keys and values, sorted by key.
pub type Bindings = BTreeMap<Arc<[u8]>, Arc<[u8]>>;

/// A non-numeric field value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Value {
    /// A role; `None` is `down`.
    Role(Option<Role>),
    Node(Option<NodeId>),
    Log(LogLiteral),
    /// A whole store.
    Bindings(Arc<Bindings>),
    /// The value of a key, or `none`.
    Text(Option<Arc<[u8]>>),
    Nodes(NodeSet),
    YesNo(bool),
}

/// The keywords for roles; `None` is `down`.
pub const ROLES: &[(&str, Option<Role>)] = &[
    ("follower", Some(Role::Follower)),
    ("candidate", Some(Role::Candidate)),
    ("leader", Some(Role::Leader)),
    ("down", None),
    ("precandidate", Some(Role::PreCandidate)),
    ("learner", Some(Role::Learner)),
];

pub fn role_word(role: Option<Role>) -> &'static str {
    let row = ROLES.iter().find(|(_, listed_role)| *listed_role == role);
    let (word, _) = row.expect("every role has a word");
    word
}

/// The role as it is spelled in prose.
pub fn role_in_words(role: Option<Role>) -> String {
    match role {
        Some(Role::PreCandidate) => "pre-candidate".to_owned(),
        _ => role_word(role).to_owned(),
    }
}

/// A field of a message: a row of [`MESSAGE_FIELDS`].
pub type MessageField = &'static MessageFieldRow;

/// One row of [`MESSAGE_FIELDS`].
#[derive(PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct MessageFieldRow {
    /// The field's keyword in a condition.
    pub word: &'static str,
    /// The field's names in `--json` output. There can be several, because they depend on the kind of message.
    pub facts: &'static [&'static str],
    /// The type of its value.
    pub takes: FieldType,
    /// Its help text.
    pub sentence: &'static str,
}

/// Every message field that conditions can test. All but the term come from [`crate::sim::cluster::event::MessageSummary`].
#[rustfmt::skip]
pub static MESSAGE_FIELDS: &[MessageFieldRow] = &[
    number("term", &["term"], "The sender's term."),
    number("prev", &["prev_index", "last_index"], "The index before the entries, or of the candidate's last entry."),
    number("prev-term", &["prev_term", "last_term"], "The term of the entry at that index."),
    number("entries", &["entries"], "How many entries it carries."),
    number("commit", &["commit_index"], "The leader's commit index."),
    yes_no("granted", &["granted"], "Whether the vote is given: yes or no."),
    yes_no("accepted", &["accepted"], "Whether the append is accepted: yes or no."),
    number("match", &["match_index"], "The index up to which the logs agree."),
    number("round", &["round"], "The round of a heartbeat that proves reads, or of its answer."),
    number("index", &["snapshot_index"], "The last index that a snapshot covers."),
];

const fn number(
    word: &'static str,
    json_names: &'static [&'static str],
    sentence: &'static str,
) -> MessageFieldRow {
    MessageFieldRow { word, facts: json_names, takes: FieldType::Number, sentence }
}

const fn yes_no(
    word: &'static str,
    json_names: &'static [&'static str],
    sentence: &'static str,
) -> MessageFieldRow {
    MessageFieldRow { word, facts: json_names, takes: FieldType::YesNo, sentence }
}
