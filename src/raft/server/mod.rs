//! One server: the protocol's node, the key-value store, and the order in which effects are carried out.
//!
//! ```text
//!               ┌─────────────── Server ───────────────┐
//!  one input ──▶│ RaftNode ──▶ Effects ──▶ carry_out   │──▶ Host: a disk, a network, whoever hears the answers
//!               │                          Store       │
//!               └──────────────────────────────────────┘
//! ```
//!
//! A [`Server`] says when something is written, synced and sent; a [`Host`] does it. The cluster in `crate::cluster`
//! is a host with simulated disks and links, a test is one with real files, and both run the order in [`server`].
//! Nothing here knows other servers, ticks of a cluster, or how a disk fails.

pub mod event;
pub mod host;
mod requests;
#[allow(clippy::module_inception, reason = "the file is named by what it holds")]
pub mod server;

pub use event::{Outcome, Refusal, RequestId, Retry, TransferDoubt, UnknownReason};
pub use host::Host;
pub use server::Server;
