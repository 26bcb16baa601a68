//! Handles the user leaving a play's scripted path (its *story*) by acting on the cluster.
//!
//! A play can use unrealistic settings: no election timers, no no-op for new leaders, or messages lost on purpose.
//! Before the user's first action, ordinary statements undo these settings. This *wakes* the servers, which then run on
//! their own. [`super::surprises`] explains the consequences to the user.

use super::election_analysis::ElectionAnalysis;
use super::narrator::Narrator;
use crate::session::player::QueuedStatement;
use crate::session::simulation::Simulation;
use crate::sim::cluster::action::NetworkAction;
use crate::sim::cluster::event::Setting;
use crate::sim::cluster::{Action, EventBuffer};
use crate::sim::follow;
use crate::sim::history::Moment;
use crate::sim::play::Run;
use crate::sim::play::statement::Instruction;

/// The shortest election timeout, in ticks, for servers of a play that has no election timers.
const ELECTION_TICKS_MIN: u64 = 10;
/// The shortest election timeout must also exceed this many heartbeat intervals.
const HEARTBEATS_PER_TIMEOUT: u64 = 3;

/// The cluster at the moment when the user left the story.
#[derive(Clone, Debug)]
pub(super) struct StoryExit {
    moment: Moment,
    pub(super) run: Box<Run>,
    /// The analysis of the latest election since then.
    pub(super) election: Option<ElectionAnalysis>,
}

impl StoryExit {
    /// Where the current path leaves the story; `None` unless the user has acted since.
    pub(super) fn current(narrator: Narrator<'_>) -> Option<&Self> {
        let exit = narrator.story.exit.as_ref()?;
        (exit.moment == narrator.fork_moment() && narrator.has_diverged()).then_some(exit)
    }
}

#[doc(hidden)]
impl Simulation {
    /// Whether the user's next action would leave the story. Actions within a task do not, because the play expects
    /// them.
    pub fn would_leave_story(&self) -> bool {
        let narrator = self.narrator();
        // A user who went back a little is still on the play's path.
        let is_on_path = self.history.is_at(narrator.fork_moment());
        let is_in_story = narrator.has_texts() && is_on_path && !self.player.is_running_play();
        // Acting after the end of a saved run continues that run.
        is_in_story
            && !narrator.is_saved_run()
            && self.attempt().is_none()
            && narrator.goal_ahead().is_none()
            && narrator.can_return_to_story()
    }

    /// Copies the current run for trying out an action. Wakes the copy's servers if a real action would wake them.
    pub(in crate::session) fn trial_copy(&self) -> Run {
        let mut copy = self.history.current_run().clone();
        let actions = if follow::is_replay(self.view()) {
            self.takeover_actions()
        } else {
            self.actions_to_wake_servers()
        };
        for action in actions {
            copy.execute(&Instruction::act(action), &mut EventBuffer::default())
                .expect("these actions name only existing servers and valid settings");
        }
        copy
    }

    /// The actions that make the servers act on their own when the story is left.
    pub(in crate::session) fn actions_to_wake_servers(&self) -> Vec<Action> {
        if !self.would_leave_story() {
            return Vec::new();
        }
        let view = self.view();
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

    /// Leaves the story or the replay of real servers, ahead of a user's action. Returns whether actions were inserted
    /// to wake the servers. The user's action must be undone together with those.
    pub(in crate::session) fn prepare_user_action(&mut self) -> bool {
        let has_taken_over = self.take_over_from_processes();
        let has_left_story = self.leave_story();
        has_taken_over || has_left_story
    }

    /// Wakes the servers if the user's next action leaves the story, and returns whether that took any actions. If an
    /// exercise's task comes next in the play, starts that task instead.
    fn leave_story(&mut self) -> bool {
        if let Some(goal) = self.narrator().goal_ahead() {
            self.play_through(goal);
        }
        if !self.would_leave_story() {
            return false;
        }
        let actions = self.actions_to_wake_servers();
        self.story.exit = Some(StoryExit {
            moment: self.narrator().fork_moment(),
            run: Box::new(self.history.current_run().clone()),
            election: None,
        });
        for (index, action) in actions.iter().enumerate() {
            let undo_with_previous = index > 0;
            self.player.queue(QueuedStatement {
                undo_with_previous,
                is_hidden_setup: true,
                ..QueuedStatement::act(action.clone())
            });
        }
        self.run_until_idle();
        !actions.is_empty()
    }

    /// Recomputes, after time travel, the cluster at the moment when the story was left.
    pub(in crate::session) fn recompute_story_exit(&mut self) {
        let fork = self.narrator().fork_moment();
        let is_known = self.story.exit.as_ref().is_some_and(|exit| exit.moment == fork);
        if !is_known && self.narrator().has_texts() && self.narrator().has_diverged() {
            let run = self.history.run_at(fork).ok();
            self.story.exit =
                run.map(|run| StoryExit { moment: fork, run: Box::new(run), election: None });
        }
    }
}
