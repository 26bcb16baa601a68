//! Answers about waiting: a server or request waits for a timer, votes, copies, a disk, messages, or a restart.

use super::ahead::{Suggestion, is_answer, is_delivery, is_event, wait_for};
use super::leading::describe_candidacy;
use super::messages::describe_flight;
use super::outlook::{add_wait_for_leader, describe_no_leader, describe_timer};
use super::{Answer, AnswerContext, commits, latency};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::event::words::{count, ticks, up_to};
use crate::raft::node::event::{EventKind, ReadHold};
use crate::raft::node::rules::RuleName;
use crate::raft::node::{Event, Role};
use crate::raft::transport::InFlight;
use crate::sim::cluster::event::{ClusterEvent, Fact, Outcome, Refusal, RequestId};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::facts::reads::{IndexStage, reads_held_by};
use crate::sim::explain::wording::explain_in;
use crate::sim::explain::wording::reads::{describe_lease_margin, missing_lease};

const HELD_MESSAGES_MAX: usize = 4;

pub(super) fn answer(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    answer.reasons.extend(cx.left_out_reason(node));
    let starts_running = |event: &ClusterEvent, _: ClusterView<'_>| {
        event.node == Some(id) && matches!(event.fact, Fact::Restarted { .. } | Fact::Resumed)
    };
    let Some(raft) = node.raft() else {
        answer.add_reason(format!("{id} is down, and {}", cx.facts.left_behind(node)));
        if cx.facts.is_removed(id) {
            answer.add_reason(format!("{id} was removed, so the cluster does not need it"));
        }
        answer.advise(cx, &[], &starts_running);
        return;
    };
    let votes = cx.facts.votes(node).expect("the server is up");
    if node.is_paused() {
        let waits_for_node = |flight: &&InFlight| flight.waiting && flight.envelope.to == id;
        let waiting_count = cx.facts.view.messages_in_flight().filter(waits_for_node).count();
        let messages = count(waiting_count as u64, "message is", "messages are");
        answer.add_reason(format!(
            "{id} is {}, and {messages} waiting for it",
            cx.facts.view.paused_word()
        ));
        answer.advise(cx, &[], &starts_running);
        return;
    }
    match raft.role() {
        Role::Leader => {
            explain_leader(cx, node, answer);
            latency::add_round_trip(cx, id, answer);
            if node.reads().next().is_none() {
                explain_missing_lease(node, answer);
            }
            for text in describe_lease_margin(&cx.facts, node) {
                answer.add_reason(text);
            }
        }
        Role::Candidate | Role::PreCandidate => {
            let (rule, text) = describe_candidacy(cx, node, votes);
            answer.add_rule_reason(rule, text);
            latency::add_slow_election(cx, node, answer);
        }
        Role::Follower | Role::Learner => explain_follower(cx, node, answer),
    }
    // Find the servers that this one must reach: a majority or, if it cannot lead, only the leader.
    let can_lead = raft.role() == Role::Leader || raft.may_campaign().is_ok();
    let mut needed_servers = NodeSet::EMPTY;
    if !can_lead {
        if let Some(leader) = cx.facts.leader {
            needed_servers.insert(leader.id());
        }
    } else if let Some(text) = cx.describe_lacking_majority(node) {
        answer.add_count_reason(cx, text);
        needed_servers = cx.facts.reached(node).uncounted();
    }
    for obstacle in needed_servers.iter().filter_map(|server| cx.facts.out_of_reach(id, server)) {
        answer.add_reason(obstacle);
    }
    add_wait_for_leader(cx, answer);
    explain_disk(cx, node, answer);
    explain_held_messages(cx, id, answer);
}

/// Describes a leader that has nothing to commit.
pub(super) fn describe_idle_leader(leader: NodeView<'_>) -> String {
    let leads = format!("{} leads term {}", leader.id(), leader.hard_state().term);
    match leader.log().last_index() {
        Index::ZERO => format!("{leads}, and its log is empty"),
        last => format!("{leads}, and has committed its whole log, up to #{last}"),
    }
}

fn explain_leader(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    let term = node.hard_state().term;
    let first_uncommitted = node.commit_index().next();
    let is_transferring = explain_transfer(cx, node, answer);
    let oldest_read = reads_held_by(cx.facts.view, node).min_by_key(|(read, _)| *read);
    let Some(entry) = node.log().entry(first_uncommitted) else {
        if let Some((read, hold)) = oldest_read {
            explain_hold(cx, node, read, hold, answer);
        } else if node.members().joint.is_some() && node.log().last().term < term {
            let text = format!(
                "{}: it appends C_new once it has committed an entry from its own term {term}, so it is waiting for a write",
                describe_idle_leader(node)
            );
            answer.add_rule_reason(RuleName::OwnTermCommitBeforeChange, text);
        } else if !is_transferring && cx.facts.requests_at(node) == 0 {
            answer.add_reason(format!("{}: it is waiting for clients", describe_idle_leader(node)));
        }
        return;
    };
    let waits_to_commit =
        format!("{id} leads term {term} and is waiting to commit #{first_uncommitted}");
    // A leader counts copies only of an entry from its own term: this one, or the first such after it.
    let counted_entry = cx.facts.entry_to_count(node, entry);
    if counted_entry == Some(entry) {
        let copies = commits::copies_clause(cx, node, entry);
        answer.add_count_reason(cx, format!("{waits_to_commit}: it {copies}"));
    } else {
        let entry_term = entry.term;
        let text = format!(
            "{waits_to_commit}: it is from term {entry_term}, and needs an entry from term {term} after it"
        );
        answer.add_rule_reason(RuleName::CommitOwnTermOnly, text);
        if let Some(own_entry) = counted_entry {
            let copies = commits::copies_clause(cx, node, own_entry);
            answer.add_count_reason(cx, format!("its own #{} {copies}", own_entry.index));
        }
    }
    let unanswered_max = cx.facts.view.setup().node.inflight_max;
    let has_window = cx.facts.view.rules().is_pipelining();
    for peer in node.members().all().iter() {
        if has_window
            && node.progress(peer).is_some_and(|progress| progress.unanswered() >= unanswered_max)
        {
            let appends = count(unanswered_max, "append", "appends");
            answer.add_reason(format!(
                "it lacks {peer}'s reply to {appends}, and sends no more until one arrives"
            ));
        }
    }
    // A read that waits for the first commit needs nothing else.
    if let Some((read, hold @ ReadHold::Round { .. })) = oldest_read {
        explain_hold(cx, node, read, hold, answer);
    }
    answer.missing.extend(commits::answer_for_leader(cx, node).missing);
    answer.next.extend(commits::answer(cx, first_uncommitted, Some(id)).next);
}

/// Reports a leadership transfer in progress, during which the leader refuses requests. Returns whether there is one.
fn explain_transfer(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) -> bool {
    let Some((target, target_status, _)) = cx.facts.transfer(node) else {
        return false;
    };
    let id = node.id();
    let gives_up = wait_for(cx.facts.view, is_event(id, EventKind::TransferEnded))
        .map_or(String::new(), |end| format!("; it gives up {}", end.when()));
    let text =
        format!("{id} is handing its leadership to {target}, which {target_status}{gives_up}");
    answer.add_rule_reason(RuleName::TargetCatchesUpFirst, text);
    answer.advise(cx, &[], &|event, _| {
        matches!(event.fact, Fact::Node(Event::Leader { .. } | Event::TransferEnded { .. }))
    });
    true
}

fn explain_follower(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    if let Some(read) = node.reads().next() {
        explain_read(cx, node, read, answer);
    }
    let timer = describe_timer(cx, node, "");
    answer.add_reason(match node.leader() {
        Some(leader) => format!(
            "{id} is waiting to hear from {leader}, the last leader that it knows of; {timer}"
        ),
        None => format!("{id} {}; {timer}", describe_no_leader(cx, node)),
    });
    if let Some(leader) = node.leader() {
        latency::add_link(cx, leader, id, answer);
    }
    answer.advise(cx, &[Suggestion::elect(id)], &|event, _| {
        event.node == Some(id)
            && matches!(event.fact, Fact::Delivered { .. } | Fact::Node(Event::Campaign { .. }))
    });
}

fn explain_disk(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    if node.saves_pending() == 0 {
        return;
    }
    let saves = count(node.saves_pending() as u64, "save is", "saves are");
    let holding_up = match node.messages_waiting() {
        0 => String::new(),
        messages => format!(", holding up {}", count(messages as u64, "message", "messages")),
    };
    let sync_status = if node.syncs() {
        format!("a sync takes {}", ticks(cx.facts.view.sync_ticks()))
    } else {
        "its disk does not sync".to_owned()
    };
    let text = format!("{saves} waiting for its disk{holding_up}: {sync_status}");
    answer.add_rule_reason(RuleName::AckAfterSync, text);
    answer.advise(cx, &[], &|event, _| {
        event.node == Some(node.id()) && matches!(event.fact, Fact::Durable { .. })
    });
}

fn explain_held_messages(cx: &AnswerContext<'_>, id: NodeId, answer: &mut Answer) {
    let is_held_for_node = |flight: &&InFlight| flight.held && flight.envelope.to == id;
    let flights: Vec<_> = cx
        .facts
        .view
        .messages_in_flight()
        .filter(is_held_for_node)
        .take(HELD_MESSAGES_MAX)
        .collect();
    for flight in &flights {
        answer.add_reason(describe_flight(cx, flight));
    }
    if let Some(first) = flights.first() {
        answer.advise(cx, &[], &is_delivery(first.number));
    }
}

/// Explains a request that is not waiting for a log entry: reports its answer, or the leadership transfer that it waits
/// for.
fn explain_last_event(cx: &AnswerContext<'_>, request: RequestId, answer: &mut Answer) {
    let concerns_request = |event: &ClusterEvent| match event.fact {
        Fact::Asked { request: id, .. } | Fact::Answered { request: id, .. } => id == request,
        _ => false,
    };
    let Some(event) = cx.history.last_of(&concerns_request) else {
        answer.add_reason(format!("{request} is not waiting: it was answered, or never sent"));
        return;
    };
    if let Fact::Answered { .. } = event.fact {
        answer.question = format!("how was {request} answered?");
        answer.kind = super::AnswerKind::Description;
        let explanation = explain_in(cx.run, event);
        let sentence = explanation.sentence();
        let reason = explanation.because;
        answer.add_reason(format!("at tick {}: {sentence}: {reason}", event.tick));
        let is_loss = |it: &ClusterEvent| it.fact == Fact::AnswerLost { request };
        if cx.history.last_of(&is_loss).is_some() {
            answer.add_reason("the client never got that answer".to_owned());
        }
    }
    let waits_for_transfer = matches!(
        event.fact,
        Fact::Asked { .. }
            | Fact::Answered { outcome: Outcome::Refused(Refusal::Transferring(_)), .. }
    );
    if waits_for_transfer && let Some(node) = event.node.and_then(|id| cx.facts.view.node(id)) {
        let is_transferring = explain_transfer(cx, node, answer);
        if !is_transferring && answer.reasons.is_empty() {
            let id = node.id();
            answer.add_reason(format!("{request} is waiting at {id} for news of the next leader"));
        }
    }
}

/// Reports what a read that bypasses the log is waiting for.
fn explain_read(
    cx: &AnswerContext<'_>,
    node: NodeView<'_>,
    request: RequestId,
    answer: &mut Answer,
) {
    let id = node.id();
    if node.is_paused() {
        answer.add_reason(describe_wait_at_paused(cx, request, id));
        return;
    }
    match node.read_hold(request) {
        Some(hold) => explain_hold(cx, node, request, hold, answer),
        None => answer.add_reason(format!("{request} is waiting at {id}")),
    }
}

/// `node` is the server that was asked, or the leader to which it has passed the read.
fn explain_hold(
    cx: &AnswerContext<'_>,
    node: NodeView<'_>,
    request: RequestId,
    hold: ReadHold,
    answer: &mut Answer,
) {
    let id = node.id();
    match hold {
        ReadHold::Index { leader } => {
            let text = format!("{request} is waiting at {id} for a read index from {leader}");
            answer.add_rule_reason(RuleName::ReadsAreCurrent, text);
            explain_index_stage(cx, id, leader, request, answer);
            answer.add_missing(format!("a read index from {leader}"));
        }
        ReadHold::Apply { leader, index, applied } => {
            let text = format!(
                "{request} is waiting at {id} until it has applied {leader}'s read index #{index}: it has applied {}",
                up_to(applied)
            );
            answer.add_rule_reason(RuleName::FollowerAppliesFirst, text);
            answer.add_missing(format!("#{index} applied at {id}"));
        }
        ReadHold::OwnTerm { term, .. } => {
            let text = format!(
                "{request} is waiting at {id} until an entry from term {term} is committed: before that, {id} may not know of every committed entry"
            );
            answer.add_rule_reason(RuleName::ReadsAfterOwnCommit, text);
            if node.log().last().term < term {
                answer.add_missing(format!("an entry from term {term}"));
                return;
            }
            answer.include(commits::answer_for_leader(cx, node));
        }
        ReadHold::Round { round, .. } => {
            let Some(replies) = cx.facts.replies(node, round) else { return };
            let confirmations = cx.facts.describe_tally(replies, "confirmations");
            let needed = replies.needs();
            let until = format!("until a majority confirms in round {round} that {id} still leads");
            let text = format!(
                "{request} is waiting at {id} {until}: it has {confirmations}, and needs {needed}"
            );
            answer.add_rule_reason(RuleName::ReadsAreCurrent, text);
            explain_missing_lease(node, answer);
            answer.add_missing(replies.more("reply", "replies"));
        }
    }
}

/// Says how far a follower's request for a read index has got.
fn explain_index_stage(
    cx: &AnswerContext<'_>,
    follower: NodeId,
    leader: NodeId,
    request: RequestId,
    answer: &mut Answer,
) {
    let reason = match cx.facts.index_stage(leader, request) {
        IndexStage::Asking => format!("its request has yet to reach {leader}"),
        IndexStage::Replying { .. } => format!("{leader}'s reply has yet to reach {follower}"),
        IndexStage::Lost => {
            let cause = format!("a message was lost or {leader} has forgotten the request");
            format!("no reply will come: {cause}, and {follower} does not ask again")
        }
        IndexStage::AtLeader(_) => {
            if let Some(leader) = cx.facts.view.node(leader)
                && let Some(hold) = leader.raft().and_then(|it| it.read_index_hold(request))
            {
                explain_hold(cx, leader, request, hold, answer);
            }
            return;
        }
    };
    answer.add_reason(reason);
}

fn explain_missing_lease(leader: NodeView<'_>, answer: &mut Answer) {
    if let Some((rule, reason)) = missing_lease(leader) {
        answer.add_rule_reason(rule, format!("{} holds no lease: {reason}", leader.id()));
    }
}

/// Explains why a client has no answer yet.
pub(super) fn answer_request(cx: &AnswerContext<'_>, request: RequestId) -> Answer {
    let mut answer = Answer::new(format!("why is {request} not answered?"));
    let view = cx.facts.view;
    if let Some(node) = view.nodes().find(|node| node.reads().any(|read| read == request)) {
        explain_read(cx, node, request, &mut answer);
    } else if let Some((id, entry_index)) = find_waiting(view, request) {
        if let Some(index) = entry_index {
            let text =
                format!("{request} is waiting at {id} until #{index} is committed and applied");
            answer.add_rule_reason(RuleName::AnswerWhenCommitted, text);
            answer.include(commits::answer(cx, index, Some(id)));
        } else {
            answer.add_reason(describe_wait_at_paused(cx, request, id));
        }
    } else {
        explain_last_event(cx, request, &mut answer);
        return answer;
    }
    answer.advise(cx, &[Suggestion::submit()], &is_answer(request));
    answer
}

fn describe_wait_at_paused(cx: &AnswerContext<'_>, request: RequestId, id: NodeId) -> String {
    format!("{request} is waiting at {id}, which is {}", cx.facts.view.paused_word())
}

/// The server at which a request waits, and the index of the request's entry. A paused server has not appended one yet.
fn find_waiting(view: ClusterView<'_>, request: RequestId) -> Option<(NodeId, Option<Index>)> {
    view.nodes().find_map(|node| {
        let (_, index) = node.waiting().find(|(id, _)| *id == request)?;
        Some((node.id(), index))
    })
}
