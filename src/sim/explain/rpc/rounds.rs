//! Describes what a heartbeat and its reply mean for a waiting read, or for a lease (diss. 6.4). No event reports a
//! confirmation that leaves a majority incomplete, so this compares the leader's counts before and after the reply.

use super::{Delivery, Importance, RpcRow};
use crate::raft::node::event::words::ticks;
use crate::raft::transport::{AppendOutcome, Message};
use crate::sim::explain::facts::reads::awaited_rounds;

/// Names the read for which a heartbeat was sent, if that read still waits.
pub(super) fn heartbeat_row(delivery: &Delivery<'_>) -> Option<RpcRow> {
    let Message::RoundHeartbeat { round, .. } = delivery.envelope.message else { return None };
    let view = delivery.step.before;
    let leader = view.node(delivery.envelope.from)?;
    let (_, read) = awaited_rounds(view, leader).find(|(awaited, _)| *awaited == round)?;
    let text = format!("{} asks for a confirmation, for the read ({read})", leader.id());
    (leader.hard_state().term == delivery.envelope.term)
        .then(|| RpcRow::new(Importance::Decisive, text))
}

/// Says what a reply does for the reads that wait at its receiver, and for its lease.
pub(super) fn reply_rows(delivery: &Delivery<'_>) -> impl Iterator<Item = RpcRow> {
    let texts = [describe_for_read(delivery), describe_for_lease(delivery)];
    texts.into_iter().flatten().map(|text| RpcRow::new(Importance::Decisive, text))
}

fn describe_for_read(delivery: &Delivery<'_>) -> Option<String> {
    let follower = delivery.envelope.from;
    let reads: Vec<_> = awaited_rounds(delivery.step.before, delivery.before).collect();
    let (_, oldest) = reads.iter().min()?;
    let answered = match delivery.envelope.message {
        Message::RoundReply { round, .. } => round,
        // While a read waits, every heartbeat carries a round. So one without a round is older than all of them.
        Message::AppendEntriesReply(reply)
            if reply.outcome == (AppendOutcome::Accepted { match_index: reply.prev_index }) =>
        {
            0
        }
        _ => return None,
    };
    let Some((round, read)) = reads.iter().filter(|(round, _)| *round <= answered).max() else {
        return Some(format!("the heartbeat was sent too early to count for the read ({oldest})"));
    };
    let old = delivery.before.raft()?.round_tally(*round);
    let new = delivery.after.raft()?.round_tally(*round);
    Some(if old.counted().contains(follower) {
        format!("{follower} has already confirmed the read ({read})")
    } else if new.counted().contains(follower) {
        format!("{follower} confirms the read ({read}): {new}, {} needed", new.needs())
    } else if old.voters().contains(follower) {
        return None;
    } else {
        format!("{follower} has no vote, so it cannot confirm the read ({read})")
    })
}

fn describe_for_lease(delivery: &Delivery<'_>) -> Option<String> {
    let Message::RoundReply { round, .. } = delivery.envelope.message else { return None };
    let (follower, leader) = (delivery.envelope.from, delivery.envelope.to);
    let (before, after) = (delivery.before.raft()?, delivery.after.raft()?);
    let old_round = before.lease().map(|lease| lease.round);
    if let Some(lease) = after.lease().filter(|lease| Some(lease.round) > old_round) {
        let verb = if old_round.is_some() { "renews its" } else { "gets a" };
        return Some(format!("{leader} {verb} lease, for {}", ticks(lease.left)));
    }
    let (old, new) = (before.round_tally(round), after.round_tally(round));
    (after.settings().lease && new.counted() != old.counted())
        .then(|| format!("{follower} confirms that {leader} leads: {new}, {} needed", new.needs()))
}
