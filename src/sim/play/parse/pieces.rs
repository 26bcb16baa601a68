//! Splits a normalized text at each `;` and line end. Unlike the tokenizer, this works whatever errors the text has.

use crate::sim::play::parse_error::nearest;
use crate::sim::play::statement::SourcePosition;
use crate::sim::play::verbs::{Verb, verb_called, verb_named, verbs};
use std::ops::Range;

/// A statement, or one line of it, without its comment and the blanks around it.
pub(super) struct Piece<'t> {
    pub(super) text: &'t str,
    pub(super) position: SourcePosition,
    /// The piece's byte range in the whole text.
    pub(super) bytes: Range<usize>,
    pub(super) ends_in_string: bool,
}

impl Piece<'_> {
    /// The word that begins at this position; empty if there is none.
    pub(super) fn word_at(&self, position: SourcePosition) -> String {
        let chars = self.text.chars().zip(self.position.column..);
        let rest = chars.skip_while(|(_, column)| *column < position.column).map(|(c, _)| c);
        rest.take_while(|c| c.is_alphanumeric() || "_-.$".contains(*c)).collect()
    }

    /// The same columns of the text before it was normalised.
    pub(super) fn as_typed(&self, typed: &str) -> String {
        let line = typed.lines().zip(1..).find(|(_, number)| *number == self.position.line);
        let chars = line.map_or("", |(line, _)| line).chars().zip(1..);
        let rest = chars.skip_while(|(_, column)| *column < self.position.column).map(|(c, _)| c);
        rest.take(self.text.chars().count()).collect()
    }

    pub(super) fn verb(&self) -> Option<&'static Verb> {
        verb_named(&self.word_at(self.position).to_lowercase())
    }

    /// The verb that it begins with, even if that is misspelled or a synonym.
    pub(super) fn likely_verb(&self) -> Option<&'static str> {
        let word = self.word_at(self.position).to_lowercase();
        let exact = verb_named(&word).map(|verb| verb.word);
        exact
            .or_else(|| nearest(&word, verbs().map(|verb| verb.word)))
            .or_else(|| verb_called(&word))
    }
}

pub(super) fn pieces(text: &str) -> Vec<Piece<'_>> {
    let mut pieces = Vec::new();
    let mut line_end = 0;
    for (mut rest, line) in text.split_inclusive('\n').zip(1..) {
        line_end += rest.len();
        let mut column = 1;
        loop {
            let (len, ends_in_string) = scan_first_piece(rest);
            let padded = &rest[..len];
            let text = padded.trim_matches(BLANKS);
            if !text.is_empty() {
                let indent = len - padded.trim_start_matches(BLANKS).len();
                let start = line_end - rest.len() + indent;
                let position = SourcePosition { line, column: column + indent as u64 };
                let bytes = start..start + text.len();
                pieces.push(Piece { text, position, bytes, ends_in_string });
            }
            let Some(next) = rest[len..].strip_prefix(';') else { break };
            column += padded.chars().count() as u64 + 1;
            rest = next;
        }
    }
    pieces
}

const BLANKS: [char; 4] = [' ', '\t', '\r', '\n'];

/// The length of a line's first piece, and whether it ends within a string.
fn scan_first_piece(line: &str) -> (usize, bool) {
    let mut is_in_string = false;
    let mut chars = line.char_indices();
    while let Some((offset, c)) = chars.next() {
        match c {
            '"' => is_in_string = !is_in_string,
            '\\' if is_in_string => {
                chars.next();
            }
            ';' | '#' if !is_in_string => return (offset, false),
            _ => {}
        }
    }
    (line.len(), is_in_string)
}

/// The index of the last piece that begins at or before a position.
pub(super) fn index_at(pieces: &[Piece<'_>], position: SourcePosition) -> Option<usize> {
    pieces.partition_point(|piece| piece.position <= position).checked_sub(1)
}

/// Returns the range of pieces in the statement that includes `pieces[index]`. A trailing `|` continues a statement.
pub(super) fn statement_at(pieces: &[Piece<'_>], index: usize) -> Range<usize> {
    let is_continued = |piece: &&Piece<'_>| piece.text.ends_with('|');
    let before = pieces[..index].iter().rev().take_while(is_continued).count();
    let after = pieces[index..].iter().take_while(is_continued).count();
    index - before..pieces.len().min(index + after + 1)
}
