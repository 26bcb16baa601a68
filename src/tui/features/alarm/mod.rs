//! The alarm that a violation raises, and the [list of invariants](invariant_list).

pub(crate) mod draw;
pub(crate) mod invariant_list;
pub(crate) mod keys;

use crate::session::Simulation;
use crate::sim::check::Violation;
use crate::tui::state::{App, Pane, Ui};
use crate::tui::toolkit::input;
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::{KeyPress, KeyResult, LAYER_DEFAULTS, Layer};
use invariant_list::selected_invariant;

/// Keys that users press repeatedly without looking.
const STEP_KEYS: [BindingId; 2] = [BindingId::Tick, BindingId::Step];

/// It is open even under an overlay, so that [`protect_unread`] sees every key.
pub(crate) const LAYER: Layer =
    Layer { is_open: |ui| ui.alarm.is_some(), check_key: protect_unread, ..LAYER_DEFAULTS };

/// Opens the alarm, and cancels the command that caused it. A play, or a path from `:find`, is only paused.
pub(crate) fn raise(app: &mut App, violations: Vec<Violation>) {
    let keeps_work = app.simulation.continues_after_alarm() || app.found.is_some();
    show(app, violations);
    if keeps_work {
        return;
    }
    let was_cancelled = app.simulation.stop_at_alarm();
    if let Some(alarm) = &mut app.ui.alarm {
        alarm.has_cancelled_command = was_cancelled;
    }
}

/// Closes the alarm, and cancels the work that it paused, so that an action applies to what the user sees.
pub(crate) fn close_to_act(app: &mut App) {
    if app.ui.alarm.take().is_some() {
        app.found = None;
        app.simulation.stop_at_alarm();
    }
}

/// Opens the alarm, and pauses until the user has read it.
pub(crate) fn show(app: &mut App, violations: Vec<Violation>) {
    let step_keys = STEP_KEYS.map(|id| app.view().keymap.key(id));
    let repeatable_key = app.last_key.map(|(key, _)| key).filter(|key| step_keys.contains(key));
    app.ui.open_alarm_and_pause(violations, repeatable_key);
    // The alarm has the details, so keep the footer free for key hints.
    app.ui.clear_status();
    app.ui.close_overlay();
    *app.ui.pane_scroll_mut(Pane::Alarm) = Scroll::default();
}

/// Stops the key that raised an alarm from closing it unread.
fn protect_unread(app: &mut App, KeyPress { key, previous_at, .. }: KeyPress) -> KeyResult {
    let is_shown = app.ui.top_pane() == Some(Pane::Alarm);
    let is_quick_repeat = app.now < previous_at.saturating_add(SEEN_MIN);
    let is_ignored =
        app.ui.alarm.as_mut().is_some_and(|alarm| alarm.intercept(key, is_shown, is_quick_repeat));
    if !is_ignored {
        return Ok(());
    }
    let key_name = input::name(key);
    Err(format!("an invariant is violated: read this first, then {key_name} goes on").into())
}

/// Closes the alarm or the text, and restarts the clock if it was running. After an alarm, the current text reappears.
pub(crate) fn dismiss_and_resume(app: &mut App) {
    app.ui.close_overlay();
    app.ui.text.is_closed = app.ui.alarm.is_none();
    app.ui.text.holds_up = false;
    app.ui.close_alarm_and_resume();
    app.report_search_result();
}

/// Warns if a run that is being opened already has a violation.
pub(crate) fn warn_of_violation(simulation: &Simulation, ui: &mut Ui) {
    if let Some(violation) = simulation.violations().last() {
        ui.warn(violation.sentence());
    }
}

pub(crate) fn open_invariants(app: &mut App) {
    app.ui.open_pane(Pane::Invariants);
    if let Some(violation) = app.simulation.violations().first() {
        app.ui.pane_scroll_mut(Pane::Invariants).cursor = violation.invariant as usize;
    }
}

/// Goes to the last moment before the selected invariant was violated.
pub(crate) fn go_before_violation(app: &mut App) {
    let Some(invariant) = selected_invariant(&app.ui) else { return };
    app.ui.pause_clock();
    app.ui.close_overlay();
    app.ui.alarm = None;
    app.found = None;
    let outcome = app.simulation.go_before_violation(invariant).map(|_| ());
    app.ui.say(format!("right before {invariant} was violated: e runs that step"));
    app.report_travel(outcome);
}
