//! Starts and stops [`Chaos`], and performs its actions while the clock runs.

use crate::session::chaos::Chaos;
use crate::sim::cluster::event::Fact;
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
        self.ui.is_running = true;
        self.ui.say("chaos is on: space pauses, and :chaos turns it off");
        Ok(())
    }

    pub(in crate::tui::app) fn check_chaos(&self) -> Result<(), String> {
        if let Some(reason) = chaos_obstacle(&self.view()) {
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
    pub(super) fn let_chaos_act(&mut self, ticks: u64) -> u64 {
        // In the past, the clock repeats what chaos did then.
        if self.simulation.is_busy() || self.simulation.goes_on_as_before() {
            return ticks;
        }
        let Some(mut chaos) = self.simulation.chaos.take() else { return ticks };
        if let Some(reason) = chaos_obstacle(&self.view()) {
            self.ui.say(format!("chaos is off: it is not available {reason}"));
            return ticks;
        }
        let action = chaos.next_action(&self.simulation.facts());
        let idle_ticks = chaos.idle_ticks(self.simulation.view().now());
        let chaos = self.simulation.chaos.insert(chaos);
        let (Some(action), Some(report)) = (action, &chaos.report) else {
            return ticks.min(idle_ticks);
        };

        // Now has the report if it is on the screen, which leaves the key bar visible.
        let is_in_now = self.layout.place(Pane::Now).is_some() && !self.ui.presents;
        let has_warning = self.ui.status.as_ref().is_some_and(|status| status.is_alarm);
        if !is_in_now && !has_warning && is_readable(self.ui.preferences.speed()) {
            self.ui.say(format!("chaos {report}"));
        }
        let last_event = self.simulation.view().last_event();
        self.simulation.begin(action);
        self.work(ACTION_STEPS_MAX);
        let events =
            self.simulation.feed().newest_first().take_while(|event| event.id > last_event);
        if let Some(first) = events.last()
            && !matches!(first.fact, Fact::Asked { .. } | Fact::Restarted { .. })
        {
            let event = first.id;
            let moment = self.simulation.history().here();
            self.simulation.chaos_faults.entry(event).or_default().push(moment);
        }
        0
    }
}
