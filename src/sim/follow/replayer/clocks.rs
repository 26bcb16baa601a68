//! Advances the time of a replay, corrects clock skew between the servers, and pauses servers that have gone silent.
//!
//! A skew below [`SILENCE_MS`] does no harm. A larger skew is detected when an effect has an earlier timestamp than its
//! cause. From then on, that server's timestamps are corrected.

use super::{QueuedItem, ReplayedServer, Replayer, SILENCE_MS, Stall};
use crate::raft::ids::{NodeId, Tick};
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::{Action, NodeView};

/// The most ticks that are simulated for a period in which no server recorded anything.
const GAP_TICKS_MAX: u64 = 100_000;

impl Replayer {
    /// Advances the replay's time to `at_ms`, the timestamp of the server's next item.
    pub(super) fn advance_to(&mut self, id: NodeId, at_ms: u64) {
        let at_ms = self.correct_clock(id, at_ms);
        self.now_ms = self.now_ms.max(at_ms);
        self.advance_ticks();
        self.pause_others(id, at_ms);
    }

    /// Returns the corrected timestamp of a server's next item. If `at_ms` is far behind the replay's time, or far
    /// ahead of an item that depends on this server, also adjusts the server's clock offset.
    fn correct_clock(&mut self, id: NodeId, at_ms: u64) -> u64 {
        let corrected_ms = if at_ms.saturating_add(SILENCE_MS) < self.now_ms {
            self.now_ms
        } else if at_ms > self.now_ms.saturating_add(SILENCE_MS)
            && let Some(dependent_ms) = self.earliest_dependent_ms(id)
            && at_ms > dependent_ms.saturating_add(SILENCE_MS)
        {
            dependent_ms.max(self.now_ms)
        } else {
            return at_ms;
        };
        let correction = corrected_ms.wrapping_sub(at_ms).cast_signed();
        let server = self.server_mut(id);
        server.clock_offset_ms = server.clock_offset_ms.saturating_add(correction);
        corrected_ms
    }

    /// Finds a peer that some server has been waiting for since well before `at_ms`, and returns the peer with its next
    /// item.
    ///
    /// Such a peer's clock is ahead. It must be corrected before the replay's time advances, or the waiting servers
    /// would seem silent.
    pub(super) fn overdue_peer(&self, at_ms: u64) -> Option<(&ReplayedServer, &QueuedItem)> {
        let due_ms = at_ms.saturating_sub(SILENCE_MS / 2);
        let is_overdue = |server: &&ReplayedServer| {
            server.items.front().is_some_and(|next| server.time_of(next) < due_ms)
        };
        self.servers.values().filter(is_overdue).find_map(|server| {
            let (peer, _) = self.awaited_peer(server)?;
            self.ready_item(self.servers.get(&peer)?)
        })
    }

    /// Returns the earliest timestamp among the items that are waiting for server `id`.
    fn earliest_dependent_ms(&self, id: NodeId) -> Option<u64> {
        let waiting = self.servers.values().filter_map(|server| {
            let (peer, next) = self.awaited_peer(server)?;
            if peer == id { Some(server.time_of(next)) } else { None }
        });
        waiting.min()
    }

    fn advance_ticks(&mut self) {
        let tick = self.now_ms.saturating_sub(self.begin_ms) / self.tick_ms;
        let now = self.run.view().now().0;
        if tick > now {
            // A longer gap means that no server ran, or that a clock was adjusted. The rest of it is skipped.
            let gap = tick - now;
            let ticks = gap.min(GAP_TICKS_MAX);
            let skipped_ticks = gap - ticks;
            self.begin_ms += skipped_ticks * self.tick_ms;
            self.act(Action::Tick(ticks));
        }
    }

    /// Pauses the servers that have not started yet, or have long been silent. `active` has just recorded an item. A silent
    /// server's next start reveals whether it had crashed.
    fn pause_others(&mut self, active: NodeId, at_ms: u64) {
        self.server_mut(active).last_item_ms = Some(self.now_ms);
        self.server_mut(active).is_missed = false;
        while let Some((server, silent_ms)) = self.find_silent_server(active, at_ms) {
            let until = self.run.view().now();
            let after = Tick(until.0.saturating_sub(silent_ms / self.tick_ms));
            self.stalls.push(Stall { server, after, until });
            self.act_on_node(server, NodeAction::Pause);
        }
    }

    /// Returns a server that should be paused, and the length of its silence in milliseconds.
    fn find_silent_server(&self, active: NodeId, at_ms: u64) -> Option<(NodeId, u64)> {
        for (&id, server) in &self.servers {
            let silent_ms = at_ms.saturating_sub(server.last_item_ms.unwrap_or(self.begin_ms));
            let is_silent = server.life == 0 || silent_ms > SILENCE_MS;
            if is_silent && id != active && self.is_running(id) {
                return Some((id, silent_ms));
            }
        }
        None
    }

    /// Whether a server counts as silent without waiting for [`SILENCE_MS`]: it has not started, has stopped, or has
    /// recorded nothing since a peer lost its connection. A server that runs notices such a loss, and records it at once.
    pub(crate) fn has_vanished(&self, id: NodeId) -> bool {
        self.servers.get(&id).is_some_and(|server| {
            server.items.is_empty() && (server.life == 0 || server.has_stopped || server.is_missed)
        })
    }

    /// Pauses a silent server, unless it has queued items. Normally another server's item triggers the pause, but no
    /// item comes if all servers are silent.
    pub(crate) fn pause_silent(&mut self, id: NodeId) {
        if self.is_running(id) && !self.has_items(id) {
            self.act_on_node(id, NodeAction::Pause);
        }
    }

    fn is_running(&self, id: NodeId) -> bool {
        self.node(id).is_ok_and(NodeView::is_running)
    }
}
