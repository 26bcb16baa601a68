//! The state of a session, in parts. None of them knows the whole.

pub(super) mod alarms;
pub(crate) mod chaos;
pub(super) mod facts;
pub mod feed;
pub mod finding;
pub(crate) mod following;
pub(super) mod history;
pub mod journal;
pub(super) mod player;
pub(super) mod playhead;
pub(super) mod student;
