//! Opens a play or a saved session at a given moment: its start, its end, a tick, a line or a mark.
//!
//! The statements up to there run in slices, so that a window can show progress and cancel.

mod old_session;
pub mod reloading;
mod restore;
pub(super) mod run_ahead;

use super::{MemoryFull, Simulation, StatementOutcome};
use crate::raft::ids::Tick;
use crate::raft::node::event::words::count;
use crate::sim::cluster::Action;
use crate::sim::history::{Moment, TravelError};
use crate::sim::play::names::is_number;
use crate::sim::play::parse_error::nearest;
use crate::sim::play::statement::{Instruction, Play, SourcePosition};
use old_session::OldSession;
use reloading::Reopening;
use restore::SessionReplay;
use std::cmp::Ordering;
use std::sync::Arc;
use thiserror::Error;

/// Steps between two checks of the remaining budget.
const SLICE_STEPS: usize = 64;
/// Steps between two checks of memory.
const MEMORY_CHECK_STEPS: usize = 10_000;

/// The target and progress of an unfinished open operation.
#[derive(Clone, Debug)]
pub(super) enum Opening {
    /// A moment of the open play.
    At(At),
    /// A target in a saved run, and its moment once it has been reached. The run goes on to its end, and then returns.
    InReplay(At, Option<Moment>),
    /// The first milestone after this step count. The play runs to its end first, because a round can span statements.
    MilestoneAfter(u64),
    /// The user's place in a play that has been reloaded.
    Reload(Reopening),
    /// A saved session that is being replayed.
    Session(SessionReplay),
    /// A session in the old file format that is being replayed.
    Old(OldSession),
}

/// A moment of a play.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum At {
    Start,
    End,
    /// The end; `PgUp` then narrates what led there.
    EndWithStory,
    /// The start; `PgDn` then narrates the run, milestone by milestone.
    StartWithStory,
    /// The moment at which the clock reaches this tick, within the play or after its end.
    Tick(Tick),
    /// Before the first statement on or after this line.
    Line(u64),
    /// After the statement `mark` of this name.
    Mark(Arc<str>),
}

/// Why a moment was not reached. The steps taken on the way are kept.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum OpenError {
    /// The statement at this position failed.
    #[error("{place}: {why}")]
    Failed { place: SourcePosition, why: String },
    /// The replay of a session diverged from what it recorded.
    #[error(
        "this session's steps now lead to a different run; another version of Granary may have saved it"
    )]
    Otherwise,
    /// Going back to an earlier moment failed.
    #[error("{0}")]
    Lost(TravelError),
    #[error("{0}")]
    Full(MemoryFull),
}

impl At {
    /// Parses `start`, `end`, `tick N`, `line N` or a mark of the play. The error is a sentence for the user.
    pub fn read(text: &str, play: Option<&Play>) -> Result<Self, String> {
        match text {
            "start" => return Ok(Self::Start),
            "end" => return Ok(Self::End),
            _ => {}
        }
        if let Some(number) = text.strip_prefix("tick ").map(str::trim)
            && is_number(number)
        {
            let tick = number
                .parse()
                .map_err(|_| format!("the number of ticks, {number}, is too large"))?;
            return Ok(Self::Tick(Tick(tick)));
        }
        if play.is_some()
            && let Some(number) = text.strip_prefix("line ")
            && let Ok(line) = number.trim().parse()
        {
            return Ok(Self::Line(line));
        }
        let mut marks: Vec<&str> = Vec::new();
        for statement in play.iter().flat_map(|play| &play.statements) {
            if let Instruction::Mark(name) = &statement.what {
                marks.push(name);
            }
        }
        if marks.contains(&text) {
            return Ok(Self::Mark(text.into()));
        }
        let hint = match nearest(text, marks.into_iter().chain(["start", "end"])) {
            Some(name) => format!("; did you mean `{name}`?"),
            None => String::new(),
        };
        Err(format!(
            "unknown moment `{text}`; use `start`, `end`, `tick N`, `line N` or the name of a `mark`{hint}"
        ))
    }
}

impl Simulation {
    /// Starts going to a moment of the open play; [`Self::continue_opening`] does the work.
    pub fn open_at(&mut self, at: At) {
        // Automatic narration would hide questions and tasks, so do not narrate a play that has any.
        let at = match at {
            At::StartWithStory if self.narrator().is_lesson() => At::Start,
            At::EndWithStory if self.narrator().is_lesson() => At::End,
            at => at,
        };
        self.opening = Some(Box::new(Opening::At(at)));
    }

    /// Makes the moment that is being opened part of a narrated replay of the whole play, unless that is a lesson.
    #[doc(hidden)]
    pub fn open_in_replay(&mut self) {
        if let Some(Opening::At(at)) = self.opening.as_deref()
            && !self.narrator().is_lesson()
        {
            self.opening = Some(Box::new(Opening::InReplay(at.clone(), None)));
        }
    }

    /// Whether the play or session is still running towards the moment at which it should open.
    pub fn is_opening(&self) -> bool {
        self.opening.is_some()
    }

    /// The progress of the opening: `tick 12000, 3 statements to go`.
    pub(crate) fn opening_progress(&self) -> Option<String> {
        let remaining = match &**self.opening.as_ref()? {
            Opening::At(_)
            | Opening::InReplay(..)
            | Opening::MilestoneAfter(_)
            | Opening::Reload(_) => {
                self.play().map_or(0, |(open, position)| open.play.statements.len() - position)
            }
            Opening::Session(replay) => replay.lines_left(),
            Opening::Old(session) => session.lines_left(),
        };
        let statements = count(remaining as u64, "statement", "statements");
        Some(format!("tick {}, {statements} to go", self.view().now()))
    }

    /// Runs about `steps` steps towards the target moment. Returns `None` if it has not been reached yet.
    pub fn continue_opening(&mut self, steps: usize) -> Option<Result<(), OpenError>> {
        let mut opening = self.opening.take()?;
        self.player.set_replaying(matches!(*opening, Opening::Session(_)));
        let has_arrived = match &mut *opening {
            Opening::At(at) => self.go_towards(at, steps),
            Opening::InReplay(at, moment) => self.go_past(at, moment, steps),
            Opening::MilestoneAfter(_) => self.go_towards(&At::End, steps),
            Opening::Reload(reopening) => reopening.advance(self, steps),
            Opening::Session(replay) => replay.advance(self, steps),
            Opening::Old(session) => session.advance(self, steps),
        };
        self.player.set_replaying(false);
        if has_arrived == Ok(false) {
            self.opening = Some(opening);
            return self.stop_if_full().map(|full| Err(OpenError::Full(full)));
        }
        if matches!(*opening, Opening::At(_)) {
            self.mark_passed_answers_unseen();
        }
        // Even after a failure, the steps so far can be narrated.
        let narration = match *opening {
            Opening::At(At::StartWithStory) => self.narrate_from(0),
            Opening::InReplay(_, Some(moment)) => self.narrate_from(moment.steps),
            Opening::At(At::EndWithStory) => self.prepare_narration(self.history.here()),
            Opening::MilestoneAfter(steps) => {
                self.alarms.forget();
                self.milestones()
                    .first_after(steps)
                    .map_or(Ok(()), |steps| self.go_to_milestone(steps))
            }
            _ => Ok(()),
        };
        // After a reload, the session's file still holds the old version of the play, so it must be written again.
        if !matches!(*opening, Opening::Reload(_) | Opening::MilestoneAfter(_)) {
            let mut journal = std::mem::take(&mut self.journal);
            journal.mark_as_written(&self.state());
            self.journal = journal;
        }
        if let Err(error) = has_arrived {
            return Some(Err(error));
        }
        Some(narration.map_err(OpenError::Lost))
    }

    /// Runs all the way to the target moment.
    pub fn finish_opening(&mut self) -> Result<(), OpenError> {
        while self.is_opening() {
            if let Some(result) = self.continue_opening(MEMORY_CHECK_STEPS) {
                return result;
            }
        }
        Ok(())
    }

    /// Continues the opening for [`Self::work`], which can report a failed statement but no other [`OpenError`].
    pub(super) fn work_on_opening(&mut self, steps: usize) -> Option<StatementOutcome> {
        self.player.replace_opening_failure(None);
        if self.continue_opening(steps.min(MEMORY_CHECK_STEPS))?.is_ok() {
            return Some(StatementOutcome::Done);
        }
        let (statement, failure) = self.player.replace_opening_failure(None)?;
        Some(StatementOutcome::Failed { statement, failure })
    }

    /// Continues the current statement by at most `steps_max` steps, and subtracts them from the budget.
    fn work_within_budget(
        &mut self,
        steps_max: usize,
        budget: &mut usize,
    ) -> Result<(), OpenError> {
        let steps = steps_max.min(*budget);
        *budget -= steps;
        match self.work_without_chaos(steps) {
            Some(StatementOutcome::Failed { statement, failure }) => {
                let why = failure.clone().quoting(&statement).to_string();
                let place = statement.place;
                self.player.replace_opening_failure(Some((statement, failure)));
                Err(OpenError::Failed { place, why })
            }
            _ => Ok(()),
        }
    }

    /// Runs the open play towards a moment, and returns whether that moment has been reached. A tick after the play's
    /// end is reached by passing time.
    fn go_towards(&mut self, at: &At, steps: usize) -> Result<bool, OpenError> {
        let mut budget = steps;
        while budget > 0 {
            if self.player.is_running() {
                self.work_within_budget(SLICE_STEPS, &mut budget)?;
                continue;
            }
            if !self.has_reached(at) {
                let has_next = self.queue_next_statement();
                if has_next {
                    continue;
                }
            }
            let At::Tick(tick) = *at else {
                return Ok(true);
            };
            let now = self.view().now();
            match now.cmp(&tick) {
                Ordering::Less => {
                    let undo_with_previous = false;
                    self.player.queue_action(Action::Tick(tick.0 - now.0), undo_with_previous);
                }
                Ordering::Equal => return Ok(true),
                Ordering::Greater => {
                    self.go_to_tick(tick).map_err(OpenError::Lost)?;
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Like [`Self::go_towards`] for the end of the play, but notes the moment `at` on the way.
    fn go_past(
        &mut self,
        at: &At,
        moment: &mut Option<Moment>,
        steps: usize,
    ) -> Result<bool, OpenError> {
        if moment.is_some() {
            return self.go_towards(&At::End, steps);
        }
        if self.go_towards(at, steps)? {
            let here = *moment.insert(self.history.here());
            // The last statement may have gone beyond a tick.
            self.go_to_branch(here.branch).map_err(OpenError::Lost)?;
        }
        Ok(false)
    }

    fn has_reached(&self, at: &At) -> bool {
        match at {
            At::Start => true,
            At::End | At::EndWithStory | At::StartWithStory => false,
            At::Tick(tick) => self.view().now() >= *tick,
            At::Line(line) => {
                self.narrator().next_statement().is_none_or(|next| next.place.line >= *line)
            }
            At::Mark(name) => {
                let done =
                    self.playhead.statements().get(..self.playhead.position()).unwrap_or_default();
                done.last().is_some_and(|last| last.what == Instruction::Mark(Arc::clone(name)))
            }
        }
    }
}
