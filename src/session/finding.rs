//! The window's `find`: a search for the shortest path from the current moment to a condition.
//!
//! The search ([`crate::sim::search`]) works on copies, in slices like any long instruction. Clocks do not tick in it: timers
//! fire and messages arrive one by one. A path that it finds is carried out as actions, which are undone together.

use super::simulation::{Simulation, StatementOutcome};
use crate::raft::node::event::words::actions;
use crate::sim::cluster::{Action, Cluster, EventBuffer};
use crate::sim::play::condition::Condition;
use crate::sim::play::parse_line;
use crate::sim::play::print::{action_text, condition_text};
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
    fn new(condition: Condition, moves: Moves, simulation: &Simulation, budget: usize) -> Self {
        let run = simulation.trial_copy();
        let goal = ConditionGoal::new(condition);
        let symmetric_nodes = goal.alike(run.view().node_count() as u64);
        let path_memory = goal.memory(run.observations(), run.checker());
        // Half of the memory for states, half for copies of the cluster.
        let half_bytes = simulation.history.bytes_max() / 2;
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

#[doc(hidden)]
impl Simulation {
    /// Starts a search for the condition in `line`. Visits at most `states` states, unless the line ends in `max N`.
    /// The error is a message for the user.
    pub fn find(&mut self, line: &str, states: usize) -> Result<(), String> {
        let (condition, budget) = self.parse_search(line, states)?;
        self.player.end_auto_ticks();
        self.player.search =
            Some(Box::new(PathSearch::new(condition, Moves::by_hand(), self, budget)));
        Ok(())
    }

    /// Starts a search that checks a student's claim that these moves cannot reach a condition.
    pub(super) fn start_claim_search(&mut self, condition: Condition, moves: Moves) {
        let search = PathSearch::new(condition, moves, self, CLAIM_STATES);
        self.player.search = Some(Box::new(PathSearch { checks_claim: true, ..search }));
    }

    pub(crate) fn current_search(&self) -> Option<&PathSearch> {
        self.player.search.as_deref()
    }

    /// Parses the argument of `find` into its condition and its budget of states.
    fn parse_search(&self, line: &str, states: usize) -> Result<(Condition, usize), String> {
        if line.trim().is_empty() {
            return Err("`find` needs a condition, such as `find leaders >= 2`".to_owned());
        }
        // The condition may name servers that are added on the way.
        let mut names = self.names().clone();
        names.extend_servers(self.view().node_count() as u64 + 2 * CHANGES);
        let statements = parse_line(&format!("until {line}"), self.setup(), &names)
            .map_err(|error| error.fault.to_string())?;
        let second_last_word = line.split_whitespace().rev().nth(1);
        let has_max = second_last_word == Some(MAX_KEYWORD);
        match &statements[..] {
            [Statement { what: Instruction::Until { condition, max }, .. }] => {
                let budget =
                    if has_max { usize::try_from(*max).unwrap_or(STATES_MAX) } else { states };
                Ok((condition.clone(), budget.clamp(1, STATES_MAX)))
            }
            _ => Err(ONE_CONDITION.to_owned()),
        }
    }

    /// Continues the search, and at its end queues the path that it found.
    pub(super) fn continue_search(&mut self, steps: usize) -> Option<StatementOutcome> {
        let search = self.player.search.as_mut()?;
        let moves = (steps / STEPS_PER_MOVE).max(1);
        if search.bfs.work(moves) == SearchStatus::More {
            return None;
        }
        let result = search.result();
        let checks_claim = search.checks_claim;
        self.player.search = None;
        if checks_claim {
            self.judge_claim(&result);
            return Some(StatementOutcome::Done);
        }
        if !result.way.is_empty() {
            let has_woken_servers = self.prepare_user_action();
            for (index, action) in result.way.iter().enumerate() {
                let undo_with_previous = has_woken_servers || index > 0;
                self.player.queue_action(action.clone(), undo_with_previous);
            }
        }
        Some(StatementOutcome::SearchEnded(result))
    }
}
