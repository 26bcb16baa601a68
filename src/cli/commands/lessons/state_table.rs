//! The table on a worksheet that shows each server's role, term, commit index and log.

use crate::cli::wrap::{HELP_COLUMNS, padded, width_of};
use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::Entry;
use crate::raft::log::wire::decode_command;
use crate::raft::text::visible_bytes;
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::wording::names::payload_in_brief;
use crate::sim::play::condition::role_word;

const INDENT: &str = "     ";
const COLUMN_GAP: &str = "  ";
/// Of longer logs, the table shows only the end.
const INDEXES_MAX: u64 = 40;

/// A heading, followed by one cell per server.
type Column = Vec<String>;

/// Returns the lines of the table of all servers. An entry has its term and its command.
pub fn lines(view: ClusterView<'_>) -> Vec<String> {
    let nodes: Vec<_> = view.nodes().collect();
    table(&nodes, COLUMN_GAP, &|entry| entry_text(view, entry))
}

/// Returns the lines of a narrower table of some servers. An entry has only its term.
pub fn lines_of_terms(view: ClusterView<'_>, servers: NodeSet) -> Vec<String> {
    let nodes: Vec<_> = view.nodes().filter(|node| servers.contains(node.id())).collect();
    table(&nodes, " ", &|entry| entry.term.to_string())
}

/// Columns that do not fit continue in another block below.
fn table(
    nodes: &[NodeView<'_>],
    gap: &str,
    entry_text: &dyn Fn(Entry<'_>) -> String,
) -> Vec<String> {
    let column = |heading: &str, cell: &dyn Fn(NodeView<'_>) -> String| -> Column {
        [heading.to_owned()].into_iter().chain(nodes.iter().copied().map(cell)).collect()
    };
    let names = column("", &|node| node.id().to_string());
    let mut columns = vec![
        column("role", &|node| role_word(node.role()).to_owned()),
        column("term", &|node| node.hard_state().term.to_string()),
        column("commitIndex", &|node| {
            if node.is_up() { node.commit_index().to_string() } else { String::new() }
        }),
    ];
    let last = nodes.iter().map(|node| node.log().last_index().0).max().unwrap_or_default();
    let omitted = last.saturating_sub(INDEXES_MAX);
    if omitted > 0 {
        columns.push(column("last index", &|node| node.log().last_index().to_string()));
    }
    for index in (omitted + 1..=last).map(Index) {
        columns.push(column(&format!("#{index}"), &|node| log_cell(node, index, entry_text)));
    }

    let mut lines = Vec::new();
    let first_block = vec![INDENT.to_owned(); names.len()];
    let empty_block = with_column(&first_block, &names, gap);
    let mut block = empty_block.clone();
    for column in &columns {
        let wider = with_column(&block, column, gap);
        if width_of(&wider[0]) > usize::from(HELP_COLUMNS) + gap.len() {
            lines.append(&mut block);
            lines.extend([String::new(), format!("{INDENT}The logs continue:")]);
            block = with_column(&empty_block, column, gap);
        } else {
            block = wider;
        }
    }
    lines.append(&mut block);
    if omitted > 0 {
        lines.push(format!("{INDENT}The entries up to #{omitted} are not shown."));
    }
    lines.iter().map(|line| line.trim_end().to_owned()).collect()
}

fn with_column(block: &[String], column: &Column, gap: &str) -> Vec<String> {
    let width = column.iter().map(width_of).max().unwrap_or_default();
    let rows = block.iter().zip(column);
    rows.map(|(row, cell)| format!("{row}{}{gap}", padded(cell, width))).collect()
}

fn log_cell(node: NodeView<'_>, index: Index, entry_text: &dyn Fn(Entry<'_>) -> String) -> String {
    match node.log().entry(index) {
        Some(entry) => entry_text(entry),
        None if index < node.log().first_index() => "snapshot".to_owned(),
        None => String::new(),
    }
}

/// Term and command, as in `2 x=5` or `2 no-op`. A placeholder command is left out.
pub fn entry_text(view: ClusterView<'_>, entry: Entry<'_>) -> String {
    if view.setup().has_placeholder_command(entry) {
        return entry.term.to_string();
    }
    let command = decode_command(entry.payload.as_bytes());
    let text = match command {
        Ok(command) => command.in_brief(|bytes| visible_bytes(bytes).into_owned()),
        Err(_) => payload_in_brief(entry.payload),
    };
    format!("{} {text}", entry.term)
}
