//! Esc key handling: each press closes the topmost overlay, or cancels pending work.

use crate::session::Page;
use crate::tui::state::played_server::PlayedServer;
use crate::tui::state::{App, HelpPage, Pane};

impl App {
    /// Handles Esc: closes the topmost thing, or stops the work in progress.
    pub(crate) fn close_or_cancel(&mut self) {
        if self.ui.prompt.is_some() {
            self.ui.close();
            return;
        }
        let is_searching =
            self.simulation.current_search().is_some() || self.pending_logs.is_some();
        if self.ui.opened_pane().is_none() && is_searching {
            self.cancel_work();
            return;
        }
        match self.ui.top_pane() {
            Some(Pane::Be) if self.ui.played.as_ref().is_some_and(PlayedServer::shows_decision) => {
                self.continue_role_play();
            }
            Some(Pane::Be) => self.end_role_play(),
            Some(Pane::Answers) => self.ui.log_panes.close_answers(),
            Some(Pane::Help) if self.ui.help.page() != HelpPage::Main => self.show_main_help_page(),
            Some(Pane::Text) => self.leave_text(),
            _ => self.cancel_topmost(),
        }
    }

    /// Does the first of these that has an effect: close an overlay, stop the work, return to the newest event, leave the
    /// list of messages, close the RPC or end the role play.
    fn cancel_topmost(&mut self) {
        let has_closed = self.ui.close();
        if has_closed {
            return;
        }
        let has_stopped = self.cancel_work();
        if has_stopped {
            return;
        }
        let has_moved = self.ui.follow_newest();
        if has_moved {
            return;
        }
        if self.view().is_in_message_list() {
            self.ui.focus_pane(Pane::Logs);
            return;
        }
        self.ui.rpcs.close_last_step();
        self.end_role_play();
    }

    /// Returns the focus from the panes to the text first, and closes the text only on the next press.
    fn leave_text(&mut self) {
        let is_running_to_text = self.simulation.page().is_some_and(Page::is_animation);
        if is_running_to_text {
            self.cancel_work();
            return;
        }
        if !self.ui.is_text_focused {
            // An event that the text refers to stays selected.
            if self.ui.text.reason.is_none() {
                let has_moved = self.ui.follow_newest();
                if has_moved {
                    return;
                }
            }
            match self.ui.text.page {
                // Esc first deselects the message, which a key may have selected automatically.
                _ if self.ui.focused_pane() == Pane::Network => {
                    self.ui.focus_pane(Pane::Logs);
                    self.ui.is_text_focused = true;
                    return;
                }
                // These texts leave the focus in the panes, so they close at once.
                Some(Page::Task(_) | Page::LeftStory) => {}
                _ => {
                    self.ui.is_text_focused = true;
                    return;
                }
            }
        }
        self.ui.text.is_closed = true;
        self.ui.text.holds_up = false;
        if self.ui.text.page.is_some_and(Page::waits) {
            self.ui.say("n opens the page again");
        }
    }
}
