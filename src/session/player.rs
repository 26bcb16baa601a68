//! What is still to be done: statements that queue up, the one under way, a play that goes on by itself, a search, the
//! way to a moment. All of it can be dropped at any step: what was done is in the history.

use super::finding::PathSearch;
use super::opening::Opening;
use crate::cluster::{Action, Happenings};
use crate::play::script::Script;
use crate::play::statement::{Instruction, Statement};
use std::collections::VecDeque;

/// Everything that is still to be done.
#[derive(Clone, Debug, Default)]
pub(super) struct Player {
    queue: VecDeque<Queued>,
    under_way: Option<Queued>,
    /// What the statement under way asks for.
    pub(super) script: Script,
    /// The open play goes on by itself.
    pub(super) playback: Option<Playback>,
    /// The last instruction was a tick that passed by itself.
    last_passed: bool,
    pub(super) finding: Option<Box<PathSearch>>,
    /// The moment at which this is opened, while it is not reached.
    pub(super) opening: Option<Box<Opening>>,
    /// A run that was written down is done again: each way in it is one of its own, even where two begin with the same
    /// words.
    pub(super) is_again: bool,
    /// Memory for what happens in a step, used again.
    pub(super) happened: Happenings,
}

/// How far an open play goes on by itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Playback {
    Text,
    /// Until this many of its statements are done, whatever is said on the way.
    Statements(usize),
}

/// A statement that is asked for.
#[derive(Clone, Debug)]
pub(super) struct Queued {
    pub(super) statement: Statement,
    /// It goes on with what the last one did: both are undone together.
    pub(super) joined: bool,
    /// It is a tick that passes by itself.
    pub(super) is_auto_tick: bool,
    /// Nobody asked for it: it changes settings, so that the servers here act on their own, and not as real ones did or
    /// a play says.
    pub(super) takes_over: bool,
    /// It is the open play's, and this many of its statements are done with it.
    pub(super) of_play: Option<usize>,
}

impl Queued {
    /// A statement that a person asks for.
    pub(super) fn new(statement: Statement) -> Self {
        Self { statement, joined: false, is_auto_tick: false, takes_over: false, of_play: None }
    }

    /// An action that a person asks for.
    pub(super) fn act(action: Action) -> Self {
        Self::new(Instruction::act(action).into())
    }
}

impl Player {
    /// Asks for a statement, after what is still to be done.
    pub(super) fn queue(&mut self, task: Queued) {
        self.last_passed = false;
        self.queue.push_back(task);
    }

    /// Asks for an action; `joined`: it is undone together with the one before.
    pub(super) fn ask_joined(&mut self, action: Action, joined: bool) {
        self.queue(Queued { joined, ..Queued::act(action) });
    }

    /// Lets ticks pass by themselves. Those that pass one after the other are undone together.
    pub(super) fn pass_ticks(&mut self, count: u64, joined: bool) {
        let joined = std::mem::replace(&mut self.last_passed, true) || joined;
        self.queue.push_back(Queued {
            joined,
            is_auto_tick: true,
            ..Queued::act(Action::Tick(count))
        });
    }

    /// The ticks that pass next are undone by themselves: something else was done.
    pub(super) fn end_run(&mut self) {
        self.last_passed = false;
    }

    /// The next statement, and whether it was begun already.
    pub(super) fn next(&mut self) -> Option<(Queued, bool)> {
        let begun = self.under_way.take().map(|task| (task, true));
        begun.or_else(|| self.queue.pop_front().map(|task| (task, false)))
    }

    /// A statement is not done yet.
    pub(super) fn keep(&mut self, task: Queued) {
        self.under_way = Some(task);
    }

    /// Drops the statements behind the one that failed.
    pub(super) fn fail(&mut self) {
        self.queue.clear();
    }

    /// Drops every statement.
    pub(super) fn drop_statements(&mut self) {
        self.queue.clear();
        (self.under_way, self.playback, self.last_passed) = (None, None, false);
    }

    /// Drops everything; tells whether there was anything.
    pub(super) fn drop_all(&mut self) -> bool {
        let was_busy = self.is_busy();
        self.drop_statements();
        (self.finding, self.opening) = (None, None);
        was_busy
    }

    pub(super) fn under_way(&self) -> Option<&Statement> {
        self.under_way.as_ref().map(|task| &task.statement)
    }

    /// The statement under way and those after it.
    fn tasks(&self) -> impl Iterator<Item = &Queued> {
        self.under_way.iter().chain(&self.queue)
    }

    /// Whether anything is still to be done.
    pub(super) fn is_busy(&self) -> bool {
        self.is_doing() || self.finding.is_some() || self.opening.is_some()
    }

    pub(super) fn is_doing(&self) -> bool {
        self.tasks().next().is_some() || self.playback.is_some()
    }

    /// Whether a statement of the open play is.
    pub(super) fn is_doing_play(&self) -> bool {
        self.playback.is_some() || self.tasks().any(|task| task.of_play.is_some())
    }

    /// Whether no more than the rest of one tick is, as after an alarm.
    pub(super) fn ends_tick(&self) -> bool {
        let is_tick = |task: &Queued| {
            matches!(&task.statement.what, Instruction::Act { action: Action::Tick(1), .. })
        };
        let is_else = self.finding.is_some() || self.opening.is_some() || self.playback.is_some();
        !is_else && self.queue.is_empty() && self.under_way.as_ref().is_some_and(is_tick)
    }

    /// Whether something that somebody asked for is: more than a tick that passes by itself.
    pub(super) fn has_requested_work(&self) -> bool {
        self.finding.is_some()
            || self.opening.is_some()
            || self.playback.is_some()
            || self.tasks().any(|task| !task.is_auto_tick)
    }
}
