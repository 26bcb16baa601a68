//! The write-ahead log's file format, version 1: layout, encoding of saves, and recovery. Works on bytes and does no
//! I/O. Use it to read the file that a server has written, or to keep a log in the same format.
//!
//! ```text
//! GRAN 1 | mark | mark hard-state entry entry | mark entry | ..
//! header   first  a save                       another
//! ```
//!
//! A save is one write. It consists of a mark, the term and vote if they changed, a snapshot point if there is a new
//! snapshot, and entries. Each mark records how much of the file had been synced by then. If bad bytes lie in that
//! part, they are corruption, and not a write torn by a crash. `frames` iterates over a file, `recovery`
//! recovers it, and `replay` checks each record.

#[doc(hidden)]
pub mod frames;
#[doc(hidden)]
pub mod recovery;
#[doc(hidden)]
pub mod replay;

use super::codec::{FRAME_HEAD_BYTES, Writer};
use super::entry::{Entries, HardState};
use super::wire::{
    HARD_STATE_BYTES, PLACE_BYTES, SAVE_MARK_BYTES, SNAPSHOT_POINT_BYTES, SaveMark, SnapshotPoint,
    WalRecord, put_record,
};

pub use frames::{WalFrame, WalFrames, frames};
pub use recovery::{Recovery, Strictness, WalContents, read_on, recover};
pub use replay::{Breach, CorruptionKind, Finding, WalCorruption};

/// The file header: "GRAN", then the version.
pub const HEADER: [u8; 8] = *b"GRAN\x01\0\0\0";
/// The size of a save mark with its frame, in bytes. Every save has this overhead.
pub const MARK_FRAME_BYTES: u64 = (FRAME_HEAD_BYTES + SAVE_MARK_BYTES) as u64;
/// A hard state and its frame, in bytes.
pub const HARD_STATE_FRAME_BYTES: u64 = (FRAME_HEAD_BYTES + HARD_STATE_BYTES) as u64;
/// A snapshot point and its frame, in bytes.
pub const SNAPSHOT_POINT_FRAME_BYTES: u64 = (FRAME_HEAD_BYTES + SNAPSHOT_POINT_BYTES) as u64;
/// The overhead of an entry, in bytes.
pub const ENTRY_EXTRA_BYTES: u64 = (FRAME_HEAD_BYTES + PLACE_BYTES) as u64;
/// A new file, in bytes: the header and its first mark.
pub const NEW_FILE_BYTES: u64 = HEADER.len() as u64 + MARK_FRAME_BYTES;
/// The size of the aligned unit that a disk writes atomically, in bytes.
pub const SECTOR_BYTES: u64 = 512;

/// The bytes of a new file. For `salt`, see [`SaveMark::salt`].
pub fn new_file(salt: u64) -> Vec<u8> {
    let mut bytes = HEADER.to_vec();
    let own_offset = bytes.len() as u64;
    put_frame(&mut bytes, &WalRecord::SaveMark(SaveMark { own_offset, synced: 0, salt }));
    bytes
}

/// Writes a save; `mark.own_offset` is the file's length before it.
pub fn put_save(
    out: &mut Vec<u8>,
    mark: SaveMark,
    hard_state: Option<HardState>,
    entries: &Entries,
) {
    put_save_behind(out, mark, hard_state, None, entries);
}

/// Like [`put_save`], with an optional snapshot point before the entries.
pub fn put_save_behind(
    out: &mut Vec<u8>,
    mark: SaveMark,
    hard_state: Option<HardState>,
    snapshot: Option<SnapshotPoint>,
    entries: &Entries,
) {
    put_frame(out, &WalRecord::SaveMark(mark));
    if let Some(hard_state) = hard_state {
        put_frame(out, &WalRecord::HardState(hard_state));
    }
    if let Some(point) = snapshot {
        put_frame(out, &WalRecord::Snapshot(point));
    }
    for entry in entries.iter() {
        put_frame(out, &WalRecord::Entry(entry));
    }
}

/// How many bytes [`put_save`] writes for this many entries whose payloads have `payload_bytes` in all.
pub fn save_bytes(has_hard_state: bool, entry_count: u64, payload_bytes: u64) -> u64 {
    let hard_state_bytes = if has_hard_state { HARD_STATE_FRAME_BYTES } else { 0 };
    MARK_FRAME_BYTES + hard_state_bytes + entry_count * ENTRY_EXTRA_BYTES + payload_bytes
}

/// Writes a record in its frame.
pub fn put_frame(out: &mut Vec<u8>, record: &WalRecord<'_>) {
    Writer::new(out).frame(|payload| put_record(payload, record));
}
