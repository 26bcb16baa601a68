//! Merges files into one trace. The merge keeps each file's order, and puts a message's `send` line before its `recv`
//! line. It ignores timestamps.

use super::{FileCursor, LINE_BYTES_MAX, TraceReader};
use crate::judge::recent::Recent;
use crate::judge::record::{NameId, NameTable, TraceEvent, TraceLine, TraceRecord, ValueHash};
use crate::raft::text::Lines;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead};

/// How many records of each file are read ahead, to see whether a message is sent a second time.
const READ_AHEAD: usize = 1024;
/// For at least this many of the latest messages, the logical time of sending is kept.
const REMEMBERED_SENDS: usize = 100_000;

struct File<R> {
    source: Option<Lines<R>>,
    cursor: FileCursor,
    /// The file's Lamport clock: the earliest logical time that its next record can have.
    clock: u64,
}

impl<R: BufRead> File<R> {
    fn open(source: R, number: u32) -> Self {
        let mut cursor = FileCursor::of_file(number);
        // One byte more than the limit, so that the reader notices a line that is too long.
        let source = Lines::open(source, LINE_BYTES_MAX as u64 + 1)
            .inspect_err(|error| report_read_error(&mut cursor, error))
            .ok();
        Self { source, cursor, clock: 0 }
    }
}

fn report_read_error(cursor: &mut FileCursor, error: &io::Error) {
    cursor.fail(cursor.line, format!("cannot be read: {error}"));
}

/// How safe it is to take a record now, from the safest to the least safe.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Readiness {
    /// The record is not a `recv` line, or its message has been sent and no upcoming record sends it again.
    Ready,
    /// The request has been sent, but an upcoming record sends it again, and the `recv` line may be for that copy.
    RequestSentAgain,
    /// The same for a reply. The later copy may confirm more entries, so replies wait longer than requests.
    ReplySentAgain,
    /// The sender has no `send` lines at all, so it is probably a client.
    FromUnknownSender,
    /// The sender is known, but has no `send` line for this message. The judge will report that.
    NeverSent,
    /// The message's `send` line has been read ahead, but not merged yet.
    NotSentYet,
}

/// The priority of a file's next record. The lowest is merged first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Priority {
    readiness: Readiness,
    clock: u64,
}

/// The records of one file, or of one file for each server.
pub struct Merge<R> {
    files: Vec<File<R>>,
    buffer: Vec<u8>,
    /// When each message was sent, by the logical clock.
    sent: Recent<u64, REMEMBERED_SENDS>,
    /// How often each message is sent in the records that were read ahead.
    upcoming: BTreeMap<ValueHash, usize>,
    /// The names that have sent anything so far.
    senders: BTreeSet<NameId>,
}

impl<R: BufRead> Merge<R> {
    pub fn new(sources: impl IntoIterator<Item = R>) -> Self {
        let files = sources
            .into_iter()
            .zip(0..)
            .map(|(source, number)| File::open(source, number))
            .collect();
        Self {
            files,
            buffer: Vec::new(),
            sent: Recent::default(),
            upcoming: BTreeMap::new(),
            senders: BTreeSet::new(),
        }
    }

    /// The truncated lines at the ends of the files.
    pub fn torn_lines(&self) -> impl Iterator<Item = TraceLine> {
        self.files.iter().filter_map(|file| file.cursor.torn_line())
    }

    /// The next record in the merged order. `on_line` gets the text of every line that has a record.
    pub fn next(
        &mut self,
        reader: &mut TraceReader,
        names: &mut NameTable,
        on_line: &mut impl FnMut(TraceLine, &[u8]),
    ) -> Option<TraceRecord> {
        let has_several_files = self.files.len() > 1;
        let min_records = if has_several_files { READ_AHEAD } else { 1 };
        for file_index in 0..self.files.len() {
            self.fill(file_index, min_records, reader, names, on_line);
        }
        if !has_several_files {
            return self.files.first_mut()?.cursor.records.pop_front();
        }
        let files = self.files.iter().enumerate();
        let priorities =
            files.filter_map(|(file_index, file)| Some((self.priority(file)?, file_index)));
        let (Priority { clock, .. }, file_index) = priorities.min()?;
        let record = self.files[file_index].cursor.records.pop_front()?;
        self.files[file_index].clock = clock + 1;
        if let TraceEvent::Send(message) = &record.event {
            let key = message.key();
            self.sent.insert(key, clock + 1);
            if let Some(count) = self.upcoming.remove(&key).filter(|count| *count > 1) {
                self.upcoming.insert(key, count - 1);
            }
        }
        Some(record)
    }

    /// The priority of a file's next record, if it has one.
    fn priority(&self, file: &File<R>) -> Option<Priority> {
        let TraceEvent::Receive(message) = &file.cursor.records.front()?.event else {
            return Some(Priority { readiness: Readiness::Ready, clock: file.clock });
        };
        let key = message.key();
        let sent_at = self.sent.get(key).copied();
        let is_upcoming = self.upcoming.contains_key(&key);
        let readiness = match sent_at {
            Some(_) if !is_upcoming => Readiness::Ready,
            Some(_) if message.is_reply => Readiness::ReplySentAgain,
            Some(_) => Readiness::RequestSentAgain,
            None if is_upcoming => Readiness::NotSentYet,
            None if self.senders.contains(&message.from) => Readiness::NeverSent,
            None => Readiness::FromUnknownSender,
        };
        Some(Priority { readiness, clock: file.clock.max(sent_at.unwrap_or(0)) })
    }

    /// Reads a file until it has `min_records` queued, or ends.
    fn fill(
        &mut self,
        file_index: usize,
        min_records: usize,
        reader: &mut TraceReader,
        names: &mut NameTable,
        on_line: &mut impl FnMut(TraceLine, &[u8]),
    ) {
        let has_several_files = self.files.len() > 1;
        let File { source, cursor, .. } = &mut self.files[file_index];
        while cursor.records.len() < min_records
            && let Some(lines) = source
        {
            let old_len = cursor.records.len();
            self.buffer.clear();
            let has_line = lines.append_next(&mut self.buffer);
            self.buffer.pop_if(|last| *last == b'\n');
            match has_line {
                Ok(true) => reader.read(&self.buffer, names, cursor),
                Ok(false) => *source = None,
                Err(error) => report_read_error(cursor, &error),
            }
            if cursor.records.len() > old_len {
                on_line(cursor.line, &self.buffer);
            }
            for record in cursor.records.range(old_len..) {
                match &record.event {
                    TraceEvent::Send(message) if has_several_files => {
                        *self.upcoming.entry(message.key()).or_default() += 1;
                        self.senders.insert(message.from);
                    }
                    TraceEvent::Unreadable(_) => *source = None,
                    _ => {}
                }
            }
        }
    }
}
