//! Represents a simulated file as a list of pieces: runs of unencoded saves, and raw bytes where a fault has struck.
//!
//! A run stores its entries once, plus each save's *shape*: its entry count, hard state and number of unsynced bytes.
//! Shapes are run-length encoded, because most saves have one entry and nothing unsynced before them. Bytes are encoded
//! only when the file is read. This module knows the layout of [`crate::raft::log::wal`]; [`super::memory`] tracks what
//! is durable.

use crate::raft::capacity::trim;
use crate::raft::ids::Index;
use crate::raft::log::codec::{FRAME_HEAD_BYTES, frame_head_at};
use crate::raft::log::wal::{
    ENTRY_EXTRA_BYTES, HEADER, SNAPSHOT_POINT_FRAME_BYTES, put_frame, put_save_behind, save_bytes,
};
use crate::raft::log::wire::{CONTROL, PAYLOAD_MIN, PLACE_BYTES, SaveMark, WalRecord};
use crate::raft::log::{Chunk, Entries, HardState, RaftLog};
use crate::raft::snapshot::Snapshot;
use std::ops::Range;
use std::sync::Arc;

/// The combined contents of a piece's saves.
pub(super) struct PieceContents<'a> {
    /// The last term and vote that were saved.
    pub(super) hard_state: Option<HardState>,
    pub(super) snapshot: Option<&'a Arc<Snapshot>>,
    /// These follow the snapshot, if there is one.
    pub(super) entries: &'a Entries,
}

/// A piece of the file. Pieces follow each other without a gap.
#[derive(Clone, Debug)]
pub(super) enum DiskPiece {
    Saves(Arc<SaveRun>),
    Raw { offset: u64, bytes: Arc<[u8]> },
}

/// A run with fewer entries does not share them with the log.
const SHARED_ENTRIES_MIN: usize = 32;

/// Consecutive saves whose entries are consecutive too.
#[derive(Clone, Debug)]
pub(super) struct SaveRun {
    offset: u64,
    end: u64,
    entries: Entries,
    shapes: SaveShapes,
    /// A save with a snapshot is a run of its own.
    snapshot: Option<Arc<Snapshot>>,
}

/// A run that is still growing. It copies entries, which is cheaper than sharing for small saves.
#[derive(Clone, Debug, Default)]
pub(super) struct OpenRun {
    offset: u64,
    end: u64,
    chunk: Chunk,
    shapes: SaveShapes,
}

/// One save and its offset in the file.
#[derive(Clone, Debug)]
pub(super) struct PlacedSave {
    pub(super) offset: u64,
    /// The synced offset when it was written.
    pub(super) synced: u64,
    pub(super) hard_state: Option<HardState>,
    pub(super) snapshot: Option<Arc<Snapshot>>,
    pub(super) entries: Entries,
}

/// The shapes of a run's saves: all that is needed to encode them, apart from their entries and snapshot.
#[derive(Clone, Debug, Default)]
struct SaveShapes {
    groups: Vec<ShapeGroup>,
    /// Each hard state, with the position of its save in the run.
    hard_states: Vec<(u32, HardState)>,
    save_count: u32,
}

/// Consecutive saves of the same shape.
#[derive(Clone, Copy, Debug)]
struct ShapeGroup {
    save_count: u32,
    entries_per_save: u32,
    /// The number of unsynced bytes when each was written.
    unsynced_bytes: u64,
}

/// One save, without its entries.
struct SaveShape {
    hard_state: Option<HardState>,
    entry_count: usize,
    /// The number of unsynced bytes when it was written.
    unsynced_bytes: u64,
}

/// The result of looking for an entry's record in one piece, when searching the file backwards.
pub(super) enum RecordSearch {
    Found(Range<u64>),
    /// Not in this piece; it may be in an earlier one.
    MaybeEarlier,
    /// This piece ends with a lower index, so the log does not have the entry.
    Absent,
}

impl PlacedSave {
    /// The save's encoded length if it held only `entries`.
    fn len_with(&self, entries: &Entries) -> u64 {
        let snapshot_bytes = if self.snapshot.is_some() { SNAPSHOT_POINT_FRAME_BYTES } else { 0 };
        save_bytes(self.hard_state.is_some(), entries.len() as u64, entries.payload_bytes())
            + snapshot_bytes
    }

    fn end(&self) -> u64 {
        self.offset + self.len_with(&self.entries)
    }

    fn encode(&self, salt: u64) -> Vec<u8> {
        let mark = SaveMark { own_offset: self.offset, synced: self.synced, salt };
        let mut bytes = Vec::new();
        let point = self.snapshot.as_ref().map(|snapshot| snapshot.point());
        put_save_behind(&mut bytes, mark, self.hard_state, point, &self.entries);
        bytes
    }

    /// The byte range of the record of the entry at `index`.
    fn record_of(&self, index: Index) -> Range<u64> {
        let start = self.offset + self.len_with(&self.entries.below(index));
        let entry = self.entries.starting_at(index).below(index.next());
        start..start + ENTRY_EXTRA_BYTES + entry.payload_bytes()
    }
}

impl SaveShapes {
    fn push(&mut self, hard_state: Option<HardState>, entry_count: usize, unsynced_bytes: u64) {
        if let Some(hard_state) = hard_state {
            self.hard_states.push((self.save_count, hard_state));
        }
        self.save_count += 1;
        let entries_per_save =
            u32::try_from(entry_count).expect("a save has fewer than 2^32 entries");
        if let Some(group) = self.groups.last_mut()
            && group.entries_per_save == entries_per_save
            && group.unsynced_bytes == unsynced_bytes
        {
            group.save_count += 1;
        } else {
            self.groups.push(ShapeGroup { save_count: 1, entries_per_save, unsynced_bytes });
        }
    }

    /// The shape of each save, in order.
    fn iter(&self) -> impl Iterator<Item = SaveShape> {
        let mut hard_states = self.hard_states.iter().peekable();
        let group_of_each_save = self
            .groups
            .iter()
            .flat_map(|group| std::iter::repeat_n(group, group.save_count as usize));
        (0_u32..).zip(group_of_each_save).map(move |(position, group)| {
            let hard_state = hard_states.next_if(|(save_position, _)| *save_position == position);
            SaveShape {
                hard_state: hard_state.map(|(_, hard_state)| *hard_state),
                entry_count: group.entries_per_save as usize,
                unsynced_bytes: group.unsynced_bytes,
            }
        })
    }

    fn shrink(&mut self) {
        trim(&mut self.groups);
        trim(&mut self.hard_states);
    }
}

impl SaveRun {
    /// The run of these saves, which must be consecutive in the file and in the log; `None` if there are none.
    fn from_saves(saves: &[PlacedSave]) -> Option<Self> {
        let first = saves.first()?;
        let last = saves.last()?;
        let mut shapes = SaveShapes::default();
        for save in saves {
            let unsynced_bytes = save.offset - save.synced;
            shapes.push(save.hard_state, save.entries.len(), unsynced_bytes);
        }
        shapes.shrink();
        Some(Self {
            offset: first.offset,
            end: last.end(),
            entries: Entries::concat(saves.iter().map(|save| &save.entries)),
            shapes,
            snapshot: first.snapshot.clone(),
        })
    }

    fn saves(&self) -> Vec<PlacedSave> {
        let mut saves = Vec::new();
        let mut offset = self.offset;
        let mut first_index = self.entries.first_index().unwrap_or_default();
        for shape in self.shapes.iter() {
            let end_index = first_index.plus(shape.entry_count as u64);
            let save = PlacedSave {
                offset,
                synced: offset - shape.unsynced_bytes,
                hard_state: shape.hard_state,
                snapshot: self.snapshot.clone(),
                entries: self.entries.starting_at(first_index).below(end_index),
            };
            offset = save.end();
            first_index = end_index;
            saves.push(save);
        }
        saves
    }

    /// Encodes the run. Avoids [`Self::saves`], which would be slow for the long files that recovery reads.
    fn encode_into(&self, salt: u64, out: &mut Vec<u8>) {
        let start = out.len();
        let mut entries = self.entries.iter();
        for SaveShape { hard_state, entry_count, unsynced_bytes } in self.shapes.iter() {
            let offset = self.offset + (out.len() - start) as u64;
            let mark = SaveMark { own_offset: offset, synced: offset - unsynced_bytes, salt };
            put_frame(out, &WalRecord::SaveMark(mark));
            if let Some(hard_state) = hard_state {
                put_frame(out, &WalRecord::HardState(hard_state));
            }
            if let Some(snapshot) = &self.snapshot {
                put_frame(out, &WalRecord::Snapshot(snapshot.point()));
            }
            for entry in entries.by_ref().take(entry_count) {
                put_frame(out, &WalRecord::Entry(entry));
            }
        }
    }
}

impl OpenRun {
    /// A run is full at this many entries.
    const ENTRIES_MAX: usize = 256;
    /// It is also full at this many bytes of payload.
    const BYTES_MAX: usize = 32 << 10;
    /// It is also full at this many saves.
    const SAVES_MAX: u32 = 1024;

    pub(super) fn starting_at(offset: u64) -> Self {
        Self { offset, end: offset, ..Self::default() }
    }

    /// Creates the empty run that follows this one, preallocated to the same size.
    pub(super) fn successor(&self) -> Self {
        Self { chunk: self.chunk.empty_like(Index::ZERO), ..Self::starting_at(self.end) }
    }

    /// Whether these entries directly follow the run's own.
    pub(super) fn can_append(&self, entries: &Entries) -> bool {
        self.chunk.len() == 0
            || entries.first_index().is_none_or(|first| first == self.chunk.last_index().next())
    }

    /// Appends a save that was written when the file was synced up to `synced`.
    #[inline(always)]
    pub(super) fn push(&mut self, hard_state: Option<HardState>, entries: &Entries, synced: u64) {
        if let Some(first) = entries.first_index()
            && self.chunk.len() == 0
        {
            self.chunk.first = first;
        }
        let entry_count = entries.len();
        let bytes_before = self.chunk.byte_len();
        entries.append_to(&mut self.chunk);
        let payload_bytes = (self.chunk.byte_len() - bytes_before) as u64;
        self.shapes.push(hard_state, entry_count, self.end - synced);
        self.end += save_bytes(hard_state.is_some(), entry_count as u64, payload_bytes);
    }

    pub(super) fn end(&self) -> u64 {
        self.end
    }

    pub(super) fn own_bytes(&self) -> usize {
        let SaveShapes { groups, hard_states, .. } = &self.shapes;
        self.chunk.own_bytes() + size_of_val(&groups[..]) + size_of_val(&hard_states[..])
    }

    pub(super) fn is_full(&self) -> bool {
        self.chunk.len() >= Self::ENTRIES_MAX
            || self.chunk.byte_len() >= Self::BYTES_MAX
            || self.shapes.save_count >= Self::SAVES_MAX
    }

    pub(super) fn is_empty(&self) -> bool {
        self.shapes.save_count == 0
    }

    /// A sealed copy; `None` if it is empty.
    pub(super) fn as_piece(&self) -> Option<DiskPiece> {
        if self.is_empty() { None } else { Some(self.clone().seal()) }
    }

    /// Turns the run, which must not be empty, into a piece of the file.
    pub(super) fn seal(mut self) -> DiskPiece {
        self.chunk.shrink();
        self.shapes.shrink();
        DiskPiece::Saves(Arc::new(SaveRun {
            offset: self.offset,
            end: self.end,
            entries: Entries::whole(self.chunk),
            shapes: self.shapes,
            snapshot: None,
        }))
    }
}

impl DiskPiece {
    pub(super) fn raw(offset: u64, bytes: Vec<u8>) -> Self {
        let bytes = bytes.into();
        Self::Raw { offset, bytes }
    }

    /// Builds a piece that shares the memory of the saves' entries; `None` if there are no saves.
    pub(super) fn from_saves(saves: &[PlacedSave]) -> Option<Self> {
        let run = SaveRun::from_saves(saves)?;
        Some(Self::Saves(Arc::new(run)))
    }

    pub(super) fn offset(&self) -> u64 {
        match self {
            Self::Saves(run) => run.offset,
            Self::Raw { offset, .. } => *offset,
        }
    }

    pub(super) fn end(&self) -> u64 {
        match self {
            Self::Saves(run) => run.end,
            Self::Raw { offset, bytes } => offset + bytes.len() as u64,
        }
    }

    pub(super) fn last_index(&self) -> Option<Index> {
        match self {
            Self::Saves(run) => run.entries.last_index(),
            Self::Raw { .. } => None,
        }
    }

    /// The same piece, sharing the log's memory if the log has the same entries.
    pub(super) fn shared_with(self, log: &RaftLog) -> Self {
        let Self::Saves(run) = &self else {
            return self;
        };
        // Sharing so few entries is not worth building a new run.
        if run.entries.len() < SHARED_ENTRIES_MIN {
            return self;
        }
        let Some(first) = run.entries.first_index() else {
            return self;
        };
        let entries = log.slice(first, run.entries.len() as u64, usize::MAX);
        if entries.shares_chunk(&run.entries) || entries != run.entries {
            return self;
        }
        Self::Saves(Arc::new(SaveRun { entries, ..run.as_ref().clone() }))
    }

    /// The combined contents of the piece's saves; `None` for raw bytes.
    pub(super) fn contents(&self) -> Option<PieceContents<'_>> {
        match self {
            Self::Saves(run) => {
                let hard_state = run.shapes.hard_states.last().map(|(_, hard_state)| *hard_state);
                Some(PieceContents {
                    hard_state,
                    snapshot: run.snapshot.as_ref(),
                    entries: &run.entries,
                })
            }
            Self::Raw { .. } => None,
        }
    }

    pub(super) fn last_save_offset(&self) -> u64 {
        match self {
            Self::Saves(run) => run.saves().last().map_or(run.offset, |save| save.offset),
            Self::Raw { offset, .. } => *offset,
        }
    }

    /// Appends its bytes to `out`.
    pub(super) fn encode_into(&self, salt: u64, out: &mut Vec<u8>) {
        match self {
            Self::Saves(run) => run.encode_into(salt, out),
            Self::Raw { bytes, .. } => out.extend_from_slice(bytes),
        }
    }

    /// The pieces that remain when the file is truncated at `end`, which must lie within this piece.
    pub(super) fn truncated(&self, end: u64, salt: u64) -> Vec<Self> {
        let truncate_bytes = |offset: u64, mut bytes: Vec<u8>| {
            bytes.truncate(usize::try_from(end - offset).unwrap_or(usize::MAX));
            Self::raw(offset, bytes)
        };
        match self {
            Self::Raw { offset, bytes } => vec![truncate_bytes(*offset, bytes.to_vec())],
            Self::Saves(run) => {
                let saves = run.saves();
                let intact_count = saves.partition_point(|save| save.end() <= end);
                let mut pieces = Vec::from_iter(Self::from_saves(&saves[..intact_count]));
                if let Some(torn_save) = saves.get(intact_count)
                    && torn_save.offset < end
                {
                    pieces.push(truncate_bytes(torn_save.offset, torn_save.encode(salt)));
                }
                pieces
            }
        }
    }

    /// Splits out the save that contains `offset` as raw bytes, and calls `edit` with their offset and those bytes.
    pub(super) fn edit_save(
        &self,
        offset: u64,
        salt: u64,
        edit: impl FnOnce(u64, &mut [u8]),
    ) -> Vec<Self> {
        let edit_bytes = |base: u64, mut bytes: Vec<u8>| {
            edit(base, &mut bytes);
            Self::raw(base, bytes)
        };
        match self {
            Self::Raw { offset: base, bytes } => vec![edit_bytes(*base, bytes.to_vec())],
            Self::Saves(run) => {
                let saves = run.saves();
                let position = saves.partition_point(|save| save.end() <= offset);
                let Some(save) = saves.get(position) else {
                    return vec![self.clone()];
                };
                let mut pieces = Vec::from_iter(Self::from_saves(&saves[..position]));
                pieces.push(edit_bytes(save.offset, save.encode(salt)));
                pieces.extend(Self::from_saves(&saves[position + 1..]));
                pieces
            }
        }
    }

    /// Looks for the record of an entry.
    pub(super) fn search(&self, index: Index) -> RecordSearch {
        match self {
            Self::Saves(run) => {
                let entries = &run.entries;
                if entries.last_index().is_some_and(|last| last < index) {
                    return RecordSearch::Absent;
                }
                if entries.first_index().is_none_or(|first| first > index) {
                    return RecordSearch::MaybeEarlier;
                }
                let saves = run.saves();
                let reaches_index = |save: &&PlacedSave| {
                    save.entries.last_index().is_some_and(|last| last >= index)
                };
                match saves.iter().find(reaches_index) {
                    Some(save) => RecordSearch::Found(save.record_of(index)),
                    None => RecordSearch::MaybeEarlier,
                }
            }
            Self::Raw { offset, bytes } => search_bytes(*offset, bytes, index),
        }
    }
}

/// Looks for an entry's record in possibly corrupt bytes, which begin at offset `base` of the file. Follows the frame
/// lengths while they are valid. A later record at or below `index` overwrites the entry, so the last such record wins.
fn search_bytes(base: u64, bytes: &[u8], index: Index) -> RecordSearch {
    let is_start_of_file = base == 0;
    let mut start = if is_start_of_file { HEADER.len() } else { 0 };
    let mut result = RecordSearch::MaybeEarlier;
    while let Some((length, _, rest)) = frame_head_at(bytes, start)
        && length >= PAYLOAD_MIN
        && let Some(payload) = rest.get(..length)
        && let Some(index_bytes) = payload.first_chunk()
    {
        let end = start + FRAME_HEAD_BYTES + length;
        let record_index = Index(u64::from_le_bytes(*index_bytes));
        let tag = payload[PLACE_BYTES];
        let is_entry = tag < CONTROL;
        if is_entry && record_index == index {
            result = RecordSearch::Found(base + start as u64..base + end as u64);
        } else if is_entry && record_index < index {
            result = RecordSearch::Absent;
        }
        start = end;
    }
    result
}
