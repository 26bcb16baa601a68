//! The lesson list: choosing by number, and opening a play where it was left.

pub(crate) mod draw;
pub(crate) mod keys;
mod practice;
pub mod state;

use crate::session::course::figures;
use crate::session::course::progress::OldQuestion;
use crate::session::{CHALLENGES, LessonProgress, ShippedPlay, Texts};
use crate::sim::play::pointing::without_pointing;
use crate::tui::features::role_play;
use crate::tui::state::{App, Overlay, Pane};
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::KeyResult;
use crate::tui::view_model::keymap::refusal::ON_HEADING;
use draw::{ListLine, line_of, line_of_figure, numbered, selected_line};
use state::LessonList;

/// Marks the typed number as that of a figure instead of a lesson.
const FIGURE_PREFIX: &str = "f";

/// Opens the list, with the cursor on the open play, or else on a review question or the latest lesson. If that play is
/// finished, the cursor is on the next unfinished one.
pub(crate) fn open(app: &mut App) {
    let course = &mut app.preferences.course;
    course.once_more.clear();
    let is_review_due = course.is_old;
    if is_review_due {
        for question in course.progress.once_more() {
            if let Some(text) = question_text(question) {
                course.once_more.push((question, text));
            }
        }
    }
    let unfinished_problem = course.progress.unfinished_problem().cloned().map(Box::new);
    app.ui.open_overlay(Overlay::Lessons(LessonList { typed: String::new(), unfinished_problem }));
    let open_play = app.simulation.play().and_then(|(play, _)| play.shipped);
    let course = &app.preferences.course;
    let latest_lesson = course.progress.latest_lesson().filter(|_| course.once_more.is_empty());
    app.ui.pane_scroll_mut(Pane::Lessons).cursor =
        line_of(open_play.or(latest_lesson), &app.view());
}

/// Moves to the first figure. Until the cursor leaves the figures, digits choose among them.
fn go_to_figures(app: &mut App) {
    let Some(line) = line_of_figure(1, &app.view()) else { return };
    // Scroll the heading to the top, so that as many figures as possible are visible.
    *app.ui.pane_scroll_mut(Pane::Lessons) = Scroll { cursor: line, top: line - 1 };
    set_typed(app, FIGURE_PREFIX.to_owned());
    app.ui.status.say(format!("type the figure's number, 1 to {}; Enter opens it", figures::COUNT));
}

/// Selects the figure whose number is `earlier_digits` followed by `digit`, or else `digit` alone.
fn choose_figure(app: &mut App, earlier_digits: &str, digit: u8) -> KeyResult {
    for number in [format!("{earlier_digits}{digit}"), digit.to_string()] {
        if let Ok(figure) = number.parse()
            && let Some(line) = line_of_figure(figure, &app.view())
        {
            app.ui.status.say(format!("Enter opens Figure {number}"));
            app.ui.pane_scroll_mut(Pane::Lessons).cursor = line;
            set_typed(app, format!("{FIGURE_PREFIX}{number}"));
            return Ok(());
        }
    }
    Err(format!("there is no Figure {digit}").into())
}

/// Selects a lesson by number, one digit at a time: `1` selects lesson 1, and a following `2` lesson 12.
pub(crate) fn type_digit(app: &mut App, digit: u8) -> KeyResult {
    let Some(Overlay::Lessons(list)) = app.ui.overlay() else { return Ok(()) };
    let typed = list.typed.clone();
    if let Some(ListLine::Play(listed)) = selected_line(&app.view())
        && figures::is_figure(listed.play)
        && let Some(earlier_digits) = typed.strip_prefix(FIGURE_PREFIX)
    {
        return choose_figure(app, earlier_digits, digit);
    }
    // The earlier digits count only while the cursor is still on their lesson.
    let cursor = app.ui.pane_scroll(Pane::Lessons).cursor;
    let is_on_typed_lesson = numbered(&typed, &app.view()) == Some(cursor);
    let earlier_digits = if is_on_typed_lesson { &typed } else { "" };
    for number in [format!("{earlier_digits}{digit}"), digit.to_string()] {
        if let Some(line) = numbered(&number, &app.view()) {
            // The list shows the same numbers beside the challenges.
            let is_challenge_too = number.parse().is_ok_and(|it: usize| it <= CHALLENGES.len());
            app.ui.status.say(if is_challenge_too {
                format!("Enter opens lesson {number}; for the challenge, type :challenge {number}")
            } else {
                format!("Enter opens lesson {number}")
            });
            app.ui.pane_scroll_mut(Pane::Lessons).cursor = line;
            set_typed(app, number);
            return Ok(());
        }
    }
    Err(format!("there is no lesson {digit}").into())
}

fn set_typed(app: &mut App, typed: String) {
    if let Some(Overlay::Lessons(list)) = app.ui.overlay_mut() {
        list.typed = typed;
    }
}

/// Opens the selection: a play where it was left, or a review question at its moment.
pub(crate) fn open_selected(app: &mut App) -> KeyResult {
    match selected_line(&app.view()) {
        Some(ListLine::Play(listed) | ListLine::Repair(listed)) => resume_play(app, listed.play),
        Some(ListLine::Review(question, _)) => {
            app.open_play(question.lesson.name);
            app.simulation.play_through(question.statement);
        }
        Some(ListLine::Practice) => practice::open(app),
        Some(ListLine::NewCluster) => app.open_default_cluster(),
        Some(ListLine::Heading(_)) | None => return Err(ON_HEADING.into()),
    }
    Ok(())
}

/// Opens a play at the text where it was left.
pub(crate) fn resume_play(app: &mut App, play: &'static ShippedPlay) {
    let progress = app.preferences.course.progress.of(play.name).cloned();
    app.open_play(play.name);
    let Some(LessonProgress { texts, guesses, as_server: role_play_score, .. }) = progress else {
        return;
    };
    let Texts { told: texts_read, all: text_count } = texts;
    if texts_read == 0 || texts_read >= text_count {
        return;
    }
    app.simulation.skip_to_text(texts_read);
    app.simulation.restore_guesses(&guesses);
    role_play::apply_be_statements(app);
    if let Some(score) = role_play_score {
        role_play::restore_score(app, score);
    }
    app.ui.status.say(format!("resumed at {texts_read} of {text_count}; N and R go back"));
}

/// The text of a review question.
fn question_text(question: OldQuestion) -> Option<String> {
    let statements = question.lesson.built_in().statements;
    statements.get(question.statement)?.what.words().map(|text| without_pointing(text).into_owned())
}
