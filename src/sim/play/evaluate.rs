//! Condition evaluation against a cluster and its observations.
//!
//! It has no side effects and formats nothing: an [`Unmet`] borrows the evidence, and builds its sentence when displayed.

use super::condition::{
    Bound, Comparison, Condition, ExpectedOutcome, FieldTest, MessageField, Same,
};
use super::field_value::FieldValue;
use super::observations::Observations;
use super::print::expected_text;
use super::unmet::{Counted, Unmet};
use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::sim::check::{Checker, Violation};
use crate::sim::cluster::action::{MessageFilter, NodeSelector};
use crate::sim::cluster::event::Outcome;
use crate::sim::cluster::{ClusterView, NodeView};

/// `Ok` if a condition holds, or else the reason that it does not.
type Evaluation<'a> = Result<(), Unmet<'a>>;

/// Evaluates a condition in the current state.
pub fn holds<'a>(
    condition: &'a Condition,
    view: ClusterView<'a>,
    observations: &'a Observations,
    checker: &'a Checker,
) -> Evaluation<'a> {
    match condition {
        Condition::Leader(wanted) => check_leader(*wanted, view.leader()),
        Condition::NoLeader => match view.leader() {
            Some(leader) => Err(Unmet::SomeoneLeads(leader)),
            None => Ok(()),
        },
        Condition::Leaders(bound) => {
            let leaders = view.nodes().filter(|node| node.role() == Some(Role::Leader));
            check_count(Counted::Leaders, leaders.count() as u64, *bound)
        }
        Condition::Each(conditions) => {
            for part in conditions {
                holds(part, view, observations, checker)?;
            }
            Ok(())
        }
        Condition::At(nodes, tests) => check_fields(nodes, tests, view),
        Condition::Same(state, nodes) => check_same(*state, nodes, view),
        Condition::Request { name, is: is_equal, outcome: expected } => {
            let found = observations.outcome(name);
            let expects_loss = *expected == ExpectedOutcome::Lost;
            // The loss of an answer hides what it says.
            if observations.is_answer_lost(name)
                && (expects_loss || found.is_some_and(Outcome::is_sent))
            {
                return require(expects_loss == *is_equal, Unmet::AnswerLost(name));
            }
            let unmet = Unmet::Request { name, found, expected };
            let is_match = ExpectedOutcome::of(found) == *expected;
            require(is_match == *is_equal, unmet)
        }
        Condition::Inflight(filter, bound) => {
            let found = view.messages_matching(*filter).count() as u64;
            check_count(Counted::InFlight(*filter), found, *bound)
        }
        Condition::Quiet => {
            match view.messages_in_flight().find(|flight| flight.is_deliverable()) {
                Some(flight) => Err(Unmet::NotQuiet(flight)),
                None => Ok(()),
            }
        }
        Condition::Sent(filter, bound) => {
            check_count(Counted::Sent(*filter), observations.sent(*filter), *bound)
        }
        Condition::Rejected(link, bound) => {
            check_count(Counted::Rejected(*link), observations.rejected(*link), *bound)
        }
        Condition::Message(filter, field, comparison) => {
            check_message(*filter, field, comparison, view)
        }
        Condition::Event { kind, node, detail } => {
            let has_happened = observations.has_seen(kind, *node, detail.as_deref());
            require(has_happened, Unmet::NoEvent(condition))
        }
        Condition::Safe => check_no_violation(checker.violations().first()),
        Condition::Violation { invariant, is: false } => {
            check_no_violation(checker.violation(*invariant))
        }
        Condition::Violation { invariant, is: true } => {
            require(checker.violation(*invariant).is_some(), Unmet::Whole(*invariant))
        }
    }
}

fn require(holds: bool, unmet: Unmet<'_>) -> Evaluation<'_> {
    if holds { Ok(()) } else { Err(unmet) }
}

fn check_no_violation(violation: Option<&Violation>) -> Evaluation<'_> {
    match violation {
        Some(violation) => Err(Unmet::Broken(violation)),
        None => Ok(()),
    }
}

fn check_leader<'a>(wanted: Option<NodeId>, found: Option<NodeId>) -> Evaluation<'a> {
    let is_match = found.is_some() && (wanted.is_none() || wanted == found);
    require(is_match, Unmet::Leader { found, wanted })
}

/// The selected nodes, in node order. Fails if there are none, or if a named node does not exist.
fn select<'a>(
    selector: &'a NodeSelector,
    view: ClusterView<'a>,
) -> Result<Vec<NodeView<'a>>, Unmet<'a>> {
    let nodes: Option<Vec<_>> = match selector {
        NodeSelector::These(ids) => ids.iter().map(|id| view.node(*id)).collect(),
        NodeSelector::All => Some(view.nodes().collect()),
        NodeSelector::Live => Some(view.nodes().filter(|node| node.is_up()).collect()),
        NodeSelector::Leader => view.leader().and_then(|id| view.node(id)).map(|node| vec![node]),
    };
    match nodes {
        Some(nodes) if !nodes.is_empty() => Ok(nodes),
        _ => Err(Unmet::NoNode(selector)),
    }
}

fn check_fields<'a>(
    nodes: &'a NodeSelector,
    tests: &'a [FieldTest],
    view: ClusterView<'a>,
) -> Evaluation<'a> {
    for node in select(nodes, view)? {
        for test in tests {
            let value = test.field.read(node);
            require(value.meets(&test.with), Unmet::Field(node, test))?;
        }
    }
    Ok(())
}

fn check_same<'a>(
    state: Same,
    selector: &'a NodeSelector,
    view: ClusterView<'a>,
) -> Evaluation<'a> {
    let nodes = select(selector, view)?;
    let reference = match state {
        // Compare each log with the least compacted one. A reference with a later snapshot could hide a difference
        // between two logs.
        Same::Log => nodes.iter().min_by_key(|node| node.log().base().index),
        Same::Kv => nodes.first(),
    };
    let reference = reference.ok_or(Unmet::NoNode(selector))?;
    for node in nodes.iter().filter(|node| node.id() != reference.id()) {
        let is_equal = match state {
            Same::Log => reference.log().first_difference(node.log()).is_none(),
            Same::Kv => reference.store().agrees_with(node.store()),
        };
        require(is_equal, Unmet::Differ(state, reference.id(), node.id()))?;
    }
    Ok(())
}

impl ExpectedOutcome {
    /// Converts a request's outcome to the form that conditions use. `outcome` is `None` while it is pending.
    pub(super) fn of(outcome: Option<&Outcome>) -> Self {
        match outcome {
            None => Self::Pending,
            Some(Outcome::Ok | Outcome::Transferred(_) | Outcome::Repeated(_)) => Self::Ok,
            Some(Outcome::Value(value) | Outcome::Seen { value: Some(value), .. }) => {
                Self::Value(value.clone())
            }
            Some(Outcome::Absent | Outcome::Seen { value: None, .. }) => Self::None,
            Some(outcome @ Outcome::Sum { .. }) => outcome.value().map_or(Self::Error, Self::Value),
            Some(Outcome::Refused(_)) => Self::Refused,
            Some(Outcome::Unknown(_) | Outcome::NotTransferred(_)) => Self::Unknown,
        }
    }
}

fn check_count<'a>(counted: Counted, found: u64, bound: Bound) -> Evaluation<'a> {
    let unmet = Unmet::Count { what: counted, found, bound };
    require(bound.operator.holds(found, bound.number), unmet)
}

fn check_message<'a>(
    filter: MessageFilter,
    field: MessageField,
    comparison: &'a Comparison,
    view: ClusterView<'a>,
) -> Evaluation<'a> {
    let first = view.messages_matching(filter).next();
    let flight = first.ok_or(Unmet::NoMessage(filter))?;
    let value = FieldValue::of_message(&flight.envelope, field);
    let holds = value.is_some_and(|value| value.meets(comparison));
    require(holds, Unmet::Message(flight, field, comparison))
}

/// A request's outcome in play syntax.
pub fn outcome_text(outcome: Option<&Outcome>) -> String {
    expected_text(&ExpectedOutcome::of(outcome))
}
