//! Changing who takes part, one server at a time (diss. 4).
//!
//! A change is an entry of the log that names all voters and learners. The last such entry in a server's log counts,
//! committed or not; where there is none, what the cluster began with does. Two majorities overlap as long as one voter
//! at most is more or less: so a change waits until the one before is committed. The decisions stand in
//! [`super::rules::membership`].

use super::behaviour::Correction;
use super::effects::Effects;
use super::event::{CampaignDenial, ChangeDenial, Event, MembersCause, StepDown};
use super::leader::Leadership;
use super::progress::{IDLE_HEARTBEATS_MAX, Progress};
use super::raft_node::{NotTaken, RaftNode};
use super::role::{Role, RoleState};
use super::rules::membership::{self, ChangeFacts};
use super::rules::{RuleName, Rules};
use super::transfer::Transfer;
use crate::ids::{Index, NodeId, NodeSet};
use crate::log::wire::{encode_members_at, members_of};
use crate::log::{Entries, LogPosition, Members, RaftLog};
use std::sync::Arc;
use strum::IntoStaticStr;

/// A change of the members: one server is more, less, or gets its vote.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct MemberChange {
    /// What becomes of it.
    pub what: ChangeKind,
    /// The server.
    pub node: NodeId,
}

/// What becomes of a server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum ChangeKind {
    /// It is no member so far, and copies the log from now on.
    Learner,
    /// It is a learner, and votes from now on.
    Promote,
    /// It votes from now on, whatever it was.
    Add,
    /// It is no member any more.
    Remove,
}

impl MemberChange {
    /// What led from the one to the other, if one change did.
    pub fn between(before: Members, after: Members) -> Option<Self> {
        let changed = [
            (before.learners.and(after.voters), ChangeKind::Promote),
            (after.voters.without(before.voters), ChangeKind::Add),
            (after.learners.without(before.learners), ChangeKind::Learner),
            (before.all().without(after.all()), ChangeKind::Remove),
        ];
        let mut changed = changed.into_iter();
        changed.find_map(|(nodes, what)| Some(Self { what, node: nodes.iter().next()? }))
    }

    /// The members after it, or why it would change nothing that may be changed.
    pub fn applied_to(self, members: Members) -> Result<Members, ChangeDenial> {
        let (node, Members { mut voters, mut learners }) = (self.node, members);
        let is_member = members.all().contains(node);
        match self.what {
            ChangeKind::Learner if is_member => return Err(ChangeDenial::IsMember { node }),
            ChangeKind::Promote | ChangeKind::Add if voters.contains(node) => {
                return Err(ChangeDenial::HasVote { node });
            }
            ChangeKind::Promote | ChangeKind::Remove if !is_member => {
                return Err(ChangeDenial::NoMember { node });
            }
            ChangeKind::Learner => _ = learners.insert(node),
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
        Ok(Members { voters, learners })
    }
}

/// The configurations that a node knows.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Membership {
    /// The one that it goes by.
    now: Members,
    /// What holds before the first one in the log.
    before: Members,
    /// Those in the log, in its order.
    in_log: Vec<(Index, Members)>,
}

impl Membership {
    /// What a log says of which nothing is known to be committed; `before` holds where it says nothing.
    pub(super) fn of(rules: Rules, before: Members, log: &RaftLog) -> Self {
        let mut membership = Self { now: before, before, in_log: Vec::new() };
        log.visit(Index::ZERO, log.last_index(), |entry| {
            membership.take(entry.index, entry.payload.as_bytes());
        });
        membership.now = membership::in_force(rules, membership.last(), before);
        membership
    }

    /// Takes the configurations among entries at the end of the log; tells whether there are any.
    #[inline(always)]
    fn extend(&mut self, entries: &Entries) -> bool {
        let known = self.in_log.len();
        entries.visit_payloads(|index, payload| self.take(index, payload));
        self.in_log.len() > known
    }

    #[inline(always)]
    fn take(&mut self, index: Index, payload: &[u8]) {
        if let Some(members) = members_of(payload) {
            self.in_log.push((index, members));
        }
    }

    /// The log begins behind this index.
    pub(super) fn cover(&mut self, last: Index, members: Members) {
        self.before = members;
        self.in_log.retain(|(index, _)| *index > last);
    }

    /// The last one in the log, committed or not.
    pub(super) fn last(&self) -> Members {
        self.in_log.last().map_or(self.before, |(_, members)| *members)
    }

    /// The one that holds at an index.
    fn at(&self, index: Index) -> Members {
        let until = self.in_log.partition_point(|(at, _)| *at <= index);
        let last = until.checked_sub(1).and_then(|last| self.in_log.get(last));
        last.map_or(self.before, |(_, members)| *members)
    }

    /// The last change, where it lies behind what is committed.
    fn pending(&self, commit: Index) -> Option<Index> {
        self.in_log.last().map(|(index, _)| *index).filter(|index| *index > commit)
    }

    /// Whether no server of this cluster ever had to look who its members are.
    pub(super) fn is_first(&self) -> bool {
        self.in_log.is_empty() && self.now == self.before
    }
}

impl RaftNode {
    /// Asks a leader to change the members: the place of the change in the log, or why it is refused.
    pub fn change_members(
        &mut self,
        change: MemberChange,
        effects: &mut Effects,
    ) -> Result<LogPosition, NotTaken> {
        self.change_members_at(change, None, effects)
    }

    /// The same; if the change takes a server in, its entry also has the address.
    pub(crate) fn change_members_at(
        &mut self,
        change: MemberChange,
        address: Option<Arc<str>>,
        effects: &mut Effects,
    ) -> Result<LogPosition, NotTaken> {
        if !self.is_leading() {
            return Err(NotTaken::NotLeader(self.leader));
        }
        if let Some(Transfer { to, .. }) = self.transferring() {
            return Err(NotTaken::Transferring(to));
        }
        let facts = ChangeFacts {
            pending: self.membership.pending(self.commit_index),
            committed: self.log.term_at(self.commit_index).unwrap_or_default(),
            current: self.hard.term,
        };
        let (verdict, off) = self.rules.judge(|rules| membership::may_change(rules, facts));
        let members = verdict.and_then(|()| change.applied_to(self.members()));
        let members = members.map_err(NotTaken::Members)?;
        if change.what == ChangeKind::Promote && self.has(Correction::PromotionWaits) {
            self.has_caught_up(change.node).map_err(NotTaken::Members)?;
        }
        effects.rule_off = off;
        let address = address.filter(|_| !self.members().all().contains(change.node));
        let addresses = address.map(|address| (change.node, address)).into_iter().collect();
        let index = self.append_own(&encode_members_at(members, &addresses), false, effects);
        // Of fewer voters a majority may hold more.
        self.commit_what_is_held(effects);
        self.finish(effects);
        Ok(LogPosition { index, term: self.hard.term })
    }

    /// Whether a learner could vote without holding up commits (diss. 4.2.1). It has everything that is committed; or,
    /// since under load no learner ever has, it is gaining entries and at most one round trip behind.
    pub(crate) fn has_caught_up(&self, node: NodeId) -> Result<(), ChangeDenial> {
        let Some(progress) = self.progress_of(node) else {
            return Err(ChangeDenial::NoMember { node });
        };
        let commit = self.commit_index;
        let last_change = self.membership.in_log.last().map(|(index, _)| *index);
        let round_trip = self.settings.inflight_max.saturating_mul(self.settings.batch_entries_max);
        let keeps_up = progress.has_kept(last_change.unwrap_or(self.log.base().index))
            && progress.idle_heartbeats < IDLE_HEARTBEATS_MAX
            && commit.above(progress.match_index) <= round_trip;
        if !progress.has_kept(commit) && !keeps_up {
            Err(ChangeDenial::Behind { node, commit })
        } else if !self.recent_peers.heard().contains(node) {
            Err(ChangeDenial::Silent { node })
        } else {
            Ok(())
        }
    }

    #[inline(never)]
    pub(super) fn note_heartbeat_to_learners(&mut self) {
        for learner in self.members().learners.iter() {
            if let Some(progress) = self.progress_mut(learner) {
                progress.idle_heartbeats = IDLE_HEARTBEATS_MAX.min(progress.idle_heartbeats + 1);
            }
        }
    }

    /// The server that the last change in its log removes, if it removes one.
    pub(crate) fn last_removed(&self) -> NodeSet {
        self.membership.in_log.last().map_or(NodeSet::EMPTY, |(index, after)| {
            self.membership.at(index.prev()).all().without(after.all())
        })
    }

    /// The members that it goes by.
    pub fn members(&self) -> Members {
        self.membership.now
    }

    /// The members as of an entry of its log: what a snapshot up to there holds.
    pub fn members_at(&self, index: Index) -> Members {
        self.membership.at(index)
    }

    /// The entries of its log that change the members.
    pub(crate) fn changes(&self) -> impl DoubleEndedIterator<Item = Index> {
        self.membership.in_log.iter().map(|(index, _)| *index)
    }

    /// The members before the first entry of its log that names any.
    pub fn members_before_log(&self) -> Members {
        self.membership.before
    }

    /// A snapshot took the place of the log, and says who takes part as of its last entry.
    pub(super) fn install_members(&mut self, members: Members, effects: &mut Effects) {
        let now = self.membership.now;
        self.membership = Membership { now, ..Membership::of(self.rules, members, &self.log) };
        self.look_at_members(MembersCause::Installed, effects);
    }

    /// The entry that changes the members last, while the node does not know it to be committed.
    pub fn pending_change(&self) -> Option<Index> {
        self.membership.pending(self.commit_index)
    }

    /// Whether it may start elections, or why not.
    pub fn may_campaign(&self) -> Result<(), CampaignDenial> {
        self.may_campaign_under(self.rules)
    }

    fn may_campaign_under(&self, rules: Rules) -> Result<(), CampaignDenial> {
        let is_committed = self.pending_change().is_none();
        membership::may_campaign(rules, self.id, self.membership.now, is_committed)
    }

    /// Whether it may start the election that somebody asks for, and the rule that is off and would decide otherwise.
    pub(super) fn may_begin_election(&self) -> (Result<(), CampaignDenial>, Option<RuleName>) {
        if self.is_leading() {
            return (Err(CampaignDenial::Leads), None);
        }
        self.rules.judge(|rules| self.may_campaign_under(rules))
    }

    /// Entries have come to the end of the log: a configuration among them counts at once.
    #[inline(always)]
    pub(super) fn take_members(
        &mut self,
        entries: &Entries,
        why: MembersCause,
        effects: &mut Effects,
    ) {
        if self.membership.extend(entries) {
            self.look_at_members(why, effects);
        }
    }

    /// Goes by the members that count now.
    #[inline(never)]
    pub(super) fn look_at_members(&mut self, why: MembersCause, effects: &mut Effects) {
        let (last, committed) = (self.membership.last(), self.membership.at(self.commit_index));
        let (now, off) = self.rules.judge(|rules| membership::in_force(rules, last, committed));
        self.go_by((now, off), why, effects);
    }

    /// The log ends before an index: what stood behind it counts no more.
    pub(super) fn forget_members(&mut self, from: Index, effects: &mut Effects) {
        if self.membership.in_log.last().is_none_or(|(index, _)| *index < from) {
            return;
        }
        self.membership.in_log.retain(|(index, _)| *index < from);
        let (last, committed) = (self.membership.last(), self.membership.at(self.commit_index));
        let now = self.membership.now;
        let decided = self.rules.judge(|rules| {
            membership::after_deletion(rules, now, membership::in_force(rules, last, committed))
        });
        self.go_by(decided, MembersCause::Deleted, effects);
    }

    fn go_by(
        &mut self,
        (members, off): (Members, Option<RuleName>),
        why: MembersCause,
        effects: &mut Effects,
    ) {
        if members == self.membership.now {
            return;
        }
        self.membership.now = members;
        let Members { voters, learners } = members;
        effects.decided_without(off, Event::Configured { why, voters, learners });
        let (me, before) = (NodeSet::from_iter([self.id]), self.log.last_index().prev());
        if let RoleState::Leader(Leadership { progress, reads, .. }) = &mut self.state {
            // A new member is sent the last entry first: its rejection says how far back to go.
            let nodes = members.all().or(me);
            progress.regroup(nodes, |_| Progress::new(Index::ZERO, before));
            if let Some(reads) = reads {
                reads.answered.regroup(nodes, |_| 0);
            }
            self.prove_reads(effects);
        }
    }

    /// Whether it leads and knows that it is removed for good: nothing is left for it to do.
    #[inline(always)]
    pub fn has_led_to_its_end(&self) -> bool {
        self.is_leading()
            && !self.membership.now.voters.contains(self.id)
            && self.pending_change().is_none()
    }

    /// Leads no more, once it has told all what is committed, its own removal with it.
    pub fn retire(&mut self, effects: &mut Effects) {
        (self.state, self.leader) = (RoleState::Follower { silent: 0 }, None);
        (self.votes, self.ballots) = (NodeSet::EMPTY, 0);
        let (was, term) = (Role::Leader, self.hard.term);
        effects.decided(Event::SteppedDown { was, term, why: StepDown::Removed });
        effects.stopped_leading = true;
        self.finish(effects);
    }
}
