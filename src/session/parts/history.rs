//! Keeps a [`History`] and its [`Feed`] in step. This is the only code that moves the one or writes the other.
//!
//! It dereferences to the history for reading, but not for writing, so other code can move it only through the methods here.

use super::chaos::ChaosActions;
use super::feed::{Feed, LostMessage};
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{ClusterEvent, EventBuffer, PlanStatus};
use crate::sim::history::{History, Moment, Remark, ReturnMark, TravelError};
use crate::sim::play::script::Failure;
use crate::sim::play::statement::Instruction;
use std::collections::VecDeque;
use std::ops::Deref;

/// A history, and what was observed while its steps ran.
#[derive(Clone, Debug)]
pub(in crate::session) struct ObservedHistory {
    history: History,
    feed: Box<Feed>,
    /// The moment that the last undo led to. Going forward from there does not redo the action.
    undone_at: Option<Moment>,
    chaos_actions: ChaosActions,
    /// The events of the last step.
    buffer: EventBuffer,
}

impl Deref for ObservedHistory {
    type Target = History;

    fn deref(&self) -> &History {
        &self.history
    }
}

impl ObservedHistory {
    /// `history` must not have any steps yet.
    pub fn new(history: History) -> Self {
        Self {
            history,
            feed: Box::default(),
            undone_at: None,
            chaos_actions: ChaosActions::default(),
            buffer: EventBuffer::default(),
        }
    }

    pub fn feed(&self) -> &Feed {
        &self.feed
    }

    pub fn chaos_actions(&self) -> &ChaosActions {
        &self.chaos_actions
    }

    /// The events of the last [`Self::step`].
    pub fn step_events(&self) -> &[ClusterEvent] {
        &self.buffer.events
    }

    /// Whether the next action on this path has just been undone.
    pub fn is_undone_action_next(&self) -> bool {
        self.undone_at == Some(self.here()) && self.is_action_next()
    }

    /// Records that an undo has led to this moment, or with `false` that the user has moved on.
    pub fn set_undone_here(&mut self, is_undone: bool) {
        self.undone_at = is_undone.then(|| self.here());
    }

    /// Lets `go` move to another moment. It must not run new steps or start a branch.
    pub fn travel<T>(
        &mut self,
        go: impl FnOnce(&mut History) -> Result<T, TravelError>,
    ) -> Result<T, TravelError> {
        let start = self.here();
        let result = go(&mut self.history);
        if result.is_ok() || self.here() != start {
            self.feed.follow(&self.history);
        }
        result
    }

    pub fn fork(&mut self) {
        let branch = self.history.fork();
        self.feed.begin_branch(branch, self.history.view().last_event());
        self.feed.follow(&self.history);
    }

    pub fn start_over(&mut self) {
        let branch = self.history.start_over();
        self.feed.begin_branch(branch, EventId::default());
        self.feed.follow(&self.history);
    }

    /// Begins an instruction, on a new branch if it departs from the known path.
    pub fn begin(
        &mut self,
        instruction: Instruction,
        undo_with_previous: bool,
    ) -> Result<(), Failure> {
        let branch_count_before = self.tree().branch_count();
        let branch_before = self.here().branch;
        let last_event = self.view().last_event();
        self.history.begin(instruction, undo_with_previous)?;
        let branch = self.here().branch;
        if self.tree().branch_count() > branch_count_before {
            self.feed.begin_branch(branch, last_event);
        }
        if branch != branch_before {
            self.feed.follow(&self.history);
        }
        Ok(())
    }

    /// Runs one step of the current instruction. With `is_hidden_setup`, the feed does not list its events.
    pub fn step(&mut self, is_hidden_setup: bool) -> Result<PlanStatus, Failure> {
        let Self { history, feed, buffer, .. } = self;
        let branch = history.here().branch;
        let is_on_known_path = history.has_future();
        let violations_before = history.current_run().checker().violations().len();
        buffer.clear();
        let status = history.work(buffer);
        if is_on_known_path {
            // On a known path, the feed already has these events.
            if !buffer.events.is_empty() {
                feed.follow(history);
            }
        } else if is_hidden_setup {
            feed.observe_unlisted(branch, &buffer.events);
        } else {
            let violations = &history.current_run().checker().violations()[violations_before..];
            feed.observe(history, branch, &buffer.events, violations);
        }
        status
    }

    /// Records that chaos chose the action that has just ended. `previous` is the last event before it.
    pub fn attribute_to_chaos(&mut self, previous: EventId) {
        let events = self.feed.newest_first().map(|event| event.id);
        if let Some(first) = events.take_while(|id| *id > previous).last() {
            self.chaos_actions.record(&self.history, first..=self.view().last_event());
        }
    }

    /// Forgets the messages that were lost during the previous action.
    pub fn begin_action(&mut self) {
        self.feed.begin_action();
    }

    /// Restores the list of lost messages that a saved session showed.
    pub fn set_lost(&mut self, lost: VecDeque<LostMessage>) {
        self.feed.set_lost(lost);
    }

    // The changes below leave the moment as it is, so they do not concern the feed.

    pub fn stop(&mut self) {
        self.history.stop();
    }

    pub fn take_over(&mut self) {
        self.history.take_over();
    }

    pub fn remark(&mut self, remark: Remark) {
        self.history.remark(remark);
    }

    pub fn set_return_mark(&mut self, mark: Option<ReturnMark>) {
        self.history.set_return_mark(mark);
    }

    pub fn put_started_over_at(&mut self, moments: Vec<Moment>) {
        self.history.put_started_over_at(moments);
    }

    pub fn set_bytes_max(&mut self, bytes: u64) {
        self.history.set_bytes_max(bytes);
    }

    pub fn prepare_steps_forward(&mut self) {
        self.history.prepare_steps_forward();
    }
}
