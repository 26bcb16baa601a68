//! Builds a server's log: the entries within the scope, each with its content and its marks.

use super::Scope;
use crate::raft::ids::Index;
use crate::raft::log::wire::{MEMBERS, decode_command, serial_of};
use crate::raft::log::{Entry, Payload, RaftLog};
use crate::sim::cluster::NodeView;
use crate::sim::cluster::removals::RemovalCause;
use crate::tui::state::Pane;
use crate::tui::toolkit::picture::{Certainty, Content, Deleted, Log, Tile, TileMarks};
use crate::tui::view_model::View;
use std::ops::RangeInclusive;

/// How many entries are listed on each side of one that matters, other than the chosen one.
const NEIGHBOURS: u64 = 4;

impl<'a> View<'a> {
    /// The indexes that every log lists if the scope is aligned, as ranges in order that do not overlap.
    pub(super) fn aligned_indexes(&self, entries_max: u64) -> Vec<RangeInclusive<Index>> {
        let around =
            |index: Index, reach: u64| Index(index.0.saturating_sub(reach))..=index.plus(reach);
        let last_index = self.seen_nodes().map(|node| node.log().last_index()).max();
        let mut ranges =
            vec![around(last_index.unwrap_or_default(), entries_max.saturating_sub(1))];
        ranges.extend(self.focus_index().map(|index| around(index, entries_max / 2)));
        let mut landmarks: Vec<Index> = Vec::new();
        landmarks
            .extend(self.comparison().iter().flat_map(|it| &it.marks).map(|(_, index)| *index));
        landmarks
            .extend(self.pointers().iter().filter_map(|it| Some(*it.indexes.as_ref()?.start())));
        landmarks.extend(self.deletions().map(|deletion| deletion.first.index));
        if self.shows().conflict_marks {
            landmarks.extend(self.seen_nodes().filter_map(|node| self.facts.first_conflict(node)));
        }
        ranges.extend(landmarks.into_iter().map(|index| around(index, NEIGHBOURS)));
        ranges.sort_by_key(|range| *range.start());
        ranges.dedup_by(|later, kept| {
            let overlaps = later.start() <= kept.end();
            if overlaps {
                *kept = *kept.start()..=*kept.end().max(later.end());
            }
            overlaps
        });
        ranges
    }

    /// The index under the cursor, which also follows an event that the user has selected.
    pub(super) fn focus_index(&self) -> Option<Index> {
        let has_cursor = self.ui.selection.is_on_entry() || self.highlighted_event().is_some();
        has_cursor.then(|| Index(self.ui.pane_scroll(Pane::Logs).cursor as u64 + 1))
    }

    pub(super) fn log(
        &self,
        node: NodeView<'a>,
        scope: Scope,
        aligned: Option<&[RangeInclusive<Index>]>,
    ) -> Log<'a> {
        let shows = self.shows();
        let shows_conflicts =
            shows.conflict_marks || (scope.brackets_committed && shows.viewpoint.is_none());
        let log = node.log();
        let own = [indexes_in_scope(log, scope)];
        let ranges = aligned.unwrap_or(&own).iter().cloned();
        let tiles: Vec<_> = ranges
            .flat_map(|indexes| entries_within(log, log.first_index(), indexes))
            .map(|entry| self.tile(entry, self.marks(node, entry, shows_conflicts)))
            .collect();
        // With a rule off, the binary search can miss a conflict, so the tiles are checked too.
        let searched = if shows_conflicts { self.facts.first_conflict(node) } else { None };
        let marked = tiles.iter().find(|tile| tile.marks.is_conflict).map(|tile| tile.index);
        Log {
            snapshot: Some(log.base()).filter(|base| base.index > Index::ZERO),
            tiles,
            last_index: log.last_index(),
            commit_index: node.is_up().then(|| node.commit_index()),
            first_conflict: searched.into_iter().chain(marked).min(),
            deleted: self.deleted(node, scope),
            lost_snapshot: self.lost_snapshot(node),
        }
    }

    pub(crate) fn marks(
        &self,
        node: NodeView<'a>,
        entry: Entry<'a>,
        shows_conflicts: bool,
    ) -> TileMarks {
        // A committed index with an entry that is not committed would reveal the conflict.
        let is_committed = if shows_conflicts {
            self.facts.is_committed(entry)
        } else {
            entry.index <= node.commit_index()
        };
        TileMarks {
            is_committed,
            is_conflict: shows_conflicts && self.facts.conflicts_up_to(node, entry),
            is_unsynced: entry.index > node.durable_index(),
            is_skipped: self.has_skipped(node, entry),
            is_pointed_at: self.points_at_entry(node.id(), entry.index)
                || self
                    .ui
                    .shown_answers()
                    .is_some_and(|it| it.points_at(node.id(), entry.position())),
            certainty: Certainty::Certain,
        }
    }

    fn deleted(&self, node: NodeView<'a>, scope: Scope) -> Option<Deleted<'a>> {
        let deletion = self.deletion(node)?;
        let entries = &deletion.removal.entries;
        let in_scope =
            entries_within(entries, deletion.first.index, indexes_in_scope(entries, scope));
        let is_conflict = deletion.removal.cause == RemovalCause::Conflict;
        Some(Deleted {
            first: deletion.first.position(),
            last: entries.last(),
            tiles: in_scope.map(|entry| self.tile(entry, TileMarks::default())).collect(),
            is_loss: deletion.is_loss(),
            replacing_term: node.log().term_at(deletion.first.index).filter(|_| is_conflict),
            name: deletion.described(),
        })
    }

    fn tile<'e>(&self, entry: Entry<'e>, marks: TileMarks) -> Tile<'e> {
        Tile { index: entry.index, term: entry.term, content: self.content(entry), marks }
    }

    pub(crate) fn content<'e>(&self, entry: Entry<'e>) -> Content<'e> {
        let Payload::Command(bytes) = entry.payload else { return Content::Noop };
        if self.simulation.setup().has_placeholder_command(entry) {
            Content::Blank
        } else if let Ok(command) = decode_command(bytes) {
            Content::Command(command, serial_of(bytes))
        } else if bytes.first() != Some(&MEMBERS) {
            Content::Unreadable
        } else if let Some(change) = self.cluster.change_by(entry) {
            Content::Change(change)
        } else {
            self.cluster.joint_step(entry).map_or(Content::Members, Content::Joint)
        }
    }
}

/// The indexes that a log lists unless the scope is aligned.
fn indexes_in_scope(log: &RaftLog, scope: Scope) -> RangeInclusive<Index> {
    let last = scope.through.map_or(log.last_index(), |index| index.min(log.last_index()));
    Index(last.0.saturating_sub(scope.entries_max)).next()..=last
}

/// The entries of a log at these indexes, from `first` on.
fn entries_within(
    log: &RaftLog,
    first: Index,
    indexes: RangeInclusive<Index>,
) -> impl Iterator<Item = Entry<'_>> {
    let (start, last) = indexes.into_inner();
    log.iter_from(start.max(first)).take_while(move |entry| entry.index <= last)
}
