//! Draws the Clients list: the newest requests, below the table of the Store pane.

use crate::session::RequestRecord;
use crate::sim::cluster::event::RequestId;
use crate::tui::state::layout::below_heading;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::{View, request_status, shorten, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// From this width on, the list uses its longer wordings.
const WIDTH_FOR_LONG_WORDING: u16 = 45;
/// The most rows for the status of one request.
const STATUS_HEIGHT_MAX: usize = 3;

struct RequestRow<'a> {
    record: &'a RequestRecord,
    request_width: u16,
    server: String,
    status_x: u16,
    status_lines: Vec<String>,
    status_style: Style,
    is_shown_in_full: bool,
}

/// The requests that a Store pane shows in full, given the area below its heading. The client line leaves them out.
pub(crate) fn listed(view: &View<'_>, store: Rect) -> Vec<RequestId> {
    let (_, area) = super::split(view, store);
    let rows = rows(view, below_heading(area));
    rows.iter().filter(|row| row.is_shown_in_full).map(|row| row.record.id).collect()
}

/// The lines that the requests would fill in an area.
pub(super) fn height(view: &View<'_>, area: Rect) -> u16 {
    cells(rows(view, area).iter().map(|row| row.status_lines.len()).sum::<usize>())
}

/// The rows that fit into an area, newest first.
fn rows<'a>(view: &View<'a>, area: Rect) -> Vec<RequestRow<'a>> {
    if !view.shows().explanations {
        return Vec::new();
    }
    let records = || view.simulation.requests().iter().rev().take(area.height.into());
    let width_of = |record: &RequestRecord| {
        columns(&words::request_in_brief(view, &record.what, words::REQUEST_WIDTH_MAX))
    };
    let width_max = (area.width / 3).max(shorten::PAIR_WIDTH_MIN);
    let request_width = records().map(width_of).max().unwrap_or(0).min(width_max);
    let is_wide = area.width >= WIDTH_FOR_LONG_WORDING;
    let server_prefix = if is_wide { "at " } else { "" };
    let server_width = columns(server_prefix) + 3;
    let mut rows = Vec::new();
    let mut free_height = usize::from(area.height);
    for record in records() {
        // In a narrow pane, if a request went to no server, its status also takes the server's column.
        let status_x =
            request_width + 2 + if record.node.is_some() || is_wide { server_width } else { 0 };
        let status = request_status::of(view, record);
        let status_width = area.width.saturating_sub(status_x);
        let mut status_lines = wrap(&status.content, status_width);
        // The pen cuts a status that has no room to wrap, so a value is shortened to end before the cut.
        let is_status_cut = status_lines.len() > STATUS_HEIGHT_MAX.min(free_height);
        if is_status_cut {
            let value_width = status_width.saturating_sub(columns("value :…"));
            let status = request_status::of_state(
                view,
                record,
                view.request_state(record),
                value_width.max(shorten::DISTINCT_WIDTH_MIN),
            );
            status_lines = vec![status.content.into_owned()];
        }
        let Some(rest) = free_height.checked_sub(status_lines.len()) else { break };
        free_height = rest;
        rows.push(RequestRow {
            record,
            request_width,
            server: record.node.map(|node| format!("{server_prefix}{node}")).unwrap_or_default(),
            status_x,
            status_lines,
            status_style: status.style,
            is_shown_in_full: !is_status_cut && width_of(record) <= request_width,
        });
    }
    rows
}

/// Draws the newest requests, below a line that counts those that wait.
pub(super) fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let requests = view.simulation.requests();
    let waiting_count = requests.iter().filter(|record| record.outcome.is_none()).count();
    let is_focused = false;
    let counter =
        view.shows().placeholder().map_or(format!("{waiting_count} waiting"), str::to_owned);
    Heading::counting(theme, counter).draw("Clients", is_focused, theme, area, buffer);
    let area = below_heading(area);
    let mut y = 0;
    for row in rows(view, area).iter().rev() {
        let request = words::request_in_brief(view, &row.record.what, row.request_width);
        let mut pen = Pen::on(buffer, area, y, theme);
        pen.skip(1).left(&request, row.request_width, theme.text());
        pen.skip(1).text(&row.server, theme.label());
        for line in &row.status_lines {
            Pen::on(buffer, area, y, theme).go_to(row.status_x).text(line, row.status_style);
            y += 1;
        }
    }
}
