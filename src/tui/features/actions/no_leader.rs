//! The advice after a write that was refused because there is no leader.

use crate::raft::node::event::EventKind;
use crate::sim::cluster::event::{Fact, Outcome, Refusal};
use crate::sim::explain::why::ahead::{is_event, wait_for};
use crate::tui::state::App;

/// If a write has just been refused for lack of a leader, says so and suggests a key.
pub(crate) fn say_no_leader(app: &mut App) {
    let view = app.simulation.view();
    let Some(event) = app.simulation.feed().newest() else { return };
    let is_current = event.id == view.last_event() && event.tick == view.now();
    let is_refusal =
        matches!(event.fact, Fact::Answered { outcome: Outcome::Refused(Refusal::NoLeader), .. });
    // The client started by `load` keeps writing, so its refusals are not reported.
    if is_current && is_refusal && view.load().is_none() {
        let advice = advice_without_leader(app);
        app.ui.status.say_as_fallback(format!("refused: there is no leader{advice}"));
    }
}

fn advice_without_leader(app: &App) -> &'static str {
    let view = app.view();
    if view.playing_as.is_none() && view.facts.has_no_quorum() {
        return ", and no server is connected to a majority";
    }
    if !view.has_timers() {
        return "; t makes a server ask for votes";
    }
    let should_wait = !app.ui.clock.is_running()
        && wait_for(view.cluster, is_event(None, EventKind::Leader))
            .is_ok_and(|win| !app.simulation.outlook().repeats_action_by(win.event.tick));
    if should_wait { "; space lets the servers elect one" } else { "" }
}
