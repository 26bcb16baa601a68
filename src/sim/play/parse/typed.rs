//! Parses the extra spellings that only the interactive prompt accepts: synonyms of verbs, and servers such as `2` or
//! `node 2`.
//!
//! A word is reinterpreted as a server only if it would otherwise be a syntax error. So `timeout 3 5` becomes
//! `timeout s3 5`, and a statement that is valid in a play means the same at the prompt.

use super::expand::read_ignoring_case;
use super::scope::Scope;
use crate::raft::ids::NodeId;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::{Instruction, SourcePosition};
use crate::sim::play::token::{Token, TokenKind, TokenText};
use crate::sim::play::typed_server;
use crate::sim::play::verbs::verb_called;

/// The most words that are replaced in one statement. Each replacement parses the statement again.
const REPLACEMENTS_MAX: usize = 16;

/// Where a text comes from.
#[derive(Clone, Copy, Debug)]
pub(crate) enum TextSource {
    Play,
    Prompt { leader: Option<NodeId> },
}

pub(super) fn read_prompt_statement(
    tokens: &[Token<'_>],
    end: SourcePosition,
    scope: &Scope,
    leader: Option<NodeId>,
) -> Result<Instruction, ParseError> {
    let mut tokens = tokens.to_vec();
    let mut result = read_ignoring_case(&tokens, end, scope);
    for _ in 0..REPLACEMENTS_MAX {
        let Err(error) = &result else { break };
        let Some(index) = tokens.iter().position(|token| token.place == error.place) else { break };
        let replacement =
            if index == 0 { verb_at(&tokens) } else { server_at(&tokens[index..], leader) };
        let Some((word, length)) = replacement else { break };
        tokens[index].kind =
            TokenKind::Word(Box::new(TokenText { text: word.into(), slots: Vec::new() }));
        tokens.drain(index + 1..index + length);
        match read_ignoring_case(&tokens, end, scope) {
            Err(next_error) if next_error.place <= error.place => break,
            next_result => result = next_result,
        }
    }
    result
}

/// The verb that the first token stands for, and the number of tokens that it replaces.
fn verb_at(tokens: &[Token<'_>]) -> Option<(String, usize)> {
    let verb = verb_called(&tokens.first()?.as_word()?.to_ascii_lowercase())?;
    // Skip the synonyms of `submit`: replacing `get` in `get x` would lose the kind of request.
    (verb != "submit").then(|| (verb.to_owned(), 1))
}

/// Reads a server from the first one or two tokens. Returns its canonical name, and the number of tokens used.
fn server_at(tokens: &[Token<'_>], leader: Option<NodeId>) -> Option<(String, usize)> {
    let words: Vec<_> = tokens.iter().take(2).map_while(Token::as_word).collect();
    (1..=words.len()).find_map(|length| {
        let server = typed_server::parse(words[..length].join(" ").trim_end_matches(','))?;
        Some((typed_server::resolve(server, leader)?.to_string(), length))
    })
}
