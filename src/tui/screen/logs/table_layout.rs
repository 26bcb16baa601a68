//! The columns of the server table: how its width is shared among the entries, the notes beside them, and the store.

use super::entries::Columns;
use super::entry_text::{full_command_width, min_command_width};
use super::log_notes::LogNotes;
use super::{entries_from, store_columns};
use crate::raft::ids::Index;
use crate::tui::context::View;
use crate::tui::state::Pane;
use crate::tui::toolkit::scroll::Extent;

/// From this width on, a server's row shows its timer and its commands, and the store is always named.
pub(super) const WIDTH_WITH_TIMERS: u16 = 80;
/// From this width on, a command gets [`WIDE_COMMAND`] columns if they fit.
const WIDTH_WITH_WIDE_COMMANDS: u16 = 120;
const WIDE_COMMAND: u16 = 5;
const NARROW_COMMAND: u16 = 3;
/// The narrowest store has room for its name in the line above.
const STORE_WIDTH_MIN: u16 = 7;
/// Notes leave the store its mark, and the gap before it.
const STORE_WIDTH_BESIDE_NOTES: u16 = 2;
/// With this many entry slots or fewer, none is kept empty.
const FEW_SLOTS: usize = 5;

pub(in crate::tui::screen) struct TableLayout {
    pub(super) has_timers: bool,
    pub(in crate::tui::screen) entries: Columns,
    pub(super) notes: LogNotes,
    /// The column where the store begins.
    pub(in crate::tui::screen) store_column: u16,
}

/// What a row shows besides the terms of its entries.
#[derive(Clone, Copy)]
pub(in crate::tui::screen) struct RowFormat {
    pub(in crate::tui::screen) has_timers: bool,
    pub(in crate::tui::screen) command_width: u16,
    pub(in crate::tui::screen) store_width: u16,
}

impl RowFormat {
    /// The entries that fit into a table of this width.
    pub(in crate::tui::screen) fn entries(self, view: &View<'_>, width: u16) -> Columns {
        let to = width.saturating_sub(self.store_width);
        Columns::new(view, (entries_from(self.has_timers), to), self.command_width)
    }
}

impl TableLayout {
    /// The layout of the normal view.
    pub(super) fn of(view: &View<'_>, width: u16) -> Self {
        let format = richest_format(view, width);
        let mut entries = format.entries(view, width);
        entries.start = first_visible_index(view, &entries);
        let mark_width = if width >= WIDTH_WITH_TIMERS { STORE_WIDTH_BESIDE_NOTES } else { 0 };
        Self::with_notes(view, format, entries, (width, mark_width))
    }

    /// Adds the notes. They may take columns from the store, until `store_width_min` are left, but none from the entries.
    pub(in crate::tui::screen) fn with_notes(
        view: &View<'_>,
        format: RowFormat,
        mut entries: Columns,
        (width, store_width_min): (u16, u16),
    ) -> Self {
        let logs_end = entries.visible_end(view.last_index());
        let values_width = if view.pointers().is_empty() {
            0
        } else {
            store_columns::narrowest_width(view, format.store_width)
        };
        let notes_end = width.saturating_sub(store_width_min);
        let notes = LogNotes::new(view, logs_end, notes_end, width.saturating_sub(values_width));
        entries.shows_next_index = !notes.has_verdicts();
        let store_column = width.saturating_sub(format.store_width).max(notes.end_column);
        Self { has_timers: format.has_timers, entries, notes, store_column }
    }
}

/// The format with the widest commands in which the whole log fits. If none does, the log scrolls.
fn richest_format(view: &View<'_>, width: u16) -> RowFormat {
    let has_timers = width >= WIDTH_WITH_TIMERS;
    let preferred_store = store_columns::preferred_width(view, width);
    let narrowest_store = if has_timers { STORE_WIDTH_MIN } else { 1 };
    let narrowest_command = min_command_width(view);
    let format = |command_width: u16, store_width| RowFormat {
        has_timers,
        command_width: command_width.max(narrowest_command),
        store_width,
    };

    let mut formats = Vec::new();
    if has_timers {
        let usual = if width >= WIDTH_WITH_WIDE_COMMANDS { WIDE_COMMAND } else { NARROW_COMMAND };
        formats.extend(full_command_width(view, usual).map(|full| format(full, preferred_store)));
        formats.push(format(usual, preferred_store));
        formats.push(format(NARROW_COMMAND, narrowest_store));
        // A column of timers that are all off is worth less than the commands.
        if !view.has_timers() {
            formats
                .push(RowFormat { has_timers: false, ..format(NARROW_COMMAND, narrowest_store) });
        }
    }
    formats.push(format(0, narrowest_store));
    for format in formats {
        let free_width = width.saturating_sub(format.entries(view, width).end(view.last_index()));
        if free_width >= format.store_width {
            let store_width = free_width.min(store_columns::usual_width(width));
            return RowFormat { store_width, ..format };
        }
    }
    format(0, preferred_store)
}

/// Where the person has scrolled to, unless a repair, or what a text points at, would be out of sight.
fn first_visible_index(view: &View<'_>, entries: &Columns) -> Index {
    let scroll = view.ui.seen(Pane::Logs, extent(view, entries));
    let index = Index(scroll.top as u64 + 1);
    // Scrolling back would move the log under the cursor, or make it flicker.
    if view.ui.on_entry || view.ui.is_running {
        return index;
    }
    if let Some(checks) = view.log_checks()
        && checks.described_index() <= index
    {
        return checks.described_index().prev().max(Index::FIRST);
    }
    start_for_pointers(view, index, entries.count)
}

/// The first of `count` visible entries, moved from `start` just far enough to show what a text points at. If not all of
/// that fits, the text's first phrase wins, and within a phrase its first entry.
pub(in crate::tui::screen) fn start_for_pointers(
    view: &View<'_>,
    mut start: Index,
    count: u16,
) -> Index {
    for indexes in view.pointers().iter().rev().filter_map(|pointer| pointer.indexes.as_ref()) {
        let last = view.last_index().min(*indexes.end());
        let start_min = Index(last.next().0.saturating_sub(count.into()));
        start = start.max(start_min).min(*indexes.start());
    }
    start.max(Index::FIRST)
}

/// The extent of the logs, for scrolling sideways.
pub(super) fn extent(view: &View<'_>, entries: &Columns) -> Extent {
    let count = usize::try_from(view.last_index().0).unwrap_or(usize::MAX);
    let slots = usize::from(entries.count);
    // A log that fits does not scroll. A longer one ends in an empty slot, unless there are too few slots.
    let page = if count > slots && slots > FEW_SLOTS { slots - 1 } else { slots };
    Extent { count, page: page.max(1) }
}
