//! Rules for log replication (§5.3), as pure functions. The log itself only carries out their verdicts.

use super::{RuleName, Rules};
use crate::raft::ids::{Index, Term};
use crate::raft::log::{LogPosition, RaftLog, raft_log::LogComparison};
use crate::raft::node::event::AppendDenial;
use crate::raft::node::role::Role;
use crate::raft::node::settings::Backtrack;
use crate::raft::transport::AppendOutcome;
use std::cmp::Ordering;

/// Whether a node in this role takes a client's command into its log (`only-leader-appends`).
pub fn may_append(rules: Rules, role: Role) -> bool {
    role == Role::Leader || !rules.is_on(RuleName::OnlyLeaderAppends)
}

/// The index from which a new leader truncates its own log: `None`, unless `leader-keeps-its-log` is off.
pub fn cut_on_election(rules: Rules, commit: Index, last: Index) -> Option<Index> {
    if rules.is_on(RuleName::LeaderKeepsItsLog) || commit >= last {
        return None;
    }
    Some(commit.next())
}

/// The consistency check of an append, given the follower's term at `prev` and its last index (`entries-follow-match`).
pub fn append_matches(
    rules: Rules,
    prev: LogPosition,
    term_at_prev: Option<Term>,
    last: Index,
) -> Result<(), AppendDenial> {
    match term_at_prev {
        None => Err(AppendDenial::TooShort { last }),
        Some(mine) if mine != prev.term && rules.is_on(RuleName::EntriesFollowMatch) => {
            Err(AppendDenial::Conflict { mine })
        }
        Some(_) => Ok(()),
    }
}

/// How a follower changes its log for an append that passed the consistency check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Splice {
    /// Remove from here on.
    pub cut_from: Option<Index>,
    /// Write the arriving entries from here on; `None`: nothing is written.
    pub write_from: Option<Index>,
    /// Whether to restore the old entries beyond the written ones. Set only with `conflict-removes-suffix` off.
    pub keep_tail: bool,
}

/// How arriving entries change a log (`truncate-only-on-conflict`, `conflict-replaced`, `conflict-removes-suffix`).
/// `last` is the log's last index, `arriving_last` that of the entries.
pub fn splice(
    rules: Rules,
    comparison: LogComparison,
    last: Index,
    arriving_last: Index,
) -> Splice {
    let Some(conflict) = comparison.conflict else {
        let held_through = comparison.held_through;
        let mut splice = Splice { cut_from: None, write_from: None, keep_tail: false };
        if last > held_through && !rules.is_on(RuleName::TruncateOnlyOnConflict) {
            splice.cut_from = Some(held_through.next());
        }
        if arriving_last > held_through {
            splice.write_from = Some(held_through.next());
        }
        return splice;
    };
    if !rules.is_on(RuleName::ConflictReplaced) {
        return Splice { cut_from: None, write_from: None, keep_tail: false };
    }
    let keep_tail = !rules.is_on(RuleName::ConflictRemovesSuffix) && last > arriving_last;
    Splice { cut_from: Some(conflict.index), write_from: Some(conflict.index), keep_tail }
}

/// The conflict hint in a rejection, which saves the leader round trips (end of §5.3).
pub fn refusal_hint(log: &RaftLog, prev: Index) -> AppendOutcome {
    match log.term_at(prev) {
        None => AppendOutcome::Refused {
            conflict_term: Term::ZERO,
            conflict_first: log.last_index().next(),
        },
        Some(conflict_term) => {
            AppendOutcome::Refused { conflict_term, conflict_first: log.first_of_run(prev) }
        }
    }
}

/// A rejected append, as the leader sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AppendRejection {
    /// The index that did not match.
    pub prev: Index,
    /// The follower's term there; 0 where its log is too short.
    pub conflict_term: Term,
    /// The follower's first index with `conflict_term`, or its last index + 1 if its log is too short.
    pub conflict_first: Index,
}

/// The `nextIndex` to try after a rejection (`next-backs-off`); it is lower than the one that failed.
///
/// The result stays above `match_index`, unless the follower rejected an entry that it had acknowledged. Then either
/// the rejection is stale or the follower has lost its disk. Going back one more index tells which, because a follower
/// with an intact log accepts that append.
pub fn back_off(
    rules: Rules,
    backtrack: Backtrack,
    rejection: AppendRejection,
    match_index: Index,
    log: &RaftLog,
) -> Index {
    if !rules.is_on(RuleName::NextBacksOff) {
        return rejection.prev.next();
    }
    let hinted_next = match backtrack {
        Backtrack::One => rejection.prev,
        Backtrack::Term if rejection.conflict_term == Term::ZERO => rejection.conflict_first,
        // Resume after the leader's last entry from the conflicting term, or else at the follower's first one.
        Backtrack::Term => {
            log.last_of_term(rejection.conflict_term).map_or(rejection.conflict_first, Index::next)
        }
    };
    let highest_next = rejection.prev;
    let lowest_next = match rejection.prev.cmp(&match_index) {
        Ordering::Greater => match_index.next(),
        Ordering::Equal => match_index,
        Ordering::Less => Index::FIRST,
    };
    hinted_next.min(highest_next).max(lowest_next)
}

/// The initial `matchIndex` of each follower under a new leader (`match-starts-unknown`).
pub fn match_at_election(rules: Rules, last: Index) -> Index {
    if rules.is_on(RuleName::MatchStartsUnknown) { Index::ZERO } else { last }
}

/// Whether a leader may doubt a follower's `matchIndex`, and so act on a rejection at or below it. With
/// `match-starts-unknown` off, the leader ignores such rejections, so its wrong initial `matchIndex` is never
/// corrected.
pub fn may_doubt(rules: Rules) -> bool {
    rules.is_on(RuleName::MatchStartsUnknown)
}

/// A follower's `matchIndex` after it has acknowledged `ack_index` (`match-never-back`).
pub fn match_after_ack(rules: Rules, match_index: Index, ack_index: Index) -> Index {
    if rules.is_on(RuleName::MatchNeverBack) { match_index.max(ack_index) } else { ack_index }
}

/// Whether entries that were sent before are sent again (`appends-retried`).
pub fn may_retry(rules: Rules) -> bool {
    rules.is_on(RuleName::AppendsRetried)
}

/// How far an acknowledgement reaches, for an append that checked the log up to `checked` (`ack-what-was-checked`).
pub fn acknowledged_through(rules: Rules, checked: Index, last: Index) -> Index {
    if rules.is_on(RuleName::AckWhatWasChecked) { checked } else { last }
}

/// Whether an acknowledgement waits until the entries it covers are on disk (`ack-after-sync`).
pub fn ack_waits_for_disk(rules: Rules) -> bool {
    rules.is_on(RuleName::AckAfterSync)
}

/// The leader's own `matchIndex` (`own-disk-counts-like-any`).
pub fn own_match(rules: Rules, durable: Index, last: Index) -> Index {
    if rules.is_on(RuleName::OwnDiskCountsLikeAny) { durable } else { last }
}

/// The log that a restarted node begins with (`log-survives-crash`). A snapshot survives either way.
pub fn log_after_crash(rules: Rules, recovered: RaftLog) -> RaftLog {
    let survives = rules.is_on(RuleName::LogSurvivesCrash);
    if survives { recovered } else { RaftLog::starting_after(recovered.base()) }
}
