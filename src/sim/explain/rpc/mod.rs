//! One step of a cluster in the terms of Figure 2: the RPC that arrived, what its receiver did, and what it sent.
//!
//! Every outcome comes from the step's events. The cluster before and after the step only supplies values that no event
//! carries. [`requests`] has the receiver's numbered steps, [`replies`] what a reply changes, and [`messages`] the arguments.

mod messages;
mod replies;
mod requests;
mod row;

use super::Explanation;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::event::{AppendDenial, StepDown};
use crate::raft::node::{Event, RuleName};
use crate::raft::transport::{Envelope, Message, MessageKind, MessageNumber};
use crate::sim::cluster::event::{Cause, Fact};
use crate::sim::cluster::{ClusterEvent, ClusterView, NodeView};
pub(crate) use row::{Importance, RpcRow};

/// The description of a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct RpcReport {
    /// The kind of message that was delivered. `None` for a step between deliveries, such as a timeout.
    pub(crate) delivered: Option<MessageKind>,
    /// The sender and the receiver of that message.
    pub(crate) servers: NodeSet,
    pub(crate) rows: Vec<RpcRow>,
    is_pipelining: bool,
}

impl RpcReport {
    /// Where the delivered RPC is specified. Pipelining gives other numbers than Figure 2, so it is named instead.
    pub(crate) fn source(&self) -> Option<&'static str> {
        self.delivered.map(|kind| match kind {
            MessageKind::Vote
            | MessageKind::VoteReply
            | MessageKind::Append
            | MessageKind::Heartbeat
            | MessageKind::AppendReply => {
                if self.is_pipelining {
                    "pipelined"
                } else {
                    "Figure 2"
                }
            }
            MessageKind::Snapshot | MessageKind::SnapshotReply => "Figure 13",
            MessageKind::PreVote | MessageKind::PreVoteReply => "diss. 9.6",
            MessageKind::TimeoutNow => "diss. 3.10",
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
    /// Words an event. Only the caller knows who acts on the cluster.
    pub(crate) explain: &'a dyn Fn(&ClusterEvent) -> Explanation,
}

impl<'a> ObservedStep<'a> {
    /// Describes the step; `None` if nothing happened in it.
    pub(crate) fn report(self) -> Option<RpcReport> {
        let first_event = self.events.first()?;
        let delivery = self.delivery();
        let mut rows = match &delivery {
            Some(delivery) => delivery.rows(),
            None => self.outcome_rows(),
        };
        for rule in self.events.iter().filter_map(|event| event.off) {
            // Repeated votes still count after their rule has been switched on again.
            let is = if self.before.rules().is_on(rule) { "was" } else { "is" };
            let text = format!("the rule {} {is} off", rule.row().word);
            let row = RpcRow::new(Importance::Decisive, text).warning();
            if !rows.contains(&row) {
                rows.push(row);
            }
        }
        if let Some(sender) = first_event.node {
            rows.extend(messages::sent_rows(self, sender, delivery.is_some()));
        }
        let is_crash =
            |event: &&ClusterEvent| matches!(event.fact, Fact::Crashed { .. } | Fact::Torn { .. });
        // A crash that begins the step is its outcome, and has a row already.
        if let Some(crash) = self.events[1..].iter().find(is_crash) {
            rows.push(self.sentence(crash, Importance::Decisive).warning());
        }
        let servers = delivery.iter().flat_map(|it| [it.envelope.from, it.envelope.to]).collect();
        let delivered = delivery.map(|delivery| delivery.envelope.message.kind());
        RpcRow::mark_continuations(&mut rows);
        let is_pipelining = self.before.rules().is_pipelining();
        Some(RpcReport { delivered, servers, rows, is_pipelining })
    }

    fn delivery(self) -> Option<Delivery<'a>> {
        let Cause::Message(number) = self.events.first()?.cause else { return None };
        let envelope = &self.before.message_in_flight(number)?.envelope;
        let before = self.before.node(envelope.to)?;
        let after = self.after.node(envelope.to)?;
        Some(Delivery { step: self, number, envelope, before, after })
    }

    /// What happened, in the words of Why. This serves wherever Figure 2 has no steps to show.
    fn outcome_rows(self) -> Vec<RpcRow> {
        let mut rows = Vec::new();
        for (position, event) in self.events.iter().enumerate() {
            let is_outcome = match event.fact {
                // Other rows cover these.
                Fact::Delivered { .. }
                | Fact::Sent { .. }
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
                _ => position == 0,
            };
            if is_outcome && rows.is_empty() {
                rows.extend([self.sentence(event, Importance::Decisive), self.reason(event)]);
            } else if is_outcome {
                rows.push(self.sentence(event, Importance::Change));
            }
        }
        rows
    }

    fn sentence(self, event: &ClusterEvent, importance: Importance) -> RpcRow {
        RpcRow::new(importance, (self.explain)(event).sentence())
    }

    fn reason(self, event: &ClusterEvent) -> RpcRow {
        RpcRow::new(Importance::Detail, (self.explain)(event).reason())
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
            rows.push(self.step.reason(event));
            rows.extend(self.timer_row());
            return rows;
        }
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
            | Message::TimeoutNow => None,
        };
        rows.extend(steps.unwrap_or_else(|| self.step.outcome_rows()));
        rows.extend(self.timer_row());
        rows
    }

    /// What the message does to the receiver's election timer. `None` if it has no timer, or if the message is of a kind
    /// that does not concern it.
    fn timer_row(&self) -> Option<RpcRow> {
        let receiver = self.envelope.to;
        let timer = self.after.election_timer()?;
        let Some(old_timer) = self.before.election_timer() else {
            return Some(RpcRow::new(
                Importance::Change,
                format!("{receiver} starts its election timer"),
            ));
        };
        // No event reports a reset, and the new timer can happen to equal the old one.
        let has_earned_reset = self.has(|event| match event {
            Event::AppendRefused { why, .. } => !matches!(why, AppendDenial::StaleTerm { .. }),
            Event::Acknowledged { .. } | Event::VoteGranted { .. } => true,
            _ => false,
        });
        if has_earned_reset || timer != old_timer {
            return Some(RpcRow::new(
                Importance::Change,
                format!("{receiver} resets its election timer"),
            ));
        }
        let has_refused = self
            .has(|event| matches!(event, Event::AppendRefused { .. } | Event::VoteDenied { .. }));
        if has_refused && self.step.before.rules().is_on(RuleName::TimerResetEarned) {
            return Some(RpcRow::new(
                Importance::Detail,
                format!("{receiver} does not reset its election timer"),
            ));
        }
        None
    }

    /// What happens before the numbered steps: a higher term is adopted, or a candidate finds the leader of its own.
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

    /// The receiver's vote once it has dealt with the message's term. No event reports that a vote is cleared.
    fn vote_in_term(&self) -> Option<NodeId> {
        let is_cleared = self.has(|event| matches!(event, Event::TermAdopted { .. }))
            && self.step.before.rules().is_on(RuleName::VoteClearedInNewTerm);
        if is_cleared { None } else { self.before.hard_state().vote }
    }

    /// The receiver's decisions, each with its event of the cluster.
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
