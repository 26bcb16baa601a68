//! Keys and the mouse: decoding, bindings and feedback.

mod decoding;
mod feedback;
mod keyboards;
mod keymap;
mod mouse;
mod navigation;
