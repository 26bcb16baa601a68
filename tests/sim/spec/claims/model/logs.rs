//! Judges the logs: their entries and marks, what is committed or deleted, and the entries that a message compares.

use super::super::super::state::{Entry, Server, Verdict};
use super::super::truth::image;
use super::{Judge, Viewer, same};
use granary::command::Command;
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::log::wire::{decode_command, members_of, serial_of};
use granary::node::ChangeKind;
use granary::tui::toolkit::picture::{Check, Compared, Content, Deleted, Log, PrevEntry, Tile};
use std::collections::BTreeMap;

pub const KINDS: &[&str] = &[
    "snapshot",
    "entries out of scope",
    "configuration",
    "entry committed elsewhere",
    "conflict",
    "hidden conflict",
    "unsynced entry",
    "deletion",
    "pending check",
    "passed check",
    "failed check",
    "comparison for a vote",
];

impl Judge<'_> {
    pub(super) fn log(&mut self, log: &Log<'_>, s: &Server) -> Verdict {
        let image = image(s);
        same("its last index", &log.last_index.0, &image.last_index())?;
        same("its commit index", &log.commit_index.map(|it| it.0), &s.up.then_some(s.commit))?;
        same("its snapshot", &log.snapshot.map_or(0, |last| last.index.0), &image.covered)?;
        let last = self.scope.through.map_or(u64::MAX, |it| it.0).min(image.last_index());
        let first = last.saturating_sub(self.scope.entries_max).max(image.covered) + 1;
        let indexes: Vec<_> = log.tiles.iter().map(|tile| tile.index.0).collect();
        same("its tiles", &indexes, &(first..=last).collect())?;
        self.count("entries out of scope", first > image.covered + 1 && last < image.last_index());
        for tile in &log.tiles {
            let entry = image.entry(tile.index.0).expect("the indexes were checked");
            let verdict = self.tile(tile, entry).and(self.marks(tile, s));
            verdict.map_err(|why| format!("#{}: {why}", tile.index))?;
        }
        demand!(self.is_observer() || log.first_conflict.is_none(), "a conflict is given away");
        // The second Raft keeps its whole log, where a leader can overwrite what was applied without being committed.
        if !self.truth.is_safe {
            return Ok(());
        }
        if let Some(last) = log.snapshot {
            same("its snapshot's term", &Some(last.term.0), &image.term_at(image.covered))?;
            self.coverage.judged("snapshot");
        }
        let conflict = self.first_conflict(s);
        self.count(
            if self.is_observer() { "conflict" } else { "hidden conflict" },
            conflict.is_some(),
        );
        let shown = log.first_conflict.map(|index| index.0);
        same("its first conflict", &shown, &conflict.filter(|_| self.is_observer()))?;
        log.deleted.as_ref().map_or(Ok(()), |deleted| self.deleted(deleted, s))
    }

    fn is_committed(&self, s: &Server, index: u64) -> bool {
        let term = Term(image(s).term_at(index).unwrap_or_default());
        self.truth.is_committed(LogPosition { index: Index(index), term })
    }

    fn first_conflict(&self, s: &Server) -> Option<u64> {
        let last = image(s).last_index().min(self.truth.committed_index());
        (image(s).covered + 1..=last).find(|index| !self.is_committed(s, *index))
    }

    fn tile(&mut self, tile: &Tile<'_>, entry: &Entry) -> Verdict {
        same("the term", &tile.term.0, &entry.term)?;
        let (command, members) = (decode_command(&entry.payload).ok(), members_of(&entry.payload));
        let (key, value) = (format!("k{}", tile.index), format!("t{}", tile.term));
        let is_true = match &tile.content {
            Content::Command(shown, serial) => {
                Some(*shown) == command && *serial == serial_of(&entry.payload)
            }
            Content::Blank => {
                command == Some(Command::Set { key: key.as_bytes(), value: value.as_bytes() })
            }
            Content::Noop => command.is_none() && members.is_none(),
            Content::Change(change) => members.is_some_and(|members| {
                let place = [members.voters, members.learners].map(|it| it.contains(change.node));
                place
                    == match change.what {
                        ChangeKind::Add | ChangeKind::Promote => [true, false],
                        ChangeKind::Learner => [false, true],
                        _ => [false, false],
                    }
            }),
            Content::Joint(_) | Content::Members => members.is_some(),
            Content::Text(_) | Content::Unreadable => false,
        };
        demand!(is_true, "it is not {:?}", tile.content);
        self.count("configuration", members.is_some());
        Ok(())
    }

    fn marks(&mut self, tile: &Tile<'_>, s: &Server) -> Verdict {
        let (index, marks) = (tile.index.0, tile.marks);
        let is_known = s.up && index <= s.commit;
        if !self.is_observer() {
            same("the marks", &(marks.is_committed, marks.is_conflict), &(is_known, false))?;
        } else if self.truth.is_safe {
            let is_conflict = self.first_conflict(s).is_some_and(|first| first <= index);
            let expected = (self.is_committed(s, index), is_conflict);
            same("the marks", &(marks.is_committed, marks.is_conflict), &expected)?;
            self.count("entry committed elsewhere", marks.is_committed && !is_known);
        }
        if self.is_exact() && self.truth.is_safe {
            let is_on_disk = s.disk.synced.term_at(index) == Some(tile.term.0);
            // The disk may have the entry from before a deletion that is itself not synced.
            let is_rewritten =
                s.disk.unsynced.iter().any(|(_, it)| it.term_at(index) != Some(tile.term.0));
            demand!(
                marks.is_unsynced != is_on_disk || (is_on_disk && is_rewritten),
                "on disk: {is_on_disk}"
            );
            self.count("unsynced entry", marks.is_unsynced);
            same("being skipped", &marks.is_skipped, &is_skipped(s, index))?;
            self.count("skipped entry", marks.is_skipped);
        }
        Ok(())
    }

    fn deleted(&mut self, deleted: &Deleted<'_>, s: &Server) -> Verdict {
        let Deleted { first, last, .. } = *deleted;
        demand!(image(s).term_at(first.index.0) != Some(first.term.0), "it still has {first:?}");
        let is_within = |tile: &Tile<'_>| (first.index..=last.index).contains(&tile.index);
        demand!(deleted.tiles.iter().all(is_within), "a tile is not among the deleted entries");
        if self.is_exact() {
            let tiles = deleted.tiles.iter().map(|tile| (tile.index, tile.term));
            for (index, term) in tiles.chain([first, last].map(|it| (it.index, it.term))) {
                let had_it = self.past.entries.contains(&(s.id, index.0, term.0));
                // A crash can take an entry in the step that appended it.
                demand!(had_it || deleted.is_loss, "it never had #{index} from term {term}");
            }
            if let Some(term) = deleted.replacing_term {
                same("the replacing term", &Some(term.0), &image(s).term_at(first.index.0))?;
            }
            self.coverage.judged("deletion");
        }
        Ok(())
    }

    pub(super) fn committed(&mut self) -> Verdict {
        let expected = match self.viewer {
            Viewer::Player(id) => {
                Some(self.server(NodeId(id))).filter(|s| s.up).map_or(0, |s| s.commit)
            }
            _ if self.truth.is_safe => self.truth.committed_index(),
            _ => return Ok(()),
        };
        same("the committed index", &self.picture.committed.0, &expected)
    }

    pub(super) fn comparison(&mut self) -> Verdict {
        let Some(comparison) = &self.picture.comparison else { return Ok(()) };
        demand!(self.sees_all(), "a server sees two logs");
        match &comparison.compared {
            Compared::Append { checks, .. } => {
                checks.iter().try_for_each(|check| self.check(check))
            }
            Compared::Vote { voter_last, .. } => {
                let voter = image(self.server(comparison.receiver));
                self.coverage.judged("comparison for a vote");
                let shown = (voter_last.index.0, voter_last.term.0);
                same("the voter's last entry", &shown, &(voter.last_index(), voter.last_term()))
            }
        }
    }

    fn check(&mut self, check: &Check) -> Verdict {
        let follower = image(self.server(check.follower));
        let LogPosition { index, term } = check.prev;
        let marks = self.picture.comparison.iter().flat_map(|comparison| &comparison.marks);
        let own_marks: Vec<_> = marks.filter(|(id, _)| *id == check.follower).collect();
        same("the mark of the check", &own_marks, &vec![&(check.follower, index)])?;
        let Some(result) = check.result else {
            demand!(self.is_observer(), "a coming check is given away");
            self.coverage.judged("pending check");
            return Ok(());
        };
        let (expected, kind) = match follower.term_at(index.0) {
            _ if index.0 == 0 => (PrevEntry::LogStart, "passed check"),
            _ if index.0 < follower.covered => (PrevEntry::Compacted, "passed check"),
            Some(own) if own == term.0 => (PrevEntry::SameTerm, "passed check"),
            Some(own) => (PrevEntry::OtherTerm(Term(own)), "failed check"),
            None => (PrevEntry::Missing, "failed check"),
        };
        self.coverage.judged(kind);
        same("the result of the check", &result, &expected)
    }
}

/// Whether a server has passed over a write, because it had applied that command of the client, or a later one.
fn is_skipped(s: &Server, index: u64) -> bool {
    let mut last_numbers = BTreeMap::new();
    let mut is_repeat = false;
    for entry in s.memory.first(index) {
        let serial = serial_of(&entry.payload);
        is_repeat = serial.is_some_and(|it| last_numbers.get(&it.client) >= Some(&it.number));
        if let Some(serial) = serial.filter(|_| !is_repeat) {
            last_numbers.insert(serial.client, serial.number);
        }
        is_repeat &= !matches!(decode_command(&entry.payload), Ok(Command::Get { .. }));
    }
    s.up && index <= s.applied && is_repeat
}
