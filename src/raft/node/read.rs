//! `ReadIndex`: linearizable reads without a log entry (§8, diss. 6.4).
//!
//! A leader that answers from its own store must know two things: which entries are committed, and that it has not been
//! replaced. It knows the first once an entry from its own term is committed. For the second, after the read arrives, it
//! sends heartbeats that carry a *round* number. If a majority replies to that round or a later one, no newer leader had
//! been elected when the read began. Round numbers never repeat within a leadership, so a late or duplicated reply
//! cannot confirm a later read.
//!
//! With leases on, every heartbeat carries a round: see `lease`. Followers ask for confirmation in `follower_reads`.

use super::effects::Effects;
use super::event::{Event, ReadHold};
use super::leader::Leadership;
use super::lease::RoundTimes;
use super::raft_node::{ProposeError, RaftNode};
use super::role::RoleState;
use super::rules::commit;
use crate::raft::ids::{Index, NodeId, NodeMap, NodeSet, RequestId};
use crate::raft::transport::Message;
use std::collections::VecDeque;
use std::hash::{Hash, Hasher};
use std::num::NonZeroU64;

/// A leader's state for reads. It is allocated for the first round, because most leaders never need one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Reads {
    /// The latest round that has begun; the first is 1.
    pub(super) round: u64,
    /// The latest round that each server has answered.
    pub(super) answered: NodeMap<u64>,
    /// The unconfirmed reads, oldest first.
    pub(super) waiting: VecDeque<WaitingRead>,
    /// `None` until a round is sent with leases on.
    pub(super) times: Option<RoundTimes>,
    /// The proofs of the confirmed reads that the server has not taken yet.
    proofs: VecDeque<ReadProof>,
}

impl Reads {
    fn new(members: NodeSet) -> Self {
        Self {
            round: 0,
            answered: NodeMap::new(members, |_| 0),
            waiting: VecDeque::new(),
            times: None,
            proofs: VecDeque::new(),
        }
    }

    /// Whether a read is still waiting for its round to begin.
    fn has_unstarted_read(&self) -> bool {
        self.waiting.back().is_some_and(|read| read.start.is_none())
    }

    fn begin_round(&mut self, has_leases: bool) -> NonZeroU64 {
        let round = NonZeroU64::MIN.saturating_add(self.round);
        self.round = round.get();
        if has_leases {
            self.times.get_or_insert_default().record_round();
        }
        round
    }
}

/// A read that the leader has yet to confirm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct WaitingRead {
    /// `None` for a read from one of the leader's own clients.
    pub(super) asker: Option<Asker>,
    /// `None` until its round begins, which requires a committed entry from the leader's term.
    pub(super) start: Option<StartedRead>,
}

/// A follower that asks for a read index, with its client's request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Asker {
    pub(super) server: NodeId,
    pub(super) request: RequestId,
}

/// A read whose round has begun.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct StartedRead {
    pub(super) round: NonZeroU64,
    /// The commit index when the round began.
    pub(super) index: Index,
}

/// The evidence that a read from a server's store is current.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct ReadProof {
    /// The round of heartbeats that was answered.
    pub round: NonZeroU64,
    /// The other voters that have answered that round, or a later one. Empty at a follower, which is not told.
    pub answered: NodeSet,
    pub basis: ReadBasis,
}

/// How the round of a [`ReadProof`] proves the read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ReadBasis {
    /// The leader sent the round after the read arrived.
    Round,
    /// The leader holds a lease from an earlier round.
    Lease {
        /// How much of the lease is used up, in ticks of the leader's clock.
        age: u64,
        /// Its whole length.
        ticks: u64,
    },
    /// A follower has asked its leader.
    Leader {
        leader: NodeId,
        /// The read index: how far the follower must have applied the log.
        index: Index,
    },
}

/// The usual basis adds nothing to a hash, because saved runs hold the hashes of their answers.
impl Hash for ReadBasis {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        match *self {
            Self::Round => {}
            Self::Lease { age, ticks } => (1_u8, age, ticks).hash(hasher),
            Self::Leader { leader, index } => (2_u8, leader, index).hash(hasher),
        }
    }
}

impl RaftNode {
    /// Starts a read. [`Self::take_read_proof`] later returns the proofs, in the order of the reads.
    pub fn read(&mut self, effects: &mut Effects) -> Result<(), ProposeError> {
        if let Some(transfer) = self.transferring() {
            return Err(ProposeError::Transferring(transfer.to));
        }
        if !self.is_leading() {
            return Err(ProposeError::NotLeader(self.leader));
        }
        self.queue_read(None, effects);
        self.finish(effects);
        Ok(())
    }

    /// Makes a read wait for a round of heartbeats. The node must lead.
    pub(super) fn queue_read(&mut self, asker: Option<Asker>, effects: &mut Effects) {
        self.reads_or_new().waiting.push_back(WaitingRead { asker, start: None });
        self.start_reads(effects);
        if self.reads().is_some_and(Reads::has_unstarted_read) {
            let why = ReadHold::OwnTerm { term: self.hard_state.term, commit: self.commit_index };
            effects.emit(Event::ReadWaits { why });
        }
    }

    /// Starts a round for the reads that have none, unless they must wait for the leader's first commit
    /// (`reads-after-own-commit`).
    pub(super) fn start_reads(&mut self, effects: &mut Effects) {
        if !self.reads().is_some_and(Reads::has_unstarted_read) {
            return;
        }
        let commit_index = self.commit_index;
        let commit_term = self.log.term_at(commit_index).unwrap_or_default();
        let (may_start, rule_off) = self.rules.judge(|rules| {
            commit::knows_what_is_committed(rules, commit_term, self.hard_state.term)
        });
        if !may_start {
            return;
        }
        let has_leases = self.settings.lease;
        let reads = self.reads_or_new();
        let round = reads.begin_round(has_leases);
        for read in reads.waiting.iter_mut().rev().take_while(|read| read.start.is_none()) {
            read.start = Some(StartedRead { round, index: commit_index });
        }
        let why = ReadHold::Round { round: round.get(), commit: commit_index };
        effects.emit_with(rule_off, Event::ReadWaits { why });
        self.send_heartbeats(effects);
        self.confirm_reads(effects);
    }

    /// Whether a read is waiting for the replies to a round.
    pub(crate) fn has_started_read(&self) -> bool {
        self.reads()
            .and_then(|reads| reads.waiting.front())
            .is_some_and(|read| read.start.is_some())
    }

    /// The round that the next heartbeats must carry, if any. With leases on, each tick's heartbeats begin a new one.
    #[inline(always)]
    pub(super) fn round_for_heartbeats(&mut self) -> Option<u64> {
        if self.settings.lease {
            let reads = self.reads_or_new();
            if !reads.times.as_ref().is_some_and(RoundTimes::has_fresh_round) {
                reads.begin_round(true);
            }
            return Some(reads.round);
        }
        self.reads().filter(|_| self.has_started_read()).map(|reads| reads.round)
    }

    /// Records a follower's reply to a round. It counts whether or not the follower's log matched.
    pub(super) fn on_round_reply(&mut self, from: NodeId, round: u64, effects: &mut Effects) {
        let Some(reads) = self.reads_mut() else {
            return;
        };
        if let Some(last_round) = reads.answered.get_mut(from)
            && *last_round < round
            && round <= reads.round
        {
            *last_round = round;
            if reads.times.is_some() {
                self.record_arrival(from, round);
            }
            self.confirm_reads(effects);
        }
    }

    /// Confirms, oldest first, the reads whose round a majority has answered.
    pub(super) fn confirm_reads(&mut self, effects: &mut Effects) {
        while let Some(reads) = self.reads()
            && let Some(&WaitingRead { asker, start: Some(StartedRead { round, index }) }) =
                reads.waiting.front()
        {
            let replies = self.round_tally(round.get());
            if !replies.is_enough() {
                return;
            }
            let answered = replies.of_others().counted();
            let reads = self.reads_mut().expect("a read is waiting");
            reads.waiting.pop_front();
            let proof = ReadProof { round, answered, basis: ReadBasis::Round };
            if let Some(asker) = asker {
                self.grant_read_index(asker, index, proof, effects);
                continue;
            }
            reads.proofs.push_back(proof);
            let (needed, joint) = (replies.needed(), replies.joint());
            effects.emit(Event::ReadProved { round: round.get(), index, answered, needed, joint });
        }
    }

    /// Takes the proof of the oldest confirmed read.
    pub fn take_read_proof(&mut self) -> Option<ReadProof> {
        self.reads_mut()?.proofs.pop_front()
    }

    /// What the read at this position among those of the leader's own clients is waiting for; `None` if there is no such
    /// read.
    pub fn read_hold(&self, position: usize) -> Option<ReadHold> {
        let mut own_reads = self.reads()?.waiting.iter().filter(|read| read.asker.is_none());
        own_reads.nth(position).map(|read| self.hold_of(read))
    }

    /// What a follower's request for a read index is waiting for at this leader; `None` if it is not waiting here.
    pub fn read_index_hold(&self, request: RequestId) -> Option<ReadHold> {
        let is_it = |read: &&WaitingRead| read.asker.is_some_and(|asker| asker.request == request);
        self.reads()?.waiting.iter().find(is_it).map(|read| self.hold_of(read))
    }

    fn hold_of(&self, read: &WaitingRead) -> ReadHold {
        match read.start {
            None => ReadHold::OwnTerm { term: self.hard_state.term, commit: self.commit_index },
            Some(start) => ReadHold::Round { round: start.round.get(), commit: start.index },
        }
    }

    /// The other voters that have answered this round, or a later one.
    pub fn answered_round(&self, round: u64) -> NodeSet {
        let Some(reads) = self.reads() else {
            return NodeSet::EMPTY;
        };
        let mut servers = NodeSet::EMPTY;
        for (node, last_round) in reads.answered.iter() {
            if *last_round >= round {
                servers.insert(node);
            }
        }
        self.voters_among(servers)
    }

    pub(super) fn reads(&self) -> Option<&Reads> {
        match &self.state {
            RoleState::Leader(Leadership { reads, .. }) => reads.as_deref(),
            _ => None,
        }
    }

    /// The state for reads of this node, which must lead.
    fn reads_or_new(&mut self) -> &mut Reads {
        let RoleState::Leader(Leadership { reads, progress, .. }) = &mut self.state else {
            unreachable!("only a leader confirms reads");
        };
        reads.get_or_insert_with(|| Box::new(Reads::new(progress.nodes())))
    }

    pub(super) fn reads_mut(&mut self) -> Option<&mut Reads> {
        match &mut self.state {
            RoleState::Leader(Leadership { reads, .. }) => reads.as_deref_mut(),
            _ => None,
        }
    }
}

/// Tags the append replies among `effects.messages[first..]` with the round of the heartbeat that they answer.
pub(super) fn tag_replies_with_round(round: u64, first: usize, effects: &mut Effects) {
    for outgoing in effects.messages.iter_mut().skip(first) {
        if let Message::AppendEntriesReply(reply) = outgoing.envelope.message {
            outgoing.envelope.message = Message::RoundReply { reply, round };
        }
    }
}
