//! Recognises a paste in a terminal without bracketed paste, which sends the text as if it were typed very quickly.

use crate::tui::toolkit::input::{Input, Key, KeyCode};
use crate::tui::widgets::log_editor::{LogEditor, PASTE_BYTES_MAX};

/// Keys that follow pasted ones within this many microseconds belong to the same paste.
const PAUSE_MAX: u64 = 100_000;

#[derive(Default)]
pub(super) struct PastedKeys {
    /// Until this time, more keys belong to the same burst.
    continues_until: u64,
    /// The keys of the burst so far.
    burst: String,
    /// The editor before the burst. A paste can be judged only as a whole, so each new part restores this editor, and
    /// pastes the whole burst again.
    editor: Option<Box<LogEditor>>,
    is_paste: bool,
}

impl PastedKeys {
    /// Removes a paste from the front of `inputs`, which arrived in one batch. Keys count as a paste if more text
    /// follows an Enter or a Tab, if they are too many to have been typed, or if they continue the last paste. Also
    /// returns the editor that should get the paste.
    pub(super) fn take(
        &mut self,
        inputs: &mut &[Input],
        now: u64,
        editor: &LogEditor,
    ) -> Option<(Box<LogEditor>, Input)> {
        let text: String = inputs.iter().map_while(character).collect();
        if now >= self.continues_until || text.is_empty() {
            *self = Self::default();
        }
        if text.is_empty() {
            return None;
        }
        self.continues_until = now + PAUSE_MAX;
        self.is_paste |= text.trim_end().contains(['\n', '\t'])
            || self.burst.len() + text.len() > PASTE_BYTES_MAX;
        let editor = self.editor.get_or_insert_with(|| Box::new(editor.clone()));
        if !self.is_paste {
            self.burst.extend(text.chars().next());
            return None;
        }
        *inputs = &inputs[text.chars().count()..];
        if self.burst.len() <= PASTE_BYTES_MAX {
            // CR LF arrives as two presses of Enter.
            self.burst.push_str(&text.replace("\n\n", "\n"));
        }
        Some((editor.clone(), Input::Paste(self.burst.clone())))
    }
}

fn character(input: &Input) -> Option<char> {
    let Input::Key(Key { code, ctrl: false, alt: false, .. }) = input else { return None };
    match code {
        KeyCode::Char(character) => Some(*character),
        KeyCode::Enter => Some('\n'),
        KeyCode::Tab => Some('\t'),
        _ => None,
    }
}
