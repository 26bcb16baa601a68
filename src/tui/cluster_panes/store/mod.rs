//! The Store pane: the [`table`] of all keys and, if there is room or the user asks for them, the clients' [`sessions`] and
//! their latest [`requests`].

pub(crate) mod requests;
mod sessions;
mod table;
mod values;

use super::details;
use crate::raft::ids::NodeSet;
use crate::raft::text::visible_bytes;
use crate::sim::cluster::NodeView;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::Pane;
use crate::tui::state::layout::{split_bottom, split_top};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::scroll::{Extent, Scroll};
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::store_keys::{
    Keys, compared_servers, keys_by_importance, recent_keys, shows_last_known,
};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use table::{HEADER_ROWS, Table, VisibleKeys};

pub const PANE: PaneRow = PaneRow {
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
    // Explain a stale answer to the newest request, or else the request that has waited longest.
    why: |view| {
        let newest = view.simulation.requests().iter().next_back();
        let stale = newest.filter(|it| it.replacing_write().is_some()).map(|it| it.id);
        let writes = view.cluster.nodes().flat_map(NodeView::waiting).map(|(request, _)| request);
        let oldest = writes.chain(view.cluster.nodes().flat_map(NodeView::reads)).min();
        Subject::Question(stale.or(oldest).map_or(WhyQuestion::Nothing, WhyQuestion::NotAnswered))
    },
    ..PANE_DEFAULTS
};

/// From this height on, the pane lists the requests without being asked.
const HEIGHT_FOR_REQUESTS: u16 = 20;
/// The number of rows of keys that the table gets before the requests get any.
const KEY_ROWS_MIN: u16 = 4;

/// Says why there is no store to show.
fn no_store_note(view: &View<'_>) -> &'static str {
    if view.seen_nodes().any(NodeView::is_up) {
        "No member is known to be up."
    } else {
        "A server that is down has no store."
    }
}

fn key_texts(view: &View<'_>) -> Vec<String> {
    let Some(keys) = Keys::of(view) else { return Vec::new() };
    let rows = (0..keys.count()).filter_map(|row| keys.in_row(row));
    rows.map(|key| visible_bytes(key).into_owned()).collect()
}

fn title(view: &View<'_>, width: u16) -> Heading {
    let wordings = key_counts(view, Keys::of(view).as_ref());
    let counts = words::first_that_fits(wordings, width.saturating_sub(columns("─ Store ─  ─")));
    Heading { name: Some("Store".to_owned()), ..Heading::counting(view.theme, counts) }
}

/// Counts the keys and those that differ, longest wording first. Empty if there are no keys.
fn key_counts(view: &View<'_>, keys: Option<&Keys<'_>>) -> Vec<String> {
    let Some(keys) = keys.filter(|keys| keys.count() > 0) else { return Vec::new() };
    let all_keys = words::count(keys.count() as u64, "key", "keys");
    if shows_last_known(view) {
        return vec![format!("{all_keys}, last known"), "last known".to_owned()];
    }
    match keys.differing.as_ref().map(|differing| differing.len() as u64) {
        Some(0) => vec![all_keys],
        None => vec!["many keys differ".to_owned()],
        Some(count) => vec![
            format!("{all_keys}, {}", words::count(count, "differs", "differ")),
            words::count(count, "key differs", "keys differ"),
        ],
    }
}

/// Groups the compared servers by a property, in the order of each group's first server.
fn live_groups<'a, T: PartialEq>(
    view: &View<'a>,
    property: impl Fn(NodeView<'a>) -> T,
) -> Vec<NodeSet> {
    let groups =
        words::group_servers(compared_servers(view).map(|node| (property(node), node.id())));
    groups.into_iter().map(|(_, servers)| servers).collect()
}

fn equal_stores(view: &View<'_>) -> Vec<NodeSet> {
    live_groups(view, |node| node.store().hash())
}

/// Whether the user, or the current page of a play, has asked for this pane.
fn is_asked_for(view: &View<'_>) -> bool {
    view.ui.display.shows_stores() || view.simulation.pages().shows_stores()
}

/// An empty store needs a row for its note.
fn key_row_count(view: &View<'_>) -> u16 {
    cells(view.seen_nodes().map(|node| node.store().iter().len()).max().unwrap_or(0)).max(1)
}

/// Splits the pane into the table and the requests. Only the user can ask for the requests; a play cannot.
fn split(view: &View<'_>, area: Rect) -> (Rect, Rect) {
    if !view.ui.display.shows_stores() {
        let has_requests = area.height >= HEIGHT_FOR_REQUESTS;
        return split_top(area, if has_requests { area.height.div_ceil(2) } else { area.height });
    }
    let key_rows = key_row_count(view).saturating_add(sessions::height(view));
    // The keys also get the rows that the requests leave free.
    let free_height = area.height.saturating_sub(1 + requests::height(view, area).max(1));
    let height = area.height.div_ceil(2).max(HEADER_ROWS + key_rows.min(KEY_ROWS_MIN));
    let height = height.max(free_height.min(key_rows.saturating_add(HEADER_ROWS)));
    // The requests need two rows, with their heading. They get those rows even if the keys
    // must then scroll.
    let height_max = area.height.saturating_sub(2);
    let has_room = height <= height_max || height_max > HEADER_ROWS;
    split_top(area, if has_room { height.min(height_max) } else { area.height })
}

/// Splits the part above the requests into the keys and the sessions. Unless the user has asked for the pane, the sessions
/// get only the lines that the keys leave.
fn split_table(view: &View<'_>, area: Rect) -> (Rect, Rect) {
    let (table, _) = split(view, area);
    let free_height = table.height.saturating_sub(HEADER_ROWS.saturating_add(key_row_count(view)));
    let share = if view.ui.display.shows_stores() { table.height / 3 } else { 0 };
    let height = sessions::height(view).min(free_height.max(share));
    split_bottom(table, if height > 1 { height } else { 0 })
}

fn extent(view: &View<'_>, keys: Option<&Keys<'_>>, area: Rect) -> Extent {
    let (table, _) = split_table(view, area);
    Extent {
        count: keys.map_or(0, Keys::count),
        page: table.height.saturating_sub(HEADER_ROWS).into(),
    }
}

/// The keys to show, or else the note that takes their place.
fn visible_keys<'a>(view: &View<'a>, area: Rect) -> Result<VisibleKeys<'a>, &'static str> {
    let keys = Keys::of(view).ok_or_else(|| no_store_note(view))?;
    let extent = extent(view, Some(&keys), area);
    let count = extent.count;
    if count == 0 {
        return Err("empty");
    }
    let keys_from = |top: usize| -> Vec<_> {
        (top..top + extent.page).map_while(|row| Some((row, keys.in_row(row)?))).collect()
    };
    if view.ui.selection.focused_pane() == Pane::Store {
        let Scroll { cursor, top } = view.ui.visible_scroll(Pane::Store, extent);
        return Ok(VisibleKeys { keys: keys_from(top), count, cursor: Some(cursor) });
    }
    // The keys that a preset has made up would hide those that clients have written.
    if !view.cluster.setup().presets.is_empty() && !is_asked_for(view) {
        let written = keys_by_importance(view, &keys).into_iter().take(extent.page);
        let mut shown: Vec<_> = written.map(|key| (keys.row_of(key), key)).collect();
        if shown.is_empty() {
            return Err("K lists the keys of preset entries.");
        }
        shown.sort_unstable();
        return Ok(VisibleKeys { keys: shown, count, cursor: None });
    }
    let newest = recent_keys(view).first().map(|key| (keys.row_of(key), *key));
    // Keep the most recently written key in view, in the last row. But a key on which servers differ is replaced only
    // by another such key.
    let mut shown = keys_from(0);
    let differs = |row: usize| row < keys.leading().len();
    if let (Some((row, key)), Some(last)) = (newest, shown.last_mut())
        && row > last.0
        && differs(row) == differs(last.0)
    {
        *last = (row, key);
    }
    Ok(VisibleKeys { keys: shown, count, cursor: None })
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let table =
        Table { view, visible: &visible_keys(view, area).ok()?, area: split_table(view, area).0 };
    table.rows().get(usize::from(position.y.checked_sub(area.y)?))?.position.map(Target::Row)
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let (table, sessions) = split_table(view, area);
    sessions::draw(view, sessions, buffer);
    requests::draw(view, split(view, area).1, buffer);
    let note = match visible_keys(view, area) {
        Ok(visible) => {
            Table { view, visible: &visible, area: table }.draw(buffer);
            return;
        }
        Err(note) => note,
    };
    let has_applied = view.seen_nodes().any(|node| node.applied_index().0 > 0);
    let has_header = (has_applied || is_asked_for(view)) && table.height > HEADER_ROWS;
    let (header, rest) = split_top(table, if has_header { HEADER_ROWS } else { 0 });
    Table { view, visible: &VisibleKeys::default(), area: header }.draw(buffer);
    for (row, line) in (0..rest.height).zip(wrap(note, rest.width.saturating_sub(1))) {
        Pen::on(buffer, rest, row, view.theme).skip(1).text(&line, view.theme.faint());
    }
}
