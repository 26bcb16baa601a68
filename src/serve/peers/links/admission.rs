//! Admission of peers: the checks after a handshake, on both the calling and the listening side.
//!
//! A *life* is one process of a server, from its start to its end. A *run* is the numbered recording that all servers
//! share, until `new-run` begins the next.

use super::super::connection::{Endpoint, Inbound, Outbound};
use super::super::handshake::{Call, CallRefusal, CallReply, Caller, Hello, SnapshotOffer};
use super::super::mail::PeerMail;
use super::super::transfer::{self, TransferGuard};
use super::{Direction, LastArrival, Links, token};
use crate::raft::ids::{NODES_MAX, NodeId};
use crate::serve::advice::{REPLACE_SERVER, RESTORE_AGAIN};
use crate::serve::disk::folder::Folder;
use crate::serve::identity::Amnesia;
use crate::serve::replica::Replica;
use crate::serve::socket::{self, Socket};
use crate::sim::follow::Item;
use anyhow::Result;
use std::net::TcpStream;
use std::time::{Duration, Instant};

/// How long to wait before calling again, after a call that either side has refused.
const REDIAL_DELAY: Duration = Duration::from_secs(1);

/// A result of a handshake that makes this server exit or restart.
#[derive(Clone, Copy, Debug)]
pub enum PeerNotice {
    /// A peer has found that this server has lost durable state.
    Amnesia { found_by: NodeId, amnesia: Amnesia },
    /// This server was removed from the cluster.
    Removed,
    /// A peer already records this later run.
    LaterRun(u64),
}

impl Links {
    /// Handles the result of dialling peer `id`. `life` is this server's life number when it dialled; if it has
    /// restarted since, the result is ignored.
    pub fn on_dialed(
        &mut self,
        id: NodeId,
        life: u64,
        answer: Result<(TcpStream, CallReply)>,
        folder: &mut Folder,
        replica: &mut Replica,
    ) -> Result<Option<PeerNotice>> {
        if life != self.own_hello.credentials.life {
            return Ok(None);
        }
        self.peers.entry(id).or_default().is_dialing = false;
        self.update_outage(id, &answer, replica.node());
        let Ok((stream, reply)) = answer else { return Ok(None) };
        match reply {
            CallReply::Peer(hello) if hello.from == id.0 => {
                let verdict = self.check_hello(&hello, folder)?;
                if verdict.is_ok() {
                    self.founding.on_accepted(id, folder)?;
                    self.open_outbound(stream, &hello, replica);
                    return Ok(None);
                }
            }
            CallReply::Refused(CallRefusal::Amnesia(amnesia)) => {
                return Ok(Some(PeerNotice::Amnesia { found_by: id, amnesia }));
            }
            CallReply::Refused(CallRefusal::Removed) => return Ok(Some(PeerNotice::Removed)),
            CallReply::Refused(CallRefusal::LaterRun(run)) => {
                return Ok(Some(PeerNotice::LaterRun(run)));
            }
            CallReply::Refused(refusal) => self.report_refusal(id, refusal),
            CallReply::Peer(_) | CallReply::Admin(_) | CallReply::StoreHash(_) => {}
        }
        self.peers.entry(id).or_default().dial_after = Some(Instant::now() + REDIAL_DELAY);
        Ok(None)
    }

    fn open_outbound(&mut self, stream: TcpStream, hello: &Hello, replica: &mut Replica) {
        let id = NodeId(hello.from);
        let Ok(endpoint) = self.register(stream, hello, Direction::Outbound) else { return };
        // Drop the pending messages while the link is still down. Their causes are recorded before `Up`, so a replay
        // treats them as lost.
        self.enqueue(replica, Instant::now());
        replica.recorder.push(&Item::Up { to: id, life: endpoint.life });
        let peer = self.peers.entry(id).or_default();
        peer.outbound = Some(Outbound::new(endpoint));
        peer.compares_stores = hello.compares_stores;
    }

    /// Accepts or refuses a peer that wants to open a link or send a snapshot.
    pub fn on_incoming_call(
        &mut self,
        mut stream: TcpStream,
        caller: &Caller,
        folder: &mut Folder,
        replica: &mut Replica,
    ) -> Result<Option<PeerNotice>> {
        let (hello, offer) = match &caller.call {
            Call::Link(hello) => (hello, None),
            Call::Snapshot(hello, offer) => (hello, Some(*offer)),
            Call::Admin(_) => return Ok(None),
        };
        let id = NodeId(hello.from);
        let verdict = if !caller.is_signed {
            self.report_refusal(id, CallRefusal::OtherCluster);
            Err(CallRefusal::OtherCluster)
        } else if offer.is_some_and(|offer| offer.life != self.own_hello.credentials.life) {
            Err(CallRefusal::WrongReceiver)
        } else {
            self.check_hello(hello, folder)?
        };
        if verdict.is_ok() && hello.run > self.own_hello.run {
            return Ok(Some(PeerNotice::LaterRun(hello.run)));
        }
        let reply = match verdict {
            Ok(()) => CallReply::Peer(self.hello(id)),
            Err(refusal) => CallReply::Refused(refusal),
        };
        let send_result = caller.answer(&mut stream, &reply);
        if send_result.is_err() || verdict.is_err() {
            return Ok(None);
        }
        match offer {
            Some(offer) => self.receive_snapshot(stream, hello.clone(), offer, replica),
            None => self.open_inbound(stream, hello, replica),
        }
        Ok(None)
    }

    /// Receives a snapshot in a thread. This ends any earlier transfer to this server.
    fn receive_snapshot(
        &mut self,
        stream: TcpStream,
        hello: Hello,
        offer: SnapshotOffer,
        replica: &Replica,
    ) {
        // Dropping the old guard cancels its transfer.
        self.receiving = TransferGuard::default();
        let guard = self.receiving.watch();
        let log = replica.log().path.clone();
        let _ = socket::set_timeout(&stream, self.transfer_timeout());
        // The snapshot may need the space of files that are being deleted.
        replica.space().finish_freeing();
        let log_growth = 0;
        replica.make_room_for_snapshot(offer.length, log_growth);
        let reservation = replica.space().reserve(offer.length);
        let receive = move || transfer::receive(stream, &hello, offer, &log, reservation, guard);
        self.mailbox.spawn(receive, PeerMail::SnapshotReceived);
    }

    fn open_inbound(&mut self, stream: TcpStream, hello: &Hello, replica: &mut Replica) {
        let id = NodeId(hello.from);
        let Ok(endpoint) = self.register(stream, hello, Direction::Inbound) else { return };
        self.directory.set_announced_address(id, &hello.address);
        let peer = self.peers.entry(id).or_default();
        // If the peer has restarted, close the old outbound connection, which would lose messages until it timed out.
        if peer.outbound.as_ref().is_some_and(|old| old.endpoint.life < endpoint.life) {
            peer.hang_up(id, replica);
        }
        // If the peer ran from an old copy of its folder in between, its life number may not have increased. Reset
        // `last_message`, or its new messages would count as stale.
        let life_id = hello.credentials.known_life().draw;
        if std::mem::replace(&mut peer.life_id, life_id) != life_id
            && peer.last_message.life >= endpoint.life
        {
            peer.last_message = LastArrival::default();
        }
        peer.inbound = Some(Inbound::new(endpoint));
        self.dial(id);
    }

    /// Checks a hello, and reports what is wrong with it. The outer error is a failed write to the folder, the inner
    /// one a refusal.
    fn check_hello(
        &mut self,
        hello: &Hello,
        folder: &mut Folder,
    ) -> Result<Result<(), CallRefusal>> {
        let id = NodeId(hello.from);
        let verdict = if hello.cluster != self.own_hello.cluster || !(1..=NODES_MAX).contains(&id.0)
        {
            Err(CallRefusal::OtherCluster)
        } else if hello.to != self.own_hello.from || id == self.id() {
            Err(CallRefusal::WrongReceiver)
        } else if self.directory.removed.contains(id) {
            Err(CallRefusal::Removed)
        } else if let Err(amnesia) = folder.check_peer(id, &hello.credentials)? {
            Err(CallRefusal::Amnesia(amnesia))
        } else if hello.run < self.own_hello.run {
            // No message may cross from one run into another.
            Err(CallRefusal::LaterRun(self.own_hello.run))
        } else {
            Ok(())
        };
        if let Err(refusal) = verdict {
            self.report_refusal(id, refusal);
        }
        Ok(verdict)
    }

    fn report_refusal(&mut self, id: NodeId, refusal: CallRefusal) {
        let reason = match refusal {
            CallRefusal::OtherCluster if self.key.is_restored => {
                format!("has a different file `cluster`. If it is from the old cluster, stop it. {RESTORE_AGAIN}")
            }
            CallRefusal::OtherCluster => {
                "has a different file `cluster`. If it is from another cluster, stop it; otherwise copy one of the files to \
                 all servers before they start for the first time"
                    .to_owned()
            }
            CallRefusal::Amnesia(amnesia) => {
                format!("{amnesia}. Put its current folder back; if there is none, or if that is refused too, {REPLACE_SERVER}")
            }
            CallRefusal::WrongReceiver | CallRefusal::Removed | CallRefusal::LaterRun(_) => return,
        };
        if self.directory.servers().contains(id) {
            self.warn_about(id, reason);
        }
    }

    fn register(
        &self,
        stream: TcpStream,
        hello: &Hello,
        direction: Direction,
    ) -> std::io::Result<Endpoint> {
        let socket = Socket::adopt(stream, &self.registry, token(NodeId(hello.from), direction))?;
        Ok(Endpoint { socket, life: hello.credentials.life, silent_upkeeps: 0 })
    }
}
