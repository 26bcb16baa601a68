//! Computes and formats the three answers about given logs: whether they can occur, who can win the next election, and
//! which entries are safe. The command line and the window show the same rows.

use super::elections::election_row;
use super::given::{ConsistentLogs, Logs, SERVERS_MAX, StatedLeader};
use super::occurrence::{Occurrence, OccurrenceCheck};
use super::start::Start;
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
    /// Whether the row is about entries that no future leader can have.
    pub will_be_lost: bool,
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

    /// What the [`Self::rows_in_state`] assume.
    pub fn assumptions(&self) -> &'static str {
        if self.logs.has_state() || self.logs.has_faults() {
            "This assumes fixed members, no lost disks, no compulsory no-op and no message in flight. Each election starts from \
             this state, as if no server led. The answers about entries cover every future after all servers restart and reconnect."
        } else {
            Self::ASSUMPTIONS
        }
    }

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

    /// Returns the answers about the logs alone. The first row says whether they can occur. Unless the answer is no, one
    /// row per server follows, and then the rows about entries.
    pub fn rows(&self) -> Vec<Row> {
        self.rows_with(None, &[])
    }

    /// Like [`Self::rows`], but the elections also respect the given terms, votes, crashes and cuts.
    pub fn rows_in_state(&self) -> Vec<Row> {
        let leader = self.logs.leader.filter(|_| self.start().leader.is_some());
        self.rows_with(
            Some(&self.election_start()),
            &[leader.as_slice(), &self.logs.stale_leaders].concat(),
        )
    }

    fn rows_with(&self, start: Option<&Start>, leaders: &[StatedLeader]) -> Vec<Row> {
        let mut text = self.occurrence_text();
        if self.occurs() == Verdict::No && self.logs.guess().is_some() {
            text.push_str(" Your text may have been misread: check the line \"Read as\".");
        }
        if self.occurs() != Verdict::No
            && let Some(objection) = self.logs.leader().and_then(|leader| self.objection_to(leader))
        {
            text = match start.and_then(|_| self.start().leader) {
                Some(stale) => format!("{text} {} is a stale leader.", self.logs.name(stale)),
                None => format!("{text} But {objection}"),
            };
        }
        let mut rows = vec![Row {
            subject: Subject::Occurrence,
            verdict: self.occurs(),
            heading: None,
            label: String::new(),
            verdict_words: "",
            will_be_lost: false,
            text,
        }];
        if let Ok(ConsistentLogs { tree, .. }) = self.possible_logs() {
            rows.extend(tree.servers().map(|server| election_row(&self.logs, tree, start, server)));
            rows.extend(entry_rows(&self.logs, tree, leaders));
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

/// Up to four rows for each term: its safe entries, the unsafe ones that every possible winner has, the others that can
/// survive, and the rest.
fn entry_rows(logs: &Logs, tree: &LogTree, leaders: &[StatedLeader]) -> Vec<Row> {
    let safe = tree.safe_prefix();
    let trunk = tree.trunk();
    let mut groups = Vec::new();
    let survivors = tree.eventual_winners();
    for (term, end) in tree.term_ends() {
        let mut first = tree.base(term).index.next();
        let surviving = survivors.iter().map(|it| tree.common_prefix(tree.log(it), end)).max();
        for limit in [safe, trunk, surviving.unwrap_or(end), end] {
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
        let will_be_lost = !survivors.iter().any(|it| tree.has(tree.log(it), entry));
        let is_safe = tree.has(safe, entry);
        let (verdict_words, reason) = if is_safe {
            let exception = unless_leader_appends(logs, tree, leaders, |it| {
                !it.has(it.safe_prefix(), LogEnd { term, index: last })
            });
            ("safe", format!("every future leader will have {them}{exception}"))
        } else if will_be_lost {
            let exception = unless_leader_appends(logs, tree, leaders, |it| it.can_survive(entry));
            ("will be lost", format!("no future leader can have {them}{exception}"))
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
            will_be_lost,
        });
    }
    rows
}

/// Returns a clause if a leader could change an answer by appending the first entry of its term, and otherwise nothing.
fn unless_leader_appends(
    logs: &Logs,
    tree: &LogTree,
    leaders: &[StatedLeader],
    changes_answer: impl Fn(&LogTree) -> bool,
) -> String {
    let clause = leaders.iter().find_map(|&StatedLeader { server, term }| {
        let term = term
            .filter(|term| tree.log(server).term < *term && !tree.term_ends().contains_key(term))?;
        let mut tree = tree.clone();
        tree.append(server, term, 1);
        changes_answer(&tree).then(|| {
            format!(", unless {} appends an entry while it leads term {term}", logs.name(server))
        })
    });
    clause.unwrap_or_default()
}
