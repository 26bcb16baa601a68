//! Compacts the log: decides when to take a snapshot, and writes it in the background.
//!
//! Cloning the store is cheap, so a thread writes a clone while the server keeps running. The thread then writes the
//! entries that were committed meanwhile to a new log file. The node gets the snapshot once that file has nearly caught
//! up. If clients saturate the disk, it would never catch up, so the event loop then throttles them: see
//! [`Compactor::should_throttle`].
//!
//! [`admission`] holds back the writes that would leave no room for a compaction.

mod admission;

pub use admission::LogRoom;

use super::disk::capacity::DiskCapacity;
use super::disk::files::{self, TempFile};
use super::disk::log_file::{NewLog, StagedSnapshot};
use super::disk::snapshot_file;
use super::mailbox::Mailbox;
use super::replica::Replica;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::Entries;
use crate::raft::node::RaftNode;
use crate::raft::snapshot::Snapshot;
use anyhow::{Error, Result};
use std::convert::identity;
use std::time::{Duration, Instant};

/// Once the new log lacks at most this many bytes of entries, the event loop writes them itself. The limit must exceed
/// the bytes that one turn of the loop can add, or the thread would never reach it.
const MISSING_BYTES_MAX: u64 = 12 << 20;
/// The maximum number of catch-up rounds for the new log, in case clients write as fast as the thread does.
const ROUNDS_MAX: u32 = 8;
/// While a follower catches up, compaction waits until the log reaches this multiple of [`Compactor::threshold`].
const CATCH_UP_FACTOR: u64 = 3;
/// On a small disk, writes wait at most this long for a follower to catch up. A follower that has taken no entries for
/// this long counts as stuck.
const FOLLOWER_WAIT_MAX: Duration = Duration::from_secs(2);
/// Clients are throttled if the log grows by more than `threshold / THROTTLE_DIVISOR` while a snapshot is written.
const THROTTLE_DIVISOR: u64 = 8;
/// The delays before a compaction is tried again, in milliseconds, after each failure in a row. The last one repeats.
/// Once it is reached, writes that have no room are refused, so that clients do not wait forever.
const RETRY_DELAYS_MS: [u64; 8] = [0, 100, 200, 400, 800, 1600, 3200, 5000];

/// The result that a background thread sends to the compactor.
pub type CompactorMail = Result<Box<WrittenSnapshot>>;

#[derive(Debug)]
pub struct Compactor {
    /// The log may grow to this length, or to the size of the store if that is more, as far as the disk allows.
    log_bytes: u64,
    stage: Stage,
    capacity: DiskCapacity,
    /// Since when a write has been waiting for a compaction.
    urgent_since: Option<Instant>,
    /// A write waits until all others are applied, to learn the store's exact size. New writes wait behind it.
    is_draining: bool,
    /// The lowest match index of the reachable followers, and since when it has had that value. `None` unless it is below
    /// the applied index.
    lag: Option<(Index, Instant)>,
    /// Whether anything was refused since the last [`Self::take_refusal`].
    has_refused: bool,
    failures: Option<Failures>,
    mailbox: Mailbox<CompactorMail>,
}

/// The compactions that have failed since the last one succeeded.
#[derive(Clone, Copy, Debug)]
struct Failures {
    count: usize,
    retry_at: Instant,
    /// The last one found the disk full. The disk may still report free space, for example under a quota.
    was_disk_full: bool,
}

#[derive(Debug)]
enum Stage {
    Idle,
    /// A snapshot became due when this was the last applied entry.
    Due(Index),
    /// A thread writes the snapshot, or the entries after it.
    Writing {
        /// The length of the log when the snapshot was taken.
        log_bytes_before: u64,
    },
    Written(Box<WrittenSnapshot>),
}

/// A snapshot that is on disk but has not been handed to the node yet.
#[derive(Debug)]
pub struct WrittenSnapshot {
    snapshot: Snapshot,
    file: TempFile,
    log: NewLog,
    /// The length of the old log when the snapshot was taken.
    log_bytes_before: u64,
    /// How many times a thread has appended entries to the new log.
    rounds: u32,
}

impl Compactor {
    pub fn new(log_bytes: u64, capacity: DiskCapacity, mailbox: Mailbox<CompactorMail>) -> Self {
        Self {
            log_bytes,
            stage: Stage::Idle,
            capacity,
            urgent_since: None,
            is_draining: false,
            lag: None,
            has_refused: false,
            failures: None,
            mailbox,
        }
    }

    /// The length of the log at which a snapshot is due. It grows with the store, so that writing snapshots costs no
    /// more than writing the log.
    pub fn threshold(&self, replica: &Replica) -> u64 {
        self.log_bytes.max(store_bytes(replica))
    }

    /// How long a write has been waiting for a compaction.
    pub fn urgent_for(&self) -> Option<Duration> {
        self.urgent_since.map(|since| since.elapsed())
    }

    /// Measures the disk, which other programs may fill or free at any time.
    pub fn measure_disk(&mut self, replica: &Replica) {
        if self.is_disk_quiet(replica) {
            self.capacity.measure();
        }
    }

    /// Whether no snapshot is being written, received or deleted.
    fn is_disk_quiet(&self, replica: &Replica) -> bool {
        !self.is_running() && replica.space().reserved_bytes() == 0 && !replica.space().is_freeing()
    }

    /// Whether writes have waited long enough for a compaction to succeed.
    fn keeps_failing(&self) -> bool {
        self.failures.is_some_and(|failures| failures.count >= RETRY_DELAYS_MS.len())
    }

    /// Moves to the next [`Stage`], if possible. Compaction waits only for followers in `reachable`.
    pub fn advance(&mut self, replica: &mut Replica, reachable: NodeSet) {
        let node = replica.node();
        let lowest = match_indexes(node, reachable).min().filter(|it| *it < node.applied_index());
        if lowest != self.lag.map(|(index, _)| index) {
            self.lag = lowest.map(|index| (index, Instant::now()));
        }
        self.stage = match std::mem::replace(&mut self.stage, Stage::Idle) {
            Stage::Idle if self.is_snapshot_due(replica) => {
                let index = replica.node().applied_index();
                // Normally wait one turn, so that the snapshot includes the latest writes. Start at once if writes are
                // held back or an attempt has failed.
                if self.urgent_since.is_some() || self.failures.is_some() {
                    self.advance_due(index, replica, reachable)
                } else {
                    Stage::Due(index)
                }
            }
            Stage::Due(index) => self.advance_due(index, replica, reachable),
            Stage::Written(written) => self.advance_written(written, replica, reachable),
            unchanged @ (Stage::Idle | Stage::Writing { .. }) => unchanged,
        };
    }

    fn is_snapshot_due(&self, replica: &Replica) -> bool {
        let threshold = self.threshold(replica);
        // After many deletes, the last snapshot takes most of the disk space.
        let is_too_large = replica.log().len() >= threshold
            || snapshot_bytes(replica) / 2 > threshold
            || self.is_running_out_of_room(replica)
            || self.should_replace_entries(replica);
        (is_too_large || self.urgent_since.is_some() || self.failures.is_some())
            && !replica.recorder.needs_live_log()
            && self.failures.is_none_or(|failures| failures.retry_at <= Instant::now())
    }

    fn is_follower_stuck(&self) -> bool {
        self.lag.is_some_and(|(_, since)| since.elapsed() >= FOLLOWER_WAIT_MAX)
    }

    /// Whether a stuck follower should get a snapshot. It cannot take part of an append, so it may have no room for the
    /// entries that it lacks, but it always keeps room for a snapshot.
    fn should_replace_entries(&self, replica: &Replica) -> bool {
        self.is_follower_stuck() && self.may_overfill_follower(replica)
    }

    /// Whether to wait for a follower that would need a snapshot if the entries up to `index` were deleted. The wait
    /// ends when the log reaches `factor` times [`Self::threshold`]. If the log has no more room, writes wait too for a
    /// while, or the follower would never catch up under load.
    fn should_wait_for_follower(
        &self,
        replica: &Replica,
        reachable: NodeSet,
        index: Index,
        factor: u64,
    ) -> bool {
        let is_worth_waiting = match self.urgent_for() {
            Some(time) => time < FOLLOWER_WAIT_MAX && !self.is_follower_stuck(),
            None => !self.should_replace_entries(replica),
        };
        is_worth_waiting
            && replica.log().len() < self.threshold(replica).saturating_mul(factor)
            && match_indexes(replica.node(), reachable).any(|match_index| match_index < index)
    }

    /// Begins the snapshot that became due at `index`, unless a follower still needs the entries.
    fn advance_due(&self, index: Index, replica: &Replica, reachable: NodeSet) -> Stage {
        if self.should_wait_for_follower(replica, reachable, index, CATCH_UP_FACTOR) {
            return Stage::Due(index);
        }
        if !self.can_compact(replica) {
            return Stage::Idle;
        }
        // The new files may need the space of those that the last compaction has replaced.
        if replica.space().is_freeing() {
            if self.urgent_since.is_none() {
                return Stage::Due(index);
            }
            replica.space().finish_freeing();
        }
        let Some(snapshot) = replica.snapshot_now() else { return Stage::Idle };
        let bytes = self.compaction_bytes(replica).unwrap_or_default();
        replica.make_room_for_snapshot(bytes, self.log_growth_max(replica));
        let path = replica.log().path.clone();
        let log_bytes_before = replica.log().len();
        let write = move || {
            let file = snapshot_file::write(&path, &snapshot)?;
            let log = NewLog::begin(&path, snapshot.point())?;
            Ok(Box::new(WrittenSnapshot { snapshot, file, log, log_bytes_before, rounds: 0 }))
        };
        self.mailbox.spawn(write, identity);
        Stage::Writing { log_bytes_before }
    }

    /// Hands a written snapshot to the node, once the new log lacks only a few entries.
    fn advance_written(
        &self,
        mut written: Box<WrittenSnapshot>,
        replica: &mut Replica,
        reachable: NodeSet,
    ) -> Stage {
        let node = replica.node();
        let snapshot_index = written.snapshot.last.index;
        if node.snapshot_position(snapshot_index).is_none() {
            // A later snapshot from the leader was installed meanwhile.
            replica.space().free_in_background(move || drop(written));
            return Stage::Idle;
        }
        if self.should_wait_for_follower(replica, reachable, snapshot_index, CATCH_UP_FACTOR + 1) {
            return Stage::Written(written);
        }
        let missing_entries = committed_after(node, written.log.last);
        if bytes_of(&missing_entries) > MISSING_BYTES_MAX && written.rounds < ROUNDS_MAX {
            written.rounds += 1;
            let log_bytes_before = written.log_bytes_before;
            let append = move || {
                written.log.append(&missing_entries)?;
                Ok(written)
            };
            self.mailbox.spawn(append, identity);
            return Stage::Writing { log_bytes_before };
        }
        if !self.has_room_to_install(replica, snapshot_index, written.snapshot.point().length) {
            replica.space().free_in_background(move || drop(written));
            return Stage::Idle;
        }
        let WrittenSnapshot { snapshot, file, log, .. } = *written;
        replica.compact(snapshot, StagedSnapshot { snapshot: file, log: Some(log) });
        Stage::Idle
    }

    /// Whether clients write too fast for the snapshot thread, or for a follower that is catching up.
    pub fn should_throttle(&self, replica: &Replica, reachable: NodeSet) -> bool {
        if let Stage::Writing { log_bytes_before } = self.stage {
            let growth = replica.log().len().saturating_sub(log_bytes_before);
            if growth > self.threshold(replica) / THROTTLE_DIVISOR {
                return true;
            }
        }
        let node = replica.node();
        match_indexes(node, reachable).any(|match_index| {
            let needs_snapshot = match_index < node.log().base().index;
            let lag_bytes = || bytes_of(&committed_after(node, match_index));
            needs_snapshot || lag_bytes() > self.log_bytes / 2
        })
    }

    pub fn on_written(&mut self, written: Box<WrittenSnapshot>) {
        self.stage = Stage::Written(written);
    }

    /// Notes that the log has a new snapshot, whether from this compactor or from the leader.
    pub fn on_compacted(&mut self) {
        self.urgent_since = None;
        self.failures = None;
    }

    /// Notes that the thread has failed, which ends this compaction.
    pub fn on_write_failed(&mut self) {
        self.stage = Stage::Idle;
    }

    /// Allows another compaction after the next of [`RETRY_DELAYS_MS`].
    pub fn schedule_retry(&mut self, error: &Error) {
        let earlier_count = self.failures.map_or(0, |failures| failures.count);
        let count = (earlier_count + 1).min(RETRY_DELAYS_MS.len());
        let retry_at = Instant::now() + Duration::from_millis(RETRY_DELAYS_MS[count - 1]);
        let was_disk_full = files::is_disk_full(error);
        if was_disk_full {
            self.capacity.forget_probe();
        }
        self.failures = Some(Failures { count, retry_at, was_disk_full });
    }
}

/// The size of the next snapshot.
fn store_bytes(replica: &Replica) -> u64 {
    snapshot_file::estimate_length(replica.store())
}

fn snapshot_bytes(replica: &Replica) -> u64 {
    replica.node().snapshot().map_or(0, |snapshot| snapshot.point().length)
}

/// The match index of each of these peers; none unless the node leads.
fn match_indexes(node: &RaftNode, peers: NodeSet) -> impl Iterator<Item = Index> {
    peers.iter().filter_map(|peer| Some(node.progress(peer)?.match_index))
}

fn committed_after(node: &RaftNode, index: Index) -> Entries {
    node.log().slice(index.next(), node.commit_index().above(index), usize::MAX)
}

fn bytes_of(entries: &Entries) -> u64 {
    let has_hard_state = false;
    crate::raft::log::wal::save_bytes(has_hard_state, entries.len() as u64, entries.payload_bytes())
}
