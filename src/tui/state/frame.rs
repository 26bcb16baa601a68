//! What is computed for a frame before it is drawn. It is derived from the simulation, the [`Ui`](super::Ui), the time
//! and the size of the screen.

use super::cursors::Cursors;
use super::layout::{Layout, SizeClass};
use super::{LogSpace, Pane, Scene};
use crate::session::OpenPlay;
use crate::session::course::lecture::chapters;
use crate::tui::features::stepping::state::PastSteps;
use ratatui::layout::Rect;

#[derive(Clone, Debug, Default)]
pub(crate) struct Frame {
    /// In cells. `None` until the event loop has reported it.
    screen_size: Option<(u16, u16)>,
    layout: Layout,
    areas: PaneAreas,
    log_space: LogSpace,
    /// The name of the play for which `log_space` was computed.
    log_space_of: Option<String>,
    minute: Option<u64>,
    scene: Option<Scene>,
    pub(crate) past_steps: PastSteps,
    /// The cursors before this frame clamped them, if it was prepared in the middle of a command.
    unclamped_cursors: Option<Box<Cursors>>,
}

/// What the panes need to know about the layout, before a long status line covers any of them.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PaneAreas {
    /// The frame has the Store pane, so the logs need no strip for the stores.
    pub(crate) has_store_pane: bool,
    /// See [`Layout::has_band`].
    pub(crate) has_band: bool,
    /// The area of the Now pane, below its heading. Empty if the frame does not have that pane.
    pub(crate) now_area: Rect,
    /// The area of the server table, below its titles.
    pub(crate) logs_area: Rect,
}

impl Frame {
    /// Empty until the first frame is prepared.
    pub(crate) fn layout(&self) -> &Layout {
        &self.layout
    }

    pub(crate) fn screen_size(&self) -> Option<(u16, u16)> {
        self.screen_size
    }

    /// The size of the layout, which may be less than that of a very large screen.
    pub(crate) fn size(&self) -> (u16, u16) {
        (self.layout.area.width, self.layout.area.height)
    }

    pub(crate) fn areas(&self) -> &PaneAreas {
        &self.areas
    }

    pub(crate) fn size_class(&self) -> SizeClass {
        self.screen_size.map(|(width, height)| SizeClass::of(width, height)).unwrap_or_default()
    }

    /// The space reserved for the logs of the open play.
    pub(crate) fn log_space(&self) -> &LogSpace {
        &self.log_space
    }

    /// The lecture's current minute. `None` until the lecturer first turns a page.
    pub(crate) fn minute(&self) -> Option<u64> {
        self.minute
    }

    /// `None` if the presenter view is off or covered, or shows only the logs.
    pub(crate) fn scene(&self) -> Option<Scene> {
        self.scene
    }

    /// Forgets what was computed from the previous run. The layout stays, because it is still on the screen.
    pub(crate) fn forget_run(&mut self) {
        let layout = std::mem::take(&mut self.layout);
        *self = Self { screen_size: self.screen_size, layout, ..Self::default() };
    }

    /// Records the size of the screen. This comes before the layout, because the panes' heights depend on it.
    pub(crate) fn set_size(&mut self, size: (u16, u16)) {
        self.screen_size = Some(size);
    }

    pub(crate) fn set_layout(&mut self, layout: Layout) {
        self.areas = PaneAreas {
            has_store_pane: layout.place(Pane::Store).is_some(),
            has_band: layout.has_band,
            now_area: layout.inner(Pane::Now),
            logs_area: layout.inner(Pane::Logs),
        };
        self.layout = layout;
    }

    /// Records that the presenter view covers the Now pane.
    pub(crate) fn cover_now_pane(&mut self) {
        self.areas.now_area = Rect::ZERO;
    }

    pub(crate) fn make_room_for_status(&mut self, extra_height: u16) {
        self.layout.make_room_for_status(extra_height);
    }

    pub(crate) fn reserve_log_space(&mut self, open: Option<&OpenPlay>, presents: bool) {
        if open.map(|open| &open.name) != self.log_space_of.as_ref() {
            self.log_space = open.map(|open| LogSpace::of(&open.play)).unwrap_or_default();
            self.log_space_of = open.map(|open| open.name.clone());
        }
        // Outside the presenter view, a lecture is shown like any other play.
        self.log_space.is_lecture =
            presents && open.is_some_and(|open| !chapters(&open.play.statements).is_empty());
    }

    pub(crate) fn keep_unclamped_cursors(&mut self, cursors: Cursors) {
        self.unclamped_cursors = Some(Box::new(cursors));
    }

    pub(crate) fn take_unclamped_cursors(&mut self) -> Option<Cursors> {
        self.unclamped_cursors.take().map(|cursors| *cursors)
    }

    pub(crate) fn set_minute(&mut self, minute: Option<u64>) {
        self.minute = minute;
    }

    pub(crate) fn set_scene(&mut self, scene: Option<Scene>) {
        self.scene = scene;
    }
}
