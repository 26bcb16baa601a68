//! Defines the results that dialling and snapshot threads send to the event loop.

use super::handshake::CallReply;
use super::transfer::ReceivedSnapshot;
use crate::raft::ids::NodeId;
use anyhow::Result;
use std::net::TcpStream;

/// `life` is this server's count of starts when the work began. Results from before a restart are ignored.
#[derive(Debug)]
pub enum PeerMail {
    /// A call to a peer has ended.
    Dialed {
        peer: NodeId,
        life: u64,
        answer: Result<(TcpStream, CallReply)>,
    },
    /// The transfer of the snapshot with this message number has succeeded or failed.
    SnapshotSent {
        peer: NodeId,
        life: u64,
        number: u64,
    },
    SnapshotReceived(Result<Box<ReceivedSnapshot>>),
}
