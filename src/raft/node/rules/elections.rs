//! Rules for terms, votes, majorities and timeouts (§5.1, §5.2, §5.4.1), as pure functions.

use super::{RuleName, Rules};
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::config::majority_of;
use crate::raft::log::{HardState, LogPosition};
use crate::raft::node::event::{VoteDenial, VoteIgnoreReason};
use crate::raft::node::role::Role;
use crate::raft::rng::SeededRng;
use std::ops::RangeInclusive;

/// The result of comparing a message's term with the receiver's.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TermVerdict {
    /// The terms are equal, or the message is handled as if they were.
    Current,
    /// The message's term is higher, and is adopted first.
    Adopt,
    /// The message's term is higher, and the message is ignored.
    Ignore,
    /// The message's term is lower.
    Stale,
}

/// The kinds of message that the check of terms treats differently.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TermCheckKind {
    /// A vote request, `TimeoutNow`, or a message about a read index. One from a lower term is always denied.
    VoteRequest,
    VoteReply,
    /// A leader's append.
    Append,
    AppendReply,
    /// A pre-vote request, which never changes the receiver's term.
    PreVote,
    /// A pre-vote reply, which may come from a lower term.
    PreVoteReply,
}

/// Decides how a message's term affects its handling (`newer-term-steps-down`, `stale-term-refused`,
/// `votes-of-this-term`, `acks-of-this-term`).
pub fn check_term(
    rules: Rules,
    kind: TermCheckKind,
    message_term: Term,
    current_term: Term,
) -> TermVerdict {
    if message_term == current_term || kind == TermCheckKind::PreVote {
        return TermVerdict::Current;
    }
    if message_term > current_term {
        let is_request = matches!(kind, TermCheckKind::VoteRequest | TermCheckKind::Append);
        let is_adopted = is_request || rules.is_on(RuleName::NewerTermStepsDown);
        return if is_adopted { TermVerdict::Adopt } else { TermVerdict::Ignore };
    }
    let is_stale = match kind {
        TermCheckKind::VoteRequest => true,
        TermCheckKind::VoteReply => rules.is_on(RuleName::VotesOfThisTerm),
        TermCheckKind::Append => rules.is_on(RuleName::StaleTermRefused),
        TermCheckKind::AppendReply => rules.is_on(RuleName::AcksOfThisTerm),
        TermCheckKind::PreVote | TermCheckKind::PreVoteReply => false,
    };
    if is_stale { TermVerdict::Stale } else { TermVerdict::Current }
}

/// The term of a new election (`campaign-raises-term`). Even with the rule off it is never 0, which is not a valid
/// term.
pub fn campaign_term(rules: Rules, current: Term) -> Term {
    if rules.is_on(RuleName::CampaignRaisesTerm) || current == Term::ZERO {
        current.next()
    } else {
        current
    }
}

/// The value of `votedFor` after a node starts an election (`own-vote-is-a-vote`).
pub fn vote_of_candidate(rules: Rules, me: NodeId, old_vote: Option<NodeId>) -> Option<NodeId> {
    if rules.is_on(RuleName::OwnVoteIsAVote) { Some(me) } else { old_vote }
}

/// The value of `votedFor` after a node enters a higher term (`vote-cleared-in-new-term`).
pub fn vote_in_new_term(rules: Rules, old_vote: Option<NodeId>) -> Option<NodeId> {
    if rules.is_on(RuleName::VoteClearedInNewTerm) { None } else { old_vote }
}

/// The value of `votedFor` after a node hears from the leader of its term (`vote-kept-in-term`).
pub fn vote_under_leader(rules: Rules, vote: Option<NodeId>) -> Option<NodeId> {
    if rules.is_on(RuleName::VoteKeptInTerm) { vote } else { None }
}

/// The input of [`grant_vote`], for a request from the voter's current term.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct VoteFacts {
    pub candidate: NodeId,
    /// The vote given in this term.
    pub vote: Option<NodeId>,
    /// The end of the voter's log.
    pub mine: LogPosition,
    /// The end of the candidate's log.
    pub theirs: LogPosition,
}

/// Whether a voter grants its vote (`one-vote-per-term`, `candidate-up-to-date`).
pub fn grant_vote(rules: Rules, facts: VoteFacts) -> Result<(), VoteDenial> {
    if let Some(to) = facts.vote
        && to != facts.candidate
        && rules.is_on(RuleName::OneVotePerTerm)
    {
        return Err(VoteDenial::AlreadyVoted { to });
    }
    if is_up_to_date(rules, facts.theirs, facts.mine) {
        Ok(())
    } else {
        Err(VoteDenial::LogBehind { mine: facts.mine, theirs: facts.theirs })
    }
}

/// Whether a candidate's log is at least as up-to-date as a voter's, given their last entries (`candidate-up-to-date`,
/// `last-term-first`, `equal-logs-suffice`).
pub(crate) fn is_up_to_date(rules: Rules, candidate: LogPosition, voter: LogPosition) -> bool {
    if !rules.is_on(RuleName::CandidateUpToDate) {
        return true;
    }
    let by_index = candidate.index.cmp(&voter.index);
    let order = if rules.is_on(RuleName::LastTermFirst) {
        candidate.term.cmp(&voter.term).then(by_index)
    } else {
        by_index
    };
    if rules.is_on(RuleName::EqualLogsSuffice) { order.is_ge() } else { order.is_gt() }
}

/// The size of a quorum: a majority (`majority`) of all voters, up or down (`alive-or-not`). `recent_peers` returns how
/// many other servers the node has heard from lately.
pub fn quorum(rules: Rules, voters: NodeSet, recent_peers: impl FnOnce() -> usize) -> usize {
    let mut voter_count = voters.len();
    if !rules.is_on(RuleName::AliveOrNot) {
        // Only the servers that seem to be up: the recent peers, and the node itself.
        voter_count = voter_count.min(recent_peers() + 1);
    }
    if rules.is_on(RuleName::Majority) {
        majority_of(voter_count)
    } else {
        // Half of the voters, so that two quorums need not overlap.
        (voter_count / 2).max(1)
    }
}

/// The votes after counting one from `from` (`votes-counted-once`).
pub fn count_vote(
    rules: Rules,
    mut votes: NodeSet,
    from: NodeId,
) -> Result<NodeSet, VoteIgnoreReason> {
    let is_new = votes.insert(from);
    if !is_new && rules.is_on(RuleName::VotesCountedOnce) {
        return Err(VoteIgnoreReason::Repeated);
    }
    Ok(votes)
}

/// Whether a node in this role becomes a follower on hearing from a leader of its own term. A candidate does
/// (`candidate-yields`); a leader never does (`leader-keeps-its-log`).
pub fn yields_to_leader(rules: Rules, role: Role) -> bool {
    match role {
        Role::Follower | Role::Learner => true,
        Role::Candidate | Role::PreCandidate => rules.is_on(RuleName::CandidateYields),
        Role::Leader => false,
    }
}

/// An occasion on which the election timer may restart.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimerCause {
    /// An append from the leader of the current term.
    CurrentLeader,
    /// A vote granted to another server.
    VoteGranted,
    Campaign,
    /// The end of its own leadership.
    StoppedLeading,
    OtherMessage,
}

/// Whether this restarts the election timer (`timer-reset-earned`).
pub fn restarts_timer(rules: Rules, cause: TimerCause) -> bool {
    cause != TimerCause::OtherMessage || !rules.is_on(RuleName::TimerResetEarned)
}

/// How long a node waits for a leader, in ticks (`random-timeouts`). It draws a number even with the rule off.
pub fn election_timeout(rules: Rules, range: RangeInclusive<u64>, rng: &mut SeededRng) -> u64 {
    let fixed = *range.start();
    let random = rng.range(range);
    if rules.is_on(RuleName::RandomTimeouts) { random } else { fixed }
}

/// Whether a leader that has been silent for this many ticks sends heartbeats now (`heartbeats-keep-followers`).
pub fn heartbeat_due(rules: Rules, silent_ticks: u64, heartbeat_ticks: u64) -> bool {
    silent_ticks >= heartbeat_ticks && rules.is_on(RuleName::HeartbeatsKeepFollowers)
}

/// Whether a leader may hand over: only to a server that has its whole log (`target-catches-up-first`).
pub fn may_hand_over(rules: Rules, has_whole_log: bool) -> bool {
    has_whole_log || !rules.is_on(RuleName::TargetCatchesUpFirst)
}

/// The term and vote to write, or `None` if the disk already has them (`vote-survives-crash`, `term-survives-crash`).
pub fn hard_state_to_save(
    rules: Rules,
    current: HardState,
    on_disk: HardState,
) -> Option<HardState> {
    if current == on_disk {
        return None;
    }
    let mut to_save = current;
    if !rules.is_on(RuleName::TermSurvivesCrash) {
        to_save.term = on_disk.term;
    }
    if !rules.is_on(RuleName::VoteSurvivesCrash) {
        // Never write a new vote. Keep the one on disk, unless the term changes.
        to_save.vote = if to_save.term == on_disk.term { on_disk.vote } else { None };
    }
    if to_save == on_disk || to_save.term == Term::ZERO {
        return None;
    }
    Some(to_save)
}
