//! The editor's text field. It holds one text, exactly as it was typed or pasted, and shows it in rows.

use crate::raft::ids::NodeId;
use crate::sim::explain::logs::notation::{self, ServerRow, row_separator, span_in};
use crate::tui::toolkit::line_editor::{CursorMove, Edit, LineCursor};
use std::ops::Range;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Rows {
    text: String,
    /// A byte offset in the text.
    cursor: usize,
    /// Whether the cursor has just jumped to the end of a log. A typed digit is then a new entry, and not part of the last.
    has_jumped: bool,
}

impl Rows {
    pub(super) fn new(text: String) -> Self {
        Self { cursor: text.len(), text, has_jumped: false }
    }

    pub(super) fn text(&self) -> &str {
        &self.text
    }

    pub(super) fn cursor(&self) -> usize {
        self.cursor
    }

    pub(super) fn set_cursor(&mut self, cursor: usize) {
        self.cursor = cursor;
        self.has_jumped = false;
    }

    /// There is always at least one row.
    pub(super) fn iter(&self) -> impl Iterator<Item = &str> {
        notation::rows(&self.text)
    }

    /// The position of a slice of the text.
    pub(super) fn span(&self, part: &str) -> Range<usize> {
        span_in(&self.text, part)
    }

    /// The index of the cursor's row.
    pub(super) fn current(&self) -> usize {
        self.iter().take_while(|row| self.span(row).end < self.cursor).count()
    }

    pub(super) fn current_row(&self) -> &str {
        self.iter().nth(self.current()).expect("the cursor is within the text")
    }

    pub(super) fn server_at(&self, index: usize) -> Option<NodeId> {
        ServerRow::of(self.iter().nth(index)?)?;
        Some(NodeId::at_slot(self.iter().take(index).filter_map(ServerRow::of).count()))
    }

    /// Moves to the end of the log in this row, or in the last one. In a row without a log, moves to its end.
    pub(super) fn go_to(&mut self, index: usize) {
        let Some(row) = self.iter().take(index + 1).last() else { return };
        let log = ServerRow::of(row).map(|row| row.log).filter(|log| !log.is_empty());
        (self.cursor, self.has_jumped) = (self.span(log.unwrap_or(row)).end, log.is_some());
    }

    pub(super) fn go_down(&mut self) {
        let next = self.current() + 1;
        if next < self.iter().count() { self.go_to(next) } else { self.add_row() }
    }

    pub(super) fn add_row(&mut self) {
        if self.iter().last().is_some_and(|row| !row.trim().is_empty()) {
            self.text.push(row_separator(&self.text));
        }
        self.set_cursor(self.text.len());
    }

    pub(super) fn remove_current(&mut self) {
        let Range { start, end } = self.span(self.current_row());
        let with_separator =
            if start > 0 { start - 1..end } else { 0..self.text.len().min(end + 1) };
        self.remove(with_separator);
    }

    fn before_cursor(&self) -> &str {
        &self.text[self.span(self.current_row()).start..self.cursor]
    }

    pub(super) fn is_in_quotes(&self) -> bool {
        self.before_cursor().matches('"').count() % 2 == 1
    }

    pub(super) fn insert(&mut self, character: char) {
        let is_after_dash = self.before_cursor().trim_end().ends_with('-');
        if let Some(log) = self
            .current_log()
            .filter(|log| *log == "-" && is_after_dash && character.is_ascii_digit())
        {
            self.remove(self.span(log).start..self.cursor.max(self.span(log).end));
        } else if self.has_jumped && character.is_alphanumeric() {
            self.put(' ');
        }
        self.put(character);
    }

    /// After `term=` is typed, removes the row's other term, and likewise for the other values. After `leader`, removes
    /// the other leader.
    pub(super) fn remove_superseded_word(&mut self) {
        let typed = self.text[..self.cursor].rsplit(' ').next().unwrap_or_default();
        let scope = match typed {
            "term=" | "vote=" | "commit=" => self.current_row(),
            "leader" => &self.text,
            _ => return,
        };
        let words =
            notation::rows(scope).filter_map(ServerRow::of).flat_map(|row| row.state.split(' '));
        let other = words
            .filter(|word| word.starts_with(typed))
            .map(|word| self.span(word))
            .find(|it| it.start != self.span(typed).start);
        if let Some(other) = other {
            self.remove(self.text[..other.start].trim_end_matches(' ').len()..other.end);
        }
    }

    pub(super) fn apply(&mut self, edit: Edit) {
        let span = self.span(self.current_row());
        if span.is_empty() && edit == Edit::CutTo(CursorMove::LetterBefore) {
            self.remove_current();
            return;
        }
        let had_log = self.current_log().is_some_and(|log| !log.is_empty());
        let mut row = self.current_row().to_owned();
        let mut cursor = LineCursor::at(self.cursor - span.start, &row);
        cursor.apply(edit, &mut row);
        self.set_cursor(span.start + cursor.position(&row));
        self.text.replace_range(span, &row);
        if had_log
            && ServerRow::of(&row).is_some_and(|row| row.log.is_empty() && !row.state.is_empty())
        {
            self.put('-');
            self.has_jumped = true;
        }
    }

    fn current_log(&self) -> Option<&str> {
        ServerRow::of(self.current_row()).map(|row| row.log)
    }

    fn put(&mut self, character: char) {
        self.text.insert(self.cursor, character);
        self.set_cursor(self.cursor + character.len_utf8());
    }

    fn remove(&mut self, range: Range<usize>) {
        self.set_cursor(self.cursor - (self.cursor.clamp(range.start, range.end) - range.start));
        self.text.replace_range(range, "");
    }
}
