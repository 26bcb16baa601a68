//! Finds out what a read without a log entry waits for (diss. 6.4), and which replies bring it closer to its answer.

use super::Facts;
use crate::raft::ids::{Index, NodeId, NodeSet, RequestId, Term};
use crate::raft::node::event::ReadHold;
use crate::raft::node::{NoLease, Tally};
use crate::raft::transport::Message;
use crate::sim::cluster::event::{ClusterEvent, Fact, MessageSummary};
use crate::sim::cluster::{ClusterView, NORMAL_CLOCK_RATE, NodeView};

/// How many of a server's waiting reads are looked at. Finding what one waits for takes a pass over the others.
const READS_SEARCHED_MAX: usize = 64;

/// What a read waits for.
#[derive(Clone, Copy)]
pub(crate) enum ReadWait {
    AtLeader(NodeId, LeaderWait),
    /// A follower waits for its leader's read index.
    Index {
        follower: NodeId,
        leader: NodeId,
        stage: IndexStage,
    },
    /// A follower has yet to apply the log up to the read index.
    Apply {
        follower: NodeId,
        leader: NodeId,
        index: Index,
    },
}

/// What a leader needs before it can vouch for its commit index.
#[derive(Clone, Copy)]
pub(crate) enum LeaderWait {
    /// Its first commit. `needs_write` if its log has no entry from its own term.
    OwnTerm { needs_write: bool },
    /// A majority's replies to a round of heartbeats.
    Round { replies: Tally, read_index: Index },
}

/// How far a request for a read index has got.
#[derive(Clone, Copy)]
pub(crate) enum IndexStage {
    Asking,
    AtLeader(LeaderWait),
    Replying {
        is_granted: bool,
    },
    /// A message was lost, or the leader has forgotten the request.
    Lost,
}

impl<'a> Facts<'a> {
    /// What the newest of the reads at running servers waits for. An older one may be stuck for good.
    pub(crate) fn read_wait(&self) -> Option<ReadWait> {
        let running = self.view.nodes().filter(|node| node.is_running());
        let reads = running.filter_map(|node| Some((node, node.reads().last()?)));
        let (node, request) = reads.max_by_key(|(_, request)| *request)?;
        let follower = node.id();
        Some(match node.read_hold(request)? {
            ReadHold::Index { leader } => {
                ReadWait::Index { follower, leader, stage: self.index_stage(leader, request) }
            }
            ReadHold::Apply { leader, index, .. } => ReadWait::Apply { follower, leader, index },
            hold => ReadWait::AtLeader(node.id(), self.leader_wait(node, hold)?),
        })
    }

    fn leader_wait(&self, leader: NodeView<'_>, hold: ReadHold) -> Option<LeaderWait> {
        match hold {
            ReadHold::OwnTerm { term, .. } => {
                Some(LeaderWait::OwnTerm { needs_write: leader.log().last().term < term })
            }
            ReadHold::Round { round, commit } => Some(LeaderWait::Round {
                replies: self.replies(leader, round)?,
                read_index: commit,
            }),
            ReadHold::Index { .. } | ReadHold::Apply { .. } => None,
        }
    }

    pub(crate) fn index_stage(&self, leader: NodeId, read: RequestId) -> IndexStage {
        let messages = || {
            let in_flight = self.view.messages_in_flight().map(|flight| &flight.envelope);
            in_flight.chain(self.view.nodes().flat_map(NodeView::outbox)).map(|it| &it.message)
        };
        let at_leader = self
            .view
            .node(leader)
            .and_then(|it| self.leader_wait(it, it.raft()?.read_index_hold(read)?));
        let reply = messages().find_map(|it| match it {
            Message::ReadIndexReply { request, grant } if *request == read => Some(grant),
            _ => None,
        });
        if let Some(grant) = reply {
            IndexStage::Replying { is_granted: grant.is_some() }
        } else if let Some(wait) = at_leader {
            IndexStage::AtLeader(wait)
        } else if messages()
            .any(|it| matches!(it, Message::ReadIndex { request } if *request == read))
        {
            IndexStage::Asking
        } else {
            IndexStage::Lost
        }
    }

    /// A server that would still answer a read by its lease, and the one that leads instead.
    pub(crate) fn outlived_lease(&self) -> Option<(NodeView<'a>, NodeView<'a>)> {
        let holder = self.view.node(self.lease_holder()?)?;
        Some((holder, self.leader.filter(|it| it.id() != holder.id())?))
    }

    pub(crate) fn too_slow_for_lease(&self) -> Option<TooSlowForLease> {
        let leader = self
            .leader
            .filter(|it| it.clock_rate() == NORMAL_CLOCK_RATE && self.view.rules().all_hold())?;
        let raft = leader.raft().filter(|it| it.check_lease() == Err(NoLease::RunOut))?;
        let (length, round_trip) =
            (raft.settings().lease_ticks(), self.fastest_round_trip(leader.id())?.ticks.0);
        (round_trip >= length).then_some(TooSlowForLease {
            leader: leader.id(),
            length,
            round_trip,
        })
    }

    /// The running leader that would answer a read by its lease now. Of several, the one with the lowest term, whose answer
    /// may be stale.
    pub(crate) fn lease_holder(&self) -> Option<NodeId> {
        let has_lease = |node: &NodeView<'_>| {
            node.is_running() && node.raft().is_some_and(|it| it.read_by_lease().is_some())
        };
        self.view
            .nodes()
            .filter(has_lease)
            .min_by_key(|node| node.hard_state().term)
            .map(NodeView::id)
    }
}

/// The reads that wait for a leader to confirm them: those of its own clients, and those that followers have passed on.
pub(crate) fn reads_held_by<'a>(
    view: ClusterView<'a>,
    leader: NodeView<'a>,
) -> impl Iterator<Item = (RequestId, ReadHold)> {
    view.nodes().flat_map(move |node| {
        node.reads().take(READS_SEARCHED_MAX).filter_map(move |read| {
            let hold = if node.id() == leader.id() {
                leader.read_hold(read)
            } else {
                leader.raft()?.read_index_hold(read)
            };
            Some((read, hold?))
        })
    })
}

/// The rounds of heartbeats that a leader waits for, each with its read.
pub(crate) fn awaited_rounds<'a>(
    view: ClusterView<'a>,
    leader: NodeView<'a>,
) -> impl Iterator<Item = (u64, RequestId)> {
    reads_held_by(view, leader).filter_map(|(read, hold)| match hold {
        ReadHold::Round { round, .. } => Some((round, read)),
        _ => None,
    })
}

/// A leader cannot get a lease, because the shortest round trip to a majority takes at least as many ticks as one lasts.
pub(crate) struct TooSlowForLease {
    pub(crate) leader: NodeId,
    pub(crate) length: u64,
    pub(crate) round_trip: u64,
}

/// The last round that a majority has answered is too old for a leader's lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct LeaseEnd {
    pub(crate) leader: NodeId,
    term: Term,
}

impl LeaseEnd {
    pub(crate) fn all(view: ClusterView<'_>) -> impl Iterator<Item = Self> {
        let has_ended = |node: &NodeView<'_>| {
            node.raft().is_some_and(|it| it.check_lease() == Err(NoLease::RunOut))
        };
        view.nodes()
            .filter(has_ended)
            .map(|node| Self { leader: node.id(), term: node.hard_state().term })
    }

    pub(crate) fn leaders(view: ClusterView<'_>) -> NodeSet {
        if !view.setup().node.lease {
            return NodeSet::EMPTY;
        }
        Self::all(view).map(|end| end.leader).collect()
    }
}

/// A reply in flight that a waiting read still needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Confirmation {
    pub(crate) follower: NodeId,
    pub(crate) leader: NodeId,
    pub(crate) term: Term,
    /// The round for which the read waits. With leases on, the reply may be to a later one.
    awaited_round: u64,
}

impl Confirmation {
    /// Looks at an event of the last step.
    pub(crate) fn of(view: ClusterView<'_>, event: &ClusterEvent) -> Option<Self> {
        let Fact::Sent {
            number,
            to,
            term,
            brief: MessageSummary::RoundReply { round: answered, .. },
        } = event.fact
        else {
            return None;
        };
        let follower = event.node?;
        let leader = view.node(to).filter(|it| it.hard_state().term == term)?;
        let rounds = awaited_rounds(view, leader).map(|(round, _)| round);
        let awaited_round = rounds.filter(|round| *round <= answered).max()?;
        let is_lacking = leader.raft()?.round_tally(awaited_round).uncounted().contains(follower);
        (is_lacking && view.message_in_flight(number).is_some()).then_some(Self {
            follower,
            leader: to,
            term,
            awaited_round,
        })
    }
}
