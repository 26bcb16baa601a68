//! Connects to a peer, using the newest version of the handshake that the peer speaks. This blocks, so it runs in
//! background threads.
//!
//! Earlier versions leak a checksum of the cluster's secret, so downgrades need care. An earlier release hangs up on
//! the current handshake, but so could an attacker at the peer's address. So a hang-up alone causes no downgrade,
//! unless [`Dialer::may_be_legacy`] is set.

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
    /// Whether falling back to the unsigned version 1 is allowed.
    pub may_be_legacy: bool,
}

impl Dialer {
    pub fn call(&self, call: &Call) -> io::Result<(TcpStream, CallReply)> {
        match self.call_using(Version::Current, call) {
            Err(error) if error.kind() == ErrorKind::Unsupported => self.call_earlier_release(call),
            result => result,
        }
    }

    /// Retries with an earlier version, after checking that the peer needs it. The check is a request for the member
    /// list, which leaks no checksum. The signed reply proves the peer's identity and version.
    fn call_earlier_release(&self, call: &Call) -> io::Result<(TcpStream, CallReply)> {
        let mut stream = self.connect()?;
        match handshake::call_admin(&mut stream, self.key, AdminRequest::List) {
            Ok(CallReply::Admin(reply)) if reply.list.reported_by != self.peer.0 => {
                Ok((stream, CallReply::Refused(CallRefusal::WrongReceiver)))
            }
            Ok(CallReply::Admin(reply)) if reply.handshake < Version::Current as u8 => {
                self.call_using(Version::Second, call)
            }
            // The peer speaks the current version, and hung up only because it was busy.
            Ok(CallReply::Admin(_)) => Err(ErrorKind::ConnectionAborted.into()),
            Ok(_) => Ok((stream, CallReply::Refused(CallRefusal::OtherCluster))),
            Err(error) if error.kind() == ErrorKind::Unsupported && self.may_be_legacy => {
                self.call_using(Version::Legacy, call)
            }
            Err(error) => Err(error),
        }
    }

    fn call_using(&self, version: Version, call: &Call) -> io::Result<(TcpStream, CallReply)> {
        let mut stream = self.connect()?;
        let reply = handshake::call(&mut stream, self.key, version, call)?;
        Ok((stream, reply))
    }

    fn connect(&self) -> io::Result<TcpStream> {
        socket::connect(&self.address, self.connect_timeout, self.timeout)
    }
}
