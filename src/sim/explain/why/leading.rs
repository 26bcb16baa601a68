//! Why a server does not lead: its election timer has not run out, votes are missing, or it does not run.
//!
//! Where it does lead, the answer says by which votes, and whether that is of any use. Who would vote for it is asked
//! of copies of the servers themselves.

use super::ahead::{Deed, does, electable};
use super::messages::in_flight;
use super::{Answer, Look};
use crate::cluster::NodeView;
use crate::cluster::event::Fact;
use crate::explain::claim::Claim;
use crate::explain::explain;
use crate::explain::standing::{Membership, Timer};
use crate::ids::{NodeId, NodeSet, Term};
use crate::log::HardState;
use crate::node::event::words::{Wording, count};
use crate::node::event::{EventKind, PrevoteDenial, VoteDenial};
use crate::node::{ChangeKind, Event, MemberChange, Role, RuleName, Tally};
use crate::transport::{Message, MessageKind};

pub(super) fn answer(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    answer.reasons.extend(look.is_left_out(node));
    match (node.raft(), look.facts.votes(node)) {
        (Some(raft), Some(votes)) if raft.role() == Role::Leader => {
            return leads(look, node, votes, answer);
        }
        (Some(_), _) if node.is_paused() => {
            answer.because(format!(
                "{id} is {}: its process does not run",
                look.facts.view.paused_word()
            ));
        }
        (Some(raft), Some(votes))
            if matches!(raft.role(), Role::Candidate | Role::PreCandidate) =>
        {
            gathers_votes(look, node, votes, answer);
        }
        (Some(raft), _) if raft.may_campaign().is_err() => return has_no_vote(look, node, answer),
        (Some(_), _) => follows(look, node, answer),
        (None, _) => {
            answer.because(match node.damage() {
                Some(damage) => format!("{id} is down, and its disk cannot be read: {damage}"),
                None => format!("{id} is down: only a server that is up can start an election"),
            });
        }
    }
    let defeat = look.last_at(id, |fact| matches!(fact, Fact::Node(Event::SteppedDown { .. })));
    if let Some(event) = defeat {
        answer.because(format!("earlier, at tick {}: {}", event.tick, explain(event)));
    }
    // Where nothing makes it lead at once: what gives it the entries that it lacks, or another leader.
    if !answer.advise(look, &[Deed::elect(id)], &does(id, EventKind::Leader))
        && !answer.advise(look, &[], &does(id, EventKind::Taken))
        && look.facts.leader.is_none()
    {
        answer.advise(look, &electable(look.facts.view), &does(None, EventKind::Leader));
    }
}

fn has_no_vote(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let (id, membership) = (node.id(), look.facts.membership(node));
    answer.because(format!("{id} {membership}; it starts no election"));
    let deeds = [ChangeKind::Promote, ChangeKind::Add].map(|what| MemberChange { what, node: id });
    let deed = Deed::change(deeds[usize::from(membership != Membership::Learner)]);
    answer.advise(look, &[deed], &|event, _| {
        event.node == Some(id)
            && matches!(event.fact, Fact::Node(Event::Configured { voters, .. }) if voters.contains(id))
    });
}

fn leads(look: &Look<'_>, node: NodeView<'_>, votes: Tally, answer: &mut Answer) {
    let (id, term) = (node.id(), node.hard_state().term);
    answer.question = format!("why does {id} lead?");
    let (won, needed) = (look.facts.listed(votes, "votes"), votes.needed());
    let text = format!("{id} leads term {term}: it won with {won}, and needed {needed}");
    answer.by_rule(RuleName::Majority, text);
    for rival in look.facts.view.nodes().filter(|it| it.role() == Some(Role::Leader)) {
        let (name, theirs) = (rival.id(), rival.hard_state().term);
        if theirs == term && name != id {
            answer.because(format!("but {name} leads term {term} too, which must never happen"));
        } else if theirs > term {
            let text = format!("but {name} leads a higher term, {theirs}");
            answer.by_rule(RuleName::NewerTermStepsDown, text);
        }
    }
    if node.is_paused() {
        answer.because(format!("but {id} is {}", look.facts.view.paused_word()));
    } else if let Some(lacks) = look.lacks_majority(node) {
        answer.by_rule(RuleName::Majority, format!("but {lacks} to commit anything new"));
    }
    let steps_down = does(id, EventKind::SteppedDown);
    if let Some(coming) = look.ahead.after(&[], &steps_down) {
        let explained = explain(&coming.event);
        let text = format!("{}, {}", coming.promised(look, "tick"), explained.reason());
        answer.by_event(&explained, format!("if nothing changes, {text}"));
    } else if look.facts.is_stale_leader(node) {
        answer.advise(look, &[], &steps_down);
    }
}

/// A candidate or pre-candidate: who gave a vote, and why each of the other voters did not. Refusals come first.
fn gathers_votes(look: &Look<'_>, node: NodeView<'_>, votes: Tally, answer: &mut Answer) {
    let (id, is_trial) = (node.id(), node.role() == Some(Role::PreCandidate));
    let term = node.hard_state().term;
    let term = if is_trial { term.next() } else { term };
    let (rule, text) = standing_for(look, node, votes);
    answer.by_rule(rule, text);
    let [one, several] =
        if is_trial { ["more pre-vote", "more pre-votes"] } else { ["more vote", "more votes"] };
    answer.missing(count(votes.missing() as u64, one, several));
    let missing = votes.uncounted().and(node.members().voters);
    let refusals = missing.iter().filter_map(|voter| {
        look.facts.claim(|| Claim::LacksVote { candidate: id, voter, term });
        Some((voter, refusal(look, (id, voter), term, is_trial)?))
    });
    let refusals: Vec<_> = refusals.collect();
    name_refusals(&refusals, "", "refused", answer);
    for voter in missing.iter().filter(|voter| refusals.iter().all(|(other, _)| other != voter)) {
        answer.because(without_vote(look, node, voter));
    }
    match look.facts.timer(node) {
        timer @ Timer::RunsOut { .. } => answer.because(format!("{timer}; then it tries again")),
        timer => answer.because(timer.to_string()),
    };
    if !is_trial && refusals.is_empty() {
        prospects(look, node, answer);
    }
}

/// `s1 is a candidate in term 2: it has 1 of 3 votes (s1), and needs 2`.
pub(super) fn standing_for(
    look: &Look<'_>,
    node: NodeView<'_>,
    votes: Tally,
) -> (RuleName, String) {
    let (id, term, needed) = (node.id(), node.hard_state().term, votes.needed());
    if node.role() == Some(Role::PreCandidate) {
        let (term, has) = (term.next(), look.facts.listed(votes, "pre-votes"));
        let asks = format!("{id} is asking who would vote for it in term {term}");
        return (
            RuleName::AskBeforeCampaigning,
            format!("{asks}: it has {has}, and needs {needed}"),
        );
    }
    let has = look.facts.listed(votes, "votes");
    (
        RuleName::Majority,
        format!("{id} is a candidate in term {term}: it has {has}, and needs {needed}"),
    )
}

/// How a voter refused a candidate's present request, if it did.
fn refusal(
    look: &Look<'_>,
    (id, voter): (NodeId, NodeId),
    term: Term,
    is_trial: bool,
) -> Option<Event> {
    let asks = |fact: &Fact| {
        matches!(fact, Fact::Node(Event::Precampaign { .. } | Event::Campaign { .. }))
    };
    let asked = look.last_at(id, asks).map(|event| event.id);
    let refused = look.last_at(voter, |fact| match *fact {
        Fact::Node(Event::PrevoteDenied { to, term: of, .. }) => is_trial && (to, of) == (id, term),
        Fact::Node(
            Event::VoteDenied { to, why: VoteDenial::StaleTerm { theirs: of }, .. }
            | Event::VoteDenied { to, term: of, .. }
            | Event::RequestIgnored { from: to, term: of, .. },
        ) => !is_trial && (to, of) == (id, term),
        _ => false,
    });
    match refused.filter(|event| Some(event.id) > asked)?.fact {
        Fact::Node(event) => Some(event),
        _ => None,
    }
}

/// One reason for all voters that refuse in the same way.
fn name_refusals(refusals: &[(NodeId, Event)], condition: &str, verb: &str, answer: &mut Answer) {
    let because = |(voter, event): &(NodeId, Event), wording| reason_of(*voter, event, wording);
    for refusal @ (voter, event) in refusals {
        let alike = refusals
            .iter()
            .filter(|it| because(it, Wording::ONE) == because(refusal, Wording::ONE));
        let alike: NodeSet = alike.map(|(voter, _)| *voter).collect();
        if alike.iter().next() == Some(*voter) {
            let wording = if alike.len() > 1 { Wording::SEVERAL } else { Wording::ONE };
            let text =
                format!("{condition}{} {verb}: {}", alike.listed(), because(refusal, wording));
            answer.by_rule(event.rule(*voter).unwrap_or(RuleName::OneVotePerTerm), text);
        }
    }
}

/// Why a voter agrees or refuses.
pub(super) fn reason_of(voter: NodeId, event: &Event, wording: Wording) -> String {
    let because = event.sentence_as(voter, wording).because;
    match *event {
        Event::VoteDenied { why: VoteDenial::LogBehind { mine, theirs }, .. }
        | Event::PrevoteDenied { why: PrevoteDenial::LogBehind { mine, theirs }, .. }
            if mine == theirs =>
        {
            format!("{because}, and {} is off", RuleName::EqualLogsSuffice)
        }
        _ => because,
    }
}

/// Why a voter that has not refused has not been counted either.
fn without_vote(look: &Look<'_>, node: NodeView<'_>, voter: NodeId) -> String {
    let (id, term) = (node.id(), node.hard_state().term);
    let other = look.facts.view.node(voter);
    let (asks, replies) = match node.role() {
        Some(Role::PreCandidate) => (MessageKind::PreVote, MessageKind::PreVoteReply),
        _ => (MessageKind::Vote, MessageKind::VoteReply),
    };
    let is_current = |theirs: Term, message: &Message| match message {
        Message::PreVoteReply(reply) => reply.asked_term == term.next(),
        _ => theirs == term,
    };
    let message =
        |link, kind| in_flight(look, link, |of, it| it.kind() == kind && is_current(of, it));
    let has_voted = asks == MessageKind::Vote
        && other.is_some_and(|other| other.hard_state() == HardState { term, vote: Some(id) });
    if voter == id {
        "its own vote counts once it is on its disk".to_owned()
    } else if let Some(message) =
        message((voter, id), replies).or_else(|| message((id, voter), asks))
    {
        format!("{voter}: {message}")
    } else if has_voted && other.is_some_and(|other| other.messages_waiting() > 0) {
        format!("{voter} voted for {id}, but {voter}'s messages are waiting for its disk")
    } else if has_voted {
        format!("{voter} voted for {id}, but its reply never arrived")
    } else if node.messages_waiting() > 0 {
        format!("{id}'s messages are waiting for its disk")
    } else {
        let silent = || format!("no vote has come from {voter}, and none is in flight");
        look.facts.out_of_reach(id, voter).unwrap_or_else(silent)
    }
}

/// A follower: whom it follows, and who could vote for it.
fn follows(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let (id, term) = (node.id(), node.hard_state().term);
    let known = match node.leader() {
        Some(leader) => format!("follows {leader}, which it knows as the leader of term {term}"),
        None => format!("is a follower in term {term} and knows of no leader"),
    };
    match look.facts.timer(node) {
        timer @ Timer::RunsOut { .. } => answer.by_rule(
            RuleName::HeartbeatsKeepFollowers,
            format!("{id} {known}: {timer}, unless it hears from a leader or gives a vote"),
        ),
        timer => answer.because(format!("{id} {known}; {timer}")),
    };
    prospects(look, node, answer);
}

/// Who would vote for a server if it asked now.
fn prospects(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let (id, reached) = (node.id(), look.facts.reached(node));
    let voters = node.members().voters.iter().filter(|voter| *voter != id);
    let replies =
        voters.filter_map(|voter| Some((voter, reply_of(look.facts.view.node(voter)?, node)?)));
    let (willing, refusals): (Vec<_>, Vec<_>) = replies.partition(|(_, event)| is_granted(event));
    name_refusals(&refusals, &format!("if {id} asked now, "), "would refuse", answer);
    let willing: NodeSet = willing.iter().map(|(voter, _)| *voter).chain([id]).collect();
    let willing = reached.of(willing.and(reached.counted()));
    look.facts.claim(|| Claim::Prospects(willing));
    if !willing.is_enough() {
        let (votes, needed) = (look.facts.listed(willing, "votes"), willing.needed());
        answer.missing(format!(
            "a majority: if {id} asked now, it could get {votes}, and it needs {needed}"
        ));
    }
}

pub(super) fn is_granted(event: &Event) -> bool {
    matches!(event, Event::VoteGranted { .. } | Event::PrevoteGranted { .. })
}

/// What a voter would decide if a server asked for its vote now; `None` where one of them is down.
pub(super) fn reply_of(voter: NodeView<'_>, candidate: NodeView<'_>) -> Option<Event> {
    voter.raft()?.would_reply_to(candidate.raft()?)
}
