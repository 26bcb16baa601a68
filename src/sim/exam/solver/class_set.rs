//! A set of [classes](super::classes) of logs, with one bit for each.

use std::iter;

/// A class's position in the list of all classes, which goes from the least to the most up-to-date.
pub(crate) type ClassId = usize;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(crate) struct ClassSet(u128);

impl ClassSet {
    pub(crate) const EMPTY: Self = Self(0);
    /// Every [`ClassId`] is below this.
    pub(crate) const CAPACITY: usize = u128::BITS as usize;

    pub(crate) fn only(class: ClassId) -> Self {
        Self(1 << class)
    }

    /// This class and all earlier ones.
    pub(crate) fn up_to(class: ClassId) -> Self {
        Self(u128::MAX >> (Self::CAPACITY - 1 - class))
    }

    /// The members from this class on.
    pub(crate) fn at_least(self, class: ClassId) -> Self {
        Self(self.0 & (u128::MAX << class))
    }

    pub(crate) fn without(self, class: ClassId) -> Self {
        self.difference(Self::only(class))
    }

    pub(crate) fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(crate) fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    pub(crate) fn difference(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    pub(crate) fn contains(self, class: ClassId) -> bool {
        Self::only(class).is_subset(self)
    }

    pub(crate) fn is_subset(self, other: Self) -> bool {
        self.difference(other).is_empty()
    }

    pub(crate) fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub(crate) fn len(self) -> u32 {
        self.0.count_ones()
    }

    /// The most up-to-date member.
    pub(crate) fn last(self) -> Option<ClassId> {
        self.0.checked_ilog2().map(|class| class as usize)
    }

    /// The members in ascending order.
    pub(crate) fn iter(mut self) -> impl Iterator<Item = ClassId> {
        iter::from_fn(move || {
            let first = (!self.is_empty()).then_some(self.0.trailing_zeros() as usize)?;
            self = self.without(first);
            Some(first)
        })
    }
}
