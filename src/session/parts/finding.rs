//! The window's `find`: a search for the shortest path from the current moment to a condition.
//!
//! The search ([`crate::sim::search`]) works on copies, in slices like any long instruction. Clocks do not tick in it: timers
//! fire and messages arrive one by one. A path that it finds is carried out as actions, which are undone together.

use crate::raft::node::event::words::actions;
use crate::sim::cluster::{Action, Cluster, ClusterView, EventBuffer, Setup};
use crate::sim::play::condition::Condition;
use crate::sim::play::names::NamesInUse;
use crate::sim::play::parse_line;
use crate::sim::play::print::{action_text, condition_text};
use crate::sim::play::run::Run;
use crate::sim::play::statement::{Instruction, Statement};
use crate::sim::search::walk::COPIES;
use crate::sim::search::wanted::ConditionGoal;
use crate::sim::search::{BreadthFirstSearch, CHANGES, Moves, SearchStatus};
use std::fmt;

/// The default budget of states.
pub const STATES: usize = 200_000;
/// How many states are searched before a student's claim that a task is impossible is accepted.
const CLAIM_STATES: usize = 50_000;
/// The largest budget.
pub const STATES_MAX: usize = 10_000_000;
/// One move of a search costs about this many steps of a cluster.
const STEPS_PER_MOVE: usize = 40;
/// The memory per visited state, for the move that reached it and its hash table entry.
const STATE_BYTES: u64 = 96;
/// The error message for a `find` whose argument has several statements.
pub const ONE_CONDITION: &str = "find one condition at a time; `and` joins several";
/// The keyword before the budget.
const MAX_KEYWORD: &str = "max";

/// A search in progress.
#[derive(Clone, Debug)]
pub struct PathSearch {
    bfs: BreadthFirstSearch<ConditionGoal>,
    budget: usize,
    /// The search checks a student's claim, so its path is not carried out.
    checks_claim: bool,
}

/// The result of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct SearchResult {
    /// The condition, as text.
    pub condition: String,
    pub status: SearchStatus,
    /// The actions that make the condition hold. Empty if it already holds, or if no path was found.
    pub way: Vec<Action>,
    /// How many states were visited.
    pub states: usize,
    /// Every path of up to this many actions was tried.
    pub depth: usize,
    /// The section of the paper that proves the condition impossible, if there is one and every rule is on.
    pub source: Option<&'static str>,
}

impl PathSearch {
    /// A search that checks a student's claim that these moves cannot reach a condition.
    pub(in crate::session) fn for_claim(
        condition: Condition,
        moves: Moves,
        run: &Run,
        bytes_max: u64,
    ) -> Self {
        Self { checks_claim: true, ..Self::new(condition, moves, run, bytes_max, CLAIM_STATES) }
    }

    /// A search from `run` that visits at most `budget` states, or as many as fit in `bytes_max`.
    pub(in crate::session) fn new(
        condition: Condition,
        moves: Moves,
        run: &Run,
        bytes_max: u64,
        budget: usize,
    ) -> Self {
        let goal = ConditionGoal::new(condition);
        let symmetric_nodes = goal.alike(run.view().node_count() as u64);
        let path_memory = goal.memory(run.observations(), run.checker());
        // Half of the memory for states, half for copies of the cluster.
        let half_bytes = bytes_max / 2;
        let copy_bytes = run.view().own_bytes() + run.checker().own_bytes();
        let copies_max = usize::try_from(half_bytes).unwrap_or(usize::MAX) / (2 * copy_bytes);
        let states_max = usize::try_from(half_bytes / STATE_BYTES).unwrap_or(usize::MAX);
        let budget = budget.min(states_max);
        let start = run.cluster().clone().without_trace_hash();
        let bfs = BreadthFirstSearch::new(goal, start, path_memory, moves, budget)
            .with_symmetric_nodes(symmetric_nodes)
            .keeping(copies_max.min(COPIES));
        Self { bfs, budget, checks_claim: false }
    }

    /// Searches for about as long as `steps` steps of a cluster take.
    pub(super) fn work(&mut self, steps: usize) -> SearchStatus {
        self.bfs.work((steps / STEPS_PER_MOVE).max(1))
    }

    pub(in crate::session) fn checks_claim(&self) -> bool {
        self.checks_claim
    }

    pub fn condition(&self) -> String {
        condition_text(self.bfs.goal().condition())
    }

    pub(crate) fn result(&self) -> SearchResult {
        SearchResult {
            condition: self.condition(),
            status: self.bfs.status(),
            way: self.path(),
            states: self.bfs.states(),
            depth: self.bfs.depth(),
            source: self.proof_section(),
        }
    }

    /// The section of the paper that proves the condition impossible. The paper's proofs apply only with every rule on.
    fn proof_section(&self) -> Option<&'static str> {
        if !self.bfs.start().view().rules().all_hold() {
            return None;
        }
        self.bfs.goal().condition().parts().iter().find_map(|part| match part {
            Condition::Violation { invariant, is: true } => Some(invariant.row().source),
            _ => None,
        })
    }

    /// Converts the path's moves to actions. Replays them, because a move's action depends on the cluster's state.
    fn path(&self) -> Vec<Action> {
        let mut cluster: Cluster = self.bfs.start().clone();
        let mut buffer = EventBuffer::default();
        let mut path = Vec::new();
        for next_move in self.bfs.path_to_goal() {
            let action = next_move.action(cluster.view());
            cluster
                .act(&action, &mut buffer)
                .expect("the search has made this move from this state");
            buffer.clear();
            path.push(action);
        }
        path
    }
}

impl fmt::Display for PathSearch {
    /// The progress: `12000 of 100000 states, every path of up to 4 actions`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let states = self.bfs.states();
        let depth = self.bfs.depth();
        write!(f, "{states} of {} states, every path of up to {}", self.budget, actions(depth))
    }
}

impl fmt::Display for SearchResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { condition, states, .. } = self;
        let depth = actions(self.depth);
        match self.status {
            SearchStatus::Found if self.way.is_empty() => write!(f, "{condition} already holds"),
            SearchStatus::Found => {
                write!(f, "found in {}: {}", actions(self.way.len()), self.way_text())
            }
            SearchStatus::More => write!(
                f,
                "stopped: {condition} holds in none of {states} states, on paths of up to {depth}"
            ),
            SearchStatus::OverBudget => write!(
                f,
                "not found: {condition} holds in none of {states} states, on paths of up to {depth}; {}",
                self.no_proof_clause()
            ),
            SearchStatus::Exhausted => write!(
                f,
                "not found: {condition} holds in none of the {states} states that a search can reach; {}",
                self.no_proof_clause()
            ),
        }
    }
}

impl SearchResult {
    fn no_proof_clause(&self) -> String {
        match self.source {
            Some(source) => format!("that is not a proof; see {source} of the paper"),
            None => "that is not a proof".to_owned(),
        }
    }

    /// The path as one line of the play language.
    pub fn way_text(&self) -> String {
        self.way_texts().join("; ")
    }

    /// The path as statements.
    pub fn way_texts(&self) -> Vec<String> {
        self.way.iter().map(action_text).collect()
    }
}

/// Parses the argument of `find` into its condition and its budget of states.
pub(in crate::session) fn parse_search(
    line: &str,
    states: usize,
    view: ClusterView<'_>,
    setup: &Setup,
    names: &NamesInUse,
) -> Result<(Condition, usize), String> {
    if line.trim().is_empty() {
        return Err("`find` needs a condition, such as `find leaders >= 2`".to_owned());
    }
    // The condition may name servers that are added on the way.
    let mut names = names.clone();
    names.extend_servers(view.node_count() as u64 + 2 * CHANGES);
    let statements = parse_line(&format!("until {line}"), setup, &names)
        .map_err(|error| error.fault.to_string())?;
    let second_last_word = line.split_whitespace().rev().nth(1);
    let has_max = second_last_word == Some(MAX_KEYWORD);
    match &statements[..] {
        [Statement { what: Instruction::Until { condition, max }, .. }] => {
            let budget = if has_max { usize::try_from(*max).unwrap_or(STATES_MAX) } else { states };
            Ok((condition.clone(), budget.clamp(1, STATES_MAX)))
        }
        _ => Err(ONE_CONDITION.to_owned()),
    }
}
