//! Rules for membership changes (§6, diss. 4), as pure functions.

use super::{RuleName, Rules};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{Joint, Members};
use crate::raft::node::event::{CampaignDenial, ChangeDenial};

/// What a leader knows when it is asked to change the members.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ChangeFacts {
    /// The index of the previous change, if it is not committed.
    pub pending: Option<Index>,
    /// The term of the last entry that the leader knows to be committed.
    pub committed: Term,
    /// Its own term.
    pub current: Term,
}

/// Whether a leader may change the members now (`one-change-at-a-time`, `own-term-commit-before-change`).
pub fn may_change(rules: Rules, facts: ChangeFacts) -> Result<(), ChangeDenial> {
    if let Some(index) = facts.pending
        && rules.is_on(RuleName::OneChangeAtATime)
    {
        return Err(ChangeDenial::Pending { index });
    }
    if facts.committed != facts.current && rules.is_on(RuleName::OwnTermCommitBeforeChange) {
        return Err(ChangeDenial::OwnTerm { term: facts.current });
    }
    Ok(())
}

/// The configuration with which a leader begins to replace its voters (`no-direct-switch`).
pub fn first_step(rules: Rules, members: Members, voters: NodeSet) -> Members {
    let joint = members.joined_with(voters);
    if rules.is_on(RuleName::NoDirectSwitch) { joint } else { Members::new(voters, joint.learners) }
}

/// Whether a leader whose latest configuration is `C_old,new` appends `C_new` now (`joint-commits-first`,
/// `own-term-commit-before-change`).
pub fn may_leave_joint(rules: Rules, facts: ChangeFacts) -> bool {
    (facts.pending.is_none() || !rules.is_on(RuleName::JointCommitsFirst))
        && (facts.committed == facts.current || !rules.is_on(RuleName::OwnTermCommitBeforeChange))
}

/// The two sets that each need a majority of their own, if the configuration is joint (`both-majorities`).
pub fn separate_majorities(rules: Rules, members: Members) -> Option<Joint> {
    members.joint.filter(|_| rules.is_on(RuleName::BothMajorities))
}

/// The configuration that a server uses: the latest in its log, committed or not (`config-when-appended`).
pub fn in_force(rules: Rules, latest: Members, committed: Members) -> Members {
    if rules.is_on(RuleName::ConfigWhenAppended) { latest } else { committed }
}

/// The configuration after its entry is deleted: the previous one (`config-goes-with-its-entry`).
pub fn after_deletion(rules: Rules, current: Members, previous: Members) -> Members {
    if rules.is_on(RuleName::ConfigGoesWithItsEntry) { previous } else { current }
}

/// Those of `servers` that count towards a majority (`only-voters-count`).
pub fn who_counts(rules: Rules, members: Members, servers: NodeSet) -> NodeSet {
    if rules.is_on(RuleName::OnlyVotersCount) {
        servers.intersection(members.voters)
    } else {
        servers
    }
}

/// Whether a server handles a message from `from`: always, even from a non-member (`anyone-may-ask`).
pub fn may_ask(rules: Rules, members: Members, from: NodeId) -> bool {
    rules.is_on(RuleName::AnyoneMayAsk) || members.voters.contains(from)
}

/// Whether a server may start an election. A removed server still may, until it knows that its removal is committed
/// (`removed-until-committed`), because no other server's log may be up-to-date enough to win.
pub fn may_campaign(
    rules: Rules,
    me: NodeId,
    members: Members,
    is_last_change_committed: bool,
) -> Result<(), CampaignDenial> {
    if members.voters.contains(me) {
        Ok(())
    } else if members.learners.contains(me) {
        Err(CampaignDenial::Learner)
    } else if members.voters.is_empty() {
        Err(CampaignDenial::New)
    } else if is_last_change_committed || !rules.is_on(RuleName::RemovedUntilCommitted) {
        Err(CampaignDenial::Removed)
    } else {
        Ok(())
    }
}
