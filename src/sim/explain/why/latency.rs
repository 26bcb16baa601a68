//! The reasons that latency adds to other answers. Without latency, it adds none.

use super::{Answer, AnswerContext};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::event::words::ticks;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::latency::RoundTrip;
use crate::sim::explain::wording::latency::tick_range;

fn round_trip_clause(cx: &AnswerContext<'_>, id: NodeId, round_trip: RoundTrip) -> String {
    let RoundTrip { voters, ticks, .. } = round_trip;
    let is_spare = |voter| {
        cx.facts.reach.tally(id).of(voters.difference(NodeSet::from_iter([voter]))).is_enough()
    };
    let among = if voters.iter().any(is_spare) { "among " } else { "" };
    let (voters, time) = (voters.listed(), tick_range(ticks));
    format!("a round trip from {id} to its fastest majority ({among}{voters}) takes {time}")
}

/// Says how long a leader waits for a majority.
pub(super) fn add_round_trip(cx: &AnswerContext<'_>, leader: NodeId, answer: &mut Answer) {
    if let Some(round_trip) = cx.facts.round_trip(leader) {
        let clause = round_trip_clause(cx, leader, round_trip);
        answer.add_reason(format!("{clause}, so a new write takes at least that long"));
    }
}

/// Says if a server's timer must, or may, run out before a majority's votes arrive.
pub(super) fn add_slow_election(cx: &AnswerContext<'_>, node: NodeView<'_>, answer: &mut Answer) {
    let id = node.id();
    let Some(round_trip) = cx.facts.round_trip(id) else { return };
    let clause = round_trip_clause(cx, id, round_trip);
    if let Some(too_slow) = cx.facts.too_slow_for_new_election(node) {
        let timeout = too_slow.longest_timeout;
        answer.add_reason(format!(
            "{id} cannot win a new election: {clause}, and its election timeout is at most {timeout}"
        ));
    } else if cx.facts.may_time_out_first(node) {
        answer.add_reason(format!(
            "{clause}, so in a new election its timer may run out before the votes arrive"
        ));
    }
}

/// Names the latency of a link, if it has one.
pub(super) fn add_link(cx: &AnswerContext<'_>, from: NodeId, to: NodeId, answer: &mut Answer) {
    let latency = cx.facts.view.network().latency(from, to);
    if latency > 0 {
        answer.add_reason(format!(
            "latency adds {} to each new message from {from} to {to}",
            ticks(latency)
        ));
    }
}
