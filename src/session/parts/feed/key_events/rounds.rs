//! Records the key events of each step, and groups them into rounds.

use super::rule::Rule;
use super::{KeyEvent, Kind, StateAfter};
use crate::raft::ids::Tick;
use crate::raft::transport::MessageNumber;
use crate::session::parts::feed::branches::Branches;
use crate::sim::cluster::Step;
use crate::sim::cluster::action::{MessageAction, NodeAction};
use crate::sim::cluster::event::{Cause, ClusterEvent, Fact};
use crate::sim::explain::facts::conclusions::{Conclusion, Rest};
use crate::sim::explain::facts::reads::LeaseEnd;
use crate::sim::history::{History, Moment};
use crate::sim::play::Run;
use std::sync::Arc;

/// The delivery of the messages that were in flight at some moment, or one action of the user.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::session) struct Round {
    /// The step count after its first step that matters.
    start: u64,
    /// The newest message that had been sent before that step.
    last_message: MessageNumber,
    span: Span,
}

impl Round {
    pub(super) fn is_over_at(self, event: &ClusterEvent) -> bool {
        matches!(event.cause, Cause::Message(number) if number > self.last_message)
    }
}

/// A stretch of the run that no round reaches beyond.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Span {
    Tick(Tick),
    /// The statement that began at this step count.
    Statement(u64),
    /// Deliveries to server processes, each of which is recorded as a statement.
    Deliveries(Tick),
}

/// A step that has just run, at the end of the current path or on a copy that continues it.
pub(in crate::session) struct FinishedStep<'a> {
    pub history: &'a History,
    /// The moment after the step.
    pub moment: Moment,
    pub run: &'a Run,
    pub events: &'a [ClusterEvent],
}

impl FinishedStep<'_> {
    /// Appends the step's key events to those of its path.
    pub fn record(&self, key_events: &mut Branches<KeyEvent>) {
        let Some(first) = self.events.first() else { return };
        let before = key_events.newest_first().next().map(|it| it.state).unwrap_or_default();
        for event in self.events {
            let kind = self.rule(key_events).kind_of(event);
            if let Some(kind) = kind.or(self.is_alarm(event).then_some(Kind::Other)) {
                self.push(key_events, event, kind, None);
            }
        }
        for event in self.events {
            if let Some(conflict) = self.rule(key_events).new_conflict(event) {
                self.push(key_events, event, Kind::Conflict, Some(Conclusion::Conflict(conflict)));
            }
            if let Some(reply) = self.rule(key_events).new_confirmation(event) {
                self.push(key_events, event, Kind::Other, Some(Conclusion::Confirmation(reply)));
            }
        }
        if let Some(split_vote) = self.rule(key_events).new_split_vote(self.moment.steps) {
            self.push(key_events, first, Kind::SplitVote, Some(Conclusion::SplitVote(split_vote)));
        }
        let view = self.run.view();
        if view.setup().node.lease {
            for end in LeaseEnd::all(view).filter(|it| !before.ended_leases.contains(it.leader)) {
                self.push(key_events, first, Kind::Other, Some(Conclusion::LeaseEnd(end)));
            }
        }
        if !before.is_at_rest
            && let Some(rest) = Rest::of(view)
        {
            self.push(key_events, first, Kind::Rest, Some(Conclusion::Rest(rest)));
        }
    }

    fn push(
        &self,
        key_events: &mut Branches<KeyEvent>,
        event: &ClusterEvent,
        kind: Kind,
        conclusion: Option<Conclusion>,
    ) {
        let Moment { branch, steps } = self.moment;
        let (round, state) = match key_events.newest_first().next() {
            Some(previous) if previous.steps == steps => (previous.round, previous.state),
            // Keep the earlier states, or a rest and a lease's end would be reported in turn for ever.
            Some(previous) if conclusion.is_some() => {
                (self.round_after(key_events), self.state().union(previous.state))
            }
            _ => (self.round_after(key_events), self.state()),
        };
        let is_alarm = conclusion.is_none() && self.is_alarm(event);
        let conclusion = conclusion.map(Arc::new);
        let event = event.clone();
        key_events
            .push(branch, KeyEvent { event, kind, conclusion, is_alarm, steps, state, round });
    }

    fn state(&self) -> StateAfter {
        let view = self.run.view();
        StateAfter { is_at_rest: Rest::of(view).is_some(), ended_leases: LeaseEnd::leaders(view) }
    }

    fn is_alarm(&self, event: &ClusterEvent) -> bool {
        self.run.checker().violations().iter().any(|violation| violation.event == event.id)
    }

    fn rule<'r>(&'r self, earlier: &'r Branches<KeyEvent>) -> Rule<'r> {
        Rule { run: self.run, step_events: self.events, earlier }
    }

    /// The round of the previous key event if this step continues it, and otherwise a new one.
    fn round_after(&self, key_events: &Branches<KeyEvent>) -> Round {
        let span = self.span();
        if let Some(&KeyEvent { round, steps, .. }) = key_events.newest_first().next()
            && round.span == span
            && !self.events.iter().any(|it| round.is_over_at(it))
            && !(matches!(span, Span::Tick(_)) && self.has_user_acted_since(steps))
            // An alarm stops the run at its own step.
            && !key_events.newest_first().take_while(|it| it.steps == steps).any(|it| it.is_alarm)
        {
            return round;
        }
        let before_first_sent = self.events.iter().find_map(|event| match event.fact {
            Fact::Sent { number, .. } => Some(MessageNumber(number.0 - 1)),
            _ => None,
        });
        let last_message = before_first_sent.unwrap_or(self.run.view().network().last_number());
        Round { start: self.moment.steps, last_message, span }
    }

    fn span(&self) -> Span {
        let cluster = self.run.view();
        match self.run.last_step() {
            Some((Step::Part, _)) => Span::Tick(cluster.now()),
            Some((Step::Message(_, MessageAction::Deliver), _)) if cluster.is_replay() => {
                Span::Deliveries(cluster.now())
            }
            // Saving merges these statements, so each step is its own round.
            Some((Step::Node(_, NodeAction::Tick(_)), _)) => Span::Statement(self.moment.steps - 1),
            _ => Span::Statement(
                self.history.tree().before(self.moment).map_or(0, |record| record.start),
            ),
        }
    }

    fn has_user_acted_since(&self, steps: u64) -> bool {
        let here = self.history.here();
        steps < here.steps
            && self
                .history
                .tree()
                .path(here.branch, steps, here.steps)
                .any(|record| !record.asked.passes_time())
    }
}
