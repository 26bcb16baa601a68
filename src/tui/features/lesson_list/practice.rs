//! The list's row for practice problems: the student's results, what to revise, and the problem to continue.

use crate::raft::text::join_with;
use crate::session::Texts;
use crate::session::course::practice::PRACTICE;
use crate::session::course::results::ProblemResult;
use crate::session::course::shipped::lesson_number;
use crate::tui::state::{App, Overlay, Ui};
use crate::tui::view_model::View;

const TITLE: &str = "Practice problems for an exam";
/// This title says what the results count, and leaves room for them in the narrowest column.
const SHORT_TITLE: &str = "Practice questions";
const ABOUT: &str = "Six exam questions about random logs.";

/// The row's title, and the results beside it.
pub(super) fn title_and_results(view: &View<'_>) -> (&'static str, String) {
    let score = view.preferences.course.progress.practice_score();
    match score.answered() {
        0 => (TITLE, String::new()),
        answered => (SHORT_TITLE, format!("{} of {answered} right", score.right)),
    }
}

pub(super) fn description(view: &View<'_>) -> String {
    let action = match unfinished_problem(view.ui) {
        Some(result) => {
            format!("Enter continues {}; type :practice for a new problem.", result.problem)
        }
        None => {
            "Enter opens a new problem. To choose one, type :practice 41 for problem 41.".to_owned()
        }
    };
    format!("{} {action}", advice(view).as_deref().unwrap_or(ABOUT))
}

/// Leaves out the advice, so that a search for its topic finds the lesson instead.
pub(super) fn searchable_text() -> String {
    format!("{TITLE}\n{ABOUT}")
}

fn advice(view: &View<'_>) -> Option<String> {
    let (topic, score) = view.preferences.course.progress.most_missed()?;
    let numbers: Vec<_> = topic.lessons.iter().copied().filter_map(lesson_number).collect();
    let lessons = if numbers.len() == 1 { "lesson" } else { "lessons" };
    let missed = match score.answered() {
        1 => "the question".to_owned(),
        answered => format!("{} of {answered} questions", score.wrong),
    };
    Some(format!(
        "Revise {lessons} {}: you missed {missed} about {}.",
        join_with("and", numbers),
        topic.name
    ))
}

/// Continues the unfinished problem, or else opens a random one.
pub(super) fn open(app: &mut App) {
    let Some(result) = unfinished_problem(&app.ui).cloned() else {
        app.open_play(PRACTICE);
        return;
    };
    app.switch_to(result.resume());
    let Texts { told: texts_read, all: text_count } = result.texts;
    app.ui
        .status
        .say_in_addition(&format!("resumed at {texts_read} of {text_count}; N and R go back"));
}

fn unfinished_problem(ui: &Ui) -> Option<&ProblemResult> {
    let Overlay::Lessons(list) = ui.overlay()? else { return None };
    list.unfinished_problem.as_deref()
}
