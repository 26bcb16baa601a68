//! The screen of a web page: its cells, and the output that turns one frame into the next.

use super::WebPage;
use crate::tui::state::layout::SIZE_MAX;
use crate::tui::toolkit::input::Input;
use crate::tui::toolkit::input::decode::Decoder;
use crate::tui::toolkit::print::write_changes;
use crate::tui::toolkit::svg::DefaultColors;
use crate::tui::toolkit::theme::Palette;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use std::fmt::Write;

const CLEAR_SCREEN: &str = "\x1b[2J";

pub(super) struct PageScreen {
    decoder: Decoder,
    default_colors: DefaultColors,
    /// The frame that was painted last.
    previous_frame: Buffer,
    /// The buffer that the next frame is painted into.
    next_frame: Buffer,
    pending_output: String,
    /// The text that screen readers got last.
    last_announcement: String,
}

impl PageScreen {
    /// `size` is in columns and rows.
    pub(super) fn new(size: (u16, u16)) -> Self {
        let blank = blank_buffer(size);
        Self {
            decoder: Decoder::default(),
            default_colors: DefaultColors::of(Palette::Dark),
            previous_frame: blank.clone(),
            next_frame: blank,
            pending_output: CLEAR_SCREEN.to_owned(),
            last_announcement: String::new(),
        }
    }

    pub(super) fn area(&self) -> Rect {
        self.next_frame.area
    }

    pub(super) fn decode(&mut self, bytes: &[u8]) -> Vec<Input> {
        let mut inputs = Vec::new();
        self.decoder.feed(bytes, &mut inputs);
        // Keys always arrive whole, so a trailing ESC is the Esc key.
        self.decoder.settle(&mut inputs);
        inputs
    }

    pub(super) fn resize(&mut self, size: (u16, u16)) {
        self.next_frame = blank_buffer(size);
        self.invalidate();
    }

    pub(super) fn set_palette(&mut self, palette: Palette) {
        let default_colors = DefaultColors::of(palette);
        if default_colors != self.default_colors {
            self.default_colors = default_colors;
            self.invalidate();
        }
    }

    /// Makes the next frame start from an empty screen.
    pub(super) fn invalidate(&mut self) {
        self.previous_frame = Buffer::empty(self.next_frame.area);
        self.pending_output.clear();
        self.pending_output.push_str(CLEAR_SCREEN);
    }

    /// Paints a frame, and adds how it differs from the previous one to the pending output.
    pub(super) fn paint(&mut self, paint: impl FnOnce(&mut Buffer)) {
        self.next_frame.reset();
        paint(&mut self.next_frame);
        write_changes(&self.previous_frame, &self.next_frame, &mut self.pending_output);
        std::mem::swap(&mut self.previous_frame, &mut self.next_frame);
    }

    /// Appends a cursor move to a text field's caret, so that the page can position an input method's pop-up there.
    pub(super) fn put_cursor(&mut self, caret: Option<Position>) {
        if let Some(Position { x, y }) = caret {
            let _ = write!(self.pending_output, "\x1b[{};{}H", y + 1, x + 1);
        }
    }

    /// Sends the pending output to the page.
    pub(super) fn show(&mut self, page: &mut impl WebPage) {
        page.draw(self.default_colors, &self.pending_output);
        self.pending_output.clear();
    }

    /// Gives a text to screen readers, unless they have it already.
    pub(super) fn announce(&mut self, text: String, page: &mut impl WebPage) {
        if text != self.last_announcement {
            page.say(&text);
            self.last_announcement = text;
        }
    }
}

fn blank_buffer((columns, rows): (u16, u16)) -> Buffer {
    Buffer::empty(Rect::new(0, 0, columns.clamp(1, SIZE_MAX.0), rows.clamp(1, SIZE_MAX.1)))
}
