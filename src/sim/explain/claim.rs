//! Claims: what answers, panes and sheets assert, as values.
//!
//! [`Facts`] makes a claim whenever it hands out something to be shown, and [`Facts::observed_by`] listens. The tests
//! judge each claim by a second Raft, and each prediction by running on. They do not compile until they can judge a
//! new variant, and fail if no random run makes it.
//!
//! [`Facts`]: super::facts::Facts
//! [`Facts::observed_by`]: super::facts::Facts::observed_by

use super::standing::{Membership, Timer};
use crate::ids::{Index, NodeId, NodeSet, Term};
use crate::log::LogPosition;
use crate::node::Tally;
use crate::transport::MessageNumber;
use strum::{IntoStaticStr, VariantNames};

/// Something that is said about the cluster at one moment.
#[derive(Clone, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
pub enum Claim {
    /// The votes that a server has, or won with.
    Votes(Tally),
    /// The votes that it would get if it asked now.
    Prospects(Tally),
    /// The disks that hold an entry.
    Copies(LogPosition, Tally),
    /// The same among the voters before that entry, which changes them.
    EarlierCopies(LogPosition, Tally),
    /// The copies of an index that a leader knows of.
    Acknowledged(Index, Tally),
    /// The replies to a round of heartbeats.
    Replies(u64, Tally),
    /// The voters that a server reaches both ways.
    Reached(Tally),
    /// The most that any server which could lead reaches.
    BestReach(Tally),
    /// A leader's voters that are in a higher term.
    InHigherTerm(Tally),
    /// Whether an entry is committed.
    Committed(LogPosition, bool),
    /// The servers that know an entry to be committed.
    KnowCommitted(LogPosition, NodeSet),
    /// The leader commits an entry once enough disks hold the one at this index.
    CommitsWith {
        entry: LogPosition,
        with: Index,
        leader: NodeId,
    },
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
    Membership(NodeId, Membership),
    /// A server takes itself for a member, and is none in the log of the leader, or in the best log.
    LeftOut {
        server: NodeId,
        by: NodeId,
    },
    Timer(NodeId, Timer),
    /// How many requests wait at a server.
    Waiting(NodeId, usize),
    /// The servers whose stores differ from the first one's, the first keys in which any do, and whether there are more.
    StoresDiffer(NodeId, NodeSet, Vec<Vec<u8>>, bool),
    /// A leader that hears nothing more steps down after this many ticks of its own clock.
    StepsDown(NodeId, u64),
    /// A message is delivered within this many ticks, unless something is done.
    Arrives(MessageNumber, u64),
    /// After these statements and this many ticks, the event of this sentence happens.
    Happens {
        statements: String,
        after: u64,
        sentence: String,
    },
    /// No server starts or wins an election, steps down or changes its log or store for this many ticks.
    Quiet(u64),
}
