//! Checks of commit indexes, applied entries and the leader's replication progress.

use super::checker::{Checker, EventContext};
use super::invariants::Invariant;
use super::majorities::unmet_majority;
use super::node_model::NodeModel;
use super::violation::describe_prefix;
use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::wire::{self, serial_of};
use crate::raft::log::{Entry, LogPosition, Payload};
use crate::raft::node::event::CommitCause;
use crate::raft::state::Store;
use crate::sim::cluster::NodeView;

/// Roughly how many entries of each applied batch are checked against the store.
const STORE_SAMPLE_SIZE: u64 = 2;

impl Checker {
    /// Checks a change of a node's commit index.
    pub(super) fn on_commit(&mut self, cx: EventContext<'_>, to: Index, cause: &CommitCause) {
        let node = &mut self.nodes[cx.node];
        let from = node.commit;
        let last = node.last.index;
        node.commit = to;
        if to < from {
            let problem = format!("lowers its commit index from {from} to {to}");
            self.report(cx, Invariant::CommitMonotonic, problem);
        }
        // A leader that crashes in this step leaves no log to read, so `on_crashed` records its commit.
        if let CommitCause::Counted { term, current: leader_term, .. } = *cause
            && cx.view.node(cx.node).is_some_and(|node| !node.is_up())
        {
            self.unobserved_commit = Some((LogPosition { index: to, term }, leader_term));
        }
        if self.nodes[cx.node].has_unobserved_entries {
            // The node crashes in this step, so its log can no longer be read.
            return;
        }
        if to > last {
            let in_log = describe_prefix(last);
            let problem = format!("treats #{to} as committed, but its log has {in_log}");
            self.report(cx, Invariant::CommitMonotonic, problem);
        }
        let commit_term = match *cause {
            CommitCause::Counted { term, current: leader_term, .. } => {
                if term != leader_term {
                    let problem = format!(
                        "commits #{to} from term {term} by counting copies, although it leads term {leader_term}"
                    );
                    self.report(cx, Invariant::CommitQuorum, problem);
                }
                leader_term
            }
            CommitCause::Told { .. } => self.nodes[cx.node].term,
        };
        let commit = to.min(last);
        if commit > self.committed_log.last() {
            self.check_commit_quorum(cx, commit);
            self.extend_committed(cx, commit, commit_term);
        } else {
            self.check_against_committed(cx, commit);
        }
    }

    /// Records the commit of a leader that crashed in the same step. The leader's log cannot be read, so the entries
    /// come from another log that has `last`. Such a log exists, because the leader counted copies of that entry.
    pub(super) fn record_commit_from_other_log(
        &mut self,
        cx: EventContext<'_>,
        last: LogPosition,
        commit_term: Term,
    ) {
        let old_last = self.committed_log.last();
        if last.index <= old_last {
            return;
        }
        let holder = self.nodes.values().find(|node| {
            let has_entry =
                node.log(cx.view).is_some_and(|log| log.term_at(last.index) == Some(last.term));
            has_entry && self.log_hash(node, old_last, cx.view) == self.committed_hash(old_last)
        });
        if let Some(holder) = holder {
            let holder_cx = EventContext { node: holder.id, ..cx };
            self.extend_committed(holder_cx, last.index, commit_term);
        }
    }

    /// Extends the committed log up to `to` from this node's log, if the two agree so far.
    fn extend_committed(&mut self, cx: EventContext<'_>, to: Index, commit_term: Term) {
        let old_last = self.committed_log.last();
        let agrees = self.check_against_committed(cx, old_last);
        if !agrees {
            return;
        }
        let node = &self.nodes[cx.node];
        let log = node.log(cx.view);
        for index in old_last.0 + 1..=to.0 {
            let Some(hash) = node.hash_at(Index(index), log, self.known_hashes()) else {
                break;
            };
            self.committed_log.push(hash, commit_term, &self.chains);
        }
        // Some nodes applied entries before they were committed. Compare those with the newly committed entries.
        for id in self.applied_ahead.iter() {
            let other_node = &self.nodes[id];
            let through = other_node.applied.min(self.committed_log.last());
            let other_hash = self.log_hash(other_node, through, cx.view);
            if through > old_last && other_hash != self.committed_hash(through) {
                self.report_different_commit(cx, through, Some(id));
            }
        }
    }

    /// Checks a node's log against the committed log, up to a committed index. If they differ, it reports that and
    /// returns false.
    fn check_against_committed(&mut self, cx: EventContext<'_>, to: Index) -> bool {
        let node = &self.nodes[cx.node];
        let hash = self.log_hash(node, to, cx.view);
        if hash.is_none() || hash == self.committed_hash(to) {
            return true;
        }
        let index = self.first_difference(cx, to);
        let committed_hash = self.committed_hash(index);
        let committer = self.nodes.values().find(|other| {
            other.commit >= index && self.log_hash(other, index, cx.view) == committed_hash
        });
        self.report_different_commit(cx, index, committer.map(|other| other.id));
        if self.clients.known.acknowledged >= index {
            let problem = format!(
                "treats a different #{index} as committed, but a client was told that the first one is done"
            );
            self.report(cx, Invariant::AcknowledgedKept, problem);
        }
        false
    }

    fn report_different_commit(
        &mut self,
        cx: EventContext<'_>,
        index: Index,
        committer: Option<NodeId>,
    ) {
        let clause = match committer {
            Some(committer) => format!("{committer} committed"),
            None => "was committed before".to_owned(),
        };
        let problem = format!("commits a different #{index} from the one that {clause}");
        self.report(cx, Invariant::StateMachineSafety, problem);
    }

    /// Checks that a newly committed entry is on a majority of disks.
    fn check_commit_quorum(&mut self, cx: EventContext<'_>, index: Index) {
        let committer = &self.nodes[cx.node];
        let log = committer.log(cx.view);
        let Some(hash) = committer.hash_at(index, log, self.known_hashes()) else {
            return;
        };
        let term = log.and_then(|log| log.term_at(index)).unwrap_or_default();
        let position = LogPosition { index, term };
        let members = committer.members();
        let has_on_disk = |node: &&NodeModel| {
            // A corrupted disk may have had the entry when its node acknowledged it.
            node.may_have_lost(position)
                || (node.durable >= index && self.log_hash(node, index, cx.view) == Some(hash))
        };
        let voters = self.nodes.values().filter(|node| members.voters.contains(node.id));
        let holders: NodeSet = voters.filter(has_on_disk).map(|node| node.id).collect();
        if let Some(needed) = unmet_majority(members, holders) {
            let on_disk = match holders.len() {
                0 => "no disk has it".to_owned(),
                1 => format!("only {holders} has it on disk"),
                _ => format!("only {holders} have it on disk"),
            };
            let problem =
                format!("treats #{index} as committed, but {on_disk}, and {needed} are needed");
            self.report(cx, Invariant::CommitQuorum, problem);
        }
    }

    pub(super) fn on_applied(&mut self, cx: EventContext<'_>, first: Index, last: Index) {
        let node = &mut self.nodes[cx.node];
        let expected = node.applied.next();
        let commit = node.commit;
        node.applied = last;
        self.update_applied_ahead(cx.node, last);
        if first != expected {
            let problem = format!("applies #{first}, but #{expected} is next");
            self.report(cx, Invariant::StateMachineSafety, problem);
        }
        if last > commit {
            let committed = describe_prefix(commit);
            let problem = format!("applies #{last}, but has committed {committed}");
            self.report(cx, Invariant::CommitMonotonic, problem);
        }
        self.check_store(cx, first, last);
        self.check_exactly_once(cx, first, last);
    }

    /// Records whether a node has applied more than was ever committed.
    #[inline]
    pub(super) fn update_applied_ahead(&mut self, node: NodeId, applied: Index) {
        if applied > self.committed_log.last() {
            self.applied_ahead.insert(node);
        } else {
            self.applied_ahead.remove(node);
        }
    }

    /// Checks that the store reflects the entries just applied, unless later entries overwrote them. By induction, the
    /// whole store then matches the log. In a large batch, only a sample is checked.
    fn check_store(&mut self, cx: EventContext<'_>, first: Index, last: Index) {
        let Some(node) = cx.view.node(cx.node).filter(|node| node.is_up()) else {
            return;
        };
        let log = node.log();
        let store = node.store();
        let span = last.above(first);
        let stride = span / STORE_SAMPLE_SIZE + 1;
        for sample in 0..=span / stride {
            let index = first.plus(sample * stride);
            let Some(entry) = log.entry(index) else {
                continue;
            };
            // A later entry in the same step may have deleted the key.
            if !has_effect_of(store, entry) && !is_deleted_later(node, entry) {
                let problem =
                    format!("has a store that does not follow from its entries up to #{index}");
                self.report(cx, Invariant::StateMachineSafety, problem);
                return;
            }
        }
    }

    /// Checks a change of a leader's `matchIndex` for a member.
    pub(super) fn on_match_advanced(
        &mut self,
        cx: EventContext<'_>,
        peer: NodeId,
        from: Index,
        to: Index,
    ) {
        if to < from {
            let problem = format!(
                "lowers its matchIndex for {peer} from {from} to {to}, which costs work but not safety"
            );
            self.report(cx, Invariant::ProgressBounds, problem);
        }
        if peer == cx.node {
            let node = &self.nodes[cx.node];
            if to > node.durable && !node.has_unobserved_entries {
                let on_disk = describe_prefix(node.durable);
                let problem =
                    format!("counts its own copy up to #{to}, but its disk has {on_disk}");
                self.report(cx, Invariant::DurableFirst, problem);
            }
        } else {
            self.check_match_index(cx, peer, to);
            self.check_next_index(cx, peer);
        }
    }

    /// Checks that `nextIndex` is within the leader's log, or just after it. It may be at or below `matchIndex`: a
    /// rejection can be late, or come from a server that has lost its disk.
    pub(super) fn check_next_index(&mut self, cx: EventContext<'_>, peer: NodeId) {
        let Some(leader) = cx.view.node(cx.node) else {
            return;
        };
        let Some(progress) = leader.progress(peer) else {
            return;
        };
        let next = progress.next_index;
        let end = leader.log().last_index().next();
        if next < Index::FIRST || next > end {
            let problem = format!("would send {peer} #{next} next, outside #1..#{end}");
            self.report(cx, Invariant::ProgressBounds, problem);
        }
    }
}

pub(super) fn command_of(entry: Entry<'_>) -> Option<Command<'_>> {
    match entry.payload {
        Payload::Noop => None,
        Payload::Command(bytes) => wire::decode_command(bytes).ok(),
    }
}

/// Whether a store shows the effect of an entry, or that of a later entry on the same key.
fn has_effect_of(store: &Store, entry: Entry<'_>) -> bool {
    // For a client session, check only the command that was applied last. Any other entry may be a retry, which has no
    // effect; the `exactly-once` invariant covers those.
    if let Some(serial) = serial_of(entry.payload.as_bytes())
        && store.last_applied_for(serial.client).is_none_or(|done| done.by != entry.index)
    {
        return true;
    }
    match command_of(entry) {
        Some(Command::Set { key, value }) => store.get(key).is_some_and(|stored| {
            stored.set_by > entry.index
                || (stored.set_by == entry.index && stored.value.as_ref() == value)
        }),
        Some(Command::Delete { key }) => {
            store.get(key).is_none_or(|stored| stored.set_by > entry.index)
        }
        // The result of an increment depends on the earlier value, which the store no longer has.
        Some(Command::Get { .. } | Command::Increment { .. }) | None => true,
    }
}

/// Whether a node has applied a later entry that deletes the key that `entry` sets.
fn is_deleted_later(node: NodeView<'_>, entry: Entry<'_>) -> bool {
    let Some(Command::Set { key, .. }) = command_of(entry) else {
        return false;
    };
    let deletion = Some(Command::Delete { key });
    let mut later_entries = node.log().iter_from(entry.index.next());
    later_entries.any(|later| later.index <= node.applied_index() && command_of(later) == deletion)
}
