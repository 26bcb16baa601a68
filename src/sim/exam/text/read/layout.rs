//! Decides which rows are logs, and which are headings or a row of indexes. It compares each row with the others.

use super::Refusal;
use super::entries::{Entry, Form};
use super::labels::{Label, Style, bare, is_plural, is_server_id, shared_names};
use super::rows::TextRow;
use super::tokens::is_number;
use super::variables::Variable;
use crate::sim::exam::model::given::SERVERS_MAX;

/// Headings that stand before a log without naming its server.
const LOG_HEADINGS: [&str; 5] = ["log", "term", "terms", "followers", "possible followers"];

/// A row of consecutive indexes.
pub(super) struct Header {
    pub(super) first: u64,
    pub(super) count: usize,
}

/// Refuses a table with a column for each variable or for each server, because its values would be read as entries.
pub(super) fn check_columns(text: &str) -> Result<(), Refusal> {
    const VARIABLES: [&str; 4] = ["currentterm", "votedfor", "commitindex", "lastapplied"];
    const OTHERS: [&str; 15] = [
        "term", "vote", "commit", "server", "node", "peer", "replica", "name", "id", "role",
        "state", "log", "index", "command", "cmd",
    ];
    for (number, line) in (1..).zip(text.to_lowercase().replace('_', "").split('\n')) {
        // `Log term` may be one heading, above the terms of the entries.
        let line = line.replace("log term", "log");
        let words: Vec<_> =
            line.split([' ', '\t', ',', ';', '|']).filter(|it| !it.is_empty()).collect();
        let is_heading = |word: &&str| VARIABLES.contains(word) || OTHERS.contains(word);
        let has_log = words.contains(&"log") || words.contains(&"index");
        let is_variable =
            |word: &str| VARIABLES.contains(&word) || (has_log && OTHERS[..3].contains(&word));
        // A name that is followed by a number is a variable with its value.
        let lacks_value =
            |position: usize| words.get(position + 1).is_none_or(|next| !is_number(next));
        if words.len() > 1
            && words.iter().all(|word| is_heading(word) || is_number(word))
            && (0..words.len())
                .any(|position| is_variable(words[position]) && lacks_value(position))
        {
            return Err(Refusal::at(
                number,
                "variables cannot have columns of their own, so put `term=3 vote=s2 commit=2` after each log",
            ));
        }
        let others: Vec<_> = words.iter().filter(|word| !is_heading(word)).collect();
        if others.len() > 1
            && others
                .iter()
                .all(|word| is_server_id(word) && !word.starts_with('t') && !word.ends_with(':'))
        {
            return Err(Refusal::at(number, "each server needs a row of its own, not a column"));
        }
    }
    Ok(())
}

/// Leaves one row for each server, and returns the header if there is one.
pub(super) fn find_logs(
    rows: &mut Vec<TextRow<'_>>,
    ignored: &mut Vec<String>,
    notes: &mut Vec<String>,
) -> Result<Option<Header>, Refusal> {
    remove_headings(rows, ignored)?;
    let header = take_header(rows, notes)?;
    // Each log may have indexes of its own.
    let start = header.as_ref().map_or(Some(1), first_index);
    rows.retain(|row| !(is_called_indexes(row) && first_index(row) == start));
    join_continued_rows(rows)?;
    expand_shared_rows(rows);
    if let Some(row) = rows.get(SERVERS_MAX) {
        return Err(row.error(format!("there are more than {SERVERS_MAX} logs")));
    }
    check_labels(rows)?;
    check_gaps(rows, header.as_ref())?;
    Ok(header.and_then(|row| Some(Header { first: first_index(&row)?, count: row.entries.len() })))
}

/// Removes empty rows, and rows with only a heading.
fn remove_headings(rows: &mut Vec<TextRow<'_>>, ignored: &mut Vec<String>) -> Result<(), Refusal> {
    let is_empty = |row: &TextRow<'_>| row.is_blank() && row.variables.is_empty();
    let styles = Style::of_all(rows.iter().filter_map(|row| row.label.clone()));
    for mut row in std::mem::take(rows) {
        match &row.label {
            _ if !is_empty(&row) => {}
            None if styles.is_empty() => {
                return Err(row.error(
                    "this row has only empty cells; remove it, or write `-` for an empty log",
                ));
            }
            None => {
                ignored.append(&mut row.ignored);
                continue;
            }
            Some(label) if label.is_heading() => {
                ignored.push(label.name.clone());
                continue;
            }
            Some(label) if label.names_server(&styles) => {}
            Some(_) => return Err(row.unreadable_label()),
        }
        row.label.take_if(|label| LOG_HEADINGS.contains(&label.name.to_lowercase().as_str()));
        rows.push(row);
    }
    Ok(())
}

/// The first number of a row whose numbers are consecutive.
fn first_index(row: &TextRow<'_>) -> Option<u64> {
    first_if_consecutive(row.entries.iter().map(|entry| entry.digits))
}

fn first_if_consecutive<'a>(mut numbers: impl Iterator<Item = &'a str>) -> Option<u64> {
    let first: u64 = numbers.next()?.parse().ok()?;
    numbers
        .zip(1..)
        .all(|(digits, step)| digits.parse().ok() == first.checked_add(step))
        .then_some(first)
}

/// Whether a row says that its numbers are indexes.
fn is_called_indexes(row: &TextRow<'_>) -> bool {
    let mut texts =
        row.name().into_iter().chain(row.ignored.iter().map(String::as_str)).map(str::to_lowercase);
    row.entries.first().is_some_and(|entry| entry.form == Form::Index)
        || texts.any(|text| {
            text.split(' ').any(|word| ["index", "indexes", "indices", "idx", "#"].contains(&word))
                && text.split(' ').count() <= 2
        })
}

/// Removes the first row if it has indexes.
fn take_header<'a>(
    rows: &mut Vec<TextRow<'a>>,
    notes: &mut Vec<String>,
) -> Result<Option<TextRow<'a>>, Refusal> {
    let Some((first, others @ [second, ..])) = rows.split_first() else { return Ok(None) };
    let mut header = first.clone();
    let are_labelled = others.iter().all(|row| row.label.is_some());
    let is_header = match &first.label {
        _ if first.is_blank() => false,
        _ if is_called_indexes(first) => true,
        Some(label) if label.is_heading() => true,
        Some(label) => {
            // In `node 1 2 3`, the first index was taken for part of the label.
            let corner = match label
                .name
                .split_once(' ')
                .filter(|(_, number)| is_number(number) && !label.is_delimited)
            {
                Some((noun, _)) if first_index(first) == Some(2) && label.name.ends_with(" 1") => {
                    header.entries.insert(0, Entry { digits: "1", ..first.entries[0].clone() });
                    noun
                }
                _ => &label.name,
            };
            let is_unlike = |row: &TextRow<'_>| {
                row.label
                    .as_ref()
                    .is_some_and(|it| it.is_familiar() && !it.name.starts_with(corner))
            };
            Style::of(corner) == Style::Other
                && (first.is_above_rule || (others.len() > 1 && others.iter().all(is_unlike)))
                && first_index(&header).is_some()
                && others
                    .iter()
                    .all(|row| row.line > first.line && row.entries.len() <= header.entries.len())
        }
        None if first.is_above_rule || first.indent > second.indent => true,
        None if second.label.is_none() => false,
        None if second.line == first.line => {
            are_labelled
                && first.entries.len() > 1
                && first_index(first).is_some()
                && needs_labels(others)
                && others.iter().any(|row| row.entries.len() == first.entries.len())
        }
        None if are_labelled => true,
        None => {
            return Err(
                first.error("this row could be a header of indexes or a log; label every log")
            );
        }
    };
    if !is_header {
        return Ok(None);
    }
    let Some(start) = first_index(&header) else {
        return Err(header
            .error("this row is neither a header of consecutive indexes nor a log with a label"));
    };
    // A header that starts elsewhere gets a note on its first index instead.
    if start == 1 && !is_called_indexes(&header) && !header.is_above_rule {
        notes.push(format!(
            "The numbers in line {} were read as indexes, not as a log.",
            header.line
        ));
    }
    rows.remove(0);
    // Below a corner cell, the first column holds labels, even if they are plain numbers.
    if header.indent > 0
        && rows.iter().all(|row| row.label.is_none() && row.indent == 0)
        && first_column_counts_up(&rows.iter().collect::<Vec<_>>())
    {
        for row in rows {
            let name = row.entries.remove(0).digits.to_owned();
            row.label = Some(Label { name, is_delimited: true, ..Label::default() });
        }
    }
    Ok(Some(header))
}

/// Whether the first numbers of several rows count from 0 or 1, as the numbers of servers would.
fn first_column_counts_up(rows: &[&TextRow<'_>]) -> bool {
    let column = rows.iter().map(|row| row.entries.first().map_or("", |entry| entry.digits));
    rows.len() > 1 && first_if_consecutive(column).is_some_and(|first| first <= 1)
}

/// Joins a lone label to the log on the next line, and an indented line of variables to the log above it.
fn join_continued_rows(rows: &mut Vec<TextRow<'_>>) -> Result<(), Refusal> {
    for mut row in std::mem::take(rows) {
        let has_only_variables = row.label.is_none() && row.is_blank();
        match rows.last_mut().filter(|above| above.line < row.line && row.label.is_none()) {
            Some(above)
                if if has_only_variables {
                    row.column > above.column
                } else {
                    above.is_blank() && above.cell_end.is_none()
                } =>
            {
                above.entries.append(&mut row.entries);
                above.variables.append(&mut row.variables);
                above.ignored.append(&mut row.ignored);
                above.has_sign |= row.has_sign;
            }
            _ if has_only_variables => {
                return Err(row.error(
                    "it is unclear which server this is about, so put variables beside their log",
                ));
            }
            _ => rows.push(row),
        }
    }
    Ok(())
}

/// Copies a row for each server that its label names. Real ranges do not overlap, so if both `a-b` and `a-c` occur,
/// each is the name of one server.
fn expand_shared_rows(rows: &mut Vec<TextRow<'_>>) {
    let labels: Vec<_> =
        rows.iter().filter_map(TextRow::name).map(str::to_owned).take(SERVERS_MAX + 1).collect();
    let has_sibling = |label: &str| {
        label.split_once('-').is_some_and(|(start, end)| {
            let mut others = labels.iter().filter_map(|other| other.split_once('-'));
            others.any(|other| (other.0 == start) != (other.1 == end))
        })
    };
    for row in std::mem::take(rows) {
        match row
            .label
            .as_ref()
            .filter(|it| it.is_delimited && !has_sibling(&it.name))
            .and_then(|it| Some((it, shared_names(&it.name)?)))
        {
            Some((label, names)) => {
                let with_name =
                    |name| TextRow { label: Some(Label { name, ..label.clone() }), ..row.clone() };
                rows.extend(names.into_iter().map(with_name));
            }
            None => rows.push(row),
        }
    }
}

/// Whether every log must have a label. Figures often label only the leader, so this is true only if another log has one.
fn needs_labels(rows: &[TextRow<'_>]) -> bool {
    rows.iter().filter_map(TextRow::name).any(|name| !name.to_lowercase().starts_with("leader"))
}

/// Fails unless each row is clearly the log of one server.
fn check_labels(rows: &[TextRow<'_>]) -> Result<(), Refusal> {
    let first = rows.first().ok_or(Refusal::at(1, "there are no logs"))?;
    let is_familiar = |row: &&TextRow<'_>| {
        !row.entries.is_empty() && row.label.as_ref().is_some_and(Label::is_familiar)
    };
    let has_term = rows.iter().flat_map(|row| &row.variables).any(Variable::is_term);
    for row in rows {
        row.check_label()?;
        let Some(label) = &row.label else {
            if needs_labels(rows) {
                return Err(row.error("other logs have a label, but this one has none"));
            }
            continue;
        };
        let stands_out = !label.is_familiar()
            && Style::of(&label.name) != Style::Role
            && rows.iter().filter(is_familiar).count() > 1;
        // A remark in place of the log may say what the log is, as in `(same as S1)`.
        let has_only_remark = row.is_blank() && !label.has_colon && !row.ignored.is_empty();
        let is_heading = label.is_heading() && bare(&label.name) != "replica";
        if stands_out || has_only_remark || is_heading || is_plural(&label.name) {
            return Err(row.unreadable_label());
        }
        if has_term
            && matches!(&row.entries[..], [only] if only.form == Form::Named && only.other.is_none() && only.command.is_none())
        {
            return Err(row
                .error("this term could be an entry or the server's; write `-` for an empty log"));
        }
    }
    let is_follower = |row: &&TextRow<'_>| {
        row.label
            .as_ref()
            .is_some_and(|it| !it.has_colon && it.name.eq_ignore_ascii_case("follower"))
    };
    let followers: Vec<_> = rows.iter().filter(is_follower).collect();
    if first_column_counts_up(&followers) {
        return Err(followers[0].error("the number after `follower` could be its name or a term; write a label such as `follower 1:`"));
    }
    if rows.iter().all(|row| row.is_blank() && row.variables.is_empty()) {
        return Err(first.unreadable_label());
    }
    Ok(())
}

/// Fails if a log begins in a later cell than another, or skips a column of the header.
fn check_gaps(rows: &[TextRow<'_>], header: Option<&TextRow<'_>>) -> Result<(), Refusal> {
    let logs = || rows.iter().filter(|row| !row.entries.is_empty());
    // Without a header, tabs also serve to align the first entries.
    let is_in_table = |row: &&TextRow<'_>| {
        row.label.is_some() && row.indent > 0 && (header.is_some() || row.cell_end != Some("\t"))
    };
    let indent = logs()
        .filter(is_in_table)
        .map(|row| row.indent)
        .chain(header.map(|it| it.indent).filter(|it| *it > 0))
        .min();
    if let Some(row) = logs().filter(is_in_table).find(|row| Some(row.indent) > indent) {
        return Err(row.error("the first cell of this log is empty, but a log cannot have gaps"));
    }
    let Some(header) = header else { return Ok(()) };
    let positions = |row: &TextRow<'_>| -> Vec<_> {
        let position_of =
            |column| header.entries.binary_search_by_key(&column, |it| it.start.column).ok();
        row.entries.iter().map(|entry| position_of(entry.start.column)).collect()
    };
    let is_aligned = logs().any(|row| positions(row).starts_with(&[Some(0), Some(1)]));
    let has_gap = |row: &&TextRow<'_>| {
        let mut entries = row.entries.iter().zip(positions(row)).enumerate();
        entries
            .any(|(own, (entry, position))| entry.start.spaces_before >= 3 && position > Some(own))
    };
    match logs().filter(|_| is_aligned).find(has_gap) {
        Some(row) => Err(row.error(format!(
            "a column of line {} is empty here, but a log cannot have gaps",
            header.line
        ))),
        None => Ok(()),
    }
}
