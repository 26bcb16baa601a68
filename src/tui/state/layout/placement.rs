//! Divides the area between the top line and the footer among the panes.

use super::{
    EVENTS_HEIGHT_RESERVED, EVENTS_HEIGHT_USEFUL, Layout, LayoutNeeds, ReadingKind, ReadingSpace,
    SIZE_MAX, STATES_HEIGHT_LABELLED, STATES_HEIGHT_PLAIN, SizeClass, StoreSpace, TEXT_HEIGHT_MIN,
    split_bottom, split_right, split_top,
};
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::picture::fit::{PITCH_MAX, rows_height};
use ratatui::layout::Rect;

/// Pairs of a minimum window width and the side column's width.
const SIDE_WIDTHS: [(u16, u16); 5] = [(160, 54), (120, 46), (100, 32), (80, 28), (60, 21)];
/// From this width on, the side column also has the Variables pane.
const WIDTH_FOR_VARIABLES: u16 = 120;
/// From this width on, the ring has a column of its own. Otherwise it takes the side column, and widens it.
const WIDTH_FOR_RING_COLUMN: u16 = 160;
/// The width of the column between the reading column and the side column.
const MIDDLE_WIDTH: u16 = 59;
/// The heights of the panes in the side column, including their headings.
const VARIABLES_HEIGHT: u16 = 6;
const STORE_HEIGHT_MIN: u16 = 5;
const MESSAGES_HEIGHT_MIN: u16 = 8;
/// The lines that the lower panes keep before rows are more than two lines apart: on most screens, and on the largest.
const LOWER_HEIGHT_AMPLE: u16 = 20;
const LOWER_HEIGHT_FULL: u16 = 30;
/// A diagram that the user has not asked for leaves this height to the Now pane.
const NOW_HEIGHT_MIN: u16 = 8;
/// The height of the Now pane with all of an RPC's report and a few events.
const NOW_HEIGHT_AMPLE: u16 = 18;
/// Minimum height of the Now pane if there is a text above it.
const NOW_HEIGHT_MIN_BELOW_TEXT: u16 = 7;
/// Maximum height of the Time pane with spaced lanes.
const TIME_HEIGHT_MAX: u16 = 16;
/// Rows of the Time pane besides its lanes: the heading and the axis.
const TIME_EXTRA_HEIGHT: u16 = 2;
/// Rows below the logs that are kept for the newest event, however many servers there are.
const NEWEST_EVENT_HEIGHT: u16 = 3;
/// The rows reserved for a play's page below a diagram. Every page of a lesson fits in this height.
const PAGE_HEIGHT_MAX: u16 = 14;

impl Layout {
    fn add_diagram(&mut self, needs: &LayoutNeeds, area: Rect) {
        if let Some(pane) = needs.diagram {
            self.add_pane(pane, area);
        }
    }

    /// Divides the area between the top line and the footer among the panes.
    pub(super) fn arrange(&mut self, body: Rect, needs: &LayoutNeeds) {
        let servers = cells(needs.servers).clamp(1, SIZE_MAX.1);
        let (rows, below_rows) = split_top(body, self.height_of_rows(body.height, needs));
        self.add_pane(Pane::Logs, rows);
        let reading_height = match needs.reading {
            ReadingSpace::Text(lines) if needs.reading_kind == ReadingKind::Other => lines,
            _ => EVENTS_HEIGHT_RESERVED,
        };
        let lower;
        (self.client_line, lower) =
            split_top(below_rows, u16::from(below_rows.height > reading_height));

        let Some(mut column) = self.arrange_side(lower, needs) else { return };
        let diagram = needs.diagram.filter(|pane| *pane != Pane::Ring);
        if needs.diagram == Some(Pane::Ring) && body.width >= WIDTH_FOR_RING_COLUMN {
            column = self.add_at_right(Pane::Ring, column, MIDDLE_WIDTH);
        }
        let needs = &LayoutNeeds { diagram, ..*needs };
        if needs.reading_kind == ReadingKind::Presenter {
            self.reading_area = Some(column);
        } else if self.class == SizeClass::Full && diagram.is_some() && needs.is_diagram_chosen {
            self.arrange_two_columns(column, servers, needs);
        } else if needs.reading_kind == ReadingKind::Page {
            self.arrange_page(column, servers, needs);
        } else {
            self.arrange_column(column, servers, needs);
        }
    }

    /// The rows are as far apart as the lower panes allow. They have one spare line, for a split or for remarks.
    fn height_of_rows(&self, body_height: u16, needs: &LayoutNeeds) -> u16 {
        let height = |pitch: u16| rows_height(needs.servers, pitch).saturating_add(1);
        let lower_height = |pitch: u16| match self.class {
            _ if pitch <= 2 || needs.reading_kind == ReadingKind::Presenter => needs.lower_height,
            SizeClass::Full => LOWER_HEIGHT_FULL,
            _ if needs.diagram == Some(Pane::States) => {
                LOWER_HEIGHT_AMPLE + STATES_HEIGHT_LABELLED / 2
            }
            _ => LOWER_HEIGHT_AMPLE,
        };
        let fits = |pitch: &u16| height(*pitch).saturating_add(lower_height(*pitch)) < body_height;
        let pitch = (2..=PITCH_MAX).rev().find(fits).unwrap_or(1);
        height(pitch).min(body_height - NEWEST_EVENT_HEIGHT)
    }

    /// Places a pane at the right of an area, with room for the line beside it. Returns the rest.
    fn add_at_right(&mut self, pane: Pane, area: Rect, width: u16) -> Rect {
        let (rest, right) = beside_line(area, width);
        self.add_pane(pane, right);
        rest
    }

    /// Places Store, Variables, the list of messages and a ring without a column of its own. Returns the reading column,
    /// unless they have taken that too.
    fn arrange_side(&mut self, lower: Rect, needs: &LayoutNeeds) -> Option<Rect> {
        let usual_width = SIDE_WIDTHS.into_iter().find(|(width_min, _)| lower.width >= *width_min);
        let usual_width = usual_width.map(|(_, width)| width);
        let has_text = !matches!(needs.reading, ReadingSpace::Nothing | ReadingSpace::Welcome);
        let has_ring = needs.diagram == Some(Pane::Ring) && lower.width < WIDTH_FOR_RING_COLUMN;
        if needs.reading_kind == ReadingKind::LongList && self.class <= SizeClass::Normal {
            return Some(lower);
        }
        let wanted = match needs.store {
            StoreSpace::Most => {
                Some(if needs.has_message_list { Pane::Messages } else { Pane::Store })
            }
            _ if needs.has_message_list && !(has_ring && usual_width.is_some()) => {
                Some(Pane::Messages)
            }
            _ => has_ring.then_some(Pane::Ring),
        };
        let takes_all = needs.store == StoreSpace::Most || usual_width.is_none();
        if let Some(pane) = wanted.filter(|_| takes_all && !has_text) {
            self.add_pane(pane, lower);
            return None;
        }
        let Some(usual_width) = usual_width else { return Some(lower) };
        match wanted {
            Some(Pane::Store) => Some(self.add_at_right(Pane::Store, lower, lower.width / 2)),
            Some(Pane::Ring) => {
                let column = self.add_at_right(Pane::Ring, lower, lower.width / 2);
                let list_height = if needs.has_message_list { column.height / 2 } else { 0 };
                let (column, list) = split_bottom(column, list_height);
                self.add_pane(Pane::Messages, list);
                Some(column)
            }
            None if needs.store == StoreSpace::Nothing && !has_variables(lower, needs) => {
                Some(lower)
            }
            _ => {
                let (column, side) = beside_line(lower, usual_width);
                self.arrange_side_column(side, has_variables(lower, needs), needs);
                Some(column)
            }
        }
    }

    /// Store is at the top. Below it is the list of messages, or else Variables.
    fn arrange_side_column(&mut self, side: Rect, has_variables: bool, needs: &LayoutNeeds) {
        let (pane, height) = if needs.has_message_list {
            let has_both = needs.store != StoreSpace::Nothing
                && side.height >= STORE_HEIGHT_MIN + MESSAGES_HEIGHT_MIN;
            (
                Pane::Messages,
                if has_both { MESSAGES_HEIGHT_MIN.max(side.height / 2) } else { side.height },
            )
        } else {
            (Pane::Variables, if has_variables { VARIABLES_HEIGHT } else { 0 })
        };
        let (store, below) = split_bottom(side, height);
        self.add_pane(Pane::Store, store);
        self.add_pane(pane, below);
    }

    /// Arranges the reading column with the Server pane to its right, and the diagram below both.
    fn arrange_two_columns(&mut self, area: Rect, servers: u16, needs: &LayoutNeeds) {
        let height = match needs.diagram {
            Some(Pane::States) => STATES_HEIGHT_LABELLED,
            _ => time_height(servers, area.height) + needs.extra_lanes,
        };
        let height_max = area.height.saturating_sub(EVENTS_HEIGHT_RESERVED);
        let (columns, diagram) = split_bottom(area, height.min(height_max));
        let column = self.add_at_right(Pane::Server, columns, MIDDLE_WIDTH);
        self.arrange_column(column, servers, &LayoutNeeds { diagram: None, ..*needs });
        self.add_diagram(needs, diagram);
    }

    /// Divides the reading column among a play's page, a diagram and Now. The diagram keeps its place however long the page is,
    /// if there is room for both.
    fn arrange_page(&mut self, column: Rect, servers: u16, needs: &LayoutNeeds) {
        let without_diagram = LayoutNeeds { diagram: None, ..*needs };
        let Some(pane) = needs.diagram else {
            return self.arrange_column(column, servers, &without_diagram);
        };
        let (height, height_min) = match pane {
            Pane::States => (STATES_HEIGHT_LABELLED, STATES_HEIGHT_PLAIN),
            _ => (servers + TIME_EXTRA_HEIGHT + needs.extra_lanes, servers + TIME_EXTRA_HEIGHT),
        };
        let fits_below_page =
            matches!(needs.reading, ReadingSpace::Text(page) if page + height_min <= column.height);
        let (diagram, rest) = if height + PAGE_HEIGHT_MAX <= column.height {
            split_top(column, height)
        } else if fits_below_page {
            let (rest, diagram) = split_bottom(column, height_min);
            (diagram, rest)
        } else {
            return self.arrange_column(column, servers, needs);
        };
        self.add_pane(pane, diagram);
        self.arrange_column(rest, servers, &without_diagram);
    }

    /// Divides the reading column among the Text, Time and Now panes.
    fn arrange_column(&mut self, column: Rect, servers: u16, needs: &LayoutNeeds) {
        let mut rest = column;
        let mut now_height_min = NOW_HEIGHT_MIN;
        match needs.reading {
            ReadingSpace::Nothing | ReadingSpace::Screen => {}
            ReadingSpace::Column => {
                self.reading_area = Some(column);
                return;
            }
            ReadingSpace::Welcome => {
                let wanted_height = match needs.diagram {
                    None => 0,
                    Some(Pane::States) => STATES_HEIGHT_LABELLED,
                    Some(_) => servers + TIME_EXTRA_HEIGHT,
                };
                // The text keeps more than half of the column.
                let diagram_fits = wanted_height * 2 < column.height;
                let (diagram, text) =
                    split_top(column, if diagram_fits { wanted_height } else { 0 });
                self.reading_area = Some(text);
                self.add_diagram(needs, diagram);
                return;
            }
            ReadingSpace::Text(needed) => {
                let (text, below) =
                    split_top(column, text_height(self.class, needed, column.height));
                self.reading_area = Some(text);
                rest = below;
                now_height_min = NOW_HEIGHT_MIN_BELOW_TEXT;
            }
        }

        let has_room_for_labels =
            self.class >= SizeClass::Wide && rest.height >= STATES_HEIGHT_LABELLED + now_height_min;
        let wanted_height = match needs.diagram {
            None => 0,
            Some(Pane::States) if has_room_for_labels => STATES_HEIGHT_LABELLED,
            Some(Pane::States) => STATES_HEIGHT_PLAIN,
            Some(_) => servers + TIME_EXTRA_HEIGHT,
        };
        // The States pane, and the Time pane on a small screen, appear only on request, and then they have priority over the Now
        // pane.
        let is_requested = wanted_height > 0
            && (needs.diagram == Some(Pane::States) || self.class < SizeClass::Wide);
        let reserved_for_now = if is_requested { EVENTS_HEIGHT_USEFUL } else { now_height_min };
        let height = if rest.height >= wanted_height + reserved_for_now {
            wanted_height
        } else if is_requested {
            rest.height
        } else {
            0
        };
        let spare = rest.height.saturating_sub(height);
        let reserved = if needs.is_diagram_chosen { EVENTS_HEIGHT_USEFUL } else { now_height_min };
        let has_extra_lanes = height > 0 && spare >= needs.extra_lanes + reserved;
        let (diagram, now) =
            split_top(rest, height + if has_extra_lanes { needs.extra_lanes } else { 0 });
        self.add_diagram(needs, diagram);
        self.add_pane(Pane::Now, now);
    }
}

/// Splits an area into the rest and its last columns, with a margin and a line between them.
fn beside_line(area: Rect, width: u16) -> (Rect, Rect) {
    let (rest, right) = split_right(area, width);
    (split_right(rest, 2).0, right)
}

fn has_variables(lower: Rect, needs: &LayoutNeeds) -> bool {
    lower.width >= WIDTH_FOR_VARIABLES
        && lower.height >= STORE_HEIGHT_MIN + VARIABLES_HEIGHT
        && needs.reading_kind != ReadingKind::Presenter
}

/// Height of a text that needs `needed` rows, at the top of the reading column.
fn text_height(class: SizeClass, needed: u16, column_height: u16) -> u16 {
    let usual_height = match class {
        SizeClass::Full => 9,
        SizeClass::Wide => 8,
        _ => 7,
    };
    let height_min = TEXT_HEIGHT_MIN.min(column_height);
    let above_now = column_height.saturating_sub(EVENTS_HEIGHT_RESERVED).max(height_min);
    // On a small screen, the text has priority.
    let displaces_now = class <= SizeClass::Normal && needed > above_now;
    let height_max = if !displaces_now {
        above_now
    } else if needed + EVENTS_HEIGHT_USEFUL <= column_height {
        needed
    } else {
        column_height
    };
    let takes_whole_column = height_max == column_height;
    if takes_whole_column { column_height } else { needed.max(usual_height).min(height_max) }
}

/// Height of the Time pane, including clients and messages. Lanes are three rows apart, or two if the Now pane
/// needs the room in the column. The lanes of many servers are adjacent.
fn time_height(servers: u16, column_height: u16) -> u16 {
    let spaced_height = servers.saturating_mul(3).saturating_add(1);
    let fits =
        spaced_height <= TIME_HEIGHT_MAX && spaced_height + NOW_HEIGHT_AMPLE <= column_height;
    if fits { spaced_height } else { compact_time_height(servers) }
}

fn compact_time_height(servers: u16) -> u16 {
    let has_many_lanes = servers.saturating_mul(3) >= TIME_HEIGHT_MAX;
    if has_many_lanes { servers.saturating_add(3) } else { 2 * servers + TIME_EXTRA_HEIGHT }
}
