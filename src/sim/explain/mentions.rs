//! Finds the node, message and log entry that an event mentions, so that the window can highlight them.
//!
//! [`Fact::mentions`] declares them for each kind of event.

use crate::raft::ids::{Index, NodeId};
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::event::{Cause, ClusterEvent, Fact};

/// The node, message and entry that an event refers to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Mentions {
    pub node: Option<NodeId>,
    pub message: Option<MessageNumber>,
    /// The entry's index. If the event mentions several entries, this is the last.
    pub entry: Option<Index>,
}

/// Returns the node, message and entry that an event refers to. The message defaults to the one that caused the event.
pub fn mentions(event: &ClusterEvent) -> Mentions {
    let causing_message = match event.cause {
        Cause::Message(number) => Some(number),
        _ => None,
    };
    let (message, entry) = event.fact.mentions();
    let entry = entry.filter(|index| *index > Index::ZERO);
    Mentions { node: event.node, message: message.or(causing_message), entry }
}

/// The server whose message led to an event.
pub fn sender(event: &ClusterEvent) -> Option<NodeId> {
    match (event.cause, &event.fact) {
        (Cause::Message(_), Fact::Node(node_event)) => {
            let (sender, _entry) = node_event.mentions();
            sender
        }
        _ => None,
    }
}
