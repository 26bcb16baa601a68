//! Text search in a pane or a list: the keys `/`, `n` and `N`.

use crate::tui::cluster_panes::why;
use crate::tui::features::{help, lesson_list};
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

impl App {
    /// Moves the cursor to the next match. In the lesson list, a matching title is preferred. If nothing matches and
    /// the query names a part of the Raft paper, opens the help (from a list) or suggests it (from a fixed pane).
    pub(super) fn start_text_search(&mut self, query: &str) -> Result<(), String> {
        if self.ui.pane_in_use() == Pane::Lessons
            && let Some(row) = lesson_list::draw::line_called(query, &self.ui)
        {
            self.ui.pane_scroll_mut(Pane::Lessons).cursor = row;
            self.say_match_count(Pane::Lessons, query);
            return Ok(());
        }
        let back = false;
        let result = self.search(query, back);
        if result.is_err() && help::search::names_part_of_paper(query) {
            if self.ui.pane_in_use().is_fixed() {
                return Err(format!("no match for {query}; `:help {query}` explains it"));
            }
            help::open_on(self, query);
            return Ok(());
        }
        result
    }

    /// Repeats the last search, backwards if `back`.
    pub(crate) fn repeat_search(&mut self, back: bool) -> KeyResult {
        let query = self.ui.preferences.searched.lines().last().cloned().unwrap_or_default();
        self.search(&query, back)?;
        self.select_what_event_mentions();
        Ok(())
    }

    /// Moves the cursor to the next match: an earlier row in the Why pane, a later one elsewhere. `back` reverses the
    /// direction.
    fn search(&mut self, query: &str, back: bool) -> Result<(), String> {
        let Some(SearchHit { pane, row, row_count }) = self.next_hit(query, back) else {
            return Err(format!("no match for {query}"));
        };
        if pane.is_fixed() {
            self.ui.focus_pane(pane);
            self.ui.pane_scroll_mut(pane).put(row, Extent { count: row_count, page: 1 });
            if pane == Pane::Why {
                self.ui.follows_newest = false;
            }
            let status = if pane == Pane::Why && self.simulation.text_counts().is_none() {
                "found; n goes to the next match, and F follows the newest events again"
            } else {
                "found; n goes to the next match, until you press another key"
            };
            self.ui.say_about(StatusTopic::SearchMatch, status);
            if self.simulation.text_counts().is_some() {
                self.ui.is_text_focused = false;
            }
        } else {
            self.ui.pane_scroll_mut(pane).cursor = row;
            self.say_match_count(pane, query);
        }
        Ok(())
    }

    /// Searches the active pane if it has rows of text, or else the focused one, or else the Why pane.
    fn next_hit(&self, query: &str, back: bool) -> Option<SearchHit> {
        let view = self.view();
        for pane in [self.ui.pane_in_use(), self.ui.focused_pane()] {
            let Some(rows) = pane.row().row_texts(&view) else { continue };
            let cursor = self.ui.pane_scroll(pane).cursor;
            let row = next_match(rows.len(), cursor, back, |row| {
                contains_ignoring_case(&rows[row], query)
            })?;
            return Some(SearchHit { pane, row, row_count: rows.len() });
        }
        let rows = view.rows();
        let cursor = self.ui.pane_cursor(Pane::Why, rows.len());
        let towards_older = !back;
        let row = next_match(rows.len(), cursor, towards_older, |row| {
            why::has(&view, &rows[row], query)
        })?;
        Some(SearchHit { pane: Pane::Why, row, row_count: rows.len() })
    }

    /// Says how many matches a list has if there are several, because the others may be off screen.
    fn say_match_count(&mut self, list: Pane, query: &str) {
        let rows = list.row().row_texts(&self.view()).unwrap_or_default();
        let count = rows.iter().filter(|row| contains_ignoring_case(row, query)).count();
        if count > 1 {
            self.ui.say(format!("{count} matches: n goes to the next one, N to the one before"));
        }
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
