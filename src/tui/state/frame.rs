//! What is computed for a frame before it is drawn. It is derived from the simulation, the [`Ui`](super::Ui), the time
//! and the size of the screen.

use super::PlayNeeds;
use super::cursors::Cursors;
use super::layout::{Layout, SizeClass};
use crate::session::OpenPlay;
use crate::session::course::lecture::chapters;
use crate::tui::features::stepping::state::PastSteps;
use ratatui::layout::Rect;

#[derive(Clone, Debug, Default)]
pub(crate) struct Frame {
    /// In cells. `None` until the event loop has reported it.
    screen_size: Option<(u16, u16)>,
    layout: Layout,
    /// The area of the summary in the Now pane, before a long status line covers any of it.
    summary_area: Rect,
    play_needs: PlayNeeds,
    /// The name of the play for which `play_needs` was computed.
    play_needs_of: Option<String>,
    minute: Option<u64>,

    pub(crate) past_steps: PastSteps,
    /// The cursors before this frame clamped them, if it was prepared in the middle of a command.
    unclamped_cursors: Option<Box<Cursors>>,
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

    /// Empty if the frame has no summary.
    pub(crate) fn summary_area(&self) -> Rect {
        self.summary_area
    }

    pub(crate) fn size_class(&self) -> SizeClass {
        self.screen_size.map(|(width, height)| SizeClass::of(width, height)).unwrap_or_default()
    }

    /// What is reserved for the open play.
    pub(crate) fn play_needs(&self) -> &PlayNeeds {
        &self.play_needs
    }

    /// The lecture's current minute. `None` until the lecturer first turns a page.
    pub(crate) fn minute(&self) -> Option<u64> {
        self.minute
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
        self.summary_area = layout.summary();
        self.layout = layout;
    }

    pub(crate) fn make_room_for_status(&mut self, extra_height: u16) {
        self.layout.make_room_for_status(extra_height);
    }

    pub(crate) fn reserve_for_play(&mut self, open: Option<&OpenPlay>, presents: bool) {
        if open.map(|open| &open.name) != self.play_needs_of.as_ref() {
            self.play_needs = open.map(|open| PlayNeeds::of(&open.play)).unwrap_or_default();
            self.play_needs_of = open.map(|open| open.name.clone());
        }
        // Outside the presenter view, a lecture is shown like any other play.
        self.play_needs.is_lecture =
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
}
