//! Converts between a trace's log indexes and the judge's. Depending on the program, an empty log ends at -1, 0 or 1,
//! and vote requests may count differently from appends.

use super::logs::Position;
use crate::judge::record::{Index, Term};
use std::ops::RangeInclusive;

/// The possible last indexes of an empty log. The one that a trace uses is its *origin*.
const ORIGINS: RangeInclusive<Index> = -1..=1;

/// Learns the numbering from the first messages, and turns the trace's indexes into ones that begin at 1.
#[derive(Clone, Copy, Debug, Default)]
pub struct Numbering {
    /// The last index of an empty log in vote requests, and in appends.
    vote_origin: Option<Index>,
    append_origin: Option<Index>,
    /// The first commit index in the trace, capped at the highest value that can mean "nothing is committed".
    first_commit: Option<Index>,
    /// Whether a vote request has shown which of the two origins applies to vote requests.
    pub is_settled: bool,
}

impl Numbering {
    pub fn learn_from_vote(&mut self, index: Index, term: Term) {
        let is_empty = (term <= 0 || index <= 0) && ORIGINS.contains(&index);
        if self.vote_origin.is_none() && !is_empty {
            self.append_origin.get_or_insert(0);
        }
        self.vote_origin.get_or_insert(if is_empty { index } else { 0 });
    }

    pub fn learn_from_append(&mut self, prev_index: Index, prev_term: Term, entry_count: i64) {
        let vote_origin = *self.vote_origin.get_or_insert(0);
        // Heartbeats often leave these fields at 0, whatever the numbering is.
        if entry_count > 0 {
            let is_first = prev_term <= 0 && ORIGINS.contains(&prev_index);
            self.append_origin.get_or_insert(if is_first { prev_index } else { vote_origin });
        }
    }

    /// Returns a copy in which vote requests use the origin of appends; `None` if they already do, or if `is_settled`.
    pub fn alternative(self) -> Option<Self> {
        let differs = !self.is_settled
            && self.append_origin.is_some()
            && self.vote_origin != self.append_origin;
        if differs { Some(Self { vote_origin: self.append_origin, ..self }) } else { None }
    }

    fn origin(self) -> Index {
        self.append_origin.or(self.vote_origin).unwrap_or(0)
    }

    /// Converts an index of an append or its reply.
    pub fn index(self, index: Index) -> Index {
        index - self.origin()
    }

    /// Converts the last entry of a vote request.
    pub fn candidate(self, index: Index, term: Term) -> Position {
        Position::new(index - self.vote_origin.unwrap_or(0), term)
    }

    /// Converts a commit index. Its initial value shows its meaning. If it starts at 0 although the first entry is #0, it
    /// counts entries. If it starts at 1 while the log is empty, it is the index of the next entry to commit.
    pub fn commit(&mut self, index: Index, is_log_empty: bool) -> Index {
        let first = *self.first_commit.get_or_insert(index.min(Index::from(is_log_empty)));
        let commit_origin = self.origin().max(first);
        index - commit_origin
    }

    /// Converts the index of an `apply` line. A state machine counts from 1, even if the log does not.
    pub fn applied(self, index: Index) -> Index {
        index - self.origin().max(0)
    }

    /// Converts an index back to the trace's numbering.
    pub fn written(self, index: Index) -> Index {
        index + self.origin()
    }

    /// `#4 of term 1`.
    pub fn entry(self, entry: Position) -> String {
        format!("#{} of term {}", self.written(entry.index), entry.term)
    }

    /// `a log up to #4 of term 1`.
    pub fn log(self, log: Position) -> String {
        match log {
            Position::EMPTY => "an empty log".to_owned(),
            _ => format!("a log up to {}", self.entry(log)),
        }
    }
}
