//! Reads a write-ahead log and its snapshot from their files. This module never writes.

use super::files::{self, cannot};
use super::snapshot_file;
use crate::raft::log::codec::{FRAME_HEAD_BYTES, frame_at};
use crate::raft::log::wal::{self, Recovery, Strictness, WalContents, WalCorruption};
use crate::raft::log::wire::PAYLOAD_MIN;
use crate::raft::storage::Recovered;
use crate::sim::cluster::Setup;
use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use thiserror::Error;

/// How much of a log is read at once. It must hold the longest entry.
pub const BLOCK_BYTES: usize = 4 << 20;

#[derive(Debug, Error)]
#[error("{} is {damage} (`granary-tui wal` shows more)", path.display())]
pub struct DamagedLog {
    path: PathBuf,
    pub damage: WalCorruption,
}

/// Where the durable part of a log ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LogEnd {
    /// A random number that distinguishes the file from those that it has replaced.
    pub salt: u64,
    /// The last index of the log's snapshot.
    pub base: u64,
    pub length: u64,
}

impl LogEnd {
    pub fn of(contents: &WalContents) -> Self {
        Self { salt: contents.salt, base: contents.log.base().index.0, length: contents.length }
    }

    /// Whether a log that ended at `earlier` can have reached this state. A log file only grows, until compaction
    /// replaces it with a file that has a later snapshot.
    pub fn is_at_or_after(self, earlier: Self) -> bool {
        if self.salt == earlier.salt {
            self.length >= earlier.length
        } else {
            self.base > earlier.base
        }
    }
}

/// Loads the snapshot that the log refers to, and returns both.
pub fn with_snapshot(path: &Path, contents: WalContents) -> Result<Recovered> {
    let WalContents { hard_state, log, snapshot, .. } = contents;
    let snapshot = match snapshot {
        Some((_, point)) => Some(Arc::new(snapshot_file::load(path, point)?)),
        None => None,
    };
    Ok(Recovered { hard_state, log, snapshot, ..Recovered::default() })
}

/// Reads a log block by block, to avoid a second copy in memory. Returns `None` if the file's creation was interrupted.
pub fn read(path: &Path, length: u64, setup: &Setup) -> Result<Option<WalContents>> {
    let strictness =
        if setup.rules.all_hold() { Strictness::Strict } else { Strictness::RaftRuleBroken };
    let to_error = |damage| DamagedLog { path: path.to_owned(), damage };
    let file = File::open(path).with_context(cannot("open", path))?;
    let read_block = |offset: u64, max_bytes: usize, bytes: &mut Vec<u8>| {
        let remaining = usize::try_from(length - offset).unwrap_or(usize::MAX);
        bytes.clear();
        files::read_at(&file, offset, remaining.min(max_bytes), bytes)
            .with_context(cannot("read", path))
    };
    let mut contents: Option<WalContents> = None;
    let mut bytes = Vec::new();
    loop {
        let offset = contents.as_ref().map_or(0, |contents| contents.length);
        let block_length = read_block(offset, BLOCK_BYTES, &mut bytes)?;
        let frames_start = if offset == 0 { wal::HEADER.len() } else { 0 };
        let mut end = frames_start;
        if block_length == BLOCK_BYTES {
            while let Some(payload) = frame_at(&bytes, end, PAYLOAD_MIN) {
                end += FRAME_HEAD_BYTES + payload.len();
            }
        }
        // A block is the last if it is not full, or does not begin with a whole frame.
        let is_last = end == frames_start;
        if is_last {
            // Read all the rest: whether a bad frame is a torn write or damage depends on what follows it.
            end = read_block(offset, usize::MAX, &mut bytes)?;
        }
        contents = match contents {
            Some(so_far) => {
                Some(wal::read_on(so_far, &bytes[..end], strictness).map_err(to_error)?)
            }
            None => match wal::recover(&bytes[..end], strictness).map_err(to_error)? {
                Recovery::Opened(first_block) => Some(*first_block),
                Recovery::NeverMade => return Ok(None),
            },
        };
        if is_last {
            return Ok(contents);
        }
    }
}
