//! Defines [`Cluster`], which holds the simulated servers, their network and the global clock.
//!
//! Cloning forks the cluster, at a cost that does not depend on the length of the logs. It changes only through
//! [`Cluster::perform`] (in `super::perform`), one [`super::Step`] at a time; [`super::plan`] breaks actions into steps.
//! All events go to the caller's [`EventBuffer`].

use super::action::{Request, RequestTarget};
use super::event::{Cause, ClusterEvent, Fact, Loss, Outcome, Refusal, RequestId};
use super::member::{MemberEnv, Process, SharedMember, SimMember};
use super::network::Network;
use super::settings::{Preset, Setup};
use super::tick::{Load, TickPhase};
use super::trace::{EventRecorder, Trace, TraceHash};
use crate::raft::ids::{Index, NodeId, NodeMap, NodeSet, Tick};
use crate::raft::log::{Config, Members};
use crate::raft::node::{Behaviour, Effects, RaftNode, Role, RuleName, Rules};
use crate::raft::rng::{Purpose, SeededRng};
use crate::raft::server::server::replay;
use crate::raft::state::Store;
use crate::raft::storage::{MemDisk, Storage};
use crate::raft::transport::{InFlight, memory::SlotIndex};
use std::cmp::Reverse;
use std::sync::Arc;

/// A simulated cluster of Raft servers.
#[derive(Clone, Debug)]
pub struct Cluster {
    pub(super) setup: Arc<Setup>,
    pub(super) members: NodeMap<SharedMember>,
    pub(super) network: Network,
    pub(super) now: Tick,
    pub(super) phase: TickPhase,
    pub(super) load: Option<Load>,
    pub(super) sync_ticks: u64,
    pub(super) rules: Rules,
    pub(super) trace: Trace,
    pub(super) last_request: RequestId,
    /// The number of node ticks and deliveries so far.
    pub(super) work: u64,
    /// Whether a membership change was ever requested.
    pub(super) has_changed_members: bool,
    /// The servers for which a leader has appended a removal entry: see [`super::used_names`].
    pub(super) removed: NodeSet,
}

/// An event buffer: events in the order they occurred, plus reusable scratch space. The caller empties it with
/// [`Self::clear`].
#[derive(Clone, Debug, Default)]
pub struct EventBuffer {
    pub events: Vec<ClusterEvent>,
    /// Scratch space for a node's effects. It is emptied before the next input.
    effects: Effects,
}

impl EventBuffer {
    pub fn clear(&mut self) {
        self.events.clear();
    }
}

impl Cluster {
    /// Creates a cluster in its initial state.
    ///
    /// # Panics
    ///
    /// If a number in the setup is out of bounds. Call [`Setup::check`] first to avoid that.
    pub fn new(setup: Setup) -> Self {
        if let Err(error) = setup.check() {
            panic!("a cluster cannot begin like this: {error}");
        }
        let rng = SeededRng::new(setup.seed, Purpose::Network, 0, 0);
        let nodes = NodeSet::first(setup.nodes);
        let config = Config { voters: nodes };
        let make_member =
            |id: NodeId| SharedMember::new(new_member(id, &setup, setup.rules, config));
        Self {
            members: NodeMap::new(nodes, make_member),
            network: Network::new(nodes, setup.network, rng),
            now: Tick(0),
            phase: TickPhase::BetweenTicks,
            load: None,
            sync_ticks: setup.sync_ticks,
            // Each member stores its own `Behaviour` (the release that it emulates), which overrides this one.
            rules: setup.rules.with_behaviour(Behaviour::LATEST),
            trace: Trace::default(),
            last_request: RequestId(0),
            work: 0,
            has_changed_members: false,
            removed: NodeSet::EMPTY,
            setup: Arc::new(setup),
        }
    }

    /// The hash of all events so far.
    pub fn trace_hash(&self) -> TraceHash {
        assert!(!self.trace.is_unhashed, "this cluster does not hash its events");
        self.trace.hash
    }

    /// Turns off trace hashing, for a run that is never compared with another. The events stay the same.
    pub(crate) fn without_trace_hash(mut self) -> Self {
        self.trace.is_unhashed = true;
        self
    }

    /// The current membership: the leader's, or else that of the live server with the most up-to-date log.
    pub fn members(&self) -> Members {
        if let Some(leader) = self.leader_node() {
            return leader.members();
        }
        // A new server that knows no members yet is left out.
        let freshest = self
            .live_nodes()
            .filter(|node| !node.members().voters.is_empty())
            .max_by_key(|node| node.log().last().recency());
        match freshest {
            Some(node) => node.members(),
            None => Config { voters: NodeSet::first(self.setup.nodes) }.into(),
        }
    }

    /// The nodes whose process is up, even if it is paused.
    fn live_nodes(&self) -> impl Iterator<Item = &RaftNode> {
        self.members.values().filter_map(|member| member.raft())
    }

    /// Starts a new, empty server, connected to all servers that are not isolated.
    pub(super) fn start_server(&mut self, node: NodeId, buffer: &mut EventBuffer) {
        let member = new_member(node, &self.setup, self.rules, Config::default());
        self.members.insert(node, SharedMember::new(member));
        self.network.join(node);
        self.with_member(node, Cause::Hand, buffer, |_, env, _| {
            env.recorder.record(Fact::ServerStarted);
        });
    }

    /// The live leader with the highest term.
    pub fn leader(&self) -> Option<NodeId> {
        self.leader_node().map(RaftNode::id)
    }

    /// Like [`Self::leader`], but returns the node. With a rule off, a term can have two leaders; the lower id then
    /// wins.
    fn leader_node(&self) -> Option<&RaftNode> {
        self.live_nodes()
            .filter(|node| node.role() == Role::Leader)
            .max_by_key(|node| (node.hard_state().term, Reverse(node.id())))
    }

    /// Numbers a client's request or batch, and sends it to its target.
    pub(super) fn submit(
        &mut self,
        target: RequestTarget,
        request: &Request,
        buffer: &mut EventBuffer,
    ) {
        let receiver = match target {
            RequestTarget::Node(node) => Some(node),
            RequestTarget::Leader => self.leader(),
        };
        let is_change = matches!(request, Request::Members(_) | Request::Voters(_));
        if is_change {
            self.start_newcomers(receiver, request, buffer);
        }
        let first_id = RequestId(self.last_request.0 + 1);
        self.last_request.0 += request.count();
        let Some(receiver) = receiver else {
            self.refuse_without_leader(first_id, request, buffer);
            return;
        };
        if is_change {
            self.change_members(receiver, first_id, request, buffer);
        } else {
            self.with_member(receiver, Cause::Request(first_id), buffer, |member, env, effects| {
                member.receive_request(first_id, request, env, effects);
            });
        }
    }

    /// Refuses each request of a batch, because there is no leader to send it to.
    fn refuse_without_leader(
        &mut self,
        first_id: RequestId,
        batch: &Request,
        buffer: &mut EventBuffer,
    ) {
        let mut recorder = self.env(Cause::Request(first_id), buffer).recorder;
        for (id, request) in batch.numbered_from(first_id) {
            recorder.set_cause(Cause::Request(id));
            recorder.record_global(Fact::Asked { request: id, what: request.clone() });
            let outcome = Outcome::Refused(Refusal::NoLeader);
            recorder.record_global(Fact::Answered { request: id, outcome });
        }
    }

    /// The id of the latest request.
    pub fn last_request(&self) -> RequestId {
        self.last_request
    }

    /// Delivers a message in flight, or loses it if its receiver is down.
    ///
    /// This is the hot path: the node receives the message, the server carries out the effects, and the network takes
    /// the reply. Slower paths begin in `Server::carry_out` if something must be saved, and in `SimTransport::send` if
    /// a fault may affect the reply.
    // The `inline` attributes on the delivery and tick paths save a fifth of an idle cluster's instructions.
    //
    // The `inline` attributes are measured in four groups, one for each hot path. The other three state their savings
    // in `raft::log`, `sim::check::checker` and `raft::hash`. Keep a group if it saves at least 1% of the instructions
    // in either of the profiles `dist` and `release`. Measure both, because `release` has no link-time optimisation and
    // so depends more on the attributes.
    pub(super) fn deliver(&mut self, slot: SlotIndex, buffer: &mut EventBuffer) {
        self.work += 1;
        let EventBuffer { events, effects } = buffer;
        let InFlight { number, envelope, .. } = self.network.flights.flight_at(slot);
        let Some(member) = self.members.get_mut(envelope.to).map(SharedMember::make_mut) else {
            self.network.flights.remove(slot);
            return;
        };
        let node_and_life = Some((envelope.to, member.life));
        let cause = Cause::Message(*number);
        let mut recorder =
            EventRecorder::new(events, &mut self.trace, self.now, node_and_life, cause);
        let Process::Up(running) = &mut member.process else {
            recorder.record_lost(*number, envelope, Loss::Down);
            self.network.flights.remove(slot);
            return;
        };
        recorder.record_delivered(*number, envelope);
        running.server.node.receive(envelope, &mut member.rng, effects);
        self.network.flights.remove(slot);
        let mut env =
            MemberEnv { recorder, network: &mut self.network, sync_ticks: self.sync_ticks };
        member.carry_out(&mut env, effects);
    }

    /// The environment for work that concerns no single member. Its events are recorded under `cause`.
    pub(super) fn env<'a>(
        &'a mut self,
        cause: Cause,
        buffer: &'a mut EventBuffer,
    ) -> MemberEnv<'a> {
        MemberEnv {
            network: &mut self.network,
            recorder: EventRecorder::new(
                &mut buffer.events,
                &mut self.trace,
                self.now,
                None,
                cause,
            ),
            sync_ticks: self.sync_ticks,
        }
    }

    /// Runs `act` on a member, recording its events under `cause`. Returns `None` if there is no such member.
    pub(super) fn with_member<T>(
        &mut self,
        node: NodeId,
        cause: Cause,
        buffer: &mut EventBuffer,
        act: impl FnOnce(&mut SimMember, &mut MemberEnv<'_>, &mut Effects) -> T,
    ) -> Option<T> {
        let member = self.members.get_mut(node)?.make_mut();
        let EventBuffer { events, effects } = buffer;
        let node_and_life = Some((node, member.life));
        let mut env = MemberEnv {
            network: &mut self.network,
            recorder: EventRecorder::new(events, &mut self.trace, self.now, node_and_life, cause),
            sync_ticks: self.sync_ticks,
        };
        Some(act(member, &mut env, effects))
    }
}

/// Creates and starts a member as the setup describes it.
fn new_member(id: NodeId, setup: &Setup, rules: Rules, config: Config) -> SimMember {
    let rng = SeededRng::new(setup.seed, Purpose::Disk, id.0, 0);
    let preset = setup.presets.iter().find(|preset| preset.node == id);
    let disk = match preset {
        None => MemDisk::new(rng),
        Some(preset) => MemDisk::preset(rng, preset.hard_state(), &preset.log),
    };
    let mut member = SimMember::new(id, setup.seed, disk, config);
    member.life = 1;
    member.behaviour = setup.rules.behaviour();
    let recovered = member.disk.recover().expect("a new disk is always readable");
    member.disk.set_flaw(setup.disk_flaw);
    // Starting from a preset is not a crash, so the preset's log is loaded even if `LogSurvivesCrash` is off.
    let start_rules = rules.with(RuleName::LogSurvivesCrash, true);
    member.start(setup.node, start_rules, recovered, setup.seed);
    if let Some(preset) = preset
        && let Some(running) = member.running_mut()
    {
        running.server.node.presume_committed(preset.commit_index);
        running.server.store = preset_store(preset, running.server.node.applied_index());
        if let Some(leader) = setup.preset_leaders().find(|leader| leader.node == id) {
            running.server.node.become_preset_leader(leader.votes);
        } else if setup.preset_role(id) == Role::Candidate {
            running.server.node.become_preset_candidate();
        }
    }
    if !rules.all_hold() {
        member.set_rules(rules);
    }
    member
}

/// The store that results from applying a preset's committed entries.
fn preset_store(preset: &Preset, applied: Index) -> Store {
    let mut store = Store::default();
    for entry in preset.log.iter().take_while(|entry| entry.index <= applied) {
        replay(&mut store, Rules::ALL, entry);
    }
    store
}
