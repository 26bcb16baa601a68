//! Rules for committing, applying and answering clients (§5.3, §5.4.2, §8), one function per rule.
//!
//! The state machine is a map from bytes to bytes, and its result is the client's answer.

use super::elections::is_same_set;
use super::replication::matched_append;
use super::state::{Asked, Role, Server, Verdict};
use super::{joint, majority, reads, snapshots};
use granary::cluster::event::{Outcome, Refusal, Retry, UnknownReason};
use granary::command::{Command, SumError};
use granary::ids::{Index, NodeSet};
use granary::log::wire;
use granary::node::event::{CommitCause, CommitHold};
use std::collections::BTreeMap;

/// A no-op's payload.
pub const NOOP: [u8; 1] = [3];

/// A leader commits up to an entry from its own term that is on a majority of disks. A follower commits as far as its
/// leader says, but not beyond what the append has checked. Nothing else raises `commitIndex` (Figure 2).
#[deny(clippy::wildcard_enum_match_arm)]
pub fn commit(s: &mut Server, from: u64, to: u64, by: CommitCause) -> Verdict {
    demand!(
        from == s.commit && to > from && to <= s.memory.last_index(),
        "s{} commits from {from} to {to}, but has committed {} of {}",
        s.id,
        s.commit,
        s.memory.last_index()
    );
    match by {
        CommitCause::Counted { term, current, holders, needed, joint } => {
            let there = s.memory.term_at(to).unwrap_or_default();
            demand!(
                s.role == Role::Leader && there == term.0 && current.0 == s.term(),
                "s{} counts holders of {to}, of term {there}, as {:?}",
                s.id,
                s.role
            );
            demand!(
                there == s.term(),
                "s{} commits {to} of term {there} by counting in term {current}",
                s.id
            );
            is_same_set(s, holders, &s.holders(to))?;
            demand!(
                s.is_majority(&s.holders(to)),
                "s{} commits {to}, which {holders} of {:?} hold",
                s.id,
                s.sets()
            );
            majority::is_told_truly(s.sets(), &s.holders(to), needed, joint)?;
        }
        CommitCause::Told { leader } => {
            let told = if let Some(covered) = snapshots::heard(s) {
                covered
            } else {
                let append = matched_append(s)?;
                append.commit.min(append.reaches())
            };
            demand!(
                s.heard(leader.0).is_ok() && to == told,
                "s{} commits up to {to}, but was told {told}",
                s.id
            );
        }
        other => panic!("the second Raft does not know {other:?}"),
    }
    let outgoing = s.outgoing().to_vec();
    s.commit = to;
    if s.role == Role::Leader && s.outgoing().is_empty() {
        s.duties.farewells.extend(outgoing.into_iter().filter(|id| *id != s.id));
    }
    Ok(())
}

/// A leader may not commit an entry that only a minority has. An entry from an earlier term must wait for one from the
/// leader's own term, however many copies it has (§5.4.2).
#[deny(clippy::wildcard_enum_match_arm)]
pub fn hold_commit(
    s: &Server,
    index: u64,
    term: u64,
    holders: NodeSet,
    why: CommitHold,
) -> Verdict {
    let there = s.memory.term_at(index).unwrap_or_default();
    is_same_set(s, holders, &s.holders(index))?;
    let is_held = s.is_majority(&s.holders(index));
    let is_true = match why {
        CommitHold::Minority { needed, joint } => {
            majority::is_told_truly(s.sets(), &s.holders(index), needed, joint)?;
            !is_held
        }
        CommitHold::OldTerm { current } => is_held && there < s.term() && current.0 == s.term(),
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(
        s.role == Role::Leader && there == term && index > s.commit && is_true,
        "s{} does not commit {index} ({why:?}), but has no such reason",
        s.id
    );
    Ok(())
}

/// Committed entries are applied in log order, each once (Figure 2). The leader's result is the client's answer (§5.3).
pub fn apply(s: &mut Server, first: u64, last: u64) -> Verdict {
    demand!(
        first == s.applied + 1 && last >= first && last <= s.commit,
        "s{} applies {first} to {last}, but has applied {} and committed {}",
        s.id,
        s.applied,
        s.commit
    );
    joint::is_ended_if_due(s)?;
    for index in first..=last {
        let Some(entry) = s.memory.entry(index).cloned() else {
            return Err(format!("s{} applies {index}, which it does not have", s.id));
        };
        let outcome = execute(s, index, &entry.payload);
        let mut waiting = std::mem::take(&mut s.waiting);
        waiting.retain(|request, (at, term)| {
            if *at == index {
                let outcome = if *term == entry.term {
                    outcome.clone()
                } else {
                    Outcome::Unknown(UnknownReason::StoppedLeading)
                };
                s.duties.answers.insert(*request, outcome);
            }
            *at != index
        });
        s.waiting = waiting;
    }
    s.applied = last;
    Ok(())
}

/// Rebuilds the map and the sessions from all applied entries, without answering any client.
pub fn execute_anew(s: &mut Server) {
    s.store.clear();
    s.done.clear();
    s.sums.clear();
    let retries = std::mem::take(&mut s.duties.retries);
    let failed_increments = std::mem::take(&mut s.duties.failed_increments);
    for (index, entry) in (1..).zip(s.memory.first(s.applied).to_vec()) {
        execute(s, index, &entry.payload);
    }
    s.duties.retries = retries;
    s.duties.failed_increments = failed_increments;
}

/// Applies an entry, and returns the client's answer. A numbered command runs only once, but a repeated read is evaluated
/// again (§8, diss. 6.3).
pub fn execute(s: &mut Server, index: u64, payload: &[u8]) -> Outcome {
    let outcome = execute_once(s, index, payload);
    if let Outcome::Sum { sum: Err(why), done_by: None } = outcome {
        s.duties.failed_increments.insert(index, why);
    }
    outcome
}

fn execute_once(s: &mut Server, index: u64, payload: &[u8]) -> Outcome {
    let Some(serial) = wire::serial_of(payload) else {
        return execute_command(&mut s.store, payload);
    };
    let before = s.done.get(&serial.client).copied();
    let Some((number, by)) = before.filter(|(number, _)| serial.number <= *number) else {
        s.done.insert(serial.client, (serial.number, index));
        let outcome = execute_command(&mut s.store, payload);
        match outcome {
            Outcome::Sum { sum, .. } => s.sums.insert(serial.client, sum),
            _ => s.sums.remove(&serial.client),
        };
        return outcome;
    };
    let (done_by, index) = (Index(by), Index(index));
    s.duties.retries.push(Retry { serial, index, done_by, again: false });
    if serial.number < number {
        Outcome::Refused(Refusal::Outdated(number))
    } else if matches!(wire::decode_command(payload), Ok(Command::Get { .. })) {
        execute_command(&mut s.store, payload)
    } else if let Some(sum) = s.sums.get(&serial.client) {
        Outcome::Sum { sum: *sum, done_by: Some(done_by) }
    } else {
        Outcome::Repeated(done_by)
    }
}

fn execute_command(store: &mut BTreeMap<Vec<u8>, Vec<u8>>, payload: &[u8]) -> Outcome {
    match wire::decode_command(payload) {
        Ok(Command::Set { key, value }) => {
            store.insert(key.to_vec(), value.to_vec());
            Outcome::Ok
        }
        Ok(Command::Delete { key }) => {
            store.remove(key);
            Outcome::Ok
        }
        Ok(Command::Get { key }) => {
            store.get(key).map_or(Outcome::Absent, |value| Outcome::Value(value.as_slice().into()))
        }
        Ok(Command::Increment { key, by }) => {
            let text = store.get(key).map_or("0".into(), |value| String::from_utf8_lossy(value));
            let sum = match text.parse::<i64>() {
                Ok(old) => {
                    i64::try_from(i128::from(old) + i128::from(by)).or(Err(SumError::Overflow))
                }
                Err(_) => Err(SumError::NotAnInteger),
            };
            store.extend(sum.map(|sum| (key.to_vec(), sum.to_string().into_bytes())));
            Outcome::Sum { sum, done_by: None }
        }
        Ok(other) => panic!("the second Raft does not know {other:?}"),
        Err(_) => Outcome::Ok,
    }
}

/// When a leader steps down, the outcome of its waiting requests is unknown.
pub fn stopped_leading(s: &mut Server) {
    reads::stopped(s, UnknownReason::StoppedLeading);
    for request in std::mem::take(&mut s.waiting).into_keys() {
        let unknown = Outcome::Unknown(UnknownReason::StoppedLeading);
        s.duties.answers.insert(request, unknown);
    }
}

/// Checks the refusal of a request that had no effect. A server that does not lead names the leader it knows (§8).
pub fn refuse(s: Option<&Server>, asked: &Asked, outcome: &Outcome, leaders: usize) -> Verdict {
    let is_true = match (outcome, s) {
        (Outcome::Refused(Refusal::NotLeader(leader)), Some(s)) => {
            s.up && s.role != Role::Leader && leader.map(|node| node.0) == s.leader
        }
        (Outcome::Refused(Refusal::Transferring(to)), Some(s)) => s.transfer == Some(to.0),
        (Outcome::Refused(Refusal::Down), Some(s)) => !s.up,
        (Outcome::Refused(Refusal::NoLeader), None) => leaders == 0,
        _ => false,
    };
    demand!(
        is_true,
        "a client that asked s{} for {:?} heard {outcome:?}, and nothing was done for it",
        asked.node.unwrap_or_default(),
        asked.what
    );
    Ok(())
}
