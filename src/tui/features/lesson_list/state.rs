//! The state of the open lesson list.

use crate::session::course::results::ProblemResult;

#[derive(Clone, Debug)]
pub struct LessonList {
    /// The number of the lesson or figure that the user has typed so far.
    pub(super) typed: String,
    /// The practice problem that the list offers to continue.
    pub(super) unfinished_problem: Option<Box<ProblemResult>>,
}
