//! The two panes about the user's own logs: the editor, and the answers. Each of them manages its own state.

use crate::raft::ids::NodeId;
use crate::sim::history::{History, Moment};
use crate::tui::widgets::log_answers::AnswersPane;
use crate::tui::widgets::log_editor::LogEditor;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct LogPanes {
    /// Closed answers are kept, so that they can be reopened.
    pub(crate) answers: Option<Box<AnswersPane>>,
    /// While it is open, it covers all panes and takes the keys.
    pub(crate) editor: Option<Box<LogEditor>>,
    /// The last editor that was closed with edits.
    pub(crate) last_editor: Option<Box<LogEditor>>,
    /// At this moment, `I` reopens that editor. `None` once its edit is applied or discarded.
    pub(crate) draft_moment: Option<Moment>,
    /// Whether the previous run is the one in which this run's state was edited or typed.
    pub(crate) has_original_run: bool,
    /// The edits of crashes and cuts that were made in this run, on any branch, oldest first.
    pub(crate) fault_edits: Vec<FaultEdit>,
    /// How many of `fault_edits` were made before the user's latest mark.
    edits_before_mark: usize,
    /// The server that the user had selected at the latest mark. `None` if the selection followed the leader.
    pub(crate) selected_at_mark: Option<NodeId>,
    /// Whether the user has been told that the next return goes past the mark.
    pub(crate) has_warned_of_leaving_mark: bool,
    /// This run demonstrates an answer from the Answers pane of an earlier run.
    pub(crate) demonstrates_answer: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct FaultEdit {
    pub(crate) before: Moment,
    pub(crate) after: Moment,
}

impl LogPanes {
    /// The last edit of crashes and cuts on the way to the present moment.
    pub(crate) fn last_fault_edit(&self, history: &History) -> Option<FaultEdit> {
        self.fault_edits.iter().rfind(|edit| history.has_passed(edit.after)).copied()
    }

    /// Like [`Self::last_fault_edit`], but only if that edit was made after the user's latest mark.
    pub(crate) fn fault_edit_since_mark(&self, history: &History) -> Option<FaultEdit> {
        let edits = &self.fault_edits[self.edits_before_mark..];
        edits.iter().rfind(|edit| history.has_passed(edit.after)).copied()
    }

    /// Records that the user has marked a moment, which is now later than all edits.
    pub(crate) fn note_mark(&mut self, selected: Option<NodeId>) {
        self.selected_at_mark = selected;
        self.edits_before_mark = self.fault_edits.len();
        self.has_warned_of_leaving_mark = false;
    }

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
