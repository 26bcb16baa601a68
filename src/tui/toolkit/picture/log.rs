//! A server's log in a picture: a bounded part of its entries, and those that it has just deleted.

use crate::raft::command::{Command, Serial};
use crate::raft::ids::{Index, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::MemberChange;
use crate::raft::node::event::JointStep;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Log<'a> {
    /// The last entry that its snapshot covers.
    pub snapshot: Option<LogPosition>,
    /// Entries after the snapshot, in order. The log may have others before, between and after them.
    pub tiles: Vec<Tile<'a>>,
    pub last_index: Index,
    /// `None` while the server is down. In a trace, only an applied entry shows that the server knows of its commit.
    pub commit_index: Option<Index>,
    /// The first index at which another entry is committed. It need not be among the tiles.
    pub first_conflict: Option<Index>,
    pub deleted: Option<Deleted<'a>>,
    /// The last index of a snapshot that it has just lost.
    pub lost_snapshot: Option<Index>,
}

/// One entry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Tile<'a> {
    pub index: Index,
    pub term: Term,
    pub content: Content<'a>,
    pub marks: TileMarks,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct TileMarks {
    /// It is known to be committed, perhaps only by other servers.
    pub is_committed: bool,
    /// Another entry is committed at its index, or at an earlier index of this log.
    pub is_conflict: bool,
    /// A crash would lose it.
    pub is_unsynced: bool,
    /// This server did not apply it, because it repeats a client's command.
    pub is_skipped: bool,
    /// A play's text names it.
    pub is_pointed_at: bool,
    pub certainty: Certainty,
}

/// How well an entry is known. Only a trace leaves doubts.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Certainty {
    #[default]
    Certain,
    /// The entry has reached the server, which has not confirmed it.
    Possible,
    /// The trace does not say which entry it is, so its term means nothing.
    Unnamed,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Content<'a> {
    Command(Command<'a>, Option<Serial>),
    Noop,
    /// No command was given for it, as in the paper's figures.
    Blank,
    /// The command of a given log, in the notation of those logs.
    Text(String),
    /// A configuration that differs from the one before it in one server.
    Change(MemberChange),
    Joint(JointStep),
    /// Any other configuration.
    Members,
    Unreadable,
}

/// Entries that a server deleted or lost at one moment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Deleted<'a> {
    pub first: LogPosition,
    pub last: LogPosition,
    /// A bounded part of them, without marks.
    pub tiles: Vec<Tile<'a>>,
    /// A fault took them. Otherwise, the server decided to delete them.
    pub is_loss: bool,
    /// The term of the leader's entry at the first index, if that conflict caused the deletion.
    pub replacing_term: Option<Term>,
    /// What sentences call them: `x=1 and y=2 (#2-3)`.
    pub name: String,
}

impl<'a> Log<'a> {
    pub fn tile(&self, index: Index) -> Option<&Tile<'a>> {
        // The newest entries are listed without gaps, and a frame looks up each of them many times.
        let from_end = usize::try_from(self.tiles.last()?.index.0.checked_sub(index.0)?).ok()?;
        if let Some(tile) = self.tiles.iter().nth_back(from_end).filter(|it| it.index == index) {
            return Some(tile);
        }
        let position = self.tiles.binary_search_by_key(&index, |tile| tile.index).ok()?;
        self.tiles.get(position)
    }

    pub(crate) fn snapshot_covers(&self, index: Index) -> bool {
        self.snapshot.is_some_and(|last| index <= last.index)
    }

    pub(crate) fn has_committed(&self, index: Index) -> bool {
        Some(index) <= self.commit_index
    }
}

impl Deleted<'_> {
    pub(crate) fn verb(&self) -> &'static str {
        if self.is_loss { "lost" } else { "deleted" }
    }
}
