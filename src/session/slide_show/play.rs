//! The slides of a play with texts: its pages, and the steps of the repairs between them.

use super::{Label, SlideKind, SlidesError, Visitor, visit_moments};

use crate::session::milestones::{Kind, Milestone};
use crate::session::{NextText, Simulation, StatementOutcome};
use crate::sim::history::Moment;
use crate::sim::play::statement::Instruction;
use crate::sim::play::verbs::instruction_text;

/// Steps between two checks of memory.
const SLICE_STEPS: usize = 10_000;
/// The most slices between two pages. The export cannot be interrupted, so it needs a limit.
const SLICES_MAX: usize = 5000;

#[derive(PartialEq, Eq)]
pub(super) enum Stop {
    Text,
    End,
    Failure(String),
}

pub(super) fn visit(mut play: Simulation, visitor: &mut Visitor<'_>) -> Result<(), SlidesError> {
    loop {
        let position = play.play().map_or(0, |(_, position)| position);
        // The projector does not animate the steps that set the scene.
        let is_animated = position > 0 && !play.narrator().rewinds_before_next_text();
        let solution = solution(&play).map(SlideKind::Solution);
        let stop = advance(&mut play)?;
        let label = if stop == Stop::Text { Label::Number } else { Label::Letter };
        // The projector hides these events too.
        let are_events_hidden = play.narrator().played_server().is_some()
            || play.pages().last_secret_event() == Some(play.view().last_event());
        if is_animated && !are_events_hidden {
            visit_repair_steps(&play, position, stop == Stop::Text, visitor)?;
        }
        match (stop, solution) {
            (Stop::Text, solution) => {
                visitor(&mut play, solution.unwrap_or(SlideKind::Page), label)?;
            }
            (Stop::Failure(why), _) => return visitor(&mut play, SlideKind::Failure(why), label),
            // A solution gets a slide even if no text follows.
            (Stop::End, Some(solution)) => return visitor(&mut play, solution, label),
            (Stop::End, None) => return Ok(()),
        }
    }
}

/// Visits the rejections and deletions since the play was at `position`, except one that the current page shows.
fn visit_repair_steps(
    play: &Simulation,
    position: usize,
    is_at_page: bool,
    visitor: &mut Visitor<'_>,
) -> Result<(), SlidesError> {
    let is_repair_step = |milestone: &&Milestone<'_>| {
        milestone.events.iter().any(|it| matches!(it.kind, Kind::Rejection | Kind::Deletion))
    };
    for (start, end) in play.narrator().stretches_since(position) {
        let milestones = play.milestones().up_to(end);
        let step_counts = milestones.iter().filter(is_repair_step).map(|it| it.steps);
        let is_on_page = |steps| is_at_page && play.history().is_at(Moment { steps, ..end });
        let new: Vec<_> =
            step_counts.filter(|&steps| steps > start && !is_on_page(steps)).collect();
        if !new.is_empty() {
            visit_moments(&mut play.clone(), end, new, &SlideKind::RepairStep, visitor)?;
        }
    }
    Ok(())
}

/// Runs the play to its next text.
pub(super) fn advance(simulation: &mut Simulation) -> Result<Stop, SlidesError> {
    if simulation.play_to_next_text()? == NextText::End {
        return Ok(Stop::End);
    }
    match run_to_next_page(simulation)? {
        Some(StatementOutcome::Failed { statement, failure }) => {
            let why = failure.quoting(&statement).to_string();
            if simulation.view().rules().all_hold() {
                return Err(SlidesError::Failed { line: statement.place.line, why });
            }
            Ok(Stop::Failure(why))
        }
        Some(StatementOutcome::PlayEnded) => Ok(Stop::End),
        _ => Ok(Stop::Text),
    }
}

/// Runs the pending work, and returns its last outcome.
fn run_to_next_page(simulation: &mut Simulation) -> Result<Option<StatementOutcome>, SlidesError> {
    for _ in 0..SLICES_MAX {
        let outcome = simulation.work(SLICE_STEPS);
        if !simulation.is_busy() {
            return Ok(outcome);
        }
        if simulation.history().is_full() {
            break;
        }
    }
    Err(SlidesError::TooLong)
}

/// The statements with which the play solves the current task.
fn solution(simulation: &Simulation) -> Option<Vec<String>> {
    let attempt = simulation.attempt()?;
    let statements = simulation.narrator().statements()[attempt.task.solution.clone()].iter();
    let texts = statements.filter_map(|statement| match &statement.what {
        Instruction::Solve(what) => Some(instruction_text(what)),
        _ => None,
    });
    attempt.has_solution().then(|| texts.collect())
}
