//! Chooses which indexes of the logs are visible, and which of those are expanded to show their commands.
//!
//! 1. If the terms of all entries fit, every index is shown. Otherwise the agreed beginning is hidden first, and a
//!    conflict has no hole while its terms fit.
//! 2. Conflicting entries get their commands first, from the first one onwards. The newest entry is next.
//! 3. Nothing moves during a repair, because a repair does not change the [`Outline`].
//! 4. A wider pane shows at least as much, because commands are added in a fixed order until one does not fit. Rule 1
//!    takes precedence: at the width where a long log first fits whole, its terms replace commands.
//!
//! The entries that a message compares, deletes or sends come before these rules. This is pure geometry. The work
//! depends on the pane's width, and never on the length of the logs.

use crate::raft::ids::Index;
use crate::tui::toolkit::pen::cells;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// The width of the ellipsis between two visible indexes. At either end of the logs, its width is 1.
const GAP_WIDTH: u16 = 2;

/// How an entry is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// Only its term.
    Compact,
    /// Its term and its whole command.
    Expanded,
}

/// The horizontal position of one log index, which all rows share.
#[derive(Clone, Copy)]
pub(super) struct Column {
    pub(super) index: Index,
    pub(super) x: u16,
    pub(super) width: u16,
    pub(super) form: Form,
}

impl Column {
    pub(super) fn right(self) -> u16 {
        self.x + self.width
    }
}

/// The visible indexes, in order.
#[derive(Default)]
pub(super) struct Grid {
    pub(super) columns: Vec<Column>,
    /// The first index of each hidden range, and the position of its ellipsis.
    pub(super) gaps: Vec<(Index, u16)>,
    /// Whether an index or a command is left out.
    pub(super) is_abridged: bool,
    /// There is a conflict, and its commands do not all fit together with the newest one.
    pub(super) hides_main_command: bool,
}

impl Grid {
    /// Appends an ellipsis for hidden indexes. After a command it leaves a space, or the command would look truncated.
    fn add_gap(&mut self, first_hidden: Index, x: u16) {
        let follows_command = self.columns.last().is_some_and(|it| it.form == Form::Expanded);
        self.gaps.push((first_hidden, x + u16::from(follows_command)));
    }

    /// Returns a copy in which each expanded column is wider by `added_width`. The ellipses are left out.
    pub(super) fn widened(&self, added_width: u16) -> Self {
        let mut columns = self.columns.clone();
        let mut shift = 0;
        for column in &mut columns {
            column.x += shift;
            if column.form == Form::Expanded {
                column.width += added_width;
                shift += added_width;
            }
        }
        Self { columns, gaps: Vec::new(), ..*self }
    }

    /// The indexes that begin right after a command.
    pub(super) fn touching_commands(&self) -> Vec<Index> {
        let neighbours = self.columns.iter().zip(self.columns.iter().skip(1));
        let touching = neighbours.filter(|(a, b)| a.form == Form::Expanded && a.right() == b.x);
        touching.map(|(_, column)| column.index).collect()
    }

    pub(super) fn insert_space_before(&mut self, index: Index) {
        let starts = self.columns.iter_mut().map(|column| (column.index, &mut column.x));
        let ellipses = self.gaps.iter_mut().map(|(index, x)| (*index, x));
        for (_, x) in starts.chain(ellipses).filter(|(other, _)| *other >= index) {
            *x += 1;
        }
    }

    pub(super) fn column(&self, index: Index) -> Option<Column> {
        self.columns.iter().copied().find(|column| column.index == index)
    }

    /// Returns the x position just past the last visible cell or ellipsis of a log that ends at `last`.
    pub(super) fn end_of(&self, last: Index) -> u16 {
        let column = self.columns.iter().rfind(|column| column.index <= last);
        let gap = self.gaps.iter().rfind(|(index, _)| *index <= last);
        column.map_or(0, |column| column.right()).max(gap.map_or(0, |(_, x)| x + 1))
    }

    /// The number of indexes up to `last` that are not visible.
    pub(super) fn hidden_count(&self, last: Index) -> u64 {
        last.0 - self.columns.partition_point(|column| column.index <= last) as u64
    }
}

/// The indexes that the layout depends on.
#[derive(Clone, Default)]
pub(super) struct Outline {
    pub(super) last: Index,
    /// The end of the most up-to-date log.
    pub(super) newest: Index,
    /// From the first conflicting entry to the last one.
    pub(super) conflict: Option<RangeInclusive<Index>>,
    /// If set, only writes from this index on are expanded, so that the store's room goes to the conflict.
    pub(super) only_writes_from: Option<Index>,
    /// The entries that a play's text is about. They and the cursor take precedence over the rules.
    pub(super) mentioned: Vec<RangeInclusive<Index>>,
    /// Whether clients' commands get room before no-ops do, as they should during a conflict.
    pub(super) favours_writes: bool,
    /// The entries that the frame's message compares, deletes or sends, most important first.
    pub(super) prioritized: Vec<Index>,
    /// The indexes whose terms are highlighted.
    pub(super) marked: Vec<Index>,
    /// Without their last entries, logs of different lengths would look alike.
    pub(super) log_ends: Vec<Index>,
    /// The index under the user's cursor, and the page around it.
    pub(super) cursor: Option<(Index, RangeInclusive<Index>)>,
}

/// The widths that the layout depends on.
pub(super) struct Widths<'a> {
    pub(super) pane: u16,
    pub(super) compact: u16,
    /// The width that expanding an index adds.
    pub(super) command: &'a dyn Fn(Index) -> u16,
    /// Whether an index has a client's command. No-ops and snapshots are expanded last.
    pub(super) has_write: &'a dyn Fn(Index) -> bool,
    /// The room for notes. It is taken only from no-ops, and from the older entries of logs that scroll.
    pub(super) notes: u16,
}

impl Outline {
    pub(super) fn grid(&self, widths: &Widths<'_>) -> Grid {
        let mut builder = GridBuilder {
            widths,
            width_max: widths.pane,
            last: self.last,
            space_before: None,
            shown: BTreeMap::new(),
        };
        self.show_requested(&mut builder);
        let is_whole = builder.show_all_terms(&(Index::FIRST..=self.last));
        if !is_whole {
            self.show_main_terms(&mut builder);
        }
        let mut main = builder.visible_in(self.conflict.as_slice());
        main.extend([self.newest, self.last]);
        if self.favours_writes {
            main.retain(|index| (widths.has_write)(*index));
        }
        let has_main_commands = builder.show_in_order(main, Form::Expanded);
        if !is_whole {
            self.fill_scrolling_logs(has_main_commands, &mut builder);
        } else if has_main_commands {
            let first = self.only_writes_from.unwrap_or_default();
            let writes = self.remaining().filter(|it| *it >= first && (widths.has_write)(*it));
            if builder.show_in_order(writes, Form::Expanded) && self.only_writes_from.is_none() {
                builder.leave_room_for_notes();
                builder.show_in_order(self.remaining(), Form::Expanded);
            }
        }
        builder.separate_conflict(self);
        let mut grid = builder.grid();
        let hides_command =
            |it: &Column| it.form == Form::Compact && (widths.command)(it.index) > 0;
        grid.is_abridged = !grid.gaps.is_empty() || grid.columns.iter().any(hides_command);
        grid.hides_main_command = self.conflict.is_some() && !has_main_commands;
        grid
    }

    /// Shows what the user or a play has asked for.
    fn show_requested(&self, builder: &mut GridBuilder<'_>) {
        let widths = builder.widths;
        if let Some((cursor, page)) = &self.cursor {
            builder.show(*cursor, Form::Expanded);
            builder.show_in_order(indexes(page), Form::Compact);
        }
        let starts = self.mentioned.iter().map(|range| *range.start());
        builder.show_in_order(self.marked.iter().copied().chain(starts), Form::Compact);
        if !self.prioritized.is_empty() {
            builder.show(self.last, Form::Compact);
        }
        for &index in &self.prioritized {
            let form = if (widths.has_write)(index) { Form::Expanded } else { Form::Compact };
            builder.show(index, form);
        }
        for range in &self.mentioned {
            builder.show_in_order(indexes(range), Form::Compact);
        }
        let mentioned = builder.visible_in(&self.mentioned).into_iter();
        builder.show_in_order(mentioned.filter(|index| (widths.has_write)(*index)), Form::Expanded);
    }

    /// Shows the terms that take precedence over every command in logs that scroll.
    fn show_main_terms(&self, builder: &mut GridBuilder<'_>) {
        if let Some(conflict) = &self.conflict {
            let first = *conflict.start();
            builder.show_all_terms(&(first..=self.last));
            builder.show_all_terms(conflict);
            builder.show_in_order([first, first.prev()], Form::Compact);
        }
        builder.show_in_order([self.newest, self.last], Form::Compact);
    }

    fn fill_scrolling_logs(&self, may_expand: bool, builder: &mut GridBuilder<'_>) {
        builder.separate_conflict(self);
        for end in &self.log_ends {
            builder.show(*end, Form::Compact);
        }
        builder.leave_room_for_notes();
        let width_max = builder.width_max;
        if may_expand {
            // Keep some room for the terms of earlier entries.
            builder.width_max = width_max * 3 / 4;
            builder.show_in_order(self.remaining(), Form::Expanded);
        }
        builder.width_max = width_max;
        builder.show_in_order(self.remaining(), Form::Compact);
    }

    /// All indexes, in the order in which they get spare width: the conflict, and then backwards from the end of the logs
    /// or of the cursor's page.
    fn remaining(&self) -> impl Iterator<Item = Index> {
        let anchor = self.cursor.as_ref().map_or(self.last, |(_, page)| *page.end());
        let conflict = self.conflict.iter().filter(|_| self.cursor.is_none()).flat_map(indexes);
        conflict.chain((1..=anchor.0).rev().chain(anchor.next().0..=self.last.0).map(Index))
    }
}

fn indexes(range: &RangeInclusive<Index>) -> impl Iterator<Item = Index> {
    (range.start().0..=range.end().0).map(Index)
}

struct GridBuilder<'a> {
    widths: &'a Widths<'a>,
    /// The width within which further indexes and commands must fit.
    width_max: u16,
    last: Index,
    space_before: Option<Index>,
    /// The visible indexes, each with the width for its commands, which is 0 if it is compact.
    shown: BTreeMap<Index, u16>,
}

impl GridBuilder<'_> {
    /// Shows an index in at least this form, if it exists and fits. Returns whether it did.
    fn show(&mut self, index: Index, form: Form) -> bool {
        if !(Index::FIRST..=self.last).contains(&index) {
            return false;
        }
        let command_width = if form == Form::Expanded { (self.widths.command)(index) } else { 0 };
        let before = self.shown.get(&index).copied();
        if before >= Some(command_width) {
            return true;
        }
        self.shown.insert(index, command_width);
        if self.used_width() <= self.width_max {
            return true;
        }
        match before {
            Some(command_width) => self.shown.insert(index, command_width),
            None => self.shown.remove(&index),
        };
        false
    }

    /// Shows indexes until one does not fit. Returns whether they all did.
    fn show_in_order(&mut self, indexes: impl IntoIterator<Item = Index>, form: Form) -> bool {
        indexes.into_iter().all(|index| self.show(index, form))
    }

    /// Shows the terms of a range, but only if they all fit. Returns whether they do.
    fn show_all_terms(&mut self, range: &RangeInclusive<Index>) -> bool {
        if cells(range.end().above(range.start().prev())) > self.width_max / self.widths.compact {
            return false;
        }
        let before = self.shown.clone();
        for index in indexes(range) {
            self.shown.entry(index).or_default();
        }
        let fits = self.used_width() <= self.width_max;
        if !fits {
            self.shown = before;
        }
        fits
    }

    /// The indexes of each range up to its first hidden one.
    fn visible_in(&self, ranges: &[RangeInclusive<Index>]) -> Vec<Index> {
        let is_visible = |index: &Index| self.shown.contains_key(index);
        ranges.iter().flat_map(|range| indexes(range).take_while(is_visible)).collect()
    }

    fn leave_room_for_notes(&mut self) {
        if self.used_width() + self.widths.notes <= self.width_max {
            self.width_max -= self.widths.notes;
        }
    }

    /// Puts a space between a check mark and the `!` after it, if there is room. Logs without commands stay evenly
    /// spaced, as in the paper's figures.
    fn separate_conflict(&mut self, outline: &Outline) {
        if self.used_width() < self.widths.pane {
            let first = outline.conflict.as_ref().map(|conflict| *conflict.start());
            self.space_before = first.filter(|first| (self.widths.command)(*first) > 0);
        }
    }

    fn used_width(&self) -> u16 {
        self.grid().end_of(self.last)
    }

    fn grid(&self) -> Grid {
        let mut grid = Grid { columns: Vec::with_capacity(self.shown.len()), ..Grid::default() };
        let mut x = 0;
        let mut next = Index::FIRST;
        for (&index, &command_width) in &self.shown {
            let follows_compact = grid.columns.last().is_some_and(|it| it.form == Form::Compact);
            if index > next {
                grid.add_gap(next, x);
                x += if x == 0 { 1 } else { GAP_WIDTH };
            } else if follows_compact && self.space_before == Some(index) {
                x += 1;
            }
            let form = if command_width > 0 { Form::Expanded } else { Form::Compact };
            let column = Column { index, x, width: self.widths.compact + command_width, form };
            grid.columns.push(column);
            x = column.right();
            next = index.next();
        }
        if next <= self.last {
            grid.add_gap(next, x);
        }
        grid
    }
}
