//! Request log: the latest client requests, each with its answer once it has one.
//!
//! It is built from events alone, without reading logs or stores.

use crate::raft::ids::{NodeId, Tick};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{Cause, ClusterEvent, Fact, Outcome, RequestId};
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
}

#[derive(Clone, Debug)]
pub struct RequestLog {
    /// Copy-on-write.
    records: Arc<VecDeque<RequestRecord>>,
    capacity: usize,
    last_answered: Option<RequestId>,
    /// Whether a request has been sent since the last answer.
    has_newer_request: bool,
}

impl Default for RequestLog {
    fn default() -> Self {
        Self {
            records: Arc::default(),
            capacity: REQUESTS_MAX,
            last_answered: None,
            has_newer_request: false,
        }
    }
}

impl RequestLog {
    /// A log that keeps every request.
    pub fn whole() -> Self {
        Self { capacity: usize::MAX, ..Self::default() }
    }

    pub fn observe(&mut self, events: &[ClusterEvent]) {
        for event in events {
            match &event.fact {
                Fact::Asked { request, what } => self.push(RequestRecord {
                    id: *request,
                    what: what.clone(),
                    node: event.node,
                    asked: event.tick,
                    entry: None,
                    outcome: None,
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

    fn push(&mut self, record: RequestRecord) {
        self.has_newer_request = true;
        let records = Arc::make_mut(&mut self.records);
        records.push_back(record);
        if records.len() > self.capacity {
            records.pop_front();
        }
    }

    /// Finds a record by binary search: ids increase in send order.
    fn find_mut(&mut self, id: RequestId) -> Option<&mut RequestRecord> {
        let index = self.records.binary_search_by_key(&id, |record| record.id).ok()?;
        Arc::make_mut(&mut self.records).get_mut(index)
    }
}
