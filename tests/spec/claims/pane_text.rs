//! Panes drawn as rows of characters, and the numbers that can be read from them.

use granary::tui::panes::PaneRow;
use granary::tui::theme::{Palette, Theme};
use granary::tui::ui::Ui;
use granary::tui::view::View;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

pub const WIDTH: u16 = 200;

/// The state of a window without colours, in which every cell and mark of a log is text.
pub fn plain_ui() -> Ui {
    let mut ui = Ui::default();
    ui.preferences.theme = Theme::new(Palette::Never, false);
    ui
}

pub fn drawn(pane: &PaneRow, view: &View<'_>, height: u16) -> Vec<Vec<char>> {
    let mut buffer = Buffer::empty(Rect::new(0, 0, WIDTH, height));
    (pane.draw)(view, buffer.area, &mut buffer);
    let sign = |cell: &ratatui::buffer::Cell| cell.symbol().chars().next().unwrap_or(' ');
    buffer.content.chunks(WIDTH.into()).map(|row| row.iter().map(sign).collect()).collect()
}

pub fn numbers(text: &str) -> Vec<u64> {
    text.split(|sign: char| !sign.is_ascii_digit()).filter_map(|word| word.parse().ok()).collect()
}

/// The index of the log cell that begins at a column, given the row of indexes above the logs. Over narrow cells only some
/// indexes are written.
pub fn index_over(index_row: &[char], column: usize) -> Option<u64> {
    // An index stands after the cell's hairline, if there is room.
    labels(index_row)
        .find(|(start, _)| [column, column + 1].contains(start))
        .map(|(_, index)| index)
}

/// The words of a row that are indexes, `#7` or `12`, each with the column at which it begins.
fn labels(row: &[char]) -> impl Iterator<Item = (usize, u64)> {
    let mut next_column = 0;
    row.split(|sign| *sign == ' ').filter_map(move |word| {
        let column = next_column;
        next_column += word.len() + 1;
        let digits = word.strip_prefix(&['#']).unwrap_or(word);
        if !digits.iter().all(char::is_ascii_digit) {
            return None;
        }
        Some((column, String::from_iter(digits).parse().ok()?))
    })
}
