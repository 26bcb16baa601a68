//! Reads at followers and learners (diss. 6.4).
//!
//! The follower asks its leader for a *read index*. The leader confirms its commit index as for a read of its own, in
//! [`super::read`], and replies with it. Once the follower has applied that far, its store has every write that was answered
//! before the read began. Nothing is sent again: if a message is lost, the read ends after an election timeout.

use super::digest::Digest;
use super::effects::Effects;
use super::event::{Event, ReadHold, ReadIndexDenial};
use super::raft_node::{RaftNode, WaitsFor};
use super::read::{Asker, ReadBasis, ReadProof};
use super::role::{Role, RoleState};
use super::rules::{RuleName, Rules, reads};
use crate::raft::ids::{Index, NodeId, NodeSet, RequestId, Term};
use crate::raft::transport::{Message, ReadGrant};
use std::collections::BTreeMap;

/// The reads that wait at a follower; never empty.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct FollowerReads {
    waiting: BTreeMap<RequestId, FollowerRead>,
    /// The node's state when all reads were last examined. Until it changes or a tick passes, only a reply can end one, so
    /// a message costs the same however many reads wait.
    examined_in: Option<Examination>,
    /// The reads that have got their reply since then.
    replied: Vec<RequestId>,
}

/// Everything about the node that [`RaftNode::end_of`] depends on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Examination {
    role: Role,
    term: Term,
    applied: Index,
    rules: Rules,
    ticks_max: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct FollowerRead {
    /// The server that was asked for the read index.
    leader: NodeId,
    term: Term,
    /// Ticks since it was asked.
    age: u64,
    reply: Reply,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Reply {
    Awaited,
    Granted(ReadGrant),
    Refused,
}

/// How a read at a follower has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ReadEnd {
    /// The store is current. The rule, if any, is switched off and would have made the read wait.
    Proved(ReadProof, Option<RuleName>),
    /// This server, which the follower took for the leader, gave no read index.
    Refused(NodeId),
    Campaigned,
    TermChanged,
    TimedOut,
}

impl FollowerReads {
    pub(super) fn digest(&self, digest: &mut Digest) {
        let Self { waiting, examined_in: _, replied: _ } = self;
        for (request, FollowerRead { leader, term, age, reply }) in waiting {
            digest.write((request, term, digest.clocks_run().then_some(age), reply));
            digest.nodes([*leader]);
        }
    }

    /// Stores a reply, and returns its read; `None` if no read waits for it.
    fn record_reply(
        &mut self,
        from: NodeId,
        request: RequestId,
        grant: Option<ReadGrant>,
    ) -> Option<FollowerRead> {
        let read = self
            .waiting
            .get_mut(&request)
            .filter(|read| (read.leader, read.reply) == (from, Reply::Awaited))?;
        read.reply = grant.map_or(Reply::Refused, Reply::Granted);
        self.replied.push(request);
        Some(*read)
    }

    /// One tick of the follower's clock.
    pub(super) fn tick(&mut self) {
        self.waiting.values_mut().for_each(|read| read.age += 1);
        self.examined_in = None;
    }
}

impl RaftNode {
    /// Asks the leader for a read index, and returns whether there is a leader to ask. [`Self::take_ended_reads`] later
    /// returns the result. `request` must differ from that of every earlier read, even before a restart, because a late reply
    /// to that read would be taken for this one's.
    pub fn read_at_follower(&mut self, request: RequestId, effects: &mut Effects) -> bool {
        let (RoleState::Follower { .. }, Some(leader)) = (&self.state, self.leader) else {
            return false;
        };
        let term = self.hard_state.term;
        let read = FollowerRead { leader, term, age: 0, reply: Reply::Awaited };
        self.follower_reads.get_or_insert_default().waiting.insert(request, read);
        effects.emit(Event::ReadWaits { why: ReadHold::Index { leader } });
        self.send(leader, Message::ReadIndex { request }, WaitsFor::TermAndVote, effects);
        self.finish(effects);
        true
    }

    /// Removes the reads at this follower that have ended. Call it after each input, once the committed entries are applied.
    pub fn take_ended_reads(&mut self) -> Vec<(RequestId, ReadEnd)> {
        let Some(mut reads) = self.follower_reads.take() else {
            return Vec::new();
        };
        let now = Examination {
            role: self.state.role(),
            term: self.hard_state.term,
            applied: self.applied_index,
            rules: self.rules,
            ticks_max: self.settings.election_ticks_max(),
        };
        let mut requests = std::mem::take(&mut reads.replied);
        if reads.examined_in.replace(now) != Some(now) {
            requests = reads.waiting.keys().copied().collect();
        }
        let mut ended = Vec::new();
        for request in requests {
            if let Some(end) = reads.waiting.get(&request).and_then(|read| self.end_of(read)) {
                reads.waiting.remove(&request);
                ended.push((request, end));
            }
        }
        self.follower_reads = (!reads.waiting.is_empty()).then_some(reads);
        ended
    }

    /// Whether [`Self::take_ended_reads`] has anything to return.
    #[cfg(feature = "sim")]
    pub(crate) fn has_ended_read(&self) -> bool {
        let mut reads = self.follower_reads.iter().flat_map(|reads| reads.waiting.values());
        reads.any(|read| self.end_of(read).is_some())
    }

    fn end_of(&self, read: &FollowerRead) -> Option<ReadEnd> {
        if read.reply == Reply::Refused {
            return Some(ReadEnd::Refused(read.leader));
        }
        if !matches!(self.state, RoleState::Follower { .. }) {
            return Some(ReadEnd::Campaigned);
        }
        if read.term != self.hard_state.term {
            return Some(ReadEnd::TermChanged);
        }
        if let Reply::Granted(ReadGrant { index, round }) = read.reply {
            let (may_answer, rule_off) = self
                .rules
                .judge(|rules| reads::may_answer_at_follower(rules, self.applied_index, index));
            if may_answer {
                let basis = ReadBasis::Leader { leader: read.leader, index };
                let proof = ReadProof { round, answered: NodeSet::EMPTY, basis };
                return Some(ReadEnd::Proved(proof, rule_off));
            }
        }
        (read.age >= self.settings.election_ticks_max()).then_some(ReadEnd::TimedOut)
    }

    /// What a read at this follower is waiting for; `None` if there is no such read.
    pub fn follower_read_hold(&self, request: RequestId) -> Option<ReadHold> {
        let read = self.follower_reads.as_ref()?.waiting.get(&request)?;
        Some(match read.reply {
            Reply::Granted(ReadGrant { index, .. }) => {
                ReadHold::Apply { leader: read.leader, index, applied: self.applied_index }
            }
            Reply::Awaited | Reply::Refused => ReadHold::Index { leader: read.leader },
        })
    }

    /// Handles a follower's request for a read index in the current term.
    pub(super) fn on_read_index(&mut self, asker: Asker, effects: &mut Effects) {
        if let Some(transfer) = self.transferring() {
            let why = ReadIndexDenial::Transferring { successor: transfer.to };
            self.refuse_read_index(asker, why, effects);
        } else if !self.is_leading() {
            self.refuse_read_index(asker, ReadIndexDenial::NotLeader {}, effects);
        } else if let Some((proof, rule_off)) = self.read_by_lease() {
            effects.rule_off = effects.rule_off.or(rule_off);
            self.grant_read_index(asker, self.commit_index, proof, effects);
        } else {
            self.queue_read(Some(asker), effects);
        }
    }

    pub(super) fn grant_read_index(
        &self,
        Asker { server, request }: Asker,
        index: Index,
        proof: ReadProof,
        effects: &mut Effects,
    ) {
        let ReadProof { round, answered, basis } = proof;
        let lease_age = match basis {
            ReadBasis::Lease { age, .. } => Some(age),
            ReadBasis::Round | ReadBasis::Leader { .. } => None,
        };
        effects.emit(Event::ReadIndexSent {
            to: server,
            request,
            index,
            round: round.get(),
            answered,
            lease_age,
        });
        let reply = Message::ReadIndexReply { request, grant: Some(ReadGrant { index, round }) };
        self.send(server, reply, WaitsFor::Nothing, effects);
    }

    pub(super) fn refuse_read_index(
        &self,
        Asker { server, request }: Asker,
        why: ReadIndexDenial,
        effects: &mut Effects,
    ) {
        effects.emit(Event::ReadIndexRefused { to: server, request, why });
        let reply = Message::ReadIndexReply { request, grant: None };
        self.send(server, reply, WaitsFor::TermAndVote, effects);
    }

    /// Handles the reply to a request for a read index.
    pub(super) fn on_read_index_reply(
        &mut self,
        from: NodeId,
        request: RequestId,
        grant: Option<ReadGrant>,
        effects: &mut Effects,
    ) {
        let Some(read) =
            self.follower_reads.as_mut().and_then(|reads| reads.record_reply(from, request, grant))
        else {
            effects.emit(Event::ReadIndexIgnored { from, request });
            return;
        };
        if self.end_of(&read).is_none()
            && let Some(why) = self.follower_read_hold(request)
        {
            effects.emit(Event::ReadWaits { why });
        }
    }
}
