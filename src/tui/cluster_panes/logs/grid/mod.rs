//! Chooses which indexes of the logs are visible, and which of those are expanded to show their commands. The rules here
//! are for a play with its own pages and for the user's own logs. [`folding`] has those for free play.
//!
//! 1. Every index is shown if the terms of all entries fit. Otherwise the agreed beginning is left out first.
//! 2. Conflicting entries get their commands first, from the first one onwards, and then the newest entries.
//! 3. Nothing moves during a repair, because a repair does not change the [`Outline`].
//! 4. A wider pane shows at least as much, because commands are added in a fixed order until one does not fit.
//!
//! The entries that a message compares, deletes or sends come before these rules. This is pure geometry. The work
//! depends on the pane's width, and never on the length of the logs.

mod folding;

use super::entry_cell::CellShape;
use super::key_commands::KeyCommands;
use crate::raft::ids::Index;
use crate::tui::toolkit::pen::cells;
use crate::tui::view_model::words;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// How an entry is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// Only its term.
    Compact,
    /// Its term and its whole command.
    Expanded,
    /// One cell for several entries from the same term.
    Folded,
}

/// The horizontal position of one log index, which all rows share.
#[derive(Clone, Copy)]
pub(super) struct Column {
    /// The first index of a fold. In any other column it equals `index`.
    pub(super) first: Index,
    pub(super) index: Index,
    pub(super) x: u16,
    pub(super) width: u16,
    pub(super) form: Form,
}

impl Column {
    pub(super) fn right(self) -> u16 {
        self.x + self.width
    }

    /// The width that the column has for a command.
    pub(super) fn command_width(self, shape: CellShape) -> u16 {
        if self.form == Form::Expanded { shape.command_width(self.width) } else { 0 }
    }

    pub(super) fn label(self) -> String {
        words::entries(self.first, self.index)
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
}

impl Grid {
    /// Appends an ellipsis for hidden indexes, and returns the position of the next column. A command without padding is
    /// followed by a space, or it would look truncated.
    fn add_gap(&mut self, first_hidden: Index, x: u16, padding: u16) -> u16 {
        let (before, after) = match self.columns.last().map(|column| column.form) {
            None => (0, 0),
            Some(Form::Compact) => (0, 1),
            Some(Form::Expanded | Form::Folded) => (1 - padding, 0),
        };
        self.gaps.push((first_hidden, x + before));
        x + before + 1 + after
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

    /// The column that an index has to itself.
    pub(super) fn column(&self, index: Index) -> Option<Column> {
        self.columns.iter().copied().find(|it| it.index == index && it.form != Form::Folded)
    }

    /// Returns the x position just past the last visible cell or ellipsis of a log that ends at `last`.
    pub(super) fn end_of(&self, last: Index) -> u16 {
        let column = self.columns.iter().rfind(|column| column.index <= last);
        let gap = self.gaps.iter().rfind(|(index, _)| *index <= last);
        column.map_or(0, |column| column.right()).max(gap.map_or(0, |(_, x)| x + 1))
    }

    /// The number of indexes up to `last` that are not visible.
    pub(super) fn hidden_count(&self, last: Index) -> u64 {
        let visible = self.columns.iter().map(|it| it.index.min(last).above(it.first.prev()));
        last.0 - visible.sum::<u64>()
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
    pub(super) key_commands: KeyCommands,
    /// Whether the run began with logs that the user or a play has typed.
    pub(super) is_typed: bool,
    /// The entries that a play's text is about. They and the cursor take precedence over the rules.
    pub(super) mentioned: Vec<RangeInclusive<Index>>,
    /// Whether clients' commands get room before no-ops do.
    pub(super) favours_writes: bool,
    /// The entries that the frame's message compares, deletes or sends, most important first.
    pub(super) prioritized: Vec<Index>,
    /// The indexes whose terms are highlighted.
    pub(super) marked: Vec<Index>,
    /// Without their last entries, logs of different lengths would look alike.
    pub(super) log_ends: Vec<Index>,
    /// The ends of the snapshots that need room for their label.
    pub(super) snapshot_ends: Vec<Index>,
    /// The index under the user's cursor, and the page around it.
    pub(super) cursor: Option<(Index, RangeInclusive<Index>)>,
}

/// The widths that the layout depends on.
pub(super) struct Widths<'a> {
    pub(super) pane: u16,
    pub(super) shape: CellShape,
    /// The width that expanding an index adds.
    pub(super) command: &'a dyn Fn(Index) -> u16,
    /// Whether an index has a client's command. No-ops and snapshots are expanded last.
    pub(super) has_write: &'a dyn Fn(Index) -> bool,
    /// The room for notes. It is taken only from no-ops, and from the older entries of logs that scroll.
    pub(super) notes: u16,
}

impl Outline {
    pub(super) fn grid(&self, widths: &Widths<'_>) -> Grid {
        let mut builder = GridBuilder::new(widths, self.last);
        if let Some((cursor, page)) = &self.cursor {
            builder.show(*cursor, Form::Expanded);
            builder.show_in_order(indexes(page), Form::Compact);
        }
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
            let writes = self.remaining().filter(|index| (widths.has_write)(*index));
            if builder.show_in_order(writes, Form::Expanded) {
                builder.leave_room_for_notes();
                builder.show_in_order(self.remaining(), Form::Expanded);
            }
        }
        builder.separate_conflict(self);
        builder.finish()
    }

    /// Shows what a message or a play's text is about.
    fn show_requested(&self, builder: &mut GridBuilder<'_>) {
        let widths = builder.widths;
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

    /// In logs that scroll, shows the terms around the conflict and at the end.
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

#[derive(Clone)]
struct GridBuilder<'a> {
    widths: &'a Widths<'a>,
    /// The width within which further indexes and commands must fit.
    width_max: u16,
    last: Index,
    space_before: Option<Index>,
    /// Whether the first cell takes the column of the ellipsis before it. Its index still shows that the beginning is hidden.
    omits_leading_ellipsis: bool,
    /// The visible indexes, each with the width for its commands, which is 0 if it is compact.
    shown: BTreeMap<Index, u16>,
    /// For each index of `shown` that ends a fold, the first index of that fold.
    folds: BTreeMap<Index, Index>,
}

impl<'a> GridBuilder<'a> {
    fn new(widths: &'a Widths<'a>, last: Index) -> Self {
        Self {
            widths,
            width_max: widths.pane,
            last,
            space_before: None,
            omits_leading_ellipsis: false,
            shown: BTreeMap::new(),
            folds: BTreeMap::new(),
        }
    }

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
        if cells(range.end().above(range.start().prev()))
            > self.width_max / self.widths.shape.compact_width()
        {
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

    /// The space after the last command does not count, because it is not missed at the edge of the pane.
    fn used_width(&self) -> u16 {
        let ends_with_command = self.shown.get(&self.last).is_some_and(|width| *width > 0);
        let padding = if ends_with_command { self.widths.shape.padding } else { 0 };
        self.grid().end_of(self.last) - padding
    }

    fn finish(self) -> Grid {
        let mut grid = self.grid();
        let hides_command = |it: &Column| match it.form {
            Form::Compact => (self.widths.command)(it.index) > 0,
            Form::Expanded => false,
            Form::Folded => true,
        };
        grid.is_abridged = !grid.gaps.is_empty() || grid.columns.iter().any(hides_command);
        grid
    }

    fn grid(&self) -> Grid {
        let mut grid = Grid { columns: Vec::with_capacity(self.shown.len()), ..Grid::default() };
        let padding = self.widths.shape.padding;
        let mut x = 0;
        let mut next = Index::FIRST;
        for (&index, &command_width) in &self.shown {
            let follows_compact = grid.columns.last().is_some_and(|it| it.form == Form::Compact);
            let first = self.folds.get(&index).copied().unwrap_or(index);
            if first > next {
                let after_gap = grid.add_gap(next, x, padding);
                x = if x == 0 && self.omits_leading_ellipsis { 0 } else { after_gap };
            } else if follows_compact && self.space_before == Some(index) {
                x += 1;
            }
            let form = match command_width {
                0 => Form::Compact,
                _ if first < index => Form::Folded,
                _ => Form::Expanded,
            };
            let width = self.widths.shape.compact_width() + command_width;
            let column = Column { first, index, x, width, form };
            grid.columns.push(column);
            x = column.right();
            next = index.next();
        }
        if next <= self.last {
            grid.add_gap(next, x, padding);
        }
        grid
    }
}
