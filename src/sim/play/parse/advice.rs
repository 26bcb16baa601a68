//! Adds advice to syntax errors, by looking for common mistakes in the surrounding text.

use super::numbers::number_mistake;
use super::pieces::{Piece, index_at, pieces, statement_at};
use crate::sim::play::names::node_word;
use crate::sim::play::parse_error::{ParseError, ParseErrorKind};
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::statement::SourcePosition;
use crate::sim::play::verbs::verb_named;

const QUESTION_ADVICE: &str =
    "to continue a question on the next line, end the line before it with `|`";
pub(in crate::sim::play) const SOLUTION_ADVICE: &str =
    "a semicolon ends `solve:`, so give each step its own `solve:`";
const TEXTBOOK_SETTINGS: &str =
    "for Figure 2, write `set noop off; set backtrack one; set pipeline off` in the header";

/// Returns `error` with a more helpful message, if there is one, at the same position. `text` is `typed`, normalised.
pub(super) fn advise(typed: &str, text: &str, error: ParseError) -> ParseError {
    let pieces = pieces(text);
    let Some(index) = index_at(&pieces, error.place) else { return error };
    let with_advice =
        |advice: &str| ParseError::custom(error.place, format!("{}; {advice}", error.fault));
    let piece = &pieces[index];
    let is_keyword =
        piece.position == error.place || piece.word_at(piece.position).eq_ignore_ascii_case("set");
    if is_keyword && piece.word_at(error.place).eq_ignore_ascii_case("textbook") {
        return ParseError::custom(
            error.place,
            format!("`textbook` is not part of a play; {TEXTBOOK_SETTINGS}"),
        );
    }
    if pieces[index].position == error.place && follows_interrupted_solution(&pieces, index) {
        return with_advice(SOLUTION_ADVICE);
    }
    if pieces[index].position == error.place
        && (has_detached_choices(&pieces, index)
            || (index > 0 && has_detached_choices(&pieces, index - 1)))
    {
        return with_advice(QUESTION_ADVICE);
    }
    if names_slow_server(piece) {
        return ParseError::custom(
            error.place,
            "to slow only some links, use `latency SERVER TICKS`",
        );
    }
    if let Some(message) = number_mistake(&piece.as_typed(typed)) {
        return ParseError::custom(error.place, message);
    }
    if matches!(error.fault, ParseErrorKind::Unexpected { hint: None, .. })
        && looks_like_write(piece, error.place)
    {
        return with_advice("to write a value, use `submit KEY=VALUE`");
    }
    error
}

/// Whether the piece at `index` is a `solve:` after a line such as `solve: elect s1; settle`.
fn follows_interrupted_solution(pieces: &[Piece<'_>], index: usize) -> bool {
    let is_solve = |piece: &Piece<'_>| piece.verb().is_some_and(|verb| verb.word == "solve");
    let [earlier @ .., previous, current] = &pieces[..=index] else { return false };
    is_solve(current)
        && !is_solve(previous)
        && earlier
            .iter()
            .any(|piece| piece.position.line == previous.position.line && is_solve(piece))
}

/// Whether the piece at `index` belongs to an `ask` that is followed by something that looks like one of its choices.
/// The author then probably forgot the `|` that continues the line.
fn has_detached_choices(pieces: &[Piece<'_>], index: usize) -> bool {
    let statement = statement_at(pieces, index);
    let has_no_choices = !pieces[statement.start].text.contains('|');
    let is_choice = |piece: &Piece<'_>| {
        piece.text.starts_with(['|', '"', '*', '-'])
            || (has_no_choices && piece.likely_verb().is_none())
    };
    pieces[statement.start].verb().is_some_and(|verb| verb.word == "ask")
        && pieces.get(statement.end).is_some_and(is_choice)
}

/// Recognises `set x 1` and `set x=1`. The error must be at `x`.
fn looks_like_write(piece: &Piece<'_>, error: SourcePosition) -> bool {
    let key = piece.word_at(error);
    // Something like `set timeout 5` is more likely a misnamed setting.
    let has_one_letter = key.chars().filter(|c| c.is_alphabetic()).count() == 1;
    let mut words = piece.text.split([' ', '\t', '=']).filter(|word| !word.is_empty());
    words.next().is_some_and(|verb| verb.eq_ignore_ascii_case("set"))
        && words.next() == Some(&key)
        && SETTINGS.iter().all(|row| !row.word.eq_ignore_ascii_case(&key))
        && verb_named(&key.to_lowercase()).is_none()
        && words.next().is_some()
        && (has_one_letter || piece.text.ends_with('"'))
}

/// Recognises `slow s5` and `set delay s5 10`.
fn names_slow_server(piece: &Piece<'_>) -> bool {
    match piece.text.split_whitespace().collect::<Vec<_>>()[..] {
        ["slow", server, ..] | ["set", "delay" | "latency", server, ..] => {
            node_word(server).is_some()
        }
        _ => false,
    }
}
