//! The public types for panes and layouts, which are frozen for API compatibility.
//!
//! Programs can match or construct those types exhaustively, so they cannot describe a newer pane. The window therefore
//! has private types of the same names, and this file converts between the two. The window must not use this file.

use crate::sim::cluster::ClusterEvent;
use crate::tui::features::prompt;
use crate::tui::screen::bars::footer;
use crate::tui::screen::{self, panes, presenter};
use crate::tui::state::layout::{self, ReadingSpace, SizeClass, below_heading};
use crate::tui::state::prompt::Prompt;
use crate::tui::state::released::{Mode, Pane};
use crate::tui::state::{self, App, Subject, Ui};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};
use crate::tui::view_model::sheet::Sheet;
use crate::tui::view_model::{self, Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use std::collections::BTreeSet;
use strum::EnumCount;

/// The definition of a pane: its name and its callbacks.
pub struct PaneRow {
    pub pane: Pane,
    /// The name in its heading.
    pub name: &'static str,
    /// The key modes while it is on top, highest priority first.
    pub modes: &'static [Mode],
    /// Builds the contents of a text pane. If set, `title`, `rows`, `draw` and `hit` are not needed.
    pub sheet: Option<fn(&View<'_>) -> Sheet>,
    /// Builds the heading's caption and counter for a given width.
    pub title: fn(&View<'_>, u16) -> Heading,
    /// Returns the length of the pane's list, and how many rows fit in an area.
    pub rows: fn(&View<'_>, Rect) -> Extent,
    pub draw: fn(&View<'_>, Rect, &mut Buffer),
    /// The target of a click in its area. With `None`, the click only focuses the pane.
    pub hit: fn(&View<'_>, Rect, Position) -> Option<Target>,
    /// Applies a motion, given the number of servers. Returns whether anything moved.
    pub go: fn(&mut Ui, Motion, usize, Extent) -> bool,
    /// The searchable text of each row.
    pub texts: Option<fn(&View<'_>) -> Vec<String>>,
    /// Details of its selection. `None` falls back to the selected server.
    pub details: fn(&View<'_>) -> Option<Sheet>,
    /// Returns the subject that the `w` (why) key explains.
    pub why: fn(&View<'_>) -> Subject,
    /// Returns the event from which the user starts to follow a chain of causes.
    pub event: fn(&View<'_>) -> Option<ClusterEvent>,
    /// Whether it stays visible during a lesson's question, because it cannot give the answer away.
    pub stays_at_questions: bool,
}

impl PaneRow {
    pub(super) const fn of(row: &view_model::PaneRow) -> Self {
        Self {
            pane: row.pane.released(),
            name: row.name,
            modes: row.modes.released,
            sheet: row.sheet,
            title: row.title,
            rows: row.rows,
            draw: row.draw,
            hit: row.hit,
            go: row.go,
            texts: row.texts,
            details: row.details,
            why: row.why,
            event: row.event,
            stays_at_questions: row.stays_at_questions,
        }
    }
}

/// The defaults for a pane's definition.
pub const PLAIN: PaneRow = PaneRow::of(&view_model::PANE_DEFAULTS);

/// Every pane, in the order of [`Pane`].
pub static PANES: [PaneRow; Pane::COUNT] = {
    let mut rows = [PLAIN; Pane::COUNT];
    let mut position = 0;
    while position < panes::PANES.len() {
        let row = &panes::PANES[position];
        if row.pane.is_released() {
            rows[row.pane.released() as usize] = PaneRow::of(row);
        }
        position += 1;
    }
    rows
};

impl Pane {
    /// Whether this is a fixed pane rather than an overlay, and so can have the focus.
    pub fn has_place(self) -> bool {
        self.current().is_fixed()
    }

    pub fn row(self) -> &'static PaneRow {
        &PANES[self as usize]
    }

    pub fn name(self) -> &'static str {
        self.row().name
    }

    /// The extent of its list, given the area below its heading.
    pub fn extent(self, view: &View<'_>, area: Rect) -> Extent {
        self.shown_in(view.ui).row().extent(view, area)
    }

    /// The searchable text of each row. `None` if the pane cannot be searched.
    pub fn texts(self, view: &View<'_>) -> Option<Vec<String>> {
        self.shown_in(view.ui).row().row_texts(view)
    }

    /// Converts to the private pane type. Several private panes can map to one public pane, so the one on screen is
    /// preferred.
    fn shown_in(self, ui: &Ui) -> state::Pane {
        let mut shown = [ui.top_pane(), ui.diagram.chosen()].into_iter().flatten();
        shown.find(|pane| pane.released() == self).unwrap_or(self.current())
    }
}

impl Mode {
    pub fn all() -> BTreeSet<Self> {
        let modes = panes::PANES.iter().flat_map(|row| row.modes.released);
        modes.copied().chain([Self::Prompt]).collect()
    }
}

/// Inputs to the layout other than the size.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LayoutNeeds {
    pub servers: usize,
    pub reading: ReadingSpace,
    /// The pane that fills the window.
    pub zoom: Option<Pane>,
    /// Whether the Store pane replaces the Time and Why panes.
    pub stores: bool,
}

/// A visible pane and its area.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PanePlace {
    pub pane: Pane,
    /// The whole pane, including its heading.
    pub area: Rect,
}

impl PanePlace {
    pub fn inner(&self) -> Rect {
        below_heading(self.area)
    }
}

/// The rectangles of one frame.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Layout {
    /// The drawn area, at most [`layout::SIZE_MAX`].
    pub area: Rect,
    pub class: SizeClass,
    pub header: Rect,
    /// The visible panes that can have the focus. Empty if the class is [`SizeClass::TooSmall`].
    pub places: Vec<PanePlace>,
    /// The area for texts and overlays, including its heading.
    pub reading: Option<Rect>,
    /// The area for completions, including their heading. They cover the Now and Why panes.
    pub offers: Rect,
    /// The footer: key hints, or the prompt.
    pub keys: Rect,
}

impl Layout {
    /// Lays out a screen of any size.
    pub fn of(width: u16, height: u16, needs: &LayoutNeeds) -> Self {
        let has_time = SizeClass::of(width, height) >= SizeClass::Wide;
        let needs = layout::LayoutNeeds {
            servers: needs.servers,
            reading: needs.reading,
            zoom: needs.zoom.map(Pane::current),
            stores: needs.stores,
            diagram: if has_time { Some(state::Pane::Time) } else { None },
            has_request: false,
            reading_kind: layout::ReadingKind::Other,
            band: layout::Band::Unwanted,
        };
        Self::from_internal(layout::Layout::of((width, height), &needs))
    }

    /// Where a pane is. `None` if it is not visible.
    pub fn place(&self, pane: Pane) -> Option<&PanePlace> {
        self.places.iter().find(|placed| placed.pane == pane)
    }

    /// The area of a pane below its heading. Empty if the pane is not visible.
    pub fn inner(&self, pane: Pane) -> Rect {
        self.place(pane).map_or(Rect::ZERO, PanePlace::inner)
    }

    /// The pane that contains a cell. `None` on the header, the footer and the reading area.
    pub fn pane_at(&self, position: Position) -> Option<&PanePlace> {
        self.places.iter().find(|placed| placed.area.contains(position))
    }

    fn from_internal(layout: layout::Layout) -> Self {
        let layout::Layout {
            area,
            class,
            header,
            places,
            reading_area: reading,
            completions: offers,
            footer: keys,
            ..
        } = layout;
        let places = places.into_iter().filter(|placed| placed.pane.can_have_focus());
        let places =
            places.map(|it| PanePlace { pane: it.pane.released(), area: it.area }).collect();
        Self { area, class, header, places, reading, offers, keys }
    }

    fn current(&self, ui: &Ui) -> layout::Layout {
        let Self { area, class, header, reading, offers, keys, .. } = *self;
        let places = Vec::new();
        let mut layout = layout::Layout {
            area,
            class,
            header,
            places,
            reading_area: reading,
            completions: offers,
            footer: keys,
            has_band: ui.last_frame.has_band,
        };
        for placed in &self.places {
            layout.add_pane(placed.pane.shown_in(ui), placed.area);
        }
        // The Now pane takes the part of the completions area above the Why pane.
        if let Some(why) = self.place(Pane::Why) {
            let height = why.area.y.saturating_sub(offers.y);
            layout.add_pane(state::Pane::Now, Rect { height, ..offers });
        }
        let band = ui.last_frame.band_area;
        let mut areas = self.places.iter().map(|placed| placed.area).chain([offers]).chain(reading);
        if area.union(band) == area && !areas.any(|other| other.intersects(band)) {
            layout.add_pane(state::Pane::StoreBand, band);
        }
        layout
    }
}

impl Ui {
    pub fn focused(&self) -> Pane {
        self.focused_pane().released()
    }

    pub fn focus(&mut self, pane: Pane) {
        self.focus_pane(pane.shown_in(self));
    }

    /// Focuses the next visible pane, or the previous one if `back`, wrapping around.
    pub fn focus_next(&mut self, layout: &Layout, back: bool) {
        self.focus_next_pane(&layout.current(self), back);
    }

    /// The topmost overlay, which gets the reading column.
    pub fn top(&self) -> Option<Pane> {
        self.top_pane().map(state::Pane::released)
    }

    /// The pane that movement keys apply to.
    pub fn active_pane(&self) -> Pane {
        self.pane_in_use().released()
    }

    /// Opens an overlay in the reading column, scrolled to the top.
    pub fn open(&mut self, pane: Pane) {
        self.open_pane(pane.current());
    }

    pub fn scroll_of(&self, pane: Pane) -> Scroll {
        self.pane_scroll(pane.shown_in(self))
    }

    pub fn scroll_of_mut(&mut self, pane: Pane) -> &mut Scroll {
        self.pane_scroll_mut(pane.shown_in(self))
    }

    /// Clamps a pane's cursor, or moves it to the last row if the pane follows new rows.
    pub fn fit(&mut self, pane: Pane, extent: Extent) {
        self.fit_scroll(pane.shown_in(self), extent);
    }

    /// A pane's scroll state as it is drawn.
    pub fn seen(&self, pane: Pane, extent: Extent) -> Scroll {
        self.visible_scroll(pane.shown_in(self), extent)
    }

    /// The cursor's row in a pane with `count` rows.
    pub fn cursor(&self, pane: Pane, count: usize) -> usize {
        self.pane_cursor(pane.shown_in(self), count)
    }
}

impl View<'_> {
    /// The overlay in the reading column.
    pub fn top(&self) -> Option<Pane> {
        self.top_pane().map(state::Pane::released)
    }

    /// The modes in which a key is looked up, topmost first.
    pub fn modes(&self) -> &[Mode] {
        self.released_modes
            .get_or_init(|| self.key_modes().iter().map(|it| it.released()).collect())
    }

    pub fn layout(&self, size: (u16, u16)) -> Layout {
        Layout::from_internal(self.arrange(size))
    }

    /// The extent of a pane's list. Empty if the pane is not visible.
    pub fn extent(&self, pane: Pane, layout: &Layout) -> Extent {
        self.pane_extent(pane.shown_in(self.ui), &layout.current(self.ui))
    }
}

impl App {
    /// Lays out a screen of this size in cells, and clamps the cursors.
    pub fn prepare_frame(&mut self, width: u16, height: u16) -> Layout {
        Layout::from_internal(self.lay_out_frame(width, height))
    }

    /// Moves a pane's cursor to a row.
    pub fn put(&mut self, pane: Pane, row: usize) {
        self.move_cursor_to_row(pane.shown_in(&self.ui), row);
    }
}

impl Sheet {
    /// The target of a click in a pane that shows this sheet.
    pub fn hit(
        &self,
        view: &View<'_>,
        pane: Pane,
        area: Rect,
        position: Position,
    ) -> Option<Target> {
        self.target_at(view, pane.shown_in(view.ui), area, position)
    }
}

/// Draws a frame into a blank buffer. Anything outside the layout's area stays blank.
pub fn draw_frame(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    screen::draw::draw(view, &layout.current(view.ui), buffer);
}

/// Draws the fixed panes with their headings, and the reading column.
pub fn draw_panes(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    panes::draw(view, &layout.current(view.ui), buffer);
}

/// The pane at a cell of the screen, and the target of a click there.
pub fn hit_pane(
    view: &View<'_>,
    layout: &Layout,
    position: Position,
) -> Option<(Pane, Option<Target>)> {
    let (pane, target) = panes::hit(view, &layout.current(view.ui), position)?;
    Some((pane.released(), target))
}

/// The key that a click presses, in the footer, in the list of senders or in the reading column.
pub fn key_at(view: &View<'_>, layout: &Layout, position: Position) -> Option<Key> {
    panes::keys_at(view, &layout.current(view.ui), position).first().copied()
}

pub fn draw_footer(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    footer::draw(view, &layout.current(view.ui), buffer);
}

/// The key in the footer that a click presses.
pub fn hit_footer(view: &View<'_>, layout: &Layout, position: Position) -> Option<Key> {
    footer::keys_at(view, &layout.current(view.ui), position).first().copied()
}

pub fn draw_prompt(view: &View<'_>, prompt: &Prompt, layout: &Layout, buffer: &mut Buffer) {
    prompt::draw::draw_prompt(view, prompt, &layout.current(view.ui), buffer);
}

/// The key beside the prompt that a click presses.
pub fn hit_prompt(
    view: &View<'_>,
    prompt: &Prompt,
    layout: &Layout,
    position: Position,
) -> Option<Key> {
    prompt::draw::hit(view, prompt, &layout.current(view.ui), position)
}

/// Draws the presenter view, except for the footer.
pub fn draw_presenter(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    presenter::draw(view, &layout.current(view.ui), buffer);
}

/// Whether the screen is large enough for the presenter view.
pub fn presenter_fits(view: &View<'_>, layout: &Layout) -> bool {
    view.presenter_fits(&layout.current(view.ui))
}

/// Whether the presenter view is showing: it is on, it fits, and nothing but a text is open.
pub fn is_presenter_shown(view: &View<'_>, layout: &Layout) -> bool {
    view.shows_presenter(&layout.current(view.ui))
}
