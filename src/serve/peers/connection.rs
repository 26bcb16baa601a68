//! The two ends of a connection that carries messages one way: `number u64 | frame`, where number 0 is a keepalive.
//!
//! The receiver sends single bytes back as its keepalive. So each end detects a dead peer within an election timeout,
//! however long TCP would keep retransmitting.

use crate::raft::ids::NodeId;
use crate::raft::log::codec::{FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, frame_head_at};
use crate::raft::transport::{Envelope, Message, wire};
use crate::serve::socket::Socket;
use crate::sim::follow::Arrival;
use std::collections::VecDeque;
use std::io::{self, ErrorKind};
use std::time::{Duration, Instant};

/// How long an append is delayed for batching, if its follower is not needed for a majority. The delay is short because
/// that follower is needed after all if another one stalls.
const HOLD_STEP: Duration = Duration::from_millis(2);
/// The maximum total delay of an append.
const HOLD_MAX: Duration = Duration::from_millis(20);
/// Appends are no longer held back once their entries have this many bytes.
const HOLD_BYTES_MAX: u64 = 64 << 10;
/// Once the queue is this long, messages without entries are dropped. The leader's in-flight limit bounds the messages
/// with entries.
const QUEUE_MAX: usize = 4096;
const BUFFER_BYTES: usize = 128 << 10;
/// The maximum number of bytes that a connection reads or writes in one turn of the event loop.
const BYTES_PER_TURN: usize = 6 << 20;
const NUMBER_BYTES: usize = size_of::<u64>();
/// How many of the receiver's one-byte keepalives are read at once.
const KEEPALIVES_PER_READ: usize = 64;
/// The message number that marks a keepalive. No frame follows it.
const KEEPALIVE_NUMBER: u64 = 0;

/// The state that both kinds of connection share.
#[derive(Debug)]
pub struct Endpoint {
    pub socket: Socket,
    /// The number of times that the peer has started.
    pub life: u64,
    /// The number of upkeep periods since anything arrived from the peer.
    pub silent_upkeeps: u32,
}

#[derive(Debug)]
pub struct Outbound {
    pub endpoint: Endpoint,
    /// Numbered messages. They are encoded only when the socket is writable, and share the log's memory until then.
    queue: VecDeque<(u64, Envelope)>,
    /// Encoded messages.
    buffer: Vec<u8>,
    /// How much of `buffer` the socket has taken.
    written: usize,
    hold: Option<Hold>,
}

/// A batching delay. It applies only while every queued message is an append that may wait.
#[derive(Clone, Copy, Debug)]
struct Hold {
    since: Instant,
    until: Instant,
    /// The total size of the delayed entries.
    bytes: u64,
}

impl Hold {
    fn begin(now: Instant) -> Self {
        Self { since: now, until: now, bytes: 0 }
    }

    fn extended(self, more_bytes: u64, now: Instant) -> Self {
        let until = (now + HOLD_STEP).min(self.since + HOLD_MAX);
        Self { since: self.since, until, bytes: self.bytes + more_bytes }
    }
}

#[derive(Debug)]
pub struct Inbound {
    pub endpoint: Endpoint,
    buffer: Vec<u8>,
    /// Where the next message begins in `buffer`.
    consumed: usize,
    read_this_turn: usize,
}

impl Outbound {
    pub fn new(endpoint: Endpoint) -> Self {
        Self { endpoint, queue: VecDeque::new(), buffer: Vec::new(), written: 0, hold: None }
    }

    /// Queues a message. `may_hold` allows delaying an append, because no commit depends on this peer's reply.
    pub fn push(&mut self, number: u64, envelope: Envelope, may_hold: bool, now: Instant) {
        let entry_bytes = envelope.message.as_append().map(|it| it.entries.payload_bytes());
        let previous_hold = if self.queue.is_empty() { Some(Hold::begin(now)) } else { self.hold };
        self.hold = None;
        if may_hold
            && let Some(hold) = previous_hold
            && let Some(bytes) = entry_bytes
        {
            let hold = hold.extended(bytes, now);
            if hold.bytes < HOLD_BYTES_MAX {
                self.hold = Some(hold);
            }
        }
        let has_entries = entry_bytes.is_some_and(|bytes| bytes > 0);
        if self.queue.len() < QUEUE_MAX || has_entries {
            self.queue.push_back((number, envelope));
        }
    }

    pub fn send_keepalive(&mut self) {
        if self.buffer.is_empty() {
            self.buffer.extend(KEEPALIVE_NUMBER.to_le_bytes());
        }
    }

    /// Returns when the next write is due, or `None` if there is nothing to write or the socket is full.
    pub fn next_write_at(&self, now: Instant) -> Option<Instant> {
        let has_work = !self.buffer.is_empty() || !self.queue.is_empty();
        if !has_work || !self.endpoint.socket.is_writable {
            return None;
        }
        match self.hold {
            Some(hold) if self.buffer.is_empty() => Some(hold.until),
            _ => Some(now),
        }
    }

    /// Writes what is due, and reads the peer's keepalives.
    pub fn flush(&mut self, now: Instant) -> io::Result<()> {
        while self.endpoint.socket.is_readable {
            let count = self.endpoint.socket.read(&mut Vec::with_capacity(KEEPALIVES_PER_READ))?;
            if count > 0 {
                self.endpoint.silent_upkeeps = 0;
            }
        }
        let mut written_this_turn = 0;
        while written_this_turn < BYTES_PER_TURN
            && self.next_write_at(now).is_some_and(|time| time <= now)
        {
            self.hold = None;
            while self.buffer.len() < BUFFER_BYTES
                && let Some((number, envelope)) = self.queue.pop_front()
            {
                self.buffer.extend(number.to_le_bytes());
                wire::put(&mut self.buffer, &envelope);
            }
            let count = self.endpoint.socket.write(&self.buffer[self.written..])?;
            self.written += count;
            written_this_turn += count;
            if self.written == self.buffer.len() {
                self.buffer.clear();
                self.written = 0;
            }
        }
        Ok(())
    }

    /// Gives back the memory that a large message needed.
    pub fn shrink(&mut self) {
        if self.buffer.is_empty() {
            self.buffer.shrink_to(2 * BUFFER_BYTES);
        }
    }
}

impl Inbound {
    pub fn new(endpoint: Endpoint) -> Self {
        Self { endpoint, buffer: Vec::new(), consumed: 0, read_this_turn: 0 }
    }

    /// Returns the next message, or `None` if there are no more in this turn of the event loop. Fails unless its sender
    /// and receiver are `from` and `to`.
    pub fn next(&mut self, from: NodeId, to: NodeId) -> io::Result<Option<(Arrival, Envelope)>> {
        loop {
            let rest = &self.buffer[self.consumed..];
            let number = rest.first_chunk().copied().map(u64::from_le_bytes);
            if number == Some(KEEPALIVE_NUMBER) {
                self.consumed += NUMBER_BYTES;
                continue;
            }
            // While the head is incomplete, the length counts as 0, and more is read below.
            let (length, crc, _) = frame_head_at(rest, NUMBER_BYTES).unwrap_or_default();
            if length > FRAME_PAYLOAD_MAX {
                return Err(ErrorKind::InvalidData.into());
            }
            let message_bytes = NUMBER_BYTES + FRAME_HEAD_BYTES + length;
            if let Some(number) = number
                && let Some(frame) = rest.get(NUMBER_BYTES..message_bytes)
            {
                let envelope = wire::decode(frame).map_err(|_| ErrorKind::InvalidData)?;
                // A snapshot must be on the disk before the node sees it, so it comes on a connection of its own.
                let is_snapshot = matches!(envelope.message, Message::InstallSnapshot(_));
                if envelope.from != from || envelope.to != to || is_snapshot {
                    return Err(ErrorKind::InvalidData.into());
                }
                self.consumed += message_bytes;
                return Ok(Some((
                    Arrival { from, life: self.endpoint.life, number, crc },
                    envelope,
                )));
            }
            if !self.endpoint.socket.is_readable || self.read_this_turn >= BYTES_PER_TURN {
                self.read_this_turn = 0;
                return Ok(None);
            }
            self.buffer.drain(..self.consumed);
            self.consumed = 0;
            self.buffer.reserve_exact(message_bytes.max(BUFFER_BYTES) - self.buffer.len());
            let count = self.endpoint.socket.read(&mut self.buffer)?;
            self.read_this_turn += count;
            if count > 0 {
                self.endpoint.silent_upkeeps = 0;
            }
        }
    }

    pub fn send_keepalive(&mut self) {
        // If the connection is gone, the next read finds out.
        let _ = self.endpoint.socket.write(&[0]);
    }

    pub fn shrink(&mut self) {
        if self.consumed == self.buffer.len() && self.buffer.capacity() > BUFFER_BYTES {
            self.buffer = Vec::new();
            self.consumed = 0;
        }
    }
}
