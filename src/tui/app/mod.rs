//! Routes input, runs the pending work, and reports its outcomes. This module has all methods of [`App`].
//!
//! Begin with [`input`], and [`layers`], which decides who gets an input. Then read `App::handle_key` in [`keys`]. Most
//! keys have a row in [`bindings`], whose handler is a function of a [feature](crate::tui::features). [`work`] runs what
//! the handlers have queued, [`settle`] lets the features follow the run, and [`frame`] prepares the next frame.

pub mod bindings;
mod commands;
mod export;
pub mod frame;
mod input;
mod keys;
pub(crate) mod layers;
mod mouse;
pub mod recording;
mod runs;
mod saved_focus;
mod settle;
pub(crate) mod slides;
mod work;

use crate::session::Simulation;
use crate::session::course::grading;
use crate::sim::exam::preset_warning;
use crate::tui::features::what_if::answers;
use crate::tui::features::{alarm, display, lesson, role_play, stepping};
use crate::tui::screen::panes::PANES;
use crate::tui::state::preferences::Preferences;
use crate::tui::state::{App, Frame, Outbox, RecentInput, RunStack, StatusTopic, Ui};
use crate::tui::view_model::View;

impl App {
    pub fn new(simulation: Simulation) -> Self {
        let mut app = Self {
            simulation,
            ui: Ui::default(),
            preferences: Preferences::default(),
            runs: RunStack::default(),
            recent_input: RecentInput::default(),
            outbox: Outbox::default(),
            frame: Frame::default(),
            now: 0,
        };
        role_play::watch_for_be(&mut app);
        display::show_diagram_of_figure(&mut app);
        app.restore_focus(&app.simulation.saved_focus.clone());
        answers::analyse_saved_logs(&mut app);
        app.introduce_run();
        lesson::sync_text(&mut app);
        stepping::resume(&mut app);
        app.mark_unsettled();
        app
    }

    pub fn view(&self) -> View<'_> {
        self.view_of(&self.simulation)
    }

    /// Whether the user has gone back in time.
    pub fn has_gone_back(&self) -> bool {
        self.view().has_gone_back()
    }

    /// A view of another simulation, as this window would show it.
    pub fn view_of<'a>(&'a self, simulation: &'a Simulation) -> View<'a> {
        View::new(self, simulation, &PANES, &bindings::KEYMAP, layers::LAYERS)
    }

    /// Says what the user has to know about a run that has just been opened. Each message replaces the one before.
    fn introduce_run(&mut self) {
        if let Some((open, position)) = self.simulation.play() {
            let narrator = self.simulation.narrator();
            if grading::is_hand_in(&open.play) {
                self.ui
                    .status
                    .warn("a hand-in has no task: to work on it, open the exercise or use --last");
            } else if position == 0 && narrator.can_continue() && !narrator.has_pages() {
                // A play without texts would otherwise look like a new cluster.
                let name = &open.name;
                self.ui
                    .status
                    .say(format!("{name}: press . for its next line, or n for its next milestone"));
            }
        }
        // If the user's own logs are impossible, the Answers pane says so. A warning could give away hidden answers.
        if !self.ui.what_if.is_analysing()
            && let Some(warning) = preset_warning(self.simulation.setup())
        {
            self.ui.status.warn_about(StatusTopic::ImpossibleLogs, warning);
        }
        alarm::warn_of_violation(self);
    }
}
