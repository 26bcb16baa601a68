//! Draws logs in the style of Figures 6 and 7 of the Raft paper. Lengths are in pixels.
//!
//! Terminal cells cannot make square boxes with large digits, so this does not start from a frame.

use super::{DefaultColors, bidi, document, hex_color};
use crate::raft::text::visible;
use crate::tui::toolkit::glyphs::glyphs;
use crate::tui::toolkit::wrap::wrap;
use ratatui::style::Style;
use std::fmt::Write;
use std::ops::Range;

const TEXT_STYLE: &str = "text{font-family:Arial,Helvetica,sans-serif;white-space:pre}";
const MARGIN: usize = 20;
const BOX_SIZE: usize = 60;
const COMMAND_HEIGHT: usize = 24;
const ROW_GAP: usize = 14;
const LINE_HEIGHT: usize = 30;
const TERM_FONT: usize = 34;
const LABEL_FONT: usize = 24;
const SMALL_FONT: usize = 18;
/// Longer logs continue in another block below, so that they stay legible on a slide.
const BLOCK_LENGTH_MAX: usize = 25;
const CAPTION_COLUMNS: u16 = 64;

#[derive(Default)]
pub(crate) struct Slide {
    /// The number of indexes that are left out at the start.
    pub(crate) skipped: u64,
    /// How many of the drawn indexes are committed.
    pub(crate) committed: usize,
    pub(crate) rows: Vec<SlideRow>,
    pub(crate) caption: String,
}

#[derive(Default)]
pub(crate) struct SlideRow {
    pub(crate) label: String,
    /// Smaller text below the label.
    pub(crate) detail: String,
    pub(crate) boxes: Vec<SlideBox>,
    /// Text to the right of the log.
    pub(crate) note: String,
}

pub(crate) struct SlideBox {
    pub(crate) term: String,
    pub(crate) command: String,
    pub(crate) style: Style,
    /// The command is filled only if this is true. The term always is.
    pub(crate) is_committed: bool,
}

impl Slide {
    pub(crate) fn to_svg(&self, colors: DefaultColors) -> String {
        let widest = |width: fn(&SlideRow) -> usize| self.rows.iter().map(width).max().unwrap_or(0);
        let label_width = widest(|row| {
            text_width(&row.label, LABEL_FONT).max(text_width(&row.detail, SMALL_FONT))
        });
        let mut drawing = Drawing {
            elements: String::new(),
            colors,
            left: 2 * MARGIN + label_width.max(text_width("log index", SMALL_FONT)),
            widths: Vec::new(),
            y: MARGIN,
        };
        let length = widest(|row| row.boxes.len()).max(1);
        let block_length = length.div_ceil(length.div_ceil(BLOCK_LENGTH_MAX));
        let mut width = 0;
        for start in (0..length).step_by(block_length) {
            let end = length.min(start + block_length);
            drawing.block(self, start..end, end == length);
            width = width.max(drawing.x(end - start));
        }
        width += MARGIN + widest(|row| text_width(&row.note, SMALL_FONT));
        for line in wrap(&self.caption, CAPTION_COLUMNS).iter().filter(|line| !line.is_empty()) {
            drawing.text(line, (MARGIN, SMALL_FONT), SMALL_FONT, "start", colors.ink);
            drawing.y += LINE_HEIGHT;
            width = width.max(MARGIN + text_width(line, SMALL_FONT));
        }
        let width = width + MARGIN;
        let Drawing { elements, y: height, .. } = drawing;
        let body = format!(
            "<rect width=\"100%\" height=\"100%\" fill=\"{}\"/>\n{elements}",
            colors.ground
        );
        document([width, height], TEXT_STYLE, &body)
    }
}

/// A slide that is being drawn from top to bottom.
struct Drawing {
    elements: String,
    colors: DefaultColors,
    /// The left edge of the first box.
    left: usize,
    /// The widths of the columns of the current block.
    widths: Vec<usize>,
    /// The top edge of the current row.
    y: usize,
}

impl Drawing {
    /// Draws some columns of all logs, with their indexes above and the bracket for committed entries below.
    fn block(&mut self, slide: &Slide, range: Range<usize>, has_notes: bool) {
        let column_width = |position: usize| {
            let boxes = slide.rows.iter().filter_map(|row| row.boxes.get(position));
            boxes.map(|entry| text_width(&entry.command, SMALL_FONT) + 8).fold(BOX_SIZE, usize::max)
        };
        self.widths = range.clone().map(column_width).collect();
        let ink = self.colors.ink;
        let label_end = self.left - MARGIN;
        self.text("log index", (label_end, SMALL_FONT), SMALL_FONT, "end", ink);
        for (column, position) in range.clone().enumerate() {
            let index = (slide.skipped + position as u64 + 1).to_string();
            let middle = self.x(column) + self.widths[column] / 2;
            self.text(&index, (middle, SMALL_FONT), SMALL_FONT, "middle", ink);
        }
        self.y += LINE_HEIGHT;
        for row in &slide.rows {
            self.two_lines([&row.label, &row.detail], label_end, LABEL_FONT, "end", [ink; 2]);
            for (column, entry) in row.boxes.iter().take(range.end).skip(range.start).enumerate() {
                self.entry(entry, self.x(column), self.widths[column]);
            }
            if has_notes {
                let start = self.x(range.len()) + MARGIN;
                self.two_lines([&row.note, ""], start, SMALL_FONT, "start", [ink; 2]);
            }
            self.y += BOX_SIZE + ROW_GAP;
        }
        let committed = self.x(slide.committed.saturating_sub(range.start)) - self.left;
        if committed > 0 {
            let path = format!("M{} {}v8h{committed}v-8", self.left, self.y - 4);
            let _ = writeln!(
                self.elements,
                r#"<path d="{path}" fill="none" stroke="{ink}" stroke-width="2"/>"#
            );
            let middle = self.left + committed / 2;
            self.text("committed", (middle, LABEL_FONT), SMALL_FONT, "middle", ink);
            self.y += LINE_HEIGHT;
        }
        self.y += ROW_GAP;
    }

    fn entry(&mut self, entry: &SlideBox, x: usize, box_width: usize) {
        let Self { colors: DefaultColors { ink, ground }, y, .. } = *self;
        let fill = hex_color(entry.style.bg.unwrap_or_default(), ground);
        let _ = writeln!(
            self.elements,
            r#"<rect x="{x}" y="{y}" width="{box_width}" height="{BOX_SIZE}" fill="{fill}" stroke="{ink}" stroke-width="2"/>"#
        );
        let color = hex_color(entry.style.fg.unwrap_or_default(), ink);
        let font =
            if text_width(&entry.term, TERM_FONT) <= box_width { TERM_FONT } else { SMALL_FONT };
        let mut command_color = color.as_str();
        if !entry.is_committed && !entry.command.is_empty() {
            let top = y + BOX_SIZE - COMMAND_HEIGHT - 1;
            let path = format!("M{} {top}v{COMMAND_HEIGHT}h{}V{top}z", x + 1, box_width - 2);
            let _ = writeln!(self.elements, r#"<path d="{path}" fill="{ground}"/>"#);
            command_color = ink;
        }
        let colors = [color.as_str(), command_color];
        self.two_lines([&entry.term, &entry.command], x + box_width / 2, font, "middle", colors);
    }

    /// Draws a text with a smaller one below it. If `second` is empty, `first` is centred vertically.
    fn two_lines(
        &mut self,
        [first, second]: [&str; 2],
        x: usize,
        font: usize,
        anchor: &str,
        [color, second_color]: [&str; 2],
    ) {
        let baseline = BOX_SIZE / 2 + if second.is_empty() { font / 3 } else { 1 };
        self.text(first, (x, baseline), font, anchor, color);
        self.text(second, (x, BOX_SIZE - SMALL_FONT / 2), SMALL_FONT, anchor, second_color);
    }

    /// `baseline` is measured from the top of the current row.
    fn text(
        &mut self,
        text: &str,
        (x, baseline): (usize, usize),
        font: usize,
        anchor: &str,
        color: &str,
    ) {
        if !text.is_empty() {
            let y = self.y + baseline;
            let text = bidi::xml_phrase(&visible(text));
            let _ = writeln!(
                self.elements,
                r#"<text x="{x}" y="{y}" font-size="{font}" text-anchor="{anchor}" fill="{color}">{text}</text>"#
            );
        }
    }

    fn x(&self, column: usize) -> usize {
        self.left + self.widths.iter().take(column).sum::<usize>()
    }
}

/// Returns an upper estimate of a text's width, since the viewer chooses the font.
fn text_width(text: &str, font: usize) -> usize {
    let percent_of_font = |(glyph, columns): (&str, usize)| match glyph.chars().next() {
        _ if columns != 1 => 63 * columns,
        Some('@' | '%' | 'W' | 'Æ' | 'Œ' | 'æ' | 'œ') => 102,
        Some('A'..='Z' | 'm' | 'w' | '&') => 85,
        Some('=' | '+' | '<' | '>' | '~') => 59,
        Some(' '..='~') => 56,
        Some(letter) if letter.is_lowercase() => 85,
        _ => 102,
    };
    glyphs(&visible(text)).map(percent_of_font).sum::<usize>() * font / 100
}
