//! Chooses the layout for what a view shows, and measures the lists in it.

use super::{presenter, reading_column};
use crate::session::Page;
use crate::tui::cluster_panes::{members, messages, now, time};
use crate::tui::state::layout::{
    self, Layout, LayoutNeeds, ReadingKind, ReadingSpace, SizeClass, StoreSpace,
};
use crate::tui::state::{DiagramChoice, Pane};
use crate::tui::toolkit::picture::fit::rows_height;
use crate::tui::view_model::View;

/// The height that the Answers pane keeps, including its heading, even if some logs are then out of view.
const ANSWERS_HEIGHT_MIN: u16 = 5;
/// Blank lines separate the logs if that leaves this height for the Answers pane.
const ANSWERS_HEIGHT_AMPLE: u16 = 23;

/// The height at which the rule list shows the features and the basic rules without scrolling.
const RULES_HEIGHT_MIN: u16 = 22;

/// The lines below the client's line that are enough for the summary and a few events.
const LOWER_HEIGHT_USUAL: u16 = 9;
/// Enough for any page of a lesson, or a step's report.
const LOWER_HEIGHT_TALL: u16 = 14;
/// In a narrower window, the newest event and its reason need more than the usual height.
const WIDTH_FOR_LOW_PANES: u16 = 80;

impl View<'_> {
    pub fn arrange(&self, (width, height): (u16, u16)) -> Layout {
        // A text's height depends on its width, so the layout is computed twice.
        const UNMEASURED_TEXT: ReadingSpace = ReadingSpace::Text(0);
        let mut overlay_space = match self.ui.top_pane() {
            None if self.playing_as.is_some() => ReadingSpace::Column,
            None if self.shows_welcome() => ReadingSpace::Welcome,
            None if members::sheet(self).is_some() => UNMEASURED_TEXT,
            None => ReadingSpace::Nothing,
            Some(Pane::Help | Pane::Answers | Pane::Lessons) => ReadingSpace::Screen,
            Some(Pane::Text) if self.hides_answers => ReadingSpace::Column,
            Some(Pane::Text | Pane::Alarm) => UNMEASURED_TEXT,
            Some(_) => ReadingSpace::Column,
        };
        // An overlay must be visible, so it suspends the zoom.
        let is_zoomed = self.ui.display.is_zoomed() && self.ui.pane_in_use().is_fixed();
        let mut needs = LayoutNeeds {
            servers: self.server_rows(),
            reading: overlay_space,
            zoom: if is_zoomed { Some(self.ui.selection.focused_pane()) } else { None },
            store: self.store_space(),
            diagram: self.diagram(),
            is_diagram_chosen: self.ui.display.diagram().chosen().is_some(),
            extra_lanes: time::extra_height(self),
            has_message_list: messages::is_wanted(self),
            reading_kind: self.reading_kind(),
            lower_height: if width < WIDTH_FOR_LOW_PANES || self.needs_tall_panes(overlay_space) {
                LOWER_HEIGHT_TALL
            } else {
                LOWER_HEIGHT_USUAL
            },
        };
        let has_members_box = self.ui.top_pane().is_none() && overlay_space == UNMEASURED_TEXT;
        if has_members_box && time_replaces_members((width, height), needs) {
            overlay_space = ReadingSpace::Nothing;
            needs.reading = overlay_space;
        }
        let has_text = overlay_space == UNMEASURED_TEXT;
        let mut layout = Layout::of((width, height), &needs);
        if self.shows_presenter(&layout) && self.ui.shown_answers().is_none() && !is_zoomed {
            return self.arrange_presenter(layout.area.as_size().into(), needs);
        }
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
        let has_situation = overlay_space == ReadingSpace::Nothing && now::summary::is_wanted(self);
        // The summary keeps its size while a selected message hides the last step's report.
        let keeps_size = has_situation && self.ui.stepping.last_step(None).is_some();
        let shows_rpc = self.stepped_rpc().is_some() || keeps_size;
        if shows_rpc && !is_zoomed {
            self.place_rpc(&mut layout, &needs);
        } else if has_situation && !is_zoomed {
            layout.make_room_for_summary(now::summary::height(layout.completions.width));
            now::summary::make_room_for_checklist(self, &mut layout);
        }
        layout
    }

    fn arrange_presenter(&self, size: (u16, u16), mut needs: LayoutNeeds) -> Layout {
        needs.reading = ReadingSpace::Column;
        needs.reading_kind = ReadingKind::Presenter;
        if self.shows_only_logs() {
            return Layout::of(size, &LayoutNeeds { zoom: Some(Pane::Logs), ..needs });
        }
        let text_width = Layout::of(size, &needs).reading_area.map_or(0, |area| area.width);
        needs.lower_height = presenter::height(self, text_width);
        let fits = |needs: &LayoutNeeds| {
            Layout::of(size, needs)
                .reading_area
                .is_some_and(|area| area.height >= presenter::page_height(self, area.width))
        };
        // The class cannot vote without seeing every choice. A slide is enlarged instead.
        if !fits(&needs) && self.ui.display.medium().slide().is_none() {
            needs.store = StoreSpace::Nothing;
            needs.diagram = None;
            if !fits(&needs) && matches!(self.simulation.page(), Some(Page::Question(_))) {
                needs.reading = ReadingSpace::Screen;
            }
        }
        Layout::of(size, &needs)
    }

    /// A play in which no client writes gives the room of the stores to its pages.
    fn store_space(&self) -> StoreSpace {
        let play = self.frame.play_needs();
        let has_keys = play.has_commands
            || play.breaks_rule
            || self.cluster.last_request().0 > 0
            || self.simulation.pages().shows_stores();
        if self.ui.display.shows_stores() {
            StoreSpace::Most
        } else if self.shows().has_own_pages && !has_keys {
            StoreSpace::Nothing
        } else {
            StoreSpace::SideColumn
        }
    }

    /// Whether the user has asked for something that needs more lines than Now usually has. The running cluster never does.
    fn needs_tall_panes(&self, reading: ReadingSpace) -> bool {
        let display = &self.ui.display;
        reading == ReadingSpace::Column
            || self.ui.top_pane().is_some()
            || self.simulation.narrator().has_pages()
            || display.is_tight()
            || display.shows_stores()
            || display.diagram().chosen().is_some()
    }

    fn reading_kind(&self) -> ReadingKind {
        let is_in_play = self.simulation.narrator().has_pages();
        match self.ui.top_pane() {
            Some(Pane::Invariants | Pane::Rules) => ReadingKind::LongList,
            Some(Pane::Text | Pane::Alarm | Pane::RolePlay) if is_in_play => ReadingKind::Page,
            None if is_in_play && self.playing_as.is_some() => ReadingKind::Page,
            _ => ReadingKind::Other,
        }
    }

    /// Makes room for an RPC's report. A text keeps all its lines, and a diagram stays if the user asked for it.
    fn place_rpc(&self, layout: &mut Layout, needs: &LayoutNeeds) {
        let mut with_rpc = layout.clone();
        let is_diagram_optional = self.ui.display.diagram() == DiagramChoice::Automatic
            && layout.class >= SizeClass::Wide;
        if is_diagram_optional && layout.is_tight_for_rpc() {
            let size = (layout.area.width, layout.area.height);
            with_rpc = Layout::of(size, &LayoutNeeds { diagram: None, ..*needs });
        }
        if let ReadingSpace::Text(height) = needs.reading
            && with_rpc.is_tight_for_rpc()
        {
            // Drop the text's blank first line to gain a row.
            with_rpc.shrink_text(height.saturating_sub(1));
        }
        with_rpc.make_room_for_rpc();
        if with_rpc.has_summary() {
            *layout = with_rpc;
        }
    }

    fn place_logs_above_answers(&self, layout: &mut Layout) {
        let Some(area) = layout.reading_area else { return };
        let height = |pitch: u16| rows_height(self.cluster.node_count(), pitch).saturating_add(1);
        let is_ample = height(2).saturating_add(ANSWERS_HEIGHT_AMPLE) <= area.height;
        let wanted = height(if is_ample { 2 } else { 1 });
        let (logs, answers) = layout::split_top(area, wanted.min(area.height - ANSWERS_HEIGHT_MIN));
        layout.add_pane(Pane::Logs, logs);
        layout.reading_area = Some(answers);
        layout.completions = answers;
    }
}

/// Whether the user has chosen Time, and it has room for the configurations once the Members box is left out.
fn time_replaces_members(size: (u16, u16), needs: LayoutNeeds) -> bool {
    let lanes = needs.servers + usize::from(needs.extra_lanes);
    let without_box = LayoutNeeds { reading: ReadingSpace::Nothing, ..needs };
    needs.is_diagram_chosen
        && needs.extra_lanes > 0
        && usize::from(Layout::of(size, &without_box).inner(Pane::Time).height) > lanes
}
