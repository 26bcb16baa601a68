//! The Ring pane: the servers on a circle. It shows what the wires cannot, such as a cut between two followers.

use super::messages;
use crate::tui::state::Pane;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::Pen;
use crate::tui::toolkit::picture::paint;
use crate::tui::toolkit::picture::placed::Part;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Ring,
    name: "Ring",
    title,
    draw,
    hit,
    stays_at_questions: true,
    ..PANE_DEFAULTS
};

fn title(view: &View<'_>, _width: u16) -> Heading {
    Heading::counting(view.theme, if view.ui.display.presents() { "" } else { "v: Time" })
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    if let Some(ring) = view.place_ring(&view.window_picture(), area) {
        paint(&ring, view.theme, buffer);
    } else {
        Pen::on(buffer, area, 0, view.theme)
            .skip(1)
            .text("too small for a ring", view.theme.label());
    }
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    match view.place_ring(&view.window_picture(), area)?.part_at(position)? {
        Part::Name(server) | Part::Role(server) | Part::Term(server) => {
            Some(Target::Server(server))
        }
        Part::Message(number) => messages::row_of(view, number).map(Target::Message),
        _ => None,
    }
}
