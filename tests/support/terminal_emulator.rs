//! Terminal emulator that records every control request in its input, for tests of escaping.

use std::num::NonZero;
use vt100::{Callbacks, Parser, Screen};

/// The requests received, such as a title, the clipboard or a mode: anything that is not text or style.
#[derive(Default, Debug)]
pub struct ControlRequests(pub Vec<String>);

impl ControlRequests {
    fn record(&mut self, what: &str, bytes: &[u8]) {
        self.0.push(format!("{what} {}", bytes.escape_ascii()));
    }
}

impl Callbacks for ControlRequests {
    fn audible_bell(&mut self, _: &mut Screen) {
        self.record("bell", b"");
    }
    fn visual_bell(&mut self, _: &mut Screen) {
        self.record("visual bell", b"");
    }
    fn resize(&mut self, _: &mut Screen, _: (u16, u16)) {
        self.record("resize", b"");
    }
    fn set_window_icon_name(&mut self, _: &mut Screen, name: &[u8]) {
        self.record("icon", name);
    }
    fn set_window_title(&mut self, _: &mut Screen, title: &[u8]) {
        self.record("title", title);
    }
    fn copy_to_clipboard(&mut self, _: &mut Screen, _: &[u8], bytes: &[u8]) {
        self.record("clipboard", bytes);
    }
    fn paste_from_clipboard(&mut self, _: &mut Screen, kind: &[u8]) {
        self.record("clipboard query", kind);
    }
    fn unhandled_char(&mut self, _: &mut Screen, letter: char) {
        self.record("character", letter.to_string().as_bytes());
    }
    fn unhandled_control(&mut self, _: &mut Screen, byte: u8) {
        self.record("control", &[byte]);
    }
    fn unhandled_escape(&mut self, _: &mut Screen, _: Option<u8>, _: Option<u8>, byte: u8) {
        self.record("escape", &[byte]);
    }
    fn unhandled_csi(
        &mut self,
        _: &mut Screen,
        _: Option<u8>,
        _: Option<u8>,
        _: &[&[u16]],
        letter: char,
    ) {
        // Unknown styles are harmless.
        if letter != 'm' {
            self.record("csi", letter.to_string().as_bytes());
        }
    }
    fn unhandled_osc(&mut self, _: &mut Screen, words: &[&[u8]]) {
        self.record("osc", &words.concat());
    }
}

/// Whether a text has a character that [`is_control_or_invisible`], other than inside the two whole emoji of the corpus.
pub fn has_control_characters(text: &str) -> bool {
    let family = "👩\u{200d}👩\u{200d}👧\u{200d}👦";
    let keycap = "1\u{fe0f}\u{20e3}";
    text.replace(family, "").replace(keycap, "").contains(is_control_or_invisible)
}

/// Whether a character controls a terminal, is invisible, or changes the text direction.
fn is_control_or_invisible(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}')
        || matches!(letter, '\u{2060}'..='\u{206f}' | '\u{feff}' | '\u{ad}')
        || matches!(letter, '\u{fe00}'..='\u{fe0f}' | '\u{e0000}'..='\u{e0fff}')
}

/// The substitute for U+FFFD, which the emulator treats as a decoding error and does not show.
pub const REPLACEMENT: char = '?';

/// A terminal of this size that has processed `bytes`, which must be UTF-8.
pub fn emulate(bytes: &[u8], (columns, rows): (u16, u16)) -> Parser<ControlRequests> {
    let text = str::from_utf8(bytes).expect("a terminal is written UTF-8");
    let text = text.replace('\u{fffd}', &REPLACEMENT.to_string());
    let side = |cells: u16| NonZero::new(cells).expect("a terminal has cells");
    let requests = ControlRequests::default();
    let mut terminal = Parser::new_with_callbacks(side(rows), side(columns), 0, requests);
    terminal.process(text.as_bytes());
    terminal
}
