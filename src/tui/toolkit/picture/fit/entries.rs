//! Places the logs: the headings of their columns, and each server's snapshot and entries.

use super::columns::{self, Column, GAP_WIDTH, SNAPSHOT_WORD, highlighted_indexes};
use super::measures::width;
use super::seating::Seat;
use super::{Context, log_remarks};
use crate::raft::ids::Index;
use crate::tui::toolkit::pen::{columns as text_width, digits};
use crate::tui::toolkit::picture::placed::{
    self, Form, Highlight, Ink, Mark, Part, Placed, PlacedEntry,
};
use crate::tui::toolkit::picture::{Certainty, Picture, Row, Tile};
use ratatui::layout::Rect;

/// The cells of an entry besides its text, and those of a tall one.
const EDGES: u16 = 2;
const TALL_EDGES: u16 = 3;

pub(super) fn place(context: &Context<'_>, placed: &mut Placed) {
    let logs = &context.measures.logs;
    let columns = columns::choose(context, width(logs), edges(context));
    let mut x = logs.start;
    let mut gaps = Vec::new();
    if let Some(column) = columns.first().filter(|column| column.first > Index::FIRST) {
        gaps.push((x, Index::FIRST, column.first.prev()));
        x += GAP_WIDTH;
    }
    for (position, column) in columns.iter().enumerate() {
        let indexes = column.first..=column.last;
        placed.columns.push(placed::Column { x, width: column.width, indexes });
        x += column.width;
        let next =
            columns.get(position + 1).map_or(context.picture.last_index().next(), |it| it.first);
        if column.last.next() < next {
            gaps.push((x, column.last.next(), next.prev()));
            x += GAP_WIDTH;
        }
    }
    place_headings(context, placed);
    for seat in &context.seating.seats {
        place_snapshot(context, seat, placed);
        place_entries(context, seat, &columns, placed);
        for &(x, first, last) in &gaps {
            let position = (x + GAP_WIDTH - 1, seat.y);
            let log = &seat.row.log;
            let is_under_snapshot = first > Index::FIRST && log.snapshot_covers(last.next());
            if first <= log.last_index && !is_under_snapshot {
                let ellipsis = context.drawing.theme.signs.more;
                placed.put(position, ellipsis, Ink::Label, Part::Gap(seat.row.server));
            }
        }
    }
}

fn edges(context: &Context<'_>) -> u16 {
    if context.seating.is_tall() { TALL_EDGES } else { EDGES }
}

/// The cell in which the terms of a column begin.
pub(super) fn term_x(context: &Context<'_>, column: &placed::Column) -> u16 {
    column.x + edges(context) - 1
}

fn place_headings(context: &Context<'_>, placed: &mut Placed) {
    let picture = context.picture;
    let highlighted = highlighted_indexes(picture);
    let heading = |column: &placed::Column| {
        picture.written_range(*column.indexes.start(), *column.indexes.end())
    };
    let is_crowded = placed.columns.iter().any(|it| text_width(&heading(it)) >= it.width);
    for column in placed.columns.clone() {
        let first = *column.indexes.start();
        let is_single = first == *column.indexes.end();
        let text = if is_crowded && is_single {
            picture.written(first).to_string()
        } else {
            heading(&column)
        };
        let ink = if is_single && highlighted.contains(&first) { Ink::Strong } else { Ink::Label };
        let x = term_x(context, &column).min(column.x + column.width - text_width(&text));
        placed.put((x, placed.area.y), text, ink, Part::Heading);
    }
}

/// A snapshot is one piece across all the columns that it covers.
fn place_snapshot(context: &Context<'_>, &Seat { row, y, .. }: &Seat<'_>, placed: &mut Placed) {
    let Some(snapshot) = row.log.snapshot else { return };
    let is_covered = |column: &&placed::Column| *column.indexes.end() <= snapshot.index;
    let (Some(first), Some(last)) =
        (placed.columns.first(), placed.columns.iter().rfind(is_covered))
    else {
        return;
    };
    let area = Rect { x: first.x, y, width: last.x + last.width - first.x, height: 1 };
    let room = area.width.saturating_sub(edges(context) + digits(snapshot.term.0) + 1);
    let word = if room > text_width("snapshot") { "snapshot" } else { SNAPSHOT_WORD };
    let end = *last.indexes.end();
    let entry = PlacedEntry {
        area,
        server: row.server,
        indexes: *first.indexes.start()..=end,
        term: Some(snapshot.term),
        text: word.to_owned(),
        form: if row.is_down() { Form::OnDisk } else { Form::BarStart },
        mark: (row.log.commit_index == Some(end)).then_some(Mark::Committed),
        highlight: highlight(context.picture, row, snapshot.index),
        is_pointed_at: false,
        is_tall: context.seating.is_tall(),
    };
    placed.entries.push(entry);
}

fn place_entries(context: &Context<'_>, seat: &Seat<'_>, columns: &[Column], placed: &mut Placed) {
    let Seat { row, y, .. } = *seat;
    let row_position = context.picture.rows.iter().position(|other| other.server == row.server);
    for (position, column) in columns.iter().enumerate() {
        let x = placed.columns[position].x;
        let Some(tile) = row.log.tile(column.last) else { continue };
        let text = match row_position.and_then(|position| column.commands.get(position)) {
            Some(command) => command.clone(),
            None if column.first < column.last => context.drawing.theme.signs.more.to_string(),
            None => String::new(),
        };
        let follows_piece =
            placed.entries.last().is_some_and(|it| (it.area.right(), it.area.y) == (x, y));
        let form = match form(context, row, tile) {
            Form::Bar if !follows_piece => Form::BarStart,
            form => form,
        };
        let is_bare_tile = form == Form::Tile && text.is_empty() && !column.commands.is_empty();
        let width = if is_bare_tile { digits(tile.term.0) + edges(context) } else { column.width };
        placed.entries.push(PlacedEntry {
            area: Rect { x, y, width, height: 1 },
            server: row.server,
            indexes: column.first..=column.last,
            term: (tile.marks.certainty != Certainty::Unnamed).then_some(tile.term),
            text,
            form,
            mark: mark(row, tile),
            highlight: highlight(context.picture, row, tile.index),
            is_pointed_at: tile.marks.is_pointed_at,
            is_tall: context.seating.is_tall(),
        });
    }
}

fn form(context: &Context<'_>, row: &Row<'_>, tile: &Tile<'_>) -> Form {
    let is_bright = if context.picture.is_trace() {
        tile.marks.is_committed
    } else {
        columns::is_blank(tile, context.is_figure)
    };
    if row.log.has_committed(tile.index) {
        Form::Bar
    } else if tile.marks.certainty != Certainty::Certain {
        Form::Possible
    } else if row.is_down() {
        Form::OnDisk
    } else if is_bright {
        Form::Tile
    } else {
        Form::Card
    }
}

fn mark(row: &Row<'_>, tile: &Tile<'_>) -> Option<Mark> {
    if tile.marks.is_conflict {
        Some(Mark::Conflict)
    } else if row.log.commit_index == Some(tile.index) {
        Some(Mark::Committed)
    } else {
        (tile.marks.certainty == Certainty::Possible).then_some(Mark::Possible)
    }
}

fn highlight(picture: &Picture<'_>, row: &Row<'_>, index: Index) -> Option<Highlight> {
    let is_chosen =
        picture.selection.is_some_and(|it| it.server == row.server && it.index == Some(index));
    let marked = picture.comparison.as_ref().and_then(|it| it.marked_index(row.server));
    if !is_chosen && log_remarks::rejected_index(picture, row.server) == Some(index) {
        Some(Highlight::Rejected)
    } else {
        (is_chosen || marked == Some(index)).then_some(Highlight::Subject)
    }
}
