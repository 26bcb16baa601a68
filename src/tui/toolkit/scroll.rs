//! Scroll state: a cursor and a viewport in a list.

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Motion {
    Up,
    Down,
    Left,
    Right,
    First,
    Last,
    PageUp,
    PageDown,
    HalfPageUp,
    HalfPageDown,
}

impl Motion {
    pub(crate) fn is_sideways(self) -> bool {
        matches!(self, Self::Left | Self::Right)
    }

    /// Maps left and right to a page up and down, for a list that shows its pages as columns.
    pub(crate) fn in_columns(self) -> Self {
        match self {
            Self::Left => Self::PageUp,
            Self::Right => Self::PageDown,
            motion => motion,
        }
    }
}

/// The length of a list, and how many of its rows are visible.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Extent {
    pub count: usize,
    pub page: usize,
}

/// The cursor and the first visible row, both zero-based.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Scroll {
    pub cursor: usize,
    pub top: usize,
}

impl Scroll {
    /// Moves the cursor, and scrolls no further than needed. Returns whether the cursor moved.
    ///
    /// Left and right act like up and down, because a list may be horizontal.
    pub fn go(&mut self, motion: Motion, extent: Extent) -> bool {
        let old_cursor = self.cursor;
        let page = extent.page.max(1);
        self.cursor = match motion {
            Motion::Up | Motion::Left => self.cursor.saturating_sub(1),
            Motion::Down | Motion::Right => self.cursor.saturating_add(1),
            Motion::First => 0,
            Motion::Last => usize::MAX,
            Motion::PageUp => self.cursor.saturating_sub(page),
            Motion::PageDown => self.cursor.saturating_add(page),
            Motion::HalfPageUp => self.cursor.saturating_sub(page.div_ceil(2)),
            Motion::HalfPageDown => self.cursor.saturating_add(page.div_ceil(2)),
        };
        self.fit(extent);
        self.cursor != old_cursor
    }

    /// Clamps the cursor and the viewport to a list that may have shrunk, and scrolls the cursor into view.
    pub fn fit(&mut self, extent: Extent) {
        self.cursor = self.cursor.min(extent.count.saturating_sub(1));
        let top_min = (self.cursor + 1).saturating_sub(extent.page.max(1));
        let top_max = extent.count.saturating_sub(extent.page).min(self.cursor);
        self.top = self.top.min(top_max).max(top_min);
    }

    /// Moves the cursor to a given row.
    pub(crate) fn put(&mut self, line: usize, extent: Extent) {
        self.cursor = line;
        self.fit(extent);
    }
}
