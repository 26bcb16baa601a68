//! The messages that were sent, kept for as long as a later line is likely to refer to them.

use super::logs::{Logs, Position};
use crate::judge::recent::Recent;
use crate::judge::record::{Index, NameId, RequestKind, Term, TraceLine, ValueHash};

/// How many newer messages may be sent while one is still in flight or waits for its reply.
pub const IN_FLIGHT_MAX: usize = 50_000;
/// A duplicate delivery is recognised if at most this many other messages have arrived since the original.
const ARRIVED_MAX: usize = 20_000;
/// The most messages that are kept per id. Ids repeat after restarts, and a duplicated request gets several replies.
const SAME_ID_MAX: usize = 4;

/// A request, with indexes from 1.
#[derive(Clone, Copy, Debug)]
pub struct TracedRequest {
    pub kind: RequestKind,
    pub from: NameId,
    pub term: Term,
    /// The line that sent it.
    pub line: TraceLine,
    /// The last entry of a candidate or a snapshot, or the entry before an append.
    pub named_entry: Position,
    /// The index of its first entry.
    pub first_index: Index,
    /// The last index that it covers; below `first_index` in an append without entries.
    pub last_index: Index,
    /// The last entry of the log that a server surely has once it accepts the request.
    pub min_log: Position,
    /// The last entry of the longest log that the request can have given that server.
    pub max_log: Position,
    pub commit: Index,
}

impl TracedRequest {
    pub fn has_entries(&self) -> bool {
        self.kind == RequestKind::Append && self.first_index <= self.last_index
    }

    pub(super) fn has_same_effect(&self, other: &Self) -> bool {
        let effect = |it: &Self| (it.kind, it.term, it.named_entry, it.last_index, it.commit);
        effect(self) == effect(other)
    }

    /// Whether the sender built this request after it was deposed, from a log that a later leader had changed.
    pub(super) fn is_from_later_log(&self, logs: &Logs) -> bool {
        self.max_log.term != self.term && logs.lacks(Position::of_leader(self.term), self.max_log)
    }
}

/// A reply, together with the fields of its request that the judge needs.
#[derive(Clone, Copy, Debug)]
pub struct TracedReply {
    pub kind: RequestKind,
    /// The term and the line of the request, and the entry that it named.
    pub term: Term,
    pub request_line: TraceLine,
    pub named_entry: Position,
    /// The term that the reply itself carries, if any.
    pub reply_term: Option<Term>,
    pub success: bool,
    /// The highest match index that the leader may derive from this reply.
    pub credited_index: Index,
    /// Whether it reports success with a match index above `credited_index`.
    pub is_overstated: bool,
}

impl TracedReply {
    /// The reply's own term, if it is higher than its request's.
    pub(in crate::judge) fn higher_term(&self) -> Option<Term> {
        self.reply_term.filter(|term| *term > self.term)
    }

    /// Whether both may answer the same request, and this reply confirms at least as much as `other`.
    pub(super) fn supersedes(&self, other: &Self) -> bool {
        let is_same_request = self.request_line == other.request_line
            || (self.term == other.term && self.kind == other.kind);
        // Any success outranks any rejection. Otherwise the credited index decides.
        let rank = |reply: &Self| (reply.success, reply.credited_index);
        is_same_request && rank(self) >= rank(other)
    }
}

#[derive(Clone, Copy, Debug)]
pub enum SentContent {
    Request(TracedRequest),
    Reply(TracedReply),
    Other,
}

#[derive(Clone, Copy, Debug)]
pub struct SentMessage {
    pub content: SentContent,
    pub line: TraceLine,
    pub digest: Option<ValueHash>,
    pub has_arrived: bool,
}

impl SentMessage {
    fn is_reply(&self) -> bool {
        matches!(self.content, SentContent::Reply(_))
    }

    fn supersedes(&self, other: &Self) -> bool {
        match (self.content, other.content) {
            (SentContent::Reply(reply), SentContent::Reply(other)) => reply.supersedes(&other),
            _ => false,
        }
    }
}

/// Messages by their keys. A key is a hash of sender, receiver and id, and of whether the message is a reply. Among
/// messages with the same key, the newest is last.
#[derive(Debug, Default)]
pub struct SentMessages {
    in_flight: Recent<Vec<SentMessage>, IN_FLIGHT_MAX>,
    arrived: Recent<Vec<SentMessage>, ARRIVED_MAX>,
}

impl SentMessages {
    pub fn send(&mut self, key: ValueHash, new: SentMessage) {
        let mut same_id = self.remove(key).unwrap_or_else(|| Vec::with_capacity(1));
        if same_id.len() == SAME_ID_MAX {
            // Replies without ids share a key. Keep the one that confirms the most, even if it is the oldest.
            let is_best = |sent: &SentMessage| {
                let mut others = same_id.iter().filter(|other| other.line != sent.line);
                sent.is_reply() && !others.any(|other| other.supersedes(sent))
            };
            let is_obsolete = |sent: &SentMessage| sent.has_arrived || sent.digest == new.digest;
            let obsolete = same_id
                .iter()
                .position(|sent| is_obsolete(sent) && !is_best(sent))
                .or_else(|| same_id.iter().position(is_obsolete));
            same_id.remove(obsolete.unwrap_or(0));
        }
        same_id.push(new);
        self.in_flight.insert(key, same_id);
    }

    /// Records an arrival. Returns the messages that match the `recv` line, as they were before this arrival, with the
    /// likeliest last.
    pub fn receive(&mut self, key: ValueHash, digest: Option<ValueHash>) -> Vec<SentMessage> {
        let Some(mut same_id) = self.remove(key) else { return Vec::new() };
        let has_same_digest = digest.is_some() && same_id.iter().any(|sent| sent.digest == digest);
        let is_match = |sent: &SentMessage| !has_same_digest || sent.digest == digest;
        let matches = same_id.iter().copied().filter(is_match).collect();
        if let Some(sent) = same_id.iter_mut().rfind(|sent| is_match(sent)) {
            sent.has_arrived = true;
        }
        self.arrived.insert(key, same_id);
        matches
    }

    /// Among the messages with this key, returns the newest that has arrived, or the newest of all if none has.
    pub fn get(&self, key: ValueHash) -> Option<SentMessage> {
        let same_id = self.arrived.get(key).or_else(|| self.in_flight.get(key))?;
        same_id.iter().max_by_key(|sent| sent.has_arrived).copied()
    }

    /// Whether any message has been dropped to stay within the limits.
    pub fn has_forgotten(&self) -> bool {
        self.in_flight.has_forgotten() || self.arrived.has_forgotten()
    }

    fn remove(&mut self, key: ValueHash) -> Option<Vec<SentMessage>> {
        self.in_flight.remove(key).or_else(|| self.arrived.remove(key))
    }
}
