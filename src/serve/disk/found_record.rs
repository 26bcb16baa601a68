//! Reads the server's input record at startup, and reports its state.
//!
//! This module never writes, and a missing or damaged record never keeps a server from starting.

use super::progress_file::Checkpoint;
use super::record_reader::{DamagedRecord, RecordReader};
use crate::raft::ids::Index;
use crate::sim::follow::directive::Directive;
use crate::sim::follow::{Item, Start};
use anyhow::{Error, Result};
use std::path::Path;

/// The reason given for a truncated record. It names no cause, because a power cut and a full disk look the same
/// afterwards.
pub const LACKS_END: &str = "its end is missing";

#[derive(Debug)]
pub enum FoundRecord {
    /// There is no record, or only one with a different run number.
    None,
    Intact(Box<IntactRecord>),
    /// The record cannot be continued, and is left unchanged.
    Ended {
        checkpoint: Checkpoint,
        reason: String,
    },
}

/// A record that is intact, except perhaps for a torn write at its end.
#[derive(Debug)]
pub struct IntactRecord {
    pub first: Start,
    /// The last index of the server's snapshot when the record began; 0 if it had none.
    pub first_base: Index,
    /// The checkpoint after the last complete frame.
    pub checkpoint: Checkpoint,
    /// The length of the log at the last sync after the saved checkpoint; 0 if there was none.
    pub synced_log_bytes: u64,
    /// Whether there are frames after the saved checkpoint, and the last one has no [`Item::Stop`].
    pub lacks_stop: bool,
}

enum LastFrame {
    /// More frames may follow.
    Open,
    /// The record has ended, for this reason.
    EndsRecord(String),
}

impl FoundRecord {
    /// Reads the record from `saved` onwards, which is the checkpoint in the file `progress`.
    pub fn read(folder: &Path, run: u64, saved: &Checkpoint) -> Self {
        let path = folder.join("record");
        let had_frames = path.exists() && *saved != Checkpoint::default();
        let reason = match RecordReader::open(path) {
            Ok(Some(reader)) if reader.run == run => {
                return Self::read_after_checkpoint(reader, saved);
            }
            Ok(None) if had_frames => LACKS_END.to_owned(),
            Ok(_) => return Self::None,
            Err(error) => end_reason(&error),
        };
        Self::Ended { checkpoint: saved.clone(), reason: saved.ended.clone().unwrap_or(reason) }
    }

    fn read_after_checkpoint(mut reader: RecordReader, saved: &Checkpoint) -> Self {
        let began_ms = reader.first.at_ms;
        let mut checkpoint = Checkpoint { began_ms, ..Checkpoint::default() };
        let is_checkpoint_of_this_record = saved.began_ms == began_ms;
        if is_checkpoint_of_this_record {
            checkpoint = saved.clone();
            if let Some(reason) = saved.ended.clone() {
                return Self::Ended { checkpoint, reason };
            }
            if !reader.can_skip_to(saved.length) {
                checkpoint.length = reader.length();
                return Self::Ended { checkpoint, reason: LACKS_END.to_owned() };
            }
            reader.skip_to(saved.length);
        }
        let mut record = IntactRecord {
            first: reader.first.clone(),
            first_base: reader.base,
            checkpoint,
            synced_log_bytes: 0,
            lacks_stop: false,
        };
        let result = record.read_frames(&mut reader);
        record.checkpoint.length = reader.offset();
        let reason = match result {
            Ok(LastFrame::Open) => return Self::Intact(Box::new(record)),
            Ok(LastFrame::EndsRecord(reason)) => reason,
            Err(error) => end_reason(&error),
        };
        Self::Ended { checkpoint: record.checkpoint, reason }
    }
}

impl IntactRecord {
    /// Reads to the end, and updates the fields from each frame.
    fn read_frames(&mut self, reader: &mut RecordReader) -> Result<LastFrame> {
        // The log's length after the previous frame, which the next sync makes durable. Ignore the length from before
        // the checkpoint: the log may have been replaced by a shorter one.
        let mut written_log_bytes = 0;
        while let Some(frame) = reader.next()? {
            for item in &frame.items {
                match item {
                    Item::Start(_) => {
                        self.checkpoint.starts = self.checkpoint.starts.saturating_add(1);
                        self.synced_log_bytes = 0;
                    }
                    Item::Synced => self.synced_log_bytes = written_log_bytes,
                    _ => {}
                }
            }
            written_log_bytes = frame.log_bytes;
            self.lacks_stop = !frame.items.iter().any(|item| matches!(item, Item::Stop));
            self.checkpoint.log_bytes = frame.log_bytes;
            if let Some(Directive::End(reason)) = frame.items.last().and_then(Directive::from_item)
            {
                return Ok(LastFrame::EndsRecord(reason));
            }
        }
        Ok(LastFrame::Open)
    }
}

fn end_reason(error: &Error) -> String {
    match error.downcast_ref::<DamagedRecord>() {
        Some(damage) => format!("it {}", damage.problem),
        None => format!("{error:#}"),
    }
}
