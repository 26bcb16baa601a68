//! Divides the area between the header and the footer among the panes.

use super::{
    BAND_HEIGHT, Band, Layout, LayoutNeeds, RPC_HEIGHT_FULL, RPC_HEIGHT_LARGE, ReadingKind,
    ReadingSpace, SIZE_MAX, STATES_HEIGHT_LABELLED, STATES_HEIGHT_PLAIN, SizeClass,
    TEXT_HEIGHT_MIN, WHY_HEIGHT_LARGE, WHY_HEIGHT_MIN, WHY_HEIGHT_RESERVED, WHY_HEIGHT_USEFUL,
    WIDTH_FOR_STORE_TABLE, below_heading, split_bottom, split_left, split_right, split_top,
};
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::cells;
use ratatui::layout::Rect;

/// From this width on, the Store pane fits at the right edge beside a large Network pane.
const WIDTH_FOR_THREE_COLUMNS: u16 = 190;
/// In a narrower window, the Store pane is below the Network pane if there are this many rows below the logs.
const HEIGHT_FOR_STORE_BELOW: u16 = 21;
/// In a reading column with fewer rows, the store is a strip beside the logs instead of a band.
const COLUMN_HEIGHT_FOR_BAND: u16 = 12;
/// From this width on, the Network pane has at least [`NETWORK_WIDTH_MEDIUM`] columns.
const WIDTH_FOR_MEDIUM_NETWORK: u16 = 100;
const NETWORK_WIDTH_MEDIUM: u16 = 39;
/// The columns that a growing Network pane leaves to the reading column.
const READING_WIDTH_AMPLE: u16 = 66;
/// The least width of the Store pane at the right edge.
const STORE_WIDTH_MIN: u16 = 29;
/// Minimum height of the Why pane if there is a text above it.
const WHY_HEIGHT_MIN_BELOW_TEXT: u16 = 7;
/// With more rows than this below the servers, the client line stays even without requests, so the layout does not jump.
const SPARE_HEIGHT_FOR_CLIENTS: u16 = 14;
/// Maximum height of the Time pane with spaced lanes.
const TIME_HEIGHT_MAX: u16 = 16;
/// Rows of the Time pane besides its lanes: the heading and the axis.
const TIME_EXTRA_HEIGHT: u16 = 2;
/// The first screen column that the third column of panes may use, and that column's maximum width.
const THIRD_COLUMN_X: u16 = 141;
const THIRD_COLUMN_WIDTH_MAX: u16 = 59;
/// The rows of the selected server, at the top of the third column, and the rows that Store should have below it.
const SERVER_HEIGHT: u16 = 18;
const STORE_HEIGHT_AMPLE: u16 = 20;
/// The rows that the Server pane needs for a leader, besides one per server.
const SERVER_EXTRA_HEIGHT: u16 = 9;
/// Blank columns to the left of the third column.
const THIRD_COLUMN_GAP: u16 = 3;
/// Rows of the logs that belong to no server: the heading and the indexes.
const LOGS_HEADER_HEIGHT: u16 = 2;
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

    /// Divides the area between the header and the footer among the panes.
    pub(super) fn arrange(&mut self, body: Rect, needs: &LayoutNeeds) {
        let servers = cells(needs.servers).clamp(1, SIZE_MAX.1);
        let has_third_column = self.class == SizeClass::Full && needs.diagram.is_some();
        let server_height = lines_per_server(self.class, body.height, servers);
        let logs_height = LOGS_HEADER_HEIGHT + servers.saturating_mul(server_height);
        let (logs, below_logs) =
            split_top(body, logs_height.min(body.height - NEWEST_EVENT_HEIGHT));
        self.add_pane(Pane::Logs, logs);

        let reading_height = match needs.reading {
            _ if needs.reading_kind == ReadingKind::Page => WHY_HEIGHT_RESERVED,
            ReadingSpace::Text(lines) => lines,
            ReadingSpace::Column => below_logs.height.min(SPARE_HEIGHT_FOR_CLIENTS),
            _ => WHY_HEIGHT_RESERVED,
        };
        let list_hides_network =
            needs.reading_kind == ReadingKind::LongList && self.class <= SizeClass::Normal;
        let wants_client_line = needs.has_request || self.class >= SizeClass::Normal;
        let clients_fit = below_logs.height > SPARE_HEIGHT_FOR_CLIENTS
            || (wants_client_line && below_logs.height > reading_height);
        let has_client_line = clients_fit && !list_hides_network;
        let (_, mut below_clients) = split_top(below_logs, u16::from(has_client_line));

        let has_store = body.width >= WIDTH_FOR_STORE_TABLE && !has_third_column;
        let is_very_wide = body.width >= WIDTH_FOR_THREE_COLUMNS || self.class == SizeClass::Full;
        let is_store_below = !is_very_wide
            && self.class >= SizeClass::Wide
            && below_logs.height >= HEIGHT_FOR_STORE_BELOW;
        if has_third_column {
            let width = (body.width - THIRD_COLUMN_X).min(THIRD_COLUMN_WIDTH_MAX);
            below_clients.width -= width + THIRD_COLUMN_GAP;
        } else if has_store && !is_store_below && !needs.stores {
            let spare_width = body.width - WIDTH_FOR_STORE_TABLE;
            let width = (STORE_WIDTH_MIN + spare_width / 2).min(THIRD_COLUMN_WIDTH_MAX);
            // Store begins below the client line even while that is absent, so that it does not move.
            self.add_pane(Pane::Store, split_right(below_heading(below_logs), width).1);
            below_clients.width -= width + 1;
        }
        let (mut network_width, gap) = if list_hides_network {
            (0, 0)
        } else {
            network_columns(self.class, body.width, is_very_wide || is_store_below)
        };
        if is_very_wide && network_width > 0 {
            // A cell is twice as high as it is wide, so this makes the ring round.
            let spare_width = below_clients.width.saturating_sub(gap + READING_WIDTH_AMPLE);
            network_width = network_width.max(spare_width.min(2 * below_logs.height));
        }
        let (left_column, beside_network) = split_left(below_clients, network_width);
        let store_height =
            if has_store && is_store_below && !needs.stores { left_column.height / 3 } else { 0 };
        let (network, store) = split_bottom(left_column, store_height);
        self.add_pane(Pane::Network, network);
        self.add_pane(Pane::Store, store);
        let (_, mut column) = split_left(beside_network, gap);
        // The client line counts even while it is absent, so that the store does not change its form.
        self.has_band = needs.band != Band::Unwanted && below_logs.height > COLUMN_HEIGHT_FOR_BAND;
        if self.has_band && body.width < WIDTH_FOR_STORE_TABLE && !needs.stores {
            column = self.add_band(column, servers, needs);
        }
        if has_third_column {
            self.arrange_two_columns(column, servers, needs);
        } else if needs.reading_kind == ReadingKind::Page {
            self.arrange_page(column, servers, needs);
        } else {
            self.arrange_column(column, servers, needs);
        }
    }

    /// Puts the store's band at the top of the reading column, unless something needs those rows. Returns the rest.
    fn add_band(&mut self, column: Rect, servers: u16, needs: &LayoutNeeds) -> Rect {
        let text_height = match needs.reading {
            ReadingSpace::Nothing => 0,
            ReadingSpace::Text(height) => height,
            _ => return column,
        };
        let diagram_height = match needs.diagram {
            None => 0,
            Some(Pane::States) => STATES_HEIGHT_PLAIN + WHY_HEIGHT_USEFUL,
            Some(_) => servers + TIME_EXTRA_HEIGHT + WHY_HEIGHT_USEFUL,
        };
        let rpc_height =
            if needs.band == Band::Yielding { RPC_HEIGHT_FULL + WHY_HEIGHT_RESERVED } else { 0 };
        let (band, rest) = split_top(column, BAND_HEIGHT);
        if text_height.saturating_add(diagram_height + rpc_height) > rest.height {
            return column;
        }
        self.add_pane(Pane::StoreBand, band);
        rest
    }

    /// Arranges the reading column with the diagram below it, and the Server and Store panes to its right.
    fn arrange_two_columns(&mut self, column: Rect, servers: u16, needs: &LayoutNeeds) {
        let both = Rect { width: self.area.width - column.x, ..column };
        let (_, mut third_column) = split_left(both, column.width + THIRD_COLUMN_GAP);
        let height = match needs.diagram {
            Some(Pane::States) => STATES_HEIGHT_LABELLED,
            _ => time_height(servers, column.height),
        };
        let height_max = column.height.saturating_sub(WHY_HEIGHT_RESERVED);
        let (column, mut diagram) = split_bottom(column, height.min(height_max));
        // In a very tall window, the diagram takes the width of both columns.
        if column.height >= SERVER_HEIGHT + STORE_HEIGHT_AMPLE {
            third_column.height = column.height;
            diagram.width = both.width;
        }
        self.arrange_column(
            column,
            servers,
            &LayoutNeeds { stores: false, diagram: None, ..*needs },
        );
        let server_height = (third_column.height * 3 / 5).max(servers + SERVER_EXTRA_HEIGHT);
        let (server, store) = split_top(third_column, server_height.min(SERVER_HEIGHT));
        self.add_pane(Pane::Server, server);
        self.add_pane(Pane::Store, store);
        self.add_diagram(needs, diagram);
    }

    /// Divides the reading column among a play's page, a diagram and Why. The diagram keeps its place however long the page is,
    /// if there is room for both.
    fn arrange_page(&mut self, column: Rect, servers: u16, needs: &LayoutNeeds) {
        let without_diagram = LayoutNeeds { diagram: None, ..*needs };
        let Some(pane) = needs.diagram.filter(|_| !needs.stores) else {
            return self.arrange_column(column, servers, &without_diagram);
        };
        let (height, height_min) = match pane {
            Pane::States => (STATES_HEIGHT_LABELLED, STATES_HEIGHT_PLAIN),
            _ => (servers + TIME_EXTRA_HEIGHT, servers + TIME_EXTRA_HEIGHT),
        };
        let fits_below_page =
            matches!(needs.reading, ReadingSpace::Text(page) if page + height_min <= column.height);
        let (diagram, rest) = if height + PAGE_HEIGHT_MAX <= column.height {
            split_top(column, height)
        } else if pane == Pane::Time && self.class >= SizeClass::Wide {
            // At this size the Time pane is on by default. Hide it for the whole play, because the longest page would
            // not fit beside it.
            (Rect::ZERO, column)
        } else if fits_below_page {
            let (rest, diagram) = split_bottom(column, height_min);
            (diagram, rest)
        } else {
            return self.arrange_column(column, servers, needs);
        };
        self.add_pane(pane, diagram);
        self.arrange_column(rest, servers, &without_diagram);
    }

    /// Divides the reading column among the Text, Time and Why panes.
    fn arrange_column(&mut self, column: Rect, servers: u16, needs: &LayoutNeeds) {
        let mut rest = column;
        let mut why_height_min = WHY_HEIGHT_MIN;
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
                why_height_min = WHY_HEIGHT_MIN_BELOW_TEXT;
            }
        }
        if needs.stores {
            self.add_pane(Pane::Store, rest);
            return;
        }
        let has_room_for_labels =
            self.class == SizeClass::Wide && rest.height >= STATES_HEIGHT_LABELLED + why_height_min;
        let wanted_height = match needs.diagram {
            None => 0,
            Some(Pane::States) if has_room_for_labels => STATES_HEIGHT_LABELLED,
            Some(Pane::States) => STATES_HEIGHT_PLAIN,
            Some(_) => servers + TIME_EXTRA_HEIGHT,
        };
        // The States pane, and the Time pane on a small screen, appear only on request, and then they have priority over the Why
        // pane.
        let is_requested = wanted_height > 0
            && (needs.diagram == Some(Pane::States) || self.class < SizeClass::Wide);
        let reserved_for_why = if is_requested { WHY_HEIGHT_USEFUL } else { why_height_min };
        let height = if rest.height >= wanted_height + reserved_for_why {
            wanted_height
        } else if is_requested {
            rest.height
        } else {
            0
        };
        let (diagram, why) = split_top(rest, height);
        self.add_diagram(needs, diagram);
        self.add_pane(Pane::Why, why);
    }
}

/// The least width of the Network pane, and the gap to its right. `has_spare_width` means that the Store pane leaves
/// room for a wide one.
fn network_columns(class: SizeClass, width: u16, has_spare_width: bool) -> (u16, u16) {
    match class {
        SizeClass::Full => (62, 2),
        _ if has_spare_width => (51, 2),
        SizeClass::TooSmall | SizeClass::Tiny => (0, 0),
        _ if width >= WIDTH_FOR_MEDIUM_NETWORK => (NETWORK_WIDTH_MEDIUM, 1),
        SizeClass::Small => (22, 1),
        SizeClass::Normal | SizeClass::Wide => (29, 1),
    }
}

/// Height of a text that needs `needed` rows, at the top of the reading column.
fn text_height(class: SizeClass, needed: u16, column_height: u16) -> u16 {
    let usual_height = match class {
        SizeClass::Full => 9,
        SizeClass::Wide => 8,
        _ => 7,
    };
    let height_min = TEXT_HEIGHT_MIN.min(column_height);
    let above_why = column_height.saturating_sub(WHY_HEIGHT_RESERVED).max(height_min);
    // On a small screen, the text has priority.
    let displaces_why = class <= SizeClass::Normal && needed > above_why;
    let height_max = if !displaces_why {
        above_why
    } else if needed + WHY_HEIGHT_USEFUL <= column_height {
        needed
    } else {
        column_height
    };
    let takes_whole_column = height_max == column_height;
    if takes_whole_column { column_height } else { needed.max(usual_height).min(height_max) }
}

/// Height of the Time pane, including clients and messages. Lanes are three rows apart, or two if the Now and Why panes
/// need the room in the column. The lanes of many servers are adjacent.
fn time_height(servers: u16, column_height: u16) -> u16 {
    let spaced_height = servers.saturating_mul(3).saturating_add(1);
    let fits = spaced_height <= TIME_HEIGHT_MAX
        && spaced_height + RPC_HEIGHT_LARGE + WHY_HEIGHT_LARGE <= column_height;
    if fits { spaced_height } else { compact_time_height(servers) }
}

fn compact_time_height(servers: u16) -> u16 {
    let has_many_lanes = servers.saturating_mul(3) >= TIME_HEIGHT_MAX;
    if has_many_lanes { servers.saturating_add(3) } else { 2 * servers + TIME_EXTRA_HEIGHT }
}

/// Rows per server in the logs. Uses two if that leaves enough height for the Network pane, and three if it also leaves
/// enough for the Time, Now and Why panes.
fn lines_per_server(class: SizeClass, height: u16, servers: u16) -> u16 {
    let fits = |lines: u16, height_below: u16| {
        lines <= class.lines_per_server_max()
            && LOGS_HEADER_HEIGHT + lines * servers + height_below <= height
    };
    if fits(3, 1 + compact_time_height(servers) + RPC_HEIGHT_LARGE + WHY_HEIGHT_LARGE) {
        3
    } else if fits(2, if servers < 8 { 16 } else { 23 }) {
        2
    } else {
        1
    }
}
