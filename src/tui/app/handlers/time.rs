//! Time travel: back and forth by ticks and steps, and to a mark or a tick.

use super::actions::NEW_BRANCH;
use crate::raft::ids::Tick;
use crate::session::Simulation;
use crate::sim::cluster::Action;
use crate::sim::history::{Moment, TravelError};
use crate::tui::features::prompt::plan::{check_mark_name, unknown_moment};
use crate::tui::features::{alarm, lesson};
use crate::tui::parsers::moment::Destination;
use crate::tui::state::App;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::KeyResult;
use crate::tui::view_model::keymap::BindingId;

/// In the Why pane, Left or Right crosses the whole run in this many presses.
const SCRUB_PRESSES: u64 = 20;

impl App {
    /// Moves in time, by a tick, a step or an action.
    pub(crate) fn move_in_time(
        &mut self,
        movement: impl FnOnce(&mut Simulation) -> Result<(), TravelError>,
    ) -> KeyResult {
        alarm::close_to_act(self);
        self.check_idle()?;
        self.ui.pause_clock();
        let result = movement(&mut self.simulation);
        self.report_travel(result);
        Ok(())
    }

    /// Moves forward with `movement`, which either retraces the history or performs `action`. Says so if that starts a new
    /// branch.
    pub(crate) fn move_forward(
        &mut self,
        movement: fn(&mut Simulation) -> Result<(), TravelError>,
        action: Action,
    ) -> KeyResult {
        // If an alarm has paused some work, closing the alarm is enough to resume it.
        if self.simulation.has_requested_work() && self.ui.alarm.take().is_some() {
            return Ok(());
        }
        let will_fork = !self.simulation.replays_known_path() && self.would_fork(action);
        self.move_in_time(movement)?;
        if will_fork {
            self.ui.say_as_fallback(NEW_BRANCH);
        }
        Ok(())
    }

    pub(in crate::tui::app) fn advance_one_tick(&mut self) -> KeyResult {
        let simulation = &self.simulation;
        let has_stopped = !simulation.is_busy() && !simulation.is_in_past();
        if self.ui.alarm.is_some() && has_stopped && simulation.view().is_mid_tick() {
            // Finish the tick that the alarm interrupted, without starting another.
            self.ui.alarm = None;
            self.simulation.queue_action(Action::Tick(0));
            return Ok(());
        }
        self.move_forward(Simulation::tick, Action::Tick(1))
    }

    /// Starts a new branch here, so that later actions are not repeated.
    pub(crate) fn fork(&mut self) {
        self.ui.alarm = None;
        let result = self.simulation.cut_off_rest();
        self.ui.say("what lay ahead will not be repeated: B shows it");
        self.report_travel(result);
    }

    pub(crate) fn go_back_one_tick(&mut self) -> KeyResult {
        let is_in_first_tick = self.simulation.view().now() == Tick(0);
        let task_start = self.simulation.attempt().map(|attempt| attempt.start());
        if task_start.is_some_and(|start| self.simulation.history().is_at(start)) {
            return Err("this is the start of the task: N goes back in the lesson".into());
        }
        self.move_in_time(|simulation| {
            // Within the first tick, going back a tick would return to the start and discard everything.
            if is_in_first_tick {
                simulation.undo()?;
            } else {
                simulation.tick_back()?;
            }
            // Never go back past the start of the task.
            match task_start {
                Some(start) if !simulation.history().has_passed(start) => simulation.go_to(start),
                _ => Ok(()),
            }
        })?;
        let is_between_texts =
            self.simulation.narrator().is_lesson() && self.simulation.page().is_none();
        if is_between_texts {
            self.ui.say_as_fallback("you are between two pages of the lesson: n goes on");
        }
        Ok(())
    }

    /// Returns to the live state of the server processes that the window follows.
    pub(in crate::tui::app) fn return_to_servers(&mut self) -> KeyResult {
        self.move_in_time(Simulation::return_to_servers)
    }

    /// Advances the running clock, unless other work is pending.
    pub fn pass_ticks(&mut self, count: u64) {
        self.ui.schedule_status_expiry(self.now, self.simulation.view().leader());
        if count == 0 {
            return;
        }
        let was_at_end = self.simulation.saved_run().is_some_and(|run| run.is_at_end());
        let result = self.simulation.queue_auto_ticks(count);
        // Playback of a saved run stops where it was saved.
        if !was_at_end && self.simulation.saved_run().is_some_and(|run| run.is_at_end()) {
            self.ui.pause_clock();
        }
        self.report_travel(result);
    }

    /// Moves back or forward by a fraction of the whole run, for Left and Right in the Why pane.
    pub(crate) fn scrub(&mut self, motion: Motion) {
        let now = self.simulation.view().now().0;
        let end = self.simulation.history().end_tick().0;
        let stride = (end / SCRUB_PRESSES).max(1);
        match motion {
            Motion::Left if now == 0 => self.ui.say("this is the start of the run"),
            Motion::Left => self.go_to_tick(Tick(now.saturating_sub(stride))),
            _ if now == end => self.ui.say("this is the end of the run: s goes on"),
            _ => self.go_to_tick(Tick((now + stride).min(end))),
        }
    }

    pub(crate) fn go_to_tick(&mut self, tick: Tick) {
        self.ui.pause_clock();
        let result = self.simulation.go_to_tick(tick);
        self.report_travel(result);
    }

    /// Marks the current moment as the one to return to, and names it unless `name` is empty.
    pub(crate) fn mark(&mut self, name: &str) -> Result<(), String> {
        let name = name.trim();
        check_mark_name(name)?;
        self.simulation.set_return_mark();
        self.ui.log_panes.note_mark((!self.ui.follows_leader).then_some(self.ui.selected));
        let key = self.view().keymap.key_name(BindingId::Return);
        if name.is_empty() {
            self.ui.say(format!("this moment is marked: {key} returns to it"));
        } else {
            self.simulation.mark(name);
            self.ui.say(format!("this moment is now called {name}: {key} or ' returns to it"));
        }
        Ok(())
    }

    pub(super) fn go_to_destination(&mut self, destination: &Destination) -> Result<(), String> {
        match destination {
            Destination::Named(name) => self.go_to_mark(name)?,
            Destination::Tick(tick) => {
                let end = self.simulation.history().end_tick();
                self.go_to_tick(*tick);
                if end < *tick {
                    self.ui.say(format!("the run ends at tick {end} so far"));
                }
            }
        }
        Ok(())
    }

    fn go_to_mark(&mut self, name: &str) -> Result<(), String> {
        let is_mark_of_play =
            self.simulation.go_to_mark_of_play(name).map_err(|error| error.to_string())?;
        if is_mark_of_play {
            lesson::pause_for_text(self);
            return Ok(());
        }
        let history = self.simulation.history();
        let here = history.here();
        let target = match name {
            "start" => Some(Moment { steps: 0, ..here }),
            "end" => Some(history.end_of(here.branch)),
            _ => history.marks().find(|(mark, _)| *mark == name).map(|(_, moment)| moment),
        };
        let moment = target.ok_or_else(|| unknown_moment(name))?;
        self.ui.pause_clock();
        let result = self.simulation.go_to(moment);
        self.report_travel(result);
        Ok(())
    }

    /// Shows the error of a move in time, or else any violations that the move has come across.
    pub(crate) fn report_travel(&mut self, result: Result<(), TravelError>) {
        if let Err(error) = result {
            self.ui.pause_clock();
            self.ui.warn(error.to_string());
        } else if let Some(outcome) = self.simulation.take_new_violations() {
            self.report(outcome);
        }
    }
}
