//! Rules for leases (diss. 6.4.1), in our own words: what a server promises, and what a leader may conclude from that.
//!
//! Both are worked out from the readings of the server's clock at which things happened, and compared after every step.

use super::reads::{has_majority, knows_what_is_committed};
use super::state::{Role, Server, Verdict};
use granary::cluster::NodeView;
use granary::node::Promise;

/// A lease: the round that it rests on, and the ticks since that was sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Lease {
    pub round: u64,
    pub age: u64,
}

/// A lease lasts four fifths of the shortest election timeout.
pub fn length(s: &Server) -> u64 {
    4 * s.settings.election_ticks_min() / 5
}

/// A leader holds a lease if a majority has answered a round that it sent recently. It must know what is committed, and
/// must never have let a successor campaign.
pub fn lease(s: &Server) -> Option<Lease> {
    if s.role != Role::Leader || s.reads.has_sent_timeout_now || !knows_what_is_committed(s) {
        return None;
    }
    let rounds = s.reads.sent_at.iter().rev();
    let leases = rounds.map(|(round, sent_at)| Lease { round: *round, age: s.clock - sent_at });
    leases.take_while(|it| it.age < length(s)).find(|it| has_majority(s, it.round))
}

/// A leader begins the next round. Only one that is sent with leases on can support a lease.
pub fn begin_round(s: &mut Server) {
    s.reads.round += 1;
    if s.settings.lease {
        s.reads.sent_at.insert(s.reads.round, s.clock);
    }
}

/// With leases on, heartbeats carry a round that began in the same tick.
pub fn renew(s: &mut Server) {
    if s.settings.lease && s.reads.sent_at.values().next_back() != Some(&s.clock) {
        begin_round(s);
    }
}

/// With leases on, a server makes a promise whenever it hears a leader, and when it restarts.
pub fn make_promise(s: &mut Server, leader: Option<u64>) {
    if s.settings.lease {
        s.promised = Some((leader, s.clock));
    }
}

/// The leader that a binding promise was made to, if it is known, and the promise's age. No term ends a promise.
pub fn promise(s: &Server) -> Option<(Option<u64>, u64)> {
    let (leader, since) = s.promised.filter(|_| s.settings.lease)?;
    let age = s.clock - since;
    (age < s.settings.election_ticks_min()).then_some((leader, age))
}

pub fn is_its_promise(s: &Server, told: Promise) -> bool {
    promise(s) == Some(numbers_of(told))
}

fn numbers_of(promise: Promise) -> (Option<u64>, u64) {
    (promise.leader.map(|leader| leader.0), promise.ago)
}

/// A server's own view of its lease and its promise must be ours, whether or not a read or a candidate tests them.
pub fn is_same(s: &Server, seen: NodeView<'_>) -> Verdict {
    let Some(raft) = seen.raft() else { return Ok(()) };
    let shown = raft.lease().map(|it| (it.round.get(), it.age, it.left));
    let known = lease(s).map(|it| (it.round, it.age, length(s) - it.age));
    demand!(shown == known, "s{}'s lease has round, age and rest {shown:?}, not {known:?}", s.id);
    let (shown, known) = (raft.promise().map(numbers_of), promise(s));
    demand!(shown == known, "s{}'s promise has leader and age {shown:?}, not {known:?}", s.id);
    Ok(())
}
