//! Switches between runs: opens a play or a file, and returns to a run of the [`RunStack`](crate::tui::state::RunStack).

use crate::session::course::practice::Problem;
use crate::session::course::shipped::numbered_lesson;
use crate::session::{ShippedPlay, Simulation, shipped_play};
use crate::tui::features::prompt::new_cluster;
use crate::tui::features::{find, reload};
use crate::tui::state::{App, OldRun, PromptKind, Run, is_worth_keeping};

impl App {
    /// Opens a built-in play, and sets the current run aside. Returns whether the play exists.
    pub fn open_play(&mut self, name: &str) -> bool {
        if let Some(Ok(problem)) = Problem::named(name, self.now) {
            self.switch_to(Simulation::open(problem.open()));
            return true;
        }
        // The lesson list shows numbers, so accept those too.
        let number = name.strip_prefix("lesson ").unwrap_or(name).parse::<usize>().ok();
        let lesson = number.and_then(numbered_lesson);
        let Some(play) = lesson.or_else(|| shipped_play(name)).and_then(ShippedPlay::open) else {
            return false;
        };
        self.switch_to(Simulation::open(play));
        true
    }

    /// Switches to the run loaded from a file, and sets the current one aside. On failure, reopens the prompt with the
    /// error. The open play's own file is reloaded instead.
    pub fn opened(&mut self, name: &str, result: Result<Simulation, String>) {
        if reload::file(self) == Ok(name) {
            reload::reload(self, result);
            return;
        }
        match result {
            Ok(simulation) => self.switch_to(simulation),
            Err(error) => {
                let prompt = self.ui.prompt.open(PromptKind::Command, &format!("open {name}"));
                // The user has not typed this line, so it gets no completions yet.
                prompt.offer(Vec::new());
                prompt.fail(error);
            }
        }
    }

    pub(crate) fn open_default_cluster(&mut self) {
        new_cluster::open_default(self);
    }

    /// Sets the current run aside, and opens this one.
    pub(crate) fn switch_to(&mut self, simulation: Simulation) {
        self.replace_simulation(simulation, OldRun::SetAside);
    }

    /// Opens a simulation in place of the current run.
    pub(crate) fn replace_simulation(&mut self, simulation: Simulation, old_run: OldRun) {
        // Set up the new run's UI state exactly as in a new window.
        let Self { simulation, mut ui, .. } = Self::new(simulation);
        ui.display.set_presenting(self.ui.display.presents());

        ui.prompt.inherit_textbook_mode(&self.ui.prompt);
        self.simulation.stop();
        self.ui.prompt.close();
        self.replace_run(Run { simulation, ui }, old_run);

        if let Some(notice) = self.close_surplus_runs() {
            self.ui.status.say_in_addition(notice);
        }
    }

    /// Returns to the previous run, from anywhere in the current one. Repeating this goes through all open runs.
    pub(crate) fn leave_play(&mut self) {
        if let Some((run, old_run)) = self.runs.take_previous(&self.simulation) {
            self.return_to(run, old_run);
        }
    }

    /// Returns to the run that was set aside last. Returns whether there is one.
    pub(crate) fn go_back_to_earlier_run(&mut self) -> bool {
        let Some(index) = self.runs.earlier_count().checked_sub(1) else { return false };
        for notice in self.return_to_earlier_run(index) {
            self.ui.status.say_in_addition(notice);
        }
        true
    }

    /// Returns to this run of the stack, and leaves all later ones. The caller must show the notices, which say where
    /// the user's work is now.
    #[must_use]
    pub(crate) fn return_to_earlier_run(&mut self, index: usize) -> Vec<&'static str> {
        let run = self.runs.take_earlier(index);
        let (old_run, notice) = if self.simulation.narrator().is_what_if() {
            (OldRun::Leave, Some("L then u reopens the edited run"))
        } else if is_worth_keeping(&self.simulation) {
            (OldRun::Leave, Some("L then u reopens the run that you left"))
        } else {
            (OldRun::Discard, None)
        };
        self.return_to(run, old_run);
        notice.into_iter().chain(self.close_surplus_runs()).collect()
    }

    fn return_to(&mut self, run: Run, old_run: OldRun) {
        self.simulation.stop();
        self.replace_run(run, old_run);
        self.ui.close_overlay();
        self.ui.clock.pause();
        self.ui.status.say("back in what was open before");
    }

    /// Makes a run the current one. Every change of the stack ends here.
    fn replace_run(&mut self, run: Run, old_run: OldRun) {
        find::forget_result(self);
        self.ui.what_if.cancel_analysis();
        self.ui.stepping.discard_message_report();
        let previous = Run {
            simulation: std::mem::replace(&mut self.simulation, run.simulation),
            ui: std::mem::replace(&mut self.ui, run.ui),
        };
        self.runs.put_away(previous, old_run);
        self.ui.lesson.forget_page();
        self.frame.forget_run();
        self.mark_unsettled();
    }

    /// Closes the oldest runs if too many are open. Returns a notice if any of them had the user's work.
    fn close_surplus_runs(&mut self) -> Option<&'static str> {
        let notice = if self.preferences.in_browser {
            "an old run was closed to make room"
        } else {
            "an old run was closed to make room: --last=N reopens recent runs"
        };
        self.runs.close_surplus().then_some(notice)
    }

    /// Fills the stack of a new window, from the bottom.
    pub(crate) fn restore_earlier_runs(&mut self, simulations: Vec<Simulation>) {
        for Self { simulation, mut ui, .. } in simulations.into_iter().map(Self::new) {
            ui.what_if.cancel_analysis();
            self.runs.restore(Run { simulation, ui });
        }
    }

    /// The other open runs, then the current one. Each comes with the name of the file that opens at its current
    /// moment, if any.
    pub fn into_runs(self) -> impl Iterator<Item = (Simulation, Option<String>)> {
        let current = Run { simulation: self.simulation, ui: self.ui };
        self.runs.into_runs().chain([current]).map(|Run { simulation, ui }| {
            let file_name = ui.saving.into_file_opening_at(simulation.history().here());
            (simulation, file_name)
        })
    }
}
