//! Renders a frame: updates the derived state of an [`App`], lays out the screen, and draws it.

use super::bindings::KEYMAP;
use super::layers::LAYERS;
use crate::raft::node::Role;
use crate::session::Simulation;
use crate::tui::features::prompt::{self, completion};
use crate::tui::features::what_if::answers;
use crate::tui::features::{lesson, role_play};
use crate::tui::screen::bars::status_line;
use crate::tui::screen::draw::draw;
use crate::tui::screen::panes::PANES;
use crate::tui::state::layout::{Layout, SizeClass};
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, Pane, StatusTopic, Ui};
use crate::tui::toolkit::print::line;
use crate::tui::toolkit::theme::{Palette, Theme};
use crate::tui::view_model::View;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

impl<'a> View<'a> {
    pub fn of(simulation: &'a Simulation, ui: &'a Ui) -> Self {
        Self::new(simulation, ui, &PANES, &KEYMAP, LAYERS)
    }
}

impl App {
    pub fn view(&self) -> View<'_> {
        View::of(&self.simulation, &self.ui)
    }

    /// Lays out a screen of this size in cells, and clamps the cursors.
    pub fn lay_out_frame(&mut self, width: u16, height: u16) -> Layout {
        self.ui.last_frame.note_size(width, height);
        self.ui.presents_zoomed &= self.ui.zoom;
        // Library users cannot set `logs_only`, so they request it by setting both `presents` and `zoom`.
        if self.ui.presents && self.ui.zoom && !self.ui.presents_zoomed {
            self.ui.zoom = false;
            self.ui.logs_only = true;
        }
        self.ui.logs_only &= self.ui.presents;
        role_play::apply_be_statements(self);
        self.follow_leader();
        self.track_selected_message();
        completion::update_completions(self);
        lesson::sync_text(self);
        prompt::update_preview(self);
        self.refresh_explanation();
        self.refresh_stepping();
        self.refresh_past_steps();
        answers::update(self);
        self.ui.reserve_log_space(self.simulation.play().map(|(open, _)| open));
        self.ui.minute = self.minute_at(self.now).map(|(minute, _)| minute);
        // The scene depends on the layout, so the last frame's must not influence it.
        self.ui.scene.shown = None;
        let mut layout = self.view().arrange((width, height));
        self.layout.clone_from(&layout);
        self.ui.last_frame.note_layout(&layout);
        self.refresh_scene();
        if self.view().shows_presenter(&layout) {
            self.ui.last_frame.now_area = Rect::ZERO;
        }
        self.remove_outdated_status();
        layout.make_room_for_status(status_line::extra_height(&self.ui, layout.area.width));
        self.layout.clone_from(&layout);
        // If nothing is shown, leave the cursors alone.
        if layout.class != SizeClass::TooSmall {
            self.clamp_cursors(&layout);
        }
        layout
    }

    fn remove_outdated_status(&mut self) {
        let is_outdated = match self.ui.status_topic() {
            Some(StatusTopic::StillRunning) => !self.simulation.is_busy(),
            Some(StatusTopic::TooSmallToPresent) => self.view().presenter_fits(&self.layout),
            _ => false,
        };
        if is_outdated {
            self.ui.clear_status();
        }
        self.ui.clear_status_if_expired(self.now, self.simulation.view().leader());
    }

    /// The cell at which typed text appears, if the frame that was prepared last has a text field.
    pub(crate) fn caret(&self) -> Option<Position> {
        if self.layout.class == SizeClass::TooSmall {
            return None;
        }
        let view = self.view();
        let find_caret = view.open_layers().find_map(|layer| layer.caret)?;
        find_caret(&view, &self.layout)
    }

    fn clamp_cursors(&mut self, layout: &Layout) {
        let view = self.view();
        let top = self.ui.top_pane();
        let needs_clamping = |pane: &Pane| match pane {
            // Counting these two panes' rows is expensive. Their cursors are clamped when drawn or moved.
            Pane::Why if self.ui.follows_newest => false,
            Pane::Store if self.ui.focused_pane() != Pane::Store => false,
            // The help always has at least two rows, so this cursor is in range.
            Pane::Help if self.ui.pane_scroll(Pane::Help).cursor <= 1 => false,
            _ => layout.place(*pane).is_some() || Some(*pane) == top,
        };
        let panes = PANES.iter().map(|row| row.pane).filter(needs_clamping);
        let extents: Vec<_> = panes.map(|pane| (pane, view.pane_extent(pane, layout))).collect();
        for (pane, extent) in extents {
            self.ui.fit_scroll(pane, extent);
        }
    }

    /// Selects the played server or else the leader, unless the user has selected another server.
    fn follow_leader(&mut self) {
        // While the action menu is open, keep the selection, or its actions would apply to a different server.
        let is_following = self.ui.follows_leader && self.ui.opened.pane != Some(Pane::Actions);
        if let Some(played) = &self.ui.played
            && played.is_played()
        {
            if is_following || played.pauses_run() {
                self.ui.selected = played.role_play.server;
            }
        } else if is_following
            && !self.is_writing_to_selected()
            && let Some(leader) = self.simulation.view().leader()
        {
            self.ui.selected = leader;
        }
    }

    /// Whether a write is being typed for the selected leader. The write must go to that server, even if another leader
    /// is elected meanwhile.
    fn is_writing_to_selected(&self) -> bool {
        let selected = self.simulation.view().node(self.ui.selected);
        self.ui.prompt.as_ref().is_some_and(|prompt| prompt.kind() == PromptKind::Client)
            && selected.is_some_and(|node| node.role() == Some(Role::Leader))
    }

    /// The text of the current frame, drawn without colours so that every sign is a character.
    pub(crate) fn screen_as_plain_text(&self) -> String {
        let is_ascii = false;
        let theme = Theme::new(Palette::Never, is_ascii);
        let mut view = self.view();
        view.theme = &theme;
        let area = self.layout.area;
        let mut frame = Buffer::empty(area);
        draw(&view, &view.arrange((area.width, area.height)), &mut frame);
        let is_styled = false;
        let lines: Vec<_> = (0..area.height).map(|row| line(&frame, row, is_styled)).collect();
        lines.join("\n")
    }
}

/// Renders an app's frame for a screen of this size, in cells.
pub fn frame(app: &mut App, (width, height): (u16, u16)) -> Buffer {
    let layout = app.lay_out_frame(width, height);
    let mut buffer = Buffer::empty(layout.area);
    draw(&app.view(), &layout, &mut buffer);
    buffer
}

/// Renders the frame as lines of text, with colours if `styled`.
pub fn frame_lines(app: &mut App, size: (u16, u16), styled: bool) -> Vec<String> {
    let buffer = frame(app, size);
    let (_, height) = size;
    (0..height).map(|row| line(&buffer, row, styled)).collect()
}
