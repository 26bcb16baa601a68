//! The tasks of a lesson: their state, limits and hints, and how the student's solution compares with the model.
//!
//! A task lasts as long as the current moment lies after its goal. The student's actions are ordinary ones, and each
//! attempt is a branch.

use super::ClaimVerdict;
use crate::raft::text::visible_bytes;
use crate::raft::transport::MessageNumber;
use crate::session::Simulation;
use crate::sim::cluster::action::{MessageChoice, NodeSelector, Pick, Request};
use crate::sim::cluster::{Action, EventBuffer};
use crate::sim::history::Moment;
use crate::sim::play::condition::Condition;
use crate::sim::play::lesson::{self, ActionNotAllowed, Task};
use crate::sim::play::missed::{may_only_wait, missed};
use crate::sim::play::print::action_text;
use crate::sim::play::statement::{Instruction, Statement};

/// Enough ticks for a write to reach every server.
const LOOK_AHEAD_TICKS: usize = 8;

/// How far the student is with the current task.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TaskState {
    /// What is still missing; empty if the exercise does not say.
    NotYet(String),
    /// What is still missing, when every allowed action is used up and only time can pass.
    OnlyTime(String),
    /// Why the goal can no longer be reached from here.
    Missed(String),
    /// The goal was reached.
    Done {
        /// How many actions the student took.
        actions: usize,
        /// How many the model solution takes.
        model: usize,
    },
}

#[doc(hidden)]
impl Simulation {
    /// The index of the goal that the student is working on; `None` outside a task.
    pub(in crate::session) fn goal_index(&self) -> Option<usize> {
        let goal = self.texts_before(self.story.position()).next()?;
        let task = lesson::task(self.statements(), goal)?;
        let has_begun = self.history().has_passed(self.story.moment_after(goal));
        let is_students_turn =
            self.story.position() <= task.solution.start && !self.player.is_running_play();
        if has_begun && is_students_turn { Some(goal) } else { None }
    }

    /// The index of a hand-out's goal, if nothing happens between this moment and it. An action here starts that task.
    pub(crate) fn goal_ahead(&self) -> Option<usize> {
        use Instruction::{Chapter, Expect, Mark, Note};
        if !self.is_in_play() || self.player.is_running_play() {
            return None;
        }
        let statements = self.statements();
        let next = (self.story.position()..statements.len()).find(|index| {
            !matches!(statements[*index].what, Note(_) | Chapter(..) | Mark(_) | Expect(_))
        })?;
        lesson::task(statements, next)?.solution.is_empty().then_some(next)
    }

    /// A copy of the session where the current task was last solved, if the present attempt has no answer.
    pub(crate) fn earlier_solved_attempt(&self) -> Option<Self> {
        let goal = self.goal_index()?;
        if self.moment_of_success().is_some() || self.claims_impossible() {
            return None;
        }
        self.student.goal_moments.iter().rev().find_map(|moment| {
            let mut attempt = self.clone();
            attempt.go_to(*moment).ok()?;
            (attempt.goal_index() == Some(goal) && attempt.is_at_goal()).then_some(attempt)
        })
    }

    /// The current task.
    pub fn task(&self) -> Option<Task<'_>> {
        lesson::task(self.statements(), self.goal_index()?)
    }

    /// The index of the current goal, and its task.
    pub(super) fn goal_and_task(&self) -> Option<(usize, Task<'_>)> {
        let goal = self.goal_index()?;
        Some((goal, lesson::task(self.statements(), goal)?))
    }

    /// The moment at which the current task began.
    pub(crate) fn task_start(&self) -> Option<Moment> {
        Some(self.story.moment_after(self.goal_index()?))
    }

    /// Whether the current task has a model solution; true outside a task.
    pub fn has_solution(&self) -> bool {
        self.task().is_none_or(|task| !task.solution.is_empty())
    }

    /// Whether the current task is the play's last.
    pub fn is_last_task(&self) -> bool {
        let Some(goal) = self.goal_index() else { return false };
        let mut texts = self.story.text_indexes().iter().copied();
        texts.rfind(|index| self.statements()[*index].what.is_goal()) == Some(goal)
    }

    pub fn task_state(&self) -> Option<TaskState> {
        let (goal, task) = self.goal_and_task()?;
        if let Some(success) = self.moment_of_success() {
            let actions = count_actions(
                self.actions_between(self.story.moment_after(goal).steps, success.steps),
            );
            let model = if task.solution.is_empty() {
                actions
            } else {
                count_actions(self.solution(&task))
            };
            return Some(TaskState::Done { actions, model });
        }
        let present = self.history().current_run();
        let unmet = present.evaluate(task.condition).err()?;
        if !task.tells_unmet {
            return Some(TaskState::NotYet(String::new()));
        }
        let missing = match lesson::first_unmet_need(self.statements(), goal, present) {
            Some(text) => text.to_owned(),
            None => unmet.in_task(self.view()),
        };
        let actions: Vec<_> = self.actions_since(goal).cloned().collect();
        if !actions.is_empty()
            && let Some(reason) = missed(present, &task, &actions)
        {
            return Some(TaskState::Missed(reason));
        }
        let only_time = may_only_wait(&task, &actions, self.view().node_count() as u64);
        Some(if only_time { TaskState::OnlyTime(missing) } else { TaskState::NotYet(missing) })
    }

    /// How many more statements with this verb the current task allows; `u64::MAX` if there is no limit.
    pub fn times_left(&self, verb: &str) -> u64 {
        let Some(task) = self.task() else { return u64::MAX };
        task.left(verb, &self.spent(), self.view().node_count() as u64)
    }

    /// The actions that count against the current task's limits. Most tasks have none.
    pub fn spent(&self) -> Vec<Action> {
        let Some((goal, task)) = self.goal_and_task() else { return Vec::new() };
        if task.allowed.iter().all(|allowance| allowance.times.is_none()) {
            return Vec::new();
        }
        self.actions_since(goal).filter(|action| !action.passes_time()).cloned().collect()
    }

    /// Whether the student has just acted, and the messages in flight will reach the goal by themselves.
    pub fn is_only_time_missing(&self) -> bool {
        let Some(task) = self.task() else { return false };
        let history = self.history();
        let last_record = history.tree().before(history.here());
        if self.is_in_play() || last_record.is_none_or(|record| record.asked.passes_time()) {
            return false;
        }
        let mut copy = history.current_run().clone();
        let tick = Instruction::act(Action::Tick(1));
        for _ in 0..LOOK_AHEAD_TICKS {
            let result = copy.execute(&tick, &mut EventBuffer::default());
            if result.is_ok() && copy.evaluate(task.condition).is_ok() {
                return true;
            }
        }
        false
    }

    /// The hints shown so far, and how many there are in all.
    pub fn hints(&self) -> (Vec<&str>, usize) {
        let Some((goal, task)) = self.goal_and_task() else {
            return (Vec::new(), 0);
        };
        let shown_count = self.student.hints.get(&goal).copied().unwrap_or(0);
        let mut shown_hints: Vec<&str> = Vec::new();
        for hint in task.hints.iter().take(shown_count) {
            shown_hints.push(hint);
        }
        (shown_hints, task.hints.len())
    }

    /// Shows the next hint. Returns whether there was one.
    pub fn next_hint(&mut self) -> bool {
        let (shown_hints, hint_count) = self.hints();
        let has_more = shown_hints.len() < hint_count;
        if has_more && let Some(goal) = self.goal_index() {
            *self.student.hints.entry(goal).or_default() += 1;
        }
        has_more
    }

    /// Why the task does not allow `next`, after the actions `before` it on the same line.
    pub fn refusal(&self, before: &[Action], next: &Action) -> Option<ActionNotAllowed> {
        if let Some(goal) = self.goal_ahead() {
            let task = lesson::task(self.statements(), goal)?;
            return task.refuses(before, next, self.view().node_count() as u64);
        }
        // Once the text after the task has been shown, further actions are no part of the task.
        if self
            .student
            .text_after_task
            .is_some_and(|(_, shown_at)| self.history().has_passed(shown_at))
        {
            return None;
        }
        let (goal, task) = self.goal_and_task()?;
        // A student who rightly called the goal impossible may switch a rule off.
        if let Some((claimed_goal, ClaimVerdict::Right { .. })) = &self.student.claim
            && *claimed_goal == goal
            && matches!(next, Action::SetRule(..))
        {
            return None;
        }
        let actions: Vec<_> = self.actions_since(goal).chain(before).cloned().collect();
        task.refuses(&actions, next, self.view().node_count() as u64)
    }

    /// Whether the student's actions in the task differ from the model solution.
    pub fn is_solved_otherwise(&self) -> bool {
        let Some((goal, task)) = self.goal_and_task() else { return false };
        let student_actions = comparable_actions(self.actions_since(goal));
        if student_actions.is_empty() {
            return false;
        }
        let mut model_actions = comparable_actions(self.solution(&task));
        // The solution may say `leader` where the student named the server.
        if let Ok(run) = self.history().run_at(self.story.moment_after(goal))
            && let Some(leader) = run.view().leader()
        {
            for action in &mut model_actions {
                if let Action::Isolate(nodes) | Action::Node(nodes, _) = action
                    && *nodes == NodeSelector::Leader
                {
                    *nodes = NodeSelector::These(vec![leader]);
                }
            }
        }
        student_actions != model_actions
    }

    /// Whether the student's actions match the model solution, apart from the values written and the server asked.
    pub fn is_solved_alike(&self) -> bool {
        let Some((goal, task)) = self.goal_and_task() else { return false };
        let student_actions = comparable_actions(self.actions_since(goal));
        let model_actions = comparable_actions(self.solution(&task));
        let is_write = |action: &Action| matches!(action, Action::Submit(_, Request::Set { .. }));
        let are_alike =
            |(student, model)| student == model || (is_write(student) && is_write(model));
        student_actions.len() == model_actions.len()
            && student_actions.iter().zip(&model_actions).all(are_alike)
    }

    /// After a task that was solved in another way, shows the next text over the student's own cluster, if every
    /// expectation around that text holds there too. Returns whether it does.
    pub fn tell_of_own(&mut self) -> bool {
        self.student.text_after_task = match self.fitting_text_after_task() {
            Some(index) if self.is_solved_otherwise() => Some((index, self.history().here())),
            _ => None,
        };
        self.student.text_after_task.is_some()
    }

    /// The index of the note after the task, if the goal is reached, and the play has expectations around that note which
    /// all hold now.
    fn fitting_text_after_task(&self) -> Option<usize> {
        let task_end = self.task()?.solution.end;
        if !self.is_at_goal() {
            return None;
        }
        let statements = self.statements();
        let text = *self.story.text_indexes().iter().find(|index| **index >= task_end)?;
        if !matches!(statements[text].what, Instruction::Note(_)) {
            return None;
        }
        let mut conditions = Vec::new();
        // Only `expect`s may lie between the task and the note.
        for statement in &statements[task_end..text] {
            conditions.push(expected_condition(statement)?);
        }
        conditions.extend(statements[text + 1..].iter().map_while(expected_condition));
        let present = self.history().current_run();
        let all_hold = conditions.iter().all(|condition| present.evaluate(condition).is_ok());
        if all_hold && !conditions.is_empty() { Some(text) } else { None }
    }

    /// The text shown over the student's own solution, until something else is done.
    pub(in crate::session) fn text_after_task(&self) -> Option<usize> {
        let (index, moment) = self.student.text_after_task?;
        if self.history().is_at(moment) { Some(index) } else { None }
    }

    /// The model solution without its waiting; `None` if the student has done exactly that.
    pub fn solution_to_show(&self) -> Option<String> {
        let is_done = matches!(self.task_state(), Some(TaskState::Done { .. }));
        if is_done && !self.is_solved_otherwise() {
            return None;
        }
        let actions = self.solution(&self.task()?).filter(|action| !is_waiting(action));
        let text = actions.map(action_text).collect::<Vec<_>>().join("; ");
        if text.is_empty() { None } else { Some(text) }
    }

    /// What the model solution writes: `y=6`.
    pub(crate) fn solution_writes(&self) -> Vec<String> {
        let Some(task) = self.task() else { return Vec::new() };
        let mut writes = Vec::new();
        for action in comparable_actions(self.solution(&task)) {
            if let Action::Submit(_, Request::Set { key, value }) = action {
                writes.push(format!("{}={}", visible_bytes(&key), visible_bytes(&value)));
            }
        }
        writes
    }

    /// If the goal has just been reached for the first time on this path, records that and returns `true`. Called after
    /// every step.
    pub(in crate::session) fn check_goal_reached(&mut self) -> bool {
        let is_reached = self.moment_of_success().is_none() && self.is_at_goal();
        if is_reached {
            self.student.goal_moments.push(self.history().here());
            self.student.claim.take_if(|(_, claim)| matches!(claim, ClaimVerdict::Wrong(_)));
        }
        is_reached
    }

    /// Whether the task's goal holds right now.
    pub fn is_at_goal(&self) -> bool {
        self.task()
            .is_some_and(|task| self.history().current_run().evaluate(task.condition).is_ok())
    }

    /// The moment on this path at which the goal was reached.
    fn moment_of_success(&self) -> Option<Moment> {
        let from = self.story.moment_after(self.goal_index()?);
        let is_in_this_attempt =
            |moment: &&Moment| moment.steps >= from.steps && self.history().has_passed(**moment);
        self.student.goal_moments.iter().find(is_in_this_attempt).copied()
    }

    /// The actions of the model solution.
    pub(super) fn solution<'a>(
        &'a self,
        task: &Task<'_>,
    ) -> impl Iterator<Item = &'a Action> + use<'a> {
        let statements = self.statements()[task.solution.clone()].iter();
        statements.filter_map(|statement| match &statement.what {
            Instruction::Solve(instruction) => instruction.action(),
            _ => None,
        })
    }

    /// The actions on the current path since the goal at this index was set.
    fn actions_since(&self, goal: usize) -> impl Iterator<Item = &Action> {
        self.actions_between(self.story.moment_after(goal).steps, self.history().here().steps)
    }

    /// The actions on the current path between two step counts.
    fn actions_between(&self, from: u64, to: u64) -> impl Iterator<Item = &Action> {
        let branch = self.history().here().branch;
        self.history().tree().path(branch, from, to).filter_map(|record| record.asked.action())
    }
}

/// The condition of an `expect`; `None` for any other statement.
fn expected_condition(statement: &Statement) -> Option<&Condition> {
    match &statement.what {
        Instruction::Expect(condition) => Some(condition),
        _ => None,
    }
}

/// How many of these actions do more than pass time.
pub(super) fn count_actions<'a>(actions: impl Iterator<Item = &'a Action>) -> usize {
    actions.filter(|action| !action.passes_time()).count()
}

/// Whether an action only lets time pass or messages arrive.
fn is_waiting(action: &Action) -> bool {
    action.passes_time() || matches!(action, Action::Flush | Action::Settle)
}

/// Actions without the waiting between them; requests that arrive together count one by one.
fn comparable_actions<'a>(actions: impl Iterator<Item = &'a Action>) -> Vec<Action> {
    let mut comparable = Vec::new();
    for action in actions.filter(|action| !is_waiting(action)) {
        match action {
            // A person picks a message by its number, a play by its link.
            Action::Message(_, _, message_action) => {
                let any_message = MessageChoice::Number(MessageNumber(0));
                comparable.push(Action::Message(any_message, Pick::First, *message_action));
            }
            Action::Submit(target, Request::Together(requests)) => {
                for request in requests.iter() {
                    comparable.push(Action::Submit(*target, request.clone()));
                }
            }
            action => comparable.push(action.clone()),
        }
    }
    comparable
}
