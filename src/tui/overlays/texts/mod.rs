//! Texts that open without a key press: for a play, a role play, a membership change and an alarm. Begin with [`text`].

pub(crate) mod alarm;
pub(crate) mod members;
pub(crate) mod role_play;
mod task;
pub(crate) mod text;
