//! What an observer may see of a cluster: borrowed, and as cheap as a look.
//!
//! A node that is down shows what its disk holds; what was in its memory is gone and reads as at the start.

use super::cluster::Cluster;
use super::event::{ArmedCrash, EventId, RequestId};
use super::member::{Member, Process, Running};
use super::network::Network;
use super::settings::Setup;
use super::trace::TraceHash;
use crate::ids::{Index, NodeId, NodeSet, Tick};
use crate::log::wire::members_of;
use crate::log::{Config, Entry, HardState, Members, RaftLog};
use crate::node::progress::Progress;
use crate::node::{ElectionTimer, MemberChange, RaftNode, Role, Rules};
use crate::snapshot::Snapshot;
use crate::state::Store;
use crate::storage::StorageError;
use crate::transport::{InFlight, MessageNumber};
use std::sync::LazyLock;

/// A look at a whole cluster.
#[derive(Clone, Copy, Debug)]
pub struct ClusterView<'a> {
    cluster: &'a Cluster,
}

/// A look at one of its nodes.
#[derive(Clone, Copy, Debug)]
pub struct NodeView<'a> {
    member: &'a Member,
}

/// What a node without memory has applied.
static NOTHING_APPLIED: LazyLock<Store> = LazyLock::new(Store::default);
/// What a disk that cannot be read gives.
static NO_LOG: LazyLock<RaftLog> = LazyLock::new(RaftLog::default);

impl Cluster {
    pub fn view(&self) -> ClusterView<'_> {
        ClusterView { cluster: self }
    }
}

impl<'a> ClusterView<'a> {
    /// A copy of the cluster, to see what would come of something.
    pub fn fork(self) -> Cluster {
        self.cluster.clone()
    }

    /// The world's clock.
    pub fn now(self) -> Tick {
        self.cluster.now
    }

    /// Whether a tick has begun and not ended.
    pub fn is_mid_tick(self) -> bool {
        self.cluster.is_mid_tick()
    }

    /// What it was set up with.
    pub fn setup(self) -> &'a Setup {
        &self.cluster.setup
    }

    /// Ticks that a disk takes to sync at present.
    pub fn sync_ticks(self) -> u64 {
        self.cluster.sync_ticks
    }

    /// Whether it only replays the records of server processes: nothing happens in it by itself.
    pub(crate) fn is_replay(self) -> bool {
        // A server that has just been added gets its clock stopped by the next action.
        let mut founders = self.nodes().filter(|node| node.id().0 <= self.setup().nodes);
        self.sync_ticks() == super::bounds::NEVER && founders.all(|node| node.clock_rate() == 0)
    }

    /// What to call a server that stands still. A record cannot tell whether its process is paused or gone.
    pub(crate) fn paused_word(self) -> &'static str {
        if self.is_replay() { "silent" } else { "paused" }
    }

    /// Every how many ticks a client submits by itself; none: it does not.
    pub fn load(self) -> Option<u64> {
        self.cluster.load.map(|load| load.every)
    }

    pub fn rules(self) -> Rules {
        self.cluster.rules
    }

    pub fn node_count(self) -> usize {
        self.cluster.members.nodes().len()
    }

    /// The members that the cluster goes by: those of its leader, or else of the server with the best log that is up.
    pub fn members(self) -> Members {
        self.cluster.members()
    }

    /// Whether anybody ever asked for other members.
    pub fn has_changed_members(self) -> bool {
        self.cluster.changes_members
    }

    /// How an entry of a log changes the members, if it does. A new server does not know who they were before.
    pub fn change_by(self, entry: Entry<'_>) -> Option<MemberChange> {
        let after = members_of(entry.payload.as_bytes())?;
        let holds = |node: &NodeView<'_>| node.log().term_at(entry.index) == Some(entry.term);
        let before = self.nodes().filter(holds).map(|node| node.members_at(entry.index.prev()));
        let mut before = before.filter(|before| !before.voters.is_empty());
        MemberChange::between(before.next()?, after)
    }

    /// Whether a leader has ever appended the removal of a server.
    pub(crate) fn was_removed(self, node: NodeId) -> bool {
        self.cluster.removed.contains(node)
    }

    #[doc(hidden)]
    #[deprecated = "servers can disagree about that: count with a `Tally`"]
    pub fn voter_count(self) -> usize {
        self.members().voters.len()
    }

    /// The servers whose votes and disks count by these.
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

    /// The live leader of the highest term.
    pub fn leader(self) -> Option<NodeId> {
        self.cluster.leader()
    }

    /// Every message in flight, in the order of sending.
    pub fn flights(self) -> impl DoubleEndedIterator<Item = &'a InFlight> {
        self.cluster.network.flights.iter()
    }

    /// How many messages are in flight.
    pub fn flight_count(self) -> usize {
        self.cluster.network.flights.len()
    }

    /// The messages in flight from a place on, those that arrive by themselves first and in the order of arrival, then
    /// those that something holds up, in the order of sending.
    pub fn flights_by_arrival(self, place: usize) -> impl Iterator<Item = &'a InFlight> {
        let flights = &self.cluster.network.flights;
        let held_up_before = place.saturating_sub(flights.arrival_count());
        flights.arrivals_from(place).chain(flights.held_up().skip(held_up_before))
    }

    /// The message of that number, while it is in flight.
    pub fn flight(self, number: MessageNumber) -> Option<&'a InFlight> {
        self.cluster.network.flights.get(number)
    }

    /// The links: cuts, holds, losses.
    pub fn network(self) -> &'a Network {
        &self.cluster.network
    }

    /// How much work the run has been so far: node ticks and deliveries.
    pub fn work(self) -> u64 {
        self.cluster.work
    }

    /// About the memory that a copy has for itself once all nodes have gone on, in bytes; the rest is shared.
    pub fn own_bytes(self) -> usize {
        let members = self.cluster.members.values().map(|member| {
            let log = member.running().map_or(0, |running| running.server.node.log().own_bytes());
            size_of::<Member>() + size_of::<Running>() + log + member.disk.own_bytes()
        });
        members.sum::<usize>() + self.flight_count() * size_of::<InFlight>()
    }

    /// The number of the request that was made last.
    pub fn last_request(self) -> RequestId {
        self.cluster.last_request()
    }

    pub fn last_event(self) -> EventId {
        self.cluster.trace.last
    }

    /// The hash of everything that happened so far.
    pub fn trace_hash(self) -> TraceHash {
        self.cluster.trace_hash()
    }
}

impl<'a> NodeView<'a> {
    pub fn id(self) -> NodeId {
        self.member.id
    }

    /// How many processes have run from its disk, the present one included.
    pub fn life(self) -> u64 {
        self.member.life
    }

    /// Whether its process runs, or stands still.
    pub fn is_up(self) -> bool {
        self.member.is_up()
    }

    /// Whether its process stands still.
    pub fn is_paused(self) -> bool {
        self.member.running().is_some_and(|running| running.paused)
    }

    /// The machine itself, while it is up.
    pub fn raft(self) -> Option<&'a RaftNode> {
        self.member.running().map(|running| &running.server.node)
    }

    /// The members that it goes by; while it is down, by what its disk holds.
    pub fn members(self) -> Members {
        let held = || self.members_at(self.log().last_index());
        self.raft().map_or_else(held, RaftNode::members)
    }

    /// The members by its log as far as an index.
    pub fn members_at(self, index: Index) -> Members {
        if let Some(raft) = self.raft() {
            return raft.members_at(index);
        }
        let entries = self.log().iter_from(self.log().first_index());
        let entries = entries.take_while(|entry| entry.index <= index);
        let said = entries.filter_map(|entry| members_of(entry.payload.as_bytes())).last();
        let before = || self.snapshot().map(|snapshot| snapshot.members);
        said.or_else(before).unwrap_or(self.member.began_with.into())
    }

    /// The entry that changes the members last, while the node does not know it to be committed.
    pub fn pending_change(self) -> Option<Index> {
        self.raft()?.pending_change()
    }

    /// What it is; none while it is down.
    pub fn role(self) -> Option<Role> {
        self.raft().map(RaftNode::role)
    }

    /// Term and vote; of a node that is down, as its disk holds them.
    pub fn hard_state(self) -> HardState {
        match &self.member.process {
            Process::Up(running) => running.server.node.hard_state(),
            Process::Down(disk) => disk.as_ref().map(|disk| disk.hard_state).unwrap_or_default(),
        }
    }

    /// The log; of a node that is down, as its disk holds it.
    pub fn log(self) -> &'a RaftLog {
        match &self.member.process {
            Process::Up(running) => running.server.node.log(),
            Process::Down(disk) => disk.as_ref().map_or(&NO_LOG, |disk| &disk.log),
        }
    }

    /// The snapshot behind which its log begins; of a node that is down, as its disk holds it.
    pub fn snapshot(self) -> Option<&'a Snapshot> {
        match &self.member.process {
            Process::Up(running) => running.server.node.snapshot(),
            Process::Down(disk) => disk.as_ref().ok()?.snapshot.as_ref(),
        }
        .map(AsRef::as_ref)
    }

    /// Why the disk of a node that is down cannot be read.
    pub fn damage(self) -> Option<&'a StorageError> {
        match &self.member.process {
            Process::Up(_) => None,
            Process::Down(disk) => disk.as_ref().err(),
        }
    }

    /// The bytes of its write-ahead log as they are now, what is not synced yet included. Renders the whole file.
    pub fn disk_bytes(self) -> Vec<u8> {
        self.member.disk.bytes()
    }

    /// The leader as far as it knows.
    pub fn leader(self) -> Option<NodeId> {
        self.raft().and_then(RaftNode::leader)
    }

    /// Term and vote as its disk has them.
    pub fn durable_hard_state(self) -> HardState {
        self.raft().map_or_else(|| self.hard_state(), RaftNode::durable_hard_state)
    }

    /// The last entry of its log that is synced.
    pub fn durable_index(self) -> Index {
        self.raft().map_or_else(|| self.log().last_index(), RaftNode::durable_index)
    }

    /// The highest index it knows to be committed; 0 while it is down.
    pub fn commit_index(self) -> Index {
        self.raft().map(RaftNode::commit_index).unwrap_or_default()
    }

    /// The highest index it has applied; 0 while it is down.
    pub fn applied_index(self) -> Index {
        self.raft().map(RaftNode::applied_index).unwrap_or_default()
    }

    /// What it has applied; nothing while it is down.
    pub fn store(self) -> &'a Store {
        self.member.running().map_or(&NOTHING_APPLIED, |running| &running.server.store)
    }

    /// The votes counted in the campaign it is in or won.
    pub fn votes(self) -> NodeSet {
        self.raft().map(RaftNode::votes).unwrap_or_default()
    }

    /// How many it takes for a quorum, less than a majority where a rule is off; nothing while it is down.
    pub fn quorum(self) -> Option<usize> {
        self.raft().map(RaftNode::quorum)
    }

    /// What it knows a member to hold (`matchIndex`); 0 where it does not lead.
    pub fn match_index(self, member: NodeId) -> Index {
        let progress = self.raft().and_then(|node| node.progress(member));
        progress.map(|progress| progress.match_index).unwrap_or_default()
    }

    /// The next entry it will send a member (`nextIndex`); 0 where it does not lead.
    pub fn next_index(self, member: NodeId) -> Index {
        let progress = self.raft().and_then(|node| node.progress(member));
        progress.map(|progress| progress.next_index).unwrap_or_default()
    }

    /// What it knows of a member while it leads; of itself, what its own disk has.
    pub fn progress(self, member: NodeId) -> Option<&'a Progress> {
        self.raft().and_then(|node| node.progress(member))
    }

    /// Ticks since its last heartbeats; none where it does not lead.
    pub fn silent_ticks(self) -> Option<u64> {
        self.raft().and_then(RaftNode::silent_ticks)
    }

    /// Its election timer, where one runs.
    pub fn election_timer(self) -> Option<ElectionTimer> {
        self.raft().and_then(RaftNode::election_timer)
    }

    /// The rate of its own clock, in thousandths.
    pub fn clock_rate(self) -> u64 {
        self.member.clock.rate
    }

    /// How long the file on its disk is, in bytes.
    pub fn disk_len(self) -> u64 {
        self.member.disk.written()
    }

    /// How much of that file survives any crash, in bytes.
    pub fn disk_synced(self) -> u64 {
        self.member.disk.synced()
    }

    /// Whether its disk has an entry, and later bytes prove that it was synced. Reads the whole file.
    pub(crate) fn is_proven(self, index: Index) -> bool {
        let disk = &self.member.disk;
        disk.record_of(index).is_some_and(|record| record.start < disk.proven())
    }

    /// Whether its disk syncs.
    pub fn syncs(self) -> bool {
        self.member.syncs
    }

    /// How many saves wait for its disk.
    pub fn saves_pending(self) -> usize {
        self.member.running().map_or(0, |running| running.pending.len())
    }

    /// How many messages wait for its disk.
    pub fn messages_waiting(self) -> usize {
        self.member.running().map_or(0, |running| running.server.outbox().len())
    }

    /// A crash that waits for its moment.
    pub fn armed(self) -> Option<ArmedCrash> {
        self.member.armed
    }

    /// A timeout that was set in the place of chance, in ticks.
    pub fn forced_timeout(self) -> Option<u64> {
        self.member.forced_timeout
    }

    /// How many clients wait at it for leadership to reach another server.
    pub fn transfers_waiting(self) -> usize {
        self.member.running().map_or(0, |running| running.server.transfers_waiting())
    }

    /// The requests that wait at it, and for which entry; none: for the process to go on.
    pub fn waiting(self) -> impl Iterator<Item = (RequestId, Option<Index>)> + use<'a> {
        self.member.waiting()
    }

    /// The reads that wait at it for the proof that it still leads.
    pub fn reads(self) -> impl Iterator<Item = RequestId> + use<'a> {
        let running = self.member.running().into_iter();
        running.flat_map(|running| running.server.reads().map(|(request, _)| *request))
    }
}
