//! The clients' sessions, below the keys: each client's last number, and the answer that is saved for a retry (§8).

use super::live_groups;
use super::values::group_name;
use crate::raft::command::Sum;
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::View;
use crate::tui::view_model::store_keys::compared_servers;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeSet;

/// More clients than any pane has lines for.
const CLIENTS_MAX: usize = 64;
const HEADING: [&str; 4] = ["session", "number", "answer", ""];

/// A line for each client. If the servers differ about a client, each group has a line with its name.
fn lines(view: &View<'_>) -> Vec<[String; 4]> {
    let sessions =
        compared_servers(view).flat_map(|node| node.store().sessions().take(CLIENTS_MAX));
    let clients: BTreeSet<_> = sessions.map(|(client, _)| client).collect();
    let mut lines = Vec::new();
    for client in clients {
        let session = |node: NodeView<'_>| {
            Some((node.store().last_applied_for(client)?.number, node.store().saved_sum(client)))
        };
        let groups = live_groups(view, session);
        for servers in &groups {
            let server = servers.iter().next().and_then(|id| view.cluster.node(id));
            let Some((number, sum)) = server.and_then(session) else { continue };
            let names = if groups.len() > 1 { group_name(view, *servers) } else { String::new() };
            lines.push([
                format!("c{client}"),
                number.to_string(),
                sum.map(sum_text).unwrap_or_default(),
                names,
            ]);
        }
    }
    lines
}

fn sum_text(sum: Sum) -> String {
    sum.map_or_else(|_| "error".to_owned(), |sum| sum.to_string())
}

/// The lines that all sessions need, with their heading. 0 if there is none.
pub(super) fn height(view: &View<'_>) -> u16 {
    let count = cells(lines(view).len());
    count.saturating_add(count.min(1))
}

pub(super) fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    if area.is_empty() {
        return;
    }
    let mut lines = lines(view);
    let mut heading = HEADING.map(str::to_owned);
    if lines.len() >= area.height.into() {
        lines.truncate(usize::from(area.height) - 1);
        heading[3] = view.theme.signs.more.to_string();
    }
    lines.insert(0, heading);
    let width = |column: usize| lines.iter().map(|line| columns(&line[column])).max().unwrap_or(0);
    for (y, line) in (0..).zip(&lines) {
        let style = if y == 0 { view.theme.label() } else { view.theme.text() };
        let mut pen = Pen::on(buffer, area, y, view.theme);
        for (column, text) in line.iter().enumerate() {
            pen.skip(1);
            pen.left(text, width(column).min(pen.room()), style);
        }
    }
}
