//! Limits the memory for replaying a recorded run of real servers, by keeping only its newest steps.

use super::course::shipped::OpenPlay;
use super::parts::following::{action_bytes, step_bytes_max};
use super::simulation::Simulation;
use crate::raft::ids::Tick;
use crate::sim::cluster::Action;
use crate::sim::history::History;
use crate::sim::play::{Instruction, Play, Run, SourcePosition, Statement};
use std::collections::VecDeque;

/// While a run is opened, its steps are kept in this many batches, and the oldest batch is dropped as a whole.
const BATCHES: usize = 4;
pub(crate) struct KeptSteps {
    batches: VecDeque<StepBatch>,
    /// Whether the first batch begins at the cluster's initial state, so that no earlier steps are missing.
    has_start: bool,
    memory_bytes: u64,
}

struct StepBatch {
    /// The run before these actions.
    start: Run,
    actions: Vec<Action>,
    bytes: u64,
}

impl KeptSteps {
    pub(crate) fn new(start: Run, has_start: bool, memory_bytes: u64) -> Self {
        Self {
            batches: [StepBatch { start, actions: Vec::new(), bytes: 0 }].into(),
            has_start,
            memory_bytes,
        }
    }

    /// Appends actions; `after` is the run once they are done. Returns `false` if the caller should stop, because
    /// making room for more would drop `wanted_tick`.
    pub(crate) fn push(
        &mut self,
        actions: Vec<Action>,
        after: &Run,
        wanted_tick: Option<Tick>,
    ) -> bool {
        let Some(last) = self.batches.back_mut() else { return false };
        last.bytes += actions.iter().map(action_bytes).sum::<u64>();
        last.actions.extend(actions);
        let batch_bytes_max = step_bytes_max(self.memory_bytes) / BATCHES as u64;
        if last.bytes < batch_bytes_max {
            return true;
        }
        if self.batches.len() == BATCHES {
            let oldest_batch_end = self.batches[1].start.view().now();
            if wanted_tick.is_some_and(|tick| tick <= oldest_batch_end) {
                return false;
            }
            self.batches.pop_front();
            self.has_start = false;
        }
        self.batches.push_back(StepBatch { start: after.clone(), actions: Vec::new(), bytes: 0 });
        true
    }

    /// Builds a simulation that starts before the oldest kept step, and has the kept steps as its open play.
    pub(crate) fn into_simulation(self, name: &str) -> Simulation {
        let start = self.batches[0].start.clone();
        let actions = self.batches.into_iter().flat_map(|batch| batch.actions);
        let statements = (1..).zip(actions).map(|(line, action)| Statement {
            place: SourcePosition { line, column: 1 },
            what: Instruction::act(action),
        });
        let title = Some(name.to_owned());
        let setup = start.view().setup().clone();
        let play = Play { title, about: None, setup, statements: statements.collect() };

        let begins_late = !self.has_start;
        let history = History::starting_from(start, begins_late);
        let mut simulation = Simulation::open(OpenPlay::named(name, play)).with_history(history);
        simulation.set_bytes_max(self.memory_bytes);
        simulation
    }
}
