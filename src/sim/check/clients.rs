//! Linearizability checks: every answer to a client is compared with the committed log, with no search.
//!
//! The log already orders the requests that go through it. An answer from the entry at index N is right under three
//! conditions: that entry is committed; no client had seen index N or higher when the request was made; and a read
//! returns the key's value as of N.

use super::checker::{Checker, EventContext};
use super::commits::command_of;
use super::invariants::Invariant;
use super::violation::describe_log;
use crate::raft::ids::Index;
use crate::raft::log::wire::serial_of;
use crate::raft::log::{LogPosition, RaftLog};
use crate::raft::node::ReadProof;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{Cause, Outcome, Refusal, RequestId};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// This many answered entries are remembered, to detect an entry that answers two requests.
const RECENT_ANSWERS_MAX: usize = 64;

/// The clients' pending requests, and what they have seen.
#[derive(Clone, Debug)]
pub(super) struct ClientLedger {
    /// The pending requests, oldest first.
    open_requests: VecDeque<OpenRequest>,
    /// What all answers so far have told the clients.
    pub(super) known: Knowledge,
    known_at_last_request: Knowledge,
    /// The answers since the last request, which may still be dropped.
    later_answers: Vec<(RequestId, Knowledge)>,
    /// A direct-mapped cache of the indexes of recently answered entries: see [`answer_slot`].
    recent_answers: [Index; RECENT_ANSWERS_MAX],
    /// `None` until the first request from a client session.
    pub(super) sessions: Option<Arc<Sessions>>,
}

/// How much of the log clients have learned from answers.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Knowledge {
    /// The highest index whose state an answer has revealed.
    pub(super) seen: Index,
    /// The highest index that has been acknowledged.
    pub(super) acknowledged: Index,
}

impl Knowledge {
    fn with(self, other: Self) -> Self {
        Self {
            seen: self.seen.max(other.seen),
            acknowledged: self.acknowledged.max(other.acknowledged),
        }
    }
}

/// The committed commands of client sessions, read from the log and not from any store.
#[derive(Clone, Debug, Default)]
pub(super) struct Sessions {
    /// Each client's highest serial number.
    last_serials: BTreeMap<u64, u64>,
    /// The entries that repeat an earlier command.
    retries: BTreeSet<Index>,
    /// How far the committed log was scanned.
    scanned_through: Index,
}

impl Sessions {
    /// Scans the newly committed entries.
    fn scan(&mut self, log: &RaftLog, through: Index) {
        let entries =
            log.iter_from(self.scanned_through.next()).take_while(|entry| entry.index <= through);
        for entry in entries {
            self.scanned_through = entry.index;
            let Some(serial) = serial_of(entry.payload.as_bytes()) else {
                continue;
            };
            let last_serial = self.last_serials.get(&serial.client);
            if last_serial.is_some_and(|last| serial.number <= *last) {
                self.retries.insert(entry.index);
            } else {
                self.last_serials.insert(serial.client, serial.number);
            }
        }
    }
}

/// A request that has not been answered yet.
#[derive(Clone, Debug)]
struct OpenRequest {
    id: RequestId,
    /// The highest index that any client had seen when this request was made.
    seen_before: Index,
    /// The key, if it reads one.
    read_key: Option<Arc<[u8]>>,
    /// Its entry, and the log's hash up to there; `None` until a leader appends one.
    entry: Option<(LogPosition, u64)>,
}

impl Default for ClientLedger {
    fn default() -> Self {
        Self {
            open_requests: VecDeque::new(),
            known: Knowledge::default(),
            known_at_last_request: Knowledge::default(),
            later_answers: Vec::new(),
            recent_answers: [Index::ZERO; RECENT_ANSWERS_MAX],
            sessions: None,
        }
    }
}

impl ClientLedger {
    /// Records that a client has made a request.
    pub(super) fn open_request(&mut self, id: RequestId, request: &Request) {
        self.known_at_last_request = self.known;
        self.later_answers.clear();
        if request.serial().is_some() {
            self.sessions.get_or_insert_default();
        }
        // A transfer makes no entry and a peek promises nothing, so there is nothing to check.
        if matches!(request, Request::Transfer { .. } | Request::Peek { .. }) {
            return;
        }
        let read_key = match request.without_serial() {
            Request::Get { key } | Request::Read { key } => Some(Arc::clone(key)),
            _ => None,
        };
        let seen_before = self.known.seen;
        self.open_requests.push_back(OpenRequest { id, seen_before, read_key, entry: None });
    }

    /// Links a new entry to the request that caused it, if any.
    pub(super) fn link_entry(&mut self, cause: Cause, position: LogPosition, hash: u64) {
        let Cause::Request(id) = cause else {
            return;
        };
        if let Some(slot) = self.slot_of(id) {
            self.open_requests[slot].entry = Some((position, hash));
        }
    }

    pub(super) fn is_open(&self, id: RequestId) -> bool {
        self.slot_of(id).is_some()
    }

    /// Finds an open request. Tries the newest first, because that is the usual one.
    fn slot_of(&self, id: RequestId) -> Option<usize> {
        let newest = self.open_requests.len().checked_sub(1)?;
        if self.open_requests[newest].id == id {
            return Some(newest);
        }
        self.open_requests.binary_search_by_key(&id, |request| request.id).ok()
    }

    /// Removes an open request and returns it. Tries the oldest first, because that is the usual one.
    fn close_request(&mut self, id: RequestId) -> Option<OpenRequest> {
        if self.open_requests.front()?.id == id {
            return self.open_requests.pop_front();
        }
        let slot = self.slot_of(id)?;
        self.open_requests.remove(slot)
    }

    /// Records that the entry at an index has answered a request.
    fn record_answer(&mut self, request: RequestId, index: Index) {
        self.learn(request, Knowledge { seen: index, acknowledged: index });
        self.recent_answers[answer_slot(index)] = index;
    }

    fn learn(&mut self, request: RequestId, answer: Knowledge) {
        self.known = self.known.with(answer);
        self.later_answers.push((request, answer));
    }

    /// Records that a request's client never gets an answer, whether or not one was sent.
    pub(super) fn forget(&mut self, request: RequestId) {
        self.close_request(request);
        self.later_answers.retain(|(answered, _)| *answered != request);
        let answers = self.later_answers.iter().map(|(_, answer)| *answer);
        self.known = answers.fold(self.known_at_last_request, Knowledge::with);
    }

    /// Whether the entry at an index has recently answered a request.
    fn has_recently_answered(&self, index: Index) -> bool {
        self.recent_answers[answer_slot(index)] == index
    }
}

/// The slot of an index in [`ClientLedger::recent_answers`].
fn answer_slot(index: Index) -> usize {
    usize::try_from(index.0).unwrap_or(0) % RECENT_ANSWERS_MAX
}

impl Checker {
    /// Checks the outcome that a client is told.
    pub(super) fn on_answered(
        &mut self,
        cx: EventContext<'_>,
        request: RequestId,
        outcome: &Outcome,
    ) {
        let Some(open_request) = self.clients.close_request(request) else {
            return;
        };
        match outcome {
            // An outdated command is refused although its entry is in the log.
            Outcome::Unknown(_)
            | Outcome::Transferred(_)
            | Outcome::NotTransferred(_)
            | Outcome::Refused(Refusal::Outdated(_)) => {}
            Outcome::Refused(_) => {
                if let Some((position, _)) = open_request.entry {
                    let problem =
                        format!("refuses {request}, but has appended it as #{}", position.index);
                    self.report(cx, Invariant::AcknowledgedKept, problem);
                }
            }
            Outcome::Seen { proof, .. } => {
                self.check_local_read(cx, request, open_request.seen_before, *proof);
            }
            Outcome::Ok
            | Outcome::Value(_)
            | Outcome::Absent
            | Outcome::Repeated(_)
            | Outcome::Sum { .. } => {
                if let Some((position, hash)) = open_request.entry {
                    self.check_answer_from_log(
                        cx,
                        request,
                        position.index,
                        hash,
                        open_request.seen_before,
                    );
                    if let Some(key) = open_request.read_key {
                        self.check_read_value(cx, request, position.index, &key, outcome);
                    } else if let Outcome::Sum { sum: Ok(sum), done_by } = outcome {
                        self.check_sum(cx, request, done_by.unwrap_or(position.index), *sum);
                    }
                } else if open_request.read_key.is_some() {
                    self.check_local_read(cx, request, open_request.seen_before, None);
                } else if self.nodes[cx.node].has_unobserved_entries {
                    // The server appended and crashed in the same step, so the entry may exist although the checker
                    // never saw it.
                } else {
                    let problem =
                        format!("tells the client that {request} is done, but no log ever had it");
                    self.report(cx, Invariant::AcknowledgedKept, problem);
                }
            }
        }
    }

    /// Checks an answer that comes from the entry at `index`. `hash` is the log's running hash at that entry.
    fn check_answer_from_log(
        &mut self,
        cx: EventContext<'_>,
        request: RequestId,
        index: Index,
        hash: u64,
        seen_before: Index,
    ) {
        // If a server commits and crashes in the same step, its log can no longer be read. The answer can then be
        // checked only if the committed log already reaches `index`.
        let is_log_readable = self.nodes[cx.node].log(cx.view).is_some();
        let is_index_committed = index <= self.committed_log.last();
        let can_check = is_log_readable || is_index_committed;
        if can_check && self.committed_hash(index) != Some(hash) {
            let objection = if is_index_committed {
                "a different entry is committed there, or before it"
            } else {
                "it is not committed"
            };
            let problem =
                format!("tells the client that {request} (#{index}) is done, but {objection}");
            self.report(cx, Invariant::AcknowledgedKept, problem);
        }
        if index <= seen_before {
            let problem = format!(
                "answers {request} as of #{index}, but another client had already seen #{seen_before}"
            );
            self.report(cx, Invariant::Linearizable, problem);
        }
        if self.clients.has_recently_answered(index) {
            let problem =
                format!("answers {request} with #{index}, which belongs to another request");
            self.report(cx, Invariant::Linearizable, problem);
        }
        self.clients.record_answer(request, index);
    }

    /// Whether the committed entry at an index is known to repeat a client's command, or to follow a later one.
    pub(crate) fn is_retry(&self, index: Index) -> bool {
        self.clients.sessions.as_ref().is_some_and(|sessions| sessions.retries.contains(&index))
    }

    /// Checks that none of the entries just applied has executed a session's command a second time.
    pub(super) fn check_exactly_once(&mut self, cx: EventContext<'_>, first: Index, last: Index) {
        let Some(sessions) = &mut self.clients.sessions else {
            return;
        };
        let Some(node) = cx.view.node(cx.node).filter(|node| node.is_up()) else {
            return;
        };
        let committed = last.min(self.committed_log.last());
        if sessions.scanned_through < committed {
            Arc::make_mut(sessions).scan(node.log(), committed);
        }
        let mut retries = sessions.retries.range(first..=last).copied();
        if let Some(index) = retries.find(|index| is_last_write_of_its_key(node, *index)) {
            let problem = format!("applies #{index}, a command that was already done");
            self.report(cx, Invariant::ExactlyOnce, problem);
        }
    }

    /// Checks a read that was answered from the store, without a log entry. It reflects the server's applied index.
    fn check_local_read(
        &mut self,
        cx: EventContext<'_>,
        request: RequestId,
        seen_before: Index,
        proof: Option<ReadProof>,
    ) {
        let Some(node) = self.nodes.get(cx.node) else {
            return;
        };
        let applied = node.applied;
        if applied < seen_before {
            let state = describe_log(applied);
            let problem = format!(
                "answers a read ({request}) as of {state}, but another client had already seen #{seen_before}"
            );
            let faults = proof.and_then(|proof| self.lease_faults(cx, request, proof));
            self.report_stale_read(cx, problem, faults.unwrap_or_default());
        }
        self.clients.learn(request, Knowledge { seen: applied, ..Knowledge::default() });
    }

    /// Checks that an increment is answered with the value that the entry at `index` left, if the store still has that.
    fn check_sum(&mut self, cx: EventContext<'_>, request: RequestId, index: Index, sum: i64) {
        let Some(node) = cx.view.node(cx.node).filter(|node| node.is_up()) else { return };
        let stored =
            node.log().entry(index).and_then(command_of).and_then(|it| node.store().get(it.key()));
        if stored.is_some_and(|it| it.set_by == index && *it.value != *sum.to_string().as_bytes()) {
            let problem = format!("answers {request} with {sum}, which is not the sum at #{index}");
            self.report(cx, Invariant::Linearizable, problem);
        }
    }

    /// Checks that a read through the log returns its key's value at that index. It passes if a later entry may have
    /// changed the key, because the store keeps no older values.
    fn check_read_value(
        &mut self,
        cx: EventContext<'_>,
        request: RequestId,
        index: Index,
        key: &[u8],
        outcome: &Outcome,
    ) {
        let Some(node) = cx.view.node(cx.node).filter(|node| node.is_up()) else {
            return;
        };
        let is_right = match (node.store().get(key), outcome) {
            // A later entry has replaced the value.
            (Some(stored), _) if stored.set_by > index => true,
            (Some(stored), Outcome::Value(value)) => stored.value == *value,
            (Some(_), _) => false,
            (None, Outcome::Absent) => true,
            // A later entry in the same step may have deleted the key.
            (None, _) => node.applied_index() > index,
        };
        if !is_right {
            let problem =
                format!("answers {request} with a value that the key does not have at #{index}");
            self.report(cx, Invariant::Linearizable, problem);
        }
    }
}

/// Whether the entry at an index is the one that last set its key in a node's store.
fn is_last_write_of_its_key(node: NodeView<'_>, index: Index) -> bool {
    let Some(command) = node.log().entry(index).and_then(command_of) else {
        return false;
    };
    node.store().get(command.key()).is_some_and(|stored| stored.set_by == index)
}
