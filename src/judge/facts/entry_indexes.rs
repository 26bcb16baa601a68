//! Entries whose index fields disagree with their positions in an append. A follower may store such an entry at either
//! index, so it proves less about the follower's log.

use super::accusation::Accusation;
use super::logs::Position;
use super::{CheckResult, TraceFacts};
use crate::judge::mistakes::Mistake;
use crate::judge::record::{Index, NameId, RequestBody, TraceLine};
use crate::raft::node::RuleName as Rule;
use crate::sim::check::Invariant;

/// An entry whose index field disagrees with its position. Both indexes are in the trace's numbering.
#[derive(Clone, Copy, Debug)]
pub struct MisplacedEntry {
    pub sender: NameId,
    pub own_index: Index,
    pub prev_index: Index,
}

impl TraceFacts {
    /// The last entry of an append according to its index field, if that is lower than its position implies.
    pub(super) fn end_by_index_field(&mut self, body: &RequestBody) -> Option<Position> {
        let last = body.entries.last()?;
        let own_index = last.index.filter(|index| *index > 0)?;
        let expected_index = body.index? + body.count?;
        self.coverage.has_entry_indexes |= own_index == expected_index;
        if own_index >= expected_index || !self.coverage.has_entry_indexes {
            return None;
        }
        Some(Position::new(self.numbering.index(own_index), last.term?))
    }

    /// Handles a server that sends a different command at `position` than `first_line` did. If the entry in
    /// `first_line` was misplaced, accuses the sender of that line instead: its command may never have been at
    /// `position` in any log.
    pub(super) fn check_misplaced_entry(
        &self,
        id: NameId,
        position: Position,
        first_line: TraceLine,
    ) -> CheckResult {
        let Some(misplaced) = self.commits.misplaced.get(&(position.index, position.term)) else {
            return Ok(());
        };
        let MisplacedEntry { sender, own_index, prev_index } = *misplaced;
        let index = self.numbering.written(position.index);
        let text = format!(
            "an append after #{prev_index} has an entry with index {own_index} where #{index} belongs"
        );
        let verdict = self
            .bare_verdict(sender, "sends entries that do not follow prevLogIndex")
            .suspecting(first_line, text)
            .citing(self.line, format!("{} sends a different entry as #{index}", self.names.of(id)))
            .blaming([Invariant::LogMatching])
            .blaming([Rule::LeaderKeepsItsLog]);
        Err(Accusation::certain(verdict).caused_by(Mistake::EntriesOutOfPlace).into())
    }

    /// Marks the trace as unclear if an entry's index field disagrees with its position in the append, because the
    /// judge cannot tell at which index the entry belongs.
    pub(super) fn record_unclear_entry_indexes(&mut self, body: &RequestBody) {
        let prev = body.index.unwrap_or(0);
        for (entry, expected_index) in body.entries.iter().zip(prev + 1..) {
            if let Some(index) = entry.index
                && index > 0
                && index != expected_index
            {
                let why = format!(
                    "an entry of this append has index {index}, which does not follow from prev_index {prev}; if that \
                     field of an entry means something else, skip it with --field index=ignore"
                );
                self.coverage.record_unclear(self.line, why);
                return;
            }
        }
    }
}
