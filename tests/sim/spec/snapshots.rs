//! Rules for snapshots (§7): a server may replace applied entries with their resulting state. A snapshot is equivalent to
//! those entries, so the specification keeps its logs whole.

use super::elections::{is_append_of_its_term, owe, owe_with_term};
use super::ids::Ids;
use super::replication::follower;
use super::state::{Body, Entry, Needs, Packet, Role, Server, Verdict};
use super::{commit, sending};
use granary::log::LogPosition;
use granary::log::wire::members_of;
use granary::node::Event;
use granary::node::event::{SnapshotCause, SnapshotIgnoreReason};
use granary::snapshot::Snapshot;

pub fn event(s: &mut Server, event: &Event, by_hand: bool) -> Verdict {
    match *event {
        Event::Compacted { first, last } => compact(s, first.0, last, by_hand),
        Event::SnapshotSent { peer, next, last, again } => {
            decide_to_send(s, peer.0, next.0, last, again)
        }
        Event::Installed { from, last, why } => install(s, from.0, last, why),
        Event::SnapshotIgnored { from, last, why } => ignore(s, from.0, last, why),
        ref other => Err(format!("{other:?} is not about snapshots")),
    }
}

/// Only applied entries may be compacted, and the term of the last one must be kept.
fn compact(s: &mut Server, first: u64, last: LogPosition, by_hand: bool) -> Verdict {
    let (index, covered) = (last.index.0, s.memory.covered);
    demand!(
        first == covered + 1 && index > covered && index <= s.applied,
        "s{} forgets {first} to {index}, but has applied {} and kept all from {covered} on",
        s.id,
        s.applied
    );
    demand!(
        s.memory.term_at(index) == Some(last.term.0),
        "s{} keeps another term of {index}",
        s.id
    );
    let stay = s.settings.snapshot_entries.unwrap_or(u64::MAX);
    demand!(
        by_hand || s.applied - index == stay && s.applied - covered >= 2 * stay,
        "s{} takes a snapshot that nobody asked for and that is not due",
        s.id
    );
    s.memory.covered = index;
    Ok(())
}

/// A leader reports the snapshots that [`sending`] predicts. With pipelining, it may also send one again after a rejection
/// of its last entry.
fn decide_to_send(s: &mut Server, peer: u64, next: u64, last: LogPosition, again: bool) -> Verdict {
    if s.is_pipelining && again && follower(s, peer)?.installing {
        let Body::Refusal { prev_index, .. } = s.heard(peer)?.body else {
            return Err(format!("s{} sends s{peer} a snapshot again without a refusal", s.id));
        };
        demand!(prev_index + 1 == next, "s{} takes an old refusal for a lost snapshot", s.id);
        s.settle();
        sending::queue_snapshot(s, peer);
    }
    demand!(
        s.duties.snapshots.remove(&(peer, next, again)) && last.index.0 == s.memory.covered,
        "s{} sends s{peer} a snapshot that it does not need",
        s.id
    );
    Ok(())
}

/// Like an append, a snapshot leaves at once and shows that there is a leader.
pub fn send(s: &mut Server, (to, term): (u64, u64), last: (u64, u64)) -> Result<Packet, String> {
    let packet = sending::take_predicted(s, to)?;
    let Body::Snapshot { entries, .. } = &packet.body else {
        return Err(format!("s{} sends s{to} a snapshot instead of an append", s.id));
    };
    demand!(
        term == packet.term
            && last == (s.memory.covered, entries.last().map_or(0, |entry| entry.term)),
        "s{} sends a snapshot up to {last:?}, but has forgotten {}",
        s.id,
        s.memory.covered
    );
    Ok(packet)
}

/// A snapshot must contain exactly the result of applying its entries.
pub fn is_what_entries_make(snapshot: &Snapshot, entries: &[Entry]) -> Verdict {
    let mut s = Server::default();
    s.memory.log = entries.to_vec();
    s.applied = entries.len() as u64;
    commit::execute_anew(&mut s);
    let store = snapshot.store.iter().map(|(key, bound)| (key, &*bound.value));
    let known = s.store.iter().map(|(key, value)| (&**key, &**value));
    let sessions = snapshot.store.sessions().map(|(it, done)| (it, (done.number, done.by.0)));
    let named = entries.iter().filter_map(|entry| members_of(&entry.payload)).next_back();
    demand!(
        snapshot.last.index.0 == s.applied
            && named.is_none_or(|members| members == snapshot.members)
            && store.eq(known)
            && s.done.keys().all(|it| snapshot.store.saved_sum(*it) == s.sums.get(it).copied())
            && sessions.eq(s.done.iter().map(|(client, done)| (*client, *done))),
        "a snapshot up to {:?} holds something else than its entries make",
        snapshot.last
    );
    Ok(())
}

/// The number of entries that the message being handled covers, if it is a snapshot.
pub fn heard(s: &Server) -> Option<u64> {
    match &s.received.as_ref()?.packet.body {
        Body::Snapshot { entries, .. } => Some(entries.len() as u64),
        _ => None,
    }
}

fn covered_by(s: &Server, from: u64, last: LogPosition) -> Result<(Vec<Entry>, Ids), String> {
    let packet = s.heard(from)?;
    let Body::Snapshot { entries, everyone } = packet.body else {
        return Err(format!("s{} heard no snapshot of s{from}", s.id));
    };
    demand!(last.index.0 == entries.len() as u64, "s{} heard another snapshot", s.id);
    Ok((entries, everyone))
}

/// A snapshot replaces the whole log if the log lacks its last entry, or has a different one at that index.
#[deny(clippy::wildcard_enum_match_arm)]
fn install(s: &mut Server, from: u64, last: LogPosition, why: SnapshotCause) -> Verdict {
    is_append_of_its_term(s, from)?;
    let (entries, everyone) = covered_by(s, from, last)?;
    let there = s.memory.term_at(last.index.0);
    let is_true = match why {
        SnapshotCause::TooShort { end } => there.is_none() && end.0 == s.memory.last_index(),
        SnapshotCause::Conflict { mine } => there == Some(mine.0) && mine != last.term,
        SnapshotCause::Held => false,
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(
        s.role == Role::Follower && last.index.0 > s.commit && is_true,
        "s{} installs a snapshot up to {last:?} ({why:?}), but has no such reason",
        s.id
    );
    (s.memory.log, s.memory.covered) = (entries, last.index.0);
    s.everyone = everyone;
    (s.commit, s.applied) = (last.index.0, last.index.0);
    s.disk.replaced_in = s.saves + 1;
    commit::execute_anew(s);
    s.read_members(true);
    Ok(())
}

/// A snapshot is ignored if the log has everything that it covers, or if it comes from a stale leader.
#[deny(clippy::wildcard_enum_match_arm)]
fn ignore(s: &mut Server, from: u64, last: LogPosition, why: SnapshotIgnoreReason) -> Verdict {
    covered_by(s, from, last)?;
    let (theirs, index) = (s.heard(from)?.term, last.index.0);
    let is_true = match why {
        SnapshotIgnoreReason::StaleTerm { theirs: said, .. } => {
            theirs < s.term() && said.0 == theirs
        }
        SnapshotIgnoreReason::Older { commit } => {
            theirs == s.term() && index <= s.commit && commit.0 == s.commit
        }
        SnapshotIgnoreReason::Held => {
            theirs == s.term() && index > s.commit && s.memory.term_at(index) == Some(last.term.0)
        }
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(is_true, "s{} keeps its log ({why:?}), but has no such reason", s.id);
    if matches!(why, SnapshotIgnoreReason::StaleTerm { .. }) {
        s.settle();
        owe_with_term(s, from, Body::Installed { match_index: 0 });
    }
    Ok(())
}

/// The reply gives the snapshot's last index, and waits until the snapshot is on disk.
pub fn acknowledge(s: &mut Server, to: u64, match_index: u64, covered: u64) -> Verdict {
    demand!(
        match_index == covered && s.commit >= covered,
        "s{} acknowledges {match_index} of a snapshot up to {covered}, and has committed {}",
        s.id,
        s.commit
    );
    s.settle();
    s.timer_earned = true;
    let entries = s.memory.first(match_index).to_vec();
    let needs = Needs { term: s.memory.term, vote: None, entries };
    owe(s, to, Body::Installed { match_index }, needs);
    Ok(())
}
