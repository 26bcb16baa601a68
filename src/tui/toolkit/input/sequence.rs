//! Escape sequence tables for xterm, compatible terminals, rxvt and the Linux console.
//!
//! [`super::decode`] finds the sequences; this module interprets them.

use super::{Input, Key, KeyCode};
use crate::tui::toolkit::colors::brightness;

/// Interprets `ESC O X`.
pub(crate) fn ss3(final_byte: u8) -> Option<Input> {
    let (code, modifiers) = match final_byte {
        // rxvt's arrows with Ctrl.
        b'a'..=b'd' => (key_by_final_byte(final_byte.to_ascii_uppercase())?, NO_MODIFIERS + CTRL),
        // End in PuTTY's rxvt mode. It could also be the keypad's 7, but the window makes the keypad numeric.
        b'w' => (KeyCode::End, NO_MODIFIERS),
        // The keypad in application mode: `*+,-./` and the digits, in the order of ASCII, and `=`.
        b'j'..=b'y' => (KeyCode::Char(char::from(final_byte - b'j' + b'*')), NO_MODIFIERS),
        b'X' => (KeyCode::Char('='), NO_MODIFIERS),
        _ => (key_by_final_byte(final_byte)?, NO_MODIFIERS),
    };
    Some(with_modifiers(code, modifiers))
}

/// Interprets `ESC [ [ X`: F1 to F5.
pub(crate) fn console_function(final_byte: u8) -> Option<Input> {
    let number = final_byte.checked_sub(b'A')?.checked_add(1)?;
    if number > 5 {
        return None;
    }
    Some(Input::Key(Key::plain(KeyCode::Function(number))))
}

/// Interprets `ESC [ PARAMETERS X`. Replies to queries give `None`.
pub(crate) fn csi(parameters: &[u8], final_byte: u8) -> Option<Input> {
    if let Some(report) = parameters.strip_prefix(b"<") {
        return mouse_report(&parse_parameters(report)?, final_byte);
    }
    let numbers = parse_parameters(parameters)?;
    let first = numbers.first().copied().unwrap_or(0);
    let modifiers = numbers.get(1).copied().unwrap_or(NO_MODIFIERS);
    match final_byte {
        // `ESC [ code ; modifiers u` is kitty's form of a key, and `ESC [ 27 ; modifiers ; code ~` is xterm's.
        b'u' => key_by_code_point(first, modifiers),
        b'~' if first == 27 => key_by_code_point(numbers.get(2).copied()?, modifiers),
        b'~' => Some(with_modifiers(key_by_number(first)?, modifiers)),
        // rxvt puts the modifiers in the final byte: `$` for Shift, `^` for Ctrl, and `@` for both.
        b'$' => Some(with_modifiers(key_by_number(first)?, NO_MODIFIERS + SHIFT)),
        b'^' | b'@' => Some(with_modifiers(key_by_number(first)?, NO_MODIFIERS + CTRL)),
        // rxvt's arrows with Shift.
        b'a'..=b'd' if parameters.is_empty() => csi(parameters, final_byte.to_ascii_uppercase()),
        // `ESC [ row ; column R` is a cursor position report. F3 with modifiers looks the same, but always starts with 1.
        b'R' if first > 1 && numbers.len() > 1 => None,
        // Older terminals leave out the `1;` before the modifiers.
        _ => {
            Some(with_modifiers(key_by_final_byte(final_byte)?, *numbers.get(1).unwrap_or(&first)))
        }
    }
}

/// Interprets a control string. Only a report of the background colour gives an input.
pub(crate) fn control_string(opener: u8, text: &[u8]) -> Option<Input> {
    let is_light = brightness(background_color(opener, text)?) > u8::MAX / 2;
    Some(Input::Background { is_light })
}

/// The colour in a report such as `ESC ] 11 ; rgb:1e1e/1e1e/1e1e`.
pub(super) fn background_color(opener: u8, text: &[u8]) -> Option<[u8; 3]> {
    if opener != b']' {
        return None;
    }
    let text = str::from_utf8(text).ok()?;
    let (kind, colour) = text.strip_prefix("11;")?.split_once(':')?;
    let channels: Vec<_> = colour.split('/').map(parse_channel).collect::<Option<_>>()?;
    let (("rgb", &[red, green, blue]) | ("rgba", &[red, green, blue, _])) = (kind, &channels[..])
    else {
        return None;
    };
    Some([red, green, blue])
}

/// Scales a channel of one to four hex digits to 8 bits.
fn parse_channel(digits: &str) -> Option<u8> {
    let max = match digits.len() {
        1 => 0xf,
        2 => 0xff,
        3 => 0xfff,
        4 => 0xffff,
        _ => return None,
    };
    let value = u32::from_str_radix(digits, 16).ok()?;
    u8::try_from((value * 0xff + max / 2) / max).ok()
}

/// The bits for Shift, Alt and Ctrl in the button number of a mouse report.
const MOUSE_MODIFIER_BITS: u64 = 4 | 8 | 16;
const PRIMARY_BUTTON: u64 = 0;
const WHEEL_UP: u64 = 64;
const WHEEL_DOWN: u64 = 65;

/// Interprets `ESC [ < button ; column ; row X`. Only a click and the wheel give an input.
fn mouse_report(numbers: &[u64], final_byte: u8) -> Option<Input> {
    let &[button, column, row] = numbers else { return None };
    let column = zero_based(column)?;
    let row = zero_based(row)?;
    // The final byte is `M` for a press, and `m` for a release.
    match (button & !MOUSE_MODIFIER_BITS, final_byte) {
        (PRIMARY_BUTTON, b'M') => Some(Input::Click { column, row }),
        (WHEEL_UP, b'M') => Some(Input::Wheel { up: true, column, row }),
        (WHEEL_DOWN, b'M') => Some(Input::Wheel { up: false, column, row }),
        _ => None,
    }
}

/// Converts a one-based coordinate to a zero-based one.
fn zero_based(coordinate: u64) -> Option<u16> {
    coordinate.checked_sub(1)?.try_into().ok()
}

/// Parses the parameters between semicolons. Ignores sub-parameters after a colon. An empty parameter is 0.
fn parse_parameters(parameters: &[u8]) -> Option<Vec<u64>> {
    let text = str::from_utf8(parameters).ok()?;
    text.split(';')
        .map(|part| part.split(':').next().unwrap_or(""))
        .map(|part| if part.is_empty() { Some(0) } else { part.parse().ok() })
        .collect()
}

/// Keys by the final byte of `ESC [ ... X` or `ESC O X`.
fn key_by_final_byte(final_byte: u8) -> Option<KeyCode> {
    Some(match final_byte {
        b'A' => KeyCode::Up,
        b'B' => KeyCode::Down,
        b'C' => KeyCode::Right,
        b'D' => KeyCode::Left,
        b'F' => KeyCode::End,
        b'H' => KeyCode::Home,
        b'M' => KeyCode::Enter,
        b'P'..=b'S' => KeyCode::Function(final_byte - b'P' + 1),
        b'Z' => KeyCode::BackTab,
        _ => return None,
    })
}

/// Keys by the number in `ESC [ N ~`.
fn key_by_number(number: u64) -> Option<KeyCode> {
    // The numbers of the function keys have gaps at 16 and 22.
    let function_key = |offset| u8::try_from(number - offset).ok().map(KeyCode::Function);
    match number {
        1 | 7 => Some(KeyCode::Home),
        2 => Some(KeyCode::Insert),
        3 => Some(KeyCode::Delete),
        4 | 8 => Some(KeyCode::End),
        5 => Some(KeyCode::PageUp),
        6 => Some(KeyCode::PageDown),
        11..=15 => function_key(10),
        17..=21 => function_key(11),
        23 | 24 => function_key(12),
        _ => None,
    }
}

fn key_by_code_point(code_point: u64, modifiers: u64) -> Option<Input> {
    let character = char::from_u32(u32::try_from(code_point).ok()?)?;
    let code = match character {
        '\u{1b}' => KeyCode::Esc,
        '\r' => KeyCode::Enter,
        '\t' => KeyCode::Tab,
        '\u{7f}' | '\u{8}' => KeyCode::Backspace,
        // The terminal sends the unshifted letter plus the Shift modifier.
        character if has_modifier(modifiers, SHIFT) => {
            KeyCode::Char(character.to_ascii_uppercase())
        }
        character => KeyCode::Char(character),
    };
    let is_control = matches!(code, KeyCode::Char(character) if character.is_control());
    if is_control { None } else { Some(with_modifiers(code, modifiers)) }
}

const SHIFT: u64 = 1;
const ALT: u64 = 2;
const CTRL: u64 = 4;
/// The parameter that has none of these bits. See [`has_modifier`].
const NO_MODIFIERS: u64 = 1;

/// The parameter is the sum of the modifier bits, plus one.
fn has_modifier(modifiers: u64, bit: u64) -> bool {
    modifiers.saturating_sub(1) & bit != 0
}

fn with_modifiers(code: KeyCode, modifiers: u64) -> Input {
    let code = match code {
        KeyCode::Tab if has_modifier(modifiers, SHIFT) => KeyCode::BackTab,
        KeyCode::Char(character) if has_modifier(modifiers, CTRL) => {
            KeyCode::Char(character.to_ascii_lowercase())
        }
        code => code,
    };
    Input::Key(Key { code, ctrl: has_modifier(modifiers, CTRL), alt: has_modifier(modifiers, ALT) })
}
