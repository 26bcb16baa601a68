//! Rules for reads without a log entry (§8, diss. 6.4): a leader answers from its store once it knows what is committed,
//! and a majority has replied to a heartbeat sent after the request.

use super::majority;
use super::state::{Asked, Reads, Role, Server, Verdict};
use granary::cluster::action::Request;
use granary::cluster::event::{Cause, Outcome, Refusal, UnknownReason};
use granary::ids::NodeSet;
use granary::node::Event;
use granary::node::event::ReadHold;
use std::collections::BTreeSet;

pub fn event(s: &mut Server, event: &Event, new: Option<u64>) -> Verdict {
    demand!(s.role == Role::Leader, "s{} reads for clients, but does not lead", s.id);
    match *event {
        Event::ReadWaits { why: ReadHold::OwnTerm { term, commit } } => {
            demand!(
                term.0 == s.term() && commit.0 == s.commit && !knows_what_is_committed(s),
                "s{} lets a read wait for an entry of its term, and has committed one",
                s.id
            );
            s.reads.waiting.extend(new.map(|request| (request, None)));
        }
        Event::ReadWaits { why: ReadHold::Round { round, commit } } => {
            s.reads.waiting.extend(new.map(|request| (request, None)));
            demand!(
                knows_what_is_committed(s)
                    && commit.0 == s.commit
                    && round == s.reads.round + 1
                    && s.reads.waiting.iter().any(|(_, round)| round.is_none()),
                "s{} begins round {round} for reads, and may not",
                s.id
            );
            s.reads.round = round;
            s.duties.heartbeats_to = Some(s.followers.keys().copied().collect());
            for (_, waits) in s.reads.waiting.iter_mut().filter(|(_, waits)| waits.is_none()) {
                *waits = Some(round);
            }
        }
        Event::ReadProved { round, answered, needed, joint, .. } => {
            let told: BTreeSet<u64> = answered.iter().map(|node| node.0).collect();
            let counted = s.with_itself(told.iter().copied());
            demand!(
                s.reads.waiting.first().is_some_and(|(_, waits)| *waits == Some(round))
                    && told == have_answered(s, round)
                    && s.is_majority(&counted),
                "s{} answers a read by round {round}, which {told:?} have answered",
                s.id
            );
            majority::is_told_truly(s.sets(), &counted, needed, joint)?;
            let (request, _) = s.reads.waiting.remove(0);
            s.reads.proved.push((request, round, answered));
        }
        ref other => return Err(format!("{other:?} is not about reads")),
    }
    Ok(())
}

/// Whether an entry from the leader's own term is committed, and with it everything committed earlier.
fn knows_what_is_committed(s: &Server) -> bool {
    s.memory.term_at(s.commit) == Some(s.term())
}

fn have_answered(s: &Server, round: u64) -> BTreeSet<u64> {
    let answered = s.reads.answered.iter().filter(|(_, last)| **last >= round);
    answered.map(|(id, _)| *id).filter(|id| s.voters.contains(id)).collect()
}

/// Checks the answer to a read. Any live server answers a peek, even a paused one.
pub fn answer(
    s: Option<&mut Server>,
    request: u64,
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
    let Outcome::Seen { value, applied, proof } = outcome else {
        return peeks.then(|| Err(format!("s{} refuses a peek", s.id)));
    };
    let proved = s.reads.proved.iter().position(|(proved, ..)| *proved == request);
    let proved = proved.map(|at| s.reads.proved.remove(at));
    let is_proved = match (proof, proved) {
        (Some(proof), Some((_, round, answered))) => {
            (proof.round.get(), proof.answered) == (round, answered)
        }
        (None, None) => peeks,
        _ => false,
    };
    let known = s.store.get(&key[..]);
    let is_true =
        s.up && is_proved && value.as_deref() == known.map(Vec::as_slice) && applied.0 == s.applied;
    Some(if is_true { Ok(()) } else { Err(format!("s{} answers {outcome:?}", s.id)) })
}

/// When a server stops leading, the outcome of its waiting reads is unknown.
pub fn stopped(s: &mut Server, why: UnknownReason) {
    let reads: Reads = std::mem::take(&mut s.reads);
    let proved = reads.proved.into_iter().map(|(request, _, _): (u64, u64, NodeSet)| request);
    for request in reads.waiting.into_iter().map(|(request, _)| request).chain(proved) {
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
