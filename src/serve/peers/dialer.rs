//! Calling a peer, in the newest version of the handshake that it speaks. This blocks, and runs in threads.
//!
//! Earlier versions give away a checksum of the cluster's secret, and anybody who listens at a peer's address can hang
//! up as an earlier release does. So hanging up is not enough to be called in an earlier version.

use super::admin_call::AdminRequest;
use super::handshake::{self, Call, CallRefusal, CallReply, ClusterKey, Version};
use crate::raft::ids::NodeId;
use crate::serve::socket;
use std::io::{self, ErrorKind};
use std::net::TcpStream;
use std::sync::Arc;
use std::time::Duration;

#[derive(Debug)]
pub struct Dialer {
    pub peer: NodeId,
    pub address: Arc<str>,
    pub key: ClusterKey,
    pub connect_timeout: Duration,
    /// How long a read or a write may take.
    pub timeout: Duration,
    /// The peer may still speak handshake 1, which cannot prove anything.
    pub may_be_legacy: bool,
}

impl Dialer {
    pub fn call(&self, call: &Call) -> io::Result<(TcpStream, CallReply)> {
        match self.call_in(Version::Current, call) {
            Err(error) if error.kind() == ErrorKind::Unsupported => self.call_earlier_release(call),
            result => result,
        }
    }

    /// Asks for the members first: that request has no checksum, and its signed reply proves who listens and which
    /// version it speaks. Only then is the call made in an earlier version.
    fn call_earlier_release(&self, call: &Call) -> io::Result<(TcpStream, CallReply)> {
        let mut stream = self.connect()?;
        match handshake::call_admin(&mut stream, self.key, AdminRequest::List) {
            Ok(CallReply::Admin(reply)) if reply.list.reported_by != self.peer.0 => {
                Ok((stream, CallReply::Refused(CallRefusal::WrongReceiver)))
            }
            Ok(CallReply::Admin(reply)) if reply.handshake < Version::Current as u8 => {
                self.call_in(Version::Second, call)
            }
            // It speaks the current version, and was too busy for the first call.
            Ok(CallReply::Admin(_)) => Err(ErrorKind::ConnectionAborted.into()),
            Ok(_) => Ok((stream, CallReply::Refused(CallRefusal::OtherCluster))),
            Err(error) if error.kind() == ErrorKind::Unsupported && self.may_be_legacy => {
                self.call_in(Version::Legacy, call)
            }
            Err(error) => Err(error),
        }
    }

    fn call_in(&self, version: Version, call: &Call) -> io::Result<(TcpStream, CallReply)> {
        let mut stream = self.connect()?;
        let reply = handshake::call(&mut stream, self.key, version, call)?;
        Ok((stream, reply))
    }

    fn connect(&self) -> io::Result<TcpStream> {
        socket::connect(&self.address, self.connect_timeout, self.timeout)
    }
}
