//! Follows real server processes live, by replaying their recorded actions in the simulator.
//!
//! New actions are queued, and are replayed only while the user is at the end of the recorded run. If the user goes
//! back or acts, the queue waits until they return. Acting is a *takeover*: from then on, that branch is simulated.

pub(crate) mod kept_steps;

use super::course::lesson::Student;
use super::feed::reports::Reports;
use super::player::QueuedStatement;
use super::simulation::{Simulation, StatementOutcome};
use super::story::Story;
use crate::raft::ids::Tick;
use crate::raft::node::event::words::Actor;
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::event::{Cause, EventId};
use crate::sim::cluster::{Action, ClusterEvent};
use crate::sim::follow::{self, News, Stall};
use crate::sim::history::{Moment, TravelError};
use crate::sim::play::Instruction;
use kept_steps::{action_bytes, step_bytes_max};
use std::collections::VecDeque;

/// The state of following server processes.
#[derive(Clone, Debug, Default)]
pub(super) struct Following {
    /// The folder with the servers' records.
    folder: String,
    /// Whether the user has stopped following the servers.
    is_stopped: bool,
    /// Whether new actions wait in the backlog, so that the moment on screen stays.
    is_paused: bool,
    /// The recorded actions that have not been replayed yet.
    backlog: VecDeque<Action>,
    /// Estimated memory of the backlog, and of the steps kept for going back.
    backlog_bytes: u64,
    kept_bytes: u64,
    /// The moment after the last replayed action; `None` until the open play has ended.
    end: Option<Moment>,
    /// The latest update read from the records, without its actions.
    latest_news: News,
    /// The periods in which a server had already stopped running before the replay noticed.
    stalls: Vec<Stall>,
    takeovers: Vec<Takeover>,
}

/// The point at which the user acted in a replay, so that the simulation took over from the real servers.
#[derive(Clone, Copy, Debug)]
struct Takeover {
    after: Moment,
    tick: Tick,
    last_event: EventId,
}

impl Simulation {
    /// Starts following the servers that record into `folder`. Their actions are replayed after the open play ends.
    #[doc(hidden)]
    pub fn join_servers(&mut self, folder: &str) {
        // Set the end now if it is known, because the user may go back before the first update arrives.
        let end = if self.narrator().next_statement().is_none() {
            Some(self.history.here())
        } else {
            None
        };
        let statements = self.story.statements();
        let kept_bytes =
            statements.iter().map(|statement| instruction_bytes(&statement.what)).sum();
        let folder = folder.to_owned();
        self.following = Some(Following { folder, kept_bytes, end, ..Following::default() });
    }

    /// The folder of the servers' records, if the session file should only refer to it instead of storing the run. That
    /// is the case if the user has never acted, or if the start of the run has been dropped.
    #[doc(hidden)]
    pub fn folder_of_servers(&self) -> Option<&str> {
        let following = self.following.as_ref()?;
        if following.takeovers.is_empty() || self.history.begins_late() {
            Some(&following.folder)
        } else {
            None
        }
    }

    fn active_following(&self) -> Option<&Following> {
        self.following.as_ref().filter(|following| !following.is_stopped)
    }

    /// Stores an update from the servers' records, and queues its actions for [`Self::replay_server_actions`]. Returns
    /// whether the screen needs redrawing.
    #[doc(hidden)]
    pub fn receive_server_news(&mut self, mut news: News) -> bool {
        let Some(following) = &mut self.following else { return false };
        let has_actions = !news.actions.is_empty();
        following.backlog_bytes += news.actions.iter().map(action_bytes).sum::<u64>();
        following.backlog.extend(std::mem::take(&mut news.actions));
        following.stalls.append(&mut news.silences);
        let has_changed = following.latest_news != news;
        following.latest_news = news;
        has_changed || has_actions
    }

    /// Whether so many actions are waiting that no more should be read from the records.
    pub(crate) fn is_backlog_full(&self) -> bool {
        let bytes_max = step_bytes_max(self.history.bytes_max()) / 2;
        self.following.as_ref().is_some_and(|following| following.backlog_bytes > bytes_max)
    }

    /// A message that names the first tick still kept, if older steps were dropped.
    #[doc(hidden)]
    pub fn dropped_steps_notice(&self) -> Option<String> {
        let (_, first_run) =
            self.history.keyframes().nearest(Moment::default(), self.history.tree())?;
        let has_start = first_run.view().last_event() == EventId(0);
        if has_start {
            return None;
        }
        let tick = first_run.view().now();
        Some(format!("older steps were dropped to save memory: this run begins at tick {tick}"))
    }

    /// Stops following the processes.
    #[doc(hidden)]
    pub fn leave_servers(&mut self) {
        if let Some(following) = &mut self.following {
            following.is_stopped = true;
        }
    }

    /// Pauses or continues the replay. The processes themselves keep running.
    pub(crate) fn set_replay_paused(&mut self, is_paused: bool) {
        if let Some(following) = &mut self.following {
            following.is_paused = is_paused;
        }
    }

    /// How many of the processes' actions have not been replayed; `None` if none are followed.
    #[doc(hidden)]
    pub fn server_backlog(&self) -> Option<usize> {
        self.active_following().map(|following| following.backlog.len())
    }

    /// The latest update from the servers' records; `None` if no servers are followed.
    #[doc(hidden)]
    pub fn news_of_servers(&self) -> Option<&News> {
        self.active_following().map(|following| &following.latest_news)
    }

    /// Whether this moment is the latest known state of running processes.
    #[doc(hidden)]
    pub fn is_live(&self) -> bool {
        self.active_following().is_some_and(|following| {
            following.end == Some(self.history.here())
                && !following.latest_news.is_over
                && !following.is_paused
        })
    }

    /// Whether processes are followed, but this moment is not the end of their run.
    #[doc(hidden)]
    pub fn is_away_from_servers(&self) -> bool {
        let end = self.active_following().and_then(|following| following.end);
        end.is_some_and(|end| end != self.history.here())
    }

    /// The last replayed moment of the processes' run; `None` if none are followed.
    pub(super) fn end_of_servers_run(&self) -> Option<Moment> {
        self.following.as_ref()?.end
    }

    /// Goes to the end of the processes' run.
    #[doc(hidden)]
    pub fn return_to_servers(&mut self) -> Result<(), TravelError> {
        match self.end_of_servers_run() {
            Some(end) => self.go_to(end),
            None => Ok(()),
        }
    }

    /// The tick from which the servers are simulated; `None` if everything so far is replayed from the processes.
    #[doc(hidden)]
    pub fn simulated_from(&self) -> Option<Tick> {
        self.takeover().map(|takeover| takeover.tick)
    }

    /// The takeover that began the current simulated stretch; `None` if the current moment is part of the replay.
    fn takeover(&self) -> Option<&Takeover> {
        let is_before_here = |takeover: &&Takeover| {
            self.history.has_passed(takeover.after) && !self.history.is_at(takeover.after)
        };
        let takeovers = self.following.as_ref()?.takeovers.iter().filter(is_before_here);
        // Only the latest takeover counts: after each earlier one, the user returned to the replay.
        let last = takeovers.max_by_key(|takeover| takeover.after.steps)?;
        if follow::is_replay(self.view()) { None } else { Some(last) }
    }

    /// If the run is a replay of processes, lets the simulated servers act on their own from now on. Returns whether
    /// it has queued any actions.
    pub(super) fn take_over_from_processes(&mut self) -> bool {
        if self.player.is_running() || !follow::is_replay(self.view()) {
            return false;
        }
        let view = self.view();
        let takeover = Takeover {
            after: self.history.here(),
            tick: view.now(),
            last_event: view.last_event(),
        };
        let actions = self.takeover_actions();
        if let Some(following) = &mut self.following {
            following.takeovers.push(takeover);
        }
        for (index, action) in actions.into_iter().enumerate() {
            // The feed should still show the events of a completed sync.
            let is_hidden_setup = !matches!(action, Action::Node(_, NodeAction::SyncNow));
            self.player.queue(QueuedStatement {
                undo_with_previous: index > 0,
                is_hidden_setup,
                ..QueuedStatement::act(action)
            });
        }
        self.player.is_running()
    }

    /// The actions that turn a replay of processes into a simulation.
    pub(super) fn takeover_actions(&self) -> Vec<Action> {
        let stalls = self.following.as_ref().map_or(&[][..], |following| &following.stalls);
        follow::detach(self.view(), stalls)
    }

    /// Who caused an event. In a replay of processes or of a saved run, this is never the current user.
    pub(crate) fn actor(&self, event: &ClusterEvent) -> Actor {
        if self.following.is_some()
            && self.takeover().is_none_or(|takeover| event.id <= takeover.last_event)
        {
            Actor::RealServers
        } else if event.cause == Cause::Hand
            && self.saved_run().is_some_and(|run| run.contains(event, self.feed()))
        {
            Actor::SavedRun
        } else if self.play().is_none() {
            Actor::You
        } else {
            Actor::Person
        }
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
        let Some(following) = self.following.as_mut().filter(|following| !following.is_stopped)
        else {
            return alarms;
        };
        if following.end.is_none() && has_play_ended {
            following.end = Some(here);
        }
        if following.end != Some(here) || following.is_paused {
            return alarms;
        }
        let count = actions_max.min(following.backlog.len());
        let actions: Vec<_> = following.backlog.drain(..count).collect();
        let bytes = actions.iter().map(action_bytes).sum::<u64>();
        following.backlog_bytes -= bytes;
        following.kept_bytes += bytes;
        let keeps_too_much = following.kept_bytes > step_bytes_max(self.history.bytes_max());
        for action in actions {
            alarms.extend(self.run_to_completion(QueuedStatement::act(action)));
        }
        if keeps_too_much || self.history.is_full() {
            self.drop_older_half();
        }
        let end = self.history.here();
        if let Some(following) = &mut self.following {
            following.end = Some(end);
        }
        alarms
    }

    /// Runs a statement to its end, and returns its alarms.
    fn run_to_completion(&mut self, queued: QueuedStatement) -> Vec<StatementOutcome> {
        let mut alarms = Vec::new();
        self.player.queue(queued);
        while self.player.is_running() {
            if let Some(alarm @ StatementOutcome::Broken(_)) = self.work(usize::MAX) {
                alarms.push(alarm);
            }
        }
        alarms
    }

    /// Drops the first half of the history, and keeps the cluster and clock at that point as the new start.
    fn drop_older_half(&mut self) {
        // This fails only through an internal bug, which is reported when the user goes back.
        let Ok((history, second_half)) = self.history.without_its_first_half() else { return };
        self.history = history;
        self.story = Story::default();
        self.reports = Reports::default();
        self.student = Student::default();
        if let Some(following) = &mut self.following {
            following.takeovers.clear();
            following.kept_bytes = second_half.iter().map(instruction_bytes).sum();
        }
        for instruction in second_half {
            // These alarms have been reported already.
            drop(self.run_to_completion(QueuedStatement::new(instruction.into())));
        }
    }
}

fn instruction_bytes(instruction: &Instruction) -> u64 {
    instruction.action().map_or(0, action_bytes)
}
