//! Presenter view, for a projector and a large terminal font: a headline, one picture and one text.
//!
//! The picture is the [`Scene`]: the ring for an election, two logs for a repair, the voters for a change of members, or
//! an overview. The overview does not shift between a play's texts, because space for the longest log is reserved from the start. Zoomed in, the view has
//! only the logs.

mod code_spans;
mod headline;
pub(crate) mod legend;
mod members;
pub(crate) mod slide;
mod text;

use super::bars::footer;
use super::panes;
use super::reading_column::{page_lines, presenter_lines};
use crate::session::Page;
use crate::session::slide_show::SlideKind;
use crate::tui::cluster_panes::logs::{self, TableKind, clients};
use crate::tui::cluster_panes::{network, now, store};
use crate::tui::features::alarm;
use crate::tui::state::layout::{BAND_HEIGHT, Layout, split_left, split_top};
use crate::tui::state::{ElectionAreas, Pane, Scene};
use crate::tui::toolkit::pen::{Pen, cells, wipe};
use crate::tui::view_model::{View, words};
use headline::draw_headline;
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};
use ratatui::text::Line;
use text::{fit_lines, text_lines};

/// The network's width if the normal layout has no network.
const NETWORK_WIDTH: u16 = 22;
/// The least area and width that the network leaves for the text, so that a question fits with its choices.
const TEXT_CELLS_MIN: u16 = 520;
const TEXT_WIDTH_MIN: u16 = 44;
/// The least width of a text below the store's band, which then has room for three keys such as `city=paris`.
const TEXT_WIDTH_MIN_WITH_BAND: u16 = 47;
/// From this width on, the text has a left margin of two columns instead of one.
const WIDTH_FOR_MARGIN: u16 = 80;
/// The height that the network and the text must have before servers get further rows.
const BOTTOM_HEIGHT_AMPLE: u16 = 20;
/// The height that the picture of the members leaves for the text, and the least that a page gets if the logs are shown too.
const MEMBERS_TEXT_HEIGHT: u16 = 8;
const PAGE_HEIGHT_MIN: u16 = 5;
/// Width of the keys and their values on five servers.
const STORE_WIDTH: u16 = 38;

/// The number of servers, as a height.
fn server_count(view: &View<'_>) -> u16 {
    u16::try_from(view.server_rows()).unwrap_or(u16::MAX / 4)
}

fn logs_height(view: &View<'_>, layout: &Layout) -> u16 {
    // The caption and the row of indexes come above the servers.
    let height = |lines_per_server: u16| 2 + server_count(view) * lines_per_server;
    let heights = (2..=layout.class.lines_per_server_max()).map(height);
    heights.filter(|it| it + BOTTOM_HEIGHT_AMPLE < layout.footer.y).max().unwrap_or(height(1))
}

/// Whether the headline offers the zoomed logs, because a conflict's commands do not fit.
pub(crate) fn offers_zoom(view: &View<'_>, layout: &Layout) -> bool {
    let table = Rect { height: logs_height(view, layout) - 1, ..layout.area };
    match view.frame.scene() {
        Some(Scene::Overview) => logs::offers_zoom(view, TableKind::Presenter, table),
        Some(Scene::Repair) => {
            logs::offers_zoom(view, TableKind::Repair, logs::repair::table_area(table))
        }
        Some(Scene::Election | Scene::Members) | None => false,
    }
}

/// The area of a frame's text, and whether its headline was cut.
#[derive(Default)]
pub(crate) struct Drawn {
    /// Empty if the frame has no text.
    text_area: Rect,
    is_headline_cut: bool,
}

/// Draws the whole window except for the footer.
pub(crate) fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) -> Drawn {
    if view.ui.shown_answers().is_some() {
        panes::draw(view, layout, buffer);
        return Drawn::default();
    }
    let area = Rect { height: layout.area.height - layout.footer.height, ..layout.area };
    if view.shows_only_logs() {
        logs::draw_untitled(view, TableKind::LogsOnly, area, Rect::ZERO, buffer);
        return Drawn::default();
    }
    let (headline, rest) = split_top(area, 1);
    let is_headline_cut = !draw_headline(view, offers_zoom(view, layout), headline, buffer);
    let text_area = match view.frame.scene() {
        _ if view.ui.display.is_zoomed() => {
            panes::draw(view, layout, buffer);
            Rect::ZERO
        }
        Some(Scene::Election) => {
            let ElectionAreas { ring, text } = ElectionAreas::of(layout);
            (network::PANE.draw)(view, ring, buffer);
            draw_scene_text(view, layout, text, buffer)
        }
        Some(Scene::Repair) => {
            let height = logs::repair::draw(view, rest, buffer);
            if !footer::has_message(view, area.width) {
                draw_offers(view, layout.footer, buffer);
            }
            draw_scene_text(view, layout, split_top(rest, height).1, buffer)
        }
        Some(Scene::Members) => draw_members(view, layout, rest, buffer),
        Some(Scene::Overview) | None => draw_overview(view, layout, rest, buffer),
    };
    if let Some(list) = view.list_beside_ring(layout) {
        wipe(list, buffer);
        network::messages::draw_beside_ring(view, Line::default(), list, buffer);
    }
    Drawn { text_area, is_headline_cut }
}

fn fitted_text(view: &View<'_>, area: Rect) -> Vec<Line<'static>> {
    let lines = match view.ui.display.medium().slide() {
        Some(page) => slide::lines(view, page, area),
        None => match alarm::draw::presenter_rows(view) {
            Some(rows) => presenter_lines(view, rows, area),
            None => text_lines(view, area),
        },
    };
    fit_lines(lines, area.height)
}

/// The part of a text's area that is above the list of messages, if there is one.
fn above_list(view: &View<'_>, layout: &Layout, text: Rect) -> Rect {
    let list = view.list_beside_ring(layout);
    list.map_or(text, |list| Rect { height: list.y.saturating_sub(text.y), ..text })
}

/// Draws the text beside the ring or below the logs, and returns its area. While a line is typed, its completions take
/// precedence.
fn draw_scene_text(view: &View<'_>, layout: &Layout, area: Rect, buffer: &mut Buffer) -> Rect {
    if let Some(prompt) = view.ui.prompt.get() {
        if !prompt.candidates().is_empty() {
            wipe(layout.completions, buffer);
        }
        return Rect::ZERO;
    }
    let area = make_room_for_question(view, layout, area.inner(Margin::new(1, 0)), buffer);
    let area = above_list(view, layout, area);
    for (row, line) in (0..area.height).zip(fitted_text(view, area)) {
        Pen::on(buffer, area, row, view.theme).line(&line);
    }
    area
}

/// Draws the scene for a change of members, and returns the text's area. A play's pages refer to the logs, so there the
/// logs take the place of the picture's status.
fn draw_members(view: &View<'_>, layout: &Layout, area: Rect, buffer: &mut Buffer) -> Rect {
    let Some(shown) = view.change_in_picture() else {
        return draw_overview(view, layout, area, buffer);
    };
    let has_pages = view.shows().has_own_pages;
    let (logs_area, below) = split_top(area, 2 + server_count(view));
    let (client_line, below) = split_top(below, 1);
    let (_, text) = split_top(below, members::height_min(&shown));
    let has_logs = has_pages
        && text.height >= PAGE_HEIGHT_MIN
        && !is_page_too_long(view, text.inner(Margin::new(1, 0)));
    if has_logs && !logs::draw_untitled(view, TableKind::Presenter, logs_area, client_line, buffer)
    {
        clients::draw(view, &[], client_line, buffer);
    }
    let area = if has_logs { below } else { area };
    let picture = Rect { height: area.height.saturating_sub(MEMBERS_TEXT_HEIGHT), ..area };
    let height = members::draw(view, &shown, !has_pages && view.shows().majority, picture, buffer);
    if !footer::has_message(view, area.width) {
        draw_chapter(view, layout.footer, buffer);
        draw_offers(view, layout.footer, buffer);
    }
    draw_scene_text(view, layout, split_top(area, height).1, buffer)
}

/// Returns the text's area.
fn draw_overview(view: &View<'_>, layout: &Layout, area: Rect, buffer: &mut Buffer) -> Rect {
    let (logs_area, below) = split_top(area, logs_height(view, layout));
    let (mut client_line, below) = split_top(below, 1);
    let has_deleted_entries =
        logs::draw_untitled(view, TableKind::Presenter, logs_area, client_line, buffer);
    if has_deleted_entries {
        client_line = Rect::ZERO;
    }
    let network_width = network_width(view, layout, below);
    let (pane, width) = if view.ui.display.shows_stores() {
        (Pane::Store, network_width.max(STORE_WIDTH))
    } else {
        (Pane::Network, network_width)
    };
    let (left, right) = split_left(below, width);
    let draw_pane = |area: Rect, buffer: &mut Buffer| {
        (pane.row().draw)(view, area, buffer);
        let store_area = if pane == Pane::Store { area } else { Rect::ZERO };
        clients::draw(view, &store::requests::listed(view, store_area), client_line, buffer);
    };
    let (_, band) = split_left(Rect { height: BAND_HEIGHT, ..right }, 1);
    let mut has_band = layout.has_band && !view.ui.display.shows_stores();
    // Completions replace the text.
    if let Some(prompt) = view.ui.prompt.get() {
        draw_pane(left, buffer);
        if has_band && prompt.candidates().is_empty() {
            store::band::draw(view, band, buffer);
        }
        return Rect::ZERO;
    }

    // A long text may use the footer's line.
    let spare_lines = u16::from(!footer::has_message(view, area.width));
    let inside_margins = |column: Rect| {
        // One column on the right, and two on the left if there is room.
        let (_, text) = split_left(column, if area.width < WIDTH_FOR_MARGIN { 1 } else { 2 });
        Rect { width: text.width.saturating_sub(1), height: text.height + spare_lines, ..text }
    };
    let mut text = inside_margins(right);
    let is_title =
        view.ui.display.medium().slide().is_some_and(|it| matches!(it.kind, SlideKind::Title(_)));
    if is_title || is_page_too_long(view, text) {
        text = inside_margins(below);
        has_band = false;
        clients::draw(view, &[], client_line, buffer);
    } else {
        draw_pane(left, buffer);
    }
    let mut text = above_list(view, layout, make_room_for_question(view, layout, text, buffer));
    let mut lines = fitted_text(view, text);
    // A long text covers the band, but not while the clock runs, when the band would flicker. A slide grows to hold both.
    let (_, below_band) = split_top(text, BAND_HEIGHT);
    let fits = cells(lines.iter().filter(|line| line.width() > 0).count()) <= below_band.height;
    if has_band
        && (fits || view.ui.clock.is_running() || view.ui.display.medium().slide().is_some())
    {
        store::band::draw(view, band, buffer);
        text = below_band;
        lines = if fits { fit_lines(lines, text.height) } else { fitted_text(view, text) };
    }
    // Leave a blank line above the text, if there is room.
    let top = u16::from(cells(lines.len()) < text.height);
    if spare_lines > 0 && top + cells(lines.len()) < text.height {
        draw_chapter(view, layout.footer, buffer);
        draw_offers(view, layout.footer, buffer);
    }
    for (row, line) in (top..text.height).zip(lines) {
        Pen::on(buffer, text, row, view.theme).line(&line);
    }
    text
}

fn draw_offers(view: &View<'_>, footer: Rect, buffer: &mut Buffer) {
    if let Some(offers) = now::presenter_offers(view, footer.width - 1) {
        Pen::on(buffer, footer, 0, view.theme).skip(1).line(&offers);
    }
}

/// The network takes up to half of the area below the logs, if the text is left with enough room.
fn network_width(view: &View<'_>, layout: &Layout, area: Rect) -> u16 {
    let usual_width = layout.place(Pane::Network).map_or(NETWORK_WIDTH, |placed| placed.area.width);
    // Completions appear where they do in the normal layout.
    if view.ui.prompt.get().is_some_and(|prompt| !prompt.candidates().is_empty()) {
        return usual_width;
    }
    let width_min = if layout.has_band { TEXT_WIDTH_MIN_WITH_BAND } else { TEXT_WIDTH_MIN };
    let text_width = TEXT_CELLS_MIN.div_ceil(area.height.max(1)).max(width_min).max(area.width / 2);
    area.width.saturating_sub(text_width).max(usual_width)
}

/// Whether a text or a question overflows `area`. A task does not count, because it cannot be solved without the picture.
/// Nor does a slide, which is enlarged instead.
fn is_page_too_long(view: &View<'_>, area: Rect) -> bool {
    let line_count = || page_lines(view, area).iter().filter(|line| line.width() > 0).count();
    matches!(view.simulation.page(), Some(Page::Text(_) | Page::Question(_)))
        && view.ui.display.medium().slide().is_none()
        && line_count() > usize::from(area.height)
}

/// Returns the area for the text. A question that overflows `text` replaces the picture, because the class cannot vote
/// without seeing every choice.
fn make_room_for_question(
    view: &View<'_>,
    layout: &Layout,
    text: Rect,
    buffer: &mut Buffer,
) -> Rect {
    if !matches!(view.simulation.page(), Some(Page::Question(_))) || !is_page_too_long(view, text) {
        return text;
    }
    let (_, below_headline) = split_top(Rect { height: text.bottom(), ..layout.area }, 1);
    wipe(below_headline, buffer);
    below_headline.inner(Margin::new(1, 0))
}

/// Draws a lecture's title and its chapter, as at the foot of a slide.
fn draw_chapter(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let Some((play, _)) = view.simulation.play() else { return };
    let Some(chapter) = view.simulation.narrator().chapter() else { return };
    let wordings = [
        format!(" {}: {}", play.name, chapter.title),
        format!(" {}", chapter.title),
        String::new(),
    ];
    let text = words::first_that_fits(wordings, area.width);
    Pen::on(buffer, area, 0, view.theme).text(&text, view.theme.label());
}
