//! How a member's process ends, stands still and begins again.
//!
//! A crash takes all that is in memory; the disk keeps what was synced, and [`crate::storage`] says what of the rest.
//! What outlives a crash on purpose: the clock's rate, a disk that does not sync, a timeout that was set.

use super::action::{Damage, Tear};
use super::event::{ArmedCrash, Cause, CrashKind, Fact, Outcome, Refusal};
use super::member::{Member, Process, Running, World};
use crate::ids::Index;
use crate::node::{Correction, Effects, Identity, NodeSettings, RaftNode, RuleName, Rules};
use crate::rng::{Purpose, SeededRng};
use crate::server::Server;
use crate::storage::{Recovered, RotKind, Storage, StorageError};
use std::sync::Arc;

impl Member {
    /// The process ends: memory is gone, and with it all that was not synced.
    pub(super) fn die(&mut self, how: CrashKind, world: &mut World<'_>) {
        self.end(how, world);
        self.disk.crash();
        self.cache_disk_contents();
    }

    /// It ends, and part of what was not synced stays on the disk.
    pub(super) fn tear(&mut self, tear: &Tear, world: &mut World<'_>) {
        let unsynced = self.disk.written().saturating_sub(self.disk.synced());
        let kept = match tear {
            Tear::Half => unsynced / 2,
            Tear::Bytes(bytes) => (*bytes).min(unsynced),
            Tear::Zero(_) => 0,
        };
        match tear {
            Tear::Half | Tear::Bytes(_) => {
                self.end(CrashKind::Torn { kept }, world);
                self.disk.tear(kept);
            }
            Tear::Zero(sectors) => {
                self.end(CrashKind::TornZero, world);
                self.disk.tear_zero(sectors);
            }
        }
        self.cache_disk_contents();
    }

    /// It ends, if it runs, and the disk is gone too.
    pub(super) fn wipe(&mut self, world: &mut World<'_>) {
        if self.is_up() {
            self.end(CrashKind::Wiped, world);
        } else {
            world.recorder.note(Fact::crashed(CrashKind::Wiped));
        }
        self.disk.wipe();
        self.has_lost_disk = true;
        self.cache_disk_contents();
    }

    /// Damages the record of an entry on the disk; tells whether the disk has one.
    pub(super) fn rot(&mut self, index: Index, damage: Damage, world: &mut World<'_>) -> bool {
        let kind = match damage {
            Damage::Bit => RotKind::Bit,
            Damage::Zeros => RotKind::Zeros,
        };
        let proven_below = self.disk.proven();
        let Some(at) = self.disk.rot(index, kind, &mut self.damage_rng) else {
            return false;
        };
        let rotted = Fact::Rotted { index, damage, proven: at < proven_below };
        world.recorder.note(rotted);
        if !self.is_up() {
            self.cache_disk_contents();
        }
        true
    }

    /// Records the crash and answers the waiting clients. The caller then calls `cache_disk_contents`, which ends the
    /// process.
    fn end(&mut self, how: CrashKind, world: &mut World<'_>) {
        world.recorder.note(Fact::crashed(how));
        if let Some(running) = self.running_mut() {
            for (request, outcome) in running.server.end() {
                world.answer(request, outcome);
            }
            for (request, _) in &running.stalled {
                world.answer(*request, Outcome::Refused(Refusal::Down));
            }
        }
        self.armed = None;
        world.network.set_paused(self.id, false);
        world.network.lose_all_to(self.id, &mut world.recorder);
    }

    /// What a restart will read. Only bytes that were touched are read for it now.
    fn cache_disk_contents(&mut self) {
        let saved = if self.disk.is_as_read() { None } else { self.disk.saved() };
        let found = saved.map_or_else(|| self.disk.peek(), Ok);
        self.process = Process::Down(found.map(Box::new));
    }

    /// A new process from the disk. It stays down if what the disk had synced is damaged.
    pub(super) fn restart(
        &mut self,
        settings: NodeSettings,
        rules: Rules,
        seed: u64,
        world: &mut World<'_>,
    ) {
        let found = match &self.process {
            // It was read when the process ended, or when it was damaged since.
            Process::Down(Err(damage)) if !self.disk.is_outside_model() => Err(damage.clone()),
            _ => self.disk.recover(),
        };
        match found {
            Ok(recovered) => {
                self.life += 1;
                self.disk.renews_torn = self.behaviour.has(Correction::TornLogsAreRewritten);
                world.recorder.about(self.id, self.life);
                Self::note_recovery(&recovered, rules, world);
                self.start(settings, rules, recovered, seed);
            }
            Err(error) => {
                let (at, why): (u64, Arc<str>) = match &error {
                    StorageError::Damaged { at, why } => (*at, why.as_str().into()),
                    StorageError::Failed { what } => (0, (*what).into()),
                };
                world.recorder.note(Fact::DamageFound { at, why });
                self.process = Process::Down(Err(error));
            }
        }
    }

    fn note_recovery(recovered: &Recovered, rules: Rules, world: &mut World<'_>) {
        if let Some(cut) = &recovered.cut {
            world.recorder.note(Fact::TailCut { at: cut.at, bytes: cut.bytes.len() as u64 });
        }
        let (hard_state, last) = (recovered.hard_state, recovered.log.last());
        let is_forgotten = last.index > Index::ZERO && !rules.holds(RuleName::LogSurvivesCrash);
        let off = is_forgotten.then_some(RuleName::LogSurvivesCrash);
        let restarted = Fact::Restarted { hard_state, last };
        world.recorder.note_without(off, restarted);
    }

    /// Begins to run, from what the disk gave back.
    #[inline(always)]
    pub(super) fn start(
        &mut self,
        settings: NodeSettings,
        rules: Rules,
        recovered: Recovered,
        seed: u64,
    ) {
        self.rng = SeededRng::new(seed, Purpose::Timers, self.id.0, self.life);
        let (id, config, forced_timeout) = (self.id, self.began_with, self.forced_timeout);
        let rules = rules.with_behaviour(self.behaviour);
        let settings = self.with_own_flow(settings);
        let identity = Identity { id, config, settings, rules, forced_timeout };
        let store = recovered.snapshot.as_ref().map(|snapshot| snapshot.store.clone());
        let node = RaftNode::start(identity, recovered, &mut self.rng);
        let server = Server::new(node, store.unwrap_or_default());
        self.process = Process::Up(Running::new(server));
    }

    /// The process stands still.
    pub(super) fn pause(&mut self, world: &mut World<'_>) {
        if let Some(running) = self.running_mut() {
            running.paused = true;
            world.network.set_paused(self.id, true);
            world.recorder.note(Fact::Paused);
        }
    }

    /// It goes on, first with what clients asked meanwhile.
    pub(super) fn resume(&mut self, world: &mut World<'_>, effects: &mut Effects) {
        let Some(running) = self.running_mut() else {
            return;
        };
        running.paused = false;
        let stalled = std::mem::take(&mut running.stalled);
        world.network.set_paused(self.id, false);
        world.recorder.note(Fact::Resumed);
        for (id, request) in stalled {
            if self.is_up() {
                world.recorder.because(Cause::Request(id));
                self.take_request(id, &request, world, effects);
            } else {
                world.answer(id, Outcome::Refused(Refusal::Down));
            }
        }
    }

    /// Its clock runs at another rate, in thousandths.
    pub(super) fn set_clock(&mut self, rate: u64, world: &mut World<'_>) {
        self.clock.rate = rate;
        world.recorder.note(Fact::ClockSet { thousandths: rate });
    }

    /// Its election timeout is set, now and for later; none: chance again.
    pub(super) fn set_timeout(&mut self, ticks: Option<u64>, world: &mut World<'_>) {
        self.forced_timeout = ticks;
        if let Some(running) = self.running_mut() {
            running.server.node.force_timeout(ticks);
        }
        world.recorder.note(Fact::TimeoutSet { ticks });
    }

    /// Its disk stops syncing, or syncs at once all that waits.
    pub(super) fn set_syncing(
        &mut self,
        syncs: bool,
        world: &mut World<'_>,
        effects: &mut Effects,
    ) {
        self.syncs = syncs;
        world.recorder.note(Fact::SyncSwitched { on: syncs });
        if syncs {
            self.sync_all(world, effects);
        }
    }

    /// All that waits for its disk becomes durable now, and what is written because of that too.
    pub(super) fn sync_all(&mut self, world: &mut World<'_>, effects: &mut Effects) {
        while self.is_awake() && self.has_pending_sync() {
            self.sync_oldest(world, effects);
        }
    }

    /// A crash waits for its moment.
    pub(super) fn arm(&mut self, armed: ArmedCrash, world: &mut World<'_>) {
        self.armed = Some(armed);
        world.recorder.note(Fact::CrashArmed(armed));
    }
}
