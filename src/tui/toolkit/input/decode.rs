//! Input decoder: a state machine that turns terminal bytes into [`Input`] values. It accepts any bytes, in bounded memory.
//!
//! The Esc key and an arrow key start with the same byte, so the decoder says how long to wait for more
//! ([`Decoder::timeout`]), and the caller reports when nothing came ([`Decoder::settle`]). Unknown or malformed sequences,
//! unsolicited replies and invalid UTF-8 are dropped. Sequences that only a terminal sends get a longer timeout, and so
//! does anything that may be the reply to a query ([`Decoder::awaits_answer`]): split by a slow connection, they would look
//! like typed keys.
//!
//! The decoder uses no clock and does no I/O. [`super::sequence`] interprets complete sequences.

use super::{Input, Key, KeyCode, PASTE_MAX, sequence};

/// Timeout after which a lone ESC is the Esc key, in microseconds.
pub const KEY_TIMEOUT: u64 = 25_000;

/// Timeout for any other incomplete key, in microseconds. Long enough for a lost packet to be retransmitted.
pub const REST_TIMEOUT: u64 = 500_000;

/// Timeout for the terminator of a paste or control string, in microseconds.
pub const PASTE_TIMEOUT: u64 = 1_000_000;

/// Timeout for an ESC that may start the reply to a query, in microseconds.
pub const ANSWER_TIMEOUT: u64 = 200_000;

/// The most bytes kept of a control string. A colour report is shorter.
const CONTROL_STRING_MAX: usize = 32;

/// The most parameter bytes kept of one sequence. A longer sequence is ignored.
const PARAMETERS_MAX: usize = 48;

/// A bracketed paste starts with `ESC [ 200 ~`.
const PASTE_START_PARAMETER: &[u8] = b"200";
const PASTE_END: &[u8] = b"\x1b[201~";

const CTRL_C: u8 = 0x03;
const BEL: u8 = 0x07;
const BACKSPACE: u8 = 0x08;
const CAN: u8 = 0x18;
const SUB: u8 = 0x1a;
const ESC: u8 = 0x1b;
const DEL: u8 = 0x7f;
/// The range of lead bytes of multi-byte UTF-8 characters.
const UTF8_LEAD_MIN: u8 = 0xc2;
const UTF8_LEAD_MAX: u8 = 0xf4;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
enum State {
    /// Between keys.
    #[default]
    Ground,
    /// Inside a UTF-8 character of two to four bytes, `count` of which have arrived.
    Character { alt: bool, bytes: [u8; 4], count: usize },
    /// After ESC.
    Escape,
    /// After an ESC that timed out and was reported as the Esc key.
    EscapeTimedOut,
    /// After ESC O (single shift 3), which starts some arrow and function keys.
    Ss3,
    /// After ESC [; the parameters so far, and whether there were too many.
    Csi { parameters: Vec<u8>, too_long: bool },
    /// After ESC [ [, which the Linux console sends for F1 to F5.
    ConsoleFunction,
    /// Inside the three bytes of a legacy (X10) mouse report.
    X10Mouse { remaining: u8 },
    /// Inside a string that ends with BEL or ST (`ESC \`). `after_esc` is set if the last byte was ESC.
    ControlString { opener: u8, text: Vec<u8>, after_esc: bool },
    /// Inside a bracketed paste. `matched` bytes of its terminator have arrived.
    Paste { text: Vec<u8>, matched: usize },
}

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Decoder {
    state: State,
    /// Another ESC came right before the current sequence. That is how rxvt and PuTTY send Alt with a key such as an arrow.
    has_leading_esc: bool,
    /// Queries to the terminal are outstanding. The last one asks for the device attributes, so its reply clears this.
    pub awaits_answer: bool,
    /// The background colour that the terminal reported last, until it is taken.
    background_color: Option<[u8; 3]>,
}

impl Decoder {
    /// Decodes a chunk of any size, and appends the inputs to `out`.
    ///
    /// A lone Ctrl-C is a key even inside a paste: the paste's terminator must have been lost.
    pub fn feed(&mut self, bytes: &[u8], out: &mut Vec<Input>) {
        // Typed keys do not continue the pending sequence.
        let is_typed = match self.state {
            State::EscapeTimedOut => !is_sequence_tail(bytes),
            _ => self.awaits_end_mark() && bytes == [CTRL_C],
        };
        if is_typed {
            self.settle(out);
        }
        for &byte in bytes {
            // Fast paths for bulk input, which avoid moving the state.
            match &mut self.state {
                State::Ground if !matches!(byte, ESC | UTF8_LEAD_MIN..=UTF8_LEAD_MAX) => {
                    // The next state is `Ground` again.
                    _ = on_ground(byte, out);
                }
                State::Paste { text, matched: 0 } if byte != PASTE_END[0] => {
                    push_pasted(text, byte);
                }
                _ if self.has_leading_esc => self.feed_byte_after_leading_esc(byte, out),
                _ => self.feed_byte(byte, out),
            }
        }
    }

    /// Takes the colour of the last background report. [`Input::Background`] says only light or dark, because a web page
    /// reports no exact colour.
    pub fn take_background_color(&mut self) -> Option<[u8; 3]> {
        self.background_color.take()
    }

    /// Whether a paste or a control string is waiting for its terminator.
    pub(crate) fn awaits_end_mark(&self) -> bool {
        match &self.state {
            State::Paste { .. } => true,
            State::ControlString { text, .. } => !text.is_empty(),
            _ => false,
        }
    }

    /// How long to wait for more bytes before calling [`Self::settle`], in microseconds. `None` if nothing is pending.
    pub fn timeout(&self) -> Option<u64> {
        match self.state {
            State::Ground => None,
            State::Escape if self.awaits_answer => Some(ANSWER_TIMEOUT),
            State::Escape => Some(KEY_TIMEOUT),
            _ if self.awaits_end_mark() => Some(PASTE_TIMEOUT),
            _ => Some(REST_TIMEOUT),
        }
    }

    /// Resolves an incomplete sequence after a timeout: it becomes the Esc key, a key with Alt, a paste, or nothing.
    pub fn settle(&mut self, out: &mut Vec<Input>) {
        if std::mem::take(&mut self.has_leading_esc) {
            out.push(Input::Key(Key::plain(KeyCode::Esc)));
        }
        let key = match std::mem::take(&mut self.state) {
            State::Escape => {
                self.state = State::EscapeTimedOut;
                Some(Key::plain(KeyCode::Esc))
            }
            State::Ss3 => Some(Key::char('O').with_alt()),
            State::Csi { parameters, .. } if parameters.is_empty() => {
                Some(Key::char('[').with_alt())
            }
            State::ControlString { opener, text, .. } if text.is_empty() => {
                Some(Key::char(char::from(opener)).with_alt())
            }
            State::Paste { mut text, .. } => {
                // The terminator was lost, so the last byte may be a Ctrl-C that the user pressed to get out.
                let trailing_ctrl_c = text.pop_if(|last| *last == CTRL_C);
                out.push(paste_input(&text));
                trailing_ctrl_c.map(|_| Key::ctrl('c'))
            }
            _ => None,
        };
        out.extend(key.map(Input::Key));
    }

    /// Handles a byte after two ESCs. If the second begins a key's sequence, the first means Alt. Otherwise it is the Esc key.
    fn feed_byte_after_leading_esc(&mut self, byte: u8, out: &mut Vec<Input>) {
        let is_in_sequence = |state: &State| matches!(state, State::Csi { .. } | State::Ss3);
        let may_end_sequence = is_in_sequence(&self.state) && byte.is_ascii_graphic();
        let start = out.len();
        self.has_leading_esc = false;
        self.feed_byte(byte, out);
        match &mut out[start..] {
            [] if is_in_sequence(&self.state) => self.has_leading_esc = true,
            [Input::Key(key)] if may_end_sequence => key.alt = true,
            _ => out.insert(start, Input::Key(Key::plain(KeyCode::Esc))),
        }
    }

    fn feed_byte(&mut self, byte: u8, out: &mut Vec<Input>) {
        self.state = match std::mem::take(&mut self.state) {
            State::Ground => on_ground(byte, out),
            State::Character { alt, bytes, count } => on_character(alt, bytes, count, byte, out),
            State::Escape if byte == ESC => {
                self.has_leading_esc = true;
                State::Escape
            }
            State::Escape | State::EscapeTimedOut => on_escape(byte, out),
            // Konsole and older terminals put the modifiers here, as in `ESC O 2 P`.
            State::Ss3 if byte.is_ascii_digit() => {
                State::Csi { parameters: vec![byte], too_long: false }
            }
            State::Ss3 => {
                out.extend(sequence::ss3(byte));
                state_after_sequence(byte)
            }
            // The reply with the device attributes.
            State::Csi { parameters, .. } if byte == b'c' && parameters.starts_with(b"?") => {
                self.awaits_answer = false;
                State::Ground
            }
            State::Csi { parameters, too_long } => on_csi(parameters, too_long, byte, out),
            State::ConsoleFunction => {
                out.extend(sequence::console_function(byte));
                state_after_sequence(byte)
            }
            State::X10Mouse { remaining: 1 } => State::Ground,
            State::X10Mouse { remaining } => State::X10Mouse { remaining: remaining - 1 },
            State::ControlString { opener, text, after_esc }
                if byte == BEL || (after_esc && byte == b'\\') =>
            {
                self.background_color =
                    sequence::background_color(opener, &text).or(self.background_color);
                out.extend(sequence::control_string(opener, &text));
                State::Ground
            }
            State::ControlString { opener, text, .. } => on_control_string(opener, text, byte),
            State::Paste { text, matched } => on_paste(text, matched, byte, out),
        };
    }
}

/// Whether these bytes must be the late tail of an escape sequence: nobody types these characters in one burst.
fn is_sequence_tail(bytes: &[u8]) -> bool {
    match bytes {
        // The Linux console sends these for F1 to F5.
        [b'[', b'[', last] => matches!(last, b'A'..=b'E'),
        // A parameter, a mouse report, the device attributes, or a key such as an arrow.
        [b'[', next, ..] => matches!(next, b'0'..=b'9' | b'<' | b'?' | b'A'..=b'Z' | b'a'..=b'd'),
        // An arrow, Home, End, F1 to F4 or a key of the keypad, with or without modifiers.
        [b'O', last] | [b'O', b'0'..=b'9', .., last] => {
            matches!(last, b'A'..=b'H' | b'M' | b'P'..=b'S' | b'X' | b'a'..=b'd' | b'j'..=b'y')
        }
        // The report of the background colour, which starts with `11;`.
        [b']', next, ..] => *next == b'1',
        _ => false,
    }
}

/// The state after the last byte of a sequence. A stray ESC there starts the next one.
fn state_after_sequence(byte: u8) -> State {
    if byte == ESC { State::Escape } else { State::Ground }
}

// Each `on_` function handles one byte in the state that it is named after, and returns the next state.

fn on_ground(byte: u8, out: &mut Vec<Input>) -> State {
    let alt = false;
    start_key(byte, alt, out)
}

/// Handles the first byte of a key. `alt` is set if an ESC came before it.
fn start_key(byte: u8, alt: bool, out: &mut Vec<Input>) -> State {
    let key = match byte {
        ESC => return State::Escape,
        UTF8_LEAD_MIN..=UTF8_LEAD_MAX => {
            return State::Character { alt, bytes: [byte, 0, 0, 0], count: 1 };
        }
        // Not the start of a UTF-8 character.
        0x80..=0xff => return State::Ground,
        b'\r' | b'\n' => Key::plain(KeyCode::Enter),
        b'\t' => Key::plain(KeyCode::Tab),
        BACKSPACE | DEL => Key::plain(KeyCode::Backspace),
        0x00 => Key::ctrl(' '),
        // Ctrl-A to Ctrl-Z, then Ctrl with one of `\]^_`.
        0x01..=0x1a => Key::ctrl(char::from(byte - 1 + b'a')),
        0x1c..=0x1f => Key::ctrl(char::from(byte + 0x40)),
        _ => Key::char(char::from(byte)),
    };
    out.push(Input::Key(Key { alt, ..key }));
    State::Ground
}

fn on_character(
    alt: bool,
    mut bytes: [u8; 4],
    count: usize,
    byte: u8,
    out: &mut Vec<Input>,
) -> State {
    let is_continuation = (0x80..=0xbf).contains(&byte);
    if !is_continuation {
        return on_ground(byte, out);
    }
    bytes[count] = byte;
    match str::from_utf8(&bytes[..=count]) {
        Ok(text) => {
            if let Some(character) = text.chars().next()
                && !character.is_control()
            {
                out.push(Input::Key(Key { alt, ..Key::char(character) }));
            }
            State::Ground
        }
        // The character is valid so far, but incomplete.
        Err(error) if error.error_len().is_none() => {
            State::Character { alt, bytes, count: count + 1 }
        }
        Err(_) => State::Ground,
    }
}

fn on_escape(byte: u8, out: &mut Vec<Input>) -> State {
    match byte {
        b'[' => State::Csi { parameters: Vec::new(), too_long: false },
        b'O' => State::Ss3,
        // The openers of OSC, DCS, APC, PM and SOS.
        b']' | b'P' | b'_' | b'^' | b'X' => {
            State::ControlString { opener: byte, text: Vec::new(), after_esc: false }
        }
        // No Ctrl key is used with Alt, so it was pressed right after Esc.
        0x00..=0x1a if !matches!(byte, BACKSPACE | b'\t' | b'\n' | b'\r') => {
            out.push(Input::Key(Key::plain(KeyCode::Esc)));
            on_ground(byte, out)
        }
        _ => {
            let alt = true;
            start_key(byte, alt, out)
        }
    }
}

fn on_csi(mut parameters: Vec<u8>, too_long: bool, byte: u8, out: &mut Vec<Input>) -> State {
    match byte {
        b'[' if parameters.is_empty() => State::ConsoleFunction,
        b'M' if parameters.is_empty() => State::X10Mouse { remaining: 3 },
        // In rxvt, `$` ends the sequence of a shifted key. Replies to queries use `$` as an intermediate byte, after
        // two numbers.
        b'$' if !parameters.is_empty() && parameters.iter().all(u8::is_ascii_digit) => {
            out.extend(sequence::csi(&parameters, byte));
            State::Ground
        }
        // A parameter or an intermediate byte.
        0x20..=0x3f => {
            let too_long = too_long || parameters.len() >= PARAMETERS_MAX;
            if !too_long {
                parameters.push(byte);
            }
            State::Csi { parameters, too_long }
        }
        b'~' if parameters == PASTE_START_PARAMETER => {
            State::Paste { text: Vec::new(), matched: 0 }
        }
        // The final byte.
        0x40..=0x7e => {
            if !too_long {
                out.extend(sequence::csi(&parameters, byte));
            }
            State::Ground
        }
        // CAN and SUB only abort the sequence. Any other control character is a key of its own.
        CAN | SUB => State::Ground,
        _ => on_ground(byte, out),
    }
}

fn on_control_string(opener: u8, mut text: Vec<u8>, byte: u8) -> State {
    if matches!(byte, CAN | SUB) {
        return State::Ground;
    }
    // ESC is not part of the text, but a leading one is kept to show that the string has started.
    if text.len() < CONTROL_STRING_MAX && (byte != ESC || text.is_empty()) {
        text.push(byte);
    }
    State::ControlString { opener, text, after_esc: byte == ESC }
}

fn on_paste(mut text: Vec<u8>, matched: usize, byte: u8, out: &mut Vec<Input>) -> State {
    if byte == PASTE_END[matched] {
        if matched + 1 == PASTE_END.len() {
            out.push(paste_input(&text));
            return State::Ground;
        }
        return State::Paste { text, matched: matched + 1 };
    }
    // The partial terminator was text after all. Only its first byte is ESC, so no other match can start inside it.
    let free = PASTE_MAX.saturating_sub(text.len());
    text.extend(PASTE_END[..matched].iter().take(free));
    if byte == PASTE_END[0] {
        return State::Paste { text, matched: 1 };
    }
    push_pasted(&mut text, byte);
    State::Paste { text, matched: 0 }
}

/// Appends a byte to a paste, unless the paste is full.
fn push_pasted(text: &mut Vec<u8>, byte: u8) {
    if text.len() < PASTE_MAX {
        text.push(byte);
    }
}

fn paste_input(bytes: &[u8]) -> Input {
    Input::Paste(String::from_utf8_lossy(bytes).into_owned())
}
