//! Handing leadership to another server without waiting for an election timeout (diss. 3.10).
//!
//! The leader takes no more commands, so that the other's log can catch up with its own. Then it sends `TimeoutNow`:
//! the other starts an election at once, and nobody has a longer log to refuse it for. If it does not win within an
//! election timeout, the leader takes commands again.

use super::behaviour::Correction;
use super::effects::Effects;
use super::event::{CampaignCause, CampaignDenial, Event, TransferEnd};
use super::raft_node::{NotTaken, RaftNode, WaitsFor};
use super::role::RoleState;
use super::rules::elections;
use crate::ids::{Index, NodeId, Term};
use crate::rng::SeededRng;
use crate::transport::Message;

/// A leadership that is being handed over.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Transfer {
    pub to: NodeId,
    /// Ticks until the leader gives up.
    pub left: u64,
}

impl RaftNode {
    /// Begins to hand leadership to another member. The same target again changes nothing, and another takes its place.
    pub fn transfer(&mut self, to: NodeId, effects: &mut Effects) -> Result<(), NotTaken> {
        let (left, voters) = (self.settings.election_ticks_min(), self.members().voters);
        let checks_itself = self.has(Correction::TransfersEnd);
        let RoleState::Leader(leadership) = &mut self.state else {
            return Err(NotTaken::NotLeader(self.leader));
        };
        if (to != self.id || checks_itself) && !voters.contains(to) {
            return Err(NotTaken::NoVote(to));
        }
        // A `TimeoutNow` cannot be called back, so it cannot promise to stay.
        if let Some(transfer) = leadership.transfer.filter(|_| to == self.id && checks_itself) {
            return Err(NotTaken::Transferring(transfer.to));
        }
        if to != self.id && leadership.transfer.is_none_or(|transfer| transfer.to != to) {
            let replaced = leadership.transfer.replace(Transfer { to, left });
            if let Some(Transfer { to, .. }) = replaced {
                effects.decided(Event::TransferEnded { to, why: TransferEnd::Replaced });
            }
            let matched = self.progress_of(to).map_or(Index::ZERO, |progress| progress.match_index);
            let last = self.log.last_index();
            effects.decided(Event::Transferring { to, matched, last });
            self.hand_over_if_ready(to, effects);
        }
        self.finish(effects);
        Ok(())
    }

    /// Lets a member that leadership is to go to begin its election, once it has the whole log
    /// (`target-catches-up-first`). It is asked again with each of its answers, in case the message was lost.
    ///
    /// What it has acknowledged counts, and it is not asked first whether that is still there: a disk keeps what was
    /// synced, or Raft promises nothing (§5.2). One that was lost shows at the next heartbeat, and is filled again
    /// before the election. Until then a transfer costs an election that is lost, and no more.
    #[inline(always)]
    pub(super) fn hand_over_if_ready(&mut self, to: NodeId, effects: &mut Effects) {
        if self.transferring().is_some_and(|transfer| transfer.to == to) {
            self.try_handing_over(to, effects);
        }
    }

    #[inline(never)]
    fn try_handing_over(&mut self, to: NodeId, effects: &mut Effects) {
        let (last, known) = (self.log.last_index(), self.progress_of(to));
        let matched = known.map_or(Index::ZERO, |progress| progress.match_index);
        let holds_all = known.is_some_and(|progress| progress.holds_through(last));
        let (is_ready, off) = self.rules.judge(|rules| elections::may_hand_over(rules, holds_all));
        if is_ready {
            effects.decided_without(off, Event::HandedOver { to, matched, last });
            self.send(to, Message::TimeoutNow, WaitsFor::Nothing, effects);
        }
    }

    /// One tick of a leader that hands over.
    pub(super) fn tick_transfer(&mut self, effects: &mut Effects) {
        let RoleState::Leader(leadership) = &mut self.state else {
            return;
        };
        let Some(transfer) = &mut leadership.transfer else {
            return;
        };
        transfer.left = transfer.left.saturating_sub(1);
        if transfer.left == 0 {
            let to = transfer.to;
            leadership.transfer = None;
            effects.decided(Event::TransferEnded { to, why: TransferEnd::GivenUp });
        }
    }

    /// The leader of this node's own term asks it to start an election.
    #[inline(never)]
    pub(super) fn on_timeout_now(
        &mut self,
        from: NodeId,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let (may_begin, off) = self.may_begin_election();
        match may_begin {
            Ok(()) => self.campaign(CampaignCause::Transfer { from }, rng, effects),
            Err(why) => {
                let term = self.hard.term;
                effects.decided_without(off, Event::CampaignRefused { term, why });
            }
        }
    }

    /// A leader of an older term has nothing to hand over.
    pub(super) fn refuse_transfer(&self, from: NodeId, theirs: Term, effects: &mut Effects) {
        let why = CampaignDenial::StaleTerm { from, theirs };
        effects.decided(Event::CampaignRefused { term: self.hard.term, why });
    }

    /// How many more ticks a server that has stepped down waits to hear of the next leader, for the client of a
    /// transfer. It may never hear: it can be cut off, or removed. `None`: it waits for ever.
    pub(crate) fn successor_ticks_left(&self) -> Option<u64> {
        let least = self.settings.election_ticks_min();
        let most = self.settings.election_ticks.map_or(2 * least, |(_, most)| most);
        self.has(Correction::TransfersEnd).then_some(match self.state {
            RoleState::Follower { silent } => most.saturating_sub(silent),
            _ => 0,
        })
    }

    /// To whom it hands its leadership, if it does.
    pub fn transferring(&self) -> Option<Transfer> {
        match &self.state {
            RoleState::Leader(leadership) => leadership.transfer,
            _ => None,
        }
    }
}
