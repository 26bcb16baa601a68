//! Log literals: a log as written in a play, with the term of each entry.
//!
//! They are run-length encoded, so `[1x1000000]` costs no more than its text. They depend on neither parser nor cluster.

use super::statement::COUNT_MAX;
use crate::raft::ids::{Index, Term};
use crate::raft::log::wire::MEMBERS;
use crate::raft::log::{Payload, RaftLog};
use std::sync::Arc;

/// The maximum number of entries in a log literal.
pub const ENTRIES_MAX: u64 = COUNT_MAX;

/// Consecutive entries with the same term and kind.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct EntryRun {
    /// Their term, 1 or more.
    pub term: Term,
    pub kind: EntryKind,
    /// The number of entries, 1 or more.
    pub count: u64,
}

/// The kind of an entry's payload.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum EntryKind {
    Command,
    /// Written `2n`.
    Noop,
    /// A configuration entry, written `2c`.
    Members,
}

impl EntryKind {
    pub(super) fn from_payload(payload: Payload<'_>) -> Self {
        match payload {
            Payload::Noop => Self::Noop,
            Payload::Command(bytes) if bytes.first() == Some(&MEMBERS) => Self::Members,
            Payload::Command(_) => Self::Command,
        }
    }

    pub(super) fn suffix(self) -> &'static str {
        match self {
            Self::Command => "",
            Self::Noop => "n",
            Self::Members => "c",
        }
    }

    /// Splits the kind suffix off a word.
    pub(super) fn split_suffix(word: &str) -> (&str, Self) {
        for kind in [Self::Noop, Self::Members] {
            if let Some(term) = word.strip_suffix(kind.suffix()) {
                return (term, kind);
            }
        }
        (word, Self::Command)
    }
}

impl EntryRun {
    fn has_same_term_and_kind(&self, other: &Self) -> bool {
        self.term == other.term && self.kind == other.kind
    }

    /// The run as it is written in a play: `2`, `2n`, `2nx40`.
    fn text(&self) -> String {
        let suffix = self.kind.suffix();
        match self.count {
            1 => format!("{}{suffix}", self.term),
            count => format!("{}{suffix}x{count}", self.term),
        }
    }
}

/// A run-length encoded log. Adjacent runs always differ, so equal logs are equal values.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct LogLiteral {
    runs: Arc<[EntryRun]>,
    /// The total number of entries.
    entries: u64,
}

impl LogLiteral {
    /// Concatenates runs, dropping empty ones and merging neighbours that are alike.
    pub fn new(runs: impl IntoIterator<Item = EntryRun>) -> Self {
        let mut merged: Vec<EntryRun> = Vec::new();
        for run in runs.into_iter().filter(|run| run.count > 0) {
            match merged.last_mut() {
                Some(last) if last.has_same_term_and_kind(&run) => last.count += run.count,
                _ => merged.push(run),
            }
        }
        Self { entries: merged.iter().map(|run| run.count).sum(), runs: merged.into() }
    }

    /// The literal for a log, from its first retained entry.
    pub fn of(log: &RaftLog) -> Self {
        Self::new(log.iter().map(|entry| EntryRun {
            term: entry.term,
            kind: EntryKind::from_payload(entry.payload),
            count: 1,
        }))
    }

    pub fn runs(&self) -> &[EntryRun] {
        &self.runs
    }

    /// The index of the last entry; 0 when empty.
    pub fn last_index(&self) -> Index {
        Index(self.entries)
    }

    /// The term of the last entry; 0 when empty.
    pub fn last_term(&self) -> Term {
        self.runs.last().map_or(Term::ZERO, |run| run.term)
    }

    /// The term of the entry at an index; `None` if it is out of range.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        self.run_at(index).map(|run| run.term)
    }

    /// The run that contains the entry at an index; `None` if it is out of range.
    pub(super) fn run_at(&self, index: Index) -> Option<&EntryRun> {
        if index == Index::ZERO {
            return None;
        }
        let mut last_index = 0;
        for run in self.runs.iter() {
            last_index += run.count;
            if index.0 <= last_index {
                return Some(run);
            }
        }
        None
    }

    /// Whether an entry has a lower term than the one before it.
    pub fn falls(&self) -> bool {
        self.runs.windows(2).any(|pair| pair[1].term < pair[0].term)
    }

    /// The last index up to which both logs hold the same entries.
    pub fn same_through(&self, other: &Self) -> Index {
        if Arc::ptr_eq(&self.runs, &other.runs) {
            return self.last_index();
        }
        let mut end = 0;
        for (run, other_run) in self.runs.iter().zip(other.runs.iter()) {
            if !run.has_same_term_and_kind(other_run) {
                break;
            }
            end += run.count.min(other_run.count);
            if run.count != other_run.count {
                break;
            }
        }
        Index(end)
    }

    /// The shortest spelling, with repeat counts: `[1n 1x40 2]`.
    pub fn folded(&self) -> String {
        let words: Vec<_> = self.runs.iter().map(EntryRun::text).collect();
        format!("[{}]", words.join(" "))
    }

    /// Whether a log holds exactly these entries, from its first retained entry.
    pub fn is_of(&self, log: &RaftLog) -> bool {
        let retained_entries = log.last_index().above(log.first_index().prev());
        let expected =
            self.runs.iter().flat_map(|run| (0..run.count).map(|_| (run.term, run.kind)));
        let actual = log.iter().map(|entry| (entry.term, EntryKind::from_payload(entry.payload)));
        self.entries == retained_entries && expected.eq(actual)
    }
}

impl std::fmt::Display for LogLiteral {
    /// Every entry, as in `[1 1 2n]`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("[")?;
        let mut separator = "";
        for run in self.runs.iter() {
            let suffix = run.kind.suffix();
            for _ in 0..run.count {
                write!(f, "{separator}{}{suffix}", run.term)?;
                separator = " ";
            }
        }
        f.write_str("]")
    }
}
