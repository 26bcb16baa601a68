//! Holds a session's pending work: statements, a running play, or a search. All of it can be dropped at any step, since
//! finished work is in the history.

use super::finding::PathSearch;
use super::history::ObservedHistory;
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{Action, ClusterEvent};
use crate::sim::play::run::Run;
use crate::sim::play::script::{Failure, Script, ScriptStep};
use crate::sim::play::statement::{Instruction, Statement};
use crate::sim::search::SearchStatus;
use std::collections::VecDeque;

#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Player {
    queue: VecDeque<QueuedStatement>,
    /// The statement that has begun and is not finished.
    current: Option<QueuedStatement>,
    /// The instructions of the current statement.
    script: Script,
    /// The path's step count when the current statement began.
    statement_start: u64,
    /// Set while an action of chaos interrupts the current statement.
    interruption: Option<Interruption>,
    /// Set while the open play is running.
    playback: Option<PlaybackLimit>,
    /// Whether the last queued statement was an automatic tick, which comes from the running clock.
    was_auto_tick: bool,
    search: Option<Box<PathSearch>>,
    /// The failed statement that ended an opening, if any.
    opening_failure: Option<(Statement, Failure)>,
    /// Set while a saved session is replayed. Acting in the past then always forks, even if it repeats a known step.
    is_replaying: bool,
    /// Whether any statement from outside the open play has ever been queued.
    has_user_work: bool,
}

/// A chaos action in progress. It interrupts the current statement between two ticks.
#[derive(Clone, Debug)]
pub(in crate::session) struct Interruption {
    pub report: String,
    /// The last event before the action.
    pub previous_event: EventId,
    /// The remaining ticks or steps of the interrupted statement.
    pub rest: Option<Action>,
}

/// How far a running play goes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::session) enum PlaybackLimit {
    /// Until its next text.
    Text,
    /// Until this many of its statements are done, whatever texts come on the way.
    Statements(usize),
}

#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are set independently")]
pub(in crate::session) struct QueuedStatement {
    pub statement: Statement,
    pub undo_with_previous: bool,
    pub is_auto_tick: bool,
    /// Whether the user typed the statement at the prompt.
    pub is_typed: bool,
    /// Whether Granary inserted the statement to make the servers run on their own (for example by enabling election
    /// timers) when the user leaves a play or a replay. Its events are hidden from the feed.
    pub is_hidden_setup: bool,
    /// For a statement of the open play: how many of the play's statements are done once it ends.
    pub play_position: Option<usize>,
}

impl QueuedStatement {
    pub fn new(statement: Statement) -> Self {
        Self {
            statement,
            undo_with_previous: false,
            is_auto_tick: false,
            is_typed: false,
            is_hidden_setup: false,
            play_position: None,
        }
    }

    pub fn act(action: Action) -> Self {
        Self::new(Instruction::act(action).into())
    }
}

impl Player {
    pub fn queue(&mut self, queued: QueuedStatement) {
        self.was_auto_tick = queued.is_auto_tick;
        self.has_user_work |= queued.play_position.is_none();
        self.queue.push_back(queued);
    }

    pub fn queue_action(&mut self, action: Action, undo_with_previous: bool) {
        self.queue(QueuedStatement { undo_with_previous, ..QueuedStatement::act(action) });
    }

    /// Queues automatic ticks. Consecutive ones are undone together.
    pub fn queue_auto_ticks(&mut self, count: u64, undo_with_previous: bool) {
        let undo_with_previous = undo_with_previous || self.was_auto_tick;
        let ticks = QueuedStatement::act(Action::Tick(count));
        self.queue(QueuedStatement { undo_with_previous, is_auto_tick: true, ..ticks });
    }

    /// Queues the statement at this index of the open play.
    pub fn queue_from_play(&mut self, statements: &[Statement], index: usize) {
        let statement = statements[index].clone();
        self.queue(QueuedStatement {
            play_position: Some(index + 1),
            ..QueuedStatement::new(statement)
        });
    }

    /// Queues the actions that make the servers run on their own. They are undone together.
    pub fn queue_takeover(&mut self, actions: Vec<Action>) {
        for (index, action) in actions.into_iter().enumerate() {
            // The feed should still show the events of a completed sync.
            let is_hidden_setup = !matches!(action, Action::Node(_, NodeAction::SyncNow));
            self.queue(QueuedStatement {
                undo_with_previous: index > 0,
                is_hidden_setup,
                ..QueuedStatement::act(action)
            });
        }
    }

    /// Ends the current series of automatic ticks, so that later ones are undone separately.
    pub fn end_auto_ticks(&mut self) {
        self.was_auto_tick = false;
    }

    /// Takes the statement that has begun and is not finished.
    pub fn take_current(&mut self) -> Option<QueuedStatement> {
        self.current.take()
    }

    /// Takes the first statement that has not begun, and begins it.
    pub fn begin_queued(&mut self, history: &mut ObservedHistory) -> Option<QueuedStatement> {
        let mut queued = self.queue.pop_front()?;
        history.begin_action();
        self.script.begin(&queued.statement, history.current_run());
        self.statement_start = history.here().steps;
        if queued.is_typed {
            self.script.ignore_earlier_events(history.current_run());
        }
        // Unwrap a statement that is conditional on the rules (`Instruction::Only`).
        if let Some(instruction) = queued.statement.what.under(history.view().rules()) {
            queued.statement.what = instruction.clone();
        }
        Some(queued)
    }

    /// What the current statement does next.
    pub fn next_script_step(&mut self, run: &Run) -> Result<ScriptStep, Failure> {
        self.script.next(run)
    }

    pub fn begin_instruction(
        &self,
        history: &mut ObservedHistory,
        instruction: Instruction,
        undo_with_previous: bool,
    ) -> Result<(), Failure> {
        if self.is_replaying && history.has_future() {
            history.fork();
        }
        history.begin(instruction, undo_with_previous)
    }

    /// Shows the current statement the events of a step, since its condition may wait for one.
    pub fn observe(&mut self, events: &[ClusterEvent]) {
        self.script.observe(events);
    }

    /// Begins an action of chaos between two ticks of the current statement. Undo treats the two as one.
    pub fn interrupt(&mut self, history: &mut ObservedHistory, action: Action, report: String) {
        let Some(current) = self.statements().next() else { return };
        let has_begun = history.here().steps > self.statement_start;
        let undo_with_previous = !current.is_auto_tick && (current.undo_with_previous || has_begun);
        let rest = match history.current_run().remaining_time_action() {
            // Automatic ticks end here, so that the action gets a frame of its own.
            _ if current.is_auto_tick => None,
            // The chaos action uses up one of the requested steps.
            Some(Action::Step(count)) => (count > 1).then(|| Action::Step(count - 1)),
            ticks => ticks,
        };
        let previous_event = history.view().last_event();
        history.stop();
        self.end_auto_ticks();
        history.begin_action();
        self.begin_instruction(history, Instruction::act(action), undo_with_previous)
            .expect("chaos names only servers that exist");
        self.interruption = Some(Interruption { report, previous_event, rest });
    }

    pub fn interruption(&self) -> Option<&Interruption> {
        self.interruption.as_ref()
    }

    /// Ends any interruption, and returns the ticks or steps that the statement still has to run.
    pub fn end_interruption(&mut self) -> Option<Action> {
        self.interruption.take()?.rest
    }

    pub fn playback(&self) -> Option<PlaybackLimit> {
        self.playback
    }

    pub fn set_playback(&mut self, playback: Option<PlaybackLimit>) {
        self.playback = playback;
    }

    pub fn search(&self) -> Option<&PathSearch> {
        self.search.as_deref()
    }

    pub fn start_search(&mut self, search: PathSearch) {
        self.search = Some(Box::new(search));
    }

    /// Continues the search for about as long as `steps` steps take, and returns it once it has ended.
    pub fn continue_search(&mut self, steps: usize) -> Option<Box<PathSearch>> {
        self.search.take_if(|search| search.work(steps) != SearchStatus::More)
    }

    pub fn set_replaying(&mut self, is_replaying: bool) {
        self.is_replaying = is_replaying;
    }

    /// Stores the failed statement that ends an opening, and returns the one that was stored before.
    pub fn replace_opening_failure(
        &mut self,
        failure: Option<(Statement, Failure)>,
    ) -> Option<(Statement, Failure)> {
        std::mem::replace(&mut self.opening_failure, failure)
    }

    pub fn has_user_work(&self) -> bool {
        self.has_user_work
    }

    /// Puts back a statement that is not finished.
    pub fn put_back(&mut self, queued: QueuedStatement) {
        self.current = Some(queued);
    }

    /// Drops the statements after the one that failed.
    pub fn clear_queue(&mut self) {
        self.queue.clear();
    }

    pub fn drop_statements(&mut self) {
        self.queue.clear();
        self.current = None;
        self.interruption = None;
        self.playback = None;
        self.was_auto_tick = false;
    }

    /// Drops everything. Returns whether there was anything.
    pub fn drop_all(&mut self) -> bool {
        let was_busy = self.is_busy();
        self.drop_statements();
        self.search = None;
        was_busy
    }

    fn current(&self) -> Option<&Statement> {
        self.current.as_ref().map(|queued| &queued.statement)
    }

    /// The current statement and the queued ones.
    pub fn statements(&self) -> impl Iterator<Item = &QueuedStatement> {
        self.current.iter().chain(&self.queue)
    }

    pub fn is_busy(&self) -> bool {
        self.is_running() || self.search.is_some()
    }

    /// Whether a statement is pending, or the open play is running.
    pub fn is_running(&self) -> bool {
        self.statements().next().is_some() || self.playback.is_some()
    }

    /// Whether a statement of the open play is pending.
    pub fn is_running_play(&self) -> bool {
        self.playback.is_some() || self.statements().any(|queued| queued.play_position.is_some())
    }

    /// The action that has begun, if no other work is pending.
    pub fn only_pending_action(&self) -> Option<&Action> {
        let Instruction::Act { action, .. } = &self.current()?.what else { return None };
        (self.queue.is_empty() && !self.has_long_job()).then_some(action)
    }

    /// Whether the pending work is more than automatic ticks.
    pub fn has_requested_work(&self) -> bool {
        self.has_long_job() || self.statements().any(|queued| !queued.is_auto_tick)
    }

    fn has_long_job(&self) -> bool {
        self.search.is_some() || self.playback.is_some()
    }
}
