//! Detects faults other than crashes and clean network partitions. Such a fault makes most simple summaries of the
//! cluster unreliable, so [`super::situation`] names the fault instead.

use super::Facts;
use super::blockers::Blocker;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Role;
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use std::cmp::Reverse;
use std::fmt;

/// A fault of a server, of the network or of the timing.
#[derive(Clone, Copy)]
pub(crate) enum Disturbance {
    SlowRoundTrip(SlowRoundTrip),
    /// Never [`Blocker::Down`].
    Blocked(Blocker),
    SlowClock(NodeId),
    FastClock(NodeId),
    ScheduledCrash(NodeId),
    FixedTimeout(NodeId),
    UnreliableNetwork,
    /// A link is cut between two servers that are still connected in some other way.
    PartialCut,
    /// A timer may run out before the next heartbeat has been sent and answered.
    ShortTimeout,
    /// No other summary is certain: the cluster does not run [standard Raft](Facts::is_standard_raft), or a leader is
    /// handing over.
    Irregular,
}

/// Settings with which a candidate's timer can run out before its votes arrive. Displays as a clause that lacks its
/// first word, "a", so that it can also begin a sentence.
#[derive(Clone, Copy)]
pub(crate) struct SlowRoundTrip {
    delay_max: u64,
    sync_ticks: u64,
    /// What latency adds to the shortest round trip to a majority. `None` if no link has a latency.
    latency: Option<u64>,
    timeouts: (u64, u64),
}

impl SlowRoundTrip {
    /// A vote request and its reply each wait for the sender's disk before they travel.
    fn ticks(self) -> u64 {
        2 * (self.delay_max + self.sync_ticks) + self.latency.unwrap_or(0)
    }

    /// Returns two lines that fix the problem: one shortens the round trip, the other lengthens the election timeout.
    pub(crate) fn remedies(self) -> [String; 2] {
        let mut savings = [
            (self.latency.unwrap_or(0), "latency off"),
            (2 * self.delay_max.saturating_sub(1), "set delay 1"),
            (2 * self.sync_ticks, "set sync 0"),
        ];
        savings.sort_by_key(|(ticks, _)| Reverse(*ticks));
        let (mut ticks, mut faster) = (self.ticks(), Vec::new());
        for (saving, statement) in savings {
            if ticks > self.timeouts.0 {
                ticks -= saving;
                faster.push(statement);
            }
        }
        [faster.join("; "), format!("set election {}..{}", 2 * self.ticks(), 4 * self.ticks())]
    }
}

impl fmt::Display for SlowRoundTrip {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ticks = self.ticks();
        if self.latency.is_some() {
            write!(
                f,
                "round trip to a majority can take {ticks} ticks or more, and outlast the election timeout "
            )?;
        } else {
            write!(
                f,
                "round trip (up to {ticks} ticks) can take longer than the election timeout "
            )?;
        }
        match self.timeouts {
            (shortest, longest) if shortest == longest => write!(f, "({shortest})"),
            (shortest, longest) => write!(f, "({shortest}-{longest})"),
        }
    }
}

impl Facts<'_> {
    /// Whether the cluster runs Raft with all of its rules, election timers, settled members and sound disks.
    pub(crate) fn is_standard_raft(&self) -> bool {
        let has_timers = self.view.setup().node.election_ticks.is_some();
        self.has_standard_quorum() && has_timers && self.has_intact_disks()
    }

    pub(in crate::sim::explain) fn has_intact_disks(&self) -> bool {
        self.view.setup().disk_flaw.is_none()
            && self.view.nodes().all(|node| !node.has_lost_disk() && node.damage().is_none())
    }

    /// Whether all rules are on, and a majority means the same to every server that can act on it.
    pub(crate) fn has_standard_quorum(&self) -> bool {
        self.view.rules().all_hold()
            && self.reach.members().joint.is_none()
            && (self.has_original_members() || self.has_settled_members())
    }

    /// Whether the latest configuration is committed, every member that is up has it, and no other server can campaign.
    fn has_settled_members(&self) -> bool {
        let latest = self.reach.members();
        let is_settled = |node: NodeView<'_>| match node.raft() {
            None => true,
            Some(raft) if latest.all().contains(node.id()) => raft.members() == latest,
            Some(raft) => {
                matches!(raft.role(), Role::Follower | Role::Learner)
                    && raft.may_campaign().is_err()
            }
        };
        self.committed_members() == Some(latest) && self.view.nodes().all(is_settled)
    }

    /// Whether no server has ever been added or removed. A refused removal does not count.
    fn has_original_members(&self) -> bool {
        let original = NodeSet::first(self.view.setup().nodes);
        self.view.node_count() == original.len()
            && self.reach.members().voters == original
            && !original.iter().any(|id| self.view.was_removed(id))
    }

    /// Returns one of the current disturbances, or `None` if there are none.
    pub(in crate::sim::explain) fn disturbance(&self) -> Option<Disturbance> {
        let timeouts = self.view.setup().node.election_ticks;
        if let Some(round_trip) = self.slow_round_trip() {
            Some(Disturbance::SlowRoundTrip(round_trip))
        } else if let Some(disturbance) = self.view.nodes().find_map(disturbance_of) {
            Some(disturbance)
        } else if !self.view.network().is_reliable() {
            Some(Disturbance::UnreliableNetwork)
        } else if !self.are_partitions_clean() {
            Some(Disturbance::PartialCut)
        } else if timeouts
            .is_some_and(|(shortest, _)| shortest <= self.round_ticks_without_latency())
        {
            Some(Disturbance::ShortTimeout)
        } else {
            None
        }
    }

    /// Returns `None` if a round trip always fits into the election timeout, or if any server has a fixed timeout or a
    /// changed clock rate. Latency counts only towards the fastest majority, and only while an election is needed.
    pub(in crate::sim::explain) fn slow_round_trip(&self) -> Option<SlowRoundTrip> {
        let view = self.view;
        let timeouts @ (shortest, _) = view.setup().node.election_ticks?;
        let delay_max = view.network().delay_max();
        let latency = if view.network().has_latency() {
            Some(self.shortest_round_trip()?.latency)
        } else {
            None
        };
        let round_trip =
            SlowRoundTrip { delay_max, sync_ticks: view.sync_ticks(), latency, timeouts };
        let follows_setting = |node: NodeView<'_>| {
            node.forced_timeout().is_none() && node.clock_rate() == NORMAL_CLOCK_RATE
        };
        let relevant =
            SlowRoundTrip { latency: latency.filter(|_| self.leader.is_none()), ..round_trip };
        let is_slow = relevant.ticks() > shortest && view.nodes().all(follows_setting);
        if is_slow { Some(round_trip) } else { None }
    }

    fn are_partitions_clean(&self) -> bool {
        !self.view.network().has_cuts()
            || !self.reach.apart().into_iter().any(|group| self.has_cut_within(group))
    }

    /// Whether a link between two existing servers is cut. This tests each link, because a server stays marked as
    /// isolated even after all its links have been healed one by one.
    pub(crate) fn has_cut_link(&self) -> bool {
        self.has_cut_within(NodeSet::first(self.view.node_count() as u64))
    }

    fn has_cut_within(&self, servers: NodeSet) -> bool {
        let network = self.view.network();
        servers.iter().any(|from| servers.iter().any(|to| from != to && network.is_cut(from, to)))
    }

    /// Maximum number of ticks until a leader's next heartbeat has been sent, and answered by all.
    pub(crate) fn round_ticks(&self) -> u64 {
        self.round_ticks_without_latency()
            .saturating_add(self.view.network().round_trip_latency_max())
    }

    /// A lasting latency delays all heartbeats alike, so it leaves the gaps between them as they are.
    fn round_ticks_without_latency(&self) -> u64 {
        let delay = self.view.network().delay_max();
        let parts = [self.view.setup().node.heartbeat_ticks, delay, delay, self.view.sync_ticks()];
        parts.into_iter().fold(0, u64::saturating_add)
    }
}

fn disturbance_of(node: NodeView<'_>) -> Option<Disturbance> {
    if let Some(blocker) = Blocker::of(node).find(|it| !matches!(it, Blocker::Down(_))) {
        return Some(Disturbance::Blocked(blocker));
    }
    let candidates = [
        (node.clock_rate() < NORMAL_CLOCK_RATE, Disturbance::SlowClock(node.id())),
        (node.clock_rate() > NORMAL_CLOCK_RATE, Disturbance::FastClock(node.id())),
        (node.scheduled_crash().is_some(), Disturbance::ScheduledCrash(node.id())),
        (node.forced_timeout().is_some(), Disturbance::FixedTimeout(node.id())),
    ];
    candidates.into_iter().find(|(applies, _)| *applies).map(|(_, disturbance)| disturbance)
}
