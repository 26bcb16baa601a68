//! Narrates a saved run automatically, in pages that each say what happened next and why.
//!
//! A saved run has no prose of its own. On opening, it is run to its end to find its milestones, each of which
//! gets a page. The user then pages through them from the start. If the user leaves that path without a mark,
//! `PgDn` leads back.

use crate::raft::ids::Tick;
use crate::session::course::progress::Texts;
use crate::session::parts::feed::Feed;
use crate::session::parts::history::ObservedHistory;
use crate::sim::cluster::event::{ClusterEvent, EventId};
use crate::sim::history::{History, Moment, TravelError};
use std::sync::Arc;

/// The pages of a saved run.
#[derive(Clone, Debug)]
pub(in crate::session) struct AutoNarration {
    pub(super) end: Moment,
    last_event: EventId,
    /// The last page is at the end of the run, whether or not that is a milestone.
    pages: Arc<[NarratedPage]>,
    /// The tick of the oldest event that is still kept; `None` if all are.
    first_kept_tick: Option<Tick>,
}

#[derive(Clone, Debug, Default)]
pub(in crate::session) struct NarratedPage {
    /// The step count of its moment.
    pub steps: u64,
    /// Identifies the page after the run's file has been edited.
    pub key: String,
}

impl AutoNarration {
    /// Narrates the path to `end`, which has these milestones.
    pub fn new(
        history: &ObservedHistory,
        end: Moment,
        mut pages: Vec<NarratedPage>,
    ) -> Result<Self, TravelError> {
        let last_event = history.run_at(end)?.view().last_event();
        let first_kept_tick =
            history.feed().first_after_gap(history.tree(), end.branch).map(|event| event.tick);
        if pages.last().is_none_or(|last| last.steps < end.steps) {
            pages.push(NarratedPage { steps: end.steps, ..NarratedPage::default() });
        }
        Ok(Self { end, last_event, pages: pages.into(), first_kept_tick })
    }

    pub fn at<'a>(&'a self, history: &'a History) -> SavedRun<'a> {
        SavedRun { narration: self, history }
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
        let (here, end) = (self.history.here(), self.narration.end);
        here.steps <= end.steps && self.history.tree().passes(end.branch, here)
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

    pub(in crate::session) fn pages_so_far(&self) -> usize {
        self.narration.pages.partition_point(|page| page.steps <= self.history.here().steps)
    }

    /// Whether the user has carried on from the end of the saved run, or has left it with a mark to return to. The run is
    /// then their own, and has no pages.
    pub(in crate::session) fn is_continued(&self) -> bool {
        !self.is_on_path()
            && (self.history.has_passed(self.narration.end) || self.history.return_mark().is_some())
    }

    pub(in crate::session) fn end(&self) -> Moment {
        self.narration.end
    }

    /// The last moment of the saved run that the current path has passed.
    pub(in crate::session) fn fork_moment(&self) -> Moment {
        let end = self.narration.end;
        let shared_steps = self.history.tree().shared(end.branch, self.history.here().branch);
        Moment { steps: shared_steps.min(end.steps), ..end }
    }

    /// The moment of the page with this number, from 1. 0 means the start of the run, and a number past the last page
    /// its end.
    pub(in crate::session) fn moment_of_page(&self, number: usize) -> Moment {
        let page = self.narration.pages.iter().take(number).next_back();
        Moment { steps: page.map_or(0, |page| page.steps), ..self.narration.end }
    }

    /// How many pages lie before the current moment.
    pub(in crate::session) fn pages_before(&self) -> usize {
        self.narration.pages.partition_point(|page| page.steps < self.history.here().steps)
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
