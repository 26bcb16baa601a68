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
use std::collections::VecDeque;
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
    /// For a read, the write that it has to reflect. Cleared if the answer reflects it.
    unreflected_write: Option<Arc<NewestWrite>>,
}

impl RequestRecord {
    /// Whether it is a set, get or delete that does not come from `load`.
    pub(crate) fn is_typed_command(&self) -> bool {
        match &self.what {
            Request::Set { key, value } => !looks_like_load(key, value),
            request => request.as_command().is_some(),
        }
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
    capacity: usize,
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
            capacity: REQUESTS_MAX,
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
                    if let Some(record) = self.find_mut(*request) {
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
                _ => {}
            }
        }
    }

    /// The requests, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &RequestRecord> + ExactSizeIterator {
        self.records.iter()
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
            matches!(record.outcome, Some((Outcome::Unknown(_), _)))
                && record.is_typed_command()
                && !self.iter().any(|later| {
                    let is_refused = matches!(later.outcome, Some((Outcome::Refused(_), _)));
                    later.id > record.id && later.what == record.what && !is_refused
                })
        })
    }

    /// Whether a numbered command was sent again after this request, and answered.
    pub(crate) fn has_answered_retry(&self, record: &RequestRecord) -> bool {
        record.what.serial().is_some()
            && self.iter().filter(|it| it.id > record.id && it.what == record.what).any(|retry| {
                !matches!(
                    retry.outcome,
                    None | Some((Outcome::Refused(_) | Outcome::Unknown(_), _))
                )
            })
    }

    fn push(&mut self, record: RequestRecord) {
        self.has_newer_request = true;
        let records = Arc::make_mut(&mut self.records);
        records.push_back(record);
        if records.len() > self.capacity
            && let Some(dropped) = records.pop_front()
            && let Some((index, _)) = acknowledgement(&dropped)
        {
            self.forgotten_through = self.forgotten_through.max(index);
        }
    }

    /// Finds a record by binary search: ids increase in send order.
    fn find_mut(&mut self, id: RequestId) -> Option<&mut RequestRecord> {
        let index = self.records.binary_search_by_key(&id, |record| record.id).ok()?;
        Arc::make_mut(&mut self.records).get_mut(index)
    }
}
