//! The overlays that a key opens. Each holds its own state, so closing it forgets that state.

use super::Pane;
use crate::tui::features::branches::state::BranchTree;
use crate::tui::features::causes::state::Question;
use crate::tui::features::help::state::Help;
use crate::tui::features::lesson_list::state::LessonList;

#[derive(Clone, Debug)]
pub enum Overlay {
    /// The details of the selection or, if the user has asked a why-question, its answers.
    Details(Option<Question>),
    Lessons(LessonList),
    Invariants,
    Rules,
    Branches(BranchTree),
    Help(Help),
    Actions,
}

impl Overlay {
    /// The pane that draws it, and that has its cursor.
    pub(super) fn pane(&self) -> Pane {
        match self {
            Self::Details(_) => Pane::Details,
            Self::Lessons(_) => Pane::Lessons,
            Self::Invariants => Pane::Invariants,
            Self::Rules => Pane::Rules,
            Self::Branches(_) => Pane::Branches,
            Self::Help(_) => Pane::Help,
            Self::Actions => Pane::Actions,
        }
    }
}
