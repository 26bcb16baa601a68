//! Screen layout: computes the rectangles of the panes from the size, the number of servers and what there is to read.
//!
//! The servers span the full width at the top, with a line for clients below them. Under that, Network is on the left and
//! the reading column on the right: Time, a page or Now, and Why, from the top. A wide window also has Store, below Network or
//! at the right edge, and a narrow one has it as a band at the top of the reading column. Drawing, clicks and scrolling all use this layout.

use super::Pane;
use crate::tui::toolkit::pen::cells;
use ratatui::layout::{Position, Rect};

/// The smallest usable size. Below it, the window shows only one line that says so.
pub const SIZE_MIN: (u16, u16) = (40, 12);
/// The largest size that is drawn, even if the terminal claims 65535x65535.
pub const SIZE_MAX: (u16, u16) = (500, 200);

/// From this width on, the Store pane is a table with a place of its own, instead of a band or a strip.
pub(crate) const WIDTH_FOR_STORE_TABLE: u16 = 120;
/// From this width on, the Store pane fits at the right edge beside a large Network pane.
const WIDTH_FOR_THREE_COLUMNS: u16 = 190;
/// In a narrower window, the Store pane is below the Network pane if there are this many rows below the logs.
const HEIGHT_FOR_STORE_BELOW: u16 = 21;

/// The rows of the store's band, including its heading.
pub(crate) const BAND_HEIGHT: u16 = 3;
/// In a reading column with fewer rows, the store is a strip beside the logs instead of a band.
const COLUMN_HEIGHT_FOR_BAND: u16 = 12;

/// From this width on, the Network pane has at least [`NETWORK_WIDTH_MEDIUM`] columns.
const WIDTH_FOR_MEDIUM_NETWORK: u16 = 100;
const NETWORK_WIDTH_MEDIUM: u16 = 39;
/// The columns that a growing Network pane leaves to the reading column.
const READING_WIDTH_AMPLE: u16 = 66;
/// The least width of the Store pane at the right edge.
const STORE_WIDTH_MIN: u16 = 29;

/// Minimum height of the Why pane, including its heading.
const WHY_HEIGHT_MIN: u16 = 5;
/// Minimum height of the Why pane if there is a text above it.
const WHY_HEIGHT_MIN_BELOW_TEXT: u16 = 7;
/// With more rows than this below the servers, the client line stays even without requests, so the layout does not jump.
const SPARE_HEIGHT_FOR_CLIENTS: u16 = 14;
/// Rows reserved for the Why pane. Only a long text on a small screen may take them.
const WHY_HEIGHT_RESERVED: u16 = 4;
/// With fewer rows, the Why pane is useless.
const WHY_HEIGHT_USEFUL: u16 = 3;
/// Heights of the Now pane while it shows an RPC. `FULL` fits all of the receiver's checks. `BRIEF` has two lines for
/// the deciding check, and `MIN` has one.
const RPC_HEIGHT_FULL: u16 = 13;
const RPC_HEIGHT_BRIEF: u16 = 7;
pub(crate) const RPC_HEIGHT_MIN: u16 = 6;
/// On the largest screens: the least height of the Now pane with an RPC, and the height of the Why pane below it.
const RPC_HEIGHT_LARGE: u16 = 11;
const WHY_HEIGHT_LARGE: u16 = 7;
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
/// The height of the States pane, including its heading: with a label on every arrow, and without.
pub(crate) const STATES_HEIGHT_LABELLED: u16 = 10;
pub(crate) const STATES_HEIGHT_PLAIN: u16 = 7;
/// The rows that a text gets even if that leaves the Why pane fewer than [`WHY_HEIGHT_RESERVED`].
const TEXT_HEIGHT_MIN: u16 = 3;

/// The rows reserved for a play's page below a diagram. Every page of a lesson fits in this height.
const PAGE_HEIGHT_MAX: u16 = 14;

/// Size class of a screen, by both width and height.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum SizeClass {
    /// Below [`SIZE_MIN`]: one line.
    #[default]
    TooSmall,
    /// From 40x12: logs, and the newest event.
    Tiny,
    /// From 60x20: Network too.
    Small,
    /// From 80x24: timers and commands too.
    Normal,
    /// From 120x36: Time is shown from the start.
    Wide,
    /// From 180x50: entries are two rows high, the Time pane has the messages, and the selected server, clients and
    /// store get their own panes.
    Full,
}

impl SizeClass {
    pub fn of(width: u16, height: u16) -> Self {
        let min_sizes = [
            ((180, 50), Self::Full),
            ((120, 36), Self::Wide),
            ((80, 24), Self::Normal),
            ((60, 20), Self::Small),
            (SIZE_MIN, Self::Tiny),
        ];
        for ((width_min, height_min), class) in min_sizes {
            if width >= width_min && height >= height_min {
                return class;
            }
        }
        Self::TooSmall
    }

    /// The most lines per server in the logs: those of an entry, and one below it.
    pub(crate) fn lines_per_server_max(self) -> u16 {
        if self == Self::Full { 3 } else { 2 }
    }
}

/// The space that a text or an overlay needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ReadingSpace {
    #[default]
    Nothing,
    /// The welcome text. It takes the place of the Now and Why panes, and that of the Time pane unless both fit.
    Welcome,
    /// A text of this many rows, including its heading, above the Time and Why panes.
    Text(u16),
    /// The whole reading column.
    Column,
    /// The whole screen, except for the header and the footer.
    Screen,
}

/// The kinds of content in the reading column that need different layouts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ReadingKind {
    /// A play's page, alarm or role play. Only the Why pane may move when its height changes.
    Page,
    /// A list with long rows. On a small screen it takes the Network pane's place too.
    LongList,
    Other,
}

/// Whether the store may be a band instead of a strip beside the logs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Band {
    Unwanted,
    Wanted,
    /// An RPC, a list of messages or an alarm covers the band, unless the column is tall enough for both.
    Yielding,
}

/// Inputs to the layout other than the size.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct LayoutNeeds {
    pub(crate) servers: usize,
    pub(crate) reading: ReadingSpace,
    /// The pane that fills the window.
    pub(crate) zoom: Option<Pane>,
    /// The Store pane replaces the Time and Why panes.
    pub(crate) stores: bool,
    /// The diagram to show: the Time or States pane. On the largest screens, a diagram also adds the third column.
    pub(crate) diagram: Option<Pane>,
    /// A request is pending or has just been answered, or the open play has requests.
    pub(crate) has_request: bool,
    pub(crate) reading_kind: ReadingKind,
    pub(crate) band: Band,
}

/// A visible pane and its area.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct PanePlace {
    pub(crate) pane: Pane,
    /// The whole pane, including its heading.
    pub(crate) area: Rect,
}

impl PanePlace {
    pub(crate) fn inner(&self) -> Rect {
        below_heading(self.area)
    }
}

/// The rectangles of one frame.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Layout {
    /// The drawn area, at most [`SIZE_MAX`].
    pub(crate) area: Rect,
    pub(crate) class: SizeClass,
    pub(crate) header: Rect,
    /// The visible panes. Empty if the class is [`SizeClass::TooSmall`].
    pub(crate) places: Vec<PanePlace>,
    /// The reading area, where a text or an overlay is drawn. Includes its heading.
    pub(crate) reading_area: Option<Rect>,
    /// The area for completions, including their heading. They replace the Now and Why panes.
    pub(crate) completions: Rect,
    /// The footer: key hints, or the prompt.
    pub(crate) footer: Rect,
    /// Whether a band replaces the store's strip. This stays true while the band is covered, so that the logs keep their
    /// width.
    pub(crate) has_band: bool,
}

impl Layout {
    /// Lays out a screen of any size.
    pub(crate) fn of((width, height): (u16, u16), needs: &LayoutNeeds) -> Self {
        let area = Rect::new(0, 0, width.min(SIZE_MAX.0), height.min(SIZE_MAX.1));
        let class = SizeClass::of(area.width, area.height);
        if class == SizeClass::TooSmall {
            return Self { area, ..Self::default() };
        }
        let (header, rest) = split_top(area, 1);
        let (body, footer) = split_bottom(rest, 1);
        let mut layout = Self { area, class, header, footer, ..Self::default() };
        match (needs.reading, needs.zoom) {
            (ReadingSpace::Screen, _) => layout.reading_area = Some(body),
            (_, Some(pane)) => layout.add_pane(pane, body),
            _ => layout.arrange(body, needs),
        }
        let why = layout.place(Pane::Why).map(|placed| placed.area);
        layout.completions = why.or(layout.reading_area).unwrap_or(body);
        layout
    }

    /// Where a pane is. `None` if it is not visible.
    pub(crate) fn place(&self, pane: Pane) -> Option<&PanePlace> {
        self.places.iter().find(|placed| placed.pane == pane)
    }

    /// The area of a pane below its heading. Empty if the pane is not visible.
    pub(crate) fn inner(&self, pane: Pane) -> Rect {
        self.place(pane).map_or(Rect::ZERO, PanePlace::inner)
    }

    /// The pane that contains a cell. `None` on the header, the footer and the reading area.
    pub(crate) fn pane_at(&self, position: Position) -> Option<&PanePlace> {
        self.places.iter().find(|placed| placed.area.contains(position))
    }

    /// The client line: right below the servers, unless a pane starts there.
    pub(crate) fn client_line(&self) -> Option<Rect> {
        let logs = self.place(Pane::Logs)?.area;
        let line = Rect { y: logs.bottom(), height: 1, ..logs };
        let mut others = self.places.iter().map(|placed| placed.area).chain(self.reading_area);
        let is_free = line.y < self.footer.y && !others.any(|area| area.intersects(line));
        if is_free { Some(line) } else { None }
    }

    /// Gives the first rows of the Why pane to the Now pane, unless the Why pane would be left with too few.
    pub(crate) fn make_room_for_now(&mut self, height: u16) {
        let has_band = self.place(Pane::StoreBand).is_some();
        self.split_why(height, if has_band { WHY_HEIGHT_RESERVED } else { WHY_HEIGHT_MIN });
    }

    /// Like [`Self::make_room_for_now`], but for showing an RPC. The height is the same for all RPCs, so that the Why
    /// pane does not move between steps.
    pub(crate) fn make_room_for_rpc(&mut self) {
        let spare = |why_height| self.completions.height.saturating_sub(why_height);
        let wanted = match self.class {
            SizeClass::Full => spare(WHY_HEIGHT_LARGE).clamp(RPC_HEIGHT_LARGE, RPC_HEIGHT_FULL),
            _ => spare(WHY_HEIGHT_RESERVED).clamp(RPC_HEIGHT_BRIEF, RPC_HEIGHT_FULL),
        };
        let height = wanted.min(spare(WHY_HEIGHT_USEFUL)).max(RPC_HEIGHT_MIN);
        self.split_why(height, WHY_HEIGHT_USEFUL);
    }

    /// Shortens the panes when the status line needs several rows, so that their cursors stay in view. The Network and
    /// Logs panes are covered instead, because their contents would jump.
    pub(crate) fn make_room_for_status(&mut self, extra_height: u16) {
        let bottom = self.footer.y.saturating_sub(extra_height);
        let lists =
            self.places.iter_mut().filter(|it| !matches!(it.pane, Pane::Network | Pane::Logs));
        for area in lists.map(|placed| &mut placed.area).chain(&mut self.reading_area) {
            area.height = area.height.min(bottom.saturating_sub(area.y).max(TEXT_HEIGHT_MIN));
        }
    }

    /// Shortens or removes the panes whose last rows are covered by `cover`.
    pub(crate) fn make_room_for(&mut self, cover: Rect) {
        for placed in self.places.iter_mut().filter(|placed| placed.area.intersects(cover)) {
            placed.area.height = cover.y.saturating_sub(placed.area.y);
        }
        self.places.retain(|placed| !placed.area.is_empty());
    }

    /// Whether an RPC would leave the Why pane with fewer rows than usual.
    pub(crate) fn is_tight_for_rpc(&self) -> bool {
        self.completions.height < RPC_HEIGHT_BRIEF + WHY_HEIGHT_MIN
    }

    /// Shrinks the text to `height` rows, and gives the rest to the Why pane below it.
    pub(crate) fn shrink_text(&mut self, height: u16) {
        if let Some(text) = &mut self.reading_area
            && let Some(why) = self.places.iter_mut().find(|placed| placed.pane == Pane::Why)
            && text.bottom() == why.area.y
        {
            (*text, why.area) = split_top(text.union(why.area), height.min(text.height));
            self.completions = why.area;
        }
    }

    fn split_why(&mut self, height: u16, why_height_min: u16) {
        if let Some(why) = self.places.iter_mut().find(|placed| placed.pane == Pane::Why)
            && why.area.height >= height + why_height_min
        {
            let now;
            (now, why.area) = split_top(why.area, height);
            self.add_pane(Pane::Now, now);
        }
    }

    pub(crate) fn add_pane(&mut self, pane: Pane, area: Rect) {
        if !area.is_empty() {
            self.places.push(PanePlace { pane, area });
        }
    }

    fn add_diagram(&mut self, needs: &LayoutNeeds, area: Rect) {
        if let Some(pane) = needs.diagram {
            self.add_pane(pane, area);
        }
    }

    /// Divides the area between the header and the footer among the panes.
    fn arrange(&mut self, body: Rect, needs: &LayoutNeeds) {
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

/// A pane's area without its heading.
pub fn below_heading(area: Rect) -> Rect {
    split_top(area, 1).1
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

/// Splits an area into its first rows and the rest.
pub fn split_top(area: Rect, lines: u16) -> (Rect, Rect) {
    let lines = lines.min(area.height);
    let below = Rect { y: area.y + lines, height: area.height - lines, ..area };
    (Rect { height: lines, ..area }, below)
}

/// Splits an area into the rest and its last rows.
fn split_bottom(area: Rect, lines: u16) -> (Rect, Rect) {
    split_top(area, area.height - lines.min(area.height))
}

/// Splits an area into its first columns and the rest.
pub fn split_left(area: Rect, columns: u16) -> (Rect, Rect) {
    let columns = columns.min(area.width);
    let right = Rect { x: area.x + columns, width: area.width - columns, ..area };
    (Rect { width: columns, ..area }, right)
}

/// Splits an area into the rest and its last columns.
fn split_right(area: Rect, columns: u16) -> (Rect, Rect) {
    split_left(area, area.width - columns.min(area.width))
}
