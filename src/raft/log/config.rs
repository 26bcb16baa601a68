//! Cluster configurations, and the only definition of a majority.

use crate::raft::ids::{Index, NODES_MAX, NodeSet};
use std::hash::{Hash, Hasher};

/// A cluster's initial configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Config {
    /// These vote in elections and count towards commits.
    pub voters: NodeSet,
}

/// A configuration, as stored in a log entry or a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Members {
    /// These vote in elections and count towards commits. In a joint configuration, these are the voters of both sets.
    pub voters: NodeSet,
    /// These only receive the log. No server is both a voter and a learner.
    pub learners: NodeSet,
    /// The two sets of voters, if this is the joint configuration `C_old,new`.
    pub joint: Option<Joint>,
}

/// The voters before and after a change by joint consensus. Every decision needs a majority of each set (§6).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Joint {
    pub old: NodeSet,
    pub new: NodeSet,
}

/// Saved runs hold hashes of configurations, so one that is not joint hashes only its voters and learners.
impl Hash for Members {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.voters, self.learners).hash(hasher);
        if let Some(joint) = self.joint {
            joint.hash(hasher);
        }
    }
}

/// More than half of this many voters. Any two majorities share a server, and all of Raft rests on that.
pub fn majority_of(voters: usize) -> usize {
    voters / 2 + 1
}

impl Config {
    /// How many voters make a majority.
    pub fn majority(self) -> usize {
        majority_of(self.voters.len())
    }
}

impl Members {
    pub fn new(voters: NodeSet, learners: NodeSet) -> Self {
        Self { voters, learners, joint: None }
    }

    /// The joint configuration that leads from these voters to `new`. Learners among them become voters.
    #[must_use]
    pub fn joined_with(self, new: NodeSet) -> Self {
        Self {
            voters: self.voters.union(new),
            learners: self.learners.difference(new),
            joint: Some(Joint { old: self.voters, new }),
        }
    }

    /// The voters, until a change by joint consensus has replaced them: in a joint configuration, only the old set.
    pub fn old_voters(self) -> NodeSet {
        self.joint.map_or(self.voters, |joint| joint.old)
    }

    /// How many voters make a majority. A joint configuration needs a majority of each set instead.
    pub fn majority(self) -> usize {
        majority_of(self.voters.len())
    }

    /// Voters and learners.
    pub fn all(self) -> NodeSet {
        self.voters.union(self.learners)
    }
}

/// A cluster begins without learners.
impl From<Config> for Members {
    fn from(Config { voters }: Config) -> Self {
        Self::new(voters, NodeSet::EMPTY)
    }
}

#[expect(clippy::cast_possible_truncation, reason = "it is a small number")]
const VOTERS_MAX: usize = NODES_MAX as usize;

/// The highest index that `count` voters hold, for a `count` of 1 or more; 0 if there are fewer voters.
pub fn held_by(count: usize, match_indexes: impl Iterator<Item = Index>) -> Index {
    // Called for every reply to a leader, so it must not allocate.
    let mut buffer = [Index::ZERO; VOTERS_MAX];
    let mut voter_count: usize = 0;
    for (slot, match_index) in buffer.iter_mut().zip(match_indexes) {
        *slot = match_index;
        voter_count += 1;
    }
    // The position of the `count`-th highest index, in ascending order.
    let Some(rank) = voter_count.checked_sub(count) else {
        return Index::ZERO;
    };
    let (_, index, _) = buffer[..voter_count].select_nth_unstable(rank);
    *index
}
