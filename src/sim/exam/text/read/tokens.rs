//! Splits a line into tokens, and has the questions that can be asked of a few of them.

use super::{Cause, Refusal};
use crate::raft::text::TEXT_CHARS_MAX;
use crate::sim::exam::text::parse::quote;

/// Words for an empty log, or an empty cell.
const BLANKS: [&str; 6] = ["-", "--", "_", ".", "empty", "none"];

/// The tokens that are not words. The longer of two that begin alike comes first.
const SIGNS: [(&str, Kind); 17] = [
    ("->", Kind::Arrow),
    ("<-", Kind::Equals),
    (":=", Kind::Equals),
    ("==", Kind::Equals),
    ("=", Kind::Equals),
    (":", Kind::Colon),
    (",", Kind::Cell),
    ("\t", Kind::Cell),
    ("|", Kind::Cell),
    (";", Kind::Cell),
    ("/", Kind::Slash),
    ("[", Kind::Open),
    ("{", Kind::Open),
    ("(", Kind::Open),
    ("]", Kind::Close),
    ("}", Kind::Close),
    (")", Kind::Close),
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Word,
    Colon,
    Equals,
    Arrow,
    /// The end of a cell. A bar or a semicolon may end a whole log instead.
    Cell,
    Slash,
    Open,
    Close,
    /// The rest of a line after a mark such as `//`, `<-` or `✓`.
    Comment,
}

#[derive(Clone, Copy)]
pub(super) struct Token<'a> {
    pub(super) kind: Kind,
    pub(super) text: &'a str,
    pub(super) line: usize,
    /// Its position in the line, in characters.
    pub(super) column: usize,
    pub(super) spaces_before: usize,
}

impl<'a> Token<'a> {
    /// The digits of a term such as `3`, `t3`, `#3`, `3.0`, or `3n`, which is how Granary writes a no-op.
    pub(super) fn digits(&self) -> Option<&'a str> {
        let without_prefix = self.text.strip_prefix(['t', 'T', '#']);
        let without_suffix = self.text.strip_suffix('n').or(self.text.strip_suffix(".0"));
        Some(without_prefix.or(without_suffix).unwrap_or(self.text)).filter(|it| is_number(it))
    }

    pub(super) fn is_term(&self) -> bool {
        self.digits().is_some()
    }

    pub(super) fn is_blank(&self) -> bool {
        is_blank(self.text)
    }

    /// Whether it is a word that can be part of a label, a command or a sentence.
    pub(super) fn is_name(&self) -> bool {
        let begins_name = |first: char| first.is_alphabetic() || first == '_';
        self.kind == Kind::Word
            && self.text.starts_with(begins_name)
            && !self.is_term()
            && !self.is_blank()
    }

    pub(super) fn is_any(&self, words: &[&str]) -> bool {
        words.iter().any(|word| self.text.eq_ignore_ascii_case(word))
    }

    pub(super) fn is_operator(&self) -> bool {
        matches!(self.kind, Kind::Colon | Kind::Equals | Kind::Arrow)
    }

    /// How it changes the number of open brackets.
    pub(super) fn depth_change(&self) -> i32 {
        i32::from(self.kind == Kind::Open) - i32::from(self.kind == Kind::Close)
    }
}

pub(super) fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

pub(super) fn is_blank(word: &str) -> bool {
    BLANKS.iter().any(|blank| word.eq_ignore_ascii_case(blank))
}

/// The tokens of the line with this number. A full stop after a log is dropped.
pub(super) fn tokens(text: &str, line: usize) -> Vec<Token<'_>> {
    let mut rest = text.trim_end_matches(' ');
    rest = rest.strip_suffix('.').filter(|it| !it.ends_with([' ', '.'])).unwrap_or(rest);
    let sign_at = |text: &str| SIGNS.into_iter().find(|(sign, _)| text.starts_with(sign));
    let mut tokens: Vec<Token<'_>> = Vec::new();
    let mut column = 0;
    while let Some(spaces_before) = rest.find(|first| first != ' ') {
        rest = &rest[spaces_before..];
        column += spaces_before;
        if let Some(text) = comment(rest, tokens.last(), spaces_before > 0) {
            tokens.push(Token { kind: Kind::Comment, text, line, column, spaces_before });
            break;
        }
        let (text, kind) = sign_at(rest).unwrap_or_else(|| {
            let mut offsets = rest.char_indices().map(|(offset, _)| offset);
            let end =
                offsets.find(|it| rest[*it..].starts_with(' ') || sign_at(&rest[*it..]).is_some());
            (&rest[..end.unwrap_or(rest.len())], Kind::Word)
        });
        tokens.push(Token { kind, text, line, column, spaces_before });
        column += text.chars().count();
        rest = &rest[text.len()..];
    }
    tokens
}

/// The words of a comment that begins here. An arrow after a key, as in `x <- y`, is part of a command instead.
fn comment<'a>(
    text: &'a str,
    previous: Option<&Token<'_>>,
    follows_space: bool,
) -> Option<&'a str> {
    let is_symbol = |character| matches!(character, '^' | '←'..='⇿' | '▲'..='➿' | '\u{fe0f}');
    let is_arrow = text.starts_with("<-") && follows_space && !previous.is_some_and(Token::is_name);
    let has_mark = is_arrow || text.starts_with(is_symbol) || text.starts_with("//");
    let is_heading = text.starts_with('#') && (previous.is_none() || text.starts_with("# "));
    if !has_mark && !is_heading {
        return None;
    }
    let words = text.trim_start_matches(|it| is_symbol(it) || "<-/#! ".contains(it));
    let is_log =
        words.starts_with(|first: char| first.is_ascii_digit() || "[\t,|;".contains(first));
    (!is_log && !words.contains(" / ")).then_some(words)
}

/// The tokens between the bracket at the start and its partner, and the tokens after that.
pub(super) fn split_group<'t, 'a>(
    tokens: &'t [Token<'a>],
) -> Option<(&'t [Token<'a>], &'t [Token<'a>])> {
    tokens.first().filter(|first| first.kind == Kind::Open)?;
    let mut depth = 0;
    let close = tokens.iter().position(|token| {
        depth += token.depth_change();
        depth == 0
    })?;
    Some((&tokens[1..close], &tokens[close + 1..]))
}

/// Skips the tokens at the start that have this kind.
pub(super) fn skip<'t, 'a>(tokens: &'t [Token<'a>], kind: Kind) -> &'t [Token<'a>] {
    &tokens[tokens.iter().take_while(|token| token.kind == kind).count()..]
}

/// The tokens as they were written, with single spaces.
pub(super) fn text_of(tokens: &[Token<'_>]) -> String {
    let parts = tokens.iter().flat_map(|it| [if it.spaces_before > 0 { " " } else { "" }, it.text]);
    parts.collect::<String>().trim().to_owned()
}

/// The number of tokens up to the next space, bracket or separator, such as the five of `2:x=3`. It is at least 1.
pub(super) fn run_length(tokens: &[Token<'_>]) -> usize {
    let is_part = |token: &Token<'_>| matches!(token.kind, Kind::Word | Kind::Colon | Kind::Equals);
    let are_joined = |pair: &&[Token<'_>]| pair.iter().all(is_part) && pair[1].spaces_before == 0;
    1 + tokens.windows(2).take_while(are_joined).count()
}

/// The refusal of the word with which the tokens begin.
pub(super) fn unreadable(tokens: &[Token<'_>]) -> Refusal {
    Refusal::at_word(tokens[0].line, &text_of(&tokens[..run_length(tokens)]))
}

impl Refusal {
    pub(super) fn at_word(line: usize, word: &str) -> Self {
        if let Some(part) = word.split([':', '=']).find(|it| it.chars().count() > TEXT_CHARS_MAX) {
            let limit = format!("a label, a key or a value can have {TEXT_CHARS_MAX} characters");
            return Self::at(line, format!("{} is too long, because {limit}", quote(part)));
        }
        Self { line, cause: Cause::Word(word.to_owned()) }
    }
}
