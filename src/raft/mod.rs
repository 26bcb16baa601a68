//! Raft: the protocol, its log, messages and disks, and the key-value store that it replicates. The crate's root
//! exports each of these modules.

pub(crate) mod capacity;
pub mod command;
pub mod hash;
pub mod ids;
pub mod log;
pub mod node;
pub mod rng;
pub mod server;
pub mod snapshot;
pub mod state;
pub mod storage;
pub(crate) mod table;
pub mod text;
pub mod transport;
