//! The second step of parsing logs: splits a piece of a line into tokens.

use super::labels::{is_role, shared_label};
use super::records::Record;
use super::variables::{after_word, is_marker, markers_length};

/// Words for an empty log, or an empty cell.
const BLANKS: [&str; 7] = ["-", "--", "_", ".", "empty", "(empty)", "none"];
/// The length beyond which words in parentheses are not taken for a remark.
const REMARK_BYTES_MAX: usize = 200;
/// The most remarks between a label and its colon. This is enough for a role and all variables of Figure 2.
const REMARKS_IN_LABEL_MAX: usize = 8;
/// The longest token. It exceeds any label plus entry, and bounds the time spent on one token.
const WORD_CHARS_MAX: usize = 200;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Token {
    Word(String),
    /// The end of a cell: a comma, a tab, or in a table `|` or `;`.
    Cell(char),
    Open,
    Close(char),
    /// Words about a server, such as `(offline)` or `<- leader`, without their punctuation. A colon after them is kept.
    Remark(String),
    /// An entry with several fields. Only [`super::records`] creates this token.
    Record(Record),
}

impl Token {
    pub(super) fn word(&self) -> Option<&str> {
        if let Self::Word(word) = self { Some(word) } else { None }
    }

    pub(super) fn is_variables(&self) -> bool {
        matches!(self, Self::Remark(remark) if remark.chars().all(is_marker))
    }
}

pub(super) fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

pub(super) fn starts_with_digit(word: &str) -> bool {
    word.starts_with(|first: char| first.is_ascii_digit())
}

pub(super) fn is_blank(word: &str) -> bool {
    BLANKS.contains(&word.to_lowercase().as_str())
}

/// The digits of `3`, `t3`, `#3`, or of `3n`, which is how Granary writes a no-op.
pub(super) fn term_digits(word: &str) -> Option<&str> {
    let digits = word.strip_prefix(['t', 'T', '#']).or(word.strip_suffix('n')).unwrap_or(word);
    if is_number(digits) { Some(digits) } else { None }
}

pub(super) fn tokens(text: &str) -> Vec<Token> {
    let mut tokens = Vec::new();
    let mut rest = text.trim_start_matches(' ');
    if let Some(label) = shared_label(rest) {
        rest = &rest[label.len()..];
        // In `S2, S3 (down):`, the colon follows the remark and is attached to the label later.
        let colon = if rest.starts_with('(') && rest.contains("):") { "" } else { ":" };
        tokens.push(Token::Word(format!("{}{colon}", label.trim())));
        rest = rest.trim_start_matches([':', '=', ' ']);
    }
    let mut depth = 0;
    // Whether the latest bracket was `(`. If so, the `)` in `a)` closes it, and is not part of a name.
    let mut is_in_parentheses = false;
    while let Some(first) = rest.chars().next() {
        if let Some(log) = after_log_caption(rest, &tokens) {
            rest = log;
            continue;
        }
        let markers = markers_length(rest).unwrap_or(0);
        let remark =
            tokens.last().filter(|_| depth == 0).and_then(|previous| remark(rest, previous));
        let (token, length) = match (first, remark) {
            _ if markers > 0 => {
                (Token::Remark(rest[..markers].matches(is_marker).collect()), markers)
            }
            (_, Some(remark)) => (Token::Remark(remark.to_owned()), remark.len() + 2),
            (',' | '\t' | '|' | ';', _) => (Token::Cell(first), 1),
            ('[' | '{', _) => (Token::Open, 1),
            ('(', _) if bracketed_name(rest).is_none() => (Token::Open, 1),
            (']' | '}' | ')', _) => (Token::Close(first), 1),
            _ => word(rest, &tokens, is_in_parentheses),
        };
        if matches!(token, Token::Open | Token::Close(_)) {
            is_in_parentheses = first == '(';
        }
        depth += i32::from(token == Token::Open) - i32::from(matches!(token, Token::Close(_)));
        // A colon belongs to the word before it, even after a space or a remark.
        if token.word() == Some(":")
            && let Some(Token::Word(label)) = tokens
                .iter_mut()
                .rev()
                .take(REMARKS_IN_LABEL_MAX + 1)
                .find(|token| !matches!(token, Token::Remark(_)))
        {
            label.push(':');
            if let Some(Token::Remark(remark)) = tokens.last_mut() {
                remark.push(':');
            }
        } else {
            tokens.push(token);
        }
        rest = rest[length..].trim_start_matches(' ');
    }
    abbreviate_cells(tokens)
}

/// Skips `log=` or `log:` between a label and its log, and returns the rest. In `1: log=2`, `log=2` is a command
/// instead.
fn after_log_caption<'a>(text: &'a str, earlier: &[Token]) -> Option<&'a str> {
    let rest = after_word(text, "log")?;
    let rest = rest.strip_prefix("[]").filter(|rest| rest.starts_with(['=', ':'])).unwrap_or(rest);
    let log = rest.strip_prefix(['=', ':']).unwrap_or(rest).trim_start_matches(' ');
    let previous = earlier.iter().rfind(|token| !matches!(token, Token::Remark(_)))?;
    let label = previous.word()?.strip_suffix(':')?;
    let follows_variable =
        matches!(earlier.last(), Some(Token::Remark(it)) if it.contains(is_marker));
    let may_be_command = term_digits(label).is_some() && !follows_variable;
    (log.starts_with('[') || (rest.starts_with(['=', ':']) && !may_be_command)).then_some(log)
}

/// The remark at the start of a text, such as `(offline)`. A remark follows a name or an entry.
fn remark<'a>(text: &'a str, previous: &Token) -> Option<&'a str> {
    let text = text.strip_prefix('(')?;
    let words = &text[..text.bytes().take(REMARK_BYTES_MAX).position(|byte| byte == b')')?];
    let has_words =
        words.split(|character: char| !character.is_alphabetic()).any(|word| word.len() > 1);
    let may_be_entry = words.contains(|character: char| character.is_ascii_digit());
    let is_remark = match previous {
        Token::Word(word) if word.ends_with(':') => false,
        // `Logs::table` numbers servers with equal labels like this: `follower (2):`.
        Token::Word(name) if is_role(name) && is_number(words) => {
            text[words.len()..].starts_with("):")
        }
        Token::Word(_) | Token::Remark(_) => has_words && !starts_with_digit(words),
        Token::Close(')') => has_words && !may_be_entry,
        Token::Close(_) => has_words,
        Token::Cell('|') => {
            has_words
                && !may_be_entry
                && text[words.len() + 1..]
                    .trim_matches(|it| " |".contains(it) || is_marker(it))
                    .is_empty()
        }
        _ => false,
    };
    let is_empty_log = is_blank(words) && !matches!(previous, Token::Close(_));
    let has_variables = words.contains(is_marker) && !may_be_entry;
    (is_role(words) || has_variables || (is_remark && !is_empty_log)).then_some(words)
}

/// Writes `Index 2` as `#2` and `Term 2` as `t2`, if all entries or indexes of a row are spelled out in the same way.
fn abbreviate_cells(tokens: Vec<Token>) -> Vec<Token> {
    let prefix_for = |word: &str| match word.to_lowercase().trim_end_matches(':') {
        "index" | "idx" | "entry" | "slot" | "log" => Some('#'),
        "term" => Some('t'),
        _ => None,
    };
    let mut short = Vec::new();
    let mut prefixes = Vec::new();
    let mut rest = &tokens[..];
    while let [token, after @ ..] = rest {
        rest = after;
        if let Some(prefix) = token.word().and_then(prefix_for)
            && let [Token::Word(number), after @ ..] = rest
            && is_number(number)
        {
            short.push(Token::Word(format!("{prefix}{number}")));
            prefixes.push(prefix);
            rest = after;
        } else if !prefixes.is_empty() && token.word().is_some_and(|word| !is_blank(word)) {
            return tokens;
        } else {
            short.push(token.clone());
        }
    }
    // A single `term 8` among words is part of a label, a title or a record.
    let begins_cell =
        |pair: &[Token]| pair[0].word().is_none() && pair[1].word().and_then(prefix_for).is_some();
    let enclosed = short.iter().skip_while(|token| **token != Token::Open);
    let is_record = enclosed.filter_map(Token::word).count() > 1;
    let is_cell = prefixes == ['t'] && !is_record && tokens.windows(2).any(begins_cell);
    let is_row = prefixes.len() > 1 && prefixes.iter().all(|prefix| *prefix == prefixes[0]);
    if is_cell || is_row { short } else { tokens }
}

/// The length of `(a)`, `(leader)` or `a)` at the start of a text.
fn bracketed_name(text: &str) -> Option<usize> {
    let is_open = text.starts_with('(');
    let name = &text[usize::from(is_open)..];
    let length = name.find(|character: char| !character.is_alphanumeric())?;
    let is_name = name.starts_with(char::is_alphabetic)
        && (is_open || length == 1)
        && term_digits(&name[..length]).is_none();
    (is_name && name[length..].starts_with(')')).then_some(usize::from(is_open) + length + 1)
}

/// The word at the start of a text, and its length. A label ends at its colon, but `1:x=3` is one word.
fn word(text: &str, earlier: &[Token], is_in_parentheses: bool) -> (Token, usize) {
    let text = text.char_indices().nth(WORD_CHARS_MAX).map_or(text, |(end, _)| &text[..end]);
    let length = bracketed_name(text)
        .filter(|_| !is_in_parentheses || text.starts_with('('))
        .or_else(|| text.find([' ', ',', '\t', '|', ';', '[', ']', '{', '}', '(', ')']))
        .unwrap_or(text.len());
    let word = &text[..length];
    let is_number = starts_with_digit(word);
    let label_length = match word.split_once([':', '=']) {
        Some((label, _)) if word[label.len()..].starts_with('=') => {
            let is_label = earlier.is_empty() || word.ends_with('=');
            if is_label && !is_number { Some(label.len()) } else { None }
        }
        Some((_, command)) if command.contains('=') => None,
        Some((label, rest)) if is_number => {
            // `server 1:1 1 2` has a label, but `1:1 2:1` has none.
            let follows_noun =
                matches!(earlier.last(), Some(Token::Word(noun)) if takes_number(noun, text));
            (follows_noun && !rest.starts_with(char::is_alphabetic)).then_some(label.len())
        }
        Some((term, rest))
            if !earlier.is_empty() && term_digits(term).is_some() && !rest.is_empty() =>
        {
            None
        }
        Some((label, _)) => Some(label.len()),
        None => None,
    };
    match label_length {
        Some(length) => (Token::Word(format!("{}:", &word[..length])), length + 1),
        None => (Token::Word(word.to_owned()), length),
    }
}

/// Whether the number at the start of `text` belongs to the word before it. It does not in `leader 1:1 2:1`.
fn takes_number(noun: &str, text: &str) -> bool {
    let has_more_pairs = text
        .split(' ')
        .nth(1)
        .and_then(|next| next.split_once(':'))
        .is_some_and(|(left, right)| is_number(left) && is_number(right));
    noun.chars().all(char::is_alphabetic)
        && (noun.len() > 1 || noun.eq_ignore_ascii_case("s"))
        && !has_more_pairs
}
