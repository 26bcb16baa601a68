//! Describes one step of a cluster in the terms of Figure 2: the RPC that arrived, and what its receiver did and sent.
//!
//! Every outcome comes from the step's events. The cluster before and after the step only supplies values that no event
//! carries. [`requests`] has the receiver's numbered steps, [`replies`] what a reply changes, [`messages`] the arguments,
//! [`rounds`] the confirmations for reads and leases, and [`losses`] a message that never arrived.

mod hints;
mod losses;
mod messages;
mod replies;
mod requests;
mod rounds;
mod row;

use super::wording::{Circumstances, explain_in};
use super::{Explanation, has_obvious_reason};
use crate::raft::ids::NodeId;
use crate::raft::node::event::{AppendDenial, StepDown};
use crate::raft::node::{Event, RuleName};
use crate::raft::transport::{Envelope, InFlight, Message, MessageKind, MessageNumber};
use crate::sim::cluster::event::{Cause, Fact};
use crate::sim::cluster::{ClusterEvent, ClusterView, NodeView};
pub(crate) use losses::LostRpc;
pub(crate) use row::{Importance, RpcRow};

/// The description of a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct RpcReport {
    /// The message that was delivered. `None` for a step between deliveries, such as a timeout or a loss.
    pub(crate) delivered: Option<InFlight>,
    /// The message that was lost, in a step that delivered none.
    pub(crate) lost: Option<LostRpc>,
    pub(crate) events: Vec<ClusterEvent>,
    pub(crate) rows: Vec<RpcRow>,
    is_pipelining: bool,
}

impl RpcReport {
    /// Whether the step delivered or lost a message.
    pub(crate) fn is_about_message(&self) -> bool {
        self.delivered.is_some() || self.lost.is_some()
    }

    /// The part of the paper or dissertation that specifies the delivered RPC. Returns `pipelined` instead of
    /// `Figure 2` if pipelining is on, because the indexes then differ from the figure's.
    pub(crate) fn source(&self) -> Option<&'static str> {
        self.delivered.as_ref().map(|flight| match flight.envelope.message.kind() {
            MessageKind::Vote
            | MessageKind::VoteReply
            | MessageKind::Append
            | MessageKind::Heartbeat
            | MessageKind::AppendReply => {
                if self.is_pipelining {
                    "pipelined"
                } else if self.rows.iter().any(|row| row.importance == Importance::Hint) {
                    "Figure 2 and §5.3"
                } else {
                    "Figure 2"
                }
            }
            MessageKind::Snapshot | MessageKind::SnapshotReply => "Figure 13",
            MessageKind::PreVote | MessageKind::PreVoteReply => "diss. 9.6",
            MessageKind::TimeoutNow => "diss. 3.10",
            MessageKind::ReadIndex | MessageKind::ReadIndexReply => "diss. 6.4",
        })
    }
}

/// One step of a cluster.
#[derive(Clone, Copy)]
pub(crate) struct ObservedStep<'a> {
    pub(crate) before: ClusterView<'a>,
    pub(crate) events: &'a [ClusterEvent],
    pub(crate) after: ClusterView<'a>,
    /// The events of the earlier step that put the delivered message in flight, if they are known.
    pub(crate) sending: &'a [ClusterEvent],
    pub(crate) run: &'a dyn Circumstances,
    /// Whether the report may say what happens if only time passes after the step.
    pub(crate) may_predict: bool,
}

impl<'a> ObservedStep<'a> {
    /// Describes the step; `None` if nothing happened in it.
    pub(crate) fn report(self) -> Option<RpcReport> {
        let first_event = self.events.first()?;
        let lost = LostRpc::of(self);
        let delivery = self.delivery().filter(|_| lost.is_none());
        let mut rows = match &delivery {
            Some(delivery) => delivery.rows(),
            None => self.outcome_rows(),
        };
        rows.extend(lost.into_iter().flat_map(|lost| lost.rows(self)));
        for rule in self.events.iter().filter_map(|event| event.off) {
            // Say "was" if the rule is on again: votes that were counted twice while it was off still count.
            let verb = if self.before.rules().is_on(rule) { "was" } else { "is" };
            let text = format!("the rule {} {verb} off", rule.row().word);
            let row = RpcRow::new(Importance::Decisive, text).warning();
            if !rows.contains(&row) {
                rows.push(row);
            }
        }
        if let Some(sender) = first_event.node {
            rows.extend(messages::sent_rows(self, sender, delivery.as_ref(), lost));
        }
        // A crash that begins the step is its outcome, and has a row already.
        if let Some(crash) = self.events[1..].iter().find(|event| event.fact.is_crash()) {
            rows.push(self.sentence_row(crash, Importance::Decisive).warning());
        }
        let delivered = delivery.and_then(|it| self.before.message_in_flight(it.number)).cloned();
        RpcRow::mark_continuations(&mut rows);
        let is_pipelining = self.before.rules().is_pipelining();
        Some(RpcReport { delivered, lost, events: self.events.to_vec(), rows, is_pipelining })
    }

    fn delivery(self) -> Option<Delivery<'a>> {
        let Cause::Message(number) = self.events.first()?.cause else { return None };
        let envelope = &self.before.message_in_flight(number)?.envelope;
        let before = self.before.node(envelope.to)?;
        let after = self.after.node(envelope.to)?;
        Some(Delivery { step: self, number, envelope, before, after })
    }

    /// Describes the events with the sentences of the Now pane. Used where Figure 2 has no numbered list to follow.
    fn outcome_rows(self) -> Vec<RpcRow> {
        let mut rows = Vec::new();
        for (position, event) in self.events.iter().enumerate() {
            let is_outcome = match event.fact {
                // Other rows cover these.
                Fact::Delivered { .. }
                | Fact::Sent { .. }
                | Fact::Lost { .. }
                | Fact::Node(
                    Event::TermAdopted { .. }
                    | Event::Follows { .. }
                    | Event::Acknowledged { .. }
                    | Event::SteppedDown {
                        why: StepDown::NewerTerm { .. } | StepDown::LeaderOfOwnTerm { .. },
                        ..
                    },
                ) => false,
                Fact::Node(_) => true,
                // A follower answers a read without a decision of its node.
                Fact::Answered { .. } if rows.is_empty() => true,
                _ => position == 0,
            };
            if is_outcome && rows.is_empty() {
                rows.push(self.sentence_row(event, Importance::Decisive));
                if !has_obvious_reason(event) {
                    rows.push(self.reason_row(event));
                }
            } else if is_outcome {
                rows.push(self.sentence_row(event, Importance::Change));
            }
        }
        rows
    }

    fn explain(self, event: &ClusterEvent) -> Explanation {
        explain_in(self.run, event)
    }

    fn sentence_row(self, event: &ClusterEvent, importance: Importance) -> RpcRow {
        RpcRow::new(importance, self.explain(event).sentence())
    }

    fn reason_row(self, event: &ClusterEvent) -> RpcRow {
        RpcRow::new(Importance::Detail, self.explain(event).reason())
    }
}

/// A step that delivered a message, with the receiver before and after it.
struct Delivery<'a> {
    step: ObservedStep<'a>,
    number: MessageNumber,
    envelope: &'a Envelope,
    before: NodeView<'a>,
    after: NodeView<'a>,
}

impl Delivery<'_> {
    fn rows(&self) -> Vec<RpcRow> {
        let mut rows = Vec::from(messages::received_rows(self));
        let adoption = self.decisions().find(|(it, _)| matches!(it, Event::TermAdopted { .. }));
        // A reply from a higher term has no other effect.
        if let Some((_, event)) = adoption.filter(|_| self.envelope.message.kind().is_reply()) {
            rows.extend(self.term_row(Importance::Decisive));
            rows.push(self.step.reason_row(event));
            rows.extend(self.timer_row());
            return rows;
        }
        if !self.envelope.message.kind().is_reply() {
            rows.extend(hints::jump_row(self));
        }
        rows.extend(rounds::heartbeat_row(self));
        rows.extend(self.term_row(Importance::Change));
        let steps = match &self.envelope.message {
            Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => {
                requests::append_entries(self, append)
            }
            Message::RequestVote(_) | Message::RequestVoteInTransfer(_) => {
                requests::request_vote(self)
            }
            Message::RequestVoteReply(_) => replies::vote(self),
            Message::AppendEntriesReply(_)
            | Message::RoundReply { .. }
            | Message::InstallSnapshotReply { .. } => replies::append(self),
            Message::InstallSnapshot(_)
            | Message::PreVote(_)
            | Message::PreVoteReply(_)
            | Message::ReadIndex { .. }
            | Message::ReadIndexReply { .. }
            | Message::TimeoutNow => None,
        };
        rows.extend(steps.unwrap_or_else(|| self.step.outcome_rows()));
        rows.extend(self.timer_row());
        rows
    }

    /// Describes the message's effect on the receiver's election timer. Returns `None` if the receiver has no timer, or
    /// if this kind of message never affects it.
    fn timer_row(&self) -> Option<RpcRow> {
        let receiver = self.envelope.to;
        let timer = self.after.election_timer()?;
        let Some(old_timer) = self.before.election_timer() else {
            let text = format!("{receiver} starts its election timer");
            return Some(RpcRow::new(Importance::Change, text));
        };
        // Infer a reset from the receiver's decision: no event reports one, and the new timer may equal the old one by
        // chance.
        let implies_reset = self.has(|event| match event {
            Event::AppendRefused { why, .. } => !matches!(why, AppendDenial::StaleTerm { .. }),
            Event::Acknowledged { .. } | Event::VoteGranted { .. } => true,
            _ => false,
        });
        if implies_reset || timer != old_timer {
            let text = format!("{receiver} resets its election timer");
            return Some(RpcRow::new(Importance::Change, text));
        }
        let has_refused = self
            .has(|event| matches!(event, Event::AppendRefused { .. } | Event::VoteDenied { .. }));
        if has_refused && self.step.before.rules().is_on(RuleName::TimerResetEarned) {
            let text = format!("{receiver} does not reset its election timer");
            return Some(RpcRow::new(Importance::Detail, text));
        }
        None
    }

    /// Describes a change that precedes the numbered steps: the receiver adopts a higher term, or is a candidate and
    /// steps down for the leader of its own term.
    fn term_row(&self, importance: Importance) -> Option<RpcRow> {
        let receiver = self.envelope.to;
        let text = self.find(|event| match event {
            Event::TermAdopted { from, to, .. } => {
                let steps_down = self.has(|event| matches!(event, Event::SteppedDown { .. }));
                let clears_vote = self.before.hard_state().vote != self.vote_in_term();
                let effect = match (steps_down, clears_vote) {
                    (true, true) => "steps down and clears its vote",
                    (true, false) => "adopts it and steps down",
                    (false, true) => "adopts it and clears its vote",
                    (false, false) => "adopts the higher term",
                };
                Some(format!("term {from} → {to}: {receiver} {effect}"))
            }
            Event::SteppedDown { why: StepDown::LeaderOfOwnTerm { leader }, .. } => {
                Some(format!("{receiver} steps down and follows {leader}"))
            }
            _ => None,
        })?;
        Some(RpcRow::new(importance, text))
    }

    /// The receiver's vote after it has adopted the message's term. This is inferred, because no event reports a
    /// cleared vote.
    fn vote_in_term(&self) -> Option<NodeId> {
        let is_cleared = self.has(|event| matches!(event, Event::TermAdopted { .. }))
            && self.step.before.rules().is_on(RuleName::VoteClearedInNewTerm);
        if is_cleared { None } else { self.before.hard_state().vote }
    }

    /// The receiver's node events, each with the [`ClusterEvent`] that wraps it.
    fn decisions(&self) -> impl Iterator<Item = (Event, &ClusterEvent)> {
        self.step.events.iter().filter_map(|event| match event.fact {
            Fact::Node(decision) => Some((decision, event)),
            _ => None,
        })
    }

    fn find<T>(&self, select: impl Fn(Event) -> Option<T>) -> Option<T> {
        self.decisions().find_map(|(decision, _)| select(decision))
    }

    fn has(&self, is_match: impl Fn(Event) -> bool) -> bool {
        self.decisions().any(|(decision, _)| is_match(decision))
    }
}
