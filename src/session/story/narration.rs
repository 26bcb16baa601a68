//! A play told text by text: on to its next text, back to the one before, and back to it from wherever somebody has
//! gone.
//!
//! What the play is and how far it has come, a [`Story`](super::Story) knows. How long the way to a text is
//! shown is the window's matter.

use crate::cluster::{Happenings, Progress, Stamped};
use crate::history::{Moment, Remark, TravelError};
use crate::node::Rules;
use crate::play::script::{Failure, Script};
use crate::play::statement::{Instruction, Statement};
use crate::session::player::Playback;
use crate::session::simulation::Simulation;

/// The most steps that are counted ahead: who has more before them sees as much as there is time for.
const STEPS_AHEAD_MAX: u64 = 100_000;

/// What came of asking for the next text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NextText {
    On,
    /// Something else was done meanwhile, and the cluster is again as the play left it, with the text of that moment.
    Back,
    /// The play is at its end.
    End,
}

/// How many texts a play has, and how many of them have been told. What it is about is not counted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Texts {
    /// From 0; at a text it is that one's number.
    pub told: usize,
    /// At least 1.
    pub all: usize,
}

/// What there is to read at a moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Page {
    /// What the play is about, before it begins.
    Introduction,
    /// The play goes on by itself, to the text at this place, or to its end.
    Way(Option<usize>),
    /// What somebody's own `note` said at this moment.
    Own(Moment),
    /// What the statement at this place of the play says.
    Text(usize),
    /// The question at this place waits for a guess.
    Question(usize),
    /// The guess was wrong: what is said to that, before the answer at this place.
    Reply(usize),
    /// The student works on the goal at this place.
    Task(usize),
    /// Somebody went on otherwise than the play: how to come back.
    LeftStory,
    /// A saved run: this many things that matter have happened; 0 is before the first one.
    Saved(usize),
    /// The moment at which it was saved.
    SavedEnd,
}

impl Page {
    /// Whether it waits for the student: a question or a task.
    pub fn waits(self) -> bool {
        matches!(self, Self::Question(_) | Self::Task(_))
    }
}

impl Simulation {
    /// What the open play, or a `note` of somebody's own, says of this very moment; `None` where nothing does.
    pub fn note(&self) -> Option<&str> {
        let place = || self.told_of_own().or(self.goal_place()).or(self.text_place());
        let of_play = || self.text_at(place()?);
        self.reports.note(&self.history).map(|(text, _)| text).or_else(of_play)
    }

    /// What there is to read at this very moment. A text stands there only while the cluster is as it says.
    pub fn page(&self) -> Option<Page> {
        let own = self.reports.note(&self.history).map(|(_, moment)| Page::Own(moment));
        if let Some(page) = self.page_of_saved() {
            return own.or(Some(page));
        }
        if self.is_telling() && self.has_texts() {
            return Some(Page::Way(self.story.next_text(self.rules())));
        }
        if own.is_some() {
            return own;
        }
        if let Some(place) = self.told_of_own() {
            return Some(Page::Text(place));
        }
        if let Some(goal) = self.goal_place() {
            return Some(Page::Task(goal));
        }
        if let Some(place) = self.text_place() {
            return Some(self.page_of(place));
        }
        if self.is_at_introduction() {
            return Some(Page::Introduction);
        }
        let is_left = self.has_texts() && !self.is_in_play() && !self.player.is_doing_play();
        let is_open = || self.is_lesson() || self.next_of_play().is_some();
        (is_left && is_open()).then_some(Page::LeftStory)
    }

    /// What there is to read once the text at this place is told.
    pub fn page_of(&self, place: usize) -> Page {
        match self.statements()[place].what {
            Instruction::Ask(_) => Page::Question(place),
            Instruction::Goal(..) => Page::Task(place),
            _ if self.replies_first(place) => Page::Reply(place),
            _ => Page::Text(place),
        }
    }

    /// What there is to read, or will be at the end of the way to it: so that nothing moves when it comes.
    pub fn page_ahead(&self) -> Option<Page> {
        match self.page()? {
            Page::Way(next) => next.map(|place| self.page_of(place)),
            page => Some(page),
        }
    }

    /// Whether the play says something of this very moment.
    pub fn has_text(&self) -> bool {
        self.page().is_some_and(|page| !matches!(page, Page::LeftStory | Page::Way(_)))
    }

    /// The newest event of those that are meant since the play goes on by itself.
    pub fn newest_on_way(&self, is_meant: impl Fn(&Stamped) -> bool) -> Option<&Stamped> {
        let newest_first = self.feed().newest_first();
        let mut on_way = newest_first.take_while(|event| event.id > self.story.way_from);
        on_way.find(|event| is_meant(event))
    }

    /// Whether something else was done since the play was left, and not only time travel.
    pub fn went_on_otherwise(&self) -> bool {
        self.story.went_on_otherwise(&self.history)
    }

    /// Whether the play begins a new story before its next text: the cluster is again what it was at first.
    pub fn begins_anew(&self) -> bool {
        let position = self.story.position();
        let next = self.story.next_text(self.rules()).unwrap_or(position);
        (position..next).any(|place| match &self.statements()[place].what {
            Instruction::Back(name) => {
                let mark = self.story.marks(name).rfind(|mark| *mark < place);
                let moment = mark.and_then(|mark| self.story.moment(mark + 1));
                moment.is_some_and(|moment| moment.steps == 0)
            }
            _ => false,
        })
    }

    /// The texts of the open play; `None` where it has none.
    pub fn texts(&self) -> Option<Texts> {
        if self.is_retold() {
            return self.texts_of_saved();
        }
        let all = self.texts_before(usize::MAX).count();
        let told = self.texts_before(self.story.position()).count();
        let told = told + usize::from(self.told_of_own().is_some());
        (all > 0).then_some(Texts { told, all })
    }

    /// Whether the open play has any text.
    pub fn has_texts(&self) -> bool {
        self.story.introduces() || self.texts_before(usize::MAX).next().is_some()
    }

    /// Whether the cluster is as the open play left it: nothing else was done since.
    pub fn is_in_play(&self) -> bool {
        self.story.is_in_play(&self.history)
    }

    /// Whether the open play goes on by itself.
    pub fn is_telling(&self) -> bool {
        self.player.playback.is_some()
    }

    /// Whether it goes on to its next text, with all that happens on the way to be seen.
    pub fn shows_way(&self) -> bool {
        self.player.playback == Some(Playback::Text)
    }

    /// Goes on to the next text of the open play, or first back to where the play was left.
    pub fn next_text(&mut self) -> Result<NextText, TravelError> {
        if !self.has_solution() {
            return Ok(NextText::End);
        }
        let is_of_own = self.told_of_own().is_some();
        match self.page() {
            Some(Page::Reply(answer)) => {
                self.story.student.replied = Some(answer);
                return Ok(NextText::On);
            }
            Some(Page::Text(told)) if is_of_own => {
                if self.story.text_places().last() == Some(&told) {
                    return Ok(NextText::End);
                }
                self.back_to_play()?;
                self.go_on_after(told);
            }
            // The play goes on from its own solution, so that what it says next is true.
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
        self.play_on(Playback::Text);
        Ok(NextText::On)
    }

    /// Goes back to the text before, with the cluster as it was; tells whether there is one.
    pub fn previous_text(&mut self) -> Result<bool, TravelError> {
        self.stop();
        self.story.student.replied = None;
        if self.told_of_own().is_some() {
            self.story.student.told_of_own = None;
            return Ok(true);
        }
        let before = self.goal_place().or(self.text_place()).unwrap_or(self.story.position());
        let found = self.texts_before(before).next();
        if found.is_none() && self.story.position() == 0 && self.is_in_play() {
            return Ok(false);
        }
        self.go_to_position(found.map_or(0, |place| place + 1))?;
        Ok(true)
    }

    /// Goes back to where the open play was left. What was done there instead is not done again by itself.
    pub fn back_to_play(&mut self) -> Result<(), TravelError> {
        self.go_to_position(self.story.position())?;
        if self.history.has_future() && !self.story.went_on(&self.history) {
            self.fork();
        }
        Ok(())
    }

    /// Goes on to the text of this number, from 1, past those before it.
    pub fn go_on_to_text(&mut self, number: usize) {
        let texts: Vec<_> = self.texts_before(usize::MAX).collect();
        if let Some(place) = number.checked_sub(1).and_then(|number| texts.iter().rev().nth(number))
        {
            self.go_on_after(*place);
        }
    }

    /// Goes on to right behind the statement of this place, past all that is told on the way.
    pub fn go_on_after(&mut self, place: usize) {
        self.play_on(Playback::Statements(place + 1));
        self.work_off();
    }

    fn play_on(&mut self, playback: Playback) {
        (self.player.playback, self.story.way_from) = (Some(playback), self.view().last_event());
    }

    /// The names that the open play gives to moments.
    pub fn marks_of_play(&self) -> impl Iterator<Item = &str> {
        self.statements().iter().filter_map(|statement| match &statement.what {
            Instruction::Mark(name) => Some(&**name),
            _ => None,
        })
    }

    /// Goes to a moment that the open play names, also where it is still to come; tells whether it names it.
    pub fn go_to_mark_of_play(&mut self, name: &str) -> Result<bool, TravelError> {
        let Some(place) = self.story.marks(name).next() else {
            return Ok(false);
        };
        let furthest = self.story.furthest();
        self.go_to_position(furthest.min(place + 1))?;
        if place + 1 > furthest {
            self.play_on(Playback::Statements(place + 1));
        }
        Ok(true)
    }

    /// The run is as it was at the latest `mark` of the play with this name, above the statement that is done next.
    pub(in crate::session) fn be_at_mark(&mut self, name: &str) -> Result<(), Failure> {
        let position = self.story.position();
        let place = self.story.marks(name).rfind(|place| *place < position);
        let moment = place.and_then(|place| self.story.moment(place + 1));
        self.be_at(moment.ok_or(Failure::Diverged)?)
    }

    /// The run is as it was after this many steps that the play has done.
    pub(in crate::session) fn be_after(&mut self, steps: u64) -> Result<(), Failure> {
        let unmet = || Failure::Unmet(format!("the play has not done {steps} steps"));
        self.be_at(self.story.after_steps(steps).ok_or_else(unmet)?)
    }

    fn be_at(&mut self, moment: Moment) -> Result<(), Failure> {
        self.history.go_to(moment).map_err(|_| Failure::Diverged)?;
        self.reports.follow(&self.history);
        Ok(())
    }

    /// This many statements of the play are done, as the play has them; `None`: it was no statement of the play.
    pub(in crate::session) fn advance_play(&mut self, position: Option<usize>) {
        let Some(position) = position else {
            return;
        };
        self.story.advance(position, &self.history);
        self.reports.drop_note();
        self.history.remark(Remark::Played(position));
        let done = Playback::Statements(self.story.position());
        self.player.playback.take_if(|playback| *playback == done);
    }

    pub(in crate::session) fn go_to_position(
        &mut self,
        position: usize,
    ) -> Result<(), TravelError> {
        let moment = self.story.moment(position).ok_or(TravelError::NoSuchMoment)?;
        self.go_to(moment)?;
        self.story.put_position(position);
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
        self.story.position() == 0 && self.story.introduces() && self.is_in_play()
    }

    /// The statement that says something of this moment, by its place in the play.
    fn text_place(&self) -> Option<usize> {
        let last = self.texts_before(self.story.position()).next().filter(|_| self.is_in_play());
        last.filter(|place| self.story.moment(*place).is_some_and(|at| self.history.is_at(at)))
    }

    /// The texts among the first statements, the last one first.
    pub(in crate::session) fn texts_before(&self, position: usize) -> impl Iterator<Item = usize> {
        self.story.texts_before(position, self.rules())
    }

    /// The text at this place of the open play.
    pub fn text_at(&self, place: usize) -> Option<&str> {
        self.story.text_at(place, self.rules())
    }

    /// In how many steps the open play gets to its next text, found on a copy.
    pub fn steps_to_text(&self) -> u64 {
        let mut copy = self.history().present().clone();
        let mut happened = Happenings::default();
        let (mut script, mut steps) = (Script::default(), 0);
        for statement in self.statements().iter().skip(self.story.position()) {
            script.begin(statement, &copy);
            while steps < STEPS_AHEAD_MAX
                && matches!(script.advance(&mut copy, &mut happened), Ok(Progress::More))
            {
                happened.clear();
                steps += 1;
            }
            let what = statement.what.under(copy.view().rules());
            if steps >= STEPS_AHEAD_MAX || what.is_some_and(|what| what.words().is_some()) {
                break;
            }
        }
        steps
    }
}
