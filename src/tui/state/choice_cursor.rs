//! The answer that the arrows have selected at the open question.

use crate::tui::toolkit::scroll::Motion;

/// Answers are numbered from 0. At a new question, none is selected.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct ChoiceCursor(Option<usize>);

impl ChoiceCursor {
    pub(crate) fn selected(self) -> Option<usize> {
        self.0
    }

    pub(crate) fn select(&mut self, answer: usize) {
        self.0 = Some(answer);
    }

    pub(crate) fn clear(&mut self) {
        self.0 = None;
    }

    /// The answer that an arrow leads to, among `count` answers. The first press of either arrow leads to the first one.
    pub(crate) fn target(self, motion: Motion, count: usize) -> Option<usize> {
        let next = match self.0 {
            None => 0,
            Some(current) if motion == Motion::Up => current.checked_sub(1)?,
            Some(current) => current + 1,
        };
        (next < count).then_some(next)
    }
}
