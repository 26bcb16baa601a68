//! The vertical lines between neighbouring panes, and their junctions with the panes' headings.

use super::pen::Pen;
use super::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Draws a line in the column to the left of each pane that does not begin at the window's edge.
///
/// Call this after drawing the panes. Some panes contain further headings, which are found by reading the buffer.
pub(crate) fn draw(panes: &[Rect], theme: &Theme, buffer: &mut Buffer) {
    let [rule, _] = theme.signs.rules;
    for pane in panes.iter().filter(|pane| pane.x > 0 && !pane.is_empty()) {
        let has_pane_above = panes
            .iter()
            .any(|other| other.x == pane.x && other.bottom() == pane.y && !other.is_empty());
        for row in pane.rows() {
            let to_the_left = panes.iter().filter(|other| {
                other.right() < pane.x && (other.y..other.bottom()).contains(&row.y)
            });
            let neighbour = to_the_left.max_by_key(|other| other.x);
            let left_heading = neighbour.filter(|other| is_heading(**other, row.y, theme, buffer));
            let goes_up = row.y > pane.y || has_pane_above;
            let symbol = junction(
                goes_up,
                left_heading.is_some(),
                is_heading(*pane, row.y, theme, buffer),
                theme,
            );
            let x = left_heading.map_or(pane.x - 1, |other| other.right());
            let gap = Rect { x, width: pane.x - x, ..row };
            Pen::on(buffer, gap, 0, theme)
                .repeat(rule, gap.width - 1, theme.rule())
                .symbol(symbol, theme.rule());
        }
    }
}

fn is_heading(pane: Rect, y: u16, theme: &Theme, buffer: &Buffer) -> bool {
    let is_rule =
        |x| buffer.cell((x, y)).is_some_and(|cell| cell.symbol().starts_with(theme.signs.rules));
    y == pane.y || (is_rule(pane.x) && is_rule(pane.right().saturating_sub(1)))
}

/// Returns the box-drawing character with a downward arm, plus the given arms.
fn junction(up: bool, left: bool, right: bool, theme: &Theme) -> char {
    match (up, left, right) {
        (_, false, false) => theme.signs.upright,
        _ if theme.is_ascii() => '+',
        (false, false, true) => '┌',
        (false, true, _) => '┬',
        (true, false, true) => '├',
        (true, true, false) => '┤',
        (true, true, true) => '┼',
    }
}
