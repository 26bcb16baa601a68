//! Gives a replayed log the salt of the real one. The salt is random and is not recorded, so a replay cannot reproduce
//! it, but it reproduces every other byte.

use crate::raft::log::wal::{self, Recovery, Strictness};
use crate::raft::log::wire::{SaveMark, WalRecord, decode_record};
use crate::serve::disk::files;
use std::fs::File;
use std::path::Path;

/// Copies the salt of the file `real_log` into every save mark of `replayed`. If that file cannot be read, the marks get
/// a new random salt.
pub fn copy_salt(real_log: &Path, replayed: &[u8]) -> Vec<u8> {
    let salt = read_salt(real_log).unwrap_or_else(files::random);
    let mut bytes = replayed.to_vec();
    let mut encoded = Vec::new();
    for frame in wal::frames(replayed) {
        if let Ok(WalRecord::SaveMark(mark)) = decode_record(frame.payload)
            && let Ok(offset) = usize::try_from(frame.at)
        {
            encoded.clear();
            wal::put_frame(&mut encoded, &WalRecord::SaveMark(SaveMark { salt, ..mark }));
            bytes[offset..][..encoded.len()].copy_from_slice(&encoded);
        }
    }
    bytes
}

fn read_salt(log: &Path) -> Option<u64> {
    let mut bytes = Vec::new();
    let length = usize::try_from(wal::NEW_FILE_BYTES).ok()?;
    files::read_at(&File::open(log).ok()?, 0, length, &mut bytes).ok()?;
    match wal::recover(&bytes, Strictness::Strict).ok()? {
        Recovery::Opened(contents) => Some(contents.salt),
        Recovery::NeverMade => None,
    }
}
