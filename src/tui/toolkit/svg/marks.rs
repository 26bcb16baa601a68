//! The marks that an SVG picture is made of: filled rectangles and runs of text. Lengths are in tenths of a pixel, so that the
//! arithmetic stays in integers.
//!
//! Dots, blocks and lines become rectangles, because fonts disagree about them and leave gaps between rows.

use super::{DefaultColors, bidi, hex_color};
use crate::tui::toolkit::dots::BRAILLE_BLANK;
use crate::tui::toolkit::glyphs::symbol_width;
use crate::tui::toolkit::pen;
use crate::tui::toolkit::print::cells;
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::Modifier;
use std::fmt::Write;

pub(super) const CELL_WIDTH: u32 = 84;
pub(super) const CELL_HEIGHT: u32 = 170;
pub(super) const MARGIN: u32 = 80;
/// The distance of the text's baseline from the top of its cell.
const BASELINE: u32 = 130;
/// The width of an underline or a thin line. A heavy line has twice that.
const LINE_WIDTH: u32 = 10;
/// The position of the top left braille dot in its cell, and a dot's size.
const DOT_X: u32 = 11;
const DOT_Y: u32 = 12;
const DOT_SIZE: u32 = 20;

/// The box-drawing characters that become rectangles, with the weight of each arm from the middle of the cell: left,
/// right, up and down.
#[rustfmt::skip]
const ARMS: [(char, [u32; 4]); 19] = [
    ('─', [1, 1, 0, 0]), ('━', [2, 2, 0, 0]), ('│', [0, 0, 1, 1]), ('┃', [0, 0, 2, 2]),
    ('┌', [0, 1, 0, 1]), ('┏', [0, 2, 0, 2]), ('┐', [1, 0, 0, 1]), ('┓', [2, 0, 0, 2]),
    ('└', [0, 1, 1, 0]), ('┗', [0, 2, 2, 0]), ('┘', [1, 0, 1, 0]), ('┛', [2, 0, 2, 0]),
    ('┬', [1, 1, 0, 1]), ('├', [0, 1, 1, 1]), ('┤', [1, 0, 1, 1]), ('┼', [1, 1, 1, 1]),
    ('╸', [2, 0, 0, 0]), ('╰', [0, 1, 1, 0]), ('╯', [1, 0, 1, 0]),
];

/// In drawing order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Layer {
    Background,
    Foreground,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Mark {
    pub(super) layer: Layer,
    /// As `#rrggbb`.
    color: String,
    y: u32,
    x: u32,
    shape: Shape,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Shape {
    Rectangle { width: u32, height: u32 },
    Text { text: String, is_bold: bool },
}

/// The marks of one row, while they are collected from left to right.
#[derive(Default)]
struct RowMarks {
    rectangles: Vec<Mark>,
    texts: Vec<Mark>,
    /// Whether the last of `texts` ends with the previous cell, and may be continued.
    is_text_open: bool,
    /// Whether the current cell is in a phrase that the viewer must lay out as a whole.
    is_in_shaped_phrase: bool,
}

pub(super) fn of_frame(frame: &Buffer, defaults: DefaultColors) -> Vec<Mark> {
    let mut marks = Vec::new();
    for row in 0..frame.area.height {
        let mut row_marks = RowMarks::default();
        let y = MARGIN + u32::from(row) * CELL_HEIGHT;
        let mut x = MARGIN;
        for phrase in cells_with_whole_sentences(frame, row).chunk_by(is_same_phrase) {
            let is_shaped = phrase.iter().any(|cell| cell.symbol().contains(bidi::needs_shaping));
            row_marks.is_text_open &= !is_shaped && !row_marks.is_in_shaped_phrase;
            row_marks.is_in_shaped_phrase = is_shaped;
            for cell in phrase {
                let width = u32::from(pen::cells(symbol_width(cell.symbol()))) * CELL_WIDTH;
                row_marks.add_cell(cell, (x, y), width, defaults);
                x += width;
            }
        }
        marks.append(&mut row_marks.rectangles);
        marks.extend(row_marks.texts.into_iter().filter_map(trimmed));
    }
    marks
}

/// The cells of a row, with one style for each sentence that runs from the right. Phrases are placed from the left, so a
/// bold or underlined word would make the rest of such a sentence change places.
fn cells_with_whole_sentences(frame: &Buffer, row: u16) -> Vec<Cell> {
    let mut cells: Vec<_> = cells(frame, row).into_iter().cloned().collect();
    let is_text = |cell: &Cell| cell.symbol().chars().next().and_then(rectangles_of).is_none();
    let is_same_sentence = |left: &Cell, right: &Cell| {
        left.bg == right.bg
            && is_text(left)
            && is_text(right)
            && (left.symbol(), right.symbol()) != (" ", " ")
    };
    if !cells.iter().any(|cell| cell.symbol().contains(bidi::needs_shaping)) {
        return cells;
    }
    for sentence in cells.chunk_by_mut(is_same_sentence) {
        let first_letter = sentence.iter().find(|cell| cell.symbol().contains(bidi::needs_shaping));
        if let Some((color, modifier)) = first_letter.map(|cell| (cell.fg, cell.modifier))
            && bidi::runs_from_right(&sentence.iter().map(Cell::symbol).collect::<String>())
        {
            for cell in sentence.iter_mut() {
                (cell.fg, cell.modifier) = (color, modifier);
            }
        }
    }
    cells
}

/// A phrase has one style, and ends at a gap of two spaces.
fn is_same_phrase(left: &Cell, right: &Cell) -> bool {
    left.style() == right.style() && (left.symbol(), right.symbol()) != (" ", " ")
}

impl RowMarks {
    fn add_cell(&mut self, cell: &Cell, (x, y): (u32, u32), width: u32, defaults: DefaultColors) {
        let (color, background) = cell_colors(cell, defaults);
        if background != defaults.ground {
            self.add_rectangle(Layer::Background, &background, [x, y, width, CELL_HEIGHT]);
        }
        if cell.modifier.contains(Modifier::UNDERLINED) {
            let underline = [x, y + CELL_HEIGHT - LINE_WIDTH, width, LINE_WIDTH];
            self.add_rectangle(Layer::Foreground, &color, underline);
        }
        if cell.modifier.contains(Modifier::CROSSED_OUT) {
            let stroke = [x, y + CELL_HEIGHT / 2, width, LINE_WIDTH];
            self.add_rectangle(Layer::Foreground, &color, stroke);
        }
        let symbol = cell.symbol().chars().next().unwrap_or(' ');
        if let Some(rectangles) = rectangles_of(symbol) {
            for [left, top, width, height] in rectangles {
                self.add_rectangle(Layer::Foreground, &color, [x + left, y + top, width, height]);
            }
            self.is_text_open = false;
        } else {
            self.add_text(cell, color, (x, y + BASELINE));
        }
    }

    /// Adds a rectangle, or widens the one that it continues.
    fn add_rectangle(&mut self, layer: Layer, color: &str, [x, y, width, height]: [u32; 4]) {
        for mark in self.rectangles.iter_mut().rev() {
            if let Shape::Rectangle { width: earlier_width, height: earlier_height } =
                &mut mark.shape
                && (mark.x + *earlier_width, mark.y, *earlier_height) == (x, y, height)
                && mark.layer == layer
                && mark.color == color
            {
                *earlier_width += width;
                return;
            }
        }
        let shape = Shape::Rectangle { width, height };
        self.rectangles.push(Mark { layer, color: color.to_owned(), y, x, shape });
    }

    /// Adds a cell's text. Adjacent ASCII characters of one style share a mark, and so does a shaped phrase. Any other
    /// character gets its own mark, because its width in the viewer's font could shift the text after it.
    fn add_text(&mut self, cell: &Cell, color: String, (x, y): (u32, u32)) {
        let may_join = cell.symbol().is_ascii() || self.is_in_shaped_phrase;
        let is_bold = cell.modifier.contains(Modifier::BOLD);
        if may_join
            && self.is_text_open
            && let Some(last) = self.texts.last_mut()
            && last.color == color
            && let Shape::Text { text, is_bold: was_bold } = &mut last.shape
            && *was_bold == is_bold
        {
            text.push_str(cell.symbol());
        } else {
            let shape = Shape::Text { text: cell.symbol().to_owned(), is_bold };
            self.texts.push(Mark { layer: Layer::Foreground, color, y, x, shape });
        }
        self.is_text_open = may_join;
    }
}

/// A text without the spaces at its ends. `None` if nothing is left.
fn trimmed(mut mark: Mark) -> Option<Mark> {
    if let Shape::Text { text, .. } = &mut mark.shape {
        let indent = text.find(|character| character != ' ')?;
        mark.x += u32::try_from(indent).unwrap_or(0) * CELL_WIDTH;
        *text = text.trim_matches(' ').to_owned();
    }
    Some(mark)
}

/// The rectangles of a braille, block or line character, as left, top, width and height within its cell.
fn rectangles_of(symbol: char) -> Option<Vec<[u32; 4]>> {
    /// The column and row of the braille dot that each bit stands for.
    const DOTS: [(u32, u32); 8] = [(0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2), (0, 3), (1, 3)];
    match symbol {
        '\u{2800}'..='\u{28ff}' => {
            let bits = u32::from(symbol) - BRAILLE_BLANK;
            let dots = (0..).zip(DOTS).filter(|(bit, _)| bits & (1 << bit) != 0);
            let rectangle = |(_, (column, row)): (u32, (u32, u32))| {
                [column * CELL_WIDTH / 2 + DOT_X, row * CELL_HEIGHT / 4 + DOT_Y, DOT_SIZE, DOT_SIZE]
            };
            Some(dots.map(rectangle).collect())
        }
        '▀' => Some(vec![[0, 0, CELL_WIDTH, CELL_HEIGHT / 2]]),
        '▄' => Some(vec![[0, CELL_HEIGHT / 2, CELL_WIDTH, CELL_HEIGHT / 2]]),
        '╌' => Some(vec![[0, 8 * LINE_WIDTH, CELL_WIDTH / 2, LINE_WIDTH]]),
        '┆' => Some([1, 7, 13].map(|y| [4, y, 1, 3].map(|it| it * LINE_WIDTH)).into()),
        // The code points run from the full block down to one eighth.
        '█'..='▏' => {
            let eighths = 8 - (u32::from(symbol) - u32::from('█'));
            Some(vec![[0, 0, eighths * CELL_WIDTH / 8, CELL_HEIGHT]])
        }
        _ => ARMS.iter().find(|(line, _)| *line == symbol).map(|(_, weights)| arms(*weights)),
    }
}

/// The horizontal and the vertical bar of a line character. They overlap in the middle, so that a corner has no notch.
fn arms([left, right, up, down]: [u32; 4]) -> Vec<[u32; 4]> {
    // On whole pixels, where a thin line stays sharp.
    let (middle_x, middle_y) = (4 * LINE_WIDTH, 8 * LINE_WIDTH);
    let thickness = left.max(right).max(up).max(down) * LINE_WIDTH;
    let extent = |before: u32, after: u32, middle: u32, length: u32| {
        let start = if before > 0 { 0 } else { middle };
        let end = if after > 0 { length } else { middle + thickness };
        (start, end - start)
    };
    let mut bars = Vec::new();
    if left + right > 0 {
        let (x, width) = extent(left, right, middle_x, CELL_WIDTH);
        bars.push([x, middle_y, width, thickness]);
    }
    if up + down > 0 {
        let (y, height) = extent(up, down, middle_y, CELL_HEIGHT);
        bars.push([middle_x, y, thickness, height]);
    }
    bars
}

/// The colours of a cell's text and background, as `#rrggbb`.
fn cell_colors(cell: &Cell, defaults: DefaultColors) -> (String, String) {
    let foreground = hex_color(cell.fg, defaults.ink);
    let background = hex_color(cell.bg, defaults.ground);
    if cell.modifier.contains(Modifier::REVERSED) {
        (background, foreground)
    } else {
        (foreground, background)
    }
}

/// The SVG elements of sorted marks. The rectangles of one colour share a path. `class_of` returns the number of a
/// colour's CSS class.
pub(super) fn elements(marks: &[Mark], mut class_of: impl FnMut(&String) -> usize) -> String {
    let mut out = String::new();
    for marks in marks.chunk_by(|first, second| first.color == second.color) {
        let class = class_of(&marks[0].color);
        let mut path = String::new();
        for mark in marks {
            let (x, y) = (format_tenths(mark.x), format_tenths(mark.y));
            match &mark.shape {
                Shape::Rectangle { width, height } => {
                    let (width, height) = (format_tenths(*width), format_tenths(*height));
                    let _ = write!(path, "M{x} {y}h{width}v{height}h-{width}z");
                }
                Shape::Text { text, is_bold } => {
                    let bold = if *is_bold { " b" } else { "" };
                    let length = length_attribute(text);
                    let text = bidi::xml_phrase(text);
                    let _ = write!(
                        out,
                        "<text class=\"c{class}{bold}\" x=\"{x}\" y=\"{y}\"{length}>{text}</text>"
                    );
                }
            }
        }
        if !path.is_empty() {
            let _ = write!(out, "<path class=\"c{class}\" d=\"{path}\"/>");
        }
    }
    out
}

/// Fixes the length of a run of characters, so that the font cannot shift them. A single character needs none.
fn length_attribute(text: &str) -> String {
    match u32::try_from(text.len()) {
        Ok(count @ 2..) if text.is_ascii() => {
            format!(" textLength=\"{}\"", format_tenths(count * CELL_WIDTH))
        }
        // Spaces between the letters would pull a joined script apart.
        _ if text.contains(bidi::needs_shaping) => {
            let length = format_tenths(u32::from(pen::columns(text)) * CELL_WIDTH);
            format!(" textLength=\"{length}\" lengthAdjust=\"spacingAndGlyphs\"")
        }
        _ => String::new(),
    }
}

/// Formats tenths as a decimal number.
pub(super) fn format_tenths(number: u32) -> String {
    if number.is_multiple_of(10) {
        (number / 10).to_string()
    } else {
        format!("{}.{}", number / 10, number % 10)
    }
}
