//! The story: the open play's position, and its moments in the history.
//!
//! A play takes one path through the history, and its statements run only on that path. So each finds the cluster that it
//! was written for, and a text appears only at its own moment. Any other action makes a branch.
//!
//! An *index* is that of a statement in the play; a *position* is a number of statements done. A rule's play has two
//! *halves*: statements that run only with a rule off, and those that run only with all rules on.

pub mod auto_narration;
mod chance;
pub mod leaving;
pub mod narration;
pub(crate) mod scenes;
pub mod surprises;

use super::reloading::PlayFile;
use super::simulation::OpenPlay;
use crate::raft::node::Rules;
use crate::sim::check::Violation;
use crate::sim::cluster::event::EventId;
use crate::sim::history::{History, Moment};
use crate::sim::play::condition::Condition;
use crate::sim::play::statement::{Instruction, Play, Statement};
use auto_narration::AutoNarration;
use leaving::Departure;
use std::sync::Arc;

#[doc(hidden)]
pub use crate::session::old_names::story::*;

/// How far the open play has come, and where its statements led in the history.
#[derive(Clone, Debug)]
pub(super) struct Story {
    play: Option<Arc<OpenPlay>>,
    pub(super) file: Option<PlayFile>,
    /// How many statements of the play are done.
    position: usize,
    /// The moment at each position that was reached; never empty.
    path: Vec<Moment>,
    /// The last event at each of those moments.
    last_events: Vec<EventId>,
    /// The indexes of the statements that are texts, under any rules.
    text_indexes: Arc<[usize]>,
    /// The last event before the play last started running.
    playback_start: EventId,
    /// Where the person left the story, if they have.
    departure: Option<Departure>,
    /// The narration, if this is a saved run without texts of its own.
    narration: Option<AutoNarration>,
}

impl Default for Story {
    fn default() -> Self {
        Self {
            play: None,
            file: None,
            position: 0,
            path: vec![Moment::default()],
            last_events: vec![EventId::default()],
            text_indexes: Arc::default(),
            playback_start: EventId::default(),
            departure: None,
            narration: None,
        }
    }
}

impl Story {
    pub(super) fn open(play: OpenPlay) -> Self {
        let text_indexes = text_indexes(&play.play);
        Self { play: Some(Arc::new(play)), text_indexes, ..Self::default() }
    }

    pub(super) fn play(&self) -> Option<&OpenPlay> {
        self.play.as_deref()
    }

    pub(super) fn statements(&self) -> &[Statement] {
        self.play().map_or(&[], |open| &open.play.statements)
    }

    pub(super) fn position(&self) -> usize {
        self.position
    }

    /// The end of the saved run that is being narrated.
    pub(super) fn narrated_end(&self) -> Option<Moment> {
        self.narration.as_ref().map(|narration| narration.end)
    }

    /// The moment at this position; `None` if the play never got that far.
    pub(super) fn moment(&self, position: usize) -> Option<Moment> {
        self.path.get(position).copied()
    }

    /// The moment after the statement at this index, which must be done.
    pub(super) fn moment_after(&self, index: usize) -> Moment {
        self.path[index + 1]
    }

    /// The last event at this position.
    pub(super) fn last_event(&self, position: usize) -> EventId {
        self.last_events[position.min(self.last_events.len() - 1)]
    }

    /// The moment at the current position.
    pub(super) fn moment_at_position(&self) -> Moment {
        self.path[self.position]
    }

    /// The last moment of the play's own path that lies on the way to the current one.
    pub(super) fn fork_at(&self, history: &History) -> Moment {
        let play_moment = self.moment_at_position();
        let Some(next) = self.moment(self.position + 1) else { return play_moment };
        let here = history.here();
        // The person may have left in the middle of the next statement.
        let shared_steps = history.tree().shared(next.branch, here.branch);
        let steps = shared_steps.min(next.steps).min(here.steps);
        if steps > play_moment.steps { Moment { steps, ..next } } else { play_moment }
    }

    /// The furthest position that the play has reached.
    pub(super) fn furthest(&self) -> usize {
        self.path.len() - 1
    }

    /// Whether the cluster is exactly as the play left it.
    pub(super) fn is_in_play(&self, history: &History) -> bool {
        self.play.is_some() && history.is_at(self.moment_at_position())
    }

    /// Whether the path ahead of the current moment is the play's.
    pub(super) fn is_play_ahead(&self, history: &History) -> bool {
        let here = history.here();
        self.path
            .iter()
            .any(|moment| moment.steps > here.steps && history.tree().passes(here.branch, *moment))
    }

    /// The next statement and its index, skipping those for the other half of a rule's play.
    pub(super) fn next_statement(&self, rules: Rules) -> Option<(usize, &Statement)> {
        let mut rest = self.statements().iter().enumerate().skip(self.position);
        rest.find(|(_, statement)| {
            // The statements that describe a goal take effect together with it.
            statement.what.under(rules).is_some_and(|instruction| !instruction.describes_goal())
        })
    }

    /// Notes that the play has reached this position at the history's current moment.
    pub(super) fn advance(&mut self, position: usize, history: &History) {
        let moment_before = self.moment_at_position();
        if self.moment(position).is_none_or(|moment| !history.is_at(moment)) {
            // The path is new from here on. Statements that were skipped get the moment before them.
            self.path.truncate(self.position + 1);
            self.path.resize(position, moment_before);
            self.path.push(history.here());
            let event_before = self.last_event(self.position);
            self.last_events.truncate(self.position + 1);
            self.last_events.resize(position, event_before);
            self.last_events.push(history.view().last_event());
        }
        self.position = position;
        // If only the other half of a rule's play is left, the play is over.
        if self.next_statement(history.view().rules()).is_none() {
            let end = self.statements().len();
            self.path.resize(end + 1, self.moment_at_position());
            self.position = end;
        }
    }

    /// Sets the position, if the play has ever got that far.
    pub(super) fn set_position(&mut self, position: usize) {
        if position < self.path.len() {
            self.position = position;
        }
    }

    /// Moves the position to the history's current moment. A play that goes back passes some moments twice; then the last
    /// visit up to the old position counts.
    pub(super) fn follow(&mut self, history: &History) {
        let passed =
            self.path.iter().enumerate().filter(|(_, moment)| history.has_passed(**moment));
        let nearest = passed.max_by_key(|&(position, moment)| {
            let is_up_to_old_position = position <= self.position;
            (moment.steps, is_up_to_old_position, position)
        });
        self.position = nearest.map_or(0, |(position, _)| position);
    }

    /// The moment after this many of the play's steps.
    pub(super) fn moment_after_steps(&self, steps: u64) -> Option<Moment> {
        let mut remaining = steps;
        for (statement, moments) in
            self.statements()[..self.position].iter().zip(self.path.windows(2))
        {
            let [from, to] = moments else { break };
            let goes_back = matches!(statement.what, Instruction::Back(_) | Instruction::BackTo(_));
            let statement_steps = if goes_back { 0 } else { to.steps.saturating_sub(from.steps) };
            if remaining <= statement_steps {
                return Some(Moment { steps: from.steps + remaining, ..*to });
            }
            remaining -= statement_steps;
        }
        None
    }

    /// The indexes of the marks with this name.
    pub(super) fn marks(&self, name: &str) -> impl DoubleEndedIterator<Item = usize> {
        let statements = self.statements().iter().enumerate();
        statements.filter_map(move |(index, statement)| match &statement.what {
            Instruction::Mark(mark) if **mark == *name => Some(index),
            _ => None,
        })
    }

    /// Whether the person has acted, and not only travelled in time, since leaving the play.
    pub(super) fn went_on_otherwise(&self, history: &History) -> bool {
        let fork = self.fork_at(history);
        let next_record = history.tree().after(history.here().branch, fork.steps);
        next_record.is_some() && !history.is_at(fork)
    }

    /// The indexes of all texts, under any rules.
    pub(super) fn text_indexes(&self) -> &[usize] {
        &self.text_indexes
    }

    pub(super) fn text_at(&self, index: usize, rules: Rules) -> Option<&str> {
        Some(self.statements().get(index)?.what.under(rules)?.words()?)
    }

    pub(super) fn text_under_any_rules(&self, index: usize) -> Option<&str> {
        words_of(self.statements().get(index)?)
    }

    /// The indexes of the texts before `position`, last first.
    pub(super) fn texts_before(
        &self,
        position: usize,
        rules: Rules,
    ) -> impl Iterator<Item = usize> {
        let (before, _) = self.texts_around(position);
        before.iter().rev().copied().filter(move |index| self.text_at(*index, rules).is_some())
    }

    /// The index of the next text.
    pub(super) fn next_text(&self, rules: Rules) -> Option<usize> {
        let (_, ahead) = self.texts_around(self.position);
        ahead.iter().copied().find(|index| self.text_at(*index, rules).is_some())
    }

    /// The indexes of the texts before and after `position`. A binary search, since this is needed at every step.
    fn texts_around(&self, position: usize) -> (&[usize], &[usize]) {
        self.text_indexes.split_at(self.text_indexes.partition_point(|index| *index < position))
    }

    /// Whether the play has an `about` text.
    pub(super) fn has_introduction(&self) -> bool {
        self.play().is_some_and(|open| open.play.about.is_some())
    }

    /// Whether a text is still to come, and the play goes on to expect all these violations.
    pub(super) fn expects_violations(&self, violations: &[Violation], rules: Rules) -> bool {
        let mut expected = Vec::new();
        for statement in self.statements().iter().skip(self.position) {
            if let Some(
                Instruction::Expect(condition)
                | Instruction::Until { condition, .. }
                | Instruction::Goal(condition, _),
            ) = statement.what.under(rules)
            {
                expected.extend(condition.parts());
            }
        }
        let is_expected = |violation: &Violation| {
            expected.contains(&&Condition::Violation { invariant: violation.invariant, is: true })
        };
        self.next_text(rules).is_some() && violations.iter().all(is_expected)
    }
}

fn text_indexes(play: &Play) -> Arc<[usize]> {
    (0..play.statements.len())
        .filter(|index| words_of(&play.statements[*index]).is_some())
        .collect()
}

fn words_of(statement: &Statement) -> Option<&str> {
    let instruction = match &statement.what {
        Instruction::Only(_, instruction) => &**instruction,
        instruction => instruction,
    };
    Some(instruction.words()?)
}
