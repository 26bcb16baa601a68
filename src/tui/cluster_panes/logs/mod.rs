//! The server table: a row per server, which runs through the panes Servers ([`servers`]), Logs ([`entries`]) and, in a
//! narrow window without a band, Store ([`store_strip`]). They share their rows, so the layout and the focus treat them as one pane.
//!
//! Begin with [`table`], whose row loop serves every view. [`style`] lays out each view, and [`grid`] chooses the
//! visible entries. [`log_heading`] is the line above the table, and [`clients`] the one below.

mod braces;
pub(crate) mod clients;
mod deleted;
mod entries;
pub(crate) mod entry_cell;
pub(crate) mod given;
mod grid;
mod key_commands;
mod log_heading;
mod log_notes;
mod outline;
pub(crate) mod repair;
mod servers;
pub(crate) mod slide;
mod snapshot_box;
mod store_strip;
mod style;
mod table;
pub(crate) mod text_table;
mod zoomed;

use super::{details, store};
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::Event;
use crate::session::RequestRecord;
use crate::sim::cluster::event::{Fact, Outcome};
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::layout::{
    Layout, WIDTH_FOR_STORE_TABLE, below_heading, split_left, split_top,
};
use crate::tui::state::{Pane, Ui};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};
use crate::tui::toolkit::{edges, logo};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View, newest_or, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
pub(crate) use style::TableKind;
use style::{TableStyle, WIDTH_FOR_TITLES};
use table::Table;
use zoomed::ZoomedLogs;

pub const PANE: PaneRow = PaneRow {
    name: "Servers and logs",
    // The table has three titles.
    draw_with_heading: Some(draw_panes),
    title: |view, width| {
        let table = Table::new(view, TableKind::Panes, Rect { width, ..Rect::ZERO });
        let says =
            log_heading::top_line(view, &table, width.saturating_sub(columns("─ Servers ─")));
        Heading { name: Some("Servers".to_owned()), says, ..Heading::default() }
    },
    rows: extent,
    draw: |view, area, buffer| Table::new(view, TableKind::Panes, area).draw(view, buffer),
    hit,
    go: apply_motion,
    details: |view| if view.ui.selection.is_on_entry() { details::entry(view) } else { None },
    why: |view| match view.chosen_index() {
        Some(index) => {
            Subject::Question(WhyQuestion::NotCommitted(index, Some(view.selected().id())))
        }
        None => (PANE_DEFAULTS.why)(view),
    },
    stays_at_questions: true,
    event: |view| match view.chosen_index() {
        Some(index) => newest_or(view, &|event| {
            event.node == Some(view.selected().id()) && appends_entry(&event.fact, index)
        }),
        None => (PANE_DEFAULTS.event)(view),
    },
    ..PANE_DEFAULTS
};

/// Up and Down select a server. Right enters its log at the newest visible entry; Left and Right then move along it, and
/// Left at the first entry leaves it. Zoomed in, the logs run downwards, so the directions are swapped.
fn apply_motion(ui: &mut Ui, motion: Motion, node_count: usize, extent: Extent) -> bool {
    if is_zoomed(ui) {
        if motion.is_sideways() {
            return move_selection(ui, motion, node_count);
        }
        let enters_log = !ui.selection.is_on_entry() && extent.count > 0;
        if enters_log {
            ui.selection.set_on_entry(true);
        }
        return ui.scroll(motion, extent) || enters_log;
    }
    if !ui.selection.is_on_entry() {
        if !motion.is_sideways() {
            return move_selection(ui, motion, node_count);
        }
        ui.selection.set_on_entry(motion == Motion::Right && extent.count > 0);
        return ui.selection.is_on_entry();
    }
    match motion {
        Motion::Up | Motion::Down => move_selection(ui, motion, node_count),
        Motion::Left if ui.pane_scroll(Pane::Logs).cursor == 0 => {
            ui.selection.set_on_entry(false);
            true
        }
        _ => ui.scroll(motion, extent),
    }
}

/// Selects a different server. Returns whether the selection moved.
fn move_selection(ui: &mut Ui, motion: Motion, node_count: usize) -> bool {
    let mut scroll = Scroll { cursor: ui.selection.server().slot(), top: 0 };
    let has_moved = scroll.go(motion, Extent { count: node_count, page: node_count });
    if !has_moved {
        return false;
    }
    ui.selection.select(NodeId::at_slot(scroll.cursor), node_count)
}

/// Whether an event added the entry at this index to a log.
fn appends_entry(fact: &Fact, index: Index) -> bool {
    match *fact {
        Fact::Node(Event::Appended { first, last, .. } | Event::Taken { first, last, .. }) => {
            (first..=last).contains(&index)
        }
        _ => false,
    }
}

/// The narrowest area in which the start screen draws the logo. In a narrower one, the name is plain text.
const LOGO_WIDTH_MIN: u16 = 28;

fn is_zoomed(ui: &Ui) -> bool {
    ui.display.is_zoomed() && ui.pane_in_use() == Pane::Logs
}

fn extent(view: &View<'_>, area: Rect) -> Extent {
    if is_zoomed(view.ui) {
        return zoomed::extent(view, area);
    }
    let style = TableStyle::new(view, TableKind::Panes, area);
    outline::extent(view, style.logs_width(), style.shape)
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    if let Some(logs) = given::shown(view) {
        given::hit(view, logs, area, position)
    } else if is_zoomed(view.ui) {
        ZoomedLogs::new(view, area).hit(view, position)
    } else {
        Table::new(view, TableKind::Panes, area).hit(position)
    }
}

/// True if the cursor is on an entry. Also true if the Logs title is too narrow for the caption and the client line is
/// not needed: it is empty, or has only finished writes during a consistency check.
fn caption_replaces_client_line(view: &View<'_>, width: u16) -> bool {
    let is_entry_selected = view.ui.selection.is_on_entry() && view.shows().viewpoint.is_none();
    let can_be_hidden = |record: &&RequestRecord| {
        view.repair_checks().is_some()
            && matches!(record.outcome, Some((Outcome::Ok | Outcome::Unknown(_), _)))
    };
    is_entry_selected
        || ((WIDTH_FOR_TITLES..WIDTH_FOR_STORE_TABLE).contains(&width)
            && view.recent_requests().iter().all(can_be_hidden))
}

/// Draws the panes with their titles into `area`, and the line below them if there is one.
fn draw_panes(view: &View<'_>, layout: &Layout, area: Rect, is_focused: bool, buffer: &mut Buffer) {
    let (title_line, inner) = split_top(area, 1);
    if let Some(logs) = given::shown(view) {
        Heading::default().draw("Your logs", is_focused, view.theme, area, buffer);
        given::draw(view, logs, inner, buffer);
        return;
    }
    if is_zoomed(view.ui) {
        let text = if view.ui.selection.is_on_entry() && view.shows().viewpoint.is_none() {
            words::selected_entry_text(view, area.width.saturating_sub(columns("─ Logs ─  ─")))
        } else {
            "Up and Down scroll, z returns".to_owned()
        };
        Heading::counting(view.theme, text).draw("Logs", is_focused, view.theme, area, buffer);
        ZoomedLogs::new(view, inner).draw(view, buffer);
        return;
    }
    let table = Table::new(view, TableKind::Panes, inner);
    table.draw(view, buffer);
    let line_below = layout.client_line();
    let has_deleted_entries =
        line_below.is_some_and(|line| deleted::draw_below_table(view, &table, line, buffer));
    let line_below = line_below.filter(|_| !has_deleted_entries);
    let caption_line = line_below.filter(|_| caption_replaces_client_line(view, area.width));
    log_heading::draw_titles(view, &table, is_focused, title_line, caption_line, buffer);
    draw_edges(view, &table, area, buffer);
    if let Some(line) = line_below.filter(|_| caption_line.is_none()) {
        let listed_requests = store::requests::listed(view, layout.inner(Pane::Store));
        clients::draw(view, &listed_requests, line, buffer);
    }
    if view.is_start() && view.last_index() == Index::ZERO {
        let [_, logs, _] = table.split(below_heading(inner));
        draw_logo(view, split_left(logs, 1).1, buffer);
    }
}

/// Draws the vertical line between the Servers and Logs panes, and the junctions of both vertical lines with the title
/// row.
fn draw_edges(view: &View<'_>, table: &Table<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let [_, logs, store] = table.split(area);
    for y in below_heading(area).rows().map(|row| row.y) {
        buffer[(logs.x - 1, y)].set_char(theme.signs.upright).set_style(theme.rule());
    }
    // In a narrow window, a caption or a title may occupy a junction's cell, and must not be overwritten.
    let has_rule = |x, buffer: &Buffer| buffer[(x, area.y)].symbol().starts_with(theme.signs.rules);
    let mut joints = Vec::new();
    if has_rule(logs.x, buffer) && has_rule(logs.x - 2, buffer) {
        joints.push((logs.x - 1, edges::top_junction(theme)));
    }
    if !store.is_empty() && has_rule(store.x, buffer) {
        joints.extend([(store.x - 1, theme.signs.rules[0]), (store.x, edges::top_junction(theme))]);
    }
    for (x, symbol) in joints {
        buffer[(x, area.y)].set_char(symbol).set_style(theme.rule());
    }
}

/// Draws the table without titles, below a line for its caption. Returns whether deleted entries have taken `line_below`.
pub(crate) fn draw_untitled(
    view: &View<'_>,
    kind: TableKind,
    area: Rect,
    line_below: Rect,
    buffer: &mut Buffer,
) -> bool {
    let table = Table::new(view, kind, below_heading(area));
    Pen::on(buffer, area, 0, view.theme).line(&log_heading::top_line(view, &table, area.width));
    table.draw(view, buffer);
    deleted::draw_below_table(view, &table, line_below, buffer)
}

/// Whether the table in `area` has no room for a conflict's commands, so that the screen should offer the zoom.
pub(crate) fn offers_zoom(view: &View<'_>, kind: TableKind, area: Rect) -> bool {
    outline::conflict(view).is_some() && Table::new(view, kind, area).offers_zoom(view)
}

/// Draws the program's name where the logs will be.
fn draw_logo(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let tagline = "See Raft think.";
    let top_margin = area.height.saturating_sub(logo::HEIGHT + 1) / 2;
    let (_, area) = split_top(area, top_margin);
    let (_, area) = split_left(area, area.width.saturating_sub(LOGO_WIDTH_MIN) / 2);
    if area.height <= logo::HEIGHT || area.width < LOGO_WIDTH_MIN || theme.is_ascii() {
        Pen::on(buffer, area, 1, theme).text("granary", theme.loud().bold());
        if columns(tagline) <= area.width {
            Pen::on(buffer, area, 2, theme).text(tagline, theme.label());
        }
        return;
    }
    logo::draw_name(theme.loud(), theme, area, buffer);
    Pen::on(buffer, area, logo::HEIGHT, theme).text(tagline, theme.label());
}
