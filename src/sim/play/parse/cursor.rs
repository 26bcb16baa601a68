//! The words of one statement, read from the left, and what was looked for at the place where reading stops.
//!
//! Every look leaves a trace, so that a mistake can say all that is expected there, and completion can offer it,
//! without a second grammar. A look that finds its word moves on.

use super::scope::Scope;
use super::wanted::{Vocabulary, Wanted, listed};
use crate::ids::{NODES_MAX, NodeId};
use crate::play::mistake::{Fault, Mistake, WHERE_LISTED, nearest, shown};
use crate::play::names::{is_number, node_word};
use crate::play::statement::Place;
use crate::play::token::{Symbol, Token, TokenKind};
use crate::play::verbs::verb_called;
use std::ops::RangeInclusive;

/// Reads one statement.
pub struct Cursor<'t> {
    tokens: &'t [Token<'t>],
    /// The same tokens as words of the language are read from them.
    words: &'t [Token<'t>],
    at: usize,
    /// Where a word is missed that should follow the last one.
    end: Place,
    scope: &'t Scope,
    wanted: Vec<Wanted>,
}

impl<'t> Cursor<'t> {
    pub fn new(tokens: &'t [Token<'t>], end: Place, scope: &'t Scope) -> Self {
        Self { tokens, words: tokens, at: 0, end, scope, wanted: Vec::new() }
    }

    /// Reads words of the language from these tokens; keys, values and names stay as they were typed.
    pub(super) fn with_words(self, words: &'t [Token<'t>]) -> Self {
        Self { words, ..self }
    }

    pub fn scope(&self) -> &'t Scope {
        self.scope
    }

    /// Where the next word stands, or is missed.
    pub fn place(&self) -> Place {
        self.peek(0).map_or(self.end, |token| token.place)
    }

    /// Where the statement begins.
    pub fn first_place(&self) -> Place {
        self.tokens.first().map_or(self.end, |token| token.place)
    }

    pub fn is_at_end(&self) -> bool {
        self.at >= self.tokens.len()
    }

    /// The token this many places ahead.
    pub fn peek(&self, ahead: usize) -> Option<&'t Token<'t>> {
        self.tokens.get(self.at + ahead)
    }

    /// The word of the language there, if a word stands there that is not quoted.
    pub fn word(&self) -> Option<&'t str> {
        unquoted(self.words.get(self.at)?)
    }

    /// The same word as it was typed, for names.
    pub fn name(&self) -> Option<&'t str> {
        unquoted(self.peek(0)?)
    }

    /// Whether this symbol stands this many places ahead.
    pub fn is_symbol(&self, ahead: usize, symbol: Symbol) -> bool {
        self.peek(ahead).is_some_and(|token| token.kind == TokenKind::Symbol(symbol))
    }

    pub fn is_quoted(&self) -> bool {
        self.peek(0).is_some_and(|token| matches!(token.kind, TokenKind::Quoted(_)))
    }

    /// Moves on; what was looked for here has been found.
    pub fn advance(&mut self) {
        self.at += 1;
        self.wanted.clear();
    }

    /// Says what else would have been taken here.
    pub fn want(&mut self, wanted: Wanted) {
        self.wanted.push(wanted);
    }

    pub fn wanted(&self) -> &[Wanted] {
        &self.wanted
    }

    pub fn take_word(&mut self, word: &'static str) -> bool {
        self.want(Wanted::Word(word));
        let found = self.word() == Some(word);
        if found {
            self.advance();
        }
        found
    }

    pub fn take_symbol(&mut self, symbol: Symbol) -> bool {
        self.want(Wanted::Symbol(symbol));
        let found = self.is_symbol(0, symbol);
        if found {
            self.advance();
        }
        found
    }

    pub fn need_symbol(&mut self, symbol: Symbol) -> Result<(), Mistake> {
        if self.take_symbol(symbol) { Ok(()) } else { Err(self.missing()) }
    }

    /// One of these words, with what it stands for.
    pub fn take_choice<T: Clone>(&mut self, choices: &[(&'static str, T)]) -> Option<T> {
        for (word, _) in choices {
            self.want(Wanted::Word(word));
        }
        let word = self.word()?;
        let (_, chosen) = choices.iter().find(|(choice, _)| *choice == word)?;
        self.advance();
        Some(chosen.clone())
    }

    pub fn need_choice<T: Clone>(&mut self, choices: &[(&'static str, T)]) -> Result<T, Mistake> {
        self.take_choice(choices).ok_or_else(|| self.missing())
    }

    /// A node, if the word there has its shape; it must be one of the cluster's.
    pub fn take_node(&mut self) -> Result<Option<NodeId>, Mistake> {
        self.want(Wanted::Of(Vocabulary::NODE));
        let Some(node) = self.word().and_then(node_word) else {
            return Ok(None);
        };
        self.check_node(node)?;
        self.advance();
        Ok(Some(node))
    }

    pub fn need_node(&mut self) -> Result<NodeId, Mistake> {
        self.take_node()?.ok_or_else(|| self.missing())
    }

    /// The same, or the next new one.
    pub fn need_node_or_new(&mut self) -> Result<NodeId, Mistake> {
        self.want(Wanted::Of(Vocabulary::NODE_OR_NEW));
        let (nodes, node) = (self.scope.nodes, self.word().and_then(node_word));
        if self.word().is_none() {
            return Err(self.missing());
        }
        let Some(node) = node.filter(|node| node.0 <= (nodes + 1).min(NODES_MAX)) else {
            let new = if nodes < NODES_MAX {
                format!(", or the next new one, `s{}`", nodes + 1)
            } else {
                String::new()
            };
            let expected = format!("a server up to `s{nodes}`{new}");
            return Err(Mistake::unexpected(self.place(), self.found(), expected));
        };
        self.advance();
        Ok(node)
    }

    /// The node must be one of the cluster's.
    pub fn check_node(&self, node: NodeId) -> Result<(), Mistake> {
        let nodes = self.scope.nodes;
        if node.0 <= nodes {
            return Ok(());
        }
        let expected = match nodes {
            1 => "`s1`, the only server of the cluster".to_owned(),
            _ => format!("a server of the cluster, `s1` to `s{nodes}`"),
        };
        Err(Mistake::unexpected(self.place(), self.found(), expected))
    }

    /// A number, if the word there is one; it must lie within the bounds.
    pub fn take_number(&mut self, bounds: RangeInclusive<u64>) -> Result<Option<u64>, Mistake> {
        self.want(Wanted::Number(*bounds.start(), *bounds.end()));
        let Some(word) = self.word().filter(|word| is_number(word)) else {
            return Ok(None);
        };
        let number = word.parse().ok().filter(|number| bounds.contains(number));
        let number = number.ok_or_else(|| self.missing())?;
        self.advance();
        Ok(Some(number))
    }

    pub fn need_number(&mut self, bounds: RangeInclusive<u64>) -> Result<u64, Mistake> {
        self.take_number(bounds)?.ok_or_else(|| self.missing())
    }

    pub fn need_text(&mut self, what: &'static str) -> Result<&'t str, Mistake> {
        self.want(Wanted::Said(what));
        match self.peek(0).map(|token| &token.kind) {
            Some(TokenKind::Word(spelling) | TokenKind::Quoted(spelling)) => {
                self.advance();
                Ok(&spelling.text)
            }
            _ => Err(self.missing()),
        }
    }

    pub fn need_quoted(&mut self, what: &'static str) -> Result<&'t str, Mistake> {
        self.want(Wanted::Said(what));
        self.take_quoted().ok_or_else(|| self.missing())
    }

    /// A string, if one stands there.
    pub fn take_quoted(&mut self) -> Option<&'t str> {
        match self.peek(0).map(|token| &token.kind) {
            Some(TokenKind::Quoted(spelling)) => {
                self.advance();
                Some(&spelling.text)
            }
            _ => None,
        }
    }

    pub fn need_end(&mut self) -> Result<(), Mistake> {
        self.want(Wanted::End);
        if self.is_at_end() { Ok(()) } else { Err(self.missing()) }
    }

    /// The mistake that nothing of what was looked for stands here.
    pub fn missing(&self) -> Mistake {
        let hint = self.word().and_then(|word| {
            let candidates: Vec<_> =
                self.wanted.iter().flat_map(|wanted| wanted.words(self.scope)).collect();
            let near = nearest(word, candidates.iter().map(|(word, _)| &**word));
            let wants_verb = self.wanted.contains(&Wanted::Of(Vocabulary::VERB));
            near.or_else(|| verb_called(word).filter(|_| wants_verb)).map(str::to_owned)
        });
        // Where the statement ends, that end is not what is missed.
        let is_missed = |wanted: &&Wanted| !self.is_at_end() || **wanted != Wanted::End;
        let missed: Vec<Wanted> = self.wanted.iter().filter(is_missed).copied().collect();
        let shows_words = hint.is_none() && self.word().is_some();
        let mut expected = listed(&missed, shows_words);
        if self.is_at_end() {
            let why = format!("the statement is not complete: expected {expected}");
            return Mistake::impossible(self.place(), why);
        }
        if shows_words && missed.iter().any(|wanted| wanted.is_too_many()) {
            expected.push_str(WHERE_LISTED);
        }
        let fault = Fault::Unexpected { found: self.found(), expected, hint };
        Mistake { place: self.place(), fault }
    }

    /// What stands here, as a mistake shows it.
    pub fn found(&self) -> String {
        match self.peek(0).map(|token| &token.kind) {
            Some(TokenKind::Word(spelling)) => format!("`{}`", shown(&spelling.text)),
            Some(TokenKind::Quoted(spelling)) => format!("\"{}\"", shown(&spelling.text)),
            Some(TokenKind::Symbol(symbol)) => format!("`{}`", symbol.spelling()),
            Some(TokenKind::LineEnd) | None => "the end of the statement".to_owned(),
        }
    }
}

fn unquoted<'t>(token: &'t Token<'_>) -> Option<&'t str> {
    match &token.kind {
        TokenKind::Word(spelling) => Some(&spelling.text),
        _ => None,
    }
}
