//! Holds a session's pending work: statements, a running play, a search, or a file being opened. All of it can be
//! dropped at any step, since finished work is in the history.

use super::chaos::Interruption;
use super::finding::PathSearch;
use super::opening::Opening;
use crate::sim::cluster::{Action, EventBuffer};
use crate::sim::play::script::{Failure, Script};
use crate::sim::play::statement::{Instruction, Statement};
use std::collections::VecDeque;

#[derive(Clone, Debug, Default)]
pub(super) struct Player {
    queue: VecDeque<QueuedStatement>,
    /// The statement that has begun and is not finished.
    current: Option<QueuedStatement>,
    /// The instructions of the current statement.
    pub(super) script: Script,
    /// The path's step count when the current statement began.
    pub(super) statement_start: u64,
    /// Set while an action of chaos interrupts the current statement.
    pub(super) interruption: Option<Interruption>,
    /// Set while the open play is running.
    pub(super) playback: Option<PlaybackLimit>,
    /// Whether the last queued statement was an automatic tick, which comes from the running clock.
    was_auto_tick: bool,
    pub(super) search: Option<Box<PathSearch>>,
    pub(super) opening: Option<Box<Opening>>,
    /// The failed statement that ended the opening, if any.
    pub(super) opening_failure: Option<(Statement, Failure)>,
    /// Set while a saved session is replayed. Acting in the past then always forks, even if it repeats a known step.
    pub(super) is_replaying: bool,
    /// Whether any statement from outside the open play has ever been queued.
    pub(super) has_user_work: bool,
    /// A buffer for the events of one step, reused.
    pub(super) buffer: EventBuffer,
}

/// How far a running play goes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum PlaybackLimit {
    /// Until its next text.
    Text,
    /// Until this many of its statements are done, whatever texts come on the way.
    Statements(usize),
}

#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are set independently")]
pub(super) struct QueuedStatement {
    pub(super) statement: Statement,
    pub(super) undo_with_previous: bool,
    pub(super) is_auto_tick: bool,
    /// Whether the user typed the statement at the prompt.
    pub(super) is_typed: bool,
    /// Whether Granary inserted the statement to make the servers run on their own (for example by enabling election
    /// timers) when the user leaves a play or a replay. Its events are hidden from the feed.
    pub(super) is_hidden_setup: bool,
    /// For a statement of the open play: how many of the play's statements are done once it ends.
    pub(super) play_position: Option<usize>,
}

impl QueuedStatement {
    pub(super) fn new(statement: Statement) -> Self {
        Self {
            statement,
            undo_with_previous: false,
            is_auto_tick: false,
            is_typed: false,
            is_hidden_setup: false,
            play_position: None,
        }
    }

    pub(super) fn act(action: Action) -> Self {
        Self::new(Instruction::act(action).into())
    }
}

impl Player {
    pub(super) fn queue(&mut self, queued: QueuedStatement) {
        self.was_auto_tick = queued.is_auto_tick;
        self.has_user_work |= queued.play_position.is_none();
        self.queue.push_back(queued);
    }

    pub(super) fn queue_action(&mut self, action: Action, undo_with_previous: bool) {
        self.queue(QueuedStatement { undo_with_previous, ..QueuedStatement::act(action) });
    }

    /// Queues automatic ticks. Consecutive ones are undone together.
    pub(super) fn queue_auto_ticks(&mut self, count: u64, undo_with_previous: bool) {
        let undo_with_previous = undo_with_previous || self.was_auto_tick;
        let ticks = QueuedStatement::act(Action::Tick(count));
        self.queue(QueuedStatement { undo_with_previous, is_auto_tick: true, ..ticks });
    }

    /// Ends the current series of automatic ticks, so that later ones are undone separately.
    pub(super) fn end_auto_ticks(&mut self) {
        self.was_auto_tick = false;
    }

    /// Takes the statement that has begun and is not finished.
    pub(super) fn take_current(&mut self) -> Option<QueuedStatement> {
        self.current.take()
    }

    /// Takes the first statement that has not begun.
    pub(super) fn pop_queued(&mut self) -> Option<QueuedStatement> {
        self.queue.pop_front()
    }

    /// Puts back a statement that is not finished.
    pub(super) fn put_back(&mut self, queued: QueuedStatement) {
        self.current = Some(queued);
    }

    /// Drops the statements after the one that failed.
    pub(super) fn clear_queue(&mut self) {
        self.queue.clear();
    }

    pub(super) fn drop_statements(&mut self) {
        self.queue.clear();
        self.current = None;
        self.interruption = None;
        self.playback = None;
        self.was_auto_tick = false;
    }

    /// Drops everything. Returns whether there was anything.
    pub(super) fn drop_all(&mut self) -> bool {
        let was_busy = self.is_busy();
        self.drop_statements();
        self.search = None;
        self.opening = None;
        was_busy
    }

    pub(super) fn current(&self) -> Option<&Statement> {
        self.current.as_ref().map(|queued| &queued.statement)
    }

    /// The current statement and the queued ones.
    pub(super) fn statements(&self) -> impl Iterator<Item = &QueuedStatement> {
        self.current.iter().chain(&self.queue)
    }

    pub(super) fn is_busy(&self) -> bool {
        self.is_running() || self.search.is_some() || self.opening.is_some()
    }

    /// Whether a statement is pending, or the open play is running.
    pub(super) fn is_running(&self) -> bool {
        self.statements().next().is_some() || self.playback.is_some()
    }

    /// Whether a statement of the open play is pending.
    pub(super) fn is_running_play(&self) -> bool {
        self.playback.is_some() || self.statements().any(|queued| queued.play_position.is_some())
    }

    /// The action that has begun, if no other work is pending.
    pub(super) fn only_pending_action(&self) -> Option<&Action> {
        let Instruction::Act { action, .. } = &self.current()?.what else { return None };
        (self.queue.is_empty() && !self.has_long_job()).then_some(action)
    }

    /// Whether the pending work is more than automatic ticks.
    pub(super) fn has_requested_work(&self) -> bool {
        self.has_long_job() || self.statements().any(|queued| !queued.is_auto_tick)
    }

    fn has_long_job(&self) -> bool {
        self.search.is_some() || self.opening.is_some() || self.playback.is_some()
    }
}
