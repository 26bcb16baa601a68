//! The record reader: it reads frame by frame, while the server may still be writing.

use super::files::{self, cannot};
use crate::follow::directive::Directive;
use crate::follow::record::HEADER;
use crate::follow::{Item, RecordFrame, Start, read_frame};
use crate::log::codec::{FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, frame_head_at};
use anyhow::{Context, Result, bail, ensure};
use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

const BLOCK_BYTES: usize = 64 << 10;

#[derive(Debug)]
pub struct RecordReader {
    pub path: PathBuf,
    /// The start that the record begins with.
    pub first: Start,
    pub run: u64,
    file: File,
    /// The offset of the next frame.
    at: u64,
    /// Nothing behind this offset is read until [`Self::look_again`].
    end: u64,
    /// Bytes that were read ahead, and where the next frame begins in them.
    buffer: Vec<u8>,
    used: usize,
}

impl RecordReader {
    /// `None`: there is no record, or not even its first frame is whole.
    pub fn open(path: PathBuf) -> Result<Option<Self>> {
        let file = match File::open(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            file => file.with_context(cannot("open", &path))?,
        };
        let (mut buffer, shown) = (Vec::new(), path.display());
        files::read_at(&file, 0, BLOCK_BYTES, &mut buffer).with_context(cannot("read", &path))?;
        ensure!(
            buffer.starts_with(&HEADER) || HEADER.starts_with(&buffer),
            "{shown} is not a record, or is from a later version"
        );
        let Some(frame) = read_frame(&buffer, HEADER.len()) else { return Ok(None) };
        let mut items = frame.with_context(cannot("read", &path))?.0.items.into_iter();
        let Some(Item::Start(first)) = items.next() else {
            bail!("{shown} does not begin with the start of its server");
        };
        let run = items.find_map(|item| match Directive::of(&item) {
            Some(Directive::Run(run)) => Some(run),
            _ => None,
        });
        let (first, run, at) = (*first, run.unwrap_or(0), HEADER.len() as u64);
        let mut reader = Self { path, first, run, file, at, end: 0, buffer: Vec::new(), used: 0 };
        reader.look_again()?;
        Ok(Some(reader))
    }

    /// The offset behind the frames that were read.
    pub fn at(&self) -> u64 {
        self.at
    }

    /// Goes to the beginning of a frame; false if the file is shorter.
    pub fn skip_to(&mut self, offset: u64) -> bool {
        let is_there = (self.at..=self.end).contains(&offset);
        if is_there {
            (self.at, self.used) = (offset, self.buffer.len());
        }
        is_there
    }

    /// Reads on to where the file ends now. A torn frame may have been replaced since.
    pub fn look_again(&mut self) -> Result<()> {
        self.end = self.file.metadata().with_context(cannot("read", &self.path))?.len();
        self.used = self.buffer.len();
        Ok(())
    }

    pub fn is_at_end(&self) -> bool {
        self.at >= self.end
    }

    /// Whether another file has its name now.
    pub fn is_replaced(&self) -> bool {
        let both = self.file.metadata().and_then(|old| Ok((old, fs::metadata(&self.path)?)));
        both.is_ok_and(|(old, new)| old.ino() != new.ino())
    }

    /// The next frame, if it is whole.
    pub fn next(&mut self) -> Result<Option<RecordFrame>> {
        while !self.is_at_end() {
            if let Some(frame) = read_frame(&self.buffer, self.used) {
                let (frame, end) = frame.with_context(cannot("read", &self.path))?;
                (self.at, self.used) = (self.at + (end - self.used) as u64, end);
                return Ok(Some(frame));
            }
            self.buffer.drain(..std::mem::take(&mut self.used));
            let length = frame_head_at(&self.buffer, 0).map_or(0, |(length, ..)| length);
            let (have, needed) = (self.buffer.len(), FRAME_HEAD_BYTES + length);
            let left = usize::try_from(self.end - self.at).unwrap_or(usize::MAX);
            let is_torn = have >= needed || needed > left || length > FRAME_PAYLOAD_MAX;
            let more = needed.max(BLOCK_BYTES).min(left).saturating_sub(have);
            let mut read =
                || files::read_at(&self.file, self.at + have as u64, more, &mut self.buffer);
            if is_torn || read().with_context(cannot("read", &self.path))? == 0 {
                self.end = self.at;
            }
        }
        Ok(None)
    }
}
