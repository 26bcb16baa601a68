//! Checks of what clients are told: every answer is held against the committed log, with no search.
//!
//! All requests go through the log, so the log is a certificate of their order. An answer for the entry at an index is
//! right if that entry is committed, if the index lies after all that any client had seen when the request was asked,
//! and if what a read gives is what its key is bound to there.

use super::checker::{Checker, Look};
use super::invariants::Invariant;
use super::violation::entries;
use crate::cluster::action::Request;
use crate::cluster::event::{Cause, Outcome, Refusal, RequestId};
use crate::ids::Index;
use crate::log::wire::{decode_command, serial_of};
use crate::log::{LogPosition, Payload, RaftLog};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// This many answered entries are remembered, to tell when one answers twice.
const RECENT: usize = 64;

/// What clients asked and saw.
#[derive(Clone, Debug)]
pub(super) struct Clients {
    /// Under way, in the order of asking: nearly always the first one is answered next.
    waiting: VecDeque<(RequestId, Asked)>,
    /// The last index that any completed request has shown to a client.
    seen: Index,
    /// The last index of an entry that a client was told is done.
    acknowledged: Index,
    recent: [Index; RECENT],
    /// What client sessions have had done; `None` before the first of them asks.
    pub(super) sessions: Option<Arc<Sessions>>,
}

/// What was committed of the commands that client sessions number, read off the log and not off any store.
#[derive(Clone, Debug, Default)]
pub(super) struct Sessions {
    /// For each client its last number, and the entry that brought that number first.
    last: BTreeMap<u64, (u64, Index)>,
    /// The entries that brought what was done before.
    repetitions: BTreeSet<Index>,
    /// How far the committed log was read.
    through: Index,
}

impl Sessions {
    /// Takes committed entries, each once and in order.
    fn read(&mut self, log: &RaftLog, through: Index) {
        let entries = log.iter_from(self.through.next()).take_while(|entry| entry.index <= through);
        for entry in entries {
            self.through = entry.index;
            let Some(serial) = serial_of(entry.payload.as_bytes()) else {
                continue;
            };
            let known = self.last.get(&serial.client);
            if known.is_some_and(|(number, _)| serial.number <= *number) {
                self.repetitions.insert(entry.index);
            } else {
                self.last.insert(serial.client, (serial.number, entry.index));
            }
        }
    }
}

/// A request under way.
#[derive(Clone, Debug)]
struct Asked {
    /// What clients had seen when it was asked.
    seen: Index,
    /// The key, if it reads one.
    reads: Option<Arc<[u8]>>,
    /// Its entry, and the number of the log up to there.
    entry: Option<(LogPosition, u64)>,
}

impl Default for Clients {
    fn default() -> Self {
        Self {
            waiting: VecDeque::new(),
            seen: Index::ZERO,
            acknowledged: Index::ZERO,
            recent: [Index::ZERO; RECENT],
            sessions: None,
        }
    }
}

impl Clients {
    pub(super) fn asked(&mut self, request: RequestId, what: &Request) {
        if what.serial().is_some() {
            self.sessions.get_or_insert_default();
        }
        let reads = match what {
            Request::Get { key } | Request::Read { key } => Some(Arc::clone(key)),
            Request::Numbered { what, .. } => match &**what {
                Request::Get { key } => Some(Arc::clone(key)),
                _ => None,
            },
            Request::Set { .. } | Request::Delete { .. } | Request::Members(_) => None,
            // The first makes no entry, and the second promises nothing: neither leaves anything to be checked. Of
            // several that arrive together each is asked for by itself.
            Request::Transfer { .. } | Request::Peek { .. } | Request::Together(_) => return,
        };
        let asked = Asked { seen: self.seen, reads, entry: None };
        self.waiting.push_back((request, asked));
    }

    /// An entry was made, because of this.
    pub(super) fn logged(&mut self, cause: Cause, at: LogPosition, hash: u64) {
        let Cause::Request(request) = cause else {
            return;
        };
        if let Some(place) = self.place(request) {
            self.waiting[place].1.entry = Some((at, hash));
        }
    }

    /// The last one is asked about first, and the first one answered.
    fn place(&self, request: RequestId) -> Option<usize> {
        let last = self.waiting.len().checked_sub(1)?;
        if self.waiting[last].0 == request {
            return Some(last);
        }
        self.waiting.binary_search_by_key(&request, |(known, _)| *known).ok()
    }

    fn take(&mut self, request: RequestId) -> Option<Asked> {
        if self.waiting.front()?.0 == request {
            return self.waiting.pop_front().map(|(_, asked)| asked);
        }
        let place = self.place(request)?;
        self.waiting.remove(place).map(|(_, asked)| asked)
    }

    /// The last index of an entry that a client was told is done.
    pub(super) fn acknowledged(&self) -> Index {
        self.acknowledged
    }

    /// Notes that an index was shown; tells whether it answered before.
    fn shown(&mut self, index: Index) -> bool {
        self.seen = self.seen.max(index);
        self.acknowledged = self.acknowledged.max(index);
        let slot = usize::try_from(index.0).unwrap_or(0) % RECENT;
        std::mem::replace(&mut self.recent[slot], index) == index
    }
}

impl Checker {
    /// A client hears the outcome of a request.
    pub(super) fn answered(&mut self, look: Look<'_>, request: RequestId, outcome: &Outcome) {
        let Some(asked) = self.clients.take(request) else {
            return;
        };
        match outcome {
            // The entry of an outdated one stands in the log, and does nothing.
            Outcome::Unknown(_)
            | Outcome::Transferred(_)
            | Outcome::NotTransferred(_)
            | Outcome::Refused(Refusal::Outdated(_)) => {}
            Outcome::Refused(_) => {
                if let Some((at, _)) = asked.entry {
                    let what = format!("refuses {request}, but has appended it as #{}", at.index);
                    self.report(look, Invariant::AcknowledgedKept, what);
                }
            }
            Outcome::Seen { .. } => self.read_locally(look, request, asked.seen),
            Outcome::Ok | Outcome::Value(_) | Outcome::Absent | Outcome::Repeated(_) => {
                match (asked.entry, asked.reads) {
                    (Some((at, hash)), reads) => {
                        self.done(look, request, (at.index, hash), asked.seen);
                        if let Some(key) = reads {
                            self.read_is_right(look, request, at.index, &key, outcome);
                        }
                    }
                    (None, Some(_)) => self.read_locally(look, request, asked.seen),
                    // What its log held before the process ended in the same step, nobody has read.
                    (None, None) if self.nodes[look.node].ended_unread => {}
                    (None, None) => {
                        let what = format!(
                            "tells the client that {request} is done, but no log ever had it"
                        );
                        self.report(look, Invariant::AcknowledgedKept, what);
                    }
                }
            }
        }
    }

    /// An answer for an entry of the log.
    fn done(&mut self, look: Look<'_>, request: RequestId, entry: (Index, u64), seen: Index) {
        let (index, hash) = entry;
        // The log of a server that crashes in the step in which it commits cannot be read any more. What it committed
        // is known once another server commits it.
        let is_unread = self.nodes[look.node].log(look.view).is_none();
        let is_known = !is_unread || index <= self.committed_log.last();
        if is_known && self.committed_log.at(index, &self.chains) != Some(hash) {
            let but = if index <= self.committed_log.last() {
                "a different entry is committed there, or before it"
            } else {
                "it is not committed"
            };
            let what = format!("tells the client that {request} (#{index}) is done, but {but}");
            self.report(look, Invariant::AcknowledgedKept, what);
        }
        if index <= seen {
            let what = format!(
                "answers {request} as of #{index}, but another client had already seen #{seen}"
            );
            self.report(look, Invariant::Linearizable, what);
        }
        if self.clients.shown(index) {
            let what = format!("answers {request} with #{index}, which belongs to another request");
            self.report(look, Invariant::Linearizable, what);
        }
    }

    /// A node has applied entries: none of them has done what an earlier one of the same client did.
    pub(super) fn is_done_once(&mut self, look: Look<'_>, first: Index, last: Index) {
        let Some(sessions) = &mut self.clients.sessions else {
            return;
        };
        let Some(node) = look.view.node(look.node).filter(|node| node.is_up()) else {
            return;
        };
        let committed = last.min(self.committed_log.last());
        if sessions.through < committed {
            Arc::make_mut(sessions).read(node.log(), committed);
        }
        let mut repetitions = sessions.repetitions.range(first..=last);
        let is_done = |index: &&Index| {
            let key = match node.log().entry(**index).map(|entry| entry.payload) {
                Some(Payload::Command(bytes)) => decode_command(bytes).ok().map(|it| it.key()),
                _ => None,
            };
            let bound = key.and_then(|key| node.store().get(key));
            bound.is_some_and(|bound| bound.set_by == **index)
        };
        if let Some(index) = repetitions.find(is_done).copied() {
            let what = format!("applies #{index}, a command that was already done");
            self.report(look, Invariant::ExactlyOnce, what);
        }
    }

    /// An answer from the store as it is, past the log: as of what was applied.
    fn read_locally(&mut self, look: Look<'_>, request: RequestId, seen: Index) {
        let shown = match self.nodes.get(look.node) {
            Some(node) => node.applied,
            None => return,
        };
        if shown < seen {
            let held = entries(shown);
            let what = format!(
                "answers {request} as of {held}, but another client had already seen #{seen}"
            );
            self.report(look, Invariant::Linearizable, what);
        }
        self.clients.seen = self.clients.seen.max(shown);
    }

    /// What a read through the log gives is what the key is bound to at its index, as far as the store still tells.
    fn read_is_right(
        &mut self,
        look: Look<'_>,
        request: RequestId,
        index: Index,
        key: &[u8],
        outcome: &Outcome,
    ) {
        let node = look.view.node(look.node);
        let Some(node) = node.filter(|node| node.is_up()) else {
            return;
        };
        let is_right = match (node.store().get(key), outcome) {
            (Some(bound), _) if bound.set_by > index => true,
            (Some(bound), Outcome::Value(value)) => bound.value == *value,
            (Some(_), _) => false,
            (None, Outcome::Absent) => true,
            // Unbound since, in the same step.
            (None, _) => node.applied_index() > index,
        };
        if !is_right {
            let what =
                format!("answers {request} with a value that the key does not have at #{index}");
            self.report(look, Invariant::Linearizable, what);
        }
    }
}
