//! The rows of the servers, with the status line above them and the client's line below. [`fit`] places all three.
//!
//! [`zoomed`] lists the logs downwards, with every command in full. [`given`] draws logs that the user has typed. [`slide`]
//! and [`text_table`] turn a picture into a figure and into words.

mod client_line;
mod cursor;
pub(crate) mod given;
mod role;
pub(crate) mod slide;
pub(crate) mod text_table;
mod zoomed;

use super::{details, messages, store};
use crate::raft::ids::Index;
use crate::raft::node::Event;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::layout::{Layout, below_heading, split_left, split_top};
use crate::tui::state::{Pane, Ui};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::logo;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::picture::placed::{Part, Placed, PlacedEntry};
use crate::tui::toolkit::picture::{Content, Picture, fit, paint};
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::entry_status::selected_entry_text;
use crate::tui::view_model::entry_text::content_text;
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::picture::Scope;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View, newest_or};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use zoomed::ZoomedLogs;

pub const PANE: PaneRow = PaneRow {
    name: "Servers and logs",
    // The headings of the columns take the place of a title.
    draw_with_heading: Some(draw),
    rows: extent,
    hit,
    go: cursor::go,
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
        None => place_run(view, &view.window_picture(), area),
    })
}

fn place_run(view: &View<'_>, picture: &Picture<'_>, area: Rect) -> Placed {
    let mut rows = view.place_rows(picture, area);
    if let Some(caption) = client_line::displaced_caption(view, picture, area.width) {
        rows.add_caption(caption);
    }
    rows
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
            selected_entry_text(view, area.width.saturating_sub(columns("─ Logs ─  ─")))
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
    let rows = place_run(view, &picture, area);
    paint(&rows, view.theme, buffer);
    draw_status(view, &picture, &rows, layout, buffer);
    let listed = store::requests::listed(view, layout.inner(Pane::Store));
    picture.requests.retain(|request| !listed.contains(&request.id));
    if rows.labels.iter().any(|label| label.part == Part::Caption) {
        picture.comparison = None;
    }
    client_line::draw(view, &picture, layout.client_line, buffer);
    if view.is_start() && view.last_index() == Index::ZERO {
        draw_logo(view, split_left(below_heading(area), rows.logs_x + 1 - area.x).1, buffer);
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
