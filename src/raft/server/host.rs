//! What a server runs on: its disk, its way to the others, and those who want to know what happens.

use super::event::{Outcome, RequestId, Retry};
use crate::node::{Decision, RaftNode, RuleName, SaveNumber};
use crate::storage::Save;
use crate::transport::Envelope;

/// The surroundings of a [`Server`](super::Server). It does what the server says, in that order and at once; only
/// syncs may take their time.
pub trait Host {
    /// Why the server's process ends. The caller drops it then, and starts another one from the disk.
    type End;

    /// What the node decided, in order.
    fn decided(&mut self, decisions: &[Decision]);

    /// Writes a save after all before it. It need not be durable yet. The node holds the same entries in memory.
    fn write(&mut self, number: SaveNumber, save: &Save, node: &RaftNode) -> Result<(), Self::End>;

    /// Makes durable what was written, and gives the last save that this made so. `None`: nothing was written, or the
    /// disk takes its time. Then [`Server::synced`](super::Server::synced) is to be called once it is done.
    fn sync(&mut self, node: &RaftNode) -> Result<Option<SaveNumber>, Self::End>;

    /// Hands a message to the network, which may lose it.
    fn send(&mut self, envelope: Envelope) -> Result<(), Self::End>;

    /// What is decided next is due to this one of the requests that arrived together.
    fn takes_up(&mut self, _: RequestId) {}

    /// The delete that is answered next found no such key. No client of a play hears of it.
    fn deletes_nothing(&mut self, _: RequestId) {}

    /// Tells a client what came of its request; `off`: a rule that is off and would have let it wait.
    fn answer(&mut self, request: RequestId, outcome: Outcome, off: Option<RuleName>);

    /// Hears that a client had asked before for what an entry brings; `off`: a rule that is off and would have kept it
    /// from being applied again.
    fn repeated(&mut self, _retry: Retry, _off: Option<RuleName>) {}
}
