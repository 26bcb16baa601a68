//! Decides where the list of messages goes, so that it never hides the ring on which the chosen message is drawn.
//!
//! A large Network pane has the list below its ring. Otherwise the list covers a part of the column beside that pane.
//! In the presenter view, it is in the lower right corner. While the user chooses a sender, the list of senders takes its place.

use super::View;
use super::rpc_lines::fitting_rpc_lines;
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::cluster::ClusterView;
use crate::tui::state::layout::{Layout, RPC_HEIGHT_MIN, split_top};
use crate::tui::state::{ElectionAreas, Pane, Scene};
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::scroll::Extent;
use ratatui::layout::{Rect, Size};

/// The rows that the ring keeps above the list of messages.
const RING_HEIGHT_AMPLE: u16 = 11;
/// The rows that the ring keeps above the list of senders, which is short and closes at the next key.
const RING_HEIGHT_MIN: u16 = 7;
/// The list's heading and its selected row.
const LIST_HEIGHT_MIN: u16 = 2;

/// The servers that have a message in flight to `receiver`.
pub(crate) fn senders(cluster: ClusterView<'_>, receiver: NodeId) -> NodeSet {
    let envelopes = cluster.messages_in_flight().map(|flight| &flight.envelope);
    envelopes.filter(|envelope| envelope.to == receiver).map(|envelope| envelope.from).collect()
}

impl View<'_> {
    /// There is no list while the clock runs, because it would change too fast to select from.
    fn has_message_list(&self) -> bool {
        self.ui.delivery.receiver().is_some()
            || (self.is_in_message_list()
                && !self.ui.clock.is_running()
                && self.message_count() > 0)
    }

    /// The rows that the list takes from a Network pane of this inner height. Zero if the ring needs them.
    pub(crate) fn list_height_below_ring(&self, pane_height: u16) -> u16 {
        if !self.has_message_list() || self.frame.scene().is_some() {
            return 0;
        }
        let (height, ring_height_min) = match self.ui.delivery.receiver() {
            // A blank row comes above the senders.
            Some(receiver) => (cells(senders(self.cluster, receiver).len() + 1), RING_HEIGHT_MIN),
            // The zoomed pane has no column beside it.
            None if self.ui.display.is_zoomed() => (pane_height / 2, 0),
            None => (pane_height / 2, RING_HEIGHT_AMPLE),
        };
        if height + ring_height_min <= pane_height { height } else { 0 }
    }

    /// Whether there is a list that does not fit into the Network pane.
    pub(crate) fn needs_list_beside_ring(&self, layout: &Layout) -> bool {
        self.has_message_list()
            && matches!(self.top_pane(), None | Some(Pane::Text))
            && layout.place(Pane::Network).is_some()
            && self.list_height_below_ring(layout.inner(Pane::Network).height) == 0
            && !self.shows_presenter(layout)
    }

    /// The area that the list covers beside the Network pane, including its heading. It leaves the Why pane and the last
    /// step's report in view if it can, and never covers a text.
    pub(crate) fn list_beside_ring(&self, layout: &Layout) -> Option<Rect> {
        if let Some(scene) = self.frame.scene() {
            // The list is in the same corner in every scene. Below logs, it leaves more room for the text.
            let text = ElectionAreas::of(layout).text;
            let height = text.height / if scene == Scene::Election { 2 } else { 3 };
            let has_list = self.has_message_list() && !self.ui.prompt.is_open();
            return has_list.then(|| split_top(text, text.height - height).1);
        }
        if !self.needs_list_beside_ring(layout) {
            return None;
        }
        let area_of = |pane| layout.place(pane).map(|placed| placed.area);
        let Some(why) = area_of(Pane::Why) else {
            let store = area_of(Pane::Store).filter(|_| self.ui.display.shows_stores());
            return store.or_else(|| area_of(self.diagram()?));
        };
        let Some(now) = area_of(Pane::Now) else { return Some(why) };
        if self.ui.delivery.receiver().is_some() || now.height < RPC_HEIGHT_MIN {
            return Some(now.union(why));
        }
        let Some(report) = self.stepped_rpc() else { return Some(now) };
        // The report has a heading above it, and a margin at its left.
        let size = Size::new(now.width - 1, now.height - 1 - LIST_HEIGHT_MIN);
        let report_height = cells(fitting_rpc_lines(report, self.theme, size).len());
        let (_, list) = split_top(now, 1 + report_height);
        Some(list)
    }

    /// The extent of the list in this area. If it is too long, its last row shows how many more there are.
    pub(crate) fn message_list_extent(&self, list: Rect) -> Extent {
        let count = self.message_count();
        let height = usize::from(list.height);
        let page = if count > height { height.saturating_sub(1) } else { height };
        Extent { count, page: page.max(1) }
    }
}
