//! The open play: how far it is told, and by which moments of the history.
//!
//! A play takes one path through the history, and its statements are done on it only: so each finds the cluster that it
//! was written for, and a text is there only at its own moment. Whatever else is done stays as a branch. What a person
//! reads of it is in [`narration`].

pub mod auto_narration;
mod chance;
pub mod leaving;
pub mod narration;
pub mod surprises;

use super::course::lesson::Student;
use super::simulation::OpenPlay;
use crate::check::Violation;
use crate::cluster::event::EventId;
use crate::history::{History, Moment};
use crate::node::Rules;
use crate::play::condition::Condition;
use crate::play::statement::{Instruction, Play, Statement};
use auto_narration::Retold;
use leaving::LeftStory;
use std::sync::Arc;

/// The open play: how far it is told, and by which moments.
#[derive(Clone, Debug)]
pub(super) struct Story {
    play: Option<Arc<OpenPlay>>,
    /// How many of its statements are done.
    position: usize,
    /// Where the cluster stood when this many of them were done, as the play has them; never empty.
    path: Vec<Moment>,
    /// The last event at each of those moments.
    last_events: Vec<EventId>,
    /// Which of its statements are texts, whatever rules are in force.
    text_places: Arc<[usize]>,
    /// The last event before it went on by itself.
    way_from: EventId,
    /// What the cluster was like when somebody left it last.
    left: Option<LeftStory>,
    /// It is a saved run without texts of its own, told by what happened in it.
    pub(super) retold: Option<Retold>,
    /// What the student did in it besides actions.
    pub(super) student: Student,
}

impl Default for Story {
    fn default() -> Self {
        Self {
            play: None,
            position: 0,
            path: vec![Moment::default()],
            last_events: vec![EventId::default()],
            text_places: Arc::default(),
            way_from: EventId::default(),
            left: None,
            retold: None,
            student: Student::default(),
        }
    }
}

impl Story {
    pub(super) fn open(play: OpenPlay) -> Self {
        let text_places = text_places(&play.play);
        Self { play: Some(Arc::new(play)), text_places, ..Self::default() }
    }

    pub(super) fn play(&self) -> Option<&OpenPlay> {
        self.play.as_deref()
    }

    pub(super) fn statements(&self) -> &[Statement] {
        self.play().map_or(&[], |open| &open.play.statements)
    }

    /// How many statements are done.
    pub(super) fn position(&self) -> usize {
        self.position
    }

    /// Where the cluster stood when this many statements were done; `None`: the play was never so far.
    pub(super) fn moment(&self, position: usize) -> Option<Moment> {
        self.path.get(position).copied()
    }

    /// Where the cluster stood after the statement at this place, which was done.
    pub(super) fn after(&self, place: usize) -> Moment {
        self.path[place + 1]
    }

    /// The last event when this many statements were done.
    pub(super) fn last_event(&self, position: usize) -> EventId {
        self.last_events[position.min(self.last_events.len() - 1)]
    }

    pub(super) fn left_at(&self) -> Moment {
        self.path[self.position]
    }

    /// The last moment of the play's own path that led to the present one, or is it.
    pub(super) fn fork_at(&self, history: &History) -> Moment {
        let (tree, here, left) = (history.tree(), history.here(), self.left_at());
        let Some(next) = self.moment(self.position + 1) else { return left };
        let steps = tree.shared(next.branch, here.branch).min(next.steps).min(here.steps);
        if steps > left.steps { Moment { steps, ..next } } else { left }
    }

    /// The furthest that the play ever came.
    pub(super) fn furthest(&self) -> usize {
        self.path.len() - 1
    }

    /// Whether the cluster is as the play left it: nothing else was done since.
    pub(super) fn is_in_play(&self, history: &History) -> bool {
        self.play.is_some() && history.is_at(self.left_at())
    }

    /// Whether what comes after the present moment was done by the play.
    pub(super) fn went_on(&self, history: &History) -> bool {
        let (tree, here) = (history.tree(), history.here());
        let is_later =
            |known: &Moment| known.steps > here.steps && tree.passes(here.branch, *known);
        self.path.iter().any(is_later)
    }

    /// The statement that comes next, and how many stand before it. What belongs to the other half of a rule's play is
    /// passed over.
    pub(super) fn next(&self, rules: Rules) -> Option<(usize, &Statement)> {
        let mut rest = self.statements().iter().enumerate().skip(self.position);
        rest.find(|(_, next)| {
            let what = next.what.under(rules);
            // What belongs to a goal is there as soon as the goal is.
            what.is_some_and(|what| !what.describes_goal())
        })
    }

    /// This many statements are done, and the history is where the play has led.
    pub(super) fn advance(&mut self, position: usize, history: &History) {
        let before = self.left_at();
        if self.moment(position).is_none_or(|known| !history.is_at(known)) {
            self.path.truncate(self.position + 1);
            self.path.resize(position, before);
            self.path.push(history.here());
            let last_before = self.last_event(self.position);
            self.last_events.truncate(self.position + 1);
            self.last_events.resize(position, last_before);
            self.last_events.push(history.view().last_event());
        }
        self.position = position;
        // Where nothing is left but the other half of a rule's play, it has been played to its end.
        if self.next(history.view().rules()).is_none() {
            let all = self.statements().len();
            self.path.resize(all + 1, self.left_at());
            self.position = all;
        }
    }

    /// This many statements are done at the present moment, if the play was ever so far.
    pub(super) fn put_position(&mut self, position: usize) {
        self.position = if position < self.path.len() { position } else { self.position };
    }

    /// How many statements were done at the present moment of the history. A play that goes back passes a moment
    /// twice: then it is the last time up to where the play stands.
    pub(super) fn follow(&mut self, history: &History) {
        let before = self.path.iter().enumerate().filter(|(_, known)| history.has_passed(**known));
        let nearest =
            before.max_by_key(|(place, known)| (known.steps, *place <= self.position, *place));
        self.position = nearest.map_or(0, |(place, _)| place);
    }

    /// The moment after this many steps that the play has done.
    pub(super) fn after_steps(&self, steps: u64) -> Option<Moment> {
        let mut left = steps;
        for (statement, moments) in
            self.statements()[..self.position].iter().zip(self.path.windows(2))
        {
            let [from, to] = moments else { break };
            let goes_back = matches!(statement.what, Instruction::Back(_) | Instruction::BackTo(_));
            let own = if goes_back { 0 } else { to.steps.saturating_sub(from.steps) };
            if left <= own {
                return Some(Moment { steps: from.steps + left, ..*to });
            }
            left -= own;
        }
        None
    }

    /// The places of the statements that give a moment this name.
    pub(super) fn marks(&self, name: &str) -> impl DoubleEndedIterator<Item = usize> {
        let marks =
            self.statements().iter().enumerate().filter(
                move |(_, one)| matches!(&one.what, Instruction::Mark(own) if **own == *name),
            );
        marks.map(|(place, _)| place)
    }

    /// Whether something else was done since the play was left, and not only time travel.
    pub(super) fn went_on_otherwise(&self, history: &History) -> bool {
        let parted = self.fork_at(history);
        let done = history.tree().after(history.here().branch, parted.steps);
        done.is_some() && !history.is_at(parted)
    }

    /// The places of all texts, whatever rules are in force.
    pub(super) fn text_places(&self) -> &[usize] {
        &self.text_places
    }

    pub(super) fn text_at(&self, place: usize, rules: Rules) -> Option<&str> {
        Some(self.statements().get(place)?.what.under(rules)?.words()?)
    }

    /// The texts among the first statements, the last one first.
    pub(super) fn texts_before(
        &self,
        position: usize,
        rules: Rules,
    ) -> impl Iterator<Item = usize> {
        let (before, _) = self.texts_around(position);
        before.iter().rev().copied().filter(move |place| self.text_at(*place, rules).is_some())
    }

    /// The text that comes next, by its place.
    pub(super) fn next_text(&self, rules: Rules) -> Option<usize> {
        let (_, ahead) = self.texts_around(self.position);
        ahead.iter().copied().find(|place| self.text_at(*place, rules).is_some())
    }

    /// The places of the texts among the first statements, and those of all others: found at once, since this is asked
    /// at every step.
    fn texts_around(&self, position: usize) -> (&[usize], &[usize]) {
        self.text_places.split_at(self.text_places.partition_point(|place| *place < position))
    }

    /// Whether it says what it is about before it begins.
    pub(super) fn introduces(&self) -> bool {
        self.play().is_some_and(|open| open.play.about.is_some())
    }

    /// Whether a text is still to come, and the play expects further on that all this is broken.
    pub(super) fn foresees(&self, broken: &[Violation], rules: Rules) -> bool {
        let ahead = self.statements().iter().skip(self.position);
        let conditions: Vec<_> = ahead
            .filter_map(|statement| match statement.what.under(rules)? {
                Instruction::Expect(condition)
                | Instruction::Until { condition, .. }
                | Instruction::Goal(condition, _) => Some(condition),
                _ => None,
            })
            .flat_map(Condition::parts)
            .collect();
        let is_named = |violation: &Violation| {
            let wanted = Condition::Violation { invariant: violation.invariant, is: true };
            conditions.iter().any(|condition| **condition == wanted)
        };
        self.next_text(rules).is_some() && broken.iter().all(is_named)
    }
}

/// Which statements of a play are texts, whatever rules are in force.
fn text_places(play: &Play) -> Arc<[usize]> {
    let is_text = |(place, statement): (usize, &Statement)| {
        let what = match &statement.what {
            Instruction::Only(_, what) => &**what,
            what => what,
        };
        what.words().map(|_| place)
    };
    play.statements.iter().enumerate().filter_map(is_text).collect()
}
