//! Recognises a paste in a terminal without bracketed paste, which sends the text as if it were typed very quickly.

use crate::tui::state::prompt::LINE_MAX;
use crate::tui::toolkit::input::{Input, Key, KeyCode};

/// Keys that follow pasted ones within this many microseconds belong to the same paste.
const PAUSE_MAX: u64 = 100_000;

#[derive(Default)]
pub(super) struct PastedKeys {
    /// Until this time, more keys continue the last paste.
    continues_until: u64,
    /// The prompt drops a paste's trailing newline, so a continuation must put it back.
    ended_with_newline: bool,
}

impl PastedKeys {
    /// Removes a paste from the front of `inputs`, which arrived in one batch. Keys count as a paste if more text
    /// follows an Enter or a Tab, if they are too many to have been typed, or if they continue the last paste.
    pub(super) fn take(&mut self, inputs: &mut &[Input], now: u64) -> Option<Input> {
        let mut text: String = inputs.iter().map_while(character).collect();
        let continues = now < self.continues_until && !text.is_empty();
        if !continues && !text.trim_end().contains(['\n', '\t']) && text.len() <= LINE_MAX {
            return None;
        }
        *inputs = &inputs[text.chars().count()..];
        if continues && self.ended_with_newline {
            text.insert(0, '\n');
        }
        *self = Self { continues_until: now + PAUSE_MAX, ended_with_newline: text.ends_with('\n') };
        // CR LF arrives as two presses of Enter.
        Some(Input::Paste(text.replace("\n\n", "\n")))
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
