//! What a server runs on in a simulation: a disk in memory that can fail, links that can be cut, and a record of all
//! that happens. A crash that waits for its moment finds it here.

use super::action::Request;
use super::event::{ArmedCrash, Cause, CrashKind, Fact, Outcome, RequestId};
use super::member::{Member, PendingSync, Process, World};
use super::network::Wire;
use crate::ids::Index;
use crate::log::HardState;
use crate::node::{Decision, Effects, RaftNode, RuleName, SaveNumber};
use crate::server::{Host, Retry, Server};
use crate::storage::{MemDisk, Save, Storage};
use crate::transport::{Envelope, Transport};
use std::collections::VecDeque;

/// A member's surroundings while its server is at work.
struct Simulated<'a, 'w> {
    syncs: bool,
    disk: &'a mut MemDisk,
    pending: &'a mut VecDeque<PendingSync>,
    /// The save that was just written to a disk that takes no time.
    written: Option<SaveNumber>,
    armed: &'a mut Option<ArmedCrash>,
    world: &'a mut World<'w>,
}

impl Host for Simulated<'_, '_> {
    type End = CrashKind;

    #[inline(always)]
    fn decided(&mut self, decisions: &[Decision]) {
        for decision in decisions {
            self.world.recorder.decided(decision);
        }
    }

    fn write(&mut self, number: SaveNumber, save: &Save, node: &RaftNode) -> Result<(), CrashKind> {
        if *self.armed == Some(ArmedCrash::WriteFails) {
            return Err(CrashKind::DiskFailed);
        }
        let end = self.disk.write(save).map_err(|_| CrashKind::DiskFailed)?;
        if *self.armed == Some(ArmedCrash::AtSync) {
            return Err(CrashKind::AtSync);
        }
        self.disk.share(node.log());
        // A disk that was slow until now may still have saves to sync before this one.
        if self.takes_no_time() && self.pending.is_empty() {
            self.written = Some(number);
        } else {
            self.queue(number, end);
        }
        Ok(())
    }

    #[inline(always)]
    fn sync(&mut self, node: &RaftNode) -> Result<Option<SaveNumber>, CrashKind> {
        if let Some(save) = self.written.take() {
            return self.make_durable(save, self.disk.written(), self.disk.hard_state(), node);
        }
        if self.takes_no_time() && self.pending.len() == 1 {
            self.sync_oldest(node)
        } else {
            Ok(None)
        }
    }

    #[inline(never)]
    fn send(&mut self, envelope: Envelope) -> Result<(), CrashKind> {
        if let Some(ArmedCrash::AtSend(left)) = self.armed {
            *left = left.saturating_sub(1);
            if *left == 0 {
                return Err(CrashKind::AtSend);
            }
        }
        let World { network, recorder, .. } = &mut *self.world;
        Wire { network, recorder }.send(envelope);
        Ok(())
    }

    /// What follows for several requests together is put down to the last one.
    fn takes_up(&mut self, request: RequestId) {
        self.world.recorder.because(Cause::Request(request));
    }

    fn answer(&mut self, request: RequestId, outcome: Outcome, off: Option<RuleName>) {
        let answered = Fact::Answered { request, outcome };
        self.world.recorder.note_without(off, answered);
    }

    fn repeated(&mut self, retry: Retry, off: Option<RuleName>) {
        self.world.recorder.note_without(off, Fact::Repeated(retry));
    }
}

impl Simulated<'_, '_> {
    fn takes_no_time(&self) -> bool {
        self.syncs && self.world.sync_ticks == 0
    }

    /// A save that ends at this offset waits for the disk.
    #[inline(never)]
    fn queue(&mut self, save: SaveNumber, end: u64) {
        let hard_state = self.disk.hard_state();
        let due = self.world.recorder.now().plus(self.world.sync_ticks);
        let due = self.pending.back().map_or(due, |before| before.due.max(due));
        self.pending.push_back(PendingSync { save, end, hard_state, due });
        self.world.recorder.note(Fact::Written { save, due, hard_state });
    }

    /// The oldest save that waits for the disk becomes durable.
    #[inline(never)]
    fn sync_oldest(&mut self, node: &RaftNode) -> Result<Option<SaveNumber>, CrashKind> {
        let Some(PendingSync { save, end, hard_state, .. }) = self.pending.pop_front() else {
            return Ok(None);
        };
        self.make_durable(save, end, hard_state, node)
    }

    #[inline(always)]
    fn make_durable(
        &mut self,
        save: SaveNumber,
        end: u64,
        hard_state: HardState,
        node: &RaftNode,
    ) -> Result<Option<SaveNumber>, CrashKind> {
        self.disk.sync(end).map_err(|_| CrashKind::DiskFailed)?;
        if self.pending.is_empty() {
            self.disk.renew();
        }
        self.world.recorder.durable(save, hard_state, node.durable_after(save));
        Ok(Some(save))
    }
}

impl Member {
    /// Lets the server work, if it is up. What ends its process ends it here.
    #[inline(always)]
    fn work(
        &mut self,
        world: &mut World<'_>,
        effects: &mut Effects,
        work: impl FnOnce(&mut Server, &mut Effects, &mut Simulated<'_, '_>) -> Result<(), CrashKind>,
    ) {
        let Process::Up(running) = &mut self.process else {
            return;
        };
        let mut host = Simulated {
            syncs: self.syncs,
            disk: &mut self.disk,
            pending: &mut running.pending,
            written: None,
            armed: &mut self.armed,
            world: &mut *world,
        };
        if let Err(how) = work(&mut running.server, effects, &mut host) {
            effects.clear();
            self.die(how, world);
        }
    }

    /// Carries out what followed from an input to the node.
    #[inline(always)]
    pub(super) fn carry_out(&mut self, world: &mut World<'_>, effects: &mut Effects) {
        self.work(
            world,
            effects,
            #[inline(always)]
            |server, effects, host| server.carry_out(effects, host),
        );
    }

    /// Takes a snapshot up to an entry, the last applied one if none is named.
    pub(super) fn take_snapshot(
        &mut self,
        through: Option<Index>,
        world: &mut World<'_>,
        effects: &mut Effects,
    ) {
        self.work(world, effects, |server, effects, host| {
            let index = through.unwrap_or(server.node.applied_index());
            match server.node.may_cover(index) {
                Some(last) => server.snapshot(last, effects, host),
                None => Ok(()),
            }
        });
    }

    /// The oldest save that waits for the disk becomes durable now.
    pub(super) fn sync_oldest(&mut self, world: &mut World<'_>, effects: &mut Effects) {
        self.work(world, effects, |server, effects, host| {
            if let Some(oldest) = host.pending.front() {
                host.world.recorder.because(Cause::Sync(oldest.save));
            }
            match host.sync_oldest(&server.node)? {
                Some(save) => server.synced(save, effects, host),
                None => Ok(()),
            }
        });
    }

    /// Puts a client's request to the server, which is awake, or several that arrive together.
    pub(super) fn take_request(
        &mut self,
        id: RequestId,
        request: &Request,
        world: &mut World<'_>,
        effects: &mut Effects,
    ) {
        self.work(world, effects, |server, effects, host| match *request {
            Request::Transfer { to } => server.transfer(id, to, effects, host),
            Request::Read { ref key } => server.read(id, key, effects, host),
            Request::Members(change) => {
                let addresses = host.world.network.addresses.as_ref();
                let address = addresses.and_then(|all| all.get(&change.node)).cloned();
                server.change_members_at(id, change, address, effects, host)
            }
            _ => {
                let commands = request.numbered_from(id);
                let commands =
                    commands.filter_map(|(id, what)| Some((what.serial(), id, what.as_command()?)));
                server.requests(commands, effects, host)
            }
        });
    }
}
