//! The slides of a play with texts: its pages, and the steps of the repairs between them.

use super::{SlideKind, SlidesError, Visitor, visit_moments};
use crate::session::course::practice::is_problem;
use crate::session::milestones::{Kind, Milestone};
use crate::session::{NextText, Page, Simulation, StatementOutcome};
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
        let position = play.story.position();
        // The projector does not animate the steps that set the scene.
        let is_animated = position > 0 && !play.narrator().rewinds_before_next_text();
        let solution = solution(&play).map(SlideKind::Solution);
        let stop = advance(&mut play)?;
        let is_page = stop == Stop::Text;
        if is_animated && !keeps_events_secret(&play) {
            visit_repair_steps(&play, position, is_page, visitor)?;
        }
        match (stop, solution) {
            (Stop::Text, solution) => {
                visitor(&mut play, solution.unwrap_or(SlideKind::Page), is_page)?;
            }
            (Stop::Failure(why), _) => return visitor(&mut play, SlideKind::Failure(why), is_page),
            // A solution gets a slide even if no text follows.
            (Stop::End, Some(solution)) => return visitor(&mut play, solution, is_page),
            (Stop::End, None) => return Ok(()),
        }
    }
}

/// Whether the reader plays one server, or the events set up a practice question and may be the answer to the next.
fn keeps_events_secret(play: &Simulation) -> bool {
    let Some((open, position)) = play.play() else { return false };
    let mut done = open.play.statements[..position].iter().map(|statement| &statement.what);
    matches!(done.rfind(|it| matches!(it, Instruction::Be(_))), Some(Instruction::Be(Some(_))))
        || (is_problem(&open.play) && matches!(play.page(), Some(Page::Question(_))))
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
    for (start, end) in stretches(play, position) {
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

/// What the play has run since `position`, split at each `back`: the step count at the start of each part, and its end.
fn stretches(play: &Simulation, position: usize) -> Vec<(u64, Moment)> {
    let story = &play.story;
    let mut stretches = Vec::new();
    let mut start = story.moment_after(position - 1).steps;
    for index in position..story.position() {
        let instruction = story.statements()[index].what.under(play.view().rules());
        if matches!(instruction, Some(Instruction::Back(_) | Instruction::BackTo(_))) {
            stretches.push((start, story.moment_after(index - 1)));
            start = story.moment_after(index).steps;
        }
    }
    stretches.push((start, play.history().here()));
    stretches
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
    let statements = simulation.story.statements()[attempt.task.solution.clone()].iter();
    let texts = statements.filter_map(|statement| match &statement.what {
        Instruction::Solve(what) => Some(instruction_text(what)),
        _ => None,
    });
    attempt.has_solution().then(|| texts.collect())
}
