//! Parses statements and queues them. If a user's action leaves a play or a replay, the takeover actions come first.

use super::Simulation;
use crate::session::parts::player::QueuedStatement;
use crate::sim::cluster::Action;
use crate::sim::history::TravelError;
use crate::sim::play::completion::{self, Completion};
use crate::sim::play::lesson::waits_for_student;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::{Instruction, Statement};
use crate::sim::play::{NamesInUse, TextSource, parse_line, parse_line_from};

impl Simulation {
    /// Queues a user's action. If it departs from a play or from a replay of real servers, first makes the servers run
    /// on their own, for example by enabling election timers.
    #[doc(hidden)]
    pub fn queue_action(&mut self, action: Action) {
        let has_woken_servers = self.prepare_user_action();
        self.player.queue_action(action, has_woken_servers);
    }

    /// Queues ticks of the running clock, unless other work is pending. Consecutive ones are undone together. If the
    /// user has gone back in time, replays one recorded tick instead.
    #[doc(hidden)]
    pub fn queue_auto_ticks(&mut self, count: u64) -> Result<(), TravelError> {
        if self.is_busy() {
            return Ok(());
        }
        if self.outlook().replays_known_path() {
            return self.tick();
        }
        let has_woken_servers = self.prepare_user_action();
        self.player.queue_auto_ticks(count, has_woken_servers);
        Ok(())
    }

    /// Queues the next statement of the open play. Returns whether there is one that can run without the student.
    #[doc(hidden)]
    pub fn queue_next_statement(&mut self) -> bool {
        let next = self.playhead.next_statement(self.view().rules()).map(|(index, _)| index);
        let Some(index) =
            next.filter(|index| !waits_for_student(self.playhead.statements(), *index))
        else {
            return false;
        };
        self.player.queue_from_play(self.playhead.statements(), index);
        true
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

    /// Parses a line of the play language, without queuing it.
    pub fn parse(&self, line: &str) -> Result<Vec<Statement>, ParseError> {
        parse_line(line, &self.setup, &self.names_now())
    }

    /// Like [`Self::parse`], but also accepts the spellings of a prompt, such as `kill 2`.
    pub(crate) fn parse_typed(&self, line: &str) -> Result<Vec<Statement>, ParseError> {
        let source = TextSource::Prompt { leader: self.view().leader() };
        parse_line_from(source, line, &self.setup, &self.names_now())
    }

    /// The completions of a line of the play language.
    pub fn complete(&self, line: &str, cursor: usize) -> Vec<Completion> {
        completion::complete(line, cursor, &self.setup, &self.names_now())
    }

    /// The names that a typed line may use. Only the servers of this moment count: a statement that names a new one may
    /// have been refused or undone, or lie ahead in the play.
    fn names_now(&self) -> NamesInUse {
        self.names.with_servers(self.view().node_count() as u64)
    }

    /// Leaves the play or the replay of real servers, ahead of a user's action. Returns whether actions were inserted
    /// for a takeover. The user's action must be undone together with those.
    pub(super) fn prepare_user_action(&mut self) -> bool {
        let has_taken_over = self.take_over_from_processes();
        let has_left_play = self.leave_play();
        has_taken_over || has_left_play
    }

    /// Performs the takeover if the user's next action leaves the play, and returns whether that took any actions. If an
    /// exercise's task comes next in the play, starts that task instead.
    fn leave_play(&mut self) -> bool {
        if let Some(goal) = self.narrator().goal_ahead() {
            self.play_through(goal);
        }
        if !self.outlook().would_leave_play() {
            return false;
        }
        let actions = self.outlook().takeover_from_play();
        let has_actions = !actions.is_empty();
        self.player.queue_takeover(actions);
        self.run_until_idle();
        has_actions
    }
}
