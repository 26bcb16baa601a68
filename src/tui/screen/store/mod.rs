//! The Store pane: the [`table`] of all keys and, if there is room or the user asks for them, the latest requests.

mod table;
pub(super) mod values;

use crate::raft::text::visible_bytes;
use crate::sim::cluster::NodeView;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::context::store_keys::{Keys, recent_keys};
use crate::tui::context::{PLAIN, PaneRow, Target, View, words};
use crate::tui::overlays::details;
use crate::tui::state::layout::split_top;
use crate::tui::state::{Pane, Subject};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::scroll::{Extent, Scroll};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};
use table::HEADER_ROWS;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Store,
    name: "Clients and store",
    title,
    rows: |view, area| extent(view, Keys::of(view).as_ref(), area),
    draw,
    hit,
    texts: Some(key_texts),
    go: |ui, motion, _, extent| !motion.is_sideways() && ui.scroll(motion, extent),
    stays_at_questions: true,
    details: details::binding,
    // Explain the request that has waited longest.
    why: |view| {
        let waiting = view.cluster.nodes().flat_map(NodeView::waiting);
        let oldest = waiting.map(|(request, _)| request).min();
        Subject::Question(oldest.map_or(WhyQuestion::Nothing, WhyQuestion::NotAnswered))
    },
    ..PLAIN
};

/// From this width on, the pane uses its longer wordings.
const WIDTH_FOR_LONG_WORDING: u16 = 45;
/// From this height on, the pane lists the requests without being asked.
const HEIGHT_FOR_REQUESTS: u16 = 20;

fn key_texts(view: &View<'_>) -> Vec<String> {
    let Some(keys) = Keys::of(view) else { return Vec::new() };
    let rows = (0..keys.count()).filter_map(|index| keys.get(index));
    rows.map(|(key, _)| visible_bytes(key).into_owned()).collect()
}

/// Counts the keys, and explains the underlining.
fn title(view: &View<'_>, width: u16) -> Heading {
    let theme = view.theme;
    let keys = Keys::of(view);
    let count = keys.as_ref().map_or(0, Keys::count);
    let all_keys = words::count(count as u64, "key", "keys");
    let wordings = match keys.map(|keys| keys.differing.map(|differing| differing.len())) {
        None | Some(Some(0)) => Vec::new(),
        Some(None) => vec!["many differ".to_owned()],
        Some(Some(differing)) => {
            let differing = differing as u64;
            let short = words::count(differing, "differs", "differ");
            vec![
                format!("{all_keys}, {short}"),
                words::count(differing, "key differs", "keys differ"),
                short,
            ]
        }
    };
    let counts = if wordings.is_empty() {
        Line::styled(all_keys, theme.label())
    } else {
        let text = words::first_that_fits(
            wordings,
            width.saturating_sub(columns("─ Store ─ : underlined ─")),
        );
        Line::from(vec![
            Span::styled(text + ": ", theme.label()),
            Span::styled("underlined", theme.loud().underlined()),
        ])
    };
    Heading { name: Some("Store".to_owned()), counts, ..Heading::default() }
}

/// Whether the user or a text has asked for this pane.
fn is_asked_for(view: &View<'_>) -> bool {
    view.ui.stores || view.simulation.shows_stores()
}

/// Splits the pane into the table and the requests.
fn split(view: &View<'_>, area: Rect) -> (Rect, Rect) {
    // In role play, the server does not know about requests to other servers.
    let has_requests = view.playing_as.is_none()
        && (is_asked_for(view) || (area.height >= HEIGHT_FOR_REQUESTS && !view.hides_answers));
    split_top(area, if has_requests { area.height.div_ceil(2) } else { area.height })
}

fn extent(view: &View<'_>, keys: Option<&Keys<'_>>, area: Rect) -> Extent {
    let (table, _) = split(view, area);
    Extent {
        count: keys.map_or(0, Keys::count),
        page: table.height.saturating_sub(HEADER_ROWS).into(),
    }
}

/// Without the focus, the pane scrolls to the key that was written last.
fn scroll(view: &View<'_>, keys: &Keys<'_>, extent: Extent) -> Scroll {
    let mut scroll = view.ui.visible_scroll(Pane::Store, extent);
    if view.ui.focused_pane() != Pane::Store
        && extent.count > extent.page
        && let Some(key) = recent_keys(view).first()
    {
        scroll.put(keys.position(key), extent);
    }
    scroll
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let keys = Keys::of(view)?;
    let extent = extent(view, Some(&keys), area);
    let row = usize::from(position.y.checked_sub(area.y + HEADER_ROWS)?);
    (row < extent.page).then(|| Target::Row(scroll(view, &keys, extent).top + row))
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let (table, requests) = split(view, area);
    draw_requests(view, requests, buffer);
    let has_focus = view.ui.focused_pane() == Pane::Store;
    let is_made_up = || view.cluster.last_request().0 == 0 && recent_keys(view).is_empty();
    let note = match Keys::of(view) {
        None => "A server that is down has no store.",
        Some(keys) if keys.count() == 0 => "empty",
        Some(_) if !has_focus && !is_asked_for(view) && is_made_up() => {
            "K lists the keys of preset entries."
        }
        Some(keys) => {
            let extent = extent(view, Some(&keys), area);
            let Scroll { cursor, top } = scroll(view, &keys, extent);
            let page: Vec<_> =
                (top..top + extent.page).map_while(|row| Some(keys.get(row)?.0)).collect();
            table::draw(view, &page, has_focus.then_some(cursor - top), table, buffer);
            return;
        }
    };
    table::draw(view, &[], None, table, buffer);
    Pen::on(buffer, table, HEADER_ROWS, view.theme).skip(1).text(note, view.theme.faint());
}

/// Draws the newest requests, below a line that counts those that wait.
fn draw_requests(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let requests = view.simulation.requests();
    let waiting_count = requests.iter().filter(|record| record.outcome.is_none()).count();
    let is_focused = false;
    Heading::counting(theme, format!("{waiting_count} waiting"))
        .draw("Clients", is_focused, theme, area, buffer);
    let (_, area) = split_top(area, 1);
    let hidden_count = requests.iter().len().saturating_sub(usize::from(area.height));
    let records = || requests.iter().skip(hidden_count);
    let widest = records().map(|record| columns(&words::request_in_brief(&record.what))).max();
    let request_width = widest.unwrap_or(0).min(area.width / 3);
    let is_wide = area.width >= WIDTH_FOR_LONG_WORDING;
    let server_prefix = if is_wide { "at " } else { "" };
    let server_width = columns(server_prefix) + 3;
    for (row, record) in (0..area.height).zip(records()) {
        let mut pen = Pen::on(buffer, area, row, theme);
        let request = words::request_in_brief(&record.what);
        pen.skip(1).left(&request, request_width, theme.text()).skip(1);
        // In a narrow pane, the reason why no server was asked takes the server's columns.
        if let Some(node) = record.node {
            pen.left(&format!("{server_prefix}{node}"), server_width, theme.label());
        } else if is_wide {
            pen.skip(server_width);
        }
        let status = words::request_status(view, record);
        pen.text(&status.content, status.style);
    }
}
