//! Braille canvas, eight dots per cell, for the lines between servers and between lanes.
//!
//! Each line has a kind, which determines its style and its ASCII fallback character.

// A screen is a few thousand dots across at most, so no cast here can overflow.
#![allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]

use super::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// The code point of the braille character without dots. Each dot adds one bit to it.
pub(super) const BRAILLE_BLANK: u32 = 0x2800;

/// Added before a cast truncates. It is a little more than a half, so that a point midway between two dots does not flicker
/// between them while its line grows.
pub(super) const ROUNDING: f64 = 0.500_001;

/// A point in dots: two per column, four per row. y grows downwards.
pub(crate) type Point = (f64, f64);

/// Interpolates between two points.
pub(crate) fn along(from: Point, to: Point, fraction: f64) -> Point {
    (from.0 + (to.0 - from.0) * fraction, from.1 + (to.1 - from.1) * fraction)
}

/// A canvas that covers an area. Where several lines cross a cell, the kind of the last one wins.
pub(crate) struct Dots<K> {
    area: Rect,
    /// The dot bitmask and line kind of each cell, row by row.
    cells: Vec<(u8, Option<K>)>,
}

impl<K: Copy> Dots<K> {
    pub(crate) fn new(area: Rect) -> Self {
        Self { area, cells: vec![(0, None); area.area() as usize] }
    }

    /// Sets one dot, unless it is outside the area.
    pub(crate) fn dot(&mut self, (x, y): Point, kind: K) {
        /// Braille bits: the left column from top to bottom, then the right one.
        const BITS: [[u8; 4]; 2] = [[0x01, 0x02, 0x04, 0x40], [0x08, 0x10, 0x20, 0x80]];
        let (width, height) = self.size();
        let (x, y) = (x + ROUNDING, y + ROUNDING);
        if (0.0..width).contains(&x) && (0.0..height).contains(&y) {
            let (x, y) = (x as usize, y as usize);
            let (column, row) = (x / 2, y / 4);
            let (dots, cell_kind) = &mut self.cells[row * usize::from(self.area.width) + column];
            *dots |= BITS[x % 2][y % 4];
            *cell_kind = Some(kind);
        }
    }

    /// Draws a straight line, one dot per step along its longer axis, clipped to the area.
    pub(crate) fn line(&mut self, from: Point, to: Point, kind: K) {
        let (dx, dy) = (to.0 - from.0, to.1 - from.1);
        let (width, height) = self.size();
        if dx.abs() >= dy.abs() {
            let slope = if dx == 0.0 { 0.0 } else { dy / dx };
            for x in coordinates_between(from.0, to.0, width) {
                self.dot((x, from.1 + (x - from.0) * slope), kind);
            }
        } else {
            let slope = dx / dy;
            for y in coordinates_between(from.1, to.1, height) {
                self.dot((from.0 + (y - from.1) * slope, y), kind);
            }
        }
    }

    /// Renders the canvas. `appearance` gives each kind's style and its ASCII fallback.
    pub(crate) fn draw(
        &self,
        appearance: impl Fn(K) -> (Style, char),
        theme: &Theme,
        buffer: &mut Buffer,
    ) {
        let width = usize::from(self.area.width).max(1);
        for (y, row) in (self.area.y..).zip(self.cells.chunks(width)) {
            for (x, (dots, kind)) in (self.area.x..).zip(row) {
                let Some((style, fallback)) = kind.map(&appearance) else { continue };
                let braille = char::from_u32(BRAILLE_BLANK + u32::from(*dots)).unwrap_or(fallback);
                let symbol = if theme.is_ascii() { fallback } else { braille };
                buffer[(x, y)].set_char(symbol).set_style(style);
            }
        }
    }

    /// Width and height in dots.
    fn size(&self) -> Point {
        (f64::from(self.area.width) * 2.0, f64::from(self.area.height) * 4.0)
    }
}

/// The integer coordinates from one end of a line to the other, in ascending order, clipped to `0..limit`.
fn coordinates_between(from: f64, to: f64, limit: f64) -> impl Iterator<Item = f64> {
    let low = from.min(to).round().max(0.0);
    let high = from.max(to).round().min(limit - 1.0);
    (low as i32..=high as i32).map(f64::from)
}
