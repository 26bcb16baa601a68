//! What an event speaks of: a node, a message, a cell of a log. A window lights all three.
//!
//! Knows no kind of event: each says this where it is declared, in [`Fact::mentions`].

use crate::cluster::event::{Cause, Fact, Stamped};
use crate::ids::{Index, NodeId};
use crate::transport::MessageNumber;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Spoken {
    /// The node that it is about.
    pub node: Option<NodeId>,
    pub message: Option<MessageNumber>,
    /// An entry: the last one, where there are more.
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
