//! Tries on a copy of the run what acting or waiting would do.
//!
//! A play can use unrealistic settings: no election timers, no no-op for new leaders, or messages lost on purpose.
//! Before the user's first action, ordinary statements undo these settings. These are the *takeover*
//! actions, after which the servers run on their own.

use super::milestones::{Milestones, NoMilestone};
use super::next_message::{Destination, NoMessage, count_steps};
use super::outlook::Outlook;
use super::request_start::RequestMessages;
use super::steps_ahead::OFFER_STEPS_MAX;
use crate::raft::ids::NodeId;
use crate::sim::cluster::action::NetworkAction;
use crate::sim::cluster::event::Setting;
use crate::sim::cluster::{Action, EventBuffer};
use crate::sim::follow;
use crate::sim::play::Run;
use crate::sim::play::statement::Instruction;

/// The shortest election timeout, in ticks, for servers of a play that has no election timers.
const ELECTION_TICKS_MIN: u64 = 10;
/// The shortest election timeout must also exceed this many heartbeat intervals.
const HEARTBEATS_PER_TIMEOUT: u64 = 3;

impl Outlook<'_> {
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

    /// Whether the user's next action would leave the play. Actions within a task do not, because the play expects
    /// them.
    pub fn would_leave_play(self) -> bool {
        let narrator = self.narrator;
        // A user who went back a little is still on the play's path.
        let is_on_path = self.history.is_at(narrator.fork_moment());
        let is_on_play_path =
            narrator.has_texts() && is_on_path && !self.narrator.player.is_running_play();
        // Acting after the end of a saved run continues that run.
        is_on_play_path
            && !narrator.is_saved_run()
            && self.attempt().is_none()
            && narrator.goal_ahead().is_none()
            && narrator.can_return_to_play()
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

    /// The actions that make the servers act on their own when the play is left.
    pub(in crate::session) fn takeover_from_play(self) -> Vec<Action> {
        if !self.would_leave_play() {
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
