//! Wording of a row in the Why pane: one sentence for a server's step, and the reason for its most important part.
//!
//! Only the obvious is left out, and a refusal has its reason in the sentence itself. The pane wraps a sentence that
//! does not fit, because dropping words could change its meaning.

mod clauses;
mod reasons;
mod series;

use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Event;
use crate::raft::node::event::words::nodes;
use crate::raft::text::join_with;
use crate::session::milestones::{KeyEvent, Kind};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{EventId, Fact};
use crate::sim::explain::wording::Circumstances;
use crate::sim::explain::wording::removed::Deletion;
use crate::tui::feed::digest::has_event;
use crate::tui::feed::rows::{FeedRow, leaves_client};
use crate::tui::view_model::View;
use clauses::{Clause, Importance, join_clauses, step_clauses};
pub(crate) use reasons::CitedReason;
use series::{describe_delays, hides_retries, is_delay_series, is_rejection_series, request_names};
use std::fmt::Write;

/// The width of a sentence that need not fit on a line.
const ANY_WIDTH: u16 = u16::MAX;

/// The wording of one row.
pub struct StepWords<'a> {
    /// The row's sentence: `s4 s5 append #6 and commit #5`.
    pub what: String,
    view: &'a View<'a>,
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
    pub fn of(view: &'a View<'a>, row: &'a FeedRow, step: &[&'a ClusterEvent], width: u16) -> Self {
        Self::new(view, view.simulation, row, step, width, &[])
    }

    /// Like [`Self::of`], for a text that may take several lines, and so has room to write `s2, s3 and s4`.
    pub(crate) fn for_caption(
        view: &'a View<'a>,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
    ) -> Self {
        Self::of(view, row, step, ANY_WIDTH)
    }

    /// Like [`Self::of`], but without the reasons that the Now pane gives in the same frame.
    pub(crate) fn beside_now_pane(
        view: &'a View<'a>,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
        width: u16,
    ) -> Self {
        Self::new(view, view.simulation, row, step, width, &explained_in_now_pane(view, row, step))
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
        view: &'a View<'a>,
        run: &'a dyn Circumstances,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
        width: u16,
        explained: &[EventId],
    ) -> Self {
        let first = step[0];
        let without_clauses = |what| Self { what, view, run, row, first, clauses: Vec::new() };
        if let Some(invariant) = row.alarm {
            return without_clauses(format!("{} {}", view.theme.signs.no, invariant.row().word));
        }
        if is_delay_series(row, first)
            && let Some(text) = describe_delays(view, row)
        {
            return without_clauses(text);
        }
        let repeat_note = if row.count == 1 || is_rejection_series(view, row, first) {
            String::new()
        } else if hides_retries(view, first) {
            " (repeatedly)".to_owned()
        } else {
            format!(" ({} times)", row.count)
        };
        if let Fact::Lost { from, kind, .. } = first.fact {
            let to: NodeSet = receivers(view, row, first).into_iter().collect();
            return without_clauses(format!(
                "{from}'s {} to {} is lost{repeat_note}",
                kind.name(),
                nodes(to)
            ));
        }
        let subject = subject(view, row, first, width);
        if leaves_client(first) && step.len() > 1 {
            let requests = request_names(view, step);
            return without_clauses(format!(
                "{subject}leaves the clients of {requests} without an answer"
            ));
        }
        let clauses = step_clauses(view, run, row, step, explained);
        let what = format!("{subject}{}{repeat_note}", join_clauses(&clauses));
        Self { what, view, run, row, first, clauses }
    }
}

/// The row's servers, followed by a space: `s1 and s2 `, `s1 s2 s3 `. Empty if it has none.
fn subject(view: &View<'_>, row: &FeedRow, first: &ClusterEvent, width: u16) -> String {
    let feed = view.simulation.feed();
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

/// The events of a row whose reason is in the Now pane's report on the last RPC. A row that stands for several servers
/// keeps its reason, and so does every row once the user has moved the cursor.
fn explained_in_now_pane(view: &View<'_>, row: &FeedRow, step: &[&ClusterEvent]) -> Vec<EventId> {
    let Some(report) = view.stepped_rpc().filter(|_| view.ui.causes.follows_newest()) else {
        return Vec::new();
    };
    let is_explained = |event: &&&ClusterEvent| {
        let is_check = match event.fact {
            Fact::Node(Event::VoteGranted { to, .. }) => Some(to) != event.node,
            Fact::Node(
                Event::AppendRefused { .. } | Event::VoteDenied { .. } | Event::Truncated { .. },
            ) => true,
            _ => false,
        };
        is_check && event.off.is_none() && report.events.iter().any(|it| it.id == event.id)
    };
    let events: Vec<_> = step.iter().filter(is_explained).map(|event| event.id).collect();
    let is_shown = !events.is_empty()
        && row.others.is_empty()
        && report.delivered.is_some()
        && view.shows_rpc_outcome();
    if is_shown { events } else { Vec::new() }
}

/// Whether an event removed entries from a log, other than by compaction.
pub(crate) fn is_deletion(view: &View<'_>, event: &ClusterEvent) -> bool {
    Deletion::by_event(view.simulation, event).is_some()
}

/// The intended recipients of a row's lost messages.
pub fn receivers(view: &View<'_>, row: &FeedRow, first: &ClusterEvent) -> Vec<NodeId> {
    let others = row.others.iter().filter_map(|position| view.simulation.feed().get(*position));
    let losses = std::iter::once(first).chain(others);
    let receivers = losses.filter_map(|event| match event.fact {
        Fact::Lost { to, .. } => Some(to),
        _ => None,
    });
    receivers.collect()
}

/// The full wording of the row that contains an event.
pub fn words_of<'a>(view: &'a View<'a>, event: EventId) -> Option<StepWords<'a>> {
    let feed = view.simulation.feed();
    let row = view.rows().iter().rfind(|row| has_event(row, feed, event))?;
    Some(StepWords::for_caption(view, row, &events_of(view, row)))
}

/// A row's events: those of its step, or the current event of a cause walk.
pub(crate) fn events_of<'a>(view: &View<'a>, row: &FeedRow) -> Vec<&'a ClusterEvent> {
    let Some(first_position) = row.place else {
        return view.ui.causes.walk_event().into_iter().collect();
    };
    let feed = view.simulation.feed();
    let positions = first_position..first_position + row.events;
    positions.filter_map(|position| feed.get(position)).collect()
}
