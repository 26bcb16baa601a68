//! Draws deleted entries below a server's log, or as a note after the log if each server has only one line.

use super::grid::{Form, Grid};
use super::style::TableKind;
use super::table::Table;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::node::event::words::nodes;
use crate::raft::text::join_with;
use crate::sim::cluster::NodeView;
use crate::sim::explain::wording::removed::Deletion;
use crate::tui::cluster_panes::store::values::group_name;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::view_model::entry_text::cell_text;
use crate::tui::view_model::{View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Draws the entries into a line of the Logs pane.
pub(super) fn draw_below(
    view: &View<'_>,
    deletion: Deletion<'_>,
    table: &Table<'_>,
    line: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let grid = &table.grid;
    let shape = table.style.shape;
    let mut pen = Pen::on(buffer, line, 0, theme);
    for column in &grid.columns {
        let Some(entry) = deletion.entry(column.index) else { continue };
        let command = match column.form {
            Form::Expanded => cell_text(view, entry, shape.command_width(column.width)),
            Form::Compact => String::new(),
            Form::Folded => theme.signs.more.to_string(),
        };
        shape.draw_deleted(entry.term, &command, theme, pen.go_to(column.x));
    }
    for (_, x) in grid.gaps.iter().filter(|(index, _)| deletion.entry(*index).is_some()) {
        Pen::on(buffer, line, 0, theme).go_to(*x).symbol(theme.signs.more, theme.label());
    }
}

/// The deletion to draw below a table with one line per server, because its note has no room for the commands. Prefers
/// the selected server's. The ordinary window draws it only while the frame is about a message. Also returns all servers
/// that have deleted the same entries.
pub(super) fn for_line_below_table<'a>(
    view: &View<'a>,
    table: &Table<'_>,
) -> Option<(Deletion<'a>, NodeSet)> {
    let has_line = table.style.kind == TableKind::Presenter
        || (table.style.kind == TableKind::Panes && view.subject_message().is_some());
    let is_unnamed = |it: &Deletion<'_>| {
        let has_column =
            table.grid.column(it.first.index).is_some_and(|it| it.form == Form::Expanded);
        let is_in_note = |words: &str| table.notes.deletion_mentions(it.server, words);
        has_column
            && !it.is_loss()
            && it
                .commands(1)
                .is_some_and(|command| !is_in_note(&command) && !is_in_note(&it.described()))
    };
    let deletions = view.deletions().filter(|_| has_line && table.style.lines == 1);
    let shown = deletions.filter(is_unnamed).min_by_key(|it| !view.is_selected(it.server))?;
    let entries = |it: &Deletion<'a>| (it.is_loss(), it.first, it.entry(it.last));
    let same = view.deletions().filter(|it| entries(it) == entries(&shown));
    Some((shown, same.map(|it| it.server).collect()))
}

/// Draws the entries of [`for_line_below_table`] at their columns. Returns whether there are any.
pub(super) fn draw_below_table(
    view: &View<'_>,
    table: &Table<'_>,
    line: Rect,
    buffer: &mut Buffer,
) -> bool {
    let Some((deletion, deleters)) = for_line_below_table(view, table) else { return false };
    let [servers, logs, _] = table.split(line);
    // The label reaches up to the entries, or they would seem to belong to the last row of the table.
    let width = servers.width + table.grid.column(deletion.first.index).map_or(0, |it| it.x);
    let [_, arrow] = view.theme.arrows();
    let names = [join_with("and", deleters.iter()), group_name(view, deleters)];
    let labels = names.map(|names| format!("deleted by {names} {arrow} "));
    let label = words::first_that_fits(labels, width);
    Pen::on(buffer, line, 0, view.theme).right(&label, width, view.theme.lost().bold());
    draw_below(view, deletion, table, logs, buffer);
    true
}

/// Returns the label for the entries that [`draw_below`] draws, and its position. Returns `None` if it fits neither after
/// nor before them.
pub(super) fn label_below(
    view: &View<'_>,
    deletion: Deletion<'_>,
    grid: &Grid,
    width: u16,
) -> Option<(u16, String)> {
    let last_kept = deletion.first.index.prev();
    let is_all_visible = grid.hidden_count(deletion.last) == grid.hidden_count(last_kept);
    let object = match (is_all_visible, deletion.is_single()) {
        (false, _) => old_range(view, deletion),
        (true, true) => "this".to_owned(),
        (true, false) => "these".to_owned(),
    };
    let server = deletion.server;
    let verb = deletion.verb();
    let mut labels = vec![format!("{server} {verb} {object}")];
    // Beside a later message, the plain label would seem to blame that message.
    let has_subject_deleted = view.subject_message().is_some_and(|message| {
        let mut own_events = message.events.iter().filter(|event| event.node == Some(server));
        message.has_arrived
            && own_events.any(|it| Deletion::by_event(view.simulation, it).is_some())
    });
    let is_current = has_subject_deleted || view.milestone_has_deletion_by(server);
    if view.subject_link().is_some() && !is_current && !deletion.is_loss() {
        labels
            .splice(..0, [format!("{server} {verb} {object} earlier"), format!("{verb} earlier")]);
    }
    if is_all_visible {
        labels.extend([format!("{server} {verb}"), verb.to_owned()]);
    }
    let [left_arrow, right_arrow] = view.theme.arrows();
    let x_after = grid.end_of(deletion.last) + 1;
    labels.iter().find_map(|label| {
        let width_with_arrow = columns(label) + 2;
        if x_after + width_with_arrow <= width {
            return Some((x_after, format!("{left_arrow} {label}")));
        }
        let x_before = grid.end_of(last_kept).checked_sub(width_with_arrow + 1)?;
        Some((x_before, format!("{label} {right_arrow}")))
    })
}

/// `#2-3`, or `old #2-3` if the server now has other entries there.
fn old_range(view: &View<'_>, deletion: Deletion<'_>) -> String {
    let node = view.cluster.node(deletion.server);
    let is_replaced = node.is_some_and(|node| node.log().last_index() >= deletion.first.index);
    format!("{}{}", if is_replaced { "old " } else { "" }, deletion.range())
}

/// Returns the wordings of the note on a server's deleted entries, longest first: `✗ x=1 (#2) deleted`.
pub(super) fn note_wordings(view: &View<'_>, node: NodeView<'_>) -> Vec<String> {
    let deletion = view.deletion(node);
    let mut wordings = Vec::new();
    if let Some(covered) = view.lost_snapshot(node) {
        let range =
            words::entries(Index::FIRST, deletion.map_or(covered, |it| it.last.max(covered)));
        wordings.extend([
            format!("lost {range}, including its snapshot"),
            format!("lost {range}"),
            range,
        ]);
    } else if let Some(deletion) = deletion {
        let verb = deletion.verb();
        let range = old_range(view, deletion);
        if let Some(command) = deletion.commands(1) {
            wordings.push(format!("{} {verb}", deletion.described()));
            wordings.extend(deletion.is_single().then(|| format!("{command} {verb}")));
        }
        wordings.extend([format!("{range} {verb}"), range]);
    }
    wordings.iter().map(|text| format!("{} {text}", view.theme.signs.no)).collect()
}

/// The caption for a table whose rows have no room for the notes: `✗ s4 deleted old #11, s5 #11-12`.
pub(super) fn caption(view: &View<'_>, deletions: &[Deletion<'_>], width: u16) -> String {
    let mut parts = Vec::new();
    let mut previous_verb = "";
    for group in deletions.chunk_by(|a, b| (a.verb(), a.range()) == (b.verb(), b.range())) {
        let deletion = group[0];
        let servers = nodes(group.iter().map(|it| it.server).collect());
        let verb = deletion.verb();
        if verb == previous_verb {
            parts.push(format!("{servers} {}", deletion.range()));
        } else {
            parts.push(format!("{servers} {verb} {}", old_range(view, deletion)));
        }
        previous_verb = verb;
    }
    let signs = view.theme.signs;
    let wordings = (1..=parts.len()).rev().map(|count| {
        let rest = if count < parts.len() { format!(" {}", signs.more) } else { String::new() };
        format!("{} {}{rest}", signs.no, parts[..count].join(", "))
    });
    let sole_deletion = deletions.first().filter(|it| deletions.len() == 1 && it.is_single());
    let with_command = sole_deletion
        .filter(|it| it.commands(1).is_some())
        .map(|it| format!("{} {} {} {}", signs.no, it.server, it.verb(), it.described()));
    let first_only = deletions.first().filter(|_| deletions.len() > 1).map(|it| {
        format!("{} {} {} {} {}", signs.no, it.server, it.verb(), old_range(view, *it), signs.more)
    });
    words::first_that_fits(with_command.into_iter().chain(wordings).chain(first_only), width)
}
