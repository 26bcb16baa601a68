//! Places a view's picture. It lends [`fit`] what only the view knows: how to shorten users' texts so that they differ,
//! and where messages are between two ticks.

use crate::tui::toolkit::picture::fit::{self, Drawing, RequestWords};
use crate::tui::toolkit::picture::placed::Placed;
use crate::tui::toolkit::picture::{ClientRequest, Content, Message, Picture, Source, Transit};
use crate::tui::view_model::entry_text::content_text;
use crate::tui::view_model::{View, request_status, words};
use ratatui::layout::Rect;

impl View<'_> {
    pub fn place_rows(&self, picture: &Picture<'_>, area: Rect) -> Placed {
        self.with_drawing(picture, |drawing| fit::rows(drawing, area))
    }

    pub fn place_ring(&self, picture: &Picture<'_>, area: Rect) -> Option<Placed> {
        self.with_drawing(picture, |drawing| fit::ring(drawing, area))
    }

    pub fn place_client_line(&self, picture: &Picture<'_>, area: Rect) -> Placed {
        fit::client_line(picture, &|request, width| self.request_words(request, width), area)
    }

    fn with_drawing<T>(&self, picture: &Picture<'_>, place: impl FnOnce(Drawing<'_>) -> T) -> T {
        place(Drawing {
            picture,
            theme: self.theme,
            command: &|content: &Content<'_>, width| content_text(content, self.shortener(), width),
            progress: &|message: &Message| self.progress(message),
            focus: self.focus_index(),
            rows_min: if picture.source == Source::Run { self.server_rows() } else { 0 },
        })
    }

    fn progress(&self, message: &Message) -> f64 {
        let resting = message.transit.progress(self.cluster.now(), self.clock.elapsed);
        match self.glide {
            Some((glide, now)) if matches!(message.transit, Transit::Moving { .. }) => {
                glide.progress(now, message.number, resting)
            }
            _ => resting,
        }
    }

    fn request_words(&self, request: &ClientRequest<'_>, width: u16) -> RequestWords {
        let text = words::request_in_brief(self, request.what, width)
            + &request_status::server_suffix(request.what, request.server);
        let mut records = self.simulation.requests().iter();
        let record = records.rfind(|record| record.id == request.id);
        let statuses = record.map(|it| request_status::wordings(self, it, request.state, width));
        RequestWords { request: text, statuses: statuses.unwrap_or_default() }
    }
}
