//! A client's request in a picture, with its answer or what it waits for.

use super::{Count, CutOff};
use crate::raft::ids::{Index, NodeId, RequestId};
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::Outcome;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClientRequest<'a> {
    pub id: RequestId,
    pub what: &'a Request,
    /// The server that was asked. `None` if the request was for the leader, and there was none.
    pub server: Option<NodeId>,
    pub state: RequestState<'a>,
    /// The request that this one sends again.
    pub retry_of: Option<RequestId>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestState<'a> {
    Waiting(Option<Wait>),
    /// Its server cannot answer it as things stand.
    Stuck(Obstacle),
    Answered(Answer<'a>),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wait {
    /// Its server is paused.
    Resumption,
    /// Too few disks hold its entry. `has_uncounted` if a server without a vote has a copy.
    Copies { copies: Count, has_uncounted: bool },
    /// Enough disks hold its entry, but the leader does not know that yet.
    Replies,
    /// Its entry is committed, but not applied.
    Application,
    /// A read waits until the leader has committed an entry of its own term.
    FirstCommit,
    /// A read waits until a majority has confirmed the leader.
    Confirmations { confirmations: Count, read_index: Index },
    /// A follower waits for this leader's read index.
    ReadIndex(NodeId),
    /// A follower has yet to apply its log up to this read index.
    AppliedUpTo(Index),
    /// A transfer waits until this server leads.
    Takeover(NodeId),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// The leader is paused.
    Paused,
    /// The entry is committed, but the server does not know.
    CommitUnknown,
    /// A majority holds the entry, but the leader reaches none.
    Unconfirmed,
    StaleLeader,
    /// Under joint consensus, the leader reaches no majority of these sets, named as in `the new voters`.
    NoMajorityOf(&'static str),
    /// The leader's messages get to no majority.
    Minority,
    /// The leader reaches no majority, because of a one-way fault.
    OneWay(CutOff),
    /// The server's log conflicts with the committed one.
    Conflict,
    /// The leader reaches a majority, but too many of those servers are in a higher term.
    HigherTerm,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Answer<'a> {
    pub outcome: &'a Outcome,
    /// The ticks from the request to the answer.
    pub ticks: u64,
    /// A write had replaced the value before the read began.
    pub is_stale: bool,
    /// The outcome is unknown, but a retry of the command was answered.
    pub has_answered_retry: bool,
    /// The server has sent it, but the client never gets it.
    pub is_lost: bool,
}

impl Answer<'_> {
    /// Whether it is stale, lost, an error or a refusal, or leaves the outcome unknown.
    pub(crate) fn has_failed(self) -> bool {
        let is_failure = matches!(
            self.outcome,
            Outcome::Refused(_)
                | Outcome::NotTransferred(_)
                | Outcome::Unknown(_)
                | Outcome::Sum { sum: Err(_), .. }
        );
        self.is_stale || self.is_lost || is_failure
    }
}
