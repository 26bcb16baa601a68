//! Builds a server's log: the entries within the scope, each with its content and its marks.

use super::Scope;
use crate::raft::ids::Index;
use crate::raft::log::wire::{MEMBERS, decode_command, serial_of};
use crate::raft::log::{Entry, Payload, RaftLog};
use crate::sim::cluster::NodeView;
use crate::sim::cluster::removals::RemovalCause;
use crate::tui::toolkit::picture::{Content, Deleted, Log, Tile, TileMarks};
use crate::tui::view_model::View;

impl<'a> View<'a> {
    pub(super) fn log(&self, node: NodeView<'a>, scope: Scope) -> Log<'a> {
        let shows = self.shows();
        let shows_conflicts =
            shows.conflict_marks || (scope.brackets_committed && shows.viewpoint.is_none());
        let log = node.log();
        let tiles: Vec<_> = entries_in_scope(log, log.first_index(), scope)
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

    fn marks(&self, node: NodeView<'a>, entry: Entry<'a>, shows_conflicts: bool) -> TileMarks {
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
            is_pointed_at: self.points_at_entry(node.id(), entry.index),
        }
    }

    fn deleted(&self, node: NodeView<'a>, scope: Scope) -> Option<Deleted<'a>> {
        let deletion = self.deletion(node)?;
        let entries = &deletion.removal.entries;
        let in_scope = entries_in_scope(entries, deletion.first.index, scope);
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

/// The entries of a log from `first` on that are within the scope.
fn entries_in_scope(log: &RaftLog, first: Index, scope: Scope) -> impl Iterator<Item = Entry<'_>> {
    let last = scope.through.map_or(log.last_index(), |index| index.min(log.last_index()));
    let first = Index(last.0.saturating_sub(scope.entries_max)).next().max(first);
    log.iter_from(first).take_while(move |entry| entry.index <= last)
}
