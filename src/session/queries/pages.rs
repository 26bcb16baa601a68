//! Chooses the page to show. A play's pages are its texts, which are statements that may have yet to run. A saved run's
//! pages are its milestones, which are recorded moments. [`Pages`] answers for both kinds.

use super::attempt::Attempt;
use super::narrator::Narrator;
use super::quiz::Quiz;
use crate::session::course::progress::Texts;
use crate::session::parts::history::ObservedHistory;
use crate::session::parts::playhead::Playhead;
use crate::session::parts::playhead::auto_narration::SavedRun;
use crate::session::parts::student::Student;
use crate::sim::cluster::event::EventId;
use crate::sim::history::Moment;
use crate::sim::play::statement::Instruction;

/// The text to show at a moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Page {
    /// The play's title and `about`, before it begins.
    Introduction,
    /// The play is on its way to the text at this index, or with `None` to its end.
    Way(Option<usize>),
    /// The user's own `note` at this moment.
    Own(Moment),
    /// The text of the statement at this index.
    Text(usize),
    /// The question at this index waits for a guess.
    Question(usize),
    /// The reply to a wrong guess, shown before the answer at this index.
    Reply(usize),
    /// The student is working on the goal at this index.
    Task(usize),
    /// The user has left the play, and is told how to return.
    LeftStory,
    /// A saved run, after this many of its milestones.
    Saved(usize),
    /// The end of a saved run.
    SavedEnd,
}

impl Page {
    /// Whether the page waits for the student: a question or a task.
    pub fn waits(self) -> bool {
        matches!(self, Self::Question(_) | Self::Task(_))
    }

    /// Whether the play is running on to its next text, or to its end.
    pub(crate) fn is_animation(self) -> bool {
        matches!(self, Self::Way(_))
    }

    /// The index of the text that the play is running on to.
    pub(crate) fn animation_target(self) -> Option<usize> {
        if let Self::Way(target) = self { target } else { None }
    }
}

/// A view of the pages at the history's current moment.
#[derive(Clone, Copy)]
pub struct Pages<'a> {
    playhead: &'a Playhead,
    history: &'a ObservedHistory,
    narrator: Narrator<'a>,
    student: &'a Student,
}

impl<'a> Pages<'a> {
    pub(in crate::session) fn new(narrator: Narrator<'a>, student: &'a Student) -> Self {
        Self { playhead: narrator.playhead, history: narrator.history, narrator, student }
    }

    fn quiz(self) -> Quiz<'a> {
        Quiz { narrator: self.narrator, student: self.student }
    }

    fn attempt(self) -> Option<Attempt<'a>> {
        Attempt::current(self.narrator, self.student)
    }

    /// The page for this moment. A text is shown only while the cluster is as it describes.
    pub fn current(self) -> Option<Page> {
        let narrator = self.narrator;
        let note_page = self.playhead.note(self.history).map(|(_, moment)| Page::Own(moment));
        if let Some(saved_run) = self.narrator.saved_run() {
            return note_page.or_else(|| saved_page(&saved_run));
        }
        if narrator.is_playing() && narrator.has_texts() {
            return Some(Page::Way(narrator.next_text()));
        }
        if note_page.is_some() {
            return note_page;
        }
        if let Some(index) = self.student.text_after_task(self.history) {
            return Some(Page::Text(index));
        }
        if let Some(attempt) = self.attempt() {
            return Some(Page::Task(attempt.goal()));
        }
        if let Some(index) = narrator.current_text() {
            return Some(self.quiz().page_of(index));
        }
        if narrator.is_at_introduction() {
            return Some(Page::Introduction);
        }
        let has_left = narrator.has_texts() && !narrator.is_in_play() && !narrator.has_play_work();
        if has_left && narrator.can_return_to_play() {
            return Some(Page::LeftStory);
        }
        None
    }

    /// The current page, or the page that the play is running to. The window uses it to keep its layout steady.
    pub fn ahead(self) -> Option<Page> {
        match self.current()? {
            Page::Way(next) => next.map(|index| self.quiz().page_of(index)),
            page => Some(page),
        }
    }

    /// The text for this moment, from the open play or the user's own `note`.
    pub fn text(self) -> Option<&'a str> {
        if let Some((text, _)) = self.playhead.note(self.history) {
            return Some(text);
        }
        // The same priorities as in `current`.
        let index = self.student.text_after_task(self.history).or(self.current_text_index())?;
        self.narrator.text_at(index)
    }

    /// The index of the current task's goal, or else of the text that describes this moment.
    pub(in crate::session) fn current_text_index(self) -> Option<usize> {
        self.attempt().map(|attempt| attempt.goal()).or(self.narrator.current_text())
    }

    /// The page's text, if it describes the cluster as it is now. A task's text stays on screen after the student has
    /// acted, but is then not returned.
    pub(crate) fn text_for_current_moment(self) -> Option<&'a str> {
        let (index, moment) = match self.current()? {
            Page::Own(_) => return self.text(),
            Page::Text(index) | Page::Question(index) => (index, self.playhead.moment(index)?),
            Page::Task(index) => (index, self.playhead.moment_after(index)),
            _ => return None,
        };
        if self.history.is_at(moment) { self.narrator.text_at(index) } else { None }
    }

    /// If the page is the reply to a wrong guess, returns the answer that follows it.
    pub(crate) fn text_after_reply(self) -> Option<&'a str> {
        let Page::Reply(answer) = self.current()? else { return None };
        self.narrator.text_at(answer)
    }

    /// If the page is a question, returns the preceding text, provided that the cluster has not changed since.
    pub(crate) fn text_before_question(self) -> Option<&'a str> {
        let Page::Question(index) = self.current()? else { return None };
        let previous = self.narrator.texts_before(index).next()?;
        let is_about_now = self.history.is_at(self.playhead.moment(previous)?);
        let is_plain_text = !self.playhead.is_question_or_task(previous);
        if is_about_now && is_plain_text { self.narrator.text_at(previous) } else { None }
    }

    /// Whether the page is the first text since the cluster changed, or a question right after that text.
    pub(crate) fn is_first_text_of_moment(self) -> bool {
        let (index, skipped_texts) = match self.current() {
            Some(Page::Text(index) | Page::Reply(index)) => (index, 0),
            Some(Page::Question(index)) if self.text_before_question().is_some() => (index, 1),
            _ => return false,
        };
        let previous = self.narrator.texts_before(index).nth(skipped_texts);
        !previous.and_then(|it| self.playhead.moment(it)).is_some_and(|it| self.history.is_at(it))
    }

    /// Whether the play has a text for this moment.
    pub fn is_at_text(self) -> bool {
        self.current().is_some_and(|page| page != Page::LeftStory && !page.is_animation())
    }

    /// Whether the text of [`Self::ahead`] has the `kv` flag, which makes the Store pane list preset keys too.
    pub fn shows_stores(self) -> bool {
        let Some(Page::Text(index) | Page::Task(index)) = self.ahead() else {
            return false;
        };
        matches!(
            &self.playhead.statements()[index].what,
            Instruction::Note(text) | Instruction::Answer(text) | Instruction::Goal(_, text) if text.kv
        )
    }

    /// Whether the play goes from the current text to a question without anything happening in between.
    pub(crate) fn is_question_next(self) -> bool {
        let Some(Page::Text(index) | Page::Reply(index)) = self.ahead() else { return false };
        let ahead = self.playhead.statements()[index..].iter().map(|statement| &statement.what);
        let mut at_this_moment = ahead.take_while(|instruction| instruction.action().is_none());
        at_this_moment.any(|instruction| matches!(instruction, Instruction::Ask(_)))
    }

    /// Whether the current text lies between a question and its answer.
    pub(crate) fn is_answer_pending(self) -> bool {
        let Some(Page::Text(index)) = self.ahead() else { return false };
        let statements = self.playhead.statements();
        let (_, mut ahead) = self.playhead.texts_around(index);
        if matches!(statements[index].what, Instruction::Answer(_)) {
            ahead = ahead.get(1..).unwrap_or_default();
        }
        // Questions and answers nest like brackets. An unmatched answer ahead belongs to a question already asked.
        let open_count = ahead.iter().try_fold(0_usize, |count, at| match statements[*at].what {
            Instruction::Ask(_) => Some(count + 1),
            Instruction::Answer(_) => count.checked_sub(1),
            _ => Some(count),
        });
        open_count.is_none()
    }

    /// The current text, if it directly precedes a question, or lies between a question and its answer. For a question
    /// itself the text is empty, because its words must not decide what the panes reveal.
    pub(crate) fn text_around_question(self) -> Option<&'a str> {
        let (Page::Text(index) | Page::Reply(index) | Page::Question(index)) = self.ahead()? else {
            return None;
        };
        let statements = self.playhead.statements();
        let is_question = |at: usize| matches!(statements[at].what, Instruction::Ask(_));
        // After a `back`, the question is about a different moment.
        let precedes_question =
            self.playhead.texts_around(index + 1).1.first().is_some_and(|next| {
                let mut between = statements[index..*next].iter().map(|statement| &statement.what);
                is_question(*next)
                    && !between.any(|instruction| {
                        matches!(instruction, Instruction::Back(_) | Instruction::BackTo(_))
                    })
            });
        if is_question(index) {
            return Some("");
        }
        self.narrator.text_at(index).filter(|_| precedes_question || self.is_answer_pending())
    }

    /// The count of the open play's texts; `None` if it has none.
    pub fn counts(self) -> Option<Texts> {
        if let Some(saved_run) = self.narrator.saved_run() {
            return saved_page(&saved_run).map(|_| saved_run.page_counts());
        }
        let all = self.narrator.texts_before(usize::MAX).count();
        if all == 0 {
            return None;
        }
        let mut shown = self.narrator.texts_before(self.playhead.position()).count();
        if self.student.text_after_task(self.history).is_some() {
            shown += 1;
        }
        Some(Texts { told: shown, all })
    }

    /// Whether the open play has texts, or a saved run is open.
    pub(crate) fn exist(self) -> bool {
        self.narrator.is_saved_run() || self.narrator.has_texts()
    }

    /// Whether turning forward runs statements, and so has to wait for other work.
    pub(crate) fn take_work_to_turn(self) -> bool {
        !self.narrator.is_saved_run()
    }

    /// If a play has brought the run here in one step from text to text, returns the last event before that step.
    pub(crate) fn last_event_before_play_step(self) -> Option<EventId> {
        let narrator = self.narrator;
        let is_at_text = self.is_at_text() && narrator.is_in_play() && !narrator.is_saved_run();
        (is_at_text || narrator.is_playing_to_text())
            .then(|| narrator.last_event_of_previous_text())
    }

    /// In a practice problem, the last of the events that only set up the current question. They are not shown, because
    /// they could be the answer to the next one.
    pub(crate) fn last_secret_event(self) -> Option<EventId> {
        let event = self.quiz().last_event_of_setup(self.current()?)?;
        self.playhead.is_problem().then_some(event)
    }
}

fn saved_page(run: &SavedRun<'_>) -> Option<Page> {
    if run.is_at_end() {
        Some(Page::SavedEnd)
    } else if run.is_on_path() {
        Some(Page::Saved(run.pages_so_far()))
    } else {
        (!run.is_continued()).then_some(Page::LeftStory)
    }
}
