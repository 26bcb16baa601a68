//! The keys that go from milestone to milestone in a run without pages.

pub(crate) mod keys;

use crate::session::Simulation;
use crate::session::milestones::NoMilestone;
use crate::tui::cluster_panes::now::offers;
use crate::tui::features::alarm;
use crate::tui::state::{App, Pane};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::{KeyResult, View};

pub(crate) fn go_to_next(app: &mut App) -> KeyResult {
    // Work that waits for an alarm or a note to be read comes first.
    if app.simulation.has_requested_work() && app.ui.has_unread_alarm_or_note() {
        alarm::dismiss_and_resume(app);
        return Ok(());
    }
    go(app, Simulation::go_to_next_milestone)?;
    if app.simulation.is_opening() {
        // The window restores this focus once the play has run.
        app.simulation.saved_focus = app.focus_words();
    }
    Ok(())
}

fn go_to_previous(app: &mut App) -> KeyResult {
    go(app, Simulation::go_to_previous_milestone)
}

fn go(app: &mut App, movement: fn(&mut Simulation) -> Result<(), NoMilestone>) -> KeyResult {
    alarm::close_to_act(app);
    app.check_idle()?;
    app.ui.clock.pause();
    // Ticks of the running clock may still be queued.
    app.simulation.stop();
    let start = app.simulation.view().now();
    movement(&mut app.simulation).map_err(|error| match error {
        NoMilestone::AtRest(_) | NoMilestone::NoneWithin(_) | NoMilestone::OnlyTermsRise(..) => {
            let view = app.view();
            let reply = last_reply(&view).filter(|_| matches!(error, NoMilestone::AtRest(_)));
            format!("{} {}.", reply.unwrap_or(error.to_string()), advice(&view).join(", "))
        }
        _ => error.to_string(),
    })?;
    show_milestone(app);
    app.report_travel(Ok(()));
    let earliest = start.min(app.simulation.view().now());
    if let Some(tick) = app.simulation.milestones().first_kept_tick().filter(|it| earliest < *it) {
        app.ui.status.say(format!(
            "events before tick {tick} are no longer kept, so their milestones are skipped"
        ));
    }
    Ok(())
}

/// A follower's last reply is no milestone, but the picture of its repair still waits for it.
fn last_reply(view: &View<'_>) -> Option<String> {
    let (leader, follower) = (view.facts.leader?, view.server_in_repair()?);
    let key = view.keymap.key_name(BindingId::Step);
    (view.facts.is_progress_in_flight(leader, follower))
        .then(|| format!("{follower}'s reply is still in flight: {key} steps towards it."))
}

/// What the user can do once waiting brings nothing: end the faults if there are any, and otherwise cause one.
fn advice(view: &View<'_>) -> Vec<String> {
    let mut advice: Vec<_> = offers::remedies(view).iter().map(|it| it.as_clause(view)).collect();
    let has_faults = !advice.is_empty();
    let has_leader = view.facts.leader.is_some_and(|it| view.facts.reach.has_majority(it.id()));
    let is_handing_over = view.facts.leader.and_then(|it| view.facts.transfer(it)).is_some();
    // The key writes to the selected server if that is a stale leader.
    let is_write_useful =
        has_leader && !is_handing_over && !view.facts.is_stale_leader(view.selected());

    let others = [
        (is_write_useful, BindingId::Write, "writes"),
        (!has_faults && !has_leader, BindingId::Elect, "starts an election"),
        (!has_faults, BindingId::Crash, "crashes a server"),
        (!has_faults && view.cluster.node_count() > 1, BindingId::Split, "splits the network"),
    ];
    for (is_useful, id, effect) in others {
        if is_useful && view.keymap.binding(id).is_available(view) {
            advice.push(format!("{} {effect}", view.keymap.key_name(id)));
        }
    }
    if advice.is_empty() { vec!["R starts over".to_owned()] } else { advice }
}

/// Makes the next frame about the milestone, instead of a step or a selected message.
pub(crate) fn show_milestone(app: &mut App) {
    app.ui.stepping.expect_milestone();
    if app.ui.selection.focused_pane() == Pane::Messages && !app.ui.display.is_zoomed() {
        app.ui.selection.focus_pane(Pane::Logs);
    }
}
