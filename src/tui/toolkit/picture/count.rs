//! A count towards a majority. Unlike a [`Tally`], it can leave out what the majority is.

use crate::raft::ids::NodeSet;
use crate::raft::node::Tally;
use std::fmt;

/// Displays as `2 of 3`, as `old 2 of 3, new 2 of 5`, or without its voters as `2`. With `{:#}`, it is `2/3`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Count {
    pub counted: NodeSet,
    /// All voters or, under joint consensus, the old ones.
    pub voters: Option<Voters>,
    /// The new voters, under joint consensus.
    pub new_voters: Option<Voters>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Voters {
    pub servers: NodeSet,
    /// How many of them must be counted.
    pub needed: Option<usize>,
}

impl Count {
    pub(crate) fn of(tally: Tally) -> Self {
        let voters =
            |tally: Tally| Voters { servers: tally.voters(), needed: Some(tally.needed()) };
        let (old, new) = match tally.halves() {
            Some([old, new]) => (old, Some(new)),
            None => (tally, None),
        };
        Self { counted: tally.counted(), voters: Some(voters(old)), new_voters: new.map(voters) }
    }

    pub(crate) fn without_majority(self) -> Self {
        let hide = |voters| Voters { needed: None, ..voters };
        Self { voters: self.voters.map(hide), new_voters: self.new_voters.map(hide), ..self }
    }

    pub(crate) fn is_joint(self) -> bool {
        self.new_voters.is_some()
    }

    /// How many must be counted. `None` under joint consensus, where no single number decides.
    pub(crate) fn needed(self) -> Option<usize> {
        self.voters.filter(|_| !self.is_joint())?.needed
    }
}

impl fmt::Display for Count {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let of = if f.alternate() { "/" } else { " of " };
        let fraction = |Voters { servers, .. }| {
            format!("{}{of}{}", self.counted.intersection(servers).len(), servers.len())
        };
        match (self.voters, self.new_voters) {
            (Some(old), Some(new)) => write!(f, "old {}, new {}", fraction(old), fraction(new)),
            (Some(voters), None) => f.write_str(&fraction(voters)),
            (None, _) => write!(f, "{}", self.counted.len()),
        }
    }
}
