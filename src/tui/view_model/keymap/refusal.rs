//! Refusals of keys. A check or a handler returns a [`KeyRefusal`], and `App::run_handler` shows it to the user.
//!
//! A line of the prompt is refused with a `String` instead, which the prompt shows.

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
