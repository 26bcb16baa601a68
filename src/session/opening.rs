//! At which moment a play is opened: its start, its end, a tick, or a moment that it names.
//!
//! The statements up to there are done as if a person had asked for each of them, in slices: a window shows how far
//! they have come, and can end them.

use super::moments::Full;
use super::saved::old_session::OldSession;
use super::saved::restore::Recall;
use super::simulation::{Simulation, StatementOutcome};
use crate::cluster::Action;
use crate::history::TravelError;
use crate::ids::Tick;
use crate::node::event::words::count;
use crate::play::mistake::nearest;
use crate::play::names::is_number;
use crate::play::statement::{Instruction, Place, Play};
use std::cmp::Ordering;
use std::sync::Arc;
use thiserror::Error;

/// Steps between two looks at how many are left.
pub(super) const SLICE_STEPS: usize = 64;
/// Steps between two looks at how much memory they have taken.
const WHOLE_STEPS: usize = 10_000;

/// What is on its way when something is opened.
#[derive(Clone, Debug)]
pub(super) enum Opening {
    /// A moment of the open play.
    At(At),
    /// A run that was written down.
    Again(Recall),
    /// One that an older version wrote down.
    Old(OldSession),
}

/// A moment of a play.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum At {
    Start,
    End,
    /// The end; `PgUp` then tells what led there.
    EndWithStory,
    /// The start; `PgDn` then tells what happens, event by event.
    StartWithStory,
    /// When the clock has just got to this tick, on the way or after the end.
    Tick(Tick),
    /// Before what this line of its text says, or the next one that says something.
    Line(u64),
    /// After the statement `mark` of this name.
    Mark(Arc<str>),
}

/// Why a moment was not reached. What was done on the way stays done.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum Unreached {
    #[error("{place}: {why}")]
    Failed { place: Place, why: String },
    #[error("the same steps now lead to a different run: another version of Granary saved it")]
    Otherwise,
    /// The way back to a tick could not be made.
    #[error("{0}")]
    Lost(TravelError),
    #[error("{0}")]
    Full(Full),
}

impl At {
    /// The moment that words mean: `start`, `end`, `tick N`, `line N` or a mark of the play. If none, a sentence that
    /// says so.
    pub fn read(words: &str, play: Option<&Play>) -> Result<Self, String> {
        match words {
            "start" => return Ok(Self::Start),
            "end" => return Ok(Self::End),
            _ => {}
        }
        let number = words.strip_prefix("tick ").map(str::trim);
        if let Some(number) = number.filter(|number| is_number(number)) {
            let tick = number.parse().map(|tick| Self::Tick(Tick(tick)));
            return tick.map_err(|_| format!("{number} is too many ticks"));
        }
        let line = words.strip_prefix("line ").and_then(|line| line.trim().parse().ok());
        if let Some(line) = line.filter(|_| play.is_some()) {
            return Ok(Self::Line(line));
        }
        let statements = play.map_or(&[][..], |play| &play.statements);
        let marks = || {
            statements.iter().filter_map(|statement| match &statement.what {
                Instruction::Mark(name) => Some(name),
                _ => None,
            })
        };
        if let Some(name) = marks().find(|name| ***name == *words) {
            return Ok(Self::Mark(Arc::clone(name)));
        }
        let known = marks().map(|name| &**name).chain(["start", "end"]);
        let hint = nearest(words, known)
            .map_or_else(String::new, |name| format!("; did you mean `{name}`?"));
        Err(format!(
            "unknown moment `{words}`; use `start`, `end`, `tick N`, `line N` or the name of a `mark`{hint}"
        ))
    }
}

impl Simulation {
    /// Begins to go to a moment of the open play; [`Self::open_on`] goes on.
    pub fn open_at(&mut self, at: At) {
        self.player.opening = Some(Box::new(Opening::At(at)));
    }

    /// Begins to do again what was written down.
    pub(super) fn open_again(&mut self, recall: Recall) {
        self.player.opening = Some(Box::new(Opening::Again(recall)));
    }

    /// The same with what an older version wrote down.
    pub(super) fn open_old(&mut self, session: OldSession) {
        self.player.opening = Some(Box::new(Opening::Old(session)));
    }

    /// Whether the moment at which this was opened is still to be reached.
    pub fn is_opening(&self) -> bool {
        self.player.opening.is_some()
    }

    /// How far the way there is: `tick 12000, 3 statements to go`.
    pub fn opening(&self) -> Option<String> {
        let left = match &**self.player.opening.as_ref()? {
            Opening::At(_) => {
                self.play().map_or(0, |(open, begun)| open.play.statements.len() - begun)
            }
            Opening::Again(recall) => recall.lines_left(),
            Opening::Old(session) => session.lines_left(),
        };
        let left = count(left as u64, "statement", "statements");
        Some(format!("tick {}, {left} to go", self.view().now()))
    }

    /// Goes on by about this many steps towards the moment at which this is opened. `None`: it is not there yet.
    pub fn open_on(&mut self, steps: usize) -> Option<Result<(), Unreached>> {
        let mut opening = self.player.opening.take()?;
        self.player.is_again = matches!(*opening, Opening::Again(_));
        let is_there = match &mut *opening {
            Opening::At(at) => self.go_towards(at, steps),
            Opening::Again(recall) => recall.go_on(self, steps),
            Opening::Old(session) => session.go_on(self, steps),
        };
        self.player.is_again = false;
        if is_there == Ok(false) {
            self.player.opening = Some(opening);
            return self.stop_if_full().map(|full| Err(Unreached::Full(full)));
        }
        // Also where it failed, what was done can be told.
        let told = match *opening {
            Opening::At(At::StartWithStory) => Some(self.tell_from_start()),
            Opening::At(At::EndWithStory) => Some(self.begin_retelling(self.history.here())),
            _ => None,
        };
        self.mark_as_written();
        let is_told = told.map_or(Ok(()), |told| told.map_err(Unreached::Lost));
        Some(is_there.and(is_told))
    }

    pub fn open_wholly(&mut self) -> Result<(), Unreached> {
        while self.is_opening() {
            if let Some(end) = self.open_on(WHOLE_STEPS) {
                return end;
            }
        }
        Ok(())
    }

    /// Goes on with the statement under way by at most this many of the steps that are left.
    pub(super) fn work_towards(&mut self, most: usize, left: &mut usize) -> Result<(), Unreached> {
        let steps = most.min(*left);
        *left -= steps;
        match self.work(steps) {
            Some(StatementOutcome::Failed { statement, failure }) => {
                Err(Unreached::Failed { place: statement.place, why: failure.to_string() })
            }
            _ => Ok(()),
        }
    }

    /// Does the statements of the open play up to a moment; tells whether it is there. A tick that lies after the end
    /// is reached by letting time pass.
    fn go_towards(&mut self, at: &At, steps: usize) -> Result<bool, Unreached> {
        let mut left = steps;
        while left > 0 {
            if self.player.is_doing() {
                self.work_towards(SLICE_STEPS, &mut left)?;
            } else if self.has_reached(at) || !self.begin_next_of_play() {
                let At::Tick(tick) = *at else {
                    return Ok(true);
                };
                let now = self.view().now();
                match now.cmp(&tick) {
                    Ordering::Less => self.player.ask_joined(Action::Tick(tick.0 - now.0), false),
                    Ordering::Equal => return Ok(true),
                    Ordering::Greater => {
                        return self.go_to_tick(tick).map(|()| true).map_err(Unreached::Lost);
                    }
                }
            }
        }
        Ok(false)
    }

    fn has_reached(&self, at: &At) -> bool {
        match at {
            At::Start => true,
            At::End | At::EndWithStory | At::StartWithStory => false,
            At::Tick(tick) => self.view().now() >= *tick,
            At::Line(line) => self.next_of_play().is_none_or(|next| next.place.line >= *line),
            At::Mark(name) => {
                let last = self
                    .play()
                    .and_then(|(open, begun)| open.play.statements.get(begun.checked_sub(1)?));
                last.is_some_and(|last| last.what == Instruction::Mark(Arc::clone(name)))
            }
        }
    }
}
