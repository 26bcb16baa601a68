//! Limits the memory for replaying a recorded run of real servers, by keeping only its newest steps.

use crate::raft::ids::Tick;
use crate::session::simulation::{OpenPlay, Simulation};
use crate::sim::cluster::Action;
use crate::sim::cluster::action::Request;
use crate::sim::history::History;
use crate::sim::play::{Instruction, Play, Run, SourcePosition, Statement};
use std::collections::VecDeque;

/// Estimated memory per action: its statement, its record in the history, and its share of the keyframes.
const ACTION_BYTES: u64 = 700;
/// The memory of a client's request, without its key and value.
const REQUEST_BYTES: u64 = 300;
/// Estimated copies of each written key and value: in the action, in the logs, and in the keyframes' stores.
const VALUE_COPIES: u64 = 4;
/// Enough for about an hour of an idle cluster. With a higher limit, discarding the older half of the steps would
/// freeze the window for too long.
const KEPT_BYTES_MAX: u64 = 200_000 * ACTION_BYTES;
/// While a run is opened, its steps are kept in this many batches, and the oldest batch is dropped as a whole.
const BATCHES: usize = 4;

/// Estimates the memory needed to keep an action in the history.
pub(crate) fn action_bytes(action: &Action) -> u64 {
    match action {
        Action::Submit(_, request) => ACTION_BYTES + request_bytes(request),
        _ => ACTION_BYTES,
    }
}

fn request_bytes(request: &Request) -> u64 {
    match request {
        Request::Together(requests) => requests.iter().map(request_bytes).sum(),
        Request::Set { key, value } => {
            REQUEST_BYTES + VALUE_COPIES * (key.len() + value.len()) as u64
        }
        request => REQUEST_BYTES + request.key().map_or(0, <[u8]>::len) as u64,
    }
}

/// The share of a run's memory that is for steps. The rest is for the servers' logs and stores.
pub(super) fn step_bytes_max(memory_bytes: u64) -> u64 {
    (memory_bytes / 3).min(KEPT_BYTES_MAX)
}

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
        let mut simulation = Simulation::open(OpenPlay::named(name, play));
        let begins_late = !self.has_start;
        simulation.history = History::starting_from(start, begins_late);
        simulation.set_bytes_max(self.memory_bytes);
        simulation
    }
}
