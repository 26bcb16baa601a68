//! Frame output as text and ANSI escape sequences, for a file, a pipe, a terminal or a web page. This module does no I/O.
//!
//! [`line`](fn@line) gives a row of a frame, without trailing spaces. If colours are
//! requested, a line has its styles as escape sequences, and resets them at its end. [`write_changes`] updates a screen
//! that already shows a frame.

use super::glyphs::{char_width, emoji_sequence, has_disputed_width, symbol_width};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

/// Modifiers and their SGR (Select Graphic Rendition) codes.
const MODIFIERS: [(Modifier, u8); 6] = [
    (Modifier::BOLD, 1),
    (Modifier::DIM, 2),
    (Modifier::ITALIC, 3),
    (Modifier::UNDERLINED, 4),
    (Modifier::REVERSED, 7),
    (Modifier::CROSSED_OUT, 9),
];

/// SGR codes of the first ANSI colour, black, as a foreground and as a background.
const FOREGROUND_BASE: u8 = 30;
const BACKGROUND_BASE: u8 = 40;
/// Added to a base, gives the code that introduces an indexed or an RGB colour.
const EXTENDED_OFFSET: u8 = 8;
/// Added to a base, gives the code of the terminal's default colour.
const DEFAULT_OFFSET: u8 = 9;
/// Added to a base, gives the code of the first bright colour.
const BRIGHT_OFFSET: u8 = 60;
/// The parameter that says whether an extended colour is given by its index or as RGB.
const INDEXED_MODE: u8 = 5;
const RGB_MODE: u8 = 2;

#[derive(Clone, Copy, PartialEq, Eq)]
struct CellStyle {
    foreground: Color,
    background: Color,
    modifiers: Modifier,
}

impl CellStyle {
    const PLAIN: Self =
        Self { foreground: Color::Reset, background: Color::Reset, modifiers: Modifier::empty() };

    fn of(cell: &Cell) -> Self {
        Self { foreground: cell.fg, background: cell.bg, modifiers: cell.modifier }
    }
}

/// One row as text, with colours if `styled`.
pub(crate) fn line(buffer: &Buffer, row: u16, styled: bool) -> String {
    let cells = cells(buffer, row);
    let style_of = |cell: &Cell| if styled { CellStyle::of(cell) } else { CellStyle::PLAIN };
    let is_visible = |cell: &&Cell| cell.symbol() != " " || style_of(cell) != CellStyle::PLAIN;
    let trimmed_len = cells.iter().rposition(is_visible).map_or(0, |last| last + 1);
    let mut line = String::new();
    let mut current_style = CellStyle::PLAIN;
    for cell in &cells[..trimmed_len] {
        let style = style_of(cell);
        if style != current_style {
            write_style(style, &mut line);
            current_style = style;
        }
        line.push_str(cell.symbol());
    }
    if current_style != CellStyle::PLAIN {
        write_style(CellStyle::PLAIN, &mut line);
    }
    line
}

/// Appends the output that turns frame `old` into `new`, which has the same size. Only changed cells are written.
pub fn write_changes(old: &Buffer, new: &Buffer, out: &mut String) {
    let width = usize::from(new.area.width).max(1);
    let mut current_style = None;
    let mut may_have_wrapped = false;
    let row_pairs = old.content.chunks(width).zip(new.content.chunks(width));
    for (row, (old_cells, new_cells)) in row_pairs.enumerate() {
        // The terminal's cursor column, once it is known to be in this row.
        let mut cursor = None;
        // A wide character that appears or disappears may damage its neighbours, so rewrite the rest of the row.
        let mut rewrites_rest = std::mem::take(&mut may_have_wrapped);
        let mut is_blanked = false;
        let mut column = 0;
        while let Some(cell) = new_cells.get(column) {
            let cell_columns = symbol_width(cell.symbol());
            if rewrites_rest || *cell != old_cells[column] {
                let is_disputed = has_disputed_width(cell.symbol());
                // The terminal may have put such a word's letters into other cells than these, so start the row afresh.
                if !is_blanked && (is_disputed || has_disputed_width(old_cells[column].symbol())) {
                    write_blank_row(row, width, out);
                    current_style = Some(CellStyle::PLAIN);
                    is_blanked = true;
                    rewrites_rest = true;
                    cursor = None;
                    column = 0;
                    continue;
                }
                rewrites_rest |= cell_columns > 1 || symbol_width(old_cells[column].symbol()) > 1;
                if cursor != Some(column) {
                    write_cursor_move(row, column, out);
                }
                let style = CellStyle::of(cell);
                write_style_change(current_style.replace(style), style, out);
                if cell_columns > 1 && emoji_sequence(cell.symbol()).is_some() {
                    may_have_wrapped |=
                        write_emoji_sequence(cell.symbol(), (row, column), new.area, out);
                } else {
                    out.push_str(cell.symbol());
                }
                // Terminals disagree on the width of some wide characters, so reposition the cursor after one. A word of
                // disputed width is written in one piece, because a move inside it would break its syllables apart.
                let next = new_cells.get(column + 1).map_or("", Cell::symbol);
                let ends_word = is_disputed && !has_disputed_width(next);
                cursor = if cell_columns == 1 && !ends_word { Some(column + 1) } else { None };
            }
            column += cell_columns;
        }
    }
    if current_style.is_some_and(|style| style != CellStyle::PLAIN) {
        write_style(CellStyle::PLAIN, out);
    }
}

fn write_blank_row(row: usize, width: usize, out: &mut String) {
    write_cursor_move(row, 0, out);
    write_style(CellStyle::PLAIN, out);
    out.extend(std::iter::repeat_n(' ', width));
}

/// Appends a multi-character emoji at the cursor, and returns whether it may wrap into the next row.
///
/// A terminal that does not know the emoji draws its characters one by one, in fewer or more than two cells. Both cells
/// are therefore blanked first.
fn write_emoji_sequence(
    emoji: &str,
    (row, column): (usize, usize),
    area: Rect,
    out: &mut String,
) -> bool {
    out.push_str("  ");
    write_cursor_move(row, column, out);
    let may_wrap = column + emoji.chars().map(char_width).sum::<usize>() > usize::from(area.width);
    if may_wrap && row + 1 == usize::from(area.height) {
        // A wrap in the last row would scroll the whole screen.
        out.extend(emoji.chars().next());
    } else {
        out.push_str(emoji);
    }
    may_wrap
}

/// Appends the sequence that moves the cursor to a zero-based row and column.
fn write_cursor_move(row: usize, column: usize, out: &mut String) {
    out.push_str("\x1b[");
    push_number(row + 1, out);
    out.push(';');
    push_number(column + 1, out);
    out.push('H');
}

/// The cells of a row, except those that are covered by a wide character.
pub(super) fn cells(buffer: &Buffer, row: u16) -> Vec<&Cell> {
    let mut covered_columns = 0;
    let mut cells = Vec::new();
    for column in 0..buffer.area.width {
        if covered_columns > 0 {
            covered_columns -= 1;
            continue;
        }
        let cell = &buffer[(column, row)];
        covered_columns = symbol_width(cell.symbol()) - 1;
        cells.push(cell);
    }
    cells
}

/// Appends the SGR sequence that sets this style, whatever the previous one was.
fn write_style(style: CellStyle, out: &mut String) {
    out.push_str("\x1b[0");
    for (modifier, code) in MODIFIERS {
        if style.modifiers.contains(modifier) {
            out.push(';');
            push_number(code.into(), out);
        }
    }
    for (color, base) in [(style.foreground, FOREGROUND_BASE), (style.background, BACKGROUND_BASE)]
    {
        if color != Color::Reset {
            out.push(';');
            push_color(color, base, out);
        }
    }
    out.push('m');
}

/// Like [`write_style`], but shorter if only the foreground changes.
fn write_style_change(old: Option<CellStyle>, new: CellStyle, out: &mut String) {
    match old {
        Some(old) if old == new => {}
        Some(old) if new == (CellStyle { foreground: new.foreground, ..old }) => {
            out.push_str("\x1b[");
            push_color(new.foreground, FOREGROUND_BASE, out);
            out.push('m');
        }
        _ => write_style(new, out),
    }
}

fn push_color(color: Color, base: u8, out: &mut String) {
    let extended = base + EXTENDED_OFFSET;
    let (first, rest): (u8, &[u8]) = match color {
        Color::Indexed(index) => (extended, &[INDEXED_MODE, index]),
        Color::Rgb(red, green, blue) => (extended, &[RGB_MODE, red, green, blue]),
        _ => match ansi_index(color) {
            Some(index @ 0..8) => (base + index, &[]),
            Some(index) => (base + BRIGHT_OFFSET + index - 8, &[]),
            None => (base + DEFAULT_OFFSET, &[]),
        },
    };
    push_number(first.into(), out);
    for &parameter in rest {
        out.push(';');
        push_number(parameter.into(), out);
    }
}

/// Appends a number below 1000. A frame has thousands of them, and `write!` is slower.
fn push_number(number: usize, out: &mut String) {
    for power_of_ten in [100, 10, 1] {
        if number >= power_of_ten || power_of_ten == 1 {
            out.push(char::from(b"0123456789"[number / power_of_ten % 10]));
        }
    }
}

/// A colour's index among the sixteen ANSI colours.
pub(super) fn ansi_index(color: Color) -> Option<u8> {
    use Color::{Black, Blue, Cyan, DarkGray, Gray, Green, Magenta, Red, White, Yellow};
    use Color::{LightBlue, LightCyan, LightGreen, LightMagenta, LightRed, LightYellow};
    let normal = [Black, Red, Green, Yellow, Blue, Magenta, Cyan, Gray];
    let bright =
        [DarkGray, LightRed, LightGreen, LightYellow, LightBlue, LightMagenta, LightCyan, White];
    let index = normal.into_iter().chain(bright).position(|ansi_color| ansi_color == color)?;
    u8::try_from(index).ok()
}
