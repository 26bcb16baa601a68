//! State hash: equal for clusters that will behave alike from now on, regardless of their history.
//!
//! For each server it covers the [`crate::raft::node::digest`] (term, vote, log, role, progress, commit and applied index,
//! pending saves), the store, what the disk would recover now and after a full sync, waiting messages and clients, and
//! whether it is down, paused or armed to crash. It also covers cuts, holds, losses, messages in flight, settings and
//! rules. If clocks run, it adds timers, due ticks, send order, the rng and the client load.
//!
//! It omits the ids of events, messages, requests and saves, as well as the tick, the trace and the work counter. It
//! also omits history that only observers keep, such as the leaders of past terms, and the file offsets of records,
//! which matter only to `rot` and `tear`. If clocks are stopped, it omits restart counts and the order of the messages
//! in flight, since any of them may be delivered next.
//!
//! A search still finds the first violation although history is omitted. Invariants about the past are checked on every
//! transition, and the first violation occurs on a transition out of a visited state.

use super::action::MessageFilter;
use super::cluster::Cluster;
use super::member::{Process, Running, SimMember};
use super::network::Network;
use super::settings::Setup;
use crate::raft::hash::{hash_of, hash_with};
use crate::raft::ids::{NODES_MAX, NodeId, NodeSet, Tick};
use crate::raft::node::{Clocks, Digest};
use crate::raft::storage::{MemDisk, Recovered, StorageError};
use crate::raft::transport::InFlight;
use std::borrow::Cow;

/// A state hash: equal for states that have the same future.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct StateHash(pub u64);

/// A cluster as a graph: servers are vertices; messages, cuts and the like are edges, each reduced to a hash. It can be
/// hashed under a renaming of the servers without reading the cluster again.
struct ClusterGraph<'a> {
    members: Vec<(NodeId, Cow<'a, Digest>)>,
    edges: Vec<Edge>,
    /// The hash of everything that is not tied to a server.
    global_hash: u64,
}

struct Edge {
    from: NodeId,
    to: NodeId,
    /// The hash of the message, cut or filter, without its ends.
    label: u64,
}

/// A renaming of the servers, indexed by node id. Index 0 belongs to [`ANY_NODE`].
type Renaming = [u64; SLOTS];

/// The length of [`Renaming`]. A power of two, so that a mask keeps an index within bounds.
const SLOTS: usize = 128;
const _: () = assert!(NODES_MAX < SLOTS as u64, "every server needs a slot of its own");

/// The renaming that changes nothing.
const IDENTITY: Renaming = {
    let mut renaming = [0; SLOTS];
    let mut node = 0;
    while node < SLOTS {
        renaming[node] = node as u64;
        node += 1;
    }
    renaming
};

/// [`Cluster::state_hash_among`] uses ranks as temporary node ids. This bit keeps them distinct from real ids.
const RANK_BIT: u64 = 1 << 63;

/// The maximum number of passes in which the servers are ranked; a pass without ties is the last.
const RANKING_PASSES: usize = 2;

/// The end of an edge whose filter matches any sender, or any receiver.
const ANY_NODE: NodeId = NodeId(0);

impl Cluster {
    /// The state hash. With [`Clocks::Stand`], it covers only what matters if no more time passes.
    pub fn state_hash(&self, clocks: Clocks) -> StateHash {
        self.graph(clocks).hash(&IDENTITY)
    }

    /// Returns the state hash with symmetry reduction: states that differ only by a permutation of the nodes in `alike`
    /// nearly always hash the same. It ignores timers, because each node has its own generator for them, which would
    /// break the symmetry.
    pub fn state_hash_among(&self, alike: NodeSet) -> StateHash {
        let graph = self.graph(Clocks::Stand);
        // After a membership change, log entries name servers, which breaks the symmetry.
        let symmetric = if self.has_changed_members {
            NodeSet::EMPTY
        } else {
            self.members.nodes().intersection(alike)
        };
        // Rank the servers by signature, a hash of a server's state and edges. In the first pass, the symmetric servers
        // all have the same name; in the next, each is named by its signature from the pass before.
        let mut renaming = IDENTITY;
        let mut signatures = [0; SLOTS];
        // Pairs of rank and slot. All ranks start equal.
        let mut ranking: Vec<_> = symmetric.iter().map(|node| (0, slot(node))).collect();
        for _ in 0..RANKING_PASSES {
            for (rank, slot) in &ranking {
                renaming[*slot] = *rank;
            }
            graph.compute_signatures(&renaming, &mut signatures);
            for (rank, slot) in &mut ranking {
                *rank = signatures[*slot] | RANK_BIT;
            }
            ranking.sort_unstable();
            let has_ties = ranking.windows(2).any(|pair| pair[0].0 == pair[1].0);
            if !has_ties {
                break;
            }
        }
        // Reassign the symmetric servers' ids in order of rank, which gives a canonical naming.
        for ((_, slot), name) in ranking.into_iter().zip(symmetric.iter()) {
            renaming[slot] = name.0;
        }
        graph.hash(&renaming)
    }

    /// Precomputes the hashes of long logs and large stores, which are cached and shared between clones. Each hashed
    /// chunk (a few hundred entries) decrements `chunks_left`, and the work stops at 0. Returns whether everything is
    /// hashed.
    pub fn hash_ahead(&self, chunks_left: &mut usize) -> bool {
        self.members.values().all(|member| match &member.process {
            Process::Down(Ok(recovered)) => recovered.log.hash_ahead(chunks_left),
            Process::Down(Err(_)) => true,
            Process::Up(running) => {
                let server = &running.server;
                let on_disk = if member.disk_may_differ() { member.disk.saved() } else { None };
                server.node.log().hash_ahead(chunks_left)
                    && server.store.hash_ahead(chunks_left)
                    && on_disk.is_none_or(|recovered| recovered.log.hash_ahead(chunks_left))
            }
        })
    }

    fn graph(&self, clocks: Clocks) -> ClusterGraph<'_> {
        let Self {
            setup,
            members,
            network,
            now,
            phase,
            load,
            sync_ticks,
            rules,
            trace: _,
            last_request: _,
            work: _,
            has_changed_members: _,
            removed,
        } = self;
        // The other fields are initial values; the members and the network hold the current ones.
        let Setup {
            node: node_settings,
            nodes: _,
            seed: _,
            network: _,
            sync_ticks: _,
            rules: _,
            disk_flaw: _,
            presets: _,
        } = &**setup;
        // Reserve space for every message, and for the links of a server that was cut off.
        let mut edges = Vec::with_capacity(network.flights.len() + 2 * members.nodes().len());
        let network_hash = network.add_edges(clocks, *now, &mut edges);
        let clock_state = if clocks == Clocks::Run { Some((phase, load)) } else { None };
        let digests = members.values().map(|member| (member.id, member.digest(clocks, *now)));
        ClusterGraph {
            members: digests.collect(),
            edges,
            global_hash: hash_of((
                network_hash,
                sync_ticks,
                node_settings,
                rules,
                clock_state,
                removed,
            )),
        }
    }
}

impl ClusterGraph<'_> {
    /// The hash of the graph under a renaming.
    fn hash(&self, renaming: &Renaming) -> StateHash {
        let rename = |node| renaming[slot(node)];
        // A sum does not depend on the order of servers and edges.
        let mut sum = self.global_hash;
        for (id, digest) in &self.members {
            sum = sum.wrapping_add(hash_with(digest.finish_with(rename), [rename(*id), 0]));
        }
        for Edge { from, to, label } in &self.edges {
            sum = sum.wrapping_add(hash_with(*label, [rename(*from), rename(*to)]));
        }
        StateHash(sum)
    }

    /// Computes each server's signature from its state and edges, with the other servers labelled by `renaming`.
    fn compute_signatures(&self, renaming: &Renaming, signatures: &mut [u64; SLOTS]) {
        let rename = |node| renaming[slot(node)];
        for (id, digest) in &self.members {
            signatures[slot(*id)] = digest.finish_with(rename);
        }
        let mut add_edge_end = |node: NodeId, peer: NodeId, label: u64| {
            // Signatures only order the servers, so a product mixes well enough.
            let product = label.wrapping_mul(rename(peer).wrapping_add(1));
            signatures[slot(node)] = signatures[slot(node)].wrapping_add(product);
        };
        for &Edge { from, to, label } in &self.edges {
            add_edge_end(from, to, label);
            // A different label tells the receiving end from the sending one.
            add_edge_end(to, from, label.swap_bytes());
        }
    }
}

/// A node's index in [`Renaming`].
fn slot(node: NodeId) -> usize {
    usize::try_from(node.0).unwrap_or_default() % SLOTS
}

impl SimMember {
    /// The hashed state of this member. It is cached if clocks are stopped, because it then does not depend on `now`.
    fn digest(&self, clocks: Clocks, now: Tick) -> Cow<'_, Digest> {
        match clocks {
            Clocks::Stand => {
                Cow::Borrowed(self.digest.get_or_init(|| self.new_digest(clocks, now)))
            }
            Clocks::Run => Cow::Owned(self.new_digest(clocks, now)),
        }
    }

    fn new_digest(&self, clocks: Clocks, now: Tick) -> Digest {
        let Self {
            id: _,
            removals: _,
            initial_config,
            behaviour,
            flow_limits,
            has_lost_disk,
            life,
            process,
            disk,
            damage_rng,
            rng,
            forced_timeout,
            clock,
            local_ticks: _,
            clock_faults: _,
            syncs,
            armed_crash,
            digest: _,
        } = self;
        let mut digest = Digest::new(clocks);
        digest.write((syncs, armed_crash, disk.is_outside_model(), behaviour));
        if let Some(flow_limits) = flow_limits {
            digest.write(flow_limits);
        }
        if *has_lost_disk {
            digest.write(initial_config.voters.len());
        }
        match process {
            Process::Down(recovered) => hash_recovered(recovered.as_deref(), &mut digest),
            Process::Up(running) => {
                let Running { server, pending_syncs, paused, queued_requests } = running;
                server.digest(&mut digest);
                digest.write((paused, queued_requests.len()));
                for (_, request) in queued_requests {
                    digest.write(request);
                }
                if digest.clocks_run() {
                    for sync in pending_syncs {
                        digest.write(sync.due.0.saturating_sub(now.0));
                    }
                }
                if self.disk_may_differ() {
                    hash_disk(disk, &mut digest);
                }
            }
        }
        if digest.clocks_run() {
            // A second corruption at the same place can undo the first. So on a damaged disk, the generator that picks
            // the place affects the future.
            let damage_rng = if disk.is_damaged() { Some(damage_rng) } else { None };
            digest.write((clock, forced_timeout, life, rng, damage_rng));
        }
        digest
    }

    /// Whether the disk may differ from the running server's memory, and so must be hashed too. That is possible if a
    /// save is pending, the disk is corrupt, or a rule was ever off.
    fn disk_may_differ(&self) -> bool {
        self.disk.is_outside_model() || self.disk.is_damaged() || self.has_pending_sync()
    }
}

impl Network {
    /// Adds messages and links as edges, and returns the hash of the rest. Message order counts only if clocks run.
    fn add_edges(&self, clocks: Clocks, now: Tick, edges: &mut Vec<Edge>) -> u64 {
        // `paused` is covered by the members' digests, and `latencies` by `slow_links`.
        let Self {
            settings,
            flights,
            cuts,
            isolated,
            paused: _,
            holds,
            losses,
            latencies: _,
            // No server's decisions depend on addresses, or on what its clients hear.
            dropped_answers: _,
            addresses: _,
            rng,
            skipped_draws,
            last_number: _,
            is_fault_free: _,
        } = self;
        for (position, (flight, content_hash)) in flights.iter_hashed().enumerate() {
            let InFlight { number: _, envelope, sent: _, due, held, waiting: _ } = flight;
            // Wrap instead of saturating, so that held messages that are overdue by different amounts hash differently.
            // Both the delivery order and any further delay depend on the due tick.
            let timing = if clocks == Clocks::Run {
                hash_of((position, due.0.wrapping_sub(now.0)))
            } else {
                0
            };
            let label = hash_with(content_hash, [u64::from(*held), timing]);
            edges.push(Edge { from: envelope.from, to: envelope.to, label });
        }
        for (from, unreachable) in cuts.iter() {
            for to in unreachable.iter() {
                edges.push(Edge { from, to, label: hash_of("cut") });
            }
        }
        for (from, to, ticks) in self.slow_links() {
            edges.push(Edge { from, to, label: hash_of(("latency", ticks)) });
        }
        for node in isolated.iter() {
            edges.push(Edge { from: node, to: node, label: hash_of("isolated") });
        }
        for filter in holds {
            edges.push(filter_edge(filter, "held"));
        }
        for filter in losses {
            edges.push(filter_edge(filter, "lost"));
        }
        let rng_matters = clocks == Clocks::Run || settings.has_random_faults();
        let rng_state = if rng_matters { Some((rng, skipped_draws)) } else { None };
        hash_of((settings, rng_state))
    }
}

/// The edge for a filter. `effect` says what happens to the messages that match it.
fn filter_edge(filter: &MessageFilter, effect: &str) -> Edge {
    Edge {
        from: filter.link.from.unwrap_or(ANY_NODE),
        to: filter.link.to.unwrap_or(ANY_NODE),
        label: hash_of((filter.kind, effect)),
    }
}

/// Hashes what the disk would recover after a crash now, and after a crash once everything is synced.
fn hash_disk(disk: &MemDisk, digest: &mut Digest) {
    let mut crashed = disk.clone();
    crashed.crash();
    for disk in [&crashed, disk] {
        match disk.saved() {
            Some(recovered) => hash_recovered(Ok(&recovered), digest),
            None => hash_recovered(disk.peek().as_ref(), digest),
        }
    }
}

fn hash_recovered(recovery: Result<&Recovered, &StorageError>, digest: &mut Digest) {
    let recovered = recovery.ok();
    digest.write(recovered.map(|recovered| (&recovered.log, &recovered.snapshot)));
    digest.hard_state(recovered.map(|recovered| recovered.hard_state).unwrap_or_default());
}
