//! Turns the rows of an RPC into styled lines, for the Now pane, the presenter view and the details of an event.

use crate::sim::explain::rpc::{Importance, RpcReport, RpcRow};
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap_beside;
use crate::tui::view_model::View;
use ratatui::layout::Size;
use ratatui::text::{Line, Span};
use std::cmp::Reverse;

/// The width of a step's number, including the gap after it.
const NUMBER_WIDTH: usize = 4;
const FIELD_GAP: &str = "  ";

/// The lines of the most important rows that fit. A row is never clipped, because that could change its meaning.
pub(crate) fn fitting_rpc_lines(
    report: &RpcReport,
    theme: &Theme,
    size: Size,
) -> Vec<Line<'static>> {
    let mut by_importance: Vec<_> = report.rows.iter().enumerate().collect();
    by_importance.sort_by_key(|(_, row)| Reverse(row.importance));
    let mut spare_height = usize::from(size.height);
    by_importance.retain(|(_, row)| {
        let height = rpc_lines(row, theme, size.width).len();
        let fits = height <= spare_height;
        if fits {
            spare_height -= height;
        }
        fits
    });
    by_importance.sort_by_key(|(position, _)| *position);
    let mut rows: Vec<_> = by_importance.into_iter().map(|(_, row)| row.clone()).collect();
    RpcRow::mark_continuations(&mut rows);
    rows.iter().flat_map(|row| rpc_lines(row, theme, size.width)).collect()
}

impl View<'_> {
    /// Whether the frame says what decided the outcome of the last step's RPC, so that other panes need not repeat it.
    pub(crate) fn shows_rpc_outcome(&self) -> bool {
        let Some(report) = self.stepped_rpc() else { return false };
        let area = self.frame.summary_area();
        if area.is_empty() {
            return self.shows_presenter(self.frame.layout()) && !self.ui.display.is_reduced();
        }
        let decisive = report.rows.iter().filter(|row| row.importance == Importance::Decisive);
        let height: usize =
            decisive.map(|row| rpc_lines(row, self.theme, area.width - 1).len()).sum();
        height <= usize::from(area.height)
    }
}

/// The lines of one row. A name stays on the same line as its value.
pub(crate) fn rpc_lines(row: &RpcRow, theme: &Theme, width: u16) -> Vec<Line<'static>> {
    let style = match row.importance {
        _ if row.is_warning => theme.lost().bold(),
        Importance::Title | Importance::Decisive => theme.loud().bold(),
        _ => theme.text(),
    };
    // A lone `>` between two numbers would read as a comparison.
    let text = row.text.replace('→', if theme.is_ascii() { "->" } else { "→" });
    let margin_width = if row.number.is_empty() { 0 } else { NUMBER_WIDTH };
    let number = if row.continues_step { "" } else { row.number };
    let mut lines = Vec::new();
    for mut margin in wrap_beside(&format!("{number:margin_width$}"), &text, width) {
        let text = margin.split_off(margin_width);
        lines
            .push(Line::from(vec![Span::styled(margin, theme.label()), Span::styled(text, style)]));
    }
    for (name, value) in &row.fields {
        let field = Line::from(vec![
            Span::styled(format!("{name} "), theme.label()),
            Span::styled(value.clone(), theme.loud().bold()),
        ]);
        match lines.last_mut() {
            Some(line) if cells(line.width() + field.width()) + columns(FIELD_GAP) <= width => {
                line.push_span(FIELD_GAP);
                line.extend(field);
            }
            _ if cells(field.width()) <= width => lines.push(field),
            _ => {
                let wrapped = wrap_beside(&format!("{name} "), value, width);
                lines.extend(
                    wrapped.into_iter().map(|line| Line::styled(line, theme.loud().bold())),
                );
            }
        }
    }
    lines
}
