//! The alarm that a violation raises, and the [list of invariants](invariant_list).

pub(crate) mod draw;
pub(crate) mod invariant_list;
pub(crate) mod keys;
pub mod state;

use crate::sim::check::Violation;
use crate::tui::features::find;
use crate::tui::state::{App, KeyPress, Overlay, Pane};
use crate::tui::toolkit::input;
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::{KeyResult, LAYER_DEFAULTS, Layer};
use invariant_list::selected_invariant;
use state::Alarm;

/// Keys that users press repeatedly without looking.
const STEP_KEYS: [BindingId; 2] = [BindingId::Tick, BindingId::Step];

/// It is open even under an overlay, so that [`protect_unread`] sees every key.
pub(crate) const LAYER: Layer =
    Layer { is_open: |ui| ui.alarm.is_open(), check_key: protect_unread, ..LAYER_DEFAULTS };

/// Opens the alarm, and cancels the command that caused it. A play, or a path from `:find`, is only paused.
pub(crate) fn raise(app: &mut App, violations: Vec<Violation>) {
    let keeps_work = app.simulation.continues_after_alarm() || find::is_following_path(app);
    show(app, violations);
    if keeps_work {
        return;
    }
    let was_cancelled = app.simulation.stop_at_alarm();
    if let Some(alarm) = &mut app.ui.alarm.open {
        alarm.has_cancelled_command = was_cancelled;
    }
}

/// Closes the alarm, and cancels the work that it paused, so that an action applies to what the user sees.
pub(crate) fn close_to_act(app: &mut App) {
    if app.ui.alarm.close() {
        find::forget_result(app);
        app.simulation.stop_at_alarm();
    }
}

/// Opens the alarm, and pauses until the user has read it.
pub(crate) fn show(app: &mut App, violations: Vec<Violation>) {
    let step_keys = STEP_KEYS.map(|id| app.view().keymap.key(id));
    let repeatable_key = app.recent_input.last_key().filter(|key| step_keys.contains(key));
    app.ui.alarm.open = Some(Alarm::new(violations, app.ui.clock.is_running(), repeatable_key));
    app.ui.alarm.raised_at = app.now;
    app.ui.clock.pause();
    // The alarm has the details, so keep the footer free for key hints.
    app.ui.status.clear();
    app.ui.close_overlay();
    *app.ui.pane_scroll_mut(Pane::Alarm) = Scroll::default();
}

/// Stops the key that raised an alarm from closing it unread.
fn protect_unread(app: &mut App, KeyPress { key, previous_at, .. }: KeyPress) -> KeyResult {
    let is_shown = app.ui.top_pane() == Some(Pane::Alarm);
    let is_quick_repeat = app.now < previous_at.saturating_add(SEEN_MIN);
    let is_ignored = app
        .ui
        .alarm
        .open
        .as_mut()
        .is_some_and(|alarm| alarm.intercept(key, is_shown, is_quick_repeat));
    if !is_ignored {
        return Ok(());
    }
    let key_name = input::name(key);
    Err(format!("an invariant is violated: read this first, then {key_name} goes on").into())
}

/// Closes the alarm or the text, and restarts the clock if it was running. After an alarm, the current text reappears.
pub(crate) fn dismiss_and_resume(app: &mut App) {
    app.ui.close_overlay();
    let alarm = app.ui.alarm.open.take();
    app.ui.lesson.set_closed(alarm.is_none());
    if let Some(alarm) = alarm {
        app.ui.clock.set_running(alarm.was_running);
    }
    find::report_if_arrived(app);
}

/// Warns if a run that is being opened already has a violation. A lecture's page tells that itself, and the warning would
/// cover its picture.
pub(crate) fn warn_of_violation(app: &mut App) {
    let is_at_lecture_page =
        app.simulation.narrator().chapter().is_some() && app.simulation.pages().is_at_text();
    if !is_at_lecture_page && let Some(violation) = app.simulation.violations().last() {
        app.ui.status.warn(violation.sentence());
    }
}

pub(crate) fn open_invariants(app: &mut App) {
    app.ui.open_overlay(Overlay::Invariants);
    if let Some(violation) = app.simulation.violations().first() {
        app.ui.pane_scroll_mut(Pane::Invariants).cursor = violation.invariant as usize;
    }
}

/// Goes to the last moment before the selected invariant was violated.
pub(crate) fn go_before_violation(app: &mut App) {
    let Some(invariant) = selected_invariant(&app.ui) else { return };
    app.ui.clock.pause();
    app.ui.close_overlay();
    app.ui.alarm.close();
    find::forget_result(app);
    let outcome = app.simulation.go_before_violation(invariant).map(|_| ());
    app.ui.status.say(format!("right before {invariant} was violated: e runs that step"));
    app.report_travel(outcome);
}
