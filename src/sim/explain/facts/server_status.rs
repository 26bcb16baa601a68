//! Server status: membership, election timer and waiting requests.

use super::Facts;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::{HardState, Members};
use crate::raft::node::event::words::ticks;
use crate::raft::node::{Role, RuleName};
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::claim::Claim;
use std::fmt;
use strum::IntoStaticStr;

/// A server's membership according to its own log. The last three variants say why that log does not list the server,
/// based on the state of the whole cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
pub enum MemberStatus {
    Voter,
    Learner,
    /// It is a member, but its log does not show that yet: it has just been added, or has lost its disk.
    Joining,
    Removed,
    /// It was started, but never added.
    Outside,
}

/// The state of an election timer: when it runs out unless it is reset, or why it will not. Displays as a clause.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
pub enum TimerStatus {
    /// After this many ticks; `exact` unless its clock runs fast or slow.
    RunsOut {
        after: u64,
        exact: bool,
    },
    Paused,
    ClockStopped,
    Down,
    Leads,
    /// Its membership does not let it start elections.
    NoVote(MemberStatus),
    /// The setting `election` is off.
    Off,
}

impl fmt::Display for MemberStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Voter => "is a voter, as far as it knows",
            Self::Learner => "is a learner, as far as it knows",
            Self::Joining => "is a member, but its own log does not say so yet",
            Self::Removed => "was removed",
            Self::Outside => "is not a member",
        })
    }
}

impl fmt::Display for TimerStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::RunsOut { after, exact } => {
                let about = if *exact { "" } else { "about " };
                write!(f, "its election timer runs out in {about}{}", ticks(*after))
            }
            Self::Paused => f.write_str("its election timer is paused too"),
            Self::ClockStopped => f.write_str("its clock is stopped, and so is its election timer"),
            Self::Down => f.write_str("it has no election timer while it is down"),
            Self::Leads => f.write_str("it has no election timer while it leads"),
            Self::NoVote(membership) => {
                write!(f, "it has no election timer, because it {membership}")
            }
            Self::Off => f.write_str("election timers are off"),
        }
    }
}

impl Facts<'_> {
    pub fn membership(&self, node: NodeView<'_>) -> MemberStatus {
        let id = node.id();
        let members = node.members();
        let membership = if members.voters.contains(id) {
            MemberStatus::Voter
        } else if members.learners.contains(id) {
            MemberStatus::Learner
        } else if self.reach.members().all().contains(id) {
            MemberStatus::Joining
        } else if self.view.was_removed(id) {
            MemberStatus::Removed
        } else {
            MemberStatus::Outside
        };
        self.claimed(membership, |membership| Claim::Membership(id, membership))
    }

    /// Whether a server's removal is committed, whatever its own log says.
    pub(crate) fn is_removed(&self, id: NodeId) -> bool {
        let excludes_server =
            |members: Members| !members.voters.is_empty() && !members.all().contains(id);
        let is_removed = self.view.was_removed(id)
            && excludes_server(self.reach.members())
            && self.committed_members().is_some_and(excludes_server);
        if is_removed {
            self.claim(|| Claim::Out(id));
        }
        is_removed
    }

    /// Whether a server's own log has it as a voter, although its removal is committed or its addition was discarded. It
    /// cannot win, because the others have later entries in their logs.
    pub(crate) fn is_outsider(&self, node: NodeView<'_>) -> bool {
        node.raft().is_some_and(|raft| raft.members().voters.contains(node.id()))
            && (self.is_removed(node.id()) || self.has_discarded_addition(node))
    }

    /// Whether the entry that adds a server is in its own log, but can never be committed: an entry from a later term has
    /// been committed without it.
    pub(crate) fn has_discarded_addition(&self, node: NodeView<'_>) -> bool {
        let is_overtaken = |&(holder, through): &(NodeId, Index)| {
            let term = self.view.node(holder).and_then(|it| it.log().term_at(through));
            term > Some(node.log().last().term)
        };
        self.is_not_added(node.id())
            && node.members().all().contains(node.id())
            && self.committed.logs.iter().any(is_overtaken)
    }

    /// Whether a member has restarted after losing its disk, and has got nothing back yet.
    pub(crate) fn has_forgotten_all(&self, node: NodeView<'_>) -> bool {
        node.has_lost_disk()
            && node.is_up()
            && node.log().last_index() == Index::ZERO
            && (node.hard_state() == HardState::default() || self.committed() > Index::ZERO)
            && self.reach.members().all().contains(node.id())
    }

    /// Whether a server was never added, or its addition was overwritten before it was committed.
    pub(crate) fn is_not_added(&self, id: NodeId) -> bool {
        let latest = self.reach.members().all();
        // With a rule off, an older leader may still commit the addition, as in Figure 10.
        let has_other_leader = || self.leaders().any(|leader| leader.members().all().contains(id));
        !latest.is_empty()
            && !latest.contains(id)
            && (self.view.rules().all_hold() || !has_other_leader())
            && !self.view.was_removed(id)
            && !self.is_member_in_any_committed_log(id)
    }

    /// Whether the server's current configuration is the one in its log entry at index `change`.
    pub(crate) fn is_in_force(&self, node: NodeView<'_>, change: Index) -> bool {
        let is_in_force = node.members() == node.members_at(change);
        self.claim(|| Claim::InForce(node.id(), change, is_in_force));
        is_in_force
    }

    /// Returns a server whose later configuration omits `node`, if `node` is up and still believes that it is a member.
    pub(crate) fn left_out_by(&self, node: NodeView<'_>) -> Option<NodeId> {
        let id = node.id();
        let believes_it_is_member = node.raft()?.members().all().contains(id);
        if !believes_it_is_member || self.reach.members().all().contains(id) {
            return None;
        }
        let authority = self.reach.authority().server();
        self.claim(|| Claim::LeftOut { server: id, by: authority });
        Some(authority)
    }

    /// The state of a server's election timer.
    pub fn timer(&self, node: NodeView<'_>) -> TimerStatus {
        self.claimed(self.timer_status(node), |status| Claim::Timer(node.id(), status))
    }

    fn timer_status(&self, node: NodeView<'_>) -> TimerStatus {
        let Some(raft) = node.raft() else {
            return TimerStatus::Down;
        };
        if let Some(timer) = node.election_timer() {
            if node.is_paused() {
                return TimerStatus::Paused;
            }
            let exact = node.clock_rate() == NORMAL_CLOCK_RATE;
            return match node.global_ticks(timer.left) {
                Some(after) => TimerStatus::RunsOut { after, exact },
                None => TimerStatus::ClockStopped,
            };
        }
        if raft.role() == Role::Leader {
            return TimerStatus::Leads;
        }
        let membership = self.membership(node);
        let would_campaign_with_timer =
            raft.may_campaign().is_ok() && raft.settings().election_ticks.is_none();
        if membership == MemberStatus::Voter || would_campaign_with_timer {
            TimerStatus::Off
        } else {
            TimerStatus::NoVote(membership)
        }
    }

    /// Words a time that a server's own clock has yet to count.
    pub(crate) fn own_ticks(&self, node: NodeView<'_>, number: u64) -> String {
        let is_own = node.is_paused() || node.clock_rate() != NORMAL_CLOCK_RATE;
        if is_own && !self.view.is_replay() {
            format!("{number} of its own ticks")
        } else {
            ticks(number)
        }
    }

    /// Ticks until a server's election timer runs out; `None` if it will not.
    pub fn runs_out_in(&self, node: NodeView<'_>) -> Option<u64> {
        match self.timer(node) {
            TimerStatus::RunsOut { after, .. } => Some(after),
            _ => None,
        }
    }

    /// Local ticks until check-quorum makes a leader step down if no more replies arrive, and the voters whose replies
    /// could postpone that. `None` if check-quorum cannot make it step down.
    pub fn steps_down(&self, leader: NodeView<'_>) -> Option<(u64, NodeSet)> {
        let raft = leader.raft().filter(|raft| raft.settings().checks_quorum())?;
        // A paused leader's clock does not run, and the replies queued for it will count when it resumes.
        if leader.is_paused() {
            return None;
        }
        // With `alive-or-not` off, silent servers stop counting, so the required majority shrinks.
        let rules = raft.rules();
        if !rules.is_on(RuleName::QuorumKeepsLeading) || !rules.is_on(RuleName::AliveOrNot) {
            return None;
        }
        let other_voters = raft.tally(NodeSet::from_iter([raft.id()])).of_others();
        // For each other voter: the ticks since its last reply, and its id.
        let mut silences = Vec::new();
        for voter in other_voters.voters().iter() {
            if let Some(progress) = raft.progress(voter) {
                silences.push((progress.silent_ticks(), voter));
            }
        }
        silences.sort_unstable();
        // The most recently heard voters come first. The leader steps down when the one that completes its quorum has
        // been silent for too long.
        let is_enough = |count| {
            other_voters.of(silences[..count].iter().map(|(_, voter)| *voter).collect()).is_enough()
        };
        let deciding_position =
            (0..=silences.len()).find(|count| is_enough(*count))?.checked_sub(1)?;
        let (deciding_silence, _) = silences[deciding_position];
        let ticks_left =
            raft.settings().election_ticks_min().saturating_sub(deciding_silence).max(1);
        self.claim(|| Claim::StepsDown(raft.id(), ticks_left));
        silences.retain(|(silence, _)| *silence >= deciding_silence);
        Some((ticks_left, silences.iter().map(|(_, voter)| *voter).collect()))
    }

    /// The number of requests of any kind that wait at a server.
    pub(crate) fn requests_at(&self, node: NodeView<'_>) -> usize {
        let count = node.waiting().count() + node.transfers_waiting() + node.reads().count();
        self.claimed(count, |count| Claim::Waiting(node.id(), count))
    }

    /// Describes the disk that a crashed server has left behind: intact, empty or unreadable.
    pub fn left_behind(&self, node: NodeView<'_>) -> &'static str {
        let has_no_hard_state = node.hard_state() == HardState::default();
        match node.damage() {
            Some(_) => "its disk is damaged: it cannot restart",
            None if has_no_hard_state && node.log().last_index() == Index::ZERO => {
                "its disk is empty"
            }
            None => "its disk is kept",
        }
    }
}
