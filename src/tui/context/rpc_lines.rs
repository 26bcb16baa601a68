//! Turns the rows of an RPC into styled lines, for Now and for the details of an event.

use crate::sim::explain::rpc::{Importance, RpcRow};
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap_beside;
use ratatui::text::{Line, Span};

/// The width of a step's number, including the gap after it.
const NUMBER_WIDTH: usize = 4;
const FIELD_GAP: &str = "  ";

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
    let mut lines = Vec::new();
    for mut margin in wrap_beside(&format!("{:margin_width$}", row.number), &text, width) {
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
            _ => lines.push(field),
        }
    }
    lines
}
