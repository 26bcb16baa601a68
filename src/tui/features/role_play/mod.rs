//! Role play as a server: the clock stops at each question, the real node decides, and then the run continues.
//!
//! The questions come from [`crate::session::course::role_play`].

pub(crate) mod draw;

use crate::raft::ids::NodeId;
use crate::session::{Simulation, StatementOutcome};
use crate::sim::follow::is_replay;
use crate::sim::play::statement::{Instruction, Statement};
use crate::tui::features::lesson::questions::no_such_answer;
use crate::tui::state::played_server::{PlayedServer, RolePlayStage};
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::keymap::refusal::KeyResult;

/// How long the reason for a right answer is shown, in microseconds: a base time, and a time per character.
const READ_TIME_BASE: u64 = 1_000_000;
const READ_TIME_PER_CHAR: u64 = 30_000;

/// How long the reason for the server's decision is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reveal {
    Briefly,
    UntilKey,
}

/// Where to start scanning the open play for `be`, the statement that starts or ends a role play. `None` if it has none.
pub(crate) fn be_scan_start(simulation: &Simulation) -> Option<usize> {
    let (open, _) = simulation.play()?;
    if has_be_statement(&open.play.statements) { Some(0) } else { None }
}

fn has_be_statement(statements: &[Statement]) -> bool {
    statements.iter().any(|statement| matches!(statement.what, Instruction::Be(_)))
}

/// The server that the last `be` among these statements names. `None` if there is no `be`, or if it ends the role play.
fn server_played_after(statements: &[Statement]) -> Option<NodeId> {
    for statement in statements.iter().rev() {
        if let Instruction::Be(server) = statement.what {
            return server;
        }
    }
    None
}

impl App {
    /// Starts playing this server, or stops if `None`, and reports the result.
    pub(crate) fn play_as_server(&mut self, server: Option<NodeId>) {
        let was_playing = self.ui.played.is_some();
        match server {
            // A replay only repeats recorded decisions, so there is nothing to ask.
            Some(_) if is_replay(self.simulation.view()) => {
                self.ui.warn(
                    "server processes do not wait for answers: `be` works only in simulated runs",
                );
            }
            Some(server) if self.simulation.view().node(server).is_none() => {
                self.ui.warn(format!("there is no {server}"));
            }
            Some(server) => {
                self.switch_role(Some(server));
                self.ui.say(format!(
                    "you are {server}: whenever it has a choice, you say what it does"
                ));
            }
            None => {
                self.switch_role(None);
                if !was_playing {
                    self.ui.say("you are not playing a server: `be s3` starts that");
                }
            }
        }
    }

    /// Switches to playing this server, or none.
    fn switch_role(&mut self, server: Option<NodeId>) {
        let current_server = match &self.ui.played {
            Some(played) if played.stage != RolePlayStage::Over => Some(played.role_play().server),
            _ => None,
        };
        if server == current_server {
            return;
        }
        let Some(server) = server else {
            self.end_role_play();
            return;
        };
        self.ui.resume_after_role_play();
        self.ui.played = Some(PlayedServer::new(server));
        self.ui.selected = server;
    }

    /// Ends the role play and shows its summary, or dismisses the summary if it is showing.
    pub(crate) fn end_role_play(&mut self) {
        let Some(played) = &mut self.ui.played else { return };
        let (_, answered) = played.role_play().score();
        if played.stage != RolePlayStage::Over && answered > 0 {
            played.stage = RolePlayStage::Over;
            self.ui.pause_for_role_play();
        } else {
            self.ui.resume_after_role_play();
            self.ui.played = None;
        }
    }

    /// Runs at most `steps` steps, letting chaos act before each tick. Stops before a step in which the played server
    /// has a choice.
    pub(crate) fn work_until_question(&mut self, steps: usize) -> Option<StatementOutcome> {
        if self.ui.played.is_none()
            && self.ui.be_read_up_to.is_none()
            && self.simulation.chaos.is_none()
        {
            return self.simulation.work(steps);
        }
        for _ in 0..steps {
            self.apply_be_statements();
            if !self.has_work() {
                return None;
            }
            self.run_chaos_before_tick();
            let has_question = self.open_question_if_any();
            if has_question {
                return None;
            }
            let outcome = self.simulation.work(1);
            if outcome.is_some() {
                return outcome;
            }
        }
        None
    }

    /// If the played server has a choice in the next step, stops the clock and opens the question. Returns whether it did.
    fn open_question_if_any(&mut self) -> bool {
        let Some(played) = &mut self.ui.played else { return false };
        let history = self.simulation.history();
        if !history.is_busy() {
            return false;
        }
        let is_in_past = |moment| history.has_passed(moment) && !history.is_at(moment);
        let question =
            played.role_play_mut().look(history.current_run(), history.here(), is_in_past);
        if question.is_none() {
            return false;
        }
        played.stage = RolePlayStage::Asked;
        played.since = self.now;
        self.ui.pause_for_role_play();
        self.ui.close_overlay();
        self.ui.clear_status();
        self.ui.zoom = false;
        self.ui.logs_only = false;
        self.ui.choice_cursor.clear();
        *self.ui.pane_scroll_mut(Pane::Be) = Scroll::default();
        true
    }

    /// Answers as the server. The answer does not affect what the real node does.
    pub(crate) fn answer_as_server(&mut self, choice: usize) -> KeyResult {
        let Some(played) = &mut self.ui.played else { return Ok(()) };
        if let Some(is_right) = played.role_play_mut().choose(choice) {
            self.reveal_decision(if is_right { Reveal::Briefly } else { Reveal::UntilKey });
            Ok(())
        } else {
            let choice_count =
                played.role_play().question().map_or(0, |question| question.choices.len());
            Err(no_such_answer(choice, choice_count))
        }
    }

    /// Runs the step that the question was about, and shows the server's reason.
    fn reveal_decision(&mut self, reveal: Reveal) {
        if let Some(played) = &mut self.ui.played {
            let reason_chars =
                played.role_play().question().map_or(0, |question| question.reason.len() as u64);
            let reading_ends_at = self.now + READ_TIME_BASE + READ_TIME_PER_CHAR * reason_chars;
            // Continue automatically only if the clock was running before.
            let continues_by_itself = reveal == Reveal::Briefly && played.was_running;
            let until = if continues_by_itself { Some(reading_ends_at) } else { None };
            played.stage = RolePlayStage::Told { until };
        }
        *self.ui.pane_scroll_mut(Pane::Be) = Scroll::default();
        if let Some(outcome) = self.simulation.work(1) {
            self.report(outcome);
        }
    }

    /// Continues after an answered question, or skips an unanswered one.
    pub(crate) fn continue_role_play(&mut self) {
        let Some(played) = &mut self.ui.played else { return };
        match played.stage {
            RolePlayStage::Asked => self.reveal_decision(Reveal::Briefly),
            RolePlayStage::Told { .. } => {
                played.stage = RolePlayStage::Free;
                self.ui.resume_after_role_play();
            }
            RolePlayStage::Over => self.end_role_play(),
            RolePlayStage::Free => {}
        }
    }

    /// Drops the open question, answer or summary when the user moves to another moment.
    pub(crate) fn leave_question(&mut self) {
        let Some(played) = &mut self.ui.played else { return };
        if played.is_played() && played.pauses_run() {
            played.stage = RolePlayStage::Free;
            self.ui.stay_paused_after_role_play();
        } else if played.stage == RolePlayStage::Over {
            self.ui.played = None;
        }
    }

    /// When the run will continue by itself after an answer, on the window's clock.
    pub(crate) fn role_play_continues_at(&self) -> Option<u64> {
        match self.ui.played.as_ref()?.stage {
            RolePlayStage::Told { until } => until,
            _ => None,
        }
    }

    /// Continues if the answer has been shown for long enough. Returns whether it did.
    pub(crate) fn continue_role_play_if_due(&mut self, now: u64) -> bool {
        let is_due = self.role_play_continues_at().is_some_and(|until| now >= until);
        if is_due {
            self.continue_role_play();
        }
        is_due
    }

    /// Applies the play's `be` statements as the user moves forward or back through it. A replay ends the role play.
    pub(crate) fn apply_be_statements(&mut self) {
        if self.ui.played.is_some() && is_replay(self.simulation.view()) {
            self.ui.played = None;
        }
        let Some(old_position) = self.ui.be_read_up_to else { return };
        let Some((open, position)) = self.simulation.play() else { return };
        self.ui.be_read_up_to = Some(position);
        let statements = &open.play.statements;
        if position > old_position && has_be_statement(&statements[old_position..position]) {
            self.switch_role(server_played_after(&statements[old_position..position]));
        } else if position < old_position && has_be_statement(&statements[position..old_position]) {
            self.ui.played = None;
            self.switch_role(server_played_after(&statements[..position]));
        }
    }
}
