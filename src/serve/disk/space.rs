//! Manages the disk space that a server can reclaim: that of its input record, and of files that it is deleting. If the
//! disk is full, the record is emptied to make room for the log.

use super::capacity::DiskSize;
use super::files::{self, TempFile};
use super::snapshot_file;
use crate::raft::ids::NodeId;
use crate::serve::advice::oversized_log_advice;
use crate::serve::mailbox::{in_background, thread_builder};
use anyhow::{Error, Result};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

/// The file name for the copy of the log that a record began with. It is also the prefix of the copied snapshot's name.
pub const FIRST_LOG: &str = "record.log";

/// A handle through which any writer in the server's folder can empty the record.
#[derive(Clone, Debug)]
pub struct DiskSpace {
    folder: PathBuf,
    /// The record was emptied, and the recorder does not know yet.
    was_emptied: Arc<AtomicBool>,
    /// The threads that were started to delete files.
    deletions: Arc<Mutex<Vec<JoinHandle<()>>>>,
    /// The sum of all [`Reservation`]s.
    reserved_bytes: Arc<AtomicU64>,
}

/// Disk space for a snapshot that is being received. Dropping this releases the space.
#[derive(Debug)]
pub struct Reservation {
    bytes: u64,
    total: Arc<AtomicU64>,
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.total.fetch_sub(self.bytes, Ordering::Relaxed);
    }
}

impl DiskSpace {
    pub fn new(folder: &Path) -> Self {
        Self {
            folder: folder.to_owned(),
            was_emptied: Arc::default(),
            deletions: Arc::default(),
            reserved_bytes: Arc::default(),
        }
    }

    pub fn reserve(&self, bytes: u64) -> Reservation {
        self.reserved_bytes.fetch_add(bytes, Ordering::Relaxed);
        Reservation { bytes, total: Arc::clone(&self.reserved_bytes) }
    }

    pub fn reserved_bytes(&self) -> u64 {
        self.reserved_bytes.load(Ordering::Relaxed)
    }

    /// Deletes or closes files in a thread, because freeing their blocks is slow.
    pub fn free_in_background(&self, delete: impl FnOnce() + Send + 'static) {
        let mut deletions = self.deletions();
        deletions.retain(|thread| !thread.is_finished());
        // If no thread can be started, the next startup deletes the files.
        deletions.extend(thread_builder().spawn(delete));
    }

    /// Whether [`Self::free_in_background`] has unfinished work.
    pub fn is_freeing(&self) -> bool {
        self.deletions().iter().any(|thread| !thread.is_finished())
    }

    /// Waits for the work of [`Self::free_in_background`]. Returns whether there was any, even if it had finished.
    pub fn finish_freeing(&self) -> bool {
        let deletions = std::mem::take(&mut *self.deletions());
        let has_deleted = !deletions.is_empty();
        for thread in deletions {
            let _ = thread.join();
        }
        has_deleted
    }

    fn deletions(&self) -> MutexGuard<'_, Vec<JoinHandle<()>>> {
        self.deletions.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Calls `write`. If the disk is full, makes room and retries once. `write` must then write all its bytes again,
    /// because the system may have dropped those of the failed attempt.
    pub fn retry_if_full<T>(&self, mut write: impl FnMut() -> Result<T>) -> Result<T> {
        let error = match write() {
            Ok(value) => return Ok(value),
            Err(error) => error,
        };
        let has_freed_space = self.make_room_if_full(&error);
        if has_freed_space { write() } else { Err(error) }
    }

    /// If `error` means that the disk is full, waits for deletions, and frees the space of all [expendable](is_expendable)
    /// files. Returns whether that may have freed any space.
    pub fn make_room_if_full(&self, error: &Error) -> bool {
        if !files::is_disk_full(error) {
            return false;
        }
        let has_deleted = self.finish_freeing();
        let has_emptied = self.free_expendable();
        has_deleted || has_emptied
    }

    /// Whether the disk reports less free space than this.
    pub fn lacks(&self, bytes: u64) -> bool {
        let disk = File::open(&self.folder).ok().and_then(|folder| DiskSize::of(&folder));
        disk.is_some_and(|disk| disk.free < bytes)
    }

    /// Frees the space of all [expendable](is_expendable) files. Returns whether there was anything to remove.
    pub fn free_expendable(&self) -> bool {
        let mut has_freed_space = self.empty_record();
        for path in files::find_all(&self.folder, is_torn_write).unwrap_or_default() {
            has_freed_space |= std::fs::remove_file(path).is_ok();
        }
        has_freed_space
    }

    /// Returns whether there was anything to remove. The empty file is kept, so that a restart does not begin a new
    /// record in the middle of the run.
    fn empty_record(&self) -> bool {
        let Ok(record) = File::options().write(true).open(self.folder.join("record")) else {
            return false;
        };
        // A crash may have come between emptying the record and deleting its first log.
        let has_first_log =
            files::find_all(&self.folder, is_first_log).is_ok_and(|paths| !paths.is_empty());
        if length_of(&record) == 0 && !has_first_log {
            return false;
        }
        let Ok(()) = record.set_len(0) else { return false };
        self.was_emptied.store(true, Ordering::Relaxed);
        let _ = self.delete_first_log();
        // Some file systems hand out freed blocks only after a sync.
        let _ = files::sync(&record);
        true
    }

    fn delete_first_log(&self) -> Result<()> {
        // Truncate unfinished copies first: a thread has them open, so deleting them would free no space yet.
        let is_unfinished = |name: &str| is_first_log(name) && TempFile::sibling_of(name).is_some();
        for path in files::find_all(&self.folder, is_unfinished)? {
            let _ = File::options().write(true).truncate(true).open(path);
        }
        files::remove_all(&self.folder, is_first_log)
    }

    /// Whether the record was emptied since the last call.
    pub fn take_emptied(&self) -> bool {
        self.was_emptied.swap(false, Ordering::Relaxed)
    }
}

/// Whether a file gives way to the log on a full disk.
pub fn is_expendable(name: &str) -> bool {
    name == "record" || is_first_log(name) || is_torn_write(name)
}

/// Whether a file is the copy of a write that a crash interrupted. Such a write was never acknowledged.
fn is_torn_write(name: &str) -> bool {
    name.starts_with("log.cut-")
}

/// Whether `name` is [`FIRST_LOG`], its snapshot, or a temporary file for either.
pub fn is_first_log(name: &str) -> bool {
    snapshot_file::log_name(TempFile::sibling_of(name).unwrap_or(name)) == FIRST_LOG
}

/// Deletes a record, and the copies of the log and snapshot that it began with.
pub fn delete(folder: &Path) -> Result<()> {
    // Blocks are freed when the last handle closes, which is slow. So hold the files open, and close them in a thread.
    let record = File::options().write(true).open(folder.join("record"));
    let first_paths = files::find_all(folder, is_first_log)?;
    let first_log: Vec<_> = first_paths.iter().map(File::open).collect();
    files::remove_all(folder, |name| name == "record")?;
    files::remove_all(folder, is_first_log)?;
    // If space is short, free it at once by truncating, because a reader may keep the record open.
    if let Ok(record) = &record
        && DiskSize::of(record).is_some_and(|disk| disk.free < length_of(record))
    {
        let _ = record.set_len(0);
    }
    in_background(move || drop((record, first_log)));
    Ok(())
}

/// Whether a record's file may grow by `bytes`. It must leave `reserve` free, or half of the disk if that is less.
pub fn has_room(file: &File, bytes: u64, reserve: u64) -> bool {
    DiskSize::of(file)
        .is_none_or(|disk| disk.free.saturating_sub(bytes) >= reserve.min(disk.total / 2))
}

/// Says what to do if a server's log takes more than half of its disk.
pub fn advice_if_log_fills_disk(id: NodeId, folder: &Path) -> Option<String> {
    let log = File::open(folder.join("log")).ok()?;
    let length = length_of(&log);
    (length > DiskSize::of(&log)?.total / 2).then(|| oversized_log_advice(id, folder, length))
}

fn length_of(file: &File) -> u64 {
    file.metadata().map_or(0, |metadata| metadata.len())
}
