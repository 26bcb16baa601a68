//! The slides of a run: its milestones, and how it ended.

use super::{Label, SlideKind, SlidesError, Visitor, visit_moments};
use crate::session::feed::FEED_MAX;
use crate::session::saved::saving::play_text;
use crate::session::{At, OpenPlay, Simulation};
use crate::sim::play::parse_play;

/// How many events a replay runs before it looks for milestones. The feed must hold two such slices.
const SLICE_EVENTS: u64 = FEED_MAX as u64 / 4;
/// Steps between two looks at the number of events.
const SLICE_STEPS: usize = 8;

/// A new simulation that is about to repeat the run up to its current moment. `None` if it cannot be written as a play.
pub(super) fn replay_of(end: &Simulation) -> Option<Simulation> {
    let play = parse_play(&play_text(end, "run").ok()?).ok()?;
    let mut replay = Simulation::open(OpenPlay { name: String::new(), play, shipped: None });
    replay.set_bytes_max(end.history().bytes_max());
    replay.open_at(At::End);
    Some(replay)
}

/// Visits a run that is at its end, or a replay. The milestones of a replay are visited while its feed still has them.
pub(super) fn visit(mut run: Simulation, visitor: &mut Visitor<'_>) -> Result<(), SlidesError> {
    let mut last_visited = None;
    loop {
        let slice_start = run.history().here().steps;
        run_slice(&mut run)?;
        let end = run.history().here();
        let milestones = run.milestones().up_to(end);
        // The round of a milestone in this slice may continue in the next.
        let is_complete = |steps: &u64| *steps <= slice_start || !run.is_opening();
        let step_counts = milestones.iter().map(|it| it.steps).filter(is_complete);
        let new: Vec<_> = step_counts.filter(|steps| Some(*steps) > last_visited).collect();
        if let Some(&last) = new.last() {
            last_visited = Some(last);
            visit_moments(&mut narrated(run.clone())?, end, new, &SlideKind::Page, visitor)?;
        }
        if !run.is_opening() {
            break;
        }
    }
    // The projector has a page for the end, but shows only two logs there if that is a step of a repair.
    let last = run.milestones().here();
    let label = if last.is_none() { Label::Number } else { Label::Letter };
    if last.is_none_or(|last| last.events.iter().any(|it| it.repaired_follower().is_some())) {
        visitor(&mut narrated(run)?, SlideKind::Ending, label)?;
    }
    Ok(())
}

fn run_slice(run: &mut Simulation) -> Result<(), SlidesError> {
    let last_event = run.view().last_event().0 + SLICE_EVENTS;
    while run.is_opening() && run.view().last_event().0 < last_event {
        // These steps have run before, so only a lack of memory can stop them.
        run.continue_opening(SLICE_STEPS).transpose().map_err(|_| SlidesError::TooLong)?;
    }
    Ok(())
}

/// Turns the run so far into a saved run, whose pages have captions.
fn narrated(mut run: Simulation) -> Result<Simulation, SlidesError> {
    run.stop_within_tick();
    run.prepare_narration(run.history().here())?;
    Ok(run)
}
