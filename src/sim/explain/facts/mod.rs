//! Facts about the cluster at one moment: the single source for sentences, answers and panes, so that they never disagree.
//!
//! Separate functions report what is true globally and what a server knows. A prediction states its condition, as in
//! "replaced if s2 reaches it". [`super::why`] builds its answers from these facts.
//!
//! - Begin with [`Facts`], in this file. [`counts`], [`reach`], [`links`], [`latency`] and [`server_status`] add to it.
//! - [`blockers`], [`change`], [`election`], [`conflict`], [`reads`], [`retries`], [`stores`], [`topics`] and [`disturbance`]
//!   each examine one aspect of the cluster.
//! - [`situation`] sums it all up, and [`conclusions`] has the states at which a lecturer would stop.
//! - [`log_tree`] and [`future`] need only the logs, so `exam` uses them too.

pub(crate) mod blockers;
pub(crate) mod change;
pub(crate) mod conclusions;
pub(crate) mod conflict;
pub(super) mod counts;
pub(crate) mod disturbance;
pub(crate) mod election;
pub(crate) mod future;
pub(crate) mod latency;
pub(crate) mod links;
pub(crate) mod log_tree;
pub mod reach;
pub(crate) mod reads;
pub(crate) mod retries;
pub mod server_status;
pub(crate) mod situation;
pub mod stores;
pub(crate) mod topics;

use super::claim::Claim;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{Entry, LogPosition, Members};
use crate::raft::node::event::words::entries;
use crate::raft::node::{Role, RuleName, Rules, Tally};
use crate::raft::transport::{AppendOutcome, Envelope, Message, MessageKind};
use crate::sim::cluster::settings::StartDoubt;
use crate::sim::cluster::{ClusterView, NodeView};
use reach::Reach;
use stores::StoreComparison;

/// The cluster's committed log: everything that any server ever knew to be committed.
///
/// [`Checker::committed`](crate::sim::check::Checker::committed) returns both fields.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Committed {
    /// The last committed index.
    pub through: Index,
    /// Servers whose logs hold the committed entries, each up to an index. One usually suffices; there are more if
    /// different entries were committed at one index, which is a safety violation.
    pub logs: Vec<(NodeId, Index)>,
}

/// A sentence in a long and a short form.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Phrase {
    pub long: String,
    pub short: String,
}

/// The reason that an entry is not committed.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum UncommittedReason<'a> {
    /// A different entry is committed at its index.
    OtherCommitted(Entry<'a>),
    /// A different entry is committed at its index, and survives only in snapshots.
    OtherCovered,
    /// There is no live leader.
    NoLeader,
    /// Most of the leader's voters are in a higher term, so they reject its appends.
    LeftBehind(NodeView<'a>),
    /// The leader does not have it.
    NotOnLeader {
        leader: NodeView<'a>,
        /// The leader's entry at that index.
        theirs: Option<Entry<'a>>,
    },
    /// It is from a lower term, and the leader has no entry from its own term after it.
    OldTerm(NodeView<'a>),
    /// The leader has yet to count enough copies.
    Counting {
        leader: NodeView<'a>,
        /// The entry whose copies count: this one, or a later one from the leader's own term.
        with: Entry<'a>,
    },
}

/// The faults of a run so far that lie outside Raft's fault model.
#[derive(Clone, Copy)]
pub(crate) struct PastFaults {
    /// A rule counts as off if it was off at any time.
    pub(crate) rules: Rules,
    pub(crate) wiped: NodeSet,
    pub(crate) rotted: NodeSet,
}

/// Queries about the cluster at one moment.
pub struct Facts<'a> {
    pub view: ClusterView<'a>,
    pub reach: Reach,
    /// The live leader with the highest term.
    pub leader: Option<NodeView<'a>>,
    committed: Committed,
    /// The highest term that is known to have had a leader, which may be gone by now.
    pub(super) last_won_term: Term,
    /// Whether Raft's guarantees are known to apply to the whole run so far.
    pub(crate) has_guarantees: bool,
    pub(crate) start_doubt: Option<StartDoubt>,
    pub(crate) past_faults: PastFaults,
    /// Receives every claim: see [`Self::observed_by`].
    observer: Option<&'a (dyn Fn(Claim) + Sync)>,
}

impl<'a> Facts<'a> {
    /// The facts about `view`. `committed` comes from [`crate::sim::check`], which observes every commit.
    pub fn of(view: ClusterView<'a>, committed: Committed) -> Self {
        let leader = view.leader().and_then(|leader| view.node(leader));
        Self {
            view,
            reach: Reach::of(view),
            leader,
            committed,
            last_won_term: leader.map_or(Term::ZERO, |leader| leader.hard_state().term),
            has_guarantees: false,
            start_doubt: None,
            past_faults: PastFaults {
                rules: view.rules(),
                wiped: NodeSet::EMPTY,
                rotted: NodeSet::EMPTY,
            },
            observer: None,
        }
    }

    /// Records whether Raft's guarantees apply: no rule was ever off, and no disk has failed. Only an observer of the
    /// whole run can know that, and whether the run began in a possible state.
    pub(crate) fn with_guarantees(
        self,
        has_guarantees: bool,
        start_doubt: Option<StartDoubt>,
        past_faults: PastFaults,
    ) -> Self {
        let has_guarantees = has_guarantees && self.view.setup().disk_flaw.is_none();
        Self { has_guarantees, start_doubt, past_faults, ..self }
    }

    /// Records the highest term that has had a leader. Only an observer of the whole run can know that.
    pub(crate) fn with_last_won_term(self, term: Term) -> Self {
        Self { last_won_term: self.last_won_term.max(term), ..self }
    }

    /// Reports every claim made from these facts to `observer`.
    #[must_use]
    #[doc(hidden)]
    pub fn observed_by(self, observer: &'a (dyn Fn(Claim) + Sync)) -> Self {
        Self { observer: Some(observer), ..self }
    }

    /// Reports a claim to the observer. Without one, the claim is not even built.
    pub(crate) fn claim(&self, make_claim: impl FnOnce() -> Claim) {
        if let Some(observer) = self.observer {
            observer(make_claim());
        }
    }

    /// Returns `value`, after reporting the claim that is built from it.
    pub(super) fn claimed<T: Copy>(&self, value: T, make_claim: impl FnOnce(T) -> Claim) -> T {
        self.claim(|| make_claim(value));
        value
    }

    /// Compares the stores, listing up to `keys_max` differing keys.
    pub fn stores(&self, keys_max: usize) -> StoreComparison<'a> {
        let live = self.view.nodes().filter(|node| node.is_up());
        self.stores_among(live.map(NodeView::id).collect(), keys_max)
    }

    /// Like [`Self::stores`], for some of the live servers.
    pub(crate) fn stores_among(&self, compared: NodeSet, keys_max: usize) -> StoreComparison<'a> {
        let stores = StoreComparison::among(self.view, compared, keys_max);
        if let Some(reference) = stores.reference {
            self.claim(|| {
                let keys = stores.keys.iter().map(|key| key.to_vec()).collect();
                Claim::StoresDiffer(
                    compared,
                    reference.id(),
                    stores.differing,
                    keys,
                    stores.has_more,
                )
            });
        }
        stores
    }

    /// The last index that any server ever knew to be committed.
    pub fn committed(&self) -> Index {
        self.committed.through
    }

    /// The committed entry at an index, from any server that has it.
    pub fn committed_entry(&self, index: Index) -> Option<Entry<'a>> {
        self.committed_entries(index).next()
    }

    /// The committed entries at an index; they differ only after a safety violation.
    fn committed_entries(&self, index: Index) -> impl Iterator<Item = Entry<'a>> {
        let logs = self.committed.logs.iter().filter(move |(_, through)| index <= *through);
        logs.filter_map(move |(node, _)| self.view.node(*node)?.log().entry(index))
    }

    /// Whether this exact entry is committed. That is permanent, even if no live server knows it.
    pub fn is_committed(&self, entry: Entry<'_>) -> bool {
        let is_committed = self.committed_entries(entry.index).any(|committed| committed == entry);
        self.claim(|| Claim::Committed(entry.position(), is_committed));
        is_committed
    }

    /// Whether an entry is known never to have been committed. Once all copies of a committed index are lost, it is
    /// unknown which entry that was.
    pub(crate) fn was_never_committed(&self, position: LogPosition) -> bool {
        let has_other_term = |entry: Entry<'_>| entry.term != position.term;
        let was_never_committed = position.index > self.committed()
            || self.committed_entry(position.index).is_some_and(has_other_term);
        if was_never_committed {
            self.claim(|| Claim::Committed(position, false));
        }
        was_never_committed
    }

    /// The last committed configuration, from the server with the longest prefix of the committed log.
    pub(crate) fn committed_members(&self) -> Option<Members> {
        let (node, through) = self.committed.logs.first()?;
        Some(self.view.node(*node)?.members_at(*through))
    }

    /// Whether the committed part of any log has this server as a member. With `snapshot-keeps-members` off, some
    /// servers can forget a committed addition.
    pub(super) fn is_member_in_any_committed_log(&self, id: NodeId) -> bool {
        self.committed.logs.iter().any(|&(holder, through)| {
            self.view.node(holder).is_some_and(|node| node.members_at(through).all().contains(id))
        })
    }

    /// A different entry that was committed at the same index.
    pub fn other_committed(&self, entry: Entry<'_>) -> Option<Entry<'a>> {
        self.committed_entries(entry.index).find(|committed| *committed != entry)
    }

    /// The live servers that know this exact entry to be committed.
    pub fn know_commit_of(&self, entry: Entry<'_>) -> NodeSet {
        let covered = self.covered(entry);
        let servers = self.servers_where(|node| {
            node.commit_index() >= entry.index
                && (node.log().entry(entry.index) == Some(entry) || covered.contains(node.id()))
        });
        self.claimed(servers, |servers| Claim::KnowCommitted(entry.position(), servers))
    }

    /// The servers that have this exact entry in a snapshot. Snapshots contain only committed entries.
    pub fn covered(&self, entry: Entry<'_>) -> NodeSet {
        let servers = self.servers_where(|node| node.log().base().index >= entry.index);
        if servers.is_empty() || self.is_committed(entry) { servers } else { NodeSet::EMPTY }
    }

    /// The disks that hold this exact entry, in a log or a snapshot, including those of non-voters.
    pub fn held(&self, entry: Entry<'_>) -> NodeSet {
        let covered = self.covered(entry);
        self.servers_where(|node| {
            entry.index <= node.durable_index()
                && (node.log().entry(entry.index) == Some(entry) || covered.contains(node.id()))
        })
    }

    pub(super) fn is_only_in_snapshots(&self, index: Index) -> bool {
        index <= self.committed()
            && self.committed_entry(index).is_none()
            && self.view.nodes().any(|node| node.log().base().index >= index)
    }

    /// Whether any server has committed a different entry at this entry's index. Differing from the leader's log is not
    /// enough, because even a leader's uncommitted entry can be overwritten.
    pub fn conflicts(&self, entry: Entry<'_>) -> bool {
        self.other_committed(entry).is_some() || self.is_only_in_snapshots(entry.index)
    }

    /// An earlier index at which a server's log conflicts with the committed one. Then `entry` can never be committed
    /// either, because logs that share an entry share all entries before it (§5.3).
    pub(crate) fn conflict_before(&self, node: NodeView<'_>, entry: Entry<'_>) -> Option<Index> {
        let last_committed = self.committed();
        let earlier_entry = node.log().entry(last_committed)?;
        if entry.index > last_committed
            && self.conflicts(earlier_entry)
            && !self.is_committed(earlier_entry)
        {
            Some(last_committed)
        } else {
            None
        }
    }

    /// Whether a server's log conflicts with the committed one at this entry, or before it.
    pub(crate) fn conflicts_up_to(&self, node: NodeView<'_>, entry: Entry<'_>) -> bool {
        self.conflicts(entry) || self.conflict_before(node, entry).is_some()
    }

    /// Whether an entry is uncommitted, but can still be committed.
    pub fn is_open(&self, entry: Entry<'_>) -> bool {
        self.committed_entry(entry.index).is_none() && !self.conflicts(entry)
    }

    /// The live leaders of the highest term that has one. There can be several only if a rule is off.
    pub fn leaders(&self) -> impl Iterator<Item = NodeView<'a>> {
        let term = self.leader.map(|leader| leader.hard_state().term);
        let is_leader_of_term = move |node: &NodeView<'_>| {
            node.role() == Some(Role::Leader) && Some(node.hard_state().term) == term
        };
        self.view.nodes().filter(is_leader_of_term)
    }

    /// Whether any server is in a higher term than this one. That alone does not make a leader
    /// [stale](Self::is_stale_leader).
    pub fn is_stale(&self, node: NodeView<'_>) -> bool {
        self.view.nodes().any(|other| other.hard_state().term > node.hard_state().term)
    }

    /// Whether a majority of its voters is in a higher term than this server.
    pub fn is_left_behind(&self, node: NodeView<'_>) -> bool {
        self.in_higher_term(node).is_enough()
    }

    /// Whether a server still leads although the others have moved on. Either a higher term has had a leader, or this
    /// server reaches a majority but most of its voters are in a higher term.
    pub fn is_stale_leader(&self, node: NodeView<'_>) -> bool {
        if node.role() != Some(Role::Leader) {
            return false;
        }
        // If every disk with the later term was wiped, nothing can depose this leader.
        let has_successor = self.last_won_term > node.hard_state().term && self.is_stale(node);
        makes_leader_stale(has_successor, self.reach.tally(node.id()), self.in_higher_term(node))
    }

    /// The copies of an index that a leader counts now, or will count once the replies in flight have arrived.
    pub fn counted_soon(&self, leader: NodeView<'_>, index: Index) -> NodeSet {
        let acknowledged = self.acknowledged(leader, index);
        let mut holders = acknowledged.counted();
        for flight in self.view.messages_in_flight() {
            let Envelope { from, to, term, ref message, .. } = flight.envelope;
            let is_for_leader = to == leader.id() && term == leader.hard_state().term;
            if is_for_leader && flight.is_deliverable() && acknowledges(message, index) {
                holders.insert(from);
            }
        }
        // This leaves out the servers that are not voters.
        acknowledged.of(holders).counted()
    }

    /// Whether a leader can get a majority of copies as things stand, from the voters that have acknowledged the index and
    /// those that still may.
    pub fn can_count(&self, leader: NodeView<'_>, index: Index) -> bool {
        let may_reply = self.servers_where(|node| self.may_acknowledge(leader, node, index));
        let holders = self.counted_soon(leader, index).union(may_reply);
        // With `alive-or-not` off, silent servers stop counting, so the required majority shrinks.
        self.reach.tally(leader.id()).of(holders).is_enough()
            || !self.view.rules().is_on(RuleName::AliveOrNot)
    }

    /// Whether a leader may still receive this server's acknowledgement of an index.
    fn may_acknowledge(&self, leader: NodeView<'_>, node: NodeView<'_>, index: Index) -> bool {
        let accepts_appends = node.hard_state().term <= leader.hard_state().term
            || !self.view.rules().is_on(RuleName::StaleTermRefused);
        let gets_appends = || {
            self.reach.delivers(leader.id(), node.id())
                || self.view.messages_in_flight().any(|flight| {
                    (flight.envelope.from, flight.envelope.to) == (leader.id(), node.id())
                })
        };
        let has_reply_waiting =
            node.messages_waiting() > 0 && node.log().entry(index) == leader.log().entry(index);
        self.reach.delivers(node.id(), leader.id())
            && (has_reply_waiting || (accepts_appends && gets_appends()))
    }

    /// The target of a leadership transfer, what it still needs, and the time left: `lacks #4-5`, `6 ticks`.
    pub fn transfer(&self, leader: NodeView<'_>) -> Option<(NodeId, String, String)> {
        let transfer = leader.raft()?.transferring()?;
        let target = self.view.node(transfer.to)?;
        let last = leader.log().last_index();
        let first_lacking = self.first_difference(leader, target).filter(|first| *first <= last);
        let status = if let Some(first) = first_lacking {
            if first <= target.log().last_index() {
                format!("has a different #{first}")
            } else {
                format!("lacks {}", entries(first, last))
            }
        } else if leader.progress(transfer.to).is_some_and(|progress| progress.holds_through(last))
        {
            "has its whole log".to_owned()
        } else {
            format!("has its whole log, but {} does not know that yet", leader.id())
        };
        Some((transfer.to, status, self.own_ticks(leader, transfer.left)))
    }

    /// Whether a follower's reply is in flight that would raise the leader's nextIndex for it.
    pub(crate) fn is_progress_in_flight(&self, leader: NodeView<'_>, follower: NodeId) -> bool {
        let Some(progress) = leader.progress(follower) else { return false };
        let reply = (follower, leader.id(), leader.hard_state().term);
        let flights = self.view.messages_in_flight().filter(|flight| flight.is_deliverable());
        let envelopes = flights.map(|flight| &flight.envelope);
        envelopes.filter(|it| (it.from, it.to, it.term) == reply).any(|it| match it.message {
            Message::InstallSnapshotReply { match_index } => match_index >= progress.next_index,
            ref message => acknowledges(message, progress.next_index),
        })
    }
}

/// The definition of a stale leader, for a running cluster and for given logs. The tallies are over the leader's voters.
pub(crate) fn makes_leader_stale(
    has_successor: bool,
    reached: Tally,
    in_higher_term: Tally,
) -> bool {
    has_successor || (reached.is_enough() && in_higher_term.is_enough())
}

/// Whether a message acknowledges that its sender has `index` on disk.
pub(super) fn acknowledges(message: &Message, index: Index) -> bool {
    let Some(reply) = message.as_append_reply() else { return false };
    matches!(reply.outcome, AppendOutcome::Accepted { match_index } if match_index >= index)
}

/// Whether a message has entries from a server that has since stopped leading. There is no telling which log they came from.
pub(crate) fn is_from_former_leader(view: ClusterView<'_>, envelope: &Envelope) -> bool {
    let has_entries = match &envelope.message {
        Message::AppendEntries(append) => !append.entries.is_empty(),
        message => message.kind() == MessageKind::Snapshot,
    };
    let is_from_leader = view.node(envelope.from).is_some_and(|sender| {
        sender.role() == Some(Role::Leader) && sender.hard_state().term == envelope.term
    });
    has_entries && !is_from_leader
}
