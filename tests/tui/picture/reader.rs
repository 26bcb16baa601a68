//! Reads the rows from painted cells, as a user would, and compares them with the cluster. A true picture can still be
//! placed or painted wrongly.

use super::sketch::Sketch;
use super::{SIZES, for_each_moment};
use granary::cluster::NodeView;
use granary::command::Command;
use granary::ids::Index;
use granary::log::wire::decode_command;
use granary::node::Role;
use granary::tui::toolkit::picture::Log;
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};
use std::ops::{Range, RangeInclusive};

/// What a row shows in one column of the logs.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent marks")]
pub struct ReadEntry {
    pub indexes: RangeInclusive<u64>,
    /// The term and the command, as in `3 x=5`.
    pub text: String,
    pub ends_bar: bool,
    pub is_conflict: bool,
    pub is_possible: bool,
    has_comparison_signs: bool,
    /// The background of its term; the default colour if that is in reverse video.
    pub fill: Option<Color>,
}

pub struct ReadRow {
    pub role: String,
    pub term: Option<u64>,
    /// One for each column, even if the row has no entry there.
    pub entries: Vec<ReadEntry>,
}

fn cells(frame: &Buffer, y: u16) -> &[Cell] {
    let width = usize::from(frame.area.width);
    &frame.content[usize::from(y) * width..][..width]
}

/// The words of a line, each with its first column. Edges and lines count as spaces.
fn words(cells: &[Cell]) -> Vec<(usize, String)> {
    let is_blank =
        |cell: &Cell| [" ", "▌", "▏", "|", "[", "*", "─", "╌", "»", "«"].contains(&cell.symbol());
    let mut x = 0;
    let mut words = Vec::new();
    for run in cells.chunk_by(|left, right| is_blank(left) == is_blank(right)) {
        if !is_blank(&run[0]) {
            words.push((x, run.iter().map(Cell::symbol).collect()));
        }
        x += run.len();
    }
    words
}

/// Each heading's indexes, and the cells from the heading up to the next one's edge.
fn log_columns(headings: &[Cell]) -> Vec<(RangeInclusive<u64>, Range<usize>)> {
    let words = words(headings);
    if words.iter().any(|(_, word)| word == "votes") {
        return Vec::new();
    }
    let indexes = |word: &str| {
        let numbers = word.trim_start_matches('#');
        let (first, last) = numbers.split_once('-').unwrap_or((numbers, numbers));
        Some(first.parse().ok()?..=last.parse().ok()?)
    };
    let ends = words.iter().skip(1).map(|(x, _)| x - 1).chain([headings.len()]);
    words.iter().zip(ends).filter_map(|((x, word), end)| Some((indexes(word)?, *x..end))).collect()
}

/// `before` is the symbol of the cell before `cells`.
fn read_entry(indexes: RangeInclusive<u64>, before: &str, cells: &[Cell]) -> ReadEntry {
    let words: Vec<_> = words(cells).into_iter().map(|(_, word)| word).collect();
    let text = words.join(" ");
    let has = |marks: &[&str]| cells.iter().any(|cell| marks.contains(&cell.symbol()));
    let term_cell =
        cells.iter().take(2).find(|it| it.symbol().starts_with(|c: char| c.is_ascii_digit()));
    let fill =
        term_cell.filter(|it| it.bg != Color::Reset || it.modifier.contains(Modifier::REVERSED));
    ReadEntry {
        indexes,
        text: text.trim_end_matches(['✓', ']', '!', '?', '<', ' ']).to_owned(),
        ends_bar: has(&["✓", "]"]),
        is_conflict: has(&["!"]),
        has_comparison_signs: has(&["«", "<"]) || before == "»" || before == ">",
        is_possible: text.ends_with('?'),
        fill: fill.map(|cell| cell.bg),
    }
}

/// Reads the row of the server with this name.
pub fn read_row(frame: &Buffer, name: &str) -> Option<ReadRow> {
    let has_role = |y: &u16| words(cells(frame, *y)).iter().any(|(_, word)| word == "role");
    let heading_y = (0..frame.area.height).find(has_role)?;
    let headings = cells(frame, heading_y);
    let role_x = words(headings).into_iter().find(|(_, word)| word == "role")?.0;
    let is_own = |row: &&[Cell]| {
        let mut before_role = words(&row[..role_x]).into_iter();
        before_role.next_back().is_some_and(|(_, word)| word == name) && row[role_x].symbol() != " "
    };
    let row = (heading_y + 1..frame.area.height).map(|y| cells(frame, y)).find(is_own)?;
    let mut plate = words(&row[role_x..]).into_iter().map(|(_, word)| word);
    let entry = |(indexes, range): (_, Range<usize>)| {
        read_entry(indexes, row[range.start - 1].symbol(), &row[range])
    };
    Some(ReadRow {
        role: plate.next()?,
        term: plate.next().and_then(|word| word.parse().ok()),
        entries: log_columns(headings).into_iter().map(entry).collect(),
    })
}

impl ReadEntry {
    /// Whether a message compares it, or the user has chosen it.
    fn is_highlighted(&self, theme: &Theme) -> bool {
        let fills = [theme.ask().bg, Some(Color::Indexed(124)), Some(Color::Red)];
        self.has_comparison_signs
            || (self.fill.is_some() && fills.contains(&self.fill))
            || (theme.palette == Palette::Any && self.fill == Some(Color::Reset))
    }

    fn term(&self) -> Option<u64> {
        self.text.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
    }
}

/// Returns how many entries it has compared.
fn compare(
    row: &ReadRow,
    node: NodeView<'_>,
    known: &Log<'_>,
    theme: &Theme,
) -> Result<usize, String> {
    let role = match node.role() {
        None => "down",
        Some(Role::Leader) => "LEADER",
        Some(Role::Candidate) => "CANDIDATE",
        Some(_) => "follower",
    };
    if (row.role.as_str(), row.term) != (role, Some(node.hard_state().term.0)) {
        return Err(format!("it reads {} {:?}", row.role, row.term));
    }
    let log = node.log();
    let is_after_snapshot = |entry: &&ReadEntry| Index(*entry.indexes.end()) >= log.first_index();
    let entries: Vec<_> = row.entries.iter().filter(is_after_snapshot).collect();
    match entries.iter().find(|entry| !is_true(entry, node, known, theme)) {
        Some(entry) => Err(format!("it reads {entry:?}")),
        None => Ok(entries.len()),
    }
}

fn is_true(entry: &ReadEntry, node: NodeView<'_>, known: &Log<'_>, theme: &Theme) -> bool {
    let (log, index) = (node.log(), Index(*entry.indexes.end()));
    let Some(real) = log.entry(index) else {
        // A remark may stand here, but it has no mark, and only a meter has a fill.
        return !entry.ends_bar && !entry.is_conflict && entry.fill.is_none();
    };
    let has_term = |index| log.term_at(Index(index)).map(|it| it.0) == entry.term();
    let is_committed = node.is_up() && index <= node.commit_index();
    let ends_bar = is_committed && index == node.commit_index();
    let has_bar_fill = entry.fill == Some(theme.solid(real.term).bg.unwrap_or_default());
    let command = entry.text.split(' ').nth(1).filter(|word| word.contains('='));
    // The second Raft judges which entries of a picture conflict.
    let is_conflict = known.tile(index).is_some_and(|tile| tile.marks.is_conflict);
    let has_right_fill = match is_committed {
        _ if entry.is_highlighted(theme) => true,
        true => has_bar_fill,
        // A tile without a command has the bar's colour too.
        false => !has_bar_fill || (command.is_none() && theme.palette != Palette::Never),
    };
    entry.indexes.clone().all(has_term)
        && has_right_fill
        && (entry.is_conflict, entry.ends_bar) == (is_conflict, ends_bar && !is_conflict)
        && command.is_none_or(|text| is_command(text, real.payload.as_bytes()))
}

/// Whether `x=5` names a key and a value that an entry's bytes have, unless it is shortened or escaped.
fn is_command(text: &str, bytes: &[u8]) -> bool {
    // An amount is not stored as text.
    if let Ok(Command::Increment { key, by }) = decode_command(bytes) {
        let sign = if by < 0 { '-' } else { '+' };
        let whole = format!("{}{sign}={}", String::from_utf8_lossy(key), by.unsigned_abs());
        let unquoted = text.replace('"', "");
        let parts: Vec<_> = unquoted.split(['…', '~']).collect();
        return unquoted == whole || (parts.len() > 1 && parts.iter().all(|it| whole.contains(it)));
    }
    let is_plain = |part: &&str| part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let bytes = String::from_utf8_lossy(bytes);
    text.split('=').filter(is_plain).all(|part| bytes.contains(part))
}

#[test]
fn the_painted_rows_read_as_the_cluster_is_in_every_theme() {
    let palettes = Palette::ALL.map(|(palette, _)| palette);
    let themes: Vec<_> = [false, true]
        .into_iter()
        .flat_map(|ascii| palettes.map(|it| Theme::new(it, ascii)))
        .collect();
    let (mut faults, mut compared) = (Vec::new(), 0);
    for_each_moment(|name, number, window| {
        let theme = themes[number % themes.len()];
        // Eleven sizes and ten themes meet in every combination.
        let size = SIZES[1 + number % (SIZES.len() - 1)];
        window.app.preferences.theme = theme;
        let sketch = Sketch::of(&window.app.view(), size, &theme);
        let frame = sketch.painted(&theme);
        for (server, known) in sketch.picture.rows.iter().map(|row| (row.server, &row.log)) {
            let node = window.view().node(server).expect("it has a row");
            let row = read_row(&frame, &server.to_string()).ok_or("it has no row".to_owned());
            match row.and_then(|row| compare(&row, node, known, &theme)) {
                Ok(count) => compared += count,
                Err(fault) => {
                    faults.push(format!("{name}, {server}: {fault}\n{}", sketch.text(&theme)));
                }
            }
        }
        let is_ascii = |cell: &Cell| cell.symbol().is_ascii();
        let has_only_ascii_input = name.is_ascii();
        if theme.is_ascii() && has_only_ascii_input && !frame.content.iter().all(is_ascii) {
            faults.push(format!("{name} is not ASCII:\n{}", sketch.text(&theme)));
        }
    });
    assert!(
        faults.is_empty(),
        "{} faults, first:\n{}",
        faults.len(),
        faults[..faults.len().min(4)].join("\n")
    );
    assert!(compared > 2000, "only {compared} entries were read");
}
