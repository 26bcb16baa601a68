//! Writes a server's inputs to its *record*, from which they can be replayed. An input is written before any message or
//! answer that it causes is sent.
//!
//! If recording fails, the record ends but the server keeps running: serving clients matters more than a replay. If the
//! log is not empty when a record begins, [`super::first_log`] copies it.

use super::files::{self, cannot};
use super::first_log::FirstLogCopy;
use super::found_record::{FoundRecord, IntactRecord, LACKS_END};
use super::progress_file::Checkpoint;
use super::space::{self, DiskSpace};
use super::writeback::Writeback;
use crate::raft::ids::Index;
use crate::serve::advice::{EMPTIED, NEARLY_FULL, NO_ROOM_FOR_COPY, record_end_advice};
use crate::serve::{Notifier, elapsed_ms};
use crate::sim::follow::cluster_file::ClusterSpec;
use crate::sim::follow::directive::Directive;
use crate::sim::follow::record::{HEADER, put_frame, put_item};
use crate::sim::follow::{Item, Start};
use anyhow::{Context, Error, Result};
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::Instant;

/// How long inputs without any output may stay in the buffer, in milliseconds.
const BUFFERED_MS: u64 = 1000;
/// Buffered items are written as a frame once they reach this size. A frame holds at most 16 MiB.
const BUFFERED_BYTES: usize = 1 << 20;
/// The part of the record's size limit that is reserved for the final frame.
const FINAL_FRAME_BYTES: u64 = 128;
/// The disk's free space is checked when the record has grown by this much.
const SPACE_CHECK_BYTES: u64 = 64 << 10;

#[derive(Debug)]
pub struct Recorder {
    path: PathBuf,
    /// `None` once the record has ended.
    file: Option<(File, Writeback)>,
    first_log: FirstLogCopy,
    checkpoint: Checkpoint,
    /// The record ends at this length.
    limit: u64,
    space: DiskSpace,
    /// The disk space that the record must leave free, in bytes.
    reserve: u64,
    /// The record's length when the disk's free space was last checked.
    space_checked_at: u64,
    /// The encoded items of the next frame.
    items: Vec<u8>,
    /// A reusable buffer for one frame.
    frame: Vec<u8>,
    /// The ticks that are not in `items` yet.
    ticks: u64,
    /// When the server started. Times are measured from here, because the wall clock can jump.
    began_at: Instant,
    /// When the last frame was written, in milliseconds since `began_at`.
    last_write_ms: u64,
    notifier: Notifier,
}

/// The information that the recorder needs when a server starts.
pub struct NewLife<'a> {
    pub folder: &'a Path,
    pub start: &'a Start,
    /// The last index of the snapshot that the log begins after.
    pub base: Index,
    pub space: DiskSpace,
}

impl Recorder {
    /// Continues the record that was found, or begins a new one.
    pub fn open(
        found_record: FoundRecord,
        life: &NewLife<'_>,
        limit: u64,
        notifier: Notifier,
    ) -> Self {
        let mut recorder = Self {
            path: life.folder.join("record"),
            file: None,
            first_log: FirstLogCopy::default(),
            checkpoint: Checkpoint::default(),
            limit,
            space: life.space.clone(),
            reserve: 0,
            space_checked_at: 0,
            items: Vec::new(),
            frame: Vec::new(),
            ticks: 0,
            began_at: Instant::now(),
            last_write_ms: 0,
            notifier,
        };
        let was_emptied = life.space.take_emptied();
        match found_record {
            FoundRecord::None => {
                if let Err(error) = recorder.begin(life) {
                    recorder.end_with_error(&error);
                }
            }
            _ if was_emptied => recorder.end_as_emptied(),
            FoundRecord::Intact(record) => match recorder.resume(&record, life) {
                Ok(()) => recorder.end_if_gap_before_start(&record, life.start),
                Err(error) => recorder.end_with_error(&error),
            },
            FoundRecord::Ended { checkpoint, reason } => {
                recorder.checkpoint = checkpoint;
                recorder.end(reason);
            }
        }
        // Even if the record has ended, its files must not be hard links to the live log and snapshot.
        let result = recorder.first_log.replace_links(life.folder);
        recorder.end_if_copy_failed(result);
        recorder.checkpoint.starts = recorder.checkpoint.starts.saturating_add(1);
        recorder
    }

    fn begin(&mut self, life: &NewLife<'_>) -> Result<()> {
        space::delete(life.folder)?;
        if has_earlier_state(life.start) {
            self.first_log.add_missing(life.folder, life.base)?;
        }
        let file = files::open(&self.path)?;
        file.write_all_at(&HEADER, 0).with_context(cannot("write", &self.path))?;
        self.start_writing(file)?;
        self.checkpoint.began_ms = life.start.at_ms;
        self.checkpoint.length = HEADER.len() as u64;
        Ok(())
    }

    /// Opens the record for appending, and cuts off a torn write.
    fn resume(&mut self, record: &IntactRecord, life: &NewLife<'_>) -> Result<()> {
        self.checkpoint = record.checkpoint.clone();
        // The copy of the first log may be missing: the previous process was interrupted, or ran a release that made
        // none.
        if has_earlier_state(&record.first) && life.base == record.first_base {
            self.first_log.add_missing(life.folder, life.base)?;
        }
        let file = files::open(&self.path)?;
        file.set_len(self.checkpoint.length).with_context(cannot("write", &self.path))?;
        self.start_writing(file)
    }

    fn start_writing(&mut self, file: File) -> Result<()> {
        let writeback = Writeback::start(&file).with_context(cannot("open", &self.path))?;
        self.file = Some((file, writeback));
        Ok(())
    }

    /// Ends the record if a replay could not get from its last frame to this start.
    fn end_if_gap_before_start(&mut self, record: &IntactRecord, start: &Start) {
        let settings = |start: &Start| {
            ClusterSpec::read(&start.cluster).map(|cluster| (cluster.tick_ms, cluster.setup))
        };
        if start.kept_bytes > record.checkpoint.log_bytes {
            self.end(LACKS_END.to_owned());
        } else if settings(&record.first) != settings(start) {
            self.end("the settings in `cluster` have changed".to_owned());
        }
    }

    pub fn checkpoint(&self) -> &Checkpoint {
        &self.checkpoint
    }

    pub fn push(&mut self, item: &Item) {
        self.push_with(|items| put_item(items, item));
    }

    /// Like [`Self::push`], but `put` encodes the item directly into the buffer.
    pub fn push_with(&mut self, put: impl FnOnce(&mut Vec<u8>)) {
        if self.file.is_some() {
            self.push_ticks();
            put(&mut self.items);
        }
    }

    pub fn tick(&mut self) {
        self.ticks += 1;
    }

    pub fn is_buffer_full(&self) -> bool {
        self.items.len() >= BUFFERED_BYTES
    }

    /// Writes a frame if none was written for [`BUFFERED_MS`], even without inputs. Readers assume that a server is
    /// down if its record stops growing.
    pub fn flush_if_overdue(&mut self, log_bytes: u64) {
        if elapsed_ms(self.began_at) - self.last_write_ms < BUFFERED_MS {
            return;
        }
        if self.items.is_empty() && self.ticks == 0 {
            self.push(&Item::Ticks(0));
        }
        self.flush(log_bytes);
    }

    /// Writes the buffered items. `log_bytes` is the length of the log after their effects.
    pub fn flush(&mut self, log_bytes: u64) {
        self.end_if_emptied();
        self.push_ticks();
        if self.items.is_empty() {
            return;
        }
        let length = self.checkpoint.length + self.items.len() as u64;
        if length + FINAL_FRAME_BYTES > self.limit {
            self.end("it has reached its limit".to_owned());
            return;
        }
        let has_space = self.check_space_for(length);
        if !has_space {
            self.end(NEARLY_FULL.to_owned());
        } else if let Err(error) = self.write_frame(log_bytes) {
            self.end_with_error(&Error::new(error).context("it cannot be written"));
        }
    }

    /// Advances the copy of the first log. `reserve` is the disk space to leave free for the log and snapshots.
    pub fn upkeep(&mut self, reserve: u64) {
        self.reserve = reserve;
        self.end_if_emptied();
        let result = self.first_log.advance(reserve);
        self.end_if_copy_failed(result);
    }

    /// Whether a replay still needs the live log and snapshot, because they have not been copied yet.
    pub fn needs_live_log(&self) -> bool {
        !self.first_log.is_done()
    }

    /// Whether the record may grow to this length.
    fn check_space_for(&mut self, length: u64) -> bool {
        if length < self.space_checked_at + SPACE_CHECK_BYTES {
            return true;
        }
        self.space_checked_at = length;
        let growth = self.items.len() as u64;
        self.file.as_ref().is_none_or(|(file, _)| space::has_room(file, growth, self.reserve))
    }

    fn end_if_emptied(&mut self) {
        if self.space.take_emptied() {
            self.end_as_emptied();
        }
    }

    fn end_if_copy_failed(&mut self, result: Result<()>) {
        let Err(error) = result else { return };
        let is_full = files::is_disk_full(&error);
        let reason = if is_full { NO_ROOM_FOR_COPY.to_owned() } else { format!("{error:#}") };
        // A write may have ended the record during the copy. That warning advised a new run, which would not help.
        let needs_correction =
            self.checkpoint.ended.as_deref() == Some(NEARLY_FULL) && reason == NO_ROOM_FOR_COPY;
        if self.checkpoint.ended.is_none() || needs_correction {
            self.end(reason);
        }
    }

    fn end_with_error(&mut self, error: &Error) {
        let is_full = files::is_disk_full(error);
        self.end(if is_full { NEARLY_FULL.to_owned() } else { format!("{error:#}") });
    }

    fn end_as_emptied(&mut self) {
        // If the record has not even got its copy, the usual advice to begin a new run would not help.
        let reason = if self.first_log.is_done() { EMPTIED } else { NO_ROOM_FOR_COPY };
        self.first_log = FirstLogCopy::default();
        self.file = None;
        self.checkpoint.length = 0;
        self.end(reason.to_owned());
    }

    fn write_frame(&mut self, log_bytes: u64) -> std::io::Result<()> {
        let Some((file, writeback)) = &mut self.file else { return Ok(()) };
        let now = elapsed_ms(self.began_at);
        self.frame.clear();
        put_frame(&mut self.frame, now - self.last_write_ms, log_bytes, &self.items);
        self.items.clear();
        self.last_write_ms = now;
        file.write_all_at(&self.frame, self.checkpoint.length)?;
        writeback.on_written(self.frame.len());
        self.checkpoint.length += self.frame.len() as u64;
        self.checkpoint.log_bytes = log_bytes;
        Ok(())
    }

    /// Ends the record for good, with a last frame that gives the reason, and warns the user.
    fn end(&mut self, reason: String) {
        self.items.clear();
        put_item(&mut self.items, &Directive::End(reason.clone()).into());
        // This can fail on a full disk, but the checkpoint also stores the reason.
        let _ = self.write_frame(self.checkpoint.log_bytes);
        if let Some((file, _)) = self.file.take() {
            let _ = file.set_len(self.checkpoint.length);
        }
        self.items = Vec::new();
        self.frame = Vec::new();
        self.notifier.warn(format!(
            "{} has ended, but the server keeps running: {reason}. {}",
            self.path.display(),
            record_end_advice(&reason)
        ));
        self.checkpoint.ended = Some(reason);
    }

    fn push_ticks(&mut self) {
        let ticks = std::mem::take(&mut self.ticks);
        if ticks > 0 && self.file.is_some() {
            put_item(&mut self.items, &Item::Ticks(ticks));
        }
    }
}

/// Whether a server started with something in its log file, which a replay then needs.
fn has_earlier_state(start: &Start) -> bool {
    start.hard_state.term.0 > 0
}
