//! The presenter view's text. It stands in the place of the Now pane, below the same rows as in the ordinary window.
//!
//! This view is for a projector and a large terminal font, so it has no keys and no older events.

mod code_spans;
pub(crate) mod legend;
pub(crate) mod slide;
mod text;

use super::bars::footer;
use super::reading_column::{nonblank_count, page_lines, presenter_lines, vote_lines};
use crate::session::Page;
use crate::session::slide_show::PageCounter;
use crate::tui::cluster_panes::now::offers::ZOOM_LABEL;
use crate::tui::cluster_panes::{logs, members, now};
use crate::tui::features::alarm;
use crate::tui::state::Pane;
use crate::tui::state::layout::{Layout, below_heading};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::sheet::SheetRow;
use crate::tui::view_model::{View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};
use ratatui::text::Line;
use text::{fit_lines, text_lines};

/// The least height of the text, including its heading.
const HEIGHT_MIN: u16 = 9;
/// The height for a play's pages in a column of at least [`WIDTH_AMPLE`]. Only an unusually long page needs more, and moves the
/// rows.
const HEIGHT_FOR_PAGES: u16 = 10;
const WIDTH_AMPLE: u16 = 66;
/// The height for pages in a narrower column, a step's report, the ring or a change of members.
const HEIGHT_TALL: u16 = 14;

/// The lines that the text should get in a column of this width, including its heading.
pub(super) fn height(view: &View<'_>, width: u16) -> u16 {
    let usual = if view.ui.display.is_tight() || view.diagram() == Some(Pane::Ring) {
        HEIGHT_TALL
    } else if view.shows().has_own_pages {
        if width >= WIDTH_AMPLE { HEIGHT_FOR_PAGES } else { HEIGHT_TALL }
    } else if view.cluster.has_changed_members() {
        HEIGHT_TALL
    } else {
        HEIGHT_MIN
    };
    usual.max(page_height(view, width))
}

/// The least lines that the open text or question needs in a column of this width, including its heading. A task does not
/// count, because it cannot be solved without the picture.
pub(super) fn page_height(view: &View<'_>, width: u16) -> u16 {
    if !matches!(view.simulation.page(), Some(Page::Text(_) | Page::Question(_))) {
        return 0;
    }
    let area = inside_margins(Rect::new(0, 0, width, HEIGHT_TALL));
    let shortest = vote_lines(view, area).last().unwrap_or_else(|| page_lines(view, area));
    1 + cells(nonblank_count(&shortest))
}

fn inside_margins(column: Rect) -> Rect {
    below_heading(column).inner(Margin::new(1, 0))
}

/// Draws the text with its heading into the reading area, and the keys that lead to a repair into the footer.
pub(super) fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    let Some(column) = layout.reading_area else { return };
    draw_heading(view, column, buffer);
    let (members, area) = split_members(view, column);
    let top = inside_margins(column);
    for (row, line) in (0..).zip(members) {
        Pen::on(buffer, top, row, view.theme).line(&line);
    }
    for (row, line) in (0..area.height).zip(fit_lines(lines(view, area), area.height)) {
        Pen::on(buffer, area, row, view.theme).line(&line);
    }
    if !footer::has_message(view)
        && !view.is_typing()
        && !view.ui.alarm.is_open()
        && let Some(offers) = now::summary::presenter_offers(view, layout.footer.width - 1)
    {
        Pen::on(buffer, layout.footer, 0, view.theme).skip(1).line(&offers);
    }
}

/// Returns the lines about a change of members, and the area that they leave for the text. A page has priority.
fn split_members(view: &View<'_>, column: Rect) -> (Vec<Line<'static>>, Rect) {
    let area = inside_margins(column);
    let Some(shown) = view.change_in_picture().filter(|_| view.shows().majority) else {
        return (Vec::new(), area);
    };
    let mut rows = vec![SheetRow::Bold(words::capitalized(&shown.title()))];
    rows.extend(members::rows(view, &shown));
    // A page takes the place of the status, which is the last row.
    rows.truncate(rows.len() - usize::from(view.shows().has_own_pages));
    let lines = presenter_lines(view, rows, area);
    let height = cells(lines.len()) + 1;
    if height + page_height(view, column.width) > column.height
        && view.ui.display.medium().slide().is_none()
    {
        return (Vec::new(), area);
    }
    (lines, Rect { y: area.y + height, height: area.height.saturating_sub(height), ..area })
}

fn lines(view: &View<'_>, area: Rect) -> Vec<Line<'static>> {
    match view.ui.display.medium().slide() {
        Some(page) => slide::lines(view, page, area),
        None => match alarm::draw::presenter_rows(view) {
            Some(rows) => presenter_lines(view, rows, area),
            None => text_lines(view, area),
        },
    }
}

/// Draws the heading: a lecture's chapter or `Now`, with the position in the play on the right.
fn draw_heading(view: &View<'_>, column: Rect, buffer: &mut Buffer) {
    let mut notes = Vec::new();
    if view.simulation.page() == Some(Page::Introduction) && view.ui.display.medium().has_keys() {
        notes.push("n: next".to_owned());
    }
    if logs::offers_zoom(view) {
        notes.push(format!("[{}] {ZOOM_LABEL}", view.keymap.key_name(BindingId::Zoom)));
    }
    notes.extend(page_counter(view).map(|counter| counter.to_string()));
    notes.extend(lecture_clock(view));
    let notes = notes.join("  ");
    let width = column.width.saturating_sub(columns(&notes) + columns("─  ─  ─"));
    let chapter = view.simulation.narrator().chapter();
    let names = view.simulation.play().zip(chapter).into_iter().flat_map(|((play, _), chapter)| {
        [format!("{}: {}", play.name, chapter.title), chapter.title.to_owned()]
    });
    let name = words::first_that_fits(names.chain(["Now".to_owned()]), width);
    let is_focused = false;
    Heading::counting(view.theme, notes).draw(&name, is_focused, view.theme, column, buffer);
}

/// The number of this page or slide, and how many pages there are.
fn page_counter(view: &View<'_>) -> Option<PageCounter> {
    match view.ui.display.medium().slide() {
        Some(slide) => slide.counter.clone(),
        None => view
            .simulation
            .pages()
            .counts()
            .map(|texts| PageCounter { number: texts.told.to_string(), page_count: texts.all }),
    }
}

/// Elapsed time and the current chapter's planned slot: `21 min, plan 17-22`. The audience sees it too, so it does not
/// flag an overrun.
fn lecture_clock(view: &View<'_>) -> Option<String> {
    let minute = view.frame.minute().filter(|_| view.preferences.shows_lecture_time)?;
    let chapter = view.simulation.narrator().chapter()?;
    let until = chapter.until.map_or(String::new(), |until| until.to_string());
    Some(format!("{minute} min, plan {}-{until}", chapter.minute))
}
