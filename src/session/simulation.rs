//! The state of a session: a history, an open play, and a queue of work.
//!
//! Statements are queued and then run in slices ([`Simulation::work`]), so that a long one never blocks input. The
//! methods named `queue_*` add work. Time travel is in [`super::moments`].

use super::chaos::{Chaos, ChaosActions, Interruption};
use super::course::lesson::Student;
use super::course::shipped::ShippedPlay;
use super::feed::reports::Reports;
use super::feed::{Feed, Traffic};
use super::finding::SearchResult;
use super::following::Following;
use super::milestones::Milestones;
use super::milestones::rounds::FinishedStep;
use super::player::{PlaybackLimit, Player, QueuedStatement};
use super::saved::journal::Journal;
use super::story::Story;
use super::story::election_analysis::ElectionAnalysis;
use super::story::narrator::Narrator;
use crate::raft::ids::NodeId;
use crate::sim::check::Violation;
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{Action, ClusterView, NoEffect, PlanStatus, Setup};
use crate::sim::exam::Logs;
use crate::sim::history::{History, Moment, Remark, TravelError};
use crate::sim::play::completion::{self, Completion};
use crate::sim::play::lesson::waits_for_student;
use crate::sim::play::names::NamesInUse;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::requests::RequestLog;
use crate::sim::play::script::{Failure, ScriptStep};
use crate::sim::play::statement::{Instruction, Play, Statement};
use crate::sim::play::{Source, parse_line, parse_line_from};
use std::sync::Arc;

/// Everything that a window shows and does, without a screen.
#[derive(Clone, Debug)]
pub struct Simulation {
    setup: Setup,
    pub(super) history: History,
    pub(super) player: Player,
    pub(super) story: Story,
    pub(super) student: Student,
    pub(super) reports: Reports,
    /// The server processes that this run follows, if any.
    pub(super) following: Option<Following>,
    /// The moment that the last undo led to. Going forward from there does not redo the action.
    pub(super) undone_at: Option<Moment>,
    /// Set while chaos is on.
    pub(crate) chaos: Option<Chaos>,
    pub(super) chaos_actions: ChaosActions,
    names: NamesInUse,
    /// The logs that the user entered to start this run. If they cannot be loaded, the servers start with empty logs.
    pub(crate) own_logs: Option<Logs>,
    /// The state of the session's file.
    #[doc(hidden)]
    pub journal: Journal,
    /// The window's focus, saved with the run. Only the window understands it.
    #[doc(hidden)]
    pub saved_focus: String,
}

/// An open play and its name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OpenPlay {
    /// Its title, or its file's name.
    pub name: String,
    pub play: Play,
    /// Set if this is a built-in play.
    pub shipped: Option<&'static ShippedPlay>,
}

/// The outcome of a statement, for the user who asked for it.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum StatementOutcome {
    Done,
    /// The statement had no effect, for these reasons.
    Idle(Vec<NoEffect>),
    /// The statement shows this text.
    Note(Arc<str>),
    /// The user role-plays this server from now on. `None` ends the role play.
    Be(Option<NodeId>),
    /// The condition of this `expect` or `until` holds.
    Holds(Statement),
    /// New violations. Automatic ticks have stopped at this step; requested work continues with the next call of
    /// [`Simulation::work`].
    Broken(Vec<Violation>),
    /// The open play has run to its end.
    PlayEnded,
    /// The goal of a task was reached just now.
    Reached,
    /// A search ended, and the path that it found is queued.
    SearchEnded(SearchResult),
    /// The statement failed, and the rest of the queue was dropped.
    Failed {
        statement: Statement,
        failure: Failure,
    },
}

impl Simulation {
    /// A new cluster, without a play.
    pub fn new(setup: Setup) -> Self {
        Self {
            history: History::new(setup.clone()),
            setup,
            player: Player::default(),
            story: Story::default(),
            student: Student::default(),
            reports: Reports::default(),
            following: None,
            undone_at: None,
            chaos: None,
            chaos_actions: ChaosActions::default(),
            names: NamesInUse::default(),
            own_logs: None,
            journal: Journal::default(),
            saved_focus: String::new(),
        }
    }

    /// The cluster of a play, before the play's first statement.
    pub fn open(play: OpenPlay) -> Self {
        let mut simulation = Self::new(play.play.setup.clone());
        simulation.names.take_from(&play.play.statements);
        simulation.story = Story::open(play);
        simulation
    }

    pub fn view(&self) -> ClusterView<'_> {
        self.history.view()
    }

    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// Everything that was done, on every branch.
    pub fn history(&self) -> &History {
        &self.history
    }

    #[doc(hidden)]
    pub fn feed(&self) -> &Feed {
        &self.reports.feed
    }

    pub fn requests(&self) -> &RequestLog {
        self.history.current_run().requests()
    }

    /// The open play, and how many of its statements are done.
    pub fn play(&self) -> Option<(&OpenPlay, usize)> {
        self.story.play().map(|play| (play, self.story.position()))
    }

    #[doc(hidden)]
    pub fn narrator(&self) -> Narrator<'_> {
        Narrator::new(&self.story, &self.history, &self.player)
    }

    pub(crate) fn milestones(&self) -> Milestones<'_> {
        Milestones { history: &self.history, feed: self.feed() }
    }

    /// Whether any work is pending.
    pub fn is_busy(&self) -> bool {
        self.player.is_busy()
    }

    /// Whether the pending work is more than automatic ticks.
    #[doc(hidden)]
    pub fn has_requested_work(&self) -> bool {
        self.player.has_requested_work()
    }

    /// Queues a user's action. If it departs from a play or from a replay of real servers, first makes the servers run
    /// on their own, for example by enabling election timers.
    #[doc(hidden)]
    pub fn queue_action(&mut self, action: Action) {
        let has_woken_servers = self.prepare_user_action();
        self.player.queue_action(action, has_woken_servers);
    }

    /// Whether the next step begins a tick in which chaos may act. Chaos never acts in a play's ticks.
    pub(crate) fn is_chaos_turn(&self) -> bool {
        self.history.is_busy()
            && !self.player.is_running_play()
            && self.history.current_run().remaining_time_action().is_some()
    }

    /// Gives chaos its turn before a tick. Its action interrupts the current statement; undo treats the two as one.
    pub(crate) fn let_chaos_act(&mut self) {
        let Some(mut chaos) = self.chaos.take() else { return };
        let choice = chaos.next_action(&self.facts());
        self.chaos = Some(chaos);
        let Some((action, report)) = choice else { return };
        let Some(current) = self.player.statements().next() else { return };
        let has_begun = self.history.here().steps > self.player.statement_start;
        let undo_with_previous = !current.is_auto_tick && (current.undo_with_previous || has_begun);
        let rest = match self.history.current_run().remaining_time_action() {
            // Automatic ticks end here, so that the action gets a frame of its own.
            _ if current.is_auto_tick => None,
            // The chaos action uses up one of the requested steps.
            Some(Action::Step(count)) => (count > 1).then(|| Action::Step(count - 1)),
            ticks => ticks,
        };
        let previous_event = self.view().last_event();
        self.history.stop();
        self.player.end_auto_ticks();
        self.reports.feed.begin_action();
        self.begin_instruction(Instruction::act(action), undo_with_previous)
            .expect("chaos names only servers that exist");
        self.player.interruption = Some(Interruption { report, previous_event, rest });
    }

    /// Records that chaos chose the action that has just ended. `previous` is the last event before it.
    pub(super) fn attribute_to_chaos(&mut self, previous: EventId) {
        let events = self.feed().newest_first().map(|event| event.id);
        if let Some(first) = events.take_while(|id| *id > previous).last() {
            self.chaos_actions.record(&self.history, first..=self.view().last_event());
        }
    }

    /// Queues ticks of the running clock, unless other work is pending. Consecutive ones are undone together. If the
    /// user has gone back in time, replays one recorded tick instead.
    #[doc(hidden)]
    pub fn queue_auto_ticks(&mut self, count: u64) -> Result<(), TravelError> {
        if self.is_busy() {
            return Ok(());
        }
        if self.replays_known_path() {
            return self.tick();
        }
        let has_woken_servers = self.prepare_user_action();
        self.player.queue_auto_ticks(count, has_woken_servers);
        Ok(())
    }

    /// Queues the next statement of the open play. Returns whether there is one that can run without the student.
    #[doc(hidden)]
    pub fn queue_next_statement(&mut self) -> bool {
        let next = self.story.next_statement(self.view().rules()).map(|(index, _)| index);
        let Some(index) = next.filter(|index| !waits_for_student(self.story.statements(), *index))
        else {
            return false;
        };
        self.queue_statement_of_play(index);
        true
    }

    pub(super) fn queue_statement_of_play(&mut self, index: usize) {
        self.player.queue(QueuedStatement {
            play_position: Some(index + 1),
            ..QueuedStatement::new(self.story.statements()[index].clone())
        });
    }

    /// Parses a line of the play language and queues its statements, for [`Self::work`] to run.
    pub fn queue_line(&mut self, line: &str) -> Result<(), ParseError> {
        self.queue_all(parse_line(line, &self.setup, &self.names)?);
        Ok(())
    }

    /// Queues statements that are already parsed.
    #[doc(hidden)]
    pub fn queue_all(&mut self, statements: Vec<Statement>) {
        let is_typed = false;
        self.queue_statements(statements, is_typed);
    }

    /// Queues statements. Unlike in a play, a typed `until` ignores the events before it.
    pub(crate) fn queue_statements(&mut self, statements: Vec<Statement>, is_typed: bool) {
        self.names.take_from(&statements);
        let first_action = statements.iter().position(|statement| {
            matches!(statement.what, Instruction::Act { .. } | Instruction::Until { .. })
        });
        let has_woken_servers =
            if first_action.is_some() { self.prepare_user_action() } else { false };
        for (index, statement) in statements.into_iter().enumerate() {
            let undo_with_previous = has_woken_servers && first_action == Some(index);
            self.player.queue(QueuedStatement {
                undo_with_previous,
                is_typed,
                ..QueuedStatement::new(statement)
            });
        }
    }

    /// Reserves the names that these statements define.
    pub(super) fn reserve_names(&mut self, statements: &[Statement]) {
        self.names.take_from(statements);
    }

    /// Parses a line of the play language, without queuing it.
    pub fn parse(&self, line: &str) -> Result<Vec<Statement>, ParseError> {
        parse_line(line, &self.setup, &self.names)
    }

    /// Like [`Self::parse`], but also accepts the spellings of a prompt, such as `kill 2`.
    pub(crate) fn parse_typed(&self, line: &str) -> Result<Vec<Statement>, ParseError> {
        let source = Source::Prompt { leader: self.view().leader() };
        parse_line_from(source, line, &self.setup, &self.names)
    }

    /// The completions of a line of the play language.
    pub fn complete(&self, line: &str, cursor: usize) -> Vec<Completion> {
        completion::complete(line, cursor, &self.setup, &self.names)
    }

    /// Drops the pending work. Returns whether there was any.
    pub fn stop(&mut self) -> bool {
        self.finish_tick();
        self.history.stop();
        self.player.drop_all()
    }

    /// Drops the pending statements at this step, even within a tick.
    pub(super) fn stop_within_tick(&mut self) {
        self.history.stop();
        self.player.drop_statements();
    }

    /// Finishes the current tick, because a saved `tick` statement could not reproduce a stop in the middle of one.
    fn finish_tick(&mut self) {
        let violations_before = self.violations().len();
        while self.history.is_passing_time() && self.view().is_mid_tick() {
            let is_hidden_setup = false;
            // A failure has already ended the instruction.
            let _ = self.step(is_hidden_setup);
        }
        self.reports.has_postponed_alarm |= self.violations().len() > violations_before;
    }

    /// Runs at most `steps` steps of the pending work, and returns at the first outcome: a statement has ended, an
    /// invariant is violated, a goal is reached. Returns `None` if the steps run out or no work is pending.
    pub fn work(&mut self, steps: usize) -> Option<StatementOutcome> {
        if self.is_opening() {
            return self.work_on_opening(steps);
        }
        if self.player.search.is_some() && !self.player.is_running() {
            return self.continue_search(steps);
        }
        for _ in 0..steps {
            let outcome = if let Some(current) = self.player.take_current() {
                self.advance_statement(current)
            } else if let Some(queued) = self.player.pop_queued() {
                self.start_statement(queued)
            } else if self.player.playback.is_some() {
                let has_next = self.queue_next_statement();
                if has_next {
                    continue;
                }
                self.player.playback = None;
                return Some(StatementOutcome::PlayEnded);
            } else {
                return None;
            };
            let Some(outcome) = outcome else { continue };
            let should_report = self.stop_playback_at(&outcome);
            if should_report {
                return Some(outcome);
            }
        }
        None
    }

    /// Stops a running play if `outcome` is a failure, or the text that the play was running to. Returns whether to
    /// report the outcome. If no play is running, every outcome is reported.
    fn stop_playback_at(&mut self, outcome: &StatementOutcome) -> bool {
        let Some(playback) = self.player.playback else {
            return true;
        };
        let should_stop = match outcome {
            StatementOutcome::Note(_) => playback == PlaybackLimit::Text,
            StatementOutcome::Failed { .. } => true,
            // A violation that the play's own texts describe is not reported separately.
            StatementOutcome::Broken(violations) => {
                return !self.narrator().expects_violations(violations);
            }
            _ => false,
        };
        if should_stop {
            self.player.playback = None;
        }
        should_stop
    }

    /// Runs all pending work, and returns only the last outcome, so look at [`Self::violations`] afterwards. This includes
    /// an opening, but only [`Self::finish_opening`] reports all of its errors.
    pub fn run_until_idle(&mut self) -> Option<StatementOutcome> {
        let mut last = None;
        while self.is_busy() {
            if let Some(outcome) = self.work(usize::MAX) {
                last = Some(outcome);
            }
        }
        last
    }

    pub(super) fn names(&self) -> &NamesInUse {
        &self.names
    }

    fn start_statement(&mut self, mut queued: QueuedStatement) -> Option<StatementOutcome> {
        self.reports.feed.begin_action();
        self.player.script.begin(&queued.statement, self.history.current_run());
        self.player.statement_start = self.history.here().steps;
        if queued.is_typed {
            self.player.script.ignore_earlier_events(self.history.current_run());
        }
        // Unwrap a statement that is conditional on the rules (`Instruction::Only`).
        if let Some(instruction) = queued.statement.what.under(self.view().rules()) {
            queued.statement.what = instruction.clone();
        }
        self.advance_statement(queued)
    }

    /// Advances a statement by one step.
    fn advance_statement(&mut self, queued: QueuedStatement) -> Option<StatementOutcome> {
        let violations_before = self.violations().len();
        let status = if self.history.is_busy() {
            self.step(queued.is_hidden_setup)
        } else {
            self.begin_next_instruction(&queued)
        };
        let has_ended = !matches!(status, Ok(PlanStatus::More));
        if has_ended && let Some(position) = queued.play_position {
            self.advance_play(position);
            self.record_goal_if_reached();
        }
        match status {
            Ok(PlanStatus::More) => {
                let is_auto_tick = queued.is_auto_tick;
                self.player.put_back(queued);
                let outcome = self.check_after_step(violations_before);
                if outcome.is_some() && is_auto_tick {
                    self.stop_within_tick();
                }
                outcome
            }
            Ok(PlanStatus::Done) => Some(self.outcome_of(queued)),
            Err(failure) => {
                self.player.clear_queue();
                Some(StatementOutcome::Failed { statement: queued.statement, failure })
            }
        }
    }

    /// Reports the violations of the last step, or else that it reached the goal of a task.
    fn check_after_step(&mut self, violations_before: usize) -> Option<StatementOutcome> {
        let mut alarm = None;
        if self.violations().len() > violations_before {
            alarm = self.take_new_violations();
        }
        // Checked even after an alarm, since this call records when the goal was reached.
        let has_reached_goal = self.record_goal_if_reached();
        if alarm.is_none() && has_reached_goal {
            return Some(StatementOutcome::Reached);
        }
        alarm
    }

    fn begin_next_instruction(&mut self, queued: &QueuedStatement) -> Result<PlanStatus, Failure> {
        if let Some(Interruption { rest: Some(rest), .. }) = self.player.interruption.take() {
            self.reports.feed.begin_action();
            let undo_with_previous = true;
            return self
                .begin_instruction(Instruction::act(rest), undo_with_previous)
                .map(|()| PlanStatus::More);
        }
        let step = match self.player.script.next(self.history.current_run()) {
            // A student who solves one task may reach the next goal on the way.
            Err(_) if queued.statement.what.is_goal() && self.follows_own_solution() => {
                ScriptStep::Done
            }
            step => step?,
        };
        match step {
            ScriptStep::Do { instruction, joined } => {
                self.begin_instruction(instruction, joined || queued.undo_with_previous)?;
                if queued.is_hidden_setup {
                    self.history.take_over();
                }
            }
            ScriptStep::Tell(text) => self.record_note(text, queued.play_position.is_some()),
            ScriptStep::Mark(name) => self.mark(&name),
            ScriptStep::Back(name) => self.back_to_mark(&name)?,
            ScriptStep::BackTo(steps) => self.back_to_step(steps)?,
            ScriptStep::Done => return Ok(PlanStatus::Done),
        }
        Ok(PlanStatus::More)
    }

    fn record_note(&mut self, text: Arc<str>, is_from_play: bool) {
        // Kept in the history, so that it is shown again after going back.
        self.history.remark(Remark::Note(Arc::clone(&text)));
        if !is_from_play {
            self.reports.set_note(text, &self.history);
        }
    }

    fn begin_instruction(
        &mut self,
        instruction: Instruction,
        undo_with_previous: bool,
    ) -> Result<(), Failure> {
        let branch_count_before = self.history.tree().branch_count();
        let branch_before = self.history.here().branch;
        let last_event = self.view().last_event();
        if self.player.is_replaying && self.history.has_future() {
            self.history.fork();
        }
        self.history.begin(instruction, undo_with_previous)?;
        let branch = self.history.here().branch;
        if self.history.tree().branch_count() > branch_count_before {
            self.reports.feed.begin_branch(branch, last_event);
        }
        if branch != branch_before {
            self.reports.follow(&self.history);
        }
        Ok(())
    }

    /// Runs one step of the current instruction. With `is_hidden_setup`, its events stay out of the feed.
    fn step(&mut self, is_hidden_setup: bool) -> Result<PlanStatus, Failure> {
        let branch = self.history.here().branch;
        let is_on_known_path = self.history.has_future();
        let violations_before = self.violations().len();
        let status = self.history.work(&mut self.player.buffer);
        let events = &self.player.buffer.events;
        self.player.script.observe(events);
        if is_on_known_path {
            // On a known path, the feed already has these events.
            if !events.is_empty() {
                self.reports.follow(&self.history);
            }
        } else if is_hidden_setup {
            self.reports.feed.observe_unlisted(branch, events);
        } else {
            let violations =
                &self.history.current_run().checker().violations()[violations_before..];
            let traffic = Traffic::of(self.history.view());
            self.reports.feed.observe_traffic(traffic, branch, events, violations);
            let history = &self.history;
            FinishedStep { history, moment: history.here(), run: history.current_run(), events }
                .record(&mut self.reports.feed.key_events);
            if let Some(analysis) = ElectionAnalysis::of(events, self.narrator(), self.feed()) {
                self.story.set_election_analysis(analysis);
            }
        }
        self.player.buffer.clear();
        if let Some(Interruption { report, previous_event, .. }) = self.player.interruption.clone()
        {
            self.attribute_to_chaos(previous_event);
            if let Some(chaos) = &mut self.chaos {
                chaos.report = Some((report, self.history.here()));
            }
        }
        // Even if this instruction is done, the statement may have another. `begin_next_instruction` decides that.
        status.map(|_| PlanStatus::More)
    }

    /// The outcome of a statement that has ended without a failure.
    fn outcome_of(&self, queued: QueuedStatement) -> StatementOutcome {
        let no_effect_reasons = self.history.current_run().no_effect_reasons();
        if let Some(text) = queued.statement.what.words() {
            return StatementOutcome::Note(Arc::clone(text));
        }
        match &queued.statement.what {
            Instruction::Expect(_) | Instruction::Until { .. } => {
                StatementOutcome::Holds(queued.statement)
            }
            Instruction::Act { .. } if !queued.is_auto_tick && !no_effect_reasons.is_empty() => {
                StatementOutcome::Idle(no_effect_reasons.to_vec())
            }
            Instruction::Be(server) => StatementOutcome::Be(*server),
            _ => StatementOutcome::Done,
        }
    }
}
