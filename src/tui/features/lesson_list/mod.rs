//! Handlers for the lesson list: choosing by number, and opening a play where it was left.

pub(crate) mod draw;

use crate::session::course::figures;
use crate::session::course::progress::OldQuestion;
use crate::session::{LessonProgress, ShippedPlay, Texts};
use crate::sim::play::pointing::without_pointing;
use crate::tui::features::help::key_list::ON_HEADING;
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::keymap::refusal::KeyResult;
use draw::{LessonSelection, chosen, line_of, line_of_figure, numbered};

/// Marks the typed number as that of a figure instead of a lesson.
const FIGURE_PREFIX: &str = "f";

impl App {
    /// Opens the list, with the cursor on the open play or the next unfinished one.
    pub fn open_lessons(&mut self) {
        let course = &mut self.ui.preferences.course;
        course.once_more.clear();
        let is_review_due = course.is_old;
        if is_review_due {
            for question in course.progress.once_more() {
                if let Some(text) = question_text(question) {
                    course.once_more.push((question, text));
                }
            }
        }
        self.ui.open_pane(Pane::Lessons);
        let open_play = self.simulation.play().and_then(|(play, _)| play.shipped);
        self.ui.pane_scroll_mut(Pane::Lessons).cursor = line_of(open_play, &self.ui);
    }

    /// Moves to the first figure. Until the cursor leaves the figures, digits choose among them.
    pub(crate) fn go_to_figures(&mut self) {
        let Some(line) = line_of_figure(1, &self.ui) else { return };
        // Scroll the heading to the top, so that as many figures as possible are visible.
        *self.ui.pane_scroll_mut(Pane::Lessons) = Scroll { cursor: line, top: line - 1 };
        FIGURE_PREFIX.clone_into(&mut self.ui.opened.typed);
        self.ui.say(format!("type the figure's number, 1 to {}; Enter opens it", figures::COUNT));
    }

    /// Selects the figure whose number is `earlier_digits` followed by `digit`, or else `digit` alone.
    fn choose_figure(&mut self, earlier_digits: &str, digit: u8) -> KeyResult {
        for number in [format!("{earlier_digits}{digit}"), digit.to_string()] {
            if let Ok(figure) = number.parse()
                && let Some(line) = line_of_figure(figure, &self.ui)
            {
                self.ui.say(format!("Enter opens Figure {number}"));
                self.ui.pane_scroll_mut(Pane::Lessons).cursor = line;
                self.ui.opened.typed = format!("{FIGURE_PREFIX}{number}");
                return Ok(());
            }
        }
        Err(format!("there is no Figure {digit}").into())
    }

    /// Selects a lesson by number, one digit at a time: `1` selects lesson 1, and a following `2` lesson 12.
    pub(crate) fn type_lesson_digit(&mut self, digit: u8) -> KeyResult {
        let typed = self.ui.opened.typed.clone();
        if let Some(LessonSelection::Play(play)) = chosen(&self.ui)
            && figures::is_figure(play)
            && let Some(earlier_digits) = typed.strip_prefix(FIGURE_PREFIX)
        {
            return self.choose_figure(earlier_digits, digit);
        }
        // The earlier digits count only while the cursor is still on their lesson.
        let cursor = self.ui.pane_scroll(Pane::Lessons).cursor;
        let is_on_typed_lesson = numbered(&typed, &self.ui) == Some(cursor);
        let earlier_digits = if is_on_typed_lesson { &typed } else { "" };
        for number in [format!("{earlier_digits}{digit}"), digit.to_string()] {
            if let Some(line) = numbered(&number, &self.ui) {
                self.ui.say(format!("Enter opens lesson {number}"));
                self.ui.pane_scroll_mut(Pane::Lessons).cursor = line;
                self.ui.opened.typed = number;
                return Ok(());
            }
        }
        Err(format!("there is no lesson {digit}").into())
    }

    /// Opens the selection: a play where it was left, or a review question at its moment.
    pub(crate) fn open_selected_lesson(&mut self) -> KeyResult {
        match chosen(&self.ui).ok_or(ON_HEADING)? {
            LessonSelection::Play(play) => self.resume_play(play),
            LessonSelection::Question(question) => {
                self.open_play(question.lesson.name);
                self.simulation.play_through(question.statement);
            }
            LessonSelection::Own => self.open_new_cluster(),
        }
        Ok(())
    }

    /// Opens a play at the text where it was left.
    pub(crate) fn resume_play(&mut self, play: &'static ShippedPlay) {
        let progress = self.ui.preferences.course.progress.of(play.name).cloned();
        self.open_play(play.name);
        let Some(LessonProgress { texts, guesses, as_server: role_play_score, .. }) = progress
        else {
            return;
        };
        let Texts { told: texts_read, all: text_count } = texts;
        if texts_read >= text_count {
            return;
        }
        self.simulation.skip_to_text(texts_read);
        self.simulation.restore_guesses(&guesses);
        self.apply_be_statements();
        if let Some(played) = &mut self.ui.played
            && let Some(score) = role_play_score
        {
            played.role_play_mut().restore_score(self.simulation.history().here(), score);
        }
        self.ui.say(format!("resumed at {texts_read} of {text_count}; N and R go back"));
    }
}

/// The text of a review question.
fn question_text(question: OldQuestion) -> Option<String> {
    let statements = question.lesson.built_in().statements;
    statements.get(question.statement)?.what.words().map(|text| without_pointing(text).into_owned())
}
