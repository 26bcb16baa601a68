//! The search for a run that ends in the given logs. It goes backwards, one election at a time, to the empty logs.
//!
//! A state gives each server the *set* of logs from which it can still reach its given log. The sets hold
//! [classes](super::classes) of logs, so they are finite. Undoing a term takes three steps:
//!
//! 1. Choose the leader. Its set becomes the one log with which it won.
//! 2. If a follower's set has a prefix of the leader's log, add every log that the leader could have repaired to that
//!    prefix. So the search never has to choose what a follower receives.
//! 3. Choose a majority of voters, and keep only those of their logs that are no more up-to-date than the leader's.
//!
//! For the logs `1 / 2 / 2`, with `-` for the empty log:
//!
//! | step | s1 | s2 | s3 |
//! |---|---|---|---|
//! | the given logs | `1` | `2` | `2` |
//! | s2 led term 2, whose first entry is #1, so it won with an empty log | `1` | `-` | `2` |
//! | s3 got its entry from s2, whatever it had before | `1` | `-` | `-` or `1` |
//! | s1 would have refused, so the second vote came from s3 | `1` | `-` | `-` |
//! | s1 led term 1 | `-` | `-` | `-` |
//!
//! All logs are empty, so the table is a run, from the bottom up. For `1 / 2`, s2 would find no second vote.
//!
//! Time is divided into [stages](Stage). A term that has entries in the given logs is one stage, with exactly one election.
//! Consecutive other terms form a *gap*, in which each term may or may not have had a leader. The last gap never ends, and its
//! elections are called *late*. A late leader may be needed to copy older entries. Runs with fewer late elections are tried
//! first, so the first run found ends in the earliest term.
//!
//! One state *covers* another if its sets contain the other's, in some order of the servers. Any run that reaches the
//! covered state also reaches the covering one, so the covered state is dropped.
//!
//! [`Search::try_next_leader`] is step 1, and [`Search::undo`] is steps 2 and 3. [`Search::admit`] drops covered states.
//! Finally, [`Search::rounds`] replays the elections forwards with real logs.

use super::class_set::{ClassId, ClassSet};
use super::classes::{Classes, Stage};
use super::given::SERVERS_MAX;
use super::tree::{LogEnd, LogTree, Round};
use crate::raft::ids::{NodeId, Term};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Arc;

/// The cost of comparing two states in full, and the cost of creating a state. Comparing only their sizes costs 1.
const COMPARISON_WORK: u64 = 12;
const STATE_WORK: u64 = 60;

/// A set for each server, padded with empty sets.
type Sets = [ClassSet; SERVERS_MAX];

#[derive(Clone, Copy, Debug)]
struct Election {
    leader: usize,
    /// The leader's log when it wins, and at the end of its term.
    before: ClassId,
    after: ClassId,
}

/// How far back in time a state is. The search expands the state with the lowest `Depth` first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Depth {
    /// The elections undone in the last stage.
    late_elections: u64,
    /// The stage whose elections are undone next.
    stage: usize,
    /// The elections undone in this stage.
    elections: u64,
}

#[derive(Clone, Debug)]
struct State {
    sets: Sets,
    depth: Depth,
    /// The index of the next state in time, and the election that leads there, if any.
    next: Option<(usize, Option<Election>)>,
    is_covered: bool,
}

/// A state in a form that does not depend on the order of the servers: its sets, by ascending size.
#[derive(Clone, Debug)]
struct SortedState {
    /// Padded with zeros to the width of a vector register.
    sizes: [u8; 16],
    sets: Sets,
    state: usize,
}

/// A position in the loop over a state's possible leaders and their logs, so that the search can pause after any step.
/// Tasks are ordered by their fields, and the lowest runs first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Task {
    depth: Depth,
    /// The total size of the state's sets. States with larger sets are likelier to succeed, so they go first.
    size: Reverse<u32>,
    state: usize,
    leader: usize,
    /// The logs that remain to be tried for this leader.
    logs: ClassSet,
}

pub(super) enum Progress {
    Continues,
    /// The search has reached the empty logs. The value is the index of that state.
    Found(usize),
    Exhausted,
}

#[derive(Clone, Debug)]
pub(super) struct Search {
    classes: Arc<Classes>,
    states: Vec<State>,
    /// For each stage, the states that no other state covers.
    uncovered: Vec<Vec<SortedState>>,
    /// New states that have not been compared with `uncovered` yet.
    new_states: Vec<State>,
    tasks: BinaryHeap<Reverse<Task>>,
    late_elections: u64,
}

impl Search {
    pub(super) fn new(classes: Arc<Classes>) -> Self {
        let sets = classes.tree.logs.iter().map(|log| ClassSet::only(classes.of(*log))).collect();
        let stage = classes.stages.len() - 1;
        Self::starting_at(classes, sets, stage)
    }

    /// A search that only asks whether the given entries up to `term` can all exist at the end of that term, on any servers.
    /// If they cannot, the given logs cannot occur either, and the answer can name that term.
    pub(super) fn through(classes: Arc<Classes>, term: Term) -> Self {
        let tree = &classes.tree;
        let stage = classes.stage_of(term);
        let existing = classes.existing_before(stage + 1);
        let entries = existing.intersection(classes.set_where(|class| !class.has_lost_tail));
        // Each branch of the tree needs a server of its own that holds its last entry.
        let leaves = entries
            .iter()
            .fold(entries, |set, id| set.difference(classes.all[id].prefixes.without(id)));
        let holders_of = |leaf: ClassId| {
            existing.intersection(classes.set_where(|class| class.prefixes.contains(leaf)))
        };
        let mut sets: Vec<_> = leaves.iter().map(holders_of).collect();
        // A log never becomes empty again, so a server whose given log is empty always had an empty log. The other
        // servers are interchangeable.
        sets.resize(tree.servers_where(|log| log != LogEnd::EMPTY).len(), existing);
        sets.resize(tree.logs.len(), ClassSet::only(classes.of(LogEnd::EMPTY)));
        Self::starting_at(classes, sets, stage)
    }

    fn starting_at(classes: Arc<Classes>, mut sets: Vec<ClassSet>, stage: usize) -> Self {
        sets.resize(SERVERS_MAX, ClassSet::EMPTY);
        let sets = sets.try_into().expect("the length was just set");
        let depth = Depth { late_elections: 0, stage, elections: 0 };
        Self {
            uncovered: vec![Vec::new(); classes.stages.len()],
            classes,
            states: Vec::new(),
            new_states: vec![State { sets, depth, next: None, is_covered: false }],
            tasks: BinaryHeap::new(),
            late_elections: 0,
        }
    }

    /// The search's progress: it has tried all runs with fewer late elections than this.
    pub(super) fn late_elections(&self) -> u64 {
        self.late_elections
    }

    /// Does a small amount of work, and adds its cost to `work`.
    pub(super) fn step(&mut self, work: &mut u64) -> Progress {
        *work += STATE_WORK;
        if let Some(state) = self.new_states.pop() {
            if state.depth.stage == 0 {
                self.states.push(state);
                return Progress::Found(self.states.len() - 1);
            }
            self.admit(state, work);
        } else if let Some(Reverse(task)) = self.tasks.pop() {
            self.late_elections = task.depth.late_elections;
            if !self.states[task.state].is_covered {
                self.try_next_leader(task);
            }
        } else {
            return Progress::Exhausted;
        }
        Progress::Continues
    }

    fn servers(&self) -> usize {
        self.classes.tree.logs.len()
    }

    /// Keeps a new state and queues its elections, unless it is covered by a known state that took no more elections.
    fn admit(&mut self, state: State, work: &mut u64) {
        let id = self.states.len();
        let sorted = SortedState::of(&state.sets, id);
        let size = sorted.sizes.iter().map(|size| u32::from(*size)).sum();
        let mut depth = state.depth;
        let known = &mut self.uncovered[depth.stage];
        let states = &mut self.states;
        let is_no_deeper = |left: Depth, right: Depth| {
            left.late_elections <= right.late_elections && left.elections <= right.elections
        };
        let is_covered = known
            .iter()
            .rev()
            .any(|old| old.covers(&sorted, work) && is_no_deeper(states[old.state].depth, depth));
        if is_covered {
            return;
        }
        known.retain(|old| {
            let is_covered =
                sorted.covers(old, work) && is_no_deeper(depth, states[old.state].depth);
            if is_covered {
                states[old.state].is_covered = true;
            }
            !is_covered
        });
        known.push(sorted);
        let sets = state.sets;
        states.push(state);
        if let Stage::Gap { terms, .. } = self.classes.stages[depth.stage] {
            // Either the gap had no further election, or it had one more, if a term is left for that.
            self.leave_stage(sets, depth, (id, None));
            if depth.elections == terms {
                return;
            }
            depth.elections += 1;
            depth.late_elections += u64::from(depth.stage == self.classes.stages.len() - 1);
        }
        let task = Task { depth, size: Reverse(size), state: id, leader: 0, logs: sets[0] };
        self.tasks.push(Reverse(task));
    }

    /// Moves back to the previous stage, if every server can have a log that exists by then.
    fn leave_stage(&mut self, sets: Sets, depth: Depth, next: (usize, Option<Election>)) {
        let existing = self.classes.existing_before(depth.stage);
        let sets = sets.map(|set| set.intersection(existing));
        if !sets[..self.servers()].contains(&ClassSet::EMPTY) {
            let depth = Depth { stage: depth.stage - 1, elections: 0, ..depth };
            self.new_states.push(State { sets, depth, next: Some(next), is_covered: false });
        }
    }

    /// Tries one log for the task's leader, and queues the rest of the task.
    fn try_next_leader(&mut self, mut task: Task) {
        let classes = Arc::clone(&self.classes);
        let stage = task.depth.stage;
        let leader = task.leader;
        let sets = self.states[task.state].sets;
        if let Stage::Term { end } = classes.stages[stage] {
            // A leader ends its term with all of that term's entries.
            task.logs =
                task.logs.difference(classes.existing_before(stage)).at_least(classes.of(end));
        }
        let Some(after) = task.logs.last() else {
            // Servers with equal sets are interchangeable, so only the first is tried.
            let is_new = |server: &usize| !sets[..*server].contains(&sets[*server]);
            if let Some(leader) = (leader + 1..self.servers()).find(is_new) {
                self.tasks.push(Reverse(Task { leader, logs: sets[leader], ..task }));
            }
            return;
        };
        let class = &classes.all[after];
        let logs_before = match classes.stages[stage] {
            Stage::Term { end } => ClassSet::only(classes.of(classes.tree.base(end.term))),
            // In a gap, the leader may have appended any part of its lost tail.
            _ if class.stage == stage => class.prefixes.at_least(classes.of(class.surviving)),
            _ => ClassSet::only(after),
        };
        for before in logs_before.iter() {
            self.undo(task, Election { leader, before, after });
        }
        self.tasks.push(Reverse(Task { logs: task.logs.without(after), ..task }));
    }

    /// Adds the states before an election, one for each choice of voters.
    fn undo(&mut self, task: Task, election: Election) {
        let classes = Arc::clone(&self.classes);
        let stage = task.depth.stage;
        let is_gap = matches!(classes.stages[stage], Stage::Gap { .. });
        let existing = classes.existing_before(stage + usize::from(is_gap));
        let later_sets = self.states[task.state].sets;
        // Step 2: a follower may have had any log that the leader could repair.
        let mut sets = later_sets.map(|set| {
            let longest_copy = set.intersection(classes.all[election.after].prefixes).last();
            let repairable =
                longest_copy.map_or(ClassSet::EMPTY, |copy| classes.all[copy].repairable);
            set.union(repairable).intersection(existing)
        });
        sets[election.leader] = ClassSet::only(election.before);
        // An election in a gap is optional, so skip it unless it adds a log to some server's set.
        let is_useless =
            is_gap && sets.iter().zip(later_sets).all(|(set, later)| set.is_subset(later));
        if is_useless || sets[..self.servers()].contains(&ClassSet::EMPTY) {
            return;
        }
        // Step 3: some servers would vote for the leader whichever of their logs they have. Choose the rest of the
        // majority.
        let voters = classes.all[election.before].voters;
        let certain_votes =
            sets[..self.servers()].iter().filter(|set| set.is_subset(voters)).count();
        let missing = classes.tree.votes(NodeId(1)).needed().saturating_sub(certain_votes);
        let is_undecided = |server: &usize| {
            !sets[*server].intersection(voters).is_empty() && !sets[*server].is_subset(voters)
        };
        let undecided: Vec<_> = (0..self.servers()).filter(is_undecided).collect();
        for chosen in combinations(&undecided, missing) {
            let mut sets = sets;
            for server in chosen {
                sets[server] = sets[server].intersection(voters);
            }
            let next = (task.state, Some(election));
            if is_gap {
                let depth = task.depth;
                self.new_states.push(State { sets, depth, next: Some(next), is_covered: false });
            } else {
                self.leave_stage(sets, task.depth, next);
            }
        }
    }

    /// Replays a found run with real logs. Returns `None` if that fails, which can happen because classes
    /// over-approximate.
    pub(super) fn rounds(&self, found: usize) -> Option<Vec<Round>> {
        let classes = &*self.classes;
        let mut tree = LogTree::empty(self.servers());
        let mut current = vec![classes.of(LogEnd::EMPTY); self.servers()];
        let mut rounds: Vec<Round> = Vec::new();
        let mut state = &self.states[found];
        while let Some((next, election)) = state.next {
            state = &self.states[next];
            let Some(Election { leader, before, after }) = election else { continue };
            current[leader] = after;
            let leader = NodeId::at_slot(leader);
            if !tree.votes(leader).is_enough() {
                return None;
            }
            let (term, appended) = match classes.stages[state.depth.stage] {
                Stage::Term { end } => {
                    let lost_entries = u64::from(classes.all[after].has_lost_tail);
                    (end.term, end.index.above(tree.log(leader).index) + lost_entries)
                }
                Stage::Gap { first, .. } => {
                    let last_term = rounds.last().map_or(Term::ZERO, |round| round.term);
                    (first.max(last_term.next()), u64::from(after != before))
                }
                Stage::Start => return None,
            };
            tree.append(leader, term, appended);
            let mut copies = Vec::new();
            for follower in tree.servers().filter(|server| *server != leader) {
                let slot = follower.slot();
                let copy = self.choose_copy(follower, current[slot], state.sets[slot], after)?;
                if copy != current[slot] {
                    let log = self.prefix_in_class(&tree, tree.log(leader), copy)?;
                    if tree.has(tree.log(follower), log) {
                        return None;
                    }
                    current[slot] = copy;
                    tree.logs[slot] = log;
                    copies.push((follower, log));
                }
            }
            rounds.push(Round { term, leader, appended, copies });
        }
        Some(rounds)
    }

    /// Chooses a follower's log at the end of a term, from `allowed`. If possible, it copies more of its given log from the
    /// leader. Otherwise it keeps `current`, or copies as little as it must.
    fn choose_copy(
        &self,
        follower: NodeId,
        current: ClassId,
        allowed: ClassSet,
        leader_log: ClassId,
    ) -> Option<ClassId> {
        let classes = &*self.classes;
        let offered = allowed.intersection(classes.all[leader_log].prefixes);
        let wanted = classes.all[classes.of(classes.tree.log(follower))].prefixes;
        let progress =
            offered.intersection(wanted).difference(classes.all[current].prefixes).last();
        if progress.is_some() || allowed.contains(current) {
            return Some(progress.unwrap_or(current));
        }
        offered.iter().find(|copy| classes.all[*copy].repairable.contains(current))
    }

    /// The longest prefix of a leader's log that is in a class.
    fn prefix_in_class(&self, tree: &LogTree, log: LogEnd, class: ClassId) -> Option<LogEnd> {
        let class = &self.classes.all[class];
        if !class.has_lost_tail {
            return Some(class.surviving);
        }
        let mut tail_runs = tree.runs(log).take_while(|run| *run > class.surviving);
        tail_runs.find(|run| self.classes.stage_of(run.term) == class.stage)
    }
}

/// All ways to choose `count` of the servers. Each bit of a mask says whether one server is chosen.
fn combinations(
    servers: &[usize],
    count: usize,
) -> impl Iterator<Item = impl Iterator<Item = usize>> {
    let masks =
        (0..1_u32 << servers.len()).rev().filter(move |mask| mask.count_ones() as usize == count);
    masks.map(move |mask| {
        (0..servers.len()).filter(move |bit| mask & (1 << bit) != 0).map(move |bit| servers[bit])
    })
}

impl SortedState {
    fn of(sets: &Sets, state: usize) -> Self {
        let mut sets = *sets;
        sets.sort_unstable_by_key(|set| set.len());
        let mut sizes = [0; 16];
        for (size, set) in sizes.iter_mut().zip(sets) {
            *size = u8::try_from(set.len()).expect("a set has 128 bits");
        }
        Self { sizes, sets, state }
    }

    /// Whether each set of `other` can be paired with a distinct superset in `self`. The pairing is greedy, so it can
    /// miss a match, which only makes the search slower.
    fn covers(&self, other: &Self, work: &mut u64) -> bool {
        *work += 1;
        // Without an early exit, this compiles to a few vector instructions.
        let sizes = self.sizes.iter().zip(other.sizes);
        if sizes.fold(0, |excess, (own, other)| excess | other.saturating_sub(*own)) > 0 {
            return false;
        }
        *work += COMPARISON_WORK;
        let mut unused = self.sets;
        other.sets.iter().rev().take_while(|set| !set.is_empty()).all(|set| {
            let superset = unused.iter_mut().find(|own| set.is_subset(**own));
            superset.map(std::mem::take).is_some()
        })
    }
}
