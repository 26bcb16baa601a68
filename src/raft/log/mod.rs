//! The Raft log: entries, the in-memory log, and their encodings. Use it to read a node's entries, or to encode a
//! command for one.
//!
//! `entry` has the entries that messages carry, `raft_log` a server's log, and `config` the configurations.
//! `wire` and [`wal`] encode and decode them. The log makes no decisions: it carries out those of [`crate::raft::node`].

// The `inline` marks in the log, the store and the simulated disk save about 8% per commit, with 64 writes in flight.

pub(crate) mod addresses;
mod chunk;
#[doc(hidden)]
pub mod codec;
#[doc(hidden)]
pub mod config;
mod ends;
#[doc(hidden)]
pub mod entry;
#[doc(hidden)]
pub mod raft_log;
#[doc(hidden)]
pub mod shared_list;
pub mod wal;
#[doc(hidden)]
pub mod wire;

pub(crate) use chunk::Chunk;
pub use codec::{DecodeError, DecodeKind};
pub use config::{Config, Joint, Members};
pub use entry::{Entries, Entry, HardState, Payload};
pub use raft_log::{LogComparison, LogPosition, RaftLog};
pub use shared_list::SharedList;
pub use wire::{SaveMark, SnapshotPoint, WalRecord, encode_command};
