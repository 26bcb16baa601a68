//! The Messages pane: the [`list`] of the messages in flight or, after the key `<`, the [`inbox`] of one server.

pub(crate) mod inbox;
mod list;

use super::details;
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::Pane;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::Pen;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

pub const PANE: PaneRow = PaneRow {
    pane: Pane::Messages,
    name: "Messages",
    title,
    rows: list::extent,
    draw,
    hit: |view, area, position| {
        list::hit(view, area, position).filter(|_| is_listed(view)).map(Target::Row)
    },
    keys_at: |view, layout, position| {
        let key = inbox::list_key(
            view,
            view.ui.delivery.receiver()?,
            layout.inner(Pane::Messages),
            position,
        )?;
        Some(vec![key])
    },
    // The list scrolls up and down only.
    go: |ui, motion, _, extent| !motion.is_sideways() && ui.scroll(motion, extent),
    stays_at_questions: true,
    details: details::message,
    why: |view| Subject::Question(question_about_selection(view)),
    event: sending_event,
    ..PANE_DEFAULTS
};

/// Whether the layout should have the pane.
pub(crate) fn is_wanted(view: &View<'_>) -> bool {
    view.ui.delivery.receiver().is_some() || view.is_in_message_list()
}

/// A running clock would change the list too fast to select from.
fn is_listed(view: &View<'_>) -> bool {
    !view.ui.clock.is_running() && view.message_count() > 0 && view.shows().viewpoint.is_none()
}

/// A message's row in the list, which has those in flight and then the lost ones.
pub(super) fn row_of(view: &View<'_>, message: MessageNumber) -> Option<usize> {
    let in_flight = view.cluster.flights_by_arrival(0).map(|flight| flight.number);
    let lost = view.simulation.feed().lost().map(|lost| lost.number);
    in_flight.chain(lost).position(|number| number == message)
}

fn title(view: &View<'_>, _width: u16) -> Heading {
    let count = view.message_count();
    let counter = match view.ui.delivery.receiver() {
        Some(receiver) => format!("to {receiver}"),
        None if is_listed(view) => {
            format!("{} of {count}", view.ui.pane_cursor(Pane::Messages, count) + 1)
        }
        None => String::new(),
    };
    Heading::counting(view.theme, counter)
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    if let Some(receiver) = view.ui.delivery.receiver() {
        inbox::draw_list(view, receiver, area, buffer);
    } else if is_listed(view) {
        list::draw(view, area, buffer);
    } else {
        let text = match view.shows().placeholder() {
            Some(text) if view.shows().viewpoint.is_some() => text,
            _ if view.ui.clock.is_running() => "pause to list them",
            _ => "none in flight",
        };
        Pen::on(buffer, area, 0, view.theme).skip(1).text(text, view.theme.label());
    }
}

fn question_about_selection(view: &View<'_>) -> WhyQuestion {
    if let Some(flight) = view.selected_message() {
        WhyQuestion::UnderWay(flight.number)
    } else if let Some(lost) = view.selected_loss() {
        WhyQuestion::UnderWay(lost.number)
    } else if let Some(record) = view.focused_answer() {
        WhyQuestion::NotAnswered(record.id)
    } else {
        WhyQuestion::Nothing
    }
}

/// The event that put the selected message in flight.
fn sending_event(view: &View<'_>) -> Option<ClusterEvent> {
    let selected = view.selected_message()?.number;
    view.simulation.explainer().newest_event(&|event| match event.fact {
        Fact::Sent { number, .. } | Fact::Copied { number, .. } => number == selected,
        _ => false,
    })
}
