//! Starts and stops [`Chaos`], and performs its actions as time passes.

use crate::session::chaos::Chaos;
use crate::tui::overlays::lists::actions::chaos_obstacle;
use crate::tui::state::tick_clock::is_readable;
use crate::tui::state::{App, Pane};

/// More steps than any action of chaos takes.
const ACTION_STEPS_MAX: usize = 100;

impl App {
    /// Starts the clock, with random faults and requests. The error says why that is not possible now.
    #[doc(hidden)]
    pub fn start_chaos(&mut self) -> Result<(), String> {
        self.check_chaos()?;
        self.simulation.chaos = Some(Chaos::new(self.simulation.view()));
        self.ui.start_clock();
        self.ui.say("chaos is on: space pauses, and :chaos turns it off");
        Ok(())
    }

    pub(in crate::tui::app) fn check_chaos(&self) -> Result<(), String> {
        let before_task = self.simulation.narrator().goal_ahead().map(|_| "just before a task");
        if let Some(reason) = chaos_obstacle(&self.view()).or(before_task) {
            return Err(format!("chaos is not available {reason}"));
        }
        Ok(())
    }

    pub(in crate::tui::app) fn stop_chaos(&mut self) {
        self.simulation.chaos = None;
        self.ui.say("chaos is off");
    }

    /// Gives chaos its turn before ticks pass. Returns how many of them may pass: none if it has acted, so that the action
    /// gets a frame of its own.
    pub(super) fn run_chaos_before_ticks(&mut self, ticks: u64) -> u64 {
        // In the past, the clock repeats what chaos did then.
        if self.simulation.is_busy() || self.simulation.replays_known_path() {
            return ticks;
        }
        let Some(mut chaos) = self.simulation.chaos.take() else { return ticks };
        if let Some(reason) = chaos_obstacle(&self.view()) {
            self.ui.say(format!("chaos is off: it is not available {reason}"));
            return ticks;
        }
        let choice = chaos.next_action(&self.simulation.facts());
        let Some((action, report)) = choice else {
            let idle_ticks = chaos.idle_ticks(self.simulation.view().now());
            self.simulation.chaos = Some(chaos);
            return ticks.min(idle_ticks);
        };

        // While the clock runs, Now has the report if it is on the screen, which leaves the key bar visible.
        let is_in_now = self.layout.place(Pane::Now).is_some() && !self.ui.presents;
        let needs_status =
            !self.ui.is_running || (!is_in_now && is_readable(self.ui.preferences.speed()));
        if needs_status && !self.ui.has_warning() {
            self.ui.say(format!("chaos {report}"));
        }
        let last_event = self.simulation.view().last_event();
        self.simulation.queue_action(action);
        self.work(ACTION_STEPS_MAX);
        self.simulation.attribute_to_chaos(last_event);
        chaos.report = Some((report, self.simulation.history().here()));
        self.simulation.chaos = Some(chaos);
        0
    }

    /// Gives chaos its turn before a tick or a step by hand. Returns whether it has acted.
    pub(super) fn run_chaos_before_step(&mut self) -> bool {
        if self.ui.alarm.is_some() || self.simulation.has_requested_work() {
            return false;
        }
        self.ui.pause_clock();
        self.run_chaos_before_ticks(1) == 0
    }
}
