//! Places a read's sentence in the summary, and describes leases.

use super::read_steps::ReadReport;
use crate::raft::node::event::words::{joined, ticks};
use crate::raft::node::rules::reads::LEASE_RULES;
use crate::raft::node::{NoLease, RuleName};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::reads::TooSlowForLease;
use crate::sim::explain::facts::situation::{LeaderNews, Situation};

/// Adds the sentences about reads to those about the situation. They replace those that matter less.
pub(super) fn add_reads(
    facts: &Facts<'_>,
    situation: Situation<'_>,
    read: Option<&ReadReport>,
    sentences: &mut Vec<String>,
) {
    if let Some(read) = read {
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
        sentences.push(read.sentence.clone());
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

/// How much drift a leader's lease tolerates, and which voters' clocks use that up. Empty if it holds none, has no
/// followers, or lacks a rule on which the margin rests.
pub(crate) fn describe_lease_margin(facts: &Facts<'_>, leader: NodeView<'_>) -> Vec<String> {
    let has_margin = LEASE_RULES.iter().all(|rule| facts.view.rules().is_on(*rule))
        && leader.members().voters.iter().any(|voter| voter != leader.id());
    let Some(raft) = leader.raft().filter(|it| has_margin && it.lease().is_some()) else {
        return Vec::new();
    };
    let (id, lease, promise) =
        (leader.id(), raft.settings().lease_ticks(), raft.settings().election_ticks_min());
    let percent = (u128::from(promise - lease) * 100).div_ceil(lease.into());
    let mut reasons = vec![format!(
        "{id}'s lease lasts {}, and its followers refuse votes for {promise}: a drift uses up that margin if their clocks run {percent}% faster than {id}'s",
        ticks(lease)
    )];
    let fast = facts.servers_where(|node| {
        let times =
            |node: NodeView<'_>, ticks: u64| u128::from(node.clock_rate()) * u128::from(ticks);
        node.is_running() && node.clock_rate() > 0 && times(node, lease) >= times(leader, promise)
    });
    let fast = fast.intersection(leader.members().voters);
    if !fast.is_empty() {
        reasons.push(format!(
            "{id} cannot know it, but the drift is at least that large at {}",
            joined(fast)
        ));
    }
    reasons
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
