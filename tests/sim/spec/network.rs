//! Rules for sending and receiving. A message is in a set until it arrives or is lost, and each duplicate is a separate
//! member.
//!
//! A message's contents are not taken from the event alone: they are derived from the server's state, and compared with
//! the message in flight.

use super::elections::shows_leader;
use super::ids::Ids;
use super::state::{Body, Packet, Received, Server, Spec, Verdict};
use super::{follower_reads, leases, sending, snapshots};
use granary::cluster::ClusterView;
use granary::cluster::action::Links;
use granary::cluster::event::{ArmedCrash, Loss, MessageSummary};
use granary::ids::{NodeId, NodeSet};
use granary::log::{Entries, LogPosition};
use granary::transport::{AppendOutcome, Envelope, Message, MessageNumber};

/// A server sends either a queued message whose data is on disk, or as leader, an append or a snapshot.
pub fn send(s: &mut Server, to: u64, term: u64, brief: MessageSummary) -> Result<Packet, String> {
    demand!(s.up, "s{} sends while it is down", s.id);
    if let Some(ArmedCrash::AtSend(left)) = &mut s.armed {
        *left -= 1;
        demand!(*left > 0, "s{} was to crash before this message", s.id);
    }
    #[deny(clippy::wildcard_enum_match_arm)]
    let answer = match brief {
        MessageSummary::Append { prev, count, commit } => {
            return send_append(s, (to, term), prev, [count, commit.0, 0]);
        }
        MessageSummary::RoundHeartbeat { prev, commit, round } => {
            return send_append(s, (to, term), prev, [0, commit.0, round]);
        }
        MessageSummary::Vote(last) => {
            let (last_index, last_term) = (last.index.0, last.term.0);
            Body::Ask { last_index, last_term, in_transfer: false }
        }
        MessageSummary::VoteInTransfer(last) => {
            let (last_index, last_term) = (last.index.0, last.term.0);
            Body::Ask { last_index, last_term, in_transfer: true }
        }
        MessageSummary::PreVote(last) => {
            Body::AskFirst { last_index: last.index.0, last_term: last.term.0 }
        }
        MessageSummary::PreVoteReply { term, granted } => {
            Body::WouldVote { asked: term.0, granted }
        }
        MessageSummary::VoteReply(granted) => Body::Vote { granted },
        MessageSummary::AppendReply { prev, outcome }
        | MessageSummary::RoundReply { prev, outcome, .. } => reply(prev.0, outcome),
        MessageSummary::TimeoutNow => Body::TimeoutNow,
        MessageSummary::Snapshot(last) => {
            return snapshots::send(s, (to, term), (last.index.0, last.term.0));
        }
        MessageSummary::SnapshotReply(match_index) => {
            Body::Installed { match_index: match_index.0 }
        }
        MessageSummary::ReadIndex(request) => Body::AskIndex { request: request.0 },
        MessageSummary::ReadIndexReply { request, index } => {
            Body::Index { request: request.0, index: index.map(|index| index.0) }
        }
        other => panic!("the second Raft does not know {other:?}"),
    };
    let round = match brief {
        MessageSummary::RoundReply { round, .. } => round,
        // The event omits this round, but `is_as_sent` checks it.
        MessageSummary::ReadIndexReply { .. } => s
            .owed
            .iter()
            .find(|owed| owed.packet.body == answer)
            .map_or(0, |owed| owed.packet.round),
        _ => 0,
    };
    let packet = Packet { from: s.id, to, term, body: answer, round };
    let owed = s.owed.iter().position(|owed| owed.packet == packet);
    let Some(at) = owed else {
        return Err(format!("s{} sends {packet:?}, but never decided to", s.id));
    };
    let owed = s.owed.remove(at);
    demand!(owed.safe, "s{} sends {packet:?} before what it speaks from is on its disk", s.id);
    Ok(packet)
}

/// An append must be the predicted one. `told` is its number of entries, its commit index and its read round.
fn send_append(
    s: &mut Server,
    (to, term): (u64, u64),
    prev: LogPosition,
    told: [u64; 3],
) -> Result<Packet, String> {
    let packet = sending::take_predicted(s, to)?;
    let Body::Append { prev_index, prev_term, entries, commit } = &packet.body else {
        return Err(format!("s{} sends s{to} an append instead of a snapshot", s.id));
    };
    let sent = (term, prev.index.0, prev.term.0, told);
    let predicted =
        (packet.term, *prev_index, *prev_term, [entries.len() as u64, *commit, packet.round]);
    demand!(sent == predicted, "s{} sends s{to} the append {sent:?}, not {predicted:?}", s.id);
    Ok(packet)
}

/// A message in flight arrives only over an intact link, at a server that is up and not paused.
pub fn deliver(spec: &mut Spec, number: u64, from: u64, to: u64) -> Verdict {
    let Some(packet) = spec.messages.remove(&number) else {
        return Err(format!("m{number} arrives, but is not under way"));
    };
    demand!((packet.from, packet.to) == (from, to), "m{number} went to another server");
    demand!(
        !spec.cut.contains(&(from, to)),
        "m{number} came over the cut link from s{from} to s{to}"
    );
    let Some(s) = spec.servers.get_mut(&to) else {
        return Err(format!("there is no s{to}"));
    };
    demand!(
        s.up && !s.paused && s.received.is_none(),
        "m{number} arrives at s{to}, which cannot hear it"
    );
    if shows_leader(&packet.body) && packet.term >= s.term() {
        s.heard_at = s.clock;
        leases::make_promise(s, Some(from));
    }
    let is_of_its_term = packet.term == s.term();
    if let Some(follower) = s.followers.get_mut(&from).filter(|_| is_of_its_term) {
        // Only a reply shows that the follower hears its leader.
        follower.heard_now |=
            matches!(packet.body, Body::Ack { .. } | Body::Refusal { .. } | Body::Installed { .. });
        if packet.round > 0 {
            let last = s.reads.answered.entry(from).or_default();
            *last = packet.round.max(*last);
        }
    }
    let replied_read = follower_reads::take_reply(s, &packet);
    s.received = Some(Received { packet, settled: false, replied_read });
    Ok(())
}

/// A message is lost. If the reason can be checked, it must be true.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn lose(spec: &mut Spec, number: u64, why: Loss) -> Verdict {
    let Some(packet) = spec.messages.remove(&number) else {
        return Err(format!("m{number} is lost, but was not under way"));
    };
    let is_true = match why {
        Loss::Cut => spec.cut.contains(&(packet.from, packet.to)),
        Loss::Down => spec.servers.get(&packet.to).is_some_and(|s| !s.up),
        Loss::Chance | Loss::Rule | Loss::QueueFull | Loss::Dropped => true,
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(is_true, "m{number} is lost ({why:?}), but has no such reason");
    spec.lost_last = Some((number, packet));
    Ok(())
}

/// The message in flight under this number must be the one that was sent.
pub fn is_as_sent(packet: &Packet, number: u64, view: ClusterView<'_>) -> Verdict {
    let Some(flight) = view.message_in_flight(MessageNumber(number)) else {
        return Ok(());
    };
    if let (Message::InstallSnapshot(snapshot), Body::Snapshot { entries, .. }) =
        (&flight.envelope.message, &packet.body)
    {
        return snapshots::is_what_entries_make(snapshot, entries);
    }
    let seen = packet_of(&flight.envelope);
    demand!(seen == *packet, "m{number} says {seen:?}, but s{} sent {packet:?}", packet.from);
    Ok(())
}

/// A new message is due after the network's delay and its link's latency.
pub fn is_due_in_time(spec: &Spec, packet: &Packet, number: u64, view: ClusterView<'_>) -> Verdict {
    let Some(flight) = view.message_in_flight(MessageNumber(number)) else {
        return Ok(());
    };
    let latency = spec.latency.get(&(packet.from, packet.to)).copied().unwrap_or(0);
    let ((shortest, longest), ticks) = (spec.delay, flight.due.0 - flight.sent.0);
    demand!(
        (shortest + latency..=longest + latency).contains(&ticks),
        "m{number} takes {ticks} ticks on a link with a latency of {latency}"
    );
    Ok(())
}

/// Replaces the latency of the named links between the servers that exist.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn set_latency(spec: &mut Spec, links: &Links, ticks: u64) {
    let everyone: NodeSet = spec.servers.keys().map(|id| NodeId(*id)).collect();
    let named = |end: Option<NodeId>| end.map_or(everyone, |node| [node].into_iter().collect());
    let senders_and_receivers = match links {
        Links::Of(node) => vec![(named(Some(*node)), everyone), (everyone, named(Some(*node)))],
        Links::OneWay(link) => vec![(named(link.from), named(link.to))],
        Links::Between(groups) => {
            let listed = groups.iter().copied().fold(NodeSet::EMPTY, NodeSet::union);
            groups.iter().map(|group| (*group, listed.difference(*group))).collect()
        }
        other => panic!("the second Raft does not know {other:?}"),
    };
    for (senders, receivers) in senders_and_receivers {
        for from in senders.iter() {
            spec.latency.extend(receivers.iter().map(|to| ((from.0, to.0), ticks)));
        }
    }
}

/// Cuts or heals every link from one set of servers to another.
pub fn set_cut(spec: &mut Spec, from: &[NodeId], to: &[NodeId], cut: bool) {
    for (one, other) in from.iter().flat_map(|one| to.iter().map(move |other| (one.0, other.0))) {
        if one == other || !cut {
            spec.cut.remove(&(one, other));
        } else {
            spec.cut.insert((one, other));
        }
    }
}

#[deny(clippy::wildcard_enum_match_arm)]
fn packet_of(envelope: &Envelope) -> Packet {
    let body = match &envelope.message {
        Message::RequestVote(request) | Message::RequestVoteInTransfer(request) => Body::Ask {
            last_index: request.last.index.0,
            last_term: request.last.term.0,
            in_transfer: matches!(envelope.message, Message::RequestVoteInTransfer(_)),
        },
        Message::PreVote(request) => {
            Body::AskFirst { last_index: request.last.index.0, last_term: request.last.term.0 }
        }
        Message::PreVoteReply(reply) => {
            Body::WouldVote { asked: reply.asked_term.0, granted: reply.granted }
        }
        Message::RequestVoteReply(reply) => Body::Vote { granted: reply.granted },
        Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => Body::Append {
            prev_index: append.prev.index.0,
            prev_term: append.prev.term.0,
            entries: entries_of(&append.entries),
            commit: append.leader_commit.0,
        },
        Message::AppendEntriesReply(answer) | Message::RoundReply { reply: answer, .. } => {
            reply(answer.prev_index.0, answer.outcome)
        }
        Message::TimeoutNow => Body::TimeoutNow,
        // A snapshot's entries are not visible; `is_as_sent` checks its contents.
        Message::InstallSnapshot(_) => {
            Body::Snapshot { entries: Vec::new(), everyone: Ids::default() }
        }
        Message::InstallSnapshotReply { match_index } => {
            Body::Installed { match_index: match_index.0 }
        }
        Message::ReadIndex { request } => Body::AskIndex { request: request.0 },
        Message::ReadIndexReply { request, grant } => {
            Body::Index { request: request.0, index: grant.map(|grant| grant.index.0) }
        }
        other => panic!("the second Raft does not know {other:?}"),
    };
    let round = round_of(&envelope.message);
    Packet { from: envelope.from.0, to: envelope.to.0, term: envelope.term.0, body, round }
}

fn round_of(message: &Message) -> u64 {
    if let Message::RoundHeartbeat { round, .. } | Message::RoundReply { round, .. } = message {
        *round
    } else if let Message::ReadIndexReply { grant: Some(grant), .. } = message {
        grant.round.get()
    } else {
        0
    }
}

fn entries_of(entries: &Entries) -> Vec<super::state::Entry> {
    let entry = |entry: granary::log::Entry<'_>| super::state::Entry {
        term: entry.term.0,
        payload: entry.payload.as_bytes().into(),
    };
    entries.iter().map(entry).collect()
}

fn reply(prev_index: u64, outcome: AppendOutcome) -> Body {
    match outcome {
        AppendOutcome::Accepted { match_index } => {
            Body::Ack { prev_index, match_index: match_index.0 }
        }
        AppendOutcome::Refused { conflict_term, conflict_first } => Body::Refusal {
            prev_index,
            conflict_term: conflict_term.0,
            conflict_first: conflict_first.0,
        },
    }
}
