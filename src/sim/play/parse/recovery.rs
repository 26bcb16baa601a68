//! Finds the syntax errors after the first: blanks out the faulty statement, and parses the text again.
//!
//! Other statements may depend on a removed one. So an error is not reported if the removal could have caused it.

use super::expand::is_over_limit;
use super::pasted::normalize;
use super::pieces::{Piece, index_at, pieces, statement_at};
use super::{check_size, parse_normalized, with_advice};
use crate::sim::cluster::settings::Setup;
use crate::sim::play::names::node_word;
use crate::sim::play::parse_error::{ParseError, ParseErrorKind};
use crate::sim::play::verbs::Verb;
use std::collections::BTreeSet;
use std::ops::Range;

const ERRORS_MAX: usize = 10;
/// The maximum number of times that the text is parsed again. Suppressed errors take a round too.
const ROUNDS_MAX: usize = 100;
/// Parsing stops once all rounds together have read this many bytes, counted after expanding `repeat`.
const BYTES_READ_MAX: usize = 4 << 20;

/// Pairs of `(removed, dependent)` verbs. Removing a statement with a verb from the first list can make statements with
/// a verb from the second list invalid.
const DEPENDENTS: [(&[&str], &[&str]); 4] = [
    (&["ask"], &["answer"]),
    (&["answer"], &["ask"]),
    (&["goal", "allow", "need", "hint", "solve"], &["goal", "allow", "need", "hint", "solve"]),
    (&["repeat", "end"], &["end"]),
];
/// The verbs that can add a server to a cluster.
const SERVER_ADDING_VERBS: [&str; 3] = ["add", "learner", "members"];

/// Returns up to ten syntax errors. The first is the one that [`super::parse_play`] reports; the others are sorted by
/// position.
pub fn syntax_errors(text: &str) -> Vec<ParseError> {
    if let Err(error) = check_size(text.as_bytes()) {
        return vec![error];
    }
    let normalized = normalize(text);
    let pieces = pieces(&normalized);
    let rounds = if looks_like_play(&pieces) { ROUNDS_MAX } else { 1 };
    let mut is_removed = vec![false; pieces.len()];
    let mut effects = RemovalEffects::default();
    let mut errors = Vec::new();
    let mut bytes_read = 0;
    let mut result = parse_normalized(&normalized, &Setup::default(), &mut bytes_read);
    for _ in 0..rounds {
        let Err(error) = result else { break };
        let Some(index) = index_at(&pieces, error.place).filter(|_| !is_over_limit(&error)) else {
            errors.push(error);
            break;
        };
        let statement = intended_statement(&pieces, index);
        is_removed[statement.clone()].fill(true);
        let rest = blank_out(&normalized, &pieces, &is_removed);
        result = parse_normalized(&rest, &Setup::default(), &mut bytes_read);
        // If the error survives the removal, it is a missing `end`: every other error belongs to a statement.
        if result.as_ref().is_err_and(|next| *next == error) {
            if !effects.suspect_verbs.contains("end") {
                errors.push(error);
            }
            break;
        }
        if !effects.could_cause(&error, &pieces[index])
            || is_malformed_question(&pieces[statement.clone()])
        {
            errors.push(error);
        }
        if errors.len() == ERRORS_MAX || bytes_read > BYTES_READ_MAX {
            break;
        }
        let is_in_header = pieces[..statement.start]
            .iter()
            .zip(&is_removed)
            .all(|(piece, is_removed)| *is_removed || piece.verb().is_some_and(Verb::is_header));
        effects.add(&pieces[statement.start], is_in_header);
    }
    if let [_, later @ ..] = &mut errors[..] {
        later.sort_by_key(|error| error.place);
    }
    errors.into_iter().map(|error| with_advice(text, &normalized, error)).collect()
}

/// Whether at least a third of the first statements begin with a verb. Other text, such as prose or a trace, gets only
/// one error.
fn looks_like_play(pieces: &[Piece<'_>]) -> bool {
    let first = &pieces[..pieces.len().min(ROUNDS_MAX)];
    let looks_like_statement =
        |piece: &&Piece<'_>| piece.likely_verb().is_some() || piece.text.contains("\" |");
    3 * first.iter().filter(looks_like_statement).count() >= first.len()
}

/// The statement of the piece at `index`, with the later lines that its author probably meant as part of it.
fn intended_statement(pieces: &[Piece<'_>], index: usize) -> Range<usize> {
    let Range { start, mut end } = statement_at(pieces, index);
    if pieces[end - 1].ends_in_string
        && let Some(distance) = pieces[end..].iter().position(|piece| piece.text.contains('"'))
        && let Some((before_quote, _)) = pieces[end + distance].text.split_once('"')
        && !before_quote.ends_with([' ', '='])
    {
        end += distance + 1;
    }
    let is_question = pieces[start].likely_verb() == Some("ask");
    let is_continuation = |piece: &&Piece<'_>| {
        piece.text.starts_with(['|', '"', '*']) || (is_question && piece.likely_verb().is_none())
    };
    start..end + pieces[end..].iter().take_while(is_continuation).count()
}

/// Whether these pieces are an `ask` that would be an error even with its `answer`.
fn is_malformed_question(statement: &[Piece<'_>]) -> bool {
    let lines: Vec<_> = statement.iter().map(|piece| piece.text).chain(["answer \"\""]).collect();
    statement[0].verb().is_some_and(|verb| verb.word == "ask")
        && parse_normalized(&lines.join("\n"), &Setup::default(), &mut 0).is_err()
}

/// Replaces the removed pieces with spaces, so that all positions stay the same.
fn blank_out(text: &str, pieces: &[Piece<'_>], is_removed: &[bool]) -> String {
    let mut output = String::with_capacity(text.len());
    let mut copied = 0;
    for (piece, _) in pieces.iter().zip(is_removed).filter(|(_, is_removed)| **is_removed) {
        output.push_str(&text[copied..piece.bytes.start]);
        output.extend(piece.text.chars().map(|_| ' '));
        copied = piece.bytes.end;
    }
    output + &text[copied..]
}

/// Tracks what the removed statements may have defined, so that follow-on errors can be suppressed.
#[derive(Default)]
struct RemovalEffects {
    /// The verbs whose statements may now be out of place.
    suspect_verbs: BTreeSet<&'static str>,
    /// The request and mark names that may now be undefined, each reduced to its [`stem`].
    names: BTreeSet<String>,
    /// Whether a removed statement may have added servers or set the cluster size.
    may_lack_servers: bool,
    /// Whether the header may have changed: it may have lost a setting, or now extend to a `set` that was in the body.
    may_change_header: bool,
}

impl RemovalEffects {
    fn add(&mut self, removed: &Piece<'_>, is_in_header: bool) {
        let verb = removed.likely_verb();
        let may_be = |verbs: &[&str]| verb.is_none_or(|verb| verbs.contains(&verb));
        for (_, dependents) in DEPENDENTS.iter().filter(|(verbs, _)| may_be(verbs)) {
            self.suspect_verbs.extend(*dependents);
        }
        // Any statement may have been the only one in a `repeat`.
        self.suspect_verbs.insert("repeat");
        if is_in_header {
            self.may_change_header = true;
            self.suspect_verbs.insert("preset");
        }
        let words: Vec<_> =
            removed.text.split(|c: char| !c.is_alphanumeric() && !"_-.$".contains(c)).collect();
        let may_set_size = verb.map_or(is_in_header, |verb| verb == "cluster");
        let names_server = words.iter().any(|word| node_word(&word.to_lowercase()).is_some());
        self.may_lack_servers |= may_set_size
            || (names_server && may_be(&SERVER_ADDING_VERBS))
            || words.iter().any(|word| SERVER_ADDING_VERBS.contains(word));
        let after_as = words.iter().skip_while(|word| !word.eq_ignore_ascii_case("as"));
        // The piece of a `repeat` includes its first statement, which may be a `mark`.
        let mark_words = words.iter().filter(|_| may_be(&["mark", "repeat"]));
        // The `as` itself may be misspelled, so also treat a request's last word as a name.
        let request_name = words.last().filter(|_| may_be(&["submit", "read", "peek"]));
        let names = after_as.skip(1).chain(mark_words.skip(1)).chain(request_name);
        self.names.extend(names.map(|name| stem(name).to_owned()));
    }

    /// Whether a removed statement could be the cause of this error in `piece`.
    fn could_cause(&self, error: &ParseError, piece: &Piece<'_>) -> bool {
        let word = piece.word_at(error.place);
        let verb = piece.verb().map_or("", |verb| verb.word);
        if error.place == piece.position {
            let closes_block = piece.text == "}" && self.suspect_verbs.contains("end");
            return closes_block || self.suspect_verbs.contains(verb);
        }
        // A server's name can also appear in a field or a link, as in `next.s6` or `s6->s1`.
        if word.to_lowercase().split(['.', '-', '>']).any(|part| node_word(part).is_some()) {
            return self.may_lack_servers;
        }
        let is_contradiction = matches!(error.fault, ParseErrorKind::Impossible(_));
        (word.contains("$i") && (self.may_lack_servers || self.suspect_verbs.contains("end")))
            || (verb == "set" && is_contradiction && self.may_change_header)
            || (!stem(&word).is_empty() && self.names.contains(stem(&word)))
    }
}

/// Strips a trailing number or `$i` from a name, so that `w3` and `w$i` both become `w`.
fn stem(name: &str) -> &str {
    name.trim_end_matches("$i").trim_end_matches(|c: char| c.is_ascii_digit())
}
