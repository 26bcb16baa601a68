//! Sentences about reads: what one waits for, who would answer it by a lease, and why a leader has none.

use crate::raft::node::event::words::{count, ticks};
use crate::raft::node::{NoLease, RuleName, Tally};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::reads::{IndexStage, LeaderWait, ReadWait, TooSlowForLease};
use crate::sim::explain::facts::situation::{LeaderNews, Situation};

/// Adds the sentences about reads to those about the situation. They replace those that matter less.
pub(super) fn add_reads(facts: &Facts<'_>, situation: Situation<'_>, sentences: &mut Vec<String>) {
    if let Some(wait) = facts.read_wait() {
        match situation {
            Situation::Led { .. }
            | Situation::Repaired(_)
            | Situation::OldEntries { .. }
            | Situation::Surplus { .. }
            | Situation::Write { entry: None, .. } => sentences.clear(),
            // An election is over soon, and its count is what changes.
            Situation::Candidate { .. } | Situation::Rivals { .. } => {}
            _ => sentences.truncate(1),
        }
        sentences.extend(describe_wait(wait));
    } else if let Some(problem) = describe_lease_problem(facts) {
        sentences.truncate(usize::from(!matches!(situation, Situation::Led { .. })));
        sentences.push(problem);
    } else if let Some(leader) = facts.lease_holder() {
        if matches!(
            situation,
            Situation::Led { news: LeaderNews::Agreed | LeaderNews::Idle, .. }
                | Situation::MinorityLeader { .. }
        ) {
            sentences.truncate(1);
        }
        sentences.push(format!("{leader} has a lease, so it answers reads at once."));
    }
}

/// The sentence about a lease that has outlived its leadership, or that the leader cannot get.
pub(crate) fn describe_lease_problem(facts: &Facts<'_>) -> Option<String> {
    if let Some((holder, leader)) = facts.outlived_lease() {
        return Some(format!("{} still has a lease, although {} leads.", holder.id(), leader.id()));
    }
    let TooSlowForLease { leader, length, round_trip } = facts.too_slow_for_lease()?;
    Some(format!(
        "{leader} has no lease: a lease lasts {}, but a round trip takes at least {round_trip}.",
        ticks(length)
    ))
}

fn describe_wait(wait: ReadWait) -> Vec<String> {
    match wait {
        ReadWait::AtLeader(LeaderWait::OwnTerm { leader, needs_write }) => vec![
            format!("A read waits until {leader} commits an entry from its own term."),
            if needs_write {
                "That takes a new write.".to_owned()
            } else {
                format!("Until then, {leader} may be behind.")
            },
        ],
        ReadWait::AtLeader(LeaderWait::Round(replies)) => {
            let leader = replies.server();
            let confirmations =
                count(replies.counted().len() as u64, "confirmation", "confirmations");
            let own = if replies.counted().iter().eq([leader]) { ": its own" } else { "" };
            vec![
                format!(
                    "A read waits until {} confirm that {leader} still leads.",
                    majority(replies)
                ),
                format!("{leader} has {confirmations}{own}."),
            ]
        }
        ReadWait::Index { follower, leader, stage } => vec![
            format!("A read at {follower} waits for {leader}'s read index."),
            match stage {
                IndexStage::Asking => format!("The request has yet to reach {leader}."),
                IndexStage::AtLeader(LeaderWait::OwnTerm { .. }) => {
                    format!("First, {leader} must commit an entry from its own term.")
                }
                IndexStage::AtLeader(LeaderWait::Round(replies)) => {
                    format!("First, {} must confirm that {leader} still leads.", majority(replies))
                }
                IndexStage::Replying => format!("{leader} has replied."),
                IndexStage::Lost => "No reply will come.".to_owned(),
            },
        ],
        ReadWait::Apply { follower, index } => {
            vec![format!("A read waits until {follower} has applied #{index}, its read index.")]
        }
    }
}

fn majority(replies: Tally) -> String {
    if replies.is_joint() {
        return "both majorities".to_owned();
    }
    format!("{} of {}", replies.needed(), replies.voters().len())
}

/// Why a leader holds no lease, with the rule that decides it. `None` if it holds one, or leases are off.
pub(crate) fn missing_lease(leader: NodeView<'_>) -> Option<(RuleName, String)> {
    let raft = leader.raft()?;
    Some(match raft.check_lease().err()? {
        NoLease::NotApplicable => return None,
        NoLease::HandedOver => {
            (RuleName::TransferEndsLease, "it has sent TimeoutNow in this term".to_owned())
        }
        NoLease::NoOwnCommit => (
            RuleName::ReadsAfterOwnCommit,
            "it has not committed an entry from its own term".to_owned(),
        ),
        NoLease::NoRound => {
            (RuleName::LeaseFromSending, "no majority has answered a round for one yet".to_owned())
        }
        NoLease::RunOut => {
            let length = ticks(raft.settings().lease_ticks());
            (
                RuleName::LeaseFromSending,
                format!("no majority has answered a round from the last {length} of its clock"),
            )
        }
    })
}
