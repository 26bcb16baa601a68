//! Collects and adds up a student's [`super::results`] in practice problems.

use super::progress::CourseProgress;
use super::results::{FirstTry, ProblemResult};
use crate::sim::play::Play;
use crate::sim::play::print::statement_text;

/// A kind of question, and the lessons that explain it.
pub(crate) struct Topic {
    pub(crate) name: &'static str,
    pub(crate) lessons: &'static [&'static str],
}

/// The kinds of question, in the order in which a problem asks them. Saved results rely on this order, so a new kind
/// must come last.
const TOPICS: &[Topic] = &[
    Topic { name: "votes", lessons: &["lessons/who-may-win"] },
    Topic { name: "one AppendEntries", lessons: &["lessons/log-conflict-repair"] },
    Topic { name: "log repair", lessons: &["lessons/figure-7"] },
    Topic { name: "commitIndex", lessons: &["lessons/when-is-a-write-done", "lessons/figure-8"] },
    Topic { name: "whether an entry is safe", lessons: &["lessons/figure-8"] },
    Topic { name: "which logs can occur", lessons: &["lessons/log-conflict-repair"] },
];

#[derive(Clone, Copy, Default)]
pub(crate) struct Score {
    pub(crate) right: usize,
    pub(crate) wrong: usize,
}

impl Score {
    pub(crate) fn of<'a>(tries: impl IntoIterator<Item = &'a FirstTry>) -> Self {
        let mut score = Self::default();
        for first_try in tries {
            match first_try {
                FirstTry::Right(_) => score.right += 1,
                FirstTry::Wrong(_) => score.wrong += 1,
                FirstTry::Pending | FirstTry::Skipped => {}
            }
        }
        score
    }

    pub(crate) fn answered(self) -> usize {
        self.right + self.wrong
    }
}

impl ProblemResult {
    fn is_for_same_text(&self, other: &Self) -> bool {
        self.problem == other.problem && self.checksum == other.checksum
    }

    fn is_finished(&self) -> bool {
        self.texts.told >= self.texts.all
    }
}

impl CourseProgress {
    /// Merges a result into the problem's record. A try that is already recorded stays as it is.
    pub(crate) fn record_result(&mut self, result: &ProblemResult) {
        let Some(index) = self.problems.iter().position(|it| it.is_for_same_text(result)) else {
            self.problems.push(result.clone());
            return;
        };
        // The saved line may have been cut short, even within its number of texts.
        let saved = &mut self.problems[index];
        saved.texts.all = result.texts.all;
        saved.tries.resize(saved.tries.len().max(result.tries.len()), FirstTry::Pending);
        // Looking at a finished problem again must not displace the unfinished one.
        if saved.is_finished() {
            return;
        }
        let mut saved = self.problems.remove(index);
        saved.texts.told = saved.texts.told.max(result.texts.told);
        for (saved_try, new_try) in saved.tries.iter_mut().zip(&result.tries) {
            if *saved_try == FirstTry::Pending {
                *saved_try = *new_try;
            }
        }
        self.problems.push(saved);
    }

    /// Whether the totals count other tries than these, from an earlier attempt at the same problem.
    pub(crate) fn has_other_tries(&self, result: &ProblemResult) -> bool {
        self.problems.iter().any(|it| it.is_for_same_text(result) && it.tries != result.tries)
    }

    /// The latest problem, if it is unfinished and this release has the same text for it. Finding that out means
    /// generating the problem, which is too slow to do for every frame.
    pub(crate) fn unfinished_problem(&self) -> Option<&ProblemResult> {
        let latest = self.problems.last().filter(|latest| !latest.is_finished())?;
        (checksum(&latest.problem.open().play) == latest.checksum).then_some(latest)
    }

    pub(crate) fn practice_score(&self) -> Score {
        Score::of(self.problems.iter().flat_map(|result| &result.tries))
    }

    /// The kind of question with the most wrong answers. In a tie, it is the one that was missed last.
    pub(crate) fn most_missed(&self) -> Option<(&'static Topic, Score)> {
        let missed = TOPICS.iter().enumerate().filter_map(|(index, topic)| {
            let tries = self.problems.iter().map(|result| result.tries.get(index));
            let last_miss = tries.clone().rposition(|it| matches!(it, Some(FirstTry::Wrong(_))))?;
            Some((topic, Score::of(tries.flatten()), last_miss))
        });
        // Within one problem, the first question wins a tie.
        let most = missed.rev().max_by_key(|(_, score, last_miss)| (score.wrong, *last_miss));
        most.map(|(topic, score, _)| (topic, score))
    }
}

/// Leaves out the header, whose title names the release even if the problem is the same.
pub(in crate::session) fn checksum(play: &Play) -> u32 {
    let statements: Vec<_> = play.statements.iter().map(statement_text).collect();
    crc32fast::hash(statements.join("\n").as_bytes())
}
