//! The whole frame: where the panes go, and the lines around them. Drawing changes nothing but the buffer.
//!
//! Begin with [`draw`]. It draws the [`bars`] and the [`panes`], or the [`presenter`] view for lectures, where
//! [`arrangement`] has put them. Unlike the panes that show the cluster, this module may ask about lessons.

mod arrangement;
pub(crate) mod bars;
pub(crate) mod draw;
pub(crate) mod panes;
pub(crate) mod presenter;
pub(crate) mod reading_column;
pub(crate) mod screen_reader;
pub(crate) mod welcome;
