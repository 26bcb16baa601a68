//! The servers, their stores and the network in words, for a slide's reader who cannot use its picture.

use super::entry_text::cell_text;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::Entry;
use crate::raft::node::event::words::joined;
use crate::sim::cluster::NodeView;
use crate::tui::cluster_panes::role;
use crate::tui::view_model::lease::LeaseBar;
use crate::tui::view_model::store_keys::{Keys, keys_by_importance};
use crate::tui::view_model::{View, shorten, words};

/// The most entries of one log that are listed.
const ENTRIES_MAX: u64 = 30;
/// The most keys of a store that are listed.
const KEYS_MAX: usize = 12;
/// Commands with more columns are shortened.
const COMMAND_WIDTH: u16 = 60;

/// The lines in each server's cells: its name, role, term and log.
pub(crate) fn rows(view: &View<'_>) -> Vec<[Vec<String>; 4]> {
    let row = |node: NodeView<'_>| {
        let term = node.hard_state().term.to_string();
        [vec![node.id().to_string()], role_lines(view, node), vec![term], log_lines(view, node)]
    };
    view.seen_nodes().map(row).collect()
}

/// A sentence for each group of servers with equal stores, and for each fault of the network.
pub(crate) fn facts(view: &View<'_>) -> Vec<String> {
    let mut facts = store_lines(view);
    // A single server does not know which links are cut.
    if view.shows().viewpoint.is_some() {
        return facts;
    }
    let groups = view.facts.reach.apart();
    if groups.len() > 1 {
        let names: Vec<_> = groups.iter().map(|group| joined(*group)).collect();
        facts.push(format!("The network is split: {}.", names.join("; ")));
    }
    for group in groups {
        for from in group.iter() {
            let is_cut = |to: &NodeId| from != *to && view.cluster.network().is_cut(from, *to);
            let unreached: NodeSet = group.iter().filter(is_cut).collect();
            if !unreached.is_empty() {
                facts.push(format!("Messages from {from} to {} are lost.", joined(unreached)));
            }
        }
    }
    facts
}

fn store_lines(view: &View<'_>) -> Vec<String> {
    let mut keys = Keys::of(view).map_or_else(Vec::new, |keys| keys_by_importance(view, &keys));
    if keys.is_empty() {
        return Vec::new();
    }
    let rest = if keys.len() > KEYS_MAX { "; other keys are not listed" } else { "" };
    keys.truncate(KEYS_MAX);
    keys.sort_unstable();
    let text = |bytes| shorten::text(view, bytes, COMMAND_WIDTH);
    let contents = |node: NodeView<'_>| {
        let pairs = keys.iter().map(|key| match node.store().get(key) {
            Some(entry) => {
                format!("{}={}", text(key), shorten::text(view, &entry.value, COMMAND_WIDTH))
            }
            None => format!("no {}", text(key)),
        });
        (pairs.collect::<Vec<_>>().join(", "), node.id())
    };
    let groups = words::group_servers(view.seen_nodes().filter(|node| node.is_up()).map(contents));
    groups
        .iter()
        .map(|(pairs, servers)| format!("Store of {}: {pairs}{rest}", joined(*servers)))
        .collect()
}

fn role_lines(view: &View<'_>, node: NodeView<'_>) -> Vec<String> {
    let (_, label) = role::symbol_and_label(view, node);
    let mut lines = vec![label.to_lowercase()];
    if view.gathers_votes(node) {
        lines.push(view.votes(node));
    }
    lines.extend(role::shown_vote(view, node).map(|vote| format!("voted for {vote}")));
    lines.extend(view.timers().timer(node.id()).map(|it| format!("timer {}", it.ticks_left)));
    let lease = LeaseBar::of(node).filter(|lease| lease.ticks_left > 0);
    lines.extend(lease.map(|lease| format!("lease {}", lease.ticks_left)));
    lines
}

fn log_lines(view: &View<'_>, node: NodeView<'_>) -> Vec<String> {
    let log = node.log();
    let mut lines = Vec::new();
    let base = log.base();
    if base.index > Index::ZERO {
        lines.push(format!("snapshot up to #{} of term {}", base.index, base.term));
    }
    let unlisted = Index(log.last_index().0.saturating_sub(ENTRIES_MAX)).max(base.index);
    if unlisted > base.index {
        lines.push(format!("{} not listed", words::entries(log.first_index(), unlisted)));
    }
    let entries: Vec<_> = log.iter_from(unlisted.next()).collect();
    lines.extend(entries.chunk_by(|a, b| a.term == b.term).map(|it| term_line(view, it)));
    if lines.is_empty() {
        lines.push("empty".to_owned());
    }
    // Other entries may have these indexes by now, so name the terms.
    if let Some(deletion) = view.deletion(node) {
        let (first, last) = (deletion.first.term, deletion.removal.entries.last().term);
        let terms = if first == last {
            format!("term {first}")
        } else {
            format!("terms {first} to {last}")
        };
        lines.push(format!("{} its old {} from {terms}", deletion.verb(), deletion.described()));
    }
    if node.is_up() && node.commit_index() > Index::ZERO {
        lines.push(format!("committed up to #{}", node.commit_index()));
    }
    let conflict = entries.iter().find(|entry| view.facts.conflicts_up_to(node, **entry));
    let conflict = conflict.filter(|_| view.shows().conflict_marks);
    lines.extend(conflict.map(|entry| format!("conflict at #{}", entry.index)));
    lines
}

/// Lists neighbouring entries of one term: `#1-2 from term 1: no-op, x=5`. There must be at least one.
fn term_line(view: &View<'_>, entries: &[Entry<'_>]) -> String {
    let indexes = words::entries(entries[0].index, entries[entries.len() - 1].index);
    let commands = entries.iter().map(|entry| cell_text(view, *entry, COMMAND_WIDTH));
    let commands: Vec<_> = commands.filter(|command| !command.is_empty()).collect();
    let separator = if commands.is_empty() { "" } else { ": " };
    format!("{indexes} from term {}{separator}{}", entries[0].term, commands.join(", "))
}
