//! Versions the server's behaviour, so that recordings from earlier releases replay unchanged.
//!
//! Sessions and server records store only inputs, so replaying them needs the logic that they were made with. Each
//! released behaviour therefore stays in the code under its number. A fix (a *correction*) that changes what a server
//! sends, saves, answers or emits gets the next number, and is guarded by [`Behaviour::has`].

use std::fmt;

/// Which corrections a server has. [`super::Rules::with_behaviour`] selects one for a node or a whole cluster.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Behaviour(u8);

/// A change in server behaviour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Correction {
    /// Under check-quorum, only replies to appends and snapshots show that a follower hears its leader.
    OnlyRepliesAreContact,
    /// Every transfer request is eventually answered. During a transfer, a request to transfer to the leader is
    /// refused.
    TransfersEnd,
    /// A learner is promoted only once it has caught up.
    PromotionWaits,
    /// A server that has lost its disk forgets the initial members. If it was removed, it cannot rejoin under its old
    /// id.
    LostDiskForgetsMembers,
    /// If installing a snapshot deletes later entries from memory (only with a rule off), they are deleted on disk too.
    DiskFollowsSnapshot,
    /// A late vote is counted against the voters of its election, even if they have changed since.
    ElectionKeepsItsVoters,
    /// An append from a lower term that conflicts with the receiver's snapshot gets a rejection instead of no reply.
    StaleAppendsAreRejected,
    /// A simulated log file is rewritten after a snapshot even if it once had a torn write, just like a real file.
    TornLogsAreRewritten,
}

impl Behaviour {
    /// The behaviour assumed for sessions, saved runs and records that do not specify one.
    pub const FIRST: Self = Self(1);
    /// The behaviour with all corrections, which is the default everywhere else.
    pub const LATEST: Self = Self(2);

    /// The behaviour of this number; `None` if this version does not know it.
    pub fn numbered(number: u64) -> Option<Self> {
        let behaviour = Self(u8::try_from(number).ok()?);
        if (Self::FIRST..=Self::LATEST).contains(&behaviour) { Some(behaviour) } else { None }
    }

    pub fn number(self) -> u64 {
        self.0.into()
    }

    /// Whether a server of this behaviour has the correction.
    pub(crate) fn has(self, correction: Correction) -> bool {
        let introduced_in = match correction {
            Correction::OnlyRepliesAreContact
            | Correction::TransfersEnd
            | Correction::PromotionWaits
            | Correction::LostDiskForgetsMembers
            | Correction::DiskFollowsSnapshot
            | Correction::StaleAppendsAreRejected
            | Correction::ElectionKeepsItsVoters
            | Correction::TornLogsAreRewritten => 2,
        };
        self.0 >= introduced_in
    }
}

impl fmt::Display for Behaviour {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
