//! The table of the Store pane, in the first of three forms that fits: a column per server, a column per group of servers
//! with equal stores, or a row per value. In each form, a value stands under or beside the names of its servers.

use super::values::{KeyValues, NOT_SET, group, hidden_keys, value_style};
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::cluster::NodeView;
use crate::tui::context::{View, shorten, words};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Span;

/// The rows above the keys: the servers' names, and lastApplied.
pub(super) const HEADER_ROWS: u16 = 2;
const APPLIED: &str = "applied";
/// Short values are spread out to columns of at most this width.
const SPREAD_WIDTH_MAX: u16 = 24;
/// The space after a list of servers, which must be wider than the spaces within it.
const GAP: u16 = 2;
/// Values get rows of their own rather than being cut to fewer columns than this.
const CUT_WIDTH_MIN: u16 = 12;

/// The keys to show.
#[derive(Default)]
pub(super) struct Page<'a> {
    /// Each key with its position in the whole list.
    pub(super) keys: Vec<(usize, &'a [u8])>,
    /// The length of the whole list.
    pub(super) count: usize,
    pub(super) cursor: Option<usize>,
}

pub(super) struct Row {
    /// The position of the key that this row is about.
    pub(super) position: Option<usize>,
    /// Each text with its first column.
    cells: Vec<(u16, Span<'static>)>,
}

struct Column {
    servers: NodeSet,
    heading: String,
    /// The width without the gap after it.
    width: u16,
}

pub(super) struct Table<'t, 'a> {
    pub(super) view: &'t View<'a>,
    pub(super) page: &'t Page<'a>,
    pub(super) area: Rect,
}

impl<'a> Table<'_, 'a> {
    pub(super) fn draw(&self, buffer: &mut Buffer) {
        let theme = self.view.theme;
        for (y, row) in (0..self.area.height).zip(self.rows()) {
            let mut pen = Pen::on(buffer, self.area, y, theme);
            if row.position.is_some() && row.position == self.page.cursor {
                pen.symbol(theme.signs.selected, theme.loud());
            }
            for (x, span) in row.cells {
                pen.go_to(x).text(&span.content, span.style);
            }
        }
    }

    pub(super) fn rows(&self) -> Vec<Row> {
        let width = self.area.width;
        let values = self.values(width);
        let longest = values.iter().map(KeyValues::width).max().unwrap_or(0);
        let stores = self.live_groups(|node| node.store().hash());
        let store_count = cells(stores.len()).max(1);
        // Keys get two fifths of the width, and whatever the values leave.
        let values_width = store_count.saturating_mul(longest.max(columns(NOT_SET)) + GAP);
        let names = self.key_names(width.saturating_sub(1 + values_width).max(width * 2 / 5));
        let left = 2 + names.iter().map(|name| columns(name)).fold(columns(APPLIED), u16::max);
        let room = width.saturating_sub(left);

        if let Some(servers) = self.server_columns(longest, room) {
            return self.under_headings(&names, &values, &servers, left, 1);
        }
        if let Some(groups) = self.group_columns(&stores, &values, room) {
            return self.under_headings(&names, &values, &groups, left, GAP);
        }
        // Rows take more height, which pays only if they show the values whole or columns would show too little.
        let cut_width = ((room + GAP) / store_count).saturating_sub(GAP);
        let label_width = self.label_width();
        if cut_width >= CUT_WIDTH_MIN && GAP + label_width + longest > width {
            let values = self.values(cut_width);
            if let Some(groups) = self.group_columns(&stores, &values, room) {
                return self.under_headings(&names, &values, &groups, left, GAP);
            }
        }
        self.beside_labels(label_width)
    }

    fn values(&self, width: u16) -> Vec<KeyValues<'a>> {
        self.page.keys.iter().map(|(_, key)| KeyValues::new(self.view, key, width)).collect()
    }

    fn key_names(&self, width: u16) -> Vec<String> {
        let keys: Vec<_> = self.page.keys.iter().map(|(_, key)| *key).collect();
        shorten::distinct(&keys, width, self.view.theme)
    }

    /// Groups the servers that are up by a property.
    fn live_groups<T: PartialEq>(&self, property: impl Fn(NodeView<'a>) -> T) -> Vec<NodeSet> {
        let live = self.view.seen_nodes().filter(|node| node.is_up());
        let groups = group(live.map(|node| (property(node), node.id())));
        groups.into_iter().map(|(_, servers)| servers).collect()
    }

    fn live_nodes(&self, servers: NodeSet) -> impl Iterator<Item = NodeView<'a>> {
        self.view.seen_nodes().filter(move |node| node.is_up() && servers.contains(node.id()))
    }

    /// Columns of equal width, one per server, if they fit.
    fn server_columns(&self, longest: u16, room: u16) -> Option<Vec<Column>> {
        let share = ((room + 1) / cells(self.view.seen_nodes().count()).max(1)).checked_sub(1)?;
        let width = share.min(SPREAD_WIDTH_MAX.max(longest + 1));
        let column = |node: NodeView<'_>| {
            let (servers, heading) = (NodeSet::from_iter([node.id()]), node.id().to_string());
            let needed = longest.max(columns(&heading)).max(cells(self.applied(servers).width()));
            (needed <= width).then_some(Column { servers, heading, width })
        };
        self.view.seen_nodes().map(column).collect()
    }

    /// One column per store, if they fit. Servers that are down get one if there is room left.
    fn group_columns(
        &self,
        stores: &[NodeSet],
        values: &[KeyValues<'_>],
        room: u16,
    ) -> Option<Vec<Column>> {
        let down: NodeSet =
            self.view.seen_nodes().filter(|it| !it.is_up()).map(NodeView::id).collect();
        let column = |servers: NodeSet, heading_width| {
            let heading = self.names(servers, heading_width);
            let first = self.live_nodes(servers).next();
            let texts =
                values.iter().filter_map(|it| Some(it.text_of(first?.id()).unwrap_or(NOT_SET)));
            let least = columns(&heading).max(cells(self.applied(servers).width()));
            Column { servers, heading, width: texts.map(columns).fold(least, u16::max) }
        };
        let (listed, abridged) = (columns("s1 s2 s3 s4"), columns("s1 s2"));
        let attempts = [(down, listed), (down, abridged), (NodeSet::EMPTY, abridged)];
        attempts.into_iter().find_map(|(down, heading_width)| {
            let groups = stores.iter().copied().chain([down]).filter(|it| !it.is_empty());
            let groups: Vec<_> = groups.map(|servers| column(servers, heading_width)).collect();
            let width = groups.iter().map(|column| column.width + GAP).fold(0, u16::saturating_add);
            (width <= room + GAP).then_some(groups)
        })
    }

    /// The rows of a table with these columns, the first of which starts at `left`.
    fn under_headings(
        &self,
        names: &[String],
        values: &[KeyValues<'_>],
        groups: &[Column],
        left: u16,
        gap: u16,
    ) -> Vec<Row> {
        let theme = self.view.theme;
        let row = |position, name: Span<'static>, cell: &dyn Fn(&Column) -> Span<'static>| {
            let mut row = Row { position, cells: vec![(1, name)] };
            let mut x = left;
            for column in groups {
                row.cells.push((x, cell(column)));
                x += column.width + gap;
            }
            row
        };
        let hidden = hidden_keys(self.page.count - names.len(), left - 2);
        let heading = |column: &Column| Span::styled(column.heading.clone(), theme.label());
        let mut rows = vec![
            row(None, Span::styled(hidden, theme.loud()), &heading),
            row(None, Span::styled(APPLIED, theme.label()), &|column| self.applied(column.servers)),
        ];
        for (((position, _), name), values) in self.page.keys.iter().zip(names).zip(values) {
            let value = |column: &Column| self.value(values, column.servers, column.width);
            rows.push(row(
                Some(*position),
                Span::styled(name.clone(), theme.loud().bold()),
                &value,
            ));
        }
        rows
    }

    /// The groups of servers that agree on a key, each with its label.
    fn labels(&self, key: &[u8]) -> impl Iterator<Item = (String, NodeSet)> {
        let groups = self.live_groups(|node| node.store().get(key).map(|entry| &*entry.value));
        groups.into_iter().map(|servers| (self.names(servers, self.area.width * 2 / 7), servers))
    }

    /// The width of the longest label, with the gap after it.
    fn label_width(&self) -> u16 {
        let labels = self.page.keys.iter().flat_map(|(_, key)| self.labels(key));
        labels.map(|(label, _)| columns(&label)).max().unwrap_or(0) + GAP
    }

    /// A row for each value of each key. If the values do not fit beside their key, they go below it.
    fn beside_labels(&self, label_width: u16) -> Vec<Row> {
        let (theme, width) = (self.view.theme, self.area.width);
        let names = self.key_names(width.saturating_sub(1));
        let short_names = names.iter().map(|name| columns(name)).filter(|it| *it <= width / 3);
        let key_width = short_names.max().unwrap_or(0);
        let value_width = width.saturating_sub(GAP + label_width);
        let mut blocks = Vec::new();
        for (&(position, key), name) in self.page.keys.iter().zip(names) {
            let values = KeyValues::new(self.view, key, value_width);
            let is_beside = columns(&name) <= key_width
                && key_width + values.width().max(columns(NOT_SET)) <= value_width;
            let x = if is_beside { key_width + GAP } else { GAP };
            let position = Some(position);
            let row = |(label, servers)| {
                let label = (x, Span::styled(label, theme.label()));
                let value = (x + label_width, self.value(&values, servers, value_width));
                Row { position, cells: vec![label, value] }
            };
            let mut block: Vec<_> = self.labels(key).map(row).collect();
            if !is_beside {
                block.insert(0, Row { position, cells: Vec::new() });
            }
            block[0].cells.insert(0, (1, Span::styled(name, theme.loud().bold())));
            blocks.push(block);
        }
        self.fit(blocks)
    }

    /// Keeps the rows of as many keys as fit, including the one at the cursor, and counts the rest in a last row.
    fn fit(&self, mut blocks: Vec<Vec<Row>>) -> Vec<Row> {
        let row_count = |blocks: &[Vec<Row>]| blocks.iter().map(Vec::len).sum::<usize>();
        if blocks.len() == self.page.count && row_count(&blocks) <= self.area.height.into() {
            return blocks.into_iter().flatten().collect();
        }
        let height = usize::from(self.area.height.saturating_sub(1));
        while blocks.len() > 1 && row_count(&blocks) > height {
            let last = blocks.len() - 1;
            blocks.remove(if blocks[last][0].position == self.page.cursor { 0 } else { last });
        }
        let mut note = hidden_keys(self.page.count - blocks.len(), self.area.width);
        let mut rows: Vec<_> = blocks.into_iter().flatten().collect();
        if rows.len() > height {
            let values = words::count((rows.len() - height) as u64, "value", "values");
            note = format!("+{values} {note}");
            rows.truncate(height);
        }
        rows.push(Row {
            position: None,
            cells: vec![(1, Span::styled(note, self.view.theme.loud()))],
        });
        rows
    }

    /// `all`, or `s1 s3 s4 s5`, or if that is wider than `width`, `s1,3-5`.
    fn names(&self, servers: NodeSet, width: u16) -> String {
        if servers.len() > 1 && servers.len() == self.view.cluster.node_count() {
            return "all".to_owned();
        }
        let numbers: Vec<_> = servers.iter().map(|NodeId(number)| number).collect();
        let runs = numbers.chunk_by(|one, next| one + 1 == *next).map(|run| match run {
            [first, last] => format!("{first},{last}"),
            [first, .., last] => format!("{first}-{last}"),
            _ => run[0].to_string(),
        });
        let abridged = format!("s{}", runs.collect::<Vec<_>>().join(","));
        words::first_that_fits([servers.listed(), abridged], width)
    }

    /// The servers' lastApplied, or its range.
    fn applied(&self, servers: NodeSet) -> Span<'static> {
        let theme = self.view.theme;
        let indexes = || self.live_nodes(servers).map(NodeView::applied_index);
        match indexes().min().zip(indexes().max()) {
            None => Span::styled(theme.signs.down.to_string(), theme.lost()),
            Some((low, high)) if low == high => Span::styled(format!("#{low}"), theme.label()),
            Some((low, high)) => Span::styled(format!("#{low}-{high}"), theme.label()),
        }
    }

    /// The value that these servers share. Servers that are down have none.
    fn value(&self, values: &KeyValues<'_>, servers: NodeSet, width: u16) -> Span<'static> {
        let Some(node) = self.live_nodes(servers).next() else { return Span::default() };
        let text = match values.text_of(node.id()) {
            Some(text) => text.to_owned(),
            None if columns(NOT_SET) <= width => NOT_SET.to_owned(),
            None => self.view.theme.signs.free.to_string(),
        };
        Span::styled(text, value_style(self.view, node, values.key))
    }
}
