//! Follows real server processes live, by replaying their recorded actions in the simulator.
//!
//! New actions are queued, and are replayed only while the user is at the end of the recorded run. If the user goes
//! back or acts, the queue waits until they return. Acting is a *takeover*: from then on, that branch is simulated.

use crate::raft::ids::Tick;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{Action, ClusterEvent};
use crate::sim::follow::{self, News, Stall};
use crate::sim::history::{History, Moment};
use crate::sim::play::{Instruction, Statement};
use std::collections::VecDeque;

/// Estimated memory per action: its statement, its record in the history, and its share of the keyframes.
const ACTION_BYTES: u64 = 700;
/// The memory of a client's request, without its key and value.
const REQUEST_BYTES: u64 = 300;
/// Estimated copies of each written key and value: in the action, in the logs, and in the keyframes' stores.
const VALUE_COPIES: u64 = 4;
/// Enough for about an hour of an idle cluster. With a higher limit, discarding the older half of the steps would
/// freeze the window for too long.
const KEPT_BYTES_MAX: u64 = 200_000 * ACTION_BYTES;

/// The state of following server processes.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Following {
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

impl Following {
    /// The servers' actions are replayed after these statements of the open play. `end` is the moment after them, if
    /// they are done.
    pub fn new(folder: &str, statements: &[Statement], end: Option<Moment>) -> Self {
        let kept_bytes =
            statements.iter().map(|statement| instruction_bytes(&statement.what)).sum();
        Self { folder: folder.to_owned(), kept_bytes, end, ..Self::default() }
    }

    /// Stores an update from the servers' records, and queues its actions. Returns whether anything is new.
    pub fn receive(&mut self, mut news: News) -> bool {
        let has_actions = !news.actions.is_empty();
        self.backlog_bytes += news.actions.iter().map(action_bytes).sum::<u64>();
        self.backlog.extend(std::mem::take(&mut news.actions));
        self.stalls.append(&mut news.silences);
        let has_changed = self.latest_news != news;
        self.latest_news = news;
        has_changed || has_actions
    }

    pub fn stop(&mut self) {
        self.is_stopped = true;
    }

    pub fn set_paused(&mut self, is_paused: bool) {
        self.is_paused = is_paused;
    }

    /// Records that the simulation takes over at the current moment.
    pub fn take_over(&mut self, history: &History) {
        let view = history.view();
        self.takeovers.push(Takeover {
            after: history.here(),
            tick: view.now(),
            last_event: view.last_event(),
        });
    }

    /// Takes up to `count_max` actions to replay at `here`. Returns `None` while the backlog has to wait.
    pub fn take_actions(
        &mut self,
        count_max: usize,
        here: Moment,
        has_play_ended: bool,
    ) -> Option<Vec<Action>> {
        if self.is_stopped {
            return None;
        }
        if self.end.is_none() && has_play_ended {
            self.end = Some(here);
        }
        if self.end != Some(here) || self.is_paused {
            return None;
        }
        let actions: Vec<_> = self.backlog.drain(..count_max.min(self.backlog.len())).collect();
        let bytes = actions.iter().map(action_bytes).sum::<u64>();
        self.backlog_bytes -= bytes;
        self.kept_bytes += bytes;
        Some(actions)
    }

    /// Records the moment after the last replayed action.
    pub fn set_end(&mut self, end: Moment) {
        self.end = Some(end);
    }

    pub fn keeps_too_much(&self, history: &History) -> bool {
        self.kept_bytes > step_bytes_max(history.bytes_max()) || history.is_full()
    }

    /// Records that the history has been dropped, except for these instructions.
    pub fn keep_only(&mut self, instructions: &[Instruction]) {
        self.takeovers.clear();
        self.kept_bytes = instructions.iter().map(instruction_bytes).sum();
    }
}

/// A view of the followed processes at the history's current moment. It also answers if none are followed.
#[derive(Clone, Copy)]
pub struct Servers<'a> {
    following: Option<&'a Following>,
    history: &'a History,
}

impl<'a> Servers<'a> {
    pub(in crate::session) fn new(following: Option<&'a Following>, history: &'a History) -> Self {
        Self { following, history }
    }

    /// Whether the run began with the records of server processes.
    pub(in crate::session) fn are_followed(self) -> bool {
        self.following.is_some()
    }

    /// Whether an event was replayed from the processes, and not simulated.
    pub(in crate::session) fn have_caused(self, event: &ClusterEvent) -> bool {
        self.are_followed()
            && self.takeover().is_none_or(|takeover| event.id <= takeover.last_event)
    }

    /// The folder of the servers' records, if the session file should only refer to it instead of storing the run. That
    /// is the case if the user has never acted, or if the start of the run has been dropped.
    pub fn folder(self) -> Option<&'a str> {
        let following = self.following?;
        if following.takeovers.is_empty() || self.history.begins_late() {
            Some(&following.folder)
        } else {
            None
        }
    }

    fn active_following(self) -> Option<&'a Following> {
        self.following.filter(|following| !following.is_stopped)
    }

    /// Whether so many actions are waiting that no more should be read from the records.
    pub(crate) fn is_backlog_full(self) -> bool {
        let bytes_max = step_bytes_max(self.history.bytes_max()) / 2;
        self.following.is_some_and(|following| following.backlog_bytes > bytes_max)
    }

    /// A message that names the first tick still kept, if older steps were dropped.
    pub fn dropped_steps_notice(self) -> Option<String> {
        let (_, first_run) =
            self.history.keyframes().nearest(Moment::default(), self.history.tree())?;
        let has_start = first_run.view().last_event() == EventId(0);
        if has_start {
            return None;
        }
        let tick = first_run.view().now();
        Some(format!("older steps were dropped to save memory: this run begins at tick {tick}"))
    }

    /// How many of the processes' actions have not been replayed; `None` if none are followed.
    pub fn backlog(self) -> Option<usize> {
        self.active_following().map(|following| following.backlog.len())
    }

    /// The latest update from the servers' records; `None` if no servers are followed.
    pub fn news(self) -> Option<&'a News> {
        self.active_following().map(|following| &following.latest_news)
    }

    /// Whether this moment is the latest known state of running processes.
    pub fn is_live(self) -> bool {
        self.active_following().is_some_and(|following| {
            following.end == Some(self.history.here())
                && !following.latest_news.is_over
                && !following.is_paused
        })
    }

    /// Whether processes are followed, but this moment is not the end of their run.
    pub fn is_away(self) -> bool {
        let end = self.active_following().and_then(|following| following.end);
        end.is_some_and(|end| end != self.history.here())
    }

    /// The last replayed moment of the processes' run; `None` if none are followed.
    pub(in crate::session) fn end_of_run(self) -> Option<Moment> {
        self.following?.end
    }

    /// The tick from which the servers are simulated; `None` if everything so far is replayed from the processes.
    pub fn simulated_from(self) -> Option<Tick> {
        self.takeover().map(|takeover| takeover.tick)
    }

    /// The takeover that began the current simulated stretch; `None` if the current moment is part of the replay.
    fn takeover(self) -> Option<&'a Takeover> {
        let is_before_here = |takeover: &&Takeover| {
            self.history.has_passed(takeover.after) && !self.history.is_at(takeover.after)
        };
        let takeovers = self.following?.takeovers.iter().filter(is_before_here);
        // Only the latest takeover counts: after each earlier one, the user returned to the replay.
        let last = takeovers.max_by_key(|takeover| takeover.after.steps)?;
        if follow::is_replay(self.history.view()) { None } else { Some(last) }
    }

    /// The actions that turn a replay of processes into a simulation.
    pub(in crate::session) fn takeover_actions(self) -> Vec<Action> {
        let stalls = self.following.map_or(&[][..], |following| &following.stalls);
        follow::detach(self.history.view(), stalls)
    }
}

/// Estimates the memory needed to keep an action in the history.
pub(crate) fn action_bytes(action: &Action) -> u64 {
    match action {
        Action::Submit(_, request) => ACTION_BYTES + request_bytes(request),
        _ => ACTION_BYTES,
    }
}

fn request_bytes(request: &Request) -> u64 {
    match request {
        Request::Together(requests) => requests.iter().map(request_bytes).sum(),
        Request::Set { key, value } => {
            REQUEST_BYTES + VALUE_COPIES * (key.len() + value.len()) as u64
        }
        request => REQUEST_BYTES + request.key().map_or(0, <[u8]>::len) as u64,
    }
}

/// The share of a run's memory that is for steps. The rest is for the servers' logs and stores.
pub(in crate::session) fn step_bytes_max(memory_bytes: u64) -> u64 {
    (memory_bytes / 3).min(KEPT_BYTES_MAX)
}

fn instruction_bytes(instruction: &Instruction) -> u64 {
    instruction.action().map_or(0, action_bytes)
}
