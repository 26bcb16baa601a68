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

/// Returns the slides of the open play or saved run as HTML. If none is open, or `ends_here` is set, the slides show
/// the run up to this moment. The error is a sentence for the user.
pub(crate) fn html(window: &App, size: (u16, u16), ends_here: bool) -> Result<String, String> {
    let show = if ends_here {
        SlideShow::of_run(window.simulation.clone())
    } else {
        SlideShow::of_play(&window.simulation)
    };
    show.and_then(|show| draw_slides(window, &show, size)).map_err(|error| error.to_string())
}

fn draw_slides(window: &App, show: &SlideShow, size: (u16, u16)) -> Result<String, SlidesError> {
    let theme = window.preferences.theme;
    let mut app = App::new(show.start.clone());
    app.preferences.theme = theme;
    app.ui.display.set_presenting(true);
    app.ui.status.clear();
    app.ui.what_if.cancel_analysis();
    let mut title_app = app.clone();

    let mut deck = Deck::new(DefaultColors::of(theme.palette));
    let mut drawn_text = String::new();
    show.for_each_slide(|simulation, kind, counter| {
        if kind == SlideKind::Ending {
            app.ui.show_stores(true);
        }
        let too_long = SlidesError::TextTooLong(counter.number.clone());
        swap(&mut app.simulation, simulation);
        let slide = draw_slide(&mut app, SlidePage { counter: Some(counter), kind }, size);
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
    let title =
        draw_slide(&mut title_app, page, size).ok_or(SlidesError::TextTooLong("0".into()))?;
    Ok(deck.into_html(title, &visible(&presenter::slide::title(&show.start))))
}

/// A slide cannot scroll, so it gets more cells until its text fits. The browser scales it down again.
fn draw_slide(
    app: &mut App,
    page: SlidePage,
    (mut width, mut height): (u16, u16),
) -> Option<Slide> {
    app.ui.display.set_medium(Medium::Slide(page));
    loop {
        let layout = app.lay_out_frame(width, height);
        let slide = presenter::slide::draw(&app.view(), &layout);
        if slide.is_some() || height >= HEIGHT_MAX {
            return slide;
        }
        width = width.saturating_add(COLUMNS_PER_LINE);
        height += 1;
    }
}
