//! Where panes go, and how text, numbers and signs are drawn in all of them.

mod borders;
mod look;
mod no_repetition;
mod numbers;
mod panes;
mod signs;
mod still_panes;
mod text_drawing;
