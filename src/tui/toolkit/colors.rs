//! Adapts the colours of a finished frame to the terminal that shows it. [`super::theme`] chooses the colours.

use super::theme::{Palette, Theme};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

/// The backgrounds that the dark and light palettes are designed for, as values of [`brightness`].
const DARK_BACKGROUND: u8 = 18;
const LIGHT_BACKGROUND: u8 = 255;
/// The difference in brightness between neighbouring greys. The greys are the colours 232 (darkest) to 255.
const GREY_STEP: u8 = 10;
/// The most steps by which a grey is moved.
const SHIFT_MAX: u8 = 4;

/// The luma of a colour, by the weights of ITU-R BT.601.
pub(crate) fn brightness(color: [u8; 3]) -> u8 {
    let [red, green, blue] = color.map(u32::from);
    u8::try_from((299 * red + 587 * green + 114 * blue) / 1000).unwrap_or(u8::MAX)
}

/// Adapts the cells of `area`, which must have just been drawn. `background` is the colour that the terminal has reported.
pub(crate) fn adapt(theme: &Theme, background: Option<[u8; 3]>, area: Rect, buffer: &mut Buffer) {
    let mut change_cells = |change: &dyn Fn(&mut Cell)| {
        area.intersection(buffer.area)
            .positions()
            .for_each(|position| change(&mut buffer[position]));
    };
    if let Some(defaults) = theme.paper() {
        change_cells(&|cell| fill_in_defaults(cell, defaults));
    } else if matches!(theme.palette, Palette::Sixteen | Palette::Any) {
        change_cells(&avoid_bold_black);
    } else if let Some(shift @ 1..) = background.map(|color| grey_shift(theme.palette, color)) {
        change_cells(&|cell| {
            cell.fg = shifted(cell.fg, theme.palette, shift);
            cell.bg = shifted(cell.bg, theme.palette, shift);
        });
    }
}

fn fill_in_defaults(cell: &mut Cell, (foreground, background): (Color, Color)) {
    if cell.fg == Color::Reset {
        cell.fg = foreground;
    }
    if cell.bg == Color::Reset {
        cell.bg = background;
    }
}

/// Many terminals show bold as bright, which turns black into a grey that cannot be read on a fill. PuTTY does the
/// same to reverse video.
fn avoid_bold_black(cell: &mut Cell) {
    if cell.fg == Color::Black || cell.modifier.contains(Modifier::REVERSED) {
        cell.modifier.remove(Modifier::BOLD);
    }
}

/// How many steps closer to the palette's greys a background is than the one that the palette is designed for.
fn grey_shift(palette: Palette, background: [u8; 3]) -> u8 {
    let distance = match palette {
        Palette::Dark => brightness(background).saturating_sub(DARK_BACKGROUND),
        Palette::Light => LIGHT_BACKGROUND - brightness(background),
        _ => 0,
    };
    (distance.saturating_add(GREY_STEP / 2) / GREY_STEP).min(SHIFT_MAX)
}

/// Moves a grey so that it keeps its distance from the background.
fn shifted(color: Color, palette: Palette, shift: u8) -> Color {
    let Color::Indexed(index) = color else { return color };
    Color::Indexed(match (palette, index) {
        // Still lighter fills would be too close to the coloured text on them, so they go below the background instead.
        (Palette::Dark, 235) if shift > 1 => 231 + shift,
        (Palette::Dark, 236) if shift > 1 => 230 + shift,
        (Palette::Dark, 235..=246) => index + shift,
        (Palette::Light, 240..) => index - shift,
        _ => index,
    })
}
