//! A run as a play: what was done, and what is broken or missed at its end.
//!
//! A play cannot say that a goal was missed, so it says how the core stands instead. Nor can it say that a disk has a
//! flaw: such a run is no play.

use super::run::{Case, Ending, Standing};
use super::trial::Alarm;
use crate::cluster::action::{Action, Nodes};
use crate::cluster::{Cluster, Happenings};
use crate::node::Clocks;
use crate::play::condition::{Bound, Comparison, Condition, FieldTest, Operator, Value};
use crate::play::field::Field;
use crate::play::print::FOUND_BY_FUZZ;
use crate::play::statement::{Instruction, Play, Statement};
use std::fmt::Write as _;

/// A run as a play with this title; `None` where its disks have a flaw, which no play can say.
pub fn script(case: &Case, ending: &Ending, title: &str) -> Option<Play> {
    if case.setup.disk_flaw.is_some() {
        return None;
    }
    let done = joined(&effective(case, &ending.done));
    let mut instructions: Vec<_> = done.into_iter().map(Instruction::act).collect();
    if let Some(first) = instructions.first()
        && is_of_header(first)
    {
        // What could stand in the header and comes first would be read as part of it.
        instructions.insert(0, Instruction::ResetCounters);
    }
    let mut about = String::from(FOUND_BY_FUZZ);
    for alarm in ending.alarms.iter().copied() {
        match alarm {
            Alarm::Reached => {
                instructions.extend(ending.reached.clone().map(Instruction::Expect));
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
                instructions.extend(ending.standing.iter().map(stands));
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

/// What was done, without what changed nothing: where a core came to rest, much had never been wrong.
fn effective(case: &Case, done: &[Action]) -> Vec<Action> {
    if case.convergence.is_none() {
        return done.to_vec();
    }
    let mut cluster = Cluster::new(case.setup.clone());
    let mut happenings = Happenings::default();
    let mut changes = |action: &&Action| {
        let is_always_told = matches!(action, Action::Tick(_) | Action::Submit(..));
        let before = (!is_always_told).then(|| cluster.state_hash(Clocks::Run));
        // What was impossible is not among what was done.
        let _ = cluster.act(action, &mut happenings);
        happenings.clear();
        before.is_none_or(|before| cluster.state_hash(Clocks::Run) != before)
    };
    done.iter().filter(|action| changes(action)).cloned().collect()
}

fn stands(standing: &Standing) -> Instruction {
    let number = |field, number| FieldTest {
        field,
        with: Comparison::Number(Bound { operator: Operator::Equal, number }),
    };
    let role = FieldTest {
        field: Field::Role,
        with: Comparison::Value { is: true, value: Value::Role(standing.role) },
    };
    let tests = vec![
        role,
        number(Field::Term, standing.term.0),
        number(Field::Len, standing.last.0),
        number(Field::Commit, standing.commit.0),
    ];
    Instruction::Expect(Condition::At(Nodes::These(vec![standing.node]), tests))
}

/// Ticks that follow each other become one action.
pub(super) fn joined(actions: &[Action]) -> Vec<Action> {
    let mut joined: Vec<Action> = Vec::with_capacity(actions.len());
    for action in actions {
        match (joined.last_mut(), action) {
            (Some(Action::Tick(before)), Action::Tick(ticks)) => *before += ticks,
            _ => joined.push(action.clone()),
        }
    }
    joined
}

fn is_of_header(instruction: &Instruction) -> bool {
    let Instruction::Act { action, .. } = instruction else {
        return false;
    };
    matches!(action, Action::Set(_) | Action::SetRule(_, false))
}
