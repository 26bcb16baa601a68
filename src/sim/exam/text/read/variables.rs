//! Finds the variables of Figure 2 that exams print beside a log, such as `commitIndex=3` or `voted for S2`.
//!
//! It also finds the strict notation's words for a server's state, such as `commit=3` and `down`.
//!
//! Their values look like terms, labels and commands. So each variable is replaced by one marker character before the
//! line is split, and the later steps treat the marker as a remark. [`super::state`] gives the values their meaning.

use super::labels::{SERVER_NOUNS, bare, is_role, is_server_id};
use super::lines::{CLOSING, OPENING, split_remark};
use super::rows::{ROLE_KEYS, is_lone_command};
use super::tokens::{is_blank, is_number, starts_with_digit, term_digits};
use crate::raft::text::LINE_ENDS;
use crate::sim::exam::text::notation::is_own_word;
use std::collections::BTreeSet;

/// The marker of the first variable. Markers are characters from Unicode's private use planes.
const FIRST_MARKER: u32 = 0xF_0000;
/// The most bytes that are scanned for the end of a value or for a closing bracket.
const SPAN_BYTES_MAX: usize = 400;
/// The most variables that are extracted, which bounds the parsing time. Nine servers need fewer. Any others stay in
/// the text.
const VARIABLES_MAX: usize = 200;
/// These words can stand beside a variable without making it part of a sentence.
const CONNECTIVES: [&str; 5] = ["and", "with", "has", "already", "log"];
const STATUSES: [&str; 4] = ["leader", "candidate", "down", "paused"];
const OPERATORS: [&str; 6] = ["==", ":=", "=", ":", "<-", "->"];
const SEPARATORS: [char; 5] = [' ', '\t', ',', ';', '|'];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Name {
    /// `term` alone, which may also be the term of an entry.
    Term,
    CurrentTerm,
    VotedFor,
    CommitIndex,
    /// One of the [`STATUSES`] after a log. It has no value.
    Status,
    /// `lastApplied`, or an argument of an RPC.
    Other,
    /// `nextIndex` or `matchIndex`, which have a value for each server.
    Progress,
}

/// The words of each name. A space, a hyphen or an underscore may stand between them.
const NAMES: [(&[&str], Name); 14] = [
    (&["term"], Name::Term),
    (&["current", "term"], Name::CurrentTerm),
    (&["voted", "for"], Name::VotedFor),
    (&["commit", "index"], Name::CommitIndex),
    (&["last", "applied"], Name::Other),
    (&["leader", "commit"], Name::Other),
    (&["leader", "id"], Name::Other),
    (&["candidate", "id"], Name::Other),
    (&["prev", "log", "index"], Name::Other),
    (&["prev", "log", "term"], Name::Other),
    (&["last", "log", "index"], Name::Other),
    (&["last", "log", "term"], Name::Other),
    (&["next", "index"], Name::Progress),
    (&["match", "index"], Name::Progress),
];

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Variable {
    pub(super) name: Name,
    pub(super) value: String,
    /// The name and the value as they were written.
    pub(super) text: String,
    is_in_brackets: bool,
    /// Whether it begins a row that has only variables.
    pub(super) stands_alone: bool,
    marker: char,
}

impl Variable {
    pub(super) fn number(&self) -> Option<u64> {
        term_digits(&self.value)?.parse::<u32>().ok().map(u64::from)
    }

    pub(super) fn is_term(&self) -> bool {
        matches!(self.name, Name::Term | Name::CurrentTerm)
    }

    pub(super) fn is_strict_term(&self) -> bool {
        self.name == Name::Term && self.text.contains('=') && !self.is_in_brackets
    }

    /// Whether it is written like the term in `(leader, term 4)`.
    pub(super) fn is_term_in_remark(&self) -> bool {
        self.name == Name::Term && self.is_in_brackets
    }
}

/// A variable's name, its value, and the text after it.
type Match<'a> = (Name, &'a str, &'a str);

/// The kinds of variables, in the order in which they are replaced. The less clear a name is, the more it depends on
/// the text that remains around it.
#[derive(Clone, Copy)]
enum Pass {
    LongNames,
    StrictWords,
    BareTerms,
}

/// The variables of one text.
pub(super) struct Variables {
    /// The words of the text in lower case, among which are the servers' names.
    words: BTreeSet<String>,
    has_one_line: bool,
    pub(super) found: Vec<Variable>,
    /// Whether [`Name::Term`] is looked for.
    includes_bare_terms: bool,
}

impl Variables {
    pub(super) fn new(text: &str, includes_bare_terms: bool) -> Self {
        let words =
            text.split(|character: char| !character.is_alphanumeric() && !"=_".contains(character));
        Self {
            words: words.map(str::to_lowercase).collect(),
            has_one_line: !text.trim().contains(LINE_ENDS),
            found: Vec::new(),
            includes_bare_terms,
        }
    }

    /// Replaces the variables in a line by markers. `is_in_list` if an earlier line has left a bracket open.
    pub(super) fn extract(&mut self, line: &str, is_in_list: bool) -> String {
        let mut line = self.replace(&line.replace(is_marker, "?"), Pass::LongNames);
        if is_in_list {
            return line;
        }
        line = self.replace(&line, Pass::StrictWords);
        if self.includes_bare_terms {
            line = self.replace(&line, Pass::BareTerms);
        }
        for row in line.split(['/', ';']).filter(|row| has_only_markers(row)) {
            let marker = row.chars().find(|character| is_marker(*character));
            for variable in self.found.iter_mut().filter(|it| Some(it.marker) == marker) {
                variable.stands_alone = true;
            }
        }
        line
    }

    fn replace(&mut self, line: &str, pass: Pass) -> String {
        let remark_length = line.len() - split_remark(line).0.len();
        let mut replaced = String::new();
        // The positions in `replaced` just after each bracket that is still open.
        let mut open_brackets = Vec::new();
        let mut rest = line;
        while let Some(first) = rest.chars().next() {
            if self.found.len() == VARIABLES_MAX {
                return replaced + rest;
            }
            let is_in_brackets = !open_brackets.is_empty();
            let found = match pass {
                _ if !is_start_of_word(&replaced) => None,
                // After a log, `leader commit=2` is two strict words, and not `leaderCommit`.
                Pass::LongNames if status_at(&replaced, rest, self.has_one_line).is_some() => None,
                Pass::LongNames => variable_at(&replaced, rest, is_in_brackets)
                    .filter(|(name, ..)| *name != Name::Term),
                Pass::StrictWords => status_at(&replaced, rest, self.has_one_line)
                    .filter(|_| !is_in_brackets && rest.len() > remark_length)
                    .or_else(|| self.strict_value_at(&replaced, rest, &open_brackets)),
                Pass::BareTerms => {
                    variable_at(&replaced, rest, is_in_brackets).filter(|(name, _, after)| {
                        *name == Name::Term && is_current_term(&replaced, after, &open_brackets)
                    })
                }
            };
            let marker = u32::try_from(self.found.len())
                .ok()
                .and_then(|count| char::from_u32(FIRST_MARKER + count));
            if let (Some((name, value, after)), Some(marker)) = (found, marker) {
                let text = rest[..rest.len() - after.len()].trim_end().to_owned();
                rest = push_marker(&mut replaced, marker, text.chars().count(), after);
                let value = value.to_owned();
                self.found.push(Variable {
                    name,
                    value,
                    text,
                    is_in_brackets,
                    stands_alone: false,
                    marker,
                });
                continue;
            }
            replaced.push(first);
            if OPENING.contains(&first) {
                open_brackets.push(replaced.len());
            } else if CLOSING.contains(&first) {
                open_brackets.pop();
            }
            rest = &rest[first.len_utf8()..];
        }
        replaced
    }

    /// Like [`variable_at`], for `vote=s2` and `commit=1`, which could also be the commands of entries.
    fn strict_value_at<'a>(
        &self,
        before: &str,
        text: &'a str,
        open_brackets: &[usize],
    ) -> Option<Match<'a>> {
        let after_key =
            |key| Some(after_word(text, key)?.trim_start().strip_prefix('=')?.trim_start());
        let (name, (value, after)) = if let Some(rest) = after_key("vote") {
            (Name::VotedFor, rest.split_at(server_length(rest, !open_brackets.is_empty())))
        } else {
            let rest = after_key("commit")?;
            (Name::CommitIndex, rest.split_at(first_word(rest).len()))
        };
        let is_vote = is_server_id(value) || is_blank(value) || self.words.contains(&bare(value));
        let is_value = value.contains(char::is_numeric) || (name == Name::VotedFor && is_vote);
        let is_in_entry = match open_brackets {
            [] => is_command(before, after),
            [start] => before[*start..]
                .split(SEPARATORS)
                .any(|word| is_other_command(word) || starts_with_digit(word)),
            _ => true,
        };
        (is_value && !is_in_entry).then_some((name, value, after))
    }

    /// Removes the markers from remarks, and returns their variables.
    pub(super) fn take_from(&self, remarks: &mut Vec<String>) -> Vec<Variable> {
        let mut taken = Vec::new();
        for remark in std::mem::take(remarks) {
            if !remark.contains(is_marker) {
                remarks.push(remark);
                continue;
            }
            taken.extend(remark.chars().filter_map(|character| self.marked_by(character)).cloned());
            let clauses = remark.split(|character| is_marker(character) || character == ',');
            let clauses = clauses.map(|clause| clause.trim_matches(SEPARATORS));
            let clauses: Vec<_> = clauses.filter(|clause| !clause.is_empty()).collect();
            remarks.extend((!clauses.is_empty()).then(|| clauses.join(", ")));
        }
        taken
    }

    pub(super) fn unused<'a>(&self, used: impl Iterator<Item = &'a Variable>) -> Vec<String> {
        let used: BTreeSet<_> = used.map(|variable| variable.marker).collect();
        let unused = self.found.iter().filter(|variable| !used.contains(&variable.marker));
        unused.map(|variable| variable.text.clone()).collect()
    }

    fn marked_by(&self, character: char) -> Option<&Variable> {
        self.found.get(u32::from(character).checked_sub(FIRST_MARKER)? as usize)
    }
}

pub(super) fn is_marker(character: char) -> bool {
    u32::from(character) >= FIRST_MARKER
}

/// Whether a text consists of at least one marker, and otherwise only of separators and parentheses around it.
/// Empty parentheses are a log.
pub(super) fn has_only_markers(text: &str) -> bool {
    let is_filler = |character| SEPARATORS.contains(&character) || "()".contains(character);
    text.chars().all(|character| is_marker(character) || is_filler(character))
        && text.contains(is_marker)
        && !text.replace(' ', "").contains("()")
}

/// The length of the marker at the start of a text, or of brackets that hold only markers.
pub(super) fn markers_length(text: &str) -> Option<usize> {
    let first = text.chars().next()?;
    if is_marker(first) {
        return Some(first.len_utf8());
    }
    let inner = up_to_closing(text.strip_prefix(OPENING)?)?;
    (has_only_markers(inner) && !inner.contains('(')).then_some(inner.len() + 2)
}

/// Appends `marker` to `line` in place of a variable that is `width` characters wide, and returns the text still to be
/// read. Drops the separators around the variable, which would otherwise mean an empty cell or another log. Pads with
/// spaces, so that later text keeps its column.
fn push_marker<'a>(line: &mut String, marker: char, width: usize, after: &'a str) -> &'a str {
    let kept = line.trim_end_matches(SEPARATORS).len();
    let padding = line.len() - kept + width - 1;
    line.truncate(kept);
    let before = line.trim_end_matches(|last| last == ' ' || is_marker(last));
    let precedes_log = before.is_empty() || before.ends_with([':', '(']);
    line.extend([" ".repeat(padding), marker.to_string()]);
    let after = after.strip_prefix('.').unwrap_or(after);
    let next = after.trim_start_matches(SEPARATORS);
    let has_caption = after_word(next, "log").is_some();
    if has_caption || (precedes_log && (next.starts_with('[') || after.starts_with(','))) {
        line.push(' ');
        return next;
    }
    after
}

/// Whether a variable can follow this text. In `2:term=3`, `term=3` is the entry's command.
fn is_start_of_word(before: &str) -> bool {
    let follows_term =
        before.strip_suffix(':').is_some_and(|before| term_digits(last_word(before)).is_some());
    !follows_term && !before.ends_with(|last: char| last.is_alphanumeric() || "_=".contains(last))
}

fn is_other_command(word: &str) -> bool {
    is_lone_command(word) && !word.ends_with('=') && after_word(word, "term=").is_none()
}

/// Whether a word like `commit=1` between `before` and `after` is the command of an entry, as in `1 x=3 2 commit=1`.
fn is_command(before: &str, after: &str) -> bool {
    let mut words =
        before.rsplit(|it| ends_word(it) && !":/".contains(it)).filter(|word| !word.is_empty());
    let is_term = |word: &str| term_digits(word.trim_end_matches(':')).is_some();
    let follows_term = words.next().is_some_and(is_term);
    let earlier = words.next().unwrap_or_default();
    let next = after.trim_start_matches([' ', ',', '(', '[']);
    follows_term && (is_other_command(earlier) || (!is_term(earlier) && starts_with_digit(next)))
}

/// Like [`variable_at`], for one of the [`STATUSES`] after a log. Elsewhere, such a word is part of a label.
fn status_at<'a>(before: &str, text: &'a str, is_only_line: bool) -> Option<Match<'a>> {
    let (status, after) = STATUSES.iter().find_map(|it| Some((*it, after_word(text, it)?)))?;
    if !first_word(after).is_empty() {
        return None;
    }
    let log = before.trim_end_matches(|last| " \t,|".contains(last) || is_marker(last));
    // In a text of one line, a bar separates logs, so the word after it is a label.
    if is_only_line && before[log.len()..].contains('|') {
        return None;
    }
    let last = log.rsplit(|it| ends_word(it) && it != ':').next().unwrap_or(log);
    let follows_log = if let Some((key, _)) = last.split_once(':') {
        !ROLE_KEYS.contains(&bare(key).as_str())
    } else {
        let is_value = last.contains(char::is_numeric) || last.trim_end_matches('=').contains('=');
        log.ends_with(CLOSING)
            || is_value
            || is_blank(last)
            || is_server_id(last)
            || is_own_word(last)
    };
    let rest = after.trim_start_matches(|first| first == ' ' || is_marker(first));
    let next = first_word(rest);
    let begins_label = match rest.chars().next() {
        Some(':' | '[' | '=') => true,
        Some('(') => up_to_closing(&rest[1..]).is_some_and(|inner| {
            inner.is_empty() || starts_with_digit(inner) || rest[inner.len() + 2..].starts_with(':')
        }),
        _ if is_server_id(next) => matches!(status, "leader" | "candidate"),
        _ => {
            !(next.is_empty()
                || is_own_word(next)
                || after_word(next, "term=").is_some()
                || ["<-", "#"].contains(&next))
        }
    };
    (follows_log && !begins_label).then_some((Name::Status, "", after))
}

/// The variable at the start of `text`.
fn variable_at<'a>(before: &str, text: &'a str, is_in_brackets: bool) -> Option<Match<'a>> {
    let (name, mut rest) = name_at(text)?;
    if name == Name::Progress {
        rest = without_subscript(rest);
    }
    let after_operator = after_operator(rest);
    let rest = after_operator.unwrap_or(rest).trim_start_matches(' ');
    let length = match name {
        _ if name_at(rest).is_some() => 0,
        Name::VotedFor => server_length(rest, is_in_brackets),
        Name::Progress => list_length(rest),
        _ => first_word(rest).len(),
    };
    let (value, after) = rest.split_at(length);
    let is_value = match name {
        Name::Term => term_digits(value).is_some(),
        // In `S1: nextIndex=3 1 1 2`, it is unknown where the log begins.
        Name::Progress
            if value.contains(' ')
                && !value.starts_with(OPENING)
                && before.trim_end().ends_with(':') =>
        {
            after_word(after.trim_start_matches(SEPARATORS), "log").is_some()
        }
        _ if after_operator.is_some() => true,
        _ if is_in_sentence(before, after) => false,
        Name::VotedFor => !value.is_empty(),
        _ => term_digits(value).is_some() || value.starts_with(OPENING),
    };
    is_value.then_some((name, value, after))
}

/// Whether the words around a variable may change its meaning, as in `not voted for S2` or `voted for S2 in term 1`.
fn is_in_sentence(before: &str, after: &str) -> bool {
    let may_change_meaning = |word: &str| {
        is_prose(word) && !is_role(word) && !CONNECTIVES.contains(&bare(word).as_str())
    };
    let after = after.trim_start_matches(' ');
    let next = first_word(after);
    let begins_field = name_at(after).is_some() || after[next.len()..].starts_with(':');
    may_change_meaning(last_word(before.trim_end_matches(' ')))
        || (may_change_meaning(next) && !begins_field)
}

fn is_prose(word: &str) -> bool {
    word.len() > 1 && word.chars().all(char::is_alphabetic) && !is_blank(word)
}

/// The variable name at the start of a text, and the text after it.
fn name_at(text: &str) -> Option<(Name, &str)> {
    NAMES.iter().find_map(|(words, name)| {
        let mut rest = after_word(text, words[0])?;
        for word in &words[1..] {
            rest = after_word(rest.strip_prefix([' ', '_', '-']).unwrap_or(rest), word)?;
        }
        let has_ended = !rest.starts_with(|next: char| next.is_alphanumeric() || next == '_');
        has_ended.then_some((*name, rest))
    })
}

/// Like [`str::strip_prefix`], but ignores ASCII case.
pub(super) fn after_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(word.len())?;
    start.eq_ignore_ascii_case(word).then_some(rest)
}

fn after_operator(text: &str) -> Option<&str> {
    OPERATORS.iter().find_map(|operator| text.trim_start_matches(' ').strip_prefix(operator))
}

/// Skips the brackets of `nextIndex[]` and `nextIndex[S2]=4`, but not those of `nextIndex[4, 4]`.
fn without_subscript(text: &str) -> &str {
    let Some(inner) = text.strip_prefix('[').and_then(up_to_closing) else { return text };
    let rest = &text[inner.len() + 2..];
    if inner.is_empty() || after_operator(rest).is_some() { rest } else { text }
}

fn up_to_closing(text: &str) -> Option<&str> {
    let mut bytes = text.bytes().take(SPAN_BYTES_MAX);
    Some(&text[..bytes.position(|byte| CLOSING.contains(&char::from(byte)))?])
}

fn ends_word(character: char) -> bool {
    SEPARATORS.contains(&character)
        || OPENING.contains(&character)
        || CLOSING.contains(&character)
        || "/:".contains(character)
        || is_marker(character)
}

/// The word at the very start of a text, without a full stop.
fn first_word(text: &str) -> &str {
    let end = text.char_indices().find(|&(at, next)| at >= SPAN_BYTES_MAX || ends_word(next));
    text[..end.map_or(text.len(), |(at, _)| at)].trim_end_matches('.')
}

fn last_word(text: &str) -> &str {
    let word = text.char_indices().rev().take(SPAN_BYTES_MAX).take_while(|(_, it)| !ends_word(*it));
    &text[word.last().map_or(text.len(), |(start, _)| start)..]
}

/// The length of `S2`, `server 2`, `(b)` or `b)`.
fn server_length(text: &str, is_in_brackets: bool) -> usize {
    if let Some(inner) = text.strip_prefix('(').and_then(up_to_closing) {
        return inner.len() + 2;
    }
    let first = first_word(text);
    let rest = &text[first.len()..];
    if rest.starts_with(')') && !is_in_brackets {
        return first.len() + 1;
    }
    let Some(rest) = rest.strip_prefix(' ') else { return first.len() };
    let second = first_word(rest);
    let takes_name = SERVER_NOUNS.contains(&bare(first).as_str()) || bare(first) == "follower";
    let is_name =
        (is_number(second) || is_server_id(second)) && !rest[second.len()..].starts_with(':');
    if takes_name && is_name { first.len() + 1 + second.len() } else { first.len() }
}

/// The length of `[4, 4]`, `4 4` or `S2=4, S3=4`.
fn list_length(text: &str) -> usize {
    if let Some(inner) = text.strip_prefix(OPENING).and_then(up_to_closing) {
        return inner.len() + 2;
    }
    let mut length = first_word(text).len();
    loop {
        let rest = text[length..].trim_start_matches([' ', ',']);
        let item = first_word(rest);
        let number =
            item.split_once('=').filter(|(key, _)| is_server_id(key)).map_or(item, |it| it.1);
        if !(is_number(number) || is_blank(number)) || rest[item.len()..].starts_with(':') {
            return length;
        }
        length = text.len() - rest.len() + item.len();
    }
}

/// Whether a `term 2` between `before` and `after` may be a server's current term. Returns false for
/// `leader for term 2`, `term 2 2 3` and `(index 1, term 2)`.
fn is_current_term(before: &str, after: &str, open_brackets: &[usize]) -> bool {
    let previous = last_word(before.trim_end_matches(' '));
    let after_space = after.trim_start_matches(' ');
    let next = first_word(after_space);
    let is_caption = after_space[next.len()..].starts_with(':') || bare(next) == "log";
    if is_prose(next) && !is_role(next) && !is_caption {
        return false;
    }
    match open_brackets {
        [] => !is_prose(previous) && !starts_with_digit(next) && !after_space.starts_with(':'),
        [start] => {
            let has_fields =
                |text: &str| text.contains(|it: char| it.is_ascii_digit() || it == '=');
            // In `was leader term 2`, the term is in the past.
            let is_role_alone =
                ["leader", "follower", "candidate"].contains(&&*bare(before[*start..].trim()));
            (!is_prose(previous) || is_role_alone)
                && up_to_closing(after).is_some_and(|rest| !has_fields(rest))
                && !has_fields(&before[*start..])
        }
        _ => false,
    }
}
