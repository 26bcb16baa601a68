//! Starts and stops [`Chaos`], and says what it has done.

use crate::session::chaos::Chaos;
use crate::sim::history::Moment;
use crate::tui::features::menu::draw::chaos_obstacle;
use crate::tui::state::App;
use crate::tui::state::tick_clock::is_readable;

/// Starts the clock, with random faults and requests. The error says why that is not possible now.
pub fn start(app: &mut App) -> Result<(), String> {
    check_available(app)?;
    app.simulation.start_chaos();
    app.ui.clock.start();
    app.ui.status.say("chaos is on: space pauses, and :chaos turns it off");
    Ok(())
}

pub(crate) fn stop(app: &mut App) {
    app.simulation.stop_chaos();
    app.ui.status.say("chaos is off");
}

/// Turns chaos off at its turn, if the user plays a server. The session knows all other obstacles itself.
pub(crate) fn stop_for_role_play(app: &mut App) {
    if app.simulation.is_chaos_turn()
        && let Some(obstacle) = chaos_obstacle(&app.view())
    {
        app.simulation.stop_chaos();
        report_end(app, obstacle);
    }
}

fn report_end(app: &mut App, obstacle: &str) {
    app.ui.status.say(format!("chaos is off: it is not available {obstacle}"));
}

/// Says what chaos has done since the given moment, if anything, or why it has turned itself off.
pub(crate) fn report_since(app: &mut App, since: Moment) {
    if let Some(obstacle) = app.simulation.take_chaos_end() {
        report_end(app, obstacle);
    }
    let Some((report, moment)) = app.simulation.chaos().and_then(Chaos::report) else {
        return;
    };
    let is_new = moment.steps > since.steps && app.simulation.history().has_passed(moment);
    // While the clock runs, the summary shows the report. Repeating it in the status line would hide the key
    // hints.
    let shows_summary = app.frame.layout().has_summary() && !app.ui.display.presents();
    let needs_status =
        !app.ui.clock.is_running() || (!shows_summary && is_readable(app.preferences.speed()));
    if is_new && needs_status && !app.ui.status.has_warning() {
        app.ui.status.say(format!("chaos {report}"));
    }
}

pub(crate) fn check_available(app: &App) -> Result<(), String> {
    let before_task = app.simulation.narrator().goal_ahead().map(|_| "just before a task");
    if let Some(reason) = chaos_obstacle(&app.view()).or(before_task) {
        return Err(format!("chaos is not available {reason}"));
    }
    Ok(())
}
