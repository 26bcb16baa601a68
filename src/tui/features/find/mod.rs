//! Reports the result of `:find`, which searches for a path to a state and then takes it.

pub(crate) mod state;

use crate::session::finding::SearchResult;
use crate::sim::search::SearchStatus;
use crate::tui::state::App;

/// Reports a search that has ended. If it has found a path, the report waits until the run has taken that.
pub(crate) fn note_result(app: &mut App, result: &SearchResult) {
    app.ui.clock.pause();
    if result.status == SearchStatus::Found {
        app.ui.find.result = Some(result.to_string());
    } else {
        app.ui.status.say(result.to_string());
    }
}

/// Whether the run is on its way to the state that was found, or waits there for an alarm to be read.
pub(crate) fn is_following_path(app: &App) -> bool {
    app.ui.find.result.is_some()
}

/// Shows the result, once the run has taken the path and the user has closed any alarm.
pub(crate) fn report_if_arrived(app: &mut App) {
    if !app.simulation.is_busy()
        && !app.ui.alarm.is_open()
        && let Some(result) = app.ui.find.result.take()
    {
        app.ui.status.say(result);
    }
}

/// Drops the result, because the run will not arrive at its state.
pub(crate) fn forget_result(app: &mut App) {
    app.ui.find.result = None;
}
