//! Manages the disk space that a server can reclaim: that of its input record, and of files that it is deleting. If the
//! disk is full, the record is emptied to make room for the log.

use super::files::{self, Lock, TempFile};
use super::folder::local_servers;
use super::snapshot_file;
use crate::raft::ids::NodeId;
use crate::serve::advice::oversized_log_advice;
use crate::serve::mailbox::{in_background, thread_builder};
use anyhow::{Error, Result};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

/// The file name for the copy of the log that a record began with. It is also the prefix of the copied snapshot's name.
pub const FIRST_LOG: &str = "record.log";
/// The reason given when recording stops to leave space for the log.
pub const NEARLY_FULL: &str = "the disk is nearly full";

/// A handle through which any writer in the server's folder can empty the record.
#[derive(Clone, Debug)]
pub struct DiskSpace {
    folder: PathBuf,
    /// The record was emptied, and the recorder does not know yet.
    was_emptied: Arc<AtomicBool>,
    /// The threads that were started to delete files.
    deletions: Arc<Mutex<Vec<JoinHandle<()>>>>,
}

impl DiskSpace {
    pub fn new(folder: &Path) -> Self {
        Self { folder: folder.to_owned(), was_emptied: Arc::default(), deletions: Arc::default() }
    }

    /// The bytes that would be free on the disk if the record were emptied, or `None` if the system cannot tell.
    pub fn available_bytes(&self) -> Option<u64> {
        // Some network file systems report a size of zero.
        let disk = rustix::fs::statvfs(&self.folder).ok().filter(|disk| disk.f_blocks > 0)?;
        let record_bytes = files::length(&self.folder.join("record")).ok().flatten().unwrap_or(0);
        Some(free_bytes(&disk).saturating_add(record_bytes))
    }

    /// Deletes or closes files in a thread, because freeing their blocks is slow.
    pub fn free_in_background(&self, delete: impl FnOnce() + Send + 'static) {
        let mut deletions = self.deletions();
        deletions.retain(|thread| !thread.is_finished());
        // If no thread can be started, the next startup deletes the files.
        deletions.extend(thread_builder().spawn(delete));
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

    /// If `error` means that the disk is full, waits for deletions and empties the record. Returns whether that may
    /// have freed any space.
    pub fn make_room_if_full(&self, error: &Error) -> bool {
        if !files::is_disk_full(error) {
            return false;
        }
        let deletions = std::mem::take(&mut *self.deletions());
        let has_deleted = !deletions.is_empty();
        for thread in deletions {
            let _ = thread.join();
        }
        let has_emptied = self.empty_record();
        has_deleted || has_emptied
    }

    /// Returns whether there was anything to remove. The empty file is kept, so that a restart does not begin a new
    /// record in the middle of the run.
    fn empty_record(&self) -> bool {
        let Ok(record) = File::options().write(true).open(self.folder.join("record")) else {
            return false;
        };
        if length_of(&record) == 0 {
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
        && let Ok(disk) = rustix::fs::fstatvfs(record)
        && free_bytes(&disk) < length_of(record)
    {
        let _ = record.set_len(0);
    }
    in_background(move || drop((record, first_log)));
    Ok(())
}

/// The locked folders of a cluster's stopped servers. These servers cannot start until the value is dropped.
#[derive(Debug)]
pub struct StoppedServers {
    folders: Vec<(PathBuf, Lock)>,
    /// There is at least one folder, and none of the servers runs.
    pub are_all_stopped: bool,
}

impl StoppedServers {
    pub fn lock(data_dir: &Path) -> Result<Self> {
        let mut folders = Vec::new();
        let mut is_any_running = false;
        for folder in local_servers(data_dir).map(|id| data_dir.join(id.to_string())) {
            match files::lock(&folder)? {
                Lock::Busy => is_any_running = true,
                lock => folders.push((folder, lock)),
            }
        }
        Ok(Self { are_all_stopped: !is_any_running && !folders.is_empty(), folders })
    }

    pub fn delete_records(self) -> Result<()> {
        self.folders.iter().try_for_each(|(folder, _lock)| delete(folder))
    }
}

/// Whether a record's file may grow by `bytes`. It must leave `reserve` free, or half of the disk if that is less.
pub fn has_room(file: &File, bytes: u64, reserve: u64) -> bool {
    let Ok(disk) = rustix::fs::fstatvfs(file) else { return true };
    free_bytes(&disk).saturating_sub(bytes) >= reserve.min(half_of(&disk))
}

/// Says what to do if a server's log takes more than half of its disk.
pub fn advice_if_log_fills_disk(id: NodeId, folder: &Path) -> Option<String> {
    let half_of_disk = half_of(&rustix::fs::statvfs(folder).ok()?);
    let length = files::length(&folder.join("log")).ok()??;
    (half_of_disk > 0 && length > half_of_disk).then(|| oversized_log_advice(id, folder, length))
}

fn half_of(disk: &rustix::fs::StatVfs) -> u64 {
    disk.f_blocks.saturating_mul(disk.f_frsize) / 2
}

/// The space on a disk that an ordinary user may still fill.
fn free_bytes(disk: &rustix::fs::StatVfs) -> u64 {
    disk.f_bavail.saturating_mul(disk.f_frsize)
}

fn length_of(file: &File) -> u64 {
    file.metadata().map_or(0, |metadata| metadata.len())
}
