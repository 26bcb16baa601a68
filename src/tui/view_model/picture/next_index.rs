//! Finds how the message of a frame has moved a leader's `nextIndex`.

use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::sim::cluster::event::Fact;
use crate::tui::toolkit::picture::NextIndexMove;
use crate::tui::view_model::View;

/// The most events that are searched for a move of nextIndex, so that a frame stays quick.
const EVENTS_SEARCHED_MAX: usize = 2000;

/// The move of nextIndex that the frame's message shows: the rejection that causes it, or the append that follows it.
/// `None` if nextIndex has changed again since.
pub(super) fn next_index_move(
    view: &View<'_>,
    leader: NodeId,
    follower: NodeId,
) -> Option<NextIndexMove> {
    let message = view.subject_message()?;
    if view.subject()?.request_link() != Some((leader, follower)) {
        return None;
    }
    let next_index = view.cluster.node(leader)?.progress(follower)?.next_index;
    let is_in_effect = |moved: &NextIndexMove| moved.to == next_index;
    let move_in = |decision| match decision {
        Event::BackedOff { peer, from, to, .. } if peer == follower && to < from => {
            Some(NextIndexMove {
                from: (!view.cluster.rules().is_pipelining()).then_some(from),
                to,
            })
        }
        _ => None,
    };
    let Some(append) = message.flight.envelope.message.as_append() else {
        return message.decisions().find_map(move_in).filter(is_in_effect);
    };
    let events = view.simulation.feed().newest_first().take(EVENTS_SEARCHED_MAX);
    let of_leader =
        events.filter(|event| event.node == Some(leader)).filter_map(|event| match event.fact {
            Fact::Node(decision) => Some(decision),
            _ => None,
        });
    let mut in_term = of_leader.take_while(|decision| !matches!(decision, Event::Leader { .. }));
    let is_current = message.flight.envelope.term == view.cluster.node(leader)?.hard_state().term;
    in_term
        .find_map(move_in)
        .filter(is_in_effect)
        .filter(|it| is_current && it.to == append.prev.index.next())
}
