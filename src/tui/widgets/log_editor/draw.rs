//! Draws the editor, and finds what a click is on. The window draws the coloured logs into [`LogEditor::table_area`].

use super::LogEditor;
use super::messages::Tone;
use crate::raft::text::visible;
use crate::sim::exam::Verdict;
use crate::sim::exam::notation::{self, ServerRow, span_in};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use std::ops::Range;
use unicode_segmentation::UnicodeSegmentation;

/// The columns for the cursor's mark and a server's name.
const NAME_WIDTH: u16 = 5;
/// The columns between the longest log and the state.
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

/// A character of a row, the blank after its end, or a character of a value that follows from the edit.
struct Glyph {
    text: String,
    /// Its byte offset in the row. A value that follows has the offset before which it is shown.
    offset: usize,
    is_typed: bool,
    x: u16,
}

impl LogEditor {
    pub(crate) fn draw(&self, canvas: Canvas<'_>, buffer: &mut Buffer) {
        let Canvas { theme, area, hides_answers } = canvas;
        let rows = &self.draft.rows;
        let title = if self.original().is_some() && !self.draft.is_suggestion {
            "What if"
        } else {
            "Your logs"
        };
        let is_focused = true;
        let [_, arrow] = theme.arrows();
        let legend = if self.shows_changes(hides_answers) && self.has_changes() {
            let is_possible = !hides_answers && self.verdict() == Some(Verdict::Yes);
            let values = if is_possible { "follows from your edit" } else { "Enter changes" };
            format!("{arrow} and + mark what {values}")
        } else {
            format!(
                "Up Down: choose a row  Tab: {} the answers",
                if hides_answers { "show" } else { "hide" }
            )
        };
        Heading::counting(theme, &legend).draw(title, is_focused, theme, area, buffer);
        let error = self.reading.as_ref().err();
        let state_column = self.state_column(canvas);
        for (line, index) in (1..).zip(self.visible_rows(area)) {
            let marked = error.map_or(0..0, |error| rows.part_of(index, &error.span));
            let mut pen = Pen::on(buffer, area, line, theme);
            if index == rows.cursor().0 {
                pen.symbol(theme.signs.selected, theme.loud());
            }
            pen.go_to(1).text(&self.name_of_row(index), theme.label());
            let (glyphs, is_scrolled) = self.glyphs(index, canvas, state_column);
            if is_scrolled {
                pen.go_to(NAME_WIDTH - 1).symbol(theme.signs.more, theme.label());
            }
            for Glyph { text, offset, is_typed, x } in glyphs {
                let style = if !is_typed {
                    theme.loud().bold().patch(theme.track())
                } else if (index, offset) == rows.cursor() {
                    theme.ask()
                } else if marked.contains(&offset) {
                    theme.lost().bold().underlined()
                } else {
                    theme.loud()
                };
                pen.go_to(x).text(&text, style);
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
        (fits && !self.draft.is_suggestion).then_some(Rect { y, height, ..area })
    }

    /// The rows take at most half of the height, and scroll to the cursor.
    fn visible_rows(&self, area: Rect) -> Range<usize> {
        let count = self.draft.rows.list().len().min((area.height / 2).into());
        let first = (self.draft.rows.cursor().0 + 1).saturating_sub(count);
        first..first + count
    }

    /// Rows get no name if they have labels, or if it is not certain that each is one server.
    pub(super) fn name_of_row(&self, index: usize) -> String {
        let rows = &self.draft.rows;
        let typed = self.reading.as_ref().ok().map(|reading| &reading.typed);
        let is_plain = typed.is_none_or(|logs| self.draft.has_one_row_per_server(logs))
            && rows
                .list()
                .iter()
                .filter_map(|row| ServerRow::of(&row.text))
                .all(|row| row.label.is_none());
        let row = &rows.list()[index];
        let has_log = ServerRow::of(&row.text).is_some_and(|row| !row.log.is_empty());
        rows.server_at(index)
            .filter(|_| is_plain && (typed.is_some() || has_log || row.origin.is_some()))
            .map(|server| server.to_string())
            .unwrap_or_default()
    }

    /// The values that follow from the edit, as in `→4` after `term=1`, or ` +term=4`. Each comes with the offset in the
    /// row before which it is shown. The first is about the log.
    fn following_values(&self, index: usize, canvas: Canvas<'_>) -> Vec<(usize, String)> {
        let rows = &self.draft.rows;
        let text = &rows.list()[index].text;
        let changes = rows.server_at(index).and_then(|server| self.changes().get(server.slot()));
        let Some(changes) = changes.filter(|_| self.shows_changes(canvas.hides_answers)) else {
            return vec![(0, String::new())];
        };
        let row = ServerRow::of(text);
        let empty_log = if row.is_none() { "-" } else { "" };
        let state = row.as_ref().map_or("", |row| row.state);
        let [_, arrow] = canvas.theme.arrows();
        let entries = match &changes.log {
            Some(log) => format!(" {arrow} {log}"),
            None => {
                changes.entries.iter().fold(empty_log.to_owned(), |all, it| format!("{all} +{it}"))
            }
        };
        let mut values = vec![(row.map_or(text.len(), |row| span_in(text, row.log).end), entries)];
        for word in &changes.words {
            // `crashed` is no word of the notation, and replaces a role.
            let topic = notation::topic(&word.to_string()).or(notation::topic("leader"));
            let value = word.value.as_deref().unwrap_or(word.name);
            values.push(match notation::words(state).find(|old| notation::topic(old) == topic) {
                Some(old) => (span_in(text, old).end, format!("{arrow}{value}")),
                None => (text.len(), format!(" +{word}")),
            });
        }
        values
    }

    /// The column at which the state begins, and the columns by which the logs scroll to leave room for it.
    fn state_column(&self, canvas: Canvas<'_>) -> (u16, u16) {
        let (mut log_width, mut state_width) = (None, 0);
        for (index, row) in self.draft.rows.list().iter().enumerate() {
            let Some(parts) = ServerRow::of(&row.text).filter(|_| row.origin.is_some()) else {
                continue;
            };
            let values = self.following_values(index, canvas);
            let mut widths = values.iter().map(|(_, text)| columns(text));
            let log = columns(&row.text[..span_in(&row.text, parts.log).end]);
            log_width = log_width.max(Some(log.saturating_add(widths.next().unwrap_or(0))));
            state_width = state_width.max(widths.fold(columns(parts.state), u16::saturating_add));
        }
        let wanted = log_width.map_or(0, |width| width.saturating_add(NAME_WIDTH + GAP));
        let column = wanted.min((canvas.area.width - 1).saturating_sub(state_width));
        (column, wanted - column)
    }

    /// Places a row's characters. A row that is too long loses its beginning, but never the cursor. Also returns whether
    /// that has happened.
    fn glyphs(
        &self,
        index: usize,
        canvas: Canvas<'_>,
        (column, common_shift): (u16, u16),
    ) -> (Vec<Glyph>, bool) {
        let row = &self.draft.rows.list()[index].text;
        let state = ServerRow::of(row).filter(|it| !it.log.is_empty() && !it.state.is_empty());
        let state_start = state.map(|it| span_in(row, it.state).start);
        let values = self.following_values(index, canvas);
        let mut x = NAME_WIDTH;
        let mut glyphs = Vec::new();
        let mut log_shift = 0;
        for (offset, text) in row.grapheme_indices(true).chain([(row.len(), " ")]) {
            if Some(offset) == state_start {
                // All logs scroll together, so that their lengths can be compared, but the end of each stays visible.
                log_shift = common_shift.min(x.saturating_sub(SCROLL_MARGIN + 1));
                x = x.max(column + log_shift);
            }
            let values = values.iter().filter(|(position, _)| *position == offset);
            let following =
                values.flat_map(|(_, value)| value.graphemes(true)).map(|it| (it, false));
            for (text, is_typed) in following.chain([(text, true)]) {
                let (text, advance) = if text == "\t" {
                    (" ", TAB_WIDTH - x % TAB_WIDTH)
                } else {
                    (text, columns(text))
                };
                glyphs.push(Glyph { text: text.to_owned(), offset, is_typed, x });
                x = x.saturating_add(advance);
            }
        }
        let cursor =
            glyphs.iter().find(|it| it.is_typed && (index, it.offset) == self.draft.rows.cursor());
        let shift = x
            .saturating_sub(canvas.area.width)
            .max(log_shift)
            .min(cursor.map_or(u16::MAX, |it| it.x.saturating_sub(SCROLL_MARGIN)));
        glyphs.retain(|glyph| shift == 0 || glyph.x >= NAME_WIDTH + shift);
        for glyph in &mut glyphs {
            glyph.x -= shift;
        }
        (glyphs, shift > 0)
    }

    /// The cell of the cursor.
    pub(crate) fn caret(&self, canvas: Canvas<'_>) -> Option<Position> {
        let area = canvas.area;
        let (index, offset) = self.draft.rows.cursor();
        let (glyphs, _) = self.glyphs(index, canvas, self.state_column(canvas));
        let glyph = glyphs.iter().find(|glyph| glyph.is_typed && glyph.offset >= offset)?;
        Some(Position::new(
            area.x + glyph.x,
            area.y + 1 + cells(index - self.visible_rows(area).start),
        ))
    }

    /// The row at this position, and the byte offset of its nearest character.
    pub(super) fn place_at(
        &self,
        canvas: Canvas<'_>,
        position: Position,
    ) -> Option<(usize, usize)> {
        let line = position.y.checked_sub(canvas.area.y + 1)?;
        let index = self.visible_rows(canvas.area).nth(line.into())?;
        let (glyphs, _) = self.glyphs(index, canvas, self.state_column(canvas));
        Some((index, glyphs.iter().min_by_key(|glyph| glyph.x.abs_diff(position.x))?.offset))
    }
}
