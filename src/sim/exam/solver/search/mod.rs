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
//! The [constraints](super::constraints) add a [`Context`] to each state. A server is absent until the search gets back to
//! its own term, which the search chooses if it is not given. A commit index is passed back from follower to leader, until
//! the search finds a leader that had an entry from its own term on a majority.
//!
//! This file orders the work and drops covered states. [`undo`] has the three steps, and [`replay`] runs the elections
//! forwards with real logs.

mod replay;
mod undo;

pub(crate) use replay::History;

use super::class_set::{ClassId, ClassSet};
use super::classes::{Classes, Stage};
use super::constraints::Ballot;
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::sim::exam::model::given::SERVERS_MAX;
use crate::sim::explain::facts::log_tree::LogEnd;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::sync::Arc;
use undo::Obstacle;

/// The cost of comparing two states in full, and the cost of creating a state. Comparing only their sizes costs 1.
const COMPARISON_WORK: u64 = 12;
const STATE_WORK: u64 = 60;
/// The cost of the first state with a given context.
const CONTEXT_WORK: u64 = 300;
/// The work of preparing a search, and of checking a run that it has found.
pub(crate) const SETUP_WORK: u64 = 5_000;
/// The reason for a no, if there is no more specific one.
pub(crate) const NO_RUN: &str = "no sequence of elections produces it";
/// The class of the empty log.
const NO_ENTRY: ClassId = 0;

/// A set for each server, padded with empty sets.
type Sets = [ClassSet; SERVERS_MAX];

#[derive(Clone, Copy, Debug)]
struct Leadership {
    leader: usize,
    /// The leader's log when it wins, and at the end of its term.
    before: ClassId,
    after: ClassId,
}

/// How far back in time a state is. The search expands the state with the lowest `Depth` first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Depth {
    /// The terms undone in the last stage.
    late_elections: u64,
    /// The stage whose terms are undone next.
    stage: usize,
    /// The terms undone in this stage.
    elections: u64,
}

/// What the constraints still require of the run before a state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Context {
    /// The servers whose own terms are lower than the term to undo next, and those whose own term it is.
    absent: NodeSet,
    ending: NodeSet,
    /// For each server, the last entry that it must know to be committed.
    known: [ClassId; SERVERS_MAX],
    /// The entry that becomes committed in the term to undo next.
    committed: ClassId,
}

/// The step from a state to the next one in time.
#[derive(Clone, Copy, Debug)]
enum Step {
    Nothing,
    /// A term, which may have had no leader.
    Term(Option<Leadership>),
}

#[derive(Clone, Debug)]
struct State {
    sets: Sets,
    depth: Depth,
    context: Context,
    /// The index of the next state in time, and the step that leads there.
    next: Option<(usize, Step)>,
    is_covered: bool,
}

/// A stage and a context, in a form that is ordered.
type GroupKey = (usize, [u16; 2], [ClassId; SERVERS_MAX], ClassId);

/// The states that have the same stage and context.
#[derive(Clone, Debug)]
struct Group {
    /// `None` if the votes of the ending servers cannot occur.
    ballot: Option<Ballot>,
    /// The servers that the context refers to. The others are interchangeable.
    named: NodeSet,
    /// The states that no other state covers.
    uncovered: Vec<SortedState>,
}

/// The sets of a state's interchangeable servers, by ascending size.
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
    /// How many requirements the state leaves to earlier terms.
    postponed: usize,
    /// The total size of the state's sets. States with larger sets are likelier to succeed, so they go first.
    size: Reverse<u32>,
    state: usize,
    /// `None` for a term without a leader.
    leader: Option<usize>,
    /// The logs that remain to be tried for this leader.
    logs: ClassSet,
}

pub(crate) enum Progress {
    Continues,
    /// The search has reached the empty logs. The value is the index of that state.
    Found(usize),
    Exhausted,
}

#[derive(Clone, Debug)]
pub(crate) struct Search {
    classes: Arc<Classes>,
    states: Vec<State>,
    groups: BTreeMap<GroupKey, Group>,
    /// New states that have not been compared with their groups yet.
    new_states: Vec<State>,
    tasks: BinaryHeap<Reverse<Task>>,
    late_elections: u64,
    /// The earliest stage in which a term could not be undone, and how far the best attempt got.
    obstacle: Option<(Reverse<usize>, Obstacle)>,
}

impl Search {
    pub(crate) fn new(classes: Arc<Classes>) -> Self {
        let sets = classes.tree.logs.iter().map(|log| ClassSet::only(classes.of(*log))).collect();
        let stage = classes.stages.len() - 1;
        Self::starting_at(classes, sets, stage)
    }

    /// A search that only asks whether the given entries up to `term` can all exist at the end of that term, on any servers.
    /// If they cannot, the given logs cannot occur either, and the answer can name that term.
    pub(crate) fn through(classes: Arc<Classes>, term: Term) -> Self {
        let tree = &classes.tree;
        let stage = classes.stage_of(term);
        let existing = classes.existing_before(stage + 1);
        let entries = existing.intersection(classes.set_where(|class| !class.has_lost_tail));
        // Each branch of the tree needs a server of its own that holds its last entry.
        let leaves = entries
            .iter()
            .fold(entries, |set, id| set.difference(classes.all[id].prefixes.without(id)));
        let holders_of = |leaf: ClassId| existing.intersection(classes.holders(leaf));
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
        let mut known = [NO_ENTRY; SERVERS_MAX];
        for server in classes.tree.servers() {
            known[server.slot()] = classes.of(classes.last_committed(server));
        }
        let absent = classes.constraints.bound();
        let context = Context { absent, ending: NodeSet::EMPTY, known, committed: NO_ENTRY };
        Self {
            classes,
            states: Vec::new(),
            groups: BTreeMap::new(),
            new_states: vec![State { sets, depth, context, next: None, is_covered: false }],
            tasks: BinaryHeap::new(),
            late_elections: 0,
            obstacle: None,
        }
    }

    /// The search's progress: it has tried all runs with fewer late elections than this.
    pub(crate) fn late_elections(&self) -> u64 {
        self.late_elections
    }

    /// Does a small amount of work, and adds its cost to `work`.
    pub(crate) fn step(&mut self, work: &mut u64) -> Progress {
        *work += STATE_WORK;
        if let Some(state) = self.new_states.pop() {
            if state.depth.stage == 0 {
                self.states.push(state);
                return Progress::Found(self.states.len() - 1);
            }
            if self.admit(state, work) {
                self.expand(self.states.len() - 1);
            }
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

    /// The servers that take part in the term that is undone next.
    fn present(&self, context: &Context) -> NodeSet {
        NodeSet::first(self.servers() as u64).difference(context.absent)
    }

    fn group(&self, state: usize) -> &Group {
        &self.groups[&self.states[state].group_key()]
    }

    /// Keeps a new state, unless it is covered by a known state that took no more terms. Returns whether it is kept.
    fn admit(&mut self, state: State, work: &mut u64) -> bool {
        let group = self.groups.entry(state.group_key()).or_insert_with(|| {
            *work += CONTEXT_WORK;
            Group::new(&self.classes, &state)
        });
        let states = &mut self.states;
        let named = group.named;
        let sorted = SortedState::of(state.sets, named, states.len());
        let covers_rest = |wider: &State, other: &State| {
            wider.depth.late_elections <= other.depth.late_elections
                && wider.depth.elections <= other.depth.elections
                && named.iter().all(|it| other.sets[it.slot()].is_subset(wider.sets[it.slot()]))
        };
        let mut known = group.uncovered.iter().rev();
        if known.any(|old| old.covers(&sorted, work) && covers_rest(&states[old.state], &state)) {
            return false;
        }
        group.uncovered.retain(|old| {
            let is_covered = sorted.covers(old, work) && covers_rest(&state, &states[old.state]);
            if is_covered {
                states[old.state].is_covered = true;
            }
            !is_covered
        });
        group.uncovered.push(sorted);
        states.push(state);
        true
    }

    /// Queues everything that can have come before a state.
    fn expand(&mut self, id: usize) {
        let State { sets, mut depth, context, .. } = self.states[id];
        let mut needs_leader = true;
        if let Stage::Gap { terms, .. } = self.classes.stages[depth.stage] {
            // Either the gap had no further term that matters, or it had one more, if a term is left for that.
            if context.ending.is_empty() {
                self.leave_stage(sets, depth, context, (id, Step::Nothing));
            }
            if depth.elections == terms {
                return;
            }
            depth.elections += 1;
            depth.late_elections += u64::from(depth.stage == self.classes.stages.len() - 1);
            needs_leader =
                !context.ending.intersection(self.classes.constraints.leaders).is_empty();
        }
        if context.committed == NO_ENTRY {
            self.choose_ending_server(id);
            self.choose_committed_entry(id);
        }
        if self.group(id).ballot.is_none() {
            return;
        }
        let postponed = context.absent.len() + usize::from(context.committed == NO_ENTRY);
        let size = Reverse(sets.iter().map(|set| set.len()).sum());
        let task = Task { depth, postponed, size, state: id, leader: Some(0), logs: sets[0] };
        self.tasks.push(Reverse(task));
        if needs_leader {
            self.note_obstacle(depth.stage, Obstacle::MissingEntries);
        } else if !context.ending.is_empty() {
            self.tasks.push(Reverse(Task { leader: None, ..task }));
        }
    }

    /// Adds the states in which one more server, whose term is not given, has the next term to undo as its own.
    fn choose_ending_server(&mut self, id: usize) {
        let state = State { next: Some((id, Step::Nothing)), ..self.states[id] };
        let is_free = |server: &NodeId| self.classes.constraints.term(*server).is_none();
        // The servers are chosen in order, so that each set of them is tried once.
        let last = state.context.ending.iter().filter(is_free).last();
        for server in state.context.absent.iter().filter(is_free).filter(|it| Some(*it) > last) {
            let mut context = state.context;
            context.absent.remove(server);
            context.ending.insert(server);
            self.new_states.push(State { context, ..state });
        }
    }

    /// Moves back to the previous stage, if every server can have a log that exists by then.
    fn leave_stage(&mut self, sets: Sets, depth: Depth, context: Context, next: (usize, Step)) {
        let Classes { stages, constraints, .. } = &*self.classes;
        let existing = self.classes.existing_before(depth.stage);
        let sets = sets.map(|set| set.intersection(existing));
        let depth = Depth { stage: depth.stage - 1, elections: 0, ..depth };
        let votes_in_term_0 =
            depth.stage == 0 && context.absent.iter().any(|it| constraints.candidate(it).is_some());
        if sets[..self.servers()].contains(&ClassSet::EMPTY) || votes_in_term_0 {
            return;
        }
        let term = Some(stages[depth.stage].first_term());
        let ending = context.absent.iter().filter(|it| constraints.term(*it) == term).collect();
        let context = Context { absent: context.absent.difference(ending), ending, ..context };
        self.new_states.push(State { sets, depth, context, next: Some(next), is_covered: false });
    }
}

impl State {
    fn group_key(&self) -> GroupKey {
        let Context { absent, ending, known, committed } = self.context;
        let masks = [absent, ending].map(|set| set.iter().map(|it| 1 << it.slot()).sum());
        (self.depth.stage, masks, known, committed)
    }
}

impl Group {
    fn new(classes: &Classes, state: &State) -> Self {
        let Context { absent, ending, known, .. } = state.context;
        let constraints = &classes.constraints;
        let stage = classes.stages[state.depth.stage];
        let has_entries = matches!(stage, Stage::Term { .. });
        let bound = absent.union(ending);
        let candidates = bound.iter().filter_map(|it| constraints.candidate(it)).collect();
        let knowing = constraints.servers_where(|it| known[it.slot()] != NO_ENTRY);
        Self {
            ballot: constraints.ballot(stage.first_term(), absent, ending, has_entries).ok(),
            named: bound.union(candidates).union(knowing),
            uncovered: Vec::new(),
        }
    }
}

impl SortedState {
    fn of(mut sets: Sets, named: NodeSet, state: usize) -> Self {
        for server in named.iter() {
            sets[server.slot()] = ClassSet::EMPTY;
        }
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
