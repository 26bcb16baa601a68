//! Tokenizer: splits text into words, strings and symbols, each with its position. It knows no keywords.
//!
//! A token records where `$i` occurred in it; `super::parse` substitutes the value.

use super::parse_error::{ParseError, shown};
use super::statement::SourcePosition;
use std::borrow::Cow;

#[doc(hidden)]
pub use crate::sim::old_names::play_token::*;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Token<'a> {
    pub kind: TokenKind<'a>,
    /// The position of its first character.
    pub place: SourcePosition,
    /// The column after its last character.
    pub end_column: u64,
}

/// The kind of a token. Spellings are boxed to keep tokens small, since a text can have a million symbols.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TokenKind<'a> {
    /// Letters, digits, `_`, inner `.` and `-`, and `$i`.
    Word(Box<TokenText<'a>>),
    Quoted(Box<TokenText<'a>>),
    Symbol(Symbol),
    LineEnd,
}

/// The text of a word or string, with slots for `$i`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TokenText<'a> {
    /// The text, with `$i` removed and escapes resolved.
    pub text: Cow<'a, str>,
    /// The byte offsets of `$i` in that text, ascending.
    pub slots: Vec<usize>,
}

impl TokenText<'_> {
    /// The text with `with` in every slot.
    pub fn filled(&self, with: &str) -> String {
        let mut filled =
            String::with_capacity(self.text.len().saturating_add(self.slots.len() * with.len()));
        let mut from = 0;
        for slot in &self.slots {
            filled.push_str(&self.text[from..*slot]);
            filled.push_str(with);
            from = *slot;
        }
        filled.push_str(&self.text[from..]);
        filled
    }
}

/// Punctuation, which needs no spaces around it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Symbol {
    Arrow,
    Through,
    NotEqual,
    AtMost,
    AtLeast,
    Equal,
    Less,
    More,
    Colon,
    Semicolon,
    Bar,
    Star,
    OpenLog,
    CloseLog,
    OpenSet,
    CloseSet,
}

/// Every spelling of every symbol. Longer ones precede their prefixes; a symbol's last spelling is the one printed.
pub const SYMBOLS: &[(&str, Symbol)] = &[
    ("→", Symbol::Arrow),
    ("▸", Symbol::Arrow),
    ("-->", Symbol::Arrow),
    ("->", Symbol::Arrow),
    ("…", Symbol::Through),
    ("...", Symbol::Through),
    ("..", Symbol::Through),
    ("≠", Symbol::NotEqual),
    ("!=", Symbol::NotEqual),
    ("≤", Symbol::AtMost),
    ("<=", Symbol::AtMost),
    ("≥", Symbol::AtLeast),
    (">=", Symbol::AtLeast),
    ("==", Symbol::Equal),
    ("=", Symbol::Equal),
    ("<", Symbol::Less),
    (">", Symbol::More),
    (":", Symbol::Colon),
    (";", Symbol::Semicolon),
    ("│", Symbol::Bar),
    ("|", Symbol::Bar),
    ("*", Symbol::Star),
    ("[", Symbol::OpenLog),
    ("]", Symbol::CloseLog),
    ("{", Symbol::OpenSet),
    ("}", Symbol::CloseSet),
];

impl Symbol {
    pub fn spelling(self) -> &'static str {
        SYMBOLS.iter().rfind(|(_, symbol)| *symbol == self).map_or("", |(spelling, _)| spelling)
    }
}

/// A tokenized text, up to its first error.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Tokens<'a> {
    /// Each line ends with a [`TokenKind::LineEnd`], unless a trailing `|` continues it. After an error, the list stops
    /// before that line.
    pub list: Vec<Token<'a>>,
    /// The first lexical error.
    pub mistake: Option<ParseError>,
    pub end: SourcePosition,
}

pub fn tokens(text: &str) -> Tokens<'_> {
    let (mut list, mut end) = (Vec::new(), SourcePosition::START);
    for (line, number) in text.split('\n').zip(1..) {
        let known = list.len();
        let mut reader = LineReader {
            line: line.strip_suffix('\r').unwrap_or(line),
            at: 0,
            place: SourcePosition { line: number, column: 1 },
        };
        if let Err(mistake) = reader.read(&mut list) {
            list.truncate(known);
            return Tokens { list, mistake: Some(mistake), end };
        }
        end = reader.place;
    }
    Tokens { list, mistake: None, end }
}

/// The tokenizer for one line; `at` is the byte offset.
struct LineReader<'a> {
    line: &'a str,
    at: usize,
    place: SourcePosition,
}

impl<'a> LineReader<'a> {
    fn read(&mut self, list: &mut Vec<Token<'a>>) -> Result<(), ParseError> {
        loop {
            let blanks = self.rest().bytes().take_while(|b| b" \t".contains(b));
            self.advance(blanks.count());
            let place = self.place;
            let kind = if self.rest().is_empty() || self.rest().starts_with('#') {
                self.advance(self.rest().len());
                TokenKind::LineEnd
            } else {
                self.token()?
            };
            let is_last = kind == TokenKind::LineEnd;
            let is_bar = |last: &Token<'_>| last.kind == TokenKind::Symbol(Symbol::Bar);
            if is_last && list.last().is_some_and(is_bar) {
                return Ok(());
            }
            list.push(Token { kind, place, end_column: self.place.column });
            if is_last {
                return Ok(());
            }
        }
    }

    fn token(&mut self) -> Result<TokenKind<'a>, ParseError> {
        if self.piece(0) > 0 {
            return Ok(TokenKind::Word(Box::new(self.word())));
        }
        if self.rest().starts_with('"') {
            return Ok(TokenKind::Quoted(Box::new(self.string()?)));
        }
        let symbol = SYMBOLS.iter().find(|(spelling, _)| self.rest().starts_with(spelling));
        let Some((spelling, symbol)) = symbol else {
            let first = self.rest().chars().next().unwrap_or(' ');
            let (shown, number) = (shown(&first.to_string()), u32::from(first));
            // Show the code point, since the character may look just like a valid one.
            let found = if first.is_ascii() {
                format!("`{shown}`")
            } else {
                format!("`{shown}` (U+{number:04X})")
            };
            let expected = "a word, a string in double quotes or a symbol";
            return Err(ParseError::unexpected(self.place, found, expected));
        };
        self.advance(spelling.len());
        Ok(TokenKind::Symbol(*symbol))
    }

    fn word(&mut self) -> TokenText<'a> {
        let (mut length, mut slots) = (0, Vec::new());
        loop {
            let piece = self.piece(length);
            if piece == 2 {
                slots.push(length - 2 * slots.len());
            }
            if piece > 0 {
                length += piece;
            } else if self.is_inner(length) {
                length += 1;
            } else {
                break;
            }
        }
        let text = &self.rest()[..length];
        self.advance(length);
        let text =
            if slots.is_empty() { Cow::Borrowed(text) } else { Cow::Owned(text.replace("$i", "")) };
        TokenText { text, slots }
    }

    /// The length of the word element at this offset: 2 for `$i`, 1 for a letter, digit or `_`, otherwise 0.
    fn piece(&self, ahead: usize) -> usize {
        match self.rest().as_bytes().get(ahead..) {
            Some([b'$', b'i', ..]) => 2,
            Some([byte, ..]) if byte.is_ascii_alphanumeric() || *byte == b'_' => 1,
            _ => 0,
        }
    }

    /// Whether there is a `.` or `-` at this offset, followed by another word element.
    fn is_inner(&self, ahead: usize) -> bool {
        let mark = self.rest().as_bytes().get(ahead);
        matches!(mark, Some(b'.' | b'-')) && self.piece(ahead + 1) > 0
    }

    fn string(&mut self) -> Result<TokenText<'a>, ParseError> {
        let open = self.place;
        self.advance(1);
        let (mut text, mut slots) = (String::new(), Vec::new());
        loop {
            let rest = self.rest();
            let plain = rest.find(['"', '\\', '$']).unwrap_or(rest.len());
            text.push_str(&rest[..plain]);
            self.advance(plain);
            let rest = self.rest();
            if let Some(escaped) = rest.strip_prefix('\\') {
                text.push(self.escaped(escaped)?);
                self.advance(2);
            } else if rest.starts_with("$i") {
                slots.push(text.len());
                self.advance(2);
            } else if rest.starts_with('$') {
                text.push('$');
                self.advance(1);
            } else if rest.starts_with('"') {
                self.advance(1);
                let text = Cow::Owned(text);
                return Ok(TokenText { text, slots });
            } else {
                return Err(ParseError::impossible(
                    open,
                    "this string has no closing `\"` on its line",
                ));
            }
        }
    }

    fn escaped(&self, behind: &str) -> Result<char, ParseError> {
        match behind.chars().next() {
            Some(c @ ('"' | '\\' | '$')) => Ok(c),
            other => {
                let other: String = other.into_iter().collect();
                Err(ParseError::unexpected(
                    self.place,
                    format!("`\\{}`", shown(&other)),
                    r#"`\"`, `\\` or `\$`"#,
                ))
            }
        }
    }

    fn rest(&self) -> &'a str {
        &self.line[self.at..]
    }

    fn advance(&mut self, bytes: usize) {
        let passed = &self.line[self.at..self.at + bytes];
        self.place.column += passed.chars().count() as u64;
        self.at += bytes;
    }
}
