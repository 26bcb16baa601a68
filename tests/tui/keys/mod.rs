//! Keys and the mouse: decoding, bindings and feedback.

mod bottom_line;
mod decoding;
mod feedback;
mod guesses;
mod keyboards;
mod keymap;
mod mouse;
mod navigation;
mod too_small;
mod without_frames;
