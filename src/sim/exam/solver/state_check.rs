//! Decides whether a whole state can occur: its logs, terms, votes, commit indexes and roles together.
//!
//! One [`Search`] gives the verdict. If it is no, further searches add the given values one at a time, to name the first
//! that does not fit.
//!
//! The run that it looks for must meet these conditions:
//!
//! - Every entry was created by a leader, which needed the votes of a majority.
//! - A server takes part in no term above its own, and its vote in that term is the given one. A server can be in a
//!   term only if some server has started an election for it.
//! - A leader, even a stale one, has won its term, and has every entry from that term.
//! - A candidate has voted for itself, and has neither won its term nor heard from the winner.
//! - A commit index comes from a leader that committed that entry, in a term that the server has reached.
//!   After a restart it can be any earlier index, because a snapshot can end there.

use super::classes::Classes;
use super::constraints::Constraints;
use super::occurrence::Occurrence;
use super::search::{History, NO_RUN, Progress, SETUP_WORK, Search};
use crate::raft::ids::{Index, Term};
use crate::sim::exam::model::given::{GivenState, GivenVote, SERVERS_MAX};
use crate::sim::explain::facts::log_tree::LogTree;
use std::sync::Arc;

/// A search that cannot change the verdict gets the budget divided by this.
const MINOR_BUDGET_DIVISOR: u64 = 10;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum StateVerdict {
    Yes(History),
    /// No run produces the state, for this reason.
    No(String),
    Unknown,
}

/// Why a set of constraints is searched.
#[derive(Clone, Debug)]
enum Purpose {
    /// To try the values that a reader would assume for those that are not given.
    Preference,
    Verdict,
    /// To get a verdict without a reason.
    Test,
    /// To find the reason for a no. If these constraints fail, this reason is reported, or with `None` the search's own.
    Reason(Option<String>),
}

/// An incremental computation of a [`StateVerdict`].
#[derive(Clone, Debug)]
pub(crate) struct StateCheck {
    tree: LogTree,
    budget: u64,
    /// The searches that may still be needed. The last one is running.
    trials: Vec<(Purpose, Constraints)>,
    search: Option<Search>,
    /// Most states need no lost tails, so each trial first searches without them.
    has_lost_tails: bool,
    /// Whether the search has found a run that could not be replayed. It then proves nothing.
    has_invalid_run: bool,
    work: u64,
    /// The result if no further trial gives one.
    verdict: StateVerdict,
}

impl StateCheck {
    /// Checks `given`. The history meets the narrower constraints `preferred` too, if it can.
    pub(crate) fn new(
        tree: &LogTree,
        given: Constraints,
        preferred: Option<Constraints>,
        budget: u64,
    ) -> Self {
        let preferred = preferred.filter(|it| *it != given);
        let mut trials = vec![(Purpose::Verdict, given)];
        trials.extend(preferred.map(|it| (Purpose::Preference, it)));
        Self {
            tree: tree.clone(),
            budget,
            trials,
            search: None,
            has_lost_tails: false,
            has_invalid_run: false,
            work: 0,
            verdict: StateVerdict::Unknown,
        }
    }

    /// Like [`Self::new`], but skips the searches for a reason. Use only the verdict.
    pub(crate) fn without_reason(tree: &LogTree, given: Constraints, budget: u64) -> Self {
        Self {
            trials: vec![(Purpose::Test, given.clone())],
            ..Self::new(tree, given, None, budget)
        }
    }

    /// Takes a small step, and adds its cost to `work`. Returns the result after the last step.
    pub(crate) fn step(&mut self, work: &mut u64) -> Option<StateVerdict> {
        if self.trials.is_empty() {
            return Some(self.verdict.clone());
        }
        let result = self.step_trial(work)?;
        (self.search, self.has_lost_tails) = (None, false);
        match (self.trials.pop()?, result) {
            ((Purpose::Verdict, given), StateVerdict::No(reason)) => {
                self.seek_reason(given, reason);
            }
            ((Purpose::Reason(blame), _), StateVerdict::No(reason)) => {
                return Some(StateVerdict::No(blame.unwrap_or(reason)));
            }
            ((Purpose::Preference | Purpose::Verdict, _), result @ StateVerdict::Yes(_))
            | ((Purpose::Test, _), result) => {
                return Some(result);
            }
            // The value that this trial added may be the cause, so a later one cannot be blamed.
            ((Purpose::Reason(_), _), StateVerdict::Unknown) => {
                return Some(StateVerdict::No(NO_RUN.to_owned()));
            }
            _ => {}
        }
        None
    }

    fn step_trial(&mut self, work: &mut u64) -> Option<StateVerdict> {
        let (purpose, constraints) = self.trials.last()?;
        let work_before = *work;
        let Some(search) = &mut self.search else {
            *work += SETUP_WORK;
            if let Err(reason) = check_ballots(&self.tree, constraints) {
                return Some(StateVerdict::No(reason));
            }
            let fits = self.tree.logs.len() <= SERVERS_MAX;
            let classes = fits.then(|| Classes::new(&self.tree, constraints, self.has_lost_tails));
            self.search = classes.flatten().map(Arc::new).map(Search::new);
            (self.work, self.has_invalid_run) = (0, false);
            return self.search.is_none().then_some(StateVerdict::Unknown);
        };
        let progress = search.step(work);
        if let Progress::Found(state) = progress {
            *work += SETUP_WORK;
            match search.history(state) {
                Some(history) => return Some(StateVerdict::Yes(history)),
                None => self.has_invalid_run = true,
            }
        }
        self.work += *work - work_before;
        let divisor = if matches!(purpose, Purpose::Verdict | Purpose::Test) {
            1
        } else {
            MINOR_BUDGET_DIVISOR
        };
        let is_exhausted = matches!(progress, Progress::Exhausted);
        if !is_exhausted && self.work <= self.budget / divisor {
            None
        } else if !self.has_lost_tails {
            (self.search, self.has_lost_tails) = (None, true);
            None
        } else if is_exhausted && !self.has_invalid_run {
            Some(StateVerdict::No(search.describe_obstacle()))
        } else {
            Some(StateVerdict::Unknown)
        }
    }

    /// Plans the trials that find the value to blame. The first omits the commit indexes, the candidates' roles, and any
    /// vote or role without a term. Each later trial restores one of them.
    fn seek_reason(&mut self, mut constraints: Constraints, reason: String) {
        let mut steps = Vec::new();
        let mut servers: Vec<_> = self.tree.servers().collect();
        // A follower learns its commit index from a leader, so the follower is blamed if they disagree.
        servers.sort_by_key(|server| constraints.leaders.contains(*server));
        for &server in &servers {
            let Some(index) = constraints.commit_index(server) else { continue };
            let name = constraints.name(server);
            let by_term = constraints.term(server).map(|term| format!(" by term {term}"));
            let leader = constraints.leaders.iter().find(|it| *it != server);
            let premise = leader.map(|it| format!(", given that {} leads", constraints.name(it)));
            let blame = format!(
                "{name} has commitIndex {index}, but cannot have learnt{} that #{index} is committed{}",
                by_term.unwrap_or_default(),
                premise.unwrap_or_default()
            );
            if index > Index::ZERO {
                steps.push((Purpose::Reason(Some(blame)), constraints.clone()));
                constraints.states[server.slot()].commit_index = None;
            }
        }
        for server in constraints.candidates.iter().filter(|_| servers.len() > 1) {
            // A candidate that is alone, or without a vote for itself, gets a more specific reason from the ballot.
            if constraints.vote(server).is_none_or(|vote| vote == GivenVote::For(server)) {
                let blame = format!("{} cannot still be a candidate", constraints.name(server));
                let blame = match constraints.term(server) {
                    Some(term) if self.tree.log(server).term == term => {
                        format!("{blame}, because it has an entry from its own term")
                    }
                    _ => blame,
                };
                steps.push((Purpose::Reason(Some(blame)), constraints.clone()));
                constraints.states[server.slot()].vote = Some(GivenVote::For(server));
                constraints.candidates.remove(server);
            }
        }
        for server in constraints.bound().iter() {
            if constraints.term(server).is_some() {
                continue;
            }
            let name = constraints.name(server);
            let blame = match constraints.candidate(server) {
                _ if constraints.leaders.contains(server) => format!("{name} cannot lead"),
                _ if constraints.candidates.contains(server) => {
                    format!("{name} cannot be a candidate without its own vote")
                }
                Some(other) => format!("{name} cannot have voted for {}", constraints.name(other)),
                None => format!("{name} must have voted"),
            };
            let blame = format!("{blame}, whatever its term is");
            steps.push((Purpose::Reason(Some(blame)), constraints.clone()));
            constraints.states[server.slot()] = GivenState::default();
            constraints.leaders.remove(server);
            constraints.candidates.remove(server);
        }
        self.verdict = StateVerdict::No(match steps.first() {
            Some((Purpose::Reason(Some(blame)), _)) => blame.clone(),
            _ => reason,
        });
        if !steps.is_empty() {
            steps.push((Purpose::Reason(None), constraints));
            // The first step has all values, so it is already known to fail.
            self.trials = steps.split_off(1);
        }
    }
}

/// Checks the given terms and their votes, without comparing logs. This needs no search, so it works for states of any size.
fn check_ballots(tree: &LogTree, constraints: &Constraints) -> Result<(), String> {
    if tree.logs.len() == 1 && !constraints.candidates.is_empty() {
        return Err("a server that is alone wins at once, so it cannot be a candidate".to_owned());
    }
    let ends = tree.term_ends();
    let given_terms = constraints.states.iter().filter_map(|state| state.term);
    for term in given_terms.chain([tree.last_term()]) {
        let (absent, ending) = (constraints.below(term), constraints.in_term(term));
        constraints.ballot(term, absent, ending, ends.contains_key(&term))?;
    }
    Ok(())
}

impl Occurrence {
    /// Returns a reason if the logs alone need a term that too few of the servers have reached.
    pub(crate) fn objection_to(&self, constraints: &Constraints) -> Option<String> {
        let needed: Term = match self {
            Self::Yes { rounds, is_earliest: true } => rounds.last()?.term,
            Self::NotUpTo(term) => term.next(),
            _ => return None,
        };
        let present = constraints.states.len() - constraints.below(needed).len();
        (present < constraints.votes_needed).then(|| {
            format!("the logs need an election in term {needed} or later, so a majority must have reached that term")
        })
    }
}
