//! What can be looked up about a node event: its detail, the server and entry that it refers to, and its rule.

use super::{
    AckIgnoreReason, AppendDenial, CommitCause, CommitHold, Event, EventKind, IfJoint, JointStep,
    MembersCause, PrevoteDenial, PrevoteIgnoreReason, ReadHold, SnapshotIgnoreReason, StepDown,
    VoteDenial, VoteIgnoreReason,
};
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::{Promise, RuleName};

impl EventKind {
    /// Whether the display shows only a count of these events, instead of each one.
    pub fn is_routine(self) -> bool {
        matches!(
            self,
            Self::AckIgnored
                | Self::Acknowledged
                | Self::Applied
                | Self::Heartbeat
                | Self::MatchAdvanced
                | Self::VoteWithheld
                | Self::PrevoteWithheld
        )
    }
}

impl Event {
    /// The name of the event's reason, which tells events of one kind apart; `None` if the kind has only one.
    pub fn detail(&self) -> Option<&'static str> {
        Some(match self {
            Self::Campaign { why, .. } | Self::Precampaign { why, .. } => why.into(),
            Self::CampaignRefused { why, .. } => why.into(),
            Self::TransferEnded { why, .. } => why.into(),
            Self::VoteDenied { why, .. } => why.into(),
            Self::VoteIgnored { why, .. } => why.into(),
            Self::SteppedDown { why, .. } => why.into(),
            Self::Appended { joint: IfJoint(Some(step)), .. } => step.into(),
            Self::Appended { noop: true, .. } => "noop",
            Self::Appended { noop: false, .. } => "command",
            Self::AppendRefused { why, .. } => why.into(),
            Self::AckIgnored { why, .. } => why.into(),
            Self::Commit { by, .. } => by.into(),
            Self::CommitHeld { why, .. } => why.into(),
            Self::Implausible { why, .. } => why.into(),
            Self::PrevoteDenied { why, .. } => why.into(),
            Self::PrevoteIgnored { why, .. } => why.into(),
            Self::ReadWaits { why } => why.into(),
            Self::ReadIndexSent { lease_age: Some(_), .. } => "lease",
            Self::ReadIndexSent { lease_age: None, .. } => "round",
            Self::ReadIndexRefused { why, .. } => why.into(),
            Self::SnapshotSent { again: true, .. } => "lost",
            Self::SnapshotSent { again: false, .. } => "deleted",
            Self::Installed { why, .. } => why.into(),
            Self::SnapshotIgnored { why, .. } => why.into(),
            Self::Configured { why, .. } => why.into(),
            _ => return None,
        })
    }

    /// The server and the log index that the event refers to: usually the sender of the message being handled, and the
    /// last entry of a range. An indirect consequence of a message, such as a commit, has no server.
    pub fn mentions(&self) -> (Option<NodeId>, Option<Index>) {
        match *self {
            Self::VoteGranted { to: from, .. }
            | Self::VoteDenied { to: from, .. }
            | Self::PrevoteGranted { to: from, .. }
            | Self::PrevoteDenied { to: from, .. }
            | Self::VoteCounted { from, .. }
            | Self::VoteWithheld { from, .. }
            | Self::VoteIgnored { from, .. }
            | Self::PrevoteCounted { from, .. }
            | Self::PrevoteWithheld { from, .. }
            | Self::PrevoteIgnored { from, .. }
            | Self::RequestIgnored { from, .. }
            | Self::PromiseKept { from, .. }
            | Self::ReadIndexRefused { to: from, .. }
            | Self::ReadIndexIgnored { from, .. }
            | Self::StrangerIgnored { from }
            | Self::TermAdopted { by: from, .. }
            | Self::Follows { leader: from, .. }
            | Self::AppendIgnored { from, .. }
            | Self::AckIgnored { from, .. }
            | Self::Implausible { from, .. } => (Some(from), None),
            Self::Taken { from, last, .. }
            | Self::AlreadyHeld { from, last, .. }
            | Self::Acknowledged { to: from, match_index: last }
            | Self::MatchAdvanced { peer: from, to: last, .. }
            | Self::BackedOff { peer: from, to: last, .. } => (Some(from), Some(last)),
            Self::AppendRefused { from, prev: last, .. }
            | Self::SnapshotSent { peer: from, last, .. }
            | Self::Installed { from, last, .. }
            | Self::SnapshotIgnored { from, last, .. } => (Some(from), Some(last.index)),
            Self::Appended { last: index, .. }
            | Self::Applied { last: index, .. }
            | Self::Truncated { from: index, .. }
            | Self::Retried { from: index, .. }
            | Self::WindowFull { from: index, .. }
            | Self::Commit { to: index, .. }
            | Self::CommitHeld { index, .. } => (None, Some(index)),
            Self::Compacted { last, .. } => (None, Some(last.index)),
            Self::Campaign { .. }
            | Self::CampaignRefused { .. }
            | Self::Precampaign { .. }
            | Self::Transferring { .. }
            | Self::HandedOver { .. }
            | Self::TransferEnded { .. }
            | Self::Leader { .. }
            | Self::SteppedDown { .. }
            | Self::Heartbeat { .. }
            | Self::ReadWaits { .. }
            | Self::ReadProved { .. }
            | Self::ReadIndexSent { .. }
            | Self::Configured { .. } => (None, None),
        }
    }

    /// The rule of joint consensus that governs this event, if there is one.
    fn joint_rule(&self) -> Option<RuleName> {
        match *self {
            Self::VoteCounted { joint, .. }
            | Self::PrevoteCounted { joint, .. }
            | Self::Leader { joint, .. }
            | Self::CommitHeld { why: CommitHold::Minority { joint, .. }, .. } => {
                joint.0.map(|_| RuleName::BothMajorities)
            }
            Self::Configured {
                why: MembersCause::Appended | MembersCause::Received,
                new_voters,
                ..
            } => new_voters.0.map(|_| RuleName::BothMajorities),
            Self::Appended { joint, .. } => joint.0.map(|step| match step {
                JointStep::Begin => RuleName::BothMajorities,
                JointStep::End | JointStep::EarlyEnd => RuleName::JointCommitsFirst,
            }),
            _ => None,
        }
    }

    /// The rule that governs this event, if there is one. `me` is the server on which it happened.
    #[expect(clippy::too_many_lines, reason = "one arm per rule")]
    pub fn rule(&self, me: NodeId) -> Option<RuleName> {
        use RuleName as R;
        if let Some(rule) = self.joint_rule() {
            return Some(rule);
        }
        Some(match self {
            Self::Campaign { .. } => R::CampaignRaisesTerm,
            Self::VoteDenied { why: VoteDenial::StaleTerm { .. }, .. }
            | Self::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. }
            | Self::SnapshotIgnored { why: SnapshotIgnoreReason::StaleTerm { .. }, .. } => {
                R::StaleTermRefused
            }
            Self::VoteGranted { to, .. } if *to == me => R::OwnVoteIsAVote,
            Self::VoteGranted { .. }
            | Self::VoteDenied { why: VoteDenial::LogBehind { .. }, .. } => R::CandidateUpToDate,
            Self::VoteDenied { .. } => R::OneVotePerTerm,
            Self::VoteCounted { .. }
            | Self::PrevoteCounted { .. }
            | Self::Leader { .. }
            | Self::CommitHeld { why: CommitHold::Minority { .. }, .. } => R::Majority,
            Self::VoteIgnored { why: VoteIgnoreReason::OldTerm, .. } => R::VotesOfThisTerm,
            Self::VoteIgnored { why: VoteIgnoreReason::Repeated, .. } => R::VotesCountedOnce,
            Self::TermAdopted { .. }
            | Self::SteppedDown { why: StepDown::NewerTerm { .. }, .. } => R::NewerTermStepsDown,
            Self::SteppedDown { why: StepDown::NoQuorum { .. }, .. } => R::QuorumKeepsLeading,
            Self::SteppedDown { why: StepDown::Removed, .. } => R::RemovedUntilCommitted,
            Self::VoteIgnored { why: VoteIgnoreReason::NoVote, .. }
            | Self::PrevoteIgnored { why: PrevoteIgnoreReason::NoVote, .. }
            | Self::AckIgnored { why: AckIgnoreReason::NoMember, .. } => R::OnlyVotersCount,
            Self::Configured { why: MembersCause::Deleted, .. } => R::ConfigGoesWithItsEntry,
            Self::Compacted { .. } | Self::Configured { why: MembersCause::Installed, .. } => {
                R::SnapshotKeepsMembers
            }
            Self::Configured { .. } => R::ConfigWhenAppended,
            Self::StrangerIgnored { .. } => R::AnyoneMayAsk,
            Self::SteppedDown { .. } => R::CandidateYields,
            Self::Appended { noop: true, .. } => R::NewLeaderNoop,
            Self::Appended { noop: false, .. } => R::OnlyLeaderAppends,
            Self::Taken { .. } | Self::AppendRefused { .. } => R::EntriesFollowMatch,
            Self::AlreadyHeld { .. } => R::TruncateOnlyOnConflict,
            Self::Truncated { .. } => R::ConflictRemovesSuffix,
            Self::AppendIgnored { .. } => R::LeaderKeepsItsLog,
            Self::Acknowledged { .. } => R::AckWhatWasChecked,
            Self::MatchAdvanced { peer, .. } if *peer == me => R::OwnDiskCountsLikeAny,
            Self::MatchAdvanced { .. } => R::AckAfterSync,
            Self::AckIgnored { why: AckIgnoreReason::OldTerm, .. } => R::AcksOfThisTerm,
            Self::AckIgnored { why: AckIgnoreReason::Known, .. } => R::MatchNeverBack,
            Self::BackedOff { .. } => R::NextBacksOff,
            Self::Retried { .. } => R::AppendsRetried,
            Self::Commit { by: CommitCause::Told { .. }, .. } => R::CommitWithinMatch,
            Self::Commit { .. } | Self::CommitHeld { .. } => R::CommitOwnTermOnly,
            Self::Applied { .. } => R::ApplyOnlyCommitted,
            Self::Heartbeat { .. } => R::HeartbeatsKeepFollowers,
            Self::Transferring { .. } | Self::HandedOver { .. } => R::TargetCatchesUpFirst,
            Self::PromiseKept { promise: Promise { leader: None, .. }, .. }
            | Self::PrevoteDenied {
                why: PrevoteDenial::Promised(Promise { leader: None, .. }),
                ..
            } => R::PromiseSurvivesRestart,
            Self::Precampaign { .. } | Self::PrevoteDenied { .. } | Self::PrevoteGranted { .. } => {
                R::AskBeforeCampaigning
            }
            Self::RequestIgnored { .. } | Self::PromiseKept { .. } => R::LeaderStickiness,
            Self::ReadWaits { why: ReadHold::OwnTerm { .. } } => R::ReadsAfterOwnCommit,
            Self::ReadWaits { why: ReadHold::Apply { .. } } => R::FollowerAppliesFirst,
            Self::ReadIndexSent { lease_age: Some(_), .. } => R::LeaseFromSending,
            Self::ReadWaits { .. }
            | Self::ReadProved { .. }
            | Self::ReadIndexSent { .. }
            | Self::ReadIndexRefused { .. } => R::ReadsAreCurrent,
            Self::Installed { .. } => R::SnapshotReplacesConflict,
            Self::SnapshotIgnored { why: SnapshotIgnoreReason::Older { .. }, .. } => {
                R::OlderSnapshotIgnored
            }
            Self::SnapshotIgnored { why: SnapshotIgnoreReason::Held, .. } => {
                R::SnapshotKeepsMatchingSuffix
            }
            Self::SnapshotSent { .. }
            | Self::CampaignRefused { .. }
            | Self::TransferEnded { .. }
            | Self::VoteWithheld { .. }
            | Self::VoteIgnored { .. }
            | Self::Follows { .. }
            | Self::AckIgnored { .. }
            | Self::WindowFull { .. }
            | Self::PrevoteWithheld { .. }
            | Self::PrevoteIgnored { .. }
            | Self::ReadIndexIgnored { .. }
            | Self::Implausible { .. } => return None,
        })
    }
}
