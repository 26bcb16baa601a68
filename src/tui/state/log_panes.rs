//! The two panes about the user's own logs: the editor, and the answers. Each of them manages its own state.

use crate::tui::log_answers::AnswersPane;
use crate::tui::log_editor::LogEditor;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct LogPanes {
    /// Closed answers are kept, so that they can be reopened.
    pub(crate) answers: Option<Box<AnswersPane>>,
    /// While it is open, it covers all panes and takes the keys.
    pub(crate) editor: Option<Box<LogEditor>>,
    /// This run demonstrates an answer from the Answers pane of an earlier run.
    pub(crate) demonstrates_answer: bool,
}

impl LogPanes {
    pub(crate) fn is_editing(&self) -> bool {
        self.editor.is_some()
    }

    pub(crate) fn are_answers_open(&self) -> bool {
        self.answers.as_deref().is_some_and(AnswersPane::is_open)
    }

    pub(crate) fn has_hidden_answers(&self) -> bool {
        self.answers.as_deref().is_some_and(AnswersPane::has_hidden_answers)
    }

    pub(crate) fn close_answers(&mut self) {
        if let Some(answers) = &mut self.answers {
            answers.close();
        }
    }
}
