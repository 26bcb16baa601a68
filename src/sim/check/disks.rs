//! Models a node's disk from its disk events alone, to decide which states a recovery may return.
//!
//! A crash leaves what was synced. A torn write also leaves a prefix of the unsynced records: in each save, first the
//! term and vote, then the entries one by one.

use super::chains::EMPTY_HASH;
use crate::raft::ids::Index;
use crate::raft::log::HardState;
use crate::raft::node::SaveNumber;
use std::collections::VecDeque;

/// The contents of one disk, as far as an observer knows them.
#[derive(Clone, Debug, Default)]
pub(super) struct DiskModel {
    pub(super) synced: DiskImage,
    /// Written and not synced, in order.
    unsynced: VecDeque<UnsyncedSave>,
    /// The log index that `unsaved_hashes[0]` belongs to.
    unsaved_from: Index,
    /// The running hashes of the entries that are appended in memory but not yet written.
    unsaved_hashes: Vec<u64>,
    /// The process ended in a torn write.
    pub(super) is_torn: bool,
    /// Installing an outdated snapshot deleted entries from memory. The disk may still have them.
    pub(super) may_have_longer_log: bool,
    /// Set if synced data was corrupted.
    pub(super) corruption: Option<Corruption>,
}

/// Whether a recovery can tell that synced data was corrupted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Corruption {
    Detectable,
    /// Recovery may mistake the corruption for a torn write, and return a shorter log.
    Undetectable,
}

/// The term, vote and log in a file. The log is represented by its last index and its hash.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct DiskImage {
    pub(super) hard_state: HardState,
    pub(super) last: Index,
    pub(super) hash: u64,
}

impl Default for DiskImage {
    fn default() -> Self {
        Self { hard_state: HardState::default(), last: Index::ZERO, hash: EMPTY_HASH }
    }
}

#[derive(Clone, Debug)]
struct UnsyncedSave {
    number: SaveNumber,
    hard_state: HardState,
    /// The index of its first entry; 0 if it has none.
    first: Index,
    hashes: Vec<u64>,
    /// The log's last index at the time of this save, lowered by later truncations.
    through: Index,
}

impl DiskModel {
    /// Creates a disk that holds `image`, fully synced.
    pub(super) fn synced_with(image: DiskImage) -> Self {
        Self { synced: image, ..Self::default() }
    }

    /// Records an entry that was appended in memory, and will be in the next save.
    #[inline]
    pub(super) fn append(&mut self, index: Index, hash: u64) {
        if self.unsaved_hashes.is_empty() {
            self.unsaved_from = index;
        }
        let next_index = self.unsaved_from.plus(self.unsaved_hashes.len() as u64);
        if index != next_index {
            // The entry overwrites unsaved ones.
            let kept_count = usize::try_from(index.above(self.unsaved_from)).unwrap_or(usize::MAX);
            self.unsaved_hashes.truncate(kept_count);
            self.unsaved_from = self.unsaved_from.min(index);
        }
        self.unsaved_hashes.push(hash);
    }

    /// Records that the log in memory was truncated at `from`. Pending saves can then make it durable only below that
    /// index.
    pub(super) fn truncate(&mut self, from: Index) {
        let kept_count = usize::try_from(from.above(self.unsaved_from)).unwrap_or(usize::MAX);
        self.unsaved_hashes.truncate(kept_count);
        for save in &mut self.unsynced {
            save.through = save.through.min(from.prev());
        }
    }

    /// Records that a snapshot replaced the log in memory, and will be in the next save.
    pub(super) fn install(&mut self, last: Index, hash: u64) {
        self.unsaved_from = last;
        self.unsaved_hashes = vec![hash];
        for save in &mut self.unsynced {
            save.through = Index::ZERO;
        }
    }

    /// Records a save that is written but not synced.
    pub(super) fn write(&mut self, number: SaveNumber, hard_state: HardState, last: Index) {
        let hashes = std::mem::take(&mut self.unsaved_hashes);
        let first = if hashes.is_empty() { Index::ZERO } else { self.unsaved_from };
        self.unsynced.push_back(UnsyncedSave { number, hard_state, first, hashes, through: last });
    }

    /// Records a sync of all saves up to `save`. `last` and `hash` describe the end of the log in memory. Returns the
    /// last index that the sync made durable, or 0.
    pub(super) fn sync(
        &mut self,
        save: SaveNumber,
        hard_state: HardState,
        last: Index,
        hash: u64,
    ) -> Index {
        self.synced.hard_state = hard_state;
        if self.unsynced.is_empty() {
            // The disk syncs instantly, so the save was never reported as written.
            if self.unsaved_hashes.is_empty() {
                // Only the term and vote were saved, so the log on disk is unchanged.
                return Index::ZERO;
            }
            self.unsaved_hashes.clear();
            self.synced.last = last;
            self.synced.hash = hash;
            return last;
        }
        let mut through = Index::ZERO;
        while let Some(oldest) = self.unsynced.front()
            && oldest.number <= save
        {
            through = oldest.through;
            if let Some(hash) = oldest.hashes.last() {
                self.synced.last = oldest.first.plus(oldest.hashes.len() as u64).prev();
                self.synced.hash = *hash;
            }
            self.unsynced.pop_front();
        }
        through
    }

    pub(super) fn crash(&mut self, is_torn: bool) {
        self.unsaved_hashes.clear();
        self.is_torn = is_torn;
        if !is_torn {
            self.unsynced.clear();
        }
    }

    /// Records that synced data was corrupted. Once a corruption is undetectable, later ones do not change that.
    pub(super) fn corrupt(&mut self, is_detectable: bool) {
        if is_detectable {
            self.corruption.get_or_insert(Corruption::Detectable);
        } else {
            self.corruption = Some(Corruption::Undetectable);
        }
    }

    /// Whether `recovered` is a valid result of recovery. It must be the synced state; after a torn write, it may also
    /// include a prefix of the unsynced records.
    pub(super) fn may_recover(&self, recovered: DiskImage) -> bool {
        if recovered == self.synced
            || (self.may_have_longer_log && recovered.last >= self.synced.last)
        {
            return true;
        }
        if !self.is_torn {
            return false;
        }
        // Replay the unsynced records one by one.
        let mut image = self.synced;
        for save in &self.unsynced {
            image.hard_state = save.hard_state;
            if recovered == image {
                return true;
            }
            for (offset, hash) in save.hashes.iter().enumerate() {
                image.last = save.first.plus(offset as u64);
                image.hash = *hash;
                if recovered == image {
                    return true;
                }
            }
        }
        false
    }
}
