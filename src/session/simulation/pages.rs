//! Turns the pages of the open play or saved run, and returns to either from another branch.
//!
//! The window decides how fast the steps between two texts are shown.

use super::Simulation;
use crate::session::parts::player::PlaybackLimit;
use crate::session::parts::playhead::auto_narration::AutoNarration;
use crate::session::queries::milestones::Milestone;
use crate::session::queries::pages::Page;
use crate::sim::history::{Moment, Remark, TravelError};
use crate::sim::play::script::Failure;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Direction {
    Forward,
    Back,
}

/// What the pages are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PageKind {
    /// The texts of a play. Going forward only queues the steps up to the next one.
    Text,
    /// The milestones of a saved run.
    Milestone,
}

/// The result of turning a page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Turned {
    To(PageKind),
    /// The user had left the pages, and is back where they left.
    BackOnPath(PageKind),
    /// There is no earlier page.
    AtStart(PageKind),
    /// There is no later page.
    AtEnd(PageKind),
}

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

impl Simulation {
    /// Goes to the next or the previous page of the open play or saved run.
    #[doc(hidden)]
    pub fn turn_page(&mut self, direction: Direction) -> Result<Turned, TravelError> {
        if let Some(run) = self.narrator().saved_run() {
            let kind = PageKind::Milestone;
            let (moment, turned) = match direction {
                _ if !run.is_on_path() => (run.fork_moment(), Turned::BackOnPath(kind)),
                Direction::Back if self.history.is_at_start() => return Ok(Turned::AtStart(kind)),
                Direction::Forward if run.is_at_end() => return Ok(Turned::AtEnd(kind)),
                Direction::Back => (run.moment_of_page(run.pages_before()), Turned::To(kind)),
                Direction::Forward => {
                    (run.moment_of_page(run.pages_so_far() + 1), Turned::To(kind))
                }
            };
            self.go_to(moment)?;
            return Ok(turned);
        }
        let kind = PageKind::Text;
        if direction == Direction::Back {
            let has_moved = self.back_to_previous_text()?;
            return Ok(if has_moved { Turned::To(kind) } else { Turned::AtStart(kind) });
        }
        Ok(match self.play_to_next_text()? {
            NextText::On => Turned::To(kind),
            NextText::Back => Turned::BackOnPath(kind),
            NextText::End => Turned::AtEnd(kind),
        })
    }

    /// Runs the open play to its next text. If the user has left the play, returns to it first.
    pub(in crate::session) fn play_to_next_text(&mut self) -> Result<NextText, TravelError> {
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
                if self.playhead.text_indexes().last() == Some(&index) {
                    return Ok(NextText::End);
                }
                self.back_to_play()?;
                self.play_through(index);
            }
            // Continue from the model solution, not the student's, because the next text describes the model's result.
            Some(Page::Task(_)) => self.back_to_play()?,
            _ if !self.narrator().is_in_play() => {
                self.back_to_play()?;
                if self.pages().is_at_text() {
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
    fn back_to_previous_text(&mut self) -> Result<bool, TravelError> {
        self.stop();
        self.student.forget_reply();
        if self.student.text_after_task(&self.history).is_some() {
            self.student.set_text_after_task(None, &self.history);
            return Ok(true);
        }
        let current = self.pages().current_text_index().unwrap_or(self.playhead.position());
        let previous = self.narrator().texts_before(current).next();
        if previous.is_none() && self.playhead.position() == 0 && self.narrator().is_in_play() {
            return Ok(false);
        }
        let position_after_previous = previous.map_or(0, |index| index + 1);
        self.go_to_position(position_after_previous)?;
        Ok(true)
    }

    /// Returns to where the open play was left. The user's own actions from there are not replayed.
    #[doc(hidden)]
    pub fn back_to_play(&mut self) -> Result<(), TravelError> {
        self.go_to_position(self.playhead.position())?;
        if self.history.has_future() && !self.narrator().is_play_ahead() {
            self.fork();
        }
        Ok(())
    }

    /// Runs to the text with this number, from 1.
    #[doc(hidden)]
    pub fn skip_to_text(&mut self, number: usize) {
        let mut texts: Vec<_> = self.narrator().texts_before(usize::MAX).collect();
        texts.reverse();
        if (1..=texts.len()).contains(&number) {
            self.play_through(texts[number - 1]);
        }
    }

    /// Runs until the statement at this index is done, skipping the texts on the way.
    #[doc(hidden)]
    pub fn play_through(&mut self, index: usize) {
        self.start_playback(PlaybackLimit::Statements(index + 1));
        self.run_until_idle();
    }

    fn start_playback(&mut self, playback: PlaybackLimit) {
        self.player.set_playback(Some(playback));
        self.playhead.begin_playback(&self.history);
    }

    /// Goes to a `mark` of the open play, even one that lies ahead. Returns whether there is such a mark.
    #[doc(hidden)]
    pub fn go_to_mark_of_play(&mut self, name: &str) -> Result<bool, TravelError> {
        let Some(&index) = self.playhead.marks(name).first() else {
            return Ok(false);
        };
        let furthest = self.playhead.furthest();
        let after_mark = index + 1;
        self.go_to_position(furthest.min(after_mark))?;
        if after_mark > furthest {
            self.start_playback(PlaybackLimit::Statements(after_mark));
        }
        Ok(true)
    }

    /// Carries out `back NAME`: returns to the play's latest earlier `mark` of that name.
    pub(super) fn back_to_mark(&mut self, name: &str) -> Result<(), Failure> {
        let moment = self.playhead.moment_of_mark(name, self.playhead.position());
        self.jump_to(moment.ok_or(Failure::Diverged)?)
    }

    /// Carries out `back step N`.
    pub(super) fn back_to_step(&mut self, steps: u64) -> Result<(), Failure> {
        let too_few_steps = || Failure::Unmet(format!("the play has not done {steps} steps"));
        self.jump_to(self.playhead.moment_after_steps(steps).ok_or_else(too_few_steps)?)
    }

    fn jump_to(&mut self, moment: Moment) -> Result<(), Failure> {
        self.history.travel(|history| history.go_to(moment)).map_err(|_| Failure::Diverged)
    }

    /// Like [`Self::advance_play`], for a line of a session. A session has the play's own `back` as a jump, which has moved
    /// the position back too. Going on from there would forget the moments of the pages in between.
    pub(super) fn restore_play_position(&mut self, position: usize) {
        if position > self.playhead.furthest() {
            self.playhead.set_position(self.playhead.furthest());
        }
        self.advance_play(position);
    }

    /// Records that this many statements of the play are done.
    pub(super) fn advance_play(&mut self, position: usize) {
        self.playhead.advance(position, &self.history);
        self.history.remark(Remark::Played(position));
        if self.player.playback() == Some(PlaybackLimit::Statements(self.playhead.position())) {
            self.player.set_playback(None);
        }
    }

    pub(super) fn go_to_position(&mut self, position: usize) -> Result<(), TravelError> {
        let moment = self.playhead.moment(position).ok_or(TravelError::NoSuchMoment)?;
        self.go_to(moment)?;
        self.playhead.set_position(position);
        self.playhead.drop_note();
        Ok(())
    }

    /// Prepares the narration up to the current moment, and goes back to this step count.
    pub(in crate::session) fn narrate_from(&mut self, steps: u64) -> Result<(), TravelError> {
        let end = self.history.here();
        self.prepare_narration(end)?;
        self.alarms.forget();
        self.go_to(Moment { steps: steps.min(end.steps), ..end })
    }

    /// Makes the path to `end` a saved run, with a page for each milestone.
    pub(in crate::session) fn prepare_narration(&mut self, end: Moment) -> Result<(), TravelError> {
        let pages = self.milestones().up_to(end).iter().map(Milestone::page).collect();
        self.playhead.set_narration(AutoNarration::new(&self.history, end, pages)?);
        Ok(())
    }
}
