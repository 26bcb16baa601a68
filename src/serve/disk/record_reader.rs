//! Reads a server's input record frame by frame, while the server may still be writing it.
//!
//! An invalid frame counts as the end of the record if a torn write can explain it, and otherwise as damage.

use super::files::{self, cannot};
use crate::raft::ids::Index;
use crate::raft::log::codec::{FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, frame_at, frame_head_at};
use crate::raft::log::wal::SECTOR_BYTES;
use crate::sim::follow::directive::Directive;
use crate::sim::follow::record::HEADER;
use crate::sim::follow::{Item, RecordFrame, Start, read_frame};
use anyhow::{Context, Result, bail, ensure};
use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use thiserror::Error;

const BLOCK_BYTES: usize = 64 << 10;
/// Frames are never empty: an empty frame would be all zeros, like a lost sector.
const FRAME_PAYLOAD_MIN: usize = 1;

#[derive(Debug, Error)]
#[error("{} {problem}", path.display())]
pub struct DamagedRecord {
    path: PathBuf,
    /// The rest of a sentence about the file, such as "is damaged at byte 8".
    pub problem: String,
}

#[derive(Debug)]
pub struct RecordReader {
    pub path: PathBuf,
    /// The record's first item, which describes the server's start.
    pub first: Start,
    pub run: u64,
    /// The last index of the server's snapshot when the record began; 0 if it had none.
    pub base: Index,
    file: File,
    /// The offset of the next frame.
    offset: u64,
    /// The file's length at the last [`Self::refresh`].
    length: u64,
    /// Nothing after this offset is read until [`Self::refresh`].
    end: u64,
    /// Bytes that were read ahead.
    buffer: Vec<u8>,
    /// Where the next frame begins in `buffer`.
    consumed: usize,
}

impl RecordReader {
    /// Returns `None` if the file is missing or its first frame is incomplete.
    pub fn open(path: PathBuf) -> Result<Option<Self>> {
        let file = match File::open(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            file => file.with_context(cannot("open", &path))?,
        };
        let mut buffer = Vec::new();
        files::read_at(&file, 0, BLOCK_BYTES, &mut buffer).with_context(cannot("read", &path))?;
        ensure!(
            buffer.starts_with(&HEADER) || HEADER.starts_with(&buffer),
            damaged(&path, "is damaged at its beginning, or is from a later version")
        );
        let offset = HEADER.len() as u64;
        let Some(frame) = read_frame(&buffer, HEADER.len()) else {
            check_is_end(&file, offset, &path)?;
            return Ok(None);
        };
        let (frame, _) = frame.with_context(cannot("read", &path))?;
        let mut items = frame.items.into_iter();
        let Some(Item::Start(first)) = items.next() else {
            bail!(damaged(&path, "does not begin with the start of its server"));
        };
        let mut run = 0;
        let mut base = Index::ZERO;
        for directive in items.map_while(|item| Directive::from_item(&item)) {
            match directive {
                Directive::Run(number) => run = number,
                Directive::Base(index) => base = index,
                _ => {}
            }
        }
        let mut reader = Self {
            path,
            first: *first,
            run,
            base,
            file,
            offset,
            length: 0,
            end: 0,
            buffer: Vec::new(),
            consumed: 0,
        };
        reader.refresh()?;
        Ok(Some(reader))
    }

    /// The offset after the frames that were read.
    pub fn offset(&self) -> u64 {
        self.offset
    }

    /// The file's length at the last [`Self::refresh`], a torn end included.
    pub fn length(&self) -> u64 {
        self.length
    }

    /// Whether an offset lies in the part of the file that is still to be read.
    pub fn can_skip_to(&self, offset: u64) -> bool {
        (self.offset..=self.end).contains(&offset)
    }

    /// Continues reading at `offset`, which must be the start of a frame.
    pub fn skip_to(&mut self, offset: u64) {
        self.offset = offset;
        self.consumed = self.buffer.len();
    }

    /// Lets [`Self::next`] read up to where the file ends now. Drops the bytes that were read ahead, since a torn frame
    /// may have been replaced.
    pub fn refresh(&mut self) -> Result<()> {
        self.length = self.file.metadata().with_context(cannot("read", &self.path))?.len();
        self.end = self.length;
        self.consumed = self.buffer.len();
        Ok(())
    }

    /// How long ago the file was last written, in milliseconds.
    pub fn age_ms(&self) -> u64 {
        let modified = self.file.metadata().and_then(|metadata| metadata.modified());
        let age = modified.ok().and_then(|time| time.elapsed().ok()).unwrap_or_default();
        u64::try_from(age.as_millis()).unwrap_or(u64::MAX)
    }

    pub fn is_at_end(&self) -> bool {
        self.offset >= self.end
    }

    /// Whether `path` now leads to a different file than the open one.
    pub fn is_replaced(&self) -> bool {
        let Ok(open_file) = self.file.metadata() else { return false };
        fs::metadata(&self.path).is_ok_and(|named_file| named_file.ino() != open_file.ino())
    }

    /// The next frame; `None` at the end, torn or not.
    pub fn next(&mut self) -> Result<Option<RecordFrame>> {
        while !self.is_at_end() {
            if let Some(frame) = read_frame(&self.buffer, self.consumed) {
                let (frame, frame_end) = frame.with_context(cannot("read", &self.path))?;
                self.offset += (frame_end - self.consumed) as u64;
                self.consumed = frame_end;
                return Ok(Some(frame));
            }
            let new_bytes = self.fill_buffer()?;
            if new_bytes == 0 {
                check_is_end(&self.file, self.offset, &self.path)?;
                self.end = self.offset;
            }
        }
        Ok(None)
    }

    /// Reads more of the next frame, and returns the number of new bytes; 0 if more bytes cannot make the frame whole.
    fn fill_buffer(&mut self) -> Result<usize> {
        self.buffer.drain(..self.consumed);
        self.consumed = 0;
        let payload_bytes = frame_head_at(&self.buffer, 0).map_or(0, |(length, ..)| length);
        let frame_bytes = FRAME_HEAD_BYTES + payload_bytes;
        let buffered = self.buffer.len();
        let remaining = usize::try_from(self.end - self.offset).unwrap_or(usize::MAX);
        if buffered >= frame_bytes || frame_bytes > remaining || payload_bytes > FRAME_PAYLOAD_MAX {
            return Ok(0);
        }
        let count = frame_bytes.max(BLOCK_BYTES).min(remaining).saturating_sub(buffered);
        files::read_at(&self.file, self.offset + buffered as u64, count, &mut self.buffer)
            .with_context(cannot("read", &self.path))
    }
}

fn damaged(path: &Path, problem: &str) -> DamagedRecord {
    DamagedRecord { path: path.to_owned(), problem: problem.to_owned() }
}

/// Fails if the invalid frame at `offset` is damage rather than the end of the record. The frame is read again, because
/// the server may have finished it meanwhile, or replaced it after a crash.
fn check_is_end(file: &File, offset: u64, path: &Path) -> Result<()> {
    const FRAME_BYTES_MAX: usize = FRAME_HEAD_BYTES + FRAME_PAYLOAD_MAX;
    let length = file.metadata().with_context(cannot("read", path))?.len();
    let remaining = usize::try_from(length.saturating_sub(offset)).unwrap_or(usize::MAX);
    let mut rest = Vec::new();
    files::read_at(file, offset, remaining.min(FRAME_BYTES_MAX), &mut rest)
        .with_context(cannot("read", path))?;
    let is_end = frame_at(&rest, 0, FRAME_PAYLOAD_MIN).is_some()
        || is_lost_in_power_cut(&rest, offset)
        || is_unfinished_frame(&rest);
    ensure!(is_end, damaged(path, &format!("is damaged at byte {offset}")));
    Ok(())
}

/// Whether `rest` is at most one unfinished frame, followed by sectors of zeros. A power cut can cause that, because
/// the record is never synced.
fn is_lost_in_power_cut(rest: &[u8], offset: u64) -> bool {
    let Some(last_nonzero) = rest.iter().rposition(|byte| *byte != 0) else { return true };
    let sector_end = (offset + last_nonzero as u64 + 1).next_multiple_of(SECTOR_BYTES);
    let Ok(surviving_bytes) = usize::try_from(sector_end - offset) else { return false };
    rest.get(..surviving_bytes).is_some_and(is_unfinished_frame)
}

/// Whether `rest` is a truncated frame. A complete frame with a corrupt length looks similar, but then either its
/// checksum matches or `rest` ends with another valid frame.
fn is_unfinished_frame(rest: &[u8]) -> bool {
    let Some((length, crc, payload)) = frame_head_at(rest, 0) else { return true };
    let is_last_frame = |offset: usize| {
        frame_head_at(rest, offset).is_some_and(|(length, _, payload)| length == payload.len())
            && frame_at(rest, offset, FRAME_PAYLOAD_MIN).is_some()
    };
    let is_cut_short = payload.len() < length && length <= FRAME_PAYLOAD_MAX;
    is_cut_short
        && crc32fast::hash(payload) != crc
        && !(FRAME_HEAD_BYTES..rest.len()).any(is_last_frame)
}
