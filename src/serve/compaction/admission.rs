//! Decides whether the disk has room for a write.
//!
//! A compaction keeps the old log and snapshot until it has written the new ones, so a log that fills the disk can never
//! be shortened. One rule prevents that, on leaders and followers alike: **the log and its snapshot may take half of the
//! disk.** Their replacements are never larger, so they fit in the other half. So does a snapshot from a leader with an
//! equal disk, which matters because a restarted follower cannot compact until it has caught up.
//!
//! A write that would exceed that half waits for a compaction. If waiting cannot help, as when the store is nearly half
//! of the disk, [`Compactor::fits_beyond_half`] lets a write exceed it as long as the next snapshot still fits.

use super::{Compactor, Stage, bytes_of, snapshot_bytes, store_bytes};
use crate::raft::command::{Command, KEY_BYTES_MAX, VALUE_BYTES_MAX};
use crate::raft::ids::Index;
use crate::raft::log::wal;
use crate::raft::log::wire::{command_length, decode_command};
use crate::raft::log::{Entry, LogPosition};
use crate::raft::transport::{Envelope, Message};
use crate::serve::disk::snapshot_file::key_bytes;
use crate::serve::replica::Replica;
use std::collections::BTreeMap;
use std::time::Instant;

/// The disk space that a leader keeps free for the small files, for votes, and for the unused parts of blocks.
const SPARE_BYTES: u64 = 64 << 10;
/// The least that a compaction needs beyond the length of its files: a block each for the snapshot, the log and `server`.
const SPARE_BYTES_MIN: u64 = 12 << 10;
/// Two snapshots must leave a sixteenth of the disk for the log, so that not every write needs a snapshot.
const LOG_SHARE_DIVISOR: u64 = 16;
/// The log's share must hold the largest write with a quarter to spare, so that every value can be overwritten.
const LOG_SHARE_BYTES_MIN: u64 = (KEY_BYTES_MAX + VALUE_BYTES_MAX) as u64 / 4 * 5;

/// Whether the disk has room for a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LogRoom {
    Enough,
    /// The write must wait for a compaction.
    AfterCompaction,
    /// The write must wait until earlier entries are known to be committed.
    AfterCommit,
    /// Waiting would not help.
    Exhausted,
}

/// Entries that are about to be appended to the log.
struct Write<'a> {
    /// How much they grow the log.
    bytes: u64,
    /// Whether earlier entries will be applied even if these are held back.
    awaits_commit: bool,
    /// Whether the leader has committed some of them, so that it can send a snapshot instead.
    is_committed: bool,
    /// Works out their effect on the store. That is slow, and rarely needed.
    store_change: &'a dyn Fn() -> StoreChange,
}

/// The effect of some commands. The store's sizes are those of its snapshot.
struct StoreChange {
    bytes_before: u64,
    bytes_after: u64,
    /// The size of the commands in the log.
    command_bytes: u64,
}

impl Compactor {
    /// Decides whether a leader may append a client's command.
    pub fn admit_command(&mut self, replica: &Replica, command: &Command<'_>) -> LogRoom {
        let node = replica.node();
        let write = Write {
            bytes: wal::MARK_FRAME_BYTES + entry_bytes(command),
            awaits_commit: replica.has_batch() || node.applied_index() < node.log().last_index(),
            is_committed: false,
            store_change: &|| StoreChange::of(replica, [], [*command]),
        };
        self.is_draining &= write.awaits_commit;
        if self.is_draining {
            return LogRoom::AfterCommit;
        }
        self.decide(replica, |compactor| {
            // The log and its snapshot are an upper bound on the store, whatever the unapplied entries do.
            let store_bytes_max = compactor.store_bytes_max(replica);
            if used_bytes(replica) + write.bytes > store_bytes_max {
                let StoreChange { bytes_before, bytes_after, .. } = (write.store_change)();
                if bytes_after > bytes_before && write.awaits_commit {
                    compactor.is_draining = true;
                    return LogRoom::AfterCommit;
                }
                if bytes_after > bytes_before.max(store_bytes_max) {
                    return LogRoom::Exhausted;
                }
            }
            compactor.admit(replica, &write)
        })
    }

    /// Decides whether a peer's message may be handed to the node. A message that has no room can be dropped, because the
    /// leader sends its entries again.
    pub fn admit_message(&mut self, replica: &Replica, envelope: &Envelope) -> LogRoom {
        let Message::AppendEntries(append) = &envelope.message else { return LogRoom::Enough };
        let node = replica.node();
        let held_through = node.log().compare(&append.entries).held_through;
        let new_entries = append.entries.starting_at(held_through.next());
        let LogPosition { index: prev_index, term: prev_term } = append.prev;
        let will_be_rejected = envelope.term < node.hard_state().term
            || (prev_index > node.log().base().index
                && node.log().term_at(prev_index) != Some(prev_term));
        if new_entries.is_empty() || will_be_rejected {
            return LogRoom::Enough;
        }
        let store_change = || {
            let unapplied = node.log().iter_from(node.applied_index().next());
            let earlier = unapplied.take_while(|entry| entry.index <= held_through);
            StoreChange::of(replica, commands_in(earlier), commands_in(new_entries.iter()))
        };
        let write = Write {
            bytes: bytes_of(&new_entries),
            awaits_commit: node.applied_index() < append.leader_commit.min(prev_index),
            is_committed: append.leader_commit > held_through,
            store_change: &store_change,
        };
        self.decide(replica, |compactor| compactor.admit(replica, &write))
    }

    /// Decides whether a snapshot of this length may be received. If not, the leader offers it again later.
    pub fn admit_snapshot(&mut self, replica: &Replica, bytes: u64) -> LogRoom {
        self.decide(replica, |compactor| {
            let copies = if compactor.is_running() { 2 } else { 1 };
            let needed_bytes = (copies * used_bytes(replica)).saturating_add(bytes);
            if needed_bytes <= compactor.usable_bytes(replica) {
                LogRoom::Enough
            } else if compactor.will_compact(replica) || replica.space().reserved_bytes() > 0 {
                compactor.urgent_since.get_or_insert_with(Instant::now);
                LogRoom::AfterCompaction
            } else {
                LogRoom::Exhausted
            }
        })
    }

    /// The limit on the size of a leader's uncommitted writes. Followers cannot compact those, so they must stay a small
    /// part of the log.
    pub fn uncommitted_bytes_max(&self, replica: &Replica) -> u64 {
        self.headroom(replica) / 4
    }

    /// Whether anything was refused for lack of room since the last call.
    pub fn take_refusal(&mut self) -> bool {
        std::mem::take(&mut self.has_refused)
    }

    /// Whether obsolete data has taken half of the [headroom](Self::headroom). A compaction that begins now usually ends
    /// before a write has to wait.
    pub(super) fn is_running_out_of_room(&self, replica: &Replica) -> bool {
        used_bytes(replica) > store_bytes(replica) + self.headroom(replica) / 2
    }

    /// The space that writes may take during a compaction. Each entry goes into both the old log and the new one.
    pub(super) fn log_growth_max(&self, replica: &Replica) -> u64 {
        self.usable_bytes(replica).saturating_sub(2 * used_bytes(replica))
    }

    /// How much could be written after a compaction, before the next one is needed.
    fn headroom(&self, replica: &Replica) -> u64 {
        (self.usable_bytes(replica) / 2).saturating_sub(store_bytes(replica))
    }

    /// Whether the log is so long that a follower with an equal disk may have no room for it in one append.
    pub(super) fn may_overfill_follower(&self, replica: &Replica) -> bool {
        replica.log().len() + self.store_bytes_max(replica) > self.usable_bytes(replica) / 2
    }

    /// Whether a compaction would fit on the disk, and is worth its cost.
    pub(super) fn can_compact(&self, replica: &Replica) -> bool {
        self.compaction_bytes(replica)
            .is_some_and(|bytes| used_bytes(replica) + bytes <= self.unreserved_bytes(replica))
    }

    /// The free space that a compaction needs now. Returns `None` if there is nothing to compact, or if the new log would
    /// have to keep a third of the old one, because those entries are not applied yet.
    pub(super) fn compaction_bytes(&self, replica: &Replica) -> Option<u64> {
        let node = replica.node();
        let last = node.snapshot_position(node.applied_index())?;
        let unapplied = node.log().iter_from(last.index.next());
        let size_of =
            |entry: Entry<'_>| wal::ENTRY_EXTRA_BYTES + entry.payload.as_bytes().len() as u64;
        let new_log_bytes: u64 = unapplied.map(size_of).sum();
        let new_snapshot_bytes = store_bytes(replica) + SPARE_BYTES_MIN;
        let is_worthwhile = 3 * new_log_bytes < replica.log().len()
            && self.has_room_to_install(replica, last.index, new_snapshot_bytes);
        is_worthwhile.then_some(new_snapshot_bytes + new_log_bytes)
    }

    /// Whether a snapshot of this length, up to `index`, may replace the last one. If the log would not be shortened, the
    /// two must not grow beyond the half of the disk.
    pub(super) fn has_room_to_install(&self, replica: &Replica, index: Index, bytes: u64) -> bool {
        bytes + replica.log().len() <= self.usable_bytes(replica) / 2
            || bytes <= snapshot_bytes(replica)
            || replica.log().is_shortened_by(index, replica.node().log())
    }

    /// Calls `judge`. Before anything is refused, makes sure that the disk is really that full.
    fn decide(&mut self, replica: &Replica, judge: impl Fn(&mut Self) -> LogRoom) -> LogRoom {
        let mut room = judge(self);
        if room == LogRoom::Exhausted && self.is_disk_quiet(replica) {
            self.capacity.measure();
            room = judge(self);
            if room == LogRoom::Exhausted && self.capacity.probe() {
                room = judge(self);
            }
        }
        self.has_refused |= room == LogRoom::Exhausted;
        room
    }

    fn admit(&mut self, replica: &Replica, write: &Write<'_>) -> LogRoom {
        // If a compaction has found the disk full, the measurement is too high, as it is under a quota.
        let was_disk_full = self.failures.is_some_and(|failures| failures.was_disk_full);
        let fits = used_bytes(replica) + write.bytes <= self.usable_bytes(replica) / 2
            && !(was_disk_full
                && replica.log_bytes_with_batch() + write.bytes > self.threshold(replica));
        // A small write must not overtake one that waits, which might then never find room.
        if fits && (self.urgent_since.is_none() || self.failures.is_some()) {
            return LogRoom::Enough;
        }
        let will_compact = self.will_compact(replica);
        if will_compact || write.awaits_commit {
            self.urgent_since.get_or_insert_with(Instant::now);
            return if will_compact { LogRoom::AfterCompaction } else { LogRoom::AfterCommit };
        }
        self.urgent_since = None;
        if fits || self.fits_beyond_half(replica, write) {
            LogRoom::Enough
        } else {
            LogRoom::Exhausted
        }
    }

    /// Whether a write may exceed the half of the disk. It may if it shrinks the store by as much as it grows the log, as
    /// deleting a key does. It also may if there is nothing to compact without it, and a compaction fits afterwards.
    fn fits_beyond_half(&self, replica: &Replica, write: &Write<'_>) -> bool {
        let StoreChange { bytes_before, bytes_after, command_bytes } = (write.store_change)();
        let used_bytes = used_bytes(replica) + write.bytes;
        if bytes_after + command_bytes <= bytes_before {
            // Reads wait for a new leader's no-op, so an entry that is not a command may take the last byte.
            let spare_bytes = if command_bytes == 0 { 0 } else { spare(SPARE_BYTES_MIN, replica) };
            return used_bytes + spare_bytes <= self.unreserved_bytes(replica);
        }
        // A follower that is killed before it compacts may later need the largest snapshot that a leader can send. It takes
        // that risk only if the leader may be unable to commit without it.
        let largest_snapshot = if write.is_committed { self.store_bytes_max(replica) } else { 0 };
        self.compaction_bytes(replica).is_none()
            && used_bytes + bytes_after.max(largest_snapshot) <= self.usable_bytes(replica)
    }

    /// The size beyond which a leader does not let the store grow. The disk must hold two snapshots and a log.
    fn store_bytes_max(&self, replica: &Replica) -> u64 {
        let usable_bytes = self.usable_bytes(replica);
        let log_share =
            (usable_bytes / LOG_SHARE_DIVISOR).max(LOG_SHARE_BYTES_MIN.min(usable_bytes / 8));
        (usable_bytes - log_share) / 2
    }

    fn will_compact(&self, replica: &Replica) -> bool {
        !self.keeps_failing() && (self.is_running() || self.can_compact(replica))
    }

    pub(super) fn is_running(&self) -> bool {
        matches!(self.stage, Stage::Writing { .. } | Stage::Written(_))
    }

    fn usable_bytes(&self, replica: &Replica) -> u64 {
        self.unreserved_bytes(replica).saturating_sub(spare(SPARE_BYTES, replica))
    }

    /// The capacity, less the snapshots that are being received.
    fn unreserved_bytes(&self, replica: &Replica) -> u64 {
        self.capacity.bytes().saturating_sub(replica.space().reserved_bytes())
    }
}

impl StoreChange {
    /// The effect of `commands`, which come after the unapplied commands `earlier`.
    fn of<'a>(
        replica: &Replica,
        earlier: impl IntoIterator<Item = Command<'a>>,
        commands: impl IntoIterator<Item = Command<'a>>,
    ) -> Self {
        let mut changed_sizes = BTreeMap::new();
        let mut apply = |total_bytes: u64, command: Command<'a>| {
            let (key, new_size) = match command {
                Command::Set { key, value } => (key, key_bytes(key, value)),
                Command::Delete { key } => (key, 0),
                // Clients of server processes cannot send an increment.
                Command::Get { .. } | Command::Increment { .. } => return total_bytes,
            };
            let stored_size =
                || replica.store().get(key).map_or(0, |stored| key_bytes(key, &stored.value));
            let old_size = changed_sizes.insert(key, new_size).unwrap_or_else(stored_size);
            total_bytes + new_size - old_size
        };
        let bytes_before = earlier.into_iter().fold(store_bytes(replica), &mut apply);
        let mut change = Self { bytes_before, bytes_after: bytes_before, command_bytes: 0 };
        for command in commands {
            change.bytes_after = apply(change.bytes_after, command);
            change.command_bytes += entry_bytes(&command);
        }
        change
    }
}

/// The disk space that the log and its snapshot take.
fn used_bytes(replica: &Replica) -> u64 {
    snapshot_bytes(replica) + replica.log_bytes_with_batch()
}

/// The part of some spare space that this server keeps. A follower keeps half, so that on an equal disk it has room for
/// whatever the leader has accepted.
fn spare(bytes: u64, replica: &Replica) -> u64 {
    if replica.is_leader() { bytes } else { bytes / 2 }
}

/// Leaves out no-ops and configurations.
fn commands_in<'a>(entries: impl Iterator<Item = Entry<'a>>) -> impl Iterator<Item = Command<'a>> {
    entries.filter_map(|entry| decode_command(entry.payload.as_bytes()).ok())
}

fn entry_bytes(command: &Command<'_>) -> u64 {
    wal::ENTRY_EXTRA_BYTES + command_length(command) as u64
}
