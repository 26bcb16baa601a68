//! Export of a run: copying the command that reopens it, and saving it as a play, a picture, slides or a recording.
//!
//! This module only builds text and requests. Their results come back through [`App::saved`] and [`App::copied`].

use crate::session::saved::saving::{
    Omission, branch_text, open_at_end, open_at_line, replay_line, replay_statements,
};
use crate::sim::play::Play;
use crate::sim::play::lesson::task;
use crate::tui::app::recording::{cast, frames_so_far, picture};
use crate::tui::app::slides;
use crate::tui::cluster_panes::logs::slide::slide;
use crate::tui::features::lesson::hand_in;
use crate::tui::features::prompt;
use crate::tui::parsers::file_name::{
    self, LOGS_PICTURE_EXTENSION, PICTURE_EXTENSION, PLAY_EXTENSION, RECORDING_EXTENSION,
    SLIDES_EXTENSION, is_file_name, next_name, split_extension,
};
use crate::tui::state::prompt::{Prompt, PromptKind};
use crate::tui::state::{App, LoopRequest, PendingHandIn};
use crate::tui::toolkit::svg::{DefaultColors, svg};
use crate::tui::toolkit::theme::{Palette, Theme};
use crate::tui::view_model::KeyResult;

/// Why a file was not written.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ExportError {
    /// A file of that name exists.
    Exists,
    Failed(String),
}

impl App {
    /// Asks the event loop to copy the command line that reopens this moment. In a web page, a link is copied instead.
    pub(crate) fn copy_replay_command(&mut self) -> KeyResult {
        let replay_text =
            if self.ui.preferences.in_browser { replay_statements } else { replay_line };
        match self.page_link().or_else(|| replay_text(&self.simulation)) {
            Some(text) => self.send_loop_request(LoopRequest::Copy(text)),
            None => return Err("this run is too long for one line: W saves it as a play".into()),
        }
        Ok(())
    }

    /// Reports the result of a copy. A terminal never confirms that it accepted the text.
    pub fn copied(&mut self, text: &str, result: Result<(), String>) {
        let limit = self.copy_caveat();
        match result {
            Ok(()) if self.ui.preferences.in_browser => {
                self.ui.say(format!("copied: a link to {}{limit}", self.link_target()));
            }
            Ok(()) => self.ui.say(format!("copied if your terminal allows it{limit}: {text}")),
            Err(error) => self.ui.warn(format!("not copied: {error}")),
        }
    }

    /// Draws the logs of this moment as an SVG picture for a slide.
    pub(crate) fn into_slide(mut self, palette: Palette) -> String {
        self.ui.preferences.theme.palette = palette;
        slide(&self.view()).to_svg(DefaultColors::of(palette))
    }

    /// A copy of the window to draw a file from.
    fn copy_for_export(&self) -> Self {
        let mut app = self.clone();
        app.ui.prompt = None;
        app.ui.clear_status();
        // Ignore this terminal's limits, because the file will be viewed elsewhere.
        let is_ascii = false;
        app.ui.preferences.theme = Theme::new(self.ui.preferences.theme.palette, is_ascii);
        app.ui.preferences.set_background_color(None);
        app
    }

    /// Renders this moment as a picture, or the run as a recording, if the name has that extension.
    fn render_for_extension(&self, name: &str) -> Option<String> {
        let size = (self.layout.area.width, self.layout.area.height);
        let palette = self.ui.preferences.theme.palette;
        let mut app = self.copy_for_export();
        if name.ends_with(LOGS_PICTURE_EXTENSION) {
            Some(app.into_slide(Palette::Light))
        } else if name.ends_with(RECORDING_EXTENSION) {
            Some(cast(&frames_so_far(&app, size), DefaultColors::of(palette)))
        } else if name.ends_with(PICTURE_EXTENSION) {
            Some(svg(&[picture(&mut app, size)], DefaultColors::of(palette)))
        } else {
            None
        }
    }

    /// Asks the event loop to write the file named by `input`. An existing file is overwritten only if the user enters
    /// its name a second time.
    pub(crate) fn save_as(&mut self, input: &str) -> Result<(), String> {
        let name = file_name::parse(input, self.ui.preferences.home.as_deref())?;
        let (stem, _) = split_extension(&name);
        let text = if let Some(text) = self.render_for_extension(&name) {
            text
        } else if self.ui.shown_answers().is_some_and(|pane| !pane.are_logs_loaded()) {
            return Err(format!(
                "there is no run to save, only a slide: type {stem}{LOGS_PICTURE_EXTENSION}"
            ));
        } else if name.ends_with(SLIDES_EXTENSION) {
            let ends_here = false;
            let mut app = self.copy_for_export();
            let narrator = self.simulation.narrator();
            let is_in_story =
                narrator.has_texts() && !narrator.is_saved_run() && !narrator.has_diverged();
            // The slides of a story have all its pages anyway.
            if !is_in_story
                && self.simulation.attempt().is_none()
                && let Some(at_end) =
                    self.simulation.copy_at_end_of_branch().map_err(|error| error.to_string())?
            {
                app.simulation = at_end;
            }
            app.slides(slides::DEFAULT_SIZE, ends_here)?
        } else {
            let (text, extent) = branch_text(&self.simulation, file_name::title(&name))
                .map_err(|error| error.to_string())?;
            self.ui.saved_extent = Some(extent);
            text
        };
        let overwrite = self.ui.is_overwrite_confirmed(&name);
        self.ui.hand_in = None;
        self.send_loop_request(LoopRequest::Save { name, text, over: overwrite });
        Ok(())
    }

    /// Reports the result of a save. On failure, reopens the prompt.
    pub fn saved(&mut self, name: &str, result: Result<(), ExportError>) {
        let lacks_rest = self.lacks_rest_of_open_file(name);
        if result.is_err() && name.ends_with(PLAY_EXTENSION) {
            self.ui.saved_extent = None;
        }
        match result {
            Ok(()) if name.ends_with(PLAY_EXTENSION) => {
                for run in self.earlier_runs.iter_mut().chain(&mut self.left_runs) {
                    if run.ui.saved_as.as_deref() == Some(name) {
                        // Its file has just been overwritten.
                        run.ui.saved_extent = None;
                    }
                }
                self.ui.saved_as = Some(name.to_owned());
                if let Some(hand_in) = self.ui.hand_in.take() {
                    hand_in::report(self, name, &hand_in);
                    // A hand-in holds only the student's own steps, not the whole run.
                    self.ui.saved_at = None;
                    self.ui.saved_extent = None;
                } else {
                    self.ui.say(self.saved_play_text(name));
                    self.ui.saved_at = Some(self.simulation.end_of_path_ahead());
                }
            }
            Ok(()) => self.ui.say(format!("saved as {name}")),
            Err(ExportError::Exists) if lacks_rest => {
                self.ask_to_overwrite(
                    name,
                    "already exists, and this run lacks the rest of the open play",
                );
            }
            Err(ExportError::Exists) => self.ask_to_overwrite(name, "already exists"),
            Err(ExportError::Failed(error)) => {
                let hand_in = self.ui.hand_in.take();
                self.open_save_prompt(hand_in.as_ref().map_or(name, PendingHandIn::input))
                    .fail(format!("cannot write {name}: {error}; you can type another path"));
            }
        }
    }

    /// Whether the play that is being saved leaves out steps of the open one.
    fn lacks_rest_of_open_file(&self, name: &str) -> bool {
        let has_left_replay = self.simulation.saved_run().is_some_and(|run| run.is_cut_short());
        let omission = self.ui.saved_extent.and_then(|extent| extent.omission);
        name.ends_with(PLAY_EXTENSION)
            && (has_left_replay || omission == Some(Omission::RestOfOwnPlay))
    }

    /// Reopens the prompt to ask for confirmation. `objection` follows the file's name in the message.
    pub(crate) fn ask_to_overwrite(&mut self, name: &str, objection: &str) {
        let (prompt, whose) = match self.ui.hand_in.take() {
            Some(hand_in) if !is_file_name(hand_in.input()) => (self.open_save_prompt(""), "your"),
            _ => (self.open_save_prompt(&next_name(name)), "its"),
        };
        prompt.may_write_over = Some(name.to_owned());
        prompt.fail(format!("{name} {objection}: type {whose} name again to overwrite it"));
    }

    fn open_save_prompt(&mut self, text: &str) -> &mut Prompt {
        let kind = if hand_in::is_expected(self) { PromptKind::Student } else { PromptKind::Save };
        prompt::open(self, kind, text)
    }

    /// The status line after a run has been saved as a play.
    fn saved_play_text(&self, name: &str) -> String {
        if self.simulation.play().is_some_and(|(open, _)| is_hand_out(&open.play)) {
            return format!("saved {name}, but it is not a hand-in: press n to reach the task");
        }
        let extent = self.ui.saved_extent;
        let in_browser = self.ui.preferences.in_browser;
        let summary = match extent.and_then(|extent| extent.omission) {
            Some(Omission::Everything) => {
                return format!("saved {name}, but this branch is empty: B lists the others");
            }
            Some(Omission::UndoneSteps) => {
                "saved the rest of the play, not the steps that you undid".to_owned()
            }
            Some(Omission::RestOfOwnPlay | Omission::RestOfBuiltInPlay) => {
                "saved without the part of the play that has not run yet".to_owned()
            }
            Some(Omission::OtherBranches) if !in_browser => "saved this branch".to_owned(),
            Some(Omission::OtherBranches) => format!("saved this branch as {name}"),
            None => format!("saved as {name}"),
        };
        match extent.and_then(|extent| extent.next_line) {
            _ if in_browser => format!("{summary}; to open it, drop it on this page"),
            Some(line) => format!("{summary}: {}", open_at_line(name, line)),
            None => format!("{summary}: {}", open_at_end(name)),
        }
    }
}

/// Whether the play is an exercise without its solution, as students get it.
fn is_hand_out(play: &Play) -> bool {
    let first_task = (0..play.statements.len()).find_map(|index| task(&play.statements, index));
    first_task.is_some_and(|task| task.solution.is_empty())
}
