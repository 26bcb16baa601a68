//! Answering a question, and the guard against skipping a question or a task that the user cannot have read.

use super::state::WarnedKey;
use crate::session::Page;
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::tui::features::role_play::state::{PlayedServer, RolePlayStage};
use crate::tui::features::{causes, role_play};
use crate::tui::state::layout::below_heading;
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::keymap::KeyKind;
use crate::tui::view_model::{KeyRefusal, KeyResult};

const TASK_WARNING: &str = "your turn: press n again to see how it is done";
const SOLVED_WARNING: &str = "the task is solved: press n to go on";
const QUESTION_WARNING: &str = "a question: press the letter of your answer, or n again to skip it";
/// The warning in the presenter view. It mentions no letters, because a presentation clicker has none.
const AUDIENCE_WARNING: &str = "a question: vote first, then n shows what happens";

/// Refuses a key that would skip or answer a question or task that the user cannot have read yet.
pub(crate) fn check_not_too_soon(app: &App, kind: KeyKind, is_held: bool) -> KeyResult {
    let page = if app.ui.alarm.is_open() { None } else { app.simulation.page() };
    let Some(warning) = warning_for(app, page) else { return Ok(()) };
    let is_too_soon = match kind {
        KeyKind::GoesOn => is_held || is_page_new(app, page) || needs_second_press(app, page),
        KeyKind::Answers => match shown_role_play(app) {
            // A visible question can be answered at once, unless it interrupted a running clock.
            Some(played) => played.has_interrupted_clock() && is_page_new(app, page),
            // The question has not been shown yet.
            None => page != app.ui.lesson.page(),
        },
        _ => false,
    };
    if is_too_soon { Err(KeyRefusal::TooSoon(warning)) } else { Ok(()) }
}

/// Whether a question or a task is waiting that the user cannot have seen yet.
pub(crate) fn has_just_appeared(app: &App) -> bool {
    let page = app.simulation.page();
    warning_for(app, page).is_some() && is_page_new(app, page)
}

/// Shows the warning for a key that came too soon. The next press of it goes on.
pub(crate) fn warn_of_skipping(app: &mut App, warning: &str) {
    app.ui.status.say(warning);
    super::sync_text(app);
    app.ui.lesson.text.warned_of = Some(WarnedKey::PastTask);
}

/// The message for a key that comes too soon, or `None` if no question or task is waiting.
fn warning_for(app: &App, page: Option<Page>) -> Option<&'static str> {
    if let Some(played) = shown_role_play(app) {
        return if played.stage() == RolePlayStage::Asked { Some(QUESTION_WARNING) } else { None };
    }
    match page? {
        Page::Question(_) if app.ui.display.presents() => Some(AUDIENCE_WARNING),
        Page::Question(_) => Some(QUESTION_WARNING),
        Page::Task(_) => Some(task_warning(app)),
        _ => None,
    }
}

/// Says what the next-page key does at a task.
fn task_warning(app: &App) -> &'static str {
    match app.simulation.attempt().map(|attempt| (attempt.has_solution(), attempt.is_done())) {
        Some((false, false)) => "your turn: W saves your hand-in",
        Some((false, true)) if app.simulation.attempt().is_some_and(|it| !it.is_last_task()) => {
            SOLVED_WARNING
        }
        Some((false, true)) => "goal reached: W saves your hand-in",
        Some((true, true)) => SOLVED_WARNING,
        Some((true, false)) | None => TASK_WARNING,
    }
}

/// The role play, if it is the topmost overlay.
fn shown_role_play(app: &App) -> Option<&PlayedServer> {
    if app.ui.top_pane() == Some(Pane::RolePlay) { app.ui.role_play.played() } else { None }
}

/// Whether this page, or the role play's question over it, has not yet been on the screen long enough to be seen.
fn is_page_new(app: &App, page: Option<Page>) -> bool {
    let shown_at = match shown_role_play(app) {
        Some(played) => played.asked_at(),
        None if page == app.ui.lesson.page() => app.ui.lesson.text.since,
        None => return true,
    };
    app.now < shown_at.saturating_add(SEEN_MIN)
}

/// Whether the next-page key must warn before it shows a task's solution. The user reached the task with that same
/// key, and may press it once too often.
fn needs_second_press(app: &App, page: Option<Page>) -> bool {
    let attempt = app.simulation.attempt();
    let is_unsolved = matches!(page, Some(Page::Task(_)))
        && attempt.is_none_or(|attempt| attempt.has_solution() && !attempt.is_done());
    let was_warned = app.ui.lesson.text.warned_of == Some(WarnedKey::PastTask);
    is_unsolved && !app.ui.lesson.is_closed() && !was_warned
}

/// After a key has reopened a task, says what pressing it again does.
pub(super) fn warn_at_task(app: &mut App) {
    if app.simulation.attempt().is_some_and(|attempt| attempt.has_solution()) {
        app.ui.status.say(task_warning(app));
        app.ui.lesson.text.warned_of = Some(WarnedKey::PastTask);
    }
}

/// Selects the answer above or below. Scrolls instead while that answer is out of view, so that no line is skipped.
pub(super) fn select_answer(app: &mut App, motion: Motion) {
    let Some(pane) = app.ui.top_pane() else { return };
    // The first press of either arrow leads to the first answer.
    let next = match app.ui.lesson.selected_answer {
        None => Some(0),
        Some(current) if motion == Motion::Up => current.checked_sub(1),
        Some(current) => Some(current + 1),
    };
    let wanted = next.filter(|next| *next < app.view().open_choices().unwrap_or(0));
    if !wanted.is_some_and(|answer| is_choice_visible(app, pane, answer)) {
        let extent = app.view().pane_extent(pane, app.frame.layout());
        let has_scrolled = app.ui.pane_scroll_mut(pane).go(motion, extent);
        if !has_scrolled {
            app.ui.status.say("there are no more choices: Enter submits the selected answer");
        }
    }
    if let Some(answer) = wanted.filter(|answer| is_choice_visible(app, pane, *answer)) {
        app.ui.lesson.selected_answer = Some(answer);
    }
}

pub(super) fn is_choice_visible(app: &App, pane: Pane, answer: usize) -> bool {
    let view = app.view();
    match (view.row(pane).sheet, app.frame.layout().reading_area) {
        (Some(sheet), Some(area)) if !view.shows_presenter(app.frame.layout()) => {
            sheet(&view).shows_choice(&view, below_heading(area), ANSWER_LETTERS[answer])
        }
        _ => true,
    }
}

/// Submits the selected answer. If none is selected, skips the question.
pub(super) fn answer_or_skip(app: &mut App) -> KeyResult {
    match app.ui.lesson.selected_answer() {
        Some(answer) => answer_question(app, answer),
        None => super::go_to_next_text(app),
    }
}

/// Answers the question with a zero-based choice, and continues.
pub(crate) fn answer_question(app: &mut App, choice: usize) -> KeyResult {
    if app.ui.top_pane() == Some(Pane::RolePlay) {
        return role_play::answer(app, choice);
    }
    let Some(Page::Question(position)) = app.simulation.page() else { return Ok(()) };
    let letter = ANSWER_LETTERS[choice];
    let question = app.simulation.quiz().question(position);
    let choice_count = question.map_or(0, |question| question.choices.len());
    let is_wrong = question.is_some_and(|question| question.right != choice);
    let is_accepted = app.simulation.guess(position, choice);
    if !is_accepted {
        return Err(KeyRefusal::no_such_answer(choice, choice_count));
    }
    // The user may quit before the next page is drawn.
    super::record_progress(app);
    super::score::record(app);
    if app.ui.display.presents() && is_wrong {
        app.simulation.note_reply_as_read(position);
        app.ui.lesson.deselect_answer();
    } else {
        // The presenter view's footer has no keys.
        let hint = if app.ui.display.presents() { "; n goes on" } else { "" };
        app.ui.status.say(format!("your answer is {letter}{hint}"));
        app.run_handler(super::go_to_next_text);
        app.ui.lesson.has_answered = true;
    }
    Ok(())
}

/// Returns to the last question or task. Returns whether there is one, even if going there failed.
pub(crate) fn back_to_question(app: &mut App) -> bool {
    let is_in_play = app.simulation.narrator().is_in_play();
    let is_at_question = app.simulation.page().is_some_and(Page::waits) && is_in_play;
    let is_second_press = app.ui.lesson.text.warned_of == Some(WarnedKey::Back)
        && app.simulation.page() == app.ui.lesson.page();
    let lead_in = if is_at_question && !is_second_press {
        "this is the start of the"
    } else {
        match app.simulation.back_to_question() {
            Ok(true) => super::pause_for_text(app),
            Ok(false) => return false,
            Err(error) => {
                app.report_travel(Err(error));
                return true;
            }
        }
        "back at the"
    };
    let is_task = matches!(app.simulation.page(), Some(Page::Task(_)));
    let noun = if is_task { "task" } else { "question" };
    let branch_hint = if is_in_play { "" } else { ", B shows what you tried" };
    let is_first_question = app.simulation.quiz().is_first_question_or_task();
    let next_effect =
        if is_first_question { "starts the lesson again" } else { "goes one further back" };
    app.ui.status.say(format!("{lead_in} {noun}{branch_hint}; R again {next_effect}"));
    super::sync_text(app);
    app.ui.lesson.text.warned_of = Some(WarnedKey::Back);
    true
}

/// Moves the Now pane's cursor to the event that decided the answer.
pub(crate) fn select_deciding_event(app: &mut App) {
    let Some(Page::Reply(answer) | Page::Text(answer)) = app.ui.lesson.page() else { return };
    let event = app.simulation.quiz().deciding_event(answer, app.simulation.feed());
    let Some(event) = event.map(|event| event.id) else { return };
    causes::select_event(app, event);
    // Make it the last visible row, so that it is right above its reason.
    app.ui.pane_scroll_mut(Pane::Now).top = 0;
    app.ui.lesson.text.reason = Some(event);
}
