//! Notes beside the logs, before the store. A row has at most one note, which is the first of these that applies: the
//! entries that the server [`deleted`], its verdict in a consistency check, or its [`votes`]. The tags of a text that points
//! at servers follow.

use super::{deleted, votes};
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::play::pointing::Pointer;
use crate::tui::context::View;
use crate::tui::context::log_check::Verdict;
use crate::tui::state::log_space::{TAG_PADDING, VERDICT_WIDTH_MIN};
use crate::tui::toolkit::pen::{Pen, columns};
use ratatui::style::Style;
use std::collections::BTreeMap;

/// The columns that notes may use.
#[derive(Clone, Copy)]
pub(super) struct NoteSpace {
    pub(super) first_column: u16,
    /// Beyond this column, the store loses some of its values.
    pub(super) values_column: u16,
    /// Beyond this column, the store loses its mark too.
    pub(super) end_column: u16,
    /// A second line shows each server's deleted entries.
    pub(super) has_second_lines: bool,
}

/// The notes that fit, and their columns.
#[derive(Default)]
pub(super) struct LogNotes {
    first_column: u16,
    notes: BTreeMap<NodeId, (String, Style)>,
    /// The width of the widest note, including the gap before it.
    note_width: u16,
    tags: Vec<Tag>,
    /// The servers that a text points at without a tag. Their names stand out instead.
    untagged: NodeSet,
    /// There is a deletion whose note has no room for words.
    pub(super) has_unlabelled_deletion: bool,
    /// The column after the last note or tag.
    pub(super) end_column: u16,
}

struct Tag {
    column: u16,
    pointer: Pointer,
    /// Whether the tag includes the names. Without them, only the arrow identifies the server.
    has_name: bool,
}

impl Tag {
    fn words(&self) -> &str {
        if self.has_name { &self.pointer.label } else { &self.pointer.after_names }
    }

    fn end_column(&self) -> u16 {
        self.column.saturating_add(columns(self.words())).saturating_add(TAG_PADDING)
    }
}

/// The tags that fit between two columns.
fn fitting_tags(view: &View<'_>, from: u16, to: u16, has_name: bool) -> Vec<Tag> {
    let mut tags: Vec<Tag> = Vec::new();
    for pointer in view.pointers().iter().filter(|pointer| !pointer.tag.is_empty()) {
        // Tags on different rows share their columns.
        let in_same_row =
            tags.iter().rfind(|tag| !tag.pointer.servers.intersection(pointer.servers).is_empty());
        let column = in_same_row.map_or(from, Tag::end_column);
        let tag = Tag { column, pointer: pointer.clone(), has_name };
        if tag.end_column() <= to {
            tags.push(tag);
        }
    }
    tags
}

impl LogNotes {
    /// Whether there may be anything to note. Most frames have nothing, and need not measure the space for it.
    pub(super) fn are_possible(view: &View<'_>) -> bool {
        !view.pointers().is_empty()
            || view.log_checks().is_some()
            || view.deletions().next().is_some()
            || view.simulation.open_election().is_some()
    }

    /// Deletions get their room first, and then the tags, because the text relies on them.
    pub(super) fn new(view: &View<'_>, space: NoteSpace) -> Self {
        let from = space.first_column;
        let mut notes = Self { first_column: from, ..Self::default() };
        if !space.has_second_lines {
            notes.add_deletions(view, space);
        }
        let verdict_width = if view.log_checks().is_some() { VERDICT_WIDTH_MIN } else { 0 };
        // The store's values have priority, because a highlighted name can replace a tag.
        notes.add_tags(
            view,
            space.values_column.saturating_sub(notes.note_width.max(verdict_width)),
        );
        let tags_end = notes.tags.iter().map(Tag::end_column).max().unwrap_or(from);
        let spare_width = space.values_column.saturating_sub(tags_end);
        let width_max =
            if notes.tags.is_empty() { space.end_column.saturating_sub(from) } else { spare_width };
        if let Some(checks) = view.log_checks() {
            for Verdict { follower, wordings, optional_count, style } in checks.verdicts(view.theme)
            {
                let mut wordings = wordings.into_iter();
                notes.add(follower, wordings.by_ref().take(optional_count), style, spare_width);
                notes.add(follower, wordings, style, width_max);
            }
        }
        if !view.hides_answers && !view.shows_only_logs() {
            for (server, wordings) in votes::note_wordings(view) {
                notes.add(server, wordings, view.theme.loud(), spare_width);
            }
        }
        notes.end_column = tags_end + notes.note_width;
        notes
    }

    /// Gives a server the first wording that fits into `width` columns with its gap, unless it has a note already.
    fn add(
        &mut self,
        server: NodeId,
        wordings: impl IntoIterator<Item = String>,
        style: Style,
        width: u16,
    ) {
        if !self.notes.contains_key(&server)
            && let Some(text) = wordings.into_iter().find(|text| columns(text) < width)
        {
            self.note_width = self.note_width.max(columns(&text) + 1);
            self.notes.insert(server, (text, style));
        }
    }

    fn add_deletions(&mut self, view: &View<'_>, space: NoteSpace) {
        let style = view.theme.lost().bold();
        let width_before = |column: u16| column.saturating_sub(space.first_column);
        for deletion in view.deletions() {
            let server = deletion.server;
            let mut wordings = deleted::note_wordings(view, deletion);
            let cross = wordings.pop();
            // The longest wording displaces neither a tag nor the store's values.
            let longest = wordings.remove(0);
            if view.pointers().iter().all(|pointer| pointer.tag.is_empty()) {
                self.add(server, [longest], style, width_before(space.values_column));
            }
            self.add(server, wordings, style, width_before(space.end_column));
            self.has_unlabelled_deletion |= !self.notes.contains_key(&server);
            self.add(server, cross, style, width_before(space.end_column));
        }
    }

    fn add_tags(&mut self, view: &View<'_>, to: u16) {
        let [named, unnamed] =
            [true, false].map(|has_name| fitting_tags(view, self.first_column, to, has_name));
        self.tags = if unnamed.len() > named.len() { unnamed } else { named };
        let is_untagged = |pointer: &&Pointer| self.tags.iter().all(|tag| tag.pointer != **pointer);
        let without_tag = view.pointers().iter().filter(is_untagged);
        self.untagged = without_tag.flat_map(|pointer| pointer.servers.iter()).collect();
    }

    pub(super) fn is_empty(&self) -> bool {
        self.notes.is_empty()
    }

    /// Whether a server's name has to show that a text points at it.
    pub(super) fn marks_name(&self, server: NodeId) -> bool {
        self.untagged.contains(server)
    }

    pub(super) fn draw_row(&self, view: &View<'_>, server: NodeId, pen: &mut Pen<'_>) {
        if let Some((text, style)) = self.notes.get(&server) {
            pen.go_to(self.first_column + 1).text(text, *style);
        }
        for tag in self.tags.iter().filter(|tag| tag.pointer.servers.contains(server)) {
            pen.go_to(tag.column + self.note_width + 1);
            let [arrow, _] = view.theme.arrows();
            pen.text(&format!("{arrow} {}", tag.words()), view.theme.loud().bold());
        }
    }
}
