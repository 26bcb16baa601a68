//! Finds out what going forward or acting would do, without doing it.
//!
//! After going back, the steps already recorded ahead are the *known path*. Going forward replays them, and performs
//! new actions only at their end.
//!
//! A play can use unrealistic settings: no election timers, no no-op for new leaders, or messages lost on purpose.
//! Before the user's first action, ordinary statements undo these settings. These are the *takeover*
//! actions, after which the servers run on their own.

use super::attempt::Attempt;
use super::milestones::{Milestones, NoMilestone};
use super::narrator::Narrator;
use super::next_message::{Destination, NoMessage, count_steps};
use super::request_start::RequestMessages;
use super::steps_ahead::OFFER_STEPS_MAX;
use crate::raft::ids::{NodeId, Tick};
use crate::session::parts::chaos::Chaos;
use crate::session::parts::following::Servers;
use crate::session::parts::history::ObservedHistory;
use crate::session::parts::story::Story;
use crate::session::parts::story::auto_narration::SavedRun;
use crate::session::parts::student::Student;
use crate::sim::cluster::action::NetworkAction;
use crate::sim::cluster::event::Setting;
use crate::sim::cluster::{Action, EventBuffer};
use crate::sim::follow;
use crate::sim::history::{Moment, ReturnMark};
use crate::sim::play::Run;
use crate::sim::play::statement::Instruction;
use crate::sim::play::verbs::instruction_text;

/// How many upcoming actions [`Outlook::known_next_actions`] lists.
const LISTED_ACTIONS_MAX: usize = 4;
/// The shortest election timeout, in ticks, for servers of a play that has no election timers.
const ELECTION_TICKS_MIN: u64 = 10;
/// The shortest election timeout must also exceed this many heartbeat intervals.
const HEARTBEATS_PER_TIMEOUT: u64 = 3;

/// A view of what lies ahead of the current moment.
#[derive(Clone, Copy)]
pub struct Outlook<'a> {
    story: &'a Story,
    history: &'a ObservedHistory,
    pub(super) narrator: Narrator<'a>,
    student: &'a Student,
    pub(super) servers: Servers<'a>,
    chaos: Option<&'a Chaos>,
}

impl<'a> Outlook<'a> {
    pub(in crate::session) fn new(
        narrator: Narrator<'a>,
        student: &'a Student,
        servers: Servers<'a>,
        chaos: Option<&'a Chaos>,
    ) -> Self {
        Self { story: narrator.story, history: narrator.history, narrator, student, servers, chaos }
    }

    fn attempt(self) -> Option<Attempt<'a>> {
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
            && self.story.play().is_some_and(|open| open.shipped.is_none())
            // `cut_off_rest` starts another branch.
            && self.story.current_play_moment().branch == self.history.here().branch
    }

    pub(in crate::session) fn is_in_task_with_solution(self) -> bool {
        self.attempt().is_some_and(|attempt| attempt.has_solution())
    }

    /// Whether a server receives a message soon, if only time passes.
    pub(crate) fn has_next_message(self, server: NodeId) -> bool {
        self.count_steps_to_message(server, OFFER_STEPS_MAX).is_ok()
    }

    pub(in crate::session) fn count_steps_to_message(
        self,
        server: NodeId,
        steps_max: u64,
    ) -> Result<Destination<u64>, NoMessage> {
        count_steps(self.trial_copy(), self.chaos.cloned(), server, steps_max)
    }

    /// Whether a milestone comes soon, if only time passes.
    pub(crate) fn has_next_milestone(self) -> bool {
        self.count_steps_to_milestone(OFFER_STEPS_MAX).is_ok()
    }

    pub(in crate::session) fn count_steps_to_milestone(
        self,
        steps_max: u64,
    ) -> Result<u64, NoMilestone> {
        Milestones::new(self.history).count_steps_to_next(
            self.trial_copy(),
            self.chaos.cloned(),
            steps_max,
        )
    }

    /// Whether a return to the mark would change nothing.
    pub(crate) fn is_at_return_mark(self) -> bool {
        let branch = self.history.here().branch;
        self.history.return_mark().is_some_and(|mark| {
            self.history.is_at(mark.moment())
                && self.story.position() == mark.play_position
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

    /// Whether the user's next action would leave the story. Actions within a task do not, because the play expects
    /// them.
    pub fn would_leave_story(self) -> bool {
        let narrator = self.narrator;
        // A user who went back a little is still on the play's path.
        let is_on_path = self.history.is_at(narrator.fork_moment());
        let is_in_story =
            narrator.has_texts() && is_on_path && !self.narrator.player.is_running_play();
        // Acting after the end of a saved run continues that run.
        is_in_story
            && !narrator.is_saved_run()
            && self.attempt().is_none()
            && narrator.goal_ahead().is_none()
            && narrator.can_return_to_story()
    }

    pub(in crate::session) fn count_steps_to_request(
        self,
        messages: &RequestMessages,
    ) -> Option<u64> {
        messages.count_steps(self.trial_copy(), self.chaos.cloned())
    }

    /// Copies the current run for trying out an action. Performs the takeover if a real action would.
    pub(in crate::session) fn trial_copy(self) -> Run {
        let mut copy = self.history.current_run().clone();
        let actions = if follow::is_replay(self.history.view()) {
            self.servers.takeover_actions()
        } else {
            self.takeover_from_play()
        };
        for action in actions {
            copy.execute(&Instruction::act(action), &mut EventBuffer::default())
                .expect("these actions name only existing servers and valid settings");
        }
        copy
    }

    /// The actions that make the servers act on their own when the story is left.
    pub(in crate::session) fn takeover_from_play(self) -> Vec<Action> {
        if !self.would_leave_story() {
            return Vec::new();
        }
        let view = self.history.view();
        let settings = view.setup().node;
        let mut actions = Vec::new();
        // A textbook play follows Figure 2 exactly, so that its indexes can be checked. A no-op would shift them.
        if !settings.noop && !view.setup().is_textbook() {
            actions.push(Action::Set(Setting::Noop(true)));
        }
        if view.network().losses().next().is_some() {
            let stop_losing_messages = NetworkAction::Keep(None);
            actions.push(Action::Network(stop_losing_messages));
        }
        if settings.election_ticks.is_none() {
            let min = ELECTION_TICKS_MIN.max(HEARTBEATS_PER_TIMEOUT * settings.heartbeat_ticks + 1);
            let max = 2 * min - 1;
            actions.push(Action::Set(Setting::Election(Some((min, max)))));
        }
        actions
    }
}
