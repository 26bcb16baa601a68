//! Stores the tree of branches, and the instructions that ran on each. It holds no cluster state.
//!
//! A branch's *path* is all steps from the start of the run to the end of that branch, including those of its
//! ancestors. A moment is a step count on a path, and a record stores the step count at which its instruction ended. An
//! instruction that was stopped, or that a branch forks from midway, simply has fewer steps on that path. Moments do
//! not depend on record boundaries, so many ticks can be merged into one record.

use crate::raft::hash::hash_of;
use crate::raft::ids::Tick;
use crate::sim::cluster::{Action, TraceHash};
use crate::sim::play::statement::Instruction;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

/// A branch's number, in order of creation from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct BranchId(pub usize);

/// A moment of a run: a branch, and how many steps of its path are done.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Moment {
    pub branch: BranchId,
    /// How many steps of its path are done, from the start of the run.
    pub steps: u64,
}

/// A summary of a run's state at a moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct RunSummary {
    pub hash: TraceHash,
    pub tick: Tick,
    /// The number of actions so far; actions that are undone together count as one.
    pub actions: u32,
    /// Whether a tick has begun and not ended.
    pub is_mid_tick: bool,
}

/// A recorded instruction, with the step at which it ended and a summary of the run at that step.
#[derive(Clone, Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "there are many records, so they are flat and small"
)]
pub struct HistoryRecord {
    /// An action, or an instruction that affects only the observers, such as `reset counters`.
    instruction: Arc<Instruction>,
    /// The path's step count at the end of this record.
    end: u64,
    /// This and the next three fields are a flattened [`RunSummary`].
    hash: TraceHash,
    tick: Tick,
    actions: u32,
    is_mid_tick: bool,
    /// Whether one undo reverts this record together with the previous one.
    joins_previous: bool,
    /// Whether the program inserted the instruction, rather than the user.
    takes_over: bool,
    /// Whether the instruction ran to completion.
    is_complete: bool,
    /// Whether the record holds ticks that were requested one at a time, and so are undone one at a time.
    is_by_tick: bool,
}

impl HistoryRecord {
    /// This record as seen along a path on which it begins at `start`.
    fn on_path(&self, start: Boundary) -> PathRecord<'_> {
        PathRecord {
            asked: &self.instruction,
            start: start.steps,
            end: self.end,
            from: start.summary,
            to: self.summary(),
            joined: self.joins_previous,
            takes_over: self.takes_over,
            is_by_tick: self.is_by_tick,
            is_complete: self.is_complete,
        }
    }

    fn summary(&self) -> RunSummary {
        let Self { hash, tick, actions, is_mid_tick, .. } = *self;
        RunSummary { hash, tick, actions, is_mid_tick }
    }
}

/// A point on a path where a record begins or ends.
#[derive(Clone, Copy)]
struct Boundary {
    steps: u64,
    summary: RunSummary,
}

/// A record as seen along one path. If the path forks off in the middle of the record, the record is cut short there.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "it mirrors the flags of its record")]
#[non_exhaustive]
pub struct PathRecord<'a> {
    /// The instruction as it was requested. [`Self::what`] returns what actually ran.
    pub asked: &'a Arc<Instruction>,
    /// The path's step count at the start of this record.
    pub start: u64,
    /// The path's step count at the end of this record; at least `start + 1`.
    pub end: u64,
    /// The run's state before it.
    pub from: RunSummary,
    /// The run's state after it.
    pub to: RunSummary,
    /// Whether one undo reverts this record together with the previous one.
    pub joined: bool,
    /// Whether the program, not the user, inserted the instruction: see
    /// [`History::take_over`](super::History::take_over).
    pub takes_over: bool,
    /// Whether the record holds ticks that are undone one at a time.
    pub is_by_tick: bool,
    /// Whether the instruction ran to completion on this path.
    is_complete: bool,
}

impl PathRecord<'_> {
    /// The instruction that reproduces exactly this record; `None` if it was interrupted.
    pub fn what(&self) -> Option<Instruction> {
        let is_time_span = is_ticks(self.asked) || (!self.is_complete && self.asked.passes_time());
        if is_time_span && !self.to.is_mid_tick {
            return Some(Instruction::act(Action::Tick(self.to.tick.0 - self.from.tick.0)));
        }
        if self.is_complete { Some(Instruction::clone(self.asked)) } else { None }
    }
}

#[derive(Clone, Debug, Default)]
struct BranchRecords {
    /// The moment at which this branch leaves its parent; `None` for the root.
    fork: Option<Moment>,
    /// The number of its ancestors.
    depth: usize,
    /// An ancestor to skip to, chosen as in a skew-binary list, so that any ancestor is found in logarithmic time.
    skip: BranchId,
    /// The run's state at the fork.
    summary_at_fork: RunSummary,
    /// The records after the fork.
    records: Vec<HistoryRecord>,
}

#[derive(Clone, Debug)]
pub struct Tree {
    branches: Vec<BranchRecords>,
    /// All branches except the root, by their forks.
    forks: BTreeSet<(Moment, BranchId)>,
    /// The same by their forks and the [`lookup_key`] of their first instructions. It may also have instructions that were
    /// stopped before their first step.
    first_instructions: BTreeSet<(Moment, u64, BranchId)>,
    record_count: usize,
}

impl Default for Tree {
    /// A single, empty branch.
    fn default() -> Self {
        Self {
            branches: vec![BranchRecords::default()],
            forks: BTreeSet::new(),
            first_instructions: BTreeSet::new(),
            record_count: 0,
        }
    }
}

impl Tree {
    /// How many branches there are, at least one.
    pub fn branch_count(&self) -> usize {
        self.branches.len()
    }

    /// All branches, in order of creation.
    pub(super) fn branch_ids(&self) -> impl Iterator<Item = BranchId> {
        (0..self.branch_count()).map(BranchId)
    }

    /// How many records there are on all branches.
    pub fn record_count(&self) -> usize {
        self.record_count
    }

    /// The moment at which a branch forks off; `None` for the first branch.
    pub fn fork(&self, branch: BranchId) -> Option<Moment> {
        self.branches[branch.0].fork
    }

    /// Returns the number of steps on a branch's path, including those that it shares with its ancestors.
    pub fn len(&self, branch: BranchId) -> u64 {
        let branch = &self.branches[branch.0];
        match branch.records.last() {
            Some(last) => last.end,
            None => branch.fork_steps(),
        }
    }

    /// Returns the record that contains step `steps + 1` of a branch's path, or `None` if the path is not that long.
    pub fn after(&self, branch: BranchId, steps: u64) -> Option<PathRecord<'_>> {
        if steps >= self.len(branch) {
            return None;
        }
        let (owner, child) = self.climb(Moment { branch, steps: steps + 1 });
        let owner = &self.branches[owner.0];
        let exit = child.map(|child| self.branches[child.0].start_of(0));
        let index = owner.records.partition_point(|record| record.end <= steps);
        let record = owner.records.get(index)?.on_path(owner.start_of(index));
        if let Some(exit) = exit
            && exit.steps < record.end
        {
            return Some(PathRecord {
                end: exit.steps,
                to: exit.summary,
                is_complete: false,
                ..record
            });
        }
        Some(record)
    }

    /// A branch's own last record, which may have no steps yet.
    pub(super) fn newest(&self, branch: BranchId) -> Option<PathRecord<'_>> {
        let branch = &self.branches[branch.0];
        let record = branch.records.last()?;
        Some(record.on_path(branch.start_of_newest()))
    }

    /// The record of the step that led to a moment; `None` at the start.
    pub fn before(&self, moment: Moment) -> Option<PathRecord<'_>> {
        self.after(moment.branch, moment.steps.checked_sub(1)?)
    }

    /// Returns the records of a branch's path that overlap the steps `from..to`, in order.
    pub fn path(
        &self,
        branch: BranchId,
        from: u64,
        to: u64,
    ) -> impl Iterator<Item = PathRecord<'_>> {
        let first = self.after(branch, from);
        std::iter::successors(first, move |record| self.after(branch, record.end))
            .take_while(move |record| record.start < to)
    }

    /// How many steps two branches share from the start.
    pub fn shared(&self, mut a: BranchId, mut b: BranchId) -> u64 {
        let mut shared_steps = u64::MAX;
        // The younger branch cannot be an ancestor of the older one, so move it up to its parent.
        while a != b {
            let younger = if a > b { &mut a } else { &mut b };
            let fork = self.fork(*younger).expect("only the oldest branch has no parent");
            *younger = fork.branch;
            shared_steps = shared_steps.min(fork.steps);
        }
        shared_steps.min(self.len(a))
    }

    /// Whether nothing was ever done.
    pub fn is_blank(&self) -> bool {
        self.branch_count() == 1 && self.len(BranchId(0)) == 0
    }

    /// Whether the path of a branch leads through a moment.
    pub fn passes(&self, branch: BranchId, moment: Moment) -> bool {
        if branch == moment.branch {
            return true;
        }
        let owned = self.owner(moment);
        moment.steps <= self.len(owned.branch) && self.owner(Moment { branch, ..moment }) == owned
    }

    /// Finds the last record on a branch's path that ends at or before `tick`, and returns the step count at its end.
    pub(super) fn last_boundary_by_tick(&self, branch: BranchId, tick: Tick) -> u64 {
        let mut current = &self.branches[branch.0];
        // The step count at which the path leaves `current`.
        let mut exit_steps = u64::MAX;
        loop {
            let count_on_path = current.records.partition_point(|record| record.end <= exit_steps);
            let index =
                current.records[..count_on_path].partition_point(|record| record.tick <= tick);
            let is_before_fork = index == 0 && current.summary_at_fork.tick > tick;
            match current.fork {
                Some(fork) if is_before_fork => {
                    current = &self.branches[fork.branch.0];
                    exit_steps = exit_steps.min(fork.steps);
                }
                _ => return current.start_of(index).steps,
            }
        }
    }

    /// All branches in depth-first order, earlier forks first, each with its depth.
    pub fn in_order(&self) -> Vec<(BranchId, usize)> {
        let mut order = Vec::with_capacity(self.branch_count());
        let mut pending = vec![(BranchId::default(), 0)];
        while let Some((branch, depth)) = pending.pop() {
            order.push((branch, depth));
            pending
                .extend(self.children(branch, 0..u64::MAX).rev().map(|child| (child, depth + 1)));
        }
        order
    }

    /// The branches that fork from `branch` at these step counts, earlier forks first.
    fn children(
        &self,
        branch: BranchId,
        steps: Range<u64>,
    ) -> impl DoubleEndedIterator<Item = BranchId> {
        let first_at = |steps| (Moment { branch, steps }, BranchId::default());
        self.forks.range(first_at(steps.start)..first_at(steps.end)).map(|(_, child)| *child)
    }

    /// The branches that may have `instruction` next after a moment. Any other that has is a descendant of one of them.
    pub(super) fn candidates_for(
        &self,
        moment: Moment,
        instruction: &Instruction,
    ) -> Vec<BranchId> {
        let moment = self.owner(moment);
        let key = lookup_key(instruction);
        let forks = self.first_instructions.range((moment, key, BranchId::default())..);
        let forks = forks.take_while(|it| (it.0, it.1) == (moment, key)).map(|it| it.2);
        let mut candidates = Vec::new();
        for branch in std::iter::once(moment.branch).chain(forks) {
            candidates.push(branch);
            // A branch that forks within a span of time has a shorter span next.
            if instruction.passes_time()
                && let Some(next) = self.after(branch, moment.steps)
            {
                candidates.extend(self.children(branch, moment.steps + 1..next.end));
            }
        }
        candidates
    }

    /// Returns the same moment, but on the branch that recorded the step before it. That may be an ancestor of
    /// `moment.branch`.
    pub fn owner(&self, moment: Moment) -> Moment {
        Moment { branch: self.climb(moment).0, ..moment }
    }

    /// Returns the branch that recorded the step before a moment, and its child on the way to `moment.branch`, if any.
    fn climb(&self, moment: Moment) -> (BranchId, Option<BranchId>) {
        let parent_if_later =
            |branch| Some(self.fork(branch).filter(|fork| moment.steps <= fork.steps)?.branch);
        let mut branch = moment.branch;
        let mut child = None;
        while let Some(parent) = parent_if_later(branch) {
            child = Some(branch);
            let skip = self.branches[branch.0].skip;
            branch = if parent_if_later(skip).is_some() { skip } else { parent };
        }
        (branch, child)
    }

    /// Creates a branch at a moment, where the run's state is `summary`.
    pub(super) fn fork_off(&mut self, moment: Moment, summary: RunSummary) -> BranchId {
        let actions = self.before(moment).map_or(0, |last| last.to.actions);
        let fork = self.owner(moment);
        let parent = &self.branches[fork.branch.0];
        let skipped = &self.branches[parent.skip.0];
        let has_equal_skips =
            parent.depth - skipped.depth == skipped.depth - self.branches[skipped.skip.0].depth;
        let branch = BranchId(self.branches.len());
        self.branches.push(BranchRecords {
            fork: Some(fork),
            depth: parent.depth + 1,
            skip: if has_equal_skips { skipped.skip } else { fork.branch },
            summary_at_fork: RunSummary { actions, ..summary },
            records: Vec::new(),
        });
        self.forks.insert((fork, branch));
        branch
    }

    /// Begins an instruction at the end of a branch. If `joins_previous`, it is undone together with the previous one.
    ///
    /// A `tick` that joins a previous `tick` extends its record. Consecutive single ticks are merged into one record
    /// too. Step counts are not affected.
    pub(super) fn begin(&mut self, id: BranchId, instruction: Instruction, joins_previous: bool) {
        let branch = &mut self.branches[id.0];
        if branch.records.is_empty()
            && let Some(fork) = branch.fork
        {
            self.first_instructions.insert((fork, lookup_key(&instruction), id));
        }
        if joins_previous
            && let Some(last) = branch.records.last_mut()
            && is_ticks(&instruction)
            && is_ticks(&last.instruction)
        {
            last.is_complete = false;
            last.is_by_tick = false;
            return;
        }
        // Merging had to wait until now, when it is certain that no further instruction joins the newest record.
        let has_merged = !joins_previous && branch.merge_single_ticks();
        if !has_merged {
            self.record_count += 1;
        }
        let Boundary { steps, summary } = branch.start_of(branch.records.len());
        let is_by_tick = !joins_previous
            && !summary.is_mid_tick
            && instruction == Instruction::act(Action::Tick(1));
        let instruction = match branch.records.last() {
            // A repeated instruction shares its allocation.
            Some(last) if *last.instruction == instruction => Arc::clone(&last.instruction),
            _ => Arc::new(instruction),
        };
        branch.records.push(HistoryRecord {
            instruction,
            end: steps,
            hash: summary.hash,
            tick: summary.tick,
            actions: if joins_previous { summary.actions } else { summary.actions + 1 },
            is_mid_tick: summary.is_mid_tick,
            joins_previous,
            takes_over: false,
            is_complete: false,
            is_by_tick,
        });
    }

    /// Marks a branch's last instruction as inserted by the program.
    pub(super) fn take_over(&mut self, branch: BranchId) {
        self.last_record_mut(branch).takes_over = true;
    }

    /// Records one more step of a branch's last instruction, and the state after it.
    pub(super) fn add_step(&mut self, branch: BranchId, summary: RunSummary) {
        let last = self.last_record_mut(branch);
        last.end += 1;
        last.hash = summary.hash;
        last.tick = summary.tick;
        last.is_mid_tick = summary.is_mid_tick;
    }

    /// Marks a branch's last instruction as complete.
    pub(super) fn complete(&mut self, branch: BranchId) {
        self.last_record_mut(branch).is_complete = true;
    }

    fn last_record_mut(&mut self, branch: BranchId) -> &mut HistoryRecord {
        self.branches[branch.0].records.last_mut().expect("an instruction has begun on this branch")
    }

    /// Prevents the tick that ends at `moment` from being merged with others. The moment has an annotation, so a saved
    /// run needs a statement that ends exactly there.
    pub(super) fn keep_boundary(&mut self, moment: Moment) {
        let branch = &mut self.branches[moment.branch.0];
        let start_tick = branch.start_of_newest().summary.tick;
        if let Some(newest) = branch.records.last_mut()
            && newest.end == moment.steps
            && newest.tick == start_tick.plus(1)
        {
            newest.is_by_tick = false;
        }
    }

    /// Stops a branch's last instruction, and drops its record if it has no steps.
    pub(super) fn stop(&mut self, branch: BranchId) {
        let branch = &mut self.branches[branch.0];
        let start = branch.start_of_newest().steps;
        if branch.records.pop_if(|last| last.end == start).is_some() {
            self.record_count -= 1;
        }
        // An unfinished tick must not be merged with whole ones, which are saved as `repeat N: tick`.
        if let Some(last) = branch.records.last_mut() {
            last.is_by_tick &= !last.is_mid_tick;
        }
    }
}

impl BranchRecords {
    /// The number of steps before the fork.
    fn fork_steps(&self) -> u64 {
        self.fork.map_or(0, |fork| fork.steps)
    }

    /// Where the record at `index` begins, or would begin.
    fn start_of(&self, index: usize) -> Boundary {
        if index == 0 {
            return Boundary { steps: self.fork_steps(), summary: self.summary_at_fork };
        }
        let previous = &self.records[index - 1];
        Boundary { steps: previous.end, summary: previous.summary() }
    }

    /// Where the last record begins; the fork if there is no record.
    fn start_of_newest(&self) -> Boundary {
        self.start_of(self.records.len().saturating_sub(1))
    }

    /// Merges the last two records if both hold ticks that were requested one at a time. Returns whether it did.
    fn merge_single_ticks(&mut self) -> bool {
        if let [.., previous, newest] = &mut self.records[..]
            && previous.is_by_tick
            && newest.is_by_tick
        {
            let instruction = Arc::clone(&previous.instruction);
            *previous = HistoryRecord { instruction, ..newest.clone() };
            self.records.pop();
            return true;
        }
        false
    }
}

/// A number that is equal for a record's instruction and for [`PathRecord::what`], which may be any span of time.
fn lookup_key(instruction: &Instruction) -> u64 {
    hash_of(instruction.action().filter(|_| !instruction.passes_time()))
}

/// Whether the instruction is a `tick` of one or more ticks.
fn is_ticks(instruction: &Instruction) -> bool {
    matches!(instruction, Instruction::Act { action: Action::Tick(1..), .. })
}
