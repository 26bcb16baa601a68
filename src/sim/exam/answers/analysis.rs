//! Computes the [`Answers`] in small steps: first whether the logs can occur, and then whether the whole state can.
//! For an edit, the values that follow from it are found between the two.

use super::adjustment::{Adjusted, Adjustment};
use super::moment::RunFacts;
use super::safety::entry_rows;
use super::{Answers, Verdict};
use crate::sim::exam::model::given::{Logs, SERVERS_MAX};
use crate::sim::exam::solver::constraints::Constraints;
use crate::sim::exam::solver::occurrence::{Occurrence, OccurrenceCheck};
use crate::sim::exam::solver::state_check::{StateCheck, StateVerdict};

/// The work budget for each phase of an [`OccurrenceCheck`] or a [`StateCheck`].
const SEARCH_WORK: u64 = 100_000_000;
/// The work budget for an attempt with a larger cluster or with fewer values. It is small, because such an attempt only
/// looks for an example run, and need not prove that none exists.
const MINOR_WORK: u64 = 2_000_000;

/// An incremental computation of the [`Answers`]. It takes small steps, so that the window stays responsive.
#[derive(Clone, Debug)]
pub struct Analysis {
    answers: Box<Answers>,
    /// `None` once the answers are complete.
    check: Option<Check>,
}

#[derive(Clone, Debug)]
enum Check {
    /// Can the logs occur in a cluster of this size?
    Logs(Box<OccurrenceCheck>, usize),
    Adjustment(Box<Adjustment>),
    State(Box<StateCheck>),
    Start(Box<StateCheck>),
}

impl Analysis {
    /// An amount of work that takes less than a millisecond.
    pub const SLICE: u64 = 100_000;

    pub fn new(logs: Logs) -> Self {
        Self::in_run(logs, RunFacts::default())
    }

    /// Analyses a state that comes from a running cluster.
    pub(crate) fn in_run(logs: Logs, run: RunFacts) -> Self {
        let (consistent, occurrence) = match logs.to_consistent() {
            Ok(consistent) => (Some(consistent), Occurrence::Unknown),
            Err(reason) => (None, Occurrence::Never(reason)),
        };
        let check = consistent.as_ref().map(|it| {
            Check::Logs(Box::new(OccurrenceCheck::new(&it.tree, SEARCH_WORK)), logs.servers.len())
        });
        let answers = Answers {
            logs,
            consistent,
            occurrence,
            larger_cluster: None,
            state: None,
            history_of_start: None,
            edit: None,
            run,
            entry_rows: Vec::new(),
        };
        Self { answers: Box::new(answers), check }
    }

    /// Analyses the result of [`Logs::as_edit_of`]. The answers are about that state with the values that follow from the
    /// edit, unless only faults have changed.
    pub(crate) fn of_edit(logs: Logs, original: &Logs, run: &RunFacts) -> Self {
        let run = run.after_edit(&logs);
        if logs.differs_only_in_faults(original) {
            return Self::in_run(logs, run);
        }
        // These values remain if no search can judge the state.
        let mut repaired = logs.clone();
        repaired.forget_outdated_values(original);
        let mut analysis = Self::in_run(repaired, run);
        analysis.answers.edit = Some(Box::new((logs, original.clone())));
        analysis
    }

    /// Does about `work` units of work, and returns the answers if they are complete. The answers do not depend on
    /// `work`.
    pub fn advance(&mut self, work: u64) -> Option<&Answers> {
        let mut done = 0;
        while let Some(check) = &mut self.check {
            let next = match check {
                Check::Logs(check, servers) => {
                    check.step(&mut done).map(|it| self.answers.record_occurrence(it, *servers))
                }
                Check::Adjustment(check) => {
                    check.step(&mut done).map(|it| self.answers.record_adjustment(it))
                }
                Check::State(check) => {
                    check.step(&mut done).map(|it| self.answers.record_state(Some(it)))
                }
                Check::Start(check) => {
                    check.step(&mut done).map(|it| self.answers.record_start(it))
                }
            };
            match next {
                Some(next) => self.check = next,
                None if done >= work => return None,
                None => {}
            }
        }
        Some(&self.answers)
    }

    pub fn finish(mut self) -> Answers {
        self.advance(u64::MAX);
        *self.answers
    }
}

/// Each of these methods returns the next check, if any.
impl Answers {
    /// Records a search's result. If the logs cannot occur at this cluster size, the next larger size is tried.
    fn record_occurrence(&mut self, occurrence: Occurrence, servers: usize) -> Option<Check> {
        if servers == self.logs.servers.len() {
            self.occurrence = occurrence;
        } else if matches!(occurrence, Occurrence::Yes { .. }) {
            self.larger_cluster = Some(servers);
            return None;
        }
        if self.occurs() != Verdict::No {
            return self.check_state();
        }
        // A run has all its servers, so missing ones cannot be the cause.
        if self.run.moment.is_some() {
            return None;
        }
        // Skip even sizes: the extra server adds one vote, but also raises the majority by one.
        let larger = Some(servers + 1 + servers % 2).filter(|larger| *larger <= SERVERS_MAX)?;
        let tree = self.consistent.as_ref()?.tree.with_servers(larger);
        Some(Check::Logs(Box::new(OccurrenceCheck::new(&tree, MINOR_WORK)), larger))
    }

    fn check_state(&mut self) -> Option<Check> {
        if !self.has_given_state() || self.run.has_reached_state() || self.run.obstacle.is_some() {
            return self.record_state(None);
        }
        let tree = &self.consistent.as_ref()?.tree;
        if let Some((logs, original)) = self.edit.take().map(|edit| *edit) {
            let adjustment = Adjustment::new(&logs, &original, tree, SEARCH_WORK);
            return Some(Check::Adjustment(Box::new(adjustment)));
        }
        let given = Constraints::of(&self.logs, tree);
        if let Some(reason) = self.logs.contradiction().or(self.occurrence.objection_to(&given)) {
            return self.record_state(Some(StateVerdict::No(reason)));
        }
        Some(Check::State(Box::new(self.check_of_state(tree, SEARCH_WORK))))
    }

    fn record_adjustment(&mut self, adjusted: Adjusted) -> Option<Check> {
        match adjusted {
            Adjusted::Possible(mut logs) => {
                // A typed value that contradicts its own log still decides the verdict.
                for (adjusted, typed) in logs.servers.iter_mut().zip(&self.logs.servers) {
                    adjusted.dropped = typed.dropped;
                }
                self.logs = logs;
                self.check_state()
            }
            Adjusted::Impossible(reason) => self.record_state(Some(StateVerdict::No(reason))),
            Adjusted::Unknown => self.record_state(Some(StateVerdict::Unknown)),
        }
    }

    fn record_state(&mut self, verdict: Option<StateVerdict>) -> Option<Check> {
        if let (Some(StateVerdict::Yes(history)), Occurrence::Unknown) =
            (&verdict, &self.occurrence)
        {
            self.occurrence =
                Occurrence::Yes { rounds: history.rounds.clone(), is_earliest: false };
        }
        self.state = verdict;
        if matches!(self.state, Some(StateVerdict::No(_) | StateVerdict::Yes(_)))
            && self.history_of_state().is_none()
            && let Some(check) = self.check_of_start(&self.consistent.as_ref()?.tree, MINOR_WORK)
        {
            return Some(Check::Start(Box::new(check)));
        }
        self.complete()
    }

    fn record_start(&mut self, verdict: StateVerdict) -> Option<Check> {
        if let StateVerdict::Yes(history) = verdict {
            self.history_of_start = Some(history);
        }
        self.complete()
    }

    fn complete(&mut self) -> Option<Check> {
        let tree = &self.consistent.as_ref()?.tree;
        self.entry_rows = entry_rows(&self.logs, tree, &self.openings(tree), &self.run);
        None
    }
}
