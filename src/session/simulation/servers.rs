//! Replays the actions of the server processes that the session is [`Following`], and takes over from them.

use super::{Simulation, StatementOutcome};
use crate::session::parts::alarms::Alarms;
use crate::session::parts::following::Following;
use crate::session::parts::history::ObservedHistory;
use crate::session::parts::player::QueuedStatement;
use crate::session::parts::playhead::Playhead;
use crate::session::parts::student::Student;
use crate::sim::follow::{self, News};
use crate::sim::history::TravelError;

impl Simulation {
    /// Starts following the servers that record into `folder`. Their actions are replayed after the open play ends.
    #[doc(hidden)]
    pub fn join_servers(&mut self, folder: &str) {
        // Set the end now if it is known, because the user may go back before the first update arrives.
        let end = self.narrator().next_statement().is_none().then(|| self.history.here());
        self.following = Some(Following::new(folder, self.playhead.statements(), end));
    }

    /// Stores an update from the servers' records, and queues its actions for [`Self::replay_server_actions`]. Returns
    /// whether the screen needs redrawing.
    #[doc(hidden)]
    pub fn receive_server_news(&mut self, news: News) -> bool {
        self.following.as_mut().is_some_and(|following| following.receive(news))
    }

    /// Stops following the processes.
    #[doc(hidden)]
    pub fn leave_servers(&mut self) {
        if let Some(following) = &mut self.following {
            following.stop();
        }
    }

    /// Pauses or continues the replay. The processes themselves keep running.
    pub(crate) fn set_replay_paused(&mut self, is_paused: bool) {
        if let Some(following) = &mut self.following {
            following.set_paused(is_paused);
        }
    }

    /// Goes to the end of the processes' run.
    #[doc(hidden)]
    pub fn return_to_servers(&mut self) -> Result<(), TravelError> {
        match self.servers().end_of_run() {
            Some(end) => self.go_to(end),
            None => Ok(()),
        }
    }

    /// If the run is a replay of processes, lets the simulated servers act on their own from now on. Returns whether
    /// it has queued any actions.
    pub(super) fn take_over_from_processes(&mut self) -> bool {
        if self.player.is_running() || !follow::is_replay(self.view()) {
            return false;
        }
        self.player.queue_takeover(self.servers().takeover_actions());
        if let Some(following) = &mut self.following {
            following.take_over(&self.history);
        }
        self.player.is_running()
    }

    /// Replays up to `actions_max` queued actions, if the user is at the end of the recorded run. Returns any alarms.
    #[doc(hidden)]
    pub fn replay_server_actions(&mut self, actions_max: usize) -> Vec<StatementOutcome> {
        let mut alarms = Vec::new();
        if self.is_busy() {
            return alarms;
        }
        let here = self.history.here();
        let has_play_ended = self.narrator().next_statement().is_none();
        let Some(following) = &mut self.following else { return alarms };
        let Some(actions) = following.take_actions(actions_max, here, has_play_ended) else {
            return alarms;
        };
        for action in actions {
            alarms.extend(self.run_to_completion(QueuedStatement::act(action)));
        }
        if self.following.as_ref().is_some_and(|following| following.keeps_too_much(&self.history))
        {
            self.drop_older_half();
        }
        if let Some(following) = &mut self.following {
            following.set_end(self.history.here());
        }
        alarms
    }

    /// Runs a statement to its end, and returns its alarms.
    fn run_to_completion(&mut self, queued: QueuedStatement) -> Vec<StatementOutcome> {
        let mut alarms = Vec::new();
        self.player.queue(queued);
        while self.player.is_running() {
            if let Some(alarm @ StatementOutcome::Broken(_)) = self.work_without_chaos(usize::MAX) {
                alarms.push(alarm);
            }
        }
        alarms
    }

    /// Drops the first half of the history, and keeps the cluster and clock at that point as the new start.
    fn drop_older_half(&mut self) {
        // This fails only through an internal bug, which is reported when the user goes back.
        let Ok((history, second_half)) = self.history.without_its_first_half() else { return };
        self.history = ObservedHistory::new(history);
        self.playhead = Playhead::default();
        self.alarms = Alarms::default();
        self.student = Student::default();
        if let Some(following) = &mut self.following {
            following.keep_only(&second_half);
        }
        for instruction in second_half {
            // These alarms have been reported already.
            drop(self.run_to_completion(QueuedStatement::new(instruction.into())));
        }
    }
}
