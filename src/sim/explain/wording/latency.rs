//! Puts the [facts about latency](crate::sim::explain::facts::latency) into words.

use crate::raft::ids::NodeId;
use crate::raft::node::event::words::ticks;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::latency::TooSlow;

/// `8 ticks`, or `8-12 ticks`.
pub(in crate::sim::explain) fn tick_range((fewest, most): (u64, u64)) -> String {
    if fewest == most { ticks(most) } else { format!("{fewest}-{most} ticks") }
}

/// The sentence about the time that a new write takes.
pub(super) fn describe_write_time(facts: &Facts<'_>) -> Option<String> {
    let time = tick_range(facts.write_ticks()?);
    Some(if facts.view.sync_ticks() == 0 {
        format!("A write takes {time}: a round trip to the fastest majority.")
    } else {
        format!("A write takes {time}: a sync, and a round trip to a majority.")
    })
}

/// The sentence that follows one about this leader.
pub(super) fn describe_round_trip(facts: &Facts<'_>, leader: NodeId) -> Option<String> {
    let time = tick_range(facts.round_trip(leader)?.ticks);
    Some(format!("A round trip to its fastest majority takes {time}."))
}

pub(super) fn describe_slow_candidate(facts: &Facts<'_>, node: NodeView<'_>) -> Option<String> {
    let TooSlow { round_trip, longest_timeout } = facts.too_slow_to_win(node)?;
    Some(format!(
        "{} cannot win: a round trip to a majority takes {}, and its timeout at most {longest_timeout}.",
        node.id(),
        tick_range(round_trip.ticks)
    ))
}
