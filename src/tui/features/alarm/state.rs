//! The open alarm, and its guard against being closed unread.

use crate::sim::check::Violation;
use crate::tui::toolkit::input::Key;

#[derive(Clone, Debug, Default)]
pub struct AlarmState {
    /// The alarm that the user has not dismissed yet.
    pub(super) open: Option<Alarm>,
    /// When the last alarm appeared, on the window's clock.
    pub(super) raised_at: u64,
}

impl AlarmState {
    pub fn is_open(&self) -> bool {
        self.open.is_some()
    }

    /// `None` if no alarm is open.
    pub(crate) fn raised_at(&self) -> Option<u64> {
        self.is_open().then_some(self.raised_at)
    }

    /// Empty if no alarm is open.
    pub(crate) fn violations(&self) -> &[Violation] {
        self.open.as_ref().map_or(&[], |alarm| &alarm.broken)
    }

    /// Closes the alarm, and leaves the clock paused. Returns whether it was open.
    pub fn close(&mut self) -> bool {
        self.open.take().is_some()
    }
}

/// The invariants that one step violated.
#[derive(Clone, Debug)]
pub(super) struct Alarm {
    /// Never empty.
    pub(super) broken: Vec<Violation>,
    /// The clock was running.
    pub(super) was_running: bool,
    /// The alarm has cancelled the rest of a typed command.
    pub(super) has_cancelled_command: bool,
    /// The key that has just raised the alarm.
    guarded_key: Option<Key>,
    has_ignored_repeat: bool,
}

impl Alarm {
    /// `repeatable_key` is the key that raised the alarm, if users tend to repeat it, like `s`.
    pub(super) fn new(
        broken: Vec<Violation>,
        was_running: bool,
        repeatable_key: Option<Key>,
    ) -> Self {
        Self {
            broken,
            was_running,
            has_cancelled_command: false,
            guarded_key: repeatable_key,
            has_ignored_repeat: false,
        }
    }

    /// Decides whether to ignore a key, so that it does not close the alarm unread. The key that raised the alarm is
    /// ignored on its first repeat, and while repeats come quickly. Once any key gets through, all later ones do.
    pub(super) fn intercept(&mut self, key: Key, is_shown: bool, is_quick_repeat: bool) -> bool {
        let is_repeat = self.guarded_key == Some(key) && is_shown;
        let is_ignored = is_repeat && (!self.has_ignored_repeat || is_quick_repeat);
        self.guarded_key = is_ignored.then_some(key);
        self.has_ignored_repeat = is_ignored;
        is_ignored
    }
}
