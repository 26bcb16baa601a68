//! Timers for heartbeats and retries. The specification keeps its own, and reads only each server's clock from the simulator.

use super::sending::{self, Occasion};
use super::state::{Role, Server, Spec, Verdict};
use super::{disk, elections};
use granary::cluster::ClusterView;
use std::collections::BTreeSet;

/// Lets the ticks of a step pass. They come before its events, because a step ends as soon as a clock makes a server act.
pub fn advance(spec: &mut Spec, view: ClusterView<'_>) -> Verdict {
    for seen in view.nodes() {
        let Some(s) = spec.servers.get_mut(&seen.id().0) else { continue };
        let ticks = seen.local_ticks() - s.clock;
        s.clock += ticks;
        s.has_ticked = ticks > 0;
        s.is_heartbeat_rescheduled &= !s.has_ticked;
        for tick in 1..=ticks {
            let has_timed_out = s.timer.is_some_and(|(left, _)| left <= tick);
            let is_due = match s.role {
                Role::Leader => tick_leader(s),
                Role::Candidate if has_timed_out => false,
                Role::Candidate if s.preset_candidacy == Some(s.term()) => {
                    s.preset_candidacy = None;
                    elections::ask_for_votes(s);
                    true
                }
                Role::Candidate if !s.is_pipelining => tick_candidate(s),
                _ => false,
            };
            demand!(!is_due || tick == ticks, "s{} lets a tick pass in which it must send", s.id);
        }
    }
    Ok(())
}

/// With pipelining or leases, all followers get a heartbeat at every interval. Without pipelining, a follower that has been
/// sent nothing for an interval gets what it lacks, or else, without leases, a heartbeat. Returns whether anything is due.
fn tick_leader(s: &mut Server) -> bool {
    let interval = s.settings.heartbeat_ticks;
    s.idle_ticks += 1;
    let mut idle_peers = BTreeSet::new();
    if !s.is_pipelining {
        for (peer, follower) in &mut s.followers {
            follower.idle_ticks += 1;
            if follower.idle_ticks >= interval {
                idle_peers.insert(*peer);
            }
        }
    }
    if !s.is_pipelining && !s.settings.lease {
        s.duties.heartbeats_to = (!idle_peers.is_empty()).then_some(idle_peers);
        return s.duties.heartbeats_to.is_some();
    }
    for peer in idle_peers {
        if sending::has_something_to_retry(s, peer) {
            s.duties.occasion = Some(Occasion::RetryTimers);
        } else {
            s.followers.entry(peer).and_modify(|follower| follower.idle_ticks = 0);
        }
    }
    if s.idle_ticks >= interval {
        s.idle_ticks = 0;
        s.duties.heartbeats_to = Some(s.peers().collect());
    }
    s.duties.heartbeats_to.is_some() || s.duties.occasion.is_some()
}

/// A candidate asks again at every interval after its first requests have left (§5.1). Returns whether it must ask now.
fn tick_candidate(s: &mut Server) -> bool {
    s.idle_ticks += u64::from(disk::has_vote_everywhere(s));
    if s.idle_ticks < s.settings.heartbeat_ticks {
        return false;
    }
    elections::ask_for_votes(s);
    !s.owed.is_empty()
}
