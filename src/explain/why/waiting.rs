//! What a server waits for: its timer, votes, copies, its disk, messages, or to run at all.

use super::ahead::Deed;
use super::quorum::{disks, standing, votes};
use super::{Answer, Look, commits, no_such_node};
use crate::cluster::event::{Fact, Outcome, Refusal, RequestId, Stamped};
use crate::cluster::{ClusterView, NodeView};
use crate::explain::explain;
use crate::ids::{NodeId, NodeSet};
use crate::node::event::ReadHold;
use crate::node::event::words::{count, nodes, ticks};
use crate::node::progress::Progress;
use crate::node::rules::RuleName;
use crate::node::{Event, Role};
use crate::transport::InFlight;

/// How many held messages are told one by one.
const HELD_MAX: usize = 4;

pub(super) fn answer(look: &Look<'_>, id: NodeId) -> Answer {
    let mut answer = Answer::to(format!("what does {id} wait for?"));
    let Some(node) = look.facts.view.node(id) else {
        no_such_node(&mut answer, look, id);
        return answer;
    };
    let begins = |event: &Stamped, _: ClusterView<'_>| {
        event.node == Some(id) && matches!(event.fact, Fact::Restarted { .. } | Fact::Resumed)
    };
    let Some(role) = node.role() else {
        answer.because(format!("{id} is down, {}", look.facts.left_behind(node)));
        answer.advise(look, &[], &begins);
        return answer;
    };
    if node.is_paused() {
        let is_its = |flight: &&InFlight| flight.waiting && flight.envelope.to == id;
        let waiting = look.facts.view.flights().filter(is_its).count();
        let messages = count(waiting as u64, "message waits", "messages wait");
        answer.because(format!("{id} is paused, and {messages} for it"));
        answer.advise(look, &[], &begins);
        return answer;
    }
    match role {
        Role::Leader => leader(look, node, &mut answer),
        Role::Candidate | Role::PreCandidate => candidate(look, node, &mut answer),
        Role::Follower | Role::Learner => follower(look, node, &mut answer),
    }
    majority(look, id, &mut answer);
    disk(look, node, &mut answer);
    held(look, id, &mut answer);
    answer
}

fn leader(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let (id, term) = (node.id(), node.hard_state().term);
    let (commit, last) = (node.commit_index(), node.log().last_index());
    let hands_over = transfer(look, node, answer);
    if commit == last {
        if !hands_over {
            answer.because(format!(
                "{id} leads term {term}, and has committed all that it has, up to #{last}: it waits for clients"
            ));
        }
        return;
    }
    let next = commit.next();
    let Some(entry) = node.log().entry(next) else {
        return;
    };
    let waits = format!("{id} leads term {term} and waits to commit #{next}");
    let copies = |entry| {
        let quorum = disks(look.facts.view, entry);
        format!("{} disks hold it, {} are needed", look.of_all(quorum.has.len()), quorum.needed)
    };
    if entry.term < term && look.facts.view.rules().holds(RuleName::CommitOwnTermOnly) {
        let old = entry.term;
        let text = format!(
            "{waits}: it is from term {old}, and commits only with an entry of term {term}"
        );
        answer.by_rule(RuleName::CommitOwnTermOnly, text);
        let own = node.log().entry(node.log().first_of_run(last)).filter(|own| own.term == term);
        if let Some(own) = own {
            answer.by_rule(RuleName::Majority, format!("#{} is one: {}", own.index, copies(own)));
        }
    } else {
        answer.by_rule(RuleName::Majority, format!("{waits}: {}", copies(entry)));
    }
    for other in look.facts.view.nodes().filter(|other| other.id() != id) {
        let unanswered = node.progress(other.id()).map_or(0, Progress::unanswered);
        let window = node.raft().map_or(u64::MAX, |raft| raft.settings().inflight_max);
        if unanswered >= window {
            let appends = count(unanswered, "append is", "appends are");
            let to = other.id();
            answer
                .because(format!("{appends} unanswered by {to}: it gets no more until it answers"));
        }
    }
    let why = commits::answer(look, next, Some(id));
    answer.missing.extend(why.missing);
    answer.next.extend(why.next);
}

/// Says to whom a leader hands over, if it does: until then it takes no requests.
fn transfer(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) -> bool {
    let Some((to, needs, left)) = look.facts.transfer(node) else {
        return false;
    };
    let text =
        format!("{} transfers leadership to {to}, which {needs}; it gives up in {left}", node.id());
    answer.by_rule(RuleName::TargetCatchesUpFirst, text);
    answer.advise(look, &[], &|event, _| {
        matches!(event.fact, Fact::Node(Event::Leader { .. } | Event::TransferEnded { .. }))
    });
    true
}

fn candidate(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let quorum = votes(look.facts.view, node);
    let term = node.hard_state().term;
    let what = if node.role() == Some(Role::PreCandidate) {
        format!("asks who would vote for it in term {}", term.next())
    } else {
        format!("waits for votes in term {term}")
    };
    answer.by_rule(
        RuleName::Majority,
        format!(
            "{} {what}: it has {} ({}), and needs {}",
            node.id(),
            look.of_all(quorum.has.len()),
            nodes(quorum.has),
            quorum.needed
        ),
    );
}

fn follower(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    let leader = match node.leader() {
        Some(leader) => format!("{id} waits to hear from {leader}, the leader that it knows"),
        None => format!("{id} waits to hear from a leader, but knows of none"),
    };
    answer.because(match look.facts.timeout(node) {
        Some(when) => format!("{leader}; its election timer runs out {when}"),
        None => format!("{leader}; election timers are off"),
    });
    answer.advise(look, &[Deed::elect(id)], &|event, _| {
        event.node == Some(id)
            && matches!(event.fact, Fact::Delivered { .. } | Fact::Node(Event::Campaign { .. }))
    });
}

fn majority(look: &Look<'_>, id: NodeId, answer: &mut Answer) {
    if look.facts.reach.has_majority(id) {
        return;
    }
    let around = look.facts.reach.voters_around(id);
    let needed = look.facts.reach.quorum_of(id);
    answer.by_rule(
        RuleName::Majority,
        format!(
            "{id} reaches {} servers ({}), and needs {needed}",
            look.of_all(around.len()),
            nodes(around)
        ),
    );
    for other in look.facts.view.nodes().map(NodeView::id).filter(|other| *other != id) {
        if let Some(why) = look.facts.out_of_reach(id, other) {
            answer.because(why);
        }
    }
}

fn disk(look: &Look<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let (saves, messages) = (node.saves_pending(), node.messages_waiting());
    if saves == 0 {
        return;
    }
    let id = node.id();
    let pace = if node.syncs() {
        format!("a sync takes {}", ticks(look.facts.view.sync_ticks()))
    } else {
        "its disk does not sync".to_owned()
    };
    let saves = count(saves as u64, "save waits", "saves wait");
    let held = match messages {
        0 => String::new(),
        _ => format!(", and {} for that", count(messages as u64, "message waits", "messages wait")),
    };
    answer.by_rule(RuleName::AckAfterSync, format!("{saves} for its disk{held}: {pace}"));
    answer.advise(look, &[], &|event, _| {
        event.node == Some(id) && matches!(event.fact, Fact::Durable { .. })
    });
}

fn held(look: &Look<'_>, id: NodeId, answer: &mut Answer) {
    let held = look.facts.view.flights().filter(|flight| flight.held && flight.envelope.to == id);
    let held: Vec<_> = held.take(HELD_MAX).collect();
    let Some(first) = held.first().map(|flight| flight.number) else {
        return;
    };
    for flight in held {
        answer.because(standing(look, flight));
    }
    answer.advise(
        look,
        &[],
        &|event, _| matches!(event.fact, Fact::Delivered { number, .. } if number == first),
    );
}

/// About a request that waits for no entry: what was answered, or the transfer that it asked for.
fn told_last(look: &Look<'_>, request: RequestId, answer: &mut Answer) {
    let speaks_of_it = |event: &Stamped| match event.fact {
        Fact::Asked { request: asked, .. } | Fact::Answered { request: asked, .. } => {
            asked == request
        }
        _ => false,
    };
    let Some(event) = look.past.last_of(&speaks_of_it) else {
        answer.because(format!("{request} is not waiting: it was answered, or never sent"));
        return;
    };
    if let Fact::Answered { .. } = event.fact {
        answer.question = format!("what was {request} answered?");
        let explained = explain(event);
        let (what, because) = (explained.sentence(), explained.because);
        answer.because(format!("at tick {}: {what}: {because}", event.tick));
    }
    let waits_for_transfer = matches!(
        event.fact,
        Fact::Asked { .. }
            | Fact::Answered { outcome: Outcome::Refused(Refusal::Transferring(_)), .. }
    );
    let asked = event.node.and_then(|node| look.facts.view.node(node));
    if let Some(node) = asked.filter(|_| waits_for_transfer) {
        transfer(look, node, answer);
    }
}

/// What a read waits for that makes no entry.
fn read_waits(look: &Look<'_>, node: NodeView<'_>, request: RequestId, answer: &mut Answer) {
    let (id, needed) = (node.id(), look.facts.reach.quorum_of(node.id()));
    if node.is_paused() {
        answer.because(format!("{request} waits at {id}, which is paused"));
        return;
    }
    let place = node.reads().position(|waits| waits == request).unwrap_or_default();
    match node.raft().and_then(|raft| raft.read_hold(place)) {
        Some(ReadHold::OwnTerm { term, commit }) => {
            let text = format!(
                "{id} leads term {term} and has committed no entry of it, so it does not know all that is committed"
            );
            answer.by_rule(RuleName::ReadsAfterOwnCommit, text);
            if node.log().last().term < term {
                answer.missing(format!("an entry from term {term}"));
                return;
            }
            let why = commits::answer(look, commit.next(), Some(id));
            answer.reasons.extend(why.reasons);
            answer.missing.extend(why.missing);
        }
        Some(ReadHold::Round { round, .. }) => {
            let answered = node.raft().map_or(NodeSet::EMPTY, |raft| raft.answered_round(round));
            let missing = needed.saturating_sub(answered.len() + 1) as u64;
            let text = format!(
                "{request} waits at {id} until a majority has answered round {round}: then it still leads"
            );
            answer.by_rule(RuleName::ReadsAreCurrent, text);
            answer.missing(format!(
                "{} to round {round}; {} answered",
                count(missing, "more answer", "more answers"),
                nodes(answered)
            ));
        }
        None => {
            answer.because(format!("{request} waits at {id}"));
        }
    }
}

/// Why a client has heard nothing.
pub(super) fn answer_request(look: &Look<'_>, request: RequestId) -> Answer {
    let mut answer = Answer::to(format!("why is {request} not answered?"));
    let mut nodes = look.facts.view.nodes();
    if let Some(node) = nodes.find(|node| node.reads().any(|waits| waits == request)) {
        read_waits(look, node, request, &mut answer);
        answer.advise(look, &[Deed::submit()], &|event, _| {
            matches!(event.fact, Fact::Answered { request: answered, .. } if answered == request)
        });
        return answer;
    }
    let waiting = look.facts.view.nodes().find_map(|node| {
        let found = node.waiting().find(|(waits, _)| *waits == request);
        found.map(|(_, index)| (node, index))
    });
    match waiting {
        None => {
            told_last(look, request, &mut answer);
            return answer;
        }
        Some((node, None)) => {
            answer.because(format!("{request} waits at {}, which is paused", node.id()));
        }
        Some((node, Some(index))) => {
            answer.by_rule(
                RuleName::AnswerWhenCommitted,
                format!("{request} waits at {} until #{index} is committed and applied", node.id()),
            );
            let why = commits::answer(look, index, Some(node.id()));
            answer.reasons.extend(why.reasons);
            answer.missing.extend(why.missing);
        }
    }
    answer.advise(look, &[Deed::submit()], &|event, _| {
        matches!(event.fact, Fact::Answered { request: answered, .. } if answered == request)
    });
    answer
}
