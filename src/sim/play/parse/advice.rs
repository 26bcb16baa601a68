//! Adds advice to syntax errors, by looking for common mistakes in the surrounding text.

use super::numbers::number_mistake;
use super::pieces::{Piece, index_at, pieces, statement_at};
use crate::sim::cluster::LATENCY_MAX;
use crate::sim::play::names::node_word;
use crate::sim::play::parse_error::{ParseError, ParseErrorKind, printable_word};
use crate::sim::play::print::value_text;
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::statement::SourcePosition;
use crate::sim::play::verbs::latency::EXAMPLE_TICKS;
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
    if let Some(statement) = intended_latency(piece) {
        let message = format!("to slow only some links, use `{statement}`");
        return ParseError::custom(error.place, message);
    }
    if let Some(message) = number_mistake(&piece.as_typed(typed)) {
        return ParseError::custom(error.place, message);
    }
    if matches!(error.fault, ParseErrorKind::Unexpected { hint: None, .. })
        && let Some(write) = intended_write(&pieces[index], error.place)
    {
        return with_advice(&format!("to write a value, use `submit {write}`"));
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

/// Recognises `set x 1` or `set x=1` as an attempt to write a key, and returns `x=1` to suggest. The error must be at
/// `x`, and `x` must not be a setting.
fn intended_write(piece: &Piece<'_>, error: SourcePosition) -> Option<String> {
    let (verb, arguments) = piece.text.split_once([' ', '\t'])?;
    let (key, value) = arguments.trim_start().split_once([' ', '\t', '='])?;
    let is_setting = SETTINGS.iter().any(|row| row.word.eq_ignore_ascii_case(key));
    if !verb.eq_ignore_ascii_case("set") || is_setting || piece.word_at(error) != key {
        return None;
    }
    // Require a one-letter key or a quoted value. Something like `set timeout 5` is more likely a misnamed setting.
    let has_one_letter = key.chars().filter(|c| c.is_alphabetic()).count() == 1;
    if !(has_one_letter || value.ends_with('"')) || verb_named(&key.to_lowercase()).is_some() {
        return None;
    }
    let value = value.trim_start_matches([' ', '\t', '=']).trim_matches('"');
    let write = format!("{}={}", value_text(key.as_bytes()), value_text(value.as_bytes()));
    let is_printable = !write.contains('\\') && printable_word(&write) == write;
    Some(if is_printable { write } else { "KEY=VALUE".to_owned() })
}

/// Recognises `slow s5` or `set delay s5 10`, and returns the `latency` statement to suggest.
fn intended_latency(piece: &Piece<'_>) -> Option<String> {
    let words: Vec<_> = piece.text.split_whitespace().collect();
    let (["slow", server, rest @ ..] | ["set", "delay" | "latency", server, rest @ ..]) =
        &words[..]
    else {
        return None;
    };
    let ticks = rest.last().and_then(|word| word.parse().ok()).filter(|it| *it <= LATENCY_MAX);
    Some(format!("latency {} {}", node_word(server)?, ticks.unwrap_or(EXAMPLE_TICKS)))
}
