//! Tracks how far the open play has run, and which moment of the history each statement led to.
//!
//! A play takes one path through the history, and its statements run only on that path. So each statement sees the
//! cluster that it was written for, and each text (a statement that shows prose) appears only when it is true. Any
//! other action starts a branch.
//!
//! An *index* identifies a statement of the play; a *position* counts the statements done. Some statements are
//! conditional: they run only with a rule off, or only with all rules on.

pub(crate) mod auto_narration;
pub(crate) mod file;

use crate::raft::node::Rules;
use crate::session::course::practice::is_problem;
use crate::session::course::shipped::OpenPlay;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::event::EventId;
use crate::sim::exam::Answers;
use crate::sim::history::{History, Moment};
use crate::sim::play::statement::{Instruction, Play, Question, Statement};
use auto_narration::AutoNarration;
use file::PlayFile;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How far the open play has come, and where its statements led in the history.
#[derive(Clone, Debug)]
pub(in crate::session) struct Playhead {
    play: Option<Arc<OpenPlay>>,
    file: Option<PlayFile>,
    /// The user's last `note`, and its moment.
    note: Option<(Arc<str>, Moment)>,
    /// How many statements of the play are done.
    position: usize,
    /// The moment at each position that was reached; never empty.
    path: Vec<Moment>,
    /// The last event at each of those moments.
    last_events: Vec<EventId>,
    /// The indexes of all texts, including conditional ones.
    text_indexes: Arc<[usize]>,
    /// The indexes of the marks of each name.
    mark_indexes: Arc<BTreeMap<Arc<str>, Vec<usize>>>,
    /// The last event before the most recent playback began.
    playback_start: EventId,
    /// The narration, if this is a saved run without texts of its own.
    narration: Option<AutoNarration>,
}

impl Default for Playhead {
    fn default() -> Self {
        Self {
            play: None,
            file: None,
            note: None,
            position: 0,
            path: vec![Moment::default()],
            last_events: vec![EventId::default()],
            text_indexes: Arc::default(),
            mark_indexes: Arc::default(),
            playback_start: EventId::default(),
            narration: None,
        }
    }
}

impl Playhead {
    pub fn open(play: OpenPlay) -> Self {
        let text_indexes = text_indexes(&play.play);
        let mark_indexes = Arc::new(mark_indexes(&play.play));
        Self { play: Some(Arc::new(play)), text_indexes, mark_indexes, ..Self::default() }
    }

    pub fn play(&self) -> Option<&OpenPlay> {
        self.play.as_deref()
    }

    pub fn statements(&self) -> &[Statement] {
        self.play().map_or(&[], |open| &open.play.statements)
    }

    pub fn position(&self) -> usize {
        self.position
    }

    /// The end of the saved run that is being narrated.
    pub fn narrated_end(&self) -> Option<Moment> {
        self.narration.as_ref().map(|narration| narration.end)
    }

    pub fn narration(&self) -> Option<&AutoNarration> {
        self.narration.as_ref()
    }

    pub fn set_narration(&mut self, narration: AutoNarration) {
        self.narration = Some(narration);
    }

    pub fn file(&self) -> Option<&PlayFile> {
        self.file.as_ref()
    }

    pub fn set_file(&mut self, file: PlayFile) {
        self.file = Some(file);
    }

    /// The user's own `note` for the current moment, if there is one.
    pub fn note(&self, history: &History) -> Option<(&str, Moment)> {
        let (text, moment) = self.note.as_ref().filter(|(_, moment)| history.is_at(*moment))?;
        Some((text, *moment))
    }

    pub fn set_note(&mut self, text: Arc<str>, history: &History) {
        self.note = Some((text, history.here()));
    }

    pub fn drop_note(&mut self) {
        self.note = None;
    }

    pub fn playback_start(&self) -> EventId {
        self.playback_start
    }

    pub fn begin_playback(&mut self, history: &History) {
        self.playback_start = history.view().last_event();
    }

    /// Whether the open play is a practice problem.
    pub fn is_problem(&self) -> bool {
        self.play().is_some_and(|open| is_problem(&open.play))
    }

    /// The play of a run that began with the user's own logs, or with an edited moment.
    pub fn start_play(&self) -> Option<&Play> {
        let play = &self.play()?.play;
        // The user's own plays can have these titles too.
        let is_generated =
            matches!(play.title.as_deref(), Some(Answers::TITLE | Answers::WHAT_IF_TITLE))
                && self.file.is_none()
                && play.statements.iter().all(is_fault);
        (is_generated && self.narration.is_none()).then_some(play)
    }

    /// Whether the run began with an edit of another run. A restored session still counts, but a saved play does not.
    pub fn is_what_if(&self) -> bool {
        self.start_play().is_some_and(|play| play.title.as_deref() == Some(Answers::WHAT_IF_TITLE))
    }

    /// The moment at each position that was reached.
    pub fn path(&self) -> &[Moment] {
        &self.path
    }

    /// The question at this index.
    pub fn question(&self, index: usize) -> Option<&Arc<Question>> {
        match &self.statements().get(index)?.what {
            Instruction::Ask(question) => Some(question),
            _ => None,
        }
    }

    /// The moment at this position; `None` if the play never got that far.
    pub fn moment(&self, position: usize) -> Option<Moment> {
        self.path.get(position).copied()
    }

    /// The moment after the statement at this index, which must be done.
    pub fn moment_after(&self, index: usize) -> Moment {
        self.path[index + 1]
    }

    pub fn last_event(&self, position: usize) -> EventId {
        self.last_events[position.min(self.last_events.len() - 1)]
    }

    pub fn current_play_moment(&self) -> Moment {
        self.path[self.position]
    }

    /// The furthest position that the play has reached.
    pub fn furthest(&self) -> usize {
        self.path.len() - 1
    }

    /// The next statement and its index, skipping conditional statements that do not apply under `rules`.
    pub fn next_statement(&self, rules: Rules) -> Option<(usize, &Statement)> {
        let mut rest = self.statements().iter().enumerate().skip(self.position);
        rest.find(|(_, statement)| {
            // Skip a goal's hints and limits too: they are read with the goal, not run.
            statement.what.under(rules).is_some_and(|instruction| !instruction.describes_goal())
        })
    }

    /// Records that the play has reached this position at the history's current moment.
    pub fn advance(&mut self, position: usize, history: &History) {
        let moment_before = self.current_play_moment();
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
        self.note = None;
        // If all remaining statements would be skipped, the play is over.
        if self.next_statement(history.view().rules()).is_none() {
            let end = self.statements().len();
            self.path.resize(end + 1, self.current_play_moment());
            self.position = end;
        }
    }

    /// Sets the position, if the play has ever got that far.
    pub fn set_position(&mut self, position: usize) {
        if position < self.path.len() {
            self.position = position;
        }
    }

    /// Sets the position if it is still on the way to the history's current moment. It may not be if the play was run
    /// again on another branch.
    pub fn return_to_position(&mut self, position: usize, history: &History) {
        if self.moment(position).is_some_and(|moment| history.has_passed(moment)) {
            self.position = position;
        } else {
            self.follow(history);
        }
    }

    /// Updates the position to match the history's current moment. Several positions can share a moment, for example
    /// after a `back`. Then this prefers the last one that is not beyond the old position.
    pub fn follow(&mut self, history: &History) {
        // A jump to a mark usually finds its position within a few statements, however long the play is.
        let up_to_old_position = &self.path[..=self.position];
        if let Some(position) = up_to_old_position.iter().rposition(|it| history.is_at(*it)) {
            self.position = position;
            return;
        }
        let mut nearest = None;
        for (position, moment) in self.path.iter().enumerate().rev() {
            let rank = Some((moment.steps, position <= self.position, position));
            // The rank is compared first, because `has_passed` climbs the tree of branches.
            if rank > nearest && history.has_passed(*moment) {
                nearest = rank;
            }
        }
        self.position = nearest.map_or(0, |(.., position)| position);
    }

    /// The moment after this many of the play's steps.
    pub fn moment_after_steps(&self, steps: u64) -> Option<Moment> {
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
    pub fn marks(&self, name: &str) -> &[usize] {
        self.mark_indexes.get(name).map_or(&[], Vec::as_slice)
    }

    /// The moment of the last `mark` of this name before `position`, if the play got there.
    pub fn moment_of_mark(&self, name: &str, position: usize) -> Option<Moment> {
        let marks = self.marks(name);
        let index = marks[..marks.partition_point(|index| *index < position)].last()?;
        self.moment(index + 1)
    }

    pub fn is_question_or_task(&self, index: usize) -> bool {
        matches!(self.statements()[index].what, Instruction::Ask(_) | Instruction::Goal(..))
    }

    /// The indexes of all texts, including conditional ones.
    pub fn text_indexes(&self) -> &[usize] {
        &self.text_indexes
    }

    pub fn text_under_any_rules(&self, index: usize) -> Option<&str> {
        text_of(self.statements().get(index)?)
    }

    /// The indexes of the texts before and after `position`. A binary search, since this is needed at every step.
    pub fn texts_around(&self, position: usize) -> (&[usize], &[usize]) {
        self.text_indexes.split_at(self.text_indexes.partition_point(|index| *index < position))
    }
}

fn text_indexes(play: &Play) -> Arc<[usize]> {
    (0..play.statements.len()).filter(|index| text_of(&play.statements[*index]).is_some()).collect()
}

fn mark_indexes(play: &Play) -> BTreeMap<Arc<str>, Vec<usize>> {
    let mut indexes = BTreeMap::<_, Vec<_>>::new();
    for (index, statement) in play.statements.iter().enumerate() {
        if let Instruction::Mark(name) = &statement.what {
            indexes.entry(Arc::clone(name)).or_default().push(index);
        }
    }
    indexes
}

fn text_of(statement: &Statement) -> Option<&str> {
    let instruction = match &statement.what {
        Instruction::Only(_, instruction) => &**instruction,
        instruction => instruction,
    };
    Some(instruction.words()?)
}

fn is_fault(statement: &Statement) -> bool {
    matches!(
        statement.what,
        Instruction::Act {
            action: Action::Network(_) | Action::Node(_, NodeAction::Crash | NodeAction::Pause),
            ..
        }
    )
}
