//! Lets the features follow the run, so that what a key does never depends on whether a frame was drawn before it.
//!
//! Keys use what a frame computes, such as the selection that has followed the leader, and the size of a page. If an input
//! arrives before the frame for the previous one, that frame is prepared without being drawn.
//!
//! The running clock and live server processes are the exception. The footer names the server that `x` will crash, and
//! that must stay true until the next frame, even if the leader has changed.

use crate::tui::features::causes::questions;
use crate::tui::features::what_if::answers;
use crate::tui::features::{lesson, role_play, selection, stepping};
use crate::tui::state::App;
use crate::tui::toolkit::input::Input;
use std::mem::replace;

impl App {
    /// Brings the state of every feature up to date with the run. A later call in this list may override the selection
    /// of an earlier one.
    pub(super) fn settle(&mut self) {
        role_play::apply_be_statements(self);
        selection::follow_leader(self);
        selection::follow_message(self);
        lesson::sync_text(self);
        questions::refresh(self);
        stepping::follow_run(self);
        answers::update(self);
        if self.ui.clock.is_running() {
            self.ui.display.set_tight(false);
        }
    }

    /// Records that the user has changed something that no frame has shown yet.
    pub(super) fn mark_unsettled(&mut self) {
        self.recent_input.mark_unsettled(self.now);
    }

    /// Brings the window into the state in which it handles this input.
    pub(super) fn prepare_for(&mut self, input: &Input) {
        self.make_up_for_frame_before(input);
        // The input acts on the cursors that the frame shows.
        self.frame.take_unclamped_cursors();
        // The clock may have ticked since the last frame.
        stepping::follow_run(self);
        selection::follow_message(self);
    }

    /// Like [`Self::make_up_for_frame`], with as much of the frame as this input needs.
    pub(crate) fn make_up_for_frame_before(&mut self, input: &Input) {
        let needs_layout = match input {
            // Text that arrives as thousands of keys needs no layout for each.
            Input::Key(key) if key.types() => {
                !self.ui.prompt.is_open() && !self.ui.what_if.is_editing()
            }
            Input::Key(_) | Input::Paste(_) | Input::Click { .. } | Input::Wheel { .. } => true,
            Input::Background { .. } | Input::Resize | Input::Resumed => false,
        };
        self.make_up_for_frame(needs_layout);
    }

    /// Prepares the frame after the user's last change, if that frame was skipped.
    pub(super) fn make_up_for_frame(&mut self, needs_layout: bool) {
        let Some(changed_at) = self.recent_input.take_unsettled() else { return };
        // A page counts as shown from the time of that change.
        let now = replace(&mut self.now, changed_at);
        match self.frame.screen_size().filter(|_| needs_layout) {
            Some(size) => self.prepare_frame(size),
            None => self.settle(),
        }
        self.now = now;
    }
}
