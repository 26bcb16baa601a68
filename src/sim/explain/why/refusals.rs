//! Answers about refusals: what a server last refused, under which rule, and whether it still would.

use super::ahead::{Suggestion, is_event};
use super::leading::vote_reason;
use super::replies::replies_to;
use super::{Answer, AnswerContext};
use crate::raft::ids::NodeId;
use crate::raft::node::event::words::{self, Wording};
use crate::raft::node::event::{AppendDenial, EventKind};
use crate::raft::node::{Event, Role};
use crate::sim::cluster::event::{ClusterEvent, Fact, Outcome, Refusal};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::wording::explain_in;

pub(super) fn answer(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    let Some(event) = cx.last_event_at(id, is_refusal) else {
        answer.add_reason(format!("there is no record that {id} refused anything"));
        return;
    };
    let explanation = explain_in(cx.run, event);
    let text =
        format!("at tick {}: {id} {}: {}", event.tick, explanation.what, explanation.because);
    answer.add_event_reason(cx, &explanation, text);
    if let Some(rule) = explanation.rule {
        let off_note =
            if cx.facts.view.rules().is_on(rule.name) { "" } else { ", which is off now," };
        answer.add_reason(format!("the rule {}{off_note} says: {}", rule.word, rule.sentence));
    }
    match event.fact {
        Fact::Node(
            Event::VoteDenied { to: candidate, .. }
            | Event::PrevoteDenied { to: candidate, .. }
            | Event::RequestIgnored { from: candidate, .. }
            | Event::PromiseKept { from: candidate, .. },
        ) => explain_refused_vote(cx, node, candidate, answer),
        Fact::Node(Event::AppendRefused { from, why, .. }) => {
            explain_rejected_append(cx, node, from, why, answer);
        }
        Fact::Answered {
            outcome:
                Outcome::Refused(
                    Refusal::NotLeader(None) | Refusal::NoLeader | Refusal::NoReadIndex(None),
                ),
            ..
        } if cx.facts.leader.is_none() => {
            answer.add_missing("a leader");
        }
        _ => {}
    }
}

fn is_refusal(fact: &Fact) -> bool {
    matches!(
        fact,
        Fact::Node(
            Event::VoteDenied { .. }
                | Event::PrevoteDenied { .. }
                | Event::RequestIgnored { .. }
                | Event::PromiseKept { .. }
                | Event::ReadIndexRefused { .. }
                | Event::AppendRefused { .. }
                | Event::CampaignRefused { .. }
        ) | Fact::Answered { outcome: Outcome::Refused(_), .. }
    )
}

/// Reports whether the voter would grant its vote if the same candidate asked again now.
fn explain_refused_vote(
    cx: &AnswerContext<'_>,
    voter: NodeView<'_>,
    candidate: NodeId,
    answer: &mut Answer,
) {
    let id = voter.id();
    let Some(candidate_node) = cx.facts.view.node(candidate) else { return };
    if candidate_node.role() == Some(Role::Leader) {
        answer
            .add_reason(format!("{candidate} now leads term {}", candidate_node.hard_state().term));
        return;
    }
    let replies = replies_to(cx.facts.view, candidate_node);
    let Some(reply) = replies.iter().find(|reply| reply.voter == id) else { return };
    let verb = if reply.is_granted() { "agree" } else { "refuse" };
    let reason = vote_reason(cx, id, &reply.decision, Wording::ONE);
    answer.add_reason(format!("{}, {id} would {verb}: {reason}", reply.condition));
    let grants_vote = |event: &ClusterEvent, _: ClusterView<'_>| {
        event.node == Some(id)
            && matches!(event.fact, Fact::Node(Event::VoteGranted { to, .. }) if to == candidate)
    };
    answer.advise(cx, &[Suggestion::elect(candidate)], &grants_vote);
}

/// Reports the consequence of a rejected append: the leader retries or steps down.
fn explain_rejected_append(
    cx: &AnswerContext<'_>,
    node: NodeView<'_>,
    sender: NodeId,
    denial: AppendDenial,
    answer: &mut Answer,
) {
    let is_leader = |node: &NodeView<'_>| node.role() == Some(Role::Leader);
    let Some(leader) = cx.facts.view.node(sender).filter(is_leader) else {
        answer.add_reason(format!("{sender} is no longer the leader"));
        return;
    };
    let id = node.id();
    let term = node.hard_state().term;
    let leader_term = leader.hard_state().term;
    if matches!(denial, AppendDenial::StaleTerm { .. }) && leader_term < term {
        answer.add_reason(format!(
            "{sender} still leads term {leader_term}, and {id} is in term {term}"
        ));
        answer.advise(cx, &[], &is_event(sender, EventKind::SteppedDown));
    } else if node.log().last() == leader.log().last() {
        let log_end = words::place(node.log().last());
        answer.add_reason(format!("now both logs end at {log_end}"));
    } else {
        answer.advise(cx, &[], &is_event(id, EventKind::Taken));
    }
}
