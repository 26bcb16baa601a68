//! Manages a server's connections to its peers: dials them, numbers messages, and replaces silent connections.
//!
//! Messages to a peer without a connection are dropped, as Raft allows. They are still numbered, so that a replay can
//! tell which ones arrived. [`admission`] decides which peers may connect. A *life* lasts from one start of a server to
//! the next.

mod admission;

use super::connection::{Inbound, Outbound};
use super::dialer::Dialer;
use super::directory::Directory;
use super::founding::Founding;
use super::handshake::{Call, CallReply, ClusterKey, Hello, SnapshotOffer};
use super::mail::PeerMail;
use super::outage::{self, Outage};
use super::transfer::{self, TransferGuard};
use crate::raft::ids::{NODES_MAX, NodeId, NodeSet};
use crate::raft::node::{RaftNode, Role};
use crate::raft::snapshot::Snapshot;
use crate::raft::transport::{Envelope, Message};
use crate::serve::advice::LOST_MAJORITY;
use crate::serve::disk::folder::Folder;
use crate::serve::mailbox::Mailbox;
use crate::serve::replica::{Environment, Replica};
use crate::serve::socket_owner::{ClusterOwner, UntrustedListener};
use crate::serve::{Notifier, UPKEEP_PERIOD};
use crate::sim::follow::Arrival;
use crate::sim::follow::directive::Directive;
use anyhow::{Error, Result};
use mio::event::Event;
use mio::{Registry, Token};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::net::TcpStream;
use std::sync::Arc;
use std::time::{Duration, Instant};

pub use admission::PeerNotice;

/// The number of `mio` tokens reserved for links, starting at 0: two per server.
#[expect(clippy::cast_possible_truncation, reason = "it is a small number")]
pub const TOKENS: usize = 2 * NODES_MAX as usize;
/// A connection may be silent for the shortest election timeout, but at least this long.
const TIMEOUT_MIN: Duration = Duration::from_millis(500);
/// The minimum timeout for connecting. It is short because a new attempt is quicker than TCP's exponential backoff.
const CONNECT_TIMEOUT_MIN: Duration = Duration::from_millis(300);
/// A peer is reported once it has been out of reach for this many times [`Links::timeout`].
const OUTAGE_TIMEOUTS: u32 = 5;
/// About this many keepalives are sent in the time that a connection may be silent.
const KEEPALIVES_PER_TIMEOUT: u32 = 3;

#[derive(Debug)]
pub struct Links {
    pub directory: Directory,
    pub founding: Founding,
    peers: BTreeMap<NodeId, Peer>,
    /// The template for this server's hellos; `to` is set for each call.
    own_hello: Hello,
    key: ClusterKey,
    owner: ClusterOwner,
    /// How long a connection may be silent.
    timeout: Duration,
    /// The number of calls to [`Self::upkeep`], used to schedule keepalives.
    upkeeps: u32,
    /// The followers whose answers complete a majority.
    needed_followers: NodeSet,
    /// The guard of the snapshot that is being received. Replacing it cancels that transfer.
    receiving: TransferGuard,
    registry: Registry,
    mailbox: Mailbox<PeerMail>,
    notifier: Notifier,
}

#[derive(Debug, Default)]
struct Peer {
    outbound: Option<Outbound>,
    inbound: Option<Inbound>,
    /// From the hello on the latest outbound connection.
    compares_stores: bool,
    is_dialing: bool,
    dial_after: Option<Instant>,
    /// The number of messages sent to this peer since this server started, including dropped ones.
    sent_count: u64,
    /// The random id of the peer's life, from its latest inbound connection.
    life_id: u64,
    last_message: LastArrival,
    last_snapshot: LastArrival,
    /// A message that was [deferred](Delivery::Deferred). The connection is not read until it is delivered.
    deferred: Option<(Arrival, Envelope)>,
    /// The snapshot that is being sent to this peer.
    sending: Option<(SnapshotOffer, TransferGuard)>,
    outage: Option<Outage>,
    /// Kept so that the same warning is not repeated.
    last_warning: Option<String>,
}

/// The last message that has arrived from a peer. Ordered by life, then by number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
struct LastArrival {
    life: u64,
    number: u64,
}

/// Whether a message is handed to the node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Freshness {
    New,
    /// A late message from an older connection. It is dropped, so that a gap in the recorded numbers always means a
    /// lost message.
    Stale,
}

/// What has become of a message from a peer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Delivery {
    /// It was handled or dropped.
    Done,
    /// It is to be delivered again in the next turn of the event loop.
    Deferred,
}

#[derive(Clone, Copy)]
enum Direction {
    Outbound,
    Inbound,
}

/// Each peer has two tokens: an even one for the outbound connection, and the next for the inbound one.
fn token(peer: NodeId, direction: Direction) -> Token {
    match direction {
        Direction::Outbound => Token(2 * peer.slot()),
        Direction::Inbound => Token(2 * peer.slot() + 1),
    }
}

impl Links {
    pub fn new(
        env: &Environment,
        address: &str,
        folder: &Folder,
        registry: Registry,
        mailbox: Mailbox<PeerMail>,
    ) -> Self {
        let Environment { cluster, owner, notifier, .. } = env;
        let election_timeout_ms =
            cluster.tick_ms.saturating_mul(cluster.setup.node.election_ticks_min());
        let key = ClusterKey::of(cluster);
        let own_hello = Hello {
            from: folder.id().0,
            to: 0,
            cluster: key.checksum,
            credentials: folder.credentials().clone(),
            address: address.to_owned(),
            run: folder.run(),
            compares_stores: true,
        };
        Self {
            directory: Directory::default(),
            founding: Founding::new(cluster, folder, notifier.clone()),
            peers: BTreeMap::new(),
            own_hello,
            key,
            owner: owner.clone(),
            timeout: Duration::from_millis(election_timeout_ms).max(TIMEOUT_MIN),
            upkeeps: 0,
            needed_followers: NodeSet::EMPTY,
            receiving: TransferGuard::default(),
            registry,
            mailbox,
            notifier: notifier.clone(),
        }
    }

    /// Drops all connections and takes the new credentials, after the replica has restarted.
    pub fn restart(&mut self, folder: &Folder) {
        self.own_hello.credentials = folder.credentials().clone();
        self.own_hello.run = folder.run();
        self.peers.clear();
        self.receiving = TransferGuard::default();
    }

    pub fn id(&self) -> NodeId {
        NodeId(self.own_hello.from)
    }

    /// Returns a server's address. This server's own address is known even before it is in the directory.
    pub fn address(&self, server: NodeId) -> Option<&str> {
        match self.directory.address(server) {
            Some(address) => Some(address),
            None if server == self.id() => Some(&self.own_hello.address),
            None => None,
        }
    }

    /// How long a connection may be silent.
    pub fn timeout(&self) -> Duration {
        self.timeout
    }

    /// The peers to which there is an outbound connection.
    pub fn reachable(&self) -> NodeSet {
        self.peers_where(|peer| peer.outbound.is_some())
    }

    /// The peers that are reachable, and whose release answers a request for the hash of its store.
    pub fn comparable(&self) -> NodeSet {
        self.peers_where(|peer| peer.outbound.is_some() && peer.compares_stores)
    }

    /// This server, and the peers that it has any connection with.
    pub fn alive(&self) -> NodeSet {
        let mut alive = self.peers_where(|peer| peer.outbound.is_some() || peer.inbound.is_some());
        alive.insert(self.id());
        alive
    }

    fn peers_where(&self, matches: impl Fn(&Peer) -> bool) -> NodeSet {
        self.peers.iter().filter(|(_, peer)| matches(peer)).map(|(id, _)| *id).collect()
    }

    pub fn on_event(&mut self, event: &Event) {
        let id = NodeId::at_slot(event.token().0 / 2);
        let Some(peer) = self.peers.get_mut(&id) else { return };
        if event.token() == token(id, Direction::Inbound) {
            if let Some(inbound) = &mut peer.inbound {
                inbound.endpoint.socket.on_event(event);
            }
        } else if let Some(outbound) = &mut peer.outbound {
            outbound.endpoint.socket.on_event(event);
        }
    }

    /// Returns the next time at which a link must read or write without waiting for a socket event.
    pub fn next_work_at(&self, now: Instant) -> Option<Instant> {
        let next_work_at = |peer: &Peer| match &peer.inbound {
            Some(inbound) if inbound.endpoint.socket.is_readable && peer.deferred.is_none() => {
                Some(now)
            }
            _ => peer.outbound.as_ref()?.next_write_at(now),
        };
        self.peers.values().filter_map(next_work_at).min()
    }

    pub fn has_deferred(&self) -> bool {
        self.peers.values().any(|peer| peer.deferred.is_some())
    }

    /// Calls `deliver` for each new message that has arrived. A founder that waits for the others drops them.
    pub fn receive(
        &mut self,
        mut deliver: impl FnMut(Arrival, &Envelope) -> Result<Delivery>,
    ) -> Result<()> {
        let own_id = self.id();
        for (id, peer) in &mut self.peers {
            while let Some((arrival, envelope)) = peer.next_message(*id, own_id) {
                if self.founding.is_waiting() {
                    continue;
                }
                if deliver(arrival, &envelope)? == Delivery::Deferred {
                    peer.deferred = Some((arrival, envelope));
                    break;
                }
            }
        }
        Ok(())
    }

    /// Counts a snapshot as arrived, unless a newer transfer has replaced it.
    pub fn on_snapshot_received(&mut self, received: &transfer::ReceivedSnapshot) -> Freshness {
        let peer = self.peers.entry(received.arrival.from).or_default();
        if !received.connection.is_current() {
            return Freshness::Stale;
        }
        peer.last_snapshot.update(received.arrival)
    }

    /// Numbers the messages that the replica has made, and queues them. Nothing is written yet.
    pub fn enqueue(&mut self, replica: &mut Replica, now: Instant) {
        let spare = self.spare_followers(replica.node());
        let mut unsent = Vec::new();
        for envelope in replica.take_messages() {
            let to = envelope.to;
            let peer = self.peers.entry(to).or_default();
            peer.sent_count += 1;
            let number = peer.sent_count;
            let Some(outbound) = &mut peer.outbound else { continue };
            if let Message::InstallSnapshot(snapshot) = envelope.message {
                let offer =
                    SnapshotOffer::of(&snapshot, envelope.term, outbound.endpoint.life, number);
                let has_begun = self.send_snapshot(to, offer, snapshot);
                if !has_begun {
                    unsent.push(Directive::Unsent { to, number });
                }
            } else {
                let may_hold = spare.contains(to);
                outbound.push(number, envelope, may_hold, now);
            }
        }
        for directive in unsent {
            replica.recorder.push(&directive.into());
        }
    }

    /// Returns the followers that the leader does not need for a majority. Their appends are briefly delayed and
    /// batched, which saves them most syncs. If a needed follower falls behind a spare one, the two swap roles.
    fn spare_followers(&mut self, node: &RaftNode) -> NodeSet {
        if node.role() != Role::Leader || node.transferring().is_some() {
            return NodeSet::EMPTY;
        }
        let members = node.members();
        let mut followers_needed = members.majority();
        if members.voters.contains(node.id()) {
            followers_needed -= 1;
        }
        // The follower with the most entries is best; then one that is needed already; then the lowest number.
        let rank = |id: &NodeId| {
            let match_index = node.progress(*id).map(|progress| progress.match_index);
            (match_index, self.needed_followers.contains(*id), Reverse(*id))
        };
        let mut candidates = self.reachable().intersection(members.voters);
        let mut needed = NodeSet::EMPTY;
        while needed.len() < followers_needed
            && let Some(best) = candidates.iter().max_by_key(rank)
        {
            candidates.remove(best);
            needed.insert(best);
        }
        self.needed_followers = needed;
        members.all().difference(needed)
    }

    /// Starts sending a snapshot, and returns whether it did. The node resends a snapshot after an election timeout, so
    /// a repeat of the running transfer is ignored.
    fn send_snapshot(&mut self, to: NodeId, offer: SnapshotOffer, snapshot: Arc<Snapshot>) -> bool {
        let call = Call::Snapshot(self.hello(to), offer);
        let timeout = self.transfer_timeout();
        let Some(dialer) = self.dialer(to) else { return false };
        let dialer = Dialer { connect_timeout: timeout, timeout, ..dialer };
        let number = offer.number;
        let peer = self.peers.entry(to).or_default();
        // Two offers of the same snapshot differ only in their message number.
        if let Some((running, _)) = &peer.sending
            && (SnapshotOffer { number, ..*running }) == offer
        {
            return false;
        }
        let guard = TransferGuard::default();
        let watch = guard.watch();
        peer.sending = Some((offer, guard));
        let life = self.own_hello.credentials.life;
        self.mailbox.spawn(
            move || transfer::send(&dialer, &call, &snapshot, watch),
            move |_| PeerMail::SnapshotSent { peer: to, life, number },
        );
        true
    }

    /// Longer than the usual timeout, because the receiver of a snapshot pauses to sync it.
    fn transfer_timeout(&self) -> Duration {
        3 * self.timeout
    }

    pub fn on_snapshot_sent(&mut self, id: NodeId, life: u64, number: u64) {
        if life != self.own_hello.credentials.life {
            return;
        }
        if let Some(peer) = self.peers.get_mut(&id) {
            peer.sending.take_if(|(offer, _)| offer.number == number);
        }
    }

    /// Writes the messages that are due. The inputs that caused them must be in the record already.
    pub fn flush(&mut self, replica: &mut Replica, now: Instant) {
        for (id, peer) in &mut self.peers {
            let Some(outbound) = &mut peer.outbound else { continue };
            let result = outbound.flush(now);
            if result.is_err() {
                peer.hang_up(*id, replica);
            }
        }
    }

    /// Sends keepalives, closes connections to silent or removed peers, and dials the peers that are not connected.
    pub fn upkeep(&mut self, replica: &mut Replica, now: Instant) {
        let silent_upkeeps_max =
            u32::try_from(self.timeout.as_millis() / UPKEEP_PERIOD.as_millis()).unwrap_or(u32::MAX);
        self.upkeeps = self.upkeeps.wrapping_add(1);
        let upkeeps_per_keepalive = silent_upkeeps_max / KEEPALIVES_PER_TIMEOUT;
        let is_keepalive_due = self.upkeeps.is_multiple_of(upkeeps_per_keepalive);
        for (id, peer) in &mut self.peers {
            let is_removed = self.directory.removed.contains(*id);
            if let Some(inbound) = &mut peer.inbound {
                inbound.endpoint.silent_upkeeps += 1;
                if inbound.endpoint.silent_upkeeps > silent_upkeeps_max || is_removed {
                    peer.inbound = None;
                }
            }
            if let Some(outbound) = &mut peer.outbound {
                outbound.endpoint.silent_upkeeps += 1;
                if outbound.endpoint.silent_upkeeps > silent_upkeeps_max || is_removed {
                    peer.hang_up(*id, replica);
                }
            }
            if is_keepalive_due {
                peer.shrink_and_send_keepalives();
            }
        }
        self.founding.report();
        for id in self.directory.servers().iter() {
            let dial_after = self.peers.get(&id).and_then(|peer| peer.dial_after);
            if dial_after.is_none_or(|time| time <= now) {
                self.dial(id);
            }
        }
    }

    /// Returns `None` if the server's address is unknown.
    pub fn dialer(&self, id: NodeId) -> Option<Dialer> {
        Some(Dialer {
            address: Arc::clone(self.directory.address(id)?),
            key: self.key,
            owner: self.owner.clone(),
            connect_timeout: (self.timeout / 3).max(CONNECT_TIMEOUT_MIN),
            timeout: self.timeout,
        })
    }

    fn dial(&mut self, id: NodeId) {
        let Some(dialer) = self.dialer(id) else { return };
        let is_self = id == self.id();
        let peer = self.peers.entry(id).or_default();
        if is_self || peer.is_dialing || peer.outbound.is_some() {
            return;
        }
        peer.is_dialing = true;
        let hello = self.hello(id);
        let life = self.own_hello.credentials.life;
        self.mailbox.spawn(
            move || dialer.call(&Call::Link(hello)),
            move |answer| PeerMail::Dialed { peer: id, life, answer },
        );
    }

    /// Tells the operator if a peer stays unreachable, and again when it is back.
    fn update_outage(
        &mut self,
        id: NodeId,
        answer: &Result<(TcpStream, CallReply)>,
        node: &RaftNode,
    ) {
        let own_id = self.id();
        if let Some(UntrustedListener(reason)) = answer.as_ref().err().and_then(Error::downcast_ref)
        {
            self.warn_about(id, format!("is out of reach: {reason}"));
            return;
        }
        let members = node.members();
        // A cluster that has not started has no store to recover.
        let lacks_majority = !self.founding.is_waiting()
            && members.voters.intersection(self.alive()).len() < members.majority();
        let Some(address) = self.directory.address(id) else { return };
        let peer = self.peers.entry(id).or_default();
        let Some(cause) = outage::cause(answer) else {
            let is_accepted = matches!(answer, Ok((_, CallReply::Peer(_))));
            let was_reported = peer.outage.take().is_some_and(|outage| outage.is_reported);
            if was_reported && is_accepted {
                self.notifier.info(format!("{own_id} has reached {id}"));
            }
            return;
        };
        let outage = peer.outage.get_or_insert_with(Outage::begin);
        if outage.needs_report(OUTAGE_TIMEOUTS * self.timeout) {
            outage.is_reported = true;
            let advice = if lacks_majority { format!(". {LOST_MAJORITY}") } else { String::new() };
            self.notifier.warn(format!(
                "{own_id} cannot reach {id} at {address}, and keeps trying: {cause}{advice}"
            ));
        }
    }

    fn hello(&self, to: NodeId) -> Hello {
        Hello { to: to.0, ..self.own_hello.clone() }
    }

    /// Warns about a peer, unless the last warning was the same.
    fn warn_about(&mut self, id: NodeId, reason: String) {
        let last_warning = &mut self.peers.entry(id).or_default().last_warning;
        if last_warning.as_ref() != Some(&reason) {
            self.notifier.warn(format!("{id} {reason}"));
            *last_warning = Some(reason);
        }
    }
}

impl Peer {
    /// Returns the next message to deliver, or `None` if there are no more in this turn of the event loop.
    fn next_message(&mut self, from: NodeId, to: NodeId) -> Option<(Arrival, Envelope)> {
        if self.deferred.is_some() {
            return self.deferred.take();
        }
        loop {
            let Ok(message) = self.inbound.as_mut()?.next(from, to) else {
                self.inbound = None;
                return None;
            };
            let (arrival, envelope) = message?;
            if self.last_message.update(arrival) == Freshness::New {
                return Some((arrival, envelope));
            }
        }
    }

    fn hang_up(&mut self, id: NodeId, replica: &mut Replica) {
        if self.outbound.take().is_some() {
            replica.record_hang_up(id);
        }
    }

    fn shrink_and_send_keepalives(&mut self) {
        if let Some(inbound) = &mut self.inbound {
            inbound.shrink();
            inbound.send_keepalive();
        }
        if let Some(outbound) = &mut self.outbound {
            outbound.shrink();
            outbound.send_keepalive();
        }
    }
}

impl LastArrival {
    /// Moves on to `arrival`, if that is later.
    fn update(&mut self, arrival: Arrival) -> Freshness {
        let arrived = Self { life: arrival.life, number: arrival.number };
        if arrived <= *self {
            return Freshness::Stale;
        }
        *self = arrived;
        Freshness::New
    }
}
