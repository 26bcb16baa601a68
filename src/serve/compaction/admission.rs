//! Decides whether the log has room for a write.
//!
//! Compaction itself needs disk space, so a log that fills the disk can never be shortened. Every write therefore asks
//! [`Compactor::admit`] first.

use super::{Compactor, RETRY_DELAYS_MS, Stage, bytes_of, snapshot_bytes};
use crate::raft::command::Command;
use crate::raft::ids::Index;
use crate::raft::log::Entries;
use crate::raft::log::wire::decode_command;
use crate::raft::transport::{Envelope, Message};
use crate::serve::disk::snapshot_file;
use crate::serve::replica::Replica;
use std::collections::BTreeMap;

/// The disk space that is kept free for the small files, for votes, and for the unused parts of blocks.
const SPARE_BYTES: u64 = 64 << 10;

/// Whether the log has room for a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LogRoom {
    Enough,
    /// The write must wait for a compaction.
    AfterCompaction,
    /// Compaction keeps failing, or would not make enough room.
    Exhausted,
}

impl Compactor {
    /// Measures the disk, which other programs may fill or free at any time.
    pub fn measure_disk(&mut self, replica: &Replica) {
        let used_bytes = replica.log().durable_end().length + snapshot_bytes(replica);
        let available_bytes = replica.space().available_bytes().unwrap_or(u64::MAX);
        self.capacity = available_bytes.saturating_add(used_bytes);
    }

    /// Decides whether the log may grow by `bytes`. If not, a compaction begins as soon as possible.
    pub fn admit(&mut self, replica: &Replica, bytes: u64) -> LogRoom {
        let length = replica.log_bytes_with_batch() + bytes;
        if length <= self.log_bytes {
            return LogRoom::Enough;
        }
        // No snapshot is due while the log is smaller than the store, but such a log must still fit on the disk.
        let store_bytes = snapshot_file::estimate_length(replica.store());
        let room_for_log = self.capacity.saturating_sub(snapshot_bytes(replica) + 2 * SPARE_BYTES);
        if length <= store_bytes.min(room_for_log) {
            return LogRoom::Enough;
        }
        // A compaction keeps the old log and snapshot until it has written the new ones, and the new log may be as
        // long as the old.
        let both_snapshots = snapshot_bytes(replica) + store_bytes;
        let room_for_logs = self.capacity.saturating_sub(both_snapshots + SPARE_BYTES);
        let was_disk_full = self.failures.is_some_and(|failures| failures.was_disk_full);
        if length <= room_for_logs / 2 && !was_disk_full {
            return LogRoom::Enough;
        }
        if self.needs_write_to_compact(replica) {
            // Leave room for the store to grow by this write, up to a quarter of the disk.
            let store_growth = bytes.min((self.capacity / 4).saturating_sub(store_bytes));
            let fits = length + store_growth <= room_for_logs;
            return if fits { LogRoom::Enough } else { LogRoom::Exhausted };
        }
        self.is_urgent = true;
        match self.failures {
            Some(failures) if failures.count >= RETRY_DELAYS_MS.len() => LogRoom::Exhausted,
            _ => LogRoom::AfterCompaction,
        }
    }

    /// Like [`Self::admit`], for a write that may be the only way out of a lack of room: the deletion of a key, which
    /// makes the snapshot smaller, or a new leader's no-op. It may take the snapshot's room instead of being refused.
    pub fn admit_remedy(&mut self, replica: &Replica, bytes: u64) -> LogRoom {
        match self.admit(replica, bytes) {
            LogRoom::Exhausted if self.fits_on_disk(replica, bytes) => LogRoom::Enough,
            room => room,
        }
    }

    /// Whether the log can grow by `bytes` if no room is kept for the next snapshot.
    fn fits_on_disk(&self, replica: &Replica, bytes: u64) -> bool {
        let used_bytes = replica.log_bytes_with_batch() + snapshot_bytes(replica);
        used_bytes + bytes + SPARE_BYTES / 2 <= self.capacity
    }

    /// Like [`Self::admit`], for the entries in a peer's message. They may take the snapshot's room if they shrink the
    /// store enough. A message that has no room can be dropped, because the leader sends its entries again.
    pub fn admit_message(&mut self, replica: &Replica, envelope: &Envelope) -> LogRoom {
        let Message::AppendEntries(append) = &envelope.message else { return LogRoom::Enough };
        let held_through = replica.node().log().compare(&append.entries).held_through;
        let new_entries = append.entries.starting_at(held_through.next());
        if new_entries.is_empty() {
            return LogRoom::Enough;
        }
        let bytes = bytes_of(&new_entries);
        match self.admit(replica, bytes) {
            LogRoom::Exhausted
                if self.fits_on_disk(replica, bytes)
                    && frees_its_own_room(replica, held_through, &new_entries) =>
            {
                LogRoom::Enough
            }
            room => room,
        }
    }

    /// Whether there is nothing to compact until another write arrives. A snapshot can only replace applied entries. A
    /// leader will apply the entries that it has, but a follower may have to accept more entries first.
    fn needs_write_to_compact(&self, replica: &Replica) -> bool {
        let node = replica.node();
        let base = node.log().base().index;
        let will_commit =
            replica.is_leader() && (node.log().last_index() > base || replica.has_batch());
        matches!(self.stage, Stage::Idle) && node.applied_index() == base && !will_commit
    }
}

/// Whether the commands in `new_entries` shrink the store by at least as much as they grow the log. Deleting a key does,
/// but deleting it many times may not. `held_through` is the last entry of the log that comes before them.
fn frees_its_own_room(replica: &Replica, held_through: Index, new_entries: &Entries) -> bool {
    let node = replica.node();
    let unapplied = node.log().iter_from(node.applied_index().next());
    let earlier_entries = unapplied.take_while(|entry| entry.index <= held_through);
    // The extra byte gives an empty key a size too.
    let size_of = |key: &[u8], value: &[u8]| 1 + key.len() + value.len();
    let mut changed_sizes = BTreeMap::new();
    let mut added_bytes = 0;
    let mut freed_bytes = 0;
    for entry in earlier_entries.chain(new_entries.iter()) {
        // A no-op or a configuration is not a command, and is not counted.
        let Ok(command) = decode_command(entry.payload.as_bytes()) else { continue };
        let key = command.key();
        let stored_size =
            || replica.store().get(key).map_or(0, |stored| size_of(key, &stored.value));
        let old_size = changed_sizes.get(key).copied().unwrap_or_else(stored_size);
        let (entry_size, new_size) = match command {
            Command::Set { value, .. } => (size_of(key, value), size_of(key, value)),
            Command::Delete { .. } => (size_of(key, &[]), 0),
            Command::Get { .. } => (size_of(key, &[]), old_size),
        };
        changed_sizes.insert(key.to_vec(), new_size);
        if entry.index > held_through {
            added_bytes += entry_size + new_size;
            freed_bytes += old_size;
        }
    }
    added_bytes <= freed_bytes
}
