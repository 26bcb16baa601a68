//! Rules for settings that change during a run. A change reaches all servers at once, including those that are down.

use super::leases;
use super::prevote::GRACE_TICKS;
use super::state::{Role, Server};
use granary::cluster::event::Setting;
use granary::node::NodeSettings;

/// Check-quorum is in force if it is switched on, or if leases are.
pub fn checks_quorum(s: &Server) -> bool {
    s.settings.checkquorum || s.settings.lease
}

pub fn switch(s: &mut Server, setting: Setting) {
    let (before, was_checking) = (s.settings, checks_quorum(s));
    // A longer timeout does not revive a promise that is over.
    s.promised = s.promised.filter(|_| leases::promise(s).is_some());
    put(&mut s.settings, setting);
    s.promised = s.promised.filter(|_| leases::promise(s).is_some());
    let has_new_timeouts = before.election_ticks != s.settings.election_ticks;
    if has_new_timeouts || before.lease != s.settings.lease {
        // The servers that answered the earlier rounds promised nothing, or something else.
        s.reads.sent_at.clear();
    }
    if checks_quorum(s) && !was_checking {
        s.followers.values_mut().for_each(|follower| follower.silent = 0);
    }
    if has_new_timeouts {
        s.timer_earned |= s.up && s.role != Role::Leader;
        s.judged.1 = GRACE_TICKS;
    }
    s.is_heartbeat_rescheduled |=
        (before.heartbeat_ticks, before.lease) != (s.settings.heartbeat_ticks, s.settings.lease);
}

/// Each setting changes its own value and no other.
#[deny(clippy::wildcard_enum_match_arm)]
fn put(settings: &mut NodeSettings, setting: Setting) {
    match setting {
        Setting::Noop(is_on) => settings.noop = is_on,
        Setting::Election(range) => settings.election_ticks = range,
        Setting::PreVote(is_on) => settings.prevote = is_on,
        Setting::CheckQuorum(is_on) => settings.checkquorum = is_on,
        Setting::Heartbeat(ticks) => settings.heartbeat_ticks = ticks,
        Setting::Backtrack(backtrack) => settings.backtrack = backtrack,
        Setting::Snapshot(entries) => settings.snapshot_entries = entries,
        Setting::Lease(is_on) => settings.lease = is_on,
        Setting::FollowerReads(is_on) => settings.follower_reads = is_on,
        Setting::Delay(..)
        | Setting::Loss(_)
        | Setting::Duplicate(_)
        | Setting::Sync(_)
        | Setting::Burst(_) => {}
        other => panic!("the second Raft does not know {other:?}"),
    }
}
