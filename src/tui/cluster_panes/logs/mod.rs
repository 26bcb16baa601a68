//! The rows of the servers, with the status line above them and the client's line below. [`fit`] places all three.
//!
//! [`zoomed`] lists the logs downwards, with every command in full. [`given`] draws logs that the user has typed. [`slide`]
//! and [`text_table`] turn a picture into a figure and into words.

pub(crate) mod given;
mod role;
pub(crate) mod slide;
pub(crate) mod text_table;
mod zoomed;

use super::{details, messages, store};
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::Event;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::{Fact, Outcome};
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::layout::{Layout, below_heading, split_left, split_top};
use crate::tui::state::{Pane, Ui};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::logo;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::picture::placed::{Part, Placed, PlacedEntry};
use crate::tui::toolkit::picture::{
    ClientRequest, Compared, Comparison, Content, Picture, RequestState, fit, paint,
};
use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};
use crate::tui::view_model::entry_text::content_text;
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::picture::Scope;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View, newest_or, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use zoomed::ZoomedLogs;

pub const PANE: PaneRow = PaneRow {
    name: "Servers and logs",
    // The headings of the columns take the place of a title.
    draw_with_heading: Some(draw),
    rows: extent,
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

/// The entries by which a page key moves the cursor.
const ENTRIES_PER_PAGE: usize = 8;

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
    let page =
        if is_zoomed(view.ui) { area.height.saturating_sub(1).into() } else { ENTRIES_PER_PAGE };
    Extent { count: usize::try_from(view.last_index().0).unwrap_or(usize::MAX), page }
}

/// The rows as they are on the screen. `None` if the logs are zoomed, or not shown.
pub fn placed_rows(view: &View<'_>, layout: &Layout) -> Option<Placed> {
    let area = layout.place(Pane::Logs).filter(|_| !is_zoomed(view.ui))?.area;
    Some(match given::shown(view) {
        Some(logs) => view.place_rows(&given::picture_for_answers(view, logs), area),
        None => view.place_rows(&view.window_picture(), area),
    })
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let Some(rows) = placed_rows(view, view.frame.layout()) else {
        return ZoomedLogs::new(view, area).hit(view, position);
    };
    match rows.part_at(position) {
        Some(Part::Message(number)) => return messages::row_of(view, number).map(Target::Message),
        Some(Part::Remark(server)) => return Some(Target::Server(server)),
        _ => {}
    }
    let entry = rows.entries.iter().find(|entry| entry.area.contains(position));
    if let Some(entry) = entry.filter(|_| given::shown(view).is_none()) {
        return Some(Target::Entry(entry.server, *entry.indexes.end()));
    }
    // The lines below a row belong to it.
    let (server, _) = rows.names().filter(|(_, name)| name.y <= position.y).last()?;
    Some(Target::Server(server))
}

/// Draws the status line for a frame that does not show the rows of the run.
pub(crate) fn draw_status_alone(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    let picture = view.picture(Scope::newest(0, 0));
    draw_status(view, &picture, &Placed::default(), layout, buffer);
}

fn draw_status(
    view: &View<'_>,
    picture: &Picture<'_>,
    rows: &Placed,
    layout: &Layout,
    buffer: &mut Buffer,
) {
    paint(&fit::status_line(picture, rows, view.theme, layout.header), view.theme, buffer);
}

fn draw(view: &View<'_>, layout: &Layout, area: Rect, is_focused: bool, buffer: &mut Buffer) {
    if is_zoomed(view.ui) {
        draw_status_alone(view, layout, buffer);
        let text = if view.ui.selection.is_on_entry() && view.shows().viewpoint.is_none() {
            words::selected_entry_text(view, area.width.saturating_sub(columns("─ Logs ─  ─")))
        } else {
            "Up and Down scroll, z returns".to_owned()
        };
        Heading::counting(view.theme, text).draw("Logs", is_focused, view.theme, area, buffer);
        ZoomedLogs::new(view, below_heading(area)).draw(view, buffer);
        return;
    }
    if let Some(logs) = given::shown(view) {
        let picture = given::picture_for_answers(view, logs);
        let rows = view.place_rows(&picture, area);
        paint(&rows, view.theme, buffer);
        draw_status(view, &view.picture(Scope::newest(0, 0)), &rows, layout, buffer);
        return;
    }
    let mut picture = view.window_picture();
    let rows = view.place_rows(&picture, area);
    paint(&rows, view.theme, buffer);
    draw_status(view, &picture, &rows, layout, buffer);
    let listed = store::requests::listed(view, layout.inner(Pane::Store));
    picture.requests.retain(|request| !listed.contains(&request.id));
    draw_client_line(view, &picture, layout.client_line, buffer);
    if view.is_start() && view.last_index() == Index::ZERO {
        draw_logo(view, split_left(below_heading(area), rows.logs_x + 1 - area.x).1, buffer);
    }
}

/// Shows the entry under the cursor. Otherwise it shows a comparison or the requests, whichever matters more.
fn draw_client_line(view: &View<'_>, picture: &Picture<'_>, area: Rect, buffer: &mut Buffer) {
    let width = area.width.saturating_sub(2);
    let is_finished = |request: &ClientRequest<'_>| matches!(request.state, RequestState::Answered(answer) if matches!(answer.outcome, Outcome::Ok | Outcome::Unknown(_)));
    // A page explains its own checks, and may be about a request.
    let is_unexplained = |it: &Comparison| {
        matches!(it.compared, Compared::Append { is_reported: false, .. })
            && !view.shows().has_own_pages
            && !picture.requests.iter().any(|it| matches!(it.state, RequestState::Waiting(_)))
    };
    let caption = if view.ui.selection.is_on_entry() && view.shows().explanations {
        Some(words::selected_entry_text(view, width))
    } else {
        let comparison = picture
            .comparison
            .as_ref()
            .filter(|it| is_unexplained(it) || picture.requests.iter().all(is_finished));
        comparison.map(|it| it.caption(view.theme, width))
    };
    if let Some(caption) = caption {
        Pen::on(buffer, area, 0, view.theme).skip(1).text(&caption, view.theme.loud());
    } else if !picture.requests.is_empty() {
        paint(&view.place_client_line(picture, area), view.theme, buffer);
    }
}

/// Whether the rows have no room for a conflict's commands, so that the screen should offer the zoom.
pub(crate) fn offers_zoom(view: &View<'_>) -> bool {
    let shows = view.shows();
    let key = view.keymap.key(BindingId::Zoom);
    let is_allowed = shows.zoom_hints
        && shows.majority
        && shows.conflict_marks
        && view.ui.delivery.receiver().is_none();
    let Some(conflict) = is_allowed.then(|| zoomed::conflict(view)).flatten() else { return false };
    let Some(rows) = placed_rows(view, view.frame.layout()) else { return false };
    let is_abridged = |node: NodeView<'_>| {
        // No row shows more entries than it has columns.
        let mut entries = node
            .log()
            .iter_from(node.log().first_index().max(*conflict.start()))
            .take(rows.area.width.into());
        entries.any(|entry| {
            let content = view.content(entry);
            let text = content_text(&content, view.shortener(), rows.area.width);
            let shows_it = |it: &PlacedEntry| {
                it.server == node.id()
                    && it.indexes.contains(&entry.index)
                    && it.text.starts_with(&text)
            };
            !matches!(content, Content::Noop | Content::Blank) && !rows.entries.iter().any(shows_it)
        })
    };
    view.seen_nodes().any(is_abridged)
        && matches!(keymap::meaning(key, view), Some(Ok((row, _))) if row.is(BindingId::Zoom))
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
