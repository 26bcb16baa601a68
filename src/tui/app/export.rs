//! Draws the files that show a run: pictures, recordings and slides.

use super::recording::{cast, frames_so_far, picture};
use super::slides;
use crate::raft::ids::Index;
use crate::session::given_state;
use crate::session::simulation::RunAhead;
use crate::tui::cluster_panes::logs::slide;
use crate::tui::parsers::file_name::{
    LOGS_PICTURE_EXTENSION, PICTURE_EXTENSION, RECORDING_EXTENSION,
};
use crate::tui::state::App;
use crate::tui::toolkit::svg::{DefaultColors, svg};
use crate::tui::toolkit::theme::{Palette, Theme};
use crate::tui::view_model::picture::of_given_logs;

impl App {
    /// Draws the logs of this moment as an SVG picture for a slide.
    pub(crate) fn into_slide(mut self, palette: Palette) -> String {
        self.preferences.theme.palette = palette;
        let view = self.view();
        let picture = match given_state::own_logs(&self.simulation) {
            Some(logs) => of_given_logs(logs, Index(logs.assumed_entries)),
            None => view.picture(slide::SCOPE),
        };
        slide::of(&picture, view.shortener()).to_svg(DefaultColors::of(palette))
    }

    /// A copy of the window to draw a file from.
    fn copy_for_export(&self) -> Self {
        let mut app = self.clone();
        app.ui.prompt.close();
        app.ui.status.clear();
        // Ignore this terminal's limits, because the file will be viewed elsewhere.
        let is_ascii = false;
        app.preferences.theme = Theme::new(self.preferences.theme.palette, is_ascii);
        app.preferences.set_background_color(None);
        app
    }

    /// Renders this moment as a picture, or the run as a recording, if the name has that extension.
    pub(crate) fn render_for_extension(&self, name: &str) -> Option<String> {
        let size = self.frame.size();
        let palette = self.preferences.theme.palette;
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

    /// Renders the open play or the branch up to `end` as slides. The error is a sentence for the user.
    pub(crate) fn render_slides(&self, end: RunAhead) -> Result<String, String> {
        let ends_here = false;
        let mut app = self.copy_for_export();
        if let Some(at_end) = end.into_copy() {
            app.simulation = at_end;
        }
        slides::html(&app, slides::DEFAULT_SIZE, ends_here)
    }
}
