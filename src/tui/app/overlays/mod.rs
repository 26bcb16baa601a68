//! Handlers for the overlays that have keys of their own. Each file is named like the one that draws its overlay.

mod actions;
mod alarm;
mod branches;
mod help;
mod lessons;
mod log_answers;
mod log_editor;
mod rules;
mod safety;
