//! The cursor and the scroll position of each pane.

use super::Pane;
use crate::raft::ids::NodeId;
use crate::raft::transport::{InFlight, MessageNumber};
use crate::session::Simulation;
use crate::sim::cluster::event::Loss;
use crate::tui::toolkit::scroll::Scroll;
use strum::EnumCount;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Cursors {
    /// Each pane's scroll state, in the order of [`Pane`]. The Logs pane scrolls horizontally.
    scrolls: [Scroll; Pane::COUNT],
    /// How far the reading column is scrolled while no overlay is open, as in the welcome text.
    default_sheet: Scroll,
    message_anchor: Option<MessageAnchor>,
    /// The heading that the cursor of an open list has just skipped by going one row down.
    skipped_heading: Option<(Pane, usize)>,
}

/// The message that the Messages pane's cursor was last seen on, and its row then.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct MessageAnchor {
    number: MessageNumber,
    row: usize,
}

impl MessageAnchor {
    /// After the user has dropped a message of `server`, returns the row of that server's next message, or else of the
    /// dropped one. A repeated key therefore cannot drop another server's message.
    fn row_after_drop(self, simulation: &Simulation, server: NodeId) -> Option<usize> {
        let (position, dropped) =
            simulation.feed().lost().enumerate().find(|(_, lost)| lost.number == self.number)?;
        if dropped.why != Loss::Dropped || ![dropped.from, dropped.to].contains(&server) {
            return None;
        }
        let is_alike = |flight: &InFlight| {
            let envelope = &flight.envelope;
            server == if dropped.to == server { envelope.to } else { envelope.from }
        };
        let cluster = simulation.view();
        let below = cluster.flights_by_arrival(self.row).position(is_alike);
        let next = below.map(|offset| self.row + offset);
        let next = next.or_else(|| cluster.flights_by_arrival(0).position(is_alike));
        Some(next.unwrap_or(cluster.flight_count() + position))
    }
}

impl Cursors {
    pub(super) fn scroll(&self, pane: Pane) -> Scroll {
        self.scrolls[pane as usize]
    }

    pub(super) fn scroll_mut(&mut self, pane: Pane) -> &mut Scroll {
        &mut self.scrolls[pane as usize]
    }

    pub(crate) fn record_skipped_heading(&mut self, pane: Pane) {
        self.skipped_heading = Some((pane, self.scroll(pane).cursor));
    }

    /// Forgets the skipped heading, and returns its row if the cursor is still just below it.
    pub(crate) fn take_skipped_heading(&mut self, pane: Pane) -> Option<usize> {
        let (its_pane, row) = self.skipped_heading.take()?;
        (its_pane == pane && self.scroll(pane).cursor == row + 1).then_some(row)
    }

    pub(crate) fn default_sheet(&self) -> Scroll {
        self.default_sheet
    }

    pub(crate) fn default_sheet_mut(&mut self) -> &mut Scroll {
        &mut self.default_sheet
    }

    /// Keeps the Messages pane's cursor on its message when the list is reordered. If the message is no longer in flight,
    /// the cursor stays on its row, so that a repeated key works through the list. After a drop, it stays with `server`'s
    /// messages.
    pub(crate) fn track_message(&mut self, simulation: &Simulation, focus: Pane, server: NodeId) {
        let cluster = simulation.view();
        let anchor = self.message_anchor.take();
        if focus != Pane::Messages {
            return;
        }
        let cursor = &mut self.scroll_mut(Pane::Messages).cursor;
        // If the rows differ, the user has chosen another message.
        if let Some(anchor) = anchor.filter(|anchor| anchor.row == *cursor) {
            let row = if cluster.message_in_flight(anchor.number).is_some() {
                cluster.flights_by_arrival(0).position(|it| it.number == anchor.number)
            } else {
                anchor.row_after_drop(simulation, server)
            };
            *cursor = row.unwrap_or(*cursor);
        }
        let row = *cursor;
        let selected = cluster.flights_by_arrival(row).next();
        self.message_anchor = selected.map(|flight| MessageAnchor { number: flight.number, row });
    }
}
