//! From text to a play, or to one mistake. The whole text is judged before anything of it can run.
//!
//! [`pasted`] undoes what was done to the text on its way, [`mod@outline`] finds the statements, [`expand`] repeats
//! them and fills in `$i`, and a small function for each verb, in [`super::verbs`], reads it with a [`cursor`]. Never
//! panics, whatever the text.

pub(super) mod condition;
pub(super) mod cursor;
mod expand;
mod fields;
pub(super) mod header;
mod outline;
mod pasted;
pub(super) mod scope;
pub(super) mod wanted;
mod words;

use super::lesson;
use super::mistake::Mistake;
use super::names::NamesInUse;
use super::statement::{Place, Play, Statement, TEXT_BYTES_MAX};
use super::token::{Symbol, Token, TokenKind, Tokens, tokens};
use super::verbs::{Verb, verb_named};
use crate::cluster::settings::Setup;
use cursor::Cursor;
pub(super) use expand::statement;
use expand::{Expander, filled, in_small_letters};
use header::header;
use outline::{Item, is_word, outline};
use pasted::as_typed;
use scope::Scope;
use wanted::Wanted;

pub fn parse_play(text: &str) -> Result<Play, Mistake> {
    check_size(text.len())?;
    let text = as_typed(text);
    let (tokens, mut wrong) = (tokens(&text), Vec::new());
    let (items, broken) = outline(&tokens.list, tokens.end);
    wrong.extend(broken);
    let read = header(&tokens.list, &items).and_then(|(draft, rest)| {
        let statements = statements(&tokens, rest, draft.scope())?;
        Ok((draft, statements))
    });
    let (mut draft, statements) = first_wrong(tokens, wrong, read)?;
    draft.date(&text);
    Ok(Play { title: draft.title, about: draft.about, setup: draft.setup, statements })
}

/// How files begin that have a play inside of something else, and what to do.
const OTHER_FORMATS: [(&[u8], &str); 2] = [
    (b"{\\rtf", "this is rich text: save it as plain text"),
    (b"<!DOCTYPE html", "this is a web page: save the play that it shows"),
];

/// Reads a whole play from the bytes of a file.
pub fn parse_bytes(bytes: &[u8]) -> Result<Play, Mistake> {
    check_size(bytes.len())?;
    if let Some((_, why)) = OTHER_FORMATS.iter().find(|(begin, _)| bytes.starts_with(begin)) {
        return Err(Mistake::impossible(Place::START, *why));
    }
    match std::str::from_utf8(bytes) {
        // The lines of old Macs end so; where the first is a comment, all would be one.
        Ok(text) if !text.contains('\n') => parse_play(&text.replace('\r', "\n")),
        Ok(text) => parse_play(text),
        Err(error) => match utf16(bytes) {
            Some(text) => parse_play(&text),
            None => Err(not_utf8(bytes, error.valid_up_to())),
        },
    }
}

/// The text of a file that some editors and shells of Windows write; its first two bytes say so.
fn utf16(bytes: &[u8]) -> Option<String> {
    let unit: fn([u8; 2]) -> u16 = match bytes {
        [0xff, 0xfe, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] => u16::from_be_bytes,
        _ => return None,
    };
    let (pairs, []) = bytes.as_chunks() else { return None };
    String::from_utf16(&pairs.iter().copied().map(unit).collect::<Vec<_>>()).ok()
}

/// Reads a line at the prompt, for a cluster that began with this set-up: statements without a header.
pub fn parse_line(
    text: &str,
    setup: &Setup,
    names: &NamesInUse,
) -> Result<Vec<Statement>, Mistake> {
    check_size(text.len())?;
    let text = as_typed(text);
    let (tokens, mut wrong) = (tokens(&text), Vec::new());
    let (items, broken) = outline(&tokens.list, tokens.end);
    wrong.extend(broken);
    let scope = Scope::new(setup.nodes, names.clone());
    let read = statements(&tokens, &items, scope);
    first_wrong(tokens, wrong, read)
}

/// Whether a statement that does something to the cluster can begin with these words.
pub(super) fn begins_action(text: &str, scope: &Scope) -> bool {
    let tokens = tokens(text);
    let words: Vec<Token<'_>> =
        tokens.list.into_iter().filter(|token| token.kind != TokenKind::LineEnd).collect();
    let mut cursor = Cursor::new(&words, tokens.end, scope);
    let acts = cursor.word().and_then(verb_named).is_some_and(Verb::acts);
    acts && tokens.mistake.is_none() && (statement(&mut cursor).is_ok() || cursor.is_at_end())
}

fn statements(
    tokens: &Tokens<'_>,
    items: &[Item],
    scope: Scope,
) -> Result<Vec<Statement>, Mistake> {
    let mut expander = Expander::new(&tokens.list, scope);
    expander.items(items, None)?;
    lesson::check(&expander.statements)?;
    Ok(expander.statements)
}

/// What was read; or, of all that is wrong, what stands first in the text.
fn first_wrong<T>(
    tokens: Tokens<'_>,
    mut wrong: Vec<Mistake>,
    read: Result<T, Mistake>,
) -> Result<T, Mistake> {
    wrong.extend(tokens.mistake);
    let read = match read {
        Ok(read) => Some(read),
        Err(mistake) => {
            wrong.push(mistake);
            None
        }
    };
    match (wrong.into_iter().min_by_key(|mistake| mistake.place), read) {
        (None, Some(read)) => Ok(read),
        (Some(mistake), _) => Err(mistake),
        (None, None) => Err(Mistake::impossible(Place::START, "this cannot be read")),
    }
}

fn check_size(bytes: usize) -> Result<(), Mistake> {
    if bytes <= TEXT_BYTES_MAX {
        return Ok(());
    }
    let why = format!("a play has at most {TEXT_BYTES_MAX} bytes (1 MiB); this one has {bytes}");
    Err(Mistake::impossible(Place::START, why))
}

/// The mistake at the first byte that belongs to no character.
fn not_utf8(bytes: &[u8], valid: usize) -> Mistake {
    let before = String::from_utf8_lossy(&bytes[..valid]);
    let before = before.strip_prefix('\u{feff}').unwrap_or(&before);
    let line = before.rsplit('\n').next().unwrap_or("");
    let place = Place {
        line: before.matches('\n').count() as u64 + 1,
        column: line.chars().count() as u64 + 1,
    };
    Mistake::impossible(place, "this is not UTF-8: save the file as UTF-8 text")
}

/// What may stand at the end of an unfinished line; nothing where the line is wrong before that.
pub(super) fn wanted_behind(text: &str, scope: &Scope) -> Vec<Wanted> {
    let text = as_typed(text);
    let tokens = tokens(&text);
    if tokens.mistake.is_some() || check_size(text.len()).is_err() {
        return Vec::new();
    }
    let words: Vec<Token<'_>> =
        tokens.list.into_iter().filter(|token| token.kind != TokenKind::LineEnd).collect();
    let is = |token: &Token<'_>, symbol| token.kind == TokenKind::Symbol(symbol);
    let ended = words.iter().rposition(|token| is(token, Symbol::Semicolon));
    let mut first = ended.map_or(0, |last| last + 1);
    // Behind the colon of a `repeat` another statement begins.
    while words.get(first).is_some_and(|word| is_word(word, "repeat")) {
        let mut behind = words[first..].iter();
        let Some(colon) = behind.position(|token| is(token, Symbol::Colon)) else {
            break;
        };
        first += colon + 1;
    }
    let Ok(typed) = filled(&words[first..], Some(1)) else {
        return Vec::new();
    };
    let words = in_small_letters(&typed);
    let mut cursor = Cursor::new(&typed, tokens.end, scope).with_words(&words);
    let complete = statement(&mut cursor);
    if complete.is_ok() || cursor.is_at_end() { cursor.wanted().to_vec() } else { Vec::new() }
}
