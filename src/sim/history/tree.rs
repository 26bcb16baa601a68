//! What was done: records on branches that fork off each other. Holds no state of any cluster.
//!
//! Whatever is done takes steps, and a path counts them from the start of the run. So a moment is a number of steps,
//! and a record says up to which step an instruction went. Nothing is ever half done: an instruction that was stopped,
//! or that another branch leaves in its middle, is one that went less far. How records are cut up is nobody else's
//! matter, so that time which goes on and on stays one record.

use crate::cluster::{Action, TraceHash};
use crate::ids::Tick;
use crate::play::statement::Instruction;
use std::sync::Arc;

/// A branch, by the order in which branches were made; the first is 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct BranchId(pub usize);

/// A moment of a run: a branch, and how many steps of its path are done.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Moment {
    pub branch: BranchId,
    /// How many steps of its path are done, from the start of the run.
    pub steps: u64,
}

/// How a run stands at a moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Stand {
    pub hash: TraceHash,
    pub tick: Tick,
    /// How many actions led there; what is undone as one counts as one.
    pub actions: u32,
    /// Whether a tick has begun and not ended.
    pub is_mid_tick: bool,
}

/// An instruction, how far it went, and how the run stood then.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "there is one for each tick that is pressed")]
pub struct Record {
    /// What was asked for: an action, or what only observers take note of.
    instruction: Arc<Instruction>,
    /// The steps of the path up to its last one.
    end: u64,
    /// How the run stood then: see [`Stand`].
    hash: TraceHash,
    tick: Tick,
    actions: u32,
    is_mid_tick: bool,
    /// It is one with the record before: both are undone together.
    joined: bool,
    /// Nobody asked for it.
    takes_over: bool,
    /// It went as far as it does by itself.
    is_whole: bool,
    /// Ticks that were asked for one at a time, and are undone so.
    is_by_tick: bool,
}

impl Record {
    fn after(&self, (start, from): (u64, Stand)) -> Done<'_> {
        let Self { end, joined, takes_over, is_whole, is_by_tick, .. } = *self;
        let (asked, to) = (&self.instruction, self.stand());
        Done { asked, start, end, from, to, joined, takes_over, is_by_tick, is_whole }
    }

    fn stand(&self) -> Stand {
        let Self { hash, tick, actions, is_mid_tick, .. } = *self;
        Stand { hash, tick, actions, is_mid_tick }
    }
}

/// A record as a path has it, which may leave in its middle.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "it has those of its record")]
pub struct Done<'a> {
    /// What was asked for. Of time, [`Self::what`] says how much of it passed.
    pub asked: &'a Arc<Instruction>,
    /// The steps of the path before its first one.
    pub start: u64,
    /// Those up to its last one: at least one more.
    pub end: u64,
    /// How the run stood before.
    pub from: Stand,
    /// How it stood then.
    pub to: Stand,
    /// It is one with what was done before: both are undone together.
    pub joined: bool,
    /// Nobody asked for it: the servers act on their own from here on.
    pub takes_over: bool,
    /// Ticks that are undone one at a time.
    pub is_by_tick: bool,
    is_whole: bool,
}

impl Done<'_> {
    /// What does just this when it is done again; `None` where it ended in the middle of something.
    pub fn what(&self) -> Option<Instruction> {
        let is_span = is_ticks(self.asked) || (!self.is_whole && self.asked.passes_time());
        if is_span && !self.to.is_mid_tick {
            return Some(Instruction::act(Action::Tick(self.to.tick.0 - self.from.tick.0)));
        }
        self.is_whole.then(|| (**self.asked).clone())
    }
}

/// A path that was taken.
#[derive(Clone, Debug, Default)]
struct Branch {
    /// Where it forks off; `None` for the first.
    fork: Option<Moment>,
    /// How the run stood there.
    from: Stand,
    own: Vec<Record>,
}

#[derive(Clone, Debug)]
pub struct Tree {
    branches: Vec<Branch>,
}

impl Default for Tree {
    /// One branch with nothing on it.
    fn default() -> Self {
        Self { branches: vec![Branch::default()] }
    }
}

impl Tree {
    /// How many branches there are, at least one.
    pub fn branch_count(&self) -> usize {
        self.branches.len()
    }

    /// How many records there are on all branches.
    pub fn record_count(&self) -> usize {
        self.branches.iter().map(|branch| branch.own.len()).sum()
    }

    /// Which branch a branch forks off, and after how many steps; `None` for the first.
    pub fn fork(&self, branch: BranchId) -> Option<Moment> {
        self.branches[branch.0].fork
    }

    /// How many steps the path of a branch has, those it shares included.
    pub fn len(&self, branch: BranchId) -> u64 {
        let branch = &self.branches[branch.0];
        let fork = || branch.fork.map_or(0, |fork| fork.steps);
        branch.own.last().map_or_else(fork, |last| last.end)
    }

    /// What a path does after this many steps; `None` at its end.
    pub fn after(&self, branch: BranchId, steps: u64) -> Option<Done<'_>> {
        if steps >= self.len(branch) {
            return None;
        }
        let (mut at, mut left) = (&self.branches[branch.0], None);
        while let Some(fork) = at.fork.filter(|fork| steps < fork.steps) {
            left = Some((fork.steps, at.from));
            at = &self.branches[fork.branch.0];
        }
        let place = at.own.partition_point(|record| record.end <= steps);
        let record = at.own.get(place)?;
        let whole = record.after(at.start(place));
        Some(match left.filter(|(end, _)| *end < record.end) {
            Some((end, to)) => Done { end, to, is_whole: false, ..whole },
            None => whole,
        })
    }

    /// The last record of a branch's own, which may have done nothing yet.
    pub(super) fn newest(&self, branch: BranchId) -> Option<Done<'_>> {
        let branch = &self.branches[branch.0];
        let record = branch.own.last()?;
        Some(record.after(branch.start(branch.own.len() - 1)))
    }

    /// What led to a moment last; `None` at the start.
    pub fn before(&self, moment: Moment) -> Option<Done<'_>> {
        self.after(moment.branch, moment.steps.checked_sub(1)?)
    }

    /// What a path does from one step to another, in order; the first and the last may lie partly outside.
    pub fn path(&self, branch: BranchId, from: u64, to: u64) -> impl Iterator<Item = Done<'_>> {
        let first = self.after(branch, from);
        let all = std::iter::successors(first, move |done| self.after(branch, done.end));
        all.take_while(move |done| done.start < to)
    }

    /// How many steps two branches share from the start.
    pub fn shared(&self, one: BranchId, other: BranchId) -> u64 {
        let (mut one, mut other, mut shared) = (one, other, u64::MAX);
        // The younger branch can only meet the older one further down.
        while one != other {
            let younger = if one > other { &mut one } else { &mut other };
            let Some(fork) = self.fork(*younger) else {
                break;
            };
            (*younger, shared) = (fork.branch, shared.min(fork.steps));
        }
        shared.min(self.len(one))
    }

    /// Whether nothing was ever done.
    pub fn is_blank(&self) -> bool {
        self.branch_count() == 1 && self.len(BranchId(0)) == 0
    }

    /// Whether the path of a branch leads through a moment.
    pub fn passes(&self, branch: BranchId, moment: Moment) -> bool {
        branch == moment.branch || moment.steps <= self.shared(branch, moment.branch)
    }

    /// The end of the last record of a path at which the clock was not beyond a tick.
    pub(super) fn last_through(&self, branch: BranchId, tick: Tick) -> u64 {
        let (mut at, mut limit) = (&self.branches[branch.0], u64::MAX);
        loop {
            let own = &at.own[..at.own.partition_point(|record| record.end <= limit)];
            let place = own.partition_point(|record| record.tick <= tick);
            match at.fork.filter(|_| place == 0 && at.from.tick > tick) {
                Some(fork) => {
                    (at, limit) = (&self.branches[fork.branch.0], limit.min(fork.steps));
                }
                None => return at.start(place).0,
            }
        }
    }

    /// All branches as a person reads a tree: each after the one it forks off, the earlier forks first; with how many
    /// forks deep it lies.
    pub fn in_order(&self) -> Vec<(BranchId, usize)> {
        let mut order = Vec::new();
        self.visit(BranchId::default(), 0, &mut order);
        order
    }

    fn visit(&self, branch: BranchId, depth: usize, order: &mut Vec<(BranchId, usize)>) {
        order.push((branch, depth));
        let all = (0..self.branches.len()).map(BranchId);
        let children = all.filter_map(|id| self.fork(id).map(|fork| (fork, id)));
        let mut children: Vec<_> = children.filter(|(fork, _)| fork.branch == branch).collect();
        children.sort_unstable();
        for (_, child) in children {
            self.visit(child, depth + 1, order);
        }
    }

    /// The moment with the branch whose own steps lead to it.
    pub fn owner(&self, moment: Moment) -> Moment {
        let mut branch = moment.branch;
        while let Some(fork) = self.fork(branch).filter(|fork| moment.steps <= fork.steps) {
            branch = fork.branch;
        }
        Moment { branch, ..moment }
    }

    /// A new branch from a moment on, at which the run stands so.
    pub(super) fn fork_off(&mut self, moment: Moment, from: Stand) -> BranchId {
        let actions = self.before(moment).map_or(0, |last| last.to.actions);
        let (fork, from) = (Some(self.owner(moment)), Stand { actions, ..from });
        self.branches.push(Branch { fork, from, own: Vec::new() });
        BranchId(self.branches.len() - 1)
    }

    /// Begins an instruction at the end of a branch. Time that goes on with what was done is one record with it, and
    /// so are ticks that were asked for one at a time: no moment changes by that.
    pub(super) fn begin(&mut self, branch: BranchId, what: Instruction, joined: bool) {
        let branch = &mut self.branches[branch.0];
        let (end, stand) = branch.start(branch.own.len());
        let own = &mut branch.own;
        if joined
            && let Some(last) = own.last_mut()
            && is_ticks(&what)
            && is_ticks(&last.instruction)
        {
            (last.is_whole, last.is_by_tick) = (false, false);
            return;
        }
        // The newest stays by itself: what comes next may be one with it.
        if !joined
            && let [.., ticks, newest] = &mut own[..]
            && ticks.is_by_tick
            && newest.is_by_tick
        {
            let merged = Record { instruction: Arc::clone(&ticks.instruction), ..newest.clone() };
            *ticks = merged;
            own.pop();
        }
        let is_by_tick = !joined && !stand.is_mid_tick && what == Instruction::act(Action::Tick(1));
        // An instruction that is done over and over is kept once.
        let same = own.last().filter(|last| *last.instruction == what);
        let instruction = same.map_or_else(|| Arc::new(what), |last| Arc::clone(&last.instruction));
        let Stand { hash, tick, is_mid_tick, .. } = stand;
        let (actions, is_whole) = (stand.actions + u32::from(!joined), false);
        own.push(Record {
            instruction,
            end,
            hash,
            tick,
            actions,
            is_mid_tick,
            joined,
            takes_over: false,
            is_whole,
            is_by_tick,
        });
    }

    /// Nobody has asked for the last instruction of a branch.
    pub(super) fn take_over(&mut self, branch: BranchId) {
        if let Some(last) = self.branches[branch.0].own.last_mut() {
            last.takes_over = true;
        }
    }

    /// The last instruction of a branch has done a step more, after which the run stands so.
    pub(super) fn go_on(&mut self, branch: BranchId, stand: Stand) {
        if let Some(last) = self.branches[branch.0].own.last_mut() {
            last.end += 1;
            (last.hash, last.tick, last.is_mid_tick) = (stand.hash, stand.tick, stand.is_mid_tick);
        }
    }

    /// The last instruction of a branch has gone as far as it does by itself.
    pub(super) fn end(&mut self, branch: BranchId) {
        if let Some(last) = self.branches[branch.0].own.last_mut() {
            last.is_whole = true;
        }
    }

    /// Something was said of a moment. A tick that led there stays a record of its own, so that whoever writes it all
    /// down comes past.
    pub(super) fn keep_end(&mut self, moment: Moment) {
        let branch = &mut self.branches[moment.branch.0];
        let before = branch.start(branch.own.len().saturating_sub(1)).1.tick;
        let newest = branch.own.last_mut().filter(|newest| newest.end == moment.steps);
        if let Some(tick) = newest.filter(|newest| newest.tick == before.plus(1)) {
            tick.is_by_tick = false;
        }
    }

    /// The last instruction of a branch goes no further; of what did nothing nothing is kept.
    pub(super) fn stop(&mut self, branch: BranchId) {
        let branch = &mut self.branches[branch.0];
        let before = branch.start(branch.own.len().saturating_sub(1)).0;
        branch.own.pop_if(|last| last.end == before);
    }
}

impl Branch {
    /// Where one of its own records begins, and how the run stood there.
    fn start(&self, place: usize) -> (u64, Stand) {
        match place.checked_sub(1) {
            Some(before) => (self.own[before].end, self.own[before].stand()),
            None => (self.fork.map_or(0, |fork| fork.steps), self.from),
        }
    }
}

fn is_ticks(what: &Instruction) -> bool {
    matches!(what, Instruction::Act { action: Action::Tick(1..), .. })
}
