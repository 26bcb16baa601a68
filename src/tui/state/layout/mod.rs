//! Screen layout: computes the rectangles of the panes from the size, the number of servers and what there is to read.
//!
//! The rows of the servers span the full width at the top, with a line for clients below them. Under that, the reading
//! column is on the left: Time, a page and Now, from the top. The side column on the right has Store, and the list of
//! messages while that has the focus. Drawing, clicks and scrolling all use this layout.
//!
//! [`placement`] divides the screen.

mod placement;

use super::Pane;
use ratatui::layout::{Position, Rect};

/// The smallest usable size. Below it, the window shows only one line that says so.
pub const SIZE_MIN: (u16, u16) = (40, 12);
/// The largest size that is drawn, even if the terminal claims 65535x65535.
pub const SIZE_MAX: (u16, u16) = (500, 200);

/// The usual height of the events, with a line above them.
const EVENTS_HEIGHT_MIN: u16 = 5;
/// Rows reserved for the events, with a line above them. Only a long text on a small screen may take them.
const EVENTS_HEIGHT_RESERVED: u16 = 4;
/// With fewer rows, the events are useless.
const EVENTS_HEIGHT_USEFUL: u16 = 3;
/// Heights of an RPC's report, with the heading above it. `FULL` fits all of the receiver's checks. `BRIEF` has two lines for
/// the deciding check, and `MIN` has one.
const RPC_HEIGHT_FULL: u16 = 13;
const RPC_HEIGHT_BRIEF: u16 = 7;
pub(crate) const RPC_HEIGHT_MIN: u16 = 6;
/// The height of the States pane, including its heading: with a label on every arrow, and without.
pub(crate) const STATES_HEIGHT_LABELLED: u16 = 10;
pub(crate) const STATES_HEIGHT_PLAIN: u16 = 7;
/// The rows that a text gets even if that leaves the events fewer than [`EVENTS_HEIGHT_RESERVED`].
const TEXT_HEIGHT_MIN: u16 = 3;

/// Size class of a screen, by both width and height.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum SizeClass {
    /// Below [`SIZE_MIN`]: one line.
    #[default]
    TooSmall,
    /// From 40x12: logs, and the newest event.
    Tiny,
    /// From 60x20: Store too.
    Small,
    /// From 80x24.
    Normal,
    /// From 120x36: Time is shown from the start.
    Wide,
    /// From 180x50: a diagram that the user chooses is larger, and the selected server has a pane above it.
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
}

/// The space that a text or an overlay needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ReadingSpace {
    #[default]
    Nothing,
    /// The welcome text. It takes the place of the Now pane, and that of the Time pane unless both fit.
    Welcome,
    /// A text of this many rows, including its heading, above the Time and Now panes.
    Text(u16),
    /// The whole reading column.
    Column,
    /// The whole screen, except for the top line and the footer.
    Screen,
}

/// The kinds of content in the reading column that need different layouts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReadingKind {
    /// A play's page, alarm or role play. Only the Now pane may move when its height changes.
    Page,
    /// A list with long rows. On a small screen it takes the side column too.
    LongList,
    /// The presenter view's text. There is nothing else in the column.
    Presenter,
    Other,
}

/// How much room the Store pane gets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StoreSpace {
    Nothing,
    SideColumn,
    /// All the room below the rows, or half of it beside a text.
    Most,
}

/// Inputs to the layout other than the size.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LayoutNeeds {
    pub servers: usize,
    pub reading: ReadingSpace,
    /// The pane that fills the window.
    pub zoom: Option<Pane>,
    pub store: StoreSpace,
    /// The diagram to show: Ring, Time or States.
    pub diagram: Option<Pane>,
    /// Whether the user has chosen the diagram. The largest screens then give it more room.
    pub is_diagram_chosen: bool,
    /// The lanes that Time has besides those of the servers. They give way to Now unless the user has chosen Time.
    pub extra_lanes: u16,
    pub has_message_list: bool,
    pub reading_kind: ReadingKind,
    /// The lines that must be left below the client's line before the rows get blank lines between them.
    pub lower_height: u16,
}

/// A visible pane and its area.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PanePlace {
    pub pane: Pane,
    /// The whole pane, including its heading.
    pub area: Rect,
    /// The lines of the summary below the heading. Only the Now pane has any.
    summary_height: u16,
}

impl PanePlace {
    /// The area below the heading and the summary.
    pub fn inner(&self) -> Rect {
        split_top(below_heading(self.area), self.summary_height).1
    }
}

/// The rectangles of one frame.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Layout {
    /// The drawn area, at most [`SIZE_MAX`].
    pub area: Rect,
    pub(crate) class: SizeClass,
    pub header: Rect,
    /// The visible panes. Empty if the class is [`SizeClass::TooSmall`].
    pub places: Vec<PanePlace>,
    /// The reading area, where a text or an overlay is drawn. Includes its heading.
    pub reading_area: Option<Rect>,
    /// The area for completions, including their heading. They replace the Now pane.
    pub completions: Rect,
    /// The footer: key hints, or the prompt.
    pub footer: Rect,
    /// Empty if there is no room for it.
    pub client_line: Rect,
}

impl Layout {
    /// Lays out a screen of any size.
    pub fn of((width, height): (u16, u16), needs: &LayoutNeeds) -> Self {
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
        let now = layout.place(Pane::Now).map(|placed| placed.area);
        layout.completions = now.or(layout.reading_area).unwrap_or(body);
        layout
    }

    /// Where a pane is. `None` if it is not visible.
    pub fn place(&self, pane: Pane) -> Option<&PanePlace> {
        self.places.iter().find(|placed| placed.pane == pane)
    }

    /// The area of a pane below its heading. Empty if the pane is not visible.
    pub fn inner(&self, pane: Pane) -> Rect {
        self.place(pane).map_or(Rect::ZERO, PanePlace::inner)
    }

    /// The pane that contains a cell. `None` on the top line, the footer and the reading area.
    pub(crate) fn pane_at(&self, position: Position) -> Option<&PanePlace> {
        self.places.iter().find(|placed| placed.area.contains(position))
    }

    /// The area of the summary in the Now pane. Empty if there is none.
    pub fn summary(&self) -> Rect {
        let summary = |now: &PanePlace| split_top(below_heading(now.area), now.summary_height).0;
        self.place(Pane::Now).map_or(Rect::ZERO, summary)
    }

    pub fn has_summary(&self) -> bool {
        !self.summary().is_empty()
    }

    /// Gives the first lines of the Now pane to a summary, unless the events would be left with too few.
    pub(crate) fn make_room_for_summary(&mut self, height: u16) {
        self.set_summary(height, EVENTS_HEIGHT_RESERVED);
    }

    /// Gives the summary up to this many further lines. If they matter most, the events keep only a line for the newest and
    /// one for its reason.
    pub(crate) fn extend_summary(&mut self, extra_height: u16, has_priority: bool) {
        let events_height = if has_priority { 2 } else { EVENTS_HEIGHT_RESERVED };
        if let Some(now) = self.places.iter_mut().find(|placed| placed.pane == Pane::Now) {
            now.summary_height +=
                extra_height.min(now.inner().height.saturating_sub(events_height));
        }
    }

    /// Like [`Self::make_room_for_summary`], but for showing an RPC. The height is the same for all RPCs.
    pub(crate) fn make_room_for_rpc(&mut self) {
        let spare = |now_height| self.completions.height.saturating_sub(now_height);
        let wanted = spare(EVENTS_HEIGHT_RESERVED).clamp(RPC_HEIGHT_BRIEF, RPC_HEIGHT_FULL);
        let height = wanted.min(spare(EVENTS_HEIGHT_USEFUL)).max(RPC_HEIGHT_MIN);
        let heading_height = 1;
        self.set_summary(height - heading_height, EVENTS_HEIGHT_USEFUL);
    }

    /// Shortens the panes when the status line needs several rows, so that their cursors stay in view. The rows and
    /// the ring are covered instead, because their contents would jump.
    pub(crate) fn make_room_for_status(&mut self, extra_height: u16) {
        let bottom = self.footer.y.saturating_sub(extra_height);
        let lists = self.places.iter_mut().filter(|it| !matches!(it.pane, Pane::Ring | Pane::Logs));
        for area in lists.map(|placed| &mut placed.area).chain(&mut self.reading_area) {
            area.height = area.height.min(bottom.saturating_sub(area.y).max(TEXT_HEIGHT_MIN));
        }
    }

    /// Whether an RPC would leave the events with fewer rows than usual.
    pub(crate) fn is_tight_for_rpc(&self) -> bool {
        self.completions.height < RPC_HEIGHT_BRIEF + EVENTS_HEIGHT_MIN
    }

    /// Shrinks the text to `height` rows, and gives the rest to the Now pane below it.
    pub(crate) fn shrink_text(&mut self, height: u16) {
        if let Some(text) = &mut self.reading_area
            && let Some(now) = self.places.iter_mut().find(|placed| placed.pane == Pane::Now)
            && text.bottom() == now.area.y
        {
            (*text, now.area) = split_top(text.union(now.area), height.min(text.height));
            self.completions = now.area;
        }
    }

    fn set_summary(&mut self, height: u16, events_height_min: u16) {
        if let Some(now) = self.places.iter_mut().find(|placed| placed.pane == Pane::Now)
            && now.inner().height >= height + events_height_min
        {
            now.summary_height = height;
        }
    }

    pub(crate) fn add_pane(&mut self, pane: Pane, area: Rect) {
        if !area.is_empty() {
            self.places.push(PanePlace { pane, area, summary_height: 0 });
        }
    }
}

/// A pane's area without its heading.
pub(crate) fn below_heading(area: Rect) -> Rect {
    split_top(area, 1).1
}

/// Splits an area into its first rows and the rest.
pub(crate) fn split_top(area: Rect, lines: u16) -> (Rect, Rect) {
    let lines = lines.min(area.height);
    let below = Rect { y: area.y + lines, height: area.height - lines, ..area };
    (Rect { height: lines, ..area }, below)
}

/// Splits an area into the rest and its last rows.
pub(crate) fn split_bottom(area: Rect, lines: u16) -> (Rect, Rect) {
    split_top(area, area.height - lines.min(area.height))
}

/// Splits an area into its first columns and the rest.
pub(crate) fn split_left(area: Rect, columns: u16) -> (Rect, Rect) {
    let columns = columns.min(area.width);
    let right = Rect { x: area.x + columns, width: area.width - columns, ..area };
    (Rect { width: columns, ..area }, right)
}

/// Splits an area into the rest and its last columns.
fn split_right(area: Rect, columns: u16) -> (Rect, Rect) {
    split_left(area, area.width - columns.min(area.width))
}
