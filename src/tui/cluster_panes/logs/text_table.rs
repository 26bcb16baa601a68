//! The table of servers in words, for a slide's reader who cannot use its picture.

use super::entry_text::cell_text;
use crate::raft::ids::Index;
use crate::raft::log::Entry;
use crate::sim::cluster::NodeView;
use crate::tui::cluster_panes::role;
use crate::tui::view_model::{View, words};

/// The most entries of one log that are listed.
const ENTRIES_MAX: u64 = 30;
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

fn role_lines(view: &View<'_>, node: NodeView<'_>) -> Vec<String> {
    let (_, label) = role::symbol_and_label(view, node);
    let mut lines = vec![label.to_lowercase()];
    if view.gathers_votes(node) {
        lines.push(view.votes(node));
    }
    lines.extend(role::shown_vote(view, node).map(|vote| format!("voted for {vote}")));
    lines.extend(view.timers().timer(node.id()).map(|it| format!("timer {}", it.ticks_left)));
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
    if node.is_up() && node.commit_index() > Index::ZERO {
        lines.push(format!("committed up to #{}", node.commit_index()));
    }
    let conflict = entries.iter().find(|entry| view.facts.conflicts_up_to(node, **entry));
    let conflict = conflict.filter(|_| view.shows().conflict_marks);
    lines.extend(conflict.map(|entry| format!("conflict at #{}", entry.index)));
    lines.extend(view.deletion(node).map(|it| format!("{} {}", it.verb(), it.described())));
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
