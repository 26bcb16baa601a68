//! The course: the built-in plays ([`shipped`]), a student's guesses and tasks ([`lesson`]), playing a server
//! ([`role_play`]), what is kept between days ([`progress`]), a lecture's chapters ([`lecture`]) and hand-ins ([`grading`]).

pub mod grading;
pub mod lecture;
pub mod lesson;
pub mod progress;
pub mod role_play;
pub mod shipped;
