//! Parses the lines of a program's log into trace records. It skips other output, and reports trace lines that it
//! cannot understand.
//!
//! This file finds the JSON objects in a line. A field is recognised by one of its known [`spellings`], or else its
//! meaning is guessed from the [`words`] in its name. The list of such guesses is the [`reading`], which must pass the
//! [`checks`] before a verdict is final.

mod checks;
mod entries;
mod etcd;
mod events;
mod fields;
pub mod json;
mod libraries;
pub mod merge;
mod message;
mod reading;
mod reply;
mod request;
pub mod spellings;
mod words;

use super::recent::Recent;
use super::record::{Index, NameId, NameTable, TraceEvent, TraceLine, TraceRecord, ValueHash};
use super::report::Doubt;
use crate::raft::text::{NUL_ERROR, visible};
use anstream::adapter::strip_str;
use checks::ReadingChecks;
use fields::Fields;
use json::{Json, JsonExt};
use message::MessageType;
use reading::Reading;
use reply::VoteStyle;
use request::EmptyLogIndex;
use spellings::{FieldNames, KeyHash, KeyScope, TraceField};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The longest line of a trace, in bytes.
pub const LINE_BYTES_MAX: usize = 4 << 20;

const TOO_LONG: &str = "this line is longer than 4 MiB; write the number of entries instead of a long list, and leave \
                        out the data of snapshots";

/// The most opening braces per line that may look like JSON but fail to parse. Each attempt can scan the whole line.
const FAILED_PARSES_MAX: usize = 16;
/// The most distinct problems that are reported as unclear.
const UNCLEAR_MAX: usize = 8;
/// How deep a trace's object may be nested in a logger's own JSON.
const NESTING_MAX: usize = 3;
const NAME_CHARS_MAX: usize = 60;
const LABEL_CHARS_MAX: usize = 32;

/// The result of scanning a text: `Torn` if it contains a fragment of a trace line that is not complete JSON.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scanned {
    Intact,
    Torn,
}

impl Scanned {
    fn combine(&mut self, other: Self) {
        if other == Self::Torn {
            *self = Self::Torn;
        }
    }
}

/// The parser, with the state that all files of one trace share.
#[derive(Debug, Default)]
pub struct TraceReader {
    field_names: FieldNames,
    /// The caller's name table, swapped in while a line is read.
    names: NameTable,
    /// The events of the line that is being read.
    events: Vec<TraceEvent>,
    /// The time of the line that is being read.
    ms: Option<i64>,
    /// Lines that belong to the trace and were not understood.
    pub skipped_lines: u64,
    /// The first unknown message type without a term. Such messages are assumed to be clients'.
    pub unknown_type: Option<String>,
    /// The first words of each command, if the window will show them.
    pub labels: Option<BTreeMap<ValueHash, String>>,
    /// The current file's [`FileCursor::unfinished`], swapped in while a line is read.
    unfinished: String,
    reading: Reading,
    checks: ReadingChecks,
    /// The meaning of each type name seen so far.
    type_cache: Vec<(String, MessageType)>,
    /// The problems that were already reported as unclear.
    unclear: BTreeSet<String>,
    /// The expected value of each unknown boolean field, by kind of message and key.
    watched_flags: BTreeMap<(&'static str, KeyHash), bool>,
    has_appends: bool,
    /// The key under which a nested list of entries was last found.
    entries_key: Option<KeyHash>,
    /// Whether the latest list with real entries began with a dummy entry.
    has_dummy_before_entries: bool,
    /// The highest value seen in the index field of an append's last entry.
    entry_index_max: Option<Index>,
    has_seen_null_success: bool,
    /// If vote requests have a type field of the program's own beside the trace's, its first value.
    first_program_vote_type: Option<String>,
    /// Advice on fixing the first JSON object that resembles a trace line but is not one.
    near_miss_advice: Option<String>,
    empty_log: EmptyLogIndex,
    vote_style: Option<VoteStyle>,
    /// For each term its leader, and for each term and voter the candidate that got the vote.
    openraft_claims: Recent<NameId, 4096>,
    etcd_voters: BTreeMap<NameId, Vec<NameId>>,
}

/// How far one file has been read.
#[derive(Debug, Default)]
pub struct FileCursor {
    pub line: TraceLine,
    /// A truncated line. It is harmless if it is the last line that its process wrote.
    torn: Option<TraceLine>,
    /// The pieces so far of a line that `go test -json` has split.
    unfinished: String,
    pub records: VecDeque<TraceRecord>,
}

impl FileCursor {
    pub fn of_file(file: u32) -> Self {
        Self { line: TraceLine { file, ..TraceLine::default() }, ..Self::default() }
    }

    /// Returns the truncated last line, if any, assuming that the file ends here.
    pub fn torn_line(&self) -> Option<TraceLine> {
        if self.torn.is_none() && is_piece_of_trace(&self.unfinished) {
            Some(self.line)
        } else {
            self.torn
        }
    }

    /// Ends the file at a line that cannot be read.
    pub fn fail(&mut self, line: TraceLine, why: String) {
        self.records.push_back(TraceRecord { line, ms: None, event: TraceEvent::Unreadable(why) });
    }
}

impl TraceReader {
    pub fn new(field_names: FieldNames) -> Self {
        Self { field_names, ..Self::default() }
    }

    /// Tests the guessed field meanings against a record. Records must come in the order in which they are judged.
    pub fn check(&mut self, line: TraceLine, event: &TraceEvent) {
        self.checks.check_record(&self.reading, line, event);
    }

    /// Whether a verdict must wait, because further lines may change [`Self::misreading`].
    pub fn is_checking(&self) -> bool {
        let has_verdict = true;
        self.checks.is_open() || self.field_names.unseen_value_error(has_verdict).is_some()
    }

    /// Whether the guessed field meanings have failed a check, so that no further line can help.
    pub fn has_refused(&self) -> bool {
        self.checks.has_refused()
    }

    /// Returns the reason why a field seems to be misread, if the records so far give one.
    pub fn misreading(&self, has_verdict: bool) -> Option<Doubt> {
        let unseen =
            self.field_names.unseen_value_error(has_verdict).map(|why| Doubt { line: None, why });
        unseen.or_else(|| self.checks.refusal(&self.reading))
    }

    /// Why a file in which no line belongs to a trace cannot be judged.
    pub fn no_trace_advice(&self) -> String {
        let advice = self
            .near_miss_advice
            .as_deref()
            .unwrap_or("the judge reads no other logs, so your program must print such lines");
        format!(
            "no line is a JSON object with the key \"raft\"; {advice}. `granary-tui help your-raft` shows how to get a trace"
        )
    }

    /// Describes how the fields without a known spelling were interpreted, in one phrase per type of message.
    pub fn reading(&self) -> Vec<String> {
        reading::phrases(&self.reading.choices)
    }

    /// Reads the next line of a file, and queues its records.
    pub fn read(&mut self, bytes: &[u8], names: &mut NameTable, cursor: &mut FileCursor) {
        cursor.line.number = cursor.line.number.saturating_add(1);
        let line = cursor.line;
        if let Some(why) = line_error(bytes, line) {
            cursor.fail(line, why);
            return;
        }
        let text = str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::from);
        let text = without_colours(&text);
        let choices_before = self.reading.choices.len();
        std::mem::swap(&mut self.names, names);
        std::mem::swap(&mut self.unfinished, &mut cursor.unfinished);
        let result = self.scan(&text, 0);
        std::mem::swap(&mut self.unfinished, &mut cursor.unfinished);
        std::mem::swap(&mut self.names, names);
        if self.reading.choices.len() > choices_before {
            self.checks.add_pending_line(line);
        }
        let is_torn = result == Ok(Scanned::Torn);
        if is_torn && self.events.is_empty() {
            cursor.torn.get_or_insert(line);
        }
        for event in self.events.drain(..) {
            let ends_process = matches!(event, TraceEvent::Start { .. } | TraceEvent::Crash { .. });
            let mut torn_line = cursor.torn.take();
            if is_torn {
                torn_line.get_or_insert(line);
            }
            if let Some(torn) = torn_line
                && !ends_process
            {
                let why = "this line of the trace is not complete JSON; write each object whole, on one line, \
                           with a single call";
                cursor.fail(torn, why.to_owned());
            }
            cursor.records.push_back(TraceRecord { line, ms: self.ms, event });
        }
        if let Err(why) = result {
            cursor.fail(line, why);
        }
    }

    /// Reads every trace object in `text`. `depth` says how deeply a logger has nested the text in its own JSON.
    fn scan(&mut self, text: &str, depth: usize) -> Result<Scanned, String> {
        if depth == 0
            && let Some(value) = text.trim_start().strip_prefix("\"raft\": ")
            && self.starts_with_event_word(value)
        {
            return Err(
                "this JSON is spread over several lines; write each object on one, as `jq -c` does"
                    .to_owned(),
            );
        }
        let mut rest = text;
        let mut failed_parses = 0;
        let mut scanned = Scanned::Intact;
        while let Some(start) = rest.find('{') {
            rest = &rest[start..];
            if let Some((object, length)) = json::leading_value(rest) {
                scanned.combine(self.read_object(&object, depth)?);
                rest = &rest[length..];
                continue;
            }
            let looks_like_json = rest[1..].trim_start().starts_with(['"', '\\']);
            if looks_like_json {
                failed_parses += 1;
            }
            if failed_parses > FAILED_PARSES_MAX {
                let why = "this line has too much broken JSON; write the trace's objects on lines of their own";
                return if is_piece_of_trace(rest) { Err(why.to_owned()) } else { Ok(scanned) };
            }
            if looks_like_json
                && let Some((repaired, length)) = json::without_trailing_commas(rest)
                && let Some((object, _)) = json::leading_value(&repaired)
            {
                scanned.combine(self.read_object(&object, depth)?);
                rest = &rest[length..];
                continue;
            }
            if depth == 0
                && let Some((quoted, length)) = unquoted(rest)
            {
                scanned.combine(self.scan(&quoted, depth + 1)?);
                rest = &rest[length..];
                continue;
            }
            let next_brace = rest[1..].find('{').map_or(rest.len(), |offset| offset + 1);
            let piece = &rest[..next_brace];
            if let Some((_, value)) = piece.split_once("'raft':")
                && self.starts_with_event_word(value)
            {
                return Err(
                    "expected JSON, found single quotes; in Python, print json.dumps(line)"
                        .to_owned(),
                );
            }
            if is_piece_of_trace(piece) {
                scanned = Scanned::Torn;
            }
            rest = &rest[1..];
        }
        Ok(scanned)
    }

    /// Whether a text begins with an event's word in quotes. Ordinary logs may have a key `raft` with other values.
    fn starts_with_event_word(&self, text: &str) -> bool {
        let word = text
            .trim_start()
            .strip_prefix(['"', '\''])
            .and_then(|quoted| quoted.split(['"', '\'']).next());
        word.is_some_and(|word| self.field_names.event(word).is_some())
    }

    /// Reads an object of a trace, or looks for one inside it: loggers wrap their lines in JSON of their own.
    fn read_object(&mut self, object: &Json<'_>, depth: usize) -> Result<Scanned, String> {
        let fields = self.field_names.fields(KeyScope::Envelope, object);
        if let Some(word) = fields.get(TraceField::Event).and_then(Json::as_str)
            && !word.contains('{')
        {
            self.ms = fields.get(TraceField::Ms).and_then(|ms| ms.scaled(1.0));
            self.read_event(word, object, &fields)?;
            return Ok(Scanned::Intact);
        }
        if fields.has(TraceField::Event) && has_src_and_dest(&fields) {
            return Err("expected `send` or `recv` as the value of `raft`".to_owned());
        }
        if let Some(event) = etcd::event_of(object) {
            self.ms = object.member("ts").and_then(|seconds| seconds.scaled(1000.0));
            self.read_etcd_event(event)?;
            return Ok(Scanned::Intact);
        }
        if depth == 0
            && let Some(action) = object.member("Action").and_then(Json::as_str)
            && (action == "output" || !self.unfinished.is_empty())
        {
            return self.read_go_test_output(object.member("Output").and_then(Json::as_str));
        }
        if self.near_miss_advice.is_none() && self.names.is_empty() {
            self.near_miss_advice = self.near_miss_advice(object, &fields);
        }
        let mut scanned = Scanned::Intact;
        if depth < NESTING_MAX {
            for (_, value) in object.members() {
                match value {
                    Json::Object(_) => scanned.combine(self.read_object(value, depth + 1)?),
                    Json::Str(text) => {
                        scanned.combine(self.scan(&without_colours(text), depth + 1)?);
                    }
                    _ => {}
                }
            }
        }
        Ok(scanned)
    }

    /// Reads an event of `go test -json`, which cuts a line into pieces of 1 KiB. An event without output ends the
    /// test, and so also the current line.
    fn read_go_test_output(&mut self, output: Option<&str>) -> Result<Scanned, String> {
        self.unfinished.push_str(output.unwrap_or("\n"));
        if self.unfinished.len() > LINE_BYTES_MAX {
            return Err(TOO_LONG.to_owned());
        }
        if !self.unfinished.ends_with('\n') {
            return Ok(Scanned::Intact);
        }
        let line = std::mem::take(&mut self.unfinished);
        self.scan(&without_colours(&line), 1)
    }

    fn intern_name(&mut self, name: &Json<'_>) -> Result<NameId, String> {
        let text = || visible(&name.plain_text()).chars().take(NAME_CHARS_MAX).collect();
        let name = self.names.intern(name.digest(), text);
        name.ok_or_else(|| "a trace may name at most 65,536 servers and clients".to_owned())
    }

    fn command_digest(&mut self, command: &Json<'_>) -> ValueHash {
        let digest = command.digest();
        if let Some(labels) = &mut self.labels {
            labels.entry(digest).or_insert_with(|| {
                let label = command.label();
                match label.char_indices().nth(LABEL_CHARS_MAX) {
                    Some((end, _)) => format!("{}...", &label[..end]),
                    None => label,
                }
            });
        }
        digest
    }

    /// The digest of an applied command. Also keeps its text, because a verdict may have to quote it.
    fn applied_command(&mut self, command: &Json<'_>) -> ValueHash {
        let digest = self.command_digest(command);
        self.names.record_command(digest, || command.label());
        digest
    }

    /// Reports once that something is not understood.
    fn report_unclear(&mut self, why: String) {
        if self.unclear.len() >= UNCLEAR_MAX {
            return;
        }
        let is_new = self.unclear.insert(why.clone());
        if is_new {
            self.events.push(TraceEvent::Unclear(why));
        }
    }
}

fn has_src_and_dest(fields: &Fields<'_>) -> bool {
    fields.get(TraceField::Src).is_some() && fields.get(TraceField::Dest).is_some()
}

/// Unescapes JSON that a logger has quoted, as in `msg="{\"raft\":...}"`. `rest` starts at the brace. Returns the text
/// up to the closing quote, and the number of bytes of `rest` that were consumed.
fn unquoted(rest: &str) -> Option<(String, usize)> {
    if !rest.starts_with("{\\\"") {
        return None;
    }
    let quoted = format!("\"{rest}");
    let (value, length) = json::leading_value(&quoted)?;
    let length_without_added_quote = length - 1;
    Some((value.as_str()?.to_owned(), length_without_added_quote))
}

/// Keys by which a trace line is recognised without parsing it.
const MARKERS: [&str; 6] =
    ["\"raft\":", "\"raft\\\":", "\"Raft\":", "\"msg_id\":", "\"in_reply_to\":", "\"nid\":"];

/// Whether a fragment of invalid JSON, from one opening brace to the next, looks like part of a trace line.
fn is_piece_of_trace(piece: &str) -> bool {
    let piece = piece.trim_end();
    let is_beginning = piece.len() > 1 && "{\"raft\":".starts_with(piece);
    is_beginning
        || piece.ends_with("\"body\":")
        || MARKERS.iter().any(|marker| piece.contains(marker))
}

/// Why a line is refused before it is parsed.
fn line_error(bytes: &[u8], line: TraceLine) -> Option<String> {
    let why = match bytes {
        _ if bytes.len() > LINE_BYTES_MAX => TOO_LONG,
        // gzip, xz, zstd and zip.
        [0x1f, 0x8b, ..]
        | [0xfd, b'7', b'z', b'X', b'Z', ..]
        | [0x28, 0xb5, 0x2f, 0xfd, ..]
        | [b'P', b'K', 3, 4, ..]
            if line.number == 1 =>
        {
            "this file is compressed; unpack it first"
        }
        // Refuse an object in UTF-16, which would be skipped silently. Allow other NUL bytes: truncated logs have them.
        _ if has_byte(bytes, 0) && bytes.windows(4).any(begins_utf16_object) => NUL_ERROR,
        _ if hides_utf8_trace(bytes) => {
            "UTF-8 was appended to this file in UTF-16: write the whole file in one encoding"
        }
        _ => return None,
    };
    Some(why.to_owned())
}

/// Whether trace lines in UTF-8 were decoded as UTF-16, which makes them one line of mostly Chinese characters.
fn hides_utf8_trace(bytes: &[u8]) -> bool {
    if bytes.is_ascii() {
        return false;
    }
    let undecoded: Vec<_> =
        String::from_utf8_lossy(bytes).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let undecoded = String::from_utf8_lossy(&undecoded);
    MARKERS.iter().any(|marker| undecoded.contains(marker))
}

fn begins_utf16_object(bytes: &[u8]) -> bool {
    matches!(bytes, [b'{', 0, b'"' | b' ', 0])
}

/// The text without its escape sequences, such as those that colour it.
pub fn without_colours(text: &str) -> Cow<'_, str> {
    if !has_byte(text.as_bytes(), 0x1b) {
        return text.into();
    }
    // An unfinished sequence must not swallow the object after it.
    let pieces: Vec<_> = text.split('{').map(|piece| strip_str(piece).to_string()).collect();
    pieces.join("{").into()
}

/// Runs on every line, so it has no early exit, which lets the compiler vectorise it.
#[allow(clippy::needless_bitwise_bool)]
fn has_byte(bytes: &[u8], wanted: u8) -> bool {
    bytes.iter().fold(false, |found, byte| found | (*byte == wanted))
}
