//! Messages and their transport. Use it to inspect what nodes send, or to encode messages for a network of your own.
//!
//! An [`Envelope`] holds a [`Message`], and [`wire`] encodes it. In a [`MemTransport`], every message in flight can be
//! inspected and controlled. A transport does not interpret messages.

#[doc(hidden)]
pub mod memory;
#[doc(hidden)]
pub mod message;
pub mod wire;

pub use memory::{InFlight, MemTransport, MessageNumber};
pub use message::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Envelope, Message, MessageKind, PreVote,
    PreVoteReply, ReadGrant, RequestVote, RequestVoteReply,
};

/// Carries messages between servers. It may lose, delay, duplicate and reorder them, but never invents or changes one.
///
/// Only the simulator implements this. A [`Server`](crate::raft::server::Server) sends through its
/// [`Host`](crate::raft::server::Host).
pub trait Transport {
    /// Sends a message to `envelope.to`, with no guarantee of delivery.
    fn send(&mut self, envelope: Envelope);
}
