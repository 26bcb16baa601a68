//! Role play as a server: the clock stops at each question, the real node decides, and then the run continues.
//!
//! The questions come from [`crate::session::course::role_play`].

pub(crate) mod draw;
pub mod state;

use crate::raft::ids::NodeId;
use crate::sim::follow::is_replay;
use crate::sim::play::statement::{Instruction, Statement};
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::{Flow, KeyRefusal, KeyResult, LAYER_DEFAULTS, Layer, View};
use state::{PlayedServer, RolePlayStage};

/// How long the reason for a right answer is shown, in microseconds: a base time, and a time per character.
const READ_TIME_BASE: u64 = 1_000_000;
const READ_TIME_PER_CHAR: u64 = 30_000;

/// How long the reason for the server's decision is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reveal {
    Briefly,
    UntilKey,
}

pub(crate) const LAYER: Layer = Layer {
    is_open: |ui| ui.top_pane() == Some(Pane::RolePlay),
    escape: |app| {
        if app.ui.role_play.played().is_some_and(PlayedServer::shows_decision) {
            advance(app);
        } else {
            end(app);
        }
        Flow::Handled
    },
    ..LAYER_DEFAULTS
};

/// Starts scanning the open play for `be`, the statement that starts or ends a role play, if it has any.
pub(crate) fn watch_for_be(app: &mut App) {
    let has_be =
        app.simulation.play().is_some_and(|(open, _)| has_be_statement(&open.play.statements));
    app.ui.role_play.be_read_up_to = has_be.then_some(0);
}

fn has_be_statement(statements: &[Statement]) -> bool {
    statements.iter().any(|statement| matches!(statement.what, Instruction::Be(_)))
}

/// Starts playing this server, or stops if `None`, and reports the result.
pub(crate) fn play_as_server(app: &mut App, server: Option<NodeId>) {
    let was_playing = app.ui.role_play.played().is_some();
    match server {
        // A replay only repeats recorded decisions, so there is nothing to ask.
        Some(_) if is_replay(app.simulation.view()) => {
            app.ui.status.warn(
                "server processes do not wait for answers: `be` works only in simulated runs",
            );
        }
        Some(server) if app.simulation.view().node(server).is_none() => {
            app.ui.status.warn(format!("there is no {server}"));
        }
        Some(server) => {
            switch_role(app, Some(server));
            app.ui
                .status
                .say(format!("you are {server}: whenever it has a choice, you say what it does"));
        }
        None => {
            switch_role(app, None);
            if !was_playing {
                app.ui.status.say("you are not playing a server: `be s3` starts that");
            }
        }
    }
}

/// Switches to playing this server, or none.
fn switch_role(app: &mut App, server: Option<NodeId>) {
    let current_server = match app.ui.role_play.played() {
        Some(played) if played.stage != RolePlayStage::Over => Some(played.role_play.server),
        _ => None,
    };
    if server == current_server {
        return;
    }
    let Some(server) = server else {
        end(app);
        return;
    };
    resume_clock(app);
    app.ui.role_play.played = Some(PlayedServer::new(server));
    app.ui.selection.move_to(server);
}

/// Pauses the clock for a question or the summary.
fn pause_clock(app: &mut App) {
    if let Some(played) = &mut app.ui.role_play.played {
        played.was_running |= app.ui.clock.is_running();
    }
    app.ui.clock.pause();
}

/// Starts the clock if the role play has paused it.
fn resume_clock(app: &mut App) {
    let played = app.ui.role_play.played.as_mut();
    if played.is_some_and(|played| std::mem::take(&mut played.was_running)) {
        app.ui.clock.start();
    }
}

/// Continues with the right answers and the total of an earlier sitting.
pub(crate) fn restore_score(app: &mut App, score: (usize, usize)) {
    if let Some(played) = &mut app.ui.role_play.played {
        played.role_play.restore_score(app.simulation.history().here(), score);
    }
}

/// Ends the role play and shows its summary, or dismisses the summary if it is showing.
pub fn end(app: &mut App) {
    let Some(played) = &mut app.ui.role_play.played else { return };
    let (_, answered) = played.role_play.score();
    if played.stage != RolePlayStage::Over && answered > 0 {
        played.stage = RolePlayStage::Over;
        pause_clock(app);
    } else {
        resume_clock(app);
        app.ui.role_play.played = None;
    }
}

/// If the played server has a choice in the next step, stops the clock and opens the question. Returns whether it did.
pub(crate) fn open_question_if_any(app: &mut App) -> bool {
    let Some(played) = &mut app.ui.role_play.played else { return false };
    let history = app.simulation.history();
    if !history.is_busy() {
        return false;
    }
    let is_in_past = |moment| history.has_passed(moment) && !history.is_at(moment);
    let question = played.role_play.look(history.current_run(), history.here(), is_in_past);
    if question.is_none() {
        return false;
    }
    played.stage = RolePlayStage::Asked;
    played.since = app.now;
    pause_clock(app);
    app.ui.close_overlay();
    app.ui.status.clear();
    app.ui.display.zoom_out();
    app.ui.lesson.deselect_answer();
    *app.ui.pane_scroll_mut(Pane::RolePlay) = Scroll::default();
    true
}

/// Answers as the server. The answer does not affect what the real node does.
pub(crate) fn answer(app: &mut App, choice: usize) -> KeyResult {
    let Some(played) = &mut app.ui.role_play.played else { return Ok(()) };
    if let Some(is_right) = played.role_play.choose(choice) {
        reveal_decision(app, if is_right { Reveal::Briefly } else { Reveal::UntilKey });
        Ok(())
    } else {
        let choice_count = played.role_play.question().map_or(0, |question| question.choices.len());
        Err(KeyRefusal::no_such_answer(choice, choice_count))
    }
}

/// Runs the step that the question was about, and shows the server's reason.
fn reveal_decision(app: &mut App, reveal: Reveal) {
    if let Some(played) = &mut app.ui.role_play.played {
        let reason_chars = played
            .role_play
            .question()
            .map_or(0, |question| question.reason.chars().count() as u64);
        let reading_ends_at = app.now + READ_TIME_BASE + READ_TIME_PER_CHAR * reason_chars;
        // Continue automatically only if the clock was running before.
        let continues_by_itself = reveal == Reveal::Briefly && played.was_running;
        let until = if continues_by_itself { Some(reading_ends_at) } else { None };
        played.stage = RolePlayStage::Told { until };
    }
    *app.ui.pane_scroll_mut(Pane::RolePlay) = Scroll::default();
    app.run_one_step();
}

/// Continues after an answered question, or skips an unanswered one.
pub(crate) fn advance(app: &mut App) {
    let Some(played) = &mut app.ui.role_play.played else { return };
    match played.stage {
        RolePlayStage::Asked => reveal_decision(app, Reveal::Briefly),
        RolePlayStage::Told { .. } => {
            played.stage = RolePlayStage::Free;
            resume_clock(app);
        }
        RolePlayStage::Over => end(app),
        RolePlayStage::Free => {}
    }
}

/// Drops the open question, answer or summary when the user moves to another moment.
pub(crate) fn leave_question(app: &mut App) {
    let Some(played) = &mut app.ui.role_play.played else { return };
    if played.is_played() && played.pauses_run() {
        played.stage = RolePlayStage::Free;
        played.was_running = false;
    } else if played.stage == RolePlayStage::Over {
        app.ui.role_play.played = None;
    }
}

/// When the run will continue by itself after an answer, on the window's clock.
pub(crate) fn continues_at(app: &App) -> Option<u64> {
    match app.ui.role_play.played()?.stage {
        RolePlayStage::Told { until } => until,
        _ => None,
    }
}

/// Continues if the answer has been shown for long enough. Returns whether it did.
pub fn continue_if_due(app: &mut App, now: u64) -> bool {
    let is_due = continues_at(app).is_some_and(|until| now >= until);
    if is_due {
        advance(app);
    }
    is_due
}

/// Applies the play's `be` statements as the user moves forward or back through it. A replay ends the role play.
pub(crate) fn apply_be_statements(app: &mut App) {
    if app.ui.role_play.played().is_some() && is_replay(app.simulation.view()) {
        app.ui.role_play.played = None;
    }
    let Some(old_position) = app.ui.role_play.be_read_up_to else { return };
    let Some((open, position)) = app.simulation.play() else { return };
    app.ui.role_play.be_read_up_to = Some(position);
    let statements = &open.play.statements;
    if position > old_position && has_be_statement(&statements[old_position..position]) {
        switch_role(app, app.simulation.narrator().played_server());
    } else if position < old_position && has_be_statement(&statements[position..old_position]) {
        app.ui.role_play.played = None;
        switch_role(app, app.simulation.narrator().played_server());
    }
}

/// Whether Esc would end the role play, in which the user decides for one server and sees only what it sees.
pub(crate) fn is_ended_by_escape(view: &View<'_>) -> bool {
    let is_answer_shown = view.ui.role_play.played().is_some_and(PlayedServer::shows_decision);
    let has_other_thing_to_close = match view.top_pane() {
        Some(top) => top != Pane::RolePlay,
        None => view.ui.has_view_to_leave(),
    };
    view.playing_as.is_some() && !is_answer_shown && !has_other_thing_to_close
}
