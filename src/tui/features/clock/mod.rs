//! Starts and pauses the clock, and changes its speed.

pub(crate) mod keys;

use crate::tui::state::App;

/// The hint for an idle cluster after `set election off`.
const NO_TIMERS: &str = "election timers are off: only t starts an election";

/// Starts or pauses the clock. Shows a hint if nothing can happen: no leader, no timers and no messages.
pub(crate) fn run_or_pause(app: &mut App) {
    app.ui.alarm.close();
    app.ui.clock.set_running(!app.ui.clock.is_running());
    let view = app.simulation.view();
    let is_stuck = view.leader().is_none()
        && view.flight_count() == 0
        && view.setup().node.election_ticks.is_none()
        && app.simulation.chaos().is_none()
        && app.simulation.outlook().repeated_action().is_none()
        && !app.simulation.outlook().would_leave_play();
    if app.ui.clock.is_running() && is_stuck {
        app.ui.status.say(NO_TIMERS);
    }
}

pub(crate) fn change_speed(app: &mut App, faster: bool) {
    app.ui.alarm.close();
    app.preferences.change_speed(faster);
    let label = app.preferences.speed().label;
    app.ui.status.say(format!("speed {label}"));
}
