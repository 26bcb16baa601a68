//! The stack of runs. Opening a play or a new cluster sets the current run aside, and the user can return to it.
//!
//! A run with the user's work is never closed silently. If the user returns from it, it stays open as a *left* run. Left
//! runs are not on the stack, so that undo does not lead into them.

use crate::session::course::practice::Problem;
use crate::session::course::shipped::numbered_lesson;
use crate::session::{ShippedPlay, Simulation, given_state, reloading, shipped_play};
use crate::tui::features::prompt::{new_cluster, plan};
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, Run, TextState};

/// The most earlier runs that are kept, and the most left runs. The oldest is closed first.
const RUNS_MAX: usize = 8;

/// What becomes of the current run when another takes its place.
#[derive(Clone, Copy)]
pub(crate) enum OldRun {
    /// It goes on top of the stack.
    SetAside,
    /// It goes to the bottom of the stack.
    SetAsideAsOldest,
    /// It becomes the newest of the left runs.
    Leave,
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
                self.ui.open_prompt(PromptKind::Command, &format!("open {name}")).fail(error);
            }
        }
    }

    /// Starts textbook mode, without changing the current run.
    pub(crate) fn enter_textbook_mode(&mut self) {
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
        if let Some(notice) = self.close_surplus_runs() {
            self.ui.say_in_addition(notice);
        }
    }

    /// Returns to the previous run, from anywhere in the current one. Repeating this goes through all open runs.
    pub(crate) fn leave_play(&mut self) {
        if let Some(run) = self.left_runs.pop_if(|_| self.has_just_left_run) {
            self.return_to(run, OldRun::SetAside);
            return;
        }
        for mut run in self.left_runs.drain(..).rev() {
            // The run below it on the stack is not its original.
            run.ui.log_panes.has_original_run = false;
            self.earlier_runs.insert(0, run);
        }
        let Some(mut run) = self.earlier_runs.pop() else { return };
        // Skip runs in which nothing was done.
        while run.simulation.history().tree().is_blank()
            && !is_worth_keeping(&run.simulation)
            && let Some(older) = self.earlier_runs.pop()
        {
            run = older;
        }
        let is_kept = is_worth_keeping(&self.simulation);
        self.return_to(run, if is_kept { OldRun::SetAsideAsOldest } else { OldRun::Discard });
    }

    /// Returns to the run that was set aside last. Returns whether there is one.
    pub(crate) fn go_back_to_earlier_run(&mut self) -> bool {
        let Some(index) = self.earlier_runs.len().checked_sub(1) else { return false };
        for notice in self.return_to_earlier_run(index) {
            self.ui.say_in_addition(notice);
        }
        true
    }

    /// Returns to this run of the stack, and leaves all later ones. The caller must show the notices, which say where
    /// the user's work is now.
    #[must_use]
    pub(crate) fn return_to_earlier_run(&mut self, index: usize) -> Vec<&'static str> {
        let skipped = self.earlier_runs.drain(index + 1..);
        self.left_runs.extend(skipped.filter(|run| is_worth_keeping(&run.simulation)));
        let run = self.earlier_runs.remove(index);
        let (old_run, notice) = if given_state::is_what_if(&self.simulation) {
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
        self.ui.pause_clock();
        self.ui.say("back in what was open before");
    }

    /// Makes a run the current one, with the user's preferences. Every change of the stack ends here.
    fn replace_run(&mut self, run: Run, old_run: OldRun) {
        let previous = Run {
            simulation: std::mem::replace(&mut self.simulation, run.simulation),
            ui: std::mem::replace(&mut self.ui, run.ui),
        };
        self.ui.preferences.clone_from(&previous.ui.preferences);
        // Reset the text, so that it counts as just shown.
        self.ui.text = TextState::default();
        self.found = None;
        self.pending_logs = None;
        self.message_report = None;
        self.run_switches += 1;
        self.has_just_left_run = matches!(old_run, OldRun::Leave);
        match old_run {
            OldRun::SetAside => self.earlier_runs.push(previous),
            OldRun::SetAsideAsOldest => self.earlier_runs.insert(0, previous),
            OldRun::Leave => self.left_runs.push(previous),
            OldRun::Discard => {}
        }
        self.count_runs();
    }

    /// Closes the oldest runs if too many are open. Returns a notice if any of them had the user's work.
    fn close_surplus_runs(&mut self) -> Option<&'static str> {
        let surplus = self.left_runs.len().saturating_sub(RUNS_MAX);
        let mut closed: Vec<_> = self.left_runs.drain(..surplus).collect();
        while self.earlier_runs.len() > RUNS_MAX {
            // A series of edits must not push out the run that it began with.
            let oldest_edit = self.earlier_runs[..RUNS_MAX].iter().position(Run::is_edit);
            closed.push(self.earlier_runs.remove(oldest_edit.unwrap_or(0)));
        }
        self.count_runs();
        let notice = if self.ui.preferences.in_browser {
            "an old run was closed to make room"
        } else {
            "an old run was closed to make room: --last=N reopens recent runs"
        };
        closed.iter().any(|run| is_worth_keeping(&run.simulation)).then_some(notice)
    }

    /// The runs besides the current one that would be a loss, oldest first.
    pub(crate) fn other_runs_with_work(&self) -> impl Iterator<Item = &Simulation> {
        let runs = self.left_runs.iter().chain(&self.earlier_runs);
        runs.map(|run| &run.simulation).filter(|simulation| is_worth_keeping(simulation))
    }

    /// Fills the stack of a new window, from the bottom.
    pub(crate) fn restore_earlier_runs(&mut self, simulations: Vec<Simulation>) {
        for Self { simulation, ui, .. } in simulations.into_iter().map(Self::new) {
            self.earlier_runs.push(Run { simulation, ui });
        }
        self.count_runs();
    }

    /// A view sees only the `Ui`.
    fn count_runs(&mut self) {
        self.ui.earlier_runs = self.earlier_runs.len();
        self.ui.left_runs = self.left_runs.len();
    }
}

/// Whether the user has entered a run's first state, or has done something in it on any branch.
fn is_worth_keeping(simulation: &Simulation) -> bool {
    let is_outside_play =
        !simulation.narrator().is_in_play() && !simulation.history().is_at_start();
    is_outside_play
        || reloading::has_user_work(simulation)
        || given_state::start_play(simulation).is_some()
}
