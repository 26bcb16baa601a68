//! Runs the pending work in slices, and reports its outcomes.
//!
//! The simulation returns each outcome only once, so a feature that ran the work itself could lose an alarm. Features
//! queue work, and call the methods here if they need it done at once.

use crate::session::moments::MemoryFull;
use crate::session::{OpenError, Simulation, StatementOutcome};
use crate::sim::follow::News;
use crate::sim::play::print::statement_text;
use crate::sim::search::SearchStatus;
use crate::tui::features::prompt::plan;
use crate::tui::features::what_if::answers;
use crate::tui::features::{alarm, lesson, role_play};
use crate::tui::state::App;

/// How many actions of server processes are replayed before the event loop checks the time again.
const REPLAY_BATCH: usize = 200;

/// The most slices of work that a key waits for when it skips to a text, and the steps per slice.
const SKIP_SLICES_MAX: usize = 100;

const STEPS_PER_SLICE: usize = 1000;

impl App {
    /// Whether there is work to do now. Work that follows an alarm or a `note` waits until that is read.
    pub fn has_work(&self) -> bool {
        self.simulation.is_opening()
            || self.pending_logs.is_some()
            || (self.simulation.is_busy()
                && !self.ui.has_unread_alarm_or_note()
                && !self.ui.is_paused_for_role_play())
    }

    /// Runs at most `steps` steps of the pending work, and reports anything notable.
    pub fn work(&mut self, steps: usize) {
        if self.simulation.is_opening() {
            self.continue_opening(steps);
            return;
        }
        if self.pending_logs.is_some() {
            answers::continue_analysis(self);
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

    /// Runs at most `steps` steps, letting chaos act before each tick. Stops before a step in which the played server
    /// has a choice.
    fn work_until_question(&mut self, steps: usize) -> Option<StatementOutcome> {
        if self.ui.played.is_none()
            && self.ui.be_read_up_to.is_none()
            && self.simulation.chaos.is_none()
        {
            return self.simulation.work(steps);
        }
        for _ in 0..steps {
            role_play::apply_be_statements(self);
            if !self.has_work() {
                return None;
            }
            self.run_chaos_before_tick();
            let has_question = role_play::open_question_if_any(self);
            if has_question {
                return None;
            }
            let outcome = self.simulation.work(1);
            if outcome.is_some() {
                return outcome;
            }
        }
        None
    }

    /// Skips the rest of the animation to the next text.
    pub(crate) fn finish_animation(&mut self) {
        for _ in 0..SKIP_SLICES_MAX {
            if self.simulation.narrator().is_playing() && self.has_work() {
                self.work(STEPS_PER_SLICE);
            }
        }
    }

    /// Runs the next step, even while the role play holds up the work.
    pub(crate) fn run_one_step(&mut self) {
        if let Some(outcome) = self.simulation.work(1) {
            self.report(outcome);
        }
    }

    /// Raises the alarm of work that could not stop for it: an edit, or the rest of an interrupted tick.
    pub(super) fn raise_postponed_alarm(&mut self) {
        if let Some(alarm) = self.simulation.take_postponed_alarm() {
            self.report(alarm);
        }
    }

    /// Cancels the work that the user requested. Returns whether there was any.
    pub(crate) fn cancel_work(&mut self) -> bool {
        if answers::stop_analysis(self) {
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

    /// Replays at most `steps` more steps of the saved run that is being opened.
    fn continue_opening(&mut self, steps: usize) {
        let Some(result) = self.simulation.continue_opening(steps) else { return };
        match result {
            Ok(()) => {
                // The saved focus has only whole minutes, so a reloaded lecture keeps its exact start time.
                let lecture = self.ui.lecture;
                self.ui.restore_focus(&self.simulation.saved_focus, self.now);
                self.ui.lecture = lecture.or(self.ui.lecture);
                alarm::warn_of_violation(&self.simulation, &mut self.ui);
            }
            Err(OpenError::Full(full)) => self.warn_memory_full(full),
            Err(OpenError::Failed { place, why }) if plan::file_to_reload(self).is_ok() => {
                self.ui.warn(format!("line {}: {why}", place.line));
            }
            Err(error) => self.ui.warn(error.to_string()),
        }
    }

    /// Queues new activity of server processes. Returns whether there was anything new.
    pub fn queue_server_activity(&mut self, activity: News) -> bool {
        // The run that follows the server processes may have been set aside to open a play.
        let earlier =
            self.earlier_runs.iter_mut().chain(&mut self.left_runs).map(|run| &mut run.simulation);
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
        let earlier = self.earlier_runs.iter().chain(&self.left_runs).map(|run| &run.simulation);
        earlier.chain([&self.simulation]).any(Simulation::is_backlog_full)
    }

    /// Replays some of the backlog from server processes. Returns whether anything changed.
    pub fn follow_servers(&mut self) -> bool {
        let was_live = self.simulation.is_live();
        self.simulation.set_replay_paused(answers::are_about_moment(self));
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
            StatementOutcome::Broken(violations) => alarm::raise(self, violations),
            StatementOutcome::PlayEnded => lesson::report_end_of_play(self),
            StatementOutcome::Reached => {
                // Reopen the task, even if it was closed, to show that it is done.
                self.ui.pause_clock();
                self.ui.text.is_closed = false;
                lesson::record_progress(self);
            }
            StatementOutcome::Note(_) => {
                lesson::pause_for_text(self);
                self.ui.text.holds_up = self.simulation.is_busy();
            }
            StatementOutcome::Be(server) => role_play::play_as_server(self, server),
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
}
