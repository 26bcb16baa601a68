//! Finds out what going forward would do, without doing it.
//!
//! After going back, the steps already recorded ahead are the *known path*. Going forward replays them, and performs
//! new actions only at their end.

use super::attempt::Attempt;
use super::narrator::Narrator;
use crate::raft::ids::Tick;
use crate::session::parts::chaos::Chaos;
use crate::session::parts::following::Servers;
use crate::session::parts::history::ObservedHistory;
use crate::session::parts::playhead::Playhead;
use crate::session::parts::playhead::auto_narration::SavedRun;
use crate::session::parts::student::Student;
use crate::sim::follow;
use crate::sim::history::{Moment, ReturnMark};
use crate::sim::play::verbs::instruction_text;

/// How many upcoming actions [`Outlook::known_next_actions`] lists.
const LISTED_ACTIONS_MAX: usize = 4;

/// A view of what lies ahead of the current moment.
#[derive(Clone, Copy)]
pub struct Outlook<'a> {
    playhead: &'a Playhead,
    pub(super) history: &'a ObservedHistory,
    pub(super) narrator: Narrator<'a>,
    student: &'a Student,
    pub(super) servers: Servers<'a>,
    pub(super) chaos: Option<&'a Chaos>,
}

impl<'a> Outlook<'a> {
    pub(in crate::session) fn new(
        narrator: Narrator<'a>,
        student: &'a Student,
        servers: Servers<'a>,
        chaos: Option<&'a Chaos>,
    ) -> Self {
        Self {
            playhead: narrator.playhead,
            history: narrator.history,
            narrator,
            student,
            servers,
            chaos,
        }
    }

    pub(super) fn attempt(self) -> Option<Attempt<'a>> {
        Attempt::current(self.narrator, self.student)
    }

    /// Whether the user is in the past: later steps of this path are known.
    pub(in crate::session) fn is_in_past(self) -> bool {
        !self.narrator.player.is_running() && self.history.has_future()
    }

    /// Whether going forward replays the known path instead of performing a new action. In a task, the model solution
    /// is never replayed, because it would count as the student's own work.
    pub(crate) fn replays_known_path(self) -> bool {
        if !self.is_in_past() {
            return false;
        }
        if self.is_in_task_with_solution() && self.narrator.is_play_ahead() {
            return false;
        }
        // An action that was just undone is not repeated, unless it is the play's.
        let is_undone_action_ahead =
            self.history.is_undone_action_next() && !self.narrator.is_play_ahead();
        !is_undone_action_ahead
    }

    /// Lists the user's actions that going forward will replay. Returns `None` if only ticks lie ahead, or if the
    /// actions come from a play or from real servers.
    pub fn known_next_actions(self) -> Option<String> {
        let is_users_path = !self.narrator.is_in_saved_run()
            && !self.narrator.is_play_ahead()
            && !follow::is_replay(self.history.view());
        if !is_users_path || !self.replays_known_path() {
            return None;
        }
        let instructions = self.history.actions_ahead().filter_map(|record| record.what());
        let texts: Vec<_> = instructions
            .take(LISTED_ACTIONS_MAX)
            .map(|instruction| instruction_text(&instruction))
            .collect();
        if texts.is_empty() {
            return None;
        }
        Some(texts.join("; "))
    }

    /// The first recorded action that going forward repeats, and its tick. Predictions do not know of it.
    pub(crate) fn repeated_action(self) -> Option<(String, Tick)> {
        if !self.replays_known_path() {
            return None;
        }
        let mut records = self.history.actions_ahead();
        records.find_map(|record| Some((instruction_text(&record.what()?), record.from.tick)))
    }

    /// Whether going forward repeats an action at this tick or earlier, and so may contradict a prediction for it.
    pub(crate) fn repeats_action_by(self, tick: Tick) -> bool {
        self.repeated_action().is_some_and(|(_, action_tick)| action_tick <= tick)
    }

    /// The end of what lies ahead, including actions that were undone. Where an undone experiment and the rest of the
    /// open play both lie ahead, the play counts.
    pub(crate) fn end_of_path(self) -> Moment {
        let here = self.history.here();
        let is_back_in_play = !self.replays_known_path() && self.has_own_play();
        let end = if is_back_in_play { here } else { self.history.end_of(here.branch) };
        // After an undo in a replay, the current branch is the undone experiment, but `n` goes on in the saved run.
        let saved_end = self.narrator.saved_run().filter(SavedRun::is_on_path).map(|run| run.end());
        saved_end
            .filter(|it| it.steps > end.steps || !self.history.tree().passes(end.branch, *it))
            .unwrap_or(end)
    }

    /// Whether the rest of the user's own play lies ahead, and has not run yet. A lesson must not be given away.
    pub(crate) fn has_own_play(self) -> bool {
        let narrator = self.narrator;
        narrator.can_continue()
            && !narrator.is_lesson()
            && self.playhead.play().is_some_and(|open| open.shipped.is_none())
            // `cut_off_rest` starts another branch.
            && self.playhead.current_play_moment().branch == self.history.here().branch
    }

    pub(in crate::session) fn is_in_task_with_solution(self) -> bool {
        self.attempt().is_some_and(|attempt| attempt.has_solution())
    }

    /// Whether a return to the mark would change nothing.
    pub(crate) fn is_at_return_mark(self) -> bool {
        let branch = self.history.here().branch;
        self.history.return_mark().is_some_and(|mark| {
            self.history.is_at(mark.moment())
                && self.playhead.position() == mark.play_position
                && self.history.branch_ending_at(self.path_end_after(mark)) == Some(branch)
        })
    }

    /// The last moment to replay after a return to the mark. The later steps of server processes are included, because
    /// they are not an experiment.
    pub(in crate::session) fn path_end_after(self, mark: ReturnMark) -> Moment {
        let is_after_mark = |end: &Moment| {
            end.steps >= mark.steps && self.history.tree().passes(end.branch, mark.moment())
        };
        self.servers.end_of_run().filter(is_after_mark).unwrap_or(mark.path_end)
    }
}
