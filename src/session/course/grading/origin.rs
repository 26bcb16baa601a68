//! Tells which exercise a hand-in is for.
//!
//! A hand-in repeats its exercise's title and start, but not the goal or its limits. So it has a note with the
//! [`fingerprint`] of its task. Hand-ins up to version 0.1.9 lack that, and are recognised by their checksum, title and start.

use super::{Exercise, is_step};
use crate::raft::node::Behaviour;
use crate::raft::text::checksum;
use crate::sim::cluster::Setup;
use crate::sim::play::Play;
use crate::sim::play::lesson::task;
use crate::sim::play::print::{condition_text, header_text, statement_text};
use crate::sim::play::statement::{Instruction, Statement};

/// The start of a hand-in's `about`, before the title of its exercise.
pub(super) const ABOUT_PREFIX: &str = "Handed in for ";
/// The start of the note above `mark hand-in`. It is a note, because earlier releases treat any other statement there as a
/// changed start.
const FINGERPRINT_PREFIX: &str = "The student's steps follow, for task ";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    ThisExercise,
    /// The teacher may have edited or retitled this exercise, or there may be another with the same title or start.
    Uncertain,
    /// It has this title, but another start, goal or limits.
    OtherVersion,
    OtherExercise,
}

impl Exercise {
    /// The origin of a hand-in whose steps begin after `mark_index`, and a remark that names it if it is not this exercise.
    pub(super) fn origin(
        &self,
        hand_in: &Play,
        mark_index: usize,
        text: &str,
    ) -> (Origin, Option<String>) {
        let title = hand_in.about.as_deref().and_then(|about| about.strip_prefix(ABOUT_PREFIX));
        let has_other_title = title.is_some() && title != self.play.title.as_deref();
        let last_text = hand_in.statements[..mark_index].last().and_then(|last| last.what.words());
        let origin = match last_text {
            Some(note) if note.starts_with(FINGERPRINT_PREFIX) => {
                if **note == fingerprint(&self.play, self.goal) {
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
                // For an exercise without a title, the hand-in has the name of the student's copy.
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

    /// Whether the file has the exercise's start. If not, somebody has changed one of them.
    pub(super) fn begins_like(&self, hand_in: &Play, mark_index: usize) -> bool {
        start_text(hand_in, mark_index) == start_text(&self.play, self.goal)
    }

    fn hand_out_text(&self) -> String {
        let statements = self.play.statements.iter();
        let is_handed_out = |next: &&Statement| !matches!(next.what, Instruction::Solve(_));
        text_without_title(&self.play.setup, statements.take_while(is_handed_out))
    }
}

/// A note that identifies a task by what decides its grades: its start, its goal and its limits.
pub(super) fn fingerprint(play: &Play, goal: usize) -> String {
    let mut lines = vec![start_text(play, goal)];
    if let Some(task) = task(&play.statements, goal) {
        let mut allowed = task.allowed;
        allowed.sort_by_key(|allowed| &allowed.beginning);
        lines.push(condition_text(task.condition));
        for entry in allowed {
            lines.push(format!("{} {}", entry.beginning, entry.times.unwrap_or(u64::MAX)));
        }
    }
    format!("{FINGERPRINT_PREFIX}{:08x}.", crc32fast::hash(lines.join("\n").as_bytes()))
}

/// The setup and the steps before index `end`. Texts and expectations may have been reworded since the student got them.
fn start_text(play: &Play, end: usize) -> String {
    // The student's session may be from an earlier release.
    let rules = play.setup.rules.with_behaviour(Behaviour::LATEST);
    let statements = play.statements[..end].iter();
    let steps = statements.filter(|next| is_step(next) && next.what.words().is_none());
    text_without_title(&Setup { rules, ..play.setup.clone() }, steps)
}

/// The setup and statements as text. The checksum of a hand-in from version 0.1.9 covers this text of its exercise.
pub(super) fn text_without_title<'a>(
    setup: &Setup,
    statements: impl IntoIterator<Item = &'a Statement>,
) -> String {
    let statements: Vec<_> = statements.into_iter().map(statement_text).collect();
    header_text(None, None, setup) + &statements.join("\n")
}
