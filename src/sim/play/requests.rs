//! Request log: the latest client requests, each with its answer once it has one.
//!
//! It is built from events. Only [`super::stale_reads`] also looks at the servers.

use super::stale_reads::{NewestWrite, acknowledgement};
use crate::raft::ids::{Index, NodeId, Tick};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{Cause, ClusterEvent, Fact, Outcome, RequestId};
use crate::sim::cluster::{ClusterView, NodeView, looks_like_load};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The default number of requests kept; the oldest are dropped first.
pub const REQUESTS_MAX: usize = 64;

#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct RequestRecord {
    pub id: RequestId,
    /// The request itself.
    pub what: Request,
    /// The node that was asked; `None` if the request was for the leader and there was none.
    pub node: Option<NodeId>,
    /// The tick at which it was sent.
    pub asked: Tick,
    /// The entry that carries it; `None` until a leader appends it.
    pub entry: Option<LogPosition>,
    /// The answer and its tick.
    pub outcome: Option<(Outcome, Tick)>,
    /// Whether the client never gets the answer. This can be known before there is one.
    pub is_answer_lost: bool,
    /// The earlier request that this one sends again.
    pub retry_of: Option<RequestId>,
    /// The newest request at the time of the answer.
    newest_at_answer: RequestId,
    /// A play refers to it, so it stays on record.
    is_named: bool,
    /// For a read, the write that it has to reflect. Cleared if the answer reflects it.
    unreflected_write: Option<Arc<NewestWrite>>,
}

impl RequestRecord {
    /// Whether it is a command that does not come from `load`.
    pub(crate) fn is_typed_command(&self) -> bool {
        self.what.as_command().is_some() && !self.is_load()
    }

    pub(super) fn is_load(&self) -> bool {
        matches!(&self.what, Request::Set { key, value } if looks_like_load(key, value))
    }

    /// The outcome, if the client knows it.
    pub(crate) fn received(&self) -> Option<&Outcome> {
        let (outcome, _) = self.outcome.as_ref().filter(|_| !self.is_answer_lost)?;
        Some(outcome).filter(|outcome| !matches!(outcome, Outcome::Unknown(_)))
    }

    /// Whether the request has ended, but its client does not know how.
    pub(crate) fn is_in_doubt(&self) -> bool {
        self.outcome.is_some() && self.received().is_none()
    }

    /// Whether its answer was sent after the last tick and the last request. Only then can it still be dropped.
    pub(crate) fn has_answer_in_flight(&self, view: ClusterView<'_>) -> bool {
        let is_new = |(outcome, tick): &(Outcome, Tick)| outcome.is_sent() && *tick == view.now();
        self.outcome.as_ref().is_some_and(is_new) && self.newest_at_answer == view.last_request()
    }

    /// The write that had replaced the answer before the read began, if the answer is stale.
    pub(crate) fn replacing_write(&self) -> Option<&NewestWrite> {
        self.outcome.as_ref().and(self.unreflected_write.as_deref())
    }
}

#[derive(Clone, Debug)]
pub struct RequestLog {
    /// Copy-on-write.
    records: Arc<VecDeque<RequestRecord>>,
    /// The named requests that have left `records`.
    named: Arc<BTreeMap<RequestId, RequestRecord>>,
    capacity: usize,
    /// Set by `Resent`, for the `retry_of` of the next record.
    resent: Option<RequestId>,
    last_answered: Option<RequestId>,
    /// Whether a request has been sent since the last answer.
    has_newer_request: bool,
    /// The highest acknowledged index among the dropped records.
    forgotten_through: Index,
}

impl Default for RequestLog {
    fn default() -> Self {
        Self {
            records: Arc::default(),
            named: Arc::default(),
            capacity: REQUESTS_MAX,
            resent: None,
            last_answered: None,
            has_newer_request: false,
            forgotten_through: Index::ZERO,
        }
    }
}

impl RequestLog {
    /// A log that keeps every request.
    pub fn whole() -> Self {
        Self { capacity: usize::MAX, ..Self::default() }
    }

    pub fn observe(&mut self, events: &[ClusterEvent]) {
        self.observe_in(events, None);
    }

    /// With the cluster after the events' step, it also finds out which answers are stale.
    pub(super) fn observe_in(&mut self, events: &[ClusterEvent], view: Option<ClusterView<'_>>) {
        for event in events {
            match &event.fact {
                Fact::Asked { request, what } => self.push(RequestRecord {
                    id: *request,
                    what: what.clone(),
                    node: event.node,
                    asked: event.tick,
                    entry: None,
                    outcome: None,
                    is_answer_lost: false,
                    retry_of: self.resent,
                    newest_at_answer: *request,
                    is_named: false,
                    unreflected_write: view
                        .and_then(|view| {
                            NewestWrite::before(what, self.iter(), self.forgotten_through, view)
                        })
                        .map(Arc::new),
                }),
                Fact::Node(Event::Appended { first, term, .. }) => {
                    if let Cause::Request(request) = event.cause
                        && let Some(record) = self.find_mut(request)
                    {
                        record.entry = Some(LogPosition { index: *first, term: *term });
                    }
                }
                Fact::Answered { request, outcome } => {
                    self.last_answered = Some(*request);
                    self.has_newer_request = false;
                    let newest = self.records.back().map_or(*request, |record| record.id);
                    if let Some(record) = self.find_mut(*request) {
                        record.newest_at_answer = newest;
                        record.outcome = Some((outcome.clone(), event.tick));
                        record.unreflected_write.take_if(|write| {
                            let server =
                                event.node.and_then(|id| view?.node(id)).filter(|it| it.is_up());
                            !write.has_replaced(
                                outcome,
                                server.map_or(write.index, NodeView::applied_index),
                            )
                        });
                    }
                }
                Fact::Resent { of, .. } => self.resent = Some(*of),
                Fact::LosingAnswer { request } | Fact::AnswerLost { request } => {
                    if let Some(record) = self.find_mut(*request) {
                        record.is_answer_lost = true;
                    }
                }
                _ => {}
            }
        }
    }

    /// The requests, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &RequestRecord> + ExactSizeIterator {
        self.records.iter()
    }

    /// A request that is among the latest, or that has a name.
    pub fn get(&self, id: RequestId) -> Option<&RequestRecord> {
        self.position_of(id).map(|position| &self.records[position]).or_else(|| self.named.get(&id))
    }

    /// Keeps a request on record for [`Self::get`].
    pub(super) fn keep(&mut self, id: RequestId) {
        if let Some(record) = self.find_mut(id) {
            record.is_named = true;
        }
    }

    /// The last request answered, and whether another has been sent since.
    pub(crate) fn last_answer(&self) -> Option<(&RequestRecord, bool)> {
        let id = self.last_answered?;
        let record = self.records.iter().rfind(|record| record.id == id)?;
        Some((record, self.has_newer_request))
    }

    /// The user's last command whose outcome is unknown, and which has not been sent again.
    pub(crate) fn last_in_doubt(&self) -> Option<&RequestRecord> {
        self.iter().rfind(|record| {
            record.is_in_doubt()
                && record.is_typed_command()
                && !self.iter().any(|later| {
                    let is_refused = matches!(later.received(), Some(Outcome::Refused(_)));
                    later.id > record.id && later.what == record.what && !is_refused
                })
        })
    }

    /// Whether a numbered command was sent again after this request, and answered.
    pub(crate) fn has_answered_retry(&self, record: &RequestRecord) -> bool {
        record.what.serial().is_some()
            && self
                .iter()
                .filter(|it| it.id > record.id && it.what == record.what)
                .any(|retry| !matches!(retry.received(), None | Some(Outcome::Refused(_))))
    }

    fn push(&mut self, record: RequestRecord) {
        self.has_newer_request = true;
        self.resent = None;
        let records = Arc::make_mut(&mut self.records);
        records.push_back(record);
        if records.len() > self.capacity
            && let Some(dropped) = records.pop_front()
        {
            if let Some((index, _)) = acknowledgement(&dropped) {
                self.forgotten_through = self.forgotten_through.max(index);
            }
            if dropped.is_named {
                Arc::make_mut(&mut self.named).insert(dropped.id, dropped);
            }
        }
    }

    /// Finds a record by binary search: ids increase in send order.
    fn position_of(&self, id: RequestId) -> Option<usize> {
        self.records.binary_search_by_key(&id, |record| record.id).ok()
    }

    fn find_mut(&mut self, id: RequestId) -> Option<&mut RequestRecord> {
        match self.position_of(id) {
            Some(position) => Arc::make_mut(&mut self.records).get_mut(position),
            None if self.named.contains_key(&id) => Arc::make_mut(&mut self.named).get_mut(&id),
            None => None,
        }
    }
}
