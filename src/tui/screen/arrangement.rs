//! Chooses the layout for what a view shows, and measures the lists in it.

use super::reading_column;
use crate::tui::cluster_panes::{members, now};
use crate::tui::state::layout::{self, Band, Layout, ReadingKind, ReadingSpace, SizeClass};
use crate::tui::state::{DiagramChoice, Pane};
use crate::tui::toolkit::pen::cells;
use crate::tui::view_model::View;

/// The height that the Answers pane keeps, including its heading, even if some logs are then out of view.
const ANSWERS_HEIGHT_MIN: u16 = 5;
/// Blank lines separate the logs if that leaves this height for the Answers pane.
const ANSWERS_HEIGHT_AMPLE: u16 = 23;

/// The height at which the rule list shows the features and the basic rules without scrolling.
const RULES_HEIGHT_MIN: u16 = 22;

impl View<'_> {
    pub fn arrange(&self, (width, height): (u16, u16)) -> Layout {
        // A text's height depends on its width, so the layout is computed twice.
        const UNMEASURED_TEXT: ReadingSpace = ReadingSpace::Text(0);
        let overlay_space = match self.ui.top_pane() {
            None if self.playing_as.is_some() => ReadingSpace::Column,
            None if self.shows_welcome() => ReadingSpace::Welcome,
            None if members::sheet(self).is_some() => UNMEASURED_TEXT,
            None => ReadingSpace::Nothing,
            Some(Pane::Help | Pane::Answers | Pane::Lessons) => ReadingSpace::Screen,
            Some(Pane::Text) if self.hides_answers => ReadingSpace::Column,
            Some(Pane::Text | Pane::Alarm) => UNMEASURED_TEXT,
            Some(_) => ReadingSpace::Column,
        };
        let has_text = overlay_space == UNMEASURED_TEXT;
        // An overlay must be visible, so it suspends the zoom.
        let is_zoomed = self.ui.display.is_zoomed() && self.ui.pane_in_use().is_fixed();
        let mut needs = layout::LayoutNeeds {
            servers: self.server_rows(),
            reading: overlay_space,
            zoom: if is_zoomed { Some(self.ui.selection.focused_pane()) } else { None },
            stores: self.ui.display.shows_stores(),
            diagram: self.diagram(),
            has_request: self.frame.log_space().has_requests || !self.recent_requests().is_empty(),
            reading_kind: self.reading_kind(),
            band: self.band(),
        };
        let mut layout = Layout::of((width, height), &needs);
        let is_cramped = layout.reading_area.is_some_and(|area| area.height < RULES_HEIGHT_MIN);
        if self.ui.top_pane() == Some(Pane::Rules) && is_cramped {
            needs.reading = ReadingSpace::Screen;
            layout = Layout::of((width, height), &needs);
        }
        if self.ui.shown_answers().is_some() {
            self.place_logs_above_answers(&mut layout);
        }
        if has_text && let Some(area) = layout.reading_area {
            needs.reading = ReadingSpace::Text(reading_column::height(self, area.width));
            layout = Layout::of((width, height), &needs);
        }
        let has_situation = overlay_space == ReadingSpace::Nothing && now::is_wanted(self);
        // The Now pane keeps its size while a selected message hides the last step's report.
        let keeps_size = has_situation && self.ui.stepping.last_step(None).is_some();
        let shows_rpc = self.stepped_rpc().is_some() || keeps_size;
        if needs.band == Band::Wanted && (shows_rpc || self.needs_list_beside_ring(&layout)) {
            needs.band = Band::Yielding;
            layout = Layout::of((width, height), &needs);
        }
        if shows_rpc && !is_zoomed {
            self.place_rpc(&mut layout, &needs);
        } else if has_situation && !is_zoomed {
            // The list takes the area of an RPC's report, so that the Why pane stays still when a message is dropped.
            if self.ui.delivery.receiver().is_none() && self.needs_list_beside_ring(&layout) {
                layout.make_room_for_rpc();
            }
            if layout.place(Pane::Now).is_none() {
                layout.make_room_for_now(now::height(layout.completions.width));
            }
        }
        layout
    }

    fn band(&self) -> Band {
        // A play's questions need the band's rows, and in a role play only one store is known.
        if self.shows().has_own_pages || self.playing_as.is_some() {
            Band::Unwanted
        } else if self.ui.top_pane() == Some(Pane::Alarm) {
            Band::Yielding
        } else {
            Band::Wanted
        }
    }

    fn reading_kind(&self) -> ReadingKind {
        let is_in_play = self.simulation.narrator().has_pages();
        match self.ui.top_pane() {
            Some(Pane::Invariants | Pane::Rules) => ReadingKind::LongList,
            Some(Pane::Text | Pane::Alarm | Pane::Be) if is_in_play => ReadingKind::Page,
            None if is_in_play && self.playing_as.is_some() => ReadingKind::Page,
            _ => ReadingKind::Other,
        }
    }

    /// Makes room for an RPC's report. A text keeps all its lines, and a diagram stays if the user asked for it.
    fn place_rpc(&self, layout: &mut Layout, needs: &layout::LayoutNeeds) {
        let mut with_rpc = layout.clone();
        let is_diagram_optional = self.ui.display.diagram() == DiagramChoice::Automatic
            && layout.class == SizeClass::Wide;
        if is_diagram_optional && layout.is_tight_for_rpc() {
            let size = (layout.area.width, layout.area.height);
            with_rpc = Layout::of(size, &layout::LayoutNeeds { diagram: None, ..*needs });
        }
        if let ReadingSpace::Text(height) = needs.reading
            && with_rpc.is_tight_for_rpc()
        {
            // Drop the text's blank first line to gain a row.
            with_rpc.shrink_text(height.saturating_sub(1));
        }
        with_rpc.make_room_for_rpc();
        if with_rpc.place(Pane::Now).is_some() {
            *layout = with_rpc;
        }
    }

    fn place_logs_above_answers(&self, layout: &mut Layout) {
        let Some(body) = layout.reading_area else { return };
        let area = if self.ui.display.presents() { body.union(layout.header) } else { body };
        // The heading and the indexes come above the logs.
        let height = |lines_per_log: u16| 2 + cells(self.cluster.node_count()) * lines_per_log;
        let heights = (2..=layout.class.lines_per_server_max()).map(height);
        let ample = heights.filter(|height| height + ANSWERS_HEIGHT_AMPLE <= area.height).max();
        let wanted = ample.unwrap_or(height(1));
        let (logs, answers) = layout::split_top(area, wanted.min(area.height - ANSWERS_HEIGHT_MIN));
        layout.add_pane(Pane::Logs, logs);
        layout.reading_area = Some(answers);
        layout.completions = answers;
    }
}
