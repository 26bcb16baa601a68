//! The zoomed Logs pane, which shows every command in full: a row per index, and a column per server.
//!
//! If the commands are too long for the servers' columns, they follow in a column of their own. Each different entry at an
//! index then has its own lines.

use super::role;
use crate::raft::ids::Index;
use crate::raft::log::Entry;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::conflict::first_conflict_between;
use crate::sim::explain::wording::removed::Deletion;
use crate::tui::cluster_panes::now;
use crate::tui::state::Pane;
use crate::tui::state::layout::{RPC_HEIGHT_MIN, split_top};
use crate::tui::toolkit::pen::{Pen, cells, columns, digits};
use crate::tui::toolkit::picture::paint;
use crate::tui::toolkit::picture::placed::{Form, Mark, Placed, PlacedEntry};
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::entry_text::{cell_text, cell_width, skip_note};
use crate::tui::view_model::{Target, View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The columns of an entry besides its term and its command.
const EDGES: u16 = 2;

/// From the first conflicting entry to the last one. Deleted entries count as if they were still in their log.
pub(super) fn conflict(view: &View<'_>) -> Option<RangeInclusive<Index>> {
    // A leader's log prevails over all earlier terms, even before it has an entry of its own.
    let prevailing =
        view.seen_nodes().filter(|_| view.shows().viewpoint.is_none()).max_by_key(|node| {
            let last = node.log().last();
            let leads = node.role() == Some(Role::Leader);
            (if leads { node.hard_state().term } else { last.term }, last.index)
        });
    let conflicting = view.seen_nodes().filter_map(|node| {
        let starts = [
            first_conflict_between(node.log(), prevailing?.log()),
            view.facts.first_conflict(node),
        ];
        Some((starts.into_iter().flatten().min()?, node.log().last_index()))
    });
    let replaced = view.deletions().filter(|it| !it.is_loss()).map(|it| (it.first.index, it.last));
    let (first, last) = conflicting.chain(replaced).reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))?;
    Some(first..=last)
}

/// The different entries that the servers have or have just deleted at an index, ordered by term.
fn distinct_entries_at<'a>(
    view: &View<'a>,
    deletions: &[Deletion<'a>],
    index: Index,
) -> Vec<Entry<'a>> {
    let mut entries = Vec::new();
    let deleted = deletions.iter().filter_map(|deletion| deletion.former_entry(index));
    for entry in view.seen_nodes().filter_map(|node| node.log().entry(index)).chain(deleted) {
        if !entries.contains(&entry) {
            entries.push(entry);
        }
    }
    entries.sort_by_key(|entry| entry.term);
    entries
}

struct ListLine<'a> {
    index: Index,
    /// The entries whose cells are on this line.
    entries: Vec<Entry<'a>>,
    /// The text in the column of commands.
    text: String,
}

pub(super) struct ZoomedLogs<'a> {
    area: Rect,
    /// The width of an entry without its command.
    bare_width: u16,
    first_x: u16,
    cell_width: u16,
    lines: Vec<ListLine<'a>>,
}

impl<'a> ZoomedLogs<'a> {
    pub(super) fn new(view: &View<'a>, area: Rect) -> Self {
        let extent = super::extent(view, area);
        let scroll = view.ui.visible_scroll(Pane::Logs, extent);
        // A conflict stays in view until the user moves the cursor.
        let conflict = conflict(view).filter(|_| !view.ui.selection.is_on_entry());
        let pinned = conflict.iter().flat_map(|it| it.start().0..=it.end().0).take(extent.page);
        let page = (scroll.top..extent.count).take(extent.page).map(|it| it as u64 + 1);
        let indexes = page.chain(pinned).map(Index).collect::<BTreeSet<_>>().into_iter();
        let deletions: Vec<_> = view.deletions().collect();
        let lines: Vec<_> = indexes
            .map(|index| ListLine {
                index,
                entries: distinct_entries_at(view, &deletions, index),
                text: String::new(),
            })
            .collect();
        let bare_width = digits(view.last_term().0) + EDGES;
        let entries = lines.iter().flat_map(|line| &line.entries);
        let longest = entries.map(|entry| cell_width(view, *entry, area.width)).max();
        let cell_width =
            bare_width.saturating_add(longest.filter(|it| *it > 0).map_or(0, |it| it + 1));
        let first_x = digits(view.last_index().0) + columns("▌#  ");
        let mut logs = Self { area, bare_width, first_x, cell_width, lines };
        if logs.x_of(view.cluster.node_count()) > area.width {
            logs.cell_width = bare_width;
            logs.move_commands_to_own_column(view, extent.page);
        }
        logs.fit_page(Index(scroll.cursor as u64 + 1), conflict, extent.page);
        logs
    }

    fn x_of(&self, slot: usize) -> u16 {
        cells(usize::from(self.first_x) + slot * usize::from(self.cell_width + 1))
    }

    fn move_commands_to_own_column(&mut self, view: &View<'a>, page: usize) {
        let width = self.area.width.saturating_sub(self.x_of(view.cluster.node_count())).max(1);
        for line in std::mem::take(&mut self.lines) {
            for entry in &line.entries {
                // Limit each command to half a page, so that two conflicting entries at one index fit on the page
                // together.
                let command = cell_text(view, *entry, cells(usize::from(width) * page / 2));
                let mut notes = view.seen_nodes().map(|node| skip_note(view, node, *entry));
                let command = command + notes.find(|it| !it.is_empty()).unwrap_or_default();
                let mut texts = wrap(&command, width).into_iter();
                let text = texts.next().unwrap_or_default();
                self.lines.push(ListLine { entries: vec![*entry], text, ..line });
                self.lines.extend(texts.map(|text| ListLine { entries: Vec::new(), text, ..line }));
            }
            if line.entries.is_empty() {
                self.lines.push(line);
            }
        }
    }

    /// Drops early rows until the cursor and the conflict fit. If the logs scroll anyway, drops more of the rows before
    /// the conflict, to make room for an RPC.
    fn fit_page(&mut self, cursor: Index, conflict: Option<RangeInclusive<Index>>, page: usize) {
        let (first, last) = conflict.map_or((Index::ZERO, Index::ZERO), RangeInclusive::into_inner);
        let scrolls =
            self.lines.len() > page || self.lines.first().is_some_and(|it| it.index > Index::FIRST);
        let mut indexes: Vec<_> = self.lines.iter().map(|line| line.index).collect();
        indexes.retain(|index| *index < cursor && !(first..=last).contains(index));
        for index in indexes {
            let spare = if scrolls && index < first { RPC_HEIGHT_MIN + 1 } else { 0 };
            let first_hidden = self.lines.get(page.saturating_sub(spare.into()));
            if first_hidden.is_some_and(|line| line.index <= cursor.max(last)) {
                self.lines.retain(|line| line.index != index);
            }
        }
    }

    pub(super) fn hit(&self, view: &View<'_>, position: Position) -> Option<Target> {
        let line = self.lines.get(usize::from(position.y.checked_sub(self.area.y + 1)?))?;
        let slot = position.x.saturating_sub(self.area.x + self.first_x) / (self.cell_width + 1);
        let node = view.cluster.nodes().nth(slot.into()).unwrap_or(view.selected());
        Some(Target::Entry(node.id(), line.index))
    }

    pub(super) fn draw(&self, view: &View<'a>, buffer: &mut Buffer) {
        let theme = view.theme;
        let mut pen = Pen::on(buffer, self.area, 0, theme);
        for node in view.seen_nodes() {
            let id = node.id();
            let names = [format!(" {id} {}", role::label(view.status(node))), format!(" {id}")];
            let name = words::first_that_fits(names, self.cell_width);
            let style = if view.is_selected(id) { theme.ask() } else { theme.text() };
            pen.go_to(self.x_of(id.slot())).text(&name, style);
        }
        let mut placed = Placed { area: self.area, ..Placed::default() };
        let mut previous = Index::ZERO;
        for (row, line) in (1..self.area.height).zip(&self.lines) {
            let mut pen = Pen::on(buffer, self.area, row, theme);
            let starts_index = line.index > previous;
            if row > 1 && line.index > previous.next() {
                pen.symbol(theme.signs.more, theme.label());
            }
            previous = line.index;
            if starts_index || !line.entries.is_empty() {
                let style = if view.chosen_index() == Some(line.index) {
                    theme.ask()
                } else {
                    theme.label()
                };
                pen.go_to(1).text(&format!("#{}", line.index), style);
            }
            for node in view.seen_nodes() {
                pen.go_to(self.x_of(node.id().slot()));
                if let Some(entry) =
                    node.log().entry(line.index).filter(|it| line.entries.contains(it))
                {
                    placed.entries.push(self.entry(view, node, entry, row));
                } else if let Some(entry) = view
                    .deletion(node)
                    .and_then(|it| it.entry(line.index))
                    .filter(|it| line.entries.contains(it))
                {
                    pen.symbol(theme.signs.lost, theme.label())
                        .text(&entry.term.to_string(), theme.label());
                } else if starts_index && line.index <= node.log().base().index {
                    let names = [" snapshot".to_owned(), format!(" {}", theme.signs.snapshot)];
                    pen.left(
                        &words::first_that_fits(names, self.cell_width),
                        self.cell_width,
                        theme.snapshot(),
                    );
                }
            }
            pen.go_to(self.x_of(view.cluster.node_count())).text(&line.text, theme.loud());
        }
        paint(&placed, theme, buffer);
        let (_, below) = split_top(self.area, cells(self.lines.len() + 1));
        let deleted = wrap(&self.deleted_commands(view), below.width.saturating_sub(1));
        for (row, line) in (0..below.height).zip(&deleted) {
            Pen::on(buffer, below, row, theme).skip(1).text(line, theme.label());
        }
        // The zoom hides the Now pane, so the spare rows show the RPC.
        let (_, spare) = split_top(below, cells(deleted.len()).max(1));
        if let Some(report) = view.stepped_rpc().filter(|_| !spare.is_empty()) {
            now::summary::draw_rpc(view, report, spare, buffer);
        }
    }

    fn entry(
        &self,
        view: &View<'a>,
        node: NodeView<'a>,
        entry: Entry<'a>,
        row: u16,
    ) -> PlacedEntry {
        let marks = view.marks(node, entry, view.shows().conflict_marks);
        let commit_index = node.is_up().then(|| node.commit_index());
        let form = match commit_index {
            None => Form::OnDisk,
            Some(last) if entry.index <= last => Form::BarStart,
            Some(_) => Form::Card,
        };
        let committed = (commit_index == Some(entry.index)).then_some(Mark::Committed);
        let x = self.area.x.saturating_add(self.x_of(node.id().slot()));
        let command_width = self.cell_width.saturating_sub(self.bare_width + 1);
        PlacedEntry {
            area: Rect::new(x, self.area.y + row, self.cell_width, 1).intersection(self.area),
            server: node.id(),
            indexes: entry.index..=entry.index,
            term: Some(entry.term),
            text: if command_width > 0 {
                let note = skip_note(view, node, entry);
                cell_text(view, entry, command_width.saturating_sub(columns(note))) + note
            } else {
                String::new()
            },
            form,
            mark: if marks.is_conflict { Some(Mark::Conflict) } else { committed },
            highlight: None,
            is_pointed_at: marks.is_pointed_at,
            is_tall: false,
        }
    }

    /// Names the commands that no cell shows, because their entries are gone from every log.
    fn deleted_commands(&self, view: &View<'a>) -> String {
        let lines = self.lines.iter().filter(|line| line.text.is_empty());
        let is_gone = |entry: &&Entry<'a>| {
            view.seen_nodes().all(|node| node.log().entry(entry.index) != Some(**entry))
                && view
                    .deletions()
                    .any(|it| !it.is_loss() && it.entry(entry.index) == Some(**entry))
        };
        let gone = lines.flat_map(|line| &line.entries).filter(is_gone);
        let names =
            gone.map(|it| format!("#{} {}", it.index, cell_text(view, *it, self.area.width)));
        let list = names.map(|name| name.trim_end().to_owned()).collect::<Vec<_>>().join(", ");
        if list.is_empty() { list } else { format!("{} deleted {list}", view.theme.signs.lost) }
    }
}
