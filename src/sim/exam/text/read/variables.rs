//! Reads what a row says about its server: a status such as `down`, or a variable of Figure 2 such as `commitIndex=3`.
//!
//! [`super::state`] gives the values their meaning.

use super::labels::{SERVER_NOUNS, is_server_id, means_down};
use super::tokens::{Kind, Token, is_number, skip, split_group, text_of};

const STATUSES: [&str; 6] = ["leader", "candidate", "follower", "followers", "paused", "up"];
/// Words that a remark may have beside `leader`, as in `the leader for term 4`.
const LEADER_WORDS: [&str; 8] = ["new", "current", "elected", "the", "for", "in", "of", "at"];
const NAME_WORDS_MAX: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Name {
    /// `term` alone, which in a leader's remark is the term that it leads.
    Term,
    CurrentTerm,
    /// The term in `leader of term 2`, which may be a past one.
    LedTerm,
    VotedFor,
    CommitIndex,
    /// The value is a role, or a word such as `down`.
    Status,
    /// A variable that is not part of a server's initial state.
    Other,
}

#[derive(Clone)]
pub(super) struct Variable {
    pub(super) name: Name,
    pub(super) value: String,
    /// The name and the value as they were written.
    pub(super) text: String,
    pub(super) is_in_remark: bool,
}

impl Variable {
    /// Splits off the variable or the status with which the tokens begin.
    pub(super) fn split<'t, 'a>(tokens: &'t [Token<'a>]) -> Option<(Self, &'t [Token<'a>])> {
        let first = tokens.first()?;
        let (name, value, rest) = split_assignment(tokens)
            .or_else(|| is_status(first).then(|| (Name::Status, &tokens[..1], &tokens[1..])))?;
        let text = text_of(&tokens[..tokens.len() - rest.len()]);
        Some((Self { name, value: text_of(value), text, is_in_remark: false }, rest))
    }

    pub(super) fn number(&self) -> Option<u64> {
        self.value.trim_start_matches(['t', 'T', '#']).parse::<u32>().ok().map(u64::from)
    }

    pub(super) fn is_term(&self) -> bool {
        matches!(self.name, Name::Term | Name::CurrentTerm)
    }

    /// Whether it is written like the term in `(leader, term 4)`.
    pub(super) fn is_term_in_remark(&self) -> bool {
        self.name == Name::Term && self.is_in_remark
    }
}

fn is_status(token: &Token<'_>) -> bool {
    token.is_any(&STATUSES) || means_down(token.text)
}

/// Whether the tokens begin with a variable or a status, which may be in brackets.
pub(super) fn begins_state(tokens: &[Token<'_>]) -> bool {
    Variable::split(skip(tokens, Kind::Open)).is_some()
}

/// `name` is in lower case, and has only letters. The short names need an operator, as in the strict notation.
fn name_for(name: &str, has_operator: bool) -> Option<Name> {
    Some(match name {
        "term" => Name::Term,
        "currentterm" => Name::CurrentTerm,
        "votedfor" => Name::VotedFor,
        "commitindex" => Name::CommitIndex,
        "vote" if has_operator => Name::VotedFor,
        "commit" if has_operator => Name::CommitIndex,
        "role" | "state" | "status" if has_operator => Name::Status,
        "lastapplied" | "nextindex" | "matchindex" | "leaderid" | "candidateid"
        | "leadercommit" | "prevlogindex" | "prevlogterm" | "lastlogindex" | "lastlogterm" => {
            Name::Other
        }
        _ => return None,
    })
}

/// The name, the value and the remaining tokens. A space, a hyphen or an underscore may stand between the words of a name.
fn split_assignment<'t, 'a>(
    tokens: &'t [Token<'a>],
) -> Option<(Name, &'t [Token<'a>], &'t [Token<'a>])> {
    let words = tokens.iter().take(NAME_WORDS_MAX).take_while(|token| token.is_name()).count();
    let (name, rest) = (1..=words).find_map(|length| {
        let (name, mut rest) = tokens.split_at(length);
        // The brackets of `nextIndex[]=[4, 4]`.
        if let Some(([], after)) = split_group(rest) {
            rest = after;
        }
        let has_operator = rest.first()?.is_operator();
        // `leader commit=2` is two words of the strict notation.
        let is_status = length > 1 && is_status(&name[0]);
        let name = text_of(name).to_lowercase().replace([' ', '_', '-'], "");
        Some((
            name_for(&name, has_operator).filter(|_| !is_status)?,
            &rest[usize::from(has_operator)..],
        ))
    })?;
    let length = match (name, rest) {
        (Name::VotedFor | Name::Other, [first, ..]) if first.kind == Kind::Open => {
            rest.len() - split_group(rest)?.1.len()
        }
        (Name::VotedFor, [noun, id, ..])
            if noun.is_any(&SERVER_NOUNS) && (is_number(id.text) || is_server_id(id.text)) =>
        {
            2
        }
        (Name::VotedFor, [_, close, ..]) if close.text == ")" => 2,
        (Name::Term | Name::CurrentTerm, [value, ..]) if !value.is_term() => return None,
        (Name::Status, [value, ..]) if !is_status(value) => return None,
        (_, [value, ..]) if value.kind == Kind::Word => 1,
        _ => return None,
    };
    let (value, rest) = rest.split_at(length);
    Some((name, value, rest))
}

/// Whether the tokens between two brackets are words about a server, and not entries.
pub(super) fn is_remark(tokens: &[Token<'_>]) -> bool {
    let is_word =
        |token: &Token<'_>| token.is_name() && token.text.matches(char::is_alphabetic).count() > 1;
    tokens.first().is_some_and(Token::is_name) && tokens.iter().any(is_word)
}

/// The variables of a remark. `None` if it has any other word, which may change their meaning, as in `not voted for S2`.
pub(super) fn read_remark(mut tokens: &[Token<'_>]) -> Option<Vec<Variable>> {
    let names_leader = tokens.iter().any(|token| token.is_any(&["leader"]));
    let mut variables = Vec::new();
    let mut is_after_leader_word = false;
    while let [first, rest @ ..] = tokens {
        if let Some((variable, rest)) = Variable::split(tokens) {
            let name = if is_after_leader_word && variable.name == Name::Term {
                Name::LedTerm
            } else {
                variable.name
            };
            variables.push(Variable { name, is_in_remark: true, ..variable });
            tokens = rest;
        } else if first.kind == Kind::Cell || (names_leader && first.is_any(&LEADER_WORDS)) {
            tokens = rest;
        } else {
            return None;
        }
        is_after_leader_word = first.is_any(&LEADER_WORDS);
    }
    Some(variables)
}
