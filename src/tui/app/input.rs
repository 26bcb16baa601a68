//! Passes an input through the [layers](super::layers), and shows the user why a handler has refused it.

use super::layers::LAYERS;
use crate::tui::features::stepping::message_report;
use crate::tui::features::what_if::{answers, editor};
use crate::tui::features::{lesson, menu, role_play, selection};
use crate::tui::state::layout::SizeClass;
use crate::tui::state::{App, LoopRequest, Pane, StatusTopic};
use crate::tui::toolkit::input::Input;
use crate::tui::view_model::{Flow, InputResult, KeyRefusal, KeyResult, Layer};
use ratatui::layout::Position;

impl App {
    /// Handles an input. It has the same effect whether or not a frame was drawn after the previous one.
    pub fn update(&mut self, input: &Input) -> LoopRequest {
        self.prepare_for(input);
        let is_too_small =
            self.frame.screen_size().is_some() && self.frame.size_class() == SizeClass::TooSmall;
        match input {
            Input::Key(key) if is_too_small => self.press_while_too_small(*key),
            Input::Paste(_) | Input::Click { .. } | Input::Wheel { .. } if is_too_small => {}
            Input::Key(key) => self.press(*key),
            Input::Paste(text) => self.dispatch(|layer, app| (layer.paste)(app, text)),
            Input::Click { column, row } => {
                self.dispatch(|layer, app| Ok((layer.click)(app, Position::new(*column, *row))));
            }
            Input::Wheel { up, column, row } => {
                self.dispatch(|layer, app| {
                    Ok((layer.wheel)(app, *up, Position::new(*column, *row)))
                });
            }
            Input::Background { is_light } => self.preferences.heed_background(*is_light),
            Input::Resize | Input::Resumed => {}
        }
        self.finish_input();
        self.outbox.take_request()
    }

    /// Tidies up after a handler, before its queued work runs.
    pub(super) fn finish_input(&mut self) {
        self.raise_postponed_alarm();
        editor::open_if_typed(self);
        selection::follow_message(self);
        message_report::discard_if_unused(self);
        menu::resume_clock_if_closed(self);
        answers::update(self);
        self.mark_unsettled();
    }

    /// Offers an input to each open layer, topmost first, until one of them handles or refuses it.
    pub(super) fn offer(
        &mut self,
        handle: impl Fn(&Layer, &mut Self) -> InputResult,
    ) -> InputResult {
        for layer in LAYERS {
            let flow = if (layer.is_open)(&self.ui) { handle(layer, self)? } else { Flow::Passed };
            if flow == Flow::Handled {
                return Ok(flow);
            }
        }
        Ok(Flow::Passed)
    }

    /// Like [`Self::offer`], but shows a refusal instead of returning it.
    fn dispatch(&mut self, handle: impl Fn(&Layer, &mut Self) -> InputResult) {
        self.run_handler(|app| app.offer(handle).map(drop));
    }

    /// Handles Esc: closes the topmost thing, or stops the work in progress.
    pub(crate) fn close_or_cancel(&mut self) {
        self.dispatch(|layer, app| Ok((layer.escape)(app)));
    }

    /// Does the first of these that has an effect: close an overlay or the zoom, stop the work, return to the newest event, leave the
    /// list of messages, close the RPC or end the role play.
    pub(super) fn cancel_topmost(&mut self) {
        let has_closed = self.ui.close();
        if has_closed {
            return;
        }
        let has_stopped = self.cancel_work();
        if has_stopped {
            return;
        }
        let has_moved = self.ui.causes.follow_newest();
        if has_moved {
            return;
        }
        if self.view().is_in_message_list() {
            self.ui.selection.focus_pane(Pane::Logs);
            return;
        }
        self.ui.stepping.close_last_step();
        self.ui.display.set_tight(false);
        role_play::end(self);
    }

    /// Runs a handler, and shows its refusal if it returns one.
    pub(crate) fn run_handler(&mut self, handler: impl FnOnce(&mut Self) -> KeyResult) {
        let Err(refusal) = handler(self) else { return };
        match refusal {
            KeyRefusal::StillRunning => {
                let text = "the last command is still running: Esc stops it";
                self.ui.status.say_about(StatusTopic::StillRunning, text);
            }
            KeyRefusal::TooSmallToPresent => {
                let text = "this window is too small to present";
                self.ui.status.say_about(StatusTopic::TooSmallToPresent, text);
            }
            KeyRefusal::NotAllowed(reason) => lesson::tasks::show_refusal(self, reason),
            KeyRefusal::TooSoon(warning) => lesson::questions::warn_of_skipping(self, warning),
            KeyRefusal::Other(reason) => self.ui.status.say(reason),
        }
    }
}
