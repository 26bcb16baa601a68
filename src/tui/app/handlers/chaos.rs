//! Starts and stops [`Chaos`], and lets it act before each tick.

use crate::session::chaos::Chaos;
use crate::sim::history::Moment;
use crate::tui::features::menu::draw::chaos_obstacle;
use crate::tui::features::prompt::plan;
use crate::tui::state::tick_clock::is_readable;
use crate::tui::state::{App, Pane};

impl App {
    /// Starts the clock, with random faults and requests. The error says why that is not possible now.
    pub fn start_chaos(&mut self) -> Result<(), String> {
        plan::check_chaos(self)?;
        self.simulation.chaos = Some(Chaos::new(self.simulation.view()));
        self.ui.start_clock();
        self.ui.say("chaos is on: space pauses, and :chaos turns it off");
        Ok(())
    }

    pub(super) fn stop_chaos(&mut self) {
        self.simulation.chaos = None;
        self.ui.say("chaos is off");
    }

    /// Lets chaos act if a tick is about to begin, whether for the clock, a key or a command.
    pub(in crate::tui::app) fn run_chaos_before_tick(&mut self) {
        if self.simulation.chaos.is_none() || !self.simulation.is_chaos_turn() {
            return;
        }
        if let Some(reason) = chaos_obstacle(&self.view()) {
            self.simulation.chaos = None;
            self.ui.say(format!("chaos is off: it is not available {reason}"));
        }
        self.simulation.let_chaos_act();
    }

    /// Says what chaos has done since the given moment, if anything.
    pub(in crate::tui::app) fn report_chaos_since(&mut self, since: Moment) {
        let Some(Chaos { report: Some((report, moment)), .. }) = &self.simulation.chaos else {
            return;
        };
        let is_new = moment.steps > since.steps && self.simulation.history().has_passed(*moment);
        // While the clock runs, the Now pane shows the report. Repeating it in the status line would hide the key
        // hints.
        let shows_now_pane = self.layout.place(Pane::Now).is_some() && !self.ui.presents;
        let needs_status =
            !self.ui.is_running || (!shows_now_pane && is_readable(self.ui.preferences.speed()));
        if is_new && needs_status && !self.ui.has_warning() {
            self.ui.say(format!("chaos {report}"));
        }
    }
}
