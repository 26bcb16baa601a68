//! Initial checker state for a cluster that starts from snapshots, which are assumed to be committed.
//!
//! The entries that a snapshot covers are unknown, so the running hashes must begin at a snapshot. They begin at the
//! oldest snapshot from which the servers' logs, taken together, reach the newest snapshot without a gap. Older logs
//! need no matching hashes, because their servers can catch up only by installing a snapshot.

use super::chains::{Chains, EMPTY_HASH, extend_hash};
use super::committed_log::CommittedLog;
use crate::raft::log::{LogPosition, RaftLog};
use crate::sim::cluster::{ClusterView, NodeView};

/// The hashes of all logs, and the committed log up to the newest snapshot. Both are empty if there is no snapshot.
pub(super) fn hashes_from_snapshots(view: ClusterView<'_>) -> (Chains, CommittedLog) {
    if view.nodes().all(|node| node.snapshot().is_none()) {
        return Default::default();
    }
    let mut logs: Vec<_> = view.nodes().map(NodeView::log).collect();
    logs.sort_by_key(|log| log.base().index);

    // There is a gap before a snapshot if no older log reaches it. The logs are sorted by base, so in that case the
    // first log that has the snapshot's position is the one that starts from it.
    let follows_gap =
        |base: &LogPosition| first_log_with(&logs, *base).is_some_and(|log| log.base() == *base);
    let start = logs.iter().map(|log| log.base()).rfind(follows_gap).unwrap_or_default();
    let last_unknown = start.index.prev();

    let mut chains = Chains::starting_after(last_unknown);
    for log in &logs {
        record_log(log, &mut chains);
    }

    let mut committed_log = CommittedLog::starting_after(last_unknown);
    for base in logs.iter().map(|log| log.base()) {
        let log = first_log_with(&logs, base).expect("a log has its own base");
        while committed_log.last() < base.index {
            let index = committed_log.last().next();
            let term = log.term_at(index).unwrap_or_default();
            let hash = chains.hash_at(LogPosition { index, term }).unwrap_or(EMPTY_HASH);
            committed_log.push(hash, term, &chains);
        }
    }
    (chains, committed_log)
}

/// The first log that has this position, as an entry or as its base.
fn first_log_with<'a>(logs: &[&'a RaftLog], position: LogPosition) -> Option<&'a RaftLog> {
    logs.iter().copied().find(|log| log.term_at(position.index) == Some(position.term))
}

/// Records the hashes of a log. Mismatches between the initial logs are ignored, as they are for presets.
fn record_log(log: &RaftLog, chains: &mut Chains) {
    let mut hash = chains.hash_at(log.base()).unwrap_or(EMPTY_HASH);
    let _ = chains.record(log.base(), hash);
    for entry in log.iter() {
        hash = extend_hash(hash, entry.term, entry.payload);
        let _ = chains.record(entry.position(), hash);
    }
}
