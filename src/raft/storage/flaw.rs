//! Deliberate storage bugs. Each is a mistake that other programs have made, injected to show that the checks find it.

use super::Save;
use crate::raft::log::HardState;
use crate::raft::log::codec::make_checksum_right;
use crate::raft::log::wal::{self, HEADER, Recovery, Strictness, WalCorruption};
use crate::raft::log::wire::PAYLOAD_MIN;
use crate::raft::table::table;

table! {
    enum DiskFlaw, DISK_FLAWS: [DiskFlawRow] {}

    /// A record is read whatever its checksum says.
    SkipsChecksums("skips-checksums"),
    /// Damage in the middle of the file is taken for its torn end, and all after it is cut off.
    CutsAtDamage("cuts-at-damage"),
    /// A torn tail is not cut off before more is written after it.
    KeepsTornTail("keeps-torn-tail"),
    /// Sync fails, and the failure is ignored: nothing is ever durable.
    SyncLies("sync-lies"),
    /// Term and vote are written with the save after theirs, when messages have left.
    LateHardState("late-hard-state"),
}

/// Recovers a file as an implementation with this flaw would. Also returns the bytes, as modified to simulate the flaw.
pub(super) fn recover(
    mut bytes: Vec<u8>,
    strictness: Strictness,
    flaw: Option<DiskFlaw>,
) -> (Vec<u8>, Result<Recovery, WalCorruption>) {
    if flaw == Some(DiskFlaw::SkipsChecksums) {
        make_checksums_right(&mut bytes);
    }
    let mut result = wal::recover(&bytes, strictness);
    if flaw == Some(DiskFlaw::CutsAtDamage)
        && let Err(corruption) = &result
    {
        bytes.truncate(usize::try_from(corruption.at).unwrap_or(usize::MAX));
        result = wal::recover(&bytes, strictness);
    }
    (bytes, result)
}

/// Making every checksum right has the same effect as not checking them.
fn make_checksums_right(bytes: &mut [u8]) {
    let mut offset = HEADER.len();
    while let Some(next_offset) = make_checksum_right(bytes, offset, PAYLOAD_MIN) {
        offset = next_offset;
    }
}

/// Implements [`DiskFlaw::LateHardState`]: swaps the save's term and vote with `held_back`, so they are written one
/// save late.
pub(super) fn delay_hard_state(save: &Save, held_back: &mut Option<HardState>) -> Save {
    Save { hard_state: std::mem::replace(held_back, save.hard_state), ..save.clone() }
}
