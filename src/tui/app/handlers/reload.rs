//! Reloads the open play when its file changes. If that would replace the user's work, waits for `:reload` instead.

use crate::raft::text::visible;
use crate::session::Simulation;
use crate::session::reloading::{self, Version};
use crate::tui::app::runs::OldRun;
use crate::tui::features::help;
use crate::tui::features::prompt::plan;
use crate::tui::state::{App, LoopRequest, Pane};
use std::path::is_separator;

impl App {
    /// The path of the open play's file, split into folder and name. The status line has room only for the name.
    fn folder_and_file_name(&self) -> (String, String) {
        let path = visible(plan::file_to_reload(self).unwrap_or_default());
        let (folder, name) = path.split_at(path.rfind(is_separator).map_or(0, |index| index + 1));
        (folder.to_owned(), name.to_owned())
    }

    pub(super) fn request_reload(&mut self) -> Result<(), String> {
        self.send_loop_request(LoopRequest::Open(plan::file_to_reload(self)?.to_owned()));
        Ok(())
    }

    /// Whether a file change can be handled now. An open prompt would hide the message, and a play that is still
    /// running has no position to restore yet.
    pub(crate) fn can_handle_file_change(&self) -> bool {
        let is_replaying = self.has_work()
            && (self.simulation.is_opening() || self.simulation.narrator().is_playing());
        self.ui.prompt.is_none() && !self.ui.log_panes.is_editing() && !is_replaying
    }

    pub(crate) fn on_file_missing(&mut self) {
        reloading::notice(&mut self.simulation, None);
        let (_, name) = self.folder_and_file_name();
        self.ui.warn(format!("not reloaded: {name} is missing, empty or unreadable"));
    }

    /// Handles a new version of the file, with the result of loading it.
    pub(crate) fn on_file_changed(&mut self, version: Version, result: Result<Simulation, String>) {
        reloading::notice(&mut self.simulation, Some(version));
        if result.is_ok() && self.has_user_work() {
            // The file may have been changed back. Then no reload is offered, and the earlier offer must go.
            self.ui.clear_status();
            self.offer_reload();
        } else {
            self.reload(result);
        }
    }

    /// Tells the user if the file differs from the open play.
    pub(super) fn offer_reload(&mut self) {
        if let Some(file) = reloading::file_of(&self.simulation)
            && file.noticed.is_some_and(|version| version != file.opened)
        {
            let (_, name) = self.folder_and_file_name();
            self.ui.say(format!("{name} has changed: type :reload to open it"));
        }
    }

    fn has_user_work(&self) -> bool {
        let has_played_server =
            self.ui.played.as_ref().is_some_and(|played| played.role_play.score().1 > 0);
        has_played_server || reloading::has_user_work(&self.simulation)
    }

    /// Opens the play's new version at the same place. If the current run has the user's work, it is set aside.
    pub(in crate::tui::app) fn reload(&mut self, result: Result<Simulation, String>) {
        let (folder, name) = self.folder_and_file_name();
        let mut simulation = match result {
            Ok(simulation) if reloading::file_of(&simulation).is_some() => simulation,
            Ok(_) => {
                self.ui.warn(format!("not reloaded: {name} no longer contains a play"));
                return;
            }
            Err(error) => {
                self.ui.warn(format!(
                    "not reloaded: {}",
                    error.strip_prefix(&folder).unwrap_or(&error)
                ));
                return;
            }
        };
        reloading::open_at_same_place(&mut simulation, &self.simulation);
        // The Why pane's cursor may be on an event that the new version does not have.
        self.ui.follow_newest();
        simulation.saved_focus = self.ui.focus_words();
        let old_ui = self.ui.clone();
        let mut message = format!("reloaded {name}");
        if self.has_user_work() {
            self.switch_to(simulation);
            message.push_str("; to return to your run, go to the play's start and press u");
        } else {
            // Reuse the session file. Only the newest few are kept, so a new file per reload would evict other
            // sessions.
            simulation.journal.file = self.simulation.journal.file;
            self.replace_simulation(simulation, OldRun::Discard);
        }
        self.ui.lecture = old_ui.lecture;
        self.ui.zoom = old_ui.zoom;
        self.ui.logs_only = old_ui.logs_only;
        self.ui.presents_zoomed = old_ui.presents_zoomed;
        if old_ui.opened.pane == Some(Pane::Help) {
            help::open_on(self, &old_ui.opened.typed);
            *self.ui.pane_scroll_mut(Pane::Help) = old_ui.pane_scroll(Pane::Help);
        }
        if !self.ui.has_warning() {
            self.ui.say(message);
        }
    }
}
