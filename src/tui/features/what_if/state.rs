//! The editor, the answers about logs, and the edits that the user can return from.

use crate::raft::ids::NodeId;
use crate::sim::exam::Analysis;
use crate::sim::history::{History, Moment};
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::widgets::log_answers::AnswersPane;
use crate::tui::widgets::log_editor::LogEditor;

#[derive(Clone, Debug, Default)]
pub(crate) struct WhatIfState {
    /// Closed answers are kept, so that they can be reopened.
    pub(super) answers: Option<Box<AnswersPane>>,
    /// While it is open, it covers all panes and takes the keys.
    pub(super) editor: Option<Box<LogEditor>>,
    /// The last editor that was closed with edits.
    pub(super) last_editor: Option<Box<LogEditor>>,
    /// At this moment, `I` reopens that editor. `None` once its edit is applied or discarded.
    pub(super) draft_moment: Option<Moment>,
    /// Whether the previous run is the one in which this run's state was edited or typed.
    pub(super) has_original_run: bool,
    /// The edits of crashes and cuts that were made in this run, on any branch, oldest first.
    pub(super) fault_edits: Vec<FaultEdit>,
    /// How many of `fault_edits` were made before the user's latest mark.
    edits_before_mark: usize,
    /// The server that the user had selected at the latest mark. `None` if the selection followed the leader.
    pub(super) selected_at_mark: Option<NodeId>,
    /// Whether the user has been told that the next return goes past the mark.
    pub(super) has_warned_of_leaving_mark: bool,
    /// This run demonstrates an answer from the Answers pane of an earlier run.
    pub(super) demonstrates_answer: bool,
    pub(super) pending: Option<PendingLogs>,
}

/// Logs whose answers are still being computed.
#[derive(Clone, Debug)]
pub(super) struct PendingLogs {
    pub(super) analysis: Analysis,
    pub(super) purpose: LogsPurpose,
}

/// What to do with the answers about some logs.
#[derive(Clone, Debug)]
pub(super) enum LogsPurpose {
    /// Show the verdict in the open editor.
    Editor,
    /// Open a run that starts from the logs. They may come from an editor that has been closed.
    NewRun(Option<Box<LogEditor>>),
    /// Show the answers about the logs that the current run started from.
    OwnLogs,
    /// Show the answers about this moment of the current run.
    Moment(Moment),
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct FaultEdit {
    pub(super) before: Moment,
    pub(super) after: Moment,
}

impl WhatIfState {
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

    /// The server that the user had selected at the latest mark.
    pub(crate) fn selected_at_mark(&self) -> Option<NodeId> {
        self.selected_at_mark
    }

    pub(crate) fn restore_selected_at_mark(&mut self, server: Option<NodeId>) {
        self.selected_at_mark = server;
    }

    /// A warning to press the key again applies only to the very next key.
    pub(crate) fn forget_warning(&mut self) {
        self.has_warned_of_leaving_mark = false;
    }

    pub(crate) fn has_original_run(&self) -> bool {
        self.has_original_run
    }

    pub(crate) fn set_has_original_run(&mut self, has_original_run: bool) {
        self.has_original_run = has_original_run;
    }

    pub(crate) fn demonstrates_answer(&self) -> bool {
        self.demonstrates_answer
    }

    /// Whether the answers about some logs are being computed.
    pub(crate) fn is_analysing(&self) -> bool {
        self.pending.is_some()
    }

    /// Returns whether any answers were being computed.
    pub(crate) fn cancel_analysis(&mut self) -> bool {
        self.pending.take().is_some()
    }

    pub(crate) fn editor(&self) -> Option<&LogEditor> {
        self.editor.as_deref()
    }

    /// Closes the editor without keeping its draft.
    pub(crate) fn discard_editor(&mut self) {
        self.editor = None;
    }

    /// The Answers pane, even if it is closed.
    pub(crate) fn answers(&self) -> Option<&AnswersPane> {
        self.answers.as_deref()
    }

    pub(crate) fn answers_scroll_mut(&mut self) -> Option<&mut Scroll> {
        self.answers.as_mut().map(|answers| &mut answers.scroll)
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
