//! Joint consensus: replaces any number of voters in one change (§6).
//!
//! If servers switched straight from the old voters to the new, each set could decide without the other. So the change
//! takes two entries. Under the first, `C_old,new`, every decision needs a majority of each set: see [`super::Tally`]. Once
//! that entry is committed, no server without it can be elected, and the leader appends the second, `C_new`.
//!
//! A server adopts, stores and rolls back both like any configuration, as [`super::membership`] describes.

use super::effects::Effects;
use super::event::{ChangeDenial, JointStep};
use super::raft_node::{ProposeError, RaftNode};
use super::rules::{RuleName, membership};
use crate::raft::ids::NodeSet;
use crate::raft::log::wire::{encode_members, members_of};
use crate::raft::log::{LogPosition, Members};

impl RaftNode {
    /// Proposes that `voters` replace the voters, and returns the position of `C_old,new` in the log. The node appends
    /// `C_new` by itself, and the change is complete once that is committed. Without `no-direct-switch`, it appends only
    /// `C_new`, at once.
    pub fn change_voters(
        &mut self,
        voters: NodeSet,
        effects: &mut Effects,
    ) -> Result<LogPosition, ProposeError> {
        let rule_off = self.check_change_of_voters(voters)?;
        let (members, direct_switch) =
            self.rules.judge(|rules| membership::first_step(rules, self.members(), voters));
        effects.rule_off = rule_off.or(direct_switch);
        let index = self.append_and_replicate(&encode_members(members), effects);
        if members.joint.is_none() {
            // Without the old voters, more entries may be on a majority.
            self.commit_after_change(effects);
        }
        self.finish(effects);
        Ok(LogPosition { index, term: self.hard_state.term })
    }

    /// Checks that [`Self::change_voters`] would accept `voters`. Returns any disabled rule that would refuse them.
    pub(crate) fn check_change_of_voters(
        &self,
        voters: NodeSet,
    ) -> Result<Option<RuleName>, ProposeError> {
        let rule_off = self.check_may_change()?;
        if voters.is_empty() {
            Err(ProposeError::Members(ChangeDenial::NoVoters))
        } else if voters == self.members().voters {
            Err(ProposeError::Members(ChangeDenial::SameVoters))
        } else {
            Ok(rule_off)
        }
    }

    /// The voters that `C_new` removes, while that is the latest configuration and the node does not know it to be
    /// committed. A leader still sends to them, without counting them. Otherwise they would never hear of `C_new`, and
    /// would depose one leader after another. This is Granary's addition: in diss. 4.2.3, they get nothing more.
    pub fn outgoing(&self) -> NodeSet {
        let joint = self.uncommitted_change().and_then(|index| self.members_at(index.prev()).joint);
        joint.map_or(NodeSet::EMPTY, |joint| joint.old.difference(joint.new))
    }

    /// Which step of a change by joint consensus it is to append this configuration, if any.
    #[cold]
    pub(super) fn joint_step(&self, payload: &[u8]) -> Option<JointStep> {
        if members_of(payload)?.joint.is_some() {
            return Some(JointStep::Begin);
        }
        let step =
            if self.uncommitted_change().is_some() { JointStep::EarlyEnd } else { JointStep::End };
        self.membership.latest().joint.map(|_| step)
    }

    /// Takes the steps that a leader takes unprompted, if they are due.
    #[inline(never)]
    pub(super) fn continue_joint_change(&mut self, effects: &mut Effects) {
        if self.is_leading() {
            self.leave_joint_if_due(effects);
            self.release_outgoing(effects);
        }
    }

    fn leave_joint_if_due(&mut self, effects: &mut Effects) {
        let Members { learners, joint: Some(joint), .. } = self.membership.latest() else {
            return;
        };
        let facts = self.change_facts();
        let (is_due, rule_off) =
            self.rules.judge(|rules| membership::may_leave_joint(rules, facts));
        if !is_due {
            return;
        }
        effects.rule_off = rule_off;
        // With a rule off, this input may have appended other entries, and one save must have them all.
        let unsaved = self.saves.entries.first_index();
        let index = self.append(&encode_members(Members::new(joint.new, learners)), effects);
        effects.rule_off = None;

        self.replicate(unsaved.unwrap_or(index), effects);
        // Without the old voters, more entries may be on a majority.
        self.commit_after_change(effects);
    }

    /// Once `C_new` is committed, tells the outgoing voters so, and stops sending to them.
    fn release_outgoing(&mut self, effects: &mut Effects) {
        let released = self.peers().difference(self.replication_group());
        if !released.is_empty() {
            self.send_heartbeats_to(released, effects);
            self.regroup_followers();
        }
    }
}
