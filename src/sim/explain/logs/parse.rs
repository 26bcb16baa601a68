//! Turns a text into logs: by the strict [`super::notation`] if possible, and otherwise by a guess that is marked as one.

use super::faults::Outage;
use super::given::{GivenLog, Logs, StatedLeader};
use super::notation::{self, Mistake, has_own_words, span_in};
use super::read::{self, LINE_ENDS, Refusal, is_reserved};
use crate::raft::node::event::words::count;
use crate::raft::text::visible;
use std::ops::Range;
use thiserror::Error;

/// Enough for the most entries, each with the longest command.
const TEXT_BYTES_MAX: usize = 100_000;
/// The most characters of the user's text that a message quotes.
const QUOTE_CHARS_MAX: usize = 80;
/// The most characters of a guess that its note repeats.
const READING_CHARS_MAX: usize = 400;
const ABOUT_LOGS_ALONE: &str =
    "\"Can occur\" is about the logs alone. The elections also use the given state.";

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

    fn of_refusal(text: &str, Refusal { line, reason }: Refusal) -> Self {
        let mut lines = text.lines().flat_map(|line| line.split(LINE_ENDS));
        let part = lines.nth(line - 1).unwrap_or(text).trim();
        let reason = reason.map(|reason| format!(": {reason}")).unwrap_or_default();
        let subject = if part.is_empty() { "the text".to_owned() } else { quote(part) };
        let message = format!(
            "cannot read {subject}{reason}; write logs like `A: 1 1 2 leader / B: 1 / C: - down / split AB|C`"
        );
        Self { line, message, span: span_in(text, part) }
    }
}

/// Puts the user's text in backticks for a message, escaped and truncated.
pub(super) fn quote(text: &str) -> String {
    format!("`{}`", visible(&truncated(text, QUOTE_CHARS_MAX)))
}

fn truncated(text: &str, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
}

impl Logs {
    /// Reads logs such as `1 1 2 leader / 1 1 / - down`. Many other forms are accepted too, with a [`Self::guess`].
    pub fn parse(text: &str) -> Result<Self, LogsError> {
        if text.len() > TEXT_BYTES_MAX {
            let message = format!(
                "the text has more than {TEXT_BYTES_MAX} bytes, which is too long for logs"
            );
            return Err(LogsError { line: 1, message, span: 0..0 });
        }
        let has_own_words = has_own_words(text);
        let is_clear = |logs: &Self| logs.has_plain_labels() && !logs.is_ambiguous(text);
        let mut logs = match Self::parse_strictly(text) {
            Ok(mut logs) if is_clear(&logs) || has_own_words || logs.has_quoted_commands() => {
                logs.is_guess = !is_clear(&logs);
                let labelled =
                    logs.servers().find(|it| logs.name(*it).eq_ignore_ascii_case("leader"));
                logs.leader =
                    logs.leader.or(labelled.map(|server| StatedLeader { server, term: None }));
                logs.drop_contradictions();
                logs
            }
            strict => {
                match (read::guess(text).map_err(|it| LogsError::of_refusal(text, it)), strict) {
                    (Ok(logs), _) => Self { is_guess: true, ..logs },
                    (Err(_), Err(strict)) if has_own_words => return Err(strict),
                    (Err(error), Err(strict)) if strict.line == error.line => {
                        return Err(LogsError { span: strict.span, ..error });
                    }
                    (Err(error), _) => return Err(error),
                }
            }
        };
        if logs.is_guess {
            let note = format!(
                "Read as {}: {}. If that is wrong, correct this line and enter it instead.",
                count(logs.servers.len() as u64, "log", "logs"),
                truncated(&logs.rows().join(" / "), READING_CHARS_MAX)
            );
            logs.reading_notes.insert(0, note);
        }
        if logs.has_state() {
            logs.reading_notes.push(ABOUT_LOGS_ALONE.to_owned());
        }
        Ok(logs)
    }

    /// Reads the strict notation only, and keeps values that contradict each other.
    pub(crate) fn parse_strictly(text: &str) -> Result<Self, LogsError> {
        notation::read(text).map_err(|mistake| LogsError::of_mistake(text, &mistake))
    }

    /// Reads logs that Granary itself has saved, whose meaning is no guess.
    pub(crate) fn parse_saved(text: &str) -> Option<Self> {
        let mut logs = Self::parse(text).ok()?;
        logs.reading_notes.drain(..usize::from(logs.is_guess));
        Some(Self { is_guess: false, ..logs })
    }

    /// Says how the text was read, unless it is in the strict notation. This is the first of the [`Self::reading_notes`].
    pub fn guess(&self) -> Option<&str> {
        self.reading_notes.first().filter(|_| self.is_guess).map(String::as_str)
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

    /// Whether people also write this text to mean something else: `11 / 12` with a term for each digit, a first line
    /// of indexes, columns with gaps, or `3:t=2` as an index and a term.
    fn is_ambiguous(&self, text: &str) -> bool {
        let entries = || self.servers.iter().flat_map(|log| &log.entries);
        let longest = self.servers.iter().map(|log| log.entries.len()).max().unwrap_or(0);
        let may_be_digits =
            longest == 1 && entries().any(|entry| entry.term.0 > 9) && !text.contains('[');
        let counts_up =
            |log: &GivenLog| log.entries.iter().map(|it| it.term.0).eq(1..=longest as u64);
        let may_have_header = longest > 2 && self.servers.first().is_some_and(counts_up);
        let may_have_gaps =
            text.split("   ").skip(1).any(|rest| rest.trim_start().starts_with(char::is_numeric));
        let may_name_terms = [":t=", ":term="].iter().any(|key| text.contains(key));
        may_be_digits
            || may_name_terms
            || (text.trim().contains('\n') && (may_have_header || may_have_gaps))
    }

    /// Drops each value that contradicts its own server's row, and adds a note. Also records the leader's term.
    pub(super) fn drop_contradictions(&mut self) {
        for server in self.servers() {
            let name = self.name(server);
            let log = &mut self.servers[server.slot()];
            let last = log.last();
            let mut note = |value: String, reason: String| {
                self.reading_notes
                    .push(format!("{name}'s `{value}` was ignored, because {reason}."));
            };
            if let Some(term) = log.state.term.take_if(|term| *term < last.term) {
                note(
                    format!("term={term}"),
                    format!("its log has an entry from term {}", last.term),
                );
            }
            if let Some(index) = log.state.commit_index.take_if(|index| *index > last.index) {
                note(format!("commit={index}"), format!("its log has no #{index}"));
            }
            if self.leader.is_some_and(|leader| leader.server == server) {
                if log.outage == Some(Outage::Down) {
                    note("leader".to_owned(), "it is down".to_owned());
                }
                let term = log.state.term.filter(|term| term.0 > 0);
                self.leader =
                    (log.outage != Some(Outage::Down)).then_some(StatedLeader { server, term });
            }
        }
    }
}
