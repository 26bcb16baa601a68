//! The stack of runs. Opening a play or a new cluster sets the current run aside, and the user can return to it.

use crate::session::course::practice::Problem;
use crate::session::course::shipped::numbered_lesson;
use crate::session::{ShippedPlay, Simulation, shipped_play};
use crate::tui::features::prompt::{new_cluster, plan};
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, Run, TextState};

/// The most earlier runs that are kept. The oldest is dropped first.
const EARLIER_RUNS_MAX: usize = 8;

/// What becomes of the current run when another takes its place.
#[derive(Clone, Copy)]
pub(crate) enum OldRun {
    /// It goes on top of the stack.
    SetAside,
    /// It goes to the bottom of the stack.
    SetAsideAsOldest,
    Discard,
}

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
        if plan::file_to_reload(self) == Ok(name) {
            self.reload(result);
            return;
        }
        match result {
            Ok(simulation) => self.switch_to(simulation),
            Err(error) => {
                self.ui.open_prompt(PromptKind::Verb, &format!("open {name}")).fail(error);
            }
        }
    }

    /// Starts textbook mode, without changing the current run.
    #[doc(hidden)]
    pub fn enter_textbook_mode(&mut self) {
        self.ui.is_textbook_mode = true;
    }

    /// Opens a cluster with the default settings.
    pub(crate) fn open_new_cluster(&mut self) {
        let is_textbook_mode = new_cluster::is_textbook_mode(self);
        self.switch_to(Simulation::new(new_cluster::defaults(is_textbook_mode)));
        self.ui.is_textbook_mode = is_textbook_mode;
    }

    /// Sets the current run aside, and opens this one.
    pub(crate) fn switch_to(&mut self, simulation: Simulation) {
        self.replace_simulation(simulation, OldRun::SetAside);
    }

    /// Opens a simulation in place of the current run.
    pub(super) fn replace_simulation(&mut self, simulation: Simulation, old_run: OldRun) {
        // Set up the new run's UI state exactly as in a new window.
        let Self { simulation, mut ui, pending_logs, .. } = Self::new(simulation);
        ui.presents = self.ui.presents;
        ui.scene.chosen = self.ui.scene.chosen;
        ui.is_textbook_mode = self.ui.is_textbook_mode;
        self.simulation.stop();
        self.ui.prompt = None;
        self.replace_run(Run { simulation, ui }, old_run);
        self.pending_logs = pending_logs;
    }

    /// Returns to the previous run, from anywhere in the current one.
    pub fn leave_play(&mut self) {
        let Some(mut run) = self.earlier_runs.pop() else { return };
        // Skip runs in which nothing was done.
        while run.simulation.history().tree().is_blank()
            && let Some(older) = self.earlier_runs.pop()
        {
            run = older;
        }
        // Keep the current run too, if the user did something in it.
        let has_user_actions =
            !self.simulation.narrator().is_in_play() && !self.simulation.history().is_at_start();
        self.return_to(
            run,
            if has_user_actions { OldRun::SetAsideAsOldest } else { OldRun::Discard },
        );
    }

    /// Returns to the run that was set aside last. Returns whether there is one.
    pub fn go_back_to_earlier_run(&mut self) -> bool {
        let Some(run) = self.earlier_runs.pop() else { return false };
        self.return_to(run, OldRun::Discard);
        true
    }

    fn return_to(&mut self, run: Run, old_run: OldRun) {
        self.replace_run(run, old_run);
        self.ui.close_overlay();
        self.ui.pause_clock();
        self.ui.say("back in what was open before");
    }

    /// Makes a run the current one, with the user's preferences. Every change of the stack ends here.
    fn replace_run(&mut self, run: Run, old_run: OldRun) {
        let mut previous = Run {
            simulation: std::mem::replace(&mut self.simulation, run.simulation),
            ui: std::mem::replace(&mut self.ui, run.ui),
        };
        self.ui.preferences.clone_from(&previous.ui.preferences);
        // Reset the text, so that it counts as just shown.
        self.ui.text = TextState::default();
        self.found = None;
        self.pending_logs = None;
        self.message_report = None;
        match old_run {
            OldRun::SetAside => self.push_earlier_run(previous),
            OldRun::SetAsideAsOldest => {
                previous.simulation.stop();
                self.earlier_runs.insert(0, previous);
            }
            OldRun::Discard => {}
        }
        // A view sees only the `Ui`.
        self.ui.earlier_runs = self.earlier_runs.len();
    }

    fn push_earlier_run(&mut self, run: Run) {
        self.earlier_runs.push(run);
        while self.earlier_runs.len() > EARLIER_RUNS_MAX {
            // A series of edits must not push out the run that it began with.
            let oldest_edit = self.earlier_runs[..EARLIER_RUNS_MAX].iter().position(Run::is_edit);
            self.earlier_runs.remove(oldest_edit.unwrap_or(0));
        }
    }
}
