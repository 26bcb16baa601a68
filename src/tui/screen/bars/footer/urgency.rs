//! Decides when a key is urgent, which means that the footer should make room for it. The table of bindings refers to
//! these conditions.

use crate::raft::ids::NodeId;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::event::MessageSummary;
use crate::tui::state::Pane;
use crate::tui::view_model::View;

/// The most messages in flight that a condition examines.
const FLIGHTS_SEARCHED_MAX: usize = 1000;

/// Whether the cluster waits for a key. Hints that depend on messages appear only then, so that they do not flicker.
pub(super) fn is_paused(view: &View<'_>) -> bool {
    !view.ui.is_running && !view.simulation.is_live()
}

/// Stepping is urgent during an election, and while the Now pane shows an RPC, because that pane then suggests no keys.
pub(crate) fn is_step_urgent(view: &View<'_>) -> bool {
    has_votes_in_flight(view) || view.stepped_rpc().is_some()
}

pub(crate) fn is_election_urgent(view: &View<'_>) -> bool {
    needs_leader(view) && !has_votes_in_flight(view)
}

/// Whether the cluster is paused without a leader. The start screen does not count, because it suggests its own keys.
pub(super) fn needs_leader(view: &View<'_>) -> bool {
    is_paused(view) && view.facts.leader.is_none() && !view.is_start()
}

pub(crate) fn is_delivery_urgent(view: &View<'_>) -> bool {
    is_paused(view) && selected_awaits_notable_message(view)
}

/// The server whose log repair the footer offers to follow. `None` on a page of a play, which has its own keys.
pub(crate) fn server_to_follow(view: &View<'_>) -> Option<NodeId> {
    let is_reading = view.simulation.is_at_text() || view.simulation.narrator().is_playing();
    let has_no_overlay_but_text = matches!(view.top_pane(), None | Some(Pane::Text));
    if is_paused(view) && has_no_overlay_but_text && !is_reading && !view.hides_answers {
        view.server_in_repair()
    } else {
        None
    }
}

fn has_votes_in_flight(view: &View<'_>) -> bool {
    use MessageKind::{PreVote, PreVoteReply, Vote, VoteReply};
    let flights = view.seen_flights().take(FLIGHTS_SEARCHED_MAX);
    let mut kinds = flights.map(|flight| flight.envelope.message.kind());
    kinds.any(|kind| matches!(kind, Vote | VoteReply | PreVote | PreVoteReply))
}

/// Whether a rejection, or a message that is not routine, is in flight to the selected server.
fn selected_awaits_notable_message(view: &View<'_>) -> bool {
    let receiver = view.selected().id();
    let flights = view.cluster.messages_in_flight().take(FLIGHTS_SEARCHED_MAX);
    let envelopes = flights.map(|flight| &flight.envelope);
    envelopes.filter(|envelope| envelope.to == receiver).any(|envelope| {
        let is_rejection = || MessageSummary::of(envelope).is_yes() == Some(false);
        !envelope.message.kind().is_routine() || is_rejection()
    })
}
