//! Who takes part in a cluster: the only place that knows what a majority is.

use crate::ids::{Index, NODES_MAX, NodeSet};

/// The servers whose votes and disks count where a cluster begins.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Config {
    /// Each of them votes in elections and counts as a holder of entries.
    pub voters: NodeSet,
}

/// Who takes part in a cluster at one time, as an entry of the log or a snapshot holds it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Members {
    /// Each of them votes in elections and counts as a holder of entries.
    pub voters: NodeSet,
    /// Each of them copies the log, and neither votes nor counts. None is a voter.
    pub learners: NodeSet,
}

/// More than half of this many voters: any two majorities share a server, and on that all of Raft rests.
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
    /// How many voters make a majority.
    pub fn majority(self) -> usize {
        majority_of(self.voters.len())
    }

    /// Voters and learners.
    pub fn all(self) -> NodeSet {
        self.voters.or(self.learners)
    }
}

/// A cluster begins without learners.
impl From<Config> for Members {
    fn from(Config { voters }: Config) -> Self {
        Self { voters, learners: NodeSet::EMPTY }
    }
}

#[expect(clippy::cast_possible_truncation, reason = "it is a small number")]
const HELD_MAX: usize = NODES_MAX as usize;

/// The highest index that this many voters hold, 1 or more; `held` says how far each of them does.
pub fn held_by(count: usize, held: impl Iterator<Item = Index>) -> Index {
    // A leader asks with every answer: no memory is to be asked for.
    let (mut all, mut known) = ([Index::ZERO; HELD_MAX], 0);
    for (place, index) in all.iter_mut().zip(held) {
        (*place, known) = (index, known + 1);
    }
    let rank = usize::checked_sub(known, count);
    rank.map_or(Index::ZERO, |rank| *all[..known].select_nth_unstable(rank).1)
}
