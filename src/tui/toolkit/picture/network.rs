//! The network in a picture: its sides, its wires, and the messages on them.

use super::LinkFault;
use crate::raft::ids::{NodeId, NodeSet, Term, Tick};
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::sim::cluster::event::MessageSummary;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Network {
    /// The groups between which no message passes, in server order. With two or more, the network is split. Stopped servers
    /// that are neither members nor linked to a running server are in no group.
    pub sides: Vec<NodeSet>,
    /// Those with a fault, a latency or a message, by sender and then by receiver.
    pub wires: Vec<Wire>,
    /// How many messages in flight the wires leave out. They arrive after the others.
    pub unlisted_messages: usize,
}

/// One direction of a link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wire {
    pub from: NodeId,
    pub to: NodeId,
    pub fault: Option<LinkFault>,
    /// The ticks that it adds to each message.
    pub latency: u64,
    /// In the order of arrival, and then those that the last action lost.
    pub messages: Vec<Message>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Message {
    pub number: MessageNumber,
    pub kind: MessageKind,
    /// The sender's term, and what it says. `None` if that is hidden or forgotten.
    pub contents: Option<(Term, MessageSummary)>,
    /// A heartbeat or its acceptance, unless it belongs to a repair, a write or a read.
    pub is_routine: bool,
    pub transit: Transit,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Transit {
    Moving {
        sent: Tick,
        due: Tick,
    },
    /// Its link is on hold, or its receiver is paused.
    Held,
    Lost,
}
