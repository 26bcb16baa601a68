//! Reasons for election events: starting, voting, ignoring replies and stepping down.

use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::Promise;
use crate::raft::node::event::words::{Wording, against, compared_as, nodes};
use crate::raft::node::event::{IfJoint, JointCount};
use crate::raft::node::rules::prevote::LeaderContact;
use serde::Serialize;
use strum::IntoStaticStr;

/// What made a node start an election.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum CampaignCause {
    /// Its election timeout ran out.
    Timeout {
        /// The timeout, in ticks of the node's own clock.
        after: u64,
    },
    /// A user or a play made the timer run out.
    Asked,
    /// The leader is transferring leadership to this node.
    Transfer { from: NodeId },
    /// A majority granted its pre-vote.
    Prevote {
        /// The pre-votes, including its own.
        votes: NodeSet,
        /// How many make a majority.
        needed: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
}

impl CampaignCause {
    pub(in crate::raft::node::event) fn clause(
        self,
        wording @ Wording { its, plural, actor, .. }: Wording,
    ) -> String {
        match self {
            Self::Timeout { after } => {
                let after = wording.ticks(after);
                format!("{its} election timer{plural} ran out after {after} without a leader")
            }
            Self::Asked => format!("{} made {its} election timer{plural} run out", actor.name()),
            // Use the past tense: the request may have been delayed until after the transfer ended.
            Self::Transfer { from } => format!("{from} has told it to take over"),
            Self::Prevote { votes, needed, joint } => {
                format!("{} would vote for it, and it needs {}", nodes(votes), joint.needs(needed))
            }
        }
    }
}

/// Why a node refuses to start an election.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum CampaignDenial {
    /// It leads already.
    Leads,
    /// The request to take over is from a lower term.
    StaleTerm { from: NodeId, theirs: Term },
    /// It is a learner.
    Learner,
    /// The node is not in its own configuration: it was removed, or has not yet received the entry that adds it.
    Removed,
    /// It knows no members yet.
    New,
}

impl CampaignDenial {
    pub(in crate::raft::node::event) fn clause(self, term: Term, wording: Wording) -> String {
        let Wording { s, is, it, its, plural, .. } = wording;
        match self {
            Self::Leads => format!("{it} already lead{s} term {term}"),
            Self::StaleTerm { from, theirs } => {
                format!("{from}'s request is from a lower term: {}", against(theirs, term))
            }
            Self::Learner => {
                format!("as far as {it} know{s}, {it} {is} {}", wording.of("a learner", "learners"))
            }
            Self::Removed => {
                format!(
                    "{it} {is} not among the members that {its} log{plural} {}",
                    wording.of("names", "name")
                )
            }
            Self::New => {
                let them = wording.of("it", "them");
                format!("no leader has told {them} yet who the members are")
            }
        }
    }
}

/// Why a leadership transfer ended without success.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum TransferEnd {
    /// The successor did not win in time.
    GivenUp,
    /// A transfer to a different server replaced it.
    Replaced,
}

impl TransferEnd {
    pub(in crate::raft::node::event) fn clause(self) -> String {
        match self {
            Self::GivenUp => "it heard of no new leader within an election timeout".to_owned(),
            Self::Replaced => "it was asked to hand over to a different server".to_owned(),
        }
    }
}

/// Why a server refuses its vote.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum VoteDenial {
    /// The request is from a lower term.
    StaleTerm {
        /// The candidate's term.
        theirs: Term,
    },
    /// It has already voted for a different server in this term.
    AlreadyVoted {
        #[serde(rename = "voted")]
        to: NodeId,
    },
    /// The candidate's log is behind.
    LogBehind {
        /// The end of the voter's log.
        mine: LogPosition,
        /// The end of the candidate's log.
        theirs: LogPosition,
    },
}

impl VoteDenial {
    pub(in crate::raft::node::event) fn clause(
        self,
        candidate: NodeId,
        term: Term,
        wording @ Wording { it, has, .. }: Wording,
    ) -> String {
        match self {
            Self::StaleTerm { theirs } => {
                format!("{candidate}'s request is from a lower term: {}", against(theirs, term))
            }
            Self::AlreadyVoted { to } => {
                format!("{it} {has} already voted for {to} in term {term}")
            }
            Self::LogBehind { mine, theirs } => compared_as(candidate, theirs, mine, wording),
        }
    }
}

/// Why a vote reply is ignored.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum VoteIgnoreReason {
    /// The reply is from a lower term.
    OldTerm,
    /// The reply is from a higher term, and `newer-term-steps-down` is off.
    NewerTerm,
    /// The node is neither a candidate nor a leader.
    NotCampaigning,
    /// This voter has been counted.
    Repeated,
    /// The sender is not a voter.
    NoVote,
}

impl VoteIgnoreReason {
    pub(in crate::raft::node::event) fn clause(
        self,
        from: NodeId,
        term: Term,
        wording: Wording,
    ) -> String {
        match self {
            Self::OldTerm => format!("the reply is from a lower term, {term}"),
            Self::NewerTerm => format!("the reply is from a higher term, {term}"),
            Self::NotCampaigning => wording
                .of("it is no longer a candidate", "they are no longer candidates")
                .to_owned(),
            Self::Repeated => format!("{from}'s vote in term {term} is already counted"),
            Self::NoVote => format!("{from} is not one of its voters"),
        }
    }
}

/// Why a server refuses a pre-vote.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum PrevoteDenial {
    /// The server is already in the proposed term, or in a higher one.
    OldTerm { mine: Term },
    /// The server has recently heard from a leader.
    HearsLeader(LeaderContact),
    /// The pre-candidate's log is behind.
    LogBehind {
        /// The end of the voter's log.
        mine: LogPosition,
        /// The end of the pre-candidate's log.
        theirs: LogPosition,
    },
    /// A lease may rest on the server's promise.
    Promised(Promise),
}

impl PrevoteDenial {
    pub(in crate::raft::node::event) fn clause(
        self,
        me: NodeId,
        candidate: NodeId,
        term: Term,
        wording: Wording,
    ) -> String {
        let Wording { it, is, .. } = wording;
        match self {
            Self::OldTerm { mine } if mine == term => format!("term {term} has already begun"),
            Self::OldTerm { mine } => {
                format!("{it} {is} already in a higher term: {}", against(mine, term))
            }
            Self::HearsLeader(contact) => contact.clause(me, wording),
            Self::Promised(promise) => promise.clause(wording),
            Self::LogBehind { mine, theirs } => compared_as(candidate, theirs, mine, wording),
        }
    }
}

impl LeaderContact {
    pub(in crate::raft::node::event) fn clause(
        self,
        me: NodeId,
        wording @ Wording { it, its, has, .. }: Wording,
    ) -> String {
        match self {
            Self { leader, .. } if leader == me => wording
                .of("it believes that it is the leader", "they believe that they are leaders")
                .to_owned(),
            Self { leader, ago: 0 } => format!("{it} {has} just heard from {its} leader {leader}"),
            Self { leader, ago } => {
                format!("{it} heard from {its} leader {leader} {} ago", wording.ticks(ago))
            }
        }
    }
}

/// Why a pre-vote reply is ignored.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum PrevoteIgnoreReason {
    /// The node is no longer a pre-candidate.
    NotAsking,
    /// This server has been counted.
    Repeated,
    /// The reply is for a different term from the one that the node now proposes.
    OtherTerm {
        /// The term that the node is asking about now.
        #[serde(rename = "current")]
        asks: Term,
    },
    /// The reply is from a higher term, and `newer-term-steps-down` is off.
    NewerTerm,
    /// The sender is not a voter.
    NoVote,
}

impl PrevoteIgnoreReason {
    pub(in crate::raft::node::event) fn clause(
        self,
        from: NodeId,
        term: Term,
        wording: Wording,
    ) -> String {
        match self {
            Self::NotAsking => {
                let plural = "they are no longer asking for pre-votes";
                wording.of("it is no longer asking for pre-votes", plural).to_owned()
            }
            Self::Repeated => format!("{from}'s pre-vote is already counted"),
            Self::OtherTerm { asks: proposed_term } => format!(
                "the reply is about term {term}, but it is now asking about term {proposed_term}"
            ),
            Self::NewerTerm => format!("the reply is from a higher term, {term}"),
            Self::NoVote => format!("{from} is not one of its voters"),
        }
    }
}

/// Why a candidate or leader becomes a follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum StepDown {
    /// A message from a higher term.
    NewerTerm {
        /// The term the node was in.
        #[serde(rename = "before")]
        mine: Term,
        #[serde(rename = "by")]
        from: NodeId,
    },
    /// Another server won the current term.
    #[strum(serialize = "own-term-leader")]
    LeaderOfOwnTerm {
        #[serde(rename = "by")]
        leader: NodeId,
    },
    /// A leader has not heard from a majority for an election timeout.
    NoQuorum {
        /// The other voters that have replied.
        heard: NodeSet,
        /// How many voters make a majority, including the leader.
        needed: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
    /// A leader has committed its own removal.
    Removed,
}

impl StepDown {
    pub(in crate::raft::node::event) fn clause(self, term: Term) -> String {
        match self {
            Self::NewerTerm { from, mine } => {
                format!("{from} sent a higher term: {}", against(term, mine))
            }
            Self::LeaderOfOwnTerm { leader } => format!("{leader} already leads term {term}"),
            Self::NoQuorum { heard, needed, joint } => {
                // Others may have sent replies that were lost.
                let replies = if heard.is_empty() {
                    "no other voter's reply arrived".to_owned()
                } else {
                    format!("replies arrived only from {}", nodes(heard))
                };
                match joint.0 {
                    None => {
                        format!("{replies} within an election timeout, and a majority is {needed}")
                    }
                    Some(counts) => format!(
                        "{replies} within an election timeout, so it counts {counts}, and needs {}",
                        joint.needs(needed)
                    ),
                }
            }
            Self::Removed => "it has committed its own removal".to_owned(),
        }
    }
}
