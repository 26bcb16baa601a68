//! Tick execution. A tick runs in parts, each of which stops at the next event or at the end of the tick. Message
//! delivery is in [`super::cluster`].

use super::action::{Request, RequestTarget};
use super::cluster::{Cluster, EventBuffer};
use super::event::Cause;
use super::member::SimMember;
use crate::raft::ids::NodeId;

/// The phase of the current tick. The order is fixed: disks, messages, clocks, clients.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum TickPhase {
    BetweenTicks,
    Syncs {
        /// The first member still to be checked.
        from: NodeId,
    },
    Deliveries,
    Clocks {
        /// The member whose turn it is.
        from: NodeId,
        /// This member's remaining local ticks; `None` if they have not been computed yet.
        ticks_left: Option<u64>,
    },
}

/// A client that submits writes periodically.
#[derive(Clone, Copy, Hash, Debug)]
pub(super) struct Load {
    /// Ticks between two bursts of writes.
    pub(super) every: u64,
    /// Ticks until the next burst.
    countdown: u64,
    /// The number of writes so far. The Nth write is `loadN=vN`.
    write_count: u64,
}

impl Load {
    pub(super) fn new(every: u64) -> Self {
        Self { every, countdown: every, write_count: 0 }
    }

    /// Returns the next burst of `count` writes, and restarts the countdown.
    fn next_writes(&mut self, count: u64) -> Request {
        self.countdown = self.every;
        let writes = (0..count).map(|_| {
            self.write_count += 1;
            let key = format!("load{}", self.write_count);
            let value = format!("v{}", self.write_count);
            Request::Set { key: key.as_bytes().into(), value: value.as_bytes().into() }
        });
        Request::Together(writes.collect())
    }
}

/// Whether a write has the form that `load` generates, `loadN=vN`.
pub(crate) fn looks_like_load(key: &[u8], value: &[u8]) -> bool {
    key.strip_prefix(b"load").is_some_and(|number| value.strip_prefix(b"v") == Some(number))
}

impl Cluster {
    /// Whether a tick has begun and not ended.
    pub fn is_mid_tick(&self) -> bool {
        self.phase != TickPhase::BetweenTicks
    }

    /// Runs the tick up to the next event, or to its end. Returns whether there was an event.
    #[inline(always)]
    pub(super) fn advance_tick(&mut self, buffer: &mut EventBuffer) -> bool {
        // Most parts of a tick deliver a message.
        if matches!(self.phase, TickPhase::Deliveries) && self.try_deliver(buffer) {
            return true;
        }
        self.run_phases(buffer)
    }

    /// Runs the phases from the current one on, until one has an event. Returns whether one did.
    fn run_phases(&mut self, buffer: &mut EventBuffer) -> bool {
        if self.phase == TickPhase::BetweenTicks {
            self.now = self.now.plus(1);
            self.work += self.members.values().len() as u64;
            self.phase = TickPhase::Syncs { from: NodeId(1) };
        }
        if let TickPhase::Syncs { from } = self.phase {
            if self.try_sync(from, buffer) {
                return true;
            }
            self.phase = TickPhase::Deliveries;
        }
        if self.phase == TickPhase::Deliveries {
            if self.try_deliver(buffer) {
                return true;
            }
            self.phase = TickPhase::Clocks { from: NodeId(1), ticks_left: None };
        }
        if let TickPhase::Clocks { from, ticks_left } = self.phase
            && self.run_clocks(from, ticks_left, buffer)
        {
            return true;
        }
        self.phase = TickPhase::BetweenTicks;
        self.try_submit_load(buffer)
    }

    /// Advances the local clocks in node order until a node acts, and returns whether one did. `ticks_left` is the
    /// number of ticks that remain for `from`, if its turn has begun.
    fn run_clocks(
        &mut self,
        from: NodeId,
        ticks_left: Option<u64>,
        buffer: &mut EventBuffer,
    ) -> bool {
        let mut slot = from.slot();
        // First finish the turn that an event interrupted.
        if let Some(ticks) = ticks_left {
            if ticks > 0 && self.run_clock(from, ticks, buffer) {
                return true;
            }
            slot += 1;
        }
        while let Some(member) = self.members.values_mut().into_slice().get_mut(slot) {
            slot += 1;
            if !member.is_awake() {
                continue;
            }
            let member = member.make_mut();
            let node = member.id;
            let mut ticks = member.clock.advance();
            // Ticks at which the node does not act take a shortcut, without recording events.
            while ticks > 0 && member.try_quiet_tick() {
                ticks -= 1;
            }
            if ticks > 0 && self.run_clock(node, ticks, buffer) {
                return true;
            }
        }
        false
    }

    /// Advances one member's clock by up to `ticks` ticks, until its node acts. Returns whether it did.
    fn run_clock(&mut self, node: NodeId, ticks: u64, buffer: &mut EventBuffer) -> bool {
        let mut ticks_left = ticks;
        let mut has_acted = false;
        self.with_member(node, Cause::Tick, buffer, |member, env, effects| {
            while ticks_left > 0 && !has_acted {
                ticks_left -= 1;
                has_acted = member.tick(env, effects);
            }
        });
        if has_acted {
            self.phase = TickPhase::Clocks { from: node, ticks_left: Some(ticks_left) };
        }
        has_acted
    }

    /// Completes the first sync that is due on `from` or a later member. Returns whether there was one.
    fn try_sync(&mut self, from: NodeId, buffer: &mut EventBuffer) -> bool {
        let members = &self.members.values().as_slice()[from.slot()..];
        let Some(member) = members.iter().find(|member| member.is_sync_due(self.now)) else {
            return false;
        };
        let node = member.id;
        self.phase = TickPhase::Syncs { from: node };
        self.with_member(node, Cause::Tick, buffer, SimMember::sync_oldest);
        true
    }

    /// Delivers the next message that is due. Returns whether there was one.
    #[inline(always)]
    fn try_deliver(&mut self, buffer: &mut EventBuffer) -> bool {
        let Some(slot) = self.network.flights.next_due_slot(self.now) else {
            return false;
        };
        self.deliver(slot, buffer);
        true
    }

    /// Counts one tick for the client load, and submits its writes if they are due. Returns whether they were.
    fn try_submit_load(&mut self, buffer: &mut EventBuffer) -> bool {
        let Some(load) = &mut self.load else {
            return false;
        };
        load.countdown -= 1;
        if load.countdown > 0 {
            return false;
        }
        let request = load.next_writes(self.network.settings.burst);
        self.submit(RequestTarget::Leader, &request, buffer);
        true
    }
}
