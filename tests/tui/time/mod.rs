//! The clock, animation, time travel and branches.

mod branches;
mod clock;
mod idle_time;
mod left_runs;
mod motion;
mod pace;
mod pane;
mod returning;
mod travel;
