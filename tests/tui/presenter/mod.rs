//! The presenter view and the lecture.

mod lecture;
mod scenes;
mod view;
