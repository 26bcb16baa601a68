//! Formats the three answers about given logs: whether they can occur, who can win the next election, and which entries
//! are safe. The command line and the window show the same rows.
//!
//! [`repair`] and [`live_repair`] describe a leader's repair. [`start`] chooses the initial state of simulated servers that
//! are given these logs. [`moment`] takes the logs from a running cluster, together with what that run knows, and
//! [`adjustment`] finds the values that follow from the user's changes to them.

mod adjustment;
pub(super) mod analysis;
mod elections;
mod live_repair;
pub(super) mod moment;
pub(super) mod plays;
pub(super) mod presets;
pub(super) mod repair;
pub(super) mod row_changes;
mod safety;
mod start;

use super::model::given::{ConsistentLogs, Logs};
use super::solver::occurrence::Occurrence;
use super::solver::search::History;
use super::solver::state_check::StateVerdict;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::Rules;
use crate::raft::text::join_with;
use elections::election_row;
use moment::{MomentFacts, RunFacts};
use safety::entry_rows;

/// The runs that the searches cover. Other runs reach more states, so every "cannot occur" names these limits.
const MODEL: &str = "fixed members, all rules on, no lost disk, and instant syncs";

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Verdict {
    Yes,
    No,
    /// The question is not fully checked, usually because the search ran out of budget.
    Unknown,
}

impl Verdict {
    pub fn word(self) -> &'static str {
        match self {
            Self::Yes => "yes",
            Self::No => "no",
            Self::Unknown => "unknown",
        }
    }
}

/// The question that a row answers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Subject {
    /// Can the logs occur?
    Occurrence,
    /// Can this server win the next election?
    Election(NodeId),
    /// Are these entries safe? The fields are their term, their first index and their last index.
    Entries(Term, Index, Index),
}

/// One answer.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct AnswerRow {
    pub subject: Subject,
    pub verdict: Verdict,
    /// The question to print above this row. Only the first row for each question has one.
    pub heading: Option<String>,
    /// A server's [name](Logs::name), or `#1-2 (term 1)`. It is empty for [`Subject::Occurrence`].
    pub label: String,
    /// The verdict and its reason: `yes  votes from s1 s2 s4`.
    pub text: String,
    /// The words at the start of `text` that give the verdict. They are empty for [`Subject::Occurrence`].
    pub verdict_words: &'static str,
    /// Whether the row is about entries that no future leader can have.
    pub will_be_lost: bool,
    /// A shorter form of `text`, for a pane that has no room for it.
    pub(crate) brief: Option<String>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Answers {
    logs: Logs,
    /// `None` if the logs contradict each other.
    consistent: Option<ConsistentLogs>,
    occurrence: Occurrence,
    larger_cluster: Option<usize>,
    /// `None` if only logs are given, or if there was no need to search.
    state: Option<StateVerdict>,
    /// If the servers start with only a part of the given state, a run to that part.
    history_of_start: Option<History>,
    /// An edited state and its original, until the values that follow from the edit are searched for.
    edit: Option<Box<(Logs, Logs)>>,
    run: RunFacts,
    /// The rows about entries in the given state. They are kept, because leaders make them costly.
    entry_rows: Vec<AnswerRow>,
}

impl Answers {
    pub const ASSUMPTIONS: &str = "The answers about elections and entries assume fixed members, no lost disks, no \
        compulsory no-op, and that all servers first restart, so there is no leader and no message in flight.";

    /// What the [`Self::rows_in_state`] assume.
    pub fn assumptions(&self) -> &'static str {
        if self.run.moment.is_some() {
            "Each election starts from this state, as if no server led and no message were in flight, lost or held. The \
             answers about entries cover every future in which the members stay the same and no disk is lost."
        } else if self.has_given_state() || self.logs.has_faults() {
            "Each election starts from this state, as if no server led. The answers about entries cover every future with \
             fixed members, no lost disks and no compulsory no-op, if no message is in flight now. Values that you did not \
             give are assumed."
        } else {
            Self::ASSUMPTIONS
        }
    }

    fn has_given_state(&self) -> bool {
        self.logs.has_state() || self.logs.has_roles() || self.logs.contradiction().is_some()
    }

    pub fn logs(&self) -> &Logs {
        &self.logs
    }

    /// Whether the logs alone can occur. The first of the [`Self::rows_in_state`] judges the whole state.
    pub fn occurs(&self) -> Verdict {
        match self.occurrence {
            Occurrence::Yes { .. } => Verdict::Yes,
            _ if self.run.has_reached_state() => Verdict::Yes,
            _ if self.run.obstacle.is_some() || self.run.has_slow_disks => Verdict::Unknown,
            Occurrence::Never(_) | Occurrence::NotUpTo(_) => Verdict::No,
            Occurrence::Unknown => Verdict::Unknown,
        }
    }

    /// Whether a run that produces the logs was found.
    pub(crate) fn has_origin(&self) -> bool {
        matches!(self.occurrence, Occurrence::Yes { .. })
    }

    /// If the logs cannot occur as a whole cluster, returns a larger size at which they can. The added servers' logs
    /// are empty.
    pub fn larger_cluster(&self) -> Option<usize> {
        self.larger_cluster
    }

    /// The earliest term by whose end the logs can occur, if that is proved.
    pub fn earliest_term(&self) -> Option<Term> {
        let is_proved = matches!(self.occurrence, Occurrence::Yes { is_earliest: true, .. });
        if is_proved { Some(self.term()) } else { None }
    }

    /// Returns a term if the logs provably cannot occur by its end, but later terms were not searched in full.
    pub fn term_bound(&self) -> Option<Term> {
        if let Occurrence::NotUpTo(term) = self.occurrence { Some(term) } else { None }
    }

    /// The servers' initial term: the last term of the run that was found, or else the highest term in the logs.
    fn term(&self) -> Term {
        match &self.occurrence {
            Occurrence::Yes { rounds, .. } => rounds.last().map_or(Term::ZERO, |round| round.term),
            _ => self.logs.terms().into_iter().flatten().max().unwrap_or_default(),
        }
    }

    /// Returns the logs to ask further questions about, or the reason why they cannot occur.
    fn possible_logs(&self) -> Result<&ConsistentLogs, String> {
        let consistent = self.consistent.as_ref().filter(|_| self.occurs() != Verdict::No);
        consistent.ok_or_else(|| self.occurrence_text())
    }

    /// Returns the answers about the logs alone. The first row says whether they can occur. Unless the answer is no, one
    /// row per server follows, and then the rows about entries.
    pub fn rows(&self) -> Vec<AnswerRow> {
        let mut text = self.occurrence_text();
        if self.occurs() != Verdict::No
            && let Some(objection) = self.logs.leader().and_then(|leader| self.objection_to(leader))
        {
            text = format!("{text} But {objection}");
        }
        let mut rows = vec![self.occurrence_row(self.occurs(), text)];
        if let Ok(ConsistentLogs { tree, .. }) = self.possible_logs() {
            rows.extend(tree.servers().map(|server| election_row(&self.logs, tree, None, server)));
            rows.extend(entry_rows(&self.logs, tree, &[], &self.run));
        }
        rows
    }

    /// Like [`Self::rows`], but about the whole state. The first row also judges the given terms, votes, commit indexes and
    /// leader. The elections respect them, and the crashes and cuts. The rows about entries allow for what leaders can still do.
    pub fn rows_in_state(&self) -> Vec<AnswerRow> {
        let (verdict, text) = self.state_verdict(&self.logs_clause());
        let mut rows = vec![self.occurrence_row(verdict, text)];
        if let Ok(ConsistentLogs { tree, .. }) = self.possible_logs()
            && self.run.obstacle.is_none()
        {
            let start = self.election_start();
            rows.extend(tree.servers().map(|it| election_row(&self.logs, tree, Some(&start), it)));
            for (candidate, prospect) in self.candidate_prospects() {
                let text = prospect.describe(&[self.logs.name(candidate)]);
                rows[1 + candidate.slot()].text.extend(["; ", &text]);
            }
        }
        rows.extend(self.entry_rows.iter().cloned());
        rows
    }

    fn occurrence_row(&self, verdict: Verdict, mut text: String) -> AnswerRow {
        if verdict == Verdict::No && self.logs.guess().is_some() {
            text.push_str(" Your text may have been misread: check the line \"Read as\".");
        }
        AnswerRow {
            subject: Subject::Occurrence,
            verdict,
            heading: None,
            label: String::new(),
            verdict_words: "",
            will_be_lost: false,
            text,
            brief: None,
        }
    }

    /// The verdict on the whole state, without the one on the logs alone.
    pub(crate) fn brief_verdict(&self) -> AnswerRow {
        let (verdict, text) = self.state_verdict("");
        self.occurrence_row(verdict, text)
    }

    fn logs_clause(&self) -> String {
        match self.occurrence {
            Occurrence::Yes { .. } if self.term() > Term::ZERO => {
                format!(" The logs alone can occur by term {}.", self.term())
            }
            _ => String::new(),
        }
    }

    fn state_verdict(&self, logs_clause: &str) -> (Verdict, String) {
        let reached = match &self.run.moment {
            Some(moment)
                if !moment.is_from_empty_logs
                    || moment.logs.fault_statements() != self.logs.fault_statements() =>
            {
                "This state can occur."
            }
            _ => "This state can occur: this run has reached it.",
        };
        let not_checked = |cause: &str| {
            (Verdict::Unknown, format!("This state is not fully checked: {cause}.{logs_clause}"))
        };
        match (self.run.has_reached_state(), self.run.obstacle) {
            (true, None) => return (Verdict::Yes, reached.to_owned()),
            (true, Some(obstacle)) => {
                let rest = "There is no verdict on elections or uncommitted entries";
                return (Verdict::Yes, format!("{reached} {rest}, because {obstacle}."));
            }
            (false, Some(obstacle)) => {
                return (
                    Verdict::Unknown,
                    format!("There is no verdict on this state, because {obstacle}."),
                );
            }
            (false, None) => {}
        }
        match &self.state {
            Some(StateVerdict::Yes(_)) => {
                (Verdict::Yes, format!("This state can occur{}.{logs_clause}", self.stale_clause()))
            }
            Some(StateVerdict::Unknown) => not_checked("the search reached its limit"),
            None if self.occurs() == Verdict::Yes => (Verdict::Yes, self.occurrence_text()),
            _ if self.run.has_slow_disks && self.consistent.is_some() => {
                not_checked("the search found no run to it, but does not model slow disks")
            }
            Some(StateVerdict::No(reason)) => {
                let although = if logs_clause.is_empty() { "" } else { ", although its logs can" };
                (Verdict::No, self.denial(&format!("this state cannot occur{although}: {reason}.")))
            }
            None if self.consistent.is_none() => (Verdict::No, self.occurrence_text()),
            None => (self.occurs(), self.occurrence_text()),
        }
    }

    /// Returns `, with s1 as a stale leader of term 2` if the state has such a leader.
    fn stale_clause(&self) -> String {
        // In a run, the panes say who is stale. They know of faults that the logs leave out.
        if self.run.moment.is_some() {
            return String::new();
        }
        if let Some(leader) = self.logs.leader().filter(|_| self.history_of_state().is_none()) {
            let name = self.logs.name(leader);
            return format!(
                ", but only if a term after {name}'s has begun. You gave no such term, so the other answers treat {name} as a follower"
            );
        }
        let logs = self.logs_as_started();
        let stale = logs.servers().filter(|it| logs.is_stale_leader(*it, Rules::ALL));
        let clauses = stale.map(|leader| {
            let term = logs.log(leader).state.term.unwrap_or_default();
            format!("{} as a stale leader of term {term}", logs.name(leader))
        });
        let clauses = join_with("and", clauses);
        if clauses.is_empty() { clauses } else { format!(", with {clauses}") }
    }

    /// Completes a verdict of no, which begins in lower case. It says how a run has reached the state all the same, or
    /// else what the search leaves out.
    fn denial(&self, verdict: &str) -> String {
        match &self.run.moment {
            Some(MomentFacts { faults: Some(faults), .. }) => {
                format!("In this run, {faults}. Without such faults, {verdict}")
            }
            Some(MomentFacts { is_reached: false, .. }) => format!(
                "This run began in a preset state. Starting from empty logs, {verdict} This assumes {MODEL}."
            ),
            _ => {
                let (first, rest) = verdict.split_at(1);
                format!("{}{rest} This assumes {MODEL}.", first.to_uppercase())
            }
        }
    }

    fn occurrence_text(&self) -> String {
        let term = self.term();
        let servers = self.logs.servers.len();
        let last_term = self.consistent.as_ref().map_or(term, |it| it.tree.last_term());
        match &self.occurrence {
            Occurrence::Yes { rounds, .. } if rounds.is_empty() => {
                "These logs can occur: every cluster starts like this.".to_owned()
            }
            Occurrence::Yes { is_earliest: false, .. } => format!(
                "These logs can occur, by term {term}. Whether an earlier term is enough is unknown."
            ),
            Occurrence::Yes { .. } if term > last_term => format!(
                "These logs can occur, by term {term}, but no earlier: some entries can only have been copied after term {last_term}."
            ),
            Occurrence::Yes { .. } => format!("These logs can occur, by term {term}."),
            Occurrence::Never(reason) => self.denial(&match self.larger_cluster {
                Some(larger) => format!(
                    "these logs cannot occur in a cluster of {servers}, but they can in one of {larger} whose other logs are \
                     empty. With {servers} servers, {reason}."
                ),
                None => format!("these logs cannot occur: {reason}."),
            }),
            Occurrence::NotUpTo(term) => {
                let larger = self.larger_cluster.map(|larger| {
                    format!(" They can occur in a cluster of {larger} whose other logs are empty.")
                });
                self.denial(&format!(
                    "no run up to term {term} produces these logs. Later terms are not fully checked.{}",
                    larger.unwrap_or_default()
                ))
            }
            Occurrence::Unknown => {
                "These logs are not fully checked: the search reached its limit.".to_owned()
            }
        }
    }
}
