//! Rules for log replication (§5.3), for leaders and followers, one function per rule.
//!
//! This includes what replies do to `matchIndex` and `nextIndex`. [`super::commit`] and [`super::sending`] build on them.

use super::disk;
use super::elections::{is_append_of_its_term, owe, owe_with_term};
use super::sending::Occasion;
use super::snapshots;
use super::state::{Body, Entry, Follower, Needs, Role, Server, Verdict, place};
use granary::log::LogPosition;
use granary::node::event::{AckIgnoreReason, AppendDenial, Implausible};
use granary::node::settings::Backtrack;

/// Without pipelining, this many rejected appends in a row show that the follower has lost an entry that it acknowledged. If
/// more retries fit in the shortest election timeout, it takes that many.
const REJECTIONS_OF_A_LOST_DISK: u64 = 3;

/// The append being handled.
pub struct Append {
    pub prev_index: u64,
    pub prev_term: u64,
    pub entries: Vec<Entry>,
    pub commit: u64,
}

impl Append {
    /// The index of the append's last entry, or `prev_index` if it has none.
    pub fn reaches(&self) -> u64 {
        self.prev_index + self.entries.len() as u64
    }
}

/// A leader appends at the end of its log, in its own term: a client's command (§5.3, Figure 2), or its initial no-op (§8).
pub fn leader_appends(s: &mut Server, ends: [u64; 2], term: u64, payload: &[u8]) -> Verdict {
    demand!(
        s.role == Role::Leader && term == s.term(),
        "s{} takes an entry of term {term} into its log, but is {:?} in term {}",
        s.id,
        s.role,
        s.term()
    );
    let end = s.memory.last_index() + 1;
    demand!(
        ends == [end, end],
        "s{} puts entries at {ends:?}, but its log ends before {end}",
        s.id
    );
    s.memory.log.push(Entry { term, payload: payload.into() });
    s.duties.occasion = Some(Occasion::Appended);
    s.read_members(true);
    Ok(())
}

/// A leader appends a no-op only once, at the start of its term, and only if it is set to.
pub fn is_noop_due(s: &mut Server) -> Verdict {
    demand!(std::mem::take(&mut s.duties.noop), "s{} appends a no-op that is not due", s.id);
    Ok(())
}

/// A log is truncated only at the first index where its term differs from the append's (Figure 2).
pub fn delete_conflict(s: &mut Server, from: u64, last: u64, terms: [u64; 2]) -> Verdict {
    let append = matched_append(s)?;
    let conflict = (append.prev_index + 1..)
        .zip(&append.entries)
        .find(|(index, entry)| s.memory.term_at(*index).is_some_and(|term| term != entry.term));
    let Some((index, entry)) = conflict else {
        return Err(format!("s{} removes entries from {from} on, but none conflicts", s.id));
    };
    let mine = s.memory.term_at(index).unwrap_or_default();
    demand!(
        from == index && last == s.memory.last_index() && terms == [mine, entry.term],
        "s{} removes entries {from} to {last}, but the first conflict is at {index}",
        s.id
    );
    s.memory.log.truncate(place(index - 1));
    s.read_members(true);
    Ok(())
}

/// From a matching append, a follower takes the entries that its log lacks (Figure 2).
pub fn take_entries(s: &mut Server, first: u64, last: u64) -> Verdict {
    let append = matched_append(s)?;
    let end = s.memory.last_index();
    demand!(
        first == end + 1 && last == append.reaches() && last >= first,
        "s{} takes entries {first} to {last}, but its log ends at {end} and the append at {}",
        s.id,
        append.reaches()
    );
    agrees_through(s, &append, end)?;
    let held = place(end - append.prev_index);
    s.memory.log.extend_from_slice(&append.entries[held..]);
    s.read_members(true);
    Ok(())
}

/// An append that brings nothing new changes nothing.
pub fn already_held(s: &Server, first: u64, last: u64) -> Verdict {
    let append = matched_append(s)?;
    demand!(
        first == append.prev_index + 1 && last == append.reaches() && last >= first,
        "s{} holds {first} to {last}, but was brought others",
        s.id
    );
    agrees_through(s, &append, last)
}

/// An append is rejected if it has a lower term, or if the log has no entry with `prevLogTerm` at `prevLogIndex` (Figure
/// 2). The hint follows the end of §5.3: the conflicting term, and its first index in this log.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn refuse_append(s: &mut Server, from: u64, prev: LogPosition, why: AppendDenial) -> Verdict {
    let theirs = s.heard(from)?.term;
    let append = append_of(s, from)?;
    demand!(
        (prev.index.0, prev.term.0) == (append.prev_index, append.prev_term),
        "s{} refuses another append than it heard",
        s.id
    );
    let there = s.memory.term_at(append.prev_index);
    let end = s.memory.last_index();
    let (is_true, conflict_term, conflict_first) = match why {
        AppendDenial::StaleTerm { theirs: said, mine } => {
            let is_true = theirs < s.term() && said.0 == theirs && mine.0 == s.term();
            (is_true, 0, end + 1)
        }
        AppendDenial::TooShort { last } => (there.is_none() && last.0 == end, 0, end + 1),
        AppendDenial::Conflict { mine } => {
            let is_true = there == Some(mine.0) && mine.0 != append.prev_term;
            (is_true, mine.0, first_of_run(s, append.prev_index))
        }
        other => panic!("the second Raft does not know {other:?}"),
    };
    let is_stale = matches!(why, AppendDenial::StaleTerm { .. });
    demand!(
        is_true && (is_stale || theirs == s.term() && s.role == Role::Follower),
        "s{} refused an append of s{from} ({why:?}), but it has no such reason",
        s.id
    );
    s.settle();
    s.timer_earned |= !is_stale;
    let refusal = Body::Refusal { prev_index: append.prev_index, conflict_term, conflict_first };
    owe_with_term(s, from, refusal);
    Ok(())
}

/// A follower accepts an append that matches at `prevLogIndex` (Figure 2), and acknowledges only what the append has
/// checked. The entries must be on disk before the reply leaves.
pub fn acknowledge(s: &mut Server, to: u64, match_index: u64) -> Verdict {
    is_append_of_its_term(s, to)?;
    if let Some(covered) = snapshots::heard(s) {
        return snapshots::acknowledge(s, to, match_index, covered);
    }
    let append = matched_append(s)?;
    demand!(
        match_index == append.reaches().max(s.memory.covered),
        "s{} acknowledges up to {match_index}, but the append speaks of the log up to {}",
        s.id,
        append.reaches()
    );
    agrees_through(s, &append, match_index)?;
    let told = append.commit.min(append.reaches());
    demand!(
        s.commit >= told,
        "s{} was told that {told} is committed, and stays at {}",
        s.id,
        s.commit
    );
    s.settle();
    s.timer_earned = true;
    let needs =
        Needs { term: s.memory.term, vote: None, entries: s.memory.first(match_index).to_vec() };
    let ack = Body::Ack { prev_index: append.prev_index, match_index };
    owe(s, to, ack, needs);
    Ok(())
}

/// An acknowledgement advances the follower's `matchIndex` and `nextIndex` (Figure 2). The leader's own match index is
/// what is on its disk (dissertation 10.2.1).
pub fn match_advances(s: &mut Server, peer: u64, from: u64, to: u64) -> Verdict {
    demand!(
        s.role == Role::Leader && to > from,
        "s{} moves what s{peer} holds from {from} to {to} as {:?}",
        s.id,
        s.role
    );
    if peer == s.id {
        let durable = disk::durable_through(s);
        demand!(
            from == s.own_match && to == durable,
            "s{} counts itself up to {to}, but its disk has its log up to {durable}",
            s.id
        );
        s.own_match = to;
        return Ok(());
    }
    let claimed = acknowledged(s, peer)?;
    let known = follower(s, peer)?.matched;
    demand!(
        (from, to) == (known, claimed),
        "s{} moves what s{peer} holds from {from} to {to}, but knew {known} and heard {claimed}",
        s.id
    );
    advance_follower(s, peer, claimed)
}

/// A reply is ignored if it has a lower term, if the server does not lead, or if it says nothing new.
pub fn ack_ignored(s: &mut Server, from: u64, term: u64, why: AckIgnoreReason) -> Verdict {
    let packet = s.heard(from)?;
    demand!(
        matches!(packet.body, Body::Ack { .. } | Body::Refusal { .. } | Body::Installed { .. }),
        "s{} ignores an answer that is none",
        s.id
    );
    let is_true = match (why, packet.body) {
        (AckIgnoreReason::OldTerm, _) => packet.term < s.term(),
        (AckIgnoreReason::NoMember, _) => {
            is_to_this_leadership(s, packet.term) && !s.peers().any(|peer| peer == from)
        }
        (AckIgnoreReason::NotLeading, _) => packet.term == s.term() && s.role != Role::Leader,
        (
            AckIgnoreReason::Known,
            Body::Ack { match_index, .. } | Body::Installed { match_index },
        ) => is_to_this_leadership(s, packet.term) && match_index <= follower(s, from)?.matched,
        (AckIgnoreReason::Installing, Body::Refusal { .. }) => {
            is_to_this_leadership(s, packet.term) && follower(s, from)?.installing
        }
        (AckIgnoreReason::Overtaken, Body::Refusal { prev_index, conflict_first, .. }) => {
            is_to_this_leadership(s, packet.term)
                && !weigh_rejection(s, from, prev_index, conflict_first)?
        }
        _ => false,
    };
    demand!(
        is_true && term == packet.term,
        "s{} ignored an answer of s{from} ({why:?}), but it has no such reason",
        s.id
    );
    if why == AckIgnoreReason::Known {
        let claimed = acknowledged(s, from)?;
        return advance_follower(s, from, claimed);
    }
    s.settle();
    Ok(())
}

/// After a rejection the leader goes back by one index (Figure 2), or if so configured, past the whole conflicting term
/// (end of §5.3).
pub fn back_off(s: &mut Server, peer: u64, ends: [u64; 2], conflict_term: u64) -> Verdict {
    let [from, to] = ends;
    let packet = s.heard(peer)?;
    let Body::Refusal { prev_index, conflict_term: told, conflict_first } = packet.body else {
        return Err(format!("s{} backs off without a refusal", s.id));
    };
    demand!(
        is_to_this_leadership(s, packet.term)
            && !follower(s, peer)?.installing
            && weigh_rejection(s, peer, prev_index, conflict_first)?,
        "s{} backs off for s{peer} at a refusal that says nothing new",
        s.id
    );
    let wanted = match s.settings.backtrack {
        Backtrack::One => prev_index,
        Backtrack::Term => index_after_term(s, told).unwrap_or(conflict_first),
    };
    let next = match follower(s, peer)?.matched {
        matched if prev_index > matched => wanted.min(prev_index).max(matched + 1),
        // The follower rejects what it had acknowledged. The rejection may be the older message, so one index back is
        // enough.
        matched if prev_index == matched => matched,
        _ => wanted.min(prev_index),
    };
    demand!(
        from == prev_index + 1 && to < from && to == next && conflict_term == told,
        "s{} goes back from {from} to {to} for s{peer}, but {next} is the place to try",
        s.id
    );
    let follower = follower_mut(s, peer)?;
    follower.next = to;
    follower.probing = true;
    follower.unanswered.clear();
    follower.highest_rejected = follower.highest_rejected.max(prev_index);
    believe(follower);
    s.duties.occasion = Some(Occasion::ReplyFrom(peer));
    s.settle();
    Ok(())
}

/// A leader holds entries back only when its window of unanswered appends is full. The actual count is checked at the end
/// of the step.
pub fn hold_back(s: &Server, peer: u64, unanswered: u64, from: u64) -> Verdict {
    follower(s, peer)?;
    demand!(
        s.is_pipelining && unanswered >= s.settings.inflight_max && from <= s.memory.last_index(),
        "s{} holds entries back from s{peer} behind {unanswered} appends",
        s.id
    );
    Ok(())
}

/// A server discards a message that no correct server would send.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn implausible(s: &mut Server, from: u64, why: Implausible) -> Verdict {
    let packet = s.heard(from)?;
    let is_true = match why {
        Implausible::MatchBeyondLog { claimed } => {
            let is_claimed =
                matches!(packet.body, Body::Ack { match_index, .. } if match_index == claimed.0);
            is_claimed && claimed.0 > s.memory.last_index()
        }
        Implausible::NotAMember => !(1..=101).contains(&from) || from == s.id,
        Implausible::TermZero => packet.term == 0,
        Implausible::TermLeap { .. } | Implausible::EntryTerms => false,
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(is_true, "s{} throws a message of s{from} away ({why:?}), but it is sound", s.id);
    s.settle();
    Ok(())
}

/// The append being handled. The server must be a follower in the same term, and match at `prevLogIndex`.
pub fn matched_append(s: &Server) -> Result<Append, String> {
    demand!(
        s.role == Role::Follower,
        "s{} changes its log or commit as another says while it is {:?}",
        s.id,
        s.role
    );
    let from = s.received.as_ref().map_or(0, |received| received.packet.from);
    is_append_of_its_term(s, from)?;
    let append = append_of(s, from)?;
    let there = s.memory.term_at(append.prev_index);
    demand!(
        there == Some(append.prev_term),
        "s{} takes entries behind {}, where it has term {there:?} and the leader {}",
        s.id,
        append.prev_index,
        append.prev_term
    );
    Ok(append)
}

fn append_of(s: &Server, from: u64) -> Result<Append, String> {
    match s.heard(from)?.body {
        Body::Append { prev_index, prev_term, entries, commit } => {
            Ok(Append { prev_index, prev_term, entries, commit })
        }
        _ => Err(format!("s{} heard no append of s{from}", s.id)),
    }
}

/// The log must contain the append's entries up to index `through`.
fn agrees_through(s: &Server, append: &Append, through: u64) -> Verdict {
    let count = place(through.saturating_sub(append.prev_index));
    for (index, entry) in (append.prev_index + 1..).zip(&append.entries).take(count) {
        demand!(
            s.memory.entry(index) == Some(entry),
            "s{} does not hold the leader's entry at {index}",
            s.id
        );
    }
    Ok(())
}

/// The first index of the run of one term that holds an index.
fn first_of_run(s: &Server, index: u64) -> u64 {
    let term = s.memory.term_at(index);
    let mut first = index;
    // Bounded: `first` counts down.
    while first > s.memory.covered + 1 && s.memory.term_at(first - 1) == term {
        first -= 1;
    }
    first
}

/// The index after the leader's last entry from `term`, if it has one.
fn index_after_term(s: &Server, term: u64) -> Option<u64> {
    let terms = (1..).zip(&s.memory.log);
    let is_known = |index: u64| index >= s.memory.covered;
    let last = terms.filter(|(index, entry)| is_known(*index) && entry.term == term).last();
    last.filter(|_| term > 0).map(|(index, _): (u64, _)| index + 1)
}

fn is_to_this_leadership(s: &Server, term: u64) -> bool {
    s.role == Role::Leader && term == s.term()
}

/// The match index in the acknowledgement being handled, which must be from the leader's current term.
fn acknowledged(s: &Server, from: u64) -> Result<u64, String> {
    let packet = s.heard(from)?;
    match packet.body {
        Body::Ack { match_index, .. } | Body::Installed { match_index }
            if is_to_this_leadership(s, packet.term) =>
        {
            Ok(match_index)
        }
        _ => Err(format!(
            "s{} counts an acknowledgement of s{from} that is not to this leadership",
            s.id
        )),
    }
}

/// Whether the leader must back off at this rejection. It must be about the index being tried, or while pipelining, about an
/// earlier one that is not yet acknowledged.
fn weigh_rejection(
    s: &mut Server,
    peer: u64,
    prev: u64,
    conflict_first: u64,
) -> Result<bool, String> {
    let is_pipelining = s.is_pipelining;
    let retries = s.settings.election_ticks_min() / s.settings.heartbeat_ticks;
    let follower = follower_mut(s, peer)?;
    let tried = follower.next - 1;
    // Every log matches at index 0, so that append was rejected for its term, and is from an earlier leadership.
    if prev == 0 {
        return Ok(false);
    }
    if is_pipelining {
        return Ok(
            prev == tried || !follower.probing && (follower.matched + 1..tried).contains(&prev)
        );
    }
    // A mismatch cannot begin after `prev`, so such an append was also rejected for its term.
    if prev != tried || conflict_first > prev {
        return Ok(false);
    }
    if prev != follower.matched || prev > follower.highest_rejected {
        return Ok(true);
    }
    // The follower has both rejected and acknowledged this entry, in an unknown order.
    if follower.send_count > follower.believed_at {
        follower.doubted_at.insert(follower.send_count);
    }
    Ok(follower.doubted_at.len() as u64 >= REJECTIONS_OF_A_LOST_DISK.max(retries))
}

fn believe(follower: &mut Follower) {
    follower.believed_at = follower.send_count;
    follower.doubted_at.clear();
}

/// The follower has everything up to `held`, so the next append starts after that (Figure 2). With pipelining, it also starts
/// after the entries in flight.
fn advance_follower(s: &mut Server, peer: u64, held: u64) -> Verdict {
    let (is_pipelining, end) = (s.is_pipelining, s.memory.last_index());
    let follower = follower_mut(s, peer)?;
    let has_risen = held >= follower.next;
    let awaited = if follower.installing { follower.sent_through } else { follower.next - 1 };
    follower.matched = follower.matched.max(held);
    follower.next = follower.next.max(held + 1);
    follower.unanswered.retain(|last| *last > held);
    if held >= awaited {
        (follower.probing, follower.installing) = (false, false);
        believe(follower);
        if is_pipelining && let Some(under_way) = follower.unanswered.last() {
            follower.next = follower.next.max(under_way + 1);
        }
    }
    if is_pipelining || has_risen && follower.sent_through < end {
        s.duties.occasion = Some(Occasion::ReplyFrom(peer));
    }
    s.settle();
    Ok(())
}

pub fn follower(s: &Server, peer: u64) -> Result<&Follower, String> {
    s.followers.get(&peer).ok_or_else(|| format!("s{} does not lead s{peer}", s.id))
}

fn follower_mut(s: &mut Server, peer: u64) -> Result<&mut Follower, String> {
    let id = s.id;
    s.followers.get_mut(&peer).ok_or_else(|| format!("s{id} does not lead s{peer}"))
}
