//! Fault injection for the simulated disk: crashes that lose or tear unsynced data, and corruption of synced data.
//!
//! Any disk may tear a write in a crash, and recovery must cope with that. Raft does not tolerate corruption of synced
//! data ("rot"). [`crate::raft::log::wal::recovery`] explains how the two are told apart.

use super::memory::MemDisk;
use super::pieces::{DiskPiece, RecordSearch};
use crate::raft::ids::Index;
use crate::raft::log::wal::SECTOR_BYTES;
use crate::raft::log::wal::recovery::sectors;
use crate::raft::rng::SeededRng;
use std::ops::Range;

/// How a synced record is corrupted ("bit rot").
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RotKind {
    /// One bit of the record is flipped.
    Bit,
    /// The part of the record in one sector is zeroed.
    Zeros,
}

impl MemDisk {
    /// Simulates a crash that loses all unsynced data. The disk must be recovered before the next write.
    pub fn crash(&mut self) {
        self.tear(0);
    }

    /// A crash that keeps only the first `keep_bytes` unsynced bytes, which become durable. Returns how many it kept.
    pub fn tear(&mut self, keep_bytes: u64) -> u64 {
        let kept_bytes = keep_bytes.min(self.written - self.synced);
        self.truncate(self.synced + kept_bytes);
        self.finish_crash();
        kept_bytes
    }

    /// A crash that keeps everything written, but zeroes these sectors of the last unsynced save. Sector 0 is the one in
    /// which that save begins. Returns whether there was such a save.
    pub fn tear_zero(&mut self, sectors: &[u64]) -> bool {
        let has_unsynced_save = self.synced < self.written;
        if has_unsynced_save {
            self.zero_sectors_of_last_save(sectors);
        }
        self.finish_crash();
        has_unsynced_save
    }

    /// Zeroes the unsynced bytes of the last save in these sectors, counted from the one in which it begins.
    fn zero_sectors_of_last_save(&mut self, sectors: &[u64]) {
        self.seal();
        let save_offset = self.pieces.last().map_or(0, DiskPiece::last_save_offset);
        let unsynced = save_offset.max(self.synced)..self.written;
        let first_sector = save_offset / SECTOR_BYTES;
        self.edit_save(save_offset, |base, bytes| {
            for sector in sectors {
                let start = first_sector.saturating_add(*sector).saturating_mul(SECTOR_BYTES);
                let end = start.saturating_add(SECTOR_BYTES);
                let unsynced_part = start.max(unsynced.start)..end.min(unsynced.end);
                zero_range(base, bytes, &unsynced_part);
            }
        });
    }

    /// The byte range of an entry's record; `None` if the synced log has no such entry.
    pub fn record_of(&self, index: Index) -> Option<Range<u64>> {
        let mut durable = self.clone();
        durable.truncate(self.synced);
        // A compacted entry's record may still be in the file, but recovery ignores it.
        if !self.snapshots.is_empty()
            && let Ok(recovered) = durable.peek()
            && recovered.log.entry(index).is_none()
        {
            return None;
        }
        for piece in durable.pieces.iter_from(0).rev() {
            match piece.search(index) {
                RecordSearch::Found(record) => return Some(record),
                RecordSearch::MaybeEarlier => {}
                RecordSearch::Absent => return None,
            }
        }
        None
    }

    /// Corrupts an entry's record and returns its offset. Does nothing if [`Self::record_of`] finds no such entry.
    pub fn rot(&mut self, index: Index, kind: RotKind, rng: &mut SeededRng) -> Option<u64> {
        let record = self.record_of(index)?;
        self.is_damaged = true;
        self.seal();
        self.edit_save(record.start, |base, bytes| match kind {
            RotKind::Bit => {
                let range = range_within(base, bytes, &record);
                let bit = random_below(rng, range.len() * 8);
                bytes[range.start + bit / 8] ^= 1 << (bit % 8);
            }
            RotKind::Zeros => {
                let parts: Vec<_> = sectors(to_usize(record.start)..to_usize(record.end)).collect();
                let part = &parts[random_below(rng, parts.len())];
                zero_range(base, bytes, &(part.start as u64..part.end as u64));
            }
        });
        Some(record.start)
    }

    /// Makes what survived a crash durable, and requires a recovery before the next write.
    fn finish_crash(&mut self) {
        self.synced = self.written;
        self.needs_recovery = true;
    }

    /// Calls `edit` with the file offset and the bytes of the save that contains `offset`. Call [`Self::seal`] first.
    fn edit_save(&mut self, offset: u64, edit: impl FnOnce(u64, &mut [u8])) {
        // The cached recovery is dropped if it has read the bytes that change.
        self.last_recovery.take_if(|contents| contents.length > offset);
        let position = self.pieces.partition_point(|piece| piece.end() <= offset);
        // The list can change only at its end, so the pieces are taken off and pushed again.
        let removed: Vec<_> = self.pieces.iter_from(position).cloned().collect();
        self.pieces.truncate(position);
        self.first_unshared = self.first_unshared.min(position);
        let mut removed = removed.into_iter();
        if let Some(piece) = removed.next() {
            self.pieces.extend(piece.edit_save(offset, self.salt, edit));
        }
        self.pieces.extend(removed);
    }
}

/// Zeroes the part of a file range that lies in `bytes`, which begin at offset `base`.
fn zero_range(base: u64, bytes: &mut [u8], range: &Range<u64>) {
    let part = range_within(base, bytes, range);
    bytes[part].fill(0);
}

/// The part of a file range that lies in `bytes`, which begin at offset `base`. It may be empty.
fn range_within(base: u64, bytes: &[u8], range: &Range<u64>) -> Range<usize> {
    let clamp = |offset: u64| to_usize(offset.saturating_sub(base)).min(bytes.len());
    let start = clamp(range.start);
    start..clamp(range.end).max(start)
}

/// A number in `0..count`, from exactly one draw.
fn random_below(rng: &mut SeededRng, count: usize) -> usize {
    to_usize(rng.range(0..=(count as u64).saturating_sub(1)))
}

fn to_usize(number: u64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}
