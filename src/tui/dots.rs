//! Braille canvas, eight dots per cell, for the lines between servers and between lanes.
//!
//! Each line has an ink, which determines its style and its ASCII fallback character.

// A screen is a few thousand dots across at most, so no cast here can overflow.
#![allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]

use super::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// A point in dots: two per column, four per row. y grows downwards.
pub type Point = (f64, f64);

/// A canvas that covers an area. Where several lines cross a cell, the last ink wins.
pub struct Dots<I> {
    area: Rect,
    /// The dot bitmask and ink of each cell, row by row.
    cells: Vec<(u8, Option<I>)>,
}

impl<I: Copy> Dots<I> {
    pub fn new(area: Rect) -> Self {
        Self { area, cells: vec![(0, None); area.area() as usize] }
    }

    /// Sets one dot, unless it is outside the area.
    pub fn dot(&mut self, (x, y): Point, ink: I) {
        /// Braille bits: the left column from top to bottom, then the right one.
        const BITS: [[u8; 4]; 2] = [[0x01, 0x02, 0x04, 0x40], [0x08, 0x10, 0x20, 0x80]];
        let (width, height) = self.size();
        // Round to the nearest dot, because a cast truncates.
        let (x, y) = (x + 0.5, y + 0.5);
        if (0.0..width).contains(&x) && (0.0..height).contains(&y) {
            let (x, y) = (x as usize, y as usize);
            let cell = &mut self.cells[y / 4 * usize::from(self.area.width) + x / 2];
            *cell = (cell.0 | BITS[x % 2][y % 4], Some(ink));
        }
    }

    /// Draws a straight line, one dot per step along its longer axis, clipped to the area.
    pub fn line(&mut self, from: Point, to: Point, ink: I) {
        let (across, down) = (to.0 - from.0, to.1 - from.1);
        let (width, height) = self.size();
        let steps = |from: f64, to: f64, room: f64| {
            let (low, high) = (from.min(to).round().max(0.0), from.max(to).round().min(room - 1.0));
            (low as i32..=high as i32).map(f64::from)
        };
        if across.abs() >= down.abs() {
            let slope = if across == 0.0 { 0.0 } else { down / across };
            steps(from.0, to.0, width)
                .for_each(|x| self.dot((x, from.1 + (x - from.0) * slope), ink));
        } else {
            let slope = across / down;
            steps(from.1, to.1, height)
                .for_each(|y| self.dot((from.0 + (y - from.1) * slope, y), ink));
        }
    }

    /// Renders the canvas. `look` gives each ink's style and its ASCII fallback.
    pub fn draw(&self, look: impl Fn(I) -> (Style, char), theme: &Theme, buffer: &mut Buffer) {
        let width = usize::from(self.area.width).max(1);
        for (y, row) in (self.area.y..).zip(self.cells.chunks(width)) {
            for (x, (dots, ink)) in (self.area.x..).zip(row) {
                let Some((style, sign)) = ink.map(&look) else { continue };
                let braille = char::from_u32(0x2800 + u32::from(*dots)).unwrap_or(sign);
                let sign = if theme.is_ascii() { sign } else { braille };
                buffer[(x, y)].set_char(sign).set_style(style);
            }
        }
    }

    fn size(&self) -> Point {
        (f64::from(self.area.width) * 2.0, f64::from(self.area.height) * 4.0)
    }
}
