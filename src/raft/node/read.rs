//! `ReadIndex`: linearizable reads without a log entry (§8, diss. 6.4).
//!
//! A leader that answers from its own store must know two things: which entries are committed, and that it has not been
//! replaced. It knows the first once an entry from its own term is committed. For the second, after the read arrives, it
//! sends heartbeats that carry a *round* number. If a majority replies to that round or a later one, no newer leader had
//! been elected when the read began. Round numbers never repeat within a leadership, so a late or duplicated reply
//! cannot confirm a later read.

use super::effects::Effects;
use super::event::{Event, ReadHold};
use super::leader::Leadership;
use super::raft_node::{ProposeError, RaftNode};
use super::role::RoleState;
use super::rules::commit;
use crate::raft::ids::{Index, NodeId, NodeMap, NodeSet};
use crate::raft::transport::Message;
use std::collections::VecDeque;
use std::num::NonZeroU64;

/// A leader's state for reads. It is allocated at the first read, because most leaders never get one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Reads {
    /// The latest round that has begun; the first is 1.
    pub(super) round: u64,
    /// The latest round that each server has answered.
    pub(super) answered: NodeMap<u64>,
    /// The unconfirmed reads, oldest first. A read is `None` until its round begins, which requires a committed entry
    /// from the leader's term.
    pub(super) waiting: VecDeque<Option<StartedRead>>,
    /// The proofs of the confirmed reads that the server has not taken yet.
    proofs: VecDeque<ReadProof>,
}

impl Reads {
    fn new(members: NodeSet) -> Self {
        Self {
            round: 0,
            answered: NodeMap::new(members, |_| 0),
            waiting: VecDeque::new(),
            proofs: VecDeque::new(),
        }
    }

    /// Whether a read is still waiting for its round to begin.
    fn has_unstarted_read(&self) -> bool {
        self.waiting.back().is_some_and(Option::is_none)
    }

    /// Begins a round for the reads that have none, and returns its number.
    fn begin_round(&mut self, commit_index: Index) -> u64 {
        let round = NonZeroU64::MIN.saturating_add(self.round);
        self.round = round.get();
        for read in &mut self.waiting {
            if read.is_none() {
                *read = Some(StartedRead { round, index: commit_index });
            }
        }
        self.round
    }
}

/// A read whose round has begun.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct StartedRead {
    pub(super) round: NonZeroU64,
    /// The commit index when the round began.
    pub(super) index: Index,
}

/// The evidence that a read from the leader's store is current.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct ReadProof {
    /// The round of heartbeats that was answered.
    pub round: NonZeroU64,
    /// The other voters that have answered that round, or a later one.
    pub answered: NodeSet,
}

impl RaftNode {
    /// Starts a read. [`Self::take_read_proof`] later returns the proofs, in the order of the reads.
    pub fn read(&mut self, effects: &mut Effects) -> Result<(), ProposeError> {
        let members = self.members().all();
        if let Some(transfer) = self.transferring() {
            return Err(ProposeError::Transferring(transfer.to));
        }
        let RoleState::Leader(leadership) = &mut self.state else {
            return Err(ProposeError::NotLeader(self.leader));
        };
        let reads = leadership.reads.get_or_insert_with(|| Box::new(Reads::new(members)));
        reads.waiting.push_back(None);
        self.start_reads(effects);
        if self.reads().is_some_and(Reads::has_unstarted_read) {
            let why = ReadHold::OwnTerm { term: self.hard_state.term, commit: self.commit_index };
            effects.emit(Event::ReadWaits { why });
        }
        self.finish(effects);
        Ok(())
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
        let reads = self.reads_mut().expect("a read is waiting");
        let round = reads.begin_round(commit_index);
        let why = ReadHold::Round { round, commit: commit_index };
        effects.emit_with(rule_off, Event::ReadWaits { why });
        self.send_heartbeats(effects);
        self.confirm_reads(effects);
    }

    /// The round that heartbeats must carry, if a read is waiting for the replies to one.
    pub(super) fn pending_read_round(&self) -> Option<u64> {
        let reads = self.reads()?;
        let has_oldest_started = reads.waiting.front()?.is_some();
        if has_oldest_started { Some(reads.round) } else { None }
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
            self.confirm_reads(effects);
        }
    }

    /// Confirms, oldest first, the reads whose round a majority has answered.
    pub(super) fn confirm_reads(&mut self, effects: &mut Effects) {
        while let Some(reads) = self.reads()
            && let Some(&Some(StartedRead { round, index })) = reads.waiting.front()
        {
            let replies = self.round_tally(round.get());
            if !replies.is_enough() {
                return;
            }
            let answered = replies.of_others().counted();
            let reads = self.reads_mut().expect("a read is waiting");
            reads.waiting.pop_front();
            reads.proofs.push_back(ReadProof { round, answered });
            let (needed, joint) = (replies.needed(), replies.joint());
            effects.emit(Event::ReadProved { round: round.get(), index, answered, needed, joint });
        }
    }

    /// Takes the proof of the oldest confirmed read.
    pub fn take_read_proof(&mut self) -> Option<ReadProof> {
        self.reads_mut()?.proofs.pop_front()
    }

    /// What the read at this position in the queue is waiting for; `None` if there is no such read.
    pub fn read_hold(&self, position: usize) -> Option<ReadHold> {
        let hold = match self.reads()?.waiting.get(position)? {
            None => ReadHold::OwnTerm { term: self.hard_state.term, commit: self.commit_index },
            Some(read) => ReadHold::Round { round: read.round.get(), commit: read.index },
        };
        Some(hold)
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

    fn reads_mut(&mut self) -> Option<&mut Reads> {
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
