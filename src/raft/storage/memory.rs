//! Simulated disk: a server's write-ahead log in memory, how much of it is synced, and what survives a crash.
//!
//! A disk is cheap to clone however long its log is. It stores saves unencoded, and produces the bytes of
//! [`crate::raft::log::wal`] only when they are read. Recovery always runs over those bytes.
//!
//! Large saves share their entries' memory with the log. Small saves are copied into a buffer, the *open run*, which is
//! sealed at 256 entries, 32 KiB or 1024 saves. The copies take as much memory as the log, plus about a byte per save,
//! until [`MemDisk::share`] deduplicates them. `faults` injects faults, and `pieces` has the representation.

use super::flaw::{self, DiskFlaw};
use super::pieces::{DiskPiece, OpenRun, PieceContents, PlacedSave};
use super::{Recovered, Save, Storage, StorageError, TornTail};
use crate::raft::log::wal::{
    self, CorruptionKind, NEW_FILE_BYTES, Recovery, Strictness, WalContents, WalCorruption,
};
use crate::raft::log::{Entries, HardState, RaftLog, SharedList};
use crate::raft::rng::SeededRng;
use crate::raft::snapshot::Snapshot;
use std::sync::Arc;

/// A save with at least this many entries is shared instead of copied. Sharing smaller saves would fragment the heap.
const SHARED_ENTRIES_MIN: usize = 256;
/// A save with at least this many bytes of payload is also shared.
const SHARED_BYTES_MIN: u64 = 8 << 10;

/// A simulated disk: one write-ahead log file, and the snapshot files that it refers to.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub struct MemDisk {
    /// Draws the salt of every new file.
    rng: SeededRng,
    pub(super) salt: u64,
    /// The file, except for the saves at its end that are still in `open_run`.
    pub(super) pieces: SharedList<DiskPiece>,
    open_run: OpenRun,
    /// The snapshot files. Each is durable before a save refers to it, and is deleted once recovery cannot need it.
    pub(super) snapshots: Vec<Arc<Snapshot>>,
    /// Whether a snapshot was saved since the last [`Self::renew`].
    has_new_snapshot: bool,
    /// Whether [`Self::renew`] also rewrites a file with a torn save, which requires decoding its bytes.
    pub(crate) rewrites_torn_files: bool,
    /// The position of the first piece that [`Self::share`] has not handled yet.
    pub(super) first_unshared: usize,
    /// The length of the file.
    pub(super) written: u64,
    /// The offset below which everything is durable.
    pub(super) synced: u64,
    /// The term and vote that recovery would return.
    hard_state: HardState,
    /// Set by a crash or a failed recovery. Nothing may be written until the file is recovered.
    pub(super) needs_recovery: bool,
    /// Bytes were damaged since the file was last read back.
    pub(super) is_damaged: bool,
    strictness: Strictness,
    flaw: Option<DiskFlaw>,
    /// The term and vote that [`DiskFlaw::LateHardState`] has not written yet.
    late_hard_state: Option<HardState>,
    /// The cached result of the last recovery. The next recovery continues from it, unless the bytes it covers have
    /// changed.
    pub(super) last_recovery: Option<Arc<WalContents>>,
}

impl MemDisk {
    /// A disk with a new, synced file, whose salt is drawn from `rng`.
    pub fn new(mut rng: SeededRng) -> Self {
        let salt = rng.bits();
        let mut pieces = SharedList::default();
        pieces.push(DiskPiece::raw(0, wal::new_file(salt)));
        Self {
            rng,
            salt,
            pieces,
            open_run: OpenRun::starting_at(NEW_FILE_BYTES),
            snapshots: Vec::new(),
            has_new_snapshot: false,
            rewrites_torn_files: false,
            // The first piece is the head of the file, which has no entries to share.
            first_unshared: 1,
            written: NEW_FILE_BYTES,
            synced: NEW_FILE_BYTES,
            hard_state: HardState::default(),
            needs_recovery: false,
            is_damaged: false,
            strictness: Strictness::Strict,
            flaw: None,
            late_hard_state: None,
            last_recovery: None,
        }
    }

    /// A disk with this state in one synced save. No entry's term may be higher than that of the hard state.
    pub fn preset(rng: SeededRng, hard_state: HardState, log: &RaftLog) -> Self {
        let state = Recovered { hard_state, log: log.clone(), ..Recovered::default() };
        Self::from_recovered(rng, &state)
    }

    /// Like [`Self::preset`], with everything recovered from another disk, including its snapshot.
    pub(crate) fn from_recovered(rng: SeededRng, recovered: &Recovered) -> Self {
        let mut disk = Self::new(rng);
        disk.append(&Save {
            hard_state: Some(recovered.hard_state),
            entries: recovered.log.slice(recovered.log.first_index(), u64::MAX, usize::MAX),
            snapshot: recovered.snapshot.clone(),
        });
        disk.synced = disk.written;
        disk.has_new_snapshot = false;
        disk
    }

    /// The offset below which everything is durable, in bytes.
    pub fn synced(&self) -> u64 {
        self.synced
    }

    /// The length of the file, in bytes.
    pub fn written(&self) -> u64 {
        self.written
    }

    /// The memory that a clone does not share, in bytes.
    pub fn own_bytes(&self) -> usize {
        self.pieces.own_bytes() + self.open_run.own_bytes()
    }

    /// The last term and vote written, synced or not.
    pub fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// Sets whether a Raft rule was off while the file was written. If so, recovery reports records that violate Raft
    /// as [`Recovered::findings`], not as corruption.
    pub fn set_outside_model(&mut self, is_outside: bool) {
        let strictness = if is_outside { Strictness::RaftRuleBroken } else { Strictness::Strict };
        if self.strictness != strictness {
            self.strictness = strictness;
            self.last_recovery = None;
        }
    }

    /// Whether a rule was off while the file was written.
    pub fn is_outside_model(&self) -> bool {
        self.strictness == Strictness::RaftRuleBroken
    }

    /// Whether bytes were corrupted since the last recovery, so that the next one may return less than was written.
    pub fn is_damaged(&self) -> bool {
        self.is_damaged
    }

    /// Whether the file is unchanged since the last recovery, so that reading it again is almost free.
    pub(crate) fn is_unchanged_since_recovery(&self) -> bool {
        self.last_recovery.as_ref().is_some_and(|contents| contents.length == self.written)
    }

    /// Gives the disk a flaw, or takes it away.
    pub fn set_flaw(&mut self, flaw: Option<DiskFlaw>) {
        self.flaw = flaw;
        self.last_recovery = None;
    }

    pub fn bytes(&self) -> Vec<u8> {
        self.bytes_from(0)
    }

    /// Encodes the file from `offset` on, which must be the start of a piece.
    fn bytes_from(&self, offset: u64) -> Vec<u8> {
        let length = usize::try_from(self.written - offset).unwrap_or_default();
        let mut bytes = Vec::with_capacity(length);
        let first = self.pieces.partition_point(|piece| piece.end() <= offset);
        let open_piece = self.open_run.as_piece();
        for piece in self.pieces.iter_from(first).chain(&open_piece) {
            piece.encode_into(self.salt, &mut bytes);
        }
        bytes
    }

    /// What [`Storage::recover`] would return, without changing anything. May read the whole file.
    pub fn peek(&self) -> Result<Recovered, StorageError> {
        self.read().map(|(recovered, _)| recovered)
    }

    /// Like [`Self::peek`], but built from the saves without encoding them, and sharing their memory. `None` if a fault has
    /// touched the bytes or the disk has a flaw: then the file must really be read.
    pub fn saved(&self) -> Option<Recovered> {
        let open_piece = self.open_run.as_piece();
        let mut recovered = Recovered::default();
        // The first piece is the head of the file.
        for piece in self.pieces.iter_from(1).chain(&open_piece) {
            let PieceContents { hard_state, snapshot, entries } = piece.contents()?;
            if let Some(hard_state) = hard_state {
                recovered.hard_state = hard_state;
            }
            if let Some(snapshot) = snapshot {
                recovered.log.compact_through(snapshot.last);
                recovered.snapshot = Some(Arc::clone(snapshot));
            }
            if let Some(first) = entries.first_index() {
                recovered.log.truncate_from(first);
                recovered.log.extend(entries);
            }
        }
        if self.flaw.is_none() { Some(recovered) } else { None }
    }

    /// The snapshot file that the log refers to. A missing or mismatched file is corruption.
    fn find_snapshot(&self, contents: &WalContents) -> Result<Option<Arc<Snapshot>>, StorageError> {
        let Some((offset, point)) = contents.snapshot else {
            return Ok(None);
        };
        for snapshot in self.snapshots.iter().rev() {
            if snapshot.last == point.last && snapshot.point() == point {
                return Ok(Some(Arc::clone(snapshot)));
            }
        }
        let flaw = CorruptionKind::SnapshotLost { last: point.last.index };
        Err(WalCorruption { at: offset, flaw }.into())
    }

    /// The highest offset that a durable mark proves was synced; 0 if the file cannot be opened. Corruption beyond it can
    /// look like a torn write. Reads the whole file.
    pub fn proven(&self) -> u64 {
        let mut bytes = self.bytes();
        bytes.truncate(usize::try_from(self.synced).unwrap_or(usize::MAX));
        match wal::recover(&bytes, self.strictness) {
            Ok(Recovery::Opened(contents)) => contents.proven,
            _ => 0,
        }
    }

    /// Deduplicates memory with the server's log, without changing any byte of the file. It is cheap when there is
    /// nothing to share, so call it after every write, or every few.
    pub fn share(&mut self, log: &RaftLog) {
        if self.first_unshared < self.pieces.len() {
            self.share_pieces(log);
        }
    }

    /// Shares the pieces from `first_unshared` on, up to the first one with entries that the log cannot share yet.
    fn share_pieces(&mut self, log: &RaftLog) {
        let is_ready =
            |piece: &DiskPiece| piece.last_index().is_none_or(|last| last <= log.shared_through());
        if !self.pieces.get(self.first_unshared).is_some_and(is_ready) {
            return;
        }
        // The list can change only at its end, so the pieces are taken off and pushed again.
        let removed: Vec<_> = self.pieces.iter_from(self.first_unshared).cloned().collect();
        self.pieces.truncate(self.first_unshared);
        let mut removed = removed.into_iter().peekable();
        while let Some(piece) = removed.next_if(is_ready) {
            self.pieces.push(piece.shared_with(log));
            self.first_unshared += 1;
        }
        self.pieces.extend(removed);
    }

    /// Rewrites the file if a new snapshot has made half of it obsolete, keeping only the hard state, the snapshot record
    /// and the later entries. Everything must be synced. The replacement is atomic: a crash leaves the old or the new file.
    pub fn renew(&mut self) {
        let had_new_snapshot = std::mem::take(&mut self.has_new_snapshot);
        if had_new_snapshot && !self.is_damaged && !self.is_outside_model() {
            self.rewrite();
        }
    }

    /// Builds a new file from the current state, and replaces the old file if that at least halves the size.
    fn rewrite(&mut self) {
        let mut recovered = self.saved();
        if recovered.is_none() && self.rewrites_torn_files && self.flaw.is_none() {
            recovered = self.peek().ok();
        }
        let Some(recovered) = recovered else {
            return;
        };
        let mut disk = Self::from_recovered(self.rng.clone(), &recovered);
        // End with an empty save. Its mark proves that the rest was synced, so damage is not mistaken for a torn write.
        disk.open_run.push(None, &Entries::NONE, disk.written);
        disk.written = disk.open_run.end();
        if disk.written <= self.written / 2 {
            disk.synced = disk.written;
            *self = disk;
        }
    }

    /// Replaces the disk with a blank one, which has a new salt.
    pub fn wipe(&mut self) {
        *self =
            Self { strictness: self.strictness, flaw: self.flaw, ..Self::new(self.rng.clone()) };
    }

    /// Recovers the file. The contents are `None` if the file must be created again.
    fn read(&self) -> Result<(Recovered, Option<Arc<WalContents>>), StorageError> {
        // `bytes` is the part of the file that is read now. It ends with the torn tail, if there is one.
        let (mut bytes, contents) = match &self.last_recovery {
            Some(contents) if self.is_unchanged_since_recovery() => {
                (Vec::new(), Arc::clone(contents))
            }
            Some(cached) => {
                let bytes = self.bytes_from(cached.length);
                let contents = wal::read_on(WalContents::clone(cached), &bytes, self.strictness)?;
                (bytes, Arc::new(contents))
            }
            None => {
                let (bytes, recovery) = flaw::recover(self.bytes(), self.strictness, self.flaw);
                match recovery? {
                    Recovery::NeverMade => return Ok((Recovered::default(), None)),
                    Recovery::Opened(contents) => (bytes, contents.into()),
                }
            }
        };
        let snapshot = self.find_snapshot(&contents)?;
        // A torn tail from the previous recovery has already been cut off.
        let torn_bytes = usize::try_from(contents.torn_bytes).unwrap_or_default().min(bytes.len());
        let torn_tail = if torn_bytes > 0 {
            let tail = bytes.split_off(bytes.len() - torn_bytes);
            Some(TornTail { at: contents.length, bytes: tail })
        } else {
            None
        };
        let recovered = Recovered {
            hard_state: contents.hard_state,
            log: contents.log.clone(),
            snapshot,
            cut: torn_tail,
            findings: contents.findings.clone(),
        };
        Ok((recovered, Some(contents)))
    }

    fn append(&mut self, save: &Save) {
        // Term and vote are written only if they have changed.
        let hard_state = save.hard_state.filter(|new| *new != self.hard_state);
        if hard_state.is_none() && save.entries.is_empty() && save.snapshot.is_none() {
            return;
        }
        if let Some(snapshot) = &save.snapshot {
            self.store_snapshot(snapshot);
        }
        let is_large = save.entries.len() >= SHARED_ENTRIES_MIN
            || save.entries.payload_bytes() >= SHARED_BYTES_MIN;
        if save.snapshot.is_some() || is_large {
            self.append_shared(save, hard_state);
        } else {
            if !self.open_run.can_append(&save.entries) {
                self.seal();
            }
            self.open_run.push(hard_state, &save.entries, self.synced);
            self.written = self.open_run.end();
            if self.open_run.is_full() {
                self.seal();
            }
        }
        if let Some(hard_state) = hard_state {
            self.hard_state = hard_state;
        }
    }

    /// Appends a save as a piece of its own, which shares the memory of its entries.
    fn append_shared(&mut self, save: &Save, hard_state: Option<HardState>) {
        self.seal();
        self.pieces.extend(DiskPiece::from_saves(&[PlacedSave {
            offset: self.written,
            synced: self.synced,
            hard_state,
            snapshot: save.snapshot.clone(),
            entries: save.entries.clone(),
        }]));
        self.written = self.pieces.last().map_or(self.written, DiskPiece::end);
        self.open_run = OpenRun::starting_at(self.written);
    }

    /// Stores a snapshot file. If the log is fully synced, deletes all earlier snapshots except the newest, because
    /// recovery cannot need them.
    fn store_snapshot(&mut self, snapshot: &Arc<Snapshot>) {
        if self.synced == self.written {
            let obsolete_count = self.snapshots.len().saturating_sub(1);
            self.snapshots.drain(..obsolete_count);
        }
        self.has_new_snapshot = true;
        self.snapshots.push(Arc::clone(snapshot));
    }

    /// Ends the open run; the next one begins at its end.
    pub(super) fn seal(&mut self) {
        if self.open_run.is_empty() {
            return;
        }
        let new_run = self.open_run.successor();
        let old_run = std::mem::replace(&mut self.open_run, new_run);
        self.pieces.push(old_run.seal());
    }

    /// Shortens the file to `length`, which must not exceed its current length.
    pub(super) fn truncate(&mut self, length: u64) {
        // The cached recovery is dropped if it has read bytes that are cut off.
        self.last_recovery.take_if(|contents| contents.length > length);
        self.seal();
        if length == self.written {
            return;
        }
        let intact_count = self.pieces.partition_point(|piece| piece.end() <= length);
        let cut_piece = self.pieces.get(intact_count).cloned();
        self.pieces.truncate(intact_count);
        self.first_unshared = self.first_unshared.min(intact_count);
        if let Some(piece) = cut_piece
            && piece.offset() < length
        {
            self.pieces.extend(piece.truncated(length, self.salt));
        }
        self.written = length;
        self.open_run = OpenRun::starting_at(length);
    }
}

impl Storage for MemDisk {
    fn write(&mut self, save: &Save) -> Result<u64, StorageError> {
        if self.needs_recovery {
            let what = "writing to a file that was not read since the crash";
            return Err(StorageError::Failed { what });
        }
        if self.flaw == Some(DiskFlaw::LateHardState) {
            let flawed_save = flaw::delay_hard_state(save, &mut self.late_hard_state);
            self.append(&flawed_save);
        } else {
            self.append(save);
        }
        Ok(self.written)
    }

    fn sync(&mut self, below: u64) -> Result<(), StorageError> {
        if self.flaw == Some(DiskFlaw::SyncLies) {
            return Ok(());
        }
        self.synced = self.synced.max(below.min(self.written));
        Ok(())
    }

    fn recover(&mut self) -> Result<Recovered, StorageError> {
        // This stays set if reading fails.
        self.needs_recovery = true;
        let (recovered, contents) = self.read()?;
        let Some(contents) = contents else {
            self.wipe();
            return Ok(recovered);
        };
        if self.flaw != Some(DiskFlaw::KeepsTornTail) {
            self.truncate(contents.length);
        }
        // With a flaw nothing is cached, because how later bytes are read can then depend on earlier ones.
        self.last_recovery = if self.flaw.is_none() { Some(contents) } else { None };
        self.synced = self.written;
        self.hard_state = recovered.hard_state;
        self.snapshots = recovered.snapshot.iter().cloned().collect();
        self.late_hard_state = None;
        self.needs_recovery = false;
        self.is_damaged = false;
        Ok(recovered)
    }
}
