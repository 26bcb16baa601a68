//! Expansion of an outline into statements: unrolls `repeat`, substitutes `$i`, and tracks names and size limits.

use super::cursor::Cursor;
use super::expected::{Expected, Vocabulary};
use super::outline::{OutlineItem, TokenSpan};
use super::scope::Scope;
use super::typed::{TextSource, read_prompt_statement};
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::{
    Instruction, REPEATED_BYTES_MAX, SESSION_STATEMENTS_MAX, STATEMENTS_MAX, SourcePosition,
    Statement,
};
use crate::sim::play::token::{Token, TokenKind, TokenText};
use crate::sim::play::verbs::{Form, verb_named};
use std::borrow::Cow;

pub(super) struct Expander<'t> {
    tokens: &'t [Token<'t>],
    pub(super) scope: Scope,
    pub(super) statements: Vec<Statement>,
    pub(super) statements_max: usize,
    /// The total size of the statements so far.
    pub(super) bytes: usize,
    /// Where the previous statement's tokens begin, or `None` if parsing them again could give a different result. This
    /// lets `repeat 1000: tick` copy the statement instead of parsing it each time.
    repeatable_start: Option<usize>,
}

impl<'t> Expander<'t> {
    pub(super) fn new(tokens: &'t [Token<'t>], scope: Scope) -> Self {
        Self {
            tokens,
            scope,
            statements: Vec::new(),
            statements_max: STATEMENTS_MAX,
            bytes: 0,
            repeatable_start: None,
        }
    }

    /// Expands the items. `iteration` is the counter of the innermost `repeat`, if any.
    pub(super) fn expand(
        &mut self,
        items: &[OutlineItem],
        iteration: Option<u64>,
    ) -> Result<(), ParseError> {
        for item in items {
            match item {
                OutlineItem::Simple(span) => self.push_statement(span, iteration)?,
                OutlineItem::Repeat { head, body } => {
                    let count = self.repeat_count(head, iteration)?;
                    for inner_iteration in 1..=count {
                        self.expand(body, Some(inner_iteration))?;
                    }
                }
            }
        }
        Ok(())
    }

    fn repeat_count(&self, head: &TokenSpan, iteration: Option<u64>) -> Result<u64, ParseError> {
        let tokens = substitute_counter(&self.tokens[head.tokens.clone()], iteration)?;
        let mut cursor = Cursor::new(&tokens, head.end, &self.scope);
        // Skip the word `repeat`.
        cursor.advance();
        let count = cursor.need_number(1..=STATEMENTS_MAX as u64)?;
        cursor.need_end()?;
        Ok(count)
    }

    fn push_statement(
        &mut self,
        span: &TokenSpan,
        iteration: Option<u64>,
    ) -> Result<(), ParseError> {
        let source = &self.tokens[span.tokens.clone()];
        let position = source.first().map_or(span.end, |token| token.place);
        let tokens = substitute_counter(source, iteration)?;
        self.bytes += tokens.iter().map(counted_bytes).sum::<usize>();
        self.check_limits(position)?;
        if self.repeatable_start == Some(span.tokens.start) {
            // Copy the previous statement instead of parsing it again.
            self.statements.extend_from_within(self.statements.len() - 1..);
            return Ok(());
        }
        let instruction = match self.scope.source {
            TextSource::Play => read_ignoring_case(&tokens, span.end, &self.scope)?,
            TextSource::Prompt { leader } => {
                // `leader` can stand for the current leader only in the first statement, because that statement may
                // change the leader.
                let leader = leader.filter(|_| self.statements.is_empty() && iteration.is_none());
                read_prompt_statement(&tokens, span.end, &self.scope, leader)?
            }
        };

        let mut is_repeatable = !source.iter().any(Token::has_counter);
        if let Some(name) = instruction.name() {
            self.scope.names.insert(name.clone());
            is_repeatable = false;
        }
        if let Some(server) = instruction.named_server()
            && server.0 > self.scope.nodes
        {
            self.scope.nodes = server.0;
            is_repeatable = false;
        }
        if let Instruction::Mark(name) = &instruction {
            self.scope.marks.insert(name.clone());
        }
        self.repeatable_start = if is_repeatable { Some(span.tokens.start) } else { None };
        self.statements.push(Statement { place: position, what: instruction });
        Ok(())
    }

    fn check_limits(&self, position: SourcePosition) -> Result<(), ParseError> {
        if self.statements.len() >= self.statements_max {
            return Err(too_long(position, self.statements_max));
        }
        if self.bytes > REPEATED_BYTES_MAX {
            return Err(too_large(position));
        }
        Ok(())
    }
}

fn too_long(position: SourcePosition, statements_max: usize) -> ParseError {
    let message = format!(
        "the play is too long: the limit is {statements_max} statements, including repetitions"
    );
    ParseError::custom(position, message)
}

fn too_large(position: SourcePosition) -> ParseError {
    let mebibytes = REPEATED_BYTES_MAX / (1024 * 1024);
    let message = format!(
        "the play is too large: the limit is {mebibytes} MiB of statements, including repetitions"
    );
    ParseError::custom(position, message)
}

/// Whether the error is about the size of the whole play, so that every later statement would repeat it.
pub(super) fn is_over_limit(error: &ParseError) -> bool {
    let place = error.place;
    [too_long(place, STATEMENTS_MAX), too_long(place, SESSION_STATEMENTS_MAX), too_large(place)]
        .contains(error)
}

/// Returns the bytes that a token counts towards the size limit: its text and one separator.
fn counted_bytes(token: &Token<'_>) -> usize {
    let text_bytes = token.content().map_or(1, |content| content.text.len());
    text_bytes + 1
}

/// Replaces each `$i` with `iteration`. Outside a `repeat`, `$i` is kept in a quoted string, and is an error in a word.
pub(super) fn substitute_counter<'a>(
    tokens: &'a [Token<'a>],
    iteration: Option<u64>,
) -> Result<Cow<'a, [Token<'a>]>, ParseError> {
    if !tokens.iter().any(Token::has_counter) {
        return Ok(Cow::Borrowed(tokens));
    }
    let replacement = match iteration {
        Some(iteration) => iteration.to_string(),
        None => "$i".to_owned(),
    };
    let mut tokens = tokens.to_vec();
    for token in tokens.iter_mut().filter(|token| token.has_counter()) {
        if token.as_word().is_some() && iteration.is_none() {
            return Err(ParseError::custom(token.place, "`$i` works only inside a `repeat`"));
        }
        if let TokenKind::Word(content) | TokenKind::Quoted(content) = &mut token.kind {
            content.text = Cow::Owned(content.filled(&replacement));
            content.slots.clear();
        }
    }
    Ok(Cow::Owned(tokens))
}

/// Parses a statement as typed, or else with its keywords in lowercase, as for `ELECT S1`.
pub(super) fn read_ignoring_case(
    tokens: &[Token<'_>],
    end: SourcePosition,
    scope: &Scope,
) -> Result<Instruction, ParseError> {
    let first_error = match read_statement(&mut Cursor::new(tokens, end, scope)) {
        Ok(instruction) => return Ok(instruction),
        Err(error) => error,
    };
    let keywords = lowercased(tokens);
    match read_statement(&mut Cursor::new(tokens, end, scope).with_keywords(&keywords)) {
        // Report the error of the attempt that got further.
        Err(second_error) if second_error.place < first_error.place => Err(first_error),
        result => result,
    }
}

/// The tokens with their unquoted words in lowercase.
pub(super) fn lowercased<'a>(tokens: &'a [Token<'a>]) -> Cow<'a, [Token<'a>]> {
    let mut lowercase = Cow::Borrowed(tokens);
    for (index, token) in tokens.iter().enumerate() {
        if let TokenKind::Word(content) = &token.kind
            && content.text.contains(|c: char| c.is_ascii_uppercase())
        {
            let text = Cow::Owned(content.text.to_ascii_lowercase());
            let content = TokenText { text, slots: content.slots.clone() };
            lowercase.to_mut()[index].kind = TokenKind::Word(Box::new(content));
        }
    }
    lowercase
}

/// Parses one statement, from its verb to its end.
pub fn read_statement(cursor: &mut Cursor<'_>) -> Result<Instruction, ParseError> {
    cursor.add_expected(Expected::AnyOf(Vocabulary::VERB));
    let verb = cursor.peek_word().and_then(verb_named).ok_or_else(|| cursor.unexpected())?;
    let syntax = match &verb.form {
        Form::Action(syntax) | Form::Script(syntax) | Form::HeaderOrAction(_, syntax) => syntax,
        Form::Header(_) => {
            let message =
                format!("`{}` must be in the header, before the first statement", verb.word);
            return Err(ParseError::custom(cursor.position(), message));
        }
        Form::Block => {
            let message = format!("`{}` cannot begin a statement here", verb.word);
            return Err(ParseError::custom(cursor.position(), message));
        }
    };
    cursor.advance();
    let instruction = (syntax.read)(cursor)?;
    cursor.need_end()?;
    Ok(instruction)
}
