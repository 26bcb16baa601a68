//! Rules for reads without a log entry (§8, diss. 6.4): a leader confirms a read once it knows what is committed, and a
//! majority has replied to a heartbeat sent after the request. With a lease, it does so at once.
//!
//! It answers its own client from its store. A follower that asks gets the commit index: see [`super::follower_reads`].

use super::elections::{owe, owe_with_term};
use super::leases::{self, Lease};
use super::state::{Asked, Body, Needs, Role, Server, Verdict, WaitingRead};
use super::{follower_reads, majority};
use granary::cluster::action::Request;
use granary::cluster::event::{Cause, Outcome, Refusal, UnknownReason};
use granary::ids::NodeSet;
use granary::node::event::{ReadHold, ReadIndexDenial};
use granary::node::{Event, ReadBasis, ReadProof};
use std::collections::BTreeSet;

/// `new` is the request of a client that has just asked this server.
pub fn event(s: &mut Server, event: &Event, new: Option<u64>) -> Verdict {
    match *event {
        Event::ReadWaits { why } => wait(s, why, new),
        Event::ReadProved { round, index, answered, needed, joint } => {
            let read = confirm_oldest(s, (round, index.0), answered)?;
            demand!(read.asker.is_none(), "s{} keeps the read index of {read:?} to itself", s.id);
            s.reads.proved.push((read.request, round, answered));
            let counted = s.with_itself(answered.iter().map(|node| node.0));
            majority::is_told_truly(s.sets(), &counted, needed, joint)
        }
        Event::ReadIndexSent { to, request, index, round, answered, lease_age } => {
            let asked = if let Some(age) = lease_age {
                is_by_lease(s, Lease { round, age }, answered)?;
                demand!(index.0 == s.commit, "s{} gives {to} the read index #{index}", s.id);
                take_request_for_index(s)
            } else {
                let read = confirm_oldest(s, (round, index.0), answered)?;
                read.asker.map(|asker| (asker, read.request))
            };
            demand!(asked == Some((to.0, request.0)), "{to} did not ask s{} for {request}", s.id);
            let needs = Needs { term: s.term(), vote: s.memory.vote, entries: Vec::new() };
            owe(s, to.0, Body::Index { request: request.0, index: Some(index.0) }, needs);
            s.owed.last_mut().expect("it was just queued").packet.round = round;
            Ok(())
        }
        Event::ReadIndexRefused { to, request, why } => refuse_index(s, to.0, request.0, why),
        Event::ReadIndexIgnored { from, request } => {
            follower_reads::ignore_reply(s, from.0, request.0)
        }
        ref other => Err(format!("{other:?} is not about reads")),
    }
}

#[deny(clippy::wildcard_enum_match_arm)]
fn wait(s: &mut Server, why: ReadHold, new: Option<u64>) -> Verdict {
    match why {
        ReadHold::OwnTerm { term, commit } => {
            admit(s, new)?;
            demand!(
                term.0 == s.term() && commit.0 == s.commit && !knows_what_is_committed(s),
                "s{} lets a read wait for an entry of its term, and has committed one",
                s.id
            );
            Ok(())
        }
        ReadHold::Round { round, commit } => {
            admit(s, new)?;
            demand!(
                knows_what_is_committed(s)
                    && commit.0 == s.commit
                    && round == s.reads.round + 1
                    && s.reads.waiting.iter().any(|read| read.start.is_none()),
                "s{} begins round {round} for reads, and may not",
                s.id
            );
            leases::begin_round(s);
            s.duties.heartbeats_to = Some(s.followers.keys().copied().collect());
            s.idle_ticks = 0;
            for read in &mut s.reads.waiting {
                read.start.get_or_insert((round, s.commit));
            }
            Ok(())
        }
        ReadHold::Index { leader } => follower_reads::ask(s, leader.0, new),
        ReadHold::Apply { leader, index, applied } => {
            follower_reads::wait_to_apply(s, leader.0, index.0, applied.0)
        }
        other => panic!("the second Raft does not know {other:?}"),
    }
}

/// Queues the read that has just arrived, if there is one. It must not wait if the leader holds a lease.
fn admit(s: &mut Server, new: Option<u64>) -> Verdict {
    demand!(s.role == Role::Leader, "s{} reads for clients, but does not lead", s.id);
    let from_follower = take_request_for_index(s).map(|(asker, request)| (Some(asker), request));
    let Some((asker, request)) = from_follower.or(new.map(|request| (None, request))) else {
        return Ok(());
    };
    demand!(s.transfer.is_none(), "s{} takes a read while it hands over", s.id);
    demand!(leases::lease(s).is_none(), "s{} lets r{request} wait, and holds a lease", s.id);
    s.reads.waiting.push(WaitingRead { request, asker, start: None });
    Ok(())
}

/// Settles the message being handled, if it asks for a read index in the current term. Returns its sender and request.
fn take_request_for_index(s: &mut Server) -> Option<(u64, u64)> {
    let packet =
        &s.received.as_ref().filter(|it| !it.settled && it.packet.term == s.term())?.packet;
    let Body::AskIndex { request } = packet.body else { return None };
    let asker = packet.from;
    s.settle();
    Some((asker, request))
}

/// Reads are confirmed in their order. `start` is the round, and the commit index when it began.
fn confirm_oldest(s: &mut Server, start: (u64, u64), told: NodeSet) -> Result<WaitingRead, String> {
    let (round, _) = start;
    demand!(
        s.role == Role::Leader
            && s.reads.waiting.first().is_some_and(|read| read.start == Some(start))
            && are_the_replies(s, round, told),
        "s{} answers a read by round {round}, which {told:?} have answered",
        s.id
    );
    Ok(s.reads.waiting.remove(0))
}

fn is_by_lease(s: &Server, told: Lease, answered: NodeSet) -> Verdict {
    let known = leases::lease(s);
    demand!(
        known == Some(told) && s.transfer.is_none() && are_the_replies(s, told.round, answered),
        "s{} confirms a read by {told:?} from {answered}, but its lease is {known:?}",
        s.id
    );
    Ok(())
}

#[deny(clippy::wildcard_enum_match_arm)]
fn refuse_index(s: &mut Server, to: u64, request: u64, why: ReadIndexDenial) -> Verdict {
    let packet = s.heard(to)?;
    let is_current = packet.term == s.term();
    let is_true = match why {
        ReadIndexDenial::NotLeader { .. } => is_current && s.role != Role::Leader,
        ReadIndexDenial::Transferring { successor } => {
            is_current && s.transfer == Some(successor.0)
        }
        ReadIndexDenial::StaleTerm { mine, theirs } => {
            (mine.0, theirs.0) == (s.term(), packet.term) && theirs < mine
        }
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(
        is_true && packet.body == Body::AskIndex { request },
        "s{} gives s{to} no read index ({why:?}), but it has no such reason",
        s.id
    );
    s.settle();
    owe_with_term(s, to, Body::Index { request, index: None });
    Ok(())
}

/// Whether an entry from the leader's own term is committed, and with it everything committed earlier.
pub fn knows_what_is_committed(s: &Server) -> bool {
    s.memory.term_at(s.commit) == Some(s.term())
}

/// The other voters that have answered this round, or a later one.
fn have_answered(s: &Server, round: u64) -> impl Iterator<Item = u64> {
    let answered = s.reads.answered.iter().filter(move |(_, last)| **last >= round);
    answered.map(|(id, _)| *id).filter(|id| s.voters.contains(id))
}

pub fn has_majority(s: &Server, round: u64) -> bool {
    s.is_majority(&s.with_itself(have_answered(s, round)))
}

/// Whether exactly these voters have answered the round, and they are enough.
fn are_the_replies(s: &Server, round: u64, told: NodeSet) -> bool {
    told.iter().map(|node| node.0).eq(have_answered(s, round)) && has_majority(s, round)
}

/// Checks the answer to a read, or returns `None` if it is of a kind that any request can get. `is_new` says that nothing
/// was done for the request so far. Any live server answers a peek, even a paused one.
pub fn answer(
    s: Option<&mut Server>,
    (request, is_new): (u64, bool),
    asked: &Asked,
    outcome: &Outcome,
) -> Option<Verdict> {
    let (key, peeks) = match &asked.what {
        Request::Read { key } => (key, false),
        Request::Peek { key } => (key, true),
        _ => return None,
    };
    if peeks && s.as_ref().is_none_or(|s| !s.up) {
        let is_refused = matches!(outcome, Outcome::Refused(Refusal::Down | Refusal::NoLeader));
        return Some(if is_refused {
            Ok(())
        } else {
            Err(format!("nobody is there: {outcome:?}"))
        });
    }
    let s = s.filter(|s| peeks || !s.duties.answers.contains_key(&request))?;
    let verdict = match (s.follower_reads.remove(&request), outcome) {
        (Some(read), _) => follower_reads::end(s, request, read, outcome),
        (None, Outcome::Seen { proof: None, .. }) if peeks => Ok(()),
        _ if peeks => Err(format!("s{} answers a peek with {outcome:?}", s.id)),
        _ if is_new && follower_reads::takes_reads(s) => follower_reads::refuse_new(s, outcome),
        (None, Outcome::Seen { proof, .. }) => is_proved(s, (request, is_new), *proof),
        _ => return None,
    };
    Some(verdict.and_then(|()| is_from_its_store(s, key, outcome)))
}

fn is_proved(s: &mut Server, (request, is_new): (u64, bool), proof: Option<ReadProof>) -> Verdict {
    let Some(proof) = proof else {
        return Err(format!("s{} answers r{request} without a proof", s.id));
    };
    let round = proof.round.get();
    if let ReadBasis::Lease { age, ticks } = proof.basis {
        demand!(is_new && ticks == leases::length(s), "s{} answers r{request} by {proof:?}", s.id);
        return is_by_lease(s, Lease { round, age }, proof.answered);
    }
    let position = s.reads.proved.iter().position(|it| *it == (request, round, proof.answered));
    let Some(position) = position.filter(|_| proof.basis == ReadBasis::Round) else {
        return Err(format!("s{} has not proved r{request} by {proof:?}", s.id));
    };
    s.reads.proved.remove(position);
    Ok(())
}

fn is_from_its_store(s: &Server, key: &[u8], outcome: &Outcome) -> Verdict {
    let Outcome::Seen { value, applied, .. } = outcome else { return Ok(()) };
    let known = s.store.get(key).map(Vec::as_slice);
    demand!(
        s.up && value.as_deref() == known && applied.0 == s.applied,
        "s{} answers {outcome:?}",
        s.id
    );
    Ok(())
}

/// When a server crashes or stops leading, the outcome of its own clients' waiting reads is unknown.
pub fn stopped(s: &mut Server, why: UnknownReason) {
    let reads = std::mem::take(&mut s.reads);
    let waiting = reads.waiting.iter().filter(|read| read.asker.is_none()).map(|read| read.request);
    let proved = reads.proved.iter().map(|(request, ..)| *request);
    let at_follower = std::mem::take(&mut s.follower_reads).into_keys();
    for request in waiting.chain(proved).chain(at_follower) {
        s.duties.answers.insert(request, Outcome::Unknown(why));
    }
}

/// The request that caused the event, if it is a read that has not been handled yet.
pub fn new_read(cause: Cause, open: &mut BTreeSet<u64>) -> Option<u64> {
    let Cause::Request(request) = cause else {
        return None;
    };
    open.remove(&request.0).then_some(request.0)
}
