//! Failure messages for conditions, worded for students and engineers alike.
//!
//! A sentence gives the actual value, then the expected one: `s1's term is 1, not 2`.

use super::condition::{
    Bound, Comparison, Condition, ExpectedOutcome, FieldTest, MessageField, Operator, Same, Value,
    role_in_words,
};
use super::evaluate::outcome_text;
use super::field::Field;
use super::field_value::FieldValue;
use super::log_literal::{EntryKind, LogLiteral};
use super::names::Name;
use super::parse_error::escape_and_truncate;
use super::print::{event_text, expected_text, field_value_text, node_list_text, traffic_text};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::RaftLog;
use crate::raft::node::Role;
use crate::raft::node::event::words::{count, nodes};
use crate::raft::transport::{InFlight, MessageKind};
use crate::sim::check::{Invariant, Violation};
use crate::sim::cluster::action::{Link, MessageFilter, NodeSelector};
use crate::sim::cluster::event::Outcome;
use crate::sim::cluster::{ClusterView, NodeView};
use thiserror::Error;

/// The reason that a condition does not hold. Displays as a sentence without its full stop: `s2's term is 3, not 5`.
#[derive(Clone, Copy, Debug, Error)]
#[non_exhaustive]
pub enum Unmet<'a> {
    #[error("{}", describe_leader(*.found, *.wanted))]
    Leader { found: Option<NodeId>, wanted: Option<NodeId> },
    /// There should be no leader.
    #[error("{0} leads")]
    SomeoneLeads(NodeId),
    /// The selector matches no node, or names one that does not exist.
    #[error("{}", describe_no_node(.0))]
    NoNode(&'a NodeSelector),
    #[error("{}", describe_field(*.0, .1))]
    Field(NodeView<'a>, &'a FieldTest),
    #[error("the {noun}s of {first} and {second} differ", noun = state_noun(*.0), first = .1, second = .2)]
    Differ(Same, NodeId, NodeId),
    /// A request has a different outcome; `found` is `None` while it is pending.
    #[error("{}", describe_request(.name, *.found, .expected))]
    Request { name: &'a Name, found: Option<&'a Outcome>, expected: &'a ExpectedOutcome },
    #[error("{}{}", describe_count(*.what, *.found), expectation_suffix(&Comparison::Number(*.bound)))]
    Count { what: Counted, found: u64, bound: Bound },
    #[error("{} could still be delivered", in_flight_text(.0))]
    NotQuiet(&'a InFlight),
    #[error("no message {} is in flight", traffic_text(*.0))]
    NoMessage(MessageFilter),
    /// The first matching message has a different value, or no such field.
    #[error("{}", describe_message_field(.0, .1, .2))]
    Message(&'a InFlight, MessageField, &'a Comparison),
    #[error("the event `{}` has not happened", event_text(.0))]
    NoEvent(&'a Condition),
    /// An invariant that should hold was violated.
    #[error("{}", .0.sentence())]
    Broken(&'a Violation),
    /// An invariant that should have been violated still holds.
    #[error("{0} still holds")]
    Whole(Invariant),
    #[error("the answer to {0} is lost")]
    AnswerLost(&'a Name),
}

/// What a condition counts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Counted {
    Leaders,
    InFlight(MessageFilter),
    Sent(MessageFilter),
    Rejected(Link),
}

/// Events that tasks often wait for, with the words that complete "s1 has ...".
const EVENT_PHRASES: [(&str, &str); 14] = [
    ("already-held", "received an entry that it already has"),
    ("append-refused", "rejected an append"),
    ("campaign", "started an election"),
    ("commit", "committed an entry"),
    ("compacted", "taken a snapshot"),
    ("crashed", "crashed"),
    ("installed", "installed a snapshot"),
    ("leader", "won an election"),
    ("repeated", "recognized a repeated command"),
    ("restarted", "restarted"),
    ("stepped-down", "stepped down"),
    ("truncated", "deleted an entry"),
    ("vote-denied", "refused a vote"),
    ("vote-granted", "cast a vote"),
];

impl Unmet<'_> {
    /// The message for a student, who does not know the play's names for events and requests.
    pub fn in_task(&self, view: ClusterView<'_>) -> String {
        match self {
            Self::NoEvent(Condition::Event { kind, node, detail }) => {
                if *kind == "truncated"
                    && let Some(node) = node
                    && let Some(reason) = why_entry_is_kept(view, *node)
                {
                    return reason;
                }
                describe_missing_event(kind, *node, detail.as_deref())
            }
            Self::Request { found: None, .. } => "the client is still waiting".to_owned(),
            Self::Request { found: Some(Outcome::Unknown(_)), .. } => {
                "the client will never get an answer".to_owned()
            }
            Self::Request { found, .. } => {
                format!("the client already has its answer, {}", shortened(&outcome_text(*found)))
            }
            _ => self.to_string(),
        }
    }
}

/// `s2 has not installed a snapshot`.
fn describe_missing_event(kind: &str, node: Option<NodeId>, detail: Option<&str>) -> String {
    if kind == "repeated"
        && let Some(command) = detail
    {
        let by_node = node.map_or(String::new(), |node| format!(" by {node}"));
        return format!("no client has been told{by_node} that {command} is already done");
    }
    let reason = detail.map_or(String::new(), |detail| format!(" with the reason `{detail}`"));
    match (EVENT_PHRASES.iter().find(|(word, _)| *word == kind), node) {
        (Some((_, phrase)), Some(node)) => format!("{node} has not {phrase}{reason}"),
        (Some((_, phrase)), None) => format!("no server has {phrase}{reason}"),
        (None, Some(node)) => format!("the event `{kind}`{reason} has not happened at {node}"),
        (None, None) => format!("the event `{kind}`{reason} has not happened"),
    }
}

fn describe_leader(actual: Option<NodeId>, expected: Option<NodeId>) -> String {
    match (actual, expected) {
        (None, _) => "there is no leader".to_owned(),
        (Some(actual), None) => format!("{actual} leads"),
        (Some(actual), Some(expected)) => format!("{actual} leads, not {expected}"),
    }
}

fn state_noun(state: Same) -> &'static str {
    match state {
        Same::Log => "log",
        Same::Kv => "store",
    }
}

fn describe_no_node(selector: &NodeSelector) -> String {
    match selector {
        NodeSelector::Leader => "there is no leader".to_owned(),
        NodeSelector::Live => "no server is up".to_owned(),
        NodeSelector::All => "there is no server".to_owned(),
        NodeSelector::These(nodes) if nodes.len() == 1 => {
            format!("there is no {}", node_list_text(nodes))
        }
        NodeSelector::These(nodes) => format!("not all of {} exist", node_list_text(nodes)),
    }
}

/// The reason that a server keeps an entry that the leader lacks; `None` if it has no such entry.
fn why_entry_is_kept(view: ClusterView<'_>, id: NodeId) -> Option<String> {
    let leader = view.leader()?;
    if id == leader {
        return None;
    }
    let log = view.node(id)?.log();
    let leader_last = view.node(leader)?.log().last();
    let extra_index = leader_last.index.next();
    let has_leader_last = log.term_at(leader_last.index) == Some(leader_last.term);
    let extends_leader_log = has_leader_last && log.last_index() >= extra_index;
    if !extends_leader_log {
        return None;
    }
    Some(format!("{id} keeps its entry {extra_index}, since {leader} has none to replace it"))
}

fn describe_field(node: NodeView<'_>, test: &FieldTest) -> String {
    let id = node.id();
    let value = test.field.read(node);
    let actual = shortened(&value.to_string());
    let suffix = expectation_suffix(&test.with);
    match (&test.field, value, test.required_value()) {
        (Field::Commit, FieldValue::Number(index), _) => {
            describe_index(index, &test.with, &format!("committed at {id}"))
        }
        (Field::Applied, FieldValue::Number(index), _) => {
            describe_index(index, &test.with, &format!("applied at {id}"))
        }
        (Field::Durable, FieldValue::Number(index), _) => {
            describe_index(index, &test.with, &format!("on {id}'s disk"))
        }
        (Field::Len, FieldValue::Number(0), _) => format!("{id} has no entries{suffix}"),
        (Field::Len, FieldValue::Number(length), _) => {
            format!("{id} has {}{suffix}", count(length, "entry", "entries"))
        }
        (Field::Role, FieldValue::Role(role), Some(Value::Role(expected))) => {
            format!("{id} is {}, not {}", role_text(role), role_text(*expected))
        }
        (Field::Role, FieldValue::Role(role), _) => format!("{id} is {}", role_text(role)),
        (Field::Vote, FieldValue::Node(vote), Some(Value::Node(Some(expected)))) => match vote {
            Some(vote) => format!("{id} has voted for {vote}, not for {expected}"),
            None => format!("{id} has not voted for {expected}"),
        },
        (Field::Vote, FieldValue::Node(Some(_)), _) => format!("{id} has voted for {actual}"),
        (Field::Leader, FieldValue::Node(None), _) => format!("{id} knows of no leader"),
        (Field::Leader, ..) => format!("{id} believes that the leader is {actual}{suffix}"),
        (Field::Votes, FieldValue::Nodes(votes), Some(Value::Nodes(expected))) => {
            describe_votes(id, votes, *expected)
        }
        (Field::Voters, ..) if node.members().joint.is_some() => {
            format!("{id} is still in C_old,new, whose old voters are {actual}{suffix}")
        }
        (Field::Voters | Field::Learners, ..) => {
            format!("in {id}'s configuration, the {} are {actual}{suffix}", test.field)
        }
        (Field::Log, FieldValue::Log(log), Some(Value::Log(expected))) => {
            format!("{}: {id}'s log is {actual}", describe_log_difference(log, expected))
        }
        (Field::Kv, ..) => format!("{id}'s store is {actual}{suffix}"),
        (Field::Key(key), FieldValue::Text(None), _) => format!("{id}'s store has no key `{key}`"),
        (Field::Key(key), ..) => format!("the key `{key}` is {actual} in {id}'s store{suffix}"),
        (Field::Match(peer), ..) => format!("{id}'s matchIndex for {peer} is {actual}{suffix}"),
        (Field::Next(peer), ..) => format!("{id}'s nextIndex for {peer} is {actual}{suffix}"),
        (field, ..) => format!("{id}'s {field} is {actual}{suffix}"),
    }
}

fn describe_votes(candidate: NodeId, votes: NodeSet, expected: NodeSet) -> String {
    let missing = expected.difference(votes);
    if missing.is_empty() {
        format!("{candidate} also has a vote from {}", nodes(votes.difference(expected)))
    } else {
        format!("{candidate} has no vote from {}", nodes(missing))
    }
}

/// Describes an index that is too low or too high: `entry 3 is not committed at s1; the last such entry is 2`.
fn describe_index(index: u64, comparison: &Comparison, state: &str) -> String {
    // The lowest index that satisfies the comparison; 0 if it sets no lower bound.
    let min = match comparison {
        Comparison::Number(Bound { operator: Operator::Equal | Operator::AtLeast, number }) => {
            *number
        }
        Comparison::Number(Bound { operator: Operator::More, number }) => number + 1,
        _ => 0,
    };
    match index {
        0 if min == 0 => format!("nothing is {state}"),
        0 => format!("entry {min} is not {state}"),
        _ if index < min => format!("entry {min} is not {state}; the last such entry is {index}"),
        _ => format!("entry {index} is already {state}"),
    }
}

/// Describes the first difference from the expected log.
fn describe_log_difference(log: &RaftLog, expected: &LogLiteral) -> String {
    let actual = LogLiteral::of(log);
    // A literal counts from the first entry after the snapshot.
    let position = actual.same_through(expected).next();
    let index = log.base().index.0 + position.0;
    match (actual.term_at(position), expected.term_at(position)) {
        (None, Some(term)) => format!("entry {index}, from term {term}, is missing"),
        (Some(_), None) => format!("there should be no entry {index}"),
        (Some(actual_term), Some(term)) if actual_term != term => {
            format!("entry {index} is from term {actual_term}, not {term}")
        }
        _ => format!(
            "entry {index} is {}, not {}",
            entry_kind_text(&actual, position),
            entry_kind_text(expected, position)
        ),
    }
}

fn entry_kind_text(log: &LogLiteral, index: Index) -> &'static str {
    match log.run_at(index).map(|run| run.kind) {
        Some(EntryKind::Noop) => "a no-op",
        Some(EntryKind::Members) => "a membership change",
        Some(EntryKind::Command) | None => "a command",
    }
}

/// `12 heartbeats from s1 to s2 were sent`
fn describe_count(counted: Counted, number: u64) -> String {
    // Zero takes the singular: "no message is in flight".
    let is = if number <= 1 { "is" } else { "are" };
    let was = if number <= 1 { "was" } else { "were" };
    match counted {
        Counted::Leaders => match number {
            0 => "no server leads".to_owned(),
            1 => "1 server leads".to_owned(),
            _ => format!("{number} servers lead"),
        },
        Counted::InFlight(filter) => {
            format!("{} {is} in flight", messages_text(number, &message_noun(filter), filter.link))
        }
        Counted::Sent(filter) => {
            format!("{} {was} sent", messages_text(number, &message_noun(filter), filter.link))
        }
        Counted::Rejected(link) => {
            format!("{} {was} rejected", messages_text(number, "append", link))
        }
    }
}

fn message_noun(filter: MessageFilter) -> String {
    filter.kind.map_or("message".to_owned(), MessageKind::name)
}

/// `12 heartbeats from s1 to s2`
fn messages_text(number: u64, noun: &str, link: Link) -> String {
    let messages = match number {
        0 => format!("no {noun}"),
        1 => format!("1 {noun}"),
        _ => match noun.strip_suffix('y') {
            Some(stem) => format!("{number} {stem}ies"),
            None => format!("{number} {noun}s"),
        },
    };
    let from = link.from.map_or(String::new(), |node| format!(" from {node}"));
    let to = link.to.map_or(String::new(), |node| format!(" to {node}"));
    format!("{messages}{from}{to}")
}

/// `m7 (s1->s2 vote)`
fn in_flight_text(flight: &InFlight) -> String {
    let InFlight { envelope, number, .. } = flight;
    format!("{number} ({}->{} {})", envelope.from, envelope.to, envelope.message.kind().word())
}

fn describe_request(name: &Name, outcome: Option<&Outcome>, expected: &ExpectedOutcome) -> String {
    if outcome.is_none() {
        return format!("{name} has no answer yet");
    }
    let sentence = format!("the answer to {name} is {}", shortened(&outcome_text(outcome)));
    // If a `!=` failed, `expected` is the actual outcome, and "is ok, not ok" would make no sense.
    if *expected == ExpectedOutcome::of(outcome) || *expected == ExpectedOutcome::Pending {
        return sentence;
    }
    format!("{sentence}, not {}", shortened(&expected_text(expected)))
}

fn describe_message_field(
    flight: &InFlight,
    field: MessageField,
    comparison: &Comparison,
) -> String {
    match FieldValue::of_message(&flight.envelope, field) {
        Some(value) => format!(
            "{}'s {} is {value}{}",
            flight.number,
            field.word,
            expectation_suffix(comparison)
        ),
        None => format!("{} has no `{}`", in_flight_text(flight), field.word),
    }
}

/// The maximum number of characters of a value in a sentence.
const VALUE_CHARS_MAX: usize = 200;

fn shortened(value: &str) -> String {
    escape_and_truncate(value, VALUE_CHARS_MAX)
}

/// The expected value as a suffix: `, not 5` or `, expected less than 5`.
fn expectation_suffix(comparison: &Comparison) -> String {
    match comparison {
        Comparison::Number(Bound { operator: Operator::NotEqual, .. })
        | Comparison::Value { is: false, .. } => String::new(),
        Comparison::Number(Bound { operator: Operator::Equal, number }) => {
            format!(", not {number}")
        }
        Comparison::Number(bound) => format!(", expected {}", bound_in_words(*bound)),
        Comparison::Value { is: true, value } => {
            format!(", not {}", shortened(&field_value_text(value)))
        }
    }
}

/// `3`, `3 or more`
fn bound_in_words(Bound { operator, number }: Bound) -> String {
    match operator {
        Operator::Equal => number.to_string(),
        Operator::NotEqual => format!("anything but {number}"),
        Operator::Less => format!("less than {number}"),
        Operator::AtMost => format!("{number} or less"),
        Operator::More => format!("more than {number}"),
        Operator::AtLeast => format!("{number} or more"),
    }
}

/// `a leader`, `down`
fn role_text(role: Option<Role>) -> String {
    let word = role_in_words(role);
    if role.is_some() { format!("a {word}") } else { word }
}
