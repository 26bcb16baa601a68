//! Guesses the meaning of logs as people type them, or paste them from slides, exams, spreadsheets and Markdown.
//!
//! A text is read once, in these steps:
//!
//! 1. [`characters`] makes it plain, and [`cutting`] cuts it into the [`tokens`] of its rows.
//! 2. [`rows`] reads each as an optional label ([`labels`]), then [`entries`], and then [`variables`].
//! 3. [`layout`] removes headings and the row of indexes.
//! 4. This file decides whether each digit is a term, and which label is which server.
//! 5. [`state`] gives each server its role and the values of its variables.
//!
//! Every result is shown as a guess. Do not add notations here. The strict one is in [`super::notation`].

mod characters;
mod cutting;
mod entries;
mod labels;
mod layout;
mod rows;
mod state;
mod tokens;
mod variables;

use super::notation::{EXPECTED_CUTS, is_about_network};
use super::parse::quote;
use crate::raft::ids::{Index, Term};
use crate::raft::node::event::words::{self, count};
use crate::raft::text::unify_line_ends;
use crate::sim::exam::model::given::{ENTRIES_MAX, GivenEntry, GivenLog, Logs, TERM_MAX};
use entries::Form;
use layout::Header;
use rows::TextRow;

pub(crate) use labels::{is_heading_or_range, is_reserved};

/// A line that cannot be read.
pub(crate) struct Refusal {
    pub(crate) line: usize,
    pub(crate) cause: Cause,
}

pub(crate) enum Cause {
    /// The word at which reading stopped, if there are too many possible reasons to name one.
    Word(String),
    Reason(String),
}

impl Refusal {
    fn at(line: usize, reason: impl Into<String>) -> Self {
        Self { line, cause: Cause::Reason(reason.into()) }
    }
}

/// Reads one log per line, or logs separated by `/`, `;` or `|`. A server's variables may stand beside its log, and
/// the network may have rows of its own, as in the strict notation.
pub(crate) fn guess(text: &str) -> Result<Logs, Refusal> {
    let (text, network_rows) = take_network_rows(text);
    let text = characters::plain(&text);
    layout::check_columns(&text)?;
    let mut ignored = Vec::new();
    let mut rows = rows::read(&cutting::cut(&text, &mut ignored)?)?;
    if let Some(first) = rows.first_mut() {
        let next_line = text.split('\n').nth(first.line).unwrap_or_default();
        first.is_above_rule = next_line.starts_with('|') && cutting::is_decoration(next_line);
    }
    let mut logs = read_logs(&mut rows, &mut ignored)?;
    for (line, row) in network_rows {
        match logs.read_cuts(&row) {
            Some(cuts) => logs.cuts.extend(cuts),
            // A title may begin with such a word, as in `Split brain`.
            None if line < rows[0].line => ignored.push(row),
            None => return Err(Refusal::at(line, format!("in {}, {EXPECTED_CUTS}", quote(&row)))),
        }
    }
    ignored.dedup();
    if !ignored.is_empty() {
        let quoted: Vec<_> = ignored.iter().map(|words| quote(words)).collect();
        logs.reading_notes.push(format!("This text was ignored: {}.", quoted.join(", ")));
    }
    Ok(logs)
}

/// Returns the text without rows such as `split 12|3`, and those rows with their line numbers.
fn take_network_rows(text: &str) -> (String, Vec<(usize, String)>) {
    let mut rest = String::new();
    let mut rows = Vec::new();
    for (number, line) in (1..).zip(unify_line_ends(text).split('\n')) {
        let (network, others): (Vec<_>, Vec<_>) =
            line.split_inclusive(['/', ';']).partition(|part| is_about_network(part));
        let line = others.concat();
        rest.push_str(if network.is_empty() { &line } else { line.trim_end_matches(['/', ';']) });
        rest.push('\n');
        rows.extend(
            network.iter().map(|row| (number, row.trim_end_matches(['/', ';']).trim().to_owned())),
        );
    }
    (rest, rows)
}

fn read_logs(rows: &mut Vec<TextRow<'_>>, ignored: &mut Vec<String>) -> Result<Logs, Refusal> {
    let mut notes = Vec::new();
    let header = layout::find_logs(rows, ignored, &mut notes)?;
    let mut entries: Vec<_> = rows.iter_mut().map(|row| &mut row.entries).collect();
    let first_index =
        entries::resolve(&mut entries, &mut notes)?.or(header.as_ref().map(|it| it.first));
    let splits_digits = splits_digits(rows);
    let ordered = in_server_order(rows)?;
    let mut servers = Vec::new();
    for row in &ordered {
        ignored.extend_from_slice(&row.ignored);
        let entries = read_entries(row, splits_digits, header.as_ref(), first_index.unwrap_or(1))?;
        let label = row.label.as_ref().map(|label| format!("{}{}", label.name, label.suffix));
        servers.push(GivenLog { label, entries, ..GivenLog::default() });
    }
    if let Some(first) = first_index {
        notes.extend(start_at_one(&mut servers, first, header.is_some()));
    }
    let assumed_entries = first_index.unwrap_or(1).saturating_sub(1);
    let mut logs = Logs { reading_notes: notes, assumed_entries, ..Logs::new(servers) };
    if first_index.is_none() {
        logs.note_possible_indexes();
    }
    state::assign(&mut logs, &ordered, first_index == Some(0), ignored)?;
    Ok(logs)
}

/// Whether each digit is a term, as in `1122/112`. That does not apply to `10`, to `[12]`, or to a cell with `12`.
///
/// There is no term 0, so `20` on its own is one entry from term 20, and `110` is an error.
fn splits_digits(rows: &[TextRow<'_>]) -> bool {
    let entries = || rows.iter().flat_map(|row| &row.entries);
    let logs = || rows.iter().filter(|row| !row.entries.is_empty());
    let is_one_term = |row: &TextRow<'_>| {
        let digits = row.entries[0].digits;
        digits.len() == 2 && (row.has_sign || digits.ends_with('0'))
    };
    logs().all(|row| row.entries.len() == 1)
        && entries().all(|entry| {
            entry.form == Form::Term && entry.command.is_none() && entry.other.is_none()
        })
        && (entries().any(|entry| entry.digits.len() > 2)
            || (!logs().any(is_one_term) && logs().any(|row| row.cell_end.is_none())))
}

/// Orders the rows so that a label such as `S3` becomes server 3. If the labels count from 0, `S0` becomes server 1.
fn in_server_order<'r, 'a>(rows: &'r [TextRow<'a>]) -> Result<Vec<&'r TextRow<'a>>, Refusal> {
    let number_of = |row: &TextRow<'_>| -> Option<usize> {
        // The number in `leader for term 8` is not a server's.
        let name = row.name().filter(|name| !name.to_lowercase().contains("term"))?;
        name.split(|character: char| !character.is_ascii_digit())
            .find_map(|digits| digits.parse().ok())
    };
    let lowest = usize::from(!rows.iter().any(|row| number_of(row) == Some(0)));
    let mut slots = vec![None; rows.len()];
    for (position, row) in rows.iter().enumerate() {
        let Some(label) = &row.label else { continue };
        let is_same = |other: &TextRow<'_>| match number_of(row) {
            Some(number) => number_of(other) == Some(number),
            None => {
                other
                    .label
                    .as_ref()
                    .is_some_and(|it| it.name == label.name && it.suffix == label.suffix)
                    && !label.name.eq_ignore_ascii_case("follower")
            }
        };
        if rows[..position].iter().any(is_same) {
            return Err(row.error(format!(
                "two logs have the same label or number as {}",
                quote(&label.name)
            )));
        }
        let Some(number) = number_of(row) else { continue };
        let Some(slot) = slots.get_mut(number - lowest) else {
            return Err(row.error(format!(
                "there is a log for {}, but you gave only {}; list every server, with `-` for an empty log",
                quote(&label.name),
                count(rows.len() as u64, "log", "logs")
            )));
        };
        *slot = Some(row);
    }
    let mut unnumbered = rows.iter().filter(|row| number_of(row).is_none());
    Ok(slots.into_iter().filter_map(|row| row.or_else(|| unnumbered.next())).collect())
}

fn read_entries(
    row: &TextRow<'_>,
    splits_digits: bool,
    header: Option<&Header>,
    first_index: u64,
) -> Result<Vec<GivenEntry>, Refusal> {
    let mut entries = Vec::new();
    for entry in &row.entries {
        let width = if splits_digits { 1 } else { entry.digits.len() };
        for start in (0..entry.digits.len()).step_by(width) {
            let term = entry.digits[start..start + width].parse().map_or(TERM_MAX.next(), Term);
            if term == Term::ZERO {
                return Err(row.error("terms start at 1; leave out an entry of term 0, and write `-` for an empty log"));
            }
            if term > TERM_MAX {
                return Err(row.error(format!(
                    "{} is above the highest term, {TERM_MAX}; if these are several terms, put spaces between them",
                    quote(entry.digits)
                )));
            }
            entries.push(GivenEntry { term, command: entry.command.clone() });
        }
    }
    if header.is_some_and(|header| entries.len() > header.count) {
        return Err(row.error("this log has more entries than the header has indexes"));
    }
    let filled = first_index.saturating_sub(1);
    if filled.saturating_add(entries.len() as u64) > ENTRIES_MAX {
        return Err(row.error(format!("this log goes beyond #{ENTRIES_MAX}, which is the limit")));
    }
    Ok(entries)
}

/// Fills the indexes before `first` with the lowest term shown. Returns a sentence if the indexes did not start at 1.
fn start_at_one(logs: &mut [GivenLog], first: u64, has_header: bool) -> Option<String> {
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
    let subject = if has_header { "The header starts" } else { "The indexes start" };
    Some(format!(
        "{subject} at {first}, so every log was given {} from term {term}, the lowest term shown.",
        words::entries(Index(1), Index(first - 1))
    ))
}
