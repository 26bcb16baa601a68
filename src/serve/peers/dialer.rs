//! Connects to a peer, and performs the handshake. This blocks, so it runs in background threads.

use super::handshake::{Call, CallReply, ClusterKey, Greeting};
use crate::serve::socket;
use crate::serve::socket_owner::ClusterOwner;
use anyhow::Result;
use std::net::TcpStream;
use std::sync::Arc;
use std::time::Duration;

#[derive(Debug)]
pub struct Dialer {
    pub address: Arc<str>,
    pub key: ClusterKey,
    pub owner: ClusterOwner,
    pub connect_timeout: Duration,
    /// How long a read or a write may take.
    pub timeout: Duration,
}

impl Dialer {
    pub fn call(&self, call: &Call) -> Result<(TcpStream, CallReply)> {
        self.call_and_wait(call, self.timeout)
    }

    /// Like [`Self::call`], for a reply that may take up to `reply_timeout`.
    pub fn call_and_wait(
        &self,
        call: &Call,
        reply_timeout: Duration,
    ) -> Result<(TcpStream, CallReply)> {
        let mut stream = socket::connect(&self.address, self.connect_timeout, self.timeout)?;
        let greeting = Greeting::exchange(&mut stream)?;
        self.owner.check_listener(&stream, &self.address)?;
        stream.set_read_timeout(Some(reply_timeout))?;
        let reply = greeting.call(&mut stream, self.key, call)?;
        Ok((stream, reply))
    }
}
