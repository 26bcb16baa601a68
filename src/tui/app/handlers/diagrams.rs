//! The key `v`, which cycles through the diagrams: the Time pane, the States pane, and then neither.

use crate::session::Simulation;
use crate::tui::state::{App, DiagramChoice, Pane, Ui};

impl App {
    pub(in crate::tui::app) fn next_diagram(&mut self) {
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
