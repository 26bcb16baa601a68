//! The table of the Store pane: a column per server, a row for lastApplied, and a row per key.
//!
//! A row whose values do not fit into the columns groups the servers instead: `paris (s1 s3)  oslo (s2 s4 s5)`.

use super::values::{KeyValues, VALUE_WIDTH_MIN, compared_style, group, value_style};
use crate::raft::ids::NodeSet;
use crate::sim::cluster::NodeView;
use crate::tui::context::{View, shorten};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// The rows above the keys: the servers' names, and lastApplied.
pub(super) const HEADER_ROWS: u16 = 2;
const APPLIED: &str = "applied";
/// The widths of a server's column, including the gap before it.
const COLUMN_WIDTH_MIN: u16 = 3;
const COLUMN_WIDTH_MAX: u16 = 24;

/// Draws the table for these keys. `cursor` is a position among them.
pub(super) fn draw<'a>(
    view: &View<'a>,
    keys: &[&'a [u8]],
    cursor: Option<usize>,
    area: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let server_count = cells(view.seen_nodes().count()).max(1);
    let key_width_max =
        area.width.saturating_sub(1 + server_count * COLUMN_WIDTH_MIN).min(area.width * 2 / 5);
    let names = shorten::distinct(keys, key_width_max.max(columns(APPLIED)), theme);
    let key_width = names.iter().map(|name| columns(name)).fold(columns(APPLIED), u16::max);
    let column_width = (area.width.saturating_sub(1 + key_width) / server_count)
        .clamp(COLUMN_WIDTH_MIN, COLUMN_WIDTH_MAX);
    let draw_columns = |cell: &dyn Fn(NodeView<'a>) -> Span<'static>, pen: &mut Pen<'_>| {
        for (node, x) in view.seen_nodes().zip((key_width + 2..).step_by(column_width.into())) {
            let span = cell(node);
            pen.go_to(x).text(&span.content, span.style);
        }
    };
    let down = || Span::styled(theme.signs.down.to_string(), theme.lost());

    draw_columns(
        &|node| Span::styled(node.id().to_string(), theme.label()),
        &mut Pen::on(buffer, area, 0, theme),
    );
    let mut pen = Pen::on(buffer, area, 1, theme);
    pen.skip(1).left(APPLIED, key_width + 1, theme.label());
    let applied =
        |node: NodeView<'_>| Span::styled(format!("#{}", node.applied_index()), theme.label());
    if view.seen_nodes().all(|node| applied(node).width() < column_width.into()) {
        draw_columns(&|node| if node.is_up() { applied(node) } else { down() }, &mut pen);
    } else {
        pen.line(&grouped(view, &applied, pen.room()).unwrap_or_else(|| "differs".into()));
    }

    for (position, (key, name)) in keys.iter().zip(&names).enumerate() {
        let mut pen = Pen::on(buffer, area, HEADER_ROWS + cells(position), theme);
        if cursor == Some(position) {
            pen.symbol(theme.signs.selected, theme.loud());
        }
        pen.go_to(1).left(name, key_width + 1, theme.loud().bold());
        let values = KeyValues::new(view, key, area.width);
        if values.width() < column_width {
            let value = |node: NodeView<'_>| {
                Span::styled(values.text_of(node.id(), theme), value_style(view, node, key))
            };
            draw_columns(&|node| if node.is_up() { value(node) } else { down() }, &mut pen);
        } else {
            pen.line(&grouped_values(view, key, values.width(), pen.room()));
        }
    }
}

/// A key's values with their servers, shortened as far as is needed to fit into `width` columns.
fn grouped_values<'a>(view: &View<'a>, key: &'a [u8], longest: u16, width: u16) -> Line<'static> {
    let line_for = |value_width| {
        let values = KeyValues::new(view, key, value_width);
        let value = |node: NodeView<'a>| {
            Span::styled(values.text_of(node.id(), view.theme), compared_style(view, node, key))
        };
        grouped(view, &value, width)
    };
    let shortened = || {
        let widths: Vec<_> = (VALUE_WIDTH_MIN..longest).collect();
        let fitting_count = widths.partition_point(|width| line_for(*width).is_some());
        line_for(*widths[..fitting_count].last()?)
    };
    line_for(longest)
        .or_else(shortened)
        .unwrap_or_else(|| Line::styled("the values differ", view.theme.loud().underlined()))
}

/// Lists each distinct cell with the live servers that have it. Returns `None` if that needs more than `width` columns.
fn grouped<'a>(
    view: &View<'a>,
    cell: &dyn Fn(NodeView<'a>) -> Span<'static>,
    width: u16,
) -> Option<Line<'static>> {
    let live = view.seen_nodes().filter(|node| node.is_up());
    let mut groups = group(live.map(|node| (cell(node), node.id())));
    groups.sort_by_key(|(_, servers)| servers.len());
    let (_, largest) = *groups.last()?;
    let names = |servers: NodeSet, is_short: bool| {
        if servers.len() == view.cluster.node_count() {
            "all".to_owned()
        } else if !is_short {
            servers.listed()
        } else if servers != largest {
            servers.listed().replace(" s", ",")
        } else if groups.len() == 1 {
            "live".to_owned()
        } else if view.seen_nodes().all(NodeView::is_up) {
            "rest".to_owned()
        } else {
            "other live".to_owned()
        }
    };
    let line = |is_short| {
        let spans = groups.iter().flat_map(|(value, servers)| {
            let names =
                Span::styled(format!(" ({})", names(*servers, is_short)), view.theme.label());
            [Span::raw(if is_short { " " } else { "  " }), value.clone(), names]
        });
        spans.skip(1).collect::<Line<'_>>()
    };
    [false, true].into_iter().map(line).find(|line| line.width() <= width.into())
}
