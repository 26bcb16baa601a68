//! Line writer through which all text reaches the buffer: one row, left to right, within bounds.
//!
//! It truncates text that does not fit, marks the cut, and escapes unsafe characters. It writes cells in place, and plain
//! text needs no allocation. Panes use the pen and [`super::theme`] instead of touching cells.

use super::glyphs::{char_width, glyphs, symbol_width, width};
use super::theme::Theme;
use crate::raft::text::visible;
use crate::sim::explain::wording::names::cut_outside_numbers;
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;
use unicode_segmentation::UnicodeSegmentation;

/// Replacement for a control character that was not escaped.
const REPLACEMENT: char = '?';
/// The most bytes in one cell: a character and its combining marks.
const CELL_BYTES_MAX: usize = 24;

/// A cursor on one row. It borrows the row's cells as a slice, so writing a cell needs no coordinate arithmetic.
pub struct Pen<'b> {
    cells: &'b mut [Cell],
    /// The index of the cell that is written next.
    cursor: usize,
    /// The index of the first cell that may not be written.
    end: usize,
    /// The ellipsis that ends truncated text.
    cut_mark: char,
}

impl<'b> Pen<'b> {
    /// A pen at the start of a zero-based row of an area. If there is no such row, the pen writes nothing.
    pub fn on(buffer: &'b mut Buffer, area: Rect, row: u16, theme: &Theme) -> Self {
        let y = area.y.saturating_add(row);
        let clipped = area.intersection(buffer.area);
        let has_row = row < area.height && (clipped.top()..clipped.bottom()).contains(&y);
        let cells = if has_row && clipped.width > 0 {
            let start = buffer.index_of(clipped.x, y);
            &mut buffer.content[start..start + usize::from(clipped.width)]
        } else {
            &mut []
        };
        Self { cursor: 0, end: cells.len(), cells, cut_mark: theme.signs.more }
    }

    /// How many columns are left.
    pub(crate) fn room(&self) -> u16 {
        cells(self.end - self.cursor)
    }

    /// The column that is written next, from the start of the row.
    pub(crate) fn column(&self) -> u16 {
        cells(self.cursor)
    }

    /// Writes as much of the text as fits.
    pub fn text(&mut self, text: &str, style: Style) -> &mut Self {
        self.cut(text, self.room(), style)
    }

    /// Writes the text into at most `width` columns. Truncated text ends in an ellipsis.
    pub fn cut(&mut self, text: &str, width: u16, style: Style) -> &mut Self {
        let width = width.min(self.room());
        // Fast path: nearly all text is plain ASCII and fits.
        if text.len() <= usize::from(width) && is_plain(text) {
            for byte in text.bytes() {
                self.put(char::from(byte), style);
            }
            return self;
        }
        let text = visible(text);
        if fitting_len(&text, width) == text.len() {
            self.put_escaped(&text, style);
        } else if width > 0 {
            // Keep the last column free for the cut mark.
            self.put_escaped(cut_outside_numbers(&text, fitting_len(&text, width - 1)), style);
            self.symbol(self.cut_mark, style);
        }
        self
    }

    /// Writes the text left-aligned into exactly `width` columns.
    pub fn left(&mut self, text: &str, width: u16, style: Style) -> &mut Self {
        let end = self.column().saturating_add(width);
        self.cut(text, width, style);
        let padding = end.saturating_sub(self.column());
        self.repeat(' ', padding, style)
    }

    /// Writes the text right-aligned into exactly `width` columns.
    pub(crate) fn right(&mut self, text: &str, width: u16, style: Style) -> &mut Self {
        let used = columns(text).min(width);
        self.repeat(' ', width - used, style);
        self.left(text, used, style)
    }

    /// Writes a number right-aligned into exactly `width` columns, with a suffix (k, M, ...) if it is too long.
    pub fn number(&mut self, number: u64, width: u16, style: Style) -> &mut Self {
        self.right(&abbreviated(number, width), width, style)
    }

    /// Writes styled spans.
    pub(crate) fn line(&mut self, line: &Line<'_>) -> &mut Self {
        for span in &line.spans {
            self.text(&span.content, line.style.patch(span.style));
        }
        self
    }

    /// Restyles the next columns without changing their text.
    pub(crate) fn paint(&mut self, columns: u16, style: Style) -> &mut Self {
        let end = (self.cursor + usize::from(columns)).min(self.end);
        for cell in &mut self.cells[self.cursor..end] {
            cell.set_style(style);
        }
        self.cursor = end;
        self
    }

    /// Resets the next columns without advancing, so that text written there does not inherit their style.
    pub(crate) fn clear_ahead(&mut self, columns: u16) -> &mut Self {
        let end = (self.cursor + usize::from(columns)).min(self.end);
        self.cells[self.cursor..end].iter_mut().for_each(Cell::reset);
        self
    }

    /// Like [`Self::clear_ahead`], but keeps the text.
    pub(crate) fn clear_style_ahead(&mut self, columns: u16) -> &mut Self {
        let cursor = self.cursor;
        self.paint(columns, Style::reset()).cursor = cursor;
        self
    }

    /// Writes one character if it fits. A combining mark is added to the previous cell.
    pub(crate) fn symbol(&mut self, character: char, style: Style) -> &mut Self {
        match char_width(character) {
            0 => self.combine_with_last(character),
            width if self.cursor + width > self.end => {}
            _ if character.is_control() => self.put(REPLACEMENT, style),
            1 => self.put(character, style),
            _ => {
                // A wide character covers the next cell too.
                self.put(character, style);
                self.put(' ', style);
            }
        }
        self
    }

    /// Repeats a symbol that is one column wide.
    pub(crate) fn repeat(&mut self, symbol: char, times: u16, style: Style) -> &mut Self {
        for _ in 0..times.min(self.room()) {
            self.put(symbol, style);
        }
        self
    }

    /// Advances without writing.
    pub fn skip(&mut self, columns: u16) -> &mut Self {
        self.cursor = (self.cursor + usize::from(columns)).min(self.end);
        self
    }

    /// Advances to a column, counted from the start of the row. Never moves back.
    pub(crate) fn go_to(&mut self, column: u16) -> &mut Self {
        self.cursor = usize::from(column).min(self.end).max(self.cursor);
        self
    }

    /// Advances until `columns` are left. Does not move if fewer are left already.
    pub(crate) fn go_to_last(&mut self, columns: u16) -> &mut Self {
        let target = self.end.saturating_sub(usize::from(columns));
        self.cursor = self.cursor.max(target);
        self
    }

    fn put_escaped(&mut self, text: &str, style: Style) {
        for (glyph, width) in glyphs(text) {
            if let Ok(character) = glyph.parse() {
                self.symbol(character, style);
            } else if self.cursor + width <= self.end {
                self.repeat(' ', cells(width), style);
                self.cells[self.cursor - width].set_symbol(glyph);
            }
        }
    }

    fn put(&mut self, character: char, style: Style) {
        let cell = &mut self.cells[self.cursor];
        // Most of a frame is blank, and a new frame starts out blank.
        if character != ' ' || cell.symbol() != " " {
            cell.set_char(character);
        }
        cell.set_style(style);
        self.cursor += 1;
    }

    /// Adds a combining mark to the previous cell. Drops it if there is no such cell, or the cell is full.
    fn combine_with_last(&mut self, mark: char) {
        let is_wide = |cell: &Cell| symbol_width(cell.symbol()) == 2;
        let cell = match &mut self.cells[..self.cursor] {
            [.., wide, _] if is_wide(wide) => wide,
            [.., last] => last,
            [] => return,
        };
        if cell.symbol().len() + mark.len_utf8() <= CELL_BYTES_MAX {
            let marked = format!("{}{mark}", cell.symbol());
            cell.set_symbol(&marked);
        }
    }
}

/// Converts a count to `u16`, the type of widths and heights on the screen. Saturates.
pub(crate) fn cells(count: impl TryInto<u16>) -> u16 {
    count.try_into().unwrap_or(u16::MAX)
}

/// The display width of a text after escaping.
pub fn columns(text: &str) -> u16 {
    if is_plain(text) {
        return cells(text.len());
    }
    cells(width(text))
}

/// Whether a text is printable ASCII, and so safe and one column per byte.
fn is_plain(text: &str) -> bool {
    text.bytes().all(|byte| matches!(byte, b' '..=b'~'))
}

/// How many bytes of a text fit into `width` columns, without splitting an emoji or a syllable.
pub(crate) fn fitting_len(text: &str, width: u16) -> usize {
    let width = usize::from(width);
    // No character is wider than its length in bytes.
    if text.len() <= width {
        return text.len();
    }
    let mut used = 0;
    let mut len = 0;
    for (glyph, glyph_width) in glyphs(text) {
        used += glyph_width;
        len += glyph.len();
        if used > width {
            return text[..len].grapheme_indices(true).next_back().map_or(0, |(start, _)| start);
        }
    }
    text.len()
}

/// The number of decimal digits.
pub(crate) fn digits(number: u64) -> u16 {
    cells(number.checked_ilog10().unwrap_or(0) + 1)
}

/// Formats a number in at most `width` columns, if possible: `12345`, `12k`, `1M`, but never `0M`.
fn abbreviated(number: u64, width: u16) -> String {
    const UNITS: [&str; 7] = ["", "k", "M", "G", "T", "P", "E"];
    let mut rest = number;
    let mut unit = 0;
    while rest >= 1000 && usize::from(digits(rest)) + UNITS[unit].len() > usize::from(width) {
        rest /= 1000;
        unit += 1;
    }
    format!("{rest}{}", UNITS[unit])
}

/// Resets an area to blank cells.
pub fn wipe(area: Rect, buffer: &mut Buffer) {
    let area = area.intersection(buffer.area);
    for y in area.top()..area.bottom() {
        for x in area.left()..area.right() {
            buffer[(x, y)].reset();
        }
        // A wide character that straddles the left edge must not cover the area's first column.
        if let Some(left) = area.x.checked_sub(1)
            && let Some(cell) = buffer.cell_mut((left, y))
            && symbol_width(cell.symbol()) > 1
        {
            cell.reset();
        }
    }
}

/// The longest suffix of a text that fits into `width` columns.
pub(crate) fn tail(text: &str, width: u16) -> &str {
    let mut used_columns = 0_u16;
    let mut start = text.len();
    for (offset, _) in text.grapheme_indices(true).rev() {
        used_columns = used_columns.saturating_add(columns(&text[offset..start]));
        if used_columns > width {
            break;
        }
        start = offset;
    }
    &text[start..]
}
