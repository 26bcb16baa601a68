//! Tokenizer: splits text into words, strings and symbols, each with its position. It knows no keywords.
//!
//! A token records its slots: the places where `$i`, the counter of a `repeat`, occurred in it. `super::parse` substitutes
//! the value.

use super::parse_error::{ParseError, printable_word};
use super::statement::SourcePosition;
use std::borrow::Cow;
use std::sync::Arc;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Token<'a> {
    pub kind: TokenKind<'a>,
    /// The position of its first character.
    pub place: SourcePosition,
    /// The column after its last character.
    pub end_column: u64,
}

impl Token<'_> {
    pub(super) fn is_symbol(&self, symbol: Symbol) -> bool {
        self.kind == TokenKind::Symbol(symbol)
    }

    pub(super) fn is_line_end(&self) -> bool {
        self.kind == TokenKind::LineEnd
    }

    /// The text of an unquoted word.
    pub(super) fn as_word(&self) -> Option<&str> {
        match &self.kind {
            TokenKind::Word(content) if !self.is_binary() => Some(&content.text),
            _ => None,
        }
    }

    /// The content of a word or a string.
    pub(super) fn content(&self) -> Option<&TokenText<'_>> {
        match &self.kind {
            TokenKind::Word(content) | TokenKind::Quoted(content) => Some(content),
            TokenKind::Symbol(_) | TokenKind::LineEnd => None,
        }
    }

    /// Whether it is a string that is not UTF-8.
    pub(super) fn is_binary(&self) -> bool {
        matches!(&self.kind, TokenKind::Word(content) if content.text.starts_with(BINARY_MARK))
    }

    /// The bytes of a word or of any string.
    pub(super) fn bytes(&self) -> Option<Arc<[u8]>> {
        let text = &self.content()?.text;
        if self.is_binary() {
            text.chars().skip(1).map(|c| u8::try_from(c).ok()).collect()
        } else {
            Some(text.as_bytes().into())
        }
    }

    /// Whether it contains `$i`.
    pub(super) fn has_counter(&self) -> bool {
        self.content().is_some_and(|content| !content.slots.is_empty())
    }
}

/// The kind of a token. The strings are boxed to keep tokens small, since a play can have a million tokens.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TokenKind<'a> {
    /// Letters, digits, `_`, inner `.` and `-`, and `$i`. A `-` may also precede a leading digit.
    ///
    /// A string that is not UTF-8 has this kind too, because [`Self::Quoted`] can hold only text. It is stored as a `"`,
    /// which begins no word, and then one character from U+0000 to U+00FF for each byte.
    Word(Box<TokenText<'a>>),
    Quoted(Box<TokenText<'a>>),
    Symbol(Symbol),
    LineEnd,
}

/// Begins the text of a token for a string that is not UTF-8.
const BINARY_MARK: char = '"';

impl TokenKind<'_> {
    /// The token for a string with these bytes, and with `$i` at these offsets.
    fn of_string(bytes: &[u8], slots: Vec<usize>) -> Self {
        if let Ok(text) = str::from_utf8(bytes)
            && slots.iter().all(|slot| text.is_char_boundary(*slot))
        {
            return Self::Quoted(Box::new(TokenText { text: text.to_owned().into(), slots }));
        }
        let mut text = String::from(BINARY_MARK);
        let mut text_slots = Vec::new();
        let mut start = 0;
        for slot in slots {
            text.extend(bytes[start..slot].iter().copied().map(char::from));
            text_slots.push(text.len());
            start = slot;
        }
        text.extend(bytes[start..].iter().copied().map(char::from));
        Self::Word(Box::new(TokenText { text: text.into(), slots: text_slots }))
    }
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
    /// The text with `value` in every slot.
    pub fn filled(&self, value: &str) -> String {
        let mut filled =
            String::with_capacity(self.text.len().saturating_add(self.slots.len() * value.len()));
        let mut start = 0;
        for slot in &self.slots {
            filled.push_str(&self.text[start..*slot]);
            filled.push_str(value);
            start = *slot;
        }
        filled.push_str(&self.text[start..]);
        filled
    }
}

/// Punctuation, which needs no spaces around it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Symbol {
    Arrow,
    /// `..`, in a range.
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
    Plus,
    PlusEqual,
    MinusEqual,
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
    ("+=", Symbol::PlusEqual),
    ("-=", Symbol::MinusEqual),
    ("+", Symbol::Plus),
    ("[", Symbol::OpenLog),
    ("]", Symbol::CloseLog),
    ("{", Symbol::OpenSet),
    ("}", Symbol::CloseSet),
];

impl Symbol {
    pub fn spelling(self) -> &'static str {
        let row = SYMBOLS.iter().rfind(|(_, symbol)| *symbol == self);
        let (spelling, _) = row.expect("every symbol has a spelling");
        spelling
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
    /// The position at the end of the last line that was read without an error.
    pub end: SourcePosition,
}

pub fn tokens(text: &str) -> Tokens<'_> {
    let mut list = Vec::new();
    let mut end = SourcePosition::START;
    for (line, number) in text.split('\n').zip(1..) {
        let line_start = list.len();
        let mut reader = LineReader {
            line: line.strip_suffix('\r').unwrap_or(line),
            offset: 0,
            position: SourcePosition { line: number, column: 1 },
        };
        if let Err(error) = reader.read_line(&mut list) {
            list.truncate(line_start);
            return Tokens { list, mistake: Some(error), end };
        }
        end = reader.position;
    }
    Tokens { list, mistake: None, end }
}

/// Whether the text is exactly one unquoted word, without `$i`.
pub(super) fn is_single_word(text: &str) -> bool {
    tokens(text)
        .list
        .first()
        .is_some_and(|token| token.as_word() == Some(text) && !token.has_counter())
}

/// The counter of a `repeat`, as it is written in a word or string.
const COUNTER: &str = "$i";

/// The tokenizer for one line.
struct LineReader<'a> {
    line: &'a str,
    /// The number of bytes read so far.
    offset: usize,
    position: SourcePosition,
}

impl<'a> LineReader<'a> {
    /// Appends the line's tokens to the list.
    fn read_line(&mut self, list: &mut Vec<Token<'a>>) -> Result<(), ParseError> {
        self.skip_blanks();
        while !self.rest().is_empty() && !self.rest().starts_with('#') {
            let start = self.position;
            let kind = self.read_token()?;
            list.push(Token { kind, place: start, end_column: self.position.column });
            self.skip_blanks();
        }
        // The `LineEnd` token spans any trailing comment.
        let start = self.position;
        self.advance(self.rest().len());
        let is_continued = list.last().is_some_and(|last| last.is_symbol(Symbol::Bar));
        if !is_continued {
            let end_column = self.position.column;
            list.push(Token { kind: TokenKind::LineEnd, place: start, end_column });
        }
        Ok(())
    }

    fn skip_blanks(&mut self) {
        let blanks = self.rest().bytes().take_while(|byte| matches!(byte, b' ' | b'\t')).count();
        self.advance(blanks);
    }

    fn read_token(&mut self) -> Result<TokenKind<'a>, ParseError> {
        let rest = self.rest();
        if starts_word(rest.as_bytes()) || matches!(rest.as_bytes(), [b'-', b'0'..=b'9', ..]) {
            return Ok(TokenKind::Word(Box::new(self.read_word())));
        }
        if rest.starts_with('"') {
            return self.read_string();
        }
        let Some((spelling, symbol)) =
            SYMBOLS.iter().find(|(spelling, _)| rest.starts_with(spelling))
        else {
            return Err(self.unexpected_char());
        };
        self.advance(spelling.len());
        Ok(TokenKind::Symbol(*symbol))
    }

    /// The error for a character that starts no token.
    fn unexpected_char(&self) -> ParseError {
        let c = self.rest().chars().next().expect("the line has not ended");
        let printable = printable_word(&c.to_string());
        // Show the code point, since the character may look just like a valid one.
        let found = if c.is_ascii() {
            format!("`{printable}`")
        } else {
            format!("`{printable}` (U+{:04X})", u32::from(c))
        };
        let expected = "a word, a string in double quotes or a symbol";
        ParseError::unexpected(self.position, found, expected)
    }

    fn read_word(&mut self) -> TokenText<'a> {
        let rest = self.rest();
        let mut length = 0;
        let mut slots = Vec::new();
        loop {
            match &rest.as_bytes()[length..] {
                [b'$', b'i', ..] => {
                    // The offset refers to the text without the earlier slots.
                    let earlier_slot_bytes = COUNTER.len() * slots.len();
                    slots.push(length - earlier_slot_bytes);
                    length += COUNTER.len();
                }
                [byte, ..] if is_word_byte(*byte) => length += 1,
                [b'.' | b'-', after @ ..] if starts_word(after) => length += 1,
                _ => break,
            }
        }
        let word = &rest[..length];
        self.advance(length);
        let text = if slots.is_empty() {
            Cow::Borrowed(word)
        } else {
            Cow::Owned(word.replace(COUNTER, ""))
        };
        TokenText { text, slots }
    }

    fn read_string(&mut self) -> Result<TokenKind<'a>, ParseError> {
        let opening_quote = self.position;
        self.advance(1);
        let mut bytes = Vec::new();
        let mut slots = Vec::new();
        loop {
            let rest = self.rest();
            let literal_len = rest.find(['"', '\\', '$']).unwrap_or(rest.len());
            let (literal, special) = rest.split_at(literal_len);
            bytes.extend(literal.as_bytes());
            self.advance(literal.len());
            if let Some(byte) = special.strip_prefix('\\').and_then(escaped_byte) {
                bytes.push(byte);
                self.advance(r"\x00".len());
            } else if let Some(after_backslash) = special.strip_prefix('\\') {
                let (c, length) = escaped_char(after_backslash)
                    .ok_or_else(|| self.invalid_escape(after_backslash))?;
                bytes.extend(c.encode_utf8(&mut [0; 4]).as_bytes());
                self.advance(1 + length);
            } else if special.starts_with(COUNTER) {
                slots.push(bytes.len());
                self.advance(COUNTER.len());
            } else if special.starts_with('$') {
                bytes.push(b'$');
                self.advance(1);
            } else if special.starts_with('"') {
                self.advance(1);
                return Ok(TokenKind::of_string(&bytes, slots));
            } else {
                let message = "this string has no closing `\"` on its line";
                return Err(ParseError::custom(opening_quote, message));
            }
        }
    }

    fn invalid_escape(&self, after_backslash: &str) -> ParseError {
        let invalid: String = after_backslash.chars().take(1).collect();
        let found = format!("`\\{}`", printable_word(&invalid));
        let expected = r#"`\"`, `\\`, `\$`, or an escape such as `\n`, `\x07` or `\u{9b}`"#;
        ParseError::unexpected(self.position, found, expected)
    }

    fn rest(&self) -> &'a str {
        &self.line[self.offset..]
    }

    fn advance(&mut self, bytes: usize) {
        let consumed = &self.line[self.offset..self.offset + bytes];
        self.position.column += consumed.chars().count() as u64;
        self.offset += bytes;
    }
}

/// Reads what follows a backslash in a string. Returns the character that it stands for, and its length in bytes. The
/// escapes include all that [`crate::raft::text::visible`] writes.
pub(super) fn escaped_char(after_backslash: &str) -> Option<(char, usize)> {
    match after_backslash.chars().next()? {
        c @ ('"' | '\\' | '$') => Some((c, 1)),
        'n' => Some(('\n', 1)),
        'r' => Some(('\r', 1)),
        't' => Some(('\t', 1)),
        'e' => Some(('\x1b', 1)),
        // A higher byte is not a character.
        'x' => Some((escaped_byte(after_backslash).filter(u8::is_ascii)?.into(), "x00".len())),
        'u' => {
            let (digits, _) = after_backslash.strip_prefix("u{")?.split_once('}')?;
            Some((char::from_u32(from_hex(digits)?)?, "u{}".len() + digits.len()))
        }
        _ => None,
    }
}

/// Reads `x00` to `xff` after a backslash.
fn escaped_byte(after_backslash: &str) -> Option<u8> {
    u8::try_from(from_hex(after_backslash.strip_prefix('x')?.get(..2)?)?).ok()
}

fn from_hex(digits: &str) -> Option<u32> {
    let is_hex = digits.bytes().all(|byte| byte.is_ascii_hexdigit());
    u32::from_str_radix(digits, 16).ok().filter(|_| is_hex)
}

/// Whether the bytes start with a letter, a digit, `_` or `$i`.
fn starts_word(bytes: &[u8]) -> bool {
    bytes.starts_with(COUNTER.as_bytes()) || bytes.first().is_some_and(|byte| is_word_byte(*byte))
}

fn is_word_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}
