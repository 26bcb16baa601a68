//! The student's side of an open play: guesses, tasks, hints, and "it cannot be done".
//!
//! What the statements of a lesson are to each other is decided in [`crate::play::lesson`], where a text stands in
//! [`crate::session::story::narration`]. A task is the student's as long as the present moment lies behind its goal; what is done there
//! are actions like any other, each attempt a branch.

use crate::cluster::action::{MessageChoice, Nodes, Pick, Request};
use crate::cluster::event::{EventId, Stamped};
use crate::cluster::{Action, ClusterView, Happenings};
use crate::history::{Moment, TravelError};
use crate::play::Observations;
use crate::play::condition::Condition;
use crate::play::evaluate::holds;
use crate::play::lesson::{self, Refusal, Task};
use crate::play::missed::{may_only_wait, missed};
use crate::play::print::action_text;
use crate::play::statement::{Instruction, Question, Statement};
use crate::search::{Moves, WalkStatus};
use crate::session::finding::SearchResult;
use crate::session::simulation::Simulation;
use crate::session::story::narration::Page;
use crate::transport::MessageNumber;
use std::collections::BTreeMap;
use std::sync::Arc;

/// This many ticks are enough for a write to reach every server.
const TRIED_TICKS: usize = 8;

/// What the student did in the open play besides actions.
#[derive(Clone, Debug, Default)]
pub struct Student {
    /// The answer that was chosen last, by the place of its question.
    guesses: BTreeMap<usize, usize>,
    /// The answer whose reply to a wrong guess was read, so that its text comes next.
    pub(in crate::session) replied: Option<usize>,
    /// How many hints were asked for, by the place of the goal.
    hints: BTreeMap<usize, usize>,
    reached: Vec<Moment>,
    /// The text after a task, by its place, that is told of what the student has made, and at which moment.
    pub(in crate::session) told_of_own: Option<(usize, Moment)>,
    /// What was said when the student claimed that a goal, by its place, cannot be reached.
    pub(super) claim: Option<(usize, Claim)>,
}

/// What came of "it cannot be done".
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Claim {
    /// No solution comes with the task, so the person who grades it decides.
    Noted,
    /// It can, with this many actions.
    Wrong(usize),
    /// It cannot: how far was looked, and with how many actions it can be done once a rule is off.
    Right {
        /// The search that found no way.
        sought: SearchResult,
        /// The action of the model solution that switches the rule off.
        first: Action,
        then: usize,
    },
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TaskState {
    /// How it is instead of what is wanted; empty where the exercise does not tell that.
    NotYet(String),
    /// The same, and all that was allowed is used up but letting time pass.
    OnlyTime(String),
    /// It cannot be reached from here any more, and why.
    Missed(String),
    /// It was reached. How many actions that took:
    Done {
        /// Those of the student.
        actions: usize,
        /// Those of the model solution.
        model: usize,
    },
}

impl Simulation {
    /// The question at this place of the open play.
    pub fn question(&self, place: usize) -> Option<&Arc<Question>> {
        match &self.statements().get(place)?.what {
            Instruction::Ask(question) => Some(question),
            _ => None,
        }
    }

    /// The question that the text at this place answers.
    pub fn question_of(&self, answer: usize) -> Option<&Arc<Question>> {
        self.question(lesson::asked(self.statements(), answer)?)
    }

    /// The same, and what was guessed.
    pub fn answered(&self, answer: usize) -> Option<(&Arc<Question>, usize)> {
        let place = lesson::asked(self.statements(), answer)?;
        Some((self.question(place)?, *self.story.student.guesses.get(&place)?))
    }

    /// Whether the stores of all servers are shown below the present text, or the one that the play is about to reach.
    pub fn shows_stores(&self) -> bool {
        let (Some(Page::Text(place) | Page::Task(place)), statements) =
            (self.page_ahead(), self.statements())
        else {
            return false;
        };
        matches!(
            &statements[place].what,
            Instruction::Note(text) | Instruction::Answer(text) | Instruction::Goal(_, text) if text.kv
        )
    }

    /// The question that the text at this place answers, in its last sentence, where other texts stand between them:
    /// who reads the answer may have forgotten it.
    pub fn asked_long_before(&self, answer: usize) -> Option<&str> {
        let question = lesson::asked(self.statements(), answer)?;
        self.texts_before(answer).next().filter(|before| *before != question)?;
        Some(last_sentence(self.text_at(question)?))
    }

    /// What was guessed at the question right before the text at this place, from 0, if its answer comes only later.
    pub fn guess_still_open(&self, text: usize) -> Option<usize> {
        let is_answer = lesson::asked(self.statements(), text).is_some();
        self.guessed(self.texts_before(text).next().filter(|_| !is_answer)?)
    }

    #[deprecated = "`restore_guesses`"]
    pub fn recall_guesses(&mut self, guesses: &[Option<usize>]) {
        self.restore_guesses(guesses);
    }

    /// Takes up what was guessed another day at the questions so far, in their order: the replies are still to come.
    pub fn restore_guesses(&mut self, guesses: &[Option<usize>]) {
        let texts =
            self.story.text_places().iter().copied().filter(|place| *place < self.story.position());
        let questions: Vec<_> = texts.filter(|place| self.question(*place).is_some()).collect();
        for (question, guess) in questions.into_iter().zip(guesses) {
            if let Some(choice) = guess {
                self.guess(question, *choice);
            }
        }
    }

    /// Chooses an answer to the open question, from 0; tells whether there is such an answer.
    pub fn guess(&mut self, question: usize, choice: usize) -> bool {
        let is_there = self.question(question).is_some_and(|asked| choice < asked.choices.len());
        if is_there {
            self.story.student.guesses.insert(question, choice);
        }
        is_there
    }

    /// The reply to what was guessed at this question was read there, not before the answer.
    pub fn note_reply_as_read(&mut self, question: usize) {
        let mut answers = question..self.statements().len();
        self.story.student.replied =
            answers.find(|place| lesson::asked(self.statements(), *place) == Some(question));
    }

    /// What was guessed at the question of this place.
    pub fn guessed(&self, question: usize) -> Option<usize> {
        self.story.student.guesses.get(&question).copied()
    }

    /// Whether a reply to a wrong guess is to be read before the text at this place.
    pub(in crate::session) fn replies_first(&self, answer: usize) -> bool {
        let is_wrong = self.answered(answer).is_some_and(|(question, guess)| {
            guess != question.right && question.choices[guess].reply.is_some()
        });
        is_wrong && self.story.student.replied != Some(answer)
    }

    /// The event that decides what an answer tells: the one that is expected behind it, or else the newest notable one.
    pub fn deciding_event(&self, answer: usize) -> Option<&Stamped> {
        lesson::asked(self.statements(), answer)?;
        let behind = self.statements().get(answer + 1..)?.iter();
        let expected = behind.take_while(|statement| statement.what.words().is_none());
        let asked = expected.filter_map(|statement| match &statement.what {
            Instruction::Expect(condition) => {
                condition.parts().iter().find(|part| part.asks_for_event())
            }
            _ => None,
        });
        let mut newest_first = self.feed().newest_first();
        match asked.into_iter().next() {
            Some(condition) => newest_first.find(|event| is_it(event, condition, self)),
            None => newest_first.find(|event| event.row().notable),
        }
    }

    /// The goal that the student works on, by its place; `None` where the play tells something else, or was left.
    pub(in crate::session) fn goal_place(&self) -> Option<usize> {
        let goal = self.texts_before(self.story.position()).next()?;
        let task = lesson::task(self.statements(), goal)?;
        let has_begun = self.history().has_passed(self.story.after(goal));
        let is_turn = self.story.position() <= task.solution.start && !self.player.is_doing_play();
        (has_begun && is_turn).then_some(goal)
    }

    /// Whether the open play asks or sets tasks, so that what comes next is not told before.
    pub fn is_lesson(&self) -> bool {
        self.story.text_places().iter().any(|place| self.asks(*place))
    }

    /// The last event that a lesson's present text is not about: what came before the text that it follows, or what set
    /// the scene. Elsewhere, every event counts.
    pub(crate) fn set_up_until(&self) -> EventId {
        let mut texts = self.texts_before(self.story.position()).filter(|_| self.is_lesson());
        let Some(text) = texts.next() else { return EventId::default() };
        let last_event = |place: usize| self.story.last_event(place + 1);
        let is_on_way = |place: &usize| self.history().has_passed(self.story.after(*place));
        if self.is_telling() && is_on_way(&text) {
            return last_event(text);
        }
        let mut earlier = texts.take_while(is_on_way).map(last_event);
        let own = if is_on_way(&text) { last_event(text) } else { EventId::default() };
        earlier.find(|event| *event < own).unwrap_or(own)
    }

    /// Whether the open play asks questions, as lessons do. Challenges and exercises only set tasks.
    pub(crate) fn has_questions(&self) -> bool {
        self.story.text_places().iter().any(|place| self.question(*place).is_some())
    }

    /// Whether the statement at this place is a question or a task.
    fn asks(&self, place: usize) -> bool {
        matches!(self.statements()[place].what, Instruction::Ask(_) | Instruction::Goal(..))
    }

    /// The task that the student works on.
    pub fn task(&self) -> Option<Task<'_>> {
        lesson::task(self.statements(), self.goal_place()?)
    }

    /// The moment at which that task began.
    pub(crate) fn task_start(&self) -> Option<Moment> {
        Some(self.story.after(self.goal_place()?))
    }

    /// Whether a solution comes with the task at hand; also where there is none.
    pub fn has_solution(&self) -> bool {
        self.task().is_none_or(|task| !task.solution.is_empty())
    }

    /// Whether no other task follows it.
    pub fn is_last_task(&self) -> bool {
        let is_goal = |place: &usize| self.statements()[*place].what.is_goal();
        self.goal_place().is_some()
            && self.story.text_places().iter().rfind(|place| is_goal(place)).copied()
                == self.goal_place()
    }

    pub fn task_state(&self) -> Option<TaskState> {
        let task = self.task()?;
        let from = self.story.after(self.goal_place()?).steps;
        if let Some(reached) = self.reached() {
            let actions = self.done(from, reached.steps).filter(|action| !action.passes_time());
            let actions = actions.count();
            let model = self.solution(&task).filter(|action| !action.passes_time()).count();
            let model = if task.solution.is_empty() { actions } else { model };
            return Some(TaskState::Done { actions, model });
        }
        let present = self.history().present();
        let unmet = present.judge(task.condition).err()?;
        let unmet = lesson::missing(self.statements(), self.goal_place()?, present)
            .map_or_else(|| unmet.in_task(self.view()), str::to_owned);
        if !task.tells_unmet {
            return Some(TaskState::NotYet(String::new()));
        }
        let done: Vec<_> = self.done(from, self.history().here().steps).cloned().collect();
        if let Some(why) = missed(present, &task, &done).filter(|_| !done.is_empty()) {
            return Some(TaskState::Missed(why));
        }
        let only_time = may_only_wait(&task, &done, self.view().node_count() as u64);
        Some(if only_time { TaskState::OnlyTime(unmet) } else { TaskState::NotYet(unmet) })
    }

    /// How often the task at hand still allows statements with this verb; the largest number: as often as wanted.
    pub fn times_left(&self, verb: &str) -> u64 {
        let Some(task) = self.task() else { return u64::MAX };
        task.left(verb, &self.spent(), self.view().node_count() as u64)
    }

    /// What counts against the limits of the task at hand; nothing if it has none, as most have.
    pub fn spent(&self) -> Vec<Action> {
        let has_limits =
            self.task().is_some_and(|task| task.allowed.iter().any(|one| one.times.is_some()));
        let Some(goal) = self.goal_place().filter(|_| has_limits) else { return Vec::new() };
        let (from, to) = (self.story.after(goal).steps, self.history().here().steps);
        self.done(from, to).filter(|action| !action.passes_time()).cloned().collect()
    }

    /// Whether the student has acted last, and what is on its way then leads to the goal by itself.
    pub fn is_only_time_missing(&self) -> bool {
        let (history, Some(task)) = (self.history(), self.task()) else { return false };
        let last = history.tree().before(history.here());
        if self.is_in_play() || last.is_none_or(|last| last.asked.passes_time()) {
            return false;
        }
        let (mut copy, tick) = (history.present().clone(), Instruction::act(Action::Tick(1)));
        (0..TRIED_TICKS).any(|_| {
            copy.carry_out(&tick, &mut Happenings::default()).is_ok()
                && copy.judge(task.condition).is_ok()
        })
    }

    /// The hints that were asked for, the last one last, and how many there are.
    pub fn hints(&self) -> (Vec<&str>, usize) {
        let (Some(goal), Some(task)) = (self.goal_place(), self.task()) else {
            return (Vec::new(), 0);
        };
        let shown = self.story.student.hints.get(&goal).copied().unwrap_or(0);
        (task.hints.iter().take(shown).map(|hint| &***hint).collect(), task.hints.len())
    }

    /// Shows the next hint; tells whether there is one.
    pub fn next_hint(&mut self) -> bool {
        let (shown, all) = self.hints();
        let is_more = shown.len() < all;
        if let Some(goal) = self.goal_place().filter(|_| is_more) {
            *self.story.student.hints.entry(goal).or_default() += 1;
        }
        is_more
    }

    /// Why the student's task does not allow an action behind others of the same line.
    pub fn refusal(&self, before: &[Action], next: &Action) -> Option<Refusal> {
        // The text after the task was told: what is tried from there on is no part of it.
        if self.story.student.told_of_own.is_some_and(|(_, at)| self.history().has_passed(at)) {
            return None;
        }
        let (goal, task) = (self.goal_place()?, self.task()?);
        let may_break =
            matches!(&self.story.student.claim, Some((at, Claim::Right { .. })) if *at == goal);
        if may_break && matches!(next, Action::SetRule(..)) {
            return None;
        }
        let here = self.history().here();
        let since = self.done(self.story.after(goal).steps, here.steps);
        let done: Vec<_> = since.chain(before).cloned().collect();
        task.refuses(&done, next, self.view().node_count() as u64)
    }

    /// Whether the student has acted in the task, and not as the model solution does.
    pub fn is_solved_otherwise(&self) -> bool {
        let (Some(goal), Some(task)) = (self.goal_place(), self.task()) else { return false };
        let from = self.story.after(goal);
        let own = one_by_one(self.done(from.steps, self.history().here().steps));
        if own.is_empty() {
            return false;
        }
        // The solution may name the leader only as that.
        let run = self.history().run_at(from).ok();
        let leader = run.and_then(|run| run.view().leader());
        let named = |action| match (action, leader) {
            (Action::Isolate(Nodes::Leader), Some(leader)) => {
                Action::Isolate(Nodes::These(vec![leader]))
            }
            (Action::Node(Nodes::Leader, what), Some(leader)) => {
                Action::Node(Nodes::These(vec![leader]), what)
            }
            (action, _) => action,
        };
        own != one_by_one(self.solution(&task)).into_iter().map(named).collect::<Vec<_>>()
    }

    /// Whether the student has done what the model solution does, but for what was written and which server was asked.
    pub fn is_solved_alike(&self) -> bool {
        let (Some(goal), Some(task)) = (self.goal_place(), self.task()) else { return false };
        let own = one_by_one(self.done(self.story.after(goal).steps, self.history().here().steps));
        let model = one_by_one(self.solution(&task));
        let writes = |action: &Action| matches!(action, Action::Submit(_, Request::Set { .. }));
        let is_alike = |(own, model)| own == model || writes(own) && writes(model);
        own.len() == model.len() && own.iter().zip(&model).all(is_alike)
    }

    /// After a task that was done in another way than the play's, tells the next text of what the student has made, if it
    /// is true of that too: all that the play expects beside the text must hold here.
    pub fn tell_of_own(&mut self) -> bool {
        let place = self.true_after_task().filter(|_| self.is_solved_otherwise());
        let told = place.map(|place| (place, self.history().here()));
        self.story.student.told_of_own = told;
        told.is_some()
    }

    fn true_after_task(&self) -> Option<usize> {
        let behind = self.task().filter(|_| self.is_at_goal())?.solution.end;
        let statements = self.statements();
        let place = *self.story.text_places().iter().find(|place| **place >= behind)?;
        let expected = |statement: &'_ Statement| match &statement.what {
            Instruction::Expect(condition) => {
                Some(self.history().present().judge(condition).is_ok())
            }
            _ => None,
        };
        let is_note = matches!(statements[place].what, Instruction::Note(_));
        let holds_before = statements[behind..place].iter().all(|one| expected(one) == Some(true));
        let mut beside = statements[place + 1..].iter().map_while(expected).peekable();
        let is_expected = behind < place || beside.peek().is_some();
        (is_note && is_expected && holds_before && beside.all(|holds| holds)).then_some(place)
    }

    /// The text that is told of what the student has made, as long as nothing else is done.
    pub(in crate::session) fn told_of_own(&self) -> Option<usize> {
        let told = self.story.student.told_of_own.filter(|(_, at)| self.history().is_at(*at));
        told.map(|(place, _)| place)
    }

    /// What the model solution of the task does besides letting time pass; `None` where the student has done just that.
    pub fn solution_to_show(&self) -> Option<String> {
        let is_done = matches!(self.task_state(), Some(TaskState::Done { .. }));
        if is_done && !self.is_solved_otherwise() {
            return None;
        }
        let waits = |action: &&Action| {
            action.passes_time() || matches!(action, Action::Flush | Action::Settle)
        };
        let actions = self.solution(&self.task()?).filter(|action| !waits(action));
        let shown = actions.map(action_text).collect::<Vec<_>>().join("; ");
        (!shown.is_empty()).then_some(shown)
    }

    #[deprecated = "`back_to_question`"]
    pub fn repeat(&mut self) -> Result<bool, TravelError> {
        self.back_to_question()
    }

    /// Goes back to the last question or task, as it was when it began; from there to the one before. Tells whether
    /// there is one.
    pub fn back_to_question(&mut self) -> Result<bool, TravelError> {
        let is_at_one = self.page().is_some_and(Page::waits);
        let here = usize::from(is_at_one && self.is_in_play());
        let Some(place) = self.asked_before().nth(here) else {
            return Ok(false);
        };
        self.story.student.replied = None;
        self.go_to_position(place + 1)?;
        // What was tried before is not done again by itself.
        if self.history.has_future() {
            self.fork();
        }
        Ok(true)
    }

    /// Whether there is no question or task before the last one.
    pub fn is_first_asked(&self) -> bool {
        self.asked_before().nth(1).is_none()
    }

    /// The questions and tasks so far, the last one first.
    fn asked_before(&self) -> impl Iterator<Item = usize> {
        self.texts_before(self.story.position()).filter(|place| self.asks(*place))
    }

    /// The student says that the goal cannot be reached; returns how many actions lead there, if this many do. Where a
    /// rule must be off for it, a way is looked for, from the beginning of the task.
    pub fn claim_impossible(&mut self) -> Result<Option<usize>, TravelError> {
        let (Some(goal), Some(task)) = (self.goal_place(), self.task()) else {
            return Ok(None);
        };
        let actions = self.solution(&task).filter(|action| !action.passes_time()).count();
        if task.solution.is_empty() {
            self.back_to_play()?;
            self.story.student.claim = Some((goal, Claim::Noted));
            return Ok(None);
        }
        if !task.needs_break {
            self.story.student.claim = Some((goal, Claim::Wrong(actions)));
            return Ok(Some(actions));
        }
        let condition = task.condition.clone();
        let moves = Moves::by_hand().allowed(|verb| task.allows(verb));
        self.back_to_play()?;
        self.check_claim(condition, moves);
        Ok(None)
    }

    /// The search for a way to the goal has ended.
    pub(in crate::session) fn judge_claim(&mut self, sought: &SearchResult) {
        let (Some(goal), Some(task)) = (self.goal_place(), self.task()) else { return };
        let solution: Vec<_> = self.solution(&task).cloned().collect();
        let claim = match (sought.status, &solution[..]) {
            (WalkStatus::Found, _) | (_, []) => Claim::Wrong(sought.way.len()),
            (_, [first, rest @ ..]) => Claim::Right {
                sought: sought.clone(),
                first: first.clone(),
                then: rest.iter().filter(|action| !action.passes_time()).count(),
            },
        };
        self.story.student.claim = Some((goal, claim));
    }

    /// What came of "it cannot be done", while nothing was done since.
    pub fn claim(&self) -> Option<&Claim> {
        let (goal, claim) = self.story.student.claim.as_ref()?;
        (Some(*goal) == self.goal_place() && self.is_in_play()).then_some(claim)
    }

    /// Whether a hand-in would say that the task cannot be done.
    pub fn claims_impossible(&self) -> bool {
        let claim = self.story.student.claim.as_ref();
        let was_right = claim.is_some_and(|(at, claim)| {
            Some(*at) == self.goal_place() && matches!(claim, Claim::Right { .. })
        });
        was_right || self.claim().is_some()
    }

    /// Looks whether the goal is reached now, for the first time on the way to here; after every step.
    pub(in crate::session) fn watch_goal(&mut self) -> bool {
        let holds = |task: Task<'_>| self.history().present().judge(task.condition).is_ok();
        let is_reached = self.reached().is_none() && self.task().is_some_and(holds);
        if is_reached {
            self.story.student.reached.push(self.history().here());
            self.story.student.claim.take_if(|(_, claim)| matches!(claim, Claim::Wrong(_)));
        }
        is_reached
    }

    /// Whether the goal of the task holds at this very moment.
    pub fn is_at_goal(&self) -> bool {
        self.task().is_some_and(|task| self.history().present().judge(task.condition).is_ok())
    }

    /// Where the goal was reached on the way to here.
    fn reached(&self) -> Option<Moment> {
        let from = self.story.after(self.goal_place()?);
        let is_on_way =
            |reached: &&Moment| reached.steps >= from.steps && self.history().has_passed(**reached);
        self.story.student.reached.iter().find(is_on_way).copied()
    }

    /// The actions of the model solution.
    fn solution<'a>(&'a self, task: &Task<'_>) -> impl Iterator<Item = &'a Action> + use<'a> {
        let lines = self.statements()[task.solution.clone()].iter();
        lines.filter_map(|line| match &line.what {
            Instruction::Solve(what) => what.action(),
            _ => None,
        })
    }

    /// The actions on the present path, from one place of it to another.
    fn done(&self, from: u64, to: u64) -> impl Iterator<Item = &Action> {
        let (tree, branch) = (self.history().tree(), self.history().here().branch);
        tree.path(branch, from, to).filter_map(|done| done.asked.action())
    }
}

/// What a question asks, without what it says before.
pub fn last_sentence(question: &str) -> &str {
    let begins = [". ", "? "].iter().filter_map(|end| question.rfind(end)).max();
    &question[begins.map_or(0, |end| end + 2)..]
}

/// Actions without the time that passes between them; requests that arrive together count one by one.
fn one_by_one<'a>(actions: impl Iterator<Item = &'a Action>) -> Vec<Action> {
    let waits =
        |action: &&Action| action.passes_time() || matches!(action, Action::Flush | Action::Settle);
    let each = actions.filter(|action| !waits(action)).flat_map(|action| match action {
        // A person picks a message by its number, a play by its link.
        Action::Message(_, _, what) => {
            vec![Action::Message(MessageChoice::Number(MessageNumber(0)), Pick::First, *what)]
        }
        Action::Submit(asked, Request::Together(all)) => {
            all.iter().map(|one| Action::Submit(*asked, one.clone())).collect()
        }
        action => vec![action.clone()],
    });
    each.collect()
}

/// Whether an event alone makes a condition hold that asks for one.
fn is_it(event: &Stamped, condition: &Condition, simulation: &Simulation) -> bool {
    let mut seen = Observations::new();
    seen.observe(std::slice::from_ref(event));
    let present = simulation.history().present();
    let view: ClusterView<'_> = present.view();
    holds(condition, view, &seen, present.checker()).is_ok()
}
