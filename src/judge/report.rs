//! Defines the report on a trace, which says that a rule is broken, that nothing is proved, or that it cannot be
//! judged.

use super::causes::LikelyCause;
use super::record::TraceLine;
use crate::raft::node::event::words::count;
use crate::sim::check::Invariant;
use std::fmt;

/// The findings at the end of the trace, or at the first line that proves a rule broken.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct TraceReport {
    pub outcome: TraceOutcome,
    pub totals: Totals,
    /// Observations that do not affect the exit code.
    pub notes: Vec<Note>,
    /// The run's last commit and what followed it, for diagnosing a stall.
    pub progress: StallFacts,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TraceOutcome {
    /// No line proves a rule broken. That does not make the program correct.
    NothingProved,
    Broken(Box<TraceVerdict>),
    CannotJudge(Doubt),
}

/// The reason why a trace cannot be judged, with advice on how to fix the trace.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Doubt {
    pub line: Option<TraceLine>,
    pub why: String,
}

/// A broken rule and its proof.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct TraceVerdict {
    /// The first line that proves it.
    pub line: TraceLine,
    /// The server at fault, as the trace names it.
    pub server: String,
    /// What the lines prove, as a sentence without its full stop.
    pub proved: String,
    /// The invariant that this violates, if it surely violates one.
    pub invariant: Option<Invariant>,
    /// The lines of the proof, in order.
    pub evidence: Vec<Evidence>,
    /// The mistakes that would explain it, the likeliest first; never empty. None of them is proved.
    pub causes: Vec<LikelyCause>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Evidence {
    pub line: TraceLine,
    pub text: String,
    /// The mistake was most likely made at this line.
    pub is_suspect: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Totals {
    /// The number of trace lines, not counting other log output between them.
    pub lines: u64,
    pub servers: u64,
    /// Vote requests, appends, heartbeats and snapshots.
    pub requests: u64,
    /// Terms that a server has won.
    pub leaders: u64,
    /// Entries that a server has announced as committed or applied, or that the last replies let a leader commit.
    pub committed: u64,
}

/// An observation that accuses no server, with the line of its first occurrence and the number of occurrences.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Note {
    pub line: TraceLine,
    pub text: String,
    pub times: u64,
    /// Whether this is only a hint: it may explain a stall or a failed test, but also occurs in runs that pass.
    pub is_hint: bool,
}

/// Facts for a run that has stopped committing. They accuse no server.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct StallFacts {
    /// The run ends with many requests that lead to no commit.
    pub has_stalled: bool,
    /// The last line that shows a new commit.
    pub since: Option<TraceLine>,
    /// Describes that commit and what followed it.
    pub summary: String,
    /// The leader at that line, and the latest ones after it.
    pub leaders: Vec<Evidence>,
    /// The last refusal of each server, in the order of their names.
    pub refusals: Vec<(Option<TraceLine>, String)>,
}

/// `53 RPCs, 1 leader, 2 entries committed`.
impl fmt::Display for Totals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let requests = count(self.requests, "RPC", "RPCs");
        let leaders = count(self.leaders, "leader", "leaders");
        let entries = count(self.committed, "entry", "entries");
        write!(f, "{requests}, {leaders}, {entries} committed")
    }
}

impl Note {
    pub(super) fn new(line: TraceLine, text: String) -> Self {
        Self { line, text, times: 1, is_hint: false }
    }
}

impl StallFacts {
    /// A sentence on when commits stopped and what has followed. `label` formats a line's number.
    pub fn sentence(&self, label: impl Fn(TraceLine) -> String) -> String {
        let since = match self.since {
            Some(line) => format!(" after {}", label(line)),
            None => String::new(),
        };
        format!("Nothing is committed{since}: {}.", self.summary)
    }
}

impl TraceVerdict {
    /// The next two causes after the likeliest. More would not help a reader.
    #[doc(hidden)]
    pub fn runners_up(&self) -> Vec<&'static str> {
        self.causes.iter().skip(1).take(2).map(|cause| cause.word()).collect()
    }

    /// The lines of the proof and their texts, with `mark` after the text of the suspect line.
    pub fn marked_evidence(&self, mark: &str) -> Vec<(Option<TraceLine>, String)> {
        let suspect_line = self.suspect_line();
        let mut lines = Vec::new();
        for evidence in &self.evidence {
            let mut text = evidence.text.clone();
            if self.evidence.len() > 1 && evidence.line == suspect_line {
                text.push_str(mark);
            }
            lines.push((Some(evidence.line), text));
        }
        lines
    }

    /// The line at which the mistake was most likely made.
    pub fn suspect_line(&self) -> TraceLine {
        let suspect = self.evidence.iter().find(|evidence| evidence.is_suspect);
        suspect.map_or(self.line, |evidence| evidence.line)
    }

    /// Adds a line to the proof, unless it is there already.
    #[must_use]
    pub(super) fn citing(mut self, line: TraceLine, text: String) -> Self {
        let position = self.evidence.partition_point(|cited| cited.line < line);
        if self.evidence.get(position).is_none_or(|cited| cited.line != line) {
            self.evidence.insert(position, Evidence { line, text, is_suspect: false });
        }
        self
    }

    /// Cites a line, and makes it the suspect if there is none yet.
    #[must_use]
    pub(super) fn suspecting(self, line: TraceLine, text: String) -> Self {
        let has_suspect = self.evidence.iter().any(|evidence| evidence.is_suspect);
        let mut verdict = self.citing(line, text);
        if !has_suspect {
            for evidence in &mut verdict.evidence {
                evidence.is_suspect = evidence.line == line;
            }
        }
        verdict
    }

    /// Appends causes, which rank as less likely than the existing ones. Skips duplicates.
    #[must_use]
    pub(super) fn blaming<C: Into<LikelyCause>>(
        mut self,
        causes: impl IntoIterator<Item = C>,
    ) -> Self {
        for cause in causes.into_iter().map(Into::into) {
            if !self.causes.contains(&cause) {
                self.causes.push(cause);
            }
        }
        self
    }

    /// Like [`Self::blaming`], but only if the condition holds.
    #[must_use]
    pub(super) fn blaming_if<C: Into<LikelyCause>>(
        self,
        condition: bool,
        causes: impl IntoIterator<Item = C>,
    ) -> Self {
        if condition { self.blaming(causes) } else { self }
    }

    #[must_use]
    pub(super) fn violating(self, invariant: Invariant) -> Self {
        Self { invariant: Some(invariant), ..self }
    }
}
