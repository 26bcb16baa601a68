//! Leadership transfer: handing over to another server without waiting for an election timeout (diss. 3.10).
//!
//! The leader stops accepting commands, so that the target's log can catch up. Then it sends `TimeoutNow`: the target
//! starts an election at once, and its log is now up-to-date enough for every voter. If the target does not win within an
//! election timeout, the leader accepts commands again.

use super::behaviour::Correction;
use super::effects::Effects;
use super::event::{CampaignCause, CampaignDenial, ChangeDenial, Event, TransferEnd};
use super::raft_node::{ProposeError, RaftNode, WaitsFor};
use super::role::RoleState;
use super::rules::elections;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::rng::SeededRng;
use crate::raft::transport::Message;

/// A leadership transfer in progress.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Transfer {
    pub to: NodeId,
    /// Ticks until the leader gives up.
    pub left: u64,
}

impl RaftNode {
    /// Starts a transfer to `to`. A transfer in progress continues if it has the same target, and is replaced
    /// otherwise.
    pub fn transfer(&mut self, to: NodeId, effects: &mut Effects) -> Result<(), ProposeError> {
        if !self.is_leading() {
            return Err(ProposeError::NotLeader(self.leader));
        }
        if self.membership.latest().joint.is_some() {
            return Err(ProposeError::Members(ChangeDenial::Joint));
        }
        // Without this correction, a transfer to the leader itself always succeeds.
        let may_refuse = to != self.id || self.has_correction(Correction::TransfersEnd);
        if may_refuse && !self.members().voters.contains(to) {
            return Err(ProposeError::NoVote(to));
        }
        if to != self.id {
            self.begin_transfer(to, effects);
        } else if may_refuse && let Some(transfer) = self.transferring() {
            // A `TimeoutNow` cannot be recalled, so a leader that is handing over cannot promise to stay leader.
            return Err(ProposeError::Transferring(transfer.to));
        }
        self.finish(effects);
        Ok(())
    }

    fn begin_transfer(&mut self, to: NodeId, effects: &mut Effects) {
        let RoleState::Leader(leadership) = &mut self.state else {
            unreachable!("only a leader hands over");
        };
        if let Some(earlier) = leadership.transfer {
            if earlier.to == to {
                return;
            }
            effects.emit(Event::TransferEnded { to: earlier.to, why: TransferEnd::Replaced });
        }
        leadership.transfer = Some(Transfer { to, left: self.settings.election_ticks_min() });
        effects.emit(Event::Transferring {
            to,
            matched: self.match_index_of(to),
            last: self.log.last_index(),
        });
        self.hand_over_if_ready(to, effects);
    }

    fn match_index_of(&self, peer: NodeId) -> Index {
        self.progress(peer).map_or(Index::ZERO, |progress| progress.match_index)
    }

    /// Sends `TimeoutNow` once the target has the whole log (`target-catches-up-first`). It is sent again after each
    /// acknowledgement from the target, in case it was lost.
    ///
    /// Earlier acknowledgements are trusted, because Raft assumes that a disk keeps synced data (§5.2). If the target
    /// has lost its disk, the next heartbeat reveals that, and the transfer then waits until its log is repaired. A
    /// transfer before that heartbeat costs at most one failed election.
    #[inline(always)]
    pub(super) fn hand_over_if_ready(&mut self, to: NodeId, effects: &mut Effects) {
        if self.transferring().is_some_and(|transfer| transfer.to == to) {
            self.try_handing_over(to, effects);
        }
    }

    fn try_handing_over(&mut self, to: NodeId, effects: &mut Effects) {
        let last = self.log.last_index();
        let has_whole_log = self.progress(to).is_some_and(|progress| progress.holds_through(last));
        let (is_ready, rule_off) =
            self.rules.judge(|rules| elections::may_hand_over(rules, has_whole_log));
        if is_ready {
            effects.emit_with(
                rule_off,
                Event::HandedOver { to, matched: self.match_index_of(to), last },
            );
            self.send(to, Message::TimeoutNow, WaitsFor::Nothing, effects);
            if let RoleState::Leader(leadership) = &mut self.state {
                leadership.has_handed_over = true;
            }
        }
    }

    /// Counts down the transfer, and gives it up when the time is over.
    pub(super) fn tick_transfer(&mut self, effects: &mut Effects) {
        let RoleState::Leader(leadership) = &mut self.state else {
            unreachable!("only a leader hands over");
        };
        let Some(transfer) = &mut leadership.transfer else {
            return;
        };
        transfer.left = transfer.left.saturating_sub(1);
        if transfer.left == 0 {
            let to = transfer.to;
            leadership.transfer = None;
            effects.emit(Event::TransferEnded { to, why: TransferEnd::GivenUp });
        }
    }

    /// Handles `TimeoutNow` from the leader of the current term.
    pub(super) fn on_timeout_now(
        &mut self,
        from: NodeId,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let (verdict, rule_off) = self.judge_election_request();
        match verdict {
            Ok(()) => self.campaign(CampaignCause::Transfer { from }, rng, effects),
            Err(why) => {
                let term = self.hard_state.term;
                effects.emit_with(rule_off, Event::CampaignRefused { term, why });
            }
        }
    }

    /// Ignores `TimeoutNow` from a lower term.
    pub(super) fn refuse_stale_transfer(
        &self,
        from: NodeId,
        stale_term: Term,
        effects: &mut Effects,
    ) {
        let why = CampaignDenial::StaleTerm { from, theirs: stale_term };
        effects.emit(Event::CampaignRefused { term: self.hard_state.term, why });
    }

    /// How many more ticks a former leader waits to learn of its successor, before it answers the transfer request
    /// anyway. The limit is needed because a server that is cut off or removed may never learn. `None` means no limit.
    pub(crate) fn successor_ticks_left(&self) -> Option<u64> {
        if !self.has_correction(Correction::TransfersEnd) {
            return None;
        }
        let RoleState::Follower { silent_ticks } = self.state else {
            // It is seeking votes itself, or leads.
            return Some(0);
        };
        Some(self.settings.election_ticks_max().saturating_sub(silent_ticks))
    }

    /// The transfer in progress, if any.
    pub fn transferring(&self) -> Option<Transfer> {
        match &self.state {
            RoleState::Leader(leadership) => leadership.transfer,
            _ => None,
        }
    }
}
