//! Renders a frame: settles an [`App`], lays out the screen, and draws it.

use crate::tui::cluster_panes::logs;
use crate::tui::features::prompt::{self, completion};
use crate::tui::features::stepping;
use crate::tui::screen::bars::status_line;
use crate::tui::screen::draw::draw;
use crate::tui::screen::panes::PANES;

use crate::tui::state::layout::{Layout, SizeClass};
use crate::tui::state::{App, Pane, StatusTopic};
use crate::tui::toolkit::print::line;
use crate::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Position;

impl App {
    /// Prepares the next frame for a screen of this size in cells, and returns its layout.
    pub fn lay_out_frame(&mut self, width: u16, height: u16) -> Layout {
        self.prepare_frame((width, height));
        self.frame.layout().clone()
    }

    /// Tells the window the size of its screen, for the inputs that come before the next frame.
    pub fn resize(&mut self, size: (u16, u16)) {
        if self.frame.screen_size() != Some(size) {
            self.frame.set_size(size);
            self.mark_unsettled();
        }
    }

    /// Settles the features, computes the [`Frame`](crate::tui::state::Frame), and clamps the cursors to its layout.
    pub(crate) fn prepare_frame(&mut self, size: (u16, u16)) {
        self.frame.set_size(size);
        self.unclamp_cursors();
        self.settle();
        self.recent_input.take_unsettled();
        completion::update_completions(self);
        prompt::update_preview(self);
        stepping::refresh_past_steps(self);
        let open_play = self.simulation.play().map(|(open, _)| open);
        self.frame.reserve_for_play(open_play, self.ui.display.presents());
        self.frame.set_minute(self.ui.presenter.minute_at(self.now).map(|(minute, _)| minute));
        self.frame.set_layout(self.view().arrange(size));
        self.remove_outdated_status();
        let width = self.frame.layout().area.width;
        self.frame.make_room_for_status(status_line::extra_height(&self.view(), width));
        if self.is_in_middle_of_command() {
            self.frame.keep_unclamped_cursors(self.ui.cursors.clone());
        }
        // If nothing is shown, leave the cursors alone.
        if self.frame.layout().class != SizeClass::TooSmall {
            self.clamp_cursors();
        }
    }

    /// The layout that the next frame will have, if nothing else changes.
    pub(crate) fn next_layout(&self) -> Layout {
        self.view().arrange(self.frame.size())
    }

    /// Whether the presenter view on the screen offers to zoom in on a conflict.
    pub(crate) fn offers_zoom_on_logs(&self) -> bool {
        logs::offers_zoom(&self.view())
    }

    fn remove_outdated_status(&mut self) {
        let is_outdated = match self.ui.status.topic() {
            Some(StatusTopic::StillRunning) => !self.simulation.is_busy(),
            Some(StatusTopic::TooSmallToPresent) => self.view().presenter_fits(self.frame.layout()),
            _ => false,
        };
        if is_outdated {
            self.ui.status.clear();
        }
        self.ui.status.clear_if_expired(self.now, self.simulation.view().leader());
    }

    /// The cell at which typed text appears, if the frame that was prepared last has a text field.
    pub(crate) fn caret(&self) -> Option<Position> {
        if self.frame.layout().class == SizeClass::TooSmall {
            return None;
        }
        let view = self.view();
        let find_caret = view.open_layers().find_map(|layer| layer.caret)?;
        find_caret(&view, self.frame.layout())
    }

    /// Undoes the clamping by a frame in the middle of a command. A list may be short only for that moment, and it depends
    /// on the machine's speed whether any frame sees it.
    pub(super) fn unclamp_cursors(&mut self) {
        if let Some(cursors) = self.frame.take_unclamped_cursors() {
            self.ui.cursors = cursors;
        }
    }

    fn clamp_cursors(&mut self) {
        let layout = self.frame.layout();
        let view = self.view();
        let top = self.ui.top_pane();
        let needs_clamping = |pane: &Pane| match pane {
            // Counting these two panes' rows is expensive. Their cursors are clamped when drawn or moved.
            Pane::Now if self.ui.causes.follows_newest() => false,
            Pane::Store if self.ui.selection.focused_pane() != Pane::Store => false,
            // The help always has at least two rows, so this cursor is in range.
            Pane::Help if self.ui.pane_scroll(Pane::Help).cursor <= 1 => false,
            _ => layout.place(*pane).is_some() || Some(*pane) == top,
        };
        let panes = PANES.iter().map(|row| row.pane).filter(needs_clamping);
        let extents: Vec<_> = panes.map(|pane| (pane, view.pane_extent(pane, layout))).collect();
        for (pane, extent) in extents {
            self.ui.fit_scroll(pane, extent);
        }
    }

    /// The text of the current frame, drawn without colours so that every sign is a character.
    pub(crate) fn screen_as_plain_text(&self) -> String {
        let is_ascii = false;
        let theme = Theme::new(Palette::Never, is_ascii);
        let mut view = self.view();
        view.theme = &theme;
        let area = self.frame.layout().area;
        let mut frame = Buffer::empty(area);
        draw(&view, &view.arrange((area.width, area.height)), &mut frame);
        let is_styled = false;
        let lines: Vec<_> = (0..area.height).map(|row| line(&frame, row, is_styled)).collect();
        lines.join("\n")
    }
}

/// Renders an app's frame for a screen of this size, in cells.
pub fn frame(app: &mut App, size: (u16, u16)) -> Buffer {
    app.prepare_frame(size);
    let layout = app.frame.layout();
    let mut buffer = Buffer::empty(layout.area);
    draw(&app.view(), layout, &mut buffer);
    buffer
}

/// Renders the frame as lines of text, with colours if `styled`.
pub fn frame_lines(app: &mut App, size: (u16, u16), styled: bool) -> Vec<String> {
    let buffer = frame(app, size);
    let (_, height) = size;
    (0..height).map(|row| line(&buffer, row, styled)).collect()
}
