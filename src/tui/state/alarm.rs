//! What the window remembers about the last alarm, apart from its violations.

use crate::tui::toolkit::input::Key;

/// The private state of an alarm. [`super::AlarmOverlay`] is a released type, and cannot get more fields.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct AlarmDetails {
    /// The key that has just raised the alarm, and whether a repeat of it has been ignored since.
    guarded_key: Option<(Key, bool)>,
    has_cancelled_command: bool,
}

impl AlarmDetails {
    /// The state of a new alarm. `repeatable_key` is the key that raised it, if users press that key without looking.
    pub(crate) fn new(repeatable_key: Option<Key>) -> Self {
        Self { guarded_key: repeatable_key.map(|key| (key, false)), has_cancelled_command: false }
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
        let Some((guarded_key, was_ignored)) = self.guarded_key else { return false };
        let is_ignored = key == guarded_key && is_shown && (!was_ignored || is_quick_repeat);
        self.guarded_key = is_ignored.then_some((key, true));
        is_ignored
    }
}
