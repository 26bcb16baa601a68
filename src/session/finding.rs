//! Looking for the shortest way from the present moment to a condition, and going it.
//!
//! The search walks over copies while nothing here changes ([`crate::search`]), in slices like any long instruction.
//! Time stands still in it: clocks do not tick, timers fire and messages arrive one by one. A way that is found is done
//! as actions, one after the other, undone together. Where none is found, what is told is how far was looked.

use super::simulation::{Simulation, StatementOutcome};
use crate::cluster::{Action, Cluster, Happenings};
use crate::node::Rules;
use crate::node::event::words::actions;
use crate::play::condition::Condition;
use crate::play::parse_line;
use crate::play::print::{action_text, condition_text};
use crate::play::statement::{Instruction, Statement};
use crate::search::walk::COPIES;
use crate::search::wanted::Wanted;
use crate::search::{CHANGES, Moves, Walk, WalkStatus};
use std::fmt;

/// How many states a search looks at where nobody says otherwise.
pub const STATES: usize = 200_000;
/// How many states a search looks at before a student hears that something cannot be done.
const CLAIM_STATES: usize = 50_000;
/// The most that may be asked for.
pub const STATES_MAX: usize = 10_000_000;
/// A move on a search is as much work as this many steps of a cluster, about.
const STEPS_A_MOVE: usize = 40;
/// What a state that was seen takes, in bytes: how it was reached, and its place in the table of hashes.
const STATE_BYTES: u64 = 96;
/// What there is to say where several statements stand in the place of a condition.
pub const ONE_CONDITION: &str = "find one condition at a time; `and` joins several";
/// The word before how many states are looked at.
const MAX: &str = "max";

#[derive(Clone, Debug)]
pub struct PathSearch {
    walk: Walk<Wanted>,
    budget: usize,
    /// The way is only told, not gone: a student claims that there is none.
    is_claim: bool,
}

#[deprecated = "`SearchResult`"]
pub type Sought = SearchResult;
#[deprecated = "`PathSearch`"]
pub type Finding = PathSearch;

/// What a search came to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SearchResult {
    /// What was looked for, as it is written.
    pub condition: String,
    pub status: WalkStatus,
    /// The actions that lead there; none where it holds already, or was not found.
    pub way: Vec<Action>,
    /// How many states were looked at.
    pub states: usize,
    /// Every way of up to this many actions was looked at.
    pub depth: usize,
    /// Where the paper says why it cannot be, if it does and no rule is broken.
    pub source: Option<&'static str>,
}

impl PathSearch {
    fn new(condition: Condition, moves: Moves, simulation: &Simulation, budget: usize) -> Self {
        let present = simulation.trial_copy();
        let wanted = Wanted::new(condition);
        let alike = wanted.alike(present.view().node_count() as u64);
        let memory = wanted.memory(present.observations(), present.checker());
        // Half of the memory for states, half for copies.
        let half = simulation.history.bytes_max() / 2;
        let copy = present.view().own_bytes() + present.checker().own_bytes();
        let copies = usize::try_from(half).unwrap_or(usize::MAX) / (2 * copy);
        let budget = budget.min(usize::try_from(half / STATE_BYTES).unwrap_or(usize::MAX));
        let start = present.cluster().clone().without_trace_hash();
        let walk = Walk::new(wanted, start, memory, moves, budget).with_symmetric_nodes(alike);
        Self { walk: walk.keeping(copies.min(COPIES)), budget, is_claim: false }
    }

    pub fn condition(&self) -> String {
        condition_text(self.walk.goal().condition())
    }

    /// How it stands, and what came of it if it has ended.
    pub fn sought(&self) -> SearchResult {
        SearchResult {
            condition: self.condition(),
            status: self.walk.status(),
            way: self.way(),
            states: self.walk.states(),
            depth: self.walk.depth(),
            source: self.source(),
        }
    }

    /// A search proves nothing; what the invariants rest on is argued elsewhere, for rules that are all in force.
    fn source(&self) -> Option<&'static str> {
        let mut parts = self.walk.goal().condition().parts().iter();
        let source = parts.find_map(|part| match part {
            Condition::Violation { invariant, is: true } => Some(invariant.row().source),
            _ => None,
        });
        source.filter(|_| self.walk.start().view().rules() == Rules::ALL)
    }

    /// The way as actions, in the words that each has in its moment.
    fn way(&self) -> Vec<Action> {
        let mut cluster: Cluster = self.walk.start().clone();
        let mut happened = Happenings::default();
        let mut way = Vec::new();
        for made in self.walk.way() {
            let action = made.action(cluster.view());
            // It was done like this on the search.
            let _ = cluster.act(&action, &mut happened);
            happened.clear();
            way.push(action);
        }
        way
    }
}

impl fmt::Display for PathSearch {
    /// How far it has come: `12000 of 100000 states, every way of up to 4 actions`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (states, depth) = (self.walk.states(), self.walk.depth());
        write!(f, "{states} of {} states, every path of up to {}", self.budget, actions(depth))
    }
}

impl fmt::Display for SearchResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (condition, states, depth) = (&self.condition, self.states, actions(self.depth));
        match self.status {
            WalkStatus::Found if self.way.is_empty() => write!(f, "{condition} already holds"),
            WalkStatus::Found => {
                let (count, way) = (actions(self.way.len()), self.way_text());
                write!(f, "found in {count}: {way}")
            }
            WalkStatus::More => write!(
                f,
                "stopped: {condition} holds in none of {states} states, on paths of up to {depth}"
            ),
            WalkStatus::OverBudget => write!(
                f,
                "not found: {condition} holds in none of {states} states, on paths of up to {depth}; {}",
                self.no_proof()
            ),
            WalkStatus::Exhausted => write!(
                f,
                "not found: {condition} holds in none of the {states} states that a search can reach; {}",
                self.no_proof()
            ),
        }
    }
}

impl SearchResult {
    fn no_proof(&self) -> String {
        let source = self.source.map(|source| format!("; see {source} of the paper"));
        format!("that is not a proof{}", source.unwrap_or_default())
    }

    /// The way as a line of the play language.
    pub fn way_text(&self) -> String {
        self.way_texts().join("; ")
    }

    /// The way as statements of the play language.
    pub fn way_texts(&self) -> Vec<String> {
        self.way.iter().map(action_text).collect()
    }
}

impl Simulation {
    /// Begins to look for a condition, in at most this many states, or as many as `max` after it says; a sentence where
    /// it is no condition.
    pub fn find(&mut self, line: &str, states: usize) -> Result<(), String> {
        let (condition, budget) = self.read_wanted(line, states)?;
        self.player.end_run();
        self.player.finding =
            Some(Box::new(PathSearch::new(condition, Moves::by_hand(), self, budget)));
        Ok(())
    }

    /// Begins to look whether a student is right who claims that a condition cannot be reached with these moves.
    pub(super) fn check_claim(&mut self, condition: Condition, moves: Moves) {
        let finding = PathSearch::new(condition, moves, self, CLAIM_STATES);
        self.player.finding = Some(Box::new(PathSearch { is_claim: true, ..finding }));
    }

    pub fn finding(&self) -> Option<&PathSearch> {
        self.player.finding.as_deref()
    }

    fn read_wanted(&self, line: &str, states: usize) -> Result<(Condition, usize), String> {
        if line.trim().is_empty() {
            return Err("`find` needs a condition, such as `find leaders >= 2`".to_owned());
        }
        // It may be about servers that are taken in on the way, as learners or as voters.
        let mut names = self.names().clone();
        names.extend_servers(self.view().node_count() as u64 + 2 * CHANGES);
        let statements = parse_line(&format!("until {line}"), self.setup(), &names)
            .map_err(|mistake| mistake.fault.to_string())?;
        let is_bounded = line.split_whitespace().rev().nth(1) == Some(MAX);
        match &statements[..] {
            [Statement { what: Instruction::Until { condition, max }, .. }] => {
                let asked = usize::try_from(*max).unwrap_or(STATES_MAX);
                let budget = if is_bounded { asked } else { states };
                Ok((condition.clone(), budget.clamp(1, STATES_MAX)))
            }
            _ => Err(ONE_CONDITION.to_owned()),
        }
    }

    /// Goes on with the search; at its end, what is found is to be done next.
    pub(super) fn search_on(&mut self, steps: usize) -> Option<StatementOutcome> {
        let finding = self.player.finding.as_mut()?;
        let moves = (steps / STEPS_A_MOVE).max(1);
        if finding.walk.work(moves) == WalkStatus::More {
            return None;
        }
        let (sought, is_claim) = (finding.sought(), finding.is_claim);
        self.player.finding = None;
        if is_claim {
            self.judge_claim(&sought);
            return Some(StatementOutcome::Done);
        }
        if !sought.way.is_empty() {
            self.take_over_from_real_servers();
        }
        let joined = !sought.way.is_empty() && self.leave_story();
        for (place, action) in sought.way.iter().enumerate() {
            self.player.ask_joined(action.clone(), joined || place > 0);
        }
        Some(StatementOutcome::SearchEnded(sought))
    }
}
