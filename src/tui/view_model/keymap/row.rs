//! Builder for keymap rows. The rows themselves are in [`super::table`].

use super::{BindingId, KeyBinding, KeyGroup, KeyHandler, KeyKind, Label};
use crate::tui::state::{Mode, Modes, modes};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::View;

const PANES: Modes = modes![Mode::Panes];
pub(crate) const PANES_AND_LISTS: Modes = modes![Mode::Panes, Mode::List];

pub(crate) const fn char_key(c: char, handler: KeyHandler) -> (Key, KeyHandler) {
    (Key::char(c), handler)
}

pub(crate) const fn ctrl_key(c: char, handler: KeyHandler) -> (Key, KeyHandler) {
    (Key::ctrl(c), handler)
}

pub(crate) const fn named_key(code: KeyCode, handler: KeyHandler) -> (Key, KeyHandler) {
    (Key::plain(code), handler)
}

/// Binds every digit to a handler that takes its value.
macro_rules! digits {
    ($handler:expr) => {
        &[
            char_key('1', |app| app.run_handler(|app| $handler(app, 1))),
            char_key('2', |app| app.run_handler(|app| $handler(app, 2))),
            char_key('3', |app| app.run_handler(|app| $handler(app, 3))),
            char_key('4', |app| app.run_handler(|app| $handler(app, 4))),
            char_key('5', |app| app.run_handler(|app| $handler(app, 5))),
            char_key('6', |app| app.run_handler(|app| $handler(app, 6))),
            char_key('7', |app| app.run_handler(|app| $handler(app, 7))),
            char_key('8', |app| app.run_handler(|app| $handler(app, 8))),
            char_key('9', |app| app.run_handler(|app| $handler(app, 9))),
            char_key('0', |app| app.run_handler(|app| $handler(app, 0))),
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
        in_browser: None,
        verb: "",
        group,
        key_modes: PANES.list,
        modes: PANES.released,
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
        Self { in_browser: Some(sentence), ..self }
    }

    /// Disables the binding in a web page.
    pub(crate) const fn not_in_browser(self) -> Self {
        self.in_browser(Self::NOT_IN_BROWSER)
    }

    pub(crate) const fn verb(self, verb: &'static str) -> Self {
        Self { verb, ..self }
    }

    /// Sets the modes in which the binding applies.
    pub(crate) const fn within(self, modes: Modes) -> Self {
        Self { key_modes: modes.list, modes: modes.released, ..self }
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
        Self { kind: KeyKind::OnlyFinishesWay, ..self }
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
