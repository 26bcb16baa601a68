//! Process lifecycle of a member: crash, restart, pause and resume.
//!
//! A crash loses all memory. The disk keeps what was synced; [`crate::raft::storage`] describes what happens to
//! unsynced data. Three injected faults deliberately survive a crash: the clock rate, a stalled disk and a fixed
//! election timeout.

use super::action::{Damage, Tear};
use super::event::{ArmedCrash, Cause, CrashKind, EventId, Fact, Outcome, Refusal};
use super::member::{MemberEnv, Process, Running, SimMember};
use super::step::StepError;
use crate::raft::ids::Index;
use crate::raft::node::{Correction, Effects, NodeConfig, NodeSettings, RuleName, Rules};
use crate::raft::rng::{Purpose, SeededRng};
use crate::raft::server::Server;
use crate::raft::storage::{Recovered, RotKind, Storage, StorageError};
use std::mem;

impl SimMember {
    /// Crashes the process, losing its memory and all unsynced data.
    pub(super) fn crash(&mut self, kind: CrashKind, env: &mut MemberEnv<'_>) {
        let event = env.recorder.next_id();
        self.record_crash(kind, env);
        self.disk.crash();
        self.mark_down(event, env);
    }

    /// Crashes the process, leaving part of the unsynced data on disk.
    pub(super) fn tear(&mut self, tear: &Tear, env: &mut MemberEnv<'_>) {
        let event = env.recorder.next_id();
        let unsynced = self.disk.written().saturating_sub(self.disk.synced());
        match tear {
            Tear::Half => self.tear_after(unsynced / 2, env),
            Tear::Bytes(bytes) => self.tear_after(unsynced.min(*bytes), env),
            Tear::Zero(sectors) => {
                self.record_crash(CrashKind::TornZero, env);
                self.disk.tear_zero(sectors);
            }
        }
        self.mark_down(event, env);
    }

    /// Crashes the process, leaving the first `bytes` of the unsynced data on disk. The caller then calls `mark_down`.
    fn tear_after(&mut self, bytes: u64, env: &mut MemberEnv<'_>) {
        self.record_crash(CrashKind::Torn { kept: bytes }, env);
        self.disk.tear(bytes);
    }

    /// Crashes the process, if it is up, and erases the disk.
    pub(super) fn wipe(&mut self, env: &mut MemberEnv<'_>) {
        let event = env.recorder.next_id();
        if self.is_up() {
            self.record_crash(CrashKind::Wiped, env);
        } else {
            env.recorder.record(Fact::crashed(CrashKind::Wiped));
        }
        self.disk.wipe();
        self.has_lost_disk = true;
        self.mark_down(event, env);
    }

    /// Corrupts an entry's record on disk. Fails if the disk has no such record.
    pub(super) fn rot(
        &mut self,
        index: Index,
        damage: Damage,
        env: &mut MemberEnv<'_>,
    ) -> Result<(), StepError> {
        let kind = match damage {
            Damage::Bit => RotKind::Bit,
            Damage::Zeros => RotKind::Zeros,
        };
        let proven_below = self.disk.proven();
        let Some(offset) = self.disk.rot(index, kind, &mut self.damage_rng) else {
            return Err(StepError::NoSuchEntry { node: self.id, index });
        };
        let event = env.recorder.next_id();
        env.recorder.record(Fact::Rotted { index, damage, proven: offset < proven_below });
        if !self.is_up() {
            // Refresh the cached recovery result, which the corruption may have changed.
            self.mark_down(event, env);
        }
        Ok(())
    }

    /// Records the crash and answers the waiting clients. The caller then calls `mark_down`, which ends the process.
    fn record_crash(&mut self, kind: CrashKind, env: &mut MemberEnv<'_>) {
        env.recorder.record(Fact::crashed(kind));
        if let Some(running) = self.running_mut() {
            for (request, outcome) in running.server.abort_requests() {
                env.answer(request, outcome);
            }
            for (request, _) in &running.queued_requests {
                env.answer(*request, Outcome::Refused(Refusal::Down));
            }
        }
        self.armed_crash = None;
        env.network.set_paused(self.id, false);
        env.network.lose_all_to(self.id, &mut env.recorder);
    }

    /// Marks the process as down, and caches the state that a restart would recover. `event` is the crash or corruption
    /// that any lost entries are attributed to.
    fn mark_down(&mut self, event: EventId, env: &MemberEnv<'_>) {
        // Read the disk in the cheapest way. `saved` avoids parsing the file, but fails if a fault has touched its
        // bytes. `peek` parses it, which is almost free if the file has not changed since the last recovery.
        let saved = if self.disk.is_unchanged_since_recovery() { None } else { self.disk.saved() };
        let recovered = match saved {
            Some(recovered) => Ok(recovered),
            None => self.disk.peek(),
        };
        let old_process = mem::replace(&mut self.process, Process::Down(recovered.map(Box::new)));
        self.record_lost_entries(&old_process, event, env);
    }

    /// Starts a new process from the disk. The member stays down if synced data is corrupt.
    pub(super) fn restart(
        &mut self,
        settings: NodeSettings,
        rules: Rules,
        seed: u64,
        env: &mut MemberEnv<'_>,
    ) {
        let recovery = match &self.process {
            // `mark_down` has already found the disk unreadable, so reuse its error.
            Process::Down(Err(error)) if !self.disk.is_outside_model() => Err(error.clone()),
            _ => self.disk.recover(),
        };
        // With a rule off, a restart can lose entries that the disk has.
        let old_process = if rules.all_hold() { None } else { Some(self.process.clone()) };
        let event = env.recorder.next_id();
        match recovery {
            Ok(recovered) => {
                self.life += 1;
                self.disk.rewrites_torn_files =
                    self.behaviour.has(Correction::TornLogsAreRewritten);
                env.recorder.set_node(self.id, self.life);
                Self::record_recovery(&recovered, rules, env);
                self.start(settings, rules, recovered, seed);
            }
            Err(error) => {
                env.recorder.record(damage_found(&error));
                self.process = Process::Down(Err(error));
            }
        }
        if let Some(old_process) = old_process {
            self.record_lost_entries(&old_process, event, env);
        }
    }

    fn record_recovery(recovered: &Recovered, rules: Rules, env: &mut MemberEnv<'_>) {
        if let Some(cut) = &recovered.cut {
            env.recorder.record(Fact::TailCut { at: cut.at, bytes: cut.bytes.len() as u64 });
        }
        let last = recovered.log.last();
        let restarted = Fact::Restarted { hard_state: recovered.hard_state, last };
        let forgets_log = last.index > Index::ZERO && !rules.is_on(RuleName::LogSurvivesCrash);
        let disabled_rule = if forgets_log { Some(RuleName::LogSurvivesCrash) } else { None };
        env.recorder.record_despite(disabled_rule, restarted);
    }

    /// Starts the process from recovered state.
    pub(super) fn start(
        &mut self,
        settings: NodeSettings,
        rules: Rules,
        recovered: Recovered,
        seed: u64,
    ) {
        self.rng = SeededRng::new(seed, Purpose::Timers, self.id.0, self.life);
        let node_config = NodeConfig {
            id: self.id,
            config: self.initial_config,
            settings: self.with_flow_limits(settings),
            rules: rules.with_behaviour(self.behaviour),
            forced_timeout: self.forced_timeout,
        };
        let mut server = Server::start(node_config, recovered, &mut self.rng);
        if self.life == 1 {
            server.node.presume_first_start();
        }
        self.process = Process::Up(Running::new(server));
    }

    pub(super) fn pause(&mut self, env: &mut MemberEnv<'_>) {
        let running = self.running_mut().expect("only a process that is up is paused");
        running.paused = true;
        env.network.set_paused(self.id, true);
        env.recorder.record(Fact::Paused);
    }

    /// Resumes the process, and handles the requests that arrived during the pause.
    pub(super) fn resume(&mut self, env: &mut MemberEnv<'_>, effects: &mut Effects) {
        let running = self.running_mut().expect("a paused process is up");
        running.paused = false;
        let queued = std::mem::take(&mut running.queued_requests);
        env.network.set_paused(self.id, false);
        env.recorder.record(Fact::Resumed);
        for (id, request) in queued {
            if self.is_up() {
                env.recorder.set_cause(Cause::Request(id));
                self.handle_request(id, &request, env, effects);
            } else {
                env.answer(id, Outcome::Refused(Refusal::Down));
            }
        }
    }

    /// Sets the clock rate, in thousandths.
    pub(super) fn set_clock(&mut self, rate: u64, env: &mut MemberEnv<'_>) {
        self.clock.rate = rate;
        env.recorder.record(Fact::ClockSet { thousandths: rate });
    }

    /// Fixes the current and all later election timeouts; `None` makes them random again.
    pub(super) fn set_timeout(&mut self, ticks: Option<u64>, env: &mut MemberEnv<'_>) {
        self.forced_timeout = ticks;
        if let Some(running) = self.running_mut() {
            running.server.node.force_timeout(ticks);
        }
        env.recorder.record(Fact::TimeoutSet { ticks });
    }

    /// Stops or resumes syncing. Resuming syncs all pending saves at once.
    pub(super) fn set_syncing(
        &mut self,
        syncs: bool,
        env: &mut MemberEnv<'_>,
        effects: &mut Effects,
    ) {
        self.syncs = syncs;
        env.recorder.record(Fact::SyncSwitched { on: syncs });
        if syncs {
            self.sync_all(env, effects);
        }
    }

    /// Syncs all pending saves now, including any that are written as a result.
    pub(super) fn sync_all(&mut self, env: &mut MemberEnv<'_>, effects: &mut Effects) {
        while self.is_awake() && self.has_pending_sync() {
            self.sync_oldest(env, effects);
        }
    }

    pub(super) fn arm_crash(&mut self, crash: ArmedCrash, env: &mut MemberEnv<'_>) {
        self.armed_crash = Some(crash);
        env.recorder.record(Fact::CrashArmed(crash));
    }
}

/// The event for a disk that cannot be recovered.
fn damage_found(error: &StorageError) -> Fact {
    match error {
        StorageError::Damaged { at, why } => {
            Fact::DamageFound { at: *at, why: why.as_str().into() }
        }
        StorageError::Failed { what } => Fact::DamageFound { at: 0, why: (*what).into() },
    }
}
