//! Checks that snapshots with the same last index are equal, and that installing a snapshot undoes no commit.

use super::chains::EMPTY_HASH;
use super::checker::{Checker, EventContext};
use super::invariants::Invariant;
use super::logs::END_OF_LOG;
use super::violation::describe_prefix;
use crate::raft::hash::hash_of;
use crate::raft::ids::NodeId;
use crate::raft::log::LogPosition;
use crate::sim::cluster::NodeView;
use std::sync::Arc;

/// The number of snapshot hashes that are kept, to compare with later snapshots that end at the same index.
const SNAPSHOTS_MAX: usize = 64;

impl Checker {
    /// Checks a snapshot that a node has taken.
    pub(super) fn on_compacted(&mut self, cx: EventContext<'_>, last: LogPosition) {
        let index = last.index;
        let applied = self.nodes[cx.node].applied;
        if index > applied {
            let applied = describe_prefix(applied);
            let problem = format!("takes a snapshot up to #{index}, and has applied {applied}");
            self.report(cx, Invariant::SnapshotExact, problem);
        }
        let snapshot = cx.view.node(cx.node).and_then(NodeView::snapshot);
        let Some(snapshot) = snapshot.filter(|snapshot| snapshot.last == last) else {
            return;
        };
        let hash = hash_of(snapshot);
        let hashes = Arc::make_mut(&mut self.snapshot_hashes);
        if hashes.len() >= SNAPSHOTS_MAX && !hashes.contains_key(&index) {
            hashes.pop_first();
        }
        let first_hash = *hashes.entry(index).or_insert(hash);
        if hash != first_hash {
            let problem = format!("takes a snapshot up to #{index} that differs from another");
            self.report(cx, Invariant::SnapshotExact, problem);
        }
    }

    /// Checks a snapshot that a node has installed.
    pub(super) fn on_installed(&mut self, cx: EventContext<'_>, leader: NodeId, last: LogPosition) {
        let node = &self.nodes[cx.node];
        let commit = node.commit;
        let old_last = node.last.index;
        let old_hash = node.hash;
        let shortens_log = old_last > last.index;
        if last.index < commit {
            let problem = format!(
                "goes back to a snapshot up to #{}, and knew #{commit} to be committed",
                last.index
            );
            self.report(cx, Invariant::CommitMonotonic, problem.clone());
            self.report(cx, Invariant::SnapshotExact, problem);
        }
        if shortens_log && self.committed_hash(old_last) == Some(old_hash) {
            let problem = format!("deletes #{old_last}, which is committed");
            self.report(cx, Invariant::CommitQuorum, problem);
        }
        let hash = self.chains.hash_at(last).unwrap_or(EMPTY_HASH);
        let configs = self.nodes[leader].configs_through(last.index);
        self.nodes[cx.node].install(last, hash, configs);
        let is_outdated = last.index <= commit;
        if shortens_log && is_outdated {
            self.nodes[cx.node].disk.may_have_longer_log = true;
        }
        self.update_applied_ahead(cx.node, last.index);
        // With a rule off, entries may remain after the snapshot.
        let log = self.nodes[cx.node].log(cx.view);
        if log.is_some_and(|log| log.last_index() > last.index) {
            self.check_new_entries(cx, last.index.next(), END_OF_LOG);
        }
    }
}
