//! Check-quorum: a leader steps down if no majority has replied for an election timeout (diss. 6.2).
//!
//! Without check-quorum, a leader that is cut off keeps accepting commands that it cannot commit. The same setting also
//! makes a server ignore vote requests while it hears from a leader; [`super::prevote`] implements that.

use super::effects::Effects;
use super::event::StepDown;
use super::progress::Progress;
use super::raft_node::RaftNode;
use super::role::RoleState;
use super::rules::prevote;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::rng::SeededRng;

impl RaftNode {
    /// Counts a tick of silence for each follower, and steps down if too few have replied lately.
    pub(super) fn check_quorum(&mut self, rng: &mut SeededRng, effects: &mut Effects) {
        let RoleState::Leader(leadership) = &mut self.state else {
            unreachable!("only a leader checks its quorum");
        };
        leadership.progress.values_mut().for_each(Progress::tick_silence);
        let in_contact = self.with_self(self.recently_active());
        let replies = self.tally(in_contact);
        let (keeps_leading, rule_off) = self.rules.judge(|rules| {
            // With `quorum-keeps-leading` on, a leader stays in office only if a quorum has replied.
            prevote::leads_on(rules, self.tally_under(rules, in_contact))
        });
        // If the node keeps leading only because a rule is off, attribute the tick's later events to that rule.
        effects.rule_off = rule_off;
        if !keeps_leading {
            self.leader = None;
            let why = StepDown::NoQuorum {
                heard: replies.of_others().counted(),
                needed: replies.needed(),
                joint: replies.joint(),
            };
            self.become_follower(why, rng, effects);
        }
    }

    /// The other voters that have replied to this leader within the shortest election timeout.
    pub fn recently_active(&self) -> NodeSet {
        let timeout = self.settings.election_ticks_min();
        let has_replied = |peer: &NodeId| {
            self.progress(*peer).is_some_and(|progress| progress.silent_ticks() < timeout)
        };
        self.voters_among(self.peers().iter().filter(has_replied).collect())
    }

    /// Lets every follower's silence count from zero, because nothing was counted while check-quorum was not in force.
    pub(super) fn forget_silence(&mut self) {
        if let RoleState::Leader(leadership) = &mut self.state {
            leadership.progress.values_mut().for_each(Progress::reset_silence);
        }
    }

    /// Records that a follower has replied, so that it counts towards the leader's quorum.
    pub(super) fn record_contact(&mut self, follower: NodeId) {
        if let Some(progress) = self.progress_mut(follower) {
            progress.reset_silence();
        }
    }
}
