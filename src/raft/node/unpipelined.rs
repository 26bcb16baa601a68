//! Sending entries without pipelining, as in Figure 2: see [`super::Rules::with_pipelining`].
//!
//! Every append starts at the follower's `nextIndex`, which only a reply changes. So the next append repeats a lost one,
//! and one timer per follower serves for both heartbeats and retries. A reply causes at most one append, and only if it
//! has changed `nextIndex`; otherwise duplicated replies would multiply the messages. [`super::leader`] handles the replies.

use super::effects::Effects;
use super::event::Event;
use super::raft_node::{RaftNode, WaitsFor};
use super::role::RoleState;
use super::rules::{elections, replication};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::transport::Message;

impl RaftNode {
    /// Advances each follower's timer, and sends to those that have been sent nothing for a heartbeat interval.
    pub(super) fn tick_follower_timers(&mut self, effects: &mut Effects) {
        let mut due = NodeSet::EMPTY;
        for peer in self.peers().iter() {
            let ticks = self.member_progress_mut(peer).retries.tick();
            if elections::heartbeat_due(self.rules, ticks, self.settings.heartbeat_ticks) {
                due.insert(peer);
            }
        }
        if self.settings.lease {
            self.retry_and_renew_lease(due, effects);
        } else if !due.is_empty() {
            self.retry_or_send_heartbeats(due, effects);
        }
    }

    /// With leases on, heartbeats have a timer of their own, because appends carry no round and would crowd them out.
    fn retry_and_renew_lease(&mut self, due: NodeSet, effects: &mut Effects) {
        for peer in due.iter() {
            if !self.send_unacknowledged(peer, effects) {
                self.member_progress_mut(peer).retries.record_send();
            }
        }
        let RoleState::Leader(leadership) = &mut self.state else {
            unreachable!("only a leader sends heartbeats");
        };
        let interval = self.settings.heartbeat_ticks;
        if elections::heartbeat_due(self.rules, leadership.silent_ticks, interval) {
            leadership.silent_ticks = 0;
            self.send_bare_heartbeats_to_all(effects);
        }
    }

    /// Sends each of `peers` its unacknowledged entries or snapshot, or a heartbeat if there are none.
    pub(super) fn retry_or_send_heartbeats(&mut self, peers: NodeSet, effects: &mut Effects) {
        effects.emit(Event::Heartbeat { term: self.hard_state.term });
        let round = self.round_for_heartbeats();
        for peer in peers.iter() {
            if !self.has_started_read() && self.members().learners.contains(peer) {
                self.member_progress_mut(peer).count_idle_heartbeat();
            }
            let has_sent = self.send_unacknowledged(peer, effects);
            // Only heartbeats carry a round, so one is needed as well.
            if !has_sent || round.is_some() {
                self.member_progress_mut(peer).retries.record_send();
                self.send_heartbeat(peer, round, effects);
            }
        }
    }

    /// Sends the entries from `nextIndex` on, or the snapshot that has replaced them. Returns whether it sent anything.
    fn send_unacknowledged(&mut self, peer: NodeId, effects: &mut Effects) -> bool {
        let may_retry = replication::may_retry(self.rules);
        let progress = self.member_progress_mut(peer);
        if progress.installing().is_some() {
            if may_retry {
                self.send_snapshot(peer, effects);
            }
            return may_retry;
        }
        let next_index = progress.next_index;
        let is_retry = progress.was_sent(next_index) && !self.needs_snapshot(peer);
        let has_sent = self.send_from_next_index(peer, effects);
        if has_sent && is_retry {
            effects.emit(Event::Retried { peer, from: next_index });
        }
        has_sent
    }

    /// Sends one batch from `nextIndex` on, unless a snapshot is unanswered. Returns whether it sent anything.
    pub(super) fn send_from_next_index(&mut self, peer: NodeId, effects: &mut Effects) -> bool {
        if self.needs_snapshot(peer) {
            self.send_snapshot(peer, effects);
            return true;
        }
        let progress = self.progress(peer).expect("a leader tracks every member");
        let next_index = progress.next_index;
        let is_forbidden = !replication::may_retry(self.rules) && progress.was_sent(next_index);
        if is_forbidden || progress.installing().is_some() || next_index > self.log.last_index() {
            return false;
        }
        let entries = self.batch_from(next_index);
        let last_sent = entries.last_index().expect("a batch has at least one entry");
        self.member_progress_mut(peer).sent_unpipelined(last_sent);
        let append = self.build_append(next_index, entries);
        self.send(peer, Message::AppendEntries(append), WaitsFor::Nothing, effects);
        true
    }
}
