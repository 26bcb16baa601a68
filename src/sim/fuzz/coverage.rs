//! Counts how often a run reaches interesting situations, such as a split vote. The counts show whether the checks were
//! exercised at all.
//!
//! [`super::marks`] lists the situations.

use super::marks::{CoverageMark, Marks};
use crate::raft::ids::{Index, NodeId, NodeSet, Term, Tick};
use crate::raft::log::LogPosition;
use crate::raft::node::event::{
    AppendDenial, CommitCause, CommitHold, IfJoint, MembersCause, VoteIgnoreReason,
};
use crate::raft::node::{Event, ReadBasis, Role};
use crate::raft::transport::MessageKind;
use crate::sim::check::Checker;
use crate::sim::cluster::event::{
    Cause, ClusterEvent, CrashKind, Fact, Loss, Outcome, Refusal, RequestId,
};
use std::collections::BTreeMap;

/// The most requests with an unknown outcome that are tracked.
const UNKNOWN_OUTCOMES_MAX: usize = 256;
/// [`CoverageMark::ManyBacktracks`] needs more than this many consecutive backtracks for one follower.
const BACKTRACKS_MANY: u64 = 5;
/// When an election starts, elections that are more than this many terms older are forgotten.
const TERMS_KEPT: u64 = 8;

/// The marks hit in a run, and the state needed to detect them.
#[derive(Debug)]
pub(super) struct Coverage {
    pub(super) marks: Marks,
    nodes: Vec<NodeCoverage>,
    elections: BTreeMap<Term, TermElection>,
    /// The entries of the pending requests.
    pending_entries: BTreeMap<RequestId, LogPosition>,
    /// The entries of the requests whose outcome is unknown.
    unknown_entries: Vec<LogPosition>,
    elections_won: u64,
    /// The nodes that have reported `C_old,new` as their configuration since they last started.
    joint_nodes: NodeSet,
}

#[derive(Clone, Debug, Default)]
struct NodeCoverage {
    /// The term that it leads, if any.
    leader_term: Option<Term>,
    last_vote: Option<(Term, NodeId)>,
    restarted_at: Option<Tick>,
    /// The value of `Coverage::elections_won` when the node was paused; `None` if it is not paused.
    elections_won_at_pause: Option<u64>,
    /// For each follower, how many times in a row this node has lowered its `nextIndex`.
    backtracks: Vec<u64>,
}

#[derive(Clone, Debug, Default)]
struct TermElection {
    candidates: NodeSet,
    /// Each candidate that got a vote, and its voters.
    votes: Vec<(NodeId, NodeSet)>,
    is_won: bool,
}

impl TermElection {
    fn is_split(&self) -> bool {
        !self.is_won && self.candidates.len() >= 2
    }

    /// Whether two candidates got exactly half of the votes each.
    fn is_even_tie(&self, node_count: usize) -> bool {
        let tied_candidates =
            self.votes.iter().filter(|(_, voters)| voters.len() == node_count / 2);
        node_count.is_multiple_of(2) && tied_candidates.count() == 2
    }
}

impl Coverage {
    pub(super) fn new(nodes: u64) -> Self {
        let count = usize::try_from(nodes).expect("a cluster has few nodes");
        let node = NodeCoverage { backtracks: vec![0; count], ..NodeCoverage::default() };
        Self {
            marks: Marks::default(),
            nodes: vec![node; count],
            elections: BTreeMap::new(),
            pending_entries: BTreeMap::new(),
            unknown_entries: Vec::new(),
            elections_won: 0,
            joint_nodes: NodeSet::EMPTY,
        }
    }

    /// Pass every event once, in order.
    #[inline(always)]
    pub(super) fn observe(&mut self, event: &ClusterEvent) {
        match &event.fact {
            // By far the most frequent events.
            Fact::Sent { .. } | Fact::Delivered { .. } | Fact::Durable { .. } => return,
            Fact::Lost { why: Loss::QueueFull, .. } => self.marks.hit(CoverageMark::QueueOverflow),
            Fact::Answered { request, outcome } => self.on_answered(*request, outcome),
            Fact::Node(Event::Leader { joint: IfJoint(Some(_)), .. }) => {
                self.marks.hit(CoverageMark::JointElected);
            }
            Fact::Node(Event::Configured { why, new_voters, .. }) => {
                self.on_configured(event.node, Some(*why), new_voters.0.is_some());
            }
            Fact::Restarted { .. } => self.on_configured(event.node, None, false),
            _ => {}
        }
        let Some(slot) = event.node.map(NodeId::slot).filter(|slot| *slot < self.nodes.len())
        else {
            return;
        };
        match &event.fact {
            Fact::Node(node_event) => self.on_node_event(slot, node_event, event.cause),
            Fact::Crashed { how: kind } | Fact::Torn { how: kind } => {
                self.on_crash(slot, *kind, event.tick);
            }
            Fact::Restarted { .. } => self.nodes[slot].restarted_at = Some(event.tick),
            Fact::TailCut { .. } => self.marks.hit(CoverageMark::TornTailCut),
            Fact::DamageFound { .. } => self.marks.hit(CoverageMark::DamageRefused),
            Fact::Paused => self.nodes[slot].elections_won_at_pause = Some(self.elections_won),
            Fact::Resumed => {
                if let Some(won_before) = self.nodes[slot].elections_won_at_pause.take()
                    && self.elections_won >= won_before + 2
                {
                    self.marks.hit(CoverageMark::PausedAcrossElections);
                }
            }
            _ => {}
        }
    }

    fn on_configured(&mut self, node: Option<NodeId>, why: Option<MembersCause>, is_joint: bool) {
        let Some(node) = node else { return };
        if why == Some(MembersCause::Deleted) && self.joint_nodes.contains(node) {
            self.marks.hit(CoverageMark::JointDeleted);
        } else if why == Some(MembersCause::Installed) && is_joint {
            self.marks.hit(CoverageMark::JointInstalled);
        }
        if is_joint {
            self.joint_nodes.insert(node);
        } else {
            self.joint_nodes.remove(node);
        }
    }

    fn on_crash(&mut self, slot: usize, kind: CrashKind, tick: Tick) {
        match kind {
            CrashKind::AtSync => self.marks.hit(CoverageMark::CrashBeforeSync),
            CrashKind::AtSend => self.marks.hit(CoverageMark::CrashBeforeSend),
            _ => {}
        }
        let node = &mut self.nodes[slot];
        node.leader_term = None;
        node.elections_won_at_pause = None;
        if node.restarted_at == Some(tick) {
            self.marks.hit(CoverageMark::CrashInRecovery);
        }
    }

    #[inline(always)]
    fn on_node_event(&mut self, slot: usize, event: &Event, cause: Cause) {
        match *event {
            Event::Campaign { term, .. } => self.on_campaign(slot, term),
            Event::VoteGranted { to, term, .. } => self.on_vote_granted(slot, to, term),
            Event::VoteIgnored { why: VoteIgnoreReason::Repeated, .. } => {
                self.marks.hit(CoverageMark::RepeatedVoteIgnored);
            }
            Event::Leader { term, last, .. } => self.on_elected(slot, term, last),
            Event::TermAdopted { kind, .. } => {
                let is_reply = matches!(kind, MessageKind::VoteReply | MessageKind::AppendReply);
                if is_reply && self.nodes[slot].leader_term.is_some() {
                    self.marks.hit(CoverageMark::LeaderStoppedByReply);
                }
            }
            Event::SteppedDown { was: Role::Leader, .. } => self.nodes[slot].leader_term = None,
            Event::Truncated { from: first, last, .. } if last > first => {
                self.marks.hit(CoverageMark::SeveralTruncated);
            }
            Event::CommitHeld { why: CommitHold::OldTerm { .. }, .. } => {
                self.marks.hit(CoverageMark::OlderTermOnMajority);
            }
            Event::Commit { from, to, by: CommitCause::Counted { .. } } if to.above(from) > 1 => {
                self.marks.hit(CoverageMark::SeveralCommitted);
            }
            Event::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. } => {
                self.marks.hit(CoverageMark::StaleAppendRefused);
            }
            Event::BackedOff { peer, .. } => self.on_backed_off(slot, peer),
            Event::MatchAdvanced { peer, .. } => {
                if let Some(count) = self.nodes[slot].backtracks.get_mut(peer.slot()) {
                    *count = 0;
                }
            }
            Event::Appended { last, term, .. } => {
                if let Cause::Request(request) = cause {
                    let entry = LogPosition { index: last, term };
                    self.pending_entries.insert(request, entry);
                }
            }
            _ => {}
        }
    }

    fn on_campaign(&mut self, slot: usize, term: Term) {
        let previous_term = Term(term.0.saturating_sub(1));
        if let Some(previous) = self.elections.get(&previous_term)
            && previous.is_split()
        {
            self.marks.hit(CoverageMark::SplitVote);
            if previous.is_even_tie(self.nodes.len()) {
                self.marks.hit(CoverageMark::EvenTie);
            }
        }
        let oldest_kept = Term(term.0.saturating_sub(TERMS_KEPT));
        while let Some(oldest) = self.elections.first_entry()
            && *oldest.key() < oldest_kept
        {
            oldest.remove();
        }
        let election = self.elections.entry(term).or_default();
        election.candidates.insert(NodeId::at_slot(slot));
    }

    fn on_vote_granted(&mut self, slot: usize, to: NodeId, term: Term) {
        let node = &mut self.nodes[slot];
        let is_own_vote = to.slot() == slot;
        if node.last_vote == Some((term, to)) && !is_own_vote {
            self.marks.hit(CoverageMark::DuplicateVoteAnswered);
        }
        node.last_vote = Some((term, to));
        let votes = &mut self.elections.entry(term).or_default().votes;
        let voter = NodeId::at_slot(slot);
        match votes.iter_mut().find(|(candidate, _)| *candidate == to) {
            Some((_, voters)) => {
                voters.insert(voter);
            }
            None => votes.push((to, [voter].into_iter().collect())),
        }
    }

    fn on_elected(&mut self, slot: usize, term: Term, last: LogPosition) {
        self.elections_won += 1;
        self.elections.entry(term).or_default().is_won = true;
        if self.nodes.iter().any(|node| node.leader_term.is_some()) {
            self.marks.hit(CoverageMark::TwoLeaders);
        }
        if last.index == Index::ZERO {
            self.marks.hit(CoverageMark::EmptyLogElected);
        }
        self.nodes[slot].leader_term = Some(term);
        self.nodes[slot].backtracks.fill(0);
    }

    fn on_backed_off(&mut self, slot: usize, peer: NodeId) {
        let Some(count) = self.nodes[slot].backtracks.get_mut(peer.slot()) else {
            return;
        };
        *count += 1;
        // A series of backtracks is counted once, when it passes the bound.
        if *count == BACKTRACKS_MANY + 1 {
            self.marks.hit(CoverageMark::ManyBacktracks);
        }
    }

    fn on_answered(&mut self, request: RequestId, outcome: &Outcome) {
        let entry = self.pending_entries.remove(&request);
        match outcome {
            Outcome::Unknown(_) if self.unknown_entries.len() < UNKNOWN_OUTCOMES_MAX => {
                self.unknown_entries.extend(entry);
            }
            Outcome::Seen { proof: Some(proof), .. } => match proof.basis {
                ReadBasis::Round => {}
                ReadBasis::Lease { .. } => self.marks.hit(CoverageMark::LeaseRead),
                ReadBasis::Leader { .. } => self.marks.hit(CoverageMark::FollowerRead),
            },
            Outcome::Refused(Refusal::NotLeader(Some(hint))) => {
                let highest_leader_term =
                    self.nodes.iter().map(|node| node.leader_term).max().flatten();
                let hinted_term = self.nodes.get(hint.slot()).and_then(|node| node.leader_term);
                let is_hint_right = hinted_term.is_some() && hinted_term == highest_leader_term;
                self.marks.hit(if is_hint_right {
                    CoverageMark::RightHint
                } else {
                    CoverageMark::WrongHint
                });
            }
            _ => {}
        }
    }

    /// Counts whether each request with an unknown outcome was committed or lost. Call this after the logs have
    /// converged.
    pub(super) fn classify_unknown_outcomes(&mut self, checker: &Checker, commit_index: Index) {
        for entry in std::mem::take(&mut self.unknown_entries) {
            if entry.index > commit_index {
                continue;
            }
            // The checker also knows the entries that the servers have compacted.
            self.marks.hit(if checker.is_committed(entry) == Some(true) {
                CoverageMark::UnknownCommitted
            } else {
                CoverageMark::UnknownLost
            });
        }
    }
}
