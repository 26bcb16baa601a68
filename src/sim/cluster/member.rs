//! One server of the cluster: its process while it is up, its disk, its clock.
//!
//! A member puts inputs to its [`RaftNode`] and carries out what follows, in the order of [`crate::server`]; how
//! it dies and comes back is in [`super::life`]. It knows no other member: what it says goes to the network.

use super::event::{ArmedCrash, Cause, Fact, Outcome, Refusal, RequestId};
use super::network::Network;
use super::trace::Recorder;
use crate::ids::{Index, NodeId, Tick};
use crate::log::{Config, HardState};
use crate::node::{Behaviour, Digest, Effects, NodeSettings, RaftNode, Rules, SaveNumber};
use crate::rng::{Purpose, SeededRng};
use crate::server::Server;
use crate::storage::{MemDisk, Recovered, StorageError};
use std::collections::VecDeque;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use super::action::Request;

/// The rate of a clock that runs like the world's, in thousandths.
pub(super) const CLOCK_RATE: u64 = 1000;

#[derive(Clone, Debug)]
pub(super) struct Member {
    pub(super) id: NodeId,
    /// The members that it knows without a log: none where it came later.
    pub(super) began_with: Config,
    pub(super) behaviour: Behaviour,
    /// Its own `batch` and `inflight`, where it does not go by the cluster's.
    pub(super) flow: Option<(u64, u64)>,
    pub(super) has_lost_disk: bool,
    /// How many processes have run from this disk; the present one included.
    pub(super) life: u64,
    pub(super) process: Process,
    pub(super) disk: MemDisk,
    /// Where damage falls on the disk.
    pub(super) damage_rng: SeededRng,
    /// What election timeouts are drawn from; new in every life.
    pub(super) rng: SeededRng,
    pub(super) forced_timeout: Option<u64>,
    pub(super) clock: OwnClock,
    pub(super) syncs: bool,
    pub(super) armed: Option<ArmedCrash>,
    /// Of a member that copies share it is computed once.
    pub(super) digest: Kept<Digest>,
}

/// What follows from a value, and is kept beside it until it changes. A copy begins without: it is made to be changed.
#[derive(Debug)]
pub(super) struct Kept<T>(OnceLock<Box<T>>);

impl<T> Default for Kept<T> {
    fn default() -> Self {
        Self(OnceLock::new())
    }
}

impl<T> Clone for Kept<T> {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl<T> Kept<T> {
    pub(super) fn get(&self, make: impl FnOnce() -> T) -> &T {
        self.0.get_or_init(|| Box::new(make()))
    }
}

/// A server's process.
#[derive(Clone, Debug)]
#[expect(
    clippy::large_enum_variant,
    reason = "most are up, and a box would be one more hop for every message"
)]
pub(super) enum Process {
    Up(Running),
    /// What a look at the disk gives.
    Down(Result<Box<Recovered>, StorageError>),
}

/// What is gone after a crash.
#[derive(Clone, Debug)]
pub(super) struct Running {
    pub(super) server: Server,
    /// What was written and is not synced yet.
    pub(super) pending: VecDeque<PendingSync>,
    pub(super) paused: bool,
    /// What clients asked while the process stood still.
    pub(super) stalled: Vec<(RequestId, Request)>,
}

/// A save that is written and not synced yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingSync {
    pub(super) save: SaveNumber,
    /// The length of the file after it, in bytes.
    pub(super) end: u64,
    /// Term and vote that the file gives back up to there.
    pub(super) hard_state: HardState,
    pub(super) due: Tick,
}

/// A clock that may run faster or slower than the world's.
#[derive(Clone, Copy, Hash, Debug)]
pub(super) struct OwnClock {
    /// Its ticks in a thousand of the world's.
    pub(super) rate: u64,
    credit: u64,
}

/// What surrounds a member while it carries out one step.
pub(super) struct World<'a> {
    pub(super) network: &'a mut Network,
    pub(super) recorder: Recorder<'a>,
    pub(super) sync_ticks: u64,
}

impl World<'_> {
    /// The member at work answers a client.
    pub(super) fn answer(&mut self, request: RequestId, outcome: Outcome) {
        self.recorder.note(Fact::Answered { request, outcome });
    }
}

impl OwnClock {
    pub(super) fn new() -> Self {
        Self { rate: CLOCK_RATE, credit: 0 }
    }

    /// How many ticks of its own fall in one of the world's.
    pub(super) fn ticks_due(&mut self) -> u64 {
        if self.rate == CLOCK_RATE {
            return 1;
        }
        self.credit += self.rate;
        let ticks = self.credit / CLOCK_RATE;
        self.credit %= CLOCK_RATE;
        ticks
    }
}

impl Running {
    pub(super) fn new(server: Server) -> Self {
        Self { server, pending: VecDeque::new(), paused: false, stalled: Vec::new() }
    }
}

impl Member {
    /// A member before its first process.
    pub(super) fn new(id: NodeId, seed: u64, disk: MemDisk, began_with: Config) -> Self {
        Self {
            id,
            began_with,
            behaviour: Behaviour::LATEST,
            flow: None,
            has_lost_disk: false,
            life: 0,
            process: Process::Down(Ok(Box::default())),
            disk,
            damage_rng: SeededRng::new(seed, Purpose::Disk, id.0, 1),
            rng: SeededRng::new(seed, Purpose::Timers, id.0, 0),
            forced_timeout: None,
            clock: OwnClock::new(),
            syncs: true,
            armed: None,
            digest: Kept::default(),
        }
    }

    /// Puts rules in force. What is written while one is off may break Raft's promises for ever: then a disk that is
    /// read again finds them, and does not take them for damage.
    pub(super) fn set_rules(&mut self, rules: Rules) {
        if !rules.all_hold() {
            self.disk.set_outside_model(true);
        }
        let rules = rules.with_behaviour(self.behaviour);
        if let Some(running) = self.running_mut() {
            running.server.node.set_rules(rules);
        }
    }

    /// Gives its process, and every later one, another behaviour.
    pub(super) fn set_behaviour(&mut self, behaviour: Behaviour) {
        self.behaviour = behaviour;
        if let Some(rules) = self.running().map(|running| running.server.node.rules()) {
            self.set_rules(rules);
        }
    }

    /// Its process goes by other settings.
    pub(super) fn set(&mut self, settings: NodeSettings) {
        let settings = self.with_own_flow(settings);
        if let Process::Up(running) = &mut self.process {
            running.server.node.set_settings(settings, &mut self.rng);
        }
    }

    pub(super) fn set_flow(&mut self, batch: u64, inflight: u64) {
        self.flow = Some((batch, inflight));
        if let Some(settings) = self.running().map(|running| *running.server.node.settings()) {
            self.set(settings);
        }
    }

    pub(super) fn with_own_flow(&self, settings: NodeSettings) -> NodeSettings {
        let Some((batch_entries_max, inflight_max)) = self.flow else { return settings };
        NodeSettings { batch_entries_max, inflight_max, ..settings }
    }

    pub(super) fn is_up(&self) -> bool {
        self.running().is_some()
    }

    /// The process, while it is up; paused or not.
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

    /// Whether the process is up and moves.
    pub(super) fn is_awake(&self) -> bool {
        self.running().is_some_and(|running| !running.paused)
    }

    /// Whether a save is to be synced at this moment.
    pub(super) fn sync_is_due(&self, now: Tick) -> bool {
        let due = |running: &Running| {
            running.pending.front().is_some_and(|save| save.due <= now) && !running.paused
        };
        self.running().is_some_and(due) && self.syncs
    }

    /// Whether anything waits for the disk.
    pub(super) fn has_pending_sync(&self) -> bool {
        self.running().is_some_and(|running| !running.pending.is_empty())
    }

    /// Lets one tick of its own clock pass if its node only counts it, as it mostly does. False: nothing was done.
    #[inline(always)]
    pub(super) fn pass_quiet_tick(&mut self) -> bool {
        self.running_mut().is_some_and(|Running { server, .. }| {
            server.transfers_waiting() == 0
                && server.node.snapshot_due().is_none()
                && server.node.pass_quiet_tick()
        })
    }

    /// One tick of its own clock; tells whether it acted.
    pub(super) fn tick(&mut self, world: &mut World<'_>, effects: &mut Effects) -> bool {
        let Some(running) = self.running().filter(|running| !running.paused) else {
            return false;
        };
        let due = running.server.node.snapshot_due();
        // Before anything else, so that whoever watches has seen every entry that is deleted.
        if let Some(last) = due {
            self.take_snapshot(Some(last.index), world, effects);
        }
        let acted = self.input(effects, |node, rng, effects| {
            node.tick(rng, effects);
            // A save comes without an event after a rule about saving is switched on again.
            !effects.events.is_empty() || !effects.messages.is_empty() || effects.save.is_some()
        });
        let acted = acted == Some(true)
            || self.running().is_some_and(|running| running.server.has_overdue_transfer());
        if acted {
            self.carry_out(world, effects);
        } else {
            effects.clear();
        }
        acted || due.is_some()
    }

    /// Puts an input to the node, if it is awake; its effects are yet to be carried out.
    pub(super) fn input<T>(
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

    /// Hears a client's request, or several that arrive together: `first` is the number of the first.
    pub(super) fn ask(
        &mut self,
        first: RequestId,
        request: &Request,
        world: &mut World<'_>,
        effects: &mut Effects,
    ) {
        for (request, what) in request.numbered_from(first) {
            world.recorder.because(Cause::Request(request));
            world.recorder.note(Fact::Asked { request, what: what.clone() });
        }
        // Whoever only wants to look needs nobody to answer: what stands still can be looked at, too.
        if let (Request::Peek { key }, Process::Up(running)) = (request, &self.process) {
            return world.answer(first, running.server.peek(key, None));
        }
        if self.is_awake() {
            return self.take_request(first, request, world, effects);
        }
        for (id, what) in request.numbered_from(first) {
            world.recorder.because(Cause::Request(id));
            match &mut self.process {
                Process::Up(running) => running.stalled.push((id, what.clone())),
                Process::Down(_) => world.answer(id, Outcome::Refused(Refusal::Down)),
            }
        }
    }

    /// Whether clients wait for it to go on, or for entries to be applied; for observers.
    pub(super) fn waiting(&self) -> impl Iterator<Item = (RequestId, Option<Index>)> {
        self.running().into_iter().flat_map(|running| {
            let stalled = running.stalled.iter().map(|(request, _)| (*request, None));
            let waiting = running.server.waiting();
            waiting.map(|waiting| (waiting.request, Some(waiting.index))).chain(stalled)
        })
    }
}

/// Members are shared between copies of a cluster until one of them changes.
#[derive(Debug)]
pub(super) enum SharedMember {
    /// With the number of changes since it was made, or cloned from another.
    Shared(Arc<Member>, u8),
    /// One that changes all the time: to ask before each change whether it is shared would take longer than to copy it
    /// for the next keyframe.
    Own(Box<Member>),
}

/// A member is taken for one that changes all the time after this many changes.
const CHANGES_UNTIL_OWN: u8 = 64;

impl SharedMember {
    pub(super) fn new(member: Member) -> Self {
        Self::Shared(Arc::new(member), 0)
    }

    /// The only way to change it, so that what is kept beside it is always true.
    #[inline(always)]
    pub(super) fn change(&mut self) -> &mut Member {
        let member = match self {
            Self::Own(member) => member,
            Self::Shared(..) => self.unshare(),
        };
        if member.digest.0.get().is_some() {
            member.digest = Kept::default();
        }
        member
    }

    #[inline(never)]
    fn unshare(&mut self) -> &mut Member {
        if let Self::Shared(member, CHANGES_UNTIL_OWN) = self {
            *self = Self::Own(Box::new(Member::clone(member)));
        }
        match self {
            Self::Own(member) => member,
            Self::Shared(member, changes) => {
                *changes += 1;
                Arc::make_mut(member)
            }
        }
    }
}

impl Clone for SharedMember {
    fn clone(&self) -> Self {
        match self {
            Self::Shared(member, _) => Self::Shared(Arc::clone(member), 0),
            Self::Own(member) => Self::new(Member::clone(member)),
        }
    }
}

impl Deref for SharedMember {
    type Target = Member;

    fn deref(&self) -> &Member {
        match self {
            Self::Shared(member, _) => member,
            Self::Own(member) => member,
        }
    }
}
