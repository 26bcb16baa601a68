//! Narrates a saved run automatically, in pages that each say what happened next and why.
//!
//! A saved run has no prose of its own. On opening, it is run to its end to find its milestones, each of which
//! gets a page. The user then pages through them from the start. If the user leaves that path without a mark,
//! `PgDn` leads back.

use super::narration::{NextText, Page, Texts};
use crate::raft::ids::Tick;
use crate::raft::text::starts_with_words;
use crate::session::feed::Feed;
use crate::session::milestones::Milestone;
use crate::session::saved::saving::SAVED_RUN_PREFIX;
use crate::session::simulation::Simulation;
use crate::sim::cluster::event::{ClusterEvent, EventId};
use crate::sim::history::{History, Moment, TravelError};
use crate::sim::play::statement::FOUND_RUN_PREFIX;
use std::sync::Arc;

/// Whether this is the text of a saved run, or of one that a search or a test found.
pub fn is_saved_run(text: &[u8]) -> bool {
    let text = String::from_utf8_lossy(text);
    [SAVED_RUN_PREFIX, FOUND_RUN_PREFIX].iter().any(|prefix| starts_with_words(&text, prefix))
}

/// The pages of a saved run.
#[derive(Clone, Debug)]
pub(super) struct AutoNarration {
    pub(super) end: Moment,
    last_event: EventId,
    /// The last page is at the end of the run, whether or not that is a milestone.
    pages: Arc<[NarratedPage]>,
    /// The tick of the oldest event that is still kept; `None` if all are.
    first_kept_tick: Option<Tick>,
}

#[derive(Clone, Debug, Default)]
struct NarratedPage {
    /// The step count of its moment.
    steps: u64,
    /// Identifies the page after the run's file has been edited.
    key: String,
}

impl NarratedPage {
    fn of(milestone: &Milestone<'_>) -> Self {
        let key = match milestone.main_event() {
            Some(main) if main.conclusion.is_some() => format!("{:?}", main.kind),
            Some(main) => format!("{:?} {}", main.event.node, main.event.row().word),
            None => format!("{:?}", milestone.remarks),
        };
        Self { steps: milestone.steps, key }
    }
}

impl AutoNarration {
    /// Whether the user has carried on from the end of the saved run, or has left it with a mark to return to. The run is
    /// then their own, and has no pages.
    pub(super) fn is_continued(&self, history: &History) -> bool {
        !self.is_on_path(history)
            && (history.has_passed(self.end) || history.return_mark().is_some())
    }

    fn is_on_path(&self, history: &History) -> bool {
        let here = history.here();
        here.steps <= self.end.steps && history.tree().passes(self.end.branch, here)
    }
}

/// A view of a saved run's pages at the history's current moment.
pub(crate) struct SavedRun<'a> {
    narration: &'a AutoNarration,
    history: &'a History,
}

impl SavedRun<'_> {
    /// The tick at which the narration begins, if the run is too long to narrate whole.
    pub(crate) fn first_kept_tick(&self) -> Option<Tick> {
        self.narration.first_kept_tick
    }

    pub(crate) fn is_on_path(&self) -> bool {
        self.narration.is_on_path(self.history)
    }

    /// Whether the user has left the saved run before its end.
    pub(crate) fn is_cut_short(&self) -> bool {
        !self.is_on_path() && !self.history.has_passed(self.narration.end)
    }

    pub(crate) fn is_at_end(&self) -> bool {
        self.history.is_at(self.narration.end)
    }

    /// Whether an event belongs to the saved run, and not to what the user did afterwards.
    pub(in crate::session) fn contains(&self, event: &ClusterEvent, feed: &Feed) -> bool {
        let mut saved = feed.events_on_branch(self.history.tree(), self.narration.end.branch);
        event.id <= self.narration.last_event
            && (self.is_on_path() || saved.any(|saved_event| saved_event == event))
    }

    fn pages_so_far(&self) -> usize {
        self.narration.pages.partition_point(|page| page.steps <= self.history.here().steps)
    }

    pub(super) fn page(&self) -> Option<Page> {
        if self.is_at_end() {
            Some(Page::SavedEnd)
        } else if self.is_on_path() {
            Some(Page::Saved(self.pages_so_far()))
        } else {
            (!self.narration.is_continued(self.history)).then_some(Page::LeftStory)
        }
    }

    /// How many pages there are, and how many have been reached.
    pub(in crate::session) fn page_counts(&self) -> Texts {
        Texts { told: self.pages_so_far(), all: self.narration.pages.len() }
    }

    /// A string for each page, which identifies that page after the run's file has been edited.
    pub(in crate::session) fn page_keys(&self) -> Vec<String> {
        self.narration.pages.iter().map(|page| page.key.clone()).collect()
    }
}

impl Simulation {
    /// The saved run that is being narrated, if any.
    pub(crate) fn saved_run(&self) -> Option<SavedRun<'_>> {
        Some(SavedRun { narration: self.story.narration.as_ref()?, history: &self.history })
    }

    pub(in crate::session) fn narrate_from_start(&mut self) -> Result<(), TravelError> {
        self.narrate_from(0)
    }

    /// Prepares the narration up to the current moment, and goes back to this step count.
    pub(in crate::session) fn narrate_from(&mut self, steps: u64) -> Result<(), TravelError> {
        let end = self.history.here();
        self.prepare_narration(end)?;
        self.reports.forget_alarms();
        self.go_to(Moment { steps: steps.min(end.steps), ..end })
    }

    pub(in crate::session) fn prepare_narration(&mut self, end: Moment) -> Result<(), TravelError> {
        let last_event = self.history.run_at(end)?.view().last_event();
        let first_kept_tick =
            self.feed().first_after_gap(self.history.tree(), end.branch).map(|event| event.tick);
        let mut pages: Vec<_> = self.milestones().up_to(end).iter().map(NarratedPage::of).collect();
        if pages.last().is_none_or(|last| last.steps < end.steps) {
            pages.push(NarratedPage { steps: end.steps, ..NarratedPage::default() });
        }
        self.story.narration =
            Some(AutoNarration { end, last_event, pages: pages.into(), first_kept_tick });
        Ok(())
    }

    /// Goes to the next page, or to the previous one if `back` is set. Wraps from the last page to the start. If the
    /// user has left the saved run, returns to the fork instead. Returns `None` if there is no previous page.
    pub(crate) fn turn_saved_page(&mut self, back: bool) -> Result<Option<NextText>, TravelError> {
        let Some(saved_run) = self.saved_run() else { return Ok(None) };
        let end = saved_run.narration.end;
        let here = self.history.here();
        if !saved_run.is_on_path() {
            let shared_steps = self.history.tree().shared(end.branch, here.branch);
            self.go_to(Moment { steps: shared_steps.min(end.steps), ..end })?;
            return Ok(Some(NextText::Back));
        }
        let (number, outcome) = if back && self.history.is_at_start() {
            return Ok(None);
        } else if back {
            (
                saved_run.narration.pages.partition_point(|page| page.steps < here.steps),
                NextText::On,
            )
        } else if saved_run.is_at_end() {
            (0, NextText::End)
        } else {
            (saved_run.pages_so_far() + 1, NextText::On)
        };
        self.go_to_narrated_page(number)?;
        Ok(Some(outcome))
    }

    /// Goes to the page with this number, from 1. 0 means the start of the run, and a number past the last page its end.
    pub(in crate::session) fn go_to_narrated_page(
        &mut self,
        number: usize,
    ) -> Result<(), TravelError> {
        let Some(AutoNarration { end, pages, .. }) = &self.story.narration else { return Ok(()) };
        let steps = pages.iter().take(number).next_back().map_or(0, |page| page.steps);
        self.go_to(Moment { steps, ..*end })
    }
}
