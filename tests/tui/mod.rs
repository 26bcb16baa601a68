//! The screen: whole frames with their styles, layouts as tables, what no text may do to it, and walks by keys alone.

mod alone;
mod be;
mod be_window;
mod false_sentences;
mod finding;
mod hostile;
mod input;
mod keymap;
mod keys;
mod layouts;
mod leaving;
mod lecture;
mod lessons;
mod picture;
mod presenter;
mod prompt;
mod retelling;
mod servers;
mod stories;
mod students;
mod stumbles;
mod table;
mod texts;
mod walks;
mod why;
mod window;
