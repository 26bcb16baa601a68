//! Prediction of everything that a leader sends to its followers, with and without pipelining.
//!
//! Each occasion to send queues whole messages, built from the specification's own log and `nextIndex`. The leader must send
//! exactly those, in their order and within the same step. [`super::clocks`] says when a heartbeat is due.
//!
//! | occasion | with pipelining (diss. 10.2.2) | without (Figure 2) |
//! |---|---|---|
//! | new entries, or a current rejection | batches, until the window is full | one batch |
//! | a success | the same | one batch, if `nextIndex` rose and entries were held back |
//! | a heartbeat | an empty append | one batch, which may be empty |
//!
//! A round is carried only by an empty append. With leases, each heartbeat has one.

use super::state::{Body, Follower, Packet, Role, Server, Verdict, place};
use super::{joint, leases};
use crate::support::loops::LoopGuard;
use granary::cluster::Fact;
use granary::node::Event;
use granary::node::event::JointStep;
use std::collections::BTreeSet;

/// The reason that a leader is about to send entries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Occasion {
    Appended,
    ReplyFrom(u64),
    /// With leases and without pipelining: some followers have been sent no entries for a heartbeat interval.
    RetryTimers,
}

/// Predicts the messages for a pending occasion, if this fact shows that the leader has got as far as sending.
///
/// Commands that arrive together share a message. A reply's message carries the commit index that the reply has led to,
/// whereas a new configuration is sent before it commits anything.
pub fn predict_before(s: &mut Server, fact: &Fact) {
    let is_sending = match fact {
        Fact::Sent { .. }
        | Fact::Written { .. }
        | Fact::Durable { .. }
        | Fact::Node(Event::Retried { .. } | Event::SnapshotSent { .. } | Event::Applied { .. }) => {
            true
        }
        Fact::Node(Event::Commit { .. }) => s.duties.occasion == Some(Occasion::Appended),
        // The reply that made C_new due is answered first.
        Fact::Node(Event::Appended { joint, .. }) => joint.0 == Some(JointStep::End),
        _ => false,
    };
    if is_sending {
        predict(s);
    }
}

/// Predicts the messages for the pending occasion, if there is one.
pub fn predict(s: &mut Server) {
    let peers = match s.duties.occasion.take() {
        None => return,
        Some(Occasion::Appended) => s.followers.keys().copied().collect(),
        Some(Occasion::ReplyFrom(peer)) => vec![peer],
        Some(Occasion::RetryTimers) => {
            let interval = s.settings.heartbeat_ticks;
            let idle = s.followers.iter().filter(|(_, follower)| follower.idle_ticks >= interval);
            for peer in idle.map(|(peer, _)| *peer).collect::<Vec<_>>() {
                queue_retry(s, peer);
            }
            return;
        }
    };
    for peer in peers {
        if needs_snapshot(s, peer) {
            queue_snapshot(s, peer);
        } else if s.is_pipelining {
            let mut guard = LoopGuard::new("the send window to fill");
            while lacks_entries(s, peer) && !is_window_full(s, &s.followers[&peer]) {
                guard.count();
                expect_report_if_resent(s, peer);
                queue_batch(s, peer);
            }
        } else if lacks_entries(s, peer) {
            queue_batch(s, peer);
        }
    }
}

/// A leader sends heartbeats when they are due, when it is told to, when it has committed `C_new`, and before it steps down
/// as a removed server.
pub fn heartbeat(s: &mut Server, term: u64, by_hand: bool) -> Verdict {
    demand!(
        s.role == Role::Leader && term == s.term(),
        "s{} sends heartbeats of term {term}, but is {:?}",
        s.id,
        s.role
    );
    leases::renew(s);
    if s.duties.heartbeats_to.is_none() && !s.duties.farewells.is_empty() {
        joint::release_outgoing(s);
        return Ok(());
    }
    let is_retiring = !s.is_voter() && s.changed_at <= s.commit;
    let peers = match s.duties.heartbeats_to.take() {
        Some(peers) => peers,
        None if is_retiring || by_hand && !s.has_ticked => {
            s.idle_ticks = 0;
            s.peers().collect()
        }
        None => return Err(format!("s{} sends heartbeats that are not due", s.id)),
    };
    if s.has_ticked && s.settings.lease && !s.is_pipelining {
        renew_beside_retries(s, peers);
        return Ok(());
    }
    for peer in peers {
        queue_heartbeat(s, peer);
    }
    Ok(())
}

/// The heartbeats for a lease have their own timer. They neither cause a retry nor postpone one.
fn renew_beside_retries(s: &mut Server, peers: BTreeSet<u64>) {
    predict(s);
    for peer in peers {
        if needs_snapshot(s, peer) {
            queue_snapshot(s, peer);
        }
        let packet = Packet {
            from: s.id,
            to: peer,
            term: s.term(),
            body: empty_append(s, peer),
            round: s.reads.round,
        };
        s.duties.messages.push(packet);
    }
}

pub fn queue_heartbeat(s: &mut Server, peer: u64) {
    let has_round = s.settings.lease || s.reads.waiting.iter().any(|read| read.start.is_some());
    let has_retry = has_something_to_retry(s, peer);
    if has_retry {
        queue_retry(s, peer);
    }
    if has_round || !has_retry {
        queue(s, peer, empty_append(s, peer), if has_round { s.reads.round } else { 0 });
    }
}

pub fn has_something_to_retry(s: &Server, peer: u64) -> bool {
    needs_snapshot(s, peer)
        || !s.is_pipelining && (s.followers[&peer].installing || lacks_entries(s, peer))
}

fn queue_retry(s: &mut Server, peer: u64) {
    if needs_snapshot(s, peer) || s.followers[&peer].installing {
        queue_snapshot(s, peer);
    } else {
        expect_report_if_resent(s, peer);
        queue_batch(s, peer);
    }
}

/// Takes the next message that the leader must send to this follower.
pub fn take_predicted(s: &mut Server, to: u64) -> Result<Packet, String> {
    let Some(position) = s.duties.messages.iter().position(|packet| packet.to == to) else {
        return Err(format!("s{} sends to s{to} without an occasion", s.id));
    };
    demand!(s.disk.synced.term >= s.term(), "s{} leads a term that is not on its disk", s.id);
    Ok(s.duties.messages.remove(position))
}

/// A leader reports that it sends entries again (§5.3).
pub fn retry(s: &mut Server, peer: u64, from: u64) -> Verdict {
    let Some(position) = s.duties.resends.iter().position(|resend| *resend == (peer, from)) else {
        return Err(format!("s{} says it sends {from} to s{peer} again, but it does not", s.id));
    };
    s.duties.resends.remove(position);
    Ok(())
}

pub fn is_window_full(s: &Server, follower: &Follower) -> bool {
    let most = if follower.probing { 1 } else { s.settings.inflight_max };
    follower.unanswered.len() as u64 >= most
}

fn needs_snapshot(s: &Server, peer: u64) -> bool {
    let follower = &s.followers[&peer];
    !follower.installing && follower.next <= s.memory.covered
}

/// Whether the log has entries from `nextIndex` on that need not wait for a snapshot.
fn lacks_entries(s: &Server, peer: u64) -> bool {
    let follower = &s.followers[&peer];
    !follower.installing && follower.next <= s.memory.last_index()
}

fn expect_report_if_resent(s: &mut Server, peer: u64) {
    let follower = &s.followers[&peer];
    if follower.next <= follower.matched || follower.sent.contains(&follower.next) {
        s.duties.resends.push((peer, follower.next));
    }
}

/// The entries from `nextIndex` on, up to the batch limit. No test here comes near the limit in bytes.
fn queue_batch(s: &mut Server, peer: u64) {
    let follower = s.followers.get_mut(&peer).expect("it is a follower");
    let prev_index = follower.next - 1;
    let last = s.memory.last_index().min(prev_index + s.settings.batch_entries_max);
    if !s.is_pipelining {
        follower.unanswered.clear();
    } else if !follower.probing {
        follower.next = last + 1;
    }
    follower.unanswered.push(last);
    follower.sent.extend(prev_index + 1..=last);
    follower.sent_through = last;
    queue(s, peer, append(s, prev_index, last), 0);
}

/// While a snapshot is unanswered, an empty append asks about the snapshot's last entry.
fn empty_append(s: &Server, peer: u64) -> Body {
    let follower = &s.followers[&peer];
    let prev_index = if follower.installing { follower.sent_through } else { follower.next - 1 };
    append(s, prev_index, prev_index)
}

pub fn queue_snapshot(s: &mut Server, peer: u64) {
    let covered = s.memory.covered;
    let follower = s.followers.get_mut(&peer).expect("it is a follower");
    s.duties.snapshots.insert((peer, follower.next, follower.installing));
    if s.is_pipelining {
        follower.next = covered + 1;
    }
    follower.installing = true;
    follower.probing = false;
    follower.sent_through = covered;
    follower.unanswered.clear();
    let entries = s.memory.first(covered).to_vec();
    queue(s, peer, Body::Snapshot { entries, everyone: s.everyone.clone() }, 0);
}

fn append(s: &Server, prev_index: u64, last: u64) -> Body {
    Body::Append {
        prev_index,
        prev_term: s.memory.term_at(prev_index).expect("nextIndex is within the log"),
        entries: s.memory.log[place(prev_index)..place(last)].to_vec(),
        commit: s.commit,
    }
}

fn queue(s: &mut Server, to: u64, body: Body, round: u64) {
    let follower = s.followers.get_mut(&to).expect("it is a follower");
    follower.idle_ticks = 0;
    follower.send_count += 1;
    s.duties.messages.push(Packet { from: s.id, to, term: s.memory.term, body, round });
}
