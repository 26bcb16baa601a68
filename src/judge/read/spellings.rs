//! Maps the known spellings of a trace's keys to their meanings. Case and punctuation are ignored, and `--field` adds
//! custom names.

use super::fields::{Fields, KnownField, MeaningSource, RawField, sanitize_name};
use super::json::{Json, JsonExt};
use super::words::{NameWords, split};
use crate::judge::recent::LookupMap;
use crate::judge::record::RequestKind;
use crate::raft::text::short;
use std::str::FromStr;

/// The part of a line that a key is in.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyScope {
    Envelope,
    Body,
    Entry,
}

struct FieldRow {
    field: TraceField,
    scopes: &'static [KeyScope],
    /// Separated by spaces.
    spellings: &'static str,
}

/// Declares [`TraceField`] and its spellings. A field's first spelling is its canonical name. If an object uses two
/// spellings of one field, the one listed earlier wins.
macro_rules! fields {
    ($($field:ident in $($scope:ident)|+ = $spellings:literal;)*) => {
        /// What a key can mean.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum TraceField { $($field),* }

        const FIELDS: &[FieldRow] = &[$(
            FieldRow { field: TraceField::$field, scopes: &[$(KeyScope::$scope),+], spellings: $spellings }
        ),*];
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

/// Spellings of `term` that apply only inside an entry. In a message body, they do not mean the sender's term.
const ENTRY_SPELLINGS: [&str; 2] = ["log_term", "entry_term"];

/// Keys whose objects count as part of the body.
const WRAPPERS: [&str; 11] = [
    "args", "reply", "request", "response", "req", "resp", "payload", "params", "result",
    "results", "ok",
];

/// The rank of a name from `--field`. Known spellings follow it, from 1.
const CUSTOM_RANK: u8 = 0;
/// Added to the rank of a key inside a wrapper, so that a key outside the wrapper wins.
const WRAPPED_RANK: u8 = 100;
/// The capacity of the cache for [`FieldNames::words`].
const CACHED_PATHS_MAX: usize = 4096;
/// How many other values are named if the value of a `--field NAME:VALUE` never occurs.
const OTHER_VALUES_MAX: usize = 6;

impl TraceField {
    pub const COUNT: usize = FIELDS.len();

    /// Its name after `--field NAME=`.
    pub fn word(self) -> &'static str {
        self.spellings().next().unwrap_or_default()
    }

    fn spellings(self) -> impl Iterator<Item = &'static str> {
        FIELDS[self as usize].spellings.split_whitespace()
    }
}

/// The kind of event, as given by the value of the key `raft`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventMeaning {
    Start,
    Crash,
    Members,
    Apply,
    Send,
    Receive,
    Ignore,
}

const EVENT_WORDS: [(EventMeaning, &str); 7] = [
    (EventMeaning::Send, "send sent sending tx"),
    (EventMeaning::Receive, "recv receive received rcv rx deliver delivered"),
    (EventMeaning::Apply, "apply applied"),
    (EventMeaning::Start, "start started restart restarted boot"),
    (EventMeaning::Crash, "crash crashed kill killed stop stopped"),
    (EventMeaning::Members, "members"),
    (EventMeaning::Ignore, "ignore"),
];

/// The meaning of a message's type name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TypeMeaning {
    Raft(RequestKind),
    /// It changes neither a vote nor a log.
    Ignore,
}

/// A type name gets the meaning of the first row with a word that the name contains.
const TYPE_WORDS: [(TypeMeaning, &str); 6] = [
    (TypeMeaning::Raft(RequestKind::PreVote), "prevote prerequestvote"),
    (TypeMeaning::Raft(RequestKind::Vote), "vote"),
    (TypeMeaning::Raft(RequestKind::Snapshot), "snapshot msgsnap"),
    (TypeMeaning::Raft(RequestKind::Append), "append msgapp replicat nextnodeidx"),
    (TypeMeaning::Raft(RequestKind::Heartbeat), "heartbeat"),
    (TypeMeaning::Ignore, "ignore timeoutnow transfer readindex forward propos msgprop error"),
];

/// The letters and digits of a name, in lower case.
pub fn normalize(name: &str) -> String {
    normalized_bytes(name).map(char::from).collect()
}

fn normalized_bytes(name: &str) -> impl Iterator<Item = u8> {
    /// Maps each byte to lower case, or to 0 if it is ignored. This is a table because it is used for every key of a
    /// trace.
    static FOLDED: [u8; 256] = {
        let mut folded = [0; 256];
        let mut byte = u8::MAX;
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

/// The FNV hash of a normalised name. For a nested field, it covers the names along the whole path.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct KeyHash(u64);

impl KeyHash {
    /// The hash of the empty name: FNV's offset basis.
    const ROOT: Self = Self(0xcbf2_9ce4_8422_2325);
    const FNV_PRIME: u64 = 0x100_0000_01b3;

    fn of(name: &str) -> Self {
        Self::ROOT.extend(name)
    }

    fn extend(self, name: &str) -> Self {
        let step = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(Self::FNV_PRIME);
        Self(normalized_bytes(name).fold(self.0, step))
    }
}

/// One `--field` option: `NAME=MEANING` or `NAME:VALUE=MEANING`.
#[derive(Clone, Debug)]
pub struct FieldSpelling(SpellingKind);

#[derive(Clone, Debug)]
enum SpellingKind {
    Field(KeyHash, TraceField),
    Value(CustomFlag),
    Event(KeyHash, EventMeaning),
    Type(KeyHash, TypeMeaning),
}

/// An option `NAME:VALUE=MEANING`, which sets `flag` if the key has this value. Also tracks the values seen, to detect
/// typos.
#[derive(Clone, Debug)]
struct CustomFlag {
    key: KeyHash,
    name: String,
    value: String,
    flag: TraceField,
    has_occurred: bool,
    /// Some of the values that the key has had instead.
    other_values: Vec<String>,
}

impl CustomFlag {
    /// Returns whether `value` is the option's value, and records that it was seen.
    fn observe(&mut self, value: &Json<'_>) -> bool {
        let text = value.plain_text();
        let is_equal = text == self.value;
        // For a boolean field, `NAME:true` is not a typo even if the field is always false.
        let is_boolean = matches!(value, Json::Bool(_)) && self.value.parse::<bool>().is_ok();
        self.has_occurred |= is_equal || is_boolean;
        if !self.has_occurred && self.other_values.len() < OTHER_VALUES_MAX {
            let other_value = short(text.as_bytes());
            if !self.other_values.contains(&other_value) {
                self.other_values.push(other_value);
            }
        }
        is_equal
    }
}

impl FromStr for FieldSpelling {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (subject, meaning) = text.rsplit_once('=').ok_or("expected NAME=MEANING")?;
        let (name, value) = match subject.split_once(':') {
            Some((name, value)) => (name, Some(value)),
            None => (subject, None),
        };
        let key = KeyHash::of(name);
        if key == KeyHash::ROOT {
            return Err("the name is missing".to_owned());
        }
        let meaning = normalize(meaning);
        let has_meaning =
            |field: &TraceField| field.spellings().any(|word| normalize(word) == meaning);
        let field = FIELDS.iter().map(|row| row.field).find(has_meaning);
        let Some(value) = value else {
            let field =
                field.ok_or_else(|| expected_meanings(FIELDS.iter().map(|row| row.spellings)))?;
            return Ok(Self(SpellingKind::Field(key, field)));
        };
        let is_name_of = |field: TraceField| field.spellings().any(|word| KeyHash::of(word) == key);
        if is_name_of(TraceField::Event) {
            let event = parse_meaning(&EVENT_WORDS, &meaning)?;
            return Ok(Self(SpellingKind::Event(KeyHash::of(value), event)));
        }
        if is_name_of(TraceField::Type) {
            let message_type = parse_meaning(&TYPE_WORDS, &meaning)?;
            return Ok(Self(SpellingKind::Type(KeyHash::of(value), message_type)));
        }
        let Some(flag @ (TraceField::Success | TraceField::Reject | TraceField::PreVote)) = field
        else {
            return Err("NAME:VALUE can mean success, reject or prevote".to_owned());
        };
        Ok(Self(SpellingKind::Value(CustomFlag {
            key,
            name: sanitize_name(name),
            value: value.to_owned(),
            flag,
            has_occurred: false,
            other_values: Vec::new(),
        })))
    }
}

fn parse_meaning<W: Copy>(table: &[(W, &'static str)], word: &str) -> Result<W, String> {
    match table.iter().find(|(_, words)| words.split(' ').any(|known| known == word)) {
        Some((meaning, _)) => Ok(*meaning),
        None => Err(expected_meanings(table.iter().map(|(_, words)| *words))),
    }
}

fn expected_meanings(rows: impl Iterator<Item = &'static str>) -> String {
    let words: Vec<_> = rows.filter_map(|row| row.split(' ').next()).collect();
    format!("expected one of these after `=`: {}", words.join(", "))
}

/// All names that a trace may use.
#[derive(Clone, Debug)]
pub struct FieldNames {
    /// For each scope and key: its rank among the spellings, and its meaning.
    keys: [LookupMap<KeyHash, (u8, TraceField)>; 3],
    events: Vec<(KeyHash, EventMeaning)>,
    /// From `--field`.
    custom: Vec<SpellingKind>,
    /// A cache for [`Self::words`].
    words: LookupMap<KeyHash, NameWords>,
}

impl Default for FieldNames {
    fn default() -> Self {
        Self::new(&[])
    }
}

impl FieldNames {
    pub fn new(spellings: &[FieldSpelling]) -> Self {
        let custom: Vec<_> = spellings.iter().map(|spelling| spelling.0.clone()).collect();
        let mut keys: [LookupMap<_, _>; 3] = Default::default();
        let mut events = Vec::new();
        let mut add_key = |key, rank, field: TraceField| {
            for scope in FIELDS[field as usize].scopes {
                keys[*scope as usize].insert(key, (rank, field));
            }
        };
        for row in FIELDS {
            for (word, rank) in row.field.spellings().zip(CUSTOM_RANK + 1..) {
                add_key(KeyHash::of(word), rank, row.field);
            }
        }
        for spelling in &custom {
            match *spelling {
                SpellingKind::Field(key, field)
                | SpellingKind::Value(CustomFlag { key, flag: field, .. }) => {
                    add_key(key, CUSTOM_RANK, field);
                }
                SpellingKind::Event(key, word) => events.push((key, word)),
                SpellingKind::Type(..) => {}
            }
        }
        for key in ENTRY_SPELLINGS.map(KeyHash::of) {
            let body_keys = &mut keys[KeyScope::Body as usize];
            if body_keys.get(&key).is_some_and(|(rank, _)| *rank != CUSTOM_RANK) {
                body_keys.remove(&key);
            }
        }
        for (event, words) in EVENT_WORDS {
            events.extend(words.split(' ').map(|word| (KeyHash::of(word), event)));
        }
        Self { keys, events, custom, words: LookupMap::default() }
    }

    pub fn event(&self, word: &str) -> Option<EventMeaning> {
        let key = KeyHash::of(word);
        self.events.iter().find(|(event_key, _)| *event_key == key).map(|(_, event)| *event)
    }

    /// The meaning that `--field type:WORD` gives to a type name.
    pub fn custom_type(&self, word: &str) -> Option<TypeMeaning> {
        let key = KeyHash::of(word);
        self.custom.iter().find_map(|spelling| match spelling {
            SpellingKind::Type(known, meaning) if *known == key => Some(*meaning),
            _ => None,
        })
    }

    pub fn message_type(&self, word: &str) -> Option<TypeMeaning> {
        if let Some(meaning) = self.custom_type(word) {
            return Some(meaning);
        }
        let normalized = normalize(word);
        for (meaning, parts) in TYPE_WORDS {
            if parts.split(' ').any(|part| normalized.contains(part)) {
                return Some(meaning);
            }
        }
        split(word).iter().find_map(|initials| match initials.as_str() {
            "ae" => Some(TypeMeaning::Raft(RequestKind::Append)),
            "rv" => Some(TypeMeaning::Raft(RequestKind::Vote)),
            _ => None,
        })
    }

    pub fn has_custom_names(&self) -> bool {
        !self.custom.is_empty()
    }

    /// Whether a field has a spelling of `type`.
    pub fn is_type(&self, raw: RawField<'_>) -> bool {
        let meaning = self.keys[KeyScope::Body as usize].get(&raw.key);
        meaning.is_some_and(|(_, field)| *field == TraceField::Type)
    }

    /// Whether a `--field` option gives `raw` the meaning `field`. One key can have several meanings, each for a
    /// different type of message.
    pub fn has_custom_meaning(&self, raw: RawField<'_>, field: TraceField) -> bool {
        self.custom.iter().any(|spelling| match *spelling {
            SpellingKind::Field(key, meaning) if meaning == field => {
                key == raw.key || key == KeyHash::of(raw.name())
            }
            _ => false,
        })
    }

    /// Returns an error if the `VALUE` of a `--field NAME:VALUE` never occurs although the field does, which suggests a
    /// typo. With a verdict, that is always an error. Without one, the value may just be rare, so it is an error only
    /// if no reply was read as a success.
    pub fn unseen_value_error(&self, has_verdict: bool) -> Option<String> {
        let flags = || {
            self.custom.iter().filter_map(|spelling| match spelling {
                SpellingKind::Value(value) => Some(value),
                _ => None,
            })
        };
        let has_success =
            flags().any(|custom| custom.flag == TraceField::Success && custom.has_occurred);
        let unseen = flags()
            .filter(|custom| !custom.has_occurred && !custom.other_values.is_empty())
            .find(|custom| has_verdict || (custom.flag == TraceField::Success && !has_success))?;
        Some(format!(
            "--field says that the value {} of {} means {}, but it never occurs; the trace has {}",
            short(unseen.value.as_bytes()),
            unseen.name,
            unseen.flag.word(),
            unseen.other_values.join(", ")
        ))
    }

    /// The fields of an object, and of the objects in it.
    pub fn fields<'j>(&mut self, scope: KeyScope, object: &'j Json<'j>) -> Fields<'j> {
        let mut fields = Fields::default();
        self.gather(scope, object, None, &mut fields);
        fields
    }

    /// The words of a field's path. Every line has the same few paths, so they are cached.
    pub fn words(&mut self, fields: &Fields<'_>, raw: RawField<'_>) -> NameWords {
        if let Some(words) = self.words.get(&raw.key) {
            return *words;
        }
        let parent = fields.parent_of(raw).map(|parent| self.words(fields, parent));
        let words = NameWords::of(raw.name(), parent, self.is_wrapper(raw.name()));
        if self.words.len() >= CACHED_PATHS_MAX {
            self.words.clear();
        }
        self.words.insert(raw.key, words);
        words
    }

    /// Whether a key holds the whole message, as in `{"AppendEntries": {...}}`. A key such as `snapshot` may hold only
    /// a part of one, with a term that is not the sender's.
    fn is_wrapper(&self, name: &str) -> bool {
        let normalized = normalize(name);
        match self.message_type(name) {
            Some(TypeMeaning::Raft(RequestKind::Snapshot)) => normalized.starts_with("install"),
            Some(TypeMeaning::Raft(_)) => true,
            _ => WRAPPERS.contains(&&*normalized),
        }
    }

    /// Adds the members of an object to `fields`, and descends into nested objects that have no meaning themselves.
    fn gather<'j>(
        &mut self,
        scope: KeyScope,
        object: &'j Json<'j>,
        parent: Option<RawField<'j>>,
        fields: &mut Fields<'j>,
    ) {
        let parent_key = parent.map_or(KeyHash::ROOT, |parent| parent.key);
        let is_wrapped = scope == KeyScope::Body
            && parent.is_some_and(|parent| self.words(fields, parent).is_wrapper);
        let parent = parent.map(|parent| fields.add_parent(parent));
        for member @ (name, value) in object.members() {
            let raw = RawField { key: parent_key.extend(name), parent, member };
            let keys = &self.keys[scope as usize];
            let mut key = raw.key;
            let mut rank_offset = 0;
            let mut meaning = keys.get(&key);
            if meaning.is_none() && is_wrapped {
                key = KeyHash::of(name);
                rank_offset = WRAPPED_RANK;
                meaning = keys.get(&key);
            }
            match meaning.copied() {
                Some((CUSTOM_RANK, field)) if can_hold(field, value) => {
                    let value = self.apply_custom_flag(key, value);
                    fields.offer(
                        field,
                        KnownField { rank: rank_offset, source: MeaningSource::Custom, value, raw },
                    );
                }
                Some((rank, field)) if can_hold(field, value) => {
                    let rank = rank + rank_offset;
                    fields.offer(
                        field,
                        KnownField { rank, source: MeaningSource::Spelling, value, raw },
                    );
                }
                _ if value.members().is_empty() => fields.unknown.push(raw),
                _ => self.gather(scope, value, Some(raw), fields),
            }
        }
    }

    /// If `--field NAME:VALUE` options name this key, returns whether one of them matches `value`. Otherwise returns
    /// `value`.
    fn apply_custom_flag<'j>(&mut self, key: KeyHash, value: &'j Json<'j>) -> &'j Json<'j> {
        let mut result = value;
        let mut has_matched = false;
        for spelling in &mut self.custom {
            if let SpellingKind::Value(flag) = spelling
                && flag.key == key
            {
                has_matched |= flag.observe(value);
                result = if has_matched { &Json::Bool(true) } else { &Json::Bool(false) };
            }
        }
        result
    }
}

/// Whether a field can have this value. An object under a name such as `last_log` has fields of its own.
fn can_hold(field: TraceField, value: &Json<'_>) -> bool {
    match (field, value) {
        (TraceField::Body, value) => matches!(value, Json::Object(_)),
        (TraceField::Command | TraceField::Ignore, _) => true,
        (TraceField::Entries, value) => value.members().is_empty(),
        (_, value) => !matches!(value, Json::Object(_)),
    }
}
