//! Lesson structure: matches answers to their questions, and hints and solutions to their goals.
//!
//! A lesson is an ordinary play. Its statements run in order, and it stops at each one that has [`Instruction::words`].
//!
//! - At an [`Instruction::Ask`] the student may guess; the play continues either way. At an [`Instruction::Answer`],
//!   [`asked`] finds the question, and the guess is compared with [`Question::right`](super::Question::right).
//! - At an [`Instruction::Goal`] the student acts. [`task`] collects the goal's parts, and [`Task::refuses`] checks each
//!   action. The statements of [`Task::solution`] run on request, and the play continues after the last of them.
//! - At an [`Instruction::Back`] the cluster returns to its state at the [`Instruction::Mark`] of that name.
//!
//! Without a window, each question is printed with its right answer, and the model solutions run. This module itself runs
//! nothing.

use super::condition::Condition;
use super::parse_error::ParseError;
use super::print::action_text;
use super::run::Run;
use super::statement::{Allowed, Instruction, SourcePosition, Statement, Text};
use super::token::tokens;
use crate::sim::cluster::action::RequestChoice;
use crate::sim::cluster::action::{Action, NodeSelector};
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use thiserror::Error;

/// The maximum number of different marks that a play's `back` statements may name. Each costs a clone of the cluster.
pub const MARKS_GONE_BACK_TO_MAX: usize = 16;

/// Verbs that every goal allows, since they only advance time.
pub(super) const ALWAYS_ALLOWED: [&str; 3] = ["tick", "step", "until"];

/// Verbs that a goal must allow explicitly, since they change the settings or the rules.
const FORBIDDEN_BY_DEFAULT: [&str; 3] = ["set", "break", "mend"];

/// Returns the index of the question that `statements[answer]` answers, which is the latest unanswered `ask` above it.
/// Returns `None` if that statement is not an answer.
pub fn asked(statements: &[Statement], answer: usize) -> Option<usize> {
    if !matches!(statements.get(answer)?.what, Instruction::Answer(_)) {
        return None;
    }
    let mut unanswered = Vec::new();
    for (index, statement) in statements[..answer].iter().enumerate() {
        match &statement.what {
            Instruction::Ask(_) => unanswered.push(index),
            Instruction::Answer(_) => {
                unanswered.pop();
            }
            _ => {}
        }
    }
    unanswered.pop()
}

/// A goal with the statements that belong to it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Task<'p> {
    /// Once this has held, the goal is reached, whatever happens later.
    pub condition: &'p Condition,
    /// The assignment shown to the student.
    pub text: &'p Text,
    /// The allow list. If it is empty, everything but `set`, `break` and `mend` is allowed.
    pub allowed: Vec<&'p Allowed>,
    /// In display order.
    pub hints: Vec<&'p Arc<str>>,
    /// Whether the student is told what is still missing; `hint off` disables this.
    pub tells_unmet: bool,
    /// The indexes of the model solution's statements. The range may be empty only if the play ends with this task, or if
    /// `reset counters` follows. The play then goes on from the student's own solution.
    pub solution: Range<usize>,
    /// Whether the goal requires a rule to be off, that is, the model solution starts with a `break`.
    pub needs_break: bool,
}

/// The task whose goal is at index `goal`; `None` if that statement is not a goal.
pub fn task(statements: &[Statement], goal: usize) -> Option<Task<'_>> {
    let Instruction::Goal(condition, text) = &statements.get(goal)?.what else { return None };
    let mut allowed = Vec::new();
    let mut hints = Vec::new();
    let mut tells_unmet = true;
    let mut solution: Option<Range<usize>> = None;
    let mut index = goal + 1;
    while let Some(statement) = statements.get(index) {
        match &statement.what {
            Instruction::Allow(list) => allowed.extend(list),
            Instruction::Need(..) => {}
            Instruction::Hint(Some(hint)) => hints.push(hint),
            Instruction::Hint(None) => tells_unmet = false,
            Instruction::Solve(_) => {
                let start = solution.map_or(index, |solution| solution.start);
                solution = Some(start..index + 1);
            }
            _ => break,
        }
        index += 1;
    }
    let solution = solution.unwrap_or(index..index);
    let needs_break = match statements.get(solution.start).map(|first| &first.what) {
        Some(Instruction::Solve(instruction)) => instruction.is_break(),
        _ => false,
    };
    Some(Task { condition, text, allowed, hints, tells_unmet, solution, needs_break })
}

/// The indexes of a play's goals.
pub(crate) fn goals(statements: &[Statement]) -> impl Iterator<Item = usize> {
    (0..statements.len()).filter(|index| statements[*index].what.is_goal())
}

/// Whether `statements[index]` directly follows a task without a model solution. Only a student can get past that.
pub(crate) fn waits_for_student(statements: &[Statement], index: usize) -> bool {
    let goal = statements[..index].iter().rposition(|statement| !statement.what.describes_goal());
    goal.and_then(|goal| task(statements, goal)).is_some_and(|task| task.solution == (index..index))
        && statements[index].what == Instruction::ResetCounters
}

/// Returns the text of the first `need` below `statements[goal]` whose condition does not hold. It tells the student
/// what is missing.
pub(crate) fn first_unmet_need<'p>(
    statements: &'p [Statement],
    goal: usize,
    run: &Run,
) -> Option<&'p str> {
    for statement in &statements[goal + 1..] {
        if !statement.what.describes_goal() {
            break;
        }
        if let Instruction::Need(condition, text) = &statement.what
            && run.evaluate(condition).is_err()
        {
            return Some(text.trim_end_matches('.'));
        }
    }
    None
}

/// The reason that a goal does not allow an action.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum ActionNotAllowed {
    /// The action is not on the allow list. The field holds that list's verbs and statement prefixes.
    #[error("only this is allowed here: {}", .0.join(", "))]
    Only(Vec<Arc<str>>),
    /// This verb must be allowed explicitly, and is not.
    #[error("{0} is not allowed here")]
    NotNamed(Arc<str>),
    /// The verb has already been used the maximum number of times.
    #[error("{verb} is allowed only {times} here", verb = .0, times = times_text(*.1))]
    TooOften(Arc<str>, u64),
}

fn times_text(count: u64) -> String {
    if count == 1 { "once".to_owned() } else { format!("{count} times") }
}

impl Allowed {
    /// The uses that remain after these actions, in a cluster of `nodes` nodes.
    pub fn left(&self, actions: &[Action], nodes: u64) -> u64 {
        match self.times {
            Some(limit) => limit.saturating_sub(self.uses(actions, nodes)),
            None => u64::MAX,
        }
    }

    /// Counts how often `actions` use this entry. An action counts once per target, and `all` means `nodes` targets.
    fn uses(&self, actions: &[Action], nodes: u64) -> u64 {
        actions
            .iter()
            .filter(|action| self.covers(action))
            .map(|action| target_count(action, nodes))
            .sum()
    }

    /// A task that allows any command also allows a plain `retry`.
    fn covers(&self, action: &Action) -> bool {
        starts_with_tokens(&action_text(action), &self.beginning)
            || (matches!(action, Action::Retry(_, RequestChoice::Newest))
                && &*self.beginning == "submit")
    }

    /// The first word of the statements that it allows.
    pub(super) fn verb(&self) -> &str {
        self.beginning.split_once(' ').map_or(&self.beginning, |(verb, _)| verb)
    }
}

impl Task<'_> {
    /// The parts of the goal that ask for a violation.
    fn violations(&self) -> impl Iterator<Item = &Condition> {
        let parts = self.condition.parts().iter();
        parts.filter(|part| matches!(part, Condition::Violation { is: true, .. }))
    }

    fn asks_for_violation(&self) -> bool {
        self.violations().next().is_some()
    }

    /// Returns how many uses of `verb` the task allows: 0 if it is forbidden, `u64::MAX` if it is unlimited.
    pub fn allows(&self, verb: &str) -> u64 {
        if ALWAYS_ALLOWED.contains(&verb) {
            return u64::MAX;
        }
        if self.allowed.is_empty() {
            return if FORBIDDEN_BY_DEFAULT.contains(&verb) { 0 } else { u64::MAX };
        }
        let entries = self.allowed.iter().filter(|allowed| allowed.verb() == verb);
        entries.map(|allowed| allowed.times.unwrap_or(u64::MAX)).max().unwrap_or(0)
    }

    /// Returns how many more times `verb` may be used. `actions` are the student's actions since the goal, and `nodes`
    /// is the cluster size.
    pub fn left(&self, verb: &str, actions: &[Action], nodes: u64) -> u64 {
        let entries = self.allowed.iter().filter(|allowed| allowed.verb() == verb);
        let uses_left = entries.map(|allowed| allowed.left(actions, nodes)).max();
        uses_left.unwrap_or_else(|| self.allows(verb))
    }

    /// Returns why `next` is not allowed, or `None` if it is. `actions` are the student's actions since the goal, and
    /// `nodes` is the cluster size. An action on several nodes counts once for each.
    pub fn refuses(
        &self,
        actions: &[Action],
        next: &Action,
        nodes: u64,
    ) -> Option<ActionNotAllowed> {
        let text = action_text(next);
        let starts_with = |prefix: &str| starts_with_tokens(&text, prefix);
        if ALWAYS_ALLOWED.into_iter().any(starts_with) {
            return None;
        }
        if self.allowed.is_empty() {
            let verb = FORBIDDEN_BY_DEFAULT.into_iter().find(|verb| starts_with(verb))?;
            return Some(ActionNotAllowed::NotNamed(verb.into()));
        }
        let Some(allowed) = self.allowed.iter().find(|allowed| allowed.covers(next)) else {
            let prefixes = self.allowed.iter().map(|allowed| Arc::clone(&allowed.beginning));
            return Some(ActionNotAllowed::Only(prefixes.collect()));
        };
        let limit = allowed.times?;
        if allowed.uses(actions, nodes) + target_count(next, nodes) > limit {
            return Some(ActionNotAllowed::TooOften(Arc::clone(&allowed.beginning), limit));
        }
        None
    }
}

/// The number of nodes that an action targets; 1 if it has no node selector.
fn target_count(action: &Action, nodes: u64) -> u64 {
    match action {
        Action::Node(selector, _) | Action::Isolate(selector) => match selector {
            NodeSelector::These(ids) => ids.len() as u64,
            NodeSelector::All | NodeSelector::Live => nodes,
            NodeSelector::Leader => 1,
        },
        _ => 1,
    }
}

/// Whether a statement starts with the tokens of the prefix.
fn starts_with_tokens(statement: &str, prefix: &str) -> bool {
    let mut statement_tokens = tokens(statement).list.into_iter();
    for prefix_token in tokens(prefix).list {
        if prefix_token.is_line_end() {
            continue;
        }
        match statement_tokens.next() {
            Some(token) if token.kind == prefix_token.kind => {}
            _ => return false,
        }
    }
    true
}

impl ActionNotAllowed {
    /// Applies `rename` to each verb or statement prefix in this error, for example to show the key that runs it.
    #[must_use]
    pub fn named(&self, rename: impl Fn(&str) -> String) -> Self {
        match self {
            Self::Only(prefixes) => {
                Self::Only(prefixes.iter().map(|prefix| rename(prefix).into()).collect())
            }
            Self::NotNamed(verb) => Self::NotNamed(rename(verb).into()),
            Self::TooOften(verb, limit) => Self::TooOften(rename(verb).into(), *limit),
        }
    }
}

/// Rewrites statements for a run with all rules on, where a goal that asks for a violation cannot be reached. Such a
/// goal becomes a note. Its solution still runs, followed by `expect no violation`.
pub(super) fn mend_goals(statements: &[Statement]) -> Vec<Statement> {
    let mut mended = Vec::with_capacity(statements.len());
    // The unreachable task that the current statement belongs to, with the position of its goal.
    let mut unreachable_task: Option<(SourcePosition, Task<'_>)> = None;
    for (index, statement) in statements.iter().enumerate() {
        let position = statement.place;
        if let Some(task) = task(statements, index).filter(Task::asks_for_violation) {
            mended.push(Statement { place: position, what: Instruction::Note(task.text.clone()) });
            unreachable_task = Some((position, task));
            continue;
        }
        let Some((goal_position, task)) = &unreachable_task else {
            mended.push(statement.clone());
            continue;
        };
        if statement.what.describes_goal() {
            continue;
        }
        let instruction = match &statement.what {
            Instruction::Solve(instruction) => instruction,
            instruction => instruction,
        };
        mended.push(Statement { place: position, what: instruction.clone() });
        let ends_solution = index + 1 == task.solution.end;
        if ends_solution {
            let mut condition = Condition::Each(task.violations().cloned().collect());
            condition.mend();
            mended.push(Statement { place: *goal_position, what: Instruction::Expect(condition) });
            unreachable_task = None;
        }
    }
    mended
}

/// Checks that questions, answers and the parts of goals are in a valid order, and limits the targets of `back`.
/// `is_complete` says that these are all statements of the play; otherwise, a question may still get its answer.
pub(super) fn check_order(statements: &[Statement], is_complete: bool) -> Result<(), ParseError> {
    let mut unanswered = Vec::new();
    let mut back_targets = BTreeSet::new();
    let mut previous_rank = None;
    for (index, statement) in statements.iter().enumerate() {
        let position = statement.place;
        let rank = rank_in_task(&statement.what);
        // A part of a task must directly follow another part, of the same or a lower rank.
        let is_in_order = previous_rank.is_some() && previous_rank <= rank;
        match &statement.what {
            Instruction::Ask(_) => unanswered.push(position),
            Instruction::Answer(_) => {
                let question = unanswered.pop();
                if question.is_none() {
                    let message = "an `answer` needs an `ask` above it";
                    return Err(ParseError::custom(position, message));
                }
            }
            Instruction::Goal(..) => check_task(statements, index)?,
            Instruction::Allow(_)
            | Instruction::Need(..)
            | Instruction::Hint(_)
            | Instruction::Solve(_)
                if !is_in_order =>
            {
                let message = "`allow`, `need`, `hint` and `solve:` must follow a `goal`, in this order and with nothing between them";
                return Err(ParseError::custom(position, message));
            }
            Instruction::Back(name) => {
                back_targets.insert(name);
                if back_targets.len() > MARKS_GONE_BACK_TO_MAX {
                    let message =
                        format!("a play can go back to at most {MARKS_GONE_BACK_TO_MAX} marks");
                    return Err(ParseError::custom(position, message));
                }
            }
            _ => {}
        }
        previous_rank = rank;
    }
    if is_complete && let Some(position) = unanswered.first() {
        return Err(ParseError::custom(*position, "an `ask` needs an `answer` below it"));
    }
    Ok(())
}

/// A statement's position in the required order, from the goal at 0; `None` if it is not part of a task.
fn rank_in_task(instruction: &Instruction) -> Option<u8> {
    match instruction {
        Instruction::Goal(..) => Some(0),
        Instruction::Allow(_) => Some(1),
        Instruction::Need(..) => Some(2),
        Instruction::Hint(_) => Some(3),
        Instruction::Solve(_) => Some(4),
        _ => None,
    }
}

/// Whether `rest` is empty, or holds the later tasks of a hand-out. `run` never gets to those, so they may expect nothing.
fn may_follow_unsolved_task(rest: &[Statement]) -> bool {
    let Some(first) = rest.first() else { return true };
    let is_expectation = |it: &Statement| matches!(it.what, Instruction::Expect(_));
    first.what == Instruction::ResetCounters
        && goals(rest).next().is_some()
        && !rest.iter().any(is_expectation)
}

fn check_task(statements: &[Statement], goal: usize) -> Result<(), ParseError> {
    let Some(task) = task(statements, goal) else { return Ok(()) };
    let position = statements[goal].place;
    if task.solution.is_empty() && !may_follow_unsolved_task(&statements[task.solution.end..]) {
        let message = "a `goal` needs a `solve:` below it, unless the play ends there";
        return Err(ParseError::custom(position, message));
    }
    if task.needs_break && !task.asks_for_violation() {
        let message = "a goal whose solution begins with `break` must ask for a `violation`";
        return Err(ParseError::custom(position, message));
    }
    Ok(())
}
