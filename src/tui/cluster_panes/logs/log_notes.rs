//! Places notes beside or below the logs. A row has at most one note, the first of these that applies and fits: the
//! entries that the server [`deleted`], a tag, the server's verdict in a consistency check, or the votes that it
//! refused.
//!
//! A *tag*, such as `← s1 is the leader`, repeats a phrase of the play's text beside the server that it refers to. A
//! tag for several servers appears once, beside a [`Brace`].

use super::braces::{Brace, spans};
use super::grid::{Form, Grid, Outline};
use super::servers::ServerColumns;
use super::style::{TableKind, TableStyle};
use super::{deleted, outline};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::sim::cluster::NodeView;
use crate::sim::play::pointing::Pointer;
use crate::tui::feed::refusals::log_behind_notes;
use crate::tui::toolkit::pen::{Pen, cells, columns, digits};
use crate::tui::view_model::View;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::collections::BTreeMap;

/// The columns of a short note such as `no: 1, not 2`, with the gap before it.
pub(super) const NOTE_WIDTH: u16 = 13;
/// The same for a usual deletion or tag, such as `✗ old #2-3 deleted` or `← s1 is the leader`.
const TAG_OR_DELETION_WIDTH: u16 = 19;
/// The columns of an arrow or a brace, with the gap beside it.
const SIGN_WIDTH: u16 = 2;

#[derive(Default)]
pub(super) struct LogNotes {
    /// The notes about single servers, most important first.
    wanted: Vec<Note>,
    placed: BTreeMap<NodeId, PlacedNote>,
    braces: Vec<Brace>,
    /// The servers that the play's text refers to, but that have no tag.
    marked_names: NodeSet,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum NoteKind {
    Deletion,
    Tag,
    /// The result of a consistency check.
    Verdict,
    /// A refused vote.
    Refusal,
}

struct Note {
    server: NodeId,
    kind: NoteKind,
    /// Longest first.
    wordings: Vec<String>,
    style: Style,
    /// The first entry that the note refers to. `None` if the note is about the whole row.
    entry: Option<Index>,
}

struct PlacedNote {
    text: String,
    style: Style,
    x: u16,
    is_below: bool,
}

/// The last index that is drawn in a server's row. The mark of a check can lie beyond the end of the log.
fn last_drawn(view: &View<'_>, node: NodeView<'_>) -> Index {
    let marked = view.comparison().and_then(|comparison| comparison.marked_index(node.id()));
    node.log().last_index().max(marked.unwrap_or_default())
}

fn tagged_pointers<'v>(view: &'v View<'_>) -> impl Iterator<Item = &'v Pointer> {
    view.pointers().iter().filter(|pointer| !pointer.tag.is_empty())
}

/// Whether a pointer refers to entries before the end of a log. An arrow after the log would then point at the wrong
/// entry.
fn is_mid_log(view: &View<'_>, pointer: &Pointer) -> bool {
    let Some(indexes) = &pointer.indexes else { return false };
    let mut nodes = pointer.servers.iter().filter_map(|server| view.cluster.node(server));
    nodes.any(|node| *indexes.end() < node.log().last_index())
}

impl Note {
    /// Creates a tag. Its shorter wordings omit the servers' names, and then also the indexes if the entries are last
    /// in the log.
    fn tag(view: &View<'_>, pointer: &Pointer, server: NodeId) -> Self {
        let entry =
            pointer.indexes.as_ref().filter(|_| is_mid_log(view, pointer)).map(|it| *it.start());
        let mut wordings = vec![pointer.label.clone(), pointer.after_names.clone()];
        if entry.is_none() {
            wordings.push(pointer.tag.clone());
        }
        Self { server, kind: NoteKind::Tag, wordings, style: view.theme.loud().bold(), entry }
    }

    /// The width of a wording beside a log, with the gap before it and a tag's arrow.
    fn width_of(&self, wording: Option<&String>) -> u16 {
        let margin = if self.kind == NoteKind::Tag { 1 + SIGN_WIDTH } else { 1 };
        wording.map_or(0, |text| columns(text).saturating_add(margin))
    }

    fn full_width(&self) -> u16 {
        self.width_of(self.wordings.first())
    }

    /// The width of a wording that is short but clear.
    fn short_width(&self) -> u16 {
        self.full_width().min(match self.kind {
            // Use the second-shortest wording, the last that has a verb. With high indexes, it exceeds
            // `TAG_OR_DELETION_WIDTH`.
            NoteKind::Deletion => {
                TAG_OR_DELETION_WIDTH.max(self.width_of(self.wordings.iter().nth_back(1)))
            }
            NoteKind::Tag => self.width_of(self.wordings.last()),
            NoteKind::Verdict | NoteKind::Refusal => NOTE_WIDTH,
        })
    }

    /// The longest wording that fits between the columns `start` and `end`, after a gap and `prefix`.
    fn beside(&self, prefix: &str, start: u16, end: u16) -> Option<PlacedNote> {
        let mut texts = self.wordings.iter().map(|wording| format!("{prefix}{wording}"));
        let text = texts.find(|text| columns(text) < end.saturating_sub(start))?;
        Some(PlacedNote { text, style: self.style, x: start + 1, is_below: false })
    }

    /// The longest wording that fits on the second line, with an arrow below its entry.
    fn below(&self, view: &View<'_>, grid: &Grid, width: u16) -> Option<PlacedNote> {
        if self.kind == NoteKind::Deletion {
            // A lost snapshot is not drawn below the log, so its note goes beside it.
            let node =
                view.cluster.node(self.server).filter(|it| view.lost_snapshot(*it).is_none())?;
            let (x, text) = deleted::label_below(view, view.deletion(node)?, grid, width)?;
            return Some(PlacedNote { text, style: self.style, x, is_below: true });
        }
        let (arrow, corner) = if view.theme.is_ascii() { ('^', '`') } else { ('↑', '└') };
        let arrow_x = self.entry.and_then(|index| grid.column(index)).map(|column| column.x + 1);
        self.wordings.iter().find_map(|wording| {
            let needed = columns(wording).saturating_add(SIGN_WIDTH);
            let (x, text) = match arrow_x {
                Some(x) if needed <= width.saturating_sub(x) => (x, format!("{arrow} {wording}")),
                Some(x) => ((x + 1).checked_sub(needed)?, format!("{wording} {arrow}")),
                // An arrow would seem to point at the first entry.
                None if needed <= width => (0, format!("{corner} {wording}")),
                None => return None,
            };
            Some(PlacedNote { text, style: self.style, x, is_below: true })
        })
    }
}

impl LogNotes {
    pub(super) fn new(view: &View<'_>, style: &TableStyle) -> Self {
        let theme = view.theme;
        let mut wanted = Vec::new();
        for node in view.seen_nodes() {
            let wordings = deleted::note_wordings(view, node);
            if !wordings.is_empty() {
                let style = theme.lost().bold();
                wanted.push(Note {
                    server: node.id(),
                    kind: NoteKind::Deletion,
                    wordings,
                    style,
                    entry: None,
                });
            }
        }
        for pointer in tagged_pointers(view).filter(|pointer| pointer.servers.len() == 1) {
            wanted.extend(pointer.servers.iter().map(|server| Note::tag(view, pointer, server)));
        }
        // The repair scene draws its verdict between the two logs.
        if let Some(comparison) = view.comparison().filter(|_| style.kind != TableKind::Repair) {
            for verdict in
                comparison.verdicts(view.theme, style.servers == ServerColumns::Variables)
            {
                let server = verdict.follower;
                // A pending note names matchIndex, so it must not point at prevLogIndex.
                let entry = comparison.marked_index(server).filter(|_| !verdict.is_pending);
                wanted.push(Note {
                    server,
                    kind: NoteKind::Verdict,
                    wordings: verdict.wordings,
                    style: verdict.style,
                    entry,
                });
            }
        }
        if view.shows().explanations && style.kind != TableKind::LogsOnly {
            let link = view.subject_link();
            for (server, wordings) in log_behind_notes(view.simulation) {
                if link.is_some_and(|(from, to)| server != from && server != to) {
                    continue;
                }
                wanted.push(Note {
                    server,
                    kind: NoteKind::Refusal,
                    wordings,
                    style: theme.loud(),
                    entry: None,
                });
            }
        }
        wanted.retain(|note| note.kind == NoteKind::Deletion || !has_deletion(view, note.server));
        Self { wanted, ..Self::default() }
    }

    /// The notes that reserve width. Notes about a repair use only spare width.
    fn claiming_room(&self, outline: &Outline) -> impl Iterator<Item = &Note> {
        self.wanted.iter().filter(|note| match note.kind {
            NoteKind::Tag => true,
            NoteKind::Verdict => false,
            NoteKind::Deletion | NoteKind::Refusal => outline.conflict.is_none(),
        })
    }

    /// The columns to keep free for the notes after the longest log.
    pub(super) fn reserved_width(
        &self,
        view: &View<'_>,
        outline: &Outline,
        style: &TableStyle,
    ) -> u16 {
        // An empty log has its whole row for a note, unless the mark of a check is there.
        let needs_room = |note: &&Note| {
            style.lines == 1
                && view
                    .cluster
                    .node(note.server)
                    .is_some_and(|node| last_drawn(view, node) > Index::ZERO)
        };
        let mut widths: Vec<_> =
            self.claiming_room(outline).filter(needs_room).map(Note::short_width).collect();
        if outline.conflict.is_some() && outline::spare_width(outline, style).is_none() {
            widths.push(TAG_OR_DELETION_WIDTH + 2 * digits(outline.last.0));
        }
        for (earlier_count, pointer) in
            tagged_pointers(view).filter(|it| it.servers.len() > 1).enumerate()
        {
            let tag = pointer.servers.iter().next().map(|server| Note::tag(view, pointer, server));
            widths.extend(tag.map(|tag| tag.short_width().saturating_add(cells(earlier_count))));
        }
        widths.into_iter().filter(|width| *width <= style.logs_width() * 2 / 3).max().unwrap_or(0)
    }

    /// Returns the columns needed after the longest log for every note's longest wording. Width is reserved in
    /// advance, so that entries do not shift when a note appears.
    pub(super) fn preferred_width(
        &self,
        view: &View<'_>,
        outline: &Outline,
        style: &TableStyle,
    ) -> u16 {
        let tags = tagged_pointers(view).filter(|it| style.lines == 1 || it.servers.len() > 1);
        let tags = tags.map(|pointer| columns(&pointer.label) + 1 + SIGN_WIDTH);
        let beside = self.claiming_room(outline).filter(|_| style.lines == 1);
        beside.map(Note::full_width).chain(tags).fold(TAG_OR_DELETION_WIDTH, u16::max)
    }

    pub(super) fn place(&mut self, view: &View<'_>, style: &TableStyle, grid: &Grid) {
        let width = style.logs_width();
        let logs_end = grid.end_of(view.last_index());
        let mut tagged = self.place_braces(view, grid, width);
        let mut replies_and_tags =
            self.wanted.iter().filter(|note| note.kind != NoteKind::Deletion);
        let all_fit =
            replies_and_tags.all(|note| note.full_width() <= width.saturating_sub(logs_end));
        for note in &self.wanted {
            // A reply beside a brace would be read together with the brace's tag.
            let is_in_group = matches!(note.kind, NoteKind::Verdict | NoteKind::Refusal)
                && tagged.contains(note.server);
            if is_in_group || self.placed.contains_key(&note.server) {
                continue;
            }
            let prefers_below = match note.kind {
                NoteKind::Deletion => true,
                NoteKind::Tag => !all_fit || note.entry.is_some(),
                NoteKind::Verdict | NoteKind::Refusal => !all_fit,
            };
            let is_line_free = style.lines > 1 && self.end_of_braces(note.server).is_none();
            let below =
                if prefers_below && is_line_free { note.below(view, grid, width) } else { None };
            if let Some(placed) = below.or_else(|| self.place_beside(view, note, grid, style)) {
                self.placed.insert(note.server, placed);
                if note.kind == NoteKind::Tag {
                    tagged.insert(note.server);
                }
            }
        }
        let pointed_at: NodeSet = view.pointers().iter().flat_map(|it| it.servers.iter()).collect();
        self.marked_names = pointed_at.difference(tagged);
    }

    /// Places the braces whose tags fit. Returns their servers.
    fn place_braces(&mut self, view: &View<'_>, grid: &Grid, width: u16) -> NodeSet {
        for pointer in tagged_pointers(view).filter(|pointer| pointer.servers.len() > 1) {
            let spanned = view.cluster.nodes().filter(|node| spans(pointer.servers, node.id()));
            let first_free = |node: NodeView<'_>| {
                self.end_of_braces(node.id()).unwrap_or(grid.end_of(last_drawn(view, node)) + 1)
            };
            let brace =
                Brace { servers: pointer.servers, x: spanned.map(first_free).max().unwrap_or(0) };
            // The tag needs a row of its own, which no other phrase's brace passes.
            let is_free = |server: &NodeId| {
                let mut others = tagged_pointers(view).filter(|other| *other != pointer);
                !has_deletion(view, *server) && !others.any(|other| spans(other.servers, *server))
            };
            let Some(server) = pointer.servers.iter().find(is_free) else { continue };
            if let Some(placed) = Note::tag(view, pointer, server).beside("", brace.x + 1, width) {
                self.placed.insert(server, placed);
                self.braces.push(brace);
            }
        }
        self.braces.iter().flat_map(|brace| brace.servers.iter()).collect()
    }

    /// The column after the braces that pass a server's row.
    fn end_of_braces(&self, server: NodeId) -> Option<u16> {
        self.braces
            .iter()
            .filter(|brace| spans(brace.servers, server))
            .map(|brace| brace.x + 1)
            .max()
    }

    /// Aligns a note with the end of the longest log. If it does not fit there, moves it left towards its server's log.
    fn place_beside(
        &self,
        view: &View<'_>,
        note: &Note,
        grid: &Grid,
        style: &TableStyle,
    ) -> Option<PlacedNote> {
        let needed = match note.kind {
            NoteKind::Deletion => note.full_width(),
            NoteKind::Tag => note.short_width(),
            NoteKind::Verdict | NoteKind::Refusal => note.width_of(note.wordings.get(1)),
        };
        let width = style.logs_width();
        let node = view.cluster.node(note.server)?;
        let last = last_drawn(view, node);
        // A mark beyond the end of the log has no command.
        let mark = grid.column(last).filter(|_| last > node.log().last_index());
        let row_end = mark.map_or(grid.end_of(last), |mark| mark.x + style.shape.compact_width());
        let mut x = grid.end_of(view.last_index()).min(width.saturating_sub(needed)).max(row_end);
        if note.kind == NoteKind::Verdict {
            // Further right, it would seem to be about the entries of the longer logs there.
            x = row_end;
        }
        // A verdict may touch a compact entry if it has no room otherwise.
        let ends_compact = grid.columns.last().is_some_and(|it| it.form == Form::Compact);
        if ends_compact && width.saturating_sub(x) == columns("no") {
            x = x.saturating_sub(1);
        }
        let [arrow, _] = view.theme.arrows();
        let prefix = if note.kind == NoteKind::Tag { format!("{arrow} ") } else { String::new() };
        note.beside(&prefix, self.end_of_braces(note.server).unwrap_or(x), width)
    }

    /// Each deletion's note, with the wording that was placed.
    fn deletions(&self) -> impl Iterator<Item = (&Note, Option<&String>)> {
        let notes = self.wanted.iter().filter(|note| note.kind == NoteKind::Deletion);
        notes.map(|note| (note, self.placed.get(&note.server).map(|placed| &placed.text)))
    }

    pub(super) fn has_deletion_without_note(&self) -> bool {
        self.deletions().any(|(_, text)| text.is_none())
    }

    /// Whether some deletion got no note, or only the shortest one (`✗ #2`), which does not explain the `✗`.
    pub(super) fn has_unexplained_deletion(&self) -> bool {
        self.deletions().any(|(note, text)| text.is_none() || text == note.wordings.last())
    }

    /// Whether the note on a server's deletion contains these words.
    pub(super) fn deletion_mentions(&self, server: NodeId, words: &str) -> bool {
        self.deletions()
            .any(|(note, text)| note.server == server && text.is_some_and(|it| it.contains(words)))
    }

    /// Whether to highlight a server's name, because the play's text refers to the server and no tag shows that.
    pub(super) fn marks_name(&self, server: NodeId) -> bool {
        self.marked_names.contains(server)
    }

    /// Draws a server's note and its part of the braces into its lines of the Logs pane.
    pub(super) fn draw(
        &self,
        view: &View<'_>,
        server: NodeId,
        entry_height: u16,
        lines: Rect,
        buffer: &mut Buffer,
    ) {
        for brace in &self.braces {
            brace.draw(server, view.theme, lines, buffer);
        }
        if let Some(note) = self.placed.get(&server) {
            Pen::on(buffer, lines, if note.is_below { entry_height } else { 0 }, view.theme)
                .go_to(note.x)
                .text(&note.text, note.style);
        }
    }
}

/// Whether a server's row reports deleted entries or a lost snapshot.
fn has_deletion(view: &View<'_>, server: NodeId) -> bool {
    view.cluster
        .node(server)
        .is_some_and(|node| view.deletion(node).is_some() || view.lost_snapshot(node).is_some())
}
