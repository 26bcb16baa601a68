//! Copies the log and snapshot that a server had when its input record began. A replay starts from this *first log*,
//! and compaction will replace the originals.
//!
//! Hard links would not do: an operator who truncates the record's files to free space would destroy the store. A
//! thread makes the copy while the server runs. Until it has finished, a replay reads the originals.

use super::files::{self, TempFile, cannot, is_same_file};
use super::snapshot_file;
use super::space::{self, FIRST_LOG};
use crate::raft::ids::Index;
use crate::raft::snapshot::CHUNK_BYTES;
use crate::serve::advice::NO_ROOM_FOR_COPY;
use anyhow::{Context, Result, anyhow, ensure};
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};

/// A pending or running copy of the first log. Dropping it cancels the copy, and the next startup tries again.
#[derive(Debug, Default)]
pub struct FirstLogCopy {
    /// The files whose copying has not begun.
    waiting: Vec<Original>,
    thread: Option<JoinHandle<Result<()>>>,
    is_cancelled: Arc<AtomicBool>,
}

/// A file to copy. It is held open, so it stays readable even if compaction replaces it.
#[derive(Debug)]
struct Original {
    file: File,
    /// The number of bytes to copy. The server only appends, so these do not change.
    length: u64,
    copy_path: PathBuf,
}

impl FirstLogCopy {
    /// Deletes the hard links that earlier releases made, and plans copies in their place.
    pub fn replace_links(&mut self, folder: &Path) -> Result<()> {
        let live_paths = files::find_all(folder, |name| name.starts_with("log"))?;
        for path in files::find_all(folder, space::is_first_log)? {
            if let Some(live_path) = live_paths.iter().find(|live| is_same_file(live, &path)) {
                fs::remove_file(&path).with_context(cannot("delete", &path))?;
                self.plan(live_path, path)?;
            }
        }
        Ok(())
    }

    /// Plans the copies that are missing. The log, whose snapshot ends at `base`, must not have been compacted since
    /// the record began.
    pub fn add_missing(&mut self, folder: &Path, base: Index) -> Result<()> {
        let log = folder.join("log");
        let first_log = folder.join(FIRST_LOG);
        if base > Index::ZERO {
            self.plan(&snapshot_file::path(&log, base), snapshot_file::path(&first_log, base))?;
        }
        self.plan(&log, first_log)
    }

    fn plan(&mut self, path: &Path, copy_path: PathBuf) -> Result<()> {
        if copy_path.exists() || self.waiting.iter().any(|planned| planned.copy_path == copy_path) {
            return Ok(());
        }
        let file = File::open(path).with_context(cannot("open", path))?;
        let length = file.metadata().with_context(cannot("read", path))?.len();
        self.waiting.push(Original { file, length, copy_path });
        Ok(())
    }

    pub fn is_done(&self) -> bool {
        self.waiting.is_empty() && self.thread.is_none()
    }

    /// Starts the thread, or takes its result. `reserve`: the bytes that the copies must leave free on the disk.
    pub fn advance(&mut self, reserve: u64) -> Result<()> {
        if !self.waiting.is_empty() {
            let originals = std::mem::take(&mut self.waiting);
            let is_cancelled = Arc::clone(&self.is_cancelled);
            let copy_all = move || {
                originals.iter().try_for_each(|original| original.copy(reserve, &is_cancelled))
            };
            self.thread = Some(thread::Builder::new().spawn(copy_all)?);
        }
        match self.thread.take_if(|thread| thread.is_finished()) {
            Some(thread) => thread.join().map_err(|_| anyhow!("its first log was not copied"))?,
            None => Ok(()),
        }
    }
}

impl Drop for FirstLogCopy {
    /// Cancels the thread and waits for it, which takes one chunk at most. Otherwise the copy could appear after a new
    /// record or another process has taken over the folder.
    fn drop(&mut self) {
        self.is_cancelled.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

impl Original {
    fn copy(&self, reserve: u64, is_cancelled: &AtomicBool) -> Result<()> {
        let mut copy = TempFile::beside(&self.copy_path)?;
        let mut chunk = vec![0; CHUNK_BYTES];
        for offset in (0..self.length).step_by(CHUNK_BYTES) {
            let remaining = self.length - offset;
            ensure!(!is_cancelled.load(Ordering::Relaxed), "the copy was cancelled");
            ensure!(space::has_room(&copy.file, remaining, reserve), NO_ROOM_FOR_COPY);
            chunk.truncate(usize::try_from(remaining).unwrap_or(usize::MAX));
            let result = self.file.read_exact_at(&mut chunk, offset);
            result.with_context(cannot("make", &self.copy_path))?;
            copy.append(&chunk)?;
        }
        copy.sync()?;
        copy.persist_as(&self.copy_path)
    }
}
