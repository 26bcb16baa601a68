//! Handlers for plays: moving between the texts of the open play, opening another, and returning to earlier runs.
//!
//! The play's own logic and position are in [`crate::session::story::narration`].

pub(crate) mod draw;
pub(crate) mod hand_in;
pub(crate) mod questions;
pub(crate) mod solution;
pub(crate) mod task_rows;

use crate::session::course::lesson::Attempt;
use crate::session::course::shipped::{lesson_number, numbered_lesson};
use crate::session::{NextText, Page, ShippedPlay, Simulation, TaskState, shipped_play};
use crate::sim::play::names::node_word;
use crate::tui::app::bindings::conditions::AT_END;
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, Pane, Run, TextState};
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::keymap::KeyKind;
use crate::tui::view_model::keymap::refusal::KeyResult;
use solution::solution_keys;

/// The most earlier runs that are kept. The oldest is dropped first.
const EARLIER_RUNS_MAX: usize = 8;
/// The most slices of work that a key waits for when it skips to a text, and the steps per slice.
const SKIP_SLICES_MAX: usize = 100;
const STEPS_PER_SLICE: usize = 1000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Forward,
    Back,
}

impl App {
    /// Syncs the shown text with the simulation. A text stays only as long as it describes the cluster, or until it is
    /// closed.
    pub(crate) fn sync_text(&mut self) {
        let page = self.simulation.page();
        if page == self.ui.text.page {
            return;
        }
        let previous = std::mem::replace(
            &mut self.ui.text,
            TextState { page, since: self.now, ..TextState::default() },
        );
        self.ui.text.holds_up = previous.holds_up;
        // A user who steps through their own logs needs the Now pane, so close the page that says how to return to the
        // play.
        self.ui.text.is_closed =
            self.ui.log_panes.demonstrates_answer && page == Some(Page::LeftStory);
        self.ui.choice_cursor.clear();
        for pane in [Pane::Text, Pane::Alarm] {
            *self.ui.pane_scroll_mut(pane) = Scroll::default();
        }
        self.ui.is_text_focused = !matches!(page, Some(Page::LeftStory | Page::Task(_)));
        if previous.reason.is_some() {
            self.ui.follows_newest = true;
        }
        self.select_deciding_event();
        self.record_progress();
        self.select_server_named_in_text();
    }

    /// Selects the first server that the play's text names, so that it is easy to find.
    fn select_server_named_in_text(&mut self) {
        let is_text_of_play = self.ui.text.page.is_some_and(|page| {
            !page.is_animation() && !matches!(page, Page::Own(_) | Page::LeftStory)
        });
        let narrator = self.simulation.narrator();
        if !is_text_of_play || self.ui.played.is_some() || narrator.is_saved_run() {
            return;
        }
        let Some(text) = self.simulation.page_text() else { return };
        let is_lecture = narrator.chapter().is_some();
        // In a lecture, the audience's suggestions are tried on the leader.
        if is_lecture && let Some(leader) = self.simulation.view().leader() {
            self.select_server(leader);
        } else if let Some(node) = text.split(|c: char| !c.is_alphanumeric()).find_map(node_word) {
            self.select_server(node);
        }
    }

    /// Advances to the next text. Work that was waiting for a text to be read resumes first.
    pub(crate) fn go_to_next_text(&mut self) -> KeyResult {
        if self.ui.top_pane() == Some(Pane::Be) {
            self.continue_role_play();
            return Ok(());
        }
        if self.simulation.narrator().is_saved_run() && !self.has_unread_alarm_or_note() {
            self.step_narration(Direction::Forward);
            return Ok(());
        }
        if self.has_unread_alarm_or_note() || !self.simulation.narrator().has_texts() {
            self.dismiss_and_resume();
            return Ok(());
        }
        self.check_idle()?;
        let is_question_closed =
            self.simulation.page().is_some_and(Page::waits) && self.ui.text.is_closed;
        self.pause_for_text();
        if is_question_closed {
            self.warn_at_task();
            return Ok(());
        }
        self.start_lecture_timer();
        if matches!(self.simulation.page(), Some(Page::Task(_))) {
            let shows_text_over_own_solution = self.simulation.show_text_over_own_solution();
            if shows_text_over_own_solution {
                return Ok(());
            }
        }
        self.start_playing_to_next_text();
        Ok(())
    }

    fn start_playing_to_next_text(&mut self) {
        let attempt = self.simulation.attempt();
        let is_solved = attempt.as_ref().is_some_and(Attempt::is_done);
        let is_solved_differently = attempt.as_ref().is_some_and(Attempt::differs_from_solution);
        let is_before_first_text =
            self.simulation.text_counts().is_some_and(|texts| texts.told == 0)
                || self.simulation.narrator().rewinds_before_next_text();
        // Skip the animation before the first text, where it has no context, and if the user has just done the same thing.
        let skips_animation = is_before_first_text || (is_solved && !is_solved_differently);
        let solution = attempt.and_then(|attempt| self.describe_solution(&attempt));
        match self.simulation.play_to_next_text() {
            Ok(NextText::On) => {
                if let Some(solution) = solution {
                    self.show_solution(solution, is_solved_differently);
                }
                if skips_animation {
                    self.finish_animation();
                }
            }
            Ok(NextText::Back) => self.ui.say("back in the play, where you left it"),
            Ok(NextText::End) => self.end_play(),
            Err(error) => self.report_travel(Err(error)),
        }
    }

    /// Describes the play's own solution to the task. `None` if there is none, or if the user's solution is the same.
    fn describe_solution(&self, attempt: &Attempt<'_>) -> Option<String> {
        attempt.solution_to_show()?;
        let keys = solution_keys(&self.simulation)?;
        if !attempt.is_done() {
            return Some(format!("One way to do it: press {keys}."));
        }
        let writes = attempt.solution_writes();
        if attempt.resembles_solution() && !writes.is_empty() {
            return Some(format!("Solved. The lesson continues with {}.", writes.join(" ")));
        }
        let is_last_page_next =
            self.simulation.text_counts().is_some_and(|texts| texts.told + 1 >= texts.all);
        Some(if is_last_page_next {
            "Your way works too. This page shows the story's own solution, not your cluster."
                .to_owned()
        } else {
            format!(
                "Your way works too. The story goes on from its own solution, not yours: {keys}."
            )
        })
    }

    /// Shows the play's own solution to the task, because the play continues from that solution.
    fn show_solution(&mut self, solution: String, is_solved_differently: bool) {
        if is_solved_differently {
            self.ui.say("B lists the branches: your own path is there");
        }
        if let Some(next_text_position) = self.simulation.page().and_then(Page::animation_target) {
            self.ui.model = Some((next_text_position, solution));
        } else {
            self.ui.say(solution);
        }
    }

    /// Handles "next" at the end of a play. A second press opens the next lesson, but a held key does not.
    fn end_play(&mut self) {
        let ended_at = *self.ui.text.ended.get_or_insert(self.now);
        let has_seen_end = self.now >= ended_at.saturating_add(SEEN_MIN);
        if let Some(attempt) = self.simulation.attempt()
            && !attempt.has_solution()
            && let Some(task_state) = attempt.state()
        {
            self.ui.say(match task_state {
                TaskState::Done { .. } => "goal reached: W saves your hand-in",
                _ => "no solution comes with this exercise",
            });
        } else if has_seen_end && let Some(next) = self.next_lesson() {
            self.open_play(next.name);
        } else {
            self.ui.say(self.end_of_play_message());
        }
    }

    /// Reports that the play's last statement has run. Its last text may have come earlier.
    pub(crate) fn report_end_of_play(&mut self) {
        let is_announced = self.ui.say_as_fallback(self.end_of_play_message());
        // The next key may open the next lesson only if the user has been told that this one is over.
        if is_announced {
            self.ui.text.ended = Some(self.now);
        }
    }

    fn end_of_play_message(&self) -> String {
        match self.next_lesson().and_then(ShippedPlay::open) {
            Some(next) => format!("the end of this lesson: n opens the next one, {}", next.name),
            None if self.ui.log_panes.demonstrates_answer => {
                "this is the end of the play: X returns to the answers".to_owned()
            }
            None if self.has_finished_play() => {
                "this is the end of the play: u goes back to your run, L lists more".to_owned()
            }
            None if self.simulation.narrator().chapter().is_some() => {
                "this is the end of the lecture: N goes back".to_owned()
            }
            None => AT_END.to_owned(),
        }
    }

    /// Whether a play that replaced another run is at its end, and the user has done nothing since.
    pub(crate) fn has_finished_play(&self) -> bool {
        let narrator = self.simulation.narrator();
        let is_at_end = narrator.is_in_play() && narrator.next_statement().is_none();
        is_at_end && !narrator.is_saved_run() && !self.earlier_runs.is_empty()
    }

    fn next_lesson(&self) -> Option<&'static ShippedPlay> {
        let (open, _) = self.simulation.play()?;
        numbered_lesson(lesson_number(open.shipped?.name)? + 1)
    }

    /// Returns to the previous text, with the cluster as it was then.
    pub(crate) fn go_to_previous_text(&mut self) -> KeyResult {
        if self.simulation.narrator().is_saved_run() {
            self.step_narration(Direction::Back);
            return Ok(());
        }
        self.leave_question();
        self.pause_for_text();
        match self.simulation.back_to_previous_text() {
            Ok(true) => {}
            Ok(false) => return Err("this is the first page".into()),
            Err(error) => self.report_travel(Err(error)),
        }
        Ok(())
    }

    /// Moves forward or back through the automatic narration of a saved run.
    fn step_narration(&mut self, direction: Direction) {
        self.pause_for_text();
        let result = self.simulation.turn_saved_page(direction == Direction::Back);
        match result {
            Ok(None) => self.ui.say("this is the start of the saved run"),
            Ok(Some(NextText::Back)) => self.ui.say("back in the saved run"),
            _ => {}
        }
        self.report_travel(result.map(|_| ()));
    }

    /// Pauses the clock, and closes everything but the text.
    pub(crate) fn pause_for_text(&mut self) {
        self.ui.pause_clock();
        self.ui.text.is_closed = false;
        self.ui.text.holds_up = false;
        self.ui.close_overlay();
        self.ui.alarm = None;
        *self.ui.pane_scroll_mut(Pane::Text) = Scroll::default();
    }

    /// Runs the play's next statement. If the user has left the play, returns to it instead.
    pub(crate) fn run_next_statement(&mut self) -> KeyResult {
        let alarm = self.ui.alarm.take();
        // If an alarm interrupted a statement, this key only resumes it.
        if alarm.is_some() && self.simulation.has_requested_work() {
            return Ok(());
        }
        self.check_idle()?;
        self.pause_for_text();
        if self.simulation.narrator().is_in_play() {
            self.simulation.queue_next_statement();
            return Ok(());
        }
        let result = self.simulation.back_to_play();
        self.report_travel(result);
        self.ui.say("back in the play, where you left it: . goes on");
        Ok(())
    }

    /// Skips the rest of the animation to the next text.
    fn finish_animation(&mut self) {
        for _ in 0..SKIP_SLICES_MAX {
            if self.simulation.narrator().is_playing() && self.has_work() {
                self.work(STEPS_PER_SLICE);
            }
        }
    }

    /// During the animation to a text, skips to the text. Returns whether that consumes the key.
    pub(crate) fn skip_animation_for_key(&mut self, kind: KeyKind) -> bool {
        let ignores_animation = matches!(kind, KeyKind::Leaves | KeyKind::ChangesNothing);
        let is_role_play_shown = self.ui.top_pane() == Some(Pane::Be);
        if ignores_animation
            || is_role_play_shown
            || self.ui.alarm.is_some()
            || !self.simulation.narrator().is_playing()
        {
            return false;
        }
        self.finish_animation();
        // If the skip ended at a question or an alarm, the user pressed the key before seeing it, so the key does nothing more.
        matches!(kind, KeyKind::GoesOn | KeyKind::Answers | KeyKind::OnlyFinishesWay)
            || matches!(self.simulation.page(), Some(Page::Question(_)))
            || self.ui.alarm.is_some()
    }

    /// Opens a built-in play, and sets the current run aside. Returns whether the play exists.
    pub fn open_play(&mut self, name: &str) -> bool {
        // The lesson list shows numbers, so accept those too.
        let number = name.strip_prefix("lesson ").unwrap_or(name).parse::<usize>().ok();
        let lesson = number.and_then(numbered_lesson);
        let Some(play) = lesson.or_else(|| shipped_play(name)).and_then(ShippedPlay::open) else {
            return false;
        };
        self.switch_to(Simulation::open(play));
        true
    }

    /// Switches to the run loaded from a file, and sets the current one aside. On failure, reopens the prompt with the
    /// error. The open play's own file is reloaded instead.
    pub fn opened(&mut self, name: &str, result: Result<Simulation, String>) {
        if self.file_to_reload() == Ok(name) {
            self.reload(result);
            return;
        }
        match result {
            Ok(simulation) => self.switch_to(simulation),
            Err(error) => {
                self.ui.open_prompt(PromptKind::Verb, &format!("open {name}")).fail(error);
            }
        }
    }

    /// Sets the current run aside, and opens this one.
    pub(crate) fn switch_to(&mut self, simulation: Simulation) {
        let previous = self.replace_simulation(simulation);
        self.earlier_runs.push(previous);
        while self.earlier_runs.len() > EARLIER_RUNS_MAX {
            // A series of edits must not push out the run that it began with.
            let oldest_edit = self.earlier_runs[..EARLIER_RUNS_MAX].iter().position(Run::is_edit);
            self.earlier_runs.remove(oldest_edit.unwrap_or(0));
        }
        self.ui.earlier_runs = self.earlier_runs.len();
    }

    /// Opens a simulation in place of the current run, and returns that run.
    pub(crate) fn replace_simulation(&mut self, simulation: Simulation) -> Run {
        // Set up the new run's UI state exactly as in a new window.
        let Self { simulation, ui, pending_logs, .. } = Self::new(simulation);
        self.simulation.stop();
        self.ui.prompt = None;
        let previous = self.replace_run(Run { simulation, ui });
        self.pending_logs = pending_logs;
        self.ui.presents = previous.ui.presents;
        self.ui.is_textbook_mode = previous.ui.is_textbook_mode;
        self.ui.earlier_runs = self.earlier_runs.len();
        previous
    }

    /// Makes a run the current one, with the user's preferences, and returns the run that it replaces.
    fn replace_run(&mut self, run: Run) -> Run {
        let previous = Run {
            simulation: std::mem::replace(&mut self.simulation, run.simulation),
            ui: std::mem::replace(&mut self.ui, run.ui),
        };
        self.ui.preferences.clone_from(&previous.ui.preferences);
        // Reset the text, so that it counts as just shown.
        self.ui.text = TextState::default();
        self.found = None;
        self.pending_logs = None;
        self.message_report = None;
        previous
    }

    /// Returns to the previous run, from anywhere in the current one.
    pub fn leave_play(&mut self) {
        if self.earlier_runs.is_empty() {
            return;
        }
        // Keep the current run too, if the user did something in it.
        let has_user_actions =
            !self.simulation.narrator().is_in_play() && !self.simulation.history().is_at_start();
        let run_to_keep = if has_user_actions {
            Some(Run { simulation: self.simulation.clone(), ui: self.ui.clone() })
        } else {
            None
        };
        self.go_back_to_earlier_run();
        // Skip runs in which nothing was done.
        while self.simulation.history().tree().is_blank() && !self.earlier_runs.is_empty() {
            self.go_back_to_earlier_run();
        }
        if let Some(mut run) = run_to_keep {
            run.simulation.stop();
            self.earlier_runs.insert(0, run);
            self.ui.earlier_runs = self.earlier_runs.len();
        }
    }

    /// Returns to the run that was set aside last. Returns whether there is one.
    pub fn go_back_to_earlier_run(&mut self) -> bool {
        let Some(run) = self.earlier_runs.pop() else { return false };
        self.replace_run(run);
        self.ui.close_overlay();
        self.ui.earlier_runs = self.earlier_runs.len();
        self.ui.pause_clock();
        self.ui.say("back in what was open before");
        true
    }
}
