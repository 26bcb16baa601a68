//! The lines of a run that is written down: the one place that knows how each is written and read.
//!
//! Most are statements of the play language. What it has no words for stands in comments.

use std::fmt;
use std::str::FromStr;

/// What begins a comment that is read again.
pub(super) const READ_AGAIN: &str = "#: ";
/// What begins a line of the play that was open.
const OF_PLAY: &str = "#< ";
/// The first statement: it changes nothing, and ends the header, which could take the next one for its own.
pub(in crate::session) const FIRST: &str = "reset counters";

/// A step is known by its number: they are counted through from the first statement of the text.
#[derive(Clone, Copy, Debug)]
pub(super) enum Line<'a> {
    /// The folder of real servers, whose records tell the run. Nothing else follows.
    Servers(&'a str),
    /// The name of the play that was open.
    Play(&'a str),
    /// A line of that play.
    OfPlay(&'a str),
    /// The header ends here.
    Done,
    /// The next statement is one with what stands before it: they are undone together.
    Joined,
    /// Nobody asked for the next statement: it is not told.
    TakesOver,
    /// Goes to the moment after a step.
    BackTo(u64),
    /// The moment has a name that no statement can give.
    Mark(&'a str),
    /// This many statements of the open play were done here.
    Played(usize),
    /// A run that was started over ends with this step.
    Left(u64),
    /// A saved run that was told ends with this step.
    Retold(u64),
    Here(Here),
    /// What a person looked at.
    Focus(&'a str),
    Statement(&'a str),
    /// Only another version knows what it says.
    Unknown,
}

/// Where the run was left: at a moment; or at the start, after it was started over; or in the middle of something,
/// which stands in the last statements.
#[derive(Clone, Copy, Debug)]
pub(super) struct Here {
    /// The step that led there, and the last one of the path that went on from there.
    pub(super) at: u64,
    pub(super) on: u64,
    /// The trace. This and `on` are 0 where something was under way.
    pub(super) hash: u64,
    /// How many statements of the open play were done.
    pub(super) position: usize,
    /// This many messages were lost in the last action, if anybody still looked at them.
    pub(super) lost: usize,
}

impl Here {
    pub(super) fn is_start(&self) -> bool {
        (self.at, self.on, self.hash) == (0, 0, 0)
    }
}

impl fmt::Display for Line<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Statement(line) => f.write_str(line),
            Self::BackTo(step) => write!(f, "back step {step}"),
            Self::OfPlay(line) => write!(f, "{OF_PLAY}{line}"),
            Self::Servers(folder) => write!(f, "{READ_AGAIN}servers {folder}"),
            Self::Play(name) => write!(f, "{READ_AGAIN}play {name}"),
            Self::Done => write!(f, "{READ_AGAIN}done"),
            Self::Joined => write!(f, "{READ_AGAIN}joined"),
            Self::TakesOver => write!(f, "{READ_AGAIN}takes over"),
            Self::Mark(name) => write!(f, "{READ_AGAIN}mark {name}"),
            Self::Played(position) => write!(f, "{READ_AGAIN}played {position}"),
            Self::Left(step) => write!(f, "{READ_AGAIN}left {step}"),
            Self::Retold(step) => write!(f, "{READ_AGAIN}retold {step}"),
            Self::Here(Here { at, on, hash, position, lost }) => {
                write!(f, "{READ_AGAIN}here {at} {on} {hash:016x} {position} {lost}")
            }
            Self::Focus(words) => write!(f, "{READ_AGAIN}eye {words}"),
            Self::Unknown => Ok(()),
        }
    }
}

impl<'a> Line<'a> {
    pub(super) fn read(line: &'a str) -> Self {
        if let Some(line) = line.strip_prefix(OF_PLAY) {
            Self::OfPlay(line)
        } else if let Some(rest) = line.strip_prefix(READ_AGAIN) {
            Self::read_comment(rest).unwrap_or(Self::Unknown)
        } else if let Some(Ok(step)) = line.strip_prefix("back step ").map(str::parse) {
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
            "play" => Self::Play(rest),
            "done" => Self::Done,
            "joined" => Self::Joined,
            "takes" => Self::TakesOver,
            "mark" => Self::Mark(rest),
            "played" => Self::Played(number(words.next())?),
            "left" => Self::Left(number(words.next())?),
            "retold" => Self::Retold(number(words.next())?),
            "here" => Self::Here(Here {
                at: number(words.next())?,
                on: number(words.next())?,
                hash: u64::from_str_radix(words.next()?, 16).ok()?,
                position: number(words.next())?,
                lost: number(words.next())?,
            }),
            "eye" => Self::Focus(rest),
            _ => return None,
        })
    }
}

pub(super) fn number<T: FromStr>(word: Option<&str>) -> Option<T> {
    word?.parse().ok()
}
