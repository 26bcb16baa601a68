//! The consistency check of `AppendEntries` (§5.3), for one message or for a whole log repair.
//!
//! Everything is read from the messages and the two logs, so going back in time works. A picture has the checks as
//! a [`Comparison`].

use super::next_index::next_index_move;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::event::AppendDenial;
use crate::raft::node::{Event, Role};
use crate::raft::transport::{AppendEntriesReply, AppendOutcome, InFlight, Message, MessageNumber};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::conclusions::Rest;
use crate::sim::explain::facts::topics::Topic;
use crate::sim::play::pointing::Pointer;
use crate::tui::toolkit::picture::{Check, Compared, Comparison, PrevEntry};
use crate::tui::view_model::View;
use crate::tui::view_model::page_text::PageText;
use crate::tui::view_model::subject::SubjectMessage;
use std::collections::BTreeMap;

/// The checks that are under way between one leader and its followers. There is at least one.
pub(crate) struct LogChecks {
    pub(crate) leader: NodeId,
    /// In server order.
    checks: Vec<LogCheck>,
}

/// One follower's check of one append.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
struct LogCheck {
    follower: NodeId,
    /// The append's `prevLogIndex` and `prevLogTerm`.
    prev: LogPosition,
    prev_entry: PrevEntry,
    /// Whether the sender still has the entry `prev`. A former leader may have replaced or lost it.
    is_in_senders_log: bool,
    /// The leader's `matchIndex` for this follower. `None` if the append's sender no longer leads.
    match_index: Option<Index>,
    /// The append, or the reply to it.
    message: MessageNumber,
    /// Whether the follower has made the check.
    is_done: bool,
    is_heartbeat: bool,
    /// Whether the append is part of a log repair. Other checks are shown only for comparison.
    is_repair: bool,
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
}

impl LogCheck {
    /// Omits the result until the follower has made the check.
    fn shown(&self) -> Check {
        let Self { follower, prev, match_index, .. } = *self;
        let result = self.is_done.then_some(self.prev_entry);
        Check { follower, prev, result, match_index }
    }

    /// Whether a pointer names the follower, either alone or with the index that is checked.
    fn is_pointed_at(&self, pointers: &[Pointer]) -> bool {
        pointers.iter().any(|pointer| {
            pointer.servers.contains(self.follower)
                && pointer.indexes.as_ref().is_none_or(|indexes| indexes.contains(&self.prev.index))
        })
    }
}

impl LogChecks {
    /// `None` unless a repair is under way and may be shown. A single server cannot see the logs that are compared.
    pub(crate) fn of_repair(view: &View<'_>) -> Option<Self> {
        if view.shows().viewpoint.is_some() || !view.shows().repair_steps {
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
        let has_repair = checks.iter().any(|check| check.is_repair);
        Some(Self { leader: leader.id(), checks }).filter(|it| has_repair && !it.are_over(view))
    }

    /// Whether the checks have passed, and nothing follows from them any more. Their marks would stay on a cluster at rest.
    /// A check is still shown while the clock runs, if the user has chosen its message, or if a page may be about it.
    fn are_over(&self, view: &View<'_>) -> bool {
        let last_entry = |id| view.cluster.node(id).map(|node| node.log().last());
        let has_caught_up = |check: &LogCheck| {
            check.prev_entry.is_match() && last_entry(check.follower) == last_entry(self.leader)
        };
        self.checks.iter().all(has_caught_up)
            && !view.ui.clock.is_running()
            && view.stepped_rpc().is_none()
            && view.listed_message().is_none()
            && PageText::topic(view).is_none()
            && (Rest::of(view.cluster).is_some()
                || !view.facts.reach.has_majority(self.leader)
                || view.change_just_committed().is_some())
    }

    /// Returns the check that an append asks for, or that a rejection reports. `None` if the follower does not get as
    /// far as the check, or if the logs no longer show its result.
    pub(super) fn of_message(view: &View<'_>, message: SubjectMessage<'_>) -> Option<Self> {
        let flight = message.flight;
        let leader = view.cluster.node(message.requester())?;
        let check = match flight.envelope.message.as_append_reply() {
            Some(reply) => {
                let is_rejection = matches!(reply.outcome, AppendOutcome::Refused { .. });
                let is_in_term = flight.envelope.term == leader.hard_state().term;
                if !is_rejection || !is_in_term || !view.shows().verdicts {
                    return None;
                }
                check_of_reply(view, leader, flight, reply)?
            }
            None if message.has_arrived => {
                let is_accepted = message.decisions().find_map(|decision| match decision {
                    Event::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. } => None,
                    Event::AppendRefused { .. } => Some(false),
                    Event::Acknowledged { .. } => Some(true),
                    _ => None,
                })?;
                let check = LogCheck { is_done: true, ..check_of_append(view, leader, flight)? };
                Some(check).filter(|check| check.prev_entry.is_match() == is_accepted)?
            }
            None => check_of_append(view, leader, flight).filter(|_| view.shows().next_check)?,
        };
        // Outside a repair, a check is shown only if it compares an entry, and no page points somewhere else.
        let pointers = PageText::topic(view).map(|text| text.pointers(view)).unwrap_or_default();
        let is_pointed_at = pointers.is_empty() || check.is_pointed_at(&pointers);
        let is_shown = (check.prev.index > Index::ZERO && is_pointed_at)
            || view.repair_checks().is_some_and(|repair| repair.has_follower(check.follower));
        Some(Self { leader: leader.id(), checks: vec![check] })
            .filter(|it| is_shown && !it.are_over(view))
    }

    /// The append in flight that asks for the check that a page points at, if it points at only one.
    pub(crate) fn append_pointed_at(&self, pointers: &[Pointer]) -> Option<MessageNumber> {
        let mut checks = self.checks.iter().filter(|check| check.is_pointed_at(pointers));
        let check = checks.next().filter(|_| checks.next().is_none())?;
        (check.is_repair && !check.is_done).then_some(check.message)
    }

    fn of_follower(&self, node: NodeId) -> Option<&LogCheck> {
        self.checks.iter().find(|check| check.follower == node)
    }

    /// Marks every check. The caption and the mark in the leader's log are those of the selected follower's check, or
    /// else of the first repair.
    pub(super) fn comparison(&self, view: &View<'_>) -> Comparison {
        let selected = self.checks.iter().find(|check| view.is_selected(check.follower));
        let repair = self.checks.iter().find(|check| check.is_repair);
        let described = selected.or(repair).unwrap_or(&self.checks[0]);
        let mut marks: Vec<_> = self.checks.iter().map(|it| (it.follower, it.prev.index)).collect();
        if described.is_in_senders_log {
            marks.push((self.leader, described.prev.index));
        }
        let shows_pending = view.shows().brief_details;
        let with_notes = self.checks.iter().filter(|check| {
            check.is_done || (shows_pending && check.follower == described.follower)
        });
        // A rejection's fields are those of the append that failed, so they do not follow from the new nextIndex.
        let next_index_move = next_index_move(view, self.leader, described.follower)
            .filter(|moved| moved.to == described.prev.index.next());
        Comparison {
            sender: self.leader,
            receiver: described.follower,
            index: described.prev.index,
            marks,
            compared: Compared::Append {
                prev: described.prev,
                checks: with_notes.map(LogCheck::shown).collect(),
                next_index_move,
                is_reported: view.shows_rpc_outcome(),
            },
        }
    }

    /// Whether any follower has made its check.
    pub(super) fn has_result(&self) -> bool {
        self.checks.iter().any(|check| check.is_done)
    }

    pub(crate) fn has_follower(&self, node: NodeId) -> bool {
        self.of_follower(node).is_some()
    }

    /// The reply in flight with which a follower reports its check of `prev`.
    pub(crate) fn reply_to(&self, follower: NodeId, prev: LogPosition) -> Option<MessageNumber> {
        let check = self.of_follower(follower)?;
        (check.prev == prev && check.is_done).then_some(check.message)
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
                let check = check_of_reply(view, leader, flight, *reply);
                if let Some(check) = check.filter(|check| is_news(check, *reply)) {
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
    if view.shows().next_check {
        for (follower, flight) in next_arrivals {
            let is_up = view.cluster.node(follower).is_some_and(NodeView::is_running);
            if let Some(check) = check_of_append(view, leader, flight).filter(|_| is_up) {
                checks.entry(follower).or_insert(check);
            }
        }
    }
    checks.into_values().collect()
}

fn check_of_append(view: &View<'_>, leader: NodeView<'_>, flight: &InFlight) -> Option<LogCheck> {
    let append = flight.envelope.message.as_append()?;
    let follower = flight.envelope.to;
    let node = view.cluster.node(follower)?;
    // An append from a lower term is rejected without a look at the log.
    if node.hard_state().term > flight.envelope.term {
        return None;
    }
    let is_in_senders_log = match PrevEntry::in_log_of(leader, append.prev) {
        // In a higher term, the snapshot may cover another leader's entry.
        PrevEntry::Compacted => leader.hard_state().term == flight.envelope.term,
        entry => entry.is_match(),
    };
    Some(LogCheck {
        follower,
        prev: append.prev,
        prev_entry: PrevEntry::in_log_of(node, append.prev),
        is_in_senders_log,
        match_index: leader.progress(follower).map(|progress| progress.match_index),
        message: flight.number,
        is_done: false,
        is_heartbeat: append.entries.is_empty(),
        is_repair: view.topics().is_repair(flight.number),
    })
}

/// `None` if the reply no longer describes the follower's log, or reports no check.
fn check_of_reply(
    view: &View<'_>,
    leader: NodeView<'_>,
    flight: &InFlight,
    reply: AppendEntriesReply,
) -> Option<LogCheck> {
    let follower = flight.envelope.from;
    let index = reply.prev_index;
    let prev = LogPosition { index, term: leader.log().term_at(index)? };
    let prev_entry = PrevEntry::in_log_of(view.cluster.node(follower)?, prev);
    let is_current = match reply.outcome {
        AppendOutcome::Accepted { .. } => prev_entry.is_match(),
        // Term zero means that the reply names no conflicting term. If it names no missing entry either, the follower
        // rejected the append for its stale term.
        AppendOutcome::Refused { conflict_term: Term::ZERO, conflict_first } => {
            conflict_first <= index && prev_entry == PrevEntry::Missing
        }
        AppendOutcome::Refused { conflict_term, .. } => {
            prev_entry == PrevEntry::OtherTerm(conflict_term)
        }
    };
    is_current.then_some(LogCheck {
        follower,
        prev,
        prev_entry,
        is_in_senders_log: true,
        match_index: Some(leader.progress(follower)?.match_index),
        message: flight.number,
        is_done: true,
        is_heartbeat: false,
        is_repair: view.topics().is_repair(flight.number),
    })
}

/// Whether a reply in flight continues a repair, or acknowledges entries that the leader does not know about yet.
fn is_news(check: &LogCheck, reply: AppendEntriesReply) -> bool {
    let known = check.match_index.unwrap_or_default().max(check.prev.index);
    check.is_repair
        || matches!(reply.outcome, AppendOutcome::Accepted { match_index } if match_index > known)
}
