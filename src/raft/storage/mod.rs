//! Disks: where a server's term, vote and log outlive a crash, written before anyone hears of them (Figure 2).
//!
//! [`memory`] is a disk in memory that holds the bytes of a real write-ahead log. A disk does not know what a record
//! means for Raft.

mod faults;
mod flaw;
pub mod memory;
mod pieces;

use crate::log::wal::{Damage, Finding};
use crate::log::{Entries, HardState, RaftLog};
use crate::snapshot::Snapshot;
use std::sync::Arc;
use thiserror::Error;

pub use faults::RotKind;
pub use flaw::{DISK_FLAWS, DiskFlaw, DiskFlawRow};
pub use memory::MemDisk;

/// What a server wants to outlive a crash: one write, durable as a whole only once synced.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Save {
    /// Term and vote, where they changed.
    pub hard_state: Option<HardState>,
    /// Entries that go after, or replace, the entry before the first of them and all that follow.
    pub entries: Entries,
    /// What takes the place of entries, before those that this save brings. It is on the disk, as a file of its own,
    /// before the save is written.
    pub snapshot: Option<Arc<Snapshot>>,
}

/// What a disk gives back to a server that starts.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Recovered {
    pub hard_state: HardState,
    pub log: RaftLog,
    /// What the entries before the log's first have made, where it begins behind a snapshot.
    pub snapshot: Option<Arc<Snapshot>>,
    /// A torn tail that was cut off: where, and how many bytes went.
    pub cut: Option<TornTail>,
    /// Breaches of Raft's own rules in the file, where one is known to have been broken while it was written; empty
    /// otherwise, since each is damage then.
    pub findings: Vec<Finding>,
}

/// The unfinished end of a file, cut off when it was read.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct TornTail {
    /// The offset of the cut, in bytes.
    pub at: u64,
    /// What stood there, kept aside.
    pub bytes: Vec<u8>,
}

/// Why a disk could not do what it was asked: the server on it stops.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum StorageError {
    /// What had been synced is damaged, and the file is left as it is; `why`: which rule of reading was broken.
    #[error("damaged at byte {at}: {why}")]
    Damaged { at: u64, why: String },
    #[error("the disk failed while {what}")]
    Failed { what: &'static str },
}

impl From<Damage> for StorageError {
    fn from(damage: Damage) -> Self {
        Self::Damaged { at: damage.at, why: damage.flaw.to_string() }
    }
}

pub trait Storage {
    /// Writes a save after the last one; gives the length of the file then, in bytes. Nothing is durable yet. A save
    /// that says nothing new writes nothing.
    fn write(&mut self, save: &Save) -> Result<u64, StorageError>;

    /// Makes what was written below the offset durable: it survives any crash from now on.
    fn sync(&mut self, below: u64) -> Result<(), StorageError>;

    /// Reads what the disk holds, as a server does when it starts, and cuts a torn tail off. Afterwards all is synced.
    fn recover(&mut self) -> Result<Recovered, StorageError>;
}
