//! Handlers for the invariant list: opening it, and going to the moment before a violation.

use crate::tui::overlays::lists::safety::selected_invariant;
use crate::tui::state::{App, Pane};

impl App {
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
