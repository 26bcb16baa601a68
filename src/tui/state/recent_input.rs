//! What the window remembers about the last inputs, because the meaning of the next one can depend on them.

use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::pace::HELD_MAX;
use ratatui::layout::Position;

#[derive(Clone, Debug, Default)]
pub(crate) struct RecentInput {
    /// The last key, and when it was pressed.
    key: Option<(Key, u64)>,
    /// The last click.
    click: Option<Click>,
    /// The arrow key, if the last key press was an arrow that stepped.
    stepping_arrow: Option<Key>,
    /// When an input, or the work that it asked for, last changed the window. `None` once a frame has followed.
    unsettled_at: Option<u64>,
}

/// A key press, with the one before it.
#[derive(Clone, Copy)]
pub(crate) struct KeyPress {
    pub(crate) key: Key,
    pub(crate) previous_key: Option<Key>,
    /// When the previous key was pressed, on the window's clock. 0 if there was none.
    pub(crate) previous_at: u64,
    /// The same key came again so soon that it must be held down.
    pub(crate) is_held: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Click {
    pub(crate) position: Position,
    /// When it came, on the window's clock.
    pub(crate) at: u64,
    /// The text of the footer before the click.
    pub(crate) footer: String,
    /// The key that was shown at its position, if any.
    pub(crate) key: Option<Key>,
    /// It pressed that key, and the key needed no confirmation.
    pub(crate) has_pressed: bool,
}

impl RecentInput {
    pub(crate) fn last_key(&self) -> Option<Key> {
        self.key.map(|(key, _)| key)
    }

    /// Makes this the last key, and compares it with the one before.
    pub(crate) fn record_key(&mut self, key: Key, now: u64) -> KeyPress {
        let Some((previous_key, previous_at)) = self.key.replace((key, now)) else {
            return KeyPress { key, previous_key: None, previous_at: 0, is_held: false };
        };
        let is_held = previous_key == key && now < previous_at.saturating_add(HELD_MAX);
        KeyPress { key, previous_key: Some(previous_key), previous_at, is_held }
    }

    /// Whether this key, as the user has typed it, repeats the last one so soon that it must be held down.
    pub(crate) fn is_held(&self, typed: Key, now: u64) -> bool {
        self.key.is_some_and(|(key, at)| {
            typed == self.stepping_arrow.unwrap_or(key) && now < at + HELD_MAX
        })
    }

    pub(crate) fn record_click(&mut self, click: Click) {
        self.stepping_arrow = None;
        self.click = Some(click);
    }

    pub(crate) fn take_click(&mut self) -> Option<Click> {
        self.click.take()
    }

    pub(crate) fn has_stepped_by_arrow(&self) -> bool {
        self.stepping_arrow.is_some()
    }

    pub(crate) fn set_stepping_arrow(&mut self, arrow: Option<Key>) {
        self.stepping_arrow = arrow;
    }

    pub(crate) fn mark_unsettled(&mut self, now: u64) {
        self.unsettled_at = Some(now);
    }

    /// Returns when the window was changed, unless it has been settled since.
    pub(crate) fn take_unsettled(&mut self) -> Option<u64> {
        self.unsettled_at.take()
    }
}
