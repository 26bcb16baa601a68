//! Outline of a play: groups tokens into statements and `repeat` blocks, without parsing the statements.
//!
//! [`super::expand`] walks the outline.

use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::{REPEAT_DEPTH_MAX, SourcePosition};
use crate::sim::play::token::{Symbol, Token, TokenKind, Tokens};
use std::ops::Range;

/// A statement or a `repeat` block.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum OutlineItem {
    Simple(TokenSpan),
    Repeat {
        /// `repeat N`, without the colon.
        head: TokenSpan,
        body: Vec<OutlineItem>,
    },
}

/// The tokens of a statement.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct TokenSpan {
    pub(super) tokens: Range<usize>,
    /// The position reported for a missing word at the end.
    pub(super) end: SourcePosition,
}

/// The outline of a text up to its first lexical or structural error.
pub(super) struct Outline {
    pub(super) items: Vec<OutlineItem>,
    pub(super) error: Option<ParseError>,
}

impl Outline {
    /// Whether the items reach the end of the text.
    pub(super) fn is_complete(&self) -> bool {
        self.error.is_none()
    }
}

pub(super) fn outline(tokens: &Tokens<'_>) -> Outline {
    let is_truncated = tokens.mistake.is_some();
    let mut list = &tokens.list[..];
    if is_truncated {
        // Drop a statement that continues into the faulty line: it would wrongly be reported as incomplete.
        let last_line_end = list.iter().rposition(Token::is_line_end);
        let whole_lines_len = last_line_end.map_or(0, |index| index + 1);
        list = &list[..whole_lines_len];
    }
    let mut outliner =
        Outliner { tokens: list, index: 0, end: tokens.end, is_truncated, error: None };
    let items = outliner.read_items(Terminator::TextEnd, 0);
    Outline { items, error: outliner.error.or_else(|| tokens.mistake.clone()) }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Terminator {
    TextEnd,
    /// The end of the line, which is not consumed.
    LineEnd,
    /// An `end` line, which is consumed.
    EndKeyword,
}

struct Outliner<'t> {
    tokens: &'t [Token<'t>],
    /// The index of the next token.
    index: usize,
    end: SourcePosition,
    /// Whether the tokens stop at a lexical error, so that the rest of a `repeat` may follow in the text.
    is_truncated: bool,
    error: Option<ParseError>,
}

impl Outliner<'_> {
    /// Reads items up to the terminator. `depth` is the number of `repeat` blocks around them.
    fn read_items(&mut self, terminator: Terminator, depth: usize) -> Vec<OutlineItem> {
        let mut items = Vec::new();
        while self.error.is_none() {
            let Some(token) = self.tokens.get(self.index) else {
                if terminator == Terminator::EndKeyword && !self.is_truncated {
                    let message = "the lines below `repeat N:` need a closing `end`";
                    self.error = Some(ParseError::custom(self.end, message));
                }
                break;
            };
            match &token.kind {
                TokenKind::LineEnd if terminator == Terminator::LineEnd => break,
                TokenKind::LineEnd | TokenKind::Symbol(Symbol::Semicolon) => self.index += 1,
                _ if self.is_end_line() => {
                    if terminator == Terminator::EndKeyword {
                        self.index += 1;
                        break;
                    }
                    let message = "`end` without a `repeat N:` above it";
                    self.error = Some(ParseError::custom(token.place, message));
                }
                _ if is_keyword(token, "repeat") => items.extend(self.read_repeat(depth)),
                _ => items.push(OutlineItem::Simple(self.read_span(ends_statement))),
            }
        }
        items
    }

    /// Reads a `repeat` block; `None` if an error leaves it without a body.
    fn read_repeat(&mut self, depth: usize) -> Option<OutlineItem> {
        let position = self.tokens[self.index].place;
        let head = self.read_span(|token| ends_statement(token) || token.is_symbol(Symbol::Colon));
        if !self.peek().is_some_and(|token| token.is_symbol(Symbol::Colon)) {
            let message = "a colon is missing: `repeat N: STATEMENTS`";
            self.error = Some(ParseError::custom(head.end, message));
            return None;
        }
        self.index += 1;
        if depth >= REPEAT_DEPTH_MAX {
            let message = format!("`repeat` can be nested at most {REPEAT_DEPTH_MAX} deep");
            self.error = Some(ParseError::custom(position, message));
            return None;
        }
        let is_multiline = self.peek().is_none_or(Token::is_line_end);
        let terminator = if is_multiline { Terminator::EndKeyword } else { Terminator::LineEnd };
        let body = self.read_items(terminator, depth + 1);
        if !body.is_empty() {
            return Some(OutlineItem::Repeat { head, body });
        }
        let body_may_follow = self.is_truncated && self.index == self.tokens.len();
        if self.error.is_none() && !body_may_follow {
            let message = "this `repeat` has no statements";
            self.error = Some(ParseError::custom(position, message));
        }
        None
    }

    /// Consumes tokens up to the first one for which `is_end` holds.
    fn read_span(&mut self, is_end: impl Fn(&Token<'_>) -> bool) -> TokenSpan {
        let start = self.index;
        while self.peek().is_some_and(|token| !is_end(token)) {
            self.index += 1;
        }
        TokenSpan { tokens: start..self.index, end: self.span_end(start) }
    }

    /// The position of the `;` that ends a statement, or else the one just past its last character.
    fn span_end(&self, start: usize) -> SourcePosition {
        if let Some(next) = self.peek()
            && next.is_symbol(Symbol::Semicolon)
        {
            return next.place;
        }
        match self.tokens[start..self.index].last() {
            Some(last) => SourcePosition { line: last.place.line, column: last.end_column },
            None => self.end,
        }
    }

    /// Whether the current token is an `end` on a line of its own.
    fn is_end_line(&self) -> bool {
        let starts_line = self.index == 0 || self.tokens[self.index - 1].is_line_end();
        let ends_line = self.tokens.get(self.index + 1).is_none_or(Token::is_line_end);
        is_keyword(&self.tokens[self.index], "end") && starts_line && ends_line
    }

    fn peek(&self) -> Option<&Token<'_>> {
        self.tokens.get(self.index)
    }
}

fn ends_statement(token: &Token<'_>) -> bool {
    token.is_line_end() || token.is_symbol(Symbol::Semicolon)
}

/// Whether the token is this keyword, in any case.
pub(super) fn is_keyword(token: &Token<'_>, keyword: &str) -> bool {
    token.as_word().is_some_and(|word| word.eq_ignore_ascii_case(keyword)) && !token.has_counter()
}
