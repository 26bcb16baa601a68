//! Rules for pre-vote and check-quorum (diss. 4.2.3, 6.2, 9.6), as pure functions. They apply only with those settings.

use super::elections::is_up_to_date;
use super::{RuleName, Rules};
use crate::raft::ids::{NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::event::PrevoteDenial;
use crate::raft::node::{Promise, Tally};
use serde::Serialize;

/// A node's last contact with its leader.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
pub struct LeaderContact {
    /// The leader, which may be the node itself.
    pub leader: NodeId,
    /// Ticks of the node's own clock since then.
    #[serde(rename = "ticks")]
    pub ago: u64,
}

/// What a server knows when it receives a pre-vote request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PrevoteFacts {
    /// The term that would begin.
    pub term: Term,
    /// The server's own term.
    pub current: Term,
    /// The leader that the server has recently heard from, if any.
    pub heard: Option<LeaderContact>,
    /// The promise that binds the server, if any.
    pub promise: Option<Promise>,
    /// The end of the server's own log.
    pub mine: LogPosition,
    /// The end of the pre-candidate's log.
    pub theirs: LogPosition,
}

/// Whether a node holds a pre-vote before an election (`ask-before-campaigning`). `is_enabled` is the `prevote`
/// setting.
pub fn asks_first(rules: Rules, is_enabled: bool) -> bool {
    is_enabled && rules.is_on(RuleName::AskBeforeCampaigning)
}

/// Whether a server grants a pre-vote.
pub fn agree(rules: Rules, facts: PrevoteFacts) -> Result<(), PrevoteDenial> {
    if facts.term <= facts.current {
        return Err(PrevoteDenial::OldTerm { mine: facts.current });
    }
    if let Some(contact) = facts.heard {
        return Err(PrevoteDenial::HearsLeader(contact));
    }
    if let Some(promise) = facts.promise {
        return Err(PrevoteDenial::Promised(promise));
    }
    if is_up_to_date(rules, facts.theirs, facts.mine) {
        Ok(())
    } else {
        Err(PrevoteDenial::LogBehind { mine: facts.mine, theirs: facts.theirs })
    }
}

/// Whether a server that hears a leader ignores requests for votes (`leader-stickiness`).
pub fn ignores_requests(rules: Rules) -> bool {
    rules.is_on(RuleName::LeaderStickiness)
}

/// Whether a leader keeps leading (`quorum-keeps-leading`). `replies` counts the leader and the voters that have
/// replied lately.
pub fn leads_on(rules: Rules, replies: Tally) -> bool {
    replies.is_enough() || !rules.is_on(RuleName::QuorumKeepsLeading)
}
