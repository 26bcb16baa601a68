//! Finds where the current moment lies in the open play, and which of the play's texts (its prose) apply there.

use crate::raft::ids::{NodeId, Tick};
use crate::raft::node::Rules;
use crate::session::course::lecture::{Chapter, chapters};
use crate::session::parts::history::ObservedHistory;
use crate::session::parts::player::{PlaybackLimit, Player};
use crate::session::parts::playhead::Playhead;
use crate::session::parts::playhead::auto_narration::SavedRun;
use crate::sim::check::Violation;
use crate::sim::cluster::event::EventId;
use crate::sim::history::Moment;
use crate::sim::play::condition::Condition;
use crate::sim::play::lesson;
use crate::sim::play::statement::{Instruction, Play, Statement};

/// A view of the open play at the history's current moment. It knows nothing of the student.
#[derive(Clone, Copy)]
pub struct Narrator<'a> {
    pub(super) playhead: &'a Playhead,
    pub(super) history: &'a ObservedHistory,
    pub(super) player: &'a Player,
}

impl<'a> Narrator<'a> {
    pub(in crate::session) fn new(
        playhead: &'a Playhead,
        history: &'a ObservedHistory,
        player: &'a Player,
    ) -> Self {
        Self { playhead, history, player }
    }

    /// The statements of the open play, if there is one.
    pub(in crate::session) fn statements(self) -> &'a [Statement] {
        self.playhead.statements()
    }

    fn rules(self) -> Rules {
        self.history.view().rules()
    }

    /// The play's next statement that applies under the current rules.
    pub fn next_statement(self) -> Option<&'a Statement> {
        self.playhead.next_statement(self.rules()).map(|(_, next)| next)
    }

    /// Whether the play is running, or a single statement of it is queued.
    pub(in crate::session) fn has_play_work(self) -> bool {
        self.player.is_running_play()
    }

    /// The last moment that the play's path and the current path have in common.
    pub(in crate::session) fn fork_moment(self) -> Moment {
        let play_moment = self.playhead.current_play_moment();
        let Some(next) = self.playhead.moment(self.playhead.position() + 1) else {
            return play_moment;
        };
        let here = self.history.here();
        // The user may have left in the middle of the next statement.
        let shared_steps = self.history.tree().shared(next.branch, here.branch);
        let steps = shared_steps.min(next.steps).min(here.steps);
        if steps > play_moment.steps { Moment { steps, ..next } } else { play_moment }
    }

    /// Whether the cluster is exactly as the play left it.
    pub(crate) fn is_in_play(self) -> bool {
        self.playhead.play().is_some() && self.history.is_at(self.playhead.current_play_moment())
    }

    /// Whether the play has a next statement, and the cluster is as that statement expects it.
    pub(crate) fn can_continue(self) -> bool {
        self.is_in_play() && self.next_statement().is_some()
    }

    /// Whether the path ahead of the current moment is the play's.
    pub(in crate::session) fn is_play_ahead(self) -> bool {
        let here = self.history.here();
        self.playhead.path().iter().any(|moment| {
            moment.steps > here.steps && self.history.tree().passes(here.branch, *moment)
        })
    }

    /// Whether the user has acted, and not only travelled in time, since leaving the play.
    pub(crate) fn has_diverged(self) -> bool {
        let fork = self.fork_moment();
        let next_record = self.history.tree().after(self.history.here().branch, fork.steps);
        next_record.is_some() && !self.history.is_at(fork)
    }

    /// The text at this index, if it applies under the current rules.
    pub fn text_at(self, index: usize) -> Option<&'a str> {
        Some(self.playhead.statements().get(index)?.what.under(self.rules())?.words()?)
    }

    /// The indexes of the texts before `position`, last first; with `usize::MAX`, of all texts.
    pub(in crate::session) fn texts_before(self, position: usize) -> impl Iterator<Item = usize> {
        let (before, _) = self.playhead.texts_around(position);
        before.iter().rev().copied().filter(move |index| self.text_at(*index).is_some())
    }

    /// The texts that the play has passed, last first, without its questions.
    pub(crate) fn past_notes(self) -> impl Iterator<Item = &'a str> {
        let statements = self.playhead.statements();
        self.texts_before(self.playhead.position())
            .filter(move |index| !matches!(statements[*index].what, Instruction::Ask(_)))
            .filter_map(move |index| self.text_at(index))
    }

    /// The index of the next text.
    pub(in crate::session) fn next_text(self) -> Option<usize> {
        let (_, ahead) = self.playhead.texts_around(self.playhead.position());
        ahead.iter().copied().find(|index| self.text_at(*index).is_some())
    }

    /// Whether the rest of the play has another text, and expects all these violations.
    pub(in crate::session) fn expects_violations(self, violations: &[Violation]) -> bool {
        let mut expected = Vec::new();
        for statement in self.playhead.statements().iter().skip(self.playhead.position()) {
            if let Some(
                Instruction::Expect(condition)
                | Instruction::Until { condition, .. }
                | Instruction::Goal(condition, _),
            ) = statement.what.under(self.rules())
            {
                expected.extend(condition.parts());
            }
        }
        let is_expected = |violation: &Violation| {
            expected.contains(&&Condition::Violation { invariant: violation.invariant, is: true })
        };
        self.next_text().is_some() && violations.iter().all(is_expected)
    }

    pub fn has_texts(self) -> bool {
        let has_introduction = self.playhead.play().is_some_and(|open| open.play.about.is_some());
        has_introduction || self.texts_before(usize::MAX).next().is_some()
    }

    /// Whether there are pages to step through: the play's own texts, or those of a saved run.
    pub(crate) fn has_pages(self) -> bool {
        self.saved_run().map_or_else(|| self.has_texts(), |run| !run.is_continued())
    }

    /// The index of the text that describes this moment.
    pub(in crate::session) fn current_text(self) -> Option<usize> {
        let index = self.texts_before(self.playhead.position()).next()?;
        let moment = self.playhead.moment(index)?;
        if self.is_in_play() && self.history.is_at(moment) { Some(index) } else { None }
    }

    pub(in crate::session) fn is_at_introduction(self) -> bool {
        self.playhead.position() == 0 && self.has_texts() && self.is_in_play()
    }

    /// Whether a user who leaves the play can return to it: the play is unfinished, or is a lesson.
    pub(in crate::session) fn can_return_to_play(self) -> bool {
        self.is_lesson() || self.next_statement().is_some()
    }

    /// Whether the play goes back to its initial cluster before its next text.
    pub(crate) fn rewinds_before_next_text(self) -> bool {
        let position = self.playhead.position();
        let next = self.next_text().unwrap_or(position);
        (position..next).any(|index| match &self.playhead.statements()[index].what {
            Instruction::Back(name) => {
                self.playhead.moment_of_mark(name, index).is_some_and(|moment| moment.steps == 0)
            }
            _ => false,
        })
    }

    /// The names that the open play gives to moments.
    pub(crate) fn mark_names(self) -> impl Iterator<Item = &'a str> {
        self.playhead.statements().iter().filter_map(|statement| match &statement.what {
            Instruction::Mark(name) => Some(&**name),
            _ => None,
        })
    }

    pub fn is_playing(self) -> bool {
        self.player.playback().is_some()
    }

    /// Whether the open play is running to its next text, with every step shown.
    pub fn is_playing_to_text(self) -> bool {
        self.player.playback() == Some(PlaybackLimit::Text)
    }

    /// The saved run that is being narrated, if any.
    pub(in crate::session) fn saved_run(self) -> Option<SavedRun<'a>> {
        Some(self.playhead.narration()?.at(self.history))
    }

    /// Whether the current moment is part of a saved run.
    pub(crate) fn is_in_saved_run(self) -> bool {
        self.saved_run().is_some_and(|run| run.is_on_path())
    }

    pub(crate) fn is_at_end_of_saved_run(self) -> bool {
        self.saved_run().is_some_and(|run| run.is_at_end())
    }

    /// Whether the user has left a saved run before its end.
    pub(crate) fn has_left_saved_run(self) -> bool {
        self.saved_run().is_some_and(|run| !run.is_on_path() && !self.history.has_passed(run.end()))
    }

    /// The tick at which the pages of a saved run begin, if it is too long to narrate whole.
    pub(crate) fn first_narrated_tick(self) -> Option<Tick> {
        self.saved_run()?.first_kept_tick()
    }

    /// Whether the pages are the play's own texts. Those of a saved run are not, even if it has notes.
    pub(crate) fn has_own_pages(self) -> bool {
        self.has_texts() && !self.is_saved_run()
    }

    /// Whether a play has run to its end, and the user has done nothing since.
    pub(crate) fn has_finished_play(self) -> bool {
        self.is_in_play() && self.next_statement().is_none() && !self.is_saved_run()
    }

    /// The play of a run that began with the user's own logs, or with an edited moment.
    pub(crate) fn start_play(self) -> Option<&'a Play> {
        self.playhead.start_play()
    }

    /// Whether the run began with an edit of another run.
    pub(crate) fn is_what_if(self) -> bool {
        self.playhead.is_what_if()
    }

    /// The server that the reader plays, according to the last `be` that the play has passed.
    pub(crate) fn played_server(self) -> Option<NodeId> {
        let done = &self.playhead.statements()[..self.playhead.position()];
        done.iter().rev().find_map(|statement| match statement.what {
            Instruction::Be(server) => Some(server),
            _ => None,
        })?
    }

    /// What the play has run since `position`, split at each `back`: the step count at the start of each part, and its
    /// end.
    pub(in crate::session) fn stretches_since(self, position: usize) -> Vec<(u64, Moment)> {
        let playhead = self.playhead;
        let mut stretches = Vec::new();
        let mut start = playhead.moment_after(position - 1).steps;
        for index in position..playhead.position() {
            let instruction = playhead.statements()[index].what.under(self.rules());
            if matches!(instruction, Some(Instruction::Back(_) | Instruction::BackTo(_))) {
                stretches.push((start, playhead.moment_after(index - 1)));
                start = playhead.moment_after(index).steps;
            }
        }
        stretches.push((start, self.history.here()));
        stretches
    }

    /// The last event before the most recent playback began.
    pub(crate) fn playback_start(self) -> EventId {
        self.playhead.playback_start()
    }

    /// Whether a saved run is open, with automatic narration.
    pub(in crate::session) fn is_saved_run(self) -> bool {
        self.playhead.narration().is_some()
    }

    /// Whether the open play has questions or tasks, so that what comes next must not be given away.
    pub(crate) fn is_lesson(self) -> bool {
        self.playhead.text_indexes().iter().any(|index| self.playhead.is_question_or_task(*index))
    }

    /// The current chapter, if the open play is a lecture. Before it begins, that is the first.
    pub(crate) fn chapter(self) -> Option<Chapter<'a>> {
        let chapters = chapters(self.playhead.statements());
        let current = chapters.iter().rfind(|chapter| chapter.place < self.playhead.position());
        current.or(chapters.first()).copied()
    }

    /// The index of the next goal, if its task has no model solution (as in a hand-out for students) and no action
    /// comes before it. A user's action here starts that task.
    pub(crate) fn goal_ahead(self) -> Option<usize> {
        use Instruction::{Chapter, Expect, Mark, Note};
        if !self.is_in_play() || self.has_play_work() {
            return None;
        }
        let statements = self.playhead.statements();
        let next = (self.playhead.position()..statements.len()).find(|index| {
            !matches!(statements[*index].what, Note(_) | Chapter(..) | Mark(_) | Expect(_))
        })?;
        lesson::task(statements, next)?.solution.is_empty().then_some(next)
    }

    /// The task of [`Self::goal_ahead`].
    pub(crate) fn task_ahead(self) -> Option<lesson::Task<'a>> {
        lesson::task(self.playhead.statements(), self.goal_ahead()?)
    }

    /// The last event on this path that the play caused; later ones are the user's. Returns event 0 for a saved run or
    /// a play without texts.
    pub(crate) fn last_scripted_event(self) -> EventId {
        if !self.has_own_pages() {
            EventId::default()
        } else if self.is_playing() {
            self.history.view().last_event()
        } else {
            self.playhead.last_event(self.playhead.position())
        }
    }

    /// In a lesson, the last event that is only background to the current text. Outside lessons, event 0.
    pub(crate) fn last_setup_event(self) -> EventId {
        if self.is_lesson() { self.last_event_of_previous_text() } else { EventId::default() }
    }

    /// The last event before the text at this index, which the play must have reached.
    pub(in crate::session) fn last_event_before(self, text: usize) -> EventId {
        self.playhead.last_event(text + 1)
    }

    /// The last event that the previous text describes. Later events belong to the current text or, during playback, to
    /// the upcoming one.
    pub(crate) fn last_event_of_previous_text(self) -> EventId {
        let mut texts = self.texts_before(self.playhead.position());
        let Some(current_text) = texts.next() else { return EventId::default() };
        let is_on_path = |text: &usize| self.history.has_passed(self.playhead.moment_after(*text));
        if !is_on_path(&current_text) {
            return EventId::default();
        }
        let current_event = self.playhead.last_event(current_text + 1);
        if self.is_playing() {
            return current_event;
        }
        // Several texts may describe the same moment, so look for the last one at an earlier event.
        for text in texts.take_while(is_on_path) {
            let event = self.playhead.last_event(text + 1);
            if event < current_event {
                return event;
            }
        }
        current_event
    }
}
