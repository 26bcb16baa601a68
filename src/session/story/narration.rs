//! Narration of the open play: forward to its next text, back to the previous one, and back to the play from another
//! branch.
//!
//! [`Story`](super::Story) holds the *position*: how many of the play's statements are done. An *index* is that of a
//! statement. The window decides how fast the steps between two texts are shown.

use crate::raft::node::Rules;
use crate::session::player::PlaybackLimit;
use crate::session::simulation::Simulation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::EventId;
use crate::sim::history::{Moment, Remark, TravelError};
use crate::sim::play::script::Failure;
use crate::sim::play::statement::{Instruction, Statement};

/// The result of asking for the next text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NextText {
    /// The story goes on to its next text.
    On,
    /// The person had left the play, and is now back where they left it.
    Back,
    /// The play is at its end.
    End,
}

/// How many texts a play has, not counting its introduction, and how many have been shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Texts {
    /// How many have been shown. At a text, this is its number, from 1.
    pub told: usize,
    /// How many there are; at least 1.
    pub all: usize,
}

/// The text to show at a moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Page {
    /// The play's title and `about`, before it begins.
    Introduction,
    /// The play is on its way to the text at this index, or with `None` to its end.
    Way(Option<usize>),
    /// The person's own `note` at this moment.
    Own(Moment),
    /// The text of the statement at this index.
    Text(usize),
    /// The question at this index waits for a guess.
    Question(usize),
    /// The reply to a wrong guess, shown before the answer at this index.
    Reply(usize),
    /// The student is working on the goal at this index.
    Task(usize),
    /// The person has left the play, and is told how to return.
    LeftStory,
    /// A saved run, after this many of its stops.
    Saved(usize),
    /// The end of a saved run.
    SavedEnd,
}

impl Page {
    /// Whether it waits for the student: a question or a task.
    pub fn waits(self) -> bool {
        matches!(self, Self::Question(_) | Self::Task(_))
    }
}

#[doc(hidden)]
impl Simulation {
    /// The text for this moment, from the open play or the person's own `note`.
    pub fn note(&self) -> Option<&str> {
        if let Some((text, _)) = self.reports.note(&self.history) {
            return Some(text);
        }
        // The same priorities as in `page`.
        let index = self.text_after_task().or(self.goal_index()).or(self.text_index())?;
        self.text_at(index)
    }

    /// The page's text, if it was written about the cluster as it is now. A task's text outlasts that moment.
    pub(crate) fn text_about_now(&self) -> Option<&str> {
        let (index, moment) = match self.page()? {
            Page::Own(_) => return self.note(),
            Page::Text(index) | Page::Question(index) => (index, self.story.moment(index)?),
            Page::Task(index) => (index, self.story.moment_after(index)),
            _ => return None,
        };
        if self.history.is_at(moment) { self.text_at(index) } else { None }
    }

    /// At a question, the text before it, if nothing has happened in between.
    pub(crate) fn text_before_question(&self) -> Option<&str> {
        let Page::Question(index) = self.page()? else { return None };
        let previous = self.story.texts_before(index, self.rules()).next()?;
        let is_about_now = self.history.is_at(self.story.moment(previous)?);
        if is_about_now && !self.page_of(previous).waits() { self.text_at(previous) } else { None }
    }

    /// The page for this moment. A text is shown only while the cluster is as it describes.
    pub fn page(&self) -> Option<Page> {
        let note_page = self.reports.note(&self.history).map(|(_, moment)| Page::Own(moment));
        if let Some(saved_page) = self.saved_run_page() {
            return Some(note_page.unwrap_or(saved_page));
        }
        if self.is_telling() && self.has_texts() {
            return Some(Page::Way(self.story.next_text(self.rules())));
        }
        if note_page.is_some() {
            return note_page;
        }
        if let Some(index) = self.text_after_task() {
            return Some(Page::Text(index));
        }
        if let Some(goal) = self.goal_index() {
            return Some(Page::Task(goal));
        }
        if let Some(index) = self.text_index() {
            return Some(self.page_of(index));
        }
        if self.is_at_introduction() {
            return Some(Page::Introduction);
        }
        let has_left = self.has_texts() && !self.is_in_play() && !self.player.is_running_play();
        if has_left && self.can_return_to_story() {
            return Some(Page::LeftStory);
        }
        None
    }

    /// Whether there is a story to return to. A lesson has one even at its end.
    pub(super) fn can_return_to_story(&self) -> bool {
        self.is_lesson() || self.next_of_play().is_some()
    }

    /// The page for the text at this index.
    pub fn page_of(&self, index: usize) -> Page {
        match self.statements()[index].what {
            Instruction::Ask(_) => Page::Question(index),
            Instruction::Goal(..) => Page::Task(index),
            _ if self.has_unread_reply(index) => Page::Reply(index),
            _ => Page::Text(index),
        }
    }

    /// The current page, or the one that the play is running to, so that the layout need not move when it arrives.
    pub fn page_ahead(&self) -> Option<Page> {
        match self.page()? {
            Page::Way(next) => next.map(|index| self.page_of(index)),
            page => Some(page),
        }
    }

    /// Whether the play has a text for this moment.
    pub fn has_text(&self) -> bool {
        self.page().is_some_and(|page| !matches!(page, Page::LeftStory | Page::Way(_)))
    }

    /// The newest matching event since the play last started running.
    pub fn newest_on_way(
        &self,
        predicate: impl Fn(&ClusterEvent) -> bool,
    ) -> Option<&ClusterEvent> {
        let newest_first = self.feed().newest_first();
        let mut since_start = newest_first.take_while(|event| event.id > self.story.playback_start);
        since_start.find(|event| predicate(event))
    }

    /// Whether the person has acted, and not only travelled in time, since leaving the play.
    pub fn went_on_otherwise(&self) -> bool {
        self.story.went_on_otherwise(&self.history)
    }

    /// Whether the play goes back to its initial cluster before its next text.
    pub fn begins_anew(&self) -> bool {
        let position = self.story.position();
        let next = self.story.next_text(self.rules()).unwrap_or(position);
        (position..next).any(|index| match &self.statements()[index].what {
            Instruction::Back(name) => {
                self.moment_of_mark(name, index).is_some_and(|moment| moment.steps == 0)
            }
            _ => false,
        })
    }

    /// The count of the open play's texts; `None` if it has none.
    pub fn texts(&self) -> Option<Texts> {
        if self.is_retold() {
            return self.saved_run_texts();
        }
        let all = self.texts_before(usize::MAX).count();
        if all == 0 {
            return None;
        }
        let mut shown = self.texts_before(self.story.position()).count();
        if self.text_after_task().is_some() {
            shown += 1;
        }
        Some(Texts { told: shown, all })
    }

    /// Whether the open play has any text.
    pub fn has_texts(&self) -> bool {
        self.story.has_introduction() || self.texts_before(usize::MAX).next().is_some()
    }

    /// Whether the cluster is exactly as the open play left it.
    pub fn is_in_play(&self) -> bool {
        self.story.is_in_play(&self.history)
    }

    /// The last event of a play that was written for a reader, on the way to this moment. Later events are the person's own.
    pub(crate) fn last_staged_event(&self) -> EventId {
        if !self.has_texts() || self.is_retold() {
            EventId::default()
        } else if self.is_telling() {
            self.view().last_event()
        } else {
            self.story.last_event(self.story.position())
        }
    }

    /// Whether the open play is running.
    pub fn is_telling(&self) -> bool {
        self.player.playback.is_some()
    }

    /// Whether the open play is running to its next text, with every step shown.
    pub fn shows_way(&self) -> bool {
        self.player.playback == Some(PlaybackLimit::Text)
    }

    /// Runs the open play to its next text. If the person has left the play, returns to it first.
    pub fn next_text(&mut self) -> Result<NextText, TravelError> {
        if !self.has_solution() {
            return Ok(NextText::End);
        }
        let is_after_own_solution = self.text_after_task().is_some();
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
                self.go_on_after(index);
            }
            // The play continues from its own solution, so that its next text is true.
            Some(Page::Task(_)) => self.back_to_play()?,
            _ if !self.is_in_play() => {
                self.back_to_play()?;
                if self.has_text() {
                    return Ok(NextText::Back);
                }
            }
            _ => {}
        }
        if self.next_of_play().is_none() {
            return Ok(NextText::End);
        }
        self.start_playback(PlaybackLimit::Text);
        Ok(NextText::On)
    }

    /// Goes back to the previous text and its moment. Returns whether there is one.
    pub fn previous_text(&mut self) -> Result<bool, TravelError> {
        self.stop();
        self.student.forget_reply();
        if self.text_after_task().is_some() {
            self.student.hide_text_after_task();
            return Ok(true);
        }
        let current = self.goal_index().or(self.text_index()).unwrap_or(self.story.position());
        let previous = self.texts_before(current).next();
        if previous.is_none() && self.story.position() == 0 && self.is_in_play() {
            return Ok(false);
        }
        let position_after_previous = previous.map_or(0, |index| index + 1);
        self.go_to_position(position_after_previous)?;
        Ok(true)
    }

    /// Returns to where the open play was left. The person's own actions from there are not replayed.
    pub fn back_to_play(&mut self) -> Result<(), TravelError> {
        self.go_to_position(self.story.position())?;
        if self.history.has_future() && !self.story.is_play_ahead(&self.history) {
            self.fork();
        }
        Ok(())
    }

    /// Runs to the text with this number, from 1.
    pub fn go_on_to_text(&mut self, number: usize) {
        let mut texts: Vec<_> = self.texts_before(usize::MAX).collect();
        texts.reverse();
        if (1..=texts.len()).contains(&number) {
            self.go_on_after(texts[number - 1]);
        }
    }

    /// Runs until the statement at this index is done, skipping the texts on the way.
    pub fn go_on_after(&mut self, index: usize) {
        self.start_playback(PlaybackLimit::Statements(index + 1));
        self.run_until_idle();
    }

    fn start_playback(&mut self, playback: PlaybackLimit) {
        self.player.playback = Some(playback);
        self.story.playback_start = self.view().last_event();
    }

    /// The names that the open play gives to moments.
    pub fn marks_of_play(&self) -> impl Iterator<Item = &str> {
        self.statements().iter().filter_map(|statement| match &statement.what {
            Instruction::Mark(name) => Some(&**name),
            _ => None,
        })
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
        let moment = self.moment_of_mark(name, self.story.position());
        self.jump_to(moment.ok_or(Failure::Diverged)?)
    }

    /// The moment of the last `mark` of this name before `position`, if the play got there.
    pub(super) fn moment_of_mark(&self, name: &str, position: usize) -> Option<Moment> {
        let index = self.story.marks(name).rfind(|index| *index < position)?;
        self.story.moment(index + 1)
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

    /// Notes that this many statements of the play are done. `None`: the statement was not the play's.
    pub(in crate::session) fn advance_play(&mut self, position: Option<usize>) {
        let Some(position) = position else {
            return;
        };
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

    pub(in crate::session) fn statements(&self) -> &[Statement] {
        self.story.statements()
    }

    pub(in crate::session) fn rules(&self) -> Rules {
        self.view().rules()
    }

    fn is_at_introduction(&self) -> bool {
        self.story.position() == 0 && self.has_texts() && self.is_in_play()
    }

    /// The index of the text that describes this moment.
    fn text_index(&self) -> Option<usize> {
        let index = self.texts_before(self.story.position()).next()?;
        let moment = self.story.moment(index)?;
        if self.is_in_play() && self.history.is_at(moment) { Some(index) } else { None }
    }

    /// The indexes of the texts before `position`, last first; with `usize::MAX`, of all texts.
    pub(in crate::session) fn texts_before(&self, position: usize) -> impl Iterator<Item = usize> {
        self.story.texts_before(position, self.rules())
    }

    /// The text at this index of the open play.
    pub fn text_at(&self, index: usize) -> Option<&str> {
        self.story.text_at(index, self.rules())
    }
}
