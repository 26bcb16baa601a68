//! Handlers for lessons: answers, hints, and tasks that allow only some actions.
//!
//! The lesson logic is in [`crate::session::course::lesson`].

use crate::session::course::lesson::Attempt;
use crate::session::{LessonProgress, Page, TaskState};
use crate::sim::cluster::Action;
use crate::sim::play::lesson::ActionNotAllowed;
use crate::sim::play::statement::{ANSWER_LETTERS, Instruction, Statement};
use crate::tui::app::bindings::KEYMAP;
use crate::tui::parsers::first_word;
use crate::tui::state::layout::below_heading;
use crate::tui::state::played_server::{PlayedServer, RolePlayStage};
use crate::tui::state::{App, Pane, WarnedKey};
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::keymap::KeyKind;
use crate::tui::view_model::keymap::refusal::{KeyRefusal, KeyResult};
use crate::tui::view_model::words;

/// If a task allows more keys than this, they are listed without labels, so that they fit.
const LABELLED_KEYS_MAX: usize = 4;

const TASK_WARNING: &str = "your turn: press n again to see how it is done";
const SOLVED_WARNING: &str = "the task is solved: press n to go on";
const QUESTION_WARNING: &str = "a question: press the letter of your answer, or n again to skip it";
/// The warning in the presenter view. It mentions no letters, because a presentation clicker has none.
const AUDIENCE_WARNING: &str = "a question: vote first, then n shows what happens";

/// Rewords a task's refusal so that it lists the allowed keys instead of the allowed statements. Falls back to
/// statements only if none has a key, because students may not know the play language.
pub(crate) fn reword_with_keys(refusal: &ActionNotAllowed) -> ActionNotAllowed {
    let is_too_long =
        matches!(refusal, ActionNotAllowed::Only(allowed) if allowed.len() > LABELLED_KEYS_MAX);
    let with_labels = !is_too_long;
    if let ActionNotAllowed::Only(allowed) = refusal {
        let keys = allowed.iter().filter_map(|statement| KEYMAP.find_key(statement, with_labels));
        let keys: Vec<_> = keys.map(Into::into).collect();
        if !keys.is_empty() {
            return ActionNotAllowed::Only(keys);
        }
    }
    refusal.named(|statement| KEYMAP.key_for(statement, with_labels))
}

/// The refusal of an answer that the question does not have.
pub(crate) fn no_such_answer(choice: usize, choice_count: usize) -> KeyRefusal {
    let letter = ANSWER_LETTERS[choice];
    let last_letter = ANSWER_LETTERS[choice_count.saturating_sub(1)];
    format!("there is no answer {letter}: press A to {last_letter}").into()
}

impl App {
    /// Records the user's progress in the open lesson.
    pub(crate) fn record_progress(&mut self) {
        let Some((open, _)) = self.simulation.play() else { return };
        let Some(lesson) = open.shipped else { return };
        let Some(texts) = self.simulation.text_counts() else { return };
        if !self.simulation.narrator().is_lesson() || texts.told == 0 {
            return;
        }
        let last_task = self.simulation.attempt().filter(Attempt::is_last_task);
        let task_actions = match last_task.and_then(|attempt| attempt.state()) {
            Some(TaskState::Done { actions, .. }) => Some(actions),
            _ => None,
        };
        let guess_at = |question| self.simulation.quiz().guess_at(question);
        let mut progress = LessonProgress::new(&open.play, texts, guess_at, task_actions);
        let role_play_score = self.ui.played.as_ref().map(|played| played.role_play().score());
        progress.as_server = role_play_score.filter(|(_, answered)| *answered > 0);
        self.ui.preferences.course.progress.note(lesson.name, progress.clone());
        self.unsaved_progress = Some((lesson.name, progress));
    }

    /// Refuses a key that would skip or answer a question or task that the user cannot have read yet.
    pub(crate) fn check_not_too_soon(&self, kind: KeyKind, is_held: bool) -> KeyResult {
        let page = if self.ui.alarm.is_some() { None } else { self.simulation.page() };
        let Some(warning) = self.warning_for(page) else { return Ok(()) };
        let is_too_soon = match kind {
            KeyKind::GoesOn => is_held || self.is_page_new(page) || self.needs_second_press(page),
            KeyKind::Answers => match self.shown_role_play() {
                // A visible question can be answered at once, unless it interrupted a running clock.
                Some(played) => played.was_running && self.is_page_new(page),
                // The question has not been shown yet.
                None => page != self.ui.text.page,
            },
            _ => false,
        };
        if is_too_soon { Err(KeyRefusal::TooSoon(warning)) } else { Ok(()) }
    }

    /// The message for a key that comes too soon, or `None` if no question or task is waiting.
    fn warning_for(&self, page: Option<Page>) -> Option<&'static str> {
        if let Some(played) = self.shown_role_play() {
            return if played.stage == RolePlayStage::Asked {
                Some(QUESTION_WARNING)
            } else {
                None
            };
        }
        match page? {
            Page::Question(_) if self.ui.presents => Some(AUDIENCE_WARNING),
            Page::Question(_) => Some(QUESTION_WARNING),
            Page::Task(_) => Some(self.task_warning()),
            _ => None,
        }
    }

    /// Says what the next-page key does at a task.
    fn task_warning(&self) -> &'static str {
        match self.simulation.attempt().map(|attempt| (attempt.has_solution(), attempt.is_done())) {
            Some((false, false)) => "your turn: W saves your hand-in",
            Some((false, true)) => "goal reached: W saves your hand-in",
            Some((true, true)) => SOLVED_WARNING,
            Some((true, false)) | None => TASK_WARNING,
        }
    }

    /// The role play, if it is the topmost overlay.
    fn shown_role_play(&self) -> Option<&PlayedServer> {
        if self.ui.top_pane() == Some(Pane::Be) { self.ui.played.as_ref() } else { None }
    }

    /// Whether this page, or the role play's question over it, has not yet been on the screen long enough to be seen.
    fn is_page_new(&self, page: Option<Page>) -> bool {
        let shown_at = match self.shown_role_play() {
            Some(played) => played.since,
            None if page == self.ui.text.page => self.ui.text.since,
            None => return true,
        };
        self.now < shown_at.saturating_add(SEEN_MIN)
    }

    /// Whether the next-page key must warn before it shows a task's solution. The user reached the task with that same
    /// key, and may press it once too often.
    fn needs_second_press(&self, page: Option<Page>) -> bool {
        let attempt = self.simulation.attempt();
        let is_unsolved = matches!(page, Some(Page::Task(_)))
            && attempt.is_none_or(|attempt| attempt.has_solution() && !attempt.is_done());
        let was_warned = self.ui.text.warned_of == Some(WarnedKey::PastTask);
        is_unsolved && !self.ui.text.is_closed && !was_warned
    }

    /// After a key has reopened a task, says what pressing it again does.
    pub(crate) fn warn_at_task(&mut self) {
        if self.simulation.attempt().is_some_and(|attempt| attempt.has_solution()) {
            self.ui.say(self.task_warning());
            self.ui.text.warned_of = Some(WarnedKey::PastTask);
        }
    }

    /// Selects the answer above or below. Scrolls instead while that answer is out of view, so that no line is skipped.
    pub(crate) fn select_answer(&mut self, motion: Motion) {
        let Some(pane) = self.ui.top_pane() else { return };
        let wanted = self.ui.choice_cursor.target(motion, self.view().open_choices().unwrap_or(0));
        if !wanted.is_some_and(|answer| self.is_choice_visible(pane, answer)) {
            let extent = self.view().pane_extent(pane, &self.layout);
            let has_scrolled = self.ui.pane_scroll_mut(pane).go(motion, extent);
            if !has_scrolled {
                self.ui.say("there are no more choices: Enter submits the selected answer");
            }
        }
        if let Some(answer) = wanted.filter(|answer| self.is_choice_visible(pane, *answer)) {
            self.ui.choice_cursor.select(answer);
        }
    }

    fn is_choice_visible(&self, pane: Pane, answer: usize) -> bool {
        let view = self.view();
        match (view.row(pane).sheet, self.layout.reading_area) {
            (Some(sheet), Some(area)) if !view.shows_presenter(&self.layout) => {
                sheet(&view).shows_choice(&view, below_heading(area), ANSWER_LETTERS[answer])
            }
            _ => true,
        }
    }

    /// Submits the selected answer. If none is selected, skips the question.
    pub(crate) fn answer_or_skip(&mut self) -> KeyResult {
        match self.ui.choice_cursor.selected() {
            Some(answer) => self.answer_question(answer),
            None => self.go_to_next_text(),
        }
    }

    /// Answers the question with a zero-based choice, and continues.
    pub(crate) fn answer_question(&mut self, choice: usize) -> KeyResult {
        if self.ui.top_pane() == Some(Pane::Be) {
            return self.answer_as_server(choice);
        }
        let Some(Page::Question(position)) = self.simulation.page() else { return Ok(()) };
        let letter = ANSWER_LETTERS[choice];
        let question = self.simulation.quiz().question(position);
        let choice_count = question.map_or(0, |question| question.choices.len());
        let is_wrong = question.is_some_and(|question| question.right != choice);
        let is_accepted = self.simulation.guess(position, choice);
        if !is_accepted {
            return Err(no_such_answer(choice, choice_count));
        }
        if self.ui.presents && is_wrong {
            self.simulation.note_reply_as_read(position);
            self.ui.choice_cursor.clear();
        } else {
            self.ui.say(format!("your answer is {letter}; n goes on"));
            self.run_handler(Self::go_to_next_text);
            self.ui.has_answered = true;
        }
        Ok(())
    }

    /// Shows the next hint, and the help once all have been shown.
    pub(crate) fn show_next_hint(&mut self) {
        let has_hint = self.simulation.reveal_hint();
        if !has_hint {
            self.open_help();
        }
    }

    /// Returns to the last question or task. Returns whether there is one, even if going there failed.
    pub fn back_to_question(&mut self) -> bool {
        let is_in_play = self.simulation.narrator().is_in_play();
        let is_at_question = self.simulation.page().is_some_and(Page::waits) && is_in_play;
        let is_second_press = self.ui.text.warned_of == Some(WarnedKey::Back)
            && self.simulation.page() == self.ui.text.page;
        let lead_in = if is_at_question && !is_second_press {
            "this is the start of the"
        } else {
            match self.simulation.back_to_question() {
                Ok(true) => self.pause_for_text(),
                Ok(false) => return false,
                Err(error) => {
                    self.report_travel(Err(error));
                    return true;
                }
            }
            "back at the"
        };
        let is_task = matches!(self.simulation.page(), Some(Page::Task(_)));
        let noun = if is_task { "task" } else { "question" };
        let branch_hint = if is_in_play { "" } else { ", B shows what you tried" };
        let is_first_question = self.simulation.quiz().is_first_question_or_task();
        let next_effect =
            if is_first_question { "starts the lesson again" } else { "goes one further back" };
        self.ui.say(format!("{lead_in} {noun}{branch_hint}; R again {next_effect}"));
        self.sync_text();
        self.ui.text.warned_of = Some(WarnedKey::Back);
        true
    }

    /// Handles the student's claim that the task is impossible.
    pub(crate) fn claim_task_impossible(&mut self) -> KeyResult {
        self.close_alarm_to_act();
        self.check_idle()?;
        self.pause_for_text();
        let outcome = self.simulation.claim_impossible();
        let verdict = self.simulation.attempt().and_then(|attempt| attempt.claim_verdict());
        match outcome {
            // During an attempt, the task's page shows what the goal still needs, so use the status line.
            Ok(Some(actions)) if verdict.is_none() => {
                let actions = words::actions(actions);
                self.ui.say(format!("it can be done, in {actions}"));
            }
            outcome => self.report_travel(outcome.map(|_| ())),
        }
        Ok(())
    }

    /// Refuses an action that the current task does not allow. An allowed action clears the refusal that the task shows.
    pub(crate) fn admit_action(&mut self, action: &Action) -> KeyResult {
        if let Some(refusal) = self.simulation.task_refusal(&[], action) {
            return Err(KeyRefusal::NotAllowed(reword_with_keys(&refusal).to_string()));
        }
        self.ui.text.refusal = None;
        Ok(())
    }

    /// Refuses to open a prompt if the task allows none of the `verbs` that it is for. `example` is one of its
    /// statements.
    pub(crate) fn admit_prompt(&mut self, verbs: &[&str], example: &str) -> KeyResult {
        let statements = self.simulation.parse(example).unwrap_or_default();
        let Some(action) = statements.first().and_then(|statement| statement.what.action()) else {
            return Ok(());
        };
        match self.simulation.task_refusal(&[], action) {
            Some(ActionNotAllowed::Only(allowed))
                if !allowed.iter().any(|it| verbs.contains(&first_word(it).0)) =>
            {
                self.admit_action(action)
            }
            _ => Ok(()),
        }
    }

    /// Checks that the current task allows every action on a line.
    pub(crate) fn check_task_allows(&self, statements: &[Statement]) -> Result<(), String> {
        let mut earlier_actions = Vec::new();
        let is_in_task = self.simulation.attempt().is_some()
            || self.simulation.narrator().goal_ahead().is_some();
        for statement in statements {
            // Resetting the counters would cheat a goal that counts messages. `grade` refuses it too.
            if is_in_task && statement.what == Instruction::ResetCounters {
                return Err(ActionNotAllowed::NotNamed("reset counters".into()).to_string());
            }
            if let Instruction::Act { action, .. } = &statement.what {
                if let Some(refusal) = self.simulation.task_refusal(&earlier_actions, action) {
                    return Err(reword_with_keys(&refusal).to_string());
                }
                earlier_actions.push(action.clone());
            }
        }
        Ok(())
    }

    /// Moves the Why pane's cursor to the event that decided the answer.
    pub(crate) fn select_deciding_event(&mut self) {
        let Some(Page::Reply(answer) | Page::Text(answer)) = self.ui.text.page else {
            return;
        };
        let event = self.simulation.quiz().deciding_event(answer, self.simulation.feed());
        let Some(event) = event.map(|event| event.id) else { return };
        self.select_event(event);
        // Make it the last visible row, so that it is right above its reason.
        self.ui.pane_scroll_mut(Pane::Why).top = 0;
        self.ui.text.reason = Some(event);
    }
}
