//! Evaluates a student's attempt at a task: its state, limits and hints, and how it compares with the model solution.
//!
//! A task begins at a `goal` statement, and lasts until the play continues or the student goes back before that
//! statement. The student's actions are ordinary actions, and each attempt is a branch of the history.

use super::narrator::Narrator;
use crate::raft::node::RuleName;
use crate::raft::text::visible_bytes;
use crate::raft::transport::MessageNumber;
use crate::session::parts::finding::SearchResult;
use crate::session::parts::playhead::Playhead;
use crate::session::parts::student::{ClaimVerdict, Solution, Student, TaskSteps};
use crate::sim::cluster::action::{MessageChoice, NodeSelector, Pick, Request};
use crate::sim::cluster::{Action, EventBuffer, PlanStatus};
use crate::sim::history::{History, Moment};
use crate::sim::play::condition::Condition;
use crate::sim::play::lesson::{self, ActionNotAllowed, Task};
use crate::sim::play::missed::{may_only_wait, missed};
use crate::sim::play::print::action_text;
use crate::sim::play::statement::{Instruction, Statement};
use crate::sim::search::SearchStatus;

/// Enough ticks for a write to reach every server.
const LOOK_AHEAD_TICKS: u64 = 8;
/// Limits the cost of the look-ahead, which runs for every frame.
const LOOK_AHEAD_STEPS_MAX: usize = 2_000;

/// How far the student is with the current task.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TaskState {
    /// The goal is not reached. The text says what is missing, and is empty if the exercise hides that.
    NotYet(String),
    /// Like `NotYet`, but every allowed action is used up, so the student can only wait.
    OnlyTime(String),
    /// The goal can no longer be reached from here, for this reason.
    Missed(String),
    /// The goal was reached.
    Done {
        /// How many actions the student took.
        actions: usize,
        /// How many the model solution takes.
        model: usize,
    },
}

/// A view of the current task, and of what the student has done in it on the current path.
pub struct Attempt<'a> {
    playhead: &'a Playhead,
    history: &'a History,
    student: &'a Student,
    goal: usize,
    pub task: Task<'a>,
    /// The cluster is still as the play left it.
    is_in_play: bool,
}

impl<'a> Attempt<'a> {
    /// `None` outside a task.
    pub(in crate::session) fn current(
        narrator: Narrator<'a>,
        student: &'a Student,
    ) -> Option<Self> {
        let Narrator { playhead, history, .. } = narrator;
        let goal = narrator.texts_before(playhead.position()).next()?;
        let task = lesson::task(playhead.statements(), goal)?;
        let has_begun = history.has_passed(playhead.moment_after(goal));
        let is_students_turn =
            playhead.position() <= task.solution.start && !narrator.has_play_work();
        if !has_begun || !is_students_turn {
            return None;
        }
        Some(Self { playhead, history, student, goal, task, is_in_play: narrator.is_in_play() })
    }

    /// The index of the task's goal among the play's statements.
    pub(in crate::session) fn goal(&self) -> usize {
        self.goal
    }

    /// The moment at which the task began.
    pub(crate) fn start(&self) -> Moment {
        self.playhead.moment_after(self.goal)
    }

    pub(crate) fn has_solution(&self) -> bool {
        !self.task.solution.is_empty()
    }

    /// The student's steps up to now.
    pub(in crate::session) fn steps_so_far(&self) -> Solution {
        let statements = self.playhead.statements();
        let own_solution = |goal| {
            let task = lesson::task(statements, goal).filter(|task| task.solution.is_empty())?;
            // The `reset counters` after the task takes one step.
            let after = self.playhead.moment_after(task.solution.end);
            let end = Moment { steps: after.steps - 1, ..after };
            let start = self.playhead.moment_after(goal).steps;
            Some(TaskSteps { goal, start, end, is_solved: true })
        };
        Solution {
            earlier: lesson::goals(&statements[..self.goal]).filter_map(own_solution).collect(),
            last: TaskSteps {
                goal: self.goal,
                start: self.start().steps,
                end: self.history.here(),
                is_solved: self.is_done(),
            },
        }
    }

    /// Whether the goal was reached on this path, even if it no longer holds.
    pub(crate) fn is_done(&self) -> bool {
        self.moment_of_success().is_some()
    }

    /// Whether the goal was reached, but not on the way to this moment.
    pub(crate) fn is_done_elsewhere(&self) -> bool {
        !self.is_done() && self.student.successes().iter().any(|it| it.last.goal == self.goal)
    }

    pub(crate) fn is_last_task(&self) -> bool {
        let mut texts = self.playhead.text_indexes().iter().copied();
        texts.rfind(|index| self.playhead.statements()[*index].what.is_goal()) == Some(self.goal)
    }

    /// How far the student is; `None` if the goal holds, but no step has recorded that yet.
    pub fn state(&self) -> Option<TaskState> {
        if let Some(success) = self.moment_of_success() {
            let actions = count_actions(self.actions_until(success));
            let model = if self.has_solution() { count_actions(self.solution()) } else { actions };
            return Some(TaskState::Done { actions, model });
        }
        let current_run = self.history.current_run();
        let unmet = current_run.evaluate(self.task.condition).err()?;
        if !self.task.tells_unmet {
            return Some(TaskState::NotYet(String::new()));
        }
        let missing =
            match lesson::first_unmet_need(self.playhead.statements(), self.goal, current_run) {
                Some(text) => text.to_owned(),
                None => unmet.in_task(current_run.view()),
            };
        let actions: Vec<_> = self.actions().cloned().collect();
        if !actions.is_empty()
            && let Some(reason) = missed(current_run, &self.task, &actions)
        {
            return Some(TaskState::Missed(reason));
        }
        let only_time = may_only_wait(&self.task, &actions, self.node_count());
        Some(if only_time { TaskState::OnlyTime(missing) } else { TaskState::NotYet(missing) })
    }

    /// How many more statements with this verb the current task allows; `u64::MAX` if there is no limit.
    pub(crate) fn times_left(&self, verb: &str) -> u64 {
        if self.has_claimed_rightly() && matches!(verb, "break" | "mend") {
            return u64::MAX;
        }
        self.task.left(verb, &self.limited_actions(), self.node_count())
    }

    /// The student's actions that count against the task's limits. Empty if the task has no limits, which is usual.
    pub(crate) fn limited_actions(&self) -> Vec<Action> {
        if self.task.allowed.iter().all(|allowance| allowance.times.is_none()) {
            return Vec::new();
        }
        self.actions().filter(|action| !action.passes_time()).cloned().collect()
    }

    /// Whether the student has just acted, and the messages in flight will reach the goal by themselves.
    pub(crate) fn is_only_time_missing(&self) -> bool {
        let last_record = self.history.tree().before(self.history.here());
        if self.is_in_play || last_record.is_none_or(|record| record.asked.passes_time()) {
            return false;
        }
        self.is_reached_by_waiting(LOOK_AHEAD_TICKS) == Some(true)
    }

    /// Whether a copy of the run reaches the goal if this many ticks pass; `None` if it takes too many steps to find out.
    pub(crate) fn is_reached_by_waiting(&self, ticks: u64) -> Option<bool> {
        let mut copy = self.history.current_run().clone();
        copy.stop();
        copy.begin(&Instruction::act(Action::Tick(ticks))).ok()?;
        let mut buffer = EventBuffer::default();
        for _ in 0..LOOK_AHEAD_STEPS_MAX {
            let status = copy.advance(&mut buffer).ok()?;
            let is_reached = copy.evaluate(self.task.condition).is_ok();
            if is_reached || status == PlanStatus::Done {
                return Some(is_reached);
            }
            buffer.clear();
        }
        None
    }

    /// The hints shown so far, and how many there are in all.
    pub(crate) fn hints(&self) -> (Vec<&'a str>, usize) {
        let shown_count = self.student.shown_hint_count(self.goal);
        let shown_hints = self.task.hints.iter().take(shown_count).copied().map(AsRef::as_ref);
        (shown_hints.collect(), self.task.hints.len())
    }

    /// Returns why the task forbids `next` after the `earlier_actions` of the same input line, if it does.
    pub(in crate::session) fn refusal(
        &self,
        earlier_actions: &[Action],
        next: &Action,
    ) -> Option<ActionNotAllowed> {
        // Once the text after the task has been shown, further actions are not part of the task.
        if self.student.has_passed_text_after_task(self.history) {
            return None;
        }
        // A student who rightly called the goal impossible may switch a rule off.
        if self.has_claimed_rightly() && matches!(next, Action::SetRule(..)) {
            return None;
        }
        let actions: Vec<_> = self.actions().chain(earlier_actions).cloned().collect();
        self.task.refuses(&actions, next, self.node_count())
    }

    /// Whether the student's actions in the task differ from the model solution.
    pub(crate) fn differs_from_solution(&self) -> bool {
        let student_actions = comparable_actions(self.actions());
        if student_actions.is_empty() {
            return false;
        }
        let mut model_actions = comparable_actions(self.solution());
        // The solution may say `leader` where the student named the server.
        if let Ok(run) = self.history.run_at(self.start())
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
    pub(crate) fn resembles_solution(&self) -> bool {
        let student_actions = comparable_actions(self.actions());
        let model_actions = comparable_actions(self.solution());
        let is_write = |action: &Action| {
            matches!(action, Action::Submit(_, Request::Set { .. } | Request::Increment { .. }))
        };
        let are_alike =
            |(student, model)| student == model || (is_write(student) && is_write(model));
        student_actions.len() == model_actions.len()
            && student_actions.iter().zip(&model_actions).all(are_alike)
    }

    /// The index of the note after the task, if that note is also true of the student's cluster. It counts as true if
    /// the goal holds, and the note has adjacent `expect`s that all hold.
    pub(in crate::session) fn valid_text_after_task(&self) -> Option<usize> {
        let task_end = self.task.solution.end;
        if !self.is_at_goal() {
            return None;
        }
        let statements = self.playhead.statements();
        let text = *self.playhead.text_indexes().iter().find(|index| **index >= task_end)?;
        if !matches!(statements[text].what, Instruction::Note(_)) {
            return None;
        }
        let mut conditions = Vec::new();
        // Only `expect`s may lie between the task and the note.
        for statement in &statements[task_end..text] {
            conditions.push(expected_condition(statement)?);
        }
        conditions.extend(statements[text + 1..].iter().map_while(expected_condition));
        let current_run = self.history.current_run();
        let all_hold = conditions.iter().all(|condition| current_run.evaluate(condition).is_ok());
        if all_hold && !conditions.is_empty() { Some(text) } else { None }
    }

    /// The model solution as text, without the actions that only wait. `None` if the student solved the task the same
    /// way.
    pub(crate) fn solution_to_show(&self) -> Option<String> {
        if self.is_done() && !self.differs_from_solution() {
            return None;
        }
        let actions = self.solution().filter(|action| !is_waiting(action));
        let text = actions.map(action_text).collect::<Vec<_>>().join("; ");
        if text.is_empty() { None } else { Some(text) }
    }

    /// The model solution's writes, such as `y=6`.
    pub(crate) fn solution_writes(&self) -> Vec<String> {
        let mut writes = Vec::new();
        for action in comparable_actions(self.solution()) {
            if let Action::Submit(_, write @ (Request::Set { .. } | Request::Increment { .. })) =
                action
            {
                writes.extend(
                    write
                        .as_command()
                        .map(|it| it.operands(|bytes| visible_bytes(bytes).into_owned())),
                );
            }
        }
        writes
    }

    pub(crate) fn is_at_goal(&self) -> bool {
        self.history.current_run().evaluate(self.task.condition).is_ok()
    }

    /// The moment on this path at which the goal was reached.
    fn moment_of_success(&self) -> Option<Moment> {
        let from = self.start();
        let successes = self.student.successes().iter().map(|success| success.last);
        let mut moments = successes.filter(|steps| steps.goal == self.goal).map(|steps| steps.end);
        moments.find(|moment| moment.steps >= from.steps && self.history.has_passed(*moment))
    }

    /// The verdict on the student's "impossible" claim. Returns `None` once the student has changed the cluster.
    pub(crate) fn claim_verdict(&self) -> Option<&'a ClaimVerdict> {
        self.student.claim_about(self.goal).filter(|_| self.is_in_play)
    }

    /// Whether a hand-in would say that the task cannot be done.
    pub(crate) fn claims_impossible(&self) -> bool {
        self.has_claimed_rightly() || self.claim_verdict().is_some()
    }

    fn has_claimed_rightly(&self) -> bool {
        self.student.has_claimed_rightly(self.goal)
    }

    /// The rule that the student was told to switch off, after rightly calling the task impossible.
    pub(crate) fn rule_to_break(&self) -> Option<RuleName> {
        match self.student.claim_about(self.goal)? {
            ClaimVerdict::Right { first: Action::SetRule(rule, _), .. } => Some(*rule),
            _ => None,
        }
    }

    /// Judges the "impossible" claim by the result of a search for the goal.
    pub(in crate::session) fn verdict_from(&self, result: &SearchResult) -> ClaimVerdict {
        let mut solution = self.solution();
        match solution.next() {
            Some(first) if result.status != SearchStatus::Found => ClaimVerdict::Right {
                sought: result.clone(),
                first: first.clone(),
                then: count_actions(solution),
            },
            _ => ClaimVerdict::Wrong(result.way.len()),
        }
    }

    fn node_count(&self) -> u64 {
        self.history.view().node_count() as u64
    }

    /// The actions of the model solution.
    pub(in crate::session) fn solution(&self) -> impl Iterator<Item = &Action> {
        let statements = self.playhead.statements()[self.task.solution.clone()].iter();
        statements.filter_map(|statement| match &statement.what {
            Instruction::Solve(instruction) => instruction.action(),
            _ => None,
        })
    }

    /// The student's actions so far.
    fn actions(&self) -> impl Iterator<Item = &Action> {
        self.actions_until(self.history.here())
    }

    /// The student's actions up to a moment of the current path.
    fn actions_until(&self, end: Moment) -> impl Iterator<Item = &Action> {
        let branch = self.history.here().branch;
        let records = self.history.tree().path(branch, self.start().steps, end.steps);
        records.filter_map(|record| record.asked.action())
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
pub(in crate::session) fn count_actions<'a>(actions: impl Iterator<Item = &'a Action>) -> usize {
    actions.filter(|action| !action.passes_time()).count()
}

/// Whether an action only lets time pass or messages arrive.
fn is_waiting(action: &Action) -> bool {
    action.passes_time() || matches!(action, Action::Flush | Action::Settle)
}

/// Normalises actions for comparison: drops those that only wait, and splits batched requests into single ones.
fn comparable_actions<'a>(actions: impl Iterator<Item = &'a Action>) -> Vec<Action> {
    let mut comparable = Vec::new();
    for action in actions.filter(|action| !is_waiting(action)) {
        match action {
            // Ignore which message was chosen: the user picks it by number, but a play picks it by link.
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
