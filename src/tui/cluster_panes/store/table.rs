//! The table of the Store pane, in the first of three forms that fits: a column per server, a column per group of
//! servers with equal stores, or a row per value. Each value appears under or beside the names of its servers.

use super::values::{KeyValues, NOT_SET, exclusion_sign, group_name, hidden_keys, value_style};
use super::{equal_stores, live_groups};
use crate::raft::command::key_text;
use crate::raft::ids::NodeSet;
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::{View, shorten, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Span;

/// The rows above the keys: the servers' names, and lastApplied.
pub(super) const HEADER_ROWS: u16 = 2;
const APPLIED: &str = "applied";
const DOWN: &str = "down";
/// Short values are spread out to columns of at most this width.
const SPREAD_WIDTH_MAX: u16 = 23;
/// The space between values, which must be wider than a space within one.
const GAP: u16 = 2;
/// Values get rows of their own rather than being truncated to less than this width.
const TRUNCATED_WIDTH_MIN: u16 = 12;
/// The narrowest column, if a row for each value would hide keys.
const CROWDED_WIDTH_MIN: u16 = 8;

#[derive(Default)]
pub(super) struct VisibleKeys<'a> {
    /// Each key with its position in the whole list.
    pub(super) keys: Vec<(usize, &'a [u8])>,
    /// The length of the whole list.
    pub(super) count: usize,
    pub(super) cursor: Option<usize>,
}

pub(super) struct TableRow {
    /// The position of the key that this row is about.
    pub(super) position: Option<usize>,
    /// Each text with its first column.
    cells: Vec<(u16, Span<'static>)>,
}

struct Column {
    servers: NodeSet,
    /// The width without the gap after it.
    width: u16,
}

pub(super) struct Table<'t, 'a> {
    pub(super) view: &'t View<'a>,
    pub(super) visible: &'t VisibleKeys<'a>,
    pub(super) area: Rect,
}

impl<'a> Table<'_, 'a> {
    pub(super) fn draw(&self, buffer: &mut Buffer) {
        let theme = self.view.theme;
        for (y, row) in (0..self.area.height).zip(self.rows()) {
            let mut pen = Pen::on(buffer, self.area, y, theme);
            if row.position.is_some() && row.position == self.visible.cursor {
                pen.symbol(theme.signs.selected, theme.loud());
            }
            for (x, span) in row.cells {
                pen.go_to(x).text(&span.content, span.style);
            }
        }
    }

    pub(super) fn rows(&self) -> Vec<TableRow> {
        let width = self.area.width;
        let values = self.values(width);
        let longest = values.iter().map(KeyValues::width).max().unwrap_or(0);
        let stores = equal_stores(self.view);
        let store_count = cells(stores.len()).max(1);
        // Keys get the width that the values leave, but at least two fifths.
        let values_width = store_count.saturating_mul(longest.max(columns(NOT_SET)) + GAP);
        let names = self.key_names(width.saturating_sub(1 + values_width).max(width * 2 / 5));
        let left = 2 + names.iter().map(|name| columns(name)).fold(columns(APPLIED), u16::max);
        let columns_width = width.saturating_sub(left);

        let grid = self.server_columns(longest, columns_width);
        if let Some(grid) = grid.or_else(|| self.group_columns(&stores, &values, columns_width)) {
            return self.layout_in_columns(&names, &values, &grid, left);
        }
        // Prefer truncated columns, which take less height, unless they are too narrow or rows would show everything.
        let cut_width = ((columns_width + GAP) / store_count).saturating_sub(GAP);
        let label_width = self.label_width();
        let rows = self.layout_in_rows(label_width, longest);
        let has_row = |position: usize| rows.iter().any(|row| row.position == Some(position));
        let hides_keys = !self.visible.keys.iter().all(|(position, _)| has_row(*position));
        let cuts_values = GAP + label_width + longest > width;
        if (hides_keys && cut_width >= CROWDED_WIDTH_MIN)
            || (cuts_values && cut_width >= TRUNCATED_WIDTH_MIN)
        {
            let values = self.values(cut_width);
            if let Some(grid) = self.group_columns(&stores, &values, columns_width) {
                return self.layout_in_columns(&names, &values, &grid, left);
            }
        }
        rows
    }

    fn values(&self, width: u16) -> Vec<KeyValues<'a>> {
        self.visible.keys.iter().map(|(_, key)| KeyValues::new(self.view, key, width)).collect()
    }

    fn key_names(&self, width: u16) -> Vec<String> {
        self.visible
            .keys
            .iter()
            .map(|(_, key)| key_text(shorten::text(self.view, key, width)))
            .collect()
    }

    fn live_nodes(&self, servers: NodeSet) -> impl Iterator<Item = NodeView<'a>> {
        self.view.seen_nodes().filter(move |node| node.is_up() && servers.contains(node.id()))
    }

    /// Columns of equal width, one per server, if they fit.
    fn server_columns(&self, longest: u16, width: u16) -> Option<Vec<Column>> {
        let count = cells(self.view.seen_nodes().count()).max(1);
        // One space is enough between names and between indexes.
        let header_width = ((width + 1) / count).checked_sub(1)?;
        let width = ((width + GAP) / count).checked_sub(GAP)?.min(SPREAD_WIDTH_MAX.max(longest));
        let column = |node: NodeView<'_>| {
            let servers = NodeSet::from_iter([node.id()]);
            let fits = longest <= width && self.header_width(servers) <= header_width;
            fits.then_some(Column { servers, width })
        };
        self.view.seen_nodes().map(column).collect()
    }

    fn header_width(&self, servers: NodeSet) -> u16 {
        columns(&group_name(self.view, servers)).max(cells(self.applied(servers).width()))
    }

    /// One column per group of servers with equal stores, if they fit. The other servers get theirs if there is room.
    fn group_columns(
        &self,
        stores: &[NodeSet],
        values: &[KeyValues<'_>],
        width: u16,
    ) -> Option<Vec<Column>> {
        let down: NodeSet =
            self.view.seen_nodes().filter(|it| !it.is_up()).map(NodeView::id).collect();
        let excluded = self.view.seen_nodes().filter(|it| exclusion_sign(self.view, *it).is_some());
        let others: Vec<_> =
            excluded.map(|it| NodeSet::from_iter([it.id()])).chain([down]).collect();
        let column = |servers: NodeSet, not_set_width| {
            let first = self.live_nodes(servers).next();
            let widths = values
                .iter()
                .filter_map(|it| Some(it.text_of(first?.id()).map_or(not_set_width, columns)));
            let widths = widths.chain(first.is_none().then(|| columns(DOWN)));
            Column { servers, width: widths.fold(self.header_width(servers), u16::max) }
        };
        let attempts = [&others[..], &[]].map(|others| [(others, columns(NOT_SET)), (others, 1)]);
        attempts.into_iter().flatten().find_map(|(others, not_set_width)| {
            let groups = stores.iter().chain(others).copied().filter(|it| !it.is_empty());
            let mut groups: Vec<_> = groups.map(|servers| column(servers, not_set_width)).collect();
            groups.sort_by_key(|column| column.servers.iter().next());
            let needed =
                groups.iter().map(|column| column.width + GAP).fold(0, u16::saturating_add);
            (needed <= width + GAP).then_some(groups)
        })
    }

    /// The rows of a table with these columns, the first of which starts at `left`.
    fn layout_in_columns(
        &self,
        names: &[String],
        values: &[KeyValues<'_>],
        groups: &[Column],
        left: u16,
    ) -> Vec<TableRow> {
        let theme = self.view.theme;
        let row = |position, name: Span<'static>, cell: &dyn Fn(&Column) -> Span<'static>| {
            let mut row = TableRow { position, cells: vec![(1, name)] };
            let mut x = left;
            for column in groups {
                row.cells.push((x, cell(column)));
                x += column.width + GAP;
            }
            row
        };
        let hidden = hidden_keys(self.visible.count - names.len(), left - 2);
        let heading =
            |column: &Column| Span::styled(group_name(self.view, column.servers), theme.label());
        let mut rows = vec![
            row(None, Span::styled(hidden, theme.loud()), &heading),
            row(None, Span::styled(APPLIED, theme.label()), &|column| {
                let applied = self.applied(column.servers);
                let has_word = self.live_nodes(column.servers).next().is_none()
                    && columns(DOWN) <= column.width;
                if has_word { applied.content(DOWN) } else { applied }
            }),
        ];
        // Use one placeholder for all missing values: `not set` if it fits in every column that needs it, or else a
        // dot.
        let lacks_key =
            |node: NodeView<'_>| values.iter().any(|it| it.text_of(node.id()).is_none());
        let lacking = groups.iter().filter(|column| self.live_nodes(column.servers).any(lacks_key));
        let not_set_width = lacking.map(|column| column.width).min().unwrap_or(0);
        for (((position, _), name), values) in self.visible.keys.iter().zip(names).zip(values) {
            let value = |column: &Column| self.value(values, column.servers, not_set_width);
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
        let groups =
            live_groups(self.view, |node| node.store().get(key).map(|entry| &*entry.value));
        groups.into_iter().map(|servers| (group_name(self.view, servers), servers))
    }

    /// The width of the longest label, with the gap after it.
    fn label_width(&self) -> u16 {
        let labels = self.visible.keys.iter().flat_map(|(_, key)| self.labels(key));
        labels.map(|(label, _)| columns(&label)).max().unwrap_or(0) + GAP
    }

    /// A row for each value of each key. If the values do not fit beside their key, they go below it.
    fn layout_in_rows(&self, label_width: u16, longest: u16) -> Vec<TableRow> {
        let (theme, width) = (self.view.theme, self.area.width);
        let names = self.key_names(width.saturating_sub(1));
        let short_names = names.iter().map(|name| columns(name)).filter(|it| *it <= width / 3);
        let mut key_width = short_names.max().unwrap_or(0);
        let value_width = width.saturating_sub(GAP + label_width);
        if columns(APPLIED) + longest.max(columns(NOT_SET)) <= value_width {
            key_width = key_width.max(columns(APPLIED));
        }
        let mut blocks = Vec::new();
        for (&(position, key), name) in self.visible.keys.iter().zip(names) {
            let values = KeyValues::new(self.view, key, value_width);
            let is_beside = columns(&name) <= key_width
                && key_width + values.width().max(columns(NOT_SET)) <= value_width;
            let x = if is_beside { key_width + GAP } else { GAP };
            let position = Some(position);
            let row = |(label, servers)| {
                let label = (x, Span::styled(label, theme.label()));
                let value = (x + label_width, self.value(&values, servers, value_width));
                TableRow { position, cells: vec![label, value] }
            };
            let mut block: Vec<_> = self.labels(key).map(row).collect();
            if !is_beside {
                block.insert(0, TableRow { position, cells: Vec::new() });
            }
            block[0].cells.insert(0, (1, Span::styled(name, theme.loud().bold())));
            blocks.push(block);
        }
        let mut rows = self.fit(blocks);
        let applied = self.applied_rows(key_width.max(columns(APPLIED)) + GAP, label_width);
        let mut cells = applied.iter().flat_map(|row| &row.cells);
        let is_whole = cells.all(|(x, text)| x + columns(&text.content) <= self.area.width);
        if is_whole && rows.len() + applied.len() <= self.area.height.into() {
            rows.splice(..0, applied);
        }
        rows
    }

    /// A row for each lastApplied, with the names of its servers at `x`.
    fn applied_rows(&self, x: u16, label_width: u16) -> Vec<TableRow> {
        let label = |text: String| Span::styled(text, self.view.theme.label());
        let servers = self.view.seen_nodes().map(NodeView::id);
        let groups =
            words::group_servers(servers.map(|id| (self.applied(NodeSet::from_iter([id])), id)));
        let widths =
            groups.iter().map(|(_, servers)| columns(&group_name(self.view, *servers)) + GAP);
        let index_x = x + widths.fold(label_width, u16::max);
        let mut name = Some((1, label(APPLIED.to_owned())));
        let row = |(index, servers)| {
            let cells = [(x, label(group_name(self.view, servers))), (index_x, index)];
            TableRow { position: None, cells: name.take().into_iter().chain(cells).collect() }
        };
        groups.into_iter().map(row).collect()
    }

    /// Keeps the rows of as many keys as fit, including the one at the cursor, and counts the rest in a last row.
    fn fit(&self, mut blocks: Vec<Vec<TableRow>>) -> Vec<TableRow> {
        let row_count = |blocks: &[Vec<TableRow>]| blocks.iter().map(Vec::len).sum::<usize>();
        if blocks.len() == self.visible.count && row_count(&blocks) <= self.area.height.into() {
            return blocks.into_iter().flatten().collect();
        }
        let height = usize::from(self.area.height.saturating_sub(1));
        while blocks.len() > 1 && row_count(&blocks) > height {
            let last = blocks.len() - 1;
            let has_cursor = blocks[last][0].position == self.visible.cursor;
            // Rather than leave rows free, show only some of the last key's values.
            if !has_cursor && row_count(&blocks[..last]) < height {
                break;
            }
            blocks.remove(if has_cursor { 0 } else { last });
        }
        let mut note = hidden_keys(self.visible.count - blocks.len(), self.area.width);
        let mut rows: Vec<_> = blocks.into_iter().flatten().collect();
        if rows.len() > height {
            let values = words::count((rows.len() - height) as u64, "value", "values");
            note = format!("+{values} {note}");
            rows.truncate(height);
        }
        rows.push(TableRow {
            position: None,
            cells: vec![(1, Span::styled(note, self.view.theme.loud()))],
        });
        rows
    }

    /// The servers' lowest lastApplied, with a `+` if some have applied more.
    fn applied(&self, servers: NodeSet) -> Span<'static> {
        let theme = self.view.theme;
        let indexes = || self.live_nodes(servers).map(NodeView::applied_index);
        let sign = String::from_iter(
            self.live_nodes(servers).find_map(|it| exclusion_sign(self.view, it)),
        );
        match indexes().min().zip(indexes().max()) {
            None => Span::styled(theme.signs.down.to_string(), theme.lost()),
            Some((low, high)) => {
                let more = if low < high { "+" } else { "" };
                Span::styled(format!("{sign}{}{more}", words::entries(low, low)), theme.label())
            }
        }
    }

    /// The value that these servers share. Servers that are down have none.
    fn value(&self, values: &KeyValues<'_>, servers: NodeSet, not_set_width: u16) -> Span<'static> {
        let Some(node) = self.live_nodes(servers).next() else { return Span::default() };
        let text = match values.text_of(node.id()) {
            Some(text) => text.to_owned(),
            None if columns(NOT_SET) <= not_set_width => NOT_SET.to_owned(),
            None => self.view.theme.signs.free.to_string(),
        };
        Span::styled(text, value_style(self.view, node, values.key))
    }
}
