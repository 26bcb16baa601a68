//! All logs of a run, stored as one position per leader.
//!
//! A leader's log consists of its *base*, which is the log that it had when it asked for votes, followed by entries from
//! its own term. So the logs form a tree of terms, and the last entry identifies a log. A base is unknown if, for example,
//! the election precedes the trace. Queries that need it then return `None` or a safe bound.

use crate::judge::recent::LookupMap;
use crate::judge::record::{Index, Term};

/// An entry, or the log that ends with it. The first entry has index 1, however the trace numbers it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Position {
    pub index: Index,
    pub term: Term,
}

impl Position {
    pub const EMPTY: Self = Self { index: 0, term: 0 };
    /// The last index of a log whose end is not known.
    const ENDLESS: Index = 1 << 60;

    /// Returns [`Self::EMPTY`] if the index or the term is below 1.
    pub fn new(index: Index, term: Term) -> Self {
        if index > 0 && term > 0 { Self { index, term } } else { Self::EMPTY }
    }

    /// The log of a term's leader, however long it gets.
    pub fn of_leader(term: Term) -> Self {
        Self::new(Self::ENDLESS, term)
    }

    pub fn is_endless(self) -> bool {
        self.index == Self::ENDLESS
    }

    /// Compares two logs as a voter does (§5.4.1).
    pub fn is_more_up_to_date(self, other: Self) -> bool {
        (self.term, self.index) > (other.term, other.index)
    }
}

#[derive(Clone, Copy, Debug)]
struct TermBase {
    base: Position,
    /// A jump pointer to the base of an ancestor term. The jumps are spaced as in a skew binary list, so a search takes
    /// logarithmic time.
    jump: Position,
    /// How many terms the jump passes. Unlike a depth in the tree, this stays valid if an ancestor's base is learned later.
    jump_length: u64,
}

#[derive(Debug, Default)]
pub struct Logs {
    bases: LookupMap<Term, TermBase>,
}

impl Logs {
    pub fn base(&self, term: Term) -> Option<Position> {
        self.bases.get(&term).map(|term_base| term_base.base)
    }

    /// Does nothing unless the base is from a lower term.
    pub fn set_base(&mut self, term: Term, base: Position) {
        if base.term < term {
            let (jump, jump_length) = self.double_jump(base).unwrap_or((base, 1));
            self.bases.insert(term, TermBase { base, jump, jump_length });
        }
    }

    /// If the parent's jump and the jump after it are equally long, returns the target and length of a jump over both.
    fn double_jump(&self, base: Position) -> Option<(Position, u64)> {
        let parent = self.bases.get(&base.term)?;
        let ancestor = self.bases.get(&parent.jump.term)?;
        let length = 1 + parent.jump_length + ancestor.jump_length;
        (parent.jump_length == ancestor.jump_length).then_some((ancestor.jump, length))
    }

    pub fn forget_base(&mut self, term: Term) {
        self.bases.remove(&term);
    }

    /// Drops the log's last term repeatedly, while its base is known and `accepts` returns true for that base.
    fn shorten_while(&self, mut log: Position, accepts: impl Fn(Position) -> bool) -> Position {
        while let Some(term_base) = self.bases.get(&log.term)
            && accepts(term_base.base)
        {
            log = if accepts(term_base.jump) { term_base.jump } else { term_base.base };
        }
        log
    }

    /// The part of a log that is from terms whose leaders the trace does not show.
    pub fn unseen_prefix(&self, log: Position) -> Position {
        self.shorten_while(log, |_| true)
    }

    /// Returns the prefix of `log` up to `index`, or a longer one if the trace does not show the term of that entry.
    pub fn prefix_through(&self, log: Position, index: Index) -> Position {
        if index <= 0 {
            return Position::EMPTY;
        }
        let prefix = self.shorten_while(log, |shorter| shorter.index >= index);
        if self.bases.contains_key(&prefix.term) {
            Position { index: index.min(prefix.index), ..prefix }
        } else {
            prefix
        }
    }

    /// The entry at an index of a log; `None` if the log is shorter or the trace does not show it.
    pub fn entry(&self, log: Position, index: Index) -> Option<Position> {
        if index <= 0 {
            return Some(Position::EMPTY);
        }
        let prefix = self.shorten_while(log, |shorter| shorter.index >= index);
        let is_known = prefix.index == index
            || (prefix.index > index && self.bases.contains_key(&prefix.term));
        if is_known { Some(Position { index, ..prefix }) } else { None }
    }

    /// Whether a log has an entry; `None` if the trace does not show it.
    pub fn holds(&self, log: Position, entry: Position) -> Option<bool> {
        if entry == Position::EMPTY {
            return Some(true);
        }
        let prefix = self.shorten_while(log, |shorter| shorter.index >= entry.index);
        if prefix.index < entry.index || prefix.term < entry.term {
            Some(false)
        } else if prefix.term == entry.term {
            Some(true)
        } else {
            let is_known = prefix.index == entry.index || self.bases.contains_key(&prefix.term);
            if is_known { Some(false) } else { None }
        }
    }

    pub fn surely_holds(&self, log: Position, entry: Position) -> bool {
        self.holds(log, entry) == Some(true)
    }

    /// Whether the trace proves that a log does not have an entry.
    pub fn lacks(&self, log: Position, entry: Position) -> bool {
        self.holds(log, entry) == Some(false)
    }

    /// Whether two logs may have different entries at some index.
    pub fn may_diverge(&self, first: Position, second: Position) -> bool {
        self.common_prefix(first, second).index < first.index.min(second.index)
    }

    /// The longest prefix that two logs surely share. They may be given in either order.
    pub fn common_prefix(&self, mut newer: Position, mut older: Position) -> Position {
        while newer.term != older.term {
            if newer.term < older.term {
                std::mem::swap(&mut newer, &mut older);
            }
            let last_above = self.shorten_while(newer, |shorter| shorter.term > older.term);
            let Some(base) = self.base(last_above.term) else { return Position::EMPTY };
            newer = base;
        }
        Position::new(newer.index.min(older.index), newer.term)
    }
}
