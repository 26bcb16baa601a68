//! The `wal` command: lists the frames of a write-ahead log, any damage, and the state that a restart would recover.
//!
//! The verdict comes from `crate::raft::log::wal::recover`, which a starting server uses too. A server process also checks
//! its log against the other files of its folder, and this command does not.

pub mod describe;
pub mod file;

use crate::cli::exit::{FAILED, SUCCESS, USAGE_ERROR};
use crate::cli::json::{Pairs, Record, records, serialize_pairs};
use crate::cli::output::{self, Output};
use crate::cli::sources::{STDIN, display_name};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::wal::{
    CorruptionKind, Finding, HEADER, Recovery, Strictness, WalContents, WalCorruption, WalFrame,
    frames, recover,
};
use crate::raft::log::wire::{SnapshotPoint, decode_record};
use crate::raft::snapshot::{self, Snapshot};
use crate::raft::text::visible;
use crate::sim::play::LogLiteral;
use clap::{Args, ValueHint};
use describe::{
    Description, LogJson, describe_record, hard_state_text, hex_dump, hex_prefix, snapshot_summary,
};
use std::borrow::Cow;
use std::ffi::{OsStr, OsString};
use std::path::Path;

records! {
    "wal-record", "A frame with a good checksum: kind is mark, hard-state, snapshot, set, del, get, no-op, members or \
        unknown; the keys after it depend on the kind. flaw is the rule of reading that it violates, or null.",
    struct RecordLine {
        at: u64, length: u64, kind: &'static str,
        #[serde(flatten, serialize_with = "serialize_pairs")]
        fields as "[own_offset, synced, salt], [index], [term], [vote], [key], [value], [voters, learners], [new_voters], [bytes, crc]": Pairs,
        flaw: Option<String>,
    }

    "wal-rest", "The data after the last readable frame: zeros, torn, damage or unread; bytes are the first of \
        them, in hexadecimal.",
    struct RestLine { at: usize, length: usize, what: &'static str, bytes: String }

    "wal-verdict", "The whole file: ok, torn, never-made or damaged. A restart keeps `kept` bytes and finds term, vote and \
        log; below `proven` a mark says that all was synced. For a damaged file, this describes the part before the damage.",
    struct WalVerdictLine<'a> {
        verdict: &'a str, length: usize, kept: Option<u64>, proven: Option<u64>, term: Option<Term>, vote: Option<NodeId>,
        damage_at: Option<u64>, why: Option<Cow<'a, str>>,
        #[serde(skip_serializing_if = "Option::is_none")]
        snapshot as "[snapshot]": Option<Index>,
        log: Option<LogJson<'a>>,
    }
}

const BACKUP_HINT: &str =
    "`granary-tui backup --from` recovers the whole store from a stopped server's folder";

#[derive(Args, Debug)]
pub struct WalArgs {
    /// Files to read, or - for standard input; they are never changed
    ///
    /// Regular files of at most 8 GiB, such as a server's `log`, or what `granary-tui run --wal` writes.
    #[arg(value_name = "IMAGE", required = true, value_hint = ValueHint::FilePath)]
    pub images: Vec<OsString>,
    /// Print frames and verdict as JSON lines
    ///
    /// Their fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Accept a log that violates Raft's rules, and report the violations
    ///
    /// For a file that was written while a rule was off: frames that break Raft's promises then count as written.
    #[arg(long)]
    pub broken: bool,
}

/// Prints every file. Returns the worst of their exit codes.
pub fn run(args: &WalArgs) -> u8 {
    let mut out = Output::open();
    let mut worst_code = SUCCESS;
    for (index, file) in args.images.iter().enumerate() {
        if file == STDIN && args.images[..index].contains(file) {
            output::print_error("-: standard input can be read only once");
            worst_code = USAGE_ERROR;
            continue;
        }
        if args.images.len() > 1 && !args.json {
            out.line(&format!("{}:", display_name(file)));
            out.flush();
        }
        worst_code = worst_code.max(print_file(file, args, &mut out));
    }
    worst_code
}

fn print_file(file: &OsStr, args: &WalArgs, out: &mut Output) -> u8 {
    let name = display_name(file);
    let image = match file::read(file, &HEADER) {
        Ok(image) => image,
        Err(error) => {
            output::print_error(&format!("{name}: {error:#}"));
            return USAGE_ERROR;
        }
    };
    let strictness = if args.broken { Strictness::RaftRuleBroken } else { Strictness::Strict };
    let mut recovery = recover(&image.bytes, strictness);
    let mut snapshot = None;
    let mut snapshot_error = None;
    if let Ok(Recovery::Opened(contents)) = &recovery
        && let Some((at, point)) = contents.snapshot
    {
        match read_snapshot(file, point) {
            Ok(valid_snapshot) => snapshot = Some(valid_snapshot),
            Err(reason) => {
                snapshot_error = Some(reason);
                let flaw = CorruptionKind::SnapshotLost { last: point.last.index };
                recovery = Err(WalCorruption { at, flaw });
            }
        }
    }
    if let Err(damage) = &recovery
        && matches!(damage.flaw, CorruptionKind::WrongMagic | CorruptionKind::UnknownVersion)
    {
        let reason = match damage.flaw {
            _ if image.bytes.starts_with(&snapshot::HEADER) => format!(
                "this is a snapshot, which `wal` checks with the log beside it; {BACKUP_HINT}"
            ),
            CorruptionKind::WrongMagic => "this file is not a write-ahead log".to_owned(),
            _ => format!("this version of granary-tui cannot read this write-ahead log: {damage}"),
        };
        output::print_error(&format!("{name}: {reason}"));
        return USAGE_ERROR;
    }
    if image.is_changing {
        output::print_error(&format!(
            "{name}: this file is being written; this is its state when it was read"
        ));
    }
    let mut printer = WalPrinter {
        name,
        bytes: &image.bytes,
        snapshot,
        snapshot_error,
        strictness,
        is_in_server_folder: file::is_in_server_folder(file),
        is_json: args.json,
        out,
    };
    printer.print(&recovery)
}

/// Reads the snapshot that precedes the log from the file beside it. An error says why a restart would refuse that file.
fn read_snapshot(log: &OsStr, point: SnapshotPoint) -> Result<Snapshot, String> {
    let last = point.last.index;
    let name = file::snapshot_name(log, last);
    if !Path::new(&name).exists() {
        return Err(CorruptionKind::SnapshotLost { last }.to_string());
    }
    let subject = format!("the file of the snapshot up to {last}");
    let file =
        file::read(&name, &snapshot::HEADER).map_err(|error| format!("{subject}: {error:#}"))?;
    let snapshot =
        Snapshot::read(&file.bytes).map_err(|error| format!("{subject} is damaged: {error}"))?;
    if snapshot.point() == point {
        Ok(snapshot)
    } else {
        Err(format!("{subject} is cut short, or holds a different snapshot"))
    }
}

struct WalPrinter<'a> {
    name: String,
    bytes: &'a [u8],
    snapshot: Option<Snapshot>,
    /// What is wrong with the snapshot's file.
    snapshot_error: Option<String>,
    strictness: Strictness,
    /// Whether the log belongs to a server process, whose restart also depends on the other files in its folder.
    is_in_server_folder: bool,
    is_json: bool,
    out: &'a mut Output,
}

impl WalPrinter<'_> {
    fn print(&mut self, recovery: &Result<Recovery, WalCorruption>) -> u8 {
        let code = match recovery {
            Ok(Recovery::NeverMade) => {
                self.print_never_made();
                SUCCESS
            }
            Ok(Recovery::Opened(contents)) => {
                self.print_records(None, &contents.findings);
                self.print_opened(contents);
                SUCCESS
            }
            Err(damage) => {
                self.print_records(Some(*damage), &[]);
                self.print_damaged(*damage);
                FAILED
            }
        };
        self.out.flush();
        code
    }

    /// Prints the verdict on a file whose creation was interrupted.
    fn print_never_made(&mut self) {
        let length = self.bytes.len();
        let consequence = if self.is_in_server_folder {
            "its server has run before, so it refuses to start"
        } else {
            "a restart creates it again, and finds nothing"
        };
        let reason = format!("an unfinished new file of {length} bytes: {consequence}");
        self.print_verdict("never-made", None, None, Some(&reason));
    }

    /// Prints the frames up to the first damage, and then the remaining bytes. `findings` are the breaches of Raft's
    /// rules that the recovery accepted; each is shown under its frame.
    fn print_records(&mut self, damage: Option<WalCorruption>, findings: &[Finding]) {
        if !self.is_json {
            self.print_row(0, HEADER.len() as u64, "header", "GRAN, version 1");
        }
        let mut findings = findings.iter().peekable();
        let mut frame_iter = frames(self.bytes);
        for frame in frame_iter.by_ref() {
            let damage_here = damage.filter(|damage| damage.at == frame.at);
            let mut flaw = damage_here;
            while let Some(finding) = findings.next_if(|finding| finding.at <= frame.at) {
                flaw = Some(WalCorruption {
                    at: finding.at,
                    flaw: CorruptionKind::Raft(finding.breach),
                });
            }
            self.print_record(frame, flaw);
            if damage_here.is_some() {
                break;
            }
        }
        self.print_rest(frame_iter.at(), damage);
    }

    fn print_record(&mut self, frame: WalFrame<'_>, flaw: Option<WalCorruption>) {
        let Description { kind, text, fields } = describe_record(&decode_record(frame.payload));
        let offset = frame.at;
        let length = frame.length();
        if self.is_json {
            let flaw = flaw.map(|damage| visible(&self.damage_text(damage)).into_owned());
            self.print_json(&RecordLine { at: offset, length, kind, fields, flaw });
            return;
        }
        self.print_row(offset, length, kind, &text);
        if let Some(damage) = flaw {
            self.out.line(&format!("{:19}  ^ {}", "", self.damage_text(damage)));
        }
    }

    /// Prints the bytes after the last frame that was read, which begin at `offset`.
    fn print_rest(&mut self, offset: usize, damage: Option<WalCorruption>) {
        let rest = &self.bytes[offset.min(self.bytes.len())..];
        if rest.is_empty() {
            return;
        }
        let is_zeros = rest.iter().all(|byte| *byte == 0);
        let is_after_damage = damage.is_some_and(|damage| damage.at != offset as u64);
        let (kind, text) = if is_after_damage {
            ("unread", "the data after the damage is not read")
        } else if damage.is_some() {
            ("damage", "there is no readable frame here")
        } else if is_zeros && self.is_in_server_folder {
            ("zeros", "zeros at the end")
        } else if is_zeros {
            ("zeros", "zeros at the end, which a restart cuts off")
        } else if self.is_in_server_folder {
            ("torn", "an unfinished write, or damage to the last one")
        } else {
            ("torn", "an unfinished write, which a restart cuts off")
        };
        if self.is_json {
            self.print_json(&RestLine {
                at: offset,
                length: rest.len(),
                what: kind,
                bytes: hex_prefix(rest),
            });
            return;
        }
        self.print_row(offset as u64, rest.len() as u64, kind, text);
        if kind != "zeros" {
            for line in hex_dump(offset, rest) {
                self.out.line(&line);
            }
        }
    }

    /// Prints the state and the verdict for a file that the recovery accepts.
    fn print_opened(&mut self, contents: &WalContents) {
        let torn_bytes = contents.torn_bytes;
        if !self.is_json {
            let prefix =
                if self.is_in_server_folder { "the file holds" } else { "a restart finds" };
            self.print_state(prefix, contents);
            if self.is_in_server_folder {
                self.out.line(BACKUP_HINT);
            }
            if contents.proven > 0 {
                self.out.line(&format!(
                    "a mark proves that everything before byte {} was synced; data lost after that point can look like a torn write",
                    contents.proven
                ));
            }
        }
        if torn_bytes == 0 {
            self.print_verdict("ok", Some(contents), None, None);
        } else {
            let mut reason =
                format!("a torn tail of {torn_bytes} bytes is cut off at byte {}", contents.length);
            if self.is_in_server_folder {
                reason += ", but the server refuses to start if its other files show that more was synced";
            }
            self.print_verdict("torn", Some(contents), None, Some(&reason));
        }
    }

    fn print_damaged(&mut self, damage: WalCorruption) {
        let intact_length = usize::try_from(damage.at).unwrap_or(usize::MAX);
        let intact_bytes = self.bytes.get(..intact_length).unwrap_or(self.bytes);
        let intact_contents = match recover(intact_bytes, self.strictness) {
            Ok(Recovery::Opened(contents)) => Some(*contents),
            _ => None,
        };
        if !self.is_json {
            self.out.line("a restart refuses this file and leaves it as it is");
            if self.snapshot_error.is_some() {
                self.out.line("put the snapshot's file back; if there is none, see \"A disk died\" in `granary-tui help servers`");
            }
            if let Some(contents) = &intact_contents {
                self.print_state("before the damage, the file holds", contents);
            }
            if self.is_in_server_folder {
                self.out.line(
                    "`granary-tui backup --from` with --salvage recovers the data before the damage",
                );
            }
        }
        let reason = self.damage_text(damage);
        self.print_verdict("damaged", intact_contents.as_ref(), Some(damage.at), Some(&reason));
    }

    fn damage_text(&self, damage: WalCorruption) -> String {
        match (damage.flaw, &self.snapshot_error) {
            (CorruptionKind::SnapshotLost { .. }, Some(reason)) => reason.clone(),
            (flaw, _) => flaw.reason(),
        }
    }

    fn print_state(&mut self, prefix: &str, contents: &WalContents) {
        let hard_state = hard_state_text(contents.hard_state);
        let log = LogLiteral::of(&contents.log);
        let first_index = contents.log.first_index();
        let first = if first_index > Index::FIRST {
            format!(" first={first_index}")
        } else {
            String::new()
        };
        self.out.line(&format!("{prefix} {hard_state}{first} log={}", log.folded()));
        if let Some(snapshot) = &self.snapshot {
            let last = snapshot.last.index;
            self.out
                .line(&format!("its snapshot up to #{last} has {}", snapshot_summary(snapshot)));
        }
    }

    /// Prints the last line. For a damaged file, `contents` covers the part before the damage.
    fn print_verdict(
        &mut self,
        verdict: &'static str,
        contents: Option<&WalContents>,
        damage_at: Option<u64>,
        reason: Option<&str>,
    ) {
        if self.is_json {
            let snapshot = contents.and_then(|contents| contents.snapshot);
            self.print_json(&WalVerdictLine {
                verdict,
                length: self.bytes.len(),
                kept: contents.map(|contents| contents.length),
                proven: contents.map(|contents| contents.proven),
                term: contents.map(|contents| contents.hard_state.term),
                vote: contents.and_then(|contents| contents.hard_state.vote),
                damage_at,
                why: reason.map(visible),
                snapshot: snapshot.map(|(_, point)| point.last.index),
                log: contents.map(|contents| LogJson(&contents.log)),
            });
            return;
        }
        let name = &self.name;
        let line = match (reason, damage_at) {
            (Some(reason), Some(at)) => format!("DAMAGED {name}: byte {at}: {reason}"),
            (Some(reason), None) => format!("ok {name}: {reason}"),
            (None, _) => format!("ok {name}"),
        };
        self.out.line(&line);
    }

    fn print_row(&mut self, offset: u64, length: u64, kind: &str, text: &str) {
        self.out.line(&format!("{offset:>9} {length:>9}  {kind:10}  {text}"));
    }

    fn print_json(&mut self, record: &impl Record) {
        self.out.json(&record.to_json(Some(&self.name)));
    }
}
