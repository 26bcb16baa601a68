//! Draws the editor, and finds what a click is on. The window draws the coloured logs into [`LogEditor::table_area`].

use super::messages::Tone;
use super::{CLEAR, LogEditor, REMOVE_ROW};
use crate::raft::text::visible;
use crate::sim::explain::logs::notation::ServerRow;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::input::{Key, KeyCode, name};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use std::ops::Range;
use unicode_segmentation::UnicodeSegmentation;

/// The columns for the cursor's mark and a server's name.
const NAME_WIDTH: u16 = 5;
/// The columns between the longest log and the state, and between two key hints.
const GAP: u16 = 2;
/// Scrolling never moves the cursor or the end of a log to the left of this column.
const SCROLL_MARGIN: u16 = NAME_WIDTH + 7;
const TAB_WIDTH: u16 = 4;
/// The lines that the coloured logs leave for the messages.
const MESSAGES_HEIGHT: u16 = 7;

/// Where and how the editor is drawn.
#[derive(Clone, Copy)]
pub(crate) struct Canvas<'a> {
    pub(crate) theme: &'a Theme,
    /// From the heading down to the line above the footer.
    pub(crate) area: Rect,
    pub(crate) hides_answers: bool,
}

/// A character of a row, or the blank after its end.
struct Glyph<'a> {
    text: &'a str,
    /// Its byte offset in the whole text.
    offset: usize,
    x: u16,
}

impl LogEditor {
    pub(crate) fn draw(&self, canvas: Canvas<'_>, buffer: &mut Buffer) {
        let Canvas { theme, area, hides_answers } = canvas;
        let title =
            if self.original.is_some() && !self.is_suggestion { "What if" } else { "Your logs" };
        let is_focused = true;
        Heading::counting(theme, "Up Down: choose a row")
            .draw(title, is_focused, theme, area, buffer);
        let marked = self.reading.as_ref().err().map_or(0..0, |error| error.span.clone());
        for (line, index) in (1..).zip(self.visible_rows(area)) {
            let mut pen = Pen::on(buffer, area, line, theme);
            if index == self.rows.current() {
                pen.symbol(theme.signs.selected, theme.loud());
            }
            pen.go_to(1).text(&self.name_of_row(index), theme.label());
            let (glyphs, is_scrolled) = self.glyphs(index, area.width);
            if is_scrolled {
                pen.go_to(NAME_WIDTH - 1).symbol(theme.signs.more, theme.label());
            }
            for Glyph { text, offset, x } in glyphs {
                let style = if marked.contains(&offset) {
                    theme.lost().bold().underlined()
                } else {
                    theme.loud()
                };
                pen.go_to(x)
                    .text(text, if offset == self.rows.cursor() { theme.ask() } else { style });
            }
        }
        let top = self
            .table_area(canvas)
            .map_or(1 + cells(self.visible_rows(area).len()), |it| it.bottom() - area.y);
        let lines = self.message_lines(area.width, hides_answers);
        let top = top + u16::from(top + cells(lines.len()) < area.height);
        for (line, (tone, text)) in (top..area.height).zip(lines) {
            let style = match tone {
                Tone::Problem => theme.lost(),
                Tone::Important => theme.loud(),
                Tone::Plain => theme.text(),
                Tone::Help => theme.label(),
            };
            Pen::on(buffer, area, line, theme).skip(1).text(&text, style);
        }
    }

    fn message_lines(&self, width: u16, hides_answers: bool) -> Vec<(Tone, String)> {
        let messages = self.messages(hides_answers).into_iter();
        messages
            .flat_map(|(tone, text)| {
                wrap(&visible(&text), width - 2).into_iter().map(move |line| (tone, line))
            })
            .collect()
    }

    /// The area for the coloured logs. Returns `None` if the text is invalid, or the messages need the room.
    pub(crate) fn table_area(
        &self,
        Canvas { area, hides_answers, .. }: Canvas<'_>,
    ) -> Option<Rect> {
        let y = area.y + 2 + cells(self.visible_rows(area).len());
        let height = 1 + cells(self.logs()?.by_server().count());
        let lines = self.message_lines(area.width, hides_answers);
        let needed = cells(lines.iter().filter(|(tone, _)| !matches!(tone, Tone::Help)).count());
        let fits = (y + height).saturating_add(needed.max(MESSAGES_HEIGHT)) <= area.bottom();
        (fits && !self.is_suggestion).then_some(Rect { y, height, ..area })
    }

    /// The rows take at most half of the height, and scroll to the cursor.
    fn visible_rows(&self, area: Rect) -> Range<usize> {
        let count = self.rows.iter().count().min((area.height / 2).into());
        let first = (self.rows.current() + 1).saturating_sub(count);
        first..first + count
    }

    /// Rows get no name if they have labels, or if it is not certain that each is one server.
    pub(super) fn name_of_row(&self, index: usize) -> String {
        let is_plain = self.logs().is_none_or(|logs| logs.guess().is_none())
            && self.rows.iter().filter_map(ServerRow::of).all(|row| row.label.is_none());
        self.rows
            .server_at(index)
            .filter(|_| is_plain)
            .map(|server| server.to_string())
            .unwrap_or_default()
    }

    /// The column at which the state begins, and the columns by which the logs scroll to leave room for it.
    fn state_column(&self, width: u16) -> (u16, u16) {
        let rows =
            || self.rows.iter().filter(|_| self.original.is_some()).filter_map(ServerRow::of);
        let log_end = rows()
            .map(|row| row.label.map_or(0, |it| columns(it) + 2).saturating_add(columns(row.log)))
            .max();
        let state_width = rows().map(|row| columns(row.state)).max().unwrap_or(0);
        let wanted = log_end.map_or(0, |end| end.saturating_add(NAME_WIDTH + GAP));
        let column = wanted.min((width - 1).saturating_sub(state_width));
        (column, wanted - column)
    }

    /// Places a row's characters. A row that is too long loses its beginning, but never the cursor. Also returns whether
    /// that has happened.
    fn glyphs(&self, index: usize, width: u16) -> (Vec<Glyph<'_>>, bool) {
        let Some(row) = self.rows.iter().nth(index) else { return (Vec::new(), false) };
        let span = self.rows.span(row);
        let state = ServerRow::of(row).filter(|it| !it.log.is_empty() && !it.state.is_empty());
        let state_start = state.map(|row| self.rows.span(row.state).start);
        // The space after a slash belongs to the separator.
        let is_after_slash = self.text()[..span.start].ends_with('/') && row.starts_with(' ');
        let mut x = NAME_WIDTH - u16::from(is_after_slash);
        let mut glyphs = Vec::new();
        let mut log_shift = 0;
        for (start, text) in row.grapheme_indices(true).chain([(row.len(), " ")]) {
            let offset = span.start + start;
            if Some(offset) == state_start {
                // All logs scroll together, so that their lengths can be compared, but the end of each stays visible.
                let (column, common_shift) = self.state_column(width);
                log_shift = common_shift.min(x.saturating_sub(SCROLL_MARGIN + 1));
                x = x.max(column + log_shift);
            }
            let (text, advance) =
                if text == "\t" { (" ", TAB_WIDTH - x % TAB_WIDTH) } else { (text, columns(text)) };
            glyphs.push(Glyph { text, offset, x });
            x = x.saturating_add(advance);
        }
        let cursor = glyphs.iter().find(|glyph| glyph.offset == self.rows.cursor());
        let shift = x
            .saturating_sub(width)
            .max(log_shift)
            .min(cursor.map_or(u16::MAX, |it| it.x.saturating_sub(SCROLL_MARGIN)));
        glyphs.retain(|glyph| shift == 0 || glyph.x >= NAME_WIDTH + shift);
        for glyph in &mut glyphs {
            glyph.x -= shift;
        }
        (glyphs, shift > 0)
    }

    /// The cell of the cursor.
    pub(crate) fn caret(&self, area: Rect) -> Option<Position> {
        let index = self.rows.current();
        let (glyphs, _) = self.glyphs(index, area.width);
        let glyph = glyphs.iter().find(|glyph| glyph.offset >= self.rows.cursor())?;
        Some(Position::new(
            area.x + glyph.x,
            area.y + 1 + cells(index - self.visible_rows(area).start),
        ))
    }

    /// The byte offset of the character that is drawn at this position, or of the nearest one in its row.
    pub(super) fn offset_at(&self, area: Rect, position: Position) -> Option<usize> {
        let index = self.visible_rows(area).nth(position.y.checked_sub(area.y + 1)?.into())?;
        let (glyphs, _) = self.glyphs(index, area.width);
        glyphs.iter().min_by_key(|glyph| glyph.x.abs_diff(position.x)).map(|glyph| glyph.offset)
    }

    /// The key whose hint is drawn in this column of the footer.
    pub(crate) fn hint_at(canvas: Canvas<'_>, x: u16) -> Option<Key> {
        hints(canvas).find(|(span, ..)| span.contains(&x)).map(|(_, key, _)| key)
    }

    pub(crate) fn draw_hints(canvas: Canvas<'_>, footer: Rect, buffer: &mut Buffer) {
        let theme = canvas.theme;
        let mut pen = Pen::on(buffer, footer, 0, theme);
        for (span, key, label) in hints(canvas) {
            pen.go_to(span.start)
                .text(&name(key), theme.loud().bold())
                .skip(1)
                .text(label, theme.label());
        }
    }
}

/// The key hints that fit into the footer, each with its columns.
fn hints(canvas: Canvas<'_>) -> impl Iterator<Item = (Range<u16>, Key, &'static str)> {
    let width = canvas.area.width;
    let all = [
        (Key::plain(KeyCode::Enter), "start"),
        (Key::plain(KeyCode::Esc), "cancel"),
        (Key::char('/'), "add row"),
        (REMOVE_ROW, "remove"),
        (CLEAR, "clear all"),
        (Key::plain(KeyCode::Tab), if canvas.hides_answers { "answers" } else { "quiz" }),
        (Key::plain(KeyCode::PageUp), "earlier logs"),
    ];
    all.into_iter().scan(1, move |x, (key, label)| {
        let span = *x..*x + columns(&name(key)) + 1 + columns(label);
        *x = span.end + GAP;
        (span.end <= width).then_some((span, key, label))
    })
}
