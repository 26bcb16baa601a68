//! The keys that go from milestone to milestone in a run without pages.

pub(crate) mod keys;

use crate::session::Simulation;
use crate::session::milestones::NoMilestone;
use crate::tui::features::alarm;
use crate::tui::state::{App, Pane};
use crate::tui::view_model::KeyResult;

pub(crate) fn go_to_next(app: &mut App) -> KeyResult {
    // Work that waits for an alarm or a note to be read comes first.
    if app.simulation.has_requested_work() && app.ui.has_unread_alarm_or_note() {
        alarm::dismiss_and_resume(app);
        return Ok(());
    }
    go(app, Simulation::go_to_next_milestone)?;
    if app.simulation.is_opening() {
        // The window restores this focus once the play has run.
        app.simulation.saved_focus = app.ui.focus_words();
    }
    Ok(())
}

fn go_to_previous(app: &mut App) -> KeyResult {
    go(app, Simulation::go_to_previous_milestone)
}

fn go(app: &mut App, movement: fn(&mut Simulation) -> Result<(), NoMilestone>) -> KeyResult {
    alarm::close_to_act(app);
    app.check_idle()?;
    app.ui.pause_clock();
    // Ticks of the running clock may still be queued.
    app.simulation.stop();
    let start = app.simulation.view().now();
    movement(&mut app.simulation).map_err(|error| match error {
        NoMilestone::AtRest | NoMilestone::NoneWithin(_) => {
            let split =
                if app.simulation.view().node_count() > 1 { ", p splits the network" } else { "" };
            format!("{error} c writes, x crashes a server{split}.")
        }
        _ => error.to_string(),
    })?;
    show_milestone(app);
    app.report_travel(Ok(()));
    let earliest = start.min(app.simulation.view().now());
    if let Some(tick) = app.simulation.milestones().first_kept_tick().filter(|it| earliest < *it) {
        app.ui.say(format!(
            "events before tick {tick} are no longer kept, so their milestones are skipped"
        ));
    }
    Ok(())
}

/// Makes the next frame about the milestone, instead of a step or a selected message.
pub(crate) fn show_milestone(app: &mut App) {
    app.ui.rpcs.expect_milestone();
    if app.ui.focused_pane() == Pane::Network && !app.ui.zoom {
        app.ui.focus_pane(Pane::Logs);
    }
}
