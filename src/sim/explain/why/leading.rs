//! Answers about leadership: a server is not the leader because its timer has not run out, it lacks votes, or it is not
//! running.
//!
//! For a leader, the answer gives the votes it won with, and whether it can make progress. Hypothetical votes come from
//! [`super::replies`].

use super::ahead::{Suggestion, election_suggestions, is_event};
use super::messages::describe_first_flight;
use super::outlook::{describe_no_leader, describe_timer};
use super::replies::{Reply, replies_to};
use super::{Answer, AnswerContext, latency};
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::HardState;
use crate::raft::node::event::words::Wording;
use crate::raft::node::event::{EventKind, PrevoteDenial, VoteDenial};
use crate::raft::node::{ChangeKind, Event, MemberChange, Role, RuleName, Tally};
use crate::raft::transport::{Message, MessageKind};
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{ClusterEvent, NodeView};
use crate::sim::explain::claim::Claim;
use crate::sim::explain::facts::blockers::Blocker;
use crate::sim::explain::facts::election::{is_about_to_ask, voters_to_ask_again};
use crate::sim::explain::facts::server_status::MemberStatus;
use crate::sim::explain::wording::{describe, explain_in};

/// Explains why a server is not the leader, or else why it is.
pub(super) fn answer(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    answer.reasons.extend(cx.left_out_reason(node));
    add_slow_round_trip(cx, answer);
    // Whether to report how the voters would reply if this server asked them now.
    let mut show_prospects = false;
    if let Some(raft) = node.raft()
        && let Some(votes) = cx.facts.votes(node)
    {
        let role = raft.role();
        if role == Role::Leader {
            explain_leader(cx, node, votes, answer);
            return;
        }
        if raft.may_campaign().is_ok() {
            latency::add_slow_election(cx, node, answer);
        }
        if node.is_paused() {
            let paused = cx.facts.view.paused_word();
            answer.add_reason(format!("{id} is {paused}: its process is not running"));
        } else if matches!(role, Role::Candidate | Role::PreCandidate) {
            let was_refused = explain_candidate(cx, node, votes, answer);
            show_prospects = role == Role::Candidate && !was_refused;
        } else if raft.may_campaign().is_ok() {
            explain_follower(cx, node, answer);
            show_prospects = true;
        } else {
            explain_non_voter(cx, node, answer);
            return;
        }
    } else {
        answer.add_reason(match node.damage() {
            Some(damage) => format!("{id} is down, and its disk cannot be read: {damage}"),
            None => format!("{id} is down: only a server that is up can start an election"),
        });
    }
    let can_win = answer.advise(cx, &[Suggestion::elect(id)], &is_event(id, EventKind::Leader));
    if show_prospects {
        // The server wins unaided if waiting or starting an election is enough, without repairing any fault.
        let unaided_statements = ["tick".to_owned(), format!("elect {id}")];
        let wins_unaided =
            answer.next.iter().any(|step| unaided_statements.contains(&step.statement));
        // Voters grant a transfer target's request even while they have a leader, so ordinary predictions do not apply
        // to it.
        let is_successor = explain_transfer_to(cx, node, answer);
        if !(is_successor && wins_unaided) {
            explain_prospects(cx, node, wins_unaided, answer);
        }
    }
    let step_down =
        cx.last_event_at(id, |fact| matches!(fact, Fact::Node(Event::SteppedDown { .. })));
    if let Some(event) = step_down {
        answer.add_reason(format!(
            "earlier, at tick {}: {}",
            event.tick,
            explain_in(cx.run, event)
        ));
    }
    if can_win {
        return;
    }
    // Nothing makes it leader, so recommend how to get the entries that it lacks, or else how to get another leader.
    let can_catch_up = answer.advise(cx, &[], &is_event(id, EventKind::Taken));
    if !can_catch_up && cx.facts.leader.is_none() {
        answer.advise(cx, &election_suggestions(cx.facts.view), &is_event(None, EventKind::Leader));
    }
}

/// If there is no leader and a round trip can outlast the election timeout, says so, and how to change either.
pub(super) fn add_slow_round_trip(cx: &AnswerContext<'_>, answer: &mut Answer) {
    if let Some(round_trip) = cx.facts.slow_round_trip()
        && cx.facts.leader.is_none()
    {
        let [faster, longer] = round_trip.remedies();
        answer.add_reason(format!(
            "a {round_trip}, so a candidate may give up before its votes arrive; to change that, use `{faster}` or `{longer}`"
        ));
    }
}

/// Reports that the leader is handing over to this server. Returns whether it is.
fn explain_transfer_to(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) -> bool {
    let Some(leader) = cx.facts.leader else { return false };
    let Some((target, target_status, _)) = cx.facts.transfer(leader) else { return false };
    if target != node.id() {
        return false;
    }
    let text =
        format!("{} is handing its leadership to {target}, which {target_status}", leader.id());
    answer.add_rule_reason(RuleName::TargetCatchesUpFirst, text);
    true
}

fn explain_non_voter(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    let membership = cx.facts.membership(node);
    if membership == MemberStatus::Joining && node.has_lost_disk() {
        answer.add_reason(format!("{id} has lost its disk, and with it the list of members"));
    }
    answer.add_reason(format!("{id} {membership}; it starts no election"));
    let kind =
        if membership == MemberStatus::Learner { ChangeKind::Promote } else { ChangeKind::Add };
    let suggestion = Suggestion::change(MemberChange { what: kind, node: id });
    answer.advise(cx, &[suggestion], &|event, _| {
        event.node == Some(id)
            && matches!(event.fact, Fact::Node(Event::Configured { voters, new_voters, .. }) if voters.union(new_voters.0.unwrap_or_default()).contains(id))
    });
}

fn explain_leader(cx: &AnswerContext<'_>, node: NodeView<'_>, votes: Tally, answer: &mut Answer) {
    let id = node.id();
    let term = node.hard_state().term;
    answer.question = format!("why does {id} lead?");
    let winning_votes = cx.facts.describe_tally(votes, "votes");
    let needed = votes.needs();
    let text = format!("{id} leads term {term}: it won with {winning_votes}, and needed {needed}");
    // The election may have been held under another configuration than the latest.
    let rule = if votes.is_joint() { RuleName::BothMajorities } else { RuleName::Majority };
    if !votes.is_majority() {
        answer.add_reason(format!("{text}; {} was off", rule_off_at_election(cx, id)));
    } else if [cx.counting_rule(), rule].iter().all(|it| cx.facts.view.rules().is_on(*it)) {
        answer.add_rule_reason(rule, text);
    } else {
        // The counting rule that is off now had no part in the election, so it is not cited.
        answer.add_reason(text);
    }
    for rival in cx.facts.view.nodes().filter(|other| other.role() == Some(Role::Leader)) {
        let rival_id = rival.id();
        let rival_term = rival.hard_state().term;
        if rival_term == term && rival_id != id {
            answer.add_reason(format!(
                "but {rival_id} leads term {term} too, which must never happen"
            ));
        } else if rival_term > term {
            let text = format!("but {rival_id} leads a higher term, {rival_term}");
            answer.add_rule_reason(RuleName::NewerTermStepsDown, text);
        }
    }
    if node.is_paused() {
        answer.add_reason(format!("but {id} is {}", cx.facts.view.paused_word()));
    } else if let Some(shortfall) = cx.describe_lacking_majority(node) {
        answer.add_count_reason(cx, format!("but {shortfall} to commit anything new"));
    }
    latency::add_round_trip(cx, id, answer);
    let steps_down = is_event(id, EventKind::SteppedDown);
    if let Some(prediction) = cx.lookahead.predict(&[], &steps_down) {
        let explanation = prediction.explain(cx.run);
        let text =
            format!("{}, {}", prediction.describe_and_claim(cx, "tick"), explanation.reason());
        answer.add_event_reason(cx, &explanation, format!("if nothing changes, {text}"));
    } else if cx.facts.is_stale_leader(node) {
        answer.advise(cx, &[], &steps_down);
    }
}

/// The name of the rule that was off when a server won without a majority; `a rule` if that is no longer known.
fn rule_off_at_election(cx: &AnswerContext<'_>, leader: NodeId) -> &'static str {
    let election =
        cx.last_event_at(leader, |fact| matches!(fact, Fact::Node(Event::Leader { .. })));
    match election.and_then(|event| event.off) {
        Some(rule @ (RuleName::Majority | RuleName::AliveOrNot | RuleName::VotesCountedOnce)) => {
            rule.row().word
        }
        _ => "a rule",
    }
}

/// Reports the votes that a candidate or pre-candidate has, and why each other vote is missing, with refusals first.
/// Returns whether any voter has refused.
fn explain_candidate(
    cx: &AnswerContext<'_>,
    node: NodeView<'_>,
    votes: Tally,
    answer: &mut Answer,
) -> bool {
    let (rule, text) = describe_candidacy(cx, node, votes);
    answer.add_rule_reason(rule, text);

    let is_prevote = node.role() == Some(Role::PreCandidate);
    answer.add_missing(if is_prevote {
        votes.more("pre-vote", "pre-votes")
    } else {
        votes.more("vote", "votes")
    });

    let candidate = node.id();
    if is_about_to_ask(node) {
        answer.add_reason(format!(
            "this run began without messages in flight, so {candidate} has to ask for its votes first"
        ));
        return false;
    }
    let term = if is_prevote { node.hard_state().term.next() } else { node.hard_state().term };
    let mut refusals = Vec::new();
    let mut silent_voters = Vec::new();
    for voter in votes.uncounted().intersection(node.members().voters).iter() {
        cx.facts.claim(|| Claim::LacksVote { candidate, voter, term });
        match find_refusal(cx, candidate, voter, term, is_prevote) {
            Some(refusal) => refusals.push((voter, refusal)),
            None => silent_voters.push(voter),
        }
    }
    add_refusals(cx, &refusals, "", "refused", answer);
    for voter in silent_voters {
        answer.add_reason(describe_missing_vote(cx, node, voter));
    }
    if node.syncs() && node.clock_rate() > 0 && !voters_to_ask_again(node).is_empty() {
        answer.add_reason(format!(
            "{candidate} repeats its unanswered requests after each heartbeat interval (§5.1)"
        ));
    }

    answer.add_reason(describe_timer(cx, node, "; then it tries again"));
    !refusals.is_empty()
}

/// The rule to cite, and a sentence such as `s1 is a candidate in term 2: it has 1 of 3 votes (s1), and needs 2`.
pub(super) fn describe_candidacy(
    cx: &AnswerContext<'_>,
    node: NodeView<'_>,
    votes: Tally,
) -> (RuleName, String) {
    let id = node.id();
    let term = node.hard_state().term;
    let needed = votes.needs();
    if node.role() == Some(Role::PreCandidate) {
        let next_term = term.next();
        let tally = cx.facts.describe_tally(votes, "pre-votes");
        let text = format!(
            "{id} is asking who would vote for it in term {next_term}: it has {tally}, and needs {needed}"
        );
        return (RuleName::AskBeforeCampaigning, text);
    }
    let tally = cx.facts.describe_tally(votes, "votes");
    let text = format!("{id} is a candidate in term {term}: it has {tally}, and needs {needed}");
    (cx.counting_rule(), text)
}

/// A voter's refusal of the candidate's current request, if any.
fn find_refusal(
    cx: &AnswerContext<'_>,
    candidate: NodeId,
    voter: NodeId,
    term: Term,
    is_prevote: bool,
) -> Option<Event> {
    let campaign = cx.last_event_at(candidate, |fact| {
        matches!(fact, Fact::Node(Event::Precampaign { .. } | Event::Campaign { .. }))
    });
    let refusal = cx.last_event_at(voter, |fact| match *fact {
        Fact::Node(Event::PrevoteDenied { to, term: asked_term, .. }) => {
            is_prevote && to == candidate && asked_term == term
        }
        // `term` in a refusal for a stale term is the voter's; the candidate's is in the reason.
        Fact::Node(
            Event::VoteDenied { to, why: VoteDenial::StaleTerm { theirs: asked_term }, .. }
            | Event::VoteDenied { to, term: asked_term, .. }
            | Event::RequestIgnored { from: to, term: asked_term, .. }
            | Event::PromiseKept { from: to, term: asked_term, .. },
        ) => !is_prevote && to == candidate && asked_term == term,
        _ => false,
    })?;
    let is_for_earlier_campaign = campaign.is_some_and(|campaign| refusal.id <= campaign.id);
    match refusal.fact {
        Fact::Node(event) if !is_for_earlier_campaign => Some(event),
        _ => None,
    }
}

/// Adds one reason per group of voters that refuse on the same grounds: `{prefix}s2 s3 {verb}: ...`.
fn add_refusals(
    cx: &AnswerContext<'_>,
    refusals: &[(NodeId, Event)],
    prefix: &str,
    verb: &str,
    answer: &mut Answer,
) {
    for (voter, refusal) in refusals {
        let grounds = vote_reason(cx, *voter, refusal, Wording::ONE);
        let mut group = NodeSet::EMPTY;
        for (other_voter, other_refusal) in refusals {
            if vote_reason(cx, *other_voter, other_refusal, Wording::ONE) == grounds {
                group.insert(*other_voter);
            }
        }
        // Each group is reported once, with its first voter.
        if group.iter().next() != Some(*voter) {
            continue;
        }
        let wording = if group.len() > 1 { Wording::SEVERAL } else { Wording::ONE };
        let reason = vote_reason(cx, *voter, refusal, wording);
        let rule = refusal.rule(*voter).unwrap_or(RuleName::OneVotePerTerm);
        answer.add_rule_reason(rule, format!("{prefix}{} {verb}: {reason}", group.listed()));
    }
}

pub(super) fn vote_reason(
    cx: &AnswerContext<'_>,
    voter: NodeId,
    event: &Event,
    wording: Wording,
) -> String {
    // An equal log is refused only if this rule is off.
    let off = match *event {
        Event::VoteDenied { why: VoteDenial::LogBehind { mine, theirs }, .. }
        | Event::PrevoteDenied { why: PrevoteDenial::LogBehind { mine, theirs }, .. } => {
            (mine == theirs).then_some(RuleName::EqualLogsSuffice)
        }
        _ => None,
    };
    let view = cx.facts.view;
    let reply = ClusterEvent::unrecorded(Fact::Node(*event));
    let reply = ClusterEvent { node: Some(voter), tick: view.now(), off, ..reply };
    describe(&reply, &view, wording).explanation.because
}

/// The reason that a vote is missing although it was not refused.
fn describe_missing_vote(cx: &AnswerContext<'_>, candidate: NodeView<'_>, voter: NodeId) -> String {
    let id = candidate.id();
    if voter == id {
        return format!("its own vote counts once it is on {}", its_disk(candidate));
    }
    let term = candidate.hard_state().term;
    let is_prevote = candidate.role() == Some(Role::PreCandidate);
    let [request, reply] = vote_messages(id, voter, is_prevote);
    for VoteMessage { from, to, kind } in [reply, request] {
        let is_wanted = |message_term: Term, message: &Message| {
            let is_for_this_election = match message {
                Message::PreVoteReply(reply) => reply.asked_term == term.next(),
                _ => message_term == term,
            };
            message.kind() == kind && is_for_this_election
        };
        if let Some(flight) = describe_first_flight(cx, from, to, is_wanted) {
            return format!("{voter}: {flight}");
        }
    }
    if !is_prevote
        && let Some(voter_node) = cx.facts.view.node(voter)
        && voter_node.hard_state() == (HardState { term, vote: Some(id) })
    {
        return if voter_node.messages_waiting() > 0 {
            format!(
                "{voter} voted for {id}, but {voter}'s messages are waiting for {}",
                its_disk(voter_node)
            )
        } else {
            format!("{voter} voted for {id}, but its reply never arrived")
        };
    }
    if candidate.messages_waiting() > 0 {
        return format!("{id}'s messages are waiting for {}", its_disk(candidate));
    }
    match cx.facts.out_of_reach(id, voter) {
        Some(obstacle) => obstacle,
        None => format!("no vote has come from {voter}, and none is in flight"),
    }
}

fn its_disk(node: NodeView<'_>) -> &'static str {
    if node.syncs() { "its disk" } else { "its disk, which does not sync" }
}

struct VoteMessage {
    from: NodeId,
    to: NodeId,
    kind: MessageKind,
}

fn vote_messages(candidate: NodeId, voter: NodeId, is_prevote: bool) -> [VoteMessage; 2] {
    let (request_kind, reply_kind) = if is_prevote {
        (MessageKind::PreVote, MessageKind::PreVoteReply)
    } else {
        (MessageKind::Vote, MessageKind::VoteReply)
    };
    [
        VoteMessage { from: candidate, to: voter, kind: request_kind },
        VoteMessage { from: voter, to: candidate, kind: reply_kind },
    ]
}

/// Reports a follower's leader and election timer.
fn explain_follower(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    let term = node.hard_state().term;
    let status = match node.leader() {
        Some(leader) => format!("follows {leader}, which it knows as the leader of term {term}"),
        None => format!("is a follower in term {term} and {}", describe_no_leader(cx, node)),
    };
    let timer = describe_timer(cx, node, ", unless it hears from a leader or gives a vote");
    if cx.facts.runs_out_in(node).is_some() {
        answer
            .add_rule_reason(RuleName::HeartbeatsKeepFollowers, format!("{id} {status}: {timer}"));
    } else {
        answer.add_reason(format!("{id} {status}; {timer}"));
    }
}

/// Reports which voters would refuse a server if it asked now, and whether it would lack a majority.
///
/// `wins_unaided` means that it becomes leader all the same, because a later attempt succeeds or a message in flight
/// arrives first. The majority is then not listed as missing.
fn explain_prospects(
    cx: &AnswerContext<'_>,
    node: NodeView<'_>,
    wins_unaided: bool,
    answer: &mut Answer,
) {
    let id = node.id();
    let reached = cx.facts.reached(node);
    // A server sends a vote or a vote request only after it has synced its term and vote.
    let rules = cx.facts.view.rules();
    let waits_for_disk =
        rules.is_on(RuleName::VoteSurvivesCrash) || rules.is_on(RuleName::TermSurvivesCrash);
    if waits_for_disk && !node.syncs() {
        answer.add_reason(format!("{}, so it cannot ask for votes", Blocker::StoppedDisk(id)));
        return;
    }
    let mut replies = replies_to(cx.facts.view, node);
    replies.retain(|reply| node.members().voters.contains(reply.voter));
    let (grants, mut refusals): (Vec<_>, Vec<_>) = replies.into_iter().partition(Reply::is_granted);
    refusals.sort_by(|a, b| b.condition.cmp(&a.condition));
    for group in refusals.chunk_by(|a, b| a.condition == b.condition) {
        let decisions: Vec<_> = group.iter().map(|it| (it.voter, it.decision)).collect();
        add_refusals(cx, &decisions, &format!("{}, ", group[0].condition), "would refuse", answer);
    }

    let mut supporters = NodeSet::from_iter([id]);
    for Reply { voter, decision: grant, .. } in grants {
        if !reached.counted().contains(voter) {
            continue;
        }
        let is_prevote = matches!(grant, Event::PrevoteGranted { .. });
        if waits_for_disk && cx.facts.view.node(voter).is_some_and(|voter_node| !voter_node.syncs())
        {
            answer.add_reason(format!("{}, so it cannot vote", Blocker::StoppedDisk(voter)));
        } else if let Some(text) = describe_dropped(cx, vote_messages(id, voter, is_prevote)) {
            answer.add_reason(text);
        } else {
            supporters.insert(voter);
        }
    }

    let votes = reached.of(supporters);
    cx.facts.claim(|| Claim::Prospects(votes));
    if votes.is_enough() {
        return;
    }
    let tally = cx.facts.describe_tally(votes, "votes");
    let needed = votes.needs();
    if wins_unaided {
        answer.add_reason(format!(
            "for now it could get only {tally}, and it needs {needed}; but that can change as time passes"
        ));
    } else {
        answer.add_missing(format!(
            "a majority: if {id} asked now, it could get {tally}, and it needs {needed}"
        ));
    }
}

/// Describes the first of these messages that would be dropped on purpose, if any.
fn describe_dropped(cx: &AnswerContext<'_>, messages: [VoteMessage; 2]) -> Option<String> {
    for VoteMessage { from, to, kind } in messages {
        if cx.facts.view.network().losses().any(|filter| filter.matches(from, to, kind)) {
            return Some(format!(
                "every {} from {from} to {to} is dropped on purpose",
                kind.name()
            ));
        }
    }
    None
}
