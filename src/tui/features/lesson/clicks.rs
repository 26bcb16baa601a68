//! What a click or a tap does while a question is open.
//!
//! The first try at a question counts for good, and a finger is wider than a row. So a click on an answer only selects
//! it, and a second one submits it.

use super::keys::shows_choices;
use super::questions::is_choice_visible;
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::tui::state::App;
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::keymap::{self, BindingId, KeyKind};
use ratatui::layout::Position;

const HOW_TO_ANSWER: &str = "click an answer to select it, and again to confirm it";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClickEffect {
    /// Presses a key that leaves the question open, if there is one.
    Press,
    /// Presses a key that submits an answer or skips the question.
    Score,
    Select(usize),
    Refuse(&'static str),
}

/// The effect of a click on a key that is shown at this position.
pub(crate) fn effect_of(app: &App, key: Key, position: Position) -> ClickEffect {
    let view = app.view();
    let binding = keymap::topmost_binding(key, &view).filter(|_| view.open_choices().is_some());
    let Some((binding, _)) = binding else { return ClickEffect::Press };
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
        KeyKind::Answers | KeyKind::GoesOn => ClickEffect::Score,
        _ => ClickEffect::Press,
    }
}

pub(crate) fn select_answer(app: &mut App, answer: usize) {
    app.ui.status.clear();
    app.ui.lesson.selected_answer = Some(answer);
}

/// Call this after scrolling, so that no click can confirm an answer that is out of view.
pub(crate) fn deselect_hidden_answer(app: &mut App) {
    if let (Some(pane), Some(answer)) = (app.ui.top_pane(), app.ui.lesson.selected_answer())
        && !is_choice_visible(app, pane, answer)
    {
        app.ui.lesson.deselect_answer();
    }
}
