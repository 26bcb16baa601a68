//! Client line below the servers: pending requests, and the one that was just answered.

use crate::raft::text::TEXT_CHARS_MAX;
use crate::session::RequestRecord;
use crate::sim::cluster::event::{Outcome, RequestId};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::{View, request_status, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Span;

/// Columns reserved for a request, however long its answer is.
const REQUEST_WIDTH_MIN: u16 = 12;
/// The columns between two requests.
const GAP: u16 = 3;
/// The columns between a request and its status.
const STATUS_GAP: u16 = 2;

/// How far the statuses are shortened.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Brevity {
    Full,
    /// `ok` does not say how long it took.
    NoDuration,
    /// Also, only the most important request gives a reason.
    OneReason,
    NoReason,
}

/// The requests that fit into the line.
struct Fitted<'a> {
    /// Each with its text, the width for that text, and its status.
    shown: Vec<(&'a RequestRecord, String, u16, Span<'static>)>,
    /// The pending requests that do not fit. They are counted at the end of the line.
    undrawn_count: usize,
}

/// Draws the client line. It omits the requests in `listed`, which the Clients list already shows.
pub(crate) fn draw(view: &View<'_>, listed: &[RequestId], area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let mut records = view.shown_requests();
    records.retain(|record| !listed.contains(&record.id));
    if records.is_empty() {
        return;
    }
    let mut pen = Pen::on(buffer, area, 0, theme);
    pen.skip(1).text("client", theme.label()).skip(2);
    let unlisted = view.simulation.requests().iter().filter(|record| !listed.contains(&record.id));
    let pending = unlisted.filter(|record| record.outcome.is_none());
    let pending_count = if view.shows().viewpoint.is_some() { 0 } else { pending.count() };
    let fit = |brevity| fit(view, &records, pending_count, brevity, pen.room());
    let mut fitted = fit(Brevity::Full);
    // Clients of different servers can fare differently, so showing both matters more than the details.
    if fitted.shown.len() == 1 && records.get(1).is_some_and(|it| it.node != records[0].node) {
        let mut briefer =
            [Brevity::NoDuration, Brevity::OneReason, Brevity::NoReason].into_iter().map(fit);
        fitted = briefer.find(|it| it.shown.len() > 1).unwrap_or(fitted);
    }
    let Fitted { mut shown, undrawn_count } = fitted;
    shown.sort_by_key(|(record, ..)| record.id);
    for (index, (record, request, width, status)) in shown.into_iter().enumerate() {
        pen.skip(if index == 0 { 0 } else { GAP }).cut(&request, width, theme.text());
        pen.text(&request_status::server_suffix(&record.what, record.node), theme.label());
        pen.skip(STATUS_GAP).text(&status.content, status.style);
    }
    let counter = counter(undrawn_count);
    if columns(&counter) <= pen.room() {
        pen.text(&counter, theme.label());
    }
}

fn fit<'a>(
    view: &View<'_>,
    records: &[&'a RequestRecord],
    pending_count: usize,
    brevity: Brevity,
    width: u16,
) -> Fitted<'a> {
    let mut undrawn_count = pending_count;
    let mut free_width = width;
    let mut shown = Vec::new();
    for &record in records {
        let request = words::request_in_brief(view, &record.what, words::REQUEST_WIDTH_MAX);
        let server = request_status::server_suffix(&record.what, record.node);
        let is_pending = record.outcome.is_none();
        let status = status(view, record, brevity, shown.is_empty());
        let undrawn_after =
            if is_pending { undrawn_count.saturating_sub(1) } else { undrawn_count };
        let gap = if shown.is_empty() { 0 } else { GAP };
        let fixed_width = gap + columns(&server) + STATUS_GAP + columns(&status.content);
        let width_max = free_width.saturating_sub(fixed_width + columns(&counter(undrawn_after)));
        // Only the most important request may be truncated.
        if !shown.is_empty() && width_max < columns(&request) {
            break;
        }
        let width = columns(&request).min(width_max.max(REQUEST_WIDTH_MIN));
        free_width = free_width.saturating_sub(fixed_width + width);
        let request = words::request_in_brief(view, &record.what, width);
        shown.push((record, request, width, status));
        undrawn_count = undrawn_after;
    }
    Fitted { shown, undrawn_count }
}

fn status(
    view: &View<'_>,
    record: &RequestRecord,
    brevity: Brevity,
    is_first: bool,
) -> Span<'static> {
    let state = view.shown_request_state(record);
    let status = request_status::of_state(view, record, state, cells(TEXT_CHARS_MAX));
    let omits_reason = brevity >= if is_first { Brevity::NoReason } else { Brevity::OneReason };
    match (&record.outcome, status.content.split_once(':')) {
        (Some((Outcome::Ok, _)), _) if brevity >= Brevity::NoDuration => {
            Span::styled("ok", status.style)
        }
        (None, Some((state, _))) if omits_reason => Span::styled(state.to_owned(), status.style),
        _ => status,
    }
}

fn counter(pending_count: usize) -> String {
    if pending_count == 0 { String::new() } else { format!("   +{pending_count} waiting") }
}
