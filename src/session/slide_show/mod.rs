//! Chooses and numbers the slides of a [`play`] or a [`run`], and goes through them on a copy of the simulation.
//!
//! Each page of the projector becomes a slide with the same number. Slides between two pages get letters.

mod play;
mod run;

use super::{OpenPlay, Page, Simulation};
use crate::sim::history::{Moment, TravelError};
use std::fmt;
use thiserror::Error;

/// The most slides in one file, including the title.
const SLIDES_MAX: usize = 1000;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum SlideKind {
    /// The first slide, with these paragraphs below the title.
    Title(Vec<String>),
    Page,
    /// A rejection or a deletion that the projector animates on its way to the next page.
    RepairStep,
    /// All logs and stores at the end of a run, unless its last milestone shows them.
    Ending,
    /// The page after a task, which these statements have solved.
    Solution(Vec<String>),
    /// Why the play cannot go on. With a rule off, that is the point of the play.
    Failure(String),
}

#[derive(Debug, Error)]
pub(crate) enum SlidesError {
    /// With advice on how to get fewer.
    #[error("this needs more than {SLIDES_MAX} slides: {0}")]
    TooMany(String),
    #[error("this play runs for too long to be turned into slides")]
    TooLong,
    #[error("the text of slide {0} is too long to fit: split it into several notes")]
    TextTooLong(String),
    #[error("the play fails in line {line}: {why}")]
    Failed { line: u64, why: String },
    #[error(transparent)]
    Travel(#[from] TravelError),
}

/// Where a slide or a page lies among the pages. Displays as `12a of 20`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct PageCounter {
    /// Such as `12`, or `12a` for a slide between two pages.
    pub(crate) number: String,
    pub(crate) page_count: usize,
}

impl fmt::Display for PageCounter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {}", self.number, self.page_count)
    }
}

/// How a slide is told apart from the one before it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Label {
    /// It is a page of the projector, and has that page's number.
    Number,
    /// It lies between two pages, and adds a letter to the earlier one's number.
    Letter,
}

/// Is called at the moment of each slide.
type Visitor<'a> = dyn FnMut(&mut Simulation, SlideKind, Label) -> Result<(), SlidesError> + 'a;
/// [`play::visit`] or [`run::visit`].
type Visit = fn(Simulation, &mut Visitor<'_>) -> Result<(), SlidesError>;

/// The slides of a play or a run, which are known to be within the limit.
pub(crate) struct SlideShow {
    /// A play with texts at its start, a run at its end, or the replay of a run.
    source: Simulation,
    visit: Visit,
    /// The moment that the title shows.
    pub(crate) start: Simulation,
    /// What the title must say about slides that are missing.
    pub(crate) omission: Option<String>,
    page_count: usize,
    repair_steps_max: usize,
}

impl SlideShow {
    /// The whole open play or saved run. If the user has left it, or there is none, this is [`Self::of_run`].
    pub(crate) fn of_play(simulation: &Simulation) -> Result<Self, SlidesError> {
        if let Some(saved_run) = simulation.narrator().saved_run() {
            let mut copy = simulation.clone();
            if saved_run.is_on_path() {
                copy.go_to(saved_run.end())?;
            }
            return Self::of_run(copy);
        }
        let Some(open) = followed_play(simulation) else { return Self::of_run(simulation.clone()) };
        let mut copy = Simulation::open(open.clone());
        copy.set_bytes_max(simulation.history().bytes_max());
        if copy.pages().counts().is_some() {
            return Self::count(copy.clone(), play::visit, copy);
        }
        play::advance(&mut copy)?;
        Self::of_run(copy)
    }

    /// The run up to the current moment. If its feed has dropped events, it is repeated to find their milestones. If those
    /// are too many, the slides show only the part that the feed still has.
    pub(crate) fn of_run(mut end: Simulation) -> Result<Self, SlidesError> {
        end.stop_within_tick();
        end.leave_servers();
        end.forget_return_mark();
        end.saved_focus.clear();
        let mut start = end.clone();
        start.narrate_from(0)?;
        let Some(tick) = end.milestones().first_kept_tick() else {
            return Self::count(end, run::visit, start);
        };
        if let Some(replay) = run::replay_of(&end) {
            let whole = Self::count(replay, run::visit, start.clone());
            let kept = end.milestones().up_to(end.history().here());
            // The title and the ending take two slides.
            let kept_fit = kept.len() + 2 <= SLIDES_MAX;
            if whole.is_ok() || !kept_fit || kept.iter().all(|it| it.events.is_empty()) {
                return whole;
            }
        }
        let omission =
            format!("This run is too long to show in full, so its events begin at tick {tick}.");
        Ok(Self { omission: Some(omission), ..Self::count(end, run::visit, start)? })
    }

    /// Counts the slides. At the limit, the steps of repairs are dropped first.
    fn count(source: Simulation, visit: Visit, start: Simulation) -> Result<Self, SlidesError> {
        let mut slide_count = 1;
        let mut page_count = 0;
        let mut repair_step_count = 0;
        let mut advice = String::new();
        visit(source.clone(), &mut |simulation, kind, label| {
            if kind == SlideKind::RepairStep {
                repair_step_count += 1;
                return Ok(());
            }
            slide_count += 1;
            page_count += usize::from(label == Label::Number);
            // A run that is cut here needs one more slide for its ending.
            if slide_count == SLIDES_MAX - 1 {
                advice = advice_to_end_here(simulation);
            }
            if slide_count > SLIDES_MAX {
                return Err(SlidesError::TooMany(advice.clone()));
            }
            Ok(())
        })?;
        let repair_steps_max = SLIDES_MAX - slide_count;
        let omission = (repair_step_count > repair_steps_max).then(|| {
            format!("To stay within {SLIDES_MAX} slides, some later rejections and deletions have no slide.")
        });
        Ok(Self { source, visit, start, omission, page_count, repair_steps_max })
    }

    /// Calls `draw` for each slide after the title.
    pub(crate) fn for_each_slide(
        &self,
        mut draw: impl FnMut(&mut Simulation, SlideKind, PageCounter) -> Result<(), SlidesError>,
    ) -> Result<(), SlidesError> {
        let mut page = 0;
        let mut page_count = self.page_count;
        let mut extra_count = 0;
        let mut repair_steps_left = self.repair_steps_max;
        (self.visit)(self.source.clone(), &mut |simulation, kind, label| {
            if kind == SlideKind::RepairStep {
                let Some(left) = repair_steps_left.checked_sub(1) else { return Ok(()) };
                repair_steps_left = left;
            }
            if label == Label::Number {
                // Which texts a play has can depend on the rules, so its pages cannot simply be counted.
                let texts =
                    simulation.pages().counts().filter(|_| !simulation.narrator().is_saved_run());
                (page, page_count) = texts.map_or((page + 1, page_count), |it| (it.told, it.all));
                extra_count = 0;
            } else {
                extra_count += 1;
            }
            let number = format!("{page}{}", letters(extra_count));
            draw(simulation, kind, PageCounter { number, page_count })
        })
    }
}

/// The open play, unless the user has taken the run elsewhere. Working on a task is part of the play.
fn followed_play(simulation: &Simulation) -> Option<&OpenPlay> {
    let (open, _) = simulation.play()?;
    let narrator = simulation.narrator();
    let is_at_page = matches!(simulation.page(), Some(Page::Task(_) | Page::Text(_)));
    let is_followed = is_at_page || narrator.has_play_work() || !narrator.has_diverged();
    (is_followed && !simulation.history().begins_late()).then_some(open)
}

/// Advises how to end the deck at or before this moment.
fn advice_to_end_here(simulation: &Simulation) -> String {
    let tick = simulation.view().now().0.saturating_sub(1);
    match simulation.narrator().next_statement().map(|next| next.place.line) {
        Some(line) if !simulation.narrator().is_saved_run() => {
            format!("split the play before line {line}")
        }
        Some(line) if tick == 0 => {
            format!("end them earlier, with --slides and --at 'line {line}'")
        }
        Some(_) => format!("end them earlier, with --slides and --at 'tick {tick}'"),
        None => {
            format!("go back to tick {tick} and press O, or use --slides with --at 'tick {tick}'")
        }
    }
}

/// Nothing for 0, then `a` to `z`, `aa` and so on.
fn letters(number: usize) -> String {
    let Some(index) = number.checked_sub(1) else { return String::new() };
    let mut text = letters(index / 26);
    text.extend(('a'..='z').nth(index % 26));
    text
}

/// Visits the moments with these step counts on the path to `end`.
fn visit_moments(
    simulation: &mut Simulation,
    end: Moment,
    step_counts: Vec<u64>,
    kind: &SlideKind,
    visitor: &mut Visitor<'_>,
) -> Result<(), SlidesError> {
    let label = if *kind == SlideKind::Page { Label::Number } else { Label::Letter };
    for steps in step_counts {
        simulation.go_to(Moment { steps, ..end })?;
        visitor(simulation, kind.clone(), label)?;
    }
    Ok(())
}
