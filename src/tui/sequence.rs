//! Escape sequence tables for xterm, compatible terminals and the Linux console.
//!
//! [`super::decode`] finds the sequences; this module interprets them.

use super::input::{Input, Key, KeyCode};

/// Interprets `ESC O X`.
pub fn ss3(last: u8) -> Option<Input> {
    by_letter(last).map(|code| Input::Key(Key::plain(code)))
}

/// Interprets `ESC [ [ X`: F1 to F5.
pub fn console_function(last: u8) -> Option<Input> {
    let number = last.checked_sub(b'A')?.checked_add(1)?;
    (number <= 5).then_some(Input::Key(Key::plain(KeyCode::Function(number))))
}

/// Interprets `ESC [ PARAMETERS X`. Replies to queries give `None`.
pub fn csi(parameters: &[u8], last: u8) -> Option<Input> {
    if let Some(report) = parameters.strip_prefix(b"<") {
        return mouse(&numbers(report)?, last);
    }
    let numbers = numbers(parameters)?;
    let first = numbers.first().copied().unwrap_or(0);
    let modifiers = numbers.get(1).copied().unwrap_or(1);
    match last {
        b'u' => by_code_point(first, modifiers),
        b'~' if first == 27 => by_code_point(numbers.get(2).copied()?, modifiers),
        b'~' => Some(with_modifiers(by_number(first)?, modifiers)),
        // `ESC [ row ; column R` is a cursor position report. F3 with modifiers looks the same, but always starts with 1.
        b'R' if first > 1 => None,
        _ => Some(with_modifiers(by_letter(last)?, modifiers)),
    }
}

/// Interprets a control string. `ESC ] 11 ; rgb:1e1e/1e1e/1e1e` reports the background colour.
pub fn control_string(opener: u8, text: &[u8]) -> Option<Input> {
    let text = str::from_utf8(text).ok().filter(|_| opener == b']')?;
    let (kind, colour) = text.strip_prefix("11;")?.split_once(':')?;
    let parts: Vec<_> = colour.split('/').map(brightness).collect::<Option<_>>()?;
    let (("rgb", &[red, green, blue]) | ("rgba", &[red, green, blue, _])) = (kind, &parts[..])
    else {
        return None;
    };
    // Luma weights of ITU-R BT.601.
    let is_light = 299 * red + 587 * green + 114 * blue > 500 * BRIGHTEST;
    Some(Input::Background { is_light })
}

/// The largest result of [`brightness`].
const BRIGHTEST: u32 = 0xffff;

/// Scales a channel of one to four hex digits to 16 bits.
fn brightness(digits: &str) -> Option<u32> {
    let most = [0xf, 0xff, 0xfff, 0xffff].get(digits.len().checked_sub(1)?)?;
    u32::from_str_radix(digits, 16).ok().map(|part| part * BRIGHTEST / most)
}

fn mouse(numbers: &[u64], last: u8) -> Option<Input> {
    let &[button, column, row] = numbers else {
        return None;
    };
    let column = cell(column)?;
    let row = cell(row)?;
    // Bits 4, 8 and 16 are modifiers, 32 is motion, and 64 is the wheel.
    match (button & !(4 | 8 | 16), last) {
        (0, b'M') => Some(Input::Click { column, row }),
        (64, b'M') => Some(Input::Wheel { up: true, column, row }),
        (65, b'M') => Some(Input::Wheel { up: false, column, row }),
        _ => None,
    }
}

/// Converts a one-based coordinate to a zero-based one.
fn cell(place: u64) -> Option<u16> {
    place.checked_sub(1)?.try_into().ok()
}

/// Parses the parameters between semicolons. Ignores sub-parameters after a colon. An empty parameter is 0.
fn numbers(parameters: &[u8]) -> Option<Vec<u64>> {
    let text = str::from_utf8(parameters).ok()?;
    text.split(';')
        .map(|part| part.split(':').next().unwrap_or(""))
        .map(|part| if part.is_empty() { Some(0) } else { part.parse().ok() })
        .collect()
}

/// Keys by the final byte of `ESC [ ... X` or `ESC O X`.
fn by_letter(last: u8) -> Option<KeyCode> {
    Some(match last {
        b'A' => KeyCode::Up,
        b'B' => KeyCode::Down,
        b'C' => KeyCode::Right,
        b'D' => KeyCode::Left,
        b'F' => KeyCode::End,
        b'H' => KeyCode::Home,
        b'M' => KeyCode::Enter,
        b'P'..=b'S' => KeyCode::Function(last - b'P' + 1),
        b'Z' => KeyCode::BackTab,
        _ => return None,
    })
}

/// Keys by the number in `ESC [ N ~`.
fn by_number(number: u64) -> Option<KeyCode> {
    let function = |skipped| u8::try_from(number - skipped).ok().map(KeyCode::Function);
    match number {
        1 | 7 => Some(KeyCode::Home),
        2 => Some(KeyCode::Insert),
        3 => Some(KeyCode::Delete),
        4 | 8 => Some(KeyCode::End),
        5 => Some(KeyCode::PageUp),
        6 => Some(KeyCode::PageDown),
        11..=15 => function(10),
        17..=21 => function(11),
        23 | 24 => function(12),
        _ => None,
    }
}

fn by_code_point(point: u64, modifiers: u64) -> Option<Input> {
    let letter = char::from_u32(u32::try_from(point).ok()?)?;
    let code = match letter {
        '\u{1b}' => KeyCode::Esc,
        '\r' => KeyCode::Enter,
        '\t' => KeyCode::Tab,
        '\u{7f}' | '\u{8}' => KeyCode::Backspace,
        // The terminal sends the unshifted letter plus the Shift modifier.
        letter if has_modifier(modifiers, SHIFT) => KeyCode::Char(letter.to_ascii_uppercase()),
        letter => KeyCode::Char(letter),
    };
    let is_control = matches!(code, KeyCode::Char(letter) if letter.is_control());
    (!is_control).then(|| with_modifiers(code, modifiers))
}

const SHIFT: u64 = 1;
const ALT: u64 = 2;
const CTRL: u64 = 4;

fn has_modifier(modifiers: u64, bit: u64) -> bool {
    modifiers.saturating_sub(1) & bit != 0
}

fn with_modifiers(code: KeyCode, modifiers: u64) -> Input {
    let code = match code {
        KeyCode::Tab if has_modifier(modifiers, SHIFT) => KeyCode::BackTab,
        KeyCode::Char(letter) if has_modifier(modifiers, CTRL) => {
            KeyCode::Char(letter.to_ascii_lowercase())
        }
        code => code,
    };
    Input::Key(Key { code, ctrl: has_modifier(modifiers, CTRL), alt: has_modifier(modifiers, ALT) })
}
