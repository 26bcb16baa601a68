//! The sentences of Now about the end of a change of members, and about newcomers whose addition was discarded.

use super::super::super::state::{Role, Server};
use super::{Judge, Moment};
use granary::ids::{NodeId, NodeSet};
use granary::log::wire::members_of;

pub(super) const SENTENCES: &[(&str, Judge)] = &[
    ("C_new is committed: the change is complete", |m, _| m.up().any(|s| has_completed(s, true))),
    ("The new membership is committed: the change is complete", |m, _| {
        m.up().any(|s| has_completed(s, false))
    }),
    ("The change of learners is committed", |m, _| {
        m.up().any(|s| has_completed(s, false) && keeps_voters(m, s))
    }),
    // `with_voters_as_servers` has reworded these.
    ("sN is a server only in an abandoned entry", are_discarded),
    ("sN are servers only in an abandoned entry", are_discarded),
    ("With no heartbeats, it keeps asking for votes", keep_asking),
    ("With no heartbeats, they keep asking for votes", keep_asking),
];

/// Whether a server has committed its last configuration, and that ends a change of this kind.
fn has_completed(s: &Server, is_by_joint_consensus: bool) -> bool {
    let entries = s.memory.first(s.commit).iter().rev();
    let mut are_joint = entries.filter_map(|it| Some(members_of(&it.payload)?.joint.is_some()));
    s.changed_at <= s.commit
        && are_joint.next() == Some(false)
        && are_joint.next().unwrap_or(false) == is_by_joint_consensus
}

/// Whether a server's last configuration has the voters of the one before it, which may be the first.
fn keeps_voters(m: &Moment<'_>, s: &Server) -> bool {
    let entries = s.memory.first(s.commit).iter().rev();
    let mut voters = entries.filter_map(|it| Some(members_of(&it.payload)?.voters));
    voters.next() == voters.next().or(Some(NodeSet::first(m.run.view().setup().nodes)))
}

fn are_discarded(m: &Moment<'_>, n: &[u64]) -> bool {
    n.iter().all(|id| {
        let s = m.s(*id);
        s.voters.contains(id)
            && m.truth.lacks_committed(s)
            && !m.truth.is_committed_member(NodeId(*id))
            && !m.is_member(*id)
    })
}

fn keep_asking(m: &Moment<'_>, n: &[u64]) -> bool {
    let asks_anew = |s: &Server| s.role == Role::Candidate && s.term() > m.s(s.id).term();
    m.leaders().all(|leader| n.iter().all(|id| !leader.followers.contains_key(id)))
        && m.eventually_holds("tick 200", |spec| n.iter().any(|id| asks_anew(&spec.servers[id])))
}
