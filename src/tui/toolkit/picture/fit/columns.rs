//! Chooses the columns of the logs.
//!
//! A column shows commands on all rows or on none. When room is short, the least important commands go first, then equal
//! neighbours fold into one column, and last the least important columns leave. What matters most is the chosen entry, the
//! first conflicting one and the write that replaces it, each leader's newest write, and then the newest entries. A
//! compared entry gets a column, but its command has no priority. The word on a no-op comes last.

use super::{Context, Drawing};
use crate::raft::ids::Index;
use crate::raft::node::Role;
use crate::tui::toolkit::pen::{cells, columns, digits};
use crate::tui::toolkit::picture::{Compared, Content, Log, Picture, Row, Tile, TileMarks};
use std::cmp::Reverse;

/// The columns that stand for indexes that are left out.
pub(super) const GAP_WIDTH: u16 = 2;
/// A command gets a third of the width, within these bounds.
const COMMAND_WIDTHS: (u16, u16) = (12, 40);
/// No column with a command is narrower than this.
const COMMAND_COLUMN_MIN: u16 = 5;
/// Old columns are left out to show at least this many commands: a conflicting one, and the newest.
const COMMANDS_MIN: usize = 2;
/// Wide logs show at least one command per this many cells.
const ROOM_PER_COMMAND: u16 = 22;
/// The shortest text of a snapshot.
pub(super) const SNAPSHOT_WORD: &str = "snap";

#[derive(Clone, Debug)]
pub(super) struct Column {
    pub(super) first: Index,
    pub(super) last: Index,
    pub(super) width: u16,
    /// The text of each of the picture's rows. Empty if the column shows no commands.
    pub(super) commands: Vec<String>,
    /// A lower rank is more important.
    rank: u64,
}

/// One index at which every log is known, with its possible widths.
struct Slot {
    /// Less than `index` if nothing but snapshots comes before.
    first: Index,
    index: Index,
    rank: u64,
    /// Like `rank`, for its command.
    command_order: u64,
    /// The columns of its widest term, with the edges.
    bare_width: u16,
    commands: Vec<String>,
    /// Its place among the slots with commands, most important first.
    command_rank: Option<usize>,
    is_like_previous: bool,
}

/// A column before its commands are attached.
#[derive(Clone, Copy)]
struct Span {
    first_slot: usize,
    last_slot: usize,
    width: u16,
    rank: u64,
    has_commands: bool,
}

struct Planner<'a> {
    picture: &'a Picture<'a>,
    slots: Vec<Slot>,
    room: u16,
}

/// The columns that fit into `room`, from left to right. `edges` is what an entry needs besides its text.
pub(super) fn choose(context: &Context<'_>, room: u16, edges: u16) -> Vec<Column> {
    let drawing = context.drawing;
    let mut planner = Planner { picture: drawing.picture, slots: slots(drawing, edges), room };
    let command_count = planner.add_commands(context);
    // If the start of the logs is left out anyway, commands matter more than further old entries.
    let is_whole = planner.slots.first().is_none_or(|slot| slot.first == Index::FIRST);
    let with_all = planner.with_all_slots(command_count);
    let commands_in = |spans: &Vec<Span>| spans.iter().filter(|span| span.has_commands).count();
    let is_short = with_all.as_ref().is_none_or(|spans| {
        commands_in(spans) < command_count.min(usize::from(room / ROOM_PER_COMMAND))
    });
    let with_fewer = (!is_whole || is_short).then(|| planner.with_fewer_slots());

    // The whole logs with a single command are still preferred, unless leaving columns out shows more commands.
    let with_all = with_all.or_else(|| planner.with_all_slots(command_count.min(1)));
    let spans = with_fewer.into_iter().chain(with_all).max_by_key(commands_in).unwrap_or_default();
    let mut columns: Vec<_> = spans.iter().map(|span| planner.column(*span)).collect();
    if let Some(first) = columns.first_mut() {
        first.width += planner.snapshot_padding(&spans);
    }
    widen(drawing.picture, &mut columns, room - planner.width(&spans));
    columns
}

/// The indexes that a message compares, or that the user has chosen. Each gets a column of its own.
pub(super) fn highlighted_indexes(picture: &Picture<'_>) -> Vec<Index> {
    let mut indexes: Vec<_> = picture.selection.and_then(|it| it.index).into_iter().collect();
    if let Some(comparison) = &picture.comparison {
        indexes.extend(comparison.marks.iter().map(|(_, index)| *index));
        if let Compared::Append { checks, .. } = &comparison.compared {
            indexes.extend(checks.iter().map(|check| check.prev.index));
        }
    }
    indexes
}

fn slots(drawing: Drawing<'_>, edges: u16) -> Vec<Slot> {
    let picture = drawing.picture;
    let logs = || picture.rows.iter().map(|row| &row.log);
    let highlighted = highlighted_indexes(picture);
    let chosen = picture.selection.and_then(|selection| selection.index).or(drawing.focus);
    let first_pointed = |log: &Log<'_>| {
        log.tiles.iter().find(|tile| tile.marks.is_pointed_at).map(|tile| tile.index)
    };
    let mut anchors: Vec<Index> = chosen.into_iter().collect();
    anchors.extend(logs().filter_map(|log| log.first_conflict).min());
    anchors.extend(logs().filter_map(first_pointed).min());
    anchors.extend(logs().filter_map(|log| Some(log.deleted.as_ref()?.first.index)).min());
    anchors.extend(replacing_write(picture, |log| log.first_conflict));
    anchors.extend(newest_writes(picture).filter(|_| chosen.is_none()));
    anchors.extend(replacing_write(picture, |log| Some(log.deleted.as_ref()?.first.index)));
    let centre = chosen.unwrap_or(picture.last_index());
    // A check compares terms, so its index needs a column but no command. A command there would move the columns at each step.
    let command_anchors = anchors.clone();
    let position = anchors.len().min(1 + usize::from(chosen.is_some()));
    anchors.splice(position..position, highlighted.iter().copied());
    let rank = |anchors: &[Index], index: Index| match anchors
        .iter()
        .position(|anchor| *anchor == index)
    {
        Some(position) => position as u64,
        None => (anchors.len() as u64).saturating_add(index.0.abs_diff(centre.0)),
    };

    let mut slots: Vec<Slot> = Vec::new();
    for index in known_indexes(picture) {
        let is_compacted = |log: &Log<'_>| log.snapshot_covers(index) || log.last_index.0 == 0;
        let first = if slots.is_empty() && logs().all(is_compacted) { Index::FIRST } else { index };
        let terms = logs().filter_map(|log| log.tile(index)).map(|tile| digits(tile.term.0));
        let is_like_previous = slots.last().is_some_and(|last| last.index.next() == index)
            && !highlighted.iter().any(|it| *it == index || it.next() == index)
            && logs().all(|log| shape(log, index.prev()) == shape(log, index));
        slots.push(Slot {
            first,
            index,
            rank: rank(&anchors, index),
            command_order: rank(&command_anchors, index),
            bare_width: terms.max().unwrap_or(1) + edges,
            commands: Vec::new(),
            command_rank: None,
            is_like_previous,
        });
    }
    slots
}

/// The index of each leader's newest write, which a no-op or another leader's longer log would displace.
fn newest_writes(picture: &Picture<'_>) -> impl Iterator<Item = Index> {
    let mut leaders: Vec<_> =
        picture.rows.iter().filter(|row| row.status.role == Some(Role::Leader)).collect();
    leaders.sort_by_key(|row| Reverse(row.term));
    leaders
        .into_iter()
        .filter_map(move |row| Some(row.log.tiles.iter().rfind(|tile| is_write(tile))?.index))
}

/// The leader's first write at or after the lowest `repair_start`, among the servers that it reaches.
fn replacing_write(
    picture: &Picture<'_>,
    repair_start: fn(&Log<'_>) -> Option<Index>,
) -> Option<Index> {
    let leaders = picture.rows.iter().filter(|row| row.status.role == Some(Role::Leader));
    let leader = leaders.max_by_key(|row| row.term)?;
    let is_reached =
        |row: &&Row<'_>| !row.is_down() && !picture.network.separates(leader.server, row.server);
    let start =
        picture.rows.iter().filter(is_reached).filter_map(|row| repair_start(&row.log)).min()?;
    Some(leader.log.tiles.iter().find(|tile| is_write(tile) && tile.index >= start)?.index)
}

fn is_write(tile: &Tile<'_>) -> bool {
    !matches!(tile.content, Content::Noop | Content::Blank)
}

/// The indexes of the listed entries, of the ends of snapshots, and of the first entry that each log lacks. An index is left
/// out if some log has an entry there that is not listed.
fn known_indexes(picture: &Picture<'_>) -> Vec<Index> {
    let logs = || picture.rows.iter().map(|row| &row.log);
    let mut indexes: Vec<_> = logs().flat_map(|log| &log.tiles).map(|tile| tile.index).collect();
    indexes.extend(logs().filter_map(|log| Some(log.snapshot?.index)));
    indexes
        .extend(logs().map(|log| log.last_index.next()).filter(|it| *it <= picture.last_index()));
    indexes.sort_unstable();
    indexes.dedup();
    indexes.retain(|&index| {
        logs().all(|log| {
            index > log.last_index || log.snapshot_covers(index) || log.tile(index).is_some()
        })
    });
    indexes
}

/// All that a column without commands shows of an index.
fn shape(log: &Log<'_>, index: Index) -> impl PartialEq {
    let shown = |tile: &Tile<'_>| (tile.term, TileMarks { is_unsynced: false, ..tile.marks });
    (log.tile(index).map(shown), log.snapshot_covers(index), log.has_committed(index))
}

impl Planner<'_> {
    /// Words the commands of the most important slots, until they alone would fill the room. Returns how many have any.
    fn add_commands(&mut self, context: &Context<'_>) -> usize {
        let command_width = (self.room / 3).clamp(COMMAND_WIDTHS.0, COMMAND_WIDTHS.1);
        let mut by_rank: Vec<_> = self.slots.iter_mut().collect();
        // The word on a no-op matters less than any command, unless the no-op has just replaced one.
        let rows = &self.picture.rows;
        let has_only_noops = |index: Index| {
            rows.iter().filter_map(|row| row.log.tile(index)).all(|it| it.content == Content::Noop)
        };
        let is_replacement = |index: Index| {
            rows.iter()
                .any(|row| row.log.deleted.as_ref().is_some_and(|it| it.first.index == index))
        };
        by_rank.sort_by_cached_key(|slot| {
            (has_only_noops(slot.index) && !is_replacement(slot.index), slot.command_order)
        });
        let (mut count, mut used) = (0, 0_u16);
        for slot in by_rank {
            if used.saturating_add(COMMAND_COLUMN_MIN) > self.room {
                break;
            }
            let commands = commands_at(context, slot.index, command_width);
            if commands.iter().any(|command| !command.is_empty()) {
                slot.commands = commands;
                slot.command_rank = Some(count);
                count += 1;
                used = used.saturating_add(slot.full_width());
            }
        }
        count
    }

    /// The spans with as many commands as fit without leaving a slot out. `None` if the slots do not fit even with
    /// the fewest commands.
    fn with_all_slots(&self, command_count: usize) -> Option<Vec<Span>> {
        let counts = (command_count.min(COMMANDS_MIN)..=command_count).rev();
        let plans = counts.flat_map(|count| [(count, false), (count, true)]);
        let mut plans = plans.map(|(count, folds)| self.spans(count, folds));
        plans.find(|spans| self.width(spans) <= self.room)
    }

    /// Folded spans, of which those with commands take about two thirds of the room. The least important ones are left
    /// out.
    fn with_fewer_slots(&self) -> Vec<Span> {
        let mut with_commands: Vec<_> =
            self.slots.iter().filter(|slot| slot.command_rank.is_some()).collect();
        with_commands.sort_by_key(|slot| slot.command_rank);
        let mut used = 0_u16;
        let fitting = with_commands.iter().enumerate().take_while(|(position, slot)| {
            used = used.saturating_add(slot.full_width());
            let room = if *position < COMMANDS_MIN {
                self.room.saturating_sub(3 * GAP_WIDTH)
            } else {
                self.room / 3 * 2
            };
            used <= room
        });
        let folds = true;
        let mut spans = self.spans(fitting.count(), folds);
        while self.width(&spans) > self.room
            && let Some(least) = (0..spans.len()).rev().max_by_key(|position| spans[*position].rank)
        {
            spans.remove(least);
        }
        spans
    }

    fn spans(&self, command_count: usize, folds: bool) -> Vec<Span> {
        let has_commands = |slot: &Slot| slot.command_rank.is_some_and(|it| it < command_count);
        let is_same_run = |left: &Slot, right: &Slot| {
            folds && right.is_like_previous && !has_commands(left) && !has_commands(right)
        };
        let mut spans = Vec::new();
        let mut first_slot = 0;
        for run in self.slots.chunk_by(is_same_run) {
            let single = |(offset, slot): (usize, &Slot)| {
                let has_commands = has_commands(slot);
                let width = if has_commands { slot.full_width() } else { slot.bare_width };
                let width = width.max(self.heading_width(slot.first, slot.index));
                let position = first_slot + offset;
                Span {
                    first_slot: position,
                    last_slot: position,
                    width,
                    rank: slot.rank,
                    has_commands,
                }
            };
            let singles = run.iter().enumerate().map(single);
            // A folded entry has an ellipsis after its term.
            let folded_width = (run[0].bare_width + 2)
                .max(self.heading_width(run[0].first, run[run.len() - 1].index));
            if run.len() > 2
                && u32::from(folded_width) < singles.clone().map(|it| u32::from(it.width)).sum()
            {
                spans.push(Span {
                    first_slot,
                    last_slot: first_slot + run.len() - 1,
                    width: folded_width,
                    rank: run.iter().map(|slot| slot.rank).min().unwrap_or_default(),
                    has_commands: false,
                });
            } else {
                spans.extend(singles);
            }
            first_slot += run.len();
        }
        spans
    }

    /// The width of a heading with its gap. A single index may go without its `#`.
    fn heading_width(&self, first: Index, last: Index) -> u16 {
        let number_width = |index: Index| {
            let written = self.picture.written(index);
            digits(written.unsigned_abs().try_into().unwrap_or(u64::MAX)) + u16::from(written < 0)
        };
        let range_width = if first == last { 0 } else { number_width(first) + columns("#-") };
        1 + range_width + number_width(last)
    }

    fn width(&self, spans: &[Span]) -> u16 {
        let starts = spans.iter().skip(1).map(|span| self.slots[span.first_slot].first);
        let starts = starts.chain([self.picture.last_index().next()]);
        let with_gap = |(span, next): (&Span, Index)| {
            let has_gap = self.slots[span.last_slot].index.next() < next;
            usize::from(span.width) + usize::from(if has_gap { GAP_WIDTH } else { 0 })
        };
        let widths: usize = spans.iter().zip(starts).map(with_gap).sum();
        let starts_late =
            spans.first().is_some_and(|it| self.slots[it.first_slot].first > Index::FIRST);
        let widths = widths + usize::from(if starts_late { GAP_WIDTH } else { 0 });
        cells(widths).saturating_add(self.snapshot_padding(spans))
    }

    /// The extra width that the first column needs for a snapshot's label.
    fn snapshot_padding(&self, spans: &[Span]) -> u16 {
        let Some(span) = spans.first() else { return 0 };
        let slot = &self.slots[span.first_slot];
        let snapshots = self.picture.rows.iter().filter_map(|row| row.log.snapshot);
        let term = snapshots.filter(|last| last.index >= slot.index).map(|last| last.term).max();
        let needed = |term: u64| slot.bare_width + digits(term) + columns(SNAPSHOT_WORD);
        term.map_or(0, |term| needed(term.0).saturating_sub(span.width))
    }

    fn column(&self, span: Span) -> Column {
        let (first, last) = (&self.slots[span.first_slot], &self.slots[span.last_slot]);
        let commands = if span.has_commands { first.commands.clone() } else { Vec::new() };
        Column {
            first: first.first,
            last: last.index,
            width: span.width,
            commands,
            rank: span.rank,
        }
    }
}

impl Slot {
    fn full_width(&self) -> u16 {
        let widest = self.commands.iter().map(|command| columns(command)).max().unwrap_or(0);
        (self.bare_width + 1).saturating_add(widest.min(2 * COMMAND_WIDTHS.1))
    }
}

/// Whether an entry has no command to show. In a figure, a no-op has none either.
pub(super) fn is_blank(tile: &Tile<'_>, is_figure: bool) -> bool {
    tile.content == Content::Blank || (is_figure && tile.content == Content::Noop)
}

/// The text of each row at an index.
fn commands_at(context: &Context<'_>, index: Index, width: u16) -> Vec<String> {
    let drawing = context.drawing;
    let mut previous: Option<(&Tile<'_>, String)> = None;
    let mut commands = Vec::new();
    for row in &drawing.picture.rows {
        let Some(tile) = row.log.tile(index).filter(|it| !is_blank(it, context.is_figure)) else {
            commands.push(String::new());
            continue;
        };
        // Most logs agree, and shortening a command is slow.
        previous.take_if(|(other, _)| other.content != tile.content);
        let (_, text) =
            previous.get_or_insert_with(|| (tile, (drawing.command)(&tile.content, width)));
        commands.push(if tile.marks.is_skipped { format!("{text} skipped") } else { text.clone() });
    }
    commands
}

/// Gives each column with commands a spare cell, so that a mark does not touch the command. If there are too few, the
/// columns that have a mark get them.
fn widen(picture: &Picture<'_>, columns: &mut [Column], spare: u16) {
    let has_mark = |index: Index| {
        picture.rows.iter().any(|row| {
            row.log.commit_index == Some(index)
                || row.log.tile(index).is_some_and(|tile| tile.marks.is_conflict)
        })
    };
    let mut wanted: Vec<_> = columns.iter_mut().filter(|it| !it.commands.is_empty()).collect();
    if wanted.len() > spare.into() {
        wanted.retain(|column| has_mark(column.last));
        wanted.sort_by_key(|column| column.rank);
    }
    for column in wanted.into_iter().take(spare.into()) {
        column.width += 1;
    }
}
