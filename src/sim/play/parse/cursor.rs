//! Token cursor over one statement, which tracks what was expected at the current position.
//!
//! Every attempt to match is recorded, so errors can list all alternatives and completion can offer them, without a second
//! grammar. `take_*` methods advance if they match; `need_*` methods also fail if they do not.

use super::expected::{Expected, Vocabulary, describe_alternatives};
use super::scope::Scope;
use crate::raft::ids::{NODES_MAX, NodeId};
use crate::raft::text::visible_bytes;
use crate::sim::play::names::{is_number, node_word};
use crate::sim::play::parse_error::{
    HELP_POINTER, ParseError, ParseErrorKind, nearest, printable_word,
};
use crate::sim::play::statement::SourcePosition;
use crate::sim::play::token::{Symbol, Token, TokenKind};
use crate::sim::play::verbs::verb_called;
use std::ops::RangeInclusive;
use std::sync::Arc;

pub struct Cursor<'t> {
    tokens: &'t [Token<'t>],
    /// The tokens that keywords are read from: `tokens`, or a lowercase copy.
    keywords: &'t [Token<'t>],
    /// The index of the next token.
    index: usize,
    /// The position reported for a missing word at the end.
    end: SourcePosition,
    scope: &'t Scope,
    /// The alternatives that were tried at the next token.
    expected: Vec<Expected>,
}

impl<'t> Cursor<'t> {
    pub fn new(tokens: &'t [Token<'t>], end: SourcePosition, scope: &'t Scope) -> Self {
        Self { tokens, keywords: tokens, index: 0, end, scope, expected: Vec::new() }
    }

    /// Reads keywords from these tokens instead; keys, values and names stay as typed.
    pub(super) fn with_keywords(self, keywords: &'t [Token<'t>]) -> Self {
        Self { keywords, ..self }
    }

    pub fn scope(&self) -> &'t Scope {
        self.scope
    }

    /// The position of the next token, or of the statement's end.
    pub fn position(&self) -> SourcePosition {
        self.peek(0).map_or(self.end, |token| token.place)
    }

    /// The position of the statement's first token.
    pub fn first_position(&self) -> SourcePosition {
        self.tokens.first().map_or(self.end, |token| token.place)
    }

    pub fn is_at_end(&self) -> bool {
        self.index >= self.tokens.len()
    }

    pub fn peek(&self, ahead: usize) -> Option<&'t Token<'t>> {
        self.tokens.get(self.index + ahead)
    }

    /// The next token as a keyword, if it is an unquoted word.
    pub fn peek_word(&self) -> Option<&'t str> {
        self.keywords.get(self.index)?.as_word()
    }

    /// Like [`Self::peek_word`], but in its original case, for names.
    pub fn peek_name(&self) -> Option<&'t str> {
        self.peek(0)?.as_word()
    }

    /// Whether this symbol is `ahead` tokens after the next one.
    pub fn is_symbol(&self, ahead: usize, symbol: Symbol) -> bool {
        self.peek(ahead).is_some_and(|token| token.is_symbol(symbol))
    }

    pub fn is_quoted(&self) -> bool {
        self.peek(0)
            .is_some_and(|token| matches!(token.kind, TokenKind::Quoted(_)) || token.is_binary())
    }

    /// Consumes a token, and clears the expected alternatives.
    pub fn advance(&mut self) {
        self.index += 1;
        self.expected.clear();
    }

    /// Records an alternative that would be accepted here.
    pub fn add_expected(&mut self, alternative: Expected) {
        self.expected.push(alternative);
    }

    pub fn expected(&self) -> &[Expected] {
        &self.expected
    }

    pub fn take_word(&mut self, word: &'static str) -> bool {
        self.add_expected(Expected::Word(word));
        let is_match = self.peek_word() == Some(word);
        if is_match {
            self.advance();
        }
        is_match
    }

    pub fn take_symbol(&mut self, symbol: Symbol) -> bool {
        self.add_expected(Expected::Symbol(symbol));
        let is_match = self.is_symbol(0, symbol);
        if is_match {
            self.advance();
        }
        is_match
    }

    pub fn need_symbol(&mut self, symbol: Symbol) -> Result<(), ParseError> {
        if self.take_symbol(symbol) { Ok(()) } else { Err(self.unexpected()) }
    }

    /// Takes one of these keywords, and returns its value.
    pub fn take_choice<T: Clone>(&mut self, choices: &[(&'static str, T)]) -> Option<T> {
        for (word, _) in choices {
            self.add_expected(Expected::Word(word));
        }
        let word = self.peek_word()?;
        let (_, value) = choices.iter().find(|(keyword, _)| *keyword == word)?;
        self.advance();
        Some(value.clone())
    }

    pub fn need_choice<T: Clone>(
        &mut self,
        choices: &[(&'static str, T)],
    ) -> Result<T, ParseError> {
        self.take_choice(choices).ok_or_else(|| self.unexpected())
    }

    /// Parses a word of this vocabulary, and returns the value that `look_up` finds for it.
    pub(in crate::sim::play) fn need_word_of<T>(
        &mut self,
        vocabulary: Vocabulary,
        look_up: impl FnOnce(&str) -> Option<T>,
    ) -> Result<T, ParseError> {
        self.add_expected(Expected::AnyOf(vocabulary));
        let value = self.peek_word().and_then(look_up).ok_or_else(|| self.unexpected())?;
        self.advance();
        Ok(value)
    }

    /// Takes a node if the word looks like one. It is an error if the cluster has no such node.
    pub fn take_node(&mut self) -> Result<Option<NodeId>, ParseError> {
        self.add_expected(Expected::AnyOf(Vocabulary::NODE));
        let Some(node) = self.peek_word().and_then(node_word) else {
            return Ok(None);
        };
        self.check_node(node)?;
        self.advance();
        Ok(Some(node))
    }

    pub fn need_node(&mut self) -> Result<NodeId, ParseError> {
        self.take_node()?.ok_or_else(|| self.unexpected())
    }

    /// Parses an existing node, or the next new one.
    pub fn need_node_or_new(&mut self) -> Result<NodeId, ParseError> {
        self.add_expected(Expected::AnyOf(Vocabulary::NODE_OR_NEW));
        let word = self.peek_word().ok_or_else(|| self.unexpected())?;
        let nodes = self.scope.nodes;
        if let Some(node) = node_word(word)
            && node.0 <= (nodes + 1).min(NODES_MAX)
        {
            self.advance();
            return Ok(node);
        }
        let expected = if nodes < NODES_MAX {
            format!("a server up to `s{nodes}`, or the next new one, `s{}`", nodes + 1)
        } else {
            format!("a server up to `s{nodes}`")
        };
        Err(ParseError::unexpected(self.position(), self.describe_next(), expected))
    }

    /// Checks that the cluster has this node.
    pub fn check_node(&self, node: NodeId) -> Result<(), ParseError> {
        let nodes = self.scope.nodes;
        if node.0 <= nodes {
            return Ok(());
        }
        let expected = match nodes {
            1 => "`s1`, the only server of the cluster".to_owned(),
            _ => format!("a server of the cluster, `s1` to `s{nodes}`"),
        };
        Err(ParseError::unexpected(self.position(), self.describe_next(), expected))
    }

    /// Takes a number if the word is one. It is an error if it is out of bounds.
    pub fn take_number(&mut self, bounds: RangeInclusive<u64>) -> Result<Option<u64>, ParseError> {
        self.add_expected(Expected::Number(*bounds.start(), *bounds.end()));
        let Some(word) = self.peek_word().filter(|word| is_number(word)) else {
            return Ok(None);
        };
        match word.parse() {
            Ok(number) if bounds.contains(&number) => {
                self.advance();
                Ok(Some(number))
            }
            _ => Err(self.unexpected()),
        }
    }

    pub fn need_number(&mut self, bounds: RangeInclusive<u64>) -> Result<u64, ParseError> {
        self.take_number(bounds)?.ok_or_else(|| self.unexpected())
    }

    /// Parses a word or a string, which may hold any bytes. The description names it in errors.
    pub fn need_bytes(&mut self, description: &'static str) -> Result<Arc<[u8]>, ParseError> {
        self.add_expected(Expected::Described(description));
        let bytes = self.peek(0).and_then(Token::bytes).ok_or_else(|| self.unexpected())?;
        self.advance();
        Ok(bytes)
    }

    pub fn need_quoted(&mut self, description: &'static str) -> Result<&'t str, ParseError> {
        self.add_expected(Expected::Described(description));
        self.take_quoted().ok_or_else(|| self.unexpected())
    }

    pub fn take_quoted(&mut self) -> Option<&'t str> {
        match self.peek(0).map(|token| &token.kind) {
            Some(TokenKind::Quoted(content)) => {
                self.advance();
                Some(&content.text)
            }
            _ => None,
        }
    }

    pub fn need_end(&mut self) -> Result<(), ParseError> {
        self.add_expected(Expected::End);
        if self.is_at_end() { Ok(()) } else { Err(self.unexpected()) }
    }

    /// The error for finding none of the expected alternatives here.
    pub fn unexpected(&self) -> ParseError {
        if self.is_at_end() {
            return self.incomplete();
        }
        let hint = self.peek_word().and_then(|word| self.suggestion_for(word));
        // For a wrong word that resembles no valid one, list the valid ones.
        let lists_words = hint.is_none() && self.peek_word().is_some();
        let mut expected = describe_alternatives(&self.expected, lists_words);
        if lists_words && self.expected.iter().any(|alternative| alternative.has_too_many_words()) {
            expected.push_str(HELP_POINTER);
        }
        let kind = ParseErrorKind::Unexpected { found: self.describe_next(), expected, hint };
        ParseError { place: self.position(), fault: kind }
    }

    /// The error for a statement that ends too early.
    fn incomplete(&self) -> ParseError {
        let mut alternatives = self.expected.clone();
        alternatives.retain(|alternative| *alternative != Expected::End);
        let lists_words = false;
        let expected = describe_alternatives(&alternatives, lists_words);
        let message = format!("the statement is not complete: expected {expected}");
        ParseError::custom(self.position(), message)
    }

    /// Suggests the valid word that was probably meant: one with a similar spelling, `s2` for `2`, or `crash` for the
    /// synonym `kill`.
    fn suggestion_for(&self, word: &str) -> Option<String> {
        let candidates: Vec<_> = self
            .expected
            .iter()
            .flat_map(|alternative| alternative.candidates(self.scope))
            .collect();
        if let Some(similar) = nearest(word, candidates.iter().map(|candidate| &*candidate.word)) {
            return Some(similar.to_owned());
        }
        let server = format!("s{word}");
        if is_number(word) && candidates.iter().any(|candidate| candidate.word == server) {
            return Some(server);
        }
        if self.expected.contains(&Expected::AnyOf(Vocabulary::VERB)) {
            return verb_called(word).map(str::to_owned);
        }
        None
    }

    /// The next token, as an error quotes it.
    pub fn describe_next(&self) -> String {
        if let Some(bytes) = self.peek(0).filter(|token| token.is_binary()).and_then(Token::bytes) {
            return format!("\"{}\" (not UTF-8)", printable_word(&visible_bytes(&bytes)));
        }
        match self.peek(0).map(|token| &token.kind) {
            Some(TokenKind::Word(content)) => format!("`{}`", printable_word(&content.text)),
            Some(TokenKind::Quoted(content)) => format!("\"{}\"", printable_word(&content.text)),
            Some(TokenKind::Symbol(symbol)) => format!("`{}`", symbol.spelling()),
            Some(TokenKind::LineEnd) | None => "the end of the statement".to_owned(),
        }
    }
}
