//! One hint in the footer, such as `x crash`: its text, its width, and the key that a click on it presses.

use super::urgency::server_to_follow;
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::tui::toolkit::input::{Key, name};
use crate::tui::toolkit::pen::columns;
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::{BindingId, KeyBinding};
use crate::tui::view_model::keys::{digit_to_select, keys_for_server};

/// A footer hint for one key, or for a group of related keys.
pub(super) struct KeyHint {
    pub(super) binding: &'static KeyBinding,
    /// The keys as they are written: `x`, `1-4`, `Up Down`.
    pub(super) keys: String,
    pub(super) label: String,
    /// Highlighted as the key to press next.
    pub(super) is_next: bool,
    /// The hint is padded to this many columns.
    pub(super) width_min: u16,
    /// The digit that has to be pressed first, to select the server that the hint is about.
    pub(super) selecting_key: Option<Key>,
}

impl KeyHint {
    /// Makes the hint for a binding. `repeat_label` replaces the label of the tick key.
    pub(super) fn new(
        view: &View<'_>,
        binding: &'static KeyBinding,
        repeat_label: Option<&str>,
    ) -> Self {
        let mut keys = if binding.footer_shows_first_key_only {
            name(binding.first_key())
        } else {
            binding.shown()
        };
        let mut label = binding.label.in_footer(view, None);
        match binding.id {
            Some(BindingId::Tick) => label = repeat_label.map_or(label, str::to_owned),
            Some(BindingId::AnswerQuestion) => {
                if let Some(choice_count) = view.open_choices() {
                    keys = format!("A-{}", ANSWER_LETTERS[choice_count.saturating_sub(1)]);
                }
            }
            _ => {}
        }
        Self { binding, keys, label, is_next: false, width_min: 0, selecting_key: None }
    }

    /// Adds the server that is worth following, and its digit unless it is selected: `3 then J follow s3`.
    pub(super) fn following(self, view: &View<'_>) -> Self {
        let server = server_to_follow(view).unwrap_or(view.selected().id());
        let digit = digit_to_select(view, server);
        Self {
            keys: keys_for_server(view, server, self.binding),
            label: format!("{} {server}", self.label),
            selecting_key: digit.and_then(|digit| digit.chars().next()).map(Key::char),
            ..self
        }
    }

    /// The hint's width in columns, including its padding.
    pub(super) fn width(&self) -> u16 {
        self.width_min.max(self.text_width())
    }

    fn text_width(&self) -> u16 {
        // A highlighted key is followed by an extra space.
        let gap = if self.is_next { 2 } else { 1 };
        columns(&self.keys) + gap + columns(&self.label)
    }

    /// The name of the key that is written `column` columns into the hint. `None` on the label.
    fn key_name_at(&self, column: u16) -> Option<&str> {
        let mut end = 0;
        for key_name in self.keys.split([' ', '-']) {
            end += columns(key_name) + 1;
            if column < end {
                return Some(key_name);
            }
        }
        None
    }

    /// The key for a click `column` columns into the hint. If the hint names several keys, the one that was clicked. A
    /// click on the label means the first key, except for ranges such as `1-9`, where the user has to choose.
    pub(super) fn key_at(&self, column: u16) -> Option<Key> {
        if column >= self.text_width() {
            return None;
        }
        if self.selecting_key.is_some() {
            return self.selecting_key;
        }
        let keys = self.binding.keys;
        if let Some(clicked_name) = self.key_name_at(column)
            && let Some((key, _)) = keys.iter().find(|(key, _)| name(*key) == clicked_name)
        {
            return Some(*key);
        }
        let is_range = self.keys.chars().nth(1) == Some('-');
        if is_range { None } else { Some(self.binding.first_key()) }
    }
}
