//! Rules for reads at followers and learners (diss. 6.4), in our own words. [`super::reads`] has the leader's part.
//!
//! A follower asks its leader for a read index, and answers once it has applied the log that far.

use super::elections::owe_with_term;
use super::state::{Body, FollowerRead, IndexReply, Packet, Role, Server, Verdict};
use granary::cluster::event::{Outcome, Refusal, UnknownReason};
use granary::node::{ReadBasis, ReadProof};

/// How long a read may wait if there are no election timers.
const TICKS_WITHOUT_TIMERS: u64 = 20;

/// The server that a new read is passed to.
fn leader_to_ask(s: &Server) -> Option<u64> {
    s.leader.filter(|_| s.role == Role::Follower)
}

/// Whether a new read at this server is one at a follower.
pub fn takes_reads(s: &Server) -> bool {
    s.up && s.settings.follower_reads && s.role != Role::Leader
}

pub fn ask(s: &mut Server, leader: u64, new: Option<u64>) -> Verdict {
    let Some(request) = new.filter(|_| takes_reads(s) && leader_to_ask(s) == Some(leader)) else {
        return Err(format!("s{} asks s{leader} for a read index, and may not", s.id));
    };
    let read = FollowerRead { leader, term: s.term(), since: s.clock, reply: IndexReply::Awaited };
    s.follower_reads.insert(request, read);
    owe_with_term(s, leader, Body::AskIndex { request });
    Ok(())
}

/// A read is refused at once only if there is no leader to ask.
pub fn refuse_new(s: &Server, outcome: &Outcome) -> Verdict {
    demand!(
        leader_to_ask(s).is_none() && *outcome == Outcome::Refused(Refusal::NoReadIndex(None)),
        "s{} answers a new read with {outcome:?}",
        s.id
    );
    Ok(())
}

/// Takes the first reply to a read's request, unless it is from a lower term. Returns that read.
pub fn take_reply(s: &mut Server, packet: &Packet) -> Option<u64> {
    let Body::Index { request, index } = packet.body else { return None };
    let is_current = packet.term >= s.term();
    let read = s.follower_reads.get_mut(&request)?;
    (is_current && read.leader == packet.from && read.reply == IndexReply::Awaited).then(|| {
        let granted = |index| IndexReply::Granted { index, round: packet.round };
        read.reply = index.map_or(IndexReply::Refused, granted);
        request
    })
}

/// The read whose reply is being handled.
fn replied_read(s: &Server) -> Option<u64> {
    s.received.as_ref()?.replied_read
}

pub fn ignore_reply(s: &mut Server, from: u64, request: u64) -> Verdict {
    let is_it = matches!(s.heard(from)?.body, Body::Index { request: its, .. } if its == request);
    demand!(is_it && replied_read(s).is_none(), "s{} ignores the reply for r{request}", s.id);
    s.settle();
    Ok(())
}

pub fn wait_to_apply(s: &mut Server, leader: u64, index: u64, applied: u64) -> Verdict {
    s.heard(leader)?;
    let reply = replied_read(s).and_then(|it| s.follower_reads.get(&it)).map(|read| read.reply);
    let is_granted = matches!(reply, Some(IndexReply::Granted { index: its, .. }) if its == index);
    demand!(
        is_granted && applied == s.applied && applied < index,
        "s{} waits to apply #{index}, but has applied #{} and heard {reply:?}",
        s.id,
        s.applied
    );
    s.settle();
    Ok(())
}

/// Checks how a waiting read ends. The caller checks the value of an answer.
pub fn end(s: &mut Server, request: u64, read: FollowerRead, outcome: &Outcome) -> Verdict {
    let is_true = match *outcome {
        Outcome::Seen { proof: Some(proof), .. } => {
            !is_orphaned(s, read) && has_applied(s, read) && is_its_proof(read, proof)
        }
        Outcome::Refused(Refusal::NoReadIndex(Some(leader))) => {
            read.reply == IndexReply::Refused && leader.0 == read.leader
        }
        Outcome::Unknown(UnknownReason::Campaigned) => s.role != Role::Follower,
        Outcome::Unknown(UnknownReason::TermChanged) => s.term() != read.term,
        Outcome::Unknown(UnknownReason::TimedOut) => is_overdue(s, read) && !has_applied(s, read),
        _ => false,
    };
    demand!(is_true, "s{} has applied #{}, and ends {read:?} with {outcome:?}", s.id, s.applied);
    if replied_read(s) == Some(request) {
        s.settle();
    }
    Ok(())
}

/// No read may wait once it can be answered, or never will be.
pub fn are_ended_if_due(s: &Server) -> Verdict {
    for (request, &read) in &s.follower_reads {
        let is_due = read.reply == IndexReply::Refused
            || is_orphaned(s, read)
            || has_applied(s, read)
            // A switch can shorten the timeout, which shows only at the next tick.
            || is_overdue(s, read) && s.has_ticked;
        demand!(!is_due, "s{} lets r{request} wait: {read:?}", s.id);
    }
    Ok(())
}

fn is_its_proof(read: FollowerRead, proof: ReadProof) -> bool {
    let ReadBasis::Leader { leader, index } = proof.basis else { return false };
    read.reply == IndexReply::Granted { index: index.0, round: proof.round.get() }
        && leader.0 == read.leader
        && proof.answered.is_empty()
}

/// Whether the server no longer follows the leader that it asked.
fn is_orphaned(s: &Server, read: FollowerRead) -> bool {
    s.role != Role::Follower || s.term() != read.term
}

fn has_applied(s: &Server, read: FollowerRead) -> bool {
    matches!(read.reply, IndexReply::Granted { index, .. } if index <= s.applied)
}

fn is_overdue(s: &Server, read: FollowerRead) -> bool {
    s.clock - read.since >= s.settings.election_ticks.map_or(TICKS_WITHOUT_TIMERS, |(_, max)| max)
}
