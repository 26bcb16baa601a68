//! The whole frame: where the panes go, and the lines around them. Drawing changes nothing but the buffer.
//!
//! Begin with [`draw`]. It draws the [`bars`] and the [`panes`], or the [`presenter`] view for lectures, where
//! [`arrangement`] has put them. Unlike the panes that show the cluster, this module may ask about lessons.

mod arrangement;
pub mod bars;
pub mod draw;
pub mod panes;
pub(crate) mod presenter;
pub(crate) mod reading_column;
pub mod screen_reader;
pub(crate) mod welcome;
