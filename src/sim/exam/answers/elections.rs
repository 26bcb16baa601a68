//! Decides who can win the next election: by the logs alone, and with the given terms, votes and faults.

use super::start::{PresetRoles, Start};
use super::{AnswerRow, Answers, Subject, Verdict};
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::node::Tally;
use crate::raft::text::join_with;
use crate::sim::exam::model::given::Logs;
use crate::sim::explain::facts::log_tree::LogTree;

/// The result if a running server starts an election in the given state, and no other server does.
pub(super) struct ElectionOutcome {
    /// The running servers that it can talk to, including itself.
    pub(super) reached: NodeSet,
    /// The term of a first attempt that fails only because its voters have a higher term, or have already voted.
    pub(super) failed_term: Option<Term>,
    pub(super) term: Term,
    pub(super) votes: Tally,
    /// The servers whose replies make it step down, because their terms are higher.
    pub(super) ahead: NodeSet,
}

impl ElectionOutcome {
    pub(super) fn of(logs: &Logs, tree: &LogTree, start: &Start, candidate: NodeId) -> Self {
        let state = |server: NodeId| start.servers[server.slot()].0;
        let reached = logs.reached_by(candidate);
        let in_term = |term: Term, failed_term| {
            let votes = votes_in(term, reached, tree, start, candidate);
            let ahead = reached.iter().filter(|server| state(*server).term > term).collect();
            Self { reached, failed_term, term, votes, ahead }
        };
        let first = in_term(state(candidate).term.next(), None);
        let highest = reached.iter().map(|server| state(server).term).fold(first.term, Term::max);
        let second = in_term(highest.next(), Some(first.term));
        if first.votes.is_enough() || first.votes.counted() == second.votes.counted() {
            first
        } else {
            second
        }
    }
}

/// The votes that a candidate gets from the `asked` servers, if it is the first to ask in this term.
fn votes_in(term: Term, asked: NodeSet, tree: &LogTree, start: &Start, candidate: NodeId) -> Tally {
    let is_free = |voter: &NodeId| {
        let (state, _) = start.servers[voter.slot()];
        state.term < term || (state.term == term && state.vote.is_none_or(|it| it == candidate))
    };
    let by_logs = tree.votes(candidate);
    let voters = by_logs.counted().intersection(asked);
    by_logs.of(voters.iter().filter(is_free).collect())
}

/// Whether a candidate can win its present term.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Prospect {
    CanWin(Term),
    VotersOutOfReach(Term),
    CannotWin(Term),
}

impl Prospect {
    /// Returns a sentence about these candidates, without a full stop.
    pub(super) fn describe(self, names: &[String]) -> String {
        let all = join_with("and", names);
        match self {
            // A term has at most one winner.
            Self::CanWin(term) => format!("{} can still win term {term}", join_with("or", names)),
            Self::VotersOutOfReach(term) => {
                format!("{all} cannot win term {term} while voters are out of reach")
            }
            Self::CannotWin(term) => format!("{all} cannot win term {term}"),
        }
    }
}

impl Answers {
    /// Says for each candidate of a new run whether it can win its present term.
    pub(super) fn candidate_prospects(&self) -> Vec<(NodeId, Prospect)> {
        let is_new_run = self.run.moment.is_none() && self.run.obstacle.is_none();
        let Some(given) = self.possible_logs().ok().filter(|_| is_new_run) else {
            return Vec::new();
        };
        let start = self.start();
        let running =
            start.roles.candidates.iter().filter(|it| self.logs.log(*it).outage.is_none());
        let prospects = running.map(|server| {
            let term = start.term(server);
            let wins_with = |asked| votes_in(term, asked, &given.tree, &start, server).is_enough();
            let prospect = if wins_with(self.logs.reached_by(server)) {
                Prospect::CanWin(term)
            } else if wins_with(self.logs.servers().collect()) {
                Prospect::VotersOutOfReach(term)
            } else {
                Prospect::CannotWin(term)
            };
            (server, prospect)
        });
        prospects.collect()
    }

    /// Returns one sentence for each group of candidates with the same prospect.
    pub(crate) fn summarize_prospects(&self) -> Vec<String> {
        let mut groups: Vec<(Prospect, Vec<String>)> = Vec::new();
        for (candidate, prospect) in self.candidate_prospects() {
            let name = self.logs.name(candidate);
            match groups.iter_mut().find(|(shared, _)| *shared == prospect) {
                Some((_, names)) => names.push(name),
                None => groups.push((prospect, vec![name])),
            }
        }
        groups.into_iter().map(|(prospect, names)| prospect.describe(&names) + ".").collect()
    }

    /// The state in which an election begins. A leader takes part like any other server.
    pub(super) fn election_start(&self) -> Start {
        if self.logs.has_state() || !self.logs.candidates.is_empty() {
            Start { roles: PresetRoles::default(), ..self.present_state() }
        } else {
            Start::in_term(self.logs.servers.len(), self.preset_term())
        }
    }
}

/// Answers for one server. Without a `start`, the answer is about the logs alone.
pub(super) fn election_row(
    logs: &Logs,
    tree: &LogTree,
    start: Option<&Start>,
    server: NodeId,
) -> AnswerRow {
    let by_logs = tree.votes(server);
    let total = tree.logs.len();
    let election =
        start.filter(|_| by_logs.is_enough()).map(|it| ElectionOutcome::of(logs, tree, it, server));
    let has_faults = start.is_some() && logs.has_faults();
    let refusals = describe_refusals(tree, server, |it| logs.join_names(it));
    let mut brief = election.is_none().then(|| refusals.clone()).filter(|_| !by_logs.is_enough());
    let (wins, reason) = match (election, logs.log(server).outage) {
        (None, _) if has_faults => (false, format!("not even if it reached everyone: {refusals}")),
        (None, _) => (by_logs.is_enough(), describe_votes(logs, tree, by_logs)),
        (Some(_), Some(outage)) => {
            (false, format!("it is {}, but its log is up to date enough to win", outage.word()))
        }
        (Some(election), None) if election.votes.is_enough() => {
            let ahead = logs.join_names(election.ahead);
            brief = (!ahead.is_empty()).then(|| {
                format!(
                    "in term {}, unless it first hears a higher term from {ahead}",
                    election.term
                )
            });
            (true, describe_win(logs, tree, &election))
        }
        (Some(election), None) => {
            let absent = by_logs.counted().difference(election.reached);
            let needed = match election.votes.missing() {
                1 => join_with("or", absent.iter().map(|it| logs.name(it))),
                missing if missing < absent.len() => {
                    format!("any {missing} of {}", logs.join_names(absent))
                }
                _ => logs.join_names(absent),
            };
            (false, format!("it can win once it reaches {needed}"))
        }
    };
    let verdict = if wins { Verdict::Yes } else { Verdict::No };
    let needed = by_logs.needed();
    AnswerRow {
        subject: Subject::Election(server),
        verdict,
        heading: (server == NodeId(1)).then(|| {
            format!("Who can win the next election? A winner needs {needed} of {total} votes.")
        }),
        label: logs.name(server),
        verdict_words: verdict.word(),
        will_be_lost: false,
        text: format!("{:<3}  {reason}", verdict.word()),
        brief: brief.map(|reason| format!("{:<3}  {reason}", verdict.word())),
    }
}

fn describe_win(logs: &Logs, tree: &LogTree, election: &ElectionOutcome) -> String {
    let votes = describe_votes(logs, tree, election.votes);
    let term = election.term;
    match election.failed_term {
        Some(failed) => format!("it loses term {failed}, then wins term {term} with {votes}"),
        None if !logs.has_state() => votes,
        None if election.ahead.is_empty() => format!("{votes}, in term {term}"),
        None => format!(
            "{votes}, in term {term}, unless it first hears a higher term from {}",
            logs.join_names(election.ahead)
        ),
    }
}

fn describe_votes(logs: &Logs, tree: &LogTree, votes: Tally) -> String {
    let total = tree.logs.len();
    let voters = logs.list_names(votes.counted());
    match votes.counted().len() {
        1 => "its own vote only".to_owned(),
        2 if total == 2 => "votes from both servers".to_owned(),
        count if count == total => format!("votes from all {total} servers"),
        _ if votes.is_enough() => format!("votes from {voters}"),
        _ => format!(
            "only {voters} vote for it: {}",
            describe_refusals(tree, votes.server(), |servers| logs.join_names(servers))
        ),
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
