//! Describes the hint in a rejection, with which a leader lowers `nextIndex` by more than Figure 2's one entry (§5.3).

use super::{Delivery, Importance, RpcRow};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::event::{AppendDenial, words};
use crate::raft::node::{Backtrack, Event};
use crate::raft::transport::AppendOutcome;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{Fact, MessageSummary};

/// Describes the hint in the receiver's reply, if it can save the leader a round trip.
pub(super) fn hint_row(delivery: &Delivery<'_>, reply: MessageSummary) -> Option<RpcRow> {
    let AppendOutcome::Refused { conflict_term, conflict_first } = reply.append_outcome()? else {
        return None;
    };
    let rejected = delivery.find(|event| match event {
        Event::AppendRefused { prev, why, .. }
            if !matches!(why, AppendDenial::StaleTerm { .. }) =>
        {
            Some(prev.index)
        }
        _ => None,
    })?;
    if conflict_first >= rejected || delivery.step.before.setup().node.backtrack == Backtrack::One {
        return None;
    }
    let hint = match conflict_term {
        Term::ZERO if conflict_first == Index::FIRST => "log is empty".to_owned(),
        Term::ZERO => format!("log ends at #{}", conflict_first.prev()),
        term => format!("{} all have term {term}", words::entries(conflict_first, rejected)),
    };
    Some(RpcRow::new(
        Importance::Hint,
        format!("its hint: {}'s {hint} (§5.3)", delivery.envelope.to),
    ))
}

/// Describes a jump of `nextIndex`, both where the leader handles the rejection and where its next append arrives,
/// unless `nextIndex` has changed again by then.
pub(super) fn jump_row(delivery: &Delivery<'_>) -> Option<RpcRow> {
    let envelope = delivery.envelope;
    if let Some(append) = envelope.message.as_append() {
        let progress = delivery.step.after.node(envelope.from)?.progress(envelope.to)?;
        if progress.next_index != append.prev.index.next() {
            return None;
        }
        describe_jump(delivery.step.sending, envelope.to, |_| Some(append.prev.term))
    } else {
        describe_jump(delivery.step.events, envelope.from, |index| {
            delivery.before.log().term_at(index)
        })
    }
}

/// `leader_term_at` gives the term of the entry that the leader checks next.
fn describe_jump(
    events: &[ClusterEvent],
    follower: NodeId,
    leader_term_at: impl Fn(Index) -> Option<Term>,
) -> Option<RpcRow> {
    events.iter().find_map(|event| {
        let Fact::Node(Event::BackedOff { peer, from, to, conflict_term }) = event.fact else {
            return None;
        };
        let leader = event.node.filter(|_| peer == follower && to < from.prev())?;
        let passed = words::entries(to, from.prev());
        let reason = match conflict_term {
            Term::ZERO => format!("{follower} lacked {passed}"),
            // The jump ends at the entries of that term that both logs share.
            term if leader_term_at(to.prev()) == Some(term) => {
                format!("{leader}'s term {term} ends at #{}", to.prev())
            }
            term => format!("{follower}'s {passed} had term {term}"),
        };
        let text = format!("nextIndex jumped: {reason} (§5.3)");
        Some(RpcRow::new(Importance::Hint, text))
    })
}
