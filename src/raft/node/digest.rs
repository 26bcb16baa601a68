//! What of a state decides the future, as numbers: a search knows states by them, and passes over those that it has
//! seen.
//!
//! Each part of a state is taken apart field by field and without `..`, so that a new field does not compile before
//! somebody says whether it matters. Only what is still to matter goes in: the numbers of saves, messages and moments
//! do not, but as distances. [`crate::cluster::state_hash`] puts a whole cluster together.

use super::leader::Leadership;
use super::raft_node::RaftNode;
use super::role::RoleState;
use super::rules::RuleName;
use super::{Departure, Outgoing};
use crate::hash::{StateHasher, hash_with};
use crate::ids::NodeId;
use crate::log::HardState;
use crate::transport::Envelope;
use std::hash::{Hash, Hasher};

/// Whether time goes on after a state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Clocks {
    /// It may: timers, due ticks and the generators that draw them count.
    Run,
    /// No clock ever ticks again, and no rule or setting changes: whatever happens is done by hand, message by message.
    Stand,
}

/// One server in numbers. The names of servers stand apart, so that its hash under other names takes no second look.
#[derive(Clone, Debug)]
pub struct Digest {
    clocks: Clocks,
    hasher: StateHasher,
    /// Whom it names, each time with a number that tells where, and what is said there.
    mentions: Vec<(NodeId, u64)>,
}

/// How often most servers name another: their leader, their votes, those on their disk.
const MENTIONS: usize = 8;

impl Digest {
    /// Nothing yet.
    pub fn new(clocks: Clocks) -> Self {
        Self { clocks, hasher: StateHasher::default(), mentions: Vec::with_capacity(MENTIONS) }
    }

    /// Whether timers count.
    pub fn clocks_run(&self) -> bool {
        self.clocks == Clocks::Run
    }

    /// Takes what names no server.
    #[inline]
    pub fn take(&mut self, value: impl Hash) {
        value.hash(&mut self.hasher);
    }

    /// Takes servers, whatever their order.
    pub fn nodes(&mut self, nodes: impl IntoIterator<Item = NodeId>) {
        self.each(nodes.into_iter().map(|node| (node, ())));
    }

    /// Takes servers, each with what is said of it, whatever their order.
    pub fn each<T: Hash>(&mut self, said: impl IntoIterator<Item = (NodeId, T)>) {
        let (before, place) = (self.mentions.len(), self.hasher);
        self.mentions.extend(said.into_iter().map(|(node, what)| {
            let mut hasher = place;
            what.hash(&mut hasher);
            (node, hasher.finish())
        }));
        self.take(self.mentions.len() - before);
    }

    /// Takes a term and a vote.
    pub fn hard_state(&mut self, HardState { term, vote }: HardState) {
        self.take(term);
        self.nodes(vote);
    }

    /// The hash of all that was taken, if servers had these names.
    pub fn number(&self, name: impl Fn(NodeId) -> u64) -> u64 {
        let named = self.mentions.iter().map(|(node, place)| hash_with(*place, [name(*node), 0]));
        named.fold(self.hasher.finish(), u64::wrapping_add)
    }
}

impl RaftNode {
    /// Gives all of the node that decides what it will do.
    pub fn digest(&self, digest: &mut Digest) {
        let Self {
            // Neither who it is nor its settings ever change, and its rules are the cluster's.
            id: _,
            membership,
            settings,
            rules,
            // It only says whether a tick may take a short cut.
            had_rule_off: _,
            hard,
            log,
            snapshot,
            state,
            leader,
            votes,
            ballots,
            commit_index,
            applied_index,
            timer,
            forced_timeout,
            recent_peers,
            saves,
        } = self;
        digest.take((log, ballots, commit_index, applied_index, self.role()));
        if let Some(snapshot) = snapshot {
            digest.take(snapshot);
        }
        digest.hard_state(*hard);
        digest.nodes(*leader);
        digest.nodes(votes.iter());
        if !membership.is_first() {
            digest.nodes(self.members().voters.iter());
            digest.nodes(self.members().learners.iter());
        }
        if let RoleState::Leader(Leadership {
            progress,
            silent,
            transfer,
            reads,
            batch: _,
            election: _,
        }) = state
        {
            digest.each(progress.iter());
            digest.nodes(transfer.map(|transfer| transfer.to));
            if let Some(reads) = reads {
                digest.take((reads.round, reads.waiting.len()));
                reads.waiting.iter().for_each(|read| digest.take(read.map(|it| it.round)));
                digest.each(reads.answered.iter());
            }
            if snapshot.is_some() {
                // Whether a rejection means that the snapshot was lost.
                let (runs, most) = (digest.clocks_run(), settings.election_ticks_min());
                let installing = progress.iter().filter(|(_, it)| it.installing().is_some());
                digest.each(installing.map(|(node, it)| {
                    let ticks = it.installing_ticks().min(most);
                    (node, if runs || ticks == most { ticks } else { 0 })
                }));
            }
            if digest.clocks_run() {
                digest.take((silent, transfer.map(|transfer| transfer.left)));
                if settings.checkquorum {
                    let most = settings.election_ticks_min();
                    let silences = progress.iter();
                    digest.each(silences.map(|(node, it)| (node, it.silent_ticks().min(most))));
                }
            }
        }
        if settings.prevote || settings.checkquorum {
            // Where no clock ticks any more, all that counts is whether it hears a leader.
            let ago =
                self.hears_leader().map(|heard| if digest.clocks_run() { heard.ago } else { 0 });
            digest.take(ago);
        }
        saves.digest(digest);
        if digest.clocks_run() {
            digest.take((timer, forced_timeout));
        }
        // Whom it heard from makes no difference while the half is counted of all members, unless rules may change
        // or a learner may be promoted.
        let may_promote = self.is_leading() && !self.members().learners.is_empty();
        if digest.clocks_run() || !rules.holds(RuleName::AliveOrNot) || may_promote {
            let (now, before, ticks) = recent_peers.spans();
            digest.nodes(now.iter());
            digest.nodes(before.iter());
            digest.take(ticks);
        }
    }

    /// Gives a message that waits for the disk; saves are counted back from the last one.
    pub fn digest_outgoing(&self, outgoing: &Outgoing, digest: &mut Digest) {
        let Outgoing { envelope: Envelope { from: _, to, term, message }, departure } = outgoing;
        let save = match departure {
            Departure::AtOnce => None,
            Departure::InTurn(save) => Some(save.map(|save| self.saves.age(save))),
        };
        digest.take((term, message, save));
        digest.nodes([*to]);
    }
}
