//! The checker's model of one node, built from its events: its volatile state, its log's hash, and its disk.

use super::chains::{Chains, EMPTY_HASH, LogMismatch, extend_hash};
use super::committed_log::CommittedLog;
use super::disks::{DiskImage, DiskModel};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::wire::members_of;
use crate::raft::log::{Config, Entry, LogPosition, Members, RaftLog};
use crate::sim::cluster::{ClusterView, NodeView};

/// The hashes of all logs, and those of the committed log.
pub(super) type KnownHashes<'a> = (&'a Chains, &'a CommittedLog);

/// One node, as the checker knows it.
#[derive(Clone, Debug)]
pub(super) struct NodeModel {
    pub(super) id: NodeId,
    /// The configurations in its log, with their indexes. `initial_members` applies before the first.
    configs: Vec<(Index, Members)>,
    initial_members: Members,
    pub(super) is_up: bool,
    pub(super) term: Term,
    pub(super) highest_sent_term: Term,
    /// The term that the node currently leads, if any.
    pub(super) led_term: Option<Term>,
    /// The end of its log; `hash` is the running hash up to there.
    pub(super) last: LogPosition,
    pub(super) hash: u64,
    /// Set if its log violates Log Matching, so that [`Chains`] has the wrong hashes for it.
    divergence: Option<Divergence>,
    pub(super) commit: Index,
    pub(super) applied: Index,
    /// The index up to which the log is on disk.
    pub(super) durable: Index,
    /// Where its latest installed snapshot ends; 0 if it has installed none since it started.
    installed_snapshot: Index,
    pub(super) disk: DiskModel,
    /// Whether the node appended entries and crashed in the same step, so that the checker never saw them. The checker
    /// then reads them from the disk; if the disk is corrupt, they stay unknown.
    pub(super) has_unobserved_entries: bool,
}

/// The suffix of a log that begins with the first entry that violates Log Matching.
#[derive(Clone, Debug)]
struct Divergence {
    first: Index,
    /// The log's running hashes from `first` on.
    hashes: Vec<u64>,
}

pub(super) struct ConfigChange {
    pub(super) old: Members,
    /// The index of the entry with the old configuration; 0 for the initial one.
    pub(super) old_index: Index,
    pub(super) new: Members,
}

impl NodeModel {
    /// A node at its start, in a cluster with `initial_count` initial members. All of its state is on disk.
    pub(super) fn new(node: NodeView<'_>, initial_count: u64, chains: &mut Chains) -> Self {
        let initial_nodes = NodeSet::first(initial_count);
        // A server that is added later knows no members.
        let voters = if initial_nodes.contains(node.id()) { initial_nodes } else { NodeSet::EMPTY };
        let snapshot_config =
            node.snapshot().map(|snapshot| (snapshot.last.index, snapshot.members));
        let mut model = Self {
            id: node.id(),
            configs: snapshot_config.into_iter().collect(),
            initial_members: Config { voters }.into(),
            is_up: node.is_up(),
            term: node.hard_state().term,
            highest_sent_term: Term::ZERO,
            led_term: None,
            last: LogPosition::default(),
            hash: EMPTY_HASH,
            divergence: None,
            commit: node.commit_index(),
            applied: node.applied_index(),
            durable: Index::ZERO,
            installed_snapshot: Index::ZERO,
            disk: DiskModel::default(),
            has_unobserved_entries: false,
        };
        model.reload_log(node, chains);
        model.disk = DiskModel::synced_with(model.disk_image(node));
        model
    }

    /// Rebuilds the model from the node's whole log. This is needed after a crash, when the log is whatever the disk
    /// kept.
    pub(super) fn reload_log(&mut self, node: NodeView<'_>, chains: &mut Chains) {
        let base = node.log().base();
        self.last = base;
        self.hash = chains.hash_at(base).unwrap_or(EMPTY_HASH);
        self.divergence = None;
        // Configurations that a snapshot covers were recorded while they were in the log.
        self.configs.retain(|(index, _)| *index <= base.index);
        node.log().visit(Index::ZERO, node.log().last_index(), |entry| {
            self.record_config(&entry);
            let hash = extend_hash(self.hash, entry.term, entry.payload);
            // Log Matching was already checked when the entry was appended.
            let _ = self.append(entry.position(), hash, chains);
        });
        self.durable = self.last.index;
        self.installed_snapshot = Index::ZERO;
    }

    /// Records the entry's membership, if it is a configuration entry.
    pub(super) fn record_config(&mut self, entry: &Entry<'_>) {
        if let Some(members) = members_of(entry.payload.as_bytes()) {
            self.configs.push((entry.index, members));
        }
    }

    /// The latest configuration in its log.
    pub(super) fn members(&self) -> Members {
        self.configs.last().map_or(self.initial_members, |(_, members)| *members)
    }

    /// The latest change of the configuration, if it is at `index`.
    pub(super) fn config_change_at(&self, index: Index) -> Option<ConfigChange> {
        let (&(new_index, new), earlier_configs) = self.configs.split_last()?;
        if new_index != index {
            return None;
        }
        let initial_config = (Index::ZERO, self.initial_members);
        let (old_index, old) = earlier_configs.last().copied().unwrap_or(initial_config);
        Some(ConfigChange { old, old_index, new })
    }

    /// Whether it is down with a corrupt disk, so that the disk's contents cannot be read.
    pub(super) fn is_disk_unreadable(&self) -> bool {
        !self.is_up && self.disk.corruption.is_some()
    }

    /// Whether the node's disk is unreadable and may have held the entry at `position`. That is ruled out if the
    /// position is beyond the last index or term that was synced.
    pub(super) fn may_have_lost(&self, position: LogPosition) -> bool {
        let synced = self.disk.synced;
        let is_within_synced =
            position.index <= synced.last && position.term <= synced.hard_state.term;
        self.is_disk_unreadable() && (is_within_synced || self.has_unobserved_entries)
    }

    /// Its state on disk. Valid right after [`Self::reload_log`].
    pub(super) fn disk_image(&self, node: NodeView<'_>) -> DiskImage {
        DiskImage { hard_state: node.hard_state(), last: self.last.index, hash: self.hash }
    }

    /// Appends an entry. Fails if another log has the same index and term with a different hash.
    #[inline]
    pub(super) fn append(
        &mut self,
        position: LogPosition,
        hash: u64,
        chains: &mut Chains,
    ) -> Result<(), LogMismatch> {
        let result = chains.record(position, hash);
        if let Some(divergence) = &mut self.divergence {
            divergence.hashes.push(hash);
        } else if result.is_err() {
            self.divergence = Some(Divergence { first: position.index, hashes: vec![hash] });
        }
        self.last = position;
        self.hash = hash;
        result
    }

    /// The configurations in its log up to an index.
    pub(super) fn configs_through(&self, last: Index) -> Vec<(Index, Members)> {
        self.configs.iter().copied().take_while(|(index, _)| *index <= last).collect()
    }

    /// Records an installed snapshot, with the hash and the configurations of the log that it covers.
    pub(super) fn install(&mut self, last: LogPosition, hash: u64, configs: Vec<(Index, Members)>) {
        self.configs = configs;
        self.last = last;
        self.hash = hash;
        self.divergence = None;
        self.commit = last.index;
        self.applied = last.index;
        self.durable = Index::ZERO;
        self.installed_snapshot = last.index;
        self.disk.install(last.index, hash);
    }

    /// Returns the index up to which the log is on disk. Until an installed snapshot is synced, the disk still has the
    /// old log, and earlier replies refer to that log.
    pub(super) fn last_on_disk(&self) -> Index {
        if self.durable >= self.installed_snapshot {
            self.durable
        } else {
            self.durable.max(self.disk.synced.last)
        }
    }

    /// Records that the log in memory was truncated at `from`. `hash` is the running hash of the remaining entries.
    pub(super) fn truncate(&mut self, from: Index, log: &RaftLog, hash: u64) {
        let index = from.prev();
        self.last = LogPosition { index, term: log.term_at(index).unwrap_or_default() };
        self.hash = hash;
        self.configs.retain(|(index, _)| *index < from);
        if let Some(divergence) = &mut self.divergence {
            if from <= divergence.first {
                self.divergence = None;
            } else {
                let kept_count =
                    usize::try_from(from.above(divergence.first)).unwrap_or(usize::MAX);
                divergence.hashes.truncate(kept_count);
            }
        }
        self.durable = self.durable.min(index);
        self.disk.truncate(from);
    }

    /// Returns the log's running hash at `index`, or `None` beyond its end. For a compacted index, returns the
    /// committed log's hash: the snapshot was already checked when it was taken or installed.
    pub(super) fn hash_at(
        &self,
        index: Index,
        log: Option<&RaftLog>,
        (chains, committed_log): KnownHashes<'_>,
    ) -> Option<u64> {
        if index == self.last.index {
            return Some(self.hash);
        }
        if index == Index::ZERO {
            return Some(EMPTY_HASH);
        }
        if index > self.last.index {
            return None;
        }
        if let Some(divergence) = &self.divergence
            && index >= divergence.first
        {
            let offset = usize::try_from(index.above(divergence.first)).ok()?;
            return divergence.hashes.get(offset).copied();
        }
        match log?.term_at(index) {
            Some(term) => chains.hash_at(LogPosition { index, term }),
            None => committed_log.hash_at(index, chains),
        }
    }

    /// The last index of its log that can be read. A disk that was corrupted after its server crashed has no readable log.
    pub(super) fn last_readable(&self, view: ClusterView<'_>) -> Index {
        self.log(view).map_or(Index::ZERO, RaftLog::last_index)
    }

    /// Returns the node's log. Returns `None` if the node crashes later in the current step, because `view` then
    /// already shows the state after the crash.
    pub(super) fn log<'a>(&self, view: ClusterView<'a>) -> Option<&'a RaftLog> {
        let node = view.node(self.id)?;
        let is_crashing = self.is_up && !node.is_up();
        if is_crashing { None } else { Some(node.log()) }
    }
}

/// Binary search for the last index, at most `through`, at which two logs agree. Once they differ, they must differ at
/// every later index.
pub(super) fn last_common_index(through: Index, agree_at: impl Fn(Index) -> bool) -> Index {
    let mut low = 0;
    let mut high = through.0;
    while low < high {
        // Rounded up, so that `low = middle` makes progress.
        let middle = high - (high - low) / 2;
        if agree_at(Index(middle)) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    Index(low)
}
