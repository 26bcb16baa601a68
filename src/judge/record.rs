//! Defines records: parsed trace lines, independent of the trace's field names. Indexes keep the trace's own numbering.

use super::recent::LookupMap;
use crate::raft::hash::hash_of;
use crate::raft::text::visible;
use std::collections::BTreeMap;

/// The most characters of a command that a sentence shows. A number of 64 bits fits.
const COMMAND_CHARS_MAX: usize = 24;

/// A term. Other people's programs use -1 and 0 for "none".
pub type Term = i64;
/// An index into a log.
pub type Index = i64;
/// The hash of a command or an id: equal for values that differ only in how they are written.
pub type ValueHash = u64;

/// A line of a trace. Lines are ordered as they were judged, also across merged files.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct TraceLine {
    /// Its position in the order of judging, from 1; 0 until it is judged.
    pub(super) order: u64,
    /// The file's position among the merged files, from 0.
    pub file: u32,
    /// The line number in that file, from 1.
    pub number: u32,
}

/// The name of a server or a client, as an index into [`NameTable`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NameId(u16);

/// All names of a trace, and the commands that were applied.
#[derive(Debug, Default)]
pub struct NameTable {
    names: Vec<Name>,
    by_digest: BTreeMap<ValueHash, NameId>,
    commands: LookupMap<ValueHash, Box<str>>,
}

#[derive(Debug)]
struct Name {
    in_sentence: String,
    bare: String,
}

impl NameTable {
    /// The name with this digest; `None` if it is new and the table is full.
    pub fn intern(&mut self, digest: ValueHash, text: impl FnOnce() -> String) -> Option<NameId> {
        if let Some(name) = self.by_digest.get(&digest) {
            return Some(*name);
        }
        let name = NameId(u16::try_from(self.names.len()).ok()?);
        let text = text();
        // The trace itself may write `server 3`.
        let bare = text.trim_start_matches("server ").to_owned();
        // A bare number would read like a term or an index.
        let is_number = text.bytes().all(|byte| byte.is_ascii_digit());
        let in_sentence = if is_number { format!("server {text}") } else { text };
        self.names.push(Name { in_sentence, bare });
        self.by_digest.insert(digest, name);
        Some(name)
    }

    pub fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    pub fn record_command(&mut self, digest: ValueHash, text: impl FnOnce() -> String) {
        self.commands.entry(digest).or_insert_with(|| {
            let text = text();
            let text = visible(&text);
            if text.chars().count() <= COMMAND_CHARS_MAX {
                return text.into();
            }
            text.chars().take(COMMAND_CHARS_MAX - 1).chain(['…']).collect()
        });
    }

    /// A command as it is shown in a sentence; `None` if it has not appeared in an `apply` line.
    pub fn command(&self, digest: ValueHash) -> Option<&str> {
        self.commands.get(&digest).map(|text| &**text)
    }

    /// The name as it is shown in a sentence: `n3`, `server 3`.
    pub fn of(&self, name: NameId) -> &str {
        &self.names[usize::from(name.0)].in_sentence
    }

    /// The name without the word `server`: `n3`, `3`.
    pub fn bare(&self, name: NameId) -> &str {
        &self.names[usize::from(name.0)].bare
    }

    /// `n1, n2 and n3`, or `servers 1 and 2`.
    pub fn list(&self, names: &[NameId]) -> String {
        match names {
            [] => "no server".to_owned(),
            [only] => self.of(*only).to_owned(),
            [earlier @ .., last] => {
                let is_number = self.of(*last) != self.bare(*last);
                let noun = if is_number { "servers " } else { "" };
                let earlier: Vec<_> = earlier.iter().map(|name| self.bare(*name)).collect();
                format!("{noun}{} and {}", earlier.join(", "), self.bare(*last))
            }
        }
    }
}

#[derive(Clone, Debug)]
pub struct TraceRecord {
    pub line: TraceLine,
    /// The writer's clock, in milliseconds. No proof rests on it.
    pub ms: Option<i64>,
    pub event: TraceEvent,
}

#[derive(Clone, Debug)]
pub enum TraceEvent {
    /// A server's process starts. If `wiped` is set, it may have lost its persistent state.
    Start {
        server: NameId,
        wiped: bool,
        /// The index that the state machine expects first. If it is given, the trace promises an `apply` line for every
        /// index.
        next_apply: Option<Index>,
    },
    Crash {
        server: NameId,
    },
    /// From now on, `server` counts majorities among `voters`.
    Members {
        server: NameId,
        voters: Vec<NameId>,
    },
    Apply {
        server: NameId,
        index: Index,
        content: Applied,
        /// Whether the line comes from a crashed instance of the server, whose threads may still be running.
        has_crashed: bool,
    },
    Send(TracedMessage),
    Receive(TracedMessage),
    /// Something that was not understood and could make a correct server look wrong.
    Unclear(String),
    /// The line cannot be read, so nothing after it can be judged.
    Unreadable(String),
}

/// The command or snapshot that a server hands to its state machine.
#[derive(Clone, Copy, Debug)]
pub enum Applied {
    Command(Option<ValueHash>),
    /// `covers`: the last index in its data, if the trace shows that.
    Snapshot {
        covers: Option<Index>,
    },
}

/// A message with its envelope.
#[derive(Clone, Debug)]
pub struct TracedMessage {
    pub from: NameId,
    pub to: NameId,
    /// A request's own id or, in a reply, the id of its request.
    pub id: Option<ValueHash>,
    pub is_reply: bool,
    pub body: Body,
}

#[derive(Clone, Debug)]
pub enum Body {
    Request(RequestBody),
    Reply(ReplyBody),
    /// A type of message that changes no vote and no log, so a `recv` line needs no matching `send` line.
    Ignored,
    /// Either not a Raft message, or a line that gives only the message's id.
    Other,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RequestKind {
    PreVote,
    Vote,
    Append,
    /// A heartbeat without prevLogIndex and prevLogTerm.
    Heartbeat,
    Snapshot,
}

impl RequestKind {
    /// Whether only a leader sends it.
    pub fn is_from_leader(self) -> bool {
        !matches!(self, Self::PreVote | Self::Vote)
    }
}

#[derive(Clone, Debug)]
pub struct RequestBody {
    pub kind: RequestKind,
    pub term: Term,
    /// lastLogIndex in a vote request, prevLogIndex in an append, or lastIncludedIndex in a snapshot.
    pub index: Option<Index>,
    pub index_term: Option<Term>,
    pub commit: Option<Index>,
    /// The number of entries; `None` if it has no field for them.
    pub count: Option<i64>,
    /// Empty if the trace gives only the number of entries.
    pub entries: Vec<EntryBody>,
}

#[derive(Clone, Copy, Debug)]
pub struct EntryBody {
    pub term: Option<Term>,
    pub index: Option<Index>,
    pub command: Option<ValueHash>,
}

#[derive(Clone, Debug)]
pub struct ReplyBody {
    /// The kind of request that is answered, if the reply's type shows it.
    pub kind: Option<RequestKind>,
    pub term: Option<Term>,
    /// Whether the request succeeded. `Err` means that this is unclear, and is reported only if the judge needs to
    /// know.
    pub success: Result<bool, String>,
    pub match_index: Option<Index>,
    /// Its other positive numbers, which may be hints about the sender's log.
    pub hints: Option<HintRange>,
    /// Whether the sender answers at once, as a single-threaded program does. If so, this reply answers the last
    /// request that arrived.
    pub is_synchronous: bool,
    /// The guesses about field meanings that were used to parse this reply.
    pub choices: ChoiceSet,
}

/// A bit set of the reader's guesses about field meanings: bit `i` stands for `Reading::choices[i]`.
pub type ChoiceSet = u64;

/// The smallest and the largest of the numbers in a reply that may be hints.
#[derive(Clone, Copy, Debug)]
pub struct HintRange {
    pub min: i64,
    pub max: i64,
}

impl TracedMessage {
    /// A hash of the message's fields; `None` if the line does not have them.
    pub fn digest(&self) -> Option<ValueHash> {
        match &self.body {
            Body::Request(RequestBody { kind, term, index, index_term, commit, count, .. }) => {
                Some(hash_of((*kind, *term, *index, *index_term, *commit, *count)))
            }
            Body::Reply(ReplyBody { kind, term, success, match_index, .. }) => {
                Some(hash_of((*kind, *term, success.as_ref().ok(), *match_index)))
            }
            Body::Ignored | Body::Other => None,
        }
    }

    /// Identifies the message: it is equal for the line that sends a message and the lines that receive it.
    pub fn key(&self) -> ValueHash {
        let id = self.id.or_else(|| self.digest()).unwrap_or_default();
        key(self.from, self.to, self.is_reply, id)
    }

    /// The key of the request that this reply answers; `None` if the reply has no id.
    pub fn request_key(&self) -> Option<ValueHash> {
        let is_reply = false;
        Some(key(self.to, self.from, is_reply, self.id?))
    }
}

fn key(from: NameId, to: NameId, is_reply: bool, id: ValueHash) -> ValueHash {
    hash_of((from, to, is_reply, id))
}
