//! Tracks how long a peer has been unreachable, and describes the cause.

use super::handshake::{CallRefusal, CallReply};
use anyhow::Result;
use std::io::{self, ErrorKind};
use std::net::TcpStream;
use std::time::{Duration, Instant};

/// A period in which every call to a peer has failed.
#[derive(Debug)]
pub struct Outage {
    since: Instant,
    pub is_reported: bool,
}

impl Outage {
    pub fn begin() -> Self {
        Self { since: Instant::now(), is_reported: false }
    }

    /// Whether to warn now. An outage is reported once, and only after `grace_period`, so that a quick restart causes
    /// no warning.
    pub fn needs_report(&self, grace_period: Duration) -> bool {
        !self.is_reported && self.since.elapsed() >= grace_period
    }
}

/// Why a call has not reached its peer; `None` if it has.
pub fn cause(answer: &Result<(TcpStream, CallReply)>) -> Option<String> {
    let error = match answer {
        Ok((_, CallReply::Refused(CallRefusal::WrongReceiver))) => {
            return Some("a different server of this cluster is listening there".to_owned());
        }
        Ok(_) => return None,
        Err(error) => error,
    };
    Some(match error.downcast_ref().map(io::Error::kind) {
        Some(ErrorKind::ConnectionRefused) => "nothing is listening there".to_owned(),
        Some(ErrorKind::TimedOut | ErrorKind::WouldBlock) => "the connection timed out".to_owned(),
        Some(ErrorKind::Unsupported | ErrorKind::UnexpectedEof | ErrorKind::InvalidData) => {
            "the program at that address does not answer like a Granary server, or uses handshake 1 or 2"
                .to_owned()
        }
        _ => format!("{error:#}"),
    })
}
