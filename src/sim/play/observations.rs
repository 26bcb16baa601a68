//! Observations: the history that conditions need, namely request outcomes, message counters and events seen.
//!
//! This module only records events; [`super::evaluate`] interprets them. Clones are cheap, because the data is
//! copy-on-write.

use super::names::Name;
use crate::raft::command::Serial;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::transport::{AppendOutcome, MessageKind};
use crate::sim::cluster::action::{Link, MessageFilter, Request};
use crate::sim::cluster::event::{
    ClusterEvent, EVENTS, Fact, Loss, MessageSummary, Outcome, RequestId,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const KIND_COUNT: usize = MessageKind::ALL.len();
/// The number of outcomes kept for unnamed requests. A few suffice, since a request is named right after it is sent.
const UNNAMED_MAX: usize = 16;

/// The part of a run's history that conditions can query.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Observations {
    counters: Arc<Counters>,
    requests: Arc<Requests>,
    seen: Arc<SeenEvents>,
    /// The client and number of each numbered command that is not answered yet.
    pending_serials: Arc<BTreeMap<RequestId, Serial>>,
}

impl Observations {
    pub fn new() -> Self {
        Self::default()
    }

    /// Records events. Pass each event once, in order.
    pub fn observe(&mut self, events: &[ClusterEvent]) {
        if events.is_empty() {
            return;
        }
        let seen = Arc::make_mut(&mut self.seen);
        for event in events {
            seen.record(event);
            match &event.fact {
                Fact::Sent { to, brief: summary, .. } => {
                    let from = event.node.unwrap_or(*to);
                    Arc::make_mut(&mut self.counters).record_sent(from, *to, summary);
                }
                Fact::Lost { from, to, kind, why: loss, .. } => {
                    let counters = Arc::make_mut(&mut self.counters);
                    counters.link_mut(*from, *to).last_loss[*kind as usize] = Some(*loss);
                }
                Fact::Asked { request, what: Request::Numbered { serial, .. } } => {
                    Arc::make_mut(&mut self.pending_serials).insert(*request, *serial);
                }
                Fact::Answered { request, outcome } => {
                    if let Some(serial) = self.pending_serials.get(request).copied() {
                        Arc::make_mut(&mut self.pending_serials).remove(request);
                        if outcome.done_by().is_some()
                            && let Some(node) = event.node
                        {
                            seen.repeats.entry(serial_text(serial)).or_default().insert(node);
                        }
                    }
                    Arc::make_mut(&mut self.requests).record_outcome(*request, outcome);
                }
                Fact::LosingAnswer { request } | Fact::AnswerLost { request } => {
                    Arc::make_mut(&mut self.requests).record_loss(*request);
                }
                _ => {}
            }
        }
    }

    /// Names a request. Call this before 16 more requests are answered, or its outcome will have been discarded.
    pub fn name(&mut self, request: RequestId, name: Name) {
        let requests = Arc::make_mut(&mut self.requests);
        requests.names.insert(name, request);
        if let Some(outcome) = requests.unnamed_outcomes.remove(&request) {
            requests.named_outcomes.insert(request, outcome);
        } else {
            requests.waiting.insert(request);
        }
    }

    /// The request that has this name.
    pub fn request(&self, name: &Name) -> Option<RequestId> {
        self.requests.names.get(name).copied()
    }

    /// The outcome of the named request; `None` while it is pending.
    pub fn outcome(&self, name: &Name) -> Option<&Outcome> {
        self.requests.named_outcomes.get(&self.request(name)?)
    }

    /// Whether the client of the named request never gets its answer.
    pub fn is_answer_lost(&self, name: &Name) -> bool {
        self.request(name).is_some_and(|request| self.requests.lost_answers.contains(&request))
    }

    /// The number of matching messages sent since the counters were reset.
    pub fn sent(&self, filter: MessageFilter) -> u64 {
        let sent_on_link = |cell: &LinkCounters| match filter.kind {
            Some(kind) => cell.sent[kind as usize],
            None => cell.sent.iter().sum(),
        };
        self.counters.sum(filter.link, sent_on_link)
    }

    /// Returns the receiver of a lost message that matches `filter`, and the reason for the loss. Only the latest
    /// message of each matching link and kind is considered. Returns `None` if any of these was not lost.
    pub fn last_lost(&self, filter: MessageFilter) -> Option<(NodeId, Loss)> {
        let mut last = None;
        for (from, to, cell) in self.counters.cells() {
            for (kind, _) in MessageKind::ALL {
                if filter.matches(from, to, kind) && cell.sent[kind as usize] > 0 {
                    let loss = cell.last_loss[kind as usize]?;
                    last = Some((to, loss));
                }
            }
        }
        last
    }

    /// The number of appends rejected on the link since the counters were reset.
    pub fn rejected(&self, link: Link) -> u64 {
        self.counters.sum(link, |cell| cell.rejected)
    }

    /// Whether such an event happened since the last [`Self::forget_events`].
    pub fn has_seen(&self, kind: &str, node: Option<NodeId>, detail: Option<&str>) -> bool {
        if kind == "repeated"
            && let Some(command) = detail
        {
            let nodes = self.seen.repeats.get(command);
            return nodes.is_some_and(|nodes| node.is_none_or(|node| nodes.contains(node)));
        }
        let Some(kind_index) = EVENTS.iter().position(|row| row.word == kind) else {
            return false;
        };
        let Some(details) = self.seen.kinds.get(kind_index) else {
            return false;
        };
        details
            .iter()
            .filter(|seen| detail.is_none() || seen.detail == detail)
            .any(|seen| node.is_none_or(|node| seen.nodes.contains(node)))
    }

    /// Resets `sent` and `rejected`.
    pub fn reset_counters(&mut self) {
        self.counters = Arc::default();
    }

    /// Clears the events seen so far; called after a successful `expect event`.
    pub fn forget_events(&mut self) {
        self.seen = Arc::default();
    }
}

/// Formats a command's client and serial number as the condition `event repeated` does: `c1:2`.
pub(super) fn serial_text(serial: Serial) -> String {
    format!("c{}:{}", serial.client, serial.number)
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct LinkCounters {
    sent: [u64; KIND_COUNT],
    /// For each kind, the reason that the last message was lost, if it was.
    last_loss: [Option<Loss>; KIND_COUNT],
    rejected: u64,
}

/// A square matrix of link counters, one row per sender.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct Counters {
    /// The number of rows, and of columns.
    nodes: usize,
    cells: Vec<LinkCounters>,
}

impl Counters {
    fn record_sent(&mut self, from: NodeId, to: NodeId, summary: &MessageSummary) {
        let cell = self.link_mut(from, to);
        let kind = summary.kind() as usize;
        cell.sent[kind] += 1;
        cell.last_loss[kind] = None;
        let is_rejection = matches!(
            summary,
            MessageSummary::AppendReply { outcome: AppendOutcome::Refused { .. }, .. }
                | MessageSummary::RoundReply { outcome: AppendOutcome::Refused { .. }, .. }
        );
        if is_rejection {
            // Count the rejection on the append's link, which is the reverse of the reply's link.
            self.link_mut(to, from).rejected += 1;
        }
    }

    fn link_mut(&mut self, from: NodeId, to: NodeId) -> &mut LinkCounters {
        let nodes_needed = from.slot().max(to.slot()) + 1;
        if nodes_needed > self.nodes {
            self.grow(nodes_needed);
        }
        &mut self.cells[from.slot() * self.nodes + to.slot()]
    }

    fn grow(&mut self, nodes: usize) {
        let mut cells = vec![LinkCounters::default(); nodes * nodes];
        for (from, to, cell) in self.cells() {
            cells[from.slot() * nodes + to.slot()] = *cell;
        }
        self.nodes = nodes;
        self.cells = cells;
    }

    /// Each cell with its sender and receiver.
    fn cells(&self) -> impl Iterator<Item = (NodeId, NodeId, &LinkCounters)> {
        self.cells.iter().enumerate().map(|(index, cell)| {
            let from = NodeId::at_slot(index / self.nodes);
            let to = NodeId::at_slot(index % self.nodes);
            (from, to, cell)
        })
    }

    /// The sum of `count` over all matching links.
    fn sum(&self, link: Link, count: impl Fn(&LinkCounters) -> u64) -> u64 {
        let mut sum = 0;
        for (from, to, cell) in self.cells() {
            if link.from.is_none_or(|node| node == from) && link.to.is_none_or(|node| node == to) {
                sum += count(cell);
            }
        }
        sum
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct Requests {
    names: BTreeMap<Name, RequestId>,
    named_outcomes: BTreeMap<RequestId, Outcome>,
    /// Named, but not yet answered.
    waiting: BTreeSet<RequestId>,
    /// The latest outcomes of unnamed requests.
    unnamed_outcomes: BTreeMap<RequestId, Outcome>,
    /// The named requests whose answers are dropped.
    lost_answers: BTreeSet<RequestId>,
}

impl Requests {
    fn record_loss(&mut self, request: RequestId) {
        if self.waiting.contains(&request) || self.named_outcomes.contains_key(&request) {
            self.lost_answers.insert(request);
        }
    }

    fn record_outcome(&mut self, request: RequestId, outcome: &Outcome) {
        if self.waiting.remove(&request) {
            self.named_outcomes.insert(request, outcome.clone());
            return;
        }
        self.unnamed_outcomes.insert(request, outcome.clone());
        if self.unnamed_outcomes.len() > UNNAMED_MAX {
            self.unnamed_outcomes.pop_first();
        }
    }
}

/// For each row of [`EVENTS`], the details and nodes seen.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct SeenEvents {
    kinds: Vec<Vec<SeenDetail>>,
    /// For each retried command, such as `c1:2`, the nodes that answered that it was already applied.
    repeats: BTreeMap<String, NodeSet>,
}

/// The nodes at which events of one kind and detail occurred.
#[derive(Clone, PartialEq, Eq, Debug)]
struct SeenDetail {
    detail: Option<&'static str>,
    /// Empty for an event of the whole cluster.
    nodes: NodeSet,
}

impl SeenEvents {
    fn record(&mut self, event: &ClusterEvent) {
        let kind_index = event.fact.kind();
        if self.kinds.is_empty() {
            self.kinds.resize_with(EVENTS.len(), Vec::new);
        }
        let details = &mut self.kinds[kind_index];
        let detail = event.fact.detail_word();
        let existing = details.iter().position(|seen| is_same_detail(seen.detail, detail));
        let index = existing.unwrap_or_else(|| {
            details.push(SeenDetail { detail, nodes: NodeSet::EMPTY });
            details.len() - 1
        });
        if let Some(node) = event.node {
            details[index].nodes.insert(node);
        }
    }
}

/// Compares two details. Equal ones nearly always have the same address, so that is checked first.
fn is_same_detail(left: Option<&'static str>, right: Option<&'static str>) -> bool {
    match (left, right) {
        (Some(left), Some(right)) => std::ptr::eq(left, right) || left == right,
        (left, right) => left == right,
    }
}
