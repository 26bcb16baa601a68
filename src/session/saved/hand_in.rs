//! Chooses which of a student's attempts to hand in, and writes the hand-in. [`crate::session::course::grading`]
//! describes its parts.

use super::saving::instructions_since;
use crate::raft::text::checksum;
use crate::session::course::grading::origin::{ABOUT_PREFIX, fingerprint};
use crate::session::course::grading::{
    Achievement, Exercise, HAND_IN, IMPOSSIBLE, Judgement, NEXT_PART, model_steps, steps_between,
    task_at,
};
use crate::session::parts::journal::session_line::{savable, saved_statement};
use crate::session::parts::student::{Solution, TaskSteps};
use crate::session::simulation::Simulation;
use crate::sim::play::lesson::goals;
use crate::sim::play::print::{header_text, statement_text};
use crate::sim::play::statement::{Instruction, TEXT_BYTES_MAX};
use crate::sim::play::{Play, parse_bytes};
use std::cmp::Reverse;
use std::fmt::Write;

/// What a student is told about a hand-in.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Standing {
    /// It reaches this many of the exercise's goals, but not all.
    Unfinished { reached: usize, goals: usize },
    /// It reaches all goals.
    Reached { actions: usize, goals: usize },
    /// It has a claim that a goal is impossible. It is not graded, because that would tell whether the claim is right.
    Claim,
    /// It has a solution that `grade` will not accept.
    Rejected(Judgement),
}

/// The student's answer to one goal.
#[derive(Clone, Copy)]
struct Answer {
    goal: usize,
    steps: Option<TaskSteps>,
    claims_impossible: bool,
}

impl Answer {
    fn is_given(&self) -> bool {
        self.claims_impossible || self.steps.is_some_and(|steps| steps.is_solved)
    }
}

pub(crate) fn has_solved_task(simulation: &Simulation) -> bool {
    simulation.student().solutions(simulation.history()).next().is_some()
}

/// Writes the attempt that answers the most goals and passes grading, or else the first that fails. On a tie, the current
/// attempt comes first, and then the newest. Returns `None` if there is none, or if the text is too long for a play.
pub fn best_hand_in(simulation: &Simulation, student: Option<&str>) -> Option<(String, Standing)> {
    let (open, _) = simulation.play()?;
    let attempt = simulation.attempt();
    let mut candidates = Vec::new();
    if let Some(attempt) = &attempt {
        let claimed_goal = attempt.claims_impossible().then_some(attempt.goal());
        candidates.push(answers(simulation, &open.play, &attempt.steps_so_far(), claimed_goal));
    }
    candidates.extend(
        simulation
            .student()
            .solutions(simulation.history())
            .map(|it| answers(simulation, &open.play, &it, None)),
    );
    candidates.sort_by_key(|answers| Reverse(given_count(answers)));
    let exercise = Exercise::of(open.play.clone());
    let mut first_failure = None;
    for answers in candidates {
        // A solution that is not accepted is still worth more than an unsolved attempt.
        if given_count(&answers) == 0 && first_failure.is_some() {
            break;
        }
        let Some(text) = hand_in_text(simulation, &answers, student) else { continue };
        match standing(&exercise, &answers, &text) {
            rejected @ Standing::Rejected(_) => first_failure.get_or_insert((text, rejected)),
            standing => return Some((text, standing)),
        };
    }
    first_failure
}

fn given_count(answers: &[Answer]) -> usize {
    answers.iter().filter(|answer| answer.is_given()).count()
}

/// The answers of a hand-in that has this solution. Tasks with a model solution do not depend on each other, so for those
/// it takes the student's newest success.
fn answers(
    simulation: &Simulation,
    play: &Play,
    solution: &Solution,
    claimed_goal: Option<usize>,
) -> Vec<Answer> {
    let has_model = |goal| !task_at(play, goal).solution.is_empty();
    let answer = |goal| {
        let own = solution.earlier.iter().copied().chain([solution.last]);
        let others = simulation
            .student()
            .solutions(simulation.history())
            .map(|it| it.last)
            .filter(|_| has_model(goal));
        Answer {
            goal,
            steps: own.chain(others).find(|steps| steps.goal == goal),
            claims_impossible: claimed_goal == Some(goal)
                || simulation.student().has_claimed_rightly(goal),
        }
    };
    let mut answers: Vec<_> = goals(&play.statements).map(answer).collect();
    // A hand-out is homework, so all its goals count. In any other play, the student may stop after each.
    while let [_, .., last] = &answers[..]
        && !last.is_given()
        && has_model(last.goal)
    {
        answers.pop();
    }
    answers
}

fn standing(exercise: &Result<Exercise, String>, answers: &[Answer], text: &str) -> Standing {
    let unreadable = |why| Standing::Rejected(Judgement::Unreadable(why));
    let (exercise, hand_in) = match (exercise, parse_bytes(text.as_bytes())) {
        (_, Ok(_)) if answers.iter().any(|answer| answer.claims_impossible) => {
            return Standing::Claim;
        }
        (Ok(exercise), Ok(hand_in)) => (exercise, hand_in),
        (Err(reason), _) => return unreadable(reason.clone()),
        (_, Err(error)) => return unreadable(error.fault.to_string()),
    };
    let (mut reached, mut actions) = (0, 0);
    for (answer, achievement) in answers.iter().zip(exercise.achievements(&hand_in)) {
        if let Achievement::Solved(Reverse(count)) = achievement {
            reached += 1;
            actions += count;
        } else if answer.is_given() {
            return Standing::Rejected(exercise.grade(&hand_in).outcome);
        }
    }
    match exercise.goals.len() {
        goals if reached == goals => Standing::Reached { actions, goals },
        goals => Standing::Unfinished { reached, goals },
    }
}

/// Writes the exercise's start, and then a part for each answer. Returns `None` if that exceeds a play's size limit.
fn hand_in_text(
    simulation: &Simulation,
    answers: &[Answer],
    student: Option<&str>,
) -> Option<String> {
    let (open, _) = simulation.play()?;
    let play = &open.play;
    let title = play.title.as_deref().unwrap_or(&open.name);
    let goals: Vec<_> = answers.iter().map(|answer| answer.goal).collect();
    let fingerprint = fingerprint(play, &goals);
    let mut lines: Vec<_> = play.statements[..goals[0]].iter().map(statement_text).collect();
    lines.push(format!("\nnote \"{fingerprint}\""));
    for (number, answer) in answers.iter().enumerate() {
        if let Some(&previous) = goals[..number].last() {
            lines.push(format!("\nnote \"{NEXT_PART}\""));
            let model = model_steps(play, previous);
            if !model.is_empty() {
                lines.push(format!("back {HAND_IN}"));
            }
            if !model.is_empty() || answer.steps.is_some() {
                let way = model.iter().chain(steps_between(play, previous, answer.goal));
                lines.extend(way.map(statement_text));
            }
        }
        lines.push(format!("mark {HAND_IN}"));
        if let Some(steps) = answer.steps {
            lines.extend(step_texts(simulation, steps)?);
        }
        if answer.claims_impossible {
            lines.push(format!("mark {IMPOSSIBLE}"));
        }
    }
    let mut text = format!("# {}\n", checksum::BLANK);
    text += &header_text(student, Some(&format!("{ABOUT_PREFIX}{title}")), &play.setup);
    let _ = writeln!(text, "{}", lines.join("\n"));
    (text.len() <= TEXT_BYTES_MAX).then(|| checksum::fill_in(&text, &fingerprint))
}

fn step_texts(simulation: &Simulation, steps: TaskSteps) -> Option<Vec<String>> {
    let mut at_end = simulation.clone();
    at_end.go_to(steps.end).ok()?;
    let with_notes = false;
    let instructions = instructions_since(&at_end, steps.start, with_notes).ok()?;
    // A student's own mark with one of these names would change what the hand-in means.
    let reserved = [HAND_IN, IMPOSSIBLE].map(|name| Instruction::Mark(name.into()));
    let own = instructions.into_iter().filter_map(savable).filter(|it| !reserved.contains(it));
    // The goal itself is saved as `reset counters`, which is not one of the student's steps.
    let own = own.skip_while(|step| *step == Instruction::ResetCounters);
    Some(own.map(|step| saved_statement(&step)).collect())
}
