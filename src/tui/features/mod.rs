//! The features of the window, one folder each.

pub(crate) mod alarm;
pub(crate) mod branches;
pub(crate) mod delivery;
pub(crate) mod help;
pub(crate) mod lesson;
pub(crate) mod lesson_list;
pub(crate) mod menu;
pub(crate) mod prompt;
pub(crate) mod role_play;
pub(crate) mod rules;
pub(crate) mod what_if;
