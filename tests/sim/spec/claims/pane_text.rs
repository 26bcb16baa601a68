//! Panes drawn as rows of characters, and the numbers that can be read from them.

use crate::support::window::blank_app;
use granary::tui::state::App;
use granary::tui::toolkit::theme::{Palette, Theme};
use granary::tui::view_model::{PaneRow, View};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::ops::RangeInclusive;

pub const WIDTH: u16 = 200;

/// A window without colours, in which every cell and mark of a log is text.
pub fn plain_app() -> App {
    let mut app = blank_app();
    app.preferences.theme = Theme::new(Palette::Never, false);
    app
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

/// The index of the cell that begins at a column of a log's row. Over narrow cells only some indexes are written, so this
/// counts cells from one that has a label. It cannot count across hidden entries or a snapshot.
pub fn index_over(index_row: &[char], row: &[char], column: usize) -> Option<u64> {
    // An index stands after the cell's hairline, if there is room.
    let label = |edge: usize| {
        let single = labels(index_row).find(|(start, _)| [edge, edge + 1].contains(start));
        fold_over(index_row, edge).or(single.map(|(_, index)| index..=index))
    };
    // The ellipsis in a fold hides no index that its label does not name.
    let is_in_fold = |x: usize| {
        let edge = row[..x].iter().rposition(|sign| "▏…".contains(*sign));
        edge.is_some_and(|edge| row[edge] == '▏' && fold_over(index_row, edge).is_some())
    };
    let count_along = |columns: &mut dyn Iterator<Item = usize>| {
        let adjacent = columns.take_while(|x| match row[*x..] {
            ['…', ..] => is_in_fold(*x),
            ['▏', 's' | '~', ..] => false,
            _ => true,
        });
        let edges = adjacent.filter(|x| "▏!»".contains(row[*x]));
        edges.zip(0..).find_map(|(edge, distance)| Some((label(edge)?, distance)))
    };
    if let Some((indexes, distance)) = count_along(&mut (0..=column).rev()) {
        return Some(indexes.end() + distance);
    }
    count_along(&mut (column..row.len())).map(|(indexes, distance)| indexes.start() - distance)
}

/// The indexes of the fold whose hairline is in this column, such as `#1-3`.
pub fn fold_over(index_row: &[char], column: usize) -> Option<RangeInclusive<u64>> {
    let label: String = index_row
        .iter()
        .skip(column)
        .skip_while(|it| **it == ' ')
        .take_while(|it| **it != ' ')
        .collect();
    let (first, last) = label.strip_prefix('#')?.split_once('-')?;
    index_row
        .get(column..=column + 1)?
        .contains(&'#')
        .then_some(first.parse().ok()?..=last.parse().ok()?)
}

/// The words of a row that are indexes, `#7` or `12`, each with the column at which it begins.
pub fn labels(row: &[char]) -> impl Iterator<Item = (usize, u64)> {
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

#[test]
fn cells_without_a_label_are_counted_from_one_that_has_one() {
    let indexes: Vec<_> = " #7        #105".chars().collect();
    let row: Vec<_> = "▏1✓… ▏1✓▏1✓▏2 »2«!2 … ▏3 ".chars().collect();
    let index = |column| index_over(&indexes, &row, column);
    assert_eq!([0, 5, 11, 17].map(index), [7, 103, 105, 107].map(Some));
    assert_eq!(index(22), None);
}
