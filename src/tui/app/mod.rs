//! Routes input, runs the pending work, and reports its outcomes. This module has all methods of [`App`].
//!
//! Begin with [`layers`], which decides who gets an input, and then read `App::handle_key` in [`keys`]. Most keys have a
//! row in [`bindings`], whose handler is a function of a [feature](crate::tui::features) or one of the [`handlers`].
//! Anything that only the event loop can do, such as quitting, is returned as a [`LoopRequest`]. [`work`] runs what the
//! handlers have queued, [`frame`] prepares the next frame, and [`recording`] a series of them.

pub mod bindings;
pub mod frame;
mod guessed_keys;
pub mod handlers;
mod keys;
pub(crate) mod layers;
pub mod recording;
mod refusal;
pub(crate) mod replacing;
mod runs;
mod saved_focus;
mod slides;
mod work;

use crate::session::Simulation;
use crate::session::course::grading;
use crate::sim::exam::preset_warning;
use crate::tui::features::what_if::{answers, editor};
use crate::tui::features::{alarm, lesson, role_play};
use crate::tui::state::layout::{Layout, SizeClass};
use crate::tui::state::{App, LoopRequest, Run, StatusTopic, Ui};
use crate::tui::toolkit::input::Input;
use handlers::display;
use ratatui::layout::Position;

impl App {
    pub fn new(simulation: Simulation) -> Self {
        let mut ui = Ui::default();
        ui.be_read_up_to = role_play::be_scan_start(&simulation);
        display::show_diagram_of_figure(&simulation, &mut ui);
        ui.restore_focus(&simulation.saved_focus, 0);
        Self::say_how_to_advance_play(&simulation, &mut ui);
        if simulation.play().is_some_and(|(open, _)| grading::is_hand_in(&open.play)) {
            ui.warn("a hand-in has no task: to work on it, open the exercise or use --last");
        }
        let pending_logs = answers::analysis_of_saved_run(&simulation);
        // If the user's own logs are impossible, the Answers pane says so. A warning could give away hidden answers.
        if pending_logs.is_none()
            && let Some(warning) = preset_warning(simulation.setup())
        {
            ui.warn_about(StatusTopic::ImpossibleLogs, warning);
        }
        alarm::warn_of_violation(&simulation, &mut ui);
        let mut app = Self {
            pending_logs,
            simulation,
            ui,
            message_report: None,
            found: None,
            earlier_runs: Vec::new(),
            left_runs: Vec::new(),
            has_just_left_run: false,
            run_switches: 0,
            completions_are_stale: false,
            unsaved_progress: None,
            unsaved_results: Vec::new(),
            now: 0,
            last_key: None,
            last_click: None,
            stepping_arrow: None,
            layout: Layout::default(),
            request: LoopRequest::Nothing,
        };
        lesson::sync_text(&mut app);
        app.resume_stepping();
        app
    }

    /// The other open runs, then the current one. Each comes with the name of the file that opens at its current
    /// moment, if any.
    pub fn into_runs(self) -> impl Iterator<Item = (Simulation, Option<String>)> {
        let current = Run { simulation: self.simulation, ui: self.ui };
        let runs = self.left_runs.into_iter().chain(self.earlier_runs).chain([current]);
        runs.map(|Run { simulation, ui }| {
            let is_saved = ui.saved_extent.is_some_and(|extent| {
                extent.moment == simulation.history().here() && extent.next_line.is_none()
            });
            let file_name = if is_saved { ui.saved_as } else { None };
            (simulation, file_name)
        })
    }

    /// Explains how to advance a play without texts, which would otherwise look like a new cluster.
    fn say_how_to_advance_play(simulation: &Simulation, ui: &mut Ui) {
        let Some((play, position)) = simulation.play() else { return };
        let narrator = simulation.narrator();
        if position == 0 && narrator.can_continue() && !narrator.has_pages() {
            ui.say(format!(
                "{}: press . for its next line, or n for its next milestone",
                play.name
            ));
        }
    }

    /// Handles an input. Mouse positions refer to the most recent layout.
    pub fn update(&mut self, input: &Input) -> LoopRequest {
        // Several keys can arrive between two frames.
        self.refresh_stepping();
        self.track_selected_message();
        // Before the first frame, the layout is empty.
        let is_too_small = self.layout.class == SizeClass::TooSmall && !self.layout.area.is_empty();
        if matches!(input, Input::Key(_) | Input::Paste(_) | Input::Wheel { .. }) {
            self.last_click = None;
        }
        match input {
            Input::Key(key) if is_too_small => self.press_while_too_small(*key),
            Input::Paste(_) | Input::Click { .. } | Input::Wheel { .. } if is_too_small => {}
            Input::Key(key) => self.press(*key),
            Input::Paste(text) => self.dispatch(|layer, app| (layer.paste)(app, text)),
            Input::Click { column, row } => {
                self.dispatch(|layer, app| Ok((layer.click)(app, Position::new(*column, *row))));
            }
            Input::Wheel { up, column, row } => {
                self.dispatch(|layer, app| {
                    Ok((layer.wheel)(app, *up, Position::new(*column, *row)))
                });
            }
            Input::Background { is_light } => self.ui.preferences.heed_background(*is_light),
            Input::Resize | Input::Resumed => {}
        }
        self.raise_postponed_alarm();
        editor::open_if_typed(self);
        self.track_selected_message();
        self.discard_unused_message_report();
        self.ui.resume_if_menu_closed();
        answers::update(self);
        std::mem::take(&mut self.request)
    }

    pub(crate) fn send_loop_request(&mut self, request: LoopRequest) {
        self.request = request;
    }
}
