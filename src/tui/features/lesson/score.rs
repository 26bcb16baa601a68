//! Records the student's result in the open practice problem, and puts it into words for the last page.

use crate::raft::text::join_with;
use crate::session::Page;
use crate::session::course::practice::is_problem;
use crate::session::course::results::{FirstTry, ProblemResult};
use crate::session::course::scoring::Score;
use crate::tui::state::App;
use crate::tui::view_model::View;

pub(super) fn record(app: &mut App) {
    let Some(result) = ProblemResult::of(&app.simulation) else { return };
    app.preferences.course.progress.record_result(&result);
    app.outbox.save_result(result);
}

/// Tells a student who starts the program with a problem how to continue the unfinished one instead.
pub(crate) fn mention_unfinished_problem(app: &mut App) {
    let is_at_new_problem = app.simulation.page() == Some(Page::Introduction)
        && app.simulation.play().is_some_and(|(open, _)| is_problem(&open.play));
    if is_at_new_problem && let Some(result) = app.preferences.course.progress.unfinished_problem()
    {
        let problem = result.problem;
        app.ui.status.say_as_fallback(format!(
            "{problem} is unfinished: to continue it, press L and choose practice"
        ));
    }
}

/// The score, if the page is the last one of a practice problem.
pub(super) fn text(view: &View<'_>) -> Option<String> {
    let simulation = view.simulation;
    simulation.pages().counts().filter(|texts| texts.told == texts.all)?;
    simulation.play().filter(|(open, _)| is_problem(&open.play))?;
    let tries = simulation.quiz().first_tries();
    let numbers = |is_listed: fn(FirstTry) -> bool| -> Vec<usize> {
        (1..=tries.len()).filter(|number| is_listed(tries[number - 1])).collect()
    };
    let wrong = numbers(|it| matches!(it, FirstTry::Wrong(_)));
    let unanswered = numbers(|it| matches!(it, FirstTry::Pending | FirstTry::Skipped));
    let right = Score::of(&tries).right;
    // A session of 0.1.13 has no guesses, so the student may have answered more questions than are counted.
    let mut sentences = vec![if unanswered.is_empty() {
        format!("You answered {right} of the {} questions correctly.", tries.len())
    } else {
        format!("Your score is {right} of {}.", tries.len())
    }];
    sentences.extend(match wrong[..] {
        [] => None,
        [number] => Some(format!("You got question {number} wrong.")),
        _ => Some(format!("You got questions {} wrong.", join_with("and", wrong))),
    });
    sentences.extend(match unanswered[..] {
        [] => None,
        [number] => Some(format!("Question {number} counts as not answered.")),
        _ => Some(format!("Questions {} count as not answered.", join_with("and", unanswered))),
    });
    let progress = &view.preferences.course.progress;
    if ProblemResult::of(simulation).is_some_and(|result| progress.has_other_tries(&result)) {
        sentences.push(
            "Your totals keep the first try at each question from earlier attempts.".to_owned(),
        );
    } else if simulation.quiz().has_changed_guess() {
        sentences.push("Only your first try at a question counts.".to_owned());
    }
    Some(sentences.join(" "))
}
