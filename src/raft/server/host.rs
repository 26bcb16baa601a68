//! The `Host` trait: a server's interface to its disk, the network, its clients and observers.

use super::event::{Outcome, RequestId, Retry};
use crate::raft::command::SumError;
use crate::raft::ids::Index;
use crate::raft::node::{Decision, RaftNode, RuleName, SaveNumber};
use crate::raft::storage::Save;
use crate::raft::transport::Envelope;

/// The environment of a [`Server`](super::Server). It must carry out each call at once and in order; only a sync may
/// complete later.
pub trait Host {
    /// The error with which the host stops the server, as in a crash. The caller must then drop the server, and may
    /// start a new one from the disk.
    type End;

    /// Reports the node's events, in order.
    fn decided(&mut self, decisions: &[Decision]);

    /// Appends a save. It need not be durable yet. `node` holds the same entries in memory.
    fn write(&mut self, number: SaveNumber, save: &Save, node: &RaftNode) -> Result<(), Self::End>;

    /// Syncs what was written, and returns the last save that became durable. Returns `None` if nothing was written, or
    /// if the sync completes later; then call [`Server::synced`](super::Server::synced) when it does.
    fn sync(&mut self, node: &RaftNode) -> Result<Option<SaveNumber>, Self::End>;

    /// Hands a message to the network, which may lose it.
    fn send(&mut self, envelope: Envelope) -> Result<(), Self::End>;

    /// Announces the next request of a batch: the events that follow are caused by it.
    fn takes_up(&mut self, _: RequestId) {}

    /// Reports that the delete about to be answered found no such key. The simulator ignores this.
    fn deletes_nothing(&mut self, _: RequestId) {}

    /// Answers a client. `rule_off` names a disabled rule that would have delayed the answer.
    fn answer(&mut self, request: RequestId, outcome: Outcome, rule_off: Option<RuleName>);

    /// Reports an entry that repeats a client's command. `rule_off` names a disabled rule that would have kept the
    /// command from being applied again.
    fn repeated(&mut self, _retry: Retry, _rule_off: Option<RuleName>) {}

    /// Reports that the increment at this index has changed nothing.
    fn increment_failed(&mut self, _: Index, _: SumError) {}
}
