//! Notes beside or below the logs. A row has at most one note, which is the first of these that applies: what the server
//! [`deleted`], its verdict in a consistency check, or its [`votes`]. The tags of a text that points at it follow.

use super::grid::{Form, Grid};
use super::style::{TableKind, TableStyle};
use super::{deleted, votes};
use crate::raft::ids::{Index, NodeId};
use crate::sim::cluster::NodeView;
use crate::tui::context::View;
use crate::tui::toolkit::pen::{Pen, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::collections::BTreeMap;

/// The columns of a short note such as `voted for s2`, with the gap before it.
pub(super) const NOTE_WIDTH: u16 = 13;
/// The same for `✗ old #2-3 deleted`.
const DELETION_WIDTH: u16 = 19;
/// The position, among a row's [`tag_wordings`], of the shortest one that still has all tags.
const ALL_TAGS_SHORT: usize = 2;

#[derive(Default)]
pub(super) struct LogNotes {
    rows: BTreeMap<NodeId, RowNotes>,
}

#[derive(Default)]
struct RowNotes {
    /// The wordings of the note and of the tags, longest first. Placing them drops those that do not fit.
    note: Vec<String>,
    tags: Vec<String>,
    style: Style,
    is_deletion: bool,
    is_pointed_at: bool,
    x: u16,
    is_below: bool,
}

/// The width of a wording, with the gap before it.
fn width_of(wording: Option<&String>) -> u16 {
    wording.map_or(0, |text| columns(text).saturating_add(1))
}

/// The last index that is drawn in a server's row. The mark of a check can lie beyond the end of the log.
fn last_drawn(view: &View<'_>, node: NodeView<'_>) -> Index {
    let marked = view.log_checks().and_then(|checks| checks.marked_index(node.id()));
    node.log().last_index().max(marked.unwrap_or_default())
}

impl RowNotes {
    /// The width of the longest wordings.
    fn full_width(&self) -> u16 {
        width_of(self.note.first()).saturating_add(width_of(self.tags.first()))
    }

    /// The width of wordings that are short but clear.
    fn short_width(&self) -> u16 {
        // Only the last wording of a deletion lacks its verb. High indexes make the one before it wider than usual.
        let labelled_width = width_of(self.note.iter().nth_back(1));
        let note_width =
            if self.is_deletion { DELETION_WIDTH.max(labelled_width) } else { NOTE_WIDTH };
        width_of(self.note.first()).min(note_width).max(width_of(self.tags.get(ALL_TAGS_SHORT)))
    }

    /// A deletion gets its room first, and then the tags, because the text relies on them.
    fn fit(&mut self, width: u16) {
        let kept = if self.is_deletion { width_of(self.note.last()) } else { 0 };
        self.tags.retain(|text| columns(text) < width.saturating_sub(kept));
        self.note.retain(|text| columns(text) < width - width_of(self.tags.first()));
    }
}

impl LogNotes {
    pub(super) fn new(view: &View<'_>, style: &TableStyle) -> Self {
        let theme = view.theme;
        let mut rows = BTreeMap::new();
        let mut add = |server, note: Vec<String>, style, is_deletion| {
            if !note.is_empty() {
                let row = RowNotes { note, style, is_deletion, ..RowNotes::default() };
                rows.entry(server).or_insert(row);
            }
        };
        for node in view.seen_nodes() {
            let wordings = deleted::note_wordings(view, node, style.lines);
            add(node.id(), wordings, theme.lost().bold(), true);
        }
        for verdict in view.log_checks().iter().flat_map(|checks| checks.verdicts(theme)) {
            add(verdict.follower, verdict.wordings.into(), verdict.style, false);
        }
        if !view.hides_answers && style.kind != TableKind::LogsOnly {
            for (server, wordings) in votes::note_wordings(view) {
                add(server, wordings, theme.loud(), false);
            }
        }
        for server in view.pointers().iter().flat_map(|pointer| pointer.servers.iter()) {
            let row = rows.entry(server).or_default();
            row.is_pointed_at = true;
            row.tags = tag_wordings(view, server);
        }
        Self { rows }
    }

    /// The columns to keep free for the notes after the longest log.
    pub(super) fn reserved_width(&self, view: &View<'_>, style: &TableStyle) -> u16 {
        // An empty log has its whole row for a note, unless the mark of a check is there.
        let with_entries = view.seen_nodes().filter(|node| last_drawn(view, *node) > Index::ZERO);
        let widths =
            with_entries.filter_map(|node| self.rows.get(&node.id())).map(RowNotes::short_width);
        let useful = widths.filter(|width| *width <= style.logs_width() * 2 / 3);
        if style.lines > 1 { 0 } else { useful.max().unwrap_or(0) }
    }

    /// Lines the notes up after the longest log. Without room there, they use the second line, or move towards their own log.
    pub(super) fn place(&mut self, view: &View<'_>, style: &TableStyle, grid: &Grid) {
        let width = style.logs_width();
        let logs_end = grid.end_of(view.last_index());
        let fit_beside =
            self.rows.values().all(|row| row.full_width() <= width.saturating_sub(logs_end));
        for node in view.seen_nodes() {
            let Some(row) = self.rows.get_mut(&node.id()) else { continue };
            row.is_below = !fit_beside && style.lines > 1 && view.deletion(node).is_none();
            row.x = if row.is_below {
                1
            } else {
                let needed = if row.is_deletion { row.full_width() } else { row.short_width() };
                let row_end = grid.end_of(last_drawn(view, node));
                logs_end.min(width.saturating_sub(needed)).max(row_end)
            };
            // A verdict may touch a compact entry if it has no room otherwise.
            let ends_compact = grid.columns.last().is_some_and(|it| it.form == Form::Compact);
            if ends_compact && width.saturating_sub(row.x) == columns("no") {
                row.x = row.x.saturating_sub(1);
            }
            row.fit(width.saturating_sub(row.x));
        }
    }

    /// Whether a deletion has no room for any note.
    pub(super) fn has_unmarked_deletion(&self) -> bool {
        self.rows.values().any(|row| row.is_deletion && row.note.is_empty())
    }

    /// Whether a deletion has room for at most its shortest note, which does not say what the cross means.
    pub(super) fn has_unlabelled_deletion(&self) -> bool {
        self.rows.values().any(|row| row.is_deletion && row.note.len() <= 1)
    }

    /// Whether a server's name has to show that a text points at it, because no tag does.
    pub(super) fn marks_name(&self, server: NodeId) -> bool {
        self.rows.get(&server).is_some_and(|row| row.is_pointed_at && row.tags.is_empty())
    }

    /// Draws a server's notes into its lines of the Logs pane.
    pub(super) fn draw(&self, view: &View<'_>, server: NodeId, lines: Rect, buffer: &mut Buffer) {
        let theme = view.theme;
        let Some(row) = self.rows.get(&server).filter(|row| row.full_width() > 0) else { return };
        let mut pen = Pen::on(buffer, lines, row.is_below.into(), theme);
        if row.is_below {
            // A note is about the whole row, and an arrow would seem to point at its first entry.
            let sign = if row.note.is_empty() { '↑' } else { '└' };
            pen.symbol(if theme.is_ascii() { '^' } else { sign }, theme.loud());
        }
        pen.go_to(row.x);
        if let Some(note) = row.note.first() {
            pen.skip(1).text(note, row.style);
        }
        if let Some(tags) = row.tags.first() {
            let [arrow, _] = theme.arrows();
            let has_arrow_before = row.is_below && row.note.is_empty();
            let tags = if has_arrow_before { tags.trim_start_matches([arrow, ' ']) } else { tags };
            pen.skip(1).text(tags, theme.loud().bold());
        }
    }
}

/// The wordings of a server's tags, longest first. Shorter ones omit the servers' names, then the indexes, then whole tags.
fn tag_wordings(view: &View<'_>, server: NodeId) -> Vec<String> {
    let [arrow, _] = view.theme.arrows();
    let pointers =
        view.pointers().iter().filter(|it| it.servers.contains(server) && !it.tag.is_empty());
    let tags: Vec<_> = pointers
        .map(|it| [&it.label, &it.after_names, &it.tag].map(|text| format!("{arrow} {text}")))
        .collect();
    let joined = |count: usize, form: usize| {
        tags[..count].iter().map(|forms| forms[form].as_str()).collect::<Vec<_>>().join(" ")
    };
    (1..=tags.len()).rev().flat_map(|count| [0, 1, 2].map(|form| joined(count, form))).collect()
}
