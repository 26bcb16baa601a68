//! Predicts an election that a server starts now. Each voter decides when the request arrives, which can be much later.

use super::ahead::{Suggestion, wait_after};
use super::outlook::is_timeout;
use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::event::{Cause, Fact};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::facts::Facts;
use std::collections::BTreeMap;

/// A voter's predicted decision.
pub(super) struct Reply {
    pub(super) voter: NodeId,
    pub(super) decision: Event,
    /// The clause under which the prediction holds: `if s1 asked now`.
    pub(super) condition: String,
}

impl Reply {
    pub(super) fn is_granted(&self) -> bool {
        matches!(self.decision, Event::VoteGranted { .. } | Event::PrevoteGranted { .. })
    }
}

impl Facts<'_> {
    /// Whether a server that asks now wins before its timer runs out, and before any other server wins.
    pub(crate) fn would_win(&self, id: NodeId) -> bool {
        let is_win = |fact: &Fact| matches!(fact, Fact::Node(Event::Leader { .. }));
        let end = wait_after(self.view, &Suggestion::elect(id), u64::MAX, |event, _| {
            is_win(&event.fact) || (event.node == Some(id) && is_timeout(event))
        });
        end.is_some_and(|end| end.event.node == Some(id) && is_win(&end.event.fact))
    }
}

/// The decisions of the other servers that are up. One that would get no request is asked as it is now.
pub(super) fn replies_to(view: ClusterView<'_>, candidate: NodeView<'_>) -> Vec<Reply> {
    let id = candidate.id();
    let decisions = decisions_on_copy(view, id);
    let reply = |node: NodeView<'_>| {
        let (decision, condition) = match decisions.get(&node.id()) {
            Some(decision) => (*decision, format!("if {id} asked now")),
            None => (
                node.raft()?.would_reply_to(candidate.raft()?)?,
                format!("if a request from {id} arrived now"),
            ),
        };
        Some(Reply { voter: node.id(), decision, condition })
    };
    view.nodes().filter(|node| node.id() != id).filter_map(reply).collect()
}

/// Each voter's first decision on the request that a candidate sends if its timer runs out now.
fn decisions_on_copy(view: ClusterView<'_>, candidate: NodeId) -> BTreeMap<NodeId, Event> {
    let mut request = None;
    // Later pre-votes have the same kind and term.
    let mut prevote_count = 0;
    let mut messages = Vec::new();
    let mut decisions = BTreeMap::new();
    wait_after(view, &Suggestion::elect(candidate), u64::MAX, |event, _| {
        let Some(node) = event.node else { return false };
        match (&event.fact, event.cause) {
            (&Fact::Node(Event::Campaign { term, .. }), _) if node == candidate => {
                request.get_or_insert((MessageKind::Vote, term.0));
            }
            // A pre-vote request has its sender's term, and asks about the next.
            (&Fact::Node(Event::Precampaign { term, .. }), _) if node == candidate => {
                request.get_or_insert((MessageKind::PreVote, term.0 - 1));
                prevote_count += 1;
            }
            (&Fact::Sent { number, brief, term, .. }, _)
                if node == candidate
                    && prevote_count <= 1
                    && request == Some((brief.kind(), term.0)) =>
            {
                messages.push(number);
            }
            (&Fact::Node(decision), Cause::Message(number))
                if is_reply(decision) && messages.contains(&number) =>
            {
                decisions.entry(node).or_insert(decision);
            }
            _ => {}
        }
        decisions.len() + 1 == view.node_count()
    });
    decisions
}

fn is_reply(decision: Event) -> bool {
    matches!(
        decision,
        Event::VoteGranted { .. }
            | Event::VoteDenied { .. }
            | Event::PrevoteGranted { .. }
            | Event::PrevoteDenied { .. }
            | Event::RequestIgnored { .. }
            | Event::PromiseKept { .. }
    )
}
