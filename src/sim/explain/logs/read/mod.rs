//! Reads logs as people type them, or paste them from slides, exams, spreadsheets and Markdown.
//!
//! [`tokens`] and [`rows`] read each line. This file decides what depends on all lines: which row is a header, whether each
//! digit is a term, and which label is which server. Text with two plausible readings is an error.

mod rows;
mod tokens;

use super::given::{ENTRIES_MAX, GivenEntry, GivenLog, Logs, SERVERS_MAX, StatedLeader, TERM_MAX};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::event::words::{count, entries};
use rows::{Row, quote};
use thiserror::Error;

/// Enough for the most entries, each with the longest command.
const TEXT_BYTES_MAX: usize = 100_000;

/// Why a text cannot be read as logs.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("line {line}: {message}")]
pub struct LogsError {
    line: usize,
    message: String,
}

impl LogsError {
    fn at(line: usize, message: impl Into<String>) -> Self {
        Self { line, message: message.into() }
    }
}

/// A row of consecutive indexes.
struct Header {
    first: u64,
    count: usize,
    /// The empty cells before its first index.
    indent: usize,
}

impl Logs {
    /// Reads one log per line, or logs separated by `/`, `;` or `|`.
    pub fn parse(text: &str) -> Result<Self, LogsError> {
        if text.len() > TEXT_BYTES_MAX {
            let message = format!(
                "the text has more than {TEXT_BYTES_MAX} bytes, which is too long for logs"
            );
            return Err(LogsError::at(1, message));
        }
        let pieces = tokens::pieces(text)?;
        let mut rows = Vec::new();
        for piece in &pieces {
            rows.extend(rows::rows(piece, pieces.len() == 1)?);
        }
        remove_blank_rows(&mut rows)?;
        let header = take_header(&mut rows)?;
        check_rows(&rows, header.as_ref())?;
        let is_compact = is_compact(&rows);
        let mut logs = Vec::new();
        for row in in_server_order(&rows)? {
            let entries = read_entries(row, is_compact, header.as_ref())?;
            logs.push(GivenLog { label: row.label.clone(), entries });
        }
        let mut reading_notes = Vec::new();
        // Two digits could also be one term.
        let lengths = || logs.iter().map(|log| log.entries.len());
        if is_compact
            && lengths().max() == Some(2)
            && lengths().filter(|length| *length == 2).count() > 1
        {
            reading_notes.push(
                "Each digit was read as a term. Write `[12]` for one entry from term 12."
                    .to_owned(),
            );
        }
        match header {
            Some(header) => reading_notes.extend(start_at_one(&mut logs, header.first)),
            None if may_be_header(&rows) => reading_notes.push(
                "The first line was read as s1's log. If it is a header of indexes, label the other lines.".to_owned(),
            ),
            None => {}
        }
        let leader = logs.iter().enumerate().find_map(|(slot, log)| {
            let label = log.label.as_ref()?.to_lowercase();
            let term = label.split_once("term ").and_then(|(_, term)| term.parse().ok()).map(Term);
            let term = term.filter(|term| (Term(1)..=TERM_MAX).contains(term));
            label
                .starts_with("leader")
                .then_some(StatedLeader { server: NodeId::at_slot(slot), term })
        });
        Ok(Self { logs, leader, reading_notes })
    }
}

/// Removes a spreadsheet's empty rows. Without labels, such a row could also be an empty log.
fn remove_blank_rows(rows: &mut Vec<Row>) -> Result<(), LogsError> {
    let is_blank = |row: &Row| row.label.is_none() && row.cells.is_empty() && !row.is_explicit;
    if rows.iter().all(|row| row.label.is_none() || row.has_caption())
        && let Some(row) = rows.iter().find(|row| is_blank(row))
    {
        return Err(
            row.error("this row has only empty cells; remove it, or write `-` for an empty log")
        );
    }
    rows.retain(|row| !is_blank(row));
    Ok(())
}

/// Returns the first number if the numbers are consecutive.
fn start_of_count<'a>(mut numbers: impl Iterator<Item = &'a str>) -> Option<u64> {
    let first: u64 = numbers.next()?.parse().ok()?;
    let is_counting =
        numbers.zip(1..).all(|(digits, step)| digits.parse().ok() == first.checked_add(step));
    if is_counting { Some(first) } else { None }
}

/// Whether the first numbers of several rows count from 0 or 1, as the numbers of servers would.
fn first_column_counts(rows: &[&Row]) -> bool {
    let column = rows.iter().map(|row| row.cells.first().map_or("", |cell| cell.digits.as_str()));
    rows.len() > 1 && start_of_count(column).is_some_and(|first| first <= 1)
}

/// Whether the first line has no label, counts from 1, and is at least as long as every other line.
fn may_be_header(rows: &[Row]) -> bool {
    let [first, second, ..] = rows else { return false };
    let digits = first.cells.iter().map(|cell| cell.digits.as_str());
    first.label.is_none()
        && second.line > first.line
        && first.cells.len() > 2
        && start_of_count(digits) == Some(1)
        && rows.iter().all(|row| row.cells.len() <= first.cells.len())
}

fn take_header(rows: &mut Vec<Row>) -> Result<Option<Header>, LogsError> {
    let [first, second, ..] = &rows[..] else { return Ok(None) };
    let is_unlabelled_header = first.label.is_none()
        && (first.looks_like_header
            || (second.label.is_some() && second.line > first.line)
            || first.indent > second.indent);
    if !(is_unlabelled_header || first.has_caption()) {
        return Ok(None);
    }
    let is_marked = first.looks_like_header || first.has_caption() || first.indent > second.indent;
    if !is_marked && rows[1..].iter().any(|row| row.label.is_none()) {
        return Err(first.error("this row could be a header of indexes or a log; label every log"));
    }
    let header = rows.remove(0);
    let Some(first) = start_of_count(header.cells.iter().map(|cell| cell.digits.as_str())) else {
        return Err(header
            .error("this row is neither a header of consecutive indexes nor a log with a label"));
    };
    // A table's corner cell has a column below it, even if the labels there are plain numbers.
    let has_corner = header.has_cells && (header.label.is_some() || header.indent > 0);
    let has_no_labels = rows.iter().all(|row| row.label.is_none() && row.indent == 0);
    if has_corner && has_no_labels && first_column_counts(&rows.iter().collect::<Vec<_>>()) {
        for row in rows {
            row.label = Some(row.cells.remove(0).digits);
        }
    }
    let indent = header.indent.saturating_sub(usize::from(header.label.is_none()));
    Ok(Some(Header { first, count: header.cells.len(), indent }))
}

fn check_rows(rows: &[Row], header: Option<&Header>) -> Result<(), LogsError> {
    let Some(first) = rows.first() else {
        return Err(LogsError::at(1, "there are no logs; write them like `1 1 2 / 1 1 / 1`"));
    };
    // Figures often label only the leader. Otherwise, a row without a label may be the rest of the line above.
    let is_leader = |label: &String| label.to_lowercase().starts_with("leader");
    let needs_labels = !rows.iter().filter_map(|row| row.label.as_ref()).all(is_leader);
    for (position, row) in rows.iter().enumerate() {
        if position == SERVERS_MAX {
            return Err(row.error(format!("there are more than {SERVERS_MAX} logs")));
        }
        let label = quote(row.label.as_deref().unwrap_or_default());
        let is_other_kind = |other: &Row| other.has_usual_label() && !row.has_usual_label();
        if row.cells.is_empty() && !row.is_explicit && rows.iter().any(is_other_kind) {
            return Err(row.error(format!(
                "{label} could be a title or a server; remove it, or write `-` for its empty log"
            )));
        }
        if row.label.is_some() && rows.iter().filter(|other| is_other_kind(other)).count() > 1 {
            return Err(row.error(format!(
                "{label} is unlike the other labels; remove this line, or label it like them"
            )));
        }
        if row.has_caption() {
            return Err(row.error(format!("{label} names no server; write a label such as `s1:`")));
        }
        if needs_labels && row.label.is_none() {
            let label = quote(rows.iter().find_map(|row| row.label.as_deref()).unwrap_or_default());
            return Err(row.error(format!(
                "{label} was read as a label, but some logs have none; label all of them, and keep each on one line"
            )));
        }
        let indent = header.map_or(0, |header| header.indent) + usize::from(row.label.is_none());
        if header.is_some() && row.indent > indent && !row.cells.is_empty() {
            return Err(
                row.error("the first cell of this log is empty, but a log cannot have gaps")
            );
        }
    }
    let is_follower =
        |row: &&Row| row.label.as_ref().is_some_and(|label| label.eq_ignore_ascii_case("follower"));
    let followers: Vec<_> = rows.iter().filter(is_follower).collect();
    if first_column_counts(&followers) {
        return Err(followers[0].error("the number after `follower` could be its name or a term; write a label such as `follower 1:`"));
    }
    if rows.iter().all(|row| row.cells.is_empty() && !row.is_explicit) {
        return Err(first
            .error("there are only labels; write logs like `s1: 1 1 2`, or `-` for an empty one"));
    }
    Ok(())
}

/// Whether each digit is a term, as in `1122/112`. That does not apply to `10` or `[12]`.
fn is_compact(rows: &[Row]) -> bool {
    let mut has_digits_reading = false;
    for row in rows {
        match &row.cells[..] {
            [] => {}
            [cell] if cell.command.is_none() && (!row.has_cells || cell.digits.len() > 2) => {
                let is_one_term = row.has_brackets || cell.digits.ends_with('0');
                if is_one_term
                    && cell.digits.len() == 2
                    && rows.iter().flat_map(|row| &row.cells).all(|cell| cell.digits.len() <= 2)
                {
                    return false;
                }
                has_digits_reading = true;
            }
            [cell] if cell.command.is_none() && row.label.is_some() => {}
            _ => return false,
        }
    }
    has_digits_reading
}

/// Orders the rows so that a label with a number keeps it. Numbers that start at 0 move up by one.
fn in_server_order(rows: &[Row]) -> Result<Vec<&Row>, LogsError> {
    let number_of = |row: &Row| -> Option<usize> {
        let label = row.label.as_ref()?.to_lowercase();
        let mut numbers = label.split(|character: char| !character.is_ascii_digit());
        // The number in `leader for term 8` is not a server's.
        if label.contains("term") { None } else { numbers.find_map(|digits| digits.parse().ok()) }
    };
    let lowest = usize::from(!rows.iter().any(|row| number_of(row) == Some(0)));
    let mut slots = vec![None; rows.len()];
    for (position, row) in rows.iter().enumerate() {
        let Some(label) = &row.label else { continue };
        let is_same = |other: &Row| match number_of(row) {
            Some(number) => number_of(other) == Some(number),
            None => other.label == row.label && !label.eq_ignore_ascii_case("follower"),
        };
        if rows[..position].iter().any(is_same) {
            return Err(row.error(format!(
                "{} was read as a label, but it names a server that already has a log",
                quote(label)
            )));
        }
        let Some(number) = number_of(row) else { continue };
        let Some(slot) = slots.get_mut(number - lowest) else {
            return Err(row.error(format!(
                "there is a log for {}, but you gave only {}; list every server, with `-` for an empty log",
                quote(label),
                count(rows.len() as u64, "log", "logs")
            )));
        };
        *slot = Some(row);
    }
    let mut unnumbered = rows.iter().filter(|row| number_of(row).is_none());
    Ok(slots.into_iter().filter_map(|row| row.or_else(|| unnumbered.next())).collect())
}

fn read_entries(
    row: &Row,
    is_compact: bool,
    header: Option<&Header>,
) -> Result<Vec<GivenEntry>, LogsError> {
    let mut entries = Vec::new();
    for cell in &row.cells {
        let width = if is_compact { 1 } else { cell.digits.len() };
        for start in (0..cell.digits.len()).step_by(width) {
            let term = cell.digits[start..start + width].parse().map_or(TERM_MAX.next(), Term);
            if term == Term::ZERO {
                return Err(row.error("terms start at 1; leave out an entry of term 0, and write `-` for an empty log"));
            }
            if term > TERM_MAX {
                return Err(row.error(format!(
                    "{} is above the highest term, {TERM_MAX}; if these are several terms, put spaces between them",
                    quote(&cell.digits)
                )));
            }
            entries.push(GivenEntry { term, command: cell.command.clone() });
        }
    }
    if header.is_some_and(|header| entries.len() > header.count) {
        return Err(row.error("this log has more entries than the header has indexes"));
    }
    let filled = header.map_or(0, |header| header.first.saturating_sub(1));
    if filled.saturating_add(entries.len() as u64) > ENTRIES_MAX {
        return Err(row.error(format!("this log goes beyond #{ENTRIES_MAX}, which is the limit")));
    }
    Ok(entries)
}

/// Fills the indexes before `first` with the lowest term shown. Returns a sentence if the indexes did not start at 1.
fn start_at_one(logs: &mut [GivenLog], first: u64) -> Option<String> {
    if first == 0 {
        return Some("Indexes start at 1 here, so your index 0 is #1.".to_owned());
    }
    let term = logs.iter().flat_map(|log| &log.entries).map(|entry| entry.term).min()?;
    if first == 1 {
        return None;
    }
    for log in logs {
        log.entries.splice(..0, (1..first).map(|_| GivenEntry { term, command: None }));
    }
    Some(format!(
        "The header starts at {first}, so every log was given {} from term {term}, the lowest term shown.",
        entries(Index(1), Index(first - 1))
    ))
}
