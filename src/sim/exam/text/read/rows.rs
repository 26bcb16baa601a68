//! The third step of parsing logs: groups tokens into rows, each with its label and its numbers.

use super::labels::{
    LOG_CAPTIONS, SERVER_NOUNS, Style, bare, is_caption, is_familiar, is_plural, is_role,
    is_server_id,
};
use super::lines::Piece;
use super::records::Record;
use super::tokens::{Token, is_blank, is_number, term_digits};
use super::variables::Variable;
use super::{Cause, Refusal};
use crate::raft::text::{TEXT_CHARS_MAX, visible};
use crate::sim::exam::model::command::{GivenCommand, is_word};
use crate::sim::exam::text::parse::quote;
use std::collections::BTreeSet;
use std::ops::Range;

pub(super) const ROLE_KEYS: [&str; 3] = ["role", "state", "status"];

/// A log or a header.
#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent observation")]
pub(super) struct Row {
    pub(super) line: usize,
    pub(super) label: Option<String>,
    /// One-word remarks, such as ` (leader)` in `S1 (leader):`. [`super::Logs::labels`] reports them as part of the
    /// label.
    pub(super) label_suffix: String,
    pub(super) cells: Vec<Cell>,
    pub(super) remarks: Vec<String>,
    pub(super) variables: Vec<Variable>,
    /// The character positions of each cell. This is only set if the cells are plain numbers, separated by spaces.
    pub(super) columns: Vec<Range<usize>>,
    /// Whether it has `-` or brackets. Such a row without cells is an intentionally empty log.
    pub(super) has_dash_or_brackets: bool,
    /// Whether its label ends with a colon.
    pub(super) has_colon: bool,
    /// Whether a colon or the end of a cell follows its label.
    pub(super) has_delimiter: bool,
    /// The character position just after the label.
    pub(super) label_end: usize,
    /// Whether an earlier row has numbers, so that this one cannot be the header.
    pub(super) is_in_body: bool,
    pub(super) has_tabs: bool,
    pub(super) has_brackets: bool,
    pub(super) has_separators: bool,
    /// The number of empty cells before the first number.
    pub(super) indent: usize,
    /// Whether its numbers are written like `#1`, or a Markdown ruler follows it.
    pub(super) looks_like_header: bool,
}

#[derive(Clone, Default)]
pub(super) struct Cell {
    pub(super) digits: String,
    pub(super) command: Option<GivenCommand>,
    /// If it is set, [`super::records::resolve`] fills in the other fields.
    pub(super) record: Option<Record>,
}

impl Row {
    pub(super) fn has_caption(&self) -> bool {
        // `node` and `replica` are usually headings, but `node (east):` and `replica:` name servers.
        let has_name = |label: &str| match bare(label).as_str() {
            "replica" => self.has_colon || self.has_dash_or_brackets || self.is_in_body,
            noun => SERVER_NOUNS.contains(&noun) && self.has_colon && !self.label_suffix.is_empty(),
        };
        self.label.as_deref().is_some_and(|label| is_caption(label) && !has_name(label))
    }

    pub(super) fn has_familiar_label(&self) -> bool {
        self.label.as_deref().is_some_and(is_familiar)
    }

    pub(super) fn style(&self) -> Option<Style> {
        self.label.as_deref().map(Style::of)
    }

    /// Whether it has neither entries nor a sign for an empty log.
    pub(super) fn is_blank(&self) -> bool {
        self.cells.is_empty() && !self.has_dash_or_brackets
    }

    /// Fails if the label is too long, or is unfamiliar and not followed by a colon or cell separator. It may then be a
    /// title.
    pub(super) fn check_label(&self) -> Result<(), Refusal> {
        let Some(label) = &self.label else { return Ok(()) };
        if (self.has_delimiter || is_familiar(label)) && label.chars().count() <= TEXT_CHARS_MAX {
            return Ok(());
        }
        Err(self.unreadable(label))
    }

    pub(super) fn records(&self) -> Vec<&Record> {
        self.cells.iter().filter_map(|cell| cell.record.as_ref()).collect()
    }

    pub(super) fn unreadable(&self, word: &str) -> Refusal {
        if let Some(part) = word.split([':', '=']).find(|it| it.chars().count() > TEXT_CHARS_MAX) {
            let limit = format!("a label, a key or a value can have {TEXT_CHARS_MAX} characters");
            return self.error(format!("{} is too long, because {limit}", quote(part)));
        }
        Refusal { line: self.line, cause: Cause::Word(word.to_owned()) }
    }

    pub(super) fn unreadable_label(&self) -> Refusal {
        self.unreadable(self.label.as_deref().unwrap_or_default())
    }

    pub(super) fn error(&self, message: impl Into<String>) -> Refusal {
        Refusal::at(self.line, message)
    }
}

/// The rows of a piece: one for each label, or one for each inner list if the whole text is a list of lists. A
/// heading that could also be a server with an empty log is added to `ignored`.
pub(super) fn rows(
    piece: &Piece,
    is_only_piece: bool,
    ignored: &mut Vec<String>,
) -> Result<Vec<Row>, Refusal> {
    let mut tokens = &piece.tokens[..];
    let is_list_of_lists = is_only_piece && is_list_of_lists(tokens);
    let mut rows: Vec<Row> = Vec::new();
    let mut captions = BTreeSet::new();
    // The variables before a log that has no label, as in `currentTerm=2, log=[1]`.
    let mut leading_variables = Vec::new();
    while let [token @ Token::Remark(remark), rest @ ..] = tokens
        && token.is_variables()
    {
        leading_variables.push(remark.clone());
        tokens = rest;
    }
    while !tokens.is_empty() {
        let mut row =
            Row { line: piece.line, looks_like_header: piece.is_above_ruler, ..Row::default() };
        read_label(&mut tokens, &mut row);
        let length = if is_list_of_lists {
            let close = tokens.iter().position(|token| matches!(token, Token::Close(_)));
            close.map(|it| {
                it + 1 + tokens[it + 1..].iter().take_while(|it| it.is_variables()).count()
            })
        } else {
            tokens.iter().position(|token| token.word().is_some_and(begins_label))
        };
        let (own_tokens, rest) = tokens.split_at(length.unwrap_or(tokens.len()));
        tokens = rest;
        let result = read_cells(own_tokens, &mut row)
            .and_then(|()| check_brackets(own_tokens, &row, is_only_piece))
            .and_then(|()| check_arrows(own_tokens, &row, piece));
        if let Some(previous) = rows.last().filter(|_| result.is_err()) {
            check_begins_log(&row, previous)?;
        }
        if result.is_err() || !tokens.is_empty() {
            row.check_label().and(result)?;
        }
        let has_unclosed_bracket = own_tokens.contains(&Token::Open)
            && !own_tokens.iter().any(|token| matches!(token, Token::Close(_)));
        let next_word = tokens.first().and_then(Token::word);
        match next_word.filter(|_| has_unclosed_bracket) {
            Some(word) if row.label.is_some() => return Err(row.unreadable(word)),
            None if has_unclosed_bracket && row.cells.is_empty() => {
                return Err(row.error("a bracket is not closed"));
            }
            _ => {}
        }
        if row.is_blank() && row.has_caption() {
            captions.extend(row.label.as_deref().map(bare));
        }
        if captions.len() > 2 {
            return Err(row.unreadable_label());
        }
        // A spreadsheet's empty row stays, because it may be meant as a log.
        let is_filler = row.label.is_none() && (!rows.is_empty() || !tokens.is_empty());
        if !(row.is_blank() && (is_filler || row.has_caption())) {
            if let Some(previous) = rows.last() {
                check_begins_log(&row, previous)?;
            }
            // In `S1 (L): 1`, the word in parentheses is not the next server.
            let has_suffix = next_word.is_some_and(|word| word.starts_with('('));
            let is_empty_log =
                is_only_piece && (row.has_colon || (row.has_familiar_label() && !has_suffix));
            if row.is_blank() && !(tokens.is_empty() || is_empty_log) {
                return Err(next_word.map_or(row.unreadable_label(), |word| row.unreadable(word)));
            }
            row.label.take_if(|label| LOG_CAPTIONS.contains(&bare(label).as_str()));
            row.remarks.append(&mut leading_variables);
            rows.push(row);
        } else if let Some(last) = rows.last_mut() {
            last.remarks.append(&mut row.remarks);
        } else if tokens.is_empty() && captions.len() == 1 {
            ignored.extend(row.label.filter(|label| SERVER_NOUNS.contains(&bare(label).as_str())));
        }
    }
    if let [row] = &mut rows[..] {
        row.columns = columns(&piece.text, row).unwrap_or_default();
        let label: String =
            piece.text.chars().take(row.columns.first().map_or(0, |cell| cell.start)).collect();
        row.label_end = label.trim_end_matches([' ', '[']).chars().count();
    }
    Ok(rows)
}

/// Refuses a word that follows a log on the same line, unless it is clearly the next server's label.
fn check_begins_log(row: &Row, previous: &Row) -> Result<(), Refusal> {
    let Some(label) = &row.label else { return Ok(()) };
    let is_stray = row.is_blank() && !row.has_colon && previous.style() != row.style();
    let has_role =
        |row: &Row| row.has_colon && row.has_familiar_label() && row.style() == Some(Style::Role);
    let is_name = label.split(' ').any(|word| is_server_id(word) || is_number(word));
    if (is_name && !is_stray) || (has_role(row) && has_role(previous)) {
        return Ok(());
    }
    Err(row.unreadable(label))
}

fn columns(text: &str, row: &Row) -> Option<Vec<Range<usize>>> {
    let mut numbers: Vec<Range<usize>> = Vec::new();
    let mut is_in_remark = false;
    for (column, (offset, character)) in text.char_indices().enumerate() {
        if matches!(character, '(' | ')') {
            is_in_remark = character == '('
                && !row.remarks.is_empty()
                && text[offset + 1..].starts_with(char::is_alphabetic);
        }
        if is_in_remark || !character.is_ascii_digit() {
            continue;
        }
        let start = numbers.pop_if(|last| last.end == column).map_or(column, |last| last.start);
        numbers.push(start..column + 1);
    }
    let is_plain = !row.has_separators
        && row.cells.iter().all(|cell| cell.command.is_none() && cell.record.is_none());
    let first = numbers.len().checked_sub(row.cells.len()).filter(|_| is_plain)?;
    Some(numbers.split_off(first))
}

/// Whether the tokens are like `[[1], [2]]` or `[1 1] [1]`. Excludes `[1] [1]`, which could be one log of boxed
/// entries.
fn is_list_of_lists(tokens: &[Token]) -> bool {
    let words_in = |group: &[Token]| {
        group.iter().filter(|token| matches!(token, Token::Word(_) | Token::Record(_))).count()
    };
    let mut groups = tokens.split(|token| *token == Token::Open).skip(1);
    tokens.first() == Some(&Token::Open) && groups.any(|group| words_in(group) != 1)
}

fn begins_label(word: &str) -> bool {
    let is_name =
        word == "#" || word.starts_with(|first: char| first.is_alphabetic() || first == '(');
    let is_entry = term_digits(word).is_some()
        || word.contains('=')
        || word.trim_end_matches(':').contains(':');
    is_name && !is_entry && !is_blank(word)
}

/// Whether a word is like `x=3`, without a term.
pub(super) fn is_lone_command(word: &str) -> bool {
    word.contains('=') && !word.contains(':')
}

fn read_label(tokens: &mut &[Token], row: &mut Row) {
    let mut words: Vec<&str> = Vec::new();
    while let [Token::Word(word), rest @ ..] = *tokens
        && words.last().is_none_or(|last| !last.ends_with(':'))
    {
        let has_command = rest.first().and_then(Token::word).is_some_and(is_lone_command);
        let is_numbered = word.strip_suffix(':').is_some_and(is_number) && !has_command;
        let follows_noun = match words[..] {
            // In `leader for term 8`, but not in `term 1 1 2`, the number belongs to the label.
            [_, .., last] if bare(last) == "term" => true,
            [.., last] => SERVER_NOUNS.contains(&bare(last).as_str()),
            [] => false,
        };
        let is_second_name = is_server_id(word) && words.iter().any(|word| is_server_id(word));
        if !(is_numbered
            || (follows_noun && is_number(word))
            || (begins_label(word) && !is_second_name))
        {
            break;
        }
        words.push(word);
        *tokens = rest;
        while let [Token::Remark(remark), rest @ ..] = *tokens {
            let is_in_label = remark.ends_with(':') || !is_role(remark);
            let remark = remark.trim_end_matches(':');
            if is_in_label && remark.chars().all(char::is_alphanumeric) && !is_plural(remark) {
                row.label_suffix.extend([" (", remark, ")"]);
            }
            row.remarks.push(remark.to_owned());
            *tokens = rest;
        }
    }
    let Some(last) = words.last() else { return };
    let label = words.join(" ");
    let label = label.trim_end_matches(':');
    row.has_colon = last.ends_with(':');
    row.has_delimiter = row.has_colon || matches!(tokens.first(), Some(Token::Cell(_)));
    row.label = Some(visible(label).into_owned());
    if let [Token::Cell(_), rest @ ..] = *tokens {
        row.has_separators = true;
        *tokens = rest;
    }
}

/// Accepts brackets around a whole log, or around each of its entries.
fn check_brackets(tokens: &[Token], row: &Row, is_only_piece: bool) -> Result<(), Refusal> {
    let is_term = |token: &&Token| {
        matches!(token, Token::Record(_)) || token.word().is_some_and(|word| !is_lone_command(word))
    };
    let terms = tokens.iter().filter(is_term).count();
    let groups = tokens.split_inclusive(|token| matches!(token, Token::Close(_)));
    let enclosed = groups.filter_map(|group| {
        let open = group.iter().position(|token| *token == Token::Open)?;
        Some(group[open..].iter().filter(is_term).count())
    });
    let enclosed: Vec<_> = enclosed.collect();
    let is_boxes = enclosed.len() == terms && enclosed.iter().all(|terms| *terms == 1);
    let is_clear = match enclosed[..] {
        [] => !tokens.contains(&Token::Close(')')),
        [enclosed] => enclosed == terms,
        _ => is_boxes && (row.label.is_some() || !is_only_piece),
    };
    if is_clear {
        return Ok(());
    }
    Err(row.error("brackets must enclose a whole log, or each entry of a log with a label"))
}

/// Fails if arrows (normalised to colons) link some terms but not all, because `1 1 -> 1 2` may show a log before and
/// after a change.
fn check_arrows(tokens: &[Token], row: &Row, piece: &Piece) -> Result<(), Refusal> {
    let words: Vec<_> =
        tokens.iter().filter_map(Token::word).filter(|word| !is_blank(word)).collect();
    let is_linked = |pair: &[&str]| pair[0].ends_with(':') && !is_lone_command(pair[1]);
    // In `1 -> 1 -> 2`, the first number could be a label or a term.
    let label: Vec<_> = row.label.iter().flat_map(|label| label.split(' ')).collect();
    let label_may_be_term = match label[..] {
        [.., noun, _] if is_caption(noun) => false,
        [.., last] => is_number(last) && !piece.text.contains(&format!("{last}:")),
        [] => false,
    };
    if words.windows(2).any(is_linked) && (label_may_be_term || !words.windows(2).all(is_linked)) {
        return Err(row.unreadable("->"));
    }
    Ok(())
}

fn read_cells(tokens: &[Token], row: &mut Row) -> Result<(), Refusal> {
    let mut after_remark = tokens.iter().skip_while(|token| !matches!(token, Token::Remark(_)));
    if let Some(Token::Remark(remark)) = after_remark.next()
        && !is_role(remark)
        && let Some(entry) = after_remark.find_map(|token| match token {
            Token::Record(record) => Some(record.text.as_str()),
            _ => token.word().filter(|word| !is_state(word, tokens, false)),
        })
    {
        return Err(row.unreadable(entry));
    }
    // The empty cells since the last number, and whether the current cell has anything in it.
    let mut blanks = 0;
    let mut is_cell_used = false;
    let mut is_closed = false;
    let has_boxes = tokens.iter().filter(|token| **token == Token::Open).count() > 1;
    for token in tokens {
        match token {
            Token::Remark(remark) => {
                row.remarks.push(remark.clone());
                continue;
            }
            Token::Word(word) if is_blank(word) => {
                row.has_dash_or_brackets = true;
                blanks += 1;
            }
            Token::Word(word)
                if is_state(word, tokens, is_closed && !has_boxes && row.cells.len() != 1) =>
            {
                let role =
                    word.split_once('=').filter(|(key, _)| ROLE_KEYS.contains(&bare(key).as_str()));
                row.remarks.push(role.map_or(word.as_str(), |(_, role)| role).to_owned());
            }
            Token::Word(_) | Token::Record(_) if blanks > 0 => {
                if row.cells.is_empty() && !row.has_separators {
                    return Err(row.unreadable("-"));
                }
                return Err(
                    row.error("an entry follows `-` or an empty cell, but a log cannot have gaps")
                );
            }
            Token::Record(record) => {
                row.has_dash_or_brackets = true;
                row.has_brackets = true;
                row.cells.push(Cell {
                    digits: record.text.clone(),
                    command: None,
                    record: Some(record.clone()),
                });
            }
            Token::Cell(separator) => {
                row.has_separators = true;
                row.has_tabs |= *separator == '\t';
                // Tabs also serve to align the first number.
                let is_padding = *separator == '\t' && row.cells.is_empty();
                row.indent += usize::from(row.cells.is_empty() && !is_cell_used);
                blanks += usize::from(!is_cell_used && !is_padding && !row.cells.is_empty());
                is_cell_used = false;
                continue;
            }
            Token::Open => {
                row.has_brackets = true;
                row.has_dash_or_brackets = true;
            }
            Token::Close(_) => is_closed = true,
            Token::Word(word) => read_entry(word, row)?,
        }
        is_cell_used = true;
    }
    Ok(())
}

/// Whether a word such as `role=leader` describes the server, and is not the command of the entry before it. It does if
/// it follows the log's closing bracket, or if it gives a role and is the only such word, at the end of the row.
fn is_state(word: &str, row: &[Token], is_after_log: bool) -> bool {
    let gives_role = word.split_once('=').is_some_and(|(key, value)| {
        ROLE_KEYS.contains(&bare(key).as_str())
            && ["leader", "follower", "candidate", "down", "crashed"]
                .contains(&bare(value).as_str())
    });
    let rest = row.iter().filter_map(Token::word).skip_while(|word| !is_lone_command(word));
    is_lone_command(word) && (is_after_log || (gives_role && rest.take(2).count() == 1))
}

/// Reads `3`, `3:x=1` or `3:add`, or `x=1` after a term.
fn read_entry(word: &str, row: &mut Row) -> Result<(), Refusal> {
    let (term, command) = match word.split_once(':') {
        Some(parts) => parts,
        None if word.contains('=') => ("", word),
        None => (word, ""),
    };
    let is_command = command.starts_with(|first: char| first.is_alphabetic() || first == '_');
    match term_digits(term) {
        Some(digits) if is_command || command.is_empty() => {
            row.looks_like_header |= term.starts_with('#');
            row.cells.push(Cell { digits: digits.to_owned(), ..Cell::default() });
        }
        None if term.is_empty() && is_command => {}
        _ => return Err(row.unreadable(word)),
    }
    if command.is_empty() {
        return Ok(());
    }
    let (key, value) = command.split_once('=').unwrap_or(("cmd", command));
    match row.cells.last_mut() {
        Some(cell) if cell.command.is_none() && is_word(key) && is_word(value) => {
            cell.command = Some(GivenCommand::set(key, value));
            Ok(())
        }
        _ => Err(row.unreadable(word)),
    }
}
