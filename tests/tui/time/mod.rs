//! The clock, animation, time travel and branches.

mod branches;
mod clock;
mod idle_time;
mod motion;
mod pace;
mod pane;
mod returning;
mod travel;
