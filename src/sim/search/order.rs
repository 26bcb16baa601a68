//! Partial-order reduction: skips one of the two orders in which two moves lead to the same state.
//!
//! Suppose that moves `a` and `b` commute, and that the search tries `a` first. Then `b; a` leads to the same state as
//! `a; b`, which a breadth-first search has already visited. So it can skip `a` after `b` without missing a state.
//!
//! Two moves commute if they happen at different servers and neither disables the other. Only the order of the messages
//! that they send differs, and the state hash ignores that order. Read [`super::walk`] next.

use super::moves::{Bounds, Move, MoveKind, Moves};
use crate::raft::ids::NodeId;
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::ClusterView;

/// The move that led to a state.
#[derive(Clone, Copy, Debug)]
pub(super) struct LastMove {
    search_move: Move,
    footprint: Footprint,
    /// The newest message in flight before the move. Any newer one exists only because of the move.
    newest_message: Option<MessageNumber>,
}

/// The part of the cluster that a move reads or changes.
#[derive(Clone, Copy, Debug)]
enum Footprint {
    /// One server, which may send to any other.
    Server(NodeId),
    /// The receiver of a message, which may send to any other server.
    Arrival {
        from: NodeId,
        to: NodeId,
    },
    /// A message in flight, and no server.
    Message {
        from: NodeId,
        to: NodeId,
    },
    /// The links of a server, and the messages on them.
    Links(NodeId),
    /// One server, and the messages on their way to it.
    Crash(NodeId),
    Anything,
}

impl LastMove {
    /// Call this before the move is made.
    pub(super) fn new(search_move: Move, view: ClusterView<'_>) -> Self {
        let newest_message = view.messages_in_flight().next_back().map(|flight| flight.number);
        Self { search_move, footprint: Footprint::of(search_move, view), newest_message }
    }

    /// Whether `next` can be skipped after this move, because the two commute and the search has already tried the
    /// opposite order.
    pub(super) fn makes_redundant(&self, next: Move, view: ClusterView<'_>) -> bool {
        // The moves of a state are tried in ascending order.
        if next >= self.search_move {
            return false;
        }
        let footprint = Footprint::of(next, view);
        // `next` cannot come first if it concerns a message that this move sent.
        let concerns_message =
            matches!(footprint, Footprint::Arrival { .. } | Footprint::Message { .. });
        let is_new = |message| self.newest_message.is_none_or(|newest| message > newest);
        if concerns_message && is_new(MessageNumber(next.what)) {
            return false;
        }
        footprint.commutes_with(self.footprint) || self.footprint.commutes_with(footprint)
    }
}

impl Footprint {
    fn of(search_move: Move, view: ClusterView<'_>) -> Self {
        let node = NodeId(search_move.what);
        match search_move.kind {
            MoveKind::Elect | MoveKind::Heartbeat | MoveKind::Snapshot | MoveKind::Restart => {
                Self::Server(node)
            }
            MoveKind::Deliver | MoveKind::Drop | MoveKind::Duplicate => {
                let Some(flight) = view.message_in_flight(MessageNumber(search_move.what)) else {
                    return Self::Anything;
                };
                let (from, to) = (flight.envelope.from, flight.envelope.to);
                if search_move.kind == MoveKind::Deliver {
                    Self::Arrival { from, to }
                } else {
                    Self::Message { from, to }
                }
            }
            MoveKind::Isolate => Self::Links(node),
            MoveKind::Crash => Self::Crash(node),
            // Client requests end up here. Each writes its request number as the value, so they do not commute.
            _ => Self::Anything,
        }
    }

    /// Whether two moves commute. The table lists each pair once, so the caller must also try the arguments swapped.
    fn commutes_with(self, other: Self) -> bool {
        use Footprint::{Arrival, Crash, Links, Message, Server};
        match (self, other) {
            (
                Server(first) | Arrival { to: first, .. } | Message { to: first, .. },
                Server(second) | Arrival { to: second, .. } | Message { to: second, .. },
            )
            | (Crash(first), Message { to: second, .. }) => first != second,
            (Links(node), Arrival { from, to } | Message { from, to }) => {
                node != from && node != to
            }
            // A message is lost whether its link is cut before it is sent or after.
            (Links(_), Server(_) | Links(_) | Crash(_)) => true,
            _ => false,
        }
    }
}

/// Whether partial-order reduction is sound from this state, as long as the network stays predictable.
///
/// It is unsound if a crash is scheduled, because any move can then trigger the crash and lose messages. It is also
/// unsound if one order of two moves could exceed the bounds while the other does not.
pub(super) fn is_reduction_sound(moves: &Moves, view: ClusterView<'_>) -> bool {
    moves.bounds.in_flight == Bounds::NONE.in_flight
        && moves.bounds.hold(view)
        && view.network().is_predictable()
        && view.nodes().all(|node| node.scheduled_crash().is_none())
}
