//! The recorder: it writes a server's inputs to its record, before anything that follows from them leaves.
//!
//! A record that cannot go on ends, and the server goes on: a run is worth less than a service. A record that begins on
//! a log that is not empty keeps that log and its snapshot, as `record.log`, since compaction will replace them.

use super::files::{self, cannot};
use super::record_reader::RecordReader;
use super::snapshot_file;
use crate::follow::cluster_file::ClusterSpec;
use crate::follow::directive::Directive;
use crate::follow::record::{HEADER, put_frame, put_item};
use crate::follow::{Item, Start};
use crate::ids::Index;
use crate::serve::mailbox::in_background;
use crate::serve::{Notifier, now_ms};
use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

/// The name of the log that a record began with.
pub const FIRST_LOG: &str = "record.log";
/// How long inputs that led to nothing may wait, in milliseconds.
const BUFFERED_MS: u64 = 1000;
/// Items become a frame at this size. A frame has at most 16 MiB.
const BUFFERED_BYTES: usize = 1 << 20;
/// Room below the limit for the final frame.
const END_BYTES: u64 = 128;
/// The disk's free space is checked when the record has grown by this much.
const SPACE_CHECK_BYTES: u64 = 64 << 10;

/// How far a record is known to be whole, so that a start only reads what follows.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The time of its first start, which tells records apart.
    began_ms: u64,
    pub length: u64,
    pub starts: u64,
    /// The length of the log after its last frame.
    log_bytes: u64,
    /// Why it has ended.
    pub ended: Option<String>,
}

#[derive(Debug)]
pub struct Recorder {
    path: PathBuf,
    /// `None` once it has ended.
    file: Option<File>,
    checkpoint: Checkpoint,
    limit: u64,
    space_checked_at: u64,
    items: Vec<u8>,
    frame: Vec<u8>,
    ticks: u64,
    /// When it last wrote, in milliseconds since 1970: that clock goes on while the machine sleeps.
    last_ms: u64,
    notifier: Notifier,
}

/// The life that begins, as far as its record is concerned.
pub struct NewLife<'a> {
    pub folder: &'a Path,
    pub start: &'a Start,
    pub run: u64,
    /// The last index of the snapshot that the log begins behind.
    pub base: Index,
    pub checkpoint: Checkpoint,
}

/// Deletes a record, and the state that it began with.
pub fn delete(folder: &Path) -> Result<()> {
    // An open handle moves the slow part of deleting into the background.
    let large = ["record", FIRST_LOG].map(|name| File::open(folder.join(name)));
    files::remove_all(folder, |name| name == "record")?;
    files::remove_all(folder, |name| name.starts_with(FIRST_LOG))?;
    in_background(move || drop(large));
    Ok(())
}

impl Recorder {
    /// Opens a record behind its last whole frame, or begins one.
    pub fn open(life: &NewLife<'_>, limit: u64, notifier: Notifier) -> Self {
        let mut recorder = Self {
            path: life.folder.join("record"),
            file: None,
            checkpoint: Checkpoint::default(),
            limit,
            space_checked_at: 0,
            items: Vec::new(),
            frame: Vec::new(),
            ticks: 0,
            last_ms: life.start.at_ms,
            notifier,
        };
        let reader = RecordReader::open(recorder.path.clone());
        let opened = reader.and_then(|reader| match reader.filter(|it| it.run == life.run) {
            Some(reader) => recorder.resume(reader, life),
            None => recorder.begin(life).map(|()| None),
        });
        if let Some(why) = opened.unwrap_or_else(|error| Some(format!("{error:#}"))) {
            recorder.end(why);
        }
        recorder.checkpoint.starts = recorder.checkpoint.starts.saturating_add(1);
        recorder
    }

    fn begin(&mut self, life: &NewLife<'_>) -> Result<()> {
        delete(life.folder)?;
        if life.start.hard_state.term.0 > 0 {
            keep_first_log(life)?;
        }
        let file = files::open(&self.path)?;
        file.write_all_at(&HEADER, 0).with_context(cannot("write", &self.path))?;
        self.file = Some(file);
        (self.checkpoint.began_ms, self.checkpoint.length) =
            (life.start.at_ms, HEADER.len() as u64);
        Ok(())
    }

    /// `Some`: it cannot go on, for this reason.
    fn resume(&mut self, mut reader: RecordReader, life: &NewLife<'_>) -> Result<Option<String>> {
        let lacks_end = Some("it lacks its end, as after a power cut".to_owned());
        let known = &mut self.checkpoint;
        // The first release kept no checkpoint, and took the first state from the live log.
        known.began_ms = reader.first.at_ms;
        if life.checkpoint.began_ms == known.began_ms {
            *known = life.checkpoint.clone();
            if known.ended.is_some() || !reader.skip_to(known.length) {
                return Ok(known.ended.clone().or(lacks_end));
            }
        } else if reader.first.hard_state.term.0 > 0
            && life.base == Index::ZERO
            && !life.folder.join(FIRST_LOG).exists()
        {
            keep_first_log(life)?;
        }
        while let Some(frame) = reader.next()? {
            let starts = frame.items.iter().filter(|item| matches!(item, Item::Start(_)));
            known.starts = known.starts.saturating_add(starts.count() as u64);
            known.log_bytes = frame.log_bytes;
            if let Some(Directive::End(why)) = frame.items.last().and_then(Directive::of) {
                known.length = reader.at();
                return Ok(Some(why));
            }
        }
        known.length = reader.at();
        let file = files::open(&self.path)?;
        file.set_len(known.length).with_context(cannot("write", &self.path))?;
        self.file = Some(file);
        let settings =
            |start: &Start| ClusterSpec::read(&start.cluster).map(|it| (it.tick_ms, it.setup));
        Ok(if life.start.kept_bytes > known.log_bytes {
            lacks_end
        } else {
            let is_changed = settings(&reader.first) != settings(life.start);
            is_changed.then(|| "the settings in `cluster` have changed".to_owned())
        })
    }

    pub fn checkpoint(&self) -> &Checkpoint {
        &self.checkpoint
    }

    pub fn push(&mut self, item: &Item) {
        self.push_with(|items| put_item(items, item));
    }

    /// Takes an item that is written straight into the buffer.
    pub fn push_with(&mut self, put: impl FnOnce(&mut Vec<u8>)) {
        if self.file.is_some() {
            self.push_ticks();
            put(&mut self.items);
        }
    }

    pub fn tick(&mut self) {
        self.ticks += 1;
    }

    pub fn is_large(&self) -> bool {
        self.items.len() >= BUFFERED_BYTES
    }

    pub fn is_overdue(&self) -> bool {
        now_ms().abs_diff(self.last_ms) >= BUFFERED_MS
    }

    /// Writes the buffered items. `log_bytes` is the length of the log after their effects.
    pub fn flush(&mut self, log_bytes: u64) {
        self.push_ticks();
        if self.items.is_empty() {
            return;
        }
        if self.checkpoint.length + self.items.len() as u64 + END_BYTES > self.limit {
            self.end("it has reached its limit".to_owned());
        } else if let Err(error) = self.write_frame(log_bytes) {
            self.end(format!("it cannot be written: {error}"));
        }
    }

    /// Ends the record before it takes the room that log and snapshots need, or the second half of a small disk.
    pub fn leave_room(&mut self, bytes: u64) {
        let is_due = self.checkpoint.length >= self.space_checked_at + SPACE_CHECK_BYTES;
        let Some(file) = self.file.as_ref().filter(|_| is_due) else { return };
        self.space_checked_at = self.checkpoint.length;
        if let Ok(disk) = rustix::fs::fstatvfs(file)
            && disk.f_bavail < disk.f_blocks / 2
            && disk.f_bavail.saturating_mul(disk.f_frsize) < bytes
        {
            self.end("the disk is nearly full".to_owned());
        }
    }

    fn write_frame(&mut self, log_bytes: u64) -> std::io::Result<()> {
        let Some(file) = &self.file else { return Ok(()) };
        let now = now_ms();
        self.frame.clear();
        put_frame(&mut self.frame, now.saturating_sub(self.last_ms), log_bytes, &self.items);
        self.items.clear();
        self.last_ms = self.last_ms.max(now);
        file.write_all_at(&self.frame, self.checkpoint.length)?;
        self.checkpoint.length += self.frame.len() as u64;
        self.checkpoint.log_bytes = log_bytes;
        Ok(())
    }

    fn end(&mut self, why: String) {
        self.items.clear();
        put_item(&mut self.items, &Directive::End(why.clone()).into());
        // On a full disk even this may not fit, but the checkpoint says it too.
        let _ = self.write_frame(self.checkpoint.log_bytes);
        if let Some(file) = self.file.take() {
            let _ = file.set_len(self.checkpoint.length);
        }
        (self.items, self.frame) = (Vec::new(), Vec::new());
        self.notifier.warn(format!(
            "{} has ended, and the server goes on: {why}. `granary-tui new-run` begins a new run",
            self.path.display()
        ));
        self.checkpoint.ended = Some(why);
    }

    fn push_ticks(&mut self) {
        let ticks = std::mem::take(&mut self.ticks);
        if ticks > 0 && self.file.is_some() {
            put_item(&mut self.items, &Item::Ticks(ticks));
        }
    }
}

/// A log only grows until it is replaced as a whole, so a second name keeps it as it is now.
fn keep_first_log(life: &NewLife<'_>) -> Result<()> {
    let [from, to] = ["log", FIRST_LOG].map(|name| life.folder.join(name));
    if life.base > Index::ZERO {
        let [from, to] = [&from, &to].map(|log| snapshot_file::path(log, life.base));
        files::link_or_copy(&from, &to)?;
    }
    files::link_or_copy(&from, &to)
}
