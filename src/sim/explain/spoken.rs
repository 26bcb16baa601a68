//! Event references: the node, message and log entry that an event mentions, which the window highlights.
//!
//! Each kind of event declares its own, in [`Fact::mentions`].

use crate::cluster::event::{Cause, Fact, Stamped};
use crate::ids::{Index, NodeId};
use crate::transport::MessageNumber;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Spoken {
    pub node: Option<NodeId>,
    pub message: Option<MessageNumber>,
    /// The entry; of several, the last.
    pub entry: Option<Index>,
}

#[deprecated = "`mentions`"]
pub fn spoken(event: &Stamped) -> Spoken {
    mentions(event)
}

pub fn mentions(event: &Stamped) -> Spoken {
    let arrived = match event.cause {
        Cause::Message(number) => Some(number),
        _ => None,
    };
    let (message, entry) = event.fact.mentions();
    let entry = entry.filter(|index| *index > Index::ZERO);
    Spoken { node: event.node, message: message.or(arrived), entry }
}

/// The server whose message led to an event.
pub fn sender(event: &Stamped) -> Option<NodeId> {
    match (event.cause, &event.fact) {
        (Cause::Message(_), Fact::Node(event)) => event.mentions().0,
        _ => None,
    }
}
