//! Log entries, and the shared ranges of them that messages and saves carry.
//!
//! An entry's payload is kept in the encoding of [`super::wire`]; this file never looks inside a command.
//! Read [`super::raft_log`] next.

use super::LogPosition;
use super::chunk::Chunk;
use super::ends::to_u32;
use crate::raft::ids::{Index, NodeId, Term};
use serde::Serialize;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The tag of a no-op. This one byte is its whole payload.
pub const NOOP: u8 = 3;

/// A borrowed view of one entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry<'a> {
    pub index: Index,
    /// The term of the leader that made it.
    pub term: Term,
    pub payload: Payload<'a>,
}

impl Entry<'_> {
    pub(crate) fn position(self) -> LogPosition {
        LogPosition { index: self.index, term: self.term }
    }
}

/// The content of an entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Payload<'a> {
    /// The no-op with which a new leader starts its term (§8).
    Noop,
    /// A configuration, or a client's command encoded by [`super::encode_command`].
    Command(&'a [u8]),
}

impl<'a> Payload<'a> {
    /// Wraps an encoded payload: a tag and its body.
    pub fn from_bytes(bytes: &'a [u8]) -> Self {
        if bytes == [NOOP] { Self::Noop } else { Self::Command(bytes) }
    }

    /// The encoded payload: a tag and its body.
    pub fn as_bytes(&self) -> &'a [u8] {
        match self {
            Self::Noop => &[NOOP],
            Self::Command(bytes) => bytes,
        }
    }
}

/// The persistent state besides the log (Figure 2: `currentTerm`, `votedFor`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize)]
pub struct HardState {
    /// The latest term the server has seen.
    pub term: Term,
    /// The candidate it voted for in that term.
    pub vote: Option<NodeId>,
}

/// The entries `from..to` of a shared chunk; at least one.
#[derive(Clone, Debug)]
pub(super) struct Piece {
    chunk: Arc<Chunk>,
    from: u32,
    to: u32,
}

impl Piece {
    pub(super) fn new(chunk: Arc<Chunk>, from: usize, to: usize) -> Self {
        Self { chunk, from: to_u32(from), to: to_u32(to) }
    }

    pub(super) fn whole(chunk: Chunk) -> Self {
        let to = chunk.len();
        Self::new(Arc::new(chunk), 0, to)
    }

    pub(super) fn chunk_if_whole(&self) -> Option<&Arc<Chunk>> {
        if self.len() == self.chunk.len() { Some(&self.chunk) } else { None }
    }

    pub(super) fn chunk(&self) -> &Chunk {
        &self.chunk
    }

    /// The piece's half-open range of positions in the chunk.
    pub(super) fn bounds(&self) -> (usize, usize) {
        (self.from as usize, self.to as usize)
    }

    fn first_index(&self) -> Index {
        self.chunk.first.plus(u64::from(self.from))
    }

    fn len(&self) -> usize {
        (self.to - self.from) as usize
    }

    fn payload_bytes(&self) -> usize {
        let (from, to) = self.bounds();
        self.chunk.byte_offset(to) - self.chunk.byte_offset(from)
    }

    /// Whether the first `count` entries of both pieces have the same terms and payloads.
    fn has_same_prefix(&self, other: &Self, count: usize) -> bool {
        let is_same_memory = Arc::ptr_eq(&self.chunk, &other.chunk) && self.from == other.from;
        let from = self.from as usize;
        is_same_memory
            || self.chunk.has_same_entries(from..from + count, &other.chunk, other.from as usize)
    }

    /// The position of an index in the chunk, clamped to the piece.
    fn clamped_position(&self, index: Index) -> u32 {
        let position = u32::try_from(index.above(self.chunk.first)).unwrap_or(u32::MAX);
        position.clamp(self.from, self.to)
    }
}

/// A range of consecutive entries. It is cheap to clone and to keep, because it shares the memory that it was sliced from.
#[derive(Clone, Debug, Default)]
pub struct Entries(Pieces);

#[derive(Clone, Debug, Default)]
enum Pieces {
    #[default]
    None,
    One(Piece),
    /// A thin pointer, because the size of this enum adds to that of every message.
    Many(Arc<Vec<Piece>>),
}

impl Entries {
    pub const NONE: Self = Self(Pieces::None);

    /// Creates a range of one entry. `payload` is encoded, as by [`Payload::as_bytes`].
    pub fn single(index: Index, term: Term, payload: &[u8]) -> Self {
        Self::whole(Chunk::single(index, term, payload))
    }

    /// Consecutive entries from `first` on, with encoded payloads.
    pub fn gather<'a>(first: Index, items: impl IntoIterator<Item = (Term, &'a [u8])>) -> Self {
        let mut chunk = Chunk::starting_at(first);
        for (term, payload) in items {
            chunk.push(term, payload);
        }
        Self::whole(chunk)
    }

    pub(crate) fn whole(chunk: Chunk) -> Self {
        if chunk.len() == 0 {
            return Self::NONE;
        }
        Self(Pieces::One(Piece::whole(chunk)))
    }

    /// Copies the entries to the end of a chunk.
    #[inline(always)]
    pub(crate) fn append_to(&self, chunk: &mut Chunk) {
        for piece in self.pieces() {
            let (from, to) = piece.bounds();
            chunk.push_all(&piece.chunk, from, to);
        }
    }

    /// Whether both ranges start in the same chunk.
    pub(crate) fn shares_chunk(&self, other: &Self) -> bool {
        match (self.pieces().first(), other.pieces().first()) {
            (Some(mine), Some(theirs)) => Arc::ptr_eq(&mine.chunk, &theirs.chunk),
            _ => false,
        }
    }

    /// Joins consecutive ranges.
    pub(crate) fn concat<'a>(parts: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut pieces: Vec<Piece> = Vec::new();
        for piece in parts.into_iter().flat_map(Self::pieces) {
            match pieces.last_mut() {
                Some(last) if Arc::ptr_eq(&last.chunk, &piece.chunk) && last.to == piece.from => {
                    last.to = piece.to;
                }
                _ => pieces.push(piece.clone()),
            }
        }
        Self::from_pieces(pieces)
    }

    pub(super) fn from_pieces(mut pieces: Vec<Piece>) -> Self {
        pieces.retain(|piece| piece.len() > 0);
        match pieces.len() {
            0 => Self::NONE,
            1 => Self(pieces.pop().map_or(Pieces::None, Pieces::One)),
            _ => Self(Pieces::Many(Arc::new(pieces))),
        }
    }

    pub(super) fn pieces(&self) -> &[Piece] {
        match &self.0 {
            Pieces::None => &[],
            Pieces::One(piece) => std::slice::from_ref(piece),
            Pieces::Many(pieces) => pieces,
        }
    }

    pub fn len(&self) -> usize {
        self.sum(Piece::len)
    }

    /// Sums a value over the pieces. Most ranges are one piece, which needs no loop.
    fn sum(&self, measure: impl Fn(&Piece) -> usize) -> usize {
        match &self.0 {
            Pieces::None => 0,
            Pieces::One(piece) => measure(piece),
            Pieces::Many(pieces) => pieces.iter().map(measure).sum(),
        }
    }

    /// Whether there are no entries, as in a heartbeat.
    pub fn is_empty(&self) -> bool {
        matches!(self.0, Pieces::None)
    }

    /// The total size of the payloads, computed without visiting each entry.
    pub fn payload_bytes(&self) -> u64 {
        self.sum(Piece::payload_bytes) as u64
    }

    fn first_and_last_piece(&self) -> Option<(&Piece, &Piece)> {
        match &self.0 {
            Pieces::None => None,
            Pieces::One(piece) => Some((piece, piece)),
            Pieces::Many(pieces) => pieces.first().zip(pieces.last()),
        }
    }

    pub fn first_index(&self) -> Option<Index> {
        let (first_piece, _) = self.first_and_last_piece()?;
        Some(first_piece.first_index())
    }

    pub fn last_index(&self) -> Option<Index> {
        let (_, last_piece) = self.first_and_last_piece()?;
        Some(last_piece.chunk.first.plus(u64::from(last_piece.to - 1)))
    }

    pub fn first(&self) -> Option<Entry<'_>> {
        self.pieces().first().map(|piece| piece.chunk.entry_at(piece.from as usize))
    }

    pub fn last(&self) -> Option<Entry<'_>> {
        self.pieces().last().map(|piece| piece.chunk.entry_at(piece.to as usize - 1))
    }

    /// The entries in log order.
    pub fn iter(&self) -> impl Iterator<Item = Entry<'_>> {
        self.pieces().iter().flat_map(|piece| {
            (piece.from..piece.to).map(|position| piece.chunk.entry_at(position as usize))
        })
    }

    /// Calls `visit` with each payload, in log order. Cheaper than [`Self::iter`].
    #[inline(always)]
    pub(crate) fn visit_payloads(&self, mut visit: impl FnMut(Index, &[u8])) {
        for Piece { chunk, from, to } in self.pieces() {
            for position in *from..*to {
                visit(chunk.first.plus(u64::from(position)), chunk.payload_at(position as usize));
            }
        }
    }

    /// The term of all entries, if they lie in one chunk that has a single term.
    pub(crate) fn only_term(&self) -> Option<Term> {
        match &self.0 {
            Pieces::One(piece) => piece.chunk.only_term(),
            Pieces::None | Pieces::Many(_) => None,
        }
    }

    /// The entries' terms in log order, with most consecutive duplicates skipped. Cheaper than [`Self::iter`].
    pub fn term_runs(&self) -> impl Iterator<Item = Term> {
        self.pieces().iter().flat_map(|piece| {
            let (from, to) = piece.bounds();
            piece.chunk.terms_in(from, to)
        })
    }

    /// The entries with an index of `from` or more.
    #[must_use]
    pub fn starting_at(&self, from: Index) -> Self {
        if self.first_index().is_none_or(|first| first >= from) {
            return self.clone();
        }
        self.narrow(|piece| (piece.clamped_position(from), piece.to))
    }

    /// The entries with an index below `end`.
    #[must_use]
    pub fn below(&self, end: Index) -> Self {
        if self.last_index().is_none_or(|last| last < end) {
            return self.clone();
        }
        self.narrow(|piece| (piece.from, piece.clamped_position(end)))
    }

    /// Narrows each piece to the bounds that `new_bounds` returns for it.
    fn narrow(&self, new_bounds: impl Fn(&Piece) -> (u32, u32)) -> Self {
        let narrow_piece = |piece: &Piece| {
            let (from, to) = new_bounds(piece);
            let chunk = Arc::clone(&piece.chunk);
            Piece { chunk, from, to }
        };
        match &self.0 {
            // Most ranges are one piece, which needs no list.
            Pieces::One(piece) => {
                let piece = narrow_piece(piece);
                if piece.len() == 0 { Self::NONE } else { Self(Pieces::One(piece)) }
            }
            _ => Self::from_pieces(self.pieces().iter().map(narrow_piece).collect()),
        }
    }
}

impl PartialEq for Entries {
    fn eq(&self, other: &Self) -> bool {
        if self.first_index() != other.first_index() || self.len() != other.len() {
            return false;
        }
        let mut my_pieces = self.pieces().iter().cloned();
        let mut their_pieces = other.pieces().iter().cloned();
        let mut my_rest = my_pieces.next();
        let mut their_rest = their_pieces.next();
        // Each round compares the longest stretch that lies within one piece on both sides.
        while let (Some(mine), Some(theirs)) = (&mut my_rest, &mut their_rest) {
            let count = mine.len().min(theirs.len());
            if !mine.has_same_prefix(theirs, count) {
                return false;
            }
            mine.from += to_u32(count);
            theirs.from += to_u32(count);
            if mine.len() == 0 {
                my_rest = my_pieces.next();
            }
            if theirs.len() == 0 {
                their_rest = their_pieces.next();
            }
        }
        true
    }
}

impl Eq for Entries {}

impl Hash for Entries {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.len().hash(hasher);
        self.iter().for_each(|entry| entry.hash(hasher));
    }
}
