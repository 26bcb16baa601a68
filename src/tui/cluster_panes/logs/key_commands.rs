//! Finds the commands for which the logs are folded in free play: the first on each side of a conflict, and the newest.
//!
//! Deleted entries count as if they were still in their log, so that a repair does not change the result.

use crate::raft::ids::{Index, Tick};
use crate::raft::log::{Entry, Payload};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::conflict::first_conflict_between;
use crate::tui::view_model::View;

/// The most entries or requests that are searched for a command.
const SEARCHED_MAX: usize = 32;

#[derive(Clone, Default)]
pub(super) struct KeyCommands {
    /// The first command on each side of a conflict, in the order of their indexes.
    pub(super) conflicting: Vec<Index>,
    pub(super) newest: Option<Index>,
}

impl KeyCommands {
    /// `prevailing` is the server with the most up-to-date log.
    pub(super) fn of(view: &View<'_>, prevailing: NodeView<'_>, has_conflict: bool) -> Self {
        let conflicting =
            if has_conflict { first_on_each_side(view, prevailing) } else { Vec::new() };
        let log = prevailing.log();
        let last_in_log = first_command(
            view,
            (1..=log.last_index().0).rev().map(|index| log.entry(Index(index))),
        );
        let requested = last_requested(view).map(|(index, _)| index);
        let newest = match conflicting.first() {
            Some(first) => requested.into_iter().chain(last_in_log).find(|index| index >= first),
            None => requested.max(last_in_log),
        };
        Self { conflicting, newest }
    }
}

fn first_on_each_side(view: &View<'_>, prevailing: NodeView<'_>) -> Vec<Index> {
    let onwards = |first: Index| (first.0..).map(Index);
    let first_in_log = |node: NodeView<'_>, first| {
        first_command(view, onwards(first).map(|index| node.log().entry(index)))
    };
    let mut indexes = Vec::new();
    for node in view.seen_nodes() {
        if let Some(first) = conflict_start(view, node, prevailing) {
            indexes.extend(first_in_log(node, first));
            indexes.extend(first_in_log(prevailing, first));
        } else if let Some(deletion) = view.deletion(node)
            && !deletion.is_loss()
            && !has_write_since_deletion(view, node)
        {
            let first = deletion.first.index;
            indexes.extend(first_command(view, onwards(first).map(|index| deletion.entry(index))));
            indexes.extend(first_in_log(prevailing, first));
        }
    }
    indexes.sort_unstable();
    indexes.dedup();
    indexes
}

/// The first entry of a server's log that conflicts with the prevailing log or with a committed entry.
pub(super) fn conflict_start(
    view: &View<'_>,
    node: NodeView<'_>,
    prevailing: NodeView<'_>,
) -> Option<Index> {
    if view.shows().viewpoint.is_some() {
        return None;
    }
    let starts =
        [first_conflict_between(node.log(), prevailing.log()), view.facts.first_conflict(node)];
    starts.into_iter().flatten().min()
}

/// Deleted entries stay on the screen for a while, but a later write matters more.
fn has_write_since_deletion(view: &View<'_>, node: NodeView<'_>) -> bool {
    let Some(removal) = node.removals().and_then(|removals| removals.newest()) else {
        return false;
    };
    last_requested(view)
        .is_some_and(|(index, tick)| index > removal.log_end.index && tick >= removal.tick)
}

/// The index and tick of the latest request that a log holds, or has just deleted. With two leaders, the logs alone do
/// not tell which request that is.
fn last_requested(view: &View<'_>) -> Option<(Index, Tick)> {
    let requests = view.simulation.requests().iter().rev().take(SEARCHED_MAX);
    let mut appended = requests.filter_map(|record| Some((record.entry?, record.asked)));
    let (position, tick) = appended.find(|(position, _)| {
        let held = view.seen_nodes().filter_map(|node| node.log().entry(position.index));
        let deleted = view.deletions().filter_map(|deletion| deletion.entry(position.index));
        held.chain(deleted).any(|entry| entry.term == position.term)
    })?;
    Some((position.index, tick))
}

/// The first of these entries that has a client's command. The search ends at a missing entry.
fn first_command<'a>(
    view: &View<'_>,
    entries: impl Iterator<Item = Option<Entry<'a>>>,
) -> Option<Index> {
    let setup = view.simulation.setup();
    let mut entries = entries.take(SEARCHED_MAX).map_while(|entry| entry);
    let entry =
        entries.find(|it| it.payload != Payload::Noop && !setup.has_placeholder_command(*it))?;
    Some(entry.index)
}
