//! Conditions for the rows of [`super::table`]. A refusal returns why the key is unavailable, or `None` if it is available.

use crate::raft::node::Role;
use crate::tui::state::Pane;
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::conditions::{
    NO_MESSAGE, PAUSED, down, hidden_in_role_play, refuse_if,
};

pub(crate) const AT_START: &str = "this is the start of the run";

pub(crate) fn no_message(view: &View<'_>) -> Option<&'static str> {
    refuse_if(view.focused_message().is_none(), NO_MESSAGE)
}

pub(crate) fn no_election_timer(view: &View<'_>) -> Option<&'static str> {
    let node = view.selected();
    if !node.is_up() {
        down(view)
    } else if node.is_paused() {
        Some(PAUSED)
    } else if node.role() == Some(Role::Leader) {
        Some("NODE is the leader, and a leader has no election timer")
    } else {
        None
    }
}

pub(crate) fn no_details_to_open(view: &View<'_>) -> Option<&'static str> {
    if view.top_pane() == Some(Pane::Details) {
        return Some("these are the details: Esc closes");
    }
    hidden_in_role_play(view)
}

pub(crate) fn nothing_to_close(view: &View<'_>) -> Option<&'static str> {
    if view.has_something_to_leave() || view.stepped_rpc().is_some() {
        None
    } else if view.ui.preferences.in_browser {
        Some("nothing is open")
    } else {
        Some("nothing is open: q quits")
    }
}

/// Refuses to heal the network unless a link is cut.
pub(crate) fn unless_cut(view: &View<'_>) -> Option<&'static str> {
    let network = view.cluster.network();
    if network.has_cuts() {
        return None;
    }
    let loses_by_chance = network.settings().loss_percent > 0;
    Some(match (loses_by_chance, network.has_filters()) {
        (false, false) => "no link is cut",
        (false, true) => "no link is cut: :keep ends a `lose`, and :release ends a `hold`",
        (true, false) => "no link is cut: :set loss 0 stops the network from losing messages",
        (true, true) => {
            "no link is cut: :set loss 0 and :keep end losses, and :release ends a `hold`"
        }
    })
}
