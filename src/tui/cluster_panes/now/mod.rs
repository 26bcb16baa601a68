//! The Now pane: a [`summary`] of what the cluster is doing, and below it the latest [`events`] with their reasons.
//!
//! The cursor, clicks and scrolling belong to the events.

mod checklist;
pub mod events;
pub(crate) mod offers;
pub(crate) mod summary;

use super::details;
use crate::sim::explain::rpc::RpcReport;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::Pane;
use crate::tui::state::layout::Layout;
use crate::tui::toolkit::heading::Heading;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Now,
    name: "Now",
    draw_with_heading: Some(draw),
    rows: events::rows,
    hit: events::hit,
    go: events::go,
    keys_at: summary::keys_at,
    details: details::event,
    why: |view| match view.event_for_walk() {
        Some(event) => Subject::Past(events::causes::explain_event(view, &event)),
        None => Subject::Question(WhyQuestion::Nothing),
    },
    event: |view| view.selected_event().or_else(|| view.simulation.feed().newest()).cloned(),
    ..PANE_DEFAULTS
};

fn draw(view: &View<'_>, layout: &Layout, area: Rect, is_focused: bool, buffer: &mut Buffer) {
    let mut heading = Heading { counts: counter(view, layout), ..Heading::default() };
    if layout.has_summary() {
        let offers = summary::heading_offers(view, area.width);
        heading.says = offers.iter().flat_map(|offer| offer.caption(view)).collect();
        summary::draw(view, layout.summary(), buffer);
    }
    heading.draw(PANE.name, is_focused, view.theme, area, buffer);
    events::draw(view, layout.inner(Pane::Now), buffer);
}

/// The text at the right end of the heading.
fn counter(view: &View<'_>, layout: &Layout) -> Line<'static> {
    let theme = view.theme;
    let [up, down] = theme.signs.beyond;
    let row_count = view.rows().len();
    let newer_count = row_count.saturating_sub(view.ui.pane_cursor(Pane::Now, row_count) + 1);
    if newer_count > 0 && !view.ui.causes.follows_newest() {
        return Line::styled(format!(" F follow: {newer_count} newer {down} "), theme.badge());
    }
    let filter = view.ui.causes.filter().to_string();
    let report = view.stepped_rpc().filter(|_| layout.has_summary());
    let earlier_count = events::first_row(view);
    let text = if !filter.is_empty() {
        format!("filter: {filter}")
    } else if let Some(source) = report.and_then(RpcReport::source) {
        source.to_string()
    } else if earlier_count > 0 {
        format!("{up} {earlier_count} earlier")
    } else if view.shows_diagram() {
        String::new()
    } else {
        "v: Ring".to_owned()
    };
    Line::styled(text, theme.label())
}
