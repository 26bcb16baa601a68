//! Chooses which indexes of the logs are visible, and which of those are expanded to show their commands.
//!
//! This is pure geometry. The work depends on the pane's width, and never on the length of the logs.

use crate::raft::ids::Index;
use crate::tui::toolkit::pen::cells;
use std::collections::BTreeMap;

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
        Self { columns, gaps: Vec::new() }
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

/// Builds a [`Grid`]. Call [`Self::show`] for the indexes that matter, most important first, and then [`Self::fill`].
#[derive(Clone)]
pub(super) struct GridBuilder<'a> {
    width: u16,
    last: Index,
    compact_width: u16,
    /// The width that expanding an index adds.
    command_width: &'a dyn Fn(Index) -> u16,
    /// The indexes that need a space before them if the previous entry is compact.
    pub(super) needs_space_before: Vec<Index>,
    /// The visible indexes, each with the width for its commands, which is 0 if it is compact.
    shown: BTreeMap<Index, u16>,
}

impl<'a> GridBuilder<'a> {
    pub(super) fn new(
        width: u16,
        last: Index,
        compact_width: u16,
        command_width: &'a dyn Fn(Index) -> u16,
    ) -> Self {
        Self {
            width,
            last,
            compact_width,
            command_width,
            needs_space_before: Vec::new(),
            shown: BTreeMap::new(),
        }
    }

    /// Shows an index in at least this form, if it exists and fits. Returns whether it did.
    pub(super) fn show(&mut self, index: Index, form: Form) -> bool {
        self.show_within(self.width, index, form)
    }

    fn show_within(&mut self, width: u16, index: Index, form: Form) -> bool {
        if !(Index::FIRST..=self.last).contains(&index) {
            return false;
        }
        let before = self.shown.get(&index).copied();
        if before.is_some_and(|command_width| command_width > 0 || form == Form::Compact) {
            return true;
        }
        self.shown.insert(index, self.added_width(index, form));
        if self.used_width() <= width {
            return true;
        }
        match before {
            Some(command_width) => self.shown.insert(index, command_width),
            None => self.shown.remove(&index),
        };
        false
    }

    /// Shows all indexes in at least this form, if they all fit. Returns whether it did.
    pub(super) fn show_all(&mut self, form: Form) -> bool {
        if cells(self.last.0) > self.width / self.compact_width {
            return false;
        }
        let mut all = self.clone();
        for index in (1..=self.last.0).map(Index) {
            let command_width = all.shown.entry(index).or_default();
            *command_width = self.added_width(index, form).max(*command_width);
        }
        let fits = all.used_width() <= self.width;
        if fits {
            *self = all;
        }
        fits
    }

    /// Uses the remaining room for the indexes around `anchor`, preferring those before it. Leaves `reserved` columns
    /// free, unless that alone would make short logs scroll.
    pub(super) fn fill(mut self, anchor: Index, reserved: u16) -> Grid {
        /// Logs of up to this many entries, like those in the paper's figures, are meant to be seen whole.
        const SHORT_LOG_MAX: Index = Index(16);
        let mut with_all = self.clone();
        let shows_all = with_all.show_all(Form::Compact)
            && (self.last <= SHORT_LOG_MAX || with_all.used_width() + reserved <= self.width);
        if shows_all {
            self = with_all;
        }
        let can_reserve = self.used_width() + reserved <= self.width;
        let width = if can_reserve { self.width - reserved } else { self.width };
        // Logs that scroll keep some room for the terms of earlier entries.
        let expanded_width = if shows_all { width } else { width * 3 / 4 };
        for (form, width) in [(Form::Expanded, expanded_width), (Form::Compact, width)] {
            let mut index = anchor;
            while self.show_within(width, index, form) {
                index = index.prev();
            }
            index = anchor.next();
            while self.show_within(width, index, form) {
                index = index.next();
            }
        }
        self.grid()
    }

    fn added_width(&self, index: Index, form: Form) -> u16 {
        if form == Form::Expanded { (self.command_width)(index) } else { 0 }
    }

    fn used_width(&self) -> u16 {
        self.grid().end_of(self.last)
    }

    fn grid(&self) -> Grid {
        let mut grid = Grid { columns: Vec::with_capacity(self.shown.len()), gaps: Vec::new() };
        let mut x = 0;
        let mut next = Index::FIRST;
        for (&index, &command_width) in &self.shown {
            let follows_compact = grid.columns.last().is_some_and(|it| it.form == Form::Compact);
            if index > next {
                grid.add_gap(next, x);
                x += if x == 0 { 1 } else { GAP_WIDTH };
            } else if follows_compact && self.needs_space_before.contains(&index) {
                x += 1;
            }
            let form = if command_width > 0 { Form::Expanded } else { Form::Compact };
            let column = Column { index, x, width: self.compact_width + command_width, form };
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
