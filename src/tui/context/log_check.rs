//! The consistency check of `AppendEntries` (§5.3), as the server table shows it during a log repair.
//!
//! Everything is read from the messages in flight and the two logs, so going back in time works. In `screen/logs`,
//! `entries` marks the cells that are compared, and `log_notes` places the verdicts.

use super::{View, words};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::event::words::entries;
use crate::raft::node::{Event, Role};
use crate::raft::transport::{AppendEntriesReply, AppendOutcome, InFlight, Message, MessageNumber};
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::topics::Topic;
use crate::tui::toolkit::theme::Theme;
use ratatui::style::Style;
use std::collections::BTreeMap;

/// The checks that are under way between one leader and its followers. There is at least one.
pub(crate) struct LogChecks {
    pub(crate) leader: NodeId,
    /// In server order.
    checks: Vec<LogCheck>,
    /// The check that is marked in the leader's log and described in words.
    described: LogCheck,
}

/// One follower's check of one append.
#[derive(Clone, Copy)]
struct LogCheck {
    follower: NodeId,
    /// The append's `prevLogIndex` and `prevLogTerm`.
    prev: LogPosition,
    prev_entry: PrevEntry,
    /// The leader's `matchIndex` for this follower.
    match_index: Index,
    /// The reply that carries the verdict; `None` until the append has arrived.
    reply: Option<MessageNumber>,
    is_heartbeat: bool,
    /// Whether the append is part of a log repair. Other checks are shown only for comparison.
    is_repair: bool,
}

/// The result of a follower's check, for the note beside its log.
pub(crate) struct Verdict {
    pub(crate) follower: NodeId,
    /// From a sentence down to a single word.
    pub(crate) wordings: Vec<String>,
    pub(crate) style: Style,
}

/// What the follower has at `prevLogIndex`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PrevEntry {
    Missing,
    OtherTerm(Term),
    SameTerm,
    /// The index is 0, where all logs match.
    LogStart,
    /// The follower's snapshot covers the index. That entry is committed, so every leader has the same one. The verdict
    /// does not mention the snapshot, which may have been taken after the check.
    Compacted,
}

impl PrevEntry {
    fn in_log_of(follower: NodeView<'_>, prev: LogPosition) -> Self {
        if prev.index == Index::ZERO {
            return Self::LogStart;
        }
        if prev.index < follower.log().base().index {
            return Self::Compacted;
        }
        match follower.log().term_at(prev.index) {
            Some(term) if term == prev.term => Self::SameTerm,
            Some(term) => Self::OtherTerm(term),
            None => Self::Missing,
        }
    }

    fn is_match(self) -> bool {
        !matches!(self, Self::Missing | Self::OtherTerm(_))
    }
}

impl LogCheck {
    fn wordings(&self) -> Vec<String> {
        let Self { follower, prev: LogPosition { index, term }, match_index, .. } = *self;
        let prefix = format!("{follower}'s #{index} has term");
        let (sentence, short, word) = match self.prev_entry {
            _ if self.reply.is_none() => {
                let match_text = format!("matchIndex {match_index}");
                (format!("{match_text} for {follower}"), match_text, "?")
            }
            PrevEntry::Missing => {
                (format!("{follower} has no #{index}"), format!("has no #{index}"), "no")
            }
            PrevEntry::OtherTerm(other) => {
                (format!("{prefix} {other}, not {term}"), format!("no: {other}, not {term}"), "no")
            }
            PrevEntry::SameTerm => {
                (format!("{prefix} {term} too"), format!("ok: {term} = {term}"), "ok")
            }
            PrevEntry::LogStart => (
                format!("any log matches at #0, so {follower}'s does"),
                "ok: start".to_owned(),
                "ok",
            ),
            PrevEntry::Compacted => {
                (format!("{follower} found a match"), "ok: match".to_owned(), "ok")
            }
        };
        let is_rejected = self.reply.is_some() && !self.prev_entry.is_match();
        let shorter = is_rejected.then(|| format!("#{index}: no"));
        [sentence, short].into_iter().chain(shorter).chain([word.to_owned()]).collect()
    }
}

impl LogChecks {
    /// `None` unless a repair is under way. Role play must not show other logs, and the lecture does not cover repairs.
    pub(super) fn of(view: &View<'_>) -> Option<Self> {
        if view.playing_as.is_some() || view.ui.room.is_lecture {
            return None;
        }
        if !view.topics().iter().any(|(_, topic)| matches!(topic, Topic::Repair { .. })) {
            return None;
        }
        let selected = view.selected();
        if selected.role() == Some(Role::Leader)
            && let Some(checks) = Self::of_leader(view, selected)
        {
            return Some(checks);
        }
        // A stale leader may be selected while the current one repairs its log.
        let leader = view.facts.leader?;
        if view.is_selected(leader.id()) { None } else { Self::of_leader(view, leader) }
    }

    fn of_leader(view: &View<'_>, leader: NodeView<'_>) -> Option<Self> {
        let all_checks = checks_in_flight(view, leader);
        // The followers that accept the same append are shown too, for contrast.
        let is_shown = |check: &&LogCheck| {
            let is_repair_at_same_entry =
                |other: &LogCheck| other.is_repair && other.prev == check.prev;
            check.is_repair
                || (!check.is_heartbeat && all_checks.iter().any(is_repair_at_same_entry))
        };
        let checks: Vec<_> = all_checks.iter().filter(is_shown).copied().collect();
        let selected = checks.iter().find(|check| view.is_selected(check.follower));
        let rpc = view.stepped_rpc();
        let stepped =
            rpc.and_then(|rpc| checks.iter().find(|it| rpc.servers.contains(it.follower)));
        let described =
            *selected.or(stepped).or_else(|| checks.iter().find(|check| check.is_repair))?;
        Some(Self { leader: leader.id(), checks, described })
    }

    fn of_follower(&self, node: NodeId) -> Option<&LogCheck> {
        self.checks.iter().find(|check| check.follower == node)
    }

    /// The follower whose check the caption describes.
    pub(crate) fn described_follower(&self) -> NodeId {
        self.described.follower
    }

    /// The index that is marked in the leader's log.
    pub(crate) fn described_index(&self) -> Index {
        self.described.prev.index
    }

    /// The index that is marked in a server's log.
    pub(crate) fn marked_index(&self, node: NodeId) -> Option<Index> {
        if node == self.leader {
            return Some(self.described_index());
        }
        self.of_follower(node).map(|check| check.prev.index)
    }

    /// The check in the words of Figure 2: `s1▸s7: prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2`.
    pub(crate) fn caption(&self, theme: &Theme, width: u16) -> String {
        let LogCheck { follower, prev, prev_entry, reply, .. } = self.described;
        let LogPosition { index, term } = prev;
        let (connective, verdict) = match prev_entry {
            _ if reply.is_none() => (";", format!("{follower} must check")),
            PrevEntry::Missing => (", but", format!("{follower} has no #{index}")),
            PrevEntry::OtherTerm(other_term) => {
                (", but", format!("{follower}'s #{index} has term {other_term}"))
            }
            PrevEntry::SameTerm => (", and", format!("{follower}'s #{index} has term {term}")),
            PrevEntry::LogStart => (", so", "any log matches".to_owned()),
            PrevEntry::Compacted => (", and", format!("{follower} found a match")),
        };
        let short_verdict = match prev_entry {
            PrevEntry::OtherTerm(other_term) if reply.is_some() => {
                format!("{follower}'s is {other_term}")
            }
            PrevEntry::SameTerm if reply.is_some() => format!("{follower}'s is {term}"),
            _ => verdict.clone(),
        };
        let link = format!("{}{}{follower}", self.leader, theme.signs.next);
        let fields = format!("prevLogIndex {index}, prevLogTerm {term}");
        let wordings = [
            format!("{link}: {fields}{connective} {verdict}"),
            format!("{fields}{connective} {verdict}"),
            format!("{fields}; {short_verdict}"),
            format!("#{index}, term {term}{connective} {verdict}"),
            if reply.is_none() { format!("{verdict} #{index}") } else { verdict },
        ];
        words::first_that_fits(wordings, width)
    }

    pub(crate) fn has_follower(&self, node: NodeId) -> bool {
        self.of_follower(node).is_some()
    }

    /// Whether the append being checked repairs a follower's log from this index on. With pipelining, `nextIndex` can
    /// be beyond that index.
    pub(crate) fn tries(&self, follower: NodeId, index: Index) -> bool {
        self.of_follower(follower)
            .is_some_and(|check| check.is_repair && check.prev.index.next() == index)
    }

    /// Returns the verdicts of the followers that have replied. Until the described follower replies, its note shows
    /// its `matchIndex` instead, unless the table has a column for that.
    pub(crate) fn verdicts(
        &self,
        theme: &Theme,
        has_match_column: bool,
    ) -> impl Iterator<Item = Verdict> {
        let is_shown = move |check: &&LogCheck| {
            check.reply.is_some()
                || (!has_match_column && check.follower == self.described.follower)
        };
        self.checks.iter().filter(is_shown).map(|check| {
            let is_pending = check.reply.is_none();
            let is_rejected = !is_pending && !check.prev_entry.is_match();
            Verdict {
                follower: check.follower,
                wordings: check.wordings(),
                style: if is_rejected { theme.lost().bold() } else { theme.loud() },
            }
        })
    }

    /// What the leader will do about a follower's rejection of the append after `prev`, if that reply is in flight.
    pub(super) fn describe_next_attempt(
        &self,
        view: &View<'_>,
        follower: NodeId,
        prev: LogPosition,
    ) -> Option<String> {
        let check = self.of_follower(follower).filter(|check| check.prev == prev)?;
        let events = view.simulation.if_delivered(check.reply?);
        let leader = self.leader;
        // The leader sends a snapshot if it lowers `nextIndex` to an entry that it has compacted.
        if events.iter().any(|event| matches!(event.fact, Fact::Node(Event::SnapshotSent { .. }))) {
            return Some(format!("{leader} will send its snapshot if it hears this"));
        }
        let next_index = events.iter().find_map(|event| match event.fact {
            Fact::Node(Event::BackedOff { from, to, .. }) if to < from => Some(to),
            _ => None,
        })?;
        let plan = format!("{leader} will {} if it hears this", describe_attempt(next_index));
        if next_index == prev.index {
            return Some(plan);
        }
        let skipped = entries(next_index, prev.index.prev());
        Some(format!("{plan}; a hint in the reply lets it skip {skipped}"))
    }
}

/// Says that the leader has already lowered `nextIndex` after a follower's rejection at `rejected`. `None` if it has
/// not.
pub(super) fn describe_back_off(
    view: &View<'_>,
    leader: NodeId,
    follower: NodeId,
    rejected: Index,
) -> Option<String> {
    let progress = view.cluster.node(leader)?.progress(follower)?;
    if !progress.is_probing() || progress.next_index > rejected {
        return None;
    }
    Some(format!("{leader} has already gone back to {}", describe_attempt(progress.next_index)))
}

/// Describes the leader's next append for this `nextIndex`, such as `check #4`.
fn describe_attempt(next_index: Index) -> String {
    match next_index.prev() {
        Index::ZERO => "start from #1".to_owned(),
        index => format!("check #{index}"),
    }
}

/// Returns one check per follower, read from its reply in flight, or else from the next append that it will receive.
fn checks_in_flight(view: &View<'_>, leader: NodeView<'_>) -> Vec<LogCheck> {
    let term = leader.hard_state().term;
    let mut checks: BTreeMap<NodeId, LogCheck> = BTreeMap::new();
    let mut next_arrivals: BTreeMap<NodeId, &InFlight> = BTreeMap::new();
    let skip_count = 0;
    let flights = view.cluster.flights_by_arrival(skip_count);
    for flight in flights.filter(|flight| flight.envelope.term == term) {
        let envelope = &flight.envelope;
        match &envelope.message {
            Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. }
                if envelope.to == leader.id() && !checks.contains_key(&envelope.from) =>
            {
                if let Some(check) = check_of_reply(view, leader, flight, *reply) {
                    checks.insert(envelope.from, check);
                }
            }
            // Only the first message to arrive can be checked against the follower's current log, because it may change
            // that log.
            Message::AppendEntries(_)
            | Message::RoundHeartbeat { .. }
            | Message::InstallSnapshot(_)
                if envelope.from == leader.id() =>
            {
                next_arrivals.entry(envelope.to).or_insert(flight);
            }
            _ => {}
        }
    }
    if !view.hides_next_check() {
        for (follower, flight) in next_arrivals {
            if let Some(check) = check_of_append(view, leader, flight) {
                checks.entry(follower).or_insert(check);
            }
        }
    }
    checks.into_values().collect()
}

fn check_of_append(view: &View<'_>, leader: NodeView<'_>, flight: &InFlight) -> Option<LogCheck> {
    let (Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. }) =
        &flight.envelope.message
    else {
        return None;
    };
    let follower = flight.envelope.to;
    let node = view.cluster.node(follower).filter(|node| node.is_up() && !node.is_paused())?;
    // An append from a lower term is rejected without a look at the log.
    if node.hard_state().term > leader.hard_state().term {
        return None;
    }
    let prev = append.prev;
    let prev_entry = PrevEntry::in_log_of(node, prev);
    let is_repair = view.topics().is_repair(flight.number);
    let is_heartbeat = append.entries.is_empty();
    let match_index = leader.progress(follower)?.match_index;
    Some(LogCheck { follower, prev, prev_entry, match_index, reply: None, is_heartbeat, is_repair })
}

/// `None` if the reply is out of date: the leader has moved on, or the follower's log has changed since.
fn check_of_reply(
    view: &View<'_>,
    leader: NodeView<'_>,
    flight: &InFlight,
    reply: AppendEntriesReply,
) -> Option<LogCheck> {
    let follower = flight.envelope.from;
    let node = view.cluster.node(follower)?;
    let progress = leader.progress(follower)?;
    let index = reply.prev_index;
    let prev = LogPosition { index, term: leader.log().term_at(index)? };
    let prev_entry = PrevEntry::in_log_of(node, prev);
    let is_repair = view.topics().is_repair(flight.number);
    let is_current = match reply.outcome {
        AppendOutcome::Accepted { match_index } => {
            let acknowledges_new_entries = match_index > progress.match_index.max(index);
            (is_repair || acknowledges_new_entries) && prev_entry.is_match()
        }
        AppendOutcome::Refused { conflict_term, conflict_first } => {
            // Term zero means that the reply names no conflicting term.
            let reported_entry = match conflict_term {
                Term::ZERO if conflict_first <= index => PrevEntry::Missing,
                // The follower rejected the append for its stale term, without checking its log.
                Term::ZERO => return None,
                term => PrevEntry::OtherTerm(term),
            };
            is_repair && prev_entry == reported_entry
        }
    };
    if !is_current {
        return None;
    }
    let reply = Some(flight.number);
    let match_index = progress.match_index;
    Some(LogCheck {
        follower,
        prev,
        prev_entry,
        match_index,
        reply,
        is_heartbeat: false,
        is_repair,
    })
}
