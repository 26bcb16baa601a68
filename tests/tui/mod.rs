//! Tests of the window without a terminal: keys go in, frames come out. `window` has the driver that they share.

mod auto_narration;
mod detours;
mod find;
mod frame_text;
mod hostile;
mod input;
mod keymap;
mod keys;
mod layouts;
mod lecture;
mod lessons;
mod presenter;
mod prompt;
mod role_play;
mod role_play_window;
mod scenarios;
mod sentence_regressions;
mod server_processes;
mod server_table;
mod store;
mod text_drawing;
mod usability;
mod walks;
mod why;
mod window;
