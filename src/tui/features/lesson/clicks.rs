//! What a click or a tap does while a question or a task is open.
//!
//! The first try at a question counts for good, and a finger is wider than a row. So a click on an answer only selects
//! it, and a second one submits it. A click that gives up a question or a task needs a second one too.

use super::keys::shows_choices;
use super::questions::is_choice_visible;
use super::state::WarnedKey;
use crate::session::Page;
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::tui::state::{App, StatusTopic};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::keymap::{self, BindingId, KeyKind};
use ratatui::layout::Position;

const HOW_TO_ANSWER: &str = "click an answer to select it, and again to confirm it";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClickEffect {
    /// Presses a key that leaves the question or the task open, if there is one.
    Press,
    /// Presses a key that submits an answer, or gives up.
    Score,
    Select(usize),
    /// Asks for a second click on this key, with this text.
    Ask(Key, &'static str),
    Refuse(&'static str),
}

/// The effect of a click on a key that is shown at this position.
pub(crate) fn effect_of(app: &App, key: Key, position: Position) -> ClickEffect {
    let view = app.view();
    let Some((binding, _)) = keymap::topmost_binding(key, &view) else { return ClickEffect::Press };
    let is_confirmed = app.ui.status.topic() == Some(StatusTopic::ClickAgain(key));
    let once_confirmed =
        |request| if is_confirmed { ClickEffect::Score } else { ClickEffect::Ask(key, request) };
    let is_at_question = view.open_choices().is_some();
    let is_at_task = matches!(app.simulation.page(), Some(Page::Task(_)))
        && app.simulation.attempt().is_some_and(|it| it.has_solution() && !it.is_done());
    // If the page is closed or an alarm covers it, this key only shows the page again.
    let is_page_hidden = app.ui.lesson.is_closed() || app.ui.alarm.is_open();
    let only_shows_page = is_page_hidden && !binding.is(BindingId::NextStatement);
    let selected = app.ui.lesson.selected_answer();
    if binding.is(BindingId::AnswerQuestion) {
        let is_on_answer =
            app.frame.layout().reading_area.is_some_and(|area| area.contains(position));
        return match ANSWER_LETTERS.iter().position(|it| KeyCode::Char(*it) == key.code) {
            Some(answer) if is_on_answer && selected == Some(answer) => ClickEffect::Score,
            Some(answer) if is_on_answer => ClickEffect::Select(answer),
            _ => ClickEffect::Refuse(HOW_TO_ANSWER),
        };
    }
    match binding.kind {
        KeyKind::Answers if selected.is_none() => ClickEffect::Refuse(HOW_TO_ANSWER),
        KeyKind::Answers if !shows_choices(&view) => {
            ClickEffect::Refuse("the answers are hidden: Esc shows them")
        }
        KeyKind::Answers => ClickEffect::Score,
        KeyKind::GoesOn if only_shows_page && !shows_choices(&view) => ClickEffect::Press,
        KeyKind::GoesOn if is_at_question => once_confirmed("click again to skip the question"),
        KeyKind::GoesOn if is_at_task => once_confirmed("click again to see how it is done"),
        _ if binding.is(BindingId::ClaimImpossible) => {
            once_confirmed("click again to claim that it cannot be done")
        }
        _ => ClickEffect::Press,
    }
}

pub(crate) fn ask_to_confirm(app: &mut App, key: Key, request: &str) {
    app.ui.status.say_about(StatusTopic::ClickAgain(key), request);
    // This takes the place of the key's own warning.
    app.ui.lesson.text.warned_of = Some(WarnedKey::PastTask);
}

pub(crate) fn select_answer(app: &mut App, answer: usize) {
    app.ui.status.clear();
    app.ui.lesson.selected_answer = Some(answer);
}

/// Call this before a click presses a key. It may uncover the question, and put `confirm` under the finger.
pub(crate) fn deselect_covered_answer(app: &mut App) {
    if !shows_choices(&app.view()) {
        app.ui.lesson.deselect_answer();
    }
}

/// Call this after scrolling, so that no click can confirm an answer that is out of view.
pub(crate) fn deselect_hidden_answer(app: &mut App) {
    if let (Some(pane), Some(answer)) = (app.ui.top_pane(), app.ui.lesson.selected_answer())
        && !is_choice_visible(app, pane, answer)
    {
        app.ui.lesson.deselect_answer();
    }
}
