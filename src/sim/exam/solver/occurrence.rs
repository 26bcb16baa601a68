//! Decides whether logs can occur, and by which term. It searches in three phases, each with its own budget.
//!
//! 1. Most logs need no entry that is later overwritten everywhere, so a small search without such entries comes first.
//! 2. If it fails, a search is run up to each term in turn, to name the election that cannot have happened.
//! 3. The full search decides the rest, and proves that no run ends in an earlier term than the one that was found.

use super::classes::Classes;
use super::constraints::Constraints;
use super::search::{History, Progress, SETUP_WORK, Search};
use crate::raft::ids::{NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::event::words::place;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree, Round};
use std::sync::Arc;

/// If the search cannot cover all terms, it answers "no" only after trying this many terms beyond the logs' highest.
const LATE_TERMS_MIN: u64 = 3;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Occurrence {
    /// These rounds produce the logs. `is_earliest` if it is proved that no run ends in an earlier term.
    Yes {
        rounds: Vec<Round>,
        is_earliest: bool,
    },
    /// No run produces the logs, for this reason.
    Never(String),
    /// No run up to this term produces the logs.
    NotUpTo(Term),
    Unknown,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    WithoutLostTails,
    Through(Term),
    Full,
}

/// An incremental computation of an [`Occurrence`].
#[derive(Clone, Debug)]
pub(crate) struct OccurrenceCheck {
    tree: LogTree,
    /// The classes of the full search; `None` if there are too many.
    classes: Option<Arc<Classes>>,
    phase: Phase,
    search: Option<Search>,
    /// The budget of each of the three phases, and how much the current one has used.
    budget: u64,
    work: u64,
    /// The best run so far, and its number of late elections, which come after the last entry's term.
    found: Option<(Vec<Round>, u64)>,
    /// The fewest late elections of any run that was found but could not be replayed. A similar run might be valid, so
    /// nothing is proved about runs with that many late elections or more.
    earliest_invalid_run: Option<u64>,
    is_first_phase_exhausted: bool,
}

impl OccurrenceCheck {
    pub(crate) fn new(tree: &LogTree, budget: u64) -> Self {
        let constraints = Constraints::none(tree);
        Self {
            tree: tree.clone(),
            classes: Classes::new(tree, &constraints, true).map(Arc::new),
            phase: Phase::WithoutLostTails,
            search: Classes::new(tree, &constraints, false).map(Arc::new).map(Search::new),
            budget,
            work: 0,
            found: None,
            earliest_invalid_run: None,
            is_first_phase_exhausted: false,
        }
    }

    /// Takes a small step, and adds its cost to `work`. Returns the result after the last step.
    pub(crate) fn step(&mut self, work: &mut u64) -> Option<Occurrence> {
        let Some(search) = &mut self.search else { return Some(Occurrence::Unknown) };
        let work_before = *work;
        let progress = search.step(work);
        if !matches!(progress, Progress::Continues) {
            *work += SETUP_WORK;
        }
        self.work += *work - work_before;
        let late_elections = search.late_elections();
        let is_over_budget = self.work > self.budget;
        match (self.phase, progress) {
            (Phase::Through(term), Progress::Found(_)) => self.try_term_after(term),
            (Phase::Through(term), Progress::Exhausted) => {
                Some(Occurrence::Never(self.describe_failed_election(term)))
            }
            (phase, Progress::Found(state)) => {
                let Some(History { rounds, .. }) = search.history(state) else {
                    self.earliest_invalid_run.get_or_insert(late_elections);
                    return None;
                };
                self.found = Some((rounds, late_elections));
                if phase == Phase::Full || late_elections == 0 {
                    return Some(self.result(late_elections));
                }
                self.begin_full_search()
            }
            (Phase::Full, Progress::Exhausted) => Some(self.result(u64::MAX)),
            (Phase::Full, Progress::Continues) => {
                let cannot_improve =
                    self.found.as_ref().is_some_and(|(_, best)| late_elections >= *best);
                if cannot_improve || is_over_budget {
                    Some(self.result(late_elections))
                } else {
                    None
                }
            }
            (_, Progress::Continues) if !is_over_budget => None,
            (Phase::WithoutLostTails, progress) => {
                self.is_first_phase_exhausted = matches!(progress, Progress::Exhausted);
                self.work = 0;
                self.try_term_after(Term::ZERO)
            }
            (Phase::Through(_), Progress::Continues) => self.begin_full_search(),
        }
    }

    fn try_term_after(&mut self, term: Term) -> Option<Occurrence> {
        let Some((&next_term, _)) = self.tree.term_ends().range(term.next()..).next() else {
            return self.begin_full_search();
        };
        self.phase = Phase::Through(next_term);
        self.search = self.classes.clone().map(|classes| Search::through(classes, next_term));
        None
    }

    fn begin_full_search(&mut self) -> Option<Occurrence> {
        let Some(classes) = self.classes.clone() else { return Some(self.result(0)) };
        self.phase = Phase::Full;
        self.search = Some(Search::new(classes));
        self.work = 0;
        None
    }

    /// Returns the result, given that all runs with fewer than `searched_below` late elections have been searched.
    fn result(&self, searched_below: u64) -> Occurrence {
        let ruled_out_below =
            self.earliest_invalid_run.map_or(searched_below, |invalid| invalid.min(searched_below));
        match &self.found {
            Some((rounds, late_elections)) => Occurrence::Yes {
                rounds: rounds.clone(),
                is_earliest: *late_elections <= ruled_out_below,
            },
            None if ruled_out_below == u64::MAX => Occurrence::Never(
                "no sequence of elections produces them, in any number of terms".to_owned(),
            ),
            None if ruled_out_below > LATE_TERMS_MIN && self.is_first_phase_exhausted => {
                Occurrence::NotUpTo(Term(self.tree.last_term().0 + ruled_out_below - 1))
            }
            None => Occurrence::Unknown,
        }
    }

    fn describe_failed_election(&self, term: Term) -> String {
        let log = match self.tree.base(term) {
            LogEnd::EMPTY => "an empty log".to_owned(),
            LogEnd { term, index } => {
                format!("a log that ends at {}", place(LogPosition { index, term }))
            }
        };
        format!(
            "the leader of term {term} must have won with {log}, but a server with that log could not have received {} of {} \
             votes",
            self.tree.votes(NodeId(1)).needed(),
            self.tree.logs.len()
        )
    }
}

impl LogTree {
    /// Whether a search with this budget finds a run that produces these logs, and has no term above `term`.
    pub(crate) fn is_found_by(&self, term: Term, budget: u64) -> bool {
        let mut check = OccurrenceCheck::new(self, budget);
        loop {
            match check.step(&mut 0) {
                Some(Occurrence::Yes { rounds, .. }) => {
                    return rounds.iter().all(|round| round.term <= term);
                }
                Some(_) => return false,
                None => {}
            }
        }
    }
}
