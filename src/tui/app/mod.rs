//! Handles input. This module has all methods of [`App`], which turn an input into changes of the UI state and the
//! simulation.
//!
//! Begin with `App::handle_key` in [`keys`]. Most keys have a row in [`bindings`], which gives their handler, or the reason why
//! they are unavailable. The handlers are in [`handlers`], or in [`overlays`] for a list, the help or the alarm. Anything
//! that only the event loop can do, such as quitting, is returned as a [`LoopRequest`]. A handler that cannot do its work
//! returns a [`refusal::KeyRefusal`].
//!
//! This file takes an input and runs the pending work. [`frame`] prepares the next frame, and [`recording`] a series of
//! them.

pub(crate) mod bindings;
pub(crate) mod frame;
pub(crate) mod handlers;
mod keys;
pub(crate) mod layers;
pub(crate) mod recording;
pub(crate) mod refusal;
pub(crate) mod replacing;
mod saved_focus;

use crate::session::course::grading;
use crate::session::moments::MemoryFull;
use crate::session::{OpenError, Simulation, StatementOutcome};
use crate::sim::explain::logs::preset_warning;
use crate::sim::follow::News;
use crate::sim::play::print::statement_text;
use crate::sim::search::SearchStatus;
use crate::tui::features::role_play;
use crate::tui::screen::presenter;
use crate::tui::state::layout::Layout;
use crate::tui::state::played_server::PlayedServer;
use crate::tui::state::{App, LoopRequest, Pane, PendingLogs, Run, StatusTopic, Ui};
use crate::tui::toolkit::input::Input;
use handlers::diagrams;
use ratatui::layout::Position;

/// How many actions of server processes are replayed before the event loop checks the time again.
const REPLAY_BATCH: usize = 200;

impl App {
    pub fn new(simulation: Simulation) -> Self {
        let mut ui = Ui::default();
        ui.be_read_up_to = role_play::be_scan_start(&simulation);
        diagrams::show_diagram_of_figure(&simulation, &mut ui);
        ui.restore_focus(&simulation.saved_focus, 0);
        Self::say_how_to_advance_play(&simulation, &mut ui);
        if simulation.play().is_some_and(|(open, _)| grading::is_hand_in(&open.play)) {
            ui.warn("a hand-in has no task: to work on it, open the exercise or use --last");
        }
        let pending_logs = PendingLogs::of_saved_run(&simulation);
        // If the user's own logs are impossible, the Answers pane says so. A warning could give away hidden answers.
        if pending_logs.is_none()
            && let Some(warning) = preset_warning(simulation.setup())
        {
            ui.warn_about(StatusTopic::ImpossibleLogs, warning);
        }
        Self::warn_of_violation(&simulation, &mut ui);
        let mut app = Self {
            pending_logs,
            simulation,
            ui,
            message_report: None,
            found: None,
            earlier_runs: Vec::new(),
            completions_are_stale: false,
            unsaved_progress: None,
            now: 0,
            last_key: None,
            stepping_arrow: None,
            layout: Layout::default(),
            request: LoopRequest::Nothing,
        };
        app.sync_text();
        app.resume_stepping();
        app
    }

    /// The runs that were set aside, then the current one. Each comes with the name of the file that holds its current
    /// moment, if any.
    pub fn into_runs(self) -> impl Iterator<Item = (Simulation, Option<String>)> {
        let current = Run { simulation: self.simulation, ui: self.ui };
        self.earlier_runs.into_iter().chain([current]).map(|Run { simulation, ui }| {
            let is_saved = ui.saved_at == Some(simulation.history().here());
            let file_name = if is_saved { ui.saved_as } else { None };
            (simulation, file_name)
        })
    }

    /// Explains how to advance a play without texts, which would otherwise look like a new cluster.
    fn say_how_to_advance_play(simulation: &Simulation, ui: &mut Ui) {
        let Some((play, position)) = simulation.play() else { return };
        let narrator = simulation.narrator();
        if position == 0 && narrator.can_continue() && !narrator.has_pages() {
            ui.say(format!("{}: press . for its next line; space only lets time run", play.name));
        }
    }

    /// Handles an input. Mouse positions refer to the most recent layout.
    pub fn update(&mut self, input: &Input) -> LoopRequest {
        // Several keys can arrive between two frames.
        self.refresh_stepping();
        self.track_selected_message();
        match input {
            Input::Key(key) => self.press(*key),
            Input::Paste(text) => self.run_handler(|app| app.paste_text(text)),
            Input::Click { column, row } if self.ui.log_panes.is_editing() => {
                self.click_in_editor(Position::new(*column, *row));
            }
            Input::Wheel { .. } if self.ui.log_panes.is_editing() => {}
            Input::Click { column, row } => self.click(Position::new(*column, *row)),
            Input::Wheel { up, column, row } => {
                self.scroll_with_wheel(*up, Position::new(*column, *row));
            }
            Input::Background { is_light } => self.ui.preferences.heed_background(*is_light),
            Input::Resize | Input::Resumed => {}
        }
        self.raise_postponed_alarm();
        self.open_editor_if_typed();
        self.track_selected_message();
        self.discard_unused_message_report();
        self.ui.resume_if_menu_closed();
        self.update_log_answers();
        std::mem::take(&mut self.request)
    }

    /// Whether there is work to do now. Work that follows an alarm or a `note` waits until that is read.
    pub fn has_work(&self) -> bool {
        let is_role_play_waiting = self.ui.played.as_ref().is_some_and(PlayedServer::pauses_run);
        self.simulation.is_opening()
            || self.pending_logs.is_some()
            || (self.simulation.is_busy()
                && !self.has_unread_alarm_or_note()
                && !is_role_play_waiting)
    }

    /// Runs at most `steps` steps of the pending work, and reports anything notable.
    pub fn work(&mut self, steps: usize) {
        if self.simulation.is_opening() {
            self.continue_opening(steps);
            return;
        }
        if self.pending_logs.is_some() {
            self.continue_analysis();
            return;
        }
        if self.has_work() {
            let start = self.simulation.history().here();
            let outcome = self.work_until_question(steps);
            self.track_selected_message();
            self.report_chaos_since(start);
            if let Some(outcome) = outcome {
                self.report(outcome);
            }
        }
        if let Some(full) = self.simulation.stop_if_full() {
            self.ui.pause_clock();
            self.warn_memory_full(full);
        }
        self.raise_postponed_alarm();
        self.discard_unused_message_report();
        self.report_search_result();
    }

    /// Replays at most `steps` more steps of the saved run that is being opened.
    fn continue_opening(&mut self, steps: usize) {
        let Some(result) = self.simulation.continue_opening(steps) else { return };
        match result {
            Ok(()) => {
                // The saved focus has only whole minutes, so a reloaded lecture keeps its exact start time.
                let lecture = self.ui.lecture;
                self.ui.restore_focus(&self.simulation.saved_focus, self.now);
                self.ui.lecture = lecture.or(self.ui.lecture);
                Self::warn_of_violation(&self.simulation, &mut self.ui);
            }
            Err(OpenError::Full(full)) => self.warn_memory_full(full),
            Err(OpenError::Failed { place, why }) if self.file_to_reload().is_ok() => {
                self.ui.warn(format!("line {}: {why}", place.line));
            }
            Err(error) => self.ui.warn(error.to_string()),
        }
    }

    /// Queues new activity of server processes. Returns whether there was anything new.
    pub(crate) fn queue_server_activity(&mut self, activity: News) -> bool {
        // The run that follows the server processes may have been set aside to open a play.
        let earlier = self.earlier_runs.iter_mut().map(|run| &mut run.simulation);
        for simulation in earlier.chain([&mut self.simulation]) {
            let follows_servers = simulation.server_backlog().is_some();
            if follows_servers {
                return simulation.receive_server_news(activity);
            }
        }
        false
    }

    /// Whether the backlog from server processes has reached its memory limit.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) fn is_backlog_full(&self) -> bool {
        let earlier = self.earlier_runs.iter().map(|run| &run.simulation);
        earlier.chain([&self.simulation]).any(Simulation::is_backlog_full)
    }

    /// Replays some of the backlog from server processes. Returns whether anything changed.
    pub fn follow_servers(&mut self) -> bool {
        let was_live = self.simulation.is_live();
        self.simulation.set_replay_paused(self.is_answering_about_moment());
        if self.simulation.is_live() {
            self.ui.schedule_status_expiry(self.now, self.simulation.view().leader());
        }
        let moment_before = self.simulation.history().here();
        let notice_before = self.simulation.dropped_steps_notice();
        for alarm in self.simulation.replay_server_actions(REPLAY_BATCH) {
            self.report(alarm);
        }
        let notice = self.simulation.dropped_steps_notice();
        if notice != notice_before
            && let Some(notice) = notice
        {
            self.ui.say(notice);
        }
        if let Some(full) = self.simulation.stop_if_full() {
            self.simulation.leave_servers();
            self.ui.warn(format!("{full}; open the folder again to follow its servers"));
        }
        self.simulation.history().here() != moment_before || self.simulation.is_live() != was_live
    }

    /// Reports that the run has stopped at its memory limit, and what to do about it.
    fn warn_memory_full(&mut self, full: MemoryFull) {
        let advice = if self.ui.preferences.in_browser {
            "R starts over"
        } else {
            "`--memory` raises the limit"
        };
        self.ui.warn(format!("{full}; {advice}"));
    }

    /// Shows a search's result, once the run has replayed the path that was found and the user has closed any alarm.
    pub(crate) fn report_search_result(&mut self) {
        if !self.simulation.is_busy()
            && self.ui.alarm.is_none()
            && let Some(search_result) = self.found.take()
        {
            self.ui.say(search_result);
        }
    }

    /// Reports the outcome of a statement.
    pub fn report(&mut self, outcome: StatementOutcome) {
        match outcome {
            StatementOutcome::Done => {
                // The action that the report describes may still be in the queue.
                if !self.simulation.has_requested_work() {
                    self.show_message_report();
                }
                self.say_no_leader();
            }
            StatementOutcome::Idle(reasons) => {
                let reasons: Vec<_> = reasons.iter().map(ToString::to_string).collect();
                self.ui.say(format!("no effect: {}", reasons.join(", ")));
            }
            StatementOutcome::Broken(violations) => self.raise_alarm(violations),
            StatementOutcome::PlayEnded => self.report_end_of_play(),
            StatementOutcome::Reached => {
                // Reopen the task, even if it was closed, to show that it is done.
                self.ui.pause_clock();
                self.ui.text.is_closed = false;
                self.record_progress();
            }
            StatementOutcome::Note(_) => {
                self.pause_for_text();
                self.ui.text.holds_up = self.simulation.is_busy();
            }
            StatementOutcome::Be(server) => self.play_as_server(server),
            StatementOutcome::SearchEnded(result) => {
                self.ui.pause_clock();
                if result.status == SearchStatus::Found {
                    self.found = Some(result.to_string());
                } else {
                    self.ui.say(result.to_string());
                }
            }
            StatementOutcome::Holds(statement)
                if self.ui.is_running || self.simulation.is_live() =>
            {
                let tick = self.simulation.view().now();
                self.ui.say(format!("held at tick {tick}: {}", statement_text(&statement)));
            }
            StatementOutcome::Holds(statement) => {
                self.ui.say(format!("holds: {}", statement_text(&statement)));
            }
            StatementOutcome::Failed { statement, failure } => {
                self.ui.pause_clock();
                self.ui.warn(format!("{}: {failure}", statement_text(&statement)));
            }
        }
    }

    pub(crate) fn send_loop_request(&mut self, request: LoopRequest) {
        self.request = request;
    }

    /// Cancels the work that the user requested. Returns whether there was any.
    pub(crate) fn cancel_work(&mut self) -> bool {
        if self.stop_analysis() {
            return true;
        }
        let search_progress =
            self.simulation.current_search().map(|search| search.result().to_string());
        self.found = None;
        if !self.simulation.has_requested_work() {
            return false;
        }
        let has_stopped = self.simulation.stop();
        if has_stopped {
            self.ui.say(search_progress.unwrap_or_else(|| "stopped".to_owned()));
        }
        has_stopped
    }

    /// Whether an alarm or a `note` is waiting to be read.
    pub(crate) fn has_unread_alarm_or_note(&self) -> bool {
        self.ui.alarm.is_some() || self.ui.text.holds_up
    }

    /// Toggles the Store pane in the reading column, and closes any open list or answers.
    pub(crate) fn toggle_stores(&mut self) {
        let had_overlay = self.ui.opened_pane().is_some();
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

    fn toggle_zoom(&mut self) {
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

    fn toggle_motion(&mut self) {
        let has_motion = !self.ui.preferences.has_motion();
        self.ui.preferences.set_motion(has_motion);
        self.ui.say(if has_motion {
            "motion is on: at x2 or slower, messages and timers move between ticks"
        } else {
            "motion is off: the picture changes once per tick"
        });
    }

    pub fn next_theme(&mut self) {
        let name = self.ui.preferences.next_theme();
        self.ui.say(format!("colours: {name}"));
    }

    /// Focuses the next pane, or the previous one if `back`.
    pub fn next_pane(&mut self, back: bool) {
        let was_on_text = self.ui.is_on_text();
        self.ui.log_panes.close_answers();
        self.ui.focus_next_pane(&self.layout, back);
        self.describe_selected_message();
        // The heading of the Logs pane has no room to show the focus, so the status line reports it.
        if was_on_text {
            let pane = self.ui.focused_pane().name();
            self.ui.say_as_fallback(format!(
                "the focus is on {pane}: Enter shows details, Tab goes on"
            ));
        }
    }

    /// Makes the window follow the leader and the newest events again.
    pub(crate) fn follow_leader_and_events(&mut self) {
        self.ui.follow();
        self.ui.say("following the leader and the newest events");
    }
}
