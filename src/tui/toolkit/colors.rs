//! Adapts the colours of a finished frame to the terminal that shows it. [`super::theme`] chooses the colours.

use super::theme::{CARD_DARK, LABEL_DARK, LABEL_LIGHT, PAPER_DARK, Palette, TRACK_DARK, Theme};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

/// The backgrounds that the dark and light palettes are designed for, as values of [`brightness`].
const DARK_BACKGROUND: u8 = 18;
const LIGHT_BACKGROUND: u8 = 255;
/// The difference in brightness between neighbouring greys. The greys are the colours 232 (darkest) to 255.
const GREY_STEP: u8 = 10;
/// The most steps by which a grey is moved. On a background that needs more, the palette paints its own.
const SHIFT_MAX: u8 = 3;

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
    let shift = background.map_or(0, |color| grey_shift(theme.palette, color));
    let is_on_light = if shift > SHIFT_MAX { None } else { theme.is_on_light };
    if let Some(defaults) = (Theme { is_on_light, ..*theme }).paper() {
        change_cells(&|cell| fill_in_defaults(cell, defaults));
    } else if matches!(theme.palette, Palette::Sixteen | Palette::Any) {
        change_cells(&avoid_bold_black);
    } else if shift > 0 {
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

/// The number of grey steps between this background and the one that the palette is designed for.
fn grey_shift(palette: Palette, background: [u8; 3]) -> u8 {
    let distance = match palette {
        Palette::Dark => brightness(background).saturating_sub(DARK_BACKGROUND),
        Palette::Light => LIGHT_BACKGROUND - brightness(background),
        _ => 0,
    };
    distance.saturating_add(GREY_STEP / 2) / GREY_STEP
}

/// Moves a grey so that it keeps its distance from the background.
fn shifted(color: Color, palette: Palette, shift: u8) -> Color {
    let Color::Indexed(index) = color else { return color };
    Color::Indexed(match (palette, index) {
        // A lighter fill would make coloured text hard to read, so use one that is darker than the background.
        (Palette::Dark, CARD_DARK) if shift > 1 => PAPER_DARK + shift - 2,
        (Palette::Dark, TRACK_DARK) if shift > 1 => PAPER_DARK + shift - 3,
        (Palette::Dark, CARD_DARK..=LABEL_DARK) => index + shift,
        (Palette::Light, LABEL_LIGHT..) => index - shift,
        _ => index,
    })
}
