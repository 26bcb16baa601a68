//! Builds the rows of the keymap. A file of rows imports the [`prelude`].
//!
//! A row is `row(heading in the help, keys with their handlers, label in the footer)`, and then its options. A label
//! has at most 10 characters.
//!
//! - `Unless(label, condition, other)` shows `label`, or `other` while the condition holds. [`Label::Worded`] takes a function.
//! - `.id(..)` names the row, so that the footer, the action menu and other code can refer to it.
//! - `.footer(rank)` lists the key in the footer, rank 1 first. `.urgent_if(..)` adds it to the fixed hints.
//! - `.verb(..)` is the statement that does the same at the prompt.
//! - `.within(..)` names the modes in which the key applies; the default is the panes.
//! - `.has_priority(..)`: while the condition holds, the row gets its keys even if a higher mode binds them too.
//! - `.refusal(..)` gives the reason why the key is unavailable, which the footer and the help also use.
//! - `.keeps_walk()`: the key does not end a walk from event to cause (`[` and `]`), as other keys do.
//!
//! A handler that returns a `KeyResult` is bound as `fallible!(handler)`, which shows its refusal.

use super::{BindingId, InBrowser, KeyBinding, KeyGroup, KeyHandler, KeyKind, Label};
use crate::tui::state::Mode;
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::View;

/// Everything that a file of rows needs.
pub(crate) mod prelude {
    pub(crate) use super::{PANES_AND_LISTS, char_key, ctrl_key, digits, fallible, named_key, row};
    pub(crate) use crate::tui::state::{App, Mode, Pane};
    pub(crate) use crate::tui::toolkit::input::Key;
    pub(crate) use crate::tui::toolkit::input::KeyCode::{self, Enter, Esc, Tab};
    pub(crate) use crate::tui::view_model::View;
    pub(crate) use crate::tui::view_model::keymap::Label::{self, Always, Unless};
    pub(crate) use crate::tui::view_model::keymap::conditions::{hidden_in_role_play, refuse_if};
    pub(crate) use crate::tui::view_model::keymap::{BindingId, KeyBinding, KeyGroup, KeyHandler};
}

pub(crate) const PANES_AND_LISTS: &[Mode] = &[Mode::Panes, Mode::List];

pub(crate) const fn char_key(c: char, handler: KeyHandler) -> (Key, KeyHandler) {
    (Key::char(c), handler)
}

pub(crate) const fn ctrl_key(c: char, handler: KeyHandler) -> (Key, KeyHandler) {
    (Key::ctrl(c), handler)
}

pub(crate) const fn named_key(code: KeyCode, handler: KeyHandler) -> (Key, KeyHandler) {
    (Key::plain(code), handler)
}

/// Makes a [`KeyHandler`] from a function that may refuse. Any further arguments are passed to it after the `App`.
macro_rules! fallible {
    ($handler:expr $(, $argument:expr)*) => {
        |app| app.run_handler(|app| $handler(app $(, $argument)*))
    };
}
pub(crate) use fallible;

/// Binds every digit to a handler that takes its value.
macro_rules! digits {
    ($handler:expr) => {
        &[
            char_key('1', fallible!($handler, 1)),
            char_key('2', fallible!($handler, 2)),
            char_key('3', fallible!($handler, 3)),
            char_key('4', fallible!($handler, 4)),
            char_key('5', fallible!($handler, 5)),
            char_key('6', fallible!($handler, 6)),
            char_key('7', fallible!($handler, 7)),
            char_key('8', fallible!($handler, 8)),
            char_key('9', fallible!($handler, 9)),
            char_key('0', fallible!($handler, 0)),
        ]
    };
}
pub(crate) use digits;

/// A binding with the defaults: for the panes, always available, and not in the footer.
pub(crate) const fn row(
    group: KeyGroup,
    keys: &'static [(Key, KeyHandler)],
    label: Label,
) -> KeyBinding {
    KeyBinding {
        id: None,
        keys,
        spelled: "",
        footer_shows_first_key_only: false,
        label,
        sentence: "",
        in_browser: InBrowser::Same,
        verb: "",
        group,
        modes: &[Mode::Panes],
        refusal: |_| None,
        has_priority: |_| false,
        rank: 0,
        is_urgent: |_| false,
        kind: KeyKind::Usual,
    }
}

impl KeyBinding {
    pub(crate) const fn id(self, id: BindingId) -> Self {
        Self { id: Some(id), ..self }
    }

    /// Sets how the keys are written in the help and the footer, such as `1-9`.
    pub(crate) const fn spelled(self, spelled: &'static str) -> Self {
        Self { spelled, ..self }
    }

    /// Like `spelled`, but the footer shows only the first key. Use this if some keyboards lack the other keys.
    pub(crate) const fn spelled_in_help(self, spelled: &'static str) -> Self {
        Self { spelled, footer_shows_first_key_only: true, ..self }
    }

    pub(crate) const fn help(self, sentence: &'static str) -> Self {
        Self { sentence, ..self }
    }

    /// Sets a different description for a web page.
    pub(crate) const fn in_browser(self, sentence: &'static str) -> Self {
        Self { in_browser: InBrowser::Described(sentence), ..self }
    }

    /// Disables the binding in a web page.
    pub(crate) const fn not_in_browser(self) -> Self {
        Self { in_browser: InBrowser::Unavailable, ..self }
    }

    pub(crate) const fn verb(self, verb: &'static str) -> Self {
        Self { verb, ..self }
    }

    /// Sets the modes in which the binding applies.
    pub(crate) const fn within(self, modes: &'static [Mode]) -> Self {
        Self { modes, ..self }
    }

    pub(crate) const fn refusal(self, refusal: fn(&View<'_>) -> Option<&'static str>) -> Self {
        Self { refusal, ..self }
    }

    pub(crate) const fn has_priority(self, has_priority: fn(&View<'_>) -> bool) -> Self {
        Self { has_priority, ..self }
    }

    /// Lists the binding in the footer. Rank 1 comes first.
    pub(crate) const fn footer(self, rank: u8) -> Self {
        Self { rank, ..self }
    }

    pub(crate) const fn urgent_if(self, is_urgent: fn(&View<'_>) -> bool) -> Self {
        Self { is_urgent, ..self }
    }

    // Each of the remaining methods sets a `KeyKind`. See that type for their meanings.

    pub(crate) const fn keeps_walk(self) -> Self {
        Self { kind: KeyKind::KeepsWalk, ..self }
    }

    pub(crate) const fn only_finishes_animation(self) -> Self {
        Self { kind: KeyKind::OnlyFinishesAnimation, ..self }
    }

    pub(crate) const fn advances_play(self) -> Self {
        Self { kind: KeyKind::GoesOn, ..self }
    }

    pub(crate) const fn answers(self) -> Self {
        Self { kind: KeyKind::Answers, ..self }
    }

    pub(crate) const fn leaves(self) -> Self {
        Self { kind: KeyKind::Leaves, ..self }
    }

    pub(crate) const fn changes_nothing(self) -> Self {
        Self { kind: KeyKind::ChangesNothing, ..self }
    }
}
