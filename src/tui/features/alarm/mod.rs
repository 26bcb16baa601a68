//! Handlers for the alarm: showing it, keeping it until it is read, and going on.

pub(crate) mod draw;
pub(crate) mod invariant_list;

use crate::session::Simulation;
use crate::sim::check::Violation;
use crate::tui::app::bindings::KEYMAP;
use crate::tui::state::{AlarmDetails, App, Pane, Ui};
use crate::tui::toolkit::input::{self, Key};
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::keymap::refusal::KeyResult;
use invariant_list::selected_invariant;

/// Keys that users press repeatedly without looking.
const STEP_KEYS: [BindingId; 2] = [BindingId::Tick, BindingId::Step];

impl App {
    /// Opens the alarm, and cancels the command that caused it. A play, or a path from `:find`, is only paused.
    pub(crate) fn raise_alarm(&mut self, violations: Vec<Violation>) {
        let keeps_work = self.simulation.continues_after_alarm() || self.found.is_some();
        self.show_alarm(violations);
        if keeps_work {
            return;
        }
        let was_cancelled = self.simulation.stop_at_alarm();
        if was_cancelled {
            self.ui.alarm_details.note_cancelled_command();
        }
    }

    /// Raises the alarm of work that could not stop for it: an edit, or the rest of an interrupted tick.
    pub(crate) fn raise_postponed_alarm(&mut self) {
        if let Some(alarm) = self.simulation.take_postponed_alarm() {
            self.report(alarm);
        }
    }

    /// Closes the alarm, and cancels the work that it paused, so that an action applies to what the user sees.
    pub(crate) fn close_alarm_to_act(&mut self) {
        if self.ui.alarm.take().is_some() {
            self.found = None;
            self.simulation.stop_at_alarm();
        }
    }

    /// Opens the alarm, and pauses until the user has read it.
    pub fn show_alarm(&mut self, violations: Vec<Violation>) {
        self.ui.open_alarm_and_pause(violations);
        // The alarm has the details, so keep the footer free for key hints.
        self.ui.clear_status();
        self.ui.close_overlay();
        *self.ui.pane_scroll_mut(Pane::Alarm) = Scroll::default();
        let step_keys = STEP_KEYS.map(|id| KEYMAP.key(id));
        let repeatable_key = self.last_key().filter(|key| step_keys.contains(key));
        self.ui.alarm_details = AlarmDetails::new(repeatable_key);
    }

    /// Stops the key that raised an alarm from closing it unread.
    pub(crate) fn protect_unread_alarm(&mut self, key: Key, previous_key_time: u64) -> KeyResult {
        let is_shown = self.ui.top_pane() == Some(Pane::Alarm);
        let is_quick_repeat = self.now < previous_key_time.saturating_add(SEEN_MIN);
        let is_ignored = self.ui.alarm_details.intercept(key, is_shown, is_quick_repeat);
        if !is_ignored {
            return Ok(());
        }
        let key_name = input::name(key);
        Err(format!("an invariant is violated: read this first, then {key_name} goes on").into())
    }

    /// Closes the alarm or the text, and restarts the clock if it was running. After an alarm, the current text reappears.
    pub(crate) fn dismiss_and_resume(&mut self) {
        self.ui.close_overlay();
        self.ui.text.is_closed = self.ui.alarm.is_none();
        self.ui.text.holds_up = false;
        self.ui.close_alarm_and_resume();
        self.report_search_result();
    }

    /// Warns if a run that is being opened already has a violation.
    pub(crate) fn warn_of_violation(simulation: &Simulation, ui: &mut Ui) {
        if let Some(violation) = simulation.violations().last() {
            ui.warn(violation.sentence());
        }
    }

    pub(crate) fn open_invariants(&mut self) {
        self.ui.open_pane(Pane::Invariants);
        if let Some(violation) = self.simulation.violations().first() {
            self.ui.pane_scroll_mut(Pane::Invariants).cursor = violation.invariant as usize;
        }
    }

    /// Goes to the last moment before the selected invariant was violated.
    pub(crate) fn go_before_violation(&mut self) {
        let Some(invariant) = selected_invariant(&self.ui) else {
            return;
        };
        self.ui.pause_clock();
        self.ui.close_overlay();
        self.ui.alarm = None;
        self.found = None;
        let outcome = self.simulation.go_before_violation(invariant).map(|_| ());
        self.ui.say(format!("right before {invariant} was violated: e runs that step"));
        self.report_travel(outcome);
    }
}
