//! Chooses the rows that fit into the pane.

use super::main_row::{self, MainRow};
use super::wrapping::WrappedRow;
use super::{first_row, rows};
use crate::sim::explain::weight::{is_bookkeeping, is_deletion};
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::rows::{FeedRow, leaves_client};
use crate::tui::state::Pane;
use crate::tui::state::layout::split_top;
use crate::tui::view_model::View;
use ratatui::layout::Rect;
use std::ops::Range;

/// The rows that fit around the cursor.
pub(super) struct VisibleRows<'a> {
    pub(super) rows: Vec<WrappedRow<'a>>,
    /// The [`WrappedRow::index`] of the row under the cursor.
    pub(super) cursor: Option<usize>,
    /// The lines that the rows may take.
    pub(super) area: Rect,
    /// A row is truncated, or one that follows a listed main row is left out.
    lacks_news: bool,
}

impl<'a> VisibleRows<'a> {
    /// A blank line sets the rows apart from the summary, unless the newest rows or their reason need that line.
    pub(super) fn of(view: &'a View<'a>, area: Rect) -> Self {
        let gap = u16::from(view.frame.layout().has_summary());
        let visible = Self::within(view, split_top(area, gap).1);
        if gap > 0 && visible.lacks_news { Self::within(view, area) } else { visible }
    }

    /// Takes the rows from the cursor to the end of its page, then earlier ones, then later ones, for as long as they fit.
    fn within(view: &'a View<'a>, area: Rect) -> Self {
        let extent = rows(view, area);
        let first = first_row(view);
        let scroll = view.ui.visible_scroll(Pane::Now, extent);
        let main_row = main_row::main_row(view, first);
        let cursor = match main_row {
            Some(MainRow::Listed(index)) => Some(index),
            Some(MainRow::Unlisted(_) | MainRow::Conclusion { .. }) => None,
            None => Some(scroll.cursor),
        };
        let mut rows = Vec::new();
        let mut lacks_news = false;
        let mut fitter = RowFitter {
            view,
            area,
            cursor,
            free_lines: usize::from(area.height),
            explains_next_deletion: view.ui.causes.follows_newest(),
        };
        match main_row {
            Some(MainRow::Listed(cursor)) => {
                // A routine event, such as a late vote, would only distract from the main row.
                let is_notable = |index: &usize| {
                    let step = view.events_of(&view.rows()[*index]);
                    *view.ui.causes.filter() != FeedFilter::Off
                        || !step.into_iter().all(is_bookkeeping)
                };
                let mut later: Vec<_> = (cursor + 1..extent.count)
                    .rev()
                    .filter(is_notable)
                    .take(area.height.into())
                    .collect();
                // Fit the rows about unanswered requests last, because the client's line says the same.
                later.sort_by_key(|index| {
                    view.events_of(&view.rows()[*index]).into_iter().all(leaves_client)
                });
                let news_count = 1 + later.len();
                let order = [cursor].into_iter().chain(later).chain((first..cursor).rev());
                rows.extend(order.map_while(|index| fitter.try_fit(index)));
                lacks_news = rows.len() < news_count;
                rows.sort_by_key(|row| row.index);
            }
            Some(MainRow::Unlisted(step)) => {
                let shows_reason = true;
                let main =
                    WrappedRow::new(view, FeedRow::of_step(step.len()), step, shows_reason, area);
                rows = fitter.newest_beside(&main, first..extent.count);
                rows.insert(rows.partition_point(|row| row.step[0].id < main.step[0].id), main);
            }
            Some(MainRow::Conclusion { event, words, next }) => {
                let main = WrappedRow::of_conclusion(view, event, words, area);
                rows = fitter.newest_beside(&main, first..extent.count);
                let is_earlier = |row: &WrappedRow<'_>| next.is_none_or(|it| row.step[0].id < it);
                rows.insert(rows.partition_point(is_earlier), main);
            }
            None if scroll.cursor < first => {}
            None => {
                let cursor = scroll.cursor;
                let page_end = (scroll.top + extent.page).min(extent.count);
                rows.extend((cursor..page_end).map_while(|index| fitter.try_fit(index)));
                let next_index = cursor + rows.len();
                rows.extend((first..cursor).rev().map_while(|index| fitter.try_fit(index)));
                rows.extend((next_index..extent.count).map_while(|index| fitter.try_fit(index)));
                rows.sort_by_key(|row| row.index);
            }
        }
        lacks_news |= rows.iter().any(|row| row.is_truncated);
        Self { rows, cursor, area, lacks_news }
    }
}

/// Hands out the lines of the pane to rows.
struct RowFitter<'a> {
    view: &'a View<'a>,
    area: Rect,
    cursor: Option<usize>,
    free_lines: usize,
    /// Whether the next row with a deletion shows its reason even without the cursor. A deletion is the main step of a
    /// log repair, but the cursor moves on with the leader's next event.
    explains_next_deletion: bool,
}

impl<'a> RowFitter<'a> {
    /// The last of these rows that fit along with `main`, in their order.
    fn newest_beside(
        &mut self,
        main: &WrappedRow<'_>,
        indexes: Range<usize>,
    ) -> Vec<WrappedRow<'a>> {
        self.free_lines = self.free_lines.saturating_sub(main.height());
        let mut rows: Vec<_> = indexes.rev().map_while(|index| self.try_fit(index)).collect();
        rows.reverse();
        rows
    }

    /// Wraps a row and subtracts its height from `free_lines`. `None` if it does not fit.
    fn try_fit(&mut self, index: usize) -> Option<WrappedRow<'a>> {
        if self.free_lines == 0 {
            return None;
        }
        let has_cursor = Some(index) == self.cursor;
        let mut row = WrappedRow::of(self.view, index, has_cursor, self.area)?;
        if self.explains_next_deletion
            && row.step.iter().any(|event| is_deletion(self.view.simulation, event))
        {
            self.explains_next_deletion = false;
            let shows_reason = true;
            if let Some(with_reason) = WrappedRow::of(self.view, index, shows_reason, self.area)
                && with_reason.height() <= self.free_lines
            {
                row = with_reason;
            }
        }
        self.free_lines = self.free_lines.checked_sub(row.height())?;
        Some(row)
    }
}
