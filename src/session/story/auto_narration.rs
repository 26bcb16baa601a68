//! Narrates a saved run automatically, in pages that each say what happened next and why.
//!
//! A saved run has no prose of its own. On opening, it is run to its end to find the *stops*: the events and notes that
//! deserve a page. The user then pages through them from the start. If the user leaves that path, `PgDn` leads back.

use super::narration::{NextText, Page, Texts};
use crate::raft::ids::{NodeId, Term, Tick};
use crate::raft::node::Event;
use crate::raft::node::event::CommitCause;
use crate::raft::text::starts_with_words;
use crate::session::feed::Feed;
use crate::session::saved::saving::{FOUND_RUN_PREFIX, SAVED_RUN_PREFIX};
use crate::session::simulation::Simulation;
use crate::sim::check::Violation;
use crate::sim::cluster::event::{Cause, ClusterEvent, EventId, Fact};
use crate::sim::history::{History, Moment, Remark, TravelError};
use std::sync::Arc;

/// This many writes in a row get a page each; the rest share one.
const WRITES_SHOWN: usize = 3;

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
    stops: Arc<[StoryStop]>,
    /// The tick of the oldest event that is still kept; `None` if all are.
    first_kept_tick: Option<Tick>,
    /// How many stops lie before the run's final step. The others are shown on the last page.
    stops_before_end: usize,
    /// The step whose page was shown most recently. The stops within one step share a page.
    shown_step: NarratedStep,
}

#[derive(Clone, Copy, Debug)]
struct NarratedStep {
    /// The moment that the step led to.
    after: Moment,
    /// How many stops lie before the step.
    stops_before: usize,
}

/// A point at which the narration stops to show a page.
#[derive(Clone, Debug)]
pub enum StoryStop {
    /// The last of a group of related events.
    Event(EventId),
    /// A note that the user or the play wrote there.
    Note(Moment, Arc<str>),
}

/// The subject of a stop. Consecutive events with the same subject share a page.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StopSubject {
    /// The votes for this candidate.
    Votes(NodeId, Term),
    /// The votes that were denied to this candidate.
    Refusals(NodeId, Term),
    Truncation(Tick),
    Crash(Tick),
    Restart(Tick),
    Write,
    /// An event that is grouped with no other.
    Other(EventId),
}

/// The subject of an event; `None` if the event is not worth a page.
fn subject_of(event: &ClusterEvent) -> Option<StopSubject> {
    Some(match event.fact {
        Fact::Node(Event::VoteGranted { to, term, .. }) if Some(to) != event.node => {
            StopSubject::Votes(to, term)
        }
        Fact::Node(Event::VoteDenied { to, term, .. }) => StopSubject::Refusals(to, term),
        Fact::Node(Event::Truncated { .. }) => StopSubject::Truncation(event.tick),
        Fact::Asked { .. } | Fact::Node(Event::Commit { by: CommitCause::Counted { .. }, .. }) => {
            StopSubject::Write
        }
        Fact::Node(Event::Campaign { .. } | Event::Leader { .. }) => StopSubject::Other(event.id),
        Fact::Crashed { .. } | Fact::Torn { .. } => StopSubject::Crash(event.tick),
        Fact::Restarted { .. } => StopSubject::Restart(event.tick),
        // Side effects need no page, even if the user's action caused them, such as a message lost in a crash.
        Fact::Node(_) | Fact::Lost { .. } | Fact::Answered { .. } => return None,
        // Something that the user or the play did.
        _ if event.cause == Cause::Hand && event.row().notable => StopSubject::Other(event.id),
        _ => return None,
    })
}

/// The events that get a page, in order.
fn stop_events<'a>(
    events: impl Iterator<Item = &'a ClusterEvent>,
    violations: &[Violation],
) -> Vec<EventId> {
    let mut stops = Vec::new();
    let mut last_subject = None;
    let mut write_events = 0;
    for event in events {
        let is_violation = violations.iter().any(|violation| violation.event == event.id);
        let subject =
            if is_violation { Some(StopSubject::Other(event.id)) } else { subject_of(event) };
        let Some(subject) = subject else { continue };
        let is_write = subject == StopSubject::Write;
        write_events = if is_write { write_events + 1 } else { 0 };
        // Each write has two events: its request and its commit.
        let is_early_write = is_write && write_events <= 2 * WRITES_SHOWN;
        let shares_page = last_subject == Some(subject) && !is_early_write;
        if shares_page {
            stops.pop();
        }
        stops.push(event.id);
        last_subject = Some(subject);
    }
    stops
}

/// Counts the stops up to event `last` and step `steps`.
fn stops_reached(stops: &[StoryStop], last: EventId, steps: u64) -> usize {
    stops.partition_point(|stop| match stop {
        StoryStop::Event(event) => *event <= last,
        StoryStop::Note(moment, _) => moment.steps <= steps,
    })
}

impl NarratedStep {
    fn leading_to(
        after: Moment,
        stops: &[StoryStop],
        history: &History,
    ) -> Result<Self, TravelError> {
        let before = Moment { steps: after.steps.saturating_sub(1), ..after };
        let last_event = history.run_at(before)?.view().last_event();
        Ok(Self { after, stops_before: stops_reached(stops, last_event, before.steps) })
    }
}

impl AutoNarration {
    /// Finds the pages of the run up to `end`.
    fn new(history: &History, feed: &Feed, end: Moment) -> Result<Self, TravelError> {
        let run = history.run_at(end)?;
        let last_event = run.view().last_event();
        let tree = history.tree();
        let mut first_kept_tick = None;
        if feed.dropped_count_on_branch(tree, end.branch) > 0 {
            first_kept_tick =
                feed.events_on_branch(tree, end.branch).next().map(|event| event.tick);
        }
        // Pair each stop with an event id to sort by. A note gets the last event before it.
        let mut dated_stops = Vec::new();
        let events =
            feed.events_on_branch(tree, end.branch).take_while(|event| event.id <= last_event);
        for event in stop_events(events, run.checker().violations()) {
            dated_stops.push((event, StoryStop::Event(event)));
        }
        for (moment, remark) in history.remarks() {
            if let Remark::Note(text) = remark
                && moment.steps <= end.steps
                && tree.passes(end.branch, *moment)
            {
                let event = history.run_at(*moment)?.view().last_event();
                dated_stops.push((event, StoryStop::Note(*moment, Arc::clone(text))));
            }
        }
        dated_stops.sort_by_key(|(event, _)| *event);
        let stops: Arc<[_]> = dated_stops.into_iter().map(|(_, stop)| stop).collect();
        let shown_step = NarratedStep::leading_to(end, &stops, history)?;
        let stops_before_end = shown_step.stops_before;
        Ok(Self { end, last_event, stops, first_kept_tick, stops_before_end, shown_step })
    }

    /// Whether the last stop is at the end of the run.
    fn ends_with_stop(&self) -> bool {
        self.stops_before_end < self.stops.len()
    }
}

/// A view of a saved run's pages at the history's current moment.
pub(crate) struct SavedRun<'a> {
    narration: &'a AutoNarration,
    history: &'a History,
}

impl<'a> SavedRun<'a> {
    /// The tick at which the narration begins, if the run is too long to narrate whole.
    pub(crate) fn first_kept_tick(&self) -> Option<Tick> {
        self.narration.first_kept_tick
    }

    pub(crate) fn is_on_path(&self) -> bool {
        let here = self.history.here();
        let end = self.narration.end;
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

    fn stops_so_far(&self) -> usize {
        let last_event = self.history.view().last_event();
        stops_reached(&self.narration.stops, last_event, self.history.here().steps)
    }

    pub(super) fn page(&self) -> Page {
        if !self.is_on_path() {
            Page::LeftStory
        } else if self.is_at_end() {
            Page::SavedEnd
        } else {
            Page::Saved(self.stops_so_far())
        }
    }

    /// The stops shown on a page: stop number `page` (one-based), preceded by any earlier stops of the same step.
    pub(crate) fn stops_on_page(&self, page: usize) -> &'a [StoryStop] {
        let last = page.saturating_sub(1);
        let NarratedStep { after, stops_before } = self.narration.shown_step;
        let first = if self.history.is_at(after) { stops_before.min(last) } else { last };
        &self.narration.stops[first..page]
    }

    /// The stops on the page at the end of the run; none if the final step has no stop.
    pub(crate) fn stops_at_end(&self) -> &'a [StoryStop] {
        let narration = self.narration;
        if narration.ends_with_stop() { self.stops_on_page(narration.stops.len()) } else { &[] }
    }

    /// How many pages there are, and how many have been reached. The end of the run is the last one.
    pub(in crate::session) fn page_counts(&self) -> Texts {
        let stop_count = self.narration.stops.len();
        let total = if self.narration.ends_with_stop() { stop_count } else { stop_count + 1 };
        let shown = if self.is_at_end() { total } else { self.stops_so_far() };
        Texts { told: shown, all: total }
    }

    /// A string for each page, which identifies that page after the run's file has been edited.
    pub(in crate::session) fn page_keys(&self, feed: &Feed) -> Vec<String> {
        let narration = self.narration;
        let mut events = feed.events_on_branch(self.history.tree(), narration.end.branch);
        let mut pages = Vec::new();
        for stop in narration.stops.iter() {
            pages.push(match stop {
                StoryStop::Note(_, text) => text.to_string(),
                StoryStop::Event(id) => {
                    let event = events.find(|event| event.id == *id);
                    format!("{:?}", event.map(|event| (event.node, event.row().word)))
                }
            });
        }
        if !narration.ends_with_stop() {
            pages.push(String::new());
        }
        pages
    }
}

impl Simulation {
    /// The saved run that is being narrated, if any.
    pub(crate) fn saved_run(&self) -> Option<SavedRun<'_>> {
        Some(SavedRun { narration: self.story.narration.as_ref()?, history: &self.history })
    }

    /// Prepares the narration up to the current moment, and goes back to the start.
    pub(in crate::session) fn narrate_from_start(&mut self) -> Result<(), TravelError> {
        let end = self.history.here();
        self.prepare_narration(end)?;
        self.reports.forget_alarms();
        self.go_to(Moment { steps: 0, ..end })
    }

    pub(in crate::session) fn prepare_narration(&mut self, end: Moment) -> Result<(), TravelError> {
        self.story.narration = Some(AutoNarration::new(&self.history, self.feed(), end)?);
        Ok(())
    }

    /// Remembers how many stops lie before the step that led to the current moment.
    fn remember_stops_before_step(&mut self) -> Result<(), TravelError> {
        if let Some(narration) = &mut self.story.narration {
            let here = self.history.here();
            narration.shown_step = NarratedStep::leading_to(here, &narration.stops, &self.history)?;
        }
        Ok(())
    }

    /// Goes to the next page, or to the previous one if `back` is set. Wraps from the last page to the start. If the
    /// user has left the saved run, returns to the fork instead. Returns `None` if there is no previous page.
    pub(crate) fn turn_saved_page(&mut self, back: bool) -> Result<Option<NextText>, TravelError> {
        let Some(saved_run) = self.saved_run() else { return Ok(None) };
        let narration = saved_run.narration.clone();
        let end = narration.end;
        if !saved_run.is_on_path() {
            let shared_steps = self.history.tree().shared(end.branch, self.history.here().branch);
            self.go_to(Moment { steps: shared_steps.min(end.steps), ..end })?;
            return Ok(Some(NextText::Back));
        }
        let stop = saved_run.stops_so_far();
        let is_at_end = saved_run.is_at_end();
        if back {
            if stop == 0 && self.history.is_at_start() {
                return Ok(None);
            }
            // If the run does not end at a stop, its end is one extra page.
            let stop = if is_at_end && !narration.ends_with_stop() { stop + 1 } else { stop };
            self.go_to_page_before(&narration, stop)?;
        } else if is_at_end {
            self.go_to_stop(&narration, 0)?;
        } else {
            self.go_to_stop(&narration, stop + 1)?;
        }
        self.remember_stops_before_step()?;
        Ok(Some(if is_at_end && !back { NextText::End } else { NextText::On }))
    }

    /// Goes to the page with this number, from 1.
    pub(in crate::session) fn go_to_narrated_page(
        &mut self,
        page: usize,
    ) -> Result<(), TravelError> {
        let Some(narration) = self.story.narration.clone() else { return Ok(()) };
        self.go_to_stop(&narration, page)?;
        self.remember_stops_before_step()
    }

    /// Goes to the nearest page before stop number `stop`. Skips the stops that share the current page.
    fn go_to_page_before(
        &mut self,
        narration: &AutoNarration,
        stop: usize,
    ) -> Result<(), TravelError> {
        let old_page = self.saved_run().map(|run| run.page());
        for earlier in (1..stop).rev() {
            self.go_to_stop(narration, earlier)?;
            if self.saved_run().map(|run| run.page()) != old_page {
                return Ok(());
            }
        }
        self.go_to_stop(narration, 0)
    }

    /// Goes to the stop with this one-based number. 0 means the start of the run, and a number past the last stop its
    /// end.
    fn go_to_stop(&mut self, narration: &AutoNarration, stop: usize) -> Result<(), TravelError> {
        let end = narration.end;
        if stop == 0 {
            return self.go_to(Moment { steps: 0, ..end });
        }
        match narration.stops.get(stop - 1) {
            Some(StoryStop::Note(moment, _)) => self.go_to(Moment { steps: moment.steps, ..end }),
            Some(StoryStop::Event(event)) => {
                self.travel(|history| history.go_to_event(end.branch, *event))
            }
            None => self.go_to(end),
        }
    }
}
