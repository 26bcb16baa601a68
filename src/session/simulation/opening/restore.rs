//! Restores a saved session: replays it statement by statement, and returns to the moment at which the user quit.
//!
//! [`crate::session::journal`] describes the format. If the program was killed while writing the last line, that line is
//! skipped.

use super::old_session::whole_lines;
use super::{OpenError, Opening, SLICE_STEPS, old_session};
use crate::session::course::shipped::OpenPlay;
use crate::session::parts::journal::StepNumbers;
use crate::session::parts::journal::session_line::{
    END_OF_TICK, FIRST_STATEMENT, Here, SavedMark, SessionLine,
};
use crate::session::parts::player::QueuedStatement;
use crate::session::simulation::Simulation;
use crate::sim::cluster::Action;
use crate::sim::cluster::event::EventId;
use crate::sim::exam::Logs;
use crate::sim::history::{Moment, ReturnMark};
use crate::sim::play::names::{Name, NamesInUse};
use crate::sim::play::statement::{Instruction, Statement};
use crate::sim::play::{parse_session_line, parse_session_play, with_lf_line_ends};
use std::collections::VecDeque;

/// Lines that only sessions of older versions have.
const OLD_LINE_PREFIXES: [&str; 4] =
    ["\n#: path ", "\n#: here behind ", "\n#: here within ", "\n#: here begun "];

/// A session that is being replayed.
#[derive(Clone, Debug, Default)]
pub(in crate::session::simulation) struct SessionReplay {
    lines: VecDeque<String>,
    /// The last line, if it has no line end.
    unterminated_line: Option<String>,
    numbers: StepNumbers,
    /// The next line is undone together with the one before.
    undo_with_previous: bool,
    /// The value of [`QueuedStatement::is_hidden_setup`] for the next line.
    is_hidden_setup: bool,
    /// The last event before the newest line of statements.
    previous_event: EventId,
    /// The steps at which runs were started over.
    started_over_at: Vec<u64>,
    /// The last step of a narrated saved run.
    narrated_end: Option<u64>,
    claims_impossible: bool,
    return_mark: Option<SavedMark>,
    saved_at: Option<Here>,
    focus: Option<String>,
}

impl Simulation {
    /// Reads a session; [`Simulation::continue_opening`] then replays it. `None` if the text is not a session.
    #[doc(hidden)]
    pub fn from_session(text: &str) -> Option<Self> {
        let text = &*with_lf_line_ends(text);
        if OLD_LINE_PREFIXES.iter().any(|prefix| text.contains(prefix)) {
            return old_session::read(text);
        }
        let mut lines = whole_lines(text).map(str::trim_ascii_end);
        let mut header = String::new();
        let mut play = String::new();
        let mut name = None;
        let mut own_logs = None;
        for line in lines.by_ref() {
            match SessionLine::read(line) {
                SessionLine::HeaderEnd => break,
                SessionLine::PlayLine(line) => play.extend([line, "\n"]),
                SessionLine::PlayName(play_name) => name = Some(play_name.to_owned()),
                SessionLine::OwnLogs(text) => own_logs = Logs::parse_saved(text),
                _ => header.extend([line, "\n"]),
            }
        }
        // This line only ends the header.
        if lines.next()? != FIRST_STATEMENT {
            return None;
        }
        let mut simulation = initial_state(&header, name, &play)?;
        // Up to 0.1.10, a label such as `A (crashed)` did not crash the server.
        let has_crashes = simulation.play().is_some_and(|(open, _)| {
            open.play.statements.iter().any(|it| it.what.action().is_some())
        });
        if let Some(logs) = own_logs.as_mut().filter(|_| !has_crashes) {
            logs.clear_faults();
        }
        simulation.own_logs = own_logs.or_else(|| legacy_own_logs(&simulation));
        let lines: VecDeque<_> = lines.map(str::to_owned).collect();
        let last_line = text.rsplit('\n').next().map(str::trim_ascii_end);
        let unterminated_line = last_line.filter(|line| !line.is_empty()).map(str::to_owned);
        let replay = SessionReplay { lines, unterminated_line, ..SessionReplay::default() };
        simulation.opening = Some(Box::new(Opening::Session(replay)));
        Some(simulation)
    }
}

/// Builds a session's initial state from its header, or from the play that was open if there is a `name`. The
/// `behaviour` setting always comes from the header.
pub(super) fn initial_state(header: &str, name: Option<String>, play: &str) -> Option<Simulation> {
    let setup = parse_session_play(header).ok()?.setup;
    let Some(name) = name else { return Some(Simulation::new(setup)) };
    let mut play = parse_session_play(play).ok()?;
    play.setup.rules = play.setup.rules.with_behaviour(setup.rules.behaviour());
    Some(Simulation::open(OpenPlay::from_session(name, play)))
}

/// Recovers the logs that the user entered. A 0.1.7 session stores them as a play named "Your logs".
fn legacy_own_logs(start: &Simulation) -> Option<Logs> {
    let (open, _) = start.play()?;
    let has_only_presets = !start.setup().presets.is_empty() && open.play.statements.is_empty();
    if open.name == "Your logs" && has_only_presets { Logs::of(start.view()) } else { None }
}

impl SessionReplay {
    pub(super) fn lines_left(&self) -> usize {
        self.lines.len()
    }

    /// Replays about this many steps. Returns whether the replay is finished.
    pub(super) fn advance(
        &mut self,
        simulation: &mut Simulation,
        steps: usize,
    ) -> Result<bool, OpenError> {
        let mut budget = steps;
        while budget > 0 {
            if simulation.player.is_running() {
                simulation.work_within_budget(SLICE_STEPS, &mut budget)?;
                continue;
            }
            self.numbers.advance_to(simulation.history.here());
            let Some(line) =
                self.lines.pop_front().or_else(|| self.take_line_added_by_user(simulation))
            else {
                self.finish(simulation)?;
                return Ok(true);
            };
            self.replay_line(&line, simulation)?;
            budget -= 1;
        }
        Ok(false)
    }

    /// Takes the last line if it lacks a newline and was added by hand, rather than torn by a crash. Granary writes no
    /// statement after `#: here`, so a valid statement there must be the user's.
    fn take_line_added_by_user(&mut self, simulation: &Simulation) -> Option<String> {
        let line = self.unterminated_line.take()?;
        (self.saved_at.is_some() && parse_statements(&line, simulation).is_ok()).then_some(line)
    }

    fn replay_line(&mut self, line: &str, simulation: &mut Simulation) -> Result<(), OpenError> {
        match SessionLine::read(line) {
            SessionLine::UndoWithPrevious => self.undo_with_previous = true,
            SessionLine::HiddenSetup => self.is_hidden_setup = true,
            SessionLine::ByChaos => simulation.history.attribute_to_chaos(self.previous_event),
            SessionLine::Focus(focus) => self.focus = Some(focus.to_owned()),
            SessionLine::Played(position) => {
                simulation.restore_play_position(position);
                simulation.record_goal_if_reached();
            }
            SessionLine::Mark(name) => simulation.mark(name),
            SessionLine::StartedOver(end) => self.started_over_at.push(end),
            SessionLine::NarratedEnd(end) => self.narrated_end = Some(end),
            SessionLine::Impossible => self.claims_impossible = true,
            SessionLine::Guess(question, guesses) => {
                simulation.student.set_guesses(&simulation.playhead, question, guesses);
            }
            SessionLine::ReplyRead(answer) => simulation.student.mark_reply_read(answer),
            SessionLine::Unseen(answer) => simulation.student.mark_answer_unseen(answer),
            SessionLine::ReturnMark(mark) => self.return_mark = Some(mark),
            SessionLine::Here(here) => self.saved_at = Some(here),
            SessionLine::BackTo(step) => {
                let moment = self.numbers.moment(step).ok_or(OpenError::Otherwise)?;
                simulation.go_to(moment).map_err(OpenError::Lost)?;
                self.numbers.jump(moment);
            }
            SessionLine::Statement(line) => self.queue_statements(line, simulation)?,
            // The header has been read, and lines of other versions are skipped.
            SessionLine::Servers(_)
            | SessionLine::PlayName(_)
            | SessionLine::PlayLine(_)
            | SessionLine::OwnLogs(_)
            | SessionLine::HeaderEnd
            | SessionLine::Unknown => {}
        }
        Ok(())
    }

    fn queue_statements(
        &mut self,
        line: &str,
        simulation: &mut Simulation,
    ) -> Result<(), OpenError> {
        let undo_with_previous = std::mem::take(&mut self.undo_with_previous);
        let is_hidden_setup = std::mem::take(&mut self.is_hidden_setup);
        let statements = parse_statements(line, simulation)?;
        self.previous_event = simulation.view().last_event();
        simulation.names.take_from(&statements);
        for statement in statements {
            if let Instruction::Mark(name) = &statement.what {
                // Set the mark directly: running it as a statement would clear the list of lost messages.
                simulation.mark(name);
                continue;
            }
            simulation.player.queue(QueuedStatement {
                undo_with_previous,
                is_hidden_setup,
                ..QueuedStatement::new(statement)
            });
        }
        Ok(())
    }

    /// `None` if the session has no mark, or if its numbers do not fit the statements, as after an edit by hand.
    fn restored_mark(&self, simulation: &Simulation) -> Option<ReturnMark> {
        let SavedMark { step, end_step, play_position } = self.return_mark?;
        let moment = self.numbers.moment(step)?;
        let path_end = self.numbers.moment(end_step)?;
        let is_on_path = moment.steps <= path_end.steps
            && simulation.history.tree().passes(path_end.branch, moment);
        is_on_path.then_some(ReturnMark { steps: moment.steps, path_end, play_position })
    }

    /// Goes to the moment at which the user quit.
    fn finish(&mut self, simulation: &mut Simulation) -> Result<(), OpenError> {
        // Restore the focus only now, because the window overwrites it at every frame during the replay.
        simulation.saved_focus = self.focus.take().unwrap_or_default();
        let return_mark = self.restored_mark(simulation);
        simulation.history.set_return_mark(return_mark);
        let Some(here) = self.saved_at.take() else {
            return Ok(());
        };
        // Automatic ticks are merged into one line, but only the messages lost in the last of them were on the screen.
        let all_lost = simulation.feed().lost();
        let older_count = all_lost.len().saturating_sub(here.lost_count);
        let lost: VecDeque<_> = all_lost.skip(older_count).cloned().collect();
        let end = self.numbers.moment(here.end_step).ok_or(OpenError::Otherwise)?;
        let steps = self.numbers.moment(here.step).ok_or(OpenError::Otherwise)?.steps;
        let moment = Moment { steps, ..end };
        let was_saved_mid_instruction = here.end_step == 0;
        if here.is_start() {
            simulation.start_over();
        } else if !was_saved_mid_instruction && simulation.history.here() != moment {
            simulation.go_to(moment).map_err(OpenError::Lost)?;
        }
        let has_later_steps = simulation.history.tree().len(end.branch) > end.steps;
        // A return to the mark starts a branch that has no statement yet, so the replay has not created it.
        if return_mark.is_some() && !was_saved_mid_instruction && has_later_steps {
            simulation.go_to_path(steps, end).map_err(OpenError::Lost)?;
        }
        simulation.history.set_lost(lost);
        let ends = self.started_over_at.iter().filter_map(|end| self.numbers.moment(*end));
        simulation.history.put_started_over_at(ends.collect());
        simulation.playhead.set_position(here.position);
        if self.claims_impossible {
            simulation.restore_claim().map_err(OpenError::Lost)?;
        }
        if let Some(end) = self.narrated_end.and_then(|end| self.numbers.moment(end)) {
            simulation.prepare_narration(end).map_err(OpenError::Lost)?;
        }
        let has_hash = here.hash != 0;
        let is_same_run = !has_hash || simulation.view().trace_hash().0 == here.hash;
        if is_same_run { Ok(()) } else { Err(OpenError::Otherwise) }
    }
}

pub(super) fn parse_statements(
    line: &str,
    simulation: &Simulation,
) -> Result<Vec<Statement>, OpenError> {
    if line == END_OF_TICK {
        return Ok(vec![Instruction::act(Action::Tick(0)).into()]);
    }
    // Another branch may have defined the name after `as`, so first parse without that one.
    let defined = line.rsplit_once(" as ").map(|(_, word)| word);
    let mut names = NamesInUse::of_servers(simulation.view().node_count() as u64);
    let words = line.split(' ').filter(|word| Some(*word) != defined);
    for name in words.filter_map(Name::new).filter(|name| simulation.names.contains(name)) {
        names.insert(name);
    }
    let error = match parse_session_line(line, simulation.setup(), &names) {
        Ok(statements) => return Ok(statements),
        Err(error) => error,
    };
    parse_session_line(line, simulation.setup(), &simulation.names)
        .map_err(|_| OpenError::Failed { place: error.place, why: error.to_string() })
}
