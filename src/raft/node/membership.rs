//! Membership changes, one server at a time (diss. 4).
//!
//! A change is a log entry that lists all voters and learners. A server uses the latest such entry in its log, committed
//! or not, or else the initial configuration. The majorities of two configurations overlap only if they differ by at
//! most one voter, so a change waits until the previous one is committed. [`super::rules::membership`] makes the
//! decisions. [`super::joint`] changes several voters at once.

use super::behaviour::Correction;
use super::effects::Effects;
use super::event::{CampaignDenial, ChangeDenial, Event, IfJoint, MembersCause, StepDown};
use super::leader::Leadership;
use super::progress::{IDLE_HEARTBEATS_MAX, Progress};
use super::raft_node::{ProposeError, RaftNode};
use super::role::{Role, RoleState};
use super::rules::membership::{self, ChangeFacts};
use super::rules::{RuleName, Rules};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::wire::{encode_members_with_addresses, members_of};
use crate::raft::log::{Entries, LogPosition, Members, RaftLog};
use std::sync::Arc;
use strum::IntoStaticStr;

/// A membership change: one server is added, promoted or removed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct MemberChange {
    pub what: ChangeKind,
    pub node: NodeId,
}

/// The kind of a membership change.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ChangeKind {
    /// Adds a new server as a learner.
    Learner,
    /// Makes a learner a voter.
    Promote,
    /// Makes a new server or a learner a voter.
    Add,
    /// Removes a voter or a learner.
    Remove,
}

impl MemberChange {
    /// The change that leads from `before` to `after`; `None` unless they differ in exactly one server, and neither is joint.
    pub fn between(before: Members, after: Members) -> Option<Self> {
        if before.joint.is_some() || after.joint.is_some() {
            return None;
        }
        // A promoted learner is a new voter too, so promotions come first.
        let differences = [
            (ChangeKind::Promote, before.learners.intersection(after.voters)),
            (ChangeKind::Add, after.voters.difference(before.voters)),
            (ChangeKind::Learner, after.learners.difference(before.learners)),
            (ChangeKind::Remove, before.all().difference(after.all())),
        ];
        for (kind, nodes) in differences {
            if let Some(node) = nodes.iter().next() {
                let change = Self { what: kind, node };
                return (change.applied_to(before) == Ok(after)).then_some(change);
            }
        }
        None
    }

    /// The configuration after this change, or why the change is invalid.
    pub fn applied_to(self, members: Members) -> Result<Members, ChangeDenial> {
        let node = self.node;
        let Members { mut voters, mut learners, joint: None } = members else {
            return Err(ChangeDenial::Joint);
        };
        let is_member = members.all().contains(node);
        match self.what {
            ChangeKind::Learner if is_member => return Err(ChangeDenial::IsMember { node }),
            ChangeKind::Promote | ChangeKind::Add if voters.contains(node) => {
                return Err(ChangeDenial::HasVote { node });
            }
            ChangeKind::Promote | ChangeKind::Remove if !is_member => {
                return Err(ChangeDenial::NoMember { node });
            }
            ChangeKind::Learner => {
                learners.insert(node);
            }
            ChangeKind::Promote | ChangeKind::Add => {
                learners.remove(node);
                voters.insert(node);
            }
            ChangeKind::Remove => {
                learners.remove(node);
                voters.remove(node);
            }
        }
        if voters.is_empty() {
            return Err(ChangeDenial::LastVoter { node });
        }
        Ok(Members::new(voters, learners))
    }
}

/// The configurations that a node knows.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Membership {
    /// The configuration in use.
    current: Members,
    /// The configuration before the log's first configuration entry.
    before_log: Members,
    /// The configuration entries in the log, in order.
    in_log: Vec<ConfigEntry>,
}

/// A log entry that changes the members.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct ConfigEntry {
    index: Index,
    members: Members,
}

impl Membership {
    /// Builds the state from a log, treating all entries as uncommitted. `before_log` is the configuration at the log's
    /// start.
    pub(super) fn from_log(rules: Rules, before_log: Members, log: &RaftLog) -> Self {
        let mut membership = Self { current: before_log, before_log, in_log: Vec::new() };
        log.visit(Index::ZERO, log.last_index(), |entry| {
            membership.record_if_config(entry.index, entry.payload.as_bytes());
        });
        membership.current = membership::in_force(rules, membership.latest(), before_log);
        membership
    }

    #[inline(always)]
    fn record_if_config(&mut self, index: Index, payload: &[u8]) {
        if let Some(members) = members_of(payload) {
            self.in_log.push(ConfigEntry { index, members });
        }
    }

    /// Forgets the entries up to `last`, which a snapshot has replaced.
    pub(super) fn compact(&mut self, last: Index, members: Members) {
        self.before_log = members;
        self.in_log.retain(|entry| entry.index > last);
    }

    /// The latest configuration in the log, committed or not.
    pub(super) fn latest(&self) -> Members {
        self.in_log.last().map_or(self.before_log, |entry| entry.members)
    }

    /// The configuration as of an index.
    fn as_of(&self, index: Index) -> Members {
        let count = self.in_log.partition_point(|entry| entry.index <= index);
        self.in_log[..count].last().map_or(self.before_log, |entry| entry.members)
    }

    /// The index of the last configuration entry in the log.
    pub(super) fn last_change(&self) -> Option<Index> {
        self.in_log.last().map(|entry| entry.index)
    }

    /// Whether a change by joint consensus can be in progress. This is the quick test for every input.
    pub(super) fn has_entry_or_is_joint(&self) -> bool {
        !self.in_log.is_empty() || self.before_log.joint.is_some()
    }

    /// Whether the log has a configuration entry, or `current` differs from `before_log`.
    pub(super) fn has_changes(&self) -> bool {
        !self.in_log.is_empty() || self.current != self.before_log
    }
}

impl RaftNode {
    /// Proposes a membership change, and returns its position in the log.
    pub fn change_members(
        &mut self,
        change: MemberChange,
        effects: &mut Effects,
    ) -> Result<LogPosition, ProposeError> {
        self.change_members_with_address(change, None, effects)
    }

    /// Like [`Self::change_members`]. If the change adds a server, its entry also carries the address.
    pub(crate) fn change_members_with_address(
        &mut self,
        change: MemberChange,
        address: Option<Arc<str>>,
        effects: &mut Effects,
    ) -> Result<LogPosition, ProposeError> {
        let rule_off = self.check_may_change()?;
        let members = change.applied_to(self.members()).map_err(ProposeError::Members)?;
        if change.what == ChangeKind::Promote && self.has_correction(Correction::PromotionWaits) {
            self.check_caught_up(change.node).map_err(ProposeError::Members)?;
        }
        effects.rule_off = rule_off;
        let is_new_server = !self.members().all().contains(change.node);
        let new_address = address.filter(|_| is_new_server).map(|address| (change.node, address));
        let addresses = new_address.into_iter().collect();
        let payload = encode_members_with_addresses(members, &addresses);
        let index = self.append_and_replicate(&payload, effects);
        // With fewer voters, more entries may be on a majority.
        self.commit_after_change(effects);
        self.finish(effects);
        Ok(LogPosition { index, term: self.hard_state.term })
    }

    /// Checks that this node may begin a change of either kind now. Returns any disabled rule that would forbid it.
    pub(super) fn check_may_change(&self) -> Result<Option<RuleName>, ProposeError> {
        if !self.is_leading() {
            return Err(ProposeError::NotLeader(self.leader));
        }
        if let Some(transfer) = self.transferring() {
            return Err(ProposeError::Transferring(transfer.to));
        }
        // The two configurations differ only while a rule is off.
        if self.membership.latest().joint.is_some() || self.members().joint.is_some() {
            return Err(ProposeError::Members(ChangeDenial::Joint));
        }
        let facts = self.change_facts();
        let (verdict, rule_off) = self.rules.judge(|rules| membership::may_change(rules, facts));
        verdict.map_err(ProposeError::Members)?;
        Ok(rule_off)
    }

    pub(super) fn change_facts(&self) -> ChangeFacts {
        ChangeFacts {
            pending: self.uncommitted_change(),
            committed: self.log.term_at(self.commit_index).unwrap_or_default(),
            current: self.hard_state.term,
        }
    }

    /// Checks that promoting a learner would not delay commits (diss. 4.2.1). Ideally the learner has every committed
    /// entry. Under load that may never be true, so a learner that is making progress may be up to one round trip
    /// behind.
    pub(crate) fn check_caught_up(&self, node: NodeId) -> Result<(), ChangeDenial> {
        let Some(progress) = self.progress(node) else {
            return Err(ChangeDenial::NoMember { node });
        };
        let commit_index = self.commit_index;
        let last_change = self.membership.last_change().unwrap_or(self.log.base().index);
        let batches_per_round_trip =
            if self.rules.is_pipelining() { self.settings.inflight_max } else { 1 };
        let entries_per_round_trip =
            batches_per_round_trip.saturating_mul(self.settings.batch_entries_max);
        let is_keeping_up = progress.still_holds(last_change)
            && progress.idle_heartbeats < IDLE_HEARTBEATS_MAX
            && commit_index.above(progress.match_index) <= entries_per_round_trip;
        let has_all_committed = progress.still_holds(commit_index);
        if !has_all_committed && !is_keeping_up {
            Err(ChangeDenial::Behind { node, commit: commit_index })
        } else if !self.recent_peers.nodes().contains(node) {
            Err(ChangeDenial::Silent { node })
        } else {
            Ok(())
        }
    }

    /// Increments each learner's count of heartbeats without progress.
    pub(super) fn count_heartbeat_to_learners(&mut self) {
        for learner in self.members().learners.iter() {
            self.member_progress_mut(learner).count_idle_heartbeat();
        }
    }

    /// The servers that the log's last membership change removes. Outgoing voters count as removed once `C_old,new` is appended.
    pub(crate) fn last_removed(&self) -> NodeSet {
        let Some(change) = self.membership.in_log.last() else {
            return NodeSet::EMPTY;
        };
        let before = self.members_at(change.index.prev());
        let leaving =
            change.members.joint.map_or(NodeSet::EMPTY, |joint| joint.old.difference(joint.new));
        before.all().difference(change.members.all()).union(leaving)
    }

    /// The configuration in use.
    pub fn members(&self) -> Members {
        self.membership.current
    }

    /// The configuration as of an index, which is what a snapshot up to there contains.
    pub fn members_at(&self, index: Index) -> Members {
        self.membership.as_of(index)
    }

    pub(crate) fn config_entry_indexes(&self) -> impl DoubleEndedIterator<Item = Index> {
        self.membership.in_log.iter().map(|entry| entry.index)
    }

    /// The configuration before the log's first configuration entry.
    pub fn members_before_log(&self) -> Members {
        self.membership.before_log
    }

    /// Adopts the configuration of a snapshot that has replaced the log.
    pub(super) fn install_members(&mut self, members: Members, effects: &mut Effects) {
        // The old configuration stays in use until `update_members` reports the change.
        let current = self.membership.current;
        self.membership =
            Membership { current, ..Membership::from_log(self.rules, members, &self.log) };
        self.update_members(MembersCause::Installed, effects);
    }

    /// The index of the last membership change, unless the node knows that it is complete. `C_old,new` is pending even if it
    /// is committed; if it is only in a snapshot, this is the snapshot's last index.
    pub fn pending_change(&self) -> Option<Index> {
        if self.membership.latest().joint.is_some() {
            return Some(self.membership.last_change().unwrap_or(self.log.base().index));
        }
        self.uncommitted_change()
    }

    /// The index of the last configuration entry, unless the node knows that it is committed.
    pub(super) fn uncommitted_change(&self) -> Option<Index> {
        self.membership.last_change().filter(|index| *index > self.commit_index)
    }

    /// Checks whether this node may start elections.
    pub fn may_campaign(&self) -> Result<(), CampaignDenial> {
        self.may_campaign_under(self.rules)
    }

    fn may_campaign_under(&self, rules: Rules) -> Result<(), CampaignDenial> {
        let is_last_change_committed = self.uncommitted_change().is_none();
        membership::may_campaign(rules, self.id, self.membership.current, is_last_change_committed)
    }

    /// Checks whether this node may start an election on request. Also returns any disabled rule that affected the
    /// result.
    pub(super) fn judge_election_request(&self) -> (Result<(), CampaignDenial>, Option<RuleName>) {
        if self.is_leading() {
            return (Err(CampaignDenial::Leads), None);
        }
        self.rules.judge(|rules| self.may_campaign_under(rules))
    }

    /// Adopts any configuration among newly appended entries at once.
    pub(super) fn scan_for_config_entries(
        &mut self,
        entries: &Entries,
        why: MembersCause,
        effects: &mut Effects,
    ) {
        let old_count = self.membership.in_log.len();
        entries.visit_payloads(|index, payload| self.membership.record_if_config(index, payload));
        if self.membership.in_log.len() > old_count {
            self.update_members(why, effects);
        }
    }

    /// Works out which configuration applies now, and adopts it.
    pub(super) fn update_members(&mut self, why: MembersCause, effects: &mut Effects) {
        let (members, rule_off) = self.rules.judge(|rules| self.members_in_force(rules));
        self.adopt_members(members, why, rule_off, effects);
    }

    /// The configuration that the log and the commit index call for under `rules`.
    fn members_in_force(&self, rules: Rules) -> Members {
        membership::in_force(rules, self.membership.latest(), self.members_at(self.commit_index))
    }

    /// Rolls back the configurations from `from` on, after the log was truncated.
    pub(super) fn roll_back_members(&mut self, from: Index, effects: &mut Effects) {
        if self.membership.last_change().is_none_or(|index| index < from) {
            return;
        }
        self.membership.in_log.retain(|entry| entry.index < from);
        let (members, rule_off) = self.rules.judge(|rules| {
            membership::after_deletion(rules, self.members(), self.members_in_force(rules))
        });
        self.adopt_members(members, MembersCause::Deleted, rule_off, effects);
    }

    fn adopt_members(
        &mut self,
        members: Members,
        why: MembersCause,
        rule_off: Option<RuleName>,
        effects: &mut Effects,
    ) {
        if members == self.membership.current {
            return;
        }
        self.membership.current = members;
        let event = Event::Configured {
            why,
            voters: members.old_voters(),
            learners: members.learners,
            new_voters: IfJoint(members.joint.map(|joint| joint.new)),
        };
        effects.emit_with(rule_off, event);
        self.regroup_followers();
        // With fewer voters, more reads may have a majority.
        self.confirm_reads(effects);
    }

    /// The servers whose progress a leader tracks, including itself.
    pub(super) fn replication_group(&self) -> NodeSet {
        self.with_self(self.members().all().union(self.outgoing()))
    }

    /// Makes a leader track the servers of [`Self::replication_group`].
    pub(super) fn regroup_followers(&mut self) {
        let nodes = self.replication_group();
        if let RoleState::Leader(Leadership { progress, reads, .. }) = &mut self.state {
            // A new member is sent the last entry first: its rejection says how far back to go.
            let before_last = self.log.last_index().prev();
            progress.regroup(nodes, |_| Progress::new(Index::ZERO, before_last));
            if let Some(reads) = reads {
                // A new member has answered no round yet.
                reads.answered.regroup(nodes, |_| 0);
            }
        }
    }

    /// Whether this node is a leader that has committed its own removal, and so should [`Self::retire`].
    pub fn should_retire(&self) -> bool {
        self.is_leading()
            && !self.membership.current.voters.contains(self.id)
            && self.pending_change().is_none()
    }

    /// Steps down after its own removal. Call this once the followers have been sent the commit index.
    pub fn retire(&mut self, effects: &mut Effects) {
        self.state = RoleState::Follower { silent_ticks: 0 };
        self.leader = None;
        self.clear_votes();
        effects.emit(Event::SteppedDown {
            was: Role::Leader,
            term: self.hard_state.term,
            why: StepDown::Removed,
        });
        effects.stopped_leading = true;
        self.finish(effects);
    }
}
