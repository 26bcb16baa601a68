//! Safety invariants, which must hold at every moment of every run, whatever the network and the disks do.

use crate::raft::table::table;

table! {
    enum Invariant, INVARIANTS: [InvariantRow] {
        /// Its source in the Raft paper or the dissertation, such as `§5.2`.
        source: &'static str,
    }

    /// At most one server ever leads a term, over the whole run.
    ElectionSafety("election-safety", "§5.2"),
    /// All votes that a server casts in a term, across crashes, name one candidate.
    VoteOnce("vote-once", "§5.2"),
    /// No message leaves a server before the term, vote and entries that it relies on are on disk.
    DurableFirst("durable-first", "Fig. 2"),
    /// A leader has the votes of its own term from a majority of distinct voters.
    ElectedByQuorum("elected-by-quorum", "§5.2"),
    /// A server follows only the leader that was elected in its own term.
    FollowsElected("follows-elected", "§5.2"),
    /// A server's term never falls, restarts included, and neither do the terms along a log.
    TermMonotonic("term-monotonic", "§5.1"),
    /// While a server leads a term its log only grows.
    LeaderAppendOnly("leader-append-only", "§5.3"),
    /// Two logs that hold the same index and term are equal up to there.
    LogMatching("log-matching", "§5.3"),
    /// Every entry committed in an earlier term is in every new leader's log.
    LeaderCompleteness("leader-completeness", "§5.4"),
    /// No two servers ever apply different commands at one index.
    StateMachineSafety("state-machine-safety", "§5.4.3"),
    /// A committed entry is on a majority of the disks, counted by the rules, and is never deleted.
    CommitQuorum("commit-quorum", "§5.3, §5.4.2"),
    /// Between restarts, commitIndex and lastApplied never fall, and stay within the log.
    CommitMonotonic("commit-monotonic", "Fig. 2"),
    /// A leader's matchIndex for a follower is true of that follower's disk, and never falls.
    ProgressBounds("progress-bounds", "Fig. 2"),
    /// A command stays done once its client has been told so.
    AcknowledgedKept("acknowledged-kept", "§8"),
    /// The clients' answers fit one order of their requests that respects real time.
    Linearizable("linearizable", "§8"),
    /// A restarted server has what its disk had synced, and refuses to start only if that is damaged.
    RecoveryExact("recovery-exact", "Fig. 2"),
    /// No numbered command is applied twice, and no retry changes a counter twice.
    ExactlyOnce("exactly-once", "§8, diss. 6.3"),
    /// A snapshot equals the result of the log up to its index, and installing one undoes no commit.
    SnapshotExact("snapshot-exact", "§7"),
    /// Voters change one at a time or by joint consensus, once the previous change and an entry from the leader's own term are committed.
    QuorumsOverlap("quorums-overlap", "diss. 4.1, raft-dev, July 2015"),
}

/// How much harm the violation of an invariant has done, the least first.
#[cfg(feature = "tui")]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Harm {
    /// No harm yet, but a worse violation can follow.
    Risk,
    /// A guarantee about leaders or logs from Figure 3 is broken.
    Guarantee,
    /// Servers have applied different commands.
    Stores,
    /// A client was given a wrong answer, or its command was lost or applied twice.
    Client,
}

#[cfg(feature = "tui")]
impl Invariant {
    pub(crate) fn harm(self) -> Harm {
        match self {
            Self::VoteOnce
            | Self::DurableFirst
            | Self::ElectedByQuorum
            | Self::FollowsElected
            | Self::TermMonotonic
            | Self::CommitQuorum
            | Self::CommitMonotonic
            | Self::ProgressBounds
            | Self::RecoveryExact
            | Self::QuorumsOverlap => Harm::Risk,
            Self::ElectionSafety
            | Self::LeaderAppendOnly
            | Self::LogMatching
            | Self::LeaderCompleteness => Harm::Guarantee,
            Self::StateMachineSafety | Self::SnapshotExact => Harm::Stores,
            Self::AcknowledgedKept | Self::Linearizable | Self::ExactlyOnce => Harm::Client,
        }
    }

    pub(crate) fn is_only_a_risk(self) -> bool {
        self.harm() == Harm::Risk
    }
}
