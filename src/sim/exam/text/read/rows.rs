//! Reads each row as an optional label, then entries, and then the server's state. Any other word is an error.

use super::Refusal;
use super::entries::{Entry, Form, split_command};
use super::labels::{Label, Style, is_server_id};
use super::tokens::{Kind, Token, skip, split_group, text_of, unreadable};
use super::variables::{Name, Variable, is_remark, read_remark};

/// A list of entries in brackets needs 2.
const DEPTH_MAX: usize = 3;
/// How far the reader looks ahead. One entry, or all of a server's variables, have fewer tokens.
const NEARBY_TOKENS: usize = 40;

/// A log or a header.
#[derive(Clone, Default)]
pub(super) struct TextRow<'a> {
    pub(super) line: usize,
    /// The column of its first token.
    pub(super) column: usize,
    pub(super) label: Option<Label<'a>>,
    pub(super) entries: Vec<Entry<'a>>,
    pub(super) variables: Vec<Variable>,
    /// The remarks that were not understood.
    pub(super) ignored: Vec<String>,
    /// Whether it has `-` or brackets, which show that a log without entries is meant to be empty.
    pub(super) has_sign: bool,
    /// The sign that ends its cells, if it has any.
    pub(super) cell_end: Option<&'a str>,
    /// The number of cells before its first entry, including that of the label.
    pub(super) indent: usize,
    /// Whether the next line is a Markdown table's `|---|`.
    pub(super) is_above_rule: bool,
}

/// Reads the rows. A second label among the same tokens begins another row.
pub(super) fn read<'a>(parts: &[Vec<Token<'a>>]) -> Result<Vec<TextRow<'a>>, Refusal> {
    let has_pairs = parts.iter().any(|part| has_pairs(part));
    let mut rows = Vec::new();
    for part in parts {
        let mut rest = &part[..];
        while let Some(first) = rest.first() {
            let mut row = TextRow { line: first.line, column: first.column, ..TextRow::default() };
            let after_cells = skip(rest, Kind::Cell);
            if let Some((label, after)) = Label::split(after_cells) {
                label.remarks.iter().for_each(|remark| row.add_remark(remark));
                row.label = Some(label);
                rest = after;
            }
            let mut reader = Reader { row: &mut row, has_pairs, is_closed: false };
            rest = reader
                .read(rest, 0)
                .map_err(|refusal| row.check_label().err().unwrap_or(refusal))?;
            rows.push(row);
        }
    }
    Ok(rows)
}

/// Whether brackets with two numbers stand beside or inside other brackets, so that each must be an entry.
fn has_pairs(tokens: &[Token<'_>]) -> bool {
    (0..tokens.len()).any(|start| {
        let nearby = &tokens[start..tokens.len().min(start + NEARBY_TOKENS)];
        let Some((inner, rest)) = split_group(nearby) else { return false };
        let is_pair = matches!(inner, [first, rest @ ..] if first.is_term()
            && skip(rest, Kind::Cell).first().is_some_and(|it| it.is_term() || it.text == "<nil>"));
        let is_beside = matches!(skip(rest, Kind::Cell), [open, term, ..] if open.kind == Kind::Open && term.is_term());
        let is_inside = tokens[..start].last().is_some_and(|previous| previous.kind == Kind::Open);
        is_pair && (is_beside || is_inside)
    })
}

impl TextRow<'_> {
    pub(super) fn name(&self) -> Option<&str> {
        self.label.as_ref().map(|label| label.name.as_str())
    }

    /// Whether it has neither entries nor a sign for an empty log.
    pub(super) fn is_blank(&self) -> bool {
        self.entries.is_empty() && !self.has_sign
    }

    /// Fails if the label is too long, or is unfamiliar and not followed by a colon or the end of a cell.
    pub(super) fn check_label(&self) -> Result<(), Refusal> {
        if self.label.as_ref().is_none_or(Label::is_valid) {
            Ok(())
        } else {
            Err(self.unreadable_label())
        }
    }

    pub(super) fn unreadable_label(&self) -> Refusal {
        Refusal::at_word(self.line, self.name().unwrap_or_default())
    }

    pub(super) fn error(&self, message: impl Into<String>) -> Refusal {
        Refusal::at(self.line, message)
    }

    fn add_remark(&mut self, remark: &[Token<'_>]) {
        match read_remark(remark) {
            Some(variables) => self.variables.extend(variables),
            None => self.ignored.push(text_of(remark)),
        }
    }
}

struct Reader<'r, 'a> {
    row: &'r mut TextRow<'a>,
    has_pairs: bool,
    /// Whether the server's state has begun, so that no entry may follow.
    is_closed: bool,
}

/// What has been seen in a row, or between two brackets.
#[derive(Default)]
struct Seen {
    bare_entries: usize,
    groups: usize,
    arrows: usize,
    is_cell_used: bool,
    has_empty_cell: bool,
}

impl<'a> Reader<'_, 'a> {
    /// Reads up to the next label, and returns the rest. `depth` is the number of brackets around the tokens.
    fn read<'t>(
        &mut self,
        mut tokens: &'t [Token<'a>],
        depth: usize,
    ) -> Result<&'t [Token<'a>], Refusal> {
        let entries_before = self.row.entries.len();
        let mut seen = Seen::default();
        while let [first, rest @ ..] = tokens {
            if first.kind == Kind::Cell {
                let has_entries = self.row.entries.len() > entries_before;
                self.row.cell_end = Some(first.text);
                self.row.indent += usize::from(self.row.is_blank() && !seen.is_cell_used);
                seen.has_empty_cell |= has_entries && !seen.is_cell_used;
                seen.is_cell_used = false;
                tokens = rest;
            } else if depth == 0 && self.begins_row(tokens) {
                break;
            } else if let Some(rest) = self.read_state(tokens, depth) {
                tokens = rest;
            } else {
                tokens = self.read_log(tokens, depth, &mut seen)?;
                seen.is_cell_used = true;
            }
        }
        let count = self.row.entries.len() - entries_before;
        if seen.groups > 0 && (seen.bare_entries > 0 || (seen.groups > 1 && seen.groups != count)) {
            return Err(self
                .row
                .error("brackets must enclose a whole log, or each of its entries"));
        }
        // `1 1 -> 1 2` may show a log before and after a change, and in `1 -> 2` the first number may be a label.
        if seen.arrows > 0 && (seen.arrows + 1 != count || self.row.label.is_none()) {
            return Err(Refusal::at_word(self.row.line, "->"));
        }
        Ok(tokens)
    }

    /// Whether the tokens begin with the label of another server. An unknown word must not pass for one.
    fn begins_row(&self, tokens: &[Token<'_>]) -> bool {
        let Some(own) = &self.row.label else { return false };
        let Some((label, rest)) = Label::split(tokens).filter(|(label, _)| !label.is_heading())
        else {
            return false;
        };
        let is_before_list =
            label.is_delimited && rest.first().is_some_and(|next| next.text == "[");
        let is_like_own = if own.has_colon {
            label.has_colon && label.is_familiar()
        } else {
            !self.row.is_blank()
                && is_server_id(&label.name)
                && Style::of(&label.name) == Style::of(&own.name)
        };
        (is_before_list && self.row.has_sign)
            || (is_like_own && !tokens[0].is_term() && split_command(tokens).is_none())
    }

    /// Reads a variable, a remark, or the word `log`, after which entries may follow again.
    fn read_state<'t>(&mut self, tokens: &'t [Token<'a>], depth: usize) -> Option<&'t [Token<'a>]> {
        let (first, rest) = tokens.split_first()?;
        if first.kind == Kind::Comment {
            self.row.add_remark(&super::tokens::tokens(first.text, first.line));
            Some(rest)
        } else if depth > 0 || self.begins_named_entry(tokens) {
            None
        } else if let Some((variable, rest)) = Variable::split(tokens) {
            self.row.variables.push(variable);
            self.is_closed = true;
            Some(rest)
        } else if first.is_any(&["log"]) {
            self.read_word_log(tokens)
        } else {
            let (inner, rest) = split_group(tokens)?;
            let is_about_server = match first.text {
                "(" => is_remark(inner),
                _ => read_remark(inner).is_some_and(|variables| !variables.is_empty()),
            };
            if !is_about_server {
                return None;
            }
            self.row.add_remark(inner);
            // A remark may also stand before the log.
            self.is_closed |= !self.row.is_blank();
            Some(rest)
        }
    }

    /// Whether the `Term 2` or `{term: 2}` at the start is an entry rather than the server's term. It is if the log has
    /// only such entries, and the word `log` does not come later.
    fn begins_named_entry(&self, tokens: &[Token<'_>]) -> bool {
        let is_named = match split_group(tokens) {
            Some((inner, _)) => {
                let is_role =
                    Variable::split(inner).is_some_and(|(first, _)| first.name == Name::Status);
                !is_role && Entry::of_fields(inner, false).is_some()
            }
            None => tokens[0].is_any(&["term"]) && tokens.get(1).is_some_and(Token::is_term),
        };
        let is_like_others =
            self.row.entries.last().map_or(!self.row.has_sign, |last| last.form == Form::Named);
        is_named
            && is_like_others
            && !self.is_closed
            && !tokens.iter().take(NEARBY_TOKENS).any(|token| token.is_any(&["log"]))
    }

    /// Reads `log:` or `log[]=` before a log, or the `log index` that follows the indexes in Figure 7 of the paper.
    fn read_word_log<'t>(&mut self, tokens: &'t [Token<'a>]) -> Option<&'t [Token<'a>]> {
        let rest = match &tokens[1..] {
            [last] if last.is_any(&["index"]) => {
                self.row.add_remark(tokens);
                return Some(&[]);
            }
            _ if !self.row.is_blank() => return None,
            [open, close, operator, rest @ ..]
                if open.text == "[" && close.text == "]" && operator.is_operator() =>
            {
                rest
            }
            [operator, rest @ ..] if operator.is_operator() => rest,
            rest => rest,
        };
        self.is_closed = false;
        self.row.indent = 0;
        Some(rest)
    }

    /// Reads an entry, the command of the last one, a sign for an empty cell, or brackets with any of these.
    fn read_log<'t>(
        &mut self,
        tokens: &'t [Token<'a>],
        depth: usize,
        seen: &mut Seen,
    ) -> Result<&'t [Token<'a>], Refusal> {
        let (first, rest) = (tokens[0], &tokens[1..]);
        let group = split_group(tokens);
        if first.is_blank() || group.is_some_and(|(inner, _)| inner.iter().all(Token::is_blank)) {
            self.row.has_sign = true;
            seen.has_empty_cell = true;
            return Ok(group.map_or(rest, |(_, rest)| rest));
        }
        let is_before_entry = |rest: &[Token<'_>]| {
            split_group(rest).is_some_and(|(inner, _)| Entry::of_fields(inner, false).is_some())
        };
        if first.is_name() && depth > 0 && is_before_entry(rest) {
            // This is the name of a type, as in `[Entry { term: 1 }]`.
            return Ok(rest);
        }
        if self.is_closed || depth == DEPTH_MAX || (first.is_name() && seen.has_empty_cell) {
            return Err(unreadable(tokens));
        }
        if seen.has_empty_cell {
            return Err(self
                .row
                .error("an entry follows `-` or an empty cell, but a log cannot have gaps"));
        }
        if first.kind == Kind::Arrow {
            seen.arrows += 1;
            return Ok(rest);
        }
        if let Some((command, rest)) = split_command(tokens) {
            let is_after_list = seen.groups == 1 && self.row.entries.len() > 1 && depth == 0;
            let last =
                self.row.entries.last_mut().filter(|last| last.command.is_none() && !is_after_list);
            last.ok_or_else(|| unreadable(tokens))?.command = Some(command);
            return Ok(rest);
        }
        if first.kind != Kind::Open {
            let (entry, rest) = Entry::split(tokens)?;
            seen.bare_entries += 1;
            self.push(entry)?;
            return Ok(rest);
        }
        let (inner, rest) = group.ok_or_else(|| self.row.error("a bracket is not closed"))?;
        seen.groups += 1;
        self.row.has_sign = true;
        match Entry::of_fields(inner, self.has_pairs) {
            Some(entry) => self.push(entry)?,
            None => _ = self.read(inner, depth + 1)?,
        }
        Ok(rest)
    }

    /// Adds an entry, which must be written like the others.
    fn push(&mut self, entry: Entry<'a>) -> Result<(), Refusal> {
        if self.row.entries.last().is_some_and(|last| last.form != entry.form) {
            return Err(unreadable(&[entry.start]));
        }
        self.row.entries.push(entry);
        Ok(())
    }
}
