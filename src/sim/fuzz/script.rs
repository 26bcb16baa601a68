//! Conversion of a random run to a play: its actions, followed by expectations for what it found.
//!
//! The play language has no condition for a missed liveness goal, so the play expects the servers' final state instead.
//! A run with an injected storage bug (`DiskFlaw`) cannot be converted at all.

use super::run::{Case, NodeSummary, RunResult};
use super::trial::Alarm;
use crate::raft::node::Clocks;
use crate::sim::cluster::action::{Action, NodeSelector};
use crate::sim::cluster::{Cluster, EventBuffer};
use crate::sim::play::condition::{Bound, Comparison, Condition, FieldTest, Operator, Value};
use crate::sim::play::field::Field;
use crate::sim::play::print::FOUND_BY_FUZZ;
use crate::sim::play::statement::{Instruction, Play, Statement};
use crate::sim::play::verbs::fits_header;
use std::fmt::Write as _;

/// The run as a play with this title; `None` if its disks have a flaw.
pub fn script(case: &Case, result: &RunResult, title: &str) -> Option<Play> {
    if case.setup.disk_flaw.is_some() {
        return None;
    }
    let actions = merge_ticks(&effective_actions(case, &result.done));
    let mut instructions: Vec<_> = actions.into_iter().map(Instruction::act).collect();
    if instructions.first().is_some_and(fits_header) {
        // A first statement that is also valid in the header would be parsed as part of the header. At the start,
        // resetting the counters changes nothing but ends the header.
        instructions.insert(0, Instruction::ResetCounters);
    }
    let mut about = String::from(FOUND_BY_FUZZ);
    for alarm in result.alarms.iter().copied() {
        match alarm {
            Alarm::Reached => {
                if let Some(condition) = &result.reached {
                    instructions.push(Instruction::Expect(condition.clone()));
                }
            }
            Alarm::Broken(invariant) => {
                instructions
                    .push(Instruction::Expect(Condition::Violation { invariant, is: true }));
            }
            Alarm::Missed(goal) => {
                let _ = write!(about, " {goal} is missed: {}", goal.row().sentence);
                instructions.push(Instruction::Note(
                    "This is the state of the servers, and it no longer improves.".into(),
                ));
                instructions.extend(result.standing.iter().map(expect_state));
            }
        }
    }
    Some(Play {
        title: Some(title.to_owned()),
        about: Some(about),
        setup: case.setup.clone(),
        statements: instructions.into_iter().map(Statement::from).collect(),
    })
}

/// Returns the actions that changed the cluster's state. Many of the repairs before the liveness phase have no effect.
fn effective_actions(case: &Case, actions: &[Action]) -> Vec<Action> {
    if case.convergence.is_none() {
        return actions.to_vec();
    }
    let mut cluster = Cluster::new(case.setup.clone());
    let mut buffer = EventBuffer::default();
    let mut effective = Vec::new();
    for action in actions {
        let is_always_kept = matches!(action, Action::Tick(_) | Action::Submit(..));
        let old_hash = if is_always_kept { None } else { Some(cluster.state_hash(Clocks::Run)) };
        // Ignore errors; only the state matters. An action that failed halfway in the original run is missing from
        // `actions`, and its absence can make a later action fail here.
        let _ = cluster.act(action, &mut buffer);
        buffer.clear();
        if is_always_kept || old_hash != Some(cluster.state_hash(Clocks::Run)) {
            effective.push(action.clone());
        }
    }
    effective
}

fn expect_state(summary: &NodeSummary) -> Instruction {
    let equals = |field, number| FieldTest {
        field,
        with: Comparison::Number(Bound { operator: Operator::Equal, number }),
    };
    let role = FieldTest {
        field: Field::Role,
        with: Comparison::Value { is: true, value: Value::Role(summary.role) },
    };
    let tests = vec![
        role,
        equals(Field::Term, summary.term.0),
        equals(Field::Len, summary.last.0),
        equals(Field::Commit, summary.commit.0),
    ];
    Instruction::Expect(Condition::At(NodeSelector::These(vec![summary.node]), tests))
}

/// Merges consecutive ticks into one action.
pub(super) fn merge_ticks(actions: &[Action]) -> Vec<Action> {
    let mut merged: Vec<Action> = Vec::with_capacity(actions.len());
    for action in actions {
        match (merged.last_mut(), action) {
            (Some(Action::Tick(total)), Action::Tick(ticks)) => *total += ticks,
            _ => merged.push(action.clone()),
        }
    }
    merged
}
