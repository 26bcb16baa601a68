//! Checks which followers are responding and have all committed entries, before a change of members or leader.
//!
//! An open connection is not enough: a follower may be paused, or have no space for a snapshot. If the new majority
//! depended on that follower, the cluster could commit nothing more, not even a change back.

use crate::raft::ids::{Index, NodeSet, Term};
use crate::raft::log::config::majority_of;
use crate::raft::node::RaftNode;
use crate::raft::transport::{AppendOutcome, Envelope};
use std::time::{Duration, Instant};

#[derive(Debug)]
pub struct RollCall {
    /// How long followers have to confirm.
    timeout: Duration,
    round: Option<Round>,
}

#[derive(Debug)]
struct Round {
    term: Term,
    /// The leader's commit index when the round began.
    index: Index,
    /// The servers that have confirmed `index`, the leader included.
    present: NodeSet,
    began_at: Instant,
    last_polled_at: Instant,
}

/// The result of a roll call so far.
pub enum Attendance {
    /// Too few have confirmed so far: poll again.
    Pending,
    /// These voters have confirmed.
    Majority(NodeSet),
    /// These voters have not confirmed in time, and the others are too few.
    Missing(NodeSet),
}

impl RollCall {
    /// A round is abandoned if it is not polled for this long. Callers that are still waiting poll far more often.
    const ABANDONED_AFTER: Duration = Duration::from_millis(500);

    pub fn new(timeout: Duration) -> Self {
        Self { timeout, round: None }
    }

    /// Polls the current round, or begins one. The round ends once a majority of `voters` has confirmed, or time is up.
    pub fn poll(&mut self, voters: NodeSet, leader: &RaftNode) -> Attendance {
        let now = Instant::now();
        let term = leader.hard_state().term;
        if let Some(round) = &self.round
            && (round.term != term || now - round.last_polled_at > Self::ABANDONED_AFTER)
        {
            self.round = None;
        }
        let round = self.round.get_or_insert_with(|| Round {
            term,
            index: leader.commit_index(),
            present: [leader.id()].into_iter().collect(),
            began_at: now,
            last_polled_at: now,
        });
        round.last_polled_at = now;
        let present = voters.intersection(round.present);
        let verdict = if present.len() >= majority_of(voters.len()) {
            Attendance::Majority(present)
        } else if now - round.began_at > self.timeout {
            Attendance::Missing(voters.difference(present))
        } else {
            return Attendance::Pending;
        };
        self.round = None;
        verdict
    }

    /// Counts a follower as present if its message confirms the round's index.
    pub fn on_message(&mut self, envelope: &Envelope) {
        if let Some(round) = &mut self.round
            && let Some(reply) = envelope.message.as_append_reply()
            && let AppendOutcome::Accepted { match_index } = reply.outcome
            && envelope.term == round.term
            && match_index >= round.index
        {
            round.present.insert(envelope.from);
        }
    }
}
