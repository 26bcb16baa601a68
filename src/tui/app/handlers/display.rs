//! Handlers for the window's own settings: the stores, the diagrams, the zoom, the mouse, motion and the colours.

use crate::session::Simulation;
use crate::tui::screen::presenter;
use crate::tui::state::{App, DiagramChoice, LoopRequest, Pane, Ui};

impl App {
    /// Toggles the Store pane in the reading column, and closes any open list or answers.
    pub(crate) fn toggle_stores(&mut self) {
        let had_overlay = self.ui.opened.pane.is_some();
        self.ui.close_overlay();
        self.ui.log_panes.close_answers();
        self.ui.is_text_focused = false;
        self.ui.show_stores(!self.ui.stores || had_overlay);
        let size = (self.layout.area.width, self.layout.area.height);
        let is_hidden = self.ui.stores && self.view().arrange(size).place(Pane::Store).is_none();
        if is_hidden && self.ui.alarm.is_some() {
            self.ui.say("Store has no room until you close the alarm");
        }
    }

    pub(in crate::tui::app) fn toggle_zoom(&mut self) {
        if presenter::offers_zoom(&self.view(), &self.layout) {
            self.ui.focus_pane(Pane::Logs);
            self.ui.presents_zoomed = true;
            self.ui.zoom = true;
        } else if self.ui.presents && !self.ui.presents_zoomed {
            self.ui.logs_only = !self.ui.logs_only;
        } else {
            self.ui.zoom = !self.ui.zoom;
        }
        self.ui.log_panes.close_answers();
        self.ui.close_overlay();
    }

    /// Leaves the mouse to the terminal, or takes it back.
    pub(crate) fn toggle_mouse_capture(&mut self) {
        self.ui.preferences.gives_mouse = !self.ui.preferences.gives_mouse;
        let text = if self.ui.preferences.gives_mouse {
            "the mouse now selects text, as in any terminal: M takes it back"
        } else {
            "the mouse now selects and scrolls in this window: M gives it back"
        };
        self.ui.say(text);
        let captures_mouse = !self.ui.preferences.gives_mouse;
        self.send_loop_request(LoopRequest::Mouse(captures_mouse));
    }

    pub(in crate::tui::app) fn toggle_motion(&mut self) {
        let has_motion = !self.ui.preferences.has_motion();
        self.ui.preferences.set_motion(has_motion);
        self.ui.say(if has_motion {
            "motion is on: at x2 or slower, messages and timers move between ticks"
        } else {
            "motion is off: the picture changes once per tick"
        });
    }

    pub(crate) fn next_theme(&mut self) {
        let name = self.ui.preferences.next_theme();
        self.ui.say(format!("colours: {name}"));
    }

    pub(in crate::tui::app) fn next_diagram(&mut self) {
        if self.view().shows_presenter(&self.layout) && self.ui.shown_answers().is_none() {
            self.choose_next_scene();
            return;
        }
        let previous = self.view().diagram();
        self.ui.diagram = DiagramChoice::after(previous);
        let next = self.ui.diagram.chosen();
        // The Server pane is hidden together with the diagrams.
        let focused = self.ui.focused_pane();
        if Some(focused) == previous || (next.is_none() && focused == Pane::Server) {
            self.ui.focus_pane(next.unwrap_or_default());
        }
        let layout = self.view().arrange((self.layout.area.width, self.layout.area.height));
        match next {
            Some(pane) if layout.place(pane).is_none() => {
                self.ui.say(format!("{} appears once there is room for it", pane.name()));
            }
            None if layout.places == self.layout.places => {
                self.ui.say("Time and States are hidden");
            }
            _ => {}
        }
    }
}

/// Shows the diagram that corresponds to Figure 4 or Figure 5, if the open play is one of them.
pub(in crate::tui::app) fn show_diagram_of_figure(simulation: &Simulation, ui: &mut Ui) {
    match simulation.play().and_then(|(open, _)| open.shipped).map(|play| play.name) {
        Some("figure-4") => ui.diagram = DiagramChoice::Shown(Pane::States),
        Some("figure-5") => ui.diagram = DiagramChoice::Shown(Pane::Time),
        _ => {}
    }
}
