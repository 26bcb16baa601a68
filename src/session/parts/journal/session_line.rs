//! The line format of a session, for both writing and reading.
//!
//! Most lines are statements of the play language. All other data is stored in comments with a special prefix.

use crate::raft::text::visible;
use crate::session::parts::student::Guesses;
use crate::sim::cluster::Action;
use crate::sim::play::names::is_mark;
use crate::sim::play::print::quoted;
use crate::sim::play::statement::Instruction;
use crate::sim::play::verbs::instruction_text;
use std::fmt;
use std::str::FromStr;

pub(in crate::session) const DATA_PREFIX: &str = "#: ";
const PLAY_LINE_PREFIX: &str = "#< ";
/// A first statement with no effect. It ends the header, so that the next statement is not parsed as a header line.
pub(in crate::session) const FIRST_STATEMENT: &str = "reset counters";
/// Stands for `tick 0`, which the language lacks. The condition always holds, so this only finishes the current tick.
pub(in crate::session) const END_OF_TICK: &str = "until s1 term>=0 max 0";

/// One line of a session. Steps are numbered through the whole text, from its first statement.
#[derive(Clone, Copy, Debug)]
pub(in crate::session) enum SessionLine<'a> {
    /// The path of a folder with the records of server processes, which hold the run. If it needs escapes, it is written
    /// as a string of the play language.
    Servers(&'a str),
    /// The name of the play that was open.
    PlayName(&'a str),
    /// A line of that play.
    PlayLine(&'a str),
    /// The logs that the user entered to start the run, with their labels.
    OwnLogs(&'a str),
    HeaderEnd,
    /// The next statement is undone together with the one before.
    UndoWithPrevious,
    /// The next statement was inserted by the program, and is not shown.
    HiddenSetup,
    /// Chaos chose the previous statement.
    ByChaos,
    /// Goes to the moment after the step with this number.
    BackTo(u64),
    /// A mark whose name is not valid in a `mark` statement.
    Mark(&'a str),
    /// This many statements of the open play were done here.
    Played(usize),
    /// A run that was started over ends with this step.
    StartedOver(u64),
    /// A narrated saved run ends with this step.
    NarratedEnd(u64),
    /// The student says that the current task cannot be done.
    Impossible,
    /// The guesses at the question with this statement index.
    Guess(usize, Guesses),
    /// The student has read the reply that precedes the answer with this statement index.
    ReplyRead(usize),
    /// A link has led the student past the answer with this statement index.
    Unseen(usize),
    ReturnMark(SavedMark),
    Here(Here),
    /// The window's focus.
    Focus(&'a str),
    Statement(&'a str),
    /// A data line that this version does not understand.
    Unknown,
}

/// A [`ReturnMark`](crate::sim::history::ReturnMark), with the numbers of the steps that lead to its moments.
#[derive(Clone, Copy, Debug)]
pub(in crate::session) struct SavedMark {
    pub step: u64,
    pub end_step: u64,
    pub play_position: usize,
}

/// The moment at which the session was saved.
#[derive(Clone, Copy, Debug)]
pub(in crate::session) struct Here {
    /// The number of the step that led to this moment.
    pub step: u64,
    /// The number of the last step on the current branch. It differs from `step` if the user had gone back.
    pub end_step: u64,
    /// The trace's hash. This and `end_step` are 0 if an instruction was in progress.
    pub hash: u64,
    /// How many statements of the open play were done.
    pub position: usize,
    /// How many lost messages were on the screen.
    pub lost_count: usize,
}

impl Here {
    /// Whether the session was saved right after starting over.
    pub fn is_start(&self) -> bool {
        self.step == 0 && self.end_step == 0 && self.hash == 0
    }
}

impl fmt::Display for SessionLine<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Statement(line) => f.write_str(line),
            Self::BackTo(step) => write!(f, "back step {step}"),
            Self::PlayLine(line) => write!(f, "{PLAY_LINE_PREFIX}{line}"),
            Self::Servers(folder) if visible(folder) != *folder => {
                write!(f, "{DATA_PREFIX}servers {}", quoted(folder))
            }
            Self::Servers(folder) => write!(f, "{DATA_PREFIX}servers {folder}"),
            Self::PlayName(name) => write!(f, "{DATA_PREFIX}play {name}"),
            Self::OwnLogs(logs) => write!(f, "{DATA_PREFIX}logs {logs}"),
            Self::HeaderEnd => write!(f, "{DATA_PREFIX}done"),
            Self::UndoWithPrevious => write!(f, "{DATA_PREFIX}joined"),
            Self::HiddenSetup => write!(f, "{DATA_PREFIX}takes over"),
            Self::ByChaos => write!(f, "{DATA_PREFIX}chaos"),
            Self::Mark(name) => write!(f, "{DATA_PREFIX}mark {}", visible(name)),
            Self::Played(position) => write!(f, "{DATA_PREFIX}played {position}"),
            Self::StartedOver(step) => write!(f, "{DATA_PREFIX}left {step}"),
            Self::NarratedEnd(step) => write!(f, "{DATA_PREFIX}retold {step}"),
            Self::Impossible => write!(f, "{DATA_PREFIX}impossible"),
            Self::Guess(question, Guesses { first, last }) => {
                let first = first.map_or("-".to_owned(), |choice| choice.to_string());
                write!(f, "{DATA_PREFIX}guess {question} {first} {last}")
            }
            Self::ReplyRead(answer) => write!(f, "{DATA_PREFIX}reply-read {answer}"),
            Self::Unseen(answer) => write!(f, "{DATA_PREFIX}unseen {answer}"),
            Self::ReturnMark(SavedMark { step, end_step, play_position }) => {
                write!(f, "{DATA_PREFIX}return {step} {end_step} {play_position}")
            }
            Self::Here(Here { step, end_step, hash, position, lost_count }) => {
                write!(f, "{DATA_PREFIX}here {step} {end_step} {hash:016x} {position} {lost_count}")
            }
            Self::Focus(focus) => write!(f, "{DATA_PREFIX}eye {focus}"),
            Self::Unknown => Ok(()),
        }
    }
}

impl<'a> SessionLine<'a> {
    pub fn read(line: &'a str) -> Self {
        if let Some(line) = line.strip_prefix(PLAY_LINE_PREFIX) {
            Self::PlayLine(line)
        } else if line == PLAY_LINE_PREFIX.trim_end() {
            Self::PlayLine("")
        } else if let Some(rest) = line.strip_prefix(DATA_PREFIX) {
            Self::read_comment(rest).unwrap_or(Self::Unknown)
        } else if let Some(number) = line.strip_prefix("back step ")
            && let Ok(step) = number.parse()
        {
            Self::BackTo(step)
        } else {
            Self::Statement(line)
        }
    }

    fn read_comment(line: &'a str) -> Option<Self> {
        let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
        let mut words = rest.split(' ');
        Some(match word {
            "servers" => Self::Servers(rest),
            "play" => Self::PlayName(rest),
            "logs" => Self::OwnLogs(rest),
            "done" => Self::HeaderEnd,
            "joined" => Self::UndoWithPrevious,
            "takes" => Self::HiddenSetup,
            "chaos" => Self::ByChaos,
            "mark" => Self::Mark(rest),
            "played" => Self::Played(number(words.next())?),
            "left" => Self::StartedOver(number(words.next())?),
            "retold" => Self::NarratedEnd(number(words.next())?),
            "impossible" => Self::Impossible,
            "guess" => Self::Guess(
                number(words.next())?,
                Guesses { first: number(words.next()), last: number(words.next())? },
            ),
            "reply-read" => Self::ReplyRead(number(words.next())?),
            "unseen" => Self::Unseen(number(words.next())?),
            "return" => Self::ReturnMark(SavedMark {
                step: number(words.next())?,
                end_step: number(words.next())?,
                play_position: number(words.next())?,
            }),
            "here" => Self::Here(Here {
                step: number(words.next())?,
                end_step: number(words.next())?,
                hash: u64::from_str_radix(words.next()?, 16).ok()?,
                position: number(words.next())?,
                lost_count: number(words.next())?,
            }),
            "eye" => Self::Focus(rest),
            _ => return None,
        })
    }
}

pub(in crate::session) fn number<T: FromStr>(word: Option<&str>) -> Option<T> {
    word?.parse().ok()
}

/// Converts an instruction to its saved form. Returns `None` for a mark whose name is not valid in a play.
pub(in crate::session) fn savable(instruction: Instruction) -> Option<Instruction> {
    match instruction {
        Instruction::Mark(name) if !is_mark(&name) => None,
        // A saved run is not a lesson, so all that remains of a goal is that it resets the counters.
        Instruction::Goal(..) => Some(Instruction::ResetCounters),
        instruction => Some(instruction),
    }
}

/// The text of a [`savable`] instruction.
pub(in crate::session) fn saved_statement(instruction: &Instruction) -> String {
    match instruction {
        Instruction::Act { action: Action::Tick(0), .. } => END_OF_TICK.to_owned(),
        instruction => instruction_text(instruction),
    }
}
