//! Wording of a row in the Now pane: one sentence for a server's step, and the reason for its most important part.
//!
//! Only the obvious is left out, and a refusal has its reason in the sentence itself. The pane wraps a sentence that
//! does not fit, because dropping words could change its meaning.

mod clauses;
mod reasons;
mod series;

use super::rows::{FeedRow, leaves_client};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::LogPosition;
use crate::raft::node::event::words::nodes;
use crate::raft::text::join_with;
use crate::session::Simulation;
use crate::session::milestones::{KeyEvent, Kind};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{EventId, Fact};
use crate::sim::explain::wording::Circumstances;
use clauses::{Clause, Importance, join_clauses, step_clauses};
pub(crate) use reasons::CitedReason;
use series::{describe_delays, hides_retries, is_delay_series, is_rejection_series, request_names};
use std::fmt::Write;

/// The width of a sentence that need not fit on a line.
const ANY_WIDTH: u16 = u16::MAX;

/// What the wording of a row depends on, besides its events.
#[derive(Clone, Copy)]
pub struct RowContext<'a> {
    pub(crate) simulation: &'a Simulation,
    /// With a filter, a row counts identical rejections, and not a whole series.
    pub(crate) is_filtered: bool,
    pub(crate) alarm_sign: char,
    /// Whether an answer may be called stale. No single server knows that.
    pub(crate) judges_answers: bool,
    /// `None` if a leader's next move must not be given away.
    pub(crate) repairs: Option<&'a dyn RepairForecast>,
}

/// Says how a log repair goes on. The Logs pane draws the same checks, so they are worked out once for both.
pub(crate) trait RepairForecast {
    /// What `leader` does about `follower`'s rejection of the append after `prev`.
    fn next_attempt(&self, leader: NodeId, follower: NodeId, prev: LogPosition) -> Option<String>;
}

/// The wording of one row.
pub struct StepWords<'a> {
    /// The row's sentence: `s4 s5 append #6 and commit #5`.
    pub what: String,
    context: RowContext<'a>,
    /// The run in which the step happened, which is a copy for a prediction.
    run: &'a dyn Circumstances,
    row: &'a FeedRow,
    /// The first event of the row's step.
    first: &'a ClusterEvent,
    /// The clauses of [`Self::what`], if the row is a server's step.
    clauses: Vec<Clause<'a>>,
}

impl<'a> StepWords<'a> {
    /// Words a row whose step has these events (at least one), for lines of `width` columns. The sentence is
    /// complete at any width, so the caller may have to wrap it.
    pub fn of(
        context: RowContext<'a>,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
        width: u16,
    ) -> Self {
        Self::new(context, context.simulation, row, step, width, &[])
    }

    /// Like [`Self::of`], for a text that may take several lines, and so has room to write `s2, s3 and s4`.
    pub fn for_caption(
        context: RowContext<'a>,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
    ) -> Self {
        Self::of(context, row, step, ANY_WIDTH)
    }

    /// Makes the reason be about a key event of the row, unless the event is a minor one.
    pub(crate) fn explaining(mut self, key_event: Option<&KeyEvent>) -> Self {
        let kind = key_event.filter(|it| it.kind != Kind::Other).map(|it| it.event.fact.kind());
        if let Some(clause) = self.clauses.iter_mut().find(|it| Some(it.event.fact.kind()) == kind)
        {
            clause.importance = clause.importance.max(Importance::MainEvent);
        }
        self
    }

    /// Leaves out the reasons for the `explained` events.
    pub(crate) fn new(
        context: RowContext<'a>,
        run: &'a dyn Circumstances,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
        width: u16,
        explained: &[EventId],
    ) -> Self {
        let first = step[0];
        let without_clauses = |what| Self { what, context, run, row, first, clauses: Vec::new() };
        if let Some(invariant) = row.alarm {
            return without_clauses(format!("{} {}", context.alarm_sign, invariant.row().word));
        }
        if is_delay_series(row, first)
            && let Some(text) = describe_delays(context.simulation, row)
        {
            return without_clauses(text);
        }
        let repeat_note = if row.count == 1 || is_rejection_series(context, row, first) {
            String::new()
        } else if hides_retries(context.simulation, first) {
            " (repeatedly)".to_owned()
        } else {
            format!(" ({} times)", row.count)
        };
        if let Fact::Lost { from, kind, .. } = first.fact {
            let to: NodeSet = receivers(context.simulation, row, first).into_iter().collect();
            return without_clauses(format!(
                "{from}'s {} to {} is lost{repeat_note}",
                kind.name(),
                nodes(to)
            ));
        }
        let subject = subject(context.simulation, row, first, width);
        if leaves_client(first) && step.len() > 1 {
            let requests = request_names(context.simulation, step);
            return without_clauses(format!(
                "{subject}leaves the clients of {requests} without an answer"
            ));
        }
        let clauses = step_clauses(context, run, row, step, explained);
        let what = format!("{subject}{}{repeat_note}", join_clauses(&clauses));
        Self { what, context, run, row, first, clauses }
    }
}

/// The row's servers, followed by a space: `s1 and s2 `, `s1 s2 s3 `. Empty if it has none.
fn subject(simulation: &Simulation, row: &FeedRow, first: &ClusterEvent, width: u16) -> String {
    let feed = simulation.feed();
    let mut servers: Vec<_> = first.node.into_iter().collect();
    servers.extend(row.others.iter().filter_map(|&position| feed.get(position)?.node));
    servers.sort_unstable();
    if servers.len() == 2 || (servers.len() > 2 && width == ANY_WIDTH) {
        return join_with("and", servers) + " ";
    }
    let mut names = String::new();
    for server in servers {
        let _ = write!(names, "{server} ");
    }
    names
}

/// The intended recipients of a row's lost messages.
pub fn receivers(simulation: &Simulation, row: &FeedRow, first: &ClusterEvent) -> Vec<NodeId> {
    let others = row.others.iter().filter_map(|position| simulation.feed().get(*position));
    let losses = std::iter::once(first).chain(others);
    let receivers = losses.filter_map(|event| match event.fact {
        Fact::Lost { to, .. } => Some(to),
        _ => None,
    });
    receivers.collect()
}
