//! Cluster configurations, and the only definition of a majority.

use crate::raft::ids::{Index, NODES_MAX, NodeSet};

/// A cluster's initial configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Config {
    /// These vote in elections and count towards commits.
    pub voters: NodeSet,
}

/// A configuration, as stored in a log entry or a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
#[non_exhaustive]
pub struct Members {
    /// These vote in elections and count towards commits.
    pub voters: NodeSet,
    /// These only receive the log. No server is both a voter and a learner.
    pub learners: NodeSet,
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
        Self { voters, learners }
    }

    /// How many voters make a majority.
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
        Self { voters, learners: NodeSet::EMPTY }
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
