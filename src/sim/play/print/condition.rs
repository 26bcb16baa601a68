//! Printer for conditions, with their fields and values.

use super::words::{bindings_text, nodes_text, traffic_text, value_text_quoted_if};
use crate::raft::text::string_literal;
use crate::sim::cluster::action::{MessageFilter, NodeSelector};
use crate::sim::play::condition::{
    AND, Bound, Comparison, Condition, ExpectedOutcome, FieldTest, OPERATORS, OUTCOMES, Same,
    Value, role_word,
};

pub fn condition_text(condition: &Condition) -> String {
    match condition {
        Condition::Leader(None) => "leader".to_owned(),
        Condition::Leader(Some(node)) => format!("leader {node}"),
        Condition::NoLeader => "no leader".to_owned(),
        Condition::Leaders(bound) => format!("leaders{}", spaced_bound_text(*bound)),
        Condition::Each(conditions) => {
            let texts: Vec<_> = conditions.iter().map(condition_text).collect();
            texts.join(&format!(" {AND} "))
        }
        Condition::At(nodes, tests) => {
            let mut parts = vec![nodes_text(nodes)];
            parts.extend(tests.iter().map(test_text));
            parts.join(" ")
        }
        Condition::Same(state, nodes) => {
            let state = match state {
                Same::Log => "log",
                Same::Kv => "kv",
            };
            match nodes {
                NodeSelector::All => format!("same {state}"),
                _ => format!("same {state} {}", nodes_text(nodes)),
            }
        }
        Condition::Request { name, is: is_equal, outcome } => {
            format!("{name} {} {}", equality_text(*is_equal), expected_text(outcome))
        }
        Condition::Inflight(filter, bound) => count_text("inflight", *filter, *bound),
        Condition::Quiet => "quiet".to_owned(),
        Condition::Safe => "safe".to_owned(),
        Condition::Violation { invariant, is: true } => format!("violation {invariant}"),
        Condition::Violation { invariant, is: false } => format!("no violation {invariant}"),
        Condition::Sent(filter, bound) => count_text("sent", *filter, *bound),
        Condition::Rejected(link, bound) => {
            count_text("rejected", MessageFilter { link: *link, kind: None }, *bound)
        }
        Condition::Message(filter, field, comparison) => {
            format!(
                "message {} {}{}",
                traffic_text(*filter),
                field.word,
                comparison_text(comparison)
            )
        }
        Condition::Event { .. } => format!("event {}", event_text(condition)),
    }
}

/// Formats the arguments of an `event` condition, such as `vote-denied s2 log-behind`. Empty for other conditions.
pub(in crate::sim::play) fn event_text(condition: &Condition) -> String {
    let Condition::Event { kind, node, detail } = condition else { return String::new() };
    let node = node.map_or_else(String::new, |node| format!(" {node}"));
    let detail = detail.as_ref().map_or_else(String::new, |word| format!(" {word}"));
    format!("{kind}{node}{detail}")
}

/// A condition on a number of messages, `sent s1->s2 = 1`. Omits a filter that matches everything.
fn count_text(keyword: &str, filter: MessageFilter, bound: Bound) -> String {
    let matches_all =
        filter.link.from.is_none() && filter.link.to.is_none() && filter.kind.is_none();
    if matches_all {
        format!("{keyword}{}", spaced_bound_text(bound))
    } else {
        format!("{keyword} {}{}", traffic_text(filter), spaced_bound_text(bound))
    }
}

fn equality_text(is_equal: bool) -> &'static str {
    if is_equal { "=" } else { "!=" }
}

pub(in crate::sim::play) fn expected_text(expected: &ExpectedOutcome) -> String {
    if let ExpectedOutcome::Value(value) = expected {
        return string_literal(value);
    }
    let row = OUTCOMES.iter().find(|(_, outcome)| outcome == expected);
    let (word, _) = row.expect("every other outcome has a word");
    (*word).to_owned()
}

fn test_text(test: &FieldTest) -> String {
    format!("{}{}", test.field, comparison_text(&test.with))
}

fn comparison_text(comparison: &Comparison) -> String {
    match comparison {
        Comparison::Number(bound) => format!("{}{}", operator_text(*bound), bound.number),
        Comparison::Value { is: is_equal, value } => {
            format!("{}{}", equality_text(*is_equal), field_value_text(value))
        }
    }
}

/// The operator and its number, each after a space.
fn spaced_bound_text(bound: Bound) -> String {
    format!(" {} {}", operator_text(bound), bound.number)
}

fn operator_text(bound: Bound) -> &'static str {
    let row = OPERATORS.iter().find(|(_, operator)| *operator == bound.operator);
    let (symbol, _) = row.expect("every operator has a symbol");
    symbol.spelling()
}

pub(in crate::sim::play) fn field_value_text(value: &Value) -> String {
    match value {
        Value::Role(role) => role_word(*role).to_owned(),
        Value::Node(None) | Value::Text(None) => "none".to_owned(),
        Value::Node(Some(node)) => node.to_string(),
        Value::Log(log) => log.to_string(),
        Value::Bindings(store) => {
            bindings_text(store.iter().map(|(key, value)| (&**key, &**value)))
        }
        Value::Text(Some(text)) => value_text_quoted_if(text, |text| text == "none"),
        Value::Nodes(nodes) => nodes.to_string(),
        Value::YesNo(true) => "yes".to_owned(),
        Value::YesNo(false) => "no".to_owned(),
    }
}
