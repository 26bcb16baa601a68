//! Keys and the mouse: decoding, bindings and feedback.

mod decoding;
mod feedback;
mod guesses;
mod keyboards;
mod keymap;
mod mouse;
mod navigation;
