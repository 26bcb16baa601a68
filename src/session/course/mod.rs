//! Implements the course: built-in plays ([`shipped`]), the paper's figures ([`figures`]), guesses and tasks
//! ([`lesson`]), acting as a server ([`role_play`]), saved progress ([`progress`]), lecture chapters ([`lecture`]),
//! generated exam problems ([`practice`]) and the grading of submissions ([`grading`]).

#[doc(hidden)]
pub mod figures;
pub mod grading;
pub mod lecture;
pub mod lesson;
#[cfg(feature = "tui")]
#[doc(hidden)]
pub mod lookup;
#[cfg(feature = "tui")]
pub(crate) mod page_link;
mod pipelined;
#[doc(hidden)]
pub mod practice;
pub mod progress;
pub(crate) mod results;
pub mod role_play;
#[cfg(feature = "tui")]
pub(crate) mod scoring;
pub mod shipped;
