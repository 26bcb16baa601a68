//! Node events: everything a node does, refuses or cannot do yet, each with the fact that decided it. Use them to log a
//! node's decisions, or to assert on them.
//!
//! An event is declared once, here. Its variant gives its name in plays and in `--json` (`vote-denied`), its doc comment
//! is its help text, and its fields are the JSON fields. The compiler then asks for three match arms: its sentence in
//! `sentences` and, in `lookups`, its rule and the server and entry that it refers to.
//!
//! The code that makes a decision also emits its event, so a reason is never guessed afterwards. One event can cover a
//! range of entries. The reason types are in `reasons`.

mod joint;
mod lookups;
#[doc(hidden)]
pub mod reasons;
mod sentences;
#[doc(hidden)]
pub mod words;

use super::promise::Promise;
use super::role::Role;
use super::rules::RuleName;
pub use super::rules::prevote::LeaderContact;
use crate::raft::ids::{Index, NodeId, NodeSet, RequestId, Term};
use crate::raft::log::LogPosition;
use crate::raft::transport::MessageKind;
pub use joint::{IfJoint, JointCount, JointStep, SetCount};
pub use reasons::{
    AckIgnoreReason, AppendDenial, CampaignCause, CampaignDenial, ChangeDenial, CommitCause,
    CommitHold, Implausible, MembersCause, PrevoteDenial, PrevoteIgnoreReason, ReadHold,
    ReadIndexDenial, SnapshotCause, SnapshotIgnoreReason, StepDown, TransferEnd, VoteDenial,
    VoteIgnoreReason,
};
use serde::{Serialize, Serializer};
use strum::{EnumDiscriminants, EnumMessage, IntoStaticStr, VariantArray};
pub use words::{Actor, Sentence, Wording};

/// An event, with the disabled rule that caused it, if any.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Decision {
    pub event: Event,
    /// The rule that is off and would have decided otherwise.
    pub off: Option<RuleName>,
}

/// A fact about one node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, EnumDiscriminants)]
#[serde(untagged)]
#[strum_discriminants(name(EventKind), doc = "The kinds of events of a node.")]
#[strum_discriminants(derive(EnumMessage, IntoStaticStr, VariantArray), non_exhaustive)]
#[strum_discriminants(strum(serialize_all = "kebab-case"))]
#[non_exhaustive]
pub enum Event {
    /// A server started an election.
    Campaign {
        /// The term that it wants to lead.
        term: Term,
        #[serde(rename = "after", serialize_with = "serialize_timeout")]
        why: CampaignCause,
        /// Its last entry, as sent in the vote requests.
        last: LogPosition,
    },
    /// A server was asked to start an election, and did not.
    CampaignRefused {
        term: Term,
        #[serde(flatten)]
        why: CampaignDenial,
    },
    /// A leader started handing over its leadership.
    Transferring {
        to: NodeId,
        /// The successor's `matchIndex`.
        #[serde(rename = "match_index")]
        matched: Index,
        /// The end of the leader's log.
        #[serde(rename = "last_index")]
        last: Index,
    },
    /// A leader told its successor to start an election.
    HandedOver {
        to: NodeId,
        /// The successor's `matchIndex`.
        #[serde(rename = "match_index")]
        matched: Index,
        /// The end of the leader's log.
        #[serde(rename = "last_index")]
        last: Index,
    },
    /// A transfer of leadership ended without success.
    TransferEnded {
        /// The intended successor.
        to: NodeId,
        #[serde(flatten)]
        why: TransferEnd,
    },
    /// A server gave its vote.
    VoteGranted {
        /// The candidate, which may be the server itself.
        to: NodeId,
        term: Term,
        /// The end of its own log.
        mine: LogPosition,
        /// The end of the candidate's.
        theirs: LogPosition,
    },
    /// A server refused its vote.
    VoteDenied {
        to: NodeId,
        term: Term,
        #[serde(flatten)]
        why: VoteDenial,
    },
    /// A candidate counted a vote.
    VoteCounted {
        /// The voter; itself once its own disk has the vote.
        from: NodeId,
        term: Term,
        votes: NodeSet,
        /// How many make a majority.
        needed: usize,
        /// The number of voters.
        #[serde(skip)]
        members: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
    /// A candidate heard a refusal.
    VoteWithheld { from: NodeId, term: Term },
    /// A vote was not counted.
    VoteIgnored {
        from: NodeId,
        term: Term,
        #[serde(flatten)]
        why: VoteIgnoreReason,
    },
    /// A candidate won its election.
    Leader {
        term: Term,
        votes: NodeSet,
        /// How many make a majority.
        needed: usize,
        last: LogPosition,
        /// The number of voters.
        #[serde(skip)]
        members: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
    /// A server learned who leads its term.
    Follows { leader: NodeId, term: Term },
    /// A server adopted a higher term.
    #[strum_discriminants(strum(serialize = "term"))]
    TermAdopted {
        /// The term it is in now.
        #[serde(rename = "term")]
        to: Term,
        #[serde(rename = "before")]
        from: Term,
        by: NodeId,
        kind: MessageKind,
    },
    /// A candidate or leader became a follower.
    SteppedDown {
        was: Role,
        /// The term it is in now.
        term: Term,
        #[serde(flatten)]
        why: StepDown,
    },
    /// A leader put an entry in its own log.
    Appended {
        first: Index,
        last: Index,
        term: Term,
        /// A no-op at the start of the term, or a client's command.
        #[serde(skip)]
        noop: bool,
        #[serde(skip)]
        joint: IfJoint<JointStep>,
    },
    /// A follower put its leader's entries in its log.
    Taken { first: Index, last: Index, from: NodeId },
    /// An append brought only entries that the log already has.
    AlreadyHeld {
        /// The first entry it brought.
        first: Index,
        last: Index,
        from: NodeId,
    },
    /// A follower deleted entries that conflict with its leader's.
    Truncated {
        /// The first one deleted.
        #[serde(rename = "first")]
        from: Index,
        last: Index,
        /// The term of the first one deleted.
        mine: Term,
        /// The term of the leader's entry in its place.
        theirs: Term,
    },
    /// A follower rejected an append.
    AppendRefused {
        from: NodeId,
        /// The append's `prevLogIndex` and `prevLogTerm`.
        prev: LogPosition,
        #[serde(flatten)]
        why: AppendDenial,
    },
    /// A leader or candidate ignored another leader of its own term: only with a rule off.
    AppendIgnored { from: NodeId, term: Term },
    /// A follower agrees with its leader up to an index.
    Acknowledged {
        to: NodeId,
        /// The last index that it agrees on.
        match_index: Index,
    },
    /// A leader learned that a server has more of its log.
    #[strum_discriminants(strum(serialize = "match"))]
    MatchAdvanced {
        /// The member; itself once its own disk has the entries.
        peer: NodeId,
        /// The old `matchIndex`.
        #[serde(rename = "before")]
        from: Index,
        /// The new `matchIndex`.
        #[serde(rename = "match_index")]
        to: Index,
    },
    /// A reply to an append changed nothing.
    AckIgnored {
        from: NodeId,
        term: Term,
        #[serde(flatten)]
        why: AckIgnoreReason,
    },
    /// A leader tries further back, for a follower whose log did not match.
    BackedOff {
        peer: NodeId,
        /// The old `nextIndex`.
        #[serde(rename = "before")]
        from: Index,
        /// The new `nextIndex`.
        #[serde(rename = "next_index")]
        to: Index,
        /// The follower's term at the rejected index; 0 if its log was too short.
        conflict_term: Term,
    },
    /// A leader sends entries again.
    Retried {
        peer: NodeId,
        /// The first entry that is sent again.
        #[serde(rename = "first")]
        from: Index,
    },
    /// A leader holds entries back: too many appends to a follower are unanswered.
    WindowFull {
        peer: NodeId,
        unanswered: u64,
        /// The first entry held back.
        #[serde(rename = "first")]
        from: Index,
    },
    /// A server learned that more of the log is committed.
    Commit {
        /// The old commit index.
        #[serde(rename = "before")]
        from: Index,
        /// The new commit index.
        #[serde(rename = "commit_index")]
        to: Index,
        #[serde(flatten)]
        by: CommitCause,
    },
    /// A leader cannot commit an entry yet.
    CommitHeld {
        index: Index,
        /// The term of the entry there.
        term: Term,
        /// The servers that have it on disk, as far as the leader knows.
        holders: NodeSet,
        #[serde(flatten)]
        why: CommitHold,
    },
    /// Committed entries reached the key-value store.
    Applied { first: Index, last: Index },
    /// A leader sent heartbeats.
    Heartbeat { term: Term },
    /// A message that no correct server sends was discarded.
    Implausible {
        from: NodeId,
        #[serde(flatten)]
        why: Implausible,
    },
    /// A server asks who would vote for it, before it starts an election.
    Precampaign {
        /// The term that it would begin.
        term: Term,
        #[serde(rename = "after", serialize_with = "serialize_timeout")]
        why: CampaignCause,
        /// Its last entry, as sent in the pre-vote requests.
        last: LogPosition,
    },
    /// A server granted a pre-vote.
    PrevoteGranted {
        to: NodeId,
        /// The term that would begin.
        term: Term,
        /// The end of its own log.
        mine: LogPosition,
        /// The end of the pre-candidate's log.
        theirs: LogPosition,
    },
    /// A server refused a pre-vote.
    PrevoteDenied {
        to: NodeId,
        /// The term that would begin.
        term: Term,
        #[serde(flatten)]
        why: PrevoteDenial,
    },
    /// A server learned that another would vote for it.
    PrevoteCounted {
        /// The voter; the first one is the server itself.
        from: NodeId,
        /// The term that would begin.
        term: Term,
        /// The pre-votes so far.
        votes: NodeSet,
        /// How many make a majority.
        needed: usize,
        /// The number of voters.
        #[serde(skip)]
        members: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
    /// A server learned that another would not vote for it.
    PrevoteWithheld {
        from: NodeId,
        /// The term that would begin.
        term: Term,
    },
    /// The reply to a pre-vote request was not counted.
    PrevoteIgnored {
        from: NodeId,
        /// The term that it is about.
        term: Term,
        #[serde(flatten)]
        why: PrevoteIgnoreReason,
    },
    /// A server that has heard from a leader lately ignored a vote request, and its term.
    RequestIgnored {
        from: NodeId,
        term: Term,
        #[serde(flatten)]
        heard: LeaderContact,
    },
    /// A read that does not go through the log has to wait.
    ReadWaits {
        #[serde(flatten)]
        why: ReadHold,
    },
    /// A leader learned that it still led when it was asked to read.
    ReadProved {
        /// The round of heartbeats that showed it.
        round: u64,
        /// The read index: how far the log was committed when the round began.
        index: Index,
        /// The other voters that answered it.
        answered: NodeSet,
        /// How many make a majority, with the leader.
        needed: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
    /// A server took a snapshot, and deleted the entries that it covers.
    Compacted {
        /// The first entry that it deleted.
        first: Index,
        /// The last one.
        last: LogPosition,
    },
    /// A leader sent a snapshot to a follower that needs entries which the leader has deleted.
    SnapshotSent {
        /// The follower.
        peer: NodeId,
        /// The entry that it needs next.
        #[serde(rename = "next_index")]
        next: Index,
        /// The last entry that the snapshot covers.
        last: LogPosition,
        /// An earlier snapshot is presumed lost.
        #[serde(skip)]
        again: bool,
    },
    /// A follower replaced its log and its store with its leader's snapshot.
    Installed {
        /// The leader.
        from: NodeId,
        /// The last entry that it covers.
        last: LogPosition,
        #[serde(flatten)]
        why: SnapshotCause,
    },
    /// A leader's snapshot did not change a log.
    SnapshotIgnored {
        /// Its sender.
        from: NodeId,
        /// The last entry that it covers.
        last: LogPosition,
        #[serde(flatten)]
        why: SnapshotIgnoreReason,
    },
    /// A server adopted a different configuration of members.
    Configured {
        #[serde(skip)]
        why: MembersCause,
        /// In a joint configuration, the old voters.
        voters: NodeSet,
        learners: NodeSet,
        #[serde(skip_serializing_if = "IfJoint::is_absent")]
        new_voters: IfJoint<NodeSet>,
    },
    /// A server ignored a message from a server that it does not know as a voter: only with a rule off.
    StrangerIgnored {
        /// Its sender.
        from: NodeId,
    },
    /// A server ignored a vote request, and its term, because a lease may rest on its promise.
    PromiseKept {
        from: NodeId,
        term: Term,
        #[serde(flatten)]
        promise: Promise,
    },
    /// A leader told a follower how far it must have applied the log to answer a read.
    ReadIndexSent {
        to: NodeId,
        request: RequestId,
        /// The read index.
        index: Index,
        /// The round of heartbeats that confirmed it, or on which the lease rests.
        round: u64,
        /// The other voters that answered that round.
        answered: NodeSet,
        /// How much of the lease is used up, in ticks; `None` if the round was sent for this read.
        #[serde(skip_serializing_if = "Option::is_none")]
        lease_age: Option<u64>,
    },
    /// A server gave a follower no read index.
    ReadIndexRefused {
        to: NodeId,
        request: RequestId,
        #[serde(flatten)]
        why: ReadIndexDenial,
    },
    /// The reply to a request for a read index was no longer awaited.
    ReadIndexIgnored { from: NodeId, request: RequestId },
}

/// Serializes the timeout in ticks, or null if the election had another cause.
fn serialize_timeout<S: Serializer>(why: &CampaignCause, serializer: S) -> Result<S::Ok, S::Error> {
    match why {
        CampaignCause::Timeout { after } => serializer.serialize_some(after),
        _ => serializer.serialize_none(),
    }
}
