//! A record: one line of a trace, whichever way it was spelled. Indexes are still numbered as the trace numbers them.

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
    /// Which of the merged files, from 0.
    pub file: u32,
    /// From 1.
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

    /// A command as it is shown in a sentence; `None` if no `apply` line has had it.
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
    /// A server's process begins. `wiped`: it may have lost what it had promised.
    Start {
        server: NameId,
        wiped: bool,
        /// The index that its state machine expects first. With it, every index has an `apply` line.
        next_apply: Option<Index>,
    },
    Crash {
        server: NameId,
    },
    /// The servers whose votes and copies this one counts from now on.
    Members {
        server: NameId,
        voters: Vec<NameId>,
    },
    Apply {
        server: NameId,
        index: Index,
        content: Applied,
        /// It comes from a process that has crashed, whose threads may run on.
        has_crashed: bool,
    },
    Send(TracedMessage),
    Receive(TracedMessage),
    /// Something that was not understood and could make a correct server look wrong.
    Unclear(String),
    /// The line cannot be read, so nothing after it can be judged.
    Unreadable(String),
}

/// What reaches a state machine.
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
    /// The id of the request that this is, or that it replies to.
    pub id: Option<ValueHash>,
    pub is_reply: bool,
    pub body: Body,
}

#[derive(Clone, Debug)]
pub enum Body {
    Request(RequestBody),
    Reply(ReplyBody),
    /// Its type says that it changes no vote and no log, so no other line needs to show it.
    Ignored,
    /// It is no message of Raft, or the line has only its id.
    Other,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RequestKind {
    PreVote,
    Vote,
    Append,
    /// A heartbeat that names no entry.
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
    /// The entry that it names: the last one of a candidate or a snapshot, or the one before an append.
    pub index: Option<Index>,
    pub index_term: Option<Term>,
    pub commit: Option<Index>,
    /// The number of entries; `None` if it has no field for them.
    pub count: Option<i64>,
    /// Empty if the trace has only their number.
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
    /// The kind of request that its type names.
    pub kind: Option<RequestKind>,
    pub term: Option<Term>,
    /// Whether it says yes. If that is unclear: the error to show if the answer turns out to be needed.
    pub success: Result<bool, String>,
    pub match_index: Option<Index>,
    /// Its other positive numbers, which may be hints about the sender's log.
    pub hints: Option<HintRange>,
    /// Its sender answers at once, as a program without threads does. So it answers the last request that arrived.
    pub is_prompt: bool,
    /// The choices of the reading that it was read with.
    pub choices: ChoiceSet,
}

/// Some choices of a reading, with a bit for the position of each.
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

    /// The key of the request that this reply names.
    pub fn request_key(&self) -> Option<ValueHash> {
        let is_reply = false;
        Some(key(self.to, self.from, is_reply, self.id?))
    }
}

fn key(from: NameId, to: NameId, is_reply: bool, id: ValueHash) -> ValueHash {
    hash_of((from, to, is_reply, id))
}
