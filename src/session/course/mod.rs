//! Implements the course: built-in plays ([`shipped`]), the paper's figures ([`figures`]), acting as a server
//! ([`role_play`]), saved progress ([`progress`]), lecture chapters ([`lecture`]), generated exam problems
//! ([`practice`]) and the grading of submissions ([`grading`]). Nothing here knows a running session.

#[doc(hidden)]
pub mod figures;
pub mod grading;
pub mod lecture;
#[cfg(feature = "tui")]
#[doc(hidden)]
pub mod lookup;
mod pipelined;
#[doc(hidden)]
pub mod practice;
pub mod progress;
pub(crate) mod results;
pub mod role_play;
#[cfg(feature = "tui")]
pub(crate) mod scoring;
pub mod shipped;
