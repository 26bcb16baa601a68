//! Works out how a leader repairs the other logs (§5.3), and whether that server can be the leader at all.
//!
//! The node's own rules decide each step. As in an exam, each `prevLogIndex` is tried once, although a real leader
//! repeats a check if the reply is slow. For a server that leads a running cluster, see [`super::live_repair`].

use super::{Answers, Verdict};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::entry::NOOP;
use crate::raft::log::{LogPosition, RaftLog};
use crate::raft::node::event::words::entries;
use crate::raft::node::rules::replication::{self, AppendRejection};
use crate::raft::node::settings::Backtrack;
use crate::raft::node::{NodeSettings, Rules};
use crate::raft::transport::AppendOutcome;
use crate::sim::cluster::Setup;
use crate::sim::exam::model::given::{ConsistentLogs, GivenLog};
use crate::sim::exam::solver::state_check::StateVerdict;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};
use std::collections::BTreeSet;

/// How one leader repairs the other logs.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Repair {
    pub leader: NodeId,
    /// The leader's term: the one in its label, or else an assumed one.
    pub term: Term,
    /// `How does s1 repair the other logs?`
    pub question: String,
    /// The reason that `leader` cannot be the current leader, if any. If it only lacks votes, `followers` describes the
    /// repair in a larger cluster; otherwise `followers` is empty.
    pub objection: Option<String>,
    /// Sentences that state the assumed term and the initial `nextIndex`.
    pub assumption: String,
    pub followers: Vec<FollowerRepair>,
    /// The sentences that follow the rows, such as what the leader can commit.
    pub conclusions: Vec<String>,
    /// Whether it comes from running a copy of the cluster.
    pub(crate) is_observed: bool,
}

/// The repair of one follower's log.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct FollowerRepair {
    pub server: NodeId,
    /// The `prevLogIndex` that it accepts.
    pub agrees_to: Index,
    /// Each `prevLogIndex` that it rejects if the leader goes back by one index.
    pub rejected: Vec<Index>,
    /// The same if the leader goes back by a whole term.
    pub rejected_by_term: Vec<Index>,
    pub deletes: Vec<Index>,
    pub appends: Vec<Index>,
    /// The follower's entries beyond the end of the leader's log. They are deleted only once the leader appends a new
    /// entry.
    pub deletes_later: Vec<Index>,
    /// `rejects prevLogIndex 4, 3; accepts 2`
    pub checks: String,
    /// `deletes #3, appends #3-4`
    pub changes: String,
}

impl Answers {
    /// How this server repairs the other logs. Unless its label calls it the leader, it first wins the next election.
    ///
    /// # Panics
    ///
    /// If there is no log for `leader`.
    pub fn repair(&self, leader: NodeId) -> Repair {
        let moment = self.run.moment.as_ref();
        if let Some(observed) =
            moment.and_then(|it| it.repairs.iter().find(|it| it.leader == leader))
        {
            return observed.clone();
        }
        let name = self.logs.name(leader);
        let term = self.term_led_by(leader);
        let obstacle = self.run.obstacle.map(|it| {
            format!("{name} does not lead, and its repair cannot be predicted, because {it}.")
        });
        let mut objection = obstacle.or_else(|| self.objection_to(leader));
        if self.logs.leader() == Some(leader)
            && self.history_of_state().is_some()
            && self.logs_as_started().is_stale_leader(leader, Rules::ALL)
        {
            objection = objection.map(|it| format!("Here, {name} is a stale leader. {it}"));
        }
        let mut repair = Repair {
            leader,
            term,
            question: format!("How does {name} repair the other logs?"),
            assumption: self.describe_premise(leader, term, objection.is_some()),
            objection,
            followers: Vec::new(),
            conclusions: Vec::new(),
            is_observed: false,
        };
        if self.run.obstacle.is_some() || self.term_objection(leader, term).is_some() {
            return repair;
        }
        let compacted = moment.map_or(Index::ZERO, |it| it.compacted[leader.slot()]);
        for server in self.logs.servers().filter(|server| *server != leader) {
            let other = self.logs.name(server);
            match self.repair_follower(leader, term, server) {
                Some(follower) if follower.agrees_to >= compacted => {
                    repair.followers.push(follower);
                }
                Some(_) => repair.conclusions.push(format!(
                    "{other} needs entries that {name} has compacted, so it gets {name}'s snapshot."
                )),
                None => repair
                    .conclusions
                    .push(format!("{other} is left out, because its log contradicts {name}'s.")),
            }
        }
        repair.conclusions.extend(self.describe_savings(&repair.followers));
        repair.conclusions.extend(self.describe_commit(leader, term));
        repair
    }

    /// Like [`Self::repair`], but warns if the run's settings would repair differently.
    pub(crate) fn repair_beside_run(&self, leader: NodeId, settings: NodeSettings) -> Repair {
        let mut repair = self.repair(leader);
        let assumed = self.repair_settings();
        let differs = (settings.noop, settings.backtrack) != (assumed.noop, assumed.backtrack);
        if differs && self.run.moment.is_none() && !repair.followers.is_empty() {
            let warning =
                "This repair follows Figure 2, but this run does not, until you type :textbook.";
            repair.conclusions.insert(0, warning.to_owned());
        }
        repair
    }

    /// The settings with which a new leader repairs: those of the running cluster, or else those of Figure 2.
    pub(super) fn repair_settings(&self) -> NodeSettings {
        self.run.moment.as_ref().map_or(Setup::textbook().node, |moment| moment.settings)
    }

    fn describe_premise(&self, leader: NodeId, term: Term, needs_more_servers: bool) -> String {
        let name = self.logs.name(leader);
        let last = self.logs.log(leader).last();
        let next = last.index.next();
        let step = if self.repair_settings().backtrack == Backtrack::One {
            "one"
        } else {
            "up to a whole term"
        };
        if self.logs.leader() != Some(leader) {
            let cluster = if needs_more_servers { " of a larger cluster" } else { "" };
            let reach = if self.logs.has_faults() { " and reached every server" } else { "" };
            return format!(
                "If {name} were elected in term {term}{cluster}{reach}, nextIndex would start at {next}, and go back by {step}."
            );
        }
        let has_changed_logs = term == last.term || self.earliest_term() == Some(term);
        let leads = if has_changed_logs { "already leads" } else { "has just won" };
        let premise = if needs_more_servers { "a larger cluster, in which" } else { "that" };
        let reach = if self.logs.has_faults() { ", and reaches every server" } else { "" };
        let ahead = self.logs.by_server().filter(|(_, log)| log.state.term > Some(term));
        let ahead = self.logs.join_names(ahead.map(|(server, _)| server).collect());
        let mut text = format!(
            "Now assume {premise} {name} {leads} term {term}{reach}. nextIndex starts at {next}, and goes back by {step}."
        );
        text.extend((!ahead.is_empty()).then(|| {
            format!(" This ignores the higher term of {ahead}, which would make {name} step down.")
        }));
        text
    }

    /// The term that `leader` is assumed to lead. If the user calls it the leader but gives no term, that is the term
    /// of its last entry where possible. Any other server first has to win a new term.
    pub(super) fn term_led_by(&self, leader: NodeId) -> Term {
        let next_term = self.term().next();
        let Some(stated) = self.logs.leader.filter(|stated| stated.server == leader) else {
            let given_terms = self.logs.servers.iter().filter_map(|log| log.state.term);
            return given_terms
                .chain(self.logs.leader_term())
                .map(Term::next)
                .fold(next_term, Term::max);
        };
        let last_term = self.logs.log(leader).last().term;
        let can_still_lead = last_term > Term::ZERO
            && last_term == self.term()
            && self.term_objection(leader, last_term).is_none();
        let assumed = if can_still_lead { last_term } else { next_term };
        match &self.state {
            // The other given values may need a higher term.
            Some(StateVerdict::Yes(history)) => {
                stated.term.unwrap_or(assumed.max(history.terms[&leader]))
            }
            _ => stated.term.unwrap_or(assumed),
        }
    }

    /// Why a server cannot be the current leader, if that is certain.
    pub(super) fn objection_to(&self, leader: NodeId) -> Option<String> {
        let term = self.term_led_by(leader);
        self.term_objection(leader, term).or_else(|| self.vote_objection(leader, term))
    }

    /// Returns a reason why `leader` cannot lead `term` in a cluster of any size.
    fn term_objection(&self, leader: NodeId, term: Term) -> Option<String> {
        let name = self.logs.name(leader);
        let own_last = self.logs.log(leader).last();
        let mut reasons = Vec::new();
        let mut lacked = BTreeSet::new();
        for (server, log) in self.logs.by_server() {
            let other = self.logs.name(server);
            let last = log.last();
            if server == leader && !log.has_sorted_terms() {
                reasons.push("the terms in its log decrease".to_owned());
            } else if last.term > term {
                reasons.push(format!("{other} already has an entry from term {}", last.term));
            } else if last.term == term && last > own_last && lacked.insert(last) {
                reasons.push(format!(
                    "{other} has #{} from that term, which {name} lacks",
                    last.index
                ));
            }
        }
        (!reasons.is_empty()).then(|| {
            format!("{name} cannot be the current leader in term {term}: {}.", reasons.join("; "))
        })
    }

    /// Returns a reason why `leader` cannot lead `term` unless the cluster has more servers.
    fn vote_objection(&self, leader: NodeId, term: Term) -> Option<String> {
        let name = self.logs.name(leader);
        let tree = self.consistent.as_ref()?.tree.at_election(term);
        let servers = tree.logs.len();
        if !tree.votes(leader).is_enough() {
            return Some(format!(
                "{name} cannot be the current leader in term {term}: with these logs, {} would have refused to vote for it. To be the current leader, it needs a cluster of at least {}.",
                self.logs.join_names(tree.votes(leader).uncounted()),
                tree.servers_to_elect(leader)
            ));
        }
        let earliest = self.earliest_term().filter(|earliest| *earliest > term)?;
        Some(format!(
            "{name} cannot be the current leader in term {term}: a cluster of {servers} needs term {earliest} to produce these logs."
        ))
    }

    /// Returns `None` if the follower's log breaks the rules on which the consistency check relies.
    fn repair_follower(
        &self,
        leader: NodeId,
        term: Term,
        server: NodeId,
    ) -> Option<FollowerRepair> {
        let settings = self.repair_settings();
        let mut leader_log = raft_log(self.logs.log(leader))?;
        let log = raft_log(self.logs.log(server))?;
        let (rejected, agrees_to) = find_match(&leader_log, &log, settings.backtrack);
        let (rejected_by_term, _) = find_match(&leader_log, &log, Backtrack::Term);
        let difference = self.logs.log(leader).first_conflict_with(self.logs.log(server));
        if difference.is_some_and(|index| index <= agrees_to) {
            return None;
        }
        if settings.noop {
            leader_log.append(term, &[NOOP]);
        }
        let last = log.last_index();
        let leader_last = leader_log.last_index();
        let mut repair = FollowerRepair {
            agrees_to,
            checks: describe_checks(&rejected, Some(agrees_to)),
            rejected,
            rejected_by_term,
            ..FollowerRepair::new(server)
        };
        if agrees_to < leader_last {
            let sent = leader_log.slice(agrees_to.next(), leader_last.0, usize::MAX);
            let splice = replication::splice(Rules::ALL, log.compare(&sent), last, leader_last);
            repair.deletes.extend(splice.cut_from.into_iter().flat_map(|it| indexes(it, last)));
            repair
                .appends
                .extend(splice.write_from.into_iter().flat_map(|it| indexes(it, leader_last)));
        }
        if repair.deletes.is_empty() {
            repair.deletes_later = indexes(leader_last.next(), last);
        }
        repair.changes = repair.describe_changes(&self.logs.name(leader), ", ");
        Some(repair)
    }

    fn describe_savings(&self, followers: &[FollowerRepair]) -> Option<String> {
        let counts: Vec<_> = followers
            .iter()
            .filter(|repair| repair.rejected_by_term.len() < repair.rejected.len())
            .map(|repair| {
                format!("{} for {}", repair.rejected_by_term.len(), self.logs.name(repair.server))
            })
            .collect();
        (!counts.is_empty()).then(|| {
            format!("Going back by a whole term takes fewer rejections: {}.", counts.join(", "))
        })
    }

    /// The last index of a server's log that is known to be committed.
    fn committed_in_log_of(&self, server: NodeId) -> Index {
        let is_trusted = !matches!(self.state, Some(StateVerdict::No(_)));
        let Some(ConsistentLogs { tree, .. }) = self.consistent.as_ref().filter(|_| is_trusted)
        else {
            return Index::ZERO;
        };
        let servers = tree.logs.iter().zip(self.present_state().servers);
        let by_servers = servers.map(|(log, (_, commit_index))| (*log, commit_index));
        let by_run = self.run.moment.as_ref().map(|moment| (moment.safe, moment.committed));
        let shared = |(log, index)| tree.common_prefix(log, tree.log(server)).index.min(index);
        by_servers.chain(by_run).map(shared).max().unwrap_or_default()
    }

    fn describe_commit(&self, leader: NodeId, term: Term) -> Option<String> {
        let name = self.logs.name(leader);
        let last = Some(self.logs.log(leader).last()).filter(|last| *last != LogEnd::EMPTY)?;
        let committed = self.committed_in_log_of(leader);
        if committed >= last.index {
            return Some(format!("The logs are already committed up to #{committed}."));
        }
        let all = entries(committed.next(), last.index);
        if last.term < term {
            let entry = if self.repair_settings().noop {
                "its no-op on a majority"
            } else {
                "an entry from its own term"
            };
            return Some(format!(
                "{name} cannot commit {all} by counting copies: it first needs {entry}."
            ));
        }
        // If the logs are only part of a cluster, the size of a majority is unknown.
        let is_whole_cluster = self.occurs() != Verdict::No && self.objection_to(leader).is_none();
        let consistent = self.consistent.as_ref().filter(|_| is_whole_cluster);
        Some(match consistent.and_then(|consistent| consistent.tree.last_committable(leader)) {
            Some(index) if index > committed => format!(
                "{name} can already commit {}: #{index} is from its own term, and a majority has it.",
                entries(committed.next(), index)
            ),
            _ => format!(
                "{name} can commit {all} once a majority has #{}, which is from its own term.",
                last.index
            ),
        })
    }
}

impl FollowerRepair {
    pub(super) fn new(server: NodeId) -> Self {
        Self {
            server,
            agrees_to: Index::ZERO,
            rejected: Vec::new(),
            rejected_by_term: Vec::new(),
            deletes: Vec::new(),
            appends: Vec::new(),
            deletes_later: Vec::new(),
            checks: String::new(),
            changes: String::new(),
        }
    }

    pub(super) fn describe_changes(&self, leader: &str, separator: &str) -> String {
        match (ranges(&self.deletes), ranges(&self.appends), ranges(&self.deletes_later)) {
            (Some(deleted), Some(appended), _) => {
                format!("deletes {deleted}{separator}appends {appended}")
            }
            (Some(deleted), ..) => format!("deletes {deleted}"),
            (_, Some(appended), _) => format!("appends {appended}"),
            (_, _, Some(extra)) => format!("keeps {extra} until {leader} appends a new entry"),
            _ => "changes nothing".to_owned(),
        }
    }
}

impl LogTree {
    /// Removes the entries from `term`, to approximate the logs at that term's election. Every server that voted for
    /// the term's leader would also do so with these logs. No entry may be from a later term.
    pub(super) fn at_election(&self, term: Term) -> Self {
        let mut tree = self.clone();
        for log in tree.logs.iter_mut().filter(|log| log.term == term) {
            *log = self.base(term);
        }
        tree
    }

    /// The size of the smallest cluster in which a server wins, if all additional servers vote for it.
    pub(super) fn servers_to_elect(&self, candidate: NodeId) -> usize {
        let refusals = self.votes(candidate).uncounted().len();
        self.logs.len().max(2 * refusals + 1)
    }

    /// The highest index that a leader can commit by counting copies. Its last entry must be from its own term.
    fn last_committable(&self, leader: NodeId) -> Option<Index> {
        let holders = |entry| -> NodeSet { self.servers_where(|log| self.has(log, entry)) };
        let own = self.logs.iter().filter(|log| log.term == self.log(leader).term);
        own.filter(|log| self.votes(leader).of(holders(**log)).is_enough())
            .map(|log| log.index)
            .max()
    }
}

/// A log as a node holds it, without the commands; `None` if its terms decrease.
fn raft_log(given: &GivenLog) -> Option<RaftLog> {
    if !given.has_sorted_terms() {
        return None;
    }
    let mut log = RaftLog::default();
    for entry in &given.entries {
        log.append(entry.term, &[NOOP]);
    }
    Some(log)
}

/// Returns each `prevLogIndex` that the follower rejects, and then the one that it accepts.
fn find_match(leader: &RaftLog, follower: &RaftLog, backtrack: Backtrack) -> (Vec<Index>, Index) {
    let is_rejected = |index| {
        let prev = LogPosition { index, term: leader.term_at(index).unwrap_or_default() };
        let own_term = follower.term_at(index);
        replication::append_matches(Rules::ALL, prev, own_term, follower.last_index()).is_err()
    };
    let mut rejected = Vec::new();
    let mut prev = leader.last_index();
    while is_rejected(prev)
        && let AppendOutcome::Refused { conflict_term, conflict_first } =
            replication::refusal_hint(follower, prev)
    {
        rejected.push(prev);
        let rejection = AppendRejection { prev, conflict_term, conflict_first };
        prev = replication::back_off(Rules::ALL, backtrack, rejection, Index::ZERO, leader).prev();
    }
    (rejected, prev)
}

pub(super) fn indexes(first: Index, last: Index) -> Vec<Index> {
    (first.0..=last.0).map(Index).collect()
}

/// `#2-4`, or `#2 and #7-8` if there is a gap. `None` if there are no indexes.
pub(super) fn ranges(indexes: &[Index]) -> Option<String> {
    let mut indexes = indexes.to_vec();
    indexes.sort_unstable();
    let runs = indexes.chunk_by(|left, right| *right <= left.next());
    let ranges: Vec<_> = runs.map(|run| entries(run[0], run[run.len() - 1])).collect();
    (!ranges.is_empty()).then(|| ranges.join(" and "))
}

pub(super) fn describe_checks(rejected: &[Index], accepted: Option<Index>) -> String {
    let rejected = match rejected {
        [] => return accepted.map(|it| format!("accepts prevLogIndex {it}")).unwrap_or_default(),
        [first, _, _, .., last] if rejected.windows(2).all(|pair| pair[0] == pair[1].next()) => {
            format!("{first} to {last}")
        }
        _ => rejected.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "),
    };
    let accepts = accepted.map(|it| format!("; accepts {it}")).unwrap_or_default();
    format!("rejects prevLogIndex {rejected}{accepts}")
}
