//! Computes and formats the three answers about given logs: whether they can occur, who can win the next election, and
//! which entries are safe. The command line and the window show the same rows.

use super::given::{ConsistentLogs, Logs, SERVERS_MAX};
use super::occurrence::{Occurrence, OccurrenceCheck};
use super::tree::{LogEnd, LogTree};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::node::event::words::entries;
use crate::raft::text::join_with;

/// The work budget for each of the three phases of an [`OccurrenceCheck`].
const SEARCH_WORK: u64 = 100_000_000;
/// The work budget for each attempt with a larger cluster. It is small, because such an attempt only looks for an
/// example run, and need not prove that none exists.
const LARGER_CLUSTER_WORK: u64 = 2_000_000;

/// An incremental computation of the [`Answers`]. It takes small steps, so that the window stays responsive.
#[derive(Clone, Debug)]
pub struct Analysis {
    answers: Answers,
    /// `None` once the answers are complete.
    check: Option<OccurrenceCheck>,
    /// The size of the cluster that `check` is about.
    servers: usize,
}

impl Analysis {
    /// An amount of work that takes less than a millisecond.
    pub const SLICE: u64 = 100_000;

    pub fn new(logs: Logs) -> Self {
        let (consistent, occurrence) = match logs.to_consistent() {
            Ok(consistent) => (Some(consistent), Occurrence::Unknown),
            Err(reason) => (None, Occurrence::Never(reason)),
        };
        let check = consistent.as_ref().map(|it| OccurrenceCheck::new(&it.tree, SEARCH_WORK));
        let servers = logs.servers.len();
        let answers = Answers { logs, consistent, occurrence, larger_cluster: None };
        Self { answers, check, servers }
    }

    /// Does about `work` units of work, and returns the answers if they are complete. The answers do not depend on
    /// `work`.
    pub fn advance(&mut self, work: u64) -> Option<&Answers> {
        let mut done = 0;
        while let Some(check) = &mut self.check {
            if let Some(occurrence) = check.step(&mut done) {
                self.check = self.record(occurrence);
            } else if done >= work {
                return None;
            }
        }
        Some(&self.answers)
    }

    /// Records a search's result. If the logs cannot occur at this cluster size, returns a search for the next larger
    /// size.
    fn record(&mut self, occurrence: Occurrence) -> Option<OccurrenceCheck> {
        let answers = &mut self.answers;
        if self.servers == answers.logs.servers.len() {
            answers.occurrence = occurrence;
        } else if matches!(occurrence, Occurrence::Yes { .. }) {
            answers.larger_cluster = Some(self.servers);
            return None;
        }
        // Skip even sizes: the extra server adds one vote, but also raises the majority by one.
        self.servers += 1 + self.servers % 2;
        if answers.occurs() != Verdict::No || self.servers > SERVERS_MAX {
            return None;
        }
        Some(OccurrenceCheck::new(
            &answers.consistent.as_ref()?.tree.with_servers(self.servers),
            LARGER_CLUSTER_WORK,
        ))
    }

    pub fn finish(mut self) -> Answers {
        self.advance(u64::MAX);
        self.answers
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Verdict {
    Yes,
    No,
    /// The search ran out of budget.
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
pub struct Row {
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
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Answers {
    pub(super) logs: Logs,
    /// `None` if the logs contradict each other.
    pub(super) consistent: Option<ConsistentLogs>,
    pub(super) occurrence: Occurrence,
    larger_cluster: Option<usize>,
}

impl Answers {
    pub const ASSUMPTIONS: &str = "This assumes fixed members, no lost disks, no compulsory no-op, and that \
        all servers first restart, so there is no leader and no message in flight.";

    pub fn logs(&self) -> &Logs {
        &self.logs
    }

    pub fn occurs(&self) -> Verdict {
        match self.occurrence {
            Occurrence::Yes { .. } => Verdict::Yes,
            Occurrence::Never(_) | Occurrence::NotUpTo(_) => Verdict::No,
            Occurrence::Unknown => Verdict::Unknown,
        }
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
    pub(super) fn term(&self) -> Term {
        match &self.occurrence {
            Occurrence::Yes { rounds, .. } => rounds.last().map_or(Term::ZERO, |round| round.term),
            _ => self.logs.terms().into_iter().flatten().max().unwrap_or_default(),
        }
    }

    /// Returns the logs to ask further questions about, or the reason why they cannot occur.
    pub(super) fn possible_logs(&self) -> Result<&ConsistentLogs, String> {
        let consistent = self.consistent.as_ref().filter(|_| self.occurs() != Verdict::No);
        consistent.ok_or_else(|| self.occurrence_text())
    }

    /// Returns the rows to display. The first says whether the logs can occur. Unless the answer is no, one row per
    /// server follows, and then the rows about entries.
    pub fn rows(&self) -> Vec<Row> {
        let mut text = self.occurrence_text();
        if self.occurs() != Verdict::No
            && let Some(objection) = self.logs.leader().and_then(|leader| self.objection_to(leader))
        {
            text = format!("{text} But {objection}");
        }
        let mut rows = vec![Row {
            subject: Subject::Occurrence,
            verdict: self.occurs(),
            heading: None,
            label: String::new(),
            verdict_words: "",
            text,
        }];
        if let Ok(ConsistentLogs { tree, .. }) = self.possible_logs() {
            rows.extend(tree.servers().map(|server| election_row(&self.logs, tree, server)));
            rows.extend(entry_rows(&self.logs, tree));
        }
        rows
    }

    pub(super) fn occurrence_text(&self) -> String {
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
            Occurrence::Never(reason) => match self.larger_cluster {
                Some(larger) => format!(
                    "These logs cannot occur in a cluster of {servers}, but they can in one of {larger} whose other logs are \
                     empty. With {servers} servers, {reason}."
                ),
                None => format!("These logs cannot occur: {reason}."),
            },
            Occurrence::NotUpTo(term) => {
                let larger = self.larger_cluster.map(|larger| {
                    format!(" They can occur in a cluster of {larger} whose other logs are empty.")
                });
                format!(
                    "No run up to term {term} produces these logs. Later terms were not searched in full.{}",
                    larger.unwrap_or_default()
                )
            }
            Occurrence::Unknown => {
                "Whether these logs can occur is unknown: the search reached its limit.".to_owned()
            }
        }
    }
}

/// `s1`, `s1 and s2`, or `s1, s2 and s3`.
pub(crate) fn joined(servers: NodeSet) -> String {
    join_with("and", servers.iter())
}

fn election_row(logs: &Logs, tree: &LogTree, server: NodeId) -> Row {
    let votes = tree.votes(server);
    let total = tree.logs.len();
    let mut heading = None;
    if server == NodeId(1) {
        let needed = votes.needed();
        heading = Some(format!(
            "Who can win the next election? A winner needs {needed} of {total} votes."
        ));
    }
    let verdict = if votes.is_enough() { Verdict::Yes } else { Verdict::No };
    let voters = logs.list_names(votes.counted());
    let reason = match votes.counted().len() {
        1 => "its own vote only".to_owned(),
        2 if total == 2 => "votes from both servers".to_owned(),
        count if count == total => format!("votes from all {total} servers"),
        _ if votes.is_enough() => format!("votes from {voters}"),
        _ => format!(
            "only {voters} vote for it: {}",
            describe_refusals(tree, server, |servers| logs.join_names(servers))
        ),
    };
    let text = format!("{:<3}  {reason}", verdict.word());
    Row {
        subject: Subject::Election(server),
        verdict,
        heading,
        label: logs.name(server),
        verdict_words: verdict.word(),
        text,
    }
}

/// Why the servers that refuse to vote for a candidate do so.
pub(super) fn describe_refusals(
    tree: &LogTree,
    candidate: NodeId,
    names: impl Fn(NodeSet) -> String,
) -> String {
    let own = tree.log(candidate);
    let longer = tree.servers_where(|log| log.term == own.term && log > own);
    let later = tree.servers_where(|log| log.term > own.term);
    let clause = |servers: NodeSet, singular: &str, plural: &str| match servers.len() {
        0 => None,
        1 => Some(format!("{}{singular}", names(servers))),
        _ => Some(format!("{}{plural}", names(servers))),
    };
    let clauses = [
        clause(longer, "'s log is longer", " have longer logs"),
        clause(later, " ends in a later term", " end in a later term"),
    ];
    clauses.into_iter().flatten().collect::<Vec<_>>().join("; ")
}

/// Up to three rows for each term: its safe entries, the unsafe ones that every possible winner has, and the rest.
fn entry_rows(logs: &Logs, tree: &LogTree) -> Vec<Row> {
    let safe = tree.safe_prefix();
    let trunk = tree.trunk();
    let mut groups = Vec::new();
    for (term, end) in tree.term_ends() {
        let mut first = tree.base(term).index.next();
        for limit in [safe, trunk, end] {
            let last = tree.common_prefix(limit, end).index;
            if last >= first {
                groups.push((first, term, last));
                first = last.next();
            }
        }
    }
    groups.sort_unstable();
    let mut rows = Vec::new();
    for (first, term, last) in groups {
        let entry = LogEnd { term, index: first };
        let them = if first == last { "it" } else { "them" };
        let is_safe = tree.has(safe, entry);
        let (verdict_words, reason) = if is_safe {
            ("safe", format!("every future leader will have {them}"))
        } else if !tree.has(entry, safe) {
            ("will be lost", format!("no future leader can have {them}"))
        } else {
            let winners = tree.winners_without(entry);
            let reason = match tree.eventual_winner_without(entry) {
                Some(winner) if winners.is_empty() => format!(
                    "{} can win without {them}, once other leaders have replaced its voters' newer entries",
                    logs.name(winner)
                ),
                _ => format!("{} can win without {them}", logs.join_names(winners)),
            };
            ("can be lost", reason)
        };
        rows.push(Row {
            subject: Subject::Entries(term, first, last),
            verdict: if is_safe { Verdict::Yes } else { Verdict::No },
            heading: rows.is_empty().then(|| "Which entries are safe?".to_owned()),
            label: format!("{} (term {term})", entries(first, last)),
            text: format!("{verdict_words}: {reason}"),
            verdict_words,
        });
    }
    rows
}
