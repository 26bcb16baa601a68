//! Tells which exercise a hand-in is for.
//!
//! A hand-in repeats its exercise's title and start (the setup and the steps before the goal), but not the goal or its
//! limits. So it also has a note with the task's [`fingerprint`]. Hand-ins from versions up to 0.1.9 have no
//! fingerprint, and are recognised by their checksum, title and start.

use super::{Exercise, is_step, steps_between, task_at};
use crate::raft::node::Behaviour;
use crate::raft::text::checksum;
use crate::sim::cluster::Setup;
use crate::sim::play::Play;
use crate::sim::play::print::{condition_text, header_text, statement_text, with_raw_characters};
use crate::sim::play::statement::{Instruction, Statement};

/// The start of a hand-in's `about`, before the title of its exercise.
pub(in crate::session) const ABOUT_PREFIX: &str = "Handed in for ";
/// The prefix of the fingerprint, which is a `note` above `mark hand-in`. With any other kind of statement there,
/// earlier releases would report that the hand-in does not begin like the exercise.
const FINGERPRINT_PREFIX: &str = "The student's steps follow, for task ";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    ThisExercise,
    /// Only the title or only the start matches. The teacher may have edited this exercise, or it may be a similar one.
    Uncertain,
    /// The title matches, but the start, the goal or the limits differ.
    OtherVersion,
    OtherExercise,
}

impl Exercise {
    /// Identifies the exercise that a hand-in was made for. If that is another exercise, also returns a remark that
    /// names it. `mark_index` is the index of the statement `mark hand-in`, and `part_count` the number of goals that
    /// the hand-in covers.
    pub(super) fn origin(
        &self,
        hand_in: &Play,
        mark_index: usize,
        part_count: usize,
        text: &str,
    ) -> (Origin, Option<String>) {
        let title = hand_in.about.as_deref().and_then(|about| about.strip_prefix(ABOUT_PREFIX));
        let has_other_title = title.is_some() && title != self.play.title.as_deref();
        let last_text = hand_in.statements[..mark_index].last().and_then(|last| last.what.words());
        let origin = match last_text {
            Some(note) if note.starts_with(FINGERPRINT_PREFIX) => {
                if **note == fingerprint(&self.play, &self.goals[..part_count]) {
                    Origin::ThisExercise
                } else if has_other_title {
                    Origin::OtherExercise
                } else {
                    Origin::OtherVersion
                }
            }
            // A file that was written by hand does not say what it is for.
            _ if hand_in.about.is_none() => Origin::ThisExercise,
            _ if checksum::matches(text, &self.hand_out_text()) => Origin::ThisExercise,
            _ => {
                // If the exercise has no title, the hand-in has the exercise's file name instead, which proves nothing.
                let is_renamed = has_other_title && self.play.title.is_some();
                match (is_renamed, self.begins_like(hand_in, mark_index)) {
                    (false, true) => Origin::ThisExercise,
                    (true, false) => Origin::OtherExercise,
                    _ => Origin::Uncertain,
                }
            }
        };
        let exercise = match (origin, title) {
            (Origin::ThisExercise, _) => None,
            (_, Some(title)) if has_other_title => Some(format!("\"{title}\"")),
            (Origin::Uncertain, _) => None,
            (_, Some(title)) => Some(format!("another version of \"{title}\"")),
            (_, None) => Some("another exercise".to_owned()),
        };
        (origin, exercise.map(|exercise| format!("it was handed in for {exercise}")))
    }

    /// Whether the hand-in has the same setup and opening steps as the exercise.
    pub(super) fn begins_like(&self, hand_in: &Play, mark_index: usize) -> bool {
        start_text(hand_in, mark_index) == start_text(&self.play, self.goals[0])
    }

    fn hand_out_text(&self) -> String {
        let statements = self.play.statements.iter();
        let is_handed_out = |next: &&Statement| !matches!(next.what, Instruction::Solve(_));
        text_without_title(&self.play.setup, statements.take_while(is_handed_out))
    }
}

/// The text of a note that identifies the first tasks of a play. It has a hash of all that affects grades: their starts,
/// goals and limits.
pub(in crate::session) fn fingerprint(play: &Play, goals: &[usize]) -> String {
    let mut lines = vec![start_text(play, goals[0])];
    for (number, &goal) in goals.iter().enumerate() {
        if let Some(&previous) = goals[..number].last() {
            lines.extend(steps_between(play, previous, goal).map(statement_text));
        }
        let task = task_at(play, goal);
        let mut allowed = task.allowed;
        allowed.sort_by_key(|allowed| &allowed.beginning);
        lines.push(with_raw_characters(&condition_text(task.condition)));
        for entry in allowed {
            lines.push(format!("{} {}", entry.beginning, entry.times.unwrap_or(u64::MAX)));
        }
    }
    format!("{FINGERPRINT_PREFIX}{:08x}.", crc32fast::hash(lines.join("\n").as_bytes()))
}

/// Prints the setup and the steps before index `end`. Omits prose and expectations, which the teacher may have
/// reworded.
fn start_text(play: &Play, end: usize) -> String {
    // The student's session may be from an earlier release.
    let rules = play.setup.rules.with_behaviour(Behaviour::LATEST);
    let statements = play.statements[..end].iter();
    let steps = statements.filter(|next| is_step(next) && next.what.words().is_none());
    text_without_title(&Setup { rules, ..play.setup.clone() }, steps)
}

/// Prints a setup and statements. Keep this format: the fingerprints and checksums of hand-ins cover it.
pub(super) fn text_without_title<'a>(
    setup: &Setup,
    statements: impl IntoIterator<Item = &'a Statement>,
) -> String {
    let statements: Vec<_> = statements.into_iter().map(statement_text).collect();
    with_raw_characters(&(header_text(None, None, setup) + &statements.join("\n")))
}
