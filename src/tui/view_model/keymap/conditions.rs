//! Conditions that the keymap's rows share: when a key is refused, and when it is urgent.
//!
//! A refusal returns why the key is unavailable, or `None` if it is available. `NODE` stands for the selected server.

use crate::raft::ids::NodeId;
use crate::tui::view_model::View;

pub(crate) const NO_MESSAGE: &str = "no message is in flight";

/// The refusal to show more than the played server knows.
pub(crate) const ONLY_OWN: &str = "you see only what your server sees: Esc shows all servers again";

/// The most messages in flight that a condition examines.
pub(crate) const FLIGHTS_SEARCHED_MAX: usize = 1000;

/// Refuses a key for this reason if the condition holds.
pub(crate) fn refuse_if(condition: bool, reason: &'static str) -> Option<&'static str> {
    if condition { Some(reason) } else { None }
}

/// Refuses keys that would show what the played server cannot know.
pub(crate) fn hidden_in_role_play(view: &View<'_>) -> Option<&'static str> {
    refuse_if(view.playing_as.is_some(), ONLY_OWN)
}

pub(crate) fn server_not_running(view: &View<'_>) -> Option<&'static str> {
    let node = view.selected();
    if node.is_up() {
        refuse_if(node.is_paused(), "NODE is paused: P resumes it")
    } else {
        down(view)
    }
}

pub(crate) fn down(view: &View<'_>) -> Option<&'static str> {
    damaged(view).or(refuse_if(!view.selected().is_up(), "NODE is down: r restarts it"))
}

/// The selected server if it is down, or else the only one that is. The error is the refusal of the key.
pub(crate) fn server_to_restart(view: &View<'_>) -> Result<NodeId, &'static str> {
    if !view.selected().is_up() {
        return Ok(view.selected().id());
    }
    let mut down = view.cluster.nodes().filter(|node| !node.is_up() && view.sees(node.id()));
    match (down.next(), down.next()) {
        (None, _) => Err("NODE is up: x crashes it"),
        (Some(only), None) => Ok(only.id()),
        (Some(_), Some(_)) => Err("NODE is up: select a server that is down, and then press r"),
    }
}

pub(crate) fn damaged(view: &View<'_>) -> Option<&'static str> {
    refuse_if(
        view.selected().damage().is_some(),
        "NODE is down, and its disk is damaged: w says more",
    )
}

/// Whether the cluster waits for a key. Hints that depend on messages appear only then, so that they do not flicker.
pub(crate) fn is_clock_paused(view: &View<'_>) -> bool {
    !view.ui.clock.is_running() && !view.simulation.servers().is_live()
}
