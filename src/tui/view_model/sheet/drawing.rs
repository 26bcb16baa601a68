//! Draws a sheet: its heading, its visible lines, and the selected row's description.

use super::columns::ColumnPage;
use super::{Sheet, SheetRow, lines};
use crate::tui::state::Pane;
use crate::tui::state::layout::below_heading;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::View;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The column where a text begins if it has a bar beside it.
const INDENT: u16 = 3;

/// Draws a sheet with its heading.
pub(crate) fn draw(sheet: &Sheet, view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let inner = below_heading(area);
    let extent = sheet.extent(theme, inner);
    let scroll = sheet.scroll(view, inner);
    if let Some(page) = ColumnPage::of(sheet, inner, scroll.cursor) {
        let full_name = sheet.rows.get(scroll.cursor).and_then(|row| page.name_if_truncated(row));
        let caption = full_name.or(hidden_group_name(sheet, page.rows.start));
        draw_heading(sheet, caption, view, area, buffer);
        page.draw(sheet, scroll.cursor, theme, buffer);
        draw_list_footer(sheet, page.rows.end, inner, theme, buffer);
        return;
    }
    draw_heading(sheet, hidden_group_name(sheet, scroll.top), view, area, buffer);

    let lines = lines(sheet, theme, inner);
    let padding = sheet.top_padding(lines.len(), inner);
    let description_height = sheet.description_height(inner);
    let shows_more_hint = sheet.more_hint(view, inner).is_some();
    let footer_height = if shows_more_hint { 1 } else { description_height };
    let visible_lines = lines.iter().enumerate().skip(scroll.top);
    for (y, (index, line)) in (padding..inner.height - footer_height).zip(visible_lines) {
        if sheet.is_list() && index == scroll.cursor {
            Pen::on(buffer, inner, y, theme).paint(inner.width, theme.row());
            Pen::on(buffer, inner, y, theme).symbol(theme.signs.selected, theme.loud());
        }
        let indent = if sheet.has_bar { INDENT } else { 1 };
        Pen::on(buffer, inner, y, theme).go_to(indent).line(line);
    }

    if sheet.has_bar {
        let style = if view.ui.selection.is_text_focused() { theme.loud() } else { theme.label() };
        for y in 0..inner.height.min(cells(lines.len()) + padding) {
            Pen::on(buffer, inner, y, theme).skip(1).symbol(theme.signs.selected, style);
        }
    }
    if shows_more_hint {
        let mut pen = Pen::on(buffer, inner, inner.height - 1, theme);
        pen.go_to(INDENT).text("Down", theme.loud().bold()).text(" more", theme.label());
    }
    draw_list_footer(sheet, scroll.top + extent.page, inner, theme, buffer);
}

/// Draws the selected row's description, and says what follows the visible rows.
fn draw_list_footer(
    sheet: &Sheet,
    visible_end: usize,
    inner: Rect,
    theme: &Theme,
    buffer: &mut Buffer,
) {
    let height = sheet.description_height(inner);
    if let Some(description) = &sheet.description
        && height > 0
    {
        let footer = Rect { y: inner.bottom() - height, height, ..inner };
        draw_description(description, footer, theme, buffer);
        let hint = rows_below_hint(sheet, theme, visible_end);
        Pen::on(buffer, footer, 0, theme).skip(1).text(&hint, theme.loud());
    }
}

/// The width of a footer's text, which has a blank column on each side.
pub(crate) fn footer_text_width(footer: Rect) -> u16 {
    footer.width.saturating_sub(2)
}

/// Draws the selected row's description, with a horizontal rule above it.
pub(crate) fn draw_description(text: &str, footer: Rect, theme: &Theme, buffer: &mut Buffer) {
    draw_footer(wrap(text, footer_text_width(footer)), footer, theme, buffer);
}

/// Draws a horizontal rule, and these lines below it.
pub(crate) fn draw_footer(
    mut lines: Vec<String>,
    footer: Rect,
    theme: &Theme,
    buffer: &mut Buffer,
) {
    let lines_max = usize::from(footer.height.saturating_sub(1));
    if lines.len() > lines_max && lines_max > 0 {
        // Join the overflow, so that the pen ends the last line in an ellipsis.
        let overflow = lines.split_off(lines_max - 1);
        lines.push(overflow.join(" "));
    }
    let [thin_rule, ..] = theme.signs.rules;
    Pen::on(buffer, footer, 0, theme).repeat(thin_rule, footer.width, theme.rule());
    for (y, line) in (1..footer.height).zip(lines) {
        Pen::on(buffer, footer, y, theme).skip(1).text(&line, theme.loud());
    }
}

/// Draws a sheet's heading. `caption` replaces the sheet's own.
fn draw_heading(
    sheet: &Sheet,
    caption: Option<&str>,
    view: &View<'_>,
    area: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    if let Some(invariant) = sheet.alarm {
        let (rule_style, name_style) = if invariant.is_only_a_risk() {
            (theme.warning(), theme.risk())
        } else {
            (theme.lost(), theme.alarm())
        };
        let mut pen = Pen::on(buffer, area, 0, theme);
        let width = pen.room();
        let [_, thick_rule] = theme.signs.rules;
        pen.repeat(thick_rule, width, rule_style);
        let name = format!(" {} {} ", theme.signs.no, sheet.name);
        Pen::on(buffer, area, 0, theme).skip(1).text(&name, name_style);
        return;
    }
    let caption = match caption.unwrap_or(&sheet.caption) {
        "" => Line::default(),
        caption => Line::styled(format!(" {caption} "), theme.text()),
    };
    let heading = Heading {
        says: caption,
        counts: Line::styled(sheet.counter.clone(), theme.label()),
        progress: sheet.progress,
        ..Heading::default()
    };
    let is_focused = match view.ui.top_pane() {
        Some(Pane::Text) => view.ui.selection.is_text_focused(),
        Some(_) => true,
        None => false,
    };
    heading.draw(&sheet.name, is_focused, theme, area, buffer);
}

/// Returns the group heading of a list's first visible row, if that heading has scrolled out of view.
fn hidden_group_name(sheet: &Sheet, top: usize) -> Option<&str> {
    if !sheet.is_list() {
        return None;
    }
    let mut rows_upwards = sheet.rows.iter().take(top + 1).rev();
    match rows_upwards.next()? {
        SheetRow::Group(_) => None,
        _ => rows_upwards.find_map(SheetRow::group_name),
    }
}

/// Names the groups below the last visible row, or else counts the rows there. Empty if there are no such rows.
fn rows_below_hint(sheet: &Sheet, theme: &Theme, visible_end: usize) -> String {
    let rows_below = sheet.rows.get(visible_end..).unwrap_or_default();
    if rows_below.is_empty() {
        return String::new();
    }
    let [_, down_arrow] = theme.signs.beyond;
    let groups = rows_below.iter().filter_map(SheetRow::group_name).collect::<Vec<_>>().join(", ");
    if groups.is_empty() {
        format!(" {down_arrow} {} more ", rows_below.len())
    } else {
        format!(" {down_arrow} {groups} ")
    }
}
