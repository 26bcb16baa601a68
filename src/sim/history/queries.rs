//! Answers read-only questions about the instructions before and after the present moment.

use super::tree::PathRecord;
use super::{History, Moment};
use crate::raft::ids::Tick;
use crate::sim::cluster::{Action, EventId};
use crate::sim::play::{Instruction, Run};

/// The number of records after the present moment that are searched for the user's actions.
const LOOKAHEAD_RECORDS_MAX: usize = 100;

impl History {
    /// Whether the next recorded instruction does something other than advance time.
    pub(crate) fn is_action_next(&self) -> bool {
        let here = self.here();
        let next = self.tree().after(here.branch, here.steps);
        next.is_some_and(|record| !record.asked.passes_time())
    }

    /// Returns the user's recorded actions after the present moment. Skips instructions that only advance time, and
    /// those that the program inserted.
    pub(crate) fn actions_ahead(&self) -> impl Iterator<Item = PathRecord<'_>> {
        let here = self.here();
        let records =
            self.tree().path(here.branch, here.steps, u64::MAX).take(LOOKAHEAD_RECORDS_MAX);
        records.filter(|record| !record.takes_over && !record.asked.passes_time())
    }

    /// The tick of the first of [`Self::actions_ahead`].
    pub(crate) fn tick_of_next_action(&self) -> Option<Tick> {
        self.actions_ahead().next().map(|record| record.from.tick)
    }

    /// The instructions that [`Self::undo`] would undo now, without those that the program inserted; `None` at the start.
    pub(crate) fn instructions_to_undo(&self) -> Option<Vec<Instruction>> {
        let tree = self.tree();
        let here = self.here();
        let mut record = tree.before(here)?;
        if record.is_by_tick {
            return Some(vec![Instruction::act(Action::Tick(1))]);
        }
        let mut instructions = Vec::new();
        loop {
            // For an interrupted statement, `spell` returns only the part that ran.
            if !record.takes_over {
                instructions.extend(self.spell(here.branch, &record).ok()?.into_iter().rev());
            }
            match tree.before(Moment { steps: record.start, ..here }) {
                Some(previous) if record.joined => record = previous,
                _ => break,
            }
        }
        instructions.reverse();
        Some(instructions)
    }

    /// Whether the run was started over, so that [`Self::undo`] at the start returns to the earlier run.
    pub(crate) fn was_started_over(&self) -> bool {
        !self.started_over_at().is_empty()
    }

    /// The tick at the end of the current path.
    #[doc(hidden)]
    pub fn end_tick(&self) -> Tick {
        let end = self.end_of(self.here().branch);
        let now = self.view().now();
        match self.tree().before(end) {
            Some(last_record) => last_record.to.tick.max(now),
            None => now,
        }
    }

    /// The run just before the step in which an event happened.
    pub(crate) fn run_before(&self, event: EventId) -> Option<Run> {
        let mut history = self.clone();
        history.go_to_event(history.here().branch, event).ok()?;
        let after = history.here();
        let before = Moment { steps: after.steps.checked_sub(1)?, ..after };
        history.run_at(before).ok()
    }
}
