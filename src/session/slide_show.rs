//! Chooses the pages that become slides, and goes through them on a copy of the simulation.

use super::{NextText, OpenPlay, Page, Simulation, StatementOutcome};
use crate::sim::history::TravelError;
use crate::sim::play::statement::Instruction;
use crate::sim::play::verbs::instruction_text;
use thiserror::Error;

/// The most slides in one file, including the title.
const SLIDES_MAX: usize = 500;
/// Steps between two checks of memory.
const SLICE_STEPS: usize = 10_000;
/// The most slices between two pages. The export cannot be interrupted, so it needs a limit.
const SLICES_MAX: usize = 5000;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum SlideKind {
    Title,
    Page,
    /// All logs and stores at the end of a run whose last milestone shows only a repair.
    Ending,
    /// The page after a task, which these statements have solved.
    Solution(Vec<String>),
    /// Why the play cannot go on. With a rule off, that is the point of the play.
    Failure(String),
}

#[derive(Debug, Error)]
pub(crate) enum SlidesError {
    #[error(
        "this needs more than {SLIDES_MAX} slides: go back to an earlier moment, or name one with --at"
    )]
    TooMany,
    #[error("this play runs for too long to be turned into slides")]
    TooLong,
    #[error("the text of slide {0} is too long to fit: split it into several notes")]
    TextTooLong(usize),
    #[error("the play fails in line {line}: {why}")]
    Failed { line: u64, why: String },
    #[error(transparent)]
    Travel(#[from] TravelError),
}

/// The start of the whole open play or saved run. If the user has left it, or there is none, this is [`start_of_run`].
pub(crate) fn start(simulation: &Simulation) -> Result<Simulation, SlidesError> {
    if let Some(saved_run) = simulation.saved_run() {
        let mut copy = simulation.clone();
        if let Some(end) = simulation.story.narrated_end().filter(|_| saved_run.is_on_path()) {
            copy.go_to(end)?;
        }
        return start_of_run(copy);
    }
    let Some(open) = followed_play(simulation) else { return start_of_run(simulation.clone()) };
    let mut copy = Simulation::open(open.clone());
    copy.set_bytes_max(simulation.history().bytes_max());
    if copy.text_counts().is_some() {
        return Ok(copy);
    }
    advance_play(&mut copy)?;
    start_of_run(copy)
}

/// The open play, unless the user has taken the run elsewhere. Working on a task is part of the play.
fn followed_play(simulation: &Simulation) -> Option<&OpenPlay> {
    let (open, _) = simulation.play()?;
    let narrator = simulation.narrator();
    let is_at_page = matches!(simulation.page(), Some(Page::Task(_) | Page::Text(_)));
    let is_followed = is_at_page || narrator.has_play_work() || !narrator.has_diverged();
    (is_followed && !simulation.history().begins_late()).then_some(open)
}

/// The start of a replay that ends at the current moment.
pub(crate) fn start_of_run(mut simulation: Simulation) -> Result<Simulation, SlidesError> {
    simulation.stop_within_tick();
    simulation.leave_servers();
    simulation.saved_focus.clear();
    simulation.narrate_from_start()?;
    Ok(simulation)
}

/// Counts the slides, including the title.
pub(crate) fn count(start: &Simulation) -> Result<usize, SlidesError> {
    let mut simulation = start.clone();
    let mut kind = SlideKind::Title;
    for number in 1..=SLIDES_MAX {
        let Some(next) = advance(&mut simulation, &kind)? else { return Ok(number) };
        kind = next;
    }
    Err(SlidesError::TooMany)
}

/// Goes on to the next slide. Returns `None` after the last.
pub(crate) fn advance(
    simulation: &mut Simulation,
    current: &SlideKind,
) -> Result<Option<SlideKind>, SlidesError> {
    if matches!(current, SlideKind::Failure(_) | SlideKind::Ending) {
        return Ok(None);
    }
    let Some(saved_run) = simulation.saved_run() else { return advance_play(simulation) };
    // A note before the first step shares its moment with the title.
    let has_page_at_start = *current == SlideKind::Title && saved_run.page_counts().told > 0;
    if !has_page_at_start {
        if saved_run.is_at_end() {
            return Ok(ending(simulation));
        }
        let back = false;
        simulation.turn_saved_page(back)?;
    }
    let is_after_last = simulation.saved_run().is_some_and(|run| run.is_at_end())
        && simulation.milestones().here().is_none();
    Ok(if is_after_last { ending(simulation) } else { Some(SlideKind::Page) })
}

fn ending(simulation: &Simulation) -> Option<SlideKind> {
    let last = simulation.milestones().latest()?;
    last.events.iter().any(|it| it.repaired_follower().is_some()).then_some(SlideKind::Ending)
}

fn advance_play(simulation: &mut Simulation) -> Result<Option<SlideKind>, SlidesError> {
    let solution = solution(simulation).map(SlideKind::Solution);
    if simulation.play_to_next_text()? == NextText::End {
        return Ok(None);
    }
    match run_to_next_page(simulation)? {
        Some(StatementOutcome::Failed { statement, failure }) => {
            let why = failure.quoting(&statement).to_string();
            if simulation.view().rules().all_hold() {
                return Err(SlidesError::Failed { line: statement.place.line, why });
            }
            Ok(Some(SlideKind::Failure(why)))
        }
        // A solution gets a slide even if no text follows.
        Some(StatementOutcome::PlayEnded) => Ok(solution),
        _ => Ok(solution.or(Some(SlideKind::Page))),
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
    let range = simulation.attempt()?.task.solution.clone();
    let statements = simulation.story.statements()[range].iter();
    let texts = statements.filter_map(|statement| match &statement.what {
        Instruction::Solve(what) => Some(instruction_text(what)),
        _ => None,
    });
    Some(texts.collect())
}
