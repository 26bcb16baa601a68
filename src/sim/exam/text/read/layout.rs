//! Decides which rows are logs, and which are titles or headers of indexes. It compares each row with the others.

use super::Refusal;
use super::labels::{
    SERVER_NOUNS, Style, bare, is_caption, is_familiar, is_plural, is_role, is_server_id,
    shared_names,
};
use super::rows::{Cell, Row};
use crate::sim::exam::model::given::SERVERS_MAX;
use std::ops::Range;

/// A row of consecutive indexes.
pub(super) struct Header {
    pub(super) first: u64,
    pub(super) count: usize,
    /// The empty cells before its first index.
    indent: usize,
}

/// Removes the rows that are not logs, and returns the header if there is one. A title is added to `ignored`.
/// `followers_line` is the line with the caption `followers`, if there is one.
pub(super) fn find_logs(
    rows: &mut Vec<Row>,
    followers_line: Option<usize>,
    ignored: &mut Vec<String>,
    notes: &mut Vec<String>,
) -> Result<Option<Header>, Refusal> {
    for row in rows.iter_mut().skip_while(|row| row.cells.is_empty()).skip(1) {
        row.is_in_body = true;
    }
    remove_blank_rows(rows)?;
    let gap = find_gap(rows);
    if is_title(rows) {
        ignored.extend(rows.remove(0).label);
    }
    join_blocks(rows, followers_line, notes);
    expand_shared_rows(rows);
    let header = take_header(rows, ignored, notes)?;
    if let Some(Gap { line, longest_line, is_deliberate }) = gap {
        // A gap is an error only if the longest row was a header of indexes, and so is no longer in `rows`.
        if is_deliberate && longest_line < line && rows.iter().all(|row| row.line != longest_line) {
            let message = format!(
                "a column of line {longest_line} is empty here, but a log cannot have gaps"
            );
            return Err(Refusal::at(line, message));
        }
        notes.push(format!(
            "The spacing of line {line} was ignored, because a log cannot have gaps."
        ));
    }
    if let Some(row) = rows.get(SERVERS_MAX) {
        return Err(row.error(format!("there are more than {SERVERS_MAX} logs")));
    }
    check_rows(rows, header.as_ref())?;
    Ok(header)
}

/// Copies a row for each server that its label names. Real ranges do not overlap, so if both `a-b` and `a-c` occur,
/// each is the name of one server.
fn expand_shared_rows(rows: &mut Vec<Row>) {
    let labels: Vec<_> =
        rows.iter().filter_map(|row| row.label.clone()).take(SERVERS_MAX + 1).collect();
    let has_sibling = |label: &str| {
        label.split_once('-').is_some_and(|(start, end)| {
            let mut others = labels.iter().filter_map(|other| other.split_once('-'));
            others.any(|other| (other.0 == start) != (other.1 == end))
        })
    };
    for row in std::mem::take(rows) {
        let label = row
            .label
            .as_deref()
            .filter(|label| !has_sibling(label) && !is_caption(label))
            .unwrap_or_default();
        if let Some(names) = shared_names(label) {
            rows.extend(names.into_iter().map(|name| Row { label: Some(name), ..row.clone() }));
        } else {
            rows.push(row);
        }
    }
}

/// Whether every log must have a label. Figures often label only the leader, so this is true only if another log has
/// one.
fn needs_labels(rows: &[Row]) -> bool {
    let mut labels = rows.iter().filter_map(|row| row.label.as_deref());
    labels.any(|label| !is_caption(label) && !label.to_lowercase().starts_with("leader"))
}

/// Whether a label such as `S1:` or `A:` names a server even without entries. `Q1:` and `(a):` may number a question.
fn is_server_name(row: &Row) -> bool {
    row.label.as_deref().is_some_and(|label| {
        let name =
            label.split_once(' ').filter(|(noun, _)| SERVER_NOUNS.contains(&bare(noun).as_str()));
        (is_server_id(label) || (name.is_some() && is_familiar(label)))
            && !label.contains(['Q', ')'])
    })
}

/// A row that is aligned with the columns of the longest row, but leaves one of them empty.
struct Gap {
    line: usize,
    longest_line: usize,
    /// Whether the logs are aligned well enough for the empty column to look deliberate.
    is_deliberate: bool,
}

fn find_gap(rows: &[Row]) -> Option<Gap> {
    // Logs that share a line do not form columns.
    if !rows.is_sorted_by(|above, below| above.line < below.line) {
        return None;
    }
    let longest = rows.iter().rev().max_by_key(|row| row.columns.len())?;
    let position_of = |cell: &Range<usize>| {
        let position = longest.columns.partition_point(|column| column.end <= cell.start);
        longest.columns.get(position).filter(|column| column.start < cell.end).map(|_| position)
    };
    let is_server = |row: &Row| row.label.is_some() && !row.has_caption() && !row.cells.is_empty();
    let uses_first_column = rows
        .iter()
        .any(|row| is_server(row) && row.columns.first().and_then(position_of) == Some(0));
    for row in rows {
        let Some(positions) = row.columns.iter().map(position_of).collect::<Option<Vec<_>>>()
        else {
            continue;
        };
        let has_inner_gap =
            positions.windows(2).zip(row.columns.windows(2)).any(|(positions, cells)| {
                positions[1] > positions[0] + 1
                    && cells[1].start >= cells[0].end + 3
                    && row.has_brackets == longest.has_brackets
            });
        // A long label can also push the first entry to the right, but then the label itself reaches the first column.
        let has_first_gap = uses_first_column
            && is_server(row)
            && positions.first() > Some(&0)
            && row.label_end < longest.columns[0].start;
        if has_inner_gap || has_first_gap {
            let fills_neighbours = |other: &Row| {
                other.line != longest.line
                    && other.columns.windows(2).any(|cells| {
                        position_of(&cells[0])
                            .is_some_and(|left| position_of(&cells[1]) == Some(left + 1))
                    })
            };
            let is_deliberate = has_first_gap || rows.iter().any(fills_neighbours);
            return Some(Gap { line: row.line, longest_line: longest.line, is_deliberate });
        }
    }
    None
}

/// Whether the first line is a title: it has no entries, and its words do not look like the labels below it.
fn is_title(rows: &[Row]) -> bool {
    let [first, second, ..] = rows else { return false };
    let servers: Vec<_> =
        rows[1..].iter().filter(|row| !row.has_caption()).filter_map(Row::style).collect();
    let stands_out = servers.len() > 1
        && !(first.has_colon && is_server_name(first))
        && first.style().is_some_and(|style| style != Style::Role && !servers.contains(&style));
    first.is_blank() && second.line > first.line && (stands_out || first.check_label().is_err())
}

/// Joins a label to a log on the next line, and drops the indexes that stand above or below a single log.
fn join_blocks(rows: &mut Vec<Row>, followers_line: Option<usize>, notes: &mut Vec<String>) {
    let needs_labels = needs_labels(rows);
    for mut row in std::mem::take(rows) {
        row.looks_like_header |=
            row.remarks.iter().any(|remark| is_caption(remark) && remark.contains("ind"));
        let Some(above) = rows.last_mut().filter(|above| above.line < row.line) else {
            rows.push(row);
            continue;
        };
        let is_below_boxes = above.label.is_some()
            && above.has_brackets
            && !row.has_brackets
            && row.columns.first().is_some_and(|cell| cell.start > 0)
            && above.cells.len() == row.cells.len();
        let may_be_indexes =
            row.has_caption() || (row.label.is_none() && (row.looks_like_header || is_below_boxes));
        if may_be_indexes && first_index(&row) == Some(1) {
            notes.extend(note_on_indexes(&row));
            continue;
        }
        // Join a lone label to the log below it only if that log needs a label, or comes before the caption
        // `followers`. Otherwise `leader:` is an empty log.
        let lacks_label = row.label.is_none() && (needs_labels || followers_line > Some(row.line));
        if above.is_blank() && !above.has_separators && lacks_label {
            row.remarks.append(&mut above.remarks);
            row.variables.append(&mut above.variables);
            *above = Row {
                label: above.label.take(),
                has_delimiter: above.has_delimiter,
                indent: 0,
                ..row
            };
        } else {
            rows.push(row);
        }
    }
}

/// A note on a row that was read as indexes, unless it says so itself. It could be a server's log instead.
fn note_on_indexes(row: &Row) -> Option<String> {
    let label = row.label.as_deref().unwrap_or_default().to_lowercase();
    let is_clear = row.looks_like_header || label.contains("ind") || label.contains("idx");
    (!is_clear)
        .then(|| format!("The numbers in line {} were read as indexes, not as a log.", row.line))
}

/// The first number of a row whose numbers are consecutive.
fn first_index(row: &Row) -> Option<u64> {
    first_if_consecutive(row.cells.iter().map(|cell| cell.digits.as_str()))
}

/// Turns a first row such as `host 1 2 3` into a header, by removing the word in the table's corner. Returns that word.
fn clear_corner(rows: &mut [Row]) -> Option<String> {
    let (first, others) = rows.split_first_mut().filter(|(first, _)| !first.has_caption())?;
    let mut header = first.clone();
    let label = header.label.replace(String::new())?;
    // In `node 1 2 3`, the first index was taken for part of the label.
    let corner = match label
        .split_once(' ')
        .filter(|(noun, _)| is_caption(noun) && !first.has_separators && !first.has_colon)
    {
        Some((noun, number)) => {
            header.cells.insert(0, Cell { digits: number.to_owned(), ..Cell::default() });
            noun
        }
        None => &label,
    };
    let is_word = Style::of(corner) == Style::Other
        || is_caption(corner)
        || ["follower", "i"].contains(&corner.to_lowercase().as_str());
    let is_unlike = |other: &Row| {
        other
            .label
            .as_deref()
            .is_some_and(|label| !label.starts_with(corner) && Style::of(label) != Style::Other)
    };
    // `main: 1 2` above `copy1:` and `copy2:` is a log, not a header: all three labels are custom names.
    let is_custom_name = first.has_colon && !others.iter().all(Row::has_familiar_label);
    let stands_out = !is_custom_name
        && others.len() > 1
        && others.iter().all(is_unlike)
        && first.style() != Some(Style::Role);
    let spans_table = others
        .iter()
        .all(|other| other.line > first.line && other.cells.len() <= header.cells.len());
    if !(is_word && (first.looks_like_header || stands_out) && spans_table)
        || others.is_empty()
        || (header.cells.len() < 2 && !first.looks_like_header)
    {
        return None;
    }
    first_index(&header)?;
    *first = header;
    Some(corner.to_owned())
}

/// Removes a spreadsheet's empty rows. Without labels, such a row could also be an empty log.
fn remove_blank_rows(rows: &mut Vec<Row>) -> Result<(), Refusal> {
    let is_blank = |row: &Row| row.label.is_none() && row.is_blank();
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

fn first_if_consecutive<'a>(mut numbers: impl Iterator<Item = &'a str>) -> Option<u64> {
    let first: u64 = numbers.next()?.parse().ok()?;
    let is_counting =
        numbers.zip(1..).all(|(digits, step)| digits.parse().ok() == first.checked_add(step));
    if is_counting { Some(first) } else { None }
}

/// Whether the first numbers of several rows count from 0 or 1, as the numbers of servers would.
fn first_column_counts_up(rows: &[&Row]) -> bool {
    let column = rows.iter().map(|row| row.cells.first().map_or("", |cell| cell.digits.as_str()));
    rows.len() > 1 && first_if_consecutive(column).is_some_and(|first| first <= 1)
}

fn take_header(
    rows: &mut Vec<Row>,
    ignored: &mut Vec<String>,
    notes: &mut Vec<String>,
) -> Result<Option<Header>, Refusal> {
    ignored.extend(clear_corner(rows));
    let [first, second, ..] = &rows[..] else { return Ok(None) };
    let is_header_in_line = needs_labels(rows)
        && first.cells.len() > 1
        && first_index(first).is_some()
        && rows[1..].iter().all(|row| row.label.is_some())
        && rows[1..].iter().any(|row| row.cells.len() == first.cells.len());
    let is_unlabelled_header = first.label.is_none()
        && (first.looks_like_header
            || (second.label.is_some() && (second.line > first.line || is_header_in_line))
            || first.indent > second.indent);
    if !(is_unlabelled_header || first.has_caption()) {
        return Ok(None);
    }
    let is_marked = first.looks_like_header || first.has_caption() || first.indent > second.indent;
    if !is_marked && rows[1..].iter().any(|row| row.label.is_none()) {
        return Err(first.error("this row could be a header of indexes or a log; label every log"));
    }
    let header = rows.remove(0);
    let Some(first) = first_index(&header) else {
        return Err(header
            .error("this row is neither a header of consecutive indexes nor a log with a label"));
    };
    // A header that starts elsewhere gets a note on its first index instead.
    notes.extend(note_on_indexes(&header).filter(|_| first == 1));
    // If the header has a corner cell, the column below that cell holds labels, even if they are plain numbers.
    let has_corner = header.has_separators && (header.label.is_some() || header.indent > 0);
    let has_no_labels = rows.iter().all(|row| row.label.is_none() && row.indent == 0);
    if has_corner && has_no_labels && first_column_counts_up(&rows.iter().collect::<Vec<_>>()) {
        for row in rows {
            row.label = Some(row.cells.remove(0).digits);
        }
    }
    let indent = header.indent.saturating_sub(usize::from(header.label.is_none()));
    Ok(Some(Header { first, count: header.cells.len(), indent }))
}

fn check_rows(rows: &[Row], header: Option<&Header>) -> Result<(), Refusal> {
    let Some(first) = rows.first() else {
        return Err(Refusal::at(1, "there are no logs"));
    };
    rows.iter().try_for_each(Row::check_label)?;
    for row in rows {
        // A row without a label may also be the rest of the line above.
        if row.label.is_none() && needs_labels(rows) {
            return Err(row.error("other logs have a label, but this one has none"));
        }
        if !names_one_server(row, rows) {
            return Err(row.unreadable_label());
        }
        let indent = header.map_or(0, |header| header.indent) + usize::from(row.label.is_none());
        let starts_earlier = |other: &Row| {
            !other.cells.is_empty() && other.label.is_some() && other.indent < row.indent
        };
        let is_indented = if header.is_some() {
            row.indent > indent
        } else {
            row.label.is_some() && !row.has_tabs && rows.iter().any(starts_earlier)
        };
        if is_indented && !row.cells.is_empty() {
            return Err(
                row.error("the first cell of this log is empty, but a log cannot have gaps")
            );
        }
    }
    let is_follower =
        |row: &&Row| row.label.as_ref().is_some_and(|label| label.eq_ignore_ascii_case("follower"));
    let followers: Vec<_> = rows.iter().filter(is_follower).collect();
    if first_column_counts_up(&followers) {
        return Err(followers[0].error("the number after `follower` could be its name or a term; write a label such as `follower 1:`"));
    }
    if rows.iter().all(Row::is_blank) {
        return Err(first.unreadable_label());
    }
    Ok(())
}

/// Whether a row is clearly the log of one server.
fn names_one_server(row: &Row, rows: &[Row]) -> bool {
    let is_other_kind = |other: &Row| {
        other.has_familiar_label() && row.style() != Some(Style::Role) && !row.has_familiar_label()
    };
    let is_alike =
        |other: &&Row| other.style() == row.style() || other.style() == Some(Style::Role);
    let is_outlier = rows.iter().filter(|other| other.label.is_some()).count() > 2
        && !is_server_name(row)
        && !((row.has_colon || row.has_familiar_label()) && row.style() == Some(Style::Role))
        && rows.iter().filter(is_alike).count() == 1;
    let may_be_title = row.is_blank() && (is_outlier || rows.iter().any(is_other_kind));
    // Empty logs that fill up a cluster may have any names, as in `Ann: 1 / S2: - / S3: -`.
    let others = rows.iter().filter(|other| other.line != row.line || !other.cells.is_empty());
    let has_odd_label = row.label.as_deref().is_some_and(|label| {
        is_plural(label)
            || row.has_caption()
            || others.filter(|other| is_other_kind(other)).count() > 1
    });
    let has_only_remark =
        row.is_blank() && !row.remarks.iter().all(|remark| is_role(remark) || is_server_id(remark));
    !(may_be_title || has_odd_label || has_only_remark)
}
