//! Read-only views of a cluster and its nodes: borrowed and cheap to copy.
//!
//! A node that is down shows what its disk holds; its volatile state reads as initial values.

use super::action::MessageFilter;
use super::clock_faults::ClockFaults;
use super::cluster::Cluster;
use super::event::{ArmedCrash, EventId, RequestId};
use super::member::{Process, Running, SimMember};
use super::network::Network;
use super::removals::Removals;
use super::settings::Setup;
use super::tick::TickPhase;
use super::trace::TraceHash;
use crate::raft::ids::{Index, NodeId, NodeSet, Tick};
use crate::raft::log::wire::members_of;
use crate::raft::log::{Config, Entry, HardState, Members, RaftLog};
use crate::raft::node::event::{JointStep, ReadHold};
use crate::raft::node::progress::Progress;
use crate::raft::node::{ElectionTimer, MemberChange, RaftNode, Role, Rules};
use crate::raft::snapshot::Snapshot;
use crate::raft::state::Store;
use crate::raft::storage::StorageError;
use crate::raft::transport::{Envelope, InFlight, MessageNumber};
use std::sync::LazyLock;

/// A read-only view of a cluster.
#[derive(Clone, Copy, Debug)]
pub struct ClusterView<'a> {
    cluster: &'a Cluster,
}

/// A read-only view of one node.
#[derive(Clone, Copy, Debug)]
pub struct NodeView<'a> {
    member: &'a SimMember,
}

/// The store of a node that is down.
static EMPTY_STORE: LazyLock<Store> = LazyLock::new(Store::default);

impl Cluster {
    pub fn view(&self) -> ClusterView<'_> {
        ClusterView { cluster: self }
    }
}

impl<'a> ClusterView<'a> {
    /// Clones the cluster, to try something out.
    pub fn fork(self) -> Cluster {
        self.cluster.clone()
    }

    /// The global clock.
    pub fn now(self) -> Tick {
        self.cluster.now
    }

    /// Whether a tick has begun and not ended.
    pub fn is_mid_tick(self) -> bool {
        self.cluster.is_mid_tick()
    }

    /// Whether some of the servers' clocks have had their turn in this tick, and others may not have.
    pub(crate) fn is_advancing_clocks(self) -> bool {
        matches!(self.cluster.phase, TickPhase::Clocks { .. })
    }

    pub fn setup(self) -> &'a Setup {
        &self.cluster.setup
    }

    /// The current sync delay of the disks, in ticks.
    pub fn sync_ticks(self) -> u64 {
        self.cluster.sync_ticks
    }

    /// Whether the cluster replays the recorded inputs of real servers. Its clocks and disks then never advance on
    /// their own.
    pub(crate) fn is_replay(self) -> bool {
        // Check only the initial members: a newly added server's clock is not stopped until the next action.
        let mut founders = self.nodes().filter(|node| node.id().0 <= self.setup().nodes);
        self.sync_ticks() == super::bounds::NEVER && founders.all(|node| node.clock_rate() == 0)
    }

    /// Whether the `ticks` that a server had counted at tick `at` may differ from those of the global clock. In a replay,
    /// the servers' clocks are all that there is.
    pub(crate) fn has_own_ticks(self, server: NodeId, at: Tick, ticks: u64) -> bool {
        self.node(server).is_some_and(|node| node.member.has_drifted(at, ticks))
            && !self.is_replay()
    }

    /// The word for a paused server. In a replay, a paused process cannot be told from a dead one.
    pub(crate) fn paused_word(self) -> &'static str {
        if self.is_replay() { "silent" } else { "paused" }
    }

    /// Ticks between the requests of the client load; `None` if there is no load.
    pub fn load(self) -> Option<u64> {
        self.cluster.load.map(|load| load.every)
    }

    pub fn rules(self) -> Rules {
        self.cluster.rules
    }

    pub fn node_count(self) -> usize {
        self.cluster.members.nodes().len()
    }

    /// The current membership: the leader's, or else that of the live server with the most up-to-date log.
    pub fn members(self) -> Members {
        self.cluster.members()
    }

    /// Whether a membership change was ever requested.
    pub fn has_changed_members(self) -> bool {
        self.cluster.has_changed_members
    }

    /// The change of one server that an entry makes, if any.
    pub fn change_by(self, entry: Entry<'_>) -> Option<MemberChange> {
        let after = members_of(entry.payload.as_bytes())?;
        MemberChange::between(self.members_before(entry)?, after)
    }

    /// Whether an entry is `C_old,new` or `C_new`. A direct switch of several servers has only the latter.
    pub(crate) fn joint_step(self, entry: Entry<'_>) -> Option<JointStep> {
        let after = members_of(entry.payload.as_bytes())?;
        if after.joint.is_some() {
            return Some(JointStep::Begin);
        }
        let before = self.members_before(entry)?;
        (before != after && MemberChange::between(before, after).is_none())
            .then_some(JointStep::End)
    }

    /// The membership before an entry. `None` if no log has the entry, or if no server knows the first members.
    pub(crate) fn members_before(self, entry: Entry<'_>) -> Option<Members> {
        let holder = self.nodes().find(|node| {
            entry.index > node.log().base().index
                && node.log().term_at(entry.index) == Some(entry.term)
        })?;
        // A new server knows no members before the first change in its log.
        let first_members = self.nodes().map(|node| node.member.initial_config.into());
        std::iter::once(holder.members_at(entry.index.prev()))
            .chain(first_members)
            .find(|members| !members.voters.is_empty())
    }

    /// Whether a leader has ever appended an entry that removes this server.
    pub(crate) fn was_removed(self, node: NodeId) -> bool {
        self.cluster.removed.contains(node)
    }

    /// The voters of [`Self::members`].
    pub fn config(self) -> Config {
        Config { voters: self.members().voters }
    }

    /// All nodes, in node order.
    pub fn nodes(self) -> impl ExactSizeIterator<Item = NodeView<'a>> {
        self.cluster.members.values().map(|member| NodeView { member })
    }

    pub fn node(self, id: NodeId) -> Option<NodeView<'a>> {
        self.cluster.members.get(id).map(|member| NodeView { member })
    }

    /// The live leader with the highest term.
    pub fn leader(self) -> Option<NodeId> {
        self.cluster.leader()
    }

    /// Every message in flight, in send order.
    pub fn messages_in_flight(self) -> impl DoubleEndedIterator<Item = &'a InFlight> {
        self.cluster.network.flights.iter()
    }

    /// The matching messages in flight, in send order.
    pub(crate) fn messages_matching(
        self,
        filter: MessageFilter,
    ) -> impl DoubleEndedIterator<Item = &'a InFlight> {
        self.messages_in_flight().filter(move |flight| filter.matches_envelope(&flight.envelope))
    }

    /// The number of messages in flight.
    pub fn flight_count(self) -> usize {
        self.cluster.network.flights.len()
    }

    /// Returns the messages in flight, without the first `skip`. Deliverable messages come first, in arrival order.
    /// Those that are held or wait for a paused node follow, in send order.
    pub fn flights_by_arrival(self, skip: usize) -> impl Iterator<Item = &'a InFlight> {
        let flights = &self.cluster.network.flights;
        let skip_held_up = skip.saturating_sub(flights.arrival_count());
        flights.arrivals_from(skip).chain(flights.held_up().skip(skip_held_up))
    }

    /// The message with this number, if it is in flight.
    pub fn message_in_flight(self, number: MessageNumber) -> Option<&'a InFlight> {
        self.cluster.network.flights.get(number)
    }

    /// The links: cuts, holds, losses.
    pub fn network(self) -> &'a Network {
        &self.cluster.network
    }

    /// The cost of the run so far, in node ticks and deliveries.
    pub fn work(self) -> u64 {
        self.cluster.work
    }

    /// Estimates the memory that a clone takes, in bytes. Nodes are copy-on-write; the estimate assumes that all have
    /// been copied.
    pub fn own_bytes(self) -> usize {
        let mut bytes = self.flight_count() * size_of::<InFlight>();
        for member in self.cluster.members.values() {
            bytes += size_of::<SimMember>() + size_of::<Running>() + member.disk.own_bytes();
            if let Some(node) = member.raft() {
                bytes += node.log().own_bytes();
            }
        }
        bytes
    }

    /// The id of the latest request.
    pub fn last_request(self) -> RequestId {
        self.cluster.last_request()
    }

    pub fn last_event(self) -> EventId {
        self.cluster.trace.last_event
    }

    /// The hash of all events so far.
    pub fn trace_hash(self) -> TraceHash {
        self.cluster.trace_hash()
    }
}

impl<'a> NodeView<'a> {
    pub fn id(self) -> NodeId {
        self.member.id
    }

    /// Its incarnation: the number of processes that have run from its disk, including the current one.
    pub fn incarnation(self) -> u64 {
        self.member.life
    }

    /// Whether its process is running or paused.
    pub fn is_up(self) -> bool {
        self.member.is_up()
    }

    pub fn is_paused(self) -> bool {
        self.member.running().is_some_and(|running| running.paused)
    }

    /// Whether it is up, and not paused.
    pub(crate) fn is_running(self) -> bool {
        self.is_up() && !self.is_paused()
    }

    /// The Raft state machine, if the node is up.
    pub fn raft(self) -> Option<&'a RaftNode> {
        self.member.raft()
    }

    /// Its current membership; read from disk while it is down.
    pub fn members(self) -> Members {
        match self.raft() {
            Some(raft) => raft.members(),
            None => self.members_at(self.log().last_index()),
        }
    }

    /// The membership according to its log up to `index`.
    pub fn members_at(self, index: Index) -> Members {
        if let Some(raft) = self.raft() {
            return raft.members_at(index);
        }
        let entries = self.log().iter().take_while(|entry| entry.index <= index);
        let last_change = entries.filter_map(|entry| members_of(entry.payload.as_bytes())).last();
        if let Some(members) = last_change {
            return members;
        }
        match self.snapshot() {
            Some(snapshot) => snapshot.members,
            None => self.member.initial_config.into(),
        }
    }

    /// The index of the node's latest configuration entry. `None` if the node knows that it is committed, or is down.
    pub fn pending_change(self) -> Option<Index> {
        self.raft()?.pending_change()
    }

    /// Its role; `None` while it is down.
    pub fn role(self) -> Option<Role> {
        self.raft().map(RaftNode::role)
    }

    /// Its term and vote; read from disk while it is down.
    pub fn hard_state(self) -> HardState {
        self.member.process.hard_state()
    }

    /// Its log; read from disk while it is down.
    pub fn log(self) -> &'a RaftLog {
        self.member.process.log()
    }

    /// The entries that the node has truncated or lost, or `None` if there are none. Compacted entries are not
    /// included.
    pub(crate) fn removals(self) -> Option<&'a Removals> {
        self.member.removals.as_deref()
    }

    /// The snapshot that precedes its log; read from disk while it is down.
    pub fn snapshot(self) -> Option<&'a Snapshot> {
        let snapshot = match &self.member.process {
            Process::Up(running) => running.server.node.snapshot(),
            Process::Down(Ok(recovered)) => recovered.snapshot.as_ref(),
            Process::Down(Err(_)) => None,
        };
        snapshot.map(AsRef::as_ref)
    }

    /// Whether its disk has ever been wiped, so that it may have forgotten votes, entries and members.
    pub(crate) fn has_lost_disk(self) -> bool {
        self.member.has_lost_disk
    }

    /// The recovery error, if the node is down and its disk cannot be read.
    pub fn damage(self) -> Option<&'a StorageError> {
        match &self.member.process {
            Process::Up(_) => None,
            Process::Down(recovery) => recovery.as_ref().err(),
        }
    }

    /// The current bytes of its write-ahead log, including unsynced ones. Renders the whole file.
    pub fn disk_bytes(self) -> Vec<u8> {
        self.member.disk.bytes()
    }

    /// The leader as far as it knows.
    pub fn leader(self) -> Option<NodeId> {
        self.raft().and_then(RaftNode::leader)
    }

    /// Its term and vote on disk.
    pub fn durable_hard_state(self) -> HardState {
        match self.raft() {
            Some(raft) => raft.durable_hard_state(),
            None => self.hard_state(),
        }
    }

    /// The last entry of its log that is synced.
    pub fn durable_index(self) -> Index {
        match self.raft() {
            Some(raft) => raft.durable_index(),
            None => self.log().last_index(),
        }
    }

    /// The highest index it knows to be committed; 0 while it is down.
    pub fn commit_index(self) -> Index {
        self.raft().map(RaftNode::commit_index).unwrap_or_default()
    }

    /// The highest index it has applied; 0 while it is down.
    pub fn applied_index(self) -> Index {
        self.raft().map(RaftNode::applied_index).unwrap_or_default()
    }

    /// Its store; empty while it is down.
    pub fn store(self) -> &'a Store {
        self.member.running().map_or(&EMPTY_STORE, |running| &running.server.store)
    }

    /// The votes counted in the election that it is running or has won.
    pub fn votes(self) -> NodeSet {
        self.raft().map(RaftNode::votes).unwrap_or_default()
    }

    /// Its quorum size, which can be below a majority if a rule is off; `None` while it is down.
    pub fn quorum(self) -> Option<usize> {
        self.raft().map(RaftNode::quorum)
    }

    /// Its `matchIndex` for a member; 0 unless it is a leader.
    pub fn match_index(self, member: NodeId) -> Index {
        self.progress(member).map(|progress| progress.match_index).unwrap_or_default()
    }

    /// Its `nextIndex` for a member; 0 unless it is a leader.
    pub fn next_index(self, member: NodeId) -> Index {
        self.progress(member).map(|progress| progress.next_index).unwrap_or_default()
    }

    /// A leader's replication progress for `member`. The leader's entry for itself tracks its own disk.
    pub fn progress(self, member: NodeId) -> Option<&'a Progress> {
        self.raft().and_then(|node| node.progress(member))
    }

    /// See [`RaftNode::ticks_since_heartbeat`]; `None` unless it is a leader.
    pub fn ticks_since_heartbeat(self) -> Option<u64> {
        self.raft().and_then(RaftNode::ticks_since_heartbeat)
    }

    /// Its election timer, if one is running.
    pub fn election_timer(self) -> Option<ElectionTimer> {
        self.raft().and_then(RaftNode::election_timer)
    }

    /// The rate of its own clock, in thousandths of the global clock's; 0 if it is stopped.
    pub fn clock_rate(self) -> u64 {
        self.member.clock.rate
    }

    /// The total number of local ticks that the node has run, across restarts.
    #[doc(hidden)]
    pub fn local_ticks(self) -> u64 {
        self.member.local_ticks
    }

    /// When its clock was last out of step, up to the current tick `now`.
    pub(crate) fn clock_faults(self, now: Tick) -> ClockFaults {
        self.member.clock_faults_at(now)
    }

    /// Returns how many global ticks it takes for `local_ticks` to pass, or `None` if the node's clock is stopped.
    pub(crate) fn global_ticks(self, local_ticks: u64) -> Option<u64> {
        self.member.clock.global_ticks(local_ticks)
    }

    /// The length of its log file, in bytes.
    pub fn disk_len(self) -> u64 {
        self.member.disk.written()
    }

    /// The synced length of its log file, in bytes.
    pub fn disk_synced(self) -> u64 {
        self.member.disk.synced()
    }

    /// Whether the entry at `index` is on disk, and a later record in the file shows that it was synced. Recovery can
    /// then tell corruption of the entry from a torn write. Reads the whole file.
    pub(crate) fn is_provably_synced(self, index: Index) -> bool {
        let disk = &self.member.disk;
        disk.record_of(index).is_some_and(|record| record.start < disk.proven())
    }

    /// Whether syncing is switched on for its disk.
    pub fn syncs(self) -> bool {
        self.member.syncs
    }

    /// The number of unsynced saves.
    pub fn saves_pending(self) -> usize {
        self.member.running().map_or(0, |running| running.pending_syncs.len())
    }

    /// Whether a save is not synced yet.
    #[cfg(feature = "tui")]
    pub(crate) fn is_save_pending(self, save: crate::raft::node::SaveNumber) -> bool {
        let running = self.member.running();
        running.is_some_and(|running| running.pending_syncs.iter().any(|sync| sync.save == save))
    }

    /// The number of outgoing messages that wait for a sync.
    pub fn messages_waiting(self) -> usize {
        self.member.running().map_or(0, |running| running.server.outbox().len())
    }

    /// The outgoing messages that wait for a sync, oldest first.
    pub(crate) fn outbox(self) -> impl Iterator<Item = &'a Envelope> {
        let waiting = self.member.running().into_iter().flat_map(|running| running.server.outbox());
        waiting.map(|outgoing| &outgoing.envelope)
    }

    /// The crash that is scheduled for a later write or send, if any.
    pub fn scheduled_crash(self) -> Option<ArmedCrash> {
        self.member.armed_crash
    }

    /// The fixed election timeout in ticks, if one was set.
    pub fn forced_timeout(self) -> Option<u64> {
        self.member.forced_timeout
    }

    /// The number of clients that wait for a leadership transfer.
    pub fn transfers_waiting(self) -> usize {
        self.member.running().map_or(0, |running| running.server.transfers_waiting())
    }

    /// Returns the unanswered requests, each with the index of its entry. The index is `None` for a request that is
    /// queued because the process is paused.
    pub fn waiting(self) -> impl Iterator<Item = (RequestId, Option<Index>)> + use<'a> {
        self.member.running().into_iter().flat_map(|running| {
            let appended =
                running.server.waiting().map(|client| (client.request, Some(client.index)));
            let queued = running.queued_requests.iter().map(|(id, _)| (*id, None));
            appended.chain(queued)
        })
    }

    /// The reads that wait until the node has confirmed its leadership.
    pub fn reads(self) -> impl Iterator<Item = RequestId> + use<'a> {
        let running = self.member.running().into_iter();
        running.flat_map(|running| running.server.reads().map(|(request, _)| *request))
    }

    /// What one of [`Self::reads`] is waiting for.
    pub(crate) fn read_hold(self, request: RequestId) -> Option<ReadHold> {
        let raft = self.raft()?;
        let at_leader = || raft.read_hold(self.reads().position(|read| read == request)?);
        raft.follower_read_hold(request).or_else(at_leader)
    }
}
