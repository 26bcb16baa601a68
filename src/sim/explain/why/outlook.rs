//! Predicts what happens if the user only waits, and names the obstacles if nothing does. Each prediction is tested on
//! a fork of the cluster.

use super::ahead::{HORIZON_TICKS_MIN, is_event, wait_for};
use super::{Answer, AnswerContext};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::event::words::{nodes, ticks};
use crate::raft::node::event::{AppendDenial, CampaignCause, EventKind};
use crate::raft::node::{Event, Role, RuleName};
use crate::raft::transport::MessageKind;
use crate::sim::cluster::event::{ClusterEvent, Fact};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::blockers::Blocker;
use crate::sim::explain::facts::server_status::TimerStatus;

/// A livelocked election. The candidate keeps asking voters whose votes never reach it, and each request resets their
/// timers, so they start no election of their own.
#[derive(Clone, Copy)]
pub(crate) struct Stall {
    pub(crate) candidate: NodeId,
    pub(crate) voters: NodeSet,
}

impl Facts<'_> {
    /// Returns the stall, if it lasts for the whole lookahead and no leader is elected meanwhile.
    pub(crate) fn stall(&self) -> Option<Stall> {
        let candidate_of = |voter: NodeId| {
            let candidate = self.view.node(self.view.node(voter)?.hard_state().vote?)?;
            let lacks_vote = candidate.id() != voter && !candidate.votes().contains(voter);
            (candidate.role() == Some(Role::Candidate) && lacks_vote).then(|| candidate.id())
        };
        let mut waiting = self.servers_where(|node| {
            candidate_of(node.id()).is_some() && self.runs_out_in(node).is_some()
        });
        if self.leader.is_some() || waiting.is_empty() {
            return None;
        }
        let mut asked_once = NodeSet::EMPTY;
        let mut asked_again = NodeSet::EMPTY;
        let end = wait_for(self.view, |event, _| {
            let Some(node) = event.node else { return false };
            match event.fact {
                Fact::Node(Event::Leader { .. }) => return true,
                Fact::Node(Event::VoteGranted { to, .. }) if candidate_of(node) == Some(to) => {
                    let is_first_vote = asked_once.insert(node);
                    if !is_first_vote {
                        asked_again.insert(node);
                    }
                }
                Fact::Node(Event::VoteGranted { .. } | Event::Precampaign { .. })
                | Fact::Crashed { .. }
                | Fact::Torn { .. } => {
                    waiting.remove(node);
                }
                Fact::Delivered { from, kind: MessageKind::VoteReply, .. }
                    if candidate_of(from) == Some(node) =>
                {
                    waiting.remove(from);
                }
                _ => {}
            }
            waiting.is_empty()
        });
        // A vote on a slow link does arrive.
        let ticks_needed = HORIZON_TICKS_MIN + self.view.network().round_trip_latency_max();
        end.err().filter(|ticks_searched| *ticks_searched >= ticks_needed)?;
        let stalled = waiting.intersection(asked_again);
        let candidate = stalled.iter().find_map(candidate_of)?;
        let voters = stalled.iter().filter(|voter| candidate_of(*voter) == Some(candidate));
        Some(Stall { candidate, voters: voters.collect() })
    }
}

/// Returns a sentence such as `waiting brings no leader in the next 57 ticks`, or `None` if a leader will be elected.
pub(super) fn describe_wait_for_leader(view: ClusterView<'_>) -> Option<String> {
    let ticks_searched = wait_for(view, is_event(None, EventKind::Leader)).err()?;
    Some(format!("waiting brings no leader in the next {}", ticks(ticks_searched)))
}

/// If there is no leader and none will be elected by waiting, says so and names the obstacles.
pub(super) fn add_wait_for_leader(cx: &AnswerContext<'_>, answer: &mut Answer) {
    // A fork cannot predict what real server processes will do, so skip replays.
    if cx.facts.leader.is_none()
        && !cx.facts.view.is_replay()
        && let Some(text) = describe_wait_for_leader(cx.facts.view)
    {
        answer.add_reason(text);
        add_election_obstacles(cx, answer);
    }
}

/// Names the faults that hinder an election, apart from a lack of servers.
pub(super) fn add_election_obstacles(cx: &AnswerContext<'_>, answer: &mut Answer) {
    let facts = &cx.facts;
    let stall = facts.stall();
    if let Some(Stall { candidate, voters }) = stall {
        let text = format!(
            "{candidate} keeps asking {} for votes that do not reach it; a voter restarts its election timer each time it votes, and so starts no election of its own",
            nodes(voters)
        );
        answer.add_rule_reason(RuleName::TimerResetEarned, text);
    }
    let candidate = stall.map_or_else(|| facts.best_reach().server(), |stall| stall.candidate);
    for node in facts.view.nodes().filter(|node| node.is_running()) {
        let id = node.id();
        for blocker in Blocker::of(node) {
            answer.add_reason(blocker.to_string());
        }
        // If no server reaches a majority, one candidate's links are not the cause, so they are not listed.
        if id != candidate
            && (stall.is_some() || !facts.has_no_quorum())
            && let Some(obstacle) = facts.out_of_reach(candidate, id)
        {
            answer.add_reason(obstacle);
        }
    }
    if !facts.view.network().is_reliable() {
        answer.add_reason("the network may hold back or lose messages");
    }
    if facts.view.nodes().any(|node| facts.timer(node) == TimerStatus::Off) {
        answer.add_reason(TimerStatus::Off.to_string());
    }
}

/// Describes a server's election timer. If the lookahead shows it running out without a reset, says so and appends
/// `suffix`.
pub(super) fn describe_timer(cx: &AnswerContext<'_>, node: NodeView<'_>, suffix: &str) -> String {
    let view = cx.facts.view;
    let timer = cx.facts.timer(node);
    let TimerStatus::RunsOut { after, .. } = timer else { return timer.to_string() };
    let time_left = format!("its election timer has {} left", ticks(after));
    let ends_countdown = |event: &ClusterEvent, _: ClusterView<'_>| {
        event.node == Some(node.id())
            && (is_timeout(event) || timer_resetting_message(event).is_some())
    };
    let Ok(end) = wait_for(view, ends_countdown) else { return time_left };
    // In the middle of a tick, the server's clock may not have advanced yet, so allow one tick less.
    let is_on_time = (after - u64::from(view.is_mid_tick())..=after).contains(&end.ticks_ahead);
    match timer_resetting_message(&end.event) {
        None if is_on_time => format!("{timer}{suffix}"),
        Some(message) if end.ticks_ahead <= after => {
            format!("{time_left}, but {message} restarts it {}", end.when())
        }
        _ => time_left,
    }
}

pub(super) fn is_timeout(event: &ClusterEvent) -> bool {
    matches!(
        event.fact,
        Fact::Node(
            Event::Campaign { why: CampaignCause::Timeout { .. }, .. }
                | Event::Precampaign { why: CampaignCause::Timeout { .. }, .. }
        )
    )
}

/// Names the message that an event answers, if that message restarts the election timer.
fn timer_resetting_message(event: &ClusterEvent) -> Option<String> {
    match event.fact {
        Fact::Node(Event::VoteGranted { to, .. }) if Some(to) != event.node => {
            Some(format!("{to}'s vote request"))
        }
        Fact::Node(
            Event::Acknowledged { to: leader, .. }
            | Event::AppendRefused {
                from: leader,
                why: AppendDenial::TooShort { .. } | AppendDenial::Conflict { .. },
                ..
            },
        ) => Some(format!("a message from {leader}")),
        _ => None,
    }
}

/// Says that a follower has no leader. A `preset` does not tell what the server heard before the run began.
pub(super) fn describe_no_leader(cx: &AnswerContext<'_>, node: NodeView<'_>) -> &'static str {
    let mut presets = cx.facts.view.setup().presets.iter();
    if node.incarnation() == 1
        && presets.any(|it| it.node == node.id() && it.term == node.hard_state().term)
    {
        "has not heard from a current leader since this run began"
    } else {
        "knows of no leader"
    }
}
