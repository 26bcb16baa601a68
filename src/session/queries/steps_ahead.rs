//! Lets time pass on a copy of the run, step by step, to find out how far a key has to go.

use crate::raft::ids::Tick;
use crate::session::parts::chaos::Chaos;
use crate::session::parts::facts::facts_of;
use crate::sim::cluster::{Action, ClusterEvent, EventBuffer, PlanStatus, StepOutcome};
use crate::sim::play::run::Run;
use crate::sim::play::statement::Instruction;

/// The look-ahead ends after this many ticks, which is more than any election timeout of the paper. Latency adds to it.
const LOOK_AHEAD_TICKS_MAX: u64 = 500;
/// The look-ahead also ends after this many steps, so that the key press stays responsive with a busy cluster.
pub(in crate::session) const STEPS_MAX: u64 = 10_000;
/// The same limit for a frame that checks whether to offer the key.
pub(super) const OFFER_STEPS_MAX: u64 = 1_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StepAhead {
    /// A part of a tick.
    Time,
    /// An action of chaos.
    Chaos,
}

pub(super) struct StepsAhead {
    pub(super) run: Run,
    /// The argument of the `step` statement that takes the real run this far.
    pub(super) step_count: u64,
    chaos: Option<Chaos>,
    /// Whether the last step was an action of chaos, which has only one turn before each tick.
    has_chaos_acted: bool,
    start: Tick,
    end: Tick,
    steps_max: u64,
    buffer: EventBuffer,
}

impl StepsAhead {
    pub(super) fn new(mut run: Run, chaos: Option<Chaos>, steps_max: u64) -> Self {
        begin_steps(&mut run, steps_max);
        let start = run.view().now();
        let end =
            start.plus(LOOK_AHEAD_TICKS_MAX + 2 * run.view().network().round_trip_latency_max());
        Self {
            run,
            step_count: 0,
            chaos,
            has_chaos_acted: false,
            start,
            end,
            steps_max,
            buffer: EventBuffer::default(),
        }
    }

    /// Runs one step. Returns `None` once a limit is reached.
    pub(super) fn advance(&mut self) -> Option<StepAhead> {
        let Self { run, buffer, .. } = self;
        if run.view().now() > self.end {
            return None;
        }
        buffer.clear();
        let is_chaos_turn =
            !std::mem::take(&mut self.has_chaos_acted) && run.remaining_time_action().is_some();
        let chaos = self.chaos.as_mut().filter(|_| is_chaos_turn);
        if let Some((action, _)) = chaos.and_then(|it| it.next_action(&facts_of(run))) {
            // In the real run, the action uses up one of the requested steps.
            self.step_count += 1;
            self.has_chaos_acted = true;
            run.execute(&Instruction::act(action), buffer)
                .expect("chaos names only servers that exist");
            begin_steps(run, self.steps_max);
            return Some(StepAhead::Chaos);
        }
        run.advance(buffer).ok().filter(|status| *status == PlanStatus::More)?;
        if let Some((_, StepOutcome::Event)) = run.last_step() {
            self.step_count += 1;
        }
        Some(StepAhead::Time)
    }

    /// The events of the last step.
    pub(super) fn events(&self) -> &[ClusterEvent] {
        &self.buffer.events
    }

    /// The ticks that have passed, without the last one, which is unfinished.
    pub(super) fn ticks_covered(&self) -> u64 {
        (self.run.view().now().0 - self.start.0).saturating_sub(1)
    }
}

fn begin_steps(run: &mut Run, count: u64) {
    run.begin(&Instruction::act(Action::Step(count))).expect("time can always pass");
}
