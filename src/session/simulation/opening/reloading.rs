//! Reloads the open play when its file changes, and keeps the user's place in it.
//!
//! Nothing here reads a file: `tui::frontends::terminal::watching` does.

pub(crate) use crate::session::parts::playhead::file::{PlayFile, Version};

use super::{At, OpenError, Opening, SLICE_STEPS};
use crate::session::parts::journal::MAGIC;
use crate::session::queries::pages::Page;
use crate::session::simulation::Simulation;
use crate::sim::history::{Moment, Remark};
use crate::sim::play::lesson::asked;
use crate::sim::play::print::statement_text;
use std::collections::{BTreeMap, BTreeSet};

/// The simulation from before a reload that shortened the play. The file may have been only half written, so the next
/// reload takes the user's place from this simulation, unless the user has moved since.
#[derive(Clone, Debug)]
pub(in crate::session::simulation) struct LongerVersion {
    simulation: Box<Simulation>,
    /// The moment and page at which the shorter version opened.
    reopened_at: (Moment, Option<Page>),
}

/// Records that the open play was read from this file with this text, so that the window reloads it when it changes.
pub fn watch(simulation: &mut Simulation, path: String, text: &[u8]) {
    // Do not watch a session file: another window may still be writing it.
    if !text.starts_with(MAGIC.as_bytes()) {
        let opened = Version::of(text);
        let noticed = (!text.is_empty()).then_some(opened);
        simulation.playhead.set_file(PlayFile { path, opened, noticed });
        simulation.longer_version = None;
    }
}

pub(crate) fn file_of(simulation: &Simulation) -> Option<&PlayFile> {
    simulation.playhead.file()
}

/// Records the latest version of the file that the user knows of.
pub(crate) fn notice(simulation: &mut Simulation, version: Option<Version>) {
    if let Some(file) = simulation.playhead.file() {
        simulation.playhead.set_file(PlayFile { noticed: version, ..file.clone() });
    }
}

/// Whether the user has added anything to the play's run, on any branch.
pub(crate) fn has_user_work(simulation: &Simulation) -> bool {
    let marks: BTreeSet<_> = simulation.narrator().mark_names().collect();
    let mut remarks = simulation.history.remarks().iter();
    simulation.player.has_user_work()
        || simulation.history.return_mark().is_some()
        || simulation.attempt().is_some_and(|attempt| attempt.claims_impossible())
        || remarks
            .any(|(_, remark)| matches!(remark, Remark::Name(name) if !marks.contains(&**name)))
}

/// Makes a newly loaded play open where the user is in its old version.
pub(crate) fn open_at_same_place(new: &mut Simulation, old: &Simulation) {
    let old = match &old.longer_version {
        Some(longer) if longer.reopened_at == (old.history.here(), old.page()) => {
            &longer.simulation
        }
        _ => old,
    };
    let is_between_texts = old.page().is_none() && old.playhead.position() > 0;
    let unit = if is_between_texts { Unit::Statement } else { Unit::Text };
    let bookmark = Bookmark::of(old, unit);
    let is_saved_run = unit == Unit::Text
        && matches!(new.opening.as_deref(), Some(Opening::At(At::StartWithStory)));
    let (indexes, new_stops) = stops(new, unit);
    let position =
        if is_saved_run || (is_between_texts && old.narrator().next_statement().is_none()) {
            new.playhead.statements().len()
        } else {
            indexes[..bookmark.find_in(&new_stops)].last().map_or(0, |index| index + 1)
        };
    copy_guesses(new, old);
    let is_shorter = if is_saved_run {
        new.playhead.statements().len() < old.playhead.statements().len()
    } else {
        new_stops.len() < bookmark.stops.len()
    };
    let longer_version = is_shorter.then(|| {
        let mut version = Box::new(old.clone());
        // Drop the copy's own `longer_version`, so that old versions do not form a chain.
        version.longer_version = None;
        version
    });
    let page_bookmark = is_saved_run.then_some(bookmark);
    let reopening = Reopening { position, page_bookmark, longer_version, failure: None };
    new.opening = Some(Box::new(Opening::Reload(reopening)));
}

/// Keeps the guesses at the questions that have not changed.
fn copy_guesses(new: &mut Simulation, old: &Simulation) {
    let new_indexes = new.playhead.text_indexes().to_vec();
    let mut candidates = new_indexes.as_slice();
    for &index in old.playhead.text_indexes() {
        let question = old.quiz().question(index);
        if let Some(guesses) = old.student.guesses().get(&index)
            && let Some(found) =
                candidates.iter().position(|new_index| new.quiz().question(*new_index) == question)
        {
            new.student.set_guesses(&new.playhead, candidates[found], *guesses);
            if old.page().is_some_and(|page| is_answer_to(old, page, index)) {
                new.note_reply_as_read(candidates[found]);
            }
            candidates = &candidates[found + 1..];
        }
    }
}

fn is_answer_to(simulation: &Simulation, page: Page, question: usize) -> bool {
    matches!(page, Page::Text(index) if asked(simulation.playhead.statements(), index) == Some(question))
}

/// The state of running a reloaded play up to where the user was in its old version.
#[derive(Clone, Debug)]
pub(in crate::session::simulation) struct Reopening {
    /// How many statements to run.
    position: usize,
    /// For a saved run: the page to return to once all statements have run.
    page_bookmark: Option<Bookmark>,
    longer_version: Option<Box<Simulation>>,
    /// The first statement that failed. The play goes on, so that its author does not lose their place.
    failure: Option<OpenError>,
}

impl Reopening {
    /// Runs about `steps` steps. Returns whether the user's place has been reached.
    pub(super) fn advance(
        &mut self,
        simulation: &mut Simulation,
        steps: usize,
    ) -> Result<bool, OpenError> {
        let mut budget = steps;
        while budget > 0 {
            let next = simulation.playhead.next_statement(simulation.view().rules());
            if simulation.player.is_running() {
                if let Err(failure) = simulation.work_within_budget(SLICE_STEPS, &mut budget) {
                    self.failure.get_or_insert(failure);
                }
            } else if next.is_none_or(|(index, _)| index >= self.position)
                || !simulation.queue_next_statement()
            {
                if let Some(bookmark) = &self.page_bookmark {
                    simulation.narrate_from(0).map_err(OpenError::Lost)?;
                    if let Some(run) = simulation.narrator().saved_run() {
                        let moment = run.moment_of_page(bookmark.find_in(&run.page_keys()));
                        simulation.go_to(moment).map_err(OpenError::Lost)?;
                    }
                }
                let reopened_at = (simulation.history.here(), simulation.page());
                let version = self.longer_version.take();
                simulation.longer_version =
                    version.map(|simulation| LongerVersion { simulation, reopened_at });
                return self.failure.take().map_or(Ok(true), Err);
            }
        }
        Ok(false)
    }
}

/// The unit in which the user's place in a play is measured.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unit {
    Text,
    Statement,
}

/// Lists the places at which the user can stop, as statement indexes and as the strings that identify them after an
/// edit.
fn stops(simulation: &Simulation, unit: Unit) -> (Vec<usize>, Vec<String>) {
    let statements = simulation.playhead.statements().iter().enumerate();
    let stop = |(index, statement)| match unit {
        Unit::Text => Some((index, simulation.playhead.text_under_any_rules(index)?.to_owned())),
        Unit::Statement => Some((index, statement_text(statement))),
    };
    statements.filter_map(stop).unzip()
}

/// A place in a play that can be found again after an edit.
#[derive(Clone, Debug)]
struct Bookmark {
    /// The identifying string of each text, statement or page, in order.
    stops: Vec<String>,
    /// How many of the stops the user has reached.
    reached: usize,
}

impl Bookmark {
    fn of(simulation: &Simulation, unit: Unit) -> Self {
        if let Some(run) = simulation.narrator().saved_run() {
            return Self { stops: run.page_keys(), reached: run.page_counts().told };
        }
        let (indexes, stops) = stops(simulation, unit);
        Self {
            stops,
            reached: indexes.partition_point(|index| *index < simulation.playhead.position()),
        }
    }

    /// Finds the bookmarked stop in `new`, even if it was reworded, and returns its one-based number. If it was
    /// deleted, returns the number of the nearest earlier stop.
    fn find_in(&self, new: &[String]) -> usize {
        let old = &self.stops;
        // Match the common prefix and suffix first, which tells identical stops apart.
        let head = old.iter().zip(new).take_while(|(old, new)| old == new).count();
        if self.reached <= head {
            return self.reached;
        }
        let (old, new, reached) = (&old[head..], &new[head..], self.reached - head);
        let tail =
            old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
        let unreached_count = old.len() - reached;
        if unreached_count < tail {
            return head + new.len() - unreached_count;
        }
        head + find_among_edits(&old[..old.len() - tail], &new[..new.len() - tail], reached)
    }
}

/// Maps stop number `reached` of `old` to a stop number of `new`. Starts from the *anchor*: the last reached stop that
/// survived the edit. If the user was n stops past the anchor, advances over up to n stops that are only in `new`,
/// assuming that they are rewordings.
fn find_among_edits(old: &[String], new: &[String], reached: usize) -> usize {
    let mut new_numbers: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for (stop, number) in new.iter().zip(1..) {
        new_numbers.entry(stop).or_default().push(number);
    }
    let missing =
        old[..reached].iter().rev().take_while(|stop| !new_numbers.contains_key(stop)).count();
    let anchor = old[..reached - missing].split_last().map_or(0, |(stop, earlier)| {
        let repetitions = earlier.iter().filter(|earlier| *earlier == stop).count();
        let numbers = &new_numbers[stop];
        numbers[repetitions.min(numbers.len() - 1)]
    });
    let known: BTreeSet<_> = old.iter().collect();
    anchor + new[anchor..].iter().take(missing).take_while(|stop| !known.contains(stop)).count()
}
