//! The course: the built-in plays ([`shipped`]), the paper's figures among them ([`figures`]), a student's guesses and
//! tasks ([`lesson`]), playing a server ([`role_play`]), what is kept between days ([`progress`]), a lecture's chapters
//! ([`lecture`]) and hand-ins ([`grading`]).

#[doc(hidden)]
pub mod figures;
pub mod grading;
pub mod lecture;
pub mod lesson;
mod pipelined;
pub mod progress;
pub mod role_play;
pub mod shipped;
