//! Describes a lost message: what it said, why it was lost, and what follows.

use super::messages::{arguments, name};
use super::{Importance, ObservedStep, RpcRow};
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::node::Event;
use crate::raft::node::event::words::{entries, nodes, ticks};
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::sim::cluster::event::{Fact, Loss, MessageSummary};
use crate::sim::cluster::{ClusterEvent, ClusterView};
use crate::sim::explain::why::ahead::wait_for;

/// A lost message. One that is lost as it is sent is never in flight, so only a summary of it is known.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct LostRpc {
    pub(crate) number: MessageNumber,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) term: Term,
    pub(crate) summary: MessageSummary,
    pub(crate) why: Loss,
}

impl LostRpc {
    /// The first message that a step lost. `None` if the step delivered a message, because a lost reply is described as a
    /// part of that delivery.
    pub(super) fn of(step: ObservedStep<'_>) -> Option<Self> {
        if step.events.iter().any(|event| matches!(event.fact, Fact::Delivered { .. })) {
            return None;
        }
        step.events.iter().find_map(|event| Self::of_event(step, event))
    }

    fn of_event(step: ObservedStep<'_>, event: &ClusterEvent) -> Option<Self> {
        let Fact::Lost { number, from, to, why, .. } = event.fact else { return None };
        let (term, summary) = match step.before.message_in_flight(number) {
            Some(flight) => (flight.envelope.term, MessageSummary::of(&flight.envelope)),
            None => step.events.iter().find_map(|event| match event.fact {
                Fact::Sent { number: sent, term, brief, .. } if sent == number => {
                    Some((term, brief))
                }
                _ => None,
            })?,
        };
        Some(Self { number, from, to, term, summary, why })
    }

    /// Whether this is the event of its loss.
    pub(crate) fn is_lost_in(self, event: &ClusterEvent) -> bool {
        matches!(event.fact, Fact::Lost { number, .. } if number == self.number)
    }

    pub(super) fn rows(self, step: ObservedStep<'_>) -> Vec<RpcRow> {
        let Self { from, to, term, summary, .. } = self;
        let mut rows = vec![
            RpcRow::new(Importance::Decisive, format!("{from} → {to}  {}", name(summary.kind()))),
            RpcRow {
                fields: arguments(term, summary, None),
                ..RpcRow::new(Importance::Detail, "")
            },
        ];
        if let Some(event) = step.events.iter().find(|event| self.is_lost_in(event)) {
            let text = format!("lost {}", step.explain(event).reason());
            rows.push(RpcRow::new(Importance::Decisive, text).warning());
        }
        if step.may_predict
            && let Some(prediction) = self.predict_next_request(step.after)
        {
            let text = format!("if only time passes, {prediction}");
            rows.push(RpcRow::new(Importance::Decisive, text));
        }
        // Messages that were lost as they were sent have rows of their own.
        let is_from_flight = |it: &Self| step.before.message_in_flight(it.number).is_some();
        let others = step.events.iter().filter_map(|event| Self::of_event(step, event));
        let others: NodeSet = others
            .filter(|other| other.number != self.number && is_from_flight(other))
            .map(|other| other.to)
            .collect();
        if !others.is_empty() {
            let text = format!("messages to {} are lost too", nodes(others));
            rows.push(RpcRow::new(Importance::Change, text));
        }
        rows
    }

    /// The server that sent the request, and the one that was to answer it.
    fn requester_and_peer(self) -> (NodeId, NodeId) {
        if self.summary.kind().is_reply() { (self.to, self.from) } else { (self.from, self.to) }
    }

    /// Says what the requester next sends to its peer if only time passes. A reply is never sent again by itself, so only
    /// a new request can make up for its loss.
    ///
    /// Returns `None` if the requester would first win or step down, because that gives away the result of an election.
    fn predict_next_request(self, cluster: ClusterView<'_>) -> Option<String> {
        let (requester, peer) = self.requester_and_peer();
        let request_in = |event: &ClusterEvent| match event.fact {
            Fact::Sent { to, term, brief, .. } if event.node == Some(requester) && to == peer => {
                (!brief.kind().is_reply()).then_some((term, brief))
            }
            _ => None,
        };
        let changes_role = |event: &ClusterEvent| {
            event.node == Some(requester)
                && matches!(
                    event.fact,
                    Fact::Node(Event::SteppedDown { .. } | Event::Leader { .. })
                )
        };
        let is_wanted = |event: &ClusterEvent| request_in(event).is_some() || changes_role(event);
        let prediction = match wait_for(cluster, |event, _| is_wanted(event)) {
            Ok(prediction) => prediction,
            Err(0 | 1) => return None,
            Err(count) => {
                return Some(format!(
                    "{requester} sends {peer} no request in the next {count} ticks"
                ));
            }
        };
        let when = match prediction.ticks_ahead {
            0 => "later in this tick".to_owned(),
            count => format!("in {}", ticks(count)),
        };
        let (term, request) = request_in(&prediction.event)?;
        Some(format!("{requester} {} {when}", self.describe_request(term, request)))
    }

    /// The verb phrase for the requester's next request: `sends it again`, `asks s2 again`.
    fn describe_request(self, term: Term, request: MessageSummary) -> String {
        let (_, peer) = self.requester_and_peer();
        let name = name(request.kind());
        match (self.summary, request) {
            _ if term != self.term => format!("sends {peer} {name} for term {term}"),
            _ if request.kind() == MessageKind::Heartbeat => format!("sends {peer} a heartbeat"),
            (
                MessageSummary::Append { prev, count: count @ 1.., .. },
                MessageSummary::Append { prev: new_prev, count: new_count, .. },
            ) if new_prev.index <= prev.index
                && new_prev.index.plus(new_count) >= prev.index.plus(count) =>
            {
                let range = entries(prev.index.next(), prev.index.plus(count));
                format!("sends {range} to {peer} again")
            }
            (lost, _) if lost == request => "sends it again".to_owned(),
            (MessageSummary::VoteReply(_), MessageSummary::Vote(_)) => format!("asks {peer} again"),
            _ => format!("sends {peer} {name}"),
        }
    }
}
