//! Text search in a pane or a list: the keys `/`, `n` and `N`.

pub(crate) mod keys;

use crate::tui::cluster_panes::now::events;
use crate::tui::features::{causes, help, lesson_list};
use crate::tui::feed::filter::contains_ignoring_case;
use crate::tui::state::{App, Pane, StatusTopic};
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::KeyResult;

/// A row that matches a search.
struct SearchHit {
    pane: Pane,
    row: usize,
    /// The total number of rows in the pane.
    row_count: usize,
}

/// Moves the cursor to the next match. In the lesson list, a matching title is preferred. If nothing matches and
/// the query names a part of the Raft paper, opens the help (from a list) or suggests it (from a fixed pane).
pub(crate) fn start(app: &mut App, query: &str) -> Result<(), String> {
    if app.ui.pane_in_use() == Pane::Lessons
        && let Some(row) = lesson_list::draw::line_called(query, &app.view())
    {
        app.ui.pane_scroll_mut(Pane::Lessons).cursor = row;
        say_match_count(app, Pane::Lessons, query);
        return Ok(());
    }
    let back = false;
    let result = go_to_match(app, query, back);
    if result.is_err() && help::search::names_part_of_paper(query) {
        if app.ui.pane_in_use().is_fixed() {
            return Err(format!("no match for {query}; `:help {query}` explains it"));
        }
        help::open_on(app, query);
        return Ok(());
    }
    result
}

/// Repeats the last search, backwards if `back`.
pub(crate) fn repeat(app: &mut App, back: bool) -> KeyResult {
    let query = app.preferences.searched.lines().last().cloned().unwrap_or_default();
    go_to_match(app, &query, back)?;
    causes::select_what_event_mentions(app);
    Ok(())
}

/// Moves the cursor to the next match: an earlier row in the Now pane, a later one elsewhere. `back` reverses the
/// direction.
fn go_to_match(app: &mut App, query: &str, back: bool) -> Result<(), String> {
    let Some(SearchHit { pane, row, row_count }) = next_hit(app, query, back) else {
        return Err(format!("no match for {query}"));
    };
    if pane.is_fixed() {
        app.ui.selection.focus_pane(pane);
        app.ui.pane_scroll_mut(pane).put(row, Extent { count: row_count, page: 1 });
        if pane == Pane::Now {
            app.ui.causes.set_follows_newest(false);
        }
        let status = if pane == Pane::Now && app.simulation.pages().counts().is_none() {
            "found; n goes to the next match, and F follows the newest events again"
        } else {
            "found; n goes to the next match, until you press another key"
        };
        app.ui.status.say_about(StatusTopic::SearchMatch, status);
        if app.simulation.pages().counts().is_some() {
            app.ui.selection.set_text_focused(false);
        }
    } else {
        app.ui.pane_scroll_mut(pane).cursor = row;
        say_match_count(app, pane, query);
    }
    Ok(())
}

/// Searches the active pane if it has rows of text, or else the focused one, or else the Now pane.
fn next_hit(app: &App, query: &str, back: bool) -> Option<SearchHit> {
    let view = app.view();
    for pane in [app.ui.pane_in_use(), app.ui.selection.focused_pane()] {
        let Some(rows) = view.row(pane).row_texts(&view) else { continue };
        let cursor = app.ui.pane_scroll(pane).cursor;
        let row =
            next_match(rows.len(), cursor, back, |row| contains_ignoring_case(&rows[row], query))?;
        return Some(SearchHit { pane, row, row_count: rows.len() });
    }
    let rows = view.rows();
    let cursor = app.ui.pane_cursor(Pane::Now, rows.len());
    let towards_older = !back;
    let row =
        next_match(rows.len(), cursor, towards_older, |row| events::has(&view, &rows[row], query))?;
    Some(SearchHit { pane: Pane::Now, row, row_count: rows.len() })
}

/// Says how many matches a list has if there are several, because the others may be off screen.
fn say_match_count(app: &mut App, list: Pane, query: &str) {
    let view = app.view();
    let rows = view.row(list).row_texts(&view).unwrap_or_default();
    let count = rows.iter().filter(|row| contains_ignoring_case(row, query)).count();
    if count > 1 {
        app.ui.status.say(format!("{count} matches: n goes to the next one, N to the one before"));
    }
}

/// The next matching row after the cursor, or before it if `back`, wrapping around. The cursor's own row is tried last.
fn next_match(
    row_count: usize,
    cursor: usize,
    back: bool,
    is_match: impl Fn(usize) -> bool,
) -> Option<usize> {
    for distance in 1..=row_count {
        let offset = if back { row_count - distance } else { distance };
        let row = (cursor + offset) % row_count;
        if is_match(row) {
            return Some(row);
        }
    }
    None
}
