//! Sends and receives snapshots. Each transfer has its own connection and threads, so it never delays heartbeats. The
//! receiving node gets the snapshot as one message, once it is complete and on disk.

use super::dialer::Dialer;
use super::handshake::{Call, CallReply, Hello, SnapshotOffer};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::log::wire::SnapshotPoint;
use crate::raft::snapshot::Snapshot;
use crate::raft::transport::{Envelope, Message};
use crate::serve::disk::files::TempFile;
use crate::serve::disk::snapshot_file;
use crate::serve::disk::space::Reservation;
use crate::sim::follow::Arrival;
use anyhow::{Context, Result, ensure};
use std::io::{self, ErrorKind, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::sync::{Arc, Weak};

/// Dropping this cancels the transfer.
#[derive(Debug, Default)]
pub struct TransferGuard(Arc<()>);

/// A connection that fails once its guard is gone.
#[derive(Debug)]
pub struct TransferStream {
    stream: TcpStream,
    guard: Weak<()>,
}

#[derive(Debug)]
pub struct ReceivedSnapshot {
    pub arrival: Arrival,
    pub envelope: Envelope,
    pub file: TempFile,
    pub reservation: Reservation,
    /// The sender waits until this is closed, and sends no second copy until then.
    pub connection: TransferStream,
}

impl TransferGuard {
    /// A handle from which a thread can tell whether this guard still exists.
    pub fn watch(&self) -> Weak<()> {
        Arc::downgrade(&self.0)
    }
}

impl TransferStream {
    /// Whether the transfer has not been cancelled.
    pub fn is_current(&self) -> bool {
        self.guard.strong_count() > 0
    }

    fn stream(&mut self) -> io::Result<&mut TcpStream> {
        if self.is_current() {
            Ok(&mut self.stream)
        } else {
            Err(ErrorKind::ConnectionAborted.into())
        }
    }
}

impl Read for TransferStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.stream()?.read(buffer)
    }
}

impl SnapshotOffer {
    pub fn of(snapshot: &Snapshot, term: Term, life: u64, number: u64) -> Self {
        let SnapshotPoint { last, length, crc } = snapshot.point();
        Self {
            life,
            number,
            term: term.0,
            last_index: last.index.0,
            last_term: last.term.0,
            length,
            crc,
        }
    }

    pub fn point(self) -> SnapshotPoint {
        let last = LogPosition { index: Index(self.last_index), term: Term(self.last_term) };
        SnapshotPoint { last, length: self.length, crc: self.crc }
    }
}

/// Sends a snapshot, and waits until the receiver's node has it.
pub fn send(dialer: &Dialer, call: &Call, snapshot: &Snapshot, guard: Weak<()>) -> Result<()> {
    let (stream, reply) = dialer.call(call)?;
    ensure!(matches!(reply, CallReply::Peer(_)), "the receiver refused it");
    let mut connection = TransferStream { stream, guard };
    snapshot.write(|chunk| connection.stream()?.write_all(chunk))?;
    // The receiver closes the connection when it is done with the snapshot.
    connection.read_to_end(&mut Vec::new())?;
    Ok(())
}

/// Receives the snapshot that a caller has offered, into a file beside the log.
pub fn receive(
    stream: TcpStream,
    hello: &Hello,
    offer: SnapshotOffer,
    log: &Path,
    reservation: Reservation,
    guard: Weak<()>,
) -> Result<Box<ReceivedSnapshot>> {
    let from = NodeId(hello.from);
    let to = NodeId(hello.to);
    let mut connection = TransferStream { stream, guard };
    let (snapshot, file) = snapshot_file::receive(log, offer.point(), &mut connection)
        .with_context(|| format!("{to} did not get the snapshot from {from}"))?;
    let arrival =
        Arrival { from, life: hello.credentials.life, number: offer.number, crc: offer.crc };
    let message = Message::InstallSnapshot(Arc::new(snapshot));
    let envelope = Envelope { from, to, term: Term(offer.term), message };
    Ok(Box::new(ReceivedSnapshot { arrival, envelope, file, reservation, connection }))
}
