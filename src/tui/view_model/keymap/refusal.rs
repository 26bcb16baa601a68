//! Refusals of keys. A check or a handler returns a [`KeyRefusal`], and `App::run_handler` shows it to the user.
//!
//! A line of the prompt is refused with a `String` instead, which the prompt shows.

use super::refusal_text;
use crate::raft::ids::NodeId;
use crate::sim::play::statement::ANSWER_LETTERS;

/// The message for pressing Enter on a list heading.
pub(crate) const ON_HEADING: &str = "this is a heading: choose a line below it";

pub(crate) type KeyResult = Result<(), KeyRefusal>;

/// Why a key cannot do its work now. A plain text converts to [`Self::Other`].
pub(crate) enum KeyRefusal {
    /// The previous command has not finished.
    StillRunning,
    TooSmallToPresent,
    /// The task does not allow the action.
    NotAllowed(String),
    /// The key would skip or answer a question or task that the user cannot have read yet.
    TooSoon(&'static str),
    Other(String),
}

impl KeyRefusal {
    /// The refusal of a binding that is unavailable. `NODE` in the reason stands for the selected server.
    pub(crate) fn of_binding(reason: &str, selected: NodeId) -> Self {
        refusal_text(reason, selected).into()
    }

    /// The refusal of an answer that the question does not have.
    pub(crate) fn no_such_answer(choice: usize, choice_count: usize) -> Self {
        let letter = ANSWER_LETTERS[choice];
        let last_letter = ANSWER_LETTERS[choice_count.saturating_sub(1)];
        format!("there is no answer {letter}: press A to {last_letter}").into()
    }
}

impl From<String> for KeyRefusal {
    fn from(reason: String) -> Self {
        Self::Other(reason)
    }
}

impl From<&str> for KeyRefusal {
    fn from(reason: &str) -> Self {
        Self::Other(reason.to_owned())
    }
}
