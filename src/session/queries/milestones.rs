//! Milestones: the moments of a run at which a lecturer would stop. Keys, captions, replays and slides all ask here.
//!
//! The feed groups its [key events](KeyEvent) into rounds. A round's milestone is its last step with a key event.
//! A note or a mark is a milestone too, and ends the round. Messages that are in flight together and arrive in one tick
//! share a milestone.

pub(crate) use crate::session::parts::feed::key_events::{KeyEvent, KeyRank, Kind};

use super::steps_ahead::{StepAhead, StepsAhead};
use super::term_rise::{TermChanges, TermRise};
use crate::raft::ids::Tick;
use crate::session::parts::chaos::Chaos;
use crate::session::parts::feed::Feed;
use crate::session::parts::feed::branches::Branches;
use crate::session::parts::feed::key_events::rounds::{FinishedStep, Round};
use crate::session::parts::feed::key_events::rule::LOOK_BACK_MAX;
use crate::session::parts::history::ObservedHistory;
use crate::session::parts::playhead::auto_narration::NarratedPage;
use crate::sim::cluster::action::{Action, NodeAction};
use crate::sim::cluster::event::Cause;
use crate::sim::explain::facts::conclusions::Rest;
use crate::sim::explain::facts::reads::LeaseEnd;
use crate::sim::explain::why::quiet::is_significant;
use crate::sim::history::{History, Moment, Remark, TravelError};
use crate::sim::play::Run;
use std::collections::BTreeMap;
use thiserror::Error;

#[derive(Default)]
pub(crate) struct Milestone<'a> {
    /// The step count of its moment.
    pub(crate) steps: u64,
    /// The key events of its round, in order.
    pub(crate) events: Vec<&'a KeyEvent>,
    /// The notes and marks of its moment.
    pub(crate) remarks: Vec<&'a Remark>,
}

impl<'a> Milestone<'a> {
    /// The event whose sentence is bold in its caption, and which the Now pane explains.
    pub(crate) fn main_event(&self) -> Option<&'a KeyEvent> {
        self.events.iter().copied().min_by_key(|it| it.rank())
    }

    pub(in crate::session) fn page(&self) -> NarratedPage {
        let key = match self.main_event() {
            Some(main) if main.conclusion.is_some() => format!("{:?}", main.kind),
            Some(main) => format!("{:?} {}", main.event.node, main.event.row().word),
            None => format!("{:?}", self.remarks),
        };
        NarratedPage { steps: self.steps, key }
    }
}

/// Why the run did not go to another milestone.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub(crate) enum NoMilestone {
    #[error("Nothing more happens in the next {0} ticks.")]
    AtRest(u64),
    #[error("There is no milestone in the next {0} ticks.")]
    NoneWithin(u64),
    #[error("There is no milestone in the next {0} ticks, but {1} without a winner.")]
    OnlyTermsRise(u64, TermRise),
    #[error("there is no later milestone in this run")]
    NoneLeft,
    #[error("this is the start of the run")]
    AtStart,
    #[error("earlier events are no longer kept; b still goes back, tick by tick")]
    NotKept,
    #[error(transparent)]
    Travel(#[from] TravelError),
}

/// A view of a run's milestones.
#[derive(Clone, Copy)]
pub(crate) struct Milestones<'a> {
    history: &'a History,
    feed: &'a Feed,
}

impl<'a> Milestones<'a> {
    pub(in crate::session) fn new(history: &'a ObservedHistory) -> Self {
        Self { history, feed: history.feed() }
    }

    /// The step count of the current branch's first milestone after this one.
    pub(in crate::session) fn first_after(self, steps: u64) -> Option<u64> {
        self.of_branch().iter().map(|it| it.steps).find(|later| *later > steps)
    }

    /// The step count of the last milestone before the current moment, or else of the start.
    pub(in crate::session) fn previous(self) -> Result<u64, NoMilestone> {
        match self.of_branch().iter().rfind(|it| it.steps < self.history.here().steps) {
            Some(previous) => Ok(previous.steps),
            None if self.history.is_at_start() => Err(NoMilestone::AtStart),
            None if self.feed.dropped_count() > 0 => Err(NoMilestone::NotKept),
            None => Ok(0),
        }
    }

    /// The key events up to the current moment that the feed still has, newest first, without the conclusions.
    pub(crate) fn key_events(self) -> impl Iterator<Item = &'a KeyEvent> {
        self.with_conclusions().filter(|it| it.conclusion.is_none())
    }

    fn with_conclusions(self) -> impl Iterator<Item = &'a KeyEvent> {
        let oldest = self.feed.get(self.feed.contiguous_from()).map(|event| event.id);
        let is_complete = self.feed.dropped_count() == 0;
        let events = self.feed.key_events().newest_first();
        events.take_while(move |it| is_complete || oldest.is_some_and(|id| it.event.id >= id))
    }

    /// The last milestone up to the current moment. Within a round, it has the key events so far.
    pub(crate) fn latest(self) -> Option<Milestone<'a>> {
        self.last_round(|_| true).pop()
    }

    /// The last milestone that has visible events, without its other events.
    pub(crate) fn latest_with(
        self,
        is_visible: impl Fn(&KeyEvent) -> bool,
    ) -> Option<Milestone<'a>> {
        self.last_round(is_visible).into_iter().rfind(|it| !it.events.is_empty())
    }

    /// The milestones of the last round that has visible events, and those of all remarks so far.
    fn last_round(self, is_visible: impl Fn(&KeyEvent) -> bool) -> Vec<Milestone<'a>> {
        let mut visible = self.with_conclusions().filter(|it| is_visible(it)).peekable();
        let round = visible.peek().map(|it| it.round);
        let events: Vec<_> = visible.take_while(|it| Some(it.round) == round).collect();
        self.group(events.into_iter().rev(), self.history.here())
    }

    /// The milestones on the path to `end`, as far back as the feed reaches.
    pub(in crate::session) fn up_to(self, end: Moment) -> Vec<Milestone<'a>> {
        let tree = self.history.tree();
        let oldest = self.feed.first_after_gap(tree, end.branch).map(|event| event.id);
        let events = self.feed.key_events().items_on_branch(tree, end.branch);
        self.group(events.filter(|it| Some(it.event.id) >= oldest && it.steps <= end.steps), end)
    }

    /// Groups key events, oldest first, with the remarks on the path to `end`.
    fn group(self, events: impl Iterator<Item = &'a KeyEvent>, end: Moment) -> Vec<Milestone<'a>> {
        let mut milestones = BTreeMap::<u64, Milestone<'a>>::new();
        let marks: BTreeMap<_, _> = self.history.marks().collect();
        for (moment, remark) in self.history.remarks() {
            let is_shown = match remark {
                Remark::Name(name) => marks.get(&**name) == Some(moment),
                Remark::Note(_) => true,
                Remark::Played(_) => false,
            };
            if is_shown
                && moment.steps <= end.steps
                && self.history.tree().passes(end.branch, *moment)
            {
                milestones.entry(moment.steps).or_default().remarks.push(remark);
            }
        }
        let mut events = events.peekable();
        let mut round = Vec::new();
        while let Some(event) = events.next() {
            round.push(event);
            let continues = events.peek().is_some_and(|next| {
                next.round == event.round
                    && milestones.range(event.steps..next.steps).next().is_none()
            });
            if !continues {
                let steps = self.end_of_action(event, end).unwrap_or(event.steps);
                milestones.entry(steps).or_default().events.append(&mut round);
            }
        }
        milestones.into_iter().map(|(steps, it)| Milestone { steps, ..it }).collect()
    }

    /// The step count after the action on servers that caused an event. An action such as `restart all` can end with steps
    /// that do nothing. Carrying on from before those would interrupt it, and it would be saved in pieces.
    fn end_of_action(self, event: &KeyEvent, end: Moment) -> Option<u64> {
        if event.event.cause != Cause::Hand || event.is_alarm {
            return None;
        }
        let record = self.history.tree().before(Moment { steps: event.steps, ..end })?;
        let Action::Node(_, action) = record.asked.action()? else { return None };
        (!matches!(action, NodeAction::Tick(_)) && record.end <= end.steps).then_some(record.end)
    }

    /// The tick of the oldest event that is kept on the current branch, unless all are.
    pub(crate) fn first_kept_tick(self) -> Option<Tick> {
        self.feed
            .first_after_gap(self.history.tree(), self.history.here().branch)
            .map(|event| event.tick)
    }

    /// The last milestone, if it is at this very moment.
    pub(crate) fn here(self) -> Option<Milestone<'a>> {
        self.latest().filter(|it| it.steps == self.history.here().steps)
    }

    /// The milestones of the current branch, including those that lie ahead.
    fn of_branch(self) -> Vec<Milestone<'a>> {
        self.up_to(self.history.end_of(self.history.here().branch))
    }

    /// Lets time pass on `copy`, and returns the argument of the `step` statement that leads to the next milestone.
    pub(super) fn count_steps_to_next(
        self,
        copy: Run,
        chaos: Option<Chaos>,
        steps_max: u64,
    ) -> Result<u64, NoMilestone> {
        let mut moment = self.history.here();
        let recent: Vec<_> = self.feed.key_events().newest_first().take(LOOK_BACK_MAX).collect();
        let mut key_events = Branches::new(usize::MAX);
        for key_event in recent.into_iter().rev() {
            key_events.push(moment.branch, key_event.clone());
        }
        let mut is_at_rest = Rest::is_complete(copy.view());
        let ended_leases = LeaseEnd::leaders(copy.view());
        let mut terms = TermChanges::default();
        let mut ahead = StepsAhead::new(copy, chaos, steps_max);
        let mut found: Option<(Round, u64)> = None;
        while let Some(step) = ahead.advance() {
            if step == StepAhead::Chaos {
                return Ok(found.map_or(ahead.step_count, |(_, count)| count));
            }
            moment.steps += 1;
            terms.observe(ahead.events());
            is_at_rest = is_at_rest
                && !ahead.events().iter().any(is_significant)
                && LeaseEnd::leaders(ahead.run.view()) == ended_leases;
            FinishedStep { history: self.history, moment, run: &ahead.run, events: ahead.events() }
                .record(&mut key_events);
            if let Some(newest) =
                key_events.newest_first().next().filter(|it| it.steps == moment.steps)
            {
                if found.is_some_and(|(round, _)| round != newest.round) {
                    break;
                }
                found = Some((newest.round, ahead.step_count));
            }
            if found.is_some() && !ahead.run.view().is_mid_tick() {
                break;
            }
        }
        let ticks = ahead.ticks_covered();
        match (found, terms.rise(self.history.view(), ticks)) {
            (Some((_, count)), _) => Ok(count),
            (None, Some(rise)) => Err(NoMilestone::OnlyTermsRise(ticks, rise)),
            (None, None) if is_at_rest => Err(NoMilestone::AtRest(ticks)),
            (None, None) => Err(NoMilestone::NoneWithin(ticks)),
        }
    }
}
