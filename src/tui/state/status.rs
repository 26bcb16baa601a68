//! The status line, and the choice between two messages for it.
//!
//! A message replaces the previous one. The exceptions are an addition to it, and a fallback message, which is shown
//! only if there is no other.
//!
//! The next key removes the line. Without a key, it is removed when it may no longer be true, unless it is a warning.

use crate::raft::ids::NodeId;
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::pen::columns;

/// The time to notice a status line, and to read each of its columns, in microseconds.
const NOTICING_TIME: u64 = 2_000_000;
const READING_TIME_PER_COLUMN: u64 = 50_000;

/// Feedback on the last key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StatusLine {
    /// `s4 is already down: r restarts it`.
    pub text: String,
    /// An invariant was violated, or something failed.
    pub is_alarm: bool,
    topic: Option<StatusTopic>,
    expiry: Option<StatusExpiry>,
}

/// Identifies a status line that other code has to recognise.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum StatusTopic {
    /// A key was refused because a command is still running.
    StillRunning,
    TooSmallToPresent,
    /// A search has found a match. While this line is shown, `n` and `N` continue the search.
    SearchMatch,
    /// Raft could not have produced the logs that the run starts with.
    ImpossibleLogs,
    /// The answers about some logs are being computed.
    Analysis,
    /// While this line is shown, a second click on this key confirms the first.
    ClickAgain(Key),
}

/// When a status line is out of date.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct StatusExpiry {
    /// When the user will have had time to read the line, on the window's clock.
    deadline: u64,
    /// The leader when the message was set. Most messages about the cluster become false if the leader changes.
    leader: Option<NodeId>,
}

impl StatusLine {
    pub(crate) fn new(text: String, topic: Option<StatusTopic>) -> Self {
        Self { text, is_alarm: false, topic, expiry: None }
    }

    fn warning(text: String, topic: Option<StatusTopic>) -> Self {
        Self { is_alarm: true, ..Self::new(text, topic) }
    }
}

#[derive(Clone, Debug, Default)]
pub struct Status {
    line: Option<StatusLine>,
}

impl Status {
    pub fn line(&self) -> Option<&StatusLine> {
        self.line.as_ref()
    }

    /// Sets the status line.
    pub fn say(&mut self, text: impl Into<String>) {
        self.line = Some(StatusLine::new(text.into(), None));
    }

    /// Sets the status line to a warning.
    pub(crate) fn warn(&mut self, text: impl Into<String>) {
        self.line = Some(StatusLine::warning(text.into(), None));
    }

    /// Shows a message of low priority, such as a hint. It never replaces another message. Returns whether it is shown.
    pub(crate) fn say_as_fallback(&mut self, text: impl Into<String>) -> bool {
        let is_shown = self.line.is_none();
        if is_shown {
            self.say(text);
        }
        is_shown
    }

    /// Adds a clause to the status line, for news that must not replace what the line says.
    pub(crate) fn say_in_addition(&mut self, clause: &str) {
        let Some(line) = &mut self.line else { return self.say(clause) };
        line.text.extend(["; ", clause]);
        line.expiry = None;
    }

    pub(crate) fn say_about(&mut self, topic: StatusTopic, text: &str) {
        self.line = Some(StatusLine::new(text.to_owned(), Some(topic)));
    }

    pub(crate) fn warn_about(&mut self, topic: StatusTopic, text: String) {
        self.line = Some(StatusLine::warning(text, Some(topic)));
    }

    pub(crate) fn text_mut(&mut self) -> Option<&mut String> {
        self.line.as_mut().map(|line| &mut line.text)
    }

    pub fn clear(&mut self) {
        self.line = None;
    }

    pub(crate) fn has_warning(&self) -> bool {
        self.line.as_ref().is_some_and(|status| status.is_alarm)
    }

    pub(crate) fn topic(&self) -> Option<StatusTopic> {
        self.line.as_ref()?.topic
    }

    /// Makes the status line expire. Call it when the run is about to advance without a key press.
    pub(crate) fn schedule_expiry(&mut self, now: u64, leader: Option<NodeId>) {
        let Some(status) = &mut self.line else { return };
        let reading_time = READING_TIME_PER_COLUMN * u64::from(columns(&status.text));
        let deadline = now + NOTICING_TIME + reading_time;
        status.expiry.get_or_insert(StatusExpiry { deadline, leader });
    }

    pub(crate) fn clear_if_expired(&mut self, now: u64, leader: Option<NodeId>) {
        let Some(expiry) = self.line.as_ref().and_then(|status| status.expiry) else { return };
        if (now >= expiry.deadline || leader != expiry.leader) && !self.has_warning() {
            self.clear();
        }
    }
}
