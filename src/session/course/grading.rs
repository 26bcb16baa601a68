//! Grades hand-ins (students' submissions) by replaying their steps in the teacher's exercise.
//!
//! A hand-in is a play. Only its title, which names the student, and the steps below `mark hand-in` are used. The steps
//! replace the model solution, so a hand-in cannot change the exercise's start, limits or goal. As an exception, a
//! built-in lesson or challenge runs with the hand-in's `pipeline` setting. A claim that the task is impossible is
//! accepted only if the hand-in was made for this exercise; see the `origin` module.

mod origin;

use super::pipelined;
use crate::raft::node::event::words;
use crate::raft::text::checksum;
use crate::session::saved::saving::{instructions_since, savable, saved_statement};
use crate::session::simulation::Simulation;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{MessageAction, NodeAction};
use crate::sim::play::lesson::{Task, task};
use crate::sim::play::names::Name;
use crate::sim::play::print::{header_text, statement_text};
use crate::sim::play::runner::{NoObserver, Observer, Verdict, run_play, run_play_quoting};
use crate::sim::play::statement::{Instruction, SourcePosition, Statement, TEXT_BYTES_MAX};
use crate::sim::play::{Play, parse_bytes};
use origin::{ABOUT_PREFIX, Origin, fingerprint, text_without_title};
use std::cmp::{Ordering, Reverse};
use std::fmt;

/// The mark before the student's own steps.
const HAND_IN: &str = "hand-in";
/// The mark with which a student claims that the goal cannot be reached.
const IMPOSSIBLE: &str = "impossible";
/// The budget of work for one hand-in, in server ticks and deliveries.
const BUDGET: u64 = 1_000_000;

/// A play up to the end of its first task.
pub struct Exercise {
    play: Play,
    /// The index of the goal among the statements.
    goal: usize,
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

/// Ranks hand-ins, from worst to best.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Achievement {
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
        let pipelined = pipelined::version_of(&play).map(Self::up_to_first_task).transpose()?;
        Ok(Self { pipelined: pipelined.map(Box::new), ..Self::up_to_first_task(play)? })
    }

    fn up_to_first_task(mut play: Play) -> Result<Self, String> {
        let is_goal = |statement: &Statement| statement.what.is_goal();
        let goal = play.statements.iter().position(is_goal);
        let goal = goal.ok_or("this play has no `goal`, so there is nothing to grade")?;
        let end = task(&play.statements, goal).map_or(goal + 1, |task| task.solution.end);
        play.statements.truncate(end);
        let start = Play { statements: play.statements[..=goal].to_vec(), ..play.clone() };
        let (_, verdict) = run_play_quoting(&start, BUDGET, &mut NoObserver);
        match verdict {
            Verdict::Held => Ok(Self { play, goal, pipelined: None }),
            Verdict::Failed { place, failure } => {
                Err(format!("the exercise fails before its goal, at {place}: {failure}"))
            }
            Verdict::OverBudget { place, .. } => {
                Err(format!("the exercise takes too long before its goal, at {place}"))
            }
        }
    }

    /// Grades the model solution like a hand-in, and returns why it fails. Returns `None` if it passes or is absent.
    pub fn objection_to_solution(&self) -> Option<String> {
        let task = task(&self.play.statements, self.goal).filter(|task| !task.needs_break)?;
        let mut steps = Vec::new();
        for statement in &self.play.statements[task.solution] {
            if let Instruction::Solve(instruction) = &statement.what {
                steps.push(Statement { place: statement.place, what: (**instruction).clone() });
            }
        }
        steps.retain(is_step);
        match self.replay(&steps.iter().collect::<Vec<_>>()) {
            Judgement::NotAllowed(step) => Some(format!("the task does not allow `{step}`")),
            Judgement::NotReached(why) if !steps.is_empty() => Some(why),
            _ => None,
        }
    }

    pub fn grade(&self, hand_in: &Play) -> Grade {
        self.grade_with_remark(hand_in, "").0
    }

    /// Grades a hand-in that was parsed from `text`. If the hand-in was made for another exercise, also returns a
    /// remark that names that exercise. A failing grade repeats the remark in its reason.
    pub fn grade_with_remark(&self, hand_in: &Play, text: &str) -> (Grade, Option<String>) {
        if let Some(pipelined) = &self.pipelined
            && hand_in.setup.rules.is_pipelining()
        {
            return pipelined.grade_with_remark(hand_in, text);
        }
        let student = hand_in.title.clone();
        let statements = &hand_in.statements;
        let Some(mark_index) = statements.iter().position(|statement| is_mark(statement, HAND_IN))
        else {
            let why = "it has no line `mark hand-in`: save it with W during the task";
            let outcome = Judgement::Unreadable(why.to_owned());
            return (Grade { student, outcome, steps: Vec::new() }, None);
        };
        let after_mark = &statements[mark_index + 1..];
        let steps: Vec<_> = after_mark.iter().filter(|statement| is_step(statement)).collect();
        let claims_impossible = after_mark.iter().any(|statement| is_mark(statement, IMPOSSIBLE));
        let (origin, remark) = self.origin(hand_in, mark_index, text);
        let mut outcome = self.judge(&steps, claims_impossible, origin);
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
            (Judgement::NotReached(why), None) if !self.begins_like(hand_in, mark_index) => {
                why.push_str("; the file does not begin like the exercise");
            }
            _ => {}
        }
        (Grade { student, outcome, steps: steps.into_iter().map(statement_text).collect() }, remark)
    }

    fn achievement(&self, hand_in: &Play) -> Achievement {
        if hand_in.statements.iter().any(|statement| is_mark(statement, IMPOSSIBLE)) {
            return Achievement::ClaimsImpossible;
        }
        match self.grade(hand_in).outcome {
            Judgement::Reached(actions) => Achievement::Solved(Reverse(actions)),
            _ => Achievement::Unsolved,
        }
    }

    fn judge(&self, steps: &[&Statement], claims_impossible: bool, origin: Origin) -> Judgement {
        // A goal that needs a rule switched off is impossible, and the right answer is to say so.
        let is_impossible =
            task(&self.play.statements, self.goal).is_some_and(|task| task.needs_break);
        if claims_impossible && is_impossible && origin == Origin::ThisExercise {
            return Judgement::Reached(0);
        }
        let why = match self.replay(steps) {
            // An impossible task can still be solved if it allows `break`.
            reached @ Judgement::Reached(_) => return reached,
            _ if claims_impossible && (is_impossible || steps.is_empty()) => {
                "says that it cannot be done"
            }
            _ if is_impossible => "the task is impossible; press 0 in the task to say so",
            judgement => return judgement,
        };
        Judgement::NotReached(why.to_owned())
    }

    /// Checks that the steps are allowed, and runs them in place of the model solution.
    fn replay(&self, steps: &[&Statement]) -> Judgement {
        let Some(task) = task(&self.play.statements, self.goal) else {
            return Judgement::NotReached(String::new());
        };
        let mut earlier_actions = Vec::new();
        for step in steps {
            let is_allowed = match &step.what {
                Instruction::Act { action, name } => {
                    let refusal = task.refuses(&earlier_actions, action, self.play.setup.nodes);
                    earlier_actions.push(action.clone());
                    let fits_task = refusal.is_none() || is_part_of_allowed_action(&task, action);
                    fits_task && !self.uses_name(name.as_ref())
                }
                Instruction::Until { .. } => true,
                _ => false,
            };
            if !is_allowed {
                return Judgement::NotAllowed(statement_text(step));
            }
        }
        if steps.is_empty() {
            return Judgement::NotReached("nothing was done".to_owned());
        }
        let mut play = self.play.clone();
        play.statements.truncate(task.solution.start);
        play.statements.extend(steps.iter().map(|step| Statement {
            place: step.place,
            what: Instruction::Solve(Box::new(step.what.clone())),
        }));
        let mut watch = GoalWatch::default();
        let (run, verdict) = run_play(&play, BUDGET, &mut watch);
        if let Some(statements_begun) = watch.reached {
            let steps_taken = &steps[..statements_begun - task.solution.start];
            let actions = steps_taken.iter().filter_map(|step| step.what.action());
            return Judgement::Reached(actions.filter(|action| !action.passes_time()).count());
        }
        Judgement::NotReached(match (verdict, run.evaluate(task.condition)) {
            (Verdict::OverBudget { .. }, _) => "it takes too long".to_owned(),
            (_, Err(unmet)) => unmet.in_task(run.view()),
            (verdict, Ok(())) => format!("{verdict:?}"),
        })
    }

    /// Whether the exercise gives a request this name, which a hand-in must then not reuse.
    fn uses_name(&self, name: Option<&Name>) -> bool {
        let before_goal = &self.play.statements[..self.goal];
        name.is_some() && before_goal.iter().any(|statement| statement.what.name() == name)
    }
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
    let statements = &play.statements;
    statements.iter().any(|statement| is_mark(statement, HAND_IN))
        && !statements.iter().any(|statement| statement.what.is_goal())
}

/// Compares two hand-ins by [`Achievement`]. Returns `None` unless both are unedited, by the same student, and for the
/// exercise in `play`.
pub(crate) fn compare_hand_ins(play: &Play, first: &str, second: &str) -> Option<Ordering> {
    let exercise = Exercise::of(play.clone()).ok()?;
    let checksum_contexts =
        [fingerprint(play, exercise.goal), text_without_title(&play.setup, &play.statements)];
    let parse_if_unedited = |text: &str| {
        let is_unedited = checksum_contexts.iter().any(|context| checksum::matches(text, context));
        if is_unedited { parse_bytes(text.as_bytes()).ok() } else { None }
    };
    let first = parse_if_unedited(first)?;
    let second = parse_if_unedited(second)?;
    if first.title.is_none() || first.title != second.title {
        return None;
    }
    Some(exercise.achievement(&first).cmp(&exercise.achievement(&second)))
}

/// Chooses the attempt to hand in, and returns its [`hand_in_text`] and grade. Prefers the newest solved attempt that
/// passes grading, then the newest solved attempt, then the current attempt, which gets no grade.
pub(crate) fn best_hand_in(
    simulation: &Simulation,
    student: Option<&str>,
) -> Option<(String, Option<Judgement>)> {
    let (open, _) = simulation.play()?;
    let attempt = simulation.attempt()?;
    let current_text = hand_in_text(simulation, student);
    if attempt.claims_impossible() {
        return Some((current_text?, None));
    }
    let exercise = Exercise::of(open.play.clone());
    let solved_texts =
        simulation.solved_attempts().filter_map(|solved| hand_in_text(&solved, student));
    let mut first_failure = None;
    for text in current_text.clone().filter(|_| attempt.is_done()).into_iter().chain(solved_texts) {
        let judgement = match (&exercise, parse_bytes(text.as_bytes())) {
            (Ok(exercise), Ok(hand_in)) => exercise.grade(&hand_in).outcome,
            (Err(reason), _) => Judgement::Unreadable(reason.clone()),
            (_, Err(error)) => Judgement::Unreadable(error.fault.to_string()),
        };
        if matches!(judgement, Judgement::Reached(_)) {
            return Some((text, Some(judgement)));
        }
        first_failure.get_or_insert((text, Some(judgement)));
    }
    first_failure.or(current_text.map(|text| (text, None)))
}

/// Writes the current attempt as a hand-in: the exercise's start, then the student's steps. Returns `None` outside a
/// task, or if the text exceeds a play's size limit.
pub(crate) fn hand_in_text(simulation: &Simulation, student: Option<&str>) -> Option<String> {
    let (open, _) = simulation.play()?;
    let attempt = simulation.attempt()?;
    let title = open.play.title.as_deref().unwrap_or(&open.name);
    let fingerprint = fingerprint(&open.play, attempt.goal());
    let mut text = format!("# {}\n", checksum::BLANK);
    text += &header_text(student, Some(&format!("{ABOUT_PREFIX}{title}")), &open.play.setup);
    let before = open.play.statements[..attempt.goal()].iter().map(statement_text);
    for line in before.chain([format!("\nnote \"{fingerprint}\"\nmark {HAND_IN}")]) {
        text += &line;
        text.push('\n');
    }
    let with_notes = false;
    let instructions = instructions_since(simulation, attempt.start().steps, with_notes).ok()?;
    // A mark that the student has named `impossible` would count as a claim.
    let is_claim = |step: &Instruction| *step == Instruction::Mark(IMPOSSIBLE.into());
    let steps = instructions.into_iter().filter_map(savable).filter(|step| !is_claim(step));
    // The goal itself is saved as `reset counters`, which is not one of the student's steps.
    for step in steps.skip_while(|step| *step == Instruction::ResetCounters) {
        text += &saved_statement(&step);
        text.push('\n');
    }
    if attempt.claims_impossible() {
        text.extend(["mark ", IMPOSSIBLE, "\n"]);
    }
    (text.len() <= TEXT_BYTES_MAX).then(|| checksum::fill_in(&text, &fingerprint))
}
