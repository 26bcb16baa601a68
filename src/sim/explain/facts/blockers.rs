//! What keeps a server from doing its part. Now, `w` and the offers take a blocker's sentence and its remedy from here.

use super::Facts;
use super::reach::Obstacle;
use crate::raft::ids::NodeId;
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use std::fmt;

/// Displays as a clause.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Blocker {
    Down(NodeId),
    Paused(NodeId),
    StoppedDisk(NodeId),
    StoppedClock(NodeId),
}

impl Blocker {
    /// A server's blockers, in the order in which to end them.
    pub(crate) fn of(node: NodeView<'_>) -> impl Iterator<Item = Self> + use<> {
        let id = node.id();
        let candidates = [
            (!node.is_up(), Self::Down(id)),
            (node.is_up() && node.is_paused(), Self::Paused(id)),
            (!node.syncs(), Self::StoppedDisk(id)),
            (node.clock_rate() == 0, Self::StoppedClock(id)),
        ];
        candidates.into_iter().filter_map(|(applies, blocker)| applies.then_some(blocker))
    }

    /// The statement that ends it, and its action on the server.
    pub(crate) fn remedy(self) -> (String, NodeAction) {
        match self {
            Self::Down(id) => (format!("restart {id}"), NodeAction::Restart),
            Self::Paused(id) => (format!("resume {id}"), NodeAction::Resume),
            Self::StoppedDisk(id) => (format!("sync {id} on"), NodeAction::Sync(true)),
            Self::StoppedClock(id) => {
                (format!("clock {id} 1"), NodeAction::Clock(NORMAL_CLOCK_RATE))
            }
        }
    }
}

impl fmt::Display for Blocker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Down(id) => write!(f, "{id} is down"),
            Self::Paused(id) => write!(f, "{id} is paused"),
            Self::StoppedDisk(id) => write!(f, "{id}'s disk does not sync"),
            Self::StoppedClock(id) => write!(f, "{id}'s clock is stopped"),
        }
    }
}

impl Facts<'_> {
    /// Describes what prevents `from` from getting a reply from `to`; `None` if nothing does.
    pub fn out_of_reach(&self, from: NodeId, to: NodeId) -> Option<String> {
        let damage = self.view.node(to).and_then(NodeView::damage);
        let state = if self.reach.delivers(from, to) { "is not heard" } else { "is out of reach" };
        Some(match self.reach.obstacle(from, to) {
            Some(Obstacle::Down(node)) if damage.is_some() => {
                format!("{}, and its disk is damaged", Blocker::Down(node))
            }
            Some(Obstacle::Down(node)) => Blocker::Down(node).to_string(),
            Some(Obstacle::Paused(node)) => format!("{node} is {}", self.view.paused_word()),
            Some(Obstacle::Cut(sender, receiver)) => {
                format!("{to} {state}: the link {sender}▸{receiver} is cut")
            }
            Some(Obstacle::Lost(sender, receiver)) => {
                format!("{to} {state}: messages from {sender} to {receiver} are dropped on purpose")
            }
            None if self.view.node(to).is_some_and(|node| !node.syncs()) => {
                Blocker::StoppedDisk(to).to_string()
            }
            None => return None,
        })
    }
}
