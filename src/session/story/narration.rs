//! Chooses the page to show, and moves through the open play's texts (the statements that show prose). Also returns to
//! the play from another branch.
//!
//! The window decides how fast the steps between two texts are shown.

use crate::session::player::PlaybackLimit;
use crate::session::simulation::Simulation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::history::{Moment, Remark, TravelError};
use crate::sim::play::script::Failure;
use crate::sim::play::statement::Instruction;

/// The result of asking for the next text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NextText {
    /// Moved on, towards the next text.
    On,
    /// Moved back, to the point where the user had left the play.
    Back,
    /// The play is at its end.
    End,
}

/// The reader's progress through a play: `told` out of `all` texts. The introduction does not count.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Texts {
    /// How many texts have been shown. At a text, this is its number, from 1.
    pub told: usize,
    /// How many texts the play has; at least 1.
    pub all: usize,
}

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
    #[cfg(feature = "tui")]
    pub(crate) fn animation_target(self) -> Option<usize> {
        if let Self::Way(target) = self { target } else { None }
    }
}

#[doc(hidden)]
impl Simulation {
    /// The text for this moment, from the open play or the user's own `note`.
    pub fn page_text(&self) -> Option<&str> {
        if let Some((text, _)) = self.reports.note(&self.history) {
            return Some(text);
        }
        // The same priorities as in `page`.
        let index = self.student.text_after_task(&self.history).or(self.current_text_index())?;
        self.narrator().text_at(index)
    }

    /// The index of the current task's goal, or else of the text that describes this moment.
    fn current_text_index(&self) -> Option<usize> {
        self.attempt().map(|attempt| attempt.goal()).or(self.narrator().current_text())
    }

    /// The page's text, if it describes the cluster as it is now. A task's text stays on screen after the student has
    /// acted, but is then not returned.
    pub(crate) fn text_for_current_moment(&self) -> Option<&str> {
        let (index, moment) = match self.page()? {
            Page::Own(_) => return self.page_text(),
            Page::Text(index) | Page::Question(index) => (index, self.story.moment(index)?),
            Page::Task(index) => (index, self.story.moment_after(index)),
            _ => return None,
        };
        if self.history.is_at(moment) { self.narrator().text_at(index) } else { None }
    }

    /// If the page is the reply to a wrong guess, returns the answer that follows it.
    pub(crate) fn text_after_reply(&self) -> Option<&str> {
        let Page::Reply(answer) = self.page()? else { return None };
        self.narrator().text_at(answer)
    }

    /// If the page is a question, returns the preceding text, provided that the cluster has not changed since.
    pub(crate) fn text_before_question(&self) -> Option<&str> {
        let Page::Question(index) = self.page()? else { return None };
        let previous = self.narrator().texts_before(index).next()?;
        let is_about_now = self.history.is_at(self.story.moment(previous)?);
        let is_plain_text = !self.story.is_question_or_task(previous);
        if is_about_now && is_plain_text { self.narrator().text_at(previous) } else { None }
    }

    /// Whether the page is the first text since the cluster changed, or a question right after that text.
    pub(crate) fn is_first_text_of_moment(&self) -> bool {
        let (index, skipped_texts) = match self.page() {
            Some(Page::Text(index) | Page::Reply(index)) => (index, 0),
            Some(Page::Question(index)) if self.text_before_question().is_some() => (index, 1),
            _ => return false,
        };
        let previous = self.narrator().texts_before(index).nth(skipped_texts);
        !previous.and_then(|it| self.story.moment(it)).is_some_and(|it| self.history.is_at(it))
    }

    /// The page for this moment. A text is shown only while the cluster is as it describes.
    pub fn page(&self) -> Option<Page> {
        let narrator = self.narrator();
        let note_page = self.reports.note(&self.history).map(|(_, moment)| Page::Own(moment));
        if let Some(saved_run) = self.saved_run() {
            return note_page.or_else(|| saved_run.page());
        }
        if narrator.is_playing() && narrator.has_texts() {
            return Some(Page::Way(narrator.next_text()));
        }
        if note_page.is_some() {
            return note_page;
        }
        if let Some(index) = self.student.text_after_task(&self.history) {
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
        if has_left && narrator.can_return_to_story() {
            return Some(Page::LeftStory);
        }
        None
    }

    /// The current page, or the page that the play is running to. The window uses it to keep its layout steady.
    pub fn page_ahead(&self) -> Option<Page> {
        match self.page()? {
            Page::Way(next) => next.map(|index| self.quiz().page_of(index)),
            page => Some(page),
        }
    }

    /// Whether the play has a text for this moment.
    pub fn is_at_text(&self) -> bool {
        self.page().is_some_and(|page| page != Page::LeftStory && !page.is_animation())
    }

    /// Whether the text of [`Self::page_ahead`] has the `kv` flag, which makes the Store pane list preset keys too.
    pub fn shows_stores(&self) -> bool {
        let Some(Page::Text(index) | Page::Task(index)) = self.page_ahead() else {
            return false;
        };
        matches!(
            &self.story.statements()[index].what,
            Instruction::Note(text) | Instruction::Answer(text) | Instruction::Goal(_, text) if text.kv
        )
    }

    /// Whether the play goes from the current text to a question without anything happening in between.
    pub(crate) fn is_question_next(&self) -> bool {
        let Some(Page::Text(index) | Page::Reply(index)) = self.page_ahead() else { return false };
        let ahead = self.story.statements()[index..].iter().map(|statement| &statement.what);
        let mut at_this_moment = ahead.take_while(|instruction| instruction.action().is_none());
        at_this_moment.any(|instruction| matches!(instruction, Instruction::Ask(_)))
    }

    /// Whether the current text lies between a question and its answer.
    pub(crate) fn is_answer_pending(&self) -> bool {
        let Some(Page::Text(index)) = self.page_ahead() else { return false };
        let statements = self.story.statements();
        let (_, mut ahead) = self.story.texts_around(index);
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
    pub(crate) fn text_around_question(&self) -> Option<&str> {
        let (Page::Text(index) | Page::Reply(index) | Page::Question(index)) = self.page_ahead()?
        else {
            return None;
        };
        let statements = self.story.statements();
        let is_question = |at: usize| matches!(statements[at].what, Instruction::Ask(_));
        // After a `back`, the question is about a different moment.
        let precedes_question = self.story.texts_around(index + 1).1.first().is_some_and(|next| {
            let mut between = statements[index..*next].iter().map(|statement| &statement.what);
            is_question(*next)
                && !between.any(|instruction| {
                    matches!(instruction, Instruction::Back(_) | Instruction::BackTo(_))
                })
        });
        if is_question(index) {
            return Some("");
        }
        self.narrator().text_at(index).filter(|_| precedes_question || self.is_answer_pending())
    }

    /// The newest matching event since the play last started running.
    pub(crate) fn newest_in_playback(
        &self,
        predicate: impl Fn(&ClusterEvent) -> bool,
    ) -> Option<&ClusterEvent> {
        let newest_first = self.feed().newest_first();
        let mut since_start = newest_first.take_while(|event| event.id > self.story.playback_start);
        since_start.find(|event| predicate(event))
    }

    /// The count of the open play's texts; `None` if it has none.
    pub fn text_counts(&self) -> Option<Texts> {
        if let Some(saved_run) = self.saved_run() {
            return saved_run.page().map(|_| saved_run.page_counts());
        }
        let all = self.narrator().texts_before(usize::MAX).count();
        if all == 0 {
            return None;
        }
        let mut shown = self.narrator().texts_before(self.story.position()).count();
        if self.student.text_after_task(&self.history).is_some() {
            shown += 1;
        }
        Some(Texts { told: shown, all })
    }

    /// Runs the open play to its next text. If the user has left the play, returns to it first.
    pub(crate) fn play_to_next_text(&mut self) -> Result<NextText, TravelError> {
        if self.attempt().is_some_and(|attempt| !attempt.has_solution()) {
            return Ok(NextText::End);
        }
        let is_after_own_solution = self.student.text_after_task(&self.history).is_some();
        match self.page() {
            Some(Page::Reply(answer)) => {
                self.student.mark_reply_read(answer);
                return Ok(NextText::On);
            }
            Some(Page::Text(index)) if is_after_own_solution => {
                if self.story.text_indexes().last() == Some(&index) {
                    return Ok(NextText::End);
                }
                self.back_to_play()?;
                self.play_through(index);
            }
            // Continue from the model solution, not the student's, because the next text describes the model's result.
            Some(Page::Task(_)) => self.back_to_play()?,
            _ if !self.narrator().is_in_play() => {
                self.back_to_play()?;
                if self.is_at_text() {
                    return Ok(NextText::Back);
                }
            }
            _ => {}
        }
        if self.narrator().next_statement().is_none() {
            return Ok(NextText::End);
        }
        self.start_playback(PlaybackLimit::Text);
        Ok(NextText::On)
    }

    /// Goes back to the previous text and its moment. Returns whether there is one.
    pub(crate) fn back_to_previous_text(&mut self) -> Result<bool, TravelError> {
        self.stop();
        self.student.forget_reply();
        if self.student.text_after_task(&self.history).is_some() {
            self.student.hide_text_after_task();
            return Ok(true);
        }
        let current = self.current_text_index().unwrap_or(self.story.position());
        let previous = self.narrator().texts_before(current).next();
        if previous.is_none() && self.story.position() == 0 && self.narrator().is_in_play() {
            return Ok(false);
        }
        let position_after_previous = previous.map_or(0, |index| index + 1);
        self.go_to_position(position_after_previous)?;
        Ok(true)
    }

    /// Returns to where the open play was left. The user's own actions from there are not replayed.
    pub fn back_to_play(&mut self) -> Result<(), TravelError> {
        self.go_to_position(self.story.position())?;
        if self.history.has_future() && !self.narrator().is_play_ahead() {
            self.fork();
        }
        Ok(())
    }

    /// Runs to the text with this number, from 1.
    pub fn skip_to_text(&mut self, number: usize) {
        let mut texts: Vec<_> = self.narrator().texts_before(usize::MAX).collect();
        texts.reverse();
        if (1..=texts.len()).contains(&number) {
            self.play_through(texts[number - 1]);
        }
    }

    /// Runs until the statement at this index is done, skipping the texts on the way.
    pub fn play_through(&mut self, index: usize) {
        self.start_playback(PlaybackLimit::Statements(index + 1));
        self.run_until_idle();
    }

    fn start_playback(&mut self, playback: PlaybackLimit) {
        self.player.playback = Some(playback);
        self.story.playback_start = self.view().last_event();
    }

    /// Goes to a `mark` of the open play, even one that lies ahead. Returns whether there is such a mark.
    pub fn go_to_mark_of_play(&mut self, name: &str) -> Result<bool, TravelError> {
        let Some(index) = self.story.marks(name).next() else {
            return Ok(false);
        };
        let furthest = self.story.furthest();
        let after_mark = index + 1;
        self.go_to_position(furthest.min(after_mark))?;
        if after_mark > furthest {
            self.start_playback(PlaybackLimit::Statements(after_mark));
        }
        Ok(true)
    }

    /// Carries out `back NAME`: returns to the play's latest earlier `mark` of that name.
    pub(in crate::session) fn back_to_mark(&mut self, name: &str) -> Result<(), Failure> {
        let moment = self.story.moment_of_mark(name, self.story.position());
        self.jump_to(moment.ok_or(Failure::Diverged)?)
    }

    /// Carries out `back step N`.
    pub(in crate::session) fn back_to_step(&mut self, steps: u64) -> Result<(), Failure> {
        let too_few_steps = || Failure::Unmet(format!("the play has not done {steps} steps"));
        self.jump_to(self.story.moment_after_steps(steps).ok_or_else(too_few_steps)?)
    }

    fn jump_to(&mut self, moment: Moment) -> Result<(), Failure> {
        self.history.go_to(moment).map_err(|_| Failure::Diverged)?;
        self.reports.follow(&self.history);
        Ok(())
    }

    /// Records that this many statements of the play are done.
    pub(in crate::session) fn advance_play(&mut self, position: usize) {
        self.story.advance(position, &self.history);
        self.reports.drop_note();
        self.history.remark(Remark::Played(position));
        if self.player.playback == Some(PlaybackLimit::Statements(self.story.position())) {
            self.player.playback = None;
        }
    }

    pub(in crate::session) fn go_to_position(
        &mut self,
        position: usize,
    ) -> Result<(), TravelError> {
        let moment = self.story.moment(position).ok_or(TravelError::NoSuchMoment)?;
        self.go_to(moment)?;
        self.story.set_position(position);
        self.reports.drop_note();
        Ok(())
    }
}
