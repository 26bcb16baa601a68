//! The open runs besides the current one. Opening a play or a new cluster sets the current run aside, on a stack.
//!
//! A run with the user's work is never closed silently. If the user returns from it, it stays open as a *left* run. Left
//! runs are not on the stack, so that undo does not lead into them.

use super::Ui;
use crate::session::{Simulation, reloading};

/// The most earlier runs that are kept, and the most left runs. The oldest is closed first.
const RUNS_MAX: usize = 8;

/// A simulation with its UI state.
#[derive(Clone, Debug)]
pub(crate) struct Run {
    pub(crate) simulation: Simulation,
    pub(crate) ui: Ui,
}

impl Run {
    /// Whether this run began with an edit of the run before it.
    pub(crate) fn is_edit(&self) -> bool {
        self.simulation.narrator().is_what_if() && self.ui.what_if.has_original_run()
    }
}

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

#[derive(Clone, Debug, Default)]
pub struct RunStack {
    /// Runs that were set aside to open another, oldest first.
    earlier: Vec<Run>,
    /// Runs that the user has left, but that stay open because they hold work. Oldest first.
    left: Vec<Run>,
    /// The last of `left` is the run that was open before the current one.
    has_just_left: bool,
    switch_count: u64,
}

impl RunStack {
    /// The runs that were set aside, oldest first.
    pub(crate) fn earlier(&self) -> &[Run] {
        &self.earlier
    }

    pub fn earlier_count(&self) -> usize {
        self.earlier.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.earlier.is_empty() && self.left.is_empty()
    }

    /// How often another run has taken the place of the current one.
    pub(crate) fn switch_count(&self) -> u64 {
        self.switch_count
    }

    /// The runs that were left, and then those that were set aside.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Run> {
        self.left.iter().chain(&self.earlier)
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Run> {
        self.left.iter_mut().chain(&mut self.earlier)
    }

    pub(crate) fn into_runs(self) -> impl Iterator<Item = Run> {
        self.left.into_iter().chain(self.earlier)
    }

    /// The runs that would be a loss.
    pub(crate) fn with_work(&self) -> impl Iterator<Item = &Simulation> {
        self.iter().map(|run| &run.simulation).filter(|simulation| is_worth_keeping(simulation))
    }

    /// Adds a run that an earlier window had set aside.
    pub(crate) fn restore(&mut self, run: Run) {
        self.earlier.push(run);
    }

    /// Takes in the run that was the current one until now.
    pub(crate) fn put_away(&mut self, run: Run, destination: OldRun) {
        self.switch_count += 1;
        self.has_just_left = matches!(destination, OldRun::Leave);
        match destination {
            OldRun::SetAside => self.earlier.push(run),
            OldRun::SetAsideAsOldest => self.earlier.insert(0, run),
            OldRun::Leave => self.left.push(run),
            OldRun::Discard => {}
        }
    }

    /// Takes the run that was open before `current`, and says what should become of `current`. Repeating this goes
    /// through all open runs.
    pub(crate) fn take_previous(&mut self, current: &Simulation) -> Option<(Run, OldRun)> {
        if let Some(run) = self.left.pop_if(|_| self.has_just_left) {
            return Some((run, OldRun::SetAside));
        }
        for mut run in self.left.drain(..).rev() {
            // The run below it on the stack is not its original.
            run.ui.what_if.set_has_original_run(false);
            self.earlier.insert(0, run);
        }
        let mut run = self.earlier.pop()?;
        // Skip runs in which nothing was done.
        while run.simulation.history().tree().is_blank()
            && !is_worth_keeping(&run.simulation)
            && let Some(older) = self.earlier.pop()
        {
            run = older;
        }
        let is_kept = is_worth_keeping(current);
        Some((run, if is_kept { OldRun::SetAsideAsOldest } else { OldRun::Discard }))
    }

    /// Takes the run at this position of the stack, and leaves all later ones.
    pub(crate) fn take_earlier(&mut self, index: usize) -> Run {
        let skipped = self.earlier.drain(index + 1..);
        self.left.extend(skipped.filter(|run| is_worth_keeping(&run.simulation)));
        self.earlier.remove(index)
    }

    /// Moves the run at this position to the top of the stack, and returns its new position.
    pub(crate) fn move_to_top(&mut self, index: usize) -> usize {
        self.earlier[index..].rotate_left(1);
        self.earlier.len() - 1
    }

    /// Closes the oldest runs if too many are open. Returns whether any of them had the user's work.
    pub(crate) fn close_surplus(&mut self) -> bool {
        let surplus = self.left.len().saturating_sub(RUNS_MAX);
        let mut closed: Vec<_> = self.left.drain(..surplus).collect();
        while self.earlier.len() > RUNS_MAX {
            // A series of edits must not push out the run that it began with.
            let oldest_edit = self.earlier[..RUNS_MAX].iter().position(Run::is_edit);
            closed.push(self.earlier.remove(oldest_edit.unwrap_or(0)));
        }
        closed.iter().any(|run| is_worth_keeping(&run.simulation))
    }
}

/// Whether the user has entered a run's first state, or has done something in it on any branch.
pub(crate) fn is_worth_keeping(simulation: &Simulation) -> bool {
    let is_outside_play =
        !simulation.narrator().is_in_play() && !simulation.history().is_at_start();
    is_outside_play
        || reloading::has_user_work(simulation)
        || simulation.narrator().start_play().is_some()
}
