//! Sums up a row that stands for a series of events: rejections, delays, or requests that get no answer.

use super::RowContext;
use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::node::event::words::count;
use crate::raft::text::join_with;
use crate::session::Simulation;
use crate::session::feed::retries::is_lasting_loss;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::wording::Circumstances;
use crate::sim::explain::wording::names::request_name;
use crate::tui::feed::rejections::{RejectionCount, count_rejections};
use crate::tui::feed::rows::{FeedRow, is_rejection};

/// The most unanswered requests that a row lists by their commands.
const COMMANDS_NAMED_MAX: usize = 8;

/// The requests that these events answer: `x=5, y=6 and 3 more`.
pub(super) fn request_names(simulation: &Simulation, answers: &[&ClusterEvent]) -> String {
    // Only the newest requests are still on record.
    let more = answers.len().saturating_sub(COMMANDS_NAMED_MAX);
    let names = answers[more..].iter().filter_map(|event| match event.fact {
        Fact::Answered { request, .. } => Some(request_name(simulation, request)),
        _ => None,
    });
    join_with("and", names.chain((more > 0).then(|| format!("{more} more"))))
}

/// Whether a row stands for a series of rejections. Its count is then part of the clause: `rejects 2 appends`.
pub(super) fn is_rejection_series(
    context: RowContext<'_>,
    row: &FeedRow,
    first: &ClusterEvent,
) -> bool {
    row.count > 1 && is_rejection(first) && !context.is_filtered
}

/// Whether a row stands for several delays of one message.
pub(super) fn is_delay_series(row: &FeedRow, first: &ClusterEvent) -> bool {
    row.count > 1 && matches!(first.fact, Fact::Delayed { .. })
}

/// `s1's append to s2 is delayed 3 times, until tick 9`. Only the newest delay says when the message is due.
pub(super) fn describe_delays(simulation: &Simulation, row: &FeedRow) -> Option<String> {
    let feed = simulation.feed();
    let newest = feed.get(row.newest)?;
    let Fact::Delayed { number, due } = newest.fact else { return None };
    let name = simulation.message_name(newest).unwrap_or_else(|| number.to_string());
    Some(format!("{name} is delayed {} times, until tick {due}", row.count))
}

/// `rejects 6 appends from s1`. Unless the series `is_explained` elsewhere, a reason will follow that applies only to its
/// last rejection.
pub(super) fn describe_rejections(
    simulation: &Simulation,
    row: &FeedRow,
    leader: NodeId,
    is_explained: bool,
) -> String {
    let ending = if is_explained { "" } else { "; the last" };
    format!("reject{} {} from {leader}{ending}", row.wording().s, rejected_appends(simulation, row))
}

/// Whether the feed leaves out the retries that are lost in the same way as this message.
pub(super) fn hides_retries(simulation: &Simulation, event: &ClusterEvent) -> bool {
    let is_retry = matches!(event.fact, Fact::Node(Event::Retried { .. }));
    !simulation.view().rules().is_pipelining() && (is_retry || is_lasting_loss(event))
}

/// Counts a series of rejections as `6 appends` or `6 appends and 2 repeats`. Returns `more appends` if the count is
/// unknown, or differs between the row's servers.
fn rejected_appends(simulation: &Simulation, row: &FeedRow) -> String {
    let describe = |position: usize| {
        let RejectionCount { total, repeats } = count_rejections(simulation.feed(), position)?;
        if repeats == 0 || simulation.view().rules().is_pipelining() {
            return Some(format!("{total} appends"));
        }
        let appends = count((total - repeats) as u64, "append", "appends");
        Some(format!("{appends} and {}", count(repeats as u64, "repeat", "repeats")))
    };
    let text = describe(row.newest);
    let is_common = row.others.iter().all(|&other| describe(other) == text);
    text.filter(|_| is_common).unwrap_or_else(|| "more appends".to_owned())
}
