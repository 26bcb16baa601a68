//! Field names: what a key of a trace means. Case and punctuation do not count, and `--field` teaches more names.

use super::json::{Json, JsonMember};
use crate::judge::recent::LookupMap;
use crate::judge::record::RequestKind;
use crate::text::short;
use std::str::FromStr;

/// Where in a line a key stands.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyScope {
    Envelope,
    Body,
    Entry,
}

/// Declares [`TraceField`] and its spellings. Of two spellings in one object the earlier counts; the first is its name.
macro_rules! fields {
    ($($field:ident in $($scope:ident)|+ = $spellings:literal;)*) => {
        /// What a key can mean.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum TraceField { $($field),* }

        const FIELDS: &[(TraceField, &[KeyScope], &str)] = &[$((TraceField::$field, &[$(KeyScope::$scope),+], $spellings)),*];
    };
}

fields! {
    Event in Envelope = "raft";
    Src in Envelope = "src from source sender src_id from_id sender_id";
    Dest in Envelope = "dest to dst destination receiver recipient target dest_id to_id";
    Node in Envelope = "node server node_id server_id me nid id";
    Body in Envelope = "body msg message payload args";
    Ms in Envelope = "ms time_ms millis";
    Members in Envelope = "members voters";
    Wiped in Envelope = "wiped";
    Id in Body = "msg_id message_id";
    ReplyTo in Body = "in_reply_to reply_to response_to";
    Type in Body = "type msg_type message_type rpc_type method rpc kind";
    Term in Body | Entry = "term current_term cur_term curr_term leader_term candidate_term reply_term log_term entry_term";
    PrevIndex in Body = "prev_index prev_log_index prev_log_idx prev_idx pre_log_index pre_log_idx pre_index prev_log_entry \
        previous_log_index previous_index prev_log_id_index prev_entry_index prefix_len";
    PrevTerm in Body = "prev_term prev_log_term pre_log_term pre_term previous_log_term previous_term prev_log_id_term \
        prev_entry_term prefix_term";
    Entries in Body = "entries log_entries logs log ents new_entries entry num_entries entry_count entries_len suffix";
    Commit in Body = "commit leader_commit leader_commit_index leader_commit_idx leader_committed commit_index commit_idx \
        committed_index";
    LastIndex in Body = "last_index last_included_index last_include_index last_included_idx snapshot_index last_log_index \
        last_log_idx last_idx last_log_id_index last_entry_index";
    LastTerm in Body = "last_term last_included_term last_include_term snapshot_term last_log_term last_log_id_term \
        last_entry_term";
    Success in Body = "success vote_granted granted vote_grant grant voted is_success succeeded succeed successful succ \
        accepted accept ok";
    Reject in Body = "reject rejected";
    Match in Body = "match_index match_idx";
    PreVote in Body = "prevote is_prevote";
    Index in Envelope | Entry = "index command_index log_index idx";
    Command in Envelope | Entry = "command cmd op data";
    Ignore in Body | Entry = "ignore leadership_transfer leader_transfer transfer force done";
}

/// Keys whose objects count as part of the body.
const WRAPPERS: [&str; 9] =
    ["args", "reply", "request", "response", "req", "resp", "payload", "params", "result"];

impl TraceField {
    /// Its name after `--field NAME=`.
    pub fn word(self) -> &'static str {
        self.spellings().next().unwrap_or_default()
    }

    fn spellings(self) -> impl Iterator<Item = &'static str> {
        FIELDS[self as usize].2.split_whitespace()
    }
}

/// What the value of `raft` says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventWord {
    Start,
    Crash,
    Members,
    Apply,
    Send,
    Receive,
    Ignore,
}

const EVENT_WORDS: [(EventWord, &str); 7] = [
    (EventWord::Send, "send sent sending tx"),
    (EventWord::Receive, "recv receive received rcv rx deliver delivered"),
    (EventWord::Apply, "apply applied"),
    (EventWord::Start, "start started restart restarted boot"),
    (EventWord::Crash, "crash crashed kill killed stop stopped"),
    (EventWord::Members, "members"),
    (EventWord::Ignore, "ignore"),
];

/// What the type of a message says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TypeWord {
    Raft(RequestKind),
    /// It changes neither a vote nor a log.
    Ignore,
}

/// A type is known by the first of these words that it contains.
const TYPE_WORDS: [(TypeWord, &str); 6] = [
    (TypeWord::Raft(RequestKind::PreVote), "prevote prerequestvote"),
    (TypeWord::Raft(RequestKind::Vote), "vote"),
    (TypeWord::Raft(RequestKind::Snapshot), "snapshot msgsnap"),
    (TypeWord::Raft(RequestKind::Append), "append msgapp"),
    (TypeWord::Raft(RequestKind::Heartbeat), "heartbeat"),
    (TypeWord::Ignore, "ignore timeoutnow transfer readindex forward propos msgprop error"),
];

/// The letters and digits of a name, in lower case.
pub fn plain(name: &str) -> String {
    letters(name).map(char::from).collect()
}

fn letters(name: &str) -> impl Iterator<Item = u8> {
    /// Each byte in lower case, or 0 if it does not count. Every key of a trace passes here.
    static FOLDED: [u8; 256] = {
        let (mut folded, mut byte) = ([0; 256], u8::MAX);
        while byte > 0 {
            if byte.is_ascii_alphanumeric() || !byte.is_ascii() {
                folded[byte as usize] = byte.to_ascii_lowercase();
            }
            byte -= 1;
        }
        folded
    };
    name.bytes().map(|byte| FOLDED[usize::from(byte)]).filter(|byte| *byte != 0)
}

/// The FNV hash of a name's letters. The key of a nested field continues that of its parent.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct KeyHash(u64);

impl KeyHash {
    const ROOT: Self = Self(0xcbf2_9ce4_8422_2325);

    fn and(self, name: &str) -> Self {
        let step = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
        Self(letters(name).fold(self.0, step))
    }
}

/// What one `--field` teaches: `NAME=MEANING` or `NAME:VALUE=MEANING`.
#[derive(Clone, Debug)]
pub struct FieldSpelling(SpellingKind);

#[derive(Clone, Debug)]
enum SpellingKind {
    Field(KeyHash, TraceField),
    /// The flag is true if the key has this value.
    Flag(KeyHash, String, TraceField),
    Event(KeyHash, EventWord),
    Type(KeyHash, TypeWord),
}

impl FromStr for FieldSpelling {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, meaning) = text.rsplit_once('=').ok_or("expected NAME=MEANING")?;
        let (name, value) = name.split_once(':').map_or((name, None), |it| (it.0, Some(it.1)));
        let (key, meaning) = (KeyHash::ROOT.and(name), plain(meaning));
        let means = |field: &TraceField| field.spellings().any(|word| plain(word) == meaning);
        let field = FIELDS.iter().map(|row| row.0).find(means);
        let is_named =
            |field: TraceField| field.spellings().any(|word| KeyHash::ROOT.and(word) == key);
        let taught = match (value, field) {
            _ if key == KeyHash::ROOT => Err("the name is missing".to_owned()),
            (Some(value), _) if is_named(TraceField::Event) => word_of(&EVENT_WORDS, &meaning)
                .map(|word| SpellingKind::Event(KeyHash::ROOT.and(value), word)),
            (Some(value), _) if is_named(TraceField::Type) => word_of(&TYPE_WORDS, &meaning)
                .map(|word| SpellingKind::Type(KeyHash::ROOT.and(value), word)),
            (
                Some(value),
                Some(flag @ (TraceField::Success | TraceField::Reject | TraceField::PreVote)),
            ) => Ok(SpellingKind::Flag(key, value.to_owned(), flag)),
            (Some(_), _) => Err("NAME:VALUE can mean success, reject or prevote".to_owned()),
            (None, Some(field)) => Ok(SpellingKind::Field(key, field)),
            (None, None) => Err(expected(FIELDS.iter().map(|row| row.2))),
        };
        taught.map(Self)
    }
}

fn word_of<W: Copy>(table: &[(W, &'static str)], word: &str) -> Result<W, String> {
    let row = table.iter().find(|(_, words)| words.split(' ').any(|known| known == word));
    row.map(|row| row.0).ok_or_else(|| expected(table.iter().map(|row| row.1)))
}

fn expected(rows: impl Iterator<Item = &'static str>) -> String {
    let words: Vec<_> = rows.filter_map(|row| row.split(' ').next()).collect();
    format!("expected one of these after `=`: {}", words.join(", "))
}

/// All names that a trace may use.
#[derive(Clone, Debug)]
pub struct FieldNames {
    /// For each scope and key: its rank among the spellings, and its meaning.
    keys: [LookupMap<KeyHash, (u8, TraceField)>; 3],
    events: Vec<(KeyHash, EventWord)>,
    taught: Vec<SpellingKind>,
}

impl FieldNames {
    pub fn new(spellings: &[FieldSpelling]) -> Self {
        let taught: Vec<_> = spellings.iter().map(|spelling| spelling.0.clone()).collect();
        let mut keys: [LookupMap<_, _>; 3] = Default::default();
        let mut events = Vec::new();
        let mut add = |key, rank, field: TraceField| {
            for scope in FIELDS[field as usize].1 {
                keys[*scope as usize].insert(key, (rank, field));
            }
        };
        for (field, ..) in FIELDS {
            let ranked = field.spellings().zip(1..);
            ranked.for_each(|(word, rank)| add(KeyHash::ROOT.and(word), rank, *field));
        }
        for taught in &taught {
            match *taught {
                SpellingKind::Field(key, field) | SpellingKind::Flag(key, _, field) => {
                    add(key, 0, field);
                }
                SpellingKind::Event(key, word) => events.push((key, word)),
                SpellingKind::Type(..) => {}
            }
        }
        for (event, words) in EVENT_WORDS {
            events.extend(words.split(' ').map(|word| (KeyHash::ROOT.and(word), event)));
        }
        Self { keys, events, taught }
    }

    pub fn event(&self, word: &str) -> Option<EventWord> {
        let key = KeyHash::ROOT.and(word);
        self.events.iter().find(|row| row.0 == key).map(|row| row.1)
    }

    pub fn message_type(&self, word: &str) -> Option<TypeWord> {
        let (key, word) = (KeyHash::ROOT.and(word), plain(word));
        let taught = self.taught.iter().find_map(|taught| match taught {
            SpellingKind::Type(known, meaning) if *known == key => Some(*meaning),
            _ => None,
        });
        let mut rows = TYPE_WORDS.iter();
        taught.or_else(|| {
            rows.find(|row| row.1.split(' ').any(|it| word.contains(it))).map(|row| row.0)
        })
    }

    /// The fields of an object, and of the objects in it.
    pub fn fields<'j>(&self, scope: KeyScope, object: &'j Json<'j>) -> Fields<'j> {
        let mut fields = Fields { known: [None; FIELDS.len()], unknown: Vec::new() };
        self.gather(scope, object, (None, KeyHash::ROOT), &mut fields);
        fields
    }

    fn gather<'j>(
        &self,
        scope: KeyScope,
        object: &'j Json<'j>,
        (parent, path): (Option<&'j JsonMember<'j>>, KeyHash),
        fields: &mut Fields<'j>,
    ) {
        let keys = &self.keys[scope as usize];
        let find = |key| keys.get(&key).map(|&(rank, field)| (key, rank, field));
        let wraps =
            |name: &str| WRAPPERS.contains(&&*plain(name)) || is_tag(self.message_type(name));
        let is_wrapped = scope == KeyScope::Body && parent.is_some_and(|parent| wraps(&parent.0));
        for member @ (name, value) in object.members() {
            let key = path.and(name);
            let inner =
                || find(KeyHash::ROOT.and(name)).map(|(key, rank, field)| (key, rank + 100, field));
            match find(key).or_else(|| is_wrapped.then(inner).flatten()) {
                Some((key, rank, field)) if holds(field, value) => {
                    let found = (rank, self.as_taught(key, value), Unknown { parent, member });
                    // Of two fields with one meaning, the other must mean something else.
                    let other = match &mut fields.known[field as usize] {
                        Some(best) if best.0 <= rank => Some(found),
                        slot => slot.replace(found),
                    };
                    fields
                        .unknown
                        .extend(other.map(|other| other.2).filter(|_| field != TraceField::Ignore));
                }
                _ if value.members().is_empty() => {
                    fields.unknown.push(Unknown { parent, member });
                }
                _ => self.gather(scope, value, (Some(member), key), fields),
            }
        }
    }

    /// The value itself, or the flag that `--field NAME:VALUE` makes of it.
    fn as_taught<'j>(&self, key: KeyHash, value: &'j Json<'j>) -> &'j Json<'j> {
        let wanted = self.taught.iter().filter_map(|taught| match taught {
            SpellingKind::Flag(known, wanted, _) if *known == key => {
                Some(*wanted == value.to_string())
            }
            _ => None,
        });
        match wanted.max() {
            Some(true) => &Json::Flag(true),
            Some(false) => &Json::Flag(false),
            None => value,
        }
    }
}

/// Whether a key names the message that it holds, as in `{"AppendEntries": {...}}`. A key such as `snapshot` may hold
/// only a part of one, with a term that is not the sender's.
fn is_tag(word: Option<TypeWord>) -> bool {
    matches!(word, Some(TypeWord::Raft(kind)) if kind != RequestKind::Snapshot)
}

/// Whether a field can have this value. An object under a name such as `last_log` has fields of its own.
fn holds(field: TraceField, value: &Json<'_>) -> bool {
    match (field, value) {
        (TraceField::Body, value) => matches!(value, Json::Object(_)),
        (TraceField::Command | TraceField::Ignore | TraceField::Entries, _) => true,
        (_, value) => !matches!(value, Json::Object(_)),
    }
}

/// A field without a known meaning.
#[derive(Clone, Copy, Debug)]
pub struct Unknown<'j> {
    parent: Option<&'j JsonMember<'j>>,
    member: &'j JsonMember<'j>,
}

impl<'j> Unknown<'j> {
    pub fn value(&self) -> &'j Json<'j> {
        &self.member.1
    }

    /// Its name as `--field` takes it.
    pub fn path(&self) -> String {
        let parent = self.parent.map_or(String::new(), |parent| format!("{}.", parent.0));
        let path = parent + &self.member.0;
        let is_word = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
        if path.len() <= 60 && path.chars().all(is_word) { path } else { short(path.as_bytes()) }
    }
}

/// The fields of one object, by their meanings.
#[derive(Debug)]
pub struct Fields<'j> {
    /// For each meaning: the rank of its spelling, its value, and the field as it is written.
    known: [Option<(u8, &'j Json<'j>, Unknown<'j>)>; FIELDS.len()],
    pub unknown: Vec<Unknown<'j>>,
}

impl<'j> Fields<'j> {
    /// The field's value, even if that is `null`.
    pub fn written(&self, field: TraceField) -> Option<&'j Json<'j>> {
        self.known[field as usize].map(|found| found.1)
    }

    pub fn get(&self, field: TraceField) -> Option<&'j Json<'j>> {
        self.written(field).filter(|value| **value != Json::Null)
    }

    /// An error if the field is there and is not a whole number.
    pub fn number(&self, field: TraceField) -> Result<Option<i64>, String> {
        let Some(value) = self.get(field) else { return Ok(None) };
        let found = || short(value.to_string().as_bytes());
        let wrong =
            || format!("expected a whole number up to 2^53 as {}, found {}", field.word(), found());
        value.number().map(Some).ok_or_else(wrong)
    }

    /// Fails with advice unless all of these are there.
    pub fn require(&self, what: &str, needed: &[TraceField]) -> Result<(), String> {
        let missing: Vec<_> = needed.iter().copied().filter(|it| self.get(*it).is_none()).collect();
        if missing.is_empty() { Ok(()) } else { Err(self.advice(what, &missing)) }
    }

    /// Says which fields are missing, which are unknown, and the `--field` options that would join the two.
    pub fn advice(&self, what: &str, missing: &[TraceField]) -> String {
        let words: Vec<_> = missing.iter().map(|field| field.word()).collect();
        let lack = format!("{what} has no field for {}", words.join(" or "));
        if self.unknown.is_empty() {
            let word = words[0];
            return format!(
                "{lack}; write it even when it is 0 or false, or name it with --field NAME={word}"
            );
        }
        let mut left = self.unknown.clone();
        let options = missing.iter().map(|field| {
            let likeliest = (0..left.len()).rev().max_by_key(|at| likeness(&left[*at], *field));
            // A name that has nothing in common with the field is offered only if there is no other.
            let least = usize::from(self.unknown.len() > 1);
            let unknown = likeliest
                .filter(|at| likeness(&left[*at], *field) > least)
                .map(|at| left.remove(at));
            let name = unknown.map_or("NAME".to_owned(), |unknown| unknown.path());
            let is_code = unknown.is_some_and(|it| !matches!(it.value(), Json::Flag(_)));
            let value = if *field == TraceField::Success && is_code { ":VALUE" } else { "" };
            format!("--field {name}{value}={}", field.word())
        });
        let options = options.collect::<Vec<_>>().join(" ");
        let found: Vec<_> = self.unknown.iter().take(12).map(Unknown::path).collect();
        format!("{lack}; its unknown fields are {}. Check and try: {options}", found.join(", "))
    }
}

/// How much an unknown field looks like a missing one; 0 if it cannot be that one.
fn likeness(unknown: &Unknown<'_>, field: TraceField) -> usize {
    let is_number = unknown.value().number().is_some();
    let fit = match (field, unknown.value()) {
        (TraceField::Success, Json::Flag(_))
        | (TraceField::Entries | TraceField::Members, Json::List(_)) => 100,
        (TraceField::Entries | TraceField::Members, _) | (_, Json::List(_) | Json::Null) => {
            return 0;
        }
        (TraceField::Type, _) if is_number => return 0,
        (
            TraceField::Success
            | TraceField::Type
            | TraceField::Src
            | TraceField::Dest
            | TraceField::Node,
            _,
        ) => 1,
        _ if is_number => 1,
        _ => return 0,
    };
    let name = plain(&unknown.path());
    // Pairs of letters that both have, or the same initials: `pli` for `prev_log_index`.
    let shared = |word: &str| {
        let initials: String = word.split('_').filter_map(|part| part.chars().next()).collect();
        let word = plain(word);
        let pairs = (1..word.len()).filter(|at| name.contains(&word[at - 1..=*at])).count();
        pairs * 20 / (word.len() + name.len()) + if initials == name { 20 } else { 0 }
    };
    fit + field.spellings().map(shared).max().unwrap_or(0)
}
