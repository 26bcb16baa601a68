//! A read without a log entry as a checklist (§8, diss. 6.4), and the sentence that closes it.

use crate::raft::ids::{Index, NodeId};
use crate::raft::node::event::words::joined;
use crate::raft::node::{NoLease, ReadBasis, ReadProof, Tally};
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::reads::{IndexStage, LeaderWait, ReadWait};
use StepState::{Awaited, Done, Failed, Later};

pub(crate) struct ReadReport {
    pub(crate) sentence: String,
    pub(crate) steps: Vec<Step>,
}

pub(crate) type Step = (StepState, String);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum StepState {
    Done,
    Awaited,
    Later,
    Failed,
}

impl ReadReport {
    /// The newest read that waits.
    pub(crate) fn waiting(facts: &Facts<'_>) -> Option<Self> {
        let (server, steps) = match facts.read_wait()? {
            ReadWait::AtLeader(leader, wait) => (leader, leader_steps(facts, leader, wait)?),
            ReadWait::Index { follower, leader, stage } => {
                (follower, follower_steps(follower, leader, stage))
            }
            ReadWait::Apply { follower, leader, index } => {
                let steps = vec![
                    (Done, format!("{follower} has {leader}'s readIndex: {index}")),
                    (Awaited, format!("{follower} applies up to #{index}, then answers")),
                ];
                (follower, steps)
            }
        };
        Some(Self {
            sentence: format!("A read waits: {server}'s store may be out of date."),
            steps,
        })
    }

    /// A read that `server` has answered with this proof, having applied the log up to `applied`. `None` if the proof shows
    /// nothing, because no other voter has a part in it or a rule is off.
    pub(crate) fn answered(server: NodeId, applied: Index, proof: ReadProof) -> Option<Self> {
        let voters = joined(proof.answered);
        let (how, steps) = match proof.basis {
            ReadBasis::Leader { leader, index } if applied >= index => {
                (format!(", having applied up to {leader}'s readIndex {index}"), Vec::new())
            }
            _ if proof.answered.is_empty() => return None,
            ReadBasis::Lease { age, ticks } => {
                let steps = vec![
                    (Done, format!("{voters} replied to heartbeat round {}", proof.round)),
                    (
                        Done,
                        format!(
                            "on {server}'s clock, {age} of the lease's {ticks} ticks had passed"
                        ),
                    ),
                ];
                (" by its lease".to_owned(), steps)
            }
            _ => (format!(", after {voters} confirmed it as leader"), Vec::new()),
        };
        Some(Self { sentence: format!("{server} has answered the read{how}."), steps })
    }
}

fn leader_steps(facts: &Facts<'_>, leader: NodeId, wait: LeaderWait) -> Option<Vec<Step>> {
    let node = facts.view.node(leader)?;
    let mut steps = Vec::new();
    if node.raft()?.check_lease().is_err_and(|why| why != NoLease::NotApplicable) {
        steps.push((Failed, format!("{leader} has no lease")));
    }
    let notes_index = format!("{leader} notes its commitIndex as readIndex");
    match wait {
        LeaderWait::OwnTerm { .. } => steps.extend([
            (Awaited, describe_awaited(leader, wait)),
            (Later, notes_index),
            (Later, format!("a majority confirms that {leader} still leads")),
        ]),
        LeaderWait::Round { read_index, .. } => {
            // Without `reads-after-own-commit`, the round begins regardless. Inside a snapshot, the term is unknown.
            let term = node.log().term_at(read_index);
            steps.extend(term.map(|term| {
                if term == node.hard_state().term {
                    (Done, own_commit(leader))
                } else {
                    (Failed, format!("{leader} did not wait for a commit from its term"))
                }
            }));
            let notes_index = (Done, format!("{notes_index}: {read_index}"));
            steps.extend([notes_index, (Awaited, describe_awaited(leader, wait))]);
        }
    }
    steps.push((Later, format!("{leader} applies up to readIndex, then answers")));
    Some(steps)
}

fn follower_steps(follower: NodeId, leader: NodeId, stage: IndexStage) -> Vec<Step> {
    let request = format!("{follower}'s request for a readIndex reaches {leader}");
    let check = format!("{leader} makes sure that it still leads");
    let (request_state, check, reply_state) = match stage {
        IndexStage::Asking => (Awaited, (Later, check), Later),
        IndexStage::AtLeader(wait) => (Done, (Awaited, describe_awaited(leader, wait)), Later),
        IndexStage::Replying { is_granted: true } => {
            (Done, (Done, format!("{leader} gives a readIndex")), Awaited)
        }
        IndexStage::Replying { is_granted: false } => {
            return vec![(Done, request), (Failed, format!("{leader} gives no readIndex"))];
        }
        IndexStage::Lost => return vec![(Failed, format!("no readIndex will come from {leader}"))],
    };
    vec![
        (request_state, request),
        check,
        (reply_state, format!("the readIndex reaches {follower}")),
        (Later, format!("{follower} applies up to readIndex, then answers")),
    ]
}

fn own_commit(leader: NodeId) -> String {
    format!("{leader} commits an entry from its own term")
}

fn describe_awaited(leader: NodeId, wait: LeaderWait) -> String {
    match wait {
        LeaderWait::OwnTerm { needs_write: false } => own_commit(leader),
        LeaderWait::OwnTerm { needs_write: true } => {
            own_commit(leader) + ", which takes a new write"
        }
        LeaderWait::Round { replies, .. } => {
            let count = replies.counted().len();
            format!("{} must confirm that {leader} leads; so far {count}", majority(replies))
        }
    }
}

fn majority(replies: Tally) -> String {
    if replies.is_joint() {
        return "both majorities".to_owned();
    }
    format!("{} of {}", replies.needed(), replies.voters().len())
}
