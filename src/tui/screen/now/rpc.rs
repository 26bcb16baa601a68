//! Now while the user steps: the RPC that was just delivered.

use crate::sim::explain::rpc::RpcReport;
use crate::tui::context::View;
use crate::tui::context::rpc_lines::rpc_lines;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::Pen;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::cmp::Reverse;

pub(super) fn title(view: &View<'_>, _width: u16) -> Heading {
    let source = view.stepped_rpc().and_then(RpcReport::source);
    Heading::counting(view.theme, source.unwrap_or_default())
}

/// Draws the most important rows that fit. A row is never clipped, because that could change its meaning.
pub(super) fn draw(view: &View<'_>, report: &RpcReport, area: Rect, buffer: &mut Buffer) {
    let mut rows: Vec<_> = report.rows.iter().enumerate().collect();
    rows.sort_by_key(|(_, row)| Reverse(row.importance));
    let mut lines = Vec::new();
    for (position, row) in rows {
        let row_lines = rpc_lines(row, view.theme, area.width - 1);
        if lines.len() + row_lines.len() <= usize::from(area.height) {
            lines.extend(row_lines.into_iter().map(|line| (position, line)));
        }
    }
    lines.sort_by_key(|(position, _)| *position);
    for (row, (_, line)) in (0..).zip(lines) {
        Pen::on(buffer, area, row, view.theme).skip(1).line(&line);
    }
}
