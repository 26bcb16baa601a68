//! The messages that were sent, kept until nothing is likely to name them again.

use super::logs::Position;
use crate::judge::recent::Recent;
use crate::judge::record::{Digest, Index, Line, Name, RequestKind, Term};

/// How many newer messages may be sent while one is still in flight or waits for its reply.
pub const IN_FLIGHT_MAX: usize = 50_000;
/// How many newer messages may arrive between two copies of one.
const ARRIVED_MAX: usize = 20_000;
/// How many different messages with one id are kept. Ids repeat after restarts, and copies get replies of their own.
const NAMESAKES_MAX: usize = 4;

/// A request, with indexes from 1.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    pub kind: RequestKind,
    pub from: Name,
    pub term: Term,
    /// The line that sent it.
    pub line: Line,
    /// The last entry of a candidate or a snapshot, or the entry before an append.
    pub named: Position,
    /// The indexes of its first entry, and of the last that it covers.
    pub first_index: Index,
    pub last_index: Index,
    /// A server that accepts it has at least this log, and gets at most that one from it.
    pub least: Position,
    pub most: Position,
    pub commit: Index,
}

impl Request {
    pub fn has_entries(&self) -> bool {
        self.kind == RequestKind::Append && self.first_index <= self.last_index
    }
}

/// A reply, with what the judge needs of its request.
#[derive(Clone, Copy, Debug)]
pub struct Reply {
    pub kind: RequestKind,
    /// The term and the line of the request, and the entry that it named.
    pub term: Term,
    pub asked: Line,
    pub named: Position,
    /// The term that the reply has, if any.
    pub said: Option<Term>,
    pub success: bool,
    /// How much of the leader's log it lets the leader count as copied.
    pub credit: Index,
    /// It names a match index beyond its request.
    pub overstates: bool,
}

#[derive(Clone, Copy, Debug)]
pub enum Content {
    Request(Request),
    Reply(Reply),
    Other,
}

#[derive(Clone, Copy, Debug)]
pub struct Sent {
    pub content: Content,
    pub line: Line,
    pub digest: Option<Digest>,
    pub has_arrived: bool,
}

/// Messages by their keys; the newest of a key is last.
#[derive(Debug, Default)]
pub struct Post {
    in_flight: Recent<Vec<Sent>, IN_FLIGHT_MAX>,
    arrived: Recent<Vec<Sent>, ARRIVED_MAX>,
}

impl Post {
    pub fn send(&mut self, key: Digest, line: Line, digest: Option<Digest>, content: Content) {
        let mut namesakes = self.take(key).unwrap_or_else(|| Vec::with_capacity(1));
        if namesakes.len() == NAMESAKES_MAX {
            let done = namesakes.iter().position(|sent| sent.has_arrived || sent.digest == digest);
            namesakes.remove(done.unwrap_or(0));
        }
        namesakes.push(Sent { content, line, digest, has_arrived: false });
        self.in_flight.insert(key, namesakes);
    }

    /// The messages that a `recv` line can mean, as they were before it; the likeliest is last.
    pub fn receive(&mut self, key: Digest, digest: Option<Digest>) -> Vec<Sent> {
        let Some(mut namesakes) = self.take(key) else { return Vec::new() };
        let is_told = digest.is_some() && namesakes.iter().any(|sent| sent.digest == digest);
        let is_meant = |sent: &Sent| !is_told || sent.digest == digest;
        let meant = namesakes.iter().copied().filter(is_meant).collect();
        if let Some(sent) = namesakes.iter_mut().rfind(|sent| is_meant(sent)) {
            sent.has_arrived = true;
        }
        self.arrived.insert(key, namesakes);
        meant
    }

    /// The newest message of a key that has arrived, or else the newest.
    pub fn get(&self, key: Digest) -> Option<Sent> {
        let namesakes = self.arrived.get(key).or_else(|| self.in_flight.get(key))?;
        namesakes.iter().max_by_key(|sent| sent.has_arrived).copied()
    }

    pub fn has_forgotten(&self) -> bool {
        self.in_flight.has_forgotten() || self.arrived.has_forgotten()
    }

    fn take(&mut self, key: Digest) -> Option<Vec<Sent>> {
        self.in_flight.remove(key).or_else(|| self.arrived.remove(key))
    }
}
