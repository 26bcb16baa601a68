//! Describes the receiver's steps for `AppendEntries` and `RequestVote`, numbered as in Figure 2, up to the one that
//! fails.
//!
//! With a rule off, a server may accept a request that fails a check. So each row compares the actual values, instead
//! of inferring the check's result from the reply.

use super::Importance::{Change, Decisive, Detail, Routine};
use super::{Delivery, RpcRow};
use crate::raft::ids::Index;
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::node::event::words::{compared, entries, place};
use crate::raft::node::event::{AppendDenial, VoteDenial};
use crate::raft::transport::AppendEntries;
use crate::sim::explain::wording::removed::{Deletion, truncated_range};

/// Describes how the receiver handled an append. Returns `None` if it ignored the request.
pub(super) fn append_entries(
    delivery: &Delivery<'_>,
    append: &AppendEntries,
) -> Option<Vec<RpcRow>> {
    let receiver = delivery.envelope.to;
    let LogPosition { index, term } = append.prev;
    let verdict = delivery.find(|event| match event {
        Event::Acknowledged { .. } => Some(Ok(())),
        Event::AppendRefused { why, .. } => Some(Err(why)),
        _ => None,
    })?;
    let mismatch = match verdict {
        Ok(()) => return Some(accepted_append(delivery, append)),
        Err(AppendDenial::StaleTerm { .. }) => return Some(vec![failed_term_check(delivery)]),
        Err(AppendDenial::TooShort { last: Index::ZERO }) => {
            format!("{receiver} has no #{index}: its log is empty")
        }
        Err(AppendDenial::TooShort { last }) => {
            format!("{receiver} has no #{index}: its log ends at #{last}")
        }
        Err(AppendDenial::Conflict { mine }) => {
            format!("{receiver}'s #{index} has term {mine}, not {term}")
        }
    };
    Some(vec![passed_term_check(delivery), warning("2", mismatch)])
}

fn warning(number: &'static str, text: String) -> RpcRow {
    RpcRow::step(number, Decisive, text).warning()
}

fn failed_term_check(delivery: &Delivery<'_>) -> RpcRow {
    let term = delivery.envelope.term;
    let current = delivery.before.hard_state().term;
    warning("1", format!("term {term} < {}'s currentTerm {current}", delivery.envelope.to))
}

fn passed_term_check(delivery: &Delivery<'_>) -> RpcRow {
    let term = delivery.envelope.term;
    if term < delivery.before.hard_state().term {
        return warning("1", format!("{}, but it goes on", failed_term_check(delivery).text));
    }
    RpcRow::step("1", Routine, format!("term {term} is current"))
}

fn accepted_append(delivery: &Delivery<'_>, append: &AppendEntries) -> Vec<RpcRow> {
    let term_check = passed_term_check(delivery);
    let log_check = passed_log_check(delivery, append.prev);
    let mut rows = if term_check.is_warning || log_check.is_warning {
        vec![term_check, log_check]
    } else {
        // In a repair, the match is what the leader has been searching for.
        let is_repair = delivery.has(|event| matches!(event, Event::Truncated { .. }));
        let importance = if is_repair { Change } else { Detail };
        vec![RpcRow::step(
            "1-2",
            importance,
            format!("{}, and {}", term_check.text, log_check.text),
        )]
    };
    if append.entries.is_empty() {
        rows.push(RpcRow::step("3-4", Routine, "a heartbeat has no entries to add".to_owned()));
    } else {
        rows.push(deletion_row(delivery, append));
        let mut events = delivery.step.events.iter();
        let committed =
            events.find_map(|it| Deletion::by_event(delivery.step.run, it)?.committed_clause());
        rows.extend(committed.map(|text| warning("3", text)));
        rows.push(append_row(delivery));
    }
    rows.push(commit_row(delivery, append));
    // No step failed, so mark the most important row as decisive. On a tie, take the first.
    if let Some(row) = rows.iter_mut().rev().max_by_key(|row| row.importance) {
        row.importance = Decisive;
    }
    rows
}

fn passed_log_check(delivery: &Delivery<'_>, prev: LogPosition) -> RpcRow {
    let receiver = delivery.envelope.to;
    let LogPosition { index, term } = prev;
    let text = match delivery.before.log().term_at(index) {
        _ if index == Index::ZERO => "index 0 always matches".to_owned(),
        None => format!("#{index} is in {receiver}'s snapshot"),
        Some(mine) if mine == term => format!("{receiver} has {}", place(prev)),
        Some(mine) => {
            let text = format!("{receiver}'s #{index} has term {mine}, not {term}, but it goes on");
            return warning("2", text);
        }
    };
    RpcRow::step("2", Detail, text)
}

fn deletion_row(delivery: &Delivery<'_>, append: &AppendEntries) -> RpcRow {
    let receiver = delivery.envelope.to;
    let deleted = delivery.decisions().find_map(|(decision, event)| {
        let Event::Truncated { mine, theirs, .. } = decision else { return None };
        let (from, last) = truncated_range(event, &delivery.step.after)?;
        let deletes = format!("{receiver} deletes {}", entries(from, last));
        Some(if mine == theirs {
            format!("no entry conflicts, but {deletes}")
        } else {
            format!("#{from} has term {mine}, not {theirs}: {deletes}")
        })
    });
    if let Some(text) = deleted {
        warning("3", text)
    } else if let Some(conflict) = delivery.before.log().compare(&append.entries).conflict {
        warning("3", format!("{} conflicts, but {receiver} keeps it", place(conflict)))
    } else {
        RpcRow::step("3", Routine, "no entry conflicts".to_owned())
    }
}

fn append_row(delivery: &Delivery<'_>) -> RpcRow {
    let action = delivery.find(|event| match event {
        Event::Taken { first, last, .. } => Some(format!("appends {}", entries(first, last))),
        Event::AlreadyHeld { first, last, .. } => {
            Some(format!("already has {}", entries(first, last)))
        }
        _ => None,
    });
    let action = action.as_deref().unwrap_or("appends nothing");
    RpcRow::step("4", Change, format!("{} {action}", delivery.envelope.to))
}

fn last_new_index(append: &AppendEntries) -> Index {
    append.entries.last_index().unwrap_or(append.prev.index)
}

/// Step 5. The formula is shown only where it explains what the node did.
fn commit_row(delivery: &Delivery<'_>, append: &AppendEntries) -> RpcRow {
    let old = delivery.before.commit_index();
    let new = delivery.find(|event| match event {
        Event::Commit { to, .. } => Some(to),
        _ => None,
    });
    let leader_commit = append.leader_commit;
    let last_new = last_new_index(append);
    let minimum = leader_commit.min(last_new);
    let formula = format!("min({leader_commit}, {last_new}) = {minimum}");
    let text = match new {
        Some(new) if new == minimum => format!("commitIndex = {formula}"),
        Some(new) => format!("commitIndex {old} → {new}"),
        None if leader_commit <= old => {
            format!("commitIndex stays {old}: leaderCommit is {leader_commit}")
        }
        None if minimum <= old => format!("commitIndex stays {old}: {formula}"),
        None => format!("commitIndex stays {old}"),
    };
    RpcRow::step("5", if new.is_some() { Change } else { Routine }, text)
}

/// Describes how the receiver handled a vote request. Returns `None` if it ignored the request.
pub(super) fn request_vote(delivery: &Delivery<'_>) -> Option<Vec<RpcRow>> {
    let candidate = delivery.envelope.from;
    let voter = delivery.envelope.to;
    let term_check = || passed_term_check(delivery);
    let vote_check = || match delivery.vote_in_term() {
        None => RpcRow::step("2", Detail, format!("votedFor is null, so {voter} is free to vote")),
        Some(vote) if vote == candidate => {
            RpcRow::step("2", Change, format!("votedFor is {vote}, the same candidate"))
        }
        Some(vote) => warning("2", format!("votedFor is {vote}, but {voter} goes on")),
    };
    delivery.find(|event| match event {
        Event::VoteGranted { mine, theirs, .. } => Some(vec![
            term_check(),
            vote_check(),
            RpcRow::step("2", Decisive, compared(candidate, theirs, mine)),
            RpcRow::step("2", Detail, format!("{voter} votes for {candidate}")),
        ]),
        Event::VoteDenied { why, .. } => Some(match why {
            VoteDenial::StaleTerm { .. } => vec![failed_term_check(delivery)],
            VoteDenial::AlreadyVoted { to } => {
                vec![
                    term_check(),
                    warning("2", format!("votedFor is {to}: {voter} has already voted")),
                ]
            }
            VoteDenial::LogBehind { mine, theirs } => {
                vec![term_check(), vote_check(), warning("2", compared(candidate, theirs, mine))]
            }
        }),
        _ => None,
    })
}
