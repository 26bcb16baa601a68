//! Stable storage for a server's term, vote and log, which must be durable before it reports them (Figure 2). You need
//! it when you write a [`Host`](crate::raft::server::Host), or start a node from what its disk holds.
//!
//! [`MemDisk`] is a simulated disk that holds the same bytes as the log file of a server process.

mod faults;
mod flaw;
#[doc(hidden)]
pub mod memory;
mod pieces;

use crate::raft::log::wal::{Finding, WalCorruption};
use crate::raft::log::{Entries, HardState, RaftLog};
use crate::raft::snapshot::Snapshot;
use std::sync::Arc;
use thiserror::Error;

pub use faults::RotKind;
pub use flaw::{DISK_FLAWS, DiskFlaw, DiskFlawRow};
pub use memory::MemDisk;

/// One write to stable storage. It is certain to survive a crash only once it is synced.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Save {
    /// The term and vote, if they changed.
    pub hard_state: Option<HardState>,
    /// Entries to append. They replace any stored entries from their first index on.
    pub entries: Entries,
    /// A snapshot that replaces the entries before `entries`. Its file is on disk before the save is written.
    pub snapshot: Option<Arc<Snapshot>>,
}

/// The state that a server recovers from its disk when it starts.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Recovered {
    pub hard_state: HardState,
    pub log: RaftLog,
    /// The snapshot that the log starts after, if any.
    pub snapshot: Option<Arc<Snapshot>>,
    /// The torn tail that was cut off, if any.
    pub cut: Option<TornTail>,
    /// Violations of Raft's rules in a file written with a rule off. In any other file they count as corruption.
    pub findings: Vec<Finding>,
}

/// The unfinished end of a file, cut off when it was read.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct TornTail {
    /// The offset of the cut, in bytes.
    pub at: u64,
    /// The bytes that were cut off.
    pub bytes: Vec<u8>,
}

/// A storage failure, which stops the server.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum StorageError {
    /// Synced data is corrupt. The file is left as it is, and `why` names the check that failed.
    #[error("damaged at byte {at}: {why}")]
    Damaged { at: u64, why: String },
    #[error("the disk failed while {what}")]
    Failed { what: &'static str },
}

impl From<WalCorruption> for StorageError {
    fn from(corruption: WalCorruption) -> Self {
        Self::Damaged { at: corruption.at, why: corruption.flaw.to_string() }
    }
}

/// A simulated disk. To give a [`Server`](crate::raft::server::Server) a disk of your own, implement
/// [`Host`](crate::raft::server::Host).
pub trait Storage {
    /// Appends a save, and returns the file's new length in bytes. Nothing is durable yet. A save that changes nothing
    /// writes nothing.
    fn write(&mut self, save: &Save) -> Result<u64, StorageError>;

    /// Makes everything below this offset durable.
    fn sync(&mut self, below: u64) -> Result<(), StorageError>;

    /// Reads the disk at start-up, and cuts off any torn tail. Afterwards everything is synced.
    fn recover(&mut self) -> Result<Recovered, StorageError>;
}
