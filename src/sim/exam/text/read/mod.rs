//! Guesses the meaning of logs as people type them, or paste them from slides, exams, spreadsheets and Markdown.
//!
//! 1. [`lines`] removes [`decoration`] and [`variables`], and splits the text into pieces that usually hold one log each.
//! 2. [`tokens`] splits each piece, and [`records`] groups the tokens of entries that have several fields.
//! 3. [`rows`] separates [`labels`] from entries.
//! 4. [`layout`] removes titles and headers.
//! 5. This file decides whether each digit is a term, and which label is which server.
//! 6. [`state`] gives each server the values of its variables.
//!
//! Every result is shown as a guess. Do not add notations here. The strict one is in [`super::notation`].

mod decoration;
mod labels;
mod layout;
mod lines;
mod records;
mod rows;
mod state;
mod state_table;
mod tokens;
mod variables;

use super::notation::EXPECTED_CUTS;
use super::parse::quote;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::event::words::{count, entries};
use crate::sim::exam::model::given::{
    ENTRIES_MAX, GivenEntry, GivenLog, Logs, StatedLeader, TERM_MAX,
};
use layout::Header;
use lines::{Bars, Piece};
use rows::Row;
use std::collections::BTreeSet;
use variables::{Name, Variable, Variables};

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
    let (rest, network_rows) = lines::take_network_rows(text);
    let with_cuts = guess_servers(&rest).and_then(|mut logs| {
        for (line, row) in &network_rows {
            let refusal = || Refusal::at(*line, format!("in {}, {EXPECTED_CUTS}", quote(row)));
            logs.cuts.extend(logs.read_cuts(row).ok_or_else(refusal)?);
        }
        Ok(logs)
    });
    match with_cuts {
        // Such a row may also be a title, as in `Split brain`.
        Err(refusal) if !network_rows.is_empty() => guess_servers(text).or(Err(refusal)),
        result => result,
    }
}

fn guess_servers(text: &str) -> Result<Logs, Refusal> {
    state_table::check(text)?;
    let may_be_table = text.contains("```") || text.contains('│');
    match parse_with(text, Bars::BetweenLogs) {
        Err(error) if may_be_table => parse_with(text, Bars::BetweenCells).or(Err(error)),
        result => result,
    }
}

/// Parses the text. `term 2` is read as a server's current term, unless the text writes its log entries that way.
fn parse_with(text: &str, bars: Bars) -> Result<Logs, Refusal> {
    let read = |variables: &mut Variables| read_logs(text, bars, variables);
    let mut variables = Variables::new(text, true);
    let with_terms = read(&mut variables);
    if variables.found.iter().all(|variable| variable.name != Name::Term) {
        return with_terms;
    }
    let has_strict_term = variables.found.iter().any(Variable::is_strict_term);
    match (with_terms, read(&mut Variables::new(text, false))) {
        (Ok(logs), Ok(other)) if !spells_out_entries(text, &logs, &other) => Ok(logs),
        (_, Ok(other)) => Ok(other),
        (Err(error), Err(other)) if other.line > error.line && !has_strict_term => Err(other),
        (with_terms, Err(_)) => with_terms,
    }
}

/// Decides whether `term 2` means a log entry rather than a server's term, given both parses. It does if every entry
/// has the word `term`, or if some log would otherwise be empty.
fn spells_out_entries(text: &str, as_state: &Logs, as_entries: &Logs) -> bool {
    // A reading in which `term=2` became a command has not found entries either.
    if as_entries.to_string().to_lowercase().contains(":term=") {
        return false;
    }
    let (as_state, as_entries) = (as_state.terms(), as_entries.terms());
    let word_count = text.to_ascii_lowercase().matches("term").count();
    let loses_log = as_state.len() != as_entries.len()
        || as_state.iter().zip(&as_entries).any(|(one, other)| one.is_empty() && !other.is_empty());
    let has_word_for_each = as_entries.iter().map(Vec::len).sum::<usize>() <= word_count;
    as_state != as_entries && (loses_log || has_word_for_each)
}

fn read_logs(text: &str, bars: Bars, variables: &mut Variables) -> Result<Logs, Refusal> {
    let mut ignored = Vec::new();
    let pieces = lines::pieces(text, bars, variables, &mut ignored)?;
    let plain = Reading::of(&pieces, variables, ignored.clone());
    let Some(grouped) = records::group(&pieces) else { return Ok(plain?.logs) };
    match (plain, Reading::of(&grouped, variables, ignored)) {
        (Ok(plain), with_fields) => Ok(plain.or_likelier(with_fields.ok())),
        (Err(_), with_fields) => Ok(with_fields?.logs),
    }
}

/// One way to read a text: with each number as a term, or with entries that have several fields.
struct Reading {
    logs: Logs,
    /// The first index, if the entries have indexes of their own.
    first_own_index: Option<u64>,
}

impl Reading {
    /// Chooses between this plain reading and the one with fields. `1:t2` is a term and a command, unless the numbers are
    /// evidently indexes.
    fn or_likelier(self, with_fields: Option<Self>) -> Logs {
        let mut entries = self.logs.servers.iter().flat_map(|log| &log.entries);
        let has_commands = entries.any(|entry| entry.command.is_some());
        match with_fields {
            Some(other)
                if !has_commands
                    || other.logs.servers == self.logs.servers
                    || self.has_evident_indexes(&other) =>
            {
                other.logs
            }
            _ => self.logs,
        }
    }

    /// Whether the first number of each entry is clearly an index. It is if these numbers start at 0 or 1, or if
    /// reading them as terms would give neighbouring entries the same command.
    fn has_evident_indexes(&self, with_fields: &Self) -> bool {
        let mut pairs = self.logs.servers.iter().flat_map(|log| log.entries.windows(2));
        let repeats =
            pairs.any(|pair| pair[0].command.is_some() && pair[0].command == pair[1].command);
        with_fields.first_own_index.is_some_and(|first| first <= 1 || repeats)
    }

    fn of(
        pieces: &[Piece],
        variables: &Variables,
        mut ignored: Vec<String>,
    ) -> Result<Self, Refusal> {
        let mut rows = Vec::new();
        for piece in pieces {
            rows.extend(rows::rows(piece, pieces.len() == 1, &mut ignored)?);
        }
        for row in &mut rows {
            row.variables = variables.take_from(&mut row.remarks);
        }
        let followers_line =
            pieces.iter().find(|piece| piece.mentions_followers()).map(|piece| piece.line);
        let mut notes = Vec::new();
        let header = layout::find_logs(&mut rows, followers_line, &mut ignored, &mut notes)?;
        state::add_statuses_to_remarks(&mut rows);
        let first_own_index = records::resolve(&mut rows, &mut notes)?;
        let first_index = first_own_index.or(header.as_ref().map(|header| header.first));
        let splits_digits = splits_digits(&rows);
        let ordered = in_server_order(&rows)?;
        let mut logs = Vec::new();
        for row in &ordered {
            let entries =
                read_entries(row, splits_digits, header.as_ref(), first_index.unwrap_or(1))?;
            let label = row.label.clone().map(|label| label + &row.label_suffix);
            logs.push(GivenLog {
                label,
                entries,
                outage: labels::outage(row),
                ..GivenLog::default()
            });
        }
        let mut leaders = labels::stated_leaders(&ordered, &logs, &mut ignored)?;
        if !are_distinct(&leaders, &ordered) {
            leaders.clear();
            notes
                .push("Several servers are called the leader, so no leader is assumed.".to_owned());
        }
        leaders.sort_by_key(|it| it.term.unwrap_or(logs[it.server.slot()].last().term));
        let leader = leaders.pop();
        // A server with an entry from a higher term is only a former leader.
        leaders.retain(|it| it.term.is_none_or(|term| term >= logs[it.server.slot()].last().term));
        let candidates =
            (1..).map(NodeId).zip(&ordered).filter(|(_, row)| labels::is_candidate(row));
        let candidates = candidates.map(|(server, _)| server).collect();
        if let Some(first) = first_index {
            notes.extend(start_at_one(&mut logs, first, header.is_some()));
        }
        let assumed_entries = first_index.unwrap_or(1).saturating_sub(1);
        let mut logs = Logs {
            leader,
            earlier_leaders: leaders,
            candidates,
            reading_notes: notes,
            assumed_entries,
            ..Logs::new(logs)
        };
        if first_index.is_none() {
            logs.note_possible_indexes();
        }
        state::assign(&mut logs, &ordered, first_index == Some(0), &mut ignored)?;
        ignored.extend(variables.unused(rows.iter().flat_map(|row| &row.variables)));
        ignored.dedup();
        if !ignored.is_empty() {
            let quoted: Vec<_> = ignored.iter().map(|words| quote(words)).collect();
            logs.reading_notes.push(format!("This text was ignored: {}.", quoted.join(", ")));
        }
        Ok(Self { logs, first_own_index })
    }
}

/// Whether the text means that all these servers lead at once: each has a different term, or `leader` after its log.
fn are_distinct(leaders: &[StatedLeader], rows: &[&Row]) -> bool {
    let terms: BTreeSet<_> = leaders.iter().filter_map(|leader| leader.term).collect();
    leaders.len() == 1
        || terms.len() == leaders.len()
        || leaders.iter().all(|leader| state::has_word_leader(rows[leader.server.slot()]))
}

/// Whether each digit is a term, as in `1122/112`. That does not apply to `10` or `[12]`.
///
/// There is no term 0, so `20` on its own is one entry from term 20, and `110` is an error.
fn splits_digits(rows: &[Row]) -> bool {
    let mut has_single_number_log = false;
    for row in rows {
        match &row.cells[..] {
            [] => {}
            [cell] if cell.record.is_some() => return false,
            [cell] if cell.command.is_none() && (!row.has_separators || cell.digits.len() > 2) => {
                let is_one_term = row.has_brackets || cell.digits.ends_with('0');
                if is_one_term
                    && cell.digits.len() == 2
                    && rows.iter().flat_map(|row| &row.cells).all(|cell| cell.digits.len() <= 2)
                {
                    return false;
                }
                has_single_number_log = true;
            }
            [cell] if cell.command.is_none() && row.label.is_some() => {}
            _ => return false,
        }
    }
    has_single_number_log
}

/// Orders the rows so that a label such as `S3` becomes server 3. If the labels count from 0, `S0` becomes server 1.
fn in_server_order(rows: &[Row]) -> Result<Vec<&Row>, Refusal> {
    let number_of = |row: &Row| -> Option<usize> {
        // The number in `leader for term 8` is not a server's.
        let name = row.label.as_ref().filter(|name| !name.to_lowercase().contains("term"))?;
        name.split(|character: char| !character.is_ascii_digit())
            .find_map(|digits| digits.parse().ok())
    };
    let lowest = usize::from(!rows.iter().any(|row| number_of(row) == Some(0)));
    let mut slots = vec![None; rows.len()];
    for (position, row) in rows.iter().enumerate() {
        let Some(label) = &row.label else { continue };
        let is_same = |other: &Row| match number_of(row) {
            Some(number) => number_of(other) == Some(number),
            None => {
                other.label == row.label
                    && other.label_suffix == row.label_suffix
                    && !label.eq_ignore_ascii_case("follower")
            }
        };
        if rows[..position].iter().any(is_same) {
            return Err(if row.has_colon {
                row.error(format!("two logs have the same label or number as {}", quote(label)))
            } else {
                row.unreadable(label)
            });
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
    splits_digits: bool,
    header: Option<&Header>,
    first_index: u64,
) -> Result<Vec<GivenEntry>, Refusal> {
    let mut entries = Vec::new();
    for cell in &row.cells {
        let width = if splits_digits { 1 } else { cell.digits.len() };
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
        entries(Index(1), Index(first - 1))
    ))
}
