//! The features of the window. Each is a folder of plain functions that take the [`App`](crate::tui::state::App).
//!
//! Most have `mod.rs` for what they do, `keys.rs` for their rows of the keymap, and `draw.rs` for their pane. Begin with
//! [`rules`], a short one. The manual's `inside.md` has the order in which features may import each other, and the steps
//! for adding one. A handler that opens a play or runs a binding may have switched to another run, so it must read the
//! state again afterwards.

pub(crate) mod alarm;
pub(crate) mod branches;
pub(crate) mod delivery;
pub(crate) mod help;
pub(crate) mod lesson;
pub(crate) mod lesson_list;
pub(crate) mod menu;
pub(crate) mod milestones;
pub(crate) mod prompt;
pub(crate) mod role_play;
pub(crate) mod rules;
pub(crate) mod what_if;
