//! Server pane: the selected server in the terms of Figure 2, shown above a chosen diagram on the largest screens.

use super::details::server;
use crate::tui::state::Pane;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::Pen;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::sheet::{self, SheetRow};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Styled;
use ratatui::text::Line;

pub(crate) const PANE: PaneRow =
    PaneRow { pane: Pane::Server, name: "Server", title, draw, ..PANE_DEFAULTS };

fn title(view: &View<'_>, _width: u16) -> Heading {
    let node = view.selected();
    Heading {
        name: Some(node.id().to_string()),
        says: Line::styled(format!(" {} ", server::word(view, node)), view.theme.text()),
        counts: Line::styled("Figure 2; Enter shows all", view.theme.label()),
        ..Heading::default()
    }
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let sheet = server::sheet_within(view, Some(area));
    let mut lines = sheet::lines(&sheet, view.theme, area);
    lines.truncate(area.height.into());
    // A group's heading is useless without any of its rows.
    lines.pop_if(|line| {
        let text = line.to_string();
        sheet.rows.iter().any(|row| matches!(row, SheetRow::Group(name) if text.trim() == name))
    });
    for (row, mut line) in (0..area.height).zip(lines) {
        if line.width() >= usize::from(area.width) {
            drop_remark(&mut line, view.theme);
        }
        Pen::on(buffer, area, row, view.theme).skip(1).line(&line);
    }
}

/// Removes the remark at the end of a line that is too long. A red remark keeps its symbol.
fn drop_remark(line: &mut Line<'_>, theme: &Theme) {
    let Some(remark) = line.spans.pop() else { return };
    if remark.style == theme.lost() {
        let symbol: String = remark.content.chars().take(1).collect();
        line.push_span(symbol.set_style(remark.style));
    }
}
