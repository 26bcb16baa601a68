//! Cluster member: one simulated server with its process, disk and clock.
//!
//! A member feeds inputs to its [`RaftNode`] and carries out the effects in the order that [`crate::raft::server`] defines.
//! Crashes and restarts are in [`super::life`]. Members communicate only through the network.

use super::action::Request;
use super::clock_faults::ClockFaults;
use super::event::{ArmedCrash, Cause, Fact, Outcome, Refusal, RequestId};
use super::network::Network;
use super::removals::Removals;
use super::trace::EventRecorder;
use crate::raft::ids::{NodeId, Tick};
use crate::raft::log::{Config, HardState, RaftLog};
use crate::raft::node::{
    Behaviour, Digest, Effects, NodeSettings, RaftNode, Role, RuleName, Rules, SaveNumber,
};
use crate::raft::rng::{Purpose, SeededRng};
use crate::raft::server::Server;
use crate::raft::storage::{MemDisk, Recovered, StorageError};
use std::collections::VecDeque;
use std::ops::Deref;
use std::sync::{Arc, LazyLock, OnceLock};

/// The normal clock rate, in thousandths.
pub(crate) const NORMAL_CLOCK_RATE: u64 = 1000;

#[derive(Clone, Debug)]
pub(super) struct SimMember {
    pub(super) id: NodeId,
    /// Its initial configuration; empty for a server that joined later.
    pub(super) initial_config: Config,
    /// The release of Granary that this server emulates.
    pub(super) behaviour: Behaviour,
    pub(super) flow_limits: Option<FlowLimits>,
    pub(super) has_lost_disk: bool,
    /// The number of processes that have run from this disk, including the current one.
    pub(super) life: u64,
    pub(super) process: Process,
    pub(super) disk: MemDisk,
    /// Chooses where corruption hits the disk.
    pub(super) damage_rng: SeededRng,
    /// Draws election timeouts. It is reseeded at every restart.
    pub(super) rng: SeededRng,
    pub(super) forced_timeout: Option<u64>,
    pub(super) clock: LocalClock,
    /// The total number of local ticks, across restarts. It does not affect the simulation.
    pub(super) local_ticks: u64,
    pub(super) clock_faults: ClockFaults,
    /// Whether the disk syncs at all.
    pub(super) syncs: bool,
    pub(super) armed_crash: Option<ArmedCrash>,
    /// The entries that were deleted from the log or lost, kept for display. `None` until there are any.
    pub(super) removals: Option<Arc<Removals>>,
    /// This member's part of the state hash. It is cached, so that clusters that share the member hash it only once.
    pub(super) digest: CachedDigest,
}

/// Per-member overrides of two fields of [`NodeSettings`].
#[derive(Clone, Copy, Hash, Debug)]
pub(super) struct FlowLimits {
    batch_entries_max: u64,
    inflight_max: u64,
}

/// A lazily computed digest. A clone starts empty, because a member is cloned only to be modified.
#[derive(Debug, Default)]
pub(super) struct CachedDigest(OnceLock<Box<Digest>>);

impl Clone for CachedDigest {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl CachedDigest {
    pub(super) fn get_or_init(&self, compute: impl FnOnce() -> Digest) -> &Digest {
        self.0.get_or_init(|| Box::new(compute()))
    }
}

#[derive(Clone, Debug)]
#[expect(
    clippy::large_enum_variant,
    reason = "most processes are up, and a box would add an indirection for every message"
)]
pub(super) enum Process {
    Up(Running),
    /// Holds the state that a restart would recover from the disk.
    Down(Result<Box<Recovered>, StorageError>),
}

/// The log of a node whose disk cannot be read.
static EMPTY_LOG: LazyLock<RaftLog> = LazyLock::new(RaftLog::default);

impl Process {
    #[inline]
    pub(super) fn log(&self) -> &RaftLog {
        match self {
            Self::Up(running) => running.server.node.log(),
            Self::Down(Ok(recovered)) => &recovered.log,
            Self::Down(Err(_)) => &EMPTY_LOG,
        }
    }

    #[inline]
    pub(super) fn hard_state(&self) -> HardState {
        match self {
            Self::Up(running) => running.server.node.hard_state(),
            Self::Down(Ok(recovered)) => recovered.hard_state,
            Self::Down(Err(_)) => HardState::default(),
        }
    }
}

/// Volatile state, lost in a crash.
#[derive(Clone, Debug)]
pub(super) struct Running {
    pub(super) server: Server,
    pub(super) pending_syncs: VecDeque<PendingSync>,
    pub(super) paused: bool,
    /// Requests that arrived while the process was paused.
    pub(super) queued_requests: Vec<(RequestId, Request)>,
}

/// A save that is written but not yet synced.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingSync {
    pub(super) save: SaveNumber,
    /// The file offset at which the save ends, in bytes.
    pub(super) end: u64,
    /// The term and vote on disk as of `end`.
    pub(super) hard_state: HardState,
    pub(super) due: Tick,
}

/// A clock that may run faster or slower than the global one.
#[derive(Clone, Copy, Hash, Debug)]
pub(super) struct LocalClock {
    /// Local ticks per thousand global ticks.
    pub(super) rate: u64,
    /// The fraction of a local tick that has passed, in thousandths.
    partial_tick: u64,
}

/// The parts of the cluster that a member uses during one step.
pub(super) struct MemberEnv<'a> {
    pub(super) network: &'a mut Network,
    pub(super) recorder: EventRecorder<'a>,
    pub(super) sync_ticks: u64,
}

impl MemberEnv<'_> {
    /// Records the current member's answer to a client.
    pub(super) fn answer(&mut self, request: RequestId, outcome: Outcome) {
        self.answer_despite(None, request, outcome);
    }

    /// Like [`Self::answer`]. `disabled_rule` would have prevented the answer, had it been on.
    pub(super) fn answer_despite(
        &mut self,
        disabled_rule: Option<RuleName>,
        request: RequestId,
        outcome: Outcome,
    ) {
        let mut is_lost = false;
        if let Some(dropped) = &mut self.network.dropped_answers
            && dropped.contains(&request)
        {
            Arc::make_mut(dropped).remove(&request);
            is_lost = outcome.is_sent();
        }
        self.recorder.record_despite(disabled_rule, Fact::Answered { request, outcome });
        if is_lost {
            self.recorder.record_global(Fact::AnswerLost { request });
        }
    }
}

impl LocalClock {
    pub(super) fn new() -> Self {
        Self { rate: NORMAL_CLOCK_RATE, partial_tick: 0 }
    }

    /// Advances by one global tick, and returns the number of local ticks in it.
    pub(super) fn advance(&mut self) -> u64 {
        if self.rate == NORMAL_CLOCK_RATE {
            return 1;
        }
        self.partial_tick += self.rate;
        let ticks = self.partial_tick / NORMAL_CLOCK_RATE;
        self.partial_tick %= NORMAL_CLOCK_RATE;
        ticks
    }

    /// Returns how many global ticks it takes for `local_ticks` to pass, or `None` if this clock is stopped.
    pub(super) fn global_ticks(self, local_ticks: u64) -> Option<u64> {
        let thousandths = local_ticks.saturating_mul(NORMAL_CLOCK_RATE);
        match self.rate {
            0 => None,
            rate => Some(thousandths.saturating_sub(self.partial_tick).div_ceil(rate)),
        }
    }
}

impl Running {
    pub(super) fn new(server: Server) -> Self {
        Self { server, pending_syncs: VecDeque::new(), paused: false, queued_requests: Vec::new() }
    }
}

impl SimMember {
    /// Creates a member that has not started yet.
    pub(super) fn new(id: NodeId, seed: u64, disk: MemDisk, initial_config: Config) -> Self {
        Self {
            id,
            initial_config,
            behaviour: Behaviour::LATEST,
            flow_limits: None,
            has_lost_disk: false,
            life: 0,
            process: Process::Down(Ok(Box::default())),
            disk,
            // The final 1 makes this generator independent of the disk's own, which is seeded with 0.
            damage_rng: SeededRng::new(seed, Purpose::Disk, id.0, 1),
            rng: SeededRng::new(seed, Purpose::Timers, id.0, 0),
            forced_timeout: None,
            clock: LocalClock::new(),
            local_ticks: 0,
            clock_faults: ClockFaults::default(),
            syncs: true,
            armed_crash: None,
            removals: None,
            digest: CachedDigest::default(),
        }
    }

    /// Sets which rules are on. With a rule off, the node may write data that violates Raft's invariants. So from then
    /// on the disk accepts such data during recovery, instead of reporting it as corrupt.
    pub(super) fn set_rules(&mut self, rules: Rules) {
        if !rules.all_hold() {
            self.disk.set_outside_model(true);
        }
        let rules = rules.with_behaviour(self.behaviour);
        if let Some(running) = self.running_mut() {
            running.server.node.set_rules(rules);
        }
    }

    /// Sets the release to emulate, now and after restarts.
    pub(super) fn set_behaviour(&mut self, behaviour: Behaviour) {
        self.behaviour = behaviour;
        if let Some(node) = self.raft() {
            // This combines the current rules with the new behaviour.
            self.set_rules(node.rules());
        }
    }

    /// Applies new settings to the running process.
    pub(super) fn set_settings(&mut self, settings: NodeSettings) {
        let settings = self.with_flow_limits(settings);
        if let Process::Up(running) = &mut self.process {
            running.server.node.set_settings(settings, &mut self.rng);
        }
    }

    pub(super) fn set_flow_limits(&mut self, batch_entries_max: u64, inflight_max: u64) {
        self.flow_limits = Some(FlowLimits { batch_entries_max, inflight_max });
        if let Some(node) = self.raft() {
            self.set_settings(*node.settings());
        }
    }

    /// These settings, with the member's own flow limits if it has any.
    pub(super) fn with_flow_limits(&self, settings: NodeSettings) -> NodeSettings {
        let Some(FlowLimits { batch_entries_max, inflight_max }) = self.flow_limits else {
            return settings;
        };
        NodeSettings { batch_entries_max, inflight_max, ..settings }
    }

    pub(super) fn is_up(&self) -> bool {
        self.running().is_some()
    }

    /// The process, if it is up, even when paused.
    pub(super) fn running(&self) -> Option<&Running> {
        match &self.process {
            Process::Up(running) => Some(running),
            Process::Down(_) => None,
        }
    }

    pub(super) fn running_mut(&mut self) -> Option<&mut Running> {
        match &mut self.process {
            Process::Up(running) => Some(running),
            Process::Down(_) => None,
        }
    }

    /// The Raft node, if the process is up.
    pub(super) fn raft(&self) -> Option<&RaftNode> {
        self.running().map(|running| &running.server.node)
    }

    pub(super) fn is_leader(&self) -> bool {
        self.raft().is_some_and(|node| node.role() == Role::Leader)
    }

    /// Whether the process is up and not paused.
    pub(super) fn is_awake(&self) -> bool {
        self.running().is_some_and(|running| !running.paused)
    }

    pub(super) fn is_sync_due(&self, now: Tick) -> bool {
        let Some(running) = self.running() else { return false };
        let is_due = running.pending_syncs.front().is_some_and(|sync| sync.due <= now);
        is_due && !running.paused && self.syncs
    }

    pub(super) fn has_pending_sync(&self) -> bool {
        self.running().is_some_and(|running| !running.pending_syncs.is_empty())
    }

    /// Fast path for a local tick that only advances counters, as most do. If it returns false, nothing has changed.
    pub(super) fn try_quiet_tick(&mut self) -> bool {
        let Some(Running { server, .. }) = self.running_mut() else { return false };
        if server.transfers_waiting() > 0 || server.node.snapshot_due().is_some() {
            return false;
        }
        let has_ticked = server.node.pass_quiet_tick();
        self.local_ticks += u64::from(has_ticked);
        has_ticked
    }

    /// Runs one local tick. Returns whether the node acted.
    pub(super) fn tick(&mut self, env: &mut MemberEnv<'_>, effects: &mut Effects) -> bool {
        let Some(running) = self.running() else { return false };
        if running.paused {
            return false;
        }
        let snapshot_due = running.server.node.snapshot_due();
        self.local_ticks += 1;
        // Take the snapshot before the tick, so that it compacts only entries that observers saw in earlier steps.
        if let Some(last) = snapshot_due {
            self.take_snapshot(Some(last.index), env, effects);
        }
        let has_effects = self.feed_node(effects, |node, rng, effects| {
            node.tick(rng, effects);
            // After a persistence rule is switched back on, the node may save without emitting an event.
            !effects.events.is_empty() || !effects.messages.is_empty() || effects.save.is_some()
        });
        let has_acted = has_effects == Some(true)
            || self.running().is_some_and(|running| running.server.has_overdue_request());
        if has_acted {
            self.carry_out(env, effects);
        } else {
            effects.clear();
        }
        has_acted || snapshot_due.is_some()
    }

    /// Passes an input to the node, or returns `None` if it is down or paused. The caller must carry out the effects.
    pub(super) fn feed_node<T>(
        &mut self,
        effects: &mut Effects,
        input: impl FnOnce(&mut RaftNode, &mut SeededRng, &mut Effects) -> T,
    ) -> Option<T> {
        match &mut self.process {
            Process::Up(running) if !running.paused => {
                Some(input(&mut running.server.node, &mut self.rng, effects))
            }
            _ => None,
        }
    }

    /// Receives a client's request or batch, which is numbered from `first_id`.
    pub(super) fn receive_request(
        &mut self,
        first_id: RequestId,
        batch: &Request,
        env: &mut MemberEnv<'_>,
        effects: &mut Effects,
    ) {
        for (id, request) in batch.numbered_from(first_id) {
            env.recorder.set_cause(Cause::Request(id));
            env.recorder.record(Fact::Asked { request: id, what: request.clone() });
        }
        // A peek needs no work from the server, so it succeeds even during a pause.
        if let Request::Peek { key } = batch
            && let Some(running) = self.running()
        {
            env.answer(first_id, running.server.peek(key, None));
            return;
        }
        if self.is_awake() {
            self.handle_request(first_id, batch, env, effects);
            return;
        }
        for (id, request) in batch.numbered_from(first_id) {
            env.recorder.set_cause(Cause::Request(id));
            match &mut self.process {
                Process::Up(running) => running.queued_requests.push((id, request.clone())),
                Process::Down(_) => env.answer(id, Outcome::Refused(Refusal::Down)),
            }
        }
    }
}

/// A copy-on-write member, shared between clones of a cluster.
#[derive(Debug)]
pub(super) enum SharedMember {
    Shared {
        member: Arc<SimMember>,
        /// The number of changes since it was created or cloned.
        changes: u8,
    },
    /// A member that changes constantly. Checking for sharing before each change would cost more than copying it when the
    /// cluster is next cloned.
    Owned(Box<SimMember>),
}

/// The number of changes after which a member becomes [`SharedMember::Owned`].
const CHANGES_UNTIL_OWNED: u8 = 64;

impl SharedMember {
    pub(super) fn new(member: SimMember) -> Self {
        Self::Shared { member: Arc::new(member), changes: 0 }
    }

    /// Returns the member for modification, and clears its cached digest. All mutation goes through this method.
    #[inline(always)]
    pub(super) fn make_mut(&mut self) -> &mut SimMember {
        let member = match self {
            Self::Owned(member) => member,
            Self::Shared { .. } => self.unshare(),
        };
        if member.digest.0.get().is_some() {
            member.digest = CachedDigest::default();
        }
        member
    }

    /// Counts a change, and copies the member if another cluster shares it.
    fn unshare(&mut self) -> &mut SimMember {
        if let Self::Shared { member, changes: CHANGES_UNTIL_OWNED } = self {
            *self = Self::Owned(Box::new(SimMember::clone(member)));
        }
        match self {
            Self::Owned(member) => member,
            Self::Shared { member, changes } => {
                *changes += 1;
                Arc::make_mut(member)
            }
        }
    }
}

impl Clone for SharedMember {
    fn clone(&self) -> Self {
        match self {
            Self::Shared { member, .. } => Self::Shared { member: Arc::clone(member), changes: 0 },
            Self::Owned(member) => Self::new(SimMember::clone(member)),
        }
    }
}

impl Deref for SharedMember {
    type Target = SimMember;

    fn deref(&self) -> &SimMember {
        match self {
            Self::Shared { member, .. } => member,
            Self::Owned(member) => member,
        }
    }
}
