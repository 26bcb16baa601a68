//! Advice for mistakes that show only in the text around a syntax error.

use super::pieces::{Piece, index_at, pieces, statement_at};
use crate::sim::play::parse_error::{ParseError, ParseErrorKind, printable_word};
use crate::sim::play::print::value_text;
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::statement::SourcePosition;

const CONTINUE_QUESTION: &str =
    "to continue a question on the next line, end the line before it with `|`";

/// Improves the message of an error in this normalized text. Its position stays.
pub(super) fn advise(text: &str, error: ParseError) -> ParseError {
    let pieces = pieces(text);
    let Some(index) = index_at(&pieces, error.place) else { return error };
    if pieces[index].position == error.place
        && (has_detached_answers(&pieces, index)
            || (index > 0 && has_detached_answers(&pieces, index - 1)))
    {
        return ParseError::impossible(error.place, CONTINUE_QUESTION);
    }
    if matches!(error.fault, ParseErrorKind::Unexpected { hint: None, .. })
        && let Some(write) = intended_write(&pieces[index], error.place)
    {
        let message = format!("{}; to write a value, use `submit {write}`", error.fault);
        return ParseError::impossible(error.place, message);
    }
    error
}

/// Whether the piece at `index` is part of an `ask`, and what looks like an answer follows that statement.
fn has_detached_answers(pieces: &[Piece<'_>], index: usize) -> bool {
    let statement = statement_at(pieces, index);
    let has_none = !pieces[statement.start].text.contains('|');
    let is_answer = |piece: &Piece<'_>| {
        piece.text.starts_with(['|', '"', '*', '-']) || (has_none && piece.likely_verb().is_none())
    };
    pieces[statement.start].verb().is_some_and(|verb| verb.word == "ask")
        && pieces.get(statement.end).is_some_and(is_answer)
}

/// `x=1` for `set x 1` or `set x=1`, if the error is at `x` and that is no setting.
fn intended_write(piece: &Piece<'_>, error: SourcePosition) -> Option<String> {
    let (verb, arguments) = piece.text.split_once([' ', '\t'])?;
    let (key, value) = arguments.trim_start().split_once([' ', '\t', '='])?;
    let is_setting = SETTINGS.iter().any(|row| row.word.eq_ignore_ascii_case(key));
    if !verb.eq_ignore_ascii_case("set") || is_setting || piece.word_at(error) != key {
        return None;
    }
    let value = value.trim_start_matches([' ', '\t', '=']).trim_matches('"');
    let write = format!("{}={}", value_text(key.as_bytes()), value_text(value.as_bytes()));
    let can_be_quoted = !write.contains('\\') && printable_word(&write) == write;
    Some(if can_be_quoted { write } else { "KEY=VALUE".to_owned() })
}
