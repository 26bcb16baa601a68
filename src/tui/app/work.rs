//! Runs the pending work in slices, and reports its outcomes.
//!
//! The simulation returns each outcome only once, so a feature that ran the work itself could lose an alarm. Features
//! queue work, and call the methods here if they need it done at once.

use crate::session::{MemoryFull, OpenError, StatementOutcome};
use crate::sim::follow::News;
use crate::sim::history::TravelError;
use crate::sim::play::Instruction;
use crate::sim::play::print::statement_text;
use crate::tui::features::actions::no_leader;
use crate::tui::features::stepping::message_report;
use crate::tui::features::what_if::answers;
use crate::tui::features::{alarm, chaos, find, lesson, reload, role_play, saving, selection};
use crate::tui::state::App;
use crate::tui::view_model::{KeyRefusal, KeyResult};

/// How many actions of server processes are replayed before the event loop checks the time again.
const REPLAY_BATCH: usize = 200;

/// The most slices of work that a key waits for when it skips to a text, and the steps per slice.
const SKIP_SLICES_MAX: usize = 100;

const STEPS_PER_SLICE: usize = 1000;

/// The most steps that a statement runs before its result is reported.
const STATEMENT_STEPS_MAX: usize = 100;

impl App {
    /// Whether there is work to do now. Work that follows an alarm or a `note` waits until that is read.
    pub fn has_work(&self) -> bool {
        self.simulation.is_opening()
            || self.ui.what_if.is_analysing()
            || self.ui.saving.is_preparing()
            || (self.simulation.is_busy()
                && !self.ui.has_unread_alarm_or_note()
                && !self.ui.role_play.pauses_run())
    }

    /// Whether any of the pending work is there because the user asked for it, and not because the clock runs.
    fn has_requested_work(&self) -> bool {
        self.simulation.has_requested_work()
            || self.simulation.is_opening()
            || self.ui.what_if.is_analysing()
    }

    pub(crate) fn is_in_middle_of_command(&self) -> bool {
        self.has_work() && self.has_requested_work()
    }

    /// Runs at most `steps` steps of the pending work, and reports anything notable.
    pub fn work(&mut self, steps: usize) {
        self.unclamp_cursors();
        if self.ui.saving.is_preparing() {
            saving::continue_preparing(self, steps);
            self.mark_unsettled();
            return;
        }
        if self.has_requested_work() {
            self.mark_unsettled();
        }
        if self.simulation.is_opening() {
            self.continue_opening(steps);
            return;
        }
        if self.ui.what_if.is_analysing() {
            answers::continue_analysis(self);
            return;
        }
        if self.has_work() {
            let start = self.simulation.history().here();
            let outcome = self.work_until_question(steps);
            selection::follow_message(self);
            chaos::report_since(self, start);
            if let Some(outcome) = outcome {
                self.report(outcome);
            }
        }
        if let Some(full) = self.simulation.stop_if_full() {
            self.ui.clock.pause();
            self.warn_memory_full(full);
        }
        self.raise_postponed_alarm();
        message_report::discard_if_unused(self);
        find::report_if_arrived(self);
    }

    /// Runs at most `steps` steps. Stops before a step in which the played server has a choice.
    fn work_until_question(&mut self, steps: usize) -> Option<StatementOutcome> {
        if !self.ui.role_play.may_ask() {
            return self.simulation.work(steps);
        }
        for _ in 0..steps {
            role_play::apply_be_statements(self);
            if !self.has_work() {
                return None;
            }
            chaos::stop_for_role_play(self);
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

    /// Runs a statement that has just been queued, if it is short, so that the caller can report its result.
    pub(crate) fn work_briefly(&mut self) {
        self.work(STATEMENT_STEPS_MAX);
    }

    /// Refuses while a command is running.
    pub(crate) fn check_idle(&self) -> KeyResult {
        if self.simulation.has_requested_work() { Err(KeyRefusal::StillRunning) } else { Ok(()) }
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
        find::forget_result(self);
        if !self.simulation.has_requested_work() {
            return false;
        }
        let has_stopped = self.simulation.stop();
        if has_stopped {
            self.ui.status.say(search_progress.unwrap_or_else(|| "stopped".to_owned()));
        }
        has_stopped
    }

    /// Replays at most `steps` more steps of the saved run that is being opened.
    fn continue_opening(&mut self, steps: usize) {
        let Some(result) = self.simulation.continue_opening(steps) else { return };
        match result {
            Ok(()) => {
                self.restore_focus(&self.simulation.saved_focus.clone());
                alarm::warn_of_violation(self);
            }
            Err(OpenError::Full(full)) => self.warn_memory_full(full),
            Err(OpenError::Failed { place, why }) if reload::file(self).is_ok() => {
                self.ui.status.warn(format!("line {}: {why}", place.line));
            }
            Err(error) => self.ui.status.warn(error.to_string()),
        }
    }

    /// Queues new activity of server processes. Returns whether there was anything new.
    pub fn queue_server_activity(&mut self, activity: News) -> bool {
        // The run that follows the server processes may have been set aside to open a play.
        let earlier = self.runs.iter_mut().map(|run| &mut run.simulation);
        for simulation in earlier.chain([&mut self.simulation]) {
            let follows_servers = simulation.servers().backlog().is_some();
            if follows_servers {
                return simulation.receive_server_news(activity);
            }
        }
        false
    }

    /// Whether the backlog from server processes has reached its memory limit.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) fn is_backlog_full(&self) -> bool {
        let earlier = self.runs.iter().map(|run| &run.simulation);
        earlier.chain([&self.simulation]).any(|run| run.servers().is_backlog_full())
    }

    /// Replays some of the backlog from server processes. Returns whether anything changed.
    pub fn follow_servers(&mut self) -> bool {
        let was_live = self.simulation.servers().is_live();
        self.simulation.set_replay_paused(answers::are_about_moment(self));
        if self.simulation.servers().is_live() {
            self.ui.status.schedule_expiry(self.now, self.simulation.view().leader());
        }
        let moment_before = self.simulation.history().here();
        let notice_before = self.simulation.servers().dropped_steps_notice();
        for alarm in self.simulation.replay_server_actions(REPLAY_BATCH) {
            self.report(alarm);
        }
        let notice = self.simulation.servers().dropped_steps_notice();
        if notice != notice_before
            && let Some(notice) = notice
        {
            self.ui.status.say(notice);
        }
        if let Some(full) = self.simulation.stop_if_full() {
            self.simulation.leave_servers();
            self.ui.status.warn(format!("{full}; open the folder again to follow its servers"));
        }
        self.simulation.history().here() != moment_before
            || self.simulation.servers().is_live() != was_live
    }

    /// Reports that the run has stopped at its memory limit, and what to do about it.
    fn warn_memory_full(&mut self, full: MemoryFull) {
        let advice = if self.preferences.in_browser {
            "R starts over"
        } else {
            "`--memory` raises the limit"
        };
        self.ui.status.warn(format!("{full}; {advice}"));
    }

    /// Reports the outcome of a statement.
    pub fn report(&mut self, outcome: StatementOutcome) {
        match outcome {
            StatementOutcome::Done => {
                // The action that the report describes may still be in the queue.
                if self.ui.stepping.has_message_report() && !self.simulation.has_requested_work() {
                    message_report::show(self);
                }
                no_leader::say_no_leader(self);
            }
            StatementOutcome::Idle(reasons) => {
                let reasons: Vec<_> = reasons.iter().map(ToString::to_string).collect();
                self.ui.status.say(format!("no effect: {}", reasons.join(", ")));
            }
            StatementOutcome::Broken(violations) => alarm::raise(self, violations),
            StatementOutcome::PlayEnded => lesson::report_end_of_play(self),
            StatementOutcome::Reached => lesson::report_goal_reached(self),
            StatementOutcome::Note(_) => lesson::pause_for_note(self),
            StatementOutcome::Be(server) => role_play::play_as_server(self, server),
            StatementOutcome::SearchEnded(result) => find::note_result(self, &result),
            // The line goes on, so this was only a wait.
            StatementOutcome::Holds(statement)
                if matches!(statement.what, Instruction::Until { .. })
                    && self.simulation.has_requested_work() => {}
            StatementOutcome::Holds(statement)
                if self.ui.clock.is_running() || self.simulation.servers().is_live() =>
            {
                let tick = self.simulation.view().now();
                self.ui.status.say(format!("held at tick {tick}: {}", statement_text(&statement)));
            }
            StatementOutcome::Holds(statement) => {
                self.ui.status.say(format!("holds: {}", statement_text(&statement)));
            }
            StatementOutcome::Failed { statement, failure } => {
                self.ui.clock.pause();
                self.ui.status.warn(format!("{}: {failure}", statement_text(&statement)));
            }
        }
    }

    /// Advances the running clock, unless other work is pending.
    pub fn pass_ticks(&mut self, count: u64) {
        // Settle before the ticks, so that the next key acts on the server that the footer names.
        let needs_layout = true;
        self.make_up_for_frame(needs_layout);
        self.ui.status.schedule_expiry(self.now, self.simulation.view().leader());
        if count == 0 || self.ui.saving.is_preparing() {
            return;
        }
        let was_at_end = self.simulation.narrator().is_at_end_of_saved_run();
        let result = self.simulation.queue_auto_ticks(count);
        // Playback of a saved run stops where it was saved.
        if !was_at_end && self.simulation.narrator().is_at_end_of_saved_run() {
            self.ui.clock.pause();
        }
        self.report_travel(result);
    }

    /// Shows the error of a move in time, or else any violations that the move has come across.
    pub(crate) fn report_travel(&mut self, result: Result<(), TravelError>) {
        if let Err(error) = result {
            self.ui.clock.pause();
            self.ui.status.warn(error.to_string());
        } else if let Some(outcome) = self.simulation.take_new_violations() {
            self.report(outcome);
        }
    }
}
