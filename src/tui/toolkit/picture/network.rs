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
    /// The sides are those of a split that the user is still typing.
    pub is_preview: bool,
    /// The faults that affect only one kind of message, each with the words that a play has for those messages.
    pub filters: Vec<(LinkFault, String)>,
    /// The ways to name the links that have a latency, longest first.
    pub latency_names: Vec<String>,
    /// Those with a fault or a message, by sender and then by receiver. Of hundreds of messages, the last to arrive are left out.
    pub wires: Vec<Wire>,
}

/// One direction of a link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wire {
    pub from: NodeId,
    pub to: NodeId,
    pub fault: Option<LinkFault>,
    /// The one that has just been delivered, those in flight in the order of arrival, and then the lost ones.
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
    /// The step that the picture is about has delivered it.
    Arrived,
    Lost,
}

/// In a still frame, a message is at least this many ticks from either end of its way.
const STILL_MARGIN_TICKS: f64 = 0.5;
/// A message that arrives within the current tick is drawn ahead of those that were sent in it.
const PROGRESS_DUE: f64 = 0.9;
/// Where a lost message ends.
const PROGRESS_LOST: f64 = 0.35;

impl Network {
    pub(crate) fn fault(&self, from: NodeId, to: NodeId) -> Option<LinkFault> {
        self.wires.iter().find(|wire| (wire.from, wire.to) == (from, to))?.fault
    }

    /// Whether two servers are on different sides.
    pub(crate) fn separates(&self, one: NodeId, other: NodeId) -> bool {
        let side = |server| self.sides.iter().position(|side| side.contains(server));
        side(one).zip(side(other)).is_some_and(|(one, other)| one != other)
    }
}

impl Transit {
    /// How far a message has travelled, from 0 to 1. `elapsed` is the part of the current tick that has
    /// passed, if the clock runs.
    #[expect(clippy::cast_precision_loss, reason = "it is a position on the screen")]
    pub(crate) fn progress(self, now: Tick, elapsed: Option<f64>) -> f64 {
        let (sent, due) = match self {
            Self::Moving { sent, due } => (sent, due),
            Self::Held | Self::Arrived => return 1.0,
            Self::Lost => return PROGRESS_LOST,
        };
        let ticks = |from: Tick, to: Tick| to.0.saturating_sub(from.0) as f64;
        let age = ticks(sent, now);
        let travel_time = (age + ticks(now, due)).max(1.0);
        let travelled = match elapsed {
            Some(elapsed) => (age + elapsed).min(travel_time),
            None if due <= now => travel_time * PROGRESS_DUE,
            None => (age + STILL_MARGIN_TICKS).min(travel_time - STILL_MARGIN_TICKS),
        };
        travelled / travel_time
    }
}
