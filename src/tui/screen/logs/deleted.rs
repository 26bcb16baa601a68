//! Deleted entries: in their own columns below a server's log or, if the server has only one line, as a note after it.

use super::entries::Columns;
use super::entry_text::cell_text;
use crate::tui::context::deletions::Deletion;
use crate::tui::context::{View, words};
use crate::tui::toolkit::pen::{Pen, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Draws the entries and their label into `line`, which has the width of the table. The label is beside the entries if there
/// is room, and otherwise begins at `fallback_column`, below the server's role. Returns whether it used
/// `fallback_column`.
pub(super) fn draw_below(
    view: &View<'_>,
    deletion: Deletion<'_>,
    grid: &Columns,
    fallback_column: u16,
    line: Rect,
    buffer: &mut Buffer,
) -> bool {
    let theme = view.theme;
    let mut pen = Pen::on(buffer, line, 0, theme);
    for entry in grid.indexes().filter_map(|index| deletion.entry(index)) {
        let Some(column) = grid.column_of(entry.index) else { continue };
        let command = cell_text(view, entry, grid.shape.command_width);
        let color = theme.line(entry.term);
        grid.shape.draw_deleted(entry.term.0, &command, color, theme, pen.go_to(column));
    }
    let is_all_visible = [deletion.first.index, deletion.last]
        .into_iter()
        .all(|index| grid.column_of(index).is_some());
    let object = match (is_all_visible, deletion.is_single()) {
        (false, _) => deletion.range(),
        (true, true) => "this".to_owned(),
        (true, false) => "these".to_owned(),
    };
    let label = format!("{} {} {object}", deletion.server, deletion.verb());
    let style = theme.lost().bold();
    let [left_arrow, right_arrow] = theme.arrows();
    let width_with_arrow = columns(&label) + 2;
    let column_after = grid.visible_end(deletion.last);
    if is_all_visible && column_after + width_with_arrow <= line.width {
        pen.go_to(column_after).text(&format!("{left_arrow} {label}"), style);
        return false;
    }
    let column_before =
        grid.visible_end(deletion.first.index.prev()).saturating_sub(width_with_arrow + 1);
    if is_all_visible && column_before >= grid.first_column {
        Pen::on(buffer, line, 0, theme)
            .go_to(column_before)
            .text(&format!("{label} {right_arrow}"), style);
        return false;
    }
    let width = grid.first_column - fallback_column - 1;
    let label = words::first_that_fits([label, format!("{} {object}", deletion.verb())], width);
    Pen::on(buffer, line, 0, theme).go_to(fallback_column).cut(&label, width, style);
    true
}

/// The wordings of the note, longest first: `✗ x=1 (#2) deleted`. All but the last say what the cross means.
pub(super) fn note_wordings(view: &View<'_>, deletion: Deletion<'_>) -> Vec<String> {
    let cross = view.theme.signs.no;
    let verb = deletion.verb();
    let range = deletion.range();
    let mut wordings = vec![format!("{cross} {} {verb}", deletion.described())];
    if deletion.is_single() {
        wordings.extend(deletion.commands(1).map(|command| format!("{cross} {command} {verb}")));
    }
    wordings.extend([
        format!("{cross} {range} {verb}"),
        format!("{cross} {range} gone"),
        cross.to_string(),
    ]);
    wordings
}

/// The caption for a table whose rows have room only for the cross: `✗ s4 deleted #11, s5 #11-12`.
pub(super) fn caption(view: &View<'_>, width: u16) -> String {
    let cross = view.theme.signs.no;
    let mut parts = Vec::new();
    let mut previous_verb = "";
    for deletion in view.deletions() {
        let (server, verb, range) = (deletion.server, deletion.verb(), deletion.range());
        if verb == previous_verb {
            parts.push(format!("{server} {range}"));
        } else {
            parts.push(format!("{server} {verb} {range}"));
        }
        previous_verb = verb;
    }
    let summary = format!("{cross} deleted or lost entries");
    words::first_that_fits([format!("{cross} {}", parts.join(", ")), summary], width)
}
