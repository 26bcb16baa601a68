//! The state of the key `<`, while it waits for the sender.

use crate::raft::ids::NodeId;

#[derive(Clone, Debug, Default)]
pub(crate) struct DeliveryState {
    pub(super) receiver: Option<NodeId>,
}

impl DeliveryState {
    /// The receiver of a manual delivery, while the key `<` waits for the sender's digit.
    pub(crate) fn receiver(&self) -> Option<NodeId> {
        self.receiver
    }
}
