//! The state hash: equal for clusters that will behave alike from here on, whatever led to them.
//!
//! In it: of each server what [`crate::node::digest`] says (terms, votes, logs, role, progress, commit and applied
//! index, saves under way), the keys and values of its store, what its disk would give back now and once all is synced,
//! messages and clients that wait at it, whether it is down, paused or about to crash; of the links cuts, holds,
//! losses; the messages in flight; settings and rules. While clocks may run also timers, due ticks, the order of
//! sending, the rng and the client load.
//!
//! Not in it: the numbers of events, messages, requests, saves and lives, the tick, the trace, the work done; what
//! only observers remember, such as whoever led a term that is over; and where in a disk's file a record lies, which
//! only `rot` and the tears of a single save could tell. While clocks stand, messages in flight are a bag: any of
//! them may be next. Invariants about the past are judged on each transition, by whoever walks from state to state; a
//! first violation is found all the same, since it happens on a transition from a state that is visited.

use super::action::Traffic;
use super::cluster::Cluster;
use super::member::{Member, Process, Running};
use super::network::Network;
use super::settings::Setup;
use crate::hash::{hash_of, hash_with};
use crate::ids::{NODES_MAX, NodeId, NodeSet, Tick};
use crate::node::{Clocks, Digest};
use crate::storage::{MemDisk, Recovered, StorageError};
use crate::transport::InFlight;
use std::borrow::Cow;

/// What tells whether two states are the same, as far as the future goes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct FutureHash(pub u64);

/// A cluster as what its servers are, and arrows between them: messages, cuts and the like, each known by a number. So
/// its hash under other names takes no second look at the cluster.
struct Sketch<'a> {
    members: Vec<(NodeId, Cow<'a, Digest>)>,
    arrows: Vec<Arrow>,
    /// What is about no server.
    rest: u64,
}

struct Arrow {
    from: NodeId,
    to: NodeId,
    says: u64,
}

/// For each server, by its number, the name it goes by. The first is nobody's.
type Names = [u64; PLACES];

/// A power of two, so that a mask keeps an index within bounds.
const PLACES: usize = 128;
const _: () = assert!(NODES_MAX < PLACES as u64, "every server needs a place of its own");
const OWN_NAMES: Names = {
    let (mut names, mut node) = ([0; PLACES], 0);
    while node < PLACES {
        names[node] = node as u64;
        node += 1;
    }
    names
};

/// Any server, as an end of an arrow.
const ANYBODY: NodeId = NodeId(0);

impl Cluster {
    /// The hash of the state. [`Clocks::Stand`]: of what matters where everything is done by hand from now on.
    pub fn state_hash(&self, clocks: Clocks) -> FutureHash {
        self.sketch(clocks).hash(&OWN_NAMES)
    }

    /// The same, where it does not matter which of the nodes `alike` is which: states that differ only in that have
    /// the same hash, nearly always. Clocks must stand, since every node has a generator of its own.
    pub fn state_hash_among(&self, alike: NodeSet) -> FutureHash {
        let sketch = self.sketch(Clocks::Stand);
        // Where the members have changed, logs name servers.
        let alike = if self.changes_members { NodeSet::EMPTY } else { alike };
        let alike = self.members.nodes().and(alike);
        // First nobody knows who the others are, and then what each of them is like.
        let (mut names, mut likes) = (OWN_NAMES, [0; PLACES]);
        let mut order: Vec<_> = alike.iter().map(|node| (0, place(node))).collect();
        for _ in 0..2 {
            for (rank, node) in &order {
                names[*node] = *rank;
            }
            sketch.find_likes(&names, &mut likes);
            for (rank, node) in &mut order {
                *rank = likes[*node] | 1 << 63;
            }
            order.sort_unstable();
            if order.windows(2).all(|pair| pair[0].0 < pair[1].0) {
                break;
            }
        }
        for ((_, node), name) in order.into_iter().zip(alike.iter()) {
            names[node] = name.0;
        }
        sketch.hash(&names)
    }

    /// Computes what the hashes will need of long logs and large stores, which copies share: as many parts of some
    /// hundred entries as are `left`, which it counts down. Tells whether that was all.
    pub fn hash_ahead(&self, left: &mut usize) -> bool {
        self.members.values().all(|member| match &member.process {
            Process::Down(Ok(found)) => found.log.hash_ahead(left),
            Process::Down(Err(_)) => true,
            Process::Up(running) => {
                let server = &running.server;
                let on_disk = member.is_disk_told().then(|| member.disk.saved()).flatten();
                server.node.log().hash_ahead(left)
                    && server.store.hash_ahead(left)
                    && on_disk.is_none_or(|found| found.log.hash_ahead(left))
            }
        })
    }

    fn sketch(&self, clocks: Clocks) -> Sketch<'_> {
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
            changes_members: _,
            removed,
        } = self;
        // The others are where a run begins: what has become of them is in its members and its network.
        let Setup {
            node,
            nodes: _,
            seed: _,
            network: _,
            sync_ticks: _,
            rules: _,
            disk_flaw: _,
            presets: _,
        } = &**setup;
        // Room for every message, and for the links of a server that was cut off.
        let mut arrows = Vec::with_capacity(network.flights.len() + 2 * members.nodes().len());
        let links = network.sketch(clocks, *now, &mut arrows);
        let time = (clocks == Clocks::Run).then_some((phase, load));
        let members = members.values().map(|member| (member.id, member.digest(clocks, *now)));
        Sketch {
            members: members.collect(),
            arrows,
            rest: hash_of((links, sync_ticks, node, rules, time, removed)),
        }
    }
}

impl Sketch<'_> {
    /// The hash of it all, under these names.
    fn hash(&self, names: &Names) -> FutureHash {
        let name = |node| names[place(node)];
        let member = |(id, digest): &(NodeId, Cow<'_, Digest>)| {
            hash_with(digest.number(name), [name(*id), 0])
        };
        let arrow = |Arrow { from, to, says }: &Arrow| hash_with(*says, [name(*from), name(*to)]);
        let all = self.members.iter().map(member).chain(self.arrows.iter().map(arrow));
        FutureHash(all.fold(self.rest, u64::wrapping_add))
    }

    /// Finds what each server is like, given names that say so of the others.
    fn find_likes(&self, names: &Names, likes: &mut Names) {
        let name = |node| names[place(node)];
        for (id, digest) in &self.members {
            likes[place(*id)] = digest.number(name);
        }
        // Likes only put servers in an order, so a product mixes well enough.
        for Arrow { from, to, says } in &self.arrows {
            for (end, other, says) in [(from, to, *says), (to, from, says.swap_bytes())] {
                let seen = says.wrapping_mul(name(*other).wrapping_add(1));
                likes[place(*end)] = likes[place(*end)].wrapping_add(seen);
            }
        }
    }
}

fn place(node: NodeId) -> usize {
    usize::try_from(node.0).unwrap_or_default() % PLACES
}

impl Member {
    fn digest(&self, clocks: Clocks, now: Tick) -> Cow<'_, Digest> {
        match clocks {
            Clocks::Stand => Cow::Borrowed(self.digest.get(|| self.new_digest(clocks, now))),
            Clocks::Run => Cow::Owned(self.new_digest(clocks, now)),
        }
    }

    fn new_digest(&self, clocks: Clocks, now: Tick) -> Digest {
        let Self {
            id: _,
            began_with,
            behaviour,
            flow,
            has_lost_disk,
            life,
            process,
            disk,
            damage_rng,
            rng,
            forced_timeout,
            clock,
            syncs,
            armed,
            digest: _,
        } = self;
        let mut digest = Digest::new(clocks);
        digest.take((syncs, armed, disk.is_outside_model(), behaviour));
        if let Some(flow) = flow {
            digest.take(flow);
        }
        if *has_lost_disk {
            digest.take(began_with.voters.len());
        }
        match process {
            Process::Down(found) => take_reading(found.as_deref(), &mut digest),
            Process::Up(running) => {
                let Running { server, pending, paused, stalled } = running;
                server.digest(&mut digest);
                digest.take((paused, stalled.len()));
                for (_, request) in stalled {
                    digest.take(request);
                }
                if digest.clocks_run() {
                    let due = pending.iter().map(|save| save.due.0.saturating_sub(now.0));
                    due.for_each(|due| digest.take(due));
                }
                if self.is_disk_told() {
                    take_disk(disk, &mut digest);
                }
            }
        }
        if digest.clocks_run() {
            // What is damaged next can undo what was.
            let damage = disk.is_damaged().then_some(damage_rng);
            digest.take((clock, forced_timeout, life, rng, damage));
        }
        digest
    }

    /// Where nothing is under way, nothing is damaged and no rule was ever broken, the disk of a running server says
    /// what memory says.
    fn is_disk_told(&self) -> bool {
        self.disk.is_outside_model() || self.disk.is_damaged() || self.has_pending_sync()
    }
}

impl Network {
    /// Gives messages and links as arrows, and the hash of the rest. Messages have an order only while clocks may run.
    fn sketch(&self, clocks: Clocks, now: Tick, arrows: &mut Vec<Arrow>) -> u64 {
        // Those that are paused say so themselves.
        let Self {
            settings,
            flights,
            cut,
            isolated,
            paused: _,
            holds,
            losses,
            // No server decides anything by them.
            addresses: _,
            rng,
            undrawn,
            last: _,
            is_plain: _,
        } = self;
        for (place, (flight, said)) in flights.iter_hashed().enumerate() {
            let InFlight { number: _, envelope, sent: _, due, held, waiting: _ } = flight;
            // Also how long it has been due, where it is held up: a delay is counted from there, and so is its turn.
            let time =
                if clocks == Clocks::Run { hash_of((place, due.0.wrapping_sub(now.0))) } else { 0 };
            let says = hash_with(said, [u64::from(*held), time]);
            arrows.push(Arrow { from: envelope.from, to: envelope.to, says });
        }
        for (from, cut) in cut.iter() {
            arrows.extend(cut.iter().map(|to| Arrow { from, to, says: hash_of("cut") }));
        }
        arrows.extend(isolated.iter().map(|it| Arrow {
            from: it,
            to: it,
            says: hash_of("isolated"),
        }));
        let held = holds.iter().map(|traffic| (traffic, "held"));
        for (Traffic { link, kind }, what) in held.chain(losses.iter().map(|lost| (lost, "lost"))) {
            let (from, to) = (link.from.unwrap_or(ANYBODY), link.to.unwrap_or(ANYBODY));
            arrows.push(Arrow { from, to, says: hash_of((kind, what)) });
        }
        let draws = clocks == Clocks::Run || settings.tosses_coins();
        hash_of((settings, draws.then_some((rng, undrawn))))
    }
}

/// Takes what a disk gives back after a crash now, and after one once everything is synced.
fn take_disk(disk: &MemDisk, digest: &mut Digest) {
    let mut crashed = disk.clone();
    crashed.crash();
    for disk in [&crashed, disk] {
        match disk.saved() {
            Some(found) => take_reading(Ok(&found), digest),
            None => take_reading(disk.peek().as_ref(), digest),
        }
    }
}

fn take_reading(reading: Result<&Recovered, &StorageError>, digest: &mut Digest) {
    digest.take(reading.map(|found| (&found.log, &found.snapshot)).ok());
    digest.hard_state(reading.map(|found| found.hard_state).unwrap_or_default());
}
