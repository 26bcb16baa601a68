//! The `Checker`: it routes each event to its checks, and collects the violations.
//!
//! The checks are in `elections`, `logs`, `commits`, `snapshots` and `clients`. Each gets one event, in order, and a view
//! of the cluster right after that event's step.

// The `inline` attributes in the checker and the fuzzer are on the path of every event. They save about 2% of a checked
// run.

use super::ballots::Ballots;
use super::chains::Chains;
use super::clients::ClientLedger;
use super::committed_log::CommittedLog;
use super::disks::{Corruption, DiskImage, DiskModel};
use super::invariants::Invariant;
use super::leases::{LeaseFault, LeaseLedger};
use super::logs::END_OF_LOG;
use super::node_model::{KnownHashes, NodeModel, last_common_index};
use super::resent::ResentIncrements;
use super::violation::{DiskLosses, Violation, ViolationKind, describe_log};
use crate::raft::ids::{Index, NodeId, NodeMap, NodeSet, Term};
use crate::raft::log::{HardState, LogPosition};
use crate::raft::node::{Event, Rules, SaveNumber};
use crate::sim::cluster::event::{ClusterEvent, CrashKind, Fact};
use crate::sim::cluster::settings::StartDoubt;
use crate::sim::cluster::{ClusterView, NodeView};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Checks one run and records its violations. A clone continues from the same point. Cloning is cheap even with long
/// logs, unless they violate Log Matching. A node's whole log is read once at each crash and each restart.
#[derive(Clone, Debug)]
pub struct Checker {
    pub(super) nodes: NodeMap<NodeModel>,
    pub(super) chains: Chains,
    pub(super) committed_log: CommittedLog,
    pub(super) ballots: Ballots,
    pub(super) clients: ClientLedger,
    /// `None` until a request is sent again, or an increment fails.
    pub(super) resent: Option<Arc<ResentIncrements>>,
    /// `None` until leases are on.
    pub(super) leases: Option<Arc<LeaseLedger>>,
    /// The hashes of recent snapshots, by their last index.
    pub(super) snapshot_hashes: Arc<BTreeMap<Index, u64>>,
    /// Nodes that have applied entries beyond the end of the committed log.
    pub(super) applied_ahead: NodeSet,
    /// Set if a leader commits and crashes in the same step: the last entry that it committed, and the leader's term.
    pub(super) unobserved_commit: Option<(LogPosition, Term)>,
    violations: Arc<Vec<Violation>>,
    /// A rule counts as off if it was off at any time so far.
    rules: Rules,
    disk_losses: DiskLosses,
    start_doubt: Option<StartDoubt>,
}

/// An event, and the cluster after its step.
#[derive(Clone, Copy)]
pub(super) struct EventContext<'a> {
    pub(super) event: &'a ClusterEvent,
    pub(super) view: ClusterView<'a>,
    /// The event's node; the placeholder `s0` for an event about the whole cluster.
    pub(super) node: NodeId,
}

impl Checker {
    /// Starts checking a cluster that has just been set up. Its preset state is accepted without checks, so a
    /// violation says that this state may be the cause.
    pub fn new(view: ClusterView<'_>) -> Self {
        let (mut chains, committed_log) = super::resume::hashes_from_snapshots(view);
        let ids = view.nodes().map(NodeView::id).collect();
        let nodes = NodeMap::new(ids, |id| {
            let node = view.node(id).expect("the id comes from this view");
            NodeModel::new(node, view.setup().nodes, &mut chains)
        });
        let has_presets = !view.setup().presets.is_empty() && !view.is_replay();
        let mut checker = Self {
            nodes,
            chains,
            committed_log,
            ballots: Ballots::default(),
            clients: ClientLedger::default(),
            resent: None,
            leases: None,
            snapshot_hashes: Arc::default(),
            applied_ahead: NodeSet::EMPTY,
            unobserved_commit: None,
            violations: Arc::default(),
            rules: view.rules(),
            disk_losses: DiskLosses::default(),
            start_doubt: has_presets.then_some(StartDoubt::Unchecked),
        };
        checker.presume_committed(view);
        for leader in view.setup().preset_leaders() {
            checker.nodes[leader.node].led_term = Some(leader.term);
            // This cannot fail, because a play may have only one preset leader per term.
            let _ = checker.ballots.record_leader(leader.term, leader.node);
        }
        checker
    }

    /// Checks the events of one step, given the cluster after it. Pass every event once, in order.
    pub fn observe(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        for event in events {
            self.observe_one(event, view);
        }
        if self.resent.is_some() {
            self.check_resent(events, view);
        }
    }

    #[inline(always)]
    pub(crate) fn observe_one(&mut self, event: &ClusterEvent, view: ClusterView<'_>) {
        match event.node {
            Some(node) => self.observe_node(EventContext { event, view, node }),
            None => self.observe_cluster(EventContext { event, view, node: NodeId(0) }),
        }
    }

    /// The approximate memory that a clone does not share, in bytes.
    pub fn own_bytes(&self) -> usize {
        size_of::<Self>()
            + self.nodes.nodes().len() * size_of::<NodeModel>()
            + self.ballots.own_bytes()
    }

    /// The first violation of each invariant so far, in order of occurrence.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// Whether no invariant has been violated so far.
    pub fn is_safe(&self) -> bool {
        self.violations.is_empty()
    }

    /// The first violation of an invariant.
    pub fn violation(&self, invariant: Invariant) -> Option<&Violation> {
        self.violations.iter().find(|violation| violation.invariant == invariant)
    }

    /// The highest term that has had a leader, even if no server remembers it.
    pub(crate) fn last_won_term(&self) -> Term {
        self.ballots.last_won_term()
    }

    /// Whether the committed log has this entry, even if only in snapshots. `None` if that is unknown, because the run began
    /// after the entry was compacted.
    pub(crate) fn is_committed(&self, position: LogPosition) -> Option<bool> {
        if position.index > self.committed_log.last() {
            return Some(false);
        }
        Some(self.committed_hash(position.index)? == self.chains.hash_at(position)?)
    }

    /// Whether this entry was committed in `term` or earlier. With all rules on, no server in that term deletes it.
    pub(crate) fn is_committed_by(&self, position: LogPosition, term: Term) -> bool {
        self.is_committed(position) == Some(true)
            && self.committed_log.commit_term(position.index) <= term
    }

    /// The hashes that [`NodeModel::hash_at`] looks up.
    pub(super) fn known_hashes(&self) -> KnownHashes<'_> {
        (&self.chains, &self.committed_log)
    }

    /// The hash of a node's log up to an index; `None` if the log ends before it or cannot be read.
    #[inline]
    pub(super) fn log_hash(
        &self,
        node: &NodeModel,
        index: Index,
        view: ClusterView<'_>,
    ) -> Option<u64> {
        node.hash_at(index, node.log(view), self.known_hashes())
    }

    /// The hash of the committed log up to an index; `None` beyond its end.
    #[inline]
    pub(super) fn committed_hash(&self, index: Index) -> Option<u64> {
        self.committed_log.hash_at(index, &self.chains)
    }

    /// Finds the entries that any server has ever treated as committed.
    ///
    /// Returns the highest committed index, and a list of `(server, index)` pairs: that server's log is committed up to
    /// that index. The list usually has one pair. It has more if some logs are compacted or an invariant was violated.
    pub fn committed(&self, view: ClusterView<'_>) -> (Index, Vec<(NodeId, Index)>) {
        let mut holders = Vec::new();
        holders.extend(self.longest_committed_prefix(view));

        // Entries that one server has compacted may still be in another server's log.
        if view.nodes().any(|node| node.log().base().index > Index::ZERO) {
            for node in self.nodes.values() {
                holders.push((node.id, self.committed_prefix(node, view)));
            }
        }

        // A rival is a log that conflicts with the committed log, but that some server treated as committed.
        let mut last = self.committed_log.last();
        for (rival_last, rival_hash) in self.committed_log.rivals() {
            last = last.max(rival_last);
            let has_rival =
                |node: &&NodeModel| self.log_hash(node, rival_last, view) == Some(rival_hash);
            if let Some(node) = self.nodes.values().find(has_rival) {
                holders.push((node.id, rival_last));
            }
        }

        // After a violation, a committed entry may have been overwritten. Its server then treats the replacement as
        // committed.
        if !self.is_safe() {
            for node in self.nodes.values() {
                holders.push((node.id, node.commit.min(node.last.index)));
            }
        }
        (last, holders)
    }

    /// The node that has the longest prefix of the committed log, and the end of that prefix.
    fn longest_committed_prefix(&self, view: ClusterView<'_>) -> Option<(NodeId, Index)> {
        let last = self.committed_log.last();
        for node in self.nodes.values() {
            if node.last_readable(view) >= last
                && self.log_hash(node, last, view) == self.committed_hash(last)
            {
                return Some((node.id, last));
            }
        }
        let prefixes = self.nodes.values().map(|node| (node.id, self.committed_prefix(node, view)));
        prefixes.max_by_key(|(_, prefix_end)| *prefix_end)
    }

    /// The last index up to which a node's log equals the committed log.
    fn committed_prefix(&self, node: &NodeModel, view: ClusterView<'_>) -> Index {
        let through = self.committed_log.last().min(node.last_readable(view));
        last_common_index(through, |index| {
            self.log_hash(node, index, view) == self.committed_hash(index)
        })
    }

    /// Records the server's log up to `commit` as a rival if it conflicts with the committed log.
    fn record_rival(&mut self, cx: EventContext<'_>, commit: Index) {
        let node = &self.nodes[cx.node];
        let log = node.log(cx.view);
        let last = commit.min(node.last.index);
        let Some(hash) = node.hash_at(last, log, self.known_hashes()) else {
            return;
        };
        if self.committed_hash(last) != Some(hash) {
            // The closure reads a clone, because the original is being changed.
            let committed_log = self.committed_log.clone();
            self.committed_log.add_rival(last, hash, |index, rival_hash| {
                node.hash_at(index, log, (&self.chains, &committed_log)) == Some(rival_hash)
            });
        }
    }

    /// Whether no rule has ever been off, no disk has lost synced data, and no invariant is violated.
    pub(crate) fn has_guarantees(&self) -> bool {
        self.rules.all_hold() && self.disk_losses == DiskLosses::default() && self.is_safe()
    }

    /// The rules, of which each counts as off if it was off at any time so far.
    pub(crate) fn rules_so_far(&self) -> Rules {
        self.rules
    }

    pub(crate) fn start_doubt(&self) -> Option<StartDoubt> {
        self.start_doubt
    }

    /// Records the result of checking the preset state.
    pub(crate) fn set_start_doubt(&mut self, doubt: Option<StartDoubt>) {
        self.start_doubt = doubt;
    }

    /// The disk faults so far that lie outside Raft's fault model.
    pub fn faults_outside_model(&self) -> DiskLosses {
        self.disk_losses
    }

    /// Records a violation, unless that invariant already has one. `problem` is a sentence about the event's node, without
    /// the subject and the full stop.
    pub(super) fn report(&mut self, cx: EventContext<'_>, invariant: Invariant, problem: String) {
        self.report_kind(cx, invariant, ViolationKind::Other, problem);
    }

    pub(super) fn report_kind(
        &mut self,
        cx: EventContext<'_>,
        invariant: Invariant,
        kind: ViolationKind,
        problem: String,
    ) {
        if self.violation(invariant).is_some() {
            return;
        }
        let violation = Violation {
            invariant,
            event: cx.event.id,
            tick: cx.event.tick,
            node: cx.event.node,
            what: problem,
            rules: self.rules,
            outside: self.disk_losses,
            kind,
            lease_faults: None,
            start_doubt: self.start_doubt,
        };
        Arc::make_mut(&mut self.violations).push(violation);
    }

    /// Reports a stale read, with the faults that broke its lease.
    pub(super) fn report_stale_read(
        &mut self,
        cx: EventContext<'_>,
        problem: String,
        faults: Vec<LeaseFault>,
    ) {
        let position = self.violations.len();
        self.report(cx, Invariant::Linearizable, problem);
        if !faults.is_empty() && position < self.violations.len() {
            Arc::make_mut(&mut self.violations)[position].lease_faults = Some(Arc::new(faults));
        }
    }

    /// Initialises the committed log from the node with the highest preset commit index. All these entries count as
    /// committed in the term of the last entry.
    fn presume_committed(&mut self, view: ClusterView<'_>) {
        let Some(node) = self.nodes.values().max_by_key(|node| node.commit) else {
            return;
        };
        let log = node.log(view);
        let term = log.and_then(|log| log.term_at(node.commit)).unwrap_or_default();
        let first = self.committed_log.last().next();
        for index in first.0..=node.commit.0 {
            if let Some(hash) = node.hash_at(Index(index), log, self.known_hashes()) {
                self.committed_log.push(hash, term, &self.chains);
            }
        }
    }

    fn observe_cluster(&mut self, cx: EventContext<'_>) {
        match &cx.event.fact {
            // `rules` tracks the rules that were ever off, so switching a rule back on does not clear it.
            Fact::RuleSet { rule, .. } => self.rules = self.rules.with(*rule, false),
            Fact::Asked { request: id, what: request } => self.clients.open_request(*id, request),
            Fact::Answered { request, outcome } => self.on_answered(cx, *request, outcome),
            Fact::Resent { .. } => _ = self.resent.get_or_insert_default(),
            Fact::LosingAnswer { request } | Fact::AnswerLost { request } => {
                self.clients.forget(*request);
            }
            _ => {}
        }
    }

    #[inline(always)]
    fn observe_node(&mut self, cx: EventContext<'_>) {
        match &cx.event.fact {
            Fact::Node(event) => self.observe_protocol(cx, event),
            Fact::Sent { to, term, brief: message, .. } => self.on_sent(cx, *to, *term, message),
            Fact::Durable { save, hard_state, .. } => self.on_durable(cx.node, *save, *hard_state),
            Fact::Asked { request: id, what: request } => self.clients.open_request(*id, request),
            Fact::Answered { request, outcome } => self.on_answered(cx, *request, outcome),
            Fact::Delivered { .. } => {}
            _ => self.observe_lifecycle(cx),
        }
    }

    /// Handles the rarer events: crashes, restarts and disk activity.
    fn observe_lifecycle(&mut self, cx: EventContext<'_>) {
        match &cx.event.fact {
            Fact::Written { save, hard_state, .. } => {
                let node = &mut self.nodes[cx.node];
                node.disk.write(*save, *hard_state, node.last.index);
            }
            Fact::Crashed { how } | Fact::Torn { how } => self.on_crashed(cx, *how),
            Fact::Restarted { hard_state, .. } => self.on_restarted(cx, *hard_state),
            Fact::IncrementFailed { index, .. } => self.on_increment_failed(*index),
            Fact::ServerStarted => {
                if let Some(node) = cx.view.node(cx.node) {
                    let model = NodeModel::new(node, cx.view.setup().nodes, &mut self.chains);
                    self.nodes.insert(cx.node, model);
                }
            }
            Fact::DamageFound { .. } if self.nodes[cx.node].disk.corruption.is_none() => {
                let problem = "does not start, although no synced data on its disk is damaged";
                self.report(cx, Invariant::RecoveryExact, problem.to_owned());
            }
            Fact::Rotted { proven: is_detectable, .. } => {
                self.nodes[cx.node].disk.corrupt(*is_detectable);
                self.disk_losses.rotted.insert(cx.node);
            }
            _ => {}
        }
    }

    fn observe_protocol(&mut self, cx: EventContext<'_>, event: &Event) {
        match *event {
            Event::Campaign { term, why, .. } => {
                self.on_term_entered(cx, term);
                self.on_vote(cx, term, Some(why));
            }
            Event::VoteGranted { term, .. } => self.on_vote(cx, term, None),
            Event::Precampaign { why, .. } => self.on_precampaign(cx, why),
            Event::TermAdopted { to: term, .. } => self.on_term_entered(cx, term),
            Event::ReadIndexSent {
                request, index, round, answered, lease_age: Some(_), ..
            } if index < self.clients.known.seen => {
                self.on_stale_grant(cx, request, round, answered);
            }
            Event::VoteCounted { from, term, .. } => self.on_vote_counted(cx, from, term),
            Event::Leader { term, votes, .. } => {
                self.on_elected(cx, term, votes);
                self.forget_rounds(cx.node);
            }
            Event::Follows { leader, term } => self.on_follows(cx, leader, term),
            Event::SteppedDown { .. } => self.nodes[cx.node].led_term = None,
            Event::Appended { first, last, .. } => self.on_appended(cx, first, last),
            // A follower has appended its leader's entries.
            Event::Taken { first, .. } => self.check_new_entries(cx, first, END_OF_LOG),
            Event::Truncated { from, mine: deleted_term, .. } => {
                self.on_truncated(cx, from, deleted_term);
            }
            Event::MatchAdvanced { peer, from, to } => self.on_match_advanced(cx, peer, from, to),
            Event::BackedOff { peer, .. } => self.check_next_index(cx, peer),
            Event::Commit { to, by: ref cause, .. } => {
                self.on_commit(cx, to, cause);
                // Two different logs cannot both be committed without a violation.
                if !self.violations.is_empty() {
                    self.record_rival(cx, to);
                }
            }
            Event::Applied { first, last } => self.on_applied(cx, first, last),
            Event::Compacted { last, .. } => self.on_compacted(cx, last),
            Event::Installed { from, last, .. } => self.on_installed(cx, from, last),
            _ => {}
        }
    }

    fn on_durable(&mut self, node: NodeId, save: SaveNumber, hard_state: HardState) {
        let node = &mut self.nodes[node];
        let last_synced = node.disk.sync(save, hard_state, node.last.index, node.hash);
        node.durable = node.durable.max(last_synced);
    }

    fn on_crashed(&mut self, cx: EventContext<'_>, kind: CrashKind) {
        let Some(node_view) = cx.view.node(cx.node) else {
            return;
        };
        let node = &mut self.nodes[cx.node];
        node.is_up = false;
        node.led_term = None;
        let is_torn = matches!(kind, CrashKind::Torn { .. } | CrashKind::TornZero);
        node.disk.crash(is_torn);
        if kind == CrashKind::Wiped {
            // Forget the server's earlier state. Losing a disk is not itself a violation, though it may lead to one.
            node.disk = DiskModel::default();
            node.term = Term::ZERO;
            node.highest_sent_term = Term::ZERO;
            self.disk_losses.wiped.insert(cx.node);
        }
        node.commit = Index::ZERO;
        node.applied = Index::ZERO;
        self.applied_ahead.remove(node.id);
        node.reload_log(node_view, &mut self.chains);
        if node.has_unobserved_entries && !node.is_disk_unreadable() {
            // The node appended entries in the step in which it crashed. The model never saw them, so trust the disk.
            node.has_unobserved_entries = false;
            node.disk.synced = node.disk_image(node_view);
        }
        if let Some((last, commit_term)) = self.unobserved_commit.take() {
            self.record_commit_from_other_log(cx, last, commit_term);
        }
    }

    fn on_restarted(&mut self, cx: EventContext<'_>, hard_state: HardState) {
        let Some(node_view) = cx.view.node(cx.node) else {
            return;
        };
        let node = &mut self.nodes[cx.node];
        node.is_up = true;
        node.has_unobserved_entries = false;
        node.reload_log(node_view, &mut self.chains);

        let recovered = DiskImage { hard_state, ..node.disk_image(node_view) };
        let synced = node.disk.synced;
        let is_shortened_by_corruption = node.disk.corruption == Some(Corruption::Undetectable)
            && recovered.last <= synced.last
            && self.chains.hash_at(node.last) == Some(recovered.hash);
        let is_valid_recovery = node.disk.may_recover(recovered) || is_shortened_by_corruption;

        let highest_sent_term = node.highest_sent_term;
        let snapshot_index = node_view.log().base().index;
        node.commit = snapshot_index;
        node.applied = snapshot_index;
        node.term = hard_state.term;
        node.disk = DiskModel::synced_with(recovered);

        if !is_valid_recovery {
            let problem = format!(
                "restarts in term {} with {}, but its disk had synced term {} and {}",
                hard_state.term,
                describe_log(recovered.last),
                synced.hard_state.term,
                describe_log(synced.last)
            );
            self.report(cx, Invariant::RecoveryExact, problem);
        }
        if hard_state.term < highest_sent_term {
            self.report_term_decrease(cx, highest_sent_term, hard_state.term);
        }
    }
}
