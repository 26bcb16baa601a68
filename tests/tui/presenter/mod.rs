//! The presenter view and the lecture.

mod lecture;
mod view;
