//! Decides which columns the server table has in each view, and where its three panes begin.
//!
//! The boundaries depend only on the window's size and the open play, so they do not move during a run. The
//! exception is a store that a play hides, which returns when the user sends a request.

use super::entry_cell::CellShape;
use super::log_notes::NOTE_WIDTH;
use super::servers::ServerColumns;
use crate::raft::log::Payload;
use crate::tui::state::layout::WIDTH_FOR_STORE_TABLE;
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::view_model::View;
use ratatui::layout::Rect;

/// From this width on, the table has timers, and its panes always keep their titles.
pub(super) const WIDTH_FOR_TITLES: u16 = 80;
/// The narrowest store: its separator, and the mark that says whether it differs.
pub(super) const STRIP_WIDTH_MIN: u16 = 2;
const STRIP_WIDTH_SMALL: u16 = 10;
const STRIP_WIDTH_USUAL: u16 = 14;
const STRIP_WIDTH_MAX: u16 = 24;
const WIDTH_FOR_WIDEST_STRIP: u16 = 100;
/// The width of `─ Store `.
pub(super) const STRIP_WIDTH_FOR_TITLE: u16 = 8;
/// The widths that a play's entries are assumed to have: `▏1✓`, and `▏1✓x=5`.
const TERM_ENTRY_WIDTH: u16 = 3;
const WRITE_ENTRY_WIDTH: u16 = 6;
/// The most entries of a preset log that are searched for a command. A longer log keeps the store.
const PRESET_ENTRIES_MAX: u64 = 64;

/// The view in which the table is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TableKind {
    Panes,
    Presenter,
    LogsOnly,
    /// The leader and one follower, with spare lines for what passes between them.
    Repair,
}

pub(super) struct TableStyle {
    pub(super) kind: TableKind,
    pub(super) servers: ServerColumns,
    /// The first column of the logs.
    pub(super) logs_x: u16,
    /// The first column of the store's strip, or the table's width if it has none.
    pub(super) store_x: u16,
    /// The lines per server: 1, 2 or, with entries that are two rows high, 3.
    pub(super) lines: u16,
    pub(super) shape: CellShape,
    /// True in a play that is only about terms and fills the pane, such as Figure 7. Notes then take the room of the
    /// no-ops, and that of the store while it has nothing to show.
    pub(super) is_crowded: bool,
}

impl TableStyle {
    /// `area` includes the column headings, but not the titles.
    pub(super) fn new(view: &View<'_>, kind: TableKind, area: Rect) -> Self {
        if kind == TableKind::Repair {
            return Self::for_repair(view, area);
        }
        let width = area.width;
        let play_space = view.frame.log_space();
        let has_variables = kind == TableKind::Panes && width >= WIDTH_FOR_STORE_TABLE;
        let usual_strip_width = match width {
            _ if has_variables || kind == TableKind::LogsOnly => 0,
            ..60 => STRIP_WIDTH_MIN,
            // The logs stop growing at the width that they have once the timers appear.
            60..WIDTH_FOR_TITLES => STRIP_WIDTH_SMALL.max(
                STRIP_WIDTH_USUAL + ServerColumns::Timer.width() + width
                    - (WIDTH_FOR_TITLES + ServerColumns::Term.width()),
            ),
            // The strip grows one column at a time, so that the logs never shrink in a wider window.
            _ => STRIP_WIDTH_MAX
                .saturating_sub(WIDTH_FOR_WIDEST_STRIP.saturating_sub(width))
                .max(STRIP_WIDTH_USUAL),
        };
        let store_width = match play_space.store_width() {
            0 if width >= WIDTH_FOR_TITLES => columns("12 keys"),
            store_width => store_width,
        };
        let strip_width_min = store_width.saturating_add(STRIP_WIDTH_MIN).min(usual_strip_width);
        let entry_count = cells(play_space.last_index.0).min(width);
        let has_writes = play_space.store_width() > 0;
        let play_log_width = if has_writes {
            entry_count * WRITE_ENTRY_WIDTH
        } else {
            entry_count * TERM_ENTRY_WIDTH + NOTE_WIDTH
        };

        let play_fits =
            |servers: ServerColumns| servers.width() + play_log_width + strip_width_min <= width;
        // If timers are off, or in the presenter view, drop the timer column to make a play's commands fit.
        let drops_timers = has_writes
            && (!view.has_timers() || kind == TableKind::Presenter)
            && !play_fits(ServerColumns::Timer)
            && play_fits(ServerColumns::Term);
        let servers = if has_variables {
            ServerColumns::Variables
        } else if width < WIDTH_FOR_TITLES || kind == TableKind::LogsOnly || drops_timers {
            ServerColumns::Term
        } else {
            ServerColumns::Timer
        };
        let mut spare_width = width.saturating_sub(servers.width() + play_log_width);
        // Spare room goes to the tags of a play's texts, unless the store may have to show the keys of preset entries.
        let may_show_presets = play_space.breaks_rule && !view.cluster.setup().presets.is_empty();
        if view.shows().has_own_pages && !may_show_presets {
            spare_width = spare_width.min(STRIP_WIDTH_FOR_TITLE);
        }
        let has_store_pane = if kind == TableKind::Presenter {
            view.ui.display.shows_stores()
        } else {
            view.frame.areas().has_store_pane
        };
        let is_crowded = !has_writes && entry_count > 0 && spare_width < STRIP_WIDTH_FOR_TITLE;
        let hides_store = is_crowded && !may_show_presets && !has_commands(view);
        let strip_width = if has_store_pane || view.frame.areas().has_band || hides_store {
            0
        } else {
            spare_width.clamp(strip_width_min, usual_strip_width)
        };
        let lines = (area.height.saturating_sub(1) / cells(view.server_rows()))
            .clamp(1, view.frame.size_class().lines_per_server_max());
        let last_terms = view.seen_nodes().map(|node| node.log().last().term);
        let deleted_terms = view.deletions().filter_map(|it| Some(it.entry(it.last)?.term));
        let highest_term = last_terms.chain(deleted_terms).max().unwrap_or_default();
        // A play's table is padded later, and only if all of its commands fit.
        let is_padded = !view.shows().has_own_pages;
        Self {
            kind,
            servers,
            logs_x: servers.width(),
            store_x: width.saturating_sub(strip_width),
            lines,
            shape: CellShape::new(highest_term, is_padded).for_lines(lines),
            is_crowded,
        }
    }

    fn for_repair(view: &View<'_>, area: Rect) -> Self {
        let logs_only = Self::new(view, TableKind::LogsOnly, area);
        let lines = view.frame.size_class().lines_per_server_max();
        Self {
            kind: TableKind::Repair,
            servers: ServerColumns::Symbol,
            logs_x: ServerColumns::Symbol.width(),
            lines: lines + 1,
            shape: logs_only.shape.for_lines(lines),
            is_crowded: false,
            ..logs_only
        }
    }

    pub(super) fn logs_width(&self) -> u16 {
        self.store_x.saturating_sub(self.logs_x)
    }
}

/// Whether the play or the user may have given any command, other than the placeholders of preset entries.
fn has_commands(view: &View<'_>) -> bool {
    if view.frame.log_space().has_requests || view.cluster.last_request().0 > 0 {
        return true;
    }
    let setup = view.simulation.setup();
    setup.presets.iter().any(|preset| {
        let mut writes = preset.log.iter().filter(|entry| entry.payload != Payload::Noop);
        preset.log.last_index().0 > PRESET_ENTRIES_MAX
            || writes.any(|entry| !setup.has_placeholder_command(entry))
    })
}
