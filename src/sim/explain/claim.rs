//! Defines claims: the statements that explanations make about the cluster, as values that tests can check.
//!
//! [`Facts`] makes a claim whenever it returns something for display, and [`Facts::observed_by`] collects them. The
//! tests check each claim against a second Raft implementation, and each prediction by running the cluster further.
//! After a variant is added, the tests do not compile until they handle it, and fail if no random run produces it.
//!
//! [`Facts`]: super::facts::Facts
//! [`Facts::observed_by`]: super::facts::Facts::observed_by

use super::facts::server_status::{MemberStatus, TimerStatus};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::Tally;
use crate::raft::transport::MessageNumber;
use strum::{IntoStaticStr, VariantNames};

/// The voters before a change of members, those after it, or their union.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoterSet {
    Old,
    New,
    Both,
}

/// An assertion about the cluster at one moment.
#[derive(Clone, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
pub enum Claim {
    /// The votes that a server has, or won with.
    Votes(Tally),
    /// The votes that a server would get if it asked now.
    Prospects(Tally),
    /// The disks that hold an entry.
    Copies(LogPosition, Tally),
    /// The copies of an entry, or else a server's votes, among one set of voters of its configuration at index `change`.
    InVoterSet {
        change: Index,
        set: VoterSet,
        copies_of: Option<LogPosition>,
        tally: Tally,
    },
    /// The copies of an index that a leader knows of.
    Acknowledged(Index, Tally),
    /// The replies to the round of heartbeats with this number.
    Replies(u64, Tally),
    /// The voters that a server reaches in both directions.
    Reached(Tally),
    /// The voters that the best-connected possible leader reaches.
    BestReach(Tally),
    /// Whether nothing new can be committed until a fault is repaired. If false, a server that could lead reaches a
    /// majority. That does not promise that waiting brings a leader.
    NoQuorum(bool),
    /// A leader's voters that are in a higher term.
    InHigherTerm(Tally),
    /// Whether an entry is committed.
    Committed(LogPosition, bool),
    /// The servers that know an entry to be committed.
    KnowCommitted(LogPosition, NodeSet),
    /// The leader commits `entry` once enough disks hold the entry at `with`.
    CommitsWith {
        entry: LogPosition,
        with: Index,
        leader: NodeId,
    },
    /// The entry's commitment depends on this leader: no leader of a lower term will commit it.
    DependsOn(LogPosition, NodeId),
    /// Whether a server uses the configuration in its entry at an index.
    InForce(NodeId, Index, bool),
    /// A server's removal is committed.
    Out(NodeId),
    /// A candidate lacks a server's vote in this term, and it would count.
    LacksVote {
        candidate: NodeId,
        voter: NodeId,
        term: Term,
    },
    /// A leader lacks a server's acknowledgement, and it would count.
    LacksCopy {
        leader: NodeId,
        voter: NodeId,
        index: Index,
    },
    Membership(NodeId, MemberStatus),
    /// `server` believes it is a member, but is not one according to the log of server `by`, which is the leader, or
    /// the most up-to-date server.
    LeftOut {
        server: NodeId,
        by: NodeId,
    },
    Timer(NodeId, TimerStatus),
    /// The number of requests that wait at a server.
    Waiting(NodeId, usize),
    /// The compared servers, the reference server, those whose stores differ from the reference, the first differing
    /// keys, and whether more keys differ.
    StoresDiffer(NodeSet, NodeId, NodeSet, Vec<Vec<u8>>, bool),
    /// A leader that hears nothing more steps down after this many ticks of its own clock.
    StepsDown(NodeId, u64),
    /// A message is delivered within this many ticks, unless the user intervenes.
    Arrives(MessageNumber, u64),
    /// After these statements and this many ticks, the event that `sentence` describes happens.
    Happens {
        statements: String,
        after: u64,
        sentence: String,
    },
    /// No server starts or wins an election, steps down or changes its log or store for this many ticks.
    Quiet(u64),
}
