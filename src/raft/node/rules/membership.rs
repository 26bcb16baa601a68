//! Who counts, who may lead, and when the members may change (diss. 4).
//!
//! Pure decisions: facts in, verdict and reason out.

use super::{RuleName, Rules};
use crate::ids::{Index, NodeId, NodeSet, Term};
use crate::log::Members;
use crate::node::event::{CampaignDenial, ChangeDenial};

/// What a leader knows when it is asked to change the members.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ChangeFacts {
    /// The change before, where it is not committed.
    pub pending: Option<Index>,
    /// The term of the last entry that the leader knows to be committed.
    pub committed: Term,
    /// Its own term.
    pub current: Term,
}

/// Whether a leader may change the members now (`one-change-at-a-time`, `own-term-commit-before-change`).
pub fn may_change(rules: Rules, facts: ChangeFacts) -> Result<(), ChangeDenial> {
    if let Some(index) = facts.pending.filter(|_| rules.holds(RuleName::OneChangeAtATime)) {
        return Err(ChangeDenial::Pending { index });
    }
    if facts.committed != facts.current && rules.holds(RuleName::OwnTermCommitBeforeChange) {
        return Err(ChangeDenial::OwnTerm { term: facts.current });
    }
    Ok(())
}

/// Which members a server goes by: the last ones in its log, committed or not (`config-when-appended`).
pub fn in_force(rules: Rules, last: Members, committed: Members) -> Members {
    if rules.holds(RuleName::ConfigWhenAppended) { last } else { committed }
}

/// Which ones it goes by once the entry is deleted that had them: those before (`config-goes-with-its-entry`).
pub fn after_deletion(rules: Rules, now: Members, before: Members) -> Members {
    if rules.holds(RuleName::ConfigGoesWithItsEntry) { before } else { now }
}

/// Which of these servers count for votes and copies (`only-voters-count`).
pub fn who_counts(rules: Rules, members: Members, of: NodeSet) -> NodeSet {
    if rules.holds(RuleName::OnlyVotersCount) { of.and(members.voters) } else { of }
}

/// Whether a server answers one that speaks to it: whoever that is (`anyone-may-ask`).
pub fn may_ask(rules: Rules, members: Members, from: NodeId) -> bool {
    rules.holds(RuleName::AnyoneMayAsk) || members.voters.contains(from)
}

/// Whether a server may start an election. One that is removed may until it knows that to be committed
/// (`removed-until-committed`): its log can be the only one with which an election is won.
pub fn may_campaign(
    rules: Rules,
    me: NodeId,
    members: Members,
    is_committed: bool,
) -> Result<(), CampaignDenial> {
    if members.voters.contains(me) {
        Ok(())
    } else if members.learners.contains(me) {
        Err(CampaignDenial::Learner)
    } else if members.voters.is_empty() {
        Err(CampaignDenial::New)
    } else if is_committed || !rules.holds(RuleName::RemovedUntilCommitted) {
        Err(CampaignDenial::Removed)
    } else {
        Ok(())
    }
}
