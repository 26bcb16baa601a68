//! Draws deleted entries below a server's log, or as a note after the log if each server has only one line.

use super::entry_text::cell_text;
use super::grid::Form;
use super::servers::ROLE_TEXT_X;
use super::table::Table;
use crate::raft::ids::Index;
use crate::sim::cluster::NodeView;
use crate::tui::context::deletions::Deletion;
use crate::tui::context::{View, words};
use crate::tui::toolkit::pen::{Pen, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Draws the entries and their label into `line`, which has the width of the table. The label is beside the entries if there
/// is room, and otherwise below the server's role.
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
    let [servers, logs, _] = table.split(line);
    let mut pen = Pen::on(buffer, logs, 0, theme);
    for column in &grid.columns {
        let Some(entry) = deletion.entry(column.index) else { continue };
        let command = match column.form {
            Form::Expanded => cell_text(view, entry, shape.command_width(column.width)),
            Form::Compact => String::new(),
        };
        shape.draw_deleted(entry.term, &command, theme, pen.go_to(column.x));
    }
    let last_kept = deletion.first.index.prev();
    let is_all_visible = grid.hidden_count(deletion.last) == grid.hidden_count(last_kept);
    let object = match (is_all_visible, deletion.is_single()) {
        (false, _) => old_range(view, deletion),
        (true, true) => "this".to_owned(),
        (true, false) => "these".to_owned(),
    };
    let label = format!("{} {} {object}", deletion.server, deletion.verb());
    let style = theme.lost().bold();
    let [left_arrow, right_arrow] = theme.arrows();
    let width_with_arrow = columns(&label) + 2;
    let x_after = grid.end_of(deletion.last) + 1;
    let x_before = grid.end_of(last_kept).checked_sub(width_with_arrow + 1);
    if is_all_visible && x_after + width_with_arrow <= logs.width {
        pen.go_to(x_after).text(&format!("{left_arrow} {label}"), style);
    } else if is_all_visible && let Some(x) = x_before {
        Pen::on(buffer, logs, 0, theme).go_to(x).text(&format!("{label} {right_arrow}"), style);
    } else {
        let mut pen = Pen::on(buffer, servers, 0, theme);
        let width = pen.go_to(ROLE_TEXT_X).room().saturating_sub(1);
        let verb = deletion.verb();
        pen.clear_ahead(width).text(
            &words::first_that_fits([label, format!("{verb} {object}"), verb.to_owned()], width),
            style,
        );
    }
}

/// `#2-3`, or `old #2-3` if the server now has other entries there.
fn old_range(view: &View<'_>, deletion: Deletion<'_>) -> String {
    let node = view.cluster.node(deletion.server);
    let is_replaced = node.is_some_and(|node| node.log().last_index() >= deletion.first.index);
    format!("{}{}", if is_replaced { "old " } else { "" }, deletion.range())
}

/// Returns the wordings of the note on a server's deleted entries, longest first: `✗ x=1 (#2) deleted`. With more than
/// one line per server, [`draw_below`] shows the entries instead, and only a lost snapshot gets a note.
pub(super) fn note_wordings(view: &View<'_>, node: NodeView<'_>, height: u16) -> Vec<String> {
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
    } else if let Some(deletion) = deletion.filter(|_| height == 1) {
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
pub(super) fn caption(view: &View<'_>, width: u16) -> String {
    let mut parts = Vec::new();
    let mut previous_verb = "";
    for deletion in view.deletions() {
        let server = deletion.server;
        let verb = deletion.verb();
        if verb == previous_verb {
            parts.push(format!("{server} {}", deletion.range()));
        } else {
            parts.push(format!("{server} {verb} {}", old_range(view, deletion)));
        }
        previous_verb = verb;
    }
    let signs = view.theme.signs;
    let wordings = (1..=parts.len()).rev().map(|count| {
        let rest = if count < parts.len() { format!(" {}", signs.more) } else { String::new() };
        format!("{} {}{rest}", signs.no, parts[..count].join(", "))
    });
    let sole_deletion = view.deletions().next().filter(|it| parts.len() == 1 && it.is_single());
    let with_command = sole_deletion
        .filter(|it| it.commands(1).is_some())
        .map(|it| format!("{} {} {} {}", signs.no, it.server, it.verb(), it.described()));
    words::first_that_fits(with_command.into_iter().chain(wordings), width)
}
