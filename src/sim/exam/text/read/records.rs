//! Parses *records*: log entries with several fields, such as `3:t2`, `(3, 2)`, `{2 700}` or `{Term:2 Index:3}`.
//!
//! `(1, 2)` alone could be a log or an entry, so the decision is made for the whole text: if any log clearly consists
//! of records, all do. Likewise, an unnamed field is the index if it counts up in every log.

use super::Refusal;
use super::lines::Piece;
use super::rows::Row;
use super::tokens::{Token, is_blank, is_number, term_digits};
use crate::raft::text::{TEXT_CHARS_MAX, visible};
use crate::sim::exam::model::command::GivenCommand;
use crate::sim::exam::model::given::TERM_MAX;
use crate::sim::exam::text::parse::quote;

/// The most tokens between the brackets of one record.
const RECORD_TOKENS_MAX: usize = 100;
/// The characters that join two numbers in one word.
const PAIR_SEPARATORS: [char; 4] = [':', '.', '@', '-'];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Name {
    Term,
    Index,
}

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Record {
    /// The record as written, for messages.
    pub(super) text: String,
    /// The numbers, each with its name if it has one. The `<nil>` of a placeholder has no value.
    fields: Vec<(Option<Name>, Option<u64>)>,
    /// All other words.
    command: Vec<String>,
    has_ignored_fields: bool,
}

impl Record {
    /// Returns `None` if the words are not those of one entry.
    fn of(words_and_commas: &[&str]) -> Option<Self> {
        let words: Vec<_> = words_and_commas.iter().copied().filter(|word| *word != ",").collect();
        let mut record =
            Self { text: words_and_commas.join(" ").replace(" ,", ","), ..Self::default() };
        let mut parts = words.iter().flat_map(|word| parts_of(word)).peekable();
        let mut has_keys = false;
        while let Some(part) = parts.next() {
            if let Some(name) = name_for(part)
                && let Some(number) = parts.next_if(|next| is_number(next))
            {
                record.fields.push((Some(name), number.parse().ok()));
                has_keys = true;
            } else if let Some((name, number)) = numbered_field(part)
                && (name.is_some() || record.command.is_empty())
            {
                record.fields.push((name, number.parse().ok()));
            } else if part == "<nil>" && record.command.is_empty() {
                record.fields.push((None, None));
            } else {
                record.command.push(part.to_owned());
            }
        }
        let is_server_state = record
            .command
            .iter()
            .any(|word| ["log", "entries"].contains(&word.to_lowercase().as_str()));
        let terms = record.fields.iter().filter(|(name, _)| *name == Some(Name::Term)).count();
        let whole_entries = words.iter().filter(|word| {
            word.split_once(PAIR_SEPARATORS).is_some_and(|(left, _)| term_digits(left).is_some())
        });
        // Other named fields, such as `committed`, may differ between copies of one entry, so they are not its command.
        if has_keys {
            let command = named_command(words_and_commas).unwrap_or_default();
            record.has_ignored_fields = record.command.iter().any(|word| {
                let value = after_command_key(word).unwrap_or(word);
                if value.is_empty() { command.is_empty() } else { !command.contains(&value) }
            });
            record.command = command.into_iter().map(str::to_owned).collect();
        }
        (!record.fields.is_empty() && terms <= 1 && whole_entries.count() <= 1 && !is_server_state)
            .then_some(record)
    }

    fn column_of(&self, name: Name) -> Option<usize> {
        self.fields.iter().position(|field| field.0 == Some(name))
    }

    fn value(&self, column: usize) -> u64 {
        self.fields[column].1.unwrap_or_default()
    }

    /// Whether it is the entry that many programs keep at index 0.
    fn is_placeholder(&self) -> bool {
        (0..self.fields.len()).all(|column| self.value(column) == 0)
    }

    /// The command, which begins with the numbers that are neither the term nor the index.
    fn to_command(&self, is_command_column: impl Fn(&usize) -> bool) -> Option<GivenCommand> {
        let numbers = (0..self.fields.len())
            .filter(is_command_column)
            .filter_map(|column| self.fields[column].1);
        let mut words: Vec<_> = numbers.map(|number| number.to_string()).collect();
        words.extend(
            self.command
                .iter()
                .filter(|word| self.command.len() == 1 || !word.eq_ignore_ascii_case("set"))
                .cloned(),
        );
        let text = words.join("_");
        let shortened = |text| visible(text).chars().take(TEXT_CHARS_MAX).collect::<String>();
        let (key, value) = text
            .split_once('=')
            .filter(|_| text.starts_with(char::is_alphabetic))
            .unwrap_or(("cmd", &text));
        (!value.is_empty()).then(|| GivenCommand::set(&shortened(key), &shortened(value)))
    }
}

/// The rest of a word that begins with the field name `cmd` or `command`.
fn after_command_key(word: &str) -> Option<&str> {
    let (key, rest) = word.split_once([':', '=']).unwrap_or((word, ""));
    ["cmd", "command"].contains(&key.to_lowercase().as_str()).then_some(rest)
}

/// The words of the command field, up to the next comma or field name.
fn named_command<'a>(words: &[&'a str]) -> Option<Vec<&'a str>> {
    let start = words.iter().position(|word| after_command_key(word).is_some())?;
    let has_delimiter = words.contains(&",") || words[start].contains(':');
    let endings: &[char] = if has_delimiter { &[',', ':'] } else { &['=', ':'] };
    let mut command = vec![after_command_key(words[start])?];
    command.extend(words[start + 1..].iter().take_while(|word| !word.contains(endings)));
    // Drop memory addresses, which may differ between copies of one entry.
    command.retain(|word| !word.is_empty() && !word.contains("0x") && !word.contains('@'));
    Some(command)
}

fn name_for(key: &str) -> Option<Name> {
    match key.to_lowercase().trim_start_matches("log").trim_start_matches('_') {
        "term" | "t" => Some(Name::Term),
        "index" | "idx" | "i" | "#" => Some(Name::Index),
        _ => None,
    }
}

/// The name and the digits of `3`, `t3` or `index3`.
fn numbered_field(part: &str) -> Option<(Option<Name>, &str)> {
    let (key, digits) = part.split_at(part.find(|character: char| character.is_ascii_digit())?);
    let name = if key.is_empty() { None } else { Some(name_for(key)?) };
    is_number(digits).then_some((name, digits))
}

/// Splits `3:t2` and `term=2`, but keeps a command such as `x=1` whole.
fn parts_of(word: &str) -> Vec<&str> {
    match word.split_once('=') {
        Some((key, value)) if name_for(key).is_some() => vec![key, value],
        _ if is_pair(word) => word.split(PAIR_SEPARATORS).collect(),
        _ => word.split(':').filter(|part| !part.is_empty()).collect(),
    }
}

fn is_pair(word: &str) -> bool {
    word.contains(PAIR_SEPARATORS)
        && word.split(PAIR_SEPARATORS).all(|part| numbered_field(part).is_some())
}

/// The record at the start of the tokens, and its number of tokens. Nested brackets require a field named `term`.
fn record_at(tokens: &[Token]) -> Option<(Record, usize)> {
    if tokens.first() != Some(&Token::Open) {
        let word = tokens.first()?.word().filter(|word| is_pair(word))?;
        return Some((Record::of(&[word])?, 1));
    }
    let mut words = Vec::new();
    let mut depth = 0;
    for (position, token) in tokens.iter().enumerate().take(RECORD_TOKENS_MAX) {
        match token {
            Token::Open => depth += 1,
            Token::Close(_) if depth == 1 => {
                let is_flat = !tokens[1..position].contains(&Token::Open);
                let record = Record::of(&words)
                    .filter(|record| is_flat || record.column_of(Name::Term).is_some());
                return Some((record?, position + 1));
            }
            Token::Close(_) => depth -= 1,
            Token::Word(word) if depth == 1 => words.push(word.as_str()),
            Token::Cell(_) if depth == 1 => words.push(","),
            _ => {}
        }
    }
    None
}

/// The pieces with one token for each record, if the text seems to be made of records.
pub(super) fn group(pieces: &[Piece]) -> Option<Vec<Piece>> {
    let with_records: Vec<_> = pieces
        .iter()
        .map(|piece| Piece { tokens: grouped(&piece.tokens), ..piece.clone() })
        .collect();
    let mut pairs = pieces.iter().zip(&with_records);
    pairs
        .any(|(piece, grouped)| has_clear_records(piece, &grouped.tokens, pieces.len() == 1))
        .then_some(with_records)
}

fn grouped(mut tokens: &[Token]) -> Vec<Token> {
    let mut result = Vec::new();
    let mut is_in_list = false;
    while let Some(first) = tokens.first() {
        let (token, length) = record_at(tokens)
            .map_or((first.clone(), 1), |(record, length)| (Token::Record(record), length));
        if is_in_list && length > 1 {
            // This is the name of a type, as in `[Entry { term: 1 }]`.
            result.pop_if(|last: &mut Token| {
                last.word().is_some_and(|word| {
                    term_digits(word).is_none() && word.chars().all(char::is_alphanumeric)
                })
            });
        }
        is_in_list = token == Token::Open || (is_in_list && !matches!(token, Token::Close(_)));
        result.push(token);
        tokens = &tokens[length..];
    }
    result
}

/// Whether a piece has a group that is clearly one entry, and cannot be a whole log.
fn has_clear_records(piece: &Piece, grouped: &[Token], is_only_piece: bool) -> bool {
    let tokens: Vec<_> = grouped.iter().filter(|token| !matches!(token, Token::Cell(_))).collect();
    let records: Vec<_> = tokens
        .iter()
        .filter_map(|token| if let Token::Record(record) = token { Some(record) } else { None })
        .collect();
    let is_named = |record: &&Record| {
        record.column_of(Name::Term).is_some() && term_digits(&record.text).is_none()
    };
    // `(1, a)` must be a record, because `a` cannot be a term in a log.
    let has_word = |record: &&Record| {
        record.text.contains(',')
            && record.fields.len() == 1
            && matches!(&record.command[..], [word] if !word.contains('=') && !is_blank(word))
            && !record.text.contains(':')
    };
    let has_bare_term = tokens.iter().filter_map(|token| token.word()).any(is_number);
    if records.iter().any(is_named)
        || (records.iter().any(has_word) && !has_bare_term)
        || piece.tokens.iter().filter_map(Token::word).any(is_pair)
        || piece.text.contains("[{")
    {
        return true;
    }
    if is_only_piece && piece.tokens.first() == Some(&Token::Open) {
        // `[[1, 1], [1, 2]]` is a list of logs.
        let is_square = piece.tokens.iter().find(|token| matches!(token, Token::Close(_)))
            == Some(&Token::Close(']'));
        let are_pairs = records.len() > 1 && records.iter().all(|record| record.fields.len() == 2);
        return !is_square && are_pairs && (0..2).any(|column| counts_up_from(&records, column, 1));
    }
    records.iter().any(|record| record.fields.len() + record.command.len() > 1)
        && tokens.windows(2).any(|pair| match pair {
            [Token::Record(_), Token::Record(_)] => true,
            [Token::Open, Token::Record(_)] => piece.tokens[0] != Token::Open,
            _ => false,
        })
}

fn counts_up_from(log: &[&Record], column: usize, first: u64) -> bool {
    log.iter().zip(0..).all(|(record, step)| record.value(column).checked_sub(step) == Some(first))
}

/// Gives each record's cell its term and its command. Returns the first index, if the records have indexes.
pub(super) fn resolve(rows: &mut [Row], notes: &mut Vec<String>) -> Result<Option<u64>, Refusal> {
    let mut placeholder = None;
    for row in &mut *rows {
        let first = row.cells.first().and_then(|cell| cell.record.as_ref());
        if first.is_some_and(Record::is_placeholder) {
            placeholder = row.cells.remove(0).record;
        }
    }
    if let Some(record) = &placeholder {
        notes.push(format!("The placeholder {} at index 0 was left out.", quote(&record.text)));
    }
    let Some(sample) = rows.iter().find_map(|row| row.records().pop()).cloned() else {
        return Ok(None);
    };
    let names = |record: &Record| record.fields.iter().map(|field| field.0).collect::<Vec<_>>();
    // Check the rows with records first, so that a lone record among plain terms is reported on its own line.
    for row in rows.iter().filter(|row| !row.records().is_empty()).chain(&*rows) {
        let is_alike = |record: Option<&Record>| {
            record.map_or(sample.fields.len() == 1, |record| names(record) == names(&sample))
        };
        if let Some(cell) = row.cells.iter().find(|cell| !is_alike(cell.record.as_ref())) {
            return Err(row.unreadable(&cell.digits));
        }
    }
    let is_nil = |column: &usize| {
        placeholder.as_ref().is_some_and(|record| record.fields.get(*column) == Some(&(None, None)))
    };
    let unnamed: Vec<_> = (0..sample.fields.len())
        .filter(|column| sample.fields[*column].0.is_none() && !is_nil(column))
        .collect();
    let (term, index) = find_columns(rows, &sample, &unnamed)?;
    if sample.has_ignored_fields {
        notes.push(
            "Some fields were ignored, so entries that differ only in them count as equal."
                .to_owned(),
        );
    }
    for cell in rows.iter_mut().flat_map(|row| &mut row.cells) {
        if let Some(record) = &cell.record {
            cell.digits = record.value(term).to_string();
            cell.command = record
                .to_command(|column| *column != term && Some(*column) != index)
                .or(cell.command.take());
        }
    }
    Ok(index
        .and_then(|column| rows.iter().find_map(|row| Some(row.records().first()?.value(column)))))
}

/// The column of the terms, and that of the indexes if there is one.
///
/// In a pair such as `(1,4)`, the index may come first or second. It is the number that counts 1, 2, 3 along the log.
/// If neither number does, they are not read as indexes: `(2,5) (3,6)` is two logs.
fn find_columns(
    rows: &[Row],
    sample: &Record,
    unnamed: &[usize],
) -> Result<(usize, Option<usize>), Refusal> {
    let logs: Vec<_> = rows.iter().map(Row::records).filter(|log| !log.is_empty()).collect();
    let first_in = |column| logs[0][0].value(column);
    let term_column_given = |index: Option<usize>| {
        let may_be_term = |column: &usize| {
            Some(*column) != index
                && logs
                    .iter()
                    .flatten()
                    .all(|record| (1..=TERM_MAX.0).contains(&record.value(*column)))
        };
        sample.column_of(Name::Term).or_else(|| unnamed.iter().copied().find(may_be_term))
    };
    let row_with_gap =
        |column| rows.iter().find(|row| !counts_up_from(&row.records(), column, first_in(column)));
    let increases = |column| {
        logs.iter()
            .all(|log| log.is_sorted_by(|left, right| left.value(column) < right.value(column)))
    };
    // Commands often count up too, but they come after the term, and seldom start at 1.
    let may_be_index = |column: &usize| {
        increases(*column)
            && (*column == 0 || first_in(*column) <= 1)
            && term_column_given(Some(*column)).is_some()
    };
    let likeliest = unnamed
        .iter()
        .copied()
        .filter(may_be_index)
        .min_by_key(|column| (row_with_gap(*column).is_some(), first_in(*column)));
    let index = sample.column_of(Name::Index).or(likeliest);
    if let Some(row) = index.and_then(row_with_gap) {
        return Err(row.error("if these entries have indexes, a log cannot have gaps; otherwise write only the terms, as in `1 1 2`"));
    }
    let unreadable = || {
        let row = rows.iter().find(|row| !row.records().is_empty()).unwrap_or(&rows[0]);
        row.unreadable(&logs[0][0].text)
    };
    let term = term_column_given(index).ok_or_else(unreadable)?;
    if index.is_some_and(|index| unnamed.contains(&index) && first_in(index) > 1)
        && unnamed.contains(&term)
        && increases(term)
    {
        return Err(unreadable());
    }
    Ok((term, index))
}
