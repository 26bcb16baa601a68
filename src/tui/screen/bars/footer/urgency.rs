//! Decides when a key is urgent, which means that the ranked hints should make room for it.

use crate::raft::ids::NodeId;
use crate::raft::transport::MessageKind;
use crate::tui::state::Pane;
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::keymap::conditions::{FLIGHTS_SEARCHED_MAX, is_clock_paused};

/// Returns the urgent keys that advance the run message by message, least important first.
pub(super) fn urgent_stepping_keys(view: &View<'_>) -> Vec<BindingId> {
    let mut keys = Vec::new();
    if server_to_follow(view).is_some() {
        keys.push(BindingId::FollowServer);
    }
    // While the Now pane shows an RPC, it does not suggest the next step.
    if has_votes_in_flight(view) || view.stepped_rpc().is_some() {
        keys.push(BindingId::Step);
    }
    keys
}

/// Whether the cluster is paused without a leader. The start screen does not count, because it suggests its own keys.
pub(super) fn needs_leader(view: &View<'_>) -> bool {
    is_clock_paused(view) && view.facts.leader.is_none() && !view.is_start()
}

/// The server whose log repair the footer offers to follow. `None` on a page of a play, which has its own keys.
pub(super) fn server_to_follow(view: &View<'_>) -> Option<NodeId> {
    let is_reading =
        view.simulation.pages().is_at_text() || view.simulation.narrator().is_playing();
    let has_no_overlay_but_text = matches!(view.top_pane(), None | Some(Pane::Text));
    if is_clock_paused(view) && has_no_overlay_but_text && !is_reading && !view.hides_answers {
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
