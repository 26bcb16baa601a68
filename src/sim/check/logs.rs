//! Checks of appends to a log and deletions from it.

use super::chains::extend_hash;
use super::checker::{Checker, EventContext};
use super::invariants::Invariant;
use super::node_model::{ConfigChange, NodeModel, last_common_index};
use super::violation::describe_prefix;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::{Entry, LogPosition};

/// An upper bound that includes every entry of a log.
pub(super) const END_OF_LOG: Index = Index(u64::MAX);

impl Checker {
    /// Checks the entries that a leader has appended.
    pub(super) fn on_appended(&mut self, cx: EventContext<'_>, first: Index, last: Index) {
        self.check_new_entries(cx, first, last);
        self.check_quorums_overlap(cx, last);
        let node = &self.nodes[cx.node];
        if node.last.index == last {
            self.clients.link_entry(cx.event.cause, node.last, node.hash);
        }
    }

    /// Checks that a membership change is safe, so that every old majority overlaps every new one. The previous change
    /// and an entry from the leader's own term must be committed, and at most one voter may differ, except into
    /// and out of a joint configuration.
    fn check_quorums_overlap(&mut self, cx: EventContext<'_>, index: Index) {
        let node = &self.nodes[cx.node];
        let Some(ConfigChange { old, old_index, new }) = node.config_change_at(index) else {
            return;
        };
        let last_committed_term = node.log(cx.view).and_then(|log| log.term_at(node.commit));
        let kept_voters = new.voters.intersection(old.voters);
        let changed_voters = new.voters.union(old.voters).difference(kept_voters);
        let problem = if old_index > node.commit {
            format!(
                "changes the members with #{index} before the previous change, #{old_index}, is committed"
            )
        } else if last_committed_term != Some(node.term) {
            let term = node.term;
            format!(
                "changes the members with #{index} before it has committed an entry from its own term {term}"
            )
        } else if old.joint.is_some() || new.joint.is_some() {
            let keeps_a_set = match (old.joint, new.joint) {
                (None, Some(joint)) => joint.old == old.voters,
                (Some(joint), None) => joint.new == new.voters,
                _ => false,
            };
            if keeps_a_set {
                return;
            }
            format!(
                "changes the members with #{index}, which neither begins nor ends joint consensus"
            )
        } else if changed_voters.len() > 1 {
            format!("changes {changed_voters} at once with #{index}")
        } else {
            return;
        };
        self.report(cx, Invariant::QuorumsOverlap, problem);
    }

    /// Checks a log's new entries, from `first` to at most `through`.
    pub(super) fn check_new_entries(&mut self, cx: EventContext<'_>, first: Index, through: Index) {
        let node = &mut self.nodes[cx.node];
        let Some(log) = node.log(cx.view) else {
            node.has_unobserved_entries = true;
            return;
        };
        let old_last = node.last.index;
        let old_hash = node.hash;
        let overwrites = first <= old_last;
        if overwrites {
            let known_hashes = (&self.chains, &self.committed_log);
            let Some(hash) = node.hash_at(first.prev(), Some(log), known_hashes) else {
                return;
            };
            node.truncate(first, log, hash);
        }
        for index in first.0..=through.min(log.last_index()).0 {
            let Some(entry) = log.entry(Index(index)) else {
                break;
            };
            self.check_new_entry(cx, entry);
        }
        if overwrites {
            self.check_overwritten(cx, first, old_last, old_hash);
        }
    }

    /// Appends an entry to the node's model, and checks its term and Log Matching.
    #[inline]
    fn check_new_entry(&mut self, cx: EventContext<'_>, entry: Entry<'_>) {
        let Entry { index, term, .. } = entry;
        let node = &mut self.nodes[cx.node];
        let previous_term = node.last.term;
        let current_term = node.term;
        let hash = extend_hash(node.hash, term, entry.payload);
        node.record_config(&entry);
        let log_matching = node.append(LogPosition { index, term }, hash, &mut self.chains);
        node.disk.append(index, hash);
        if term < previous_term {
            let problem =
                format!("has #{index} from term {term} after an entry from term {previous_term}");
            self.report(cx, Invariant::TermMonotonic, problem);
        }
        if term > current_term {
            let problem =
                format!("has #{index} from term {term}, but is only in term {current_term}");
            self.report(cx, Invariant::TermMonotonic, problem);
        }
        if log_matching.is_err() {
            self.report_log_mismatch(cx, index, term);
        }
    }

    /// Checks entries that were overwritten without a truncation event: they must be unchanged.
    fn check_overwritten(
        &mut self,
        cx: EventContext<'_>,
        first: Index,
        old_last: Index,
        old_hash: u64,
    ) {
        let node = &self.nodes[cx.node];
        if self.log_hash(node, old_last, cx.view) != Some(old_hash) {
            let is_committed = first <= node.commit;
            self.check_deletion(cx, first, is_committed);
        }
    }

    /// Checks the deletion of the entries from `from` on.
    fn check_deletion(&mut self, cx: EventContext<'_>, from: Index, is_committed: bool) {
        let NodeModel { led_term, applied, .. } = self.nodes[cx.node];
        if let Some(term) = led_term {
            let problem = format!("leads term {term}, but deletes #{from} from its own log");
            self.report(cx, Invariant::LeaderAppendOnly, problem);
        }
        if is_committed {
            let problem = format!("deletes #{from}, which is committed");
            self.report(cx, Invariant::CommitQuorum, problem);
        }
        if from <= applied {
            let problem = format!("deletes #{from}, which its store has applied");
            self.report(cx, Invariant::StateMachineSafety, problem);
        }
    }

    /// Reports a violation of Log Matching at an entry. The report names a node that still has the conflicting log, if
    /// any.
    fn report_log_mismatch(&mut self, cx: EventContext<'_>, index: Index, term: Term) {
        let first_hash = self.chains.hash_at(LogPosition { index, term });
        let other_node = self.nodes.values().find(|node| {
            let has_position =
                node.log(cx.view).is_some_and(|log| log.term_at(index) == Some(term));
            has_position && self.log_hash(node, index, cx.view) == first_hash
        });
        let other_clause = match other_node {
            Some(node) => format!("{} has", node.id),
            None => "another log had".to_owned(),
        };
        let entry_of = |node: &NodeModel| node.log(cx.view)?.entry(index);
        let difference = match (other_node.and_then(entry_of), entry_of(&self.nodes[cx.node])) {
            (Some(other_entry), Some(entry)) if other_entry != entry => {
                "the two hold different commands"
            }
            (Some(_), Some(_)) => "the two logs differ before it",
            // Nothing precedes the first entry, so only the entry itself can differ.
            _ if index == Index::FIRST => "the two hold different commands",
            _ => "the two logs are not equal up to there",
        };
        let problem = format!("has #{index} from term {term}, as {other_clause}, but {difference}");
        self.report(cx, Invariant::LogMatching, problem);
    }

    /// Checks a truncation. `deleted_term` is the term of the first deleted entry.
    pub(super) fn on_truncated(&mut self, cx: EventContext<'_>, from: Index, deleted_term: Term) {
        let is_committed = self.deletes_committed(cx.node, from, deleted_term);
        self.check_deletion(cx, from, is_committed);
        let node = &mut self.nodes[cx.node];
        let Some(log) = node.log(cx.view) else {
            return;
        };
        let known_hashes = (&self.chains, &self.committed_log);
        if let Some(hash) = node.hash_at(from.prev(), Some(log), known_hashes) {
            node.truncate(from, log, hash);
        }
    }

    /// Whether truncating at `from` wrongly deletes a committed entry. That is the case if the node knows that the
    /// entry is committed, or has reached the term in which it was committed. A node in a lower term is allowed to
    /// delete the entry, because it may be following a stale leader.
    fn deletes_committed(&self, id: NodeId, from: Index, deleted_term: Term) -> bool {
        let node = &self.nodes[id];
        if from <= node.commit {
            return true;
        }
        let deleted_hash = if from == node.last.index {
            Some(node.hash)
        } else {
            // The log is already truncated, so the term comes from the event.
            self.chains.hash_at(LogPosition { index: from, term: deleted_term })
        };
        from <= self.committed_log.last()
            && node.term >= self.committed_log.commit_term(from)
            && deleted_hash == self.committed_hash(from)
    }

    /// Checks a leader's `matchIndex` against that follower's disk.
    pub(super) fn check_match_index(
        &mut self,
        cx: EventContext<'_>,
        peer: NodeId,
        match_index: Index,
    ) {
        let leader = &self.nodes[cx.node];
        let Some(follower) = self.nodes.get(peer) else {
            return;
        };
        let leader_log = leader.log(cx.view);
        let follower_log = follower.log(cx.view);
        if leader_log.is_none() || follower_log.is_none() || follower.is_disk_unreadable() {
            return;
        }
        if follower.term > leader.term {
            // The follower may have a newer leader, which is allowed to overwrite its log.
            return;
        }
        let logs_agree_at = |index| {
            let hash = follower.hash_at(index, follower_log, self.known_hashes());
            hash.is_some() && hash == leader.hash_at(index, leader_log, self.known_hashes())
        };
        let last_on_disk = follower.last_on_disk();
        let is_on_disk = match_index <= last_on_disk;
        if follower.term == leader.term && is_on_disk && logs_agree_at(match_index) {
            return;
        }
        let last_equal = last_common_index(match_index, logs_agree_at);
        let on_disk = describe_prefix(last_on_disk.min(last_equal));
        let problem = format!(
            "assumes that {peer} has its log up to #{match_index}, but {peer}'s disk has {on_disk}"
        );
        self.report(cx, Invariant::ProgressBounds, problem);
    }
}
