//! What can be asked of a cluster, as typed data, with the tables of its words.
//!
//! `super::parse` reads conditions and [`super::evaluate`] answers them.

use super::field::{Field, Takes};
use super::log_literal::LogLiteral;
use super::names::Name;
pub use super::parse::condition::{CONDITIONS, ConditionRow};
use super::token::Symbol;
use crate::check::Invariant;
use crate::cluster::action::{Link, Nodes, Traffic};
use crate::ids::{NodeId, NodeSet};
use crate::node::Role;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Something that holds or not.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Condition {
    /// The live leader of the highest term is this node; `None`: there is one.
    Leader(Option<NodeId>),
    NoLeader,
    /// This many live nodes lead, in whatever terms.
    Leaders(Bound),
    /// All of these hold, two or more.
    Each(Vec<Condition>),
    /// All the tests hold at each of the nodes, and there is one.
    At(Nodes, Vec<FieldTest>),
    /// Logs or stores are equal on the nodes.
    Same(Same, Nodes),
    Request {
        name: Name,
        /// Whether it got this, or did not.
        is: bool,
        outcome: ExpectedOutcome,
    },
    /// How many messages are in flight.
    Inflight(Traffic, Bound),
    /// Nothing in flight could be delivered.
    Quiet,
    Sent(Traffic, Bound),
    /// How many appends on the link were refused.
    Rejected(Link, Bound),
    /// What the first matching message says.
    Message(Traffic, MessageField, Comparison),
    /// Something happened since the last such question.
    Event {
        /// A word of the table `EVENTS`.
        kind: &'static str,
        /// At this node; `None`: anywhere.
        node: Option<NodeId>,
        /// With this reason or outcome; `None`: whichever.
        detail: Option<Arc<str>>,
    },
    /// No invariant has been violated so far.
    Safe,
    /// An invariant was broken so far, or was not.
    Violation {
        invariant: Invariant,
        is: bool,
    },
}

impl Condition {
    /// Whether it asks what has happened: asking in an `expect` begins such questions anew.
    pub fn asks_for_event(&self) -> bool {
        let mut parts = self.parts().iter();
        parts.any(|part| matches!(part, Self::Event { .. }))
    }

    /// The conditions that hold together, or itself alone.
    pub fn parts(&self) -> &[Self] {
        match self {
            Self::Each(conditions) => conditions,
            alone => std::slice::from_ref(alone),
        }
    }

    /// The same with every `violation` turned into `no violation`.
    pub fn mend(&mut self) {
        match self {
            Self::Violation { is, .. } => *is = false,
            Self::Each(conditions) => conditions.iter_mut().for_each(Self::mend),
            _ => {}
        }
    }
}

/// The word between conditions that are to hold together.
pub const AND: &str = "and";

/// What is compared between nodes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Same {
    /// Their logs, and where these begin.
    Log,
    /// Their keys and values.
    Kv,
}

/// What a request may have got.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ExpectedOutcome {
    Ok,
    /// A get found this.
    Value(Arc<[u8]>),
    /// A get found no such key.
    None,
    Pending,
    Refused,
    Unknown,
}

/// The words for what a request may have got.
pub const OUTCOMES: &[(&str, ExpectedOutcome)] = &[
    ("ok", ExpectedOutcome::Ok),
    ("none", ExpectedOutcome::None),
    ("pending", ExpectedOutcome::Pending),
    ("refused", ExpectedOutcome::Refused),
    ("unknown", ExpectedOutcome::Unknown),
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
    /// Whether the first number stands so to the second.
    pub fn holds(self, found: u64, wanted: u64) -> bool {
        match self {
            Self::Equal => found == wanted,
            Self::NotEqual => found != wanted,
            Self::Less => found < wanted,
            Self::AtMost => found <= wanted,
            Self::More => found > wanted,
            Self::AtLeast => found >= wanted,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bound {
    pub operator: Operator,
    /// With what, at most 2^63.
    pub number: u64,
}

/// What one field of a node must be like.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldTest {
    pub field: Field,
    pub with: Comparison,
}

/// A value compared with. All but numbers are equal or not.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Comparison {
    Number(Bound),
    /// Anything else.
    Value {
        /// Whether it must be this, or must not.
        is: bool,
        value: Value,
    },
}

/// Keys and values, in the order of keys.
pub type Bindings = BTreeMap<Arc<[u8]>, Arc<[u8]>>;

/// What a field that is no number can be.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Value {
    /// A role; `None` is `down`.
    Role(Option<Role>),
    Node(Option<NodeId>),
    Log(LogLiteral),
    /// A whole store.
    Bindings(Arc<Bindings>),
    /// What a key is bound to, or none.
    Text(Option<Arc<[u8]>>),
    Nodes(NodeSet),
    YesNo(bool),
}

/// The words for roles; `None` is `down`.
pub const ROLES: &[(&str, Option<Role>)] = &[
    ("follower", Some(Role::Follower)),
    ("candidate", Some(Role::Candidate)),
    ("leader", Some(Role::Leader)),
    ("down", None),
    ("precandidate", Some(Role::PreCandidate)),
    ("learner", Some(Role::Learner)),
];

pub fn role_word(role: Option<Role>) -> &'static str {
    ROLES.iter().find(|(_, known)| *known == role).map_or("", |(word, _)| word)
}

/// The same in a sentence.
pub fn role_in_words(role: Option<Role>) -> String {
    if role == Some(Role::PreCandidate) { "pre-candidate" } else { role_word(role) }.to_owned()
}

/// A field of a message: a row of [`MESSAGE_FIELDS`].
pub type MessageField = &'static MessageFieldRow;

#[derive(PartialEq, Eq, Debug)]
pub struct MessageFieldRow {
    pub word: &'static str,
    /// What `--json` calls it, which depends on the kind of the message.
    pub facts: &'static [&'static str],
    pub takes: Takes,
    pub sentence: &'static str,
}

/// Every field of a message. What a message says is listed once, in [`crate::cluster::event::MessageSummary`].
#[rustfmt::skip]
pub static MESSAGE_FIELDS: &[MessageFieldRow] = &[
    number("term", &["term"], "The sender's term."),
    number("prev", &["prev_index", "last_index"], "The index before the entries, or of the candidate's last entry."),
    number("prev-term", &["prev_term", "last_term"], "The term of the entry at that index."),
    number("entries", &["entries"], "How many entries it carries."),
    number("commit", &["commit_index"], "The leader's commit index."),
    MessageFieldRow { takes: Takes::YesNo, ..number("granted", &["granted"], "Whether the vote is given: yes or no.") },
    MessageFieldRow { takes: Takes::YesNo, ..number("accepted", &["accepted"], "Whether the append is accepted: yes or no.") },
    number("match", &["match_index"], "The index up to which the logs agree."),
    number("round", &["round"], "The round of a heartbeat that proves reads, or of its answer."),
    number("index", &["snapshot_index"], "The last index that a snapshot covers."),
];

const fn number(
    word: &'static str,
    facts: &'static [&'static str],
    sentence: &'static str,
) -> MessageFieldRow {
    MessageFieldRow { word, facts, takes: Takes::Number, sentence }
}
