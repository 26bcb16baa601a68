//! Answers about an idle cluster: the next event to come, servers that are not running, held messages, or no work left.

use super::ahead::{Suggestion, election_suggestions, is_event, wait_for};
use super::commits::{add_no_majority, answer_for_leader};
use super::leading::add_slow_round_trip;
use super::outlook::{add_election_obstacles, describe_wait_for_leader};
use super::{Answer, AnswerContext, waiting};
use crate::raft::node::event::words::{count, ticks};
use crate::raft::node::event::{CommitCause, EventKind};
use crate::raft::node::{Event, Role};
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::{ClusterEvent, Fact};
use crate::sim::explain::claim::Claim;

pub(super) fn answer(cx: &AnswerContext<'_>) -> Answer {
    let facts = &cx.facts;
    let mut answer = Answer::new("why is nothing happening?");
    let futile_wait = if facts.view.is_replay() { None } else { describe_futile_wait(cx) };
    if let Some(prediction) = cx.lookahead.predict(&[], &|event, _| is_significant(event)) {
        let next_event = prediction.describe_and_claim(cx, "tick");
        answer.add_reason(match &futile_wait {
            Some(futile_wait) => format!("{futile_wait}; meanwhile, {next_event}"),
            None => format!("time has to pass: {next_event}"),
        });
    } else {
        let ticks_covered = cx.lookahead.ticks_covered.get();
        facts.claim(|| Claim::Quiet(ticks_covered));
        answer.add_reason(format!(
            "nothing new happens by itself in the next {}",
            ticks(ticks_covered)
        ));
    }
    let down = facts.servers_where(|node| !node.is_up());
    let paused = facts.servers_where(NodeView::is_paused);
    for (state, nodes) in [("down", down), (facts.view.paused_word(), paused)] {
        if !nodes.is_empty() {
            answer.add_reason(format!("{state}: {}", nodes.listed()));
        }
    }
    add_no_majority(cx, &mut answer);
    let held_count = facts.view.messages_in_flight().filter(|flight| flight.held).count();
    if held_count > 0 {
        answer
            .add_reason(format!("{} held", count(held_count as u64, "message is", "messages are")));
    }
    if let Some(leader) = facts.leader {
        explain_leader(cx, leader, &mut answer);
    } else {
        answer.add_reason("there is no leader");
        add_slow_round_trip(cx, &mut answer);
        if futile_wait.is_some() {
            add_election_obstacles(cx, &mut answer);
        }
        answer.advise(cx, &election_suggestions(facts.view), &is_event(None, EventKind::Leader));
    }
    answer
}

/// Returns a sentence if waiting will not produce what the cluster needs next: a leader, a commit, or else any
/// progress.
fn describe_futile_wait(cx: &AnswerContext<'_>) -> Option<String> {
    let view = cx.facts.view;
    let Some(leader) = cx.facts.leader else { return describe_wait_for_leader(view) };
    if leader.commit_index() < leader.log().last_index() {
        let wait_result = wait_for(view, |event, _| {
            matches!(event.fact, Fact::Node(Event::Commit { by: CommitCause::Counted { .. }, .. }))
        });
        return Some(format!(
            "waiting commits no new entry in the next {}",
            ticks(wait_result.err()?)
        ));
    }
    let ticks_searched = wait_for(view, |event, _| is_progress(event)).err()?;
    Some(format!("waiting changes no log in the next {}", ticks(ticks_searched)))
}

/// Whether an event changes who leads, a log, or a process, or answers a client.
fn is_progress(event: &ClusterEvent) -> bool {
    matches!(
        event.fact,
        Fact::Node(
            Event::Leader { .. }
                | Event::SteppedDown { was: Role::Leader, .. }
                | Event::Commit { .. }
                | Event::Appended { .. }
                | Event::Taken { .. }
                | Event::Truncated { .. }
                | Event::Installed { .. }
                | Event::Compacted { .. }
                | Event::TransferEnded { .. }
        ) | Fact::Answered { .. }
            | Fact::Crashed { .. }
            | Fact::Torn { .. }
    )
}

/// Whether an event is more than routine traffic. Unlike [`is_progress`], this includes requests, elections and
/// refusals, which can repeat for ever without any progress.
pub(crate) fn is_significant(event: &ClusterEvent) -> bool {
    let is_attempt = matches!(
        event.fact,
        Fact::Node(
            Event::Campaign { .. }
                | Event::Precampaign { .. }
                | Event::SteppedDown { .. }
                | Event::VoteGranted { .. }
                | Event::VoteDenied { .. }
                | Event::AppendRefused { .. }
        ) | Fact::Asked { .. }
    );
    is_attempt || is_progress(event)
}

fn explain_leader(cx: &AnswerContext<'_>, leader: NodeView<'_>, answer: &mut Answer) {
    let id = leader.id();
    let term = leader.hard_state().term;
    let first_uncommitted = leader.commit_index().next();
    if first_uncommitted <= leader.log().last_index() {
        let mut commit_answer = super::commits::answer(cx, first_uncommitted, Some(id));
        answer.add_reason(format!(
            "{id} leads term {term}, and has not committed #{first_uncommitted}"
        ));
        answer.next.append(&mut commit_answer.next);
        let is_committed =
            leader.log().entry(first_uncommitted).is_some_and(|entry| cx.facts.is_committed(entry));
        // If another server has committed the entry, explain only what this leader lacks.
        answer.include(if is_committed { answer_for_leader(cx, leader) } else { commit_answer });
        return;
    }
    answer.add_reason(waiting::describe_idle_leader(leader));
    let mut has_requests = cx.facts.view.load().is_some();
    for node in cx.facts.view.nodes() {
        let request_count = cx.facts.requests_at(node) as u64;
        if request_count > 0 {
            let requests = count(request_count, "request is", "requests are");
            answer.add_reason(format!("{requests} waiting at {}", node.id()));
            has_requests = true;
        }
    }
    if !has_requests {
        answer.add_reason("no client is waiting for an answer");
    }
    answer.advise(cx, &[Suggestion::submit()], &is_event(None, EventKind::Appended));
}
