//! Decides whether the answer to a read is *stale*: a write that was acknowledged before the read began had replaced it.
//!
//! No server knows this, so no event says it. It is not a check either, because `peek` promises nothing.

use super::requests::RequestRecord;
use crate::raft::command::Command;
use crate::raft::ids::{Index, Tick};
use crate::raft::node::RuleName;
use crate::sim::cluster::ClusterView;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{Outcome, RequestId};
use std::sync::Arc;

/// The newest write of a key that a read has to reflect.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct NewestWrite {
    pub(crate) index: Index,
    pub(crate) what: Request,
    /// The value that it left; `None` for a delete.
    value: Option<Arc<[u8]>>,
    /// Its request, and the tick of its acknowledgement. `None` if that is no longer on record; a client has then been told
    /// of this entry or a later one.
    pub(crate) acknowledged: Option<(RequestId, Tick)>,
}

impl NewestWrite {
    /// Finds the write for a read that begins now, if the read may be answered without a log entry. `forgotten_through` is
    /// the highest acknowledged index among the records that were dropped.
    pub(super) fn before<'a>(
        read: &Request,
        records: impl Iterator<Item = &'a RequestRecord>,
        forgotten_through: Index,
        view: ClusterView<'_>,
    ) -> Option<Self> {
        let is_local = matches!(read, Request::Read { .. } | Request::Peek { .. })
            || (!view.rules().is_on(RuleName::ReadsAreCurrent)
                && matches!(read.as_command(), Some(Command::Get { .. })));
        let key = read.key().filter(|_| is_local)?;
        let on_record = records.filter(|it| it.what.key() == Some(key)).filter_map(Self::of_record);
        on_record.max_by_key(|it| it.index).or_else(|| {
            let furthest = view.nodes().max_by_key(|node| node.applied_index())?;
            let newest = furthest.store().get(key).filter(|it| it.set_by <= forgotten_through)?;
            let what = Request::Set { key: key.into(), value: Arc::clone(&newest.value) };
            let value = Some(Arc::clone(&newest.value));
            Some(Self { index: newest.set_by, what, value, acknowledged: None })
        })
    }

    fn of_record(record: &RequestRecord) -> Option<Self> {
        let (index, tick) = acknowledgement(record)?;
        let value = match record.what.without_serial() {
            Request::Set { value, .. } => Some(Arc::clone(value)),
            // With `answer-when-committed` off, the answer has no sum.
            Request::Increment { .. } => Some(record.received()?.value()?),
            _ => None,
        };
        Some(Self {
            index,
            what: record.what.clone(),
            value,
            acknowledged: Some((record.id, tick)),
        })
    }

    /// Whether it had replaced the value that a server gave. `applied` is that server's applied index now.
    pub(super) fn has_replaced(&self, outcome: &Outcome, applied: Index) -> bool {
        let (value, applied) = match outcome {
            Outcome::Seen { value, applied, .. } => (value.as_deref(), *applied),
            Outcome::Value(value) => (Some(&**value), applied),
            Outcome::Absent => (None, applied),
            _ => return false,
        };
        applied < self.index && value != self.value.as_deref()
    }
}

/// The index of the entry that carried out a write, and the tick at which its client was told so.
pub(super) fn acknowledgement(record: &RequestRecord) -> Option<(Index, Tick)> {
    let (_, tick) = record.outcome.as_ref()?;
    let outcome = record.received().filter(|outcome| outcome.confirms_write())?;
    let index = outcome.done_by().or(record.entry.map(|entry| entry.index))?;
    record.what.as_command()?.is_write().then_some((index, *tick))
}
