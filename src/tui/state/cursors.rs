//! The cursor and the scroll position of each pane.

use super::Pane;
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::ClusterView;
use crate::tui::toolkit::scroll::Scroll;
use strum::EnumCount;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Cursors {
    /// Each pane's scroll state, in the order of [`Pane`]. The Logs pane scrolls horizontally.
    scrolls: [Scroll; Pane::COUNT],
    message_anchor: Option<MessageAnchor>,
}

/// The message that the Network pane's cursor was last seen on, and its row then.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct MessageAnchor {
    number: MessageNumber,
    row: usize,
}

impl Cursors {
    pub(super) fn scroll(&self, pane: Pane) -> Scroll {
        self.scrolls[pane as usize]
    }

    pub(super) fn scroll_mut(&mut self, pane: Pane) -> &mut Scroll {
        &mut self.scrolls[pane as usize]
    }

    /// Keeps the Network pane's cursor on its message when the list is reordered. If the message is no longer in flight,
    /// the cursor stays on its row, so that a repeated key works through the list.
    pub(crate) fn track_message(&mut self, cluster: ClusterView<'_>, focus: Pane) {
        let anchor = self.message_anchor.take();
        if focus != Pane::Network {
            return;
        }
        let cursor = &mut self.scroll_mut(Pane::Network).cursor;
        // If the rows differ, the user has chosen another message.
        if let Some(anchor) = anchor.filter(|anchor| anchor.row == *cursor)
            && cluster.message_in_flight(anchor.number).is_some()
            && let Some(row) =
                cluster.flights_by_arrival(0).position(|it| it.number == anchor.number)
        {
            *cursor = row;
        }
        let row = *cursor;
        let selected = cluster.flights_by_arrival(row).next();
        self.message_anchor = selected.map(|flight| MessageAnchor { number: flight.number, row });
    }
}
