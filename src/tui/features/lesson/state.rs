//! The page that is shown, and what the user has done on it.

use crate::session::Page;
use crate::sim::cluster::event::EventId;

#[derive(Clone, Debug, Default)]
pub struct LessonState {
    pub(super) text: TextState,
    /// The position of a page in the play, and a description of the task's model solution to show above that page.
    pub(super) model: Option<(usize, String)>,
    pub(super) has_answered: bool,
    pub(super) selected_answer: Option<usize>,
}

/// State of the play's current text.
#[derive(Clone, Debug, Default)]
pub(super) struct TextState {
    pub(super) page: Option<Page>,
    /// When the text appeared, on the window's clock.
    pub(super) since: u64,
    /// The user closed this text. The next one opens again.
    pub(super) is_closed: bool,
    /// Statements that follow a `note` on the same line wait until the note is read.
    pub(super) holds_up: bool,
    /// The event that decided the answer being shown. The Now pane's cursor stays on it until the page changes.
    pub(super) reason: Option<EventId>,
    /// When the end of the play was reached, or when a held key last repeated there.
    pub(super) ended: Option<u64>,
    /// The latest message about an action that the task does not allow.
    pub(super) refusal: Option<String>,
    /// The key that the user was last warned about: pressing it again does more than they may expect.
    pub(super) warned_of: Option<WarnedKey>,
}

/// What a key will do if the user presses it again, after a warning that it leaves a question or a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum WarnedKey {
    /// Skips the task: shows its solution and continues.
    PastTask,
    /// Goes back to the previous question or task.
    Back,
}

impl LessonState {
    /// The page that is shown, or that the user has closed.
    pub(crate) fn page(&self) -> Option<Page> {
        self.text.page
    }

    /// Whether the user has closed the page. The next one opens again.
    pub fn is_closed(&self) -> bool {
        self.text.is_closed
    }

    /// Whether statements wait until the note before them is read.
    pub(crate) fn holds_up(&self) -> bool {
        self.text.holds_up
    }

    /// The event that decided the answer being shown.
    pub(crate) fn deciding_event(&self) -> Option<EventId> {
        self.text.reason
    }

    /// The description of the model solution, after the user has gone on from a task.
    pub fn model_solution(&self) -> Option<&str> {
        self.model.as_ref().map(|(_, solution)| solution.as_str())
    }

    /// Whether the last key answered a question. Until another key is used, the answer letters do not have their usual
    /// meaning.
    pub(crate) fn has_answered(&self) -> bool {
        self.has_answered
    }

    /// The answer that the arrows have selected at the open question, numbered from 0.
    pub(crate) fn selected_answer(&self) -> Option<usize> {
        self.selected_answer
    }

    pub(crate) fn deselect_answer(&mut self) {
        self.selected_answer = None;
    }

    /// Lets the statements after a note run.
    pub(crate) fn mark_as_read(&mut self) {
        self.text.holds_up = false;
    }

    /// Closes the page or opens it again. Either way, it no longer holds up any statements.
    pub fn set_closed(&mut self, is_closed: bool) {
        self.text.is_closed = is_closed;
        self.mark_as_read();
    }

    /// Forgets the page, so that it counts as new when it is shown again.
    pub(crate) fn forget_page(&mut self) {
        self.text = TextState::default();
    }
}
