//! The table of all panes. This module uses it to draw them, and to find the target of a click.

use super::bars::{footer, status_line};
use super::{presenter, reading_column};

use crate::tui::cluster_panes::{
    details, logs, messages, now, ring, server, states, store, time, variables,
};
use crate::tui::features::{
    alarm, branches, help, lesson, lesson_list, menu, role_play, rules, what_if,
};
use crate::tui::state::layout::{Layout, PanePlace, below_heading};
use crate::tui::state::{Pane, Ui};
use crate::tui::toolkit::edges;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::pen::wipe;
use crate::tui::view_model::sheet::{self, Sheet};
use crate::tui::view_model::{PaneRow, Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

use strum::EnumCount;

/// Every pane, in the order of [`Pane`].
pub static PANES: [PaneRow; Pane::COUNT] = [
    logs::PANE,
    messages::PANE,
    time::PANE,
    states::PANE,
    now::PANE,
    server::PANE,
    store::PANE,
    ring::PANE,
    variables::PANE,
    lesson::draw::PANE,
    role_play::draw::PANE,
    what_if::draw::PANE,
    alarm::draw::PANE,
    details::DETAILS,
    lesson_list::draw::PANE,
    alarm::invariant_list::PANE,
    rules::draw::PANE,
    branches::draw::PANE,
    help::draw::PANE,
    menu::draw::PANE,
];

// A pane finds its row by position, so a table that is out of order must not compile.
const _: () = {
    let mut position = 0;
    while position < PANES.len() {
        assert!(PANES[position].pane as usize == position, "PANES must be in the order of Pane");
        position += 1;
    }
};

impl Pane {
    pub(crate) fn row(self) -> &'static PaneRow {
        &PANES[self as usize]
    }

    pub(crate) fn name(self) -> &'static str {
        self.row().name
    }
}

/// Draws the status line, the fixed panes with their headings, and the reading column.
pub(crate) fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    // If the Logs pane is shown, it draws the status line itself, because that line explains the marks in its rows.
    if layout.place(Pane::Logs).is_none() {
        logs::draw_status_alone(view, layout, buffer);
    }
    for pane_place in &layout.places {
        draw_fixed_pane(view, layout, pane_place, buffer);
    }
    match layout.reading_area {
        Some(_) if has_presenter_text(view, layout) => presenter::draw(view, layout, buffer),
        Some(area) => draw_reading_column(view, area, buffer),
        None => {}
    }
    draw_edges(view, layout, buffer);
}

fn has_presenter_text(view: &View<'_>, layout: &Layout) -> bool {
    view.shows_presenter(layout) && view.ui.shown_answers().is_none()
}

fn draw_edges(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    let mut areas: Vec<_> =
        layout.places.iter().map(|placed| placed.area).chain(layout.reading_area).collect();
    if view.ui.prompt.get().is_some_and(|prompt| !prompt.candidates().is_empty()) {
        areas.retain(|area| !area.intersects(layout.completions));
        areas.push(layout.completions);
        wipe(layout.completions, buffer);
    }
    edges::draw(&areas, view.theme, buffer);
}

fn draw_fixed_pane(view: &View<'_>, layout: &Layout, pane_place: &PanePlace, buffer: &mut Buffer) {
    let row = pane_place.pane.row();
    if let Some(notice) = placeholder(view, pane_place.pane) {
        let heading = Heading::counting(view.theme, notice);
        let is_focused = false;
        heading.draw(row.name, is_focused, view.theme, pane_place.area, buffer);
        return;
    }
    let is_focused = shows_focus(view.ui, pane_place.pane);
    if let Some(draw) = row.draw_with_heading {
        draw(view, layout, pane_place.area, is_focused, buffer);
        return;
    }
    let heading = (row.title)(view, pane_place.area.width);
    heading.draw(row.name, is_focused, view.theme, pane_place.area, buffer);
    (row.draw)(view, pane_place.inner(), buffer);
}

/// What the heading of a fixed pane says while a question hides the pane's contents.
fn placeholder(view: &View<'_>, pane: Pane) -> Option<&'static str> {
    view.shows().placeholder().filter(|_| pane.is_fixed() && !pane.row().stays_at_questions)
}

/// Whether the heading of a fixed pane is drawn as focused.
fn shows_focus(ui: &Ui, pane: Pane) -> bool {
    // The selected server has its own marker, so the heading shows the focus only while the cursor is on an entry.
    if pane == Pane::Logs && !ui.selection.is_on_entry() {
        return false;
    }
    if ui.delivery.receiver().is_some() {
        return pane == Pane::Messages;
    }
    let receives_keys = matches!(ui.top_pane(), None | Some(Pane::Text)) && !ui.is_on_text();
    ui.selection.focused_pane() == pane && receives_keys
}

fn draw_reading_column(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let Some(pane) = view.ui.top_pane() else {
        sheet::draw(&reading_column::unasked(view), view, area, buffer);
        return;
    };
    let row = pane.row();
    if let Some(sheet) = row.sheet {
        sheet::draw(&sheet(view), view, area, buffer);
    } else {
        let heading = (row.title)(view, area.width);
        let is_focused = true;
        heading.draw(row.name, is_focused, view.theme, area, buffer);
        (row.draw)(view, below_heading(area), buffer);
    }
}

/// The cell of the marker beside the selected row, in the pane that gets the keys. `frame` must be drawn from `view`.
pub(crate) fn selected_row(view: &View<'_>, layout: &Layout, frame: &Buffer) -> Option<Position> {
    if has_presenter_text(view, layout) || view.is_typing() || view.ui.is_on_text() {
        return None;
    }
    let (pane, area) = match view.ui.top_pane() {
        None | Some(Pane::Text) => {
            (view.ui.selection.focused_pane(), layout.inner(view.ui.selection.focused_pane()))
        }
        Some(pane) => (pane, below_heading(layout.reading_area?)),
    };
    if pane == Pane::Logs
        && let Some(rows) = logs::placed_rows(view, layout)
    {
        return rows.marker;
    }
    let markers = || view.theme.selection_markers(frame, area);
    // The marker is at the left edge, unless a list has several columns.
    let at_edge = markers().find(|marker| marker.x == area.x);
    let row = Target::Row(view.ui.pane_scroll(pane).cursor);
    at_edge
        .or_else(|| markers().find(|marker| pane.row().target_at(view, area, *marker) == Some(row)))
}

/// Whether the status line or a prompt's completions hide the panes at a cell.
pub(crate) fn is_covered(view: &View<'_>, layout: &Layout, position: Position) -> bool {
    let has_completions = view.ui.prompt.get().is_some_and(|it| !it.candidates().is_empty());
    position.y + status_line::extra_height(view, layout.footer.width) >= layout.footer.y
        || (has_completions && layout.completions.contains(position))
}

/// The keys that a click presses, in the footer or in a pane.
pub(crate) fn keys_at(view: &View<'_>, layout: &Layout, position: Position) -> Vec<Key> {
    // An open prompt would take the keys of the panes for text.
    if view.is_typing() || is_covered(view, layout, position) {
        return footer::keys_at(view, layout, position);
    }
    if let Some((sheet, area)) = sheet_at(view, layout, position) {
        return Vec::from_iter(sheet.key_at(view, area, position));
    }
    let shown = layout.pane_at(position).filter(|it| placeholder(view, it.pane).is_none());
    shown.and_then(|it| (it.pane.row().keys_at)(view, layout, position)).unwrap_or_default()
}

/// The sheet in the reading column and its area, if that has this cell.
pub(crate) fn sheet_at(
    view: &View<'_>,
    layout: &Layout,
    position: Position,
) -> Option<(Sheet, Rect)> {
    let area = below_heading(layout.reading_area?);

    if !area.contains(position)
        || has_presenter_text(view, layout)
        || is_covered(view, layout, position)
    {
        return None;
    }
    let sheet = match view.ui.top_pane() {
        Some(pane) => (pane.row().sheet?)(view),
        None => reading_column::unasked(view),
    };
    Some((sheet, area))
}

/// The pane at a cell of the screen, and the target of a click there.
pub(crate) fn hit(
    view: &View<'_>,
    layout: &Layout,
    position: Position,
) -> Option<(Pane, Option<Target>)> {
    if is_covered(view, layout, position) {
        return None;
    }
    let (pane, inner) = match layout.reading_area {
        Some(area) if area.contains(position) => {
            (view.ui.top_pane().filter(|_| !has_presenter_text(view, layout))?, below_heading(area))
        }
        _ => {
            let pane_place = layout
                .pane_at(position)
                .filter(|it| it.pane.can_have_focus() || it.pane == Pane::Ring)?;
            (pane_place.pane, pane_place.inner())
        }
    };
    let is_shown = inner.contains(position) && placeholder(view, pane).is_none();
    let target = if is_shown { pane.row().target_at(view, inner, position) } else { None };
    Some((pane, target))
}
