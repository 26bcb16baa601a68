//! Milestones: the moments of a run at which a lecturer would stop. Keys, captions, replays and slides all ask here.
//!
//! [`rule`] picks the *key events* of each step as it runs, and [`rounds`] groups them. A round's milestone is its last
//! step with a key event. A [`Conclusion`] counts as a key event of the step that led to it.
//! A note or a mark is a milestone too, and ends the round. Messages that are in flight together and arrive in one tick
//! share a milestone.

pub(super) mod rounds;
mod rule;
mod term_rise;

use super::chaos::Chaos;
use super::feed::Feed;
use super::feed::branches::{Branches, Dated};
use super::look_ahead::{LookAhead, StepAhead};
use super::why::facts_of;
use crate::raft::ids::{NodeId, Tick};
use crate::raft::node::Event;
use crate::raft::node::event::AppendDenial;
use crate::sim::cluster::action::{Action, NodeAction};
use crate::sim::cluster::event::{Cause, ClusterEvent, EventId, Fact};
use crate::sim::explain::facts::conclusions::{Conclusion, Conflict, Rest};
use crate::sim::explain::weight::Class;
use crate::sim::history::{History, Moment, Remark, TravelError};
use crate::sim::play::Run;
use rounds::{FinishedStep, Round};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use term_rise::{TermChanges, TermRise};
use thiserror::Error;

/// Why an event matters.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    /// Something that the user, a play or chaos did.
    Action,
    Deletion,
    Win,
    StepDown,
    /// A leader sends a message that would make a follower delete entries.
    Conflict,
    Rejection,
    /// A leader's commit.
    Commit,
    /// A follower appends the entries that a repair has led to, or installs a snapshot.
    CatchUp,
    SplitVote,
    /// A campaign, a vote or a refusal.
    Election,
    /// A server learns of a higher term from that term's leader.
    NewTerm,
    /// A server refuses a candidate because it has voted for another.
    AlreadyVoted,
    Other,
    Rest,
}

impl Kind {
    fn class(self) -> Class {
        match self {
            Self::Action => Class::Action,
            Self::Deletion => Class::Deletion,
            Self::Win => Class::Win,
            Self::StepDown => Class::StepDown,
            Self::Conflict | Self::Rejection => Class::Rejection,
            Self::Commit => Class::Commit,
            Self::CatchUp => Class::Progress,
            Self::SplitVote | Self::Election => Class::Election,
            Self::NewTerm => Class::NewTerm,
            // The vote that came first is a key event too, so this refusal is no surprise.
            Self::AlreadyVoted => Class::Answer,
            Self::Other => Class::Other,
            Self::Rest => Class::Routine,
        }
    }
}

/// An event that matters.
#[derive(Clone, Debug)]
pub(crate) struct KeyEvent {
    /// For a conclusion, this only identifies the step.
    pub(crate) event: ClusterEvent,
    pub(crate) kind: Kind,
    pub(crate) conclusion: Option<Arc<Conclusion>>,
    /// Whether it violated an invariant.
    pub(crate) is_alarm: bool,
    /// The step count after its step.
    steps: u64,
    /// Whether the cluster was at rest after its step.
    is_at_rest: bool,
    round: Round,
}

impl Dated for KeyEvent {
    fn event(&self) -> EventId {
        self.event.id
    }
}

/// Orders key events, the most important first.
pub(crate) type KeyRank = (bool, Reverse<Class>, bool, bool);

impl KeyEvent {
    /// Within a class, a conclusion comes first, and a request after its immediate answer.
    pub(crate) fn rank(&self) -> KeyRank {
        let is_request = matches!(self.event.fact, Fact::Asked { .. });
        (!self.is_alarm, Reverse(self.kind.class()), self.conclusion.is_none(), is_request)
    }

    /// Whether `event` belongs to a later round.
    pub(crate) fn precedes_round_of(&self, event: &ClusterEvent) -> bool {
        self.round.is_over_at(event)
    }

    pub(crate) fn conflict(&self) -> Option<&Conflict> {
        match self.conclusion.as_deref()? {
            Conclusion::Conflict(conflict) => Some(conflict),
            _ => None,
        }
    }

    /// The server whose log is being repaired, if the event is a step in that repair.
    pub(crate) fn repaired_follower(&self) -> Option<NodeId> {
        if self.conclusion.is_some() {
            return self.conflict().map(|it| it.follower);
        }
        let is_repair = match self.event.fact {
            Fact::Node(Event::AppendRefused { why, .. }) => {
                !matches!(why, AppendDenial::StaleTerm { .. })
            }
            _ => matches!(self.kind, Kind::Deletion | Kind::CatchUp),
        };
        self.event.node.filter(|_| is_repair)
    }
}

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
    /// The event whose sentence is bold in its caption, and which the Why pane explains.
    pub(crate) fn main_event(&self) -> Option<&'a KeyEvent> {
        self.events.iter().copied().min_by_key(|it| it.rank())
    }
}

/// Why the run did not go to another milestone.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub(crate) enum NoMilestone {
    #[error("Nothing more happens by itself.")]
    AtRest,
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
    pub(super) history: &'a History,
    pub(super) feed: &'a Feed,
}

impl<'a> Milestones<'a> {
    /// The key events up to the current moment that the feed still has, newest first, without the conclusions.
    pub(crate) fn key_events(self) -> impl Iterator<Item = &'a KeyEvent> {
        self.with_conclusions().filter(|it| it.conclusion.is_none())
    }

    fn with_conclusions(self) -> impl Iterator<Item = &'a KeyEvent> {
        let oldest = self.feed.get(self.feed.contiguous_from()).map(|event| event.id);
        let is_complete = self.feed.dropped_count() == 0;
        let events = self.feed.key_events.newest_first();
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
    pub(super) fn up_to(self, end: Moment) -> Vec<Milestone<'a>> {
        let tree = self.history.tree();
        let oldest = self.feed.first_after_gap(tree, end.branch).map(|event| event.id);
        let events = self.feed.key_events.items_on_branch(tree, end.branch);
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
    pub(super) fn of_branch(self) -> Vec<Milestone<'a>> {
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
        let recent: Vec<_> =
            self.feed.key_events.newest_first().take(rule::LOOK_BACK_MAX).collect();
        let mut key_events = Branches::new(usize::MAX);
        for key_event in recent.into_iter().rev() {
            key_events.push(moment.branch, key_event.clone());
        }
        let is_at_rest = chaos.is_none() && Rest::is_lasting(&facts_of(&copy));
        let mut terms = TermChanges::default();
        let mut ahead = LookAhead::new(copy, chaos, steps_max);
        let mut found: Option<(Round, u64)> = None;
        while let Some(step) = ahead.advance() {
            if step == StepAhead::Chaos {
                return Ok(found.map_or(ahead.step_count, |(_, count)| count));
            }
            moment.steps += 1;
            terms.observe(ahead.events());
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
            (None, None) if is_at_rest => Err(NoMilestone::AtRest),
            (None, None) => Err(NoMilestone::NoneWithin(ticks)),
        }
    }
}
