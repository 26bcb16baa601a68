//! Current values of node and message fields, and their comparison with expected values.
//!
//! Values borrow from a view without copying, and are formatted only for display.

use super::condition::{Comparison, MessageField, Value, role_word};
use super::field::Field;
use super::log_literal::LogLiteral;
use super::print::{bindings_text, value_text_quoted_if};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::RaftLog;
use crate::raft::node::Role;
use crate::raft::state::Store;
use crate::raft::transport::Envelope;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::MessageSummary;
use std::fmt;

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum FieldValue<'a> {
    Number(u64),
    /// A role; `None`: the node is down.
    Role(Option<Role>),
    Node(Option<NodeId>),
    Log(&'a RaftLog),
    Bindings(&'a Store),
    /// The value of a key, if it has one.
    Text(Option<&'a [u8]>),
    Nodes(NodeSet),
    YesNo(bool),
}

impl FieldValue<'_> {
    /// A field of a message; `None` if that kind of message has no such field.
    pub fn of_message(envelope: &Envelope, field: MessageField) -> Option<Self> {
        let json_names = field.facts;
        // The term is on the envelope, not in the summary.
        if json_names == ["term"] {
            return Some(Self::Number(envelope.term.0));
        }
        let message_fields = MessageSummary::of(envelope).fields();
        let (_, value) = message_fields.into_iter().find(|(name, _)| json_names.contains(name))?;
        match value.as_bool() {
            Some(flag) => Some(Self::YesNo(flag)),
            None => value.as_u64().map(Self::Number),
        }
    }

    /// Whether the comparison holds for this value.
    pub fn meets(&self, comparison: &Comparison) -> bool {
        match (self, comparison) {
            (Self::Number(actual), Comparison::Number(bound)) => {
                bound.operator.holds(*actual, bound.number)
            }
            (_, Comparison::Value { is: is_equal, value }) => self.equals(value) == *is_equal,
            (_, Comparison::Number(_)) => false,
        }
    }

    fn equals(&self, value: &Value) -> bool {
        match (self, value) {
            (Self::Role(actual), Value::Role(expected)) => actual == expected,
            (Self::Node(actual), Value::Node(expected)) => actual == expected,
            (Self::Log(actual), Value::Log(expected)) => expected.is_of(actual),
            (Self::Bindings(actual), Value::Bindings(expected)) => {
                let pairs = actual.iter().map(|(key, entry)| (key, &*entry.value));
                pairs.eq(expected.iter().map(|(key, value)| (&**key, &**value)))
            }
            (Self::Text(actual), Value::Text(expected)) => *actual == expected.as_deref(),
            (Self::Nodes(actual), Value::Nodes(expected)) => actual == expected,
            (Self::YesNo(actual), Value::YesNo(expected)) => actual == expected,
            _ => false,
        }
    }
}

impl fmt::Display for FieldValue<'_> {
    /// In play syntax.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => number.fmt(f),
            Self::Role(role) => f.write_str(role_word(*role)),
            Self::Node(Some(node)) => node.fmt(f),
            Self::Node(None) | Self::Text(None) => f.write_str("none"),
            Self::Log(log) => LogLiteral::of(log).fmt(f),
            Self::Bindings(store) => {
                let pairs = store.iter().map(|(key, entry)| (key, &*entry.value));
                f.write_str(&bindings_text(pairs))
            }
            Self::Text(Some(text)) => {
                f.write_str(&value_text_quoted_if(text, |text| text == "none"))
            }
            Self::Nodes(nodes) => nodes.fmt(f),
            Self::YesNo(yes) => f.write_str(if *yes { "yes" } else { "no" }),
        }
    }
}

/// The state of a server's process: `up`, `paused` or `down`.
pub fn process_word(node: NodeView<'_>) -> &'static str {
    if !node.is_up() {
        "down"
    } else if node.is_paused() {
        "paused"
    } else {
        "up"
    }
}

/// The final state of a node, one line for scripts and diffs:
/// `s1 up leader term=8 vote=s1 leader=s1 commit=11 applied=11 first=1 log=[..] kv={..}`.
pub fn state_line(node: NodeView<'_>) -> String {
    let process = process_word(node);
    let fields = [
        Field::Term,
        Field::Vote,
        Field::Leader,
        Field::Commit,
        Field::Applied,
        Field::First,
        Field::Log,
        Field::Kv,
    ];
    let mut parts = vec![format!("{} {process} {}", node.id(), Field::Role.read(node))];
    parts.extend(fields.iter().map(|field| format!("{field}={}", field.read(node))));
    parts.join(" ")
}
