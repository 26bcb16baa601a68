//! Parses and formats a student's saved progress in the course, with one line per lesson.
//!
//! ```text
//! first-election 8/19 guesses=2,3 task=4
//! be-a-server 4/13 right=5/7
//! ```
//!
//! In the first lesson, the student read the first 8 of 19 texts, chose answers 2 and 3 (`-` would mean no guess), and solved the
//! task in 4 actions. In the second, 5 of 7 role-play answers were right. Unknown lines are preserved for other
//! versions of the program. Without saved progress, every lesson simply begins at its first text. The lessons are
//! in the order in which the student last worked on them. The lines of practice problems come last, and the module
//! `results` describes them.
//!
//! The window loads the progress at startup and updates it at each text; `tui::frontends::terminal::course` does the
//! I/O.

use super::results::ProblemResult;
use super::shipped::{CHALLENGES, LESSONS, ShippedPlay};

use crate::sim::play::statement::{Instruction, Play};
use std::fmt::Write;
use std::num::ParseIntError;
use std::time::Duration;

/// When a student returns after this long, wrongly answered questions are asked again.
pub const ASK_AGAIN_AFTER: Duration = Duration::from_secs(24 * 60 * 60);

/// The most questions that are asked again.
const REVIEW_MAX: usize = 5;

/// The lessons that are longer than in an earlier release. Each row has the lesson's short name, its earlier number of
/// texts, and the positions of the added texts in the current lesson, in ascending order.
const ADDED_TEXTS: &[(&str, usize, &[usize])] = &[
    ("what-a-log-is-for", 17, &[12]),
    ("first-election", 16, &[8, 12, 13]),
    ("when-is-a-write-done", 14, &[3, 4, 12, 13, 15]),
    ("crashes", 17, &[8]),
    ("log-conflict-repair", 16, &[6, 15, 16]),
    ("who-may-win", 15, &[8, 12]),
    ("figure-7", 13, &[12]),
    ("figure-8", 18, &[14]),
    ("reading", 12, &[8]),
    ("replacing-a-server", 13, &[8]),
];

/// The questions whose right choice has swapped places with a wrong one. The file numbers the choices as releases up to
/// 0.1.13 show them, so that all releases can share it. Each row has the lesson's short name, and three zero-based
/// positions: of the question, of its right choice in the file, and of that choice in the current lesson.
const SWAPPED_CHOICES: &[(&str, usize, usize, usize)] = &[
    ("nobody-wins", 1, 1, 0),
    ("a-leader-without-a-majority", 0, 1, 0),
    ("figure-7", 0, 1, 3),
    ("figure-8", 0, 2, 0),
    ("late-messages", 1, 1, 0),
    ("reading", 0, 1, 0),
    ("asking-first", 0, 1, 0),
    ("reading-without-the-log", 0, 1, 2),
    ("replacing-a-server", 0, 1, 0),
    ("replacing-a-server", 2, 1, 2),
    ("snapshots", 1, 1, 0),
    ("be-a-server", 0, 1, 0),
];

/// The reader's progress through a play: `told` out of `all` texts. The introduction does not count.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Texts {
    /// How many texts have been shown. At a text, this is its number, from 1.
    pub told: usize,
    /// How many texts the play has; at least 1.
    pub all: usize,
}

/// Progress in all lessons, challenges and practice problems.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct CourseProgress {
    lines: Vec<ProgressLine>,
    /// The problem that was worked on most recently comes last.
    pub(crate) problems: Vec<ProblemResult>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
enum ProgressLine {
    Lesson(&'static ShippedPlay, LessonProgress),
    /// A line that this version cannot parse. It is written back unchanged.
    Other(String),
}

/// Progress in one lesson or challenge.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LessonProgress {
    /// How many of the lesson's texts the student has read, from the first on and without a gap, out of how many.
    pub texts: Texts,
    /// The zero-based choice at each question, in the order of the questions.
    pub guesses: Vec<Option<usize>>,
    /// How many actions the student took to solve the task.
    pub task: Option<usize>,
    /// The role-play score: right answers and total answers.
    pub as_server: Option<(usize, usize)>,
}

/// A question to be asked once more, because the guess was wrong.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct OldQuestion {
    pub lesson: &'static ShippedPlay,
    /// The question's statement index. Running the statements before it recreates the cluster that it asks about.
    pub statement: usize,
}

impl CourseProgress {
    pub fn read(text: &str) -> Self {
        let mut course = Self::default();
        for line in text.lines() {
            if let Some((lesson, progress)) = parse_line(line) {
                course.lines.push(ProgressLine::Lesson(lesson, progress));
            } else if let Some(result) = ProblemResult::parse(line) {
                course.problems.push(result);
            } else {
                course.lines.push(ProgressLine::Other(line.to_owned()));
            }
        }
        course
    }

    pub fn text(&self) -> String {
        let mut text = String::new();
        for line in &self.lines {
            match line {
                ProgressLine::Lesson(lesson, progress) => text += &format_line(lesson, progress),
                ProgressLine::Other(line) => text += line,
            }
            text.push('\n');
        }
        for result in &self.problems {
            let _ = writeln!(text, "{result}");
        }
        text
    }

    /// The progress in the lesson or challenge of this name, such as `lessons/first-election`.
    pub fn of(&self, name: &str) -> Option<&LessonProgress> {
        self.lines.iter().rev().find_map(|line| match line {
            ProgressLine::Lesson(lesson, progress) if lesson.name == name => Some(progress),
            _ => None,
        })
    }

    /// Whether the student has read all of a lesson's texts before this one.
    #[cfg(feature = "tui")]
    pub(crate) fn has_read_up_to(&self, lesson: &ShippedPlay, text: Texts) -> bool {
        let before = renumbered(lesson, Texts { told: text.told.saturating_sub(1), ..text });
        before.told <= self.of(lesson.name).map_or(0, |saved| saved.texts.told)
    }

    /// Merges `progress` into the lesson's record. Texts that were read stay read, and a `None` keeps the earlier value.
    /// Ignores plays outside the course.
    pub fn note(&mut self, name: &str, mut progress: LessonProgress) {
        let Some(lesson) = course().find(|lesson| lesson.name == name) else {
            return;
        };
        // A saved session has its own copy of the lesson, which may be from an earlier release.
        progress.texts = renumbered(lesson, progress.texts);
        let was_finished = self.of(name).is_some_and(|saved| saved.texts.told == saved.texts.all);
        if let Some(saved) = self.of(name) {
            progress.task = progress.task.or(saved.task);
            progress.as_server = progress.as_server.or(saved.as_server);
            // The saved count may be from a release with more texts.
            let is_finished = progress.texts.told == progress.texts.all;
            if was_finished || (saved.texts.told > progress.texts.told && !is_finished) {
                progress.texts = saved.texts;
            }
            progress.guesses.resize(progress.guesses.len().max(saved.guesses.len()), None);
            for (guess, earlier_guess) in progress.guesses.iter_mut().zip(&saved.guesses) {
                *guess = guess.or(*earlier_guess);
            }
        }
        let is_this_lesson = |line: &ProgressLine| match line {
            ProgressLine::Lesson(lesson, _) => lesson.name == name,
            ProgressLine::Other(_) => false,
        };
        let line = ProgressLine::Lesson(lesson, progress);
        let Some(index) = self.lines.iter().rposition(is_this_lesson) else {
            self.lines.push(line);
            return;
        };
        self.lines[index] = line;
        // Looking at a finished lesson again must not displace the unfinished one.
        if !was_finished {
            let last = self.lines.iter().rposition(|line| matches!(line, ProgressLine::Lesson(..)));
            self.lines[index..=last.unwrap_or(index)].rotate_left(1);
        }
    }

    /// The lesson that the student worked on most recently. Challenges do not count.
    #[cfg(feature = "tui")]
    pub(crate) fn latest_lesson(&self) -> Option<&'static ShippedPlay> {
        self.lines.iter().rev().find_map(|line| match line {
            ProgressLine::Lesson(play, _) => LESSONS.iter().find(|it| it.name == play.name),
            ProgressLine::Other(_) => None,
        })
    }

    /// The first few wrongly answered questions, in course order. Reviewing them helps most a day later.
    pub fn once_more(&self) -> Vec<OldQuestion> {
        let mut missed = Vec::new();
        for lesson in course() {
            let Some(progress) = self.of(lesson.name) else { continue };
            // A lesson without guesses need not be parsed.
            if progress.guesses.iter().all(Option::is_none) {
                continue;
            }
            let play = lesson.built_in();
            let guessed_questions = questions(&play).into_iter().zip(&progress.guesses);
            for ((statement, right_answer), guess) in guessed_questions {
                if guess.is_some_and(|guess| guess != right_answer) {
                    missed.push(OldQuestion { lesson, statement });
                    if missed.len() == REVIEW_MAX {
                        return missed;
                    }
                }
            }
        }
        missed
    }
}

impl LessonProgress {
    /// Collects the progress in a play. `guess` maps a question's statement index to the student's choice.
    pub fn new(
        play: &Play,
        texts: Texts,
        guess: impl Fn(usize) -> Option<usize>,
        task: Option<usize>,
    ) -> Self {
        let guesses = questions(play).into_iter().map(|(index, _)| guess(index)).collect();
        Self { texts, guesses, task, as_server: None }
    }

    /// Converts guesses at the questions of `copy` to the order of the choices in the current lesson. A saved session
    /// has its own copy of the lesson, which may be from an earlier release.
    #[cfg(feature = "tui")]
    pub(crate) fn renumber_guesses(&mut self, lesson: &ShippedPlay, copy: &Play) {
        let right_in_copy: Vec<_> = questions(copy).into_iter().map(|(_, right)| right).collect();
        for &(name, question, saved, current) in SWAPPED_CHOICES {
            if name == short_name(lesson) && right_in_copy.get(question) == Some(&saved) {
                self.swap_choices(question, saved, current);
            }
        }
    }

    /// Converts the guesses from the file's numbering to the current lesson's, or back.
    fn with_other_numbering(mut self, lesson: &ShippedPlay) -> Self {
        for &(name, question, saved, current) in SWAPPED_CHOICES {
            if name == short_name(lesson) {
                self.swap_choices(question, saved, current);
            }
        }
        self
    }

    fn swap_choices(&mut self, question: usize, first: usize, second: usize) {
        match self.guesses.get_mut(question) {
            Some(Some(guess)) if *guess == first => *guess = second,
            Some(Some(guess)) if *guess == second => *guess = first,
            _ => {}
        }
    }
}

fn course() -> impl Iterator<Item = &'static ShippedPlay> {
    LESSONS.iter().chain(CHALLENGES)
}

/// Converts a position in an earlier, shorter version of the lesson to the position of the same text now.
fn renumbered(lesson: &ShippedPlay, texts: Texts) -> Texts {
    let row = ADDED_TEXTS.iter().find(|(name, earlier_count, _)| {
        *name == short_name(lesson) && *earlier_count == texts.all
    });
    let Some((_, _, added)) = row else { return texts };
    let mut told = texts.told;
    for number in *added {
        if *number <= told {
            told = told.saturating_add(1);
        }
    }
    Texts { told, all: texts.all + added.len() }
}

/// The index of each question among the statements, and its right answer.
fn questions(play: &Play) -> Vec<(usize, usize)> {
    let mut questions = Vec::new();
    for (index, statement) in play.statements.iter().enumerate() {
        if let Instruction::Ask(question) = &statement.what {
            questions.push((index, question.right));
        }
    }
    questions
}

/// The name without its folder. It is still unique among lessons and challenges.
fn short_name(lesson: &ShippedPlay) -> &'static str {
    lesson.name.rsplit('/').next().unwrap_or(lesson.name)
}

fn format_line(lesson: &ShippedPlay, progress: &LessonProgress) -> String {
    let progress = progress.clone().with_other_numbering(lesson);
    let mut line = format!("{} {}/{}", short_name(lesson), progress.texts.told, progress.texts.all);
    if let Some(last) = progress.guesses.iter().rposition(Option::is_some) {
        let guesses: Vec<_> = progress.guesses[..=last].iter().copied().map(format_guess).collect();
        let _ = write!(line, " guesses={}", guesses.join(","));
    }
    if let Some(actions) = progress.task {
        let _ = write!(line, " task={actions}");
    }
    if let Some((right, all)) = progress.as_server {
        let _ = write!(line, " right={right}/{all}");
    }
    line
}

/// Parses a line; `None` if this version does not understand all of it.
fn parse_line(line: &str) -> Option<(&'static ShippedPlay, LessonProgress)> {
    let mut words = line.split(' ');
    let name = words.next()?;
    let lesson = course().find(|lesson| short_name(lesson) == name)?;
    let (read, all) = words.next()?.split_once('/')?;
    let texts = Texts { told: read.parse().ok()?, all: all.parse().ok()? };
    let mut progress = LessonProgress { texts, guesses: Vec::new(), task: None, as_server: None };
    for word in words {
        match word.split_once('=')? {
            ("guesses", list) => {
                progress.guesses =
                    list.split(',').map(parse_guess).collect::<Result<_, _>>().ok()?;
            }
            ("task", actions) => progress.task = Some(actions.parse().ok()?),
            ("right", score) => {
                let (right, all) = score.split_once('/')?;
                progress.as_server = Some((right.parse().ok()?, all.parse().ok()?));
            }
            _ => return None,
        }
    }
    let mut progress = progress.with_other_numbering(lesson);
    // A line that would be written back differently is kept as it is.
    if format_line(lesson, &progress) != line {
        return None;
    }
    progress.texts = renumbered(lesson, progress.texts);
    Some((lesson, progress))
}

fn format_guess(guess: Option<usize>) -> String {
    match guess {
        Some(choice) => (choice + 1).to_string(),
        None => "-".to_owned(),
    }
}

/// Parses a one-based guess, or `-` for none, into a zero-based one.
fn parse_guess(word: &str) -> Result<Option<usize>, ParseIntError> {
    match word {
        "-" => Ok(None),
        number => number.parse::<usize>().map(|number| number.checked_sub(1)),
    }
}
