//! WAL recovery: a file's contents and where to cut its torn tail, or why it must not be opened.
//!
//! The file is read once. At the first invalid frame, the question is whether synced bytes were lost (corruption:
//! refuse the file), or only the end of a write that never became durable (a torn tail: cut it). Recovery never returns
//! a shortened log if a later mark proves that more was synced. [`super::replay`] applies the records.

use super::super::codec::{FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, frame_at, frame_head_at};
use super::super::entry::HardState;
use super::super::raft_log::RaftLog;
use super::super::wire::{
    PAYLOAD_MIN, SAVE_MARK_BYTES, SnapshotPoint, WalRecord, decode_record, length_by_body,
};
use super::frames::frames_from;
use super::replay::{CorruptionKind, Finding, WalCorruption, WalReplay};
use super::{HEADER, NEW_FILE_BYTES, SECTOR_BYTES};

/// The length of "GRAN" in the header.
const MAGIC_BYTES: usize = 4;

/// How records that violate Raft's own rules are treated.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Strictness {
    #[default]
    Strict,
    /// A Raft rule was switched off while the file was written. A violation is reported as a [`Finding`], and the
    /// record is still applied.
    RaftRuleBroken,
}

/// The result of recovering a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Recovery {
    /// The file's creation never completed. It holds no data, and must be created again with a new salt.
    NeverMade,
    Opened(Box<WalContents>),
}

/// The recovered contents of a file.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct WalContents {
    pub hard_state: HardState,
    pub log: RaftLog,
    /// The file's salt, for future marks.
    pub salt: u64,
    /// The length to which the file is to be cut before anything is appended.
    pub length: u64,
    /// The length of the torn tail after `length`, which should be set aside; 0 if there is none, or only zeros.
    pub torn_bytes: u64,
    /// The highest offset that a save mark records as synced. Beyond it, lost data cannot always be told from a torn
    /// write, even if it was synced.
    pub proven: u64,
    /// Violations of Raft's rules, under [`Strictness::RaftRuleBroken`].
    pub findings: Vec<Finding>,
    /// The offset and content of the last snapshot record. That snapshot's file must exist.
    pub snapshot: Option<(u64, SnapshotPoint)>,
}

/// Recovers a file in linear time. Only the entries are copied.
pub fn recover(bytes: &[u8], strictness: Strictness) -> Result<Recovery, WalCorruption> {
    if is_creation_torn(bytes) {
        return Ok(Recovery::NeverMade);
    }
    check_header(bytes)?;
    let empty = WalContents {
        hard_state: HardState::default(),
        log: RaftLog::default(),
        salt: first_salt(bytes)?,
        length: HEADER.len() as u64,
        torn_bytes: 0,
        proven: 0,
        findings: Vec::new(),
        snapshot: None,
    };
    let rest = &bytes[HEADER.len()..];
    read_on(empty, rest, strictness).map(|contents| Recovery::Opened(Box::new(contents)))
}

/// Continues a recovery after the file was cut to `before.length` and has grown by `rest`.
pub fn read_on(
    before: WalContents,
    rest: &[u8],
    strictness: Strictness,
) -> Result<WalContents, WalCorruption> {
    let rest_offset = before.length;
    let mut frames = frames_from(rest, 0);
    let mut replay = WalReplay::after(before, strictness);
    for frame in frames.by_ref() {
        replay.apply(rest_offset + frame.at, frame.payload)?;
    }
    let tail = Tail { bytes: &rest[frames.at()..], offset: rest_offset + frames.at() as u64 };
    let torn_bytes = tail.torn_bytes(replay.contents.salt)?;
    Ok(WalContents { length: tail.offset, torn_bytes, ..replay.contents })
}

/// Whether the one write that creates a file was torn: cut short in the header or in the first mark, or left as zeros.
fn is_creation_torn(bytes: &[u8]) -> bool {
    let length = bytes.len() as u64;
    HEADER.starts_with(bytes)
        || (bytes.starts_with(&HEADER) && length < NEW_FILE_BYTES)
        || (length <= NEW_FILE_BYTES && is_zero(bytes))
}

fn check_header(bytes: &[u8]) -> Result<(), WalCorruption> {
    let (magic, version) = HEADER.split_at(MAGIC_BYTES);
    if !bytes.starts_with(magic) {
        return Err(corruption_at(0, CorruptionKind::WrongMagic));
    }
    if bytes[magic.len()..].starts_with(version) {
        Ok(())
    } else {
        Err(corruption_at(magic.len(), CorruptionKind::UnknownVersion))
    }
}

/// The salt of the first mark, which every other mark must have too.
fn first_salt(bytes: &[u8]) -> Result<u64, WalCorruption> {
    let offset = HEADER.len();
    if let Some(payload) = frame_at(bytes, offset, PAYLOAD_MIN)
        && let Ok(WalRecord::SaveMark(mark)) = decode_record(payload)
        && mark.own_offset == offset as u64
        && mark.synced <= mark.own_offset
    {
        return Ok(mark.salt);
    }
    Err(corruption_at(offset, CorruptionKind::NoFirstMark))
}

/// The bytes after the last valid frame, and their offset.
struct Tail<'a> {
    bytes: &'a [u8],
    offset: u64,
}

impl Tail<'_> {
    /// Returns the tail's length if it is a torn write, or 0 if it is all zeros. Fails if no crash can explain it.
    fn torn_bytes(&self, salt: u64) -> Result<u64, WalCorruption> {
        if is_zero(self.bytes) {
            return Ok(0);
        }
        if let Some(mark_offset) = self.proof_of_sync(salt) {
            let flaw = CorruptionKind::SyncedBytesLost { mark: mark_offset };
            return Err(WalCorruption { at: self.offset, flaw });
        }
        if let Some(flaw) = self.flaw_of_complete_record() {
            return Err(WalCorruption { at: self.offset, flaw });
        }
        Ok(self.bytes.len() as u64)
    }

    /// Searches the tail for a valid mark which proves that the tail's start was synced, and returns that mark's
    /// offset.
    fn proof_of_sync(&self, salt: u64) -> Option<u64> {
        // A mark's body begins with its own offset.
        const BODY_OFFSET: usize = FRAME_HEAD_BYTES + PAYLOAD_MIN;
        let last_start = self.bytes.len().checked_sub(FRAME_HEAD_BYTES + SAVE_MARK_BYTES)?;
        // There is no valid frame at 0: that is why the tail begins there.
        for start in 1..=last_start {
            // The offset is compared before any checksum is computed: this keeps the search linear.
            let own_offset = (self.offset + start as u64).to_le_bytes();
            if self.bytes[start + BODY_OFFSET..].first_chunk() != Some(&own_offset) {
                continue;
            }
            if let Some(payload) = frame_at(self.bytes, start, SAVE_MARK_BYTES)
                && payload.len() == SAVE_MARK_BYTES
                && let Ok(WalRecord::SaveMark(mark)) = decode_record(payload)
                && mark.salt == salt
                && mark.synced <= mark.own_offset
                && mark.synced > self.offset
            {
                return Some(mark.own_offset);
            }
        }
        None
    }

    /// Detects whether the tail's first record is invalid although it is complete and has no zeroed sector. No torn
    /// write can look like this, because no proper prefix of a payload decodes.
    fn flaw_of_complete_record(&self) -> Option<CorruptionKind> {
        let (length, crc, rest) = frame_head_at(self.bytes, 0)?;
        if (PAYLOAD_MIN..=FRAME_PAYLOAD_MAX).contains(&length)
            && length <= rest.len()
            && !self.has_zeroed_sector(length)
        {
            return Some(CorruptionKind::BadChecksum);
        }
        // The frame's length field may itself be damaged, so try the length that the body implies.
        let implied_length = length_by_body(rest)?;
        if implied_length <= FRAME_PAYLOAD_MAX
            && crc32fast::hash(rest.get(..implied_length)?) == crc
            && !self.has_zeroed_sector(implied_length)
        {
            return Some(CorruptionKind::BadLength);
        }
        None
    }

    /// Whether the first frame, taken to have a payload of this length, has only zeros in one of its sectors.
    fn has_zeroed_sector(&self, payload_length: usize) -> bool {
        let start = usize::try_from(self.offset).unwrap_or(usize::MAX);
        let frame = start..start + FRAME_HEAD_BYTES + payload_length;
        sectors(frame).any(|in_file| {
            let in_tail = (in_file.start - start)..(in_file.end - start);
            is_zero(&self.bytes[in_tail])
        })
    }
}

/// Splits a range of the file at sector boundaries.
pub fn sectors(range: std::ops::Range<usize>) -> impl Iterator<Item = std::ops::Range<usize>> {
    let sector_bytes = usize::try_from(SECTOR_BYTES).unwrap_or(usize::MAX);
    let mut next = range.start;
    std::iter::from_fn(move || {
        let start = next;
        next = (start / sector_bytes + 1).saturating_mul(sector_bytes).min(range.end);
        if start < range.end { Some(start..next) } else { None }
    })
}

fn is_zero(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| *byte == 0)
}

fn corruption_at(offset: usize, flaw: CorruptionKind) -> WalCorruption {
    WalCorruption { at: offset as u64, flaw }
}
