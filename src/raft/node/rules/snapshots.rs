//! Rules for taking and installing snapshots (§7), as pure functions.

use super::{RuleName, Rules};
use crate::raft::ids::{Index, Term};
use crate::raft::log::{LogPosition, Members};

/// What a follower knows when a snapshot arrives.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SnapshotFacts {
    /// The last entry that the snapshot covers.
    pub last: LogPosition,
    /// How far the follower knows the log to be committed.
    pub commit: Index,
    /// The term of the follower's entry at `last.index`, if it has one.
    pub term_there: Option<Term>,
}

/// What a follower does with a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SnapshotVerdict {
    /// Ignore the snapshot: the follower has already committed everything that it covers.
    Older,
    /// Keep the log, which has the snapshot's last entry, and commit up to that entry.
    Held,
    /// Replace the log and the store.
    Install {
        /// Whether to keep the entries after the snapshot. Set only with `snapshot-replaces-conflict` off.
        keeps_rest: bool,
    },
}

/// How a follower treats a snapshot (`older-snapshot-ignored`, `snapshot-keeps-matching-suffix`,
/// `snapshot-replaces-conflict`).
pub fn receive(rules: Rules, facts: SnapshotFacts) -> SnapshotVerdict {
    let SnapshotFacts { last, commit, term_there } = facts;
    let is_older = last.index <= commit;
    let matches_log = term_there == Some(last.term);
    if is_older && rules.is_on(RuleName::OlderSnapshotIgnored) {
        SnapshotVerdict::Older
    } else if matches_log && !is_older && rules.is_on(RuleName::SnapshotKeepsMatchingSuffix) {
        SnapshotVerdict::Held
    } else {
        let keeps_rest = !matches_log && !rules.is_on(RuleName::SnapshotReplacesConflict);
        SnapshotVerdict::Install { keeps_rest }
    }
}

/// The members to store in a snapshot: those as of its last entry. With `snapshot-keeps-members` off, the log's
/// membership changes are ignored.
pub fn members(rules: Rules, at_last_entry: Members, before_log: Members) -> Members {
    let has_no_initial_members = before_log.voters.is_empty();
    if rules.is_on(RuleName::SnapshotKeepsMembers) || has_no_initial_members {
        at_last_entry
    } else {
        before_log
    }
}

/// Whether a snapshot contains the client sessions (`snapshot-keeps-sessions`).
pub fn keeps_sessions(rules: Rules) -> bool {
    rules.is_on(RuleName::SnapshotKeepsSessions)
}
