//! Roles of a server, and the state that belongs to each.

use super::elections::Candidacy;
use super::leader::Leadership;
use serde::Serialize;

/// A server's role (§5.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// Answers leaders and candidates.
    #[default]
    Follower,
    /// Gathers votes.
    Candidate,
    /// Takes commands and replicates them.
    Leader,
    /// Asks who would vote for it, before it begins a term (diss. 9.6).
    PreCandidate,
    /// A follower without a vote (diss. 4.2.1).
    Learner,
}

/// A role with its volatile state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum RoleState {
    Follower {
        /// Ticks since it last heard from its leader.
        silent_ticks: u64,
    },
    Candidate(Candidacy),
    Leader(Leadership),
    PreCandidate,
}

impl RoleState {
    pub(super) fn role(&self) -> Role {
        match self {
            Self::Follower { .. } => Role::Follower,
            Self::Candidate(_) => Role::Candidate,
            Self::Leader(_) => Role::Leader,
            Self::PreCandidate => Role::PreCandidate,
        }
    }
}
