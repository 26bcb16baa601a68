//! Decides whether an entry in a running cluster can still be lost. It builds on
//! [`future`](crate::sim::explain::facts::future), which considers only the logs.
//!
//! If the logs alone allow a loss, so does the cluster, because all servers may restart and all messages may be lost.
//! The converse is false: a stale leader, a candidate, a message in flight or an unsynced write can cause a loss that
//! the logs do not show. So an entry is called safe only if none of those can affect it. If neither answer is certain,
//! none is given.

use super::Answer;
use crate::raft::ids::{Index, Term};
use crate::raft::log::{Entry, RaftLog};
use crate::raft::node::event::words::joined;
use crate::raft::node::{Role, RuleName};
use crate::raft::transport::Envelope;
use crate::sim::cluster::settings::StartDoubt;
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::Facts;
use crate::sim::explain::facts::is_from_former_leader;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};

/// A definite prediction about whether an entry can be lost.
pub(super) enum Outlook {
    Safe,
    /// The text names a server that could win without the entry.
    CanBeLost(String),
}

/// Adds a reason that says whether the entry can still be lost, if that is certain.
pub(super) fn add_reason(index: Index, outlook: Option<Outlook>, answer: &mut Answer) {
    let text = match outlook {
        Some(Outlook::Safe) => {
            format!("#{index} can no longer be lost: no server can win a new election without it")
        }
        Some(Outlook::CanBeLost(cause)) => format!("#{index} can still be lost: {cause}"),
        None => return,
    };
    answer.add_rule_reason(RuleName::CandidateUpToDate, text);
}

impl Facts<'_> {
    /// Whether an entry can certainly no longer be lost, if the run began in a possible state.
    pub(crate) fn is_safe(&self, entry: Entry<'_>) -> bool {
        self.is_committed(entry) || matches!(outlook(self, entry), Some(Outlook::Safe))
    }
}

/// Returns `None` if it is not certain whether the entry can be lost.
pub(super) fn outlook(facts: &Facts<'_>, entry: Entry<'_>) -> Option<Outlook> {
    if !facts.has_guarantees {
        return None;
    }
    let view = facts.view;
    let index = entry.index;
    let committed = last_committed(facts);
    if index <= committed.index {
        return if facts.is_committed(entry) { Some(Outlook::Safe) } else { None };
    }
    // A replay of real server processes may lag behind their disks, so its logs prove nothing.
    if view.has_changed_members()
        || view.is_replay()
        || view.nodes().any(|node| node.damage().is_some())
    {
        return None;
    }
    let entry = LogEnd { term: entry.term, index };
    let tree = tree_after(view, committed)?;
    // An entry that conflicts with the committed ones is not in the tree, and the other reasons already cover it.
    if !view
        .nodes()
        .any(|node| tree.has(tree.log(node.id()), committed) && contains(node.log(), entry))
    {
        return None;
    }
    if let Some(cause) = describe_loss(view, &tree, entry) {
        return Some(Outlook::CanBeLost(cause));
    }
    // Whatever comes before a safe entry is safe too.
    let is_safe =
        [entry, tree.safe_prefix()].into_iter().any(|entry| is_safe_in_cluster(view, &tree, entry));
    if is_safe { Some(Outlook::Safe) } else { None }
}

/// The last entry that a leader committed during this run. Returns the empty log unless that entry's term is above all
/// terms in the preset logs, because a preset can merely declare entries committed. After an impossible start, even a
/// committed entry can be lost.
fn last_committed(facts: &Facts<'_>) -> LogEnd {
    if facts.start_doubt == Some(StartDoubt::Impossible) {
        return LogEnd::EMPTY;
    }
    let presets = facts.view.setup().presets.iter();
    let preset_term = presets.map(|preset| preset.log.last().term).max().unwrap_or(Term::ZERO);
    let index = facts.committed();
    let mut bases = facts.view.nodes().map(|node| node.log().base());
    let term = match facts.committed_entry(index) {
        Some(entry) => Some(entry.term),
        None => bases.find(|base| base.index == index).map(|base| base.term),
    };
    term.filter(|term| *term > preset_term).map_or(LogEnd::EMPTY, |term| LogEnd { term, index })
}

fn contains(log: &RaftLog, entry: LogEnd) -> bool {
    log.term_at(entry.index) == Some(entry.term)
}

/// Builds a tree of the in-memory logs, treating everything up to `committed` as one run of entries. A server without
/// `committed` can never win, and would vote for any server that has it, so its log counts as empty. Returns `None` if
/// a snapshot hides later entries.
fn tree_after(view: ClusterView<'_>, committed: LogEnd) -> Option<LogTree> {
    let mut logs = Vec::new();
    for log in view.nodes().map(NodeView::log) {
        if log.base().index > committed.index {
            return None;
        }
        let mut runs = Vec::new();
        if committed == LogEnd::EMPTY || contains(log, committed) {
            runs = LogEnd::runs_of(log, committed.index);
            if committed != LogEnd::EMPTY
                && runs.first().is_none_or(|run| run.term > committed.term)
            {
                runs.insert(0, committed);
            }
        }
        logs.push(runs);
    }
    LogTree::new(&logs).ok()
}

/// Names a server that could win without the entry; `None` if the logs and their leaders allow none.
fn describe_loss(view: ClusterView<'_>, tree: &LogTree, entry: LogEnd) -> Option<String> {
    let winners = tree.winners_without(entry);
    if !winners.is_empty() {
        return Some(format!("{} could win without it", joined(winners)));
    }
    for leader in view.nodes().filter(|node| node.role() == Some(Role::Leader)) {
        let id = leader.id();
        let term = leader.hard_state().term;
        // Only a leader whose term has no entries yet needs this check.
        if view.nodes().all(|node| node.log().last_of_term(term).is_none())
            && leader.log().last().term < term
        {
            let mut tree = tree.clone();
            tree.append(id, term, 1);
            if tree.winners_without(entry).contains(id) {
                return Some(format!(
                    "{id} still leads term {term}, so it could append an entry and then win without #{}",
                    entry.index
                ));
            }
        }
    }
    let winner = tree.eventual_winner_without(entry)?;
    Some(format!(
        "{winner} could win without it, once other leaders have replaced its voters' newer entries"
    ))
}

/// Whether an entry that is safe by the logs alone is also safe in the running cluster. That requires that no server
/// without the entry can get a more up-to-date last entry, or make another server delete the entry.
fn is_safe_in_cluster(view: ClusterView<'_>, tree: &LogTree, entry: LogEnd) -> bool {
    let is_harmless = |node: NodeView<'_>| {
        let log = tree.log(node.id());
        let may_lead = matches!(node.role(), Some(Role::Leader | Role::Candidate))
            && node.hard_state().term >= entry.term;
        // After a crash, a server with unfinished writes has a different log.
        node.saves_pending() == 0 && (tree.has(log, entry) || (log < entry && !may_lead))
    };
    let may_overwrite =
        |envelope: &Envelope| envelope.term > entry.term && is_from_former_leader(view, envelope);
    view.nodes().all(is_harmless)
        && !view.messages_in_flight().any(|flight| may_overwrite(&flight.envelope))
}
