//! Rules for committing, applying and answering clients (§5.3, §5.4.2, §8), as pure functions.

use super::{RuleName, Rules};
use crate::raft::ids::{Index, Term};
use crate::raft::node::Tally;
use crate::raft::node::event::CommitHold;
use crate::raft::node::role::Role;
use std::cmp::Ordering;

/// The input of [`commit_by_counting`]: facts about the entry that a leader tries to commit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CountFacts {
    /// The entry's term.
    pub entry_term: Term,
    /// The leader's term.
    pub current: Term,
    /// The voters that have it on disk.
    pub copies: Tally,
}

/// Whether a leader may commit an entry, and all before it, by counting copies (`commit-own-term-only`).
#[inline(always)]
pub fn commit_by_counting(rules: Rules, facts: CountFacts) -> Result<(), CommitHold> {
    let copies = facts.copies;
    if !copies.is_enough() {
        return Err(CommitHold::Minority { needed: copies.needed(), joint: copies.joint() });
    }
    if facts.entry_term != facts.current && rules.is_on(RuleName::CommitOwnTermOnly) {
        return Err(CommitHold::OldTerm { current: facts.current });
    }
    Ok(())
}

/// How far a follower may commit, given its leader's commit index (`commit-within-match`). `checked` is the last index that
/// the append verified, and `last` is the end of the follower's log.
pub fn commit_as_told(rules: Rules, leader_commit: Index, checked: Index, last: Index) -> Index {
    let limit = if rules.is_on(RuleName::CommitWithinMatch) { checked } else { last };
    leader_commit.min(limit)
}

/// The new commit index, or `None` if it does not change (`commit-never-back`).
pub fn commit_after(rules: Rules, current: Index, proposed: Index) -> Option<Index> {
    let moves_back = proposed < current && !rules.is_on(RuleName::CommitNeverBack);
    if proposed > current || moves_back { Some(proposed) } else { None }
}

/// Whether a new leader begins its term with a no-op (`new-leader-noop`). `is_enabled` is the `noop` setting.
pub fn begins_with_noop(rules: Rules, is_enabled: bool) -> bool {
    is_enabled && rules.is_on(RuleName::NewLeaderNoop)
}

/// How far entries may reach the state machine (`apply-only-committed`).
pub fn apply_through(rules: Rules, commit: Index, last: Index) -> Index {
    if rules.is_on(RuleName::ApplyOnlyCommitted) { commit.min(last) } else { last }
}

/// Whether the store has already seen a command from a client session.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SerialCheck {
    New,
    /// A retry of the last applied command.
    Repeated,
    /// A later command has been applied, so the client already has the answer to this one.
    Outdated,
}

/// Classifies a command by its serial number and the last one applied for its client (`retry-applies-once`).
pub fn novelty(rules: Rules, last_applied: Option<u64>, serial: u64) -> SerialCheck {
    match last_applied {
        Some(last) if rules.is_on(RuleName::RetryAppliesOnce) => match serial.cmp(&last) {
            Ordering::Greater => SerialCheck::New,
            Ordering::Equal => SerialCheck::Repeated,
            Ordering::Less => SerialCheck::Outdated,
        },
        _ => SerialCheck::New,
    }
}

/// When a client hears the outcome of its command.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AnswerTime {
    /// Once its entry is committed and applied.
    Applied,
    /// As soon as its entry is in the leader's log.
    Appended,
}

/// When a client hears the outcome of its command (`answer-when-committed`).
pub fn answer_time(rules: Rules) -> AnswerTime {
    if rules.is_on(RuleName::AnswerWhenCommitted) {
        AnswerTime::Applied
    } else {
        AnswerTime::Appended
    }
}

/// Whether a leader may start a read: only once it has committed an entry from its own term, and so knows everything
/// that earlier leaders committed (`reads-after-own-commit`).
pub fn knows_what_is_committed(rules: Rules, commit_term: Term, current_term: Term) -> bool {
    commit_term == current_term || !rules.is_on(RuleName::ReadsAfterOwnCommit)
}

/// Whether a node may answer a read from its own store at once. Only a leader with `reads-are-current` off may.
pub fn may_read_locally(rules: Rules, role: Role) -> bool {
    role == Role::Leader && !rules.is_on(RuleName::ReadsAreCurrent)
}
