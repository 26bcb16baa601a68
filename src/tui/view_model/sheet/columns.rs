//! Draws a list in columns, one screenful at a time.

use super::{ListLayout, Sheet, SheetRow};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::ops::Range;

/// Room for the longest title of a lesson, with its progress.
const COLUMN_WIDTH_MIN: u16 = 40;
const ITEM_INDENT: u16 = 2;

/// The page of a list that contains the cursor.
pub(super) struct ColumnPage {
    pub(super) rows: Range<usize>,
    first_column: Rect,
}

impl ColumnPage {
    /// `None` unless the sheet asks for columns, and at least two fit.
    pub(super) fn of(sheet: &Sheet, inner: Rect, cursor: usize) -> Option<Self> {
        let count = inner.width / COLUMN_WIDTH_MIN;
        let height = inner.height.saturating_sub(sheet.description_height(inner));
        if sheet.list_layout != ListLayout::Columns || count < 2 || height == 0 {
            return None;
        }
        let capacity = usize::from(count) * usize::from(height);
        let start = cursor - cursor % capacity;
        Some(Self {
            rows: start..sheet.rows.len().min(start + capacity),
            first_column: Rect { width: inner.width / count, height, ..inner },
        })
    }

    /// Each visible row with its area.
    pub(super) fn areas(&self) -> impl Iterator<Item = (usize, Rect)> {
        let Rect { x, y, width, height } = self.first_column;
        self.rows.clone().map(move |row| {
            let offset = cells(row - self.rows.start);
            (row, Rect::new(x + offset / height * width, y + offset % height, width, 1))
        })
    }

    /// Returns an item's full name if it is too long for its column.
    pub(super) fn name_if_truncated<'a>(&self, row: &'a SheetRow) -> Option<&'a str> {
        let SheetRow::Item { name, remark, .. } = row else { return None };
        (columns(name) > self.name_width(remark)).then_some(name)
    }

    fn name_width(&self, remark: &str) -> u16 {
        let remark_width = if remark.is_empty() { 0 } else { columns(remark) + 1 };
        self.first_column.width.saturating_sub(ITEM_INDENT + remark_width)
    }

    pub(super) fn draw(&self, sheet: &Sheet, cursor: usize, theme: &Theme, buffer: &mut Buffer) {
        for (row, area) in self.areas() {
            if row == cursor {
                Pen::on(buffer, area, 0, theme).paint(area.width, theme.row());
                Pen::on(buffer, area, 0, theme).symbol(theme.signs.selected, theme.loud());
            }
            let mut pen = Pen::on(buffer, area, 0, theme);
            if let SheetRow::Item { name, remark, .. } = &sheet.rows[row] {
                // A remark at the column's right edge would seem to belong to the next column.
                pen.skip(ITEM_INDENT).cut(name, self.name_width(remark), theme.loud());
                let gap = pen.room().saturating_sub(columns(remark)).min(2);
                pen.skip(gap).text(remark, theme.label());
            } else if let Some(name) = sheet.rows[row].group_name() {
                pen.skip(1).text(name, theme.label().bold());
            }
        }
    }
}
