//! Grades hand-ins (students' submissions) by replaying their steps in the teacher's exercise.
//!
//! A hand-in is a play. Only its title, which names the student, and the steps below `mark hand-in` are used. The steps
//! replace the model solution, so a hand-in cannot change the exercise's start, limits or goal. As an exception, a
//! built-in lesson or challenge runs with the hand-in's `pipeline` setting. A claim that the task is impossible is
//! accepted only if the hand-in was made for this exercise; see the `origin` module.
//!
//! A hand-in for several goals has a *part* for each. A later part begins with a note, and has its own `mark hand-in`.
//! In a hand-out, each task continues from the student's solution to the one before. In a play with model solutions it
//! continues from the model, and the part says so by beginning with `back hand-in`.

mod hand_out;
pub(in crate::session) mod origin;

use super::pipelined;
use crate::raft::node::event::words;
use crate::raft::text::checksum;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{MessageAction, NodeAction};
use crate::sim::play::lesson::{Task, goals, task};
use crate::sim::play::print::statement_text;
use crate::sim::play::runner::{NoObserver, Observer, Verdict, run_play, run_play_quoting};
use crate::sim::play::statement::{Instruction, SourcePosition, Statement};
use crate::sim::play::{Play, parse_bytes};
use origin::{Origin, fingerprint, text_without_title};
use std::cmp::Reverse;
use std::fmt;

/// The mark before the student's own steps.
pub(in crate::session) const HAND_IN: &str = "hand-in";
/// The mark with which a student claims that the goal cannot be reached.
pub(in crate::session) const IMPOSSIBLE: &str = "impossible";
/// The note between two parts of a hand-in.
pub(in crate::session) const NEXT_PART: &str = "The next goal follows.";
/// The budget of work for one goal of a hand-in, in server ticks and deliveries.
const BUDGET: u64 = 1_000_000;

/// A play up to the end of its last task.
pub struct Exercise {
    play: Play,
    /// The indexes of the goals among the statements; at least one.
    pub(in crate::session) goals: Vec<usize>,
    /// For a built-in exercise: the version that grades hand-ins made with pipelining.
    pipelined: Option<Box<Self>>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Grade {
    /// The title of the hand-in.
    pub student: Option<String>,
    pub outcome: Judgement,
    /// The student's steps, as statements.
    pub steps: Vec<String>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Judgement {
    /// The goal was reached in this many actions, not counting those that only pass time.
    Reached(usize),
    /// The goal was not reached, for this reason.
    NotReached(String),
    /// The task does not allow this step.
    NotAllowed(String),
    /// The file is not a hand-in, for this reason.
    Unreadable(String),
}

impl Judgement {
    /// The verdict as `grade` prints it.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Reached(_) => "reached",
            Self::NotReached(_) => "not reached",
            Self::NotAllowed(_) => "not allowed",
            Self::Unreadable(_) => "unreadable",
        }
    }
}

/// Writes the reason for a failure, or the number of actions for a success.
impl fmt::Display for Judgement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Reached(actions) => f.write_str(&words::actions(*actions)),
            Self::NotReached(why) | Self::NotAllowed(why) | Self::Unreadable(why) => {
                f.write_str(why)
            }
        }
    }
}

/// What a hand-in has for one goal.
struct Part<'a> {
    steps: Vec<&'a Statement>,
    claims_impossible: bool,
    /// Whether the task began where the model solution of the previous one ends.
    follows_model: bool,
}

impl<'a> Part<'a> {
    /// Reads the statements from the first `mark hand-in` on. Returns at least one part.
    fn all_in(statements: &'a [Statement]) -> Vec<Self> {
        let is_separator =
            |it: &Statement| it.what.words().is_some_and(|words| &**words == NEXT_PART);
        let back = Instruction::Back(HAND_IN.into());
        let read = |part: &'a [Statement]| {
            let own = part.iter().skip_while(|statement| !is_mark(statement, HAND_IN));
            Self {
                steps: own.clone().filter(|statement| is_step(statement)).collect(),
                claims_impossible: own.clone().any(|statement| is_mark(statement, IMPOSSIBLE)),
                follows_model: part.first().is_some_and(|first| first.what == back),
            }
        };
        statements.split(is_separator).map(read).collect()
    }
}

/// Ranks the answers to one goal, from worst to best.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::session) enum Achievement {
    Unsolved,
    /// Right and wrong claims rank the same. Otherwise a student could find out whether the claim is right by saving a
    /// hand-in.
    ClaimsImpossible,
    /// Solved in this many actions; fewer is better.
    Solved(Reverse<usize>),
}

/// Records during which statement the goal is reached.
#[derive(Default)]
struct GoalWatch {
    statements_begun: usize,
    /// How many statements had begun when the goal was reached.
    reached: Option<usize>,
}

impl Observer for GoalWatch {
    fn begins(&mut self, _: SourcePosition) {
        self.statements_begun += 1;
    }
    fn reached(&mut self) {
        self.reached = Some(self.statements_begun);
    }
}

impl Exercise {
    /// Extracts the exercise from a play. Fails if the play has no goal, or cannot run up to its goal.
    pub fn of(play: Play) -> Result<Self, String> {
        let pipelined = pipelined::version_of(&play).map(Self::up_to_last_task).transpose()?;
        Ok(Self { pipelined: pipelined.map(Box::new), ..Self::up_to_last_task(play)? })
    }

    fn up_to_last_task(mut play: Play) -> Result<Self, String> {
        let goals: Vec<_> = goals(&play.statements).collect();
        let last = *goals.last().ok_or("this play has no `goal`, so there is nothing to grade")?;
        play.statements.truncate(task_at(&play, last).solution.end);
        let start = Play { statements: play.statements[..=goals[0]].to_vec(), ..play.clone() };
        let (_, verdict) = run_play_quoting(&start, BUDGET, &mut NoObserver);
        match verdict {
            Verdict::Held => Ok(Self { play, goals, pipelined: None }),
            Verdict::Failed { place, failure } => {
                Err(format!("the exercise fails before its goal, at {place}: {failure}"))
            }
            Verdict::OverBudget { place, .. } => {
                Err(format!("the exercise takes too long before its goal, at {place}"))
            }
        }
    }

    /// Grades each model solution like a hand-in, and returns why one fails. Returns `None` if they pass or are absent.
    pub fn objection_to_solution(&self) -> Option<String> {
        self.goals.iter().find_map(|&goal| {
            let task = task_at(&self.play, goal);
            let steps = model_steps(&self.play, goal);
            if task.needs_break || steps.is_empty() {
                return None;
            }
            let start = &self.play.statements[..goal];
            match self.replay(start, goal, &steps.iter().collect::<Vec<_>>()) {
                Judgement::NotAllowed(step) => Some(format!("the task does not allow `{step}`")),
                Judgement::NotReached(why) => Some(why),
                _ => None,
            }
        })
    }

    pub fn grade(&self, hand_in: &Play) -> Grade {
        self.grade_with_remark(hand_in, "").0
    }

    /// Grades a hand-in that was parsed from `text`. Also returns a remark if the hand-in was made for another exercise.
    /// A failing grade repeats the remark in its reason.
    pub fn grade_with_remark(&self, hand_in: &Play, text: &str) -> (Grade, Option<String>) {
        let exercise = self.version_for(hand_in);
        let student = hand_in.title.clone();
        let Some(mark_index) = mark_index(hand_in) else {
            let why = "it has no line `mark hand-in`: save it with W during the task";
            let outcome = Judgement::Unreadable(why.to_owned());
            return (Grade { student, outcome, steps: Vec::new() }, None);
        };
        let mut parts = Part::all_in(&hand_in.statements[mark_index..]);
        parts.truncate(exercise.goals.len());
        let (origin, remark) = exercise.origin(hand_in, mark_index, parts.len(), text);
        let mut judgements = exercise.judge_parts(&parts, origin);
        // The first goal of a built-in challenge is enough to pass it.
        if parts.len() < exercise.goals.len() && self.pipelined.is_none() {
            judgements.push(Judgement::NotReached("nothing was done".to_owned()));
        }
        let mut outcome = overall(judgements);
        let claims_impossible = parts.iter().any(|part| part.claims_impossible);
        match (&mut outcome, &remark) {
            (Judgement::Reached(_), _) => {}
            (_, Some(remark))
                if origin == Origin::OtherExercise
                    || (origin == Origin::OtherVersion && claims_impossible) =>
            {
                outcome = Judgement::NotReached(remark.clone());
            }
            (Judgement::NotReached(why) | Judgement::NotAllowed(why), Some(remark)) => {
                why.extend(["; ", remark]);
            }
            (Judgement::NotReached(why), None) if !exercise.begins_like(hand_in, mark_index) => {
                why.push_str("; the file does not begin like the exercise");
            }
            _ => {}
        }
        let steps = parts.into_iter().flat_map(|part| part.steps).map(statement_text).collect();
        (Grade { student, outcome, steps }, remark)
    }

    fn version_for(&self, hand_in: &Play) -> &Self {
        self.pipelined.as_deref().filter(|_| hand_in.setup.rules.is_pipelining()).unwrap_or(self)
    }

    /// What a hand-in for this exercise achieves for each goal that it covers.
    pub(in crate::session) fn achievements(&self, hand_in: &Play) -> Vec<Achievement> {
        let parts = Part::all_in(&hand_in.statements[mark_index(hand_in).unwrap_or(0)..]);
        let judgements = self.version_for(hand_in).judge_parts(&parts, Origin::ThisExercise);
        let achievement = |(part, judgement): (&Part<'_>, _)| match judgement {
            _ if part.claims_impossible => Achievement::ClaimsImpossible,
            Judgement::Reached(actions) => Achievement::Solved(Reverse(actions)),
            _ => Achievement::Unsolved,
        };
        parts.iter().zip(judgements).map(achievement).collect()
    }

    fn judge_parts(&self, parts: &[Part<'_>], origin: Origin) -> Vec<Judgement> {
        let mut judgements = Vec::new();
        let mut start = Vec::new();
        for (number, (part, &goal)) in parts.iter().zip(&self.goals).enumerate() {
            if number == 0 || part.follows_model {
                start = self.play.statements[..goal].to_vec();
            } else if matches!(judgements.last(), Some(Judgement::Reached(_))) {
                start.extend(parts[number - 1].steps.iter().copied().cloned());
                start.push(Instruction::ResetCounters.into());
                start.extend(steps_between(&self.play, self.goals[number - 1], goal).cloned());
            } else {
                judgements.push(Judgement::NotReached("the goal before it was missed".to_owned()));
                continue;
            }
            judgements.push(self.judge(&start, goal, part, origin));
        }
        judgements
    }

    fn judge(
        &self,
        start: &[Statement],
        goal: usize,
        part: &Part<'_>,
        origin: Origin,
    ) -> Judgement {
        // A goal that needs a rule switched off is impossible, and the right answer is to say so.
        let is_impossible = task_at(&self.play, goal).needs_break;
        if part.claims_impossible && is_impossible && origin == Origin::ThisExercise {
            return Judgement::Reached(0);
        }
        let why = match self.replay(start, goal, &part.steps) {
            // An impossible task can still be solved if it allows `break`.
            reached @ Judgement::Reached(_) => return reached,
            _ if part.claims_impossible && (is_impossible || part.steps.is_empty()) => {
                "says that it cannot be done"
            }
            _ if is_impossible => "the task is impossible; press 0 in the task to say so",
            judgement => return judgement,
        };
        Judgement::NotReached(why.to_owned())
    }

    /// Checks that the steps are allowed, and runs them in place of the model solution. `start` leads to the task.
    fn replay(&self, start: &[Statement], goal: usize, steps: &[&Statement]) -> Judgement {
        let task = task_at(&self.play, goal);
        let mut earlier_actions = Vec::new();
        for step in steps {
            let is_allowed = match &step.what {
                Instruction::Act { action, name } => {
                    let refusal = task.refuses(&earlier_actions, action, self.play.setup.nodes);
                    earlier_actions.push(action.clone());
                    let fits_task = refusal.is_none() || is_part_of_allowed_action(&task, action);
                    let is_name_taken =
                        name.is_some() && start.iter().any(|it| it.what.name() == name.as_ref());
                    fits_task && !is_name_taken
                }
                Instruction::Until { .. } => true,
                _ => false,
            };
            if !is_allowed {
                return Judgement::NotAllowed(statement_text(step));
            }
        }
        let mut statements = [start, &self.play.statements[goal..task.solution.start]].concat();
        let first_step = statements.len();
        statements.extend(steps.iter().map(|step| Statement {
            place: step.place,
            what: Instruction::Solve(Box::new(step.what.clone())),
        }));
        let mut watch = GoalWatch::default();
        let (run, verdict) =
            run_play(&Play { statements, ..self.play.clone() }, BUDGET, &mut watch);
        // `start` may reach earlier goals.
        if let Some(statements_begun) = watch.reached.filter(|count| *count > first_step) {
            let steps_taken = &steps[..statements_begun - first_step];
            let actions = steps_taken.iter().filter_map(|step| step.what.action());
            return Judgement::Reached(actions.filter(|action| !action.passes_time()).count());
        }
        Judgement::NotReached(match (verdict, run.evaluate(task.condition)) {
            (Verdict::OverBudget { .. }, _) => "it takes too long".to_owned(),
            (Verdict::Failed { failure, .. }, _) if watch.statements_begun <= start.len() => {
                format!("the task cannot begin: {failure}")
            }
            // The solution to the previous task has reached this goal too.
            (Verdict::Failed { .. }, Ok(())) if watch.statements_begun == start.len() + 1 => {
                return Judgement::Reached(0);
            }
            _ if steps.is_empty() => "nothing was done".to_owned(),
            (_, Err(unmet)) => unmet.in_task(run.view()),
            (verdict, Ok(())) => format!("{verdict:?}"),
        })
    }
}

/// The judgement of a whole hand-in: that of its first part that fails, or else the sum of all actions.
fn overall(judgements: Vec<Judgement>) -> Judgement {
    let has_several_goals = judgements.len() > 1;
    let mut action_count = 0;
    for (judgement, number) in judgements.into_iter().zip(1..) {
        match judgement {
            Judgement::Reached(actions) => action_count += actions,
            Judgement::NotReached(why) if has_several_goals => {
                return Judgement::NotReached(format!("goal {number}: {why}"));
            }
            failure => return failure,
        }
    }
    Judgement::Reached(action_count)
}

pub(in crate::session) fn task_at(play: &Play, goal: usize) -> Task<'_> {
    task(&play.statements, goal).expect("this is the index of a goal")
}

/// A task's model solution, as a student would hand it in.
pub(in crate::session) fn model_steps(play: &Play, goal: usize) -> Vec<Statement> {
    let step = |statement: &Statement| match &statement.what {
        Instruction::Solve(step) => Some(Statement { what: (**step).clone(), ..*statement }),
        _ => None,
    };
    play.statements[task_at(play, goal).solution].iter().filter_map(step).collect()
}

/// The statements that lead from the end of one task to the next goal. Texts and expectations are left out, because they
/// describe the model solution.
pub(in crate::session) fn steps_between(
    play: &Play,
    previous: usize,
    goal: usize,
) -> impl Iterator<Item = &Statement> {
    use Instruction::{Act, Back, BackTo, Mark, Until};
    play.statements[task_at(play, previous).solution.end..goal].iter().filter(|statement| {
        let instruction = statement.what.under(play.setup.rules);
        matches!(instruction, Some(Act { .. } | Until { .. } | Mark(_) | Back(_) | BackTo(_)))
    })
}

fn mark_index(hand_in: &Play) -> Option<usize> {
    hand_in.statements.iter().position(|statement| is_mark(statement, HAND_IN))
}

fn is_mark(statement: &Statement, name: &str) -> bool {
    matches!(&statement.what, Instruction::Mark(mark) if &**mark == name)
}

/// Whether a statement counts as a step of a hand-in. Notes, marks, expectations and the like are ignored.
fn is_step(statement: &Statement) -> bool {
    !matches!(
        statement.what,
        Instruction::Note(_)
            | Instruction::Chapter(..)
            | Instruction::Be(_)
            | Instruction::Mark(_)
            | Instruction::Expect(_)
            | Instruction::Only(..)
    )
}

/// Whether `action` could be one step of an allowed `flush` or `settle`. A hand-in has such steps if the student went
/// back to the middle of one of those statements.
fn is_part_of_allowed_action(task: &Task<'_>, action: &Action) -> bool {
    match action {
        Action::Message(_, _, MessageAction::Deliver) => {
            task.allows("flush") > 0 || task.allows("settle") > 0
        }
        Action::Node(_, NodeAction::Heartbeat) => task.allows("settle") > 0,
        _ => false,
    }
}

pub(crate) fn is_hand_in(play: &Play) -> bool {
    mark_index(play).is_some() && goals(&play.statements).next().is_none()
}

/// Whether the hand-in `old` has a better [`Achievement`] than `new` for any goal. Returns `None` unless both are
/// unedited, by the same student, and for the exercise in `play`.
pub(crate) fn has_better_answer(play: &Play, old: &str, new: &str) -> Option<bool> {
    let exercise = Exercise::of(play.clone()).ok()?;
    let fingerprints =
        (1..=exercise.goals.len()).map(|count| fingerprint(play, &exercise.goals[..count]));
    let checksum_contexts: Vec<_> =
        fingerprints.chain([text_without_title(&play.setup, &play.statements)]).collect();
    let parse_if_unedited = |text: &str| {
        let is_unedited = checksum_contexts.iter().any(|context| checksum::matches(text, context));
        if is_unedited { parse_bytes(text.as_bytes()).ok() } else { None }
    };
    let old = parse_if_unedited(old)?;
    let new = parse_if_unedited(new)?;
    if old.title.is_none() || old.title != new.title {
        return None;
    }
    let old = exercise.achievements(&old);
    let mut new = exercise.achievements(&new);
    new.resize_with(old.len(), || Achievement::Unsolved);
    Some(old.iter().zip(&new).any(|(old, new)| old > new))
}
