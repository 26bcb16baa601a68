//! SVG export of frames, still or animated, for slides, web pages and the README. The output has no scripts.
//!
//! A frame is taken apart into [`marks`]. Each is written once, with the times at which it is visible, which keeps a whole
//! play small. A viewer that does not animate, such as a slide, shows the last frame.

pub(super) mod bidi;
mod marks;
pub(crate) mod slide;

use super::print::ansi_index;
use super::theme::Palette;
use crate::raft::text::checksum;
use marks::{CELL_HEIGHT, CELL_WIDTH, Layer, MARGIN, Mark, format_tenths};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Color;
use std::collections::BTreeMap;
use std::fmt::{Display, Write};

/// The font is set in separate properties, because `LibreOffice` ignores the shorthand `font:`.
const TEXT_STYLE: &str = "text{font-size:14px;font-family:'DejaVu Sans Mono',ui-monospace,Menlo,Consolas,monospace;white-space:pre}text.b{font-weight:700}";

/// A frame and its duration in tenths of a second.
pub struct Picture {
    pub frame: Buffer,
    pub tenths: u32,
}

/// The terminal's default text and background colours.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DefaultColors {
    /// The colour of unstyled text.
    pub ink: &'static str,
    /// The colour of the background.
    pub ground: &'static str,
}

pub(crate) const DARK: DefaultColors = DefaultColors { ink: "#d6d6d6", ground: "#121216" };
pub(crate) const LIGHT: DefaultColors = DefaultColors { ink: "#1c1c1c", ground: "#ffffff" };

/// RGB values of the sixteen ANSI colours in exports.
pub(crate) const ANSI_COLORS: [u32; 16] = [
    0x00_00_00, 0xcd_31_31, 0x0d_bc_79, 0xe5_e5_10, 0x24_72_c8, 0xbc_3f_bc, 0x11_a8_cd, 0xe5_e5_e5,
    0x66_66_66, 0xf1_4c_4c, 0x23_d1_8b, 0xf5_f5_43, 0x3b_8e_ea, 0xd6_70_d6, 0x29_b8_db, 0xff_ff_ff,
];

impl DefaultColors {
    pub fn of(palette: Palette) -> Self {
        if palette == Palette::Light { LIGHT } else { DARK }
    }
}

/// The frames in which something is visible, as half-open ranges of frame indexes.
type Visibility = Vec<(usize, usize)>;

/// Renders one SVG. Several frames make a looping animation.
pub fn svg(pictures: &[Picture], defaults: DefaultColors) -> String {
    let Some(first) = pictures.first() else { return String::new() };
    let mut colors = Vec::new();
    let mut animations = Vec::new();
    let mut body = String::new();
    for ((_, visibility), marks) in grouped_marks(pictures, defaults) {
        let elements = marks::elements(&marks, |color| class_number(&mut colors, color));
        if visibility == [(0, pictures.len())] {
            let _ = writeln!(body, "{elements}");
        } else {
            let number = class_number(&mut animations, &visibility);
            let _ = writeln!(body, "<g class=\"f{number}\">{elements}</g>");
        }
    }

    let mut style = TEXT_STYLE.to_owned();
    for (number, color) in colors.iter().enumerate() {
        let _ = write!(style, ".c{number}{{fill:{color}}}");
    }
    let timeline = Timeline::of(pictures);
    for (number, visibility) in animations.iter().enumerate() {
        timeline.write_animation(number, visibility, &mut style);
    }
    let background =
        format!("<rect width=\"100%\" height=\"100%\" rx=\"6\" fill=\"{}\"/>\n", defaults.ground);
    document(pixel_size(first.frame.area), &style, &(background + &body))
}

/// The width and the height of a frame's picture.
pub(super) fn pixel_size(area: Rect) -> [impl Display; 2] {
    [(area.width, CELL_WIDTH), (area.height, CELL_HEIGHT)]
        .map(|(count, cell_size)| format_tenths(u32::from(count) * cell_size + 2 * MARGIN))
}

/// A whole SVG file, with its checksum.
fn document([width, height]: [impl Display; 2], style: &str, body: &str) -> String {
    let text = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" xml:space=\"preserve\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\">\n\
         <!-- {} -->\n<style>{style}</style>\n{body}</svg>\n",
        checksum::BLANK
    );
    checksum::fill_in(&text, checksum::PICTURE)
}

/// The marks of all frames, grouped by when they are visible. The groups are in drawing order.
fn grouped_marks(
    pictures: &[Picture],
    defaults: DefaultColors,
) -> BTreeMap<(Layer, Visibility), Vec<Mark>> {
    let mut visibilities: BTreeMap<Mark, Visibility> = BTreeMap::new();
    for (frame, picture) in pictures.iter().enumerate() {
        for mark in marks::of_frame(&picture.frame, defaults) {
            let visibility = visibilities.entry(mark).or_default();
            match visibility.last_mut() {
                Some((_, end)) if *end >= frame => *end = frame + 1,
                _ => visibility.push((frame, frame + 1)),
            }
        }
    }
    let mut groups: BTreeMap<_, Vec<Mark>> = BTreeMap::new();
    for (mark, visibility) in visibilities {
        groups.entry((mark.layer, visibility)).or_default().push(mark);
    }
    groups
}

/// Returns the index of `value` in `classes`, appending it first if it is missing.
fn class_number<T: PartialEq + Clone>(classes: &mut Vec<T>, value: &T) -> usize {
    classes.iter().position(|class| class == value).unwrap_or_else(|| {
        classes.push(value.clone());
        classes.len() - 1
    })
}

/// When each frame begins, and when the last one ends, in tenths of a second.
struct Timeline(Vec<u32>);

impl Timeline {
    fn of(pictures: &[Picture]) -> Self {
        let mut starts = vec![0];
        let mut elapsed = 0;
        for picture in pictures {
            elapsed += picture.tenths;
            starts.push(elapsed);
        }
        Self(starts)
    }

    /// Writes the CSS class that shows something in these frames.
    fn write_animation(&self, number: usize, visibility: &Visibility, style: &mut String) {
        let frame_count = self.0.len() - 1;
        let duration = self.0[frame_count].max(1);
        // Two decimals are enough to resolve a tenth of a second in an animation of up to 15 minutes.
        let percent = |frame: usize| {
            let hundredths = u64::from(self.0[frame]) * 10_000 / u64::from(duration);
            format!("{}.{:02}%", hundredths / 100, hundredths % 100)
        };
        let shown_at: Vec<_> = visibility.iter().map(|(first, _)| percent(*first)).collect();
        let mut hidden_at: Vec<_> = visibility
            .iter()
            .filter(|(_, end)| *end < frame_count)
            .map(|(_, end)| percent(*end))
            .collect();
        let is_in_last_frame = hidden_at.len() < shown_at.len();
        if visibility.first().is_some_and(|(first, _)| *first > 0) {
            hidden_at.insert(0, "0%".to_owned());
        }
        // A viewer that does not animate must show only the last frame.
        let if_still = if is_in_last_frame { "" } else { "visibility:hidden;" };
        let _ = write!(
            style,
            "@keyframes k{number}{{{}{{visibility:visible}}{}{{visibility:hidden}}}}.f{number}{{{if_still}animation:k{number} {}s step-end infinite}}",
            shown_at.join(","),
            hidden_at.join(","),
            format_tenths(duration)
        );
    }
}

/// Escapes a text that has no control characters. XML cannot represent U+FFFE and U+FFFF at all, so they are replaced.
pub(super) fn xml_text(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    text.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}")
}

/// The 256 indexed colours in order, each as `#rrggbb`.
pub fn indexed_colors() -> String {
    (0..=u8::MAX).map(|number| hex_color(Color::Indexed(number), "")).collect()
}

/// A colour as `#rrggbb`, or `default` if it is the terminal's default.
fn hex_color(color: Color, default: &str) -> String {
    let number = match color {
        Color::Reset => return default.to_owned(),
        Color::Rgb(red, green, blue) => return format!("#{red:02x}{green:02x}{blue:02x}"),
        Color::Indexed(number) => number,
        _ => ansi_index(color).unwrap_or(0),
    };
    // The intensity of a channel at each of the six steps of xterm's colour cube.
    let level = |step: u8| if step == 0 { 0 } else { 55 + step * 40 };
    match number {
        0..16 => format!("#{:06x}", ANSI_COLORS[usize::from(number)]),
        // A cube of 6 x 6 x 6 colours.
        16..232 => {
            let cube = number - 16;
            let (red, green, blue) = (level(cube / 36), level(cube / 6 % 6), level(cube % 6));
            format!("#{red:02x}{green:02x}{blue:02x}")
        }
        // A ramp of greys.
        _ => {
            let grey = 8 + (number - 232) * 10;
            format!("#{grey:02x}{grey:02x}{grey:02x}")
        }
    }
}
