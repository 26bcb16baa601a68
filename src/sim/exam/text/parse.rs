//! Turns a text into logs: by the strict [`super::notation`] if possible, and otherwise by a guess that is marked as one.

use super::notation::{
    self, Mistake, has_own_words, is_about_network, is_space, number_in, span_in,
};
use super::read::{self, Cause, Refusal, is_reserved};
use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::raft::node::event::words::count;
use crate::raft::text::{LINE_ENDS, visible};
use crate::sim::exam::model::given::{GivenLog, Logs, StatedLeader};
use std::ops::Range;
use thiserror::Error;

/// Enough for the most entries, each with the longest command.
const TEXT_BYTES_MAX: usize = 100_000;
/// The most characters of the user's text that a message quotes.
const QUOTE_CHARS_MAX: usize = 80;
const MAY_BE_INDEXES: &str = "The numbers 1, 2, 3 were read as terms, but they may be indexes.";

/// Why a text cannot be read as logs.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("line {line}: {message}")]
pub struct LogsError {
    line: usize,
    pub(crate) message: String,
    /// The bytes of the text to mark in an editor.
    pub(crate) span: Range<usize>,
}

impl LogsError {
    fn of_mistake(text: &str, mistake: &Mistake<'_>) -> Self {
        let span = span_in(text, mistake.part);
        let message = format!("cannot read {}: {}", quote(mistake.part), mistake.reason);
        Self { line: 1 + text[..span.start].matches('\n').count(), message, span }
    }

    fn of_refusal(text: &str, Refusal { line, cause }: &Refusal) -> Self {
        let lines = (1..).zip(text.lines().flat_map(|line| line.split(LINE_ENDS))).skip(line - 1);
        // A list that a program has printed may go on for several lines.
        let has_word =
            |(_, text): &(usize, &str)| matches!(cause, Cause::Word(it) if text.contains(it));
        let found = lines.clone().find(has_word).or(lines.clone().next());
        let (line, mut part) = found.map_or((*line, text), |(line, part)| (line, part.trim()));
        let subject = if part.trim().is_empty() { "the text".to_owned() } else { quote(part) };
        let detail = match cause {
            Cause::Reason(reason) => format!(": {reason}"),
            Cause::Word(word) if word == part => String::new(),
            Cause::Word(word) => {
                part = part.rmatches(word).next().unwrap_or(part);
                format!(" at {}", quote(word))
            }
        };
        let message = format!(
            "cannot read {subject}{detail}; write logs like `A: 1 1 2 leader / B: 1 / C: - down / split AB|C`"
        );
        Self { line, message, span: span_in(text, part) }
    }

    /// Chooses the error for a text that is neither strict nor can be guessed. The strict one explains more, but it is
    /// misleading if it is about a word that the guess could read.
    fn of_both(text: &str, strict: Self, refusal: &Refusal) -> Self {
        let error = Self::of_refusal(text, refusal);
        let is_strict_text = has_own_words(text) && strict.span.start >= error.span.start;
        let part = &text[strict.span.clone()];
        match refusal.cause {
            _ if is_about_network(part) => strict,
            Cause::Word(_) if is_strict_text || part.contains("=\"") => strict,
            Cause::Reason(_) if strict.line == error.line => Self { span: strict.span, ..error },
            _ => error,
        }
    }
}

/// Puts the user's text in backticks for a message, escaped and truncated.
pub(crate) fn quote(text: &str) -> String {
    match text.char_indices().nth(QUOTE_CHARS_MAX) {
        Some((end, _)) => format!("`{}...`", visible(&text[..end])),
        None => format!("`{}`", visible(text)),
    }
}

enum Reading {
    Exact(Logs),
    /// The user should check these logs, because the text may mean something else.
    Guessed(Logs),
}

impl Logs {
    /// Reads logs such as `1 1 2 leader / 1 1 / - down`. Many other forms are accepted too, with a [`Self::guess`].
    pub fn parse(text: &str) -> Result<Self, LogsError> {
        let mut logs = match Self::read(text)? {
            Reading::Exact(logs) => return Ok(logs),
            Reading::Guessed(logs) => logs,
        };
        let guess = format!(
            "Read as {}: {}. If that is wrong, correct this line and enter it instead.",
            count(logs.servers.len() as u64, "log", "logs"),
            logs.readable_rows().join(" / ")
        );
        logs.reading_notes.insert(0, guess.clone());
        Ok(Self { guess: Some(guess), ..logs })
    }

    fn read(text: &str) -> Result<Reading, LogsError> {
        if text.len() > TEXT_BYTES_MAX {
            let message = format!(
                "the text has more than {TEXT_BYTES_MAX} bytes, which is too long for logs"
            );
            return Err(LogsError { line: 1, message, span: 0..0 });
        }
        let guess = || read::guess(text).map(Reading::Guessed);
        let mut logs = match Self::parse_strictly(text) {
            Ok(logs) => logs,
            Err(strict) => return guess().map_err(|it| LogsError::of_both(text, strict, &it)),
        };
        let has_state_word = logs.has_state() || logs.has_roles() || logs.has_outages();
        let has_clear_labels =
            if has_state_word { logs.has_neutral_labels() } else { logs.has_plain_labels() };
        let labelled = logs.servers().find(|it| logs.name(*it).eq_ignore_ascii_case("leader"));
        logs.leader = logs.leader.or(labelled.map(|server| StatedLeader { server, term: None }));
        logs.drop_contradictions();
        logs.note_possible_indexes();
        let may_be_digits = logs.may_be_digits(text);
        if has_clear_labels && !may_be_digits && (has_state_word || !logs.is_ambiguous(text)) {
            return Ok(Reading::Exact(logs));
        }
        let is_likeliest = has_own_words(text)
            || logs.has_quoted_commands()
            || (has_state_word && has_clear_labels);
        if !is_likeliest {
            return guess().map_err(|refusal| LogsError::of_refusal(text, &refusal));
        }
        // In `11 term=2`, the state fits only if each digit is a term.
        if may_be_digits && logs.contradiction().is_some() {
            return Ok(guess().unwrap_or(Reading::Guessed(logs)));
        }
        Ok(Reading::Guessed(logs))
    }

    /// Reads the strict notation only, and keeps values that contradict each other.
    pub(crate) fn parse_strictly(text: &str) -> Result<Self, LogsError> {
        notation::read(text).map_err(|mistake| LogsError::of_mistake(text, &mistake))
    }

    /// Reads logs that Granary itself has saved, whose meaning is no guess.
    pub(crate) fn parse_saved(text: &str) -> Option<Self> {
        let (Reading::Exact(logs) | Reading::Guessed(logs)) = Self::read(text).ok()?;
        Some(logs)
    }

    /// The same reading, as if its text had been in the strict notation.
    pub(crate) fn without_guess(mut self) -> Self {
        if self.guess.take().is_some() {
            self.reading_notes.remove(0);
        }
        self
    }

    /// Says how the text was read, unless it is in the strict notation. This is the first of the [`Self::reading_notes`].
    pub fn guess(&self) -> Option<&str> {
        self.guess.as_deref()
    }

    /// Whether the labels can only be the names of these servers in order: `s1` or `n1` and so on, consecutive letters, or
    /// words that mean nothing in Raft.
    fn has_plain_labels(&self) -> bool {
        let labels: Vec<_> = self.labels().into_iter().flatten().collect();
        let Some(first_letter) = labels.first().and_then(|label| label.chars().next()) else {
            return true;
        };
        let is_word = |label: &&str| {
            label.len() > 1 && label.chars().all(char::is_alphabetic) && !is_reserved(label)
        };
        labels
            .iter()
            .zip(self.servers())
            .all(|(label, it)| label.eq_ignore_ascii_case(&format!("{first_letter}{}", it.0)))
            || labels
                .iter()
                .zip(first_letter..=char::MAX)
                .all(|(label, it)| it.is_alphabetic() && label.chars().eq([it]))
            || labels.iter().all(is_word)
    }

    /// Whether the labels say nothing about the servers' roles or their order that the strict notation would miss.
    fn has_neutral_labels(&self) -> bool {
        let labels: Vec<_> = self.labels().into_iter().flatten().collect();
        let count_from = |first| labels.iter().zip(first..).all(|(it, n)| number_in(it) == Some(n));
        let has_numbers = labels.iter().any(|label| label.contains(char::is_numeric));
        let is_name = |label: &&str| {
            label.starts_with(char::is_alphabetic)
                && label.chars().all(|it| it.is_alphanumeric() || " _-".contains(it))
                && !is_reserved(label)
        };
        labels.iter().all(is_name) && (!has_numbers || count_from(0) || count_from(1))
    }

    /// Whether each digit may be a term, as in `11 / 12`.
    fn may_be_digits(&self, text: &str) -> bool {
        self.longest_length() == 1
            && self.servers.iter().any(|log| log.last().term.0 > 9)
            && !text.contains('[')
    }

    /// Whether people also write this text to mean something else: a first line of indexes, columns with gaps, or
    /// `3:t=2` as an index and a term.
    fn is_ambiguous(&self, text: &str) -> bool {
        let first = &self.servers[0];
        let may_have_header =
            first.may_be_indexes() && first.entries.len() == self.longest_length();
        let text = text.replace(is_space, " ");
        let may_have_gaps =
            text.split("   ").skip(1).any(|rest| rest.trim_start().starts_with(char::is_numeric));
        let may_name_terms = [":t=", ":term="].iter().any(|key| text.contains(key));
        may_name_terms || (text.trim().contains('\n') && (may_have_header || may_have_gaps))
    }

    /// Adds a note if the first log or every log counts 1, 2, 3.
    pub(crate) fn note_possible_indexes(&mut self) {
        let logs = &self.servers;
        if logs.iter().any(GivenLog::may_be_indexes)
            && (logs[0].may_be_indexes() || logs.iter().all(GivenLog::counts_up))
        {
            self.reading_notes.push(MAY_BE_INDEXES.to_owned());
        }
    }

    /// Drops each value that contradicts its own server's row, and adds a note. Also records the leaders' terms.
    pub(crate) fn drop_contradictions(&mut self) {
        for server in self.servers() {
            self.drop_values_of(server, None, None);
        }
        let down = self.crashed();
        let [leaders, candidates] = [Role::Leader, Role::Candidate].map(|role| self.in_role(role));
        for (servers, word) in [(leaders, "leader"), (candidates, "candidate")] {
            for server in servers.intersection(down).iter() {
                self.note_ignored(server, word, "it is down");
            }
        }
        self.set_roles(leaders.difference(down), candidates.difference(down));
    }

    /// Drops a server's term and commit index if they contradict its log. The notes quote the given spellings, if any.
    pub(crate) fn drop_values_of(
        &mut self,
        server: NodeId,
        term_text: Option<&str>,
        commit_text: Option<&str>,
    ) {
        let last = self.log(server).last();
        if let Some(term) = self.servers[server.slot()].state.term.take_if(|it| *it < last.term) {
            self.servers[server.slot()].dropped.term = Some(term);
            let reason = format!("its log has an entry from term {}", last.term);
            self.note_ignored(server, term_text.unwrap_or(&format!("term={term}")), &reason);
        }
        let log = &mut self.servers[server.slot()];
        if let Some(index) = log.state.commit_index.take_if(|index| *index > last.index) {
            log.dropped.commit_index = Some(index);
            let reason = format!("its log has no #{index}");
            self.note_ignored(server, commit_text.unwrap_or(&format!("commit={index}")), &reason);
        }
    }

    pub(crate) fn note_ignored(&mut self, server: NodeId, value: &str, reason: &str) {
        let note =
            format!("{}'s {} was ignored, because {reason}.", self.name(server), quote(value));
        self.reading_notes.push(note);
    }

    /// A clause on the first value that was dropped because it contradicts its own server's log.
    pub(crate) fn contradiction(&self) -> Option<String> {
        self.by_server().find_map(|(server, log)| {
            let name = self.name(server);
            if let Some(term) = log.dropped.term {
                let last_term = log.last().term;
                return Some(format!(
                    "{name} is in term {term}, but its log has an entry from term {last_term}"
                ));
            }
            let index = log.dropped.commit_index?;
            Some(format!("{name} has commitIndex {index}, but its log has no #{index}"))
        })
    }
}
