//! Navigation in a history: any moment is reached by replaying from the nearest keyframe before it.
//!
//! Navigation can stop after a tick or after an event: see [`Stop`]. Going back searches for the last such point before
//! the present, one keyframe interval at a time.

use super::history::History;
use super::tree::{BranchId, Moment, PathRecord, RunSummary, Tree};
use super::waypoint::WAYPOINT_STEPS;
use crate::raft::ids::Tick;
use crate::sim::cluster::event::{ClusterEvent, EventId};
use crate::sim::cluster::{EventBuffer, PlanStatus, Step, StepOutcome, TraceHash};
use crate::sim::play::run::Run;
use crate::sim::play::script::Failure;
use crate::sim::play::statement::Instruction;
use std::sync::Arc;
use thiserror::Error;

/// Why a moment cannot be reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum TravelError {
    #[error("there is no such moment")]
    NoSuchMoment,
    #[error("doing step {} again came out differently: this is a bug of Granary", .steps + 1)]
    Diverged { steps: u64 },
}

/// The kinds of point on a path where navigation can stop.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stop {
    /// Right after the end of a tick.
    TickEnd,
    /// Right after an event.
    Event,
}

/// A run that is being replayed.
pub(super) struct PathReplay {
    pub(super) run: Run,
    pub(super) moment: Moment,
    /// The events of the last step.
    buffer: EventBuffer,
    record: Option<CurrentRecord>,
}

/// The record that is being replayed.
struct CurrentRecord {
    instruction: Arc<Instruction>,
    start: u64,
    end: u64,
    /// The trace hash that the original run had at `end`.
    hash: TraceHash,
}

/// A stop that was found on a path.
#[derive(Clone, Copy)]
pub(super) struct StopPosition {
    pub(super) steps: u64,
    pub(super) tick: Tick,
}

/// The result of one step of a replay.
pub(super) struct ReplayStep<'a> {
    /// The step and its outcome; `None` for an instruction without steps.
    pub(super) step: Option<&'a (Step, StepOutcome)>,
    pub(super) tick_ended: bool,
}

impl ReplayStep<'_> {
    pub(super) fn is_stop(&self, stop: Stop) -> bool {
        match stop {
            Stop::TickEnd => self.tick_ended,
            Stop::Event => self.step.is_some_and(|(_, outcome)| {
                matches!(outcome, StepOutcome::Event | StepOutcome::Done)
            }),
        }
    }
}

impl PathReplay {
    /// Does the next step on the path of its branch; `None` at its end.
    pub(super) fn advance(&mut self, tree: &Tree) -> Result<Option<ReplayStep<'_>>, TravelError> {
        let steps = self.moment.steps;
        if self.record.as_ref().is_none_or(|record| record.end <= steps) {
            self.record = tree.after(self.moment.branch, steps).map(|record| CurrentRecord {
                instruction: Arc::clone(record.asked),
                start: record.start,
                end: record.end,
                hash: record.to.hash,
            });
        }
        let Some(record) = &self.record else {
            return Ok(None);
        };
        self.buffer.clear();
        let is_first_step = record.start == steps;
        replay_step(&record.instruction, is_first_step, &mut self.run, &mut self.buffer)
            .ok_or(TravelError::Diverged { steps })?;
        self.moment.steps += 1;
        if self.moment.steps == record.end && self.run.view().trace_hash() != record.hash {
            return Err(TravelError::Diverged { steps });
        }
        let step = self.run.last_step();
        let is_part_of_tick = step.is_some_and(|(step, _)| *step == Step::Part);
        let tick_ended = is_part_of_tick && !self.run.view().is_mid_tick();
        Ok(Some(ReplayStep { step, tick_ended }))
    }

    /// Replays up to this step count.
    pub(super) fn advance_to(&mut self, steps: u64, tree: &Tree) -> Result<(), TravelError> {
        while self.moment.steps < steps {
            self.advance(tree)?.ok_or(TravelError::NoSuchMoment)?;
        }
        Ok(())
    }

    /// The events of the last step.
    pub(super) fn events(&self) -> &[ClusterEvent] {
        &self.buffer.events
    }
}

/// Replays the next step of a record; `None` if that fails.
fn replay_step(
    instruction: &Instruction,
    is_first_step: bool,
    run: &mut Run,
    buffer: &mut EventBuffer,
) -> Option<PlanStatus> {
    if is_first_step {
        run.begin(instruction).ok()?;
        return run.advance(buffer).ok();
    }
    let status = run.advance(buffer).ok()?;
    if status == PlanStatus::More {
        return Some(status);
    }
    // The instruction has finished, but its record has more steps, because later ticks were merged into it. Run the
    // instruction again.
    run.begin(instruction).ok()?;
    run.advance(buffer).ok().filter(|status| *status == PlanStatus::More)
}

impl History {
    pub fn go_to(&mut self, target: Moment) -> Result<(), TravelError> {
        self.stop();
        let branch_exists = target.branch.0 < self.tree.branch_count();
        if !branch_exists || target.steps > self.tree.len(target.branch) {
            return Err(TravelError::NoSuchMoment);
        }
        let mut replay = self.approach(target)?;
        replay.advance_to(target.steps, &self.tree)?;
        self.set_present(replay);
        Ok(())
    }

    /// Goes back to the previous stop of this kind, or to the start. Returns false if it was already at the start.
    pub fn back(&mut self, stop: Stop) -> Result<bool, TravelError> {
        self.stop();
        if self.is_at_start() {
            return Ok(false);
        }
        let steps = self.previous_stop(stop)?;
        self.go_to(Moment { steps, ..self.here })?;
        Ok(true)
    }

    /// Goes forward to the next stop of this kind on the recorded path. If there is none, it goes to the end of the path
    /// and returns false.
    pub fn forward(&mut self, stop: Stop) -> Result<bool, TravelError> {
        self.stop();
        let mut replay = self.replay_from_present(self.here.branch);
        let has_found_stop = loop {
            match replay.advance(&self.tree)? {
                Some(step) if step.is_stop(stop) => break true,
                Some(_) => {}
                None => break false,
            }
        };
        self.set_present(replay);
        Ok(has_found_stop)
    }

    /// Undoes the last action, whatever its size, and returns whether there was one. At the start, it undoes
    /// [`Self::start_over`].
    pub fn undo(&mut self) -> Result<bool, TravelError> {
        self.stop();
        let Some(record) = self.tree.before(self.here) else {
            return self.undo_start_over();
        };
        let steps = if record.is_by_tick {
            record.start.max(self.previous_stop(Stop::TickEnd)?)
        } else {
            self.start_of_undo_group(record)
        };
        self.go_to(Moment { steps, ..self.here })?;
        Ok(true)
    }

    /// Goes back to the moment from which the run was last started over, and returns whether there was one.
    fn undo_start_over(&mut self) -> Result<bool, TravelError> {
        let Some(moment) = self.started_over_at.pop() else {
            return Ok(false);
        };
        self.go_to(moment)?;
        Ok(true)
    }

    /// Returns the step count at which `record`'s undo group begins. A `joined` record is in the same group as the one
    /// before it.
    fn start_of_undo_group<'a>(&'a self, mut record: PathRecord<'a>) -> u64 {
        while record.joined
            && let Some(previous) = self.tree.before(Moment { steps: record.start, ..self.here })
        {
            record = previous;
        }
        record.start
    }

    /// Redoes the next action on the path, and returns whether there was one.
    pub fn redo(&mut self) -> Result<bool, TravelError> {
        self.stop();
        let branch = self.here.branch;
        let Some(record) = self.tree.after(branch, self.here.steps) else {
            return Ok(false);
        };
        if record.is_by_tick {
            return self.forward(Stop::TickEnd);
        }
        let mut end = record.end;
        while let Some(next) = self.tree.after(branch, end)
            && next.joined
        {
            end = next.end;
        }
        self.go_to(Moment { branch, steps: end })?;
        Ok(true)
    }

    /// The moments from which the run was started over, oldest first.
    pub fn started_over_at(&self) -> &[Moment] {
        &self.started_over_at
    }

    /// Restores [`Self::started_over_at`].
    pub fn put_started_over_at(&mut self, moments: Vec<Moment>) {
        self.started_over_at = moments;
    }

    /// Goes to the start on an empty branch, and returns that branch. The other branches stay, and [`Self::undo`] at the
    /// start comes back to this moment.
    pub fn start_over(&mut self) -> BranchId {
        self.stop();
        if self.tree.len(self.here.branch) > 0 {
            self.started_over_at.push(self.here);
        }
        let empty_branch = self.tree.branch_ids().find(|branch| self.tree.len(*branch) == 0);
        let start = Moment { branch: self.here.branch, steps: 0 };
        let branch = match empty_branch {
            Some(branch) => branch,
            None => self.tree.fork_off(start, RunSummary::default()),
        };
        let replay = self.replay_from_keyframe(Moment { branch, ..start });
        self.set_present(replay.expect("the start always has a keyframe"));
        branch
    }

    pub fn end_of(&self, branch: BranchId) -> Moment {
        Moment { branch, steps: self.tree.len(branch) }
    }

    /// Goes to `tick` on the current branch. If any instructions end at that tick, goes to just after the last of them;
    /// otherwise, to the end of the tick. If the branch ends earlier, goes to its end.
    pub fn go_to_tick(&mut self, tick: Tick) -> Result<(), TravelError> {
        self.stop();
        let branch = self.here.branch;
        let boundary = Moment { branch, steps: self.tree.last_boundary_by_tick(branch, tick) };
        let boundary_tick = match self.tree.before(boundary) {
            Some(record) => record.to.tick,
            None => self.replay_from_keyframe(boundary)?.run.view().now(),
        };
        if boundary_tick == tick {
            return self.go_to(boundary);
        }
        let Some(next) = self.tree.after(branch, boundary.steps) else {
            return self.go_to(boundary);
        };
        // The next record spans the tick, so replay from the last keyframe before that tick.
        let end = Moment { branch, steps: next.end };
        let is_before = |run: &Run| run.view().now() < tick;
        let keyframe = self.keyframes.last_matching(end, &self.tree, is_before);
        let mut replay = PathReplay::from(keyframe.ok_or(TravelError::NoSuchMoment)?);
        loop {
            let step = replay.advance(&self.tree)?.ok_or(TravelError::NoSuchMoment)?;
            if step.tick_ended && replay.run.view().now() >= tick {
                break;
            }
        }
        self.set_present(replay);
        Ok(())
    }

    /// Goes to just after the step that emitted `event` on `branch`.
    pub fn go_to_event(&mut self, branch: BranchId, event: EventId) -> Result<(), TravelError> {
        self.stop();
        let is_before = |run: &Run| run.view().last_event() < event;
        let keyframe = self.keyframes.last_matching(self.end_of(branch), &self.tree, is_before);
        let (keyframe_moment, keyframe_run) = keyframe.ok_or(TravelError::NoSuchMoment)?;
        let is_present_nearer = is_before(&self.present)
            && self.here.steps > keyframe_moment.steps
            && self.tree.passes(branch, self.here);
        let mut replay = if is_present_nearer {
            self.replay_from_present(branch)
        } else {
            PathReplay::from((keyframe_moment, keyframe_run))
        };
        while is_before(&replay.run) {
            replay.advance(&self.tree)?.ok_or(TravelError::NoSuchMoment)?;
        }
        self.set_present(replay);
        Ok(())
    }

    fn set_present(&mut self, replay: PathReplay) {
        let nearest = self.keyframes.nearest(replay.moment, &self.tree);
        self.work_at_keyframe = nearest.map_or(0, |(_, run)| run.view().work());
        self.here = replay.moment;
        self.present = replay.run;
    }

    /// The step count of the last stop of a kind before the present, or 0. The present must not be the start.
    fn previous_stop(&mut self, stop: Stop) -> Result<u64, TravelError> {
        // Finding the stop and going there are two replays, which can share most of their way.
        self.approach(Moment {
            steps: self.here.steps.saturating_sub(WAYPOINT_STEPS / 2),
            ..self.here
        })?;
        let one_step_back = Moment { steps: self.here.steps - 1, ..self.here };
        let position = self.last_stop(one_step_back, stop)?;
        Ok(position.map_or(0, |position| position.steps))
    }

    /// The last stop of a kind at or before a moment. Searches backwards, one keyframe interval at a time.
    pub(super) fn last_stop(
        &self,
        moment: Moment,
        stop: Stop,
    ) -> Result<Option<StopPosition>, TravelError> {
        let mut end = moment.steps;
        while end > 0 {
            let mut replay = self.replay_from_keyframe(Moment { steps: end - 1, ..moment })?;
            let start = replay.moment.steps;
            let mut position = None;
            while replay.moment.steps < end {
                let step = replay.advance(&self.tree)?.ok_or(TravelError::NoSuchMoment)?;
                if step.is_stop(stop) {
                    position = Some(StopPosition {
                        steps: replay.moment.steps,
                        tick: replay.run.view().now(),
                    });
                }
            }
            if position.is_some() {
                return Ok(position);
            }
            end = start;
        }
        Ok(None)
    }

    /// A replay from the present along `branch`, which must lead through the present moment.
    fn replay_from_present(&self, branch: BranchId) -> PathReplay {
        PathReplay::from((Moment { branch, ..self.here }, &self.present))
    }
}

impl From<(Moment, &Run)> for PathReplay {
    fn from((moment, run): (Moment, &Run)) -> Self {
        Self { run: run.clone(), moment, buffer: EventBuffer::default(), record: None }
    }
}

impl From<TravelError> for Failure {
    fn from(_: TravelError) -> Self {
        Self::Diverged
    }
}
