//! Raft: the protocol, its log, messages and disks, and the key-value store that it replicates. The crate's root
//! exports each of these modules.
//!
//! # Extending frozen types
//!
//! A released type that programs can match or build whole is *frozen*, because a new variant or field would break them.
//!
//! | to add | how |
//! |---|---|
//! | a setting of a node | `NodeSettings` is frozen. Add a private field to `RaftNode`, with a method that sets it, and include it in the state's hash in `node/digest.rs`. |
//! | a rule that can be off | `RuleName` is frozen. Add a private field to `Rules`, with its own methods. |
//! | an event of a node | `Event` is frozen. Add a `#[non_exhaustive]` enum, in a new field of `Effects`. `Server::carry_out` hands it to the `Host`. |
//! | a call to the host | The required methods of `Host` are frozen. Add a method with a default body. |
//! | an invariant | `Invariant` is frozen. Add a private field to the simulator's `Checker`, set it in `observe_one`, and add a method that returns it. |
//! | an argument | A public signature is frozen. Add a second function, and let the first one call it. |
//!
//! The play language and the window get their lists of settings, rules, events and invariants from the frozen types, so
//! such an addition needs its own code there. A new kind of message or action, and a new field of a server that conditions
//! can test, must wait for a release that is allowed to break programs.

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
