//! One server: the Raft node, the key-value store, and the order in which effects are carried out. Use it to run the
//! replicated store on your own disk and network: implement [`Host`], and pass each input to a [`Server`].
//! `assets/examples/three_servers.rs` does that for a whole cluster.
//!
//! ```text
//!               ┌─────────────── Server ───────────────┐
//!  one input ──▶│ RaftNode ──▶ Effects ──▶ carry_out   │──▶ Host: a disk, a network, clients
//!               │                          Store       │
//!               └──────────────────────────────────────┘
//! ```
//!
//! A [`Server`] decides when to write, sync and send; a [`Host`] does it. `crate::sim::cluster` is a host with simulated
//! disks and links, `crate::serve` is one with files and sockets, and both run the same [`Server`].
//! Nothing here knows about other servers, the cluster's clock, or how a disk fails.

#[doc(hidden)]
pub mod event;
#[doc(hidden)]
pub mod host;
mod requests;
#[allow(clippy::module_inception, reason = "the file is named by what it holds")]
#[doc(hidden)]
pub mod server;

pub use event::{Outcome, Refusal, RequestId, Retry, TransferFailure, UnknownReason};
pub use host::Host;
pub use server::{Server, WaitingRequest};
