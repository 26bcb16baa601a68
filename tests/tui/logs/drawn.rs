//! Reads the cells of the logs back from a frame without colours, and compares them with the servers' logs.

use crate::support::look::{FOCUS_RULE, PLAIN_RULE};
use crate::tui::store::positions::{Cells, cells};
use granary::cluster::ClusterView;
use granary::ids::{Index, NodeId};
use ratatui::buffer::Buffer;
use std::ops::RangeInclusive;

#[derive(Debug)]
pub struct DrawnCell {
    pub server: NodeId,
    /// Several if it is a fold.
    pub indexes: RangeInclusive<u64>,
    pub has_check_mark: bool,
    pub is_compared: bool,
    /// The first word of its command.
    pub command: String,
}

/// The cells whose indexes can be read: from a label above them, or by counting from a labelled neighbour.
pub fn drawn_cells(frame: &Buffer) -> Vec<DrawnCell> {
    let rows: Vec<Cells> = frame.area.rows().map(|row| cells(frame, row)).collect();
    let Some(top) = rows.iter().position(|row| row.concat().trim_start().starts_with("role "))
    else {
        return Vec::new();
    };
    let table = rows[top..].iter().take_while(|row| !row[0].starts_with([PLAIN_RULE, FOCUS_RULE]));
    let table: Vec<_> = table.collect();
    let mut drawn = Vec::new();
    for (y, row) in table.iter().enumerate() {
        let name = row[1..4].concat();
        if let Some(Ok(server)) = name.strip_prefix('s').map(|it| it.trim_end().parse()) {
            let lower = table.get(y + 1).filter(|it| it[1] == " " && it.contains(&"▏".to_owned()));
            drawn.extend(cells_of_row(NodeId(server), table[0], row, lower.copied()));
        }
    }
    drawn
}

fn cells_of_row(
    server: NodeId,
    labels: &Cells,
    upper: &Cells,
    lower: Option<&Cells>,
) -> Vec<DrawnCell> {
    let is_digit = |symbol: &String| symbol.parse::<u8>().is_ok();
    // Returns the column after the term. Terms are aligned to the right.
    let mark_column = |edge: usize| {
        let start = edge + 1 + usize::from(upper[edge + 1] == " ");
        let length = upper[start..].iter().take_while(|it| is_digit(it)).count();
        (length > 0 && ["▏", "!", "»"].contains(&upper[edge].as_str())).then_some(start + length)
    };
    let edges: Vec<_> = (0..upper.len() - 2).filter_map(|x| Some((x, mark_column(x)?))).collect();
    let mut indexes: Vec<_> = edges.iter().map(|(edge, _)| label_at(labels, *edge)).collect();
    let touches_next = |position: usize| edges[position].1 + 1 == edges[position + 1].0;
    for position in 1..edges.len() {
        let next = indexes[position - 1].as_ref().map(|it| it.end() + 1);
        let next = next.filter(|_| touches_next(position - 1));
        indexes[position] = indexes[position].clone().or(next.map(|it| it..=it));
    }
    for position in (1..edges.len()).rev() {
        let previous = indexes[position].as_ref().map(|it| it.start() - 1);
        let previous = previous.filter(|_| touches_next(position - 1));
        indexes[position - 1] = indexes[position - 1].clone().or(previous.map(|it| it..=it));
    }
    let cell = |(&(edge, mark), indexes): (&(usize, usize), Option<_>)| {
        let text =
            lower.map_or_else(|| upper[mark..].iter().skip(1), |it| it[edge..].iter().skip(1));
        let text: String = text.cloned().collect();
        let text = text.strip_prefix(' ').unwrap_or(&text);
        Some(DrawnCell {
            server,
            indexes: indexes?,
            has_check_mark: upper.get(mark)? == "✓",
            is_compared: upper[edge] == "»",
            command: text.split([' ', '▏', '!', '»', '│']).next()?.to_owned(),
        })
    };
    edges.iter().zip(indexes).filter_map(cell).collect()
}

/// The label that begins above a cell's edge, or one column after it.
fn label_at(labels: &Cells, edge: usize) -> Option<RangeInclusive<u64>> {
    let start = (edge..edge + 2).find(|x| labels[*x] != " " && " │".contains(&labels[x - 1]))?;
    let text = labels[start..].concat();
    let label = text.split([' ', '│']).next()?.trim_start_matches('#');
    let (first, last) = label.split_once('-').unwrap_or((label, label));
    Some(first.parse().ok()?..=last.parse().ok()?)
}

/// A cell has a check mark if its server knows that any of its entries is committed, and then it knows that of all.
#[track_caller]
pub fn check_commit_marks(cells: &[DrawnCell], cluster: ClusterView<'_>, screen: &str) {
    for cell in cells {
        let node = cluster.node(cell.server).expect(screen);
        for index in cell.indexes.clone().map(Index).filter(|it| node.log().entry(*it).is_some()) {
            let is_known = node.is_up() && index <= node.commit_index();
            assert_eq!(cell.has_check_mark, is_known, "#{index} in {cell:?}\n{screen}");
        }
    }
}
