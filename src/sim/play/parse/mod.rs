//! Play parser: turns text into a play, or reports one error. The whole text is checked before any of it runs.
//!
//! [`pasted`] undoes copy-and-paste damage, [`mod@outline`] splits the text into statements, and [`expand`] unrolls `repeat`
//! and substitutes `$i`. A small function per verb, in [`super::verbs`], then parses each statement with a [`cursor`]. No
//! input causes a panic. [`recovery`] finds further errors.

mod advice;
pub(super) mod condition;
pub(super) mod cursor;
mod expand;
pub(super) mod expected;
mod fields;
pub(super) mod header;
mod numbers;
mod outline;
mod pasted;
mod pieces;
mod quoting;
mod recovery;
pub(super) mod scope;
mod typed;
mod words;

use super::lesson;
use super::names::NamesInUse;
use super::parse_error::ParseError;
use super::statement::{
    Play, SESSION_STATEMENTS_MAX, SourcePosition, Statement, has_session_limits, text_bytes_max,
};
use super::token::{Symbol, Token, Tokens, tokens};
use super::verbs::{Verb, verb_named};
use crate::raft::text::{NUL_ERROR, decode};
use crate::sim::cluster::settings::Setup;
pub(super) use advice::SOLUTION_ADVICE;
use cursor::Cursor;
pub(super) use expand::read_statement;
use expand::{Expander, lowercased, substitute_counter};
use expected::Expected;
use header::read_header;
pub(crate) use numbers::number_mistake;
use outline::{Outline, OutlineItem, is_keyword, outline};
use pasted::normalize;
pub use pasted::with_lf_line_ends;
pub use recovery::syntax_errors;
use scope::Scope;
pub(crate) use typed::TextSource;

pub fn parse_play(text: &str) -> Result<Play, ParseError> {
    parse_play_with_defaults(text, &Setup::default())
}

/// Parses a play whose header starts from `defaults`, so that its own settings take priority.
pub fn parse_play_with_defaults(text: &str, defaults: &Setup) -> Result<Play, ParseError> {
    check_size(text.as_bytes())?;
    let normalized = normalize(text);
    parse_normalized(&normalized, defaults, &mut 0)
        .map_err(|error| with_advice(text, &normalized, error))
}

/// Parses a normalised text. Adds the size of the text and of its expanded statements to `bytes_read`.
fn parse_normalized(
    text: &str,
    defaults: &Setup,
    bytes_read: &mut usize,
) -> Result<Play, ParseError> {
    *bytes_read += text.len();
    let tokens = tokens(text);
    let outline = outline(&tokens);
    let result = read_play(text, &tokens, &outline, defaults, bytes_read);
    earliest_error(result, outline.error)
}

fn with_advice(text: &str, normalized: &str, error: ParseError) -> ParseError {
    advice::advise(text, normalized, quoting::suggest_quotes(text, error))
}

/// Parses the part of the text that the outline covers.
fn read_play(
    text: &str,
    tokens: &Tokens<'_>,
    outline: &Outline,
    defaults: &Setup,
    bytes_read: &mut usize,
) -> Result<Play, ParseError> {
    let (mut header, body) = read_header(&tokens.list, outline, defaults)?;
    let mut expander = Expander::new(&tokens.list, header.scope());
    if has_session_limits(text.as_bytes()) {
        expander.statements_max = SESSION_STATEMENTS_MAX;
    }
    let statements = read_statements(expander, body, outline.is_complete(), bytes_read)?;
    header.infer_behaviour(text);
    Ok(Play { title: header.title, about: header.about, setup: header.setup, statements })
}

/// Signatures of file formats that may wrap a play, with advice for the user.
const OTHER_FORMATS: [(&[u8], &str); 2] = [
    (b"{\\rtf", "this is rich text: save it as plain text"),
    (b"<!DOCTYPE html", "this is a web page: save the play that it shows"),
];

/// Parses a play from the bytes of a file.
pub fn parse_bytes(bytes: &[u8]) -> Result<Play, ParseError> {
    check_size(bytes)?;
    let bytes = decode(bytes);
    for (signature, advice) in OTHER_FORMATS {
        if bytes.starts_with(signature) {
            return Err(ParseError::custom(SourcePosition::START, advice));
        }
    }
    if let Some(offset) = bytes.iter().position(|byte| *byte == 0) {
        return Err(error_after(&bytes[..offset], NUL_ERROR));
    }
    match str::from_utf8(&bytes) {
        Ok(text) => parse_play(text),
        Err(error) => Err(error_after(
            &bytes[..error.valid_up_to()],
            "this is not UTF-8: save the file as UTF-8 text",
        )),
    }
}

/// Parses a prompt line (statements without a header) for a cluster that started with this setup.
pub fn parse_line(
    text: &str,
    setup: &Setup,
    names: &NamesInUse,
) -> Result<Vec<Statement>, ParseError> {
    parse_line_from(TextSource::Play, text, setup, names)
}

pub(crate) fn parse_line_from(
    source: TextSource,
    text: &str,
    setup: &Setup,
    names: &NamesInUse,
) -> Result<Vec<Statement>, ParseError> {
    check_size(text.as_bytes())?;
    read_line(text, Scope { source, ..Scope::new(setup.nodes, names.clone()) })
}

/// Like [`parse_play`], for a part of a session. It has no size limit, because a session holds the runs that are too
/// large for a play.
pub(crate) fn parse_session_play(text: &str) -> Result<Play, ParseError> {
    parse_normalized(&normalize(text), &Setup::default(), &mut 0)
}

/// Like [`parse_line`], for a line of a session. It has no size limit, because a single value can exceed that of a play.
pub(crate) fn parse_session_line(
    text: &str,
    setup: &Setup,
    names: &NamesInUse,
) -> Result<Vec<Statement>, ParseError> {
    read_line(text, Scope::new(setup.nodes, names.clone()))
}

fn read_line(text: &str, scope: Scope) -> Result<Vec<Statement>, ParseError> {
    let text = normalize(text);
    let tokens = tokens(&text);
    let outline = outline(&tokens);
    let expander = Expander::new(&tokens.list, scope);
    let result = read_statements(expander, &outline.items, outline.is_complete(), &mut 0);
    earliest_error(result, outline.error)
}

/// Whether an action statement can start with this text.
pub(super) fn is_action_prefix(text: &str, scope: &Scope) -> bool {
    let Tokens { mut list, mistake: None, end } = tokens(text) else {
        return false;
    };
    list.retain(|token| !token.is_line_end());
    let mut cursor = Cursor::new(&list, end, scope);
    if !cursor.peek_word().and_then(verb_named).is_some_and(Verb::acts) {
        return false;
    }
    // An error at the very end only means that the statement is unfinished.
    let result = read_statement(&mut cursor);
    result.is_ok() || cursor.is_at_end()
}

/// Parses the outline's items into statements. `is_complete` is false if an error cut the outline short; an `ask`
/// without an `answer` is then not reported.
fn read_statements(
    mut expander: Expander<'_>,
    items: &[OutlineItem],
    is_complete: bool,
    bytes_read: &mut usize,
) -> Result<Vec<Statement>, ParseError> {
    let syntax_error = expander.expand(items, None).err();
    *bytes_read += expander.bytes;
    let has_all_statements = is_complete && syntax_error.is_none();
    let order_result = lesson::check_order(&expander.statements, has_all_statements);
    earliest_error(order_result, syntax_error)?;
    Ok(expander.statements)
}

/// Combines a result with an error from another pass. Of two errors, returns the one that comes first in the text.
fn earliest_error<T>(
    result: Result<T, ParseError>,
    other_error: Option<ParseError>,
) -> Result<T, ParseError> {
    let Some(other_error) = other_error else {
        return result;
    };
    match result {
        Err(error) if error.place < other_error.place => Err(error),
        _ => Err(other_error),
    }
}

fn check_size(text: &[u8]) -> Result<(), ParseError> {
    let (bytes, bytes_max) = (text.len(), text_bytes_max(text));
    if bytes <= bytes_max {
        return Ok(());
    }
    let message = format!(
        "the play is too large: it has {bytes} bytes, and the limit is {} MiB",
        bytes_max >> 20
    );
    Err(ParseError::custom(SourcePosition::START, message))
}

/// An error at the byte that follows `before`.
fn error_after(before: &[u8], message: &str) -> ParseError {
    let before = String::from_utf8_lossy(before);
    let before = with_lf_line_ends(&before);
    let line = before.rsplit('\n').next().unwrap_or("");
    let position = SourcePosition {
        line: before.matches('\n').count() as u64 + 1,
        column: line.chars().count() as u64 + 1,
    };
    ParseError::custom(position, message)
}

/// The alternatives expected at the end of an unfinished line; none if it has an earlier error.
pub(super) fn expected_after(text: &str, scope: &Scope) -> Vec<Expected> {
    let text = normalize(text);
    let Tokens { mut list, mistake: None, end } = tokens(&text) else {
        return Vec::new();
    };
    if check_size(text.as_bytes()).is_err() {
        return Vec::new();
    }
    list.retain(|token| !token.is_line_end());
    // The statement may be inside a `repeat`, so `$i` needs a value.
    let first_iteration = Some(1);
    let Ok(statement) = substitute_counter(last_statement(&list), first_iteration) else {
        return Vec::new();
    };
    let keywords = lowercased(&statement);
    let mut cursor = Cursor::new(&statement, end, scope).with_keywords(&keywords);
    let result = read_statement(&mut cursor);
    if result.is_ok() || cursor.is_at_end() { cursor.expected().to_vec() } else { Vec::new() }
}

/// The tokens of a line's last statement, which starts after the last `;` and after any `repeat N:`.
fn last_statement<'l, 't>(line: &'l [Token<'t>]) -> &'l [Token<'t>] {
    let mut rest = match line.iter().rposition(|token| token.is_symbol(Symbol::Semicolon)) {
        Some(semicolon) => &line[semicolon + 1..],
        None => line,
    };
    while rest.first().is_some_and(|token| is_keyword(token, "repeat"))
        && let Some(colon) = rest.iter().position(|token| token.is_symbol(Symbol::Colon))
    {
        rest = &rest[colon + 1..];
    }
    rest
}
