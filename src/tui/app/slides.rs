//! Exports a play or a run as slides: the presenter view's frame for each page, in one HTML file.

use crate::raft::text::visible;
use crate::session::Simulation;
use crate::session::slide_show::{self, SlideKind, SlidesError};
use crate::tui::screen::presenter;
use crate::tui::state::{App, Medium, SlidePage};
use crate::tui::toolkit::deck::Deck;
use crate::tui::toolkit::svg::DefaultColors;
use ratatui::buffer::Buffer;

pub(super) const DEFAULT_SIZE: (u16, u16) = (80, 24);
/// A slide is not enlarged beyond this many lines. No one could read it.
const HEIGHT_MAX: u16 = 200;
/// An enlarged slide gains this many columns with each line, so that it keeps its shape.
const COLUMNS_PER_LINE: u16 = 3;

impl App {
    /// Returns the slides of the open play or saved run as HTML. If none is open, or `ends_here` is set, the slides show
    /// the run up to this moment. The error is a sentence for the user.
    #[doc(hidden)]
    pub fn slides(&self, size: (u16, u16), ends_here: bool) -> Result<String, String> {
        let start = if ends_here {
            slide_show::start_of_run(self.simulation.clone())
        } else {
            slide_show::start(&self.simulation)
        };
        let html = start.and_then(|start| self.draw_slides(start, size));
        html.map_err(|error| error.to_string())
    }

    fn draw_slides(&self, start: Simulation, size: (u16, u16)) -> Result<String, SlidesError> {
        let count = slide_show::count(&start)?;
        let title = presenter::slide::title(&start);
        let mut app = Self::new(start);
        app.ui.preferences.theme = self.ui.preferences.theme;
        app.ui.presents = true;
        app.ui.clear_status();
        app.pending_logs = None;

        let mut deck = Deck::new(DefaultColors::of(app.ui.preferences.theme.palette));
        let mut kind = SlideKind::Title;
        for number in 1..=count {
            app.ui.medium = Medium::Slide(SlidePage { number, count, kind: kind.clone() });
            if kind == SlideKind::Ending {
                app.ui.show_stores(true);
            }
            let (frame, text) = app.draw_slide(size).ok_or(SlidesError::TextTooLong(number))?;
            deck.push(frame, &text);
            let Some(next) = slide_show::advance(&mut app.simulation, &kind)? else { break };
            kind = next;
        }
        Ok(deck.into_html(&visible(&title)))
    }

    /// Returns the frame and its text. A slide cannot scroll, so it gets more cells until its text fits. The browser
    /// scales it down again.
    fn draw_slide(&mut self, (mut width, mut height): (u16, u16)) -> Option<(Buffer, String)> {
        loop {
            let layout = self.lay_out_frame(width, height);
            let slide = presenter::slide::draw(&self.view(), &layout);
            if slide.is_some() || height >= HEIGHT_MAX {
                return slide;
            }
            width = width.saturating_add(COLUMNS_PER_LINE);
            height += 1;
        }
    }
}
