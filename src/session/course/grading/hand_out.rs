//! Derives the later tasks of a hand-out, which go on from the student's own solution instead of the teacher's.

use super::{Exercise, steps_between, task_at};
use crate::sim::cluster::Action;
use crate::sim::play::print::statement_text;
use crate::sim::play::statement::{Instruction, Statement};

impl Exercise {
    /// The statements of a hand-out that follow its first task: each later task, and the steps that lead to it. Fails if
    /// students could not get there from a solution of their own.
    #[doc(hidden)]
    pub fn later_tasks(&self) -> Result<Vec<Statement>, String> {
        let mut statements = Vec::new();
        for pair in self.goals.windows(2) {
            let (previous, goal) = (pair[0], pair[1]);
            if task_at(&self.play, previous).needs_break {
                let line = self.play.statements[previous].place.line;
                return Err(format!(
                    "students cannot get past the impossible goal in line {line}: make it the last"
                ));
            }
            statements.push(Instruction::ResetCounters.into());
            for step in steps_between(&self.play, previous, goal) {
                if depends_on_exact_steps(&step.what) {
                    return Err(format!(
                        "`{}` in line {} may work only after your own solution, but students go on from theirs",
                        statement_text(step),
                        step.place.line
                    ));
                }
                statements.push(step.clone());
            }
            let task = goal..task_at(&self.play, goal).solution.start;
            statements.extend_from_slice(&self.play.statements[task]);
        }
        Ok(statements)
    }
}

/// Whether an instruction refers to the messages, events or step count that earlier steps have left.
fn depends_on_exact_steps(instruction: &Instruction) -> bool {
    match instruction {
        Instruction::Until { condition, .. } => condition.asks_for_event(),
        Instruction::BackTo(_) | Instruction::Act { action: Action::Message(..), .. } => true,
        _ => false,
    }
}
