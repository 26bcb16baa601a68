//! What the window remembers about the last alarm, apart from its violations.

use crate::tui::toolkit::input::Key;

/// The private state of an alarm. [`super::AlarmOverlay`] is a released type, and cannot get more fields.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct AlarmDetails {
    /// The key that has just raised the alarm.
    guarded_key: Option<Key>,
    has_ignored_repeat: bool,
    has_cancelled_command: bool,
}

impl AlarmDetails {
    /// The state of a new alarm. `repeatable_key` is the key that raised it, if users tend to repeat it, like `s`.
    pub(crate) fn new(repeatable_key: Option<Key>) -> Self {
        Self { guarded_key: repeatable_key, ..Self::default() }
    }

    /// Records that the alarm has cancelled the rest of a typed command.
    pub(crate) fn note_cancelled_command(&mut self) {
        self.has_cancelled_command = true;
    }

    pub(crate) fn has_cancelled_command(self) -> bool {
        self.has_cancelled_command
    }

    /// Decides whether to ignore a key, so that it does not close the alarm unread. The key that raised the alarm is
    /// ignored on its first repeat, and while repeats come quickly. Once any key gets through, all later ones do.
    pub(crate) fn intercept(&mut self, key: Key, is_shown: bool, is_quick_repeat: bool) -> bool {
        let is_repeat = self.guarded_key == Some(key) && is_shown;
        let is_ignored = is_repeat && (!self.has_ignored_repeat || is_quick_repeat);
        self.guarded_key = is_ignored.then_some(key);
        self.has_ignored_repeat = is_ignored;
        is_ignored
    }
}
