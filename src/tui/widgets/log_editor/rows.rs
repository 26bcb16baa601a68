//! The editor's text field: a list of rows that remember their servers, and a cursor.

use crate::raft::ids::NodeId;
use crate::sim::exam::notation::{self, ServerRow, span_in};
use crate::tui::toolkit::line_editor::{Edit, LineCursor};
use std::ops::Range;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct EditorRow {
    pub(super) text: String,
    /// Set if the row came with the logs that are being edited. It stays that server's row, whatever is typed into it.
    pub(super) origin: Option<Origin>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Origin {
    /// The server's number before any row was removed.
    pub(super) server: NodeId,
    /// What the row means once its text is erased, such as `B: - `.
    empty_row: String,
    /// Words such as `term=` that the user has typed. Their values are the user's own, even if they are the old ones.
    pub(super) retyped: Vec<String>,
}

impl Origin {
    pub(super) fn of(server: NodeId) -> Self {
        Self { server, empty_row: String::new(), retyped: Vec::new() }
    }
}

impl EditorRow {
    pub(super) fn is_blank(&self) -> bool {
        self.text.trim().is_empty()
    }

    fn is_server(&self) -> bool {
        self.origin.is_some() || ServerRow::of(&self.text).is_some()
    }

    /// The text that is read before the row's own, so that an erased row is still a server.
    fn prefix(&self) -> &str {
        let origin = self.origin.as_ref().filter(|_| ServerRow::of(&self.text).is_none());
        origin.map_or("", |origin| &origin.empty_row)
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Rows {
    /// There is always at least one row.
    list: Vec<EditorRow>,
    /// Joins the rows for parsing. With line breaks, the parser may read them as a table.
    separator: char,
    current: usize,
    /// A byte offset in the current row.
    cursor: usize,
    /// Whether the cursor has just jumped to the end of a log. A typed digit is then a new entry, and not part of the last.
    has_jumped: bool,
}

impl Rows {
    /// Splits a text of any notation. The cursor is at the end.
    pub(super) fn of_text(text: &str) -> Self {
        let list = notation::rows(text).map(|row| EditorRow { text: row.to_owned(), origin: None });
        Self::new(list.collect(), if text.contains('\n') { '\n' } else { '/' })
    }

    /// Makes rows from strict ones, which belong to these servers in order. Any further servers are new.
    pub(super) fn of_servers(
        texts: Vec<String>,
        mut servers: impl Iterator<Item = Origin>,
        separator: char,
    ) -> Self {
        let list = texts.into_iter().map(|text| {
            let origin = ServerRow::of(&text).and_then(|row| {
                let label = row.label.map(|label| format!("{label}: ")).unwrap_or_default();
                Some(Origin { empty_row: label + "- ", ..servers.next()? })
            });
            EditorRow { text, origin }
        });
        Self::new(list.collect(), separator)
    }

    fn new(mut list: Vec<EditorRow>, separator: char) -> Self {
        if list.is_empty() {
            list.push(EditorRow::default());
        }
        let current = list.len() - 1;
        Self { cursor: list[current].text.len(), list, separator, current, has_jumped: false }
    }

    pub(super) fn list(&self) -> &[EditorRow] {
        &self.list
    }

    pub(super) fn separator(&self) -> char {
        self.separator
    }

    /// The text that is read.
    pub(super) fn text(&self) -> String {
        self.text_and_starts().0
    }

    /// Also returns the offset of each row's own text.
    fn text_and_starts(&self) -> (String, Vec<usize>) {
        let mut text = String::new();
        let mut starts = Vec::new();
        for (index, row) in self.list.iter().enumerate() {
            // A row that was just added is not a log yet. Blank lines stay, because errors count them.
            let is_read = self.separator == '\n' || row.origin.is_some() || !row.is_blank();
            if is_read && index > 0 && (self.separator == '\n' || !text.is_empty()) {
                text.push(self.separator);
            }
            text.push_str(row.prefix());
            starts.push(text.len());
            text.push_str(if is_read { &row.text } else { "" });
        }
        (text, starts)
    }

    /// The bytes of a row that a span of [`Self::text`] covers.
    pub(super) fn part_of(&self, index: usize, span: &Range<usize>) -> Range<usize> {
        let start = self.text_and_starts().1[index];
        let within = |offset: usize| offset.saturating_sub(start).min(self.list[index].text.len());
        within(span.start)..within(span.end)
    }

    /// The index of the cursor's row, and the cursor's byte offset in it.
    pub(super) fn cursor(&self) -> (usize, usize) {
        (self.current, self.cursor)
    }

    pub(super) fn set_cursor(&mut self, index: usize, offset: usize) {
        (self.current, self.cursor, self.has_jumped) = (index, offset, false);
    }

    pub(super) fn current_row(&self) -> &EditorRow {
        &self.list[self.current]
    }

    /// The server that a row describes now, if each row describes at most one.
    pub(super) fn server_at(&self, index: usize) -> Option<NodeId> {
        let earlier = self.list[..index].iter().filter(|row| row.is_server()).count();
        self.list[index].is_server().then(|| NodeId::at_slot(earlier))
    }

    /// The original servers that still have their rows.
    pub(super) fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.list.iter().filter_map(|row| row.origin.as_ref())
    }

    /// Moves to the end of the log in this row, or in the last one. In a row without a log, moves to its end.
    pub(super) fn go_to(&mut self, index: usize) {
        self.current = index.min(self.list.len() - 1);
        let log = self.current_log().filter(|log| !log.is_empty());
        self.has_jumped = log.is_some();
        self.cursor = log.map_or(self.current_row().text.len(), |log| log.end);
    }

    /// Moves to a blank row at the end.
    pub(super) fn add_row(&mut self) {
        if self.list.last().is_some_and(|row| row.origin.is_some() || !row.is_blank()) {
            self.list.push(EditorRow::default());
        }
        self.go_to(self.list.len());
    }

    /// Moves the text after the cursor into a row of its own.
    pub(super) fn split_row(&mut self) {
        let text = self.list[self.current].text.split_off(self.cursor);
        self.list.insert(self.current + 1, EditorRow { text, origin: None });
        self.set_cursor(self.current + 1, 0);
    }

    /// Erases the text of the current row.
    pub(super) fn erase_row(&mut self) {
        self.remove(0..self.current_row().text.len());
    }

    /// Removes the current row, and leaves the text of the others as it is.
    pub(super) fn remove_row(&mut self) {
        self.list.remove(self.current);
        let index = self.current;
        *self = Self::new(std::mem::take(&mut self.list), self.separator);
        self.go_to(index);
    }

    fn before_cursor(&self) -> &str {
        &self.current_row().text[..self.cursor]
    }

    pub(super) fn is_within_log(&self) -> bool {
        self.current_log().is_some_and(|log| log.start < self.cursor && self.cursor < log.end)
    }

    pub(super) fn is_in_quotes(&self) -> bool {
        self.before_cursor().matches('"').count() % 2 == 1
    }

    /// Whether the cursor is right after a word such as `term=3` or `vote=s1`, which no letter can continue.
    fn is_after_number_value(&self) -> bool {
        let word = self.before_cursor().rsplit(' ').next().unwrap_or_default();
        let value = word.split_once('=').map_or("", |(_, value)| value);
        notation::topic(word).is_some()
            && value.trim_start_matches(['s', 'S']).parse::<u64>().is_ok()
            && !self.is_in_quotes()
    }

    pub(super) fn insert(&mut self, character: char) {
        let is_after_dash = self.before_cursor().trim_end().ends_with('-');
        let dash = self.current_log().filter(|log| &self.current_row().text[log.clone()] == "-");
        let is_log = character.is_ascii_digit() || character == '-';
        if let Some(dash) = dash.filter(|_| is_after_dash && is_log) {
            self.remove(dash.start..self.cursor.max(dash.end));
        } else if (self.has_jumped && character.is_alphanumeric())
            || (character.is_alphabetic() && self.is_after_number_value())
        {
            self.put(' ');
        } else if character == ' ' && self.current_row().text.is_empty() {
            // The space after a slash belongs to the separator.
            return;
        }
        self.put(character);
    }

    /// Once a word such as `term=` or `leader` is typed, removes the word that said something else about the same topic.
    pub(super) fn remove_superseded_word(&mut self) {
        let text = &self.current_row().text;
        let Some(typed) = notation::words(self.before_cursor()).last() else { return };
        let is_complete =
            !typed.trim_end_matches('=').contains('=') && span_in(text, typed).end == self.cursor;
        let Some(topic) = notation::topic(typed).filter(|_| is_complete) else { return };
        let others = notation::words(text).filter(|word| notation::topic(word) == Some(topic));
        let start = span_in(text, typed).start;
        let other = others.map(|word| span_in(text, word)).find(|span| span.start != start);
        let word = typed.to_ascii_lowercase();
        if let Some(other) = other {
            self.remove(text[..other.start].trim_end_matches(' ').len()..other.end);
        }
        if let Some(origin) = &mut self.list[self.current].origin {
            origin.retyped.push(word);
        }
    }

    pub(super) fn apply(&mut self, edit: Edit) {
        let had_log = self.current_log().is_some_and(|log| !log.is_empty());
        let text = &mut self.list[self.current].text;
        let mut cursor = LineCursor::at(self.cursor, text);
        cursor.apply(edit, text);
        (self.cursor, self.has_jumped) = (cursor.position(text), false);
        if had_log
            && ServerRow::of(text).is_some_and(|row| row.log.is_empty() && !row.state.is_empty())
        {
            self.put('-');
            self.has_jumped = true;
        }
    }

    fn current_log(&self) -> Option<Range<usize>> {
        let text = &self.current_row().text;
        ServerRow::of(text).map(|row| span_in(text, row.log))
    }

    fn put(&mut self, character: char) {
        self.list[self.current].text.insert(self.cursor, character);
        self.set_cursor(self.current, self.cursor + character.len_utf8());
    }

    fn remove(&mut self, range: Range<usize>) {
        let removed_before = self.cursor.clamp(range.start, range.end) - range.start;
        self.set_cursor(self.current, self.cursor - removed_before);
        self.list[self.current].text.replace_range(range, "");
    }
}
