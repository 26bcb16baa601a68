//! The clock, the selection and the focus of a test window. They are read from its state, and so hold for any look.

use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use granary::ids::{Index, NodeId};
use granary::tui::state::Pane;

impl TestWindow {
    pub fn tick(&self) -> u64 {
        self.view().now().0
    }

    /// Never [`ClockState::Slowed`], because only an event loop slows the clock.
    pub fn clock_state(&self) -> ClockState {
        if self.app.ui.clock.is_running() {
            ClockState::Running
        } else if self.app.simulation.servers().is_live() {
            ClockState::Live
        } else if self.app.has_gone_back() {
            ClockState::InPast
        } else {
            ClockState::Paused
        }
    }

    pub fn selected_server(&self) -> NodeId {
        self.app.view().selected().id()
    }

    /// The index under the cursor in the selected server's log.
    pub fn selected_entry(&self) -> Option<Index> {
        self.app.view().chosen_index()
    }

    pub fn focused_pane(&self) -> Pane {
        self.app.ui.selection.focused_pane()
    }

    /// Asserts that `tick` is over, and the next one has not begun.
    #[track_caller]
    pub fn assert_tick(&mut self, tick: u64) -> &mut Self {
        let shown = self.shown();
        assert_eq!(self.tick(), tick, "\n{shown}");
        assert!(!self.view().is_mid_tick(), "tick {tick} is not over:\n{shown}");
        self
    }

    #[track_caller]
    pub fn assert_clock(&mut self, state: ClockState) -> &mut Self {
        let shown = self.shown();
        assert_eq!(self.clock_state(), state, "\n{shown}");
        self
    }

    #[track_caller]
    pub fn assert_clock_is_not(&mut self, state: ClockState) -> &mut Self {
        let shown = self.shown();
        assert_ne!(self.clock_state(), state, "\n{shown}");
        self
    }

    /// Asserts that the server with this number is selected.
    #[track_caller]
    pub fn assert_selected(&mut self, server: u64) -> &mut Self {
        let shown = self.shown();
        assert_eq!(self.selected_server(), NodeId(server), "\n{shown}");
        self
    }

    #[track_caller]
    pub fn assert_focus(&mut self, pane: Pane) -> &mut Self {
        let shown = self.shown();
        assert_eq!(self.focused_pane(), pane, "\n{shown}");
        self
    }
}
