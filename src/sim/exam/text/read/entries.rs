//! Reads one log entry: a term with an optional command, two numbers such as `1:t4` or `(1,4)`, or named fields.
//!
//! Which of two numbers is the term is decided for the whole text: the other is the index if it counts up in every log.

use super::Refusal;
use super::tokens::{Kind, Token, is_number, run_length, skip, text_of, unreadable};
use super::variables::begins_state;
use crate::raft::text::{TEXT_CHARS_MAX, visible};
use crate::sim::exam::model::command::{GivenCommand, is_word};
use crate::sim::exam::model::given::TERM_MAX;

const INDEX_NAMES: [&str; 7] = ["index", "idx", "i", "#", "logindex", "slot", "entry"];
const TERM_NAMES: [&str; 3] = ["term", "t", "logterm"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Term,
    /// Two numbers, of which it is not yet known which is the term.
    Pair,
    /// `term 2` or `{Term:2 Index:3}`.
    Named,
    /// `#2` or `Index 2`, in a header.
    Index,
}

#[derive(Clone)]
pub(super) struct Entry<'a> {
    pub(super) form: Form,
    /// Its first token, for messages and for its column.
    pub(super) start: Token<'a>,
    /// The term or, in a pair, the first number.
    pub(super) digits: &'a str,
    /// The index or, in a pair, the second number.
    pub(super) other: Option<&'a str>,
    pub(super) command: Option<GivenCommand>,
}

impl<'a> Entry<'a> {
    fn new(form: Form, start: Token<'a>, digits: &'a str, other: Option<&'a str>) -> Self {
        Self { form, start, digits, other, command: None }
    }

    /// Splits off an entry without brackets: `3`, `Term 3`, `3:x=1`, `3:add`, `1:3` or `1.3`.
    pub(super) fn split<'t>(tokens: &'t [Token<'a>]) -> Result<(Self, &'t [Token<'a>]), Refusal> {
        let first = tokens[0];
        if let [name, number, rest @ ..] = tokens
            && is_number(number.text)
            && (name.is_any(&INDEX_NAMES) || name.is_any(&TERM_NAMES))
        {
            let form = if name.is_any(&TERM_NAMES) { Form::Named } else { Form::Index };
            return Ok((Self::new(form, first, number.text, None), rest));
        }
        let (run, rest) = tokens.split_at(run_length(tokens));
        let Some(digits) = first.digits() else {
            let pair = first.text.split_once(['.', '@', '-']);
            let (left, right) = pair
                .filter(|(left, right)| run.len() == 1 && is_number(left) && is_number(right))
                .ok_or_else(|| unreadable(tokens))?;
            return Ok((Self::new(Form::Pair, first, left, Some(right)), rest));
        };
        let form = if first.text.starts_with('#') { Form::Index } else { Form::Term };
        let mut entry = Self::new(form, first, digits, None);
        match &run[1..] {
            [] => {}
            [colon, ..] if colon.kind != Kind::Colon => return Err(unreadable(tokens)),
            // The command may follow after a space.
            [_] if split_command(rest).is_some() => {}
            [_, number] if is_number(number.text) => {
                entry = Self::new(Form::Pair, first, digits, Some(number.text));
            }
            [_, word] if word.text.starts_with(char::is_alphabetic) && is_word(word.text) => {
                let lower_case = word.text.to_ascii_lowercase();
                let name = lower_case.trim_end_matches(char::is_numeric);
                entry.other = Some(&word.text[name.len()..])
                    .filter(|it| is_number(it) && TERM_NAMES.contains(&name));
                entry.command = Some(GivenCommand::set("cmd", word.text));
            }
            [_, command @ ..] => match split_command(command) {
                Some((command, [])) => entry.command = Some(command),
                _ => return Err(unreadable(tokens)),
            },
        }
        Ok((entry, rest))
    }

    /// Reads the tokens between two brackets, if they are one entry such as `1, x=3` or `Term:4 Index:1`. Two numbers
    /// could also be a whole log, so they count only if the text `has_pairs`.
    pub(super) fn of_fields(tokens: &[Token<'a>], has_pairs: bool) -> Option<Self> {
        let (first, rest) = tokens.split_first()?;
        let Some(digits) = first.digits() else { return Self::of_named_fields(tokens) };
        let is_delimiter = |token: &Token<'_>| matches!(token.kind, Kind::Cell | Kind::Colon);
        let has_delimiter = rest.first().is_some_and(is_delimiter);
        let mut words = &rest[usize::from(has_delimiter)..];
        let mut entry = Self::new(Form::Term, *first, digits, None);
        if let [second, rest @ ..] = words
            && has_pairs
            && (is_number(second.text) || second.text == "<nil>")
        {
            entry = Self::new(Form::Pair, *first, digits, Some(second.digits().unwrap_or("0")));
            words = skip(rest, Kind::Cell);
            if words.is_empty() {
                return Some(entry);
            }
        } else if let [term] = words
            && has_pairs
            && term.is_term()
            && is_number(first.text)
        {
            return Some(Self::new(Form::Pair, *first, digits, term.digits()));
        }
        let has_term =
            words.windows(2).any(|pair| pair[0].kind != Kind::Equals && pair[1].is_term());
        let is_command = words.first()?.is_name()
            && words.iter().all(|word| matches!(word.kind, Kind::Word | Kind::Equals))
            && !(words.len() == 1 && begins_state(words));
        entry.command = command_of(words);
        (has_delimiter && is_command && !has_term).then_some(entry)
    }

    /// Fields other than the term, the index and the command are left out, because they may differ between copies.
    fn of_named_fields(tokens: &[Token<'a>]) -> Option<Self> {
        let values_of = |names: &'static [&str]| {
            let positions = (0..tokens.len()).filter(move |it| tokens[*it].is_any(names));
            positions
                .map(|it| &tokens[it + 1..])
                .map(|rest| &rest[usize::from(rest.first().is_some_and(Token::is_operator))..])
        };
        let number_of = |names| {
            let mut numbers = values_of(names).filter_map(|value| value.first()?.digits());
            numbers.next().filter(|_| numbers.next().is_none())
        };
        if !tokens[0].is_name()
            || tokens.get(1)?.kind == Kind::Open
            || values_of(&["log", "entries"]).next().is_some()
        {
            return None;
        }
        let mut entry =
            Self::new(Form::Named, tokens[0], number_of(&TERM_NAMES)?, number_of(&INDEX_NAMES));
        if let Some(value) = values_of(&["cmd", "command"]).next() {
            // The value ends before the next field. Only the first `=` belongs to it.
            let ends_value = |position: &usize| match &value[*position..] {
                [word, ..] if !matches!(word.kind, Kind::Word | Kind::Equals) => true,
                [_, next, ..] if next.kind == Kind::Equals => {
                    value[..*position].iter().any(|it| it.kind == Kind::Equals)
                        || value[*position].is_any(&["term", "index"])
                }
                [_, next, ..] => next.kind == Kind::Colon,
                _ => false,
            };
            entry.command =
                command_of(&value[..(0..value.len()).find(ends_value).unwrap_or(value.len())]);
        }
        Some(entry)
    }

    fn numbers(&self) -> [u64; 2] {
        [self.digits, self.other.unwrap_or("0")].map(|digits| digits.parse().unwrap_or(u64::MAX))
    }
}

/// Splits off a command such as `x=3`.
pub(super) fn split_command<'t, 'a>(
    tokens: &'t [Token<'a>],
) -> Option<(GivenCommand, &'t [Token<'a>])> {
    let [key, equals, value, rest @ ..] = tokens else { return None };
    let is_key = is_word(key.text) && !key.text.starts_with(char::is_numeric);
    let is_command = is_key
        && equals.kind == Kind::Equals
        && is_word(value.text)
        && run_length(&tokens[2..]) == 1;
    is_command.then(|| (GivenCommand::set(key.text, value.text), rest))
}

/// Makes a command of any words: `set x=1` becomes `x=1`, and `get y` becomes `cmd=get_y`.
fn command_of(words: &[Token<'_>]) -> Option<GivenCommand> {
    let words = &words[usize::from(words.len() > 1 && words[0].is_any(&["set"]))..];
    let text = text_of(words).replace("<-", "=").replace(" = ", "=").replace(' ', "_");
    let shortened = |text| visible(text).chars().take(TEXT_CHARS_MAX).collect::<String>();
    let pair = text.split_once('=').filter(|_| text.starts_with(char::is_alphabetic));
    let (key, value) = pair.unwrap_or(("cmd", &text));
    // A memory address may differ between copies of one entry.
    (!value.is_empty() && !value.contains("0x"))
        .then(|| GivenCommand::set(&shortened(key), &shortened(value)))
}

/// Leaves each entry's term in its `digits`, and returns the first index if the entries have indexes. Drops the entry
/// that many programs keep at index 0.
pub(super) fn resolve(
    logs: &mut [&mut Vec<Entry<'_>>],
    notes: &mut Vec<String>,
) -> Result<Option<u64>, Refusal> {
    let is_placeholder = |entry: &Entry<'_>| entry.form != Form::Term && entry.numbers() == [0, 0];
    let has_placeholders = logs.iter().all(|log| log.first().is_some_and(is_placeholder));
    if has_placeholders {
        notes.push("The placeholder at index 0 was left out.".to_owned());
        for log in logs.iter_mut() {
            log.remove(0);
        }
    }
    let entries = || logs.iter().flat_map(|log| log.iter());
    let Some(sample) = entries().find(|entry| entry.other.is_some()).cloned() else {
        return Ok(None);
    };
    let first = sample.numbers();
    let gap_in = |column: usize| {
        let mut numbered = logs.iter().flat_map(|log| log.iter().zip(0..));
        numbered
            .find(|(entry, step)| entry.numbers()[column].checked_sub(*step) != Some(first[column]))
            .map(|(entry, _)| entry)
    };
    let increases = |column: usize| {
        logs.iter().all(|log| {
            log.is_sorted_by(|left, right| left.numbers()[column] < right.numbers()[column])
        })
    };
    let may_be_term =
        |column: usize| entries().all(|entry| (1..=TERM_MAX.0).contains(&entry.numbers()[column]));
    let unlike = entries().find(|entry| entry.form != sample.form || entry.other.is_none());
    if let Some(entry) = unlike.filter(|_| sample.form != Form::Term) {
        return Err(unreadable(&[entry.start]));
    }
    let index = match sample.form {
        // `2:t4` is a term and a command, unless the first numbers are evidently indexes.
        Form::Term if unlike.is_some() || !increases(0) || (first[0] > 1 && increases(1)) => {
            return Ok(None);
        }
        Form::Term => Some(0),
        // Commands often count up too, but they come after the term, and seldom start at 1.
        Form::Pair => (0..2)
            .filter(|it| {
                increases(*it)
                    && (first[*it] <= 1 || (*it == 0 && !has_placeholders))
                    && may_be_term(1 - it)
            })
            .min_by_key(|it| (gap_in(*it).is_some(), first[*it])),
        Form::Named | Form::Index => Some(1),
    };
    if let Some(entry) = index.and_then(gap_in) {
        let message = "if these entries have indexes, a log cannot have gaps; otherwise write only the terms, as in `1 1 2`";
        return Err(Refusal::at(entry.start.line, message));
    }
    if sample.form == Form::Pair && index == Some(0) && first[0] > 1 && increases(1) {
        let message = "it is unclear which of the two numbers is the term; write only the terms, as in `1 1 2`";
        return Err(Refusal::at(sample.start.line, message));
    }
    let is_term_second = index.map_or(!may_be_term(0), |index| index == 0);
    for entry in logs.iter_mut().flat_map(|log| log.iter_mut()) {
        let Some(other) = entry.other.as_mut() else { continue };
        if is_term_second {
            std::mem::swap(&mut entry.digits, other);
        }
        if index.is_none() {
            entry
                .command
                .get_or_insert(GivenCommand::set("cmd", &other[..other.len().min(TEXT_CHARS_MAX)]));
        } else if entry.form == Form::Term {
            entry.command = None;
        }
    }
    Ok(index.map(|column| first[column]))
}
