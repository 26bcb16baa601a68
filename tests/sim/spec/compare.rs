//! State comparison: after every step, the cluster must match the specification, and its election timers must be legal.
//!
//! This catches anything that the engine does without an event.

use super::state::{Ballot, Entry, Image, Role, Server, Spec, Timer, Verdict, place};
use super::{disk, elections, leases, members, prevote};
use granary::cluster::{ClusterView, NodeView};
use granary::ids::NodeId;
use granary::log::{Entry as LogEntry, HardState};
use std::collections::BTreeSet;

/// Compares all servers, but logs and stores only for those in `touched`.
pub fn with_view(spec: &mut Spec, view: ClusterView<'_>, touched: &[u64]) -> Verdict {
    for seen in view.nodes() {
        let Some(s) = spec.servers.get_mut(&seen.id().0) else {
            return Err(format!("the specification does not know {}", seen.id()));
        };
        demand!(
            s.up == seen.is_up() && s.paused == seen.is_paused(),
            "s{} is up: {}, paused: {}",
            s.id,
            seen.is_up(),
            seen.is_paused()
        );
        if !s.up {
            is_left_on_disk(s, seen)?;
            continue;
        }
        is_same_standing(s, seen)?;
        is_same_progress(s, seen)?;
        prevote::is_true_of_silence(s, seen)?;
        leases::is_same(s, seen)?;
        if touched.contains(&s.id) {
            is_same_content(s, seen)?;
        }
        is_timer_earned(s, seen, &mut spec.draws)?;
    }
    demand!(
        view.flight_count() == spec.messages.len(),
        "{} messages are in flight, not {}",
        view.flight_count(),
        spec.messages.len()
    );
    Ok(())
}

/// Compares everything, including every message in flight.
pub fn with_whole_view(spec: &mut Spec, view: ClusterView<'_>) -> Verdict {
    let everyone: Vec<_> = spec.servers.keys().copied().collect();
    with_view(spec, view, &everyone)?;
    let seen: BTreeSet<u64> = view.messages_in_flight().map(|flight| flight.number.0).collect();
    let known: BTreeSet<u64> = spec.messages.keys().copied().collect();
    demand!(seen == known, "other messages are in flight than were sent");
    Ok(())
}

/// A server's persistent state as an observer sees it: in memory, or on disk while it is down. Entries covered by a
/// snapshot are no longer visible, so they are taken from `known`.
pub fn image_of(seen: NodeView<'_>, known: &[Entry]) -> Image {
    let entry = |entry: LogEntry<'_>| Entry {
        term: entry.term.0,
        payload: entry.payload.as_bytes().into(),
    };
    let covered = seen.log().base().index.0;
    let known = known.iter().take(place(covered)).cloned();
    Image {
        term: seen.hard_state().term.0,
        vote: seen.hard_state().vote.map(|vote| vote.0),
        log: known.chain(seen.log().iter().map(entry)).collect(),
        covered,
    }
}

/// Term and vote as plain numbers.
pub fn ballot_of(hard: HardState) -> Ballot {
    (hard.term.0, hard.vote.map(|vote| vote.0))
}

fn is_left_on_disk(s: &mut Server, seen: NodeView<'_>) -> Verdict {
    s.timer = None;
    if s.disk.rotten {
        s.disk.survivors.clear();
        return Ok(());
    }
    if !s.disk.survivors.is_empty() {
        return disk::left(s, |image| image_of(seen, &image.log) == *image);
    }
    let shown = ballot_of(seen.hard_state());
    demand!(
        shown == (s.disk.synced.term, s.disk.synced.vote),
        "the disk of s{} has term and vote {shown:?}",
        s.id
    );
    Ok(())
}

fn is_same_standing(s: &Server, seen: NodeView<'_>) -> Verdict {
    let role = seen.role().map(role_of);
    demand!(role == Some(s.role), "s{} is {role:?}, not {:?}", s.id, s.role);
    let (voters, learners) = (seen.members().voters, seen.members().learners);
    elections::is_same_set(s, voters, &s.voters)?;
    elections::is_same_set(s, learners, &s.learners)?;
    let joint = seen.members().joint.map(|joint| [joint.old, joint.new].map(members::ids));
    let shown = (joint, seen.pending_change().is_some());
    demand!(
        (&shown.0, shown.1) == (&s.joint, members::is_changing(s)),
        "s{} has the old and new voters and a pending change {shown:?}",
        s.id
    );
    let is_learner = s.role == Role::Follower && s.learners.contains(&s.id);
    demand!(
        is_learner == (seen.role() == Some(granary::node::Role::Learner)),
        "s{} is a learner: {is_learner}",
        s.id
    );
    let shown = ballot_of(seen.hard_state());
    demand!(
        shown == (s.memory.term, s.memory.vote),
        "s{} has term and vote {shown:?}, not {:?}",
        s.id,
        (s.memory.term, s.memory.vote)
    );
    let leader = seen.leader().map(|leader| leader.0);
    demand!(leader == s.leader, "s{} takes {leader:?} for the leader, not {:?}", s.id, s.leader);
    elections::is_same_set(s, seen.votes(), &s.votes)?;
    let ends = (seen.log().last_index().0, seen.log().last().term.0);
    demand!(
        ends == (s.memory.last_index(), s.memory.last_term()),
        "the log of s{} ends at {ends:?}",
        s.id
    );
    Ok(())
}

fn is_same_progress(s: &Server, seen: NodeView<'_>) -> Verdict {
    let indexes = [
        seen.commit_index(),
        seen.applied_index(),
        seen.match_index(NodeId(s.id)),
        seen.durable_index(),
    ];
    let indexes = indexes.map(|index| index.0);
    let known = [s.commit, s.applied, s.own_match, disk::durable_through(s)];
    demand!(
        indexes == known,
        "s{} has commit, applied, own match and durable {indexes:?}, not {known:?}",
        s.id
    );
    let is_led = |peer: &NodeId| peer.0 != s.id && seen.progress(*peer).is_some();
    let led = members::node_set(&s.left_out).iter().filter(is_led).collect();
    let outgoing = s.outgoing().iter().filter(|peer| s.followers.contains_key(peer));
    elections::is_same_set(s, led, &outgoing.copied().collect::<Vec<_>>())?;
    for peer in s.peers() {
        let node = NodeId(peer);
        let shown = (seen.match_index(node).0, seen.next_index(node).0);
        let known =
            s.followers.get(&peer).map_or((0, 0), |follower| (follower.matched, follower.next));
        demand!(
            shown == known,
            "s{} has match and next {shown:?} for s{peer}, not {known:?}",
            s.id
        );
    }
    let saves = (seen.saves_pending(), seen.messages_waiting());
    demand!(
        saves == (s.disk.unsynced.len(), s.owed.len()),
        "{saves:?} saves and messages wait at s{}, not {:?}",
        s.id,
        (s.disk.unsynced.len(), s.owed.len())
    );
    let every = s.settings.heartbeat_ticks;
    demand!(
        s.is_heartbeat_rescheduled
            || seen.ticks_since_heartbeat().is_none_or(|silent| silent < every),
        "s{} leads and was silent for more than {every} ticks",
        s.id
    );
    Ok(())
}

fn is_same_content(s: &Server, seen: NodeView<'_>) -> Verdict {
    demand!(
        is_same_log(seen, &s.memory),
        "s{} has {:?}, not {:?}",
        s.id,
        image_of(seen, &s.memory.log),
        s.memory
    );
    let mut bindings = seen.store().iter().zip(&s.store);
    demand!(
        seen.store().iter().len() == s.store.len()
            && bindings.all(|((key, it), known)| (key, &*it.value) == (known.0, known.1)),
        "the store of s{} holds {:?}, not {:?}",
        s.id,
        seen.store(),
        s.store
    );
    Ok(())
}

fn is_same_log(seen: NodeView<'_>, known: &Image) -> bool {
    let mut entries = seen.log().iter().zip(&known.log[place(known.covered)..]);
    (seen.log().base().index.0, seen.log().last_index().0) == (known.covered, known.last_index())
        && entries.all(|(entry, known)| {
            (entry.term.0, entry.payload.as_bytes()) == (known.term, &*known.payload)
        })
}

/// A timer counts down tick by tick. It is reset only by an append from the current leader, a granted vote, a campaign,
/// stepping down, or a restart (Figure 2). It is never seen at 0, because by then it has fired.
fn is_timer_earned(s: &mut Server, seen: NodeView<'_>, timeouts: &mut Vec<u64>) -> Verdict {
    let now: Option<Timer> = seen.election_timer().map(|timer| (timer.left, timer.drawn));
    let before = std::mem::replace(&mut s.timer, now);
    let earned = std::mem::take(&mut s.timer_earned);
    if s.role == Role::Leader {
        demand!(now.is_none(), "s{} leads with an election timer", s.id);
        return Ok(());
    }
    let range = s.settings.election_ticks;
    let Some((left, drawn)) = now else {
        let may_be_without = !s.may_campaign() || range.is_none() || !earned && before.is_none();
        demand!(may_be_without, "s{} has no election timer", s.id);
        return Ok(());
    };
    demand!(s.may_campaign(), "s{} has an election timer, and no vote", s.id);
    demand!(left > 0, "the timer of s{} ran out and nothing came of it", s.id);
    if earned {
        let is_drawn = match (s.forced_timeout, range) {
            (Some(forced), _) => drawn == forced,
            (None, Some((min, max))) => (min..=max).contains(&drawn),
            (None, None) => false,
        };
        demand!(
            left == drawn && is_drawn,
            "s{} began a timer of {drawn} ticks with {left} left",
            s.id
        );
        if s.forced_timeout.is_none() {
            timeouts.push(drawn);
        }
        return Ok(());
    }
    let goes_on = before.is_some_and(|(was_left, was_drawn)| {
        let most = if s.paused { 0 } else { TICKS_A_STEP_MAX };
        drawn == was_drawn && left <= was_left && was_left - left <= most
    });
    demand!(goes_on, "s{} went from the timer {before:?} to {now:?} without a reason", s.id);
    Ok(())
}

/// The most ticks that the fastest clock makes in one cluster tick.
const TICKS_A_STEP_MAX: u64 = 10;

pub fn role_of(role: granary::node::Role) -> Role {
    match role {
        granary::node::Role::Follower | granary::node::Role::Learner => Role::Follower,
        granary::node::Role::Candidate => Role::Candidate,
        granary::node::Role::Leader => Role::Leader,
        granary::node::Role::PreCandidate => Role::PreCandidate,
    }
}
