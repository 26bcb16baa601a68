//! The sentences of Now about reads. They may follow others, so the judges count the numbers from the end.

use super::super::super::leases;
use super::super::super::state::{Body, FollowerRead, IndexReply, Server, Spec, WaitingRead};
use super::{Judge, Moment, actions};
use granary::cluster::event::Outcome;
use granary::cluster::{EventBuffer, Fact};
use granary::node::ReadBasis;

pub(super) const SENTENCES: &[(&str, Judge)] = &[
    ("A read waits until sN commits an entry from its own term", |m, n| {
        let s = m.s(n[n.len() - 1]);
        own_read(s).is_some_and(|read| waits_for_commit(m, s, read))
    }),
    ("That takes a new write", |m, n| {
        let s = m.s(n[n.len() - 1]);
        s.memory.last_term() < s.term()
    }),
    ("Until then, sN may be behind", |m, n| {
        let s = m.s(n[n.len() - 1]);
        s.memory.last_term() == s.term()
    }),
    ("A read waits until N of N confirm that sN still leads", |m, n| {
        let s = m.s(n[n.len() - 1]);
        is_majority_of(m, n) && own_read(s).is_some_and(|read| lacks_confirmations(s, read))
    }),
    ("sN has N confirmation: its own", |m, n| confirmers(m, n) == [n[n.len() - 2]]),
    ("sN has N confirmations", |m, n| confirmers(m, n).len() as u64 == n[n.len() - 1]),
    ("A read at sN waits for sN's read index", |m, n| {
        let [.., follower, leader] = *n else { return false };
        newest_read(m.s(follower))
            .is_some_and(|(_, read)| (read.leader, read.reply) == (leader, IndexReply::Awaited))
    }),
    ("The request has yet to reach sN", |m, n| {
        let [.., follower, _, leader] = *n else { return false };
        let (id, _) = newest_read(m.s(follower)).expect("a read waits");
        m.packets().any(|it| {
            it.to == leader && matches!(it.body, Body::AskIndex { request } if request == id)
        })
    }),
    ("First, sN must commit an entry from its own term", |m, n| {
        let [.., follower, _, leader] = *n else { return false };
        passed_read(m, follower).is_some_and(|read| waits_for_commit(m, m.s(leader), read))
    }),
    ("First, N of N must confirm that sN still leads", |m, n| {
        let [.., follower, _, _, _, leader] = *n else { return false };
        is_majority_of(m, n)
            && passed_read(m, follower).is_some_and(|read| lacks_confirmations(m.s(leader), read))
    }),
    ("sN has replied", |m, n| {
        let [.., follower, _, leader] = *n else { return false };
        let (id, _) = newest_read(m.s(follower)).expect("a read waits");
        m.packets().any(|it| {
            it.from == leader && matches!(it.body, Body::Index { request, .. } if request == id)
        })
    }),
    ("No reply will come", |m, n| {
        let (id, _) = newest_read(m.s(n[n.len() - 2])).expect("a read waits");
        let has_reply = |spec: &Spec| {
            spec.messages
                .values()
                .any(|it| matches!(it.body, Body::Index { request, .. } if request == id))
        };
        !m.eventually_holds("heal; release; keep; resume all; restart all; tick 20", has_reply)
    }),
    ("A read waits until sN has applied #N, its read index", |m, n| {
        let [.., follower, wanted] = *n else { return false };
        let reply = newest_read(m.s(follower)).map(|(_, read)| read.reply);
        m.s(follower).applied < wanted
            && matches!(reply, Some(IndexReply::Granted { index, .. }) if index == wanted)
    }),
    ("sN has a lease, so it answers reads at once", |m, n| answers_by_lease(m, n[n.len() - 1])),
    ("sN still has a lease, although sN leads", |m, n| {
        let [.., holder, newer] = *n else { return false };
        answers_by_lease(m, holder)
            && holder != newer
            && m.leaders().any(|s| s.id == newer && s.term() >= m.s(holder).term())
    }),
];

/// Sentences about a leader that is far from all others or no longer a voter, or whose joint configuration the Members pane does not show.
pub(super) const RARE_SENTENCES: &[(&str, Judge)] = &[
    ("sN has no lease: a lease lasts N ticks, but a round trip takes at least N", |m, n| {
        let [.., leader, length, round_trip] = *n else { return false };
        let is_confirmed =
            |line: &str| answers(m, line).iter().any(|it| matches!(it, Outcome::Seen { .. }));
        leases::lease(m.s(leader)).is_none()
            && leases::length(m.s(leader)) == length
            && length <= round_trip
            && !is_confirmed(&format!("read s{leader} x; tick {}", round_trip - 1))
    }),
    ("sN has N confirmation", |m, n| {
        let confirmers = confirmers(m, n);
        confirmers.len() == 1 && confirmers != [n[n.len() - 2]]
    }),
    ("A read waits until both majorities confirm that sN still leads", |m, n| {
        let s = m.s(n[n.len() - 1]);
        s.joint.is_some() && own_read(s).is_some_and(|read| lacks_confirmations(s, read))
    }),
    ("First, both majorities must confirm that sN still leads", |m, n| {
        let [.., follower, _, leader] = *n else { return false };
        m.s(leader).joint.is_some()
            && passed_read(m, follower).is_some_and(|read| lacks_confirmations(m.s(leader), read))
    }),
];

/// The answers to the requests that these statements make, on a copy.
fn answers(m: &Moment<'_>, line: &str) -> Vec<Outcome> {
    let (mut cluster, mut buffer) = (m.run.view().fork(), EventBuffer::default());
    for action in actions(m.simulation, line) {
        cluster.act(&action, &mut buffer).expect("a read can be sent");
    }
    let last_request = m.run.view().last_request();
    let answers = buffer.events.into_iter().filter_map(|event| match event.fact {
        Fact::Answered { request, outcome } if request > last_request => Some(outcome),
        _ => None,
    });
    answers.collect()
}

fn answers_by_lease(m: &Moment<'_>, id: u64) -> bool {
    answers(m, &format!("read s{id} x")).iter().any(|outcome| match outcome {
        // Without `reads-are-current`, a leader does not even look at its lease.
        Outcome::Seen { proof, .. } => proof
            .map_or(!m.truth.rules.all_hold(), |it| matches!(it.basis, ReadBasis::Lease { .. })),
        _ => false,
    })
}

/// The newest read of a leader's own clients.
fn own_read(s: &Server) -> Option<WaitingRead> {
    s.reads.waiting.iter().copied().rfind(|read| s.up && read.asker.is_none())
}

fn newest_read(follower: &Server) -> Option<(u64, FollowerRead)> {
    follower.follower_reads.last_key_value().map(|(id, read)| (*id, *read))
}

/// A follower's newest read, as it waits at the leader.
fn passed_read(m: &Moment<'_>, follower: u64) -> Option<WaitingRead> {
    let (id, read) = newest_read(m.s(follower))?;
    m.s(read.leader).reads.waiting.iter().copied().find(|it| it.request == id)
}

fn waits_for_commit(m: &Moment<'_>, s: &Server, read: WaitingRead) -> bool {
    let has_committed = |s: &Server| s.memory.term_at(s.commit) == Some(s.term());
    let starts_too_soon = |spec: &Spec| {
        let later = &spec.servers[&s.id];
        !has_committed(later)
            && later.reads.waiting.iter().any(|it| it.request == read.request && it.start.is_some())
    };
    read.start.is_none() && !has_committed(s) && !m.eventually_holds("tick 8", starts_too_soon)
}

/// The voters that have confirmed a read, if its round has begun.
fn confirmations(s: &Server, read: WaitingRead) -> Option<Vec<u64>> {
    let (round, _) = read.start?;
    let has_confirmed = |id: &u64| *id == s.id || s.reads.answered.get(id) >= Some(&round);
    Some(s.voters.iter().copied().filter(has_confirmed).collect())
}

fn lacks_confirmations(s: &Server, read: WaitingRead) -> bool {
    confirmations(s, read).is_some_and(|ids| !s.is_majority(&ids))
}

/// The voters that have confirmed the newest read of the leader that is the last number but one.
fn confirmers(m: &Moment<'_>, n: &[u64]) -> Vec<u64> {
    let s = m.s(n[n.len() - 2]);
    own_read(s).and_then(|read| confirmations(s, read)).expect("a read waits for its round")
}

/// Whether the numbers end with the size of a majority, the number of voters, and their leader.
fn is_majority_of(m: &Moment<'_>, n: &[u64]) -> bool {
    let [.., needed, size, leader] = *n else { return false };
    let s = m.s(leader);
    s.joint.is_none()
        && (!m.truth.rules.all_hold() || (size, needed) == (s.voters.len() as u64, size / 2 + 1))
}
