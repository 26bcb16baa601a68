//! State hashing for a node. A search identifies states by their hash, and skips those that it has seen.
//!
//! Every struct is destructured without `..`, so a new field does not compile until someone decides whether it matters.
//! Only what can affect the future is hashed: save numbers, message numbers and times are hashed as distances or not
//! at all. [`crate::sim::cluster::state_hash`] combines the nodes of a cluster.

use super::elections::Candidacy;
use super::leader::Leadership;
use super::raft_node::RaftNode;
use super::role::RoleState;
use super::rules::RuleName;
use super::{Outgoing, SendAfter};
use crate::raft::hash::{StateHasher, hash_with};
use crate::raft::ids::NodeId;
use crate::raft::log::HardState;
use crate::raft::transport::Envelope;
use std::hash::{Hash, Hasher};

/// Whether time can still pass, and so whether timers belong in the state hash.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Clocks {
    /// Time can pass, so timers, delivery times and random generators are hashed.
    Run,
    /// Time is frozen, so timers are not hashed. Each delivery and timeout is triggered explicitly, and rules and
    /// settings must not change.
    Stand,
}

/// Accumulates the state hash of one server. Server ids are stored separately from the other data, so that a search can
/// cheaply compute the hash under any permutation of the ids.
#[derive(Clone, Debug)]
pub struct Digest {
    clocks: Clocks,
    hasher: StateHasher,
    /// Each server id in the state, with a hash of where it occurs and of the value that goes with it.
    id_occurrences: Vec<(NodeId, u64)>,
}

/// The usual number of server ids in a state: the leader, the votes, and the votes on disk.
const ID_OCCURRENCES_CAPACITY: usize = 8;

impl Digest {
    pub fn new(clocks: Clocks) -> Self {
        Self {
            clocks,
            hasher: StateHasher::default(),
            id_occurrences: Vec::with_capacity(ID_OCCURRENCES_CAPACITY),
        }
    }

    /// Whether timers are part of the state.
    pub fn clocks_run(&self) -> bool {
        self.clocks == Clocks::Run
    }

    /// Hashes a value that contains no server id.
    pub fn write(&mut self, value: impl Hash) {
        value.hash(&mut self.hasher);
    }

    /// Hashes a set of servers; their order does not matter.
    pub fn nodes(&mut self, nodes: impl IntoIterator<Item = NodeId>) {
        self.each(nodes.into_iter().map(|node| (node, ())));
    }

    /// Hashes servers with a value each; their order does not matter.
    pub fn each<T: Hash>(&mut self, values: impl IntoIterator<Item = (NodeId, T)>) {
        let old_count = self.id_occurrences.len();
        // Start from the hash so far, so that the same id in different fields hashes differently.
        let context = self.hasher;
        self.id_occurrences.extend(values.into_iter().map(|(node, value)| {
            let mut hasher = context;
            value.hash(&mut hasher);
            (node, hasher.finish())
        }));
        self.write(self.id_occurrences.len() - old_count);
    }

    /// Hashes a term and a vote.
    pub fn hard_state(&mut self, HardState { term, vote }: HardState) {
        self.write(term);
        self.nodes(vote);
    }

    /// The resulting hash, with each server id mapped through `rename`.
    pub fn finish_with(&self, rename: impl Fn(NodeId) -> u64) -> u64 {
        // A sum, so that the order of the servers does not matter.
        let mut sum = self.hasher.finish();
        for &(node, hash) in &self.id_occurrences {
            // `hash_with` takes two numbers; the second is not needed here.
            sum = sum.wrapping_add(hash_with(hash, [rename(node), 0]));
        }
        sum
    }
}

impl RaftNode {
    /// Hashes everything that determines the node's future behaviour.
    pub fn digest(&self, digest: &mut Digest) {
        let Self {
            // The id never changes, and the settings and the rules belong to the cluster.
            id: _,
            membership,
            settings,
            rules,
            // Only selects a fast path for ticks.
            had_rule_off: _,
            hard_state,
            log,
            snapshot,
            state,
            leader,
            votes,
            grant_count,
            commit_index,
            applied_index,
            timer,
            forced_timeout,
            recent_peers,
            promise,
            follower_reads,
            saves,
        } = self;
        digest.write((log, grant_count, commit_index, applied_index, self.role()));
        if let Some(snapshot) = snapshot {
            digest.write(snapshot);
        }
        digest.hard_state(*hard_state);
        digest.nodes(*leader);
        digest.nodes(votes.iter());
        if membership.has_changes() {
            digest.nodes(self.members().voters.iter());
            digest.nodes(self.members().learners.iter());
            if let Some(joint) = self.members().joint {
                digest.nodes(joint.old.iter());
                digest.nodes(joint.new.iter());
            }
        }
        if let RoleState::Leader(leadership) = state {
            self.digest_leadership(leadership, digest);
        }
        // A candidacy only controls when vote requests are sent, which needs running clocks.
        if let RoleState::Candidate(candidacy) = state
            && digest.clocks_run()
            && candidacy.will_ask(*rules)
        {
            let Candidacy { refusals, waiting_ticks, must_override_leader, has_asked } = candidacy;
            digest.write((has_asked.then_some(waiting_ticks), must_override_leader));
            digest.nodes(refusals.iter());
        }
        if let Some(promise) = promise {
            digest.write(promise.ago);
            digest.nodes(promise.leader);
        }
        if let Some(reads) = follower_reads {
            reads.digest(digest);
        }
        // While clocks run, these features may be switched on.
        if settings.prevote || settings.checks_quorum() || digest.clocks_run() {
            // With the clocks stopped, all that matters is whether the node hears from a leader.
            let leader_heard_ago = self
                .hears_leader()
                .map(|contact| if digest.clocks_run() { contact.ago } else { 0 });
            digest.write(leader_heard_ago);
        }
        saves.digest(digest);
        if digest.clocks_run() {
            digest.write((timer, forced_timeout));
        }
        // Recent peers matter only if `alive-or-not` is off, or may be switched off, or a learner may be promoted.
        let may_promote = self.is_leading() && !self.members().learners.is_empty();
        if digest.clocks_run() || !rules.is_on(RuleName::AliveOrNot) || may_promote {
            recent_peers.digest(digest);
        }
    }

    fn digest_leadership(&self, leadership: &Leadership, digest: &mut Digest) {
        let Leadership {
            progress,
            silent_ticks,
            transfer,
            has_handed_over,
            reads,
            batch: _,
            election: _,
        } = leadership;
        digest.each(progress.iter());
        digest.nodes(transfer.map(|transfer| transfer.to));
        if let Some(reads) = reads {
            digest.write((reads.round, reads.waiting.len()));
            for read in &reads.waiting {
                digest.write(read.start.map(|start| start.round));
                if let Some(asker) = read.asker {
                    digest.write((asker.request, read.start.map(|start| start.index)));
                    digest.nodes([asker.server]);
                }
            }
            if let Some(times) = &reads.times {
                times.digest(digest);
            }
            digest.each(reads.answered.iter());
        }
        // The tick counts below matter only until they reach this timeout, so they are capped there.
        let timeout = self.settings.election_ticks_min();
        let clocks_run = digest.clocks_run();
        if clocks_run || self.settings.lease {
            digest.write(has_handed_over);
        }
        if self.snapshot.is_some() {
            // With frozen clocks, it only matters whether the wait for a snapshot's reply has timed out.
            let installing =
                progress.iter().filter(|(_, progress)| progress.installing().is_some());
            digest.each(installing.map(|(node, progress)| {
                let ticks = progress.installing_ticks().min(timeout);
                let ticks_matter = clocks_run || ticks == timeout;
                (node, if ticks_matter { ticks } else { 0 })
            }));
        }
        if clocks_run {
            if self.has_one_heartbeat_timer() {
                digest.write(silent_ticks);
            }
            if !self.rules.is_pipelining() {
                digest.each(
                    progress
                        .iter()
                        .map(|(node, progress)| (node, progress.retries.ticks_since_send())),
                );
            }
            digest.write(transfer.map(|transfer| transfer.left));
            if self.settings.checks_quorum() {
                let follower_silences = progress
                    .iter()
                    .map(|(node, progress)| (node, progress.silent_ticks().min(timeout)));
                digest.each(follower_silences);
            }
        }
    }

    /// Hashes a message that is waiting for the disk. Its save number is taken relative to the latest save.
    pub fn digest_outgoing(&self, outgoing: &Outgoing, digest: &mut Digest) {
        let Outgoing { envelope: Envelope { from: _, to, term, message }, departure } = outgoing;
        let save_age = match departure {
            SendAfter::AtOnce => None,
            SendAfter::InTurn(save) => Some(save.map(|save| self.saves.age(save))),
        };
        digest.write((term, message, save_age));
        digest.nodes([*to]);
    }
}
