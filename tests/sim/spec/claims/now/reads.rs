//! The sentences of Now about reads, and the steps of their checklists. They may follow others, so the judges count the
//! numbers from the end.

use super::super::super::leases;
use super::super::super::state::{Body, FollowerRead, IndexReply, Server, Spec, WaitingRead};
use super::{Judge, Moment, actions};
use granary::cluster::event::Outcome;
use granary::cluster::{EventBuffer, Fact};
use granary::node::{ReadBasis, ReadProof};

pub(super) const SENTENCES: &[(&str, Judge)] = &[
    ("A read waits: sN's store may be out of date", |m, n| {
        let s = m.s(n[n.len() - 1]);
        own_read(s).is_some() || newest_read(s).is_some()
    }),
    ("► sN commits an entry from its own term", |m, n| {
        let s = m.s(n[n.len() - 1]);
        s.memory.last_term() == s.term() && waits_for_commit(m, s, read_at_leader(m))
    }),
    ("► sN commits an entry from its own term, which takes a new write", |m, n| {
        let s = m.s(n[n.len() - 1]);
        s.memory.last_term() < s.term() && waits_for_commit(m, s, read_at_leader(m))
    }),
    ("✓ sN commits an entry from its own term", began_in_own_term),
    ("· sN notes its commitIndex as readIndex", |m, _| read_at_leader(m).start.is_none()),
    ("✓ sN notes its commitIndex as readIndex: N", |m, n| {
        read_at_leader(m).start.is_some_and(|(_, index)| index == n[n.len() - 1])
    }),
    ("· a majority confirms that sN still leads", |m, _| read_at_leader(m).start.is_none()),
    ("► N of N must confirm that sN leads; so far N", |m, n| {
        is_majority_of(m, &n[..n.len() - 1]) && lacks_confirmations(m, n)
    }),
    ("· sN applies up to readIndex, then answers", |m, n| newest(m).0.id == n[n.len() - 1]),
    ("✗ sN has no lease", |m, n| leases::lease(m.s(n[n.len() - 1])).is_none()),
    ("► sN's request for a readIndex reaches sN", |m, n| {
        let id = newest(m).1;
        m.packets().any(|it| {
            [it.from, it.to] == n[n.len() - 2..]
                && matches!(it.body, Body::AskIndex { request } if request == id)
        })
    }),
    ("✓ sN's request for a readIndex reaches sN", |m, n| {
        let waits = |it: &WaitingRead| it.request == newest(m).1;
        m.s(n[n.len() - 1]).reads.waiting.iter().any(waits) || has_reply(m)
    }),
    ("· sN makes sure that it still leads", |m, _| !has_reply(m)),
    ("✓ sN gives a readIndex", |m, _| has_reply(m)),
    ("· the readIndex reaches sN", |m, _| !has_reply(m)),
    ("► the readIndex reaches sN", |m, n| {
        has_reply(m)
            && newest_read(m.s(n[n.len() - 1]))
                .is_some_and(|(_, it)| it.reply == IndexReply::Awaited)
    }),
    ("✗ no readIndex will come from sN", |m, _| {
        let id = newest(m).1;
        let has_reply = |spec: &Spec| {
            spec.messages
                .values()
                .any(|it| matches!(it.body, Body::Index { request, .. } if request == id))
        };
        !m.eventually_holds("heal; release; keep; resume all; restart all; tick 20", has_reply)
    }),
    ("✓ sN has sN's readIndex: N", |m, n| {
        let [.., follower, leader, wanted] = *n else { return false };
        newest_read(m.s(follower)).is_some_and(|(_, read)| {
            read.leader == leader
                && matches!(read.reply, IndexReply::Granted { index, .. } if index == wanted)
        })
    }),
    ("► sN applies up to #N, then answers", |m, n| m.s(n[n.len() - 2]).applied < n[n.len() - 1]),
    ("sN has answered the read, after sN confirmed it as leader", |m, n| {
        let (server, proof) = last_answer(m);
        let voters: Vec<_> = proof.answered.iter().map(|id| id.0).collect();
        proof.basis == ReadBasis::Round && n.ends_with(&[vec![server], voters].concat())
    }),
    ("sN has answered the read, having applied up to sN's readIndex N", |m, n| {
        let (server, proof) = last_answer(m);
        matches!(proof.basis, ReadBasis::Leader { leader, index } if n.ends_with(&[server, leader.0, index.0]))
    }),
    ("sN has answered the read by its lease", |m, n| {
        let (server, proof) = last_answer(m);
        n.ends_with(&[server]) && matches!(proof.basis, ReadBasis::Lease { .. })
    }),
    ("✓ sN replied to heartbeat round N", |m, n| {
        let (_, proof) = last_answer(m);
        n.ends_with(
            &proof.answered.iter().map(|id| id.0).chain([proof.round.get()]).collect::<Vec<_>>(),
        )
    }),
    (
        "✓ on sN's clock, N of the lease's N ticks had passed",
        |m, n| matches!(last_answer(m).1.basis, ReadBasis::Lease { age, ticks } if n.ends_with(&[age, ticks]) && age < ticks),
    ),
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
    ("► both majorities must confirm that sN leads; so far N", |m, n| {
        m.s(n[n.len() - 2]).joint.is_some() && lacks_confirmations(m, n)
    }),
    ("✗ sN has committed no entry from its own term", |m, n| {
        !has_own_commit(m.s(n[n.len() - 1]))
    }),
    ("✗ sN gives no readIndex", |m, _| has_reply(m)),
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

/// The newest read at a running server: that server, and the request's number.
fn newest<'a>(m: &'a Moment<'_>) -> (&'a Server, u64) {
    let read = |s: &Server| own_read(s).map(|it| it.request).max(newest_read(s).map(|(id, _)| id));
    let reads = m.up().filter(|s| !s.paused).filter_map(|s| Some((s, read(s)?)));
    reads.max_by_key(|(_, id)| *id).expect("a read waits")
}

/// That read, as it waits at a leader.
fn read_at_leader(m: &Moment<'_>) -> WaitingRead {
    let mut reads = m.up().flat_map(|s| &s.reads.waiting);
    *reads.find(|it| it.request == newest(m).1).expect("a leader has it")
}

fn has_reply(m: &Moment<'_>) -> bool {
    m.packets().any(|it| matches!(it.body, Body::Index { request, .. } if request == newest(m).1))
}

/// The server that has answered the newest request, and its proof, which the second Raft has checked.
fn last_answer(m: &Moment<'_>) -> (u64, ReadProof) {
    let request = m.run.requests().iter().next_back().expect("a request");
    let Some((Outcome::Seen { proof: Some(proof), .. }, _)) = request.outcome else {
        panic!("the newest request is no answered read");
    };
    (request.node.expect("a server was asked").0, proof)
}

/// Whether the read index of the newest read is an entry from its leader's term.
fn began_in_own_term(m: &Moment<'_>, n: &[u64]) -> bool {
    let s = m.s(n[n.len() - 1]);
    read_at_leader(m).start.is_some_and(|(_, index)| s.memory.term_at(index) == Some(s.term()))
}

fn has_own_commit(s: &Server) -> bool {
    s.memory.term_at(s.commit) == Some(s.term())
}

fn waits_for_commit(m: &Moment<'_>, s: &Server, read: WaitingRead) -> bool {
    let starts_too_soon = |spec: &Spec| {
        let later = &spec.servers[&s.id];
        !has_own_commit(later)
            && later.reads.waiting.iter().any(|it| it.request == read.request && it.start.is_some())
    };
    read.start.is_none() && !has_own_commit(s) && !m.eventually_holds("tick 8", starts_too_soon)
}

/// The voters that have confirmed a read, if its round has begun.
fn confirmations(s: &Server, read: WaitingRead) -> Option<Vec<u64>> {
    let (round, _) = read.start?;
    let has_confirmed = |id: &u64| *id == s.id || s.reads.answered.get(id) >= Some(&round);
    Some(s.voters.iter().copied().filter(has_confirmed).collect())
}

/// Whether the numbers end with a leader and the count of its confirmations for the newest read, which are too few.
fn lacks_confirmations(m: &Moment<'_>, n: &[u64]) -> bool {
    let [.., leader, count] = *n else { return false };
    let s = m.s(leader);
    confirmations(s, read_at_leader(m))
        .is_some_and(|ids| ids.len() as u64 == count && !s.is_majority(&ids))
}

/// Whether the numbers end with the size of a majority, the number of voters, and their leader.
fn is_majority_of(m: &Moment<'_>, n: &[u64]) -> bool {
    let [.., needed, size, leader] = *n else { return false };
    let s = m.s(leader);
    s.joint.is_none()
        && (!m.truth.rules.all_hold() || (size, needed) == (s.voters.len() as u64, size / 2 + 1))
}
