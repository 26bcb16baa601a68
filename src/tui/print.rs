//! Frame output as text and ANSI escape sequences, for a file, a pipe, a terminal or a web page. This module does no I/O.
//!
//! [`frame_lines`] gives the frame that a window of this size would show, without trailing spaces. If colours are
//! requested, a line has its styles as escape sequences, and resets them at its end. [`write_changes`] updates a screen
//! that already shows a frame.

use super::draw::draw;
use super::pen::columns_of;
use super::update::App;
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};

/// Modifiers and their SGR codes.
const MODIFIERS: [(Modifier, u8); 6] = [
    (Modifier::BOLD, 1),
    (Modifier::DIM, 2),
    (Modifier::ITALIC, 3),
    (Modifier::UNDERLINED, 4),
    (Modifier::REVERSED, 7),
    (Modifier::CROSSED_OUT, 9),
];

/// Colours and modifiers of a cell.
type Look = (Color, Color, Modifier);
const PLAIN: Look = (Color::Reset, Color::Reset, Modifier::empty());

/// Renders an app's frame for a screen of this size, in cells.
pub fn frame(app: &mut App, (width, height): (u16, u16)) -> Buffer {
    let layout = app.prepare_frame(width, height);
    let mut buffer = Buffer::empty(layout.area);
    draw(&app.view(), &layout, &mut buffer);
    buffer
}

/// Renders the frame as lines of text, with colours if `styled`.
pub fn frame_lines(app: &mut App, size: (u16, u16), styled: bool) -> Vec<String> {
    let buffer = frame(app, size);
    (0..size.1).map(|row| line(&buffer, row, styled)).collect()
}

/// One row as text, with colours if `styled`.
pub(super) fn line(buffer: &Buffer, row: u16, styled: bool) -> String {
    let cells = cells(buffer, row);
    let look = |cell: &Cell| if styled { look(cell) } else { PLAIN };
    let is_seen = |cell: &&Cell| cell.symbol() != " " || look(cell) != PLAIN;
    let seen = cells.iter().rposition(is_seen).map_or(0, |last| last + 1);
    let (mut line, mut before) = (String::new(), PLAIN);
    for cell in &cells[..seen] {
        if look(cell) != before {
            before = look(cell);
            write_look(before, &mut line);
        }
        line.push_str(cell.symbol());
    }
    if before != PLAIN {
        write_look(PLAIN, &mut line);
    }
    line
}

/// Appends the output that turns `shown` into `next`, which has the same size. Only changed cells are written.
pub fn write_changes(shown: &Buffer, next: &Buffer, to: &mut String) {
    let width = usize::from(next.area.width).max(1);
    let mut before = None;
    for (row, (shown, next)) in
        (1..).zip(shown.content.chunks(width).zip(next.content.chunks(width)))
    {
        // The terminal's cursor column, once it is known to be in this row.
        let (mut cursor, mut at) = (None, 0);
        // A wide character that appears or disappears may damage its neighbours, so rewrite the rest of the row.
        let mut is_spoiled = false;
        while let Some(cell) = next.get(at) {
            let takes = cell_width(cell);
            if is_spoiled || *cell != shown[at] {
                is_spoiled |= takes > 1 || cell_width(&shown[at]) > 1;
                if cursor != Some(at) {
                    to.push_str("\x1b[");
                    push_number(row, to);
                    to.push(';');
                    push_number(at + 1, to);
                    to.push('H');
                }
                if before != Some(look(cell)) {
                    before = Some(look(cell));
                    write_look(look(cell), to);
                }
                to.push_str(cell.symbol());
                // Terminals disagree on the width of some wide characters, so reposition the cursor after one.
                cursor = (takes == 1).then_some(at + 1);
            }
            at += takes;
        }
    }
    if before.is_some_and(|before| before != PLAIN) {
        write_look(PLAIN, to);
    }
}

/// The cells of a row, except those that are covered by a wide character.
pub(super) fn cells(buffer: &Buffer, row: u16) -> Vec<&Cell> {
    let mut covered = 0;
    let mut cells = Vec::new();
    for column in 0..buffer.area.width {
        if covered > 0 {
            covered -= 1;
            continue;
        }
        let cell = &buffer[(column, row)];
        covered = cell_width(cell) - 1;
        cells.push(cell);
    }
    cells
}

/// The width of a cell's character. Combining marks add nothing.
fn cell_width(cell: &Cell) -> usize {
    cell.symbol().chars().next().map_or(1, columns_of).max(1)
}

fn look(cell: &Cell) -> Look {
    (cell.fg, cell.bg, cell.modifier)
}

/// Appends the SGR sequence that sets this look, whatever the previous one was.
fn write_look((front, back, modifiers): Look, to: &mut String) {
    to.push_str("\x1b[0");
    let mut add = |numbers: &[u8]| {
        for number in numbers {
            to.push(';');
            push_number(usize::from(*number), to);
        }
    };
    for (modifier, number) in MODIFIERS {
        if modifiers.contains(modifier) {
            add(&[number]);
        }
    }
    for (color, base) in [(front, 30), (back, 40)] {
        match color {
            Color::Reset => {}
            Color::Indexed(number) => add(&[base + 8, 5, number]),
            Color::Rgb(red, green, blue) => add(&[base + 8, 2, red, green, blue]),
            _ => {
                if let Some(number) = plain_number(color) {
                    add(&[base + number % 8 + number / 8 * 60]);
                }
            }
        }
    }
    to.push('m');
}

/// Appends a number below 1000. A frame has thousands of them, and `write!` is slower.
fn push_number(number: usize, to: &mut String) {
    for unit in [100, 10, 1] {
        if number >= unit || unit == 1 {
            to.push(char::from(b"0123456789"[number / unit % 10]));
        }
    }
}

/// A colour's index among the sixteen ANSI colours.
pub(super) fn plain_number(color: Color) -> Option<u8> {
    use Color::{Black, Blue, Cyan, DarkGray, Gray, Green, Magenta, Red, White, Yellow};
    use Color::{LightBlue, LightCyan, LightGreen, LightMagenta, LightRed, LightYellow};
    let plain = [Black, Red, Green, Yellow, Blue, Magenta, Cyan, Gray];
    let bright =
        [DarkGray, LightRed, LightGreen, LightYellow, LightBlue, LightMagenta, LightCyan, White];
    let mut known = (0..).zip(plain.into_iter().chain(bright));
    known.find(|(_, known)| *known == color).map(|(number, _)| number)
}
