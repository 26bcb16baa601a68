//! Iterates over a WAL file's frames, from the header up to the first offset without a valid frame.
//!
//! Recovery and the tools that display a file share this iterator, so they see the same frames.
//! [`crate::raft::log::wire`] decodes the payloads, and [`super::recovery`] examines any bytes after the last frame.

use super::super::codec::{FRAME_HEAD_BYTES, frame_at};
use super::super::wire::PAYLOAD_MIN;
use super::HEADER;

/// A frame with a good checksum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct WalFrame<'a> {
    /// Where it begins, in bytes from the file's start.
    pub at: u64,
    /// From 17 bytes to 16 MiB.
    pub payload: &'a [u8],
}

impl WalFrame<'_> {
    /// Its size in the file, in bytes.
    pub fn length(&self) -> u64 {
        (FRAME_HEAD_BYTES + self.payload.len()) as u64
    }
}

/// The frames of a file, one after the other.
#[derive(Clone, Debug)]
pub struct WalFrames<'a> {
    bytes: &'a [u8],
    offset: usize,
}

/// Iterates over a file's frames. Skips the header without checking it.
pub fn frames(bytes: &[u8]) -> WalFrames<'_> {
    frames_from(bytes, HEADER.len())
}

/// Iterates from a frame boundary on.
pub(super) fn frames_from(bytes: &[u8], offset: usize) -> WalFrames<'_> {
    WalFrames { bytes, offset }
}

impl WalFrames<'_> {
    /// The offset after the last frame returned.
    pub fn at(&self) -> usize {
        self.offset
    }
}

impl<'a> Iterator for WalFrames<'a> {
    type Item = WalFrame<'a>;

    fn next(&mut self) -> Option<WalFrame<'a>> {
        let payload = frame_at(self.bytes, self.offset, PAYLOAD_MIN)?;
        let frame = WalFrame { at: self.offset as u64, payload };
        self.offset += FRAME_HEAD_BYTES + payload.len();
        Some(frame)
    }
}
