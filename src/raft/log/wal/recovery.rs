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

#[doc(hidden)]
pub use crate::raft::old_names::log_wal_recovery::*;

/// How records that violate Raft's own rules are treated.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Strictness {
    #[default]
    Strict,
    /// A rule was off while the file was written, so a violation is only a finding, and the record is applied.
    RaftRuleBroken,
}

/// The result of recovering a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Recovery {
    /// Its creation never completed. It holds nothing, and must be created again with a new salt.
    NeverMade,
    Opened(Box<WalContents>),
}

/// The recovered contents of a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WalContents {
    pub hard_state: HardState,
    pub log: RaftLog,
    /// The file's salt, for future marks.
    pub salt: u64,
    /// The length to which the file is to be cut before anything is appended.
    pub length: u64,
    /// The length of the torn tail after `length`, which should be set aside; 0 if there is none, or only zeros.
    pub torn_bytes: u64,
    /// The highest offset that any mark says was synced. What lies beyond is unproven: zeros there, or a file cut
    /// short, can look like a torn write although it was synced.
    pub proven: u64,
    /// Violations of Raft's rules, under [`Strictness::RaftRuleBroken`].
    pub findings: Vec<Finding>,
    /// The offset and content of the last snapshot record. That snapshot's file must exist.
    pub snapshot: Option<(u64, SnapshotPoint)>,
}

/// Recovers a file in linear time. Only the entries are copied.
pub fn recover(bytes: &[u8], strictness: Strictness) -> Result<Recovery, WalCorruption> {
    if was_never_made(bytes) {
        return Ok(Recovery::NeverMade);
    }
    check_header(bytes)?;
    let header = WalContents {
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
    read_on(header, rest, strictness).map(|reading| Recovery::Opened(Box::new(reading)))
}

/// Continues a recovery after the file was cut to `before.length` and has grown by `rest`.
pub fn read_on(
    before: WalContents,
    rest: &[u8],
    strictness: Strictness,
) -> Result<WalContents, WalCorruption> {
    let known = before.length;
    let mut walk = frames_from(rest, 0);
    let mut replay = WalReplay::after(before, strictness);
    for frame in walk.by_ref() {
        replay.take(known + frame.at, frame.payload)?;
    }
    let end = Tail { bytes: &rest[walk.at()..], at: known + walk.at() as u64 };
    let torn = end.judge(replay.salt)?;
    Ok(WalContents {
        hard_state: replay.hard_state,
        log: replay.log,
        salt: replay.salt,
        length: end.at,
        torn_bytes: if torn { end.bytes.len() as u64 } else { 0 },
        proven: replay.synced,
        findings: replay.findings,
        snapshot: replay.snapshot,
    })
}

/// Creating a file is one write; these are the ways in which it can be torn.
fn was_never_made(bytes: &[u8]) -> bool {
    let (made, length) = (NEW_FILE_BYTES, bytes.len() as u64);
    HEADER.starts_with(bytes)
        || (bytes.starts_with(&HEADER) && length < made)
        || (length <= made && is_zero(bytes))
}

fn check_header(bytes: &[u8]) -> Result<(), WalCorruption> {
    let (magic, version) = HEADER.split_at(4);
    if !bytes.starts_with(magic) {
        return Err(damage(0, CorruptionKind::WrongMagic));
    }
    if bytes[magic.len()..].starts_with(version) {
        Ok(())
    } else {
        Err(damage(magic.len(), CorruptionKind::UnknownVersion))
    }
}

/// The salt of the first mark, which every other mark must have too.
fn first_salt(bytes: &[u8]) -> Result<u64, WalCorruption> {
    let at = HEADER.len();
    match frame_at(bytes, at, PAYLOAD_MIN).map(decode_record) {
        Some(Ok(WalRecord::SaveMark(mark)))
            if mark.own_offset == at as u64 && mark.synced <= mark.own_offset =>
        {
            Ok(mark.salt)
        }
        _ => Err(damage(at, CorruptionKind::NoFirstMark)),
    }
}

/// The bytes after the last valid frame, and their offset.
struct Tail<'a> {
    bytes: &'a [u8],
    at: u64,
}

impl Tail<'_> {
    /// Returns whether these bytes are a torn write; false if they are empty or all zeros.
    fn judge(&self, salt: u64) -> Result<bool, WalCorruption> {
        let damage = |flaw| Err(WalCorruption { at: self.at, flaw });
        if is_zero(self.bytes) {
            Ok(false)
        } else if let Some(mark) = self.proof_of_sync(salt) {
            damage(CorruptionKind::SyncedBytesLost { mark })
        } else if let Some(flaw) = self.complete_but_invalid() {
            damage(flaw)
        } else {
            Ok(true)
        }
    }

    /// The offset of the first valid mark in the tail that says that part of the tail was synced.
    fn proof_of_sync(&self, salt: u64) -> Option<u64> {
        const OWN_OFFSET_AT: usize = FRAME_HEAD_BYTES + PAYLOAD_MIN;
        let last = self.bytes.len().checked_sub(FRAME_HEAD_BYTES + SAVE_MARK_BYTES)?;
        for place in 1..=last {
            // The offset is compared before any checksum is computed: this keeps the search linear.
            let own_offset = (self.at + place as u64).to_le_bytes();
            if self.bytes[place + OWN_OFFSET_AT..].first_chunk() != Some(&own_offset) {
                continue;
            }
            if let Some(payload) = frame_at(self.bytes, place, SAVE_MARK_BYTES)
                && payload.len() == SAVE_MARK_BYTES
                && let Ok(WalRecord::SaveMark(mark)) = decode_record(payload)
                && mark.salt == salt
                && mark.synced <= mark.own_offset
                && mark.synced > self.at
            {
                return Some(mark.own_offset);
            }
        }
        None
    }

    /// Detects a first record that is complete, has no zeroed sector, and is still invalid. No torn write can look like
    /// this, because no proper prefix of a payload decodes.
    fn complete_but_invalid(&self) -> Option<CorruptionKind> {
        let (length, crc, rest) = frame_head_at(self.bytes, 0)?;
        let at = usize::try_from(self.at).unwrap_or(usize::MAX);
        let is_intact = |length: usize| {
            let record = at..at + FRAME_HEAD_BYTES + length;
            sectors(record).all(|piece| !is_zero(&self.bytes[piece.start - at..piece.end - at]))
        };
        if (PAYLOAD_MIN..=FRAME_PAYLOAD_MAX).contains(&length)
            && length <= rest.len()
            && is_intact(length)
        {
            return Some(CorruptionKind::BadChecksum);
        }
        let by_body = length_by_body(rest).filter(|by_body| *by_body <= FRAME_PAYLOAD_MAX)?;
        let payload = rest.get(..by_body)?;
        (crc32fast::hash(payload) == crc && is_intact(by_body)).then_some(CorruptionKind::BadLength)
    }
}

/// Splits a range of the file at sector boundaries.
pub fn sectors(range: std::ops::Range<usize>) -> impl Iterator<Item = std::ops::Range<usize>> {
    let sector = usize::try_from(SECTOR_BYTES).unwrap_or(usize::MAX);
    let mut next = range.start;
    std::iter::from_fn(move || {
        let start = next;
        next = (start / sector + 1).saturating_mul(sector).min(range.end);
        (start < range.end).then_some(start..next)
    })
}

fn is_zero(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| *byte == 0)
}

fn damage(at: usize, flaw: CorruptionKind) -> WalCorruption {
    WalCorruption { at: at as u64, flaw }
}
