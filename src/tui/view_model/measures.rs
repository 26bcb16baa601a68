//! Measurements that depend on the layout, for code below [`crate::tui::screen`].

use super::View;
use crate::tui::state::Pane;
use crate::tui::state::layout::{Layout, below_heading};
use crate::tui::toolkit::scroll::Extent;

const PRESENTER_WIDTH_MIN: u16 = 60;
/// In the presenter view, the least height of the text.
const PRESENTER_BOTTOM_HEIGHT_MIN: u16 = 9;

impl View<'_> {
    /// How many rows the servers take. That includes the servers that an open play will add, so that panes do not move.
    pub(crate) fn server_rows(&self) -> usize {
        self.cluster.node_count().max(self.frame.play_needs().server_count)
    }

    /// The extent of a pane's list. Empty if the pane is not visible.
    pub fn pane_extent(&self, pane: Pane, layout: &Layout) -> Extent {
        let area = if pane.is_fixed() {
            Some(layout.inner(pane))
        } else {
            layout.reading_area.map(below_heading)
        };
        area.map(|area| self.row(pane).extent(self, area)).unwrap_or_default()
    }

    /// Whether the presenter view is showing: it is on, it fits, and nothing but a text, an alarm or the Answers pane is open.
    pub(crate) fn shows_presenter(&self, layout: &Layout) -> bool {
        let ui = self.ui;
        let has_no_overlay_but_text =
            matches!(ui.top_pane(), None | Some(Pane::Text | Pane::Alarm));

        self.shows_only_logs()
            || (ui.display.presents() && ui.shown_answers().is_some())
            || (ui.display.presents() && has_no_overlay_but_text && self.presenter_fits(layout))
    }

    /// Whether the screen is large enough for the presenter view.
    pub(crate) fn presenter_fits(&self, layout: &Layout) -> bool {
        // The status line and the headings come above the servers.
        let height_min = 2 + self.server_rows() + usize::from(PRESENTER_BOTTOM_HEIGHT_MIN);
        layout.area.width >= PRESENTER_WIDTH_MIN && usize::from(layout.area.height) >= height_min
    }
}
