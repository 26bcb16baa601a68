//! The presenter view and the lecture.

mod clutter;
mod lecture;
mod scenes;
mod view;
