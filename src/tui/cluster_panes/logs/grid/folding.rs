//! The rules for the logs in free play, where they only move forward.
//!
//! 1. A conflict comes first: the first command on each side, the last agreed entry, the newest command, the terms from the
//!    conflict on, and then the other conflicting commands.
//! 2. The newest entries get their commands, as many as fit beside the folds.
//! 3. The entries before them are folded into one cell per term. The folds have a fixed share of the pane, and the older
//!    ones leave on the left.
//!
//! Which folds precede an index does not depend on what follows it. So a new entry, however short, can never make room for
//! an older one. Only a commit can, when the folds on both sides of a commitIndex merge.

use super::{Form, Grid, GridBuilder, Outline, Widths, indexes};
use crate::raft::ids::Index;
use crate::tui::cluster_panes::logs::key_commands::KeyCommands;
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::view_model::entry_text::COMMAND_WIDTH_MAX;
use crate::tui::view_model::words;
use std::ops::RangeInclusive;

/// A key command that needs at most this many columns is shown even if that leaves no room for the last agreed entry, or
/// for the folds.
const SHORT_COMMAND_WIDTH: u16 = 14;
/// The width of an entry with the longest command, and an ellipsis. The folds always leave this much.
const LONGEST_ENTRY_WIDTH: u16 = COMMAND_WIDTH_MAX + 6;
/// The width of a fold at the end of a snapshot: `▏snapshot t1`. The commands of older entries give way to it.
const SNAPSHOT_WIDTH: u16 = 12;
/// The folds get at most the pane's width divided by this number.
const FOLDS_DIVISOR: u16 = 3;
/// A conflict is short if its terms take at most the pane's width divided by this number.
const SHORT_CONFLICT_DIVISOR: u16 = 4;

/// Returns the first of the indexes up to its argument that may share a cell.
type FoldStart<'a> = &'a dyn Fn(Index) -> Index;

impl Outline {
    pub(in crate::tui::cluster_panes::logs) fn folded_grid(
        &self,
        widths: &Widths<'_>,
        fold_start: FoldStart<'_>,
    ) -> Grid {
        let mut builder = GridBuilder::new(widths, self.last);
        // A conflict may use every column.
        builder.omits_leading_ellipsis = self.conflict.is_some();
        if let Some((cursor, _)) = self.cursor {
            builder.show(cursor, Form::Expanded);
        }
        self.show_requested(&mut builder);
        let may_expand = if let Some(conflict) = &self.conflict {
            self.show_conflict(conflict, &mut builder)
        } else {
            self.show_typed_terms(&mut builder);
            builder.show(self.last, Form::Compact);
            if let Some(newest) = self.key_commands.newest {
                // If no-ops follow a long command, it is expanded only if the folds still fit. Otherwise they would vanish
                // and return.
                if newest < self.last && (widths.command)(newest) > SHORT_COMMAND_WIDTH {
                    self.expand(newest, &mut builder, fold_start);
                } else {
                    builder.show(newest, Form::Expanded);
                }
            }
            true
        };
        builder.leave_room_for_notes();
        for index in self.remaining() {
            if !may_expand || !self.expand(index, &mut builder, fold_start) {
                break;
            }
        }
        self.fold(&mut builder, fold_start);
        builder.finish()
    }

    /// Shows as much of a conflict as fits, in the order of rule 1. Returns whether all of its commands fit.
    fn show_conflict(
        &self,
        conflict: &RangeInclusive<Index>,
        builder: &mut GridBuilder<'_>,
    ) -> bool {
        let (widths, first) = (builder.widths, *conflict.start());
        let KeyCommands { conflicting, newest } = &self.key_commands;
        let is_short = |index: &Index| (widths.command)(*index) <= SHORT_COMMAND_WIDTH;
        builder.show_in_order(conflicting.iter().copied().take_while(is_short), Form::Expanded);
        builder.show_in_order([first, first.prev()], Form::Compact);
        let mut fits = builder.show_in_order(conflicting.iter().copied(), Form::Expanded);
        // The terms of a short conflict come before the newest command, which the client line also shows.
        let count_max = widths.pane / SHORT_CONFLICT_DIVISOR / widths.shape.compact_width();
        if cells(self.last.above(first.prev())) <= count_max {
            builder.show_all_terms(&(first..=self.last));
        }
        fits = fits && builder.show_in_order(*newest, Form::Expanded);
        if self.is_typed {
            builder.show_all_terms(&(Index::FIRST..=self.last));
        }
        self.show_main_terms(builder);
        if !builder.show_all_terms(conflict) {
            builder.separate_conflict(self);
            builder.show_in_order(indexes(conflict), Form::Compact);
        }
        let mut writes = builder.visible_in(&[first..=self.last]);
        writes.retain(|index| (widths.has_write)(*index));
        fits = fits && builder.show_in_order(writes, Form::Expanded);
        builder.separate_conflict(self);
        builder.omits_leading_ellipsis = builder.used_width() == widths.pane;
        fits
    }

    /// Shows every term of typed logs, if that leaves room for their widest command. Measuring only the newest
    /// command would let a shorter one unfold them again.
    fn show_typed_terms(&self, builder: &mut GridBuilder<'_>) {
        let Widths { pane, shape, command, has_write, .. } = *builder.widths;
        let all = Index::FIRST..=self.last;
        let terms_width = cells(self.last.0).saturating_mul(shape.compact_width());
        if self.is_typed && terms_width <= pane {
            let widest = indexes(&all).filter(|index| has_write(*index)).map(command).max();
            if widest.unwrap_or(0) <= pane - terms_width {
                builder.show_all_terms(&all);
            }
        }
    }

    /// Shows an index with its command, if that leaves room for the folds. Returns whether it did.
    fn expand(
        &self,
        index: Index,
        builder: &mut GridBuilder<'_>,
        fold_start: FoldStart<'_>,
    ) -> bool {
        let mut candidate = builder.clone();
        let fits =
            candidate.show(index, Form::Expanded) && self.fold(&mut candidate.clone(), fold_start);
        if fits {
            *builder = candidate;
        }
        fits
    }

    /// Folds the hidden entries, newest first, until the folds have used up their share of the pane. Then shows the ends of
    /// the logs that are still hidden. Returns whether all of that fits.
    fn fold(&self, builder: &mut GridBuilder<'_>, fold_start: FoldStart<'_>) -> bool {
        let Widths { pane, shape, .. } = *builder.widths;
        let fold_width_min = shape.compact_width() + shape.added_width(1);
        let share = (pane / FOLDS_DIVISOR).min(pane.saturating_sub(LONGEST_ENTRY_WIDTH));
        let mut free = share.max(fold_width_min + 1);
        let (mut fits, mut has_labels) = (true, true);
        let mut last = self.cursor.as_ref().map_or(self.last, |(_, page)| *page.end());
        while last > Index::ZERO && fits {
            let first_hidden = builder.shown.range(..=last).next_back().map(|(it, _)| it.next());
            if first_hidden > Some(last) {
                last = last.prev();
                continue;
            }
            let is_conflict = self.conflict.as_ref().is_some_and(|it| it.contains(&last));
            let first = if is_conflict { last } else { fold_start(last) };
            let first = first.max(first_hidden.unwrap_or(Index::FIRST));
            let cells_width = cells(last.above(first.prev())).saturating_mul(shape.compact_width());
            // A fold of two entries saves a column only without the space after its ellipsis.
            let width = if first.next() == last { fold_width_min - 1 } else { fold_width_min };
            let fold_width = width.max(columns(&words::entries(first, last)) + 1);
            let Some(rest) = free.checked_sub(fold_width.min(cells_width)) else { break };
            free = rest;
            if !self.snapshot_ends.contains(&last) || !builder.show_snapshot(first, last) {
                fits = if fold_width < cells_width {
                    builder.show_fold(first, last, fold_width)
                } else {
                    builder.show_all_terms(&(first..=last))
                };
                has_labels &= !self.snapshot_ends.contains(&last);
            }
            last = first.prev();
        }
        for end in self.log_ends.iter().filter(|end| **end > Index::ZERO) {
            if self.snapshot_ends.contains(end) && !builder.shown.contains_key(end) {
                has_labels &= builder.show_snapshot(fold_start(*end), *end);
            }
            fits &= builder.show(*end, Form::Compact);
        }
        fits && has_labels
    }
}

impl GridBuilder<'_> {
    /// Shows the last hidden indexes of a snapshot with room for its name, if that fits. Returns whether it did.
    fn show_snapshot(&mut self, first: Index, last: Index) -> bool {
        let first = self.shown.range(first..last).next_back().map_or(first, |(it, _)| it.next());
        if first == last {
            return self.show(last, Form::Expanded);
        }
        let width = SNAPSHOT_WIDTH.max(columns(&words::entries(first, last)) + 1);
        self.show_fold(first, last, width)
    }

    /// Shows a range of hidden indexes in one cell, if that fits. Returns whether it did.
    fn show_fold(&mut self, first: Index, last: Index, width: u16) -> bool {
        self.shown.insert(last, width - self.widths.shape.compact_width());
        self.folds.insert(last, first);
        let fits = self.used_width() <= self.width_max;
        if !fits {
            self.shown.remove(&last);
            self.folds.remove(&last);
        }
        fits
    }
}
