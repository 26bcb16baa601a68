//! The `History` of a run: its present state and all its branches.
//!
//! An instruction at the end of a branch extends that branch. After going back, an instruction follows an existing
//! branch if that branch has the same instruction next, and otherwise forks a new one. Navigation is in
//! [`super::travel`].
//!
//! Every step is recorded as it is done, so an instruction can be stopped at any step with nothing to clean up.

use super::keyframes::{KEYFRAME_WORK, KEYFRAMES_MIN, Keyframes};
use super::travel::TravelError;
use super::tree::{BranchId, HistoryRecord, Moment, PathRecord, RunSummary, Tree};
use super::waypoint::Waypoint;
use crate::raft::ids::Tick;
use crate::sim::cluster::{Action, ClusterView, EventBuffer, PlanStatus, Setup};
use crate::sim::play::run::Run;
use crate::sim::play::script::Failure;
use crate::sim::play::statement::Instruction;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How many of the latest remarks are searched for a duplicate.
const REMARK_LOOKBACK: usize = 1000;

/// A run with all its branches.
#[derive(Clone, Debug)]
pub struct History {
    pub(super) tree: Tree,
    pub(super) keyframes: Keyframes,
    /// The run shortly before the moment that the last long replay led to.
    pub(super) waypoint: Option<Box<Waypoint>>,
    pub(super) present: Run,
    pub(super) here: Moment,
    pub(super) in_progress: Option<ActiveInstruction>,
    /// Annotations of moments, oldest first.
    pub(super) remarks: Vec<(Moment, Remark)>,
    /// The moments from which the run was started over, oldest first.
    pub(super) started_over_at: Vec<Moment>,
    return_mark: Option<ReturnMark>,
    /// The value of [`ClusterView::work`] when the last keyframe was taken.
    pub(super) work_at_keyframe: u64,
    /// Whether the history lacks the run's first steps.
    begins_late: bool,
}

/// An annotation of a moment. It is not a step, so going back does not undo it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Remark {
    /// A mark: the name by which the moment can be found again.
    Name(Arc<str>),
    Note(Arc<str>),
    /// The loaded play had completed this many statements at this moment.
    Played(usize),
}

/// The moment that the user has marked last, in order to try something and come back.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ReturnMark {
    /// The step count of the moment, on the path to `path_end`.
    pub(crate) steps: u64,
    /// The end of the steps that lay ahead when the mark was made, or else the moment itself. Going forward from the mark
    /// replays these steps and no others.
    pub(crate) path_end: Moment,
    /// How many statements of the open play were done. Several pages can share a moment.
    pub(crate) play_position: usize,
}

impl ReturnMark {
    pub(crate) fn moment(self) -> Moment {
        Moment { steps: self.steps, ..self.path_end }
    }
}

/// An instruction in progress.
#[derive(Clone, Copy, Debug)]
pub(super) struct ActiveInstruction {
    /// The step count at which it began.
    pub(super) start: u64,
    /// Whether the instruction is being recorded, as opposed to replayed along an existing branch.
    is_new: bool,
}

impl History {
    /// A history with no steps yet.
    pub fn new(setup: Setup) -> Self {
        Self::starting_from(Run::new(setup), false)
    }

    /// A history that starts from `present`. `begins_late` means that `present` cannot be rebuilt from its set-up alone.
    pub(crate) fn starting_from(present: Run, begins_late: bool) -> Self {
        let mut keyframes = Keyframes::default();
        keyframes.insert(Moment::default(), &present);
        Self {
            work_at_keyframe: present.view().work(),
            begins_late,
            tree: Tree::default(),
            keyframes,
            waypoint: None,
            present,
            here: Moment::default(),
            in_progress: None,
            remarks: Vec::new(),
            started_over_at: Vec::new(),
            return_mark: None,
        }
    }

    /// A new history that starts halfway along the current path, and the instructions that followed from there.
    pub fn without_its_first_half(&self) -> Result<(Self, Vec<Instruction>), TravelError> {
        let Moment { branch, steps: end } = self.here;
        // Split at the end of the record that holds the middle step.
        let middle = self.tree.after(branch, end / 2).map_or(end, |record| record.end.min(end));
        let run = self.run_at(Moment { branch, steps: middle })?;
        let mut second_half = Self::starting_from(run, true);
        second_half.set_bytes_max(self.bytes_max());
        let instructions = self.tree.path(branch, middle, end).filter_map(|record| record.what());
        Ok((second_half, instructions.collect()))
    }

    /// Whether the history lacks the run's first steps, so that it cannot be replayed from the set-up.
    pub fn begins_late(&self) -> bool {
        self.begins_late
    }

    pub fn view(&self) -> ClusterView<'_> {
        self.present.view()
    }

    pub fn current_run(&self) -> &Run {
        &self.present
    }

    pub fn tree(&self) -> &Tree {
        &self.tree
    }

    pub fn keyframes(&self) -> &Keyframes {
        &self.keyframes
    }

    /// An estimate of its memory use in bytes, computed from its contents.
    pub fn bytes(&self) -> u64 {
        self.keyframes.bytes() + (self.tree.record_count() * size_of::<HistoryRecord>()) as u64
    }

    /// Its memory limit, in bytes.
    pub fn bytes_max(&self) -> u64 {
        self.keyframes.bytes_max
    }

    /// Sets the memory limit, in bytes. At the limit, keyframes are thinned out.
    pub fn set_bytes_max(&mut self, bytes: u64) {
        self.keyframes.bytes_max = bytes;
    }

    /// Whether it exceeds the memory limit even with the minimum number of keyframes.
    pub fn is_full(&self) -> bool {
        self.bytes() > self.keyframes.bytes_max && self.keyframes.count() <= KEYFRAMES_MIN
    }

    /// The present moment.
    pub fn here(&self) -> Moment {
        self.here
    }

    /// Whether an instruction is in progress.
    pub fn is_busy(&self) -> bool {
        self.in_progress.is_some()
    }

    /// Whether the instruction in progress only lets time pass.
    pub fn is_passing_time(&self) -> bool {
        self.record_in_progress(self.here.steps).is_some_and(|record| record.asked.passes_time())
    }

    /// The record of the instruction in progress, if there is one. `steps` is a step count within that instruction.
    pub(super) fn record_in_progress(&self, steps: u64) -> Option<PathRecord<'_>> {
        if !self.is_busy() {
            return None;
        }
        // At the end of the branch, `after` finds nothing, and the instruction in progress is the newest record.
        self.tree.after(self.here.branch, steps).or_else(|| self.tree.newest(self.here.branch))
    }

    /// Whether nothing has been done yet at this moment.
    pub fn is_at_start(&self) -> bool {
        self.here.steps == 0
    }

    /// Whether a moment is the present one, on whatever branch.
    pub fn is_at(&self, moment: Moment) -> bool {
        moment.steps == self.here.steps && self.tree.passes(self.here.branch, moment)
    }

    /// Returns the last moment on `branch` at which the clock has not passed `tick`.
    pub fn last_through(&self, branch: BranchId, tick: Tick) -> Result<Moment, TravelError> {
        let mut low = self.tree.last_boundary_by_tick(branch, tick);
        // One record can span many ticks, so search within it.
        let mut high = self.tree.after(branch, low).map_or(low, |next| next.end);
        while low < high {
            // Rounded up, so that `low` always moves.
            let middle = high - (high - low) / 2;
            if self.run_at(Moment { branch, steps: middle })?.view().now() <= tick {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        Ok(Moment { branch, steps: low })
    }

    /// Whether a moment is the present one, or an earlier one on its path.
    pub fn has_passed(&self, moment: Moment) -> bool {
        moment.steps <= self.here.steps && self.tree.passes(self.here.branch, moment)
    }

    /// Whether the current branch has steps after the present moment.
    pub fn has_future(&self) -> bool {
        self.here.steps < self.tree.len(self.here.branch)
    }

    /// Starts a new branch here, even if the next instruction was already tried from here.
    pub fn fork(&mut self) -> BranchId {
        self.stop();
        self.here.branch = self.tree.fork_off(self.here, self.summary());
        self.here.branch
    }

    /// Begins an instruction at the present moment. If `joins_previous`, one undo reverts it together with the previous
    /// one.
    ///
    /// At an earlier moment, this follows a branch that has the same instruction next, or else forks. On error, nothing
    /// changes.
    pub fn begin(&mut self, instruction: Instruction, joins_previous: bool) -> Result<(), Failure> {
        assert!(!self.is_busy(), "one instruction at a time");
        self.present.begin(&instruction)?;
        let existing_branch = self.branch_continuing_with(&instruction);
        if let Some(branch) = existing_branch {
            self.here.branch = branch;
        } else {
            if self.has_future() {
                self.here.branch = self.tree.fork_off(self.here, self.summary());
            }
            self.tree.begin(self.here.branch, instruction, joins_previous);
        }
        self.in_progress =
            Some(ActiveInstruction { start: self.here.steps, is_new: existing_branch.is_none() });
        Ok(())
    }

    /// Marks the current instruction as part of a takeover: the program inserted it to let the servers run on their own
    /// from here on.
    pub fn take_over(&mut self) {
        if self.is_recording() {
            self.tree.take_over(self.here.branch);
        }
    }

    /// Whether a new instruction is in progress, as opposed to one that is being replayed.
    fn is_recording(&self) -> bool {
        self.in_progress.is_some_and(|instruction| instruction.is_new)
    }

    /// Does the next step of the instruction in progress, and appends its events to `buffer`.
    pub fn work(&mut self, buffer: &mut EventBuffer) -> Result<PlanStatus, Failure> {
        let Some(ActiveInstruction { start, is_new }) = self.in_progress else {
            return Ok(PlanStatus::Done);
        };
        let status = match self.present.advance(buffer) {
            Ok(status) => status,
            Err(error) => {
                self.stop();
                return Err(error.into());
            }
        };
        // An instruction without steps still counts as one, so that it has a position on the path.
        let has_no_step_yet = self.here.steps == start;
        if status == PlanStatus::More || has_no_step_yet {
            self.here.steps += 1;
            if is_new {
                self.tree.add_step(self.here.branch, self.summary());
            }
            self.take_keyframe_if_due();
        }
        if status == PlanStatus::Done {
            self.in_progress = None;
            if is_new {
                self.tree.complete(self.here.branch);
            } else if self.has_diverged() {
                return Err(Failure::Diverged);
            }
        }
        Ok(status)
    }

    /// Whether replaying the record that ends here has produced a different trace hash from the original run.
    fn has_diverged(&self) -> bool {
        self.tree.before(self.here).is_some_and(|record| {
            record.end == self.here.steps && record.to.hash != self.view().trace_hash()
        })
    }

    /// Stops the instruction in progress, and returns whether there was one.
    pub fn stop(&mut self) -> bool {
        if self.is_recording() {
            self.tree.stop(self.here.branch);
        }
        self.in_progress.take().is_some()
    }

    /// Annotates this moment. A note that is read again after going back is not added twice.
    pub fn remark(&mut self, remark: Remark) {
        if matches!(remark, Remark::Note(_)) && self.has_recent_remark_here(&remark) {
            return;
        }
        self.remarks.push((self.here, remark));
        self.tree.keep_boundary(self.here);
    }

    fn has_recent_remark_here(&self, remark: &Remark) -> bool {
        let mut recent = self.remarks.iter().rev().take(REMARK_LOOKBACK);
        recent.any(|(moment, earlier)| *moment == self.here && earlier == remark)
    }

    /// All annotations, oldest first.
    pub fn remarks(&self) -> &[(Moment, Remark)] {
        &self.remarks
    }

    /// The named moments, sorted by name. If a name was used more than once, the latest use wins.
    pub fn marks(&self) -> impl Iterator<Item = (&str, Moment)> {
        let mut marks = BTreeMap::new();
        for (moment, remark) in &self.remarks {
            if let Remark::Name(name) = remark {
                marks.insert(&**name, *moment);
            }
        }
        marks.into_iter()
    }

    pub(crate) fn return_mark(&self) -> Option<ReturnMark> {
        self.return_mark
    }

    pub(crate) fn set_return_mark(&mut self, mark: Option<ReturnMark>) {
        self.return_mark = mark;
    }

    /// Returns a branch whose path ends at this moment, preferring the current one.
    pub(crate) fn branch_ending_at(&self, end: Moment) -> Option<BranchId> {
        let mut branches = std::iter::once(self.here.branch).chain(self.tree.branch_ids());
        branches.find(|it| self.tree.len(*it) == end.steps && self.tree.passes(*it, end))
    }

    /// Whether a new branch would begin with this instruction.
    pub fn would_fork(&self, instruction: &Instruction) -> bool {
        self.has_future() && self.branch_continuing_with(instruction).is_none()
    }

    /// Returns a branch that has `instruction` next, preferring the current branch. Always returns `None` at the end of
    /// the current branch, so that a newly forked branch is extended rather than left.
    fn branch_continuing_with(&self, instruction: &Instruction) -> Option<BranchId> {
        if !self.has_future() {
            return None;
        }
        if self.continues_with(self.here.branch, instruction) {
            return Some(self.here.branch);
        }
        let mut candidates = self.tree.candidates_for(self.here, instruction);
        candidates.sort_unstable();
        candidates.into_iter().find(|branch| self.continues_with(*branch, instruction))
    }

    /// Whether a branch leads through the present moment, and has this instruction next.
    fn continues_with(&self, branch: BranchId, instruction: &Instruction) -> bool {
        let Some(next) = self.tree.after(branch, self.here.steps) else {
            return false;
        };
        if !self.tree.passes(branch, self.here) {
            return false;
        }
        // Consecutive `tick` instructions are merged into one record, so a `tick` can match in the middle of a record.
        if self.has_single_tick_next(&next) && *instruction == Instruction::act(Action::Tick(1)) {
            return true;
        }
        next.start == self.here.steps && next.what().as_ref() == Some(instruction)
    }

    /// Whether `record` consists of merged `tick` instructions, and a complete tick of it begins at the present moment.
    fn has_single_tick_next(&self, record: &PathRecord<'_>) -> bool {
        // A path may fork off in the middle of the record's last tick.
        let end = record.to;
        let last_whole_tick = if end.is_mid_tick { end.tick.0 - 1 } else { end.tick.0 };
        record.is_by_tick && !self.view().is_mid_tick() && last_whole_tick > self.view().now().0
    }

    fn summary(&self) -> RunSummary {
        let view = self.present.view();
        RunSummary {
            hash: view.trace_hash(),
            tick: view.now(),
            // Actions are counted by the tree.
            actions: 0,
            is_mid_tick: view.is_mid_tick(),
        }
    }

    /// Takes a keyframe if enough work was done since the last one.
    fn take_keyframe_if_due(&mut self) {
        let work = self.present.view().work();
        if work.saturating_sub(self.work_at_keyframe) >= KEYFRAME_WORK {
            self.work_at_keyframe = work;
            self.keyframes.insert(self.tree.owner(self.here), &self.present);
        }
    }
}
