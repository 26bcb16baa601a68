//! Implements a server's [`Host`] for the simulator, with an in-memory disk that can fail, links that can be cut, and
//! an event recorder. A crash that is scheduled for a write or a send ([`ArmedCrash`]) is triggered here.

use super::action::Request;
use super::event::{ArmedCrash, Cause, CrashKind, Fact, Outcome, RequestId};
use super::member::{MemberEnv, PendingSync, Process, SimMember};
use super::network::SimTransport;
use crate::raft::command::SumError;
use crate::raft::ids::Index;
use crate::raft::log::HardState;
use crate::raft::node::{Decision, Effects, RaftNode, RuleName, SaveNumber};
use crate::raft::server::{Host, Retry, Server};
use crate::raft::storage::{MemDisk, Save, Storage};
use crate::raft::transport::{Envelope, Transport};
use std::collections::VecDeque;

/// The host of one member, borrowed for the duration of one input.
struct SimHost<'a, 'env> {
    /// Whether the disk syncs at all.
    syncs: bool,
    disk: &'a mut MemDisk,
    pending_syncs: &'a mut VecDeque<PendingSync>,
    /// The save that was just written, if the disk syncs instantly.
    just_written: Option<SaveNumber>,
    armed_crash: &'a mut Option<ArmedCrash>,
    env: &'a mut MemberEnv<'env>,
}

impl Host for SimHost<'_, '_> {
    type End = CrashKind;

    #[inline(always)]
    fn decided(&mut self, decisions: &[Decision]) {
        for decision in decisions {
            self.env.recorder.record_decision(decision);
        }
    }

    fn write(&mut self, number: SaveNumber, save: &Save, node: &RaftNode) -> Result<(), CrashKind> {
        if *self.armed_crash == Some(ArmedCrash::WriteFails) {
            return Err(CrashKind::DiskFailed);
        }
        let end = self.disk.write(save).map_err(|_| CrashKind::DiskFailed)?;
        if *self.armed_crash == Some(ArmedCrash::AtSync) {
            return Err(CrashKind::AtSync);
        }
        // Share the entries' memory between the disk and the log. The file's contents do not change.
        self.disk.share(node.log());
        // If the disk was slow until now, earlier saves may still be waiting to sync.
        if self.syncs_instantly() && self.pending_syncs.is_empty() {
            self.just_written = Some(number);
        } else {
            self.queue_sync(number, end);
        }
        Ok(())
    }

    fn sync(&mut self, node: &RaftNode) -> Result<Option<SaveNumber>, CrashKind> {
        if let Some(save) = self.just_written.take() {
            self.make_durable(save, self.disk.written(), self.disk.hard_state(), node)?;
            return Ok(Some(save));
        }
        if self.syncs_instantly() && self.pending_syncs.len() == 1 {
            self.sync_oldest(node).map(Some)
        } else {
            Ok(None)
        }
    }

    fn send(&mut self, envelope: Envelope) -> Result<(), CrashKind> {
        if let Some(ArmedCrash::AtSend(sends_left)) = self.armed_crash {
            *sends_left = sends_left.saturating_sub(1);
            if *sends_left == 0 {
                return Err(CrashKind::AtSend);
            }
        }
        let MemberEnv { network, recorder, .. } = &mut *self.env;
        SimTransport { network, recorder }.send(envelope);
        Ok(())
    }

    /// Attributes the following events to this request. Events that a whole batch causes are therefore attributed to
    /// the batch's last request.
    fn takes_up(&mut self, request: RequestId) {
        self.env.recorder.set_cause(Cause::Request(request));
    }

    fn answer(&mut self, request: RequestId, outcome: Outcome, disabled_rule: Option<RuleName>) {
        self.env.answer_despite(disabled_rule, request, outcome);
    }

    fn repeated(&mut self, retry: Retry, disabled_rule: Option<RuleName>) {
        self.env.recorder.record_despite(disabled_rule, Fact::Repeated(retry));
    }

    fn increment_failed(&mut self, index: Index, why: SumError) {
        self.env.recorder.record(Fact::IncrementFailed { index, why });
    }
}

impl SimHost<'_, '_> {
    fn syncs_instantly(&self) -> bool {
        self.syncs && self.env.sync_ticks == 0
    }

    /// Queues the sync of a save that ends at offset `end`.
    fn queue_sync(&mut self, save: SaveNumber, end: u64) {
        let hard_state = self.disk.hard_state();
        let mut due = self.env.recorder.now().plus(self.env.sync_ticks);
        // Saves are synced in order, even if the delay has become shorter.
        if let Some(previous) = self.pending_syncs.back() {
            due = due.max(previous.due);
        }
        self.pending_syncs.push_back(PendingSync { save, end, hard_state, due });
        self.env.recorder.record(Fact::Written { save, due, hard_state });
    }

    /// Syncs the oldest pending save, and returns it.
    fn sync_oldest(&mut self, node: &RaftNode) -> Result<SaveNumber, CrashKind> {
        let PendingSync { save, end, hard_state, .. } =
            self.pending_syncs.pop_front().expect("a save is pending");
        self.make_durable(save, end, hard_state, node)?;
        Ok(save)
    }

    /// Syncs the disk up to offset `end`, where `save` ends.
    #[inline(always)]
    fn make_durable(
        &mut self,
        save: SaveNumber,
        end: u64,
        hard_state: HardState,
        node: &RaftNode,
    ) -> Result<(), CrashKind> {
        self.disk.sync(end).map_err(|_| CrashKind::DiskFailed)?;
        if self.pending_syncs.is_empty() {
            // A new snapshot may have made much of the file obsolete.
            self.disk.renew();
        }
        self.env.recorder.record_durable(save, hard_state, node.durable_after(save));
        Ok(())
    }
}

impl SimMember {
    /// Runs `operation` on the server, if it is up, and crashes the process if `operation` fails.
    #[inline(always)]
    fn with_host(
        &mut self,
        env: &mut MemberEnv<'_>,
        effects: &mut Effects,
        operation: impl FnOnce(&mut Server, &mut Effects, &mut SimHost<'_, '_>) -> Result<(), CrashKind>,
    ) {
        let Process::Up(running) = &mut self.process else {
            return;
        };
        let mut host = SimHost {
            syncs: self.syncs,
            disk: &mut self.disk,
            pending_syncs: &mut running.pending_syncs,
            just_written: None,
            armed_crash: &mut self.armed_crash,
            env: &mut *env,
        };
        let result = operation(&mut running.server, effects, &mut host);
        if let Err(kind) = result {
            effects.clear();
            self.crash(kind, env);
        }
    }

    /// Carries out the effects of an input to the node.
    #[inline(always)]
    pub(super) fn carry_out(&mut self, env: &mut MemberEnv<'_>, effects: &mut Effects) {
        if effects.removed.first_index().is_some() {
            self.record_removal(effects, env);
        }
        self.with_host(
            env,
            effects,
            #[inline(always)]
            |server, effects, host| server.carry_out(effects, host),
        );
    }

    /// Takes a snapshot up to `through`, by default the last applied entry. Panics if no snapshot can end there.
    pub(super) fn take_snapshot(
        &mut self,
        through: Option<Index>,
        env: &mut MemberEnv<'_>,
        effects: &mut Effects,
    ) {
        self.with_host(env, effects, |server, effects, host| {
            let index = through.unwrap_or(server.node.applied_index());
            let last = server.node.snapshot_position(index).expect("a snapshot can end there");
            server.snapshot(last, effects, host)
        });
    }

    /// Syncs the oldest pending save now.
    pub(super) fn sync_oldest(&mut self, env: &mut MemberEnv<'_>, effects: &mut Effects) {
        self.with_host(env, effects, |server, effects, host| {
            let oldest = host.pending_syncs.front().expect("a save is pending");
            host.env.recorder.set_cause(Cause::Sync(oldest.save));
            let save = host.sync_oldest(&server.node)?;
            server.synced(save, effects, host)
        });
    }

    /// Passes a client's request or batch to the server, which must be up and not paused.
    pub(super) fn handle_request(
        &mut self,
        id: RequestId,
        request: &Request,
        env: &mut MemberEnv<'_>,
        effects: &mut Effects,
    ) {
        self.with_host(env, effects, |server, effects, host| match *request {
            Request::Transfer { to } => server.transfer(id, to, effects, host),
            Request::Read { ref key } => server.read(id, key, effects, host),
            Request::Voters(voters) => server.change_voters(id, voters, effects, host),
            Request::Members(change) => {
                let addresses = host.env.network.addresses.as_ref();
                let address = addresses.and_then(|addresses| addresses.get(&change.node)).cloned();
                server.change_members_with_address(id, change, address, effects, host)
            }
            _ => {
                let commands = request.numbered_from(id).filter_map(|(id, request)| {
                    let command = request.as_command()?;
                    Some((request.serial(), id, command))
                });
                server.requests(commands, effects, host)
            }
        });
    }
}
