//! Exports a play or a run as slides: the presenter view's frame for each page, in one HTML file.

use crate::raft::text::visible;
use crate::session::slide_show::{SlideKind, SlideShow, SlidesError};
use crate::tui::screen::presenter;
use crate::tui::state::{App, Medium, SlidePage};
use crate::tui::toolkit::deck::{Deck, Slide};
use crate::tui::toolkit::svg::DefaultColors;
use ratatui::buffer::Cell;
use std::mem::swap;

pub(super) const DEFAULT_SIZE: (u16, u16) = (80, 24);
/// A slide is not enlarged beyond this many lines. No one could read it.
const HEIGHT_MAX: u16 = 200;
/// An enlarged slide gains this many columns with each line, so that it keeps its shape.
const COLUMNS_PER_LINE: u16 = 3;
const HOW_TO_TURN: &str = "Turn the slides with the arrow keys, a click or a swipe.";

impl App {
    /// Returns the slides of the open play or saved run as HTML. If none is open, or `ends_here` is set, the slides show
    /// the run up to this moment. The error is a sentence for the user.
    pub(crate) fn slides(&self, size: (u16, u16), ends_here: bool) -> Result<String, String> {
        let show = if ends_here {
            SlideShow::of_run(self.simulation.clone())
        } else {
            SlideShow::of_play(&self.simulation)
        };
        show.and_then(|show| self.draw_slides(&show, size)).map_err(|error| error.to_string())
    }

    fn draw_slides(&self, show: &SlideShow, size: (u16, u16)) -> Result<String, SlidesError> {
        let theme = self.ui.preferences.theme;
        let mut app = Self::new(show.start.clone());
        app.ui.preferences.theme = theme;
        app.ui.presents = true;
        app.ui.clear_status();
        app.pending_logs = None;
        let mut title_app = app.clone();

        let mut deck = Deck::new(DefaultColors::of(theme.palette));
        let mut drawn_text = String::new();
        show.for_each_slide(|simulation, kind, counter| {
            if kind == SlideKind::Ending {
                app.ui.show_stores(true);
            }
            let too_long = SlidesError::TextTooLong(counter.0.clone());
            swap(&mut app.simulation, simulation);
            let slide = app.draw_slide(SlidePage { counter: Some(counter), kind }, size);
            swap(&mut app.simulation, simulation);
            let slide = slide.ok_or(too_long)?;
            drawn_text.extend(slide.frame.content.iter().map(Cell::symbol));
            deck.push(slide);
            Ok(())
        })?;

        // The title comes last, because it explains the signs on the other slides.
        let mut paragraphs = Vec::from_iter(show.omission.clone());
        paragraphs.extend([HOW_TO_TURN.to_owned(), presenter::legend::of(&drawn_text, &theme)]);
        let page = SlidePage { counter: None, kind: SlideKind::Title(paragraphs) };
        let title = title_app.draw_slide(page, size).ok_or(SlidesError::TextTooLong("0".into()))?;
        Ok(deck.into_html(title, &visible(&presenter::slide::title(&show.start))))
    }

    /// A slide cannot scroll, so it gets more cells until its text fits. The browser scales it down again.
    fn draw_slide(
        &mut self,
        page: SlidePage,
        (mut width, mut height): (u16, u16),
    ) -> Option<Slide> {
        self.ui.medium = Medium::Slide(page);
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
