//! Places and paints all parts of a view's picture on one screen.

use granary::tui::toolkit::picture::placed::Placed;
use granary::tui::toolkit::picture::{Picture, fit, paint};
use granary::tui::toolkit::theme::Theme;
use granary::tui::view_model::View;
use granary::tui::view_model::picture::Scope;
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};

/// The lines that the ring keeps, unless the rows need them.
const LOWER_LINES: u16 = 9;

pub struct Sketch<'a> {
    pub picture: Picture<'a>,
    pub area: Rect,
    pub status: Placed,
    pub rows: Placed,
    pub client: Placed,
    pub ring: Option<Placed>,
}

impl<'a> Sketch<'a> {
    pub fn of(view: &View<'a>, (width, height): (u16, u16), theme: &Theme) -> Self {
        use Constraint::{Fill, Length};
        let picture = view.picture(Scope::ROWS);
        let count = picture.rows.len();
        let wanted = height.saturating_sub(2 + LOWER_LINES.max(height * 2 / 5));
        let rows_height =
            wanted.clamp(fit::rows_height(count, 1), fit::rows_height(count, fit::PITCH_MAX) + 1);
        let area = Rect::new(0, 0, width, height);
        let [status, rows, client, lower] =
            Layout::vertical([Length(1), Length(rows_height), Length(1), Fill(1)]).areas(area);
        let rows = view.place_rows(&picture, rows);

        Self {
            area,
            status: fit::status_line(&picture, &rows, theme, status),
            client: view.place_client_line(&picture, client),
            ring: view.place_ring(&picture, lower),
            rows,

            picture,
        }
    }

    pub fn parts(&self) -> impl Iterator<Item = &Placed> {
        [&self.status, &self.rows, &self.client].into_iter().chain(&self.ring)
    }

    pub fn text(&self, theme: &Theme) -> String {
        crate::support::window::frame_text::text(&self.painted(theme))
    }

    pub fn painted(&self, theme: &Theme) -> Buffer {
        let mut buffer = Buffer::empty(self.area);
        for part in self.parts() {
            paint(part, theme, &mut buffer);
        }
        buffer
    }
}
