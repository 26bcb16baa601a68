//! Writes the write-ahead log to a file. The file matches a simulated disk byte for byte, even after compaction, except
//! that its salt comes from the system's generator.
//!
//! Saves are buffered and written together. A save that includes a snapshot may instead replace the file with a
//! [`NewLog`] that begins after the snapshot. The new snapshot is synced first and the old one is deleted last, so a
//! crash at any point leaves a log and the snapshot that it needs.

use super::capacity::DiskSize;
use super::files::{self, TempFile, cannot};
use super::folder::Folder;
use super::log_reader::{BLOCK_BYTES, LogEnd};
use super::snapshot_file;
use super::space::DiskSpace;
use crate::raft::ids::Index;
use crate::raft::log::wal;
use crate::raft::log::wire::{SaveMark, SnapshotPoint, WalRecord};
use crate::raft::log::{Entries, HardState, RaftLog};
use crate::raft::storage::Save;
use anyhow::{Context, Result};
use std::fs::{self, File};
use std::io::{self, Seek, SeekFrom, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

/// After a sync, the buffer for saves shrinks to this capacity.
const BUFFER_BYTES: usize = 4 << 20;
/// On Linux, a write to a file that is opened with `O_DSYNC` is also its `fdatasync`.
const IS_EVERY_WRITE_SYNCED: bool = cfg!(target_os = "linux");
/// The maximum number of zeros preallocated at the end of the file while small saves keep coming. A sync that does not
/// change the file's length need not write the inode, and takes half the time.
const ZEROS_BYTES_MAX: u64 = 256 << 10;
/// Only saves below this size cause preallocation. This is also the smallest preallocation.
const SMALL_SAVE_BYTES: u64 = ZEROS_BYTES_MAX / 16;
/// The number of zeros to preallocate per byte saved since the last [`LogFile::trim_if_idle`].
const ZEROS_PER_RECENT_BYTE: u64 = 8;
/// A new log is written out whenever this many bytes of it are encoded.
const NEW_LOG_WRITE_BYTES: usize = BLOCK_BYTES / 4;

#[derive(Debug)]
pub struct LogFile {
    pub path: PathBuf,
    file: File,
    salt: u64,
    hard_state: HardState,
    buffered: Vec<u8>,
    /// The length of the durable part.
    synced_bytes: u64,
    /// Where the zeros after the durable part end.
    zeros_end: u64,
    /// The value of `synced_bytes` at the last call of [`Self::trim_if_idle`].
    synced_bytes_at_upkeep: u64,
    /// The last index of the snapshot that the durable file names.
    base: Index,
    /// The files for the next save that names a snapshot.
    staged: Option<StagedSnapshot>,
    /// The snapshot that a buffered save names, with the files that were staged for it.
    buffered_snapshot: Option<(SnapshotPoint, StagedSnapshot)>,
}

/// The result of a successful sync. In every case, all saves are durable.
#[derive(Debug)]
pub enum SyncOutcome {
    Synced,
    /// The log has a new snapshot.
    Compacted,
    /// The log could not be shortened, for this reason, and has grown instead.
    NotShortened(anyhow::Error),
}

/// The files prepared for a snapshot: the synced snapshot itself, and optionally the start of the log that follows it.
#[derive(Debug)]
pub struct StagedSnapshot {
    pub snapshot: TempFile,
    pub log: Option<NewLog>,
}

/// A replacement log under construction. It holds a single save, with all entries after a snapshot. Committed entries
/// cannot change, so they can be appended in advance.
#[derive(Debug)]
pub struct NewLog {
    file: TempFile,
    salt: u64,
    length: u64,
    /// The index of the last entry that was written to it.
    pub last: Index,
}

impl LogFile {
    /// Opens a log that was read and has been through [`truncate_and_rewrite`], or creates one.
    pub fn open(
        path: PathBuf,
        existing_end: Option<LogEnd>,
        hard_state: HardState,
    ) -> Result<Self> {
        let end = if let Some(end) = existing_end {
            end
        } else {
            let salt = files::random();
            files::write(&path, &wal::new_file(salt))?;
            LogEnd { salt, base: 0, length: wal::NEW_FILE_BYTES }
        };
        files::sync_parent_dir(&path)?;
        Ok(Self {
            file: open_for_saves(&path)?,
            path,
            salt: end.salt,
            hard_state,
            buffered: Vec::new(),
            synced_bytes: end.length,
            zeros_end: 0,
            synced_bytes_at_upkeep: end.length,
            base: Index(end.base),
            staged: None,
            buffered_snapshot: None,
        })
    }

    pub fn durable_end(&self) -> LogEnd {
        LogEnd { salt: self.salt, base: self.base.0, length: self.synced_bytes }
    }

    /// The length of the file including buffered saves.
    pub fn len(&self) -> u64 {
        self.synced_bytes + self.buffered.len() as u64
    }

    pub fn unsynced_bytes(&self) -> usize {
        self.buffered.len()
    }

    /// Sets the files to use if a save includes a snapshot. Returns the previously staged files if they were not used.
    pub fn stage(&mut self, staged: Option<StagedSnapshot>) -> Option<StagedSnapshot> {
        std::mem::replace(&mut self.staged, staged)
    }

    pub fn buffer(&mut self, save: &Save) {
        let hard_state = save.hard_state.filter(|state| *state != self.hard_state);
        let point = save.snapshot.as_ref().map(|snapshot| snapshot.point());
        if hard_state.is_none() && save.entries.is_empty() && point.is_none() {
            return;
        }
        if let Some(point) = point {
            assert!(
                self.buffered_snapshot.is_none(),
                "a snapshot is synced before the next one is staged"
            );
            self.buffered_snapshot =
                Some((point, self.staged.take().expect("a snapshot is staged first")));
        }
        let mark = SaveMark { own_offset: self.len(), synced: self.synced_bytes, salt: self.salt };
        wal::put_save_behind(&mut self.buffered, mark, hard_state, point, &save.entries);
        self.hard_state = hard_state.unwrap_or(self.hard_state);
    }

    /// Makes the buffered saves durable; `log` is the log after them. After an error, the server must exit.
    pub fn sync(&mut self, log: &RaftLog, folder: &mut Folder) -> Result<SyncOutcome> {
        let Some((point, StagedSnapshot { snapshot, log: mut prepared_log })) =
            self.buffered_snapshot.take()
        else {
            folder.space().retry_if_full(|| self.append())?;
            return Ok(SyncOutcome::Synced);
        };
        persist(&snapshot, &snapshot_file::path(&self.path, point.last.index), folder.space())?;
        let space = folder.space().clone();
        let write = || self.write_shorter_log(point, prepared_log.take(), log, folder);
        let (new_log, outcome) = match space.retry_if_full(write) {
            Ok(new_log) => (new_log, SyncOutcome::Compacted),
            Err(error) => (None, SyncOutcome::NotShortened(error)),
        };
        match new_log {
            Some(new_log) => self.replace(&new_log, folder.space())?,
            None => folder.space().retry_if_full(|| self.append())?,
        }
        let old_base = std::mem::replace(&mut self.base, point.last.index);
        // A crash during an earlier compaction may have left a further snapshot behind.
        let replaced = self.unused_snapshots(|index| index == old_base || index < self.base);
        folder.space().free_in_background(move || _ = remove_files(&replaced));
        Ok(outcome)
    }

    /// Deletes all snapshots but the one that the log names, and returns whether any was deleted. A crash during a
    /// compaction can leave one behind.
    pub fn delete_unused_snapshots(&self) -> bool {
        remove_files(&self.unused_snapshots(|_| true))
    }

    /// The paths of the selected snapshots, except for the one that the log names.
    fn unused_snapshots(&self, is_selected: impl Fn(Index) -> bool) -> Vec<PathBuf> {
        let indexes = snapshot_file::indexes(&self.path).unwrap_or_default();
        let unused = indexes.into_iter().filter(|index| *index != self.base && is_selected(*index));
        unused.map(|index| snapshot_file::path(&self.path, index)).collect()
    }

    /// Cuts off the zeros, if nothing was written since the last call.
    pub fn trim_if_idle(&mut self) {
        if self.synced_bytes == self.synced_bytes_at_upkeep {
            self.trim();
        }
        self.synced_bytes_at_upkeep = self.synced_bytes;
    }

    /// Cuts off the zeros after the durable part.
    pub fn trim(&mut self) {
        if self.zeros_end > self.synced_bytes {
            let _ = self.file.set_len(self.synced_bytes);
        }
        self.zeros_end = 0;
    }

    /// Writes the buffered saves to the end of the file, and syncs them.
    fn append(&mut self) -> Result<()> {
        if self.buffered.is_empty() {
            return Ok(());
        }
        let is_small = (self.buffered.len() as u64) < SMALL_SAVE_BYTES;
        let is_busy = self.synced_bytes != self.synced_bytes_at_upkeep;
        if is_small && is_busy && self.len() > self.zeros_end {
            self.write_zeros();
        }
        let result = self.file.write_all_at(&self.buffered, self.synced_bytes);
        result.with_context(cannot("write", &self.path))?;
        if !IS_EVERY_WRITE_SYNCED {
            files::sync(&self.file).with_context(cannot("sync", &self.path))?;
        }
        self.synced_bytes = self.len();
        self.buffered.clear();
        self.buffered.shrink_to(BUFFER_BYTES);
        Ok(())
    }

    /// Preallocates space after the buffered saves, in proportion to the recent writes. A sparse hole would not help,
    /// because a sync into it must still write the file's extents.
    fn write_zeros(&mut self) {
        let recent_bytes = self.len().saturating_sub(self.synced_bytes_at_upkeep);
        let count = recent_bytes
            .saturating_mul(ZEROS_PER_RECENT_BYTE)
            .clamp(SMALL_SAVE_BYTES, ZEROS_BYTES_MAX);
        self.zeros_end = self.len() + count;
        // The last blocks of a disk are needed for other files.
        if DiskSize::of(&self.file).is_some_and(|disk| disk.free < 2 * ZEROS_BYTES_MAX) {
            return;
        }
        let zeros = vec![0; usize::try_from(count).unwrap_or_default()];
        // Ignore errors: if the disk is full, writing the saves will report it.
        let _ = self.file.write_all_at(&zeros, self.len());
    }

    /// Whether a snapshot up to `index` replaces the file. It does only if that at least halves the file's length.
    pub fn is_shortened_by(&self, index: Index, log: &RaftLog) -> bool {
        let entries = entries_after(log, index);
        let has_hard_state = true;
        let save_bytes =
            wal::save_bytes(has_hard_state, entries.len() as u64, entries.payload_bytes());
        let overhead_bytes =
            wal::NEW_FILE_BYTES + wal::SNAPSHOT_POINT_FRAME_BYTES + wal::MARK_FRAME_BYTES;
        overhead_bytes + save_bytes <= self.len() / 2
    }

    /// Writes and syncs a replacement for this log, unless it would not be [short enough](Self::is_shortened_by).
    fn write_shorter_log(
        &self,
        point: SnapshotPoint,
        prepared_log: Option<NewLog>,
        log: &RaftLog,
        folder: &mut Folder,
    ) -> Result<Option<NewLog>> {
        if !self.is_shortened_by(point.last.index, log) {
            folder.space().free_in_background(move || drop(prepared_log));
            return Ok(None);
        }
        let mut new_log = match prepared_log {
            Some(new_log) => new_log,
            None => NewLog::begin(&self.path, point)?,
        };
        new_log.append(&entries_after(log, new_log.last))?;
        new_log.finish(self.hard_state)?;
        folder.expect_log(new_log.file.path())?;
        Ok(Some(new_log))
    }

    fn replace(&mut self, new_log: &NewLog, space: &DiskSpace) -> Result<()> {
        persist(&new_log.file, &self.path, space)?;
        let old_file = std::mem::replace(&mut self.file, open_for_saves(&self.path)?);
        // Closing the last handle frees the old file's blocks, which takes time.
        space.free_in_background(move || drop(old_file));
        self.salt = new_log.salt;
        self.synced_bytes = new_log.length;
        self.zeros_end = 0;
        self.buffered.clear();
        Ok(())
    }
}

impl NewLog {
    /// The offset of the hard state. It is written last, since it can change until then.
    const HARD_STATE_OFFSET: u64 = wal::NEW_FILE_BYTES + wal::MARK_FRAME_BYTES;

    pub fn begin(log: &Path, point: SnapshotPoint) -> Result<Self> {
        let salt = files::random();
        let mut bytes = wal::new_file(salt);
        let offset = wal::NEW_FILE_BYTES;
        let mark = SaveMark { own_offset: offset, synced: offset, salt };
        wal::put_save_behind(
            &mut bytes,
            mark,
            Some(HardState::default()),
            Some(point),
            &Entries::NONE,
        );
        let mut new_log =
            Self { file: TempFile::beside(log)?, salt, length: 0, last: point.last.index };
        new_log.write_and_clear(&mut bytes)?;
        Ok(new_log)
    }

    /// Creates a log that holds nothing but a hard state and the name of a snapshot.
    pub fn create(log: &Path, point: SnapshotPoint, hard_state: HardState) -> Result<LogEnd> {
        let mut new_log = Self::begin(log, point)?;
        new_log.finish(hard_state)?;
        new_log.file.persist_as(log)?;
        Ok(LogEnd { salt: new_log.salt, base: point.last.index.0, length: new_log.length })
    }

    pub fn append(&mut self, entries: &Entries) -> Result<()> {
        let mut bytes = Vec::new();
        for entry in entries.iter() {
            wal::put_frame(&mut bytes, &WalRecord::Entry(entry));
            self.last = entry.index;
            if bytes.len() >= NEW_LOG_WRITE_BYTES {
                self.write_and_clear(&mut bytes)?;
            }
        }
        self.write_and_clear(&mut bytes)
    }

    fn finish(&mut self, hard_state: HardState) -> Result<()> {
        // A final mark declares everything before it synced, so that damage there is not mistaken for a torn write.
        let mut bytes = Vec::new();
        let offset = self.length;
        let mark = SaveMark { own_offset: offset, synced: offset, salt: self.salt };
        wal::put_frame(&mut bytes, &WalRecord::SaveMark(mark));
        self.write_and_clear(&mut bytes)?;
        wal::put_frame(&mut bytes, &WalRecord::HardState(hard_state));
        let result = self.file.file.write_all_at(&bytes, Self::HARD_STATE_OFFSET);
        result.with_context(cannot("write", self.file.path()))?;
        self.file.sync()
    }

    fn write_and_clear(&mut self, bytes: &mut Vec<u8>) -> Result<()> {
        self.length += bytes.len() as u64;
        self.file.append(bytes)?;
        bytes.clear();
        Ok(())
    }
}

/// Cuts a file to `length`, and writes the bytes after `durable_length` once more: after a sync that failed, the system
/// may still return them from its cache although they never reached the disk.
pub fn truncate_and_rewrite(mut file: &File, durable_length: u64, length: u64) -> io::Result<()> {
    file.set_len(length)?;
    let mut bytes = Vec::new();
    for offset in (durable_length..length).step_by(BLOCK_BYTES) {
        bytes.clear();
        files::read_at(file, offset, BLOCK_BYTES, &mut bytes)?;
        file.seek(SeekFrom::Start(offset))?;
        file.write_all(&bytes)?;
    }
    files::sync(file)
}

/// Deletes files, ignoring errors. Returns whether any file was deleted.
fn remove_files(paths: &[PathBuf]) -> bool {
    paths.iter().filter(|path| fs::remove_file(path).is_ok()).count() > 0
}

fn entries_after(log: &RaftLog, index: Index) -> Entries {
    log.slice(index.next(), u64::MAX, usize::MAX)
}

/// Like [`TempFile::persist_as`], but makes room if the directory has none for the new name.
fn persist(file: &TempFile, path: &Path, space: &DiskSpace) -> Result<()> {
    space.retry_if_full(|| fs::rename(file.path(), path).with_context(cannot("replace", path)))?;
    files::sync_parent_dir(path)
}

fn open_for_saves(path: &Path) -> Result<File> {
    let flags = if IS_EVERY_WRITE_SYNCED { libc::O_DSYNC } else { 0 };
    File::options().write(true).custom_flags(flags).open(path).with_context(cannot("open", path))
}
